//! Telephone features in combination, from version 7 on. `table` crosses all ways with the general rules.

use std::sync::Arc;

use tandem_center::desk_view::{Action, Customer, DeskView, Part, Recording};
use tandem_center::dialer::{AttemptOutcome, GUARDS, Taker};
use tandem_center::directory::{DirectoryPatch, Mobile, Role};
use tandem_center::emergency::{CallerIds, EmergencyRoute, PSAP_CALLBACK};
use tandem_center::objects::ChangeSet;
use tandem_center::{
    AgentCommand, Arrived, CallId, Command, FailureReason, Hears, LegWant, Registration, Rejected,
    Route, Seen, SupervisionMode,
};

use crate::people::{config_of, forwarding_of};
use crate::script::{Script, agent, leg, queue};
use crate::table::centre::CUSTOMER;
use crate::table::drive::dials_lead;
use crate::table::ways::Move;

fn view(script: &Script, name: &str, call: CallId) -> DeskView {
    script.call(call).desk_view(&agent(name)).expect("they are in the call")
}

#[test]
fn a_phones_early_transfer_lets_the_same_invite_ring_on() {
    let mut script = Script::centre(|_| ());
    let call = script.customer_with_ana();
    let other = script.phone_dials("ana", "23");
    script.rings(other, 1);
    script.refers_with(call, 1, other).unwrap();
    assert_eq!(script.invited_legs(), [(other, leg(1))]);
    assert_eq!(script.wants(other, 0), Some(LegWant::Refused { status: 487 }));
    assert_eq!(script.hears(call, 0), Some(Hears::Ringback));
    script.answers(other, 1);
    let cyd = &script.call(call).legs[&leg(script.leg_of("cyd", call))];
    assert_eq!((&*cyd.shows.number, cyd.lives_elsewhere), (CUSTOMER, 1));
    assert_eq!(script.call(other).moved, Some(leg(1)));
}

#[test]
fn an_early_transfer_reaches_the_colleagues_voicemail_from_desk_and_phone() {
    for is_phone in [false, true] {
        let mut script = Script::centre(|all| forwarding_of(all, "cyd").voicemail = true);
        let call = script.customer_with_ana();
        if is_phone {
            let other = script.phone_dials("ana", "23");
            script.refers_with(call, 1, other).unwrap();
        } else {
            script.consults("ana", call, "23").unwrap();
            script.transfers("ana", call, None).unwrap();
        }
        script.after_seconds(20);
        script.leaves_voicemail(call);
        assert_eq!(script.entries(), [format!("@cyd voicemail {CUSTOMER}")]);
    }
}

#[test]
fn a_transfer_goes_straight_to_voicemail_by_code_or_name() {
    for to in ["*9823", "mailbox:cyd"] {
        let mut script = Script::centre(|_| ());
        let call = script.customer_with_ana();
        script.transfers("ana", call, Some(to)).unwrap();
        assert_eq!(script.state("cyd"), "ready");
        script.leaves_voicemail(call);
        assert_eq!(script.entries(), [format!("@cyd voicemail {CUSTOMER}")]);
    }
}

#[test]
fn the_variables_of_a_refer_go_with_the_call() {
    let mut script = Script::centre(|_| ());
    let call = script.customer_with_ana();
    let variables = [("case".to_owned(), "17".to_owned())].into();
    script.gives(Seen::ReferredVariables { leg: leg(1), variables }.of(call));
    script.refers(call, 1, "200").unwrap();
    assert_eq!(script.call(call).variables.get("case"), Some("17"));
}

#[test]
fn a_trunk_keeps_its_conversation_when_its_transfer_fails() {
    let mut script = Script::centre(|_| ());
    let call = script.customer_with_ana();
    script.gives(Seen::ReferredByTrunk { leg: leg(0), to: "4711".into(), replaces: None }.of(call));
    assert_eq!(script.call(call).transferring_leg(), Some(leg(0)));
    assert_eq!(
        (script.sent(), script.wants(call, 0)),
        (vec!["pbx:4711".into()], Some(LegWant::Answered))
    );
    script.fails(call, 2, 486);
    assert_eq!(
        (script.call(call).transferring_leg(), script.hears(call, 0)),
        (None, Some(Hears::Leg(leg(1))))
    );
}

