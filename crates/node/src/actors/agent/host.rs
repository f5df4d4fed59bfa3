//! What an agent's actor needs from its node.

use std::pin::Pin;
use std::sync::Arc;

use tandem_center::{Agent, AgentId, Command, NodeId, Registration, Session, SessionId};
use tandem_settings::clock::unix_ms;

use super::Message;
use crate::node::Node;
use crate::registrations;

/// A node, or a centre without a cluster.
pub trait Host: std::fmt::Debug + Send + Sync + 'static {
    /// This node.
    fn node_id(&self) -> NodeId;

    /// An agent, as applied here.
    fn agent(&self, id: &AgentId) -> Option<Arc<Agent>>;

    /// A session, as applied here.
    fn session(&self, id: SessionId) -> Option<Session>;

    /// Proposes a command once, and answers whether it is known to be committed.
    fn commit(&self, command: Command) -> Pin<Box<dyn Future<Output = bool> + Send + '_>>;

    /// Sends a message to an agent's actor, or drops it if that does not run.
    fn tell_agent(&self, id: &AgentId, message: Message);

    /// Reports the agent's phone as missing if it should be registered and is not.
    fn check_phone(&self, _id: &AgentId) {}
}

impl Host for Node {
    fn node_id(&self) -> NodeId {
        self.id
    }

    fn agent(&self, id: &AgentId) -> Option<Arc<Agent>> {
        self.replica.read_local(|machine| machine.center().agent(id).cloned())
    }

    fn session(&self, id: SessionId) -> Option<Session> {
        self.replica.read_local(|machine| machine.center().session(id).cloned())
    }

    fn commit(&self, command: Command) -> Pin<Box<dyn Future<Output = bool> + Send + '_>> {
        Box::pin(async move { self.propose(&command).await.is_ok() })
    }

    fn tell_agent(&self, id: &AgentId, message: Message) {
        self.actors.tell_agent(id, || message);
    }

    fn check_phone(&self, id: &AgentId) {
        look_for_phone(self, id);
    }
}

/// Tells the centre if the agent is reached through a registered phone, and that phone has no registration.
pub fn look_for_phone(node: &Node, agent: &AgentId) {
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
        // If this report is lost, the next call detects the missing phone.
        node.propose_then(&Command::Registered { agent: phone, contacts, until }, |_| ());
    }
}
