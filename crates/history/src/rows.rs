//! Reads the records in the order of the log, in batches as the database takes them.
//!
//! Owns the way from a row to JSON, of which the database makes its own types. Each batch is a short
//! question on a connection that only reads, so no write waits for the copy; but once, when a node copies for the first
//! time, for the indexes that the questions go by.

use std::path::{Path, PathBuf};
use std::time::Duration;

use jiff::Timestamp;
use rusqlite::types::ValueRef;
use rusqlite::{Connection, OpenFlags, OptionalExtension as _, params};
use serde_json::{Map, Value};

use crate::declaration::{Column, Kind, Removals, Table};

/// Rows of a batch at most.
pub const ROWS_MAX: usize = 1_000;

/// Bytes of a batch, about: rows with long texts come in smaller ones.
const BYTES_MAX: usize = 4 << 20;

/// How long a question waits for who moves the file. Writers hold it for milliseconds.
const BUSY_WAIT: Duration = Duration::from_secs(2);

/// Up to which row a table is copied: its place in the log, and among the rows of that.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mark {
    /// The place in the log.
    pub index: i64,
    /// Which of its rows.
    pub place: String,
}

impl Mark {
    /// Before every row.
    pub const START: Self = Self { index: -1, place: String::new() };
}

/// Rows that follow each other.
#[derive(Debug)]
pub struct Batch {
    /// A JSON array with an object for each row, by the names of the database.
    pub rows: String,
    /// The last of them.
    pub mark: Mark,
    /// Whether there may be more behind it.
    pub is_full: bool,
}

/// The records of a node.
#[derive(Clone, Debug)]
pub struct Records {
    file: PathBuf,
}

impl Records {
    /// In this file.
    #[must_use]
    pub fn new(file: &Path) -> Self {
        Self { file: file.into() }
    }

    /// Whether the rows are damaged or differ from those of other nodes, so that none may be copied.
    pub(crate) fn is_quarantined(&self) -> bool {
        tandem_cluster::records::quarantine::reason(&self.file).is_some()
    }

    /// Makes the indexes that the questions go by.
    pub(crate) async fn index(&self, indexes: String) -> rusqlite::Result<()> {
        self.on(OpenFlags::SQLITE_OPEN_READ_WRITE, move |records| records.execute_batch(&indexes))
            .await
    }

    /// Asks on a thread that may block.
    pub(crate) async fn ask<T: Send + 'static>(
        &self,
        question: impl FnOnce(&Connection) -> rusqlite::Result<T> + Send + 'static,
    ) -> rusqlite::Result<T> {
        self.on(OpenFlags::SQLITE_OPEN_READ_ONLY, question).await
    }

    async fn on<T: Send + 'static>(
        &self,
        mode: OpenFlags,
        question: impl FnOnce(&Connection) -> rusqlite::Result<T> + Send + 'static,
    ) -> rusqlite::Result<T> {
        let file = self.file.clone();
        let work = tokio::task::spawn_blocking(move || {
            let flags = mode | OpenFlags::SQLITE_OPEN_NO_MUTEX;
            let connection = Connection::open_with_flags(file, flags)?;
            connection.busy_timeout(BUSY_WAIT)?;
            question(&connection)
        });
        // Only when the process ends.
        work.await.unwrap_or(Err(rusqlite::Error::InvalidQuery))
    }
}

/// Up to which place in the log the records are written.
pub(crate) fn applied(records: &Connection) -> rusqlite::Result<i64> {
    records.query_row("SELECT applied FROM tandem_mark", [], |row| row.get(0))
}

/// The format version that the cluster has agreed on; 0 if it is older than that table.
pub(crate) fn version(records: &Connection) -> rusqlite::Result<u8> {
    if !records.table_exists(None, "agreed")? {
        return Ok(0);
    }
    records.query_row("SELECT max(version) FROM agreed", [], |row| row.get(0))
}

/// The rows of a table behind a mark; nothing if there are none.
pub(crate) fn behind(
    records: &Connection,
    table: &Table,
    mark: &Mark,
) -> rusqlite::Result<Option<Batch>> {
    let Table { from, index, place, columns, .. } = table;
    let values: Vec<&str> = columns.iter().map(|column| column.from).collect();
    let text = format!(
        "SELECT {index}, {place}, {} FROM {from}
         WHERE {index} >= ?1 AND ({index} > ?1 OR {place} > ?2) ORDER BY 1, 2 LIMIT {ROWS_MAX}",
        values.join(", ")
    );
    let mut statement = records.prepare(&text)?;
    let mut rows = statement.query(params![mark.index, mark.place])?;
    let (mut text, mut count, mut last) = (String::from("["), 0, None);
    while let Some(row) = rows.next()? {
        let mark = Mark { index: row.get(0)?, place: row.get(1)? };
        if count > 0 {
            text.push(',');
        }
        text.push_str(&object(row, columns, mark.index)?.to_string());
        last = Some(mark);
        count += 1;
        if text.len() >= BYTES_MAX {
            break;
        }
    }
    text.push(']');
    let is_full = count == ROWS_MAX || text.len() >= BYTES_MAX;
    Ok(last.map(|mark| Batch { rows: text, mark, is_full }))
}

