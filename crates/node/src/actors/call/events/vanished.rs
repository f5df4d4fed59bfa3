//! Detects far ends that disappear without signalling: a phone without power, a crashed program, a failed network.
//!
//! A far end is checked after a silence whose length depends on what the leg is doing. The media engine detects the
//! silence. None of this is committed, so monitoring starts again after a restart or a takeover. The check is a
//! re-INVITE with the current SDP: a restarted phone may answer any OPTIONS, but does not know the dialog
//! (RFC 3261 §12.2.2), while a muted phone accepts the offer again.

use std::time::{Duration, Instant};

use tandem_audio::media_engine::PortEvent;
use tandem_center::{Call, Cause, LegNumber, Phase, Seen};
use tandem_settings::config::types::WaitSeconds;
use tandem_sip::b2bua::q850_cause;
use tandem_sip::leg::LegStatus;
use tandem_sip::sdp::Direction;
use tandem_sip::wire::{HeaderName, Method, Request};

use crate::actors::call::leg::{LiveLeg, StillThere, expected};
use crate::actors::call::reconcile::port_key;
use crate::actors::call::{Message, State};

/// How long a queued caller may be silent before the first check. An agent should not get a caller who is gone.
const WAITS_FOR_AGENT: Duration = Duration::from_secs(5);

/// How long a customer hears nothing before an agent's phone whose audio broke off is checked.
const AGENT_BROKE_OFF: Duration = Duration::from_secs(5);

/// A live far end responds within this time. A caller who does not is not offered to agents until they do.
const ANSWERS_WITHIN: Duration = Duration::from_secs(2);

/// Nothing could be sent to it (RFC 3261 §8.1.3.1).
const UNREACHABLE: u16 = 503;

/// Q.850: network out of order, temporary failure, and a timer that has expired.
const BROKEN_CONNECTION: [u8; 3] = [38, 41, 102];

impl State {
    /// How long a leg may be silent before it is checked, or `None` for no limit. Only answered legs are checked: until
    /// then the INVITE has its own timers.
    pub(in crate::actors::call) fn patience(&self, leg: &LiveLeg) -> Option<Duration> {
        if leg.dialog.status() != LegStatus::Talking {
            return None;
        }
        let media = &self.node.config.media;
        let direction = leg.audio.agreed.as_ref().map(|agreed| agreed.direction);
        let is_held = direction.is_some_and(|direction| direction != Direction::SendRecv);
        let phase = self.call.as_ref().map(|call| &call.phase);
        let talks = matches!(phase, Some(Phase::Bridged { .. }));
        let seconds = if is_held {
            media.silence_held_seconds
        } else if talks {
            media.silence_talking_seconds
        } else {
            media.silence_waiting_seconds
        };
        let patience = limit(seconds)?;
        let waits_for_agent = matches!(phase, Some(Phase::Queued { .. })) && !is_held;
        let is_first = leg.asked != StillThere::Answered;
        Some(if waits_for_agent && is_first { patience.min(WAITS_FOR_AGENT) } else { patience })
    }

    /// The shorter silence timeout for an agent's phone in a conversation. A phone that has responded to a check is
    /// only muted, or suppresses silence, and gets the usual timeout from then on.
    pub(in crate::actors::call) fn patience_with_agent(
        &self,
        number: LegNumber,
        leg: &LiveLeg,
    ) -> Option<Duration> {
        let is_agent = self.role_of(number).is_some_and(|role| role.agent().is_some());
        let talks = self.call.as_deref().is_some_and(|call| call.conversation().is_some());
        let sends = leg.audio.agreed.as_ref().is_some_and(|of| of.direction == Direction::SendRecv);
        (is_agent && talks && sends && !leg.was_only_quiet).then_some(AGENT_BROKE_OFF)
    }

    /// Sets the silence timer for a leg without negotiated audio, which has no listening port. That happens after an
    /// INVITE without SDP whose ACK never came, perhaps because it went to a lost node.
    pub(in crate::actors::call) fn watch_without_port(&self, number: LegNumber, leg: &LiveLeg) {
        let Some(patience) = self.patience(leg) else { return };
        let (key, ms) = (port_key(self.id, number), patience.as_millis() as u64);
        let quiet = move || Message::Media(PortEvent::Quiet { key, ms });
        drop(self.me.send_after(patience, quiet));
    }

