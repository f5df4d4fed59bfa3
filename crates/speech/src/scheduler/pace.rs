//! Predicts how long a second pass takes, from the time of its first pass and from recent runs.
//!
//! The first pass has just shown the speed of the machine, its load and the length of the utterance. Only the ratio is learned.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

/// Whisper small against base, until runs were measured.
const USUAL_RATIO: f64 = 3.0;
/// The oldest run is forgotten when there are more.
const RUNS_MAX: usize = 9;
/// Runs are also forgotten with age, because after slow ones no further pass may be tried.
const RUN_AGE_MAX: Duration = Duration::from_mins(10);

/// The time of each recent run, and its ratio.
#[derive(Default)]
pub(crate) struct Pace(VecDeque<(Instant, f64)>);

impl Pace {
    pub(crate) fn expected(&self, first: Duration, now: Instant) -> Duration {
        let recent = self.0.iter().filter(|(at, _)| now.duration_since(*at) < RUN_AGE_MAX);
        let mut ratios = Vec::from_iter(recent.map(|(_, ratio)| *ratio));
        // One run in a busy moment must not decide alone.
        ratios.resize(ratios.len().max(3), USUAL_RATIO);
        ratios.sort_by(f64::total_cmp);
        first.mul_f64(ratios[ratios.len() / 2])
    }

    /// A pass that was stopped counts only if it had already taken longer than expected.
    pub(crate) fn note(&mut self, first: Duration, second: Duration, ended: bool, now: Instant) {
        if !first.is_zero() && (ended || second > self.expected(first, now)) {
            self.0.truncate(RUNS_MAX - 1);
            self.0.push_front((now, second.div_duration_f64(first)));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_expected_time_follows_recent_runs() {
        let (mut pace, now, seconds) = (Pace::default(), Instant::now(), Duration::from_secs);
        let mut after_runs = |runs, second, ended| {
            (0..runs).for_each(|_| pace.note(seconds(1), seconds(second), ended, now));
            pace.expected(seconds(2), now).as_secs()
        };
        assert_eq!(after_runs(1, 8, true), 6, "one slow run");
        assert_eq!(after_runs(1, 8, false), 16, "and one that was stopped late");
        assert_eq!(after_runs(9, 1, false), 16, "runs that were stopped early");
        assert_eq!(after_runs(5, 2, true), 4, "quick runs");
        assert_eq!(pace.expected(seconds(2), now + RUN_AGE_MAX), seconds(6));
    }
}
