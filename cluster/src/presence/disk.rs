//! Decides when the disk of the log hangs.
//!
//! A hanging disk reports no error, and the thread that waits for it cannot say so. Another thread therefore counts how long one
//! operation lasts. It counts its own looks and not the time, so a process that was frozen in a sync does not blame its disk.

use std::sync::atomic::{AtomicU64, Ordering};

/// An operation that lasts for this many looks hangs. A sync takes milliseconds, and the node gives up its calls for this.
const LOOKS_MAX: u32 = 20;

/// A moment in the order of the disk's operations. It is odd during one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct DiskStep(u64);

/// What the watching thread remembers: the step of its last look, and for how many looks that has lasted.
#[derive(Clone, Copy, Debug, Default)]
pub struct DiskLooks(DiskStep, u32);

/// The operations of one thread on the disk, as all threads see them.
#[derive(Debug, Default)]
pub struct DiskProgress {
    step: AtomicU64,
    /// The step of the last operation that hung, or 0.
    hung: AtomicU64,
}

impl DiskProgress {
    /// The time between two calls of [`Self::look`].
    pub const LOOK_EVERY_MS: u64 = 100;

    /// An operation begins, or the present one ends.
    pub fn advance(&self) {
        self.step.fetch_add(1, Ordering::Relaxed);
    }

    /// The present step.
    pub fn step(&self) -> DiskStep {
        DiskStep(self.step.load(Ordering::Relaxed))
    }

    /// Whether the present operation hangs. The node then sends no beats and takes no proposals.
    pub fn hangs(&self) -> bool {
        self.has_hung_since(self.step())
    }

    /// Whether the disk has hung at this step or later. A proposal that has waited since then is dropped.
    pub fn has_hung_since(&self, DiskStep(step): DiskStep) -> bool {
        self.hung.load(Ordering::Relaxed) >= step.max(1)
    }

    /// Looks at the disk, and returns whether it has just begun to count as hanging.
    pub fn look(&self, seen: &mut DiskLooks) -> bool {
        let step = self.step();
        let is_waiting = step == seen.0 && step.0 % 2 == 1;
        *seen = DiskLooks(step, if is_waiting { seen.1.saturating_add(1) } else { 0 });
        let begins = seen.1 == LOOKS_MAX;
        if begins {
            self.hung.store(step.0, Ordering::Relaxed);
        }
        begins
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_one_long_operation_hangs_and_only_until_it_ends() {
        let (disk, mut seen) = (DiskProgress::default(), DiskLooks::default());
        let mut hangs_after = |looks| {
            for _ in 0..looks {
                disk.look(&mut seen);
            }
            disk.hangs()
        };
        assert!(!hangs_after(100), "an idle disk");
        for _ in 0..3 {
            disk.advance();
            assert!(!hangs_after(LOOKS_MAX), "a slow disk");
            disk.advance();
        }
        let before = disk.step();
        assert!(!disk.has_hung_since(before));
        disk.advance();
        assert!(hangs_after(LOOKS_MAX + 1) && hangs_after(100));
        disk.advance();
        assert!(!disk.hangs());
        assert_eq!([before, disk.step()].map(|step| disk.has_hung_since(step)), [true, false]);
    }
}
