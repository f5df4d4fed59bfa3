//! The job leader's loops that wait for rows: deadlines, deliveries and routing requests.

use std::sync::{Arc, Weak};
use std::time::Duration;

use rusqlite::Connection;
use tandem_center::Command;
use tandem_settings::clock::unix_ms;
use tandem_store::tasks;
use tokio::sync::watch;
use tokio::time::{sleep, sleep_until, timeout_at};

use super::{POLL_EVERY, RETRY_AFTER, tick};
use crate::node::Node;

/// Between two looks while commands keep coming.
const BUSY_POLL_EVERY: Duration = Duration::from_millis(10);

/// Waits for the next entry, or until it is time to look again. That entry is still news afterwards.
pub(super) async fn rest(entries: &mut watch::Receiver<()>, leads: bool) {
    let next_look = tick(POLL_EVERY).deadline();
    if !leads {
        return sleep_until(next_look).await;
    }
    let busy_look = tick(BUSY_POLL_EVERY).deadline();
    match timeout_at(next_look, entries.changed()).await {
        Ok(Ok(())) => {
            entries.mark_changed();
            sleep_until(busy_look).await;
        }
        Ok(Err(_)) => sleep(POLL_EVERY).await,
        Err(_) => (),
    }
}

/// Proposes the routing requests that features have written.
pub(super) async fn route_tasks(node: Weak<Node>) {
    let Some(mut entries) = node.upgrade().map(|node| node.events.entries()) else { return };
    let mut leads = false;
    loop {
        rest(&mut entries, leads).await;
        let Some(node) = node.upgrade() else { return };
        leads = node.is_job_leader();
        if !leads || !entries.has_changed().unwrap_or_default() {
            continue;
        }
        entries.mark_unchanged();
        let through = node.replica.read_local(|machine| machine.center().wants_through());
        match node.ask(move |from| tasks::after(from, through)).await {
            Ok(wants) if wants.is_empty() => continue,
            Ok(wants) => {
                leads = node.propose(&Command::Wants(wants)).await.is_ok_and(|of| of.reply.is_ok());
            }
            Err(_) => leads = false,
        }
        entries.mark_changed();
    }
}

/// Runs `work` at the job leader whenever the time that `next` reads has come. `work` says whether there was any.
pub async fn when_due<F: Future<Output = anyhow::Result<bool>>>(
    node: Weak<Node>,
    next: fn(&Connection) -> rusqlite::Result<Option<i64>>,
    work: impl Fn(Arc<Node>) -> F,
) {
    let Some(mut entries) = node.upgrade().map(|node| node.events.entries()) else { return };
    let (mut due, mut pause, mut leads) = (None, Duration::ZERO, false);
    loop {
        if !pause.is_zero() {
            sleep(std::mem::take(&mut pause)).await;
        }
        rest(&mut entries, leads).await;
        let Some(node) = node.upgrade() else { return };
        leads = node.is_job_leader();
        if !leads {
            continue;
        }
        if entries.has_changed().unwrap_or_default() {
            entries.mark_unchanged();
            due = node.ask(next).await.unwrap_or_else(|_| {
                entries.mark_changed();
                pause = RETRY_AFTER;
                None
            });
        }
        if due.is_some_and(|due| due <= unix_ms() as i64) {
            let done = work(node)
                .await
                .inspect_err(|error| tracing::info!(%error, "what is due has to wait"));
            pause = if done.unwrap_or_default() { Duration::ZERO } else { RETRY_AFTER };
        }
    }
}
