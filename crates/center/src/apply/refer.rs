//! What an agent's phone asks for by itself: a transfer by REFER (RFC 3515), to a number, or to whom
//! it has reached in another call of its own (Replaces, RFC 3891; RFC 5589 §7).
//!
//! An agent's phone may do what their desk may. Trunks are in `trunk_refer`, and anybody else is refused. Which dialog
//! a Replaces names is the node's business; whose call it is, and whether it can be taken over, is
//! decided here. The leg of who was reached moves into the first call, with its dialog: one call, one
//! owner and one record go on with the customer, and the other call ends. No moment has both.
//!
//! Joining the audio of two calls instead would need two owners who agree for as long as the
//! conversation lasts.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::end::End;
use super::enqueue::QueueEntry;
use super::transfer::{Onward, transferred};
use crate::call::{Consultation, LEG_NUMBERS_MAX, Phase, Reach};
use crate::event::{Happened, OfferEnd};
use crate::record::SegmentKind;
use crate::timeline::What;
use crate::turn::Turn;
use crate::{
    AgentId, CallId, CallResult, Cause, Center, Leg, LegNumber, LegState, PERSONAL_VOICEMAIL,
    QueueId, Rejected, Reply, Role, Side,
};

/// What the phone's other call has to give.
enum Reached {
    /// This leg, which talks with it.
    Somebody(LegNumber),
    /// A place in a queue.
    Place(QueueEntry),
    /// A phone that rings.
    Ringing,
    /// What answers at the number that was dialled.
    Number,
}

impl Center {
    /// The phone of a leg asks that the other party be sent to a number.
    pub(super) fn referred(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        number: LegNumber,
        to: Arc<str>,
    ) -> Result<Reply, Rejected> {
        let Some(agent) = self.who_refers(id, number)? else { return Ok(Reply::Already) };
        self.transfer(turn, &agent, id, Some(to))
    }

    /// The phone of a leg asks that the other party get whom it has reached in another call.
    pub(super) fn referred_with(
        &mut self,
        turn: &mut Turn,
        (id, number): (CallId, LegNumber),
        other: CallId,
    ) -> Result<Reply, Rejected> {
        let Some(agent) = self.who_refers(id, number)? else { return Ok(Reply::Already) };
        let talk = self.talk_of(&agent, id)?;
        let served = self.other_of_two(id, &talk)?;
        let reached = self.reached_by(&agent, id, other)?;
        if self.looked_up(id)?.next_leg >= LEG_NUMBERS_MAX {
            let (what, max) = ("number of legs", usize::from(LEG_NUMBERS_MAX));
            return Err(Rejected::TooLarge { what, size: max, max });
        }
        let (by, legs) = ((&agent, id), (number, served));
        match reached {
            Reached::Somebody(asked) if self.version() < 7 => {
                self.join_in_version_6(turn, by, legs, (other, asked));
            }
            Reached::Somebody(asked) => self.leave_to_reached(turn, by, number, (other, asked)),
            Reached::Ringing => self.transfer_early(turn, by, legs, other),
            Reached::Place(entry) => {
                turn.tell(&agent, transferred(id, &agent, None));
                let to = self.looked_up(other)?.called.clone();
                self.depart(turn, id, number, (served, Some(to)));
                if self.version() >= 7 {
                    self.stop_ringing_for(turn, id, other);
                } else {
                    self.gives_up(turn, id, other, CallResult::Abandoned);
                }
                self.take_place(turn, id, entry, Vec::new());
            }
            Reached::Number => self.send_after(turn, by, legs, other)?,
        }
        Ok(Reply::Done)
    }

    /// Keeps what the headers of a REFER say. The node has checked that a trunk is trusted.
    pub(super) fn referred_variables(
        &mut self,
        turn: &mut Turn,
        (id, number): (CallId, LegNumber),
        variables: &BTreeMap<String, String>,
    ) -> Result<Reply, Rejected> {
        if !self.looked_up(id)?.legs.get(&number).is_some_and(|leg| leg.state.is_answered()) {
            return Ok(Reply::Already);
        }
        let at = turn.at;
        self.edit_call(turn, id, |call| {
            for (name, value) in variables {
                if !call.variables.set(name, value) {
                    let text = "a header of the transfer did not fit into the variables".into();
                    call.timeline.note(at, What::Warning { text });
                }
            }
        });
        Ok(Reply::Done)
    }

