//! Records through the tables and back: what was written is what is found, counted and listed.

mod recording_rules;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use tandem_center::record::{Disposition, Handled, Message, Score, Segment, SegmentKind, Stint};
use tandem_center::recordings::{Access, Action, Retention};
use tandem_center::{
    AgentId, AgentState, CallResult, Cause, Direction, Millis, NodeId, Party, QueueId, Record,
    RecordingId, Side,
};
use tandem_cluster::records::Records;
use tandem_protocol::error::Unavailable;
use tandem_protocol::scope::Supervised;
use tandem_store::Reader;

use super::condition::{Annotations, CONDITIONS_MAX, Condition, TooMuch};
use super::messages::{MessageQuery, messages, queue_of};
use super::recordings::{
    AccessQuery, Overdue, Stop, accesses, deleted_at, deleted_behind, last_deletion, overdue,
};
use super::*;

/// 2025-11-24, 12:00 UTC.
pub(crate) const NOON: u64 = 1_763_985_600_000;

/// A call that came in at noon plus so many minutes and waits for nobody.
pub(crate) fn cdr(number: u64) -> Cdr {
    let arrived = Millis(NOON + number * 60_000);
    Cdr {
        supervisors: Vec::new(),
        call: CallId(number),
        direction: Direction::Inbound,
        from: Party { number: format!("0100{number}").into(), name: None },
        to: "sales".into(),
        flow: None,
        queue: None,
        agent: None,
        arrived,
        answered: Some(arrived),
        ended: arrived,
        wait_ms: 0,
        talk_ms: 0,
        hold_ms: 0,
        result: CallResult::Abandoned,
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
        parties: 0,
        segments: Vec::new(),
    }
}

fn agent(name: &str) -> AgentId {
    AgentId::parse(name).unwrap()
}

/// Adds so many seconds of something to a call.
pub(crate) fn then(mut cdr: Cdr, kind: SegmentKind, seconds: u64) -> Cdr {
    let (began, ms) = (cdr.ended, seconds * 1_000);
    cdr.ended = Millis(began.0 + ms);
    match &kind {
        SegmentKind::Queue(queue) => {
            cdr.wait_ms += ms;
            cdr.queue = Some(queue.clone());
        }
        SegmentKind::Talk(with) => {
            cdr.talk_ms += ms;
            cdr.result = CallResult::Answered;
            cdr.agent = with.clone();
        }
        SegmentKind::Ivr(_) | SegmentKind::Ringing | SegmentKind::Park | SegmentKind::Echo => {}
    }
    let ended = Some(cdr.ended);
    cdr.segments.push(Segment { kind, began, ended, held_ms: 0, rang_ms: 0 });
    cdr
}

fn waits(number: u64, queue: &str, seconds: u64) -> Cdr {
    then(cdr(number), SegmentKind::Queue(QueueId::parse(queue).unwrap()), seconds)
}

pub(crate) fn talks(call: Cdr, with: &str, seconds: u64) -> Cdr {
    then(call, SegmentKind::Talk(Some(agent(with))), seconds)
}

fn stint(name: &str, state: AgentState, began: u64, seconds: u64) -> Record {
    let (began, ended) = (Millis(began), Millis(began + seconds * 1_000));
    Record::Stint(Box::new(Stint { agent: agent(name), state, began, ended }))
}

/// Seven calls with their states and ratings.
fn example() -> Vec<Record> {
    let refused = Cdr {
        result: CallResult::WaitedTooLong,
        ended_by: Side::System,
        cause: Cause::WaitedTooLong,
        ..waits(7, "sales", 60)
    };
    let on = then(waits(6, "sales", 45), SegmentKind::Queue(QueueId::parse("rest").unwrap()), 15);
    let calls = [
        talks(waits(1, "sales", 10), "ana", 100),
        talks(waits(2, "sales", 20), "ana", 200),
        talks(waits(3, "sales", 30), "ben", 300),
        waits(4, "sales", 3),
        waits(5, "sales", 40),
        on,
        refused,
    ];
    let mut records: Vec<_> = calls.into_iter().map(|cdr| Record::Cdr(Box::new(cdr))).collect();
    let since = Millis(NOON);
    let until = since;
    let of = |call: u64, seconds: u64| {
        (AgentState::WrapUp { since, until, call: CallId(call) }, seconds)
    };
    for (name, (state, seconds)) in [("ana", of(1, 20)), ("ana", of(2, 10)), ("ben", of(3, 0))] {
        records.push(stint(name, state, NOON + 900_000, seconds));
    }
    let scores = [
        (1, "ana", "friendliness", 5),
        (1, "ana", "solved", 8),
        (3, "ben", "friendliness", 1),
        (3, "ben", "friendliness", 10),
    ];
    records.extend(scores.map(|(call, name, question, score)| {
        Record::Score(Score {
            call: CallId(call),
            queue: QueueId::parse("sales").ok(),
            agent: Some(agent(name)),
            question: question.into(),
            score,
            scale: None,
            at: Millis(NOON + 900_000),
        })
    }));
    let talking = |call| AgentState::Talking { since, call: CallId(call) };
    records.push(stint("ana", AgentState::Ready { since }, NOON, 70));
    records.push(stint("ana", talking(1), NOON + 70_000, 100));
    records.push(stint("ana", talking(2), NOON + 200_000, 200));
    records
}

