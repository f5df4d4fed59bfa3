//! One actor per agent: what the outside sees of an agent's state.
//!
//! Owns the log line of a change, and that the centre is told of who sits here without a phone. The desk's socket is
//! served by the API and the state is replicated in [`tandem_center`]; losing this actor loses nothing.

use std::sync::Arc;

use ractor::{Actor, ActorProcessingErr, ActorRef};
use tandem_center::{Agent, AgentId, Command, Registration, SessionId};
use tandem_settings::clock::unix_ms;

use crate::node::Node;
use crate::registrations;

/// What an agent's actor is told.
#[derive(Debug)]
pub enum Message {
    /// A commit changed the agent.
    Changed(Arc<Agent>),
    /// Their phone registered or left.
    PhoneChanged,
    /// A test of the supervision: die.
    Panic,
}

/// The behaviour of an agent.
#[derive(Debug)]
pub struct AgentActor;

/// What it holds.
#[derive(Debug)]
pub struct State {
    node: Arc<Node>,
    agent: AgentId,
    /// The session, and the phone at which they sit if it is not their own.
    seat: (Option<SessionId>, Option<AgentId>),
    /// The name of the state that was logged last.
    shown: Option<&'static str>,
}

impl Actor for AgentActor {
    type Msg = Message;
    type State = State;
    type Arguments = (Arc<Node>, AgentId);

    async fn pre_start(
        &self,
        _: ActorRef<Message>,
        (node, agent): Self::Arguments,
    ) -> Result<State, ActorProcessingErr> {
        let value = node.replica.read_local(|machine| machine.center().agent(&agent).cloned());
        let mut state = State { node, agent, seat: (None, None), shown: None };
        if let Some(value) = value {
            state.changed(&value);
        }
        Ok(state)
    }

    async fn handle(
        &self,
        _: ActorRef<Message>,
        message: Message,
        state: &mut State,
    ) -> Result<(), ActorProcessingErr> {
        match message {
            Message::Changed(agent) => state.changed(&agent),
            Message::PhoneChanged => state.look_for_phone(),
            #[expect(clippy::panic, reason = "the hook that tests of the supervision pull")]
            Message::Panic => panic!("the test hook was pulled"),
        }
        Ok(())
    }
}

impl State {
    fn changed(&mut self, agent: &Agent) {
        let seat = (agent.session, agent.phone.clone());
        if self.seat != seat {
            self.seat = seat;
            self.look_for_phone();
        }
        let name = agent.state.name();
        if self.shown == Some(name) {
            return;
        }
        tracing::debug!(agent = %self.agent, state = name, "agent changed");
        self.shown = Some(name);
    }

    /// The node of the desk says it: one is enough.
    fn look_for_phone(&self) {
        let Some(session) = self.seat.0 else { return };
        let sits_here = self.node.replica.read_local(|machine| {
            machine.center().session(session).is_some_and(|session| session.node == self.node.id)
        });
        if sits_here {
            look_for_phone(&self.node, &self.agent);
        }
    }
}

/// Lets the centre know if an agent is called where their phone registers, and it has not done so.
pub fn look_for_phone(node: &Node, agent: &AgentId) {
    // Nodes of version 3 would offer calls all the same.
    if node.version() < 4 {
        return;
    }
    let device = node.replica.read_local(|machine| machine.center().device_of(agent).cloned());
    let phone = device.and_then(|device| registrations::name_in(&device, &node.config.sip.realm));
    let Some(phone) = phone else { return };
    let known = node.replica.read_local(|machine| machine.center().registration(&phone).cloned());
    let Registration { contacts, until } = Registration::nowhere();
    let is_there = known.is_some_and(|known| {
        let registered = registrations::decode(&known.contacts);
        known.contacts == contacts
            || registered.is_some_and(|of| registrations::contact(&of, unix_ms()).is_some())
    });
    if !is_there {
        // Unsaid, the next call finds it out.
        node.propose_then(&Command::Registered { agent: phone, contacts, until }, |_| ());
    }
}
