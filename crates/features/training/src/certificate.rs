//! Certificates: one for a sitting that has passed, until its deadline or a trainer ends it.
//!
//! Whether one holds is a row, never a comparison with a clock, so all nodes say the same at the same entry.

use std::collections::{BTreeMap, BTreeSet};

use rusqlite::{Connection, Params};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_store::{Failure, Transaction, all, of_json};

use super::attempt::{Sitting, tell};
use super::items::Exam;
use super::question::TEXT_MAX;
use super::{DAY_MS, fits, needs, of_word};
use crate::errors;

/// The kind of its deadline, which is about its sitting.
pub(super) const EXPIRY: &str = "expiry";

/// Whether a certificate holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum CertificateState {
    /// It does.
    Holds,
    /// Its time is over.
    Expired,
    /// A trainer has ended it.
    Revoked,
}

/// That somebody has passed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Certificate {
    /// The sitting that has earned it.
    pub sitting: i64,
    /// Whose it is.
    pub person: String,
    /// Its name, which is that of a skill.
    pub name: String,
    /// Whether it holds.
    pub state: CertificateState,
    /// Since when.
    pub issued: i64,
    /// The end of its validity, or when it was revoked.
    pub until: Option<i64>,
    /// Who revoked it.
    pub revoker: Option<String>,
    /// Why.
    pub reason: Option<String>,
}

/// For each person, the names of the certificates that hold.
///
/// # Errors
/// The file cannot be read.
pub fn certified(from: &Connection) -> rusqlite::Result<BTreeMap<String, BTreeSet<String>>> {
    let text = "SELECT person, name FROM certificate WHERE state = 'holds'";
    let mut held: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for (person, name) in all(from, text, [], |row| row.try_into())? {
        held.entry(person).or_default().insert(name);
    }
    Ok(held)
}

/// The certificates of which a condition in SQL holds.
pub(super) fn those(
    from: &Connection,
    condition: &str,
    values: impl Params,
) -> rusqlite::Result<Vec<Certificate>> {
    let text = format!("SELECT * FROM certificate WHERE {condition} ORDER BY sitting");
    all(from, &text, values, |row| {
        Ok(Certificate {
            sitting: row.get(0)?,
            person: row.get(1)?,
            name: row.get(2)?,
            state: of_word(row, 3)?,
            issued: row.get(4)?,
            until: row.get(5)?,
            revoker: row.get(6)?,
            reason: row.get(7)?,
        })
    })
}

/// All that somebody has or had.
pub(super) fn of(from: &Connection, person: &str) -> rusqlite::Result<Vec<Certificate>> {
    those(from, "sitting IN (SELECT number FROM exam_sitting WHERE person = ?1)", [person])
}

/// Once for a sitting, if its exam had one at the start.
pub(super) fn issue(tx: &Transaction<'_>, sitting: &Sitting) -> rusqlite::Result<()> {
    let rules = "SELECT rules FROM exam_sitting WHERE number = ?1";
    let exam: Exam = tx.db.query_row(rules, [sitting.number], |row| of_json(row, 0))?;
    let Some(name) = exam.certificate else { return Ok(()) };
    let until = exam.valid_days.map(|days| tx.at + i64::from(days) * DAY_MS);
    let new = "INSERT OR IGNORE INTO certificate VALUES (?1, ?2, ?3, 'holds', ?4, ?5, NULL, NULL)";
    let is_new = tx.db.execute(new, (sitting.number, &sitting.person, name, tx.at, until))? > 0;
    match until.filter(|_| is_new) {
        Some(until) => tx.set_deadlines(sitting.number, &[(EXPIRY.to_owned(), until)]),
        None => Ok(()),
    }
}

/// Corrected marks say that it was never earned. One that has ended stays so, whatever is corrected later.
pub(super) fn take_back(tx: &Transaction<'_>, sitting: i64) -> rusqlite::Result<()> {
    tx.run("DELETE FROM certificate WHERE sitting = ?1 AND state = 'holds'", [sitting])?;
    tx.set_deadlines(sitting, &[])
}

pub(super) fn expire(tx: &Transaction<'_>, sitting: i64) -> rusqlite::Result<()> {
    for held in those(tx.db, "sitting = ?1 AND state = 'holds'", [sitting])? {
        tx.run("UPDATE certificate SET state = 'expired' WHERE sitting = ?1", [sitting])?;
        tell(tx, (sitting, &held.person), "expired")?;
    }
    Ok(())
}

pub(super) fn revoke(
    tx: &Transaction<'_>,
    trainer: &str,
    sitting: i64,
    reason: &str,
) -> Result<i64, Failure> {
    needs(!reason.is_empty(), errors::revocation_reason_missing)?;
    fits("a reason", reason, TEXT_MAX)?;
    let Some(one) = those(tx.db, "sitting = ?1 AND state = 'holds'", [sitting])?.pop() else {
        return Err(errors::certificate_not_valid(sitting).into());
    };
    // An earlier one that was renewed would keep the skill.
    let same = "state = 'holds' AND person = ?1 AND name = ?2";
    for held in those(tx.db, same, [&one.person, &one.name])? {
        tx.run(
            "UPDATE certificate SET state = 'revoked', until_ms = ?2, revoker = ?3, reason = ?4
             WHERE sitting = ?1",
            (held.sitting, tx.at, trainer, reason),
        )?;
        tx.set_deadlines(held.sitting, &[])?;
        tell(tx, (held.sitting, &held.person), "revoked")?;
    }
    Ok(sitting)
}
