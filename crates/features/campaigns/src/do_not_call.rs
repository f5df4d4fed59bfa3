//! The do-not-call list, which holds for all campaigns.

use rusqlite::{Connection, OptionalExtension as _, params};
use schemars::JsonSchema;
use serde::Serialize;
use tandem_store::Transaction;

/// A number that no campaign calls.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct DoNotCallEntry {
    /// The number in E.164.
    pub phone: String,
    /// When it was added.
    pub at_ms: i64,
    /// Who added it; none if a flow did.
    pub added_by: Option<String>,
    /// Where the request came from.
    pub source: String,
}

/// Adds a number in E.164, and answers whether it is new. The first request stays on record, unless it came from an
/// unfinished import, which would remove the number if it were cancelled.
pub fn add(tx: &Transaction<'_>, phone: &str, source: &str) -> rusqlite::Result<bool> {
    let mut insert =
        tx.db.prepare_cached(
        "INSERT INTO do_not_call VALUES (?1, ?2, ?3, ?4) ON CONFLICT DO UPDATE SET at_ms = ?2, added_by = ?3, source = ?4
         WHERE source != ?4
           AND source IN (SELECT 'import ' || id FROM job WHERE kind = 'do-not-call-import' AND ended_ms IS NULL)",
    )?;
    Ok(insert.execute(params![phone, tx.at, tx.person(), source])? > 0)
}

/// Whether a number in E.164 is on the list.
pub fn contains(db: &Connection, phone: &str) -> rusqlite::Result<bool> {
    db.prepare_cached("SELECT 1 FROM do_not_call WHERE phone = ?1")?.exists([phone])
}

/// The entry of a number in E.164.
pub fn get(db: &Connection, phone: &str) -> rusqlite::Result<Option<DoNotCallEntry>> {
    let mut select =
        db.prepare_cached("SELECT at_ms, added_by, source FROM do_not_call WHERE phone = ?1")?;
    let entry = select.query_row([phone], |row| {
        let phone = phone.to_owned();
        Ok(DoNotCallEntry { phone, at_ms: row.get(0)?, added_by: row.get(1)?, source: row.get(2)? })
    });
    entry.optional()
}
