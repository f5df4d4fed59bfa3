//! Recordings that were deleted: whatever this node has of them goes, and does not come back.
//!
//! The records say what was deleted, on every node; this node's files follow them, a second later or
//! when it is started again. Parts, copies, half copies, what was set aside as damaged, what was
//! converted and peaks are all named after their recording. Decides nothing.

use std::collections::BTreeSet;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use tandem_center::{Index, RecordingId};
use tokio::task::spawn_blocking;

use super::Recordings;

/// How often deletions are looked for.
const LOOK_EVERY: Duration = Duration::from_secs(1);

/// The pause when a file cannot be removed.
const PAUSE: Duration = Duration::from_secs(60);

impl Recordings {
    /// Whether a recording was deleted, as far as it is known here: what is not known yet is
    /// followed when it is. Blocks on the disk.
    pub fn is_deleted(&self, recording: &str) -> bool {
        self.folder.catalog.is_deleted(recording)
    }

    /// Removes what was deleted, as long as the runtime lives.
    pub(super) async fn follow_deletions(self: &Arc<Self>) {
        let mut behind = None;
        loop {
            let own = Arc::clone(self);
            match spawn_blocking(move || own.follow(behind)).await {
                Ok(Ok(followed)) => behind = followed,
                Ok(Err(error)) => {
                    tracing::error!(%error, "a deleted recording is still on this disk");
                    tokio::time::sleep(PAUSE).await;
                }
                Err(error) => tracing::error!(%error, "deletions were not followed"),
            }
            tokio::time::sleep(LOOK_EVERY).await;
        }
    }

    /// Follows the deletions behind this command; the last one that was followed. Who does not know
    /// yet what was followed looks through everything that is here.
    fn follow(&self, behind: Option<Index>) -> io::Result<Option<Index>> {
        let Some(behind) = behind else {
            let Some(last) = self.folder.catalog.last_deletion() else { return Ok(None) };
            if last > 0 {
                let mut names = self.folder.index.names().map_err(io::Error::other)?;
                for path in self.paths()? {
                    names.extend(recording_of(&path).map(str::to_owned));
                }
                names.retain(|name| self.is_deleted(name));
                self.remove(&names)?;
            }
            return Ok(Some(last));
        };
        let found = self.folder.catalog.deleted_after(behind);
        let Some((names, last)) = found else { return Ok(Some(behind)) };
        self.remove(&names.into_iter().collect())?;
        Ok(Some(last))
    }

    /// Removes all that is here of these recordings. The index goes first: who copies is to find
    /// nothing to do, and a file without a row is looked up when it is found.
    fn remove(&self, names: &BTreeSet<String>) -> io::Result<()> {
        if names.is_empty() {
            return Ok(());
        }
        names
            .iter()
            .try_for_each(|name| self.folder.index.forget(name))
            .map_err(io::Error::other)?;
        let mut files = 0;
        for path in self.paths()? {
            if recording_of(&path).is_some_and(|name| names.contains(name)) {
                remove_if_there(&path)?;
                files += 1;
            }
        }
        tracing::info!(recordings = names.len(), files, "deleted recordings are removed");
        Ok(())
    }

    /// The oldest recordings on this disk that have to go for all of them to fit into `bytes_max`, at
    /// most `limit`, without those that have to stay; and the bytes that are still too many then. Also
    /// tells the file store how much room is left. Blocks on the disk.
    ///
    /// # Errors
    /// The index cannot be read.
    pub fn surplus(
        &self,
        (bytes_max, limit): (u64, usize),
        must_stay: impl Fn(&RecordingId) -> bool,
    ) -> rusqlite::Result<(Vec<RecordingId>, u64)> {
        let bytes = self.folder.index.bytes_here()?;
        // Otherwise the copies that a repair brings would have old recordings deleted.
        self.files.set_folder_room(bytes_max.saturating_sub(bytes));
        let mut excess = bytes.saturating_sub(bytes_max);
        let mut surplus = Vec::new();
        if excess == 0 {
            return Ok((surplus, 0));
        }
        for (name, bytes) in self.folder.index.oldest_here()? {
            if excess == 0 || surplus.len() == limit {
                break;
            }
            let id = RecordingId(name.into());
            if !must_stay(&id) {
                excess = excess.saturating_sub(bytes);
                surplus.push(id);
            }
        }
        Ok((surplus, excess))
    }

    /// Every file that is of some recording.
    fn paths(&self) -> io::Result<Vec<PathBuf>> {
        let mut files = Vec::new();
        let (parts, converter) = (&self.folder.path, &self.converter);
        for folder in [parts, &parts.join("incoming"), &converter.folder, &converter.peaks] {
            let entries = match fs::read_dir(folder) {
                Ok(entries) => entries,
                Err(error) if error.kind() == io::ErrorKind::NotFound => continue,
                Err(error) => return Err(error),
            };
            for entry in entries {
                files.push(entry?.path());
            }
        }
        Ok(files)
    }
}

/// The recording of a file by its name; none of what is no file of a recording, such as a folder.
fn recording_of(path: &Path) -> Option<&str> {
    let (recording, _) = path.file_name()?.to_str()?.split_once('.')?;
    Some(recording).filter(|recording| !recording.is_empty())
}

pub(super) fn remove_if_there(path: &Path) -> io::Result<()> {
    match fs::remove_file(path) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
        Ok(()) | Err(_) => Ok(()),
    }
}
