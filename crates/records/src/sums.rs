//! Sums are what the rows of the same records give, whatever happened and in whatever order it was written; searches find their
//! calls by indices.

use std::collections::BTreeSet;
use std::path::Path;

use rusqlite::Connection;
use tandem_center::record::{Disposition, Score, SegmentKind, Stint};
use tandem_center::{AgentId, AgentState, CallId, Direction, Millis, QueueId, Record, Side};
use tandem_cluster::records::Records;
use tandem_store::Reader;
use tandem_store::testing::Random;

use super::condition::{Annotations, Condition};
use super::presence::{self, summed_from};
use super::search_plan::{NUMBERED, by_arrival};
use super::tests::{NOON, cdr, then};
use super::{CdrQuery, Row, Sink, cdrs};

const QUARTER: u64 = 900_000;
const DAY: u64 = 86_400_000;

/// A call with its states, scores and results, in any order.
pub(crate) fn call(lot: &mut Random, number: u64) -> Vec<Record> {
    let queues = ["sales", "rest", "extra"].map(|name| QueueId::parse(name).unwrap());
    let people = ["ana", "ben", "cem"].map(|name| AgentId::parse(name).unwrap());
    let mut call = cdr(number);
    // Ten days, and callers who come again.
    call.arrived = Millis(NOON + lot.below(10 * DAY / 1_000) * 1_000);
    call.ended = call.arrived;
    let known = format!("01{:02}", lot.below(99));
    call.from.number = lot.of(&[&*known, &*known, &*known, "0110%", "anonymous", ""]).into();
    call.direction = lot.of(&[Direction::Inbound, Direction::Inbound, Direction::Outbound]);
    for _ in 0..lot.below(7) {
        let kind = match lot.below(5) {
            0 => SegmentKind::Ivr("menu".into()),
            1 | 2 => SegmentKind::Talk((lot.below(4) > 0).then(|| lot.of(&people))),
            _ => SegmentKind::Queue(lot.of(&queues)),
        };
        let seconds = lot.of(&[0, 3, 5, 20, 21, 700, 2_000]);
        call = then(call, kind, seconds);
    }
    call.ended_by = lot.of(&[Side::Caller, Side::System]);
    let (since, until, id) = (call.ended, call.ended, call.call);
    let mut records = Vec::new();
    for _ in 0..lot.below(4) {
        let state = match lot.below(5) {
            0 => AgentState::Ready { since },
            1 => AgentState::Held { since, call: id },
            2 => AgentState::NotReady { since, reason: "break".into(), until: None },
            _ => AgentState::WrapUp { since, until, call: id },
        };
        let ended = Millis(since.0 + 1 + lot.below(3 * QUARTER));
        let agent = lot.of(&people);
        records.push(Record::Stint(Box::new(Stint { agent, state, began: since, ended })));
    }
    for _ in 0..lot.below(4) {
        let (queue, agent) = (Some(lot.of(&queues)), Some(lot.of(&people)));
        let (question, score) = (lot.of(&["solved", "friendly"]).into(), lot.below(11) as u8);
        let at = Millis(since.0 + lot.below(2 * QUARTER));
        records.push(Record::Score(Score {
            call: id,
            queue,
            agent,
            question,
            score,
            at,
            scale: None,
        }));
    }
    for _ in 0..lot.below(3) {
        let (agent, disposition) = (lot.of(&people), lot.of(&["sold", "", "dispute"]).into());
        let said = Disposition { call: id, agent, queue: None, disposition, note: None, at: since };
        records.push(Record::Disposition(said));
    }
    let place = lot.below(records.len() as u64 + 1) as usize;
    records.insert(place, Record::Cdr(Box::new(call)));
    records
}

