//! Commits changes of single objects, many in one revision.
//!
//! One task on each node takes what has queued up, edits the objects in force, and proposes the result over that revision.
//! If somebody else was faster, it starts again from their objects, so no change undoes another.

use std::collections::BTreeSet;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use tandem_api::backend::{Freshness, read};
use tandem_api::configuration::EntryChanged;
use tandem_api::state::Api;
use tandem_center::objects::{ObjectKey, Objects};
use tandem_center::{AgentId, Center, CommandId, Index, Rejected};
use tandem_node::publishing::{Author, Publishable, Publisher};
use tandem_protocol::error::{ErrorBody, ErrorCode, SubmitError, Unavailable};
use tokio::sync::{mpsc, oneshot};
use tokio::time::{Instant, sleep, timeout};

use super::change::{Action, Change, Edited, differs, refusal};
use super::{NOTE_PREFIX, entry_files_differ, entry_unconfirmed};
use crate::backend::server_backend::ServerBackend;
use crate::routes::configuration::drafts::{at_publisher, publisher};
use crate::server::state::ServerApi as _;

/// Changes that wait on one node. One more is refused.
const WAITING_MAX: usize = 2_048;

/// Changes in one revision.
const BATCH_MAX: usize = 256;

/// How long a change may take, with elections and other nodes' revisions.
const TIMEOUT: Duration = Duration::from_secs(30);

const RETRY_EVERY: Duration = Duration::from_millis(200);
const POLL_EVERY: Duration = Duration::from_millis(5);

/// Entries that a revision's note names: with the longest ids, they fit into it.
const NAMED_MAX: usize = 4;

/// The queue of this node's task, which starts with the first change.
#[derive(Debug, Default)]
pub(crate) struct Changes(OnceLock<mpsc::Sender<Waiting>>);

struct Waiting {
    by: AgentId,
    /// All or none.
    changes: Vec<Change>,
    answer: oneshot::Sender<Result<EntryChanged, ErrorBody>>,
}

pub(super) async fn submit(
    api: &Api,
    by: &str,
    changes: Vec<Change>,
) -> Result<EntryChanged, ErrorBody> {
    let queue = api.state().entry_changes.0.get_or_init(|| {
        let (queue, waiting) = mpsc::channel(WAITING_MAX);
        tokio::spawn(run(Arc::clone(&api.state().backend), waiting));
        queue
    });
    let (answer, answered) = oneshot::channel();
    queue
        .try_send(Waiting { by: AgentId::parse(by)?, changes, answer })
        .map_err(|_| Unavailable::Busy)?;
    let in_force = async {
        let done = answered.await.map_err(|_| Unavailable::Stopping)??;
        while api.node().is_some_and(|node| node.in_force().revision < done.revision) {
            sleep(POLL_EVERY).await;
        }
        Ok(done)
    };
    timeout(TIMEOUT, in_force).await.map_err(|_| entry_unconfirmed())?
}

async fn run(backend: Arc<dyn ServerBackend>, mut queue: mpsc::Receiver<Waiting>) {
    let mut taken = Vec::new();
    while queue.recv_many(&mut taken, BATCH_MAX).await > 0 {
        while let Some(by) = taken.first().map(|first| first.by.clone()) {
            // A revision has one author, and one change of each entry.
            let mut seen = BTreeSet::new();
            let fits = |of: &mut Waiting| {
                let keys = BTreeSet::from_iter(of.changes.iter().map(|change| change.key.clone()));
                let is_apart = seen.is_disjoint(&keys);
                seen.extend(keys);
                is_apart && of.by == by
            };
            let mut batches = vec![taken.extract_if(.., fits).collect()];
            while let Some(batch) = batches.pop() {
                batches.extend(publish(&*backend, &by, batch).await);
            }
        }
    }
}

