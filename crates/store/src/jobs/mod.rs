//! Jobs: long work as many short commands, so that it never holds up the one writer.
//!
//! A job is a row with a cursor. The job leader proposes one step after the other and keeps nothing, so any node can
//! continue. A feature implements [`Job`] and lists it in [`crate::Rules::JOBS`]. `rules` has the commands and the
//! states of a job, `query` reads jobs, and `pace` decides how many steps one command does. Jobs exist from cluster version 5.

mod pace;
mod query;
mod rules;
#[cfg(test)]
mod tests;

use serde::Serialize;
use serde::de::DeserializeOwned;
use tandem_center::directory::Role;

pub use self::pace::Pace;
pub use self::query::{
    JobRow, JobState, JobView, ask_between_imports, counts, is_committed, list, next_step, read,
    runnable, trouble, unfinished,
};
pub use self::rules::{CHUNK_BYTES, JobCommand, Jobs, NewJob};
use crate::{Failure, Transaction, all, json};

/// The first version of the cluster that has jobs.
pub const SINCE_VERSION: u8 = 5;

/// A kind of job. Like all rules, its functions depend only on their arguments and the rows.
///
/// Jobs of one kind run one at a time, the oldest first.
pub trait Job: 'static {
    /// The name in the API, such as `customer-import`.
    const KIND: &str;
    /// False if the job is committed from its start; see [`Step::commit`].
    const CAN_CANCEL: bool = true;
    /// The least role that may start it with an upload.
    const ROLE: Role = Role::Administrator;

    /// The job's parameters and position. It is never shown, and is emptied when the job ends.
    type Cursor: Serialize + DeserializeOwned;
    /// The result, which the owner and administrators can read.
    type Output: Serialize + DeserializeOwned;

    /// Does one step, in the name of the job's owner. Bound it by counts, to a few milliseconds. While steps raise
    /// [`Step::done`], one command may do several of them, so they cannot count on a log index of their own.
    ///
    /// # Errors
    /// Before the commit, the job is undone and fails. After it, the step is rolled back and retried, except that
    /// [`Failure::Noted`] ends the job as failed.
    fn step(
        tx: &Transaction<'_>,
        step: &mut Step<'_>,
        cursor: &mut Self::Cursor,
    ) -> Result<Next<Self::Output>, Failure>;

    /// Removes a bounded part of what a cancelled or failed job has left. Returns true when nothing is left.
    ///
    /// # Errors
    /// It is rolled back and retried.
    fn undo(_tx: &Transaction<'_>, _job: i64, _cursor: &mut Self::Cursor) -> Result<bool, Failure> {
        Ok(true)
    }
}

/// A [`crate::Migration`] that starts a job if a table has rows. The job cannot be cancelled, and `$cursor` is JSON.
#[macro_export]
macro_rules! job_migration {
    (version $version:literal, kind $kind:literal, cursor $cursor:literal, if_rows_in $table:literal) => {
        $crate::Migration {
            version: $version,
            // A migration has no clock, so the job begins at the time of the last command.
            sql: concat!(
                "INSERT INTO job (kind, about, role, state, committed, steps, done, total, cursor, started_ms, updated_ms)
                 SELECT '", $kind, "', '', 'null', 'running', 1, 0, 0, 0, '", $cursor, "', at_ms, at_ms
                 FROM (SELECT coalesce(max(at_ms), 0) AS at_ms FROM entry) WHERE EXISTS (SELECT 1 FROM ", $table, ")"
            ),
        }
    };
}

/// What follows a step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Next<T> {
    /// Another step.
    Continue,
    /// Nothing: this is the result.
    Done(T),
}

/// What a step knows about its job, and may change.
#[derive(Debug)]
pub struct Step<'a> {
    /// The job's id.
    pub job: i64,
    /// How much of `total` is done.
    pub done: i64,
    /// The amount of work, in any unit.
    pub total: i64,
    /// What the job leader has prepared for this step; usually nothing.
    pub prepared: &'a [u8],
    input: Option<i64>,
    is_committed: bool,
    /// The steps that the command has left, including this one, and how many of them this one does.
    left: u32,
    taken: u32,
}

