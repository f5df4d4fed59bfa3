//! Wrap-up: how it ends, how it is extended, and that it lasts until a disposition is there that its
//! queue requires.

use crate::agent::{Disposal, LastCall, reasons};
use crate::directory::QueueConfig;
use crate::event::Happened;
use crate::turn::Turn;
use crate::{Agent, AgentId, AgentState, CallId, Center, Millis, Rejected, Reply};

impl Center {
    /// The queue whose disposition an agent still has to give for this call. Who has no desk has
    /// nothing to give it with.
    pub(super) fn awaits_disposition(&self, agent: &Agent, call: CallId) -> Option<&QueueConfig> {
        let LastCall { call: last, queue, disposal } = agent.last_call.as_ref()?;
        let config = self.directory.queues.get(queue.as_ref()?)?;
        let is_missing = *last == call && *disposal != Disposal::Given && agent.session.is_some();
        (is_missing && config.disposition_required).then_some(config)
    }

    /// Refuses what would end a wrap-up whose disposition is missing.
    pub(crate) fn check_disposed(&self, agent: &Agent) -> Result<(), Rejected> {
        match agent.state {
            AgentState::WrapUp { call, .. } if self.awaits_disposition(agent, call).is_some() => {
                Err(Rejected::DispositionMissing { agent: agent.id.clone(), call })
            }
            AgentState::WrapUp { .. }
            | AgentState::LoggedOut { .. }
            | AgentState::NotReady { .. }
            | AgentState::Ready { .. }
            | AgentState::Reserved { .. }
            | AgentState::Ringing { .. }
            | AgentState::Talking { .. }
            | AgentState::Held { .. } => Ok(()),
        }
    }

    pub(super) fn end_wrap_up(&mut self, turn: &mut Turn, id: &AgentId) -> Result<Reply, Rejected> {
        let agent = self.agent_of(id)?;
        if !matches!(agent.state, AgentState::WrapUp { .. }) {
            let (is, needs) = (agent.state.name(), "wrap-up");
            return Err(Rejected::WrongState { agent: id.clone(), is, needs });
        }
        self.check_disposed(agent)?;
        self.become_ready(turn, id);
        Ok(Reply::Done)
    }

    /// The agent needs longer, as long as the queue allows.
    pub(super) fn extend_wrap_up(
        &mut self,
        turn: &mut Turn,
        id: &AgentId,
        seconds: u32,
    ) -> Result<Reply, Rejected> {
        let agent = self.agent_of(id)?;
        let AgentState::WrapUp { since, until, .. } = agent.state else {
            let (is, needs) = (agent.state.name(), "wrap-up");
            return Err(Rejected::WrongState { agent: id.clone(), is, needs });
        };
        let queue = agent.last_call.as_ref().and_then(|last| last.queue.as_ref());
        let config = queue.and_then(|queue| self.directory.queues.get(queue));
        let (usual, more) = config
            .map(|config| (config.wrap_up_seconds, config.wrap_up_extension_seconds))
            .unwrap_or_default();
        let latest = since.plus_seconds(usual).plus_seconds(more);
        let later = until.plus_seconds(seconds).min(latest);
        if later <= until {
            return Err(Rejected::NoLongerWrapUp { agent: id.clone(), max: more });
        }
        self.prolong(turn, id, later);
        Ok(Reply::Done)
    }

    /// The time of a wrap-up is over. Whose disposition is missing stays in it, for a while.
    pub(super) fn wrap_up_is_due(&mut self, turn: &mut Turn, id: &AgentId, call: CallId) {
        let Some(agent) = self.agents.get(id) else { return };
        let Some(config) = self.awaits_disposition(agent, call) else {
            return self.become_ready(turn, id);
        };
        let was_waited = agent.last_call.as_ref().map(|last| last.disposal);
        if was_waited == Some(Disposal::Overdue) {
            let (since, reason) = (turn.at, reasons::DISPOSITION_MISSING.into());
            return self.set_agent(turn, id, AgentState::NotReady { since, reason, until: None });
        }
        let later = turn.at.plus_seconds(config.disposition_seconds);
        self.set_disposal(turn, id, Disposal::Overdue);
        self.prolong(turn, id, later);
    }

    /// A disposition was given. If only that was waited for, the wrap-up is over.
    pub(super) fn disposed(&mut self, turn: &mut Turn, id: &AgentId, call: CallId) {
        let Some(agent) = self.agents.get(id).cloned() else { return };
        let was_waited = agent.last_call.as_ref().map(|last| last.disposal);
        self.set_disposal(turn, id, Disposal::Given);
        let is_in_it = matches!(agent.state, AgentState::WrapUp { call: of, .. } if of == call);
        if is_in_it && was_waited == Some(Disposal::Overdue) {
            self.become_ready(turn, id);
        }
    }

    fn set_disposal(&mut self, turn: &mut Turn, id: &AgentId, disposal: Disposal) {
        self.edit_agent(turn, id, |agent| {
            if let Some(last) = &mut agent.last_call {
                last.disposal = disposal;
            }
        });
    }

    /// The wrap-up goes on until then: the same state, for records too.
    fn prolong(&mut self, turn: &mut Turn, id: &AgentId, later: Millis) {
        self.edit_agent(turn, id, |agent| {
            if let AgentState::WrapUp { until, .. } = &mut agent.state {
                *until = later;
            }
        });
        let Some(state) = self.agents.get(id).map(|agent| agent.state.clone()) else { return };
        turn.tell(id, Happened::AgentChanged { agent: id.clone(), state });
    }
}
