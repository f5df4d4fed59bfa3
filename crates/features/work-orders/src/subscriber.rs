//! Keeps a customer's orders with them when one of their numbers or addresses changes hands.

use tandem_customers::shared::owner_among;
use tandem_store::Transaction;
use tandem_store::bus::Event;

use crate::order::{self, Reporter};
use crate::timeline::reported_by;
use crate::update::OrderUpdate;

#[expect(clippy::wildcard_enum_match_arm, reason = "a subscriber picks its events")]
pub(crate) fn handle(tx: &Transaction<'_>, event: Event<'_>) -> rusqlite::Result<()> {
    let owners = match event {
        Event::ContactChanging { owner } => std::slice::from_ref(owner),
        Event::SharedContactChanging { owners } => owners,
        _ => return Ok(()),
    };
    for (_, number) in reported_by(tx.db, &owners[0])? {
        let unlinked =
            order::read(tx.db, number)?.filter(|order| order.reporter.customer.is_none());
        let Some(mut order) = unlinked else { continue };
        let Reporter { name, phone, email, customer, .. } = &mut order.reporter;
        *customer = owner_among(tx.db, owners, name.as_deref(), [phone, email])?;
        // An order without a contact of its own follows its conversation.
        order.is_unclaimed = customer.is_none() && (phone.is_some() || email.is_some());
        order.version = tx.index;
        OrderUpdate::of(tx)?.save(&mut order)?;
    }
    Ok(())
}
