//! The import of customers as a job: it prepares them unseen, publishes all at once, and moves them into place.
//!
//! The node that received the file has compared it with the customers; the job's input is the resulting [`Plan`].

use serde::{Deserialize, Serialize};
use tandem_center::Index;
use tandem_center::directory::Role;
use tandem_protocol::error::ErrorBody;
use tandem_store::bus::Event;
use tandem_store::jobs::{Job, Next, Step};
use tandem_store::{Failure, Transaction};

use crate::command::Customer;
use crate::import::Plan;
use crate::pending;
use crate::rows::{self, EditCounts};

/// Customers of one step, and the bytes of their texts.
const STEP_CUSTOMERS_MAX: usize = 100;
const STEP_BYTES_MAX: usize = 64 << 10;

/// The job.
#[derive(Debug)]
pub struct CustomerImport;

/// The result of the job.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct ImportCounts {
    /// Customers that are new.
    pub added: u32,
    /// Existing customers that changed.
    pub changed: u32,
    /// Existing customers that are the same in the file.
    pub unchanged: u32,
    /// Rows that were skipped because of errors.
    pub refused: u32,
    /// Rows of duplicates that were merged into another customer, which are skipped.
    pub merged: u32,
    /// Rows that were skipped because an earlier row has their name and contacts, although their other cells differ.
    pub repeated: u32,
    /// The lines of the first of those rows.
    pub repeated_lines: Vec<usize>,
}

/// How far the job is.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ImportCursor {
    counts: ImportCounts,
    /// The next part of the input.
    part: u32,
    /// The size of the smallest part but the last, which is also how many customers one step moves.
    batch: usize,
}

impl CustomerImport {
    /// The parts of the input, the amount of work and the first cursor. Each customer is prepared and then moved.
    #[must_use]
    pub fn input(plan: &Plan) -> (Vec<&[(Customer, Index)]>, i64, ImportCursor) {
        let (mut parts, mut rest) = (Vec::new(), plan.customers.as_slice());
        while !rest.is_empty() {
            let mut bytes = 0;
            let fits = |(customer, _): &&(Customer, Index)| {
                bytes += customer.bytes();
                bytes <= STEP_BYTES_MAX
            };
            let length = rest.iter().take(STEP_CUSTOMERS_MAX).take_while(fits).count();
            let (part, others) = rest.split_at(length.max(1));
            parts.push(part);
            rest = others;
        }
        let batch = parts.iter().rev().skip(1).map(|part| part.len()).min();
        let added = plan.customers.iter().filter(|(_, version)| *version == 0).count();
        let counts = ImportCounts {
            added: added as u32,
            changed: (plan.customers.len() - added) as u32,
            unchanged: plan.unchanged,
            refused: plan.refused,
            merged: plan.merged,
            repeated: plan.repeated.len() as u32,
            repeated_lines: plan
                .repeated
                .iter()
                .take(crate::import::PROBLEMS_MAX)
                .copied()
                .collect(),
        };
        let cursor = ImportCursor { counts, part: 0, batch: batch.unwrap_or(STEP_CUSTOMERS_MAX) };
        (parts, 2 * plan.customers.len() as i64, cursor)
    }
}

impl Job for CustomerImport {
    const KIND: &str = "customer-import";
    const ROLE: Role = Role::Supervisor;
    type Cursor = ImportCursor;
    type Output = ImportCounts;

    fn step(
        tx: &Transaction<'_>,
        step: &mut Step<'_>,
        cursor: &mut ImportCursor,
    ) -> Result<Next<ImportCounts>, Failure> {
        if !step.is_committed() {
            prepare(tx, step, cursor)?;
            return Ok(Next::Continue);
        }
        let limit = cursor.batch * step.take_all();
        let moved = pending::move_first(tx, limit)?;
        step.done += moved as i64;
        if moved == limit {
            return Ok(Next::Continue);
        }
        pending::finish(tx)?;
        Ok(Next::Done(cursor.counts.clone()))
    }

    fn undo(tx: &Transaction<'_>, _: i64, cursor: &mut ImportCursor) -> Result<bool, Failure> {
        // Below version 7, no words are deleted here, which is the expensive part.
        let batches = if tx.version()? >= 7 { 1 } else { 5 };
        let is_empty = pending::discard_first(tx, batches * cursor.batch)? == 0;
        if is_empty {
            pending::finish(tx)?;
        }
        Ok(is_empty)
    }
}

/// Prepares the next parts, or publishes the import after the last.
fn prepare(
    tx: &Transaction<'_>,
    step: &mut Step<'_>,
    cursor: &mut ImportCursor,
) -> Result<(), Failure> {
    let part: Option<Vec<(Customer, Index)>> = step.part(tx, cursor.part)?;
    let refusal = match (pending::conflict(tx.db)?, part) {
        (Some(refusal), _) => refusal,
        (None, Some(mut customers)) => {
            cursor.part += 1;
            // Together they make one segment of the index of words, which saves merges.
            for _ in 1..step.take_all() {
                let more: Option<Vec<(Customer, Index)>> = step.part(tx, cursor.part)?;
                let Some(more) = more else { break };
                customers.extend(more);
                cursor.part += 1;
            }
            customers.iter().try_for_each(|(of, _)| of.check()).map_err(ErrorBody::from)?;
            step.done += customers.len() as i64;
            match pending::add(tx, step.job, &customers)? {
                Ok(()) => return Ok(()),
                Err(refusal) => refusal,
            }
        }
        (None, None) => {
            pending::publish(tx)?;
            step.commit();
            let ImportCounts { added, changed, .. } = cursor.counts;
            tx.emit(Event::CustomersImported { added, changed })?;
            return Ok(rows::log_access(
                tx,
                "imported",
                Ok(EditCounts { added, changed }),
                None,
                None,
            )?);
        }
    };
    rows::log_access(tx, "imported", Err(refusal), None, None)?;
    Err(Failure::Noted(refusal.into()))
}
