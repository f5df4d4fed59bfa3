//! Reads jobs: for people, for the job leader, and for queries that must not see half of an import.

use std::time::Duration;

use rusqlite::{Connection, Params, Row};
use schemars::JsonSchema;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use tandem_center::directory::Role;
use tandem_protocol::error::{ErrorBody, ErrorCode, Unavailable};
use tokio::time::{Instant, sleep};

use super::{Job, JobCommand, parse};
use crate::{Reader, all, of_json};

/// A job without progress for this long is stuck.
const STUCK_AFTER_MS: i64 = 5 * 60_000;

/// How long a failed job raises the alarm.
const FAILURE_ALARMS_MS: i64 = 86_400_000;

/// How often a query looks whether an import has ended, and for how long. After that it fails as busy.
const IMPORT_POLL: Duration = Duration::from_millis(50);
const IMPORT_TIMEOUT: Duration = Duration::from_secs(60);

/// The state of a job.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum JobState {
    /// It is running, or waits for an older job of its kind.
    Running,
    /// It was cancelled or has failed, and is removing what it had prepared.
    Undoing,
    /// It has succeeded; see `result`.
    Done,
    /// It has failed; see `error`.
    Failed,
    /// It was cancelled.
    Cancelled,
}

impl JobState {
    /// Whether more steps follow.
    #[must_use]
    pub fn is_unfinished(self) -> bool {
        matches!(self, Self::Running | Self::Undoing)
    }
}

/// A job: an import, an erasure or other long work.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct JobView {
    /// Its id.
    pub id: i64,
    /// What it does, such as `customer-import`.
    pub kind: String,
    /// What it works on, if the kind does not say.
    pub about: String,
    /// Who started it; absent if a node did.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub owner: Option<String>,
    /// Its state.
    pub state: JobState,
    /// How much of `total` is done.
    pub done: i64,
    /// The amount of work. Only the ratio of `done` to `total` has a meaning.
    pub total: i64,
    /// Whether it can still be cancelled.
    pub can_cancel: bool,
    /// When it was started, in Unix milliseconds.
    pub started: i64,
    /// When it last made progress or ended, in Unix milliseconds.
    pub updated: i64,
    /// The result of a job that is done. Its form depends on the kind.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub result: Option<serde_json::Value>,
    /// Why it failed; for a running job, why its last step has to be repeated.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub error: Option<ErrorBody>,
}

impl JobView {
    /// The progress, from 0 to 100.
    #[must_use]
    pub fn percent(&self) -> i64 {
        if self.state == JobState::Done { 100 } else { 100 * self.done / self.total.max(1) }
    }
}

/// A job with what only nodes see of it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct JobRow {
    /// What people see.
    pub view: JobView,
    /// How many steps were done.
    pub steps: i64,
    pub(super) cursor: String,
    pub(super) role: Option<Role>,
    pub(super) input: Option<i64>,
    pub(super) is_committed: bool,
}

impl JobRow {
    /// The cursor; `None` if the job is of another kind or has ended.
    #[must_use]
    pub fn cursor<J: Job>(&self) -> Option<J::Cursor> {
        parse(self.cursor.as_bytes()).ok().filter(|_| self.view.kind == J::KIND)
    }
}

/// One job.
///
/// # Errors
/// The file cannot be read.
pub fn read(from: &Connection, id: i64) -> rusqlite::Result<Option<JobRow>> {
    Ok(select(from, "id = ?1", [id])?.pop())
}

/// The jobs of one owner or of everybody that are older than the job `before`, the newest first.
///
/// # Errors
/// The file cannot be read.
pub fn list(
    from: &Connection,
    owner: Option<&str>,
    before: i64,
    limit: usize,
) -> rusqlite::Result<Vec<JobView>> {
    let which = "id < ?1 AND (?2 IS NULL OR owner = ?2) ORDER BY id DESC LIMIT ?3";
    let jobs = select(from, which, (before, owner, limit as i64))?;
    Ok(jobs.into_iter().map(|job| job.view).collect())
}

/// The unfinished jobs of a kind, the oldest first.
///
/// # Errors
/// The file cannot be read.
pub fn unfinished(from: &Connection, kind: &str) -> rusqlite::Result<Vec<JobRow>> {
    select(from, "kind = ?1 AND ended_ms IS NULL ORDER BY id", [kind])
}

/// The jobs that can take a step: the oldest of each kind, and those that were cancelled while they waited.
///
/// # Errors
/// The file cannot be read.
pub fn runnable(from: &Connection) -> rusqlite::Result<Vec<JobRow>> {
    let which = "id IN (SELECT min(id) FROM job WHERE ended_ms IS NULL GROUP BY kind UNION
                 SELECT id FROM job INDEXED BY job_unfinished WHERE ended_ms IS NULL AND state = 'undoing')
                 ORDER BY id";
    select(from, which, [])
}

