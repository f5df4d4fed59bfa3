//! Virtual hold: callers are let go, keep their place, and are called when it is their turn.

use tandem_center::flow::IvrResult;
use tandem_center::record::SegmentEnd;
use tandem_center::{
    AgentCommand, CallId, CallResult, Cause, Command, Directory, Happened, Hears, LegWant, NodeId,
    Rejected, Reply, Role, Seen,
};

use crate::script::{NODE, Script, agent, directory, queue};

/// Any key lets the caller go.
const HOLD: &str = r#"
start = "keys"
[steps.keys]
do = "menu"
retries = 10
choices = { 1 = "at_home", 2 = "elsewhere" }
on_failure = "sorry"
[steps.at_home]
do = "call_back"
number = "0{caller_number}"
on_failure = "sorry"
[steps.elsewhere]
do = "call_back"
number = "12345"
on_failure = "sorry"
[steps.sorry]
do = "play"
prompts = "Sorry."
next = "keys"
"#;

pub(crate) fn with_call_backs() -> Directory {
    let mut directory = directory();
    directory.flows.insert("hold".into(), HOLD.into());
    let sales = directory.queues.get_mut(&queue("sales")).expect("it is there");
    sales.waiting_flow = Some("hold".into());
    sales.call_backs.retry_seconds = 600;
    sales.call_backs.tries = 2;
    directory
}

/// The caller presses a key, and the BYE is over.
pub(crate) fn lets_go(script: &mut Script, call: CallId) {
    let seq = script.call(call).wants().act.expect("the caller is in a flow").seq;
    let result = IvrResult::Digits { digits: "1".into() };
    script.gives(Seen::Ivr { seq, result }.of(call));
    assert_eq!(script.wants(call, 0), Some(LegWant::Gone { cause: Cause::FlowEnded }));
    let (leg, cause) = (tandem_center::LegNumber::FIRST, Cause::PeerGone);
    assert_eq!(script.gives(Seen::LegEnded { leg, cause }.of(call)), Reply::Already);
    assert_eq!(script.wants(call, 0), None, "nobody is on the line");
    assert_eq!(script.call(call).phase_name(), "to be called back");
}

/// Somebody else than the one who was let go.
fn another_dials(script: &mut Script, number: &str) -> CallId {
    let mut arrived = script.arrived("sales");
    arrived.caller.number = number.into();
    let call = arrived.call;
    script.gives(Command::Arrived(Box::new(arrived)));
    call
}

/// One who is at home, and ana, whose phone has just answered.
fn calls_home(script: &mut Script) -> CallId {
    let call = script.dials("sales");
    lets_go(script, call);
    script.is_ready("ana");
    assert_eq!(script.accepts("ana", call), Ok(Reply::Done));
    script.answers(call, 1);
    call
}

#[test]
fn a_caller_goes_home_keeps_the_place_and_is_called_when_an_agent_is_there() {
    let mut script = Script::with(with_call_backs());
    let (first, second) = (script.dials("sales"), another_dials(&mut script, "200"));
    lets_go(&mut script, first);
    // Longer than anybody may wait on the line.
    script.after_seconds(130);
    assert!(script.call(second).has_ended());
    let third = another_dials(&mut script, "300");
    assert_eq!(script.center.position(script.call(third)).unwrap().0, 2);
    script.is_ready("ana");
    let [Happened::Offered { call, at_phone: false, .. }] = script.told("ana")[..] else {
        panic!()
    };
    assert_eq!((call.call, call.call_back.as_deref()), (first, Some("0100")));

    script.accepts("ana", first).unwrap();
    script.answers(first, 1);
    assert_eq!(script.state("ana"), "reserved");
    assert!(matches!(script.told("ana")[..], [Happened::Delivered { .. }]));
    assert_eq!(script.hears(first, 1), Some(Hears::Ringback));
    let Some(LegWant::Invited { role, target, shows, .. }) = script.wants(first, 2) else {
        panic!()
    };
    assert_eq!((role, &*target, &*shows.number), (Role::Trunk("carrier".into()), "+100", "555000"));

    script.after_seconds(7);
    script.answers(first, 2);
    assert_eq!(script.state("ana"), "talking");
    assert_eq!(script.hears(first, 1), Some(Hears::Leg(tandem_center::LegNumber(2))));
    assert!(script.call(first).wants().record.is_some(), "as the queue says");
    script.after_seconds(60);
    script.ends(first, 2);
    let cdr = script.cdr();
    assert_eq!(
        (cdr.result, cdr.talk_ms, cdr.agent.clone()),
        (CallResult::Answered, 60_000, Some(agent("ana")))
    );
    assert_eq!((cdr.ends()[0], cdr.segments.len()), (SegmentEnd::Answered, 2));
    assert_eq!(script.state("ana"), "in wrap-up");
}

