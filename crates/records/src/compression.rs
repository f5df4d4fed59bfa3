//! The rows of compressed recordings: the command that replaces a part's WAV file by its Opus file, and the job that
//! has old recordings compressed. They exist from version 6, so no older node meets an Opus file.
//!
//! Nodes encode before the log. The rule only decides, in the order of the log, whether the result counts.

use rusqlite::{Connection, OptionalExtension as _, params};
use serde::{Deserialize, Serialize};
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_store::jobs::{Job, JobKind, Next, Step};
use tandem_store::{Failure, Migration, Rules, Transaction, all, cluster_version};

/// The cluster's version that brings the tables.
pub const SINCE: u8 = 6;

/// Replacements that a node reads at a time.
const PAGE_MAX: i64 = 1_000;

/// Skipped recordings that a job's result names. The others are only counted.
const EXAMPLES_MAX: usize = 20;

/// Nothing reads `recording_default`. It stays because this migration is released.
const TABLES: &str = "
CREATE TABLE recording_compressed (
    log_index       INTEGER PRIMARY KEY NOT NULL,
    file            TEXT NOT NULL UNIQUE,
    frames          INTEGER NOT NULL,
    original        TEXT NOT NULL UNIQUE,
    original_sha256 TEXT NOT NULL
);
CREATE TRIGGER recording_part_deleted AFTER DELETE ON recording_part BEGIN
    DELETE FROM recording_compressed WHERE file = old.file;
END;
CREATE TABLE recording_default (is_opus INTEGER PRIMARY KEY NOT NULL);
INSERT INTO recording_default
SELECT NOT EXISTS (SELECT 1 FROM cdr) AND NOT EXISTS (SELECT 1 FROM agreed WHERE version IN (4, 5));
";

/// The rules, and the job.
#[derive(Debug)]
pub struct Compression;

/// An Opus file that has all its copies, and the part that it is to replace.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Replacement {
    /// The name of the WAV file.
    pub original: String,
    /// The hash of the WAV file.
    pub original_sha256: String,
    /// The name of the Opus file.
    pub file: String,
    /// Its length.
    pub bytes: i64,
    /// Its hash.
    pub sha256: String,
    /// Samples of each channel.
    pub frames: i64,
}

/// When a recording ended, and its name: the order in which the job goes through them.
pub type Position = (i64, String);

/// The job's parameter and progress.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Cursor {
    /// Recordings that ended before this time are compressed.
    pub before_ms: i64,
    /// The last one that was looked at.
    pub after: Position,
    /// What was done until there.
    pub summary: Summary,
}

/// The result of the job, in recordings.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Summary {
    /// Compressed by this job.
    pub compressed: i64,
    /// The bytes by which each copy of them has become smaller.
    pub saved_bytes: u64,
    /// Compressed before, or without a finished part.
    pub unchanged: i64,
    /// Left as they are because of a hold.
    pub held: i64,
    /// Not compressible.
    pub skipped: i64,
    /// The first of those, with the reasons.
    pub skipped_examples: Vec<String>,
}

impl Summary {
    /// Counts a recording that cannot be compressed.
    pub fn skip(&mut self, recording: &str, why: &str) {
        self.skipped += 1;
        if self.skipped_examples.len() < EXAMPLES_MAX {
            self.skipped_examples.push(format!("{recording}: {why}"));
        }
    }
}

impl Rules for Compression {
    const NAME: &str = "recording-compression";
    const MIGRATIONS: &[Migration] = &[Migration { version: SINCE, sql: TABLES }];
    const JOBS: &[JobKind] = &[JobKind::of::<Self>()];
    type Command = Replacement;
    /// False if the recording is held or deleted, or its part is no longer the original.
    type Output = bool;

    fn describe(replacement: &Replacement) -> (String, String) {
        ("compress".to_owned(), replacement.original.clone())
    }

