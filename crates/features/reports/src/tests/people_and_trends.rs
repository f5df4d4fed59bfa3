//! A worked appraisal, and a surge.

use serde_json::json;
use tandem_protocol::scope::Scope;
use tandem_workforce::Workforce;
use tandem_workforce::attendance::Present;

use super::{Centre, MONDAY, asker, call, definition, ended, lead, rated};
use crate::appraisal::{self, AppraisalFormula, AppraisalRow};
use crate::asker::Asker;
use crate::teams::TeamChanges;
use crate::trends::{self, TrendKind};
use crate::{DAY_MS, HOUR_MS, Reports, errors, months};

/// Ana handles eight calls in an hour, and Ben comes ten minutes late and handles two in half an hour.
fn worked_day() -> Centre {
    let (mut centre, nine) = (Centre::new(), MONDAY + 9 * HOUR_MS);
    let calls = (1..=10)
        .map(|number| ended(call(number, nine, "support", if number > 8 { "ben" } else { "ana" })));
    centre.write(calls.chain([
        rated(1, "polite", 10),
        rated(2, "polite", 8),
        rated(9, "polite", 6),
    ]));
    let text = "INSERT INTO stint VALUES (0, 'ana', 'ready', NULL, NULL, ?1, ?1 + 3600000),
                  (0, 'ana', 'not-ready', 'lunch', NULL, ?1 + 3600000, ?1 + 7200000), (0, 'ben', 'ready', NULL, NULL, ?1 + 600000, ?1 + 2400000)";
    centre.db.execute(text, [nine]).unwrap();
    let text = "INSERT INTO exam_sitting SELECT NULL, 1, 'ana', '', 'passed', ?1, ?1, ?1, value, 20, value < 20 FROM json_each('[10, 14, 20]')";
    centre.db.execute(text, [nine]).unwrap();
    for (score, is_calibration) in [(100.0, false), (70.0, false), (0.0, true)] {
        centre.reviews(("call", "other"), "ana", score, is_calibration);
    }
    let shifts = ["ana", "ben"]
        .map(|person| json!({ "person": person, "from": nine, "to": nine + 8 * HOUR_MS }));
    centre.does::<Workforce>("sue", json!({ "plan": { "add": shifts } })).unwrap();
    needs_hours(&mut centre, Some(0));
    centre
}

fn needs_hours(centre: &mut Centre, minimum_hours: Option<u16>) {
    let formula = AppraisalFormula { minimum_hours, ..appraisal::formula(&centre.db).unwrap() };
    centre.does::<Reports>("sue", json!({ "set-formula": formula })).unwrap();
}

#[test]
fn too_few_hours_give_no_overall_score() {
    let (mut centre, day) = (worked_day(), (MONDAY, MONDAY + DAY_MS));
    let mut scores = |minimum| {
        needs_hours(&mut centre, minimum);
        let people = appraisal::of(&centre.db, &asker("UTC"), day, &Present::nobody(day.1))
            .unwrap()
            .unwrap()
            .people;
        Vec::from_iter(
            people.iter().map(|row| (row.score, row.parts.efficiency.score, row.lacks_hours)),
        )
    };
    assert_eq!(scores(None), [(None, None, true); 2]);
    assert_eq!(scores(Some(1)), [(Some(86.0), Some(80.0), false), (None, None, true)]);
}

