//! Copying one file from one node to another.
//!
//! The receiver pulls chunks for a short time per request, and the sender of the request asks again
//! until the copy is complete. The partial file is the only state, so a copy continues after a
//! restart of either node. It counts only when its hash is right.

use std::fs::OpenOptions;
use std::io::{self, Write as _};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};
use thiserror::Error;

use crate::disk::remove_if_there;
use crate::key::Key;
use crate::peers::PeerError;
use crate::{Files, lock};

/// The largest file: a WAV file has 32-bit lengths.
const FILE_BYTES_MAX: u64 = (1 << 32) + 8;

/// Files that a node receives at a time. Further senders are told to ask again.
const RECEIVING_MAX: usize = 8;

/// How long the receiver pulls before it answers.
const STEP: Duration = Duration::from_secs(2);

/// The pause before a busy receiver is asked again.
const BUSY_PAUSE: Duration = Duration::from_millis(50);

/// How long a receiver may be busy before the copy fails.
const BUSY_MAX: Duration = Duration::from_secs(20);

/// Why a file is copied.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Purpose {
    /// It is new, or replaces a damaged copy. Only a full disk refuses it.
    New,
    /// It restores the second copy of an old file, which must not push the receiver over its limit.
    Repair,
}

/// The state of a copy after one step.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Received {
    /// The receiver has a verified copy.
    Complete,
    /// It has made progress; ask again.
    Partly,
    /// It is receiving this file or too many others; ask again.
    Busy,
    /// It has no room.
    Full,
    /// The step failed for this reason.
    Failed(String),
}

#[derive(Debug, Error)]
pub(crate) enum CopyError {
    #[error("it has no room")]
    Full,
    #[error(transparent)]
    Peer(#[from] PeerError),
    #[error("{0}")]
    Failed(String),
}

/// The exclusive right to write a partial file.
#[derive(Debug)]
pub(crate) struct Slot {
    files: Arc<Files>,
    key: Key,
}

impl Slot {
    /// Verifies the partial file and gives it its final name. The slot is held until then, even if
    /// the caller has gone.
    pub(crate) async fn accept(self, from: Option<u64>) -> io::Result<()> {
        let files = Arc::clone(&self.files);
        files
            .blocking(move |files| {
                let slot = self;
                files.disk.accept(&slot.key, from)
            })
            .await
    }
}

impl Drop for Slot {
    fn drop(&mut self) {
        lock(&self.files.receiving).remove(&self.key.to_string());
    }
}

impl Files {
    /// Makes sure that `to` has a verified copy.
    pub(crate) async fn copy(
        self: &Arc<Self>,
        key: &Key,
        (from, to): (u64, u64),
        purpose: Purpose,
    ) -> Result<(), CopyError> {
        let mut progressed = Instant::now();
        loop {
            match self.ask_to_fetch(key, (from, to), purpose).await? {
                Received::Complete => return Ok(()),
                Received::Partly => progressed = Instant::now(),
                Received::Busy if progressed.elapsed() < BUSY_MAX => {
                    tokio::time::sleep(BUSY_PAUSE).await;
                }
                Received::Busy => return Err(CopyError::Failed("it stays busy".into())),
                Received::Full => return Err(CopyError::Full),
                Received::Failed(why) => return Err(CopyError::Failed(why)),
            }
        }
    }

    pub(crate) async fn fetch_step(
        self: &Arc<Self>,
        key: &Key,
        from: u64,
        purpose: Purpose,
    ) -> Received {
        let read = |offset| async move {
            let missing = || io::Error::other(format!("node {from} has no good copy"));
            self.read_there(from, key, offset).await?.ok_or_else(missing)
        };
        self.receive(key, from, purpose, read).await
    }

    /// One step of a copy from node `from` to this node. `read` returns the chunk at an offset, and
    /// whether it is the last.
    pub async fn receive<F: Future<Output = io::Result<(Vec<u8>, bool)>>>(
        self: &Arc<Self>,
        key: &Key,
        from: u64,
        purpose: Purpose,
        read: impl Fn(u64) -> F,
    ) -> Received {
        let step = self.try_receive(key, from, purpose, read).await;
        step.unwrap_or_else(|error| Received::Failed(error.to_string()))
    }

    async fn try_receive<F: Future<Output = io::Result<(Vec<u8>, bool)>>>(
        self: &Arc<Self>,
        key: &Key,
        from: u64,
        purpose: Purpose,
        read: impl Fn(u64) -> F,
    ) -> io::Result<Received> {
        let Some(slot) = self.slot(key) else { return Ok(Received::Busy) };
        if self.is_good_here(key).await? && self.on_disk(key, |disk, key| disk.renew(key)).await? {
            return Ok(Received::Complete);
        }
        let is_limited = purpose == Purpose::Repair && key.name.is_some();
        if self.is_full() || (is_limited && self.folder_room.load(Ordering::Relaxed) <= 0) {
            return Ok(Received::Full);
        }
        let file = self.on_disk(key, |disk, key| {
            if disk.is_deleted(key)? {
                return Err(io::Error::other("it was deleted"));
            }
            OpenOptions::new().append(true).create(true).open(disk.partial(key)?)
        });
        let (file, begun) = (Arc::new(file.await?), Instant::now());
        let mut offset = file.metadata()?.len();
        loop {
            let (chunk, is_last) = read(offset).await?;
            offset += chunk.len() as u64;
            if offset > FILE_BYTES_MAX {
                self.on_disk(key, |disk, key| remove_if_there(&disk.partial(key)?)).await?;
                return Err(io::ErrorKind::FileTooLarge.into());
            }
            let to = Arc::clone(&file);
            self.blocking(move |_| (&*to).write_all(&chunk)).await?;
            if is_last {
                break;
            }
            if begun.elapsed() >= STEP {
                return Ok(Received::Partly);
            }
        }
        slot.accept(Some(from)).await?;
        if key.name.is_some() {
            self.folder_room.fetch_sub(offset as i64, Ordering::Relaxed);
        }
        Ok(Received::Complete)
    }

    pub(crate) fn slot(self: &Arc<Self>, key: &Key) -> Option<Slot> {
        let mut receiving = lock(&self.receiving);
        let is_free = receiving.len() < RECEIVING_MAX && receiving.insert(key.to_string());
        is_free.then(|| Slot { files: Arc::clone(self), key: key.clone() })
    }
}
