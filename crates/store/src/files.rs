//! Content-addressed files, stored once and kept for as long as an item uses them.
//!
//! The rows describe a file and list the items that use it. From cluster version 5 its bytes are in the file store. Before
//! that they go through the log in parts and are stored in the rows, as is the data of an import, which a command must
//! read. The item that uses a file decides who may read it; until it is attached, the access log identifies its owner.

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use tandem_center::Wire;

use super::rules::{Failure, Rules, Transaction, all};

/// The maximum file size. A photograph is about 5 MB, and a minute of video from a messenger 10 MB.
pub const FILE_BYTES_MAX: usize = 25 << 20;

/// The size of a part. Each part delays the call commands behind it in the log.
const PART_BYTES: usize = 256 << 10;

/// How long an unused file is kept, because somebody may still be filling in the form.
const UNUSED_MS: i64 = 86_400_000;

/// The action in the access log by which an upload's owner is known. `schema.sql` has an index of it.
pub const UPLOAD: &str = "upload";

/// The rules of uploads.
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

/// A part of a file, which may be repeated. From version 5, a part without content means that the file store has the file.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Part {
    of: StoredFile,
    number: u32,
    content: Wire,
}

impl StoredFile {
    /// Describes this content.
    #[must_use]
    pub fn of(content: &[u8]) -> Self {
        let hash = hex::encode(Sha256::digest(content));
        // Only types in which a browser runs no scripts: SVG and HTML are text formats, and are excluded.
        let is_inert = |kind: &&str| {
            ["image/", "audio/", "video/", "application/pdf"].iter().any(|of| kind.starts_with(of))
                && !kind.contains("xml")
        };
        let kind = infer::get(content).map(|kind| kind.mime_type()).filter(is_inert);
        let media_type = kind.unwrap_or("application/octet-stream").to_owned();
        Self { hash, media_type, bytes: content.len() as i64 }
    }

    /// The commands that replicate its content to all nodes.
    pub fn parts(&self, content: &[u8]) -> impl Iterator<Item = Part> {
        let parts = (0..).zip(content.chunks(PART_BYTES));
        parts.map(|(number, content)| Part { of: self.clone(), number, content: content.into() })
    }

    /// The command that says that the file store has it. Needs cluster version 5.
    #[must_use]
    pub fn in_store(&self) -> Part {
        Part { of: self.clone(), number: 0, content: Wire::default() }
    }
}

impl Rules for Files {
    const NAME: &str = "files";
    const IS_BINARY: bool = true;
    type Command = Part;
    type Output = ();

    fn describe(part: &Part) -> (String, String) {
        (UPLOAD.to_owned(), part.of.hash.clone())
    }

    fn apply(tx: &Transaction<'_>, Part { of, number, content }: Part) -> Result<(), Failure> {
        let file = tx.add_file(&of)?;
        if content.0.is_empty() && tx.version()? >= 5 {
            tx.run("INSERT OR IGNORE INTO file_stored VALUES (?1)", [&of.hash])?;
        } else {
            let values = (file, number, &*content.0);
            tx.run("INSERT OR IGNORE INTO file_part VALUES (?1, ?2, ?3)", values)?;
        }
        Ok(tx.looks_again_at(file)?)
    }

    fn fire(tx: &Transaction<'_>, file: i64, _: &str) -> Result<(), Failure> {
        Ok(tx.delete_if_unused(file)?)
    }
}

impl Transaction<'_> {
    pub(crate) fn delete_if_unused(&self, file: i64) -> rusqlite::Result<()> {
        if !self.db.prepare_cached("SELECT 1 FROM file_use WHERE file = ?1")?.exists([file])? {
            self.run("DELETE FROM file_part WHERE file = ?1", [file])?;
            let text =
                "DELETE FROM file_stored WHERE hash = (SELECT hash FROM file WHERE number = ?1)";
            self.run(text, [file])?;
            self.run("DELETE FROM file WHERE number = ?1", [file])?;
        }
        Ok(())
    }

    /// An item uses a file from now on. The route that took the hash has checked who may attach it.
    pub fn attach_file(&self, about: i64, hash: &str) -> Result<(), Failure> {
        let (file, _) = complete(self.db, hash)?.ok_or_else(file_gone)?;
        Ok(self.run(
            "INSERT OR IGNORE INTO file_use VALUES (?1, ?2, ?3)",
            (self.subject, about, file),
        )?)
    }

    /// Detaches all files from an item.
    pub fn release_files(&self, about: i64) -> rusqlite::Result<()> {
        let text = "DELETE FROM file_use WHERE subject = ?1 AND about = ?2 RETURNING file";
        let files = all(self.db, text, (self.subject, about), |row| row.get(0))?;
        files.into_iter().try_for_each(|file| self.looks_again_at(file))
    }

    /// The file store has this file now, so its bytes leave the rows. Needs cluster version 5.
    pub fn move_file_to_store(&self, of: &StoredFile) -> rusqlite::Result<()> {
        let file = self.add_file(of)?;
        self.run("INSERT OR IGNORE INTO file_stored VALUES (?1)", [&of.hash])?;
        self.run("DELETE FROM file_part WHERE file = ?1", [file])?;
        // Its last use may have ended meanwhile.
        self.looks_again_at(file)
    }

    fn add_file(&self, of: &StoredFile) -> rusqlite::Result<i64> {
        let values = (&of.hash, &of.media_type, of.bytes);
        self.run("INSERT OR IGNORE INTO file VALUES (NULL, ?1, ?2, ?3)", values)?;
        self.db.query_row("SELECT number FROM file WHERE hash = ?1", [&of.hash], |row| row.get(0))
    }

    fn looks_again_at(&self, file: i64) -> rusqlite::Result<()> {
        self.of_feature(Files::NAME)
            .set_deadlines(file, &[("unused".to_owned(), self.at + UNUSED_MS)])
    }
}

