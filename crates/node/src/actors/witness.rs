//! What a witness does for the cluster besides voting.
//!
//! It never reports itself as up, because a node that is up takes calls and may be given those of a lost node. It leads
//! while no other node can, detects lost nodes as any leader does, and transfers leadership to a node with calls as
//! soon as one has caught up. It owns no calls and decides nothing about them.

use std::sync::Arc;

use tandem_center::{Command, NodeId};

use crate::node::Node;

/// Looks at what is due; `may` says whether something about this node may be proposed again.
pub(super) fn look(node: &Arc<Node>, mut may: impl FnMut(NodeId) -> bool) {
    let me = node.id;
    let is_up = |id| node.replica.read_local(|m| m.center().node(id).is_some_and(|n| n.up));
    if is_up(me) {
        // The node had calls before it became a witness. The other nodes take over those and its address.
        if may(me) {
            tracing::warn!("this node is a witness now: others take over what it had");
            propose(node, &Command::NodeLost { node: me, silent_ms: 0 });
        }
        return;
    }
    if let Some(lease) = node.replica.unconfirmed_lease() {
        // Any entry would do; this one changes nothing that is not due anyway.
        let replica = node.replica.clone();
        if may(me) {
            node.propose_then(&Command::Tick, move |outcome| {
                if outcome.is_ok() {
                    replica.confirm_lease(lease);
                }
            });
        }
        return;
    }
    if let Some(to) = successor(node, is_up).filter(|_| may(me)) {
        tracing::info!(to, "the witness hands the leadership over");
        node.replica.transfer_leader(to);
    }
}

/// The node that should lead instead. There is none unless the witness leads, or while a node that counts as up is
/// silent: a new leader would restart the timeout for that node.
fn successor(node: &Node, is_up: impl Fn(NodeId) -> bool) -> Option<u64> {
    let status = node.replica.status();
    if !status.role.leading || !node.lease.holds() {
        return None;
    }
    let witnesses: Vec<u64> = node.config.witnesses().collect();
    let counts = |id: u64| is_up(NodeId(id)) && !witnesses.contains(&id);
    let others = status.peers.iter().filter(|peer| status.members.voters.contains(&peer.node));
    let others: Vec<_> = others.filter(|peer| counts(peer.node)).collect();
    if others.iter().any(|peer| !peer.recently_active) {
        return None;
    }
    let able = others.iter().filter(|peer| peer.matched >= status.commit);
    able.max_by_key(|peer| peer.matched).map(|peer| peer.node)
}

fn propose(node: &Node, command: &Command) {
    // If this is not committed, the next check proposes it again.
    node.propose_then(command, |_| ());
}
