//! Whether a legal hold on a customer covers a work order.

use rusqlite::Connection;
use tandem_customers::holds;

use crate::order::{self, WorkOrder};

/// An order is covered through its requester, the conversation that it was made from, or the order that it is a part of.
pub(crate) fn cover(db: &Connection, order: &WorkOrder) -> rusqlite::Result<bool> {
    if !holds::exist(db)? {
        return Ok(false);
    }
    let reporter = &order.reporter;
    let contacts = reporter.phone.iter().chain(&reporter.email);
    if holds::cover(db, reporter.customer.as_deref(), contacts)? {
        return Ok(true);
    }
    if let Some(number) = conversation(order).filter(|_| reporter.customer.is_none())
        && tandem_conversations::is_on_hold(db, number)?
    {
        return Ok(true);
    }
    let parent = order.parent.map(|number| order::read(db, number)).transpose()?.flatten();
    parent.map_or(Ok(false), |parent| cover(db, &parent))
}

/// An order that a flow has opened may name its conversation only in its reference.
fn conversation(order: &WorkOrder) -> Option<i64> {
    order.reporter.conversation.or_else(|| {
        let rest = order.reference.as_deref()?.strip_prefix("flow conversation-")?;
        rest.split('-').next()?.parse().ok()
    })
}
