//! Change events for desks. An event says that an item has changed, and never includes its content.
//!
//! Events are rows with the same numbers on every node, so a desk can resume on any node, even after a restart. They are
//! numbered separately from call events, which must not wait until the records are written.

use std::collections::BTreeSet;

use rusqlite::Connection;
use serde::{Deserialize, Serialize};
use tandem_protocol::frame::Change;
use tandem_protocol::words::Role;

use super::rules::{Transaction, all, json, of_json};
use crate::bus::Event;
use crate::views::Requester;

/// Events that are kept. A client that has missed more reloads the items.
const KEPT: i64 = 100_000;

/// Events that are read at a time.
pub const AT_ONCE: usize = 1_000;

/// The verbs of commands that only record a read. If they counted as writes, pages would refresh each other for ever.
const READ_VERBS: &str =
    "'looked', 'searched', 'opened', 'history', 'opt-outs', 'previewed', 'downloaded', 'exported'";

/// Who receives an event.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Audience {
    /// People who have to act on it.
    pub asked: BTreeSet<String>,
    /// Whether supervisors have to act on it.
    pub asks_supervisors: bool,
    /// People whose pages may show it.
    pub watching: BTreeSet<String>,
    /// Limits the supervisors who receive it. Version 5 does not store it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub work: Option<Work>,
}

/// Whose work a change is about. It has the queues and people from before the change too, so that their pages drop the item.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Work {
    /// Something that everybody sees who serves or supervises one of these queues, such as a conversation.
    InQueues(BTreeSet<String>),
    /// What these people did in these queues, such as a call.
    Handled { queues: BTreeSet<String>, people: BTreeSet<String> },
}

impl Work {
    /// What one person did in a queue, which may be empty.
    #[must_use]
    pub fn of(queue: &str, person: &str) -> Self {
        Self::Handled { queues: [queue.to_owned()].into(), people: [person.to_owned()].into() }
    }

    fn is_seen_by(&self, who: &Requester) -> bool {
        match (self, who.scope.limits()) {
            (Self::InQueues(queues), _) => {
                who.queues.as_ref().is_none_or(|own| !own.is_disjoint(queues))
            }
            (Self::Handled { .. }, None) => true,
            (Self::Handled { queues, people }, Some(only)) => {
                !only.queues.is_disjoint(queues) || !only.agents.is_disjoint(people)
            }
        }
    }
}

impl Audience {
    /// The supervisors who may see this work.
    #[must_use]
    pub fn of(work: Work) -> Self {
        Self { work: Some(work), ..Self::default() }
    }
}

/// A change to an item.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ChangeEvent {
    change: Change,
    audience: Audience,
}

impl ChangeEvent {
    /// Its sequence number.
    #[must_use]
    pub fn number(&self) -> i64 {
        self.change.number
    }

    /// The feature and the item that it is about.
    #[must_use]
    pub fn item(&self) -> (&str, i64) {
        (&self.change.subject, self.change.about)
    }

    /// The people whom it names. Anybody else receives it only as a supervisor.
    pub fn people(&self) -> impl Iterator<Item = &String> {
        self.audience.asked.union(&self.audience.watching)
    }

    /// The event as this person receives it, if they do.
    #[must_use]
    pub fn told(&self, who: &Requester) -> Option<Change> {
        let Audience { asked, asks_supervisors, watching, work } = &self.audience;
        let leads =
            who.role >= Role::Supervisor && work.as_ref().is_none_or(|of| of.is_seen_by(who));
        let asks_you = asked.contains(&who.user) || leads && *asks_supervisors;
        (asks_you || leads || watching.contains(&who.user))
            .then(|| Change { asks_you, ..self.change.clone() })
    }
}

impl Transaction<'_> {
    pub fn publish(&self, about: i64, what: &str, audience: &Audience) -> rusqlite::Result<()> {
        debug_assert!(
            self.catalog.declares(self.subject, what),
            "add {what:?} to the feature's `Data::events`"
        );
        let audience = match audience.work {
            Some(_) if self.version()? < 6 => json(&Audience { work: None, ..audience.clone() }),
            Some(_) | None => json(audience),
        };
        let values = (self.at, self.subject, about, what, audience);
        self.run("INSERT INTO news VALUES (NULL, ?1, ?2, ?3, ?4, ?5)", values)?;
        self.run("DELETE FROM news WHERE number <= ?1", [self.db.last_insert_rowid() - KEPT])?;
        self.emit(Event::ChangePublished { subject: self.subject, about, what })
    }
}

/// The number of the latest event.
///
/// # Errors
/// The file cannot be read.
pub fn latest(from: &Connection) -> rusqlite::Result<i64> {
    from.query_row("SELECT coalesce(max(number), 0) FROM news", [], |row| row.get(0))
}

/// The events after this number, at most [`AT_ONCE`].
///
/// # Errors
/// The file cannot be read.
pub fn after(from: &Connection, number: i64) -> rusqlite::Result<Vec<ChangeEvent>> {
    let text = "SELECT * FROM news WHERE number > ?1 ORDER BY number LIMIT ?2";
    all(from, text, [number, AT_ONCE as i64], |row| {
        let (number, at, subject, about, what) = row.try_into()?;
        let change = Change { number, at, subject, about, what, asks_you: false };
        Ok(ChangeEvent { change, audience: of_json(row, 5)? })
    })
}

/// The subjects whose commands have written something after this log index.
///
/// # Errors
/// The file cannot be read.
pub fn written_after(from: &Connection, index: i64) -> rusqlite::Result<Vec<String>> {
    let text = format!(
        "SELECT DISTINCT subject FROM entry
         WHERE log_index > ?1 AND NOT refused AND verb NOT IN ({READ_VERBS})"
    );
    all(from, &text, [index], |row| row.get(0))
}

/// The log index of the latest command of any feature.
///
/// # Errors
/// The file cannot be read.
pub fn latest_command(from: &Connection) -> rusqlite::Result<i64> {
    from.query_row("SELECT coalesce(max(log_index), 0) FROM entry", [], |row| row.get(0))
}
