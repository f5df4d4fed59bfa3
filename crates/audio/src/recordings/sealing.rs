//! Follows the parts that the recorder writes, and seals each when it ends: repairs what a crash
//! left, computes its hash, and hands it to the file store for encryption and its second copy.

use std::fs::{self, OpenOptions};
use std::io;
use std::os::unix::fs::FileExt as _;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use tandem_files::Content;
use tandem_media::wav::{self, PART_HEADER_BYTES};
use tokio::task::spawn_blocking;
use tokio::time::timeout;

use super::folder::Stage;
use super::{Part, PartId, Recordings, lock};

/// How often the lengths of open parts are compared with their last ones.
const LOOK_EVERY: Duration = Duration::from_secs(10);

/// A part that has not grown at so many looks has ended. The recorder writes every second, but does
/// not report the end of a file that it could not write.
const STILL_LOOKS_MAX: u32 = 3;

impl Recordings {
    pub(super) async fn follow_recorder(self: &Arc<Self>) {
        let own = Arc::clone(self);
        if let Err(error) = spawn_blocking(move || own.recover()).await {
            tracing::error!(%error, "the journal of recordings was not replayed");
        }
        let mut looked = Instant::now();
        loop {
            let is_look_due = looked.elapsed() >= LOOK_EVERY;
            if is_look_due {
                looked = Instant::now();
            }
            let stages = lock(&self.folder.open).clone();
            for (id, stage) in stages {
                if matches!(stage, Stage::Writing { .. }) && !is_look_due {
                    continue;
                }
                let own = Arc::clone(self);
                if let Err(error) = spawn_blocking(move || own.advance(&id, stage)).await {
                    tracing::error!(%error, "a part of a recording is not sealed");
                }
            }
            self.folder.is_indexed.store(true, Ordering::Relaxed);
            let _elapsed = timeout(LOOK_EVERY, self.recorded.notified()).await;
        }
    }

    fn advance(&self, id: &PartId, stage: Stage) {
        let next = match stage {
            Stage::Began => {
                if let Err(error) = self.begin(id) {
                    tracing::error!(part = %id, %error, "a new part is not in the index");
                }
                Some(Stage::Writing { bytes: 0, still_looks: 0 })
            }
            Stage::Writing { still_looks: STILL_LOOKS_MAX, .. } => Some(Stage::Ended),
            Stage::Writing { bytes, still_looks } => {
                let now = self.path(id).metadata().map_or(0, |file| file.len());
                let still_looks = if now == bytes { still_looks + 1 } else { 0 };
                Some(Stage::Writing { bytes: now, still_looks })
            }
            Stage::Ended => {
                if let Err(error) = self.seal(id) {
                    tracing::error!(part = %id, %error, "a part cannot be sealed, and is not copied");
                }
                None
            }
        };
        // The recorder may have ended it meanwhile.
        let mut open = lock(&self.folder.open);
        if open.get(id) == Some(&stage) {
            match next {
                Some(next) => open.insert(id.clone(), next),
                None => open.remove(id),
            };
        }
    }

    fn begin(&self, id: &PartId) -> io::Result<()> {
        let part = self.folder.describe(id)?;
        self.folder.index.learn(part.clone()).map_err(io::Error::other)?;
        self.publish_soon(part);
        Ok(())
    }

    fn seal(&self, id: &PartId) -> io::Result<()> {
        let path = self.path(id);
        if id.opus.is_some() {
            return self.index_opus(id);
        }
        // An encrypted part was sealed before: the index is being rebuilt.
        let keys = self.files.keys();
        if keys.open(&path)?.key().is_none() && repair(&path)?.is_none() {
            return Ok(());
        }
        let sha256 = Some(keys.open(&path)?.checksum()?.to_string());
        let Some(part) = self.folder.keep(Part { sha256, ..self.folder.describe(id)? })? else {
            return Ok(());
        };
        let is_new = part.node == self.files.node() && self.folder.catalog.lists_parts();
        if let Some(key) = part.key() {
            self.files.encrypt_completed(&key);
            if is_new {
                self.files.copy_soon(key);
            }
        }
        self.publish_soon(part);
        Ok(())
    }

    /// An Opus file gets its name only when it is complete, so only the index lacks it.
    fn index_opus(&self, id: &PartId) -> io::Result<()> {
        let path = self.path(id);
        let hash = self.files.keys().open(&path)?.checksum()?;
        if id.as_opus(hash) != *id {
            tracing::error!(part = %id, "a part does not have the hash in its name; it is set aside");
            return fs::rename(&path, path.with_extension("damaged"));
        }
        let part = Part { sha256: Some(hash.to_string()), ..self.folder.describe(id)? };
        if let Some(key) = self.folder.keep(part)?.and_then(|part| part.key()) {
            self.files.encrypt_completed(&key);
            self.folder.settle_later(id.clone());
        }
        Ok(())
    }
}

/// The first bytes of a file, and its length.
pub(super) fn head(content: &Content) -> io::Result<(Vec<u8>, u64)> {
    Ok((content.read_at(0, PART_HEADER_BYTES as u64)?, content.size()))
}

/// Makes a file valid that was left anywhere: its lengths become those of what it holds. A file
/// that holds no audio is removed; one that is no part is set aside, and the answer is none.
pub(super) fn repair(path: &Path) -> io::Result<Option<wav::PartHeader>> {
    let file = OpenOptions::new().read(true).write(true).open(path)?;
    let (found, bytes) = head(&Content::plain(file.try_clone()?)?)?;
    let Some(header) = wav::read_part(&found, bytes) else {
        if bytes <= PART_HEADER_BYTES as u64 {
            tracing::info!(file = %path.display(), "a recording that holds nothing is removed");
            fs::remove_file(path)?;
        } else {
            tracing::error!(file = %path.display(), "not a part of a recording; it is set aside");
            fs::rename(path, path.with_extension("damaged"))?;
        }
        return Ok(None);
    };
    if bytes != header.file_bytes() || header.bytes()[..] != found[..] {
        tracing::info!(file = %path.display(), "a recording that a crash ended is repaired");
        file.set_len(header.file_bytes())?;
        file.write_all_at(&header.bytes(), 0)?;
        file.sync_all()?;
    }
    Ok(Some(header))
}
