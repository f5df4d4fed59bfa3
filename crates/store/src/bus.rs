//! The event bus between features: the owner of some rows emits a typed event, and the subscribers handle it in the same
//! transaction, in feature order. An event is emitted after the rows are written, unless documented otherwise.
//!
//! Below version 6 nothing is emitted, and each feature's [`crate::Rules::VERSION_5_TRIGGERS`] do the same work.

use std::any::Any;

use rusqlite::Connection;

use crate::interaction::Source;
use crate::{Catalog, Transaction};

/// Something that has happened to rows. An event is listed here only if the core emits it, or if a subscriber does not use
/// the crate of its owner.
#[derive(Clone, Copy, Debug)]
pub enum Event<'a> {
    /// An event of a type that a feature declares in its `bus.rs`. See [`Self::of`].
    Own(&'a dyn Any),
    /// A call has its record.
    CallEnded { call: &'a str, recording: Option<&'a str>, has_talk: bool },
    /// An agent has saved a disposition or a note, at this log index.
    DispositionSaved { call: &'a str },
    /// A caller has left a voicemail.
    VoicemailLeft { recording: &'a str },
    /// A recording is complete.
    RecordingEnded { recording: &'a str },
    /// A recording was deleted. One that had not ended yet was not announced.
    RecordingDeleted { recording: &'a str, had_ended: bool },
    /// A conversation's customer has asked its flow not to be called. `purpose` is the value of the flow's variable.
    CallsRefused {
        conversation: i64,
        numbers: &'a [String],
        customer: Option<&'a str>,
        purpose: &'a str,
    },
    /// Something has changed that may change an interaction's figures: its segments, rating, result, reviews or findings.
    InteractionChanged { source: Source, id: &'a str },
    /// An interaction's personal data was erased.
    InteractionErased { source: Source, id: &'a str },
    /// An interaction that began at this time is about to be deleted.
    InteractionExpiring { source: Source, id: &'a str, began: i64 },
    /// The records of this period are about to expire, apart from calls that still have a recording.
    PeriodExpiring { from: i64, before: i64 },
    /// A change event was published to desks. See [`Transaction::publish`].
    ChangePublished { subject: &'a str, about: i64, what: &'a str },
    /// A number or address is about to leave a customer, or to be shared with another. `owner` has only the customer's id, name
    /// and that contact. What belongs to them only through it must be linked to their id now, so that it stays theirs.
    ContactChanging { owner: &'a crate::DataSubject },
    /// One of the customers who share a contact is about to lose it. An item is linked to the one whose name it bears,
    /// and otherwise must not count for those who keep the contact.
    SharedContactChanging { owners: &'a [crate::DataSubject] },
    /// A customer was added or edited, other than by an import. Their version is this log index.
    CustomerSaved { customer: &'a str, is_new: bool },
    /// A duplicate was removed by a merge. The customer who stays is saved next.
    CustomerMerged { duplicate: &'a str, into: &'a str },
    /// A customer's record was deleted, alone or as part of an erasure.
    CustomerRemoved { customer: &'a str, is_erased: bool },
    /// The customers of an import have become visible.
    CustomersImported { added: u32, changed: u32 },
    /// A person has chosen the customer of a call, or none.
    CallLinked { call: &'a str },
    /// A request came with this API key.
    ApiKeyUsed { key: &'a str },
}

impl<'a> Event<'a> {
    /// The event, if it is a feature's own of this type.
    #[must_use]
    pub fn of<T: Any>(self) -> Option<&'a T> {
        if let Self::Own(event) = self { event.downcast_ref() } else { None }
    }
}

/// The payload that an item's owner exposes to other programs: a query whose columns are the fields, with the item's key as
/// `?1` and optionally the action as `?2`. Without a row, nothing is sent. Webhooks store the result, so a change needs a
/// format version.
#[derive(Clone, Copy, Debug)]
pub struct Payload(pub &'static str);

/// See [`crate::Rules::SUBSCRIBER`].
pub type Subscriber = fn(&Transaction<'_>, Event<'_>) -> rusqlite::Result<()>;

impl Transaction<'_> {
    /// Hands an event to all subscribers. If one of them fails, so does the command.
    pub fn emit(&self, event: Event<'_>) -> rusqlite::Result<()> {
        if self.version()? < 6 {
            return Ok(());
        }
        let mut subscribers = self.catalog.subscribers();
        subscribers.try_for_each(|(name, handle)| handle(&self.of_feature(name), event))
    }
}

impl Catalog {
    /// Emits events about rows that no command has written. Those rows stay if a subscriber fails, which raises an alarm.
    pub fn emit(
        &self,
        db: &Connection,
        (index, at): (i64, i64),
        events: &[Event<'_>],
    ) -> rusqlite::Result<()> {
        let tx = Transaction { db, index, at, by: None, catalog: self, subject: "records" };
        if tx.atomically(|| Ok(events.iter().try_for_each(|event| tx.emit(*event))?))?.is_ok() {
            return Ok(());
        }
        // One by one, so that the other subscribers still do their work.
        events.iter().try_for_each(|event| {
            self.subscribers()
                .try_for_each(|(name, handle)| tx.of_feature(name).process(*event, handle))
        })
    }
}

/// Drops the triggers and views that this SQL creates.
pub fn drop_triggers(db: &Connection, sql: &str) -> rusqlite::Result<()> {
    for line in sql.lines().filter_map(|line| line.strip_prefix("CREATE ")) {
        let mut words = line.split(' ').filter(|word| !["IF", "NOT", "EXISTS"].contains(word));
        if let (Some(kind @ ("TRIGGER" | "VIEW")), Some(name)) = (words.next(), words.next()) {
            db.execute_batch(&format!("DROP {kind} IF EXISTS {name}"))?;
        }
    }
    Ok(())
}
