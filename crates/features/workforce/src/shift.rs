//! The shift plan.

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::directory::Role;
use tandem_protocol::error::ErrorBody;
use tandem_store::events::Audience;
use tandem_store::{Failure, Transaction, all};

use crate::{DAY_MS, errors};

/// Shifts that one command adds and removes.
pub(crate) const CHANGES_MAX: usize = 2_000;
pub(crate) const NOTE_CHARACTERS_MAX: usize = 60;
const GRACE_MINUTES: u8 = 5;

/// The year 3000, by which no time can overflow.
pub(crate) const TIME_MAX: i64 = 32_503_680_000_000;

/// When somebody is to work.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Shift {
    /// Their login name.
    pub person: String,
    /// When it begins, in Unix milliseconds.
    pub from: i64,
    /// When it ends, 24 hours later at most.
    pub to: i64,
    /// A few words, such as its name.
    #[serde(default)]
    pub note: String,
}

/// Changes of the shift plan.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct ShiftChanges {
    /// Shifts to remove, which are known by their person and beginning.
    pub remove: Vec<Shift>,
    /// Shifts to add. Each replaces those of its person that it overlaps.
    pub add: Vec<Shift>,
}

/// What has changed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ShiftsChanged {
    /// Shifts, absences or codes that were added.
    pub added: usize,
    /// Those that they replaced.
    pub replaced: usize,
    /// Those that were removed.
    pub removed: usize,
}

/// The shifts that touch a period, by person and time.
///
/// # Errors
/// The rows cannot be read.
pub fn between(db: &Connection, (from, to): (i64, i64)) -> rusqlite::Result<Vec<Shift>> {
    let text = "SELECT * FROM shift WHERE from_ms > ?1 - ?3 AND from_ms < ?2 AND to_ms > ?1 ORDER BY +person, from_ms";
    all(db, text, [from, to, DAY_MS], |row| {
        let (person, from, to, note) = row.try_into()?;
        Ok(Shift { person, from, to, note })
    })
}

pub(crate) fn grace_minutes(db: &Connection) -> rusqlite::Result<u8> {
    Ok(all(db, "SELECT minutes FROM shift_grace", [], |row| row.get(0))?
        .pop()
        .unwrap_or(GRACE_MINUTES))
}

/// The times of the sender's own shifts that have begun. They decide the sender's attendance, so only administrators change their own.
pub(crate) fn own_begun(tx: &Transaction<'_>) -> rusqlite::Result<Vec<(i64, i64)>> {
    let person = tx.by.filter(|(_, role)| *role < Role::Administrator).map(|(person, _)| person);
    let text = "SELECT from_ms, to_ms FROM shift WHERE person = ?1 AND from_ms <= ?2 ORDER BY 1";
    all(tx.db, text, (person, tx.at), |row| row.try_into())
}

pub(crate) fn check_note(note: &str) -> Result<(), ErrorBody> {
    let fits = note.chars().count() <= NOTE_CHARACTERS_MAX;
    fits.then_some(()).ok_or_else(|| errors::shift_note_too_long(NOTE_CHARACTERS_MAX))
}

pub(crate) fn change(
    tx: &Transaction<'_>,
    ShiftChanges { remove, add }: &ShiftChanges,
) -> Result<ShiftsChanged, Failure> {
    if remove.len() + add.len() > CHANGES_MAX {
        return Err(errors::shifts_too_many(CHANGES_MAX).into());
    }
    let own_before = own_begun(tx)?;
    let mut changed = ShiftsChanged { added: add.len(), ..ShiftsChanged::default() };
    for Shift { person, from, .. } in remove {
        changed.removed += tx
            .db
            .prepare_cached("DELETE FROM shift WHERE person = ?1 AND from_ms = ?2")?
            .execute((person, from))?;
    }
    for Shift { person, from, to, note } in add {
        if !(0..TIME_MAX).contains(from) || !(from + 1..=from + DAY_MS).contains(to) {
            return Err(errors::shift_length_invalid().into());
        }
        check_note(note)?;
        let overlapped = "DELETE FROM shift WHERE person = ?1 AND from_ms > ?2 - ?4 AND from_ms < ?3 AND to_ms > ?2";
        changed.replaced +=
            tx.db.prepare_cached(overlapped)?.execute((person, from, to, DAY_MS))?;
        tx.run("INSERT INTO shift VALUES (?1, ?2, ?3, ?4)", (person, from, to, note))?;
    }
    let own_after = own_begun(tx)?;
    if own_before.iter().any(|times| own_after.binary_search(times).is_err()) {
        return Err(errors::shift_own_begun().into());
    }
    let watching = remove.iter().chain(add).map(|shift| shift.person.clone()).collect();
    tx.publish(0, "planned", &Audience { watching, ..Audience::default() })?;
    Ok(changed)
}
