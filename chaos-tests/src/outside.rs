//! Between the nodes and the people: orders and reports on their way, flows' actions, sockets of
//! desks, and what becomes of proposals.

use std::sync::Arc;

use tandem_center::call::Act;
use tandem_center::flow::{Action, IvrResult};
use tandem_center::{
    Arrived, Call, CallId, Command, CommandId, HomeId, LegNumber, Link, NodeId, Party, Rejected,
    Reply, Seen, SessionId,
};
use tandem_cluster::driver::Members;

use crate::claims::{Broken, talks};
use crate::desk::{Habit, View, Wish};
use crate::directory::TRUNKS;
use crate::ends::{Asks, End, EndId, Far, Says, SipAction, Temper, Where};
use crate::event::Event;
use crate::mutants::Mutant;
use crate::node::{Running, Waiter, Waiting};
use crate::program;
use crate::random::Of;
use crate::server::{Server, end_of, wire_of};
use crate::telephony;
use crate::turn::Fate;
use crate::world::World;
use crate::{MILLISECOND, Micros, SECOND};

/// Between two tries of a proposal that was not committed.
const PROPOSE_AGAIN: Micros = 250 * MILLISECOND;

/// A few people call again and again.
fn number_of(end: EndId) -> Arc<str> {
    match end {
        EndId::Caller(number) => format!("{}", 100 + number % 8).into(),
        EndId::Phone(..) => "100".into(),
    }
}

/// Every fourth caller comes by the first trunk.
fn trunk_of(end: EndId) -> Option<Arc<str>> {
    match end {
        EndId::Caller(number) => number.is_multiple_of(4).then(|| TRUNKS[0].into()),
        EndId::Phone(..) => None,
    }
}

impl World {
    fn way(&mut self, end: EndId) -> Option<Micros> {
        let lost = self.lost;
        let random = self.dice.of(Of::Way(end));
        let (is_lost, after) = (random.permille(lost), 200 + random.about(4 * MILLISECOND));
        if is_lost && let Some(end) = self.ends.get_mut(&end) {
            end.lost_some = true;
        }
        (!is_lost).then_some(after)
    }

    /// Sends an order, if the node may. What is not sent is sent again when it may.
    pub(crate) fn signal(&mut self, id: u64, call: Option<CallId>, end: EndId, order: SipAction) {
        if !self.may_act(id) || call.is_some_and(|call| self.has_yielded(id, call)) {
            return;
        }
        let center = self.nodes[id as usize - 1].center();
        let value = call.and_then(|call| center.and_then(|center| center.call(call)));
        let home = value.and_then(|call| call.home);
        let at = match (home, self.ends.get(&end)) {
            (Some(home), _) => Where::Home(home),
            (None, Some(end)) if value.is_none() => end.at,
            (None, _) => Where::Node(id),
        };
        let hangs_up = center.filter(|_| order == SipAction::End);
        let verdict = hangs_up.map(|center| talks::nobody_in_a_call_is_hung_up_on(center, end));
        if let Some((call, epoch)) = value.map(|call| (call.id, call.epoch)) {
            self.note_signal(id, call, epoch);
        }
        if let Some(Err(broken)) = verdict {
            self.verdict.get_or_insert(broken);
        }
        if let Some(after) = self.way(end) {
            self.plan_in(after, Event::SipAction { node: id, at, call, end, order });
        }
    }