    fn apply(tx: &Transaction<'_>, replacement: Replacement) -> Result<bool, Failure> {
        let Replacement { original, original_sha256, file, bytes, sha256, frames } = replacement;
        if is_held(tx.db, original.split('.').next().unwrap_or_default())? {
            return Ok(false);
        }
        let text = "UPDATE recording_part SET file = ?3, bytes = ?4, sha256 = ?5 WHERE file = ?1 AND sha256 = ?2";
        let values = params![original, original_sha256, file, bytes, sha256];
        if tx.db.prepare_cached(text)?.execute(values)? == 0 {
            return Ok(false);
        }
        let text = "INSERT INTO recording_compressed VALUES (?1, ?2, ?3, ?4, ?5)";
        tx.run(text, params![tx.index, file, frames, original, original_sha256])?;
        Ok(true)
    }
}

impl Job for Compression {
    const KIND: &str = "recording-compression";
    type Cursor = Cursor;
    type Output = Summary;

    /// The job leader has compressed some recordings, and prepared the next cursor. `null` ends the job.
    fn step(
        _: &Transaction<'_>,
        step: &mut Step<'_>,
        cursor: &mut Cursor,
    ) -> Result<Next<Summary>, Failure> {
        let next: Option<Cursor> = serde_json::from_slice(step.prepared)
            .map_err(|error| ErrorBody::new(ErrorCode::Internal, error.to_string()))?;
        let Some(next) = next else { return Ok(Next::Done(cursor.summary.clone())) };
        let Summary { compressed, unchanged, held, skipped, .. } = next.summary;
        step.done = compressed + unchanged + held + skipped;
        *cursor = next;
        Ok(Next::Continue)
    }
}

/// Holds are in the centre, which rules cannot read. The access log has them in the same order, and keeps them for as
/// long as their recording.
fn is_held(db: &Connection, recording: &str) -> rusqlite::Result<bool> {
    let text =
        "SELECT action = 'hold' FROM access WHERE recording = ?1 AND action IN ('hold', 'release')
                AND NOT refused ORDER BY log_index DESC LIMIT 1";
    let last = db.prepare_cached(text)?.query_row([recording], |row| row.get(0)).optional()?;
    Ok(last.unwrap_or(false))
}

/// Whether an Opus file has replaced this WAV file.
pub(crate) fn is_replaced(db: &Connection, file: &str) -> rusqlite::Result<bool> {
    let text = "SELECT 1 FROM recording_compressed WHERE original = ?1";
    Ok(cluster_version(db)? >= SINCE && db.prepare_cached(text)?.exists([file])?)
}

/// Whether every node can read Opus files.
///
/// # Errors
/// The rows cannot be read.
pub fn is_possible(db: &Connection) -> rusqlite::Result<bool> {
    Ok(cluster_version(db)? >= SINCE)
}

/// The samples of each channel in a listed Opus file.
///
/// # Errors
/// The rows cannot be read, or do not have the file.
pub fn frames(db: &Connection, file: &str) -> rusqlite::Result<i64> {
    let text = "SELECT frames FROM recording_compressed WHERE file = ?1";
    db.prepare_cached(text)?.query_row([file], |row| row.get(0))
}

/// The log index of the last replacement; 0 if there is none.
///
/// # Errors
/// The rows cannot be read.
pub fn last_replacement(db: &Connection) -> rusqlite::Result<i64> {
    if cluster_version(db)? < SINCE {
        return Ok(0);
    }
    let text = "SELECT coalesce(max(log_index), 0) FROM recording_compressed";
    db.query_row(text, [], |row| row.get(0))
}

/// The next WAV files that were replaced after a log index, each with its index.
///
/// # Errors
/// The rows cannot be read.
pub fn replaced_after(db: &Connection, index: i64) -> rusqlite::Result<Vec<(i64, String)>> {
    if cluster_version(db)? < SINCE {
        return Ok(Vec::new());
    }
    let text = "SELECT log_index, original FROM recording_compressed WHERE log_index > ?1 ORDER BY log_index LIMIT ?2";
    all(db, text, [index, PAGE_MAX], |row| row.try_into())
}

/// How many recordings a job has to look at.
///
/// # Errors
/// The rows cannot be read.
pub fn count(db: &Connection, before_ms: i64) -> rusqlite::Result<i64> {
    let text = "SELECT count(*) FROM recording WHERE deleted_ms IS NULL AND ended_ms < ?1";
    db.query_row(text, [before_ms], |row| row.get(0))
}

