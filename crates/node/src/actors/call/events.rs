//! Translates SIP leg events into call centre commands.
//!
//! When a far end does something final, our reply waits for the commit. That applies to its answer to an INVITE, its
//! BYE and its re-INVITE. [`vanished`] handles far ends that disappear without signalling.

mod vanished;

use std::time::{Duration, Instant};

use tandem_center::{Cause, Command, LegNumber, LegWant, Role, Seen, Wire};
use tandem_sip::leg::{EndCause, LegEvent, Refused};

use super::leg::{Far, Here, expected};
use super::reconcile::port_key;
use super::{Message, State};

/// Until an ACK is committed, a node that takes the call over repeats the 200. The delay spares short calls that commit.
const ACK_COMMITTED_AFTER: Duration = Duration::from_secs(1);

impl State {
    pub(super) fn leg_event(&mut self, now: Instant, number: LegNumber, event: LegEvent) {
        match event {
            LegEvent::Ringing { status, sdp, .. } => {
                self.note_ringing(number, status, sdp.is_some());
                self.far_rings(now, number, sdp);
            }
            LegEvent::Answered { sdp } => self.far_answers(now, number, sdp),
            LegEvent::Refused(refused) => {
                self.set_far(number, Far::Leaving);
                self.refused(number, &refused);
            }
            LegEvent::Cancelled => {
                self.set_far(number, Far::Leaving);
                self.ended(number, Cause::Cancelled);
            }
            LegEvent::Acked { sdp: Some(answer) } => self.late_answer(now, number, answer),
            LegEvent::Acked { sdp: None } if self.node.is_alone() => (),
            LegEvent::Acked { sdp: None } => {
                drop(self.me.send_after(ACK_COMMITTED_AFTER, move || Message::CommitAck(number)));
            }
            LegEvent::Reoffered { sdp } => self.far_reoffers(now, number, sdp),
            LegEvent::ReofferAnswered { sdp: Some(answer) } => {
                if let Some(leg) = self.legs.get_mut(&number) {
                    leg.untold = None;
                }
                self.is_there(number);
                self.late_answer(now, number, answer);
            }
            LegEvent::ReofferAnswered { sdp: None } => self.is_there(number),
            LegEvent::ReofferRefused { status } => {
                self.fax_refused(now, number, status);
                if self.legs.get(&number).is_some_and(|leg| leg.untold.is_some()) {
                    self.reoffer_refused(now, number, status);
                } else {
                    self.question_refused(now, number, status);
                }
            }
            LegEvent::ByeReceived => self.far_hangs_up(now, number),
            LegEvent::Ended { cause } => self.leg_ended(number, cause),
            // The port detects whether the same key press also came in the audio, and knows who hears it.
            LegEvent::Digit(digit) => {
                self.note_signalled_key(number, digit.digit);
                self.node.engine.hear_key(port_key(self.id, number), digit.digit);
            }
            LegEvent::Refer(refer) => self.far_refers(now, number, &refer),
            LegEvent::Unauthorized(method) => {
                if let Some(leg) = self.legs.get(&number) {
                    leg.warn_of_challenge(self.id, &method);
                    self.node.note_unauthorized(leg.trunk.as_deref(), &method);
                }
            }
            LegEvent::Terminated => {
                self.set_far(number, Far::Gone);
                self.leg_gone(number);
            }
        }
    }

    /// The far end rings. Early media is passed on if the caller waits for this leg.
    fn far_rings(&mut self, now: Instant, number: LegNumber, sdp: Option<Vec<u8>>) {
        let first = self.legs.get(&number).is_some_and(|leg| leg.far == Far::Silent);
        self.set_far(number, Far::Ringing);
        if let (Some(sdp), Some(leg)) = (sdp, self.legs.get_mut(&number))
            && let Err(error) = leg.accept(
                Here { node: &self.node, station: &self.station },
                port_key(self.id, number),
                sdp,
            )
        {
            tracing::debug!(call = %self.id, %error, "early media not understood");
        }
        let Some(call) = &self.call else { return };
        let is_agent = call.legs.get(&number).is_some_and(|leg| matches!(leg.role, Role::Agent(_)));
        if is_agent && first {
            self.propose(Seen::LegRinging { leg: number }.of(self.id));
        }
        // A caller who is already answered hears it without another response.
        let Some(waiting) = self.who_rings_with(number) else { return self.refresh_audio() };
        let codec = self.legs.get(&number).and_then(|leg| leg.codec());
        let Some(caller) = self.legs.get_mut(&waiting) else { return };
        if codec.is_some() {
            let prepared = caller.prepare(
                Here { node: &self.node, station: &self.station },
                port_key(self.id, waiting),
                codec,
            );
            if prepared.is_ok() {
                caller.ring_aloud(now);
            }
            self.refresh_audio();
            self.commit_wires(now, &[number, waiting]);
        } else {
            caller.ring(now);
        }
    }

