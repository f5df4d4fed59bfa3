//! Agents dial: their own phone first, then the number, through a trunk or inside.

use tandem_center::numbering::Numbering;
use tandem_center::{
    AgentCommand, Arrived, CallResult, Cause, Center, Command, Direction, Directory, Happened,
    Hears, LegWant, Rejected, Reply, Role, Route, Side, WantedState,
};

use crate::script::{Script, agent, directory, invited, leg, not_ready};

#[test]
fn an_agent_calls_through_a_trunk() {
    let mut script = Script::new();
    script.is_ready("ana");
    let call = script.agent_dials("ana", "0123").unwrap();
    assert_eq!(script.last.reply, Reply::Dialing { call });
    assert_eq!(invited(script.wants(call, 0)), ("sip:phone@127.0.0.1".to_owned(), true));
    assert_eq!(script.state("ana"), "reserved");

    script.answers(call, 0);
    assert_eq!(script.told("ana"), [&Happened::Delivered { agent: agent("ana"), call }]);
    let Some(LegWant::Invited { role, target, shows, ring_seconds, .. }) = script.wants(call, 1)
    else {
        panic!("{:?}", script.call(call).wants())
    };
    assert_eq!((role, &*target), (Role::Trunk("carrier".into()), "+123"));
    assert_eq!((&*shows.number, ring_seconds), ("555000", 40));
    assert_eq!(script.hears(call, 0), Some(Hears::Ringback));

    script.now = script.now.plus_seconds(8);
    script.answers(call, 1);
    assert_eq!(script.hears(call, 0), Some(Hears::Leg(leg(1))));
    assert!(script.call(call).wants().record.is_some(), "the trunk is recorded");
    script.now = script.now.plus_seconds(30);
    script.ends(call, 1);
    let cdr = script.cdr();
    assert_eq!((cdr.direction, cdr.result), (Direction::Outbound, CallResult::Answered));
    assert_eq!((cdr.ended_by, cdr.talk_ms), (Side::Called, 30_000));
    assert_eq!((&*cdr.to, &cdr.agent), ("0123", &Some(agent("ana"))));
    assert_eq!(script.wants(call, 0), Some(LegWant::Gone { cause: Cause::PeerGone }));
    assert_eq!(script.state("ana"), "in wrap-up");
    script.after_seconds(5);
    assert_eq!(script.state("ana"), "ready");
}

#[test]
fn an_agent_with_a_number_of_their_own_shows_it() {
    let mut directory = directory();
    directory.agents.get_mut(&agent("ana")).unwrap().shows = Some("555123".into());
    let mut script = Script::with(directory);
    script.is_ready("ana");
    let call = script.agent_dials("ana", "0123").unwrap();
    assert_eq!(&*script.call(call).caller.number, "555123");
    script.answers(call, 0);
    assert_eq!(&*script.call(call).legs[&leg(1)].shows.number, "555123");
}

#[test]
fn a_number_that_does_not_answer_frees_the_agent() {
    let mut script = Script::new();
    script.signs_in("ana", 1);
    script.becomes("ana", not_ready("calling back"));
    let call = script.agent_dials("ana", "0123").unwrap();
    script.answers(call, 0);
    script.after_seconds(40);
    assert_eq!((script.cdr().result, script.cdr().ended_by), (CallResult::NoAnswer, Side::System));
    assert_eq!(script.wants(call, 1), Some(LegWant::Gone { cause: Cause::NoAnswer }));
    assert_eq!(script.state("ana"), "in wrap-up", "there is something to note");
    let (disposition, command) = ("not there".into(), script.next_command());
    let agent = agent("ana");
    let dispose = AgentCommand::Dispose { call, disposition, note: None }.by(agent, command);
    assert_eq!(script.gives(dispose), Reply::Done);
    script.after_seconds(5);
    assert_eq!(script.reason("ana"), "calling back");
}

#[test]
fn a_busy_number_frees_the_agent() {
    let mut script = Script::new();
    script.is_ready("ana");
    let call = script.agent_dials("ana", "0123").unwrap();
    script.answers(call, 0);
    script.fails(call, 1, 486);
    assert_eq!((script.cdr().result, script.cdr().ended_by), (CallResult::Busy, Side::Called));
    assert_eq!(
        script.wants(call, 0),
        Some(LegWant::Gone { cause: Cause::Refused { status: 486 } })
    );
    assert_eq!(script.state("ana"), "in wrap-up");
}

