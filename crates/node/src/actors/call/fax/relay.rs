//! T.38 between the two parties of a call, such as a trunk and a fax adapter.
//!
//! One side's offer waits while the other side is asked, and each gets the other's parameters with our address. The media
//! engine then relays the datagrams unread. Whether a leg is in T.38 follows from its committed descriptions, so a node
//! that takes over the address goes on relaying. A leg that is left alone in T.38 is offered audio again.

use std::collections::BTreeSet;
use std::time::Instant;

use tandem_center::{Cause, Hears, LegNumber, Seen};
use tandem_media::port::{FaxTransport, PortPlan, Source};
use tandem_sip::leg::LegStatus;
use tandem_sip::sdp::{self, T38};

use super::{FaxMessage, OFFER_WAITS};
use crate::actors::call::leg::{Here, LiveLeg, StillThere, expected, local};
use crate::actors::call::reconcile::port_key;
use crate::actors::call::{Message, State};

const NOT_ACCEPTABLE: u16 = 488;

/// The far end tries again in a few seconds (RFC 3261 §14.1).
const REQUEST_PENDING: u16 = 491;

/// The exchanges that are under way. None of it is committed.
#[derive(Debug, Default)]
pub(super) struct Relay {
    passed: Option<Box<Passed>>,
    /// Legs that were offered audio again, until they answer.
    returning: BTreeSet<LegNumber>,
    /// The offer that is being handled was declined as T.38, and counts for its audio only.
    is_declined: bool,
}

/// A T.38 offer that was passed on.
#[derive(Debug)]
struct Passed {
    from: LegNumber,
    to: LegNumber,
    /// As it came. None once its sender waits for it no longer.
    theirs: Option<Vec<u8>>,
    /// As it went on.
    ours: Vec<u8>,
    until: Instant,
}

impl LiveLeg {
    fn is_in_t38(&self) -> bool {
        // This is asked at each change of every call, so most descriptions are not parsed.
        let has_image = self.audio.local.windows(7).any(|bytes| bytes == b"m=image");
        has_image && T38::find(&self.audio.local).is_some()
    }

    /// Some gateways list T.38 beside the audio in every offer. Only a stream that is new asks for a fax.
    fn is_asked_for_t38(&self, offer: &[u8]) -> bool {
        T38::find(offer).is_some()
            && (!has_audio(offer) || self.is_in_t38() || T38::find(&self.audio.remote).is_none())
    }

    fn enter_t38(&mut self, ours: Vec<u8>, theirs: Vec<u8>) {
        (self.audio.local, self.audio.remote) = (ours, theirs);
        self.audio.rounds += 1;
    }
}

impl State {
    pub(super) fn relay_plan(&self, number: LegNumber, voice: PortPlan) -> PortPlan {
        // The re-INVITE that checks on a silent leg would cross ours.
        let passed = self.fax.relay.passed.as_ref();
        let is_changing = passed.is_some_and(|passed| [passed.from, passed.to].contains(&number));
        let voice = PortPlan { patience: voice.patience.filter(|_| !is_changing), ..voice };
        let Some(leg) = self.legs.get(&number).filter(|leg| leg.is_in_t38()) else { return voice };
        let other = self.t38_partner(number).map(|other| port_key(self.id, other));
        PortPlan {
            fax: Some(FaxTransport::T38),
            remote: T38::find(&leg.audio.remote).map(|t38| t38.remote),
            source: other.map_or(Source::Silence, Source::Relay),
            speaks_in: None,
            digits: None,
            patience_if_steady: None,
            ..voice
        }
    }

    /// Takes a re-INVITE that concerns T.38. False if it is to be answered as audio, or refused for having none.
    pub(super) fn relay_reoffered(
        &mut self,
        now: Instant,
        number: LegNumber,
        sdp: Option<&[u8]>,
    ) -> bool {
        let relay = &mut self.fax.relay;
        let Some(leg) = self.legs.get_mut(&number) else { return false };
        if std::mem::take(&mut relay.is_declined) || !leg.dialog.awaits_reanswer() {
            return false;
        }
        match relay.passed.as_mut() {
            // Both sides have offered at once. Ours goes first.
            Some(passed) if passed.to == number => {
                expected(leg.dialog.refuse_reoffer(now, REQUEST_PENDING));
                return true;
            }
            Some(passed) if passed.from == number => passed.theirs = None,
            Some(_) | None => (),
        }
        match sdp {
            Some(offer) if leg.is_asked_for_t38(offer) => self.pass_offer(now, number, offer),
            _ if !leg.is_in_t38() => false,
            // A session refresh.
            None => {
                leg.answer_reoffer(now);
                true
            }
            Some(_) => {
                // The other leg follows once this one has its audio.
                drop(self.me.send_message(Message::Fax(FaxMessage::FollowRelay)));
                false
            }
        }
    }

