//! The task that copies: in its turn all tables, batch after batch, and then what is new.
//!
//! Owns when that is: no faster than the database takes it, and after a failure ever more slowly.

use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use serde_json::Value;
use tandem_cluster::records::repaired_at;
use tandem_postgres_address::Target;
use tandem_timing::Backoff;
use tokio::task::JoinHandle;
use tokio::time::{sleep, timeout};
use tokio_postgres::Client;

use crate::database::{self, Error, Standing};
use crate::declaration::{Declaration, Removals, Table};
use crate::erasure::{self, Erasure, Position};
use crate::expiry::{Expiry, Retention};
use crate::rows::{self, Mark, Records};
use crate::tables::RECORDS;

/// Between two looks for new rows.
const LOOK_EVERY: Duration = Duration::from_secs(2);

/// After the first failure. It doubles, up to the longest.
const PAUSE: Duration = Duration::from_secs(1);
const PAUSE_MAX: Duration = Duration::from_secs(10);

/// One step: whoever does not answer for longer is asked anew, on another connection.
const STEP_MAX: Duration = Duration::from_secs(180);

/// After so long within a round, the turn is kept by a word.
const KEEP_EVERY: Duration = Duration::from_secs(2);

/// How far the copy is, as this node knows.
#[derive(Clone, Debug)]
pub struct Progress {
    behind: Duration,
    still: Duration,
    known: Instant,
    /// The place in the log up to which everything is copied.
    pub copied: Option<u64>,
    /// Whether this node copies.
    pub is_ours: bool,
    /// Why it does not go on, if it does not.
    pub trouble: Option<String>,
}

impl Progress {
    /// How long ago the copy had everything.
    #[must_use]
    pub fn behind(&self) -> Duration {
        self.behind + self.known.elapsed()
    }

    /// How long nothing has been copied, although there may have been something.
    #[must_use]
    pub fn stands_still(&self) -> Duration {
        self.still + self.known.elapsed()
    }
}

/// Copies the records of a node for as long as it is there.
#[derive(Debug)]
pub struct Copier {
    task: JoinHandle<()>,
    declared: Arc<[Declaration]>,
    target: Target,
    progress: Arc<Mutex<Progress>>,
    retention: Arc<Mutex<Option<Retention>>>,
}

impl Drop for Copier {
    fn drop(&mut self) {
        self.task.abort();
    }
}

impl Copier {
    /// Starts it, within a Tokio runtime. `node` tells the nodes of a cluster apart.
    #[must_use]
    pub fn start(node: u64, records: &Path, target: Target, features: &[Declaration]) -> Self {
        let declared: Arc<[Declaration]> = [&[RECORDS][..], features].concat().into();
        let progress = Arc::new(Mutex::new(Progress {
            behind: Duration::ZERO,
            still: Duration::ZERO,
            known: Instant::now(),
            copied: None,
            is_ours: false,
            trouble: None,
        }));
        let retention = Arc::default();
        let work = Work {
            node: i64::try_from(node).unwrap_or(i64::MAX),
            records: Records::new(records),
            target: target.clone(),
            progress: Arc::clone(&progress),
            declared: Arc::clone(&declared),
            version: 0,
            removals_seen: -1,
            retention: Arc::clone(&retention),
            expiry: Expiry::default(),
        };
        Self { task: tokio::spawn(work.run()), declared, target, progress, retention }
    }

    /// Sets how long the copy keeps calls and other records. Until then, and without a period, it keeps them all.
    pub fn set_retention(&self, retention: Option<Retention>) {
        *self.retention.lock().unwrap_or_else(PoisonError::into_inner) = retention;
    }

    /// Takes one step of erasing a person in the database, whichever node copies. Returns the next position, if any.
    /// `is_mentioned_in` gets each text of the access logs, and whether it is a search.
    ///
    /// # Errors
    /// The database cannot be reached, or the copy is behind. The step can be repeated.
    pub async fn erase(
        &self,
        erasure: &Erasure,
        is_mentioned_in: impl Fn(&str, bool) -> bool,
        position: Position,
    ) -> Result<Option<Position>, Error> {
        erasure::step(&self.target, &self.declared, erasure, is_mentioned_in, position).await
    }

    /// How far it is.
    #[must_use]
    pub fn progress(&self) -> Progress {
        self.progress.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }
}

