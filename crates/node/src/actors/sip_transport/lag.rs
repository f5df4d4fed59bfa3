//! The signs that a node is overloaded or cut off: how late its tasks run, and how long it has had no lease.

use std::sync::atomic::{AtomicU32, AtomicU64, Ordering};
use std::time::Duration;

use tandem_sip::wire::Transport;

/// How often the delay of the runtime's tasks is measured.
pub(super) const LAG_EVERY: Duration = Duration::from_millis(50);

/// A delay this long is not caused by load: the process was stopped.
const STOPPED: Duration = Duration::from_secs(1);

/// How long the node has been running without a lease. Time in which the process was stopped does not count as being
/// cut off: another node may have taken its addresses meanwhile, which it cannot know when it resumes.
#[derive(Debug, Default)]
pub struct Leaseless {
    ticks: AtomicU32,
}

impl Leaseless {
    pub(super) fn observe(&self, holds: bool) {
        let before = self.ticks.load(Ordering::Relaxed);
        self.ticks.store(if holds { 0 } else { before.saturating_add(1) }, Ordering::Relaxed);
    }

    /// To a twentieth of a second.
    pub fn get(&self) -> Duration {
        LAG_EVERY * self.ticks.load(Ordering::Relaxed)
    }
}

/// The delay of the runtime's tasks, smoothed.
#[derive(Debug, Default)]
pub struct Lag {
    micros: AtomicU64,
    /// The last measured delay, unsmoothed.
    last: AtomicU64,
    /// For how long a UDP socket has had a backlog. It falls by halves too.
    backlog: AtomicU64,
}

impl Lag {
    /// Rises with the second late task in a row, because a single one is a past stall that needs no refusals. Falls by
    /// halves, so that shed load does not return at once. A stopped process does not count as loaded, and what it read
    /// before may be another node's.
    pub(super) fn observe(&self, late: Duration) {
        if late > STOPPED {
            return;
        }
        let late = u64::try_from(late.as_micros()).unwrap_or(u64::MAX);
        let lasting = late.min(self.last.swap(late, Ordering::Relaxed));
        let before = self.micros.load(Ordering::Relaxed);
        self.micros.store(lasting.max(before / 2), Ordering::Relaxed);
        self.backlog.store(self.backlog.load(Ordering::Relaxed) / 2, Ordering::Relaxed);
    }

    /// A socket can hold seconds of messages while every task still runs on time, so its backlog counts as a delay too.
    pub(super) fn observe_backlog(&self, lasted: Duration) {
        self.backlog.fetch_max(lasted.min(STOPPED).as_micros() as u64, Ordering::Relaxed);
    }

    /// The present delay.
    pub fn get(&self) -> Duration {
        self.over(Transport::Udp)
    }

    /// The delay of what arrives over this transport. A connection does not wait behind the datagrams.
    pub fn over(&self, transport: Transport) -> Duration {
        let backlog =
            if transport.is_reliable() { 0 } else { self.backlog.load(Ordering::Relaxed) };
        Duration::from_micros(self.micros.load(Ordering::Relaxed).max(backlog))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_late_task_is_no_load_and_two_in_a_row_are() {
        let lag = Lag::default();
        let after = |late: u64| {
            lag.observe(Duration::from_millis(late));
            lag.get().as_millis()
        };
        assert_eq!([after(0), after(180), after(1), after(200)], [0, 0, 1, 1]);
        assert_eq!([after(300), after(2), after(0)], [200, 100, 50], "it falls by halves");
    }

    #[test]
    fn a_backlog_counts_at_once_and_is_forgotten_soon_however_long_it_was() {
        let lag = Lag::default();
        lag.observe_backlog(Duration::from_secs(60));
        assert_eq!(lag.get(), Duration::from_secs(1));
        (0..3).for_each(|_| lag.observe(Duration::ZERO));
        assert_eq!(lag.get(), Duration::from_millis(125));
    }
}
