//! Call-detail records and dispositions in SQLite: what people and tools query.
//!
//! [`schema`] owns the tables, which are stable and documented in `docs/reference/records.md`; here are the
//! reader and its search by [`condition`], [`reports`] has the figures, [`staffing`] what follows from them, [`export`] the files,
//! [`numbers`] those of numbers, [`messages`] what callers left, [`recordings`] what became of recordings, [`revisions`] and [`prompts`] what was configured. Rows
//! come from the log through [`tandem_cluster::records`], which writes each exactly once. What people maintain is one of
//! the [`subjects`], which stand on the [`platform`].

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use rusqlite::types::Value;
use rusqlite::{
    Connection, ErrorCode, InterruptHandle, OpenFlags, OptionalExtension as _, params_from_iter,
};
use schemars::JsonSchema;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use tandem_center::record::Ended;
use tandem_center::{CallId, Cdr};
use tandem_protocol::error::Unavailable;
use tokio::sync::oneshot;
use tandem_store::sql::{Conditions, sql_time};

pub use self::schema::{CallRecords, Row};
use crate::query::{CdrQuery, CdrRow};
use crate::ways::Way;

pub mod adherence;
pub mod audit;
pub mod condition;
mod dial_failures;
pub mod export;
pub mod grain;
pub mod headings;
pub mod messages;
pub mod numbers;
pub mod prompts;
pub mod query;
pub mod recordings;
pub mod reports;
pub mod retention;
pub mod revisions;
pub mod schema;
pub mod staffing;
pub mod subjects;
mod ways;

/// Rows that one query returns at most; the next page begins after the last of them.
pub const PAGE_ROWS_MAX: usize = 1_000;

/// How long a query may take. Past it, it is stopped and answered with an error.
pub const QUERY_TIME_MAX: Duration = Duration::from_secs(10);

/// How long a query waits for a writer. Writers hold the file for milliseconds.
const BUSY_WAIT: Duration = Duration::from_secs(2);

/// Connections that a reader keeps between queries.
const IDLE_MAX: usize = 8;

/// Reads the records of one node, with a connection of its own for each query.
#[derive(Debug, Clone)]
pub struct Reader {
    file: PathBuf,
    /// Those that earlier queries have left: a new one reads the whole schema, which takes longer than most queries.
    idle: Arc<Mutex<Vec<Connection>>>,
    /// See [`Self::damage`].
    damage: Arc<Mutex<Option<String>>>,
}

impl Reader {
    /// For the file that the replica writes.
    pub fn new(file: &Path) -> Self {
        Self { file: file.into(), idle: Arc::default(), damage: Arc::default() }
    }

    /// For the node with this data directory.
    #[must_use]
    pub fn of_node(data: &Path) -> Self {
        Self::new(&data.join("replica").join("records.sqlite"))
    }

    /// The file.
    #[must_use]
    pub fn file(&self) -> &Path {
        &self.file
    }

    /// A connection that changes nothing.
    ///
    /// # Errors
    /// The file cannot be opened.
    pub fn connect(&self) -> rusqlite::Result<Connection> {
        let flags = OpenFlags::SQLITE_OPEN_READ_ONLY | OpenFlags::SQLITE_OPEN_NO_MUTEX;
        let connection = Connection::open_with_flags(&self.file, flags)?;
        connection.busy_timeout(BUSY_WAIT)?;
        connection.set_prepared_statement_cache_capacity(64);
        Ok(connection)
    }

