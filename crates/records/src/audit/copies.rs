//! Compares the rows in several data directories, of running or stopped nodes.
//!
//! Nodes rarely stop at the same log index. Records that are behind are copied to the temporary folder and
//! brought up to date there, from the log of the directory that is furthest ahead. No directory is changed.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, ensure};
use rusqlite::Connection;
use tandem_center::{Center, Command, Index, Millis};
use tandem_cluster::records::comparison::{Comparison, Difference, Participant};
use tandem_cluster::records::digest::{digests, table_names};
use tandem_cluster::records::{Pages, Records, Rows, Source};
use tandem_cluster::replay::Replay;
use tandem_store::Catalog;

use super::offline::{Places, scratch};
use super::report::{Finding, Report};
use super::wire::{Wire, doubles_between};
use crate::scope::scope;
use crate::{Row, Sink};

/// Adds to `report` whether the directories have the same rows, and INVITEs that started calls at two of them. If the
/// rows cannot be compared, that is a finding, too.
pub fn compare(folders: &[PathBuf], catalog: &Catalog, report: &mut Report) {
    // The audit of each directory reports a journal that cannot be read.
    let wires = folders.iter().filter_map(|data| Wire::read(&Places::of(data).journal).ok());
    report.add(doubles_between(&Vec::from_iter(wires)));
    if let Err(error) = try_compare(folders, catalog, report) {
        report.add([Finding::records(None, format!("the rows cannot be compared: {error:#}"))]);
    }
}

fn try_compare(folders: &[PathBuf], catalog: &Catalog, report: &mut Report) -> anyhow::Result<()> {
    let hold = |data: &PathBuf| {
        let file = Places::of(data).records;
        Source::new(&file).hold().with_context(|| file.display().to_string())
    };
    let mut held = folders.iter().map(hold).collect::<anyhow::Result<Vec<_>>>()?;
    let indexes = || held.iter().map(Pages::applied).zip(folders);
    let ((first, _), (last, ahead)) =
        indexes().min().zip(indexes().max()).context("no directory")?;
    let rows = if first < last { rows_between(ahead, first, last)? } else { Vec::new() };
    let (temporary, mut copies) = (tempfile::tempdir()?, BTreeMap::new());
    for (number, pages) in (0..).zip(&mut held) {
        if rows.last().is_some_and(|(index, _)| *index > pages.applied()) {
            let copy = temporary.path().join(format!("{number}.sqlite"));
            std::io::copy(pages, &mut File::create(&copy)?)?;
            Records::open(&copy, Box::new(Sink::new(catalog.clone())))?.write(&rows, last)?;
            copies.insert(number, Connection::open(&copy)?);
        }
    }
    let nodes = (0_u64..).zip(&held);
    let nodes = nodes.map(|(at, pages)| (at, copies.get(&at).unwrap_or(pages.connection())));
    let (differences, incomparable) = differences(&nodes.collect())?;
    let name = |group: &Vec<u64>| {
        let names = group.iter().map(|number| folders[*number as usize].display().to_string());
        names.collect::<Vec<_>>().join(", ")
    };
    if differences.is_empty() {
        let count = folders.len();
        report.covers.push(format!("the rows of {count} directories are equal at command {last}"));
    }
    report.add(differences.values().map(|Difference { table, groups, .. }| {
        let groups = groups.iter().map(name).collect::<Vec<_>>().join(" and ");
        let finding = Finding::records(None, format!("table {table} differs between {groups}"));
        Finding { index: Some(last), ..finding }
    }));
    report.add_incomparable(&incomparable);
    Ok(())
}

/// One difference for each table that has any, and the tables that are not defined alike.
fn differences(
    nodes: &BTreeMap<u64, &Connection>,
) -> rusqlite::Result<(BTreeMap<String, Difference>, BTreeSet<String>)> {
    let (mut comparison, mut participants) = (Comparison::default(), BTreeMap::new());
    for (node, records) in nodes {
        let tables = table_names(records)?;
        participants.insert(*node, Participant { tables, ..Participant::default() });
    }
    comparison.begin(&participants);
    let (voters, mut found) = (nodes.keys().copied().collect(), BTreeMap::new());
    while comparison.is_fast() {
        let mut answers = BTreeMap::new();
        for (node, records) in nodes {
            answers.insert(*node, digests(records, scope, &comparison.question(*node), None)?);
        }
        for difference in comparison.judge(&voters, &answers) {
            found.entry(difference.table.clone()).or_insert(difference);
        }
    }
    Ok((found, comparison.incomparable().clone()))
}

/// The rows of the entries after `first` and up to `last`, from the log in `data`.
fn rows_between(data: &Path, first: Index, last: Index) -> anyhow::Result<Vec<Rows>> {
    let log = Replay::open(&Places::of(data).replica, &scratch())?;
    let (snapshot, is_beginning) = log.snapshot();
    ensure!(
        (snapshot <= first || is_beginning) && log.last() >= last,
        "the directories are at commands {first} to {last}, and the log in {} does not have all of \
         those; let the nodes catch up first",
        data.display()
    );
    let mut center = Center::load(log.state()).context("the snapshot")?;
    let (mut rows, mut unreadable) = (Vec::new(), None);
    log.entries(last, |entry| {
        let Ok(command) = Command::decode(&entry.data) else {
            return unreadable = unreadable.or(Some(entry.index));
        };
        center.begin(entry.data.first().copied().unwrap_or_default());
        let outcome =
            center.apply_alike(entry.index, Millis(entry.at), command).unwrap_or_default();
        let written = Row::all(&center, &outcome);
        if entry.index > first && !written.is_empty() {
            rows.push((entry.index, written));
        }
    })?;
    unreadable.map_or(Ok(rows), |index| Err(anyhow::anyhow!("command {index} cannot be read")))
}
