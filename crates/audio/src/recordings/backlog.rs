//! The new recordings that this node has to compress, and the loop that works them off.
//!
//! Only the recorder's events add to the backlog, so recordings that are found on the disk are never compressed unasked.
//! The backlog is a table of the index, and outlasts a restart.

use std::io;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use tandem_settings::clock::unix_ms;
use tandem_settings::config::sections::StoreAs;
use tokio::task::spawn_blocking;
use tokio::time::sleep;

use super::{Outcome, Recordings, lock};

/// The pause while nothing is due.
const LOOK_EVERY: Duration = Duration::from_secs(1);

/// The pause before a recording that failed is tried again.
const RETRY_MS: u64 = 30_000;

/// How far the compression of new recordings is behind.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Backlog {
    /// Recordings that are due.
    pub recordings: u64,
    /// When the oldest of them became due, in Unix milliseconds.
    pub since_ms: Option<u64>,
    /// Why the last attempt failed, if it did.
    pub failure: Option<String>,
}

impl Recordings {
    /// What waits for compression, and how many recordings this node has compressed since it started.
    pub fn backlog(&self) -> (Backlog, u64) {
        (lock(&self.backlog).clone(), self.compressed.load(Ordering::Relaxed))
    }

    pub(super) async fn work_off_backlog(self: &Arc<Self>) {
        loop {
            match self.compress_due().await {
                Ok(true) => continue,
                Ok(false) => (),
                Err(error) => {
                    tracing::error!(%error, "the backlog of recordings to compress fails");
                    lock(&self.backlog).failure = Some(error.to_string());
                    sleep(Duration::from_millis(RETRY_MS)).await;
                }
            }
            sleep(LOOK_EVERY).await;
        }
    }

    /// One batch. False if nothing is due.
    async fn compress_due(self: &Arc<Self>) -> io::Result<bool> {
        let own = Arc::clone(self);
        let due = spawn_blocking(move || own.next_batch()).await?.map_err(io::Error::other)?;
        if due.is_empty() {
            return Ok(false);
        }
        let (results, own) = (self.compress_all(&due).await, Arc::clone(self));
        let noted = spawn_blocking(move || {
            due.iter().zip(results).try_for_each(|(recording, result)| own.note(recording, result))
        });
        noted.await?.map(|()| true).map_err(io::Error::other)
    }

    /// Takes in what was recorded since the last look, and returns the next batch. Blocks on the disk.
    pub(super) fn next_batch(&self) -> rusqlite::Result<Vec<String>> {
        let (index, recorded) = (&self.folder.index, std::mem::take(&mut *lock(&self.fresh)));
        let chosen = self.converter.config.store_as;
        let store_as = self.folder.catalog.can_compress();
        let store_as = store_as.map(|can| if can { chosen } else { StoreAs::Lossless });
        if store_as == Some(StoreAs::Lossless) {
            *lock(&self.backlog) = Backlog::default();
            return index.clear_backlog().map(|()| Vec::new());
        }
        recorded.iter().try_for_each(|recording| index.schedule(recording, self.next_due_ms()))?;
        let (recordings, since_ms) = index.backlog(unix_ms())?;
        {
            let mut backlog = lock(&self.backlog);
            let failure = backlog.failure.take().filter(|_| recordings > 0);
            *backlog = Backlog { recordings, since_ms, failure };
        }
        index.due(unix_ms(), store_as.map_or(0, |_| self.compression_batch()))
    }

    fn note(&self, recording: &str, result: io::Result<Outcome>) -> rusqlite::Result<()> {
        let index = &self.folder.index;
        match result {
            Ok(Outcome::Unfinished) => {
                return index.schedule(recording, self.next_due_ms().max(unix_ms() + 500));
            }
            Err(error) => {
                tracing::warn!(recording, %error, "a recording is not compressed yet");
                lock(&self.backlog).failure = Some(error.to_string());
                return index.retry_at(recording, unix_ms() + RETRY_MS);
            }
            Ok(Outcome::Skipped(why)) => tracing::warn!(why, "a recording stays uncompressed"),
            Ok(Outcome::Compressed(_)) => lock(&self.backlog).failure = None,
            Ok(Outcome::Unchanged | Outcome::Held) => (),
        }
        index.unschedule(recording)
    }

    fn next_due_ms(&self) -> u64 {
        unix_ms() + self.converter.config.compress_after.as_millis() as u64
    }
}
