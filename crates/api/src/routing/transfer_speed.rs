//! The minimum speed of uploads and downloads.
//!
//! A client that sends or reads a few bytes now and then would hold its connection and its resources for ever. So there is a
//! timeout for the next byte, and a minimum average speed.

use std::time::{Duration, Instant};

/// The longest pause without any data. Mobile networks stall for a few seconds.
const STALL_MAX: Duration = Duration::from_secs(10);

/// Bytes a second after [`STALL_MAX`], on average: half of what a telephone call takes. The largest file
/// that is taken, 32 MB, may need an hour.
const BYTES_A_SECOND_MIN: u64 = 8 << 10;

/// The progress of a transfer.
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

    /// Counts transferred bytes.
    pub fn add(&mut self, now: Instant, bytes: usize) {
        self.last = now;
        self.bytes += bytes as u64;
    }

    /// Leaves out a time in which the client had to wait for us.
    #[must_use]
    pub fn without(self, waited: Duration) -> Self {
        Self { begun: self.begun + waited, last: self.last + waited, ..self }
    }

    /// When the transfer times out unless more bytes arrive.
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
