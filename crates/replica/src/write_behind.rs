//! Decides when the Raft thread passes changes to the background writer.

use std::sync::PoisonError;
use std::time::{Duration, Instant};

use tandem_cluster::Log as _;
use tandem_cluster::cache::Mark;

use super::background_writer::Job;
use super::machine::Machine;
use super::thread::RaftThread;

/// How often the records are written while somebody waits for them, and otherwise.
const AWAITED_EVERY: Duration = Duration::from_millis(8);
const RECORDS_EVERY: Duration = Duration::from_millis(100);

impl<M: Machine> RaftThread<M> {
    /// When the thread has to wake even without inputs.
    pub(super) fn next_turn(&self) -> Instant {
        if !self.is_awaited() {
            return self.state.tick_at;
        }
        // A busy writer does not signal when it is done, so poll.
        let again = Instant::now() + AWAITED_EVERY / 4;
        self.state.tick_at.min(again.max(self.state.kept_when + AWAITED_EVERY))
    }

    /// Gives the background writer what changed; if not forced, only when it is time and it is idle.
    pub(super) fn keep(&mut self, force: bool) {
        let ((index, at), now) = (self.driver.applied(), Instant::now());
        let is_due =
            |since: Instant, every| force || now - since >= every && self.background.is_idle();
        let every = if self.is_awaited() { AWAITED_EVERY } else { RECORDS_EVERY };
        let caches =
            index > self.state.cached && is_due(self.state.cached_when, self.config.cache_every);
        // The cache is never ahead of the records.
        if index > self.state.kept && (caches || is_due(self.state.kept_when, every)) {
            let rows = std::mem::take(&mut self.state.rows);
            let markers = std::mem::take(&mut self.state.markers);
            self.background.give(Job::Records { rows, markers, through: index });
            (self.state.kept, self.state.kept_when, self.state.rows_waiting) = (index, now, 0);
        }
        if caches {
            let changes =
                self.shared.machine.write().unwrap_or_else(PoisonError::into_inner).take_changes();
            let term = self.driver.log().term(index).ok().flatten().unwrap_or(0);
            self.background.give(Job::Cache { changes, mark: Mark { index, term, at } });
            (self.state.cached, self.state.cached_when) = (index, now);
        }
    }

    /// Whether somebody waits for what is applied and not given to the background writer yet.
    fn is_awaited(&self) -> bool {
        self.state.awaited.min(self.driver.applied().0) > self.state.kept
    }
}
