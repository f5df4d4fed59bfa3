//! What was published when and by whom: the history of the configuration.

use std::collections::BTreeMap;

use rusqlite::{Connection, OptionalExtension as _, Transaction, params};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::Index;
use tandem_center::publication::Revision;
use tandem_settings::config::published;

/// A published revision.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RevisionView {
    /// Its number: its place in the log.
    pub revision: u64,
    /// When, in Unix milliseconds.
    pub at: u64,
    /// Who published it.
    pub by: String,
    /// The note of the person who published it.
    pub note: String,
    /// Whether the files of the nodes are in force since then.
    pub is_of_files: bool,
}

/// The published texts, without passwords.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RevisionText {
    /// Queues, agents, numbers and the like, as TOML.
    pub text: String,
    /// The flows, as TOML, by name.
    pub flows: BTreeMap<String, String>,
}

pub(super) fn write(
    to: &Transaction<'_>,
    index: Index,
    revision: &Revision,
) -> rusqlite::Result<()> {
    let flows = serde_json::to_string(&revision.flows).expect("texts have a JSON form");
    to.prepare_cached("INSERT OR IGNORE INTO revision VALUES (?1, ?2, ?3, ?4, ?5, ?6)")?
        .execute(params![
            index as i64,
            revision.at.0 as i64,
            revision.by.as_str(),
            &*revision.note,
            published::shown(&revision.text.0),
            flows,
        ])
        .map(drop)
}

/// The publications before this one, the newest first. Blocks on the disk.
///
/// # Errors
/// The file cannot be read.
pub fn list(
    connection: &Connection,
    (before, limit): (Option<Index>, usize),
) -> rusqlite::Result<Vec<RevisionView>> {
    let before = before.map_or(i64::MAX, |before| before as i64);
    let mut statement = connection.prepare(
        "SELECT revision, at_ms, agent, note, text = '' FROM revision WHERE revision < ?1
         ORDER BY revision DESC LIMIT ?2",
    )?;
    let rows = statement.query_map(params![before, limit as i64], |row| {
        Ok(RevisionView {
            revision: row.get::<_, i64>(0)? as u64,
            at: row.get::<_, i64>(1)? as u64,
            by: row.get(2)?,
            note: row.get(3)?,
            is_of_files: row.get(4)?,
        })
    })?;
    rows.collect()
}

/// What one of them had. Blocks on the disk.
///
/// # Errors
/// The file cannot be read.
pub fn text(connection: &Connection, revision: Index) -> rusqlite::Result<Option<RevisionText>> {
    let mut statement =
        connection.prepare("SELECT text, flows FROM revision WHERE revision = ?1")?;
    let read = |row: &rusqlite::Row<'_>| {
        let flows: String = row.get(1)?;
        Ok(RevisionText {
            text: row.get(0)?,
            flows: serde_json::from_str(&flows).unwrap_or_default(),
        })
    };
    statement.query_row([revision as i64], read).optional()
}
