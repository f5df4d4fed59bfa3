//! Calls begin and are routed: screening, numbers, queues, targets, trunks, the echo.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::end::End;
use super::invite::Invitation;
use super::{check_text, check_wire, count};
use crate::call::{CALLS_MAX, LegState, Meanwhile};
use crate::directory::{Destination, Directory, QueueConfig, SKILLS_MAX, Skills};
use crate::event::Happened;
use crate::flow::Variables;
use crate::queue::Place;
use crate::record::SegmentKind;
use crate::timeline::{Timeline, What};
use crate::turn::Turn;
use crate::{
    AgentId, Arrived, Call, CallId, CallResult, Cause, Center, Direction, Index, Leg, LegNumber,
    Millis, Phase, Queue, QueueId, Rejected, Reply, Role, Route, Side, Wire,
};

/// Routes that a call may follow within one command: a flow that transfers to a number that
/// leads to a flow, and so on. Past it the call is ended as failed: it goes in a circle.
pub(super) const ROUTES_MAX: usize = 8;

impl Call {
    /// The caller asks for more, or for higher levels.
    pub(super) fn ask_for(&mut self, more: Skills) {
        if more.is_empty() {
            return;
        }
        let needs = Arc::make_mut(&mut self.needs);
        for (skill, level) in more {
            let is_known = needs.contains_key(&skill);
            if is_known || needs.len() < SKILLS_MAX {
                let needed = needs.entry(skill).or_default();
                *needed = level.max(*needed);
            }
        }
    }

    /// A call that just began, with one leg.
    pub(super) fn new(arrived: &Arrived, at: Millis, direction: Direction) -> Self {
        let mut variables = Variables::default();
        for (name, value) in &arrived.variables {
            variables.set(name, value);
        }
        Self {
            id: arrived.call,
            owner: arrived.owner,
            home: arrived.home.map(|(home, _)| home),
            epoch: 0,
            salt: arrived.salt,
            direction,
            caller: arrived.caller.clone(),
            called: arrived.called.clone(),
            came_by: arrived.trunk.clone(),
            dialled_by: arrived.phone.clone(),
            moved: None,
            called_back: None,
            arrived: at,
            answered: None,
            answer_ready: arrived.answer_ready,
            phase: Phase::Arriving,
            served: LegNumber::FIRST,
            recall: None,
            legs: BTreeMap::new(),
            next_leg: 0,
            next_act: 0,
            variables,
            data: BTreeMap::new(),
            priority: 0,
            class_priority: 0,
            needs: Arc::default(),
            flow: None,
            queue: None,
            agent: None,
            recording: None,
            redirects: 0,
            trunk: None,
            transfers: 0,
            parties_most: 0,
            segments: Vec::new(),
            timeline: Timeline::default(),
            recording_paused: false,
            messages: 0,
            supervision: None,
            supervisors: BTreeSet::new(),
            instructions: Default::default(),
            fax_channel: None,
            beep: None,
            last_dial_failure: None,
            tried_people: Vec::new(),
            missed_by: None,
            cut_off_from: None,
            agent_note: None,
            voicemail: None,
            is_stranger: arrived.is_stranger,
        }
    }
}

impl Leg {
    /// The leg of an INVITE that came in.
    pub(super) fn arriving(role: Role, wire: Wire) -> Self {
        Self {
            role,
            target: "".into(),
            shows: crate::Party::default(),
            state: LegState::Arriving,
            auto_answer: false,
            ring_seconds: 0,
            attempt: None,
            held: false,
            held_at_desk: false,
            wire,
            muted: false,
            keys: None,
            lives_elsewhere: 0,
            unreachable: None,
            replaces: None,
        }
    }
}

