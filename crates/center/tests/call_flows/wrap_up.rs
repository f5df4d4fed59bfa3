//! Wrap-up: extended by those who need longer, and not over before a required disposition is there.

use tandem_center::directory::QueueConfig;
use tandem_center::{AgentCommand, CallId, Rejected, Reply, WantedState};

use crate::script::{Script, agent, directory, queue};

/// The agents of `sales` write for 10 s, and for 30 s more at most.
fn sales(change: impl FnOnce(&mut QueueConfig)) -> Script {
    let mut directory = directory();
    let sales = directory.queues.get_mut(&queue("sales")).expect("it is there");
    (sales.wrap_up_seconds, sales.wrap_up_extension_seconds) = (10, 30);
    change(sales);
    Script::with(directory)
}

/// The same, and a disposition is required, for which 60 s are waited.
fn strict() -> Script {
    sales(|sales| (sales.disposition_required, sales.disposition_seconds) = (true, 60))
}

fn talked(script: &mut Script) -> CallId {
    let call = script.talks_with("ana");
    script.after_seconds(5);
    script.caller_hangs_up(call);
    assert_eq!(script.state("ana"), "in wrap-up");
    call
}

fn disposes(script: &mut Script, call: CallId) {
    let (disposition, note, command) = ("sold".into(), None, script.next_command());
    script.gives(AgentCommand::Dispose { call, disposition, note }.by(agent("ana"), command));
}

fn extends(script: &mut Script, seconds: u32) -> Result<Reply, Rejected> {
    let command = script.next_command();
    script.tries(AgentCommand::ExtendWrapUp { seconds }.by(agent("ana"), command))
}

fn ends_early(script: &mut Script) -> Result<Reply, Rejected> {
    let command = script.next_command();
    script.tries(AgentCommand::EndWrapUp.by(agent("ana"), command))
}

#[test]
fn a_wrap_up_is_extended_as_far_as_the_queue_allows() {
    let mut script = sales(|_| ());
    talked(&mut script);
    assert_eq!(extends(&mut script, 20), Ok(Reply::Done));
    script.after_seconds(29);
    assert_eq!(script.state("ana"), "in wrap-up");
    assert_eq!(extends(&mut script, 100), Ok(Reply::Done));
    let refused = Rejected::NoLongerWrapUp { agent: agent("ana"), max: 30 };
    assert_eq!(extends(&mut script, 1), Err(refused));
    script.after_seconds(10);
    assert_eq!(script.state("ana"), "in wrap-up");
    script.after_seconds(1);
    assert_eq!(script.state("ana"), "ready", "40 s in all");
    assert!(matches!(extends(&mut script, 1), Err(Rejected::WrongState { .. })));
}

#[test]
fn a_wrap_up_does_not_end_before_the_disposition_is_there() {
    let mut script = strict();
    let call = talked(&mut script);
    let missing = Rejected::DispositionMissing { agent: agent("ana"), call };
    assert_eq!(ends_early(&mut script), Err(missing.clone()));
    assert_eq!(script.agent_dials("ana", "service"), Err(missing));
    assert_eq!(script.becomes("ana", WantedState::Ready), Reply::Afterwards);
    script.after_seconds(69);
    assert_eq!(script.state("ana"), "in wrap-up");
    let waits = script.dials("sales");
    assert_eq!(script.offered_to(waits), None);
    disposes(&mut script, call);
    assert_eq!(script.offered_to(waits).as_deref(), Some("ana"), "at once: her time was over");
}

#[test]
fn a_disposition_given_in_time_leaves_the_rest_of_the_wrap_up() {
    let mut script = strict();
    let call = talked(&mut script);
    disposes(&mut script, call);
    assert_eq!(script.state("ana"), "in wrap-up");
    script.after_seconds(10);
    assert_eq!(script.state("ana"), "ready");
    // Given during the call, it counts as well.
    let call = script.dials("sales");
    script.accepts("ana", call).unwrap();
    script.answers(call, 1);
    disposes(&mut script, call);
    script.caller_hangs_up(call);
    assert_eq!(ends_early(&mut script), Ok(Reply::Done));
}

#[test]
fn who_gives_none_is_not_ready_in_the_end() {
    let mut script = strict();
    let call = talked(&mut script);
    script.after_seconds(70);
    assert_eq!(script.reason("ana"), "disposition missing");
    disposes(&mut script, call);
    assert_eq!(script.state("ana"), "not ready");
    assert_eq!(script.becomes("ana", WantedState::Ready), Reply::Done);
}

#[test]
fn a_queue_without_wrap_up_waits_for_the_disposition_too_but_not_of_a_machine() {
    let mut script = sales(|sales| {
        (sales.wrap_up_seconds, sales.disposition_required) = (0, true);
    });
    let call = talked(&mut script);
    script.after_seconds(1);
    assert_eq!(script.state("ana"), "in wrap-up");
    disposes(&mut script, call);
    assert_eq!(script.state("ana"), "ready");

    let mut directory = directory();
    directory.queues.get_mut(&queue("quiet")).unwrap().disposition_required = true;
    let mut script = Script::with(directory);
    let call = script.dials("quiet");
    script.answers(call, 1);
    script.caller_hangs_up(call);
    assert_eq!(script.state("bot"), "ready");
}
