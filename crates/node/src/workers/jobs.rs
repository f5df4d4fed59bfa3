//! The job leader's loop that proposes the steps of jobs.
//!
//! One step is in the log at a time, and a pause follows it, so other commands wait for one step at most. What a feature
//! prepares for a step runs beside the other jobs.

use std::collections::BTreeSet;
use std::panic::resume_unwind;
use std::sync::{Arc, Weak};

use tandem_host::workers::{POLL_EVERY, RETRY_AFTER, wait_for_entry};
use tandem_records::compression::Compression;
use tandem_records::file_migration::FileMigration;
use tandem_store::jobs::{self, Job as _, JobCommand, JobRow, JobState, Jobs};
use tokio::sync::Mutex;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

use crate::node::Node;

/// The most jobs whose steps are being prepared or wait for their turn. Further jobs wait for a free slot.
const JOBS_AT_ONCE: usize = 16;

pub(super) async fn run(node: Weak<Node>) {
    let Some(mut entries) = node.upgrade().map(|node| node.events.entries()) else { return };
    let (mut steps, mut busy, mut leads) = (JoinSet::<i64>::new(), BTreeSet::<i64>::new(), false);
    let turn = Arc::new(Mutex::new(()));
    loop {
        tokio::select! {
            Some(ended) = steps.join_next() => {
                match ended {
                    Ok(job) => busy.retain(|other| *other != job),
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
        for job in runnable {
            if busy.len() < JOBS_AT_ONCE && busy.insert(job.view.id) {
                steps.spawn(step(Arc::clone(&node), job, Arc::clone(&turn)));
            }
        }
    }
}

/// Returns the job's id when its next step may be proposed.
async fn step(node: Arc<Node>, job: JobRow, turn: Arc<Mutex<()>>) -> i64 {
    let result = propose(&node, &job, &turn).await;
    drop(node);
    if let Err(error) = result {
        tracing::info!(job = job.view.id, %error, "a step of a job has to be repeated");
        sleep(RETRY_AFTER).await;
    }
    job.view.id
}

async fn propose(node: &Arc<Node>, job: &JobRow, turn: &Mutex<()>) -> anyhow::Result<()> {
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
    let _turn = turn.lock().await;
    let began = Instant::now();
    node.execute::<Jobs>(&JobCommand::step(job, &prepared)).await?;
    sleep((began.elapsed() / 2).min(POLL_EVERY)).await;
    Ok(())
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
