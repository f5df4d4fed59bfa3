//! The commands of jobs, and how a job moves from state to state.
//!
//! A step names the number of steps before it, so a step that two job leaders propose is done once. Uploaded input and
//! old jobs are deleted by deadlines, a bounded part at a time.

use rusqlite::params;
use serde::{Deserialize, Serialize};
use tandem_center::Wire;
use tandem_center::directory::Role;
use tandem_center::entry::Care;
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_protocol::words::word;

use super::query::{self, JobRow, JobState};
use super::{Job, JobKind, Next, SINCE_VERSION, Step, errors};
use crate::events::Audience;
use crate::{Failure, Rules, Transaction, json};

/// Bytes of input in one command. Each chunk delays the call commands behind it in the log.
pub const CHUNK_BYTES: usize = 256 << 10;

/// Chunks of input that one command deletes.
const CHUNKS_DELETED_MAX: usize = 64;

/// Unfinished jobs of one kind. Another one is refused.
const UNFINISHED_MAX: usize = 1_000;

/// How long input is kept after its last chunk if no job takes it: the uploading node has died.
const INPUT_KEPT_MS: i64 = 3_600_000;

/// How long a finished job is kept.
const KEPT_MS: i64 = 30 * 86_400_000;

/// The kinds of deadlines. The first is about an input, the second about a job.
const DELETE_INPUT: &str = "delete-input";
const EXPIRE: &str = "expire";

/// The rules of jobs.
#[derive(Debug)]
pub struct Jobs;

/// A command. A new one is appended, since the log has no field names.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum JobCommand {
    /// Stores a chunk of input. `input` is random and negative, so its deadline cannot be that of a job.
    Upload { input: i64, part: u32, chunk: u32, content: Wire },
    /// Starts a job on an input of this many chunks.
    Start { job: NewJob, input: i64, chunks: u32 },
    /// Does the next step, if exactly `steps` steps were done before.
    Step { job: i64, steps: i64, prepared: Wire },
    /// Shows why the job leader cannot prepare the next step.
    Stalled { job: i64, why: String },
    /// Cancels a job.
    Cancel { job: i64 },
    /// Records in the access log that somebody reads one job, or the list.
    Read { job: Option<i64> },
    /// Like `Step`, but does up to `count` steps, for which nothing is prepared. Since version 7.
    Steps { job: i64, steps: i64, count: u32 },
    /// Stores parts of an input that are one chunk each, from the part `first` on. Since version 7.
    UploadParts { input: i64, first: u32, parts: Vec<Wire> },
}

/// A job that is to be started.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct NewJob {
    kind: String,
    about: String,
    total: i64,
    cursor: String,
}

impl NewJob {
    /// `about` is shown in lists, so it must not hold personal data. `total` is the amount of work.
    pub fn of<J: Job>(about: &str, total: i64, cursor: &J::Cursor) -> Self {
        Self { kind: J::KIND.to_owned(), about: about.to_owned(), total, cursor: json(cursor) }
    }
}

impl JobCommand {
    /// The next step of a job.
    #[must_use]
    pub fn step(job: &JobRow, prepared: &[u8]) -> Self {
        Self::Step { job: job.view.id, steps: job.steps, prepared: prepared.into() }
    }

    /// The next steps of a job, for which nothing is prepared. Since version 7.
    #[must_use]
    pub fn steps(job: &JobRow, count: u32) -> Self {
        Self::Steps { job: job.view.id, steps: job.steps, count }
    }

    /// The commands that upload one part of an input, which is JSON.
    pub fn upload(input: i64, part: u32, content: &[u8]) -> impl Iterator<Item = Self> {
        let chunks = (0..).zip(content.chunks(CHUNK_BYTES));
        chunks.map(move |(chunk, of)| Self::Upload { input, part, chunk, content: of.into() })
    }

    /// The commands that upload these parts and start a job on them, for filling records without a node.
    pub fn whole(job: NewJob, input: i64, parts: &[impl Serialize]) -> Vec<Self> {
        let mut commands = Vec::new();
        for (part, content) in (0..).zip(parts) {
            commands.extend(Self::upload(input, part, json(content).as_bytes()));
        }
        let chunks = commands.len() as u32;
        commands.push(Self::Start { job, input, chunks });
        commands
    }
}

impl Rules for Jobs {
    const NAME: &str = "jobs";
    const SCHEMA: &str = include_str!("schema.sql");
    const IS_BINARY: bool = true;
    type Command = JobCommand;
    /// The id of the job; 0 if the command is about none.
    type Output = i64;

