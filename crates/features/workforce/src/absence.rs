//! Leave and excused absence, and what they leave of a shift. The shift stays in the plan, so removing an absence restores it.

use std::ops::RangeInclusive;

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_store::bus::Event;
use tandem_store::events::Audience;
use tandem_store::{Failure, Transaction, all};

use crate::shift::{self, CHANGES_MAX, Shift, ShiftsChanged, TIME_MAX};
use crate::{DAY_MS, HOUR_MS, errors};

/// The length of a day, also when the clocks change.
const WHOLE_DAY_MS: RangeInclusive<i64> = DAY_MS - HOUR_MS..=DAY_MS + HOUR_MS;

/// Why somebody is not expected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum AbsenceKind {
    /// Vacation, sick leave and the like.
    Leave,
    /// Any other absence that a supervisor accepts, such as a course or a late train.
    Excused,
}

/// A day, or part of a day, on which somebody is not expected. A whole day covers the shifts that begin on it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Absence {
    /// Their id.
    pub person: String,
    /// When it begins, in Unix milliseconds.
    pub from: i64,
    /// When it ends, 25 hours later at most. From 23 hours on, it is a whole day.
    pub to: i64,
    /// Its kind.
    pub kind: AbsenceKind,
    /// A few words, such as the reason.
    #[serde(default)]
    pub note: String,
}

/// Changes of leave and excused absence.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct AbsenceChanges {
    /// Absences to remove, which are known by their person and beginning.
    pub remove: Vec<Absence>,
    /// Absences to add. Each replaces those of its person that it overlaps.
    pub add: Vec<Absence>,
}

impl Absence {
    /// The part of a shift's time that it covers.
    pub(crate) fn part_of(&self, (from, to): (i64, i64)) -> Option<(i64, i64)> {
        if WHOLE_DAY_MS.contains(&(self.to - self.from)) {
            return (self.from..self.to).contains(&from).then_some((from, to));
        }
        (self.from < to && self.to > from).then(|| (self.from.max(from), self.to.min(to)))
    }
}

/// The absences that touch a period, by person and time.
pub(crate) fn between(db: &Connection, (from, to): (i64, i64)) -> rusqlite::Result<Vec<Absence>> {
    let text = "SELECT person, from_ms, to_ms, is_leave, note FROM absence
                WHERE to_ms > ?1 AND to_ms < ?2 + ?3 AND from_ms < ?2 ORDER BY +person, from_ms";
    all(db, text, [from, to, *WHOLE_DAY_MS.end()], |row| {
        let (person, from, to, is_leave, note) = row.try_into()?;
        let kind = if is_leave { AbsenceKind::Leave } else { AbsenceKind::Excused };
        Ok(Absence { person, from, to, kind, note })
    })
}

/// The absences that can affect the shifts of a period.
#[derive(Debug)]
pub struct Absences(Vec<Absence>);

impl Absences {
    /// Reads them.
    ///
    /// # Errors
    /// The rows cannot be read.
    pub fn around(db: &Connection, (from, to): (i64, i64)) -> rusqlite::Result<Self> {
        between(db, (from - DAY_MS, to + DAY_MS)).map(Self)
    }

    pub(crate) fn of(&self, person: &str) -> &[Absence] {
        let rest = &self.0[self.0.partition_point(|absence| *absence.person < *person)..];
        &rest[..rest.partition_point(|absence| absence.person == person)]
    }

    /// The parts of a shift in which its person is expected, by time.
    #[must_use]
    pub fn expected(&self, shift: &Shift) -> Vec<(i64, i64)> {
        let own = self.of(&shift.person).iter();
        let covered = own.filter_map(|absence| absence.part_of((shift.from, shift.to)));
        let (mut parts, mut since) = (Vec::new(), shift.from);
        for (from, to) in covered.chain([(shift.to, shift.to)]) {
            parts.extend((since < from).then_some((since, from)));
            since = since.max(to);
        }
        parts
    }
}

pub(crate) fn change(
    tx: &Transaction<'_>,
    AbsenceChanges { remove, add }: &AbsenceChanges,
) -> Result<ShiftsChanged, Failure> {
    if remove.len() + add.len() > CHANGES_MAX {
        return Err(errors::absences_too_many(CHANGES_MAX).into());
    }
    let own_shifts = shift::own_begun(tx)?;
    add.iter().try_for_each(|absence| check(tx, absence, &own_shifts))?;
    let mut changed = ShiftsChanged { added: add.len(), ..ShiftsChanged::default() };
    for Absence { person, from, .. } in remove {
        let text = "DELETE FROM absence WHERE person = ?1 AND from_ms = ?2";
        changed.removed += tx.db.prepare_cached(text)?.execute((person, from))?;
    }
    for Absence { person, from, to, kind, note } in add {
        let text = "DELETE FROM absence WHERE person = ?1 AND from_ms > ?2 - ?4 AND from_ms < ?3 AND to_ms > ?2";
        changed.replaced +=
            tx.db.prepare_cached(text)?.execute((person, from, to, WHOLE_DAY_MS.end()))?;
        let values = (person, from, to, *kind == AbsenceKind::Leave, note);
        tx.run("INSERT INTO absence VALUES (?1, ?2, ?3, ?4, ?5)", values)?;
    }
    let watching = remove.iter().chain(add).map(|absence| absence.person.clone()).collect();
    tx.publish(0, "planned", &Audience { watching, ..Audience::default() })?;
    Ok(changed)
}

/// Supervisors cannot excuse themselves afterwards. They can repeat what is stored, as a second import of a roster does.
fn check(
    tx: &Transaction<'_>,
    absence: &Absence,
    own_shifts: &[(i64, i64)],
) -> Result<(), Failure> {
    let Absence { person, from, to, note, .. } = absence;
    if !(0..TIME_MAX).contains(from) || !(from + 1..=from + WHOLE_DAY_MS.end()).contains(to) {
        return Err(errors::absence_length_invalid().into());
    }
    let is_stored = "SELECT 1 FROM absence WHERE person = ?1 AND from_ms = ?2 AND to_ms = ?3";
    if tx.person() == Some(person)
        && own_shifts.iter().any(|times| absence.part_of(*times).is_some())
        && !tx.db.prepare_cached(is_stored)?.exists((person, from, to))?
    {
        return Err(errors::shift_own_begun().into());
    }
    Ok(shift::check_note(note)?)
}

/// A note may name an illness, so absences expire with the agents' states.
pub(crate) fn expire(tx: &Transaction<'_>, event: Event<'_>) -> rusqlite::Result<()> {
    let Event::PeriodExpiring { before, .. } = event else { return Ok(()) };
    tx.run("DELETE FROM absence WHERE to_ms <= ?1", [before])
}
