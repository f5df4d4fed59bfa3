//! Conversations: what customers write on any channel, and what flows, the bot and people answer.
//!
//! Read [`conversation`] and [`command`] first. [`setup`] is the published configuration, and [`help_desk`] what supervisors set.
//! `update` reads and writes a conversation with all that follows from it. `incoming` is what comes in, `outgoing` what goes out,
//! `actions` what people do, `flow` its flow and `bot` the step whose turns `engine` takes before the log. [`query`], [`history`],
//! [`figures`], [`delivery`] and [`audit`] only read.

mod actions;
pub mod audit;
mod bot;
pub mod bus;
mod changes;
pub mod channel_status;
pub mod command;
pub mod conversation;
pub mod copy;
mod courtesy;
pub mod delivery;
mod emergency;
mod engine;
mod erasure;
mod errors;
mod events;
pub mod fax;
mod feature;
pub mod figures;
mod flow;
pub mod help_desk;
pub mod history;
mod http;
mod identity;
mod incoming;
mod inline_answers;
pub mod interaction;
mod leavers;
pub mod live;
mod mail;
mod merged_chats;
mod migration;
pub mod notices;
mod opt_outs;
mod outgoing;
mod overview;
#[cfg(not(test))]
pub mod permissions;
pub mod preferences;
pub mod presence;
mod preview;
pub mod query;
mod rating;
pub mod replies;
pub mod report_labels;
mod retention;
pub mod rules;
pub mod sealed;
mod secret_input;
pub mod service_level;
#[cfg(not(test))]
pub mod settings;
pub mod setup;
pub mod shared;
pub mod staff_mail;
mod step;
mod subscriber;
#[cfg(test)]
mod tests;
mod threads;
mod timeline;
mod triage;
mod undelivered;
mod update;
pub mod view;
mod workers;

use rusqlite::Connection;
use tandem_center::entry::Care;
use tandem_center::task::Moved;
use tandem_channel_settings::AdapterFactory;
// The tests link this crate a second time, through `work-orders`. What the linker collects must exist only once.
#[cfg(test)]
pub use tandem_conversations::{permissions, settings};
use tandem_protocol::words::word;
use tandem_store::jobs::JobKind;
use tandem_store::{Document, Failure, Rules, Transaction};

use self::command::{ConversationCommand as Entry, ConversationResult, ConversationVerb};
pub use self::engine::secrets::test_input;
pub use self::engine::{TurnRequest, bot_turn};
pub use self::erasure::erase_faxes_of_order;
pub use self::flow::{choices as menu_choices, typed_keys};
pub use self::http::services::FormSubmission;
pub use self::identity::owners;
pub use self::notices::notify;
pub use self::outgoing::{check, is_mail_address};
pub use self::retention::is_on_hold;
pub use self::timeline::{conversations_of, unconfirmed_conversations_of};
use self::update::ConversationUpdate;

/// The feature.
#[derive(Debug)]
pub struct Conversations {
    /// Makes the adapters of channels. The program supplies it, so that a change in an adapter rebuilds no feature.
    pub adapters: AdapterFactory,
}

impl Conversations {
    /// For code that only applies commands and reads rows.
    pub const WITHOUT_ADAPTERS: Self =
        Self { adapters: |_, _, _| anyhow::bail!("this program has no adapters for channels") };
}

impl Rules for Conversations {
    const NAME: &str = conversation::SUBJECT;
    const SCHEMA: &str = include_str!("schema.sql");
    const SUBSCRIBER: Option<tandem_store::bus::Subscriber> = Some(subscriber::handle);
    const JOBS: &[JobKind] = &[
        JobKind::of::<migration::UnlinkCopiedCustomers>(),
        JobKind::of::<migration::typed::UnlinkTypedDetails>(),
        JobKind::of::<leavers::ReturnConversations>(),
    ];
    const MIGRATIONS: &[tandem_store::Migration] = &[migration::START, migration::typed::START];
    type Command = Entry;
    type Output = ConversationResult;

    fn care(entry: &Entry) -> Care {
        match entry {
            Entry::Act { act, .. }
                if matches!(act.verb, ConversationVerb::Read | ConversationVerb::Type) =>
            {
                Care::Repeatable
            }
            Entry::Act { .. }
            | Entry::Configure(_)
            | Entry::Prefer(_)
            | Entry::Begin(_)
            | Entry::Notify(_)
            | Entry::OptOut { .. } => Care::Once,
            Entry::Delete { .. } => Care::OfAdministrator,
            Entry::SetUp { .. }
            | Entry::SetLeavers { .. }
            | Entry::Hear { .. }
            | Entry::Sign { .. }
            | Entry::Presence { .. }
            | Entry::Call { .. }
            | Entry::Resume { .. }
            | Entry::BotFeedback(_)
            | Entry::Read { .. } => Care::Repeatable,
        }
    }

