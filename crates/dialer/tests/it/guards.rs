//! Two careless nodes pace two campaigns at once, from records that lag, with batches that come late and twice, and with
//! crashes. An auditor who knows only the reported events checks every guard. `TANDEM_ATTEMPTS` sets the length.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

use fastrand::Rng;
use tandem_center::dialer::{
    AttemptEvent, AttemptOutcome, AttemptRecord, Batch, DialerCommand, Limits, Terms,
};
use tandem_center::{CallId, Center, Command, Millis, Reply};
use tandem_dialer::simulation::{
    Change, Customer, Customers, DAY_MS, List, NODES, Records, Report, Response, World, digits,
    terms,
};
use tandem_dialer::{Pace, Pacer};

const HOUR_MS: u64 = 3_600_000;
const AGENTS: u32 = 24;
const LINES: usize = 20;
const CALLS_PER_SECOND: usize = 6;
const LIMITS: Limits = Limits {
    needs_consent: true,
    attempts_max: 2,
    attempts_per_day: 4,
    gap_seconds: 60,
    rest_seconds: 3_600,
};

/// The campaigns dial in these hours of the day, which reach over midnight and over the edges of the calling hours.
const SHIFT_HOURS: [u64; 3] = [23, 0, 1];

/// A round starts with a new centre, so that memory stays small.
const ROUND_ATTEMPTS: u64 = 200_000;

fn rules(number: u64) -> (bool, (u64, u64)) {
    let hours = if number.is_multiple_of(5) { (HOUR_MS / 2, HOUR_MS * 3 / 2) } else { (0, DAY_MS) };
    (!number.is_multiple_of(13), hours)
}

struct Attempt {
    campaign: i64,
    lead: i64,
    number: Arc<str>,
    at: Millis,
}

#[derive(Default)]
struct Auditor {
    started: u64,
    last_number: u64,
    ids: BTreeSet<CallId>,
    going: BTreeMap<CallId, Attempt>,
    forbidden: BTreeSet<String>,
    of_lead: BTreeMap<i64, u32>,
    of_number: BTreeMap<Arc<str>, Vec<Millis>>,
    abandoned: BTreeMap<Arc<str>, Millis>,
    last_second: BTreeMap<i64, VecDeque<Millis>>,
    /// Answered and abandoned calls by campaign and day.
    days: BTreeMap<(i64, u64), (u64, u64)>,
}

impl Auditor {
    fn read(&mut self, report: &Report) {
        for (at, change) in &report.changes {
            match change {
                Change::DoNotCall(number) => drop(self.forbidden.insert(digits(*number))),
                Change::Attempt(AttemptEvent::Started {
                    call,
                    campaign,
                    lead,
                    number,
                    agent,
                    ..
                }) => {
                    let attempt = Attempt {
                        campaign: *campaign,
                        lead: *lead,
                        number: number.clone(),
                        at: *at,
                    };
                    self.starts(*call, attempt, agent.is_some());
                }
                Change::Attempt(AttemptEvent::Ended(record)) => self.ends(record),
            }
        }
    }

