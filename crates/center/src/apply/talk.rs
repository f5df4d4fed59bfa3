//! Who is in a conversation changes: somebody is consulted, joins or leaves. `transfer` moves the call.
//!
//! A call keeps its id, its place in the log and its owner through all of this, so a consultation
//! or a conference survives the loss of a node as any other call does. There is no second call
//! that could be lost halfway.
//!
//! Whoever leaves while two others can talk leaves them talking; an agent who hangs up during a
//! consultation thereby transfers.

use std::sync::Arc;

use super::call_limits::Bill;
use super::check_text;
use super::desk::GIVEN_UP;
use super::end::End;
use super::invite::Invitation;
use super::offer::RING_SECONDS;
use super::resolve::Origin;
use crate::availability::{Unavailable, Work};
use crate::call::{Consultation, LEG_NUMBERS_MAX, LegState, PARTIES_MAX, Reach};
use crate::directory::Destination;
use crate::event::Happened;
use crate::leg::Attempt;
use crate::timeline::{Returned, What, Why};
use crate::turn::Turn;
use crate::{
    AgentId, Call, CallId, Cause, Center, LegNumber, Millis, Phase, QueueId, Rejected, Reply, Role,
    Route, Side,
};

/// Who can be consulted: somebody who answers a phone.
enum Person {
    /// With the queue that has chosen them.
    Agent(AgentId, Option<QueueId>),
    /// A colleague who is away from the desk and has a mobile.
    Mobile(AgentId),
    Phone(Invitation),
}

/// A conversation from the view of the agent who gave a command.
pub(super) struct Talk {
    pub(super) leg: LegNumber,
    pub(super) parties: Vec<LegNumber>,
    pub(super) consultation: Option<Consultation>,
}

impl Talk {
    /// The consultation that this agent began, with whom they talk.
    fn asked(&self) -> Option<LegNumber> {
        let consultation = self.consultation.as_ref().filter(|c| c.by == self.leg);
        consultation.and_then(|consultation| consultation.reach.talking())
    }
}

impl Center {
    /// The conversation that the agent is a party of.
    pub(super) fn talk_of(&self, agent: &AgentId, id: CallId) -> Result<Talk, Rejected> {
        let leg = self.talking_leg(agent, id)?;
        let call = self.looked_up(id)?;
        match call.conversation() {
            Some((parties, consultation)) if parties.contains(&leg) => {
                Ok(Talk { leg, parties: parties.to_vec(), consultation: consultation.cloned() })
            }
            Some(_) | None => {
                let needs = "you to be in the conversation, not only consulted";
                Err(Rejected::WrongPhase { call: id, is: "a consultation", needs })
            }
        }
    }

    /// The same, of an agent who talks with somebody aside.
    fn consulting(&self, agent: &AgentId, id: CallId) -> Result<(Talk, LegNumber), Rejected> {
        let talk = self.talk_of(agent, id)?;
        match talk.asked() {
            Some(asked) => Ok((talk, asked)),
            None => {
                let is = self.looked_up(id)?.phase_name();
                let needs = "a consulted party who has answered";
                Err(Rejected::WrongPhase { call: id, is, needs })
            }
        }
    }

