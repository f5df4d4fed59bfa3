//! How the bots' events reach the rows. Since format version 6.
//!
//! An event comes at the log index that commits its turn, and therefore once: that of a call as an entry from the centre, and that
//! of a conversation on the bus.

use serde::{Deserialize, Serialize};
use tandem_center::CallId;
use tandem_center::flow::{BOT_EVENTS, BotEvent};
use tandem_conversations::bus::ConversationEvent;
use tandem_store::bus::{Event, Subscriber};
use tandem_store::interaction::Source;
use tandem_store::{Failure, Rules, Transaction, json};

use crate::attempts::{self, Ending};
use crate::{Bots, misunderstood};

/// What people do.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Command {
    /// Deletes these misunderstood sentences, and those that are grouped with them.
    Dismiss(Vec<i64>),
}

/// The entries that the centre writes about calls.
#[derive(Debug)]
pub(crate) struct CallEvents;

/// The call or conversation of an event.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Contact<'a> {
    pub(crate) source: Source,
    pub(crate) id: &'a str,
    pub(crate) channel: &'a str,
    pub(crate) queue: &'a str,
}

impl Rules for Bots {
    const NAME: &str = "bots";
    const SCHEMA: &str = include_str!("schema.sql");
    const SUBSCRIBER: Option<Subscriber> = Some(handle);
    type Command = Command;
    type Output = ();

    fn describe(Command::Dismiss(ids): &Command) -> (String, String) {
        ("dismiss".to_owned(), json(ids))
    }

    fn apply(tx: &Transaction<'_>, Command::Dismiss(ids): Command) -> Result<(), Failure> {
        Ok(misunderstood::dismiss(tx, &ids)?)
    }

    fn fire(tx: &Transaction<'_>, _: i64, _: &str) -> Result<(), Failure> {
        Ok(misunderstood::expire(tx)?)
    }
}

impl Rules for CallEvents {
    const NAME: &str = BOT_EVENTS;
    const IS_BINARY: bool = true;
    type Command = Vec<(CallId, BotEvent)>;
    type Output = ();

    fn describe(events: &Self::Command) -> (String, String) {
        ("report".to_owned(), events.len().to_string())
    }

    fn apply(tx: &Transaction<'_>, events: Self::Command) -> Result<(), Failure> {
        let tx = &tx.of_feature(Bots::NAME);
        for (call, event) in events {
            let id = &call.to_string();
            record(tx, Contact { source: Source::Call, id, channel: "call", queue: "" }, &event)?;
            // The same command may have written the call's record already.
            attempts::end_with_call(tx, id)?;
        }
        Ok(())
    }
}

#[expect(clippy::wildcard_enum_match_arm, reason = "a subscriber picks its events")]
pub(crate) fn handle(tx: &Transaction<'_>, event: Event<'_>) -> rusqlite::Result<()> {
    if let Some(event) = event.of() {
        return follow_conversation(tx, event);
    }
    match event {
        Event::CallEnded { call, .. } => attempts::end_with_call(tx, call),
        Event::InteractionErased { source, id } => {
            attempts::end(tx, source, id, Ending::Left)?;
            misunderstood::delete(tx, source, id)
        }
        Event::InteractionExpiring { source, id, .. } => {
            attempts::delete(tx, source, id)?;
            misunderstood::delete(tx, source, id)
        }
        _ => Ok(()),
    }
}

fn follow_conversation(tx: &Transaction<'_>, event: &ConversationEvent) -> rusqlite::Result<()> {
    let source = Source::Conversation;
    match event {
        ConversationEvent::Bot { conversation, channel, queue, event } => {
            record(tx, Contact { source, id: &conversation.to_string(), channel, queue }, event)
        }
        ConversationEvent::Assigned { conversation } => {
            attempts::end(tx, source, &conversation.to_string(), Ending::HandedOver)
        }
        ConversationEvent::Closed { conversation, .. } => {
            attempts::end(tx, source, &conversation.to_string(), Ending::Left)
        }
        ConversationEvent::Opened { .. } | ConversationEvent::MessageAdded { .. } => Ok(()),
    }
}

fn record(tx: &Transaction<'_>, contact: Contact<'_>, event: &BotEvent) -> rusqlite::Result<()> {
    let Contact { source, id, .. } = contact;
    match event {
        BotEvent::Turn { flow, language, attempts, misunderstood } => {
            attempts.iter().try_for_each(|attempt| attempts::save(tx, contact, flow, attempt))?;
            misunderstood
                .iter()
                .try_for_each(|text| misunderstood::add(tx, contact, flow, language, text))
        }
        BotEvent::CarriedOut => attempts::carry_out(tx, source, id),
        BotEvent::HandedOver => attempts::end(tx, source, id, Ending::HandedOver),
        BotEvent::Finished => attempts::end(tx, source, id, Ending::Finished),
    }
}