    /// The agent whose phone this leg is; None if it is not in the call any more.
    fn who_refers(&self, id: CallId, number: LegNumber) -> Result<Option<AgentId>, Rejected> {
        let leg = self.looked_up(id)?.legs.get(&number).filter(|leg| leg.state.is_answered());
        match leg.map(|leg| leg.role.agent()) {
            None => Ok(None),
            Some(Some(agent)) => Ok(Some(agent.clone())),
            Some(None) => Err(Rejected::MayNotRefer { call: id, leg: number }),
        }
    }

    /// Whom or what the agent's phone has reached in this call of its own.
    fn reached_by(&self, agent: &AgentId, id: CallId, other: CallId) -> Result<Reached, Rejected> {
        let call = self.looked_up(other)?;
        if other == id || call.dialled_by.as_ref() != Some(agent) {
            return Err(Rejected::NotYourCall { call: other, agent: agent.clone() });
        }
        let wrong = |needs| Rejected::WrongPhase { call: other, is: call.phase_name(), needs };
        let is_answered =
            |leg: LegNumber| call.legs.get(&leg).is_some_and(|leg| leg.state.is_answered());
        let rings =
            call.legs.get(&LegNumber::FIRST).is_some_and(|leg| leg.state == LegState::Arriving);
        if self.version() >= 7 && call.other_line_of().is_some() && call.served == LegNumber::FIRST
        {
            let is_offered = call.conversation().is_none() && !call.offers().is_empty();
            if is_offered || matches!(call.phase, Phase::Dialing { .. }) {
                return Ok(Reached::Ringing);
            }
            if let Some(entry) = call.queue_entry() {
                return Ok(Reached::Place(entry));
            }
        }
        if rings && self.version() >= 6 {
            return Ok(Reached::Number);
        }
        if !is_answered(LegNumber::FIRST) || call.served != LegNumber::FIRST {
            return Err(wrong("to be answered and with the phone that dialled"));
        }
        match &call.phase {
            Phase::Bridged { parties, consultation, .. } => {
                match (parties.as_slice(), consultation) {
                    (&[LegNumber::FIRST, asked], None) if is_answered(asked) => {
                        Ok(Reached::Somebody(asked))
                    }
                    (_, _) => Err(wrong("a conversation of two without a consultation")),
                }
            }
            Phase::Queued { .. } => Ok(call.queue_entry().map_or(Reached::Number, Reached::Place)),
            Phase::Ivr { .. }
            | Phase::Direct { .. }
            | Phase::Dialing { .. }
            | Phase::Parked { .. }
            | Phase::Echo
            | Phase::Awaiting { .. }
            | Phase::Listening { .. } => Ok(Reached::Number),
            Phase::Arriving | Phase::Ended { .. } => Err(wrong("to go on")),
        }
    }

    /// The party that the phone has reached becomes the consulted party of this call, and gets it as from a desk.
    fn leave_to_reached(
        &mut self,
        turn: &mut Turn,
        (agent, id): (&AgentId, CallId),
        number: LegNumber,
        from: (CallId, LegNumber),
    ) {
        let Some((leg, queue)) = self.move_leg(turn, id, from, CallResult::Answered) else {
            return;
        };
        let consultation = Consultation::new(number, Reach::Talking { leg });
        self.set_consultation(turn, id, Consultation { queue, ..consultation });
        self.leave_to_asked(turn, id, number, Cause::Transferred);
        // The agent gets the call back if the far end does not follow it here.
        let talker = self.edit_call(turn, id, |call| {
            call.recall = Some(agent.clone());
            call.agents_of([leg].iter()).pop()
        });
        if let Some(talker) = talker {
            self.settle_recording(turn, id);
            self.comes_to_talk(turn, id, &talker);
            self.settle_holds(turn, id);
        }
    }

    /// Moves an answered leg from a phone's second call, which ends, into this one. Returns its new number, and the queue
    /// that had found it.
    pub(super) fn move_leg(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        (other, asked): (CallId, LegNumber),
        result: CallResult,
    ) -> Option<(LegNumber, Option<QueueId>)> {
        let customer = self.calls.get(&id)?.customer();
        let was_talking = self.calls.get(&other)?.conversation().is_some();
        let mut leg = self.take_leg(turn, (other, asked))?;
        let queue = self.forget_queue_visit(turn, other);
        self.gives_up(turn, id, other, result);
        if let Some(talker) = leg.role.agent() {
            leg.shows = customer;
            if was_talking {
                turn.tell(talker, moved_on(talker, other));
            }
        }
        let at = turn.at;
        let new = self.edit_call(turn, id, |call| {
            if let Role::Trunk(trunk) = &leg.role {
                call.trunk = Some(trunk.clone());
            }
            let new = call.add_leg(leg);
            call.timeline.note(at, What::CameFrom { leg: new, call: other });
            new
        });
        self.move_charge(turn, (other, asked), (id, new));
        Some((new, queue))
    }

