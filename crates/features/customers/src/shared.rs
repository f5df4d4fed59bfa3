//! What other features need of customers, so that none of them names these tables.

use rusqlite::Connection;
use tandem_store::{DataSubject, all, json};

/// The ids of the customers who have any of these addresses, two at most.
pub fn owners(db: &Connection, addresses: &[&String]) -> rusqlite::Result<Vec<String>> {
    let text = "SELECT id FROM customer_current WHERE number IN
                (SELECT customer FROM customer_contact_current WHERE address IN (SELECT value FROM json_each(?1))) LIMIT 2";
    all(db, text, [json(&addresses)], |row| row.get(0))
}

/// Whose item it is, of the customers who have one of its contacts. Its name decides between several, or else its other contact.
pub fn owner_among(
    db: &Connection,
    candidates: &[DataSubject],
    name: Option<&str>,
    contacts: [&Option<String>; 2],
) -> rusqlite::Result<Option<String>> {
    let only = candidates.first().filter(|_| candidates.len() == 1);
    if let Some(owner) = only.or_else(|| DataSubject::named(candidates, name)) {
        return Ok(Some(owner.customer.clone()));
    }
    let is_other = |contact: &&String| candidates.iter().all(|one| !one.numbers.contains(*contact));
    for contact in contacts.into_iter().flatten().filter(is_other) {
        if let [only] = &owners(db, &[&contact.to_lowercase()])?[..] {
            return Ok(Some(only.clone()));
        }
    }
    Ok(None)
}

/// A customer's name; none if the customer was deleted.
pub fn name_of(db: &Connection, id: &str) -> rusqlite::Result<Option<String>> {
    Ok(all(db, "SELECT name FROM customer_current WHERE id = ?1", [id], |row| row.get(0))?.pop())
}

/// A customer's addresses with their kinds, the preferred one first.
pub fn contacts(db: &Connection, id: &str) -> rusqlite::Result<Vec<(String, String)>> {
    let text = "SELECT channel, address, place FROM customer_contact_current
                WHERE customer = (SELECT number FROM customer_current WHERE id = ?1) ORDER BY place";
    all(db, text, [id], |row| row.try_into())
}

/// The id of the customer with this account number.
pub fn by_account(db: &Connection, account: &str) -> rusqlite::Result<Option<String>> {
    Ok(all(db, "SELECT id FROM customer_current WHERE account = ?1", [account], |row| row.get(0))?
        .pop())
}

/// Prepares a check of many ids: whether each is a customer's, or that of one who is being imported.
pub fn existence(db: &Connection) -> rusqlite::Result<impl FnMut(&str) -> rusqlite::Result<bool>> {
    let text = "SELECT 1 FROM customer WHERE id = ?1 UNION ALL SELECT 1 FROM customer_pending WHERE id = ?1";
    let mut statement = db.prepare_cached(text)?;
    Ok(move |id: &str| statement.exists([id]))
}
