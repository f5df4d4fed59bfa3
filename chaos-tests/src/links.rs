//! Who may speak as a node. Processes connect to the members' addresses, and each side asks the program's [`Gate`].
//!
//! A handshake takes no time and is never lost, but it needs both processes awake and the link whole in both directions.

use std::collections::BTreeMap;

use tandem_center::version::OLDEST;
use tandem_cluster::identity::{Beginning, ClusterId, Direction, Gate, Identity, Liveness, View};
use tandem_cluster::presence::{Beat, Moment};
use tandem_cluster::{Driver, Log, MemoryLog};

use crate::claims::broken;
use crate::node::BEGINNING_MS;
use crate::world::World;
use crate::{MILLISECOND, Micros};

/// Between two handshakes with a node that refuses or is refused.
const DIAL_AGAIN: Micros = 200 * MILLISECOND;

/// Founded a day ago, so that it is older than any other cluster, whatever that one's clock shows.
const CLUSTER: ClusterId = ClusterId { id: 1, founded_at: BEGINNING_MS - 86_400_000 };

/// A process, by the address at which it runs. A member's address is its number, and a clone has a higher one.
pub(crate) type Address = u64;

/// A process's gate and connections. The gate's identity is on the disk, so a node keeps this when its process ends.
#[derive(Debug)]
pub(crate) struct Links {
    node: u64,
    gate: Gate,
    /// The token of the process that it has connected to, for each node.
    connected: BTreeMap<u64, u64>,
    dial_at: BTreeMap<u64, Micros>,
    /// The newest echo of each node's admitted process.
    echoed: BTreeMap<u64, Moment>,
}

impl Links {
    /// Of a process that starts on a directory. `token` is that process's alone.
    pub(crate) fn new(node: u64, stored: Option<&Self>, beginning: Beginning, token: u64) -> Self {
        let stored = stored.map(|links| links.gate.identity().clone());
        let gate = Gate::new(node, Identity::at_start(stored, beginning, token), 1);
        let (connected, dial_at, echoed) = Default::default();
        Self { node, gate, connected, dial_at, echoed }
    }

    pub(crate) fn token(&self) -> u64 {
        self.gate.identity().run.token
    }

    /// Tells the gate who the members are, and whether one leads.
    pub(crate) fn follow(&mut self, driver: &Driver<MemoryLog>) {
        let (members, index) = (driver.status().members, driver.log().membership().index);
        let has_leader = driver.role().leader.is_some();
        let (voters, learners) = (members.voters, members.learners);
        self.gate.set_view(View { voters, learners, index, has_leader });
    }

    pub(crate) fn note_beat(&mut self, from: u64, beat: &Beat, incarnation: u64) {
        if beat.echo_of == incarnation && beat.echo > 0 {
            let echoed = self.echoed.entry(from).or_default();
            *echoed = beat.echo.max(*echoed);
        }
    }

    fn admits(&self, other: &Self) -> bool {
        self.gate.is_admitted(other.node, Some(other.gate.identity().run))
    }

    fn is_connected_to(&self, other: &Self) -> bool {
        let has_dialled = self.connected.get(&other.node) == Some(&other.token());
        has_dialled && self.admits(other) && other.admits(self)
    }

    /// A node dials the members, and any node with data that has called it. One without data goes by its configuration.
    fn wants(&self, other: &Self) -> bool {
        let View { voters, learners, .. } = self.gate.card(other.node).view;
        let is_listed = voters.contains(&other.node) || learners.contains(&other.node);
        let has_data = !other.gate.card(self.node).view.voters.is_empty();
        is_listed || voters.is_empty() || has_data && self.admits(other)
    }
}

impl World {
    /// A member's process has started on its own directory. In a cluster of the oldest version, that had no identity at first.
    pub(crate) fn open_links(&mut self, id: u64) {
        let (token, is_new) = (self.next_token(), self.plan.version != OLDEST);
        let is_alone = self.plan.nodes == 1;
        let node = self.node(id);
        let beginning = match (node.disk.last_index(), &node.links) {
            (0, _) => Beginning::Joins,
            (_, None) if is_new => Beginning::Founds(CLUSTER),
            (log_end, _) => Beginning::Continues { log_end, is_alone },
        };
        node.links = Some(Links::new(id, node.links.as_ref(), beginning, token));
        self.update_view(id);
        self.connect(id);
    }

    pub(crate) fn next_token(&mut self) -> u64 {
        self.processes += 1;
        self.processes
    }

