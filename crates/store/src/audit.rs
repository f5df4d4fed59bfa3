//! Audit entries for events that are not feature commands: sign-ins, refusals, and the use of API keys.
//!
//! They are rows of `entry`, like all commands, so retention and erasure cover them. A node proposes them, because the
//! centre accepts commands only from known users.

use serde::{Deserialize, Serialize};
use tandem_protocol::error::ErrorBody;

use crate::{AccessLog, Failure, Rules, Transaction};

/// Comes before the name of an API key, where a released command has no field for it.
pub const KEY_MARK: &str = " key=";

/// The rules that write audit entries. Since format version 5.
#[derive(Debug)]
pub struct AuditLog;

/// Who sent a request, as far as that is known.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Origin {
    pub person: Option<String>,
    /// The name of the API key.
    pub key: Option<String>,
    pub address: Option<String>,
}

/// Something that was done or refused.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct AuditEvent {
    pub origin: Origin,
    pub action: String,
    pub about: String,
    pub refusal: Option<ErrorBody>,
}

impl Rules for AuditLog {
    const NAME: &str = "system";
    const SCHEMA: &str = "
        CREATE TABLE IF NOT EXISTS entry_origin (
            log_index INTEGER PRIMARY KEY NOT NULL,
            at_ms     INTEGER NOT NULL,
            person    TEXT,
            api_key   TEXT,
            address   TEXT
        );
        CREATE INDEX IF NOT EXISTS entry_origin_by_time ON entry_origin (at_ms);";
    const ACCESS_LOGS: &[AccessLog] = &[AccessLog { table: "entry_origin", time: "at_ms" }];
    type Command = AuditEvent;
    type Output = ();

    fn describe(event: &AuditEvent) -> (String, String) {
        (event.action.clone(), event.about.clone())
    }

    fn apply(tx: &Transaction<'_>, event: AuditEvent) -> Result<(), Failure> {
        write_origin(tx, &event.origin)?;
        event.refusal.map_or(Ok(()), |error| Err(Failure::Noted(error)))
    }
}

pub(crate) fn write_origin(tx: &Transaction<'_>, origin: &Origin) -> rusqlite::Result<()> {
    let values = (tx.index, tx.at, &origin.person, &origin.key, &origin.address);
    tx.run("INSERT OR REPLACE INTO entry_origin VALUES (?1, ?2, ?3, ?4, ?5)", values)?;
    origin.key.as_deref().map_or(Ok(()), |key| tx.emit(crate::bus::Event::ApiKeyUsed { key }))
}

impl Transaction<'_> {
    /// The name of the API key that sent this command. The steps of a job have none.
    pub fn api_key(&self) -> rusqlite::Result<Option<String>> {
        let sql = "SELECT api_key FROM entry_origin WHERE log_index = ?1";
        Ok(crate::all(self.db, sql, [self.index], |row| row.get(0))?.pop().flatten())
    }
}

/// The text before [`KEY_MARK`], and the key's name.
#[must_use]
pub fn split_key(text: &str) -> (&str, Option<&str>) {
    text.split_once(KEY_MARK).map_or((text, None), |(text, key)| (text, Some(key)))
}
