//! Agrees on the cluster's format version, and follows it.
//!
//! Decides when this node reports the versions that its build reads, when the leader proposes the next version, and
//! what is rewritten after an upgrade. The agreed version is replicated, so the state here can be lost safely.

use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_center::{Center, Command, NodeId};

use super::call;
use crate::node::Node;
use crate::sites::Reporter;

/// Between two proposals of the same thing.
const PROPOSE_AGAIN: Duration = Duration::from_millis(250);

/// The delay from a version upgrade to the snapshot that discards older entries. Nodes write the old version for a
/// moment, until they learn of the upgrade.
const SNAPSHOT_AFTER: Duration = Duration::from_secs(5);

/// This node's progress in agreeing on the format version.
#[derive(Debug)]
pub(super) struct Versions {
    /// What this node wrote when it last looked.
    written: u8,
    /// When something was last proposed.
    proposed: Option<Instant>,
    /// When the version rose, until the snapshot is made.
    rose: Option<Instant>,
    sites: Reporter,
}

impl Versions {
    pub(super) fn of(node: &Node) -> Self {
        Self { written: node.version(), proposed: None, rose: None, sites: Reporter::new(node) }
    }

    /// Proposes whatever is due. The node is up, or a witness.
    pub(super) fn look(&mut self, node: &Arc<Node>) {
        self.follow(node);
        self.sites.look(node);
        if self.proposed.is_some_and(|at| at.elapsed() < PROPOSE_AGAIN) {
            return;
        }
        // The rest of the log may show that the version has risen long ago.
        if node.awaits_backup() && !node.is_upgrading() {
            return;
        }
        let (me, reads) = (node.id, node.offered_versions());
        let said = node.replica.read_local(|machine| {
            machine.center().node(me).is_some_and(|node| node.reads == reads)
        });
        let due = if said {
            rise(node).or_else(|| node.files_to_tell().filter(|_| !node.is_witness()))
        } else {
            Some(Command::Reads { node: me, reads, witness: node.is_witness() })
        };
        if let Some(command) = due {
            self.proposed = Some(Instant::now());
            // If this is not committed, the next check proposes it again.
            node.propose_then(&command, |_| ());
        }
    }

    fn follow(&mut self, node: &Node) {
        let version = node.version();
        if std::mem::replace(&mut self.written, version) != version {
            self.rose = Some(Instant::now());
            node.version_hold.end();
            recommit(node);
        }
        // Commits the call state that only this node had, because other members now need it.
        if node.follow_members() {
            recommit(node);
        }
        if self.rose.take_if(|at| at.elapsed() >= SNAPSHOT_AFTER).is_some() {
            node.replica.snapshot_soon();
        }
    }
}

/// What the leader proposes when all voters read a newer version: the newest of those, in one step.
fn rise(node: &Node) -> Option<Command> {
    let status = node.replica.status();
    if !status.role.leading {
        return None;
    }
    let nodes: Vec<NodeId> = status.members.voters.iter().map(|id| NodeId(*id)).collect();
    node.replica.read_local(|machine| next_of(machine.center(), nodes))
}

fn next_of(center: &Center, nodes: Vec<NodeId>) -> Option<Command> {
    let newest = nodes.iter().map(|id| center.node(*id).map(|node| node.reads.newest)).min()??;
    (newest > center.version()).then_some(Command::Agree { version: newest, nodes })
}

/// A call may outlast the next upgrade, after which nobody reads the old version any more.
fn recommit(node: &Node) {
    let me = node.id;
    let calls: Vec<_> = node.replica.read_local(|machine| {
        let calls = machine.center().calls().filter(|call| call.owner == me);
        calls.map(|call| call.id).collect()
    });
    for call in calls.into_iter().filter_map(|id| node.router.call(id)) {
        drop(call.send_message(call::Message::Recommit));
    }
}
