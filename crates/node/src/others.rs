//! The current other members of the cluster. They join and leave while this node runs, and its file need not name them.
//!
//! The log decides the membership. This module derives from it whether another node could take over a call, and where files are
//! copied to.

use std::sync::atomic::Ordering;

use tandem_center::NodeId;
use tandem_settings::config::sections::MemberRole;

use crate::node::Node;

impl Node {
    /// Whether no other node could take over a call.
    pub fn is_alone(&self) -> bool {
        self.alone.load(Ordering::Relaxed)
    }

    /// Applies the current membership. Returns true if the node was alone and no longer is.
    pub(crate) fn follow_members(&self) -> bool {
        let members = self.replica.status().members;
        if members.voters.is_empty() {
            return false; // It waits to be one.
        }
        let addresses = self.replica.addresses();
        let all = members.voters.iter().chain(&members.learners).copied();
        let holders = all.filter(|node| self.stores_files(*node));
        let http = |node: u64| (node, addresses.get(&node).and_then(|at| at.http));
        self.file_store.set_members(holders.map(http).collect());
        let alone = members.voters.len() + members.learners.len() < 2;
        self.alone.swap(alone, Ordering::Relaxed) && !alone
    }

    /// A witness stores no files. The configuration comes first, because the state learns of a witness later.
    fn stores_files(&self, node: u64) -> bool {
        let configured = &self.config.cluster.member;
        match configured.iter().find(|member| u64::from(member.id.get()) == node) {
            Some(member) => member.role == MemberRole::Calls,
            None => !self.replica.read_local(|machine| {
                machine.center().node(NodeId(node)).is_some_and(|node| node.witness)
            }),
        }
    }
}
