//! Finds damage in a database of records.
//!
//! SQLite notices a damaged page only when a query reads it, and old pages are rarely read. The check
//! here reads all of them: SQLite's `integrity_check` follows every table and index, and uploaded files
//! are compared with their hashes. SQLite keeps no checksums, so a changed byte within a value that is
//! in no index is found only by the comparison with other nodes. Repairs nothing.

use std::sync::PoisonError;

use rusqlite::Connection;
use tandem_cluster::records::is_damage;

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
        if is_damage(&error) {
            return Self::Damaged(error.to_string());
        }
        Self::Failed(error)
    }
}

/// Lowers the priority of this thread permanently, so that calls go first.
pub fn yield_to_calls() {
    // It fails if the priority is lower already. On Linux, "no process" means this thread.
    let _lower_already = rustix::process::setpriority_process(None, NICE);
}

/// Reads the whole database. Blocks on the disk, but does not block its writer.
///
/// # Errors
/// It is damaged, or cannot be checked.
pub fn check(database: &Connection) -> Result<(), CheckError> {
    check_pages(database, "1")?;
    check_files(database)
}

/// `what` is the number of errors to look for, or the quoted name of a table.
fn check_pages(database: &Connection, what: &str) -> Result<(), CheckError> {
    let check = format!("PRAGMA integrity_check({what})");
    let verdict: String = database.query_row(&check, [], |row| row.get(0))?;
    if verdict != "ok" {
        // A line that names the database may come first.
        return Err(CheckError::Damaged(verdict.lines().last().unwrap_or_default().to_owned()));
    }
    Ok(())
}

fn check_files(database: &Connection) -> Result<(), CheckError> {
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
    /// Checks the whole database in one transaction. Blocks on the disk.
    ///
    /// # Errors
    /// As [`check`].
    pub fn check(&self) -> Result<(), CheckError> {
        check(&self.connect()?)
    }

    /// Checks one table at a time, so that the write-ahead log of a running node can restart in between.
    /// Unlike [`Self::check`], it misses pages that belong to no table or to two.
    ///
    /// # Errors
    /// As [`check`].
    pub fn scrub(&self) -> Result<(), CheckError> {
        let database = self.connect()?;
        // SQLite checks the free pages along with the schema.
        let names = "SELECT 'sqlite_schema' UNION ALL
                     SELECT name FROM sqlite_schema WHERE type = 'table'";
        for table in all(&database, names, [], |row| row.get::<_, String>(0))? {
            check_pages(&database, &format!("'{}'", table.replace('\'', "''")))?;
        }
        check_files(&database)
    }

    /// The damage that a query has met since the last call.
    #[must_use]
    pub fn take_damage(&self) -> Option<String> {
        self.damage.lock().unwrap_or_else(PoisonError::into_inner).take()
    }

    pub(crate) fn note_failure(&self, error: rusqlite::Error) {
        if let CheckError::Damaged(why) = error.into() {
            *self.damage.lock().unwrap_or_else(PoisonError::into_inner) = Some(why);
        }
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
            for result in [reader.check(), reader.scrub()] {
                assert!(matches!(result, Err(CheckError::Damaged(_))), "page {page}: {result:?}");
            }
        }
        fs::write(&file, whole).unwrap();
        reader.check().unwrap();
        reader.scrub().unwrap();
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
                Reader::new(&file).scrub().unwrap();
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
        assert_eq!(reader.take_damage(), None);
        assert!(fails("SELECT content FROM file_part").await);
        assert!(reader.take_damage().unwrap().contains("malformed"));
        tandem_cluster::records::quarantine::begin(&file, "a page").unwrap();
        assert_eq!(
            reader.ask(|_| Ok(())).await,
            Err(tandem_protocol::error::Unavailable::Quarantined)
        );
    }
}
