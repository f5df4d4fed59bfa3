//! To which moments a folder of backups leads back.
//!
//! A backup leads to any moment from where its records are to the end of its log; and on through the
//! logs of later ones, also of other nodes, as long as no entry is missing in between.

use anyhow::{Context as _, bail};
use tandem_center::{Center, Command, Index, Millis};
use tandem_records::Row;

use super::folder::Folder;
use super::take::read_entry;
use super::{Backup, Point, said};

/// A backup, and those whose logs go on from it, in their order.
#[derive(Clone, Debug)]
pub struct Way<'a> {
    /// Where it begins.
    pub base: &'a Backup,
    /// Whose logs are applied.
    pub logs: Vec<&'a Backup>,
}

impl<'a> Way<'a> {
    /// As far as the logs go.
    #[must_use]
    pub fn of(base: &'a Backup, backups: &'a [Backup]) -> Self {
        let (mut logs, mut reached) = (vec![base], base.last);
        loop {
            let goes_on = |next: &&Backup| {
                next.snapshot.index <= reached.index && next.last.index > reached.index
            };
            let Some(next) = backups.iter().filter(goes_on).max_by_key(|next| next.last) else {
                return Self { base, logs };
            };
            logs.push(next);
            reached = next.last;
        }
    }

    /// The last moment.
    #[must_use]
    pub fn end(&self) -> Point {
        self.logs.last().map_or(self.base.last, |last| last.last)
    }

    /// The way to a moment, or to the end of the newest backup.
    ///
    /// # Errors
    /// None leads there.
    pub fn to(at: Option<u64>, backups: &'a [Backup]) -> anyhow::Result<Self> {
        Self::avoiding(at, backups, &[])
    }

    /// The same, but it does not begin at one of the `damaged` backups. Their logs are still used.
    ///
    /// # Errors
    /// None leads there.
    pub fn avoiding(
        at: Option<u64>,
        backups: &'a [Backup],
        damaged: &[&Backup],
    ) -> anyhow::Result<Self> {
        let usable = backups.iter().filter(|backup| !damaged.contains(backup));
        let none = if damaged.is_empty() { "no backup" } else { "no undamaged backup" };
        let Some(at) = at else {
            let newest = usable.max_by_key(|backup| backup.last);
            let base = newest.with_context(|| {
                format!(
                    "the folder has {}",
                    if backups.is_empty() { "no backup yet" } else { none }
                )
            })?;
            return Ok(Self::of(base, backups));
        };
        let before = usable.filter(|backup| backup.records.at <= at);
        // A later backup of a node that was behind may not reach as far as an earlier one of another node.
        let ways = before.map(|base| Self::of(base, backups));
        let Some(mut way) = ways.max_by_key(|way| (way.end().at.min(at), way.base.records)) else {
            bail!("{none} is as old as {}", said(at));
        };
        if way.end().at < at {
            bail!(
                "{} cannot be reached: the log behind the backup before it ends at {}",
                said(at),
                said(way.end().at)
            );
        }
        // Later logs are not needed, and one of them may be damaged.
        way.logs.truncate(1 + way.logs.iter().take_while(|log| log.last.at < at).count());
        Ok(way)
    }

    /// The state at the last entry that is not later than `until`, and where that is. `records` gets
    /// the rows of entries that the backup's records do not have.
    ///
    /// # Errors
    /// Something is damaged, or the logs are not of one centre.
    pub fn follow(
        &self,
        folder: &Folder,
        until: u64,
        mut records: impl FnMut(Index, Vec<Vec<u8>>) -> anyhow::Result<()>,
    ) -> anyhow::Result<(Center, Point)> {
        let state = folder.bytes(&self.base.state)?;
        let mut center = Center::load(&state).context("the state in the backup")?;
        let mut reached = self.base.snapshot;
        for part in self.logs.iter().flat_map(|backup| &backup.log) {
            let bytes = folder.bytes(part)?;
            let mut rest: &[u8] = &bytes;
            while !rest.is_empty() {
                let (point, command) = read_entry(&mut rest).context("a part of the log is cut")?;
                // The next log overlaps with the one before.
                if point.index == reached.index && point.at != reached.at {
                    bail!("the backups are of two centres: both have an entry {}", point.index);
                }
                if point.index <= reached.index {
                    continue;
                }
                if point.at > until {
                    return Ok((center, reached));
                }
                let rows = apply(&mut center, point, command)?;
                if point.index > self.base.records.index && !rows.is_empty() {
                    records(point.index, rows)?;
                }
                reached = point;
            }
        }
        Ok((center, reached))
    }
}

/// Applies an entry as every node did; the rows that it wrote.
fn apply(center: &mut Center, at: Point, command: &[u8]) -> anyhow::Result<Vec<Vec<u8>>> {
    let decoded = Command::decode(command).with_context(|| format!("entry {}", at.index))?;
    center.begin(command.first().copied().unwrap_or_default());
    let outcome = center.apply_alike(at.index, Millis(at.at), decoded);
    Ok(Row::all(center, &outcome.unwrap_or_default()))
}