    pub(crate) fn order_arrives(
        &mut self,
        (node, at): (u64, Where),
        call: Option<CallId>,
        id: EndId,
        order: &SipAction,
    ) {
        let now = self.now;
        if let (EndId::Phone(of, leg), SipAction::Invite { auto_answer, target }) = (id, order)
            && !self.ends.contains_key(&id)
        {
            let random = self.dice.of(Of::Temper(id));
            let temper = match self.is_open {
                true if target.starts_with('+') => Temper::of_trunk(random),
                true => Temper::of_phone(random, *auto_answer),
                false => self.nemesis.temper_of_phone(*auto_answer),
            };
            let temper = self.temper_by_version(id, target).unwrap_or(temper);
            let mut phone = End::phone(now, (of, leg), at, temper);
            phone.called = target.clone();
            self.ends.insert(id, phone);
        }
        if let EndId::Phone(of, leg) = id {
            // A CANCEL that overtakes its INVITE ends it all the same: SIP sends it only after a
            // provisional response (RFC 3261 §9.1).
            self.ends.entry(id).or_insert_with(|| End::never(now, (of, leg), at));
        }
        let far = self.ends.get_mut(&id).map_or(Far::Gone, |end| {
            let before = end.call;
            let far = end.obey(now, call, order);
            // A phone that picks up may hear first from the call that it goes on in.
            let may_move = before.is_some() || telephony::is_pick_up(&end.called);
            let has_moved = may_move && end.call != before;
            if has_moved || matches!((end.at, at), (Where::Node(_), Where::Node(_))) {
                end.at = at;
            }
            far
        });
        self.trace.note(now, "order", [node, far.number()], || {
            format!("node {node} to {id:?}: {order:?}, which is {far:?}")
        });
        self.says(at, call, id, Says::Is(far));
        self.arm(id);
    }

    fn says(&mut self, at: Where, call: Option<CallId>, end: EndId, says: Says) {
        if let Some(after) = self.way(end) {
            self.plan_in(after, Event::Report { at, node: None, call, end, says });
        }
    }

    /// A phone that is in a call asks for something there.
    pub(crate) fn phone_asks(&mut self, id: EndId, asks: Asks) {
        let Some(end) = self.ends.get(&id).filter(|end| end.far == Far::Talks) else { return };
        let (at, call) = (end.at, end.call);
        self.trace.note(self.now, "asks", [id.number(), 0], || format!("{id:?}: {asks:?}"));
        self.says(at, call, id, Says::Asks(asks));
    }

    /// Plans the next thing that a far end does.
    pub(crate) fn arm(&mut self, id: EndId) {
        let now = self.now;
        let Some(end) = self.ends.get_mut(&id) else { return };
        let Some(next) = end.next_wake() else { return };
        if end.wake_at.is_none_or(|planned| next < planned || planned <= now) {
            end.wake_at = Some(next);
            self.plan_in(next.saturating_sub(now), Event::Wake { end: id });
        }
    }

    pub(crate) fn wake(&mut self, id: EndId) {
        let now = self.now;
        let Some(end) = self.ends.get_mut(&id) else { return };
        if end.wake_at.is_some_and(|planned| planned <= now) {
            end.wake_at = None;
        }
        let (at, call) = (end.at, end.call);
        if let Some(far) = end.wake(now) {
            self.trace.note(now, "report", [id.number(), far.number()], || {
                format!("{id:?} to {at:?}: {far:?}")
            });
            self.says(at, call, id, Says::Is(far));
        }
        self.arm(id);
    }

    pub(crate) fn report_arrives(
        &mut self,
        (node, to): (u64, Where),
        call: Option<CallId>,
        end: EndId,
        says: Says,
    ) -> Result<(), Broken> {
        let may_act = self.may_act(node);
        let clock = self.nodes[node as usize - 1].clock_ms(self.now);
        let picks_up = self.ends.get(&end).is_some_and(|end| telephony::is_pick_up(&end.called));
        let Some(running) = &mut self.node(node).running else { return Ok(()) };
        // Before that it would take calls that it has not read yet for unknown ones.
        let is_closed = matches!(to, Where::Home(home) if !running.open.contains(&home));
        if !running.is_caught_up || is_closed {
            return Ok(());
        }
        let known = call.or_else(|| running.arrivals.get(&end).copied());
        let is_served = known.is_some_and(|call| running.servers.contains_key(&call));
        // A phone that has gone into another call may not know that yet.
        let other = if is_served { None } else { running.call_with(end) };
        let known = other.or(known);
        if let Some(call) = known
            && let Some(server) = running.servers.get_mut(&call)
        {
            server.hears(end, says);
            self.do_deeds(node, call);
            return self.perform(node);
        }
        let Says::Is(far) = says else { return Ok(()) };
        if !may_act || other.is_some() {
            return Ok(());
        }
        match far {
            // A code is dialled with the phone's password, and a node accepts each digest only once.
            Far::Invites if picks_up && running.served_callers.contains(&end) => (),
            Far::Invites => {
                let call = running.new_call(node, clock);
                self.arrive(node, to, call, end);
                return self.perform(node);
            }
            Far::Answers | Far::Talks => self.signal(node, call, end, SipAction::End),
            Far::Cancels | Far::HangsUp | Far::Refuses(_) => {
                self.signal(node, call, end, SipAction::Release);
            }
            Far::Waits | Far::Rings | Far::Gone => (),
        }
        Ok(())
    }

