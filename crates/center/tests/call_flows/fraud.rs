//! Call limits on every way out, and the list of bans.

use std::net::{IpAddr, Ipv4Addr};

use tandem_center::dialer::{Refusal, Taker};
use tandem_center::directory::{NumberPattern, OutboundRule};
use tandem_center::flow::IvrResult;
use tandem_center::fraud::Reason::{
    Calls, CountryUnknown, International, Listed, Minutes, Premium,
};
use tandem_center::fraud::Scope::{Agent, Flow, Trunk};
use tandem_center::fraud::{
    BANS_MAX, FraudCommand, Limit, Limited, NEW_BANS_MAX, Offence, Reason, Scope, day_ends,
};
use tandem_center::numbering::Numbering;
use tandem_center::{
    CallId, Center, Command, Directory, Elsewhere, FailureReason, Happened, InviteFailure, LegWant,
    Millis, Rejected, Reply, Route, Seen,
};

use crate::call_back::{lets_go, with_call_backs};
use crate::campaigns::terms;
use crate::script::{Script, agent, directory, leg};
use crate::trunks::{ana_calls, goes_by, trunks};

pub(crate) fn calls(max: u32) -> Limit {
    Limit { calls: Some(max), ..Limit::default() }
}

pub(crate) fn minutes(max: u32) -> Limit {
    Limit { minutes: Some(max), ..Limit::default() }
}

pub(crate) fn closed() -> Limit {
    Limit { closes_international: true, closes_premium: true, ..Limit::default() }
}

fn limited<T>(scope: Scope, name: &str, reason: Reason) -> Result<T, Rejected> {
    let dialled_by = (scope == Trunk && !reason.is_daily()).then(|| Agent.account("ana"));
    Err(Rejected::Limited(Limited { account: scope.account(name), reason, dialled_by }))
}

/// The trunk takes every number as it is, and adds this.
fn open_trunk(add: &str) -> Directory {
    let rule =
        OutboundRule { prefix: "".into(), trunk: "carrier".into(), strip: 0, add: add.into() };
    Directory { outbound: vec![rule], ..with_call_backs() }
}

impl Script {
    fn limiting(directory: Directory, scope: Scope, limit: Limit) -> Self {
        let mut script = Self::of_version(5, directory);
        script.limits(scope, limit);
        script
    }

    pub(crate) fn limits(&mut self, scope: Scope, limit: Limit) {
        self.gives(Command::Fraud(FraudCommand::SetLimits([(scope.account(""), limit)].into())));
    }

    fn raises(&mut self, scope: Scope, name: &str) -> Reply {
        self.gives(Command::Fraud(FraudCommand::Raise {
            account: scope.account(name),
            raises: 1,
            by: agent("bob"),
        }))
    }

    /// Calls and seconds, as a node has them that starts from a snapshot.
    pub(crate) fn used(&mut self, scope: Scope, name: &str) -> (u32, u64) {
        self.center = Center::load(&self.center.save()).expect("it loads");
        let meter = self.center.meter(&scope.account(name), self.now);
        (meter.calls, meter.talk_ms / 1_000)
    }

    fn talks_outside(&mut self, name: &str) -> CallId {
        let call = self.phone_dials(name, "0123");
        self.answers(call, 1);
        call
    }

    fn failure(&self, call: CallId) -> Option<FailureReason> {
        self.call(call).dial_failure().map(|failure| failure.reason)
    }
}

