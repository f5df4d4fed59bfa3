//! Reaches a person who is not at the desk: their mobile rings too, or they have forwarded all calls. Since version 7.
//!
//! Both apply to calls for the person, and not to those of queues. The mobile is a leg of the agent as in `mobile`, so its
//! mailbox gets no caller.

use std::sync::Arc;

use super::check_text;
use super::invite::Invitation;
use super::mobile::RING_SECONDS_MIN;
use crate::call::{LEG_NUMBERS_MAX, Offer, Stage};
use crate::directory::{Destination, MOBILE, Mobile};
use crate::event::Happened;
use crate::record::SegmentKind;
use crate::timeline::{What, Why};
use crate::turn::Turn;
use crate::{
    AgentId, Call, CallId, Cause, Center, LegNumber, Millis, Phase, Rejected, Reply, Role, Route,
};

impl Center {
    pub(super) fn mobile_of(&self, person: &AgentId) -> Option<&Mobile> {
        self.config_of(person)?.forwarding.as_ref()?.mobile.as_ref()
    }

    fn invite_mobile(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        person: &AgentId,
    ) -> Option<LegNumber> {
        self.calls.get(&id).filter(|call| call.next_leg < LEG_NUMBERS_MAX)?;
        let target = format!("{MOBILE}{}", self.mobile_of(person)?.number).into();
        let to = Invitation::to(Role::Agent(person.clone()), target);
        self.edit_call(turn, id, |call| call.has_rung_mobile = true);
        Some(self.invite(turn, id, Invitation { ring_seconds: RING_SECONDS_MIN, ..to }))
    }

    /// Adds the mobile to the offer that this person has just got, if the two ring together.
    pub(super) fn ring_mobile_too(&mut self, turn: &mut Turn, id: CallId, person: &AgentId) {
        if !self.mobile_of(person).is_some_and(|mobile| mobile.rings_together) {
            return;
        }
        let Some(number) = self.invite_mobile(turn, id, person) else { return };
        let until = turn.at.plus_seconds(RING_SECONDS_MIN);
        self.edit_call(turn, id, |call| {
            if let Some(leg) = call.legs.get_mut(&number) {
                leg.is_second_phone = true;
            }
            if let Some(offer) = call.offer_to_mut(person) {
                offer.until = offer.until.max(until);
            }
        });
    }

    /// Calls the mobile, and returns the offer for it.
    pub(super) fn offer_on_mobile(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        person: &AgentId,
        why: Why,
    ) -> Option<Offer> {
        let leg = self.invite_mobile(turn, id, person)?;
        self.note_offer(turn, id, person.clone(), why);
        let (since, until) = (turn.at, turn.at.plus_seconds(RING_SECONDS_MIN));
        Some(Offer { agent: person.clone(), since, until, stage: Stage::Phone(leg) })
    }

    /// Offers the call on the mobile alone. False if there is none, or it has rung already.
    pub(super) fn rings_mobile(&mut self, turn: &mut Turn, id: CallId, person: &AgentId) -> bool {
        let is_due = self
            .calls
            .get(&id)
            .is_some_and(|call| !call.has_rung_mobile && call.tried_people.last() == Some(person));
        let is_free = self.agents.get(person).is_some_and(|agent| agent.state.call().is_none());
        let offer =
            (is_due && is_free).then(|| self.offer_on_mobile(turn, id, person, Why::Called));
        let Some(offer) = offer.flatten() else { return false };
        self.enter(turn, id, SegmentKind::Ringing, |_| Phase::Direct { offer });
        self.hold_agent_for(turn, id, person);
        true
    }

    /// A mobile rings beside another phone only for as long as that offer is open.
    pub(super) fn settle_mobile(&mut self, turn: &mut Turn, id: CallId) {
        let Some(call) = self.calls.get(&id) else { return };
        let is_left_over = |(_, person): &(LegNumber, &AgentId)| {
            call.offer_to(person).is_none_or(|offer| matches!(offer.stage, Stage::Accepted(_)))
        };
        let legs: Vec<_> = call.second_phones().filter(is_left_over).map(|(leg, _)| leg).collect();
        for leg in legs {
            self.edit_call(turn, id, |call| call.drop_leg(leg, Cause::Withdrawn));
        }
    }

    /// Sets or ends the forwarding of all calls to a person. Their supervisors may do that too.
    pub(super) fn forward_all(
        &mut self,
        turn: &mut Turn,
        (by, person): (&AgentId, &AgentId),
        to: Option<Arc<str>>,
    ) -> Result<Reply, Rejected> {
        if by != person {
            self.check_supervisor(by, person)?;
        }
        let to = to.map(|to| self.checked_forwarding(turn.at, person, to)).transpose()?;
        if self.agent_of(person)?.forwards_to == to {
            return Ok(Reply::Already);
        }
        self.set_forwarding(turn, person, to);
        Ok(Reply::Done)
    }

