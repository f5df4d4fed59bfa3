//! Random days of calls and chats. The script counts the truth as it plays, and every report must equal that.

use calamine::{DataType as _, Reader as _, Xlsx};
use serde_json::json;
use tandem_center::record::SegmentKind;
use tandem_center::{AgentId, AgentState, CallId, Cdr, Direction, Millis, Record};
use tandem_conversations::Conversations;
use tandem_protocol::metrics::Metrics;
use tandem_protocol::scope::{Scope, Supervised};
use tandem_store::{Data as _, unprocessed};
use tandem_workforce::attendance::Present;

use super::days_script::{AGENTS, QUEUES, TEAMS_CHANGE, Truth, day};
use super::{
    Centre, MONDAY, asker, call, days_of_chats, definition, disposed, ended, goes_on, lead, stint,
};
use crate::asker::Asker;
use crate::mail_text::{self, Names};
use crate::numbers::{self, NumbersOf};
use crate::tabs::{self, Interval};
use crate::{DAY_MS, HOUR_MS, Reports, appraisal, counting, metrics};

pub(super) const DAY: (i64, i64) = (MONDAY, MONDAY + DAY_MS);

#[track_caller]
pub(super) fn assert_near(found: &[Option<f64>], expected: &[Option<f64>], what: &str) {
    let is_near = |(one, other): (&Option<f64>, &Option<f64>)| {
        one.zip(*other).map_or(one == other, |(one, other)| (one - other).abs() < 1e-9)
    };
    let are_near = found.len() == expected.len() && found.iter().zip(expected).all(is_near);
    assert!(are_near, "{what}: {found:?}, not {expected:?}");
}

fn check_builder(centre: &Centre, truth: &Truth, seed: u64) {
    let measures = [
        "contacts",
        "handled",
        "lost",
        "wait",
        "in-time",
        "talk-total",
        "talk",
        "handle-time",
        "missed-offers",
        "satisfaction",
        "service-level",
        "abandoned-share",
        "rejected",
        "self-service",
    ];
    let expected = |key: &str| {
        let (of, share) = (
            |what| Some(truth.of(key, what)),
            |what, of, factor| truth.share(key, what, of, factor),
        );
        [
            of("contacts"),
            of("handled"),
            of("lost"),
            share("wait", "answered", 0.001),
            share("in time", "timed", 1.0),
            Some(truth.of(key, "talk") / 1_000.0),
            share("talk", "calls", 0.001),
            share("handle", "calls", 0.001),
            of("missed"),
            share("rating", "rated", 1.0),
            share("in time", "timed", 1.0),
            share("gave up", "timed", 1.0),
            of("refused"),
            of("self-service"),
        ]
    };
    for (dimension, count) in
        [("queue", QUEUES.len() + 1), ("agent", AGENTS.len() + 1), ("team", 3)]
    {
        let result = centre.report(json!({ "measures": measures, "dimensions": [dimension] }));
        assert_eq!(result.rows.len(), count, "seed {seed}");
        for row in &result.rows {
            let key = format!("{dimension} {}", row.keys[0]);
            assert_near(&row.values, &expected(&key), &format!("{key}, seed {seed}"));
        }
        assert_near(
            &result.total.values,
            &expected("all"),
            &format!("the total by {dimension}, seed {seed}"),
        );
    }
    check_limited_totals(centre, &measures, |key| expected(key).to_vec());
    check_reviews_and_results(centre, truth);
}

