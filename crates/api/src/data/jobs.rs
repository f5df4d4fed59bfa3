//! How a route starts a job, and waits for its result.
//!
//! People see and cancel their own jobs, and administrators all. Reading those of others is in the access log.

use std::time::Duration;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::{Center, Wire};
use tandem_protocol::error::{ErrorBody, Unavailable};
use tandem_store::jobs::{
    self, CHUNK_BYTES, Job, JobCommand, JobState, JobView, Jobs, NewJob, errors,
};
use tokio::time::{Instant, sleep};

use super::submit::{done, reader, recorded, submit};
use crate::auth::principal::Principal;
use crate::backend::{Freshness, read};
use crate::routing::answer::MaybeJob;
use crate::routing::request_ids::request_id_reused;
use crate::state::Api;

/// How often a request looks at the job that it waits for.
const POLL_EVERY: Duration = Duration::from_millis(25);

/// How long a request waits for a job that makes no progress. The job goes on after that.
const STALL_TIMEOUT: Duration = Duration::from_secs(120);

/// How an import is started.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(default)]
pub struct StartJobQuery {
    /// Answers 202 with the job as soon as it has started, instead of waiting for the result.
    pub background: bool,
    /// Different for each import, 1 to 64 bytes. A request that is repeated with the same id, at any
    /// node, starts no second job and gets the result of the first.
    pub command: Option<String>,
}

/// A job, even if it was just started at another node.
pub async fn view(api: &Api, id: i64) -> Result<JobView, ErrorBody> {
    for linear in [false, true] {
        if let Some(job) = reader(api, linear).await?.ask(move |db| jobs::read(db, id)).await? {
            return Ok(job.view);
        }
    }
    Err(errors::job_not_found(id))
}

/// The input of a job on its way into the log.
#[derive(Debug)]
pub struct Upload<'a> {
    api: &'a Api,
    who: &'a Principal,
    input: i64,
    parts: u32,
    chunks: u32,
    /// The last parts, which wait until they fill a command.
    unsent: Vec<Wire>,
}

impl<'a> Upload<'a> {
    /// An empty input.
    #[must_use]
    pub fn new(api: &'a Api, who: &'a Principal) -> Self {
        let input = rand::random::<i64>() | i64::MIN;
        Self { api, who, input, parts: 0, chunks: 0, unsent: Vec::new() }
    }

    /// Adds what one step reads.
    pub async fn add(&mut self, part: &impl Serialize) -> Result<(), ErrorBody> {
        self.add_json(tandem_store::json(part).as_bytes()).await
    }

    /// The same for a part that is JSON already.
    pub async fn add_json(&mut self, part: &[u8]) -> Result<(), ErrorBody> {
        if self.api.backend.has_no_room() {
            return Err(crate::errors::disk_full());
        }
        if self.unsent.iter().map(|part| part.0.len()).sum::<usize>() + part.len() > CHUNK_BYTES {
            self.send().await?;
        }
        self.unsent.push(part.into());
        self.parts += 1;
        Ok(())
    }

    async fn send(&mut self) -> Result<(), ErrorBody> {
        let (input, parts) = (self.input, std::mem::take(&mut self.unsent));
        let first = self.parts - parts.len() as u32;
        let version = read(&*self.api.backend, Freshness::Local, Center::version).await?;
        let mut commands = Vec::new();
        if version >= 7 && parts.len() > 1 {
            self.chunks += parts.len() as u32;
            commands.push(JobCommand::UploadParts { input, first, parts });
        } else {
            for (part, content) in (first..).zip(&parts) {
                commands.extend(JobCommand::upload(input, part, &content.0));
            }
            self.chunks += commands.len() as u32;
        }
        for command in commands {
            let index = submit::<Jobs>(self.api, Some(self.who), None, &command).await?;
            // The log is faster than the writer, which would get megabytes at once. If it is far behind, the upload goes on.
            let _behind = recorded(self.api, index).await;
        }
        Ok(())
    }

    /// How many parts were added.
    #[must_use]
    pub fn parts(&self) -> u32 {
        self.parts
    }

    /// Starts the job and returns its id. If `command` was used before, that is the id of the earlier job.
    pub async fn start(mut self, job: NewJob, command: Option<String>) -> Result<i64, ErrorBody> {
        self.send().await?;
        let start = JobCommand::Start { job, input: self.input, chunks: self.chunks };
        done::<Jobs>(self.api, Some(self.who), command, &start).await
    }
}

/// Answers a request that has started a job: at once with the job, or at its end with its result.
pub async fn answer<J: Job>(
    api: &Api,
    id: i64,
    background: bool,
) -> Result<MaybeJob<J::Output>, ErrorBody> {
    match background {
        true => accepted(api, id).await,
        false => Ok(MaybeJob::Done(wait::<J>(api, id).await?)),
    }
}

/// Answers 202 with the job.
pub async fn accepted<T>(api: &Api, id: i64) -> Result<MaybeJob<T>, ErrorBody> {
    Ok(MaybeJob::Started(id, Box::new(view(api, id).await?)))
}

/// Waits for the end of a job, and returns its result or its error.
pub async fn wait<J: Job>(api: &Api, id: i64) -> Result<J::Output, ErrorBody> {
    let job = wait_for_end(api, J::KIND, id).await?;
    if job.kind != J::KIND {
        return Err(request_id_reused());
    }
    match job.state {
        JobState::Done => {
            serde_json::from_value(job.result.unwrap_or_default()).map_err(|_| request_id_reused())
        }
        JobState::Running | JobState::Undoing | JobState::Failed | JobState::Cancelled => {
            Err(job.error.unwrap_or_else(errors::job_cancelled))
        }
    }
}

/// Waits until the jobs of a kind that exist now have ended, so that a file is compared with what they have imported.
pub async fn wait_for_earlier<J: Job>(api: &Api) -> Result<(), ErrorBody> {
    let earlier = reader(api, true).await?.ask(|db| jobs::unfinished(db, J::KIND)).await?;
    for job in earlier {
        wait_for_end(api, J::KIND, job.view.id).await.map_err(|_| Unavailable::Busy)?;
    }
    Ok(())
}

/// The progress of an older job of the kind counts, too: this one waits for it.
async fn wait_for_end(api: &Api, kind: &'static str, id: i64) -> Result<JobView, ErrorBody> {
    let (mut updated, mut seen) = (None, Instant::now());
    loop {
        let records = reader(api, false).await?;
        let look = records.ask(move |db| {
            let latest = jobs::unfinished(db, kind)?.first().map(|first| first.view.updated);
            Ok((jobs::read(db, id)?, latest))
        });
        let (job, latest) = look.await?;
        let job = job.ok_or_else(|| errors::job_not_found(id))?.view;
        if !job.state.is_unfinished() {
            return Ok(job);
        }
        if latest != updated {
            (updated, seen) = (latest, Instant::now());
        } else if seen.elapsed() > STALL_TIMEOUT {
            return Err(errors::job_stalled(id));
        }
        sleep(POLL_EVERY).await;
    }
}
