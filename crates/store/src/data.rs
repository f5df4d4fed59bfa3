//! The trait through which every feature exposes its rows, and the catalog of all features.
//!
//! Required methods have no default, so the compiler makes each new feature implement them.

use std::fmt::Debug;
use std::sync::Arc;

use rusqlite::Connection;
use tandem_center::{Center, Happened};

use crate::audit::AuditLog;
use crate::bus::{Subscriber, drop_triggers};
use crate::contact::{Contact, Refusal};
use crate::deadlines::Deadlines;
use crate::erasure::{Batch, Erasable, ErasureReport};
use crate::files::{self, Files};
use crate::jobs::{JobKind, Jobs};
use crate::outbox::Outbox;
use crate::restore::Restore;
use crate::views::{
    EventKind, Requester, SearchHit, SearchQuery, TimelineItem, TimelineQuery, Totals, WaitingItems,
};
use crate::{AccessLog, DataSubject, Failure, Handler, PersonalData, SCHEMA, Transaction};

/// A feature's rows.
pub trait Data: Debug + Sync {
    /// The feature's name, which is also that of its folder.
    fn name(&self) -> &'static str;

    /// Its commands and tables.
    fn rules(&self) -> Vec<Handler>;

    /// Further caller IDs under which calls know this person, such as those of calls from a web chat.
    fn caller_ids(&self, db: &Connection, subject: &DataSubject) -> rusqlite::Result<Vec<String>>;

    /// The stored opt-outs of somebody who is about to be contacted. See [`crate::contact::may_contact`].
    fn refusals(&self, _db: &Connection, _contact: Contact<'_>) -> rusqlite::Result<Vec<Refusal>> {
        Ok(Vec::new())
    }

    /// Whether it knows that a call is of a customer on legal hold.
    fn holds_call(&self, _db: &Connection, _call: &str) -> rusqlite::Result<bool> {
        Ok(false)
    }

    /// After a restore to an earlier moment, repeats what was decided since to protect somebody.
    fn repeat_decisions(&self, _restore: &mut Restore<'_>) -> Result<(), Failure> {
        Ok(())
    }

    /// Its items for a page of a customer's timeline, as far as the requester may see them, in any order.
    fn timeline(
        &self,
        db: &Connection,
        query: &TimelineQuery<'_>,
    ) -> rusqlite::Result<Vec<TimelineItem>>;

    /// Adds everything that it has about a person, except what is confidential from the requester.
    fn export(
        &self,
        db: &Connection,
        subject: &DataSubject,
        requester: &Requester,
        data: &mut PersonalData,
    ) -> rusqlite::Result<()>;

    /// Finds as many rows about a person as one command can erase. `after` is 0, or the [`Erasable::next`] of the last part.
    fn erasable(
        &self,
        db: &Connection,
        subject: &DataSubject,
        after: i64,
    ) -> rusqlite::Result<Erasable>;

    /// Erases the person in those rows, and reports what it has erased and kept. Totals and the audit must not change.
    fn erase(
        &self,
        tx: &Transaction<'_>,
        batch: &Batch,
        report: &mut ErasureReport,
    ) -> Result<(), Failure>;

