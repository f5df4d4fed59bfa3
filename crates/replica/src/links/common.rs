//! What the threads of all links share: the node's secret, its inbox, the open connections and
//! their times.
//!
//! Bounds the connections. Dials nobody and reads nothing.

use std::collections::{BTreeMap, HashMap};
use std::net::{SocketAddr, TcpStream, UdpSocket};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::{Duration, Instant};

use tandem_cluster::copies::{BatchId, Taken};
use tandem_cluster::founding::Standing;
use tandem_cluster::presence::Moment;
use tandem_cluster::snapshot::SnapshotFiles;
use tandem_cluster::wire::Secret;
use tandem_cluster::{Message, NodeId};
use tandem_keyring::Keyring;

use super::super::identity::Admission;
use super::super::presence::Present;
use super::super::records::Checks;
use super::handshake::LinkFailure;
use super::interrupted::Interrupted;
use super::senders::Senders;
use super::strangers::Strangers;
use super::stream::Stream;

/// The limit of incoming connections. Members need two each; further connections are not theirs, and are closed.
const CONNECTIONS_MAX: usize = 64;

/// A peer that says nothing for that long during the handshake is no member.
pub(crate) const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(2);

/// Writing blocks when the peer is frozen and the kernel's buffers are full.
pub(super) const WRITE_TIMEOUT: Duration = Duration::from_secs(2);

/// First and longest pause before dialling again. Doubles, with jitter, so that members that
/// start together do not stay in step.
pub(super) const REDIAL: (Duration, Duration) =
    (Duration::from_millis(20), Duration::from_millis(200));

/// How a link reports to the Raft thread.
pub(crate) trait Inbox: Send + Sync + 'static {
    /// A peer sent these. Waits while the Raft thread is behind.
    fn messages(&self, messages: Vec<Message>);
    /// The same, but drops them while the Raft thread is behind.
    fn try_messages(&self, messages: Vec<Message>);
    /// The peer was not reached.
    fn unreachable(&self, node: NodeId);
    /// The peer's machine refused a connection attempt that started at `began`, so no process was listening.
    fn refused(&self, node: NodeId, began: Moment);
    /// A snapshot arrived there, or did not.
    fn snapshot_sent(&self, to: NodeId, arrived: bool);
}

/// What all links of a node share.
pub(crate) struct Common {
    pub(crate) node: NodeId,
    pub(crate) secret: Secret,
    pub(crate) keyring: Arc<Keyring>,
    pub(crate) admission: Admission,
    /// Why the last attempt to dial a member failed, unless the network was the cause.
    failures: Mutex<BTreeMap<NodeId, LinkFailure>>,
    pub(crate) files: SnapshotFiles,
    pub(crate) inbox: Arc<dyn Inbox>,
    pub(crate) present: Arc<Present>,
    pub(super) received: Received,
    /// Bytes of a snapshot that may still be received without filling the disk.
    pub(crate) free_bytes: Arc<AtomicU64>,
    pub(super) stopped: AtomicBool,
    /// Open connections, to be shut down at the end.
    pub(super) open: Mutex<HashMap<u64, TcpStream>>,
    opened: AtomicU64,
    /// Snapshots that arrived in part.
    interrupted: Mutex<Interrupted>,
    pub(super) strangers: Strangers,
    pub(crate) senders: Senders,
    /// The answer for a node with an empty disk.
    standing: Mutex<Standing>,
    /// Set at the start, if the node has records.
    pub(crate) checks: OnceLock<Arc<Checks>>,
}

/// The batches that were received, by connection or by datagram.
pub(super) struct Received {
    present: Arc<Present>,
    /// Of members only.
    taken: Mutex<BTreeMap<NodeId, Taken>>,
}

impl Received {
    fn new(present: Arc<Present>) -> Self {
        Self { present, taken: Mutex::default() }
    }

    /// Whether this batch is new, and has not already arrived by the other path.
    pub(super) fn take(&self, from: NodeId, batch: BatchId) -> bool {
        let Some(present) = self.present.incarnation_of(from) else { return false };
        let mut taken = self.taken.lock().unwrap_or_else(PoisonError::into_inner);
        taken.entry(from).or_default().take(present, batch)
    }
}

/// Messages that one turn of the Raft thread produced for a peer.
pub(super) struct Batch {
    /// If they went as a datagram, too.
    pub(super) copied: Option<BatchId>,
    pub(super) messages: Vec<Message>,
}

impl Common {
    pub(crate) fn new(
        node: NodeId,
        (keyring, secret, admission): (Arc<Keyring>, Secret, Admission),
        files: SnapshotFiles,
        inbox: Arc<dyn Inbox>,
        present: Arc<Present>,
    ) -> Self {
        Self {
            node,
            secret,
            keyring,
            admission,
            failures: Mutex::default(),
            files,
            inbox,
            received: Received::new(Arc::clone(&present)),
            present,
            free_bytes: Arc::new(AtomicU64::new(u64::MAX)),
            stopped: AtomicBool::new(false),
            open: Mutex::default(),
            opened: AtomicU64::new(0),
            interrupted: Mutex::default(),
            strangers: Strangers::default(),
            senders: Senders::default(),
            standing: Mutex::new(Standing::Running { founders: [].into(), voters: Vec::new() }),
            checks: OnceLock::new(),
        }
    }

