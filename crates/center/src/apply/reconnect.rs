//! A customer whose agent's side is lost stays on the line, and gets the same agent again or the front of the queue. Since version 6.
//!
//! While the agent's phone only fails to respond, the customer hears a notice and the conversation can simply go on. The phone is
//! given up when its dialog ends, or earlier if a colleague could take over.

use std::sync::Arc;

use super::control::{NOTE, NOTE_BY};
use super::end::End;
use crate::agent::{ALWAYS_READY_PAUSE_SECONDS, After, reasons};
use crate::availability::Work;
use crate::call::LEG_NUMBERS_MAX;
use crate::timeline::{What, Why};
use crate::turn::Turn;
use crate::{
    AgentId, AgentState, Call, CallId, CallResult, Cause, Center, LegNumber, Millis, Phase,
    Rejected, Reply, Side,
};

/// The variable that tells the next agent whose conversation was cut off.
pub(super) const CUT_OFF_FROM: &str = "cut_off_from";

/// How long an agent's phone may take to respond before a colleague is tried: about the length of the notice.
const WAIT_SECONDS: u32 = 6;

/// How often it is checked after that whether there is a colleague.
const CHECK_SECONDS: u32 = 1;

/// The longest wait in a queue that has no limit of its own. It may have closed, so that nobody will come.
pub(super) const QUEUE_SECONDS_MAX: u32 = 600;

impl Call {
    /// The leg of an agent who does not respond and has left a queue's customer alone, and when it may be given up.
    pub(crate) fn unreachable_agent(&self) -> Option<(LegNumber, Millis)> {
        let (parties @ [_, _], None) = self.conversation().filter(|_| self.queue.is_some())? else {
            return None;
        };
        let is_agent = |number| self.legs.get(number).is_some_and(|leg| leg.role.agent().is_some());
        if parties.iter().all(is_agent) {
            return None;
        }
        parties.iter().find_map(|number| {
            let leg = self.legs.get(number).filter(|leg| leg.role.agent().is_some())?;
            Some((*number, leg.unreachable?))
        })
    }

    /// Adds what the agent had written down to the note that the next one sees.
    fn hand_over_note(&mut self, by: &AgentId, version: u8) {
        self.variables.set(CUT_OFF_FROM, by.as_str());
        let Some(written) = self.agent_note.take() else { return };
        let earlier = self.variables.get(NOTE).filter(|note| !note.is_empty());
        let note =
            earlier.map_or_else(|| written.to_string(), |earlier| format!("{written}\n{earlier}"));
        self.variables.set_text(NOTE, &note, version);
        self.variables.set(NOTE_BY, by.as_str());
    }
}

impl Center {
    pub(super) fn is_cut_off(&self, id: CallId) -> bool {
        self.calls.get(&id).is_some_and(|call| call.cut_off_from.is_some())
    }

    /// Keeps the note of an agent who is still talking, in case they are cut off.
    pub(super) fn keep_agent_note(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        by: &AgentId,
        note: Option<&Arc<str>>,
    ) {
        let talks = self.calls.get(&id).is_some_and(|call| call.talking_leg_of(by).is_some());
        if let Some(note) = note.filter(|_| talks && self.version() >= 6) {
            let note = Some(Arc::clone(note)).filter(|note| !note.trim().is_empty());
            self.edit_call(turn, id, |call| call.agent_note = note);
        }
    }

    pub(super) fn leg_unreachable(
        &mut self,
        turn: &mut Turn,
        (id, number): (CallId, LegNumber),
        unreachable: bool,
    ) -> Result<Reply, Rejected> {
        let leg = self.looked_up(id)?.legs.get(&number).filter(|leg| leg.state.is_answered());
        if self.version() < 6 || leg.is_none_or(|leg| leg.unreachable.is_some() == unreachable) {
            return Ok(Reply::Already);
        }
        self.wait_for_leg(turn, (id, number), unreachable.then_some(WAIT_SECONDS));
        self.note(turn, id, What::Unreachable { leg: number, unreachable });
        Ok(Reply::Done)
    }

    fn wait_for_leg(
        &mut self,
        turn: &mut Turn,
        (id, number): (CallId, LegNumber),
        seconds: Option<u32>,
    ) {
        let until = seconds.map(|seconds| turn.at.plus_seconds(seconds));
        self.edit_call(turn, id, |call| {
            if let Some(leg) = call.legs.get_mut(&number) {
                leg.unreachable = until;
            }
        });
    }

