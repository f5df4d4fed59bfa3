//! What an agent does with a call at the desk: accept, decline, hold, retrieve, hang up,
//! dispose.

use std::sync::Arc;

use super::offer::CONNECT_SECONDS;
use crate::call::{LegState, Offer, Stage};
use crate::event::Happened;
use crate::flow::{CHARACTERS_VERSION, Limit};
use crate::record::Disposition;
use crate::timeline::{Returned, What};
use crate::turn::Turn;
use crate::{
    AgentId, AgentState, Call, CallId, Cause, Center, LegNumber, Record, Rejected, Reply, Side,
};

/// The status of a customer whose phone still rang when the agent gave up (RFC 3261 §21.4.25).
pub(super) const GIVEN_UP: u16 = 487;

/// What an agent says about a call.
pub(super) struct Words {
    pub(super) agent: AgentId,
    pub(super) call: CallId,
    /// Empty: nothing yet but the note.
    pub(super) disposition: Arc<str>,
    pub(super) note: Option<Arc<str>>,
}

impl Center {
    /// The offer of this call to this agent.
    pub(super) fn offer_to(&self, agent: &AgentId, id: CallId) -> Result<Offer, Rejected> {
        self.agent_of(agent)?;
        let call = self.looked_up(id)?;
        match call.offer_to(agent) {
            Some(offer) => Ok(offer.clone()),
            None => Err(Rejected::NotYourCall { call: id, agent: agent.clone() }),
        }
    }

    pub(super) fn accept_offer(
        &mut self,
        turn: &mut Turn,
        agent: &AgentId,
        id: CallId,
    ) -> Result<Reply, Rejected> {
        if self.looked_up(id)?.talking_leg_of(agent).is_some() {
            return Ok(Reply::Already);
        }
        match self.offer_to(agent, id)?.stage {
            Stage::Accepted(_) | Stage::CallsBack { .. } => return Ok(Reply::Already),
            Stage::Phone(_) => {
                let (is, needs) = ("ringing at the phone", "the phone to be picked up");
                return Err(Rejected::WrongPhase { call: id, is, needs });
            }
            Stage::Desk => {}
        }
        let at = turn.at;
        self.note(turn, id, What::Accepted { agent: agent.clone() });
        self.withdraw_others(turn, id, agent);
        let seconds = self.time_to_answer(agent, CONNECT_SECONDS);
        let leg = self.invite_phone(turn, id, agent, seconds);
        self.edit_call(turn, id, |call| {
            if let Some(leg) = call.legs.get_mut(&leg) {
                leg.auto_answer = !leg.is_mobile();
            }
            if let Some(offer) = call.offer_to_mut(agent) {
                offer.stage = Stage::Accepted(leg);
                offer.until = at.plus_seconds(seconds);
            }
        });
        self.set_agent(turn, agent, AgentState::Reserved { since: at, call: id });
        Ok(Reply::Done)
    }

    pub(super) fn decline_offer(
        &mut self,
        turn: &mut Turn,
        agent: &AgentId,
        id: CallId,
    ) -> Result<Reply, Rejected> {
        let calls_back = self.offer_to(agent, id)?.stage.customer().is_some();
        let given_up = Returned::NotReached { status: GIVEN_UP };
        let why = if calls_back { given_up } else { Returned::Declined };
        self.return_offer(turn, id, agent, why);
        Ok(Reply::Done)
    }

    /// The leg of an agent who is in a conversation in this call.
    pub(super) fn talking_leg(&self, agent: &AgentId, id: CallId) -> Result<LegNumber, Rejected> {
        self.agent_of(agent)?;
        let call = self.looked_up(id)?;
        match (call.leg_of(agent), call.talking_leg_of(agent)) {
            (_, Some(leg)) => Ok(leg),
            (Some(_), None) => {
                let (is, needs) = (call.phase_name(), "a conversation");
                Err(Rejected::WrongPhase { call: id, is, needs })
            }
            (None, _) => Err(Rejected::NotYourCall { call: id, agent: agent.clone() }),
        }
    }

    pub(super) fn hold(
        &mut self,
        turn: &mut Turn,
        agent: &AgentId,
        id: CallId,
    ) -> Result<Reply, Rejected> {
        let leg = self.talking_leg(agent, id)?;
        if self.looked_up(id)?.legs[&leg].holds() {
            return Ok(Reply::Already);
        }
        self.set_hold(turn, id, leg, true);
        Ok(Reply::Done)
    }

