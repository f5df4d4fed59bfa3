//! Emergency numbers are reached from every phone and desk, whatever is full or closed, and not by callers.

use tandem_center::directory::NumberPattern;
use tandem_center::emergency::{EmergencyRoute, LocalCallReport};
use tandem_center::fraud::{FraudCommand, Limit, Scope};
use tandem_center::record::Ended;
use tandem_center::sites::{Assignments, SitesCommand};
use tandem_center::{
    CallId, Cause, Center, Command, Directory, Hears, LegWant, Record, Rejected, Route, Seen,
};

use crate::script::{Script, agent, leg, queue};
use crate::trunks::{goes_by, trunks};

/// Trunks with the prefix 9 that carry one call each, and a shared phone.
fn office() -> Directory {
    let mut all = trunks();
    all.outbound.iter_mut().for_each(|rule| (rule.prefix, rule.add) = ("9".into(), "".into()));
    all.trunks.values_mut().for_each(|trunk| trunk.outgoing.calls = 1);
    all.phones.insert(agent("hall"), "sip:hall@tandem".into());
    all
}

fn routes() -> Command {
    let route = |(dialled, number): (&str, &str)| {
        let trunks = vec![("second".into(), number.into()), ("first".into(), number.into())];
        (dialled.into(), EmergencyRoute { number: number.into(), trunks })
    };
    Command::SetEmergencyRoutes([("911", "911"), ("9911", "911"), ("933", "933")].map(route).into())
}

fn start(directory: Directory) -> Script {
    let mut script = Script::of_version(6, directory);
    script.gives(routes());
    script
}

fn sent(script: &Script, call: CallId, leg: u16) -> String {
    goes_by(script, call, leg).map(|(trunk, to)| format!("{trunk}:{to}")).unwrap_or_default()
}

fn callers(script: &Script) -> Vec<&str> {
    script.center.emergency().calls.iter().map(|call| call.by.as_str()).collect()
}

#[test]
fn every_phone_gets_through_screening_extensions_and_full_trunks() {
    let mut all = office();
    all.screening.allowed_only = true;
    all.numbers.insert("911".into(), Route::Echo);
    let mut script = start(all);
    for (phone, dialled, wanted) in
        [("ana", "911", "first:911"), ("hall", "9911", "second:911"), ("bob", "911#", "first:911")]
    {
        let call = script.phone_dials(phone, dialled);
        assert_eq!(sent(&script, call, 1), wanted);
        assert!(
            script
                .story(call)
                .concat()
                .contains(&format!("{phone} dials the emergency number 911"))
        );
        script.center = Center::load(&script.center.save()).unwrap();
    }
    assert_eq!(callers(&script), ["ana", "hall", "bob"]);
}

#[test]
fn a_desk_gets_through_limits_when_signed_out_or_owing_a_disposition() {
    let mut all = office();
    all.queues.get_mut(&queue("sales")).unwrap().disposition_required = true;
    let mut script = start(all);
    let closed = vec![NumberPattern::Prefix("".into())];
    let limit = Limit { closed, minutes: Some(1), ..Limit::default() };
    script
        .gives(Command::Fraud(FraudCommand::SetLimits([(Scope::Agent.account(""), limit)].into())));
    let last = script.talks_with("ana");
    script.caller_hangs_up(last);
    for name in ["ana", "bob"] {
        assert!(script.agent_dials(name, "echo").is_err());
        let call = script.agent_dials(name, "9-3-3").unwrap();
        script.answers(call, 0);
        script.after_seconds(120);
        assert_eq!(sent(&script, call, 1), "first:933");
        script.answers(call, 1);
        script.after_seconds(120);
        assert_eq!(script.state(name), "talking");
        script.ends(call, 1);
    }
    assert_eq!(script.state("bob"), script.state("cyd"), "he is signed out again");
    assert_eq!(callers(&script), ["ana", "bob"]);
}

#[test]
fn the_trunk_of_the_agents_site_is_first_and_any_failure_leads_to_the_next() {
    let mut script = start(office());
    script.gives(Command::Sites(Box::new(SitesCommand::Assign(Assignments {
        agents: [(agent("ana"), "south".into())].into(),
        trunks: [("first".into(), "north".into()), ("second".into(), "south".into())].into(),
    }))));
    for status in [403, 404, 486, 503, 603] {
        let call = script.phone_dials("ana", "911");
        assert_eq!(sent(&script, call, 1), "second:911");
        script.rings(call, 1);
        script.fails(call, 1, status);
        assert_eq!(sent(&script, call, 2), "first:911");
        script.fails(call, 2, status);
        assert_eq!(script.wants(call, 0), Some(LegWant::Refused { status }));
    }
}

