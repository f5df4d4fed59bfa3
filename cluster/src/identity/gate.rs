//! The decision whether a peer is the member that it claims to be.
//!
//! One process at a time is admitted for each node. The one that answers at the member's address is remembered on disk,
//! because only it gets Raft's messages and can promise anything. It keeps its place for as long as it is alive.

use std::collections::BTreeMap;

use super::{Card, ClusterId, Identity, Known, Refusal, Run, View};
use crate::entry::NodeId;
use crate::presence::Moment;

/// A process that has been silent for this long may have a successor.
const SILENCE_MS: Moment = 1_000;

/// Processes that wait for a member's place. Past it one is forgotten, and its wait begins again.
const CONTENDERS_MAX: usize = 64;

/// Who opened a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Direction {
    /// This node, to the member's address.
    Dialled,
    /// The peer, from anywhere.
    Accepted,
}

/// What the heartbeats say of the process that is admitted for a node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Liveness {
    /// When this node sent the newest beat that the process has echoed. It was alive after that.
    pub echoed: Option<Moment>,
    /// Its machine has refused a connection since it was last heard.
    pub is_gone: bool,
}

/// Decides whom one node admits.
#[derive(Clone, Debug)]
pub struct Gate {
    node: NodeId,
    identity: Identity,
    view: View,
    started: Moment,
    admitted: BTreeMap<NodeId, Admitted>,
    /// When each contested process first appeared, by node and token.
    contenders: BTreeMap<(NodeId, Option<u64>), Moment>,
}

#[derive(Clone, Copy, Debug)]
struct Admitted {
    run: Option<Run>,
    cluster: Option<ClusterId>,
    at: Moment,
}

impl Gate {
    /// Of a process that starts now.
    #[must_use]
    pub fn new(node: NodeId, identity: Identity, now: Moment) -> Self {
        let (admitted, contenders) = (BTreeMap::new(), BTreeMap::new());
        Self { node, identity, view: View::default(), started: now, admitted, contenders }
    }

    /// What the directory has to keep.
    #[must_use]
    pub fn identity(&self) -> &Identity {
        &self.identity
    }

    /// The members or the leader have changed. A removed node is forgotten, so that it can return with a new directory.
    pub fn set_view(&mut self, view: View) {
        self.identity.peers.retain(|node, _| view.lists(*node) || !self.view.lists(*node));
        if view.has_data() {
            // Otherwise a member would have presented the cluster before the state arrived.
            self.identity.cluster.get_or_insert(ClusterId::LEGACY);
        }
        self.view = view;
    }

    /// What this node presents to that one.
    #[must_use]
    pub fn card(&self, to: NodeId) -> Card {
        let Identity { cluster, run, .. } = self.identity;
        let knows_as_legacy = self.knows_as_legacy(to);
        Card { node: self.node, cluster, run, view: self.view.clone(), knows_as_legacy }
    }

    /// Whether connections and datagrams of this process still count. Release 1.0 has no run.
    #[must_use]
    pub fn is_admitted(&self, node: NodeId, run: Option<Run>) -> bool {
        self.admitted.get(&node).is_some_and(|admitted| admitted.run == run)
    }

    /// The admitted process of each node.
    #[must_use]
    pub fn admitted(&self) -> Vec<(NodeId, Option<Run>)> {
        self.admitted.iter().map(|(node, admitted)| (*node, admitted.run)).collect()
    }

    /// Admits a peer in place of any other process of its node, or refuses it. Release 1.0 presents no card.
    pub fn admit(
        &mut self,
        now: Moment,
        (node, card): (NodeId, Option<&Card>),
        direction: Direction,
        liveness: Liveness,
    ) -> Result<(), Refusal> {
        let (run, cluster) = (card.map(|card| card.run), card.and_then(|card| card.cluster));
        self.check_cluster(node, card)?;
        let known = self.identity.peers.get(&node).copied();
        if !self.is_admitted(node, run) && known.is_none_or(|known| known.run != run) {
            if self.view.voters.contains(&node) && card.is_some_and(|card| !card.view.has_data()) {
                return Err(Refusal::Emptied);
            }
            if known.is_some_and(|known| !is_added_again(known, card)) {
                self.check_predecessor(now, (node, card), direction, liveness)?;
            }
            if card.is_some_and(|card| card.view.has_data() && self.is_stale(card, known)) {
                return Err(Refusal::Stale);
            }
        }
        if let Some(card) = card {
            self.learn_cluster(card);
        }
        if !self.is_admitted(node, run) {
            self.contenders.retain(|(of, _), _| *of != node);
        }
        self.admitted.insert(node, Admitted { run, cluster, at: now });
        if direction == Direction::Dialled {
            let index = card.map_or(0, |card| card.view.index).max(self.view.index);
            self.identity.peers.insert(node, Known { run, index });
        }
        Ok(())
    }

