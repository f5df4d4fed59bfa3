//! Reads backups back, to see whether each can be restored.
//!
//! Every byte is compared with its hash. The records get the integrity check, in a temporary copy. The
//! log of each backup is applied to its state, and the state is checked as a node checks it when it starts.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::time::Duration;

use anyhow::Context as _;
use tandem_bucket::BucketError;
use tandem_store::Reader;

use super::folder::Folder;
use super::points::Way;
use super::restore::write;
use super::{Backup, Blob};

/// What was read.
#[derive(Debug, Default)]
pub struct Checked {
    /// Backups, good or not.
    pub backups: usize,
    /// Bytes, each piece once.
    pub bytes: u64,
    /// The files of the backups that cannot be restored, each with the reason.
    pub bad: Vec<(PathBuf, anyhow::Error)>,
}

/// Checks all backups of a folder.
///
/// # Errors
/// The backups cannot be listed, or their object store fails.
pub fn check(folder: &Folder) -> anyhow::Result<Checked> {
    let mut verifier = Verifier::new(folder);
    let (backups, mut bad) = (folder.backups()?, Vec::new());
    let mut good_records = BTreeSet::new();
    for backup in &backups {
        let result = verifier.read_all(backup).and_then(|()| {
            if !good_records.contains(&backup.sqlite.pieces) {
                check_records(folder, backup)?;
                good_records.insert(&backup.sqlite.pieces);
            }
            check_state(folder, backup)
        });
        match result {
            // An outage of the store says nothing about the backup.
            Err(why) if why.is::<BucketError>() => return Err(why),
            Err(why) => bad.push((folder.path_of(backup), why)),
            Ok(()) => (),
        }
    }
    Ok(Checked { backups: backups.len(), bytes: verifier.bytes, bad })
}

/// Runs the integrity check on a temporary copy of the backup's records.
pub(super) fn check_records(folder: &Folder, backup: &Backup) -> anyhow::Result<()> {
    let temporary = tempfile::tempdir().context("no temporary folder for a copy of the records")?;
    let copy = temporary.path().join("records.sqlite");
    write(folder, &backup.sqlite, &copy)?;
    Reader::new(&copy).check().context("records.sqlite")
}

/// Applies the backup's log to its state.
pub(super) fn check_state(folder: &Folder, backup: &Backup) -> anyhow::Result<()> {
    let way = Way { base: backup, logs: vec![backup] };
    let (center, _) = way.follow(folder, u64::MAX, |_, _| Ok(()))?;
    center.check_invariants().context("the state contradicts itself")
}

/// Compares pieces with their hashes. Backups share most of them, so a good one is read once.
pub(super) struct Verifier<'a> {
    folder: &'a Folder,
    good: BTreeSet<String>,
    bytes: u64,
}

impl<'a> Verifier<'a> {
    pub(super) fn new(folder: &'a Folder) -> Self {
        Self { folder, good: BTreeSet::new(), bytes: 0 }
    }

    /// Skips the recordings and stored files of a backup that was verified before.
    pub(super) fn trust_files_of(&mut self, backup: &Backup) {
        for (_, list) in &backup.lists {
            let files = self.folder.list(list).unwrap_or_default();
            self.good.extend(files.into_iter().flat_map(|file| file.kept.pieces));
        }
    }

    /// Why a backup cannot be restored. Records that passed the integrity check are only compared with their hashes,
    /// because a temporary copy could fill the disk of a running node. Fails if the object store does.
    pub(super) fn fault_of(&mut self, backup: &Backup) -> anyhow::Result<Option<anyhow::Error>> {
        let result = self.read_all(backup).and_then(|()| {
            if !backup.records_checked {
                check_records(self.folder, backup)?;
            }
            check_state(self.folder, backup)
        });
        match result {
            Err(why) if why.is::<BucketError>() => Err(why),
            result => Ok(result.err()),
        }
    }

    fn read_all(&mut self, backup: &Backup) -> anyhow::Result<()> {
        self.read(&backup.sqlite).context("the records")?;
        for file in &backup.files {
            self.read(&file.kept).with_context(|| file.name.clone())?;
        }
        for (_, list) in &backup.lists {
            self.read(list)?;
            for file in self.folder.list(list)? {
                self.read(&file.kept).with_context(|| file.name.clone())?;
            }
        }
        backup.log.iter().chain([&backup.state]).try_for_each(|kept| self.read(kept))
    }

    fn read(&mut self, kept: &Blob) -> anyhow::Result<()> {
        for piece in &kept.pieces {
            if !self.good.contains(piece) {
                let one = Blob { bytes: 0, pieces: vec![piece.clone()] };
                let bytes = self.folder.bytes(&one)?.len() as u64;
                let pause = bytes.checked_div(self.folder.mb_per_second.into()).unwrap_or(0);
                std::thread::sleep(Duration::from_micros(pause));
                self.bytes += bytes;
                self.good.insert(piece.clone());
            }
        }
        Ok(())
    }
}
