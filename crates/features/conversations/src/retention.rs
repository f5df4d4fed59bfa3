//! Deletes a closed conversation after its channel's `keep_days`, unless its customer is on legal hold.

use rusqlite::Connection;
use tandem_customers::holds;
use tandem_protocol::words::word;
use tandem_records::customer_links;
use tandem_store::all;
use tandem_store::bus::Event;
use tandem_store::interaction::Source;

use crate::conversation::{CALLER, Conversation};
use crate::update::{self, ConversationUpdate, Step, count};

/// Whether a legal hold covers a conversation, or the one that it was merged into.
///
/// # Errors
/// The rows cannot be read.
pub fn is_on_hold(db: &Connection, number: i64) -> rusqlite::Result<bool> {
    if !holds::exist(db)? {
        return Ok(false);
    }
    let (mut next, mut seen) = (Some(number), Vec::new());
    while let Some(number) = next.filter(|number| !seen.contains(number)) {
        let Some((it, _)) = update::read(db, number)? else { break };
        if is_covered(db, &it)? {
            return Ok(true);
        }
        seen.push(number);
        next = it.merged_into;
    }
    Ok(false)
}

/// Whether a hold covers a conversation through its own customer or addresses.
pub(crate) fn is_covered(db: &Connection, it: &Conversation) -> rusqlite::Result<bool> {
    let contacts = it.who.phone.iter().chain(&it.who.email).chain([&it.address]);
    Ok(holds::exist(db)? && holds::cover(db, it.who.customer.as_deref(), contacts)?)
}

/// Whether a call came from a web chat that is on hold.
pub(crate) fn holds_call(db: &Connection, call: &str) -> rusqlite::Result<bool> {
    if !holds::exist(db)? {
        return Ok(false);
    }
    let caller = customer_links::number_of(db, call)?;
    let chat = caller.and_then(|id| id.strip_prefix(CALLER)?.parse::<i64>().ok());
    chat.map_or(Ok(false), |number| is_on_hold(db, number))
}

impl ConversationUpdate<'_> {
    pub(crate) fn expire(self) -> Step {
        if !is_on_hold(self.tx.db, self.it.number)? {
            return self.forget();
        }
        let again = (word(&self.it.state), self.tx.at + holds::CHECK_AGAIN_MS);
        Ok(self.tx.set_deadlines(self.it.number, &[again])?)
    }

    fn forget(self) -> Step {
        let (tx, number) = (self.tx, self.it.number);
        let (id, began) = (&*number.to_string(), self.it.began);
        tx.emit(Event::InteractionExpiring { source: Source::Conversation, id, began })?;
        let faxes = "SELECT number FROM said WHERE conversation = ?1 AND body -> 'fax' IS NOT NULL";
        for message in all(tx.db, faxes, [number], |row| row.get(0))? {
            crate::fax::forget(tx, message)?;
        }
        tx.run("DELETE FROM said WHERE conversation = ?1", [number])?;
        count(tx, "forgotten", tx.db.changes() as i64)?;
        tx.run("DELETE FROM conversation_recipient WHERE conversation = ?1", [number])?;
        tx.run("DELETE FROM conversation_mark WHERE conversation = ?1", [number])?;
        tx.run("DELETE FROM conversation_person WHERE conversation = ?1", [number])?;
        tx.run("DELETE FROM fax_of_order WHERE conversation = ?1", [number])?;
        tx.run("DELETE FROM conversation WHERE number = ?1", [number])?;
        Ok(tx.forget(number)?)
    }
}