#[test]
fn a_phone_that_plays_voicemail_is_offered_nothing_until_it_hangs_up() {
    let mut script = Script::centre(|_| ());
    let listening = script.phone_dials("ana", "*97");
    let call = script.comes_in(CUSTOMER, "100");
    assert_eq!((script.offered_to(call), script.state("ana")), (None, "ready"));
    let direct = script.comes_in("0305550001", "21");
    assert_eq!(script.wants(direct, 0), Some(LegWant::Refused { status: 486 }));
    script.caller_hangs_up(listening);
    assert_eq!(script.offered_to(call).as_deref(), Some("ana"));
}

#[test]
fn a_transfer_to_an_absent_colleague_is_refused_unless_something_answers_for_them() {
    let mut script = Script::centre(|all| forwarding_of(all, "dee").voicemail = true);
    ["cyd", "dee"].into_iter().for_each(|name| script.signs_out(name));
    let call = script.customer_with_ana();
    for refused in [script.transfers("ana", call, Some("23")), script.refers(call, 1, "23")] {
        assert!(
            matches!(refused, Err(Rejected::WrongState { is: "logged out", .. })),
            "{refused:?}"
        );
    }
    script.transfers("ana", call, Some("24")).unwrap();
    script.leaves_voicemail(call);
}

#[test]
fn dialling_without_a_connected_phone_says_so() {
    let mut script = Script::centre(|_| ());
    let Registration { contacts, until } = Registration::nowhere();
    script.gives(Command::Registered { agent: agent("ana"), contacts, until });
    assert_eq!(
        script.agent_dials("ana", "22"),
        Err(Rejected::PhoneNotConnected { agent: agent("ana") })
    );
}

#[test]
fn failed_forwarding_reaches_the_voicemail_of_the_person_who_was_called() {
    let mut script = Script::centre(|all| {
        let forwarding = forwarding_of(all, "cyd");
        (forwarding.no_answer, forwarding.voicemail) =
            (Some(Route::Outside("00305551601".into())), true);
    });
    let call = script.comes_in(CUSTOMER, "23");
    script.after_seconds(20);
    script.fails(call, 2, 503);
    script.leaves_voicemail(call);
    assert_eq!(script.entries(), [format!("@cyd voicemail {CUSTOMER}")]);
}

#[test]
fn a_parked_call_that_nobody_takes_back_gets_voicemail_or_an_apology_and_an_entry() {
    for (has_voicemail, kind) in [(true, "voicemail"), (false, "missed-call")] {
        let mut script = Script::centre(|all| forwarding_of(all, "ana").voicemail = has_voicemail);
        let call = script.comes_in(CUSTOMER, "21");
        script.answers_ringing();
        script.commands("ana", AgentCommand::Park { call }).unwrap();
        script.after_seconds(180);
        if has_voicemail {
            script.leaves_voicemail(call);
        } else {
            assert!(script.is_told(call).starts_with("Sorry, nobody can take your call"));
        }
        assert_eq!(script.entries(), [format!("@ana {kind} {CUSTOMER}")]);
    }
}

#[test]
fn a_customer_who_tries_again_has_one_entry() {
    let mut script = Script::centre(|_| ());
    for from in [CUSTOMER, "0305550001", "+49305559002"] {
        let call = script.comes_in(from, "23");
        script.caller_cancels(call);
    }
    assert_eq!(script.entries(), ["@cyd missed-call 0305550001", "@cyd missed-call +49305559002"]);
}

#[test]
fn a_taken_slot_is_refused() {
    let mut script = Script::centre(|_| ());
    let first = script.customer_with_ana();
    script.refers(first, 1, "*851").unwrap();
    let second = script.customer_with_ana();
    assert_eq!(script.refers(second, 1, "*851"), Err(Rejected::SlotTaken { slot: 1 }));
    script.refers(second, 1, "*85").unwrap();
    assert_eq!(script.center.parked_in(Some(2)), Some((2, second)));
}

fn with_mobile(rings_together: bool) -> Script {
    let mobile = Mobile { number: "001715550001".into(), rings_together };
    Script::centre(|all| {
        for name in ["bob", "cyd"] {
            let forwarding = forwarding_of(all, name);
            (forwarding.mobile, forwarding.voicemail) = (Some(mobile.clone()), true);
        }
    })
}

