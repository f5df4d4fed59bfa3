//! Calls to one person: forwarding by their settings and by their phone, voicemail, loops and limits.

use tandem_center::directory::AnswersOn;
use tandem_center::flow::IvrResult;
use tandem_center::fraud::Scope;
use tandem_center::{
    CallId, CallResult, Command, Directory, LegWant, Reply, Route, Seen, SessionId,
};

use crate::fraud::{calls, closed};
use crate::people::{config_of, extensions, forwarding_of};
use crate::script::{NODE, Script, agent, leg, person, queue};
use crate::trunks::goes_by;

fn to(name: &str) -> Option<Route> {
    Some(Route::Agent(agent(name)))
}

fn outside(number: &str) -> Option<Route> {
    Some(Route::Outside(number.into()))
}

fn refused(status: u16) -> Option<LegWant> {
    Some(LegWant::Refused { status })
}

/// Adds so many people, whose ids and numbers are `p0`, `p1` and so on.
fn add_people(all: &mut Directory, count: usize) {
    for name in (0..count).map(|n| format!("p{n}")) {
        all.agents.insert(agent(&name), person(AnswersOn::Desk, &[]));
        all.numbers.insert(name.as_str().into(), Route::Agent(agent(&name)));
    }
}

/// The phone that rings on this leg answers with 302.
fn redirects(script: &mut Script, call: CallId, number: u16, to: &str) -> Reply {
    script.gives(Seen::Forwarded { leg: leg(number), to: to.into() }.of(call))
}

fn cyd_rings() -> (Script, CallId) {
    let mut script = Script::changed(|_| ());
    script.is_ready("cyd");
    let call = script.dials("cyd");
    (script, call)
}

#[test]
fn each_reason_has_its_own_destination() {
    type Case = fn(&mut Script, CallId);
    let (busy, no_answer, signed_out) = ("+1", "+2", "+3");
    let cases: [(Case, &str); 7] = [
        (|script, call| _ = script.fails(call, 1, 486), busy),
        (|script, call| _ = script.declines("cyd", call).unwrap(), busy),
        (|script, call| _ = script.fails(call, 1, 480), no_answer),
        (|script, _| script.after_seconds(20), no_answer),
        (|script, call| _ = script.fails(call, 1, 503), signed_out),
        (|script, _| script.signs_out("cyd"), signed_out),
        (|script, call| _ = redirects(script, call, 1, "nowhere"), no_answer),
    ];
    let centre = || {
        Script::changed(|all| {
            let cyd = forwarding_of(all, "cyd");
            (cyd.busy, cyd.no_answer, cyd.signed_out) =
                (outside("01"), outside("02"), outside("03"));
        })
    };
    for (case, wanted) in cases {
        let mut script = centre();
        script.is_ready("cyd");
        let call = script.dials("cyd");
        case(&mut script, call);
        assert_eq!(goes_by(&script, call, 2), Some(("carrier".into(), wanted.into())));
        assert_eq!(script.agent("cyd").state.call(), None);
    }
    let mut script = centre();
    let early = script.dials("cyd");
    script.is_ready("cyd");
    let [_, second] = [script.dials("cyd"), script.dials("cyd")];
    let sent = [early, second].map(|call| goes_by(&script, call, 1).unwrap().1);
    assert_eq!(sent, [signed_out.into(), busy.into()]);
}

#[test]
fn a_call_is_forwarded_to_a_colleague_or_a_queue() {
    let mut script = Script::changed(|all| {
        forwarding_of(all, "ana").signed_out = to("cyd");
        forwarding_of(all, "cyd").no_answer = Some(Route::Queue(queue("sales")));
        config_of(all, "cyd").queues.clear();
    });
    script.is_ready("cyd");
    let call = script.dials("ana");
    script.has_noted(call, "ana forwards it to agent cyd");
    assert_eq!(script.offered_to(call).as_deref(), Some("cyd"));
    script.after_seconds(25);
    script.is_ready("bob");
    script.takes("bob", call);
    script.caller_hangs_up(call);
    assert_eq!((script.cdr().result, script.cdr().wait_ms), (CallResult::Answered, 5_000));
}

#[test]
fn a_queues_caller_is_not_forwarded_with_the_agents_own_calls() {
    let mut script = Script::changed(|all| {
        let cyd = forwarding_of(all, "cyd");
        (cyd.no_answer, cyd.voicemail) = (outside("02"), true);
    });
    script.is_ready("cyd");
    let call = script.dials("sales");
    script.after_seconds(15);
    assert_eq!(script.call(call).phase_name(), "waiting");
    script.is_ready("cyd");
    redirects(&mut script, call, 2, "0123");
    script.has_noted(call, "a phone forwards only direct calls");
    assert_eq!((script.call(call).phase_name(), &*script.reason("cyd")), ("waiting", "no answer"));
}

