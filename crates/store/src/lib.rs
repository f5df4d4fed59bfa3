//! The storage layer under all features. It depends on no feature: the program lists them in a [`Catalog`].
//!
//! Read [`Rules`] first. A feature's rules define its commands and apply them to its tables, identically on every node.
//! Through its [`Transaction`] a command sets [`deadlines`] that fire once, queues deliveries in the [`outbox`], publishes
//! [`events`] for desks, notifies other features over the [`bus`], requests routing as [`tasks`], attaches [`files`] and
//! updates the [`search`] index. Long work is done by [`jobs`]. Every feature implements [`Data`] to expose its rows. A
//! [`Reader`] runs queries, and [`sheets`] reads and writes spreadsheets.

pub mod answers;
pub mod audit;
pub mod bus;
pub mod clock;
pub mod contact;
mod data;
pub mod deadlines;
pub mod erasure;
pub mod events;
pub mod files;
pub mod integrity;
pub mod interaction;
pub mod jobs;
pub mod matching;
pub mod outbox;
mod reader;
#[cfg(test)]
mod reason_tests;
pub mod requests;
pub mod restore;
mod rules;
pub mod search;
pub mod sheets;
pub mod sql;
mod subject;
pub mod tasks;
pub mod testing;
pub mod unprocessed;
pub mod views;
pub mod words;

pub use self::data::{Audit, Catalog, Data};
pub use self::reader::{Asking, QUERY_TIME_MAX, Reader};
pub use self::rules::{
    AccessLog, Document, Failure, Follow, Handler, Migration, Rules, Transaction, all,
    cluster_version, entry, json, of_json, outcome, record, refusal, refuse, write,
};
pub use self::subject::{Alias, DataSubject, Mentions, PersonalData};

/// The tables that all features share.
pub const SCHEMA: &str = include_str!("schema.sql");

impl Transaction<'_> {
    /// Deletes the deadlines, deliveries, files and index entry of a deleted item.
    pub fn forget(&self, about: i64) -> rusqlite::Result<()> {
        self.set_deadlines(about, &[])?;
        self.delete_deliveries(about)?;
        self.release_files(about)?;
        self.reindex(about)
    }
}

/// Makes the queries until its end see the same rows. Does nothing if the connection has a transaction already.
///
/// # Errors
/// The file cannot be read.
pub fn snapshot(db: &rusqlite::Connection) -> rusqlite::Result<Option<rusqlite::Transaction<'_>>> {
    db.is_autocommit().then(|| db.unchecked_transaction()).transpose()
}
