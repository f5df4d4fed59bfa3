//! Moves calls to the archive, makes erasures and deletions there, and checks that it has everything.
//!
//! Each step first commits in PostgreSQL and then in the log, and keeps nothing. It may be interrupted anywhere and repeated by any node.

use anyhow::ensure;
use rusqlite::Connection;
use tandem_postgres_address::Target;
use tandem_records::archive::{self, ArchiveCommand, Body, Change, Position, Stored, Summary};
use tandem_store::Reader;

use crate::table::Table;

/// Calls that one command moves. Each has about fifteen rows.
const MOVED_MAX: usize = 100;

/// Calls that one step erases, deletes or checks.
const CHANGED_MAX: usize = 500;

/// The cluster's log.
pub trait Log: Sync {
    /// Commits a command, and waits until this node's rows have it.
    fn commit(&self, command: ArchiveCommand) -> impl Future<Output = anyhow::Result<()>> + Send;
}

/// Which calls move.
#[derive(Clone, Copy, Debug)]
pub struct Selection {
    /// Those that arrived before this time, in Unix milliseconds.
    pub before: i64,
    /// The log index up to which the copy for reports is complete. It reads the nodes' rows, so newer ones must stay.
    pub copied: i64,
}

/// The archived calls that PostgreSQL lacks.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Missing {
    /// Those whose loss was not accepted.
    pub new: u64,
    /// Those whose loss was.
    pub accepted: u64,
}

/// Works on the archive over one connection.
#[derive(Debug)]
pub struct Mover<'a, L> {
    table: Table,
    records: &'a Reader,
    log: &'a L,
    moved: usize,
}

impl<'a, L: Log> Mover<'a, L> {
    /// Connects.
    pub async fn open(target: &Target, records: &'a Reader, log: &'a L) -> anyhow::Result<Self> {
        Ok(Self { table: Table::open(target).await?, records, log, moved: 0 })
    }

    /// How many calls it has stored in PostgreSQL.
    #[must_use]
    pub fn moved(&self) -> usize {
        self.moved
    }

    /// Whether PostgreSQL has the newest archived call. One that was emptied, replaced or restored usually has not.
    pub async fn has_newest(&self) -> anyhow::Result<bool> {
        let newest = Vec::from_iter(self.records.ask(archive::newest).await?);
        Ok(self.compare(&newest).await?.iter().all(Option::is_some))
    }

    /// For each call, none if PostgreSQL lacks it, and else whether it is erased there.
    async fn compare(&self, calls: &[Summary]) -> anyhow::Result<Vec<Option<bool>>> {
        let ids = Vec::from_iter(calls.iter().map(|of| of.call.clone()));
        let intact = self.table.intact(&ids).await?;
        let found = |wanted: &Summary| {
            let (digest, is_erased) = intact.get(&wanted.call)?;
            (*digest == wanted.digest).then_some(*is_erased)
        };
        Ok(calls.iter().map(found).collect())
    }

    /// Moves some of the calls after a position, except those that `is_needed`. Returns where to go on, unless there are no more.
    pub async fn move_some(
        &mut self,
        after: Position,
        Selection { before, copied }: Selection,
        is_needed: impl Fn(&Connection, &str) -> rusqlite::Result<bool> + Send + 'static,
    ) -> anyhow::Result<Option<Position>> {
        if !self.records.ask(archive::is_in_use).await? {
            self.log.commit(ArchiveCommand::Begin).await?;
        }
        let read = self.records.ask(move |db| {
            let _snapshot = db.unchecked_transaction()?;
            let as_of: i64 =
                db.query_row("SELECT applied FROM tandem_mark", [], |row| row.get(0))?;
            let (mut bodies, mut last) = (Vec::new(), None);
            for (position, is_ready) in
                archive::candidates(db, &after, (before, copied), 10 * MOVED_MAX)?
            {
                let call = position.1.clone();
                last = Some(position);
                if is_ready
                    && !is_needed(db, &call)?
                    && let Some(body) = Body::of(db, &call)?
                {
                    let body = body.encode();
                    bodies.push(Stored {
                        call,
                        digest: archive::digest(&body),
                        is_erased: false,
                        body,
                    });
                }
                if bodies.len() == MOVED_MAX {
                    break;
                }
            }
            Ok((as_of, bodies, last))
        });
        let (as_of, bodies, last) = read.await?;
        if !bodies.is_empty() {
            let stored = self.table.store(as_of, &bodies).await?;
            self.moved += stored.len();
            self.log.commit(ArchiveCommand::Move(stored)).await?;
        }
        Ok(last)
    }