/// The next step of the oldest job, for filling records without a node.
///
/// # Errors
/// The file cannot be read.
pub fn next_step(from: &Connection) -> rusqlite::Result<Option<JobCommand>> {
    Ok(runnable(from)?.first().map(|job| JobCommand::step(job, &[])))
}

/// Whether a job of this kind has passed its point of no return and is not finished.
///
/// # Errors
/// The file cannot be read.
pub fn is_committed(from: &Connection, kind: &str) -> rusqlite::Result<bool> {
    let text = "SELECT 1 FROM job WHERE kind = ?1 AND ended_ms IS NULL AND committed";
    from.prepare_cached(text)?.exists([kind])
}

/// Runs a query on one snapshot in which no committed job of this kind is half done.
///
/// # Errors
/// The records cannot be read, or such a job does not end within a minute.
pub async fn ask_between_imports<T, Q>(
    records: &Reader,
    kind: &'static str,
    mut query: Q,
) -> Result<T, Unavailable>
where
    T: Send + 'static,
    Q: FnOnce(&Connection) -> rusqlite::Result<T> + Send + 'static,
{
    let deadline = Instant::now() + IMPORT_TIMEOUT;
    loop {
        let answer = records.ask(move |from| {
            let _snapshot = from.unchecked_transaction()?;
            if is_committed(from, kind)? { Ok(Err(query)) } else { query(from).map(Ok) }
        });
        match answer.await? {
            Ok(answer) => return Ok(answer),
            Err(_) if Instant::now() > deadline => return Err(Unavailable::Busy),
            Err(unused) => query = unused,
        }
        sleep(IMPORT_POLL).await;
    }
}

/// How many jobs there are of each kind in each state.
///
/// # Errors
/// The file cannot be read.
pub fn counts(from: &Connection) -> rusqlite::Result<Vec<(String, String, i64)>> {
    all(from, "SELECT kind, state, count(*) FROM job GROUP BY 1, 2", [], |row| row.try_into())
}

/// Describes the job that an operator has to look at, if there is one. Both times are in Unix milliseconds.
///
/// The wait before `leading_since` does not count as being stuck: the nodes may have been stopped, or converting their data.
///
/// A job that was refused for its input is not among them: its owner sees the error and can correct the file.
///
/// # Errors
/// The file cannot be read.
pub fn trouble(
    from: &Connection,
    now: i64,
    leading_since: i64,
) -> rusqlite::Result<Option<String>> {
    let is_stuck = |job: &JobView| job.updated.max(leading_since) < now - STUCK_AFTER_MS;
    let stuck = runnable(from)?.into_iter().map(|job| job.view).find(is_stuck);
    if let Some(JobView { id, kind, .. }) = stuck {
        return Ok(Some(format!("job {id} ({kind}) is making no progress")));
    }
    let which = "state = 'failed' AND ended_ms > ?1 AND NOT EXISTS (SELECT 1 FROM job AS later
                 WHERE later.id > job.id AND later.kind = job.kind AND later.state = 'done') ORDER BY id DESC";
    let needs_operator = |job: &JobRow| {
        let is_internal = job.view.error.as_ref().is_some_and(|of| of.code == ErrorCode::Internal);
        is_internal || job.is_committed || job.view.owner.is_none()
    };
    let failed = select(from, which, [now - FAILURE_ALARMS_MS])?.into_iter().find(needs_operator);
    Ok(failed.map(|job| format!("job {} ({}) has failed", job.view.id, job.view.kind)))
}

fn select(from: &Connection, which: &str, values: impl Params) -> rusqlite::Result<Vec<JobRow>> {
    let text = format!(
        "SELECT id, kind, about, owner, json_quote(state), done, total, started_ms, updated_ms,
           result, error, committed, steps, cursor, role, input FROM job WHERE {which}"
    );
    all(from, &text, values, |row| {
        let (state, is_committed): (JobState, bool) = (of_json(row, 4)?, row.get(11)?);
        let view = JobView {
            id: row.get(0)?,
            kind: row.get(1)?,
            about: row.get(2)?,
            owner: row.get(3)?,
            state,
            done: row.get(5)?,
            total: row.get(6)?,
            can_cancel: state == JobState::Running && !is_committed,
            started: row.get(7)?,
            updated: row.get(8)?,
            result: optional(row, 9)?,
            error: optional(row, 10)?,
        };
        let (steps, cursor, role) = (row.get(12)?, row.get(13)?, of_json(row, 14)?);
        Ok(JobRow { view, steps, cursor, role, input: row.get(15)?, is_committed })
    })
}

fn optional<T: DeserializeOwned>(row: &Row<'_>, column: usize) -> rusqlite::Result<Option<T>> {
    row.get::<_, Option<String>>(column)?.map(|text| parse(text.as_bytes())).transpose()
}
