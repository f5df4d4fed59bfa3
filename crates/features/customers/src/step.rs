//! The customer with the caller's number, for the step `customer` of flows. The sales feature runs that step, and adds the
//! customer's value.

use rusqlite::Connection;
use serde_json::{Value, json};
use tandem_center::CustomerId;

use crate::rows::{self, Lookup};

/// The customer's id and what a flow can save of them, if exactly one customer has this number.
pub fn caller(db: &Connection, number: &Lookup) -> rusqlite::Result<Option<(CustomerId, Value)>> {
    let found = rows::find(db, number, (0, 2))?;
    let [stored] = &found[..] else { return Ok(None) };
    let (customer, mut all) = (&stored.customer, json!(stored.customer.fields));
    all["customer_name"] = json!(customer.name);
    all["customer_account"] = json!(customer.account);
    all["customer_class"] = json!(customer.class);
    Ok(Some((customer.id, all)))
}