    /// A phone's second call is about to end. If it waits in a queue or was answered there, that counts for the customer
    /// instead. Returns that queue.
    pub(super) fn forget_queue_visit(&mut self, turn: &mut Turn, other: CallId) -> Option<QueueId> {
        let call = self.calls.get(&other)?;
        let (queue, waits) = (call.queue.clone()?, call.is_queued());
        let position = call.segments.len().checked_sub(if waits { 1 } else { 2 })?;
        let is_there = waits || call.conversation().is_some();
        if !is_there || call.segments[position].kind != SegmentKind::Queue(queue.clone()) {
            return None;
        }
        if waits {
            self.withdraw_all(turn, other, OfferEnd::CallEnded);
        }
        self.edit_call(turn, other, |call| {
            (call.queue, call.segments[position].kind) = (None, SegmentKind::Ringing);
            if waits {
                // Until it ends, within this command.
                call.phase = Phase::Arriving;
            }
        });
        let totals = &mut self.queues.get_mut(&queue)?.totals;
        let exits = if waits { &mut totals.overflowed } else { &mut totals.answered };
        *exits = exits.checked_sub(1)?;
        totals.entered -= 1;
        turn.outcome.touched.queues.insert(queue.clone());
        Some(queue)
    }

    /// Takes a leg out of its call, which ends. Its dialog goes on where it goes.
    pub(super) fn moves_out(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        (other, asked): (CallId, LegNumber),
        result: CallResult,
    ) -> Option<Leg> {
        let leg = self.take_leg(turn, (other, asked));
        self.gives_up(turn, id, other, result);
        leg
    }

    fn take_leg(&mut self, turn: &mut Turn, (other, asked): (CallId, LegNumber)) -> Option<Leg> {
        self.edit_call(turn, other, |call| {
            call.moved = Some(asked);
            let leg = call.legs.remove(&asked)?;
            let lives_elsewhere = leg.lives_elsewhere.saturating_add(call.epoch).saturating_add(1);
            Some(Leg { lives_elsewhere, muted: false, held_at_desk: false, keys: None, ..leg })
        })
    }

    /// A call is over whose phone, or place, goes on in another one.
    pub(super) fn gives_up(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        other: CallId,
        result: CallResult,
    ) {
        let at = turn.at;
        self.edit_call(turn, other, |call| {
            (call.recall, call.rings_for) = (None, None);
            call.timeline.note(at, What::WentTo { call: id });
        });
        // Not by the caller, so that the queue does not count it as given up.
        let by = if result == CallResult::Answered { Side::Caller } else { Side::System };
        self.end_call(turn, other, End(by, Cause::Transferred, result));
    }

    /// Nobody talks with the phone there: the other party is sent to the number that it dialled, or to the mailbox that it
    /// has reached.
    fn send_after(
        &mut self,
        turn: &mut Turn,
        (agent, id): (&AgentId, CallId),
        legs: (LegNumber, LegNumber),
        other: CallId,
    ) -> Result<(), Rejected> {
        let call = self.looked_up(other)?;
        let (to, rings) = (call.called.clone(), self.version() >= 6 && call.answered.is_none());
        let in_voicemail =
            call.in_flow().is_some_and(|place| &*place.flow.name == PERSONAL_VOICEMAIL);
        let onward = match call.missed_by.clone().filter(|_| in_voicemail && self.version() >= 7) {
            Some(person) => Onward::Voicemail(person),
            None => self.onward(turn.at, agent, &to)?,
        };
        // First, so that an agent who rings there is free to be asked again.
        let result = if rings { CallResult::NoAnswer } else { CallResult::IvrCompleted };
        self.gives_up(turn, id, other, result);
        self.send_away(turn, (agent, id), legs, (Some(to), onward));
        Ok(())
    }
}

/// Tells an agent that the call in which they were consulted is over, because they get the customer's.
pub(super) fn moved_on(agent: &AgentId, call: CallId) -> Happened {
    let (agent, by, cause) = (agent.clone(), Side::Caller, Cause::Transferred);
    Happened::Cleared { agent, call, by, cause, wrap_up_until: None, failure: None }
}