    /// The leg whose caller is to hear this one ring.
    fn who_rings_with(&self, number: LegNumber) -> Option<LegNumber> {
        let wants = self.call.as_ref()?.wants();
        let with_this = LegWant::RingWithPeer(number);
        wants.legs.iter().find(|(_, want)| **want == with_this).map(|(waiting, _)| *waiting)
    }

    /// The far end answered: with its dialog the caller's answer is committed, too.
    fn far_answers(&mut self, now: Instant, number: LegNumber, sdp: Option<Vec<u8>>) {
        let call = self.id;
        let Some(leg) = self.legs.get_mut(&number) else { return };
        let accepted = match sdp {
            Some(answer) => leg
                .accept(
                    Here { node: &self.node, station: &self.station },
                    port_key(call, number),
                    answer,
                )
                .is_ok(),
            None => leg.audio.agreed.is_some(),
        };
        if !accepted {
            leg.dialog.hang_up(now);
            return self.propose(Seen::LegFailed { leg: number, status: 488 }.of(call));
        }
        leg.far = Far::Talking;
        let wire = self.awaits_key(number).then(|| self.legs.get(&number)).flatten();
        match wire.map(|leg| leg.committed(now).encode(self.node.version())) {
            // It may be the mobile phone's mailbox.
            Some(wire) => {
                let command = Seen::WireChanged { leg: number, wire }.of(call);
                self.propose_then(command, Message::AnswerKept(number));
            }
            None => self.report_answer(now, number),
        }
    }

    /// Somebody has taken the call on this leg.
    pub(super) fn report_answer(&mut self, now: Instant, number: LegNumber) {
        let (call, Some(leg)) = (self.id, self.legs.get(&number)) else { return };
        let codec = leg.codec();
        let mut wires = vec![(number, leg.committed(now).encode(self.node.version()))];
        wires.extend(self.caller_prepared_for(now, number, codec));
        let command = Seen::LegAnswered { leg: number, wires }.of(call);
        self.propose_then(command, Message::AnswerKept(number));
    }

    /// Sends the ACK once the far end's answer is committed or no longer wanted. An earlier ACK could leave the far end
    /// in a call that no node knows, if this node is lost.
    pub(super) fn answer_kept(&mut self, number: LegNumber) {
        if let Some(leg) = self.legs.get_mut(&number) {
            leg.dialog.answer_is_kept();
        }
    }

    /// The caller's leg with an answer that suits the leg that was just answered, if the caller
    /// still waits for one.
    fn caller_prepared_for(
        &mut self,
        now: Instant,
        answered: LegNumber,
        codec: Option<tandem_sip::sdp::CodecKind>,
    ) -> Option<(LegNumber, Wire)> {
        let first = LegNumber::FIRST;
        let waits =
            |leg: &super::leg::LiveLeg| leg.dialog.status() == tandem_sip::leg::LegStatus::Arriving;
        let caller = self.legs.get_mut(&first).filter(|leg| answered != first && waits(leg))?;
        // The prepared answer stays if this one cannot be made; then the node transcodes.
        if let Err(error) = caller.prepare(
            Here { node: &self.node, station: &self.station },
            port_key(self.id, first),
            codec,
        ) {
            tracing::warn!(call = %self.id, %error, "the caller's offer cannot be answered again");
        }
        Some((first, caller.committed(now).encode(self.node.version())))
    }

    /// The answer to an offer of ours that was in a 2xx.
    fn late_answer(&mut self, now: Instant, number: LegNumber, answer: Vec<u8>) {
        if self.fax_answered(now, number, &answer) {
            return;
        }
        let Some(leg) = self.legs.get_mut(&number) else { return };
        if let Err(error) = leg.accept(
            Here { node: &self.node, station: &self.station },
            port_key(self.id, number),
            answer,
        ) {
            tracing::info!(call = %self.id, leg = number.0, %error, "no audio can be agreed on");
            leg.dialog.hang_up(now);
            return self.ended(number, Cause::Failed);
        }
        let wire = leg.committed(now).encode(self.node.version());
        // A re-INVITE without SDP is answered with an offer, and this answer may end the hold.
        self.report_hold(number);
        self.propose(Seen::WireChanged { leg: number, wire }.of(self.id));
        self.refresh_audio();
    }

    /// Reports that a leg's phone has put the call on hold or resumed it, if that has changed.
    fn report_hold(&self, number: LegNumber) {
        let agreed = self.legs.get(&number).and_then(|leg| leg.audio.agreed.as_ref());
        let held = agreed.is_some_and(|agreed| !agreed.direction.sends());
        let known = self.call.as_ref().and_then(|call| call.legs.get(&number));
        if known.is_some_and(|leg| leg.held) != held {
            self.propose(Seen::LegHeld { leg: number, held }.of(self.id));
        }
    }

