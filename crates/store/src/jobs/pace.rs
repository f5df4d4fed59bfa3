//! How many steps of a job the job leader puts into one command.
//!
//! Rules have no clock, so a step is bounded by counts, and is short on a fast machine. The job leader times each command and
//! names the number of steps in the next one, so all nodes do the same work.

use std::time::Duration;

use super::JobRow;

/// How long a command should take from its proposal to its rows. Other commands wait behind it.
const COMMAND_TIME: Duration = Duration::from_millis(20);

/// Steps of one command. It bounds the one long command that comes when a job's steps suddenly get slower.
const STEPS_MAX: f64 = 8.0;

/// The last command of a job.
#[derive(Clone, Copy, Debug)]
pub struct Pace {
    steps_before: i64,
    was_committed: bool,
    took: Duration,
}

impl Pace {
    /// `job` is the job before that command.
    #[must_use]
    pub fn new(job: &JobRow, took: Duration) -> Self {
        Self { steps_before: job.steps, was_committed: job.is_committed, took }
    }

    /// The number of steps for the next command: at most twice as many. `job` is the job as it is now.
    #[must_use]
    pub fn steps(self, job: &JobRow) -> u32 {
        // After its commit, a job does another kind of work.
        if job.is_committed != self.was_committed {
            return 1;
        }
        let factor = COMMAND_TIME.div_duration_f64(self.took).min(2.0);
        ((job.steps - self.steps_before) as f64 * factor).round().clamp(1.0, STEPS_MAX) as u32
    }
}
