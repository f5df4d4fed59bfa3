//! Programs outside control calls: what they say is done once, and who falls silent loses the call.

use std::collections::{BTreeMap, BTreeSet};

use tandem_center::call::Act;
use tandem_center::directory::NumberPattern;
use tandem_center::flow::{Action, IvrResult, Prompt};
use tandem_center::service::{
    Ended, Instruct, Instruction, InstructionError, Permission, Question, ServiceConfig,
};
use tandem_center::{
    Audience, CallId, CallResult, Cause, Command, CommandId, Directory, Happened, LegWant, NodeId,
    Rejected, Reply, Route, Seen, ServiceId,
};

use crate::script::{NODE, Script, directory, queue};

/// A call comes to the program, and on to the queue if that fails; if it goes well, to the target.
const FLOW: &str = r#"
start = "ask"
variables = { account = "" }
[steps.ask]
do = "service"
service = "booking"
next = "check"
on_error = "people"
[steps.check]
do = "branch"
cases = [{ variable = "account", equals = "1234", next = "known" }]
otherwise = "people"
[steps.known]
do = "transfer"
number = "service"
[steps.people]
do = "enqueue"
queue = "sales"
"#;

const PATIENCE_MS: u32 = 2_000;

fn with_service() -> Directory {
    let mut directory = directory();
    directory.flows.insert("ask".into(), FLOW.into());
    directory.numbers.insert("ask".into(), Route::Flow("ask".into()));
    let config = ServiceConfig {
        patience_ms: PATIENCE_MS,
        may: BTreeSet::from([Permission::Play, Permission::Collect, Permission::Enqueue]),
        transfer_to: vec![NumberPattern::Exact("service".into())],
        calls_max: 2,
        ..ServiceConfig::default()
    };
    directory.services.insert(booking(), config);
    directory
}

fn booking() -> ServiceId {
    ServiceId::parse("booking").expect("a good name")
}

fn id(name: &str) -> CommandId {
    CommandId::parse(name).expect("a good name")
}

fn text(said: &str) -> Vec<Prompt> {
    vec![Prompt::text("en".into(), said).expect("something to say")]
}

fn play() -> Instruction {
    Instruction::Play { prompts: text("One moment."), barge_in: true }
}

fn collect(digits_max: u16) -> Instruction {
    Instruction::Collect(Box::new(Question {
        prompts: text("Your number?"),
        digits_max,
        terminator: Some('#'),
        first_ms: 5_000,
        inter_ms: 3_000,
        barge_in: true,
    }))
}

fn set(name: &str, value: &str) -> Instruction {
    Instruction::Set { variables: BTreeMap::from([(name.into(), value.into())]) }
}

fn says(
    script: &mut Script,
    call: CallId,
    name: &str,
    instruction: Instruction,
) -> Result<Reply, Rejected> {
    let instruct = Instruct { service: booking(), call, instruction, command: id(name) };
    script.tries(Command::Instruct(Box::new(instruct)))
}

fn act(script: &Script, call: CallId) -> Act {
    script.call(call).wants().act.expect("the call is in a flow")
}

fn reports(script: &mut Script, call: CallId, result: IvrResult) {
    let seq = act(script, call).seq;
    script.gives(Seen::Ivr { seq, result }.of(call));
}

/// What the last command asked the program: how its last instruction ended.
fn asked(script: &Script) -> Vec<Option<Ended>> {
    let ended = told(script).into_iter().filter_map(|what| {
        if let Happened::Asked { ended, .. } = what {
            Some(ended.as_deref().cloned())
        } else {
            None
        }
    });
    ended.collect()
}

fn told(script: &Script) -> Vec<&Happened> {
    let to = Audience::Service(booking());
    let events = script.last.events.iter().filter(|event| event.audience == to);
    events.map(|event| &event.what).collect()
}