/// The records of a node that applied these, in a folder of their own.
pub(crate) fn kept(records: &[Record]) -> (tempfile::TempDir, PathBuf) {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("records.sqlite");
    let rows: Vec<_> =
        (1..).zip(records).map(|(index, record)| (index, vec![Row::encode(record)])).collect();
    let mut all = Records::open(&path, Box::new(Sink::default())).unwrap();
    all.write(&rows, rows.len() as u64).unwrap();
    (folder, path)
}

#[test]
fn who_left_or_was_not_served_is_listed_until_somebody_talks_with_them() {
    let mut all = example();
    let (_folder, path) = kept(&all);
    let list = |path: &Path| {
        let from = Reader::new(path).connect().unwrap();
        let rows = callbacks(&from, (NOON, NOON + 3_600_000)).unwrap();
        rows.into_iter().map(|row| format!("{} {} {}", row.number, row.queue, row.why)).collect()
    };
    let rows: Vec<String> = list(&path);
    assert_eq!(
        rows,
        [
            "01007 sales congested",
            "01006 rest abandoned",
            "01005 sales abandoned",
            "01004 sales abandoned"
        ]
    );
    let mut again = talks(waits(20, "sales", 1), "ana", 9);
    again.from.number = "01005".into();
    let mut back = talks(cdr(21), "ana", 9);
    // The prefix of a trunk stands before it.
    (back.direction, back.to) = (Direction::Outbound, "901007".into());
    all.extend([again, back].map(|cdr| Record::Cdr(Box::new(cdr))));
    let (_folder, path) = kept(&all);
    let rows: Vec<String> = list(&path);
    assert_eq!(rows, ["01006 rest abandoned", "01004 sales abandoned"]);
}

