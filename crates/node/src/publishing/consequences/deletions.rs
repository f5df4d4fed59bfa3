//! Counts what changed retention rules would delete, with the queries that would delete it.

use std::time::{Duration, Instant};

use rusqlite::Connection;
use tandem_center::Millis;
use tandem_center::diagnostic::Diagnostic;
use tandem_host::configuration::ProposedChange as _;
use tandem_records::recordings::{Stop, overdue};
use tandem_records::retention::{bytes_used, calls_before};
use tandem_settings::clock::unix_ms;

use super::Proposal;
use crate::node::Node;
use crate::retention::{is_of_held_customer, may_be_renamed, must_stay};

/// After this time, the count of recordings is given as a minimum.
const COUNT_WITHIN: Duration = Duration::from_secs(3);

tandem_center::diagnostics! {
    will_delete_recording(): "This deletes 1 recording for good.", "将永久删除 1 条录音。";
    will_delete_recordings(count): "This deletes {count} recordings for good.", "将永久删除 {count} 条录音。";
    will_delete_recordings_at_least(count): "This deletes at least {count} recordings for good. There are too many to check them all now.", "将永久删除至少 {count} 条录音。录音太多，暂时无法全部统计。";
    will_delete_records(count, days): "This deletes the records older than {days} days for good. Calls among them: {count}.", "将永久删除 {days} 天前的记录，其中有 {count} 条通话记录。";
    will_delete_records_for_room(used, max): "The records take {used} MB. The oldest will be deleted for good, to stay within {max} MB.", "记录已占用 {used} MB，将永久删除最早的记录，以控制在 {max} MB 以内。";
}

pub(super) fn of_recordings(
    node: &Node,
    db: &Connection,
    change: &Proposal,
) -> rusqlite::Result<Option<Diagnostic>> {
    let directory = &change.checked.directory;
    if directory.retention == change.current.directory.retention {
        return Ok(None);
    }
    let (began, now) = (Instant::now(), Millis(unix_ms()));
    let (mut count, mut next) = (0, Some(Stop::default()));
    while let Some(stop) = next {
        if began.elapsed() > COUNT_WITHIN {
            return Ok(Some(will_delete_recordings_at_least(count)));
        }
        let found = overdue(db, &directory.retention, now, &stop)?;
        let mut due = found.recordings;
        node.replica.read_local(|machine| due.retain(|(id, ..)| !must_stay(machine.center(), id)));
        due.retain(|(id, ..)| !is_of_held_customer(db, &node.features.catalog, id));
        count += due.iter().filter(|(id, ..)| !may_be_renamed(db, directory, id)).count();
        next = found.next;
    }
    Ok(match count {
        0 => None,
        1 => Some(will_delete_recording()),
        _ => Some(will_delete_recordings(count)),
    })
}

pub(super) fn of_records(db: &Connection, change: &Proposal) -> rusqlite::Result<Vec<Diagnostic>> {
    let (before, after, mut found) =
        (change.before().records(), change.after().records(), Vec::new());
    let [old, days] = [before, after].map(|of| of.keep_days.map_or(u32::MAX, |days| days.get()));
    if days < old {
        let count =
            calls_before(db, Millis(unix_ms().saturating_sub(u64::from(days) * 86_400_000)))?;
        found.extend((count > 0).then(|| will_delete_records(count, days)));
    }
    let [old, max] = [before, after].map(|of| of.disk_mb_max.map_or(u64::MAX, |max| max.get()));
    if max < old && !tandem_records::archive::is_in_use(db)? {
        let used = bytes_used(db)?.div_ceil(1 << 20);
        found.extend((used > max).then(|| will_delete_records_for_room(used, max)));
    }
    Ok(found)
}
