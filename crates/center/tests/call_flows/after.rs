//! What callers leave behind: scores after the conversation, and messages for a queue.

use tandem_center::flow::{Action, BEEP_MS, IvrResult};
use tandem_center::record::{Handled, Message, Score, SegmentKind};
use tandem_center::{
    AgentCommand, Audience, CallId, CallResult, Cause, Command, Directory, Happened, Hears,
    LegWant, MESSAGES_OF_QUEUE_MAX, NodeId, Party, Record, RecordingId, Rejected, Reply, Route,
    Seen, Side,
};

use crate::script::{NODE, Script, agent, directory, leg, queue};

const SURVEY: &str = r#"
start = "pick_up"
[steps.pick_up]
do = "answer"
next = "friendliness"
[steps.friendliness]
do = "collect"
prompts = "How friendly was {agent} of {queue}?"
digits_max = 1
variable = "digits"
next = "keep"
on_failure = "bye"
[steps.keep]
do = "rate"
question = "friendliness"
value = "{digits}"
next = "friendliness"
on_failure = "bye"
[steps.bye]
do = "hang_up"
"#;

const VOICEMAIL: &str = r#"
start = "pick_up"
[steps.pick_up]
do = "answer"
next = "message"
[steps.message]
do = "record"
queue = "sales"
seconds_max = 60
variable = "message"
next = "thanks"
on_failure = "nothing"
[steps.thanks]
do = "play"
prompts = "Thank you."
next = "nothing"
[steps.nothing]
do = "hang_up"
"#;

/// The queue `sales` asks how it was; the number `voicemail` takes messages for it.
fn with_both() -> Directory {
    let mut directory = directory();
    for (name, text) in [("survey", SURVEY), ("voicemail", VOICEMAIL)] {
        directory.flows.insert(name.into(), text.into());
        directory.numbers.insert(name.into(), Route::Flow(name.into()));
    }
    let sales = directory.queues.get_mut(&queue("sales")).expect("it is there");
    sales.after_flow = Some("survey".into());
    directory
}

fn reports(script: &mut Script, call: CallId, result: IvrResult) -> Reply {
    let seq = script.call(call).wants().act.expect("the call is in a flow").seq;
    script.gives(Seen::Ivr { seq, result }.of(call))
}

fn presses(script: &mut Script, call: CallId, digit: &str) {
    reports(script, call, IvrResult::Digits { digits: digit.into() });
}

/// The caller begins to speak after the tone.
fn speaks(script: &mut Script, call: CallId) -> Reply {
    let seq = script.call(call).wants().act.expect("the call is in a flow").seq;
    script.gives(Seen::Spoken { seq }.of(call))
}

fn scores(script: &Script) -> Vec<Score> {
    let score = |record: &Record| {
        if let Record::Score(score) = record { Some(score.clone()) } else { None }
    };
    script.last.records.iter().filter_map(score).collect()
}

fn messages(script: &Script) -> Vec<Message> {
    script.center.messages(&queue("sales")).cloned().collect()
}

#[test]
fn the_customer_whom_the_agent_leaves_says_how_it_was() {
    let mut script = Script::with(with_both());
    let call = script.talks_with("ana");
    assert!(script.call(call).wants().record.is_some());
    script.now = script.now.plus_seconds(60);
    script.hangs_up("ana", call).unwrap();
    assert_eq!(script.state("ana"), "in wrap-up");
    assert_eq!(script.wants(call, 0), Some(LegWant::Answered));
    assert!(matches!(script.wants(call, 1), Some(LegWant::Gone { .. })));
    let wants = script.call(call).wants();
    assert_eq!(wants.record, None, "the recording has ended");
    assert_eq!(script.hears(call, 0), Some(Hears::Prompts { seq: wants.act.unwrap().seq }));
    assert_eq!(script.call(call).variables.get("agent"), Some("ana"));
    assert_eq!(script.call(call).variables.get("queue"), Some("sales"));

    script.now = script.now.plus_seconds(5);
    presses(&mut script, call, "5");
    let (at, question) = (script.now, "friendliness".into());
    let (queue, agent) = (Some(queue("sales")), Some(agent("ana")));
    let scale =
        (script.center.version() >= 6).then_some(tandem_center::flow::Scale { worst: 0, best: 9 });
    assert_eq!(scores(&script), [Score { call, queue, agent, question, score: 5, at, scale }]);
    script.now = script.now.plus_seconds(5);
    script.caller_hangs_up(call);
    let cdr = script.cdr();
    assert_eq!(
        (cdr.result, cdr.ended_by, cdr.talk_ms),
        (CallResult::Answered, Side::Caller, 60_000)
    );
    assert_eq!(cdr.segments.last().unwrap().kind, SegmentKind::Ivr("survey".into()));
    assert_eq!(cdr.ended.since_ms(cdr.arrived), 70_000);
}

