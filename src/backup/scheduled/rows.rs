//! What each node was asked to do, how that went, and which backups it found. Since format version 6.
//!
//! The list only mirrors the folders as of the last run. A restore does not need it.

use std::collections::{BTreeMap, BTreeSet};

use rusqlite::{Connection, OptionalExtension as _};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::entry::Care;
use tandem_store::{Failure, Rules, Transaction, all, json, of_json};

use super::disk::{History, Sample};
use super::job::{BackupFailure, BackupTask, Report};

/// The rules.
#[derive(Debug)]
pub(super) struct BackupRules;

#[derive(Debug, Serialize, Deserialize)]
pub(super) enum Command {
    /// An administrator asks these nodes. One that is down does it when it is back.
    Request { nodes: Vec<u64>, task: BackupTask },
    /// A node begins, unless it decided on rows that lack its latest run.
    Start { node: u64, task: BackupTask, runs: u64 },
    /// It has ended.
    Finish { node: u64, report: Report },
    /// It has measured its disk.
    Measure { node: u64, sample: Sample },
}

/// The row of a node.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Status {
    pub(super) requested: BTreeSet<BackupTask>,
    /// It stays set if the node dies, so that the task is repeated.
    pub(super) running: Option<BackupTask>,
    pub(super) runs: u64,
    /// When its last attempt at a backup ended, and for which place.
    pub(super) attempted: Option<(u64, Option<String>)>,
    pub(super) failures: BTreeMap<BackupTask, BackupFailure>,
    pub(super) on_data_disk: bool,
    pub(super) place_free_bytes: Option<u64>,
    pub(super) disk: History,
}

/// One backup.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub(super) struct ListedBackup {
    /// The node that took it.
    pub(super) node: u64,
    /// When, in Unix milliseconds.
    pub(super) made: u64,
    /// When it was last read back, in Unix milliseconds.
    pub(super) checked: Option<u64>,
    /// Whether that showed that it cannot be restored.
    pub(super) damaged: bool,
    /// Its size, much of which it shares with other backups. Unknown for those of `tandem backup`.
    pub(super) bytes: Option<u64>,
    /// How many of its recordings and files are in no backup of the same place.
    pub(super) missing_files: usize,
}

impl ListedBackup {
    pub(super) fn verified(&self) -> Option<u64> {
        self.checked.filter(|_| !self.damaged)
    }
}

impl Rules for BackupRules {
    const NAME: &str = "backups";
    const SCHEMA: &str = include_str!("schema.sql");

    type Command = Command;
    /// Whether it took effect.
    type Output = bool;

    fn care(command: &Command) -> Care {
        if matches!(command, Command::Request { .. }) { Care::Once } else { Care::Repeatable }
    }

    fn describe(command: &Command) -> (String, String) {
        let action = match command {
            Command::Request { task: BackupTask::BackUp, .. } => "back-up",
            Command::Request { task: BackupTask::Verify, .. } => "verify-backups",
            Command::Start { .. } | Command::Finish { .. } | Command::Measure { .. } => "update",
        };
        (action.to_owned(), String::new())
    }

    fn apply(tx: &Transaction<'_>, command: Command) -> Result<bool, Failure> {
        match command {
            Command::Request { nodes, task } => {
                for node in nodes {
                    update(tx, node, |status| status.requested.extend([task]))?;
                }
            }
            Command::Start { node, task, runs } => {
                if status(tx.db, node)?.runs != runs {
                    return Ok(false);
                }
                update(tx, node, |status| {
                    status.requested.remove(&task);
                    status.running = Some(task);
                })?;
            }
            Command::Finish { node, report } => {
                replace_list(tx, node, &report)?;
                update(tx, node, |status| status.finish(tx.at as u64, report))?;
            }
            Command::Measure { node, sample } => {
                update(tx, node, |status| status.disk.add(sample))?;
            }
        }
        Ok(true)
    }
}

impl Status {
    /// A new backup also settles a failed verification, but not the other way round.
    fn finish(&mut self, at: u64, report: Report) {
        let Some(task) = self.running.take() else { return };
        self.runs += 1;
        (self.on_data_disk, self.place_free_bytes) = (report.on_data_disk, report.free_bytes);
        if task == BackupTask::BackUp {
            self.attempted = Some((at, report.place));
            self.failures.clear();
        }
        self.failures.remove(&task);
        self.failures.extend(report.failure.map(|failure| (task, failure)));
    }
}

fn update(
    tx: &Transaction<'_>,
    node: u64,
    change: impl FnOnce(&mut Status),
) -> rusqlite::Result<()> {
    let mut status = status(tx.db, node)?;
    change(&mut status);
    tx.run("INSERT OR REPLACE INTO backup_node VALUES (?1, ?2)", (node as i64, json(&status)))
}

/// Nodes may have a folder each, so a report speaks only for the nodes whose backups are in its folder.
fn replace_list(tx: &Transaction<'_>, reporter: u64, report: &Report) -> rusqlite::Result<()> {
    let Some(found) = &report.backups else { return Ok(()) };
    let known = backups(tx.db, None)?;
    // Another node may have added one since the folder was read.
    let mut newest = BTreeMap::from([(reporter, i64::MAX)]);
    for backup in found {
        let made = newest.entry(backup.node).or_default();
        *made = (*made).max(backup.made as i64);
    }
    for (node, made) in newest {
        tx.run("DELETE FROM backup_listed WHERE node = ?1 AND made_ms <= ?2", (node as i64, made))?;
    }
    for mut backup in found.iter().cloned() {
        if let Some(old) =
            known.iter().find(|old| (old.node, old.made) == (backup.node, backup.made))
        {
            backup.bytes = backup.bytes.or(old.bytes);
            if backup.checked.is_none() {
                (backup.checked, backup.damaged) = (old.checked, old.damaged);
            }
        }
        let row = (backup.node as i64, backup.made as i64, &report.place, json(&backup));
        tx.run("INSERT OR REPLACE INTO backup_listed VALUES (?1, ?2, ?3, ?4)", row)?;
    }
    Ok(())
}

pub(super) fn status(db: &Connection, node: u64) -> rusqlite::Result<Status> {
    let mut query = db.prepare_cached("SELECT status FROM backup_node WHERE node = ?1")?;
    let found = query.query_row([node as i64], |row| of_json(row, 0)).optional()?;
    Ok(found.unwrap_or_default())
}

/// The backups of one place or of all, the newest first.
pub(super) fn backups(db: &Connection, place: Option<&str>) -> rusqlite::Result<Vec<ListedBackup>> {
    let text = "SELECT backup FROM backup_listed WHERE ?1 IS NULL OR place = ?1 ORDER BY made_ms DESC, node";
    all(db, text, [place], |row| of_json(row, 0))
}