#[test]
#[expect(clippy::too_many_lines, reason = "a list of conditions, and one look at each")]
fn a_condition_means_the_same_in_memory_and_in_the_tables() {
    let mut records = example();
    for (number, record) in records.iter_mut().enumerate() {
        let Record::Cdr(cdr) = record else { continue };
        cdr.recording = (number % 2 == 0).then(|| RecordingId(cdr.call.to_string().into()));
        cdr.transfers = u16::from(number == 2);
        cdr.trunk = (number == 1).then(|| Arc::from("carrier"));
    }
    let said = Disposition {
        call: CallId(2),
        agent: agent("ana"),
        queue: None,
        disposition: "sold".into(),
        note: None,
        at: Millis(NOON),
    };
    records.push(Record::Disposition(said));
    let (_folder, path) = kept(&records);
    let from = Reader::new(&path).connect().unwrap();
    let text = |text: &str| text.to_owned();
    let one = [
        Condition::From(NOON + 180_000),
        Condition::To(NOON + 180_000),
        Condition::AtLeastMs(60_000),
        Condition::ShorterMs(60_000),
        Condition::TalkAtLeastMs(200_000),
        Condition::WaitAtLeastMs(30_000),
        Condition::Number(text("01003")),
        Condition::Number(text("0100*")),
        Condition::Number(text("01%")),
        Condition::Agent(text("ana")),
        Condition::Queue(text("rest")),
        Condition::Queue(text("' OR 1 --")),
        Condition::Direction(tandem_protocol::words::CallDirection::Inbound),
        Condition::Outcome(tandem_protocol::words::Outcome::Abandoned),
        Condition::Disposition(text("sold")),
        Condition::Trunk(text("carrier")),
        Condition::Recorded(true),
        Condition::Transferred(true),
        Condition::ScoreAtMost(5),
        Condition::ScoreAtLeast(9),
        Condition::Of(Supervised {
            queues: [text("rest")].into(),
            agents: [text("ben"), text("'")].into(),
            ..Supervised::default()
        }),
    ];
    let mut all: Vec<Condition> = one.to_vec();
    for (a, b) in one.iter().zip(one.iter().skip(1).chain(&one)) {
        let not = Condition::Not(Box::new(a.clone()));
        all.push(Condition::Any(vec![not.clone(), b.clone()]));
        all.push(Condition::All(vec![b.clone(), not.clone()]));
        all.push(not);
    }
    all.extend([Condition::All(Vec::new()), Condition::Any(Vec::new())]);
    let scores = |call: CallId| match call.0 {
        1 => BTreeMap::from([("friendliness".to_owned(), 5), ("solved".to_owned(), 8)]),
        3 => BTreeMap::from([("friendliness".to_owned(), 10)]),
        _ => BTreeMap::new(),
    };
    let mut sizes = BTreeSet::new();
    for condition in all {
        let query =
            CdrQuery { condition: Some(condition.clone()), limit: 100, ..CdrQuery::default() };
        let rows = cdrs(&from, &query).unwrap();
        assert!(rows.iter().all(|row| row.scores == scores(row.cdr.call)));
        let found: Vec<_> = rows.iter().map(|row| row.cdr.call).collect();
        let meant = records.iter().rev().filter_map(|record| match record {
            Record::Cdr(cdr) => {
                let scores = scores(cdr.call);
                let disposition = (cdr.call == CallId(2)).then_some("sold");
                let said = Annotations { disposition, scores: Some(&scores) };
                query.matches(cdr, said).then_some(cdr.call)
            }
            Record::Disposition(_)
            | Record::Timeline(_)
            | Record::Stint(_)
            | Record::Score(_)
            | Record::Message(_)
            | Record::Handled(_)
            | Record::Access(_)
            | Record::Published(_)
            | Record::ObjectsChanged(_)
            | Record::Forced(_)
            | Record::Agreed { .. }
            | Record::ClockSet(_)
            | Record::Expired(_)
            | Record::Moved(_)
            | Record::Entry(_) => None,
        });
        assert_eq!(found, meant.collect::<Vec<_>>(), "{condition:?}");
        sizes.insert(found.len());
    }
    assert!(sizes.len() > 4, "the conditions tell records apart: {sizes:?}");
}

#[test]
fn each_agent_of_a_transferred_call_has_their_own_result_also_in_the_archive() {
    let said = |name: &str, disposition: &str, note: &str| {
        Record::Disposition(Disposition {
            call: CallId(2),
            agent: agent(name),
            queue: None,
            disposition: disposition.into(),
            note: Some(note.into()),
            at: Millis(NOON),
        })
    };
    let call = talks(talks(talks(cdr(2), "ana", 9), "ben", 9), "cy", 9);
    let (_folder, path) = kept(&[
        Record::Agreed { version: 7 },
        Record::Cdr(Box::new(call)),
        said("ben", "sold", "two"),
        said("ana", "passed", "wants two"),
        said("cy", "", "listened"),
        said("ben", "", "two in blue"),
    ]);
    let (from, id) = (Reader::new(&path).connect().unwrap(), CallId(2).to_string());
    let row = crate::cdr(&from, &id).unwrap().unwrap();
    let own =
        row.results.iter().map(|of| (&*of.agent, of.disposition.as_deref(), of.note.as_deref()));
    let expected = [
        ("ana", Some("passed"), Some("wants two")),
        ("ben", Some("sold"), Some("two in blue")),
        ("cy", None, Some("listened")),
    ];
    assert_eq!(Vec::from_iter(own), expected);
    let counted = interaction::of_call(&from, &id, 0).unwrap().unwrap().segments;
    assert_eq!(Vec::from_iter(counted.iter().map(|of| &*of.result)), ["passed", "sold", ""]);
    let body = archive::Body::of(&from, &id).unwrap().unwrap();
    assert_eq!(archive::Body::decode(&body.encode()), Some(body));
}

#[test]
fn a_note_alone_leaves_what_the_call_came_to() {
    let said = |disposition: &str, note: Option<&str>| {
        Record::Disposition(Disposition {
            call: CallId(2),
            agent: agent("ana"),
            queue: None,
            disposition: disposition.into(),
            note: note.map(Into::into),
            at: Millis(NOON),
        })
    };
    let (_folder, path) = kept(&[said("sold", None), said("", Some("in blue"))]);
    let from = Reader::new(&path).connect().unwrap();
    let last = "SELECT disposition || ': ' || note FROM disposition ORDER BY log_index DESC";
    let last: String = from.query_row(last, [], |row| row.get(0)).unwrap();
    assert_eq!(last, "sold: in blue");
}

