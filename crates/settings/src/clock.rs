//! This process's wall clock, which a test that runs a node in its own process can skip forward.
//!
//! The program never skips, and no setting, variable or request does. Signatures and certificates, which other machines
//! check, use the system's clock instead.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use jiff::Timestamp;

static SKIPPED_MS: AtomicU64 = AtomicU64::new(0);

/// Unix milliseconds.
#[must_use]
pub fn unix_ms() -> u64 {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    u64::try_from((now + skipped()).as_millis()).unwrap_or(u64::MAX)
}

/// The same for calendars.
#[must_use]
pub fn now() -> Timestamp {
    Timestamp::from_millisecond(unix_ms().cast_signed()).unwrap_or(Timestamp::MAX)
}

/// How far this clock is ahead of the system's.
#[must_use]
pub fn skipped() -> Duration {
    Duration::from_millis(SKIPPED_MS.load(Ordering::Relaxed))
}

/// Moves the clock forward. Tests call `tandem_host::workers::skip`, which also wakes the workers.
pub fn skip(time: Duration) {
    SKIPPED_MS.fetch_add(u64::try_from(time.as_millis()).unwrap_or(u64::MAX), Ordering::Relaxed);
}
