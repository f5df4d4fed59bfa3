//! The time that the Raft thread stamps entries with, from the wall clocks of all voters.
//!
//! Owns when these are compared, and the short wait of a new leader that has not heard them yet. The rules are those of
//! [`tandem_cluster::clock`].

use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use tandem_cluster::clock::{Clocks, LogClock};
use tandem_cluster::{Committed, Millis};

use super::handle::ReplicaHandle;
use super::machine::Machine;
use super::presence::moment;
use super::thread::RaftThread;

/// How long the first leader after a start waits for the clocks of a majority. They come with the beats, but not from
/// a build of version 4 or through a firewall that drops UDP.
const CLOCKS_TIMEOUT: Duration = Duration::from_secs(1);

/// What the thread knows of the time.
#[derive(Debug, Default)]
pub(super) struct Time {
    log: LogClock,
    /// From this node's wall clock to the median of all, in milliseconds.
    correction: i64,
    /// Since when this node has led without knowing the time.
    unsure_since: Option<Instant>,
}

impl Time {
    /// The state was replaced, and entries that set the clock may have been skipped.
    pub(super) fn forget(&mut self) {
        self.log = LogClock::default();
    }
}

impl<M: Machine> RaftThread<M> {
    /// What the log's clock shows.
    pub(super) fn now(&mut self) -> Millis {
        let leads = self.driver.role().leading && !self.waits_for_clocks();
        let time = &mut self.state.time;
        let day = (self.config.clock)().saturating_add_signed(time.correction);
        // After a start, continue from the log's time if the wall clock is behind it.
        let day = if time.log.is_set() { day } else { day.max(self.driver.applied_at()) };
        time.log.read(moment(), day, leads)
    }

    /// Whether proposals have to wait, since their stamp would come from this node's clock alone.
    pub(super) fn waits_for_clocks(&self) -> bool {
        self.state.time.unsure_since.is_some_and(|since| since.elapsed() < CLOCKS_TIMEOUT)
    }

    /// Compares the voters' clocks. Called at each tick, and when the role changes.
    pub(super) fn compare_clocks(&mut self, voters: &[u64]) {
        let clocks = self.shared.present.clocks(voters);
        let time = &mut self.state.time;
        let log = time.log.read(moment(), self.driver.applied_at(), false);
        time.correction = clocks.median(log).cast_signed() - clocks.own.cast_signed();
        let is_unsure = self.driver.role().leading && !time.log.is_set() && !clocks.are_enough();
        time.unsure_since = is_unsure.then(|| time.unsure_since.unwrap_or_else(Instant::now));
        let ahead = clocks.own.cast_signed() - self.now().cast_signed();
        self.shared.clock_ahead_ms.store(ahead, Ordering::Relaxed);
    }

    /// Follows an entry's timestamp. Entries from before this process started say nothing about the current time.
    pub(super) fn follow_time(&mut self, entry: &Committed) {
        let (is_fresh, time) = (self.state.is_caught_up, &mut self.state.time);
        match (entry.sets_clock, is_fresh) {
            (true, true) => _ = time.log.set(moment(), entry.at),
            (true, false) => time.forget(),
            (false, true) if !self.driver.role().leading => time.log.follow(moment(), entry.at),
            (false, _) => (),
        }
    }
}

impl<M: Machine> ReplicaHandle<M> {
    /// How far this node's wall clock is ahead of the log's time; negative if it is behind.
    pub fn clock_ahead_ms(&self) -> i64 {
        self.shared.clock_ahead_ms.load(Ordering::Relaxed)
    }

    /// What the log's clock shows.
    pub fn log_time(&self) -> Millis {
        self.shared.present.wall_time().saturating_add_signed(-self.clock_ahead_ms())
    }

    /// The voters' wall clocks, as far as this node hears them.
    pub fn clocks(&self) -> Clocks {
        self.shared.present.clocks(&self.status().members.voters)
    }
}
