//! The job that moves attachments and prompts from the rows into the file store, after an upgrade to version 5.
//!
//! The job leader stores a few files, and the step then removes their bytes from the rows. So a file is always in
//! one of the two places. Uploads that nothing uses are not moved: they expire, or are moved once they are attached.

use rusqlite::Connection;
use serde::{Deserialize, Serialize};
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_store::files::{self, StoredFile};
use tandem_store::jobs::{self, Job, JobKind, Next, Step};
use tandem_store::{Failure, Rules, Transaction, all, cluster_version};

use crate::prompts;

/// The most files in one step.
const STEP_FILES_MAX: i64 = 16;

/// A step takes no further file once it has this many bytes.
const STEP_BYTES_MAX: i64 = 4 << 20;

/// The job, and the command that starts it.
#[derive(Debug)]
pub struct FileMigration;

/// Where bytes are in the rows.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Source {
    /// An attachment, by its hash.
    Attachment(String),
    /// A prompt, by its name and the log index of its upload.
    Prompt(String, i64),
}

/// What a step is prepared with, as JSON: the files that are now safe in the file store. None ends the job.
pub type Moved = Vec<(Source, StoredFile)>;

/// The result of the job.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FilesMoved {
    /// How many files it has moved.
    pub files: i64,
}

impl Rules for FileMigration {
    const NAME: &str = "file-migration";
    const JOBS: &[JobKind] = &[JobKind::of::<Self>()];
    type Command = ();
    type Output = ();

    fn describe((): &()) -> (String, String) {
        ("start".to_owned(), String::new())
    }

    fn apply(tx: &Transaction<'_>, (): ()) -> Result<(), Failure> {
        if is_due(tx.db)? {
            let text = "SELECT (SELECT count(*) FROM prompt WHERE length(file) > 0)
                             + (SELECT count(*) FROM file_part WHERE part = 0 AND file IN (SELECT file FROM file_use))";
            let total = tx.db.query_row(text, [], |row| row.get(0))?;
            tx.start_job::<Self>("", total, &())?;
        }
        Ok(())
    }
}

impl Job for FileMigration {
    const KIND: &str = "file-migration";
    const CAN_CANCEL: bool = false;
    type Cursor = ();
    type Output = FilesMoved;

    fn step(
        tx: &Transaction<'_>,
        step: &mut Step<'_>,
        (): &mut (),
    ) -> Result<Next<FilesMoved>, Failure> {
        let moved: Moved = serde_json::from_slice(step.prepared)
            .map_err(|error| ErrorBody::new(ErrorCode::Internal, error.to_string()))?;
        for (source, file) in &moved {
            tx.move_file_to_store(file)?;
            if let Source::Prompt(name, index) = source {
                prompts::move_to_store(tx, (name, *index), &file.hash)?;
            }
        }
        step.done += moved.len() as i64;
        step.total = step.total.max(step.done);
        Ok(if moved.is_empty() {
            Next::Done(FilesMoved { files: step.done })
        } else {
            Next::Continue
        })
    }
}

/// Whether the job has to be started. That can happen again, if an upload from before the upgrade is attached later.
///
/// # Errors
/// The records cannot be read.
pub fn is_due(from: &Connection) -> rusqlite::Result<bool> {
    Ok(cluster_version(from)? >= jobs::SINCE_VERSION
        && !next(from)?.is_empty()
        && jobs::unfinished(from, FileMigration::KIND)?.is_empty())
}

/// What the next step moves.
///
/// # Errors
/// The records cannot be read.
pub fn next(from: &Connection) -> rusqlite::Result<Vec<Source>> {
    let text = "SELECT name, log_index, length(file) FROM prompt WHERE length(file) > 0 ORDER BY name LIMIT ?1";
    let mut waiting = all(from, text, [STEP_FILES_MAX], |row| {
        Ok((Source::Prompt(row.get(0)?, row.get(1)?), row.get::<_, i64>(2)?))
    })?;
    let attached = files::attached_in_rows(from, STEP_FILES_MAX - waiting.len() as i64)?;
    waiting.extend(attached.into_iter().map(|(hash, bytes)| (Source::Attachment(hash), bytes)));
    let mut room = STEP_BYTES_MAX;
    let fits = |(source, bytes)| {
        let has_room = room > 0;
        room -= bytes;
        has_room.then_some(source)
    };
    Ok(waiting.into_iter().map_while(fits).collect())
}

#[cfg(test)]
mod tests;
