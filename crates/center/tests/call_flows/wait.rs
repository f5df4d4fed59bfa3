//! Callers who wait hear the flow of their queue, and leave by its keys.

use tandem_center::call::{Act, Meanwhile};
use tandem_center::flow::{Action, IvrResult, Prompt};
use tandem_center::record::SegmentEnd;
use tandem_center::{
    CallId, CallResult, Cause, Command, Directory, Happened, Hears, LegWant, NodeId, Phase,
    Rejected, Reply, Route, Seen,
};

use crate::script::{NODE, Script, directory, queue};

/// Place and music, round and round; one leaves for the target, two for the other queue, three to a
/// number that nobody knows, four hangs up.
const HOLD: &str = r#"
title = "Hold on"
start = "place"
variables = { voice = "en" }
[steps.place]
do = "play"
prompts = { text = "{queue_position}, {queue_wait_minutes} min", language = "{voice}" }
next = "music"
[steps.music]
do = "music"
seconds = 20
next = "keys"
[steps.keys]
do = "menu"
retries = 0
choices = { 1 = "service", 2 = "other", 3 = "nowhere", 4 = "bye", 5 = "here" }
on_failure = "place"
[steps.service]
do = "transfer"
number = "service"
[steps.other]
do = "enqueue"
queue = "other"
[steps.nowhere]
do = "transfer"
number = "9999"
[steps.here]
do = "enqueue"
queue = "sales"
[steps.bye]
do = "hang_up"
"#;

fn with_hold() -> Directory {
    let mut directory = directory();
    directory.flows.insert("hold".into(), HOLD.into());
    let sales = directory.queues.get_mut(&queue("sales")).expect("it is there");
    sales.waiting_flow = Some("hold".into());
    let other = tandem_center::directory::QueueConfig::default();
    directory.queues.insert(queue("other"), other);
    directory
}

fn act(script: &Script, call: CallId) -> Act {
    script.call(call).wants().act.expect("the caller is in a flow")
}

fn reports(script: &mut Script, call: CallId, result: IvrResult) -> Reply {
    let seq = act(script, call).seq;
    script.gives(Seen::Ivr { seq, result }.of(call))
}

fn presses(script: &mut Script, call: CallId, key: &str) -> Reply {
    reports(script, call, IvrResult::Digits { digits: key.to_owned() })
}

fn says(script: &Script, call: CallId) -> String {
    let Action::Play { prompts, .. } = act(script, call).action else { panic!("nothing is said") };
    match &prompts[..] {
        [Prompt::Text { text, .. }] => text.clone(),
        other => panic!("{other:?}"),
    }
}

/// The prompt of the place is over, and so is the music.
fn goes_round(script: &mut Script, call: CallId) {
    reports(script, call, IvrResult::Finished);
    assert!(matches!(act(script, call).action, Action::Music { ms: 20_000 }));
    assert_eq!(script.hears(call, 0), Some(Hears::Music));
    reports(script, call, IvrResult::Finished);
    reports(script, call, IvrResult::NoInput);
}

#[test]
fn who_waits_hears_the_place_and_the_expected_wait_as_they_are_then() {
    let mut script = Script::with(with_hold());
    let (first, second) = (script.dials("sales"), script.dials("sales"));
    let seq = act(&script, second).seq;
    assert_eq!(script.hears(second, 0), Some(Hears::Prompts { seq }));
    assert_eq!(says(&script, second), "2,  min", "nobody has left yet to go by");
    script.after_seconds(90);
    script.caller_hangs_up(first);
    goes_round(&mut script, second);
    assert_eq!(says(&script, second), "1, 2 min", "90 s, rounded up");
    let steps = script.story(second);
    let places = steps.iter().filter(|step| *step == "came to step place").count();
    assert_eq!(places, 1, "what goes round is noted once: {steps:#?}");
}

#[test]
fn an_agent_rings_while_the_flow_is_heard_and_ends_it_by_answering() {
    let mut script = Script::with(with_hold());
    script.is_ready("ana");
    let call = script.dials("sales");
    assert_eq!(script.offered_to(call).as_deref(), Some("ana"));
    let seq = act(&script, call).seq;
    assert_eq!(script.hears(call, 0), Some(Hears::Prompts { seq }));
    script.accepts("ana", call).unwrap();
    goes_round(&mut script, call);
    script.answers(call, 1);
    assert_eq!(script.call(call).wants().act, None);
    assert_eq!(script.state("ana"), "talking");
    let late = Seen::Ivr { seq, result: IvrResult::Finished }.of(call);
    assert_eq!(script.gives(late), Reply::Already);
}

#[test]
fn a_key_takes_the_caller_out_of_the_queue_and_frees_the_agent_who_rings() {
    let mut script = Script::with(with_hold());
    script.is_ready("ana");
    let call = script.dials("sales");
    reports(&mut script, call, IvrResult::Finished);
    script.now = script.now.plus_seconds(8);
    // Pressed during the music.
    presses(&mut script, call, "1");
    assert!(matches!(script.told("ana")[..], [Happened::OfferEnded { .. }]));
    assert_eq!(script.state("ana"), "ready");
    assert!(matches!(script.wants(call, 1), Some(LegWant::Invited { .. })));
    script.answers(call, 1);
    script.caller_hangs_up(call);
    let cdr = script.cdr();
    assert_eq!((cdr.ends()[0], cdr.segments[0].rang_ms), (SegmentEnd::FlowedOut, 8_000));
}

