//! Imports and recounts in short steps, with other commands between the steps.

use serde_json::json;
use tandem_center::Record;
use tandem_records::Row;
use tandem_store::Reader;
use tandem_store::jobs::{self, Job as _, JobCommand, JobState, JobView, Jobs, NewJob};

use super::hotline::{Hotline, at, shipped};
use crate::jobs::{ImportCursor, OrderImport, STEP_ORDERS};

#[test]
fn a_wrong_line_or_a_cancellation_leaves_no_order_and_no_notice() {
    let mut line = upgraded();
    let failing = imports(&mut line, 120, "nonsense,Late,\n");
    steps(&mut line, 100);
    let failed = job(&line, failing);
    let error = failed.error.unwrap().message;
    assert_eq!(failed.state, JobState::Failed);
    assert!(error.starts_with("nothing was imported\nline 122: there is no type"), "{error}");

    let cancelled = imports(&mut line, 120, "");
    steps(&mut line, 2);
    line.enters::<Jobs>("sue", &JobCommand::Cancel { job: cancelled }).unwrap();
    steps(&mut line, 100);
    assert_eq!(job(&line, cancelled).state, JobState::Cancelled);
    assert_eq!((line.lists("sue", json!({ "tray": "all" })), line.notices()), (vec![], vec![]));
    assert_eq!(line.opens(json!({})), 1001, "no number was used");
}

#[test]
fn a_list_waits_for_a_committed_import_and_commands_do_not() {
    let mut line = upgraded();
    let id = imports(&mut line, 120, "");
    steps(&mut line, 5);
    assert_eq!((job(&line, id).can_cancel, count(&line.from)), (false, Ok(50)));
    let own = line.opens(json!({}));
    line.plays(own, "rui review");
    let setups = "SELECT 'setup' FROM order_setup";
    line.publishes(&holidays());
    assert_eq!(line.column(setups).len(), 1, "the lines were tried with this setup");

    let runtime = tokio::runtime::Builder::new_current_thread().enable_time().build().unwrap();
    let reader = Reader::new(&line.path);
    let (listed, ()) = runtime.block_on(async {
        tokio::join!(jobs::ask_between_imports(&reader, OrderImport::KIND, count), async {
            reader.ask(count).await.unwrap();
            steps(&mut line, 100);
        })
    });
    assert_eq!(listed, Ok(121));
    assert_eq!(job(&line, id).result.unwrap()["taken"], 120);
    line.publishes(&holidays());
    assert_eq!(line.column(setups).len(), 2);
}

#[test]
fn lines_are_tried_again_when_the_setup_changes_before_the_commit() {
    let mut line = upgraded();
    let id = imports(&mut line, 120, "");
    steps(&mut line, 2);
    line.publishes(&holidays());
    steps(&mut line, 1);
    assert_eq!(job(&line, id).done, 50);
}

#[test]
fn many_orders_are_recounted_by_a_job() {
    let mut line = upgraded();
    line.now = at("2026-12-28 10:00");
    let orders: Vec<i64> = (0..=STEP_ORDERS).map(|_| line.opens(json!({}))).collect();
    let dues = |line: &Hotline| orders.iter().map(|of| line.order(*of).due.at).collect::<Vec<_>>();
    line.publishes(&holidays());
    assert_eq!(dues(&line), [at("2027-01-04 17:30"); STEP_ORDERS + 1]);
    steps(&mut line, 100);
    assert_eq!(dues(&line), [at("2027-01-05 17:30"); STEP_ORDERS + 1]);
    let recounted = line.column("SELECT what FROM order_step WHERE what = 'recounted'");
    assert_eq!((recounted.len(), job(&line, 1).state), (STEP_ORDERS + 1, JobState::Done));
}

fn holidays() -> String {
    shipped().replace("closed = [", "closed = ['2027-01-01', '2027-10-01', ")
}

fn upgraded() -> Hotline {
    let mut line = Hotline::new();
    for version in [4, 5] {
        line.appends(Row::encode(&Record::Agreed { version }));
    }
    line
}

/// Starts the import of so many good lines, and one more.
fn imports(line: &mut Hotline, count: usize, last: &str) -> i64 {
    let kinds = std::iter::repeat_n("complaint", count).chain(last.split_terminator(',').take(1));
    let lines = Vec::from_iter((2..).zip(kinds).map(|(n, kind)| {
        let order = json!({ "type": kind, "text": format!("Late {n}"), "reference": format!("{n}"), "fields": { "sector": "Taxi" } });
        json!([n, { "what": "order", "order": order }])
    }));
    let job = NewJob::of::<OrderImport>("", 2 * lines.len() as i64, &ImportCursor::new(None));
    let parts: Vec<_> = lines.chunks(STEP_ORDERS).collect();
    let commands = JobCommand::whole(job, -(line.log.len() as i64), &parts);
    commands.iter().map(|command| line.enters::<Jobs>("sue", command).unwrap()).fold(0, i64::max)
}

fn steps(line: &mut Hotline, count: usize) {
    for _ in 0..count {
        let Some(step) = jobs::next_step(&line.from).unwrap() else { return };
        line.enters::<Jobs>("", &step).unwrap();
    }
}

fn job(line: &Hotline, id: i64) -> JobView {
    jobs::read(&line.from, id).unwrap().unwrap().view
}

fn count(db: &rusqlite::Connection) -> rusqlite::Result<i64> {
    db.query_row("SELECT count(*) FROM work_order", [], |row| row.get(0))
}