tandem_protocol::errors! {
    /// It has expired, or you have neither uploaded it nor may download it.
    pub file_gone(): NotFound, "a file is not there any more: upload it again", "文件已不存在，请重新上传";
    /// The nodes or the object store that have it do not answer.
    pub file_unreachable(): Unavailable, "the file cannot be read now: try again later", "暂时无法读取文件，请稍后重试";
}

/// Whether the rows have all bytes of a `file`.
const HAS_ALL_PARTS: &str =
    "bytes = (SELECT sum(length(content)) FROM file_part WHERE file = file.number)";

/// A file that is in the file store or wholly in the rows, with its number.
pub fn complete(from: &Connection, hash: &str) -> rusqlite::Result<Option<(i64, StoredFile)>> {
    find(from, hash, &format!("hash IN file_stored OR {HAS_ALL_PARTS}"))
}

/// The same without its number.
pub fn describe(from: &Connection, hash: &str) -> rusqlite::Result<Option<StoredFile>> {
    Ok(complete(from, hash)?.map(|(_, file)| file))
}

fn find(
    from: &Connection,
    hash: &str,
    condition: &str,
) -> rusqlite::Result<Option<(i64, StoredFile)>> {
    let text = &format!("SELECT * FROM file WHERE hash = ?1 AND ({condition})");
    let mut found = all(from, text, [hash], |row| {
        Ok((
            row.get(0)?,
            StoredFile { hash: row.get(1)?, media_type: row.get(2)?, bytes: row.get(3)? },
        ))
    })?;
    Ok(found.pop())
}

/// A file whose bytes are in the rows, with those. `None` if they are only in the file store.
pub fn content(from: &Connection, hash: &str) -> rusqlite::Result<Option<(StoredFile, Vec<u8>)>> {
    let Some((number, file)) = find(from, hash, HAS_ALL_PARTS)? else { return Ok(None) };
    let text = "SELECT content FROM file_part WHERE file = ?1 ORDER BY part";
    let parts: Vec<Vec<u8>> = all(from, text, [number], |row| row.get(0))?;
    // It may have moved to the file store between the two queries.
    Ok((!parts.is_empty()).then(|| (file, parts.concat())))
}

/// The hashes of attached files whose bytes are still in the rows, and their sizes.
pub fn attached_in_rows(from: &Connection, limit: i64) -> rusqlite::Result<Vec<(String, i64)>> {
    let text = "SELECT hash, bytes FROM file_part CROSS JOIN file ON number = file_part.file
                WHERE part = 0 AND EXISTS (SELECT 1 FROM file_use WHERE file_use.file = number)
                ORDER BY file_part.file LIMIT ?1";
    all(from, text, [limit], |row| Ok((row.get(0)?, row.get(1)?)))
}

/// The hashes after `after` of the files that the file store must keep, ascending.
pub(crate) fn stored(
    from: &Connection,
    after: &str,
    limit: usize,
) -> rusqlite::Result<Vec<String>> {
    let text = "SELECT hash FROM file_stored WHERE hash > ?1 ORDER BY hash LIMIT ?2";
    all(from, text, (after, i64::try_from(limit).unwrap_or(i64::MAX)), |row| row.get(0))
}

/// The items that use a file, by the name of their rules and their number, highest numbers first.
pub fn items_with(
    from: &Connection,
    hash: &str,
    limit: usize,
) -> rusqlite::Result<Vec<(String, i64)>> {
    let text = "SELECT subject, about FROM file CROSS JOIN file_use ON file_use.file = number
                WHERE hash = ?1 ORDER BY about DESC LIMIT ?2";
    all(from, text, (hash, limit as i64), |row| Ok((row.get(0)?, row.get(1)?)))
}

/// Whether this person has uploaded this content, which proves that they have it. The access log is kept for at least
/// as long as an upload that is not attached.
pub fn is_upload_of_person(from: &Connection, hash: &str, person: &str) -> rusqlite::Result<bool> {
    let text =
        "SELECT 1 FROM entry WHERE verb = 'upload' AND about = ?1 AND agent = ?2 AND subject = ?3";
    from.prepare_cached(text)?.exists((hash, person, Files::NAME))
}

/// Whether these rules have logged an [`UPLOAD`] about this, for somebody without a login.
pub fn is_upload_noted(from: &Connection, rules: &str, about: &str) -> rusqlite::Result<bool> {
    let text = "SELECT 1 FROM entry WHERE verb = 'upload' AND about = ?1 AND agent IS NULL AND subject = ?2";
    from.prepare_cached(text)?.exists((about, rules))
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
