//! What comes after a conversation: the customer whom the agent leaves goes into the flow that the
//! queue has for that, and is asked how it was.
//!
//! Only whom an agent leaves alone. Who was transferred is with somebody else by then, and is asked
//! when that one leaves.

use std::sync::Arc;

use crate::timeline::What;
use crate::turn::Turn;
use crate::{Call, CallId, Cause, Center, Direction, LegNumber, Phase, Role};

impl Center {
    /// The agent of the leg `left` has left `alone` behind. False if no flow is to follow, and the
    /// call is to end.
    pub(super) fn goes_on_after(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        (left, cause): (LegNumber, Cause),
        alone: LegNumber,
    ) -> bool {
        let Some(before) = self.calls.get(&id).cloned() else { return false };
        let Some(flow) = self.after_flow(&before, alone) else { return false };
        let at = turn.at;
        self.edit_call(turn, id, |call| {
            call.close_hold(at);
            call.let_go(left, cause);
            call.timeline.note(at, What::Leaves { leg: left, cause });
            call.served = alone;
            if let Some(leg) = call.legs.get_mut(&alone) {
                (leg.held_at_desk, leg.muted) = (false, false);
            }
            // Until the flow begins, within this very command.
            call.phase = Phase::Arriving;
        });
        self.freed_by_leaving(turn, &before, left, cause);
        self.begin_flow(turn, id, &flow);
        true
    }

    /// The flow for a customer who is left alone; who was called to help is not asked.
    fn after_flow(&self, call: &Call, alone: LegNumber) -> Option<Arc<str>> {
        let leg = call.legs.get(&alone).filter(|leg| leg.state.is_alive())?;
        let is_customer = match call.direction {
            Direction::Inbound => leg.role == Role::Caller,
            Direction::Outbound => leg.role.agent().is_none(),
        };
        let queue = call.queue.as_ref().filter(|_| is_customer)?;
        self.directory.queues.get(queue)?.after_flow.clone()
    }
}