/// A transferred call counts once, also where a scope or a filter has only its later parts.
fn check_limited_totals(
    centre: &Centre,
    measures: &[&str],
    expected: impl Fn(&str) -> Vec<Option<f64>>,
) {
    let of_queues = |queues: &[&str]| {
        let queues = queues.iter().copied().map(String::from).collect();
        Asker { scope: Scope::Only(Supervised { queues, ..Supervised::default() }), ..asker("UTC") }
    };
    let of_teams = Asker { teams: ["day", "night"].map(String::from).into(), ..lead(asker("UTC")) };
    for (key, asker, filters) in [
        ("team day", lead(asker("UTC")), json!({})),
        ("two teams: true", of_teams.clone(), json!({})),
        ("team night", of_teams, json!({ "team": ["night"] })),
        ("agent ana", Asker { scope: Scope::own("ana"), ..asker("UTC") }, json!({})),
        ("agent ben in day", lead(asker("UTC")), json!({ "agent": ["ben"] })),
        ("queue billing", of_queues(&["billing"]), json!({})),
        ("all of two queues: true", of_queues(&QUEUES[1..]), json!({})),
        ("all of two queues: true", asker("UTC"), json!({ "queue": QUEUES[1..] })),
    ] {
        for dimensions in
            [&[][..], &["agent"], &["queue", "team"], &["label"], &["result"], &["area"]]
        {
            let report = definition(
                json!({ "measures": measures, "filters": filters, "dimensions": dimensions, "grain": "hour" }),
            );
            let total = asker.run(&centre.db, &report, DAY).unwrap().unwrap().total;
            assert_near(&total.values, &expected(key), &format!("{key} by {dimensions:?}"));
            let listed =
                asker.contacts(&centre.db, (&report, report.measures[0]), (DAY, None), 1_000);
            assert_eq!(Some(listed.unwrap().len() as f64), total.values[0], "{key}");
        }
    }
}

fn check_reviews_and_results(centre: &Centre, truth: &Truth) {
    for agent in AGENTS {
        let (key, result) = (format!("agent {agent}"), format!("by-{agent}"));
        let reviews = centre.report(
            json!({ "measures": ["reviewed", "quality"], "filters": { "agent": [agent] } }),
        );
        assert_near(
            &reviews.total.values,
            &[Some(truth.of(&key, "reviewed")), truth.share(&key, "score", "reviewed", 1.0)],
            &key,
        );
        let chosen = centre.report(json!({ "measures": ["talk-total"], "dimensions": ["agent"], "filters": { "result": [result] } }));
        assert_eq!(
            Vec::from_iter(chosen.rows.iter().map(|row| &*row.keys[0])),
            [agent],
            "a result stays with who chose it"
        );
    }
}

fn check_tabs(centre: &Centre, truth: &Truth, over: &Interval) {
    let queues = tabs::queues(&centre.db, std::slice::from_ref(over)).unwrap();
    assert_eq!(queues.len(), QUEUES.len());
    for of in queues {
        let key = format!("queue {}", of.queue);
        let counts = [
            of.offered,
            of.answered,
            of.abandoned,
            of.flowed_out,
            of.refused,
            of.handled,
            of.answered_in_time,
        ]
        .map(|count| count as f64);
        assert_eq!(
            counts,
            ["offered", "answered", "abandoned", "flowed out", "refused", "calls", "in time"]
                .map(|what| truth.of(&key, what)),
            "{key}"
        );
        let expected = [
            ("in time", "timed", 100.0),
            ("wait", "answered", 0.001),
            ("handle", "calls", 0.001),
            ("rating", "rated", 0.1),
        ];
        let found = [of.service_level_percent, of.asa_seconds, of.aht_seconds, of.score_average];
        assert_near(
            &found,
            &expected.map(|(what, of, factor)| truth.share(&key, what, of, factor)),
            &key,
        );
        assert_eq!(of.longest_wait_ms as f64, truth.of(&key, "longest"));
    }
    let agents = tabs::agents(&centre.db, &asker("UTC"), std::slice::from_ref(over), &[]).unwrap();
    assert_eq!(agents.len(), AGENTS.len() + 1);
    let of_lead =
        tabs::agents(&centre.db, &lead(asker("UTC")), std::slice::from_ref(over), &[]).unwrap();
    assert_eq!(Vec::from_iter(of_lead.iter().map(|row| &*row.agent)), ["ana", "ben", "di"]);
    let agents = agents.into_iter().map(|row| (row, ""));
    for (of, team) in agents.chain(of_lead.into_iter().map(|row| (row, " in day"))) {
        let key = format!("agent {}{team}", of.agent);
        let found = [
            of.talks,
            of.talk_ms,
            of.hold_ms,
            of.wrap_up_ms,
            of.other_talk_ms,
            of.missed_offers,
            of.scores,
        ]
        .map(|count| count as f64);
        assert_eq!(
            found,
            ["calls", "with hold", "hold", "wrap-up", "other", "missed", "rated"]
                .map(|what| truth.of(&key, what)),
            "{key}"
        );
    }
}