#[test]
fn an_agent_at_the_limit_has_no_way_out_until_it_is_raised_or_the_day_ends() {
    let mut script = Script::limiting(directory(), Agent, calls(1));
    script.talks_outside("ana");
    let second = script.phone_dials("ana", "0124");
    assert_eq!(script.wants(second, 0), Some(LegWant::Refused { status: 403 }));
    assert_eq!(script.failure(second), Some(FailureReason::CallLimit));
    let (call, refused) = (script.talks_with("ana"), limited(Agent, "ana", Calls));
    assert_eq!(script.consults("ana", call, "0124"), refused);
    assert_eq!(script.transfers("ana", call, Some("0124")), refused);
    assert_eq!(script.tries(Seen::Referred { leg: leg(1), to: "0124".into() }.of(call)), refused);

    assert_eq!(
        [script.raises(Agent, "ana"), script.raises(Agent, "ana")],
        [Reply::Done, Reply::Already]
    );
    assert_eq!(script.transfers("ana", call, Some("0124")), Ok(Reply::Done));
    script.answers(call, 2);
    assert_eq!(script.agent_dials("ana", "0125"), limited(Agent, "ana", Calls));
    script.now = day_ends(script.now);
    ana_calls(&mut script);
    assert_eq!(script.center.limit_reached(&Agent.account("ana"), script.now), Some(Calls));
}

#[test]
fn parallel_calls_share_the_minutes_and_end_with_them() {
    let mut script = Script::limiting(directory(), Agent, minutes(10));
    script.is_ready("ana");
    let first = script.talks_outside("ana");
    script.after_seconds(120);
    let (second, of_bob) = (script.talks_outside("ana"), script.talks_outside("bob"));
    script.after_seconds(239);
    assert_eq!(script.used(Agent, "ana"), (2, 598));
    script.after_seconds(1);
    assert_eq!(
        [first, second, of_bob].map(|call| script.call(call).has_ended()),
        [true, true, false]
    );
    assert!(script.told("ana").iter().any(|event| matches!(event,
        Happened::Cleared { failure: Some(failure), .. } if failure.reason == FailureReason::CallLimit)));
    assert!(
        script.story(second).contains(&"agent ana has reached its daily limit of minutes".into())
    );
    script.after_seconds(60);
    assert_eq!((script.used(Agent, "ana"), script.used(Trunk, "carrier")), ((2, 600), (3, 900)));
    assert_eq!(script.agent_dials("ana", "0123"), limited(Agent, "ana", Minutes));
}

#[test]
fn a_conference_loses_only_the_party_that_costs_money() {
    let mut script = Script::limiting(directory(), Agent, minutes(1));
    let call = script.talks_with("ana");
    script.consults("ana", call, "0123").unwrap();
    script.answers(call, 2);
    script.conferences("ana", call).unwrap();
    script.after_seconds(60);
    assert!(matches!(script.wants(call, 2), Some(LegWant::Gone { .. })));
    assert_eq!(script.state("ana"), "talking");
}

#[test]
fn a_leg_that_a_phone_joins_to_another_call_stays_on_the_agents_account() {
    let mut script = Script::limiting(directory(), Agent, minutes(1));
    let call = script.talks_with("ana");
    let other = script.talks_outside("ana");
    script.gives(Seen::ReferredWith { leg: leg(1), other }.of(call));
    script.after_seconds(60);
    assert!(matches!(script.wants(call, 2), Some(LegWant::Gone { .. })));
    assert_eq!(script.used(Agent, "ana"), (1, 60));
}

#[test]
fn midnight_an_outage_and_a_corrected_clock_cut_no_call() {
    let mut script = Script::limiting(directory(), Trunk, minutes(5));
    script.now = Millis(day_ends(script.now).0 - 240_000);
    let call = script.talks_outside("ana");
    script.after_seconds(270);
    assert_eq!(script.used(Trunk, "carrier"), (0, 30));
    script.now = script.now.plus_seconds(7_200);
    script.gives(Command::Tick);
    script.now = Millis(script.now.0 - 86_400_000);
    script.gives(Command::SetClock);
    assert_eq!(script.used(Trunk, "carrier"), (0, 120));
    script.after_seconds(179);
    assert!(!script.call(call).has_ended());
    script.after_seconds(1);
    assert!(script.call(call).has_ended());
}

