//! The records of calls in SQLite, and the [`Sink`] that writes all rows from the log.
//!
//! [`schema`] owns the tables of calls, which are stable and documented in `docs/reference/records.md`. This file finds
//! calls, also by a [`condition`]. [`interaction`] gives a call to reports. [`presence`] and [`adherence`] compute figures, and [`export`]
//! makes a table of calls. [`messages`] are voicemail, [`recordings`] says what became of recordings, and [`revisions`] and [`prompts`]
//! hold what was configured. The node itself needs these tables for [`retention`] and the [`audit`], so they lie below it.
//! Old calls may have moved to the [`archive`], where the same functions find them.

use rusqlite::types::Value;
use rusqlite::{Connection, OptionalExtension as _, params_from_iter};
use schemars::JsonSchema;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use tandem_center::record::Ended;
use tandem_center::{CallId, Cdr};
use tandem_store::sql::{Conditions, sql_time};

pub use self::schema::{Row, Sink};
use crate::archive::lists::Merged;
use crate::call_rows::IS_CARRIED;
use crate::condition::Condition;
use crate::query::{CdrQuery, CdrRow};
use crate::search_plan::SearchPlan;

pub mod adherence;
pub mod archive;
pub mod arrivals;
pub mod audit;
mod call_rows;
pub mod compression;
pub mod condition;
pub mod customer_links;
pub mod dial_failures;
pub mod export;
pub mod file_list;
pub mod file_migration;
pub mod grain;
pub mod headings;
pub mod interaction;
pub mod messages;
pub mod people;
pub mod presence;
pub mod prompts;
pub mod query;
mod ratings;
pub mod recordings;
pub mod retention;
pub mod revisions;
pub mod schema;
mod scope;
mod search_plan;

/// Rows that one query returns at most; the next page begins after the last of them.
pub const PAGE_ROWS_MAX: usize = 1_000;

const HAS_RECORDING: &str = "EXISTS (SELECT 1 FROM recording AS its WHERE its.recording = cdr.recording AND its.deleted_ms IS NULL)";

/// The record of a call and what it went through, if it ended. Blocks on the disk.
///
/// # Errors
/// The file cannot be read.
pub fn ended(
    connection: &Connection,
    call: CallId,
) -> rusqlite::Result<Option<(Cdr, Option<Ended>)>> {
    let mut statement = connection.prepare(
        "SELECT cdr.whole, timelines.whole FROM cdr LEFT JOIN timelines USING (call)
             WHERE cdr.call = ?1",
    )?;
    let read = |row: &rusqlite::Row<'_>| {
        let timeline: Option<Vec<u8>> = row.get(1)?;
        let timeline = timeline.map(|whole| unpack(&whole)).transpose()?;
        Ok((unpack(&row.get::<_, Vec<u8>>(0)?)?, timeline))
    };
    match statement.query_row([call.to_string()], read).optional()? {
        None if archive::last_arrival(connection)?.is_some() => {
            archive::reading::body(connection, &call.to_string())?.map(|of| of.ended()).transpose()
        }
        found => Ok(found),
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
    search(connection, query, HAS_RECORDING)
}