#[test]
fn an_agent_whose_phone_hangs_up_or_is_lost_leaves_the_customer_to_the_flow_too() {
    for cause in [Cause::HungUp, Cause::Lost] {
        let mut script = Script::with(with_both());
        let call = script.talks_with("ana");
        script.gives(Seen::LegEnded { leg: leg(1), cause }.of(call));
        assert!(script.call(call).act().is_some(), "{cause:?}");
        assert_eq!(script.state("ana"), "in wrap-up");
        reports(&mut script, call, IvrResult::NoInput);
        reports(&mut script, call, IvrResult::NoInput);
        reports(&mut script, call, IvrResult::NoInput);
        assert_eq!(
            (script.cdr().result, script.cdr().cause),
            (CallResult::Answered, Cause::FlowEnded)
        );
    }
}

#[test]
fn who_hangs_up_is_not_asked_and_who_is_transferred_only_by_the_last_agent() {
    let mut script = Script::with(with_both());
    let call = script.talks_with("ana");
    script.caller_hangs_up(call);
    assert_eq!(script.cdr().result, CallResult::Answered);

    let call = script.dials("sales");
    script.after_seconds(10);
    script.accepts("ana", call).unwrap();
    script.answers(call, 1);
    script.transfers("ana", call, Some("service")).unwrap();
    script.answers(call, 2);
    assert_eq!(script.hears(call, 0), Some(Hears::Leg(leg(2))));
    script.ends(call, 2);
    assert_eq!(script.cdr().ended_by, Side::Called, "who was called is no agent");

    script.after_seconds(10);
    let call = script.dials("sales");
    script.accepts("ana", call).unwrap();
    script.answers(call, 1);
    script.signs_in("cyd", 9);
    script.becomes("cyd", tandem_center::WantedState::Ready);
    script.transfers("ana", call, Some("cyd")).unwrap();
    script.answers(call, 2);
    assert_eq!(script.state("cyd"), "talking");
    script.ends(call, 2);
    presses(&mut script, call, "9");
    assert_eq!(scores(&script)[0].agent, Some(agent("cyd")));
}

#[test]
fn a_supervisor_in_the_conversation_is_let_go_with_the_agent() {
    let mut directory = with_both();
    let supervisor = tandem_center::directory::Role::Supervisor;
    directory.agents.get_mut(&agent("bob")).unwrap().role = supervisor;
    let mut script = Script::with(directory);
    script.signs_in("bob", 7);
    let call = script.talks_with("ana");
    let (mode, command) = (tandem_center::SupervisionMode::Listen, script.next_command());
    let (by, of) = (agent("bob"), agent("ana"));
    script.gives(AgentCommand::Supervise { of, mode }.by(by, command));
    script.answers(call, 2);
    script.hangs_up("ana", call).unwrap();
    assert!(script.call(call).act().is_some());
    assert_eq!((script.state("bob"), script.call(call).supervision.clone()), ("not ready", None));
}

#[test]
fn a_queue_cannot_go_on_in_a_flow_that_is_not_there() {
    let mut script = Script::new();
    let mut directory = with_both();
    directory.flows.remove("survey");
    directory.numbers.remove("survey");
    let rejected = script.tries(Command::Configure(Box::new(directory)));
    assert!(matches!(rejected, Err(Rejected::Directory(_))), "{rejected:?}");
}

#[test]
fn a_caller_who_hangs_up_has_left_the_message() {
    let mut script = Script::with(with_both());
    let call = script.dials("voicemail");
    let wants = script.call(call).wants();
    let name = format!("{call}-{}", wants.act.clone().unwrap().seq);
    assert_eq!(wants.record, Some(RecordingId(name.as_str().into())));
    assert!(matches!(wants.act.unwrap().action, Action::Record { max_ms: 60_000, .. }));
    script.now = script.now.plus_ms(1_000);
    assert_eq!(speaks(&mut script, call), Reply::Done);
    assert_eq!(speaks(&mut script, call), Reply::Already);
    script.now = script.now.plus_ms(9_000);
    script.caller_hangs_up(call);
    let (result, left) = (CallResult::LeftMessage, script.now);
    let message = Message {
        id: RecordingId(name.into()),
        call,
        queue: queue("sales"),
        from: Party { number: "100".into(), name: Some("Alice".into()) },
        left,
        length_ms: 10_000 - u64::from(BEEP_MS),
    };
    let [Record::Message(recorded), Record::Cdr(cdr), Record::Timeline(_)] = script.of_calls()[..]
    else {
        panic!("{:?}", script.of_calls())
    };
    assert_eq!((&**recorded, cdr.result), (&message, result));
    assert_eq!(messages(&script), [message]);
}

#[test]
fn a_message_that_ends_by_a_key_or_silence_is_left_once_and_the_flow_knows_its_name() {
    let mut script = Script::with(with_both());
    let call = script.dials("voicemail");
    speaks(&mut script, call);
    reports(&mut script, call, IvrResult::Finished);
    let name = messages(&script)[0].id.to_string();
    assert_eq!(script.call(call).variables.get("message"), Some(&*name));
    assert_eq!(script.call(call).wants().record, None);
    script.caller_hangs_up(call);
    assert_eq!((messages(&script).len(), script.cdr().result), (1, CallResult::LeftMessage));
}

