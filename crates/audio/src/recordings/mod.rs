//! Recordings: parts in the file store, served as one file.
//!
//! Read [`part`] first: a recording has one part for each node that carried the call. The recorder
//! (in the media engine) writes them. After a crash, `recovery` adds their last seconds. `sealing` completes them,
//! `listing` puts their names into the replicated rows (`catalog`), and the file store keeps two copies of each in the
//! nodes' `folder`.
//! `finding`, `joined` and `download` make one file of them, `convert` makes other formats, and `peaks` a waveform.
//! `deletion` removes what the rows say was deleted, and nothing else.
//!
//! `compressing` replaces a finished part by an Opus file, for the new recordings in the `backlog` or
//! for a job. `replaced` removes the originals, and `decoding` reads the Opus files.

mod backlog;
mod catalog;
mod compressing;
mod convert;
mod decoding;
mod deletion;
mod download;
mod finding;
mod folder;
mod index;
mod joined;
mod listing;
pub mod part;
mod peaks;
pub(crate) mod recovery;
mod refusal;
mod replaced;
mod sealing;
mod settings;
mod version_4;

use std::collections::BTreeSet;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tandem_files::{Files, MissingKey};
use thiserror::Error;
use tokio::sync::{Notify, Semaphore};

pub use crate::journal::FOLDER as JOURNAL_FOLDER;
pub use backlog::Backlog;
pub use catalog::{Catalog, Standing};
pub use compressing::Outcome;
pub use convert::{ConvertError, Converting, Format};
pub use download::Download;
pub use joined::{Gap, GapReason};
pub use part::{Part, PartId};

use self::convert::Converter;
use self::folder::{PartFolder, Stage};
use self::index::Index;
use crate::media_engine::PortEvent;

/// How long another node's answer may take: a megabyte at 2 Mbit/s.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(5);

/// Why a recording cannot be given.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum NoRecording {
    /// No node has any of it.
    #[error("nobody has it")]
    Nobody,
    /// It was recorded, and all its parts are lost.
    #[error("the recording is lost: no node has a good copy of any part")]
    Lost,
    /// The object store may have a part, and fails.
    #[error("the recording cannot be fetched from the object store: {0}")]
    Bucket(String),
    /// No node that answers knows of it; these do not answer.
    #[error("no node that answers has it, and nodes {0:?} do not answer")]
    Unsure(Vec<u64>),
    /// The nodes that have this part do not answer.
    #[error("{part} is on nodes {nodes:?}, which do not answer")]
    Down {
        /// The part.
        part: String,
        /// The nodes that have it.
        nodes: BTreeSet<u64>,
    },
    /// This node lacks the key of a part, and no other member gives it.
    #[error("the recording is {0}")]
    Key(MissingKey),
    /// This node's own index cannot be read.
    #[error("the index of recordings cannot be read")]
    Index,
}

/// The recordings of this node and its cluster.
#[derive(Debug)]
pub struct Recordings {
    files: Arc<Files>,
    folder: Arc<PartFolder>,
    converter: Converter,
    /// The journal that a former process has left, until it is replayed.
    left_segments: Mutex<Vec<PathBuf>>,
    /// The recorder has begun or ended a part.
    recorded: Notify,
    /// A part waits to be published.
    sealed: Notify,
    /// Parts that were copied as version 4 does it.
    copied: AtomicU64,
    /// Recordings in which a part began or ended within the last moments, on their way into the backlog.
    fresh: Mutex<BTreeSet<Arc<str>>>,
    backlog: Mutex<Backlog>,
    /// One permit for each thread that may compress.
    encoders: Semaphore,
    /// One permit for each part whose peaks may be measured.
    measurements: Semaphore,
    /// Recordings that were compressed since the start.
    compressed: AtomicU64,
}

/// Why recordings cannot be kept.
#[derive(Debug, Error)]
pub enum OpenError {
    /// The folder.
    #[error("the folder of recordings {folder} cannot be used: {error}", folder = .folder.display())]
    Folder {
        /// Which.
        folder: PathBuf,
        /// What the system said.
        error: io::Error,
    },
    /// The index.
    #[error("the index of recordings {file} cannot be used: {error}; without it, it is made anew",
        file = .file.display())]
    Index {
        /// Which.
        file: PathBuf,
        /// What SQLite said.
        error: rusqlite::Error,
    },
}

impl Recordings {
    /// Opens the folder, before anything is recorded, and makes it the store's folder of named
    /// files. The index and converted files go into `data`.
    ///
    /// # Errors
    /// The folder or the index cannot be used.
    pub fn open(
        files: Arc<Files>,
        catalog: Arc<dyn Catalog>,
        folder: PathBuf,
        data: &Path,
        converting: Converting,
    ) -> Result<Arc<Self>, OpenError> {
        let file = data.join("recordings.sqlite");
        let index = Index::open(&file, files.node());
        let index = index.map_err(|error| OpenError::Index { file: file.clone(), error })?;
        let complete = index.complete_here().map_err(|error| OpenError::Index { file, error })?;
        let unusable = |error| OpenError::Folder { folder: folder.clone(), error };
        let left = left(&folder, &complete).map_err(unusable)?;
        let left_segments = Mutex::new(crate::journal::segments(&folder).map_err(unusable)?);
        let folder = Arc::new(PartFolder {
            node: files.node(),
            path: folder,
            keys: files.keys().clone(),
            index,
            catalog,
            open: Mutex::new(left.into_iter().map(|id| (id, Stage::Ended)).collect()),
            unpublished: Mutex::default(),
            is_indexed: AtomicBool::new(false),
            is_compared: AtomicBool::new(false),
            replaced_to: Mutex::default(),
            unsettled: Mutex::default(),
            grace: converting.compress_after.min(replaced::GRACE_MAX),
        });
        files.use_folder(folder.clone());
        let converter = Converter::new(data.join("converted"), converting, files.keys());
        Ok(Arc::new(Self {
            files,
            folder,
            converter,
            left_segments,
            recorded: Notify::new(),
            sealed: Notify::new(),
            copied: AtomicU64::new(0),
            fresh: Mutex::default(),
            backlog: Mutex::default(),
            encoders: Semaphore::new(compressing::threads()),
            measurements: Semaphore::new(peaks::MEASUREMENTS_MAX),
            compressed: AtomicU64::new(0),
        }))
    }