    fn care(command: &JobCommand) -> Care {
        match command {
            JobCommand::Start { .. } => Care::Once,
            JobCommand::Upload { .. }
            | JobCommand::UploadParts { .. }
            | JobCommand::Step { .. }
            | JobCommand::Steps { .. }
            | JobCommand::Stalled { .. }
            | JobCommand::Cancel { .. }
            | JobCommand::Read { .. } => Care::Repeatable,
        }
    }

    fn describe(command: &JobCommand) -> (String, String) {
        let (verb, about) = match command {
            JobCommand::Upload { .. } | JobCommand::UploadParts { .. } => ("upload", String::new()),
            JobCommand::Start { job, .. } => ("start", format!("{} {}", job.kind, job.about)),
            JobCommand::Step { job, .. } | JobCommand::Steps { job, .. } => {
                ("step", job.to_string())
            }
            JobCommand::Stalled { job, .. } => ("stalled", job.to_string()),
            JobCommand::Cancel { job } => ("cancel", job.to_string()),
            JobCommand::Read { job: Some(job) } => ("looked", job.to_string()),
            JobCommand::Read { job: None } => ("listed", String::new()),
        };
        (verb.to_owned(), about.trim_end().to_owned())
    }

    fn apply(tx: &Transaction<'_>, command: JobCommand) -> Result<i64, Failure> {
        match command {
            JobCommand::Upload { input, part, chunk, content } => {
                store(tx, input, [(part, chunk, content)])
            }
            JobCommand::UploadParts { input, first, parts } => {
                store(tx, input, (first..).zip(parts).map(|(part, content)| (part, 0, content)))
            }
            JobCommand::Start { job, input, chunks } => start_upload(tx, &job, input, chunks),
            JobCommand::Step { job, steps, prepared } => {
                advance(tx, (job, steps), &prepared.0, 1).map(|()| job)
            }
            JobCommand::Steps { job, steps, count } => {
                advance(tx, (job, steps), &[], count).map(|()| job)
            }
            JobCommand::Stalled { job, why } => {
                let text = "UPDATE job SET error = ?2 WHERE id = ?1 AND state = 'running'";
                tx.run(text, (job, json(&ErrorBody::new(ErrorCode::Unavailable, why))))?;
                Ok(job)
            }
            JobCommand::Cancel { job } => cancel(tx, job).map(|()| job),
            JobCommand::Read { job } => Ok(job.unwrap_or_default()),
        }
    }

    fn fire(tx: &Transaction<'_>, about: i64, kind: &str) -> Result<(), Failure> {
        if kind == EXPIRE {
            return Ok(tx.run("DELETE FROM job WHERE id = ?1", [about])?);
        }
        let text = "DELETE FROM job_input WHERE number IN
                    (SELECT number FROM job_input WHERE input = ?1 ORDER BY part, chunk LIMIT ?2)";
        if tx.db.execute(text, [about, CHUNKS_DELETED_MAX as i64])? == CHUNKS_DELETED_MAX {
            // A deadline one millisecond later fires in the next command.
            delete_input_at(tx, about, tx.at + 1)?;
        }
        Ok(())
    }
}

impl Transaction<'_> {
    /// Starts a job that belongs to the person of this command, and returns its id. See [`NewJob::of`].
    ///
    /// # Errors
    /// The cluster's version has no jobs, or too many of this kind are waiting.
    pub fn start_job<J: Job>(
        &self,
        about: &str,
        total: i64,
        cursor: &J::Cursor,
    ) -> Result<i64, Failure> {
        start(&self.of_feature(Jobs::NAME), &NewJob::of::<J>(about, total, cursor), None)
    }

    /// Does `work` and rolls back what it has written, to find out whether it can be done.
    ///
    /// # Errors
    /// That of `work`.
    pub fn dry_run(&self, work: impl FnOnce() -> Result<(), Failure>) -> Result<(), Failure> {
        let mut has_succeeded = false;
        let undone = self.atomically::<()>(|| {
            work()?;
            has_succeeded = true;
            Err(errors::job_cancelled().into())
        })?;
        if has_succeeded { Ok(()) } else { Ok(undone?) }
    }
}

/// Each chunk comes with its part and its place in that part.
fn store(
    tx: &Transaction<'_>,
    input: i64,
    chunks: impl IntoIterator<Item = (u32, u32, Wire)>,
) -> Result<i64, Failure> {
    for (part, chunk, content) in chunks {
        let text = "INSERT OR IGNORE INTO job_input VALUES (NULL, ?1, ?2, ?3, ?4)";
        tx.run(text, (input, part, chunk, &*content.0))?;
    }
    // A chunk that was proposed twice may arrive after the start.
    if !tx.db.prepare_cached("SELECT 1 FROM job WHERE input = ?1")?.exists([input])? {
        delete_input_at(tx, input, tx.at + INPUT_KEPT_MS)?;
    }
    Ok(0)
}