/// The next recordings of a job.
///
/// # Errors
/// The rows cannot be read.
pub fn next(db: &Connection, cursor: &Cursor) -> rusqlite::Result<Vec<Position>> {
    let text =
        "SELECT ended_ms, recording FROM recording WHERE deleted_ms IS NULL AND ended_ms < ?1
                AND (ended_ms, recording) > (?2, ?3) ORDER BY ended_ms, recording LIMIT ?4";
    let values = params![cursor.before_ms, cursor.after.0, cursor.after.1, PAGE_MAX];
    all(db, text, values, |row| row.try_into())
}

#[cfg(test)]
mod tests {
    use tandem_center::recordings::{Access, Action};
    use tandem_center::{Millis, Record, RecordingId};
    use tandem_cluster::records::RecordSink as _;

    use super::*;
    use crate::file_list::{FileList, FileListCommand, PartRow, parts_of};
    use crate::{Row, Sink};

    fn access(action: Action, refused: bool) -> Record {
        let (from, detail, recording) = ("".into(), "".into(), Some(RecordingId("a".into())));
        let at = Millis(1);
        Record::Access(Box::new(Access { at, by: None, from, action, refused, recording, detail }))
    }

    fn lists() -> Record {
        let (file, sha256) = ("a.0.wav".into(), Some("good".into()));
        let part = PartRow { file, node: 1, began_ms: 7, rate_hz: 8_000, bytes: 900, sha256 };
        tandem_store::record::<FileList>(Millis(1), None, &FileListCommand::Parts(vec![part]))
    }

    fn replaces(original_sha256: &str, file: &str) -> Record {
        let replacement = Replacement {
            original: "a.0.wav".into(),
            original_sha256: original_sha256.into(),
            file: file.into(),
            bytes: 100,
            sha256: "small".into(),
            frames: 189,
        };
        tandem_store::record::<Compression>(Millis(1), None, &replacement)
    }

    fn rows(records: &[Record]) -> Connection {
        let (mut db, mut sink) = (Connection::open_in_memory().unwrap(), Sink::default());
        let transaction = db.transaction().unwrap();
        sink.prepare(&transaction).unwrap();
        for (index, record) in (1..).zip(records) {
            sink.write(&transaction, index, &Row::encode(record)).unwrap();
        }
        transaction.commit().unwrap();
        db
    }

    #[test]
    fn every_installation_can_compress_from_version_6_on() {
        let agreed = |version| Record::Agreed { version };
        assert_eq!(is_possible(&rows(&[agreed(5)])), Ok(false));
        assert_eq!(is_possible(&rows(&[agreed(5), agreed(6)])), Ok(true));
        let call = Record::Cdr(Box::new(crate::tests::cdr(1)));
        assert_eq!(is_possible(&rows(&[call, agreed(6)])), Ok(true));
    }

    #[test]
    fn the_first_replacement_of_the_listed_original_counts_unless_the_recording_is_held() {
        let mut log = vec![Record::Agreed { version: 6 }, lists()];
        let mut files_after = |more: Vec<Record>| {
            log.extend(more);
            let db = rows(&log);
            let files = parts_of(&db, "a").unwrap().into_iter().map(|part| part.file);
            (files.collect::<Vec<_>>().join(" "), replaced_after(&db, 0).unwrap().len())
        };
        let (original, compressed) = (("a.0.wav".to_owned(), 0), ("a.0.1.opus".to_owned(), 1));
        assert_eq!(files_after(vec![replaces("other", "a.0.1.opus")]), original);
        let held = vec![access(Action::Hold, false), access(Action::Release, true)];
        assert_eq!(files_after(held), original);
        assert_eq!(files_after(vec![replaces("good", "a.0.1.opus")]), original);
        let released = vec![access(Action::Release, false), replaces("good", "a.0.1.opus")];
        assert_eq!(files_after(released), compressed);
        // A second node has compressed it too, and a third comes back with the original.
        assert_eq!(files_after(vec![replaces("good", "a.0.2.opus"), lists()]), compressed);
        let deleted = vec![access(Action::Delete, false), replaces("good", "a.0.1.opus")];
        assert_eq!(files_after(deleted), (String::new(), 0));
    }
}
