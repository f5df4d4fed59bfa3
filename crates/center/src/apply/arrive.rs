//! Calls begin and are routed: screening, numbers, targets, trunks, the echo.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::end::End;
use super::invite::Invitation;
use super::resolve::Origin;
use super::{check_text, check_wire};
use crate::call::{CALLS_MAX, LegState};
use crate::directory::{SKILLS_MAX, Skills};
use crate::event::Happened;
use crate::flow::Variables;
use crate::record::SegmentKind;
use crate::timeline::{Timeline, What};
use crate::turn::Turn;
use crate::{
    Arrived, Call, CallId, CallResult, Cause, Center, Direction, Leg, LegNumber, Millis, Phase,
    Rejected, Reply, Role, Route, Side, Wire,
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
            rings_for: None,
            has_rung_mobile: false,
            returns_emergency_call: false,
            customer_leg: None,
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
            is_second_phone: false,
            network_says: None,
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

        let returned = self.returned_emergency_call(turn.at, &arrived);
        let is_urgent = emergency.is_some() || returned.is_some();
        let blocked = self.directory.refuses(&arrived.caller.number).filter(|_| !is_urgent);
        // Who is not let in anyway takes no place.
        let full = arrived.trunk.clone().filter(|_| blocked.is_none() && !is_urgent);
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
            (None, None) if let Some(dialled) = returned => {
                self.ring_emergency_caller(turn, id, &dialled);
            }
            (None, None) => self.leads_on(turn, id, &arrived.called),
        }
        Ok(Reply::Done)
    }

    /// To where the number leads that was dialled.
    pub(super) fn leads_on(&mut self, turn: &mut Turn, id: CallId, called: &str) {
        // The node has asked the phone of an agent for its password, if it dials outside.
        let destination = match self.calls.get(&id).and_then(|call| call.dialled_by.as_ref()) {
            Some(_) if self.version() < 7 => self.directory.destination(called),
            Some(agent) => self.resolve(Origin::Staff(agent), called),
            None => self.directory.route_of(called).and_then(|route| self.destination_of(route)),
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
        let id = self.call_with_caller(turn, id);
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
            Route::Outside(_) => match self.destination_of(route) {
                Some(destination) => self.send_to(turn, id, destination),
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
}

fn check_sizes(arrived: &Arrived) -> Result<(), Rejected> {
    check_wire(&arrived.wire)?;
    check_text(&arrived.called)?;
    check_text(&arrived.caller.number)?;
    check_text(arrived.caller.name.as_deref().unwrap_or_default())
}
