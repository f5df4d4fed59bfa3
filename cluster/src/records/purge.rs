//! Removes what deleted rows have left in the database file, in steps of a few milliseconds. No row changes.
//!
//! `secure_delete` clears a row where it is deleted, but not every copy that stayed behind when it was moved between pages,
//! and nothing that an older release deleted. `VACUUM` would clear those, and stop the only writer for minutes. So the unused
//! bytes are cleared in place, by the [file format](https://www.sqlite.org/fileformat2.html). Every page is read, and only
//! those that may have such content are written.

use std::collections::BTreeMap;
use std::ops::Range;
use std::time::Duration;

use rusqlite::Connection;

use super::{BUSY_WAIT, Records};

/// Pages that one step reads, and that one step of a full-text merge writes.
const PAGES_READ: u32 = 1_000;
const PAGES_MERGED: i32 = 200;

/// How long the writer waits for readers to leave the write-ahead log.
const CHECKPOINT_WAIT: Duration = Duration::from_millis(50);

/// Where a purge continues.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PurgeStep {
    /// Merges the full-text table at this position, which drops the words of deleted rows.
    FullText { table: u32, has_begun: bool },
    /// Clears the unused bytes from this page on.
    Pages(u32),
    /// Empties the write-ahead log. It is repeated while a reader needs that.
    Checkpoint,
}

impl PurgeStep {
    /// Where a purge begins.
    pub const FIRST: Self = Self::FullText { table: 0, has_begun: false };
}

impl Records {
    /// Takes one step, and returns the next.
    pub fn purge(&mut self, step: PurgeStep) -> rusqlite::Result<Option<PurgeStep>> {
        if step == PurgeStep::Checkpoint {
            self.connection.busy_timeout(CHECKPOINT_WAIT)?;
            let checkpoint = "PRAGMA wal_checkpoint(TRUNCATE)";
            let is_busy = self.connection.query_row(checkpoint, [], |row| row.get::<_, bool>(0));
            self.connection.busy_timeout(BUSY_WAIT)?;
            return Ok(is_busy?.then_some(step));
        }
        let tx = self.connection.transaction()?;
        let next = match step {
            PurgeStep::FullText { table, has_begun } => merge(&tx, table, has_begun)?,
            PurgeStep::Pages(first) => clear_pages(&tx, first)?,
            PurgeStep::Checkpoint => step,
        };
        tx.commit().map(|()| Some(next))
    }
}

fn merge(db: &Connection, table: u32, has_begun: bool) -> rusqlite::Result<PurgeStep> {
    let text = "SELECT name FROM sqlite_schema WHERE sql LIKE 'CREATE VIRTUAL%USING fts5%' ORDER BY 1 LIMIT 1 OFFSET ?1";
    let name = db.prepare(text)?.query_map([table], |row| row.get::<_, String>(0))?.next();
    let Some(name) = name.transpose()? else { return Ok(PurgeStep::Pages(1)) };
    // A negative number starts a merge of all segments, and fewer than two changes mean that it is over (FTS5, section 6.8).
    let (before, pages) =
        (db.total_changes(), if has_begun { PAGES_MERGED } else { -PAGES_MERGED });
    db.execute(&format!("INSERT INTO {name} ({name}, rank) VALUES ('merge', ?1)"), [pages])?;
    let has_begun = db.total_changes() - before >= 2;
    Ok(PurgeStep::FullText { table: table + u32::from(!has_begun), has_begun })
}

fn clear_pages(db: &Connection, first: u32) -> rusqlite::Result<PurgeStep> {
    let count: u32 = db.query_row("PRAGMA page_count", [], |row| row.get(0))?;
    let pages = first..first.saturating_add(PAGES_READ).min(count + 1);
    let free = free_pages(db, &pages, count)?;
    let (mut number, mut pages_read) = (first, 0);
    while number < pages.end && pages_read < PAGES_READ as usize {
        let (page, header) = (read(db, number)?, if number == 1 { 100 } else { 0 });
        if let Some(&used) = free.get(&number) {
            clear(db, number, page, Some(used..usize::MAX))?;
        } else if let Some(unused) = unused_in_tree(&page, header, count) {
            for overflow in overflows(&page, header) {
                pages_read += clear_after(db, overflow, page.len(), count)?;
            }
            clear(db, number, page, unused)?;
        }
        (number, pages_read) = (number + 1, pages_read + 1);
    }
    Ok(if number > count { PurgeStep::Checkpoint } else { PurgeStep::Pages(number) })
}

