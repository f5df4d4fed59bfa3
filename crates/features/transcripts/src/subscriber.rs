//! A transcript follows its recording: the second pass starts at its end, and the text goes when it is deleted.

use tandem_store::bus::Event;
use tandem_store::{Transaction, all};

#[expect(clippy::wildcard_enum_match_arm, reason = "a subscriber picks its events")]
pub(crate) fn handle(tx: &Transaction<'_>, event: Event<'_>) -> rusqlite::Result<()> {
    match event {
        Event::RecordingEnded { recording } => {
            let text = "UPDATE transcript SET state = 'waiting', due_ms = ?2 WHERE recording = ?1 RETURNING number";
            reindex(tx, all(tx.db, text, (recording, tx.at), |row| row.get(0))?)
        }
        Event::RecordingDeleted { recording, .. } => {
            let text = "DELETE FROM transcript WHERE recording = ?1 RETURNING number";
            reindex(tx, all(tx.db, text, [recording], |row| row.get(0))?)
        }
        // A voicemail that was begun but not left has no recording that retention or an erasure would find.
        Event::CallEnded { call, recording, .. } => tx.run(
            "DELETE FROM transcript WHERE call = ?1 AND state = 'live' AND recording IS NOT ?2",
            (call, recording),
        ),
        _ => Ok(()),
    }
}

fn reindex(tx: &Transaction<'_>, transcripts: Vec<i64>) -> rusqlite::Result<()> {
    transcripts.into_iter().try_for_each(|number| tx.reindex(number))
}
