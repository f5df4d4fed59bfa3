//! The one chain for a call that nobody answers: after a transfer, a deflection, parking or a forwarding.
//!
//! 1. An emergency service's call back takes the route of its number.
//! 2. The voicemail of the first person who was called and has one.
//! 3. The agent who sent it away, if they are in no other call.
//! 4. Its queue, at the place that it had there.
//! 5. A slot, where anybody can pick it up, while that agent is signed in and has not been tried.
//! 6. That agent's voicemail.
//! 7. An apology, and an entry to call back (`announcement`, `missed`).
//!
//! Before version 7, only 3 to 5 apply.

use std::sync::Arc;

use super::end::End;
use super::enqueue::closed_or_deserted;
use crate::availability::Work;
use crate::call::LEG_NUMBERS_MAX;
use crate::directory::RING_SECONDS_DEFAULT;
use crate::event::Happened;
use crate::record::SegmentKind;
use crate::timeline::{What, Why};
use crate::turn::Turn;
use crate::{
    AgentId, Call, CallId, CallResult, Cause, Center, Index, LegNumber, Millis, Phase, QueueId,
    Side,
};

/// How long a call waits in a slot for an agent before they are tried again, in seconds.
const TRY_AGAIN_SECONDS: u32 = 10;

/// The next step of the chain.
enum Fallback {
    Number,
    Voicemail(AgentId),
    /// Towards the agent who sent it away.
    Back(AgentId, WayBack),
}

/// Where a call goes that comes back.
enum WayBack {
    /// To the agent who sent it away.
    Agent,
    /// To its queue, and the place that it had there.
    Queue(QueueId, (Index, Millis)),
    /// Into this slot.
    Slot(u16),
}

impl Center {
    /// Lets a call go on that was about to end so. False if the chain has nothing more for it.
    pub(super) fn falls_back(
        &mut self,
        turn: &mut Turn,
        call: &Call,
        End(by, cause, _): End,
    ) -> bool {
        let has_failed = by == Side::Called
            || matches!(
                cause,
                Cause::Refused { .. }
                    | Cause::NoAnswer
                    | Cause::Failed
                    | Cause::WaitedTooLong
                    | Cause::Reconfigured
            );
        let is_unanswered = self.version() >= 7
            && has_failed
            && call.conversation().is_none()
            && call.legs.get(&call.served).is_some_and(|leg| leg.state.is_alive());
        let voicemail_of = |people: &[AgentId]| {
            self.first_with_voicemail(people).filter(|_| is_unanswered).map(Fallback::Voicemail)
        };
        let back = |agent: &AgentId| {
            Some(Fallback::Back(agent.clone(), self.way_back(turn.at, call, agent)?))
        };
        let next = (is_unanswered && call.returns_emergency_call)
            .then_some(Fallback::Number)
            .or_else(|| voicemail_of(&call.tried_people))
            .or_else(|| back(call.recall.as_ref()?))
            .or_else(|| voicemail_of(call.recall.as_slice()));
        let Some(next) = next else { return false };
        self.release_others(turn, call, cause);
        let (id, at) = (call.id, turn.at);
        if !matches!(next, Fallback::Back(..)) {
            self.edit_call(turn, id, |call| {
                call.close_ring(at);
                // Until it is routed, within this command.
                (call.phase, call.returns_emergency_call) = (Phase::Arriving, false);
            });
        }
        match next {
            Fallback::Number => self.leads_on(turn, id, &Arc::clone(&call.called)),
            Fallback::Voicemail(person) => self.take_voicemail(turn, id, &person),
            Fallback::Back(agent, way) => self.goes_back(turn, id, &agent, way),
        }
        true
    }

    pub(super) fn first_with_voicemail(&self, people: &[AgentId]) -> Option<AgentId> {
        let forwarding = |person| self.config_of(person)?.forwarding.as_ref();
        people.iter().find(|person| forwarding(person).is_some_and(|of| of.voicemail)).cloned()
    }

    /// Ends every leg but the served one, and frees the agents who were on them or had an offer.
    pub(super) fn release_others(&mut self, turn: &mut Turn, call: &Call, cause: Cause) {
        self.edit_call(turn, call.id, |call| {
            let others: Vec<LegNumber> =
                call.legs.keys().copied().filter(|leg| *leg != call.served).collect();
            for leg in others {
                call.let_go(leg, cause);
            }
        });
        let offered = call.offers().iter().map(|offer| offer.agent.clone());
        // Who waits to be taken back may be an agent, too, and is still in the call.
        let others = call.legs.keys().filter(|leg| **leg != call.served);
        for other in call.agents_of(others).into_iter().chain(offered) {
            self.free_agent(turn, call, &other, (Side::System, cause));
        }
    }