    fn starts(&mut self, call: CallId, attempt: Attempt, has_agent: bool) {
        let Attempt { campaign, lead, ref number, at } = attempt;
        self.last_number = number[2..].parse().expect("digits");
        let (has_consent, (opens, closes)) = rules(self.last_number);
        assert!(self.ids.insert(call), "a ticket was used twice: {number}");
        assert!(
            self.going.values().all(|other| other.number != *number),
            "two calls at once: {number}"
        );
        assert!(!self.forbidden.contains(&**number), "do-not-call: {number}");
        assert!(has_consent, "no consent: {number}");
        assert!((opens..closes).contains(&(at.0 % DAY_MS)), "outside the hours: {number}");
        let attempts = self.of_lead.entry(lead).or_default();
        *attempts += 1;
        assert!(*attempts <= LIMITS.attempts_max, "too many attempts: {number}");
        let earlier = self.of_number.entry(number.clone()).or_default();
        let within = |ms| earlier.iter().filter(|time| at.since_ms(**time) < ms).count();
        assert!(within(DAY_MS) < LIMITS.attempts_per_day as usize, "too many in a day: {number}");
        assert_eq!(within(u64::from(LIMITS.gap_seconds) * 1_000), 0, "too soon: {number}");
        earlier.push(at);
        let rests = self
            .abandoned
            .get(number)
            .is_some_and(|time| at < time.plus_seconds(LIMITS.rest_seconds));
        assert!(has_agent || !rests, "no rest after an abandoned call: {number}");
        assert!(
            self.going.values().filter(|other| other.campaign == campaign).count() < LINES,
            "too many lines"
        );
        let second = self.last_second.entry(campaign).or_default();
        second.retain(|time| at.since_ms(*time) < 1_000);
        second.push_back(at);
        // Batches come on whole seconds, so the bucket gains nothing within one.
        assert!(second.len() <= CALLS_PER_SECOND, "too many calls in a second");
        self.started += 1;
        self.going.insert(call, attempt);
    }

    fn ends(&mut self, record: &AttemptRecord) {
        let attempt =
            self.going.remove(&record.call).expect("an attempt ends once, after its start");
        let day = self.days.entry((attempt.campaign, attempt.at.0 / DAY_MS)).or_default();
        day.0 += u64::from(record.abandoned || record.outcome == AttemptOutcome::Connected);
        day.1 += u64::from(record.abandoned);
        if record.abandoned {
            self.abandoned.insert(attempt.number.clone(), record.ended);
        }
        if !record.counts() {
            *self.of_lead.entry(attempt.lead).or_default() -= 1;
            self.of_number.entry(attempt.number).or_default().pop();
        }
    }

    fn closes(&self) {
        assert!(self.going.is_empty(), "every attempt ends");
        assert!(!self.abandoned.is_empty(), "the budget was never used");
        for (day, (answered, abandoned)) in &self.days {
            assert!(
                abandoned * 100 <= answered * 3,
                "{day:?}: {abandoned} of {answered} abandoned"
            );
        }
    }
}

struct Node {
    pacer: Pacer,
    records: Records,
    lag_ms: u64,
}

struct Round {
    world: World,
    nodes: [Node; 2],
    auditor: Auditor,
    rng: Rng,
    /// Batches on their way to the log, by the time at which they arrive.
    late: Vec<(Millis, Batch)>,
    refusals: BTreeSet<String>,
}

impl Round {
    fn new(seed: u64) -> Self {
        let mut rng = Rng::with_seed(seed);
        let calls = (0..1_000).map(|place| {
            let person =
                Response::Person { talk_ms: rng.u64(500..9_000), wrap_up_ms: rng.u64(..2_000) };
            let responses =
                [person, person, Response::Machine, Response::Fails(486), Response::Fails(503)];
            Customer { ring_ms: rng.u64(100..5_000), response: responses[place % 5] }
        });
        let mut world = World::new(AGENTS, Customers::new(calls.collect()).expect("persons"), seed);
        let (lines_max, calls_per_second) = (LINES as u32, CALLS_PER_SECOND as u32);
        for campaign in 0..2 {
            let terms = Box::new(Terms { limits: LIMITS, lines_max, calls_per_second, ..terms() });
            world
                .apply(Command::Dialer(DialerCommand::SetTerms { campaign, terms }))
                .expect("valid terms");
        }
        let list = List {
            campaigns: 2,
            leads_per_number: 3,
            retry_ms: Some(20_000),
            rules,
            limits: LIMITS,
        };
        let nodes = NODES.map(|id| Node {
            pacer: Pacer::default(),
            records: Records::new(list, id),
            lag_ms: 0,
        });
        Self {
            world,
            nodes,
            auditor: Auditor::default(),
            rng,
            late: Vec::new(),
            refusals: BTreeSet::new(),
        }
    }

