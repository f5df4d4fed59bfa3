//! When old calls move to PostgreSQL, and the alarms about that and about the size of the records.
//!
//! The job leader does the work, one short command after the other. Whoever leads next begins with a check, and finds what is left.

use std::sync::{Arc, Mutex, PoisonError, Weak};
use std::time::Duration;

use anyhow::{Context as _, ensure};
use tandem_archive::{Bodies, Log, Missing, Mover, Selection};
use tandem_host::workers::{rest, steady_now};
use tandem_postgres_address::Target;
use tandem_protocol::alarm::Kind;
use tandem_records::archive::{self, ArchiveCommand, ArchiveReader, ArchiveRules};
use tandem_records::retention::bytes_used;
use tandem_settings::clock::unix_ms;
use tokio::time::{Instant, sleep};

use crate::node::Node;

const LOOK_EVERY: Duration = Duration::from_secs(5);

/// How often the calls that are old enough are moved, and for how long before erasures and deletions have their turn.
const MOVE_EVERY: Duration = Duration::from_secs(3_600);
const MOVE_FOR: Duration = Duration::from_secs(60);

/// How often PostgreSQL is asked for every archived call. While it lacks some, that is repeated after ten times as long as it took.
const CHECK_EVERY: Duration = Duration::from_secs(86_400);

const NO_DATABASE: &str =
    "calls are archived in PostgreSQL, and this node has no [history] address";

/// A node's access to the archive.
#[derive(Debug)]
pub struct Archive {
    /// For queries.
    pub reader: ArchiveReader,
    target: Option<Target>,
    /// Why the job leader's work fails.
    failure: Mutex<Option<String>>,
    /// What is wrong with this node's records or its file.
    problems: Mutex<Vec<(Kind, String)>>,
}

impl Archive {
    pub(crate) fn new(target: Option<Target>) -> Self {
        let reader = target.clone().map(|target| ArchiveReader::new(Arc::new(Bodies::new(target))));
        let (failure, problems) = (Mutex::default(), Mutex::default());
        Self { reader: reader.unwrap_or_default(), target, failure, problems }
    }

    pub(crate) fn alarms(&self) -> Vec<(Kind, String)> {
        let mut all = self.problems.lock().unwrap_or_else(PoisonError::into_inner).clone();
        let failure = self.failure.lock().unwrap_or_else(PoisonError::into_inner).clone();
        all.extend(failure.map(|why| (Kind::ArchiveFailing, why)));
        all
    }
}

impl Log for Node {
    /// It rests for as long as the command took, so that the writer of the rows stays free for calls.
    async fn commit(&self, command: ArchiveCommand) -> anyhow::Result<()> {
        let began = Instant::now();
        self.execute::<ArchiveRules>(&command).await?;
        sleep(began.elapsed()).await;
        Ok(())
    }
}

/// Returns when PostgreSQL has every erasure that this node's rows have.
///
/// # Errors
/// It is not reached or lacks calls, or this node was restored for a trial.
pub async fn finish_erasures(node: &Node) -> anyhow::Result<()> {
    ensure!(
        node.archive.target.is_none() || node.may_reach_outside(),
        "this node was restored, and changes PostgreSQL only after the file {} is deleted and the node restarted",
        crate::trial::FILE
    );
    // An expired call can no longer be found by its customer, so its deletion is waited for too.
    if node.ask(|db| archive::changes(db, 1)).await?.is_empty() {
        return Ok(());
    }
    let Some(target) = &node.archive.target else {
        ensure!(node.ask(archive::newest).await?.is_none(), NO_DATABASE);
        return Ok(());
    };
    Mover::open(target, &node.records, node).await?.make_changes().await
}

/// The job leader's progress.
#[derive(Debug, Default)]
struct Work {
    /// The last check, and when the next is due.
    checked: Option<(Missing, Instant)>,
    /// Where the move goes on, or when the next begins.
    after: archive::Position,
    next_move: Option<Instant>,
}

pub(crate) async fn run(node: Weak<Node>) {
    let mut work = Work::default();
    loop {
        rest(LOOK_EVERY).await;
        let Some(node) = node.upgrade() else { return };
        let Some(target) = &node.archive.target else { return };
        let mut failure = None;
        if !node.is_job_leader() {
            work = Work::default();
        } else if let Err(error) = work.step(&node, target).await {
            failure = Some(format!("{error:#}"));
        }
        let mut shown = node.archive.failure.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(error) = failure.as_ref().filter(|_| *shown != failure) {
            tracing::warn!(%error, "the archive of calls has stopped");
        }
        *shown = failure;
    }
}