fn start_upload(
    tx: &Transaction<'_>,
    job: &NewJob,
    input: i64,
    chunks: u32,
) -> Result<i64, Failure> {
    let needed = kind_of(tx, &job.kind)?.1.role;
    if tx.by.is_some_and(|(_, role)| role < needed) {
        return Err(errors::job_not_allowed().into());
    }
    let count = "SELECT count(*) FROM job_input WHERE input = ?1";
    if tx.db.query_row(count, [input], |row| row.get::<_, u32>(0))? != chunks {
        return Err(errors::job_upload_expired().into());
    }
    tx.set_deadlines(input, &[])?;
    start(tx, job, Some(input))
}

fn start(tx: &Transaction<'_>, job: &NewJob, input: Option<i64>) -> Result<i64, Failure> {
    if tx.version()? < SINCE_VERSION {
        return Err(errors::jobs_need_upgrade().into());
    }
    let NewJob { kind, about, total, cursor } = job;
    let count = "SELECT count(*) FROM job WHERE kind = ?1 AND ended_ms IS NULL";
    if tx.db.query_row(count, [kind], |row| row.get::<_, i64>(0))? >= UNFINISHED_MAX as i64 {
        return Err(errors::too_many_jobs(UNFINISHED_MAX).into());
    }
    let (is_committed, role) = (!kind_of(tx, kind)?.1.can_cancel, tx.by.map(|(_, role)| role));
    tx.run(
        "INSERT INTO job VALUES (NULL, ?1, ?2, ?3, ?4, 'running', ?5, 0, 0, ?6, ?7, ?8, ?9, ?9, NULL, NULL, NULL)",
        params![kind, about, tx.person(), json(&role), is_committed, total, cursor, input, tx.at],
    )?;
    let id = tx.db.last_insert_rowid();
    announce(tx, id, tx.person(), "started")?;
    Ok(id)
}

/// The name of the rules that have this kind of job, and the kind.
fn kind_of(
    tx: &Transaction<'_>,
    name: &str,
) -> Result<(&'static str, &'static JobKind), ErrorBody> {
    let found = tx.catalog.jobs().find(|(_, kind)| kind.name == name);
    found.ok_or_else(errors::jobs_need_upgrade)
}

fn cancel(tx: &Transaction<'_>, id: i64) -> Result<(), Failure> {
    let may = |job: &JobRow| {
        tx.by.is_none_or(|(person, role)| {
            role == Role::Administrator || job.view.owner.as_deref() == Some(person)
        })
    };
    let mut job = query::read(tx.db, id)?.filter(may).ok_or_else(|| errors::job_not_found(id))?;
    match job.view.state {
        JobState::Running if job.is_committed => Err(errors::job_committed().into()),
        JobState::Running => {
            (job.view.state, job.view.updated, job.view.error) = (JobState::Undoing, tx.at, None);
            Ok(save(tx, &job)?)
        }
        JobState::Undoing | JobState::Cancelled => Ok(()),
        JobState::Done | JobState::Failed => Err(errors::job_finished().into()),
    }
}

fn advance(
    tx: &Transaction<'_>,
    (id, steps): (i64, i64),
    prepared: &[u8],
    count: u32,
) -> Result<(), Failure> {
    let Some(mut job) = query::read(tx.db, id)?.filter(|job| job.steps == steps) else {
        return Ok(());
    };
    let (rules, kind) = kind_of(tx, &job.view.kind)?;
    let owner = job.view.owner.clone();
    let own = Transaction { by: owner.as_deref().zip(job.role), ..tx.of_feature(rules) };
    let older = "SELECT 1 FROM job WHERE kind = ?1 AND ended_ms IS NULL AND id < ?2";
    let is_waiting = tx.db.prepare_cached(older)?.exists((kind.name, job.view.id))?;
    let obstacle = match job.view.state {
        JobState::Running if is_waiting => return Ok(()),
        JobState::Running => run_several(&own, kind, &mut job, prepared, count)?,
        JobState::Undoing => undo(&own, kind, &mut job)?,
        JobState::Done | JobState::Failed | JobState::Cancelled => return Ok(()),
    };
    save(tx, &job)?;
    // The job leader pauses after a refusal.
    obstacle.map_or(Ok(()), |error| Err(Failure::Noted(error)))
}

