//! The worked examples of the reports of queues and agents, and of the forecast.

use serde_json::json;
use tandem_center::record::{Score, SegmentKind};
use tandem_center::{AgentId, AgentState, CallId, CallResult, Cdr, Millis, QueueId, Record, Side};
use tandem_records::grain::Grain;
use tandem_workforce::Workforce;

use super::staff::without_holidays;
use super::{Centre, MONDAY, asker, call, ended, goes_on, stint};
use crate::staffing::{self, Plan};
use crate::tabs::{Interval, agents, queues};
use crate::{DAY_MS, HOUR_MS, Reports, coverage};

const NOON: i64 = MONDAY + 12 * HOUR_MS;

/// The example of `docs/use/reports.md`.
fn example(version: u8) -> Centre {
    let sales = |number: u64, wait: u64, agent: &str, talk: u64| Cdr {
        wait_ms: 1_000 * wait,
        talk_ms: 1_000 * talk,
        ..call(number, NOON + 60_000 * number as i64, "sales", agent)
    };
    let mut overflowed = Cdr { ended: sales(6, 0, "", 0).arrived, ..sales(6, 0, "", 0) };
    for (queue, ms) in [("sales", 45_000), ("rest", 15_000)] {
        goes_on(&mut overflowed, SegmentKind::Queue(QueueId::parse(queue).unwrap()), ms);
    }
    let refused =
        Cdr { result: CallResult::WaitedTooLong, ended_by: Side::System, ..sales(7, 60, "", 0) };
    let answered = [sales(1, 10, "ana", 100), sales(2, 20, "ana", 200), sales(3, 30, "ben", 300)];
    let mut centre = Centre::at_version(version);
    centre.write(
        answered
            .into_iter()
            .chain([sales(4, 3, "", 0), sales(5, 40, "", 0), overflowed, refused])
            .map(ended),
    );

    let (since, later) = (Millis(NOON as u64), Millis(NOON as u64 + 900_000));
    let wraps_up = |call, ms| {
        stint("ana", AgentState::WrapUp { since, until: since, call: CallId(call) }, later, ms)
    };
    centre.write([
        stint("ana", AgentState::Ready { since }, since, 70_000),
        wraps_up(1, 20_000),
        wraps_up(2, 10_000),
    ]);
    let scores = [
        (1, "ana", "friendliness", 5),
        (1, "ana", "solved", 8),
        (3, "ben", "friendliness", 1),
        (3, "ben", "friendliness", 10),
    ];
    centre.write(scores.map(|(call, agent, question, score)| {
        let (queue, agent) = (QueueId::parse("sales").ok(), AgentId::parse(agent).ok());
        Record::Score(Score {
            call: CallId(call),
            queue,
            agent,
            question: question.into(),
            score,
            scale: None,
            at: later,
        })
    }));
    centre
}

fn rounded(figure: Option<f64>) -> String {
    format!("{:.2}", figure.unwrap())
}

#[test]
fn the_report_of_queues_is_the_documented_example() {
    for version in [5, 6] {
        let report = queues(&example(version).db, &[Interval::default()]).unwrap();
        let [rest, sales] = &report[..] else { panic!("{report:?}") };
        assert_eq!((rest.offered, rest.abandoned, rest.scores), (1, 1, 0));
        assert_eq!(
            [sales.offered, sales.answered, sales.abandoned, sales.flowed_out, sales.refused],
            [7, 3, 2, 1, 1]
        );
        assert_eq!(
            [sales.answered_in_time, sales.abandoned_short, sales.longest_wait_ms],
            [2, 1, 60_000]
        );
        let figures = [
            sales.service_level_percent,
            sales.abandonment_percent,
            sales.asa_seconds,
            sales.aht_seconds,
        ];
        assert_eq!(figures.map(rounded), ["33.33", "16.67", "20.00", "210.00"]);
        let ratings = if version == 5 { (3, "7.67") } else { (2, "8.25") };
        assert_eq!((sales.scores, &*rounded(sales.score_average)), ratings);
    }
    let text = std::fs::read_to_string("../../../docs/use/reports.md").unwrap();
    for figure in
        ["= 33.3 %", "= 16.7 %", "= 20.0 s", "= 210.0 s", "= 82.5 %", "= 8.25 of 2", "= 6.5 of 1"]
    {
        assert!(text.contains(figure), "{figure}");
    }
}

#[test]
fn the_parts_of_an_interval_have_the_calls_that_began_in_them() {
    let (from, to) = ((NOON - HOUR_MS) as u64, Some((NOON + 2 * HOUR_MS) as u64));
    let parts = Interval { from, to, grain: Some(Grain::Hour), ..Interval::default() }
        .parts(&asker("UTC").zone, 0)
        .unwrap();
    let found = queues(&example(6).db, &parts)
        .unwrap()
        .into_iter()
        .map(|of| (of.queue, of.begins, of.offered));
    assert_eq!(
        Vec::from_iter(found),
        [("rest".into(), Some(NOON as u64), 1), ("sales".into(), Some(NOON as u64), 7)]
    );
}

