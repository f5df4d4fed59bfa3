//! What a correction of the cluster's time means for the records.
//!
//! Rows keep the times that they were written with: which of them a wrong clock stamped cannot be known for sure.

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::clock::Jump;

/// Deliveries that were queued or tried under a clock that was ahead do not wait for that time to come.
pub fn follow(records: &Connection, Jump { from, to }: Jump) -> rusqlite::Result<()> {
    let shift = "UPDATE outbox SET next_ms = max(?2, next_ms + ?2 - ?1)
                 WHERE next_ms IS NOT NULL AND next_ms > ?2 AND (at_ms > ?2 OR tries > 0)";
    records.execute(shift, [from.0 as i64, to.0 as i64]).map(drop)
}

/// How many rows are dated in the future.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FutureRows {
    /// Calls.
    pub calls: u32,
    /// Work orders. Their due dates are late by as much.
    pub orders: u32,
}

/// Counts the rows that are dated after `now`, in Unix milliseconds.
///
/// # Errors
/// The file cannot be read.
pub fn future_rows(from: &Connection, now: i64) -> rusqlite::Result<FutureRows> {
    let count = "SELECT (SELECT count(*) FROM cdr WHERE arrived_ms > ?1),
                        (SELECT count(*) FROM work_order WHERE opened_ms > ?1)";
    from.query_row(count, [now], |row| Ok(FutureRows { calls: row.get(0)?, orders: row.get(1)? }))
}

/// The first open work order that is dated after `now`, in Unix milliseconds.
///
/// # Errors
/// The file cannot be read.
pub fn misdated_order(from: &Connection, now: i64) -> rusqlite::Result<Option<i64>> {
    let first = "SELECT min(number) FROM work_order INDEXED BY order_open
                 WHERE holder IS NOT NULL AND next_due_ms > ?1 AND opened_ms > ?1";
    from.query_row(first, [now], |row| row.get(0))
}