#[test]
fn a_program_asks_for_digits_and_sends_the_caller_on() {
    let mut script = Script::with(with_service());
    let call = script.dials("ask");
    assert_eq!(asked(&script), [None], "the program is told of the call");
    assert_eq!(act(&script, call).action, Action::Await(None));
    assert_eq!(script.wants(call, 0), Some(LegWant::Proceed), "nobody has answered");

    assert_eq!(says(&mut script, call, "i1", collect(4)), Ok(Reply::Done));
    assert_eq!(script.wants(call, 0), Some(LegWant::Answered));
    assert!(matches!(act(&script, call).action, Action::Collect { digits_max: 4, .. }));
    assert_eq!(asked(&script), [], "it is asked when the caller has answered");

    let digits = IvrResult::Digits { digits: "1234".into() };
    reports(&mut script, call, digits.clone());
    assert_eq!(asked(&script), [Some(Ended { instruction: id("i1"), result: digits })]);

    says(&mut script, call, "i2", set("account", "1234")).unwrap();
    says(&mut script, call, "i3", Instruction::Continue).unwrap();
    let released = Happened::Released { service: booking(), call, has_ended: false };
    assert_eq!(told(&script), [&released]);
    script.answers(call, 1);
    assert!(script.story(call).contains(&"service booking says: collect".to_owned()));
}

#[test]
fn a_program_puts_a_caller_into_a_queue_with_what_the_agent_is_to_know() {
    let mut script = Script::with(with_service());
    script.is_ready("ana");
    let call = script.dials("ask");
    let data = BTreeMap::from([("account".to_owned(), "1234".to_owned())]);
    let enqueue = Instruction::Enqueue { queue: queue("sales"), priority: 5, data };
    says(&mut script, call, "i1", enqueue).unwrap();
    let [Happened::Offered { call: screen, .. }] = script.told("ana")[..] else { panic!() };
    assert_eq!(screen.variables, [("account".to_owned(), "1234".to_owned())]);
    assert_eq!(screen.priority, 5);
}

#[test]
fn an_instruction_that_is_repeated_is_done_once_wherever_the_call_is_by_then() {
    let mut script = Script::with(with_service());
    let call = script.dials("ask");
    says(&mut script, call, "i1", collect(4)).unwrap();
    let hash = script.center.state_hash();
    assert_eq!(says(&mut script, call, "i1", collect(4)), Ok(Reply::Done));
    assert_eq!(script.center.state_hash(), hash);
    says(&mut script, call, "i2", Instruction::Continue).unwrap();
    assert_eq!(script.call(call).queue, Some(queue("sales")));
    assert_eq!(says(&mut script, call, "i2", Instruction::Continue), Ok(Reply::Done));
    let rejected = says(&mut script, call, "i3", Instruction::HangUp);
    assert_eq!(rejected, Err(Rejected::NotWithService { call, service: booking() }));
}

#[test]
fn an_instruction_that_was_forgotten_is_refused_and_not_done_again() {
    let mut script = Script::with(with_service());
    let call = script.dials("ask");
    let seen = script.index;
    for number in 0..9 {
        says(&mut script, call, &format!("s{number}"), set("account", "1")).unwrap();
    }
    let command = CommandId::new("s0", seen).unwrap();
    let (service, instruction) = (booking(), set("account", "2"));
    let late = Instruct { service, call, instruction, command };
    let rejected = script.tries(Command::Instruct(Box::new(late)));
    assert_eq!(rejected, Err(Rejected::LateInstruction { call }));
}

#[test]
fn a_program_that_falls_silent_loses_the_call_within_its_time() {
    let mut script = Script::with(with_service());
    let call = script.dials("ask");
    script.now = script.now.plus_ms(u64::from(PATIENCE_MS) - 1);
    script.gives(Command::Tick);
    assert_eq!(script.call(call).queue, None);
    script.now = script.now.plus_ms(1);
    script.gives(Command::Tick);
    assert_eq!(script.call(call).queue, Some(queue("sales")));
    assert_eq!(told(&script).len(), 1, "the program is told");

    // Its time begins anew with each question, and not while the caller hears something.
    let call = script.dials("ask");
    script.now = script.now.plus_ms(1_500);
    says(&mut script, call, "i1", play()).unwrap();
    script.after_seconds(30);
    assert_eq!(script.call(call).queue, None);
    reports(&mut script, call, IvrResult::Finished);
    script.after_seconds(1);
    // Setting a variable does not say what is next.
    says(&mut script, call, "i2", set("account", "1")).unwrap();
    script.after_seconds(1);
    assert_eq!(script.call(call).queue, Some(queue("sales")));
    let reason = "the action failed: service booking said nothing in time";
    assert!(script.story(call).contains(&reason.to_owned()), "{:?}", script.story(call));
}

