//! UPDATE in a confirmed dialog (RFC 3311 §5.2): a target refresh, a session refresh (RFC 4028), and
//! with SDP a new offer. An offer goes to the node as that of a re-INVITE does, but has no ACK.
//!
//! A leg never sends UPDATE: every peer understands a re-INVITE.

use super::{Exchange, Talking, admit};
use crate::{
    leg::{
        compose::{self, Content},
        line::Line,
        session::Asked,
        unacked::Unacked,
    },
    transaction::{Moment, TransactionKey},
    wire::{HeaderName, Method, Request},
};

impl Talking {
    pub(in crate::leg) fn handle_update(
        &mut self,
        now: Moment,
        line: &mut Line,
        (key, update): (TransactionKey, &Request),
    ) {
        let has_offer = compose::sdp_of(update).is_some();
        let awaits_answer =
            |unacked: &Unacked| unacked.wants_answer() && unacked.blocks_invite(now);
        let busy = match &self.exchange {
            Exchange::Asked { invite, .. } if *invite.method() == Method::Update => Some(500),
            // We owe them an answer.
            Exchange::Asked { .. } | Exchange::Offered { .. } => has_offer.then_some(500),
            // They owe us one: glare.
            Exchange::Asking { .. } => has_offer.then_some(491),
            Exchange::Idle | Exchange::Glare { .. } => {
                (has_offer && self.unacked.as_ref().is_some_and(awaits_answer)).then_some(491)
            }
        };
        if !admit(now, line, (&key, update), busy) {
            return;
        }
        if has_offer {
            self.handle_offer(now, line, (key, update));
        } else {
            self.accept_update(now, line, (&key, update), None);
        }
    }

    pub(super) fn accept_update(
        &mut self,
        now: Moment,
        line: &mut Line,
        (key, update): (&TransactionKey, &Request),
        sdp: Option<&[u8]>,
    ) {
        self.dialog.refresh_target(update);
        let mut headers = Vec::with_capacity(256);
        compose::push_capabilities(&mut headers, &line.identity, "Server");
        if update.header(HeaderName::SessionExpires).is_some() {
            self.session = Asked::of(update).grant(now, &line.identity.settings, &mut headers);
        }
        line.respond(now, key, Content { status: 200, reason: "", headers: &headers, sdp });
    }

    /// Whether a re-INVITE of ours waits for another exchange to end.
    pub(in crate::leg) fn has_queued_offer(&self) -> bool {
        self.queued.is_some()
    }

    /// Our last SDP, which a session refresh repeats.
    pub(in crate::leg) fn local_sdp(&self) -> &[u8] {
        &self.local_sdp
    }

    pub(in crate::leg) fn set_local_sdp(&mut self, sdp: Vec<u8>) {
        self.local_sdp = sdp;
    }
}
