//! Keeps a customer's conversations with them when one of their numbers or addresses changes hands.

use tandem_store::Transaction;
use tandem_store::bus::Event;

use crate::timeline::conversations_of;
use crate::update::ConversationUpdate;

pub(crate) fn handle(tx: &Transaction<'_>, event: Event<'_>) -> rusqlite::Result<()> {
    let (Event::ContactChanging { owner } | Event::SharedContactChanging { owner }) = event else {
        return Ok(());
    };
    for number in conversations_of(tx.db, owner)? {
        let mut update = ConversationUpdate::load(tx, number)?;
        if update.it.who.customer.is_none() && owner.may_be_called(update.it.who.name.as_deref()) {
            update.it.who.customer = Some(owner.customer.clone());
            update.save("changed")?;
        }
    }
    Ok(())
}
