//! The stored sums are those of the contacts: after random changes, and after an upgrade.
//!
//! `TANDEM_SEEDS` sets the number of random runs.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::json;
use tandem_center::record::Period;
use tandem_center::{CallId, Cdr, Millis, Record};
use tandem_protocol::scope::{Scope, Supervised};
use tandem_records::grain::Grain;
use tandem_store::Data as _;
use tandem_store::bus::Event;
use tandem_store::interaction::Source;
use tandem_store::testing::Random;

use super::{Centre, MONDAY, asker, call, definition, disposed, ended, ms, rated};
use crate::asker::Asker;
use crate::{DAY_MS, HOUR_MS, Reports, counting};

/// Each zone with a time at which its clocks change, or a month begins.
const ZONES: [(&str, &str); 6] = [
    ("UTC", "2026-03-01T00:00Z"),
    ("Europe/Berlin", "2026-10-25T01:00Z"),
    ("Asia/Kolkata", "2026-04-30T18:30Z"),
    ("Asia/Kathmandu", "2026-12-31T18:15Z"),
    ("America/St_Johns", "2026-11-01T04:30Z"),
    ("America/Santiago", "2026-09-06T04:00Z"),
];

/// When Ben goes from the team `day` to `night`.
const BEN_MOVES: &str = "2026-04-30T07:11Z";

const DIMENSIONS: [&str; 8] =
    ["unit", "area", "kind", "queue", "agent", "team", "outcome", "result"];

/// What the test knows of a call without asking the records.
#[derive(Clone, Debug)]
struct Known {
    at: i64,
    queue: &'static str,
    agent: &'static str,
    result: &'static str,
    talk_seconds: u64,
    is_rated: bool,
}

impl Known {
    fn key(&self, dimension: &str) -> String {
        let key = match (dimension, self.agent) {
            ("kind", _) => "call",
            ("queue", _) => self.queue,
            ("agent", agent) => agent,
            ("team", "ben") if self.at >= ms(BEN_MOVES) => "night",
            ("team", "ana" | "ben") => "day",
            ("team", "cy") => "night",
            ("team" | "unit" | "area", _) => "",
            ("outcome", "") => "abandoned",
            ("outcome", _) => "answered",
            _ => self.result,
        };
        key.to_owned()
    }

    fn values(&self) -> [f64; 4] {
        [1.0, f64::from(self.agent.is_empty()), self.talk_seconds as f64, f64::from(self.is_rated)]
    }
}

/// A time within three days of another. Half of them are on a quarter of an hour, or just before one.
fn near(random: &mut Random, middle: i64) -> i64 {
    let quarter = middle - 3 * DAY_MS + random.below(6 * 96) as i64 * HOUR_MS / 4;
    let within = random.below(900_000) as i64;
    quarter + random.of(&[0, -1, within, within])
}

/// Adds calls around a time, changes some of them, and deletes others.
fn fill(centre: &mut Centre, random: &mut Random, middle: i64, first: u64) -> Vec<Known> {
    let (mut known, mut records) = (BTreeMap::new(), Vec::new());
    for number in first..first + 120 {
        let (at, queue) = (near(random, middle), random.of(&["support", "billing", ""]));
        let agent = random.of(&["ana", "ben", "cy", "di", "gone", ""]);
        let talk_seconds = if agent.is_empty() { 0 } else { random.below(600) };
        records
            .push(ended(Cdr { talk_ms: 1_000 * talk_seconds, ..call(number, at, queue, agent) }));
        known.insert(number, Known { at, queue, agent, result: "", talk_seconds, is_rated: false });
    }
    for _ in 0..100 {
        let number = first + random.below(120);
        let its = known.get_mut(&number).unwrap();
        if random.below(2) == 0 {
            its.result = random.of(&["solved", "sale"]);
            records.push(disposed(number, its.result));
        } else {
            its.is_rated = true;
            records.push(rated(number, "polite", random.below(11) as u8));
        }
    }
    centre.write(records);
    for _ in 0..20 {
        let number = first + random.below(120);
        let (Some(its), id) = (known.remove(&number), &*CallId(number).to_string()) else {
            continue;
        };
        let expiring = Event::InteractionExpiring { source: Source::Call, id, began: its.at };
        Centre::catalog().emit(&centre.db, (0, 0), &[expiring]).unwrap();
        centre.db.execute("DELETE FROM cdr WHERE call = ?1", [id]).unwrap();
    }
    known.into_values().collect()
}

/// Equal for the times of one part of a period.
fn part(asker: &Asker, grain: Option<Grain>, at: i64) -> String {
    let form = grain.map_or("", |grain| match grain {
        Grain::Hour => "%F %H %z",
        Grain::Day => "%F",
        Grain::Week => "%G %V",
        Grain::Month => "%Y %m",
    });
    crate::period::local(at, &asker.zone).unwrap().strftime(form).to_string()
}

