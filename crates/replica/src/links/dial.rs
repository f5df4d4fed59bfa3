//! The sending side of a link: dials, authenticates, sends queued messages, and redials.

use tandem_cluster::NodeId;
use tandem_cluster::wire::{Frame, Purpose, SHORT_FRAME_BYTES};
use tandem_timing::Backoff;

use super::super::presence::moment;
use super::common::{Batch, Common, HANDSHAKE_TIMEOUT, REDIAL, WRITE_TIMEOUT, prompt};
use super::handshake::{LinkFailure, dial_tls};
use super::stream::Stream;
use std::io::{ErrorKind, Write};
use std::net::{SocketAddr, TcpStream};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, RecvTimeoutError};
use std::time::Duration;

/// Bytes that are encoded before they are written.
const WRITE_BYTES: usize = SHORT_FRAME_BYTES;

/// How often an idle link checks whether to stop.
const IDLE: Duration = Duration::from_millis(500);

/// The timeout of the first connection attempt; it doubles after each unanswered one. A SYN or the RST that answers it may
/// be lost, and TCP retransmits only after a second (RFC 6298 §2.1). Until a refusal arrives, a dead process looks like a
/// slow network.
const FIRST_TRY: Duration = Duration::from_millis(100);

/// The longest connection timeout. On a slower network no node could hold a lease.
const LONGEST_TRY: Duration = Duration::from_millis(500);

/// A peer that hangs up on this many handshakes in a row does not know TLS. One that is stopping does it once or twice.
const HANG_UPS_MAX: usize = 10;

pub(super) fn start(
    common: Arc<Common>,
    peer: (NodeId, SocketAddr),
    batches: Receiver<Batch>,
    gone: Arc<AtomicBool>,
) -> std::io::Result<()> {
    let link = Link { common, peer, batches, gone };
    let name = format!("to node {}", peer.0);
    std::thread::Builder::new().name(name).spawn(move || link.run()).map(drop)
}

struct Link {
    common: Arc<Common>,
    peer: (NodeId, SocketAddr),
    batches: Receiver<Batch>,
    gone: Arc<AtomicBool>,
}

impl Link {
    fn run(self) {
        let mut backoff = Backoff::new(REDIAL.0, REDIAL.1);
        let (mut within, mut reported) = (FIRST_TRY, None);
        let mut hang_ups = 0;
        while !self.gone.load(Ordering::Relaxed) {
            let began = moment();
            let dialed = dial(&self.common, self.peer, Purpose::Messages, within);
            let failure = self.note_failure(dialed.as_ref().err(), &mut hang_ups);
            match dialed {
                Ok(stream) => {
                    tracing::info!(node = self.peer.0, address = %self.peer.1, "connected");
                    backoff.reset();
                    (within, reported) = (FIRST_TRY, None);
                    let ended = self.send(stream);
                    if !self.gone.load(Ordering::Relaxed) {
                        tracing::warn!(node = self.peer.0, ?ended, "connection lost");
                    }
                }
                Err(error) => {
                    if error.kind() == ErrorKind::ConnectionRefused {
                        self.common.inbox.refused(self.peer.0, began);
                    }
                    if error.kind() == ErrorKind::TimedOut {
                        within = (within * 2).min(LONGEST_TRY);
                    }
                    let error = failure.map_or_else(|| error.to_string(), |why| why.to_string());
                    if reported.as_ref() != Some(&error) {
                        tracing::warn!(node = self.peer.0, address = %self.peer.1, error,
                            "cannot connect; trying again");
                        reported = Some(error);
                    }
                }
            }
            self.common.inbox.unreachable(self.peer.0);
            std::thread::sleep(jittered(backoff.next_pause()));
            // The queued batches are out of date; Raft resends.
            while self.batches.try_recv().is_ok() {}
        }
        self.common.failures().remove(&self.peer.0);
    }

    /// Keeps the outcome of an attempt for the node's alarms.
    fn note_failure(
        &self,
        error: Option<&std::io::Error>,
        hang_ups: &mut usize,
    ) -> Option<LinkFailure> {
        *hang_ups = if error.is_some_and(is_hang_up) { *hang_ups + 1 } else { 0 };
        let is_old = *hang_ups >= HANG_UPS_MAX;
        let failure =
            error.and_then(LinkFailure::of).or(is_old.then_some(LinkFailure::NotEncrypted));
        let mut failures = self.common.failures();
        failures.remove(&self.peer.0);
        failures.extend(failure.clone().map(|why| (self.peer.0, why)));
        failure
    }

    fn send(&self, mut stream: Stream) -> std::io::Result<()> {
        let mut bytes = Vec::new();
        loop {
            let first = self.batches.recv_timeout(IDLE);
            self.common.check_admitted(self.peer.0, &stream)?;
            let first = match first {
                Ok(first) => first,
                Err(RecvTimeoutError::Timeout) => {
                    if self.gone.load(Ordering::Relaxed) || self.common.is_stopped() {
                        return Ok(());
                    }
                    closed(stream.socket())?;
                    continue;
                }
                Err(RecvTimeoutError::Disconnected) => return Ok(()),
            };
            bytes.clear();
            encode(first, &mut bytes);
            while bytes.len() < WRITE_BYTES {
                let Ok(next) = self.batches.try_recv() else { break };
                encode(next, &mut bytes);
            }
            stream.write_all(&bytes)?;
        }
    }
}

/// Messages as frames that are not too long.
fn encode(Batch { copied, messages }: Batch, bytes: &mut Vec<u8>) {
    if let Some(batch) = copied {
        return Frame::Copied { batch, messages }.encode(bytes);
    }
    let mut frame = Vec::new();
    let mut size = 0;
    for message in messages {
        let entries = message.get_entries().iter();
        let message_size: usize = 128 + entries.map(|e| e.data.len() + 64).sum::<usize>();
        if size > 0 && size + message_size > WRITE_BYTES {
            Frame::Messages(std::mem::take(&mut frame)).encode(bytes);
            size = 0;
        }
        size += message_size;
        frame.push(message);
    }
    Frame::Messages(frame).encode(bytes);
}

/// The peer never sends on this connection, so a readable socket means that it was closed.
fn closed(stream: &TcpStream) -> std::io::Result<()> {
    stream.set_nonblocking(true)?;
    let peeked = stream.peek(&mut [0]);
    stream.set_nonblocking(false)?;
    match peeked {
        Ok(_) => Err(ErrorKind::ConnectionReset.into()),
        Err(error) if error.kind() == ErrorKind::WouldBlock => Ok(()),
        Err(error) => Err(error),
    }
}

/// Connects within the timeout, and performs the handshake.
pub(crate) fn dial(
    common: &Arc<Common>,
    (node, address): (NodeId, SocketAddr),
    purpose: Purpose,
    within: Duration,
) -> std::io::Result<Stream> {
    let socket = TcpStream::connect_timeout(&address, within)?;
    prompt(&socket)?;
    socket.set_write_timeout(Some(WRITE_TIMEOUT))?;
    socket.set_read_timeout(Some(HANDSHAKE_TIMEOUT))?;
    dial_tls(common, socket, node, purpose)
}

/// This is how a release of version 4 answers TLS.
fn is_hang_up(error: &std::io::Error) -> bool {
    matches!(error.kind(), ErrorKind::UnexpectedEof | ErrorKind::ConnectionReset)
}

/// A random duration between half of the pause and all of it.
fn jittered(pause: Duration) -> Duration {
    pause.mul_f64(rand::random_range(0.5..1.0))
}
