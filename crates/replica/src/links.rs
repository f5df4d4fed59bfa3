//! Links to the other members: a thread and a TLS connection for each direction.
//!
//! Owns the sockets. Drops messages instead of blocking, since Raft resends what matters. Each node dials every other and
//! sends only on the connection that it dialled. Small batches are also sent as datagrams, and the first copy to arrive is
//! used.

mod accept;
pub(super) mod common;
mod copies;
pub(super) mod dial;
pub(super) mod handshake;
mod interrupted;
pub(super) mod introduction;
pub(super) mod probe;
pub(super) mod senders;
mod snapshots;
mod strangers;
pub(super) mod stream;

use super::handle::{Input, ReplicaHandle, Shared};
use super::machine::Machine;
use super::presence::moment;
use common::{Batch, Common, Inbox};
use copies::Copies;
use handshake::LinkFailure;
use std::collections::BTreeMap;
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{SyncSender, TrySendError, sync_channel};
use std::sync::{Arc, PoisonError};
use std::thread::JoinHandle;
use std::time::Duration;

pub(super) use snapshots::SendSnapshot;
use tandem_cluster::presence::Moment;
use tandem_cluster::{Message, NodeId, ProposalId};
use tandem_keyring::Keyring;

/// Batches queued for one peer, each from one turn of the Raft thread. Beyond this the peer is slower than its heartbeats,
/// so the batch is dropped and Raft is notified.
const BATCHES_WAITING_MAX: usize = 256;

impl<M: Machine> Inbox for Shared<M> {
    fn messages(&self, messages: Vec<Message>) {
        drop(self.inputs.send(Input::Messages(messages)));
    }

    fn try_messages(&self, messages: Vec<Message>) {
        drop(self.inputs.try_send(Input::Messages(messages)));
    }

    fn unreachable(&self, node: NodeId) {
        drop(self.inputs.try_send(Input::Unreachable(node)));
    }

    fn refused(&self, node: NodeId, began: Moment) {
        self.present.refused(node, began);
    }

    fn snapshot_sent(&self, to: NodeId, arrived: bool) {
        drop(self.inputs.send(Input::SnapshotSent { to, arrived }));
    }
}

impl<M: Machine> ReplicaHandle<M> {
    /// The keys for everything that this node sends to other nodes.
    pub fn keyring(&self) -> &Arc<Keyring> {
        &self.records.common.keyring
    }

    /// The members whose name is not found, or that answer but fail the handshake, and why.
    pub fn link_failures(&self) -> BTreeMap<NodeId, LinkFailure> {
        let unknown = self.addresses().into_iter();
        let unknown = unknown.filter_map(|(node, at)| Some((node, LinkFailure::Name(at.failure?))));
        let common = &self.records.common;
        let refused = common.admission.refusals().into_iter();
        let refused = refused.map(|(node, why)| (node, LinkFailure::Refused(why)));
        unknown.chain(refused).chain(common.failures().clone()).collect()
    }
}

/// The links of a node.
pub(super) struct Links {
    common: Arc<Common>,
    copies: Copies,
    peers: BTreeMap<NodeId, Peer>,
    /// Links to nodes that are not known as members here, and that Raft answers: see [`senders`].
    unlisted: BTreeMap<NodeId, Peer>,
    /// The address that other nodes connect to, and the thread that accepts them.
    listening: Option<(SocketAddr, JoinHandle<()>)>,
}

struct Peer {
    address: SocketAddr,
    batches: SyncSender<Batch>,
    gone: Arc<AtomicBool>,
}

impl Drop for Peer {
    fn drop(&mut self) {
        self.gone.store(true, Ordering::Relaxed);
    }
}

impl Links {
    /// Listens, and dials nobody yet.
    pub(super) fn start(
        common: Arc<Common>,
        listener: Option<TcpListener>,
    ) -> std::io::Result<Self> {
        let address = listener.as_ref().map(TcpListener::local_addr).transpose()?;
        let thread = listener.map(|listener| accept::start(Arc::clone(&common), listener));
        let (listening, copies) = (address.zip(thread.transpose()?), Copies::new(address)?);
        Ok(Self { common, copies, peers: BTreeMap::new(), unlisted: BTreeMap::new(), listening })
    }

