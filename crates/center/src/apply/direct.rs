//! Calls to one person: they ring there, or go where the person's settings or phone forward them.
//!
//! Forwarding is from version 6 on. A call is forwarded outside only within the call limits of the person who forwards it.

use std::sync::Arc;

use super::check_text;
use super::end::End;
use super::offer::{RING_SECONDS, result_of};
use super::resolve::Origin;
use crate::availability::{Unavailable, Work};
use crate::directory::{Destination, Forwarding};
use crate::event::{Happened, OfferEnd};
use crate::record::SegmentKind;
use crate::timeline::{Returned, What, Why};
use crate::turn::Turn;
use crate::{
    Agent, AgentId, Call, CallId, CallResult, Cause, Center, InviteFailure, LegNumber, Phase,
    Rejected, Reply, Route, Side,
};

/// People whom one call may try in a row.
const PEOPLE_MAX: usize = 5;

/// Forwarded calls of one person that may ring outside at once. A number that leads back to the person makes a new call in each
/// round, which nothing else would stop.
const RINGING_OUTSIDE_MAX: usize = 3;

/// The same for answered ones: the number may lead back through a flow.
const ANSWERED_OUTSIDE_MAX: usize = 10;

/// RFC 3261 §21.4.18.
const UNAVAILABLE: u16 = 480;

/// RFC 3261 §21.4.20.
const LOOP_DETECTED: u16 = 482;

/// Why a person does not take a call.
#[derive(Clone, Copy)]
enum Miss {
    Busy,
    NoAnswer,
    SignedOut,
}

impl Miss {
    fn of(why: Returned) -> Self {
        match why {
            Returned::Declined | Returned::Refused { status: 486 | 600 | 603 } => Self::Busy,
            Returned::NoAnswer | Returned::Refused { status: 408 | UNAVAILABLE } => Self::NoAnswer,
            Returned::Refused { .. }
            | Returned::SignedOut
            | Returned::Reconfigured
            | Returned::NotReached { .. } => Self::SignedOut,
        }
    }

    fn of_person(why: Unavailable) -> Self {
        match why {
            Unavailable::Away => Self::SignedOut,
            Unavailable::Paused | Unavailable::Busy => Self::Busy,
        }
    }

    fn route(self, forwarding: &Forwarding) -> Option<&Route> {
        match self {
            Self::Busy => forwarding.busy.as_ref(),
            Self::NoAnswer => forwarding.no_answer.as_ref(),
            Self::SignedOut => forwarding.signed_out.as_ref(),
        }
    }
}

impl Call {
    /// It is now a call for this person, so their forwarding applies.
    pub(super) fn tries_person(&mut self, person: &AgentId) {
        self.tried_people.push(person.clone());
        self.missed_by.get_or_insert_with(|| person.clone());
        self.has_rung_mobile = self.legs.values().any(|leg| {
            leg.is_second_phone && leg.state.is_alive() && leg.role.agent() == Some(person)
        });
    }

    /// Whether this person has forwarded it, and it is on its way out or connected there.
    fn is_outside_for(&self, person: &AgentId) -> bool {
        let is_theirs =
            |what: &What| matches!(what, What::Forwarded { agent, .. } if agent == person);
        self.legs.values().any(|leg| leg.role.is_outside() && leg.state.is_alive())
            && self.timeline.notes().any(|note| is_theirs(&note.what))
    }

    /// Why it must not be forwarded to or by this person.
    fn forwarding_loop(&self, person: &AgentId) -> Option<Arc<str>> {
        if self.tried_people.contains(person) {
            return Some("it leads in a circle".into());
        }
        let is_long = self.tried_people.len() >= PEOPLE_MAX;
        is_long.then(|| format!("it has been through {PEOPLE_MAX} people").into())
    }
}

impl Center {
    /// Offers a call to the agent whose number was dialled, if that agent is free.
    pub(super) fn offer_directly(&mut self, turn: &mut Turn, id: CallId, agent: &AgentId) {
        let Some(found) = self.agents.get(agent).cloned() else {
            return self.refuse(turn, id, 404);
        };
        if self.version() >= 6 {
            if let Some(why) = self.calls.get(&id).and_then(|call| call.forwarding_loop(agent)) {
                return self.end_forwarding_loop(turn, id, agent, why);
            }
            self.edit_call(turn, id, |call| call.tries_person(agent));
        }
        if self.forwards_all(turn, id, agent) {
            return;
        }
        let miss = match self.availability(&found, Work::Direct) {
            Ok(()) => return self.ring_person(turn, id, agent, Why::Called),
            Err(Unavailable::Away) if self.rings_mobile(turn, id, agent) => return,
            Err(why) => Miss::of_person(why),
        };
        if !self.forwards(turn, id, agent, miss) {
            let (status, result) = match miss {
                Miss::Busy => (486, CallResult::Busy),
                Miss::NoAnswer | Miss::SignedOut => (UNAVAILABLE, CallResult::NoAnswer),
            };
            self.end_call(turn, id, End(Side::System, Cause::Refused { status }, result));
        }
    }

