//! Protects the reporters of the confidential orders that version 4 stored.
//!
//! Version 4 forgot a reporter's details when they were edited, although texts still name them. This job takes them from
//! where they are left: notices to partners, the record of the call, and the conversation that the order came from. It also
//! hides the order's number in the reporter's conversations.

use tandem_conversations::sealed::{hide_order, writer_of};
use tandem_store::jobs::{Job, Next, Step};
use tandem_store::{Failure, Migration, Transaction, all, job_migration};

use super::confidential::revealed_to;
use super::order::{self, Reporter, SUBJECT, WorkOrder};
use super::update::OrderUpdate;

/// Orders that one step looks at.
const ORDERS_PER_STEP: i64 = 50;

/// What the desk calls a conversation in the context of a reporter.
const CONVERSATION_KEYS: [&str; 2] = ["Conversation", "会话"];

pub(crate) const START: Migration =
    job_migration!(version 5, kind "protect-reporters", cursor "0", if_rows_in "work_order");

/// The job.
#[derive(Debug)]
pub(crate) struct ProtectReporters;

impl Job for ProtectReporters {
    const KIND: &str = "protect-reporters";
    const CAN_CANCEL: bool = false;
    /// The last order that is done.
    type Cursor = i64;
    type Output = ();

    fn step(
        tx: &Transaction<'_>,
        step: &mut Step<'_>,
        after: &mut i64,
    ) -> Result<Next<()>, Failure> {
        let count = "SELECT accepted - forgotten FROM order_count";
        step.total = tx.db.query_row(count, [], |row| row.get(0))?;
        let next = "number > ?1 ORDER BY number LIMIT ?2";
        let (update, orders) =
            (OrderUpdate::of(tx)?, order::those(tx.db, next, [*after, ORDERS_PER_STEP])?);
        let is_last = (orders.len() as i64) < ORDERS_PER_STEP;
        for order in orders {
            (*after, step.done) = (order.number, step.total.min(step.done + 1));
            if order.concealed || !revealed_to(tx.db, order.number)?.is_empty() {
                update.protect(order)?;
            }
        }
        Ok(if is_last { Next::Done(()) } else { Next::Continue })
    }
}

impl OrderUpdate<'_> {
    fn protect(&self, mut order: WorkOrder) -> Result<(), Failure> {
        let context = &order.reporter.context;
        let origin = CONVERSATION_KEYS.iter().find_map(|key| context.get(*key)?.parse().ok());
        if self.has_step(order.number, "edit", "")? {
            let known = order.former_reporters.len();
            for former in self.traces(&order, origin)? {
                // With more traces than an order keeps, the first ones are those of its reporter.
                order.remember_reporter(former);
            }
            if order.former_reporters.len() > known {
                self.save(&mut order)?;
            }
        }
        let reporters = order.former_reporters.iter().chain([&order.reporter]);
        let addresses: Vec<_> = reporters.flat_map(|of| of.phone.iter().chain(&of.email)).collect();
        hide_order(self.tx, order.number, &addresses, origin)
    }

    /// What other rows say about the reporter of an order.
    fn traces(&self, order: &WorkOrder, origin: Option<i64>) -> rusqlite::Result<Vec<Reporter>> {
        let text = "SELECT body ->> '$.to.name', body ->> '$.to.phone', body ->> '$.to.email' FROM outbox
                    WHERE subject = ?1 AND about = ?2 AND json_valid(body)
                    UNION SELECT from_name, from_number, NULL FROM cdr WHERE call = ?3 AND direction = 'inbound' ORDER BY 1, 2, 3";
        let values = (SUBJECT, order.number, &order.reporter.call);
        let mut found: Vec<(_, _, _)> = all(self.tx.db, text, values, |row| row.try_into())?;
        let writer = origin.map(|number| writer_of(self.tx.db, number)).transpose()?.flatten();
        found.extend(writer.map(|who| (who.name, who.phone, who.email)));
        let reporter =
            |(name, phone, email)| Reporter { name, phone, email, ..Reporter::default() };
        Ok(found.into_iter().map(reporter).collect())
    }
}