/// The sum of the values of the contacts that a figure opens.
fn behind(centre: &Centre, measure: &str, filters: serde_json::Value) -> f64 {
    let mut report = json!({ "measures": [measure] });
    report["filters"] = filters;
    let report = definition(report);
    report.check().unwrap();
    let found =
        asker("UTC").contacts(&centre.db, (&report, report.measures[0]), (DAY, None), 1_000);
    found.unwrap().iter().filter_map(|contact| contact.value).sum()
}

fn check_contacts(centre: &Centre, truth: &Truth) {
    for (dimension, value) in
        QUEUES.map(|queue| ("queue", queue)).into_iter().chain(AGENTS.map(|agent| ("agent", agent)))
    {
        for (measure, what, unit) in [
            ("offered", "offered", 1.0),
            ("answered", "answered", 1.0),
            ("abandoned", "abandoned", 1.0),
            ("overflowed", "flowed out", 1.0),
            ("handled", "calls", 1.0),
            ("hold-total", "hold", 1_000.0),
            ("wrap-up-total", "wrap-up", 1_000.0),
        ] {
            let found = (unit * behind(centre, measure, json!({ dimension: [value] }))).round();
            assert_eq!(found, truth.of(&format!("{dimension} {value}"), what), "{measure} {value}");
        }
    }
}

fn check_numbers(centre: &Centre, truth: &Truth) {
    let report = |which| numbers::of(&centre.db, &asker("UTC"), which, (0, i64::MAX)).unwrap();
    assert_eq!(report(NumbersOf::Callers).len() as f64, truth.of("all", "contacts"));
    assert_eq!(report(NumbersOf::Called), [], "internal calls do not count");
    assert_eq!(report(NumbersOf::Dialled).len(), 2);
    for row in report(NumbersOf::Dialled) {
        let key = format!("all to {}", row.number);
        let found = [
            row.calls,
            row.answered,
            row.abandoned,
            row.served,
            row.left_in_flow,
            row.unserved - row.left_in_flow,
        ];
        let expected =
            ["contacts", "connected", "abandoned", "self-service", "left in flow", "refused"];
        assert_eq!(found.map(|count| count as f64), expected.map(|what| truth.of(&key, what)));
        let times = [("wait", "answered"), ("talk", "calls")]
            .map(|(what, by)| truth.share(&key, what, by, 0.001));
        assert_near(&[row.asa_seconds, row.agent_talk_seconds], &times, &key);
        let filters = json!({ "dialled": [row.number], "outcome": ["abandoned"] });
        assert_eq!(behind(centre, "contacts", filters), truth.of(&key, "abandoned"));
    }
}

