//! What reports do while the cluster is still at version 5, whose triggers are in `version_5.sql`.

use std::collections::BTreeMap;

use rusqlite::Connection;
use rusqlite::types::Value;
use tandem_store::{Migration, Transaction, all};

use crate::figures::{Column, Counts};

const STEP_CONTACTS: i64 = 200;

/// Each source with its table and key.
const SOURCES: [(&str, &str, &str); 3] = [
    ("call", "cdr", "call"),
    ("conversation", "conversation", "number"),
    ("order", "work_order", "number"),
];

/// Starts the triggers. A new centre has nothing to add.
pub(crate) const START: Migration = Migration {
    version: 5,
    sql: "INSERT OR IGNORE INTO contact_counting VALUES (1, iif(
            EXISTS (SELECT 1 FROM cdr UNION ALL SELECT 1 FROM conversation UNION ALL SELECT 1 FROM work_order), 'call', NULL), -1)",
};

/// Adds the next contacts that are older than the triggers.
pub(crate) fn count(tx: &Transaction<'_>) -> rusqlite::Result<()> {
    tx.run(START.sql, [])?;
    let (source, after): (Option<String>, Value) =
        tx.db.query_row("SELECT source, after FROM contact_counting", [], |row| row.try_into())?;
    let mut sources = SOURCES.iter().skip_while(|(name, ..)| Some(*name) != source.as_deref());
    let Some((source, table, key)) = sources.next() else { return Ok(()) };
    let text =
        format!("SELECT {key} FROM {table} WHERE {key} > ?1 ORDER BY 1 LIMIT {STEP_CONTACTS}");
    let keys: Vec<Value> = all(tx.db, &text, [after], |row| row.get(0))?;
    keys.iter()
        .try_for_each(|key| tx.run("INSERT INTO contact_refresh VALUES (?1, ?2)", (source, key)))?;
    match keys.last() {
        Some(last) => tx.run("UPDATE contact_counting SET after = ?1", [last]),
        None => tx.run(
            "UPDATE contact_counting SET source = ?1, after = -1",
            [sources.next().map(|(name, ..)| name)],
        ),
    }
}

/// The sums of calls that version 5 keeps, by queue or else by agent, between two quarters of an hour.
pub(crate) fn sums(
    db: &Connection,
    by_queue: bool,
    quarters: [i64; 2],
) -> rusqlite::Result<BTreeMap<String, Counts>> {
    use Column::{
        Abandoned, FlowedOut, Helped, HoldMs, InTime, Known, LongestMs, Offered, Rated, Rating,
        Refused, Short, TalkMs, Talks, Timed, WaitMs, Waits, WrapUpMs,
    };
    let (text, columns): (_, &[Column]) = if by_queue {
        (
            "SELECT queue, sum(offered), sum(answered), sum(answered), sum(abandoned), sum(flowed_out), sum(refused), sum(in_time),
                sum(offered - short), sum(short), sum(wait_ms), sum(iif(since < ?1, handled_ms, 0)), max(longest_ms), sum(iif(since < ?1, scores, 0)),
                10 * sum(iif(since < ?1, score_total, 0)), sum(iif(since < ?1, known, 0)), sum(iif(since < ?1, helped, 0))
             FROM queue_sum WHERE quarter >= ?1 AND quarter < ?2 GROUP BY queue",
            &[Offered, Waits, Talks, Abandoned, FlowedOut, Refused, InTime, Timed, Short, WaitMs, TalkMs, LongestMs, Rated, Rating, Known, Helped],
        )
    } else {
        (
            "SELECT agent, sum(iif(since < ?1, talks, 0)), sum(talk_ms - hold_ms), sum(hold_ms), sum(wrap_up_ms), sum(scores), 10 * sum(score_total)
             FROM agent_sum WHERE quarter >= ?1 AND quarter < ?2 GROUP BY agent HAVING sum(stints) > 0",
            &[Talks, TalkMs, HoldMs, WrapUpMs, Rated, Rating],
        )
    };
    let rows = all(db, text, quarters, |row| {
        let mut counts = Counts::NONE;
        for (column, at) in columns.iter().zip(1..) {
            counts[*column] = row.get(at)?;
        }
        Ok((row.get(0)?, counts))
    });
    Ok(rows?.into_iter().collect())
}