/// Does up to `count` steps. It stops where the work may change its kind and cost: at the commit, and at a step without progress.
fn run_several(
    tx: &Transaction<'_>,
    kind: &JobKind,
    job: &mut JobRow,
    prepared: &[u8],
    count: u32,
) -> rusqlite::Result<Option<ErrorBody>> {
    let end = job.steps + i64::from(count.max(1));
    loop {
        let (done, was_committed, left) = (job.view.done, job.is_committed, end - job.steps);
        let obstacle = run(tx, kind, job, prepared, left as u32)?;
        let goes_on = job.view.state == JobState::Running
            && job.view.done > done
            && job.is_committed == was_committed;
        if !goes_on || job.steps >= end {
            return Ok(obstacle);
        }
    }
}

/// Returns the error of a step that has to be repeated.
fn run(
    tx: &Transaction<'_>,
    kind: &JobKind,
    job: &mut JobRow,
    prepared: &[u8],
    left: u32,
) -> rusqlite::Result<Option<ErrorBody>> {
    let JobRow { view, input, is_committed, cursor, steps, .. } = job;
    let mut step = Step {
        job: view.id,
        done: view.done,
        total: view.total,
        prepared,
        input: *input,
        is_committed: *is_committed,
        left,
        taken: 1,
    };
    let mut is_final = false;
    let next = tx.atomically(|| {
        let next = (kind.step)(tx, &mut step, cursor);
        is_final = matches!(next, Err(Failure::Noted(_)));
        next
    })?;
    *steps += i64::from(step.taken);
    match next {
        Ok(next) => {
            (view.done, view.total, view.error) = (step.done, step.total.max(step.done), None);
            (*is_committed, view.updated) = (step.is_committed, tx.at);
            if let Next::Done(result) = next {
                (view.state, view.done) = (JobState::Done, view.total);
                view.result = serde_json::from_str(&result).ok();
            }
        }
        Err(error) => {
            view.error = Some(error);
            if !*is_committed {
                (view.state, view.updated) = (JobState::Undoing, tx.at);
            } else if is_final {
                (view.state, view.updated) = (JobState::Failed, tx.at);
            } else {
                return Ok(view.error.clone());
            }
        }
    }
    Ok(None)
}

/// A job that was never given a step has nothing to undo, and must not remove what an older one has prepared.
fn undo(
    tx: &Transaction<'_>,
    kind: &JobKind,
    job: &mut JobRow,
) -> rusqlite::Result<Option<ErrorBody>> {
    let JobRow { view, cursor, steps, .. } = job;
    let is_undone = match steps {
        0 => Ok(true),
        _ => tx.atomically(|| (kind.undo)(tx, view.id, cursor))?,
    };
    *steps += 1;
    match is_undone {
        Ok(false) => view.updated = tx.at,
        Ok(true) if view.error.is_some() => (view.state, view.updated) = (JobState::Failed, tx.at),
        Ok(true) => (view.state, view.updated) = (JobState::Cancelled, tx.at),
        Err(error) => return Ok(Some(view.error.get_or_insert(error).clone())),
    }
    Ok(None)
}

fn save(tx: &Transaction<'_>, job: &JobRow) -> rusqlite::Result<()> {
    let view = &job.view;
    let (state, has_ended) = (word(&view.state), !view.state.is_unfinished());
    tx.run(
        "UPDATE job SET state = ?2, committed = ?3, steps = ?4, done = ?5, total = ?6, cursor = ?7,
           updated_ms = ?8, ended_ms = ?9, result = ?10, error = ?11 WHERE id = ?1",
        params![
            view.id,
            state,
            job.is_committed,
            job.steps,
            view.done,
            view.total,
            if has_ended { "" } else { job.cursor.as_str() },
            view.updated,
            has_ended.then_some(tx.at),
            view.result.as_ref().map(json),
            view.error.as_ref().map(json),
        ],
    )?;
    if has_ended {
        // The next job of this kind has waited until now, which must not count as being stuck.
        let waiting = "UPDATE job SET updated_ms = ?2 WHERE id =
                       (SELECT min(id) FROM job WHERE kind = ?1 AND ended_ms IS NULL) AND id > ?3";
        tx.run(waiting, (&view.kind, tx.at, view.id))?;
        tx.set_deadlines(view.id, &[(EXPIRE.to_owned(), tx.at + KEPT_MS)])?;
        job.input.map_or(Ok(()), |input| delete_input_at(tx, input, tx.at))?;
        announce(tx, view.id, view.owner.as_deref(), &state)?;
    }
    Ok(())
}

fn delete_input_at(tx: &Transaction<'_>, input: i64, at: i64) -> rusqlite::Result<()> {
    tx.set_deadlines(input, &[(DELETE_INPUT.to_owned(), at)])
}

fn announce(
    tx: &Transaction<'_>,
    job: i64,
    owner: Option<&str>,
    what: &str,
) -> rusqlite::Result<()> {
    let watching = owner.into_iter().map(str::to_owned).collect();
    tx.publish(job, what, &Audience { watching, ..Audience::default() })
}
