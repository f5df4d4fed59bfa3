//! The other nodes of the cluster, as they are now: they come and go while this one runs, and its file need not
//! name them.
//!
//! Owns what follows here from a change of members: whether another node could go on with a call, and where
//! recordings are copied to. Who is a member, the log says.

use std::sync::atomic::Ordering;

use tandem_cluster::driver::Members;
use tandem_replica::Place;
use tandem_settings::config::sections::{Member, MemberRole};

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
        let file = &self.config.cluster.member;
        let id = |member: &Member| u64::from(member.id.get());
        let in_file = |node: &u64| file.iter().any(|member| id(member) == *node);
        let all = members.voters.iter().chain(&members.learners).copied();
        let told = all.filter(|node| !in_file(node)).map(|node| (node, http(&members, node)));
        // A witness has no recordings. What the file says comes first: a node may move.
        let with_calls = file.iter().filter(|member| member.role == MemberRole::Calls);
        let known = with_calls
            .map(|member| (id(member), member.http.or_else(|| http(&members, id(member)))));
        self.recordings.know(known.chain(told).collect());
        let alone = members.voters.len() + members.learners.len() < 2;
        self.alone.swap(alone, Ordering::Relaxed) && !alone
    }
}

/// Its HTTP address, as it was told when it was added.
fn http(members: &Members, node: u64) -> Option<std::net::SocketAddr> {
    Place::decode(members.addresses.get(&node)?)?.http
}
