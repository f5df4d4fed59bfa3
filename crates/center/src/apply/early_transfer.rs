//! A phone completes an attended transfer while its second call still rings. Since version 7.
//!
//! A ringing leg cannot move to another call, and calling again would find the phone busy with the cancelled INVITE. So the
//! second call rings on without its caller, and the customer's call is in [`Phase::Awaiting`]. Whatever happens next in the
//! second call happens to the customer's instead: an answer, a forwarding or a failure.

use std::sync::Arc;

use super::desk::GIVEN_UP;
use super::transfer::transferred;
use crate::call::Meanwhile;
use crate::marks::Exit;
use crate::record::SegmentKind;
use crate::turn::Turn;
use crate::{
    AgentId, CallId, CallResult, Cause, Center, LegNumber, LegState, Phase, QueueId, Side,
};

impl Center {
    /// The agent leaves both calls, and the customer waits for whoever rings in `other`.
    pub(super) fn transfer_early(
        &mut self,
        turn: &mut Turn,
        (agent, id): (&AgentId, CallId),
        (number, served): (LegNumber, LegNumber),
        other: CallId,
    ) {
        let (to, missed_by) = self.edit_call(turn, other, |call| {
            call.rings_for = Some(id);
            if call.legs.get(&LegNumber::FIRST).is_some_and(|leg| leg.state == LegState::Arriving) {
                call.set_leg(LegNumber::FIRST, LegState::Refusing { status: GIVEN_UP });
            }
            call.drop_leg(LegNumber::FIRST, Cause::Transferred);
            if let Phase::Queued { meanwhile, .. } = &mut call.phase {
                *meanwhile = Meanwhile::Music;
            }
            (Arc::clone(&call.called), call.missed_by.clone())
        });
        turn.tell(agent, transferred(id, agent, None));
        self.depart(turn, id, number, (served, Some(to)));
        self.enter(turn, id, SegmentKind::Ringing, |call| {
            call.missed_by = missed_by;
            Phase::Awaiting { other }
        });
    }

    /// The call that has the caller: this one, unless it only rings for another. Then it ends, and that one is ready to be
    /// routed in its place.
    pub(super) fn call_with_caller(&mut self, turn: &mut Turn, other: CallId) -> CallId {
        let Some(id) = self.calls.get(&other).and_then(|call| call.rings_for) else { return other };
        let (tried, missed_by, failure) = self.edit_call(turn, other, |call| {
            (call.tried_people.clone(), call.missed_by.clone(), call.last_dial_failure)
        });
        self.stop_ringing_for(turn, id, other);
        self.edit_call(turn, id, |call| {
            (call.tried_people, call.last_dial_failure) = (tried, failure);
            call.missed_by = missed_by;
            // Until it is routed, within this command.
            call.phase = Phase::Arriving;
        });
        id
    }

    /// Ends the call that rings for `id`. Returns the queue in which it did.
    pub(super) fn stop_ringing_for(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        other: CallId,
    ) -> Option<QueueId> {
        self.calls.get(&other).filter(|call| !call.has_ended())?;
        let queue = self.forget_queue_visit(turn, other);
        self.gives_up(turn, id, other, CallResult::NoAnswer);
        queue
    }

    /// The customer's call ends while `other` still rings. If that is in a queue, they have waited there in vain.
    pub(super) fn stop_awaiting(
        &mut self,
        turn: &mut Turn,
        (id, other): (CallId, CallId),
        by: Side,
    ) {
        let Some(queue) = self.stop_ringing_for(turn, id, other) else { return };
        self.count_entry(turn, &queue);
        if let Some(live) = self.queues.get_mut(&queue) {
            let exit = if by == Side::System { Exit::Overflowed } else { Exit::Abandoned };
            exit.count(&mut live.totals);
        }
        self.edit_call(turn, id, |call| {
            if let Some(last) = call.segments.last_mut() {
                last.kind = SegmentKind::Queue(queue.clone());
            }
            call.queue = Some(queue);
        });
    }

    /// The leg that rang in `other` has answered, and moves to the customer.
    pub(super) fn answered_for(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        (other, leg): (CallId, LegNumber),
    ) {
        let moved = self.move_leg(turn, id, (other, leg), CallResult::NoAnswer);
        let (Some((new, queue)), Some(call)) = (moved, self.calls.get(&id)) else { return };
        let (served, recall) = (call.served, call.recall.clone());
        self.count_in_queue(turn, id, queue.as_ref());
        self.bridge(turn, id, served, new);
        // The agent gets the call back if the far end does not follow it here.
        self.edit_call(turn, id, |call| call.recall = recall);
    }

    /// When nobody rings any more in a queue, the customer takes the place there.
    pub(super) fn settle_early_transfer(&mut self, turn: &mut Turn, other: CallId) {
        let Some(call) = self.calls.get(&other).filter(|call| call.offers().is_empty()) else {
            return;
        };
        if let (Some(id), Some(entry)) = (call.rings_for, call.queue_entry()) {
            self.stop_ringing_for(turn, id, other);
            self.take_place(turn, id, entry, Vec::new());
        }
    }
}