#[test]
fn an_own_phone_that_fails_ends_the_attempt() {
    let mut script = Script::new();
    script.is_ready("ana");
    let call = script.agent_dials("ana", "0123").unwrap();
    script.fails(call, 0, 480);
    assert_eq!((script.cdr().result, script.cdr().ended_by), (CallResult::Failed, Side::System));
    assert_eq!((script.wants(call, 1), script.state("ana")), (None, "ready"));

    let _call = script.agent_dials("ana", "0123").unwrap();
    script.after_seconds(10);
    assert_eq!(script.cdr().result, CallResult::NoAnswer);
    assert_eq!(script.state("ana"), "ready");
}

#[test]
fn an_agent_gives_up_dialling() {
    for own_phone_answered in [false, true] {
        let mut script = Script::new();
        script.is_ready("ana");
        let call = script.agent_dials("ana", "0123").unwrap();
        if own_phone_answered {
            script.answers(call, 0);
        }
        assert_eq!(script.hangs_up("ana", call), Ok(Reply::Done));
        assert_eq!(
            (script.cdr().result, script.cdr().ended_by),
            (CallResult::Abandoned, Side::Agent)
        );
        assert_eq!(script.wants(call, 0), Some(LegWant::Gone { cause: Cause::HungUp }));
        let expected = if own_phone_answered { "in wrap-up" } else { "ready" };
        assert_eq!(script.state("ana"), expected);
    }
}

#[test]
fn the_own_phone_hangs_up_while_the_number_rings() {
    let mut script = Script::new();
    script.is_ready("ana");
    let call = script.agent_dials("ana", "0123").unwrap();
    script.answers(call, 0);
    script.ends(call, 0);
    assert_eq!(script.wants(call, 1), Some(LegWant::Gone { cause: Cause::PeerGone }));
    assert_eq!(script.cdr().result, CallResult::Abandoned);
}

#[test]
fn nobody_dials_in_a_call_or_without_a_desk() {
    let mut script = Script::new();
    let rejected = script.agent_dials("bob", "0123");
    assert!(matches!(rejected, Err(Rejected::WrongState { is: "logged out", .. })));
    script.talks_with("ana");
    let rejected = script.agent_dials("ana", "0123");
    assert!(matches!(rejected, Err(Rejected::WrongState { is: "talking", .. })));
}

#[test]
fn a_number_that_no_rule_knows_is_rejected() {
    let mut script = Script::new();
    script.is_ready("ana");
    let rejected = script.agent_dials("ana", "9123");
    assert_eq!(rejected, Err(Rejected::NoWayTo { number: "9123".into() }));
}

#[test]
fn one_agent_calls_another() {
    let mut script = Script::new();
    script.is_ready("bob");
    script.is_ready("cyd");
    let call = script.agent_dials("bob", "cyd").unwrap();
    script.answers(call, 0);
    assert_eq!((script.state("cyd"), script.hears(call, 0)), ("reserved", Some(Hears::Ringback)));
    script.answers(call, 1);
    assert_eq!((script.state("bob"), script.state("cyd")), ("talking", "talking"));
    // Either may hold.
    script.holds("cyd", call).unwrap();
    assert_eq!((script.state("bob"), script.state("cyd")), ("talking", "held"));
    script.holds("bob", call).unwrap();
    assert_eq!(script.state("bob"), "held");
    script.hangs_up("cyd", call).unwrap();
    assert_eq!((script.state("bob"), script.state("cyd")), ("ready", "ready"));
}

#[test]
fn an_agent_who_dials_from_wrap_up_goes_back_to_what_they_wished_for() {
    let mut script = Script::new();
    let call = script.talks_with("ana");
    script.becomes("ana", not_ready("lunch"));
    script.hangs_up("ana", call).unwrap();
    assert_eq!(script.state("ana"), "in wrap-up");
    let call = script.agent_dials("ana", "0123").unwrap();
    script.answers(call, 0);
    script.fails(call, 1, 503);
    script.after_seconds(5);
    assert_eq!(script.reason("ana"), "lunch");
    assert_eq!(script.becomes("ana", WantedState::Ready), Reply::Done);
}