#[test]
fn of_two_phones_that_ring_together_either_can_answer_or_fail() {
    for (fails, answers) in [(None, 1), (None, 2), (Some(1), 2), (Some(2), 1)] {
        let mut script = with_mobile(true);
        let call = script.comes_in(CUSTOMER, "23");
        assert_eq!(
            (script.invited_legs().len(), script.sent()),
            (2, vec!["carrier:01715550001".into()])
        );
        fails.into_iter().for_each(|leg| _ = script.fails(call, leg, 503));
        script.answers(call, answers);
        assert_eq!(
            (script.hears(call, 0), script.invited_legs()),
            (Some(Hears::Leg(leg(answers))), vec![])
        );
    }
}

#[test]
fn a_mobile_stops_ringing_when_the_desk_accepts_or_declines() {
    for accepts in [true, false] {
        let mut script = with_mobile(true);
        let call = script.comes_in(CUSTOMER, "22");
        assert_eq!(script.sent().len(), 1);
        if accepts { script.accepts("bob", call) } else { script.declines("bob", call) }.unwrap();
        assert_eq!(script.sent(), [""; 0]);
    }
}

#[test]
fn a_mobile_rings_after_the_phone_or_for_an_absent_person_and_voicemail_follows() {
    for is_absent in [false, true] {
        let mut script = with_mobile(false);
        if is_absent {
            script.signs_out("cyd");
        }
        let call = script.comes_in(CUSTOMER, "23");
        assert_eq!(script.sent().len(), usize::from(is_absent));
        script.after_seconds(20);
        assert_eq!(script.sent(), ["carrier:01715550001"]);
        script.after_seconds(30);
        script.leaves_voicemail(call);
        assert_eq!(script.state("cyd"), if is_absent { "logged out" } else { "ready" });
    }
}

#[test]
fn an_absent_colleague_is_consulted_on_their_mobile() {
    for (answers, transfers) in [(true, true), (true, false), (false, true), (false, false)] {
        let mut script = with_mobile(false);
        script.signs_out("cyd");
        let call = script.customer_with_ana();
        script.consults("ana", call, "23").unwrap();
        assert_eq!(script.sent(), ["carrier:01715550001"]);
        if answers {
            script.answers(call, 2);
            assert_eq!(script.hears(call, 1), Some(Hears::Leg(leg(2))));
        }
        if transfers {
            script.transfers("ana", call, None)
        } else {
            script.reconnects("ana", call)
        }
        .unwrap();
        if transfers && !answers {
            script.answers(call, 2);
        }
        assert_eq!(script.hears(call, 0), Some(Hears::Leg(leg(if transfers { 2 } else { 1 }))));
        script.caller_hangs_up(call);
        assert_eq!((script.state("cyd"), script.sent()), ("logged out", vec![]));
    }
}

#[test]
fn the_customers_number_is_what_follows_the_trunk_prefix() {
    let script = Script::centre(|_| ());
    let shown = |dialled: &str| script.center.directory().customer_behind_prefix(dialled);
    assert_eq!(shown("00305551601").as_deref(), Some("0305551601"));
    for dialled in ["+49305551601", "23", "0112", "queue:support"] {
        assert_eq!(shown(dialled), None, "{dialled}");
    }
}

#[test]
fn a_queue_does_not_ring_a_persons_mobile() {
    let mut script = with_mobile(true);
    let call = script.comes_in(CUSTOMER, "200");
    assert_eq!((script.offered_to(call).as_deref(), script.sent()), (Some("bob"), vec![]));
}

#[test]
fn forwarding_is_set_at_the_phone_and_ended_there_or_by_a_supervisor() {
    let mut script = Script::centre(|_| ());
    let says = |script: &mut Script, code: &str| {
        let call = script.phone_dials("cyd", code);
        script.is_told(call)
    };
    for code in ["*72", "*7223", "*720112", "*72999"] {
        assert!(says(&mut script, code).starts_with("Your calls cannot be forwarded"), "{code}");
    }
    assert!(says(&mut script, "*7224#").starts_with("Your calls are now forwarded"));
    let call = script.comes_in(CUSTOMER, "23");
    script.takes("dee", call);
    script.consults("dee", call, "23").unwrap();
    assert_eq!(script.offered_to(call).as_deref(), Some("cyd"), "her deputy can reach her");
    let ends = AgentCommand::Forward { of: agent("cyd"), to: None };
    assert!(matches!(script.commands("ana", ends.clone()), Err(Rejected::NotYourAgent { .. })));
    script.commands("sue", ends).unwrap();
    assert_eq!(script.agent("cyd").forwards_to, None);
    assert_eq!(says(&mut script, "*73"), "Your calls are no longer forwarded.");
}