struct Work {
    node: i64,
    records: Records,
    target: Target,
    progress: Arc<Mutex<Progress>>,
    declared: Arc<[Declaration]>,
    /// The cluster's format version.
    version: u8,
    /// Up to where removals were looked for.
    removals_seen: i64,
    retention: Arc<Mutex<Option<Retention>>>,
    expiry: Expiry,
}

impl Work {
    /// What is copied at the cluster's version.
    fn parts(&self) -> Vec<Declaration> {
        self.declared.iter().filter(|part| part.since <= self.version).copied().collect()
    }

    async fn run(mut self) {
        let mut backoff = Backoff::new(PAUSE, PAUSE_MAX);
        loop {
            let began = Instant::now();
            let Err(error) = self.follow().await;
            self.report(&error);
            if began.elapsed() > PAUSE_MAX {
                backoff.reset();
            }
            sleep(backoff.next_pause()).await;
        }
    }

    /// One warning for each trouble, not for each attempt.
    fn report(&self, error: &Error) {
        let mut progress = self.progress.lock().unwrap_or_else(PoisonError::into_inner);
        let words = error.to_string();
        if progress.trouble.as_ref() != Some(&words) {
            tracing::warn!(error = words, "the records are not copied now");
        }
        progress.trouble = Some(words);
        progress.is_ours = false;
    }

    /// On one connection, until something fails.
    async fn follow(&mut self) -> Result<std::convert::Infallible, Error> {
        let mut client = step(database::connect(&self.target)).await?;
        step(database::prepare(&mut client, &self.declared)).await?;
        let (mut had_turn, mut repair_seen) = (false, 0);
        loop {
            if self.records.is_quarantined() {
                // With less than any mark it does not take the turn, so another node does.
                self.note(&step(database::turn(&client, self.node, i64::MIN)).await?, i64::MAX);
                had_turn = false;
                sleep(LOOK_EVERY).await;
                continue;
            }
            let applied = self.records.ask(rows::applied).await?;
            let standing = step(database::turn(&client, self.node, applied)).await?;
            let version = self.records.ask(rows::version).await?;
            had_turn &= std::mem::replace(&mut self.version, version) == version;
            let repaired = self.records.ask(repaired_at).await?;
            if repaired != repair_seen && standing.index <= applied {
                // This node may have copied wrong rows, or missed some, before its repair.
                self.compare(&client).await?;
                step(database::copy_again(&client, repaired)).await?;
                (repair_seen, had_turn) = (repaired, false);
            }
            if standing.is_ours && !had_turn {
                (self.removals_seen, self.expiry) = (-1, Expiry::default());
                let indexes = self.parts().iter().map(|part| part.indexes).collect();
                self.records.index(indexes).await?;
                self.compare(&client).await?;
                tracing::info!(from = standing.copied, "this node copies the records");
            }
            self.note(&standing, applied);
            if standing.is_ours {
                self.round(&mut client, standing.copied, applied).await?;
            }
            had_turn = standing.is_ours;
            sleep(LOOK_EVERY).await;
        }
    }

    fn note(&self, standing: &Standing, applied: i64) {
        let mut progress = self.progress.lock().unwrap_or_else(PoisonError::into_inner);
        let seconds = |of: f64| Duration::try_from_secs_f64(of).unwrap_or_default();
        // Another node may be ahead for a moment. All of them only after a restore.
        let is_ahead = standing.index > applied;
        if progress.trouble.is_some() && !is_ahead {
            tracing::info!("the database of the copy answers again");
        }
        *progress = Progress {
            behind: seconds(standing.behind),
            still: seconds(standing.still),
            known: Instant::now(),
            copied: u64::try_from(standing.copied).ok(),
            is_ours: standing.is_ours,
            trouble: is_ahead.then(|| {
                let there = standing.index;
                format!("the database is at place {there} of the log, this node at {applied}")
            }),
        };
    }

    /// Whether the database has the past of this call centre.
    async fn compare(&self, client: &Client) -> Result<(), Error> {
        let mut tables = Vec::from_iter(self.parts().iter().flat_map(|part| part.tables));
        tables.retain(|table| !table.changes);
        for table in tables {
            let mark = step(database::mark(client, table.name)).await?;
            if mark == Mark::START {
                continue;
            }
            let index = mark.index;
            if !self.records.ask(move |records| rows::has(records, table, &mark)).await? {
                let name = table.name;
                return Err(Error::OtherHistory(format!(
                    "the last row of {name}, of place {index} in the log, is not in the records here"
                )));
            }
        }
        Ok(())
    }

