//! Makes a data folder of a backup, for a node that begins alone.
//!
//! What belongs to the old place ends with it: its calls get their records, and its nodes, addresses
//! and registrations are forgotten ([`Center::begin_elsewhere`]). The folder gets its name when it is
//! whole.
//!
//! [`Center::begin_elsewhere`]: tandem_center::Center::begin_elsewhere

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{ErrorKind, Write as _};
use std::path::{Path, PathBuf};

use anyhow::{Context as _, bail};
use tandem_bucket::BucketError;
use tandem_center::entry::Entered;
use tandem_center::{Center, Index, Millis, Record};
use tandem_cluster::records::{Records, Rows};
use tandem_cluster::snapshot::SnapshotFiles;
use tandem_cluster::store::Store;
use tandem_cluster::{ConfState, EngineLog, HardState, Log as _, Snapshot, SnapshotData, Write};
use tandem_node::trial;
use tandem_records::Sink;
use tandem_settings::clock::unix_ms;
use tandem_store::Reader;
use tandem_store::audit::{AuditEvent, AuditLog, Origin};
use tandem_store::integrity::CheckError;
use tandem_store::restore::Repeated;
use toml_edit::{DocumentMut, Item};

use super::files::{self, Count};
use super::folder::Folder;
use super::later::Later;
use super::points::Way;
use super::take::CONFIGURATION;
use super::{Backup, Blob, Point, said};
use crate::features::FEATURES;

/// Rows that are written to the records at once.
const ROWS_AT_ONCE: usize = 10_000;

/// The term of the first entry that is not made by an election.
const TERM: u64 = 1;

/// Backups of different nodes that are made within this time have the same configuration of the call
/// centre: hourly backups are recommended.
const SAME_ROUND_MS: u64 = 3_600_000;

/// What is to be restored.
#[derive(Clone, Copy, Debug)]
pub struct Request {
    /// The number of the node that will use the data.
    pub node: u8,
    /// The moment, in Unix milliseconds. Without it, the end of the newest backup.
    pub at: Option<u64>,
    /// Begin at an earlier backup if the records of one are damaged, instead of failing.
    pub skip_damaged: bool,
    /// Do not repeat the erasures, revocations and opt-outs that later backups have.
    pub undo_later_decisions: bool,
}

/// What was restored.
#[derive(Clone, Debug)]
pub struct Restored {
    /// The last entry of the old log in it.
    pub point: Point,
    /// The calls that were under way there and ended.
    pub calls: usize,
    /// The recordings and stored files that are there again.
    pub files: Count,
    /// Those that the records need, and that no backup of the folder has.
    pub missing: Count,
    /// What `[cluster] recovery` has to say, if the centre had several nodes: those that are left must
    /// not take this one for one of theirs.
    pub code: Option<String>,
    /// The files of the backups whose records are damaged and were not used.
    pub skipped: Vec<PathBuf>,
    /// Where the log of the newest backup ends.
    pub newest: Point,
    /// The later decisions that were repeated.
    pub decisions: Repeated,
    /// Up to where they were read; none if no later backup was.
    pub decided_until: Option<Point>,
}

/// Restores into a folder that does not exist or is empty.
///
/// # Errors
/// There is nothing in the folder then.
pub fn restore(folder: &Folder, data: &Path, request: Request) -> anyhow::Result<Restored> {
    let is_taken = fs::read_dir(data).is_ok_and(|mut entries| entries.next().is_some());
    if is_taken || data.is_file() {
        bail!("{} is not empty: name a new folder", data.display());
    }
    let backups = folder.backups()?;
    let part = part_of(data)?;
    // What an interrupted run has left.
    match fs::remove_dir_all(&part) {
        Err(error) if error.kind() != ErrorKind::NotFound => {
            return Err(error).with_context(|| part.display().to_string());
        }
        Ok(()) | Err(_) => (),
    }
    let restored = fs::create_dir_all(&part)
        .with_context(|| part.display().to_string())
        .and_then(|()| fill(folder, &part, request, &backups))
        .and_then(|restored| {
            drop(fs::remove_dir(data));
            fs::rename(&part, data).with_context(|| data.display().to_string())?;
            Ok(restored)
        });
    if restored.is_err() {
        // The disk may be full because of it.
        drop(fs::remove_dir_all(&part));
    }
    restored
}

fn part_of(data: &Path) -> anyhow::Result<PathBuf> {
    let name = data.file_name().with_context(|| format!("{} has no name", data.display()))?;
    Ok(data.with_file_name(format!("{}.part", name.to_string_lossy())))
}