    /// Asks the records on a thread that may block, for at most [`QUERY_TIME_MAX`].
    ///
    /// # Errors
    /// The records cannot be read, or not in time.
    pub async fn ask<T: Send + 'static>(
        &self,
        question: impl FnOnce(&Connection) -> rusqlite::Result<T> + Send + 'static,
    ) -> Result<T, Unavailable> {
        self.ask_within(QUERY_TIME_MAX, question).await
    }

    /// The same, for at most `limit`.
    ///
    /// # Errors
    /// The records cannot be read, or not in time.
    pub async fn ask_within<T: Send + 'static>(
        &self,
        limit: Duration,
        question: impl FnOnce(&Connection) -> rusqlite::Result<T> + Send + 'static,
    ) -> Result<T, Unavailable> {
        let reader = self.clone();
        let (sender, begins) = oneshot::channel::<InterruptHandle>();
        // A task of its own: who asked may have gone, and the query must end all the same.
        let watch = tokio::spawn(async move {
            // Whoever cannot open the file has nothing to be stopped.
            let Ok(stop) = begins.await else { return };
            tokio::time::sleep(limit).await;
            stop.interrupt();
        });
        let work = tokio::task::spawn_blocking(move || {
            let idle = || reader.idle.lock().unwrap_or_else(PoisonError::into_inner);
            let left = idle().pop();
            let connection = left.map_or_else(|| reader.connect(), Ok)?;
            drop(sender.send(connection.get_interrupt_handle()));
            let answer = question(&connection);
            watch.abort();
            if answer.is_ok() && connection.is_autocommit() && idle().len() < IDLE_MAX {
                idle().push(connection);
            }
            answer
        });
        let answer = work.await.map_err(|_| Unavailable::Stopping)?;
        answer.map_err(|error| {
            if error.sqlite_error_code() == Some(ErrorCode::OperationInterrupted) {
                tracing::warn!("a query of the records took too long");
                return Unavailable::Slow;
            }
            tracing::error!(%error, "the records cannot be read");
            self.note_failure(error);
            Unavailable::Store
        })
    }

    /// The record of a call and what it went through, if it ended. Blocks on the disk.
    ///
    /// # Errors
    /// The file cannot be read.
    pub fn ended(&self, call: CallId) -> rusqlite::Result<Option<(Cdr, Option<Ended>)>> {
        let connection = self.connect()?;
        let mut statement = connection.prepare(
            "SELECT cdr.whole, timelines.whole FROM cdr LEFT JOIN timelines USING (call)
             WHERE cdr.call = ?1",
        )?;
        let read = |row: &rusqlite::Row<'_>| {
            let timeline: Option<Vec<u8>> = row.get(1)?;
            let timeline = timeline.map(|whole| unpack(&whole)).transpose()?;
            Ok((unpack(&row.get::<_, Vec<u8>>(0)?)?, timeline))
        };
        statement.query_row([call.to_string()], read).optional()
    }
}

/// The records that are asked for, newest first. Blocks on the disk.
///
/// # Errors
/// The file cannot be read.
pub fn cdrs(connection: &Connection, query: &CdrQuery) -> rusqlite::Result<Vec<CdrRow>> {
    search(connection, query, "1")
}

/// The same, of calls whose recording is there. Blocks on the disk.
///
/// # Errors
/// The file cannot be read.
pub fn recorded(connection: &Connection, query: &CdrQuery) -> rusqlite::Result<Vec<CdrRow>> {
    let is_there = "EXISTS (SELECT 1 FROM recording AS its WHERE its.recording = cdr.recording
                    AND its.deleted_ms IS NULL)";
    search(connection, query, is_there)
}

fn search(connection: &Connection, query: &CdrQuery, more: &str) -> rusqlite::Result<Vec<CdrRow>> {
    each(connection, query, more, |rows| rows.collect())?
}

