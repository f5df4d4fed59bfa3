//! Notes the SQL that a process runs, for the tests of query plans and for benchmarks.
//!
//! With `TANDEM_STATEMENTS=FOLDER`, each process appends to a file of its own there. An entry is the statement's time in
//! milliseconds, a space, its text without the bound values, and a zero byte. A text is noted again whenever it takes longer than before.

use std::collections::HashMap;
use std::fs::File;
use std::io::Write as _;
use std::path::PathBuf;
use std::sync::{LazyLock, Mutex, PoisonError};
use std::time::Duration;

use rusqlite::Connection;
use rusqlite::trace::{TraceEvent, TraceEventCodes};

/// The variable that names the folder.
pub const FOLDER: &str = "TANDEM_STATEMENTS";

/// None also if the folder cannot be written: some tests run a node as a user without any rights.
static LOG: LazyLock<Option<Mutex<Log>>> = LazyLock::new(|| {
    let path = PathBuf::from(std::env::var_os(FOLDER)?).join(std::process::id().to_string());
    let file = File::options().create(true).append(true).open(path).ok()?;
    Some(Mutex::new(Log { file, longest: HashMap::new() }))
});

struct Log {
    file: File,
    longest: HashMap<String, Duration>,
}

/// Notes the statements of this connection, if the variable is set.
pub fn watch(connection: &mut Connection) -> rusqlite::Result<()> {
    let Some(log) = &*LOG else { return Ok(()) };
    let note = move |event: TraceEvent<'_>| {
        if let TraceEvent::Profile(statement, took) = event {
            log.lock().unwrap_or_else(PoisonError::into_inner).note(&statement.sql(), took);
        }
    };
    connection.trace_v2(TraceEventCodes::SQLITE_TRACE_PROFILE, Some(note))
}

impl Log {
    fn note(&mut self, text: &str, took: Duration) {
        if self.longest.get(text).is_none_or(|longest| took > *longest) {
            self.longest.insert(text.to_owned(), took);
            let _disk_is_full =
                self.file.write_all(format!("{} {text}\0", took.as_millis()).as_bytes());
        }
    }
}
