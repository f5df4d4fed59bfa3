//! Keeps a customer's orders with them when one of their numbers or addresses changes hands, or a conversation is linked to them.
//! Orders in a customer's name follow when that name changes.

use tandem_conversations::conversation::{SUBJECT as CONVERSATION, Writer};
use tandem_conversations::sealed::writer_of;
use tandem_customers::bus::CustomerRenamed;
use tandem_customers::shared::{contacts, owner_among};
use tandem_store::bus::Event;
use tandem_store::{DataSubject, Transaction};

use crate::order::{self, Reporter};
use crate::timeline::reported_by;
use crate::update::OrderUpdate;

/// The newest orders of a customer that follow a change of name. Older ones keep theirs, because a command must be short.
const RENAMED_MAX: usize = 100;

#[expect(clippy::wildcard_enum_match_arm, reason = "a subscriber picks its events")]
pub(crate) fn handle(tx: &Transaction<'_>, event: Event<'_>) -> rusqlite::Result<()> {
    let owners = match event {
        Event::ContactChanging { owner } => std::slice::from_ref(owner),
        Event::SharedContactChanging { owners } => owners,
        Event::ChangePublished { subject: CONVERSATION, about, .. } => {
            return follow_conversation(tx, about);
        }
        _ => return event.of().map_or(Ok(()), |renamed| follow_name(tx, renamed)),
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

fn follow_name(tx: &Transaction<'_>, renamed: &CustomerRenamed) -> rusqlite::Result<()> {
    let CustomerRenamed { customer, former, name } = renamed;
    let mut person =
        DataSubject { customer: customer.clone(), name: former.clone(), ..DataSubject::default() };
    for (channel, address) in contacts(tx.db, customer)? {
        match channel.as_str() {
            "phone" | "fax" => person.numbers.insert(address),
            "email" => person.addresses.insert(address.to_lowercase()),
            _ => person.addresses.insert(address),
        };
    }
    for (_, number) in reported_by(tx.db, &person)?.into_iter().rev().take(RENAMED_MAX) {
        let Some(mut order) = order::read(tx.db, number)? else { continue };
        if order.follow_name(former, name) {
            order.version = tx.index;
            OrderUpdate::of(tx)?.save(&mut order)?;
        }
    }
    Ok(())
}

/// The customer is stored in the order, because it may outlive its conversation.
fn follow_conversation(tx: &Transaction<'_>, conversation: i64) -> rusqlite::Result<()> {
    let following = "body ->> '$.reporter.conversation' = ?1 AND body ->> 'follows_conversation' ORDER BY number";
    for mut order in order::those(tx.db, following, [conversation])? {
        // A deleted conversation names nobody.
        let who = writer_of(tx.db, conversation)?.filter(|who| *who != Writer::default());
        if let Some(who) = who.filter(|who| who.customer != order.reporter.customer) {
            (order.reporter.customer, order.version) = (who.customer, tx.index);
            OrderUpdate::of(tx)?.save(&mut order)?;
        }
    }
    Ok(())
}
