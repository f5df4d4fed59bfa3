//! Outgoing calls that fail: what is kept and shown of it, and what is tried next.

use tandem_center::FailureReason::{Busy, Congestion, Error, InvalidNumber, NoAnswer, Rejected};
use tandem_center::{
    CallId, CallResult, Cause, Center, Command, DialFailure, Elsewhere, FailureReason, Happened,
    InviteFailure, LegWant, NodeId, Record, Seen,
};

use crate::call_back::{lets_go, with_call_backs};
use crate::script::{NODE, Script, directory, invited, leg};
use crate::trunks::{ana_calls, goes_by, trunks};

#[test]
fn the_agent_and_the_record_get_the_reason_with_the_original_status_and_cause() {
    for (status, cause, reason, result) in [
        (486, None, Busy, CallResult::Busy),
        (600, Some(16), Busy, CallResult::Busy),
        (503, Some(17), Busy, CallResult::Busy),
        (480, Some(19), NoAnswer, CallResult::NoAnswer),
        (408, None, NoAnswer, CallResult::NoAnswer),
        (404, None, InvalidNumber, CallResult::Rejected),
        (484, Some(28), InvalidNumber, CallResult::Rejected),
        (480, Some(1), InvalidNumber, CallResult::Rejected),
        (603, None, Rejected, CallResult::Rejected),
        (480, Some(21), Rejected, CallResult::Rejected),
        (503, None, Congestion, CallResult::Failed),
        (486, Some(34), Congestion, CallResult::Failed),
        (407, Some(21), Error, CallResult::Failed),
        (488, None, Error, CallResult::Failed),
    ] {
        let mut script = Script::of_version(5, directory());
        script.is_ready("ana");
        let call = ana_calls(&mut script);
        fails(&mut script, call, 1, response(status, cause));
        let failure =
            DialFailure { reason, sip_status: Some(status), q850_cause: cause, rang: false };
        assert_eq!((told(&script), recorded(&script)), (Some(failure), Some(failure)));
        assert_eq!((script.cdr().result, script.cdr().status), (result, Some(status)));
    }
}

#[test]
fn a_silent_trunk_is_congestion_and_a_phone_that_rings_out_is_no_answer() {
    let mut script = Script::of_version(5, directory());
    script.is_ready("ana");
    let call = ana_calls(&mut script);
    fails(&mut script, call, 1, InviteFailure::of_status(408, 408));
    assert_eq!(told(&script), without_response(Congestion, false));
    assert_eq!((script.cdr().result, script.cdr().status), (CallResult::Failed, None));

    let call = ana_calls(&mut script);
    script.rings(call, 1);
    script.after_seconds(40);
    assert_eq!(told(&script), without_response(NoAnswer, true));
    assert_eq!(recorded(&script), without_response(NoAnswer, true));
}

#[test]
fn a_full_trunk_is_congestion() {
    let mut directory = directory();
    directory.trunks.get_mut("carrier").unwrap().outgoing.calls = 1;
    let mut script = Script::of_version(5, directory);
    script.is_ready("ana");
    script.is_ready("bob");
    let other = script.agent_dials("bob", "0124").unwrap();
    script.answers(other, 0);
    ana_calls(&mut script);
    assert_eq!(told(&script), without_response(Congestion, false));
    assert_eq!(recorded(&script), without_response(Congestion, false));
}

#[test]
fn a_consultation_says_why_it_failed_and_the_call_itself_has_not() {
    let mut script = Script::of_version(5, directory());
    let call = script.talks_with("ana");
    script.consults("ana", call, "0123").unwrap();
    fails(&mut script, call, 2, response(404, Some(1)));
    assert_eq!(told(&script).map(|failure| failure.reason), Some(InvalidNumber));
    script.consults("ana", call, "0123").unwrap();
    script.after_seconds(40);
    assert_eq!(told(&script), without_response(NoAnswer, false));
    script.caller_hangs_up(call);
    assert_eq!((told(&script), recorded(&script)), (None, None));
}