impl Center {
    pub(super) fn arrived(
        &mut self,
        turn: &mut Turn,
        mut arrived: Arrived,
    ) -> Result<Reply, Rejected> {
        check_sizes(&arrived)?;
        // One that is not configured any more has no limits.
        arrived.trunk = arrived.trunk.filter(|name| self.directory.trunks.contains_key(name));
        let emergency = self.emergency_of(&arrived);
        arrived.phone = arrived.phone.filter(|agent| self.directory.agents.contains_key(agent));
        let known = arrived.home.and_then(|(id, epoch)| Some((id, epoch, self.homes.get(&id)?)));
        arrived.home = known.map(|(id, epoch, _)| (id, epoch));
        arrived.owner = known.map_or(arrived.owner, |(_, _, home)| home.holder);
        self.check_new_call(arrived.call, arrived.owner)?;
        // Two calls of one INVITE would ring twice, and end each other.
        if let Some((home, ..)) = known.filter(|(_, epoch, home)| home.epoch != *epoch) {
            return Err(Rejected::AddressMoved { home });
        }

        let blocked =
            self.directory.refuses(&arrived.caller.number).filter(|_| emergency.is_none());
        // Who is not let in anyway takes no place.
        let full = arrived.trunk.clone().filter(|_| blocked.is_none() && emergency.is_none());
        let full = full.filter(|trunk| !self.take_one_in(turn, trunk));
        if full.is_some() {
            // It is not on the trunk: it would take the place of one that is.
            arrived.trunk = None;
        }

        let mut call = Call::new(&arrived, turn.at, Direction::Inbound);
        let node = arrived.owner;
        call.timeline.note(turn.at, What::Arrived { node });
        if let Some(class) = self.directory.class_of(&call.caller.number, &call.called) {
            call.class_priority = class.priority;
            call.needs = Arc::new(class.skills.clone());
            call.timeline.note(turn.at, What::Classed { class: class.name.clone() });
        }
        let code = self.phone_code(&call);
        let dials = arrived.phone.filter(|agent| code.is_none() && self.can_dial(agent).is_ok());
        if let Some(agent) = &dials {
            (call.direction, call.agent) = (Direction::Outbound, Some(agent.clone()));
            call.timeline.note(turn.at, What::Dialled { agent: agent.clone() });
        }
        call.add_leg(Leg::arriving(dials.clone().map_or(Role::Caller, Role::Agent), arrived.wire));
        let id = call.id;
        let screen = self.screen(turn, &call);
        turn.announce(Happened::CallBegan { call: screen });
        self.insert_call(turn, call);
        if let Some(agent) = &dials {
            self.dials_at_phone(turn, id, agent);
        }

        if let Some(status) = blocked {
            self.note(turn, id, What::Screened { status });
            let refused = Cause::Refused { status };
            self.end_call(turn, id, End(Side::System, refused, CallResult::Rejected));
            return Ok(Reply::Done);
        }
        if let Some(trunk) = full {
            self.note(turn, id, What::TrunkFull { trunk });
            // RFC 3261 §21.5.4: whoever has another way takes it.
            self.refuse(turn, id, 503);
            return Ok(Reply::Done);
        }
        match (emergency, code) {
            (Some(destination), _) => self.send_to(turn, id, destination),
            (None, Some((agent, code))) => self.run_phone_code(turn, id, &agent, code),
            (None, None) => self.leads_on(turn, id, &arrived.called),
        }
        Ok(Reply::Done)
    }

    /// To where the number leads that was dialled.
    fn leads_on(&mut self, turn: &mut Turn, id: CallId, called: &str) {
        // The node has asked the phone of an agent for its password, if it dials outside.
        let is_phone = self.calls.get(&id).is_some_and(|call| call.dialled_by.is_some());
        let destination = if is_phone {
            self.directory.destination(called)
        } else {
            self.directory.route_of(called).and_then(|route| self.directory.leads(route))
        };
        match destination {
            Some(destination) => self.send_to(turn, id, destination),
            // RFC 3261 §21.4.5: the user does not exist at this domain.
            None => self.refuse(turn, id, 404),
        }
    }

    /// An id that is not used, and an owner who may own calls.
    pub(super) fn check_new_call(
        &self,
        call: CallId,
        owner: crate::NodeId,
    ) -> Result<(), Rejected> {
        if self.calls.contains_key(&call) {
            return Err(Rejected::CallExists { call });
        }
        if self.calls.len() >= CALLS_MAX {
            return Err(Rejected::TooManyCalls { max: CALLS_MAX });
        }
        match self.nodes.get(&owner) {
            Some(node) if !node.up => Err(Rejected::NodeIsLost { node: owner }),
            Some(_) | None => Ok(()),
        }
    }

