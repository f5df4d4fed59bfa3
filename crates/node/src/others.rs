//! The other nodes of the cluster, as they are now: they come and go while this one runs, and its file need not
//! name them.
//!
//! Owns what follows here from a change of members: whether another node could go on with a call, and where
//! files are copied to. Who is a member, the log says.

use std::net::SocketAddr;
use std::sync::atomic::Ordering;

use tandem_center::NodeId;
use tandem_cluster::driver::Members;
use tandem_replica::Place;
use tandem_settings::config::sections::MemberRole;

use crate::node::Node;

impl Node {
    /// No other node could go on with a call.
    pub(crate) fn is_alone(&self) -> bool {
        self.alone.load(Ordering::Relaxed)
    }

    /// Looks who is a member. Whether there are others now where there were none.
    pub(crate) fn follow_members(&self) -> bool {
        let members = self.replica.status().members;
        if members.voters.is_empty() {
            return false; // It waits to be one.
        }
        let all = members.voters.iter().chain(&members.learners).copied();
        self.file_store
            .set_members(all.filter_map(|node| self.file_holder(&members, node)).collect());
        let alone = members.voters.len() + members.learners.len() < 2;
        self.alone.swap(alone, Ordering::Relaxed) && !alone
    }

    /// A member with its HTTP address, unless it is a witness, which stores no files. The
    /// configuration comes first, because a node may move.
    fn file_holder(&self, members: &Members, node: u64) -> Option<(u64, Option<SocketAddr>)> {
        let configured = &self.config.cluster.member;
        let configured = configured.iter().find(|member| u64::from(member.id.get()) == node);
        let is_witness = match configured {
            Some(member) => member.role != MemberRole::Calls,
            None => self.replica.read_local(|machine| {
                machine.center().node(NodeId(node)).is_some_and(|node| node.witness)
            }),
        };
        let address = configured.and_then(|member| member.http).or_else(|| http(members, node));
        (!is_witness).then_some((node, address))
    }
}

/// Its HTTP address, as it was told when it was added.
fn http(members: &Members, node: u64) -> Option<SocketAddr> {
    Place::decode(members.addresses.get(&node)?)?.http
}