#[test]
fn without_a_destination_the_caller_can_leave_voicemail() {
    let mut script = Script::changed(|all| forwarding_of(all, "ana").voicemail = true);
    let call = script.dials("ana");
    assert_eq!(script.wants(call, 0), Some(LegWant::Answered));
    script.leaves_voicemail(call);
    assert_eq!(script.record_of(call).result, CallResult::LeftMessage);
    assert_eq!(script.mailbox("@ana"), ["voicemail 100"]);

    for (number, result, said) in [
        ("201", IvrResult::Finished, "Your message has been saved. Goodbye."),
        ("202", IvrResult::NoInput, "No message was recorded. Goodbye."),
    ] {
        let call = script.dials_from(number, "ana");
        script.is_told(call);
        script.acts(call, result);
        assert_eq!(script.is_told(call), said);
        assert!(script.call(call).has_ended());
    }
    assert_eq!(script.mailbox("@ana"), ["voicemail 100", "voicemail 201", "missed-call 202"]);
}

#[test]
fn a_loop_ends_with_its_reason_or_in_the_first_voicemail() {
    for has_voicemail in [false, true] {
        let mut script = Script::changed(|all| {
            forwarding_of(all, "ana").signed_out = to("bob");
            let bob = forwarding_of(all, "bob");
            (bob.signed_out, bob.voicemail) = (to("ana"), has_voicemail);
        });
        let call = script.dials("ana");
        script.has_noted(call, "forwarding stops at ana: it leads in a circle");
        if has_voicemail {
            script.leaves_voicemail(call);
            assert_eq!(script.mailbox("@bob"), ["voicemail 100"]);
        } else {
            assert_eq!(script.wants(call, 0), refused(482));
            assert_eq!(script.mailbox("@ana"), ["missed-call 100"]);
        }
    }
}

#[test]
fn a_loop_through_a_full_queue_ends() {
    let mut script = Script::changed(|all| {
        let sales = all.queues.get_mut(&queue("sales")).unwrap();
        (sales.max_length, sales.overflow) = (1, to("ana"));
        forwarding_of(all, "ana").signed_out = Some(Route::Queue(queue("sales")));
    });
    let [_, call] = [script.dials("sales"), script.dials("sales")];
    assert_eq!(script.wants(call, 0), refused(482));
}

#[test]
fn a_loop_through_a_trunk_ends_after_three_rounds() {
    let mut script = Script::changed(|all| forwarding_of(all, "ana").signed_out = outside("0123"));
    // The carrier brings each forwarded call back as a new one.
    let rounds = [(); 4].map(|()| script.dials("ana"));
    let goes_out = rounds.map(|call| goes_by(&script, call, 1).is_some());
    assert_eq!(goes_out, [true, true, true, false]);
    script.has_noted(rounds[3], "forwarding stops at ana");
}

#[test]
fn a_call_tries_at_most_five_people() {
    let mut script = Script::changed(|all| {
        add_people(all, 6);
        for n in 0..5 {
            forwarding_of(all, &format!("p{n}")).signed_out = to(&format!("p{}", n + 1));
        }
    });
    script.is_ready("p5");
    let call = script.dials("p0");
    script.has_noted(call, "forwarding stops at p5: it has been through 5 people");
    let call = script.dials("p1");
    assert_eq!(script.offered_to(call).as_deref(), Some("p5"));
}

#[test]
fn many_calls_are_forwarded_when_their_desks_are_lost_together() {
    let names: Vec<String> = (0..10).map(|n| format!("p{n}")).collect();
    let mut script = Script::changed(|all| {
        add_people(all, names.len());
        all.session_grace_seconds = 5;
        for name in &names {
            forwarding_of(all, name).signed_out = Some(Route::Queue(queue("sales")));
        }
    });
    for (session, name) in (1..).zip(&names) {
        script.signs_in(name, session);
        script.dials(name);
        script.gives(Command::SessionLost { session: SessionId(session), node: NODE });
    }
    script.after_seconds(5);
    assert_eq!(script.center.queue(&queue("sales")).unwrap().length(), names.len());
}

