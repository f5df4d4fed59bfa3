//! The background loops of features, and how they wait. Each runs under an actor, which starts it again if it panics.

use std::sync::{Arc, LazyLock, Weak};
use std::time::Duration;

use rusqlite::Connection;
use tandem_settings::clock::{self, unix_ms};
use tokio::sync::{Notify, watch};
use tokio::time::{
    Instant, Interval, MissedTickBehavior, Sleep, interval_at, sleep, sleep_until, timeout,
    timeout_at,
};

use crate::Host;
use crate::service::Later;

/// The polling interval for deadlines. The rows are read only when they have changed.
pub const POLL_EVERY: Duration = Duration::from_millis(200);

/// The delay after a command that had no effect: there is no leader, or the leader's clock is behind.
pub const RETRY_AFTER: Duration = Duration::from_secs(1);

/// A background loop. It must keep nothing that a restart would lose.
#[derive(Clone, Copy, Debug)]
pub struct Worker {
    /// For logs and metrics. Different for each worker.
    pub name: &'static str,
    /// The nodes that run it.
    pub place: Place,
    /// The loop, which may end when it has nothing more to do.
    pub run: fn(Weak<dyn Host>) -> Later<'static, ()>,
}

/// The nodes that run a worker.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Place {
    /// All, witnesses too.
    Everywhere,
    /// Those that take calls.
    Serving,
    /// The same, but not in a restored centre on trial, which must not reach customers or partners.
    Outbound,
}

impl Worker {
    /// See the fields.
    pub const fn new(
        name: &'static str,
        place: Place,
        run: fn(Weak<dyn Host>) -> Later<'static, ()>,
    ) -> Self {
        Self { name, place, run }
    }
}

/// The polling interval while commands keep coming.
const BUSY_POLL_EVERY: Duration = Duration::from_millis(10);

/// Waits for the next command or the next poll. `entries` stays marked as changed.
pub async fn wait_for_entry(entries: &mut watch::Receiver<()>, leads: bool) {
    let next_look = tick(POLL_EVERY).deadline();
    if !leads {
        return sleep_until(next_look).await;
    }
    let busy_look = tick(BUSY_POLL_EVERY).deadline();
    match timeout_at(next_look, entries.changed()).await {
        Ok(Ok(())) => {
            entries.mark_changed();
            sleep_until(busy_look).await;
        }
        Ok(Err(_)) => sleep(POLL_EVERY).await,
        Err(_) => (),
    }
}

/// Runs `work` at the job leader whenever the time that `next` reads has come. `work` says whether there was any.
pub async fn when_due<F: Future<Output = anyhow::Result<bool>>>(
    node: Weak<dyn Host>,
    next: fn(&Connection) -> rusqlite::Result<Option<i64>>,
    work: impl Fn(Arc<dyn Host>) -> F,
) {
    let Some(mut entries) = node.upgrade().map(|node| node.entries()) else { return };
    let (mut due, mut pause, mut leads) = (None, Duration::ZERO, false);
    loop {
        if !pause.is_zero() {
            sleep(std::mem::take(&mut pause)).await;
        }
        wait_for_entry(&mut entries, leads).await;
        let Some(node) = node.upgrade() else { return };
        leads = node.is_job_leader();
        if !leads {
            continue;
        }
        if entries.has_changed().unwrap_or_default() {
            entries.mark_unchanged();
            due = node.ask(next).await.unwrap_or_else(|_| {
                entries.mark_changed();
                pause = RETRY_AFTER;
                None
            });
        }
        if due.is_some_and(|due| due <= unix_ms() as i64) {
            let done = work(node)
                .await
                .inspect_err(|error| tracing::info!(%error, "what is due has to wait"));
            pause = if done.unwrap_or_default() { Duration::ZERO } else { RETRY_AFTER };
        }
    }
}

static SKIPS: Notify = Notify::const_new();

/// The monotonic time, plus what a test has skipped. Subtract two of these: `elapsed` knows nothing of skips.
pub fn steady_now() -> Instant {
    Instant::now() + clock::skipped()
}

/// Sleeps between two rounds of a worker. Skipped time counts, so this is not for timeouts.
pub async fn rest(pause: Duration) {
    let until = steady_now() + pause;
    loop {
        // Before the clock is read, so that no skip is missed.
        let skip = SKIPS.notified();
        if timeout(until.saturating_duration_since(steady_now()), skip).await.is_err() {
            return;
        }
    }
}

/// For tests: moves this process's clock forward, and wakes the workers whose [`rest`] is then over.
pub fn skip(time: Duration) {
    clock::skip(time);
    SKIPS.notify_waiters();
}

/// The common origin of all polling loops. Waking a thread costs more than most polls, so they wake together.
static ORIGIN: LazyLock<Instant> = LazyLock::new(Instant::now);

/// Ticks at once, and then at the multiples of `period`.
pub fn ticks(period: Duration) -> Interval {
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
