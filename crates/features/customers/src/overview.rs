//! Customers in the search across features and in the live totals.

use rusqlite::Connection;
use tandem_protocol::words::Role;
use tandem_store::views::{self, SearchHit, SearchQuery, Totals};

use crate::rows::{self, Lookup, StoredCustomer};

/// By a whole number, a mail address, an account number, or parts of the name and the postal address. Each way has an index.
pub(crate) fn search(db: &Connection, query: &SearchQuery<'_>) -> rusqlite::Result<Vec<SearchHit>> {
    let mut found: Vec<StoredCustomer> = Vec::new();
    if query.requester.role < Role::Agent {
        return Ok(Vec::new());
    }
    let text = query.text.to_owned();
    let mut owners = Vec::new();
    for address in query.phone().into_iter().chain([text.clone(), text.to_lowercase()]) {
        owners.extend(crate::subject::owners(db, &address, query.limit)?);
    }
    let ways = owners
        .into_iter()
        .map(Lookup::Id)
        .chain([Lookup::Account(text.clone()), Lookup::Words(text)]);
    for lookup in ways {
        for stored in rows::find(db, &lookup, (0, query.limit))? {
            if found.iter().all(|known| known.number != stored.number) {
                found.push(stored);
            }
        }
    }
    let hit = |StoredCustomer { customer, changed, .. }| {
        let contact = customer.contacts.into_iter().next().map(|contact| contact.address);
        SearchHit {
            kind: "customer",
            id: customer.id.to_string(),
            title: customer.name,
            detail: customer.account.or(contact).unwrap_or_default(),
            at: Some(changed.0 as i64),
        }
    };
    Ok(found.into_iter().map(hit).collect())
}

pub(crate) fn totals(db: &Connection) -> rusqlite::Result<Totals> {
    // Counting the view would read every row.
    let text = "SELECT (SELECT count(*) FROM customer) + (SELECT count(*) FROM customer_published
                WHERE number NOT IN (SELECT number FROM customer)) AS customers";
    views::totals(db, text, [])
}
