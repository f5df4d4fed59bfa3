//! The journal of the wire: what is written of a call, that repetitions and floods do no harm,
//! and what is found when it and the records differ.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use tandem_center::{
    CallId, CallResult, Cause, Cdr, Direction, LegNumber, Millis, NodeId, Party, Side,
};
use tandem_records::audit::journal::{FILE_BYTES_MAX, FILES_MAX, Journal, hashed, names};
use tandem_records::audit::wire::{Recorded, SETTLE_MS, Wire, doubles_between};
use tandem_sip::wire::{Message, Request};

use crate::support::cluster::Cluster;
use crate::support::line::Line;
use crate::support::person::{A_MINUTE, Person};
use crate::support::{SteppedClock, wait_until};

const BEGAN: u64 = 1_764_000_000_000;
const HOUR: u64 = 3_600_000;
const FIRST: LegNumber = LegNumber::FIRST;

fn call(counter: u16) -> CallId {
    CallId::new(NodeId(1), Millis(BEGAN), counter)
}

fn request(method: &str) -> Request {
    let text = format!(
        "{method} sip:sales@127.0.0.1 SIP/2.0\r\nVia: SIP/2.0/UDP 127.0.0.1;branch=z9hG4bK1\r\n\
         From: <sip:100@127.0.0.1>;tag=a\r\nTo: <sip:sales@127.0.0.1>\r\nCall-ID: secret@home\r\n\
         CSeq: 1 {method}\r\nContact: <sip:100@127.0.0.1>\r\nMax-Forwards: 70\r\n\
         Content-Length: 0\r\n\r\n"
    );
    match Message::parse(text.as_bytes()) {
        Ok(Message::Request(request)) => request,
        other => panic!("{other:?}"),
    }
}

fn response(status: u16, method: &str) -> Vec<u8> {
    format!("SIP/2.0 {status} X\r\nCall-ID: secret@home\r\nCSeq: 1 {method}\r\n\r\n").into_bytes()
}

/// The words of every line behind its time.
fn lines(folder: &Path) -> Vec<String> {
    let text = fs::read_to_string(names(folder).unwrap().pop().unwrap()).unwrap();
    let lines = text.lines().map(|line| line.split_once(' ').unwrap().1.to_owned());
    lines.collect()
}

#[test]
fn a_call_is_three_lines_and_holds_no_customers_data() {
    let folder = tempfile::tempdir().unwrap();
    let journal = Journal::start(folder.path(), 1).unwrap();
    journal.invited(call(1), &request("INVITE"));
    for status in [100, 180, 180, 200, 200] {
        journal.sent(call(1), FIRST, &response(status, "INVITE"));
    }
    journal.sent(call(1), LegNumber(1), b"BYE sip:agent SIP/2.0\r\n\r\n");
    journal.received(call(1), FIRST, &request("BYE"));
    journal.sent(call(1), FIRST, &response(200, "BYE"));
    journal.received(call(1), FIRST, &request("BYE"));
    journal.stop();
    let (id, hash) = (call(1), hashed("secret@home"));
    let expected = [
        "1 node 1".to_owned(),
        "start".to_owned(),
        format!("accepted {id} {hash} 100 {}", hashed("secret@home a 1 z9hG4bK1")),
        format!("final {id} 200"),
        format!("bye {id} seen"),
        "stop".to_owned(),
    ];
    assert_eq!(lines(folder.path()), expected);
    let wire = Wire::read(folder.path()).unwrap();
    assert_eq!((wire.node, wire.gaps.len(), wire.unreadable), (1, 0, 0));
    assert!(wire.calls[&id].has_bye);
}

#[test]
fn a_refusal_before_the_call_is_one_is_told_apart() {
    let folder = tempfile::tempdir().unwrap();
    let journal = Journal::start(folder.path(), 1).unwrap();
    journal.invited(call(1), &request("INVITE"));
    journal.uncommitted(call(1));
    journal.sent(call(1), FIRST, &response(503, "INVITE"));
    journal.stop();
    let wire = Wire::read(folder.path()).unwrap();
    assert_eq!(wire.calls[&call(1)].refused.map(|(_, status)| status), Some(503));
    assert_eq!(wire.compare(&BTreeSet::new(), &BTreeMap::new()), []);
    let found = wire.compare(&BTreeSet::from([call(1)]), &BTreeMap::new());
    assert!(found[0].what.contains("as no call, and is one"), "{found:?}");
}

#[test]
fn a_torn_line_and_a_death_are_gaps_and_the_next_process_goes_on() {
    let folder = tempfile::tempdir().unwrap();
    Journal::start(folder.path(), 1).unwrap().stop();
    let file = names(folder.path()).unwrap().pop().unwrap();
    let text = fs::read_to_string(&file).unwrap();
    fs::write(&file, format!("{}99 fin", text.trim_end_matches("stop\n"))).unwrap();
    Journal::start(folder.path(), 1).unwrap().stop();
    let wire = Wire::read(folder.path()).unwrap();
    assert_eq!(names(folder.path()).unwrap().len(), 1);
    assert_eq!(wire.unreadable, 1);
    assert!(wire.gaps[0].2.contains("without notice"), "{:?}", wire.gaps);
}

