//! Reports and inspection at size, on one node's rows without HTTP, beside a plain `GROUP BY`. The contacts are made up.
//!
//! `TANDEM_CALLS` (10,000) calls with transcripts are written as the log writes them, and rules are tried on them.
//! `TANDEM_MONTH` (1,000,000) and `TANDEM_YEAR` (10,000,000) contacts are written directly, as copies of one day and its sums.
//! `TANDEM_AGENTS` (300) of the year's agents get states, shifts, leave, reviews and exams, for the appraisal.
//! A real node then answers calls while it computes the month's slowest report over and over. The argument `year` runs only the year.

#![allow(clippy::print_stdout, reason = "a benchmark reports on standard output")]
#![allow(clippy::unwrap_used, reason = "a benchmark that cannot run should end")]

#[path = "../tests/support/mod.rs"]
mod support;

use std::path::Path;
use std::time::{Duration, Instant};

use jiff::tz::TimeZone;
use rusqlite::Connection;
use rustix::time::{ClockId, clock_gettime};
use serde_json::{Value, json};
use support::line::Line;
use support::person::{A_MINUTE, Person};
use support::{Node, fresh_directory, request_within};
use tandem_api::auth::staff::Staff;
use tandem_center::record::{Segment, SegmentKind};
use tandem_center::{
    AgentId, CallId, CallResult, Cause, Cdr, Direction, Millis, NodeId, Party, QueueId, Record,
    Side,
};
use tandem_cluster::records::Records;
use tandem_protocol::scope::Scope;
use tandem_records::{Row, Sink};
use tandem_reports::appraisal::AppraisalRow;
use tandem_reports::asker::Asker;
use tandem_store::testing::Random;
use tandem_workforce::attendance::Present;

const DAY_MS: i64 = 86_400_000;

/// 1 January 2026 in Shanghai, which is not where a day of the sums begins.
const START: i64 = 1_767_196_800_000;

/// `?1` contacts, evenly over the `?3` ms from `?2` on. 20 teams of 15 agents have a queue each. A tenth are conversations, and a
/// twentieth are orders of 20 units. There are 13 results, and a field has 31 values.
const CONTACTS: &str = "
    CREATE TEMP TABLE first AS
    WITH RECURSIVE more (n, lot) AS (SELECT 0, 1 UNION ALL SELECT n + 1, lot * 48271 % 2147483647 FROM more WHERE n + 1 < ?1),
    drawn AS (SELECT *, CASE WHEN n % 10 = 0 THEN 'conversation' WHEN n % 20 = 1 THEN 'order' ELSE 'call' END AS kind FROM more)
    SELECT at_ms, source, id, kind, channel, queue, agent, outcome, result, unit, area, contacts, handled, lost, waits, wait_ms, talks, talk_ms,
        timed, in_time, rated, rating, reviewed, score, flagged, joined_ms, is_confidential, fields FROM contact WHERE 0 UNION ALL
    SELECT ?2 + n * ?3 / ?1, kind, '', kind, kind || ':inbound', iif(kind = 'order', '', 'q' || (lot % 20)), 'a' || (lot % 300), 'answered',
        iif(kind = 'order', '', 'r' || (lot % 13)), iif(kind = 'order', 'u' || (lot / 300 % 20), ''), '',
        1, 1, 0, 1, lot % 40000, 1, lot % 400000, 1, lot % 40000 <= 20000, 0, 0, 0, 0, 0, 0, 0, json_object('brand', 'b' || (lot % 31))
    FROM drawn";

/// One working day in seconds: 54 calls that ring, talk and wrap up, an hour's break, and the sums of those 217 states.
const WORKING_DAY: &str = "
    CREATE TEMP TABLE numbers AS WITH RECURSIVE more (n) AS (SELECT 0 UNION ALL SELECT n + 1 FROM more WHERE n < 9999) SELECT n FROM more;
    WITH steps (state, began, ended) AS (VALUES ('ready', 0, 120), ('ringing', 120, 130), ('talking', 130, 440), ('wrap-up', 440, 500)),
    calls (at) AS (SELECT n * 500 + 3600 * (n >= 27) FROM numbers WHERE n < 54)
    INSERT INTO stint SELECT 0, '', state, NULL, NULL, 1000 * (at + began), 1000 * (at + ended) FROM calls, steps
    UNION ALL VALUES (0, '', 'not-ready', 'lunch', NULL, 13500000, 17100000);
    CREATE TEMP TABLE day_states AS SELECT * FROM stint ORDER BY began_ms;
    CREATE TEMP TABLE day_sums AS SELECT * FROM agent_sum;
    DELETE FROM stint; DELETE FROM agent_sum;
    DROP TRIGGER state_left; DROP TRIGGER state_left_later; DROP INDEX stint_by_call; DROP INDEX stint_by_end";

