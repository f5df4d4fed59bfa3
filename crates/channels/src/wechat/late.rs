//! Brings customers' files into their messages, and goes on trying for those that do not come at once.
//!
//! A file never holds up or costs its message. After a temporary error the message says that the file is still to come, and
//! the file follows as a message of its own. These tries live in memory; WeCom also keeps them in its cursor.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use serde::{Deserialize, Serialize};
use tandem_channel_api::{Attachment, Heard, Inbox, Incoming};
use tandem_timing::Backoff;
use tokio::sync::Semaphore;
use tokio::time::{Instant, sleep, timeout};

use super::api::Api;
use super::codes::Failure;
use super::media::Stored;
use super::voice;

/// The services keep a file for three days.
const KEPT_SECONDS: i64 = 3 * 86_400;
/// The pause between two tries doubles from the first to the longest.
const PAUSE_FIRST: Duration = Duration::from_secs(1);
const PAUSE_MAX: Duration = Duration::from_secs(300);
/// How long a later try may take. Nothing waits for it.
const TRY_MAX: Duration = Duration::from_secs(120);
/// Files of one account that are still to come. For a further one, the agent is told to ask the customer again.
const LATE_MAX: usize = 200;
/// How many of them are fetched at a time, each with up to 20 MiB.
const AT_ONCE: usize = 4;
/// How long a file that has come is remembered, so that it can be struck from a cursor.
const DONE_KEPT: Duration = Duration::from_secs(2 * 3600);

/// A file that is still to come.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Late {
    /// Of the message that brings it. The same at every node.
    pub(super) id: String,
    from: String,
    file: Stored,
    /// When it is given up, in Unix seconds.
    until: i64,
}

#[derive(Debug)]
pub(super) struct Downloads {
    api: Arc<Api>,
    sox: PathBuf,
    turns: Semaphore,
    /// The late files of this node by their ids, each with the time at which it was committed.
    late: Mutex<BTreeMap<String, Option<Instant>>>,
}

impl Downloads {
    pub(super) fn new(api: &Arc<Api>, sox: &Path) -> Arc<Self> {
        let (api, turns) = (Arc::clone(api), Semaphore::new(AT_ONCE));
        Arc::new(Self { api, sox: sox.into(), turns, late: Mutex::default() })
    }

    /// Adds the file to its message, or else a line that says why not. Gives what the caller must [`Self::follow`].
    pub(super) async fn attach(
        &self,
        file: Stored,
        message: &mut Incoming,
        within: Duration,
    ) -> Option<Late> {
        let fetching = async {
            match file.fetch(&self.api).await {
                Err(failure) if failure.is_temporary() => file.fetch(&self.api).await,
                outcome => outcome,
            }
        };
        match self.in_time(within, fetching).await {
            Err(failure) if failure.is_temporary() && self.has_room() => {
                tracing::warn!(why = %failure, "a customer's file was not fetched, and is tried again");
                note(
                    message,
                    &format!("{} not received yet, trying again: {failure}", file.label()),
                );
                let id =
                    message.id.clone().unwrap_or_else(|| format!("{:x}", rand::random::<u64>()));
                let until = jiff::Timestamp::now().as_second() + KEPT_SECONDS;
                Some(Late { id: format!("{id} file"), from: message.from.clone(), file, until })
            }
            outcome => {
                self.add(&file, outcome, message).await;
                None
            }
        }
    }

    /// Keeps trying for a file, unless this node does already. False once the file, or the reason for giving up, is committed.
    pub(super) fn follow(self: &Arc<Self>, late: &Late, inbox: &Arc<dyn Inbox>) -> bool {
        let mut known = self.late();
        known.retain(|_, done| done.is_none_or(|at| at.elapsed() < DONE_KEPT));
        if let Some(done) = known.get(&late.id) {
            return done.is_none();
        }
        known.insert(late.id.clone(), None);
        tokio::spawn(Arc::clone(self).bring(late.clone(), Arc::clone(inbox)));
        true
    }

    async fn bring(self: Arc<Self>, late: Late, inbox: Arc<dyn Inbox>) {
        let mut backoff = Backoff::new(PAUSE_FIRST, PAUSE_MAX);
        loop {
            sleep(backoff.next_pause()).await;
            let _turn = self.turns.acquire().await;
            let is_last = jiff::Timestamp::now().as_second() >= late.until;
            let outcome = self.in_time(TRY_MAX, late.file.fetch(&self.api)).await;
            if !is_last && outcome.as_ref().is_err_and(Failure::is_temporary) {
                continue;
            }
            let (id, from) = (Some(late.id.clone()), late.from.clone());
            let mut message = Incoming { id, from, ..Incoming::default() };
            if outcome.is_ok() {
                note(&mut message, &format!("{} of an earlier message", late.file.label()));
            }
            self.add(&late.file, outcome, &mut message).await;
            match inbox.take(vec![Heard::Message(message.into())], None).await {
                Ok(()) => break,
                Err(error) if is_last => {
                    tracing::error!(%error, "a customer's late file cannot be kept, and is given up");
                    break;
                }
                Err(error) => {
                    tracing::debug!(%error, "a customer's late file is not committed yet");
                }
            }
        }
        self.late().insert(late.id, Some(Instant::now()));
    }

    async fn add(
        &self,
        file: &Stored,
        outcome: Result<Attachment, Failure>,
        message: &mut Incoming,
    ) {
        match outcome {
            Ok(original) if file.is_voice() && !original.name.ends_with(".mp3") => {
                let converted = voice::to_mp3(&self.sox, &original.content).await;
                let converted = converted.inspect_err(|error| {
                    let why = format!("{error:#}");
                    tracing::warn!(why, "a voice message was not converted");
                    note(
                        message,
                        &format!(
                            "this voice message cannot be played here, please download it: {why}"
                        ),
                    );
                });
                let named = |content| Attachment { name: "voice.mp3".into(), content };
                message.files.push(converted.map_or(original, named));
            }
            Ok(original) => message.files.push(original),
            Err(failure) => {
                tracing::warn!(why = %failure, "a customer's file was not fetched");
                note(
                    message,
                    &format!("{} not received, please ask for it again: {failure}", file.label()),
                );
            }
        }
    }

    async fn in_time(
        &self,
        limit: Duration,
        fetching: impl Future<Output = Result<Attachment, Failure>>,
    ) -> Result<Attachment, Failure> {
        let slow = |_| Err(Failure::Unanswered(format!("{} took too long", self.api.service)));
        timeout(limit, fetching).await.unwrap_or_else(slow)
    }

    fn has_room(&self) -> bool {
        self.late().values().filter(|done| done.is_none()).count() < LATE_MAX
    }

    fn late(&self) -> MutexGuard<'_, BTreeMap<String, Option<Instant>>> {
        self.late.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn note(message: &mut Incoming, line: &str) {
    message.text = format!("{}\n[{line}]", message.text).trim_start().into();
}