#[test]
fn failover_is_one_call_of_the_agent_and_skips_a_trunk_at_its_limit() {
    let mut script = Script::limiting(trunks(), Agent, calls(1));
    let call = script.phone_dials("ana", "0123");
    script.fails(call, 1, 503);
    script.answers(call, 2);
    script.after_seconds(5);
    assert_eq!((script.used(Agent, "ana"), script.used(Trunk, "first")), ((1, 5), (1, 0)));
    script.limits(Trunk, calls(1));
    let next = script.phone_dials("bob", "0123");
    assert_ne!(&*goes_by(&script, next, 1).unwrap().0, "first");
    let last = script.phone_dials("bob", "0123");
    assert_eq!(script.failure(last), Some(FailureReason::CallLimit));
}

#[test]
fn redirects_and_forwarding_reach_no_closed_number() {
    let mut directory = open_trunk("");
    directory.numbers.insert("night".into(), Route::Outside("008821234567".into()));
    let mut script = Script::limiting(directory, Trunk, closed());
    for (dialled, to) in [
        ("0305551234", Elsewhere::Number("+8821234567".into())),
        ("0305551234", Elsewhere::Uri("sip:%2B8821234567@carrier.example".into())),
        ("service", Elsewhere::Uri("sip:008821234567;a=b@carrier.example".into())),
    ] {
        let call = script.phone_dials("ana", dialled);
        let report = InviteFailure { alternatives: vec![to], ..InviteFailure::of_status(302, 480) };
        script.gives(Seen::InviteFailed { leg: leg(1), report: Box::new(report) }.of(call));
        assert_eq!(script.failure(call), Some(FailureReason::NumberClosed));
    }
    let call = script.dials("night");
    assert_eq!(script.failure(call), Some(FailureReason::NumberClosed));
}

#[test]
fn a_flow_pays_for_its_transfers_and_a_channel_for_its_faxes() {
    let mut directory = directory();
    let flow = "start = 'out'\n[steps.out]\ndo = 'transfer'\nnumber = '0123'\n";
    directory.flows.insert("out".into(), flow.into());
    directory.numbers.insert("out".into(), Route::Flow("out".into()));
    let mut script = Script::limiting(directory, Flow, calls(1));
    let both = [script.dials("out"), script.dials("out")];
    assert_eq!(both.map(|call| script.failure(call)), [None, Some(FailureReason::CallLimit)]);
    script.dials_fax("0123").unwrap();
    assert_eq!(script.dials_fax("0123"), limited(Flow, "fax:office", Calls));
}

#[test]
fn a_callback_waits_at_a_limit_and_no_further_one_is_promised() {
    let mut script = Script::limiting(open_trunk(""), Trunk, calls(1));
    let waits = |script: &mut Script, number: &str| {
        let mut arrived = script.arrived("sales");
        arrived.caller.number = number.into();
        script.gives(Command::Arrived(Box::new(arrived.clone())));
        arrived.call
    };
    let call = waits(&mut script, "0305551");
    lets_go(&mut script, call);
    script.talks_outside("bob");
    let other = waits(&mut script, "0305552");
    let seq = script.call(other).wants().act.unwrap().seq;
    script.gives(Seen::Ivr { seq, result: IvrResult::Digits { digits: "1".into() } }.of(other));
    assert_eq!(script.call(other).call_back(), None);
    script.caller_hangs_up(other);

    script.is_ready("ana");
    script.accepts("ana", call).unwrap();
    script.answers(call, 1);
    assert_eq!(script.call(call).call_back().unwrap().tries, 0);
    script.raises(Trunk, "carrier");
    script.after_seconds(600);
    script.accepts("ana", call).unwrap();
    script.answers(call, 2);
    assert_eq!((script.used(Flow, "hold"), script.used(Agent, "ana")), ((1, 0), (0, 0)));
}

#[test]
fn a_campaign_at_a_limit_starts_no_attempt() {
    let mut script = Script::with_campaign(terms());
    script.limits(Trunk, calls(1));
    let refusals = [1, 2, 3].map(|lead| script.dials_lead(lead, Taker::Queue).err());
    assert_eq!(refusals, [None, None, Some(Refusal::CallLimit)]);
    assert_eq!(script.last.records, []);
    assert_eq!(script.center.trunks_to("+49305550003").len(), 2, "its leads are not held");
    script.raises(Trunk, "spare");
    script.dials_lead(3, Taker::Queue).unwrap();
    script.limits(Trunk, closed());
    assert_eq!(script.dials_lead(4, Taker::Queue), Err(Refusal::NumberClosed));
    assert_eq!(script.center.trunks_to("+49305550004"), []);
}

