//! Virtual hold: a caller is let go, keeps the place in the queue, and is called when an agent is
//! free.
//!
//! The call stays what it is, one value with one place and one record; only nobody is on the line.
//! An agent is asked to take it as any other call. When the agent is at the phone the customer is
//! called, and until they answer the call is still in the queue: a customer who is not reached costs
//! neither the place nor the agent anything.

use std::sync::Arc;

use super::end::End;
use super::invite::Invitation;
use super::resolve::Origin;
use crate::call::{CallBack, FlowKey, Meanwhile, Stage};
use crate::directory::{CallBacks, Destination};
use crate::event::{Happened, OfferEnd};
use crate::flow::{self, Next};
use crate::leg::Attempt;
use crate::timeline::{Returned, What};
use crate::turn::Turn;
use crate::{
    AgentId, AgentState, Call, CallId, CallResult, Cause, Center, Direction, Index, LegNumber,
    Millis, Phase, QueueId, Role, Route, Side,
};

/// From this version on, another call from its number leaves a callback alone: colleagues share a switchboard's number, and
/// the second caller may hang up before anybody answers.
const KEEPS_CALLBACKS: u8 = 7;

impl Center {
    /// What is next for a caller in a flow; nothing if that was to be called back, and they are let
    /// go.
    pub(super) fn unless_let_go(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        key: &FlowKey,
        mut next: Next,
    ) -> Option<Next> {
        // Steps that lead in a circle here are refused with the flow.
        while let Next::CallBack { number, otherwise, answered } = &next {
            if self.lets_go(turn, id, number.clone()) {
                self.end_dialogue(turn, id, &next);
                return None;
            }
            let flow = Arc::clone(self.flow(key)?);
            next = self.walk(turn, id, |call, context| {
                flow::go_to(&flow, (otherwise.clone(), *answered), &mut call.variables, context)
            });
        }
        self.end_dialogue(turn, id, &next);
        Some(next)
    }

    /// Lets a waiting caller go who is to be called back. False if that cannot be: they wait in no
    /// queue, hide their number, call from an unknown address, no trunk leads there, or a call limit forbids it.
    fn lets_go(&mut self, turn: &mut Turn, id: CallId, number: Option<String>) -> bool {
        let Some(call) = self.calls.get(&id) else { return false };
        let mut number = number.map(Into::into).or_else(|| call.number_of_served());
        // The number of a customer whom we have called is already as it was dialled.
        let dialled = call.legs.get(&call.served).and_then(|leg| leg.attempt.as_ref());
        if self.version() >= 7 && dialled.map(|it| &it.outside.number) != number.as_ref() {
            number = number.and_then(|it| self.dial_string_of_call_back(&it, &call.caller.number));
        }
        let (Phase::Queued { queue, .. }, Some(number)) = (&call.phase, number) else {
            return false;
        };
        let is_agent = call.legs.get(&call.served).is_some_and(|leg| leg.role.agent().is_some());
        if is_agent || self.is_stranger(id) || !self.leads_to_customer(&number) {
            return false;
        }
        let limited = self.limit_on_number(turn.at, &self.payers_of_call_back(call), &number);
        if let Some(limited) = limited {
            self.note_limited(turn, id, limited);
            return false;
        }
        let until = turn.at.plus_seconds(self.call_backs_of(queue).wait_seconds_max);
        self.withdraw_all(turn, id, OfferEnd::CallerLeft);
        let at = turn.at;
        self.edit_call(turn, id, |call| {
            call.recall = None;
            call.let_go(call.served, Cause::FlowEnded);
            call.timeline.note(at, What::ToBeCalledBack { to: Arc::clone(&number) });
            if let Phase::Queued { until: ends, closes, meanwhile, .. } = &mut call.phase {
                // Nobody is on the line whom a closed queue could send on.
                (*ends, *closes) = (Some(until), None);
                let call_back = CallBack { number, tries: 0, rests_until: None };
                *meanwhile = Meanwhile::Away(Box::new(call_back));
            }
        });
        self.tell_call_back(turn, id);
        true
    }