    fn pass_offer(&mut self, now: Instant, from: LegNumber, offer: &[u8]) -> bool {
        let Some(to) = self.partner(from) else {
            return false;
        };
        let Some((one, other)) = self.legs.get(&from).zip(self.legs.get(&to)) else { return false };
        if one.is_encrypted() || other.is_encrypted() {
            tracing::info!(call = %self.id, "T.38 is refused, because it cannot be encrypted");
            return false;
        }
        let relay = &self.fax.relay;
        let is_asked = other.asked == StillThere::Now || other.untold.is_some();
        let is_busy = is_asked || other.dialog.awaits_reanswer() || one.untold.is_some();
        if is_busy || relay.passed.is_some() || !relay.returning.is_empty() {
            self.refuse_offer(now, from, REQUEST_PENDING);
            return true;
        }
        let last = other.audio.local.clone();
        let Some(ours) = self.describe_relay(to, &last, offer) else { return false };
        let sent = self.legs.get_mut(&to).map(|leg| leg.dialog.reoffer(now, ours.clone()));
        if !matches!(sent, Some(Ok(()))) {
            return false;
        }
        let (theirs, until) = (Some(offer.to_vec()), now + OFFER_WAITS);
        self.fax.relay.passed = Some(Box::new(Passed { from, to, theirs, ours, until }));
        drop(self.me.send_after(OFFER_WAITS, || Message::Fax(FaxMessage::FollowRelay)));
        self.refresh_audio();
        true
    }

    /// Takes the answer to a T.38 offer of ours. False if it answers something else.
    pub(super) fn relay_answered(
        &mut self,
        now: Instant,
        number: LegNumber,
        answer: &[u8],
    ) -> bool {
        self.fax.relay.returning.remove(&number);
        let mut passed = self.fax.relay.passed.take_if(|passed| passed.to == number);
        let Some(leg) = self.legs.get_mut(&number) else { return false };
        if passed.is_none() && !leg.is_in_t38() {
            return false;
        }
        if T38::find(answer).is_some() {
            let ours = passed.as_ref().map_or(&leg.audio.local, |passed| &passed.ours).clone();
            leg.enter_t38(ours, answer.to_vec());
            let wire = leg.committed(now).encode(self.node.version());
            self.propose(Seen::WireChanged { leg: number, wire }.of(self.id));
            if let Some(passed) = &mut passed {
                self.pass_answer(now, passed, answer);
            }
        } else {
            // A 200 that declines the stream leaves the leg without any.
            self.return_to_audio(now, number);
        }
        if let Some(passed) = passed {
            self.decline(now, passed.from, passed.theirs);
        }
        self.follow_relay(now);
        self.refresh_audio();
        true
    }

    /// Answers the offer that waits, once that is committed.
    fn pass_answer(&mut self, now: Instant, passed: &mut Passed, answer: &[u8]) {
        let number = passed.from;
        let waits = self.legs.get(&number).is_some_and(|leg| leg.dialog.awaits_reanswer());
        let Some(offer) = passed.theirs.as_ref().filter(|_| waits) else { return };
        let Some(ours) = self.describe_relay(number, offer, answer) else { return };
        let Some((leg, offer)) = self.legs.get_mut(&number).zip(passed.theirs.take()) else {
            return;
        };
        leg.enter_t38(ours, offer);
        let wire = leg.committed(now).encode(self.node.version());
        let command = Seen::WireChanged { leg: number, wire }.of(self.id);
        self.propose_then(command, Message::Reanswer(number));
    }

