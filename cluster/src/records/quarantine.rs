//! The marker file that says that a node's rows must not be used until they are replaced.
//!
//! It lies beside the records and holds the reason, so it outlasts a restart, and every reader in every
//! process can see it. The replica decides when it is there.

use std::io::{ErrorKind, Result};
use std::path::{Path, PathBuf};

use crate::store::write_durably;

/// Why the records in this file are quarantined, if they are.
pub fn reason(records: &Path) -> Option<String> {
    let text = std::fs::read(marker(records)).ok()?;
    Some(String::from_utf8_lossy(&text).trim().to_owned())
}

/// Quarantines the records, durably.
pub fn begin(records: &Path, why: &str) -> Result<()> {
    write_durably(&marker(records), &[why.as_bytes(), b"\n"])
}

/// Ends the quarantine, and removes a damaged file that was set aside.
pub fn end(records: &Path) -> Result<()> {
    let file = records.canonicalize()?;
    for ending in [".damaged", ".damaged-wal"] {
        missing_is_fine(std::fs::remove_file(with_ending(&file, ending)))?;
    }
    missing_is_fine(std::fs::remove_file(marker(records)))
}

/// Makes room for new records. The old file stays until a good copy is in place.
pub(super) fn set_aside(records: &Path) -> Result<()> {
    // SQLite's files lie where a link to the records leads.
    let file = records.canonicalize()?;
    missing_is_fine(std::fs::remove_file(with_ending(&file, "-shm")))?;
    let log = std::fs::rename(with_ending(&file, "-wal"), with_ending(&file, ".damaged-wal"));
    missing_is_fine(log)?;
    std::fs::rename(&file, with_ending(&file, ".damaged"))
}

fn marker(records: &Path) -> PathBuf {
    records.with_extension("quarantined")
}

fn with_ending(file: &Path, ending: &str) -> PathBuf {
    let mut path = file.as_os_str().to_owned();
    path.push(ending);
    path.into()
}

fn missing_is_fine(result: Result<()>) -> Result<()> {
    result.or_else(|error| if error.kind() == ErrorKind::NotFound { Ok(()) } else { Err(error) })
}
