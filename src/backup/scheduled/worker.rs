//! Starts this node's backups, one at a time, and commits their results.

use std::process::Stdio;
use std::sync::Weak;
use std::time::Duration;

use anyhow::{Context as _, anyhow, ensure};
use tandem_host::workers::tick;
use tandem_node::node::Node;
use tandem_settings::config::{Config, Origin};
use tokio::io::AsyncWriteExt as _;
use tokio::time::{sleep, timeout};

use super::job::{BackupFailure, BackupProblem, BackupTask, Job, Report};
use super::rows::{self, BackupRules, Command};
use super::schedule::Schedule;
use super::upgrade::Upgrade;
use super::{disk, due, observed, places, uptime};
use crate::backup::Occasion;

const POLL_EVERY: Duration = Duration::from_secs(1);
const RETRY_AFTER: Duration = Duration::from_secs(5);

/// The next run reuses what was copied until then.
const RUN_TIMEOUT: Duration = Duration::from_secs(24 * 3_600);

pub(super) async fn run(node: Weak<Node>) {
    let mut upgrade = Upgrade::default();
    while node.strong_count() > 0 {
        tick(POLL_EVERY).await;
        if let Err(error) = step(&node, &mut upgrade).await {
            tracing::debug!(%error, "backups wait for the cluster");
            sleep(RETRY_AFTER).await;
        }
    }
}

async fn step(weak: &Weak<Node>, upgrade: &mut Upgrade) -> anyhow::Result<()> {
    let Some(node) = weak.upgrade() else { return Ok(()) };
    let (id, in_force, uptime) = (node.id.0, node.in_force(), uptime(&node));
    // The place and the schedule must come from the same revision.
    let place = places::chosen(&node, &in_force.config);
    let occasion = Occasion {
        by_default: in_force.config.table::<Schedule>().is_none(),
        before_upgrade: upgrade.waits(&node, &in_force.config),
    };
    let for_upgrade = occasion.before_upgrade && upgrade.may_try();
    let status = node.ask(move |db| rows::status(db, id)).await?;
    let now = node.replica.log_time();
    let next = due::next(&in_force.config, id, &status, (now, uptime));
    // Without a place and a schedule, no later run could end the alarm.
    let failure = status.failures.values().next().filter(|_| place.is_some() || next.is_some());
    observed(&*node).alarm = upgrade.alarm().or(failure.map(|failure| failure.detail.clone()));

    let has_moved = status.attempted.as_ref().is_some_and(|(_, before)| *before != place);
    let is_due = for_upgrade || next.is_some_and(|next| has_moved || next <= now);
    let scheduled = is_due.then_some(BackupTask::BackUp);
    let Some(task) = status.running.or(status.requested.first().copied()).or(scheduled) else {
        return Ok(());
    };
    let is_requested = status.requested.contains(&task);
    let job = prepare(&node, (task, occasion), place.clone(), is_requested).await?;
    if !node.execute::<BackupRules>(&Command::Start { node: id, task, runs: status.runs }).await? {
        return Ok(());
    }
    disk::commit(&node).await;
    // A long run must not keep a stopping node alive.
    drop(node);
    let report = perform(job, (task, occasion), upgrade).await;
    let node = weak.upgrade().context("the node has stopped")?;
    let finish = Command::Finish { node: id, report: Report { place, ..report } };
    node.as_host().execute_patiently::<BackupRules>(&finish).await.map(drop)
}

/// `job` is `None` without an allowed place.
pub(super) async fn perform(
    job: Option<Job>,
    (task, occasion): (BackupTask, Occasion),
    upgrade: &mut Upgrade,
) -> Report {
    let done = match job {
        Some(job) => run_child(&job).await.map_err(BackupFailure::from),
        None => Err(BackupProblem::NotAllowed
            .because(anyhow!("the place is not in this node's [backups] folders"))),
    };
    let report =
        done.unwrap_or_else(|failure| Report { failure: Some(failure), ..Report::default() });
    let Some(failure) = &report.failure else {
        tracing::info!(?task, occasion.before_upgrade, "a backup run has succeeded");
        return report;
    };
    tracing::warn!(?task, why = %failure.detail, "a backup run has failed");
    if occasion.before_upgrade && task == BackupTask::BackUp {
        upgrade.failed(failure);
    }
    report
}

/// A run at a place of which nothing is known.
pub(super) fn job(
    (own, in_force): (&Config, &Config),
    (task, occasion): (BackupTask, Occasion),
    place: String,
) -> Job {
    Job {
        task,
        config: match &own.origin {
            Origin::File(file) => Some(file.clone()),
            Origin::BuiltIn => None,
        },
        data: own.node.data.clone(),
        place,
        may_create: true,
        keep_days: in_force.table::<Schedule>().cloned().unwrap_or_default().keep_days,
        occasion,
        verified: None,
    }
}

/// `None` without an allowed place.
async fn prepare(
    node: &Node,
    run: (BackupTask, Occasion),
    place: Option<String>,
    is_requested: bool,
) -> anyhow::Result<Option<Job>> {
    let Some(place) = place else { return Ok(None) };
    let asked = place.clone();
    let mut own = node.ask(move |db| rows::backups(db, Some(&asked))).await?;
    own.retain(|backup| backup.node == node.id.0);
    let verified = own.first().filter(|backup| backup.verified().is_some());
    Ok(Some(Job {
        // A place that has lost its backups is probably a disk that is not mounted.
        may_create: is_requested || own.is_empty(),
        verified: verified.map(|backup| (backup.node, backup.made)),
        ..job((&node.config, &node.in_force().config), run, place)
    }))
}

/// The child ends when its standard input closes, so it cannot outlive a node that is killed.
async fn run_child(job: &Job) -> anyhow::Result<Report> {
    // This path still names our program after an upgrade has replaced its file.
    let mut command = tokio::process::Command::new("/proc/self/exe");
    command.arg0("tandem").args(["backup", "job"]).kill_on_drop(true);
    command.stdin(Stdio::piped()).stdout(Stdio::piped());
    let mut child = command.spawn().context("the backup process cannot be started")?;
    let mut input = child.stdin.take().expect("it is piped");
    let line = serde_json::to_string(job)? + "\n";
    input.write_all(line.as_bytes()).await?;
    let output = timeout(RUN_TIMEOUT, child.wait_with_output()).await;
    let output = output.context("the backup did not finish within a day")??;
    ensure!(output.status.success(), "the backup process ended with {}", output.status);
    Ok(serde_json::from_slice(&output.stdout)?)
}
