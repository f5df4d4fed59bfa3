//! Shares node liveness and this node's lease between all threads.
//!
//! Owns the lock and the clock around [`tandem_cluster::presence`]. Sends and receives nothing:
//! that is done in `beats`.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::{Duration, Instant};

use tandem_cluster::clock::{Clocks, Readings};
use tandem_cluster::presence::{Moment, Presence};
use tandem_cluster::{Millis, NodeId, Role};

use crate::disk_watch::DiskWatch;

/// Until when this node may act for the cluster; see [`tandem_cluster::presence`].
///
/// Cheap to check before every send: one atomic load and one reading of the clock.
#[derive(Clone, Debug)]
pub struct Lease(Arc<Held>);

#[derive(Debug)]
struct Held {
    /// 0 while a new lease waits to be confirmed.
    until: AtomicU64,
    /// The latest that `until` has been.
    latest: AtomicU64,
    /// How many leases were confirmed.
    confirmed: AtomicU64,
}

impl Lease {
    /// The lease of a single node, which never expires.
    pub fn for_ever() -> Self {
        Self::until_moment(Moment::MAX)
    }

    fn until_moment(until: Moment) -> Self {
        let [until, latest] = [until; 2].map(AtomicU64::new);
        Self(Arc::new(Held { until, latest, confirmed: AtomicU64::new(0) }))
    }

    fn publish(&self, until: Moment) {
        self.0.until.store(until, Ordering::Relaxed);
        // A single node's lease had no end; from now on it has one.
        if until < Moment::MAX && self.0.latest.load(Ordering::Relaxed) == Moment::MAX {
            self.0.latest.store(until, Ordering::Relaxed);
        }
        self.0.latest.fetch_max(until, Ordering::Relaxed);
    }

    /// Whether it holds now.
    pub fn holds(&self) -> bool {
        self.until() > moment()
    }

    /// Whether it has held since this process began.
    pub fn has_held(&self) -> bool {
        self.0.latest.load(Ordering::Relaxed) > 0
    }

    /// How many leases were confirmed so far. It rises before each lease holds, so a caller that last checked the ownership
    /// of calls under a lower count must check again before it acts.
    pub fn confirmed(&self) -> u64 {
        self.0.confirmed.load(Ordering::Acquire)
    }

    /// Whether a new lease awaits confirmation: there is a leader, but this node does not know yet what was decided without it.
    pub fn is_unconfirmed(&self) -> bool {
        self.until() == 0 && self.has_held()
    }

    /// For how long it has not held; zero while it does.
    pub fn lapsed(&self) -> Duration {
        let now = moment();
        if self.until() > now {
            return Duration::ZERO;
        }
        // A new lease that is not confirmed yet may be later than now.
        Duration::from_millis(now.saturating_sub(self.0.latest.load(Ordering::Relaxed)))
    }

    /// For tests: ends the lease, or confirms a new one.
    pub fn set(&self, holds: bool) {
        if holds {
            self.0.confirmed.fetch_add(1, Ordering::Release);
        }
        self.publish(if holds { Moment::MAX } else { 1 });
    }

    /// Marks a new lease as awaiting confirmation.
    pub fn wait(&self) {
        self.publish(0);
    }

    fn until(&self) -> Moment {
        self.0.until.load(Ordering::Relaxed)
    }
}

/// The presence state machine and its results, shared by all threads.
#[derive(Debug)]
pub(super) struct Present {
    wall_clock: WallClock,
    readings: Mutex<Readings>,
    machine: Mutex<Presence>,
    lease: Lease,
    pub(super) addresses: Mutex<BTreeMap<NodeId, SocketAddr>>,
    pub(super) stopped: AtomicBool,
    pub(super) disk: Arc<DiskWatch>,
}

struct WallClock(Arc<dyn Fn() -> Millis + Send + Sync>);

impl std::fmt::Debug for WallClock {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.0().fmt(f)
    }
}

impl Present {
    pub(super) fn new(machine: Presence, clock: Arc<dyn Fn() -> Millis + Send + Sync>) -> Self {
        Self {
            wall_clock: WallClock(clock),
            readings: Mutex::default(),
            machine: Mutex::new(machine),
            lease: Lease::until_moment(0),
            addresses: Mutex::default(),
            stopped: AtomicBool::new(false),
            disk: Arc::default(),
        }
    }

