//! The rows that the file store needs besides the features' own: the parts of recordings, and the
//! losses that an administrator has accepted. Both exist from version 5.

use rusqlite::{Connection, Row, params};
use serde::{Deserialize, Serialize};
use tandem_center::entry::Care;
use tandem_store::{Failure, Migration, Rules, Transaction, all};

/// The cluster's version that brings the tables.
pub const SINCE: u8 = 5;

/// The parts of a recording are the names between `<recording>.` and `<recording>/`.
const TABLES: &str = "
CREATE TABLE IF NOT EXISTS recording_part (
    file     TEXT NOT NULL PRIMARY KEY,
    node     INTEGER NOT NULL,
    began_ms INTEGER NOT NULL,
    rate_hz  INTEGER NOT NULL,
    bytes    INTEGER NOT NULL,
    sha256   TEXT
) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS recording_part_unfinished ON recording_part (node) WHERE sha256 IS NULL;
CREATE TABLE IF NOT EXISTS file_loss (
    file  TEXT NOT NULL PRIMARY KEY,
    at_ms INTEGER NOT NULL,
    agent TEXT
) WITHOUT ROWID;
CREATE TRIGGER IF NOT EXISTS recording_deleted AFTER UPDATE OF deleted_ms ON recording
WHEN new.deleted_ms IS NOT NULL BEGIN
    DELETE FROM recording_part WHERE file > new.recording || '.' AND file < new.recording || '/';
END;
CREATE TRIGGER IF NOT EXISTS unknown_recording_deleted AFTER INSERT ON recording
WHEN new.deleted_ms IS NOT NULL BEGIN
    DELETE FROM recording_part WHERE file > new.recording || '.' AND file < new.recording || '/';
END;
";

/// The rules of both tables.
#[derive(Debug)]
pub struct FileList;

/// A change of the tables.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum FileListCommand {
    /// Adds parts, or gives them their hash. A hash is replaced only by that of a longer file, so a
    /// node that has hashed a damaged copy cannot change it.
    Parts(Vec<PartRow>),
    /// These files, by name or hash, are lost for good.
    AcceptLoss(Vec<String>),
}

/// One part of a recording.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PartRow {
    /// Its file name, which begins with the recording and a dot.
    pub file: String,
    /// The node that wrote it.
    pub node: i64,
    /// The time of its first sample, in Unix milliseconds.
    pub began_ms: i64,
    /// Its sample rate.
    pub rate_hz: u32,
    /// Its length.
    pub bytes: i64,
    /// Its hash, once it is complete.
    pub sha256: Option<String>,
}

impl Rules for FileList {
    const NAME: &str = "file-list";
    const MIGRATIONS: &[Migration] = &[Migration { version: SINCE, sql: TABLES }];
    type Command = FileListCommand;
    type Output = ();

    fn care(command: &FileListCommand) -> Care {
        match command {
            FileListCommand::Parts(_) => Care::Repeatable,
            FileListCommand::AcceptLoss(_) => Care::OfAdministrator,
        }
    }

    fn describe(command: &FileListCommand) -> (String, String) {
        match command {
            FileListCommand::Parts(parts) => ("list".into(), format!("{} parts", parts.len())),
            FileListCommand::AcceptLoss(files) => {
                ("accept-loss".into(), format!("{} files", files.len()))
            }
        }
    }

    fn apply(tx: &Transaction<'_>, command: FileListCommand) -> Result<(), Failure> {
        match command {
            FileListCommand::Parts(parts) => parts.iter().try_for_each(|part| list(tx, part))?,
            FileListCommand::AcceptLoss(files) => {
                let text = "INSERT OR IGNORE INTO file_loss VALUES (?1, ?2, ?3)";
                files.iter().try_for_each(|file| tx.run(text, (file, tx.at, tx.person())))?;
            }
        }
        Ok(())
    }
}

fn list(tx: &Transaction<'_>, part: &PartRow) -> rusqlite::Result<()> {
    let recording = part.file.split('.').next().unwrap_or_default();
    if crate::recordings::deleted_at(tx.db, recording)?.is_some()
        || crate::compression::is_replaced(tx.db, &part.file)?
    {
        return Ok(());
    }
    tx.run(
        "INSERT INTO recording_part VALUES (?1, ?2, ?3, ?4, ?5, ?6) ON CONFLICT (file) DO UPDATE
         SET node = ?2, began_ms = ?3, rate_hz = ?4, bytes = ?5, sha256 = ?6
         WHERE ?6 IS NOT NULL AND (sha256 IS NULL OR ?5 > bytes)",
        params![part.file, part.node, part.began_ms, part.rate_hz, part.bytes, part.sha256],
    )
}