#[test]
fn a_closed_month_keeps_its_appraisal_until_an_administrator_reopens_it() {
    let (mut centre, march) =
        (worked_day(), (super::ms("2026-03-01T00:00Z"), super::ms("2026-04-01T00:00Z")));
    let present = Present::nobody(march.1);
    let read = |centre: &Centre, asker: &Asker, period| {
        months::read(&centre.db, asker, period, &present).unwrap()
    };
    let appraised = |centre: &Centre, asker: &Asker, period| {
        appraisal::of(&centre.db, asker, period, &present).unwrap().unwrap()
    };
    let (everybody, running) = (asker("UTC"), Asker { now: march.1 - 1, ..asker("UTC") });
    assert_eq!(
        read(&centre, &lead(asker("UTC")), march).unwrap_err(),
        errors::appraisal_close_forbidden()
    );
    for (asker, period) in
        [(&running, march), (&everybody, (MONDAY, march.1)), (&asker("Asia/Shanghai"), march)]
    {
        assert_eq!(read(&centre, asker, period).unwrap_err(), errors::appraisal_month_invalid());
    }
    let (before, close) = (
        appraised(&centre, &everybody, march),
        json!({ "close-month": read(&centre, &everybody, march).unwrap() }),
    );
    centre.does::<Reports>("sue", close.clone()).unwrap();
    assert_eq!(centre.does::<Reports>("sam", close), Err(errors::appraisal_month_closed()));

    centre.write([rated(3, "polite", 0)]);
    needs_hours(&mut centre, Some(100));
    let in_shanghai = (march.0 - 8 * HOUR_MS, march.1 - 8 * HOUR_MS);
    for period in [march, in_shanghai] {
        let closed = appraised(&centre, &everybody, period);
        assert_eq!(
            (&closed.people, closed.formula, &*closed.closed.unwrap().by),
            (&before.people, before.formula, "sue")
        );
    }
    let own = appraised(&centre, &Asker { scope: Scope::own("ben"), ..asker("UTC") }, march);
    assert_eq!(own.people, before.people[1..]);
    assert_eq!(appraised(&centre, &everybody, (march.0, march.1 - DAY_MS)).closed, None);

    let reopen = json!({ "reopen-month": march });
    assert_eq!(centre.does::<Reports>("sue", reopen.clone()), Err(errors::report_forbidden()));
    centre.does::<Reports>("root", reopen).unwrap();
    assert!(appraised(&centre, &everybody, march).people.iter().all(|row| row.lacks_hours));
}

#[test]
fn an_appraisal_weighs_the_parts_that_have_data() {
    let mut centre = worked_day();
    let rows = |centre: &Centre, scope| {
        let (asker, day) = (Asker { scope, ..asker("UTC") }, (MONDAY, MONDAY + DAY_MS));
        let found =
            appraisal::of(&centre.db, &asker, day, &Present::nobody(day.1)).unwrap().unwrap();
        let line = |AppraisalRow { id, parts: of, score, .. }: &AppraisalRow| {
            let parts = [of.satisfaction, of.efficiency, of.quality, of.exams, of.attendance];
            let parts =
                parts.map(|part| part.score.map_or("-".to_owned(), |score| format!("{score:.1}")));
            format!("{id}: {} = {:.2}", parts.join(" "), score.unwrap())
        };
        Vec::from_iter(found.people.iter().chain(&found.teams).map(line))
    };
    // Ana: (25 × 90 + 20 × 80 + 30 × 85 + 10 × 70 + 15 × 100) ÷ 100. Ben: (25 × 60 + 20 × 40 + 15 × 0) ÷ 60.
    let expected = [
        "ana: 90.0 80.0 85.0 70.0 100.0 = 86.00",
        "ben: 60.0 40.0 - - 0.0 = 38.33",
        "day: 80.0 66.7 85.0 70.0 50.0 = 73.33",
    ];
    assert_eq!(rows(&centre, Scope::Everybody), expected);
    let formula = |efficiency: u8| {
        let weights = json!({ "satisfaction": 0, "efficiency": efficiency, "quality": 0, "exams": 0, "attendance": 0 });
        json!({ "set-formula": { "weights": weights, "hourly_target": 2, "minimum_hours": 0 } })
    };
    assert_eq!(centre.does::<Reports>("sue", formula(0)), Err(errors::appraisal_formula_invalid()));
    centre.does::<Reports>("sue", formula(1)).unwrap();
    let expected = ["ben: 60.0 100.0 - - 0.0 = 100.00", "day: 60.0 100.0 - - 0.0 = 100.00"];
    assert_eq!(rows(&centre, Scope::own("ben")), expected);
}