fn clear(
    db: &Connection,
    number: u32,
    mut page: Vec<u8>,
    unused: impl IntoIterator<Item = Range<usize>>,
) -> rusqlite::Result<()> {
    let (size, mut is_changed) = (page.len(), false);
    for range in unused {
        let bytes = page.get_mut(range.start..range.end.min(size)).unwrap_or_default();
        is_changed |= bytes.iter().any(|byte| *byte != 0);
        bytes.fill(0);
    }
    if is_changed {
        db.prepare_cached("UPDATE sqlite_dbpage SET data = ?2 WHERE pgno = ?1")?
            .execute((number, page))?;
    }
    Ok(())
}

/// The part of a row that is not in its cell, but in a chain of pages (file format, section 1.7).
#[derive(Clone, Copy)]
struct Overflow {
    first_page: u32,
    bytes: usize,
}

/// Clears the rest of the chain's last page, and returns how many pages it has read. A damaged chain is left alone.
fn clear_after(
    db: &Connection,
    overflow: Overflow,
    page_size: usize,
    count: u32,
) -> rusqlite::Result<usize> {
    let (full_pages, rest) = (overflow.bytes / (page_size - 4), overflow.bytes % (page_size - 4));
    let (mut number, mut pages_read) = (overflow.first_page, 0);
    while rest > 0 && (2..=count).contains(&number) && pages_read <= full_pages.min(count as usize)
    {
        let page = read(db, number)?;
        let next = u32::from_be_bytes([page[0], page[1], page[2], page[3]]);
        if pages_read == full_pages && next == 0 {
            clear(db, number, page, Some(4 + rest..page_size))?;
        }
        (number, pages_read) = (next, pages_read + 1);
    }
    Ok(pages_read)
}

/// Those of the cells of a B-tree page.
fn overflows(page: &[u8], header: usize) -> impl Iterator<Item = Overflow> {
    let kind = page[header];
    let cells = u16::from_be_bytes([page[header + 3], page[header + 4]]);
    let pointers = page[header + if kind < 8 { 12 } else { 8 }..].as_chunks().0.iter();
    pointers.take(cells.into()).filter_map(move |pointer| {
        let (cell, bytes) = cell(page, kind, u16::from_be_bytes(*pointer).into())?;
        let first_page = u32::from_be_bytes(*page.get(cell)?.last_chunk()?);
        (bytes > 0).then_some(Overflow { first_page, bytes })
    })
}

fn read(db: &Connection, page: u32) -> rusqlite::Result<Vec<u8>> {
    db.prepare_cached("SELECT data FROM sqlite_dbpage WHERE pgno = ?1")?
        .query_row([page], |row| row.get(0))
}

/// The pages of the freelist among these, each with the bytes at its start that are in use.
fn free_pages(
    db: &Connection,
    among: &Range<u32>,
    count: u32,
) -> rusqlite::Result<BTreeMap<u32, usize>> {
    let words = |page: Vec<u8>| -> Vec<u32> {
        page.as_chunks().0.iter().map(|word| u32::from_be_bytes(*word)).collect()
    };
    let (mut free, mut trunk) = (BTreeMap::new(), words(read(db, 1)?)[8]);
    // The count ends a damaged list that runs in a circle.
    for _ in 0..count {
        if trunk == 0 {
            break;
        }
        let page = words(read(db, trunk)?);
        let leaves = page[2..].iter().take(page[1] as usize);
        free.insert(trunk, 8 + 4 * leaves.len());
        free.extend(leaves.filter(|leaf| among.contains(leaf)).map(|leaf| (*leaf, 0)));
        trunk = page[0];
    }
    Ok(free)
}

