//! A question with its right answer, and what it must be. Only trainers are ever given one.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_protocol::error::ErrorBody;

use super::{fits, needs};
use crate::errors;

/// Options of a question: A to J.
pub(super) const OPTIONS_MAX: usize = 10;

/// Characters of a question, an explanation, an answer or a comment.
pub(super) const TEXT_MAX: usize = 5_000;

/// Characters of an option.
const OPTION_MAX: usize = 1_000;

/// How a question is answered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ExamQuestionKind {
    /// With one of its options.
    One,
    /// With all that are right, and no other.
    Many,
    /// With 0 for true or 1 for false.
    TrueFalse,
    /// In words, which a trainer marks.
    Text,
}

/// A question.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ExamQuestion {
    /// How it is answered.
    pub kind: ExamQuestionKind,
    /// What is asked.
    pub text: String,
    /// 2 to 10 for `one` and `many`, else none.
    #[serde(default)]
    pub options: Vec<String>,
    /// The places of the right ones, from 0.
    #[serde(default)]
    pub right: BTreeSet<usize>,
    /// 0.5 to 100, in halves.
    #[serde(default = "one")]
    pub points: f64,
    /// Why; of a text, the model answer.
    #[serde(default)]
    pub explanation: String,
    /// The article that teaches it.
    pub article: Option<i64>,
}

fn one() -> f64 {
    1.0
}

/// Halves add up exactly, so nobody fails by a rounding.
pub(super) fn is_in_halves(points: f64) -> bool {
    (points * 2.0).fract() == 0.0
}

impl ExamQuestion {
    /// How many things can be chosen.
    pub(super) fn choices(&self) -> usize {
        if self.kind == ExamQuestionKind::TrueFalse { 2 } else { self.options.len() }
    }

    /// Trimmed, if it can be asked and answered.
    pub(super) fn checked(mut self) -> Result<Self, ErrorBody> {
        for text in [&mut self.text, &mut self.explanation].into_iter().chain(&mut self.options) {
            *text = text.trim().replace("\r\n", "\n").replace('\r', "\n");
        }
        needs(!self.text.is_empty(), errors::question_text_missing)?;
        fits("a question", &self.text, TEXT_MAX)?;
        fits("an explanation", &self.explanation, TEXT_MAX)?;
        let is_worth = is_in_halves(self.points) && (0.5..=100.0).contains(&self.points);
        needs(is_worth, errors::question_points_invalid)?;
        let (options, right) = match self.kind {
            ExamQuestionKind::One => (2..=OPTIONS_MAX, 1..=1),
            ExamQuestionKind::Many => (2..=OPTIONS_MAX, 1..=OPTIONS_MAX),
            ExamQuestionKind::TrueFalse => (0..=0, 1..=1),
            ExamQuestionKind::Text => (0..=0, 0..=0),
        };
        needs(options.contains(&self.options.len()), || match options.start() {
            0 => errors::question_takes_no_options(),
            _ => errors::question_option_count(OPTIONS_MAX),
        })?;
        for (at, option) in self.options.iter().enumerate() {
            needs(!option.is_empty(), || errors::option_empty(letter(at)))?;
            needs(!self.options[..at].contains(option), || {
                errors::option_repeated(format_args!("{option:.40}"))
            })?;
            fits("an option", option, OPTION_MAX)?;
        }
        needs(self.right.len() >= *right.start(), errors::right_answer_missing)?;
        needs(right.contains(&self.right.len()), errors::right_answers_too_many)?;
        needs(self.right.iter().all(|at| *at < self.choices()), errors::right_answer_unknown)?;
        Ok(self)
    }
}

/// What people call the option at this place.
pub(super) fn letter(place: usize) -> char {
    ('A'..='Z').nth(place).unwrap_or('?')
}