#[test]
fn who_goes_to_another_queue_keeps_the_time_of_coming() {
    let mut script = Script::with(with_hold());
    let early = script.dials("sales");
    let ticket = script.ticket(early);
    script.after_seconds(5);
    reports(&mut script, early, IvrResult::Finished);
    presses(&mut script, early, "2");
    assert_eq!(script.ticket(early), ticket);
    assert_eq!(script.call(early).queue, Some(queue("other")));
    assert_eq!(script.hears(early, 0), Some(Hears::Music), "that queue has no flow");
    assert_eq!(script.call(early).wants().act, None);
}

#[test]
fn a_flow_that_cannot_go_on_leaves_its_caller_in_the_queue_with_music() {
    for key in ["3", "5"] {
        let mut script = Script::with(with_hold());
        let call = script.dials("sales");
        let ticket = script.ticket(call);
        reports(&mut script, call, IvrResult::Finished);
        presses(&mut script, call, key);
        assert_eq!((script.ticket(call), script.hears(call, 0)), (ticket, Some(Hears::Music)));
        let Phase::Queued { meanwhile, .. } = &script.call(call).phase else { panic!() };
        assert_eq!(*meanwhile, Meanwhile::Music);
        script.is_ready("ana");
        assert_eq!(script.offered_to(call).as_deref(), Some("ana"));
    }
}

#[test]
fn a_flow_may_say_goodbye() {
    let mut script = Script::with(with_hold());
    let call = script.dials("sales");
    reports(&mut script, call, IvrResult::Finished);
    presses(&mut script, call, "4");
    assert_eq!(
        (script.cdr().result, script.cdr().cause),
        (CallResult::IvrCompleted, Cause::FlowEnded)
    );
    assert_eq!(script.cdr().ends(), [SegmentEnd::Refused]);
}

#[test]
fn an_action_whose_end_nobody_reports_does_not_stop_the_flow() {
    let mut script = Script::with(Directory {
        queues: with_hold()
            .queues
            .into_iter()
            .map(|(id, config)| {
                let config =
                    tandem_center::directory::QueueConfig { max_wait_seconds: 0, ..config };
                (id, config)
            })
            .collect(),
        ..with_hold()
    });
    let call = script.dials("sales");
    let seq = act(&script, call).seq;
    script.after_seconds(901);
    assert_eq!(act(&script, call).seq, seq + 1);
}

#[test]
fn who_waits_too_long_is_sent_on_from_the_flow() {
    let mut script = Script::with(with_hold());
    let call = script.dials("sales");
    script.after_seconds(120);
    assert!(script.call(call).has_ended());
    assert_eq!(script.call(call).wants().act, None);
}

#[test]
fn an_announcement_goes_on_where_the_lost_node_fell_silent() {
    let mut script = Script::with(with_hold());
    for node in [NODE, NodeId(2)] {
        script.gives(Command::NodeUp { node, homes: Vec::new(), sockets_are_lost: false });
    }
    let call = script.dials("sales");
    let ticket = script.ticket(call);
    script.now = script.now.plus_ms(1_700);
    script.gives(Command::NodeLost { node: NODE, silent_ms: 400 });
    assert_eq!((script.call(call).owner, script.call(call).heard_ms()), (NodeId(2), Some(1_300)));
    assert_eq!(script.ticket(call), ticket);
}

#[test]
fn two_queues_that_send_their_callers_to_each_other_end_in_music() {
    let mut directory = with_hold();
    for (name, to) in [("there", "other"), ("back", "sales")] {
        let text = format!("start = \"go\"\nsteps.go = {{ do = \"enqueue\", queue = \"{to}\" }}\n");
        directory.flows.insert(name.into(), text.into());
    }
    directory.queues.get_mut(&queue("sales")).unwrap().waiting_flow = Some("there".into());
    directory.queues.get_mut(&queue("other")).unwrap().waiting_flow = Some("back".into());
    let mut script = Script::with(directory);
    let call = script.dials("sales");
    assert_eq!(script.call(call).phase_name(), "waiting");
    assert_eq!(script.hears(call, 0), Some(Hears::Music));
}

#[test]
fn a_flow_for_who_hears_ringing_and_one_that_is_not_there_are_refused() {
    let mut nobody_hears = with_hold();
    nobody_hears.queues.get_mut(&queue("quiet")).unwrap().waiting_flow = Some("hold".into());
    let mut not_there = with_hold();
    not_there.queues.get_mut(&queue("sales")).unwrap().waiting_flow = Some("hold_on".into());
    for (wrong, why) in [(nobody_hears, "does not answer its callers"), (not_there, "hold_on")] {
        let rejected = Script::new().tries(Command::Configure(Box::new(wrong))).unwrap_err();
        assert!(rejected.to_string().contains(why), "{rejected}");
    }
    // The same text needs an answer when a number leads to it.
    let mut called = with_hold();
    called.numbers.insert("hold".into(), Route::Flow("hold".into()));
    let rejected = Script::new().tries(Command::Configure(Box::new(called)));
    assert!(matches!(rejected, Err(Rejected::Flow { .. })), "{rejected:?}");
}

#[test]
fn a_caller_of_whom_nothing_is_heard_is_passed_over_until_they_are_there() {
    let mut script = Script::new();
    let silent = script.dials("sales");
    let behind = script.dials("sales");
    script.gives(Seen::CallerSilent { silent: true }.of(silent));
    let ticket = script.ticket(silent);
    script.is_ready("ana");
    assert_eq!((script.offered_to(silent), script.offered_to(behind)), (None, Some("ana".into())));
    script.is_ready("bob");
    assert_eq!(script.offered_to(silent), None);
    assert_eq!(script.gives(Seen::CallerSilent { silent: false }.of(silent)), Reply::Done);
    assert_eq!(script.offered_to(silent), Some("bob".into()));
    assert_eq!(script.ticket(silent), ticket, "the place was kept");
}