    /// Whether a beat from this process counts at that address. If no process is there, it is sent all the same.
    pub(crate) fn is_heard(&self, from: Address, to: Address) -> bool {
        let both = self.links(from).zip(self.links(to));
        both.is_none_or(|(sender, receiver)| receiver.admits(sender)) || self.is_trusted(from, to)
    }

    /// The same for a message of Raft, which needs a connection.
    pub(crate) fn is_connected(&self, from: Address, to: Address) -> bool {
        let both = self.links(from).zip(self.links(to));
        both.is_none_or(|(sender, receiver)| sender.is_connected_to(receiver))
            || self.is_trusted(from, to)
    }

    /// The process dials the nodes to which it has no connection.
    pub(crate) fn connect(&mut self, from: Address) {
        for to in 1..=self.nodes.len() as u64 {
            let Some((dialler, other)) = self.links(from).zip(self.links(to)) else { continue };
            let is_due = dialler.dial_at.get(&to).is_none_or(|at| *at <= self.now);
            let is_cut = [(from, to), (to, from)].iter().any(|way| self.network.cut.contains(way));
            let is_missing = dialler.node != to && !self.is_connected(from, to);
            let is_frozen = self.nodes[to as usize - 1].frozen.is_some();
            if is_missing && is_due && !is_cut && !is_frozen && dialler.wants(other) {
                self.shake_hands(from, to);
            }
        }
    }

    pub(crate) fn update_view(&mut self, at: Address) {
        if let Some(impostor) = self.impostors.get_mut(&at) {
            impostor.links.follow(&impostor.driver);
        } else if let Some(node) = self.nodes.get_mut(at as usize - 1)
            && let (Some(links), Some(running)) = (&mut node.links, &node.running)
        {
            links.follow(&running.driver);
        }
    }

    fn shake_hands(&mut self, from: Address, to: Address) {
        self.update_view(from);
        self.update_view(to);
        let Some((dialler, other)) = self.links(from).zip(self.links(to)) else { return };
        let (ours, theirs) = (dialler.gate.card(other.node), other.gate.card(dialler.node));
        let mut is_admitted = true;
        for (judge, peer, direction, (own, card)) in [
            (to, from, Direction::Accepted, (&theirs, &ours)),
            (from, to, Direction::Dialled, (&ours, &theirs)),
        ] {
            let Some((links, now, refusing)) = self.judge(judge) else { return };
            let (echoed, was_admitted) =
                (links.echoed.get(&card.node), links.gate.is_admitted(card.node, Some(card.run)));
            let liveness =
                Liveness { echoed: echoed.copied(), is_gone: refusing.contains(&card.node) };
            let Err(refusal) = links.gate.admit(now, (card.node, Some(card)), direction, liveness)
            else {
                links.echoed.retain(|node, _| was_admitted || *node != card.node);
                continue;
            };
            is_admitted = false;
            self.trace.note(self.now, "refusal", [judge, peer], || {
                format!("the process at {judge} refuses that at {peer}: {refusal:?}")
            });
            if refusal.is_final(own) && !self.stop_impostor(peer) {
                let why = format!("at {judge}: {}", refusal.explain(peer));
                self.verdict.get_or_insert(broken("no_member_is_refused_for_good", why));
            }
        }
        let again = self.now + DIAL_AGAIN;
        let Some((links, ..)) = self.judge(from) else { return };
        if is_admitted {
            links.connected.insert(to, theirs.run.token);
        } else {
            links.connected.remove(&to);
            links.dial_at.insert(to, again);
        }
    }

    /// Those of the process that runs at an address.
    fn links(&self, at: Address) -> Option<&Links> {
        let member = self.nodes.get(at as usize - 1).filter(|node| node.running.is_some());
        match self.impostors.get(&at) {
            Some(impostor) => Some(&impostor.links),
            None => member?.links.as_ref(),
        }
    }

    /// The same with the process's clock, and the nodes whose machines refuse its connections.
    fn judge(&mut self, at: Address) -> Option<(&mut Links, Moment, Vec<u64>)> {
        if let Some(impostor) = self.impostors.get_mut(&at) {
            let moment = impostor.moment(self.now);
            return Some((&mut impostor.links, moment, Vec::new()));
        }
        let node = self.nodes.get_mut(at as usize - 1)?;
        let (moment, refusing) =
            (node.moment(self.now), node.running.as_ref()?.presence.refusing());
        Some((node.links.as_mut()?, moment, refusing))
    }
}
