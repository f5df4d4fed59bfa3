//! Who is in a conversation changes: somebody is consulted, joins, leaves, or gets the call.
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
use crate::call::{Consultation, LEG_NUMBERS_MAX, LegState, PARTIES_MAX, Reach};
use crate::directory::Destination;
use crate::event::Happened;
use crate::leg::Attempt;
use crate::record::SegmentKind;
use crate::timeline::{Returned, What, Why};
use crate::turn::Turn;
use crate::{
    AgentId, AgentState, Call, CallId, Cause, Center, LegNumber, Millis, Phase, Rejected, Reply,
    Role, Route, Side,
};

/// Who can be consulted: somebody who answers a phone.
enum Person {
    Agent(AgentId),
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
        let (at, by) = (turn.at, talk.leg);
        self.edit_call(turn, id, |call| {
            if let Some(leg) = call.legs.get_mut(&by) {
                leg.held_at_desk = false;
            }
            call.timeline.note(at, What::Consults { leg: by, to: to.clone() });
        });
        turn.tell(agent, Happened::Consulting { agent: agent.clone(), call: id, to });
        match person {
            Person::Agent(asked) => {
                self.note_offer(turn, id, asked.clone(), Why::Consulted);
                let offer = self.make_offer(turn, id, &asked, RING_SECONDS);
                self.set_consultation(turn, id, by, Reach::Offered(offer));
                self.hold_agent_for(turn, id, &asked);
            }
            Person::Phone(invitation) => {
                if let Some(attempt) = &invitation.attempt {
                    self.note_emergency(turn, id, &attempt.outside);
                }
                let until = at.plus_seconds(invitation.ring_seconds);
                let leg = self.invite(turn, id, invitation);
                self.set_consultation(turn, id, by, Reach::Dialing { leg, until });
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
        match self.emergency_destination(asks, to).or_else(|| self.destination_now(at, call, to)) {
            None => Err(Rejected::NoWayTo { number: to.clone() }),
            Some(Destination::Inside(Route::Agent(agent))) => {
                let found = self.agent_of(&agent)?;
                if !self.can_take_over(&agent, call.id) {
                    let (is, needs) = (found.state.name(), "to be there and in no call");
                    return Err(Rejected::WrongState { agent, is, needs });
                }
                Ok(Person::Agent(agent))
            }
            Some(Destination::Inside(Route::Queue(queue))) => {
                let agent = self.next_of(&queue, call);
                agent.map(Person::Agent).ok_or(Rejected::NobodyReady { queue })
            }
            Some(Destination::Inside(Route::Target(uri))) => {
                Ok(Person::Phone(Invitation::to(Role::Target, uri)))
            }
            Some(Destination::Outside(outside)) => {
                let own = self.config_of(asks).and_then(|config| config.shows.clone());
                self.check_limits(at, asks, &outside.number)?;
                let payers = Bill::of(Some(asks), None);
                let way = self.way_out(at, call, Attempt::first(outside, own), &payers);
                way.map(Person::Phone).ok_or_else(|| Rejected::NoTrunkFree { number: to.clone() })
            }
            Some(Destination::Inside(
                Route::Flow(_)
                | Route::Echo
                | Route::Reject(_)
                | Route::Plan(_)
                | Route::Outside(_),
            )) => Err(Rejected::NotAPerson { number: to.clone() }),
        }
    }

    /// Has a phone, is there, and is in no call: wrap-up and not being ready do not keep an agent
    /// from being asked by name. What they still have to say of a call keeps them from all others.
    pub(super) fn can_take_over(&self, agent: &AgentId, id: CallId) -> bool {
        let Some(found) = self.agents.get(agent) else { return false };
        match &found.state {
            AgentState::WrapUp { call, .. } if *call == id => self.can_be_offered(found),
            AgentState::Ready { .. } | AgentState::NotReady { .. } | AgentState::WrapUp { .. } => {
                self.can_be_offered(found) && self.check_disposed(found).is_ok()
            }
            AgentState::LoggedOut { .. }
            | AgentState::Reserved { .. }
            | AgentState::Ringing { .. }
            | AgentState::Talking { .. }
            | AgentState::Held { .. } => false,
        }
    }

    fn set_consultation(&mut self, turn: &mut Turn, id: CallId, by: LegNumber, reach: Reach) {
        self.edit_call(turn, id, |call| {
            call.tried_people.clear();
            if let Phase::Bridged { consultation, .. } = &mut call.phase {
                *consultation = Some(Consultation { by, reach, aside: true });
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
        let (_, asked) = self.consulting(agent, id)?;
        let at = turn.at;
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

    pub(super) fn transfer(
        &mut self,
        turn: &mut Turn,
        agent: &AgentId,
        id: CallId,
        to: Option<Arc<str>>,
    ) -> Result<Reply, Rejected> {
        let talk = self.talk_of(agent, id)?;
        match to {
            Some(to) => self.transfer_to(turn, (agent, id), &talk, to),
            None => self.transfer_to_asked(turn, id, &talk),
        }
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

    /// Sends the other party where a number leads, unseen.
    pub(super) fn transfer_to(
        &mut self,
        turn: &mut Turn,
        (agent, id): (&AgentId, CallId),
        talk: &Talk,
        to: Arc<str>,
    ) -> Result<Reply, Rejected> {
        check_text(&to)?;
        let served = self.other_of_two(id, talk)?;
        let Some(destination) = self.destination_for(agent, &to) else {
            return Err(Rejected::NoWayTo { number: to });
        };
        self.check_limits(turn.at, agent, &to)?;
        turn.tell(agent, transferred(id, agent, Some(to.clone())));
        self.depart(turn, id, talk.leg, (served, Some(to)));
        self.send_to(turn, id, destination);
        self.forget_recall_if_arrived(turn, id);
        Ok(Reply::Done)
    }

    /// Leaves the call to the one who was asked; if that phone still rings, the other party waits
    /// for it in the agent's place.
    fn transfer_to_asked(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        talk: &Talk,
    ) -> Result<Reply, Rejected> {
        let call = self.looked_up(id)?;
        let own = talk.consultation.as_ref().filter(|consultation| consultation.by == talk.leg);
        let can = own.is_some_and(|own| own.reach.talking().is_some() || talk.parties.len() == 2);
        if !can {
            let needs = "a consulted party, or a number";
            return Err(Rejected::WrongPhase { call: id, is: call.phase_name(), needs });
        }
        self.leave_to_asked(turn, id, talk.leg, Cause::Transferred);
        Ok(Reply::Done)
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
            let can = consultation.reach.talking().is_some() || parties.len() == 2;
            if consultation.by == number && can {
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

    /// Who asked leaves, and who was asked takes the place.
    fn leave_to_asked(&mut self, turn: &mut Turn, id: CallId, number: LegNumber, cause: Cause) {
        let Some(before) = self.calls.get(&id).cloned() else { return };
        let Some((parties, Some(consultation))) = before.conversation() else { return };
        if let Some(agent) = before.legs.get(&number).and_then(|leg| leg.role.agent()) {
            turn.tell(agent, transferred(id, agent, None));
        }
        let Some(asked) = consultation.reach.talking() else {
            return self.leave_to_ringing(turn, &before, number);
        };
        let takes_place = |leg: &LegNumber| if *leg == number { asked } else { *leg };
        let parties: Vec<LegNumber> = parties.iter().map(takes_place).collect();
        let talker = before.legs.get(&asked).and_then(|leg| leg.role.agent()).cloned();
        let at = turn.at;
        if let Some(talker) = &talker {
            self.serves(turn, id, talker);
        }
        self.edit_call(turn, id, |call| {
            call.let_go(number, cause);
            call.transfers = call.transfers.saturating_add(1);
            call.timeline.note(at, What::Transfers { leg: number, to: None });
            call.close_hold(at);
            call.is_served_by(talker, at);
            call.served = parties.first().copied().unwrap_or(call.served);
            call.phase = Phase::Bridged { parties, held_since: None, consultation: None };
        });
        self.freed_by_leaving(turn, &before, number, cause);
        self.settle_holds(turn, id);
    }

    /// Who asked leaves while the phone of who was asked rings: the other party waits for it.
    fn leave_to_ringing(&mut self, turn: &mut Turn, before: &Call, number: LegNumber) {
        let Some((parties, Some(consultation))) = before.conversation() else { return };
        let Some(served) = parties.iter().copied().find(|leg| *leg != number) else { return };
        let reach = consultation.reach.clone();
        self.depart(turn, before.id, number, (served, None));
        self.enter(turn, before.id, SegmentKind::Ringing, |_| match reach {
            Reach::Offered(offer) => Phase::Direct { offer },
            // Who talks does not ring.
            Reach::Dialing { leg, until } => Phase::Dialing { leg, until, then: None },
            Reach::Talking { leg } => {
                Phase::Bridged { parties: vec![served, leg], held_since: None, consultation: None }
            }
        });
    }

    /// An agent leaves for good, and the other party waits to be connected. If that comes to
    /// nothing, the agent gets the call back.
    pub(super) fn depart(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        number: LegNumber,
        (served, to): (LegNumber, Option<Arc<str>>),
    ) {
        let Some(before) = self.calls.get(&id).cloned() else { return };
        let at = turn.at;
        self.edit_call(turn, id, |call| {
            call.close_hold(at);
            call.recall = call.legs.get(&number).and_then(|leg| leg.role.agent()).cloned();
            call.let_go(number, Cause::Transferred);
            call.transfers = call.transfers.saturating_add(1);
            call.timeline.note(at, What::Transfers { leg: number, to });
            call.served = served;
            call.tried_people.clear();
            if let Some(leg) = call.legs.get_mut(&served) {
                leg.held_at_desk = false;
            }
            // Until it is routed, within this very command.
            call.phase = Phase::Arriving;
        });
        self.freed_by_leaving(turn, &before, number, Cause::Transferred);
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

pub(super) fn transferred(call: CallId, agent: &AgentId, to: Option<Arc<str>>) -> Happened {
    Happened::Transferred { agent: agent.clone(), call, to }
}

impl Call {
    /// Ends a leg of a call that goes on. One that has ended by itself is not kept.
    pub(super) fn let_go(&mut self, number: LegNumber, cause: Cause) {
        self.drop_leg(number, cause);
        if let Some(LegState::Ended { .. }) = self.legs.get(&number).map(|leg| leg.state) {
            self.legs.remove(&number);
        }
    }
}
