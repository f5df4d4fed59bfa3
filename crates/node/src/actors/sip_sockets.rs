//! The SIP sockets: for each address two UDP sockets (see [`priority`]), and listeners for TCP and TLS.
//!
//! Owns sockets and connections, and passes what arrives to an [`Inbound`]. A message that cannot be sent at once over
//! UDP is dropped and counted, like packet loss, and its transaction retransmits it. There are no retransmissions over
//! TCP, so a request that cannot be sent, or whose connection ends, is reported as failed (RFC 3261 §18.4).
//!
//! A single wildcard socket would not know at which address a packet arrived, and would reply from another.

mod opening;
mod priority;
mod streams;
mod stun;
mod udp;

use std::collections::{HashMap, VecDeque};
use std::io;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError, RwLock, RwLockReadGuard};
use std::time::Duration;

use tokio::net::{TcpListener, TcpStream};
use tokio::sync::mpsc;
use tokio::sync::mpsc::error::TrySendError;
use tokio::task::JoinHandle;
use tracing::{debug, warn};

use crate::sip_tls::TlsClient;
use streams::bind_tcp;
use tandem_settings::dscp::Dscp;
use tandem_sip::wire::{Malformed, Message, Peer, Transport};
use udp::{Udp, bind_udp, read_udp};

/// The most open connections. Beyond it the oldest one that has sent nothing is closed, or the new one if there is none.
const CONNECTIONS_MAX: usize = 4_096;
/// Messages that wait for a slow TCP peer. Past it they are dropped and their senders told.
const UNSENT_MAX: usize = 256;
/// The most requests per connection that are reported as failed when it ends. Older ones were answered long ago, or
/// time out by themselves.
const ASKED_MAX: usize = 1_024;

/// The prefix of datagrams between nodes. No SIP or STUN message begins with it.
pub(super) const MARK: [u8; 4] = *b"\x07tdm";

/// Takes what arrives.
pub trait Inbound: Send + Sync + 'static {
    /// A whole message, or what could be read of a broken one.
    fn message(&self, message: Result<Message, Malformed>, peer: Peer);

    /// A request with this Call-ID does not reach the peer, or its answer cannot come back.
    fn unreachable(&self, call_id: &str, peer: Peer);

    /// Answers the TLS handshake of a phone or a provider.
    fn tls_acceptor(&self) -> io::Result<tokio_rustls::TlsAcceptor> {
        Err(io::ErrorKind::Unsupported.into())
    }

    /// How to open TLS to this address.
    fn tls_client(&self, _: SocketAddr) -> io::Result<TlsClient> {
        Err(io::ErrorKind::Unsupported.into())
    }

    /// Called before the connection's requests are reported as unreachable.
    fn tls_failed(&self, _: SocketAddr, _: &io::Error) {}

    /// A message is to be sent from an address that is not open here. Returns whether another node sends it.
    fn elsewhere(&self, _: &Peer, _: &[u8]) -> bool {
        false
    }

    /// Whether what comes from there is to be dropped unread.
    fn is_banned(&self, _: SocketAddr) -> bool {
        false
    }

    /// A datagram of another node.
    fn carried(&self, _: &[u8], _: Peer) {}

    /// Messages have been arriving at a UDP socket faster than they are read, for this long.
    fn backlog(&self, _: Duration) {}
}

/// All SIP sockets of a node.
#[derive(Debug)]
pub struct SipSockets {
    bound: RwLock<Vec<Bound>>,
    /// Addresses are opened although a process that is stopped may hold them: on one machine, the
    /// kernel gives datagrams to the socket that was bound last.
    shared: bool,
    tls_port: Option<u16>,
    dscp: Dscp,
    connections: Mutex<HashMap<u64, Connection>>,
    connection_next: AtomicU64,
    connections_max: usize,
    dropped: AtomicU64,
    /// INVITEs to these numbers are read from the priority sockets.
    urgent_numbers: Mutex<Vec<Arc<str>>>,
}

