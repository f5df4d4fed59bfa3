//! How slowly bytes may come and go.
//!
//! A client that sends or reads a little now and then would hold its connection, and what waits for it, for
//! ever. So there is a time for the next byte, and a speed that all of them together must keep.

use std::time::{Duration, Instant};

/// How long nothing at all may come. Mobile networks stall for a few seconds.
const STALL_MAX: Duration = Duration::from_secs(10);

/// Bytes a second after [`STALL_MAX`], on average: half of what a telephone call takes. The largest file
/// that is taken, 32 MB, may need an hour.
const BYTES_A_SECOND_MIN: u64 = 8 << 10;

/// Bytes on their way.
#[derive(Clone, Copy, Debug)]
pub struct Progress {
    begun: Instant,
    last: Instant,
    bytes: u64,
}

impl Progress {
    pub fn new(now: Instant) -> Self {
        Self { begun: now, last: now, bytes: 0 }
    }

    /// So many more bytes are there.
    pub fn add(&mut self, now: Instant, bytes: usize) {
        self.last = now;
        self.bytes += bytes as u64;
    }

    /// When they are too slow, if no more come.
    pub fn deadline(&self) -> Instant {
        let earned = Duration::from_millis(self.bytes * 1_000 / BYTES_A_SECOND_MIN);
        (self.begun + STALL_MAX + earned).min(self.last + STALL_MAX)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn silence_is_too_slow_and_so_is_a_byte_now_and_then() {
        let (begun, second) = (Instant::now(), Duration::from_secs(1));
        let mut progress = Progress::new(begun);
        assert_eq!(progress.deadline(), begun + 10 * second);
        progress.add(begun + 9 * second, 8);
        assert_eq!(progress.deadline(), begun + 10 * second, "eight bytes buy a millisecond less");
        progress.add(begun + 10 * second, 1 << 20);
        assert_eq!(
            progress.deadline(),
            begun + 20 * second,
            "who is quick may rest, but not longer"
        );
        progress.add(begun + 130 * second, 0);
        assert_eq!(progress.deadline(), begun + 138 * second, "a megabyte buys 128 seconds");
    }
}
