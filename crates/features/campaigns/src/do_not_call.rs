//! The do-not-call list. An entry forbids all calls to a number, or the campaigns of one purpose.

use rusqlite::{Connection, Row, params};
use schemars::JsonSchema;
use serde::Serialize;
use tandem_store::contact::{Contact, Refusal, may_contact};
use tandem_store::{Transaction, all};

use crate::opt_outs::CallPurpose;
use crate::{Campaigns, has_version_6, of_word, word};

/// The entries whose numbers are from `?1` to `?2`, in order. Those for all calls come first.
pub(crate) const BETWEEN: &str = "
    SELECT phone, at_ms, added_by, source, NULL AS purpose FROM do_not_call WHERE phone BETWEEN ?1 AND ?2
    UNION ALL SELECT phone, at_ms, added_by, source, purpose FROM do_not_call_purpose WHERE phone BETWEEN ?1 AND ?2
    ORDER BY phone, purpose";

/// A number that must not be called.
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
    /// The only kind of call that it forbids. Absent: all calls.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub purpose: Option<CallPurpose>,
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

/// Like [`add`], for one purpose or for all calls. Below version 6 every entry is for all calls.
pub fn add_for(
    tx: &Transaction<'_>,
    phone: &str,
    source: &str,
    purpose: Option<CallPurpose>,
) -> rusqlite::Result<bool> {
    if purpose.is_none() || !has_version_6(tx.db)? {
        return add(tx, phone, source);
    }
    let sql = "INSERT INTO do_not_call_purpose VALUES (?1, ?5, ?2, ?3, ?4)
        ON CONFLICT DO UPDATE SET at_ms = ?2, added_by = ?3, source = ?4 WHERE source != ?4
          AND source IN (SELECT 'import ' || id FROM job WHERE kind = 'do-not-call-import' AND ended_ms IS NULL)";
    let values = (phone, tx.at, tx.person(), source, purpose.as_ref().map(word));
    Ok(tx.db.prepare_cached(sql)?.execute(values)? > 0 && !contains(tx.db, phone)?)
}

/// Removes up to `limit` entries for a purpose that came from this source, and returns how many.
pub fn undo_import(tx: &Transaction<'_>, source: &str, limit: usize) -> rusqlite::Result<usize> {
    let sql = "DELETE FROM do_not_call_purpose WHERE (phone, purpose) IN
        (SELECT phone, purpose FROM do_not_call_purpose WHERE source = ?1 ORDER BY phone, purpose LIMIT ?2)";
    tx.db.prepare_cached(sql)?.execute((source, limit as i64))
}

/// Whether a number in E.164 has an entry for all calls.
pub fn contains(db: &Connection, phone: &str) -> rusqlite::Result<bool> {
    db.prepare_cached("SELECT 1 FROM do_not_call WHERE phone = ?1")?.exists([phone])
}

/// Whether the list forbids a call of this purpose. Every entry forbids a call whose purpose is not stated.
pub fn blocks(
    db: &Connection,
    phone: &str,
    purpose: Option<CallPurpose>,
) -> rusqlite::Result<bool> {
    let purpose = purpose.as_ref().map(word);
    let contact = Contact::Campaign { number: phone, purpose: purpose.as_deref() };
    Ok(!may_contact(&[&Campaigns], db, contact)?)
}

/// The entries of whoever is about to be called.
pub(crate) fn refusals(db: &Connection, number: &str) -> rusqlite::Result<Vec<Refusal>> {
    let sql = "SELECT NULL FROM do_not_call WHERE phone = ?1
        UNION ALL SELECT purpose FROM do_not_call_purpose WHERE phone = ?1";
    all(db, sql, [number], |row| {
        Ok(row.get::<_, Option<String>>(0)?.map_or(Refusal::AllCalls, Refusal::Purpose))
    })
}

/// The entries of a number in E.164. One for all calls comes first.
pub fn entries(db: &Connection, phone: &str) -> rusqlite::Result<Vec<DoNotCallEntry>> {
    all(db, BETWEEN, [phone, phone], read)
}

/// Reads a row of [`BETWEEN`].
pub(crate) fn read(row: &Row<'_>) -> rusqlite::Result<DoNotCallEntry> {
    Ok(DoNotCallEntry {
        phone: row.get(0)?,
        at_ms: row.get(1)?,
        added_by: row.get(2)?,
        source: row.get(3)?,
        purpose: row.get::<_, Option<String>>(4)?.map(|_| of_word(row, 4)).transpose()?,
    })
}

/// The word for what an entry forbids: its purpose, or `all`.
pub(crate) fn scope(purpose: Option<CallPurpose>) -> String {
    purpose.as_ref().map_or_else(|| "all".to_owned(), word)
}

/// Whether a number has the form that campaigns dial. An entry in any other form would protect nobody.
pub(crate) fn is_e164(phone: &str) -> bool {
    phone.strip_prefix('+').is_some_and(|digits| {
        (7..=15).contains(&digits.len()) && digits.bytes().all(|byte| byte.is_ascii_digit())
    })
}