    pub(super) fn consult(
        &mut self,
        turn: &mut Turn,
        agent: &AgentId,
        id: CallId,
        to: Arc<str>,
    ) -> Result<Reply, Rejected> {
        check_text(&to)?;
        let talk = self.talk_of(agent, id)?;
        let call = self.looked_up(id)?;
        if talk.consultation.is_some() {
            let needs = "the present consultation to be over";
            return Err(Rejected::WrongPhase { call: id, is: call.phase_name(), needs });
        }
        if call.legs[&talk.leg].held {
            return Err(Rejected::HeldAtPhone { call: id, agent: agent.clone() });
        }
        if talk.parties.len() >= PARTIES_MAX {
            let (what, size) = ("conversation", talk.parties.len() + 1);
            return Err(Rejected::TooLarge { what, size, max: PARTIES_MAX });
        }
        if call.next_leg >= LEG_NUMBERS_MAX {
            let (what, max) = ("number of legs", usize::from(LEG_NUMBERS_MAX));
            return Err(Rejected::TooLarge { what, size: max, max });
        }
        let person = self.person(turn.at, agent, call, &to)?;
        let (at, by, was_held) = (turn.at, talk.leg, call.legs[&talk.leg].held_at_desk);
        self.edit_call(turn, id, |call| {
            if let Some(leg) = call.legs.get_mut(&by) {
                leg.held_at_desk = false;
            }
            call.timeline.note(at, What::Consults { leg: by, to: to.clone() });
        });
        if was_held {
            self.tell_hold(turn, id, by, false);
        }
        turn.tell(agent, Happened::Consulting { agent: agent.clone(), call: id, to });
        match person {
            Person::Agent(asked, queue) => {
                self.note_offer(turn, id, asked.clone(), Why::Consulted);
                let offer = self.make_offer(turn, id, &asked, RING_SECONDS);
                let (is_by_name, queue) = (queue.is_none(), queue.filter(|_| self.version() >= 7));
                let consultation = Consultation::new(by, Reach::Offered(offer));
                self.set_consultation(turn, id, Consultation { queue, ..consultation });
                if is_by_name {
                    self.ring_mobile_too(turn, id, &asked);
                }
                self.hold_agent_for(turn, id, &asked);
            }
            Person::Mobile(asked) => {
                if let Some(offer) = self.offer_on_mobile(turn, id, &asked, Why::Consulted) {
                    self.set_consultation(turn, id, Consultation::new(by, Reach::Offered(offer)));
                    self.hold_agent_for(turn, id, &asked);
                }
            }
            Person::Phone(invitation) => {
                if let Some(attempt) = &invitation.attempt {
                    self.note_emergency(turn, id, &attempt.outside);
                }
                self.dial_consulted(turn, (id, by), invitation, false);
            }
        }
        self.settle_holds(turn, id);
        Ok(Reply::Done)
    }

    /// Whom a number leads to, if it is somebody who can be asked now.
    fn person(
        &self,
        at: Millis,
        asks: &AgentId,
        call: &Call,
        to: &Arc<str>,
    ) -> Result<Person, Rejected> {
        let is_known = self.version() >= 7 || self.named_queue(to).is_none();
        let found = self.resolve(Origin::Staff(asks), to).filter(|_| is_known);
        let mut found = found.and_then(|found| self.destination_now(at, call, found));
        let (mut to, mut payer) = (Arc::clone(to), asks.clone());
        if let Some(Destination::Inside(Route::Agent(person))) = &found
            && let Some(number) = self.forwarding_number(call, person)
            && let Ok(instead) = self.forwarding_destination(&number)
        {
            (to, payer) = (number, person.clone());
            found = self.destination_now(at, call, instead);
        }
        match found {
            None => Err(Rejected::NoWayTo { number: to }),
            Some(Destination::Inside(Route::Agent(agent))) => {
                let found = self.agent_of(&agent)?;
                match self.availability(found, Work::Handover(call.id)) {
                    Ok(()) => Ok(Person::Agent(agent, None)),
                    Err(Unavailable::Away)
                        if self.mobile_of(&agent).is_some() && found.state.call().is_none() =>
                    {
                        Ok(Person::Mobile(agent))
                    }
                    Err(_) => Err(self.unavailable(found)),
                }
            }
            Some(Destination::Inside(Route::Queue(queue))) => match self.next_of(&queue, call) {
                Some(agent) => Ok(Person::Agent(agent, Some(queue))),
                None => Err(Rejected::NobodyReady { queue }),
            },
            Some(Destination::Inside(Route::Target(uri))) => {
                Ok(Person::Phone(Invitation::to(Role::Target, uri)))
            }
            Some(Destination::Outside(outside)) => {
                let own = self.config_of(asks).and_then(|config| config.shows.clone());
                self.check_limits(at, &payer, &outside.number)?;
                let payers = Bill::of(Some(&payer), None);
                let way = self.way_out(at, call, Attempt::first(outside, own), &payers);
                way.map(Person::Phone).ok_or(Rejected::NoTrunkFree { number: to })
            }
            Some(Destination::Inside(
                Route::Flow(_)
                | Route::Echo
                | Route::Reject(_)
                | Route::Plan(_)
                | Route::Outside(_),
            )) => Err(Rejected::NotAPerson { number: to }),
        }
    }

