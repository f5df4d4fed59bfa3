//! Deletes recordings that are no longer to be kept: by age, as the directory specifies, and by disk usage, as this node's file
//! specifies.
//!
//! A deletion is a command, so every node applies it, even one that was down at the time. Due recordings are found in the
//! records, which are the same everywhere, and the centre checks the time again. In a cluster, a node other than the leader
//! searches for them. One wrong clock then deletes nothing, because the node that chooses them and the leader that timestamps
//! the command must both find them due.

pub(crate) mod advice;
mod records;

use std::sync::atomic::Ordering;
use std::sync::{Arc, Weak};
use std::time::Duration;

use tandem_center::recordings::{DELETED_MAX, Doing, Retention, Use};
use tandem_center::{Center, Command, Directory, Millis, RecordingId};
use tandem_host::workers::{rest, steady_now};
use tandem_protocol::error::Unavailable;
use tandem_records::recordings::{Stop, has_rule, is_kept_if_renamed, overdue};
use tandem_settings::clock::unix_ms;
use tandem_store::{Catalog, Reader};
use tokio::time::Instant;

use crate::node::Node;

/// How often the worker checks for work.
const LOOK_EVERY: Duration = Duration::from_secs(10);

/// How often all recordings are compared with the rules. These count in days.
const TOUR_EVERY: Duration = Duration::from_secs(3_600);

/// The pause between two queries of a full scan, which leaves time for other readers of the records.
const STEP_EVERY: Duration = Duration::from_millis(100);

/// Enforces the retention of recordings and [`records`] until the node is dropped.
pub async fn watch(node: Weak<Node>) {
    tokio::spawn(records::watch(node.clone()));
    // The directory that the last full scan used, and when it began.
    let mut toured: Option<(Arc<Directory>, Instant)> = None;
    if let Some(recordings) = node.upgrade().map(|node| Arc::clone(&node.recordings)) {
        recordings.check_formats().await;
    }
    loop {
        rest(LOOK_EVERY).await;
        let began = steady_now();
        let Some(node) = node.upgrade() else { return };
        let (hash, directory) = node.replica.read_local(|machine| {
            (machine.center().directory_hash(), Arc::clone(machine.center().directory()))
        });
        let is_due = toured.as_ref().is_none_or(|(by, at)| {
            by.retention != directory.retention
                || !by.queues.keys().eq(directory.queues.keys())
                || began - *at >= TOUR_EVERY
        });
        if node.is_job_leader() && is_due && node.clock_jump().is_none() {
            match tour(&node, &directory, hash).await {
                Ok(()) => toured = Some((Arc::clone(&directory), began)),
                Err(error) => tracing::warn!(%error, "recordings are not compared with the rules"),
            }
        }
        make_room(&node, directory, hash).await;
    }
}

/// Compares all recordings with the rules, and proposes deleting those that no rule keeps.
async fn tour(node: &Node, directory: &Arc<Directory>, hash: u64) -> Result<(), Unavailable> {
    let reader = Reader::of_node(&node.config.node.data);
    let mut stop: Stop = Stop::default();
    loop {
        let (own, now) = (Arc::clone(directory), Millis(unix_ms()));
        let catalog = node.features.catalog.clone();
        let found = reader.ask(move |from| {
            let mut found = overdue(from, &own.retention, now, &stop)?;
            found.recordings.retain(|(id, ..)| !is_of_held_customer(from, &catalog, id));
            let kept =
                found.recordings.extract_if(.., |(id, ..)| may_be_renamed(from, &own, id)).count();
            if kept > 0 {
                tracing::warn!(
                    kept,
                    "recordings are kept longer, because their queue may have been renamed"
                );
            }
            Ok(found)
        });
        let found = found.await?;
        for (number, rule) in directory.retention.iter().enumerate() {
            let of_rule = found.recordings.iter().filter(|(_, _, by)| *by == number);
            let mut due: Vec<_> = of_rule.map(|(id, due, _)| (id.clone(), *due)).collect();
            node.replica
                .read_local(|machine| due.retain(|(id, _)| !must_stay(machine.center(), id)));
            for some in due.chunks(DELETED_MAX) {
                delete(node, some.to_vec(), &reason(number, rule), hash).await;
            }
        }
        match found.next {
            Some(next) => stop = next,
            None => return Ok(()),
        }
        tokio::time::sleep(STEP_EVERY).await;
    }
}