fn read(row: &Row<'_>) -> rusqlite::Result<PartRow> {
    Ok(PartRow {
        file: row.get(0)?,
        node: row.get(1)?,
        began_ms: row.get(2)?,
        rate_hz: row.get(3)?,
        bytes: row.get(4)?,
        sha256: row.get(5)?,
    })
}

/// The parts of a recording.
///
/// # Errors
/// The rows cannot be read.
pub fn parts_of(db: &Connection, recording: &str) -> rusqlite::Result<Vec<PartRow>> {
    let text = "SELECT * FROM recording_part WHERE file > ?1 || '.' AND file < ?1 || '/'";
    all(db, text, [recording], read)
}

/// The next complete parts after a file name, ascending.
///
/// # Errors
/// The rows cannot be read.
pub fn parts_after(db: &Connection, after: &str, limit: usize) -> rusqlite::Result<Vec<PartRow>> {
    let text = "SELECT * FROM recording_part WHERE file > ?1 AND sha256 IS NOT NULL ORDER BY file LIMIT ?2";
    all(db, text, (after, limit as i64), read)
}

/// Whether a part is listed.
///
/// # Errors
/// The rows cannot be read.
pub fn has_part(db: &Connection, file: &str) -> rusqlite::Result<bool> {
    db.prepare_cached("SELECT 1 FROM recording_part WHERE file = ?1")?.exists([file])
}

/// How many parts a node has begun and not completed.
///
/// # Errors
/// The rows cannot be read.
pub fn unfinished(db: &Connection, node: u64) -> rusqlite::Result<u64> {
    let text = "SELECT count(*) FROM recording_part WHERE sha256 IS NULL AND node = ?1";
    db.query_row(text, [node as i64], |row| row.get::<_, i64>(0)).map(|count| count as u64)
}

/// Whether the loss of a file, by name or hash, was accepted.
///
/// # Errors
/// The rows cannot be read.
pub fn is_loss_accepted(db: &Connection, file: &str) -> rusqlite::Result<bool> {
    db.prepare_cached("SELECT 1 FROM file_loss WHERE file = ?1")?.exists([file])
}

#[cfg(test)]
mod tests {
    use tandem_center::recordings::{Access, Action};
    use tandem_center::{Millis, Record, RecordingId};
    use tandem_cluster::records::RecordSink as _;

    use super::*;
    use crate::Sink;

    fn part(file: &str, bytes: i64, sha256: Option<&str>) -> PartRow {
        let sha256 = sha256.map(str::to_owned);
        PartRow { file: file.into(), node: 1, began_ms: 7, rate_hz: 8_000, bytes, sha256 }
    }

    fn lists(part: &PartRow) -> Record {
        tandem_store::record::<FileList>(
            Millis(1),
            None,
            &FileListCommand::Parts(vec![part.clone()]),
        )
    }

    fn deletes(recording: &str) -> Record {
        Record::Access(Box::new(Access {
            at: Millis(1),
            by: None,
            from: "".into(),
            action: Action::Delete,
            refused: false,
            recording: Some(RecordingId(recording.into())),
            detail: "".into(),
        }))
    }

    #[test]
    fn a_part_keeps_its_first_hash_and_goes_for_good_with_its_recording() {
        let mut db = Connection::open_in_memory().unwrap();
        let (db, mut sink, mut index) = (db.transaction().unwrap(), Sink::default(), 0);
        sink.prepare(&db).unwrap();
        let mut write = |record: Record| {
            index += 1;
            sink.write(&db, index, &crate::Row::encode(&record)).unwrap();
        };
        write(Record::Agreed { version: 4 });
        assert!(!db.table_exists(None, "recording_part").unwrap());
        write(Record::Agreed { version: 5 });

        let (begun, sealed) = (part("a.0.wav", 100, None), part("a.0.wav", 900, Some("good")));
        write(lists(&begun));
        assert_eq!((unfinished(&db, 1), parts_after(&db, "", 9)), (Ok(1), Ok(Vec::new())));
        for part in [&sealed, &begun, &part("a.0.wav", 900, Some("damaged"))] {
            write(lists(part));
        }
        let other = part("ab.0.wav", 900, Some("other"));
        write(lists(&other));
        write(lists(&part("b.0.wav", 900, Some("b"))));
        assert_eq!(parts_of(&db, "a").unwrap(), std::slice::from_ref(&sealed));

        // Recording a has the record of a call, and b has none.
        db.execute("INSERT INTO recording VALUES ('a', '1', 1, NULL, NULL)", []).unwrap();
        [deletes("a"), deletes("b"), lists(&sealed)].into_iter().for_each(write);
        assert_eq!(parts_after(&db, "", 9).unwrap(), [other]);
    }
}
