//! A job that copies numbers from its input into a table, through every state.

use std::time::Duration;

use rusqlite::Connection;
use serde_json::json;
use tandem_center::{AgentId, Millis, Record};
use tandem_protocol::error::{ErrorBody, ErrorCode};

use super::*;
use crate::deadlines::Deadlines;
use crate::{Catalog, Handler, Rules, outcome, record, refuse};

const MINUTE_MS: i64 = 60_000;
const DAY_MS: i64 = 86_400_000;

/// Numbers with a meaning: the step commits, fails, or fails for good.
const COMMITS: i64 = 100;
const FAILS: i64 = -1;
const GIVES_UP: i64 = -2;

#[test]
fn a_job_runs_step_by_step_and_a_repeated_step_is_done_once() {
    let mut log = Log::new();
    let id = log.starts(&[1, 2]).unwrap();
    let first = next_step(&log.db).unwrap().unwrap();
    assert_eq!([log.sends("", &first), log.sends("", &first)], [Ok(id), Ok(id)]);
    assert_eq!((log.numbers(), log.job(id).percent()), (vec![1], 50));
    log.runs();
    let job = log.job(id);
    assert_eq!((job.state, job.result, job.error), (JobState::Done, Some(json!("sue")), None));
    assert_eq!((log.numbers(), counts(&log.db).unwrap().len()), (vec![1, 2], 1));
    assert_eq!(log.sends("sue", &JobCommand::Cancel { job: id }), Err(errors::job_finished()));
}

#[test]
fn a_command_does_several_steps_once_and_stops_at_the_commit_at_an_error_and_at_the_end() {
    let mut log = Log::new();
    let id = log.starts(&[1, 2, 3, 4, COMMITS, 5, 6, FAILS]).unwrap();
    let next = |log: &Log| JobCommand::steps(&log.row(id), 3);
    let first = next(&log);
    assert_eq!([log.sends("", &first), log.sends("", &first)], [Ok(id), Ok(id)]);
    assert_eq!(log.numbers(), [1, 2, 3]);
    log.sends("", &next(&log)).unwrap();
    assert_eq!(log.numbers(), [1, 2, 3, 4, COMMITS]);
    assert_eq!(log.sends("", &next(&log)).unwrap_err().message, "wrong");
    assert_eq!((log.numbers(), log.job(id).done), (vec![1, 2, 3, 4, COMMITS, 5, 6], 7));

    let mut log = Log::new();
    let parts = vec![b"1".to_vec().into(), b"2".to_vec().into()];
    log.sends("sue", &JobCommand::UploadParts { input: -1, first: 0, parts }).unwrap();
    let start = JobCommand::Start { job: NewJob::of::<Copying>("", 2, &0), input: -1, chunks: 2 };
    let id = log.sends("sue", &start).unwrap();
    log.sends("", &JobCommand::steps(&log.row(id), 8)).unwrap();
    assert_eq!((log.numbers(), log.job(id).state), (vec![1, 2], JobState::Done));
}

#[test]
fn the_number_of_steps_follows_the_time_of_the_last_command() {
    let mut log = Log::new();
    let id = log.starts(&[]).unwrap();
    let before = log.row(id);
    let next = |steps, ms, is_committed| {
        let now = JobRow { steps, is_committed, ..before.clone() };
        Pace::new(&before, Duration::from_millis(ms)).steps(&now)
    };
    let after = [(0, 0), (1, 0), (1, 18), (3, 2), (4, 20), (4, 40), (4, 900), (8, 2)];
    assert_eq!(after.map(|(steps, ms)| next(steps, ms, false)), [1, 2, 1, 6, 4, 2, 1, 8]);
    assert_eq!(next(8, 2, true), 1);
}

#[test]
fn the_owner_or_an_administrator_cancels_and_nothing_is_left() {
    let mut log = Log::new();
    let [first, second] = [[1, 2, 3], [4, 5, 6]].map(|input| log.starts(&input).unwrap());
    log.steps(2);
    let early = JobCommand::step(&read(&log.db, second).unwrap().unwrap(), &[]);
    log.sends("", &early).unwrap();
    assert_eq!(log.numbers(), [1, 2], "the second job waits for the first");

    log.sends("admin", &JobCommand::Cancel { job: second }).unwrap();
    log.sends("", &early).unwrap();
    assert_eq!((log.job(second).state, log.numbers()), (JobState::Cancelled, vec![1, 2]));

    let cancel = JobCommand::Cancel { job: first };
    assert_eq!(log.sends("sam", &cancel), Err(errors::job_not_found(first)));
    log.sends("sue", &cancel).unwrap();
    assert_eq!(log.job(first).state, JobState::Undoing);
    log.runs();
    assert_eq!((log.job(first).state, log.numbers()), (JobState::Cancelled, vec![]));
    assert_eq!(list(&log.db, Some("sam"), i64::MAX, 10), Ok(vec![]));
    assert_eq!(list(&log.db, None, second, 10), Ok(vec![log.job(first)]));
}