    /// What is stored for a number. A colleague is stored by their id, because extensions change hands.
    fn checked_forwarding(
        &self,
        at: Millis,
        person: &AgentId,
        to: Arc<str>,
    ) -> Result<Arc<str>, Rejected> {
        check_text(&to)?;
        let found = self.forwarding_destination(&to).ok();
        let found =
            found.filter(|found| *found != Destination::Inside(Route::Agent(person.clone())));
        let found = found.ok_or_else(|| Rejected::CannotForward { number: Arc::clone(&to) })?;
        self.check_limits(at, person, &to)?;
        let Destination::Inside(Route::Agent(deputy)) = &found else { return Ok(to) };
        let is_plain = self.directory.destination(deputy.as_str()).as_ref() == Some(&found);
        Ok(if is_plain { deputy.as_str().into() } else { to })
    }

    fn set_forwarding(&mut self, turn: &mut Turn, person: &AgentId, to: Option<Arc<str>>) {
        self.edit_agent(turn, person, |agent| agent.forwards_to.clone_from(&to));
        turn.tell(person, Happened::ForwardingChanged { agent: person.clone(), to });
    }

    /// Ends each forwarding, given by its person and its number, that `is_over`.
    pub(super) fn end_forwardings(
        &mut self,
        turn: &mut Turn,
        is_over: impl Fn(&Self, &AgentId, &str) -> bool,
    ) {
        let agents = self.agents.values();
        let over =
            agents.filter(|of| of.forwards_to.as_ref().is_some_and(|to| is_over(self, &of.id, to)));
        for person in Vec::from_iter(over.map(|of| of.id.clone())) {
            self.set_forwarding(turn, &person, None);
        }
    }

    /// The number to which this person forwards such a call. The colleague who gets their calls can still reach them.
    pub(super) fn forwarding_number(&self, call: &Call, person: &AgentId) -> Option<Arc<str>> {
        let to = self.agents.get(person)?.forwards_to.clone()?;
        let Ok(Destination::Inside(Route::Agent(deputy))) = self.forwarding_destination(&to) else {
            return Some(to);
        };
        let sent_by = call.recall.as_ref().or(call.dialled_by.as_ref());
        (sent_by != Some(&deputy) && call.leg_of(&deputy).is_none()).then_some(to)
    }

    /// Sends a call where this person forwards all calls. False if they do not, or it cannot go there.
    pub(super) fn forwards_all(&mut self, turn: &mut Turn, id: CallId, person: &AgentId) -> bool {
        let number = self.calls.get(&id).and_then(|call| self.forwarding_number(call, person));
        let Some(to) = number else { return false };
        match self.forwarding_destination(&to) {
            Ok(destination) if self.may_forward_to(turn, id, person, &to) => {
                self.stop_ringing(turn, id, person, to);
                self.send_to(turn, id, destination);
                self.forget_recall_if_arrived(turn, id);
                return true;
            }
            Ok(_) => {}
            Err(why) => self.note(turn, id, What::NotForwarded { agent: person.clone(), why }),
        }
        false
    }
}

impl Call {
    /// The mobiles that ring beside another phone, and whose they are.
    fn second_phones(&self) -> impl Iterator<Item = (LegNumber, &AgentId)> {
        let legs = self.legs.iter().filter(|(_, leg)| leg.is_second_phone && leg.state.is_alive());
        legs.filter_map(|(number, leg)| Some((*number, leg.role.agent()?)))
    }

    /// Makes this leg the phone of its agent's offer, if it is a second phone. The first one stops ringing.
    pub(super) fn go_on_with_second_phone(&mut self, number: LegNumber) {
        let leg = self.legs.get_mut(&number).filter(|leg| leg.is_second_phone);
        let Some(leg) = leg else { return };
        leg.is_second_phone = false;
        let Some(person) = leg.role.agent().cloned() else { return };
        let Some(offer) = self.offer_to_mut(&person) else { return };
        if let Some(first) = std::mem::replace(&mut offer.stage, Stage::Phone(number)).leg() {
            self.let_go(first, Cause::Withdrawn);
        }
    }

    /// One of two phones that ring together has failed, and the other rings on. False for any other leg.
    pub(super) fn rings_on_without(&mut self, failed: LegNumber) -> bool {
        if self.legs.get(&failed).is_some_and(|leg| leg.is_second_phone) {
            self.legs.remove(&failed);
            return true;
        }
        let person = self.offer_at(failed).map(|offer| &offer.agent);
        let second = self.second_phones().find(|(_, of)| Some(*of) == person).map(|(leg, _)| leg);
        second.inspect(|leg| self.go_on_with_second_phone(*leg)).is_some()
    }
}
