//! Recorded prompts that were uploaded for all nodes.

use rusqlite::{Connection, OptionalExtension as _, params};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::Wire;
use tandem_center::entry::Care;
use tandem_store::{Failure, Rules, Transaction};

/// Bytes of a recorded prompt: a minute in the quality of a telephone. It stands in the log as a whole.
pub const PROMPT_BYTES_MAX: usize = 960 << 10;

/// Bytes of its name.
pub const PROMPT_NAME_BYTES_MAX: usize = 64;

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

/// The subject.
#[derive(Debug)]
pub struct Prompts;

impl Rules for Prompts {
    const NAME: &str = "prompts";
    const IS_BINARY: bool = true;
    /// What flows call it, and the file; none: it is taken away. Released so.
    type Command = (String, Option<Wire>);
    type Output = ();

    fn care(_: &Self::Command) -> Care {
        Care::OfAdministrator
    }

    fn describe((name, file): &Self::Command) -> (String, String) {
        (if file.is_some() { "put" } else { "removed" }.to_owned(), name.clone())
    }

    fn apply(turn: &Transaction<'_>, (name, file): Self::Command) -> Result<(), Failure> {
        let Some(file) = file else {
            return Ok(turn.run("DELETE FROM prompt WHERE name = ?1", [name])?);
        };
        let values = params![name, turn.index, turn.at, turn.person(), &*file.0];
        Ok(turn.run("INSERT OR REPLACE INTO prompt VALUES (?1, ?2, ?3, ?4, ?5)", values)?)
    }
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
