//! Busy lamps and the voicemail lamp of desk phones: SUBSCRIBE and NOTIFY (RFC 6665).
//!
//! Lamps follow from the replicated state, so any node can serve any of them. At each tick, a node compares them with
//! what its phones were told last.
//!
//! Read `lamp`, `subscription` and `subscribe`, then `storage`, by which subscriptions survive their node.

mod lamp;
mod storage;
mod subscribe;
mod subscription;

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::{Mutex, MutexGuard, PoisonError, Weak};
use std::time::{Duration, Instant};

use tandem_center::AgentId;
use tandem_settings::clock::unix_ms;
use tandem_sip::wire::{Peer, Response};

pub(crate) use self::lamp::EVENTS;
use self::lamp::{Lamp, Topic};
pub use self::storage::StoredSubscriptions;
pub(crate) use self::storage::synchronise;
use self::subscription::{Stored, Subscription};
use crate::actors::answered::Answered;
use crate::node::Node;
use crate::registrations;

/// How often lamps are compared. Builds in one cluster must agree on it: see [`Subscription::resume`].
const TICK: Duration = Duration::from_millis(200);

/// NOTIFYs that a tick begins. The others wait for the next one, so that their answers do not crowd out calls.
const NOTIFIES_PER_TICK_MAX: usize = 500;

/// Answers that are kept for retransmissions. Past it the oldest goes, and its phone is challenged again.
const ANSWERED_MAX: usize = 4_096;

/// The subscriptions that this node serves.
#[derive(Debug)]
pub(crate) struct Subscriptions(Mutex<Table>);

#[derive(Debug)]
struct Table {
    /// By our tag.
    active: BTreeMap<String, Subscription>,
    /// Those that have begun, moved or ended since they were stored.
    unsaved: BTreeSet<String>,
    answered: Answered,
}

impl Default for Subscriptions {
    fn default() -> Self {
        let answered = Answered::with_room(ANSWERED_MAX);
        Self(Mutex::new(Table { active: BTreeMap::new(), unsaved: BTreeSet::new(), answered }))
    }
}

impl Subscriptions {
    fn lock(&self) -> MutexGuard<'_, Table> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Takes the response to a NOTIFY, and returns whether it was one.
    pub(crate) fn handle_response(&self, response: &Response) -> bool {
        let mut table = self.lock();
        let subscription = response.from_tag().and_then(|tag| table.active.get_mut(tag));
        subscription.map(|subscription| subscription.handle_response(response)).is_some()
    }
}

/// The worker that sends NOTIFYs.
pub(crate) async fn notify(node: Weak<Node>) {
    loop {
        tandem_host::workers::tick(TICK).await;
        let Some(node) = node.upgrade() else { return };
        // Without a lease, the state may be old and another node may serve the phones.
        if node.lease.holds() {
            let messages = node.subscriptions.lock().tick(&node, Instant::now());
            messages.into_iter().for_each(|(peer, bytes)| node.send_sip(&peer, bytes));
        }
    }
}

impl Table {
    fn tick(&mut self, node: &Node, now: Instant) -> Vec<(Peer, Vec<u8>)> {
        self.answered.forget_old(now);
        self.active.retain(|tag, subscription| {
            let is_over = subscription.is_over(now);
            self.unsaved.extend(is_over.then(|| tag.clone()));
            !is_over
        });
        node.metrics.sip_subscriptions.set(self.active.len() as i64);
        if self.active.is_empty() {
            return Vec::new();
        }
        let (lamps, in_force) = (self.lamps(node), node.in_force());
        let (mut messages, mut routes) = (Vec::new(), HashMap::new());
        for ((tag, subscription), lamp) in self.active.iter_mut().zip(lamps) {
            let lamp = lamp.filter(|_| in_force.phones.contains_key(&subscription.stored.phone));
            let (is_due, stored) = (subscription.is_due(lamp, now), &mut subscription.stored);
            if is_due
                && messages.len() < NOTIFIES_PER_TICK_MAX
                && let Some(peer) = *routes
                    .entry((stored.peer, stored.phone.clone()))
                    .or_insert_with(|| stored.route(node))
            {
                if peer != stored.peer {
                    stored.move_to(node, peer);
                    self.unsaved.insert(tag.clone());
                }
                subscription.notify(node, lamp, now);
            }
            messages.extend(
                subscription.poll_transmit(now).map(|bytes| (subscription.stored.peer, bytes)),
            );
        }
        messages
    }

    /// The lamp of each subscription, in their order.
    fn lamps(&self, node: &Node) -> Vec<Option<Lamp>> {
        let topics = || self.active.values().map(|subscription| &subscription.stored.topic);
        let mut lamps: HashMap<&Topic, _> = topics().map(|topic| (topic, None)).collect();
        node.replica.read_local(|machine| {
            let busy = lamp::busy_agents(machine.center());
            for (topic, lamp) in &mut lamps {
                *lamp = topic.lamp(machine.center(), &busy);
            }
        });
        topics().map(|topic| lamps[topic]).collect()
    }
}

impl Stored {
    /// How the phone is reached now. One whose connection is lost is found again when it registers at this node.
    fn route(&self, node: &Node) -> Option<Peer> {
        if !self.peer.transport.is_reliable() {
            return node.knows_dialogs_at(self.peer.local).then_some(self.peer);
        }
        if node.sockets.is_connected(&self.peer) {
            return Some(self.peer);
        }
        let registered = node.registrations(&AgentId::parse(&self.phone).ok()?)?;
        let found = registrations::found(&registered, self.dialog.target(), self.peer, unix_ms());
        found
            .filter(|peer| peer.transport == self.peer.transport && node.sockets.is_connected(peer))
    }

    fn move_to(&mut self, node: &Node, peer: Peer) {
        (self.peer, self.node, self.home) = (peer, node.id, node.stations.at(peer.local).home);
    }
}

/// The time of the last command, which does not depend on the clock of this node.
fn cluster_time_ms(node: &Node) -> u64 {
    node.replica.read_local(|machine| machine.center().at().0)
}