fn object(row: &rusqlite::Row<'_>, columns: &[Column], index: i64) -> rusqlite::Result<Value> {
    let mut object = Map::new();
    object.insert("log_index".into(), index.into());
    for (number, column) in columns.iter().enumerate() {
        object.insert(column.name.into(), value(row.get_ref(number + 2)?, column.kind));
    }
    Ok(Value::Object(object))
}

fn value(value: ValueRef<'_>, kind: Kind) -> Value {
    match value {
        ValueRef::Null | ValueRef::Blob(_) => Value::Null,
        ValueRef::Integer(ms) if kind == Kind::Time => {
            Timestamp::from_millisecond(ms).map_or(Value::Null, |at| at.to_string().into())
        }
        ValueRef::Integer(number) => number.into(),
        ValueRef::Real(number) => number.into(),
        ValueRef::Text(bytes) => {
            let text = String::from_utf8_lossy(bytes);
            let json = (kind == Kind::Json).then(|| serde_json::from_str(&text).ok()).flatten();
            without_nul(json.unwrap_or_else(|| text.into()))
        }
    }
}

/// The one character that no text of the database may have.
fn without_nul(value: Value) -> Value {
    match value {
        Value::String(text) if text.contains('\0') => text.replace('\0', "").into(),
        Value::Array(items) => items.into_iter().map(without_nul).collect(),
        Value::Object(entries) => {
            let clean =
                |(name, value): (String, Value)| (name.replace('\0', ""), without_nul(value));
            entries.into_iter().map(clean).collect()
        }
        other @ (Value::Null | Value::Bool(_) | Value::Number(_) | Value::String(_)) => other,
    }
}

/// Whether a row that was copied is here, or may have expired: if not, this is another history than the database's.
pub(crate) fn has(records: &Connection, table: &Table, mark: &Mark) -> rusqlite::Result<bool> {
    let is_old = "SELECT log_index >= ?1 FROM expired";
    if records.table_exists(None, "expired")?
        && records.query_row(is_old, [mark.index], |row| row.get(0))?
    {
        return Ok(true);
    }
    let Table { from, index, place, .. } = table;
    let text = format!("SELECT 1 FROM {from} WHERE {index} = ?1 AND {place} = ?2 LIMIT 1");
    let found = records.query_row(&text, params![mark.index, mark.place], |_| Ok(()));
    found.optional().map(|found| found.is_some())
}

/// Of messages that wait there, those that were handled meanwhile, as a JSON array.
pub(crate) fn handled(records: &Connection, waiting: &[String]) -> rusqlite::Result<Vec<Value>> {
    let mut statement = records.prepare(
        "SELECT recording, handled_ms, handled_by FROM message
         WHERE recording = ?1 AND handled_ms IS NOT NULL",
    )?;
    let mut all = Vec::new();
    for recording in waiting {
        let found = statement.query_row([recording], |row| {
            let mut of = Map::new();
            of.insert("recording".into(), value(row.get_ref(0)?, Kind::Text));
            of.insert("handled_at".into(), value(row.get_ref(1)?, Kind::Time));
            of.insert("handled_by".into(), value(row.get_ref(2)?, Kind::Text));
            Ok(Value::Object(of))
        });
        all.extend(found.optional()?);
    }
    Ok(all)
}

/// The keys of rows that were removed after a log index, and the last index that was read. Those of one index stay together.
pub(crate) fn removed(
    records: &Connection,
    Removals { find, .. }: Removals,
    index: i64,
) -> rusqlite::Result<(Vec<String>, i64)> {
    let mut statement = records
        .prepare(&format!("SELECT log_index, key FROM ({find}) WHERE log_index > ?1 ORDER BY 1"))?;
    let (mut gone, mut last) = (Vec::new(), index);
    let mut rows = statement.query([index])?;
    while let Some(row) = rows.next()? {
        let index = row.get(0)?;
        if index != last && gone.len() >= ROWS_MAX {
            break;
        }
        last = index;
        gone.extend(row.get::<_, Option<String>>(1)?);
    }
    Ok((gone, last))
}
