//! A line that goes on at another address: what is sent from there, and what is not waited for since
//! it would be answered to the old one.

use std::net::SocketAddr;

use super::{Line, Purpose};
use crate::leg::reach::Seen;
use crate::wire::Peer;

impl Line {
    /// See [`super::Leg::move_to`].
    pub(in crate::leg) fn move_to(&mut self, contact: String, sent_by: String, local: SocketAddr) {
        self.identity.contact = contact;
        self.identity.speak_over(self.peer.transport);
        self.former_sent_by = Some(std::mem::replace(&mut self.identity.sent_by, sent_by));
        let clients = self.clients.iter_mut().map(|client| &mut client.peer);
        let invites = self.invite_clients.iter_mut().map(|client| &mut client.peer);
        let servers = self.servers.iter_mut().map(|server| &mut server.reply.peer);
        let invited = self.invite_servers.iter_mut().map(|server| &mut server.reply.peer);
        let acks = self.acks.iter_mut().map(|ack| &mut ack.peer);
        let all = clients.chain(invites).chain(servers).chain(invited).chain(acks);
        for peer in all.chain([&mut self.peer]) {
            peer.local = local;
        }
    }

    /// The far end is elsewhere, and everything that is open continues there.
    pub(in crate::leg) fn finds(&mut self, peer: Peer) {
        let seen = self.seen();
        self.sees(Seen { peer, ..seen });
        // A phone's connection does not come from the port in its Contact.
        let is_same = |was: SocketAddr| {
            was == seen.peer.remote
                || peer.transport.is_reliable() && was.ip() == seen.peer.remote.ip()
        };
        self.redirect(peer, |was| was.transport == peer.transport && is_same(was.remote));
    }

    /// The transactions whose peer `moves` continue with `peer`. Our unanswered requests go there at once:
    /// over a stream nothing repeats them, and over UDP the next retransmission may be 16 s away.
    pub(in crate::leg) fn redirect(&mut self, peer: Peer, moves: impl Fn(Peer) -> bool) {
        let mut again = Vec::new();
        for client in self.clients.iter_mut().filter(|client| moves(client.peer)) {
            client.peer = peer;
            again.extend(client.machine.request().map(<[u8]>::to_vec));
        }
        let cancels = self.clients.iter().filter(|client| client.news.purpose == Purpose::Cancel);
        for client in self.invite_clients.iter_mut().filter(|client| moves(client.peer)) {
            client.peer = peer;
            if cancels.clone().all(|cancel| cancel.branch != client.branch) {
                again.extend(client.machine.invite().map(<[u8]>::to_vec));
            }
        }
        let servers = self.servers.iter_mut().map(|server| &mut server.reply.peer);
        let invited = self.invite_servers.iter_mut().map(|server| &mut server.reply.peer);
        let acks = self.acks.iter_mut().map(|ack| &mut ack.peer);
        servers.chain(invited).chain(acks).filter(|was| moves(**was)).for_each(|was| *was = peer);
        again.into_iter().for_each(|bytes| self.send(peer, bytes));
    }

    /// Whether the leg is not where it began, as far as this machine knows.
    pub(in crate::leg) fn has_moved(&self) -> bool {
        self.former_sent_by.is_some()
    }

    /// Gives up the INVITEs that have no final response.
    pub(in crate::leg) fn abandon_invites(&mut self) {
        for client in &mut self.invite_clients {
            if client.machine.invite().is_some() {
                client.machine.abandon();
            }
        }
        self.flush();
    }
}