/// A tenth of the calls of the team `t1` get a second part, as after a transfer. It adds nothing to the sums.
const TRANSFERS: &str = "
    CREATE TEMP TABLE second AS SELECT * FROM contact WHERE queue = 'q1' AND kind = 'call' AND talk_ms / 100 % 10 = 0;
    INSERT INTO contact_part SELECT source, id, at_ms, NULL FROM second;
    UPDATE second SET at_ms = at_ms + 1, agent = 'a' || ((substr(agent, 2) + 20) % 300), again = 1, handled_again = 1,
        waits = 0, wait_ms = 0, talk_ms = 0, timed = 0, in_time = 0;
    INSERT INTO contact_part SELECT source, id, at_ms, agent FROM second;
    INSERT INTO contact SELECT * FROM second";

const MEASURES: [&str; 5] = ["contacts", "handled-share", "wait", "talk", "in-time"];

const NODE: &str = "
http = { listen = '127.0.35.1:8080' }
sip = { udp = ['127.0.35.1:5060'], tcp = [] }
number = [{ number = 'echo', echo = true }]
agent = [{ id = 'sue', password = 'sue', role = 'supervisor' }]
";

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
    fn at_version(version: u8) -> Self {
        let _folder = tempfile::tempdir().unwrap();
        let path = _folder.path().join("records.sqlite");
        let catalog = tandem::features::FEATURES.catalog();
        let mut records = Records::open(&path, Box::new(Sink::new(catalog))).unwrap();
        records.write(&[(1, vec![Row::encode(&Record::Agreed { version })])], 1).unwrap();
        let db = open(&path);
        db.execute("INSERT INTO quality_setup VALUES (1, 1, 0, 0, '{}')", []).unwrap();
        Self { records, db, _folder }
    }

    /// In transactions of 100. Gives the CPU time for each call.
    fn write_calls(&mut self, calls: u64) -> Duration {
        // Every second caller is a customer.
        let customers = format!(
            "WITH RECURSIVE more (n) AS (SELECT 2 UNION ALL SELECT n + 2 FROM more WHERE n < {calls})
             INSERT INTO customer (number, id, version, name, fields, changed_ms, changed_by)
             SELECT n, printf('%016x', n * 48271 % 1000003), 1, 'Customer', '{{}}', 0, '' FROM more;
             INSERT INTO customer_contact SELECT number, 0, 'phone', '0100' || number FROM customer"
        );
        self.db.execute_batch(&customers).unwrap();
        let rows =
            Vec::from_iter((2..calls + 2).map(|index| (index, vec![Row::encode(&call(index))])));
        let write = |some: &[(u64, _)]| self.records.write(some, some[some.len() - 1].0).unwrap();
        timed(|| rows.chunks(100).for_each(write)).1.cpu / calls as u32
    }
}

fn open(path: &Path) -> Connection {
    let db = Connection::open(path).unwrap();
    db.execute_batch("PRAGMA synchronous = OFF").unwrap();
    db
}

