//! The identities of a cluster and of its data directories, and whom a node admits to its links.
//!
//! A node's number and the secret are in its configuration, so an empty disk or a copy has them too. Therefore nodes
//! exchange a [`Card`] on every connection, and each side's [`Gate`] admits the other or names a [`Refusal`]. Owns no
//! file, socket, clock or randomness.

mod gate;
mod refusal;

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

pub use self::gate::{Direction, Gate, Liveness};
pub use self::refusal::Refusal;
use crate::entry::{Index, Millis, NodeId};

/// Which cluster a directory belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
pub struct ClusterId {
    /// Random, and the same at all members.
    pub id: u64,
    /// When it began with empty disks; 0 if it began with existing data. Of two clusters, the younger is the mistake.
    pub founded_at: Millis,
}

impl ClusterId {
    /// Every cluster that release 1.0 has founded. Its members thus agree without a change of the log, whenever each
    /// is upgraded, and still differ from any cluster that is founded later.
    pub const LEGACY: Self = Self { id: 0, founded_at: 0 };
}

/// One start of a process on a data directory.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
pub struct Run {
    /// Random, and kept for the life of the directory. A copy has the same.
    pub directory: u64,
    /// How often a process has started on the directory.
    pub number: u64,
    /// Random, and only this process has it.
    pub token: u64,
    /// The last index of the log at the start.
    pub log_end: Index,
}

/// What a node knows of its cluster now. A node without data knows no voters.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
pub struct View {
    /// Who votes.
    pub voters: Vec<NodeId>,
    /// Who only learns.
    pub learners: Vec<NodeId>,
    /// [`Membership::index`](crate::Membership::index).
    pub index: Index,
    /// Whether the node follows a leader, or leads.
    pub has_leader: bool,
}

impl View {
    fn has_data(&self) -> bool {
        !self.voters.is_empty()
    }

    fn lists(&self, node: NodeId) -> bool {
        self.voters.contains(&node) || self.learners.contains(&node)
    }

    fn is_only(&self, node: NodeId) -> bool {
        self.voters == [node] && self.learners.is_empty()
    }
}

/// What a node presents to one peer.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
pub struct Card {
    /// The sender.
    pub node: NodeId,
    /// `None` while it waits to be added.
    pub cluster: Option<ClusterId>,
    /// Its process and directory.
    pub run: Run,
    /// Its members.
    pub view: View,
    /// It knows the receiver as a member that ran release 1.0, and so could not learn the cluster's identity.
    pub knows_as_legacy: bool,
}

/// What a data directory keeps. It must be durable before a card is presented, and after [`Gate::admit`] has changed it.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
pub struct Identity {
    /// `None` while the node waits to be added.
    pub cluster: Option<ClusterId>,
    /// The latest start.
    pub run: Run,
    peers: BTreeMap<NodeId, Known>,
}

/// The process that was last found at a member's address.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
struct Known {
    /// `None` for release 1.0.
    run: Option<Run>,
    /// It was the member at this index of the membership.
    index: Index,
}

/// What a process finds in its directory.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Beginning {
    /// No log, and it founds this cluster.
    Founds(ClusterId),
    /// No log, and it waits to be added.
    Joins,
    /// A log that ends there. `is_alone` if it has no other member.
    Continues { log_end: Index, is_alone: bool },
}

impl Identity {
    /// The identity for a new process. `token` is random and not 0.
    #[must_use]
    pub fn at_start(stored: Option<Self>, beginning: Beginning, token: u64) -> Self {
        let run = Run { directory: token, number: 0, token, log_end: 0 };
        let new = Self { cluster: None, run, peers: BTreeMap::new() };
        let (mut identity, log_end) = match beginning {
            Beginning::Founds(cluster) => (Self { cluster: Some(cluster), ..new }, 0),
            Beginning::Joins => (Self { run: stored.map_or(run, |stored| stored.run), ..new }, 0),
            Beginning::Continues { log_end, is_alone } => {
                // A single node, upgraded or restored, need not agree with anybody.
                let own = ClusterId { id: token, founded_at: 0 };
                let mut identity = stored.unwrap_or(new);
                identity.cluster.get_or_insert(if is_alone { own } else { ClusterId::LEGACY });
                (identity, log_end)
            }
        };
        identity.run = Run { number: identity.run.number + 1, token, log_end, ..identity.run };
        identity
    }

    /// For a forced recovery, which may have only old copies to work with.
    pub fn forget_peers(&mut self) {
        self.peers.clear();
    }
}