    /// Calls the party whom `by` consults. `is_transfer`: see [`Consultation::is_transfer`].
    pub(super) fn dial_consulted(
        &mut self,
        turn: &mut Turn,
        (id, by): (CallId, LegNumber),
        invitation: Invitation,
        is_transfer: bool,
    ) -> LegNumber {
        let until = turn.at.plus_seconds(invitation.ring_seconds);
        let leg = self.invite(turn, id, invitation);
        let consultation =
            Consultation { is_transfer, ..Consultation::new(by, Reach::Dialing { leg, until }) };
        self.set_consultation(turn, id, consultation);
        leg
    }

    pub(super) fn set_consultation(&mut self, turn: &mut Turn, id: CallId, new: Consultation) {
        self.edit_call(turn, id, |call| {
            call.tried_people.clear();
            if let Phase::Bridged { consultation, .. } = &mut call.phase {
                *consultation = Some(new);
            }
        });
    }

    /// Who was asked has answered.
    pub(super) fn asked_answered(&mut self, turn: &mut Turn, id: CallId, number: LegNumber) {
        let (agent, asks) = self.edit_call(turn, id, |call| {
            let mut by = None;
            if let Phase::Bridged { consultation: Some(consultation), .. } = &mut call.phase {
                consultation.reach = Reach::Talking { leg: number };
                by = Some(consultation.by);
            }
            let of = |number| call.legs.get(&number).and_then(|leg| leg.role.agent()).cloned();
            (of(number), by.and_then(of))
        });
        if let Some(agent) = asks {
            turn.tell(&agent.clone(), Happened::ConsultationAnswered { agent, call: id });
        }
        if let Some(agent) = agent {
            self.comes_to_talk(turn, id, &agent);
        }
        if let Some(by) = self.calls.get(&id).and_then(|call| call.transferring_leg()) {
            self.leave_to_asked(turn, id, by, Cause::Transferred);
        }
    }

    /// The consultation is over: nobody answered, or who was asked is gone or let go. Whoever asked
    /// is back in the conversation.
    pub(super) fn consultation_ends(&mut self, turn: &mut Turn, id: CallId, cause: Cause) {
        let Some(before) = self.calls.get(&id).cloned() else { return };
        let Some((_, Some(Consultation { by, reach, .. }))) = before.conversation() else { return };
        if let (Some(leg), Cause::NoAnswer) = (reach.leg(), cause) {
            self.dial_timed_out(turn, id, leg);
        }
        let at = turn.at;
        self.edit_call(turn, id, |call| {
            if let Some(leg) = reach.leg() {
                call.let_go(leg, cause);
            }
            if let Phase::Bridged { consultation, .. } = &mut call.phase {
                *consultation = None;
            }
            call.timeline.note(at, What::ConsultationEnded { leg: *by });
        });
        let offered = before.offers().first().map(|offer| &offer.agent);
        let talks = reach.leg().and_then(|leg| before.legs.get(&leg)?.role.agent());
        // An agent whose desk rings has no leg yet.
        let asked = offered.or(talks);
        if let Some(asked) = asked {
            self.free_agent(turn, &before, asked, (Side::System, cause));
        }
        if let Some(agent) = before.legs.get(by).and_then(|leg| leg.role.agent()) {
            let agent = agent.clone();
            let failure = turn.failure_of(id);
            turn.tell(
                &agent.clone(),
                Happened::ConsultationEnded { agent, call: id, cause, failure },
            );
        }
        self.settle_holds(turn, id);
    }

