//! Keeps a customer's conversations with them when one of their numbers or addresses changes hands, and findable by their name.

use tandem_customers::shared::owner_among;
use tandem_store::bus::Event;
use tandem_store::{Transaction, all};

use crate::identity::confirmed;
use crate::timeline::conversations_of;
use crate::update::ConversationUpdate;

/// A customer's latest conversations that are indexed again. Older ones are found by the former name.
const REINDEXED_MAX: i64 = 1_000;

#[expect(clippy::wildcard_enum_match_arm, reason = "a subscriber picks its events")]
pub(crate) fn handle(tx: &Transaction<'_>, event: Event<'_>) -> rusqlite::Result<()> {
    let owners = match event {
        Event::ContactChanging { owner } => std::slice::from_ref(owner),
        Event::SharedContactChanging { owners } => owners,
        Event::CustomerSaved { customer, is_new: false } if tx.version()? >= 7 => {
            let text =
                "SELECT number FROM conversation WHERE customer = ?1 ORDER BY number DESC LIMIT ?2";
            let numbers: Vec<i64> = all(tx.db, text, (customer, REINDEXED_MAX), |row| row.get(0))?;
            return numbers.into_iter().try_for_each(|number| tx.reindex(number));
        }
        _ => return Ok(()),
    };
    for number in conversations_of(tx.db, &owners[0])? {
        let mut update = ConversationUpdate::load(tx, number)?;
        update.classify_details()?;
        let who = confirmed(tx.db, &update.it, &update.lifecycle)?;
        if who.customer.is_none() {
            let owner = owner_among(tx.db, owners, who.name.as_deref(), [&who.phone, &who.email])?;
            update.lifecycle.is_unclaimed = owner.is_none();
            update.it.who.customer = owner;
            update.save("changed")?;
        }
    }
    Ok(())
}
