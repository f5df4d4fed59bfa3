//! Notices that the Raft thread waits for a disk that does not answer.
//!
//! A hanging disk reports no error, and the thread that waits for it cannot say so. Another thread therefore counts how long one
//! operation lasts. It counts its own looks and not the time, so a process that was frozen in a sync does not blame its disk.

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use tokio::sync::Notify;

const LOOK_EVERY: Duration = Duration::from_millis(100);

/// An operation that lasts for this many looks hangs. A sync takes milliseconds, and the node gives up its calls for this.
const LOOKS_MAX: u32 = 20;

/// A moment in the order of the disk's operations. It is odd during one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct DiskStep(u64);

/// See the file.
#[derive(Debug, Default)]
pub(super) struct DiskWatch {
    step: AtomicU64,
    /// The step of the last operation that hung, or 0.
    hung: AtomicU64,
    has_hung: Notify,
}

impl DiskWatch {
    /// Starts the thread, which ends when the watch is dropped.
    pub(super) fn start(self: &Arc<Self>) -> io::Result<()> {
        let watch = Arc::downgrade(self);
        let run = move || {
            let mut seen = (DiskStep::default(), 0);
            while watch.upgrade().map(|watch| watch.look(&mut seen)).is_some() {
                std::thread::sleep(LOOK_EVERY);
            }
        };
        std::thread::Builder::new().name("disk watch".to_owned()).spawn(run).map(drop)
    }

    /// Runs an operation on the disk. Only the Raft thread calls this.
    pub(super) fn during<T>(&self, operation: impl FnOnce() -> T) -> T {
        self.step.fetch_add(1, Ordering::Relaxed);
        let result = operation();
        self.step.fetch_add(1, Ordering::Relaxed);
        result
    }

    pub(super) fn step(&self) -> DiskStep {
        DiskStep(self.step.load(Ordering::Relaxed))
    }

    pub(super) fn hangs(&self) -> bool {
        self.has_hung_since(self.step())
    }

    pub(super) fn has_hung_since(&self, DiskStep(step): DiskStep) -> bool {
        self.hung.load(Ordering::Relaxed) >= step.max(1)
    }

    /// Ends when the disk hangs.
    pub(super) async fn next_hang(&self) {
        let notified = self.has_hung.notified();
        if !self.hangs() {
            notified.await;
        }
    }

    /// `seen` is the step of the last look, and for how many looks it has lasted.
    fn look(&self, seen: &mut (DiskStep, u32)) {
        let step = self.step();
        let is_waiting = step == seen.0 && step.0 % 2 == 1;
        *seen = (step, if is_waiting { seen.1.saturating_add(1) } else { 0 });
        if seen.1 == LOOKS_MAX {
            self.hung.store(step.0, Ordering::Relaxed);
            self.has_hung.notify_waiters();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_one_long_operation_hangs_and_only_until_it_ends() {
        let (watch, mut seen) = (DiskWatch::default(), (DiskStep::default(), 0));
        let mut hangs_after = |looks| {
            (0..looks).for_each(|_| watch.look(&mut seen));
            watch.hangs()
        };
        assert!(!hangs_after(100), "an idle disk");
        for _ in 0..3 {
            assert!(!watch.during(|| hangs_after(LOOKS_MAX)), "a slow disk");
        }
        let before = watch.step();
        assert!(!watch.has_hung_since(before));
        assert!(watch.during(|| hangs_after(LOOKS_MAX + 1) && hangs_after(100)));
        assert!(!watch.hangs());
        assert_eq!([before, watch.step()].map(|step| watch.has_hung_since(step)), [true, false]);
    }
}
