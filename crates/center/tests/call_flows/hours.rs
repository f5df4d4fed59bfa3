//! What depends on the time of day: queues that close, and numbers that lead elsewhere at night.

use std::collections::BTreeMap;

use tandem_center::calendar::{Calendar, Hours, Zone};
use tandem_center::directory::{
    Asked, Closing, DirectoryError, NumberPattern, Opening, Plan, Rule,
};
use tandem_center::{CallId, CallResult, Cause, Command, Directory, NodeId, Party, Route};

use crate::call_back::{lets_go, with_call_backs};
use crate::script::{NODE, START, Script, agent, directory, queue};

/// Every script begins at 16:00 in London; the office is open until 18:00.
fn calendar(to: u16) -> Calendar {
    let hours = vec![Hours { from: 8 * 60, to: to * 60 }];
    let week = std::array::from_fn(|_| hours.clone());
    Calendar { zone: "Europe/London".into(), week, days: BTreeMap::new() }
}

/// `sales` is open by the office, and who comes later hears the echo.
pub(crate) fn office(closing: Closing) -> Directory {
    let mut directory = directory();
    directory.zones.insert("Europe/London".into(), Zone::default());
    directory.calendars.insert("office".into(), calendar(18));
    let sales = directory.queues.get_mut(&queue("sales")).expect("it is there");
    sales.max_wait_seconds = 0;
    sales.opening = Some(Opening { calendar: "office".into(), closing });
    sales.distribution.detours.closed = Some(Route::Echo);
    directory
}

fn rule(route: Route) -> Rule {
    Rule { open: None, closed: None, callers: Vec::new(), site: None, share: None, route }
}

/// The same, and a number 100 that leads to `sales` unless one of these rules fits.
fn planned(rules: Vec<Rule>) -> Directory {
    let mut directory = office(Closing::Serve);
    let otherwise = Route::Queue(queue("sales"));
    directory.plans.insert("100".into(), Plan { rules, otherwise });
    directory.numbers.insert("100".into(), Route::Plan("100".into()));
    assert_eq!(directory.check(), Ok(()));
    directory
}

fn said(script: &Script, call: CallId, words: &str) -> usize {
    script.story(call).iter().filter(|said| *said == words).count()
}

#[test]
fn who_comes_outside_hours_goes_on_and_who_waits_is_served() {
    let mut script = Script::with(office(Closing::Serve));
    let waits = script.dials("sales");
    script.after_seconds(2 * 3_600 - 1);
    let last = script.dials("sales");
    script.after_seconds(1);
    let late = script.dials("sales");
    assert_eq!(script.call(late).phase_name(), "in the echo");
    assert_eq!(said(&script, late, "queue sales is closed"), 1);
    assert_eq!(script.call(late).segments.len(), 2, "reports count that it came to the queue");
    script.is_ready("ana");
    assert_eq!(script.offered_to(waits).as_deref(), Some("ana"));
    assert_eq!(script.call(last).phase_name(), "waiting");
    // In the morning it is open again.
    script.after_seconds(14 * 3_600);
    let early = script.dials("sales");
    assert_eq!(script.call(early).queue, Some(queue("sales")));
    assert_eq!(said(&script, early, "queue sales is closed"), 0);
}

#[test]
fn who_waits_is_sent_on_at_closing_time_if_the_queue_says_so() {
    let mut script = Script::with(office(Closing::SendOn));
    let calls: Vec<CallId> = (0..3).map(|_| script.dials("sales")).collect();
    script.after_seconds(2 * 3_600 - 2);
    script.is_ready("ana");
    assert_eq!(script.offered_to(calls[0]).as_deref(), Some("ana"));
    script.after_seconds(2);
    assert_eq!(script.call(calls[0]).phase_name(), "offered", "ana may still take it");
    for call in &calls[1..] {
        assert_eq!(script.call(*call).phase_name(), "in the echo");
        assert_eq!(said(&script, *call, "queue sales is closed"), 1);
    }
    script.declines("ana", calls[0]).unwrap();
    script.after_seconds(0);
    assert_eq!(script.call(calls[0]).phase_name(), "in the echo");
    let totals = script.center.queue(&queue("sales")).unwrap().totals;
    assert_eq!((totals.entered, totals.overflowed), (3, 3));
}

