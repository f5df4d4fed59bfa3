//! Notices nodes that are lost again and again, each time too briefly for `node-missed`.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

/// More losses than this within [`PERIOD`] are an alarm. Planned stops do not count.
const LOSSES_MAX: usize = 3;
const PERIOD: Duration = Duration::from_secs(30 * 60);

#[derive(Debug, Default)]
pub(super) struct Flapping {
    counted: u64,
    recent: VecDeque<Instant>,
}

impl Flapping {
    /// Takes the number of losses since this node started, and returns the alarm's text if there is one.
    pub(super) fn check(&mut self, now: Instant, total: u64) -> Option<String> {
        self.recent.extend((self.counted..total).map(|_| now));
        self.counted = total;
        self.recent.retain(|lost| now - *lost < PERIOD);
        let losses = self.recent.len();
        (losses > LOSSES_MAX).then(|| format!("nodes were lost {losses} times in half an hour"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_fourth_loss_in_half_an_hour_is_an_alarm() {
        let (mut flapping, start) = (Flapping::default(), Instant::now());
        let mut check =
            |minutes: u64, total| flapping.check(start + Duration::from_secs(60 * minutes), total);
        assert_eq!([check(0, 1), check(10, 3)], [None, None]);
        assert_eq!(check(29, 4).unwrap(), "nodes were lost 4 times in half an hour");
        assert_eq!(check(30, 4), None);
    }
}