/// Makes one day, and copies its contacts and its sums to each day.
fn fill(db: &Connection, (contacts, days): (i64, i64)) {
    let measures = "contacts handled lost waits wait_ms talks talk_ms timed in_time rated rating reviewed score flagged";
    let each = |form: &str| {
        Vec::from_iter(measures.split(' ').map(|name| form.replace('?', name))).join(", ")
    };
    let [columns, sums, multiples, added] =
        ["?", "sum(?) AS ?", "times * ?", "? = ? + excluded.?"].map(each);
    db.execute(CONTACTS, [contacts / days, START, DAY_MS]).unwrap();
    let text = format!(
        "INSERT INTO team_member SELECT DISTINCT agent, 0, 't' || (substr(agent, 2) % 20) FROM first;
         CREATE TEMP TABLE sums AS SELECT detail, span_ms, iif(detail > 0, agent, '') AS agent, at_ms - at_ms % min(span_ms, {DAY_MS}) AS at,
             channel, queue, iif(detail = 1, '', unit) AS unit, iif(detail = 2, outcome, '') AS outcome,
             iif(detail = 2, result, '') AS result, kind, {sums}
         FROM first, contact_tier GROUP BY 1, 2, 3, 4, 5, 6, 7, 8, 9;
         WITH RECURSIVE days (day) AS (SELECT 0 UNION ALL SELECT day + 1 FROM days WHERE day + 1 < {days}),
         copies AS (SELECT span_ms, at, (at + day * {DAY_MS}) / span_ms * span_ms AS target, count(*) AS times
                    FROM (SELECT DISTINCT span_ms, at FROM sums), days GROUP BY 1, 2, 3)
         INSERT INTO contact_sum (detail, span_ms, agent, at_ms, joined_ms, channel, queue, unit, outcome, result, kind, {columns})
         SELECT detail, span_ms, agent, target, 0, channel, queue, unit, outcome, result, kind, {multiples}
         FROM sums CROSS JOIN copies USING (span_ms, at) WHERE true ON CONFLICT DO UPDATE SET {added}"
    );
    db.execute_batch(&text).unwrap();
    let text = format!(
        "INSERT INTO contact (at_ms, source, id, kind, channel, queue, agent, outcome, result, unit, area, {columns}, joined_ms, is_confidential, fields)
         SELECT at_ms + ?1, source, at_ms + ?1, kind, channel, queue, agent, outcome, result, unit, area,
         {columns}, joined_ms, is_confidential, fields FROM first"
    );
    for day in 0..days {
        db.execute(&text, [day * DAY_MS]).unwrap();
    }
}

/// Prints the median of three runs. `peer` is what follows the period in the same query on single contacts, which runs once.
fn report(db: &Connection, asker: &Asker, mut report: Value, days: i64, peer: Option<&str>) {
    let who = if asker.teams.is_empty() { "all" } else { "a lead" };
    let what = format!("{days} days, {who}, {}, {report}", asker.zone.iana_name().unwrap());
    report["measures"] = json!(MEASURES);
    let report = serde_json::from_value(report).unwrap();
    let from = jiff::civil::date(2026, 1, 1)
        .to_zoned_datetime(asker.zone.clone())
        .unwrap()
        .timestamp()
        .as_millisecond();
    let period = (from, from + days * DAY_MS);
    let mut runs = [(); 3].map(|()| timed(|| asker.run(db, &report, period).unwrap().unwrap()));
    runs.sort_by_key(|(_, time)| time.cpu);
    let [_, (result, ours), _] = runs;
    let peer = peer.map(|rest| {
        let text = format!(
            "SELECT count(*), avg(handled), avg(wait_ms), avg(talk_ms), avg(in_time) FROM contact WHERE at_ms >= ?1 AND at_ms < ?2 {rest}"
        );
        let (counts, time) = timed(|| tandem_store::all(db, &text, period, |row| row.get::<_, Option<f64>>(0)));
        assert_eq!(counts.unwrap(), Vec::from_iter(result.rows.iter().map(|row| row.values[0])));
        format!("; GROUP BY {time}")
    });
    let contacts = result.total.values[0].unwrap();
    println!(
        "{what}: {contacts} contacts, {} rows, {ours}{}",
        result.rows.len(),
        peer.unwrap_or_default()
    );
}

struct Time {
    cpu: Duration,
    wall: Duration,
}

impl std::fmt::Display for Time {
    fn fmt(&self, to: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(to, "{:.2?} CPU, {:.2?} wall", self.cpu, self.wall)
    }
}

fn timed<T>(work: impl FnOnce() -> T) -> (T, Time) {
    let cpu = || Duration::try_from(clock_gettime(ClockId::ThreadCPUTime)).unwrap();
    let (used, begun) = (cpu(), Instant::now());
    (work(), Time { cpu: cpu().saturating_sub(used), wall: begun.elapsed() })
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
    let (mut rows, mut random) = (Rows::at_version(6), Random(1));
    let (now, before) = (rows.write_calls(calls), Rows::at_version(5).write_calls(calls));
    println!("writing a call: {now:.2?} CPU; with the triggers of version 5 {before:.2?}");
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
    let rule = serde_json::from_value(rule).unwrap();
    let (trial, time) =
        timed(|| tandem_quality::trial::run(&rows.db, &rule, &Scope::Everybody, START).unwrap());
    println!(
        "a rule of five phrases tried on {} calls, {} found: {time}",
        trial.tried, trial.found
    );
}

fn asker(zone: &str) -> Asker {
    Asker::new(Scope::Everybody, Staff::default(), TimeZone::get(zone).unwrap(), START)
}

