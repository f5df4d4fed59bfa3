//! What the packet threads have done, for the metrics.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

/// What the engine has done since it started, for the metrics.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct EngineStats {
    /// Ports attached now.
    pub ports_open: u64,
    /// Socket pairs reserved now, attached or not.
    pub pairs_in_use: u64,
    /// RTP packets received and taken.
    pub packets_in: u64,
    /// RTP packets sent.
    pub packets_out: u64,
    /// Packets from a source that is not the peer's.
    pub strays: u64,
    /// Datagrams that are neither RTP nor RTCP.
    pub malformed: u64,
    /// Packets that the kernel did not take.
    pub unsent: u64,
    /// Ports that panicked and were rebuilt.
    pub deaths: u64,
    /// RTP packets that did not arrive.
    pub lost: u64,
    /// Recordings in progress.
    pub recordings: u64,
    /// Bytes written to recordings.
    pub recorded_bytes: u64,
    /// Recordings that could not be written.
    pub recordings_failed: u64,
    /// How long it took lately to bring what was recorded to the disk.
    pub recording_sync_micros: u64,
}

/// Shared by all threads; each adds what it did once a round.
#[derive(Debug, Default)]
pub(super) struct Counters {
    ports_open: AtomicU64,
    packets_in: AtomicU64,
    packets_out: AtomicU64,
    strays: AtomicU64,
    malformed: AtomicU64,
    unsent: AtomicU64,
    deaths: AtomicU64,
    lost: AtomicU64,
    recordings: AtomicU64,
    recorded_bytes: AtomicU64,
    recordings_failed: AtomicU64,
    recording_sync_micros: AtomicU64,
}

/// What a thread did in a round.
#[derive(Debug, Default)]
pub(super) struct Round {
    pub(super) opened: u64,
    pub(super) closed: u64,
    pub(super) packets_in: u64,
    pub(super) packets_out: u64,
    pub(super) strays: u64,
    pub(super) malformed: u64,
    pub(super) unsent: u64,
    pub(super) deaths: u64,
    pub(super) lost: u64,
}

impl Counters {
    pub(super) fn add(&self, round: &Round) {
        let add = |counter: &AtomicU64, value: u64| {
            if value > 0 {
                counter.fetch_add(value, Ordering::Relaxed);
            }
        };
        add(&self.ports_open, round.opened);
        if round.closed > 0 {
            self.ports_open.fetch_sub(round.closed, Ordering::Relaxed);
        }
        add(&self.packets_in, round.packets_in);
        add(&self.packets_out, round.packets_out);
        add(&self.strays, round.strays);
        add(&self.malformed, round.malformed);
        add(&self.unsent, round.unsent);
        add(&self.deaths, round.deaths);
        add(&self.lost, round.lost);
    }

    /// So many files are being written.
    pub(super) fn recordings(&self, open: usize) {
        self.recordings.store(open as u64, Ordering::Relaxed);
    }

    /// So much was written.
    pub(super) fn recorded(&self, bytes: usize) {
        self.recorded_bytes.fetch_add(bytes as u64, Ordering::Relaxed);
    }

    /// Bringing what was recorded to the disk took so long.
    pub(super) fn recordings_synced(&self, within: Duration) {
        let micros = u64::try_from(within.as_micros()).unwrap_or(u64::MAX);
        self.recording_sync_micros.store(micros, Ordering::Relaxed);
    }

    /// A file could not be written.
    pub(super) fn recording_failed(&self) {
        self.recordings_failed.fetch_add(1, Ordering::Relaxed);
    }

    pub(super) fn read(&self) -> EngineStats {
        let read = |counter: &AtomicU64| counter.load(Ordering::Relaxed);
        EngineStats {
            ports_open: read(&self.ports_open),
            pairs_in_use: 0,
            packets_in: read(&self.packets_in),
            packets_out: read(&self.packets_out),
            strays: read(&self.strays),
            malformed: read(&self.malformed),
            unsent: read(&self.unsent),
            deaths: read(&self.deaths),
            lost: read(&self.lost),
            recordings: read(&self.recordings),
            recorded_bytes: read(&self.recorded_bytes),
            recordings_failed: read(&self.recordings_failed),
            recording_sync_micros: read(&self.recording_sync_micros),
        }
    }
}
