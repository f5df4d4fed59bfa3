//! When calls entered queues, for the forecast. Times are Unix milliseconds.

use rusqlite::Connection;
use tandem_store::all;

/// The entries of a period: each queue, the beginning of a quarter of an hour, and their number.
///
/// # Errors
/// The rows cannot be read.
pub fn by_quarter(
    db: &Connection,
    period: (i64, i64),
) -> rusqlite::Result<Vec<(String, i64, i64)>> {
    let text = "SELECT +queue, began_ms - began_ms % 900000, count(*) FROM segment
                WHERE kind = 'queue' AND began_ms >= ?1 AND began_ms < ?2 GROUP BY 1, 2";
    all(db, text, period, |row| row.try_into())
}

/// The time of a queue's oldest record.
///
/// # Errors
/// The rows cannot be read.
pub fn first(db: &Connection, queue: &str) -> rusqlite::Result<Option<i64>> {
    let mut first = db.prepare_cached("SELECT min(began_ms) FROM segment WHERE queue = ?1")?;
    first.query_row([queue], |row| row.get(0))
}
