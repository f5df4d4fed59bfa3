//! The forecast with conversations and holidays, and the effect of outages and leave on reports.

use jiff::tz::TimeZone;
use serde_json::json;
use tandem_center::calendar::{Calendar, Date, Day, Hours};
use tandem_center::{AgentState, CallId, Cdr, Directory, Millis};
use tandem_workforce::Workforce;
use tandem_workforce::attendance::Present;

use super::{Centre, MONDAY, asker, call, ended, ms, stint};
use crate::demand::Calendars;
use crate::staffing::{self, Plan};
use crate::tabs::{self, Interval};
use crate::{DAY_MS, HOUR_MS, Reports, appraisal, coverage, forecast, months};

const NINE: i64 = MONDAY + 9 * HOUR_MS;
const WEEK_MS: i64 = 7 * DAY_MS;

pub(super) fn without_holidays() -> Calendars {
    Calendars::of(&Directory::default(), TimeZone::UTC)
}

/// So many calls at nine on each Monday.
fn mondays(counts: &[i64]) -> Centre {
    let mut centre = Centre::new();
    let times = (0..)
        .zip(counts)
        .flat_map(|(week, count)| (0..*count).map(move |at| NINE + week * WEEK_MS + at));
    centre.write(times.zip(1..).map(|(at, number)| ended(call(number, at, "support", "ana"))));
    centre
}

#[test]
fn conversations_add_to_the_load_from_the_week_in_which_they_began() {
    let mut centre = mondays(&[30, 30]);
    centre.now = NINE + WEEK_MS;
    (0..12).for_each(|number| _ = centre.chats(&format!("visitor {number}"), "Hello"));
    let slots = |conversation_seconds| {
        let plan = Plan { conversation_seconds, ..Plan::default() };
        let slots =
            staffing::plan(&centre.db, (&plan, &without_holidays()), (centre.now + DAY_MS) as u64)
                .unwrap();
        Vec::from_iter(slots.iter().map(|slot| (slot.calls, slot.conversations, slot.agents)))
    };
    // The calls are 1 erlang, and twelve conversations of 300 s are 2 more.
    assert_eq!([slots(0), slots(300)], [[(30.0, 12.0, 3)], [(30.0, 12.0, 5)]]);
}

#[test]
fn holidays_are_forecast_from_holidays_and_leave_their_weekday_alone() {
    // The Mondays are 2, 9, 16 and 23 March.
    let centre = mondays(&[10, 1, 20, 7]);
    let last_monday = |holidays: &[(u8, bool)], now| {
        let days = holidays.iter().map(|(day, is_open)| {
            (
                Day::On(Date::new(2026, 3, *day).unwrap()),
                Vec::from_iter(is_open.then_some(Hours { from: 480, to: 720 })),
            )
        });
        let calendar = Calendar { days: days.collect(), ..Calendar::default() };
        let calendars = Calendars {
            of_queues: [("support".into(), (calendar, TimeZone::UTC))].into(),
            ..without_holidays()
        };
        let week = (MONDAY + 3 * WEEK_MS, MONDAY + 4 * WEEK_MS);
        let slots = forecast::of(&centre.db, |_| true, (week, &calendars), now).unwrap();
        let [slot] = &slots[..] else { panic!("{slots:?}") };
        (slot.calls, slot.agents, slot.is_holiday, slot.actual_calls)
    };
    let later = MONDAY + 5 * WEEK_MS;
    assert_eq!(last_monday(&[(9, false)], later), (15.0, 2, false, Some(7)));
    assert_eq!(last_monday(&[(9, false)], NINE + 3 * WEEK_MS), (15.0, 2, false, None));
    assert_eq!(last_monday(&[(9, true), (23, true)], later), (1.0, 1, true, Some(7)));
    assert_eq!(last_monday(&[(9, false), (23, true)], later), (15.0, 2, true, Some(7)));
    assert_eq!(last_monday(&[(23, false)], later), (0.0, 0, true, Some(7)));
}

#[test]
fn a_call_that_outlasts_an_outage_counts_only_the_time_around_it() {
    let (mut centre, off_ms) = (Centre::new(), 10 * HOUR_MS as u64);
    let began = Millis(NINE as u64 + 10_000);
    let talking = || AgentState::Talking { since: began, call: CallId(1) };
    centre.write([
        stint("ana", talking(), began, 150_000),
        ended(Cdr { talk_ms: off_ms + 180_000, ..call(1, NINE, "support", "ana") }),
        stint("ana", talking(), began.plus_ms(150_000 + off_ms), 30_000),
    ]);
    let tab = tabs::agents(&centre.db, &asker("UTC"), &[Interval::default()], &[]).unwrap();
    let day = (MONDAY, MONDAY + DAY_MS);
    let people = appraisal::of(&centre.db, &asker("UTC"), day, &Present::nobody(day.1))
        .unwrap()
        .unwrap()
        .people;
    assert_eq!((tab[0].talk_ms, people[0].parts.efficiency.count), (180_000, 0.05));
}

#[test]
fn leave_changes_coverage_and_the_appraisal_but_not_a_closed_month() {
    let (mut centre, mut staff) = (Centre::new(), asker("UTC").staff);
    staff.people[0].queues = vec!["support".to_owned()];
    let shifts = [NINE, NINE + DAY_MS]
        .map(|from| json!({ "person": "ana", "from": from, "to": from + HOUR_MS }));
    centre.does::<Workforce>("sue", json!({ "plan": { "add": shifts } })).unwrap();
    let ready = AgentState::Ready { since: Millis(0) };
    centre.write(
        [NINE - DAY_MS, NINE + DAY_MS]
            .map(|at| stint("ana", ready.clone(), Millis(at as u64), 60_000)),
    );
    let march = (ms("2026-03-01T00:00Z"), ms("2026-04-01T00:00Z"));
    let (present, queues) = (Present::nobody(march.1), ["support".to_owned()].into());
    let figures = |centre: &Centre| {
        let found = appraisal::of(&centre.db, &asker("UTC"), march, &present).unwrap().unwrap();
        let slots = coverage::of(
            &centre.db,
            (&staff.people, &queues),
            (march, &without_holidays()),
            march.1,
        );
        (found.people[0].parts.attendance.score, slots.unwrap().len())
    };
    assert_eq!(figures(&centre), (Some(50.0), 4));
    let month = months::read(&centre.db, &asker("UTC"), march, &present).unwrap().unwrap();
    centre.does::<Reports>("sue", json!({ "close-month": month })).unwrap();
    let leave = json!({ "person": "ana", "from": MONDAY, "to": MONDAY + DAY_MS, "kind": "leave" });
    centre.does::<Workforce>("sue", json!({ "plan-absences": { "add": [leave] } })).unwrap();
    assert_eq!(figures(&centre), (Some(50.0), 2));
    centre.does::<Reports>("root", json!({ "reopen-month": march })).unwrap();
    assert_eq!(figures(&centre), (Some(100.0), 2));
}