    /// Makes the erasures and deletions that wait. It fails while PostgreSQL lacks calls that it should have: they may
    /// be in another database, or in a backup that is about to be restored, and would stay there as they are.
    pub async fn make_changes(&mut self) -> anyhow::Result<()> {
        loop {
            let read = self.records.ask(move |db| {
                let (changes, mut archived) = (archive::changes(db, CHANGED_MAX)?, Vec::new());
                for change in &changes {
                    archived.extend(archive::summary(db, &change.call)?.filter(|of| !of.is_lost));
                }
                archived.extend(archive::newest(db)?);
                Ok((changes, archived))
            });
            let (changes, archived) = read.await?;
            if changes.is_empty() {
                return Ok(());
            }
            let has_all = self.compare(&archived).await?.iter().all(Option::is_some);
            ensure!(has_all, "the database lacks archived calls: see the alarm archive-failing");
            self.table.change(&changes).await?;
            let done = changes.into_iter().map(|change| (change.call, change.index));
            self.log.commit(ArchiveCommand::Changed(done.collect())).await?;
        }
    }

    /// Looks for every archived call in PostgreSQL, and repeats the erasures that a restore has undone there. If exactly `accepted`
    /// calls are missing, the earlier losses included, they are given up.
    pub async fn check(&mut self, accepted: Option<u64>) -> anyhow::Result<Missing> {
        let missing = self.check_all(0).await?;
        if missing.new > 0 && accepted == Some(missing.new + missing.accepted) {
            tracing::warn!(calls = missing.new, "the loss of archived calls was accepted");
            return self.check_all(missing.new).await;
        }
        Ok(missing)
    }

    /// Gives up at most so many missing calls.
    async fn check_all(&mut self, mut acceptable: u64) -> anyhow::Result<Missing> {
        let (mut after, mut missing) = ((i64::MIN, String::new()), Missing::default());
        loop {
            let calls =
                self.records.ask(move |db| archive::summaries(db, &after, CHANGED_MAX)).await?;
            let Some(last) = calls.last() else { return Ok(missing) };
            after = (last.arrived, last.call.clone());
            let (mut lost, mut found, mut unerased) = (Vec::new(), Vec::new(), Vec::new());
            let there = self.compare(&calls).await?;
            for (Summary { call, pseudonym, is_lost, .. }, is_erased) in
                calls.into_iter().zip(there)
            {
                if pseudonym.is_some() && is_erased == Some(false) {
                    unerased.push(Change { call: call.clone(), index: 0, pseudonym });
                }
                match (is_erased.is_some(), is_lost) {
                    (true, false) => {}
                    (true, true) => found.push(call),
                    (false, true) => missing.accepted += 1,
                    (false, false) if acceptable == 0 => missing.new += 1,
                    (false, false) => {
                        acceptable -= 1;
                        missing.accepted += 1;
                        lost.push(call);
                    }
                }
            }
            if !unerased.is_empty() {
                self.table.change(&unerased).await?;
            }
            if !lost.is_empty() {
                self.log.commit(ArchiveCommand::Lost(lost)).await?;
            }
            if !found.is_empty() {
                self.log.commit(ArchiveCommand::Found(found)).await?;
            }
        }
    }
}
