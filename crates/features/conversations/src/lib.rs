//! Conversations: what customers write on any channel, and what flows, the bot and people answer.
//!
//! Read [`conversation`] and [`command`] first. [`setup`] is what was configured. `work` reads and writes a conversation with
//! all that follows from it. `incoming` is what comes in, `outgoing` what goes out, `actions` what people do, `flow` its
//! flow and `bot` the step that answers from articles. [`query`], [`history`], [`delivery`] and [`audit`] only read.

mod actions;
pub mod audit;
mod bot;
pub mod channel_status;
pub mod command;
pub mod conversation;
pub mod delivery;
mod erasure;
mod errors;
mod events;
mod feature;
mod flow;
pub mod history;
mod http;
mod identity;
mod incoming;
mod live;
mod migration;
pub mod notices;
mod opt_outs;
mod outgoing;
mod overview;
pub mod query;
pub mod sealed;
pub mod setup;
#[cfg(test)]
mod tests;
mod timeline;
mod update;
mod workers;

use rusqlite::Connection;
use tandem_center::entry::Care;
use tandem_center::task::Moved;
use tandem_protocol::words::word;
use tandem_store::jobs::JobKind;
use tandem_store::{Document, Failure, Rules, Transaction};

use self::command::{ConversationCommand as Entry, ConversationResult, ConversationVerb};
pub use self::identity::owners;
pub use self::notices::notify;
pub use self::outgoing::{check, is_mail_address};
pub use self::timeline::conversations_of;
use self::update::ConversationUpdate;

/// The subject.
#[derive(Debug)]
pub struct Conversations;

impl Rules for Conversations {
    const NAME: &str = conversation::SUBJECT;
    const SCHEMA: &str = include_str!("schema.sql");
    const JOBS: &[JobKind] = &[JobKind::of::<migration::UnlinkCopiedCustomers>()];
    const MIGRATIONS: &[tandem_store::Migration] = &[migration::START];
    type Command = Entry;
    type Output = ConversationResult;

    fn care(entry: &Entry) -> Care {
        match entry {
            Entry::Act { act, .. }
                if matches!(act.verb, ConversationVerb::Read | ConversationVerb::Type) =>
            {
                Care::Repeatable
            }
            Entry::Act { .. } | Entry::Begin(_) | Entry::Notify(_) | Entry::OptOut { .. } => {
                Care::Once
            }
            Entry::Delete { .. } => Care::OfAdministrator,
            Entry::SetUp { .. }
            | Entry::Hear { .. }
            | Entry::Sign { .. }
            | Entry::Call { .. }
            | Entry::Resume { .. }
            | Entry::Read { .. } => Care::Repeatable,
        }
    }

    fn describe(entry: &Entry) -> (String, String) {
        match entry {
            Entry::SetUp { .. } => ("set-up".to_owned(), String::new()),
            Entry::Hear { channel, .. } => ("hear".to_owned(), channel.clone()),
            Entry::Sign { channel, .. } => ("sign".to_owned(), channel.clone()),
            Entry::Act { number, act, .. } => (word(&act.verb), number.to_string()),
            Entry::Call { channel, .. } => ("call".to_owned(), channel.clone()),
            Entry::Begin(new) => ("begin".to_owned(), new.channel.clone()),
            Entry::Notify(notice) => ("notify".to_owned(), notice.channel.clone()),
            Entry::Resume { number, .. } => ("resume".to_owned(), number.to_string()),
            Entry::Read { how, about } => (how.clone(), about.clone()),
            Entry::Delete { number } => ("delete".to_owned(), number.to_string()),
            Entry::OptOut { customer, opted_out, .. } => {
                (if *opted_out { "opt-out" } else { "opt-in" }.to_owned(), customer.clone())
            }
        }
    }

    fn apply(tx: &Transaction<'_>, entry: Entry) -> Result<ConversationResult, Failure> {
        match entry {
            Entry::SetUp { setup, seen, key } => {
                Ok(setup.write(tx, seen, &key).map(|()| Default::default())?)
            }
            Entry::Hear { channel, news, cursor } => incoming::hear(tx, &channel, news, cursor),
            Entry::Sign { channel, address, typing, read } => {
                incoming::sign(tx, (&channel, &address), typing, read)
            }
            Entry::Act { number, act, reach } => {
                ConversationUpdate::load(tx, number)?.act(*act, &reach)
            }
            Entry::Call { channel, address, goes_on } => {
                incoming::call(tx, (&channel, &address), goes_on)
            }
            Entry::Begin(new) => outgoing::begin(tx, *new),
            Entry::Notify(notice) => outgoing::notify(tx, *notice),
            Entry::Resume { number, step, found } => {
                ConversationUpdate::load(tx, number)?.resume(step, found)
            }
            Entry::Read { .. } => Ok(ConversationResult::default()),
            Entry::Delete { number } => erasure::delete(tx, number),
            Entry::OptOut { channel, address, opted_out, .. } => {
                opt_outs::set(tx, (&channel, &address), opted_out)
                    .map(|_| ConversationResult::default())
            }
        }
    }

    fn fire(tx: &Transaction<'_>, number: i64, _: &str) -> Result<(), Failure> {
        ConversationUpdate::load(tx, number)?.fire()
    }

    fn settled(
        tx: &Transaction<'_>,
        number: i64,
        occasion: &str,
        failure: Option<&str>,
    ) -> Result<(), Failure> {
        let update = ConversationUpdate::load(tx, number)?;
        match (occasion.parse(), failure) {
            (Ok(step), Some(_)) => update.resume(step, command::Found::Fields(None)).map(drop),
            (Ok(_), None) => Ok(()),
            (Err(_), _) => {
                update.save(if failure.is_some() { "undelivered" } else { "changed" }).map(drop)
            }
        }
    }

    fn moved(tx: &Transaction<'_>, number: i64, moved: &Moved) -> Result<(), Failure> {
        ConversationUpdate::load(tx, number)?.moved(moved)
    }

    fn document(from: &Connection, number: i64) -> rusqlite::Result<Option<Document>> {
        query::document(from, number)
    }
}