#[test]
fn the_mailboxes_of_leavers_are_listed_beside_ones_own() {
    let left = |(call, mailbox): (u64, &str)| {
        Record::Message(Box::new(Message {
            id: RecordingId(format!("{call:016x}-1").into()),
            call: CallId(call),
            queue: QueueId::parse(mailbox).unwrap(),
            from: Party { number: "0100".into(), name: None },
            left: Millis(NOON + call),
            length_ms: 7_000,
        }))
    };
    let (_folder, path) = kept(&[(1, "@admin"), (2, "@ana"), (3, "@ben")].map(left));
    let (person, leavers) = (Some("admin".to_owned()), vec!["ben".to_owned()]);
    let ask = MessageQuery { person, leavers, limit: 10, ..MessageQuery::default() };
    let found = messages(&Reader::new(&path).connect().unwrap(), &ask).unwrap();
    let owners = Vec::from_iter(found.into_iter().filter_map(|message| message.person));
    assert_eq!(owners, ["ben", "admin"]);
}

#[test]
fn messages_are_listed_by_queue_until_they_are_dealt_with_and_after() {
    let left = |call: u64, queue: &str| Message {
        id: RecordingId(format!("{:016x}-1", call).into()),
        call: CallId(call),
        queue: QueueId::parse(queue).unwrap(),
        from: Party { number: "0100".into(), name: Some("Alice".into()) },
        left: Millis(NOON + call / 2),
        length_ms: 7_000,
    };
    let all = [left(1, "sales"), left(2, "rest"), left(3, "sales"), left(4, "sales")];
    let by = Some(agent("ana"));
    let handled = Handled { message: all[0].id.clone(), by, at: Millis(NOON + 9) };
    let mut records = all.clone().map(|message| Record::Message(Box::new(message))).to_vec();
    records.push(Record::Handled(handled));
    let (_folder, path) = kept(&records);
    let from = Reader::new(&path).connect().unwrap();
    let asked = |ask: MessageQuery| {
        let found = messages(&from, &MessageQuery { limit: 10, ..ask }).unwrap();
        found.iter().map(|message| message.id[..16].parse().unwrap()).collect::<Vec<u64>>()
    };
    assert_eq!(asked(MessageQuery::default()), [4, 3, 2, 1]);
    let queues = Some(vec!["sales".to_owned()]);
    let of_sales = MessageQuery { queues, ..MessageQuery::default() };
    assert_eq!(asked(of_sales.clone()), [4, 3, 1]);
    assert_eq!(asked(MessageQuery { waiting: Some(true), ..of_sales.clone() }), [4, 3]);
    assert_eq!(asked(MessageQuery { waiting: Some(false), ..of_sales.clone() }), [1]);
    let after = Some((NOON + 1, all[2].id.to_string()));
    assert_eq!(asked(MessageQuery { after, ..of_sales.clone() }), [1], "behind the third");
    let none = Some(Vec::new());
    assert!(asked(MessageQuery { queues: none, ..of_sales }).is_empty());
    let first = messages(&from, &MessageQuery { limit: 4, ..MessageQuery::default() }).unwrap();
    assert_eq!((first[3].handled, first[3].handled_by.as_deref()), (Some(NOON + 9), Some("ana")));
    assert_eq!(queue_of(&from, &all[1].id.0).unwrap().as_deref(), Some("rest"));
    assert_eq!(queue_of(&from, "x").unwrap(), None);
}

#[test]
fn a_question_that_is_too_large_or_too_deep_is_not_asked() {
    let leaf = || Condition::Recorded(true);
    assert_eq!(Condition::All(vec![leaf(); CONDITIONS_MAX - 1]).check(), Ok(()));
    assert_eq!(Condition::All(vec![leaf(); CONDITIONS_MAX]).check(), Err(TooMuch::Conditions));
    let deep = (0..20).fold(leaf(), |inner, _| Condition::Not(Box::new(inner)));
    assert_eq!(deep.check(), Err(TooMuch::Depth));
    assert_eq!(Condition::Agent("x".repeat(513)).check(), Err(TooMuch::Text));
}

#[tokio::test]
async fn a_question_that_takes_too_long_is_stopped() {
    let (_folder, path) = kept(&[]);
    let endless = "WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n)
                   SELECT max(i) FROM n";
    let reader = Reader::new(&path);
    let ask = |from: &Connection| from.query_row(endless, [], |row| row.get::<_, i64>(0));
    assert_eq!(reader.ask_within(Duration::from_millis(50), ask).await, Err(Unavailable::Slow));
}