#[test]
fn who_dials_at_the_phone_is_in_a_call_for_all_others() {
    let mut script = Script::new();
    script.is_ready("ana");
    let call = script.phone_dials("ana", "service");
    assert_eq!(script.state("ana"), "talking");
    let told = script.told("ana");
    assert!(matches!(told[..], [Happened::Dialing { .. }, Happened::Delivered { .. }]), "{told:?}");
    let waiting = script.dials("sales");
    assert_eq!(script.offered_to(waiting), None, "ana is at the phone");
    script.answers(call, 1);
    script.hangs_up("ana", call).unwrap();
    let cdr = script.cdr();
    assert_eq!((cdr.direction, &cdr.agent), (Direction::Outbound, &Some(agent("ana"))));
    assert_eq!(script.offered_to(waiting).as_deref(), Some("ana"));
}

#[test]
fn an_agents_phone_dials_outside_and_colleagues_and_a_callers_does_not() {
    let mut script = Script::new();
    script.is_ready("ana");
    let call = script.phone_dials("ana", "0123");
    let Some(LegWant::Invited { role, target, .. }) = script.wants(call, 1) else { panic!() };
    assert_eq!((role, &*target), (Role::Trunk("carrier".into()), "+123"));
    script.caller_hangs_up(call);
    script.is_ready("bob");
    let call = script.phone_dials("ana", "bob");
    assert_eq!(script.offered_to(call).as_deref(), Some("bob"));
    for number in ["0123", "bob"] {
        let call = script.dials(number);
        assert_eq!(script.wants(call, 0), Some(LegWant::Refused { status: 404 }), "{number}");
    }
}

#[test]
fn the_phone_of_who_is_not_there_or_in_a_call_is_a_caller_like_others() {
    let mut script = Script::new();
    let call = script.phone_dials("ana", "service");
    assert_eq!(script.call(call).direction, Direction::Inbound);
    assert_eq!(script.state("ana"), "logged out");
    script.caller_hangs_up(call);
    let first = script.talks_with("ana");
    let second = script.phone_dials("ana", "echo");
    assert_eq!(script.agent("ana").state.call(), Some(first));
    script.caller_hangs_up(second);
    assert_eq!(script.state("ana"), "talking");
}

#[test]
fn a_number_leads_outside_through_a_trunk() {
    let mut directory = directory();
    directory.numbers.insert("night".into(), Route::Outside("0999".into()));
    let mut script = Script::with(directory.clone());
    let call = script.dials("night");
    let Some(LegWant::Invited { role, target, .. }) = script.wants(call, 1) else { panic!() };
    assert_eq!((role, &*target), (Role::Trunk("carrier".into()), "+999"));
    // An agent asks there, too.
    let talking = script.talks_with("ana");
    script.consults("ana", talking, "night").unwrap();
    assert_eq!(invited(script.wants(talking, 2)).0, "+999");

    directory.numbers.insert("night".into(), Route::Outside("1".into()));
    let error = directory.check().unwrap_err().to_string();
    assert_eq!(error, "number night leads to 1 outside, and no outbound rule does");
}

#[test]
fn a_trunk_that_is_recorded_records_who_comes_by_it_too() {
    let mut script = Script::new();
    script.signs_in("cyd", 77);
    for trunk in [None, Some("carrier".into())] {
        let is_recorded = trunk.is_some();
        let arrived = Arrived { trunk, ..script.arrived("service") };
        let call = arrived.call;
        script.gives(Command::Arrived(Box::new(arrived)));
        script.answers(call, 1);
        assert_eq!(script.call(call).wants().record.is_some(), is_recorded);
    }
}

#[test]
fn numbers_are_dialled_and_kept_without_what_people_put_between_digits() {
    let mut script = Script::new();
    let (country, national) = ("49".to_owned(), "0".to_owned());
    let numbering = Numbering { country, national, ..Numbering::default() };
    assert_eq!(script.gives(Command::Number(Box::new(numbering.clone()))), Reply::Done);
    assert_eq!(script.gives(Command::Number(Box::new(numbering))), Reply::Already);
    script.signs_in("ana", 1);
    let call = script.agent_dials("ana", "\u{202a}0 (711) 555-1601").unwrap();
    assert_eq!(&*script.call(call).called, "07115551601");
    // Another directory is compared by the same rule, and so is a state that is read again.
    let directory = Directory { reasons: [("tea".into(), "Tea".into())].into(), ..directory() };
    script.gives(Command::Configure(Box::new(directory)));
    let again = Center::load(&script.center.save()).unwrap();
    assert_eq!(again.state_hash(), script.center.state_hash());
    assert_eq!(again.directory().number("0711 5551601").writings().nth(1), Some("+497115551601"));
}