    /// Removes partial snapshots whose transfer was not resumed.
    pub(crate) fn forget_interrupted(&self, now: Instant) {
        self.interrupted().forget_old(now);
    }

    pub(super) fn interrupted(&self) -> MutexGuard<'_, Interrupted> {
        self.interrupted.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn failures(&self) -> MutexGuard<'_, BTreeMap<NodeId, LinkFailure>> {
        self.failures.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn standing(&self) -> MutexGuard<'_, Standing> {
        self.standing.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Encrypts and sends a datagram. If that fails, it is lost, as the network might lose it.
    pub(crate) fn send_datagram(&self, socket: &UdpSocket, to: (NodeId, SocketAddr), bytes: &[u8]) {
        if let Some(datagram) = self.keyring.seal(to.0, bytes) {
            let _lost = socket.send_to(&datagram, to.1);
        }
    }

    /// Fails once another process has the peer's place.
    pub(super) fn check_admitted(&self, node: NodeId, stream: &Stream) -> std::io::Result<()> {
        self.admission.while_admitted(node, stream.run, || ())
    }

    pub(crate) fn is_stopped(&self) -> bool {
        self.stopped.load(Ordering::Relaxed)
    }

    pub(crate) fn has_faulty_records(&self) -> bool {
        self.checks.get().is_some_and(|checks| checks.fault().is_some())
    }

    /// Notes a connection; `None` if there are too many.
    pub(super) fn note(self: &Arc<Self>, stream: &TcpStream) -> Option<Noted> {
        let mut open = self.open.lock().unwrap_or_else(PoisonError::into_inner);
        if open.len() >= CONNECTIONS_MAX || self.is_stopped() {
            return None;
        }
        let number = self.opened.fetch_add(1, Ordering::Relaxed);
        open.insert(number, stream.try_clone().ok()?);
        Some(Noted { common: Arc::clone(self), number })
    }
}

/// A connection that is open; forgotten when dropped.
pub(super) struct Noted {
    common: Arc<Common>,
    number: u64,
}

impl Drop for Noted {
    fn drop(&mut self) {
        let mut open = self.common.open.lock().unwrap_or_else(PoisonError::into_inner);
        open.remove(&self.number);
    }
}

/// How long sent bytes may stay unacknowledged (RFC 9293 §3.8.3), in milliseconds. The kernel still acknowledges for a
/// stopped process.
const UNHEARD_MAX_MS: u32 = 1_000;

/// An idle connection is probed after this time. A peer that closes it during a partition cannot signal that, and it would
/// hold a thread and one of [`CONNECTIONS_MAX`] for ever.
const KEEPALIVE_AFTER: Duration = Duration::from_secs(15);

/// Makes the connection send at once, and retransmit about every 200 ms. With the backoff of RFC 6298 §5.5, two lost
/// segments in a row would take most of a lease, and these streams are too thin for backoff to relieve congestion. Backoff
/// still applies once much data is outstanding, as after a partition, so a stalled connection is dropped for a new one.
pub(super) fn prompt(stream: &TcpStream) -> std::io::Result<()> {
    stream.set_nodelay(true)?;
    rustix::net::sockopt::set_tcp_keepidle(stream, KEEPALIVE_AFTER)?;
    rustix::net::sockopt::set_tcp_keepintvl(stream, Duration::from_millis(UNHEARD_MAX_MS.into()))?;
    rustix::net::sockopt::set_socket_keepalive(stream, true)?;
    rustix::net::sockopt::set_tcp_user_timeout(stream, UNHEARD_MAX_MS)?;
    Ok(rustix::net::sockopt::set_tcp_thin_linear_timeouts(stream, true)?)
}

#[cfg(test)]
mod tests {
    use std::io::{ErrorKind, Read as _};
    use std::net::TcpListener;

    use socket2::{SockFilter, SockRef};

    use super::*;

    #[test]
    fn an_idle_connection_ends_when_its_peer_has_vanished() {
        const BPF_RETURN: u16 = 6;
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let peer = TcpStream::connect(listener.local_addr().unwrap()).unwrap();
        let (mut link, _) = listener.accept().unwrap();
        prompt(&link).unwrap();
        let drop_all = SockFilter::new(BPF_RETURN, 0, 0, 0);
        SockRef::from(&peer).attach_filter(&[drop_all]).unwrap();
        // This one would be `WouldBlock`.
        link.set_read_timeout(Some(KEEPALIVE_AFTER * 4)).unwrap();
        assert_eq!(link.read_exact(&mut [0]).unwrap_err().kind(), ErrorKind::TimedOut);
    }
}
