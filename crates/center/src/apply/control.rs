//! What an agent does with a conversation without changing who is in it: mute, keys, a pause of
//! the recording, a note; and where a call goes that rings: deflection.

use std::sync::Arc;

use super::at_most;
use super::offer::CONNECT_SECONDS;
use super::transfer::Onward;
use crate::call::{KEYS_MAX, Keys, Offer, Stage};
use crate::event::{Happened, OfferEnd};
use crate::flow::{Limit, VARIABLES_MAX};
use crate::timeline::What;
use crate::turn::Turn;
use crate::{AgentId, Call, CallId, Cause, Center, LegNumber, Phase, Rejected, Reply};

/// The variables with the note for the next colleague, and who left it.
pub(super) const NOTE: &str = "handover_note";
pub(super) const NOTE_BY: &str = "handover_by";

impl Center {
    /// The agent is not heard, or again.
    pub(super) fn mute(
        &mut self,
        turn: &mut Turn,
        agent: &AgentId,
        id: CallId,
        muted: bool,
    ) -> Result<Reply, Rejected> {
        let number = self.talking_leg(agent, id)?;
        let at = turn.at;
        let changed = self.edit_call(turn, id, |call| {
            let leg = call.legs.get_mut(&number).filter(|leg| leg.muted != muted)?;
            leg.muted = muted;
            call.timeline.note(at, What::Muted { leg: number, muted });
            Some(())
        });
        if changed.is_none() {
            return Ok(Reply::Already);
        }
        turn.tell(agent, Happened::Muted { agent: agent.clone(), call: id, muted });
        Ok(Reply::Done)
    }

    /// Keys are pressed for everybody whom the agent's voice reaches.
    pub(super) fn send_keys(
        &mut self,
        turn: &mut Turn,
        agent: &AgentId,
        id: CallId,
        keys: Arc<str>,
    ) -> Result<Reply, Rejected> {
        let is_key = |key: char| matches!(key, '0'..='9' | '*' | '#' | 'A'..='D');
        if keys.is_empty() || keys.len() > KEYS_MAX || !keys.chars().all(is_key) {
            return Err(Rejected::NotKeys { max: KEYS_MAX });
        }
        let number = self.talking_leg(agent, id)?;
        let call = self.looked_up(id)?;
        let hearers = call.hearers_of_keys(number);
        if hearers.is_empty() {
            let (is, needs) = (call.phase_name(), "another party who can hear the keys");
            return Err(Rejected::WrongPhase { call: id, is, needs });
        }
        let (at, seq, count) = (turn.at, turn.index, super::count(keys.len()));
        self.edit_call(turn, id, |call| {
            let epoch = call.epoch;
            for leg in &hearers {
                if let Some(leg) = call.legs.get_mut(leg) {
                    leg.keys = Some(Keys { seq, epoch, keys: keys.clone() });
                }
            }
            call.timeline.note(at, What::Pressed { leg: number, count });
        });
        Ok(Reply::Done)
    }

    /// The note goes with the call as one of its variables, to every screen that is offered it.
    pub(super) fn leave_note(
        &mut self,
        turn: &mut Turn,
        by: &AgentId,
        id: CallId,
        note: &str,
    ) -> Result<Reply, Rejected> {
        Limit::of_value(self.version()).check("note", note)?;
        let call = self.looked_up(id)?;
        if let Err(not_in_it) = self.talking_leg(by, id) {
            self.check_reaches(by, call).map_err(|_| not_in_it)?;
        }
        if call.has_ended() {
            let (is, needs) = (call.phase_name(), "a call that goes on");
            return Err(Rejected::WrongPhase { call: id, is, needs });
        }
        let mut variables = call.variables.clone();
        let is_set = variables.set_text(NOTE, note.trim(), self.version());
        if !(is_set && variables.set(NOTE_BY, by.as_str())) {
            at_most("list of variables", VARIABLES_MAX + 1, VARIABLES_MAX)?;
        }
        self.edit_call(turn, id, |call| call.variables = variables);
        Ok(Reply::Done)
    }