fn search(connection: &Connection, query: &CdrQuery, more: &str) -> rusqlite::Result<Vec<CdrRow>> {
    let _snapshot =
        connection.is_autocommit().then(|| connection.unchecked_transaction()).transpose()?;
    let (conditions, values) = conditions(query, Condition::to_sql);
    let (failure, join) = (dial_failures::COLUMNS, dial_failures::JOIN);
    let text = |from: &str, end: &str| {
        format!(
            "SELECT whole, (SELECT json_group_object(question, score) FROM score WHERE score.call = cdr.call),
             (SELECT json_group_array(json_array(its.log_index, its.agent, its.queue, its.disposition, its.note, {IS_CARRIED}))
              FROM disposition AS its WHERE its.call = cdr.call),
             {failure} FROM cdr {from} {join}
             LEFT JOIN disposition AS said ON said.log_index =
               (SELECT max(log_index) FROM disposition WHERE disposition.call = cdr.call)
             WHERE {conditions} AND {more} {end}"
        )
    };
    let own = values.len() + 1;
    // One after the other, until there are enough. Then those that no index has, from the latest on.
    let mut one = connection.prepare_cached(&text("", &format!("AND cdr.call = ?{own}")))?;
    let by_arrival = search_plan::by_arrival(connection, query, more == HAS_RECORDING)?;
    let (index, part) = (by_arrival.index, &by_arrival.part);
    let rest =
        format!("AND {part} AND arrived_ms < ?{own} ORDER BY arrived_ms DESC, cdr.call DESC");
    let mut rest = connection.prepare_cached(&text(&format!("INDEXED BY {index}"), &rest))?;
    let mut tagged = connection.prepare_cached(&by_arrival.tagged())?;
    let (calls, before): (Box<dyn Iterator<Item = _>>, i64) =
        match search_plan::choose(connection, query, &by_arrival)? {
            SearchPlan::All => (Box::new(std::iter::empty()), i64::MAX),
            SearchPlan::Calls(calls) => (Box::new(calls.into_iter().map(Ok)), 0),
            SearchPlan::Tagged(values, before) => {
                (Box::new(tagged.query_map(values, |row| row.get::<_, String>(0))?), before)
            }
        };
    let values_of = |own: Value| values.iter().cloned().chain([own]);
    let rest = rest.query_map(params_from_iter(values_of(before.into())), read_row)?;
    let found = calls.filter_map(|call| {
        let values = call.map(|call| params_from_iter(values_of(call.into())));
        values.and_then(|values| one.query_row(values, read_row).optional()).transpose()
    });
    Merged::new(connection, (query.clone(), more), found.chain(rest))?.collect()
}

/// Whether any call has ended. Blocks on the disk.
///
/// # Errors
/// The file cannot be read.
pub fn has_calls(connection: &Connection) -> rusqlite::Result<bool> {
    let has_own = connection.prepare_cached("SELECT 1 FROM cdr")?.exists([])?;
    Ok(has_own || archive::last_arrival(connection)?.is_some())
}

/// The record of a call, if it has ended. Blocks on the disk.
///
/// # Errors
/// The file cannot be read.
pub fn cdr(connection: &Connection, call: &str) -> rusqlite::Result<Option<CdrRow>> {
    let Ok(call) = CallId::parse(call) else { return Ok(None) };
    Ok(cdrs(connection, &CdrQuery { call: Some(call), limit: 1, ..CdrQuery::default() })?.pop())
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
         WHERE entered_ms >= ?1 AND entered_ms < ?2 AND from_number NOT GLOB 'erased-*'
         ORDER BY entered_ms DESC, call LIMIT ?3",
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

fn conditions(
    query: &CdrQuery,
    to_sql: fn(&Condition, &mut Vec<Value>) -> String,
) -> (String, Vec<Value>) {
    let mut all = Conditions { texts: vec!["1".into()], values: Vec::new() };
    all.add("arrived_ms >= ?", query.from.map(|at| at.0 as i64));
    all.add("arrived_ms < ?", query.to.map(|at| at.0 as i64));
    if let Some(number) = &query.number {
        let text = search_plan::has_number(number, query.number_is_prefix, &mut all.values);
        all.texts.push(text);
    }
    all.add("cdr.agent = ?", query.agent.as_ref().map(ToString::to_string));
    all.add("cdr.queue = ?", query.queue.as_ref().map(ToString::to_string));
    all.add("outcome = ?", query.result.map(|result| result.name().to_owned()));
    all.add("cdr.call = ?", query.call.map(|call| call.to_string()));
    if let Some(condition) = &query.condition {
        let text = to_sql(condition, &mut all.values);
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
    let scores = serde_json::from_str(&row.get::<_, String>(1)?).unwrap_or_default();
    let note = |(index, agent, queue, disposition, note, is_carried): (_, _, _, _, _, u8)| {
        archive::Note { index, agent, queue, disposition, note, at: 0, is_carried: is_carried > 0 }
    };
    let notes: Vec<_> = tandem_store::of_json(row, 2)?;
    let mut notes = Vec::from_iter(notes.into_iter().map(note));
    notes.sort_unstable_by_key(|note| note.index);
    Ok(CdrRow::new(cdr, &notes, scores, dial_failures::read(row, 3)?))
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
