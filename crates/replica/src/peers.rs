//! Passes the members and their addresses to the links, the heartbeats and the checks of records.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::PoisonError;

use tandem_cluster::NodeId;
use tandem_cluster::driver::Members;
use tandem_cluster::founding::Standing;

use super::addresses::MemberAddress;
use super::founding;
use super::handle::ReplicaHandle;
use super::identity;
use super::machine::Machine;
use super::place::Place;
use super::presence::moment;
use super::thread::RaftThread;

impl<M: Machine> ReplicaHandle<M> {
    /// Where each member is now, this node included.
    pub fn addresses(&self) -> BTreeMap<NodeId, MemberAddress> {
        self.shared.addresses.read().unwrap_or_else(PoisonError::into_inner).clone()
    }
}

impl<M: Machine> RaftThread<M> {
    /// The configuration takes precedence over the log, because a node may move.
    pub(super) fn set_peers(&mut self, members: &Members) {
        let place = |node: &NodeId| {
            let logged = members.addresses.get(node).and_then(|bytes| Place::decode(bytes));
            let Some(own) = self.config.members.get(node).cloned() else { return logged };
            Some(Place { http: own.http.or(logged.and_then(|logged| logged.http)), ..own })
        };
        let all = members.voters.iter().chain(&members.learners);
        let mut places: BTreeMap<_, _> =
            all.filter_map(|node| Some((*node, place(node)?))).collect();
        if members.voters.is_empty() {
            // Not a member yet: answer those who will add us.
            places.clone_from(&self.config.members);
        }
        // A member whose name is not found is still a member, and is missed like any other.
        self.shared.present.set_members(&members.voters, places.keys().copied());
        let common = self.links.common();
        let founders = founding::founders(&self.config.data);
        *common.standing() = Standing::Running { founders, voters: members.voters.clone() };
        common.admission.set_view(identity::view(&self.driver));
        self.addresses.set(places);
        self.addresses.follow(&common.senders, moment());
        self.use_addresses(&members.voters);
    }

    pub(super) fn follow_addresses(&mut self) {
        if self.addresses.follow(&self.links.common().senders, moment()) {
            self.use_addresses(&self.driver.status().members.voters);
        }
    }

    fn use_addresses(&mut self, voters: &[NodeId]) {
        let current = self.addresses.current();
        let peers: BTreeMap<NodeId, SocketAddr> =
            current.iter().filter_map(|(node, at)| Some((*node, at.cluster?))).collect();
        self.shared.present.set_addresses(&peers);
        if let Some(checks) = self.links.common().checks.get() {
            checks.set_members(voters, &peers);
        }
        self.links.set_peers(&peers);
        *self.shared.addresses.write().unwrap_or_else(PoisonError::into_inner) = current;
    }
}
