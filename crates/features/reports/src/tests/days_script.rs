//! Plays a random day of calls, and counts the truth as it plays, without the code of the reports.

use std::collections::{BTreeMap, BTreeSet};

use tandem_center::record::{Disposition, Ended, Score, SegmentKind};
use tandem_center::timeline::{Returned, Timeline, What};
use tandem_center::{
    AgentId, AgentState, CallResult, Cdr, Direction, Millis, QueueId, Record, Side,
};
use tandem_store::testing::Random;

use super::{Centre, MONDAY, asker, call, ended, goes_on, stint};
use crate::HOUR_MS;

/// Ben moves from the team `day` to `night`, and Di joins `day`.
pub(super) const TEAMS_CHANGE: i64 = MONDAY + 23 * HOUR_MS / 2;

pub(super) const QUEUES: [&str; 3] = ["support", "billing", "nobody"];
pub(super) const AGENTS: [&str; 4] = ["ana", "ben", "cy", "di"];

/// Sums by `queue sales`, `agent ana`, `all` and the other keys, and by what is counted.
#[derive(Default)]
pub(super) struct Truth {
    sums: BTreeMap<(String, &'static str), i64>,
    /// What the present interaction has been counted for.
    counted: BTreeSet<(String, &'static str)>,
    /// When it began, and the number that was dialled.
    at: i64,
    number: &'static str,
}

impl Truth {
    /// Begins an interaction in the first half of an even hour, so that it lies within one period of the metrics.
    pub(super) fn begins(&mut self, random: &mut Random) -> i64 {
        self.counted.clear();
        self.number = random.of(&["100", "200"]);
        self.at = MONDAY + 2 * HOUR_MS * random.below(10) as i64 + random.below(1_800_000) as i64;
        self.at
    }

    pub(super) fn merge(&mut self, other: Self) {
        other.sums.into_iter().for_each(|(key, sum)| *self.sums.entry(key).or_default() += sum);
    }

    fn keys(&self, queue: &str, agent: &str) -> [String; 9] {
        let team = match (agent, self.at >= TEAMS_CHANGE) {
            ("ana", _) | ("ben", false) | ("di", true) => "day",
            ("cy", _) | ("ben", true) => "night",
            _ => "",
        };
        [
            format!("queue {queue}"),
            format!("agent {agent}"),
            format!("team {team}"),
            "all".to_owned(),
            format!("all of two queues: {}", QUEUES[1..].contains(&queue)),
            format!("two teams: {}", !team.is_empty()),
            format!("all to {}", self.number),
            format!("agent {agent} in {team}"),
            format!("queue {queue} at {}", (self.at - MONDAY) / HOUR_MS),
        ]
    }

    pub(super) fn add(&mut self, (queue, agent): (&str, &str), what: &'static str, amount: u64) {
        self.take((queue, agent), what, -(amount as i64));
    }

    fn take(&mut self, (queue, agent): (&str, &str), what: &'static str, amount: i64) {
        self.keys(queue, agent)
            .into_iter()
            .for_each(|key| *self.sums.entry((key, what)).or_default() -= amount);
    }

    /// In the total, averages of time divide by the calls of each queue. A call is nobody's only if nobody has talked.
    pub(super) fn once(&mut self, (queue, agent): (&str, &str), what: &'static str) {
        for key in self.keys(queue, agent) {
            let seen = if key.starts_with("all") && what == "calls" {
                format!("{key} of {queue}")
            } else {
                key.clone()
            };
            let is_nobodys = agent.is_empty()
                && !queue.is_empty()
                && !key.starts_with("queue")
                && !key.starts_with("all");
            if !is_nobodys && self.counted.insert((seen, what)) {
                *self.sums.entry((key, what)).or_default() += 1;
            }
        }
    }

    pub(super) fn of(&self, key: &str, what: &'static str) -> f64 {
        self.sums.get(&(key.to_owned(), what)).copied().unwrap_or_default() as f64
    }

    pub(super) fn share(
        &self,
        key: &str,
        what: &'static str,
        of: &'static str,
        factor: f64,
    ) -> Option<f64> {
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
    /// The call waits in a queue. Returns who answers. A caller who is called back keeps their place meanwhile.
    fn waits(&mut self, queue: &'static str, is_callback: bool) -> Option<&'static str> {
        let (ms, other) =
            (self.random.of(&[3_000, 12_000, 20_000, 20_001, 90_000]), self.random.of(&AGENTS));
        let ms = if is_callback { 300_000 } else { ms };
        let longest = self.truth.sums.entry((format!("queue {queue}"), "longest")).or_default();
        *longest = (ms as i64).max(*longest);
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
        let agent = self.random.of(&AGENTS);
        let agent = (queue != "nobody" && self.random.below(4) > 0).then_some(agent);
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

    /// An agent talks, perhaps consults an expert or has a conference with a colleague, and wraps up.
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
        let colleague = self.random.of(&AGENTS);
        if colleague != agent && self.random.below(4) == 0 {
            self.cdr.parties = 3;
            self.records.push(stint(
                colleague,
                AgentState::Talking { since, call },
                since.plus_ms(6_000),
                3_000,
            ));
            self.truth.add(("", colleague), "other", 3_000);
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
            let (result, what) = self.random.of(&[
                (CallResult::Abandoned, "left in flow"),
                (CallResult::IvrCompleted, "self-service"),
            ]);
            self.cdr.result = result;
            self.truth.add(("", ""), what, 1);
            return self.truth.once(("", ""), "contacts");
        }
        for visit in 1..=visits {
            let queue = self.random.of(&QUEUES);
            let is_callback = visit == 1 && self.random.below(4) == 0;
            match self.waits(queue, is_callback) {
                Some(agent) => {
                    self.talks(queue, agent);
                    self.cdr.transfers += u16::from(visit < visits);
                    if self.random.below(4) == 0 {
                        self.cdr.transfers += 1;
                        let next = self.random.of(&AGENTS);
                        self.talks(queue, next);
                    }
                }
                None if is_callback => {
                    (self.cdr.result, self.cdr.ended_by) = (CallResult::NotReached, Side::Called);
                    return self.truth.add((queue, ""), "refused", 1);
                }
                None if visit == visits => {
                    self.cdr.result = CallResult::Abandoned;
                    let is_short =
                        self.cdr.segments.last().unwrap().length_ms(self.cdr.ended) < 5_000;
                    self.truth.take((queue, ""), "timed", is_short.into());
                    self.truth.add((queue, ""), "gave up", (!is_short).into());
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
    let at = truth.begins(random);
    let cdr = Cdr { ended: Millis(at as u64), to: truth.number.into(), ..call(number, at, "", "") };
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
    truth.add(
        ("", ""),
        "connected",
        (cdr.direction == Direction::Inbound && cdr.result == CallResult::Answered).into(),
    );
    let last_part = |agent: &str| *talks.iter().rfind(|(_, of)| *of == agent).unwrap();
    if let Some((_, agent)) = talks.last().filter(|_| random.below(2) == 0) {
        let score = random.below(11);
        records.push(Record::Score(Score {
            call: cdr.call,
            queue: None,
            agent: Some(id(agent)),
            question: "solved".into(),
            score: score as u8,
            scale: None,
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
}

pub(super) fn day(version: u8, seed: u64) -> (Centre, Truth) {
    let (mut centre, mut random, mut truth) =
        (Centre::at_version(version), Random(seed), Truth::default());
    let mut staff = asker("UTC").staff;
    (staff.people[1].team, staff.people[3].team) = (Some("night".into()), Some("day".into()));
    centre.now = TEAMS_CHANGE;
    centre.has_staff(staff);
    (1..=150).for_each(|number| play_call(&mut centre, &mut random, &mut truth, number));
    (centre, truth)
}
