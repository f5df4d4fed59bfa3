//! Who is there in a conversation of several: its agents are told, and one of them can let another
//! party out.
//!
//! Not here: who joins and leaves by themselves ([`super::talk`]).

use crate::event::{Happened, Talker};
use crate::timeline::What;
use crate::turn::Turn;
use crate::{AgentId, CallId, Cause, Center, LegNumber, Rejected, Reply};

impl Center {
    /// One of the others has to leave a conference. Two who talk end their call instead, and who is
    /// only asked is let go by [`crate::AgentCommand::Reconnect`].
    pub(super) fn drop_party(
        &mut self,
        turn: &mut Turn,
        (agent, id): (&AgentId, CallId),
        party: LegNumber,
    ) -> Result<Reply, Rejected> {
        let talk = self.talk_of(agent, id)?;
        let asked = talk.consultation.as_ref().and_then(|asked| asked.reach.leg());
        if !talk.parties.contains(&party) && asked != Some(party) {
            return Ok(Reply::Already);
        }
        if party == talk.leg || asked == Some(party) || talk.parties.len() < 3 {
            let needs = "a conference, and one of its other parties";
            return Err(Rejected::WrongPhase {
                call: id,
                is: self.looked_up(id)?.phase_name(),
                needs,
            });
        }
        let at = turn.at;
        self.edit_call(turn, id, |call| {
            call.timeline.note(at, What::Dropped { leg: party, by: agent.clone() });
        });
        if talk.consultation.is_some_and(|consultation| consultation.by == party) {
            self.consultation_ends(turn, id, Cause::Withdrawn);
        }
        let others = talk.parties.into_iter().filter(|leg| *leg != party).collect();
        self.go_on_without(turn, id, (party, Cause::Withdrawn), others);
        Ok(Reply::Done)
    }

    /// Tells the agents of a conversation who is in it now.
    pub(super) fn tell_who_talks(&self, turn: &mut Turn, id: CallId) {
        let Some(call) = self.calls.get(&id) else { return };
        let Some((parties, _)) = call.conversation() else { return };
        let talkers = parties.iter().filter_map(|number| {
            let leg = call.legs.get(number)?;
            let agent = leg.role.agent().cloned();
            let is_caller = leg.role == crate::Role::Caller;
            let number_of = if is_caller { &call.caller.number } else { &leg.target };
            Some(Talker { leg: *number, agent, number: number_of.clone() })
        });
        let talkers: Vec<Talker> = talkers.collect();
        for agent in call.agents_of(parties.iter()) {
            let talkers = talkers.clone();
            turn.tell(&agent, Happened::Conferenced { agent: agent.clone(), call: id, talkers });
        }
    }
}
