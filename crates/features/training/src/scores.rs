//! The results of exams, for the appraisal.

use rusqlite::Connection;
use tandem_store::all;

/// A person's best attempt at one exam.
#[derive(Clone, Debug, PartialEq)]
pub struct ExamScore {
    /// Who took it.
    pub person: String,
    /// When it was submitted, in Unix milliseconds.
    pub at: i64,
    /// From 0 to 100.
    pub percent: f64,
}

/// For each person and exam, the best marked attempt that was submitted in a period.
///
/// # Errors
/// The rows cannot be read.
pub fn best_between(db: &Connection, period: (i64, i64)) -> rusqlite::Result<Vec<ExamScore>> {
    let text = "SELECT person, handed_ms, max(100 * score / total) FROM exam_sitting
                WHERE handed_ms >= ?1 AND handed_ms < ?2 AND score NOT NULL AND total > 0 AND counts GROUP BY person, exam";
    all(db, text, period, |row| {
        Ok(ExamScore { person: row.get(0)?, at: row.get(1)?, percent: row.get(2)? })
    })
}
