//! What features and the erasure job exchange, and the erasure of the shared access log.
//!
//! Each step has two halves. The job leader finds the next rows on a reader, which may be slow and may match texts. A short
//! command then erases these rows on every node.

use std::collections::BTreeMap;

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use tandem_center::Command;
use tandem_center::erasure::ERASED;

use crate::files::Files;
use crate::{DataSubject, Mentions, Rules as _, Transaction, all};

/// Simple rows that one command erases.
pub const ROWS_MAX: usize = 200;

/// Rows of an access log that one step reads.
const SCANNED_ROWS_MAX: usize = 50_000;

/// How long erased files stay listed for nodes that are offline. After that, the regular cleanup deletes them.
const PURGE_KEPT_MS: i64 = 7 * 86_400_000;

/// Items that a report names for each reason. The others are counted.
const NAMED_MAX: usize = 100;

/// The next part of a feature's erasure.
#[derive(Clone, Debug, Default)]
pub struct Erasable {
    /// The rows, for [`crate::Data::erase`].
    pub batch: Batch,
    /// Commands for the centre, which are committed first. They may be repeated.
    pub commands: Vec<Command>,
    /// Where to look next; `None` if this is the last part.
    pub next: Option<i64>,
}

/// Rows to erase, in a form that only their feature reads.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Batch(serde_json::Value);

impl Batch {
    /// Packs them.
    pub fn of(rows: &impl Serialize) -> Self {
        Self(serde_json::to_value(rows).expect("keys have a JSON form"))
    }

    /// Unpacks them.
    pub fn read<T: DeserializeOwned>(&self) -> rusqlite::Result<T> {
        T::deserialize(&self.0)
            .map_err(|error| rusqlite::Error::ToSqlConversionFailure(error.into()))
    }
}

/// The result of an erasure.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ErasureReport {
    /// How many records of each kind were erased.
    pub erased: BTreeMap<String, usize>,
    /// What was kept, by reason.
    pub kept: BTreeMap<String, KeptData>,
}

/// Something that an erasure has kept.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct KeptData {
    /// What it is, why it was kept, and what can be done about it.
    pub why: String,
    /// The first 100 items concerned, if they can be named.
    pub items: Vec<String>,
    /// The number of further items.
    pub more: usize,
}

/// A reason to keep something: its stable name, and its explanation.
pub type Reason = (&'static str, &'static str);

impl ErasureReport {
    /// Counts erased records.
    pub fn count(&mut self, kind: &str, count: usize) {
        if count > 0 {
            *self.erased.entry(kind.to_owned()).or_default() += count;
        }
    }

    /// Notes that something was kept. `item` must not be personal data: the report outlives the erasure.
    pub fn keep(&mut self, (name, why): Reason, item: Option<String>) {
        let kept = self.kept.entry(name.to_owned()).or_default();
        why.clone_into(&mut kept.why);
        match item.filter(|item| !kept.items.contains(item)) {
            Some(item) if kept.items.len() < NAMED_MAX => kept.items.push(item),
            Some(_) => kept.more += 1,
            None => {}
        }
    }
}

/// The rows of an access log that mention a person.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Scan {
    /// Their log indexes, at most [`ROWS_MAX`].
    pub found: Vec<i64>,
    /// The last log index that was read.
    pub through: i64,
    /// Whether the end of the table was reached.
    pub is_complete: bool,
}

impl Scan {
    /// Reads a table after a log index. `columns` is SQL for a text and for whether that is a search.
    pub fn of(
        db: &Connection,
        subject: &DataSubject,
        (table, columns): (&str, &str),
        after: i64,
    ) -> rusqlite::Result<Self> {
        let text =
            format!("SELECT log_index, {columns} FROM {table} WHERE log_index > ?1 ORDER BY 1");
        let (mut statement, mentions) = (db.prepare(&text)?, Mentions::of(subject));
        let (mut rows, mut read) = (statement.query([after])?, 0);
        let mut scan = Self { found: Vec::new(), through: after, is_complete: false };
        while let Some(row) = rows.next()? {
            if read == SCANNED_ROWS_MAX || scan.found.len() == ROWS_MAX {
                return Ok(scan);
            }
            (scan.through, read) = (row.get(0)?, read + 1);
            let text = row.get_ref(1)?.as_str_or_null()?.unwrap_or_default();
            if !text.is_empty() && text != ERASED && mentions.are_in(text, row.get(2)?) {
                scan.found.push(scan.through);
            }
        }
        Ok(Self { is_complete: true, ..scan })
    }

    /// Where the scan continues, if it does.
    #[must_use]
    pub fn next(&self) -> Option<i64> {
        (!self.is_complete).then_some(self.through)
    }
}

/// A text of the table `entry`, the access log of all features.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum EntryText {
    /// What a command was about, such as a search.
    About,
    /// Why a command was refused, which may quote what was typed.
    Error,
}

