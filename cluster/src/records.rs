//! Records that people query, in SQLite, applied from the log.
//!
//! Knows no schema: the node's [`RecordSink`] creates the tables and turns opaque rows into SQL.
//! Owns the applied index, written in the same transaction as the rows, so that each row is
//! written exactly once however often the log is replayed. Transactions are not synced one by
//! one, since the log has the rows; before the log is compacted, [`Records::sync`] is called.
//!
//! [`digest`] and [`comparison`] find rows that differ between nodes. Such a node is in [`quarantine`]
//! until [`Records::repair`] has replaced its rows.

pub mod comparison;
pub mod digest;
mod pages;
mod purge;
pub mod quarantine;
pub mod statements;
mod written;

use self::digest::Scope;
pub use self::pages::{Pages, Source};
pub use self::purge::PurgeStep;
pub use self::written::Written;
use crate::entry::Index;
use crate::store::StoreError;
use rusqlite::{Connection, ErrorCode, Transaction, TransactionBehavior};
use std::path::{Path, PathBuf};
use std::time::Duration;

/// Gives the rows of the records their meaning.
pub trait RecordSink: Send + 'static {
    /// Creates or migrates the tables; called at each start, in a transaction.
    fn prepare(&mut self, transaction: &Transaction<'_>) -> rusqlite::Result<()>;

    /// Writes one row. A row that cannot be understood must be kept somewhere (a table of its
    /// own), not dropped; an error stops the records or the node.
    fn write(
        &mut self,
        transaction: &Transaction<'_>,
        index: Index,
        row: &[u8],
    ) -> rusqlite::Result<()>;

    /// Which rows must be equal on all nodes.
    fn scope(&self) -> Scope {
        |_, _| Ok(None)
    }
}

/// The rows of one entry.
pub type Rows = (Index, Vec<Vec<u8>>);

/// Pages copied between two looks at whether something else wants the file: 40 MB.
const PAGES_AT_ONCE: i32 = 10_000;

/// Pages in the write-ahead log from which on they are moved into the file. Every command waits while the writer syncs
/// them, twice, so this bounds the longest wait during an import more than the length of its steps does.
const CHECKPOINT_PAGES: u32 = 1_000;

/// The most memory for the writer's pages. With SQLite's 2 MB, a large command writes some of its pages twice, and the inner
/// pages of the indexes are read again and again.
const CACHE_KIB: i32 = 32 << 10;

/// How long the writer waits for somebody who writes with a tool.
const BUSY_WAIT: Duration = Duration::from_secs(60);

/// The layout of our own table.
const VERSION: u32 = 1;

/// The records of a node.
pub struct Records {
    path: PathBuf,
    connection: Connection,
    sink: Box<dyn RecordSink>,
    applied: Index,
    /// Up to where they came from another node.
    received: Index,
    written: Written,
}

impl Records {
    /// Opens the records, or begins them.
    pub fn open(path: &Path, mut sink: Box<dyn RecordSink>) -> Result<Self, StoreError> {
        let connected = connect(path, &mut *sink)?;
        Self::of(path, connected, sink)
    }

    /// The same, but a file that is too damaged to be opened is set aside, and empty records in
    /// [`quarantine`] take its place. For a node that can fetch a copy from another one.
    pub fn open_or_set_aside(
        path: &Path,
        mut sink: Box<dyn RecordSink>,
    ) -> Result<Self, StoreError> {
        let connected = match connect(path, &mut *sink) {
            Err(StoreError::Damaged { why, .. }) => {
                quarantine::begin(path, &format!("{} cannot be opened: {why}", path.display()))
                    .and_then(|()| quarantine::set_aside(path))
                    .map_err(|error| StoreError::Disk { path: path.to_owned(), error })?;
                connect(path, &mut *sink)?
            }
            connected => connected?,
        };
        Self::of(path, connected, sink)
    }

    fn of(
        path: &Path,
        (connection, applied, received): (Connection, Index, Index),
        sink: Box<dyn RecordSink>,
    ) -> Result<Self, StoreError> {
        let written = Written::default();
        written.restart(applied);
        written.attach(&connection).map_err(|error| failed(path, error))?;
        Ok(Self { path: path.to_owned(), connection, sink, applied, received, written })
    }

    /// Which rows were written lately.
    pub fn written(&self) -> &Written {
        &self.written
    }

    /// Which rows must be equal on all nodes.
    pub fn scope(&self) -> Scope {
        self.sink.scope()
    }

    /// The last entry whose rows are in it.
    pub fn applied(&self) -> Index {
        self.applied
    }

