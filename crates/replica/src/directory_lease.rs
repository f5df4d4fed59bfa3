//! Whether this process may write to its data directory, which another machine may take over.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use rustix::time::{ClockId, clock_gettime};
use tandem_cluster::shared::Moment;
use tandem_cluster::shared::active::Active;

/// The error with which a writing thread ends once the lease has expired.
pub(super) const LEASE_OVER: &str = "the lease of the shared directory has ended";

/// Whether this process may write to its data directory. Cheap to check before every write.
#[derive(Clone, Debug)]
pub struct DirectoryLease(Option<Arc<Mutex<Active>>>);

impl DirectoryLease {
    /// The lease of a directory that is not shared.
    #[must_use]
    pub fn alone() -> Self {
        Self(None)
    }

    /// The lease of a shared directory, valid while this machine holds it.
    #[must_use]
    pub fn of(active: Arc<Mutex<Active>>) -> Self {
        Self(Some(active))
    }

    /// Whether it holds now. Once it does not, it never does again.
    #[must_use]
    pub fn holds(&self) -> bool {
        self.0.as_ref().is_none_or(|active| lock(active).holds(moment()))
    }

    /// Drops something with open files, or leaks it if the lease has ended, because closing writes: the log is truncated,
    /// SQLite makes a checkpoint, and sled flushes.
    pub(super) fn close<T>(&self, files: T) {
        if !self.holds() {
            std::mem::forget(files);
        }
    }
}

/// What is known of the lease.
pub fn lock(active: &Mutex<Active>) -> MutexGuard<'_, Active> {
    // No code that holds the lock panics half-way through a change.
    active.lock().unwrap_or_else(PoisonError::into_inner)
}

/// This machine's clock, which goes on while a process is stopped or the machine is suspended.
#[must_use]
pub fn moment() -> Moment {
    let now = clock_gettime(ClockId::Boottime);
    let millis = now.tv_sec.saturating_mul(1_000).saturating_add(now.tv_nsec / 1_000_000);
    Moment::try_from(millis).unwrap_or(0)
}
