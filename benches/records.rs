//! What the records of a busy day cost: the floor's figures from sums and from rows, an agent's latest
//! calls, and how long new rows wait while old ones expire. Without HTTP.

#![allow(clippy::print_stdout, reason = "a benchmark reports on standard output")]
#![allow(clippy::unwrap_used, reason = "a benchmark that cannot run should end")]

use std::time::Instant;

use tandem_center::record::{Period, Segment, SegmentKind};
use tandem_center::{
    AgentId, CallId, CallResult, Cause, Cdr, Direction, Millis, NodeId, Party, QueueId, Record,
    Side,
};
use tandem_cluster::records::Records;
use tandem_records::query::CdrQuery;
use tandem_records::{Row, Sink, retention};
use tandem_reports::tabs::{self, Interval};
use tandem_store::Reader;

const CALLS: u64 = 160_000;
const MIDNIGHT: u64 = 1_763_942_400_000;
const HOUR: u64 = 3_600_000;

fn main() {
    // `cargo test --benches` starts benches without --bench: nothing to check there.
    if !std::env::args().any(|argument| argument == "--bench") {
        return;
    }
    let folder = tempfile::tempdir_in(env!("CARGO_TARGET_TMPDIR")).unwrap();
    let reader = Reader::new(&folder.path().join("records.sqlite"));
    let mut records =
        Records::open(reader.file(), Box::new(Sink::new(tandem::features::FEATURES.catalog())))
            .unwrap();
    let day = [Record::Agreed { version: 6 }].into_iter().chain((0..CALLS).map(call));
    let rows: Vec<_> = (1..).zip(day).map(|(at, row)| (at, vec![Row::encode(&row)])).collect();
    records.write(&rows, CALLS + 1).unwrap();

    // There are no sums for another threshold.
    for (what, threshold_seconds, times) in [("from sums", None, 50), ("from rows", Some(21), 3)] {
        measure(&format!("the floor's day by hours, {what}"), times, || {
            let hours = (0..24).map(|hour| MIDNIGHT + hour * HOUR);
            let hours = hours.map(|from| Interval {
                from,
                to: Some(from + HOUR),
                threshold_seconds,
                ..Interval::default()
            });
            assert_eq!(
                tabs::queues(&reader.connect().unwrap(), &Vec::from_iter(hours)).unwrap().len(),
                24 * 20
            );
        });
    }
    let mut latest = CdrQuery { limit: 20, ..CdrQuery::default() };
    latest.only(tandem_records::condition::Condition::Agent("agent7".to_owned()));
    measure("an agent's latest 20 calls", 50, || {
        assert_eq!(tandem_records::cdrs(&reader.connect().unwrap(), &latest).unwrap().len(), 20);
    });
    let mut rest = Period { from: Millis(0), before: Millis(MIDNIGHT + 24 * HOUR) };
    measure("200 calls expire", 50, || {
        let (part, _) = retention::first_part(
            &reader.connect().unwrap(),
            &tandem::features::FEATURES.catalog(),
            rest,
        )
        .unwrap();
        let index = records.applied() + 1;
        records.write(&[(index, vec![Row::encode(&Record::Expired(part))])], index).unwrap();
        rest.from = part.before;
    });
}

fn measure(what: &str, times: usize, mut work: impl FnMut()) {
    let once = |_| {
        let began = Instant::now();
        work();
        began.elapsed()
    };
    let mut took: Vec<_> = (0..times).map(once).collect();
    took.sort();
    println!("{what}: median {:.1?}, longest {:.1?}", took[times / 2], took[times - 1]);
}

/// Waits 10 s in one of 20 queues, and talks for 2 minutes with one of 500 agents.
fn call(number: u64) -> Record {
    let queue = QueueId::parse(&format!("queue{}", number % 20)).unwrap();
    let agent = AgentId::parse(&format!("agent{}", number % 500)).ok();
    let arrived = Millis(MIDNIGHT + number * 24 * HOUR / CALLS);
    let (answered, ended) = (arrived.plus_seconds(10), arrived.plus_seconds(130));
    let part =
        |kind, began, ended| Segment { kind, began, ended: Some(ended), held_ms: 0, rang_ms: 0 };
    Record::Cdr(Box::new(Cdr {
        segments: vec![
            part(SegmentKind::Queue(queue.clone()), arrived, answered),
            part(SegmentKind::Talk(agent.clone()), answered, ended),
        ],
        call: CallId::new(NodeId(1), arrived, 0),
        direction: Direction::Inbound,
        from: Party { number: format!("+4930{:07}", number * 7_919 % 100_003).into(), name: None },
        to: "1000".into(),
        flow: None,
        queue: Some(queue),
        agent,
        arrived,
        answered: Some(answered),
        ended,
        wait_ms: 10_000,
        talk_ms: 120_000,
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