    /// The agent is given up if a colleague is free, or if callers wait, who would otherwise get the next free one.
    pub(super) fn agent_is_overdue(&mut self, turn: &mut Turn, call: &Call, number: LegNumber) {
        let has_colleagues = call.queue.as_ref().is_some_and(|queue| {
            self.queues.get(queue).is_some_and(|live| live.length() > 0)
                || self.next_of(queue, call).is_some()
        });
        if !has_colleagues {
            return self.wait_for_leg(turn, (call.id, number), Some(CHECK_SECONDS));
        }
        self.edit_call(turn, call.id, |call| call.drop_leg(number, Cause::Lost));
        self.left(turn, call.id, number, (Side::Agent, Cause::Lost));
    }

    /// The agent's leg `lost` has ended, and left `alone` behind. False if it was not lost, or that is no customer.
    pub(super) fn reconnects(
        &mut self,
        turn: &mut Turn,
        before: &Call,
        (lost, cause): (LegNumber, Cause),
        alone: LegNumber,
    ) -> bool {
        let is_customer = before.legs.get(&alone).is_some_and(|leg| leg.role.agent().is_none());
        let is_lost = matches!(cause, Cause::Lost | Cause::Failed) && self.version() >= 6;
        let Some(leg) = before.legs.get(&lost).filter(|_| is_customer && is_lost) else {
            return false;
        };
        let Some(agent) = leg.role.agent() else { return false };
        let (id, at, is_silent) = (before.id, turn.at, leg.unreachable.is_some());
        let version = self.version();
        self.edit_call(turn, id, |call| {
            call.close_hold(at);
            call.let_go(lost, cause);
            call.timeline.note(at, What::Reconnects { agent: agent.clone() });
            call.hand_over_note(agent, version);
            call.tried_people.clear();
            (call.served, call.cut_off_from) = (alone, Some(agent.clone()));
            // Until it is routed, within this command.
            call.phase = Phase::Arriving;
        });
        // The next caller would ring in vain. The agent says when the phone works again.
        let is_again = before.variables.get(CUT_OFF_FROM) == Some(agent.as_str());
        let is_paused = (is_silent || is_again) && before.queue.is_some();
        if is_paused && self.agents.get(agent).is_some_and(|agent| agent.after == After::Ready) {
            let after = After::NotReady { reason: reasons::PHONE_FAILED.into() };
            self.edit_agent(turn, agent, |agent| agent.after = after);
        }
        self.freed_by_leaving(turn, before, lost, cause);
        // Somebody who is always ready cannot say so, and rests for a moment instead.
        if is_paused
            && self
                .agents
                .get(agent)
                .is_some_and(|agent| matches!(agent.state, AgentState::Ready { .. }))
        {
            let (reason, until) =
                (reasons::PHONE_FAILED.into(), Some(at.plus_seconds(ALWAYS_READY_PAUSE_SECONDS)));
            self.set_agent(turn, agent, AgentState::NotReady { since: at, reason, until });
        }
        if !is_paused
            && !is_again
            && self.can_take(agent, Work::Handover(id))
            && before.next_leg < LEG_NUMBERS_MAX
        {
            self.ring_person(turn, id, agent, Why::LastAgent);
        } else {
            self.reconnects_elsewhere(turn, id);
        }
        true
    }

    /// A customer who was cut off does not get the same agent: the call goes before all others in its queue, or ends with an
    /// apology and a callback entry. False for any other call.
    pub(super) fn reconnects_elsewhere(&mut self, turn: &mut Turn, id: CallId) -> bool {
        let waits = |call: &&Arc<Call>| call.cut_off_from.is_some() && call.tried_people.is_empty();
        let Some(call) = self.calls.get(&id).filter(waits) else { return false };
        match call.queue.clone().filter(|queue| self.queues.contains(queue)) {
            Some(queue) => {
                self.edit_call(turn, id, |call| call.recall = None);
                let place = (turn.index, turn.at);
                self.enqueue_at(turn, id, &queue, (u8::MAX, Some(place)));
            }
            None => self.end_call(turn, id, End(Side::Agent, Cause::Lost, CallResult::Failed)),
        }
        true
    }
}