/// What a file has of the sums, without what was taken back whole.
fn sums(of: &Connection) -> Vec<String> {
    let all = [
        "SELECT json_array(quarter, queue, since, offered, answered, abandoned, flowed_out, refused, in_time,
           short, wait_ms, longest_ms, handled_ms, scores, score_total, known, helped) FROM queue_sum",
        "SELECT json_array(quarter, agent, since, stints, talk_ms, hold_ms, wrap_up_ms, available_ms,
           not_ready_ms, talks, scores, score_total) FROM agent_sum WHERE stints + talks + scores > 0",
        "SELECT json_array(queue, number, ended_ms, call) FROM helped",
        "SELECT json_array(what, name, arrived_ms, call) FROM call_by",
    ];
    let rows = |text: &str| {
        let mut statement = of.prepare(text).unwrap();
        let rows = statement.query_map([], |row| row.get(0)).unwrap();
        rows.collect::<Result<Vec<String>, _>>().unwrap()
    };
    all.into_iter().flat_map(rows).collect()
}

fn agree(path: &Path, lot: &mut Random) {
    let from = Reader::new(path).connect().unwrap();
    let first = NOON / QUARTER * QUARTER;
    for _ in 0..100 {
        let begins = first + lot.below(960) * QUARTER;
        let ends = begins + (1 + lot.below(200)) * QUARTER;
        let to = if lot.below(9) > 0 { ends as i64 } else { i64::MAX };
        let period = (lot.of(&[begins, begins, 0]) as i64, to);
        assert_eq!(presence::of(&from, period), presence::of_states(&from, period), "{period:?}");
    }
    let all = presence::of(&from, (first as i64, i64::MAX)).unwrap();
    assert!(
        all.len() == 3 && all.iter().all(|agent| agent.available_ms > 0 && agent.not_ready_ms > 0)
    );
}

#[test]
fn sums_are_those_of_the_rows_also_over_a_restart_a_replay_and_a_build_without_them() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("records.sqlite");
    let mut lot = Random(7);
    let mut records: Vec<Record> = (0..900).flat_map(|number| call(&mut lot, number)).collect();
    // Some come much later than their call, or before it.
    for place in 0..records.len() {
        if lot.below(4) == 0 {
            let other = lot.below(records.len() as u64) as usize;
            records.swap(place, other);
        }
    }
    let rows: Vec<_> =
        (1..).zip(&records).map(|(at, record)| (at, vec![Row::encode(record)])).collect();
    let write = |until: usize| {
        // All that was written comes again, as after a crash.
        let mut all = Records::open(&path, Box::new(Sink::default())).unwrap();
        all.write(&rows[..until], until as u64).unwrap();
    };
    write(rows.len() / 3);
    agree(&path, &mut lot);
    write(rows.len() / 2);
    write(rows.len());
    agree(&path, &mut lot);
    let file = Connection::open(&path).unwrap();
    let kept = sums(&file);
    // As the released build has left it.
    for (kind, name) in added(&file) {
        file.execute_batch(&format!("DROP {kind} IF EXISTS {name}")).unwrap();
    }
    drop(Records::open(&path, Box::new(Sink::default())).unwrap());
    assert_eq!(sums(&file), kept);
    sum_latest(&file);
    agree(&path, &mut lot);
}

/// As if the file had been too large to be summed up whole.
fn sum_latest(of: &Connection) {
    for table in ["summed", "queue_sum", "agent_sum", "helped", "call_by"] {
        of.execute_batch(&format!("DELETE FROM {table}")).unwrap();
    }
    of.execute_batch(&include_str!("sum.sql").replace("200000", "150")).unwrap();
    let from = summed_from(of).unwrap() as u64;
    assert!(from > NOON + DAY && from < NOON + 9 * DAY, "{from}");
}

/// What sums.sql has made, the views first.
pub(crate) fn added(of: &Connection) -> Vec<(String, String)> {
    let made =
        concat!(include_str!("sums.sql"), include_str!("version_5.sql")).split("EXISTS ").skip(1);
    let made: BTreeSet<&str> = made.filter_map(|name| name.split([' ', ';']).next()).collect();
    let text = "SELECT type, name FROM sqlite_master ORDER BY type = 'table'";
    let mut statement = of.prepare(text).unwrap();
    let rows = statement.query_map([], |row| Ok((row.get(0)?, row.get(1)?))).unwrap();
    let rows = rows.map(Result::unwrap);
    rows.filter(|(_, name): &(String, String)| made.contains(&**name)).collect()
}

