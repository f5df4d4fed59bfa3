//! The job that marks the details which visitors typed before version 7, and removes the links that rest on them.
//!
//! The details stay, so they suggest the same customer, and an agent can confirm the link. Exports and erasures do not wait for
//! this job: they judge a conversation that it has not reached in the same way.

use serde::{Deserialize, Serialize};
use tandem_store::jobs::{self, Job, Next, Step};
use tandem_store::{Failure, Migration, Transaction, all, job_migration};

use super::{CONVERSATIONS_PER_STEP, UnlinkCopiedCustomers};
use crate::update::ConversationUpdate;

pub(crate) const START: Migration =
    job_migration!(version 7, kind "unlink-typed-details", cursor "{}", if_rows_in "conversation");

/// The job.
#[derive(Debug)]
pub(crate) struct UnlinkTypedDetails;

/// How far the job is.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Cursor {
    /// The number of the last conversation that was examined.
    after: i64,
}

impl Job for UnlinkTypedDetails {
    const KIND: &str = "unlink-typed-details";
    const CAN_CANCEL: bool = false;
    type Cursor = Cursor;
    type Output = ();

    fn step(
        tx: &Transaction<'_>,
        step: &mut Step<'_>,
        cursor: &mut Cursor,
    ) -> Result<Next<()>, Failure> {
        // That job finds out which conversations agents identified below version 5.
        if !jobs::unfinished(tx.db, UnlinkCopiedCustomers::KIND)?.is_empty() {
            return Ok(Next::Continue);
        }
        if cursor.after == 0 {
            let text = "SELECT coalesce(max(number), 0) FROM conversation";
            step.total = tx.db.query_row(text, [], |row| row.get(0))?;
        }
        let text = "SELECT number FROM conversation WHERE number > ?1 AND number <= ?2 ORDER BY number LIMIT ?3";
        let values = [cursor.after, step.total, CONVERSATIONS_PER_STEP];
        let numbers: Vec<i64> = all(tx.db, text, values, |row| row.get(0))?;
        for number in &numbers {
            classify(ConversationUpdate::load(tx, *number)?)?;
        }
        cursor.after = numbers.last().copied().unwrap_or(step.total);
        step.done = cursor.after;
        Ok(if step.done >= step.total { Next::Done(()) } else { Next::Continue })
    }
}

fn classify(mut update: ConversationUpdate<'_>) -> Result<(), Failure> {
    let before = update.it.clone();
    update.classify_details()?;
    if update.it == before { update.save_lifecycle() } else { update.save("changed") }.map(drop)
}