/// The parts of a B-tree page that may have old content: the unallocated region and the freeblocks. None if it is another kind of
/// page. `count` is the number of pages in the file.
fn unused_in_tree(page: &[u8], header: usize, count: u32) -> Option<Vec<Range<usize>>> {
    let number = |at: usize| Some(usize::from(u16::from_be_bytes(*page.get(at..)?.first_chunk()?)));
    let first_pointer = match page[header] {
        2 | 5 => header + 12,
        10 | 13 => header + 8,
        _ => return None,
    };
    let (pointers, content) =
        (first_pointer..first_pointer + 2 * number(header + 3)?, number(header + 5)?);
    // Most pages that have lost a cell still have its pointer behind the others. That is an offset, and not worth a write.
    // It points past itself, though the last one may have lost its low byte.
    let is_pointer = |at: &usize| {
        number(*at).is_some_and(|cell| (1..page.len()).contains(&cell) && *at < (cell | 0xff))
    };
    let old_pointers = (pointers.end..content).step_by(2).take_while(is_pointer).count();
    let (mut blocks, mut block, mut end) = (Vec::new(), number(header + 1)?, content);
    while block != 0 {
        let size = number(block + 2).filter(|size| *size >= 4 && block >= end)?;
        end = block + size;
        blocks.push(block..end);
        block = number(block)?;
    }
    // An overflow page begins with the number of the next one, which from 128 GiB on can begin like a B-tree page. Such a page
    // must pass the test of `PRAGMA integrity_check`: cells, freeblocks and fragments fill the content area exactly.
    if header == 0 && u32::from_be_bytes(*page.first_chunk()?) <= count {
        let mut used = blocks.clone();
        for pointer in pointers.clone().step_by(2) {
            used.push(cell(page, page[0], number(pointer)?)?.0);
        }
        used.sort_unstable_by_key(|bytes| bytes.start);
        let (mut fragments, mut end) = (0, content);
        for bytes in used {
            fragments += bytes.start.checked_sub(end)?;
            end = bytes.end;
        }
        fragments += page.len().checked_sub(end)?;
        if pointers.end > content || fragments != usize::from(page[7]) {
            return None;
        }
    }
    let unallocated = pointers.end + 2 * old_pointers..content;
    Some(blocks.into_iter().map(|block| block.start + 4..block.end).chain([unallocated]).collect())
}

/// The bytes of the cell that begins here on a B-tree page of this kind, and how many more overflow (file format, section 1.6).
fn cell(page: &[u8], kind: u8, start: usize) -> Option<(Range<usize>, usize)> {
    let (size, is_interior, is_table) = (page.len(), kind < 8, kind % 2 == 1);
    let varint = |at: &mut usize| {
        let bytes = page.get(*at..)?;
        let length = 1 + bytes.iter().take(8).take_while(|byte| **byte >= 0x80).count();
        *at += length;
        Some(bytes.get(..length)?.iter().fold(0, |sum, byte| sum << 7 | usize::from(byte & 0x7f)))
    };
    let mut at = if is_interior { start + 4 } else { start };
    let payload = if is_interior && is_table { 0 } else { varint(&mut at)? };
    if is_table {
        // The rowid, of which only the length matters.
        varint(&mut at)?;
    }
    let most = if is_table { size - 35 } else { (size - 12) * 64 / 255 - 23 };
    let least = (size - 12) * 32 / 255 - 23;
    if payload <= most {
        return Some((start..(at + payload).max(start + 4), 0));
    }
    let local = least + (payload - least) % (size - 4);
    let local = if local <= most { local } else { least };
    Some((start..at + local + 4, payload - local))
}

#[cfg(test)]
mod tests {
    use rusqlite::Transaction;

    use super::*;
    use crate::records::RecordSink;

    struct Nothing;

    impl RecordSink for Nothing {
        fn prepare(&mut self, _: &Transaction<'_>) -> rusqlite::Result<()> {
            Ok(())
        }

        fn write(&mut self, _: &Transaction<'_>, _: u64, _: &[u8]) -> rusqlite::Result<()> {
            Ok(())
        }
    }

