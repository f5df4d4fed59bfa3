//! Holds and deletes recordings again after a restore to an earlier moment.
//!
//! What a retention rule has deleted comes back: the rule may be the mistake, and if not, it deletes them again.

use tandem_center::recordings::{DELETED_MAX, Doing, Use};
use tandem_center::{Command, Millis, RecordingId};
use tandem_store::restore::Restore;
use tandem_store::{Failure, all};

use crate::erasure::DELETION_REASON;

pub(crate) fn repeat(restore: &mut Restore<'_>) -> Result<(), Failure> {
    let (db, later) = (restore.db, restore.later);
    let sql = "SELECT 1 FROM recording WHERE recording = ?1 AND deleted_ms IS NULL";
    let mut is_there = db.prepare(sql)?;

    let mut held = 0;
    for (recording, hold) in later.holds() {
        if !restore.center.holds().contains_key(recording) && is_there.exists([&*recording.0])? {
            let (recording, reason) = (recording.clone(), hold.reason.clone());
            restore.apply(command(Doing::Hold { recording, reason }))?;
            held += 1;
        }
    }
    restore.count("recordings put on legal hold", held)?;

    let sql = "SELECT DISTINCT recording FROM access
               WHERE log_index > ?1 AND action = 'delete' AND NOT refused AND (agent IS NOT NULL OR detail = ?2)";
    let mut deleted = Vec::new();
    let since = (restore.common_index, DELETION_REASON);
    for id in all(restore.later_db, sql, since, |row| row.get::<_, String>(0))? {
        if is_there.exists([&id])? {
            deleted.push((RecordingId(id.into()), Millis(0)));
        }
    }
    for (recording, _) in &deleted {
        // It could be deleted only after its hold was released.
        if restore.center.holds().contains_key(recording) {
            restore.apply(command(Doing::Release { recording: recording.clone() }))?;
        }
    }
    for some in deleted.chunks(DELETED_MAX) {
        let (recordings, why) = (some.to_vec(), "deleted again after a restore".into());
        restore.apply(command(Doing::Delete { recordings, why, directory: None }))?;
    }
    restore.count("recordings deleted", deleted.len())
}

fn command(what: Doing) -> Command {
    Command::Recordings(Box::new(Use { by: None, from: "".into(), what }))
}
