//! Also sends small batches as datagrams, so that a lost TCP segment delays nothing.
//!
//! Owns the socket side of [`tandem_cluster::copies`]. A datagram that cannot be sent or handled at once is dropped, as the
//! network might drop it.

use tandem_cluster::copies::{BatchId, Copied, Unanswered, parts};
use tandem_cluster::wire::{COPY_ROOM_BYTES, Datagram, open_copy, seal_copy};
use tandem_cluster::{Message, NodeId, ProposalId};

use super::super::presence::moment;
use super::accept;
use super::common::{Batch, Common};
use std::collections::BTreeMap;
use std::io;
use std::net::{SocketAddr, UdpSocket};

/// Sends the copies on a separate socket: datagrams queued for a dead machine (usually waiting for address resolution) must
/// not delay heartbeats to others.
pub(super) struct Copies {
    socket: Option<UdpSocket>,
    /// For each node that was a member since the process began: numbers are used once.
    copied: BTreeMap<NodeId, Copied>,
    unanswered: Unanswered<(Vec<u8>, (NodeId, SocketAddr))>,
}

impl Copies {
    /// From the address on which this node listens; a node that does not listen is alone.
    pub(super) fn new(listening: Option<SocketAddr>) -> io::Result<Self> {
        let socket = listening.map(|own| UdpSocket::bind((own.ip(), 0))).transpose()?;
        if let Some(socket) = &socket {
            socket.set_nonblocking(true)?;
        }
        Ok(Self { socket, copied: BTreeMap::new(), unanswered: Unanswered::default() })
    }

    /// Returns the batches for the connection: the parts that were also sent as datagrams, or everything unchanged.
    pub(super) fn send(
        &mut self,
        common: &Common,
        to: (NodeId, SocketAddr),
        messages: Vec<Message>,
    ) -> Vec<Batch> {
        match self.copy(common, to, &messages) {
            Some(batches) => batches,
            None => vec![Batch { copied: None, messages }],
        }
    }

    pub(super) fn repeat_proposals(
        &mut self,
        common: &Common,
        is_awaited: impl Fn(ProposalId) -> bool,
    ) {
        let Some(socket) = &self.socket else { return };
        self.unanswered.repeat(moment(), is_awaited, |(bytes, to)| {
            common.send_datagram(socket, *to, bytes);
        });
    }

    fn copy(
        &mut self,
        common: &Common,
        (to, address): (NodeId, SocketAddr),
        messages: &[Message],
    ) -> Option<Vec<Batch>> {
        let socket = self.socket.as_ref()?;
        let (incarnation, of) = common.present.acquainted(to)?;
        let copied = self.copied.entry(to).or_default();
        let parts = parts(messages, COPY_ROOM_BYTES);
        let first = copied.number(moment(), parts.as_deref())?;
        let numbered = (first..).zip(parts?);
        let sent = numbered.map(|(number, messages)| {
            let batch = BatchId { incarnation, number };
            let bytes = seal_copy(&common.secret, (common.node, to), of, batch, &messages);
            common.send_datagram(socket, (to, address), &bytes);
            self.unanswered.sent(moment(), &messages, (bytes, (to, address)));
            Batch { copied: Some(batch), messages }
        });
        Some(sent.collect())
    }
}

impl Common {
    /// Handles a datagram that is not a heartbeat.
    pub(in super::super) fn handle_datagram(&self, bytes: &[u8]) {
        let Some(Datagram { from, of, batch, messages }) =
            open_copy(&self.secret, self.node, bytes)
        else {
            return;
        };
        let is_ours = of == self.present.incarnation();
        if is_ours
            && accept::check(self, from, &messages).is_ok()
            && self.received.take(from, batch)
        {
            self.inbox.try_messages(messages);
        }
    }
}
