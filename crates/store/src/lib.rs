//! What every subject of the records stands on. It knows none of them: [`crate::subjects`] lists them.
//!
//! A [`Subject`] says what can be done, and does it to its rows. From here it gets its place in the log, all or
//! nothing, the result for who asked and the access log; and through its [`Turn`] [`deadlines`] that fire once,
//! the [`outbox`], [`news`] for desks, [`tasks`] for the distributor, [`files`] by their hashes, and [`search`] by [`words`].

pub mod clock;
pub mod deadlines;
pub mod files;
pub mod news;
pub mod outbox;
pub mod search;
mod subject;
pub mod tasks;
pub mod words;

pub use self::subject::{Document, Failure, Subject, Turn, entry, outcome, record};
pub(crate) use self::subject::{Known, all, json, of_json, refuse, write};

/// The tables.
pub(crate) const SCHEMA: &str = include_str!("schema.sql");

impl Turn<'_> {
    /// A thing is gone, and with it its deadlines, its letters, its files and its words.
    pub(crate) fn forgets(&self, about: i64) -> rusqlite::Result<()> {
        self.expects(about, &[])?;
        self.burns(about)?;
        self.lets_go(about)?;
        self.rewrote(about)
    }
}
