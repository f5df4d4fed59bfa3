//! A state that begins again elsewhere, restored from a backup.
//!
//! No command: nobody else has this state yet. What was of the old place ends here, so that the new
//! one neither speaks to callers who talk with the old one nor takes its addresses: the calls, each
//! with its record, and the nodes with their service addresses and registrations. What people
//! configured, queues' figures, messages and phones stay.

use super::end::End;
use crate::leg::Cause;
use crate::record::{CallResult, Side};
use crate::timeline::What;
use crate::turn::Turn;
use crate::{AgentId, CallId, Center, Index, NodeId, Outcome};

/// Who ends the calls, in their timelines.
const ENDED_BY: &str = "restore";

impl Center {
    /// Leaves the old place, as if by a command at this index. The outcome has the records.
    ///
    /// # Panics
    /// Never: the name is one.
    pub fn begin_elsewhere(&mut self, index: Index) -> Outcome {
        self.index = index;
        let mut turn = Turn::new(index, self.at);
        let nodes: Vec<NodeId> = self.nodes.keys().copied().collect();
        for node in &nodes {
            self.node_lost(&mut turn, *node, 0);
            self.forget_what_it_saw(&mut turn, *node);
        }
        let calls: Vec<CallId> = self.calls.keys().copied().collect();
        let by = AgentId::parse(ENDED_BY).expect("it is a name");
        for id in &calls {
            if self.calls.get(id).is_none_or(|call| call.has_ended()) {
                continue;
            }
            let at = turn.at;
            self.edit_call(&mut turn, *id, |call| {
                // It does not go back to who sent it away.
                (call.recall, call.cut_off_from) = (None, None);
                call.timeline.note(at, What::EndedByHand { by: by.clone() });
            });
            let end = End(Side::System, Cause::Lost, CallResult::Failed);
            self.end_call(&mut turn, *id, end);
        }
        self.settle_supervisions(&mut turn);
        self.note_deserted(&mut turn);
        self.distribute(&mut turn);
        self.settle_charges(&mut turn);
        self.stamp_timelines(&mut turn);
        for id in calls {
            self.remove_call(&mut turn, id);
        }
        self.nodes.clear();
        self.homes.clear();
        self.trunk_standings.clear();
        self.trunk_statuses.clear();
        turn.outcome
    }
}
