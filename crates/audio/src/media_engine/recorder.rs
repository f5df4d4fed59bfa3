//! The recorder: a thread that decodes what ports heard and writes WAV files.
//!
//! This file has the packet threads' side of it. Each gathers the payloads of all its ports in one batch, so that a recorded
//! call costs it a copy. [`writer`] is the thread.

mod part;
#[cfg(test)]
mod tests;
mod writer;

use std::io;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc::{self, Sender};
use std::thread::{self, JoinHandle};
use std::time::Instant;

use tandem_media::codec::CodecKind;
use tandem_media::port::{PortKey, RecordTap};
use tandem_media::recording::Side;
use tandem_replica::directory_lease::DirectoryLease;

use self::writer::Writer;
use super::counters::Counters;
use super::event::PortEvent;

/// A batch with so many bytes is handed over however young it is.
const BATCH_BYTES: usize = 64 << 10;
/// Orders that wait for the disk: eight seconds of 1,000 recorded calls. Past it batches are
/// dropped and leave a gap in their recordings.
const WAITING_MAX: usize = 2_048;

/// A port's part in a recording. All recordings of an engine are in one folder.
#[derive(Clone, Debug)]
pub(super) struct Tap {
    pub(super) path: Arc<Path>,
    pub(super) channel: u8,
    pub(super) epoch: u32,
    /// The port's codec when it joined.
    pub(super) codec: CodecKind,
    pub(super) key: PortKey,
}

impl Tap {
    /// Whether it is what the plan asks for.
    pub(super) fn is(&self, tap: &RecordTap) -> bool {
        *self.path == *tap.path && self.channel == tap.channel
    }

    fn side(&self) -> Side {
        if self.channel == 0 { Side::Left } else { Side::Right }
    }
}

/// What is known of a recorded payload.
#[derive(Clone, Copy, Debug)]
pub(super) struct Packet {
    pub(super) key: PortKey,
    pub(super) codec: CodecKind,
    pub(super) timestamp: u32,
    pub(super) arrived: Instant,
}

/// Payloads in the order of arrival.
#[derive(Clone, Debug, Default)]
struct Batch {
    /// Each with the length of its payload.
    packets: Vec<(Packet, usize)>,
    payloads: Vec<u8>,
}

#[derive(Debug)]
enum Order {
    Join { tap: Tap, at: Instant },
    Write(Batch),
    Leave { key: PortKey, at: Instant },
}

/// A packet thread's handle to the recorder thread, which ends when the last handle is dropped, after it has
/// finished the files.
#[derive(Clone, Debug)]
pub(super) struct Recorder {
    orders: Sender<Order>,
    /// Orders in the queue.
    waiting: Arc<AtomicUsize>,
    batch: Batch,
}

impl Recorder {
    pub(super) fn start(
        node: u64,
        events: Arc<dyn Fn(PortEvent) + Send + Sync>,
        counters: Arc<Counters>,
        directory: DirectoryLease,
    ) -> io::Result<(Self, JoinHandle<()>)> {
        let (orders, queue) = mpsc::channel();
        let waiting = Arc::new(AtomicUsize::new(0));
        let (mut writer, count) = (Writer::new(node, events, counters), Arc::clone(&waiting));
        let thread = thread::Builder::new().name("recorder".into());
        let thread = thread.spawn(move || writer.run(&queue, &count, &directory))?;
        Ok((Self { orders, waiting, batch: Batch::default() }, thread))
    }

    pub(super) fn join(&mut self, tap: &Tap, at: Instant) {
        self.flush();
        self.order(Order::Join { tap: tap.clone(), at });
    }

    /// Keeps a payload of a port that has joined.
    pub(super) fn write(&mut self, packet: Packet, payload: &[u8]) {
        if self.batch.payloads.len() + payload.len() > BATCH_BYTES {
            self.flush();
        }
        if self.batch.packets.is_empty() {
            self.batch.payloads.reserve(BATCH_BYTES);
        }
        self.batch.packets.push((packet, payload.len()));
        self.batch.payloads.extend_from_slice(payload);
    }

    /// Hands over what has been kept.
    pub(super) fn flush(&mut self) {
        if self.batch.packets.is_empty() {
            return;
        }
        let batch = std::mem::take(&mut self.batch);
        if self.waiting.load(Ordering::Relaxed) >= WAITING_MAX {
            tracing::warn!(batches = WAITING_MAX, "the disk is too slow: recordings have gaps");
            return;
        }
        self.order(Order::Write(batch));
    }

    pub(super) fn leave(&mut self, key: PortKey, at: Instant) {
        self.flush();
        self.order(Order::Leave { key, at });
    }

    fn order(&self, order: Order) {
        self.waiting.fetch_add(1, Ordering::Relaxed);
        // The thread ends after the last handle; until then somebody receives.
        let _ = self.orders.send(order);
    }
}
