//! Checks this node's records for damage in the background.
//!
//! Only decides when. The reader of the records keeps the result, and the alarms look at it there.
//! Neither the start nor the end of the node waits for a check.

use std::sync::Weak;
use std::time::Duration;

use tandem_store::Reader;
use tandem_store::integrity::{self, CheckError};
use tokio::sync::oneshot;
use tokio::time::{Instant, sleep};

use crate::node::Node;

/// How often the task looks whether a check is due. The first check begins this long after the start.
const LOOK_EVERY: Duration = Duration::from_secs(2);

/// Between two checks.
const CHECK_EVERY: Duration = Duration::from_secs(24 * 3_600);

/// Between two checks while the records count as damaged, or could not be checked.
const CHECK_AGAIN: Duration = Duration::from_secs(3_600);

/// Checks after the start, once a day, and when the records were replaced by the leader's copy, which
/// may be damaged itself.
pub(crate) async fn watch(node: Weak<Node>) {
    let mut last: Option<Checked> = None;
    loop {
        sleep(LOOK_EVERY).await;
        let Some(node) = node.upgrade() else { return };
        let snapshots = node.metrics.snapshots_total.with_label_values(&["installed"]).get();
        let records = node.records.clone();
        if last
            .is_some_and(|last| !last.is_due(Instant::now(), snapshots, records.damage().is_some()))
        {
            continue;
        }
        // The records of a snapshot are written a moment after its state is applied.
        let applied = node.replica.read_local(|machine| machine.center().index());
        if node.replica.recorded(applied).await.is_err() {
            return;
        }
        drop(node);
        let passed = check(records).await;
        last = Some(Checked { at: Instant::now(), snapshots, passed });
    }
}

/// Whether the records passed. A thread of its own keeps the low priority away from the runtime's.
async fn check(records: Reader) -> bool {
    let (done, result) = oneshot::channel();
    let begun = Instant::now();
    let thread = std::thread::Builder::new().name("integrity".to_owned()).spawn(move || {
        integrity::yield_to_calls();
        drop(done.send(records.check()));
    });
    match result.await {
        Ok(Ok(())) => {
            tracing::info!(ms = begun.elapsed().as_millis(), "the records passed their check");
            return true;
        }
        Ok(Err(error @ CheckError::Damaged(_))) => {
            tracing::error!(%error, "the records failed their check");
        }
        Ok(Err(error @ CheckError::Failed(_))) => {
            tracing::warn!(%error, "the records were not checked");
        }
        Err(_) => tracing::warn!(error = ?thread.err(), "the records were not checked"),
    }
    false
}

/// The last check.
#[derive(Clone, Copy)]
struct Checked {
    at: Instant,
    /// Snapshots that the node had installed by then.
    snapshots: u64,
    passed: bool,
}

impl Checked {
    fn is_due(self, now: Instant, snapshots: u64, is_damaged: bool) -> bool {
        let pause = if self.passed && !is_damaged { CHECK_EVERY } else { CHECK_AGAIN };
        snapshots != self.snapshots || now - self.at >= pause
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_check_is_due_after_a_snapshot_after_an_hour_of_doubt_and_after_a_day() {
        let passed = Checked { at: Instant::now(), snapshots: 0, passed: true };
        let failed = Checked { passed: false, ..passed };
        let cases = [(passed, 1, false), (passed, 0, true), (failed, 0, false), (passed, 0, false)];
        let due = |minutes: u64| {
            let now = passed.at + Duration::from_secs(minutes * 60);
            cases.map(|(last, snapshots, is_damaged)| last.is_due(now, snapshots, is_damaged))
        };
        assert_eq!(due(59), [true, false, false, false]);
        assert_eq!(due(60), [true, true, true, false]);
        assert_eq!(due(24 * 60), [true; 4]);
    }
}