    fn knows_as_legacy(&self, node: NodeId) -> bool {
        self.view.lists(node) && self.identity.peers.get(&node).is_some_and(|it| it.run.is_none())
    }

    fn check_cluster(&self, node: NodeId, card: Option<&Card>) -> Result<(), Refusal> {
        let Some(card) = card else {
            // If this node has founded a second cluster, it must not tell the real members that they were removed.
            return if self.view.is_only(self.node) { Err(Refusal::OtherCluster) } else { Ok(()) };
        };
        let Some((ours, theirs)) = self.identity.cluster.zip(card.cluster) else { return Ok(()) };
        if ours.id == theirs.id
            || theirs == ClusterId::LEGACY && self.knows_as_legacy(node)
            || ours == ClusterId::LEGACY && card.knows_as_legacy
        {
            return Ok(());
        }
        let is_second = self.view.voters.contains(&node)
            && card.view.is_only(node)
            && theirs.founded_at > ours.founded_at;
        Err(if is_second { Refusal::SecondCluster } else { Refusal::OtherCluster })
    }

    /// Whether a later state of a new process' directory has been seen.
    fn is_stale(&self, card: &Card, known: Option<Known>) -> bool {
        let is_voter = self.view.voters.contains(&card.node);
        // A single node commits its first new member by itself, so it cannot have missed that.
        let predates_others =
            is_voter && card.view.is_only(card.node) && card.view.index < self.view.index;
        let is_behind = known.is_some_and(|known| {
            let Some(last) = known.run.filter(|_| !is_added_again(known, Some(card))) else {
                return false;
            };
            let was_replaced =
                card.run.directory != last.directory && card.view.index < known.index;
            // With a longer log it may be the original, which returns after a copy has got through.
            was_replaced
                || is_voter && card.run.number <= last.number && card.run.log_end <= last.log_end
        });
        predates_others || is_behind
    }

    /// Whether the remembered process has made room for a new one.
    fn check_predecessor(
        &mut self,
        now: Moment,
        (node, card): (NodeId, Option<&Card>),
        direction: Direction,
        liveness: Liveness,
    ) -> Result<(), Refusal> {
        let is_recent = |at: Moment| now.saturating_sub(at) < SILENCE_MS;
        let remembered = self.identity.peers.get(&node).map(|known| known.run);
        let Some(holder) = self.admitted.get(&node).filter(|it| Some(it.run) == remembered) else {
            // After a start, this node first looks who is at the member's address.
            let waits = direction == Direction::Accepted && is_recent(self.started);
            return if waits { Err(Refusal::Contested) } else { Ok(()) };
        };
        let key = (node, card.map(|card| card.run.token));
        let appeared = self.contenders.get(&key).copied().unwrap_or(now);
        // A directory is locked by its process, so two that are alive at once have two directories.
        let has_data = card.is_some_and(|card| card.view.has_data());
        if has_data && liveness.echoed > Some(appeared) {
            return Err(Refusal::Clone);
        }
        // A refusal is older than a handshake that no beat has followed yet.
        let is_gone = liveness.is_gone && liveness.echoed >= Some(holder.at);
        if is_gone || !is_recent(liveness.echoed.unwrap_or(0).max(holder.at)) {
            return Ok(());
        }
        if self.contenders.len() >= CONTENDERS_MAX {
            self.contenders.pop_first();
        }
        self.contenders.insert(key, appeared);
        Err(Refusal::Contested)
    }

    /// A node without an identity takes that of the cluster which has it as a member.
    fn learn_cluster(&mut self, card: &Card) {
        let Some(theirs) = card.cluster else { return };
        let learns = match self.identity.cluster {
            None => card.view.lists(self.node),
            Some(ours) => ours == ClusterId::LEGACY && ours != theirs && card.knows_as_legacy,
        };
        if learns {
            self.identity.cluster = Some(theirs);
            let fits = |other: ClusterId| other.id == theirs.id;
            self.admitted.retain(|_, admitted| admitted.cluster.is_none_or(fits));
            self.identity.peers.retain(|node, _| self.admitted.contains_key(node));
        }
    }
}

/// Whether the node was removed and added with a new directory since it was last seen.
fn is_added_again(known: Known, card: Option<&Card>) -> bool {
    known.run.zip(card).is_some_and(|(last, card)| {
        card.run.directory != last.directory && card.view.index > known.index
    })
}
