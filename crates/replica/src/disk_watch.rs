//! The thread that notices that the Raft thread waits for a disk that does not answer. [`DiskProgress`] has the rule.

use std::io;
use std::sync::Arc;
use std::time::Duration;

pub(super) use tandem_cluster::presence::DiskStep;
use tandem_cluster::presence::{DiskLooks, DiskProgress};
use tokio::sync::Notify;

/// See the file.
#[derive(Debug, Default)]
pub(super) struct DiskWatch {
    progress: DiskProgress,
    has_hung: Notify,
}

impl DiskWatch {
    /// Starts the thread, which ends when the watch is dropped.
    pub(super) fn start(self: &Arc<Self>) -> io::Result<()> {
        let watch = Arc::downgrade(self);
        let run = move || {
            let mut seen = DiskLooks::default();
            while watch.upgrade().map(|watch| watch.look(&mut seen)).is_some() {
                std::thread::sleep(Duration::from_millis(DiskProgress::LOOK_EVERY_MS));
            }
        };
        std::thread::Builder::new().name("disk watch".to_owned()).spawn(run).map(drop)
    }

    /// Runs an operation on the disk. Only the Raft thread calls this.
    pub(super) fn during<T>(&self, operation: impl FnOnce() -> T) -> T {
        self.progress.advance();
        let result = operation();
        self.progress.advance();
        result
    }

    pub(super) fn step(&self) -> DiskStep {
        self.progress.step()
    }

    pub(super) fn hangs(&self) -> bool {
        self.progress.hangs()
    }

    pub(super) fn has_hung_since(&self, step: DiskStep) -> bool {
        self.progress.has_hung_since(step)
    }

    /// Ends when the disk hangs.
    pub(super) async fn next_hang(&self) {
        let notified = self.has_hung.notified();
        if !self.hangs() {
            notified.await;
        }
    }

    fn look(&self, seen: &mut DiskLooks) {
        if self.progress.look(seen) {
            self.has_hung.notify_waiters();
        }
    }
}