    pub(super) fn retrieve(
        &mut self,
        turn: &mut Turn,
        agent: &AgentId,
        id: CallId,
    ) -> Result<Reply, Rejected> {
        let number = self.talking_leg(agent, id)?;
        let leg = &self.looked_up(id)?.legs[&number];
        if leg.held {
            return Err(Rejected::HeldAtPhone { call: id, agent: agent.clone() });
        }
        if !leg.held_at_desk {
            return Ok(Reply::Already);
        }
        self.set_hold(turn, id, number, false);
        Ok(Reply::Done)
    }

    fn set_hold(&mut self, turn: &mut Turn, id: CallId, number: LegNumber, held: bool) {
        let at = turn.at;
        self.edit_call(turn, id, |call| {
            if let Some(leg) = call.legs.get_mut(&number) {
                leg.held_at_desk = held;
            }
            let what = if held {
                What::Held { leg: number, by_phone: false }
            } else {
                What::Retrieved { leg: number }
            };
            call.timeline.note(at, what);
        });
        self.tell_hold(turn, id, number, held);
        self.settle_holds(turn, id);
    }

    pub(super) fn hang_up(
        &mut self,
        turn: &mut Turn,
        agent: &AgentId,
        id: CallId,
    ) -> Result<Reply, Rejected> {
        self.agent_of(agent)?;
        let call = self.looked_up(id)?;
        if call.has_ended() && call.was_of(agent) {
            return Ok(Reply::Already);
        }
        let offer = call.offer_to(agent);
        if offer.is_some_and(|offer| offer.stage.customer().is_some()) {
            return self.decline_offer(turn, agent, id);
        }
        if offer.is_some() {
            let (is, needs) = ("offered", "a conversation; an offer is declined");
            return Err(Rejected::WrongPhase { call: id, is, needs });
        }
        let Some(leg) = call.leg_of(agent) else {
            if self.gives_up_call_back(turn, agent, id) {
                return Ok(Reply::Done);
            }
            return Err(Rejected::NotYourCall { call: id, agent: agent.clone() });
        };
        let is_answered = call.legs[&leg].state.is_answered();
        let cause = if is_answered { Cause::HungUp } else { Cause::Cancelled };
        self.edit_call(turn, id, |call| {
            call.set_leg(leg, LegState::Ending { cause: Cause::HungUp });
        });
        self.left(turn, id, leg, (Side::Agent, cause));
        Ok(Reply::Done)
    }

    pub(super) fn dispose(&mut self, turn: &mut Turn, words: Words) -> Result<Reply, Rejected> {
        let Words { agent: id, call, disposition, mut note } = words;
        let agent = self.agent_of(&id)?;
        let Some(last) = agent.last_call.as_ref().filter(|last| last.call == call) else {
            return Err(Rejected::NotYourCall { call, agent: id });
        };
        let limit = Limit::of_value(self.version());
        limit.check("disposition", &disposition)?;
        let too_long = note.take_if(|note| !limit.fits(note));
        if let Some(whole) = &too_long {
            if self.version() < CHARACTERS_VERSION {
                limit.check("note", whole)?;
            }
            // Refusing the note would lose the result too.
            note = Some(limit.shortened(whole).into());
        }
        let queue = last.queue.clone();
        let config = queue.as_ref().and_then(|queue| self.directory.queues.get(queue));
        let is_note = disposition.is_empty() && note.is_some() && self.version() >= 4;
        if let (Some(queue), Some(config)) = (&queue, config)
            && !is_note
            && !config.dispositions.is_empty()
            && !config.dispositions.contains_key(&disposition)
        {
            return Err(Rejected::NoSuchDisposition { disposition, queue: queue.clone() });
        }
        let at = turn.at;
        if too_long.is_some() && self.calls.get(&call).is_some_and(|call| !call.has_ended()) {
            let text = format!("the note of {id} was cut to {limit}").into();
            self.note(turn, call, What::Warning { text });
        }
        self.keep_agent_note(turn, call, &id, note.as_ref());
        let said = disposition.clone();
        turn.tell(&id, Happened::Disposed { agent: id.clone(), call, disposition: said });
        let row = Disposition { call, agent: id.clone(), queue, disposition, note, at };
        turn.outcome.records.push(Record::Disposition(row));
        if !is_note {
            self.disposed(turn, &id, call);
        }
        Ok(Reply::Done)
    }
}

impl Call {
    /// Whether the agent was a party of it.
    fn was_of(&self, agent: &AgentId) -> bool {
        self.agent.as_ref() == Some(agent)
            || self.legs.values().any(|leg| leg.role.agent() == Some(agent))
    }
}
