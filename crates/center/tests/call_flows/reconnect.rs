//! A customer whose agent's side is lost stays on the line.

use tandem_center::directory::Closing;
use tandem_center::{
    AgentCommand, CallId, CallResult, Cause, Happened, Hears, LegWant, Notice, Record, Reply, Seen,
    Side,
};

use crate::hours::office;
use crate::people::extensions;
use crate::script::{Script, agent, leg, queue};
use crate::trunks::ana_calls;

const NOTICE: Option<Hears> = Some(Hears::Notice(Notice::Reconnecting));

fn ana_talks() -> (Script, CallId) {
    let mut script = Script::changed(|_| ());
    let call = script.talks_with("ana");
    (script, call)
}

/// The caller has dialled ana's own number, so there is no queue to go back to.
fn ana_talks_directly() -> (Script, CallId) {
    let mut script = Script::changed(|_| ());
    script.is_ready("ana");
    let call = script.dials("ana");
    script.takes("ana", call);
    (script, call)
}

fn responds(script: &mut Script, call: CallId, number: u16, responds: bool) -> Reply {
    script.gives(Seen::LegUnreachable { leg: leg(number), unreachable: !responds }.of(call))
}

fn notes(script: &mut Script, call: CallId, note: &str) {
    let (disposition, note, id) = ("".into(), Some(note.into()), script.next_command());
    script.gives(AgentCommand::Dispose { call, disposition, note }.by(agent("ana"), id));
}

#[test]
fn the_customer_hears_a_notice_and_gets_the_same_agent_again() {
    for cause in [Cause::Lost, Cause::Failed] {
        let (mut script, call) = ana_talks();
        script.is_ready("bob");
        script.after_seconds(10);
        script.gives(Seen::LegEnded { leg: leg(1), cause }.of(call));
        assert_eq!(
            (script.wants(call, 0), script.hears(call, 0)),
            (Some(LegWant::Answered), NOTICE)
        );
        script.after_seconds(3);
        let again = script.takes("ana", call);
        assert_eq!(script.hears(call, 0), Some(Hears::Leg(leg(again))));
        script.after_seconds(20);
        script.caller_hangs_up(call);
        let cdr = script.cdr();
        assert_eq!((cdr.result, cdr.ended_by), (CallResult::Answered, Side::Caller));
        assert_eq!((cdr.talk_ms, cdr.wait_ms, cdr.transfers), (30_000, 0, 0));
    }
}

#[test]
fn version_5_ends_the_call_and_keeps_no_note() {
    let mut script = Script::of_version(5, extensions());
    let call = script.talks_with("ana");
    notes(&mut script, call, "order 7");
    assert_eq!(script.call(call).agent_note, None);
    assert_eq!(responds(&mut script, call, 1, false), Reply::Already);
    script.loses(call, 1);
    assert_eq!((script.cdr().ended_by, script.cdr().cause), (Side::Agent, Cause::Lost));
}

#[test]
fn version_5_cannot_write_the_new_reports() {
    let (leg, to) = (leg(1), || "1".into());
    for seen in [
        Seen::LegUnreachable { leg, unreachable: true },
        Seen::Forwarded { leg, to: to() },
        Seen::ReferredByTrunk { leg, to: to(), replaces: None },
    ] {
        assert!(seen.of(CallId(1)).encode(5).is_err());
    }
}

#[test]
fn a_colleague_gets_the_customer_first_and_with_the_notes() {
    let mut script = Script::changed(|all| {
        all.queues.get_mut(&queue("sales")).unwrap().max_length = 1;
    });
    let call = script.talks_with("ana");
    script.dials("sales");
    notes(&mut script, call, "order 7");
    script.loses(call, 1);
    script.after_seconds(20);
    assert_eq!((script.call(call).phase_name(), script.hears(call, 0)), ("waiting", NOTICE));
    script.is_ready("bob");
    let [Happened::Offered { call: screen, .. }] = script.told("bob")[..] else {
        panic!("{:?}", script.told("bob"))
    };
    assert_eq!(screen.call, call, "before the caller who filled the queue");
    let shown = script.call(call).screen_variables();
    let shown = ["cut_off_from", "handover_by", "handover_note"].map(|name| shown[name].as_str());
    assert_eq!(shown, ["ana", "ana", "order 7"]);
}

