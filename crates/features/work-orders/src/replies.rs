//! What reporters have replied to an order's notices.
//!
//! The order keeps only which messages its notices were. Replies are read from the conversations when the order is shown, so
//! one that is erased or expires there is gone here too.

use std::collections::BTreeMap;

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_conversations::replies::to_notice;
use tandem_store::all;

use crate::confidential::Mask;
use crate::order::{self, MERGED};
use crate::rights::Person;

/// Notices whose replies are looked for, and replies that are shown: the latest of each.
const NOTICES_MAX: i64 = 200;
const REPLIES_MAX: usize = 100;

/// A reporter's reply to a notice.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct OrderReply {
    /// The order that sent the notice: this one, or one that was merged into it.
    pub order: i64,
    /// The conversation that has the reply.
    pub conversation: i64,
    /// When it arrived.
    pub at: i64,
    /// What it says.
    pub text: String,
    /// The names of its files, which are in the conversation.
    pub files: Vec<String>,
}

/// The replies to an order and to those that were merged into it, the oldest first.
///
/// Masking cannot hide who wrote a free text, and the conversation names them. So a person who may not know a reporter gets
/// none of their replies.
pub(crate) fn of_order(
    from: &Connection,
    person: &Person<'_>,
    number: i64,
    mask: &Mask,
) -> rusqlite::Result<Vec<OrderReply>> {
    let text = format!(
        "{MERGED} SELECT work_order, message FROM order_notice
         WHERE work_order IN (SELECT ?1 UNION SELECT * FROM merged) ORDER BY message DESC LIMIT ?2"
    );
    let notices: Vec<(i64, i64)> = all(from, &text, [number, NOTICES_MAX], |row| row.try_into())?;
    let mut replies = BTreeMap::new();
    for (order, notice) in notices {
        let messages = to_notice(from, notice)?;
        let Some(sender) = order::read(from, order)?.filter(|_| !messages.is_empty()) else {
            continue;
        };
        if !person.knows_reporter(from, &sender)? {
            continue;
        }
        for message in messages {
            let (conversation, at, text) =
                (message.conversation, message.at, mask.masked(&message.text));
            let files = message.files.iter().map(|file| mask.masked(&file.name)).collect();
            replies.insert(message.number, OrderReply { order, conversation, at, text, files });
        }
        while replies.len() > REPLIES_MAX {
            replies.pop_first();
        }
    }
    Ok(replies.into_values().collect())
}