#[test]
fn searches_find_what_they_ask_for_by_indices() {
    let mut lot = Random(3);
    let records: Vec<Record> = (0..300).flat_map(|number| call(&mut lot, number)).collect();
    let (_folder, path) = super::tests::kept(&records);
    let from = Reader::new(&path).connect().unwrap();
    let tagged = |result| {
        by_arrival(&from, &CdrQuery { result, ..CdrQuery::default() }, false).unwrap().tagged()
    };
    let (any, abandoned) = (tagged(None), tagged(Some(tandem_center::CallResult::Abandoned)));
    for text in [&any, &abandoned, NUMBERED[0], NUMBERED[1]] {
        let mut plan = from.prepare(&format!("EXPLAIN QUERY PLAN {text}")).unwrap();
        let values = vec![rusqlite::types::Value::Null; plan.parameter_count()];
        let steps = plan.query_map(rusqlite::params_from_iter(values), |row| row.get(3)).unwrap();
        let steps: Vec<String> = steps.map(Result::unwrap).collect();
        for step in steps.iter().filter(|step| !step.contains("SUBQUERY")) {
            assert!(
                step.starts_with("SEARCH") && step.contains("COVERING") || step.contains("PRIMARY"),
                "{step}"
            );
        }
    }
    finds(&from, &records);
    sum_latest(&Connection::open(&path).unwrap());
    finds(&from, &records);

    let (_folder, path) =
        super::tests::kept(&[&[Record::Agreed { version: 6 }], &records[..]].concat());
    finds(&Reader::new(&path).connect().unwrap(), &records);
}

/// Searches page by page have what is meant.
fn finds(from: &Connection, records: &[Record]) {
    let text = str::to_owned;
    let asked = [
        Condition::Agent(text("ana")),
        Condition::Queue(text("rest")),
        Condition::Disposition(text("dispute")),
        Condition::Disposition(text("")),
        Condition::Outcome(tandem_protocol::words::Outcome::Abandoned),
        Condition::Transferred(true),
        Condition::Recorded(true),
        Condition::Of(tandem_protocol::scope::Supervised {
            queues: [text("rest")].into(),
            agents: [text("ana")].into(),
            team_queues: BTreeSet::new(),
        }),
        Condition::Of(tandem_protocol::scope::Supervised {
            agents: [text("ana")].into(),
            ..Default::default()
        }),
        Condition::Number(text("01*")),
        Condition::Number(text("0110%*")),
        Condition::Number(text("0_*")),
        Condition::Any(vec![Condition::Number(text("0100")), Condition::Number(text("0101*"))]),
    ];
    let within = [Condition::From(NOON + DAY), Condition::To(NOON + 8 * DAY)];
    for (place, condition) in asked.iter().enumerate() {
        let other = asked[(place + 1) % asked.len()].clone();
        let all = Condition::All(vec![other, condition.clone()]);
        let of_ana = Condition::All(vec![asked[0].clone(), condition.clone()]);
        let cut = Condition::All([&within[..], std::slice::from_ref(condition)].concat());
        for condition in [condition.clone(), all, of_ana, cut] {
            let query = CdrQuery { condition: Some(condition), limit: 7, ..CdrQuery::default() };
            let mut meant: Vec<_> =
                records.iter().filter_map(|record| is_meant(record, records, &query)).collect();
            meant.sort_unstable_by(|one, other| other.cmp(one));
            // Page after page.
            let (mut found, mut after) = (Vec::new(), None);
            loop {
                let page = cdrs(from, &CdrQuery { after, ..query.clone() }).unwrap();
                found.extend(page.iter().map(|row| (row.cdr.arrived, row.cdr.call)));
                after = found.last().copied();
                if page.len() < query.limit {
                    break;
                }
            }
            assert_eq!(found, meant, "{query:?}");
        }
    }
}

fn is_meant(record: &Record, all: &[Record], query: &CdrQuery) -> Option<(Millis, CallId)> {
    let Record::Cdr(cdr) = record else { return None };
    let mut disposition = None;
    for record in all {
        if let Record::Disposition(said) = record
            && said.call == cdr.call
            && (disposition.is_none() || !said.disposition.is_empty())
        {
            disposition = Some(&*said.disposition);
        }
    }
    query.matches(cdr, Annotations { disposition, scores: None }).then_some((cdr.arrived, cdr.call))
}
