//! Correcting and withdrawing a scored review, since version 6.
//!
//! The review keeps its former values. The reason is a comment, so that an erasure covers it.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_store::{Failure, Transaction};

use crate::card::ReviewAnswer;
use crate::review::{Review, ReviewState};
use crate::reviewing::{ensure_first, write};
use crate::{ensure, errors};

/// Corrections of one review. After them it can only be withdrawn.
const CORRECTIONS_MAX: usize = 20;

/// What a review said before it was corrected or withdrawn. The comment with the same time gives the reason.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct ReviewCorrection {
    /// When it was changed, in Unix milliseconds.
    pub at: i64,
    /// Who changed it.
    pub by: String,
    /// The score until then.
    pub former_score: Option<f64>,
    /// The answers until then.
    pub former_answers: Vec<Option<ReviewAnswer>>,
}

/// Prepares a review for new answers, which the agent may accept or appeal again.
pub(crate) fn correct(
    tx: &Transaction<'_>,
    review: &mut Review,
    reason: &str,
) -> Result<(), Failure> {
    ensure(review.corrections.len() < CORRECTIONS_MAX, || {
        errors::quality_too_many(CORRECTIONS_MAX)
    })?;
    review.state = ReviewState::Scored;
    trace(tx, review, "correction", reason)
}

/// The right agent gets a new review, so that the wrong one still sees what happened to theirs.
pub(crate) fn withdraw(
    tx: &Transaction<'_>,
    review: &mut Review,
    reason: &str,
    right_agent: Option<String>,
) -> Result<(), Failure> {
    if let Some(agent) = right_agent {
        ensure(tx.person() != Some(&agent), errors::quality_own_work)?;
        let mut moved = Review {
            number: 0,
            agent,
            reviewer: tx.person().map(str::to_owned),
            state: ReviewState::Scored,
            first_score: None,
            resolved_by: None,
            course: None,
            corrections: Vec::new(),
            ..review.clone()
        };
        ensure_first(tx, &moved)?;
        moved.save(tx, "scored")?;
        write(tx, moved.number, ("correction", None), reason)?;
    }
    trace(tx, review, "withdrawal", reason)?;
    (review.state, review.score, review.has_passed) = (ReviewState::Withdrawn, None, None);
    Ok(())
}

fn trace(
    tx: &Transaction<'_>,
    review: &mut Review,
    purpose: &str,
    reason: &str,
) -> Result<(), Failure> {
    review.corrections.push(ReviewCorrection {
        at: tx.at,
        by: tx.person().unwrap_or_default().to_owned(),
        former_score: review.score,
        former_answers: review.answers.clone(),
    });
    write(tx, review.number, (purpose, None), reason)
}
