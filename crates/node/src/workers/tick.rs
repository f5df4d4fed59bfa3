//! One rhythm for all loops that poll. Waking a thread costs more than most of their looks, so they wake together.

use std::sync::LazyLock;
use std::time::Duration;

use tokio::time::{Instant, Interval, MissedTickBehavior, Sleep, interval_at, sleep_until};

static ORIGIN: LazyLock<Instant> = LazyLock::new(Instant::now);

/// Ticks at once, and then at the multiples of `period`.
pub(crate) fn ticks(period: Duration) -> Interval {
    let mut ticks = interval_at(*ORIGIN, period);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Skip);
    ticks
}

/// Sleeps until the next multiple of `period`.
pub fn tick(period: Duration) -> Sleep {
    let (origin, now) = (*ORIGIN, Instant::now());
    let past = (now - origin).as_nanos() % period.as_nanos();
    sleep_until(now + period - Duration::from_nanos(past as u64))
}