    fn leads_to_customer(&self, number: &str) -> bool {
        match self
            .resolve(Origin::Settings, number)
            .filter(|_| self.emergency_route(number).is_none())
        {
            Some(Destination::Outside(_) | Destination::Inside(Route::Target(_))) => true,
            Some(Destination::Inside(
                Route::Flow(_)
                | Route::Queue(_)
                | Route::Echo
                | Route::Agent(_)
                | Route::Plan(_)
                | Route::Outside(_)
                | Route::Reject(_),
            ))
            | None => false,
        }
    }

    pub(super) fn call_backs_of(&self, queue: &QueueId) -> CallBacks {
        self.directory.queues.get(queue).map(|config| config.call_backs).unwrap_or_default()
    }

    /// For supervisors: it waits, or waits again.
    fn tell_call_back(&self, turn: &mut Turn, id: CallId) {
        let Some(call) = self.calls.get(&id) else { return };
        let (Some(back), Some(queue)) = (call.call_back(), &call.queue) else { return };
        let (queue, number, tries) = (queue.clone(), Arc::clone(&back.number), back.tries);
        let rests_until = back.rests_until;
        turn.announce(Happened::ToBeCalledBack { call: id, queue, number, tries, rests_until });
    }

    /// An agent is at the phone for a customer who was let go: now for the customer.
    pub(super) fn calls_customer(&mut self, turn: &mut Turn, id: CallId, phone: LegNumber) {
        let Some(call) = self.calls.get(&id).cloned() else { return };
        let (Some(offer), Some(back)) = (call.offer_at(phone), call.call_back()) else { return };
        let agent = &offer.agent;
        self.withdraw_others(turn, id, agent);
        let Some(invitation) = self.way_to_customer(turn.at, &call, &back.number) else {
            let limited =
                self.limit_on_number(turn.at, &self.payers_of_call_back(&call), &back.number);
            self.no_way_out(turn, id, Arc::clone(&back.number), limited);
            return self.return_offer(turn, id, agent, Returned::NotReached { status: 503 });
        };
        let (since, until) = (turn.at, turn.at.plus_seconds(invitation.ring_seconds));
        let customer = self.invite(turn, id, invitation);
        self.edit_call(turn, id, |call| {
            if let Some(offer) = call.offer_to_mut(agent) {
                (offer.stage, offer.until) = (Stage::CallsBack { phone, customer }, until);
            }
        });
        self.set_agent(turn, agent, AgentState::Reserved { since, call: id });
        turn.tell(agent, Happened::Delivered { agent: agent.clone(), call: id });
    }

    fn way_to_customer(&self, at: Millis, call: &Call, number: &str) -> Option<Invitation> {
        match self.resolve(Origin::Settings, number)? {
            Destination::Outside(outside) => self.way_out(
                at,
                call,
                Attempt::first(outside, None),
                &self.payers_of_call_back(call),
            ),
            Destination::Inside(Route::Target(uri)) => {
                let shows = Some(call.known_as());
                Some(Invitation { shows, ..Invitation::to(Role::Target, uri) })
            }
            Destination::Inside(
                Route::Flow(_)
                | Route::Queue(_)
                | Route::Echo
                | Route::Agent(_)
                | Route::Plan(_)
                | Route::Outside(_)
                | Route::Reject(_),
            ) => None,
        }
    }

    /// The customer is there, and the agent waits for them.
    pub(super) fn customer_answered(&mut self, turn: &mut Turn, id: CallId, customer: LegNumber) {
        let offer = self.calls.get(&id).and_then(|call| call.offer_calling(customer));
        let Some(phone) = offer.and_then(|offer| offer.stage.leg()) else { return };
        let at = turn.at;
        self.edit_call(turn, id, |call| {
            (call.served, call.called_back) = (customer, Some(customer));
            call.answered.get_or_insert(at);
        });
        self.bridge(turn, id, customer, phone);
    }