#[test]
fn transfers_and_conferences_take_the_route() {
    for way in ["transfer", "refer", "conference"] {
        let mut script = start(office());
        let call = script.talks_with("ana");
        let reply = match way {
            "transfer" => script.transfers("ana", call, Some("911")),
            "refer" => script.tries(Seen::Referred { leg: leg(1), to: "911".into() }.of(call)),
            _ => script.consults("ana", call, "911"),
        };
        reply.unwrap();
        assert_eq!(
            (&*sent(&script, call, 2), callers(&script)),
            ("first:911", vec!["ana"]),
            "{way}"
        );
        script.answers(call, 2);
        assert_eq!(script.conferences("ana", call).is_ok(), way == "conference");
    }
}

#[test]
fn a_consultation_goes_on_ringing_when_the_customers_line_drops() {
    for is_answered in [true, false] {
        let mut script = start(office());
        let call = script.talks_with("ana");
        script.consults("ana", call, "911").unwrap();
        script.after_seconds(3);
        script.caller_hangs_up(call);
        script.fails(call, 2, 503);
        if is_answered {
            script.answers(call, 3);
            assert_eq!(script.hears(call, 1), Some(Hears::Leg(leg(3))));
        }
        script.hangs_up("ana", call).unwrap();
        assert!(script.call(call).has_ended());
    }
}

#[test]
fn callers_and_faxes_neither_take_the_route_nor_send_half_a_number() {
    let mut all = office();
    all.numbers.insert("night".into(), Route::Outside("911".into()));
    let mut script = start(all);
    for number in ["911", "9911", "night"] {
        let call = script.dials(number);
        assert_eq!(script.wants(call, 0), Some(LegWant::Refused { status: 404 }), "{number}");
    }
    let call = script.phone_dials("hall", "95550100");
    assert_eq!(script.wants(call, 0), Some(LegWant::Refused { status: 404 }));
    assert_eq!(script.dials_fax("9911"), Err(Rejected::NoWayTo { number: "9911".into() }));
    assert_eq!(script.center.trunks_to("911"), []);
    assert_eq!(callers(&script), [""; 0]);
}

#[test]
fn version_5_routes_as_it_was_released() {
    assert!((3..=5).all(|version| routes().encode(version).is_err()));
    let mut script = Script::of_version(5, office());
    script.gives(routes());
    let call = script.phone_dials("ana", "911");
    assert_eq!(sent(&script, call, 1), "first:11");
}

#[test]
fn a_local_call_gets_out_for_a_busy_agent_and_is_recorded_once() {
    let mut cluster = Script::of_version(7, office());
    cluster.gives(routes());
    cluster.signs_in("ana", 77);
    cluster.phone_dials("ana", "933");
    let mut local = Script::of_version(7, office());
    local.center = cluster.center.for_local_call(cluster.center.at());
    assert_eq!((local.center.calls().len(), local.center.check_invariants()), (0, Ok(())));
    local.phone_dials("bob", "933");
    let call = local.phone_dials("ana", "911");
    assert!(sent(&local, call, 1).ends_with(":911"));

    let center = &mut local.center;
    let hangs_up = Seen::LegEnded { leg: leg(0), cause: Cause::Cancelled }.of(call);
    let records = center.apply(center.index() + 1, center.at(), hangs_up).unwrap().records;
    let cdr =
        records.iter().find_map(|it| if let Record::Cdr(cdr) = it { Some(cdr) } else { None });
    assert_eq!(cdr.unwrap().agent, Some(agent("ana")));
    let timeline = center.call(call).unwrap().timeline.clone();
    let end = Some((*cdr.unwrap().clone(), Ended { call, timeline, failure: None }));
    let dialled = center.emergency().calls[1].clone();

    let mut reports = |end| {
        let report =
            Command::LocalCall(Box::new(LocalCallReport { dialled: dialled.clone(), end }));
        let report = Command::decode(&report.encode(7).unwrap()).unwrap();
        let center = &mut cluster.center;
        let records = center.apply(center.index() + 1, center.at(), report).unwrap().records;
        *center = Center::load(&center.save()).unwrap();
        (records.len(), center.emergency().calls.len(), center.counts().ended)
    };
    assert_eq!(
        [reports(None), reports(end.clone()), reports(end)],
        [(0, 2, 0), (2, 2, 1), (0, 2, 1)]
    );
}