/// The phone has called 112, which has shown this number.
fn after_emergency_call(phone: &str, shows: &str) -> Script {
    let mut script = Script::centre(|all| {
        all.phones.insert(agent("hall"), "sip:hall@tandem".into());
        all.numbers.insert("+49305550112".into(), Route::Queue(queue("sales")));
        all.sites.insert(crate::script::NODE, "berlin".into());
        let phones = [(agent("hall"), "+49305550113".into())].into();
        let sites = [("berlin".into(), "+49305550112".into())].into();
        all.emergency_caller_ids = Some(Arc::new(CallerIds { phones, sites }));
        forwarding_of(all, "cyd").voicemail = true;
    });
    let route =
        EmergencyRoute { number: "112".into(), trunks: vec![("carrier".into(), "112".into())] };
    script.gives(Command::SetEmergencyRoutes([("112".into(), route)].into()));
    script.signs_out("cyd");
    let call = script.phone_dials(phone, "112");
    assert_eq!(script.display(call, 1).0, shows);
    script.caller_cancels(call);
    script
}

#[test]
fn an_emergency_service_that_calls_back_rings_the_phone_that_dialled_for_an_hour() {
    let mut script = after_emergency_call("cyd", "+49305550112");
    let call = script.comes_in("0301234567", "0305550112");
    assert_eq!(script.offered_to(call).as_deref(), Some("cyd"), "though she is signed out");
    script.after_seconds(60);
    assert_eq!(script.offered_to(call).as_deref(), Some("bob"), "then the number's own route");
    script.caller_hangs_up(call);
    script.after_seconds(3_600);
    let call = script.comes_in("0301234567", "0305550112");
    assert_eq!(script.offered_to(call).as_deref(), Some("bob"));
}

#[test]
fn a_call_back_to_the_main_number_is_known_by_its_caller_or_its_priority() {
    for (from, is_marked, target) in
        [("112", false, true), (CUSTOMER, true, true), (CUSTOMER, false, false)]
    {
        let mut script = after_emergency_call("hall", "+49305550113");
        let variables =
            is_marked.then(|| (PSAP_CALLBACK.to_owned(), "yes".to_owned())).into_iter().collect();
        let mut arrived = Arrived { trunk: Some("pbx".into()), variables, ..script.arrived("100") };
        arrived.caller.number = from.into();
        let call = arrived.call;
        script.gives(Command::Arrived(Box::new(arrived)));
        let invited = script.call(call).legs.get(&leg(1)).map(|leg| leg.target.to_string());
        assert_eq!(invited, target.then(|| "sip:hall@tandem".to_owned()));
    }
}

#[test]
fn an_opt_out_cancels_only_the_call_that_the_node_finds_forbidden() {
    let mut script = Script::centre(|_| ());
    let [first, second] = [("+49305550001", "ana"), ("+49305550002", "bob")]
        .map(|(number, name)| dials_lead(&mut script, number, Taker::Ready(agent(name))).unwrap());
    script.forbids_something(GUARDS);
    [first, second].into_iter().for_each(|call| _ = script.answers(call, 0));
    script.gives(Seen::OnDoNotCallList { leg: leg(1) }.of(first));
    assert_eq!(
        (script.attempt().outcome, script.attempt().counts()),
        (AttemptOutcome::NotDialed, false)
    );
    assert_eq!((script.state("ana"), script.sent()), ("ready", vec!["carrier:0305550002".into()]));
}

#[test]
fn what_the_network_says_ends_a_campaigns_call_and_explains_an_agents() {
    for (reason, outcome) in [
        (FailureReason::InvalidNumber, AttemptOutcome::InvalidNumber),
        (FailureReason::SwitchedOff, AttemptOutcome::SwitchedOff),
        (FailureReason::Suspended, AttemptOutcome::Suspended),
        (FailureReason::Busy, AttemptOutcome::Busy),
        (FailureReason::Congestion, AttemptOutcome::Congestion),
    ] {
        let mut script = Script::centre(|_| ());
        let call = dials_lead(&mut script, "+49305550001", Taker::Queue).unwrap();
        script.gives(Seen::NetworkSays { leg: leg(1), reason }.of(call));
        assert_eq!(script.attempt().outcome, outcome);

        let call = script.agent_dials("ana", "+49305550001").unwrap();
        script.answers_ringing();
        script.gives(Seen::NetworkSays { leg: leg(1), reason }.of(call));
        assert_eq!(script.sent().len(), 1, "she may want to hear it out");
        script.fails(call, 1, 480);
        assert_eq!(script.call(call).dial_failure().unwrap().reason, reason);
    }
}

