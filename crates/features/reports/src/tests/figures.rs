//! A worked example of each measure and dimension, the contacts behind figures, and periods.

use serde_json::{Value, json};
use tandem_center::{CallId, CallResult, Cdr, Direction};
use tandem_conversations::Conversations;
use tandem_protocol::scope::Scope;
use tandem_store::bus::Event;
use tandem_store::interaction::Source;
use tandem_work_orders::Orders;

use super::{Centre, MONDAY, asker, call, definition, disposed, ended, lead, ms, rated};
use crate::definition::ReportComparison::{Before, Year};
use crate::measure::Measure;
use crate::period::{ReportFrequency, ReportPeriod};
use crate::{DAY_MS, HOUR_MS, errors};

/// Five calls, two campaign calls, two conversations and two orders.
pub(super) fn monday() -> Centre {
    let mut centre = Centre::new();
    add_calls(&mut centre);
    add_written(&mut centre);
    centre
}

fn add_calls(centre: &mut Centre) {
    let at = MONDAY + 9 * HOUR_MS;
    let text = "INSERT INTO campaign_attempt (call, campaign, list, lead, revision, phone, caller_id, started_ms)
                VALUES (?1, 7, 0, 0, 0, '', '', 0)";
    for number in [6, 7] {
        centre.db.execute(text, [CallId(number).to_string()]).unwrap();
    }
    let outbound =
        |number, agent| Cdr { direction: Direction::Outbound, ..call(number, at, "", agent) };
    let variables = vec![("brand".to_owned(), "Acme".to_owned())];
    centre.write([
        rated(1, "polite", 10),
        ended(Cdr { variables, ..call(1, at, "support", "ana") }),
        rated(1, "solved", 6),
        disposed(1, "asked"),
        disposed(1, "solved"),
        ended(Cdr { wait_ms: 30_000, talk_ms: 120_000, ..call(2, at, "billing", "cy") }),
        ended(call(3, at, "support", "")),
        ended(Cdr { wait_ms: 4_999, ..call(4, at, "support", "") }),
        ended(Cdr { result: CallResult::IvrCompleted, ..call(5, at, "", "") }),
        ended(outbound(6, "ben")),
        ended(outbound(7, "")),
    ]);
    let text =
        "UPDATE campaign_attempt SET result = ?2, abandoned = ?3, answers = ?4 WHERE call = ?1";
    for (number, result, answers) in [(6, Some("sale"), r#"{"brand":"Bolt"}"#), (7, None, "{}")] {
        centre
            .db
            .execute(text, (CallId(number).to_string(), result, number == 7, answers))
            .unwrap();
    }
    let first = CallId(1).to_string();
    for (score, is_calibration) in [(90.0, false), (81.0, false), (0.0, true)] {
        centre.reviews(("call", &first), "ana", score, is_calibration);
    }
    let text = "INSERT INTO quality_finding VALUES (NULL, 'call', ?1, 1, 'cy', '', 0, '', 0, 0, '', 'open', NULL, NULL)";
    for number in [1, 2] {
        centre.db.execute(text, [CallId(number).to_string()]).unwrap();
    }
    centre
        .db
        .execute("UPDATE quality_finding SET state = 'overruled' WHERE number = 1", [])
        .unwrap();
    (1..=7).for_each(|number| centre.recounts(Source::Call, &CallId(number).to_string()));
}

fn add_written(centre: &mut Centre) {
    centre.now = MONDAY + 10 * HOUR_MS;
    let settings = json!({
        "version": 0, "labels": ["refund", "urgent"], "results": ["solved"], "requires_result": false, "rules": [],
        "service_levels": [{ "name": "Usual", "answer_minutes": 1 }], "rated_channels": ["chat"],
    });
    centre.does::<Conversations>("sue", json!({ "configure": settings })).unwrap();
    let [first, second, spam] = ["one", "two", "three"].map(|from| centre.chats(from, "Hello"));
    centre.now += 40_000;
    centre.acts("ana", first, json!({ "verb": "take" }));
    centre.acts("ana", first, json!({ "verb": "say", "text": "Good morning" }));
    centre.acts("ana", first, json!({ "verb": "label", "add_labels": ["refund", "urgent"] }));
    centre.acts("ana", first, json!({ "verb": "close", "result": "solved" }));
    centre.chats("one", "4");
    centre.acts("sue", spam, json!({ "verb": "spam" }));
    centre.now += 60_000;
    centre.acts("sue", second, json!({ "verb": "close" }));
    let fields = json!({ "brand": "Acme", "area": "North" });
    let repair =
        centre.opens("ben", json!({ "type": "repair", "text": "It leaks", "fields": fields }));
    centre.opens(
        "di",
        json!({ "type": "complaint", "text": "Rude", "fields": { "brand": "Hidden" } }),
    );
    centre.now += 100_000;
    let version: i64 =
        centre.lines("SELECT log_index FROM work_order WHERE type = 'repair'")[0].parse().unwrap();
    let act = json!({ "verb": "answer", "text": "Mended", "version": version });
    centre.does::<Orders>("sue", json!({ "act": { "number": repair, "act": act } })).unwrap();
}

/// The rows as their keys and their first value.
fn rows(centre: &Centre, report: Value) -> Vec<String> {
    let result = centre.report(report);
    let rows = result.rows.iter().chain([&result.total]);
    rows.map(|row| format!("{}={}", row.keys.join("/"), row.values[0].unwrap())).collect()
}

#[test]
fn each_measure_of_each_kind_of_contact() {
    let centre = monday();
    // Calls, campaign calls, conversations, orders, and the total.
    let expected = json!({
        "contacts": [5.0, 2.0, 2.0, 2.0, 11.0],
        "handled": [2.0, 1.0, 1.0, 1.0, 5.0],
        "handled-share": [0.4, 0.5, 0.5, 0.5, 5.0 / 11.0],
        "lost": [2.0, 1.0, 1.0, 0.0, 4.0],
        "lost-share": [0.4, 0.5, 0.5, 0.0, 4.0 / 11.0],
        "wait": [20.0, null, 40.0, 100.0, 45.0],
        "talk-total": [180.0, 60.0, 0.0, 0.0, 240.0],
        "talk": [90.0, 60.0, null, null, 80.0],
        "in-time": [1.0 / 3.0, null, 0.5, 1.0, 0.5],
        "rated": [1.0, 0.0, 1.0, 0.0, 2.0],
        "satisfaction": [80.0, null, 75.0, null, 77.5],
        "reviewed": [1.0, 0.0, 0.0, 0.0, 1.0],
        "quality": [85.5, null, null, null, 85.5],
        "flagged": [1.0, 0.0, 0.0, 0.0, 1.0],
        "handle-time": [90.0, 60.0, null, null, 80.0],
        "resolution": [null, null, 40.0, null, 40.0],
        "self-service": [1.0, 0.0, 0.0, 0.0, 1.0],
        "first-contact": [1.0, null, null, null, 1.0],
    });
    for (measure, values) in expected.as_object().unwrap() {
        let result = centre.report(json!({ "measures": [measure], "dimensions": ["kind"] }));
        let found =
            Vec::from_iter(result.rows.iter().chain([&result.total]).map(|row| row.values[0]));
        assert_eq!(&json!(found), values, "{measure}");
    }
}

#[test]
fn labels_fields_teams_and_results_group_and_filter() {
    let centre = monday();
    let by = |dimensions: &[&str], filters: Value| {
        rows(
            &centre,
            json!({ "measures": ["contacts"], "dimensions": dimensions, "filters": filters }),
        )
    };
    assert_eq!(by(&["label"], json!({})), ["=10", "refund=1", "urgent=1", "=11"]);
    assert_eq!(
        by(&["label"], json!({ "label": ["refund", "urgent"] })),
        ["refund=1", "urgent=1", "=1"]
    );
    assert_eq!(by(&["agent"], json!({ "label": ["refund", "urgent"] })), ["ana=1", "=1"]);
    assert_eq!(by(&[], json!({ "label": [""] })), ["=10", "=10"]);
    assert_eq!(
        by(&["field:brand"], json!({})),
        ["=7", "Acme=2", "Bolt=1", "[confidential]=1", "=11"]
    );
    assert_eq!(
        by(&["channel"], json!({ "field:brand": ["Acme"] })),
        ["call:inbound=1", "order:repair=1", "=2"]
    );
    assert_eq!(by(&["team"], json!({})), ["=6", "day=4", "night=1", "=11"]);
    assert_eq!(by(&["team"], json!({ "team": ["", "night"] })), ["=6", "night=1", "=7"]);
    assert_eq!(by(&["result"], json!({})), ["=8", "sale=1", "solved=2", "=11"]);
    assert_eq!(by(&["area"], json!({ "kind": ["order"] })), ["=1", "North=1", "=2"]);
}

#[test]
fn a_confidential_order_shows_its_choices_but_no_free_text() {
    let mut centre = Centre::new();
    let fields = json!({ "brand": "Mr Wu's taxi", "topic": "Fares" });
    centre.opens("ana", json!({ "type": "complaint", "text": "Rude", "fields": fields }));
    let keys = |filters: Value| {
        let report = json!({ "measures": ["contacts"], "dimensions": ["field:topic", "field:brand"], "filters": filters });
        let result =
            lead(asker("UTC")).run(&centre.db, &definition(report), (MONDAY, MONDAY + DAY_MS));
        Vec::from_iter(result.unwrap().unwrap().rows.into_iter().flat_map(|row| row.keys))
    };
    assert_eq!(keys(json!({})), ["Fares", "[confidential]"]);
    assert_eq!(keys(json!({ "field:brand": ["Mr Wu's taxi"] })), [""; 0]);
}

#[test]
fn erased_variables_and_answers_leave_no_copy() {
    for is_expired in [false, true] {
        let centre = monday();
        centre.db.execute("UPDATE cdr SET variables = '{}'", []).unwrap();
        let of_attempts = if is_expired {
            "DELETE FROM campaign_attempt"
        } else {
            "UPDATE campaign_attempt SET answers = '{}'"
        };
        centre.db.execute(of_attempts, []).unwrap();
        let [first, sixth] = [1, 6].map(|number| CallId(number).to_string());
        let erased = |id| Event::InteractionErased { source: Source::Call, id };
        let campaign = if is_expired {
            Event::PeriodExpiring { from: 0, before: MONDAY + DAY_MS }
        } else {
            erased(&sixth)
        };
        Centre::catalog().emit(&centre.db, (0, 0), &[erased(&first), campaign]).unwrap();
        assert_eq!(
            centre.lines("SELECT DISTINCT fields FROM contact WHERE source = 'call'"),
            ["{}"]
        );
    }
}

#[test]
fn a_lead_counts_the_conversations_of_the_teams_queues_without_other_teams_reviews() {
    let (mut centre, mut everybody) = (Centre::new(), asker("UTC"));
    everybody.staff.people[0].queues = vec!["support".to_owned()];
    centre.chats("waiting", "Hello");
    for (agent, score) in [("ana", 80.0), ("cy", 20.0)] {
        let number = centre.chats(agent, "Hello");
        centre.acts(agent, number, json!({ "verb": "take" }));
        centre.reviews(("conversation", &number.to_string()), agent, score, false);
    }
    centre.write([ended(call(1, MONDAY, "support", "cy"))]);
    let (sue, day) = (lead(everybody), (MONDAY, MONDAY + DAY_MS));
    let report = definition(json!({ "measures": ["contacts", "quality"] }));
    assert_eq!(
        sue.run(&centre.db, &report, day).unwrap().unwrap().total.values,
        [Some(3.0), Some(80.0)]
    );
    let reviewed = sue.contacts(&centre.db, (&report, Measure::Quality), (day, None), 9).unwrap();
    assert_eq!(Vec::from_iter(reviewed.iter().map(|of| of.value)), [Some(80.0)]);
}

#[test]
fn a_figure_leads_to_its_contacts_page_by_page() {
    let centre = monday();
    let pages = |scope: Scope, measure: Measure| {
        let asker = crate::asker::Asker { scope, ..asker("UTC") };
        let (report, mut found, mut before) = (definition(json!({})), Vec::new(), None);
        loop {
            let period = ((MONDAY, MONDAY + DAY_MS), before);
            let page = asker.contacts(&centre.db, (&report, measure), period, 2).unwrap();
            let Some(last) = page.last() else { return found };
            before = Some((last.at, format!("{}.{}", last.source, last.id)));
            let short = |id: &str| id.chars().last().unwrap();
            found.extend(
                page.iter()
                    .map(|of| format!("{} {}={}", of.source, short(&of.id), of.value.unwrap())),
            );
        }
    };
    assert_eq!(pages(Scope::Everybody, Measure::Contacts).len(), 11);
    let waits = ["order 1=100", "conversation 1=40", "call 2=30", "call 1=10"];
    assert_eq!(pages(Scope::Everybody, Measure::Wait), waits);
    let lost = ["conversation 2=1", "call 7=1", "call 4=1", "call 3=1"];
    assert_eq!(pages(Scope::Everybody, Measure::LostShare), lost);
    assert_eq!(pages(Scope::own("cy"), Measure::Talk), ["call 2=120"]);
}

#[test]
fn a_day_that_goes_on_is_compared_with_as_much_of_the_day_before() {
    let mut centre = Centre::new();
    let calls =
        [(-20, "billing"), (-15, "support"), (-13, "support"), (-5, "support"), (9, "support")];
    let calls = calls.into_iter().zip(1..);
    centre.write(
        calls.map(|((hour, queue), number)| {
            ended(call(number, MONDAY + hour * HOUR_MS, queue, "ana"))
        }),
    );
    let report = definition(
        json!({ "measures": ["contacts"], "dimensions": ["queue"], "compare": "before" }),
    );
    let at_noon = crate::asker::Asker { now: MONDAY + 12 * HOUR_MS, ..asker("UTC") };
    let result = at_noon.run(&centre.db, &report, (MONDAY, MONDAY + DAY_MS)).unwrap().unwrap();
    assert_eq!(result.compared, Some((MONDAY - DAY_MS, MONDAY - 12 * HOUR_MS)));
    let rows = result
        .rows
        .iter()
        .chain([&result.total])
        .map(|row| json!([row.keys, row.values, row.before]));
    let expected =
        json!([[["billing"], [0.0], [1.0]], [["support"], [1.0], [2.0]], [[], [1.0], [3.0]]]);
    assert_eq!(Value::from_iter(rows), expected);
}

#[test]
fn parts_of_weeks_are_compared_with_as_many_days() {
    let mut centre = Centre::new();
    let days = (0..8).map(|day| MONDAY + (day - 7) * DAY_MS);
    centre.write(days.zip(1..).map(|(at, number)| ended(call(number, at, "support", "ana"))));
    let report =
        definition(json!({ "measures": ["contacts"], "grain": "week", "compare": "before" }));
    let later = crate::asker::Asker { now: MONDAY + 9 * DAY_MS, ..asker("UTC") };
    let period = (MONDAY - 3 * DAY_MS, MONDAY + DAY_MS);
    let result = later.run(&centre.db, &report, period).unwrap().unwrap();
    let rows = result.rows.iter().map(|row| json!([row.values, row.before]));
    assert_eq!(Value::from_iter(rows), json!([[[3.0], [3.0]], [[1.0], [1.0]]]));
}

#[test]
fn periods_and_schedules_follow_the_calendar_when_clocks_change() {
    let zone = asker("Europe/Berlin").zone;
    let (winter, summer) =
        (|day| ms(&format!("{day}T00:00+01")), |day| ms(&format!("{day}T00:00+02")));
    let (now, later) = (summer("2026-03-30"), summer("2026-09-01"));
    let week = (winter("2026-03-23"), now);
    assert_eq!(ReportPeriod::LastWeek.at(now, &zone), Some(week));
    assert_eq!(ReportPeriod::Yesterday.at(now, &zone), Some((now - 23 * HOUR_MS, now)));
    let march = (winter("2026-03-01"), summer("2026-04-01"));
    assert_eq!(ReportPeriod::ThisMonth.at(now, &zone), Some(march));
    assert_eq!(Before.of(week, later, &zone), Some((winter("2026-03-16"), week.0)));
    assert_eq!(Year.of(week, later, &zone), Some((winter("2025-03-24"), summer("2025-03-31"))));
    assert_eq!(Before.of(march, later, &zone), Some((winter("2026-02-01"), march.0)));
    assert_eq!(Year.of(march, later, &zone), Some((winter("2025-03-01"), summer("2025-04-01"))));
    let saturday = winter("2026-03-28") + 2 * HOUR_MS;
    assert_eq!(ReportFrequency::Daily.next(2, saturday, &zone), Some(ms("2026-03-29T03:00+02")));
    assert_eq!(ReportFrequency::Weekly.next(8, saturday, &zone), Some(now + 8 * HOUR_MS));
    assert_eq!(ReportFrequency::Monthly.next(0, march.0, &zone), Some(march.1));
}

#[test]
fn a_report_that_cannot_be_computed_says_why() {
    let centre = Centre::new();
    let refusal = |report: Value, to: i64| {
        asker("UTC").run(&centre.db, &definition(report), (MONDAY, to)).unwrap().unwrap_err()
    };
    let (day, year) = (MONDAY + DAY_MS, MONDAY + 365 * DAY_MS);
    assert_eq!(refusal(json!({}), day), errors::report_measures_missing());
    assert_eq!(refusal(json!({ "measures": ["lost"] }), MONDAY), errors::report_period_invalid());
    let hourly = json!({ "measures": ["lost"], "grain": "hour" });
    assert_eq!(refusal(hourly, year), errors::report_grain_too_fine(750));
    let quoted = json!({ "measures": ["lost"], "dimensions": ["field:a'b"] });
    assert_eq!(refusal(quoted, day), errors::report_dimension_unknown("field:a'b"));
}
