//! What agents dial at a desk phone: signing in and out, picking up, and hearing voicemail.

use tandem_center::directory::Role;
use tandem_center::flow::{Action, IvrResult, Prompt};
use tandem_center::{AgentCommand, CallId, CallResult, Hears, LegWant, Record, Route};

use crate::people::{config_of, extensions, forwarding_of};
use crate::script::{Script, agent, leg, queue};

const NO_CALL: &str = "There is no call that you can pick up.";

/// Dials a code, and returns what is said.
fn code(script: &mut Script, name: &str, code: &str) -> String {
    let call = script.phone_dials(name, code);
    let said = script.is_told(call);
    assert!(script.call(call).has_ended(), "{:?}", script.story(call));
    said
}

/// The phone that dials this code gets the customer.
#[track_caller]
fn picks_up(script: &mut Script, name: &str, code: &str, call: CallId) {
    let dialled = script.phone_dials(name, code);
    assert_eq!(script.call(dialled).wants().moved, Some(leg(0)), "{:?}", script.story(dialled));
    assert_eq!(script.record_of(dialled).result, CallResult::IvrCompleted);
    let own = script.call(call).talking_leg_of(&agent(name)).expect("they talk");
    assert_eq!(script.hears(call, 0), Some(Hears::Leg(own)));
    assert_eq!((script.wants(call, 0), script.state(name)), (Some(LegWant::Answered), "talking"));
}

#[test]
fn an_agent_works_without_a_desk() {
    let mut script = Script::changed(|_| ());
    assert!(code(&mut script, "ana", "*46").starts_with("You are not signed in."));
    let call = script.dials("sales");
    assert_eq!(code(&mut script, "ana", "*45"), "You are ready for calls.");
    script.after_seconds(5);
    assert_eq!(script.offered_to(call), None, "the phone may still be off the hook");
    script.after_seconds(1);
    script.answers(call, 1);

    assert_eq!(code(&mut script, "ana", "*46"), "You are paused.");
    assert_eq!(script.state("ana"), "talking");
    script.caller_hangs_up(call);
    script.after_seconds(10);
    assert_eq!(script.reason("ana"), "paused at the phone");
    assert_eq!(code(&mut script, "ana", "*47"), "You are signed out.");
    assert_eq!((script.state("ana"), &*script.reason("ana")), ("logged out", "signed out"));
}

#[test]
fn signing_out_returns_an_offer_and_ends_a_desks_session() {
    let mut script = Script::changed(|_| ());
    code(&mut script, "cyd", "*45");
    script.after_seconds(6);
    script.is_ready("ana");
    let calls = [script.dials("sales"), script.dials("sales")];
    for name in ["cyd", "ana"] {
        code(&mut script, name, "*47");
        assert_eq!((script.state(name), script.agent(name).session), ("logged out", None));
    }
    assert_eq!(calls.map(|call| script.call(call).phase_name()), ["waiting"; 2]);
}

#[test]
fn a_supervisor_signs_out_an_agent_who_has_no_desk() {
    let mut script = Script::changed(|all| config_of(all, "bob").role = Role::Supervisor);
    code(&mut script, "cyd", "*45");
    script.signs_in("bob", 1);
    let id = script.next_command();
    script.gives(AgentCommand::ForceLogOut { of: agent("cyd") }.by(agent("bob"), id));
    script.after_seconds(10);
    assert_eq!(script.state("cyd"), "logged out");
}

#[test]
fn a_phone_that_is_always_ready_can_pause_and_is_always_ready_afterwards() {
    let mut script = Script::changed(|_| ());
    assert_eq!(code(&mut script, "bot", "*47"), "You are paused.");
    let call = script.dials("quiet");
    script.after_seconds(60);
    assert_eq!(script.offered_to(call), None);
    code(&mut script, "bot", "*45");
    script.after_seconds(6);
    script.fails(call, 1, 480);
    script.after_seconds(5);
    assert_eq!(script.offered_to(call).as_deref(), Some("bot"), "it rests only briefly");
}

#[test]
fn codes_are_not_for_callers_or_version_5_and_a_number_comes_first() {
    let mut script = Script::changed(|all| _ = all.numbers.insert("*46".into(), Route::Echo));
    script.dials("*45");
    assert_eq!(script.cdr().status, Some(404));
    let call = script.phone_dials("ana", "*46");
    assert_eq!(script.hears(call, 0), Some(Hears::Echo));

    let mut script = Script::of_version(5, extensions());
    script.phone_dials("ana", "*45");
    assert_eq!((script.cdr().status, script.state("ana")), (Some(404), "logged out"));
}

