//! Learning: plans say who reads which courses and sits which exams; who passes gets a certificate.
//!
//! Read [`things`], [`question`] and [`entry`] first. `setup` and `bank` keep what trainers make, `samples` what a
//! solution begins with. [`sitting`] is an exam from its start to its marks, on a [`paper`]; [`certificate`] is what
//! comes of it. [`trainee`], [`analysis`] and [`sheets`] only read. `articles` is all that is known of knowledge.

pub mod analysis;
mod articles;
pub mod bank;
pub mod certificate;
pub mod entry;
pub mod paper;
pub mod question;
pub mod samples;
pub mod setup;
pub mod sheets;
pub mod sitting;
#[cfg(test)]
mod tests;
pub mod things;
pub mod trainee;

use tandem_center::directory::Role;
use tandem_center::entry::Care;
use tandem_protocol::error::{ErrorBody, ErrorCode};

pub use self::certificate::certified;
use self::entry::{LearningAct, LearningEntry, LearningResult};
use crate::platform::{Failure, Subject, Turn, refuse};

const DAY_MS: i64 = 86_400_000;

/// The subject.
#[derive(Debug)]
pub struct Learning;

impl Subject for Learning {
    const NAME: &str = "learning";
    const SCHEMA: &str = include_str!("schema.sql");
    type Entry = LearningEntry;
    type Done = LearningResult;

    fn care(entry: &LearningEntry) -> Care {
        match entry {
            // They are many, and carry their own order.
            LearningEntry::Act(LearningAct::Answer { .. }) => Care::Repeatable,
            LearningEntry::Act(_) | LearningEntry::Import { .. } => Care::Once,
            LearningEntry::Samples(_) => Care::OfAdministrator,
        }
    }

    fn noted(entry: &LearningEntry) -> (String, String) {
        let (verb, about) = match entry {
            LearningEntry::Act(act) => act.noted(),
            LearningEntry::Import { bank, .. } => ("import", *bank),
            LearningEntry::Samples(_) => ("samples", 0),
        };
        (verb.to_owned(), about.to_string())
    }

    fn apply(turn: &Turn<'_>, entry: LearningEntry) -> Result<LearningResult, Failure> {
        let needs = match &entry {
            LearningEntry::Act(act) if !act.is_of_trainers() => Role::Handler,
            LearningEntry::Act(_) | LearningEntry::Import { .. } => Role::Supervisor,
            LearningEntry::Samples(_) => Role::Administrator,
        };
        let Some(by) = turn.by.filter(|(_, role)| *role >= needs) else {
            return refuse(ErrorCode::WrongRole, "your role does not allow this");
        };
        match entry {
            LearningEntry::Act(act) => apply(turn, by, act).map(LearningResult::of),
            LearningEntry::Import { bank, file } => bank::import(turn, bank, &file),
            LearningEntry::Samples(samples) => samples::make(turn, samples).map(LearningResult::of),
        }
    }

    fn fire(turn: &Turn<'_>, sitting: i64, kind: &str) -> Result<(), Failure> {
        match kind {
            certificate::EXPIRY => Ok(certificate::expire(turn, sitting)?),
            _ => sitting::end(turn, sitting),
        }
    }
}

fn apply(turn: &Turn<'_>, (person, role): (&str, Role), act: LearningAct) -> Result<i64, Failure> {
    match act {
        LearningAct::Save { number, version, thing } => setup::save(turn, (number, version), thing),
        LearningAct::Remove { number } => setup::remove(turn, number),
        LearningAct::SaveQuestion { bank, number, version, question } => {
            bank::save(turn, bank, (number, version), question)
        }
        LearningAct::RemoveQuestion { bank, number } => bank::remove(turn, bank, number),
        LearningAct::Read { course, article } => setup::tick(turn, person, course, article),
        LearningAct::Start { exam } => sitting::start(turn, (person, role.into()), exam),
        LearningAct::Answer { sitting, place, answer } => {
            sitting::answer(turn, person, (sitting, place), answer)
        }
        LearningAct::HandIn { sitting } => sitting::hand_in(turn, person, sitting),
        LearningAct::Mark { sitting, marks } => sitting::mark(turn, person, sitting, &marks),
        LearningAct::GiveBack { sitting } => sitting::give_back(turn, person, sitting),
        LearningAct::Revoke { sitting, reason } => {
            certificate::revoke(turn, person, sitting, reason.trim())
        }
    }
}

/// Refuses what was asked, unless this holds.
fn needs(holds: bool, why: impl Into<String>) -> Result<(), ErrorBody> {
    if holds { Ok(()) } else { refuse(ErrorCode::BadRequest, why) }
}

/// Refuses a text that is longer.
fn fits(what: &str, text: &str, letters_max: usize) -> Result<(), ErrorBody> {
    needs(
        text.chars().count() <= letters_max,
        format!("{what} has at most {letters_max} characters"),
    )
}

/// A word of a row as the choice that it names.
fn of_word<T: serde::de::DeserializeOwned>(
    row: &rusqlite::Row<'_>,
    column: usize,
) -> rusqlite::Result<T> {
    serde_json::from_value(row.get::<_, String>(column)?.into()).map_err(|error| {
        rusqlite::Error::FromSqlConversionFailure(column, rusqlite::types::Type::Text, error.into())
    })
}
