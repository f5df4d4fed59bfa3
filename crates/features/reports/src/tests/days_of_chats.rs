//! The chats of a random day, played with real commands, and the business hours that they are counted in.

use serde_json::json;
use tandem_conversations::Conversations;
use tandem_conversations::live::live;
use tandem_settings::config::Config;
use tandem_store::interaction::Source;
use tandem_store::testing::Random;

use super::days::{DAY, assert_near};
use super::days_script::{AGENTS, Truth};
use super::{CENTRE, Centre, MONDAY, asker, lead};
use crate::command::Calendars;
use crate::{HOUR_MS, Reports, channels, counting};

/// The time in which the calendar is open, which is from 08:15 to 14:15 in UTC.
fn open_ms(from: i64, to: i64) -> u64 {
    let opens = MONDAY + 33 * HOUR_MS / 4;
    (to.min(opens + 6 * HOUR_MS) - from.max(opens)).max(0) as u64
}

fn publish_calendars(centre: &mut Centre, config: &str) {
    let directory =
        Config::parse(config, "test.toml".as_ref()).unwrap().directory(Default::default());
    let calendars = Calendars::changed(&centre.db, &directory).unwrap();
    centre
        .does::<Reports>("", json!({ "set-up": { "targets": {}, "calendars": calendars } }))
        .unwrap();
    assert!(Calendars::changed(&centre.db, &directory).unwrap().is_empty());
    while !counting::is_done(&centre.db).unwrap() {
        centre.does::<Reports>("", json!("count")).unwrap();
    }
}

pub(super) fn play(centre: &mut Centre, seed: u64) -> Truth {
    let settings = json!({
        "version": 0, "labels": [], "results": [], "requires_result": false, "rules": [], "rated_channels": ["chat"],
        "service_levels": [{ "name": "All", "answer_minutes": 1, "calendar": "late" }],
    });
    centre.does::<Conversations>("sue", json!({ "configure": settings })).unwrap();
    publish_calendars(centre, CENTRE);
    let (mut random, mut truth) = (Random(seed), Truth::default());
    (0..60).for_each(|number| play_chat(centre, &mut random, &mut truth, &format!("v{number}")));
    truth
}

/// A chat is closed without an answer, or answered and perhaps transferred, rated and reopened.
fn play_chat(centre: &mut Centre, random: &mut Random, truth: &mut Truth, visitor: &str) {
    let (began, wait) = (truth.begins(random), random.of(&[20_000, 90_000, 900_000]));
    centre.now = began;
    let number = centre.chats(visitor, "Hello");
    centre.now += wait;
    let is_late = open_ms(began, centre.now) > 60_000;
    if random.below(6) == 0 {
        centre.acts("sue", number, json!({ "verb": "close" }));
        for (what, holds) in
            [("contacts", true), ("lost", true), ("timed", is_late), ("late", is_late)]
        {
            truth.add(("support", ""), what, holds.into());
        }
        return;
    }
    let mut part = ("support", random.of(&AGENTS));
    for (what, amount) in [
        ("answered", 1),
        ("wait", wait as u64),
        ("business wait", open_ms(began, centre.now)),
        ("timed", 1),
        ("in time", (!is_late).into()),
        ("late", is_late.into()),
    ] {
        truth.add(part, what, amount);
    }
    let answers = |centre: &mut Centre, truth: &mut Truth, part: (&str, &str)| {
        centre.acts(part.1, number, json!({ "verb": "take" }));
        centre.acts(part.1, number, json!({ "verb": "say", "text": "One moment" }));
        centre.now += 120_000;
        ["contacts", "handled"].into_iter().for_each(|what| truth.once(part, what));
    };
    answers(centre, truth, part);
    if random.below(3) == 0 {
        centre.acts(part.1, number, json!({ "verb": "move", "queue": "billing" }));
        part = ("billing", random.of(&AGENTS));
        answers(centre, truth, part);
    }
    if random.below(6) == 0 {
        return truth.add(part, "open", 1);
    }
    centre.acts(part.1, number, json!({ "verb": "close" }));
    if random.below(2) == 0 {
        let stars = random.below(5) + 1;
        centre.chats(visitor, &stars.to_string());
        for (what, amount) in
            [("rated", 1), ("rating", 25 * (stars - 1)), ("satisfied", (stars >= 4).into())]
        {
            truth.add(part, what, amount);
        }
    }
    if random.below(3) == 0 {
        assert_eq!(centre.chats(visitor, "It is still broken"), number);
        part.1 = random.of(&AGENTS);
        answers(centre, truth, part);
        centre.acts(part.1, number, json!({ "verb": "close" }));
    }
    truth.add(part, "resolved", 1);
    truth.add(part, "resolution", (centre.now - began) as u64);
    truth.add(part, "business resolution", open_ms(began, centre.now));
}

