//! Reads backups back: whether each can be restored.
//!
//! Every byte is compared with its hash, the log of each is applied to its state, and the state is
//! looked at as a node does when it starts.

use std::collections::BTreeSet;

use anyhow::Context as _;

use super::folder::Folder;
use super::points::Way;
use super::{Backup, Kept, said};

/// What was read.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Checked {
    /// Backups.
    pub backups: usize,
    /// Bytes, each piece once.
    pub bytes: u64,
}

/// Checks all backups of a folder.
///
/// # Errors
/// The first that cannot be restored, and why.
pub fn check(folder: &Folder) -> anyhow::Result<Checked> {
    let (mut checked, mut seen) = (Checked::default(), BTreeSet::new());
    for backup in &folder.backups()? {
        let of = || format!("the backup of node {}, {}", backup.node, said(backup.made_ms));
        checked.bytes += check_one(folder, backup, &mut seen).with_context(of)?;
        checked.backups += 1;
    }
    Ok(checked)
}

fn check_one(folder: &Folder, backup: &Backup, seen: &mut BTreeSet<String>) -> anyhow::Result<u64> {
    let mut bytes = 0;
    let mut read = |kept: &Kept| {
        for piece in &kept.pieces {
            if seen.insert(piece.clone()) {
                let one = Kept { bytes: 0, pieces: vec![piece.clone()] };
                folder.give(&one, |piece| {
                    bytes += piece.len() as u64;
                    Ok(())
                })?;
            }
        }
        anyhow::Ok(())
    };
    read(&backup.sqlite).context("the records")?;
    for file in &backup.files {
        read(&file.kept).with_context(|| file.name.clone())?;
    }
    for (_, list) in &backup.recordings {
        read(list)?;
        for file in folder.list(list)? {
            read(&file.kept).with_context(|| format!("the recording {}", file.name))?;
        }
    }
    let way = Way { base: backup, logs: vec![backup] };
    let (center, _) = way.follow(folder, u64::MAX, |_, _| Ok(()))?;
    center.check_invariants().context("the state contradicts itself")?;
    backup.log.iter().chain([&backup.state]).try_for_each(read)?;
    Ok(bytes)
}