#[test]
fn a_failure_before_the_commit_undoes_the_job_and_wakes_no_operator() {
    let mut log = Log::new();
    let id = log.starts(&[1, 2, FAILS]).unwrap();
    log.runs();
    let job = log.job(id);
    assert_eq!((job.state, job.error.unwrap().message), (JobState::Failed, "wrong".to_owned()));
    assert_eq!((log.numbers(), trouble(&log.db, log.now, 0)), (vec![], Ok(None)));
}

#[test]
fn a_committed_job_is_retried_and_raises_the_alarm_when_it_is_stuck() {
    let mut log = Log::new();
    let id = log.starts(&[COMMITS, FAILS]).unwrap();
    log.steps(1);
    assert_eq!(log.sends("sue", &JobCommand::Cancel { job: id }), Err(errors::job_committed()));
    log.now += 4 * MINUTE_MS;
    let step = next_step(&log.db).unwrap().unwrap();
    assert_eq!(log.sends("", &step).unwrap_err().message, "wrong");
    let job = log.job(id);
    assert_eq!((job.state, job.error.is_some()), (JobState::Running, true));
    assert_eq!((is_committed(&log.db, Copying::KIND), log.numbers()), (Ok(true), vec![COMMITS]));
    assert_eq!(trouble(&log.db, log.now, 0), Ok(None));
    let stuck = trouble(&log.db, log.now + 2 * MINUTE_MS, 0).unwrap();
    assert_eq!(stuck.as_deref(), Some("job 1 (copying) is making no progress"));
    let restarted = log.now + DAY_MS;
    assert_eq!(trouble(&log.db, restarted + 4 * MINUTE_MS, restarted), Ok(None));
    assert_eq!(trouble(&log.db, restarted + 6 * MINUTE_MS, restarted), Ok(stuck));
}

#[test]
fn a_job_that_gives_up_after_the_commit_raises_the_alarm_until_another_succeeds() {
    let mut log = Log::new();
    log.starts(&[COMMITS, GIVES_UP]).unwrap();
    log.runs();
    assert_eq!(trouble(&log.db, log.now, 0), Ok(Some("job 1 (copying) has failed".to_owned())));
    assert_eq!(trouble(&log.db, log.now + DAY_MS, 0), Ok(None));
    log.starts(&[]).unwrap();
    log.runs();
    assert_eq!(trouble(&log.db, log.now, 0), Ok(None));
}

#[test]
fn an_error_of_the_job_leader_is_shown_until_the_next_step() {
    let mut log = Log::new();
    let job = log.starts(&[1]).unwrap();
    log.sends("", &JobCommand::Stalled { job, why: "the disk is full".to_owned() }).unwrap();
    assert_eq!(log.job(job).error.unwrap().message, "the disk is full");
    log.steps(1);
    assert_eq!(log.job(job).error, None);
}

#[test]
fn input_is_deleted_after_its_job_and_the_job_after_a_month() {
    let mut log = Log::new();
    let id = log.starts(&[7; 70]).unwrap();
    log.sends("sue", &JobCommand::upload(-99, 0, b"1").next().unwrap()).unwrap();
    log.runs();
    log.waits(0);
    assert_eq!(log.inputs(), 7, "one command deletes a bounded part");
    log.waits(1);
    assert_eq!(log.inputs(), 1, "a job may still be started on this one");
    log.waits(29 * DAY_MS);
    assert_eq!((log.inputs(), log.job(id).state), (0, JobState::Done));
    log.waits(DAY_MS);
    assert_eq!(read(&log.db, id), Ok(None));
}

#[test]
fn a_start_needs_the_version_the_role_and_the_whole_input() {
    let mut log = Log::new();
    let job = NewJob::of::<Copying>("", 0, &0);
    let start = |chunks| JobCommand::Start { job: job.clone(), input: -1, chunks };
    assert_eq!(log.sends("ana", &start(0)), Err(errors::job_not_allowed()));
    assert_eq!(log.sends("sue", &start(1)), Err(errors::job_upload_expired()));
    log.db.execute("UPDATE agreed SET version = 4", []).unwrap();
    assert_eq!(log.sends("sue", &start(0)).unwrap_err().code, ErrorCode::WrongVersion);
}