    /// The recording stops, and later goes on in the same file behind a marked gap.
    pub(super) fn pause_recording(
        &mut self,
        turn: &mut Turn,
        agent: &AgentId,
        id: CallId,
        paused: bool,
    ) -> Result<Reply, Rejected> {
        self.talking_leg(agent, id)?;
        let call = self.looked_up(id)?;
        if call.recording.is_none() {
            let (is, needs) = ("not recorded", "a recording");
            return Err(Rejected::WrongPhase { call: id, is, needs });
        }
        if call.recording_paused == paused {
            return Ok(Reply::Already);
        }
        let (at, by) = (turn.at, agent.clone());
        self.edit_call(turn, id, |call| {
            call.recording_paused = paused;
            call.timeline.note(at, What::RecordingPaused { by, paused });
        });
        turn.tell(agent, Happened::RecordingPaused { agent: agent.clone(), call: id, paused });
        Ok(Reply::Done)
    }

    /// A call that rings goes to another number. Its agent goes back to what they were; if nobody
    /// takes it there, they are asked once more, if the caller is waiting.
    pub(super) fn deflect(
        &mut self,
        turn: &mut Turn,
        agent: &AgentId,
        id: CallId,
        to: Arc<str>,
    ) -> Result<Reply, Rejected> {
        let offer = self.offer_to(agent, id)?;
        let call = self.looked_up(id)?;
        if !call.can_be_deflected(&offer) {
            let needs = "a ringing call with a caller on the line, not a consultation";
            let is = call.phase_name();
            return Err(Rejected::WrongPhase { call: id, is, needs });
        }
        let onward = self.onward(turn.at, agent, &to)?;
        // It may not even be answered yet.
        if let Onward::Slot(_) = onward {
            return Err(Rejected::NoWayTo { number: to });
        }
        self.withdraw_others(turn, id, agent);
        let at = turn.at;
        self.edit_call(turn, id, |call| {
            call.close_ring(at);
            if let Some(leg) = offer.stage.leg() {
                call.drop_leg(leg, Cause::Withdrawn);
            }
            call.timeline.note(at, What::Deflected { agent: agent.clone(), to });
            call.recall = Some(agent.clone());
            // Until it is routed, within this very command.
            call.phase = Phase::Arriving;
        });
        let why = OfferEnd::Deflected;
        turn.tell(
            agent,
            Happened::OfferEnded { agent: agent.clone(), call: id, why, failure: None },
        );
        self.release_agent(turn, agent, None);
        self.send_on(turn, (agent, id), onward);
        Ok(Reply::Done)
    }

    /// An offer to an agent who has said that they take it: the phone is invited, and answers by
    /// itself where it can.
    pub(super) fn invite_at_once(&mut self, turn: &mut Turn, id: CallId, agent: &AgentId) -> Offer {
        let seconds = self.time_to_answer(agent, CONNECT_SECONDS);
        let leg = self.invite_phone(turn, id, agent, seconds);
        self.edit_call(turn, id, |call| {
            if let Some(leg) = call.legs.get_mut(&leg) {
                leg.auto_answer = !leg.is_mobile();
            }
        });
        let until = turn.at.plus_seconds(seconds);
        let (agent, since) = (agent.clone(), turn.at);
        Offer { agent, since, until, stage: Stage::Accepted(leg) }
    }
}

impl Call {
    /// The legs that get the keys of this one.
    pub(crate) fn hearers_of_keys(&self, number: LegNumber) -> Vec<LegNumber> {
        let others =
            self.legs.keys().copied().filter(|leg| *leg != number && !self.is_supervisor(*leg));
        others.filter(|leg| self.hears_apart(*leg).voices().any(|voice| voice == number)).collect()
    }

    /// Whether it still rings, with a caller on the line.
    pub(crate) fn can_be_deflected(&self, offer: &Offer) -> bool {
        matches!(offer.stage, Stage::Desk | Stage::Phone(_))
            && self.conversation().is_none()
            && self.call_back().is_none()
    }
}
