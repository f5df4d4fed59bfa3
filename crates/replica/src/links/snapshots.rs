//! Sends and receives snapshots for members that are far behind, each on a separate connection so that heartbeats are not
//! delayed. The records are sent with it straight from disk: the sender makes no copy, and keeps writing them.
//!
//! ```text
//! sender                                     receiver
//!   offer   what, how long, checksum   ─▶
//!   ◀─  resume   what the receiver has of it already
//!   chunk …  end                       ─▶      to a file, checked, synced, renamed
//!   ◀─  received                               then its message goes to Raft
//! ```

use tandem_cluster::driver::GENESIS_INDEX;
use tandem_cluster::records::Source;
use tandem_cluster::wire::{CHUNK_BYTES, Frame, Purpose, SnapshotOffer, WireError};
use tandem_cluster::{Message, MessageType, NodeId};

use super::common::{Common, HANDSHAKE_TIMEOUT, REDIAL, WRITE_TIMEOUT};
use super::dial::dial;
use super::interrupted::Partial;
use super::stream::Stream;
use std::fs::File;
use std::io::{Read, Seek, SeekFrom, Write};
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

/// Attempts to send one snapshot, each resuming where the last one ended. Then Raft is told that it failed, and retries later.
const ATTEMPTS_MAX: usize = 5;

/// A sender that is silent for that long has died; a receiver may take that long to check and
/// sync what it got.
const SILENCE: Duration = Duration::from_secs(30);

/// A snapshot to be sent.
pub(crate) struct SendSnapshot {
    pub(crate) message: Message,
    pub(crate) address: SocketAddr,
    pub(crate) records: Option<Arc<Source>>,
}

/// The state, or the records.
trait Part: Read + Seek {}

impl<T: Read + Seek> Part for T {}

pub(super) fn is_snapshot(message: &Message) -> bool {
    message.get_msg_type() == MessageType::MsgSnapshot
}

pub(super) fn start(common: Arc<Common>, send: SendSnapshot) {
    let to = send.message.to;
    let inbox = Arc::clone(&common.inbox);
    let run = move || {
        let index = send.message.get_snapshot().get_metadata().index;
        let sent = records(&send, index).and_then(|records| send_all(&common, &send, records));
        match &sent {
            Ok(()) => tracing::info!(node = to, index, "snapshot sent"),
            Err(error) => tracing::warn!(node = to, index, %error, "snapshot not sent"),
        }
        common.inbox.snapshot_sent(to, sent.is_ok());
    };
    let started = std::thread::Builder::new().name(format!("snapshot to {to}")).spawn(run);
    if started.is_err() {
        inbox.snapshot_sent(to, false);
    }
}

/// The records as they are now, which have everything up to the snapshot.
fn records(send: &SendSnapshot, snapshot: u64) -> Result<Option<Box<dyn Part>>, WireError> {
    let Some(source) = &send.records else { return Ok(None) };
    let pages = source.hold()?;
    if pages.applied() < snapshot && snapshot > GENESIS_INDEX {
        std::thread::sleep(REDIAL.1);
        return Err(std::io::Error::other("this node is still taking in records itself").into());
    }
    Ok(Some(Box::new(pages)))
}

fn send_all(
    common: &Arc<Common>,
    send: &SendSnapshot,
    records: Option<Box<dyn Part>>,
) -> Result<(), WireError> {
    // An open file stays readable when a newer snapshot replaces it.
    let state: Box<dyn Part> =
        Box::new(File::open(common.files.path(send.message.get_snapshot()))?);
    let mut parts: Vec<_> = [state].into_iter().chain(records).collect();
    let offer = offer(send, &mut parts)?;
    // Both logs grow for as long as this takes. They must not fill the disk.
    let has_room = || common.free_bytes.load(Ordering::Relaxed) > 0;
    let had_room = has_room();
    let may_go_on = || (!had_room || has_room()) && !common.has_faulty_records();
    let mut result = Ok(());
    for _ in 0..ATTEMPTS_MAX {
        result = send_once(common, send, &offer, &mut parts, &may_go_on);
        if result.is_ok() || common.is_stopped() {
            break;
        }
        std::thread::sleep(REDIAL.1);
    }
    result
}

fn offer(send: &SendSnapshot, parts: &mut [Box<dyn Part>]) -> Result<SnapshotOffer, WireError> {
    let mut checksum = crc32fast::Hasher::new();
    let mut lengths = [0_u64; 2];
    let mut buffer = vec![0; CHUNK_BYTES];
    for (part, length) in parts.iter_mut().zip(&mut lengths) {
        loop {
            let count = part.read(&mut buffer)?;
            if count == 0 {
                break;
            }
            checksum.update(&buffer[..count]);
            *length += count as u64;
        }
    }
    Ok(SnapshotOffer {
        message: send.message.clone(),
        state_bytes: lengths[0],
        records_bytes: lengths[1],
        checksum: checksum.finalize(),
    })
}