/// The sockets of one address.
#[derive(Debug, Clone)]
struct Bound {
    address: SocketAddr,
    udp: Arc<Udp>,
    priority: Arc<Udp>,
    listeners: Vec<Listener>,
}

#[derive(Debug, Clone)]
struct Listener {
    transport: Transport,
    address: SocketAddr,
    /// None while a process that is stopped holds it, which for TCP nothing can change.
    socket: Option<Arc<TcpListener>>,
}

#[derive(Debug)]
struct Connection {
    transport: Transport,
    local: SocketAddr,
    remote: SocketAddr,
    opened_by: OpenedBy,
    unsent: mpsc::Sender<Vec<u8>>,
    /// A complete message or keep-alive has arrived on it, or we opened it.
    has_spoken: Arc<AtomicBool>,
    /// The Call-IDs of the last requests that were given to it.
    asked: VecDeque<Box<str>>,
}

/// Who opened a connection.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum OpenedBy {
    /// We did, from one of our addresses: what leaves from another one needs its own.
    Us,
    /// The far end did: there is no other way to it, whichever address of ours a call lives on.
    Them,
}

impl Connection {
    /// Whether this connection, which has the number `id`, reaches the peer.
    ///
    /// When a connection ends, a router may give its address and port to another phone. So a peer that had a connection is
    /// never mistaken for whoever has connected from there since, who would get its SRTP keys.
    fn reaches(&self, id: u64, peer: &Peer) -> bool {
        let is_same = peer.connection == Some(id);
        let has_address = self.remote == peer.remote && self.transport == peer.transport;
        match self.opened_by {
            OpenedBy::Us => self.local == peer.local && (is_same || has_address),
            OpenedBy::Them => is_same || has_address && peer.connection.is_none(),
        }
    }

    fn keep(&mut self, call_id: &str) {
        if self.asked.len() >= ASKED_MAX {
            self.asked.pop_front();
        }
        self.asked.push_back(call_id.into());
    }
}

/// How a connection begins.
enum Opening {
    Accepted(TcpStream),
    /// We open it for this message, which has a Call-ID if it is a request.
    For(Vec<u8>, Option<Box<str>>),
}

/// Why a connection does not take a message.
enum NotTaken {
    /// There is none to this peer, or it has just ended: the message is for a new one.
    NoConnection(Vec<u8>),
    /// Too much waits for the peer already.
    Full,
}

impl SipSockets {
    /// No address is open yet. `shared`: an address may be opened that a stopped process holds.
    pub fn new(shared: bool, tls_port: Option<u16>, dscp: Dscp) -> Arc<Self> {
        Arc::new(Self {
            bound: RwLock::default(),
            shared,
            tls_port,
            dscp,
            connections: Mutex::default(),
            // A connection's id is committed with its leg, and must not match a connection of the node that takes the leg over.
            connection_next: AtomicU64::new(rand::random()),
            connections_max: CONNECTIONS_MAX,
            dropped: AtomicU64::new(0),
            urgent_numbers: Mutex::default(),
        })
    }

    /// Binds the sockets of each address: on all, or on none. They are read
    /// from the next [`Self::read`] on. Those that are open stay as they are.
    ///
    /// # Errors
    /// The system's error when an address is in use or not ours.
    pub fn open(&self, addresses: &[SocketAddr]) -> io::Result<Vec<SocketAddr>> {
        let mut new: Vec<Bound> = Vec::new();
        let numbers = self.urgent_numbers.lock().unwrap_or_else(PoisonError::into_inner);
        for &address in addresses {
            if self.bound().iter().any(|bound| bound.address == address) {
                continue;
            }
            let (udp, priority) = bind_udp(address, self.shared)?;
            priority::steer(&udp, &numbers);
            self.dscp.mark(&udp);
            let address = udp.get_ref().local_addr()?;
            let has_tls =
                self.bound().iter().chain(&new).any(|bound| bound.address.ip() == address.ip());
            let tls = self.tls_port.filter(|_| !has_tls).map(|port| (Transport::Tls, port));
            let mut listeners = Vec::new();
            for (transport, port) in [(Transport::Tcp, address.port())].into_iter().chain(tls) {
                let mut address = address;
                address.set_port(port);
                let socket = match bind_tcp(address, self.dscp) {
                    Err(error) if self.shared && error.kind() == io::ErrorKind::AddrInUse => None,
                    bound => Some(Arc::new(bound?)),
                };
                listeners.push(Listener { transport, address, socket });
            }
            new.push(Bound {
                address,
                udp: Arc::new(udp),
                priority: Arc::new(priority),
                listeners,
            });
        }
        let opened = new.iter().map(|bound| bound.address).collect();
        self.bound.write().unwrap_or_else(PoisonError::into_inner).append(&mut new);
        Ok(opened)
    }

