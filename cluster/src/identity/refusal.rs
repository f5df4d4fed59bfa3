//! Why a node is not admitted, and what each side tells its operator.

use serde::{Deserialize, Serialize};

use super::Card;
use crate::entry::NodeId;

/// What is wrong with the refused node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Refusal {
    /// It is a voter here, but has since founded a cluster of its own.
    SecondCluster,
    /// It belongs to another cluster, and nothing says which of the two is the mistake.
    OtherCluster,
    /// It is a voter here, but has no data, and so has forgotten its votes.
    Emptied,
    /// Another process was this node a moment ago. It is either a restart or a clone, which shows within about a second.
    Contested,
    /// Another process has answered as this node since it appeared.
    Clone,
    /// A later state of the node's directory has been seen.
    Stale,
}

impl Refusal {
    /// Whether the refused node must stop, and not start on that directory again. `judge` is the refusing node's card.
    ///
    /// Without a leader, the other cluster may be the remains of one that was given up on purpose.
    #[must_use]
    pub fn is_final(self, judge: &Card) -> bool {
        match self {
            Self::Clone | Self::Stale => true,
            Self::SecondCluster => judge.view.has_leader,
            Self::OtherCluster | Self::Emptied | Self::Contested => false,
        }
    }

    /// The cause and the remedy, in words that hold at either side. `node` is the refused one.
    #[must_use]
    pub fn explain(self, node: NodeId) -> String {
        let replace = format!(
            "If its data are lost, run `tandem ctl members remove {node}` at another node, and add it again \
             with an empty data directory and join = true"
        );
        match self {
            Self::SecondCluster => format!(
                "node {node} was started with an empty data directory and has founded a second cluster. \
                 Keep the other nodes' data. Stop node {node} and mount its disk. {replace}"
            ),
            Self::OtherCluster => format!(
                "node {node} belongs to another cluster that has the same secret. Check the addresses in \
                 [[cluster.member]], and that each node has its own disk mounted. Delete no data"
            ),
            Self::Emptied => format!(
                "node {node} is a voter, but its data directory is empty. Mount its disk. {replace}"
            ),
            Self::Contested => {
                format!("another process was node {node} a moment ago, and may still be running")
            }
            Self::Clone => format!(
                "node {node} is already running, and a second process uses a clone of its data \
                 directory. Delete the clone. A new node needs its own number and an empty directory"
            ),
            Self::Stale => format!(
                "node {node} was started on an old copy of its data directory. Start it on the current \
                 one. {replace}"
            ),
        }
    }
}
