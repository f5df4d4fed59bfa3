//! Reports and inspection at size, on one node's rows without HTTP, beside a plain `GROUP BY`. The contacts are made up.
//!
//! `TANDEM_CALLS` (10,000) calls with transcripts are written through the triggers, and rules are tried on them.
//! `TANDEM_MONTH` (1,000,000) and `TANDEM_YEAR` (10,000,000) contacts are written directly, as copies of one day and its sums.
//! With `TANDEM_EDGES=1` the year keeps only its sums and the contacts of its first and last day, so it has no peer.

#![allow(clippy::print_stdout, reason = "a benchmark reports on standard output")]
#![allow(clippy::unwrap_used, reason = "a benchmark that cannot run should end")]

use std::time::{Duration, Instant};

use jiff::tz::TimeZone;
use rusqlite::Connection;
use serde_json::{Value, json};
use tandem_center::record::{Segment, SegmentKind};
use tandem_center::{
    AgentId, CallId, CallResult, Cause, Cdr, Direction, Millis, NodeId, Party, QueueId, Record,
    Side,
};
use tandem_cluster::records::Records;
use tandem_http::staff::{Scope, Staff};
use tandem_records::{Row, Sink};
use tandem_reports::run::Asker;
use tandem_store::testing::Random;

const DAY_MS: i64 = 86_400_000;

/// 1 January 2026 in Shanghai, which is not where a day of the sums begins.
const START: i64 = 1_767_196_800_000;

/// `?1` contacts in the `?3` ms from `?2` on, in 20 queues with 15 agents each. One in ten is a conversation.
const CONTACTS: &str = "
    WITH RECURSIVE more (n) AS (SELECT 0 UNION ALL SELECT n + 1 FROM more WHERE n + 1 < ?1),
    drawn AS (SELECT n, n * 48271 % 2147483647 AS lot, iif(n % 10, 'call', 'conversation') AS kind FROM more)
    INSERT INTO contact SELECT ?2 + n * ?3 / ?1, kind, printf('%016x', n), kind, kind || ':inbound', 'q' || (lot % 20),
        'a' || (lot % 300), 'answered', 'r' || (lot % 13), '', '', 1, 1, 0, 1, lot % 40000, 1, lot % 400000, 1, lot % 40000 <= 20000,
        0, 0, 0, 0, 0
    FROM drawn";

/// Their calls, each with one of 31 values in a variable.
const CALLS: &str = "
    INSERT INTO cdr SELECT id, 0, 'inbound', '', NULL, '', NULL, queue, agent, at_ms, at_ms, at_ms, wait_ms, 0, talk_ms, 0, outcome, 'caller',
        '', NULL, NULL, 0, NULL, 0, 2, 1, 0, json_object('brand', 'b' || (talk_ms % 31)), zeroblob(200)
    FROM contact WHERE source = 'call'";

fn size(name: &str, usual: i64) -> i64 {
    std::env::var(name).map_or(usual, |many| many.parse().unwrap())
}

/// Its contacts, rounded up to the same number on each day, and its days.
fn period(name: &str, usual: i64, days: i64) -> (i64, i64) {
    ((size(name, usual) + days - 1) / days * days, days)
}

struct Rows {
    records: Records,
    db: Connection,
    _folder: tempfile::TempDir,
}

impl Rows {
    /// Without the triggers whose names match one of these patterns.
    fn without(triggers: &[&str]) -> Self {
        let _folder = tempfile::tempdir().unwrap();
        let path = _folder.path().join("records.sqlite");
        let catalog = tandem::features::FEATURES.catalog();
        let mut records = Records::open(&path, Box::new(Sink::new(catalog))).unwrap();
        records.write(&[(1, vec![Row::encode(&Record::Agreed { version: 5 })])], 1).unwrap();
        let db = Connection::open(&path).unwrap();
        let drops = "SELECT 'DROP TRIGGER ' || sqlite_schema.name FROM sqlite_schema, json_each(?1)
                     WHERE sqlite_schema.type = 'trigger' AND sqlite_schema.name GLOB value";
        let drops = tandem_store::all(&db, drops, [json!(triggers).to_string()], |row| {
            row.get::<_, String>(0)
        });
        db.execute_batch(&drops.unwrap().join(";")).unwrap();
        db.execute_batch(
            "PRAGMA synchronous = OFF; INSERT INTO quality_setup VALUES (1, 1, 0, 0, '{}')",
        )
        .unwrap();
        Self { records, db, _folder }
    }

