//! The one answer to whether a person can take a call now, whether a queue, a caller or a colleague asks.

use crate::turn::Turn;
use crate::{Agent, AgentId, AgentState, Call, CallId, Center, LegNumber, Link, Rejected, Role};

/// How a call would come to a person.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Work {
    /// A queue or a campaign offers it.
    Queue,
    /// Their number is dialled. A break does not prevent that.
    Direct,
    /// They are consulted about this call, or get it back. Nor does a wrap-up prevent that.
    Handover(CallId),
    /// The same, but their phone has asked for it by a code.
    PickUp(CallId),
}

/// Why a person cannot take a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Unavailable {
    /// They are signed out, their desk is gone, or no phone of theirs can ring.
    Away,
    /// They are on a break.
    Paused,
    /// They are on the phone, in a wrap-up, or have no room beside their other work.
    Busy,
}

impl Center {
    pub(crate) fn availability(&self, agent: &Agent, work: Work) -> Result<(), Unavailable> {
        let by_name = match work {
            Work::Queue | Work::Direct => None,
            Work::Handover(call) | Work::PickUp(call) => Some(call),
        };
        match agent.state {
            AgentState::LoggedOut { .. } => return Err(Unavailable::Away),
            AgentState::NotReady { .. } if work == Work::Queue => return Err(Unavailable::Paused),
            AgentState::Ready { .. } | AgentState::NotReady { .. } => {}
            AgentState::WrapUp { .. } if by_name.is_some() => {}
            AgentState::WrapUp { .. }
            | AgentState::Reserved { .. }
            | AgentState::Ringing { .. }
            | AgentState::Talking { .. }
            | AgentState::Held { .. } => return Err(Unavailable::Busy),
        }
        if !self.is_reachable(agent) {
            return Err(Unavailable::Away);
        }
        let owes_disposition = by_name.is_some_and(|id| {
            !matches!(agent.state, AgentState::WrapUp { call, .. } if call == id)
                && self.check_disposed(agent).is_err()
        });
        let is_busy = owes_disposition
            || work == Work::Queue && !self.has_room_for_call(&agent.id)
            || !matches!(work, Work::PickUp(_)) && self.is_on_other_line(&agent.id);
        if is_busy { Err(Unavailable::Busy) } else { Ok(()) }
    }

    /// Whether a person of this name is available.
    pub(crate) fn can_take(&self, agent: &AgentId, work: Work) -> bool {
        self.agents.get(agent).is_some_and(|agent| self.availability(agent, work).is_ok())
    }

    /// Has a phone, and a desk that is there or none that is needed.
    pub(crate) fn is_reachable(&self, agent: &Agent) -> bool {
        let Some(config) = self.config_of(&agent.id) else { return false };
        let is_there = match agent.session.and_then(|session| self.sessions.get(&session)) {
            Some(session) => session.link == Link::Live,
            None => config.always_ready || agent.at_phone,
        };
        is_there && self.can_ring(&agent.id)
    }

    /// Whether their phone is in a call that their state does not show.
    pub(crate) fn is_on_other_line(&self, agent: &AgentId) -> bool {
        self.version() >= 7 && self.other_lines.contains_key(agent)
    }

    /// Keeps the index of such calls, and the person's places in their queues.
    pub(crate) fn move_other_line(
        &mut self,
        turn: &mut Turn,
        before: Option<AgentId>,
        after: Option<AgentId>,
    ) {
        for (person, step) in [(before, -1), (after, 1)] {
            let Some(person) = person else { continue };
            let lines =
                self.other_lines.remove(&person).unwrap_or_default().saturating_add_signed(step);
            self.other_lines.extend((lines > 0).then(|| (person.clone(), lines)));
            // While the indexes are rebuilt, agents come last.
            if self.version() >= 7 && self.agent_marks.contains_key(&person) {
                self.move_agent(turn, &person);
            }
        }
    }

    /// The refusal of a transfer or consultation for a person who is not available.
    pub(crate) fn unavailable(&self, agent: &Agent) -> Rejected {
        let is = match agent.state {
            AgentState::Ready { .. } | AgentState::NotReady { .. } if !self.is_reachable(agent) => {
                "not connected"
            }
            AgentState::Ready { .. } | AgentState::NotReady { .. } => "busy",
            ref state @ (AgentState::LoggedOut { .. }
            | AgentState::Reserved { .. }
            | AgentState::Ringing { .. }
            | AgentState::Talking { .. }
            | AgentState::Held { .. }
            | AgentState::WrapUp { .. }) => state.name(),
        };
        Rejected::WrongState { agent: agent.id.clone(), is, needs: "to be there and in no call" }
    }
}

impl Call {
    /// The person whose phone is in this call without binding them: it has dialled a code, or on its second line.
    pub(crate) fn other_line_of(&self) -> Option<&AgentId> {
        let person = self.dialled_by.as_ref()?;
        let leg = self.legs.get(&LegNumber::FIRST)?;
        (leg.role == Role::Caller && leg.state.is_alive()).then_some(person)
    }
}