#[test]
fn a_customer_who_does_not_answer_costs_the_agent_nothing_and_keeps_the_place() {
    let mut script = Script::with(with_call_backs());
    let call = calls_home(&mut script);
    let ticket = script.ticket(call);
    let other = another_dials(&mut script, "200");
    script.after_seconds(40);
    assert_eq!(script.wants(call, 2), Some(LegWant::Gone { cause: Cause::NoAnswer }));
    assert!(matches!(script.wants(call, 1), Some(LegWant::Gone { .. })), "ana's phone is let go");
    // She is free at once, and the next caller is hers.
    assert_eq!(script.offered_to(other).as_deref(), Some("ana"));
    assert_eq!((script.ticket(call), script.call(call).redirects), (ticket, 0));
    assert_eq!(script.call(call).call_back().map(|back| back.tries), Some(1));
    script.accepts("ana", other).unwrap();
    script.answers(other, 1);
    script.hangs_up("ana", other).unwrap();
    script.after_seconds(11);
    assert_eq!((script.state("ana"), script.offered_to(call)), ("ready", None), "it rests");
    script.after_seconds(600);
    assert_eq!(script.offered_to(call).as_deref(), Some("ana"));

    let invited = script.call(call).next_leg;
    script.accepts("ana", call).unwrap();
    script.answers(call, invited);
    script.fails(call, invited + 1, 486);
    let cdr = script.cdr();
    assert_eq!((cdr.result, cdr.cause), (CallResult::NotReached, Cause::Refused { status: 486 }));
    assert_eq!(cdr.ends(), [SegmentEnd::Refused]);
    assert_eq!(script.state("ana"), "ready");
}

#[test]
fn an_agent_who_hangs_up_before_the_customer_answers_ends_that_try() {
    for at_desk in [true, false] {
        let mut script = Script::with(with_call_backs());
        let call = calls_home(&mut script);
        if at_desk {
            script.hangs_up("ana", call).unwrap();
        } else {
            script.ends(call, 1);
        }
        assert_eq!(script.state("ana"), "ready");
        assert!(matches!(script.wants(call, 2), Some(LegWant::Gone { .. })));
        assert_eq!(script.call(call).phase_name(), "to be called back");
        script.after_seconds(601);
        assert_eq!(script.offered_to(call).as_deref(), Some("ana"));
    }
}

#[test]
fn without_a_free_trunk_the_call_rests_and_no_try_is_counted() {
    let mut script = Script::with(with_call_backs());
    let call = script.dials("sales");
    lets_go(&mut script, call);
    let mut without = with_call_backs();
    without.outbound.clear();
    script.gives(Command::Configure(Box::new(without)));
    script.is_ready("ana");
    script.accepts("ana", call).unwrap();
    script.answers(call, 1);
    let back = script.call(call).call_back().cloned().unwrap();
    assert_eq!((back.tries, back.rests_until), (0, Some(script.now.plus_seconds(600))));
    assert_eq!(script.state("ana"), "ready");
}

#[test]
fn who_cannot_be_called_goes_on_in_the_flow() {
    let mut script = Script::with(with_call_backs());
    let call = script.dials("sales");
    let seq = script.call(call).wants().act.unwrap().seq;
    let result = IvrResult::Digits { digits: "2".into() };
    script.gives(Seen::Ivr { seq, result }.of(call));
    assert_eq!(script.wants(call, 0), Some(LegWant::Answered));
    assert_eq!(script.story(call).last().unwrap(), "came to step sorry");
}

#[test]
fn a_callback_keeps_its_place_when_a_colleague_calls_from_the_same_number() {
    let mut script = Script::of_version(7, with_call_backs());
    let promised = script.dials("sales");
    lets_go(&mut script, promised);
    let colleague = script.dials("sales");
    let place = |script: &Script, call| script.center.position(script.call(call)).unwrap().0;
    assert_eq!((place(&script, promised), place(&script, colleague)), (1, 2));
    script.caller_hangs_up(colleague);
    assert_eq!(script.call(promised).phase_name(), "to be called back");
    let another = script.dials("sales");
    lets_go(&mut script, another);
    script.is_ready("ana");
    assert_eq!(script.offered_to(promised).as_deref(), Some("ana"));
    assert_eq!(script.call(another).phase_name(), "to be called back");
}