    /// In transactions of 100. Gives the time for each call.
    fn write_calls(&mut self, calls: u64) -> Duration {
        let rows =
            Vec::from_iter((2..calls + 2).map(|index| (index, vec![Row::encode(&call(index))])));
        let begun = Instant::now();
        rows.chunks(100).for_each(|some| self.records.write(some, some[some.len() - 1].0).unwrap());
        begun.elapsed() / calls as u32
    }

    /// Writes the first day, and copies its sums to the others, and its contacts to those that `keeps` chooses.
    fn fill(&self, (contacts, days): (i64, i64), keeps: impl Fn(i64) -> bool) {
        let measures = "contacts handled lost waits wait_ms talks talk_ms timed in_time rated rating reviewed score flagged";
        let each = |form: &str| {
            Vec::from_iter(measures.split(' ').map(|name| form.replace('?', name))).join(", ")
        };
        let (columns, sums, added) = (each("?"), each("sum(?) AS ?"), each("? = ? + excluded.?"));
        self.db.execute(CONTACTS, [contacts / days, START, DAY_MS]).unwrap();
        let text = format!(
            "CREATE TEMP TABLE first AS SELECT * FROM contact;
             CREATE TEMP TABLE sums AS SELECT span, at_ms - at_ms % span AS at, channel, queue, iif(span = {DAY_MS}, agent, '') AS who, kind, {sums}
             FROM contact, (SELECT 3600000 AS span UNION SELECT {DAY_MS}) GROUP BY 1, 2, 3, 4, 5"
        );
        self.db.execute_batch(&text).unwrap();
        let of_sums = format!(
            "INSERT INTO contact_sum SELECT span, at + ?1, channel, queue, who, kind, {columns} FROM sums WHERE true ON CONFLICT DO UPDATE SET {added}"
        );
        let of_contacts = format!(
            "INSERT INTO contact SELECT at_ms + ?1, source, printf('%016x', at_ms + ?1), kind, channel, queue, agent, outcome, result, unit, area,
             {columns} FROM first"
        );
        for day in 0..days {
            self.db.execute(&of_sums, [day * DAY_MS]).unwrap();
            if day > 0 && keeps(day) {
                self.db.execute(&of_contacts, [day * DAY_MS]).unwrap();
            }
        }
    }

    /// `keys` is the same grouping in SQL.
    fn report(
        &self,
        what: &str,
        mut report: Value,
        (contacts, days): (i64, i64),
        keys: Option<&str>,
    ) {
        report["measures"] = json!(["contacts", "handled-share", "wait", "talk", "in-time"]);
        let (report, zone) =
            (serde_json::from_value(report).unwrap(), TimeZone::get("Asia/Shanghai").unwrap());
        let asker = Asker { scope: Scope::default(), staff: Staff::default(), zone, now: START };
        let run = || asker.run(&self.db, &report, (START, START + days * DAY_MS)).unwrap().unwrap();
        let (result, ours) = median(run);
        assert_eq!(result.total.values[0], Some(contacts as f64));
        let peer = keys.map(|keys| {
            let text = format!(
                "SELECT count(*), avg(handled), avg(wait_ms), avg(talk_ms), avg(in_time) FROM contact WHERE at_ms >= {START} GROUP BY {keys}"
            );
            let begun = Instant::now();
            assert_eq!(tandem_store::all(&self.db, &text, [], |_| Ok(())).unwrap().len(), result.rows.len());
            format!("; GROUP BY {:.2?}", begun.elapsed())
        });
        println!(
            "{what}, {contacts} contacts in {days} days, {} rows: {ours:.2?}{}",
            result.rows.len(),
            peer.unwrap_or_default()
        );
    }
}

/// Of three runs.
fn median<T>(work: impl Fn() -> T) -> (T, Duration) {
    let mut runs = [(); 3].map(|()| {
        let begun = Instant::now();
        (work(), begun.elapsed())
    });
    runs.sort_by_key(|(_, time)| *time);
    let [_, middle, _] = runs;
    middle
}

