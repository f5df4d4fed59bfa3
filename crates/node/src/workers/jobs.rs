//! The job leader's loop that proposes the steps of jobs.
//!
//! One command of all jobs is in the log at a time, so other commands wait for one at most. [`Pace`] sizes it by time, and a pause
//! follows it only if somebody else is at work. What a feature prepares for a step runs beside the other jobs.

use std::collections::{BTreeMap, BTreeSet};
use std::panic::resume_unwind;
use std::sync::{Arc, Weak};

use tandem_center::Index;
use tandem_host::workers::{POLL_EVERY, RETRY_AFTER, wait_for_entry};
use tandem_records::compression::Compression;
use tandem_records::file_migration::FileMigration;
use tandem_store::jobs::{self, Job as _, JobCommand, JobRow, JobState, Jobs, Pace};
use tokio::sync::Mutex;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

use crate::node::Node;

/// The most jobs whose steps are being prepared or wait for their turn. Further jobs wait for a free slot.
const JOBS_AT_ONCE: usize = 16;

/// The right to propose a command, with the log index after the last one.
type Turn = Mutex<Index>;

pub(super) async fn run(node: Weak<Node>) {
    let Some(mut entries) = node.upgrade().map(|node| node.events.entries()) else { return };
    let (mut steps, mut busy, mut leads) =
        (JoinSet::<(i64, Option<Pace>)>::new(), BTreeSet::<i64>::new(), false);
    let (turn, mut paces) = (Arc::new(Turn::new(0)), BTreeMap::<i64, Option<Pace>>::new());
    loop {
        tokio::select! {
            Some(ended) = steps.join_next() => {
                match ended {
                    Ok((job, pace)) => {
                        busy.retain(|other| *other != job);
                        paces.insert(job, pace);
                    }
                    // The supervisor counts it, and starts the worker again.
                    Err(error) if error.is_panic() => resume_unwind(error.into_panic()),
                    Err(_) => return,
                }
                entries.mark_changed();
            }
            () = wait_for_entry(&mut entries, leads) => (),
        }
        let Some(node) = node.upgrade() else { return };
        leads = node.is_job_leader();
        if !leads || !entries.has_changed().unwrap_or_default() {
            continue;
        }
        entries.mark_unchanged();
        let Ok(runnable) = node.ask(jobs::runnable).await else {
            entries.mark_changed();
            leads = false;
            continue;
        };
        paces.retain(|id, _| runnable.iter().any(|job| job.view.id == *id));
        for job in runnable {
            if busy.len() < JOBS_AT_ONCE && busy.insert(job.view.id) {
                let count = paces.remove(&job.view.id).flatten().map_or(1, |pace| pace.steps(&job));
                steps.spawn(step(Arc::clone(&node), job, count, Arc::clone(&turn)));
            }
        }
    }
}

/// Returns the job's id when its next command may be proposed, and the pace of this one unless it has failed.
async fn step(node: Arc<Node>, job: JobRow, count: u32, turn: Arc<Turn>) -> (i64, Option<Pace>) {
    let result = propose(&node, &job, count, &turn).await;
    drop(node);
    if let Err(error) = &result {
        tracing::info!(job = job.view.id, %error, "a step of a job has to be repeated");
        sleep(RETRY_AFTER).await;
    }
    (job.view.id, result.ok())
}

async fn propose(node: &Arc<Node>, job: &JobRow, count: u32, turn: &Turn) -> anyhow::Result<Pace> {
    let prepared = match prepare(node, job).await {
        Ok(prepared) => prepared,
        Err(error) => {
            let why = format!("{error:#}");
            if job.view.error.as_ref().is_none_or(|shown| shown.message != why) {
                node.execute::<Jobs>(&JobCommand::Stalled { job: job.view.id, why }).await?;
            }
            return Err(error);
        }
    };
    let command = if count > 1 && prepared.is_empty() && node.version() >= 7 {
        JobCommand::steps(job, count)
    } else {
        JobCommand::step(job, &prepared)
    };
    let mut last_index = turn.lock().await;
    let began = Instant::now();
    node.execute::<Jobs>(&command).await?;
    let (took, index) = (began.elapsed(), node.replica.read_local(|of| of.center().index()));
    // Any other entry means that somebody may be waiting, perhaps at a node whose writer is slower.
    if index > std::mem::replace(&mut *last_index, index) + 1 {
        sleep((took / 4).min(POLL_EVERY)).await;
    }
    Ok(Pace::new(job, took))
}

async fn prepare(node: &Arc<Node>, job: &JobRow) -> anyhow::Result<Vec<u8>> {
    if job.view.state != JobState::Running {
        return Ok(Vec::new());
    }
    if job.view.kind == FileMigration::KIND {
        return crate::file_migration::prepare_migration(node).await;
    }
    if job.view.kind == Compression::KIND {
        return crate::files::compression::prepare_step(node, job).await;
    }
    let work =
        node.features.services.iter().find_map(|service| service.prepare_step(&node.host(), job));
    match work {
        Some(work) => work.await,
        None => Ok(Vec::new()),
    }
}

/// Sets the metric of jobs.
pub(super) async fn measure(node: &Node) -> anyhow::Result<()> {
    let counts = node.ask(jobs::counts).await?;
    node.metrics.jobs.reset();
    for (kind, state, count) in counts {
        node.metrics.jobs.with_label_values(&[&*kind, &*state]).set(count);
    }
    Ok(())
}
