//! Score cards, and how answers become a score.

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_protocol::error::ErrorBody;
use tandem_store::{all, of_json};

use crate::{NAME_CHARACTERS_MAX, check_text, ensure, errors};

/// Questions of a card.
const QUESTIONS_MAX: usize = 100;
const QUESTION_CHARACTERS_MAX: usize = 300;

/// The form on which a contact is reviewed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ScoreCard {
    /// Its id; 0 for a new one.
    #[serde(default)]
    pub id: i64,
    /// Rises when it is saved with changes. A review keeps the version with which it began.
    #[serde(default)]
    pub version: i64,
    /// Its name, which no other card has.
    pub name: String,
    /// The lowest score that passes, 1 to 100.
    pub pass_mark: u8,
    /// Its sections.
    pub sections: Vec<ScoreCardSection>,
}

/// Questions that count together.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ScoreCardSection {
    /// Its name.
    pub name: String,
    /// Its weight among the sections, 1 to 100.
    pub weight: u8,
    /// Its questions.
    pub questions: Vec<ScoreCardQuestion>,
}

/// A question to which yes is the good answer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ScoreCardQuestion {
    /// The question.
    pub text: String,
    /// Its weight within its section, 1 to 100.
    pub weight: u8,
    /// A no makes the whole score 0.
    #[serde(default)]
    pub is_critical: bool,
}

/// An answer on a score card.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ReviewAnswer {
    /// The whole weight.
    Yes,
    /// Half of it.
    Partly,
    /// None of it.
    No,
    /// The question is left out.
    NotApplicable,
}

impl ScoreCard {
    pub(crate) fn read(db: &Connection, id: i64, version: i64) -> rusqlite::Result<Option<Self>> {
        let text = "SELECT body FROM quality_card WHERE card = ?1 AND version = ?2";
        Ok(all(db, text, [id, version], |row| of_json(row, 0))?.pop())
    }

    pub(crate) fn questions(&self) -> impl Iterator<Item = &ScoreCardQuestion> {
        self.sections.iter().flat_map(|section| &section.questions)
    }

    pub(crate) fn check(&self) -> Result<(), ErrorBody> {
        check_text(&self.name, NAME_CHARACTERS_MAX)?;
        let is_filled = self.sections.iter().all(|section| !section.questions.is_empty());
        ensure(is_filled && !self.sections.is_empty(), || errors::quality_card_empty(&self.name))?;
        ensure(self.questions().count() <= QUESTIONS_MAX, || {
            errors::quality_too_many(QUESTIONS_MAX)
        })?;
        self.sections
            .iter()
            .try_for_each(|section| check_text(&section.name, NAME_CHARACTERS_MAX))?;
        self.questions()
            .try_for_each(|question| check_text(&question.text, QUESTION_CHARACTERS_MAX))?;
        let weights = self.sections.iter().map(|section| section.weight);
        let mut numbers =
            weights.chain(self.questions().map(|of| of.weight)).chain([self.pass_mark]);
        ensure(numbers.all(|number| (1..=100).contains(&number)), || {
            errors::quality_weight_invalid(&self.name)
        })
    }

    /// The score from 0 to 100, to one decimal. None if an answer is missing, or no question applies.
    #[must_use]
    pub fn score(&self, answers: &[Option<ReviewAnswer>]) -> Option<f64> {
        let mut answers = answers.iter();
        let (mut earned, mut possible, mut has_failed) = (0.0, 0.0, false);
        for section in &self.sections {
            let (mut halves, mut weights) = (0_u32, 0_u32);
            for question in &section.questions {
                let share = match (*answers.next()?)? {
                    ReviewAnswer::Yes => 2,
                    ReviewAnswer::Partly => 1,
                    ReviewAnswer::No => 0,
                    ReviewAnswer::NotApplicable => continue,
                };
                has_failed |= question.is_critical && share == 0;
                halves += share * u32::from(question.weight);
                weights += u32::from(question.weight);
            }
            if weights > 0 {
                earned += f64::from(section.weight) * f64::from(halves) / f64::from(2 * weights);
                possible += f64::from(section.weight);
            }
        }
        (possible > 0.0)
            .then(|| if has_failed { 0.0 } else { (1_000.0 * earned / possible).round() / 10.0 })
    }
}