    /// Whether nothing was written since they came from another node. They may then be ahead of
    /// the log, whose entries come after the snapshot.
    pub fn are_received(&self) -> bool {
        self.received == self.applied
    }

    /// Writes rows and notes that everything up to `applied` is in, in one transaction. Rows that
    /// are in already are skipped.
    pub fn write(&mut self, rows: &[Rows], applied: Index) -> Result<(), StoreError> {
        if applied <= self.applied {
            return Ok(());
        }
        let failed = |error| failed(&self.path, error);
        let transaction = self.connection.transaction().map_err(failed)?;
        self.written.begin(&transaction, applied).map_err(failed)?;
        for (index, rows) in rows.iter().filter(|(index, _)| *index > self.applied) {
            self.written.entry(*index);
            for row in rows {
                let written = self.sink.write(&transaction, *index, row);
                written.map_err(|error| not_written(&self.path, *index, error))?;
            }
        }
        mark(&transaction, applied).map_err(failed)?;
        transaction.commit().map_err(failed)?;
        self.applied = applied;
        Ok(())
    }

    /// Makes everything written durable.
    pub fn sync(&mut self) -> Result<(), StoreError> {
        let failed = |error| failed(&self.path, error);
        // A synced transaction syncs the write-ahead log, and with it all before it. A checkpoint
        // would do so too, but waits for readers.
        self.connection.pragma_update(None, "synchronous", "FULL").map_err(failed)?;
        let transaction = self.connection.transaction().map_err(failed)?;
        // SQLite leaves out the write, and with it the sync, if a row gets the value that it has;
        // so it gets another one in between.
        mark(&transaction, Index::MAX).map_err(failed)?;
        mark(&transaction, self.applied).map_err(failed)?;
        transaction.commit().map_err(failed)?;
        self.connection.pragma_update(None, "synchronous", "NORMAL").map_err(failed)
    }

    /// Takes over a copy from another node if it has more, all or nothing, and removes it. Who reads
    /// the records meanwhile goes on reading and then sees the new ones.
    ///
    /// Its pages pass through the write-ahead log, and into the file only when the copy is gone: the
    /// disk has them twice at most.
    pub fn take_in(&mut self, copy: &Path) -> Result<(), StoreError> {
        self.take(copy, false)
    }

    /// The same for records that are wrong: the copy replaces them even if it has less, and
    /// [`repaired_at`] changes.
    pub fn repair(&mut self, copy: &Path) -> Result<(), StoreError> {
        self.take(copy, true)
    }

    /// Checks the pages of a copy from another node.
    pub fn check_copy(copy: &Path) -> Result<(), StoreError> {
        let check = |copy: Connection| {
            copy.query_row("PRAGMA quick_check(1)", [], |row| row.get::<_, String>(0))
        };
        let why = Connection::open(copy).and_then(check).map_err(|error| failed(copy, error))?;
        if why == "ok" { Ok(()) } else { Err(StoreError::Damaged { path: copy.to_owned(), why }) }
    }

    fn take(&mut self, copy: &Path, is_repair: bool) -> Result<(), StoreError> {
        let path = self.path.clone();
        let run = |of: &Self, text: &str| {
            of.connection.execute_batch(text).map_err(|error| failed(&path, error))
        };
        let repaired = is_repair.then(|| repaired_at(&self.connection).unwrap_or_default());
        mark_received(copy, repaired).map_err(|error| failed(copy, error))?;
        if is_repair || Self::applied_at(copy)? > self.applied {
            // Changing `temp_store` drops the temporary triggers, whose tables the copy may lack.
            run(self, "PRAGMA temp_store = MEMORY; PRAGMA temp_store = FILE")?;
            run(self, "PRAGMA wal_autocheckpoint = 0")?;
            self.replace_by(copy)?;
        }
        std::fs::remove_file(copy)
            .map_err(|error| StoreError::Disk { path: copy.to_owned(), error })?;
        run(self, &format!("PRAGMA wal_autocheckpoint = {CHECKPOINT_PAGES}; PRAGMA wal_checkpoint"))
    }

    fn replace_by(&mut self, copy: &Path) -> Result<(), StoreError> {
        let source = Connection::open(copy).map_err(|error| failed(copy, error))?;
        let copied = rusqlite::backup::Backup::new(&source, &mut self.connection)
            .and_then(|backup| backup.run_to_completion(PAGES_AT_ONCE, Duration::ZERO, None));
        copied.map_err(|error| failed(&self.path, error))?;
        let transaction =
            self.connection.transaction().map_err(|error| failed(&self.path, error))?;
        (self.applied, self.received) = prepare(&transaction, &self.path)?;
        self.sink
            .prepare(&transaction)
            .and_then(|()| transaction.commit())
            .and_then(|()| keep_journals_in_memory(&self.connection))
            .map_err(|error| failed(&self.path, error))?;
        self.written.restart(self.applied);
        self.sync()
    }