    /// Keeps INVITEs to these numbers apart from all other new calls.
    pub fn set_urgent_numbers(&self, numbers: Vec<Arc<str>>) {
        let mut known = self.urgent_numbers.lock().unwrap_or_else(PoisonError::into_inner);
        if *known != numbers {
            self.bound().iter().for_each(|bound| priority::steer(&bound.udp, &numbers));
            *known = numbers;
        }
    }

    /// Opens the TCP listeners that were not free before. Whether any was opened, and whether any
    /// is still not free.
    pub fn open_listeners(&self) -> (bool, bool) {
        let mut all = self.bound.write().unwrap_or_else(PoisonError::into_inner);
        let (mut opened, mut missing) = (false, false);
        let listeners = all.iter_mut().flat_map(|bound| &mut bound.listeners);
        for listener in listeners.filter(|listener| listener.socket.is_none()) {
            listener.socket = bind_tcp(listener.address, self.dscp).ok().map(Arc::new);
            opened |= listener.socket.is_some();
            missing |= listener.socket.is_none();
        }
        (opened, missing)
    }

    /// Closes these addresses and the connections that came by them.
    pub fn close(&self, addresses: &[SocketAddr]) {
        let mut bound = self.bound.write().unwrap_or_else(PoisonError::into_inner);
        bound.retain(|bound| !addresses.contains(&bound.address));
        drop(bound);
        let mut connections = self.connections.lock().unwrap_or_else(PoisonError::into_inner);
        connections.retain(|_, connection| !addresses.contains(&connection.local));
    }

    /// Closes the TLS connections that we opened to these servers.
    pub(crate) fn disconnect_tls(&self, is_outdated: impl Fn(SocketAddr) -> bool) {
        let mut connections = self.connections.lock().unwrap_or_else(PoisonError::into_inner);
        connections.retain(|_, it| {
            (it.transport, it.opened_by) != (Transport::Tls, OpenedBy::Us)
                || !is_outdated(it.remote)
        });
    }

