//! Makes a customer's record into the [`DataSubject`] by which all features find their rows.

use rusqlite::Connection;
use tandem_center::CustomerId;
use tandem_center::directory::DialPlan;
use tandem_store::{Catalog, DataSubject, all};

use crate::aliases;
use crate::command::{Channel, Contact, Customer};
use crate::rows::{self, Lookup, StoredCustomer};

/// A customer by id.
pub(crate) fn customer(
    db: &Connection,
    id: CustomerId,
) -> rusqlite::Result<Option<StoredCustomer>> {
    Ok(rows::find(db, &Lookup::Id(id), (0, 1))?.pop())
}

/// Whether anybody has a number or an address. Most of those in a large file are new, and this is much cheaper than reading customers.
pub(crate) fn is_known(db: &Connection, address: &str) -> rusqlite::Result<bool> {
    db.prepare_cached("SELECT 1 FROM customer_contact_current WHERE address = ?1")?
        .exists([address])
}

/// The customers who have a number or an address.
pub(crate) fn owners(
    db: &Connection,
    address: &str,
    limit: usize,
) -> rusqlite::Result<Vec<CustomerId>> {
    if !is_known(db, address)? {
        return Ok(Vec::new());
    }
    let text = "SELECT id FROM customer_current WHERE number IN
                (SELECT customer FROM customer_contact_current WHERE address = ?1) LIMIT ?2";
    let ids: Vec<String> = all(db, text, (address, limit as i64), |row| row.get(0))?;
    Ok(ids.iter().filter_map(|id| CustomerId::parse(id).ok()).collect())
}

/// Removes the contacts that another customer has too, and returns them. What is stored under them may be the other's.
pub(crate) fn take_shared(
    db: &Connection,
    customer: &mut Customer,
) -> rusqlite::Result<Vec<(Contact, CustomerId)>> {
    let mut shared = Vec::new();
    for contact in std::mem::take(&mut customer.contacts) {
        match owners(db, &contact.address, 2)?.into_iter().find(|id| *id != customer.id) {
            Some(other) => shared.push((contact, other)),
            None => customer.contacts.push(contact),
        }
    }
    Ok(shared)
}

pub(crate) fn add_contact(
    subject: &mut DataSubject,
    plan: &DialPlan,
    Contact { channel, address }: Contact,
) {
    match channel {
        Channel::Phone | Channel::Fax => subject.numbers.extend(plan.as_recorded(&address)),
        Channel::Email => subject.addresses.extend([address.to_lowercase()]),
        Channel::Wechat => subject.addresses.extend([address]),
    }
}

pub(crate) fn of(
    db: &Connection,
    catalog: &Catalog,
    plan: &DialPlan,
    customer: Customer,
) -> rusqlite::Result<DataSubject> {
    let mut subject = DataSubject {
        customer: customer.id.to_string(),
        name: customer.name,
        account: customer.account,
        postal_address: customer.address,
        aliases: aliases::of(db, customer.id)?,
        salt: rand::random(),
        ..DataSubject::default()
    };
    customer.contacts.into_iter().for_each(|contact| add_contact(&mut subject, plan, contact));
    for feature in catalog.features() {
        let ids = feature.caller_ids(db, &subject)?;
        subject.numbers.extend(ids);
    }
    Ok(subject)
}