    /// The epoch of an address as a node knows it.
    fn epoch_seen(&mut self, node: u64, home: HomeId) -> u32 {
        let running = self.node(node).running.as_ref();
        let homes = running.and_then(|running| running.center.homes().find(|(id, _)| *id == home));
        homes.map_or(0, |(_, home)| home.epoch)
    }

    fn arrive(&mut self, node: u64, at: Where, call: CallId, end: EndId) {
        let calls = self.ends.get(&end);
        let called = calls.map(|end| end.called.clone()).unwrap_or_default();
        let phone = calls.and_then(|end| end.phone_of.clone());
        let arrived = Arrived {
            call,
            salt: self.dice.of(Of::Service(end)).next(),
            owner: NodeId(node),
            home: match at {
                Where::Home(home) => Some((home, self.epoch_seen(node, home))),
                Where::Node(_) => None,
            },
            trunk: trunk_of(end),
            phone,
            caller: Party { number: number_of(end), name: None },
            called,
            wire: wire_of(end),
            answer_ready: self.dice.of(Of::Service(end)).percent(70),
            variables: Default::default(),
            is_stranger: false,
        };
        let Some(running) = &mut self.node(node).running else { return };
        running.arrivals.insert(end, call);
        let arrived = Command::Arrived(Box::new(arrived));
        running.servers.insert(call, Server::arriving(call, end, arrived));
        self.do_deeds(node, call);
    }

    /// Now and then a node finds that a trunk answers its probes, or does not.
    pub(crate) fn probe_a_trunk(&mut self, node: u64) {
        let random = self.dice.of(Of::Probe(node));
        let (is_news, reached) = (random.permille(10), random.percent(60));
        let trunk = (*random.of(&TRUNKS)).into();
        if let Some(running) = self.node(node).running.as_mut().filter(|_| is_news) {
            let seen = Command::TrunkSeen { node: NodeId(node), trunk, reached };
            running.propose(Waiter::Nobody, seen);
        }
    }

    /// Performs an action of a flow: in the end there is a result.
    pub(crate) fn perform_act(&mut self, node: u64, start: u64, call: CallId, act: &Act) {
        let random = self.dice.of(Of::Service(EndId::Phone(call, LegNumber::FIRST)));
        let result = match &act.action {
            Action::Play { .. } | Action::Music { .. } => IvrResult::Finished,
            Action::Collect { .. } | Action::Listen(_) => match random.below(5) {
                0 => IvrResult::NoInput,
                digit => IvrResult::Digits { digits: digit.to_string() },
            },
            Action::Http(_)
            | Action::Feature(_)
            | Action::Stream(_)
            | Action::Bot(_)
            | Action::Fax { .. } => {
                let ok = random.percent(60);
                IvrResult::Http { ok, fields: std::collections::BTreeMap::new() }
            }
            Action::Record { .. } if random.percent(80) => IvrResult::Finished,
            Action::Record { .. } => IvrResult::NoInput,
            Action::Await(_) => {
                // The program is told by every node that has the call, and may say something else each
                // time: what comes first counts. Now and then it says nothing.
                let next = random.below(8);
                let after = random.about(SECOND);
                if let Some(command) = program::says(call, act.seq, next) {
                    let command = Box::new(command);
                    self.plan_in(after, Event::Again { node, start, call, command });
                }
                return;
            }
        };
        let after = random.about(2 * SECOND);
        if matches!(act.action, Action::Record { .. }) && result == IvrResult::Finished {
            let command = Box::new(Seen::Spoken { seq: act.seq }.of(call));
            self.plan_in(after / 2, Event::Again { node, start, call, command });
        }
        self.plan_in(after, Event::Acted { node, start, call, seq: act.seq, result });
    }