#[test]
fn the_report_of_agents_is_the_documented_example_and_cuts_states_at_the_interval() {
    let centre = example(6);
    let ana = agents(&centre.db, &asker("UTC"), &[Interval::default()], &[]).unwrap().remove(0);
    assert_eq!(
        [ana.talks, ana.talk_ms, ana.wrap_up_ms, ana.available_ms, ana.scores],
        [2, 300_000, 30_000, 70_000, 1]
    );
    assert_eq!([ana.occupancy_percent, ana.score_average].map(rounded), ["82.50", "6.50"]);
    let minute = Interval {
        from: NOON as u64 + 60_000,
        to: Some(NOON as u64 + 120_000),
        ..Interval::default()
    };
    let ana = agents(&centre.db, &asker("UTC"), &[minute], &[]).unwrap().remove(0);
    assert_eq!([ana.available_ms, ana.talks, ana.talk_ms], [10_000, 1, 100_000]);
}

#[test]
fn a_new_service_target_applies_to_later_calls_only() {
    let mut centre = example(6);
    centre.now = NOON + HOUR_MS;
    centre
        .does::<Reports>("", json!({ "set-up": { "targets": { "sales": 5 }, "teams": null } }))
        .unwrap();
    centre.write([
        super::disposed(1, "solved"),
        ended(call(8, centre.now, "sales", "ana")),
        ended(call(9, centre.now, "rest", "ana")),
    ]);
    let in_time = |threshold_seconds| {
        let report =
            queues(&centre.db, &[Interval { threshold_seconds, ..Interval::default() }]).unwrap();
        Vec::from_iter(report.iter().map(|of| of.answered_in_time))
    };
    assert_eq!([None, Some(20), Some(30)].map(in_time), [[1, 2], [1, 3], [1, 4]]);
}

#[test]
fn coverage_shows_the_half_hours_with_too_few_people() {
    let (mut centre, mut staff, monday) = (Centre::new(), asker("UTC").staff, MONDAY + 7 * DAY_MS);
    staff.people[..2].iter_mut().for_each(|person| person.queues = vec!["support".to_owned()]);
    let shifts = [("ana", 560, 630), ("ben", 540, 600), ("cy", 540, 600)]
        .map(|(person, from, to)| json!({ "person": person, "from": monday + from * 60_000, "to": monday + to * 60_000 }));
    centre.does::<Workforce>("sue", json!({ "plan": { "add": shifts } })).unwrap();
    // 100 calls of 180 s on the only Monday so far are 10 erlangs in the half hour, which need 14 agents.
    centre.write((1..=100).map(|number| {
        ended(Cdr {
            talk_ms: 180_000,
            ..call(number, MONDAY + 9 * HOUR_MS + number as i64, "support", "ana")
        })
    }));
    let queues = ["support".to_owned()].into();
    let slots = coverage::of(
        &centre.db,
        (&staff.people, &queues),
        ((monday, monday + DAY_MS), &without_holidays()),
        monday,
    )
    .unwrap();
    let slots = slots.iter().map(|slot| ((slot.from - monday) / 60_000, slot.planned, slot.needed));
    assert_eq!(Vec::from_iter(slots), [(540, 1, 14), (570, 2, 0), (600, 1, 0)]);
}

#[test]
fn the_forecast_averages_over_the_weeks_that_a_queue_was_open_and_includes_one_that_answered_nobody()
 {
    let (mut centre, nine) = (Centre::new(), MONDAY + 9 * HOUR_MS + 600_000);
    let weeks = [("old", 6), ("new", 1)]
        .into_iter()
        .flat_map(|(queue, weeks)| (0..weeks).map(move |week| (queue, nine - week * 7 * DAY_MS)));
    let calls = weeks.flat_map(|(queue, at)| [(queue, at), (queue, at + 1)]);
    centre.write(calls.zip(1..).map(|((queue, at), number)| ended(call(number, at, queue, ""))));
    let forecast = |centre: &Centre| {
        let slots = staffing::plan(
            &centre.db,
            (&Plan::default(), &without_holidays()),
            (NOON + 3 * HOUR_MS) as u64,
        )
        .unwrap();
        let slots = slots.into_iter().filter(|slot| slot.minute == 540);
        Vec::from_iter(slots.map(|of| (of.queue, of.calls, of.aht_seconds, of.aht_is_assumed)))
    };
    assert_eq!(
        forecast(&centre),
        [("new".into(), 2.0, 180.0, true), ("old".into(), 2.0, 180.0, true)]
    );
    centre.write([ended(call(99, NOON, "old", "ana"))]);
    assert_eq!(
        forecast(&centre),
        [("new".into(), 2.0, 60.0, true), ("old".into(), 2.0, 60.0, false)]
    );
}
