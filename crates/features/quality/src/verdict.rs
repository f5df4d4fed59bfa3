//! What reviews and findings say about each person's part in an interaction.

use rusqlite::Connection;
use tandem_store::bus::Event;
use tandem_store::interaction::Source;
use tandem_store::{Transaction, all};

use crate::contact::ContactKind;

/// Of one person in one interaction.
#[derive(Clone, Debug, PartialEq)]
pub struct Verdict {
    /// Whose work was judged.
    pub person: String,
    /// The score of their review, from 0 to 100. Calibrations do not count.
    pub score: Option<f64>,
    /// Whether they have a finding that is open or confirmed.
    pub is_flagged: bool,
}

/// By person.
///
/// # Errors
/// The rows cannot be read.
pub fn of(db: &Connection, source: Source, id: &str) -> rusqlite::Result<Vec<Verdict>> {
    let text = "SELECT agent, avg(score), max(is_flagged) FROM (
                    SELECT agent, score, 0 AS is_flagged FROM quality_review WHERE kind = ?1 AND contact = ?2 AND NOT is_calibration AND score NOT NULL
                    UNION ALL SELECT agent, NULL, 1 FROM quality_finding WHERE kind = ?1 AND contact = ?2 AND +state IN ('open', 'confirmed'))
                GROUP BY agent ORDER BY agent";
    all(db, text, (source.name(), id), |row| {
        let (person, score, is_flagged) = row.try_into()?;
        Ok(Verdict { person, score, is_flagged })
    })
}

/// A review or a finding of this contact has changed.
pub(crate) fn changed(tx: &Transaction<'_>, kind: ContactKind, id: &str) -> rusqlite::Result<()> {
    let source = match kind {
        ContactKind::Call => Source::Call,
        ContactKind::Conversation => Source::Conversation,
        ContactKind::Order => Source::Order,
    };
    tx.emit(Event::InteractionChanged { source, id })
}
