//! Asks the records what became of recordings.
//!
//! Owns the connection, which is opened again after an error. Touches no file of a recording.

use std::sync::{Mutex, PoisonError};

use rusqlite::Connection;

/// What the records say of recordings, by a connection that stays.
#[derive(Debug)]
pub(super) struct Fates {
    reader: tandem_store::Reader,
    connection: Mutex<Option<Connection>>,
}

impl Fates {
    pub(super) fn new(reader: tandem_store::Reader) -> Self {
        Self { reader, connection: Mutex::default() }
    }

    /// The answer; none as long as there are no records, or when they cannot be read.
    pub(super) fn ask<T>(
        &self,
        question: impl Fn(&Connection) -> rusqlite::Result<T>,
    ) -> Option<T> {
        if self.reader.is_quarantined() {
            return None;
        }
        let mut connection = self.connection.lock().unwrap_or_else(PoisonError::into_inner);
        if connection.is_none() && self.reader.file().exists() {
            *connection = self.reader.connect().ok();
        }
        let answer = question(connection.as_ref()?);
        answer
            .inspect_err(|error| {
                tracing::warn!(%error, "it is not known which recordings were deleted");
                *connection = None;
            })
            .ok()
    }
}
