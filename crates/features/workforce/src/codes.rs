//! Shift codes: the names of a centre's shifts, and its words for leave and days off.
//!
//! A planned shift copies the hours of its code, so changing a code never changes the plan.

use std::collections::BTreeMap;

use jiff::civil::Time;
use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_protocol::error::ErrorBody;
use tandem_store::events::Audience;
use tandem_store::words::narrow;
use tandem_store::{Failure, Transaction, all, json, of_json};

use crate::errors;
use crate::shift::{NOTE_CHARACTERS_MAX, ShiftsChanged};

/// Codes of a centre. More are refused.
pub(crate) const CODES_MAX: usize = 200;

/// What a code stands for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ShiftCodeKind {
    /// A shift from `start` to `end`.
    Shift,
    /// A day of leave.
    Leave,
    /// A day of excused absence.
    Excused,
    /// A day without a shift.
    DayOff,
}

/// A named shift, or another word that rosters use.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShiftCode {
    /// Up to 60 characters. Case and spaces do not matter.
    pub name: String,
    /// What it stands for.
    pub kind: ShiftCodeKind,
    /// When a shift begins, such as `06:00`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub start: Option<String>,
    /// When it ends. That is on the next day unless it is after `start`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub end: Option<String>,
}

/// Changes of shift codes.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct ShiftCodeChanges {
    /// The names of codes to remove.
    pub(crate) remove: Vec<String>,
    /// Codes to add. Each replaces the one of its name.
    pub(crate) add: Vec<ShiftCode>,
}

/// Codes by their [`key`].
pub(crate) type Codes = BTreeMap<String, ShiftCode>;

/// The form in which names are compared. It keeps symbols, because rosters use √ and △.
pub(crate) fn key(name: &str) -> String {
    let visible = name.chars().map(narrow).filter(|character| !character.is_whitespace());
    visible.flat_map(char::to_lowercase).collect()
}

impl ShiftCode {
    pub(crate) fn hours(&self) -> Option<(Time, Time)> {
        let time = |text: &str| Time::strptime("%H:%M", text).ok().filter(|_| text.len() == 5);
        time(self.start.as_ref()?).zip(time(self.end.as_ref()?))
    }
}

impl ShiftCodeChanges {
    /// The new code for each key, or none to remove it.
    pub(crate) fn checked(self) -> Result<BTreeMap<String, Option<ShiftCode>>, ErrorBody> {
        if self.remove.len().max(self.add.len()) > CODES_MAX {
            return Err(errors::shift_codes_too_many(CODES_MAX));
        }
        let checked_key = |name: &str| {
            let is_valid = !name.trim().is_empty() && name.chars().count() <= NOTE_CHARACTERS_MAX;
            is_valid
                .then(|| key(name))
                .ok_or_else(|| errors::shift_code_name_invalid(NOTE_CHARACTERS_MAX))
        };
        let mut changes = BTreeMap::new();
        for name in self.remove {
            changes.insert(checked_key(&name)?, None);
        }
        for code in self.add {
            let key = checked_key(&code.name)?;
            let is_valid = match code.kind == ShiftCodeKind::Shift {
                true => code.hours().is_some(),
                false => code.start.is_none() && code.end.is_none(),
            };
            if !is_valid {
                return Err(errors::shift_code_hours_invalid(&code.name));
            }
            if let Some(Some(earlier)) = changes.insert(key, Some(code)) {
                return Err(errors::shift_code_repeated(&earlier.name));
            }
        }
        Ok(changes)
    }
}

pub(crate) fn read(db: &Connection) -> rusqlite::Result<Codes> {
    let text = "SELECT key, body FROM shift_code";
    all(db, text, [], |row| Ok((row.get(0)?, of_json(row, 1)?))).map(Codes::from_iter)
}

pub(crate) fn change(
    tx: &Transaction<'_>,
    changes: &BTreeMap<String, Option<ShiftCode>>,
) -> Result<ShiftsChanged, Failure> {
    let mut changed = ShiftsChanged::default();
    for (key, code) in changes {
        let deleted =
            tx.db.prepare_cached("DELETE FROM shift_code WHERE key = ?1")?.execute([key])?;
        if let Some(code) = code {
            tx.run("INSERT INTO shift_code VALUES (?1, ?2)", (key, json(code)))?;
            changed.added += 1;
            changed.replaced += deleted;
        } else {
            changed.removed += deleted;
        }
    }
    if read(tx.db)?.len() > CODES_MAX {
        return Err(errors::shift_codes_too_many(CODES_MAX).into());
    }
    tx.publish(0, "planned", &Audience::default())?;
    Ok(changed)
}
