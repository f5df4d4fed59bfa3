//! UPDATE in an early dialog (RFC 3311 §5.2). IMS networks use it to move the audio to a ringback or
//! announcement server and back before the call is answered.
//!
//! Owns the one UPDATE that waits for the node's answer. `arriving` and `calling` say whether an offer
//! is allowed, and keep its result. The released form of an export has no place for a pending UPDATE,
//! so a restored leg has asked the far end to send it again.

use super::{
    Leg, LegEvent, Phase,
    compose::{self, Content},
    line::Line,
};
use crate::{
    transaction::{Moment, TransactionKey},
    wire::Request,
};

/// An UPDATE whose offer waits for the node's answer.
#[derive(Clone, Debug)]
pub(super) struct EarlyUpdate {
    key: TransactionKey,
    request: Request,
}

/// Where the INVITE's own offer and answer stand in an early dialog.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum FirstExchange {
    /// The answer was sent reliably, so another offer may follow.
    Complete,
    /// Our offer is not answered.
    TheyOweAnswer,
    /// Their offer is not answered, or there has been none.
    WeOweSdp,
}

impl EarlyUpdate {
    pub(super) fn postpone(&self, now: Moment, line: &mut Line) {
        line.postpone(now, &self.key);
    }
}

impl Leg {
    /// Outgoing: the offer in the INVITE, which each fork answers by itself. Once the call is
    /// answered: our last SDP in that dialog.
    pub fn local_sdp(&self) -> Option<&[u8]> {
        match &self.phase {
            Phase::Calling(calling) => Some(calling.offer()),
            Phase::Talking(talking) => Some(talking.local_sdp()),
            Phase::Arriving(_) | Phase::Leaving(_) | Phase::Over | Phase::Terminated => None,
        }
    }

    /// Outgoing, after [`LegEvent::Answered`]: our last SDP in this dialog was the answer to an
    /// early UPDATE, and session refreshes must repeat that. The leg keeps only their SDP for each
    /// fork.
    pub fn set_local_sdp(&mut self, sdp: Vec<u8>) {
        if let Phase::Talking(talking) = &mut self.phase {
            talking.set_local_sdp(sdp);
        }
    }

    pub(super) fn handle_early_update(
        &mut self,
        now: Moment,
        (key, update): (TransactionKey, &Request),
        first: FirstExchange,
    ) {
        if self.early_update.is_some() {
            return self.line.postpone(now, &key);
        }
        let update = EarlyUpdate { key, request: update.clone() };
        match (compose::sdp_of(&update.request), first) {
            (None, _) => self.accept_early_update(now, &update, None),
            (Some(_), FirstExchange::WeOweSdp) => update.postpone(now, &mut self.line),
            (Some(_), FirstExchange::TheyOweAnswer) => {
                self.line.respond(now, &update.key, Content::status(491));
            }
            (sdp @ Some(_), FirstExchange::Complete) => {
                self.early_update = Some(update);
                self.line.event(LegEvent::Reoffered { sdp });
            }
        }
    }

    pub(super) fn accept_early_update(
        &mut self,
        now: Moment,
        update: &EarlyUpdate,
        answer: Option<&[u8]>,
    ) {
        let EarlyUpdate { key, request } = update;
        match &mut self.phase {
            Phase::Arriving(arriving) => arriving.update(request, answer),
            Phase::Calling(calling) => calling.update(request),
            Phase::Talking(_) | Phase::Leaving(_) | Phase::Over | Phase::Terminated => (),
        }
        let mut headers = Vec::with_capacity(256);
        compose::push_capabilities(&mut headers, &self.line.identity, "Server");
        let content = Content { status: 200, reason: "", headers: &headers, sdp: answer };
        self.line.respond(now, key, content);
    }

    /// Refuses the pending UPDATE, and returns whether there was one. The session stays as it was.
    pub(super) fn refuse_early_update(&mut self, now: Moment, status: u16) -> bool {
        let Some(update) = self.early_update.take() else { return false };
        self.line.respond(now, &update.key, Content::status(status));
        true
    }

    /// The early dialog is confirmed or over before the node has answered.
    pub(super) fn postpone_early_update(&mut self, now: Moment) {
        if let Some(update) = self.early_update.take() {
            update.postpone(now, &mut self.line);
        }
    }
}
