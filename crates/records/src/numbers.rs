//! The figures of numbers over an interval: those that callers dialled, those that called, or those that were called.
//!
//! Counts calls that are over by when they arrived; `docs/use/reports.md` says the formulas.

use rusqlite::{Connection, params_from_iter};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_protocol::words::CallDirection;

use super::condition::Condition;
use super::{CdrQuery, PAGE_ROWS_MAX, conditions};

/// Which numbers a report is about.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum NumbersOf {
    /// Those that callers dialled.
    #[default]
    Dialled,
    /// Those that called.
    Callers,
    /// Those that agents and tools called.
    Called,
}

/// The figures of the calls with a number.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct NumberReport {
    /// The number; empty if it was hidden.
    pub number: String,
    /// Its calls: the sum of the next four.
    pub calls: u64,
    /// Two people talked.
    pub answered: u64,
    /// The caller hung up before.
    pub abandoned: u64,
    /// A flow served the caller completely, or the caller left a message.
    pub served: u64,
    /// The caller did not reach anybody: busy, no answer, closed, refused, full, too long a wait,
    /// or a fault.
    pub unserved: u64,
    /// Wait in queues ÷ calls, in seconds.
    pub wait_seconds: f64,
    /// Conversation ÷ answered, in seconds. None without such calls.
    pub talk_seconds: Option<f64>,
    /// When the latest call came, in Unix milliseconds.
    pub latest: u64,
}

/// The numbers with the most calls, at most [`PAGE_ROWS_MAX`], of the records that are asked for. Blocks on the disk.
///
/// # Errors
/// The records cannot be read.
pub fn numbers(
    from: &Connection,
    mut query: CdrQuery,
    of: NumbersOf,
) -> rusqlite::Result<Vec<NumberReport>> {
    let (column, direction) = match of {
        NumbersOf::Dialled => ("to_number", CallDirection::Inbound),
        NumbersOf::Callers => ("from_number", CallDirection::Inbound),
        NumbersOf::Called => ("to_number", CallDirection::Outbound),
    };
    query.only(Condition::Direction(direction));
    let (conditions, values) = conditions(&query);
    let mut statement = from.prepare(&format!(
        "SELECT {column}, count(*),
             count(*) FILTER (WHERE outcome = 'answered'),
             count(*) FILTER (WHERE outcome = 'abandoned'),
             count(*) FILTER (WHERE outcome IN ('ivr-completed', 'left-message')),
             sum(wait_ms), sum(talk_ms), max(arrived_ms)
         FROM cdr WHERE {conditions} GROUP BY {column}
         ORDER BY 2 DESC, {column} LIMIT {PAGE_ROWS_MAX}"
    ))?;
    let rows = statement.query_map(params_from_iter(values), |row| {
        let count = |column: usize| row.get::<_, i64>(column).map(|count| count as u64);
        let (calls, answered, abandoned, served) = (count(1)?, count(2)?, count(3)?, count(4)?);
        let talk_ms = count(6)? as f64;
        Ok(NumberReport {
            number: row.get(0)?,
            calls,
            answered,
            abandoned,
            served,
            unserved: calls - answered - abandoned - served,
            wait_seconds: count(5)? as f64 / 1_000.0 / calls as f64,
            talk_seconds: (answered > 0).then(|| talk_ms / 1_000.0 / answered as f64),
            latest: count(7)?,
        })
    })?;
    rows.collect()
}
