//! Transfers, deflections and parked calls that come to nothing: the customer stays on the line.

use tandem_center::{AgentCommand, CallResult, Happened, Hears, Phase, Reply};

use crate::script::{Script, agent, directory, leg, not_ready, queue};

/// Ana talks with the first caller, and takes the second one as soon as the first is sent away.
fn ana_is_busy_again(to: &str) -> (Script, tandem_center::CallId, tandem_center::CallId) {
    let mut script = Script::new();
    let call = script.talks_with("ana");
    script.now = script.now.plus_seconds(30);
    let second = script.dials("sales");
    script.now = script.now.plus_seconds(30);
    assert_eq!(script.transfers("ana", call, Some(to)), Ok(Reply::Done));
    script.after_seconds(10);
    assert_eq!(script.accepts("ana", second), Ok(Reply::Done));
    script.answers(second, 1);
    (script, call, second)
}

#[test]
fn a_transfer_that_nobody_answers_comes_back_to_the_agent() {
    let mut script = Script::new();
    let call = script.talks_with("ana");
    script.transfers("ana", call, Some("service")).unwrap();
    script.after_seconds(120);
    let story = script.story(call);
    assert!(story.iter().any(|note| note.contains("came back to ana")), "{story:?}");
}

#[test]
fn while_the_agent_talks_with_somebody_else_it_goes_back_to_its_place_in_the_queue() {
    let (mut script, call, second) = ana_is_busy_again("service");
    let later = script.dials("sales");
    script.fails(call, 2, 486);
    assert_eq!(script.hears(call, 0), Some(Hears::Music));
    assert!(script.ticket(call) < script.ticket(later), "whoever came later stays behind");
    let told = "did not arrive, and ana, who sent it there, cannot take it back now";
    assert!(script.story(call).contains(&told.to_owned()));
    // A colleague takes it, before who came later.
    script.is_ready("bob");
    assert_eq!(script.offered_to(call).as_deref(), Some("bob"));
    script.accepts("bob", call).unwrap();
    script.answers(call, 3);
    script.caller_hangs_up(second);
    script.caller_hangs_up(call);
    assert_eq!(script.cdr().result, CallResult::Answered);
}

#[test]
fn who_returns_finds_no_queue_full() {
    let mut directory = directory();
    directory.queues.get_mut(&queue("sales")).unwrap().max_length = 1;
    let mut script = Script::with(directory);
    let call = script.talks_with("ana");
    script.transfers("ana", call, Some("service")).unwrap();
    script.becomes("ana", not_ready("lunch"));
    script.signs_out("ana");
    script.dials("sales");
    script.fails(call, 2, 486);
    assert_eq!(script.call(call).phase_name(), "waiting");
}

#[test]
fn without_a_queue_it_waits_in_a_slot_until_the_agent_can_take_it() {
    let mut script = Script::new();
    script.is_ready("ana");
    let call = script.dials("ana");
    script.accepts("ana", call).unwrap();
    script.answers(call, 1);
    script.transfers("ana", call, Some("service")).unwrap();
    let second = script.dials("ana");
    script.accepts("ana", second).unwrap();
    script.answers(second, 1);
    script.fails(call, 2, 503);
    let parked = Happened::Parked { agent: agent("ana"), call, slot: 1 };
    assert_eq!(script.told("ana"), [&parked]);
    assert_eq!(script.hears(call, 0), Some(Hears::Music));
    script.after_seconds(25);
    assert_eq!(script.call(call).phase_name(), "parked");
    script.caller_hangs_up(second);
    script.after_seconds(10);
    assert_eq!(script.offered_to(call).as_deref(), Some("ana"));
    script.accepts("ana", call).unwrap();
    script.answers(call, 3);
    assert_eq!(script.hears(call, 0), Some(Hears::Leg(leg(3))));
}

#[test]
fn with_nobody_left_to_wait_for_it_is_over() {
    let mut script = Script::new();
    script.is_ready("ana");
    let call = script.dials("ana");
    script.accepts("ana", call).unwrap();
    script.answers(call, 1);
    script.transfers("ana", call, Some("service")).unwrap();
    script.signs_out("ana");
    script.fails(call, 2, 503);
    assert!(script.call(call).has_ended());
}

#[test]
fn an_agent_who_does_not_want_it_back_leaves_it_to_the_others_of_the_queue() {
    let mut script = Script::new();
    let call = script.talks_with("ana");
    script.transfers("ana", call, Some("service")).unwrap();
    script.fails(call, 2, 486);
    assert_eq!(script.offered_to(call).as_deref(), Some("ana"));
    script.declines("ana", call).unwrap();
    assert!(matches!(script.call(call).phase, Phase::Queued { .. }));
    script.is_ready("bob");
    assert_eq!(script.offered_to(call).as_deref(), Some("bob"));
}

#[test]
fn what_an_agent_still_has_to_say_of_a_call_does_not_keep_it_from_them() {
    let mut directory = directory();
    directory.queues.get_mut(&queue("sales")).unwrap().disposition_required = true;
    let mut script = Script::with(directory);
    let call = script.talks_with("ana");
    script.transfers("ana", call, Some("service")).unwrap();
    assert_eq!(script.state("ana"), "in wrap-up");
    script.fails(call, 2, 486);
    assert_eq!(script.offered_to(call).as_deref(), Some("ana"));
}

#[test]
fn a_deflected_caller_whom_nobody_has_answered_keeps_the_place_too() {
    let mut directory = directory();
    directory.queues.get_mut(&queue("sales")).unwrap().answer = false;
    let mut script = Script::with(directory);
    script.is_ready("ana");
    let call = script.dials("sales");
    let (command, to) = (script.next_command(), "service".into());
    script.gives(AgentCommand::Deflect { call, to }.by(agent("ana"), command));
    script.becomes("ana", not_ready("lunch"));
    script.signs_out("ana");
    script.fails(call, 1, 486);
    assert_eq!(script.call(call).phase_name(), "waiting");
}
