//! The records as they are at one moment, read page by page beside the node that writes them.
//!
//! SQLite's own copies are second files, and writing one holds up the log of a node on the same disk. So
//! the file is read as it is, with the newer pages of its write-ahead log over it
//! (<https://www.sqlite.org/walformat.html>). A transaction of ours keeps both in place: with one open,
//! nothing newer is moved into the file, nor is the log begun anew over what was not moved.

use std::collections::HashMap;
use std::fs::File;
use std::io::{Error, Read, Seek, SeekFrom};
use std::os::unix::fs::FileExt as _;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use rusqlite::{Connection, OpenFlags};

use crate::entry::Index;

/// Bytes of the header of the log's index, which is there twice.
const HEADER: usize = 48;

/// Bytes before the first frame of the log, and of each frame before its page.
const LOG_HEADER: u64 = 32;
const FRAME_HEADER: u64 = 24;

/// Where the page begins that SQLite leaves out for its locks.
const LOCK_PAGE_AT: u64 = 1 << 30;

const APPLIED: &str = "SELECT applied FROM tandem_mark";

/// How often it is begun again because something was written in that moment.
const TRIES: u32 = 1_000;

/// Where pages are read from.
///
/// Closing a file ends all locks that the process has on it, SQLite's too. So a process that writes
/// the records has one of these, for as long as it writes them.
#[derive(Debug)]
pub struct Source {
    path: PathBuf,
    files: Mutex<Option<Arc<Files>>>,
}

/// The two that SQLite locks.
#[derive(Debug)]
struct Files {
    records: File,
    index: File,
}

/// The bytes of a database that has the records of one moment.
#[derive(Debug)]
pub struct Pages {
    /// Its transaction. Dropped before the files.
    pinned: Connection,
    files: Arc<Files>,
    log: Option<File>,
    page_bytes: u64,
    bytes: u64,
    /// Where in the log a page is that is newer than in the file, by its number from 1.
    newer: HashMap<u64, u64>,
    applied: Index,
    at: u64,
}

/// What the index of the log says of it.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Head([u8; HEADER]);

impl Head {
    /// With the frames that were moved into the file already. None while it is written.
    fn read(index: &File) -> Result<Option<(Self, u32)>, Error> {
        let mut bytes = [0; 2 * HEADER + 4];
        index.read_exact_at(&mut bytes, 0)?;
        let (headers, moved) = bytes.split_at(2 * HEADER);
        let (one, other) = headers.split_at(HEADER);
        let head = one.try_into().map(Self).map_err(Error::other)?;
        Ok((one == other).then_some((head, word(moved))))
    }

    fn frames(&self) -> u32 {
        word(&self.0[16..])
    }
}

/// The index is in the byte order of the machine.
fn word(bytes: &[u8]) -> u32 {
    bytes.first_chunk().map_or(0, |word| u32::from_ne_bytes(*word))
}

impl Source {
    /// Of the records in this file. Nothing is opened yet.
    pub fn new(path: &Path) -> Self {
        Self { path: path.to_owned(), files: Mutex::default() }
    }

    /// Holds the records as they are now. Their write-ahead log grows until that is dropped.
    pub fn hold(&self) -> Result<Pages, Error> {
        let flags = OpenFlags::SQLITE_OPEN_READ_ONLY | OpenFlags::SQLITE_OPEN_NO_MUTEX;
        let pinned = Connection::open_with_flags(&self.path, flags).map_err(Error::other)?;
        let ask = |text| {
            let number = pinned.query_row(text, [], |row| row.get::<_, i64>(0));
            number.map(|number| number as u64).map_err(Error::other)
        };
        // Whoever asks first finds or makes the index.
        ask(APPLIED)?;
        let files = self.files()?;
        for _ in 0..TRIES {
            let before = Head::read(&files.index)?;
            pinned.execute_batch("BEGIN").map_err(Error::other)?;
            let applied = ask(APPLIED)?;
            // Who begins the log anew writes the header first and then how much was moved.
            let (now, after) = (Head::read(&files.index)?, Head::read(&files.index)?);
            if let (Some((before, _)), Some((head, moved)), Some((after, _))) = (before, now, after)
                && before == head
                && head == after
            {
                let page_bytes = ask("PRAGMA page_size")?;
                let bytes = page_bytes * ask("PRAGMA page_count")?;
                let log = (moved < head.frames()).then(|| self.open("-wal")).transpose()?;
                let newer = log.as_ref().map(|log| pages_in(log, head, page_bytes));
                let newer = newer.transpose()?.unwrap_or_default();
                return Ok(Pages { pinned, files, log, page_bytes, bytes, newer, applied, at: 0 });
            }
            pinned.execute_batch("ROLLBACK").map_err(Error::other)?;
        }
        Err(Error::other(format!("{} is written all the time: try again", self.path.display())))
    }

    fn files(&self) -> Result<Arc<Files>, Error> {
        let mut files = self.files.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(files) = &*files {
            return Ok(Arc::clone(files));
        }
        let opened = Files { index: self.open("-shm")?, records: self.open("")? };
        Ok(Arc::clone(files.insert(Arc::new(opened))))
    }