/// Writes the records of the backup from which the restore begins, and checks them. Returns the way from
/// there, and the backups that were skipped.
pub(super) fn lay_records<'a>(
    folder: &Folder,
    to: &Path,
    (at, skip_damaged): (Option<u64>, bool),
    backups: &'a [Backup],
) -> anyhow::Result<(Way<'a>, Vec<&'a Backup>)> {
    let mut damaged = Vec::new();
    loop {
        let way = Way::avoiding(at, backups, &damaged)?;
        // Reading comes first, so that a full disk here is not taken for a damaged backup.
        let why = match folder.give(&way.base.sqlite, |_| Ok(())) {
            // Nor is an outage of the store.
            Err(error) if error.is::<BucketError>() => return Err(error),
            Err(error) => error,
            Ok(()) => {
                write(folder, &way.base.sqlite, to)?;
                match Reader::new(to).check() {
                    Ok(()) => return Ok((way, damaged)),
                    Err(error @ CheckError::Damaged(_)) => error.into(),
                    Err(error @ CheckError::Failed(_)) => return Err(error.into()),
                }
            }
        };
        if !skip_damaged {
            bail!(
                "records.sqlite in {}: {why:#}. Nothing was restored. With --skip-damaged the restore \
                 begins at the last good backup, and applies the logs of the later ones",
                folder.path_of(way.base).display()
            );
        }
        damaged.push(way.base);
    }
}

/// Applies the log up to a moment to the records that [`lay_records`] has written. Returns the state there.
pub(super) fn replay(
    folder: &Folder,
    way: &Way<'_>,
    records: &Path,
    until: u64,
) -> anyhow::Result<(Center, Point)> {
    let mut records = open_records(records)?;
    let mut waiting: Vec<Rows> = Vec::new();
    let (center, point) = way.follow(folder, until, |index, rows| {
        waiting.push((index, rows));
        if waiting.len() >= ROWS_AT_ONCE {
            records.write(&std::mem::take(&mut waiting), index)?;
        }
        Ok(())
    })?;
    records.write(&waiting, point.index)?;
    Ok((center, point))
}

fn open_records(path: &Path) -> anyhow::Result<Records> {
    Ok(Records::open(path, Box::new(Sink::new(FEATURES.catalog())))?)
}

fn fill(
    folder: &Folder,
    part: &Path,
    request: Request,
    backups: &[Backup],
) -> anyhow::Result<Restored> {
    let Request { node, at, skip_damaged, undo_later_decisions } = request;
    let store = Store::open(&part.join("replica"), node.into())?;
    let records = store.records();
    let (way, skipped) = lay_records(folder, &records, (at, skip_damaged), backups)?;
    let (mut center, point) = replay(folder, &way, &records, at.unwrap_or(u64::MAX))?;
    let calls = center.calls().filter(|call| !call.has_ended()).count();
    let reached = point.index.max(way.base.records.index);
    let had_others = center.nodes().len() > 1;
    let mut outcome = center.begin_elsewhere(reached + 1);
    outcome.records.extend((center.version() >= 5).then(|| audit_entry(point)));
    let rows = tandem_records::Row::all(&center, &outcome);
    open_records(&records)?.write(&[(center.index(), rows)], center.index())?;
    for file in &configured(folder, node, point, backups).unwrap_or(way.base).files {
        write(folder, &file.kept, &part.join(&file.name))?;
    }

    let (mut decisions, mut decided_until) = (Repeated::default(), None);
    if !undo_later_decisions {
        let (scratch, file) = (tempfile::tempdir_in(part)?, part.join(node_file()));
        let failed = "later erasures, revocations and opt-outs cannot be applied again, so nothing was restored. \
                      --undo-later-decisions restores without them";
        let later = Later::read(folder, backups, (point, scratch.path()), &mut decisions.warnings);
        if let Some(later) = later.context(failed)? {
            later
                .repeat((&mut center, reached), (&records, &file), &mut decisions)
                .context(failed)?;
            decided_until = Some(later.point);
        }
        scratch.close()?;
    }

    let mut records = open_records(&records)?;
    records.write(&[], center.index())?;
    records.sync()?;
    drop(records);
    begin_log(&store, &center, center.index(), node.into())?;
    let code = had_others.then(|| format!("{:016x}", rand::random::<u64>()));
    if let Some(code) = &code {
        store.recovered(code)?;
    }
    let needed = files::needed(&Reader::of_node(part).connect()?).context("the records")?;
    let (files, missing) = files::restore(folder, part, &needed, backups)?;
    trial::mark(part).context(trial::FILE)?;
    let skipped = skipped.into_iter().map(|backup| folder.path_of(backup)).collect();
    let newest = backups.iter().map(|backup| backup.last).max().unwrap_or_default();
    Ok(Restored { point, calls, files, missing, code, skipped, newest, decisions, decided_until })
}

