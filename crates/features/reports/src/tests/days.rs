//! Random days of calls and chats. The script counts the truth as it plays, and every report must equal that.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::json;
use tandem_center::record::{Disposition, Ended, Score, SegmentKind};
use tandem_center::timeline::{Returned, Timeline, What};
use tandem_center::{AgentId, AgentState, CallResult, Cdr, Direction, Millis, QueueId, Record};
use tandem_conversations::Conversations;
use tandem_store::Data as _;
use tandem_store::testing::Random;
use tandem_workforce::attendance::Present;

use super::{Centre, MONDAY, asker, call, ended, goes_on, stint};
use crate::tabs::{self, Interval};
use crate::{DAY_MS, HOUR_MS, Reports, appraisal, counting};

const QUEUES: [&str; 3] = ["support", "billing", "nobody"];
const AGENTS: [&str; 4] = ["ana", "ben", "cy", "di"];

/// Sums by `queue sales`, `agent ana` or `all`, and by what is counted.
#[derive(Default)]
struct Truth {
    sums: BTreeMap<(String, &'static str), i64>,
    /// What the present interaction has been counted for.
    counted: BTreeSet<(String, &'static str)>,
}

impl Truth {
    fn keys(queue: &str, agent: &str) -> [String; 4] {
        let team = match agent {
            "ana" | "ben" => "day",
            "cy" => "night",
            _ => "",
        };
        [
            format!("queue {queue}"),
            format!("agent {agent}"),
            format!("team {team}"),
            "all".to_owned(),
        ]
    }

    fn add(&mut self, (queue, agent): (&str, &str), what: &'static str, amount: u64) {
        self.take((queue, agent), what, -(amount as i64));
    }

    fn take(&mut self, (queue, agent): (&str, &str), what: &'static str, amount: i64) {
        Self::keys(queue, agent)
            .into_iter()
            .for_each(|key| *self.sums.entry((key, what)).or_default() -= amount);
    }

    /// In the total, averages of time divide by the calls of each queue. A call is nobody's only if nobody has talked.
    fn once(&mut self, (queue, agent): (&str, &str), what: &'static str) {
        for key in Self::keys(queue, agent) {
            let seen = if key == "all" && what == "calls" {
                format!("all of {queue}")
            } else {
                key.clone()
            };
            let is_nobodys =
                agent.is_empty() && !queue.is_empty() && !key.starts_with("queue") && key != "all";
            if !is_nobodys && self.counted.insert((seen, what)) {
                *self.sums.entry((key, what)).or_default() += 1;
            }
        }
    }

    fn of(&self, key: &str, what: &'static str) -> f64 {
        self.sums.get(&(key.to_owned(), what)).copied().unwrap_or_default() as f64
    }

    fn share(&self, key: &str, what: &'static str, of: &'static str, factor: f64) -> Option<f64> {
        (self.of(key, of) > 0.0).then(|| factor * self.of(key, what) / self.of(key, of))
    }
}

fn id(agent: &str) -> AgentId {
    AgentId::parse(agent).unwrap()
}

/// One call as it is played.
struct Script<'a> {
    random: &'a mut Random,
    truth: &'a mut Truth,
    cdr: Cdr,
    timeline: Timeline,
    records: Vec<Record>,
    /// The queue and the agent of each talk.
    talks: Vec<(&'static str, &'static str)>,
}

impl Script<'_> {
    /// The call waits in a queue. Returns who answers.
    fn waits(&mut self, queue: &'static str) -> Option<&'static str> {
        let (ms, other) =
            (self.random.of(&[3_000, 12_000, 20_000, 20_001, 90_000]), self.random.of(&AGENTS));
        if self.random.below(4) == 0 {
            self.timeline.note(
                self.cdr.ended.plus_ms(1),
                What::OfferReturned { agent: id(other), why: Returned::NoAnswer },
            );
            self.cdr.redirects += 1;
            self.truth.add((queue, other), "missed", 1);
        }
        goes_on(&mut self.cdr, SegmentKind::Queue(QueueId::parse(queue).unwrap()), ms);
        self.cdr.queue = QueueId::parse(queue).ok();
        let agent =
            Some(self.random.of(&AGENTS)).filter(|_| queue != "nobody" && self.random.below(4) > 0);
        let part = (queue, agent.unwrap_or_default());
        self.truth.once(part, "contacts");
        for (what, amount) in [
            ("offered", 1),
            ("timed", 1),
            ("answered", agent.is_some().into()),
            ("in time", (agent.is_some() && ms <= 20_000).into()),
        ] {
            self.truth.add(part, what, amount);
        }
        self.truth.add(part, "wait", if agent.is_some() { ms } else { 0 });
        agent
    }

    /// An agent talks, perhaps holds and consults a colleague, and wraps up.
    fn talks(&mut self, queue: &'static str, agent: &'static str) {
        let (since, call, ms) =
            (self.cdr.ended, self.cdr.call, 10_000 + self.random.below(200_000));
        let (held, wrap_up) = (self.random.of(&[0, 4_000]), self.random.below(30_000) + 1);
        goes_on(&mut self.cdr, SegmentKind::Talk(Some(id(agent))), ms);
        self.cdr.segments.last_mut().unwrap().held_ms = held;
        (self.cdr.agent, self.cdr.result, self.cdr.talk_ms) =
            (Some(id(agent)), CallResult::Answered, self.cdr.talk_ms + ms - held);
        self.records.push(stint(agent, AgentState::Talking { since, call }, since, ms));
        self.records.push(stint(
            agent,
            AgentState::WrapUp { since, until: since, call },
            self.cdr.ended,
            wrap_up,
        ));
        if held > 0 {
            self.records.push(stint(
                "expert",
                AgentState::Talking { since, call },
                since.plus_ms(1_000),
                held,
            ));
            self.truth.add(("", "expert"), "other", held);
        }
        ["contacts", "handled", "calls"]
            .into_iter()
            .for_each(|what| self.truth.once((queue, agent), what));
        for (what, amount) in [
            ("talk", ms - held),
            ("with hold", ms),
            ("hold", held),
            ("wrap-up", wrap_up),
            ("handle", ms + wrap_up),
        ] {
            self.truth.add((queue, agent), what, amount);
        }
        self.talks.push((queue, agent));
    }

    /// A flow, and then up to three queues with transfers and overflow between them.
    fn inbound(&mut self) {
        goes_on(&mut self.cdr, SegmentKind::Ivr("menu".into()), 7_000);
        let visits = self.random.below(4);
        if visits == 0 {
            return self.truth.once(("", ""), "contacts");
        }
        for visit in 1..=visits {
            let queue = self.random.of(&QUEUES);
            match self.waits(queue) {
                Some(agent) => {
                    self.talks(queue, agent);
                    self.cdr.transfers += u16::from(visit < visits);
                    if self.random.below(4) == 0 {
                        self.cdr.transfers += 1;
                        let next = self.random.of(&AGENTS);
                        self.talks(queue, next);
                    }
                }
                None if visit == visits => {
                    self.cdr.result = CallResult::Abandoned;
                    let is_short =
                        self.cdr.segments.last().unwrap().length_ms(self.cdr.ended) < 5_000;
                    self.truth.take((queue, ""), "timed", is_short.into());
                    ["abandoned", "lost"]
                        .into_iter()
                        .for_each(|what| self.truth.add((queue, ""), what, 1));
                }
                None => self.truth.add((queue, ""), "flowed out", 1),
            }
        }
    }

    /// An agent calls a colleague.
    fn internal(&mut self) {
        let (since, call) = (self.cdr.ended, self.cdr.call);
        self.cdr.direction = Direction::Outbound;
        self.timeline.note(since, What::Dialled { agent: id("ana") });
        goes_on(&mut self.cdr, SegmentKind::Talk(Some(id("ben"))), 10_000);
        for agent in ["ana", "ben"] {
            self.records.push(stint(agent, AgentState::Talking { since, call }, since, 10_000));
            self.truth.add(("", agent), "other", 10_000);
        }
    }
}

/// Plays one call. Its records come in any order, and its first agent may be reviewed.
fn play_call(centre: &mut Centre, random: &mut Random, truth: &mut Truth, number: u64) {
    let at = MONDAY + random.below(20 * HOUR_MS as u64) as i64;
    let cdr = Cdr { ended: Millis(at as u64), ..call(number, at, "", "") };
    let mut script = Script {
        random,
        truth,
        cdr,
        timeline: Timeline::default(),
        records: Vec::new(),
        talks: Vec::new(),
    };
    if script.random.below(10) == 0 {
        script.internal();
    } else {
        script.inbound();
    }
    let Script { cdr, timeline, mut records, talks, .. } = script;
    if talks.is_empty() && cdr.direction == Direction::Inbound && cdr.queue.is_some() {
        ["agent ", "team "]
            .into_iter()
            .for_each(|key| *truth.sums.entry((key.to_owned(), "contacts")).or_default() += 1);
    }
    let last_part = |agent: &str| *talks.iter().rfind(|(_, of)| *of == agent).unwrap();
    if let Some((_, agent)) = talks.last().filter(|_| random.below(2) == 0) {
        let score = random.below(11);
        records.push(Record::Score(Score {
            call: cdr.call,
            queue: None,
            agent: Some(id(agent)),
            question: "solved".into(),
            score: score as u8,
            at: cdr.ended,
        }));
        truth.add(last_part(agent), "rated", 1);
        truth.add(last_part(agent), "rating", 10 * score);
    }
    for agent in BTreeSet::from_iter(talks.iter().map(|(_, agent)| *agent)) {
        let disposition = format!("by-{agent}").into();
        records.push(Record::Disposition(Disposition {
            call: cdr.call,
            agent: id(agent),
            queue: None,
            disposition,
            note: None,
            at: cdr.ended,
        }));
    }
    let call = cdr.call;
    records.push(Record::Timeline(Box::new(Ended { call, timeline, failure: None })));
    records.insert(random.below(records.len() as u64 + 1) as usize, ended(cdr));
    centre.write(records);
    if let Some((_, agent)) = talks.first().filter(|_| random.below(3) == 0) {
        let score = random.below(101);
        centre.now = at;
        centre.reviews(("call", &call.to_string()), agent, score as f64, false);
        truth.add(("", agent), "reviewed", 1);
        truth.add(("", agent), "score", score);
    }
    truth.counted.clear();
}

fn day(version: u8, seed: u64) -> (Centre, Truth) {
    let (mut centre, mut random, mut truth) =
        (Centre::at_version(version), Random(seed), Truth::default());
    (1..=150).for_each(|number| play_call(&mut centre, &mut random, &mut truth, number));
    (centre, truth)
}

#[track_caller]
fn assert_near(found: &[Option<f64>], expected: &[Option<f64>], what: &str) {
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
    let report = super::definition(json!({ "measures": measures }));
    let of_lead = super::lead(asker("UTC"))
        .run(&centre.db, &report, (MONDAY, MONDAY + DAY_MS))
        .unwrap()
        .unwrap();
    assert_near(&of_lead.total.values, &expected("team day"), "a lead's total");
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
        let counts = [of.offered, of.answered, of.abandoned, of.flowed_out, of.answered_in_time]
            .map(|count| count as f64);
        assert_eq!(
            counts,
            ["offered", "answered", "abandoned", "flowed out", "in time"]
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
        assert_eq!(of.longest_wait_ms, 90_000);
    }
    let agents = tabs::agents(&centre.db, std::slice::from_ref(over)).unwrap();
    assert_eq!(agents.len(), AGENTS.len() + 1);
    for of in agents {
        let key = format!("agent {}", of.agent);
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
        let (centre, truth) = day(6, seed);
        assert_eq!(truth.share("queue nobody", "in time", "timed", 1.0), Some(0.0));
        check_builder(&centre, &truth, seed);
        check_appraisal(&centre, &truth);
        check_tabs(&centre, &truth, &Interval::default());
        // With another limit, every call is read.
        check_tabs(&centre, &truth, &Interval { repeat_days: 3, ..Interval::default() });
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
    for query in ["SELECT * FROM contact", "SELECT * FROM contact_part"] {
        assert_eq!(old.lines(query), new.lines(query));
    }
    assert_eq!(Reports.audit(&old.db).unwrap().findings, [""; 0]);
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