fn check_metrics(centre: &Centre, truth: &Truth) {
    let gauges = Metrics::new();
    for hour in (0..20).step_by(2) {
        metrics::set(&centre.db, &gauges, &[], MONDAY + (hour + 1) * HOUR_MS).unwrap();
        let text = String::from_utf8(gauges.render()).unwrap();
        for queue in QUEUES {
            let key = format!("queue {queue} at {hour}");
            let found = ["offered", "service-level", "abandoned-share", "wait", "handle-time"].map(
                |measure| {
                    let labels = format!(r#"{{kind="call",measure="{measure}",queue="{queue}"}} "#);
                    text.lines().find_map(|line| line.split_once(&labels)?.1.parse().ok())
                },
            );
            let expected = [
                Some(truth.of(&key, "offered")).filter(|count| *count > 0.0),
                truth.share(&key, "in time", "timed", 1.0),
                truth.share(&key, "gave up", "timed", 1.0),
                truth.share(&key, "wait", "answered", 0.001),
                truth.share(&key, "handle", "calls", 0.001),
            ];
            assert_near(&found, &expected, &key);
        }
    }
}

fn check_export(centre: &Centre, truth: &Truth) {
    let report = json!({ "measures": ["contacts", "service-level", "wait"], "dimensions": ["queue"], "filters": { "queue": QUEUES } });
    let (result, zone) = (centre.report(report.clone()), asker("UTC").zone);
    let file = mail_text::workbook(&definition(report), &result, &Names::default(), &zone);
    let sheet = Xlsx::new(std::io::Cursor::new(file.unwrap().1))
        .unwrap()
        .worksheet_range("Report")
        .unwrap();
    for queue in QUEUES {
        let (key, row) =
            (format!("queue {queue}"), sheet.rows().find(|row| row[1] == queue).unwrap());
        let expected = [
            Some(truth.of(&key, "contacts")),
            truth.share(&key, "in time", "timed", 100.0),
            truth.share(&key, "wait", "answered", 0.001),
        ];
        for (cell, value) in row[2..].iter().zip(expected) {
            let difference = cell.as_f64().unwrap_or(-1.0) - value.unwrap_or(-1.0);
            assert!(difference.abs() < 0.0051, "{key}: {cell}, not {value:?}");
        }
    }
}

fn check_appraisal(centre: &Centre, truth: &Truth) {
    let period = (MONDAY, MONDAY + DAY_MS);
    let people = appraisal::of(&centre.db, &asker("UTC"), period, &Present::nobody(period.1))
        .unwrap()
        .unwrap()
        .people;
    for agent in AGENTS {
        let (parts, key) =
            (people.iter().find(|row| row.id == agent).unwrap().parts, format!("agent {agent}"));
        let found = [
            parts.efficiency.sum,
            parts.satisfaction.sum,
            parts.satisfaction.count,
            parts.quality.sum,
            parts.quality.count,
        ];
        assert_eq!(
            found,
            ["handled", "rating", "rated", "score", "reviewed"].map(|what| truth.of(&key, what)),
            "{key}"
        );
    }
}

#[test]
fn every_report_equals_what_happened() {
    for seed in 1..=std::env::var("TANDEM_SEEDS").map_or(2, |seeds| seeds.parse().unwrap()) {
        let (mut centre, mut truth) = day(6, seed);
        for what in ["refused", "flowed out", "left in flow", "self-service"] {
            assert!(truth.of("all", what) > 0.0, "seed {seed} has no {what}");
        }
        assert_eq!(truth.share("queue nobody", "in time", "timed", 1.0), Some(0.0));
        check_builder(&centre, &truth, seed);
        check_contacts(&centre, &truth);
        check_tabs(&centre, &truth, &Interval::default());
        // With another limit, every call is read.
        check_tabs(&centre, &truth, &Interval { repeat_days: 3, ..Interval::default() });
        let chats = days_of_chats::play(&mut centre, seed);
        days_of_chats::check(&centre, &chats);
        check_numbers(&centre, &truth);
        check_metrics(&centre, &truth);
        truth.merge(chats);
        check_appraisal(&centre, &truth);
        check_export(&centre, &truth);
        assert_eq!(unprocessed::alarm(&centre.db, MONDAY).unwrap(), None);
        assert_eq!(Reports.audit(&centre.db).unwrap().findings, [""; 0]);
    }
}

#[test]
fn the_upgrade_corrects_the_figures_of_stored_calls() {
    let ((mut old, truth), (new, _)) = (day(5, 1), day(6, 1));
    old.write([Record::Agreed { version: 6 }]);
    assert!(old.report(json!({ "measures": ["contacts"] })).is_incomplete);
    check_tabs(&old, &truth, &Interval::default());
    while !counting::is_done(&old.db).unwrap() {
        old.does::<Reports>("", json!("count")).unwrap();
    }
    check_builder(&old, &truth, 1);
    for centre in [&old, &new] {
        // The same rows were written at different places in the log.
        assert_eq!(centre.lines("SELECT id FROM contact WHERE log_index = 0"), [""; 0]);
        centre.db.execute_batch("UPDATE contact SET log_index = 1").unwrap();
    }
    for query in ["SELECT * FROM contact", "SELECT * FROM contact_part"] {
        assert_eq!(old.lines(query), new.lines(query));
    }
    assert_eq!(Reports.audit(&old.db).unwrap().findings, [""; 0]);
}

#[test]
fn a_lead_sees_agents_states_only_while_they_were_in_the_team() {
    let (mut centre, _) = day(6, 1);
    let since = Millis((TEAMS_CHANGE - HOUR_MS) as u64);
    let ready = AgentState::Ready { since };
    centre.write([stint("ben", ready.clone(), since, 3 * HOUR_MS as u64)]);
    let sue = Asker { now: TEAMS_CHANGE + 2 * HOUR_MS, ..lead(asker("UTC")) };
    let states = ["cy", "di"].map(|agent| (agent.to_owned(), ready.clone(), since.0));
    let rows = tabs::agents(&centre.db, &sue, &[Interval::default()], &states).unwrap();
    let found = rows.iter().map(|row| (&*row.agent, row.available_ms as i64));
    assert_eq!(Vec::from_iter(found), [("ana", 0), ("ben", HOUR_MS), ("di", 2 * HOUR_MS)]);
}

#[test]
fn called_numbers_are_those_of_outbound_calls() {
    let mut centre = Centre::new();
    let outbound =
        Cdr { direction: Direction::Outbound, to: "4711".into(), ..call(1, MONDAY, "", "ana") };
    centre.write([outbound, call(2, MONDAY, "support", "ana")].map(ended));
    let rows = numbers::of(&centre.db, &asker("UTC"), NumbersOf::Called, DAY).unwrap();
    let found =
        rows.iter().map(|row| (&*row.number, row.calls, row.wait_seconds, row.talk_seconds));
    assert_eq!(Vec::from_iter(found), [("4711", 1, 10.0, Some(60.0))]);
}

#[test]
fn a_transferred_call_counts_once_for_each_of_its_results() {
    let mut centre = Centre::new();
    for number in [1, 2] {
        let mut cdr = call(number, MONDAY, "support", "ana");
        (cdr.agent, cdr.transfers) = (AgentId::parse("ben").ok(), 1);
        for agent in ["ana", "ben"] {
            goes_on(&mut cdr, SegmentKind::Talk(AgentId::parse(agent).ok()), 5_000);
        }
        centre.write([ended(cdr)]);
    }
    centre.write([disposed(2, "solved")]);
    let result =
        centre.report(json!({ "measures": ["contacts", "handled"], "dimensions": ["result"] }));
    let rows = result.rows.iter().chain([&result.total]).map(|row| (&row.keys, &row.values));
    assert_eq!(
        json!(Vec::from_iter(rows)),
        json!([[[""], [2.0, 2.0]], [["solved"], [1.0, 1.0]], [[], [2.0, 2.0]]])
    );
}

#[test]
fn a_number_has_one_row_in_all_its_notations() {
    let (mut centre, mut asker) = (Centre::new(), asker("UTC"));
    (asker.numbering.country, asker.numbering.national) = ("49".into(), "0".into());
    for (place, number) in (1..).zip(["+49305551777", "0405551777", "0305551777"]) {
        let mut cdr = call(place, MONDAY + place as i64 * HOUR_MS, "support", "ana");
        cdr.from.number = number.into();
        centre.write([ended(cdr)]);
    }
    let rows = numbers::of(&centre.db, &asker, NumbersOf::Callers, DAY).unwrap();
    let found = Vec::from_iter(rows.iter().map(|row| (&*row.number, row.calls, row.talk_seconds)));
    assert_eq!(found, [("0305551777", 2, Some(60.0)), ("0405551777", 1, Some(60.0))]);
    let report =
        definition(json!({ "measures": ["contacts"], "filters": { "callers": ["0305551777"] } }));
    assert_eq!(asker.run(&centre.db, &report, DAY).unwrap().unwrap().total.values, [Some(2.0)]);
}

#[test]
fn a_call_that_cannot_be_counted_keeps_its_record_and_raises_an_alarm() {
    for version in [5, 6] {
        let mut centre = Centre::at_version(version);
        centre
            .db
            .execute("INSERT INTO service_target VALUES ('billing', 0, 'damaged')", [])
            .unwrap();
        centre.write(
            [call(1, MONDAY, "billing", "ana"), call(2, MONDAY, "support", "ana")].map(ended),
        );
        centre.write((version == 5).then_some(Record::Agreed { version: 6 }));
        while !counting::is_done(&centre.db).unwrap() {
            centre.does::<Reports>("", json!("count")).unwrap();
        }
        assert_eq!(centre.lines("SELECT count(*) FROM cdr"), ["2"]);
        assert_eq!(centre.report(json!({ "measures": ["offered"] })).total.values, [Some(1.0)]);
        let alarm = |days| unprocessed::alarm(&centre.db, MONDAY + days * DAY_MS).unwrap();
        assert!(alarm(1).unwrap().starts_with(&format!("reports failed on call {} ", CallId(1))));
        assert_eq!(alarm(8), None);
    }
}

#[test]
fn a_caller_who_comes_again_within_a_week_was_not_helped_at_the_first_contact() {
    let mut centre = Centre::new();
    let calls = [(1, 0, "support"), (2, 1, "billing"), (3, 6, "support"), (4, 14, "support")];
    let mut shares = Vec::new();
    for (number, day, queue) in calls {
        centre.write([ended(Cdr {
            from: call(1, 0, "", "").from,
            ..call(number, MONDAY + day * DAY_MS, queue, "ana")
        })]);
        shares.push(
            tabs::queues(&centre.db, &[Interval::default()])
                .unwrap()
                .pop()
                .unwrap()
                .first_contact_percent,
        );
    }
    assert_near(&shares, &[100.0, 100.0, 50.0, 200.0 / 3.0].map(Some), "first contact resolution");
}

#[test]
fn a_result_and_a_rating_stay_with_their_agent_when_a_chat_is_transferred_and_reopened() {
    let mut centre = Centre::new();
    let settings = json!({
        "version": 0, "labels": [], "results": ["solved", "refund"], "requires_result": false, "rules": [], "service_levels": [], "rated_channels": ["chat"],
    });
    centre.does::<Conversations>("sue", json!({ "configure": settings })).unwrap();
    let number = centre.chats("one", "Hello");
    let answers = |centre: &mut Centre, agent, then: serde_json::Value| {
        centre.now += 10_000;
        for act in [json!({ "verb": "take" }), json!({ "verb": "say", "text": "One moment" }), then]
        {
            centre.acts(agent, number, act);
        }
    };
    answers(&mut centre, "ana", json!({ "verb": "move", "queue": "billing" }));
    answers(&mut centre, "sue", json!({ "verb": "close", "result": "solved" }));
    centre.chats("one", "2");
    assert_eq!(centre.chats("one", "It is still broken"), number);
    answers(&mut centre, "sam", json!({ "verb": "close", "result": "refund" }));

    let report = json!({ "measures": ["handled", "transfer-share", "satisfaction", "wait"], "dimensions": ["agent", "queue", "result"] });
    let result = centre.report(report);
    let rows = result
        .rows
        .iter()
        .chain([&result.total])
        .map(|row| format!("{} {}", row.keys.join("/"), json!(row.values)));
    let expected = [
        "ana/support/ [1.0,1.0,null,10.0]",
        "sam/billing/refund [1.0,0.0,null,null]",
        "sue/billing/solved [1.0,0.0,25.0,null]",
        " [1.0,0.3333333333333333,25.0,10.0]",
    ];
    assert_eq!(Vec::from_iter(rows), expected);
}