    /// The customer was not reached, and the agent is let go. The call rests at its place, or ends
    /// with the last try. One without a free trunk is none.
    pub(super) fn called_in_vain(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        cause: Cause,
        was_called: bool,
    ) {
        let Some(queue) = self.calls.get(&id).and_then(|call| call.queue.clone()) else { return };
        let rules = self.call_backs_of(&queue);
        let rests_until = Some(turn.at.plus_seconds(rules.retry_seconds));
        let tries = self.edit_call(turn, id, |call| {
            let Phase::Queued { meanwhile: Meanwhile::Away(back), .. } = &mut call.phase else {
                return None;
            };
            back.tries = back.tries.saturating_add(was_called.into());
            back.rests_until = rests_until;
            Some(back.tries)
        });
        match tries {
            Some(tries) if tries >= rules.tries => {
                self.end_call(turn, id, End(Side::Called, cause, CallResult::NotReached));
            }
            Some(_) => self.tell_call_back(turn, id),
            None => {}
        }
    }

    /// The customer can be called again.
    pub(super) fn rest_is_over(&mut self, turn: &mut Turn, id: CallId) {
        self.edit_call(turn, id, |call| {
            if let Phase::Queued { meanwhile: Meanwhile::Away(back), .. } = &mut call.phase {
                back.rests_until = None;
            }
        });
        self.tell_call_back(turn, id);
    }

    /// Below [`KEEPS_CALLBACKS`], a call from a number that waits for a callback takes its place, and ends it.
    pub(super) fn takes_up_place(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        queue: &QueueId,
    ) -> Option<(Index, Millis)> {
        let call = self.calls.get(&id).filter(|_| self.version() < KEEPS_CALLBACKS)?;
        let number = Arc::clone(&call.caller.number);
        if call.direction != Direction::Inbound || call.caller.is_hidden() {
            return None;
        }
        let (_, _, kept) = self.directory.number(&number).writings().find_map(|writing| {
            let from = (queue.clone(), writing.into(), CallId(0));
            let first = self.absent.range(from..).next();
            first.filter(|(of, whose, kept)| of == queue && **whose == *writing && *kept != id)
        })?;
        let (kept, before) = (*kept, self.calls.get(kept)?);
        let Phase::Queued { ticket, since, offers, .. } = &before.phase else { return None };
        // Both call each other at this moment: the one who answers decides.
        if offers.iter().any(|offer| offer.stage.customer().is_some()) {
            return None;
        }
        let place = (*ticket, *since);
        self.withdraw_all(turn, kept, OfferEnd::CallerLeft);
        self.note(turn, id, What::TakesPlaceOf { call: kept });
        self.gives_up(turn, id, kept, CallResult::Abandoned);
        Some(place)
    }

    /// A supervisor ends a call whose customer waits to be called back.
    pub(super) fn gives_up_call_back(&mut self, turn: &mut Turn, by: &AgentId, id: CallId) -> bool {
        let waits = self.calls.get(&id).filter(|call| call.call_back().is_some());
        let queue = waits.and_then(|call| call.queue.clone());
        if queue.is_none_or(|queue| self.check_queue_supervisor(by, &queue).is_err()) {
            return false;
        }
        self.end_call(turn, id, End(Side::Agent, Cause::HungUp, CallResult::NotReached));
        true
    }
}

impl Call {
    /// Where the one who waits can be called, as far as that is known.
    fn number_of_served(&self) -> Option<Arc<str>> {
        let leg = self.legs.get(&self.served)?;
        match &leg.role {
            Role::Caller if !self.caller.is_hidden() => Some(Arc::clone(&self.caller.number)),
            Role::Trunk(_) => leg.attempt.as_ref().map(|attempt| attempt.outside.number.clone()),
            Role::Caller | Role::Agent(_) | Role::Target => None,
        }
    }

    /// The number under which the customer knows us: the one that they called, or were called from.
    pub(super) fn known_as(&self) -> Arc<str> {
        match self.direction {
            Direction::Inbound => Arc::clone(&self.called),
            Direction::Outbound => Arc::clone(&self.caller.number),
        }
    }
}
