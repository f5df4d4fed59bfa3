//! Publishes changes of single entries, many in one revision.
//!
//! One task on each node takes what has queued up, edits the text in force, and proposes the result over that revision.
//! If somebody else has published meanwhile, it starts again from their text, so no change undoes another.

use std::collections::BTreeSet;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use tandem_center::publication::Publication;
use tandem_center::{AgentId, Center, Command, CommandId, Index, Rejected};
use tandem_node::publishing::{Draft, Publishable, Publisher};
use tandem_protocol::error::{ErrorBody, SubmitError, Unavailable};
use tandem_settings::config::edits::edited;
use tandem_settings::config::published::entries;
use tokio::sync::{mpsc, oneshot};
use tokio::time::{Instant, sleep, timeout};

use super::change::Change;
use super::{
    EntryChanged, NOTE_PREFIX, entry_files_differ, entry_invalid, entry_not_found,
    entry_unconfirmed,
};
use crate::backend::{Backend, Freshness, read};
use crate::configuration::at_publisher;
use crate::shared::Api;

/// Changes that wait on one node. One more is refused.
const WAITING_MAX: usize = 2_048;

/// Changes in one revision.
const BATCH_MAX: usize = 256;

/// How long a change may take, with elections and other nodes' revisions.
const TIMEOUT: Duration = Duration::from_secs(30);

const RETRY_EVERY: Duration = Duration::from_millis(200);
const POLL_EVERY: Duration = Duration::from_millis(5);

/// Entries that a revision's note names: with the longest ids, they fit into it.
const NAMED_MAX: usize = 5;

/// The queue of this node's task, which starts with the first change.
#[derive(Debug, Default)]
pub(crate) struct Changes(OnceLock<mpsc::Sender<Waiting>>);

struct Waiting {
    by: AgentId,
    change: Change,
    answer: oneshot::Sender<Result<EntryChanged, ErrorBody>>,
}

pub(super) async fn submit(api: &Api, by: &str, change: Change) -> Result<EntryChanged, ErrorBody> {
    let queue = api.entry_changes.0.get_or_init(|| {
        let (queue, waiting) = mpsc::channel(WAITING_MAX);
        tokio::spawn(run(Arc::clone(&api.backend), waiting));
        queue
    });
    let (answer, answered) = oneshot::channel();
    queue
        .try_send(Waiting { by: AgentId::parse(by)?, change, answer })
        .map_err(|_| Unavailable::Busy)?;
    let in_force = async {
        let done = answered.await.map_err(|_| Unavailable::Stopping)??;
        while api.backend.running().is_some_and(|node| node.in_force().revision < done.revision) {
            sleep(POLL_EVERY).await;
        }
        Ok(done)
    };
    timeout(TIMEOUT, in_force).await.map_err(|_| entry_unconfirmed())?
}

async fn run(backend: Arc<dyn Backend>, mut queue: mpsc::Receiver<Waiting>) {
    let mut taken = Vec::new();
    while queue.recv_many(&mut taken, BATCH_MAX).await > 0 {
        while let Some(by) = taken.first().map(|first| first.by.clone()) {
            // A revision has one author, and one change of each entry.
            let mut seen = BTreeSet::new();
            let fits = |of: &mut Waiting| {
                seen.insert((of.change.section, of.change.id.clone())) && of.by == by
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
    backend: &dyn Backend,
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
        let changes: Vec<_> = batch.iter().map(|waiting| waiting.change.clone()).collect();
        let planned =
            at_publisher(backend, move |publisher| plan(publisher, &changes, may_be_done));
        let Plan { over, changed, publishable } = match planned.await.and_then(|plan| plan) {
            Ok(plan) => plan,
            Err(_) if batch.len() > 1 => return vec![batch.split_off(batch.len() / 2), batch],
            Err(error) => return answer(batch, |_| Err(error.clone())),
        };
        let done = |revision, index: usize| {
            Ok(EntryChanged {
                revision,
                changed: changed[index],
                replaced_files: over == 0 && revision > 0,
            })
        };
        let Some(Publishable { text, directory }) = publishable else {
            return answer(batch, |index| done(over, index));
        };
        // This spares the log a whole configuration that it would reject.
        if read(backend, Freshness::Local, |center| center.published().revision).await != Ok(over) {
            is_contended = true;
            continue;
        }
        let id = format!("{:032x}", rand::random::<u128>());
        let command = CommandId::new(&id, seen).expect("32 hexadecimal digits are an id");
        let note = note(&batch, &changed, over).into();
        let publication = Publication { agent: by.clone(), command, over, text, note, directory };
        match backend.submit(Command::Publish(Box::new(publication))).await {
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
            Err(SubmitError::Unavailable(why)) => return answer(batch, |_| Err(why.into())),
            Err(SubmitError::Rejected(why)) => return answer(batch, |_| Err(why.clone().into())),
        }
    }
}

/// The rest after a revision that took this long. Calls keep most of the processor, and other nodes get their turns.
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
    /// Whether each change makes a difference.
    changed: Vec<bool>,
    /// None if none does.
    publishable: Option<Publishable>,
}

/// `may_be_done`: an earlier attempt may have been committed. The error is meant for a batch of one.
fn plan(publisher: &Publisher, changes: &[Change], may_be_done: bool) -> Result<Plan, ErrorBody> {
    let (over, text, flows) = publisher.held();
    if over == 0 && !publisher.has_files_in_force() {
        return Err(entry_files_differ());
    }
    let before = entries(&text);
    let missing =
        changes.iter().find(|change| change.is_removal() && change.find(&before).is_none());
    if let Some(change) = missing.filter(|_| !may_be_done) {
        return Err(entry_not_found(change.section, &change.id));
    }
    let mut after = before.clone();
    let edits: Vec<_> = changes.iter().flat_map(|change| change.make(&mut after)).collect();
    let mut changed: Vec<_> =
        changes.iter().map(|change| change.differs(&before, &after)).collect();
    if !changed.contains(&true) {
        return Ok(Plan { over, changed, publishable: None });
    }
    let draft = Draft { text: edited(&text, &edits).map_err(entry_invalid)?, flows };
    let publishable =
        publisher.prepare(&draft).map_err(|faults| changes[0].refusal(&draft.text, &faults))?;
    // A password that is sent again keeps its hash.
    let after = entries(&publishable.text.0);
    for (changed, change) in changed.iter_mut().zip(changes) {
        *changed &= change.differs(&before, &after);
    }
    Ok(Plan { over, publishable: changed.contains(&true).then_some(publishable), changed })
}

fn note(batch: &[Waiting], changed: &[bool], over: Index) -> String {
    let changes = batch.iter().zip(changed).filter(|(_, changed)| **changed);
    let mut named = Vec::from_iter(changes.map(|(Waiting { change, .. }, _)| {
        let verb = if change.is_removal() { "removed" } else { "set" };
        format!("{verb} {} {}", change.section, change.id)
    }));
    if named.len() > NAMED_MAX {
        let more = named.split_off(NAMED_MAX).len();
        named.push(format!("and {more} more"));
    }
    let source = if over == 0 { " (replaces the nodes' files)" } else { "" };
    format!("{NOTE_PREFIX}{}{source}", named.join(", "))
}