/// Answers all of a batch. If some of it is refused, returns its halves instead, the first one last.
async fn publish(
    backend: &dyn ServerBackend,
    by: &AgentId,
    mut batch: Vec<Waiting>,
) -> Vec<Vec<Waiting>> {
    let (mut may_be_done, mut is_contended) = (false, false);
    loop {
        batch.retain(|waiting| !waiting.answer.is_closed());
        if batch.is_empty() {
            return Vec::new();
        }
        let Ok(seen) = read(backend, Freshness::Linear, Center::index).await else {
            sleep(RETRY_EVERY).await;
            continue;
        };
        let began = Instant::now();
        let changes: Vec<_> = batch.iter().map(|waiting| waiting.changes.clone()).collect();
        let planned =
            at_publisher(backend, move |publisher| plan(publisher, &changes, may_be_done));
        let Plan { over, results, publishable } = match planned.await.and_then(|plan| plan) {
            Ok(plan) => plan,
            Err(_) if batch.len() > 1 => return vec![batch.split_off(batch.len() / 2), batch],
            // The stale version may be the earlier attempt's doing.
            Err(error) if may_be_done && error.code == ErrorCode::Conflict => {
                return answer(batch, |_| Err(entry_unconfirmed()));
            }
            Err(error) => return answer(batch, |_| Err(error.clone())),
        };
        let done = |revision, index: usize| {
            let Planned { is_changed, id, .. } = &results[index];
            let replaced_files = over == 0 && revision > 0;
            Ok(EntryChanged { revision, changed: *is_changed, replaced_files, id: id.clone() })
        };
        let Some(publishable) = publishable else {
            return answer(batch, |index| done(over, index));
        };
        // This spares the log a command that it would reject.
        if read(backend, Freshness::Local, |center| center.published().revision).await != Ok(over) {
            is_contended = true;
            continue;
        }
        let id = format!("{:032x}", rand::random::<u128>());
        let command = CommandId::new(&id, seen).expect("32 hexadecimal digits are an id");
        let note = note(&batch, &results, over).into();
        let author = Author { by: by.clone(), command, over, note };
        let command = match publisher(backend) {
            Ok(publisher) => publisher.command(publishable, author).await,
            Err(error) => return answer(batch, |_| Err(error.clone())),
        };
        match backend.submit(command).await {
            Ok(applied) => {
                answer(batch, |index| done(applied.index, index));
                sleep(pause(began.elapsed(), is_contended)).await;
                return Vec::new();
            }
            Err(SubmitError::Rejected(Rejected::PublishedMeanwhile { .. })) => is_contended = true,
            Err(SubmitError::Unknown) => {
                may_be_done = true;
                sleep(RETRY_EVERY).await;
            }
            Err(SubmitError::Unavailable(Unavailable::NoLeader | Unavailable::Busy)) => {
                sleep(RETRY_EVERY).await;
            }
            Err(SubmitError::Unavailable(_)) if may_be_done => {
                return answer(batch, |_| Err(SubmitError::Unknown.into()));
            }
            Err(SubmitError::Unavailable(why)) => return answer(batch, |_| Err(why.into())),
            Err(SubmitError::Rejected(why)) => return answer(batch, |_| Err(why.clone().into())),
        }
    }
}

/// The pause after a revision that took this long. It leaves most of the CPU to calls, and lets other nodes publish.
fn pause(took: Duration, is_contended: bool) -> Duration {
    let turns = if is_contended { 4.0 } else { 1.0 };
    took.mul_f32(turns + rand::random::<f32>()).min(TIMEOUT / 4)
}

/// Leaves nothing to be tried again.
fn answer(
    batch: Vec<Waiting>,
    result: impl Fn(usize) -> Result<EntryChanged, ErrorBody>,
) -> Vec<Vec<Waiting>> {
    for (index, waiting) in batch.into_iter().enumerate() {
        let _may_be_gone = waiting.answer.send(result(index));
    }
    Vec::new()
}

struct Plan {
    over: Index,
    /// For each request.
    results: Vec<Planned>,
    /// None if nothing changes.
    publishable: Option<Publishable>,
}

struct Planned {
    /// The object of each change.
    keys: Vec<ObjectKey>,
    is_changed: bool,
    /// See [`EntryChanged::id`].
    id: Option<String>,
}

/// `may_be_done`: an earlier attempt may have been committed. The error is meant for a batch of one.
fn plan(
    publisher: &Publisher,
    requests: &[Vec<Change>],
    may_be_done: bool,
) -> Result<Plan, ErrorBody> {
    let current = publisher.current();
    let (over, before) = (current.revision, Arc::clone(&current.objects));
    if over == 0 && !publisher.has_files_in_force() {
        return Err(entry_files_differ());
    }
    let (mut edited, mut results) = (Edited::of(&current), Vec::new());
    for changes in requests {
        let keys = changes.iter().map(|change| edited.make(change, may_be_done));
        let keys: Vec<ObjectKey> = keys.collect::<Result<_, _>>()?;
        let id = keys
            .iter()
            .zip(changes)
            .find(|(key, of)| **key != of.key)
            .map(|(key, _)| key.id.to_string());
        results.push(Planned { keys, is_changed: true, id });
    }
    edited.refuse_stale(publisher)?;
    let after = edited.objects;
    let mut changes_something = |after: &Objects| {
        for result in &mut results {
            result.is_changed &= result.keys.iter().any(|key| differs(key, &before, after));
        }
        results.iter().any(|result| result.is_changed)
    };
    let prepared =
        changes_something(&after).then(|| publisher.prepare_objects(current, after.clone()));
    let prepared = prepared.transpose().map_err(|faults| refusal(&requests[0], &after, &faults))?;
    // A password that is sent again keeps its hash.
    let publishable = prepared.filter(|prepared| changes_something(&prepared.objects));
    Ok(Plan { over, results, publishable })
}

fn note(batch: &[Waiting], results: &[Planned], over: Index) -> String {
    let requests = batch.iter().zip(results).filter(|(_, result)| result.is_changed);
    let changes = requests.flat_map(|(waiting, result)| waiting.changes.iter().zip(&result.keys));
    let mut named = Vec::from_iter(changes.map(|(change, key)| match change.action {
        Action::Set(_) => format!("set {key}"),
        Action::Archive { .. } => format!("removed {key}"),
        Action::Restore(_) => format!("restored {key}"),
    }));
    if named.len() > NAMED_MAX {
        let more = named.split_off(NAMED_MAX).len();
        named.push(format!("and {more} more"));
    }
    let source = if over == 0 { " (replaces the nodes' files)" } else { "" };
    format!("{NOTE_PREFIX}{}{source}", named.join(", "))
}