    /// Checks whether a far end that has been silent unusually long is still there.
    pub(in crate::actors::call) fn is_quiet(&mut self, number: LegNumber, ms: u64) {
        let Some(leg) = self.legs.get_mut(&number) else { return };
        // A pending re-INVITE with our new address already serves as the check.
        if leg.dialog.status() != LegStatus::Talking || leg.untold.is_some() {
            return;
        }
        tracing::debug!(
            call = %self.id, leg = number.0, ms,
            "no audio from the far end: checking that it is still there"
        );
        expected(leg.dialog.reoffer(Instant::now(), leg.audio.local.clone()));
        leg.asked = StillThere::Now;
        drop(self.me.send_after(ANSWERS_WITHIN, move || Message::StillQuiet(number)));
    }

    /// A far end that has not responded by now may be gone. It is not offered to an agent until it responds.
    pub(in crate::actors::call) fn still_quiet(&self, number: LegNumber) {
        let Some(leg) = self.legs.get(&number) else { return };
        if leg.asked == StillThere::Now {
            self.report_silence(number, true);
        }
        if is_in_doubt(leg) {
            self.report_unreachable(number, true);
        }
    }

    /// In a conversation, the other side is told to hold.
    fn report_unreachable(&self, number: LegNumber, unreachable: bool) {
        let is_news = |call: &Call| {
            call.legs.get(&number).is_some_and(|leg| leg.unreachable.is_some() != unreachable)
                && (!unreachable || call.conversation().is_some())
        };
        if self.call.as_deref().is_some_and(is_news) {
            self.propose(Seen::LegUnreachable { leg: number, unreachable }.of(self.id));
        }
    }

    /// The report that a leg is unreachable may have crossed its response, or be that of a former owner.
    pub(in crate::actors::call) fn check_unreachable_legs(&mut self) {
        let Some(call) = self.call.clone() else { return };
        for (&number, _) in call.legs.iter().filter(|(_, leg)| leg.unreachable.is_some()) {
            match self.legs.get(&number).filter(|leg| !is_in_doubt(leg)).map(|leg| leg.asked) {
                Some(StillThere::Answered) => self.report_unreachable(number, false),
                Some(StillThere::Never) => self.is_quiet(number, 0),
                Some(StillThere::Now) | None => (),
            }
        }
    }

    /// A phone, or the network before it, says in its BYE when it gives up for lack of a connection (RFC 3326).
    pub(in crate::actors::call) fn note_broken_connection(
        &mut self,
        number: LegNumber,
        request: &Request,
    ) {
        let is_agent = self.role_of(number).is_some_and(|role| role.agent().is_some());
        if *request.method() != Method::Bye || !is_agent {
            return;
        }
        let reasons =
            request.values(HeaderName::Reason).filter_map(|value| str::from_utf8(value).ok());
        if reasons.filter_map(q850_cause).any(|cause| BROKEN_CONNECTION.contains(&cause)) {
            self.broken.insert(number);
        }
    }

    /// The far end has responded, with any status.
    pub(super) fn is_there(&mut self, number: LegNumber) {
        if let Some(leg) = self.legs.get_mut(&number) {
            leg.was_only_quiet |= leg.asked == StillThere::Now;
            leg.asked = StillThere::Answered;
        }
        self.report_silence(number, false);
        self.report_unreachable(number, false);
    }

    fn report_silence(&self, number: LegNumber, silent: bool) {
        let waits = |call: &Call| {
            call.served == number
                && matches!(call.phase, Phase::Queued { .. })
                && call.is_silent() != silent
        };
        let command = Seen::CallerSilent { silent }.of(self.id);
        // A cluster that is being upgraded has no such command yet.
        let is_known = command.encode(self.node.version()).is_ok();
        if self.call.as_deref().is_some_and(waits) && is_known {
            self.propose(command);
        }
    }

    /// A refusal shows that the far end is there, unless it is a 503 from the transport or a proxy.
    pub(super) fn question_refused(&mut self, now: Instant, number: LegNumber, status: u16) {
        if status != UNREACHABLE {
            return self.is_there(number);
        }
        if let Some(leg) = self.legs.get_mut(&number) {
            tracing::info!(
                call = %self.id, leg = number.0,
                "no audio from the far end, and it cannot be reached: its leg ends"
            );
            leg.dialog.hang_up(now);
            self.ended(number, Cause::Lost);
        }
    }
}

/// Whether a re-INVITE of ours waits for the far end's first sign of life.
fn is_in_doubt(leg: &LiveLeg) -> bool {
    leg.asked == StillThere::Now || leg.untold.is_some() && leg.asked == StillThere::Never
}

fn limit(seconds: WaitSeconds) -> Option<Duration> {
    (seconds.get() > 0).then(|| Duration::from_secs(seconds.get().into()))
}