    /// A re-INVITE or UPDATE. In a confirmed dialog the answer waits for its commit; in an early one
    /// it is sent first and committed then, as a 183 is.
    pub(super) fn far_reoffers(&mut self, now: Instant, number: LegNumber, sdp: Option<Vec<u8>>) {
        if self.fax_reoffered(now, number, sdp.as_deref()) {
            return;
        }
        let key = port_key(self.id, number);
        let Some(leg) = self.legs.get_mut(&number) else { return };
        let (before, codec) = (leg.audio.clone(), leg.codec());
        leg.audio.remote = sdp.unwrap_or_default();
        if let Err(error) =
            leg.prepare(Here { node: &self.node, station: &self.station }, key, codec)
        {
            leg.audio = before;
            return expected(leg.dialog.refuse_reoffer(now, error.status()));
        }
        leg.audio.rounds += 1;
        if !leg.dialog.awaits_reanswer() {
            expected(leg.dialog.answer_reoffer(now, leg.audio.local.clone()));
            self.commit_wires(now, &[number]);
            return self.refresh_audio();
        }
        let wire = leg.committed(now).encode(self.node.version());
        self.report_hold(number);
        let command = Seen::WireChanged { leg: number, wire }.of(self.id);
        self.propose_then(command, Message::Reanswer(number));
    }

    /// The re-INVITE's answer is committed: send it.
    pub(super) fn reanswer(&mut self, now: Instant, number: LegNumber) {
        if let Some(leg) = self.legs.get_mut(&number) {
            leg.answer_reoffer(now);
        }
        self.tell_again(now, number);
        self.refresh_audio();
    }

    fn far_hangs_up(&mut self, now: Instant, number: LegNumber) {
        self.set_far(number, Far::HangsUp);
        let over = self
            .call
            .as_ref()
            .and_then(|call| call.legs.get(&number))
            .is_none_or(|leg| !leg.state.is_alive());
        // Without a lease nothing can be committed, perhaps for long. So the BYE is answered now, and the end is
        // reported when the cluster can be reached.
        let cut_off = !self.node.lease.holds();
        if let Some(leg) = self.legs.get_mut(&number).filter(|_| over || cut_off) {
            expected(leg.dialog.accept_bye(now));
        }
        if !over {
            self.report_last_answer();
            self.ended(
                number,
                if self.broken.contains(&number) { Cause::Lost } else { Cause::HungUp },
            );
        }
    }

    fn leg_ended(&mut self, number: LegNumber, cause: EndCause) {
        let talked = self
            .legs
            .get(&number)
            .is_some_and(|leg| matches!(leg.far, Far::Talking | Far::HangsUp));
        match cause {
            // After an answered BYE only repetitions can come, and those get the kept answer.
            EndCause::WeHungUp | EndCause::TheyHungUp if talked => {
                self.set_far(number, Far::Gone);
                self.leg_gone(number);
            }
            EndCause::WeHungUp | EndCause::TheyHungUp | EndCause::WeRefused => {
                self.set_far(number, Far::Leaving);
            }
            EndCause::NoAck
            | EndCause::NoPrack
            | EndCause::Expired
            | EndCause::SessionExpired
            | EndCause::Lost => {
                self.set_far(number, Far::Leaving);
                self.ended(number, Cause::Lost);
            }
        }
    }

    /// A leg has no signalling left. If its call continues, the replicated state can drop the leg.
    fn leg_gone(&mut self, number: LegNumber) {
        if self.call.as_ref().is_some_and(|call| !call.has_ended()) {
            self.let_go(number);
            self.forget_leg(number);
        }
    }

    pub(super) fn ended(&mut self, number: LegNumber, cause: Cause) {
        let call = self.id;
        self.ends.entry(number).or_insert_with(Instant::now);
        self.farewell(number, Seen::LegEnded { leg: number, cause }.of(call));
    }

    /// An outgoing leg was refused.
    fn refused(&mut self, number: LegNumber, refused: &Refused) {
        let report = self.report_of_refusal(number, refused);
        self.farewell(number, report);
    }

    /// Gives up on trunks that have not sent even a 100 in time. The leg is cancelled after the commit, in case a
    /// response still comes.
    pub(super) fn give_up_unheard(&mut self, now: Instant) {
        let mut given_up = Vec::new();
        for (number, leg) in &mut self.legs {
            if leg.unheard_until.take_if(|until| *until <= now).is_some() && leg.dialog.is_unheard()
            {
                given_up.push(*number);
            }
        }
        for number in given_up {
            self.refused(number, &unheard());
        }
    }

    /// Reports the end of a leg, and keeps the report until it is committed.
    fn farewell(&mut self, number: LegNumber, report: Command) {
        if let Some(leg) = self.legs.get_mut(&number) {
            leg.farewell = Some(report.clone());
        }
        self.propose(report);
    }

    fn set_far(&mut self, number: LegNumber, far: Far) {
        if let Some(leg) = self.legs.get_mut(&number) {
            leg.far = far;
        }
    }
}

/// The refusal that stands for a missing response (RFC 3261 §8.1.3.1).
fn unheard() -> Refused {
    Refused {
        status: 408,
        reason: String::new(),
        contacts: Vec::new(),
        retry_after_seconds: None,
        cause: None,
    }
}
