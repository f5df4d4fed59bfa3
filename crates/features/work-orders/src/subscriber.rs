//! Keeps a customer's orders with them when one of their numbers or addresses changes hands.

use tandem_store::Transaction;
use tandem_store::bus::Event;

use crate::order;
use crate::timeline::reported_by;
use crate::update::OrderUpdate;

pub(crate) fn handle(tx: &Transaction<'_>, event: Event<'_>) -> rusqlite::Result<()> {
    let (Event::ContactChanging { owner } | Event::SharedContactChanging { owner }) = event else {
        return Ok(());
    };
    for (_, number) in reported_by(tx.db, owner)? {
        let unlinked = order::read(tx.db, number)?.filter(|order| {
            order.reporter.customer.is_none() && owner.may_be_called(order.reporter.name.as_deref())
        });
        let Some(mut order) = unlinked else { continue };
        (order.reporter.customer, order.version) = (Some(owner.customer.clone()), tx.index);
        OrderUpdate::of(tx)?.save(&mut order)?;
    }
    Ok(())
}