#[test]
fn whatever_is_recorded_each_entry_into_a_queue_has_one_end_and_segments_fill_the_call() {
    let mut seed = 7_u64;
    let mut below = |n: u64| {
        seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (seed >> 33) % n
    };
    let mut entered = BTreeMap::<String, u64>::new();
    let mut records = Vec::new();
    for number in 0..400 {
        let mut call = cdr(number);
        for _ in 0..below(6) {
            let queue = ["sales", "rest", "extra"][below(3) as usize];
            let kind = match below(6) {
                0 => SegmentKind::Ivr("menu".into()),
                1 => SegmentKind::Ringing,
                2 => SegmentKind::Talk((below(3) > 0).then(|| agent("ana"))),
                _ => {
                    *entered.entry(queue.to_owned()).or_default() += 1;
                    SegmentKind::Queue(QueueId::parse(queue).unwrap())
                }
            };
            call = then(call, kind, below(60));
        }
        call.ended_by = [Side::Caller, Side::System, Side::Agent][below(3) as usize];
        records.push(Record::Cdr(Box::new(call)));
    }
    let (_folder, path) = kept(&records);
    let from = Reader::new(&path).connect().unwrap();
    let text = "SELECT queue, count(*) FROM segment WHERE kind = 'queue' AND came_to <> 'ended' GROUP BY queue";
    let offered =
        tandem_store::all(&from, text, [], |row| Ok((row.get(0)?, row.get::<_, i64>(1)? as u64)));
    assert_eq!(BTreeMap::from_iter(offered.unwrap()), entered);
    let count = |text: &str| from.query_row(text, [], |row| row.get::<_, i64>(0)).unwrap();
    assert_eq!(
        (count("SELECT count(*) FROM cdr"), count("SELECT count(*) FROM doubles")),
        (400, 0)
    );
    let unfilled = "SELECT count(*) FROM cdr WHERE ended_ms - arrived_ms <> (SELECT
        coalesce(sum(ended_ms - began_ms), 0) FROM segment WHERE segment.call = cdr.call)";
    assert_eq!(count(unfilled), 0);
}

fn access(action: Action, name: &str) -> Record {
    Record::Access(Box::new(Access {
        at: Millis(NOON),
        by: Some(agent("sue")),
        from: "192.0.2.7".into(),
        action,
        refused: false,
        recording: Some(RecordingId(name.into())),
        detail: "".into(),
    }))
}

#[test]
fn a_deleted_recording_is_listed_no_more_and_its_row_says_when() {
    let recorded = |number| {
        let recording = Some(RecordingId(format!("r{number}").into()));
        Record::Cdr(Box::new(Cdr { recording, ..cdr(number) }))
    };
    let records = [
        recorded(1),
        recorded(2),
        access(Action::Listen, "r1"),
        access(Action::Delete, "r1"),
        // Of no call that is known.
        access(Action::Delete, "r9"),
    ];
    let (_folder, path) = kept(&records);
    let from = Reader::new(&path).connect().unwrap();
    let query = CdrQuery { limit: 100, ..CdrQuery::default() };
    let there: Vec<_> = super::recorded(&from, &query).unwrap();
    assert_eq!(there.iter().map(|row| row.cdr.call).collect::<Vec<_>>(), [CallId(2)]);
    assert_eq!(deleted_at(&from, "r1").unwrap(), Some(Millis(NOON)));
    assert_eq!(deleted_at(&from, "r2").unwrap(), None);
    assert_eq!(last_deletion(&from).unwrap(), 5);
    assert_eq!(deleted_behind(&from, 0).unwrap(), (vec!["r1".into(), "r9".into()], 5));
    assert_eq!(deleted_behind(&from, 4).unwrap(), (vec!["r9".into()], 5));
    assert_eq!(deleted_behind(&from, 5).unwrap(), (vec![], 5));
    let ask = AccessQuery { recording: Some("r1".into()), limit: 1, ..AccessQuery::default() };
    let [latest] = &accesses(&from, &ask).unwrap()[..] else { panic!("one") };
    assert_eq!((&*latest.action, latest.index), ("delete", 4));
    let ask = AccessQuery { after: Some((4, "r1".into())), limit: 9, ..ask };
    let [first] = &accesses(&from, &ask).unwrap()[..] else { panic!("one") };
    assert_eq!((&*first.action, first.address.as_deref()), ("listen", Some("192.0.2.7")));
}
