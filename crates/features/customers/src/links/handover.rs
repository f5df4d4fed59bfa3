//! Keeps history with its customer when a number or address changes hands.
//!
//! An item without a link counts for whoever has its number or address. So it is linked before the owners change.

use tandem_center::CustomerId;
use tandem_protocol::customer::LinkSource;
use tandem_records::customer_links;
use tandem_store::bus::Event;
use tandem_store::{DataSubject, Transaction};

use crate::command::{Channel, Contact, Customer};
use crate::{numbering, subject};

/// Runs before a customer's contacts are replaced by these. `number` is the customer's row, if they exist.
pub(crate) fn before_change(
    tx: &Transaction<'_>,
    number: Option<i64>,
    after: &[Contact],
) -> rusqlite::Result<()> {
    if tx.version()? < 6 {
        return Ok(());
    }
    let before = number.map_or(Ok(Vec::new()), |number| crate::rows::contacts(tx.db, number))?;
    let changes = |contact: &&Contact| before.contains(contact) != after.contains(contact);
    for contact in before.iter().chain(after).filter(changes) {
        match holder(tx, contact)? {
            None => {}
            Some(several) if several.customer.is_empty() => {
                customer_links::infer(tx, &several.numbers, None, None)?;
            }
            Some(owner) => {
                customer_links::infer(tx, &owner.numbers, None, Some(&owner.customer))?;
                tx.emit(Event::ContactChanging { owner: &owner })?;
            }
        }
    }
    Ok(())
}

/// Runs after a merge, with both records as they were. A number that only these two shared was one person's all along.
pub(crate) fn after_merge(
    tx: &Transaction<'_>,
    kept: &Customer,
    duplicate: &Customer,
) -> rusqlite::Result<()> {
    for contact in duplicate.contacts.iter().filter(|contact| kept.contacts.contains(contact)) {
        if let Some(owner) = holder(tx, contact)?.filter(|owner| !owner.customer.is_empty()) {
            customer_links::infer(
                tx,
                &owner.numbers,
                Some(LinkSource::Shared),
                Some(&owner.customer),
            )?;
        }
    }
    Ok(())
}

/// A contact in all its notations, if anybody has it. The customer is empty if several do.
fn holder(tx: &Transaction<'_>, contact: &Contact) -> rusqlite::Result<Option<DataSubject>> {
    let plan = numbering::stored(tx.db)?.unwrap_or_default();
    let owners: Vec<CustomerId> = match contact.channel {
        Channel::Phone | Channel::Fax => super::owners(tx.db, &plan, &contact.address)?,
        Channel::Email | Channel::Wechat => subject::owners(tx.db, &contact.address, 2)?,
    };
    let customer = match owners[..] {
        [] => return Ok(None),
        [only] => only.to_string(),
        _ => String::new(),
    };
    let mut holder = DataSubject { customer, ..DataSubject::default() };
    subject::add_contact(&mut holder, &plan, contact.clone());
    Ok(Some(holder))
}