    /// Whether anything would answer for a person who is unavailable for this reason.
    pub(super) fn has_stand_in(&self, person: &Agent, why: Unavailable) -> bool {
        let forwarding = self.config_of(&person.id).and_then(|config| config.forwarding.as_ref());
        person.forwards_to.is_some()
            || forwarding.is_some_and(|forwarding| {
                forwarding.voicemail
                    || Miss::of_person(why).route(forwarding).is_some()
                    || why == Unavailable::Away && forwarding.mobile.is_some()
            })
    }

    /// Asks one agent to take the call, without a queue.
    pub(super) fn ring_person(&mut self, turn: &mut Turn, id: CallId, agent: &AgentId, why: Why) {
        let is_called = why == Why::Called;
        self.note_offer(turn, id, agent.clone(), why);
        let offer = self.make_offer(turn, id, agent, RING_SECONDS);
        self.enter(turn, id, SegmentKind::Ringing, |_| Phase::Direct { offer });
        if is_called {
            self.ring_mobile_too(turn, id, agent);
        }
        self.hold_agent_for(turn, id, agent);
    }

    /// The one agent who was asked has not taken the call, and has been released.
    pub(super) fn direct_offer_failed(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        agent: &AgentId,
        why: Returned,
    ) {
        // One command may end many offers, and no route leads back here.
        turn.routes = 0;
        let miss = Miss::of(why);
        if !matches!(miss, Miss::Busy) && self.rings_mobile(turn, id, agent)
            || self.forwards(turn, id, agent, miss)
            || self.reconnects_elsewhere(turn, id)
        {
            return;
        }
        let (by, cause, result) = match why {
            Returned::NoAnswer => (Side::System, Cause::NoAnswer, CallResult::NoAnswer),
            Returned::Refused { status } => {
                (Side::Called, Cause::Refused { status }, result_of(status))
            }
            Returned::Declined => {
                (Side::Agent, Cause::Refused { status: 603 }, CallResult::Rejected)
            }
            Returned::SignedOut | Returned::Reconfigured | Returned::NotReached { .. } => {
                (Side::System, Cause::Refused { status: UNAVAILABLE }, CallResult::NoAnswer)
            }
        };
        self.end_call(turn, id, End(by, cause, result));
    }

    /// Sends a call for this person where their settings say. False if it is not theirs, or they say nothing.
    fn forwards(&mut self, turn: &mut Turn, id: CallId, agent: &AgentId, miss: Miss) -> bool {
        let is_theirs =
            self.calls.get(&id).is_some_and(|call| call.tried_people.last() == Some(agent));
        let forwarding = self.config_of(agent).and_then(|config| config.forwarding.clone());
        let Some(forwarding) = forwarding.filter(|_| is_theirs) else { return false };
        let route = miss.route(&forwarding).filter(|route| match route {
            Route::Outside(number) => self.may_forward_to(turn, id, agent, number),
            Route::Flow(_)
            | Route::Queue(_)
            | Route::Target(_)
            | Route::Echo
            | Route::Agent(_)
            | Route::Reject(_)
            | Route::Plan(_) => true,
        });
        if route.is_none() && !forwarding.voicemail {
            return false;
        }
        self.stop_ringing(
            turn,
            id,
            agent,
            route.map_or("voicemail".into(), |to| to.to_string().into()),
        );
        match route {
            Some(route) => self.route(turn, id, route),
            None => self.take_voicemail(turn, id, agent),
        }
        self.forget_recall_if_arrived(turn, id);
        true
    }

    /// Whether the person's call limits allow this number. If not, the timeline says so.
    pub(super) fn may_forward_to(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        agent: &AgentId,
        number: &str,
    ) -> bool {
        if let Err(Rejected::Limited(limited)) = self.check_limits(turn.at, agent, number) {
            self.note_limited(turn, id, limited);
            return false;
        }
        if !matches!(self.resolve(Origin::Settings, number), Some(Destination::Outside(_))) {
            return true;
        }
        let forwarded =
            self.calls.values().filter(|call| call.id != id && call.is_outside_for(agent));
        let (ringing, answered): (Vec<_>, Vec<_>) =
            forwarded.partition(|call| call.conversation().is_none());
        let is_full =
            ringing.len() >= RINGING_OUTSIDE_MAX || answered.len() >= ANSWERED_OUTSIDE_MAX;
        if is_full {
            let why = "too many forwarded calls are under way, which may be a loop".into();
            self.note(turn, id, What::NotForwarded { agent: agent.clone(), why });
        }
        !is_full
    }