    /// Sends a call where its route leads.
    pub(super) fn route(&mut self, turn: &mut Turn, id: CallId, route: &Route) {
        turn.routes += 1;
        if turn.routes > ROUTES_MAX {
            self.end_call(turn, id, End(Side::System, Cause::Failed, CallResult::Failed));
            return;
        }
        if self.is_stranger(id) && !self.is_open_to_strangers(route) {
            return self.refuse_stranger(turn, id);
        }
        match route {
            Route::Flow(flow) => self.begin_flow(turn, id, flow),
            Route::Queue(queue) => self.enqueue(turn, id, queue, 0),
            Route::Target(uri) => {
                self.dial_leg(turn, id, Invitation::to(Role::Target, uri.clone()));
            }
            Route::Echo => {
                self.answer(turn, id);
                self.enter(turn, id, SegmentKind::Echo, |_| Phase::Echo);
            }
            Route::Agent(agent) => self.offer_directly(turn, id, agent),
            Route::Reject(status) => self.refuse(turn, id, *status),
            Route::Plan(number) => self.follow_plan(turn, id, number),
            Route::Outside(number) => match self.directory.outside(number) {
                Some(outside) => self.send_to(turn, id, Destination::Outside(outside)),
                None => self.refuse(turn, id, 404),
            },
        }
    }

    /// Ends a call that is not wanted, with a status if it is not answered yet.
    pub(super) fn refuse(&mut self, turn: &mut Turn, id: CallId, status: u16) {
        let cause = Cause::Refused { status };
        self.end_call(turn, id, End(Side::System, cause, CallResult::Rejected));
    }

    /// Answers an arriving leg 0: at once if the node has its answer ready.
    pub(super) fn answer(&mut self, turn: &mut Turn, id: CallId) {
        let at = turn.at;
        self.edit_call(turn, id, |call| {
            let Some(leg) = call.legs.get_mut(&LegNumber::FIRST) else { return };
            if leg.state != LegState::Arriving {
                return;
            }
            if !call.answer_ready {
                leg.state = LegState::Answering;
                return;
            }
            leg.state = LegState::Answered { at };
            call.answered = Some(at);
            call.timeline.note(at, What::Answered { leg: LegNumber::FIRST });
        });
    }

    /// Puts a call into a phase, and its time on another account.
    pub(super) fn enter(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        kind: SegmentKind,
        phase: impl FnOnce(&mut Call) -> Phase,
    ) {
        let at = turn.at;
        self.edit_call(turn, id, |call| {
            call.close_ring(at);
            call.phase = phase(call);
            if kind != SegmentKind::Ringing {
                call.tried_people.clear();
            }
            call.begin_segment(kind, at);
        });
    }

    /// Puts a call into a queue, behind all of its priority who came before it.
    pub(super) fn enqueue(&mut self, turn: &mut Turn, id: CallId, queue: &QueueId, priority: u8) {
        self.enqueue_at(turn, id, queue, (priority, None));
    }

    /// Puts a call back into its queue, to the place that it had there. Who returns finds no queue
    /// full.
    pub(super) fn enqueue_again(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        queue: &QueueId,
        place: (Index, Millis),
    ) {
        let Some(call) = self.calls.get(&id) else { return };
        let config = self.directory.queues.get(queue);
        let usual = config.map_or(0, |config| config.priority).saturating_add(call.class_priority);
        let priority = call.priority.saturating_sub(usual);
        self.enqueue_at(turn, id, queue, (priority, Some(place)));
    }