    fn way_back(&self, at: Millis, call: &Call, agent: &AgentId) -> Option<WayBack> {
        let served = call.legs.get(&call.served).filter(|leg| leg.state.is_alive())?;
        let is_answered = served.state.is_answered();
        // They were asked already, and did not want it.
        let was_asked = matches!(&call.phase, Phase::Direct { offer } if offer.agent == *agent);
        let place = call.timeline.last_place().filter(|(queue, _)| self.is_open(at, queue));
        let can_wait = is_answered || place.is_some();
        if !was_asked
            && can_wait
            && self.can_take(agent, Work::Handover(call.id))
            && call.next_leg < LEG_NUMBERS_MAX
        {
            return Some(WayBack::Agent);
        }
        if let Some((queue, place)) = place {
            return Some(WayBack::Queue(queue.clone(), place));
        }
        let is_there = self.agents.get(agent).is_some_and(|agent| agent.is_signed_in());
        let free = || self.free_slot(None).ok();
        let slot = call.slot().or_else(free).filter(|_| is_there && is_answered && !was_asked);
        slot.map(WayBack::Slot)
    }

    /// Whether a queue lets callers wait now.
    fn is_open(&self, at: Millis, queue: &QueueId) -> bool {
        let config = self.directory.queues.get(queue).zip(self.queues.get(queue));
        config.is_some_and(|(config, live)| {
            closed_or_deserted(&self.directory, config, live, at).is_none()
        })
    }

    fn goes_back(&mut self, turn: &mut Turn, id: CallId, agent: &AgentId, way: WayBack) {
        self.edit_call(turn, id, |call| call.tried_people.clear());
        match way {
            WayBack::Agent => {
                self.note(turn, id, What::Recalled { agent: agent.clone() });
                self.note_offer(turn, id, agent.clone(), Why::Recalled);
                let offer = self.make_offer(turn, id, agent, RING_SECONDS_DEFAULT);
                self.enter(turn, id, SegmentKind::Ringing, |_| Phase::Direct { offer });
                self.hold_agent_for(turn, id, agent);
            }
            WayBack::Queue(queue, place) => {
                self.edit_call(turn, id, |call| call.recall = None);
                self.note(turn, id, What::NotTakenBack { agent: agent.clone() });
                self.enqueue_again(turn, id, &queue, place);
            }
            WayBack::Slot(slot) => {
                let until = turn.at.plus_seconds(TRY_AGAIN_SECONDS);
                self.note(turn, id, What::NotTakenBack { agent: agent.clone() });
                self.note(turn, id, What::Parked { by: agent.clone(), slot });
                turn.tell(agent, Happened::Parked { agent: agent.clone(), call: id, slot });
                self.enter(turn, id, SegmentKind::Park, |_| Phase::Parked { slot, until });
            }
        }
    }

    /// Nobody picked it up.
    pub(super) fn parked_too_long(&mut self, turn: &mut Turn, id: CallId) {
        let Some(call) = self.calls.get(&id).cloned() else { return };
        let way = call.recall.as_ref().and_then(|agent| {
            let way = self.way_back(turn.at, &call, agent)?;
            Some((agent, way))
        });
        match way {
            Some((_, WayBack::Slot(_))) => {
                let later = turn.at.plus_seconds(TRY_AGAIN_SECONDS);
                self.edit_call(turn, id, |call| {
                    if let Phase::Parked { until, .. } = &mut call.phase {
                        *until = later;
                    }
                });
            }
            Some((agent, way)) => self.goes_back(turn, id, agent, way),
            None => {
                let end = End(Side::System, Cause::WaitedTooLong, CallResult::WaitedTooLong);
                self.end_call(turn, id, end);
            }
        }
    }

    /// A call that has arrived where calls wait is not the concern of who sent it there any more.
    pub(super) fn forget_recall_if_arrived(&mut self, turn: &mut Turn, id: CallId) {
        self.edit_call(turn, id, |call| {
            let is_on_its_way = matches!(
                call.phase,
                Phase::Dialing { .. } | Phase::Direct { .. } | Phase::Awaiting { .. }
            );
            // In a slot it waits for the agent who sent it away.
            if !is_on_its_way && !matches!(call.phase, Phase::Parked { .. }) {
                call.recall = None;
            }
        });
    }
}