#[test]
fn in_version_6_who_calls_again_comes_to_the_old_place() {
    let mut script = Script::of_version(6, with_call_backs());
    let first = script.dials("sales");
    let ticket = script.ticket(first);
    lets_go(&mut script, first);
    let before = another_dials(&mut script, "200");
    script.after_seconds(60);
    let again = script.dials("sales");
    assert_eq!(script.ticket(again), ticket);
    assert_eq!(script.cdr().call, first);
    assert_eq!(
        (script.cdr().ends(), script.cdr().cause),
        (vec![SegmentEnd::FlowedOut], Cause::Transferred)
    );
    assert_eq!(script.center.position(script.call(before)).unwrap().0, 2);
}

#[test]
fn a_call_back_survives_its_node_at_every_moment() {
    let lost = |script: &mut Script| {
        script.gives(Command::NodeLost { node: NODE, silent_ms: 0 });
    };
    for moment in 0..4 {
        let mut script = Script::with(with_call_backs());
        for node in [NODE, NodeId(2)] {
            script.gives(Command::NodeUp { node, homes: Vec::new(), sockets_are_lost: false });
        }
        let call = script.dials("sales");
        let seq = script.call(call).wants().act.unwrap().seq;
        let result = IvrResult::Digits { digits: "1".into() };
        script.gives(Seen::Ivr { seq, result }.of(call));
        if moment == 0 {
            lost(&mut script);
            let want = script.wants(call, 0);
            assert_eq!(
                want,
                Some(LegWant::Gone { cause: Cause::FlowEnded }),
                "the adopter says it"
            );
        }
        script.is_ready("ana");
        if moment == 1 {
            lost(&mut script);
        }
        script.accepts("ana", call).unwrap();
        script.answers(call, 1);
        if moment == 2 {
            lost(&mut script);
            assert!(matches!(script.wants(call, 2), Some(LegWant::Invited { .. })));
        }
        script.answers(call, 2);
        if moment == 3 {
            lost(&mut script);
        }
        assert_eq!((script.call(call).owner, script.state("ana")), (NodeId(2), "talking"));
    }
}

#[test]
fn a_call_back_ends_with_the_day_and_with_a_supervisor() {
    let mut directory = with_call_backs();
    let mut sue = directory.agents[&agent("bob")].clone();
    sue.role = tandem_center::directory::Role::Supervisor;
    directory.agents.insert(agent("sue"), sue);
    let mut script = Script::with(directory);
    let first = script.dials("sales");
    lets_go(&mut script, first);
    script.after_seconds(8 * 3_600);
    assert!(script.call(first).has_ended());
    let second = script.dials("sales");
    lets_go(&mut script, second);
    let refused = script.hangs_up("ana", second);
    assert!(matches!(refused, Err(Rejected::NotYourCall { .. })), "{refused:?}");
    script.hangs_up("sue", second).unwrap();
    assert_eq!((script.cdr().result, script.cdr().cause), (CallResult::NotReached, Cause::HungUp));
}

#[test]
fn a_call_back_can_be_moved_and_not_sent_elsewhere() {
    let mut directory = with_call_backs();
    directory.queues.insert(queue("other"), tandem_center::directory::QueueConfig::default());
    let mut sue = directory.agents[&agent("ana")].clone();
    sue.role = tandem_center::directory::Role::Supervisor;
    sue.queues = vec![queue("other")];
    directory.agents.insert(agent("sue"), sue);
    let mut script = Script::with(directory.clone());
    let call = script.dials("sales");
    let ticket = script.ticket(call);
    lets_go(&mut script, call);
    let (by, command) = (agent("sue"), script.next_command());
    script.gives(AgentCommand::MoveToQueue { call, queue: queue("other") }.by(by, command));
    assert_eq!((script.ticket(call), script.call(call).call_back().is_some()), (ticket, true));
    script.is_ready("sue");
    let (by, command) = (agent("sue"), script.next_command());
    let deflected =
        script.tries(AgentCommand::Deflect { call, to: "service".into() }.by(by, command));
    assert!(matches!(deflected, Err(Rejected::WrongPhase { .. })), "nobody is on the line");
    // Its queue goes, and there is nowhere else to wait.
    directory.queues.remove(&queue("other"));
    directory.agents.remove(&agent("sue"));
    script.gives(Command::Configure(Box::new(directory)));
    assert_eq!(script.cdr().result, CallResult::NotReached);
}
