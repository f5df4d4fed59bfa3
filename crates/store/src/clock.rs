//! Adjusts the records when the cluster's time is corrected.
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