/// The name of the node's file in a backup.
fn node_file() -> String {
    format!("{CONFIGURATION}/node.toml")
}

/// The text of the node's file that is nearest to a moment; empty if there is none that can be read.
pub(super) fn configuration_of(folder: &Folder, point: Point, backups: &[Backup]) -> String {
    let files = configured(folder, 0, point, backups).into_iter().flat_map(|backup| &backup.files);
    let mut texts = files.filter(|file| file.name == node_file()).map(|of| folder.bytes(&of.kept));
    texts.find_map(|text| String::from_utf8(text.ok()?).ok()).unwrap_or_default()
}

/// A restore also takes the audit log back, so this entry explains the gap before it.
fn audit_entry(point: Point) -> Record {
    let (action, about) = ("restore-backup".to_owned(), said(point.at));
    let event = AuditEvent { origin: Origin::default(), action, about, refusal: None };
    let entry = tandem_store::entry::<AuditLog>(None, &event);
    Record::Entry(Box::new(Entered { at: Millis(unix_ms().max(point.at)), role: None, entry }))
}

/// The backup whose configuration is restored: this node's own from about that time, or else the one
/// nearest in time. Never that of a witness, whose file says nothing about calls.
fn configured<'a>(
    folder: &Folder,
    node: u8,
    point: Point,
    backups: &'a [Backup],
) -> Option<&'a Backup> {
    let mut nearest: Vec<&Backup> = backups.iter().rev().collect();
    nearest.sort_by_key(|backup| {
        let apart = backup.last.at.abs_diff(point.at);
        (backup.node != u64::from(node) || apart > SAME_ROUND_MS, apart)
    });
    let name = node_file();
    nearest.into_iter().find(|backup| {
        let file = backup.files.iter().find(|file| file.name == name);
        // A file that cannot be read is reported when it is restored.
        file.is_some_and(|file| {
            !folder.bytes(&file.kept).is_ok_and(|text| is_witness(&text, backup.node))
        })
    })
}

fn is_witness(configuration: &[u8], node: u64) -> bool {
    let text: DocumentMut = String::from_utf8_lossy(configuration).parse().unwrap_or_default();
    let members = text.get("cluster").and_then(|cluster| cluster.get("member"));
    (0..).map_while(|at: usize| members?.get(at)).any(|member| {
        member.get("id").and_then(Item::as_integer) == i64::try_from(node).ok()
            && member.get("role").and_then(Item::as_str) == Some("witness")
    })
}

/// A log that goes on from this state, with one voter.
fn begin_log(store: &Store, center: &Center, index: Index, node: u64) -> anyhow::Result<()> {
    let addresses = BTreeMap::from([(node, Vec::new())]);
    let data = SnapshotData { at: center.at().0, addresses, state: Vec::new() };
    let mut snapshot = Snapshot { data: data.encode().into(), ..Snapshot::default() };
    let metadata = snapshot.mut_metadata();
    (metadata.index, metadata.term) = (index, TERM);
    metadata.set_conf_state(ConfState { voters: vec![node], ..ConfState::default() });
    SnapshotFiles::open(store.snapshots())?.write(&snapshot, &center.save())?;
    let (mut log, _) = EngineLog::open(&store.log())?;
    let hard_state = HardState { term: TERM, commit: index, ..HardState::default() };
    log.install(&snapshot, &Write { hard_state: Some(hard_state), ..Write::default() })?;
    Ok(())
}

pub(super) fn write(folder: &Folder, kept: &Blob, to: &Path) -> anyhow::Result<()> {
    let named = || format!("{} cannot be written", to.display());
    if let Some(parent) = to.parent() {
        fs::create_dir_all(parent).with_context(named)?;
    }
    let mut file = File::create(to).with_context(named)?;
    folder.give(kept, |piece| file.write_all(piece).with_context(named))?;
    file.sync_all().with_context(named)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_file_of_a_witness_is_known_as_one() {
        let text = include_bytes!("../../config/witness/witness.toml");
        assert_eq!([1, 2, 3].map(|node| is_witness(text, node)), [false, false, true]);
        assert!(!is_witness(b"", 3));
    }
}
