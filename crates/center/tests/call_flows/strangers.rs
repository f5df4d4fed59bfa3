//! Calls from unknown addresses, on every way to a person, a SIP address or a trunk.

use tandem_center::directory::OutboundRule;
use tandem_center::flow::IvrResult;
use tandem_center::timeline::What;
use tandem_center::{Arrived, CallId, Center, Command, Directory, Route, Seen};

use crate::call_back::with_call_backs;
use crate::script::{Script, agent, directory, queue};

impl Script {
    fn stranger_dials(&mut self, called: &str) -> CallId {
        let arrived = Arrived { is_stranger: true, ..self.arrived(called) };
        let call = arrived.call;
        self.gives(Command::Arrived(Box::new(arrived)));
        call
    }

    fn has_refused_stranger(&self, call: CallId) -> bool {
        let is_noted = self.story(call).iter().any(|line| line.contains("unknown address"));
        // A caller who was answered hears an apology before the end.
        let is_announced = self
            .call(call)
            .timeline
            .notes()
            .any(|note| matches!(note.what, What::EndAnnounced { .. }));
        is_noted && (is_announced || self.call(call).has_ended()) && self.call(call).legs.len() == 1
    }
}

/// The number `direct` leads along this route, and so do the flow `menu` and the overflow of `sales`.
fn leading_to(route: &Route) -> Directory {
    let mut directory = directory();
    directory.outbound = vec![OutboundRule {
        prefix: "0".into(),
        trunk: "carrier".into(),
        strip: 1,
        add: "".into(),
    }];
    let transfer = |to| format!("start = 'on'\n[steps.on]\ndo = 'transfer'\nnumber = '{to}'\n");
    for (name, to) in [("menu", "direct"), ("dial", "05550123")] {
        directory.flows.insert(name.into(), transfer(to).into());
        directory.numbers.insert(name.into(), Route::Flow(name.into()));
    }
    directory.numbers.insert("direct".into(), route.clone());
    directory.queues.get_mut(&queue("sales")).expect("it is there").overflow = Some(route.clone());
    directory
}

#[test]
fn a_stranger_reaches_no_person_address_or_trunk_by_any_way() {
    for (route, is_open) in [
        (Route::Agent(agent("bot")), false),
        (Route::Target("sip:x@127.0.0.1:5070".into()), false),
        (Route::Outside("05550123".into()), false),
        (Route::Outside("0112".into()), true),
        (Route::Queue(queue("quiet")), true),
        (Route::Echo, true),
    ] {
        for way in ["direct", "menu", "sales"] {
            let mut script = Script::of_version(7, leading_to(&route));
            assert_eq!(script.center.admits_stranger("direct"), is_open, "{route}");
            let call = script.stranger_dials(way);
            if way == "sales" {
                // The mark outlasts a restart from a snapshot.
                script.center = Center::load(&script.center.save()).unwrap();
                script.after_seconds(120);
            }
            assert_eq!(script.has_refused_stranger(call), !is_open, "{way} to {route}");
            assert!(!(is_open && script.call(call).has_ended()), "{way} to {route}");
        }
    }
}

#[test]
fn a_flow_dials_outside_only_for_a_known_caller() {
    let mut script = Script::of_version(7, leading_to(&Route::Echo));
    let stranger = script.stranger_dials("dial");
    assert!(script.has_refused_stranger(stranger));
    let known = script.dials("dial");
    assert_eq!(script.call(known).trunk.as_deref(), Some("carrier"));
}

#[test]
fn an_agent_who_has_answered_can_transfer_a_stranger() {
    let mut script = Script::of_version(7, leading_to(&Route::Echo));
    script.is_ready("ana");
    let call = script.stranger_dials("sales");
    script.accepts("ana", call).unwrap();
    script.answers(call, 1);
    script.transfers("ana", call, Some("05550123")).unwrap();
    assert_eq!(script.call(call).trunk.as_deref(), Some("carrier"));
}

#[test]
fn a_stranger_keeps_waiting_instead_of_being_called_back() {
    let mut script = Script::of_version(7, with_call_backs());
    let call = script.stranger_dials("sales");
    let seq = script.call(call).wants().act.unwrap().seq;
    script.gives(Seen::Ivr { seq, result: IvrResult::Digits { digits: "1".into() } }.of(call));
    assert!(!script.call(call).has_ended() && script.call(call).call_back().is_none());
}
