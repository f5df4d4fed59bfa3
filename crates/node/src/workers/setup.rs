//! Applies the configuration in force to the features' rows, and checks them for problems. Runs at the job leader.

use std::sync::{Arc, PoisonError, Weak};
use std::time::Duration;

use rusqlite::Connection;
use tandem_center::Command;
use tandem_center::entry::Entry;
use tandem_center::task::Roster;
use tandem_host::service::Configured;
use tandem_host::workers::{POLL_EVERY, RETRY_AFTER, steady_now};
use tandem_protocol::alarm::Kind;
use tandem_protocol::error::Unavailable;
use tandem_store::{jobs, outbox};
use tokio::time::{Instant, sleep};

use crate::node::Node;

/// How often the rows are checked when nothing has changed.
const CHECK_EVERY: Duration = Duration::from_secs(10);

pub(super) async fn follow_configuration(node: Weak<Node>) {
    // The configuration that the records last matched, and when that was checked.
    let (mut known, mut checked) = (None, steady_now());
    let mut leading_since = None;
    loop {
        tandem_host::workers::tick(POLL_EVERY).await;
        let Some(node) = node.upgrade() else { return };
        if !node.is_job_leader() {
            (known, leading_since) = (None, None);
            node.features.problems.lock().unwrap_or_else(PoisonError::into_inner).clear();
            node.metrics.jobs.reset();
            continue;
        }
        let hash = node.replica.read_local(|machine| machine.center().directory_hash());
        let now = Some((hash, node.in_force().revision, node.agreed_files(), node.version()));
        if now != known || steady_now() - checked > CHECK_EVERY {
            (known, checked) = (now, steady_now());
            let has_led = leading_since.get_or_insert_with(Instant::now).elapsed();
            if let Err(error) = check(&node, has_led).await {
                tracing::info!(%error, "the records do not have the configuration yet");
                known = None;
                sleep(RETRY_AFTER).await;
            }
        }
    }
}

async fn check(node: &Node, has_led: Duration) -> anyhow::Result<()> {
    // First, so that damaged records cannot hold it up.
    crate::emergency::configure(node).await?;
    let (services, now) = (node.features.services.clone(), node.replica.log_time().cast_signed());
    let find = move |db: &Connection| {
        let mut found = Vec::new();
        for service in services {
            found.extend(service.problems(db, now)?);
        }
        found.extend(outbox::stuck(db)?.map(|why| (Kind::PartnerUnreached, why)));
        let unprocessed = tandem_store::unprocessed::alarm(db, now)?;
        found.extend(unprocessed.map(|why| (Kind::RecordUnprocessed, why)));
        found.extend(
            jobs::trouble(db, now, now - has_led.as_millis() as i64)?
                .map(|why| (Kind::JobFailing, why)),
        );
        Ok(found)
    };
    let found = node.ask(find).await?;
    *node.features.problems.lock().unwrap_or_else(PoisonError::into_inner) = found;
    super::jobs::measure(node).await?;
    let (revision, directory, known) = node.replica.read_local(|machine| {
        let center = machine.center();
        (center.published().revision, Arc::clone(center.directory()), Arc::clone(center.roster()))
    });
    let in_force = node.in_force();
    // As for calls: what was published, or the files that all nodes have.
    let are_files =
        || node.agreed_files().is_some() && directory.calendars == in_force.dial_plan.calendars;
    let holds = in_force.revision == revision && (revision > 0 || are_files());
    if holds {
        crate::call_limits::configure(node, &in_force.config).await?;
    }
    for command in if holds { missing(node).await?.unwrap_or_default() } else { Vec::new() } {
        let answer = node.propose(&Command::Entry(Box::new(command))).await?;
        answer.reply?;
        node.ask(move |db| tandem_store::refusal(db, answer.index)).await?.map_or(Ok(()), Err)?;
    }
    let mut roster = if holds { in_force.config.roster() } else { Roster::clone(&known) };
    let services = node.features.services.clone();
    let amend = move |db: &Connection| {
        services.iter().try_for_each(|service| service.amend_roster(db, &mut roster))?;
        Ok(roster)
    };
    let roster = node.ask(amend).await?;
    if roster != *known {
        node.propose(&Command::Roster(Box::new(roster))).await?.reply?;
    }
    Ok(())
}

/// The commands that the rows lack to have this node's configuration; none while the node is behind the published one.
pub(super) async fn missing(node: &Node) -> Result<Option<Vec<Entry>>, Unavailable> {
    let (seen, revision, directory) = node.replica.read_local(|machine| {
        let center = machine.center();
        (center.index() as i64, center.published().revision, Arc::clone(center.directory()))
    });
    let (in_force, services) = (node.in_force(), node.features.services.clone());
    if in_force.revision != revision {
        return Ok(None);
    }
    node.ask(move |db| {
        let configured = Configured { config: &in_force.config, directory: &directory, seen };
        let commands = services.iter().filter_map(|of| of.setup(db, &configured).transpose());
        commands.collect::<Result<_, _>>().map(Some)
    })
    .await
}
