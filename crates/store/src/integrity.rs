//! Finds damage in a database of records.
//!
//! SQLite notices a damaged page only when a query reads it, and old pages are rarely read. The check
//! here reads all of them: SQLite's `integrity_check` follows every table and index, and uploaded files
//! are compared with their hashes. SQLite keeps no checksums, so a changed byte within a value that is
//! in no index goes unnoticed. Repairs nothing.

use std::sync::PoisonError;

use rusqlite::{Connection, ErrorCode};

use crate::Reader;
use crate::all;
use crate::files::{StoredFile, content};

/// The nice value of a thread that checks beside a node with calls. At 19 a busy machine would starve
/// it, and the write-ahead log grows for as long as it reads.
const NICE: i32 = 10;

/// Why a database did not pass the check.
#[derive(Debug, thiserror::Error)]
pub enum CheckError {
    /// The first damage that was found.
    #[error("the database is damaged ({0})")]
    Damaged(String),
    /// The check could not be done, which says nothing about the database.
    #[error("the database cannot be checked: {0}")]
    Failed(rusqlite::Error),
}

impl From<rusqlite::Error> for CheckError {
    fn from(error: rusqlite::Error) -> Self {
        let code = error.sqlite_error_code();
        if matches!(code, Some(ErrorCode::DatabaseCorrupt | ErrorCode::NotADatabase)) {
            return Self::Damaged(error.to_string());
        }
        Self::Failed(error)
    }
}

/// Lowers the priority of this thread for the rest of its life, so that calls go first.
pub fn yield_to_calls() {
    // It fails if the priority is lower already. On Linux, "no process" means this thread.
    let _lower_already = rustix::process::setpriority_process(None, NICE);
}

/// Reads the whole database. Blocks on the disk, but does not block its writer.
///
/// # Errors
/// It is damaged, or cannot be checked.
pub fn check(database: &Connection) -> Result<(), CheckError> {
    let verdict: String = database.query_row("PRAGMA integrity_check(1)", [], |row| row.get(0))?;
    if verdict != "ok" {
        // A line that names the database may come first.
        return Err(CheckError::Damaged(verdict.lines().last().unwrap_or_default().to_owned()));
    }
    // Version 3 has no uploaded files.
    if !database.prepare("SELECT 1 FROM sqlite_schema WHERE name = 'file'")?.exists([])? {
        return Ok(());
    }
    let hashes: Vec<String> = all(database, "SELECT hash FROM file", [], |row| row.get(0))?;
    for hash in hashes {
        // In one transaction, because the file may be deleted meanwhile.
        database.execute_batch("SAVEPOINT file")?;
        let file = content(database, &hash);
        database.execute_batch("RELEASE file")?;
        if file?.is_some_and(|(_, bytes)| StoredFile::of(&bytes).hash != hash) {
            return Err(CheckError::Damaged(format!("the uploaded file {hash} has changed")));
        }
    }
    Ok(())
}

impl Reader {
    /// Checks the whole database, and remembers the result for [`Self::damage`]. Blocks on the disk.
    ///
    /// # Errors
    /// As [`check`].
    pub fn check(&self) -> Result<(), CheckError> {
        let result = self.connect().map_err(CheckError::from).and_then(|new| check(&new));
        match &result {
            Ok(()) => self.set_damage(None),
            Err(CheckError::Damaged(why)) => self.set_damage(Some(why.clone())),
            Err(CheckError::Failed(_)) => (),
        }
        result
    }

    /// The damage that the last check found, or a query since then.
    #[must_use]
    pub fn damage(&self) -> Option<String> {
        let why = self.damage.lock().unwrap_or_else(PoisonError::into_inner).clone()?;
        Some(format!("{} is damaged: {why}", self.file.display()))
    }

    pub(crate) fn note_failure(&self, error: rusqlite::Error) {
        if let CheckError::Damaged(why) = error.into() {
            self.set_damage(Some(why));
        }
    }

    fn set_damage(&self, why: Option<String>) {
        *self.damage.lock().unwrap_or_else(PoisonError::into_inner) = why;
    }
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::path::Path;

    use super::*;

    const PAGE_BYTES: usize = 4096;

    /// Records with an uploaded file of several pages, and no unused page.
    fn records(file: &Path) -> Vec<u8> {
        crate::Catalog::default().create_tables(&Connection::open(file).unwrap()).unwrap();
        let (database, bytes) = (Connection::open(file).unwrap(), vec![7; 3 * PAGE_BYTES]);
        let values = (StoredFile::of(&bytes).hash, bytes.len() as i64);
        database.execute("INSERT INTO file VALUES (1, ?1, 'image/png', ?2)", values).unwrap();
        database.execute("INSERT INTO file_part VALUES (1, 0, ?1)", [bytes]).unwrap();
        database.execute_batch("VACUUM").unwrap();
        drop(database);
        fs::read(file).unwrap()
    }

    fn without_page(whole: &[u8], page: usize) -> Vec<u8> {
        let mut bytes = whole.to_vec();
        bytes[page * PAGE_BYTES..][..PAGE_BYTES].fill(0);
        bytes
    }

    #[test]
    fn any_page_that_is_zeroed_is_found() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("records.sqlite");
        let (whole, reader) = (records(&file), Reader::new(&file));
        for page in 0..whole.len() / PAGE_BYTES {
            fs::write(&file, without_page(&whole, page)).unwrap();
            let result = reader.check();
            assert!(matches!(result, Err(CheckError::Damaged(_))), "page {page}: {result:?}");
        }
        assert!(reader.damage().unwrap().contains("records.sqlite is damaged: "));
        fs::write(&file, whole).unwrap();
        reader.check().unwrap();
        assert_eq!(reader.damage(), None);
    }

    /// SQLite checks its full-text index too, here through a connection that cannot write.
    #[test]
    fn customers_that_were_changed_and_deleted_are_no_damage() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("records.sqlite");
        records(&file);
        let writer = Connection::open(&file).unwrap();
        writer.execute_batch("PRAGMA synchronous = OFF").unwrap();
        writer.execute_batch(include_str!("../../features/customers/src/schema.sql")).unwrap();
        for step in 0..300 {
            let number = step * 7 % 40;
            writer.execute("DELETE FROM customer_words WHERE rowid = ?1", [number]).unwrap();
            if step % 3 > 0 {
                let insert = "INSERT INTO customer_words (rowid, tokens) VALUES (?1, ?2)";
                let words = format!("name{step} ").repeat(step as usize % 5);
                writer.execute(insert, (number, words)).unwrap();
            }
            if step % 20 == 0 {
                Reader::new(&file).check().unwrap();
            }
        }
    }

    #[tokio::test]
    async fn a_query_that_meets_damage_reports_it_and_a_wrong_query_does_not() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("records.sqlite");
        let (whole, reader) = (records(&file), Reader::new(&file));
        let root = "SELECT rootpage FROM sqlite_schema WHERE name = 'file_part'";
        let root: u32 = reader.connect().unwrap().query_row(root, [], |row| row.get(0)).unwrap();
        fs::write(&file, without_page(&whole, root as usize - 1)).unwrap();
        let fails = async |text: &'static str| {
            reader.ask(move |from| from.prepare(text)?.exists([])).await.is_err()
        };
        assert!(fails("SELECT nothing FROM nowhere").await);
        assert_eq!(reader.damage(), None);
        assert!(fails("SELECT content FROM file_part").await);
        assert!(reader.damage().unwrap().contains("malformed"));
    }
}
