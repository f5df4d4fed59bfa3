//! Tests of the log of recent events.

use tandem_center::{Happened, NodeId};

use super::*;

fn agent(name: &str) -> AgentId {
    AgentId::parse(name).unwrap()
}

fn event_for(name: Option<&str>) -> Event {
    let audience = match name {
        Some(name) => Audience::Agent(agent(name)),
        None => Audience::Supervisors,
    };
    Event { audience, what: Happened::NodeChanged { node: NodeId(1), up: true } }
}

fn indices(log: &EventLog, scope: &Scope, after: Index, max: usize) -> (Vec<Index>, Index) {
    let (events, complete) = log.read(scope, after, max).unwrap();
    (events.iter().map(|event| event.index).collect(), complete)
}

#[test]
fn an_agent_reads_the_own_events_and_a_supervisor_all_of_them() {
    let log = EventLog::starting_at(10);
    log.push(11, Millis(1), vec![event_for(Some("ana")), event_for(None)]);
    log.push(12, Millis(2), vec![event_for(Some("ben"))]);
    log.push(13, Millis(3), vec![]);
    assert_eq!(indices(&log, &Scope::Agent(agent("ana")), 10, 9), (vec![11], 13));
    assert_eq!(indices(&log, &Scope::Agent(agent("cy")), 10, 9), (vec![], 13));
    assert_eq!(indices(&log, &Scope::Everything, 10, 9), (vec![11, 11, 12], 13));
    assert_eq!(indices(&log, &Scope::Everything, 11, 9), (vec![12], 13));
}

#[test]
fn what_everybody_sees_stands_among_the_own_events_in_order() {
    let log = EventLog::default();
    let common = || Event { audience: Audience::Everybody, ..event_for(None) };
    log.push(1, Millis(1), vec![common(), event_for(Some("ana"))]);
    log.push(2, Millis(2), vec![event_for(Some("ana")), event_for(None)]);
    log.push(3, Millis(3), vec![common()]);
    log.push(4, Millis(4), vec![event_for(Some("ben")), event_for(Some("ana"))]);
    let (ana, cy) = (Scope::Agent(agent("ana")), Scope::Agent(agent("cy")));
    assert_eq!(indices(&log, &ana, 0, 9), (vec![1, 1, 2, 3, 4], 4));
    assert_eq!(indices(&log, &ana, 0, 1), (vec![1, 1], 1), "one index is not parted");
    assert_eq!(indices(&log, &cy, 0, 9), (vec![1, 3], 4));
    assert_eq!(indices(&log, &Scope::Everything, 0, 9), (vec![1, 1, 2, 2, 3, 4, 4], 4));
    let last = 4 + EVENTS_KEPT as u64;
    (5..=last).for_each(|index| log.push(index, Millis(1), vec![event_for(None)]));
    assert_eq!(indices(&log, &cy, last - 1, 9), (vec![], last), "the old ones are forgotten");
}

#[test]
fn an_event_is_read_as_it_was_told_whichever_piece_it_lies_in() {
    let log = EventLog::default();
    let event = |number: u64| {
        let name = format!("agent{}", number % 7);
        let what = Happened::NodeChanged { node: NodeId(number), up: number.is_multiple_of(2) };
        Event { audience: Audience::Agent(agent(&name)), what }
    };
    let last = 20_000; // Of about ten bytes: several pieces.
    for index in 1..=last {
        log.push(index, Millis(index), vec![event(index)]);
    }
    let (events, _) = log.read(&Scope::Everything, 0, usize::MAX).unwrap();
    let told = |index| Arc::new(Logged { index, at: Millis(index), event: event(index) });
    assert_eq!(events, (1..=last).map(told).collect::<Vec<_>>());
    let (events, _) = log.read(&Scope::Agent(agent("agent3")), 0, 2).unwrap();
    assert_eq!(events, [told(3), told(10)]);
}

#[test]
fn supervisors_share_the_latest_events_and_miss_none_of_an_index_that_is_partly_shared() {
    let log = EventLog::default();
    let last = EVENTS_SHARED as u64;
    log.push(1, Millis(1), vec![event_for(None), event_for(None)]);
    (2..=last).for_each(|index| log.push(index, Millis(1), vec![event_for(None)]));
    assert_eq!(indices(&log, &Scope::Everything, 0, 3), (vec![1, 1, 2], 2));
    assert_eq!(indices(&log, &Scope::Everything, 1, 2), (vec![2, 3], 3));
    let read = || log.read(&Scope::Everything, last - 1, 9).unwrap().0;
    assert!(Arc::ptr_eq(&read()[0], &read()[0]));
}

#[test]
fn the_events_of_one_index_are_not_parted() {
    let log = EventLog::default();
    log.push(1, Millis(1), vec![event_for(None), event_for(None), event_for(None)]);
    log.push(2, Millis(1), vec![event_for(None)]);
    assert_eq!(indices(&log, &Scope::Everything, 0, 1), (vec![1, 1, 1], 1));
    assert_eq!(indices(&log, &Scope::Everything, 1, 1), (vec![2], 2));
}

#[test]
fn who_is_too_late_or_too_early_is_told() {
    let log = EventLog::starting_at(5);
    assert_eq!(log.read(&Scope::Everything, 4, 1), Err(CannotResume::TooOld));
    assert_eq!(log.read(&Scope::Everything, 6, 1), Err(CannotResume::NotYet));
    let last = 5 + EVENTS_KEPT as u64 + 1;
    for index in 6..=last {
        log.push(index, Millis(1), vec![event_for(Some("ana"))]);
    }
    assert_eq!(log.read(&Scope::Everything, 5, 1), Err(CannotResume::TooOld));
    let ana = Scope::Agent(agent("ana"));
    let (events, complete) = log.read(&ana, 6, usize::MAX).unwrap();
    assert_eq!((events.len(), events[0].index, complete), (EVENTS_KEPT, 7, last));
    log.restart_at(last + 100);
    assert_eq!(log.read(&ana, last, 1), Err(CannotResume::TooOld));
}

#[test]
fn changed_calls_are_listed_once_until_there_are_too_many() {
    let (log, center) = (EventLog::default(), Center::default());
    let calls = |ids: std::ops::Range<u64>| ids.map(CallId).collect::<BTreeSet<_>>();
    log.calls_changed(&center, &calls(1..3));
    log.calls_changed(&center, &calls(2..4));
    assert_eq!(log.calls_after(0), Some(calls(1..4)));
    assert_eq!(log.calls_after(2), Some(calls(2..4)));
    assert_eq!(log.calls_after(log.call_changes()), Some(calls(0..0)));
    let many = calls(0..CALL_CHANGES_KEPT as u64);
    log.calls_changed(&center, &many);
    assert_eq!((log.calls_after(3), log.calls_after(4)), (None, Some(many)));
}

#[test]
fn a_follower_is_woken_by_what_concerns_it_only() {
    let log = EventLog::default();
    let ana = log.follow(Scope::Agent(agent("ana")));
    let all = log.follow(Scope::Everything);
    let ready = |follower: &Follower| {
        let mut news = std::pin::pin!(follower.news());
        let mut context = std::task::Context::from_waker(std::task::Waker::noop());
        news.as_mut().poll(&mut context).is_ready()
    };
    log.push(1, Millis(1), vec![event_for(Some("ben"))]);
    assert!(!ready(&ana));
    assert!(ready(&all));
    log.push(2, Millis(1), vec![event_for(Some("ana"))]);
    assert!(ready(&ana));
    drop(ana);
    log.push(3, Millis(1), vec![event_for(Some("ana"))]);
    assert!(ready(&all));
}
