//! The INVITEs that begin a call, of which there is one for each place that is called
//! (RFC 3261 §16.6): which of them still wait, and how those are let go that have lost.

use super::{Client, Line, News, Purpose};
use crate::{
    transaction::{GIVE_UP_MS, InviteClient, Moment, cancel_because},
    wire::{Message, Peer, Uri},
};

/// Why the others stop ringing when one has answered (RFC 3326): their phones then show no missed
/// call.
const ELSEWHERE: &str = "SIP;cause=200;text=\"Call completed elsewhere\"";

/// INVITEs that have no final response.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(in crate::leg) enum Waiting {
    /// None.
    Nobody,
    /// Some, and not even a 100 came from any of them.
    Silent,
    /// Some, and of one at least something was heard.
    Heard,
}

impl Line {
    /// The INVITEs without a final response, and where each went.
    pub(in crate::leg) fn unanswered_invites(&self) -> impl Iterator<Item = (&[u8], Peer)> {
        self.open_invites().filter_map(|client| Some((client.machine.invite()?, client.peer)))
    }

    /// Whether anybody is still to say yes or no.
    pub(in crate::leg) fn waiting(&self) -> Waiting {
        if self.open_invites().any(|client| !client.machine.is_calling()) {
            Waiting::Heard
        } else if self.open_invites().next().is_some() {
            Waiting::Silent
        } else {
            Waiting::Nobody
        }
    }

    /// Cancels the INVITEs that something was heard of (RFC 3261 §9.1). Says whether all are
    /// cancelled that wait.
    pub(in crate::leg) fn cancel_invites(&mut self, now: Moment) -> bool {
        let why = if self.is_taken { ELSEWHERE } else { "" };
        self.cancel_each(now, why, |client| client.give_up.is_none());
        self.open_invites().all(|client| client.give_up.is_some())
    }

    /// The call is no longer wanted, so a peer that comes back must not get its INVITE. Each is sent twice first, because
    /// the peer may be ringing and its response lost.
    pub(in crate::leg) fn stop_repeating_invites(&mut self) {
        self.invite_clients.iter_mut().for_each(|client| client.machine.stop_repeating());
    }

    /// One has answered by this branch: the others are let go. Of whom nothing was heard yet is
    /// cancelled when it is: see [`Self::let_go_late`].
    pub(in crate::leg) fn let_others_go(&mut self, now: Moment, answered: &str) {
        self.cancel_each(now, ELSEWHERE, |client| *client.branch != *answered);
        self.stop_waiting(now);
    }

    /// Somebody rings of whom nothing is wanted any more.
    pub(in crate::leg) fn let_go_late(&mut self, now: Moment, branch: &str, elsewhere: bool) {
        let is_cancelled = self
            .clients
            .iter()
            .any(|client| client.news.purpose == Purpose::Cancel && *client.branch == *branch);
        if !is_cancelled {
            let why = if elsewhere || self.is_taken { ELSEWHERE } else { "" };
            self.cancel_each(now, why, |client| {
                *client.branch == *branch && client.machine.invite().is_some_and(begins_a_call)
            });
        }
    }

    /// Cancels the INVITEs that wait, whether or not anything was heard of them, and does not repeat
    /// them.
    pub(in crate::leg) fn cancel_unheard(&mut self, now: Moment) {
        self.invite_clients.iter_mut().for_each(|client| client.machine.hush());
        self.cancel_each(now, "", |_| true);
    }

    /// Whether more than one INVITE is known: several were called, or one was asked again.
    pub(in crate::leg) fn has_called_several(&self) -> bool {
        self.invite_clients.len() > 1
    }

    /// Whether an INVITE that waits has this branch and said this of where we are.
    pub(super) fn has_sent_as(&self, sent_by: &str, branch: &str) -> bool {
        let mut open = self.open_invites().filter(|client| *client.branch == *branch);
        let via = |invite: &[u8]| {
            let invite = Message::parse(invite).ok()?;
            Some(invite.head().via_top().sent_by())
        };
        open.any(|client| client.machine.invite().and_then(via).as_deref() == Some(sent_by))
    }

    /// Whether somebody has refused who was called beside those that are waited for. Who was asked
    /// once more, with credentials, has another CSeq since.
    pub(in crate::leg) fn was_refused_beside(&self) -> bool {
        let is_over = |client: &&Client<InviteClient>| client.machine.invite().is_none();
        let mut over = self.invite_clients.iter().filter(is_over);
        over.any(|over| self.open_invites().any(|open| open.news.cseq == over.news.cseq))
    }

    /// Whether the last INVITE is the only one that waits.
    pub(in crate::leg) fn is_alone(&self) -> bool {
        self.open_invites().count() == 1
    }

    fn open_invites(&self) -> impl Iterator<Item = &Client<InviteClient>> {
        self.invite_clients.iter().filter(|client| client.machine.invite().is_some())
    }

    fn cancel_each(
        &mut self,
        now: Moment,
        why: &str,
        is_meant: impl Fn(&Client<InviteClient>) -> bool,
    ) {
        let cancel = |client: &mut Client<InviteClient>| {
            client.give_up = Some(now.after_ms(GIVE_UP_MS));
            let cancel = cancel_because(client.machine.invite().unwrap_or_default(), why);
            (client.news.cseq, client.branch.clone(), (client.peer, cancel))
        };
        let meant =
            |client: &&mut Client<InviteClient>| client.machine.is_proceeding() && is_meant(client);
        let cancels: Vec<_> = self.invite_clients.iter_mut().filter(meant).map(cancel).collect();
        for (cseq, branch, what) in cancels {
            self.start(now, News { purpose: Purpose::Cancel, cseq }, &branch, what);
        }
    }
}

/// Whether an INVITE of ours is outside of a dialog.
fn begins_a_call(invite: &[u8]) -> bool {
    let invite = Message::parse(invite).ok().and_then(Message::into_request);
    invite.is_some_and(|invite| invite.to_tag().is_none())
}

/// The Request-URI of a request of ours that is on its way without routes. One that has some does
/// not tell whom it is for: the first may be a strict router.
pub(super) fn asked_directly(request: &[u8]) -> Option<Uri> {
    let head = request.windows(4).position(|end| end == b"\r\n\r\n").map(|end| &request[..end])?;
    let is_routed = head.windows(9).any(|line| line == b"\r\nRoute: ");
    let uri = head.split(|byte| *byte == b' ').nth(1).filter(|_| !is_routed)?;
    Uri::parse(uri).ok()
}
