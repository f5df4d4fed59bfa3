//! Which entries a leader keeps for nodes that get a snapshot from it.
//!
//! Sending gigabytes of records takes longer than the log is kept. Without the entries after its snapshot, the node would
//! need another snapshot, and never catch up. Nothing is kept for a node that is merely offline.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use tandem_cluster::driver::PeerProgress;
use tandem_cluster::{Index, NodeId};

/// How long a node may take to catch up once it has the snapshot. After that it is presumed dead.
const TIMEOUT: Duration = Duration::from_secs(3_600);

/// By node: the index of its snapshot, and when that arrived.
#[derive(Debug, Default)]
pub(crate) struct CatchingUp(BTreeMap<NodeId, (Index, Option<Instant>)>);

impl CatchingUp {
    pub(crate) fn sending(&mut self, to: NodeId, snapshot: Index) {
        self.0.insert(to, (snapshot, None));
    }

    pub(crate) fn sent(&mut self, to: NodeId, arrived: bool, now: Instant) {
        if let Some((snapshot, _)) = self.0.remove(&to).filter(|_| arrived) {
            self.0.insert(to, (snapshot, Some(now)));
        }
    }

    /// The index through which the log may be compacted, at most `wanted`. Only a leader has `peers`.
    pub(crate) fn through(&mut self, wanted: Index, peers: &[PeerProgress], now: Instant) -> Index {
        let mut through = wanted;
        self.0.retain(|node, (snapshot, arrived)| {
            let Some(peer) = peers.iter().find(|peer| peer.node == *node) else { return false };
            let is_over = arrived.is_some_and(|at| peer.matched >= wanted || now > at + TIMEOUT);
            if !is_over {
                through = through.min(peer.matched.max(*snapshot));
            }
            !is_over
        });
        through
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn has(matched: Index) -> [PeerProgress; 1] {
        [PeerProgress { node: 2, matched, recently_active: true }]
    }

    #[test]
    fn what_follows_a_snapshot_is_kept_until_its_receiver_has_it() {
        let (mut log, now) = (CatchingUp::default(), Instant::now());
        log.sending(2, 100);
        let later = now + 2 * TIMEOUT;
        assert_eq!(log.through(500, &has(0), later), 100, "however long it is under way");
        log.sent(2, true, later);
        assert_eq!(log.through(600, &has(300), later), 300);
        assert_eq!(log.through(700, &has(750), later), 700);
        assert_eq!(log.through(900, &has(750), later), 900, "now it is only away");
    }

    #[test]
    fn nothing_is_kept_for_a_node_that_did_not_get_it_died_or_was_removed() {
        let now = Instant::now();
        for (arrived, peers, at) in
            [(false, &has(0)[..], now), (true, &has(0), now + 2 * TIMEOUT), (true, &[], now)]
        {
            let mut log = CatchingUp::default();
            log.sending(2, 100);
            log.sent(2, arrived, now);
            assert_eq!(log.through(500, peers, at), 500);
        }
    }
}
