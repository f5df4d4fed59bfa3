//! The node's own way to the records: questions that see what it has applied, and entries with their results.

use anyhow::Context as _;
use rusqlite::Connection;
use tandem_center::{Command, NodeId};
use tandem_protocol::error::Unavailable;
use tandem_store::Rules;

use crate::node::Node;

impl Node {
    /// Whether this node looks for what is due: the first that takes calls and does not lead, or else the leader.
    pub(crate) fn is_job_leader(&self) -> bool {
        let leader = self.replica.status().role.leader.map(NodeId);
        let chosen = self.replica.read_local(|machine| {
            let up = machine.center().nodes().filter(|(_, node)| node.up).map(|(id, _)| id);
            up.filter(|node| Some(*node) != leader).min().or(leader)
        });
        chosen == Some(self.id)
    }

    pub(crate) async fn ask<T: Send + 'static>(
        &self,
        question: impl FnOnce(&Connection) -> rusqlite::Result<T> + Send + 'static,
    ) -> Result<T, Unavailable> {
        let applied = self.replica.read_local(|machine| machine.center().index());
        self.replica.recorded(applied).await.map_err(|_| Unavailable::Stopping)?;
        self.clerk.records.ask(question).await
    }

    pub(super) async fn enter<S: Rules + 'static>(
        &self,
        entry: &S::Command,
    ) -> anyhow::Result<S::Output> {
        let answer =
            self.propose(&Command::Entry(Box::new(tandem_store::entry::<S>(None, entry)))).await?;
        answer.reply?;
        let outcome = self.ask(move |from| tandem_store::outcome::<S>(from, answer.index)).await?;
        Ok(outcome.context("the entry was not read")??)
    }
}