impl Work {
    async fn step(&mut self, node: &Node, target: &Target) -> anyhow::Result<()> {
        let days = node.config.history.archive_after_days;
        if days.is_none() && !node.ask(archive::is_in_use).await? {
            return Ok(());
        }
        // A failure may be a restore of the database, so it is checked again afterwards.
        let checked = self.checked.take();
        let mut mover = Mover::open(target, &node.records, node).await?;
        let has_newest = mover.has_newest().await?;
        let is_valid = |(missing, due): &(Missing, Instant)| {
            steady_now() < *due && (has_newest || missing.new > 0)
        };
        let (missing, due) = match checked.filter(is_valid) {
            Some(checked) => checked,
            None => {
                let began = Instant::now();
                let missing = mover.check(node.config.history.archive_lost_calls).await?;
                (
                    missing,
                    steady_now() + if missing.new > 0 { began.elapsed() * 10 } else { CHECK_EVERY },
                )
            }
        };
        self.checked = Some((missing, due));
        let changed = mover.make_changes().await;
        ensure!(
            missing.new == 0,
            "the database lacks {} archived calls, so no more are moved. Restore it, or give them up with [history] archive_lost_calls = {}",
            missing.new,
            missing.new + missing.accepted
        );
        changed.inspect_err(|_| self.checked = None)?;
        match days.filter(|_| self.next_move.is_none_or(|at| at <= steady_now())) {
            Some(days) => self.move_calls(node, &mut mover, days).await,
            None => Ok(()),
        }
    }

    async fn move_calls(
        &mut self,
        node: &Node,
        mover: &mut Mover<'_, Node>,
        days: u32,
    ) -> anyhow::Result<()> {
        let progress = node.history.get().context("there is no copy")?.progress();
        // The copy has an alarm of its own. It also notices the database of another call centre.
        let is_copying = progress.trouble.is_none() && progress.behind() < MOVE_FOR;
        let Some(copied) = progress.copied.filter(|_| is_copying) else { return Ok(()) };
        let next_move = steady_now() + MOVE_EVERY;
        let before = unix_ms().saturating_sub(u64::from(days) * 86_400_000);
        let selection = Selection { before: before.cast_signed(), copied: copied.cast_signed() };
        let began = Instant::now();
        while began.elapsed() < MOVE_FOR && node.is_job_leader() && node.clock_jump().is_none() {
            let services = node.features.services.clone();
            let is_needed =
                move |db: &rusqlite::Connection, call: &str| -> rusqlite::Result<bool> {
                    services
                        .iter()
                        .try_fold(false, |is_needed, of| Ok(is_needed || of.needs_call(db, call)?))
                };
            let Some(next) = mover.move_some(self.after.clone(), selection, is_needed).await?
            else {
                (self.after, self.next_move) = (Default::default(), Some(next_move));
                break;
            };
            self.after = next;
        }
        if mover.moved() > 0 {
            tracing::info!(calls = mover.moved(), "old calls were stored in the archive");
        }
        Ok(())
    }
}

/// Runs on every node that has records, also without PostgreSQL.
pub(crate) async fn watch_size(node: Weak<Node>) {
    loop {
        rest(LOOK_EVERY).await;
        let Some(node) = node.upgrade() else { return };
        let read = node
            .records
            .ask(|db| Ok((bytes_used(db)?, archive::is_in_use(db)?, archive::last_arrival(db)?)));
        // Records that cannot be read have their own alarm.
        let Ok((bytes, is_in_use, last)) = read.await else { continue };
        let limit = node.current_in_force().and_then(|of| of.config.records().disk_mb_max);
        let limit = limit.filter(|_| is_in_use).map(|max| max.get());
        let mut problems =
            Vec::from_iter(too_large(bytes, limit).map(|why| (Kind::RecordsLarge, why)));
        if last.is_some() && node.archive.target.is_none() {
            problems.push((Kind::ArchiveFailing, NO_DATABASE.into()));
        }
        *node.archive.problems.lock().unwrap_or_else(PoisonError::into_inner) = problems;
    }
}

/// `unenforced_mb` is `[records] disk_mb_max`, where the archive keeps it from deleting.
fn too_large(bytes: u64, unenforced_mb: Option<u64>) -> Option<String> {
    let max = unenforced_mb.filter(|max| bytes >> 20 > *max)?;
    Some(format!(
        "the records exceed {max} MB, and [records] disk_mb_max deletes nothing while calls are archived"
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_alarm_comes_past_a_limit_that_deletes_nothing() {
        assert_eq!(too_large(1 << 40, None), None);
        assert_eq!(too_large(10 << 20, Some(10)), None);
        assert!(too_large(11 << 20, Some(10)).unwrap().contains("exceed 10 MB"));
    }
}