impl Step<'_> {
    /// Returns how many steps the command has left, including this one, for a job that is faster if it does them all at once.
    pub fn take_all(&mut self) -> usize {
        self.taken = self.left;
        self.left as usize
    }

    /// Marks the point of no return: from here on the job cannot be cancelled, and runs to its end.
    pub fn commit(&mut self) {
        self.is_committed = true;
    }

    /// Whether the job has passed the point of no return.
    #[must_use]
    pub fn is_committed(&self) -> bool {
        self.is_committed
    }

    /// A part of the uploaded input, counted from 0; `None` after the last one.
    ///
    /// # Errors
    /// The rows cannot be read, or the part is not the JSON of a `T`.
    pub fn part<T: DeserializeOwned>(
        &self,
        tx: &Transaction<'_>,
        part: u32,
    ) -> rusqlite::Result<Option<T>> {
        let text = "SELECT content FROM job_input WHERE input = ?1 AND part = ?2 ORDER BY chunk";
        let chunks: Vec<Vec<u8>> = all(tx.db, text, (self.input, part), |row| row.get(0))?;
        (!chunks.is_empty()).then(|| parse(&chunks.concat())).transpose()
    }
}

type StepFn = fn(&Transaction<'_>, &mut Step<'_>, &mut String) -> Result<Next<String>, Failure>;

/// A [`Job`] without its types, for the list in [`crate::Rules::JOBS`].
#[derive(Clone, Copy, Debug)]
pub struct JobKind {
    name: &'static str,
    can_cancel: bool,
    role: Role,
    step: StepFn,
    undo: fn(&Transaction<'_>, i64, &mut String) -> Result<bool, Failure>,
}

impl JobKind {
    /// The entry for a job.
    #[must_use]
    pub const fn of<J: Job>() -> Self {
        Self {
            name: J::KIND,
            can_cancel: J::CAN_CANCEL,
            role: J::ROLE,
            step: step_of::<J>,
            undo: undo_of::<J>,
        }
    }
}

fn step_of<J: Job>(
    tx: &Transaction<'_>,
    step: &mut Step<'_>,
    text: &mut String,
) -> Result<Next<String>, Failure> {
    let mut cursor = parse(text.as_bytes())?;
    let next = J::step(tx, step, &mut cursor)?;
    *text = json(&cursor);
    Ok(match next {
        Next::Continue => Next::Continue,
        Next::Done(output) => Next::Done(json(&output)),
    })
}

fn undo_of<J: Job>(tx: &Transaction<'_>, job: i64, text: &mut String) -> Result<bool, Failure> {
    let mut cursor = parse(text.as_bytes())?;
    let is_undone = J::undo(tx, job, &mut cursor)?;
    *text = json(&cursor);
    Ok(is_undone)
}

fn parse<T: DeserializeOwned>(bytes: &[u8]) -> rusqlite::Result<T> {
    serde_json::from_slice(bytes).map_err(|error| {
        rusqlite::Error::FromSqlConversionFailure(0, rusqlite::types::Type::Text, error.into())
    })
}

/// The errors of jobs.
pub mod errors {
    tandem_protocol::errors! {
        pub job_not_found(job): NotFound, "there is no job {job}", "没有任务 {job}";
        pub job_finished(): Conflict, "the job has already finished", "任务已结束";
        pub job_committed(): Conflict, "the job can no longer be cancelled", "任务已无法取消";
        pub job_cancelled(): Conflict, "the job was cancelled", "任务已取消";
        pub job_not_allowed(): WrongRole, "your role may not start this job", "您的角色不能启动此任务";
        pub job_upload_expired(): Conflict, "the upload took too long; send the file again", "上传耗时过长，请重新上传文件";
        pub too_many_jobs(limit): Unavailable, "{limit} jobs of this kind are waiting; try again later", "已有 {limit} 个同类任务在等待，请稍后再试";
        pub jobs_need_upgrade(): WrongVersion, "this needs all nodes to be upgraded", "需要先升级所有节点";
        /// Repeat the request with the same `command`, or follow the job at `/api/v1/jobs`.
        pub job_stalled(job): Unknown, "job {job} is making no progress; it may still finish", "任务 {job} 暂无进展，但仍可能完成";
    }
}