fn lead(zone: &str) -> Asker {
    let (teams, inbox) = (["t1".to_owned()].into(), ["q1".to_owned()].into());
    Asker { scope: Scope::own("sue"), teams, inbox, ..asker(zone) }
}

fn by(dimensions: &[&str]) -> Value {
    json!({ "dimensions": dimensions })
}

fn daily(dimension: &str) -> Value {
    json!({ "dimensions": [dimension], "grain": "day" })
}

fn month(size: (i64, i64)) {
    let (file, http) = (fresh_directory("reports").join("node.toml"), "127.0.35.1:8080");
    std::fs::write(&file, NODE).unwrap();
    let mut first = Node::start(&file, http);
    first.end();
    let db = open(tandem_store::Reader::of_node(&first.data).file());
    fill(&db, size);
    let labels = "INSERT INTO conversation_mark SELECT id, 'label l' || (talk_ms % 7) FROM contact WHERE source = 'conversation'";
    db.execute(labels, []).unwrap();
    let label = "GROUP BY iif(source = 'conversation', (SELECT mark FROM conversation_mark WHERE conversation = CAST(id AS INTEGER)), '')";
    for (zone, definition, peer) in [
        ("Asia/Shanghai", by(&["result", "agent"]), "GROUP BY result, agent"),
        ("Asia/Shanghai", by(&["label"]), label),
        ("Asia/Shanghai", by(&["field:brand"]), "GROUP BY fields ->> 'brand'"),
        ("Asia/Shanghai", daily("agent"), "GROUP BY (at_ms - ?1) / 86400000, agent"),
        ("Asia/Kolkata", daily("agent"), "GROUP BY (at_ms - ?1) / 86400000, agent"),
    ] {
        report(&db, &asker(zone), definition, size.1, Some(peer));
    }
    drop(db);
    let mut node = Node::start_in(&file, http, &first.data);
    node.wait_ready();
    beside_calls(&Person::at(node.http, "sue"), size);
}

/// Calls during a report and calls without one take turns, so that both meet the same other load.
fn beside_calls(sue: &Person, (contacts, days): (i64, i64)) {
    let answered = || {
        std::thread::sleep(Duration::from_millis(40));
        let mut caller = Line::new("127.0.0.1", "127.0.35.1:5060".parse().unwrap());
        let (offer, begun) = (caller.sdp("sendrecv"), Instant::now());
        caller.calls("bob", "echo", &offer);
        caller.is_told(200);
        let time = begun.elapsed();
        caller.acks("");
        caller.hangs_up();
        time
    };
    let report = json!({ "measures": MEASURES, "dimensions": ["field:brand"] });
    let body = json!({ "report": report, "from": START, "to": START + days * DAY_MS }).to_string();
    let run = || {
        request_within(A_MINUTE, sue.at, ("POST", "/api/v1/reports/run"), Some(&sue.token), &body)
            .unwrap()
            .1
    };
    let (mut with, mut without, mut reports) = (Vec::new(), Vec::new(), Vec::new());
    for _ in 0..5 {
        without.extend((0..40).map(|_| answered()));
        let (result, time) = std::thread::scope(|threads| {
            let running = threads.spawn(|| timed(run));
            while !running.is_finished() {
                with.push(answered());
            }
            running.join().unwrap()
        });
        assert_eq!(
            serde_json::from_str::<Value>(&result).unwrap()["total"]["values"][0],
            contacts as f64
        );
        reports.push(time.wall);
    }
    for (what, mut times) in
        [("INVITE to 200 without a report", without), ("during one", with), ("the report", reports)]
    {
        times.sort();
        let [p50, p99] = [50, 99].map(|share| times[times.len() * share / 100]);
        println!("{what}: p50 {p50:.1?}, p99 {p99:.1?} of {}", times.len());
    }
}