    #[test]
    fn what_an_older_release_deleted_leaves_the_files_and_all_other_rows_stay() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("records.sqlite");
        let mut records = Records::open(&path, Box::new(Nothing)).unwrap();
        let fill = "PRAGMA secure_delete = OFF;
            CREATE TABLE rows (number INTEGER PRIMARY KEY, name TEXT, text TEXT);
            CREATE INDEX rows_by_name ON rows (name);
            CREATE VIRTUAL TABLE words USING fts5(name, content = '', contentless_delete = 1);
            WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 6000)
            INSERT INTO rows SELECT i * 7919 % 10007, iif(i % 20, 'bob', 'zelda') || i,
                replace(hex(zeroblob(i % 900)), '00', iif(i % 20, 'bob  ', 'zelda')) FROM n;
            INSERT INTO words (rowid, name) SELECT number, name FROM rows;
            DELETE FROM words WHERE rowid IN (SELECT number FROM rows WHERE name LIKE 'zelda%');
            DELETE FROM rows WHERE name LIKE 'zelda%' OR number > 8000;

            -- A page that is freed and used again in one transaction keeps its old end.
            BEGIN;
            INSERT INTO rows VALUES (20000, 'zelda', replace(hex(zeroblob(90000)), '00', 'zelda'));
            DELETE FROM rows WHERE number = 20000;
            WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 60)
            INSERT INTO rows SELECT 20000 + i, replace(hex(zeroblob(400)), '00', 'bob'),
                replace(hex(zeroblob(950 + i + i % 2 * 1400)), '00', 'bob') FROM n;
            COMMIT;";
        records.connection.execute_batch(fill).unwrap();
        let has_trace = || {
            std::fs::read_dir(folder.path()).unwrap().any(|file| {
                std::fs::read(file.unwrap().path())
                    .unwrap()
                    .windows(5)
                    .any(|bytes| bytes == b"zelda")
            })
        };
        let content = || {
            let text = "SELECT group_concat(name || text) || (SELECT count(*) FROM words('bob*')) ||
                        (SELECT group_concat(integrity_check) FROM pragma_integrity_check) FROM rows";
            Connection::open(&path)
                .unwrap()
                .query_row(text, [], |row| row.get::<_, String>(0))
                .unwrap()
        };
        let before = content();
        assert!(has_trace() && before.ends_with("5700ok"));
        purge(&mut records);
        assert!(!has_trace());
        assert!(content() == before);
    }

    #[test]
    fn a_purge_writes_few_of_the_pages_that_ordinary_work_has_left() {
        let (_folder, mut records) = used_records();
        let before = pages(&records);
        purge(&mut records);
        let changed = before.iter().zip(pages(&records)).filter(|(old, new)| *old != new).count();
        assert!(before.len() > 1_000 && changed < 20, "{changed} of {} pages", before.len());
    }

    #[test]
    fn overflow_pages_are_told_from_tree_pages_in_a_file_of_any_size() {
        let (_folder, records) = used_records();
        let (mut trees, mut overflows) = (0, 0);
        for mut page in pages(&records).into_iter().skip(1) {
            if let Some(unused) = unused_in_tree(&page, 0, 0) {
                assert_eq!(unused_in_tree(&page, 0, u32::MAX), Some(unused));
                trees += 1;
                continue;
            }
            for next_page in [2_u32, 5, 10, 13].map(|kind| kind << 24) {
                page[..4].copy_from_slice(&next_page.to_be_bytes());
                assert_eq!(unused_in_tree(&page, 0, u32::MAX), None);
            }
            overflows += 1;
        }
        assert!(trees > 300 && overflows > 300, "{trees} and {overflows}");
    }

    /// With rows that were added out of order, changed and deleted. Some overflow with text, zeros or small numbers.
    fn used_records() -> (tempfile::TempDir, Records) {
        let folder = tempfile::tempdir().unwrap();
        let records = Records::open(&folder.path().join("records"), Box::new(Nothing)).unwrap();
        let fill = "CREATE TABLE rows (number INTEGER PRIMARY KEY, name TEXT, content);
            CREATE INDEX rows_by_name ON rows (name, content);
            WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 20000)
            INSERT INTO rows SELECT i * 7919 % 20011, 'customer ' || (i * 31 % 20011), CASE i % 200
                WHEN 0 THEN zeroblob(9000 + i % 7)
                WHEN 1 THEN replace(hex(zeroblob(3000 + i % 7)), '00', 'bob')
                WHEN 2 THEN unhex(replace(hex(zeroblob(3000 + i % 7)), '00', '010F02'))
                ELSE hex(zeroblob(i % 90)) END FROM n;
            UPDATE rows SET name = name || ' jones' WHERE number % 7 = 0;
            DELETE FROM rows WHERE number % 11 = 0;";
        records.connection.execute_batch(fill).unwrap();
        (folder, records)
    }

    fn pages(records: &Records) -> Vec<Vec<u8>> {
        let mut all = records.connection.prepare("SELECT data FROM sqlite_dbpage").unwrap();
        all.query_map([], |row| row.get(0)).unwrap().map(Result::unwrap).collect()
    }

    fn purge(records: &mut Records) {
        let mut next = Some(PurgeStep::FIRST);
        while let Some(step) = next {
            next = records.purge(step).unwrap();
        }
    }
}