    fn bound(&self) -> RwLockReadGuard<'_, Vec<Bound>> {
        self.bound.read().unwrap_or_else(PoisonError::into_inner)
    }

    /// Whether this address is open here, directly or through a wildcard address.
    pub fn is_open(&self, address: SocketAddr) -> bool {
        let is_all = |bound: &Bound| {
            bound.address.ip().is_unspecified() && bound.address.port() == address.port()
        };
        self.bound().iter().any(|bound| bound.address == address || is_all(bound))
    }

    /// Messages that the system did not take.
    pub fn dropped(&self) -> u64 {
        self.dropped.load(Ordering::Relaxed)
    }

    /// TCP connections that are open.
    pub fn connections(&self) -> usize {
        self.connections.lock().unwrap_or_else(PoisonError::into_inner).len()
    }

    /// Starts reading. Dropping the handles stops it; the sockets stay open.
    pub fn read(self: &Arc<Self>, inbound: &Arc<impl Inbound>) -> Reading {
        let mut tasks = Vec::new();
        for Bound { address, udp, priority, listeners } in self.bound().iter().cloned() {
            let read = |socket| tokio::spawn(read_udp(socket, address, Arc::clone(inbound)));
            tasks.extend([udp, priority].map(read));
            for listener in listeners {
                let acceptor = Arc::clone(self).accept(listener, address, Arc::clone(inbound));
                tasks.push(tokio::spawn(acceptor));
            }
        }
        Reading { tasks }
    }

    /// Sends one message to a peer; over TCP on the connection that it came by, or on a new one.
    pub fn send(self: &Arc<Self>, peer: &Peer, bytes: Vec<u8>, inbound: &Arc<impl Inbound>) {
        if !self.is_open(peer.local) && inbound.elsewhere(peer, &bytes) {
            return;
        }
        match peer.transport {
            Transport::Udp => self.send_datagram(peer.local, peer.remote, &bytes),
            Transport::Sealed => unreachable!("`Node::send_sip` encrypts and sends these"),
            Transport::Tcp | Transport::Tls => self.send_tcp(peer, bytes, inbound),
        }
    }

    /// Whether a connection to this peer is open.
    pub fn is_connected(&self, peer: &Peer) -> bool {
        let connections = self.connections.lock().unwrap_or_else(PoisonError::into_inner);
        connection_to(&connections, peer).is_some()
    }

    /// Sends a datagram from this address, or from another if it is not open.
    pub fn send_datagram(&self, local: SocketAddr, remote: SocketAddr, bytes: &[u8]) {
        let bound = self.bound();
        let socket = bound.iter().find(|bound| bound.address == local);
        let Some(Bound { udp, .. }) = socket.or_else(|| bound.first()) else { return };
        if let Err(error) = udp.get_ref().send_to(bytes, remote) {
            self.dropped.fetch_add(1, Ordering::Relaxed);
            debug!(%remote, %error, "message not sent");
        }
    }

    fn send_tcp(self: &Arc<Self>, peer: &Peer, bytes: Vec<u8>, inbound: &Arc<impl Inbound>) {
        let call_id = asked_by(&bytes);
        let is_taken = match self.hand_over(peer, call_id.as_deref(), bytes) {
            Ok(()) => true,
            Err(NotTaken::NoConnection(bytes)) => {
                self.add_connection(*peer, Opening::For(bytes, call_id.clone()), inbound)
            }
            Err(NotTaken::Full) => false,
        };
        if !is_taken {
            self.not_sent(peer, call_id.as_deref(), inbound);
        }
    }

    /// Gives a message to the connection that it belongs to.
    fn hand_over(
        &self,
        peer: &Peer,
        call_id: Option<&str>,
        bytes: Vec<u8>,
    ) -> Result<(), NotTaken> {
        let mut connections = self.connections.lock().unwrap_or_else(PoisonError::into_inner);
        let id = connection_to(&connections, peer);
        let Some(connection) = id.and_then(|id| connections.get_mut(&id)) else {
            return Err(NotTaken::NoConnection(bytes));
        };
        connection.unsent.try_send(bytes).map_err(|error| match error {
            TrySendError::Closed(bytes) => NotTaken::NoConnection(bytes),
            TrySendError::Full(_) => NotTaken::Full,
        })?;
        call_id.into_iter().for_each(|call_id| connection.keep(call_id));
        Ok(())
    }

    fn not_sent(&self, peer: &Peer, call_id: Option<&str>, inbound: &Arc<impl Inbound>) {
        self.dropped.fetch_add(1, Ordering::Relaxed);
        debug!(remote = %peer.remote, "message not sent");
        call_id.into_iter().for_each(|call_id| inbound.unreachable(call_id, *peer));
    }

    async fn accept(
        self: Arc<Self>,
        Listener { transport, socket, .. }: Listener,
        local: SocketAddr,
        inbound: Arc<impl Inbound>,
    ) {
        let Some(listener) = socket else { return };
        loop {
            match listener.accept().await {
                Ok((_, remote)) if inbound.is_banned(remote) => (),
                Ok((stream, remote)) => {
                    let peer = Peer { transport, remote, local, connection: None };
                    self.add_connection(peer, Opening::Accepted(stream), &inbound);
                }
                Err(error) => {
                    // Out of file descriptors, most likely: give the others time to close.
                    warn!(%error, "cannot accept a SIP connection");
                    tokio::time::sleep(Duration::from_millis(100)).await;
                }
            }
        }
    }

    /// Lists a connection before it is open, so that further messages wait for the same handshake. False if there
    /// is no room for it.
    fn add_connection(
        self: &Arc<Self>,
        peer: Peer,
        opening: Opening,
        inbound: &Arc<impl Inbound>,
    ) -> bool {
        let Peer { transport, remote, local, .. } = peer;
        let (unsent, mut to_send) = mpsc::channel(UNSENT_MAX);
        let (opened_by, accepted, asked) = match opening {
            Opening::Accepted(stream) => (OpenedBy::Them, Some(stream), VecDeque::new()),
            Opening::For(bytes, call_id) => {
                unsent.try_send(bytes).expect("the channel is new");
                (OpenedBy::Us, None, call_id.into_iter().collect())
            }
        };
        let id = self.connection_next.fetch_add(1, Ordering::Relaxed);
        let has_spoken = Arc::new(AtomicBool::new(opened_by == OpenedBy::Us));
        {
            let mut connections = self.connections.lock().unwrap_or_else(PoisonError::into_inner);
            if connections.len() >= self.connections_max && !turn_stranger_away(&mut connections) {
                warn!(%remote, "too many SIP connections");
                return false;
            }
            let has_spoken = Arc::clone(&has_spoken);
            connections.insert(
                id,
                Connection { transport, local, remote, opened_by, unsent, has_spoken, asked },
            );
        }
        let peer = Peer { connection: Some(id), ..peer };
        let (sockets, inbound) = (Arc::clone(self), Arc::clone(inbound));
        tokio::spawn(async move {
            opening::serve(accepted, (peer, sockets.dscp), (&mut to_send, &has_spoken), &inbound)
                .await;
            to_send.close();
            sockets.dropped.fetch_add(to_send.len() as u64, Ordering::Relaxed);
            let ended = {
                let mut all = sockets.connections.lock().unwrap_or_else(PoisonError::into_inner);
                all.remove(&id)
            };
            for call_id in ended.into_iter().flat_map(|connection| connection.asked) {
                inbound.unreachable(&call_id, peer);
            }
        });
        true
    }
}