    /// A server proposes something, if it is still there.
    pub(crate) fn propose_for(
        &mut self,
        node: u64,
        start: u64,
        call: CallId,
        command: Command,
    ) -> Result<(), Broken> {
        if !self.runs(node, start) {
            return Ok(());
        }
        let Some(running) = &mut self.node(node).running else { return Ok(()) };
        if running.servers.contains_key(&call) {
            running.propose(Waiter::Call(call), command);
        }
        self.perform(node)
    }

    /// The fate of a proposal is known, or is known to be unknown.
    pub(crate) fn resolve(&mut self, id: u64, waiting: Waiting, fate: Fate) {
        let Waiting { waiter, command, .. } = waiting;
        let insists = self.plan.mutant == Some(Mutant::ArrivesTwice);
        let node = self.node(id);
        let start = node.starts;
        let Some(running) = &mut node.running else { return };
        match (waiter, fate) {
            (Waiter::Call(call), Fate::Done(reply)) => {
                if let Some(server) = running.servers.get_mut(&call)
                    && matches!(command, Command::Arrived(_))
                {
                    server.decided(reply.is_ok());
                    // It may be over by now, at another node.
                    running.touched.insert(call);
                    self.do_deeds(id, call);
                }
            }
            (Waiter::Call(call), Fate::NotTaken | Fate::Unknown) => {
                if matches!(command, Command::Arrived(_)) && !insists {
                    // Never again: the call may have come and gone at another node meanwhile, and
                    // would begin a second time. If it is committed after all, it is served.
                    if let Some(server) = running.servers.get_mut(&call) {
                        server.not_committed();
                    }
                    return self.do_deeds(id, call);
                }
                let command = Box::new(command);
                self.plan_in(PROPOSE_AGAIN, Event::Again { node: id, start, call, command });
            }
            (Waiter::Desk(desk, command), fate) => {
                let reply = match fate {
                    Fate::Done(reply) => Some(reply),
                    Fate::NotTaken => None,
                    Fate::Unknown => return,
                };
                let socket = (id, start);
                let answer = Event::Answer { desk, socket, id: command, reply };
                self.plan_in(MILLISECOND, answer);
            }
            (Waiter::Cleared(calls), Fate::NotTaken | Fate::Unknown) => {
                running.cleared.extend(calls);
            }
            (Waiter::Tick, _) => running.ticks = false,
            (Waiter::Configure, _) => running.configures = false,
            (Waiter::Here(lease), Fate::Done(_)) => {
                running.is_announced = true;
                running.presence.confirm(lease);
            }
            (Waiter::Yield(home), Fate::Done(_)) => drop(running.yielded.remove(&home)),
            (Waiter::Cleared(_) | Waiter::Here(_) | Waiter::Yield(_) | Waiter::Nobody, _) => (),
        }
    }

