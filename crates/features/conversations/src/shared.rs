//! What other features need of conversations, so that none of them names these tables.

use rusqlite::Connection;
use tandem_center::erasure::ERASED;
use tandem_protocol::scope::Scope;
use tandem_store::bus::Payload;
use tandem_store::{all, cluster_version, json};

use crate::conversation::Writer;
use crate::identity::{CONFIRMED_LINKS, confirmed};
use crate::settings::ChannelKind;
use crate::update;

/// A conversation as webhooks describe it.
pub const CONVERSATION: Payload = Payload(
    "SELECT number AS conversation, channel, state, queue, agent, customer FROM conversation WHERE number = ?1",
);

/// A message as webhooks describe it.
pub const MESSAGE: Payload =
    Payload("SELECT conversation, number AS message, who AS [by] FROM said WHERE number = ?1");

/// What a customer or an agent wrote.
#[derive(Debug)]
pub struct WrittenLine {
    /// When, in Unix milliseconds.
    pub at: i64,
    /// None for the customer.
    pub agent: Option<String>,
    /// Plain text.
    pub text: String,
}

/// A conversation as it is inspected.
#[derive(Debug)]
pub struct Dialogue {
    /// Empty if it has none.
    pub queue: String,
    /// When it began.
    pub began: i64,
    /// None while it is open.
    pub closed: Option<i64>,
    /// The first messages between the customer and agents.
    pub lines: Vec<WrittenLine>,
}

/// None if the conversation is gone, erased or spam.
pub fn dialogue(db: &Connection, id: &str, lines_max: usize) -> rusqlite::Result<Option<Dialogue>> {
    let text = "SELECT coalesce(queue, ''), began_ms, iif(state = 'closed', body ->> 'closed', NULL) FROM conversation
                WHERE number = ?1 AND address <> ?2 AND body ->> 'is_spam' IS NULL";
    let Some((queue, began, closed)) = all(db, text, (id, ERASED), |row| row.try_into())?.pop()
    else {
        return Ok(None);
    };
    let text = "SELECT at_ms, iif(who = 'agent', body ->> 'agent', NULL), body ->> 'text' FROM said
                WHERE conversation = ?1 AND who IN ('customer', 'agent') AND body ->> 'is_forward' IS NULL ORDER BY number LIMIT ?2";
    let lines = all(db, text, (id, lines_max as i64), |row| {
        Ok(WrittenLine { at: row.get(0)?, agent: row.get(1)?, text: row.get(2)? })
    })?;
    Ok(Some(Dialogue { queue, began, closed, lines }))
}

/// The ids of the latest conversations in a scope that were answered and closed. No queues means all.
pub fn latest_closed(
    db: &Connection,
    scope: &Scope,
    queues: &[&String],
    limit: usize,
) -> rusqlite::Result<Vec<String>> {
    let text = format!(
        "SELECT CAST(number AS TEXT) FROM conversation WHERE +state = 'closed' AND answered_ms NOT NULL AND {}
         AND (?1 = '[]' OR +queue IN (SELECT value FROM json_each(?1))) ORDER BY number DESC LIMIT {limit}",
        scope.sql()
    );
    all(db, &text, [json(&queues)], |row| row.get(0))
}

/// A conversation's labels.
pub fn labels_of(db: &Connection, number: i64) -> rusqlite::Result<Vec<String>> {
    let text = "SELECT substr(mark, 7) FROM conversation_mark WHERE conversation = ?1 AND mark GLOB 'label *'";
    all(db, text, [number], |row| row.get(0))
}

/// The customer's first three messages, as one text.
pub fn opening_text(db: &Connection, number: i64) -> rusqlite::Result<String> {
    let text = "SELECT body ->> 'text' FROM said WHERE conversation = ?1 AND who = 'customer' ORDER BY number LIMIT 3";
    Ok(all(db, text, [number], |row| row.get::<_, String>(0))?.join(" "))
}

/// Whether a conversation's number or mail address is confirmed, as opposed to typed by its visitor. None if it does not have it.
pub fn is_confirmed(db: &Connection, number: i64, contact: &str) -> rusqlite::Result<Option<bool>> {
    let Some((it, lifecycle)) = update::read(db, number)? else { return Ok(None) };
    let has = |who: &Writer| who.phone.iter().chain(&who.email).any(|own| own == contact);
    let sure = confirmed(db, &it, &lifecycle)?;
    Ok(has(&it.who).then(|| has(&sure)))
}

/// Where a notice about a conversation's matter goes on a chat, WeChat or bridge channel, if the conversation is of that
/// channel. A typed phone number does not find its visitor there.
pub fn visitor(
    db: &Connection,
    conversation: Option<i64>,
    channel: &str,
) -> rusqlite::Result<Option<String>> {
    if cluster_version(db)? < CONFIRMED_LINKS {
        return Ok(None);
    }
    let found = conversation.map(|number| update::read(db, number)).transpose()?.flatten();
    let own = found.map(|(it, _)| it).filter(|it| it.channel == channel && it.address != ERASED);
    let kinds = [ChannelKind::Chat, ChannelKind::Wechat, ChannelKind::Hook];
    Ok(own.filter(|it| kinds.contains(&it.kind)).map(|it| it.address))
}