/// The peer's own connection, or else another one that reaches it.
fn connection_to(connections: &HashMap<u64, Connection>, peer: &Peer) -> Option<u64> {
    let own = peer.connection.and_then(|id| connections.get_key_value(&id));
    let mut candidates = own.into_iter().chain(connections);
    candidates.find(|(id, connection)| connection.reaches(**id, peer)).map(|(id, _)| *id)
}

/// Closes the oldest connection that has sent nothing, and returns whether there was one. Ids rise with time from a random start.
fn turn_stranger_away(connections: &mut HashMap<u64, Connection>) -> bool {
    let silent =
        connections.iter().filter(|(_, connection)| !connection.has_spoken.load(Ordering::Relaxed));
    let first = silent.map(|(id, _)| *id).min();
    first.is_some_and(|id| connections.remove(&id).is_some())
}

/// The Call-ID of a request that is to be sent. Responses and ACKs wait for nothing.
fn asked_by(bytes: &[u8]) -> Option<Box<str>> {
    if bytes.starts_with(b"SIP/2.0") || bytes.starts_with(b"ACK ") {
        return None;
    }
    Message::parse(bytes).ok()?.into_request().map(|request| request.call_id().into())
}

/// The tasks that read the sockets; they end with this value.
#[derive(Debug)]
pub struct Reading {
    tasks: Vec<JoinHandle<()>>,
}

impl Drop for Reading {
    fn drop(&mut self) {
        self.tasks.iter().for_each(JoinHandle::abort);
    }
}

#[cfg(test)]
mod tests;
