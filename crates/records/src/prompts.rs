//! Recorded prompts that were uploaded for all nodes.

use rusqlite::{Connection, OptionalExtension as _, params};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::Wire;
use tandem_center::entry::Care;
use tandem_store::{Failure, Rules, Transaction};

/// Bytes of a recorded prompt: a minute in the quality of a telephone. Before version 5 it must fit into one command.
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

/// What a command does to a prompt. The first two are encoded as the `Option<Wire>` that was released.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Change {
    /// Deletes it.
    Remove,
    /// Puts these bytes into its row.
    Bytes(Wire),
    /// Attaches the file with this hash. Needs cluster version 5.
    File(String),
}

/// Where the sound of a prompt is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Content {
    /// In its row, until that is migrated.
    Bytes(Vec<u8>),
    /// In the file with this hash.
    File(String),
}

/// The rules. The file of a prompt is attached to the log index of its upload, and the column `file` is empty then.
#[derive(Debug)]
pub struct Prompts;

impl Rules for Prompts {
    const NAME: &str = "prompts";
    const IS_BINARY: bool = true;
    /// What flows call it, and what happens to it.
    type Command = (String, Change);
    type Output = ();

    fn care(_: &Self::Command) -> Care {
        Care::OfAdministrator
    }

    fn describe((name, change): &Self::Command) -> (String, String) {
        (if matches!(change, Change::Remove) { "removed" } else { "put" }.to_owned(), name.clone())
    }

    fn apply(tx: &Transaction<'_>, (name, change): Self::Command) -> Result<(), Failure> {
        let text = "SELECT log_index FROM prompt WHERE name = ?1";
        if let Some(before) = tx.db.query_row(text, [&name], |row| row.get(0)).optional()? {
            tx.release_files(before)?;
        }
        let bytes = match change {
            Change::Remove => return Ok(tx.run("DELETE FROM prompt WHERE name = ?1", [name])?),
            Change::Bytes(bytes) => bytes,
            Change::File(hash) => tx.attach_file(tx.index, &hash).map(|()| Wire::default())?,
        };
        let values = params![name, tx.index, tx.at, tx.person(), &*bytes.0];
        Ok(tx.run("INSERT OR REPLACE INTO prompt VALUES (?1, ?2, ?3, ?4, ?5)", values)?)
    }
}

/// Replaces the bytes of a prompt by their file, unless the prompt was replaced or deleted since this upload.
pub(crate) fn move_to_store(
    tx: &Transaction<'_>,
    (name, index): (&str, i64),
    hash: &str,
) -> Result<(), Failure> {
    let text = "UPDATE prompt SET file = x'' WHERE name = ?1 AND log_index = ?2";
    if tx.db.execute(text, (name, index))? > 0 {
        tx.of_feature(Prompts::NAME).attach_file(index, hash)?;
    }
    Ok(())
}

/// Each prompt with its attached file, if it has one.
const WITH_FILES: &str = "prompt LEFT JOIN file_use ON subject = 'prompts' AND about = log_index
                          LEFT JOIN file ON number = file_use.file";

/// All of them, by name. Blocks on the disk.
///
/// # Errors
/// The file cannot be read.
pub fn list(connection: &Connection) -> rusqlite::Result<Vec<PromptView>> {
    let mut statement = connection.prepare_cached(&format!(
        "SELECT name, log_index, at_ms, agent, coalesce(bytes, length(prompt.file)) FROM {WITH_FILES} ORDER BY name"
    ))?;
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

/// Where the WAV file of one is. Blocks on the disk.
///
/// # Errors
/// The file cannot be read.
pub fn content(connection: &Connection, name: &str) -> rusqlite::Result<Option<Content>> {
    let text = format!("SELECT hash, prompt.file FROM {WITH_FILES} WHERE name = ?1");
    let read = |row: &rusqlite::Row<'_>| match row.get(0)? {
        Some(hash) => Ok(Content::File(hash)),
        None => row.get(1).map(Content::Bytes),
    };
    connection.query_row(&text, [name], read).optional()
}