fn check(
    centre: &Centre,
    random: &mut Random,
    (zone, middle): (&str, i64),
    known: &[Known],
    grain: Option<Grain>,
) {
    let some = Supervised {
        queues: ["billing".to_owned()].into(),
        agents: ["ana".to_owned()].into(),
        ..Supervised::default()
    };
    let scope =
        random.of(&[Scope::Everybody, Scope::Everybody, Scope::own("cy"), Scope::Only(some)]);
    let asker =
        Asker { scope, teams: random.of(&[[].into(), ["day".to_owned()].into()]), ..asker(zone) };
    let dimensions = BTreeSet::from_iter((0..random.below(4)).map(|_| random.of(&DIMENSIONS)));
    let filters = BTreeMap::from_iter((0..random.below(2)).map(|_| {
        let dimension = random.of(&DIMENSIONS);
        (dimension, [(); 2].map(|()| random.of(known).key(dimension)))
    }));
    let (one, other) = (near(random, middle), near(random, middle));
    let (from, to) = random
        .of(&[(one.min(other), one.max(other) + 1), (middle - 4 * DAY_MS, middle + 4 * DAY_MS)]);
    let measures = ["contacts", "lost", "talk-total", "rated"];
    let report = json!({ "measures": measures, "dimensions": dimensions, "filters": filters, "grain": grain });
    let what = format!("{report} in {zone} from {from} to {to} for {:?}", asker.scope);
    let result = asker.run(&centre.db, &definition(report), (from, to)).unwrap().expect(&what);
    let (mut expected, mut total) = (BTreeMap::<_, [f64; 4]>::new(), [0.0; 4]);
    for its in known.iter().filter(|of| {
        (from..to).contains(&of.at)
            && (asker.scope.has(of.queue, of.agent) || asker.teams.contains(&of.key("team")))
    }) {
        if filters.iter().all(|(dimension, values)| values.contains(&its.key(dimension))) {
            let keys = Vec::from_iter(dimensions.iter().map(|dimension| its.key(dimension)));
            for sums in
                [expected.entry((part(&asker, grain, its.at), keys)).or_default(), &mut total]
            {
                sums.iter_mut().zip(its.values()).for_each(|(sum, value)| *sum += value);
            }
        }
    }
    let found =
        result.rows.into_iter().map(|row| ((part(&asker, grain, row.from), row.keys), row.values));
    let mut found = Vec::from_iter(found);
    found.sort_by(|one, other| one.0.cmp(&other.0));
    let expected = expected.into_iter().map(|(key, sums)| (key, sums.map(Some).to_vec()));
    assert_eq!(found, Vec::from_iter(expected), "{what}");
    assert_eq!(result.total.values, total.map(Some), "{what}");
}

#[test]
fn rows_and_totals_equal_an_independent_count() {
    let seeds = std::env::var("TANDEM_SEEDS").map_or(1, |seeds| seeds.parse().unwrap());
    for seed in 0..seeds {
        let (mut centre, mut random) = (Centre::new(), Random(seed));
        let mut staff = asker("UTC").staff;
        (centre.now, staff.people[1].team) = (ms(BEN_MOVES), Some("night".to_owned()));
        centre.has_staff(staff);
        for ((zone, middle), first) in ZONES.into_iter().zip((1..).step_by(1_000)) {
            let known = fill(&mut centre, &mut random, ms(middle), first);
            let grains =
                [None, Some(Grain::Hour), Some(Grain::Day), Some(Grain::Week), Some(Grain::Month)];
            for grain in grains.repeat(18) {
                check(&centre, &mut random, (zone, ms(middle)), &known, grain);
            }
        }
        assert_eq!(Reports.audit(&centre.db).unwrap().findings, [""; 0], "seed {seed}");
    }
}

#[test]
fn expired_calls_leave_no_sums() {
    let mut centre = super::figures::monday();
    centre.write([Record::Expired(Period {
        from: Millis(0),
        before: Millis((MONDAY + DAY_MS) as u64),
    })]);
    let left = "SELECT kind FROM contact UNION SELECT kind FROM contact_sum UNION SELECT kind FROM quality_finding ORDER BY 1";
    assert_eq!(centre.lines(left), ["conversation", "order"]);
}

#[test]
fn version_4_writes_nothing_and_the_upgrade_adds_the_same_rows_as_the_triggers() {
    let [mut old, new] = [4, 5].map(|version| {
        let mut centre = Centre::at_version(version);
        for first in [1, 1_000, 2_000] {
            fill(&mut centre, &mut Random(first), MONDAY, first);
        }
        let number = centre.chats("one", "Hello");
        centre.acts("ana", number, json!({ "verb": "take" }));
        centre.acts(
            "ana",
            number,
            json!({ "verb": "say", "text": "Good morning", "closes": true }),
        );
        centre.opens("ana", json!({ "type": "repair", "text": "It leaks", "answer": "Mended" }));
        centre
    });
    for table in [
        "contact",
        "contact_sum",
        "contact_counting",
        "team_member",
        "staff_name",
        "quality_pending",
    ] {
        assert_eq!(old.lines(&format!("SELECT * FROM {table}")), [""; 0]);
    }
    old.write([Record::Agreed { version: 5 }]);
    assert!(old.report(json!({ "measures": ["contacts"] })).is_incomplete);
    let mut steps = 0;
    while !counting::is_done(&old.db).unwrap() {
        old.does::<Reports>("", json!("count")).unwrap();
        steps += 1;
    }
    assert_eq!(steps, 7, "two of calls, one each of conversations and orders, and the end of each");
    for query in ["SELECT * FROM contact", "SELECT * FROM contact_sum"] {
        assert_eq!(old.lines(query), new.lines(query));
    }
    let measures = json!({ "measures": ["contacts", "handled", "talk", "handle-time", "missed-offers"], "dimensions": ["kind"] });
    assert_eq!(new.report(measures).rows.len(), 3, "version 5 answers without the new columns");
}