    pub(super) fn alternate(
        &mut self,
        turn: &mut Turn,
        agent: &AgentId,
        id: CallId,
    ) -> Result<Reply, Rejected> {
        let (talk, _) = self.consulting(agent, id)?;
        let aside = !talk.consultation.is_some_and(|consultation| consultation.aside);
        let at = turn.at;
        self.edit_call(turn, id, |call| {
            if let Phase::Bridged { consultation: Some(consultation), .. } = &mut call.phase {
                consultation.aside = aside;
            }
            call.timeline.note(at, What::Alternates { leg: talk.leg, aside });
        });
        turn.tell(agent, Happened::Alternated { agent: agent.clone(), call: id, aside });
        self.settle_holds(turn, id);
        Ok(Reply::Done)
    }

    pub(super) fn reconnect(
        &mut self,
        turn: &mut Turn,
        agent: &AgentId,
        id: CallId,
    ) -> Result<Reply, Rejected> {
        let talk = self.talk_of(agent, id)?;
        match talk.consultation {
            None => Ok(Reply::Already),
            Some(consultation) if consultation.by != talk.leg => {
                let needs = "a consultation of your own";
                let is = self.looked_up(id)?.phase_name();
                Err(Rejected::WrongPhase { call: id, is, needs })
            }
            Some(_) => {
                self.consultation_ends(turn, id, Cause::Withdrawn);
                Ok(Reply::Done)
            }
        }
    }

    pub(super) fn conference(
        &mut self,
        turn: &mut Turn,
        agent: &AgentId,
        id: CallId,
    ) -> Result<Reply, Rejected> {
        let (talk, asked) = self.consulting(agent, id)?;
        let at = turn.at;
        self.count_in_queue(turn, id, talk.consultation.and_then(|it| it.queue).as_ref());
        let joining = self.looked_up(id)?.agents_of([asked].iter()).pop();
        if let Some(joining) = &joining {
            self.serves(turn, id, joining);
        }
        self.edit_call(turn, id, |call| {
            call.timeline.note(at, What::Joins { leg: asked });
            if joining.is_some() {
                call.close_hold(at);
                call.is_served_by(joining, at);
            }
            let Phase::Bridged { parties, consultation, .. } = &mut call.phase else { return };
            parties.push(asked);
            call.parties_most = call.parties_most.max(parties.len() as u16);
            *consultation = None;
        });
        self.tell_who_talks(turn, id);
        self.settle_holds(turn, id);
        Ok(Reply::Done)
    }

    /// The other one of two who talk, while nobody else is asked.
    pub(super) fn other_of_two(&self, id: CallId, talk: &Talk) -> Result<LegNumber, Rejected> {
        let mut others = talk.parties.iter().filter(|leg| **leg != talk.leg);
        match (others.next(), others.next(), &talk.consultation) {
            (Some(other), None, None) => Ok(*other),
            (_, _, _) => {
                let (is, needs) = (
                    self.looked_up(id)?.phase_name(),
                    "a conversation of two without a consultation",
                );
                Err(Rejected::WrongPhase { call: id, is, needs })
            }
        }
    }