/// Hands on the records that are asked for, newest first, as the disk gives them. Blocks on it.
///
/// # Errors
/// The file cannot be read.
pub fn each_cdr<T>(
    connection: &Connection,
    query: &CdrQuery,
    take: impl FnOnce(export::Rows<'_>) -> T,
) -> rusqlite::Result<T> {
    each(connection, query, "1", take)
}

fn each<T>(
    connection: &Connection,
    query: &CdrQuery,
    more: &str,
    take: impl FnOnce(export::Rows<'_>) -> T,
) -> rusqlite::Result<T> {
    let (conditions, values) = conditions(query);
    let limit = query.limit.min(export::ROWS_MAX + 1);
    let (failure, join) = (dial_failures::COLUMNS, dial_failures::JOIN);
    let text = |from: &str, end: &str| {
        format!(
            "SELECT whole, said.disposition, said.note,
             (SELECT json_group_object(question, score) FROM score WHERE score.call = cdr.call),
             {failure} FROM cdr {from} {join}
             LEFT JOIN disposition AS said ON said.log_index =
               (SELECT max(log_index) FROM disposition WHERE disposition.call = cdr.call)
             WHERE {conditions} AND {more} {end}"
        )
    };
    let own = values.len() + 1;
    // One after the other, until there are enough. Then those that no index has, from the latest on.
    let mut one = connection.prepare_cached(&text("", &format!("AND cdr.call = ?{own}")))?;
    let rest = format!("AND arrived_ms < ?{own} ORDER BY arrived_ms DESC, cdr.call DESC");
    let mut rest = connection.prepare_cached(&text("INDEXED BY cdr_by_arrival", &rest))?;
    let mut tagged = connection.prepare_cached(ways::TAGGED)?;
    let (calls, before): (Box<dyn Iterator<Item = _>>, i64) = match ways::way(connection, query)? {
        Way::All => (Box::new(std::iter::empty()), i64::MAX),
        Way::Calls(calls) => (Box::new(calls.into_iter().map(Ok)), 0),
        Way::Tagged(values, before) => {
            (Box::new(tagged.query_map(values, |row| row.get::<_, String>(0))?), before)
        }
    };
    let values_of = |own: Value| values.iter().cloned().chain([own]);
    let rest = rest.query_map(params_from_iter(values_of(before.into())), read_row)?;
    let found = calls.filter_map(|call| {
        let values = call.map(|call| params_from_iter(values_of(call.into())));
        values.and_then(|values| one.query_row(values, read_row).optional()).transpose()
    });
    Ok(take(&mut found.chain(rest).take(limit)))
}

/// Whether any call has ended. Blocks on the disk.
///
/// # Errors
/// The file cannot be read.
pub fn has_calls(connection: &Connection) -> rusqlite::Result<bool> {
    connection.query_row("SELECT EXISTS (SELECT 1 FROM cdr)", [], |row| row.get(0))
}

/// The latest calls from or to a number, given in all its writings, the newest first. Blocks on the
/// disk.
///
/// # Errors
/// The file cannot be read.
pub fn calls_with(
    connection: &Connection,
    writings: &[String],
    limit: usize,
) -> rusqlite::Result<Vec<CdrRow>> {
    let mut latest: BTreeSet<(i64, String)> = BTreeSet::new();
    // One look at an index for each writing: a number with many calls costs no more than others.
    for side in ["from_number", "to_number"] {
        let mut statement = connection.prepare(&format!(
            "SELECT arrived_ms, call FROM cdr WHERE {side} = ?1 ORDER BY arrived_ms DESC LIMIT ?2"
        ))?;
        for writing in writings {
            let rows = statement
                .query_map((writing, limit as i64), |row| Ok((row.get(0)?, row.get(1)?)))?;
            for row in rows {
                latest.insert(row?);
            }
        }
    }
    let calls = latest.into_iter().rev().take(limit).map(|(_, call)| CallId::parse(&call).ok());
    let query = |call| CdrQuery { call, limit: 1, ..CdrQuery::default() };
    let rows = calls.flatten().map(|call| cdrs(connection, &query(Some(call))));
    rows.collect::<rusqlite::Result<Vec<_>>>().map(|rows| rows.into_iter().flatten().collect())
}

/// A caller who left a queue unserved, to be called back.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Callback {
    /// The call.
    pub call: String,
    /// The caller's number.
    pub number: String,
    /// The name that came with it.
    pub name: Option<String>,
    /// The queue.
    pub queue: String,
    /// When they entered it, in Unix milliseconds.
    pub entered: u64,
    /// How long they waited, in milliseconds.
    pub waited_ms: u64,
    /// `abandoned`, or `congested`: the queue was full or the wait too long.
    pub why: String,
}

/// The callers who entered a queue between two times and were served by nobody since, the newest
/// first, at most [`PAGE_ROWS_MAX`]. Blocks on the disk.
///
/// # Errors
/// The file cannot be read.
pub fn callbacks(
    connection: &Connection,
    (from, to): (u64, u64),
) -> rusqlite::Result<Vec<Callback>> {
    let mut statement = connection.prepare(
        "SELECT call, from_number, from_name, queue, entered_ms, waited_ms, why FROM callback
         WHERE entered_ms >= ?1 AND entered_ms < ?2 ORDER BY entered_ms DESC, call LIMIT ?3",
    )?;
    let of = [sql_time(from), sql_time(to), PAGE_ROWS_MAX as i64];
    let rows = statement.query_map(of, |row| {
        Ok(Callback {
            call: row.get(0)?,
            number: row.get(1)?,
            name: row.get(2)?,
            queue: row.get(3)?,
            entered: row.get::<_, i64>(4)? as u64,
            waited_ms: row.get::<_, i64>(5)? as u64,
            why: row.get(6)?,
        })
    })?;
    rows.collect()
}

fn conditions(query: &CdrQuery) -> (String, Vec<Value>) {
    let mut all = Conditions { texts: vec!["1".into()], values: Vec::new() };
    all.add("arrived_ms >= ?", query.from.map(|at| at.0 as i64));
    all.add("arrived_ms < ?", query.to.map(|at| at.0 as i64));
    if let Some(number) = &query.number {
        let text = ways::has_number(number, query.number_is_prefix, &mut all.values);
        all.texts.push(text);
    }
    all.add("cdr.agent = ?", query.agent.as_ref().map(ToString::to_string));
    all.add("cdr.queue = ?", query.queue.as_ref().map(ToString::to_string));
    all.add("outcome = ?", query.result.map(|result| result.name().to_owned()));
    all.add("cdr.call = ?", query.call.map(|call| call.to_string()));
    if let Some(condition) = &query.condition {
        let text = condition.to_sql(&mut all.values);
        all.texts.push(text);
    }
    if let Some((arrived, call)) = query.after {
        all.add("arrived_ms <= ?", Some(arrived.0 as i64));
        let arrived = all.values.len();
        all.values.push(call.to_string().into());
        let call = all.values.len();
        all.texts.push(format!("(arrived_ms < ?{arrived} OR cdr.call < ?{call})"));
    }
    (all.texts.join(" AND "), all.values)
}

fn read_row(row: &rusqlite::Row<'_>) -> rusqlite::Result<CdrRow> {
    let cdr = unpack(&row.get::<_, Vec<u8>>(0)?)?;
    let disposition: Option<String> = row.get(1)?;
    let note: Option<String> = row.get(2)?;
    let disposition = disposition.map(|said| (said.into(), note.map(Into::into)));
    let scores = serde_json::from_str(&row.get::<_, String>(3)?).unwrap_or_default();
    Ok(CdrRow { cdr, disposition, scores, failure: dial_failures::read(row, 4)? })
}

/// Reads what is under `whole`.
///
/// # Errors
/// It is damaged, or of another build.
pub fn unpack<T: DeserializeOwned>(whole: &[u8]) -> rusqlite::Result<T> {
    postcard::from_bytes(whole).map_err(|error| {
        let kind = rusqlite::types::Type::Blob;
        rusqlite::Error::FromSqlConversionFailure(0, kind, Box::new(error))
    })
}

#[cfg(test)]
mod older;
#[cfg(test)]
mod sums;
#[cfg(test)]
pub(crate) mod tests;
