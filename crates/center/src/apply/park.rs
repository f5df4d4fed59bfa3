//! Calls are parked in numbered slots, and picked up from there by any agent.

use super::transfer::Onward;
use crate::availability::Work;
use crate::call::LEG_NUMBERS_MAX;
use crate::record::SegmentKind;
use crate::timeline::What;
use crate::turn::Turn;
use crate::{Agent, AgentId, AgentState, CallId, Center, Phase, Rejected, Reply};

impl Center {
    /// The call that is parked in this slot, or else in the lowest.
    #[must_use]
    pub fn parked_in(&self, slot: Option<u16>) -> Option<(u16, CallId)> {
        let mut parked = self.parked.iter().map(|(slot, id)| (*slot, *id));
        parked.find(|(of, _)| slot.is_none_or(|slot| slot == *of))
    }

    /// The agent leaves, and the other party waits in the lowest free slot, with music. If nobody
    /// picks it up in time it goes back to the agent.
    pub(super) fn park(
        &mut self,
        turn: &mut Turn,
        agent: &AgentId,
        id: CallId,
    ) -> Result<Reply, Rejected> {
        let talk = self.talk_of(agent, id)?;
        let (served, slot) = (self.other_of_two(id, &talk)?, self.free_slot(None)?);
        self.send_away(turn, (agent, id), (talk.leg, served), (None, Onward::Slot(slot)));
        Ok(Reply::Parked { slot })
    }

    /// An agent takes what is in a slot.
    pub(super) fn pick_up(
        &mut self,
        turn: &mut Turn,
        agent: &AgentId,
        slot: u16,
    ) -> Result<Reply, Rejected> {
        let state = self.agent_of(agent)?.state.clone();
        let id = *self.parked.get(&slot).ok_or(Rejected::EmptySlot { slot })?;
        if !self.can_take(agent, Work::Handover(id)) {
            let (is, needs) = (state.name(), "to be signed in, with a phone, and in no call");
            return Err(Rejected::WrongState { agent: agent.clone(), is, needs });
        }
        let call = self.looked_up(id)?;
        if call.next_leg >= LEG_NUMBERS_MAX {
            let (what, max) = ("number of legs", usize::from(LEG_NUMBERS_MAX));
            return Err(Rejected::TooLarge { what, size: max, max });
        }
        self.note(turn, id, What::PickedUp { by: agent.clone(), slot });
        let offer = self.invite_at_once(turn, id, agent);
        self.enter(turn, id, SegmentKind::Ringing, |_| Phase::Direct { offer });
        self.hold_agent_for(turn, id, agent);
        let since = turn.at;
        self.edit_agent(turn, agent, Agent::is_called_on);
        self.set_agent(turn, agent, AgentState::Reserved { since, call: id });
        Ok(Reply::Done)
    }
}
