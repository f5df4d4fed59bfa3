//! The labels of conversations as a dimension of reports.

use rusqlite::Connection;
use tandem_store::all;

/// Labels that a report's filter offers.
const CHOICES_MAX: i64 = 500;

/// A label's name in a query that has [`join`].
pub const NAME: &str = "substr(mark, 7)";

/// Joins each label of the conversation whose number this SQL gives.
#[must_use]
pub fn join(number: &str) -> String {
    format!("LEFT JOIN conversation_mark ON conversation = {number} AND mark GLOB 'label *'")
}

/// The labels that conversations have.
///
/// # Errors
/// The rows cannot be read.
pub fn in_use(db: &Connection) -> rusqlite::Result<Vec<String>> {
    let text =
        format!("SELECT DISTINCT {NAME} FROM conversation_mark WHERE mark GLOB 'label *' LIMIT ?1");
    all(db, &text, [CHOICES_MAX], |row| row.get(0))
}