#[test]
fn desks_show_who_is_on_hold_through_a_consultation() {
    let mut script = Script::centre(|_| ());
    let call = script.customer_with_ana();
    script.holds("ana", call).unwrap();
    script.consults("ana", call, "22").unwrap();
    script.answers_ringing();
    let (ana, bob) = (view(&script, "ana", call), view(&script, "bob", call));
    assert_eq!((ana.customer, ana.consulted.as_deref()), (Some(Customer::OnHold), Some("22")));
    assert_eq!(bob.part, Part::Consulted);
    assert_eq!(bob.actions, [Action::HangUp, Action::Hold, Action::Mute, Action::SendKeys].into());
    script.alternates("ana", call).unwrap();
    let ana = view(&script, "ana", call);
    assert_eq!((ana.customer, ana.heard_by), (Some(Customer::Connected), [leg(0)].into()));
    assert!(ana.actions.contains(&Action::Hold) && !ana.actions.contains(&Action::Retrieve));
    script.caller_hangs_up(call);
    assert_eq!(
        ["ana", "bob"].map(|name| view(&script, name, call).customer),
        [Some(Customer::Left); 2]
    );
}

#[test]
fn the_next_agent_sees_that_the_recording_is_paused() {
    let mut script = Script::centre(|_| ());
    let call = script.comes_in(CUSTOMER, "200");
    script.answers_ringing();
    script.commands("bob", AgentCommand::PauseRecording { call, paused: true }).unwrap();
    script.transfers("bob", call, Some("21")).unwrap();
    script.answers_ringing();
    assert_eq!(view(&script, "ana", call).recording, Recording::Paused);
}

#[test]
fn an_agent_hears_a_whisper_during_a_hold() {
    let mut script = Script::centre(|_| ());
    let call = script.customer_with_ana();
    script
        .commands(
            "sue",
            AgentCommand::Supervise { of: agent("ana"), mode: SupervisionMode::Whisper },
        )
        .unwrap();
    script.answers_ringing();
    script.holds("ana", call).unwrap();
    assert_eq!(
        [0, 1, 2].map(|leg| script.hears(call, leg).unwrap()),
        [Hears::Music, Hears::Leg(leg(2)), Hears::Leg(leg(1))]
    );
}

#[test]
fn suspending_a_person_ends_their_forwarding() {
    let mut script = Script::centre(|all| config_of(all, "sue").role = Role::Administrator);
    let forwards = AgentCommand::Forward { of: agent("cyd"), to: Some("001715550001".into()) };
    script.commands("cyd", forwards).unwrap();
    let (all, hash) = (Arc::clone(script.center.directory()), script.center.directory_hash());
    let change = ChangeSet {
        by: agent("sue"),
        command: script.next_command(),
        over: 0,
        note: "".into(),
        objects: Default::default(),
        suspended: vec![agent("cyd")],
        directory: DirectoryPatch::between(&all, hash, &all),
        derived: Vec::new(),
        uses_files: false,
    };
    script.gives(Command::ChangeObjects(Box::new(change)));
    script.comes_in(CUSTOMER, "23");
    assert_eq!(script.sent(), [""; 0]);
}

#[test]
fn forwarding_follows_the_colleague_and_ends_when_they_are_removed() {
    let mut script = Script::centre(|_| ());
    script
        .commands("cyd", AgentCommand::Forward { of: agent("cyd"), to: Some("24".into()) })
        .unwrap();
    script.configures(|all| drop(all.numbers.insert("24".into(), Route::Agent(agent("sue")))));
    let call = script.comes_in(CUSTOMER, "23");
    assert_eq!(script.offered_to(call).as_deref(), Some("dee"));
    script.configures(|all| drop(all.agents.remove(&agent("dee"))));
    assert_eq!(script.agent("cyd").forwards_to, None);
}

#[test]
fn a_customer_who_leaves_after_an_early_transfer_to_a_queue_has_abandoned_it() {
    for way in [Move::Early, Move::ReferEarly] {
        let mut script = Script::centre(|_| ());
        let call = script.customer_with_ana();
        way.begin(&mut script, call, "200");
        script.caller_hangs_up(call);
        assert_eq!(script.record_of(call).queue, Some(queue("sales")));
        let totals = script.center.queue(&queue("sales")).unwrap().totals;
        assert_eq!((totals.entered, totals.abandoned), (1, 1));
    }
}
