//! The figures of numbers over an interval: those that callers dialled, those that called, or those that were called.
//!
//! Sums have no telephone numbers, because those must be erasable. So this reads single contacts with their calls' records.

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_records::PAGE_ROWS_MAX;
use tandem_store::all;
use tandem_store::interaction::Source;

use crate::asker::Asker;
use crate::definition::{ReportDefinition, Sql};
use crate::figures::Column;
use crate::measure::{Columns, Measure, Sum};

/// Which numbers a report is about.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum NumbersOf {
    /// Those that callers dialled.
    #[default]
    Dialled,
    /// Those that called.
    Callers,
    /// Those that agents and tools called.
    Called,
}

impl NumbersOf {
    /// By the name of a report's filter.
    pub(crate) fn named(name: &str) -> Option<Self> {
        serde_json::from_value(name.into()).ok()
    }

    pub(crate) fn column_and_direction(self) -> (&'static str, &'static str) {
        match self {
            Self::Dialled => ("to_number", "inbound"),
            Self::Callers => ("from_number", "inbound"),
            Self::Called => ("to_number", "outbound"),
        }
    }
}

/// The figures of the calls with a number.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub(crate) struct NumberReport {
    /// The number; empty if it was hidden.
    pub(crate) number: String,
    /// Its calls: the sum of the next four.
    pub(crate) calls: u64,
    /// Two people talked.
    pub(crate) answered: u64,
    /// The caller hung up while waiting for a person.
    pub(crate) abandoned: u64,
    /// A flow served the caller completely, or the caller left a message.
    pub(crate) served: u64,
    /// The caller did not reach anybody: busy, no answer, closed, refused, full, too long a wait,
    /// a fault, or a hang-up in a flow.
    pub(crate) unserved: u64,
    /// Wait in queues ÷ calls, in seconds.
    pub(crate) wait_seconds: f64,
    /// Conversation ÷ answered, in seconds. None without such calls.
    pub(crate) talk_seconds: Option<f64>,
    /// When the latest call came, in Unix milliseconds.
    pub(crate) latest: u64,
    /// Of the unserved, those who hung up in a flow, perhaps with their answer.
    #[serde(default)]
    pub(crate) left_in_flow: u64,
    /// Waits in queues that an agent answered.
    #[serde(default)]
    pub(crate) answered_waits: u64,
    /// Their average in seconds: the measure `wait`.
    pub(crate) asa_seconds: Option<f64>,
    /// Calls in which an agent talked, once for each queue.
    #[serde(default)]
    pub(crate) agent_talks: u64,
    /// Their average talk time in seconds: the measure `talk`.
    pub(crate) agent_talk_seconds: Option<f64>,
}

/// The numbers with the most calls, at most [`PAGE_ROWS_MAX`].
pub(crate) fn of(
    db: &Connection,
    asker: &Asker,
    numbers: NumbersOf,
    (from, to): (i64, i64),
) -> rusqlite::Result<Vec<NumberReport>> {
    let (column, direction) = numbers.column_and_direction();
    let sql = Sql::of(db, &ReportDefinition::default(), asker)?;
    let columns = Columns::of(&[Measure::Wait, Measure::Talk]);
    let sums = || columns.sums.iter().enumerate();
    let text = format!(
        "SELECT {column}, sum(counts), sum(counts AND came_to = 'answered'), sum(counts AND came_to = 'abandoned'),
                sum(counts AND came_to IN ('ivr-completed', 'left-message')), sum(counts AND came_to = 'left-in-flow'),
                sum(counts * wait_ms), sum(counts * talk_ms), max(arrived_ms) {}
         FROM ({}) CROSS JOIN cdr ON call = id WHERE +direction = '{direction}'
         GROUP BY 1 HAVING sum(counts) > 0 ORDER BY 2 DESC, 1 LIMIT {PAGE_ROWS_MAX}",
        String::from_iter(sums().map(|(at, _)| format!(", sum(sum_{at})"))),
        sql.interactions(Source::Call, &columns.sums),
    );
    all(db, &text, sql.with(from, to), |row| {
        let count = |at: usize| row.get::<_, i64>(at).map(i64::cast_unsigned);
        let (calls, answered, abandoned, served) = (count(1)?, count(2)?, count(3)?, count(4)?);
        let values = sums().map(|(at, _)| row.get(9 + at)).collect::<Result<Vec<i64>, _>>()?;
        let (sum, talk_ms) = (|sum| columns.sum(&values, sum), count(7)? as f64);
        Ok(NumberReport {
            number: row.get(0)?,
            calls,
            answered,
            abandoned,
            served,
            unserved: calls - answered - abandoned - served,
            wait_seconds: count(6)? as f64 / 1_000.0 / calls as f64,
            talk_seconds: (answered > 0).then(|| talk_ms / 1_000.0 / answered as f64),
            latest: count(8)?,
            left_in_flow: count(5)?,
            answered_waits: sum(Sum::Of(Column::Waits)).cast_unsigned(),
            asa_seconds: Measure::Wait.value(1.0, sum),
            agent_talks: sum(Sum::Calls).cast_unsigned(),
            agent_talk_seconds: Measure::Talk.value(1.0, sum),
        })
    })
}