#[test]
fn each_call_back_says_why_it_failed_and_the_record_has_the_last() {
    let mut script = Script::of_version(5, with_call_backs());
    let call = script.dials("sales");
    lets_go(&mut script, call);
    script.is_ready("ana");
    script.accepts("ana", call).unwrap();
    script.answers(call, 1);
    script.after_seconds(40);
    assert_eq!(told(&script), without_response(NoAnswer, false));
    script.after_seconds(600);
    script.accepts("ana", call).unwrap();
    script.answers(call, 3);
    fails(&mut script, call, 4, response(486, Some(17)));
    assert_eq!(script.cdr().result, CallResult::NotReached);
    assert_eq!(told(&script).map(|failure| failure.reason), Some(Busy));
    assert_eq!(recorded(&script), told(&script));
}

#[test]
fn a_phone_that_rang_is_not_called_by_the_next_server_or_trunk() {
    for (status, reason) in [(408, NoAnswer), (503, Congestion)] {
        let (mut script, call) = on_first_trunk();
        let alternatives = vec![Elsewhere::Address];
        fails(
            &mut script,
            call,
            1,
            InviteFailure { rang: true, alternatives, ..response(status, None) },
        );
        let failure =
            DialFailure { reason, sip_status: Some(status), q850_cause: None, rang: true };
        assert_eq!((script.wants(call, 2), recorded(&script)), (None, Some(failure)));
    }
}

#[test]
fn a_node_that_takes_over_knows_that_the_phone_rang() {
    let (mut script, call) = on_first_trunk();
    script.gives(Command::NodeUp { node: NodeId(2), homes: Vec::new(), sockets_are_lost: true });
    script.rings(call, 1);
    script.gives(Command::NodeLost { node: NODE, silent_ms: 0 });
    script.center = Center::load(&script.center.save()).unwrap();
    fails(&mut script, call, 1, response(408, Some(102)));
    let failure =
        DialFailure { reason: NoAnswer, sip_status: Some(408), q850_cause: Some(102), rang: true };
    assert_eq!((script.wants(call, 2), recorded(&script)), (None, Some(failure)));
}

#[test]
fn a_503_about_the_called_party_neither_fails_over_nor_rests_the_trunk() {
    let (mut script, call) = on_first_trunk();
    let busy = InviteFailure { retry_after_seconds: Some(60), ..response(503, Some(17)) };
    fails(&mut script, call, 1, busy);
    assert_eq!(script.cdr().cause, Cause::Refused { status: 486 });
    assert_eq!(script.center.trunk_rests_until("first"), None);
}

/// FreeSWITCH sends cause 47 with 480, not 503: <https://github.com/signalwire/freeswitch/issues/732>.
#[test]
fn congestion_fails_over_whatever_status_it_comes_with() {
    let (mut script, call) = on_first_trunk();
    fails(&mut script, call, 1, response(480, Some(47)));
    assert_ne!(goes_by(&script, call, 2).unwrap().0, "first".into());
    script.hangs_up("ana", call).unwrap();
    assert_eq!(recorded(&script), None, "the agent gave up; the first trunk is not why");
}

#[test]
fn contacts_are_tried_in_order_and_each_once_and_then_the_next_trunk_8_1_3_4() {
    let (mut script, call) = on_first_trunk();
    fails(&mut script, call, 1, redirect(&["sip:a@x", "+123", "+124", "sip:a@X", "sip:c@x"]));
    assert_eq!(invited(script.wants(call, 2)).0, "sip:a@x");
    fails(&mut script, call, 2, redirect(&["+123", "sip:b@x", "sip:a@x", "sip:c@x"]));
    assert_eq!(invited(script.wants(call, 3)).0, "sip:b@x");
    // The rest of the contacts is replicated.
    script.center = Center::load(&script.center.save()).unwrap();
    fails(&mut script, call, 3, response(486, None));
    assert_eq!(goes_by(&script, call, 4), Some(("first".into(), "+124".into())));
    fails(
        &mut script,
        call,
        4,
        InviteFailure { alternatives: vec![Elsewhere::Address], ..response(503, None) },
    );
    assert_eq!(goes_by(&script, call, 5), Some(("first".into(), "+124".into())));
    fails(&mut script, call, 5, response(404, None));
    assert_eq!(invited(script.wants(call, 6)).0, "sip:c@x");
    fails(&mut script, call, 6, response(503, None));
    assert_ne!(goes_by(&script, call, 7).unwrap().0, "first".into());
}