    fn advance(&mut self, ms: u64) {
        let report = self.world.advance(ms);
        self.auditor.read(&report);
        self.nodes.iter_mut().for_each(|node| node.records.follow(report.clone(), node.lag_ms));
    }

    /// Both nodes plan from the same state, and neither knows of the other.
    fn dial(&mut self) {
        let (center, now, rng) = (&self.world.center, self.world.now, &mut self.rng);
        for node in &mut self.nodes {
            node.pacer.observe(center, now);
            let campaign = rng.i64(0..2);
            let pace = [Pace::Predictive, Pace::Power { ratio: 4.0 }][campaign as usize];
            let takers = node.pacer.plan(center, now, campaign, pace, 0).takers;
            let batch = node.records.batch(now, campaign, takers, || rng.u8(..8) == 0);
            if rng.u8(..10) == 0 {
                self.late.push((now.plus_seconds(rng.u32(..30)), batch.clone()));
            }
            self.late.push((now.plus_seconds(rng.u32(..20).saturating_sub(16)), batch));
        }
        for (_, batch) in self.late.extract_if(.., |(arrives, _)| *arrives <= now) {
            let reply = self.world.apply(Command::Dialer(DialerCommand::Dial(Box::new(batch))));
            if let Some(Reply::Dialed { refused: Some(refusal), .. }) = reply {
                self.refusals.insert(
                    format!("{refusal:?}").chars().take_while(char::is_ascii_alphabetic).collect(),
                );
            }
        }
    }

    fn disturb(&mut self) {
        let (world, node) = (&mut self.world, &mut self.nodes[self.rng.usize(..2)]);
        match self.rng.u32(..1_000) {
            0..3 => {
                let loaded = Center::load(&world.center.save()).expect("it was just saved");
                assert_eq!(loaded.state_hash(), world.center.state_hash());
                assert_eq!(loaded.check_invariants(), Ok(()));
                (world.center, node.pacer) = (loaded, Pacer::default());
            }
            3..30 => node.lag_ms = [0, 0, 0, 1_000, 3_000, 90_000][self.rng.usize(..6)],
            30..60 => world.do_not_call(self.auditor.last_number + self.rng.u64(..4)),
            60..62 => (0..AGENTS).for_each(|agent| world.leaves(agent)),
            62..80 => world.leaves(self.rng.u32(..AGENTS)),
            80..200 => (0..AGENTS).for_each(|agent| world.returns(agent)),
            200..205 => world.trunk_is_down ^= true,
            205..210 => world.answer_factor = 2.5 * self.rng.f64(),
            _ => {}
        }
    }

    fn run(&mut self, attempts: u64) {
        while self.auditor.started < attempts {
            if SHIFT_HOURS.contains(&(self.world.now.0 % DAY_MS / HOUR_MS)) {
                self.disturb();
                self.dial();
                self.advance(1_000);
            } else {
                self.advance(HOUR_MS);
            }
            assert!(
                self.auditor.started > 0 || self.world.now.0 % DAY_MS < HOUR_MS,
                "nothing is dialled"
            );
        }
        self.advance(HOUR_MS);
        self.auditor.closes();
    }
}

#[test]
fn nobody_is_dialled_twice_or_against_a_guard() {
    let wanted = std::env::var("TANDEM_ATTEMPTS")
        .map_or(40_000, |text| text.parse::<u64>().expect("a number"));
    let (mut made, mut refusals) = (0, BTreeSet::new());
    while made < wanted {
        let mut round = Round::new(made);
        round.run(ROUND_ATTEMPTS.min(wanted - made).max(20_000));
        made += round.auditor.started;
        refusals.append(&mut round.refusals);
    }
    println!("{made} attempts, refusals: {refusals:?}");
    let guards = "DoNotCall NoConsent AttemptsUsed OutsideHours DailyLimit TooSoon Resting Stale InProgress Budget LinesFull Rate";
    for guard in guards.split(' ') {
        assert!(refusals.contains(guard), "the run never tried the guard {guard}");
    }
}
