//! The real centre on a virtual clock, with simulated phones, trunks, customers and agents around it.
//!
//! It does what a node does: it reads what each changed call wants, and reports what the far ends do.

use std::collections::BTreeMap;

use fastrand::Rng;
use tandem_center::dialer::{ATTEMPTS, Answerer, AttemptEvent, GUARDS, Progress};
use tandem_center::entry::{Care, Entry};
use tandem_center::{
    AgentCommand, AgentId, AgentState, Arrived, Call, CallId, Cause, Center, Command, CommandId,
    LegNumber, LegWant, Millis, Party, Phase, Record, Reply, Role, Seen, WantedState, Wire,
};

use super::setup::{self, NODES};
use super::{Change, Customer, Customers, DAY_MS, Day, Detector, Report, Response};
use crate::{LONG_TALK_MS, SHORT_TALK_MS};

/// An agent's phone answers by itself after this time.
const PHONE_MS: u64 = 100;

/// An agent who is on the line needs this long to recognise a mailbox.
const MAILBOX_MS: u64 = 3_000;

/// A mailbox that has passed for a person beeps this long after its answer.
const BEEP_MS: u64 = 8_000;

/// The far end listens to the apology for this long.
const APOLOGY_MS: u64 = 10_000;

/// A person counts as abandoned if no agent talks by then.
pub(super) const CONNECT_MS: u32 = 2_000;

#[derive(Debug)]
enum Event {
    Seen(CallId, Seen),
    Answers(CallId, LegNumber),
    EndsWrapUp(AgentId, CallId),
    Confirmed,
}

/// What is really at the far end of a call.
#[derive(Debug)]
struct Line {
    customer: Customer,
    is_inbound: bool,
    arrived: Millis,
    leg: LegNumber,
    /// Legs below this one have been invited.
    next_leg: u16,
    answered: Option<Millis>,
    is_heard: bool,
    is_bridged: bool,
}

/// A centre and everybody who talks with it.
#[derive(Debug)]
pub struct World {
    /// The centre. It may be replaced by a copy that was saved and loaded.
    pub center: Center,
    /// The virtual time.
    pub now: Millis,
    /// People answer this many times as often as in the sample.
    pub answer_factor: f64,
    pub(super) detector: Option<Detector>,
    pub(super) unmarked_mailboxes: f64,
    /// Answers that the records count as people: those that were abandoned, or have the result of a conversation.
    pub(super) confirmed: u64,
    /// The first trunk answers 503.
    pub trunk_is_down: bool,
    /// What really happened, by the day on which the call began. The centre's own counts play no part in it.
    pub days: BTreeMap<u64, Day>,
    customers: Customers,
    rng: Rng,
    events: BTreeMap<(Millis, u64), Event>,
    counter: u64,
    lines: BTreeMap<CallId, Line>,
    ended: Vec<CallId>,
    /// Agents who talk with a person, or wrap up after that.
    busy: BTreeMap<AgentId, CallId>,
    changes: Vec<(Millis, Change)>,
}

impl World {
    /// A centre with so many ready agents and no campaign, at midnight.
    #[must_use]
    pub fn new(agents: u32, customers: Customers, seed: u64) -> Self {
        let mut world = Self {
            center: Center::new(),
            now: Millis(20_000 * DAY_MS),
            answer_factor: 1.0,
            detector: None,
            unmarked_mailboxes: 0.0,
            confirmed: 0,
            trunk_is_down: false,
            days: BTreeMap::new(),
            customers,
            rng: Rng::with_seed(seed),
            events: BTreeMap::new(),
            counter: 0,
            lines: BTreeMap::new(),
            ended: Vec::new(),
            busy: BTreeMap::new(),
            changes: Vec::new(),
        };
        for command in setup::commands(agents) {
            world.apply(command).expect("the set-up is valid");
        }
        for agent in 0..agents {
            world.order(setup::agent(agent), setup::sign_in(agent));
            world.returns(agent);
        }
        world
    }

    /// Commits a command. None if the centre rejects it.
    pub fn apply(&mut self, command: Command) -> Option<Reply> {
        let outcome = self.center.apply_alike(self.center.index() + 1, self.now, command).ok()?;
        for record in &outcome.records {
            if let Record::Entry(entered) = record
                && &*entered.entry.subject == ATTEMPTS
            {
                let events: Vec<AttemptEvent> =
                    postcard::from_bytes(&entered.entry.bytes.0).expect("the centre wrote them");
                let is_abandoned = |event: &&_| matches!(event, AttemptEvent::Ended(call) if call.abandoned && call.connected.is_none());
                self.confirmed += events.iter().filter(is_abandoned).count() as u64;
                self.changes
                    .extend(events.into_iter().map(|event| (entered.at, Change::Attempt(event))));
            }
        }
        outcome.touched.agents.iter().for_each(|agent| self.follow_agent(agent));
        for id in outcome.touched.calls {
            if let Some(call) = self.center.call(id).cloned() {
                self.follow_call(&call);
            }
        }
        Some(outcome.reply)
    }