#[test]
fn a_6xx_a_loop_and_endless_new_contacts_end_the_search() {
    let (mut script, call) = on_first_trunk();
    fails(&mut script, call, 1, redirect(&["sip:a@x", "sip:b@x"]));
    fails(&mut script, call, 2, response(603, None));
    assert_eq!(recorded(&script).map(|failure| failure.reason), Some(Rejected));

    let call = ana_calls(&mut script);
    fails(&mut script, call, 1, redirect(&["sip:a@x"]));
    fails(&mut script, call, 2, redirect(&["+123"]));
    assert_eq!(script.cdr().status, Some(302));

    let call = ana_calls(&mut script);
    for number in 1..=9 {
        assert!(matches!(script.wants(call, number), Some(LegWant::Invited { .. })));
        fails(&mut script, call, number, redirect(&[&format!("sip:{number}@x")]));
    }
    assert_eq!(script.cdr().status, Some(302));
}

#[test]
fn after_a_contact_rang_only_other_phones_are_tried() {
    let (mut script, call) = on_first_trunk();
    let contacts = ["sip:+49305551601@one", "sip:0305551601@two", "sip:+491715550123@one"];
    fails(&mut script, call, 1, redirect(&contacts));
    fails(&mut script, call, 2, InviteFailure { rang: true, ..response(408, None) });
    assert_eq!(invited(script.wants(call, 3)).0, contacts[2]);
    fails(&mut script, call, 3, response(503, None));
    assert_eq!(recorded(&script).map(|failure| failure.rang), Some(true), "and no other trunk");
}

#[test]
fn version_4_has_no_such_report_and_writes_nothing_that_its_nodes_cannot_read() {
    let mut script = Script::of_version(4, directory());
    script.is_ready("ana");
    let call = ana_calls(&mut script);
    let report = Seen::InviteFailed { leg: leg(1), report: Box::new(response(486, None)) }.of(call);
    assert!(report.encode(4).is_err() && report.encode(5).is_ok());
    script.after_seconds(40);
    assert_eq!(script.cdr().result, CallResult::NoAnswer);
    assert!(!script.story(call).concat().contains("outgoing call failed"));
}

fn on_first_trunk() -> (Script, CallId) {
    let mut script = Script::of_version(5, trunks());
    script.is_ready("ana");
    let call = ana_calls(&mut script);
    (script, call)
}

fn response(status: u16, q850_cause: Option<u8>) -> InviteFailure {
    InviteFailure { received: true, q850_cause, ..InviteFailure::of_status(status, status) }
}

fn redirect(contacts: &[&str]) -> InviteFailure {
    let contact = |to: &&str| match to.starts_with("sip:") {
        true => Elsewhere::Uri((*to).into()),
        false => Elsewhere::Number((*to).into()),
    };
    InviteFailure { alternatives: contacts.iter().map(contact).collect(), ..response(302, None) }
}

fn fails(script: &mut Script, call: CallId, number: u16, report: InviteFailure) {
    script.gives(Seen::InviteFailed { leg: leg(number), report: Box::new(report) }.of(call));
}

fn without_response(reason: FailureReason, rang: bool) -> Option<DialFailure> {
    Some(DialFailure::without_response(reason, rang))
}

/// The failure in what the last command told Ana.
fn told(script: &Script) -> Option<DialFailure> {
    script.told("ana").into_iter().find_map(|what| {
        let (Happened::Cleared { failure, .. }
        | Happened::ConsultationEnded { failure, .. }
        | Happened::OfferEnded { failure, .. }) = what
        else {
            return None;
        };
        *failure
    })
}

/// The failure of the call that the last command ended.
fn recorded(script: &Script) -> Option<DialFailure> {
    let [_, Record::Timeline(ended)] = script.of_calls()[..] else { panic!("the call goes on") };
    ended.failure
}
