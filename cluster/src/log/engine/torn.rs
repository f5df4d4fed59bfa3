//! The end of the last file of the log, when the process that wrote it did not end in order.
//!
//! Owns what is kept of it before raft-engine cuts it off, and whether there was anything. Reads no entry.

use std::io::{Read as _, Seek as _, SeekFrom};
use std::path::{Path, PathBuf};

use super::super::LogError;

/// Room is reserved at the end of a file before it is written: a process that was killed leaves zeros
/// there, which are no write that was torn. Then the copy goes, too.
pub(super) fn keep_if_torn(copy: PathBuf) -> Result<Option<PathBuf>, LogError> {
    let disk = |error| unusable(&copy, error);
    let kept = std::fs::metadata(copy.with_extension("raftlog")).map_err(disk)?.len();
    let mut end = std::fs::File::open(&copy).map_err(disk)?;
    end.seek(SeekFrom::Start(kept)).map_err(disk)?;
    let mut cut = Vec::new();
    end.read_to_end(&mut cut).map_err(disk)?;
    if cut.iter().any(|byte| *byte != 0) {
        return Ok(Some(copy));
    }
    std::fs::remove_file(&copy).map_err(disk)?;
    Ok(None)
}

fn unusable(path: &Path, error: std::io::Error) -> LogError {
    LogError::Disk(format!("{}: {error}", path.display()))
}

/// Copies the last file of the log, which is about to be truncated.
pub(super) fn copy_aside(directory: &Path) -> Result<PathBuf, LogError> {
    let disk = |error| unusable(directory, error);
    let mut files: Vec<_> = std::fs::read_dir(directory)
        .map_err(disk)?
        .filter_map(|file| Some(file.ok()?.path()))
        .filter(|path| path.extension().is_some_and(|extension| extension == "raftlog"))
        .collect();
    files.sort();
    let last = files.pop().ok_or_else(|| LogError::Corrupt("it has no files".to_owned()))?;
    // Not the engine's extension, so that it does not read it; the newest copy is enough.
    let copy = last.with_extension("torn");
    std::fs::copy(&last, &copy).map_err(disk)?;
    Ok(copy)
}
