//! Customers in the search across features and in the live totals.

use rusqlite::Connection;
use tandem_api::auth::level::Level as _;
use tandem_store::views::{self, SearchHit, SearchQuery, Totals};

use crate::permissions::EDIT_CUSTOMERS;
use crate::rows::{self, Lookup, StoredCustomer};

pub(crate) fn search(db: &Connection, query: &SearchQuery<'_>) -> rusqlite::Result<Vec<SearchHit>> {
    if !query.requester.role.has(EDIT_CUSTOMERS) {
        return Ok(Vec::new());
    }
    let numbers = crate::search::matches(db, query.plan, query.text, query.limit)?;
    let mut found = rows::find(db, &Lookup::Among(tandem_store::json(&numbers)), (0, query.limit))?;
    found.sort_by_key(|stored| numbers.iter().position(|number| *number == stored.number));
    let hit = |StoredCustomer { customer, changed, .. }| {
        let contact = customer.contacts.into_iter().next().map(|contact| contact.address);
        SearchHit {
            kind: "customer",
            id: customer.id.to_string(),
            title: customer.name,
            detail: Vec::from_iter(customer.account.into_iter().chain(contact)).join(" · "),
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