    pub(super) fn enqueue_at(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        queue: &QueueId,
        (priority, before): (u8, Option<(Index, Millis)>),
    ) {
        let directory = Arc::clone(&self.directory);
        let (Some(config), true) = (directory.queues.get(queue), self.queues.contains(queue))
        else {
            self.end_call(turn, id, End(Side::System, Cause::Reconfigured, CallResult::Failed));
            return;
        };
        let (kept, meanwhile) = self.comes_from_queue(turn, id, queue);
        // Whom nobody would tell that the queue is full or deserted stays there all the same.
        let is_away = meanwhile.call_back().is_some();
        let class_priority = self.calls.get(&id).map_or(0, |call| call.class_priority);
        let priority = priority.saturating_add(config.priority).saturating_add(class_priority);
        self.count_entry(turn, queue);
        // A customer who was cut off is served even after closing time.
        let resumes = before.is_some() && self.is_cut_off(id);
        let live = self.queues.get(queue).filter(|_| !is_away && !resumes);
        let refusal = live.and_then(|live| closed_or_deserted(&directory, config, live, turn.at));
        if let Some(refusal) = refusal {
            return self.turn_away(turn, id, queue, refusal);
        }
        let kept = before.or(kept).or_else(|| self.takes_up_place(turn, id, queue));
        let (ticket, since) = kept.unwrap_or((turn.index, turn.at));
        let place = Place::new(priority, ticket, id).aged(since, config.distribution.age_seconds);
        let live = self.queues.get(queue);
        let ahead = live.map_or(0, |live| live.ahead_of(place));
        let live = live.filter(|_| !is_away && before.is_none());
        if let Some(refusal) = live.and_then(|live| full(config, live)) {
            return self.turn_away(turn, id, queue, refusal);
        }
        if config.answer {
            self.answer(turn, id);
        }
        let (at, ahead) = (turn.at, count(ahead));
        let call_back_max = config.call_backs.wait_seconds_max;
        let patience = if is_away { call_back_max } else { config.max_wait_seconds };
        let patience =
            if resumes && patience == 0 { super::reconnect::QUEUE_SECONDS_MAX } else { patience };
        let until = (patience > 0).then(|| at.plus_seconds(patience));
        let wanted = self.waits_for_last_agent(id, queue, config).filter(|_| !resumes);
        let (ring, next) = config.distribution.ring_at(since, at);
        let last_agent_until = at.plus_seconds(config.distribution.last_agent_seconds);
        let widens = if wanted.is_some() { Some(last_agent_until) } else { next };
        let closes = config.closes(&directory, at).filter(|_| !is_away && !resumes);
        self.enter(turn, id, SegmentKind::Queue(queue.clone()), |call| {
            call.priority = priority;
            call.queue = Some(queue.clone());
            call.timeline.note(at, What::Enqueued { queue: queue.clone(), ahead });
            if let Some(agent) = &wanted {
                call.timeline.note(at, What::WaitsFor { agent: agent.clone() });
            }
            let (queue, offers) = (queue.clone(), Vec::new());
            Phase::Queued {
                queue,
                ticket,
                since,
                until,
                offers,
                ring,
                wanted,
                widens,
                closes,
                meanwhile,
            }
        });
        turn.announce(Happened::CallQueued { call: id, queue: queue.clone(), ahead });
        if !resumes && !self.waits_briefly(turn, id, queue) {
            self.begin_waiting_flow(turn, id);
        }
    }

    /// What a call brings that comes from another queue: the place among those who came at that
    /// time, and whether its caller is to be called back.
    fn comes_from_queue(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        to: &QueueId,
    ) -> (Option<(Index, Millis)>, Meanwhile) {
        let Some(call) = self.calls.get(&id) else { return Default::default() };
        let Phase::Queued { queue, ticket, since, meanwhile, .. } = &call.phase else {
            return Default::default();
        };
        let meanwhile = match meanwhile {
            Meanwhile::Away(_) => meanwhile.clone(),
            Meanwhile::Silent(_) => Meanwhile::Silent(Box::default()),
            Meanwhile::Music | Meanwhile::InFlow(_) => Meanwhile::Music,
        };
        let (place, is_same) = ((*ticket, *since), queue == to);
        if is_same {
            // It leaves first: who comes is counted, and so is who left.
            self.edit_call(turn, id, |call| call.phase = Phase::Arriving);
        }
        (Some(place), meanwhile)
    }

