//! The paths that version 7 replaced. Clusters and logs of version 6 and older still take them, so nothing here changes.

use super::refer::moved_on;
use super::transfer::transferred;
use crate::directory::Destination;
use crate::numbering::dial_string;
use crate::record::SegmentKind;
use crate::timeline::What;
use crate::turn::Turn;
use crate::{AgentId, CallId, CallResult, Cause, Center, LegNumber, Phase, Role};

impl Center {
    /// Where a number leads, whoever it comes from.
    pub(super) fn destination_in_version_6(&self, number: &str) -> Option<Destination> {
        if self.version() < 5 || self.directory.is_ours(number) {
            return self.directory.destination(number);
        }
        let number = dial_string(number)?;
        let with_prefix = || self.directory.outside_with_prefix(&number).map(Destination::Outside);
        let as_written = self.directory.destination(&number);
        if matches!(&as_written, Some(Destination::Outside(way)) if self.truncates_emergency_number(way))
        {
            return None;
        }
        if matches!(&as_written, Some(Destination::Outside(way)) if self.directory.garbles(way)) {
            return with_prefix().or(as_written);
        }
        as_written.or_else(with_prefix)
    }

    /// The leg of who was reached moves into the call, and takes the agent's place.
    pub(super) fn join_in_version_6(
        &mut self,
        turn: &mut Turn,
        (agent, id): (&AgentId, CallId),
        (number, served): (LegNumber, LegNumber),
        (other, asked): (CallId, LegNumber),
    ) {
        let Some(before) = self.calls.get(&id).cloned() else { return };
        let moved = self.moves_out(turn, id, (other, asked), CallResult::Answered);
        let Some(mut leg) = moved else { return };
        if self.version() >= 6 && leg.role.agent().is_some() {
            leg.shows = before.customer();
        }
        turn.tell(agent, transferred(id, agent, None));
        self.move_charge(turn, (other, asked), (id, LegNumber(before.next_leg)));
        let (at, talker) = (turn.at, leg.role.agent().cloned());
        self.edit_call(turn, id, |call| {
            call.let_go(number, Cause::Transferred);
            call.transfers = call.transfers.saturating_add(1);
            call.timeline.note(at, What::Transfers { leg: number, to: None });
            call.close_hold(at);
            call.begin_segment(SegmentKind::Talk(talker.clone()), at);
            if let Role::Trunk(trunk) = &leg.role {
                call.trunk = Some(trunk.clone());
            }
            let new = call.add_leg(leg);
            call.timeline.note(at, What::CameFrom { leg: new, call: other });
            if talker.is_some() {
                call.agent = talker.clone();
            }
            call.served = served;
            // If the other party does not join this call, it returns to the agent.
            call.recall = Some(agent.clone());
            let parties = vec![served, new];
            call.phase = Phase::Bridged { parties, held_since: None, consultation: None };
        });
        self.freed_by_leaving(turn, &before, number, Cause::Transferred);
        if let Some(talker) = talker {
            turn.tell(&talker, moved_on(&talker, other));
            self.begin_talk(turn, id, &talker);
        }
        self.settle_holds(turn, id);
    }
}
