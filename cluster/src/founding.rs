//! What a node with an empty disk does: found a cluster, join one, or wait.
//!
//! It cannot tell a first start from a lost disk by itself, so it asks the other members. A cluster is
//! founded only when all of them are empty. Each empty disk has a random token, and founders keep the tokens
//! that they saw. So a slow founder is recognised later, and a disk that was replaced is not.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use crate::entry::NodeId;

/// What a node keeps on its disk.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Decision {
    Open { token: u64 },
    Found { tokens: BTreeSet<u64> },
    Join,
}

/// What a node answers.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Standing {
    /// Its disk is empty, and its file lists these members.
    Empty { token: u64, members: BTreeSet<NodeId> },
    /// It runs. It knows no voters while it waits to be added.
    Running { founders: BTreeSet<u64>, voters: Vec<NodeId> },
}

/// The decision that these answers allow, or why they allow none.
pub fn decide(
    (node, token): (NodeId, u64),
    members: &BTreeSet<NodeId>,
    answers: &BTreeMap<NodeId, Result<Standing, String>>,
) -> Result<Decision, String> {
    let running = answers.values().filter_map(|answer| match answer {
        Ok(Standing::Running { founders, voters }) if !voters.is_empty() => {
            Some((founders, voters))
        }
        Ok(_) | Err(_) => None,
    });
    let running: Vec<_> = running.collect();
    if let Some((tokens, _)) = running.iter().find(|(founders, _)| founders.contains(&token)) {
        return Ok(Decision::Found { tokens: (*tokens).clone() });
    } else if running.iter().any(|(_, voters)| voters.contains(&node)) {
        return Err(format!(
            "node {node} is a member of a cluster that exists, but its data directory is empty. Check \
             that its disk is mounted. If the data are lost, run `tandem ctl members remove {node}` and \
             then `members add` at another node. If most nodes have lost theirs, see `tandem recover`"
        ));
    } else if !running.is_empty() {
        return Ok(Decision::Join);
    }
    let (mut tokens, mut missing) = (BTreeSet::from([token]), Vec::new());
    for other in members.iter().filter(|other| **other != node) {
        match answers.get(other) {
            Some(Ok(Standing::Empty { token, members: theirs })) if theirs == members => {
                tokens.insert(*token);
            }
            Some(Ok(Standing::Empty { members: theirs, .. })) => {
                missing.push(format!("node {other} lists other members, {theirs:?}"));
            }
            Some(Ok(Standing::Running { .. })) => {
                missing.push(format!("node {other} waits to join, so it cannot be a first member"));
            }
            Some(Err(why)) => missing.push(format!("node {other} does not answer ({why})")),
            None => missing.push(format!("node {other} does not answer")),
        }
    }
    // Only a cluster that has this node as a member, or a node that waits to join it, knows its address.
    for (other, answer) in answers.iter().filter(|(other, _)| !members.contains(other)) {
        if let Err(why) = answer {
            return Err(format!(
                "node {other} has called this node, whose data directory is empty, and does not answer \
                 ({why}). A cluster probably exists: check that this node's disk is mounted"
            ));
        }
    }
    if missing.is_empty() {
        return Ok(Decision::Found { tokens });
    }
    Err(format!("a new cluster starts when all its members are up: {}", missing.join("; ")))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// What node 1, with token 11, makes of the answers of nodes 2 and 3.
    fn decided(answers: [Result<Standing, String>; 2]) -> Result<Decision, String> {
        decide((1, 11), &[1, 2, 3].into(), &[2, 3].into_iter().zip(answers).collect())
    }

    fn empty(token: u64) -> Result<Standing, String> {
        (token > 0)
            .then(|| Standing::Empty { token, members: [1, 2, 3].into() })
            .ok_or("refused".to_owned())
    }

    fn running(founders: &[u64], voters: &[NodeId]) -> Standing {
        Standing::Running { founders: founders.iter().copied().collect(), voters: voters.to_vec() }
    }

    #[test]
    fn only_all_members_together_found_a_cluster() {
        let founded = Ok(Decision::Found { tokens: [11, 22, 33].into() });
        assert_eq!(decided([empty(22), empty(33)]), founded);
        let why = decided([empty(22), empty(0)]).unwrap_err();
        assert!(why.ends_with("node 3 does not answer (refused)"), "{why}");
        let other = Standing::Empty { token: 33, members: [1, 3].into() };
        assert!(decided([empty(22), Ok(other)]).unwrap_err().contains("lists other members"));
        assert!(decided([empty(22), Ok(running(&[], &[]))]).unwrap_err().contains("waits to join"));
    }

    #[test]
    fn a_slow_founder_is_recognised_and_a_replaced_disk_is_not() {
        let late = decided([Ok(running(&[11, 22, 33], &[1, 2, 3])), empty(0)]);
        assert_eq!(late, Ok(Decision::Found { tokens: [11, 22, 33].into() }));
        let why = decided([empty(22), Ok(running(&[10, 20, 33], &[1, 2, 3]))]).unwrap_err();
        assert!(why.contains("tandem ctl members remove 1"), "{why}");
    }

    #[test]
    fn a_node_that_lists_only_itself_founds_nothing_after_a_caller_that_it_cannot_ask() {
        let alone = |answer| decide((1, 11), &[1].into(), &[(2, answer)].into());
        assert!(alone(empty(0)).unwrap_err().starts_with("node 2 has called this node"));
        assert_eq!(alone(Ok(running(&[], &[]))), Ok(Decision::Found { tokens: [11].into() }));
    }

    #[test]
    fn a_node_that_is_no_voter_joins() {
        assert_eq!(decided([Ok(running(&[10, 22], &[2, 3])), empty(0)]), Ok(Decision::Join));
    }
}