    /// Up to where the records at `path` are, without opening them for writing.
    pub fn applied_at(path: &Path) -> Result<Index, StoreError> {
        let connection = Connection::open_with_flags(
            path,
            rusqlite::OpenFlags::SQLITE_OPEN_READ_ONLY | rusqlite::OpenFlags::SQLITE_OPEN_NO_MUTEX,
        )
        .map_err(|error| failed(path, error))?;
        digest::applied(&connection).map_err(|error| failed(path, error))
    }
}

impl std::fmt::Debug for Records {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Records")
            .field("path", &self.path)
            .field("applied", &self.applied)
            .finish_non_exhaustive()
    }
}

/// A number that rises whenever a repair replaces the rows, and is 0 before the first: about the log
/// index of the copy. What was derived from the rows under another number must be derived again.
pub fn repaired_at(records: &Connection) -> rusqlite::Result<Index> {
    // `table_exists` would answer from the schema that the connection read before the repair.
    let has_table = "SELECT 1 FROM sqlite_schema WHERE name = 'tandem_repaired'";
    if !records.prepare_cached(has_table)?.exists([])? {
        return Ok(0);
    }
    let index = records.query_row("SELECT applied FROM tandem_repaired", [], |row| row.get(0));
    index.map(i64::cast_unsigned)
}

/// Whether an error says that the file is damaged.
pub fn is_damage(error: &rusqlite::Error) -> bool {
    matches!(error.sqlite_error_code(), Some(ErrorCode::NotADatabase | ErrorCode::DatabaseCorrupt))
}

fn connect(
    path: &Path,
    sink: &mut dyn RecordSink,
) -> Result<(Connection, Index, Index), StoreError> {
    let failed = |error| failed(path, error);
    let mut connection = Connection::open(path).map_err(failed)?;
    connection.busy_timeout(BUSY_WAIT).map_err(failed)?;
    connection
        .execute_batch(
            // A reader never waits for us, nor we for a reader.
            "PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL;
             PRAGMA journal_size_limit = 67108864; PRAGMA secure_delete = ON;",
        )
        .and_then(|()| connection.pragma_update(None, "wal_autocheckpoint", CHECKPOINT_PAGES))
        .and_then(|()| connection.pragma_update(None, "cache_size", -CACHE_KIB))
        .map_err(failed)?;
    // One that reads first and writes then is refused at once if somebody else wrote in between; this one waits.
    connection.set_transaction_behavior(TransactionBehavior::Immediate);
    let transaction = connection.transaction().map_err(failed)?;
    let (applied, received) = prepare(&transaction, path)?;
    sink.prepare(&transaction).map_err(failed)?;
    transaction.commit().map_err(failed)?;
    keep_journals_in_memory(&connection).map_err(failed)?;
    statements::watch(&mut connection).map_err(failed)?;
    Ok((connection, applied, received))
}

/// A statement with a trigger copies each page that it changes into a journal. Once that has outgrown 64 kB, SQLite would use a
/// temporary file for the rest of the transaction. Call this after migrations, whose sorting may need such files.
fn keep_journals_in_memory(writer: &Connection) -> rusqlite::Result<()> {
    writer.pragma_update(None, "temp_store", "MEMORY")
}

/// What is applied, and what of it came from another node.
fn prepare(transaction: &Transaction<'_>, path: &Path) -> Result<(Index, Index), StoreError> {
    let failed = |error| failed(path, error);
    transaction
        .execute_batch(
            "CREATE TABLE IF NOT EXISTS tandem_mark (
                 only INTEGER PRIMARY KEY CHECK (only = 1), version INTEGER NOT NULL,
                 applied INTEGER NOT NULL) STRICT;
             CREATE TABLE IF NOT EXISTS tandem_received (
                 only INTEGER PRIMARY KEY CHECK (only = 1), applied INTEGER NOT NULL) STRICT;",
        )
        .map_err(failed)?;
    let insert = "INSERT OR IGNORE INTO tandem_mark VALUES (1, ?1, 0)";
    transaction.execute(insert, [VERSION]).map_err(failed)?;
    let (version, applied) = transaction
        .query_row("SELECT version, applied FROM tandem_mark", [], |row| {
            Ok((row.get::<_, u32>(0)?, row.get::<_, i64>(1)?))
        })
        .map_err(failed)?;
    if version > VERSION {
        return Err(StoreError::Newer { path: path.to_owned(), found: version, known: VERSION });
    }
    let received = transaction
        .query_row("SELECT sum(applied) FROM tandem_received", [], |row| {
            row.get::<_, Option<i64>>(0)
        })
        .map_err(failed)?;
    Ok((applied as Index, received.unwrap_or(0) as Index))
}

