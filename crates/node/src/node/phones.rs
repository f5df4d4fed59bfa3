//! How this node reaches a registered phone: by itself, through another node, or not at all while that one is lost.

use std::net::SocketAddr;

use tandem_center::{AgentId, NodeId, Role};
use tandem_settings::clock::unix_ms;
use tandem_sip::registrar::{Binding, Registered};

use super::Node;
use crate::registrations;
use crate::routes::{RouteError, Way};

impl Node {
    /// The route to a leg's target, from the station's address that faces it. A registered phone is called from the address at
    /// which it registered. Behind NAT this applies even if that is another service address, because the router forwards
    /// nothing else.
    ///
    /// # Errors
    /// There is no route.
    pub fn way(&self, role: &Role, target: &str, from: SocketAddr) -> Result<Way, RouteError> {
        let mut registered_at = None;
        let way = self.in_force().routes.way(role, target, from, |user| {
            let registered = self.reachable_phones(&AgentId::parse(user).ok()?)?;
            let contact = registrations::contact(&registered, unix_ms())?;
            registered_at = Some((contact.peer.local, contact.pinned));
            Some(contact)
        });
        let mut way = self.trunk_way(role, way, from)?;
        let station = self.stations.at(from);
        let same = registered_at.filter(|(at, pinned)| *pinned || station.listens.contains(at));
        way.peer.local = same.map_or_else(|| station.facing(way.peer.remote), |(at, _)| at);
        Ok(way)
    }

    /// The replicated bindings of an agent's phones. The relay learns from them which node has which address.
    pub fn registrations(&self, agent: &AgentId) -> Option<Registered> {
        let contacts = self.replica.read_local(|machine| {
            machine.center().registration(agent).map(|registration| registration.contacts.clone())
        })?;
        let registered = registrations::decode(&contacts)?;
        for binding in registered.bindings.iter().filter(|binding| binding.node != 0) {
            self.relays.learn(binding.peer.local, NodeId(binding.node.into()));
        }
        Some(registered)
    }

    /// The same without those that were lost with a node.
    pub(crate) fn reachable_phones(&self, agent: &AgentId) -> Option<Registered> {
        let mut registered = self.registrations(agent)?;
        registered.bindings.retain(|binding| !self.is_binding_lost(binding));
        Some(registered)
    }

    pub(crate) fn is_binding_lost(&self, binding: &Binding) -> bool {
        let node = NodeId(binding.node.into());
        binding.node != 0 && !self.replica.read_local(|machine| machine.center().is_up(node))
    }

    /// Notes in a binding that was just made here whether its phone depends on this node. A service address outlives its node.
    pub(crate) fn mark_binding(&self, binding: &mut Binding) {
        let stays = self.home.is_none() && !self.is_alone();
        if stays && registrations::is_pinned(binding) && self.sockets.is_open(binding.peer.local) {
            binding.node = u8::try_from(self.id.0).unwrap_or_default();
        }
    }
}