struct Copying;

impl Job for Copying {
    const KIND: &str = "copying";
    const ROLE: Role = Role::Supervisor;
    type Cursor = u32;
    /// In whose name it ran.
    type Output = Option<String>;

    fn step(
        tx: &Transaction<'_>,
        step: &mut Step<'_>,
        part: &mut u32,
    ) -> Result<Next<Self::Output>, Failure> {
        let Some(number) = step.part::<i64>(tx, *part)? else {
            return Ok(Next::Done(tx.person().map(str::to_owned)));
        };
        tx.run("INSERT INTO copied VALUES (?1)", [number])?;
        match number {
            COMMITS => step.commit(),
            FAILS => return refuse(ErrorCode::BadRequest, "wrong"),
            GIVES_UP => return Err(Failure::Noted(ErrorBody::not_found("gone"))),
            _ => (),
        }
        (*part, step.done) = (*part + 1, step.done + 1);
        Ok(Next::Continue)
    }

    fn undo(tx: &Transaction<'_>, _: i64, _: &mut u32) -> Result<bool, Failure> {
        let one = "DELETE FROM copied WHERE rowid = (SELECT max(rowid) FROM copied)";
        Ok(tx.db.execute(one, [])? == 0)
    }
}

impl Rules for Copying {
    const NAME: &str = "copies";
    const SCHEMA: &str = "CREATE TABLE copied (number); CREATE TABLE agreed AS SELECT 5 AS version";
    const JOBS: &[JobKind] = &[JobKind::of::<Self>()];
    type Command = ();
    type Output = ();

    fn describe((): &()) -> (String, String) {
        Default::default()
    }

    fn apply(_: &Transaction<'_>, (): ()) -> Result<(), Failure> {
        Ok(())
    }
}

struct Log {
    db: Connection,
    catalog: Catalog,
    index: u64,
    now: i64,
}

impl Log {
    fn new() -> Self {
        let catalog = Catalog::default().with(Handler::of::<Copying>());
        let db = Connection::open_in_memory().unwrap();
        catalog.create_tables(&db).unwrap();
        Self { db, catalog, index: 0, now: DAY_MS }
    }

    /// Without a name, a node sends it.
    fn applies<R: Rules>(&mut self, who: &str, what: &R::Command) -> Result<R::Output, ErrorBody> {
        let role = match who {
            "admin" => Role::Administrator,
            "ana" => Role::Agent,
            _ => Role::Supervisor,
        };
        let by = AgentId::parse(who).ok().map(|id| (id, role));
        let Record::Entry(entered) = record::<R>(Millis(self.now as u64), by, what) else {
            unreachable!("a command is an entry")
        };
        self.index += 1;
        assert!(crate::write(&self.db, &self.catalog, self.index, &entered).unwrap());
        outcome::<R>(&self.db, self.index).unwrap().unwrap()
    }

    fn sends(&mut self, who: &str, command: &JobCommand) -> Result<i64, ErrorBody> {
        self.applies::<Jobs>(who, command)
    }

    fn starts(&mut self, numbers: &[i64]) -> Result<i64, ErrorBody> {
        let (input, job) = (-1_000 - self.index as i64, NewJob::of::<Copying>("", 2, &0));
        let commands = JobCommand::whole(job, input, numbers);
        commands.iter().try_fold(0, |_, command| self.sends("sue", command))
    }

    fn steps(&mut self, count: usize) {
        for _ in 0..count {
            let Some(step) = next_step(&self.db).unwrap() else { return };
            self.sends("", &step).unwrap();
        }
    }

    fn runs(&mut self) {
        self.steps(1_000);
    }

    fn waits(&mut self, ms: i64) {
        self.now += ms;
        self.applies::<Deadlines>("", &()).unwrap();
    }

    fn row(&self, id: i64) -> JobRow {
        read(&self.db, id).unwrap().unwrap()
    }

    fn job(&self, id: i64) -> JobView {
        self.row(id).view
    }

    fn numbers(&self) -> Vec<i64> {
        all(&self.db, "SELECT number FROM copied", [], |row| row.get(0)).unwrap()
    }

    fn inputs(&self) -> i64 {
        self.db.query_row("SELECT count(*) FROM job_input", [], |row| row.get(0)).unwrap()
    }
}