#[test]
fn the_voicemail_of_an_erased_caller_leaves_its_queue() {
    let mut script = Script::with(with_both());
    let call = script.dials("voicemail");
    speaks(&mut script, call);
    script.caller_hangs_up(call);
    let forget = |number: &str| Command::ForgetCaller { numbers: vec![number.into()] };
    script.gives(forget("101"));
    assert_eq!(messages(&script).len(), 1);
    script.gives(forget("100"));
    assert_eq!(messages(&script), []);
    assert!(forget("100").encode(4).is_err());
}

#[test]
fn silence_is_no_message() {
    let mut script = Script::with(with_both());
    let silent = script.dials("voicemail");
    reports(&mut script, silent, IvrResult::NoInput);
    assert_eq!(script.cdr().result, CallResult::IvrCompleted);
    let gone = script.dials("voicemail");
    script.caller_hangs_up(gone);
    assert_eq!(script.cdr().result, CallResult::Abandoned);
    assert_eq!(messages(&script), []);
}

#[test]
fn a_message_outlives_the_node_that_records_it() {
    let mut script = Script::with(with_both());
    for node in [NODE, NodeId(2)] {
        script.gives(Command::NodeUp { node, homes: Vec::new(), sockets_are_lost: true });
    }
    let call = script.dials("voicemail");
    speaks(&mut script, call);
    let before = script.call(call).wants();
    script.now = script.now.plus_seconds(10);
    script.gives(Command::NodeLost { node: NODE, silent_ms: 1_000 });
    let wants = script.call(call).wants();
    assert_eq!((wants.record, wants.act), (before.record, before.act), "it goes on there");
    assert_eq!(script.call(call).heard_ms(), Some(9_000));
    assert!(script.call(call).has_spoken());
    script.now = script.now.plus_seconds(5);
    script.caller_hangs_up(call);
    assert_eq!(messages(&script)[0].length_ms, 14_000 - u64::from(BEEP_MS));
}

#[test]
fn an_agent_of_the_queue_deals_with_a_message_and_every_desk_is_told() {
    let mut script = Script::with(with_both());
    let call = script.dials("voicemail");
    speaks(&mut script, call);
    script.caller_hangs_up(call);
    let id = messages(&script)[0].id.clone();
    let said = |script: &Script| script.last.events.last().unwrap().what.clone();
    let is_left = |event: &&tandem_center::Event| {
        event.what
            == Happened::MessageLeft { message: id.clone(), queue: queue("sales"), waiting: 1 }
    };
    let left = script.last.events.iter().find(is_left).expect("it is told");
    assert_eq!(left.audience, Audience::Everybody);

    let of = |script: &mut Script, name: &str, message: &RecordingId| {
        AgentCommand::HandleMessage { message: message.clone() }
            .by(agent(name), script.next_command())
    };
    let foreign = of(&mut script, "bot", &id);
    assert!(matches!(script.tries(foreign), Err(Rejected::NotYourMessage { .. })));
    let unknown = of(&mut script, "ana", &RecordingId("x".into()));
    assert!(matches!(script.tries(unknown), Err(Rejected::NoSuchMessage { .. })));

    let handled = of(&mut script, "ana", &id);
    assert_eq!(script.gives(handled.clone()), Reply::Done);
    let by = Some(agent("ana"));
    let row = Handled { message: id.clone(), by: by.clone(), at: script.now };
    assert_eq!(script.last.records, [Record::Handled(row)]);
    let (message, queue) = (id.clone(), queue("sales"));
    assert_eq!(said(&script), Happened::MessageHandled { message, queue, by, waiting: 0 });
    assert_eq!(script.gives(handled), Reply::Done, "the first result, whoever asks again");
    assert_eq!(script.last.records, []);
    let late = of(&mut script, "bob", &id);
    assert!(matches!(script.tries(late), Err(Rejected::NoSuchMessage { .. })));
}

/// Leaves one more message than version 6 keeps. Returns those that wait, and whether the first is among them.
fn overfills(mut script: Script) -> (usize, bool) {
    let mut first = None;
    for left in (0..=MESSAGES_OF_QUEUE_MAX).rev() {
        // The states in between differ only in their length.
        script.skips_formats = left > 1;
        script.now = script.now.plus_ms(1_000);
        let call = script.dials("voicemail");
        speaks(&mut script, call);
        script.caller_hangs_up(call);
        script.gives(Command::Cleared { calls: vec![call] });
        first.get_or_insert(call);
    }
    let waiting = messages(&script);
    (waiting.len(), waiting.iter().any(|message| Some(message.call) == first))
}

#[test]
fn an_unhandled_voicemail_never_makes_room_for_a_newer_one() {
    assert_eq!(overfills(Script::of_version(7, with_both())), (MESSAGES_OF_QUEUE_MAX + 1, true));
}

#[test]
fn version_6_closes_the_oldest_voicemail_when_too_many_wait() {
    assert_eq!(overfills(Script::of_version(6, with_both())), (MESSAGES_OF_QUEUE_MAX, false));
}
