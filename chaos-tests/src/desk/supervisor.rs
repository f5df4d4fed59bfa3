//! What a supervisor does of their own accord who is in no call: with agents, and with those who
//! wait. What they do in another's conversation is in [`super::talk`].

use tandem_center::directory::Role;
use tandem_center::{Agent, AgentCommand, AgentId, CallId, Command, SupervisionMode, WantedState};

use super::{Desk, View};
use crate::random::Random;

#[derive(Clone, Copy, Debug)]
enum Act {
    Supervise,
    ForceState,
    ForceLogOut,
    Prioritise,
    Move,
}

/// Of a thousand looks at the screen, so many lead to this.
const ACTS: [(u64, Act); 5] = [
    (100, Act::Supervise),
    (6, Act::ForceState),
    (3, Act::ForceLogOut),
    (30, Act::Prioritise),
    (20, Act::Move),
];

impl Desk {
    /// Something about others, if this is a supervisor and the screen shows any.
    pub(super) fn supervise(&self, view: &View<'_>, random: &mut Random) -> Option<Command> {
        let role = view.center.directory().agents.get(&self.agent)?.role;
        let act = if role > Role::Agent { random.one_of(&ACTS)? } else { return None };
        let (agent, command) = self.signed();
        Some(match act {
            Act::Supervise => {
                let of = any_agent(view, random, |other| {
                    let call = other.state.call().and_then(|call| view.center.call(call));
                    call.is_some_and(|call| call.talking_leg_of(&other.id).is_some())
                })?;
                AgentCommand::Supervise { of, mode: mode(random) }.by(agent, command)
            }
            Act::ForceState => {
                let of = any_agent(view, random, Agent::is_signed_in)?;
                let state = match random.percent(60) {
                    true => WantedState::Ready,
                    false => WantedState::NotReady { reason: "meeting".into() },
                };
                AgentCommand::ForceState { of, state }.by(agent, command)
            }
            Act::ForceLogOut => {
                let of = any_agent(view, random, |other| other.session.is_some())?;
                AgentCommand::ForceLogOut { of }.by(agent, command)
            }
            Act::Prioritise => {
                let call = any_caller(view, random)?;
                let priority = random.percent(60).then(|| random.below(4) as u8);
                AgentCommand::Prioritise { call, priority }.by(agent, command)
            }
            Act::Move => {
                let call = any_caller(view, random)?;
                let queues: Vec<_> = view.center.directory().queues.keys().collect();
                let queue = (*random.of(&queues)).clone();
                AgentCommand::MoveToQueue { call, queue }.by(agent, command)
            }
        })
    }
}

/// Who hears the supervisor.
pub(super) fn mode(random: &mut Random) -> SupervisionMode {
    *random.of(&[SupervisionMode::Listen, SupervisionMode::Whisper, SupervisionMode::Barge])
}

fn any_agent(
    view: &View<'_>,
    random: &mut Random,
    is_one: impl Fn(&Agent) -> bool,
) -> Option<AgentId> {
    let found: Vec<_> = view.center.agents().filter(|agent| is_one(agent)).collect();
    (!found.is_empty()).then(|| random.of(&found).id.clone())
}

/// Somebody who waits in a queue.
fn any_caller(view: &View<'_>, random: &mut Random) -> Option<CallId> {
    let waiting: Vec<CallId> =
        view.center.queues().flat_map(|queue| queue.waiting()).map(|one| one.call).collect();
    (!waiting.is_empty()).then(|| *random.of(&waiting))
}