#[test]
fn forwarding_counts_against_the_limits_of_who_forwards() {
    let mut script = Script::changed(|all| {
        let ana = forwarding_of(all, "ana");
        (ana.signed_out, ana.voicemail) = (outside("0123"), true);
    });
    script.limits(Scope::Agent, calls(1));
    let first = script.dials("ana");
    script.answers(first, 1);
    script.after_seconds(30);
    assert_eq!(script.used(Scope::Agent, "ana"), (1, 30));
    let second = script.dials("ana");
    script.leaves_voicemail(second);
    assert_eq!(script.used(Scope::Trunk, "carrier").0, 1);
}

#[test]
fn a_transfer_that_is_forwarded_in_vain_comes_back() {
    let mut script = Script::changed(|all| forwarding_of(all, "cyd").signed_out = outside("0123"));
    let call = script.talks_with("ana");
    script.transfers("ana", call, Some("cyd")).unwrap();
    script.fails(call, 2, 486);
    script.takes("ana", call);
}

#[test]
fn a_phone_forwards_a_direct_call_and_its_agent_stays_ready() {
    let (mut script, call) = cyd_rings();
    assert_eq!(redirects(&mut script, call, 1, "0123"), Reply::Done);
    assert_eq!(goes_by(&script, call, 2), Some(("carrier".into(), "+123".into())));
    assert_eq!((script.state("cyd"), script.used(Scope::Agent, "cyd").0), ("ready", 1));
    assert_eq!(redirects(&mut script, call, 1, "0123"), Reply::Already);

    let (mut script, call) = cyd_rings();
    script.is_ready("ana");
    redirects(&mut script, call, 1, "ana");
    script.takes("ana", call);
}

#[test]
fn a_phone_does_not_forward_to_itself_or_to_a_closed_number() {
    let (mut script, call) = cyd_rings();
    redirects(&mut script, call, 1, "cyd");
    assert_eq!(script.wants(call, 0), refused(482));

    let (mut script, call) = cyd_rings();
    script.limits(Scope::Agent, closed());
    redirects(&mut script, call, 1, "0882123456789");
    assert_eq!(script.wants(call, 0), refused(480));
    assert_eq!(script.used(Scope::Trunk, "carrier").0, 0);
}

#[test]
fn a_phone_does_not_forward_to_an_emergency_number() {
    for number in ["112", "0112"] {
        let mut script = Script::changed(|all| all.outbound[0].add = "".into());
        script.is_ready("cyd");
        let call = script.dials("cyd");
        redirects(&mut script, call, 1, number);
        script.has_noted(call, "no call is forwarded to an emergency number");
        assert_eq!(script.wants(call, 0), refused(480));
    }
}

#[test]
fn a_consultation_follows_a_phones_forwarding_until_it_loops() {
    let mut script = Script::changed(|all| config_of(all, "bob").answers_on = AnswersOn::Phone);
    let call = script.talks_with("ana");
    script.is_ready("cyd");
    script.is_ready("bob");
    script.consults("ana", call, "cyd").unwrap();
    redirects(&mut script, call, 2, "bob");
    assert_eq!((script.offered_to(call).as_deref(), script.state("cyd")), (Some("bob"), "ready"));
    redirects(&mut script, call, 3, "cyd");
    redirects(&mut script, call, 4, "bob");
    script.has_noted(call, "forwarding stops at cyd: it leads in a circle");
    assert_eq!((script.call(call).phase_name(), script.state("ana")), ("connected", "talking"));
}

#[test]
fn version_5_refuses_the_caller_and_cannot_write_the_new_settings() {
    let mut script = Script::of_version(5, extensions());
    let call = script.dials("ana");
    assert_eq!(script.cdr().status, Some(480));
    assert_eq!((&script.call(call).missed_by, script.call(call).tried_people.len()), (&None, 0));
    let changes: [fn(&mut Directory); 2] = [
        |all| forwarding_of(all, "ana").voicemail = true,
        |all| config_of(all, "ana").device = "tel:0123".into(),
    ];
    for change in changes {
        let mut all = extensions();
        change(&mut all);
        assert!(Command::Configure(Box::new(all)).encode(5).is_err());
    }
}

#[test]
fn a_direct_call_that_is_missed_or_declined_leaves_the_agent_in_the_queues() {
    let (mut script, _) = cyd_rings();
    script.after_seconds(20);
    assert_eq!(script.state("cyd"), "ready");

    let (mut script, call) = cyd_rings();
    script.fails(call, 1, 486);
    assert_eq!(script.state("cyd"), "ready");

    let (mut script, call) = cyd_rings();
    script.fails(call, 1, 500);
    assert_eq!(script.reason("cyd"), "phone failed");
}