    /// Lets time pass, and gives what the log has for the records since the last time.
    pub fn advance(&mut self, ms: u64) -> Report {
        let end = self.now.plus_ms(ms);
        loop {
            let event = self.events.first_key_value().map(|((at, _), _)| *at);
            let next = event.into_iter().chain(self.center.next_deadline()).min();
            let Some(next) = next.filter(|next| *next <= end) else { break };
            self.now = self.now.max(next);
            if event != Some(next) {
                self.apply(Command::Tick);
            } else if let Some((_, event)) = self.events.pop_first() {
                self.happen(event);
            }
        }
        self.now = end;
        while !self.ended.is_empty() {
            let calls =
                self.ended.split_off(self.ended.len().saturating_sub(tandem_center::CLEARED_MAX));
            self.apply(Command::Cleared { calls });
        }
        Report { index: self.center.index(), at: end, changes: std::mem::take(&mut self.changes) }
    }

    /// Counts this time as worked by the agents who are there now.
    pub(super) fn count_work(&mut self, ms: u64) {
        let present = self.center.queues().map(|queue| queue.staff().available).max().unwrap_or(0);
        let day = self.days.entry(self.now.0 / DAY_MS).or_default();
        day.present_ms += u64::from(present) * ms;
        day.busy_ms += self.busy.len() as u64 * ms;
    }

    /// The agent walks away at once, even from a conversation.
    pub fn leaves(&mut self, agent: u32) {
        let id = setup::agent(agent);
        self.order(
            id.clone(),
            AgentCommand::SetState { state: WantedState::NotReady { reason: "away".into() } },
        );
        if let Some(call) = self.center.agent(&id).and_then(|agent| agent.state.call()) {
            self.order(id.clone(), AgentCommand::HangUp { call });
        }
        self.order(id, AgentCommand::EndWrapUp);
    }

    /// The agent is ready again.
    pub fn returns(&mut self, agent: u32) {
        self.order(setup::agent(agent), AgentCommand::SetState { state: WantedState::Ready });
    }

    /// Somebody asks not to be called again.
    pub fn do_not_call(&mut self, number: u64) {
        let (id, bytes) = (self.command_id(), Wire::from(&number.to_le_bytes()[..]));
        let entry = Entry::new(None, id, Care::Repeatable, GUARDS.into(), bytes);
        self.apply(Command::Entry(Box::new(entry))).expect("the entry is small");
        self.changes.push((self.now, Change::DoNotCall(number)));
    }

    /// Somebody calls the inbound queue, and waits for as long as it takes.
    pub(super) fn calls_in(&mut self) {
        self.counter += 1;
        let call = CallId::new(NODES[1], self.now, self.counter as u16);
        let line = self.line(true);
        self.lines.insert(call, line);
        self.apply(Command::Arrived(Box::new(Arrived {
            call,
            salt: 1,
            owner: NODES[1],
            home: None,
            trunk: None,
            phone: None,
            caller: Party { number: "100".into(), name: None },
            called: setup::INBOUND.into(),
            wire: Wire::from(&b"invite"[..]),
            answer_ready: true,
            variables: Default::default(),
            is_stranger: false,
        })));
    }

    fn command_id(&mut self) -> CommandId {
        self.counter += 1;
        CommandId::new(&self.counter.to_string(), self.center.index())
            .expect("a number is a valid id")
    }

    fn order(&mut self, agent: AgentId, order: AgentCommand) {
        let id = self.command_id();
        self.apply(order.by(agent, id));
    }

    fn after(&mut self, ms: u64, event: Event) {
        self.counter += 1;
        self.events.insert((self.now.plus_ms(ms), self.counter), event);
    }

    fn line(&mut self, is_inbound: bool) -> Line {
        let factor = if is_inbound { f64::INFINITY } else { self.answer_factor };
        Line {
            customer: self.customers.draw(&mut self.rng, factor),
            is_inbound,
            arrived: self.now,
            leg: LegNumber::FIRST,
            next_leg: 0,
            answered: None,
            is_heard: false,
            is_bridged: false,
        }
    }

    fn happen(&mut self, event: Event) {
        match event {
            Event::Seen(call, seen) => {
                if self.lines.contains_key(&call) {
                    self.apply(seen.of(call));
                }
            }
            Event::Answers(call, leg) => {
                let Some(line) = self.lines.get_mut(&call) else { return };
                if leg == line.leg {
                    line.answered = Some(self.now);
                }
                self.apply(
                    Seen::LegAnswered { leg, wires: vec![(leg, Wire::from(&b"ok"[..]))] }.of(call),
                );
            }
            Event::Confirmed => self.confirmed += 1,
            Event::EndsWrapUp(agent, of) => {
                let state = self.center.agent(&agent).map(|agent| &agent.state);
                if matches!(state, Some(AgentState::WrapUp { call, .. }) if *call == of) {
                    self.order(agent, AgentCommand::EndWrapUp);
                }
            }
        }
    }

