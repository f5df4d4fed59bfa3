//! The loop on the job leader that runs the duties of all sources, and sends the notices.
//!
//! Each duty is a task of its own, so a slow database holds up no other source. All that is lost with the job leader is
//! when each duty is due, so the next one starts them all.

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use rusqlite::Connection;
use tandem_host::Host;
use tandem_protocol::error::ErrorBody;
use tokio::task::{Id, JoinSet};

use crate::command::FollowUpCommand;
use crate::context::{Context, Log, Records as _};
use crate::source::{self, Source, SourceOrigin};
use crate::status::{self, SourceDuty};
use crate::{filling, notice, withdrawal, write_back};

const TICK: Duration = Duration::from_millis(500);

/// The wait after a failure.
const RETRY: Duration = Duration::from_secs(10);

/// How often the leads of a table are checked, unless it is read more often.
const CHECK_TABLE: Duration = Duration::from_secs(60);

/// A pass is followed by a rest of so many times its length, so that a large source does not keep a node or a database busy.
const REST_FACTOR: u32 = 4;

/// Duties that run at a time. The others wait, and the one that has waited longest is next.
const TASKS_MAX: usize = 32;

/// A source's duty; none for the notices.
type Job = Option<(i64, SourceDuty)>;

#[derive(Default)]
struct Schedule {
    /// Each gives the wait until its next run.
    tasks: JoinSet<Duration>,
    running: BTreeMap<Job, Id>,
    due: BTreeMap<Job, Instant>,
    /// Each source's `requests` at the last tick.
    requests: BTreeMap<i64, i64>,
}

pub(crate) async fn run(node: Weak<dyn Host>) {
    let mut schedule = Schedule::default();
    loop {
        let Some(node) = node.upgrade() else { return };
        if !node.is_job_leader() {
            schedule = Schedule::default();
        } else if let Err(error) = schedule.tick(&node).await {
            tracing::warn!(%error, "the sources of lists could not be read");
        }
        drop(node);
        tandem_host::workers::tick(TICK).await;
    }
}

/// The sources that may have something to do.
fn active(db: &Connection) -> rusqlite::Result<Vec<Source>> {
    let condition = "campaign IN (SELECT value FROM json_each(?1)) OR list IN (SELECT list FROM follow_up_error)
        OR EXISTS (SELECT 1 FROM follow_up_row AS own WHERE own.list = source.list AND changes > written AND retry_ms >= 0)";
    source::select(db, condition, [tandem_store::json(&tandem_campaigns::shared::unfinished(db)?)])
}

impl Schedule {
    async fn tick(&mut self, node: &Arc<dyn Host>) -> Result<(), ErrorBody> {
        while let Some(ended) = self.tasks.try_join_next_with_id() {
            let (id, wait) = ended.unwrap_or_else(|error| (error.id(), RETRY));
            let jobs = self.running.extract_if(.., |_, running| *running == id);
            self.due.extend(jobs.map(|(job, _)| (job, Instant::now() + wait)));
        }
        let sources = node.query(active).await?;
        let is_unchanged = |list: i64| {
            sources
                .iter()
                .any(|of| of.list == list && self.requests.get(&list) == Some(&of.requests))
        };
        self.due.retain(|job, _| job.is_none_or(|(list, _)| is_unchanged(list)));
        self.requests = sources.iter().map(|source| (source.list, source.requests)).collect();
        let duties = [SourceDuty::Read, SourceDuty::Check, SourceDuty::Write];
        let jobs = sources.iter().flat_map(|source| duties.map(|duty| Some((source.list, duty))));
        let now = Instant::now();
        let is_due = |job: &Job| {
            !self.running.contains_key(job) && self.due.get(job).is_none_or(|due| *due <= now)
        };
        let mut jobs: Vec<Job> = jobs.chain([None]).filter(is_due).collect();
        jobs.sort_by_key(|job| self.due.get(job).copied());
        let mut context = Context::of(&**node);
        if sources.iter().any(|of| matches!(of.definition.from, SourceOrigin::MissedCalls(_))) {
            context.add_callers(&**node);
        }
        let context = Arc::new(context);
        for job in jobs.into_iter().take(TASKS_MAX - self.running.len()) {
            let (node, context) = (Arc::clone(node), Arc::clone(&context));
            let task = self.tasks.spawn(async move {
                let done = match job {
                    Some((list, duty)) => serve(&*node, &context, list, duty).await,
                    None => notice::send_due(&*node).await.map(|()| TICK),
                };
                done.inspect_err(|error| tracing::warn!(?job, %error, "a follow-up duty failed"))
                    .unwrap_or(RETRY)
            });
            self.running.insert(job, task.id());
        }
        Ok(())
    }
}

/// Runs a duty, notes in the log if it has begun or ceased to fail, and gives the wait until its next run.
pub async fn serve(
    log: &(impl Log + ?Sized),
    context: &Context,
    list: i64,
    duty: SourceDuty,
) -> Result<Duration, ErrorBody> {
    let found = log.query(move |db| Ok((source::get(db, list)?, status::errors(db, list)?)));
    let (Some(source), errors) = found.await? else { return Ok(RETRY) };
    let every = source.definition.every_seconds.map(|seconds| Duration::from_secs(seconds.into()));
    let began = Instant::now();
    let (done, wait) = match (duty, &source.definition.from) {
        (SourceDuty::Read, _) if source.reads() => {
            (filling::read(log, context, &source).await, every.unwrap_or(CHECK_TABLE))
        }
        (SourceDuty::Check, SourceOrigin::MissedCalls(_)) if source.is_open => {
            (withdrawal::check(log, context, &source).await, Duration::ZERO)
        }
        (SourceDuty::Check, _) if source.is_open => {
            let wait = every.map_or(CHECK_TABLE, |every| every.min(CHECK_TABLE));
            (withdrawal::check(log, context, &source).await, wait)
        }
        (SourceDuty::Write, _) if source.definition.writes(true) => {
            (write_back::write(log, context, &source).await, TICK)
        }
        (SourceDuty::Read | SourceDuty::Check | SourceDuty::Write, _) => (Ok(()), CHECK_TABLE),
    };
    let rest =
        if duty == SourceDuty::Write { Duration::ZERO } else { began.elapsed() * REST_FACTOR };
    let (error, before) = (done.err(), errors.into_iter().find(|of| of.duty == duty));
    let wait = if error.is_some() { RETRY } else { wait.max(rest) };
    if error != before.map(|before| before.error) {
        log.commit(FollowUpCommand::Report { list, duty, error }).await?;
    }
    Ok(wait)
}