#[test]
fn an_agent_of_the_queue_picks_up_the_call_that_has_rung_longest() {
    let mut script = Script::changed(|_| ());
    script.is_ready("cyd");
    let first = script.dials("sales");
    script.after_seconds(2);
    script.is_ready("ana");
    let second = script.dials("sales");
    assert_eq!(code(&mut script, "bot", "*8"), NO_CALL, "not an agent of that queue");
    assert_eq!(code(&mut script, "bot", "**cyd"), NO_CALL);
    script.signs_in("bob", 1);
    picks_up(&mut script, "bob", "*8", first);
    assert!(matches!(script.wants(first, 1), Some(LegWant::Gone { .. })));
    assert_eq!(script.state("cyd"), "ready");
    assert_eq!(code(&mut script, "bob", "*8"), NO_CALL, "one call at a time");
    assert_eq!(script.offered_to(second).as_deref(), Some("ana"));
    let totals = script.center.queue(&queue("sales")).unwrap().totals;
    assert_eq!((totals.answered, totals.answered_wait_ms), (1, 2_000));
}

#[test]
fn a_direct_call_is_picked_up_by_a_colleague_or_by_its_extension() {
    for (name, dialled) in [("bob", "*8"), ("bot", "**cyd")] {
        let mut script = Script::changed(|_| ());
        script.is_ready("cyd");
        script.signs_in("bob", 1);
        let call = script.dials("cyd");
        assert_eq!(code(&mut script, "bot", "*8"), NO_CALL, "they share no queue");
        assert_eq!(code(&mut script, "bob", "**ana"), NO_CALL);
        picks_up(&mut script, name, dialled, call);
        script.caller_hangs_up(call);
        assert_eq!((script.cdr().agent.clone(), script.state("cyd")), (Some(agent(name)), "ready"));
    }
}

#[test]
fn a_parked_call_is_taken_from_its_slot_or_the_lowest() {
    let mut script = Script::changed(|_| ());
    let calls = ["ana", "bob"].map(|name| {
        let (call, id) = (script.talks_with(name), script.next_command());
        script.gives(AgentCommand::Park { call }.by(agent(name), id));
        call
    });
    script.signs_in("cyd", 1);
    assert_eq!(code(&mut script, "cyd", "*853"), NO_CALL);
    picks_up(&mut script, "cyd", "*852", calls[1]);
    picks_up(&mut script, "bob", "*85", calls[0]);
}

/// The first prompt of the menu, and whether it plays a message.
fn menu(script: &Script, call: CallId) -> (String, bool) {
    let action = &script.call(call).act().expect("it is in the menu").action;
    let Action::Collect { prompts, .. } = action else { panic!("{action:?}") };
    let Prompt::Text { text, .. } = &prompts[0] else { panic!("{prompts:?}") };
    (text.clone(), prompts.iter().any(|prompt| matches!(prompt, Prompt::Voicemail(_))))
}

#[test]
fn voicemail_is_played_oldest_first_and_marked_as_done() {
    let mut script = Script::changed(|all| forwarding_of(all, "ana").voicemail = true);
    for number in ["201", "anonymous", "203"] {
        let call = script.dials_from(number, "ana");
        script.leaves_voicemail(call);
    }
    assert_eq!(code(&mut script, "bob", "*97"), "You have no messages.");
    let call = script.phone_dials("ana", "*97");
    let is_logged = |record: &Record| matches!(record, Record::Access(_));
    assert!(script.last.records.iter().any(is_logged), "listening is in the access log");
    for (from, key) in [("2 0 1", "1"), ("2 0 1", "7"), ("a hidden number", "2"), ("2 0 3", "7")] {
        assert_eq!(menu(&script, call), (format!("Message from {from}."), true));
        script.acts(call, IvrResult::Digits { digits: key.into() });
    }
    assert_eq!(script.is_told(call), "There are no more messages.");
    assert!(script.call(call).has_ended());
    assert_eq!(script.mailbox("@ana"), ["voicemail anonymous"]);
}

#[test]
fn silence_or_a_recording_that_cannot_be_played_keeps_the_message() {
    let mut script = Script::changed(|all| forwarding_of(all, "ana").voicemail = true);
    for _ in 0..2 {
        let call = script.dials("ana");
        script.leaves_voicemail(call);
    }
    let call = script.phone_dials("ana", "*97");
    script.acts(call, IvrResult::NoInput);
    script.acts(call, IvrResult::Failed { reason: "no file".into() });
    assert_eq!(script.is_told(call), "There are no more messages.");
    assert_eq!(script.mailbox("@ana").len(), 2);
}
