//! Who vanishes without a word: a phone that lost its power, a crashed program, a network that is gone.
//!
//! Owns the question whether a far end is still there, and when it is asked: after a silence that
//! depends on what the leg is doing. The media engine notices the silence; nothing of it is committed,
//! so after a restart or a takeover the watching begins anew. The question is a re-INVITE with the
//! description that holds: a phone that was restarted may answer any OPTIONS, but knows no dialog
//! (RFC 3261 §12.2.2), and who is only mute agrees once more.

use std::time::{Duration, Instant};

use tandem_center::{Cause, LegNumber, Phase};
use tandem_sip::leg::LegStatus;
use tandem_sip::sdp::Direction;

use crate::actors::call::leg::{LiveLeg, expected};
use crate::actors::call::reconcile::port_key;
use crate::actors::call::{Message, State};
use crate::config::types::WaitSeconds;
use crate::media_engine::PortEvent;

/// Nothing could be sent to it (RFC 3261 §8.1.3.1).
const UNREACHABLE: u16 = 503;

impl State {
    /// How long a leg may be silent before it is asked; none: for ever. Only who is in a call is asked:
    /// until then its INVITE has timers of its own.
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
        limit(seconds)
    }

    /// A far end with which no audio could be agreed on has no port that listens: an INVITE without a
    /// description whose ACK never came, perhaps to a node that is gone.
    pub(in crate::actors::call) fn watch_without_port(&self, number: LegNumber, leg: &LiveLeg) {
        let Some(patience) = self.patience(leg) else { return };
        let (key, ms) = (port_key(self.id, number), patience.as_millis() as u64);
        let quiet = move || Message::Media(PortEvent::Quiet { key, ms });
        drop(self.me.send_after(patience, quiet));
    }

    /// Nothing was heard of a far end for longer than is usual: it is asked whether it is there.
    pub(in crate::actors::call) fn is_quiet(&mut self, number: LegNumber, ms: u64) {
        let Some(leg) = self.legs.get_mut(&number) else { return };
        // Who is to learn our address is being asked already.
        if leg.dialog.status() != LegStatus::Talking || leg.untold.is_some() {
            return;
        }
        tracing::debug!(call = %self.id, leg = number.0, ms, "nothing is heard: still there?");
        expected(leg.dialog.reoffer(Instant::now(), leg.audio.local.clone()));
    }

    /// Who refuses is there, unless it is somebody on the way who says that nobody is.
    pub(super) fn question_refused(&mut self, now: Instant, number: LegNumber, status: u16) {
        if status != UNREACHABLE {
            return;
        }
        if let Some(leg) = self.legs.get_mut(&number) {
            tracing::info!(call = %self.id, leg = number.0, "nothing is heard, and nobody is reached");
            leg.dialog.hang_up(now);
            self.ended(number, Cause::Lost);
        }
    }
}

fn limit(seconds: WaitSeconds) -> Option<Duration> {
    (seconds.get() > 0).then(|| Duration::from_secs(seconds.get().into()))
}