    /// The call is about to be routed, within this command.
    pub(super) fn stop_ringing(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        agent: &AgentId,
        to: Arc<str>,
    ) {
        let at = turn.at;
        self.edit_call(turn, id, |call| {
            call.timeline.note(at, What::Forwarded { agent: agent.clone(), to });
            // A queue that overflows to this person has still to hand over the caller's place.
            if matches!(call.phase, Phase::Direct { .. }) {
                call.close_ring(at);
                call.phase = Phase::Arriving;
            }
        });
    }

    /// The caller gets the voicemail of the first person on the way who has one.
    fn end_forwarding_loop(&mut self, turn: &mut Turn, id: CallId, agent: &AgentId, why: Arc<str>) {
        self.note(turn, id, What::NotForwarded { agent: agent.clone(), why });
        match self.calls.get(&id).and_then(|call| self.first_with_voicemail(&call.tried_people)) {
            Some(person) => self.take_voicemail(turn, id, &person),
            None => {
                let cause = Cause::Refused { status: LOOP_DETECTED };
                self.end_call(turn, id, End(Side::System, cause, CallResult::Failed));
            }
        }
    }

    /// An agent's phone has redirected its call. That is followed for a direct call or a consultation. A queue's caller must
    /// not end in somebody's private mailbox, so there it counts as no answer.
    pub(super) fn phone_forwards(
        &mut self,
        turn: &mut Turn,
        (id, number): (CallId, LegNumber),
        to: Arc<str>,
    ) -> Result<Reply, Rejected> {
        check_text(&to)?;
        let call = Arc::clone(self.looked_up(id)?);
        if let Some(agent) = call.offer_at(number).map(|offer| &offer.agent) {
            match self.forwarded_to(&call, agent, &to) {
                Err(why) => self.note(turn, id, What::NotForwarded { agent: agent.clone(), why }),
                Ok(destination) if self.may_forward_to(turn, id, agent, &to) => {
                    self.edit_call(turn, id, |call| call.legs.remove(&number));
                    self.stop_ringing(turn, id, agent, Arc::clone(&to));
                    if call.conversation().is_some() {
                        self.consult_instead(turn, &call, agent, to);
                    } else {
                        self.ring_instead(turn, id, agent, destination);
                    }
                    return Ok(Reply::Done);
                }
                Ok(_) => {}
            }
        }
        self.leg_failed(turn, (id, number), InviteFailure::of_status(UNAVAILABLE, UNAVAILABLE))
    }

    /// Where the redirect of this agent's phone leads, or why it is not followed.
    fn forwarded_to(
        &self,
        call: &Call,
        agent: &AgentId,
        to: &str,
    ) -> Result<Destination, Arc<str>> {
        if call.conversation().is_some() {
            call.forwarding_loop(agent).map_or(Ok(()), Err)?;
        } else if call.tried_people.last() != Some(agent) {
            return Err("a phone forwards only direct calls".into());
        }
        self.forwarding_destination(to)
    }

    /// Where a number leads that a person has set for forwarding, or why it is not followed.
    ///
    /// # Errors
    /// It leads nowhere, or to an emergency service.
    pub fn forwarding_destination(&self, to: &str) -> Result<Destination, Arc<str>> {
        let is_emergency =
            self.trunks_to(to).iter().any(|(_, sent)| self.is_emergency_number(sent));
        if is_emergency || self.is_emergency_number(to) && !self.directory.is_ours(to) {
            return Err("no call is forwarded to an emergency number".into());
        }
        self.resolve(Origin::Settings, to)
            .ok_or_else(|| "the phone's forwarding number leads nowhere".into())
    }

    /// Whether a trunk that is sent this number reaches an emergency service.
    #[must_use]
    pub fn is_emergency_number(&self, sent: &str) -> bool {
        crate::fraud::is_emergency(sent) || self.emergency_route(sent).is_some()
    }

    fn ring_instead(&mut self, turn: &mut Turn, id: CallId, agent: &AgentId, to: Destination) {
        let why = OfferEnd::Deflected;
        turn.tell(
            agent,
            Happened::OfferEnded { agent: agent.clone(), call: id, why, failure: None },
        );
        self.release_agent(turn, agent, None);
        self.send_to(turn, id, to);
        self.forget_recall_if_arrived(turn, id);
    }

    fn consult_instead(&mut self, turn: &mut Turn, before: &Call, agent: &AgentId, to: Arc<str>) {
        let asks =
            before.conversation().and_then(|(_, asked)| before.legs.get(&asked?.by)?.role.agent());
        self.consultation_ends(turn, before.id, Cause::Withdrawn);
        let Some(asks) = asks else { return };
        let tried = [&before.tried_people[..], std::slice::from_ref(agent)].concat();
        if self.consult(turn, asks, before.id, to).is_ok() {
            self.edit_call(turn, before.id, |call| call.tried_people = tried);
        } else {
            let why = "nobody can be consulted at the phone's forwarding number".into();
            self.note(turn, before.id, What::NotForwarded { agent: agent.clone(), why });
        }
    }
}