#[test]
fn who_is_to_be_called_back_is_not_sent_on_at_closing_time() {
    let (mut directory, office) = (with_call_backs(), office(Closing::SendOn));
    let opening = office.queues[&queue("sales")].opening.clone();
    let sales = directory.queues.get_mut(&queue("sales")).expect("it is there");
    (sales.opening, sales.distribution.detours.closed) = (opening, Some(Route::Echo));
    (directory.zones, directory.calendars) = (office.zones, office.calendars);
    let mut script = Script::with(directory.clone());
    let call = script.dials("sales");
    lets_go(&mut script, call);
    sales_rings_longer(&mut directory);
    script.gives(Command::Configure(Box::new(directory)));
    script.after_seconds(3 * 3_600);
    assert_eq!(script.call(call).phase_name(), "to be called back");
}

fn sales_rings_longer(directory: &mut Directory) {
    directory.queues.get_mut(&queue("sales")).expect("it is there").ring_seconds += 1;
}

#[test]
fn other_hours_count_for_those_who_wait_already() {
    let directory = office(Closing::SendOn);
    let mut longer = directory.clone();
    longer.calendars.insert("office".into(), calendar(20));
    let mut shorter = directory.clone();
    shorter.calendars.insert("office".into(), calendar(9));
    let mut script = Script::with(directory);
    let call = script.dials("sales");
    script.gives(Command::Configure(Box::new(longer)));
    script.after_seconds(3 * 3_600);
    assert_eq!(script.call(call).phase_name(), "waiting");
    script.gives(Command::Configure(Box::new(shorter)));
    script.after_seconds(0);
    assert_eq!(script.call(call).phase_name(), "in the echo");
}

#[test]
fn who_finds_it_closed_and_has_nowhere_to_go_is_refused() {
    let mut directory = office(Closing::Serve);
    let sales = directory.queues.get_mut(&queue("sales")).unwrap();
    sales.distribution.detours.closed = None;
    let mut script = Script::with(directory);
    script.after_seconds(3 * 3_600);
    script.dials("sales");
    let cdr = script.cdr();
    assert_eq!((cdr.result, cdr.cause), (CallResult::Closed, Cause::Refused { status: 480 }));
    assert_eq!((cdr.status, cdr.queue.clone()), (Some(480), Some(queue("sales"))));
}

#[test]
fn the_first_rule_that_fits_says_where_a_number_leads() {
    let night = Rule { closed: Some("office".into()), ..rule(Route::Queue(queue("quiet"))) };
    let vip = Rule {
        open: Some("office".into()),
        callers: vec![NumberPattern::Prefix("+86".into()), NumberPattern::Exact("7".into())],
        ..rule(Route::Agent(agent("cyd")))
    };
    let north = Rule { site: Some("north".into()), ..rule(Route::Echo) };
    let mut directory = planned(vec![night, vip, north]);
    directory.sites.insert(NodeId(2), "north".into());
    let mut script = Script::with(directory);
    let homes = Vec::new();
    script.gives(Command::NodeUp { node: NodeId(2), homes, sockets_are_lost: true });
    let calls = |script: &mut Script, number: &str, owner| {
        let mut arrived = script.arrived("100");
        arrived.caller = Party { number: number.into(), name: None };
        arrived.owner = owner;
        let call = arrived.call;
        script.gives(Command::Arrived(Box::new(arrived)));
        script.story(call)[1].clone()
    };
    let by = |rule, to| format!("rule {rule} of number 100 leads to {to}");
    assert_eq!(calls(&mut script, "+8610", NODE), by(2, "agent cyd"));
    assert_eq!(calls(&mut script, "7", NODE), by(2, "agent cyd"));
    assert_eq!(calls(&mut script, "77", NodeId(2)), by(3, "the echo"));
    let none = "no rule of number 100 matches, it leads to queue sales";
    assert_eq!(calls(&mut script, "77", NODE), none);
    script.after_seconds(2 * 3_600);
    assert_eq!(calls(&mut script, "+8610", NODE), by(1, "queue quiet"));
}

