//! A call that continues at another address: a re-INVITE gives each far end our new address.
//!
//! Handles a leg whose far end still uses the address of a lost node (RFC 3261 §12.2.1.1, target refresh). The
//! re-INVITE is sent at once, and retried if that may help. Otherwise the leg is ended, because it carries no audio.

use std::time::{Duration, Instant};

use tandem_center::{Call, Cause, LegNumber, LegState, Seen};
use tandem_sip::leg::LegStatus;
use tandem_sip::wire::Peer;

use super::leg::{LiveLeg, expected};
use super::reconcile::port_key;
use super::wire::LegNames;
use super::{Message, State};
use crate::node::contact;

/// How often the re-INVITE is tried, and the pause between tries, in which a phone can finish an exchange of its own. A
/// far end that does not respond at all is given up after 32 s.
const TELLINGS_MAX: u8 = 3;
const TELL_AGAIN: Duration = Duration::from_secs(1);

/// Time for the re-INVITE and one repetition. After that the other side of a conversation hears a notice instead of silence.
const RESPONDS_WITHIN: Duration = Duration::from_secs(1);

impl State {
    /// The far end of this leg knows an address that is not ours.
    pub(super) fn move_leg(
        &mut self,
        now: Instant,
        call: &Call,
        number: LegNumber,
        live: &mut LiveLeg,
    ) {
        let names = LegNames::derive(self.id, call.salt, number);
        let peer = live.dialog.peer();
        if live.phone.is_some() {
            self.seek_phones(now);
        }
        let kept = self.is_registered_through(live, peer).then_some(peer.local);
        let local = kept.filter(|local| self.station.listens.contains(local));
        let local = local.unwrap_or_else(|| self.station.facing(peer.remote));
        let station = &self.station.toward(&Peer { local, ..peer });
        let status = live.dialog.status();
        let from = kept.unwrap_or(station.sip);
        live.dialog.move_to(now, contact(&names, station), station.host.clone(), from);
        live.sip = station.sip;
        let came = call.legs.get(&number).filter(|leg| leg.lives_elsewhere > 0);
        if came.is_some() {
            // After an early transfer it has moved with its answer, before the other call could acknowledge that.
            live.dialog.repeat_ack();
        }
        // A phone whose leg came from another call displays its new connected party.
        if let Some(leg) = came.filter(|leg| leg.role.agent().is_some() && !leg.is_mobile()) {
            live.dialog.set_connected_party(self.node.from_header(&leg.shows, station));
        }
        let key = port_key(self.id, number);
        match self.node.open_port(key, station.media_ip) {
            Ok(port) => live.rtp_port = port,
            Err(error) => {
                tracing::error!(call = %self.id, leg = number.0, %error, "no port for an adopted leg");
            }
        }
        match status {
            LegStatus::Arriving => {
                self.prepare_again(number, live);
                let state = call.legs.get(&number).map(|leg| leg.state);
                if matches!(state, Some(LegState::Answered { .. })) {
                    // The answer that the caller already has names the old address.
                    live.answer(now);
                    live.untold = Some(TELLINGS_MAX);
                    self.tell(now, number, live);
                }
            }
            // It was cancelled, and the call looks for another way.
            LegStatus::Calling => {
                let failed = Seen::LegFailed { leg: number, status: 503 }.of(self.id);
                live.farewell = Some(failed.clone());
                self.propose(failed);
            }
            // Their re-INVITE is answered first, in case they still wait for that.
            LegStatus::Talking if live.dialog.awaits_reanswer() => {
                self.prepare_again(number, live);
                live.untold = Some(TELLINGS_MAX);
            }
            LegStatus::Talking => {
                live.untold = Some(TELLINGS_MAX);
                self.tell(now, number, live);
            }
            LegStatus::Cancelling
            | LegStatus::ByeReceived
            | LegStatus::HangingUp
            | LegStatus::Over
            | LegStatus::Terminated => (),
        }
    }

    /// The answer to their offer, from where we are now.
    fn prepare_again(&self, number: LegNumber, live: &mut LiveLeg) {
        let codec = live.codec();
        if let Err(error) = live.prepare(self.here(), port_key(self.id, number), codec) {
            tracing::warn!(call = %self.id, %error, "the far end's offer cannot be answered again");
        }
    }

    fn tell(&self, now: Instant, number: LegNumber, live: &mut LiveLeg) {
        let Some(left) = live.untold.filter(|left| *left > 0) else { return };
        live.untold = Some(left - 1);
        drop(self.me.send_after(RESPONDS_WITHIN, move || Message::StillQuiet(number)));
        expected(live.offer_again(now, self.here(), port_key(self.id, number)));
    }

    /// It is time to try again.
    pub(super) fn tell_again(&mut self, now: Instant, number: LegNumber) {
        let Some(mut live) = self.legs.remove(&number) else { return };
        if live.dialog.status() == LegStatus::Talking {
            self.tell(now, number, &mut live);
        }
        self.legs.insert(number, live);
    }

    /// Our re-INVITE was refused, and the far end keeps the old session (RFC 3261 §14.1). If it was to learn our new
    /// address, it still sends everything to the old one.
    pub(super) fn reoffer_refused(&mut self, now: Instant, number: LegNumber, status: u16) {
        let Some(live) = self.legs.get_mut(&number) else { return };
        let Some(left) = live.untold else { return };
        if may_change(status) && left > 0 {
            drop(self.me.send_after(TELL_AGAIN, move || Message::TellAgain(number)));
            return;
        }
        tracing::warn!(call = %self.id, leg = number.0, status, "the far end does not follow the call");
        live.untold = None;
        live.dialog.hang_up(now);
        self.ended(number, Cause::Lost);
    }
}

/// Whether the same offer may be accepted a moment later.
fn may_change(status: u16) -> bool {
    matches!(status, 480 | 486 | 491 | 500 | 503 | 504)
}