#[test]
fn a_program_survives_the_node_of_its_call() {
    let mut script = Script::with(with_service());
    for node in [NODE, NodeId(2)] {
        script.gives(Command::NodeUp { node, homes: Vec::new(), sockets_are_lost: true });
    }
    let call = script.dials("ask");
    says(&mut script, call, "i1", collect(4)).unwrap();
    script.gives(Command::NodeLost { node: NODE, silent_ms: 300 });
    assert_eq!(script.call(call).owner, NodeId(2));
    assert!(matches!(act(&script, call).action, Action::Collect { .. }), "it asks again");
    reports(&mut script, call, IvrResult::NoInput);
    let ended = Ended { instruction: id("i1"), result: IvrResult::NoInput };
    assert_eq!(asked(&script), [Some(ended)]);
    says(&mut script, call, "i2", Instruction::HangUp).unwrap();
    assert_eq!(script.cdr().result, CallResult::IvrCompleted);
}

#[test]
fn what_cannot_be_done_is_refused_and_changes_nothing() {
    let mut script = Script::of_version(7, with_service());
    let call = script.dials("ask");
    let mut refused = |instruction| {
        let Err(Rejected::Instruction(error)) = says(&mut script, call, "i", instruction) else {
            panic!()
        };
        error
    };
    let to = |number: &str| Instruction::Transfer { number: number.into() };
    let number = "0900123".into();
    assert_eq!(refused(to("0900123")), InstructionError::MayNotTransfer { number });
    assert!(matches!(refused(collect(0)), InstructionError::Bounds { value: 0, .. }));
    assert!(matches!(refused(collect(65)), InstructionError::Bounds { max: 64, .. }));
    assert!(matches!(refused(set("No", "1")), InstructionError::Name { .. }));
    assert!(matches!(refused(set("a", &"x".repeat(4_001))), InstructionError::Text { .. }));
    let nothing = Instruction::Play { prompts: Vec::new(), barge_in: true };
    assert!(matches!(refused(nothing), InstructionError::Prompts { count: 0, .. }));
    let many = (0..70).map(|n| (format!("v{n}"), String::new())).collect();
    let many = Instruction::Set { variables: many };
    assert!(matches!(refused(many), InstructionError::Variables { .. }));
    let nowhere =
        Instruction::Enqueue { queue: queue("nowhere"), priority: 0, data: BTreeMap::new() };
    let rejected = says(&mut script, call, "i", nowhere);
    assert_eq!(rejected, Err(Rejected::NoSuchQueue { queue: queue("nowhere") }));

    let mut directory = with_service();
    directory.services.get_mut(&booking()).unwrap().may.remove(&Permission::Play);
    script.gives(Command::Configure(Box::new(directory)));
    let rejected = says(&mut script, call, "i", play());
    let may_not = InstructionError::MayNot { what: "play" };
    assert_eq!(rejected, Err(Rejected::Instruction(may_not)));
}

#[test]
fn a_program_has_no_more_calls_than_it_may() {
    let mut script = Script::with(with_service());
    let first = script.dials("ask");
    script.dials("ask");
    let third = script.dials("ask");
    assert_eq!(script.call(third).queue, Some(queue("sales")));
    assert_eq!(told(&script), Vec::<&Happened>::new());
    script.caller_cancels(first);
    let released = Happened::Released { service: booking(), call: first, has_ended: true };
    assert_eq!(told(&script), [&released]);
    let fourth = script.dials("ask");
    assert_eq!(script.call(fourth).queue, None, "there is a place again");
}

#[test]
fn a_program_that_is_not_configured_any_more_loses_its_calls() {
    let mut script = Script::with(with_service());
    let call = script.dials("ask");
    script.gives(Command::Configure(Box::new(directory())));
    let rejected = says(&mut script, call, "i1", Instruction::HangUp);
    assert_eq!(rejected, Err(Rejected::NotWithService { call, service: booking() }));
    script.after_seconds(2);
    assert_eq!(script.call(call).queue, Some(queue("sales")));
}

#[test]
fn a_program_that_never_answered_refuses_the_call() {
    let mut script = Script::with(with_service());
    let call = script.dials("ask");
    says(&mut script, call, "i1", Instruction::HangUp).unwrap();
    assert_eq!(script.wants(call, 0), Some(LegWant::Refused { status: 603 }));
    assert_eq!(script.cdr().cause, Cause::Refused { status: 603 });
}