    pub(super) fn lease(&self) -> Lease {
        self.lease.clone()
    }

    pub(super) fn wall_time(&self) -> Millis {
        self.wall_clock.0()
    }

    /// Notes another node's wall-clock reading.
    pub(super) fn note_clock(&self, node: NodeId, shows: Millis) {
        self.readings.lock().unwrap_or_else(PoisonError::into_inner).note(moment(), node, shows);
    }

    pub(super) fn clocks(&self, voters: &[NodeId]) -> Clocks {
        let own = (self.machine().node(), self.wall_time());
        self.readings.lock().unwrap_or_else(PoisonError::into_inner).of(moment(), voters, own)
    }

    /// The nodes that the leader considers lost; empty on other nodes.
    pub(super) fn missed(&self) -> Vec<(NodeId, u64)> {
        self.machine().missed(moment())
    }

    pub(super) fn is_dismissed(&self) -> bool {
        self.machine().is_dismissed(moment())
    }

    pub(super) fn hears(&self, node: NodeId) -> bool {
        self.machine().hears(moment(), node)
    }

    pub(super) fn set_role(&self, role: Role) {
        self.with(|machine| machine.set_role(moment(), role));
    }

    pub(super) fn set_members(&self, voters: &[NodeId], all: impl Iterator<Item = NodeId>) {
        let me = self.machine().node();
        self.with(|machine| machine.set_members(moment(), voters, all.filter(|node| *node != me)));
    }

    pub(super) fn set_addresses(&self, peers: &BTreeMap<NodeId, SocketAddr>) {
        self.addresses.lock().unwrap_or_else(PoisonError::into_inner).clone_from(peers);
    }

    pub(super) fn refused(&self, node: NodeId, began: Moment) {
        self.with(|machine| machine.handle_refusal(node, began));
    }

    /// See [`Presence::handle_return`].
    pub(super) fn is_back(&self, node: NodeId) {
        self.with(|machine| machine.handle_return(moment(), node));
    }

    /// See [`Presence::incarnation`].
    pub(super) fn incarnation(&self) -> u64 {
        self.machine().incarnation()
    }

    /// See [`Presence::incarnation_of`].
    pub(super) fn incarnation_of(&self, node: NodeId) -> Option<u64> {
        self.machine().incarnation_of(node)
    }

    /// See [`Presence::acquainted`].
    pub(super) fn acquainted(&self, node: NodeId) -> Option<(u64, u64)> {
        self.machine().acquainted(node)
    }

    /// See [`Presence::is_gone`].
    pub(super) fn is_gone(&self, node: NodeId) -> bool {
        self.machine().is_gone(moment(), node)
    }

    /// See [`Presence::lease_number`].
    pub(super) fn lease_number(&self) -> u64 {
        self.machine().lease_number()
    }

    /// See [`Presence::unconfirmed`].
    pub(super) fn unconfirmed(&self) -> Option<u64> {
        self.machine().unconfirmed(moment())
    }

    /// See [`Presence::confirm`].
    pub(super) fn confirm(&self, lease: u64) {
        // A lease counts once, even if two proposals confirm it.
        if self.unconfirmed() == Some(lease) {
            self.lease.0.confirmed.fetch_add(1, Ordering::Release);
        }
        self.with(|machine| machine.confirm(lease));
    }

    pub(super) fn stop(&self) {
        self.stopped.store(true, Ordering::Relaxed);
    }

    pub(super) fn machine(&self) -> MutexGuard<'_, Presence> {
        // No code that holds the lock panics half-way through a change.
        self.machine.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn with<T>(&self, change: impl FnOnce(&mut Presence) -> T) -> T {
        let mut machine = self.machine();
        let result = change(&mut machine);
        self.lease.publish(machine.acts_until());
        result
    }
}

/// This process' clock. Begins at 1: 0 is never.
pub(super) fn moment() -> Moment {
    static BEGAN: OnceLock<Instant> = OnceLock::new();
    let passed = BEGAN.get_or_init(Instant::now).elapsed().as_millis();
    Moment::try_from(passed).unwrap_or(Moment::MAX - 1) + 1
}
