//! How parts are announced and copied while the cluster's version is below 5.
//!
//! Nodes of version 4 have no file store and no list of parts. They tell each other of parts, and
//! the writer asks one other node to fetch a copy. This file goes when upgrades from 4 end.

use std::io;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use futures_util::future::join_all;
use tandem_files::{CHUNK_BYTES, Purpose, Received};
use tokio::task::spawn_blocking;
use tokio::time::sleep;

use super::{ANSWER_TIMEOUT, Part, Recordings};

/// How often the index is searched for parts without a copy, and how many are taken at a time.
const LOOK_EVERY: Duration = Duration::from_secs(1);
const WAITING_MAX: usize = 64;

/// The pause after a part that no node took.
const RETRY: Duration = Duration::from_secs(5);

/// A slow network, for the time that a copy may take.
const BYTES_PER_SECOND: u64 = 250_000;

/// The pause before a node that is fetching a part is asked again.
const ASK_AGAIN: Duration = Duration::from_millis(50);

impl Recordings {
    /// Another node says what it knows of a part. Blocks on the disk.
    ///
    /// # Errors
    /// The index cannot be written.
    pub fn told(&self, mut part: Part) -> rusqlite::Result<()> {
        if self.is_deleted(&part.id.recording) {
            return Ok(());
        }
        part.places.remove(&self.files.node());
        self.folder.index.learn(part)
    }

    /// Node `from` asks this node to keep a copy of a part, and asks again until it is complete.
    pub async fn keep_copy(&self, from: u64, part: &Part) -> Received {
        let Some(key) = part.key() else { return Received::Failed("it has no hash".into()) };
        let read = |offset| async move {
            let chunk = self.bytes_at(from, &part.id, offset, CHUNK_BYTES).await?;
            let is_last = (chunk.len() as u64) < CHUNK_BYTES;
            Ok::<_, io::Error>((chunk, is_last))
        };
        self.files.receive(&key, from, Purpose::New, read).await
    }

    /// Tells the other nodes of parts. One that does not listen learns of them when it asks.
    pub(super) async fn tell_all(&self, parts: &[Part]) {
        let tell = |node| async move {
            for part in parts {
                if let Err(error) = self.post(node, "/node/v1/told", part).await {
                    tracing::debug!(node, part = %part.id, %error, "not told of a part");
                    return;
                }
            }
        };
        let telling: Vec<_> = self.files.peers().others().into_iter().map(tell).collect();
        join_all(telling).await;
    }

    pub(super) fn copies_as_version_4(&self) -> bool {
        !self.folder.catalog.lists_parts() && !self.files.peers().others().is_empty()
    }

    pub(super) async fn copy_as_version_4(&self) {
        loop {
            sleep(LOOK_EVERY).await;
            if !self.copies_as_version_4() {
                continue;
            }
            let folder = Arc::clone(&self.folder);
            let waiting = spawn_blocking(move || folder.index.uncopied(WAITING_MAX)).await;
            for part in waiting.ok().and_then(Result::ok).unwrap_or_default() {
                let id = part.id.clone();
                if let Err(error) = self.copy_part(part).await {
                    tracing::warn!(part = %id, %error, "a part is not copied");
                    sleep(RETRY).await;
                }
            }
        }
    }

    async fn copy_part(&self, mut part: Part) -> io::Result<()> {
        let folder = Arc::clone(&self.folder);
        if !self.path(&part.id).exists() {
            tracing::error!(part = %part.id, "a part is gone before it was copied");
            return spawn_blocking(move || folder.index.forget_place(part))
                .await?
                .map_err(io::Error::other);
        }
        let mut last = io::Error::other("there is no other node");
        for node in self.files.peers().others() {
            if let Err(error) = self.fetched_by(node, &part).await {
                last = error;
                continue;
            }
            part.places.insert(node);
            self.publish_soon(part.clone());
            spawn_blocking(move || folder.index.learn(part)).await?.map_err(io::Error::other)?;
            self.copied.fetch_add(1, Ordering::Relaxed);
            return Ok(());
        }
        Err(last)
    }

    /// The node answers 202 while it fetches, also if it fails again and again.
    async fn fetched_by(&self, node: u64, part: &Part) -> io::Result<()> {
        let within = ANSWER_TIMEOUT + Duration::from_secs(part.bytes / BYTES_PER_SECOND);
        let deadline = Instant::now() + within;
        while self.post(node, "/node/v1/copies", part).await? != 200 {
            if Instant::now() > deadline {
                return Err(io::ErrorKind::TimedOut.into());
            }
            sleep(ASK_AGAIN).await;
        }
        Ok(())
    }

    async fn post(&self, node: u64, target: &str, part: &Part) -> io::Result<u16> {
        let body = Some(serde_json::to_vec(part)?);
        Ok(self.files.peers().call(node, target, body, ANSWER_TIMEOUT).await?.0)
    }
}
