//! What people do with a review: begin, score, appeal and decide it. Their scope is checked before the log.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_protocol::words::word;
use tandem_store::events::{Audience, Work};
use tandem_store::{Failure, Transaction, all};

use crate::card::{ReviewAnswer, ScoreCard};
use crate::review::{Review, ReviewState};
use crate::setup::QualitySetup;
use crate::{check_text, correction, ensure, errors};

const COMMENT_CHARACTERS_MAX: usize = 2_000;
const COMMENTS_MAX: usize = 200;
const CALIBRATORS_MAX: usize = 20;

/// A step of a review.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "do", rename_all = "kebab-case", deny_unknown_fields)]
pub enum ReviewStep {
    /// The reviewer keeps a draft.
    Save { answers: Vec<Option<ReviewAnswer>> },
    /// The reviewer gives the score, and perhaps a course.
    Submit { answers: Vec<Option<ReviewAnswer>>, course: Option<i64> },
    /// A supervisor comments, perhaps on a moment in Unix milliseconds.
    Comment { text: String, about: Option<i64> },
    /// A supervisor takes over a review that is not scored.
    Take,
    /// A supervisor deletes a review that is not scored.
    Discard,
    /// The agent agrees.
    Accept,
    /// The agent disagrees, and says why.
    Appeal { text: String },
    /// A supervisor decides an appeal with the same or other answers, and says why.
    Resolve { answers: Vec<Option<ReviewAnswer>>, text: String },
    /// A supervisor corrects the answers of a scored review, and says why.
    Correct { answers: Vec<Option<ReviewAnswer>>, text: String },
    /// A supervisor withdraws a scored review, and says why. If it was meant for another `agent` of the contact, they get it.
    Withdraw { text: String, agent: Option<String> },
}

impl ReviewStep {
    pub(crate) fn name(&self) -> &'static str {
        match self {
            Self::Save { .. } => "save",
            Self::Submit { .. } => "submit",
            Self::Comment { .. } => "comment",
            Self::Take => "take",
            Self::Discard => "discard",
            Self::Accept => "accept",
            Self::Appeal { .. } => "appeal",
            Self::Resolve { .. } => "resolve",
            Self::Correct { .. } => "correct",
            Self::Withdraw { .. } => "withdraw",
        }
    }

    /// Whether it is the reviewed agent's step.
    pub(crate) fn is_of_agent(&self) -> bool {
        matches!(self, Self::Accept | Self::Appeal { .. })
    }
}

/// Begins one review for each reviewer, and gives the number of the sender's own, or else the first.
pub(crate) fn begin(
    tx: &Transaction<'_>,
    review: &Review,
    reviewers: &BTreeSet<String>,
) -> Result<i64, Failure> {
    let setup = QualitySetup::read(tx.db)?;
    let card = setup
        .cards
        .iter()
        .find(|card| card.id == review.card)
        .ok_or_else(errors::quality_card_not_found)?;
    ensure(!reviewers.contains(&review.agent), errors::quality_own_work)?;
    let sizes = if review.is_calibration { 2..=CALIBRATORS_MAX } else { 1..=1 };
    ensure(sizes.contains(&reviewers.len()), || errors::quality_calibration_size(CALIBRATORS_MAX))?;
    ensure_first(tx, review)?;
    let mut shown = 0;
    for reviewer in reviewers {
        let mut review = Review {
            reviewer: Some(reviewer.clone()),
            card_version: card.version,
            ..review.clone()
        };
        review.save(tx, "assigned")?;
        if shown == 0 || Some(reviewer.as_str()) == tx.person() {
            shown = review.number;
        }
    }
    Ok(shown)
}

/// Refuses a second review of an agent in a contact.
pub(crate) fn ensure_first(tx: &Transaction<'_>, review: &Review) -> Result<(), Failure> {
    let text = "SELECT number FROM quality_review WHERE kind = ?1 AND contact = ?2 AND +agent = ?3 AND is_calibration = ?4 AND state <> 'withdrawn'";
    let values = (word(&review.kind), &review.contact, &review.agent, review.is_calibration);
    if let Some(number) = all(tx.db, text, values, |row| row.get::<_, i64>(0))?.first() {
        return Err(errors::quality_review_exists(number).into());
    }
    Ok(())
}

