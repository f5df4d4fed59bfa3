//! The one way to move a call, whether a desk, a phone or a trunk asks, and whether or not the other side has answered.
//!
//! A call is sent to a number, a slot or a mailbox ([`Onward`]), or left to a consulted party. A phone's attended transfer
//! first becomes such a consultation (`refer`). What follows from the new parties is derived in [`Center::settle_calls`].

use std::sync::Arc;

use super::check_text;
use super::enqueue::QueueEntry;
use super::resolve::Origin;
use super::talk::Talk;
use crate::availability::Work;
use crate::call::{PARK_SECONDS, PARK_SLOTS_MAX, Reach};
use crate::directory::{Destination, PhoneCode};
use crate::event::Happened;
use crate::record::SegmentKind;
use crate::timeline::What;
use crate::turn::Turn;
use crate::{
    AgentId, Call, CallId, Cause, Center, LegNumber, Millis, Phase, QueueId, Rejected, Reply, Route,
};

/// Where a call is sent.
pub(super) enum Onward {
    To(Destination),
    Slot(u16),
    Voicemail(AgentId),
}

/// The person of `mailbox:ID`, by which a desk transfers straight to voicemail.
pub(super) fn named_mailbox(dialled: &str) -> Option<AgentId> {
    AgentId::parse(dialled.strip_prefix("mailbox:")?).ok()
}

impl Center {
    /// Where this person may send a call by dialling this. Nothing has changed yet if they may not.
    pub(super) fn onward(
        &self,
        at: Millis,
        by: &AgentId,
        to: &Arc<str>,
    ) -> Result<Onward, Rejected> {
        check_text(to)?;
        if self.version() >= 7 {
            let mailbox = named_mailbox(to).filter(|person| self.config_of(person).is_some());
            match mailbox.map(PhoneCode::LeaveMessage).or_else(|| self.directory.phone_code(to)) {
                Some(PhoneCode::Slot(slot)) => return self.free_slot(slot).map(Onward::Slot),
                Some(PhoneCode::LeaveMessage(person)) => return Ok(Onward::Voicemail(person)),
                _ => {}
            }
        }
        let destination = self.resolve(Origin::Staff(by), to);
        let destination = destination.ok_or_else(|| Rejected::NoWayTo { number: to.clone() })?;
        self.check_limits(at, by, to)?;
        if let Destination::Inside(route) = &destination {
            self.check_answers(route, to)?;
        }
        Ok(Onward::To(destination))
    }

    /// Refuses a route at which it is already known that nothing will answer.
    pub(super) fn check_answers(&self, route: &Route, to: &Arc<str>) -> Result<(), Rejected> {
        if self.version() < 7 {
            return Ok(());
        }
        if let Route::Reject(_) = route {
            return Err(Rejected::NoWayTo { number: to.clone() });
        }
        let Route::Agent(person) = route else { return Ok(()) };
        let found = self.agent_of(person)?;
        match self.availability(found, Work::Direct) {
            Err(why) if !self.has_stand_in(found, why) => Err(self.unavailable(found)),
            Ok(()) | Err(_) => Ok(()),
        }
    }

    /// This slot, or else the lowest, if it is free.
    pub(super) fn free_slot(&self, wanted: Option<u16>) -> Result<u16, Rejected> {
        let is_free = |slot: &u16| !self.parked.contains_key(slot);
        match wanted {
            None => {
                (1..=PARK_SLOTS_MAX).find(is_free).ok_or(Rejected::NoSlot { max: PARK_SLOTS_MAX })
            }
            Some(0) => Err(Rejected::NoWayTo { number: "*850".into() }),
            Some(slot) => Some(slot).filter(is_free).ok_or(Rejected::SlotTaken { slot }),
        }
    }

    pub(super) fn transfer(
        &mut self,
        turn: &mut Turn,
        agent: &AgentId,
        id: CallId,
        to: Option<Arc<str>>,
    ) -> Result<Reply, Rejected> {
        let talk = self.talk_of(agent, id)?;
        let Some(to) = to else { return self.transfer_to_asked(turn, id, &talk) };
        let served = self.other_of_two(id, &talk)?;
        let onward = self.onward(turn.at, agent, &to)?;
        self.send_away(turn, (agent, id), (talk.leg, served), (Some(to), onward));
        Ok(Reply::Done)
    }

    /// The agent of `leg` leaves, and `served` goes on without them. `to` is what they have dialled.
    pub(super) fn send_away(
        &mut self,
        turn: &mut Turn,
        (agent, id): (&AgentId, CallId),
        (leg, served): (LegNumber, LegNumber),
        (to, onward): (Option<Arc<str>>, Onward),
    ) {
        let told = match onward {
            Onward::Slot(slot) => Happened::Parked { agent: agent.clone(), call: id, slot },
            Onward::To(_) | Onward::Voicemail(_) => transferred(id, agent, to.clone()),
        };
        turn.tell(agent, told);
        self.depart(turn, id, leg, (served, to));
        self.send_on(turn, (agent, id), onward);
    }

    /// Sends a call on that nobody talks in or is offered.
    pub(super) fn send_on(&mut self, turn: &mut Turn, (by, id): (&AgentId, CallId), to: Onward) {
        match to {
            Onward::To(destination) => self.send_to(turn, id, destination),
            Onward::Voicemail(person) => self.take_voicemail(turn, id, &person),
            Onward::Slot(slot) => {
                let until = turn.at.plus_seconds(PARK_SECONDS);
                self.note(turn, id, What::Parked { by: by.clone(), slot });
                self.enter(turn, id, SegmentKind::Park, |_| Phase::Parked { slot, until });
            }
        }
        self.forget_recall_if_arrived(turn, id);
    }

