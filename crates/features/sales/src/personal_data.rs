//! Export, erasure and merging of a buyer's orders.
//!
//! Names, addresses and texts are in the work order. Here an order only names its buyer and its call, so an erasure removes
//! these two, and the sales figures do not change.

use rusqlite::Connection;
use tandem_store::erasure::{Batch, Erasable, ErasureReport};
use tandem_store::{Failure, PersonalData, Transaction};
use tandem_work_orders::sales::EXPIRED;

use crate::order::{self, SalesOrder, SalesState};
use crate::value;

/// Orders that one command erases or moves. Each may have 100 lines.
const ORDERS_MAX: usize = 10;

pub(crate) fn export(
    db: &Connection,
    customer: &str,
    now: i64,
    data: &mut PersonalData,
) -> rusqlite::Result<()> {
    for order in order::of_customer(db, customer, usize::MAX)? {
        data.add("sales-orders", &order);
    }
    let profile = value::profile(db, customer, now)?;
    if profile.value.is_some() {
        data.add("customer-value", &profile);
    }
    Ok(())
}

/// An erased order is no longer the customer's, so `after` only counts the steps.
pub(crate) fn find(db: &Connection, customer: &str, after: i64) -> rusqlite::Result<Erasable> {
    let orders = order::of_customer(db, customer, ORDERS_MAX)?;
    let numbers: Vec<i64> = orders.iter().map(|order| order.number).collect();
    let next = (numbers.len() == ORDERS_MAX).then_some(after + 1);
    Ok(Erasable { batch: Batch::of(&numbers), commands: Vec::new(), next })
}

pub(crate) fn erase(
    tx: &Transaction<'_>,
    batch: &Batch,
    report: &mut ErasureReport,
) -> rusqlite::Result<()> {
    for number in batch.read::<Vec<i64>>()? {
        // It may have expired since it was found.
        let Some(before) = order::read(tx.db, number)? else { continue };
        order::save(tx, Some(&before), without_buyer(&before))?;
        report.count("sales-orders", 1);
    }
    Ok(())
}

/// Returns true when the duplicate has no order left.
pub(crate) fn merge(tx: &Transaction<'_>, duplicate: &str, kept: &str) -> rusqlite::Result<bool> {
    let orders = order::of_customer(tx.db, duplicate, ORDERS_MAX)?;
    for before in &orders {
        let moved = SalesOrder { customer: Some(kept.to_owned()), ..before.clone() };
        order::save(tx, Some(before), moved)?;
    }
    Ok(orders.len() < ORDERS_MAX)
}

/// The work order has expired, or an administrator has deleted its content, which also closes it.
pub(crate) fn follow_work_order(
    tx: &Transaction<'_>,
    number: i64,
    what: &str,
) -> Result<(), Failure> {
    let Some(mut before) = order::read(tx.db, number)? else { return Ok(()) };
    if what == EXPIRED {
        return Ok(order::delete(tx, &before)?);
    }
    // It is cancelled while it still names its call, whose revenue follows.
    if [SalesState::Open, SalesState::Shipped].contains(&before.state) {
        let cancelled = SalesOrder { state: SalesState::Cancelled, net: 0, ..before.clone() };
        order::save(tx, Some(&before), cancelled.clone())?;
        before = cancelled;
    }
    order::save(tx, Some(&before), without_buyer(&before))?;
    Ok(tx.request_purge()?)
}

fn without_buyer(order: &SalesOrder) -> SalesOrder {
    SalesOrder { customer: None, call: None, ..order.clone() }
}