fn call(number: u64) -> Record {
    let arrived = Millis(START as u64 + number * 3_000);
    let (queue, agent) = (
        QueueId::parse(&format!("q{}", number % 20)).unwrap(),
        AgentId::parse(&format!("a{}", number % 300)).ok(),
    );
    let segment = |kind, from, to| Segment {
        kind,
        began: arrived.plus_ms(from),
        ended: Some(arrived.plus_ms(to)),
        held_ms: 0,
        rang_ms: 0,
    };
    Record::Cdr(Box::new(Cdr {
        call: CallId(number),
        direction: Direction::Inbound,
        from: Party { number: format!("0100{number}").into(), name: None },
        to: "100".into(),
        flow: None,
        segments: vec![
            segment(SegmentKind::Queue(queue.clone()), 0, 9_000),
            segment(SegmentKind::Talk(agent.clone()), 9_000, 189_000),
        ],
        queue: Some(queue),
        agent,
        arrived,
        answered: Some(arrived),
        ended: arrived.plus_ms(189_000),
        wait_ms: 9_000,
        talk_ms: 180_000,
        hold_ms: 0,
        result: CallResult::Answered,
        ended_by: Side::Caller,
        cause: Cause::HungUp,
        status: None,
        variables: Vec::new(),
        recording: None,
        redirects: 0,
        node: NodeId(1),
        takeovers: 0,
        trunk: None,
        transfers: 0,
        parties: 2,
        supervisors: Vec::new(),
    }))
}

/// Each call has 30 lines of 15 Chinese characters.
fn calls_and_rules(calls: u64) {
    let (mut rows, mut random) = (Rows::without(&[]), Random(1));
    let (with, without) =
        (rows.write_calls(calls), Rows::without(&["contact_*", "quality_*"]).write_calls(calls));
    println!(
        "writing a call: {with:.2?}; without the triggers of reports and inspection {without:.2?}"
    );
    let db = rows.db.transaction().unwrap();
    for number in 2..calls + 2 {
        let lines = (0..30).map(|at| {
            let text = String::from_iter((0..15).map(|_| char::from_u32(0x4e00 + random.below(3_500) as u32).unwrap()));
            let text = if at == 20 && number % 100 == 0 { "这个事情我真的不资到".to_owned() } else { text };
            json!({ "from": at * 6_000, "to": at * 6_000 + 4_000, "speaker": if at % 2 == 0 { "agent" } else { "customer" }, "text": text })
        });
        let text =
            "INSERT INTO transcript (recording, call, state, lines) VALUES (?1, ?1, 'final', ?2)";
        db.execute(text, [CallId(number).to_string(), Value::from_iter(lines).to_string()])
            .unwrap();
    }
    db.commit().unwrap();
    let phrases = ["我真的不知道", "不归我们管", "你自己看着办", "爱投诉就投诉", "没有办法解决"];
    let rule =
        json!({ "name": "Rude", "check": "agent-says", "kinds": ["call"], "phrases": phrases });
    let (rule, begun) = (serde_json::from_value(rule).unwrap(), Instant::now());
    let trial = tandem_quality::trial::run(&rows.db, &rule, &Scope::default(), START).unwrap();
    println!(
        "a rule of five phrases tried on {} calls, {} found: {:.1?}",
        trial.tried,
        trial.found,
        begun.elapsed()
    );
}

fn main() {
    if !std::env::args().any(|argument| argument == "--bench") {
        return;
    }
    calls_and_rules(size("TANDEM_CALLS", 10_000) as u64);

    let (rows, month) = (Rows::without(&["*"]), period("TANDEM_MONTH", 1_000_000, 31));
    rows.fill(month, |_| true);
    rows.db.execute(CALLS, []).unwrap();
    let by = |dimensions: &[&str]| json!({ "dimensions": dimensions });
    rows.report("by result and agent", by(&["result", "agent"]), month, Some("result, agent"));
    let field = "(SELECT variables ->> 'brand' FROM cdr WHERE call = id)";
    rows.report("by a field", by(&["field:brand"]), month, Some(field));
    rows.report("by agent", by(&["agent"]), month, Some("agent"));
    drop(rows);

    let (rows, year) = (Rows::without(&["*"]), period("TANDEM_YEAR", 10_000_000, 365));
    let is_whole = size("TANDEM_EDGES", 0) == 0;
    rows.fill(year, |day| is_whole || day == 364);
    let daily = json!({ "dimensions": ["queue"], "grain": "day" });
    rows.report("by kind", by(&["kind"]), year, is_whole.then_some("kind"));
    rows.report(
        "by queue and day",
        daily,
        year,
        is_whole.then_some("(at_ms + 28800000) / 86400000, queue"),
    );
    rows.report("by agent", by(&["agent"]), year, is_whole.then_some("agent"));
}
