//! Whether the visitor of a web chat is still there, and answers by mail when they are not.
//!
//! An open page keeps asking for news, and the node that it asks renews a deadline in the records. So every node knows, and a
//! failover changes nothing. A chat whose visitor has left is distributed like a mail.

use rusqlite::Connection;
use serde::{Deserialize, Serialize};
use tandem_store::outbox::BEFORE_ALL;
use tandem_store::{Failure, Transaction, all, json, of_json};

use super::command::ConversationResult;
use super::conversation::{ConversationState as State, Writer};
use super::delivery::{self, OutboxTask};
use super::query::messages;
use super::setup::ChannelSettings;
use super::update::{self, ConversationUpdate, Step, cut};
use super::{errors, is_mail_address};
use crate::settings::ChannelKind;

/// How long a visitor counts as there. Browsers let a hidden tab ask only once a minute.
const PRESENT_MS: i64 = 100_000;

/// How often that is renewed at most.
const RENEW_AFTER_MS: i64 = 30_000;

/// How long the site's next page has to load, after one was closed.
const LEAVING_MS: i64 = 25_000;

/// What a visitor's page says.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Presence {
    /// It is open.
    Here,
    /// It is being closed.
    Leaving,
    /// The visitor wants the answer at this address if they have left.
    Email(String),
}

/// Whether the records have to be told that a visitor is still there.
pub(super) fn needs_renewal(
    db: &Connection,
    visitor: (&str, &str),
    now: i64,
) -> rusqlite::Result<bool> {
    let text = "SELECT (state <> 'closed' OR merged_into IS NOT NULL AND course ->> 'shares_answers' IS NOT NULL)
                AND coalesce(course ->> 'present_until', 0) < ?3 FROM conversation
                WHERE channel = ?1 AND address = ?2 ORDER BY number DESC LIMIT 1";
    let values = (visitor.0, visitor.1, now + PRESENT_MS - RENEW_AFTER_MS);
    Ok(all(db, text, values, |row| row.get(0))?.pop().unwrap_or(false))
}

/// The mailbox that answers for a chat: one with the same queue, or else the first.
pub(super) fn mailbox(db: &Connection, queue: &str) -> rusqlite::Result<Option<ChannelSettings>> {
    let text =
        "SELECT body FROM channel_setup WHERE name GLOB 'channel *' AND body ->> 'kind' = 'mail'
                ORDER BY body ->> 'queue' <> ?1, name LIMIT 1";
    Ok(all(db, text, [queue], |row| of_json(row, 0))?.pop())
}

pub(super) fn note(
    tx: &Transaction<'_>,
    (channel, address): (&str, &str),
    presence: Presence,
) -> Result<ConversationResult, Failure> {
    let Some(number) = update::latest(tx.db, channel, address)? else {
        return Ok(ConversationResult::default());
    };
    let mut update = ConversationUpdate::load(tx, number)?;
    let has_left = update.it.visitor_left.is_some();
    match presence {
        Presence::Email(typed) if is_mail_address(typed.trim()) => {
            update.knows(Writer { email: Some(typed), ..Writer::default() })?;
            tx.reindex(number)?;
            update.save("changed")
        }
        Presence::Email(typed) => Err(errors::mail_address_invalid(cut(&typed, 80)).into()),
        Presence::Here => {
            update.visitor_is_here()?;
            if has_left { update.save("changed") } else { update.save_lifecycle() }
        }
        Presence::Leaving => {
            update.lifecycle.present_until = Some(tx.at + LEAVING_MS);
            update.save_lifecycle()
        }
    }
}

impl ConversationUpdate<'_> {
    /// A program that only posts, and never asks for news, is never taken to have left.
    pub(super) fn visitor_writes(&mut self) -> Step {
        self.lifecycle.present_until.map_or(Ok(()), |_| self.visitor_is_here())
    }

    fn visitor_is_here(&mut self) -> Step {
        self.lifecycle.present_until = Some(self.tx.at + PRESENT_MS);
        self.it.visitor_left.take().map_or(Ok(()), |_| self.route_again())
    }

    pub(super) fn visitor_leaves(&mut self) -> Step {
        self.it.visitor_left = Some(self.tx.at);
        self.it.typing.remove("");
        self.mail_unread_answers()?;
        self.route_again()
    }

    /// Tells the distributor of its other medium.
    fn route_again(&mut self) -> Step {
        match (self.it.state, self.holder().map(str::to_owned)) {
            (State::Waiting, _) => self.waits(false),
            (state, Some(agent)) => self.is_held(&agent, state),
            (_, None) => Ok(()),
        }
    }

    /// Sends the last answer that a visitor has not seen by mail, with the earlier ones quoted below it. One with files is
    /// sent by itself.
    pub(super) fn mail_unread_answers(&self) -> Step {
        let (tx, it) = (self.tx, &self.it);
        let (Some(to), Some(_), ChannelKind::Chat) = (&it.who.email, it.visitor_left, it.kind)
        else {
            return Ok(());
        };
        let Some(mailbox) = mailbox(tx.db, &self.terms.queue)? else { return Ok(()) };
        let unread = "conversation = ?1 AND who = 'agent' AND number > ?2 AND number >
            (SELECT coalesce(max(number), 0) FROM said WHERE conversation = ?1 AND letter IS NOT NULL)";
        let unread = messages(tx.db, unread, [it.number, self.lifecycle.customer_read])?;
        let last = unread.last().map(|message| message.number);
        for mut message in unread {
            let number = std::mem::take(&mut message.number);
            if Some(number) != last && message.files.is_empty() {
                continue;
            }
            (message.to, message.quotes) = (Some(to.clone()), self.history_before(number)?);
            let (partner, task) = (delivery::partner(&mailbox.id), json(&OutboxTask::Send(number)));
            let letter = tx.enqueue_at(BEFORE_ALL, (it.number, "said"), (&partner, true), &task)?;
            let text = "UPDATE said SET log_index = ?2, letter = ?3, body = ?4 WHERE number = ?1";
            tx.run(text, (number, tx.index, letter, json(&message)))?;
        }
        Ok(())
    }
}
