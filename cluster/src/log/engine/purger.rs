//! Deletes the log's old files, beside the thread that appends to it.

use std::sync::{Arc, PoisonError};

use raft_engine::env::{DefaultFileSystem, FileSystem};
use raft_engine::internals::LogQueue;

use super::Guarded;
use crate::log::LogError;

/// See the file.
pub struct Purger<F: FileSystem = DefaultFileSystem>(pub(super) Arc<Guarded<F>>);

impl<F: FileSystem> Purger<F> {
    /// Deletes old files once the log is large.
    pub fn purge(&self) -> Result<(), LogError> {
        // It writes entries that are still needed to the newest files, and syncs them.
        self.0.attempt(|engine| engine.purge_expired_files().map(drop))
    }

    /// Moves the entries that are still needed into new files and deletes all others, so that no compacted entry is left on
    /// the disk. Appends wait only while a new file is started.
    pub fn purge_all(&self) -> Result<(), LogError> {
        let mut closed = 0;
        // A batch that is written but not yet indexed would look unused.
        let writing = self.0.writing.lock().unwrap_or_else(PoisonError::into_inner);
        self.0.attempt(|engine| {
            closed = engine.file_span(LogQueue::Append).1;
            engine.purge_manager().must_rewrite_append_queue(None, Some(1));
            Ok(())
        })?;
        drop(writing);
        self.0.attempt(|engine| {
            engine.purge_manager().must_rewrite_append_queue(Some(closed), None);
            engine.purge_manager().must_rewrite_rewrite_queue();
            Ok(())
        })
    }
}

impl<F: FileSystem> Clone for Purger<F> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

impl<F: FileSystem> std::fmt::Debug for Purger<F> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Purger").finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use raft::eraftpb::Entry;

    use crate::log::{EngineLog, Log as _, Write};

    fn append(log: &mut EngineLog, index: u64) {
        let data = format!("entry {index};").into_bytes().into();
        let entries = vec![Entry { index, term: 1, data, ..Entry::default() }];
        log.append(Write { entries, ..Write::default() }, false).unwrap();
    }

    #[test]
    fn compacted_entries_leave_the_disk_and_those_appended_meanwhile_stay() {
        let folder = tempfile::tempdir().unwrap();
        let is_on_disk = |index: u64| {
            std::fs::read_dir(folder.path()).unwrap().any(|file| {
                let bytes = std::fs::read(file.unwrap().path()).unwrap();
                String::from_utf8_lossy(&bytes).contains(&format!("entry {index};"))
            })
        };
        let (mut log, _) = EngineLog::open(folder.path()).unwrap();
        (1..=10).for_each(|index| append(&mut log, index));
        // The second round finds the entries in the files that the first one has written.
        for through in [3, 7] {
            log.compact(through).unwrap();
            assert!(is_on_disk(through));
            let purger = log.purger();
            let purging = std::thread::spawn(move || purger.purge_all().unwrap());
            while !purging.is_finished() {
                let next = log.last_index() + 1;
                append(&mut log, next);
            }
            purging.join().unwrap();
            assert_eq!([through, through + 1].map(is_on_disk), [false, true]);
        }
        let last = log.last_index();
        drop(log);
        let (log, _) = EngineLog::open(folder.path()).unwrap();
        assert_eq!((log.first_index(), log.last_index()), (8, last));
    }
}
