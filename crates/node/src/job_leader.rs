//! Which node is the job leader.

use std::collections::BTreeSet;

use tandem_center::NodeId;

use crate::node::Node;

impl Node {
    /// Whether this node runs the jobs: the first that takes calls and does not lead, or else the leader. Never one whose
    /// records are quarantined.
    pub fn is_job_leader(&self) -> bool {
        let leader = self.replica.status().role.leader.map(NodeId);
        let quarantined = self.replica.records().quarantined_nodes();
        let chosen = self.replica.read_local(|machine| {
            let up = machine.center().nodes().filter(|(_, node)| node.up).map(|(id, _)| id);
            job_leader(up, leader, &quarantined)
        });
        chosen == Some(self.id) && !self.replica.records().is_quarantined()
    }
}

fn job_leader(
    up: impl Iterator<Item = NodeId>,
    leader: Option<NodeId>,
    quarantined: &BTreeSet<u64>,
) -> Option<NodeId> {
    up.filter(|node| Some(*node) != leader && !quarantined.contains(&node.0)).min().or(leader)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn jobs_move_past_quarantined_nodes_and_to_the_leader_last() {
        let chosen = |quarantined: &[u64]| {
            let quarantined = quarantined.iter().copied().collect();
            job_leader((1..=3).map(NodeId), Some(NodeId(2)), &quarantined).map(|node| node.0)
        };
        assert_eq!([chosen(&[]), chosen(&[1]), chosen(&[1, 3])], [Some(1), Some(3), Some(2)]);
    }
}