#[test]
fn moving_or_removing_people_leaves_a_teams_past_as_it_was() {
    let (mut centre, mut today, day) = (worked_day(), asker("UTC"), (MONDAY, MONDAY + DAY_MS));
    centre.write([ended(call(11, MONDAY, "support", "cy"))]);
    let appraised = |centre: &Centre, asker: &Asker| {
        appraisal::of(&centre.db, asker, day, &Present::nobody(day.1)).unwrap().unwrap()
    };
    let before = appraised(&centre, &lead(today.clone()));
    // In the evening Ana and Cy swap teams, and Ben leaves. A command from before that comes late.
    today.staff.people[0].team = None;
    let stale = TeamChanges::of(&centre.db, today.staff.clone(), centre.index as i64).unwrap();
    today.staff.people[0].team = Some("night".to_owned());
    today.staff.people[2].team = Some("day".to_owned());
    today.staff.people.remove(1);
    centre.now = MONDAY + 19 * HOUR_MS;
    centre.has_staff(today.staff.clone());
    centre.does::<Reports>("", json!({ "set-teams": stale })).unwrap();
    assert_eq!(TeamChanges::of(&centre.db, today.staff.clone(), 0).unwrap(), None);
    centre.write([ended(call(12, centre.now, "support", "ana")), super::disposed(1, "solved")]);
    centre.reviews(("call", "later"), "ana", 10.0, false);

    assert_eq!(appraised(&centre, &lead(today.clone())), before);
    assert_eq!(before.names["ben"], "BEN");
    let teams = appraised(&centre, &today).teams;
    let quality = Vec::from_iter(teams.iter().map(|team| (&*team.id, team.parts.quality.score)));
    assert_eq!(quality, [("day", Some(85.0)), ("night", Some(10.0))]);
    let rows = |asker: &Asker| {
        let report =
            definition(json!({ "measures": ["contacts"], "dimensions": ["team", "agent"] }));
        let rows = asker.run(&centre.db, &report, day).unwrap().unwrap().rows;
        Vec::from_iter(
            rows.iter().map(|row| format!("{} {}", row.keys.join(" "), row.values[0].unwrap())),
        )
    };
    assert_eq!(rows(&today), ["day ana 8", "day ben 2", "night ana 1", "night cy 1"]);
    assert_eq!(rows(&lead(today)), ["day ana 8", "day ben 2"]);
}

#[test]
fn a_surge_alerts_once_and_a_rush_of_the_usual_does_not() {
    let mut centre = Centre::new();
    let open = |centre: &mut Centre, count: usize, text: &str| {
        for _ in 0..count {
            centre.now += 1_000;
            centre.opens("ana", json!({ "type": "repair", "text": text }));
        }
    };
    open(&mut centre, 30, "invoice");
    assert!(trends::of(&centre.db, &Scope::Everybody, 1, centre.now).unwrap().lacks_history);
    centre.now += DAY_MS;
    open(&mut centre, 12, "invoice");
    open(&mut centre, 8, "flood");
    centre.chats("one", "A flood!");
    assert_eq!(trends::surges(&centre.db, centre.now).unwrap(), []);
    let lines = json!([{ "speaker": "customer", "text": "flood" }, { "speaker": "agent", "text": "sorry" }]);
    let text =
        "INSERT INTO transcript (recording, call, state, lines) VALUES (?1, ?1, 'final', ?2)";
    centre.write([ended(call(1, centre.now, "support", "ana"))]);
    centre.db.execute(text, [tandem_center::CallId(1).to_string(), lines.to_string()]).unwrap();
    let surges = trends::surges(&centre.db, centre.now).unwrap();
    let found = Vec::from_iter(surges.iter().map(|of| (of.kind, &*of.term, of.count)));
    assert_eq!(found, [(TrendKind::Word, "flood", 10)]);
    for _ in 0..2 {
        centre
            .does::<Reports>("", json!({ "alert": { "trends": surges, "asked": ["sue"] } }))
            .unwrap();
    }
    assert_eq!(
        centre.lines("SELECT audience ->> 'asked' FROM news WHERE what = 'surge'"),
        [r#"["sue"]"#]
    );
    assert_eq!(trends::surges(&centre.db, centre.now).unwrap(), []);
    let seen = [Scope::Everybody, Scope::own("ben")]
        .map(|scope| trends::of(&centre.db, &scope, 1, centre.now).unwrap());
    assert_eq!(seen.map(|of| (of.rising.len(), of.alerts.len())), [(1, 1), (0, 0)]);
}