/// The copy says itself that it is one, so that taking it over is a single step.
fn mark_received(copy: &Path, repaired: Option<Index>) -> rusqlite::Result<()> {
    let copy = Connection::open(copy)?;
    copy.execute_batch(
        "PRAGMA journal_mode = DELETE;
         INSERT OR REPLACE INTO tandem_received SELECT 1, applied FROM tandem_mark;",
    )?;
    if let Some(before) = repaired {
        copy.execute_batch(&format!(
            "CREATE TABLE IF NOT EXISTS tandem_repaired (
                 only INTEGER PRIMARY KEY CHECK (only = 1), applied INTEGER NOT NULL) STRICT;
             INSERT OR REPLACE INTO tandem_repaired
             SELECT 1, max(applied, {before} + 1) FROM tandem_mark;"
        ))?;
    }
    copy.close().map_err(|(_, error)| error)
}

fn mark(transaction: &Transaction<'_>, applied: Index) -> rusqlite::Result<()> {
    transaction
        .prepare_cached("UPDATE tandem_mark SET applied = ?1")?
        .execute([applied as i64])
        .map(drop)
}

fn failed(path: &Path, error: rusqlite::Error) -> StoreError {
    let path = path.to_owned();
    if is_damage(&error) {
        return StoreError::Damaged { path, why: error.to_string() };
    }
    StoreError::Disk { path, error: std::io::Error::other(error) }
}

