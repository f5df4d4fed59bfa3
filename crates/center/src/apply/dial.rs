//! An agent dials: at the desk, where the own phone is invited first, then the number; or at the
//! phone itself.
//!
//! In both cases the first leg is the agent's own, so that queues and colleagues find them in a call:
//! an agent is in one call at a time, which everything else relies on.

use std::sync::Arc;

use super::check_text;
use super::invite::Invitation;
use super::offer::CONNECT_SECONDS;
use super::resolve::Origin;
use crate::agent::{Disposal, LastCall};
use crate::directory::{AnswersOn, Destination};
use crate::event::Happened;
use crate::record::SegmentKind;
use crate::timeline::What;
use crate::turn::Turn;
use crate::{
    Agent, AgentId, AgentState, Arrived, Call, CallId, Center, Direction, LegNumber, NodeId, Party,
    Phase, Rejected, Reply, Role, Wire,
};

/// How long an agent's own phone rings that does not answer by itself, in seconds.
pub(super) const OWN_RING_SECONDS: u32 = 30;

impl Center {
    pub(super) fn dial(
        &mut self,
        turn: &mut Turn,
        id: AgentId,
        (call, salt, owner): (CallId, u64, NodeId),
        to: Arc<str>,
    ) -> Result<Reply, Rejected> {
        check_text(&to)?;
        let config = self.config_of(&id).cloned();
        let config = config.ok_or_else(|| Rejected::NoSuchAgent { agent: id.clone() })?;
        let device = self.phone_for_dialling(&id, call, &to)?;
        let origin =
            if self.progress_of(call).is_some() { Origin::Customer } else { Origin::Staff(&id) };
        let Some(then) = self.resolve(origin, &to) else {
            return Err(Rejected::NoWayTo { number: to });
        };
        self.check_new_call(call, owner)?;
        // The guards have checked a campaign's call.
        if self.progress_of(call).is_none() {
            self.check_limits(turn.at, &id, &to)?;
        }

        let number = config.shows.clone().unwrap_or_else(|| id.as_str().into());
        let caller = Party { number, name: Some(config.name.clone()) };
        let wire = Wire::default();
        let (owner, home) = self.placement(owner);
        let called = to.clone();
        let (trunk, phone, answer_ready) = (None, None, false);
        let begun = Arrived {
            call,
            salt,
            owner,
            home,
            trunk,
            phone,
            caller,
            called,
            wire,
            answer_ready,
            variables: Default::default(),
            is_stranger: false,
        };
        let mut new = Call::new(&begun, turn.at, Direction::Outbound);
        new.agent = Some(id.clone());
        new.timeline.note(turn.at, What::Dialled { agent: id.clone() });
        let screen = self.screen(turn, &new);
        turn.announce(Happened::CallBegan { call: screen.clone() });
        self.insert_call(turn, new);
        if let Destination::Outside(outside) = &then {
            self.note_emergency(turn, call, outside);
        }

        let of_campaign = self.terms_of(call).and_then(|terms| terms.auto_answer);
        let by_itself = of_campaign.unwrap_or(config.answers_on != AnswersOn::Phone);
        let ring_seconds = if by_itself { CONNECT_SECONDS } else { OWN_RING_SECONDS };
        let ring_seconds = self.time_to_answer(&id, ring_seconds);
        let until = turn.at.plus_seconds(ring_seconds);
        let own_phone = Invitation {
            shows: Some(to),
            auto_answer: by_itself,
            ring_seconds,
            ..Invitation::to(Role::Agent(id.clone()), device)
        };
        let leg = self.invite(turn, call, own_phone);
        self.enter(turn, call, SegmentKind::Ringing, |_| Phase::Dialing {
            leg,
            until,
            then: Some(then),
        });
        self.begins_own_call(turn, call, &id);
        self.set_agent(turn, &id, AgentState::Reserved { since: turn.at, call });
        turn.tell(&id, Happened::Dialing { agent: id.clone(), call: screen });
        Ok(Reply::Dialing { call })
    }

    /// The agent's phone, if they may dial now. An emergency call needs neither a sign-in nor a disposition, and tries a
    /// phone that seems to be gone. A campaign's call is never one.
    fn phone_for_dialling(
        &self,
        id: &AgentId,
        call: CallId,
        to: &str,
    ) -> Result<Arc<str>, Rejected> {
        if self.emergency_route(to).is_none() || self.progress_of(call).is_some() {
            self.can_dial(id)?;
            return self.connected_phone(id).cloned();
        }
        if self.agent_of(id)?.is_signed_in() {
            self.in_no_call(id)?;
        }
        self.device_of(id).cloned().ok_or_else(|| Rejected::NoDevice { agent: id.clone() })
    }

    /// Refuses who is not there, is in a call, or has to say what the last one came to.
    pub(super) fn can_dial(&self, id: &AgentId) -> Result<(), Rejected> {
        self.in_no_call(id).and_then(|agent| self.check_disposed(agent))
    }

    /// An agent who is there and in no call.
    pub(super) fn in_no_call(&self, id: &AgentId) -> Result<&Arc<Agent>, Rejected> {
        let agent = self.agent_of(id)?;
        match &agent.state {
            AgentState::NotReady { .. } | AgentState::Ready { .. } | AgentState::WrapUp { .. } => {
                Ok(agent)
            }
            AgentState::LoggedOut { .. }
            | AgentState::Reserved { .. }
            | AgentState::Ringing { .. }
            | AgentState::Talking { .. }
            | AgentState::Held { .. } => {
                let (is, needs) = (agent.state.name(), "to be signed in and in no call");
                Err(Rejected::WrongState { agent: id.clone(), is, needs })
            }
        }
    }

    fn begins_own_call(&mut self, turn: &mut Turn, call: CallId, id: &AgentId) {
        self.edit_agent(turn, id, |agent| {
            agent.last_call = Some(LastCall { call, queue: None, disposal: Disposal::Missing });
            agent.is_called_on();
        });
    }

    /// The agent's phone has dialled by itself. In another call it would be its second line, which is
    /// a caller like others.
    pub(super) fn dials_at_phone(&mut self, turn: &mut Turn, id: CallId, agent: &AgentId) {
        let Some(screen) = self.calls.get(&id).map(|call| self.screen(turn, call)) else { return };
        self.begins_own_call(turn, id, agent);
        turn.tell(agent, Happened::Dialing { agent: agent.clone(), call: screen });
        self.set_agent(turn, agent, AgentState::Talking { since: turn.at, call: id });
        turn.tell(agent, Happened::Delivered { agent: agent.clone(), call: id });
    }

    /// The agent is at the phone: now for the number.
    pub(super) fn own_phone_answered(&mut self, turn: &mut Turn, id: CallId, then: Destination) {
        if !self.may_dial_customer(turn, id) {
            return;
        }

        let first = self.calls.get(&id).and_then(|call| call.legs.get(&LegNumber::FIRST));
        let Some(agent) = first.and_then(|leg| leg.role.agent()).cloned() else { return };
        let since = turn.at;
        self.set_agent(turn, &agent, AgentState::Talking { since, call: id });
        turn.tell(&agent, Happened::Delivered { agent: agent.clone(), call: id });
        self.send_to(turn, id, then);
    }
}
