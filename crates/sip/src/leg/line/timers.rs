//! Requests of ours that get no answer: their time runs out, or nothing reaches their peer.

use super::{Line, News, earliest};
use crate::transaction::Moment;
use crate::wire::Peer;

impl Line {
    /// Runs what is due. Says which requests of ours got no answer.
    pub(in crate::leg) fn handle_timeout(&mut self, now: Moment) -> Vec<News> {
        for server in &mut self.invite_servers {
            server.machine.handle_timeout(now);
        }
        for server in &mut self.servers {
            server.machine.handle_timeout(now);
        }
        let mut unanswered = Vec::new();
        for client in &mut self.invite_clients {
            client.machine.handle_timeout(now);
            if client.give_up.is_some_and(|until| until <= now) {
                client.give_up = None;
                if client.machine.invite().is_some() {
                    client.machine.abandon();
                    unanswered.push(client.news);
                }
            }
        }
        for client in &mut self.clients {
            client.machine.handle_timeout(now);
        }
        unanswered.extend(self.flush());
        unanswered
    }

    /// When to call [`Self::handle_timeout`].
    pub(in crate::leg) fn poll_timeout(&self) -> Option<Moment> {
        let invite_servers = self.invite_servers.iter().map(|s| s.machine.poll_timeout());
        let servers = self.servers.iter().map(|s| s.machine.poll_timeout());
        let invite_clients =
            self.invite_clients.iter().map(|c| earliest(c.machine.poll_timeout(), c.give_up));
        let clients = self.clients.iter().map(|c| c.machine.poll_timeout());
        invite_servers.chain(servers).chain(invite_clients).chain(clients).fold(None, earliest)
    }

    /// Nothing reaches this peer. Says which requests of ours got no answer.
    pub(in crate::leg) fn handle_unreachable(&mut self, peer: Peer) -> Vec<News> {
        let mut lost = Vec::new();
        let same = |other: Peer| (other.transport, other.remote) == (peer.transport, peer.remote);
        for client in self.invite_clients.iter_mut().filter(|client| same(client.peer)) {
            if client.machine.invite().is_some() {
                client.machine.abandon();
                lost.push(client.news);
            }
        }
        for client in self.clients.iter_mut().filter(|client| same(client.peer)) {
            if client.machine.request().is_some() {
                client.machine.abandon();
                lost.push(client.news);
            }
        }
        self.flush();
        lost
    }
}
