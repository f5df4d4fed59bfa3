//! Agents on a mobile phone are called through a trunk, and accept with a key.

use tandem_center::fraud::Scope;
use tandem_center::{CallId, Directory, Hears, Notice};

use crate::fraud::{calls, minutes};
use crate::people::config_of;
use crate::script::{Script, invited, leg};
use crate::trunks::{goes_by, trunks};

const MOBILE: &str = "tel:0171555";

/// These people have a mobile phone, and there are three trunks.
fn with_mobiles(names: &[&str], change: fn(&mut Directory)) -> Script {
    let mut all = trunks();
    for name in names {
        config_of(&mut all, name).device = MOBILE.into();
    }
    change(&mut all);
    Script::of_version(6, all)
}

fn cyd_rings(change: fn(&mut Directory)) -> (Script, CallId) {
    let mut script = with_mobiles(&["cyd"], change);
    script.is_ready("cyd");
    let call = script.dials("sales");
    (script, call)
}

fn one_trunk(all: &mut Directory) {
    all.outbound.truncate(1);
}

#[test]
fn the_phone_is_called_under_the_trunks_identity_and_asked_for_a_key() {
    let (mut script, call) = cyd_rings(|_| ());
    assert_eq!(goes_by(&script, call, 1), Some(("first".into(), "+171555".into())));
    assert_eq!(script.display(call, 1), ("1".into(), None));
    assert_eq!(script.hears(call, 1), Some(Hears::Notice(Notice::PressToAccept)));
    assert_eq!(script.hears(call, 0), Some(Hears::Music));
    script.takes("cyd", call);
    assert_eq!(script.hears(call, 1), Some(Hears::Leg(leg(0))));
    script.after_seconds(40);
    assert_eq!(script.center.trunk_calls("first").outgoing, 1);
    script.caller_hangs_up(call);
    assert_eq!(script.cdr().trunk, None, "the customer's call did not leave");
    assert_eq!(script.center.trunk_calls("first").outgoing, 0);
    assert_eq!(script.used(Scope::Trunk, "first"), (1, 40));
}

#[test]
fn without_the_key_the_customer_stays_in_the_queue() {
    let (mut script, call) = cyd_rings(|_| ());
    let ticket = script.ticket(call);
    script.after_seconds(29);
    assert_eq!(script.offered_to(call).as_deref(), Some("cyd"), "longer than the queue's 15 s");
    script.after_seconds(1);
    assert_eq!((script.offered_to(call), script.ticket(call)), (None, ticket));
    assert_eq!(script.reason("cyd"), "no answer");
}

#[test]
fn another_trunk_stands_in_but_not_for_a_busy_phone() {
    let (mut script, call) = cyd_rings(|_| ());
    script.fails(call, 1, 503);
    assert_ne!(&*goes_by(&script, call, 2).unwrap().0, "first");
    script.takes("cyd", call);

    let (mut script, call) = cyd_rings(|_| ());
    script.fails(call, 1, 486);
    assert_eq!(script.call(call).phase_name(), "waiting");
}

#[test]
fn a_trunk_that_is_full_or_at_its_limit_does_not_call_it() {
    let mut script = with_mobiles(&["cyd", "bot"], |all| {
        one_trunk(all);
        all.trunks.get_mut("first").unwrap().outgoing.calls = 1;
    });
    script.is_ready("cyd");
    let [first, second] = [script.dials("sales"), script.dials("quiet")];
    assert!(goes_by(&script, first, 1).is_some());
    assert_eq!((goes_by(&script, second, 1), &*invited(script.wants(second, 1)).0), (None, MOBILE));

    script.limits(Scope::Trunk, calls(1));
    script.caller_hangs_up(first);
    let third = script.dials("sales");
    assert_eq!(goes_by(&script, third, 1), None);
    assert_eq!(script.used(Scope::Trunk, "first").0, 1);
}

#[test]
fn the_customer_is_kept_when_the_trunks_minutes_are_used_up() {
    let (mut script, call) = cyd_rings(one_trunk);
    script.limits(Scope::Trunk, minutes(1));
    script.takes("cyd", call);
    script.after_seconds(61);
    assert_eq!(script.hears(call, 0), Some(Hears::Notice(Notice::Reconnecting)));
    assert_eq!(script.center.trunk_calls("first").outgoing, 0);
}

#[test]
fn a_mobile_phone_is_never_asked_to_answer_by_itself() {
    let mut script = with_mobiles(&["ana"], |_| ());
    script.is_ready("ana");
    let call = script.dials("sales");
    script.accepts("ana", call).unwrap();
    assert_eq!(invited(script.wants(call, 1)), ("+171555".into(), false));
    script.caller_hangs_up(call);

    let own = script.agent_dials("ana", "0123").unwrap();
    assert_eq!(invited(script.wants(own, 0)), ("+171555".into(), false));
    script.after_seconds(29);
    script.answers(own, 0);
    assert_eq!(goes_by(&script, own, 1), Some(("first".into(), "+123".into())));
}
