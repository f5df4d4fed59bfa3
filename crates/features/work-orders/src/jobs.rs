//! Work on many orders as jobs: the import of a file, and the recount after a change of calendars or units.
//!
//! Opening an order sends notices and requests routing, which cannot be taken back. So an import first tries all lines
//! and rolls each try back, and then commits. From then until its end, lists and reports wait and the setup stays as it is.

use serde::{Deserialize, Serialize};
use tandem_center::directory::Role;
use tandem_store::jobs::{Job, Next, Step};
use tandem_store::{Failure, Transaction, all};

use crate::command::{Line, OrderResult};
use crate::errors;
use crate::partners::Progress;
use crate::update::OrderUpdate;

/// Orders of one step.
pub(crate) const STEP_ORDERS: usize = 50;

/// The import.
#[derive(Debug)]
pub(crate) struct OrderImport;

/// How far an import is.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct ImportCursor {
    partner: Option<String>,
    /// The next part of the input.
    part: u32,
    /// The version of the setup with which the parts before it were tried.
    setup: i64,
    progress: Progress,
}

impl ImportCursor {
    pub(crate) fn new(partner: Option<String>) -> Self {
        Self { partner, ..Self::default() }
    }
}

impl Job for OrderImport {
    const KIND: &str = "order-import";
    const ROLE: Role = Role::Supervisor;
    type Cursor = ImportCursor;
    type Output = OrderResult;

    fn step(
        tx: &Transaction<'_>,
        step: &mut Step<'_>,
        cursor: &mut ImportCursor,
    ) -> Result<Next<OrderResult>, Failure> {
        let update = OrderUpdate::of(tx)?;
        if !step.is_committed() && cursor.setup != update.version {
            *cursor =
                ImportCursor { setup: update.version, ..ImportCursor::new(cursor.partner.take()) };
            step.done = 0;
        }
        let ImportCursor { partner, part, progress, .. } = cursor;
        let lines: Option<Vec<Line>> = step.part(tx, *part)?;
        *part += 1;
        step.done += lines.as_ref().map_or(0, |lines| lines.len() as i64);
        match lines {
            Some(lines) if step.is_committed() => {
                update.take(partner.as_deref(), lines, progress)?;
            }
            Some(lines) => {
                tx.dry_run(|| update.take(partner.as_deref(), lines, progress))?;
                if progress.has_enough_errors() {
                    progress.all_or_nothing()?;
                }
            }
            None if step.is_committed() => return finish(progress),
            None => {
                progress.all_or_nothing()?;
                (*part, *progress) = (0, Progress::default());
                step.commit();
            }
        }
        Ok(Next::Continue)
    }
}

/// A line that was tried can still be refused, if the order that it answers was deleted in between.
fn finish(progress: &Progress) -> Result<Next<OrderResult>, Failure> {
    if progress.wrong.is_empty() {
        return Ok(Next::Done(progress.result.clone()));
    }
    let (taken, lines) = (progress.result.taken, progress.wrong.join("\n"));
    Err(Failure::Noted(errors::order_import_partial(taken, lines)))
}

/// The recount: new due dates for all unanswered orders, and back to the dispatcher if their unit is gone.
#[derive(Debug)]
pub(crate) struct OrderRecount;

/// How far a recount is. Merged orders come first, because their targets have their dates.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct RecountCursor {
    has_merged: bool,
    after: i64,
}

impl Job for OrderRecount {
    const KIND: &str = "order-recount";
    const CAN_CANCEL: bool = false;
    type Cursor = RecountCursor;
    type Output = ();

    fn step(
        tx: &Transaction<'_>,
        step: &mut Step<'_>,
        cursor: &mut RecountCursor,
    ) -> Result<Next<()>, Failure> {
        // The index is in the order of numbers for each value of `provisional`.
        let unanswered = |provisional: u8| {
            format!(
                "SELECT * FROM (SELECT number, merged_into IS NOT NULL FROM work_order INDEXED BY order_unanswered
                 WHERE answered_ms IS NULL AND provisional = {provisional} AND number > ?1 ORDER BY number LIMIT ?2)"
            )
        };
        let text = format!("{} UNION ALL {} ORDER BY 1 LIMIT ?2", unanswered(0), unanswered(1));
        let orders: Vec<(i64, bool)> =
            all(tx.db, &text, [cursor.after, STEP_ORDERS as i64], |row| row.try_into())?;
        let update = OrderUpdate::of(tx)?;
        for (number, _) in orders.iter().filter(|(_, is_merged)| *is_merged != cursor.has_merged) {
            update.look_again(*number)?;
            step.done += 1;
        }
        match orders.last() {
            Some((last, _)) => cursor.after = *last,
            None if cursor.has_merged => return Ok(Next::Done(())),
            None => *cursor = RecountCursor { has_merged: true, after: 0 },
        }
        Ok(Next::Continue)
    }
}