pub(crate) fn step(
    tx: &Transaction<'_>,
    person: &str,
    number: i64,
    step: ReviewStep,
) -> Result<(), Failure> {
    let mut review =
        Review::read(tx.db, number)?.ok_or_else(|| errors::quality_review_not_found(number))?;
    let card = ScoreCard::read(tx.db, review.card, review.card_version)?
        .ok_or_else(errors::quality_card_not_found)?;
    check_turn(&review, person, &step)?;
    let event = match step {
        ReviewStep::Save { mut answers } => {
            answers.resize(card.questions().count(), None);
            (review.answers, review.reviewer) = (answers, Some(person.to_owned()));
            "changed"
        }
        ReviewStep::Submit { answers, course } => {
            score(&mut review, &card, answers)?;
            review.course = course.filter(|_| !review.is_calibration);
            if let Some(course) = review.course {
                tandem_training::setup::assign_course(tx, &review.agent, course)?;
            }
            (review.state, review.reviewer) = (ReviewState::Scored, Some(person.to_owned()));
            "scored"
        }
        ReviewStep::Comment { text, about } => {
            ensure(review.comments(tx.db)?.len() < COMMENTS_MAX, || {
                errors::quality_too_many(COMMENTS_MAX)
            })?;
            write(tx, number, ("comment", about), &text)?;
            "changed"
        }
        ReviewStep::Take => {
            review.reviewer = Some(person.to_owned());
            "changed"
        }
        ReviewStep::Discard => {
            tx.run("DELETE FROM quality_comment WHERE review = ?1", [number])?;
            tx.run("DELETE FROM quality_review WHERE number = ?1", [number])?;
            let supervisors = Audience::of(Work::of(&review.queue, &review.agent));
            return Ok(tx.publish(number, "changed", &supervisors)?);
        }
        ReviewStep::Accept => {
            review.state = ReviewState::Accepted;
            "changed"
        }
        ReviewStep::Appeal { text } => {
            write(tx, number, ("appeal", None), &text)?;
            review.state = ReviewState::Appealed;
            "appealed"
        }
        ReviewStep::Resolve { answers, text } => {
            write(tx, number, ("decision", None), &text)?;
            (review.first_score, review.resolved_by) = (review.score, Some(person.to_owned()));
            score(&mut review, &card, answers)?;
            review.state = ReviewState::Resolved;
            "resolved"
        }
        ReviewStep::Correct { answers, text } => {
            correction::correct(tx, &mut review, &text)?;
            score(&mut review, &card, answers)?;
            "corrected"
        }
        ReviewStep::Withdraw { text, agent } => {
            correction::withdraw(tx, &mut review, &text, agent)?;
            "corrected"
        }
    };
    Ok(review.save(tx, event)?)
}

fn check_turn(review: &Review, person: &str, step: &ReviewStep) -> Result<(), Failure> {
    let is_reviewer = review.reviewer.as_ref().is_none_or(|reviewer| reviewer == person);
    let (state, is_theirs) = match step {
        ReviewStep::Save { .. } | ReviewStep::Submit { .. } => (ReviewState::Open, is_reviewer),
        ReviewStep::Take => (ReviewState::Open, !review.is_calibration),
        ReviewStep::Discard => (ReviewState::Open, true),
        ReviewStep::Comment { .. } => (review.state, true),
        ReviewStep::Accept | ReviewStep::Appeal { .. } => {
            (ReviewState::Scored, review.agent == person && !review.is_calibration)
        }
        ReviewStep::Resolve { .. } => (ReviewState::Appealed, true),
        ReviewStep::Correct { .. } | ReviewStep::Withdraw { .. } => {
            ensure(review.score.is_some(), errors::quality_review_moved_on)?;
            (review.state, !review.is_calibration)
        }
    };
    ensure(step.is_of_agent() || review.agent != person, errors::quality_own_work)?;
    ensure(review.state == state, errors::quality_review_moved_on)?;
    Ok(ensure(is_theirs, errors::quality_review_not_yours)?)
}

fn score(
    review: &mut Review,
    card: &ScoreCard,
    mut answers: Vec<Option<ReviewAnswer>>,
) -> Result<(), Failure> {
    let score = card.score(&answers).ok_or_else(errors::quality_answers_missing)?;
    answers.truncate(card.questions().count());
    (review.answers, review.score, review.has_passed) =
        (answers, Some(score), Some(score >= f64::from(card.pass_mark)));
    Ok(())
}

pub(crate) fn write(
    tx: &Transaction<'_>,
    review: i64,
    (purpose, about): (&str, Option<i64>),
    text: &str,
) -> Result<(), Failure> {
    check_text(text, COMMENT_CHARACTERS_MAX)?;
    let values = (review, tx.at, tx.person(), purpose, about, text.trim());
    Ok(tx.run("INSERT INTO quality_comment VALUES (NULL, ?1, ?2, ?3, ?4, ?5, ?6)", values)?)
}