    /// A party left, at the phone or by command; `number` has been ended. The others go on if at
    /// least two are left.
    pub(super) fn left(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        number: LegNumber,
        (by, cause): (Side, Cause),
    ) {
        let Some(call) = self.calls.get(&id).cloned() else { return };
        if call.is_supervisor(number) {
            return self.supervision_ends(turn, id, cause);
        }
        if let Some(offer) = call.offer_at(number) {
            // An agent who has the phone in hand, and whose customer is still being called.
            return self.return_offer(
                turn,
                id,
                &offer.agent,
                Returned::NotReached { status: GIVEN_UP },
            );
        }
        let end = End(by, cause, call.result_if_left());
        let Some((parties, consultation)) = call.conversation() else {
            return self.end_call(turn, id, end);
        };
        if let Some(consultation) = consultation {
            if consultation.reach.leg() == Some(number) {
                return self.consultation_ends(turn, id, cause);
            }
            if call.can_leave_to_asked(number) {
                return self.leave_to_asked(turn, id, number, cause);
            }
            if consultation.by == number {
                self.consultation_ends(turn, id, Cause::Withdrawn);
            }
        }
        if self.keeps_emergency_ringing(turn, &call, (number, cause)) {
            return;
        }
        let others: Vec<LegNumber> = parties.iter().copied().filter(|leg| *leg != number).collect();
        let asked = consultation.filter(|consultation| consultation.by != number);
        let asked = asked.and_then(|consultation| consultation.reach.talking());
        if let (&[alone], None, Side::Agent) = (others.as_slice(), asked, by)
            && (self.reconnects(turn, &call, (number, cause), alone)
                || self.goes_on_after(turn, id, (number, cause), alone))
        {
            return;
        }
        let others = match (others.as_slice(), asked) {
            (&[alone], Some(asked)) => vec![alone, asked],
            (&[_] | &[], _) => return self.end_call(turn, id, end),
            (_, _) => others,
        };
        self.go_on_without(turn, id, (number, cause), others);
    }

    /// The conversation goes on among `others`.
    pub(super) fn go_on_without(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        (number, cause): (LegNumber, Cause),
        others: Vec<LegNumber>,
    ) {
        let Some(before) = self.calls.get(&id).cloned() else { return };
        let at = turn.at;
        self.edit_call(turn, id, |call| {
            call.let_go(number, cause);
            call.timeline.note(at, What::Leaves { leg: number, cause });
            call.served = others.first().copied().unwrap_or(call.served);
            let agents = call.agents_of(others.iter());
            if call.served_by().is_some_and(|agent| !agents.contains(agent)) {
                call.close_hold(at);
                call.is_served_by(agents.last().cloned(), at);
            }
            let Phase::Bridged { parties, consultation, .. } = &mut call.phase else { return };
            let asked = consultation.as_ref().and_then(|c| c.reach.leg());
            if asked.is_some_and(|asked| others.contains(&asked)) {
                *consultation = None;
            }
            *parties = others;
        });
        self.freed_by_leaving(turn, &before, number, cause);
        self.tell_who_talks(turn, id);
        self.settle_holds(turn, id);
    }

    /// Frees the agent of a leg that left a call which goes on.
    pub(super) fn freed_by_leaving(
        &mut self,
        turn: &mut Turn,
        before: &Call,
        number: LegNumber,
        cause: Cause,
    ) {
        let agent = before.legs.get(&number).and_then(|leg| leg.role.agent());
        if let Some(agent) = agent.cloned() {
            self.free_agent(turn, before, &agent, (Side::Agent, cause));
        }
    }
}

impl Call {
    /// The leg of a trunk whose REFER waits for the target's answer. When that ends and the leg is still there, the transfer
    /// has failed.
    #[must_use]
    pub fn transferring_leg(&self) -> Option<LegNumber> {
        self.conversation()?.1.filter(|it| it.is_transfer).map(|it| it.by)
    }

    /// Ends a leg of a call that goes on. One that has ended by itself is not kept.
    pub(super) fn let_go(&mut self, number: LegNumber, cause: Cause) {
        self.drop_leg(number, cause);
        if let Some(LegState::Ended { .. }) = self.legs.get(&number).map(|leg| leg.state) {
            self.legs.remove(&number);
        }
    }
}
