//! The node's own access to the rows: queries that see what it has applied, and commands with their results.

use std::collections::BTreeSet;
use std::time::Duration;
use tandem_replica::ProposalError;
use tokio::time::sleep;

use anyhow::Context as _;
use rusqlite::Connection;
use tandem_center::{Command, NodeId};
use tandem_protocol::error::Unavailable;
use tandem_store::Rules;

use crate::node::Node;

/// How long [`Node::ask_promptly`] waits for the rows to catch up.
const PROMPT_WAIT: Duration = Duration::from_millis(50);

impl Node {
    /// Whether this node runs the jobs: the first that takes calls and does not lead, or else the leader. Never one whose
    /// records are quarantined.
    pub fn is_job_leader(&self) -> bool {
        let leader = self.replica.status().role.leader.map(NodeId);
        let quarantined = self.replica.records().quarantined_nodes();
        let chosen = self.replica.read_local(|machine| {
            let up = machine.center().nodes().filter(|(_, node)| node.up).map(|(id, _)| id);
            job_leader(up, leader, &quarantined)
        });
        chosen == Some(self.id) && !self.replica.records().is_quarantined()
    }

    /// Runs a query once the rows have everything that this node has applied.
    pub async fn ask<T: Send + 'static>(
        &self,
        question: impl FnOnce(&Connection) -> rusqlite::Result<T> + Send + 'static,
    ) -> Result<T, Unavailable> {
        let applied = self.replica.read_local(|machine| machine.center().index());
        self.replica.recorded(applied).await?;
        self.records.ask(question).await
    }

    /// Runs a query for somebody who waits on the phone. Rows that are a moment old serve them better than a long wait.
    pub async fn ask_promptly<T: Send + 'static>(
        &self,
        question: impl FnOnce(&Connection) -> rusqlite::Result<T> + Send + 'static,
    ) -> Result<T, Unavailable> {
        let applied = self.replica.read_local(|machine| machine.center().index());
        let _behind = tokio::time::timeout(PROMPT_WAIT, self.replica.recorded(applied)).await;
        self.records.ask(question).await
    }

    /// Proposes a command and waits for its result.
    pub async fn execute<S: Rules + 'static>(
        &self,
        entry: &S::Command,
    ) -> anyhow::Result<S::Output> {
        if self.replica.records().is_quarantined() {
            return Err(Unavailable::Quarantined.into());
        }
        let answer =
            self.propose(&Command::Entry(Box::new(tandem_store::entry::<S>(None, entry)))).await?;
        answer.reply?;
        // Later commands are not waited for.
        self.replica.recorded(answer.index).await.map_err(Unavailable::from)?;
        let outcome =
            self.records.ask(move |db| tandem_store::outcome::<S>(db, answer.index)).await?;
        Ok(outcome.context("the entry was not read")??)
    }

    /// The same for a command that may be repeated: tries again during an election.
    pub async fn execute_patiently<S: Rules + 'static>(
        &self,
        entry: &S::Command,
    ) -> anyhow::Result<S::Output> {
        loop {
            match self.execute::<S>(entry).await {
                Err(error) if error.is::<ProposalError>() => {
                    sleep(Duration::from_millis(200)).await;
                }
                done => return done,
            }
        }
    }
}

fn job_leader(
    up: impl Iterator<Item = NodeId>,
    leader: Option<NodeId>,
    quarantined: &BTreeSet<u64>,
) -> Option<NodeId> {
    up.filter(|node| Some(*node) != leader && !quarantined.contains(&node.0)).min().or(leader)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn jobs_move_past_quarantined_nodes_and_to_the_leader_last() {
        let chosen = |quarantined: &[u64]| {
            let quarantined = quarantined.iter().copied().collect();
            job_leader((1..=3).map(NodeId), Some(NodeId(2)), &quarantined).map(|node| node.0)
        };
        assert_eq!([chosen(&[]), chosen(&[1]), chosen(&[1, 3])], [Some(1), Some(3), Some(2)]);
    }
}