    fn follow_agent(&mut self, id: &AgentId) {
        let Some(agent) = self.center.agent(id) else { return };
        let mut works_on = agent.state.call();
        if let AgentState::WrapUp { call, .. } = agent.state {
            works_on = Some(call);
            if let Some(line) = self.lines.get(&call) {
                let ms = match line.customer.response {
                    Response::Person { wrap_up_ms, .. } if line.is_bridged => wrap_up_ms,
                    Response::Person { .. } | Response::Machine | Response::Fails(_) => 0,
                };
                self.after(ms, Event::EndsWrapUp(id.clone(), call));
            }
        }
        if self.busy.get(id).copied() != works_on {
            self.busy.remove(id);
        }
    }

    fn follow_call(&mut self, call: &Call) {
        let known = self.lines.remove(&call.id);
        if call.has_ended() {
            if let Some(line) = known.filter(|line| !line.is_bridged) {
                self.count(&line, false);
            }
            self.ended.push(call.id);
            return;
        }
        let (mut line, wants) = (known.unwrap_or_else(|| self.line(false)), call.wants());
        for (leg, want) in wants.legs.range(LegNumber(line.next_leg)..) {
            if let LegWant::Invited { role, .. } = want {
                line.next_leg = leg.0 + 1;
                self.invite(call.id, *leg, role, &mut line);
            }
        }
        if wants.listen.is_some() && !std::mem::replace(&mut line.is_heard, true) {
            let is_machine = line.customer.response == Response::Machine;
            let (answerer, ago_ms) =
                self.detector.unwrap_or_default().judge(&mut self.rng, is_machine);
            let seen = Seen::AnsweredBy { after_screening: false, answerer, ago_ms };
            self.after(ago_ms.into(), Event::Seen(call.id, seen));
            if is_machine && answerer != Answerer::Mailbox {
                self.after(BEEP_MS, Event::Seen(call.id, Seen::Beep));
            }
        }
        let leg = line.leg;
        let hangs_up = || Event::Seen(call.id, Seen::LegEnded { leg, cause: Cause::HungUp });
        if self.center.campaign_call(call.id).is_some_and(|of| of.progress == Progress::Abandoned) {
            self.after(APOLOGY_MS, hangs_up());
        }
        if matches!(call.phase, Phase::Bridged { .. })
            && !std::mem::replace(&mut line.is_bridged, true)
        {
            self.count(&line, true);
            let mut ms = MAILBOX_MS;
            if let (Response::Person { talk_ms, wrap_up_ms }, Some(agent)) =
                (line.customer.response, &call.agent)
            {
                self.busy.insert(agent.clone(), call.id);
                ms = talk_ms;
                if !line.is_inbound {
                    self.confirm(talk_ms, wrap_up_ms);
                }
            } else if self.unmarked_mailboxes > 0.0 && self.rng.f64() < self.unmarked_mailboxes {
                self.confirm(ms, 0);
            }
            self.after(ms, hangs_up());
        }
        self.lines.insert(call.id, line);
    }

    /// The records count a conversation that begins now.
    fn confirm(&mut self, talk_ms: u64, wrap_up_ms: u64) {
        if talk_ms >= LONG_TALK_MS {
            self.after(talk_ms, Event::Confirmed);
        } else if talk_ms >= SHORT_TALK_MS || self.detector.is_none() {
            self.after(talk_ms + wrap_up_ms, Event::Confirmed);
        }
    }

    fn invite(&mut self, call: CallId, leg: LegNumber, role: &Role, line: &mut Line) {
        let Role::Trunk(trunk) = role else {
            return self.after(PHONE_MS, Event::Answers(call, leg));
        };
        line.leg = leg;
        let fails = |status| {
            Event::Seen(
                call,
                Seen::TrunkFailed { leg, status, relayed: status, retry_after_seconds: None },
            )
        };
        if self.trunk_is_down && &**trunk == setup::TRUNKS[0] {
            return self.after(50, fails(503));
        }
        let event = match line.customer.response {
            Response::Person { .. } | Response::Machine => Event::Answers(call, leg),
            Response::Fails(status) => fails(status),
        };
        self.after(line.customer.ring_ms, event);
    }

    /// A call has got its agent, or has ended without one.
    fn count(&mut self, line: &Line, has_agent: bool) {
        let day = self.days.entry(line.arrived.0 / DAY_MS).or_default();
        if line.is_inbound {
            day.inbound += 1;
            day.inbound_wait_ms += self.now.since_ms(line.arrived);
        } else if let (Response::Person { .. }, Some(answered)) =
            (line.customer.response, line.answered)
        {
            day.answered += 1;
            day.abandoned +=
                u64::from(!has_agent || self.now.since_ms(answered) > CONNECT_MS.into());
        }
    }
}
