//! The recorder's thread, which owns the files as long as they are written.
//!
//! In each round, the packets of all recordings go to the disk in the [`journal`], and the few files whose turn it is are
//! synced. If the journal cannot be written, all files are synced instead. A file that cannot be written ends its recording,
//! not its call: the ports are told by [`PortEvent::RecordingFailed`].

use std::collections::{BTreeMap, HashMap};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc::{Receiver, RecvTimeoutError};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use tandem_media::codec::Decoder;
use tandem_media::frame::FRAME_SAMPLES_MAX;
use tandem_media::port::PortKey;
use tandem_media::recording::Timestamp;
use tandem_replica::directory_lease::DirectoryLease;

use super::part::Part;
use super::{Batch, Order, Packet, Tap};
use crate::journal::{self, Frame, Journal};
use crate::media_engine::counters::Counters;
use crate::media_engine::event::PortEvent;

/// The time from one round to the next. With the 50 ms for which a packet thread keeps a batch, and one sync, it is what a
/// crash takes away.
const PERIOD: Duration = Duration::from_millis(400);
/// How far behind the clock a recording is closed whose peers are silent: batches may still wait.
const LATE: Duration = Duration::from_secs(1);
/// Files that are synced at a time. The file system commits together what waits together: for 50
/// files one after the other took five to ten times as long.
const SYNCS_MAX: usize = 8;
/// Fewer files are not worth a thread.
const SYNCS_PER_THREAD: usize = 8;

/// The thread's state.
pub(super) struct Writer {
    node: u64,
    events: Arc<dyn Fn(PortEvent) + Send + Sync>,
    counters: Arc<Counters>,
    ports: HashMap<PortKey, Port>,
    /// The recordings that have ports, by the path that these ask for.
    joined: BTreeMap<Arc<Path>, Joined>,
    /// By number. A recording whose file has failed has none.
    parts: BTreeMap<u64, Part>,
    next_number: u64,
    /// Complete files on their way to the disk, with their last ports: as many as end in one period.
    ended: Vec<(Part, PortKey)>,
    /// The folder, if it has names that are not on the disk yet.
    unsynced_folder: Option<PathBuf>,
    /// From the first recording on.
    journal: Option<Journal>,
    journal_fails: bool,
    pcm: Box<[i16; FRAME_SAMPLES_MAX]>,
}

struct Port {
    tap: Tap,
    /// The number of its part.
    part: u64,
    decoder: Option<Decoder>,
}

struct Joined {
    part: u64,
    ports: usize,
}

impl Writer {
    pub(super) fn new(
        node: u64,
        events: Arc<dyn Fn(PortEvent) + Send + Sync>,
        counters: Arc<Counters>,
    ) -> Self {
        Self {
            node,
            events,
            counters,
            ports: HashMap::new(),
            joined: BTreeMap::new(),
            parts: BTreeMap::new(),
            next_number: 0,
            ended: Vec::new(),
            unsynced_folder: None,
            journal: None,
            journal_fails: false,
            pcm: Box::new([0; FRAME_SAMPLES_MAX]),
        }
    }

    /// Returns at once when the lease ends, because the process is about to.
    pub(super) fn run(
        &mut self,
        queue: &Receiver<Order>,
        waiting: &AtomicUsize,
        directory: &DirectoryLease,
    ) {
        let mut round = Instant::now() + PERIOD;
        // Orders that still belong to the round that is due.
        let mut owed = None;
        loop {
            let order = queue.recv_timeout(round.saturating_duration_since(Instant::now()));
            if !directory.holds() {
                return;
            }
            match order {
                Ok(order) => {
                    waiting.fetch_sub(1, Ordering::Relaxed);
                    self.handle(order);
                }
                Err(RecvTimeoutError::Timeout) => (),
                Err(RecvTimeoutError::Disconnected) => break,
            }
            let now = Instant::now();
            if now >= round {
                owed = owed.unwrap_or_else(|| waiting.load(Ordering::Relaxed)).checked_sub(1);
                if owed.is_none() {
                    self.round(now);
                    round = now + PERIOD;
                }
            }
        }
        let now = Instant::now();
        for key in Vec::from_iter(self.ports.keys().copied()) {
            self.leave(key, now);
        }
        self.round(now);
    }

