//! One WAV file that is being recorded, and what the journal has of it.

use std::fs::{self, File};
use std::io;
use std::os::unix::fs::FileExt as _;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use tandem_media::frame::Rate;
use tandem_media::recording::Recording;
use tandem_media::wav::Stamp;

use super::Tap;
use crate::journal::{Record, Span};
use crate::media_engine::counters::Counters;

/// A file is synced after this time or up to twice that, by chance, so that calls which began together do not keep the
/// disk busy together. The journal holds the packets of so long.
const SYNC_AFTER: Duration = Duration::from_secs(8);
/// Names tried when the file exists, before the recording is given up.
const NAMES_MAX: u32 = 100;

/// A recording in progress.
pub(super) struct Part {
    file: File,
    pub(super) path: PathBuf,
    began_ms: u64,
    pub(super) rate: Rate,
    pub(super) recording: Recording,
    /// Frames that are not in the journal yet.
    pub(super) frames: Vec<u8>,
    /// Its records in the journal, the oldest first.
    pub(super) spans: Vec<Span>,
    /// The oldest segment of the journal with frames that the disk does not have in this file.
    pub(super) needs: Option<u64>,
    /// At first that is at once, because the journal is useless without the file's header.
    pub(super) sync_due: Instant,
    /// Why nothing more is written. What is in the file stays.
    pub(super) failure: Option<io::Error>,
}

impl Part {
    pub(super) fn create(tap: &Tap, node: u64, at: Instant) -> io::Result<Self> {
        let (file, path) = create(&tap.path)?;
        let rate = if tap.codec.natural_rate() > Rate::Khz8 { Rate::Khz16 } else { Rate::Khz8 };
        let began_ms = unix_ms(at);
        Ok(Self {
            file,
            path,
            began_ms,
            rate,
            recording: Recording::new(rate, Stamp { node, epoch: tap.epoch, began_ms }, at),
            frames: Vec::new(),
            spans: Vec::new(),
            needs: None,
            sync_due: at,
            failure: None,
        })
    }

    /// Writes what the recording has to be written.
    pub(super) fn drain(&mut self, counters: &Counters) {
        while let Some(write) = self.recording.poll_output() {
            if self.failure.is_none() {
                match self.file.write_all_at(write.bytes, write.offset) {
                    Ok(()) => counters.recorded(write.bytes.len()),
                    Err(error) => self.failure = Some(error),
                }
            }
        }
    }

    pub(super) fn record(&self) -> Record<'_> {
        let name = self.path.file_name().and_then(|name| name.to_str()).unwrap_or_default();
        Record { name, began_ms: self.began_ms, frames: &self.frames }
    }

    /// Its [`Self::record`] is in the journal.
    pub(super) fn journaled(&mut self, span: Span) {
        self.frames.clear();
        self.needs.get_or_insert(span.segment);
        self.spans.push(span);
    }

    /// Brings all that was heard to the disk, after which it needs nothing of the journal.
    pub(super) fn sync(&mut self, counters: &Counters, now: Instant) {
        self.recording.checkpoint();
        self.drain(counters);
        // What the kernel could not write it may have forgotten: no later sync brings it.
        if let Err(error) = self.file.sync_data() {
            self.failure.get_or_insert(error);
        }
        self.frames.clear();
        self.needs = None;
        self.sync_due = now + SYNC_AFTER.mul_f64(1.0 + rand::random::<f64>());
    }
}

/// Unix milliseconds at a moment that is past.
fn unix_ms(at: Instant) -> u64 {
    tandem_settings::clock::unix_ms().saturating_sub(at.elapsed().as_millis() as u64)
}

/// Creates the file. A recording never overwrites another one: after a restart of the node, or
/// of the recording of a call, the name gets a number.
fn create(path: &Path) -> io::Result<(File, PathBuf)> {
    if let Some(directory) = path.parent() {
        fs::create_dir_all(directory)?;
    }
    let mut last = None;
    for number in 1..=NAMES_MAX {
        let numbered = numbered(path, number);
        match File::create_new(&numbered) {
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => last = Some(error),
            other => return other.map(|file| (file, numbered)),
        }
    }
    Err(last.unwrap_or_else(|| io::ErrorKind::AlreadyExists.into()))
}

/// `call.wav`, `call.2.wav`, `call.3.wav`, …
fn numbered(path: &Path, number: u32) -> PathBuf {
    match (number, path.extension().and_then(|extension| extension.to_str())) {
        (1, _) => path.to_path_buf(),
        (_, Some(extension)) => path.with_extension(format!("{number}.{extension}")),
        (_, None) => path.with_extension(number.to_string()),
    }
}