    /// One more call came to a queue, whether or not it is taken.
    pub(super) fn count_entry(&mut self, turn: &mut Turn, queue: &QueueId) {
        turn.outcome.touched.queues.insert(queue.clone());
        if let Some(live) = self.queues.get_mut(queue) {
            live.totals.entered += 1;
        }
    }

    /// The agent of last time, if the queue lets its callers wait for them.
    fn waits_for_last_agent(
        &self,
        id: CallId,
        queue: &QueueId,
        config: &QueueConfig,
    ) -> Option<AgentId> {
        let call = self.calls.get(&id).filter(|_| config.distribution.last_agent_seconds > 0)?;
        self.last_agent(&call.caller.number, queue)
    }

    /// A queue does not take a call, which goes on elsewhere or is let go.
    fn turn_away(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        queue: &QueueId,
        (what, way, result): Refusal<'_>,
    ) {
        if let Some(live) = self.queues.get_mut(queue) {
            live.totals.overflowed += 1;
        }
        self.offered_to_queue(turn, id, queue);
        self.note(turn, id, what);
        self.overflow(turn, id, way, result);
    }

    /// It came to a queue that does not take it, for no time: reports count it.
    fn offered_to_queue(&mut self, turn: &mut Turn, id: CallId, queue: &QueueId) {
        let at = turn.at;
        self.edit_call(turn, id, |call| {
            call.queue = Some(queue.clone());
            call.begin_segment(SegmentKind::Queue(queue.clone()), at);
        });
    }

    /// Sends a call on that a queue could not serve, or lets it go.
    pub(super) fn overflow(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        route: Option<&Route>,
        result: CallResult,
    ) {
        if self.returns_to_campaign(turn, id) {
            return;
        }
        match route {
            Some(route) => {
                self.note(turn, id, What::SentOn { to: route.to_string().into() });
                self.route(turn, id, route);
            }
            None => {
                // RFC 3261 §21.4.18: the called is not there now.
                let closed = Cause::Refused { status: 480 };
                let is_closed = result == CallResult::Closed;
                let cause = if is_closed { closed } else { Cause::WaitedTooLong };
                self.end_call(turn, id, End(Side::System, cause, result));
            }
        }
    }
}

fn check_sizes(arrived: &Arrived) -> Result<(), Rejected> {
    check_wire(&arrived.wire)?;
    check_text(&arrived.called)?;
    check_text(&arrived.caller.number)?;
    check_text(arrived.caller.name.as_deref().unwrap_or_default())
}

/// Why a queue does not take a caller, where such callers go, and what it comes to if they go nowhere.
pub(super) type Refusal<'a> = (What, Option<&'a Route>, CallResult);

/// Whether nobody is taken now.
pub(super) fn closed_or_deserted<'a>(
    directory: &Directory,
    config: &'a QueueConfig,
    live: &Queue,
    at: Millis,
) -> Option<Refusal<'a>> {
    let (queue, distribution) = (live.id.clone(), &config.distribution);
    let (detours, overflow) = (&distribution.detours, config.overflow.as_ref());
    if config.opening.as_ref().is_some_and(|opening| !directory.is_open(&opening.calendar, at)) {
        let way = detours.closed.as_ref().or(overflow);
        return Some((What::QueueClosed { queue }, way, CallResult::Closed));
    }
    let needs = [distribution.join_needs, distribution.stay_needs];
    let is_deserted = !needs.into_iter().all(|needed| live.staff.meets(needed));
    let way = detours.empty.as_ref().or(overflow);
    is_deserted.then_some((What::NoAgents { queue }, way, CallResult::QueueFull))
}

/// Whether nobody more is taken.
fn full<'a>(config: &'a QueueConfig, live: &Queue) -> Option<Refusal<'a>> {
    let is_full = config.max_length > 0 && count(live.length()) >= config.max_length;
    let way = config.distribution.detours.full.as_ref().or(config.overflow.as_ref());
    let queue = live.id.clone();
    is_full.then_some((What::QueueFull { queue }, way, CallResult::QueueFull))
}