#[test]
fn numbers_are_closed_however_they_are_written() {
    let prefixes =
        |all: &[&str]| all.iter().map(|it| NumberPattern::Prefix((*it).into())).collect();
    let limit =
        Limit { open: prefixes(&["+44", "09005"]), closed: prefixes(&["+49180"]), ..closed() };
    let (germany, usa) = (("49", "0", "00", 0), ("1", "1", "011", 10));
    let (china, unknown) = (("86", "0", "00", 11), ("", "", "00", 0));
    for ((country, national, international, digits), numbers, reason) in [
        (germany, "0305551234 +49305551234 9001234 00442079460000 +499005123456 *21#", None),
        (germany, "+5371234567 005371234567 37121234567", Some(International)),
        (
            germany,
            "09001123456 00499001123456 11833 01013005371234567 +449098790000",
            Some(Premium),
        ),
        (germany, "01805123456 *31#005371234567", Some(Listed)),
        (usa, "2025550100 12025550100 +14165550100", None),
        (usa, "0115371234567 015371234567 8765550100", Some(International)),
        (usa, "19005550100 9005550100 0118821234567", Some(Premium)),
        (china, "13800138000 16612345678 01012345678 4008123123 95022", None),
        (china, "17951005371234567", Some(International)),
        (unknown, "01134960000 2025550100", None),
        (unknown, "+49305551234 0115371234567", Some(CountryUnknown)),
    ] {
        for (number, routing_code) in numbers.split(' ').flat_map(|it| [(it, ""), (it, "777#")]) {
            let mut script = Script::limiting(open_trunk(routing_code), Trunk, limit.clone());
            let [country, national, international] =
                [country, national, international].map(String::from);
            script.gives(Command::Number(Box::new(Numbering {
                country,
                national,
                international,
                digits,
            })));
            script.is_ready("ana");
            let wanted = reason.map_or(Ok(()), |reason| limited(Trunk, "carrier", reason));
            assert_eq!(script.agent_dials("ana", number).map(drop), wanted, "{number}");
        }
    }
}

#[test]
fn emergency_calls_are_never_refused_or_cut() {
    let (closed, exempt) =
        (vec![NumberPattern::Prefix("".into())], vec![NumberPattern::Exact("116117".into())]);
    let mut script =
        Script::limiting(open_trunk(""), Agent, Limit { closed, exempt, ..minutes(1) });
    for number in ["112", "911", "120", "116117"] {
        let call = script.phone_dials("ana", number);
        script.answers(call, 1);
        script.after_seconds(90);
        assert!(!script.call(call).has_ended(), "{number}");
    }
}

#[test]
fn version_4_counts_nothing() {
    let mut script = Script::of_version(4, directory());
    script.talks_outside("ana");
    assert_eq!(script.center.everything().fraud, [].into());
    assert!(Command::Fraud(FraudCommand::SetLimits([].into())).encode(4).is_err());
}

#[test]
fn bans_end_and_a_full_list_gives_up_those_that_end_first() {
    let mut script = Script::of_version(5, directory());
    let all: Vec<_> = (0..=BANS_MAX as u32)
        .map(|at| (IpAddr::from(Ipv4Addr::from(at)), Offence::Probing))
        .collect();
    for (seconds, sources) in (1..).zip(all.chunks(NEW_BANS_MAX)) {
        let command = Command::Fraud(FraudCommand::Ban { sources: sources.to_vec(), seconds });
        script.center.apply_alike(script.index, script.now, command).unwrap();
    }
    script.center = Center::load(&script.center.save()).unwrap();
    assert!(script.center.bans().map(|(ip, _)| ip).eq(all[1..].iter().map(|(ip, _)| *ip)));
    script.after_seconds(1);
    assert_eq!(script.center.bans().count(), all.len() - NEW_BANS_MAX);
}