    pub(super) fn relay_refused(&mut self, now: Instant, number: LegNumber, status: u16) {
        if let Some(passed) = self.fax.relay.passed.take_if(|passed| passed.to == number) {
            tracing::info!(call = %self.id, leg = number.0, status, "the far end refuses T.38");
            self.decline(now, passed.from, passed.theirs);
            self.refresh_audio();
        } else if self.fax.relay.returning.remove(&number)
            && let Some(leg) = self.legs.get_mut(&number)
        {
            tracing::info!(call = %self.id, leg = number.0, status, "the far end refuses audio after T.38");
            leg.dialog.hang_up(now);
            self.ended(number, Cause::Failed);
        }
    }

    /// Gives up an offer that has waited too long, and offers audio to each leg that is alone in T.38.
    pub(super) fn follow_relay(&mut self, now: Instant) {
        self.fax.relay.returning.retain(|number| self.legs.contains_key(number));
        if let Some(mut passed) = self.fax.relay.passed.take() {
            let is_over = passed.until <= now || self.partner(passed.from) != Some(passed.to);
            let (from, theirs) = (passed.from, passed.theirs.take_if(|_| is_over));
            self.decline(now, from, theirs);
            if self.legs.contains_key(&passed.to) {
                self.fax.relay.passed = Some(passed);
                return;
            }
        }
        if self.fax.is_running() || self.fax_seq().is_some() {
            return;
        }
        let is_free = |leg: &LiveLeg| {
            leg.dialog.status() == LegStatus::Talking
                && !leg.dialog.awaits_reanswer()
                && leg.untold.is_none()
        };
        let in_t38 = self.legs.iter().filter(|(_, leg)| leg.is_in_t38() && is_free(leg));
        let alone = in_t38.map(|(number, _)| *number).filter(|of| self.t38_partner(*of).is_none());
        for number in alone.collect::<Vec<_>>() {
            self.return_to_audio(now, number);
            self.refresh_audio();
        }
    }

    /// The other side does not take T.38. An offer that has audio too is answered with that.
    fn decline(&mut self, now: Instant, number: LegNumber, offer: Option<Vec<u8>>) {
        let waiting = self.legs.get(&number).filter(|leg| leg.dialog.awaits_reanswer());
        let Some((leg, offer)) = waiting.zip(offer) else { return };
        if leg.is_in_t38() || !has_audio(&offer) {
            return self.refuse_offer(now, number, NOT_ACCEPTABLE);
        }
        self.fax.relay.is_declined = true;
        self.far_reoffers(now, number, Some(offer));
        self.fax.relay.is_declined = false;
    }

    fn refuse_offer(&mut self, now: Instant, number: LegNumber, status: u16) {
        if let Some(leg) = self.legs.get_mut(&number) {
            expected(leg.dialog.refuse_reoffer(now, status));
        }
    }

    fn return_to_audio(&mut self, now: Instant, number: LegNumber) {
        let here = Here { node: &self.node, station: &self.station };
        let Some(leg) = self.legs.get_mut(&number) else { return };
        if leg.offer_again(now, here, port_key(self.id, number)).is_ok() {
            self.fax.relay.returning.insert(number);
        }
    }

    /// Our next description on a leg, with the streams of `before` and the T.38 parameters of `other`.
    fn describe_relay(
        &mut self,
        number: LegNumber,
        before: &[u8],
        other: &[u8],
    ) -> Option<Vec<u8>> {
        let leg = self.legs.get_mut(&number)?;
        let (key, version) = (port_key(self.id, number), leg.audio.versions.raise());
        T38::relay(before, other, &local(&leg.seen(&self.station), leg.rtp_port, key, version)).ok()
    }

    /// The leg that this one talks with, if each hears only the other.
    fn partner(&self, number: LegNumber) -> Option<LegNumber> {
        let media = self.call.as_ref()?.wants().media;
        let Hears::Leg(other) = *media.get(&number)? else { return None };
        (media.get(&other) == Some(&Hears::Leg(number))).then_some(other)
    }

    fn t38_partner(&self, number: LegNumber) -> Option<LegNumber> {
        self.partner(number).filter(|other| self.legs.get(other).is_some_and(LiveLeg::is_in_t38))
    }
}

fn has_audio(offer: &[u8]) -> bool {
    sdp::offered_codecs(offer).is_ok()
}
