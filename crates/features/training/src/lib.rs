//! Learning: plans say who reads which courses and sits which exams; who passes gets a certificate.
//!
//! Read [`items`], [`question`] and [`command`] first. `setup` and `bank` keep what trainers make, `samples` what a
//! solution begins with. [`attempt`] is an exam from its start to its marks, on a [`paper`]; [`certificate`] is what
//! comes of it. [`trainee`], [`analysis`] and [`sheets`] only read. `articles` is all that is known of knowledge.

pub mod analysis;
mod articles;
pub mod attempt;
pub mod bank;
pub mod certificate;
pub mod command;
mod errors;
mod events;
mod feature;
mod http;
mod import_job;
pub mod items;
mod overview;
pub mod paper;
pub mod permissions;
pub mod question;
pub mod samples;
pub mod scores;
pub mod setup;
pub mod shared;
pub mod sheets;
#[cfg(test)]
mod tests;
pub mod trainee;

use tandem_center::directory::Role;
use tandem_center::entry::Care;
use tandem_protocol::error::ErrorBody;
use tandem_store::jobs::JobKind;
use tandem_store::{Failure, Rules, Transaction};

pub use self::certificate::certified;
use self::command::{LearningAct, LearningResult, TrainingCommand};

const DAY_MS: i64 = 86_400_000;

/// The subject.
#[derive(Debug)]
pub struct Learning;

impl Rules for Learning {
    const NAME: &str = "learning";
    const SCHEMA: &str = include_str!("schema.sql");
    const JOBS: &[JobKind] = &[JobKind::of::<import_job::QuestionImport>()];
    type Command = TrainingCommand;
    type Output = LearningResult;

    fn care(entry: &TrainingCommand) -> Care {
        match entry {
            // They are many, and carry their own order.
            TrainingCommand::Act(LearningAct::Answer { .. }) => Care::Repeatable,
            TrainingCommand::Act(_) | TrainingCommand::Import { .. } => Care::Once,
            TrainingCommand::Samples(_) => Care::OfAdministrator,
        }
    }

    fn describe(entry: &TrainingCommand) -> (String, String) {
        let (verb, about) = match entry {
            TrainingCommand::Act(act) => act.describe(),
            TrainingCommand::Import { bank, .. } => ("import", *bank),
            TrainingCommand::Samples(_) => ("samples", 0),
        };
        (verb.to_owned(), about.to_string())
    }

    fn apply(tx: &Transaction<'_>, entry: TrainingCommand) -> Result<LearningResult, Failure> {
        let needs = match &entry {
            TrainingCommand::Act(act) if !act.is_of_trainers() => Role::Handler,
            TrainingCommand::Act(_) | TrainingCommand::Import { .. } => Role::Supervisor,
            TrainingCommand::Samples(_) => Role::Administrator,
        };
        let Some(by) = tx.by.filter(|(_, role)| *role >= needs) else {
            return Err(errors::training_forbidden().into());
        };
        match entry {
            TrainingCommand::Act(act) => apply(tx, by, act).map(LearningResult::of),
            TrainingCommand::Import { bank, file } => bank::import(tx, bank, &file),
            TrainingCommand::Samples(samples) => samples::make(tx, samples).map(LearningResult::of),
        }
    }

    fn fire(tx: &Transaction<'_>, sitting: i64, kind: &str) -> Result<(), Failure> {
        match kind {
            certificate::EXPIRY => Ok(certificate::expire(tx, sitting)?),
            _ => attempt::end(tx, sitting),
        }
    }
}

fn apply(
    tx: &Transaction<'_>,
    (person, role): (&str, Role),
    act: LearningAct,
) -> Result<i64, Failure> {
    match act {
        LearningAct::Save { number, version, thing } => setup::save(tx, (number, version), thing),
        LearningAct::Remove { number } => setup::remove(tx, number),
        LearningAct::SaveQuestion { bank, number, version, question } => {
            bank::save(tx, bank, (number, version), question)
        }
        LearningAct::RemoveQuestion { bank, number } => bank::remove(tx, bank, number),
        LearningAct::Read { course, article } => setup::tick(tx, person, course, article),
        LearningAct::Start { exam } => attempt::start(tx, (person, role.into()), exam),
        LearningAct::Answer { sitting, place, answer } => {
            attempt::answer(tx, person, (sitting, place), answer)
        }
        LearningAct::HandIn { sitting } => attempt::hand_in(tx, person, sitting),
        LearningAct::Mark { sitting, marks } => attempt::mark(tx, person, sitting, &marks),
        LearningAct::GiveBack { sitting } => attempt::give_back(tx, person, sitting),
        LearningAct::Revoke { sitting, reason } => {
            certificate::revoke(tx, person, sitting, reason.trim())
        }
    }
}

/// Refuses what was asked, unless this holds.
fn needs(holds: bool, error: impl FnOnce() -> ErrorBody) -> Result<(), ErrorBody> {
    if holds { Ok(()) } else { Err(error()) }
}

/// Refuses a text that is longer.
fn fits(what: &str, text: &str, characters_max: usize) -> Result<(), ErrorBody> {
    needs(text.chars().count() <= characters_max, || {
        errors::training_text_too_long(what, characters_max)
    })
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
