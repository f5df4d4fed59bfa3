//! Jumps of the log's time that may be a wrong clock, and steps by which that time is corrected.
//!
//! A node that starts cannot tell a long pause from a clock that is far ahead. It takes calls by that clock, but
//! nothing irreversible follows from the jump until [`crate::Command::SetClock`] confirms or corrects it.

use serde::{Deserialize, Serialize};

use crate::call::{Offer, Reach};
use crate::while_queued::Meanwhile;
use crate::{Agent, AgentState, Call, LegState, Millis, Phase, SupervisionStage};

/// The longest time between two commands that is believed without confirmation. A machine may be off for a long
/// weekend; a leader that runs proposes something every hour.
pub const GAP_MS_MAX: u64 = 7 * 86_400_000;

/// While anybody is signed in, a leader that runs proposes something this often.
pub const HEARTBEAT_MS: u64 = 60_000;

/// A longer time between two commands is an outage, which counts for no agent's state.
pub const OUTAGE_MS: u64 = 5 * HEARTBEAT_MS;

/// The log's time went from one value to another at once.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Jump {
    /// The time before.
    pub from: Millis,
    /// The time after.
    pub to: Millis,
}

impl Jump {
    /// Moves a time by as much as the clock moved, so that durations stay what they are.
    pub(crate) fn shift(self, time: &mut Millis) {
        *time = Millis(time.0.saturating_add(self.to.0).saturating_sub(self.from.0));
    }

    /// For a time that may be older than the clock's error: a deadline is shifted, and a past time stays unless it
    /// would now lie in the future.
    pub(crate) fn adjust(self, time: &mut Millis) {
        if *time > self.from { self.shift(time) } else { *time = self.to.min(*time) }
    }
}

impl Call {
    /// Every time in it that a deadline or its record is computed from.
    pub(crate) fn times_mut(&mut self) -> Vec<&mut Millis> {
        let mut times = vec![&mut self.arrived];
        times.extend(&mut self.answered);
        times.extend(self.timeline.times_mut());
        self.phase.collect_times(&mut times);
        for segment in &mut self.segments {
            times.push(&mut segment.began);
            times.extend(&mut segment.ended);
        }
        for leg in self.legs.values_mut() {
            if let LegState::Answered { at } = &mut leg.state {
                times.push(at);
            }
            times.extend(&mut leg.unreachable);
        }
        if let Some(SupervisionStage::Called { until }) =
            self.supervision.as_mut().map(|supervision| &mut supervision.stage)
        {
            times.push(until);
        }
        times
    }
}

impl Phase {
    fn collect_times<'a>(&'a mut self, times: &mut Vec<&'a mut Millis>) {
        match self {
            Self::Arriving | Self::Echo | Self::Awaiting { .. } => (),
            Self::Ivr(place) => times.extend([&mut place.heard_at, &mut place.until]),
            Self::Queued { since, until, offers, widens, closes, meanwhile, .. } => {
                times.push(since);
                times.extend([until, widens, closes].into_iter().flatten());
                times.extend(offers.iter_mut().flat_map(Offer::times_mut));
                meanwhile.collect_times(times);
            }
            Self::Direct { offer } => times.extend(offer.times_mut()),
            Self::Dialing { until: time, .. }
            | Self::Parked { until: time, .. }
            | Self::Listening { until: time, .. }
            | Self::Ended { at: time, .. } => times.push(time),
            Self::Bridged { held_since, consultation, .. } => {
                times.extend(held_since);
                match consultation.as_mut().map(|consultation| &mut consultation.reach) {
                    Some(Reach::Offered(offer)) => times.extend(offer.times_mut()),
                    Some(Reach::Dialing { until, .. }) => times.push(until),
                    Some(Reach::Talking { .. }) | None => (),
                }
            }
        }
    }
}

impl Meanwhile {
    fn collect_times<'a>(&'a mut self, times: &mut Vec<&'a mut Millis>) {
        match self {
            Self::Music => (),
            Self::InFlow(place) => times.extend([&mut place.heard_at, &mut place.until]),
            Self::Away(call_back) => times.extend(&mut call_back.rests_until),
            Self::Silent(before) => before.collect_times(times),
        }
    }
}

impl Offer {
    fn times_mut(&mut self) -> [&mut Millis; 2] {
        [&mut self.since, &mut self.until]
    }
}

impl Agent {
    /// Every time in it.
    pub(crate) fn times_mut(&mut self) -> Vec<&mut Millis> {
        let mut times = vec![&mut self.entered, &mut self.idle_since];
        times.extend(&mut self.shift.talks_since);
        match &mut self.state {
            AgentState::LoggedOut { since, .. }
            | AgentState::Ready { since }
            | AgentState::Reserved { since, .. }
            | AgentState::Ringing { since, .. }
            | AgentState::Talking { since, .. }
            | AgentState::Held { since, .. } => times.push(since),
            AgentState::NotReady { since, until, .. } => {
                times.push(since);
                times.extend(until);
            }
            AgentState::WrapUp { since, until, .. } => times.extend([since, until]),
        }
        times
    }
}
