//! Binds and reads the UDP sockets of SIP.

use std::io;
use std::net::{SocketAddr, UdpSocket};
use std::sync::Arc;
use std::time::Instant;

use tandem_sip::wire::{Message, Peer, Transport};
use tokio::io::Interest;
use tokio::io::unix::AsyncFd;
use tracing::{debug, warn};

use super::{Inbound, MARK, stun};

/// The largest datagram there is.
const DATAGRAM_BYTES_MAX: usize = 65_535;
/// Datagrams taken from a socket before other tasks get their turn.
const DATAGRAMS_A_TURN: usize = 256;
/// Kernel buffer of a UDP socket: a second of 2,000 calls/s. The kernel may grant less.
const SOCKET_BUFFER_BYTES: usize = 8 << 20;

/// Watched for reading only. Tokio's own socket is also watched for room to write, so each datagram that leaves wakes a thread.
pub(super) type Udp = AsyncFd<UdpSocket>;

pub(super) async fn read_udp(socket: Arc<Udp>, local: SocketAddr, inbound: Arc<impl Inbound>) {
    let mut buffer = vec![0; DATAGRAM_BYTES_MAX];
    let mut backlog_since = None;
    'waiting: loop {
        if let Err(error) = socket.readable().await {
            warn!(%error, "SIP socket");
            return;
        }
        let (since, mut messages) = (backlog_since.take(), 0);
        for _ in 0..DATAGRAMS_A_TURN {
            // Errors here are ICMP messages about earlier sends (connection refused); they say
            // nothing about this read.
            match socket.try_io(Interest::READABLE, |socket| socket.recv_from(&mut buffer)) {
                // An empty line keeps a router from forgetting the phone, and says nothing else.
                Ok((length, _)) if is_keep_alive(&buffer[..length]) => (),
                Ok((length, remote)) if buffer[..length].starts_with(&MARK) => {
                    let peer =
                        Peer { transport: Transport::Sealed, remote, local, connection: None };
                    inbound.carried(&buffer[..length], peer);
                }
                Ok((_, remote)) if inbound.is_banned(remote) => (),
                Ok((length, remote)) => {
                    if let Some(answer) = stun::answer(&buffer[..length], remote) {
                        // If the response is lost, the phone asks again.
                        let _ = socket.get_ref().send_to(&answer, remote);
                        continue;
                    }
                    let peer = Peer { transport: Transport::Udp, remote, local, connection: None };
                    inbound.message(Message::parse(&buffer[..length]), peer);
                    messages += 1;
                }
                Err(error) if error.kind() == io::ErrorKind::WouldBlock => continue 'waiting,
                Err(error) => debug!(%error, "SIP socket"),
            }
        }
        // A flood from a banned address must not make the node refuse calls.
        if messages > DATAGRAMS_A_TURN / 2 {
            inbound.backlog(backlog_since.insert(since.unwrap_or_else(Instant::now)).elapsed());
        }
        tokio::task::yield_now().await;
    }
}

fn is_keep_alive(datagram: &[u8]) -> bool {
    datagram.iter().all(|byte| matches!(byte, b'\r' | b'\n' | 0))
}

/// The ordinary socket of an address, and its priority socket.
pub(super) fn bind_udp(address: SocketAddr, shared: bool) -> io::Result<(Udp, Udp)> {
    let first = new_socket(address, shared)?;
    first.bind(&address.into())?;
    // Only now, so that a second node at the same address is still told that it is in use.
    first.set_reuse_port(true)?;
    let second = new_socket(address, shared)?;
    second.set_reuse_port(true)?;
    second.bind(&first.local_addr()?)?;
    Ok((watched(first)?, watched(second)?))
}

#[expect(
    deprecated,
    reason = "its successor is `unsafe`, for types that may close their descriptor early, which a socket cannot"
)]
fn watched(socket: socket2::Socket) -> io::Result<Udp> {
    AsyncFd::with_interest(socket.into(), Interest::READABLE)
}

fn new_socket(address: SocketAddr, shared: bool) -> io::Result<socket2::Socket> {
    let domain = socket2::Domain::for_address(address);
    let socket = socket2::Socket::new(domain, socket2::Type::DGRAM, None)?;
    // Best effort: the system caps it at net.core.rmem_max.
    let _ = socket.set_recv_buffer_size(SOCKET_BUFFER_BYTES);
    let _ = socket.set_send_buffer_size(SOCKET_BUFFER_BYTES);
    socket.set_nonblocking(true)?;
    socket.set_reuse_address(shared)?;
    Ok(socket)
}
