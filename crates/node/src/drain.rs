//! Hands everything over to other nodes before this one stops.
//!
//! Starts the drain when the node is asked to stop, and reports what is left on a node. Where addresses do not move, it also
//! hands the calls over one by one. The replicated state decides who takes over. [`crate::actors::homes`] releases service
//! addresses, and [`crate::actors::replica`] the leadership.

use std::collections::BTreeSet;
use std::sync::Weak;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use tandem_center::{CallId, Center, Command, NodeId};
use tokio::time::{Instant, sleep, timeout};

use crate::actors::call;
use crate::node::Node;

/// The timeout for committing the drain. Without a leader it is never committed, and the process must still exit.
const DECIDED_WITHIN: Duration = Duration::from_secs(3);

/// The timeout for the handover. It normally takes a tenth of a second; losing the leader meanwhile adds a second.
const HANDED_OVER_WITHIN: Duration = Duration::from_secs(10);

/// How long to wait for a node to return from a planned stop before the next one stops, because upgrading a package on all
/// machines at once stops them all. After this time the node is assumed to stay down.
const BACK_WITHIN: Duration = Duration::from_secs(20);

/// How long it takes until two nodes that drain at the same moment know of each other.
const KNOWN_WITHIN: Duration = Duration::from_millis(200);

/// The polling interval.
const LOOK: Duration = Duration::from_millis(20);

/// How often a draining node checks for calls that can move. A call moves when two consecutive checks have found it, so that
/// the ACK of its last response still arrives here.
const CALLS_EVERY: Duration = Duration::from_millis(200);

/// The most calls handed over per check, so that the re-INVITEs do not overload the nodes that take them. The others wait for
/// the next check.
const CALLS_AT_ONCE_MAX: usize = 100;

/// What is left on a node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Left {
    /// Service addresses that it holds, without those that no other site can take from it.
    pub homes: usize,
    /// Calls that it owns.
    pub calls: u32,
}

impl Left {
    /// What is left on this node.
    #[must_use]
    pub fn of(center: &Center, node: NodeId) -> Self {
        let held = center.homes().filter(|(_, home)| home.holder == node && center.is_up(node));
        let homes = held.filter(|(_, home)| !center.stays_behind(home)).count();
        let calls = center.node(node).map_or(0, |node| node.calls);
        Self { homes, calls }
    }

    /// Whether nothing is left.
    #[must_use]
    pub fn is_nothing(self) -> bool {
        self == Self::default()
    }
}

/// Why not everything is handed over.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotHandedOver {
    /// No other node can take over.
    #[error("{0}")]
    Refused(String),
    /// There is no leader or no majority.
    #[error("the cluster does not decide")]
    Undecided,
    /// Addresses or calls remain on this node.
    #[error("{} addresses and {} calls are still here", .0.homes, .0.calls)]
    Left(Left),
}

/// Hands over what this node has, and waits until it is gone. Nodes that are stopped at the same time go one after the
/// other, so that a majority stays.
pub async fn hand_over(node: &Node) -> Result<(), NotHandedOver> {
    let deadline = Instant::now() + BACK_WITHIN;
    loop {
        while !away(node).is_empty() && Instant::now() < deadline {
            sleep(LOOK).await;
        }
        decide(node, &Command::Drain { node: node.id }).await?;
        if node.replica.status().members.voters.len() < 2 {
            break;
        }
        sleep(KNOWN_WITHIN).await;
        let is_later = away(node).iter().any(|other| *other < node.id);
        if !is_later || Instant::now() >= deadline {
            break;
        }
        tracing::info!("another node is being stopped: this one waits until it is back");
        decide(node, &Command::Resume { node: node.id }).await?;
    }
    let gone = async {
        while !left(node).is_nothing() || node.replica.status().role.leading {
            sleep(LOOK).await;
        }
    };
    let gone = timeout(HANDED_OVER_WITHIN, gone).await;
    gone.map_err(|_| NotHandedOver::Left(left(node)))
}

/// Whether new callers are to try another node. A service address moves to that node if it can, and the
/// last node that is up takes calls even while it drains.
pub(crate) fn refuses_calls(node: &Node) -> bool {
    if node.home.is_none() {
        return has_successor(node);
    }
    node.replica.read_local(|machine| {
        let center = machine.center();
        center.homes().any(|(_, home)| home.holder == node.id && center.stays_behind(home))
    })
}

fn has_successor(node: &Node) -> bool {
    node.replica.read_local(|machine| machine.center().successor(node.id).is_some())
}

/// Hands over the calls that do not move with a service address, whenever this node drains.
pub(crate) async fn move_calls(node: Weak<Node>) {
    let mut before = BTreeSet::new();
    loop {
        tandem_host::workers::tick(CALLS_EVERY).await;
        let Some(node) = node.upgrade() else { return };
        let now = movable_calls(&node);
        let actors = now.intersection(&before).filter_map(|id| node.router.call(*id));
        for actor in actors.take(CALLS_AT_ONCE_MAX) {
            drop(actor.send_message(call::Message::HandOver));
        }
        before = now;
    }
}

fn movable_calls(node: &Node) -> BTreeSet<CallId> {
    if !has_successor(node) {
        return BTreeSet::new();
    }
    node.replica.read_local(|machine| {
        let center = machine.center();
        let own = center.calls().filter(|call| call.owner == node.id);
        own.filter(|call| center.next_owner(call).is_some()).map(|call| call.id).collect()
    })
}

async fn decide(node: &Node, command: &Command) -> Result<(), NotHandedOver> {
    match timeout(DECIDED_WITHIN, node.propose(command)).await {
        Ok(Ok(answer)) => match answer.reply {
            Ok(_) => Ok(()),
            Err(rejected) => Err(NotHandedOver::Refused(rejected.to_string())),
        },
        Ok(Err(_)) | Err(_) => Err(NotHandedOver::Undecided),
    }
}

/// Nodes that have not returned from a planned stop, if no majority is left without them and this one.
fn away(node: &Node) -> Vec<NodeId> {
    let voters = node.replica.status().members.voters;
    node.replica.read_local(|machine| away_of(machine.center(), &voters, node.id))
}

fn away_of(center: &Center, voters: &[u64], own: NodeId) -> Vec<NodeId> {
    let others = || voters.iter().map(|id| NodeId(*id)).filter(|id| *id != own);
    let state = |id: &NodeId| center.node(*id);
    let stay = others()
        .filter(|id| state(id).is_none_or(|node| node.witness || node.up && !node.draining));
    if stay.count() > voters.len() / 2 {
        return Vec::new();
    }
    others().filter(|id| state(id).is_some_and(|node| node.draining)).collect()
}

fn left(node: &Node) -> Left {
    node.replica.read_local(|machine| Left::of(machine.center(), node.id))
}
