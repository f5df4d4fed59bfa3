//! Which conversation a message continues.
//!
//! A mail names its conversation by our signed token, or by the id of an earlier mail. On the other channels a message
//! continues the sender's latest conversation.

use rusqlite::Connection;
use tandem_center::erasure::ERASED;
use tandem_store::{Transaction, all, json};

use super::command::Received;
use super::conversation::{Conversation, ConversationState as State};
use super::identity::is_about_sender;
use super::incoming::taken;
use super::rating;
use super::setup::ChannelSettings;
use super::update::{self, Lifecycle};
use crate::settings::ChannelKind;

/// Earlier mails that are looked for.
const REFERENCES_MAX: usize = 50;

/// Merges that are followed from one conversation to the next.
const MERGES_MAX: usize = 100;

/// The number of the conversation that a message belongs to; none if it begins one.
pub(super) fn continued_by(
    tx: &Transaction<'_>,
    terms: &ChannelSettings,
    message: &Received,
) -> rusqlite::Result<Option<i64>> {
    let is_mail = terms.kind == ChannelKind::Mail;
    let named = match is_mail {
        true => named_by_mail(tx, terms, message)?,
        false => update::latest(tx.db, &terms.id, &message.from)?.into_iter().collect(),
    };
    for number in named {
        let Some((mut it, lifecycle)) = update::read(tx.db, number)? else { continue };
        if is_mail && was_mailed_to(tx, &it, &message.from)? {
            return Ok(Some(number));
        }
        if it.channel != terms.id || !may_continue(tx, (&it, &lifecycle), message)? {
            continue;
        }
        if let Some(target) = merge_target(tx, &it)? {
            if target.channel == it.channel && (is_mail || target.address == it.address) {
                it = target;
            } else if lifecycle.shares_answers
                && target.kind == ChannelKind::Chat
                && target.state != State::Closed
            {
                return Ok(Some(number));
            } else if !is_mail {
                // Answers in the other conversation would not reach this sender.
                continue;
            }
        }
        let is_recent = it.first_answered.is_some() && it.closed > Some(tx.at - terms.reopen_ms);
        let is_rating =
            rating::is_expected(&it, &lifecycle, tx.at) && rating::read(&message.text).is_some();
        if is_mail || message.is_aside || it.state != State::Closed || is_recent || is_rating {
            return Ok(Some(it.number));
        }
    }
    Ok(None)
}

/// Whether this is a chat whose answer went to an address by mail, because its visitor had left.
fn was_mailed_to(tx: &Transaction<'_>, it: &Conversation, address: &str) -> rusqlite::Result<bool> {
    let text =
        "SELECT 1 FROM said WHERE conversation = ?1 AND who = 'agent' AND body ->> 'to' = ?2";
    Ok(it.kind == ChannelKind::Chat
        && tx.version()? >= 7
        && tx.db.prepare_cached(text)?.exists((it.number, address))?)
}

fn named_by_mail(
    tx: &Transaction<'_>,
    terms: &ChannelSettings,
    message: &Received,
) -> rusqlite::Result<Vec<i64>> {
    let mut named = Vec::from_iter(message.conversation);
    let references = &message.references[..message.references.len().min(REFERENCES_MAX)];
    for id in references {
        named
            .extend(taken(tx, &format!("{} {} {id}", terms.id, message.from))?.map(|of| of.number));
    }
    if named.is_empty() && !references.is_empty() && tx.version()? >= 5 {
        // Somebody who got a copy of a customer's mail replies to all.
        let text = "SELECT conversation FROM said WHERE who = 'customer' AND body ->> 'id' IN (SELECT value FROM json_each(?2))
            AND conversation IN (SELECT conversation FROM conversation_recipient WHERE address = ?1 ORDER BY 1 DESC LIMIT 100)
            ORDER BY number DESC LIMIT 1";
        named = all(tx.db, text, (&message.from, json(&references)), |row| row.get(0))?;
    }
    Ok(named)
}

/// Whoever can name a mail conversation was sent a part of it, and may continue it. The exception is a first sender
/// whose answers now go to somebody else: an office that has forwarded one customer's message may write about the next.
fn may_continue(
    tx: &Transaction<'_>,
    (it, lifecycle): (&Conversation, &Lifecycle),
    message: &Received,
) -> rusqlite::Result<bool> {
    let is_first_sender = it.address == message.from;
    let recipient = it.recipient.as_ref().unwrap_or(&it.address);
    if *recipient == message.from || message.is_aside && is_first_sender {
        return Ok(true);
    }
    let is_mail = matches!(it.kind, ChannelKind::Mail | ChannelKind::Form);
    Ok(is_mail
        && tx.version()? >= 5
        && it.address != ERASED
        && (!is_first_sender
            || is_about_sender(tx.db, it, lifecycle)? && it.has_contact(tx.db, recipient)?))
}

/// The conversation in which a merged one goes on. Version 4 undid the merge instead.
pub(super) fn merge_target(
    tx: &Transaction<'_>,
    it: &Conversation,
) -> rusqlite::Result<Option<Conversation>> {
    if it.merged_into.is_none() || tx.version()? < 5 { Ok(None) } else { last_target(tx.db, it) }
}

/// Follows a conversation's merges to their end.
pub(super) fn last_target(
    db: &Connection,
    it: &Conversation,
) -> rusqlite::Result<Option<Conversation>> {
    let (mut next, mut target) = (it.merged_into, None);
    for _ in 0..MERGES_MAX {
        let found = next.map(|number| update::read(db, number)).transpose()?.flatten();
        let Some((it, _)) = found.filter(|(it, _)| it.address != ERASED) else { break };
        (next, target) = (it.merged_into, Some(it));
    }
    Ok(target)
}