#[test]
fn a_share_is_of_the_calls_that_come_to_the_rule_and_is_the_same_everywhere() {
    let some = |share, route| Rule { share: Some(share), ..rule(route) };
    let directory = planned(vec![some(30, Route::Echo), some(20, Route::Reject(486))]);
    let asked = Asked { caller: "1", site: None, at: START };
    let plan = &directory.plans["100"];
    let drawn: Vec<_> = (0..100).map(|lot| plan.choose(&directory, &asked, lot).rule).collect();
    let of = |rule| drawn.iter().filter(|drawn| **drawn == rule).count();
    assert_eq!((of(Some(1)), of(Some(2)), of(None)), (30, 20, 50));

    let mut script = Script::with(directory);
    let calls: Vec<CallId> = (0..400).map(|_| script.dials("100")).collect();
    let echoes = calls.iter().filter(|call| script.call(**call).phase_name() == "in the echo");
    let echoes = echoes.count();
    assert!((90..150).contains(&echoes), "{echoes} of 400");
}

#[test]
fn whoever_is_asked_for_by_a_number_with_rules_is_the_one_of_the_hour() {
    let late = Rule { closed: Some("office".into()), ..rule(Route::Target("sip:late@x".into())) };
    let mut directory = planned(vec![late]);
    let plan = directory.plans.get_mut("100").unwrap();
    plan.otherwise = Route::Agent(agent("cyd"));
    let mut script = Script::with(directory);
    let call = script.talks_with("ana");
    script.is_ready("cyd");
    script.consults("ana", call, "100").unwrap();
    assert_eq!(script.offered_to(call).as_deref(), Some("cyd"));
    script.reconnects("ana", call).unwrap();
    script.after_seconds(2 * 3_600);
    script.consults("ana", call, "100").unwrap();
    assert_eq!(script.offered_to(call), None);
    assert!(script.story(call).last().unwrap().ends_with("invites sip:late@x"));
}

#[test]
fn a_number_can_stand_for_all_that_begin_like_it() {
    let mut directory = directory();
    for (number, status) in [("49", 401), ("4930", 402), ("493012", 403)] {
        directory.numbers.insert(number.into(), Route::Reject(status));
        directory.ranges.insert(number.into());
    }
    directory.ranges.remove("493012");
    let leads = |number: &str| match directory.route_of(number) {
        Some(Route::Reject(status)) => *status,
        _ => 0,
    };
    let led = ["4", "49", "491", "4930", "49301", "493012", "4930123"].map(leads);
    assert_eq!(led, [0, 401, 401, 402, 402, 403, 402]);
}

#[test]
fn plans_that_lead_nowhere_or_in_a_circle_are_refused() {
    let mut directory = planned(vec![rule(Route::Queue(queue("sales")))]);
    let sales = directory.queues.get_mut(&queue("sales")).unwrap();
    sales.distribution.detours.closed = Some(Route::Plan("100".into()));
    let circle = DirectoryError::OverflowCircle { queue: queue("sales") };
    assert_eq!(directory.check(), Err(circle));
    let from = || "the plan of number 100".to_owned();
    let mut directory = planned(Vec::new());
    directory.plans.get_mut("100").unwrap().otherwise = Route::Plan("100".into());
    let number = "100".into();
    assert_eq!(directory.check(), Err(DirectoryError::NoSuchPlan { from: from(), number }));
    let mut directory = planned(Vec::new());
    let rules = &mut directory.plans.get_mut("100").unwrap().rules;
    rules.push(Rule { open: Some("shop".into()), ..rule(Route::Echo) });
    assert!(matches!(directory.check(), Err(DirectoryError::NoSuchCalendar { .. })));
}