    pub(super) fn handle(&mut self, order: Order) {
        match order {
            Order::Join { tap, at } => self.join(tap, at),
            Order::Write(Batch { packets, payloads }) => {
                let mut rest = &payloads[..];
                for (packet, bytes) in packets {
                    let payload = rest.split_off(..bytes).expect("each packet has its payload");
                    self.write(packet, payload);
                }
            }
            Order::Leave { key, at } => self.leave(key, at),
        }
    }

    fn join(&mut self, tap: Tap, at: Instant) {
        self.leave(tap.key, at);
        let new = Joined { part: self.next_number, ports: 0 };
        let joined = self.joined.entry(Arc::clone(&tap.path)).or_insert(new);
        joined.ports += 1;
        let part = joined.part;
        if part == self.next_number {
            self.next_number += 1;
            self.begin(part, &tap, at);
        }
        self.ports.insert(tap.key, Port { tap, part, decoder: None });
    }

    fn begin(&mut self, number: u64, tap: &Tap, at: Instant) {
        match Part::create(tap, self.node, at) {
            Ok(mut part) => {
                part.drain(&self.counters);
                let folder = tap.path.parent().unwrap_or(Path::new(""));
                self.journal.get_or_insert_with(|| Journal::new(folder, part.record().began_ms));
                self.unsynced_folder = Some(folder.to_owned());
                (self.events)(PortEvent::RecordingBegan { key: tap.key, path: part.path.clone() });
                self.parts.insert(number, part);
            }
            Err(error) => {
                self.counters.recording_failed();
                self.tell_failure(tap, &error);
            }
        }
        self.counters.recordings(self.joined.len());
    }

    fn write(&mut self, packet: Packet, payload: &[u8]) {
        let Packet { key, codec, timestamp, arrived } = packet;
        let Some(port) = self.ports.get_mut(&key) else { return };
        let Some(part) = self.parts.get_mut(&port.part) else { return };
        if port.decoder.as_ref().is_none_or(|decoder| decoder.kind() != codec) {
            port.decoder = Decoder::new(codec, part.rate).ok();
        }
        let Some(decoder) = &mut port.decoder else { return };
        let Ok(samples) = decoder.decode(payload, &mut self.pcm[..]) else { return };
        let (side, pcm) = (port.tap.side(), &self.pcm[..samples]);
        let timestamp = Timestamp { value: timestamp, clock_hz: codec.rtp_clock_hz() };
        if let Some(position) = part.recording.handle_frame(side, Some(timestamp), pcm, arrived) {
            // A WAV file has fewer samples than that.
            let position = position as u32;
            Frame { position, leg: key.leg, side, codec, payload }.write(&mut part.frames);
        }
        part.drain(&self.counters);
    }

    fn leave(&mut self, key: PortKey, at: Instant) {
        let Some(port) = self.ports.remove(&key) else { return };
        let joined = self.joined.get_mut(&port.tap.path).expect("each port is counted");
        joined.ports -= 1;
        if joined.ports > 0 {
            return;
        }
        self.joined.remove(&port.tap.path);
        if let Some(mut part) = self.parts.remove(&port.part) {
            part.recording.finish(at);
            part.drain(&self.counters);
            self.ended.push((part, key));
        }
        self.counters.recordings(self.joined.len());
    }