    /// Leaves the call to the consulted party. If that phone still rings, the other party waits for it.
    fn transfer_to_asked(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        talk: &Talk,
    ) -> Result<Reply, Rejected> {
        let call = self.looked_up(id)?;
        if !call.can_leave_to_asked(talk.leg) {
            let needs = "a consulted party, or a number";
            return Err(Rejected::WrongPhase { call: id, is: call.phase_name(), needs });
        }
        self.leave_to_asked(turn, id, talk.leg, Cause::Transferred);
        Ok(Reply::Done)
    }

    /// The party who consults leaves, and the consulted one takes its place.
    pub(super) fn leave_to_asked(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        number: LegNumber,
        cause: Cause,
    ) {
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
        let mut talker = before.legs.get(&asked).and_then(|leg| leg.role.agent()).cloned();
        let at = turn.at;
        self.count_in_queue(turn, id, consultation.queue.as_ref());
        if let Some(talker) = &talker {
            self.serves(turn, id, talker);
        }
        let mut served = parties.first().copied();
        if self.version() >= 7 {
            talker = talker.or_else(|| before.agents_of(parties.iter()).pop());
            served = parties.iter().copied().find(|leg| *leg != asked);
        }
        self.edit_call(turn, id, |call| {
            call.let_go(number, cause);
            call.transfers = call.transfers.saturating_add(1);
            call.timeline.note(at, What::Transfers { leg: number, to: None });
            call.close_hold(at);
            call.is_served_by(talker, at);
            call.served = served.unwrap_or(call.served);
            call.phase = Phase::Bridged { parties, held_since: None, consultation: None };
        });
        self.freed_by_leaving(turn, &before, number, cause);
        self.settle_holds(turn, id);
    }

    /// A consulted agent of this queue now serves the customer, which counts as a call that the queue has answered at once.
    pub(super) fn count_in_queue(&mut self, turn: &mut Turn, id: CallId, queue: Option<&QueueId>) {
        let Some(queue) = queue.filter(|queue| self.queues.contains(queue)) else { return };
        self.count_entry(turn, queue);
        if let Some(live) = self.queues.get_mut(queue) {
            live.totals.answered += 1;
        }
        let at = turn.at;
        self.edit_call(turn, id, |call| {
            call.close_hold(at);
            call.queue = Some(queue.clone());
            call.timeline.note(at, What::Enqueued { queue: queue.clone(), ahead: 0 });
            call.begin_segment(SegmentKind::Queue(queue.clone()), at);
        });
    }

    /// The party who consults leaves while the consulted phone rings. The call goes on as if it had been sent there.
    fn leave_to_ringing(&mut self, turn: &mut Turn, before: &Call, number: LegNumber) {
        let Some((parties, Some(consultation))) = before.conversation() else { return };
        let Some(served) = parties.iter().copied().find(|leg| *leg != number) else { return };
        let (id, reach) = (before.id, consultation.reach.clone());
        self.depart(turn, id, number, (served, None));
        if let Reach::Offered(offer) = &reach {
            let queue = consultation.queue.as_ref();
            if let Some(entry) = queue.and_then(|queue| QueueEntry::now(self, turn, before, queue))
            {
                return self.take_place(turn, id, entry, vec![offer.clone()]);
            }
            if self.version() >= 7 {
                self.edit_call(turn, id, |call| call.tries_person(&offer.agent));
            }
        }
        self.enter(turn, id, SegmentKind::Ringing, |_| match reach {
            Reach::Offered(offer) => Phase::Direct { offer },
            Reach::Dialing { leg, until } => Phase::Dialing { leg, until, then: None },
            // The consulted party has already answered.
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
            // Until it is routed, within this command.
            call.phase = Phase::Arriving;
        });
        self.freed_by_leaving(turn, &before, number, Cause::Transferred);
    }

    /// Derives what follows from the state of each call that this command has changed, so that no way of moving a call can
    /// forget it.
    pub(super) fn settle_calls(&mut self, turn: &mut Turn) {
        if self.version() < 7 {
            return;
        }
        let needs_look = |id: &CallId| {
            self.calls.get(id).is_some_and(|call| {
                call.rings_for.is_some()
                    || call.recall.is_some()
                    || call.legs.values().any(|leg| leg.is_second_phone)
                    || call.recording.is_none() && call.conversation().is_some()
            })
        };
        let ids: Vec<CallId> =
            turn.outcome.touched.calls.iter().copied().filter(needs_look).collect();
        for id in ids {
            self.settle_mobile(turn, id);
            self.settle_early_transfer(turn, id);
            self.settle_recording(turn, id);
            if self.calls.get(&id).is_some_and(|call| call.conversation().is_none()) {
                self.forget_recall_if_arrived(turn, id);
            }
        }
    }
}

pub(super) fn transferred(call: CallId, agent: &AgentId, to: Option<Arc<str>>) -> Happened {
    Happened::Transferred { agent: agent.clone(), call, to }
}

impl Call {
    /// Whether this leg consults, and the others can go on without it.
    pub(crate) fn can_leave_to_asked(&self, leg: LegNumber) -> bool {
        let Some((parties, Some(consultation))) = self.conversation() else { return false };
        consultation.by == leg && (consultation.reach.talking().is_some() || parties.len() == 2)
    }
}