impl EntryText {
    /// Finds the next rows that mention a person.
    pub fn erasable(
        self,
        db: &Connection,
        subject: &DataSubject,
        after: i64,
    ) -> rusqlite::Result<Erasable> {
        let columns = match self {
            Self::About => "about, verb = 'searched'",
            Self::Error => "iif(refused, came_to ->> 'message', NULL), 0",
        };
        let scan = Scan::of(db, subject, ("entry", columns), after)?;
        Ok(Erasable { batch: Batch::of(&scan.found), commands: Vec::new(), next: scan.next() })
    }

    /// Erases the text of these rows. Who did what and when stays.
    pub fn erase(
        self,
        tx: &Transaction<'_>,
        batch: &Batch,
        report: &mut ErasureReport,
    ) -> rusqlite::Result<()> {
        let change = match self {
            Self::About => "about = ?2",
            Self::Error => "came_to = json_object('code', came_to ->> 'code', 'message', ?2)",
        };
        let (rows, text): (Vec<i64>, _) =
            (batch.read()?, format!("UPDATE entry SET {change} WHERE log_index = ?1"));
        report.count("access-log-texts", rows.len());
        rows.into_iter().try_for_each(|index| tx.run(&text, (index, ERASED)))
    }
}

/// What a node has to remove from its disk.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Purge {
    /// The log index of the latest erasure; 0 if there was none.
    pub through: i64,
    /// The hashes of the erased files, each with the time of its erasure.
    pub files: Vec<(String, i64)>,
}

impl Purge {
    /// For a node that has purged the erasures through this log index.
    pub fn after(db: &Connection, done: i64) -> rusqlite::Result<Self> {
        let text = "SELECT coalesce(max(log_index), 0) FROM purge WHERE file = ''";
        let through = db.prepare_cached(text)?.query_row([], |row| row.get(0))?;
        let text =
            "SELECT file, at_ms FROM purge WHERE log_index > ?1 AND log_index <= ?2 AND file <> ''";
        Ok(Self { through, files: all(db, text, [done, through], |row| row.try_into())? })
    }
}

impl Transaction<'_> {
    /// An erasure is complete in the rows. Each node now removes its traces from the disk.
    pub fn request_purge(&self) -> rusqlite::Result<()> {
        crate::answers::erase(self)?;
        self.run("DELETE FROM purge WHERE at_ms < ?1", [self.at - PURGE_KEPT_MS])?;
        self.run("INSERT OR IGNORE INTO purge VALUES (?1, '', ?2)", (self.index, self.at))
    }

    /// Deletes the deliveries and attachments of an item whose content is erased, and updates the search index.
    pub fn erase_item(&self, about: i64, report: &mut ErasureReport) -> rusqlite::Result<()> {
        let used = "SELECT file, hash FROM file_use CROSS JOIN file ON number = file WHERE subject = ?1 AND about = ?2";
        let files: Vec<(i64, String)> =
            all(self.db, used, (self.subject, about), |row| row.try_into())?;
        report.count("attachments", files.len());
        self.release_files(about)?;
        files.iter().try_for_each(|(file, hash)| self.purge_file(*file, hash))?;
        self.delete_deliveries(about)?;
        self.reindex(about)
    }

    /// Deletes one file of an item that stays.
    pub fn erase_file(&self, about: i64, hash: &str) -> rusqlite::Result<()> {
        let text = "DELETE FROM file_use WHERE subject = ?1 AND about = ?2
                    AND file = (SELECT number FROM file WHERE hash = ?3) RETURNING file";
        let files: Vec<i64> = all(self.db, text, (self.subject, about, hash), |row| row.get(0))?;
        files.into_iter().try_for_each(|file| self.purge_file(file, hash))
    }

    /// A released file usually stays for a day, but not an erased one. One that another item uses stays in any case.
    fn purge_file(&self, file: i64, hash: &str) -> rusqlite::Result<()> {
        let of_files = self.of_feature(Files::NAME);
        of_files.set_deadlines(file, &[])?;
        of_files.delete_if_unused(file)?;
        self.run("INSERT OR IGNORE INTO purge VALUES (?1, ?2, ?3)", (self.index, hash, self.at))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_scan_stops_when_a_command_is_full_and_continues_there() {
        let db = Connection::open_in_memory().unwrap();
        db.execute_batch(
            "CREATE TABLE log AS WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 500)
             SELECT i AS log_index, iif(i % 2, 'Alice Smith', 'Bob Smith') AS text FROM n",
        )
        .unwrap();
        let alice = DataSubject { name: "Alice Smith".into(), ..DataSubject::default() };
        let first = Scan::of(&db, &alice, ("log", "text, 0"), 0).unwrap();
        assert_eq!((first.found.len(), first.next()), (ROWS_MAX, Some(399)));
        let second = Scan::of(&db, &alice, ("log", "text, 0"), 399).unwrap();
        assert_eq!((second.next(), second.found), (None, (401..500).step_by(2).collect()));
    }

    #[test]
    fn a_report_names_the_first_items_and_counts_the_others() {
        let mut report = ErasureReport::default();
        [0].into_iter()
            .chain(0..103)
            .for_each(|item| report.keep(("held", ""), Some(item.to_string())));
        assert_eq!((report.kept["held"].items.len(), report.kept["held"].more), (NAMED_MAX, 3));
    }
}