    /// Sets the other members and their addresses.
    pub(super) fn set_peers(&mut self, peers: &BTreeMap<NodeId, SocketAddr>) {
        self.peers.retain(|node, peer| peers.get(node) == Some(&peer.address));
        for (&node, &address) in peers {
            if node == self.common.node || self.peers.contains_key(&node) {
                continue;
            }
            let open = self.unlisted.remove(&node).filter(|peer| peer.address == address);
            if let Some(peer) = open.or_else(|| self.dial(node, address)) {
                self.peers.insert(node, peer);
            }
        }
    }

    fn dial(&self, node: NodeId, address: SocketAddr) -> Option<Peer> {
        let (batches, receiver) = sync_channel(BATCHES_WAITING_MAX);
        let gone = Arc::new(AtomicBool::new(false));
        dial::start(Arc::clone(&self.common), (node, address), receiver, Arc::clone(&gone))
            .inspect_err(|error| tracing::error!(node, %error, "no thread for a member"))
            .ok()?;
        Some(Peer { address, batches, gone })
    }

    /// Opens a link to this node if it is unlisted and sends beats, and closes the links to unlisted
    /// nodes that no longer do.
    fn follow_senders(&mut self, to: NodeId) {
        let heard_at = |node| Some(self.common.senders.last(node, moment())?.from);
        self.unlisted.retain(|node, peer| heard_at(*node) == Some(peer.address));
        if !self.peers.contains_key(&to)
            && !self.unlisted.contains_key(&to)
            && !self.is_whole_cluster()
            && let Some(peer) = heard_at(to).and_then(|address| self.dial(to, address))
        {
            self.unlisted.insert(to, peer);
        }
    }

    /// Clusters that release 1.0 has founded all have one identity. Raft would take the entries of one for
    /// those of another, by their index and term, so a single node must not answer another's leader.
    fn is_whole_cluster(&self) -> bool {
        self.common.present.machine().lease_until() == Moment::MAX
    }

    /// Where a peer is.
    pub(super) fn address(&self, node: NodeId) -> Option<SocketAddr> {
        self.peers.get(&node).map(|peer| peer.address)
    }

    /// Sends the messages, or drops them and returns `false`.
    pub(super) fn send(&mut self, to: NodeId, messages: Vec<Message>) -> bool {
        self.follow_senders(to);
        let Some(peer) = self.peers.get(&to).or(self.unlisted.get(&to)) else { return false };
        let batches = self.copies.send(&self.common, (to, peer.address), messages);
        batches.into_iter().all(|batch| match peer.batches.try_send(batch) {
            Ok(()) => true,
            Err(TrySendError::Full(_) | TrySendError::Disconnected(_)) => false,
        })
    }

    /// Sends forwarded proposals again if they have had no outcome for a while.
    pub(super) fn repeat_proposals(&mut self, is_awaited: impl Fn(ProposalId) -> bool) {
        self.copies.repeat_proposals(&self.common, is_awaited);
    }

    /// Sends a snapshot on a separate connection, and reports the result to the inbox.
    pub(super) fn send_snapshot(&self, send: SendSnapshot) {
        snapshots::start(Arc::clone(&self.common), send);
    }

    /// What all links share.
    pub(super) fn common(&self) -> &Arc<Common> {
        &self.common
    }

    /// Frees the listening address. The other threads end soon after.
    pub(super) fn stop(self) {
        self.common.stopped.store(true, Ordering::Relaxed);
        drop((self.peers, self.unlisted));
        let open = self.common.open.lock().unwrap_or_else(PoisonError::into_inner);
        for stream in open.values() {
            drop(stream.shutdown(std::net::Shutdown::Both));
        }
        drop(open);
        // A connection wakes the thread that accepts. Without one, waiting for it could take forever.
        if let Some((address, thread)) = self.listening
            && TcpStream::connect_timeout(&address, Duration::from_millis(200)).is_ok()
        {
            drop(thread.join());
        }
    }
}
