//! Keeps history with its customer when a number or address changes hands.
//!
//! An item without a link counts for whoever has its number or address. So it is linked before the owners change.

use tandem_center::CustomerId;
use tandem_center::directory::DialPlan;
use tandem_protocol::customer::LinkSource;
use tandem_records::customer_links;
use tandem_store::bus::Event;
use tandem_store::{DataSubject, Transaction};

use crate::command::{Channel, Contact, Customer};
use crate::rows::StoredCustomer;
use crate::{numbering, subject};

/// Runs before a customer's contacts are replaced by these. `number` is the customer's row, if they exist.
pub(crate) fn before_change(
    tx: &Transaction<'_>,
    number: Option<i64>,
    after: &[Contact],
) -> rusqlite::Result<()> {
    before_changes(tx, [(number, after)])
}

/// The same for many customers.
pub(crate) fn before_changes<'a>(
    tx: &Transaction<'_>,
    changes: impl IntoIterator<Item = (Option<i64>, &'a [Contact])>,
) -> rusqlite::Result<()> {
    if tx.version()? < 6 {
        return Ok(());
    }
    let plan = numbering::stored(tx.db)?.unwrap_or_default();
    changes.into_iter().try_for_each(|(number, after)| link(tx, &plan, number, after))
}

fn link(
    tx: &Transaction<'_>,
    plan: &DialPlan,
    number: Option<i64>,
    after: &[Contact],
) -> rusqlite::Result<()> {
    let before = number.map_or(Ok(Vec::new()), |number| crate::rows::contacts(tx.db, number))?;
    let changes = |contact: &&Contact| before.contains(contact) != after.contains(contact);
    for contact in before.iter().chain(after).filter(changes) {
        let owners = owners(tx, plan, contact)?;
        match &owners[..] {
            [] => {}
            [owner] => {
                customer_links::infer(tx, &owner.numbers, None, Some(&owner.customer))?;
                tx.emit(Event::ContactChanging { owner })?;
            }
            // One more owner changes nothing.
            _ if after.contains(contact) => {}
            [first, ..] => {
                customer_links::infer(tx, &first.numbers, None, None)?;
                tx.emit(Event::SharedContactChanging { owners: &owners })?;
            }
        }
    }
    Ok(())
}

/// Runs before a merge. A contact that only these two share was one person's all along.
pub(crate) fn before_merge(
    tx: &Transaction<'_>,
    kept: &Customer,
    duplicate: &StoredCustomer,
) -> rusqlite::Result<()> {
    if tx.version()? < 6 {
        return Ok(());
    }
    let plan = numbering::stored(tx.db)?.unwrap_or_default();
    for contact in &duplicate.customer.contacts {
        let owners = owners(tx, &plan, contact)?;
        let heir = owners.iter().find(|owner| owner.customer == kept.id.to_string());
        if let Some(owner) = heir.filter(|_| owners.len() == 2) {
            for replaced in [None, Some(LinkSource::Shared)] {
                customer_links::infer(tx, &owner.numbers, replaced, Some(&owner.customer))?;
            }
            tx.emit(Event::ContactChanging { owner })?;
        }
    }
    before_change(tx, Some(duplicate.number), &[])
}

/// The customers who have a contact, each with their name and that contact in all its notations.
fn owners(
    tx: &Transaction<'_>,
    plan: &DialPlan,
    contact: &Contact,
) -> rusqlite::Result<Vec<DataSubject>> {
    let mut ids: Vec<CustomerId> = match contact.channel {
        Channel::Phone | Channel::Fax => super::owners(tx.db, plan, &contact.address)?,
        Channel::Email | Channel::Wechat => {
            subject::owners(tx.db, &contact.address, super::OWNERS_MAX)?
        }
    };
    ids.sort_unstable();
    let owner = |id: CustomerId| {
        let customer = id.to_string();
        let name = crate::shared::name_of(tx.db, &customer)?.unwrap_or_default();
        let mut owner = DataSubject { customer, name, ..DataSubject::default() };
        subject::add_contact(&mut owner, plan, contact.clone());
        Ok(owner)
    };
    ids.into_iter().map(owner).collect()
}