#[test]
fn files_are_bounded_and_the_oldest_goes() {
    let folder = tempfile::tempdir().unwrap();
    for number in 0..FILES_MAX + 3 {
        let full = vec![b'\n'; FILE_BYTES_MAX as usize];
        fs::write(folder.path().join(format!("{number:020}.journal")), full).unwrap();
    }
    Journal::start(folder.path(), 1).unwrap().stop();
    let left = names(folder.path()).unwrap();
    assert_eq!(left.len(), FILES_MAX);
    assert!(left[0].ends_with(format!("{:020}.journal", 4)), "{left:?}");
}

/// A journal of these lines from `BEGAN` to long after.
fn wire(lines: &[String]) -> Wire {
    let folder = tempfile::tempdir().unwrap();
    let (start, end) = (format!("{BEGAN} start"), format!("{} stop", BEGAN + 60_000));
    let all = [&["tandem-journal 1 node 1".to_owned(), start], lines, &[end]].concat();
    fs::write(folder.path().join("1.journal"), all.join("\n") + "\n").unwrap();
    Wire::read(folder.path()).unwrap()
}

fn record(answered: bool, change: impl FnOnce(&mut Cdr)) -> Recorded {
    let mut cdr = Cdr {
        call: call(1),
        direction: Direction::Inbound,
        from: Party::default(),
        to: "sales".into(),
        flow: None,
        queue: None,
        agent: None,
        arrived: Millis(BEGAN),
        answered: answered.then_some(Millis(BEGAN + 5)),
        ended: Millis(BEGAN + 1_000),
        wait_ms: 0,
        talk_ms: 0,
        hold_ms: 0,
        result: CallResult::IvrCompleted,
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
        supervisors: Vec::new(),
    };
    change(&mut cdr);
    Recorded::of(&cdr)
}

fn found(lines: &[String], record: Option<Recorded>) -> String {
    let records = record.map(|record| (call(1), record)).into_iter().collect();
    let found = wire(lines).compare(&BTreeSet::new(), &records);
    found.iter().map(|finding| finding.what.clone()).collect::<Vec<_>>().join("; ")
}

#[test]
fn what_the_wire_and_the_records_say_must_fit() {
    let id = call(1);
    let at = BEGAN + 5;
    let accepted = format!("{at} accepted {id} 00 100");
    let answered = format!("{at} final {id} 200");
    let busy = format!("{at} final {id} 486");
    let bye = format!("{at} bye {id} sent");
    let good = [accepted.clone(), answered.clone(), bye.clone()];
    let calm = |_: &mut Cdr| {};
    assert_eq!(found(&good, Some(record(true, calm))), "");
    assert!(found(&good, None).contains("it is lost, or its record is missing"));
    assert!(found(&good, Some(record(false, calm))).contains("nobody answered"));
    assert!(found(&[], Some(record(true, calm))).contains("no caller was ever answered"));
    assert!(found(&good[..1], Some(record(true, calm))).contains("no final response"));
    assert!(found(&good[..2], Some(record(true, calm))).contains("no BYE was seen or sent"));
    let twice = [&good[..], &[busy]].concat();
    assert!(found(&twice, Some(record(true, calm))).contains("several final responses"));
}

#[test]
fn the_wire_accuses_nobody_where_it_saw_only_a_part() {
    let dropped = [format!("{} dropped 3", BEGAN + 500)];
    assert_eq!(found(&dropped, Some(record(true, |_| {}))), "", "events were dropped");
    assert_eq!(found(&[], Some(record(true, |cdr| cdr.takeovers = 1))), "", "taken over");
    assert_eq!(found(&[], Some(record(true, |cdr| cdr.direction = Direction::Outbound))), "");
    let fresh = Millis(BEGAN + 60_000 - SETTLE_MS + 1);
    assert_eq!(found(&[], Some(record(true, |cdr| cdr.ended = fresh))), "", "too fresh to judge");
}

#[test]
fn two_calls_from_one_invite_are_found_at_one_node_and_between_nodes() {
    let accepted =
        |id: CallId, ms: u64, invite: &str| format!("{} accepted {id} 00 100 {invite}", BEGAN + ms);
    let alive = BTreeSet::from([call(1), call(2)]);
    let found = |ms, invite| {
        let lines = [accepted(call(1), 0, "aa"), accepted(call(2), ms, invite)];
        Vec::from_iter(wire(&lines).compare(&alive, &BTreeMap::new()).into_iter().map(|it| it.what))
    };
    let double = format!("its INVITE also started call {}", call(1));
    assert_eq!(found(500, "aa"), [double.as_str()]);
    assert_eq!(found(500, "bb"), [""; 0], "the same Call-ID, routed back to us");
    assert_eq!(found(33_000, "aa"), [""; 0], "too late for a retransmission");
    let elsewhere = CallId::new(NodeId(2), Millis(BEGAN), 1);
    let wires = [wire(&[accepted(call(1), 0, "aa")]), wire(&[accepted(elsewhere, 500, "aa")])];
    assert_eq!(Vec::from_iter(doubles_between(&wires).into_iter().map(|it| it.what)), [double]);
}

