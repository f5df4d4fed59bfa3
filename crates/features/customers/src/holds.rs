//! Legal holds on customers. Since version 7.
//!
//! Nothing is marked when a hold is placed. Whatever is about to delete an item asks whose it is, so a hold covers later items too.
//! In doubt an item stays: one without a customer is held if a held customer has one of its numbers or addresses.

use rusqlite::Connection;
use tandem_api::auth::recording_access::Held;
use tandem_center::CustomerId;
use tandem_records::customer_links;
use tandem_store::jobs::{self, Job as _};
use tandem_store::{Failure, Transaction, all};

use crate::erasure_job::CustomerErasure;
use crate::http::views::customer_not_found;
use crate::{links, numbering, subject};

/// How long an item that is due to expire stays before its hold is checked again.
pub const CHECK_AGAIN_MS: i64 = 86_400_000;

/// Customers with the same address that are checked.
const OWNERS_MAX: usize = 1_000;

tandem_protocol::errors! {
    /// Release the hold first.
    pub customer_on_hold(): Conflict, "the customer is on legal hold, so their data cannot be deleted or given to somebody else", "该客户处于法律保全状态，其数据不能删除或改归他人";
    customer_being_erased(): Conflict, "the customer is being erased", "正在清除该客户的数据";
}

/// Whether anybody is on hold.
pub fn exist(db: &Connection) -> rusqlite::Result<bool> {
    db.prepare_cached("SELECT 1 FROM customer_hold")?.exists([])
}

/// Whether a hold covers an item with this customer, or without one and with these numbers and addresses.
pub fn cover<'a>(
    db: &Connection,
    customer: Option<&str>,
    contacts: impl IntoIterator<Item = &'a String>,
) -> rusqlite::Result<bool> {
    if let Some(id) = customer {
        return Ok(read(db, id)?.is_some());
    }
    let plan = numbering::stored(db)?.unwrap_or_default();
    for contact in contacts {
        let mut owners = links::owners(db, &plan, contact)?;
        owners.extend(subject::owners(db, contact, OWNERS_MAX)?);
        owners.extend(subject::owners(db, &contact.to_lowercase(), OWNERS_MAX)?);
        for owner in owners {
            if read(db, &owner.to_string())?.is_some() {
                return Ok(true);
            }
        }
    }
    Ok(false)
}

pub(crate) fn cover_call(db: &Connection, call: &str) -> rusqlite::Result<bool> {
    if !exist(db)? {
        return Ok(false);
    }
    let customer = customer_links::read(db, call)?.and_then(|link| link.customer);
    let number = customer_links::number_of(db, call)?;
    cover(db, customer.as_deref(), &number)
}

pub(crate) fn read(db: &Connection, id: &str) -> rusqlite::Result<Option<Held>> {
    let text = "SELECT agent, since_ms, reason FROM customer_hold WHERE id = ?1";
    let mut found = all(db, text, [id], |row| {
        let (by, since, reason): (Option<String>, i64, String) = row.try_into()?;
        Ok(Held { by, since: since.cast_unsigned(), reason })
    })?;
    Ok(found.pop())
}

/// Refuses a change of whose an item is, if that would take it out of a hold.
pub fn require_still_covered(was_covered: bool, is_covered: bool) -> Result<(), Failure> {
    if was_covered && !is_covered { Err(customer_on_hold().into()) } else { Ok(()) }
}

/// Refuses to remove a customer who is on hold.
pub(crate) fn require_none(db: &Connection, id: CustomerId) -> Result<(), Failure> {
    if read(db, &id.to_string())?.is_some() { Err(customer_on_hold().into()) } else { Ok(()) }
}

/// A customer who is on hold already keeps the first reason.
pub(crate) fn place(tx: &Transaction<'_>, id: CustomerId, reason: &str) -> Result<(), Failure> {
    subject::customer(tx.db, id)?.ok_or_else(|| customer_not_found(id))?;
    let id = id.to_string();
    if jobs::unfinished(tx.db, CustomerErasure::KIND)?.iter().any(|job| job.view.about == id) {
        return Err(customer_being_erased().into());
    }
    let text = "INSERT OR IGNORE INTO customer_hold VALUES (?1, ?2, ?3, ?4)";
    Ok(tx.run(text, (id, reason, tx.at, tx.person()))?)
}

pub(crate) fn release(tx: &Transaction<'_>, id: CustomerId) -> rusqlite::Result<()> {
    tx.run("DELETE FROM customer_hold WHERE id = ?1", [id.to_string()])
}

/// The customer who stays in a merge gets the duplicate's hold.
pub(crate) fn inherit(
    tx: &Transaction<'_>,
    duplicate: CustomerId,
    kept: CustomerId,
) -> rusqlite::Result<()> {
    let text = "INSERT OR IGNORE INTO customer_hold SELECT ?2, reason, since_ms, agent FROM customer_hold WHERE id = ?1";
    tx.run(text, [duplicate.to_string(), kept.to_string()])
}