#[test]
fn a_queue_that_has_closed_meanwhile_still_serves_the_customer() {
    let mut script = Script::of_version(6, office(Closing::SendOn));
    let call = script.talks_with("ana");
    script.after_seconds(2 * 3_600 + 60);
    script.loses(call, 1);
    script.declines("ana", call).unwrap();
    script.after_seconds(30);
    script.is_ready("bob");
    script.takes("bob", call);
}

#[test]
fn a_phone_that_responds_again_goes_on_with_the_conversation() {
    let (mut script, call) = ana_talks();
    assert_eq!(responds(&mut script, call, 1, false), Reply::Done);
    assert_eq!(responds(&mut script, call, 1, false), Reply::Already);
    script.after_seconds(30);
    assert_eq!((script.state("ana"), script.hears(call, 0)), ("talking", NOTICE), "nobody else");
    assert_eq!(responds(&mut script, call, 1, true), Reply::Done);
    script.is_ready("bob");
    script.after_seconds(30);
    assert_eq!(script.hears(call, 0), Some(Hears::Leg(leg(1))));
}

#[test]
fn a_phone_that_does_not_respond_is_given_up_for_a_free_colleague() {
    let (mut script, call) = ana_talks();
    script.is_ready("bob");
    responds(&mut script, call, 1, false);
    script.after_seconds(5);
    assert_eq!(script.offered_to(call), None);
    script.after_seconds(1);
    assert_eq!(script.wants(call, 1), Some(LegWant::Gone { cause: Cause::Lost }));
    script.takes("bob", call);
    script.after_seconds(10);
    assert_eq!(script.reason("ana"), "phone failed", "the next caller would ring in vain");
}

#[test]
fn a_colleague_who_becomes_free_later_gets_the_customer_within_a_second() {
    let (mut script, call) = ana_talks();
    responds(&mut script, call, 1, false);
    script.after_seconds(20);
    script.is_ready("bob");
    script.after_seconds(1);
    script.takes("bob", call);
}

#[test]
fn a_phone_that_is_lost_twice_is_not_tried_a_third_time() {
    let (mut script, call) = ana_talks();
    script.is_ready("bob");
    script.loses(call, 1);
    let again = script.takes("ana", call);
    script.loses(call, again);
    script.takes("bob", call);
}

#[test]
fn without_a_queue_the_customer_gets_an_apology_and_a_callback_entry() {
    let (mut script, call) = ana_talks_directly();
    script.loses(call, 1);
    script.after_seconds(20);
    assert!(script.is_told(call).starts_with("Sorry, we cannot complete your call."));
    let cdr = script.record_of(call);
    assert_eq!((cdr.result, cdr.cause), (CallResult::Answered, Cause::Lost));
    assert_eq!(script.mailbox("@ana"), ["cut-off 100"]);
}

#[test]
fn a_customer_who_was_called_is_kept_too() {
    let mut script = Script::changed(|_| ());
    script.is_ready("ana");
    let call = ana_calls(&mut script);
    script.answers(call, 1);
    script.loses(call, 0);
    assert_eq!(script.hears(call, 1), NOTICE);
    script.accepts("ana", call).unwrap();
    assert_eq!(script.display(call, 2), ("0123".into(), None));
    script.answers(call, 2);
    assert_eq!(script.hears(call, 1), Some(Hears::Leg(leg(2))));
}

#[test]
fn hanging_up_and_a_call_between_colleagues_end_as_before() {
    let (mut script, call) = ana_talks();
    script.ends(call, 1);
    assert_eq!(script.cdr().cause, Cause::HungUp);
    script.is_ready("cyd");
    let call = script.phone_dials("ana", "cyd");
    script.takes("cyd", call);
    script.loses(call, 1);
    assert_eq!(script.cdr().cause, Cause::Lost);
}

#[test]
fn a_transfer_to_a_phone_that_is_lost_still_comes_back_to_the_agent() {
    let (mut script, call) = ana_talks_directly();
    script.is_ready("cyd");
    let other = script.phone_dials("ana", "cyd");
    script.takes("cyd", other);
    script.refers_with(call, 1, other).unwrap();
    script.loses(call, 2);
    script.after_seconds(20);
    script.takes("ana", call);
}

#[test]
fn a_restore_ends_a_call_that_waits_to_be_reconnected() {
    let (mut script, call) = ana_talks();
    script.loses(call, 1);
    let outcome = script.center.begin_elsewhere(script.index + 1);
    let is_its_record = |record: &Record| matches!(record, Record::Cdr(cdr) if cdr.call == call);
    assert!(outcome.records.iter().any(is_its_record));
    assert_eq!(script.center.check_invariants(), Ok(()));
}
