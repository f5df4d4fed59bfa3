//! The commands of quality inspection.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use tandem_api::auth::level::Level as _;
use tandem_center::entry::Care;
use tandem_store::bus::Subscriber;
use tandem_store::{Failure, Rules, Transaction};

pub use crate::activity::Activity;
use crate::finding::{self, FindingDecision, Inspection};
use crate::permissions::REVIEW_QUALITY;
use crate::review::Review;
pub use crate::reviewing::ReviewStep;
pub use crate::sampling::Sample;
use crate::setup::QualitySetup;
use crate::{Quality, ensure, errors, reviewing};

pub(crate) const EVENTS: &[(&str, &str)] = &[
    ("set-up", "The score cards or rules have changed."),
    ("found", "A rule has found something. `about` is the finding."),
    ("withdrawn", "A finding is gone, because a better transcript does not have it."),
    ("decided", "A finding was confirmed or overruled."),
    ("assigned", "A review has begun. `about` is the review, here and below."),
    ("changed", "A review was saved, commented, taken over, accepted or discarded."),
    ("scored", "A review has its score."),
    ("appealed", "The agent has appealed."),
    ("resolved", "An appeal was decided."),
    ("corrected", "A scored review was corrected or withdrawn."),
];

/// A command.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum QualityCommand {
    /// Saves the settings.
    SetUp(QualitySetup),
    /// What a node has found.
    Inspected(Vec<Inspection>),
    /// Confirms or overrules a finding.
    Decide { finding: i64, decision: FindingDecision },
    /// Begins this review once for each reviewer.
    Begin { review: Box<Review>, reviewers: BTreeSet<String> },
    /// A step of a review.
    Step { review: i64, step: ReviewStep },
}

impl Rules for Quality {
    const NAME: &str = "quality";
    const SCHEMA: &str = include_str!("schema.sql");
    const VERSION_5_TRIGGERS: &str = include_str!("version_5.sql");
    const SUBSCRIBER: Option<Subscriber> = Some(crate::subscriber::handle);
    type Command = QualityCommand;
    /// The number of the finding or review, or the version of the settings.
    type Output = i64;

    fn care(command: &QualityCommand) -> Care {
        if matches!(command, QualityCommand::Inspected(_)) { Care::Repeatable } else { Care::Once }
    }

    fn describe(command: &QualityCommand) -> (String, String) {
        let (verb, about) = match command {
            QualityCommand::SetUp(_) => ("set-up", String::new()),
            QualityCommand::Inspected(_) => ("inspect", String::new()),
            QualityCommand::Decide { finding, .. } => ("decide", finding.to_string()),
            QualityCommand::Begin { review, .. } => ("begin", review.contact.clone()),
            QualityCommand::Step { review, step } => (step.name(), review.to_string()),
        };
        (verb.to_owned(), about)
    }

    fn apply(tx: &Transaction<'_>, command: QualityCommand) -> Result<i64, Failure> {
        let is_allowed = match &command {
            QualityCommand::Inspected(_) => tx.by.is_none(),
            QualityCommand::Step { step, .. } if step.is_of_agent() => true,
            QualityCommand::SetUp(_)
            | QualityCommand::Decide { .. }
            | QualityCommand::Begin { .. }
            | QualityCommand::Step { .. } => {
                tx.by.is_some_and(|(_, role)| role.has(REVIEW_QUALITY))
            }
        };
        ensure(is_allowed, errors::quality_review_not_yours)?;
        let person = tx.person().unwrap_or_default();
        match command {
            QualityCommand::SetUp(setup) => setup.save(tx),
            QualityCommand::Inspected(all) => {
                all.iter().try_for_each(|one| finding::store(tx, one)).map(|()| 0)
            }
            QualityCommand::Decide { finding, decision } => {
                finding::decide(tx, person, finding, decision).map(|()| finding)
            }
            QualityCommand::Begin { review, reviewers } => {
                reviewing::begin(tx, &review, &reviewers)
            }
            QualityCommand::Step { review, step } => {
                reviewing::step(tx, person, review, step).map(|()| review)
            }
        }
    }
}