    /// Moves some rows from a duplicate customer's id to that of the customer who stays. Returns true when none is left.
    fn merge(&self, tx: &Transaction<'_>, duplicate: &str, kept: &str) -> Result<bool, Failure>;

    /// What matches the words and may be seen by the requester, the best first.
    fn search(&self, db: &Connection, query: &SearchQuery<'_>) -> rusqlite::Result<Vec<SearchHit>>;

    /// The events that it publishes. Debug builds check this in [`Transaction::publish`].
    fn events(&self) -> Vec<EventKind>;

    /// What waits for an agent in each queue. It must be quick: the centre applies nothing meanwhile.
    fn waiting(&self, center: &Center) -> Vec<WaitingItems>;

    /// Its live totals at this time, in Unix milliseconds. Called on every metrics scrape.
    fn totals(&self, db: &Connection, now: i64) -> rusqlite::Result<Totals>;

    /// Checks its rows against each other, for `tandem audit`.
    fn audit(&self, db: &Connection) -> rusqlite::Result<Audit>;

    /// The hashes of the files that its own tables name and the file store must keep: at most `limit` of those after
    /// `after`, ascending. The store knows those from [`crate::Transaction::attach_file`] already.
    fn files(&self, db: &Connection, after: &str, limit: usize) -> rusqlite::Result<Vec<String>>;
}

/// What a feature's audit has found.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Audit {
    /// What was verified, in a sentence; none if there was nothing to check.
    pub proven: Option<String>,
    /// What is wrong.
    pub findings: Vec<String>,
}

/// The features of a program, and the rules of all their commands.
#[derive(Clone, Debug)]
pub struct Catalog {
    features: Arc<[&'static dyn Data]>,
    handlers: Arc<[Handler]>,
    /// The names of the features' rules, each with its feature's place.
    owners: Arc<[(&'static str, usize)]>,
}

impl Default for Catalog {
    fn default() -> Self {
        Self::of(&[])
    }
}

impl Catalog {
    /// A catalog of these features and the store's own commands.
    #[must_use]
    pub fn of(features: &[&'static dyn Data]) -> Self {
        let own = [Handler::of::<Deadlines>(), Handler::of::<Outbox>(), Handler::of::<Files>()];
        let own = own.into_iter().chain([Handler::of::<Jobs>(), Handler::of::<AuditLog>()]);
        let own = own.chain([Handler::of::<crate::answers::Answers>()]);
        let handlers = own.chain(features.iter().flat_map(|feature| feature.rules()));
        let owners = features.iter().enumerate().flat_map(|(place, feature)| {
            feature.rules().into_iter().map(move |rules| (rules.name, place))
        });
        Self { features: features.into(), handlers: handlers.collect(), owners: owners.collect() }
    }

    /// The same with commands that belong to no feature.
    #[must_use]
    pub fn with(self, handler: Handler) -> Self {
        Self { handlers: self.handlers.iter().copied().chain([handler]).collect(), ..self }
    }

    /// The features, in the order in which the program lists them.
    #[must_use]
    pub fn features(&self) -> &[&'static dyn Data] {
        &self.features
    }

    /// The place in [`Self::features`] of the feature that has these rules.
    #[must_use]
    pub fn feature_of(&self, subject: &str) -> Option<usize> {
        self.owners.iter().find(|(name, _)| *name == subject).map(|(_, feature)| *feature)
    }

    /// Whether the feature of these rules lists this event. True for rules that belong to no feature.
    pub(crate) fn declares(&self, subject: &str, event: &str) -> bool {
        self.feature_of(subject).is_none_or(|feature| {
            self.features[feature]
                .events()
                .iter()
                .any(|kind| kind.subject == Some(subject) && kind.name == event)
        })
    }

    /// The rules of this name.
    #[must_use]
    pub fn handler(&self, name: &str) -> Option<&Handler> {
        self.handlers.iter().find(|handler| handler.name == name)
    }

    /// Ends a log entry: runs every [`crate::Rules::FOLLOW`].
    pub fn follow(
        &self,
        db: &Connection,
        (index, at): (i64, i64),
        events: &[Happened],
    ) -> rusqlite::Result<()> {
        for handler in self.handlers.iter() {
            let tx = Transaction { db, index, at, by: None, catalog: self, subject: handler.name };
            handler.follow.map_or(Ok(()), |follow| follow(&tx, events))?;
        }
        Ok(())
    }

    /// The subscribers, each with the name of its rules.
    pub(crate) fn subscribers(&self) -> impl Iterator<Item = (&'static str, Subscriber)> {
        self.handlers.iter().filter_map(|handler| Some((handler.name, handler.subscriber?)))
    }

    /// All kinds of jobs, each with the name of its rules.
    pub(crate) fn jobs(&self) -> impl Iterator<Item = (&'static str, &'static JobKind)> {
        self.handlers.iter().flat_map(|handler| handler.jobs.iter().map(|job| (handler.name, job)))
    }

    /// The features' tables whose old rows are deleted with the call records.
    pub fn access_logs(&self) -> impl Iterator<Item = AccessLog> {
        self.handlers.iter().flat_map(|handler| handler.access_logs).copied()
    }

    /// The hashes of all files that the file store must keep: at most `limit` of those after `after`, ascending.
    pub fn files(
        &self,
        db: &Connection,
        after: &str,
        limit: usize,
    ) -> rusqlite::Result<Vec<String>> {
        let mut hashes = files::stored(db, after, limit)?;
        for feature in self.features.iter() {
            hashes.extend(feature.files(db, after, limit)?);
        }
        hashes.sort_unstable();
        hashes.dedup();
        hashes.truncate(limit);
        Ok(hashes)
    }

    /// Whether a hash is one of [`Self::files`].
    pub fn needs_file(&self, db: &Connection, hash: &str) -> rusqlite::Result<bool> {
        // At most 16 hashes differ from it only in the last digit.
        let before = hash.get(..hash.len().saturating_sub(1)).unwrap_or_default();
        Ok(self.files(db, before, 16)?.iter().any(|needed| needed == hash))
    }

    /// Whether a call is of a customer on legal hold, so that its recordings must stay.
    pub fn holds_call(&self, db: &Connection, call: &str) -> rusqlite::Result<bool> {
        for feature in self.features.iter() {
            if feature.holds_call(db, call)? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Creates the tables that are missing.
    pub fn create_tables(&self, db: &Connection) -> rusqlite::Result<()> {
        db.execute_batch(SCHEMA)?;
        self.handlers.iter().try_for_each(|handler| db.execute_batch(handler.schema))?;
        if crate::cluster_version(db)? >= 6 {
            return Ok(());
        }
        self.handlers.iter().try_for_each(|handler| db.execute_batch(handler.version_5_triggers))
    }

    /// Runs the migrations of the versions after `from`, up to and including `to`.
    pub fn migrate(&self, db: &Connection, (from, to): (u8, u8)) -> rusqlite::Result<()> {
        for version in from.saturating_add(1)..=to {
            for handler in self.handlers.iter().filter(|_| version == 6) {
                drop_triggers(db, handler.version_5_triggers)?;
            }
            let migrations = self.handlers.iter().flat_map(|handler| handler.migrations);
            for migration in migrations.filter(|migration| migration.version == version) {
                db.execute_batch(migration.sql)?;
            }
        }
        Ok(())
    }
}