    /// Everything that is new since the copy was complete at `copied`.
    async fn round(&mut self, client: &mut Client, copied: i64, applied: i64) -> Result<(), Error> {
        for part in self.parts() {
            for table in part.tables {
                if !self.table(client, table).await? {
                    return Ok(());
                }
            }
            if let Some(removals) = part.removals
                && !self.removals(client, removals).await?
            {
                return Ok(());
            }
        }
        self.removals_seen = applied;
        self.messages(client).await?;
        if copied >= 0 {
            self.repeat_erasures(client, copied, applied).await?;
        }
        step(database::whole(client, self.node, copied, applied)).await?;
        let parts = self.parts();
        let retention = *self.retention.lock().unwrap_or_else(PoisonError::into_inner);
        step(self.expiry.step((client, &self.records), &parts, retention, applied)).await
    }

    /// An erasure ends only after the copy has got its beginning. So a copy that lacks one was restored from an older backup.
    async fn repeat_erasures(
        &mut self,
        client: &mut Client,
        copied: i64,
        applied: i64,
    ) -> Result<(), Error> {
        for query in self.declared.iter().filter_map(|part| part.erased_since) {
            let read = move |records: &rusqlite::Connection| {
                records.prepare(query)?.query_map([copied], |row| row.get(0))?.collect()
            };
            let customers: Vec<String> = self.records.ask(read).await?;
            if customers.is_empty() {
                continue;
            }
            tracing::warn!(
                customers = customers.len(),
                "the database was restored from before these erasures, which are repeated"
            );
            for customer in customers {
                erasure::repeat(client, &self.declared, customer).await?;
            }
            // Texts that only mention a person can no longer be searched for. The nodes have them erased.
            step(database::copy_again(client, applied.cast_unsigned())).await?;
            self.removals_seen = -1;
        }
        Ok(())
    }

    /// All of one table. False if another node copies.
    async fn table(&self, client: &mut Client, table: &'static Table) -> Result<bool, Error> {
        let mut mark = step(database::mark(client, table.name)).await?;
        let mut kept = Instant::now();
        loop {
            if self.records.is_quarantined() {
                return Ok(false);
            }
            let from = mark.clone();
            let read = move |records: &rusqlite::Connection| rows::behind(records, table, &from);
            let Some(batch) = self.records.ask(read).await? else { return Ok(true) };
            if !step(database::write(client, table, &mark, &batch)).await? {
                return Ok(false);
            }
            mark = batch.mark;
            if !batch.is_full {
                return Ok(true);
            }
            if kept.elapsed() > KEEP_EVERY {
                let applied = self.records.ask(rows::applied).await?;
                let standing = step(database::turn(client, self.node, applied)).await?;
                self.note(&standing, applied);
                if !standing.is_ours {
                    return Ok(false);
                }
                kept = Instant::now();
            }
        }
    }

    /// Who handled messages that were copied before.
    async fn messages(&self, client: &Client) -> Result<(), Error> {
        let waiting = step(database::waiting(client)).await?;
        if waiting.is_empty() {
            return Ok(());
        }
        let handled = self.records.ask(move |records| rows::handled(records, &waiting)).await?;
        if handled.is_empty() {
            return Ok(());
        }
        step(database::handled(client, &Value::Array(handled).to_string())).await
    }

    /// Deletes what was removed here. False if another node copies.
    async fn removals(&self, client: &mut Client, removals: Removals) -> Result<bool, Error> {
        loop {
            let from = step(database::mark(client, removals.name)).await?;
            let index = from.index.max(self.removals_seen);
            let (gone, last) =
                self.records.ask(move |records| rows::removed(records, removals, index)).await?;
            if last == index {
                return Ok(true);
            }
            let mark = Mark { index: last, place: String::new() };
            if !step(database::remove(client, removals, &gone, (&from, &mark))).await? {
                return Ok(false);
            }
        }
    }
}

async fn step<T>(work: impl Future<Output = Result<T, Error>>) -> Result<T, Error> {
    let late = || Error::Database(format!("has not answered for {} s", STEP_MAX.as_secs()));
    timeout(STEP_MAX, work).await.unwrap_or_else(|_| Err(late()))
}