    /// Seals, lists, compresses and deletes parts. Never returns. It can be dropped and started again.
    pub async fn maintain(self: Arc<Self>) {
        tokio::join!(
            self.follow_recorder(),
            self.publish_parts(),
            self.follow_deletions(),
            self.copy_as_version_4(),
            self.work_off_backlog(),
            self.remove_replaced(),
        );
    }

    /// Says in the log which formats cannot be made here.
    pub async fn check_formats(&self) {
        self.converter.check().await;
    }

    /// Where a part is, or goes.
    pub fn path(&self, id: &PartId) -> PathBuf {
        self.folder.path.join(id.to_string())
    }

    /// Takes an event of the recorder. Never waits for the disk.
    pub fn hear(&self, event: &PortEvent) {
        let (path, stage) = match event {
            PortEvent::RecordingBegan { path, .. } => (path, Stage::Began),
            PortEvent::RecordingEnded { path, .. } => (path, Stage::Ended),
            PortEvent::Digit { .. }
            | PortEvent::Signal { .. }
            | PortEvent::Played { .. }
            | PortEvent::Quiet { .. }
            | PortEvent::Died { .. }
            | PortEvent::Closed { .. }
            | PortEvent::Srtp { .. }
            | PortEvent::Fax { .. }
            | PortEvent::Audio { .. }
            | PortEvent::Answered { .. }
            | PortEvent::RecordingFailed { .. } => return,
        };
        let name = path.file_name().and_then(|name| name.to_str()).unwrap_or_default();
        let Ok(id) = PartId::parse(name) else { return };
        let recording = Arc::clone(&id.recording);
        lock(&self.folder.open).insert(id, stage);
        lock(&self.fresh).insert(recording);
        self.recorded.notify_one();
    }

    /// New parts that this node has copied to another since it started, and those that wait.
    pub fn copies(&self) -> (u64, u64) {
        let figures = self.files.figures();
        let waiting = match self.copies_as_version_4() {
            true => self.folder.index.uncopied_count().unwrap_or(0),
            false => figures.named_waiting,
        };
        (self.copied.load(Ordering::Relaxed) + figures.named_copied, waiting)
    }

    /// What this node knows of a recording: those of its parts that are here as they are now, even
    /// while they are written. Blocks on the disk.
    pub fn known(&self, recording: &str) -> rusqlite::Result<Vec<Part>> {
        let mut parts = self.folder.index.of(recording)?;
        for part in &mut parts {
            if !part.places.contains(&self.files.node()) {
                continue;
            }
            match std::fs::metadata(self.path(&part.id)) {
                Ok(file) if part.sha256.is_none() => part.bytes = file.len(),
                Ok(_) => (),
                Err(error) => {
                    tracing::error!(part = %part.id, %error, "a part of a recording is missing");
                    part.places.remove(&self.files.node());
                }
            }
        }
        Ok(parts)
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The files of the recordings in a node's data that nobody is known to have finished.
///
/// # Errors
/// The index or the folder cannot be read.
pub fn unfinished(data: &Path) -> Result<Vec<PathBuf>, OpenError> {
    unfinished_in(data, &data.join("recordings"))
}

/// [`unfinished`] for a folder of recordings that may be anywhere.
///
/// # Errors
/// The index or the folder cannot be read.
pub fn unfinished_in(data: &Path, folder: &Path) -> Result<Vec<PathBuf>, OpenError> {
    let (file, folder) = (data.join("recordings.sqlite"), folder.to_owned());
    if !file.exists() || !folder.exists() {
        return Ok(Vec::new());
    }
    let wrong = |error| OpenError::Index { file: file.clone(), error };
    let complete = Index::open(&file, 0).and_then(|index| index.complete_here()).map_err(wrong)?;
    let parts = left(&folder, &complete);
    let parts = parts.map_err(|error| OpenError::Folder { folder: folder.clone(), error })?;
    Ok(parts.iter().map(|part| folder.join(part.to_string())).collect())
}

/// The parts in the folder that are not known to be complete.
fn left(folder: &Path, complete: &BTreeSet<String>) -> io::Result<Vec<PartId>> {
    std::fs::create_dir_all(folder)?;
    let mut left = Vec::new();
    for entry in std::fs::read_dir(folder)? {
        let name = entry?.file_name();
        let Some(name) = name.to_str().filter(|name| !complete.contains(*name)) else { continue };
        left.extend(PartId::parse(name).ok());
    }
    left.sort_unstable();
    Ok(left)
}

#[cfg(test)]
mod tests;
