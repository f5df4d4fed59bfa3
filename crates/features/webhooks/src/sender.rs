//! The job leader's loop that posts deliveries. Each endpoint has its own share of requests, so one that hangs delays no other.
//!
//! An item's next event is posted only after the receiver has accepted the one before. That also holds for two nodes that both
//! believe they lead: they repeat events, but the first copies arrive in order.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{LazyLock, Weak};
use std::time::Duration;

use reqwest::Client;
use rusqlite::Connection;
use tandem_host::workers::POLL_EVERY;
use tandem_host::{Host, webhook};
use tandem_outgoing::webhook::{Failure, Post};
use tandem_outgoing::{Refusal, describe};
use tandem_settings::clock::unix_ms;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

use crate::Webhooks;
use crate::command::Command;
use crate::endpoint::{self, WebhookEndpoint};
use crate::queue::{self, Attempt, Rejection, Waiting};

/// The shortest timeout that Standard Webhooks recommends.
const TIMEOUT: Duration = Duration::from_secs(15);

/// Requests to one endpoint at a time.
const PARALLEL_MAX: usize = 32;

/// After this many failures in a row, an endpoint gets one request a second until one succeeds.
const FAILURES_MAX: i64 = 10;
const SECOND: Duration = Duration::from_secs(1);

/// Between two looks at the log while an endpoint is active.
const BUSY_POLL_EVERY: Duration = Duration::from_millis(15);

/// Attempts in one command.
const REPORTED_MAX: usize = 200;

/// Of the reason why a receiver was not reached.
const ERROR_CHARACTERS_MAX: usize = 300;

static CLIENT: LazyLock<reqwest::Result<Client>> = LazyLock::new(|| webhook::client(TIMEOUT));

/// What is under way to one endpoint.
#[derive(Clone, Default)]
struct Lane {
    /// Items that are being posted, or whose outcome is not committed yet.
    busy: BTreeSet<String>,
    started: Option<Instant>,
}

type Lanes = BTreeMap<i64, Lane>;
type Chains = Vec<(String, Vec<Waiting>)>;

pub(crate) async fn run(node: Weak<dyn Host>) {
    let Some(mut entries) = node.upgrade().map(|node| node.entries()) else { return };
    let (mut lanes, mut posting) = (Lanes::new(), JoinSet::<(i64, String, Vec<Attempt>)>::new());
    let (mut is_active, mut seen, mut looked) = (false, 0, Instant::now());
    loop {
        tandem_host::workers::tick(if is_active { BUSY_POLL_EVERY } else { POLL_EVERY }).await;
        let Some(node) = node.upgrade() else { return };
        let mut attempts = Vec::new();
        while let Some(Ok((to, item, made))) = posting.try_join_next().map(resume_panic) {
            lanes.entry(to).or_default().busy.remove(&item);
            attempts.extend(made);
        }
        // Nothing more is read until these are committed, so a node without a majority does not repeat itself.
        for some in attempts.chunks(REPORTED_MAX) {
            if let Err(error) =
                node.execute_patiently::<Webhooks>(&Command::Report(some.to_vec())).await
            {
                tracing::warn!(%error, "the outcome of webhooks was not recorded, so they will be repeated");
                sleep(SECOND).await;
            }
        }
        if !node.is_job_leader() {
            is_active = false;
            entries.mark_changed();
            continue;
        }
        let may_be_due = is_active && (node.last_event() != seen || looked.elapsed() > POLL_EVERY);
        if !may_be_due && !entries.has_changed().unwrap_or_default() {
            continue;
        }
        entries.mark_unchanged();
        (seen, looked) = (node.last_event(), Instant::now());
        let applied = node.read(|center| center.at().0);
        let (now, known) = (node.log_time().max(applied).cast_signed(), lanes.clone());
        let Ok(found) = node.ask(move |db| find(db, known, now)).await else {
            is_active = false;
            entries.mark_changed();
            continue;
        };
        is_active = !found.is_empty();
        lanes.retain(|id, lane| !lane.busy.is_empty() || found.iter().any(|(to, _)| to.id == *id));
        for (to, chains) in found {
            for (item, chain) in chains {
                let (lane, to) = (lanes.entry(to.id).or_default(), to.clone());
                lane.busy.insert(item.clone());
                lane.started = Some(Instant::now());
                posting.spawn(async move { (to.id, item, post_in_order(&to, chain).await) });
            }
        }
    }
}

/// The item of a task that panicked would stay busy for ever, so the worker restarts.
fn resume_panic<T>(result: Result<T, tokio::task::JoinError>) -> Result<T, ()> {
    result.map_err(|error| {
        if let Ok(panic) = error.try_into_panic() {
            std::panic::resume_unwind(panic);
        }
    })
}

/// Every active endpoint, with the deliveries that it has room for.
fn find(
    db: &Connection,
    mut lanes: Lanes,
    now: i64,
) -> rusqlite::Result<Vec<(WebhookEndpoint, Chains)>> {
    let mut found = Vec::new();
    for to in endpoint::list(db)?.into_iter().filter(|to| !to.paused) {
        let Lane { busy, started } = lanes.remove(&to.id).unwrap_or_default();
        let (is_failing, mut room) = (to.failures >= FAILURES_MAX, PARALLEL_MAX - busy.len());
        if is_failing {
            room = room.min(started.is_none_or(|at| at.elapsed() >= SECOND).into());
        }
        let mut chains = Chains::new();
        if room > 0 && to.waiting > 0 {
            // A failing receiver gets the newest, in case it only rejects certain old events.
            let due = queue::due(db, to.id, now, (PARALLEL_MAX, is_failing))?;
            for item in due.into_iter().filter(|item| !busy.contains(item)).take(room) {
                let chain = queue::waiting(db, to.id, &item)?;
                chains.push((item, chain));
            }
        }
        found.push((to, chains));
    }
    Ok(found)
}

/// Stops at a failure, or after a second: by then the endpoint may be paused, or a payload erased.
async fn post_in_order(to: &WebhookEndpoint, chain: Vec<Waiting>) -> Vec<Attempt> {
    let (mut attempts, started) = (Vec::new(), Instant::now());
    for delivery in chain {
        let failure = post(to, &delivery.id, &delivery.body).await.err();
        let stops = failure.is_some() || started.elapsed() > SECOND;
        attempts.push(Attempt { delivery: delivery.number, earlier: delivery.attempts, failure });
        if stops {
            break;
        }
    }
    attempts
}

/// Makes one attempt. Only the body of a refusal is read.
pub(crate) async fn post(to: &WebhookEndpoint, id: &str, body: &str) -> Result<(), Rejection> {
    let client = CLIENT.as_ref().map_err(unanswered)?;
    let (post, now) = (Post::new(client.post(&to.url), body), unix_ms());
    let post = to.headers.iter().fold(post, |post, (name, value)| post.credential(name, value));
    match post.standard(id, now / 1_000, &to.keys(now.cast_signed())).send().await {
        Ok(_) => Ok(()),
        Err(Failure::Unanswered(error)) => Err(unanswered(&error)),
        Err(Failure::Answered(Refusal { status, retry_after, text }, _)) => Err(Rejection {
            status: Some(status.as_u16()),
            error: format!("HTTP {status}"),
            wait_seconds: retry_after
                .map_or(0, |wait| wait.as_secs().try_into().unwrap_or(u32::MAX)),
            answer: text,
        }),
    }
}

fn unanswered(error: &reqwest::Error) -> Rejection {
    Rejection {
        error: describe(error).chars().take(ERROR_CHARACTERS_MAX).collect(),
        ..Rejection::default()
    }
}