    /// Brings all that was heard to the disk, and tells of the files that are complete there.
    pub(super) fn round(&mut self, now: Instant) {
        if self.parts.is_empty() && self.ended.is_empty() {
            return;
        }
        let Some(mut journal) = self.journal.take() else { return };
        let begun = Instant::now();
        let result = self.commit(&mut journal, now);
        if let Err(error) = &result {
            if !self.journal_fails {
                tracing::error!(%error, "the journal of recordings fails, so each is synced by itself");
            }
            self.sync_files(now, true);
        }
        self.journal_fails = result.is_err();
        if self.journal_fails || self.parts.values().all(|part| part.failure.is_some()) {
            self.parts.values_mut().for_each(|part| part.spans.clear());
            if let Err(error) = journal.clear() {
                tracing::error!(%error, "the journal of recordings cannot be removed");
            }
        }
        self.journal = Some(journal);
        self.counters.recordings_synced(begun.elapsed());
        self.tell_ends();
    }

    fn commit(&mut self, journal: &mut Journal, now: Instant) -> io::Result<()> {
        let fresh = self.parts.values_mut().filter(|part| !part.frames.is_empty());
        let fresh = Vec::from_iter(fresh);
        let spans = journal.append(&Vec::from_iter(fresh.iter().map(|part| part.record())), now)?;
        fresh.into_iter().zip(spans).for_each(|(part, span)| part.journaled(span));
        self.sync_files(now, false);
        let (failed, live): (Vec<&Part>, Vec<&Part>) =
            self.parts.values().partition(|part| part.failure.is_some());
        if live.is_empty() {
            return Ok(()); // The whole journal goes.
        }
        let needed = live.iter().filter_map(|part| part.needs).min();
        journal.keep_from(needed)?;
        let over = self.ended.iter().map(|(part, _)| part).chain(failed);
        journal.erase(&Vec::from_iter(over.flat_map(|part| part.spans.iter().cloned())))?;
        for part in self.parts.values_mut() {
            part.spans.retain(|span| journal.has(span));
        }
        Ok(())
    }

    /// Syncs the files that have ended, and of the others all or those that are due.
    fn sync_files(&mut self, now: Instant, all: bool) {
        if let Some(folder) = self.unsynced_folder.take()
            && let Err(error) = journal::sync_folder(&folder)
        {
            tracing::error!(folder = %folder.display(), %error, "recordings cannot be synced");
        }
        let (closed, counters) = (now.checked_sub(LATE).unwrap_or(now), &*self.counters);
        let mut due = Vec::from_iter(self.ended.iter_mut().map(|(part, _)| part));
        for part in self.parts.values_mut() {
            part.recording.handle_timeout(closed);
            part.drain(counters);
            if all || part.sync_due <= now || part.failure.is_some() {
                due.push(part);
            }
        }
        let threads = due.len().div_ceil(SYNCS_PER_THREAD).min(SYNCS_MAX);
        let due = Mutex::new(due);
        let next = || due.lock().unwrap_or_else(PoisonError::into_inner).pop();
        let work = || std::iter::from_fn(next).for_each(|part| part.sync(counters, now));
        thread::scope(|scope| {
            for _ in 1..threads {
                // The others do the work of a thread that cannot be started.
                let _helper = thread::Builder::new().spawn_scoped(scope, work);
            }
            work();
        });
    }

    /// Tells of the files that have failed or ended. The journal has nothing of them any more.
    fn tell_ends(&mut self) {
        let failed = Vec::from_iter(self.parts.extract_if(.., |_, part| part.failure.is_some()));
        let errors = failed.into_iter().filter_map(|(number, part)| Some((number, part.failure?)));
        let errors = BTreeMap::from_iter(errors);
        errors.values().for_each(|_| self.counters.recording_failed());
        for port in self.ports.values() {
            if let Some(error) = errors.get(&port.part) {
                self.tell_failure(&port.tap, error);
            }
        }
        for (Part { path, failure, .. }, key) in std::mem::take(&mut self.ended) {
            if let Some(error) = failure {
                tracing::error!(path = %path.display(), %error, "the end of a recording may be missing");
                self.counters.recording_failed();
            }
            (self.events)(PortEvent::RecordingEnded { key, path });
        }
    }

    fn tell_failure(&self, tap: &Tap, error: &io::Error) {
        (self.events)(PortEvent::RecordingFailed {
            key: tap.key,
            path: tap.path.to_path_buf(),
            reason: error.to_string(),
        });
    }
}
