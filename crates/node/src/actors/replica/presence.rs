//! Proposals about the presence of nodes: that one is lost, that this one is back, and which should lead.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use tandem_center::{Command, NodeId};

use super::{PROPOSE_AGAIN, State};
use crate::actors::witness;

/// Between two tries to hand the leadership on: longer than an election, which ends one.
const LEAD_ON_AGAIN: Duration = Duration::from_secs(1);

impl State {
    /// The leader reports lost nodes, and a node that was declared lost reports that it is back.
    pub(super) fn look_at_presence(&mut self) {
        let me = self.node.id;
        let (up, missed, (draining, is_bare)) = self.node.replica.read_local(|machine| {
            let center = machine.center();
            // Read under the state's lock, so that a node that comes back meanwhile is not reported as lost.
            let missed = self.node.replica.missed();
            let is_up = |node| center.node(node).is_some_and(|node| node.up);
            // Nobody watches the beats of a removed node, but it may still own calls.
            let known = center.nodes().map(|(node, _)| node.0);
            let gone = known.filter(|node| self.node.replica.is_gone(*node)).map(|node| (node, 0));
            let missed: Vec<_> =
                missed.into_iter().chain(gone).filter(|(node, _)| is_up(NodeId(*node))).collect();
            let draining = center.node(me).is_some_and(|node| node.draining);
            let is_bare = crate::drain::Left::of(center, me).homes == 0;
            (is_up(me), missed, (draining, is_bare))
        });
        for (node, silent_ms) in missed {
            let silent_ms = u32::try_from(silent_ms).unwrap_or(u32::MAX);
            let node = NodeId(node);
            if self.may_propose(node) {
                if self.node.replica.is_gone(node.0) {
                    tracing::info!(%node, "a removed node no longer takes part");
                } else if self.is_draining(node) {
                    tracing::info!(%node, "a drained node has stopped");
                } else {
                    tracing::error!(
                        %node, silent_ms,
                        "a node is lost: other nodes take over its calls"
                    );
                }
                self.propose_presence(Command::NodeLost { node, silent_ms });
            }
        }
        if self.node.is_witness() {
            let node = Arc::clone(&self.node);
            witness::look(&node, |about| self.may_propose(about));
            return self.versions.look(&node);
        }
        self.confirm_lease(up);
        let leave = draining || self.node.has_better_records_elsewhere();
        self.node.desks_go.send_if_modified(|go| std::mem::replace(go, leave) != leave);
        if draining && is_bare {
            self.lead_no_more();
        }
        if up {
            self.versions.look(&self.node);
            self.look_at_files();
        }
    }

    fn is_draining(&self, node: NodeId) -> bool {
        self.node
            .replica
            .read_local(|machine| machine.center().node(node).is_some_and(|node| node.draining))
    }

    /// The leader puts into force the files that all nodes have.
    fn look_at_files(&mut self) {
        let leads = self.node.replica.status().role.leading;
        if leads {
            self.node.say_how_numbers_are_written();
        }
        let agreed = leads.then(|| (self.node.agreed_files(), self.node.version()));
        if agreed != std::mem::replace(&mut self.agreed, agreed) && agreed.is_some() {
            self.node.configure();
        }
    }

    /// A node that is to be stopped hands the leadership on, after its addresses: those need a
    /// commit, which a change of leaders would hold up.
    fn lead_no_more(&mut self) {
        let status = self.node.replica.status();
        let due = self.led_on.is_none_or(|at| at.elapsed() >= LEAD_ON_AGAIN);
        if !status.role.leading || !due {
            return;
        }
        let takes = |node: u64| {
            self.node.replica.read_local(|machine| {
                let node = machine.center().node(NodeId(node));
                node.is_some_and(|node| node.up && !node.draining)
            })
        };
        let voters = &status.members.voters;
        let able = status.peers.iter().filter(|peer| peer.recently_active);
        let able = able.filter(|peer| voters.contains(&peer.node) && takes(peer.node));
        if let Some(next) = able.max_by_key(|peer| peer.matched) {
            tracing::info!(to = next.node, "this node drains: another one takes the lead");
            self.led_on = Some(Instant::now());
            self.node.replica.transfer_leader(next.node);
        }
    }

    /// The node acts under a new lease only once a proposal made during it is applied. It proposes that it is up, which
    /// also readmits it if it was declared lost.
    fn confirm_lease(&mut self, up: bool) {
        let wronged = !up && self.node.lease.holds();
        if self.node.replica.unconfirmed_lease().is_none() && !wronged {
            return;
        }
        let announced = self.node.announced.load(Ordering::Relaxed);
        if !announced || !self.may_propose(self.node.id) {
            return;
        }
        let is_lost = self.node.replica.read_local(|machine| {
            machine.center().node(self.node.id).is_some_and(|known| !known.up)
        });
        if is_lost {
            tracing::warn!("this node was lost and is back");
        }
        // It may have been lost without knowing it yet. Its address must not come back before it can serve the calls.
        self.node.propose_up(false, |_| ());
    }

    fn may_propose(&mut self, about: NodeId) -> bool {
        let now = Instant::now();
        let before = self.proposed.insert(about, now);
        let may = before.is_none_or(|before| now - before >= PROPOSE_AGAIN);
        if let Some(before) = before.filter(|_| !may) {
            self.proposed.insert(about, before);
        }
        may
    }

    fn propose_presence(&self, command: Command) {
        // If this is not committed, the next check proposes it again.
        self.node.propose_then(&command, |_| ());
    }
}