    fn describe(entry: &Entry) -> (String, String) {
        match entry {
            Entry::SetUp { .. } => ("set-up".to_owned(), String::new()),
            Entry::SetLeavers { .. } => ("set-leavers".to_owned(), String::new()),
            Entry::Hear { channel, .. } => ("hear".to_owned(), channel.clone()),
            Entry::Sign { channel, .. } => ("sign".to_owned(), channel.clone()),
            Entry::Act { number, act, .. } => (word(&act.verb), number.to_string()),
            Entry::Call { channel, .. } => ("call".to_owned(), channel.clone()),
            Entry::Begin(new) => ("begin".to_owned(), new.channel.clone()),
            Entry::Notify(notice) => ("notify".to_owned(), notice.channel.clone()),
            Entry::Resume { number, .. } => ("resume".to_owned(), number.to_string()),
            Entry::BotFeedback(_) => ("bot-feedback".to_owned(), String::new()),
            Entry::Read { how, about } => (how.clone(), about.clone()),
            Entry::Presence { channel, .. } => ("presence".to_owned(), channel.clone()),
            Entry::Configure(_) => ("configure".to_owned(), String::new()),
            Entry::Prefer(_) => ("prefer".to_owned(), String::new()),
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
            Entry::SetLeavers { people, seen } => {
                leavers::set(tx, &people, seen).map(|()| Default::default())
            }
            Entry::Hear { channel, news, cursor } => incoming::hear(tx, &channel, news, cursor),
            Entry::Sign { channel, address, typing, read } => {
                incoming::sign(tx, (&channel, &address), typing, read)
            }
            Entry::Act { number, act, reach, reserves } => {
                ConversationUpdate::load(tx, number)?.act(*act, &reach, reserves)
            }
            Entry::Call { channel, address, goes_on } => {
                incoming::call(tx, (&channel, &address), goes_on)
            }
            Entry::Begin(new) => outgoing::begin(tx, *new),
            Entry::Notify(notice) => outgoing::notify(tx, *notice, Vec::new()),
            Entry::Resume { number, step, found, failure } => {
                let mut update = ConversationUpdate::load(tx, number)?;
                update.warn(failure);
                update.resume(step, found)
            }
            Entry::BotFeedback(feedback) => {
                bot::dialogue::record_feedback(tx, &feedback).map(|()| Default::default())
            }
            Entry::Read { .. } => Ok(ConversationResult::default()),
            Entry::Presence { channel, address, presence } => {
                presence::note(tx, (&channel, &address), presence)
            }
            Entry::Configure(settings) => settings.write(tx).map(|()| Default::default()),
            Entry::Prefer(preferences) => preferences.write(tx).map(|()| Default::default()),
            Entry::Delete { number } => erasure::delete(tx, number),
            Entry::OptOut { channel, address, opted_out, .. } => {
                opt_outs::set(tx, (&channel, &address), opted_out)
                    .map(|_| ConversationResult::default())
            }
        }
    }

    fn fire(tx: &Transaction<'_>, number: i64, kind: &str) -> Result<(), Failure> {
        ConversationUpdate::load(tx, number)?.fire(kind)
    }

    fn settled(
        tx: &Transaction<'_>,
        number: i64,
        occasion: &str,
        failure: Option<&str>,
    ) -> Result<(), Failure> {
        let mut update = ConversationUpdate::load(tx, number)?;
        match (occasion.parse(), failure) {
            (Ok(step), Some(_)) => update.resume(step, command::Found::Fields(None)).map(drop),
            (Ok(_), None) => Ok(()),
            (Err(_), Some(_)) => {
                update.notice_failures()?;
                update.save("undelivered").map(drop)
            }
            (Err(_), None) => update.save("changed").map(drop),
        }
    }

    fn moved(tx: &Transaction<'_>, number: i64, moved: &Moved) -> Result<(), Failure> {
        ConversationUpdate::load(tx, number)?.moved(moved)
    }

    fn document(from: &Connection, number: i64) -> rusqlite::Result<Option<Document>> {
        query::document(from, number)
    }
}
