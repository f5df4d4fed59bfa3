//! The scores of reviews, for the appraisal.

use rusqlite::Connection;
use tandem_store::all;

/// A review that counts for an agent.
#[derive(Clone, Debug, PartialEq)]
pub struct ReviewScore {
    /// Whose work was reviewed.
    pub agent: String,
    /// The time for which it counts, in Unix milliseconds.
    pub at: i64,
    /// From 0 to 100.
    pub score: f64,
}

/// The scored reviews of a period, without calibrations.
///
/// # Errors
/// The rows cannot be read.
pub fn between(db: &Connection, period: (i64, i64)) -> rusqlite::Result<Vec<ReviewScore>> {
    let text = "SELECT agent, at_ms, score FROM quality_review
                WHERE at_ms >= ?1 AND at_ms < ?2 AND score NOT NULL AND NOT is_calibration";
    all(db, text, period, |row| {
        Ok(ReviewScore { agent: row.get(0)?, at: row.get(1)?, score: row.get(2)? })
    })
}