    /// A desk looks at its screen, or connects.
    pub(crate) fn think(&mut self, desk: usize) -> Result<(), Broken> {
        let now = self.now;
        if self.desks[desk].habit == Habit::Away {
            return Ok(());
        }
        let Some((id, start)) = self.desks[desk].socket else {
            if self.desks[desk].connect_at <= now {
                let id = self.dice.of(Of::Desk(desk)).between(1, self.plan.nodes + 1);
                let node = &self.nodes[id as usize - 1];
                if node.is_awake()
                    && node.running.as_ref().is_some_and(|running| running.is_caught_up)
                {
                    let start = node.starts;
                    self.desks[desk].connected(id, start);
                    self.trace.note(now, "socket", [desk as u64, id], || {
                        format!("desk of {} at node {id}", self.desks[desk].agent)
                    });
                } else {
                    self.desks[desk].connect_at = now + SECOND / 2;
                }
            }
            return Ok(());
        };
        if !self.runs(id, start) {
            let at = now + self.dice.of(Of::Desk(desk)).about(2 * SECOND);
            self.desks[desk].disconnected(at);
            return Ok(());
        }
        if self.nodes[id as usize - 1].frozen.is_some() {
            // The desk hears nothing, and after a while it tries another node.
            if self.dice.of(Of::Desk(desk)).percent(10) {
                self.desks[desk].disconnected(now + SECOND / 2);
            }
            return Ok(());
        }
        if self.desks[desk].habit == Habit::Busy {
            self.phone_acts(desk, id);
        }
        let clock = self.nodes[id as usize - 1].clock_ms(now);
        let Some(running) = &mut self.nodes[id as usize - 1].running else { return Ok(()) };
        let new_call = running.new_call(id, clock);
        let random = self.dice.of(Of::Desk(desk));
        let view = View { now, node: NodeId(id), center: &running.center, new_call };
        let Some(wish) = self.desks[desk].think(&view, random) else { return Ok(()) };
        match wish {
            Wish::Command(of, command) => running.propose(Waiter::Desk(desk, of), command),
            Wish::Tell(command) => running.propose(Waiter::Nobody, command),
            Wish::Ask(phone, asks) => {
                self.phone_asks(phone, asks);
                return Ok(());
            }
            Wish::CallFromPhone(number) => {
                let agent = self.desks[desk].agent.clone();
                self.phone_calls(agent, id, number);
                return Ok(());
            }
            Wish::Disconnect => {
                let at = now + self.dice.of(Of::Desk(desk)).about(6 * SECOND);
                self.desks[desk].disconnected(at);
                return Ok(());
            }
        }
        self.perform(id)
    }

    pub(crate) fn answer_arrives(
        &mut self,
        desk: usize,
        socket: (u64, u64),
        id: &CommandId,
        reply: Option<Result<Reply, Rejected>>,
    ) {
        let now = self.now;
        let desk = &mut self.desks[desk];
        if desk.socket != Some(socket) {
            return;
        }
        match reply {
            Some(reply) => desk.answered(id, &reply),
            None => desk.not_taken(now, id),
        }
    }

    /// Sessions of this node whose agents' desks have no socket to it.
    pub(crate) fn sessions_without_a_desk(&self, id: u64, start: u64) -> Vec<SessionId> {
        let Some(center) = self.nodes[id as usize - 1].center() else { return Vec::new() };
        let live = center.sessions().filter(|s| s.node == NodeId(id) && s.link == Link::Live);
        let lost = live.filter(|session| {
            let mut desks = self.desks.iter().filter(|desk| desk.agent == session.agent);
            desks.all(|desk| desk.socket != Some((id, start)))
        });
        lost.map(|session| session.id).collect()
    }

    /// A node has applied a membership change: the leader switches off who is not a member any
    /// more. Others may be late, and the node may have been added again meanwhile.
    pub(crate) fn members_changed(&mut self, by: u64, members: &Members) {
        if let Some(gone) = members.removed
            && self.node(by).is_leading()
        {
            let node = self.node(gone);
            (node.running, node.frozen, node.refuses) = (None, None, false);
            node.is_spare = true;
            self.network.close_all(gone);
        }
    }
}

impl Running {
    /// The call that a phone is in, by what is committed.
    fn call_with(&self, end: EndId) -> Option<CallId> {
        // A phone that has dialled is on another leg than the first if it has picked up that call.
        let is_phone = |number| matches!(end, EndId::Phone(..)) || number != LegNumber::FIRST;
        let is_there = |call: &&Arc<Call>| {
            let mut alive = call.legs.iter().filter(|(_, leg)| leg.state.is_alive());
            alive.any(|(number, _)| is_phone(*number) && end_of(call, *number) == end)
        };
        self.center.calls().find(is_there).map(|call| call.id)
    }
}

impl EndId {
    /// For the trace.
    pub(crate) fn number(self) -> u64 {
        match self {
            Self::Caller(number) => number.into(),
            Self::Phone(_, leg) => leg.0.into(),
        }
    }
}

impl Far {
    fn number(self) -> u64 {
        match self {
            Self::Invites => 0,
            Self::Waits => 1,
            Self::Rings => 2,
            Self::Answers => 3,
            Self::Talks => 4,
            Self::Cancels => 5,
            Self::HangsUp => 6,
            Self::Gone => 7,
            Self::Refuses(status) => u64::from(status),
        }
    }
}