fn send_once(
    common: &Arc<Common>,
    send: &SendSnapshot,
    offer: &SnapshotOffer,
    parts: &mut [Box<dyn Part>],
    may_go_on: &dyn Fn() -> bool,
) -> Result<(), WireError> {
    let mut stream =
        dial(common, (send.message.to, send.address), Purpose::Snapshot, HANDSHAKE_TIMEOUT)?;
    stream.socket().set_read_timeout(Some(SILENCE))?;
    stream.socket().set_write_timeout(Some(SILENCE))?;
    let mut bytes = Vec::new();
    Frame::Offer(Box::new(offer.clone())).encode(&mut bytes);
    stream.write_all(&bytes)?;
    let mut buffer = Vec::new();
    let Frame::Resume { bytes: mut skip } = Frame::read(&mut stream, &mut buffer)? else {
        return Err(WireError::Malformed("no answer to an offer"));
    };
    for (part, length) in parts.iter_mut().zip([offer.state_bytes, offer.records_bytes]) {
        let skipped = skip.min(length);
        skip -= skipped;
        part.seek(SeekFrom::Start(skipped))?;
        send_part(&mut stream, part, may_go_on)?;
    }
    bytes.clear();
    Frame::End { checksum: offer.checksum }.encode(&mut bytes);
    stream.write_all(&bytes)?;
    match Frame::read(&mut stream, &mut buffer)? {
        Frame::Received => Ok(()),
        Frame::Messages(_)
        | Frame::Copied { .. }
        | Frame::Offer(_)
        | Frame::Resume { .. }
        | Frame::Chunk(_)
        | Frame::End { .. } => Err(WireError::Malformed("no receipt of a snapshot")),
    }
}

fn send_part(
    stream: &mut Stream,
    part: &mut impl Read,
    may_go_on: &dyn Fn() -> bool,
) -> Result<(), WireError> {
    let mut bytes = Vec::new();
    while may_go_on() {
        let mut chunk = Vec::with_capacity(CHUNK_BYTES);
        if part.take(CHUNK_BYTES as u64).read_to_end(&mut chunk)? == 0 {
            return Ok(());
        }
        bytes.clear();
        Frame::Chunk(chunk).encode(&mut bytes);
        stream.write_all(&bytes)?;
    }
    Err(std::io::Error::other("the disk of this node is nearly full, or its records are faulty")
        .into())
}

/// Receives one snapshot, and hands its message to Raft when it is on the disk.
pub(super) fn receive(
    common: &Arc<Common>,
    node: NodeId,
    mut stream: Stream,
) -> Result<(), WireError> {
    stream.socket().set_read_timeout(Some(SILENCE))?;
    stream.socket().set_write_timeout(Some(WRITE_TIMEOUT))?;
    let mut buffer = Vec::new();
    let Frame::Offer(offer) = Frame::read(&mut stream, &mut buffer)? else {
        return Err(WireError::Malformed("a frame out of place"));
    };
    let mut partial = begin(common, node, *offer)?;
    let mut bytes = Vec::new();
    Frame::Resume { bytes: partial.incoming.bytes() }.encode(&mut bytes);
    stream.write_all(&bytes)?;
    match receive_chunks(&mut partial, &mut stream, &mut buffer) {
        Ok(()) => (),
        Err(error @ WireError::Connection(_)) => {
            // The sender will reconnect and resume from here.
            common.interrupted().keep(Instant::now(), node, partial);
            return Err(error);
        }
        Err(error @ WireError::Malformed(_)) => return Err(error),
    }
    let Partial { offer, incoming } = partial;
    let snapshot = common
        .files
        .complete(incoming)
        .map_err(|error| WireError::Connection(std::io::Error::other(error)))?;
    if snapshot != *offer.message.get_snapshot() {
        return Err(WireError::Malformed("another snapshot than it offered"));
    }
    common.interrupted().arrived(snapshot.get_metadata().index);
    bytes.clear();
    Frame::Received.encode(&mut bytes);
    common.inbox.messages(vec![offer.message]);
    stream.write_all(&bytes)?;
    Ok(())
}

fn begin(common: &Common, node: NodeId, offer: SnapshotOffer) -> Result<Partial, WireError> {
    let message = &offer.message;
    if !is_snapshot(message) || message.from != node || message.to != common.node {
        return Err(WireError::Malformed("an offer of another node"));
    }
    if let Some(partial) = common.interrupted().take(node, &offer) {
        return Ok(partial);
    }
    let free = common.free_bytes.load(Ordering::Relaxed);
    // The records are on disk twice during the import, once with a header for each page.
    let twice = offer.records_bytes.saturating_mul(2);
    let needed = twice.saturating_add(twice / 100).saturating_add(offer.state_bytes);
    if needed > free {
        tracing::error!(node, free, needed, "a snapshot does not fit on the disk");
        return Err(WireError::Malformed("a snapshot that does not fit on the disk"));
    }
    let index = message.get_snapshot().get_metadata().index;
    let lengths = (offer.state_bytes, offer.records_bytes);
    let incoming = common
        .files
        .receive(node, index, lengths)
        .map_err(|error| WireError::Connection(std::io::Error::other(error)))?;
    Ok(Partial { offer, incoming })
}

fn receive_chunks(
    partial: &mut Partial,
    stream: &mut Stream,
    buffer: &mut Vec<u8>,
) -> Result<(), WireError> {
    let all = partial.offer.state_bytes + partial.offer.records_bytes;
    loop {
        match Frame::read(stream, buffer)? {
            Frame::Chunk(chunk) => {
                if partial.incoming.bytes() + chunk.len() as u64 > all {
                    return Err(WireError::Malformed("more than it offered"));
                }
                partial.incoming.write(&chunk).map_err(|error| {
                    tracing::error!(%error, "a snapshot cannot be written");
                    WireError::Malformed("a snapshot that cannot be written")
                })?;
            }
            Frame::End { checksum } => {
                let whole = partial.incoming.bytes() == all
                    && partial.incoming.checksum() == partial.offer.checksum
                    && checksum == partial.offer.checksum;
                let wrong = WireError::Malformed("a snapshot with a wrong checksum");
                return if whole { Ok(()) } else { Err(wrong) };
            }
            Frame::Messages(_)
            | Frame::Copied { .. }
            | Frame::Offer(_)
            | Frame::Resume { .. }
            | Frame::Received => {
                return Err(WireError::Malformed("a frame out of place"));
            }
        }
    }
}

#[cfg(test)]
mod tests;
