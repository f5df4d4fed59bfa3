//! What every subject of the records stands on. It knows none of them: [`tandem_records::subjects`] lists them.
//!
//! A [`Rules`] says what can be done, and does it to its rows. From here it gets its place in the log, all or
//! nothing, the result for who asked and the access log; and through its [`Transaction`] [`deadlines`] that fire once,
//! the [`outbox`], [`events`] for desks, [`tasks`] for the distributor, [`files`] by their hashes, and [`search`] by [`words`].

pub mod clock;
pub mod deadlines;
pub mod files;
pub mod events;
pub mod outbox;
pub mod search;
mod rules;
pub mod tasks;
pub mod words;

pub use self::rules::{Document, Failure, Rules, Transaction, entry, outcome, record};
pub use self::rules::{Handler, all, json, of_json, refuse, write};

/// The tables.
pub const SCHEMA: &str = include_str!("schema.sql");

impl Transaction<'_> {
    /// A thing is gone, and with it its deadlines, its letters, its files and its words.
    pub fn forget(&self, about: i64) -> rusqlite::Result<()> {
        self.set_deadlines(about, &[])?;
        self.delete_deliveries(about)?;
        self.release_files(about)?;
        self.reindex(about)
    }
}
