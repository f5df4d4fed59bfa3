//! Files, known by the hash of their content and kept once, for as long as something uses them.
//!
//! They go through the log in parts and lie in the records. So a file that was acknowledged is on a majority
//! of disks, in every backup and at every node that joins, with no second way of copying. The price is room at
//! each node, hence the limit. Who may have a file is for the thing that uses it to say.

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use tandem_center::Wire;
use tandem_protocol::error::ErrorCode;

use super::rules::{Failure, Rules, Transaction, all, refuse};

/// Bytes of a file: a photograph has five million, a minute of video from a messenger ten.
pub const FILE_BYTES_MAX: usize = 25 << 20;

/// Bytes of a part. Calls wait behind each in the log.
const PART_BYTES: usize = 256 << 10;

/// How long a file stays that nothing uses: somebody is still filling in the form.
const UNUSED_MS: i64 = 86_400_000;

/// The subject of uploads.
#[derive(Debug)]
pub struct Files;

/// An uploaded file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct StoredFile {
    /// The SHA-256 of its content, by which it is attached.
    pub hash: String,
    /// What it is, by its content. Anything but pictures, sound, video and PDF is `application/octet-stream`.
    pub media_type: String,
    /// Its size.
    pub bytes: i64,
}

/// A part of a file, which may come again.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Part {
    of: StoredFile,
    number: u32,
    content: Wire,
}

impl StoredFile {
    /// Of this content.
    #[must_use]
    pub fn of(content: &[u8]) -> Self {
        let hash = Sha256::digest(content).iter().map(|byte| format!("{byte:02x}")).collect();
        // Nothing in which a browser runs scripts: SVG and HTML are texts.
        let is_inert = |kind: &&str| {
            ["image/", "audio/", "video/", "application/pdf"].iter().any(|of| kind.starts_with(of))
                && !kind.contains("xml")
        };
        let kind = infer::get(content).map(|kind| kind.mime_type()).filter(is_inert);
        let media_type = kind.unwrap_or("application/octet-stream").to_owned();
        Self { hash, media_type, bytes: content.len() as i64 }
    }

    /// The entries that bring its content to all nodes.
    pub fn parts(&self, content: &[u8]) -> impl Iterator<Item = Part> {
        let parts = (0..).zip(content.chunks(PART_BYTES));
        parts.map(|(number, content)| Part { of: self.clone(), number, content: content.into() })
    }
}

impl Rules for Files {
    const NAME: &str = "files";
    const IS_BINARY: bool = true;
    type Command = Part;
    type Output = ();

    fn describe(part: &Part) -> (String, String) {
        ("upload".to_owned(), part.of.hash.clone())
    }

    fn apply(tx: &Transaction<'_>, Part { of, number, content }: Part) -> Result<(), Failure> {
        let values = (&of.hash, &of.media_type, of.bytes);
        tx.run("INSERT OR IGNORE INTO file VALUES (NULL, ?1, ?2, ?3)", values)?;
        let file =
            tx.db.query_row("SELECT number FROM file WHERE hash = ?1", [&of.hash], |row| {
                row.get(0)
            })?;
        tx.run("INSERT OR IGNORE INTO file_part VALUES (?1, ?2, ?3)", (file, number, &*content.0))?;
        Ok(tx.looks_again_at(file)?)
    }

    fn fire(tx: &Transaction<'_>, file: i64, _: &str) -> Result<(), Failure> {
        if !tx.db.prepare_cached("SELECT 1 FROM file_use WHERE file = ?1")?.exists([file])? {
            tx.run("DELETE FROM file_part WHERE file = ?1", [file])?;
            tx.run("DELETE FROM file WHERE number = ?1", [file])?;
        }
        Ok(())
    }
}

impl Transaction<'_> {
    /// A thing uses a file from now on.
    pub fn attach_file(&self, about: i64, hash: &str) -> Result<(), Failure> {
        let Some((file, _)) = complete(self.db, hash)? else {
            return refuse(ErrorCode::NotFound, "a file is not there any more: upload it again");
        };
        Ok(self.run(
            "INSERT OR IGNORE INTO file_use VALUES (?1, ?2, ?3)",
            (self.subject, about, file),
        )?)
    }

    /// A thing uses no files any more.
    pub(super) fn release_files(&self, about: i64) -> rusqlite::Result<()> {
        let text = "DELETE FROM file_use WHERE subject = ?1 AND about = ?2 RETURNING file";
        let files = all(self.db, text, (self.subject, about), |row| row.get(0))?;
        files.into_iter().try_for_each(|file| self.looks_again_at(file))
    }

    fn looks_again_at(&self, file: i64) -> rusqlite::Result<()> {
        self.of_feature(Files::NAME)
            .set_deadlines(file, &[("unused".to_owned(), self.at + UNUSED_MS)])
    }
}

pub fn complete(from: &Connection, hash: &str) -> rusqlite::Result<Option<(i64, StoredFile)>> {
    let text = "SELECT * FROM file WHERE hash = ?1
                AND bytes = (SELECT sum(length(content)) FROM file_part WHERE file = file.number)";
    let mut found = all(from, text, [hash], |row| {
        Ok((
            row.get(0)?,
            StoredFile { hash: row.get(1)?, media_type: row.get(2)?, bytes: row.get(3)? },
        ))
    })?;
    Ok(found.pop())
}

/// A file of which all parts are there, with its content.
pub fn content(from: &Connection, hash: &str) -> rusqlite::Result<Option<(StoredFile, Vec<u8>)>> {
    let Some((number, file)) = complete(from, hash)? else { return Ok(None) };
    let text = "SELECT content FROM file_part WHERE file = ?1 ORDER BY part";
    let parts: Vec<Vec<u8>> = all(from, text, [number], |row| row.get(0))?;
    Ok(Some((file, parts.concat())))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_is_what_its_content_says_and_never_a_page() {
        let kind = |content: &[u8]| StoredFile::of(content).media_type;
        assert_eq!(kind(b"\x89PNG\r\n\x1a\n...."), "image/png");
        for page in ["<html><script>", "<?xml version='1.0'?><svg onload='x'/>", "<svg xmlns='x'/>"]
        {
            assert_eq!(kind(page.as_bytes()), "application/octet-stream");
        }
    }
}