/// A row that contradicts the rows or the tables before it shows that those are wrong.
fn not_written(path: &Path, index: Index, error: rusqlite::Error) -> StoreError {
    let of_rows = [ErrorCode::ConstraintViolation, ErrorCode::TypeMismatch, ErrorCode::Unknown];
    if error.sqlite_error_code().is_some_and(|code| !of_rows.contains(&code)) {
        return failed(path, error);
    }
    StoreError::Damaged { path: path.to_owned(), why: format!("entry {index} fails: {error}") }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Rows are text.
    struct Lines;

    impl RecordSink for Lines {
        fn prepare(&mut self, transaction: &Transaction<'_>) -> rusqlite::Result<()> {
            transaction.execute_batch("CREATE TABLE IF NOT EXISTS lines (at, text)")
        }

        fn write(
            &mut self,
            transaction: &Transaction<'_>,
            index: Index,
            row: &[u8],
        ) -> rusqlite::Result<()> {
            let text = String::from_utf8_lossy(row);
            transaction.execute("INSERT INTO lines VALUES (?1, ?2)", (index as i64, text)).map(drop)
        }
    }

    fn lines(records: &Records) -> Vec<String> {
        let mut statement = records.connection.prepare("SELECT text FROM lines").unwrap();
        let rows = statement.query_map([], |row| row.get(0)).unwrap();
        rows.collect::<Result<_, _>>().unwrap()
    }

    fn row(index: Index, text: &str) -> Rows {
        (index, vec![text.as_bytes().to_vec()])
    }

    #[test]
    fn a_replayed_row_is_written_once() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("records.sqlite");
        let mut records = Records::open(&path, Box::new(Lines)).unwrap();
        records.write(&[row(3, "a"), row(4, "b")], 5).unwrap();
        drop(records);
        let mut records = Records::open(&path, Box::new(Lines)).unwrap();
        assert_eq!(records.applied(), 5);
        records.write(&[row(4, "b"), row(6, "c")], 6).unwrap();
        records.sync().unwrap();
        assert_eq!(
            (lines(&records), records.applied()),
            (vec!["a".into(), "b".into(), "c".into()], 6)
        );
    }

    #[test]
    fn a_large_change_is_not_copied_to_a_temporary_file() {
        let folder = tempfile::tempdir().unwrap();
        let [mut records, mut other] = ["records", "other"]
            .map(|name| Records::open(&folder.path().join(name), Box::new(Lines)).unwrap());
        other.write(&[row(1, "a")], 1).unwrap();
        drop(other);
        let temporary_files = |records: &mut Records| {
            let change = "INSERT INTO lines VALUES (2, zeroblob(1000000)); SAVEPOINT entry; UPDATE lines SET text = ''";
            let transaction = records.connection.transaction().unwrap();
            transaction.execute_batch(change).unwrap();
            let open = std::fs::read_dir("/proc/self/fd").unwrap().flatten();
            let open = open.filter_map(|file| file.path().read_link().ok());
            open.filter(|file| file.to_string_lossy().contains("etilqs")).count()
        };
        assert_eq!(temporary_files(&mut records), 0);
        records.take_in(&folder.path().join("other")).unwrap();
        assert_eq!(temporary_files(&mut records), 0);
    }

    /// Reads before it writes, and somebody with a tool writes in between if they can.
    struct Disturbed(PathBuf);

    impl RecordSink for Disturbed {
        fn prepare(&mut self, transaction: &Transaction<'_>) -> rusqlite::Result<()> {
            Lines.prepare(transaction)
        }

        fn write(
            &mut self,
            transaction: &Transaction<'_>,
            index: Index,
            row: &[u8],
        ) -> rusqlite::Result<()> {
            transaction.query_row("SELECT count(*) FROM lines", [], |_| Ok(()))?;
            let tool = Connection::open(&self.0)?;
            tool.busy_timeout(Duration::ZERO)?;
            let _refused = tool.execute("INSERT INTO lines VALUES (0, 'tool')", []);
            Lines.write(transaction, index, row)
        }
    }

    #[test]
    fn who_writes_there_with_a_tool_does_not_end_the_node() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("records.sqlite");
        let mut records = Records::open(&path, Box::new(Disturbed(path.clone()))).unwrap();
        records.write(&[row(3, "a")], 5).unwrap();
        assert_eq!((lines(&records), records.applied()), (vec!["a".into()], 5));
    }

    #[test]
    fn a_sync_reaches_the_disk_even_if_no_row_changed_since() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("records.sqlite");
        let mut records = Records::open(&path, Box::new(Lines)).unwrap();
        records.write(&[row(3, "a")], 5).unwrap();
        // A transaction without a page in the write-ahead log is not synced.
        let log = path.with_extension("sqlite-wal");
        let written = |log: &Path| std::fs::metadata(log).unwrap().len();
        let before = written(&log);
        records.sync().unwrap();
        assert!(written(&log) > before, "the synced transaction has a page");
        assert_eq!(Records::applied_at(&path).unwrap(), 5);
    }

    #[test]
    fn a_copy_replaces_the_records_of_another_node() {
        let folder = tempfile::tempdir().unwrap();
        let (here, there) = (folder.path().join("here"), folder.path().join("there"));
        let mut records = Records::open(&here, Box::new(Lines)).unwrap();
        records.write(&[row(3, "a")], 5).unwrap();
        let copy = folder.path().join("copy");
        let mut late = Records::open(&there, Box::new(Lines)).unwrap();
        late.write(&[row(1, "x")], 2).unwrap();
        let reader = Connection::open(&there).unwrap();
        let count = || reader.query_row("SELECT count(*) FROM lines", [], |row| row.get(0));
        assert_eq!(count(), Ok(1));
        records.write(&[row(6, "b")], 6).unwrap();
        let mut pages = Source::new(&here).hold().unwrap();
        records.write(&[row(7, "written while it is sent")], 7).unwrap();
        std::io::copy(&mut pages, &mut std::fs::File::create(&copy).unwrap()).unwrap();
        late.take_in(&copy).unwrap();
        assert_eq!((late.applied(), copy.exists()), (6, false));
        assert_eq!(count(), Ok(2));
        assert_eq!((records.are_received(), late.are_received()), (false, true));
        drop(late);
        let mut late = Records::open(&there, Box::new(Lines)).unwrap();
        assert!(late.are_received());
        late.write(&[row(7, "c")], 7).unwrap();
        assert!(!late.are_received());
        drop(late);
        let late = Records::open(&there, Box::new(Lines)).unwrap();
        assert_eq!((lines(&late), late.applied()), (vec!["a".into(), "b".into(), "c".into()], 7));
    }

    #[test]
    fn damaged_or_newer_records_are_refused_and_left_alone() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("records.sqlite");
        std::fs::write(&path, [b'x'; 5000]).unwrap();
        let refused = Records::open(&path, Box::new(Lines)).unwrap_err();
        assert!(matches!(refused, StoreError::Damaged { .. }), "{refused}");
        assert_eq!(std::fs::read(&path).unwrap(), [b'x'; 5000]);
        std::fs::remove_file(&path).unwrap();
        let records = Records::open(&path, Box::new(Lines)).unwrap();
        records.connection.execute("UPDATE tandem_mark SET version = 2", []).unwrap();
        drop(records);
        let refused = Records::open(&path, Box::new(Lines)).unwrap_err();
        assert!(matches!(refused, StoreError::Newer { found: 2, .. }), "{refused}");
    }
}