#[test]
fn a_wrong_clock_accuses_no_call_and_hides_no_fault() {
    let id = call(1);
    let answered = |at: u64| format!("{at} accepted {id} 00 100\n{at} final {id} 200");
    let step = |from: u64, to: u64| format!("{to} step {from}");
    let found = |lines: &[String]| found(lines, Some(record(true, |_| {})));
    let corrected = [step(BEGAN, BEGAN + HOUR), step(BEGAN + HOUR + 10, BEGAN + 10)].join("\n");
    let restart = format!("{} start", BEGAN + 500);
    // In each of these, the process died during the call.
    assert_eq!(found(&[corrected.clone(), answered(BEGAN + 20), restart.clone()]), "");
    assert_eq!(found(&[answered(BEGAN), step(BEGAN + 9, BEGAN + HOUR), restart.clone()]), "");
    let ahead = [step(BEGAN, BEGAN + 20_000), answered(BEGAN + 20_005)].join("\n");
    assert_eq!(found(&[ahead, format!("{} start", BEGAN + 20_500)]), "");
    assert_eq!(found(&[corrected.clone(), restart]), "");

    assert!(found(&[corrected, answered(BEGAN + 20)]).contains("no BYE was seen or sent"));
    let behind = [step(BEGAN, BEGAN - HOUR), answered(BEGAN - HOUR), step(BEGAN - 9, BEGAN)];
    assert!(found(&behind).contains("no BYE was seen or sent"));
}

#[test]
fn a_call_that_was_accepted_while_the_clock_was_ahead_expires_with_its_record() {
    let ahead = BEGAN + 24 * HOUR;
    let mut wire = wire(&[
        format!("{ahead} step {BEGAN}"),
        format!("{} accepted {} 00 100", ahead + 10, call(1)),
        format!("{} step {}", BEGAN + 20, ahead + 20),
        format!("{} accepted {} 00 100", BEGAN + 30, call(2)),
    ]);
    wire.forget_before(BEGAN + 5, |_| false);
    assert_eq!(wire.calls.len(), 2);
    wire.forget_before(BEGAN + 25, |_| false);
    assert_eq!(Vec::from_iter(wire.calls.into_keys()), [call(2)]);
}

#[test]
fn a_new_file_is_the_last_one_after_the_clock_was_set_back() {
    let folder = tempfile::tempdir().unwrap();
    let from_the_future = folder.path().join(format!("{:020}.journal", BEGAN * 2));
    fs::write(&from_the_future, vec![b'\n'; FILE_BYTES_MAX as usize]).unwrap();
    Journal::start(folder.path(), 1).unwrap().stop();
    assert_eq!(names(folder.path()).unwrap()[0], from_the_future);
    assert_eq!(lines(folder.path()), ["1 node 1", "start", "stop"]);
}

#[test]
fn a_node_whose_clock_was_stepped_and_corrected_passes_its_audit() {
    let mut cluster = Cluster::alone("127.0.29.4");
    let clock = SteppedClock::new();
    cluster.nodes[0].end();
    cluster.starts_under(&clock.words(), 1);
    cluster.nodes[0].wait_ready();
    let journal = cluster.nodes[0].data.join("journal");
    let talks = || {
        let mut caller = Line::new("127.0.29.50", cluster.sip(1));
        let offer = caller.sdp("sendrecv");
        caller.calls("alice", "echo", &offer);
        let answer = caller.repeats_until(&[200], A_MINUTE);
        caller.goes_on(&answer);
        caller.acks("");
        caller
    };
    let has = |word: &str, count: usize| {
        wait_until(&format!("the journal has {count} of {word}"), A_MINUTE, || {
            lines(&journal).iter().filter(|line| line.starts_with(word)).count() == count
        });
    };
    for (steps, offset) in [(1, 3_600), (2, 0)] {
        clock.set_ahead(offset);
        has("step", steps);
        talks().hangs_up();
        has("bye", steps);
    }

    // The journal loses its last line, as in a power cut.
    cluster.records_are(1, 2);
    cluster.nodes[0].kill();
    let file = names(&journal).unwrap().pop().unwrap();
    let text = fs::read_to_string(&file).unwrap();
    fs::write(&file, format!("{}\n", text.trim_end().rsplit_once('\n').unwrap().0)).unwrap();
    cluster.restart(1);
    let audit = Person::at(cluster.http(1), "admin").gets("audit");
    assert_eq!(audit["good"], true, "{audit}");
    assert_eq!(audit["gaps"].to_string().matches("the clock was set").count(), 2, "{audit}");
}