    /// SQLite's files lie where a link to the records leads.
    fn open(&self, ending: &str) -> Result<File, Error> {
        let mut path = self.path.canonicalize()?.into_os_string();
        path.push(ending);
        File::open(path)
    }
}

/// Which pages the log has; the last of each counts.
fn pages_in(log: &File, head: Head, page_bytes: u64) -> Result<HashMap<u64, u64>, Error> {
    let place = |frame| {
        let (at, mut number) = (LOG_HEADER + frame * (FRAME_HEADER + page_bytes), [0; 4]);
        log.read_exact_at(&mut number, at)?;
        Ok((u32::from_be_bytes(number).into(), at + FRAME_HEADER))
    };
    (0..u64::from(head.frames())).map(place).collect()
}

impl Pages {
    /// The last entry of the log whose rows are in it.
    pub fn applied(&self) -> Index {
        self.applied
    }

    /// Queries on this connection see the same moment.
    pub fn connection(&self) -> &Connection {
        &self.pinned
    }
}

impl Read for Pages {
    fn read(&mut self, buffer: &mut [u8]) -> Result<usize, Error> {
        let (page, within) = (self.at / self.page_bytes + 1, self.at % self.page_bytes);
        let left = (self.page_bytes - within).min(self.bytes.saturating_sub(self.at));
        let count = buffer.len().min(left as usize);
        let buffer = &mut buffer[..count];
        match self.newer.get(&page).zip(self.log.as_ref()) {
            Some((at, log)) => log.read_exact_at(buffer, at + within)?,
            // It is never written, and the file may end before it while the log has what follows.
            None if self.at - within == LOCK_PAGE_AT => buffer.fill(0),
            None => self.files.records.read_exact_at(buffer, self.at)?,
        }
        self.at += count as u64;
        Ok(count)
    }
}

impl Seek for Pages {
    fn seek(&mut self, to: SeekFrom) -> Result<u64, Error> {
        let at = match to {
            SeekFrom::Start(at) => Some(at),
            SeekFrom::End(by) => self.bytes.checked_add_signed(by),
            SeekFrom::Current(by) => self.at.checked_add_signed(by),
        };
        self.at = at.ok_or(std::io::ErrorKind::InvalidInput)?;
        Ok(self.at)
    }
}

#[cfg(test)]
mod tests {
    use std::io::Write as _;
    use std::sync::atomic::{AtomicBool, Ordering};

    use super::*;

    /// What the copy says of itself: whether it is whole, the mark, and how many rows are up to it.
    fn read_back(copy: &Path) -> (String, i64, i64) {
        let copy = Connection::open(copy).unwrap();
        let one = |text| copy.query_row(text, [], |row| row.get::<_, i64>(0)).unwrap();
        let whole = copy.query_row("PRAGMA integrity_check", [], |row| row.get(0)).unwrap();
        (whole, one("SELECT applied FROM tandem_mark"), one("SELECT count(*) FROM rows"))
    }

    #[test]
    fn a_copy_is_of_one_moment_however_fast_the_records_are_written() {
        let folder = tempfile::tempdir().unwrap();
        let records = folder.path().join("records.sqlite");
        let writer = Connection::open(&records).unwrap();
        writer
            .execute_batch(
                "PRAGMA journal_mode = WAL; PRAGMA synchronous = OFF;
                 PRAGMA wal_autocheckpoint = 50;
                 CREATE TABLE tandem_mark (applied); INSERT INTO tandem_mark VALUES (0);
                 CREATE TABLE rows (id INTEGER PRIMARY KEY, text, more);
                 CREATE INDEX by_text ON rows (text);",
            )
            .unwrap();
        let ends = AtomicBool::new(false);
        std::thread::scope(|scope| {
            let ends = &ends;
            scope.spawn(move || {
                while !ends.load(Ordering::Relaxed) {
                    // Old rows shrink, or a slow round would make every later one slower.
                    let row = "BEGIN; INSERT INTO rows (text, more)
                                VALUES (hex(randomblob(8)), zeroblob(abs(random()) % 9000));
                               UPDATE rows SET more = NULL WHERE id = last_insert_rowid() - 300;
                               UPDATE tandem_mark SET applied = applied + 1; COMMIT";
                    writer.execute_batch(row).unwrap();
                    std::thread::sleep(std::time::Duration::from_micros(300));
                }
            });
            let (source, mut last, mut round) = (Source::new(&records), -1, 0);
            // Either thread may be the faster one.
            while round < 100 || last <= 100 {
                round += 1;
                let mut pages = source.hold().unwrap();
                let copy = folder.path().join(format!("copy-{round}"));
                let (mut to, mut part) = (File::create(&copy).unwrap(), vec![0; 10_000]);
                loop {
                    let count = pages.read(&mut part).unwrap();
                    if count == 0 {
                        break;
                    }
                    to.write_all(&part[..count]).unwrap();
                }
                let (whole, applied, rows) = read_back(&copy);
                assert_eq!((&*whole, applied as u64, rows), ("ok", pages.applied(), applied));
                assert!(applied >= last, "{applied} after {last}");
                last = applied;
                std::fs::remove_file(copy).unwrap();
            }
            ends.store(true, Ordering::Relaxed);
        });
    }
}