fn year(size: (i64, i64)) {
    let (rows, days) = (Rows::at_version(6), size.1);
    fill(&rows.db, size);
    let units = json!({ "dimensions": ["unit"], "filters": { "kind": ["order"] } });
    let of_team = "AND agent IN (SELECT person FROM team_member WHERE team = 't1') GROUP BY (at_ms - ?1) / 86400000, agent";
    for (zone, has_peer) in [("Asia/Shanghai", false), ("Asia/Kolkata", true)] {
        let (all, lead) = (asker(zone), lead(zone));
        for (asker, definition, peer) in [
            (&all, by(&["channel"]), None),
            (&all, daily("kind"), None),
            (&all, by(&["agent", "kind"]), Some("GROUP BY agent, kind")),
            (&all, units.clone(), Some("AND kind = 'order' GROUP BY unit")),
            (&lead, by(&["channel"]), None),
            (&lead, daily("kind"), None),
            (&lead, daily("agent"), Some(of_team)),
            (&lead, units.clone(), None),
        ] {
            report(&rows.db, asker, definition, days, peer.filter(|_| has_peer));
        }
    }
    appraisal(&rows.db, days);
    rows.db.execute_batch(TRANSFERS).unwrap();
    println!("with {} transfers in the lead's team:", rows.db.changes());
    for zone in ["Asia/Shanghai", "Asia/Kolkata"] {
        report(&rows.db, &lead(zone), daily("kind"), days, None);
    }
}

/// People work five days a week in three shifts. One shift in 13 is leave, one in 17 begins late, and one in 3 gets a review.
fn fill_staff(db: &Connection, days: i64) {
    db.execute_batch(WORKING_DAY).unwrap();
    let agents = size("TANDEM_AGENTS", 300);
    for day in 0..days {
        let midnight = START + day * DAY_MS;
        let text = format!(
            "BEGIN;
             CREATE TEMP TABLE planned AS SELECT *, at + 900000 * (lot % 17 = 0) AS came, lot % 13 = 0 AS is_away
             FROM (SELECT 'a' || n AS who, n + {day} AS lot, {midnight} + (6 + n % 3 * 4) * 3600000 AS at FROM numbers WHERE n < {agents})
             WHERE lot % 7 < 5;
             INSERT INTO shift SELECT who, at, at + 30600000, 'Early' FROM planned;
             INSERT INTO absence SELECT who, {midnight}, {midnight} + {DAY_MS}, 1, '' FROM planned WHERE is_away;
             DELETE FROM planned WHERE is_away;
             INSERT INTO stint SELECT 0, who, state, reason, call, came + began_ms, came + ended_ms FROM day_states CROSS JOIN planned;
             INSERT INTO agent_sum SELECT came / 900000 + quarter, who, since, stints, talk_ms, hold_ms, wrap_up_ms, available_ms, not_ready_ms, 0, 0, 0
             FROM day_sums CROSS JOIN planned;
             INSERT INTO quality_review SELECT NULL, 'call', who || at, who, '', at, 'sue', 'scored', 0, 60 + lot % 41, json_quote(hex(zeroblob(400)))
             FROM planned WHERE lot % 3 = 0;
             INSERT INTO exam_sitting SELECT NULL, {day} / 30, who, '', 'passed', at, at, at, 12 + lot % 9, 20, 1 FROM planned WHERE lot % 20 = 0;
             INSERT INTO team_member SELECT who, at, 't' || ({day} % 20) FROM planned WHERE who = 'a{day}' AND {day} % 4 = 0;
             DROP TABLE planned;
             COMMIT"
        );
        db.execute_batch(&text).unwrap();
    }
}

/// Prints the median of three runs.
fn appraisal(db: &Connection, days: i64) {
    fill_staff(db, days);
    let (asker, period) = (asker("Asia/Shanghai"), (START, START + days * DAY_MS));
    let run = || tandem_reports::appraisal::of(db, &asker, period, &Present::nobody(period.1));
    let mut runs = [(); 3].map(|()| timed(|| run().unwrap().unwrap().people));
    runs.sort_by_key(|(_, time)| time.cpu);
    let [_, (people, time), _] = runs;
    let total = |part: fn(&AppraisalRow) -> f64| people.iter().map(part).sum::<f64>();
    let (shifts, reviews) =
        (total(|row| row.parts.attendance.count), total(|row| row.parts.quality.count));
    assert_eq!(total(|row| row.parts.efficiency.count), 7.5 * shifts);
    let scored = people.iter().filter(|row| row.score.is_some()).count();
    println!(
        "{days} days, the appraisal of {scored} agents with {shifts} shifts and {reviews} reviews: {time}"
    );
}

fn main() {
    if !std::env::args().any(|argument| argument == "--bench") {
        return;
    }
    if !std::env::args().any(|argument| argument == "year") {
        calls_and_rules(size("TANDEM_CALLS", 10_000) as u64);
        month(period("TANDEM_MONTH", 1_000_000, 31));
    }
    year(period("TANDEM_YEAR", 10_000_000, 365));
}
