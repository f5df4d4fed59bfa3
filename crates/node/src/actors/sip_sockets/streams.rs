//! Connections over which SIP comes as a stream (RFC 3261 §18.3).
//!
//! Enforces the timeouts for idle connections, incomplete messages and unread data. The parent module tracks the connections.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use socket2::{Domain, Socket, Type};
use tandem_settings::dscp::Dscp;
use tandem_sip::wire::{Peer, StreamFramer};
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpSocket, TcpStream};
use tokio::sync::mpsc;
use tokio::time::Instant;

use super::Inbound;

/// A connection on which nothing arrives for this long is closed (RFC 5626 asks clients to keep
/// theirs alive every two minutes).
const IDLE: Duration = Duration::from_secs(600);
/// The time allowed for a new connection's first message, and for the rest of any incomplete message.
const UNFINISHED: Duration = Duration::from_secs(10);
/// How long the far end may leave unread what was sent to it.
const UNREAD: Duration = Duration::from_secs(30);

/// Reads and writes until either end closes, or the far end says nothing for too long.
pub(super) async fn serve_stream(
    mut stream: impl AsyncRead + AsyncWrite + Unpin,
    peer: Peer,
    (to_send, has_spoken): (&mut mpsc::Receiver<Vec<u8>>, &AtomicBool),
    inbound: &Arc<impl Inbound>,
) -> io::Result<()> {
    let mut framer = StreamFramer::new();
    let mut buffer = vec![0; 16 << 10];
    let mut patience = Patience::begin(Instant::now(), has_spoken.load(Ordering::Relaxed));
    loop {
        tokio::select! {
            read = tokio::time::timeout_at(patience.until, stream.read(&mut buffer)) => match read {
                Ok(Ok(length)) if length > 0 && !inbound.is_banned(peer.remote) => {
                    let framed = take_frames(&mut framer, &buffer[..length], &peer, inbound);
                    // RFC 5626 §3.5.1: a double CR LF asks for one back.
                    let pings = framer.take_pings();
                    let was_whole = framed.messages > 0 || pings > 0;
                    if patience.hears(Instant::now(), framer.buffered_bytes() > 0, was_whole) {
                        has_spoken.store(true, Ordering::Relaxed);
                    }
                    for _ in 0..pings {
                        write(&mut stream, b"\r\n").await?;
                    }
                    if framed.is_broken {
                        // A stream that is out of frame cannot be read on; what is queued for it
                        // (the 400) still goes out.
                        while let Ok(bytes) = to_send.try_recv() {
                            write(&mut stream, &bytes).await?;
                        }
                        return Ok(());
                    }
                }
                Ok(Err(error)) => return Err(error),
                Ok(Ok(_)) | Err(_) => return Ok(()),
            },
            bytes = to_send.recv() => {
                let Some(bytes) = bytes else { return Ok(()) };
                write(&mut stream, &bytes).await?;
            }
        }
    }
}

/// If the far end has closed the connection, the error is its TLS alert, where it sent one.
async fn write(stream: &mut (impl AsyncRead + AsyncWrite + Unpin), bytes: &[u8]) -> io::Result<()> {
    let Err(error) = stream.write_all(bytes).await.and(stream.flush().await) else { return Ok(()) };
    let alert = tokio::time::timeout(Duration::from_millis(100), stream.read_u8()).await;
    Err(alert.ok().and_then(Result::err).unwrap_or(error))
}

/// What was in the bytes that were read.
struct Framed {
    messages: u32,
    /// The stream cannot be read any further.
    is_broken: bool,
}

fn take_frames(
    framer: &mut StreamFramer,
    bytes: &[u8],
    peer: &Peer,
    inbound: &Arc<impl Inbound>,
) -> Framed {
    framer.push(bytes);
    let mut messages = 0;
    loop {
        match framer.next() {
            Ok(Some(message)) => {
                messages += 1;
                inbound.message(Ok(message), *peer);
            }
            Ok(None) => return Framed { messages, is_broken: false },
            Err(malformed) => {
                inbound.message(Err(malformed), *peer);
                return Framed { messages, is_broken: true };
            }
        }
    }
}

/// The deadline for the far end's next complete message.
struct Patience {
    until: Instant,
    has_spoken: bool,
    is_waiting_for_rest: bool,
}

impl Patience {
    fn begin(now: Instant, has_spoken: bool) -> Self {
        let long = if has_spoken { IDLE } else { UNFINISHED };
        Self { until: now + long, has_spoken, is_waiting_for_rest: false }
    }

    /// Notes received bytes. Returns whether the far end has sent anything complete so far.
    fn hears(&mut self, now: Instant, has_rest: bool, was_whole: bool) -> bool {
        self.has_spoken |= was_whole;
        if !has_rest && self.has_spoken {
            self.until = now + IDLE;
        } else if was_whole || has_rest && self.has_spoken && !self.is_waiting_for_rest {
            self.until = now + UNFINISHED;
        }
        self.is_waiting_for_rest = has_rest;
        self.has_spoken
    }
}

/// Connects from this address of ours, at any port: the far end is to see where the call lives.
pub(super) async fn open_tcp(
    local: SocketAddr,
    remote: SocketAddr,
    dscp: Dscp,
) -> io::Result<TcpStream> {
    let socket = Socket::new(Domain::for_address(remote), Type::STREAM, None)?;
    socket.set_nonblocking(true)?;
    socket.set_tcp_user_timeout(Some(UNREAD))?;
    socket.set_tcp_nodelay(true)?;
    dscp.mark(&socket);
    if local.is_ipv4() == remote.is_ipv4() {
        let mut from = local;
        from.set_port(0);
        socket.bind(&from.into())?;
    }
    TcpSocket::from_std_stream(socket.into()).connect(remote).await
}

pub(super) fn bind_tcp(address: SocketAddr, dscp: Dscp) -> io::Result<TcpListener> {
    let socket = Socket::new(Domain::for_address(address), Type::STREAM, None)?;
    socket.set_reuse_address(true)?;
    socket.set_nonblocking(true)?;
    // Accepted sockets inherit these.
    dscp.mark(&socket);
    socket.set_tcp_nodelay(true)?;
    socket.set_tcp_user_timeout(Some(UNREAD))?;
    socket.bind(&address.into())?;
    socket.listen(1024)?;
    TcpListener::from_std(socket.into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn who_says_nothing_whole_is_not_waited_for() {
        let begun = Instant::now();
        let at = |seconds| begun + Duration::from_secs(seconds);
        let mut stranger = Patience::begin(begun, false);
        assert_eq!(stranger.until, at(10));
        assert!(!stranger.hears(at(6), true, false), "a byte now and then buys no time");
        assert_eq!(stranger.until, at(10));
        assert!(stranger.hears(at(6), false, true));
        assert_eq!(stranger.until, at(606));
        assert!(stranger.hears(at(20), true, false), "the rest of a message has as long");
        stranger.hears(at(26), true, false);
        assert_eq!(stranger.until, at(30));
    }

    #[tokio::test]
    async fn who_does_not_read_is_not_written_to_for_ever() {
        let listener = bind_tcp("127.0.82.2:0".parse().unwrap(), Dscp::CS3).unwrap();
        let remote = listener.local_addr().unwrap();
        let ours = open_tcp("127.0.82.3:0".parse().unwrap(), remote, Dscp::CS3).await.unwrap();
        let (accepted, _) = listener.accept().await.unwrap();
        for stream in [&ours, &accepted] {
            assert_eq!(socket2::SockRef::from(stream).tcp_user_timeout().unwrap(), Some(UNREAD));
        }
    }
}
