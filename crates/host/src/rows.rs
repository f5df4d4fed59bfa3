//! Queries that see what the node has applied, and commands with their results.
//!
//! Each generic function hands over to one that is not, so that its code is compiled once.

use std::time::Duration;

use anyhow::Context as _;
use rusqlite::Connection;
use tandem_center::entry::Entry;
use tandem_center::{Center, Command, Index};
use tandem_protocol::error::Unavailable;
use tandem_replica::ProposalError;
use tandem_store::Rules;
use tokio::time::{sleep, timeout};

use crate::Host;

/// How long `ask_promptly` waits for the rows to catch up.
const PROMPT_WAIT: Duration = Duration::from_millis(50);

/// Between two attempts during an election.
const RETRY_EVERY: Duration = Duration::from_millis(200);

impl dyn Host {
    /// Runs a query once the rows have everything that this node has applied.
    pub async fn ask<T: Send + 'static>(
        &self,
        question: impl FnOnce(&Connection) -> rusqlite::Result<T> + Send + 'static,
    ) -> Result<T, Unavailable> {
        self.recorded(self.applied()).await?;
        self.records().ask(question).await
    }

    /// Runs a query for somebody who waits on the phone. Rows that are a moment old serve them better than a long wait.
    pub async fn ask_promptly<T: Send + 'static>(
        &self,
        question: impl FnOnce(&Connection) -> rusqlite::Result<T> + Send + 'static,
    ) -> Result<T, Unavailable> {
        let _behind = timeout(PROMPT_WAIT, self.recorded(self.applied())).await;
        self.records().ask(question).await
    }

    /// Proposes a command and waits for its result.
    pub async fn execute<S: Rules + 'static>(
        &self,
        entry: &S::Command,
    ) -> anyhow::Result<S::Output> {
        let index = self.commit(tandem_store::entry::<S>(None, entry)).await?;
        let outcome = self.records().ask(move |db| tandem_store::outcome::<S>(db, index)).await?;
        Ok(outcome.context("the entry was not read")??)
    }

    /// The same for a command that may be repeated: tries again during an election.
    pub async fn execute_patiently<S: Rules + 'static>(
        &self,
        entry: &S::Command,
    ) -> anyhow::Result<S::Output> {
        loop {
            match self.execute::<S>(entry).await {
                Err(error) if error.is::<ProposalError>() => sleep(RETRY_EVERY).await,
                done => return done,
            }
        }
    }

    fn applied(&self) -> Index {
        self.read(Center::index)
    }

    /// Returns the entry's index once the rows have it. Later commands are not waited for.
    async fn commit(&self, entry: Entry) -> anyhow::Result<Index> {
        if self.are_records_quarantined() {
            return Err(Unavailable::Quarantined.into());
        }
        let answer = self.propose(&Command::Entry(Box::new(entry))).await?;
        answer.reply?;
        self.recorded(answer.index).await?;
        Ok(answer.index)
    }
}
