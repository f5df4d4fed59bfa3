//! What can be done, and what comes of it. Does none of it.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::items::LearningThing;
use super::question::ExamQuestion;
use super::samples::LearningSamples;

/// An entry of the log.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum TrainingCommand {
    /// What somebody does at the desk.
    Act(LearningAct),
    /// Questions for a bank, in a stored file of [`Line`]s.
    Import { bank: i64, file: String },
    /// What a solution begins with.
    Samples(LearningSamples),
}

/// A question of a file, and the number that an export gave it.
pub type Line = (Option<i64>, ExamQuestion);

/// What somebody does. All but `read`, `start`, `answer` and `hand-in` is for supervisors and administrators.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "do", rename_all = "kebab-case", deny_unknown_fields)]
pub enum LearningAct {
    /// Makes a thing; or changes one, by its number and the version that was seen.
    Save { number: Option<i64>, version: Option<i64>, thing: LearningThing },
    /// Removes a thing that no other needs. Sittings and certificates stay.
    Remove { number: i64 },
    /// Makes a question; or changes one, by its number and the version that was seen.
    SaveQuestion { bank: i64, number: Option<i64>, version: Option<i64>, question: ExamQuestion },
    /// Removes a question. Papers keep it.
    RemoveQuestion { bank: i64, number: i64 },
    /// Says that you have read an article of a course.
    Read { course: i64, article: i64 },
    /// Begins a sitting, or names the one that you have begun.
    Start { exam: i64 },
    /// Answers the question at a place of your paper, from 0.
    Answer { sitting: i64, place: u32, answer: SittingAnswer },
    /// Ends your sitting before its time.
    HandIn { sitting: i64 },
    /// Gives or corrects points of somebody else's sitting.
    Mark { sitting: i64, marks: Vec<SittingMark> },
    /// Lets somebody else's failed sitting not count as an attempt.
    GiveBack { sitting: i64 },
    /// Ends the certificate of a sitting, and all of the same name that its person holds.
    Revoke { sitting: i64, reason: String },
}

/// An answer.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SittingAnswer {
    /// Of the answers to a question, the one with the highest number stays, in whatever order they arrive.
    /// From 1; the desk takes the time at which it was given.
    pub order: i64,
    /// The places of the options on the paper, from 0.
    #[serde(default)]
    pub chosen: BTreeSet<usize>,
    /// The words.
    #[serde(default)]
    pub text: String,
}

/// What a trainer gives for an answer.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SittingMark {
    /// The place on the paper, from 0.
    pub place: u32,
    /// From 0 to those of the question, in halves.
    pub points: f64,
    /// For the trainee to read.
    #[serde(default)]
    pub comment: String,
}

/// What came of it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LearningResult {
    /// The number of the thing, question or sitting; of samples, the exam's; of an answer, the `order` of the one
    /// that stays.
    pub number: i64,
    /// Questions of a file that are new.
    pub added: usize,
    /// Questions of a file that replace others.
    pub changed: usize,
}

impl LearningResult {
    pub(super) fn of(number: i64) -> Self {
        Self { number, ..Self::default() }
    }
}

impl LearningAct {
    /// Whether only supervisors and administrators do it.
    #[must_use]
    pub fn is_of_trainers(&self) -> bool {
        !matches!(
            self,
            Self::Read { .. } | Self::Start { .. } | Self::Answer { .. } | Self::HandIn { .. }
        )
    }

    pub(super) fn describe(&self) -> (&'static str, i64) {
        match self {
            Self::Save { number, .. } => ("save", number.unwrap_or_default()),
            Self::Remove { number } => ("remove", *number),
            Self::SaveQuestion { bank, .. } => ("save-question", *bank),
            Self::RemoveQuestion { bank, .. } => ("remove-question", *bank),
            Self::Read { course, .. } => ("read", *course),
            Self::Start { exam } => ("start", *exam),
            Self::Answer { sitting, .. } => ("answer", *sitting),
            Self::HandIn { sitting } => ("hand-in", *sitting),
            Self::Mark { sitting, .. } => ("mark", *sitting),
            Self::GiveBack { sitting } => ("give-back", *sitting),
            Self::Revoke { sitting, .. } => ("revoke", *sitting),
        }
    }
}
