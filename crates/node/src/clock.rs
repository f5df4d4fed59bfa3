//! Keeps the cluster's time right: sets it on request, and settles a jump by itself where the clocks leave no doubt.
//!
//! Whether there is an unconfirmed jump is replicated state ([`tandem_center::clock`]), so losing this loses nothing.

use std::sync::{Arc, Weak};
use std::time::Duration;

use tandem_center::clock::{GAP_MS_MAX, HEARTBEAT_MS, Jump};
use tandem_center::{Center, Command};
use tandem_cluster::clock::Clocks;
use tandem_replica::ProposalError;
use tokio::time::Instant;

use crate::node::Node;

const CHECK_EVERY: Duration = Duration::from_millis(500);

/// An idle leader proposes something this often, so that a quiet week does not look like a jump.
const TICK_EVERY: Duration = Duration::from_secs(3_600);

/// Why the time was not set.
#[derive(Debug, thiserror::Error)]
pub enum SetClockError {
    /// It would be one node's guess.
    #[error("the clocks of a majority of the nodes must agree within 2 s; set them by NTP first")]
    NoAgreement,
    /// The command was not committed, or its outcome is unknown.
    #[error(transparent)]
    Proposal(#[from] ProposalError),
}

impl Node {
    /// The jump of the cluster's time that waits for confirmation.
    pub fn clock_jump(&self) -> Option<Jump> {
        self.replica.read_local(|machine| machine.center().clock_jump())
    }

    /// Sets the cluster's time to that of the nodes' clocks, which confirms or corrects a jump.
    ///
    /// # Errors
    /// See [`SetClockError`].
    pub async fn set_clock(&self) -> Result<Jump, SetClockError> {
        let command =
            Command::SetClock.encode(self.version()).map_err(|_| ProposalError::NotYet)?;
        // Calls are shifted by the difference to the last command, so that must be a fresh one.
        let from = self.propose(&Command::Tick).await?.at;
        let to = self.replica.clocks().agreed().ok_or(SetClockError::NoAgreement)?;
        self.replica.propose_time(to, command).await?;
        tracing::warn!(
            step_ms = to.cast_signed() - from.cast_signed(),
            "the cluster's time was set"
        );
        Ok(Jump { from: tandem_center::Millis(from), to: tandem_center::Millis(to) })
    }
}

/// Whether a jump needs no operator: several clocks agree, or the only one is back near the time before the jump.
fn is_settled(jump: Jump, clocks: &Clocks) -> bool {
    let is_plausible = |time: u64| clocks.voters > 1 || time - jump.from.0 <= GAP_MS_MAX;
    clocks.agreed().is_some_and(|time| time >= jump.from.0 && is_plausible(time))
}

/// How long an idle leader waits. While agents' time is counted, silence would look like an outage.
fn tick_interval(center: &Center) -> Duration {
    let is_staffed = center.agents().any(|agent| agent.is_signed_in());
    if is_staffed { Duration::from_millis(HEARTBEAT_MS) } else { TICK_EVERY }
}

/// Starts the task, which runs until the node is dropped.
pub(crate) fn start(node: &Arc<Node>) {
    tokio::spawn(watch(Arc::downgrade(node)));
}

async fn watch(node: Weak<Node>) {
    let mut ticked = Instant::now();
    loop {
        tandem_host::workers::tick(CHECK_EVERY).await;
        let Some(node) = node.upgrade() else { return };
        if !node.replica.status().role.leading {
            continue;
        }
        let interval = node.replica.read_local(|machine| tick_interval(machine.center()));
        if node.clock_jump().is_some_and(|jump| is_settled(jump, &node.replica.clocks())) {
            if let Err(error) = node.set_clock().await {
                tracing::info!(%error, "the cluster's time is not set yet");
            }
        } else if ticked.elapsed() >= interval && node.propose(&Command::Tick).await.is_ok() {
            ticked = Instant::now();
        }
    }
}

#[cfg(test)]
mod tests {
    use tandem_center::Millis;

    use super::*;

    #[test]
    fn a_single_clock_settles_a_jump_only_by_coming_back_and_several_by_agreeing() {
        let (before, year) = (1_764_000_000_000, 365 * 86_400_000);
        let jump = Jump { from: Millis(before), to: Millis(before + year) };
        let settles = |voters, times: &[u64]| {
            let known = (1..).zip(times.iter().copied()).collect();
            is_settled(jump, &Clocks { own: times[0], voters, known })
        };
        assert!(settles(1, &[before + 60_000]));
        assert!(!settles(1, &[before + year]) && !settles(1, &[0]));
        assert!(settles(3, &[before + year, before + year + 500]));
        assert!(!settles(3, &[before + year, before + 60_000]) && !settles(3, &[0, 0, 0]));
    }
}
