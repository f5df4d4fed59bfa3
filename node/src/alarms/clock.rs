//! How far this node's clock is from the leader's, as the entries of the log show it.
//!
//! An entry carries the leader's clock and is applied here a little later. How much later is never
//! less than the difference of the clocks, so the least of some entries tells it. That holds until
//! others say otherwise, however quiet the cluster is, and follows when this clock is set. Reads the
//! monotonic clock only, to see that.

use std::sync::OnceLock;
use std::time::Instant;

/// The length of a window. Two are looked at, so that one has just ended.
const WINDOW_MS: i64 = 5_000;

/// Entries that have to agree: one alone may have been late.
const ENTRIES_MIN: u32 = 3;

/// See the file.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct ClockWatch {
    present: Option<Window>,
    before: Option<Window>,
}

/// What some entries show.
#[derive(Clone, Copy, Debug)]
struct Window {
    /// When it began, by the monotonic clock.
    began: i64,
    /// The least difference between the monotonic clock and the leader's.
    least: i64,
    entries: u32,
}

impl ClockWatch {
    /// An entry with the leader's time `at` is applied.
    pub(crate) fn note(&mut self, at: u64) {
        self.note_at(monotonic(), at.cast_signed());
    }

    /// By how many milliseconds this clock is ahead of the leader's; negative if behind. None if
    /// too little was applied to tell.
    pub(crate) fn ahead_ms(&self, own: u64) -> Option<i64> {
        self.ahead_at(monotonic(), own.cast_signed())
    }

    fn note_at(&mut self, now: i64, at: i64) {
        let difference = now - at;
        match &mut self.present {
            Some(window) if now - window.began < WINDOW_MS => {
                window.least = difference.min(window.least);
                window.entries = window.entries.saturating_add(1);
            }
            present => {
                self.before = *present;
                *present = Some(Window { began: now, least: difference, entries: 1 });
            }
        }
    }

    fn ahead_at(&self, now: i64, own: i64) -> Option<i64> {
        let windows = [self.present, self.before].into_iter().flatten();
        let entries: u32 = windows.clone().map(|window| window.entries).sum();
        let least = windows.map(|window| window.least).min()?;
        (entries >= ENTRIES_MIN).then_some(own - now + least)
    }
}

/// Milliseconds since this process first asked.
fn monotonic() -> i64 {
    static BEGAN: OnceLock<Instant> = OnceLock::new();
    i64::try_from(BEGAN.get_or_init(Instant::now).elapsed().as_millis()).unwrap_or(i64::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The leader's clock when the monotonic one shows 0.
    const AT: i64 = 1_780_000_000_000;

    #[test]
    fn the_difference_is_what_the_quickest_entry_shows_until_others_say_otherwise() {
        let mut clock = ClockWatch::default();
        assert_eq!(clock.ahead_at(0, AT), None);
        for (passed, way) in [(0, 40), (100, 2), (300, 9), (6_000, 30)] {
            clock.note_at(passed + way, AT + passed);
        }
        let ahead = AT + 3_000;
        assert_eq!(clock.ahead_at(9_000, ahead + 9_000), Some(3_002));
        // Nothing happens for an hour. Then this clock is set right, and an hour later the leader's wrong.
        assert_eq!(clock.ahead_at(3_600_000, ahead + 3_600_000), Some(3_002));
        assert_eq!(clock.ahead_at(3_600_000, AT + 3_600_000), Some(2));
        for passed in [7_200_000, 7_206_000, 7_212_000, 7_213_000] {
            clock.note_at(passed + 5, AT + passed - 4_000);
        }
        assert_eq!(clock.ahead_at(7_300_000, AT + 7_300_000), Some(4_005));
    }

    #[test]
    fn an_entry_that_came_late_is_no_clock_that_is_wrong() {
        let mut clock = ClockWatch::default();
        clock.note_at(8_000, AT); // It waited while this node stood still.
        assert_eq!(clock.ahead_at(8_000, AT + 8_000), None);
        clock.note_at(8_001, AT + 1);
        clock.note_at(8_010, AT + 8_008);
        assert_eq!(clock.ahead_at(8_010, AT + 8_010), Some(2));
    }
}
