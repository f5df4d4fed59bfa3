//! A trusted trunk transfers the party that it talks with.

use tandem_center::fraud::Scope;
use tandem_center::{Arrived, CallId, Cause, Command, Hears, LegWant, Rejected, Reply, Seen};

use crate::fraud::{calls, closed};
use crate::script::{Script, leg};
use crate::trunks::{goes_by, trunks};

fn refers(script: &mut Script, call: CallId, number: u16, to: &str) -> Result<Reply, Rejected> {
    script.tries(Seen::ReferredByTrunk { leg: leg(number), to: to.into(), replaces: None }.of(call))
}

/// Ana talks with somebody who has called through the trunk `third`, which is a PBX that wants a 9 before outside numbers.
fn called_from_pbx(version: u8) -> (Script, CallId) {
    let mut all = trunks();
    all.outbound[2].add = "9".into();
    let mut script = Script::of_version(version, all);
    script.is_ready("ana");
    let arrived = Arrived { trunk: Some("third".into()), ..script.arrived("sales") };
    let call = arrived.call;
    script.gives(Command::Arrived(Box::new(arrived)));
    script.takes("ana", call);
    (script, call)
}

#[test]
fn another_number_goes_back_through_the_same_trunk_with_its_replaces() {
    let (mut script, call) = called_from_pbx(6);
    let (to, replaces) = ("4711".into(), Some("id;to-tag=a;from-tag=b".into()));
    let refer = Seen::ReferredByTrunk { leg: leg(0), to, replaces: replaces.clone() }.of(call);
    assert_eq!(script.gives(refer.clone()), Reply::Done);
    assert_eq!(script.gives(refer), Reply::Already);
    assert_eq!(script.wants(call, 0), Some(LegWant::Gone { cause: Cause::Transferred }));
    assert_eq!(goes_by(&script, call, 2), Some(("third".into(), "4711".into())));
    assert_eq!(script.call(call).legs[&leg(2)].replaces, replaces);
    script.answers(call, 2);
    assert_eq!((script.hears(call, 1), script.state("ana")), (Some(Hears::Leg(leg(2))), "talking"));
    script.after_seconds(10);
    assert_eq!(script.used(Scope::Trunk, "third"), (1, 10));
}

#[test]
fn no_other_trunk_is_given_that_number() {
    let (mut script, call) = called_from_pbx(6);
    refers(&mut script, call, 0, "0123").unwrap();
    script.fails(call, 2, 503);
    assert!(script.call(call).has_ended(), "{:?}", script.story(call));
    assert_eq!(script.state("ana"), "in wrap-up");
}

#[test]
fn a_pbx_hands_a_customer_back_to_one_of_our_numbers() {
    let mut script = Script::of_version(6, trunks());
    let call = script.talks_with("ana");
    script.transfers("ana", call, Some("0123")).unwrap();
    script.answers(call, 2);
    script.is_ready("bob");
    assert_eq!(refers(&mut script, call, 2, "sales"), Ok(Reply::Done));
    let bob = script.takes("bob", call);
    assert_eq!(script.hears(call, 0), Some(Hears::Leg(leg(bob))));
}

#[test]
fn it_stays_within_the_limits_and_reaches_no_emergency_number() {
    let (mut script, call) = called_from_pbx(6);
    script.limits(Scope::Trunk, closed());
    for number in ["+882123456789", "0900123456", "90900123"] {
        let refused = refers(&mut script, call, 0, number);
        assert!(matches!(refused, Err(Rejected::Limited(_))), "{number}: {refused:?}");
    }
    for number in ["112", "9112"] {
        let refused = Err(Rejected::NoWayTo { number: number.into() });
        assert_eq!(refers(&mut script, call, 0, number), refused);
    }
    script.limits(Scope::Trunk, calls(0));
    assert!(matches!(refers(&mut script, call, 0, "4711"), Err(Rejected::Limited(_))));
}

#[test]
fn two_systems_do_not_hand_a_call_back_and_forth_for_ever() {
    let (mut script, call) = called_from_pbx(6);
    let mut from = 0;
    for next in 2..22 {
        assert_eq!(refers(&mut script, call, from, "4711"), Ok(Reply::Done));
        script.ends(call, from);
        script.answers(call, next);
        from = next;
    }
    assert!(matches!(refers(&mut script, call, from, "4711"), Err(Rejected::TooLarge { .. })));
}

#[test]
fn it_is_refused_in_version_5_in_a_consultation_and_from_anybody_else() {
    let refused = |call, number| Err(Rejected::MayNotRefer { call, leg: leg(number) });
    let (mut script, call) = called_from_pbx(5);
    assert_eq!(refers(&mut script, call, 0, "4711"), refused(call, 0));

    let (mut script, call) = called_from_pbx(6);
    assert_eq!(refers(&mut script, call, 1, "4711"), refused(call, 1));
    script.consults("ana", call, "service").unwrap();
    assert!(matches!(refers(&mut script, call, 0, "4711"), Err(Rejected::WrongPhase { .. })));
    let direct = script.talks_with("bob");
    assert_eq!(refers(&mut script, direct, 0, "4711"), refused(direct, 0));
}
