//! What a desk phone displays, and its transfer while the colleague still rings.

use tandem_center::{CallId, CallResult, Cause, Hears, LegWant, Rejected, Reply};

use crate::people::extensions;
use crate::script::{Script, leg};
use crate::trunks::ana_calls;

/// Ana holds the customer, and her phone rings cyd on its second line.
fn ana_rings_cyd(version: u8) -> (Script, CallId, CallId) {
    let mut script = Script::of_version(version, extensions());
    let call = script.talks_with("ana");
    script.is_ready("cyd");
    script.phone_holds(call, 1, true);
    let other = script.phone_dials("ana", "cyd");
    script.rings(other, 1);
    (script, call, other)
}

#[test]
fn a_transfer_while_the_colleague_rings_lets_the_customer_ring_there() {
    let (mut script, call, other) = ana_rings_cyd(6);
    assert_eq!(script.refers_with(call, 1, other), Ok(Reply::Done));
    let cdr = script.cdr();
    assert_eq!(
        (cdr.call, cdr.result, cdr.cause),
        (other, CallResult::NoAnswer, Cause::Transferred)
    );
    assert_eq!(script.wants(call, 1), Some(LegWant::Gone { cause: Cause::Transferred }));
    assert_eq!(script.display(call, 2), ("100".into(), Some("Alice".into())));
    assert_eq!(script.hears(call, 0), Some(Hears::Ringback));
    script.takes("cyd", call);
    assert_eq!(script.hears(call, 0), Some(Hears::Leg(leg(2))));
}

#[test]
fn if_the_colleague_does_not_answer_the_customer_comes_back() {
    let (mut script, call, other) = ana_rings_cyd(6);
    script.refers_with(call, 1, other).unwrap();
    script.after_seconds(20);
    script.takes("ana", call);
}

#[test]
fn version_5_refuses_such_a_transfer() {
    let (mut script, call, other) = ana_rings_cyd(5);
    assert!(matches!(script.refers_with(call, 1, other), Err(Rejected::WrongPhase { .. })));
}

#[test]
fn after_an_attended_transfer_the_colleague_sees_the_customer() {
    for (version, number) in [(5, "ana"), (6, "100")] {
        let (mut script, call, other) = ana_rings_cyd(version);
        script.answers(other, 1);
        script.refers_with(call, 1, other).unwrap();
        assert_eq!(&*script.call(call).legs[&leg(2)].shows.number, number);
    }
}

#[test]
fn a_ringing_phone_shows_the_queue_before_the_customer() {
    for (version, named, unnamed) in
        [(5, "Alice", None), (6, "Sales: Alice", Some("Sales: 201".to_owned()))]
    {
        let mut script = Script::of_version(version, extensions());
        script.is_ready("cyd");
        let call = script.dials("sales");
        assert_eq!(script.display(call, 1), ("100".into(), Some(named.into())));
        script.caller_hangs_up(call);
        let call = script.dials_from("201", "sales");
        assert_eq!(script.display(call, 1), ("201".into(), unnamed));
        script.caller_hangs_up(call);
        let call = script.dials("cyd");
        assert_eq!(script.display(call, 1), ("100".into(), Some("Alice".into())));
    }
}

#[test]
fn a_transferred_outbound_call_shows_whom_the_agent_has_called() {
    for (version, number) in [(5, "ana"), (6, "0123")] {
        let mut script = Script::of_version(version, extensions());
        script.is_ready("ana");
        script.is_ready("cyd");
        let call = ana_calls(&mut script);
        script.answers(call, 1);
        script.transfers("ana", call, Some("cyd")).unwrap();
        assert_eq!(script.display(call, 2).0, number);
    }
}
