//! Notices about confidential work orders, whose text only their recipient may read.
//!
//! An order's number beside its reporter's address would tell everybody in the queue who reported it. The text of a sealed
//! notice is stored under a key of the message that desks and the search never get.

use rusqlite::Connection;
use tandem_store::{Failure, Transaction, all, json, of_json};

use super::conversation::{Conversation, MessageFile, MessageSource, SUBJECT, Writer};
use super::query::{last_of, messages};
use super::update::{self, ConversationUpdate, Step};

/// What a sealed notice says.
pub(crate) struct Sealed {
    pub(crate) text: String,
    /// Of a mail.
    pub(crate) subject: Option<String>,
    pub(crate) files: Vec<MessageFile>,
}

/// None if the message is not sealed.
pub(crate) fn open(from: &Connection, message: i64) -> rusqlite::Result<Option<Sealed>> {
    let text = "SELECT body ->> '$.sealed.text', body ->> '$.sealed.subject', coalesce(body -> '$.sealed.files', '[]') FROM said
                WHERE number = ?1 AND body ->> 'is_sealed'";
    let read = |row: &rusqlite::Row<'_>| {
        Ok(Sealed { text: row.get(0)?, subject: row.get(1)?, files: of_json(row, 2)? })
    };
    Ok(all(from, text, [message], read)?.pop())
}

impl ConversationUpdate<'_> {
    /// Seals a notice. A mail that began the conversation takes the subject with it.
    pub(crate) fn seal(&mut self, message: i64, subject: Option<String>) -> Step {
        let (tx, number) = (self.tx, self.it.number);
        let earlier = "SELECT 1 FROM said WHERE conversation = ?1 AND number < ?2";
        let is_first = !tx.db.prepare_cached(earlier)?.exists([number, message])?;
        let subject = if is_first { Some(std::mem::take(&mut self.it.subject)) } else { subject };
        if last_of(tx.db, number, "who NOT IN ('event', 'whisper')")? == message {
            self.it.last_text.clear();
        }
        tx.run(
            "UPDATE said SET log_index = ?2, body = json_set(body, '$.text', '', '$.files', json('[]'), '$.is_sealed', json('true'),
             '$.sealed', json_object('text', body ->> 'text', 'subject', ?3, 'files', body -> 'files')) WHERE number = ?1",
            (message, tx.index, subject),
        )?;
        Ok(tx.reindex(number)?)
    }
}

/// Hides an order's number in what version 4 wrote to and about its reporter: seals the latest notices that name it, and
/// masks it in whispers. `origin` is the conversation from which the order was opened.
///
/// # Errors
/// The rows cannot be read or written.
pub fn hide_order(
    tx: &Transaction<'_>,
    order: i64,
    addresses: &[&String],
    origin: Option<i64>,
) -> Result<(), Failure> {
    let (tx, order) = (tx.of_feature(SUBJECT), order.to_string());
    let condition = "who IN ('notice', 'whisper') AND instr(body ->> 'text', ?1) AND conversation IN (SELECT ?3
        UNION SELECT number FROM conversation WHERE phone IN (SELECT value FROM json_each(?2))
        UNION SELECT number FROM conversation WHERE email IN (SELECT lower(value) FROM json_each(?2)))";
    for message in messages(tx.db, condition, (&order, json(&addresses), origin))? {
        if !message.text.split(|of: char| !of.is_ascii_digit()).any(|digits| digits == order) {
            continue;
        }
        let mut update = ConversationUpdate::load(&tx, message.conversation)?;
        if message.by == MessageSource::Notice {
            update.seal(message.number, None)?;
        } else {
            tx.run(
                "UPDATE said SET log_index = ?2, body = json_set(body, '$.text', ?3) WHERE number = ?1",
                (message.number, tx.index, message.text.replace(&order, &"*".repeat(order.len()))),
            )?;
            tx.reindex(message.conversation)?;
        }
        update.save("changed")?;
    }
    Ok(())
}

/// Who a conversation is about, whatever its queue. For rules, not for people.
///
/// # Errors
/// The rows cannot be read.
pub fn writer_of(from: &Connection, number: i64) -> rusqlite::Result<Option<Writer>> {
    Ok(update::read(from, number)?.map(|(Conversation { who, .. }, _)| who))
}