/// The builder, the Channels tab and the live floor.
pub(super) fn check(centre: &Centre, truth: &Truth) {
    let measures = [
        "contacts",
        "handled",
        "lost",
        "service-level",
        "satisfaction",
        "wait",
        "business-wait",
        "resolution",
        "business-resolution",
    ];
    for dimension in ["queue", "agent", "team"] {
        let result = centre.report(json!({ "measures": measures, "dimensions": [dimension], "filters": { "kind": ["conversation"] } }));
        for row in result.rows.iter().chain([&result.total]) {
            let key = row.keys.first().map_or("all".to_owned(), |key| format!("{dimension} {key}"));
            let counts = ["contacts", "handled", "lost"].map(|what| Some(truth.of(&key, what)));
            let shares = [
                ("in time", "timed", 1.0),
                ("rating", "rated", 1.0),
                ("wait", "answered", 0.001),
                ("business wait", "answered", 0.001),
                ("resolution", "resolved", 0.001),
                ("business resolution", "resolved", 0.001),
            ];
            let shares = shares.map(|(what, by, factor)| truth.share(&key, what, by, factor));
            assert_near(&row.values, &[&counts[..], &shares].concat(), &key);
        }
    }
    let all = |what| truth.of("all", what) as i64;
    let row = channels::of(&centre.db, &asker("UTC"), &None, DAY).unwrap().remove(0);
    assert_eq!(
        [row.conversations, row.answered, row.open, row.late, row.rated, row.satisfied],
        ["contacts", "handled", "open", "late", "rated", "satisfied"].map(all)
    );
    let mut sue = lead(asker("UTC"));
    sue.inbox = ["support", "billing"].map(String::from).into();
    assert_eq!(channels::of(&centre.db, &sue, &None, DAY).unwrap()[0], row, "for a lead");
    assert_eq!(row.first_answer_ms, Some(all("wait") / all("answered")));
    assert_eq!(
        json!(live(&centre.db, &None, DAY.0, DAY.1).unwrap())["service"],
        json!([{ "queue": "support", "kind": "chat", "in_time": all("in time"), "late": all("late") }])
    );
}

#[test]
fn a_stored_order_gets_its_business_hours_and_keeps_them_when_the_calendar_changes() {
    // The order is opened at 18:01:40 in Shanghai, and answered 100 s later.
    let mut centre = super::figures::monday();
    let report = json!({ "measures": ["wait", "business-wait"], "filters": { "kind": ["order"] } });
    publish_calendars(&mut centre, &CENTRE.replace("22:15", "18:02"));
    assert_eq!(centre.report(report.clone()).total.values, [Some(100.0), Some(20.0)]);
    centre.now += HOUR_MS;
    publish_calendars(&mut centre, CENTRE);
    for id in centre.lines("SELECT id FROM contact WHERE kind = 'order'") {
        centre.recounts(Source::Order, &id);
    }
    assert_eq!(centre.report(report).total.values, [Some(100.0), Some(20.0)]);
}
