//! Recorded prompts that were uploaded for all nodes.

use rusqlite::{Connection, OptionalExtension as _, Transaction, params};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::Index;
use tandem_center::publication::Uploaded;

/// An uploaded prompt, as people see it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PromptView {
    /// Its name in flows.
    pub name: String,
    /// Where in the log it was uploaded.
    pub index: u64,
    /// When, in Unix milliseconds.
    pub at: u64,
    /// Who uploaded it.
    pub by: String,
    /// How large it is.
    pub bytes: u64,
}

pub(super) fn write(to: &Transaction<'_>, index: Index, of: &Uploaded) -> rusqlite::Result<()> {
    let upload = &of.upload;
    match &upload.file {
        Some(file) => to
            .prepare_cached("INSERT OR REPLACE INTO prompt VALUES (?1, ?2, ?3, ?4, ?5)")?
            .execute(params![
                &*upload.name,
                index as i64,
                of.at.0 as i64,
                upload.agent.as_str(),
                &*file.0,
            ]),
        None => to.prepare_cached("DELETE FROM prompt WHERE name = ?1")?.execute([&*upload.name]),
    }
    .map(drop)
}

/// All of them, by name. Blocks on the disk.
///
/// # Errors
/// The file cannot be read.
pub fn list(connection: &Connection) -> rusqlite::Result<Vec<PromptView>> {
    let mut statement = connection
        .prepare("SELECT name, log_index, at_ms, agent, length(file) FROM prompt ORDER BY name")?;
    let rows = statement.query_map([], |row| {
        Ok(PromptView {
            name: row.get(0)?,
            index: row.get::<_, i64>(1)? as u64,
            at: row.get::<_, i64>(2)? as u64,
            by: row.get(3)?,
            bytes: row.get::<_, i64>(4)? as u64,
        })
    })?;
    rows.collect()
}

/// The WAV file of one. Blocks on the disk.
///
/// # Errors
/// The file cannot be read.
pub fn file(connection: &Connection, name: &str) -> rusqlite::Result<Option<Vec<u8>>> {
    let mut statement = connection.prepare("SELECT file FROM prompt WHERE name = ?1")?;
    statement.query_row([name], |row| row.get(0)).optional()
}