/// Proposes deleting the oldest recordings that exceed this node's disk limit, if it has one. Recordings with a retention rule
/// are exempt.
async fn make_room(node: &Arc<Node>, directory: Arc<Directory>, hash: u64) {
    let Some(max) = node.config.recording.disk_mb_max else { return };
    let (own, bytes_max) = (Arc::clone(node), max.get() << 20);
    let surplus = tokio::task::spawn_blocking(move || {
        let records = Reader::of_node(&own.config.node.data).connect()?;
        let (surplus, excess) = own.recordings.surplus((bytes_max, DELETED_MAX), |id| {
            has_rule(&records, &directory.retention, &id.0).unwrap_or(true)
                || may_be_renamed(&records, &directory, id)
                || is_of_held_customer(&records, &own.features.catalog, id)
                || own.replica.read_local(|machine| must_stay(machine.center(), id))
        })?;
        own.recordings_over_limit.store(excess > 0, Ordering::Relaxed);
        anyhow::Ok(surplus)
    });
    match surplus.await {
        Ok(Ok(surplus)) if surplus.is_empty() => {}
        Ok(Ok(surplus)) => {
            let recordings = surplus.into_iter().map(|id| (id, Millis(0))).collect();
            let why = format!("node {} has no more room: {} MB", node.id, max.get());
            delete(node, recordings, &why, hash).await;
        }
        Ok(Err(error)) => tracing::error!(%error, "the room of recordings is not known"),
        Err(error) => tracing::error!(%error, "the room of recordings was not looked at"),
    }
}

/// Whether the centre would refuse the deletion anyway: the recording is on hold, or its call is in progress.
pub(crate) fn must_stay(center: &Center, recording: &RecordingId) -> bool {
    center.holds().contains_key(recording)
        || recording.call().is_some_and(|call| center.call(call).is_some())
}

/// Whether its customer is on legal hold. In doubt, the recording stays.
pub(crate) fn is_of_held_customer(
    records: &rusqlite::Connection,
    catalog: &Catalog,
    id: &RecordingId,
) -> bool {
    id.call().is_some_and(|call| catalog.holds_call(records, &call.to_string()).unwrap_or(true))
}

/// In doubt, the recording stays.
pub(crate) fn may_be_renamed(
    records: &rusqlite::Connection,
    directory: &Directory,
    id: &RecordingId,
) -> bool {
    let exists = |queue: &str| directory.queues.keys().any(|known| known.as_str() == queue);
    is_kept_if_renamed(records, (&directory.retention, exists), &id.0, Millis(unix_ms()))
        .unwrap_or(true)
}

async fn delete(node: &Node, recordings: Vec<(RecordingId, Millis)>, why: &str, directory: u64) {
    let count = recordings.len();
    let what = Doing::Delete { recordings, why: why.into(), directory: Some(directory) };
    let used = Use { by: None, from: "".into(), what };
    match node.propose(&Command::Recordings(Box::new(used))).await {
        Ok(answer) => match answer.reply {
            Ok(reply) => tracing::info!(count, why, ?reply, "recordings are to be deleted"),
            Err(error) => tracing::error!(why, %error, "recordings are not deleted"),
        },
        // The next scan finds the due recordings again.
        Err(error) => tracing::warn!(why, %error, "recordings are not deleted now"),
    }
}

fn reason(number: usize, rule: &Retention) -> String {
    let days = rule.days.unwrap_or_default();
    format!("retention rule {}: {days} days", number + 1)
}
