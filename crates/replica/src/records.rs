//! Keeps the records of all nodes equal: comparison, quarantine and repair.
//!
//! Owns this node's [`Fault`] and the connections on which nodes talk about records. Does not decide when
//! to compare or repair: the node calls [`RecordsHandle`], whose operations block.
//!
//! Read `rounds` (the node that compares), `session` (the nodes that answer), `fetch` (a good copy on its
//! way) and `writer` (the background writer's part).

mod fetch;
mod link;
mod rounds;
mod session;
mod writer;

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::time::{Duration, Instant};

use tandem_cluster::records::digest::Scope;
use tandem_cluster::records::{Records, Source, Written, quarantine};
use tandem_cluster::store::Store;
use tandem_cluster::{NodeId, ProposalId};
use tandem_protocol::metrics::Metrics;
use tokio::sync::watch;

pub use self::rounds::Compared;
use self::session::Waiting;
pub(crate) use self::session::serve;
pub(crate) use self::writer::{RepairStep, Writer};
use crate::background_writer::Job;
use crate::config::ReplicaConfig;
use crate::handle::Input;
use crate::links::common::Common;
use crate::machine::Machine;
use crate::thread::RaftThread;

/// Set in the sequence of a marker's proposal. Other sequences begin at the clock times 2^20, far below.
const MARKER_BIT: u64 = 1 << 63;

/// Between two attempts of a leader with faulty records to hand over, in case all nodes have such records.
const HAND_OVER_EVERY: Duration = Duration::from_secs(10);

/// What is wrong with this node's records.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fault {
    /// The finding, for the operator.
    pub why: String,
    /// A single node has no other copy, so it serves what it can still read and write. Otherwise the
    /// records are quarantined.
    pub is_served: bool,
    /// The node whose copy an operator has chosen.
    pub source: Option<NodeId>,
}

/// A handle to a node's records, for use outside the replica's threads.
#[derive(Clone)]
pub struct RecordsHandle {
    pub(crate) common: Arc<Common>,
    checks: Arc<Checks>,
}

/// What a comparison or a repair needs from the Raft thread.
pub(crate) enum RecordsRequest {
    /// Append an entry that changes nothing. The nodes compare their rows at its index.
    Marker(ProposalId),
    /// Pass this to the background writer.
    Repair(RepairStep),
}

/// Sends a request to the Raft thread, or drops it if that is overloaded.
type Orders = Box<dyn Fn(RecordsRequest) + Send + Sync>;

/// What the threads share about the records.
pub(crate) struct Checks {
    path: PathBuf,
    /// Where a fetched copy waits. It is removed at the next start.
    copy: PathBuf,
    scope: Scope,
    written: Written,
    source: Weak<Source>,
    orders: Orders,
    metrics: Arc<Metrics>,
    fault: watch::Sender<Option<Fault>>,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    generation: u64,
    voters: BTreeSet<NodeId>,
    addresses: BTreeMap<NodeId, SocketAddr>,
    /// As of the leader's last round.
    quarantined: BTreeSet<NodeId>,
    /// One for each open session, so the links' limit of connections bounds them.
    waiting: BTreeMap<ProposalId, Waiting>,
}

impl RecordsHandle {
    pub(crate) fn new(common: &Arc<Common>, checks: &Arc<Checks>, has_records: bool) -> Self {
        if has_records {
            common.checks.get_or_init(|| Arc::clone(checks));
        }
        Self { common: Arc::clone(common), checks: Arc::clone(checks) }
    }

    /// What is wrong with the records, if anything.
    pub fn fault(&self) -> Option<Fault> {
        self.checks.fault()
    }

    /// Follows [`Self::fault`].
    pub fn watch(&self) -> watch::Receiver<Option<Fault>> {
        self.checks.fault.subscribe()
    }

    /// Whether this node's rows must not be used.
    pub fn is_quarantined(&self) -> bool {
        self.fault().is_some_and(|fault| !fault.is_served)
    }

    /// The members that were quarantined in the leader's last round of comparison.
    pub fn quarantined_nodes(&self) -> BTreeSet<NodeId> {
        self.checks.state().quarantined.clone()
    }

    /// Changes when the node starts and when its records are replaced.
    pub fn generation(&self) -> u64 {
        self.checks.state().generation
    }

    /// A reader found damage in the records of this generation.
    pub fn report_damage(&self, generation: u64, why: &str) {
        self.checks.report(generation, why);
    }

    /// All pages passed a check. That ends a fault of records that are still served.
    pub fn report_sound(&self) {
        self.checks.fault.send_if_modified(|fault| fault.take_if(|its| its.is_served).is_some());
    }
}

impl std::fmt::Debug for RecordsHandle {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("RecordsHandle").field("fault", &self.fault()).finish_non_exhaustive()
    }
}

impl Checks {
    pub(crate) fn new(
        config: &ReplicaConfig,
        store: &Store,
        records: Option<(&Records, &Arc<Source>)>,
        orders: Orders,
    ) -> Arc<Self> {
        let (records, source) = records.unzip();
        let everything: Scope = |_, _| Ok(None);
        let checks = Self {
            path: store.records(),
            copy: store.snapshots().join("repair.tmp"),
            scope: records.map_or(everything, Records::scope),
            written: records.map(|records| records.written().clone()).unwrap_or_default(),
            source: source.map(Arc::downgrade).unwrap_or_default(),
            orders,
            metrics: Arc::clone(&config.metrics),
            fault: watch::Sender::new(None),
            state: Mutex::new(State { generation: rand::random(), ..State::default() }),
        };
        if let Some(why) = quarantine::reason(&checks.path) {
            checks.quarantine(&why, None);
        }
        Arc::new(checks)
    }

    pub(crate) fn fault(&self) -> Option<Fault> {
        self.fault.borrow().clone()
    }

    pub(crate) fn set_members(&self, voters: &[NodeId], addresses: &BTreeMap<NodeId, SocketAddr>) {
        let mut state = self.state();
        state.voters = voters.iter().copied().collect();
        state.addresses.clone_from(addresses);
        state.quarantined.retain(|node| addresses.contains_key(node));
    }

    /// A finding about records that have been replaced since is ignored.
    fn report(&self, generation: u64, why: &str) {
        let state = self.state();
        if state.generation != generation || self.fault().is_some() {
            return;
        }
        let is_alone = state.voters.len() == 1 && state.addresses.len() <= 1;
        drop(state);
        if is_alone {
            tracing::error!(why, "the records are damaged, and no other node has a copy");
            self.fault.send_replace(Some(Fault { why: why.into(), is_served: true, source: None }));
        } else {
            self.quarantine(why, None);
        }
    }

    fn quarantine(&self, why: &str, source: Option<NodeId>) {
        let known = self.fault().filter(|fault| !fault.is_served);
        let source = source.or(known.as_ref().and_then(|known| known.source));
        let why = known.map_or_else(|| why.to_owned(), |known| known.why);
        tracing::error!(why, "the records are quarantined");
        if let Err(error) = quarantine::begin(&self.path, &why) {
            tracing::error!(%error, "the quarantine cannot be noted on the disk");
        }
        self.metrics.records_quarantined.set(1);
        self.fault.send_replace(Some(Fault { why, is_served: false, source }));
    }

    /// A copy from another node has replaced the records.
    fn replaced(&self, is_repair: bool) {
        self.state().generation = rand::random();
        if !is_repair {
            return;
        }
        if let Err(error) = quarantine::end(&self.path) {
            return tracing::error!(%error, "the quarantine cannot be ended on the disk");
        }
        tracing::warn!("the records were replaced by a good copy");
        self.metrics.records_quarantined.set(0);
        self.metrics.records_repairs_total.inc();
        self.fault.send_replace(None);
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Whether nodes compare their rows at this entry.
pub(crate) fn is_marker(proposal: ProposalId) -> bool {
    proposal.sequence & MARKER_BIT != 0
}

impl<M: Machine> RaftThread<M> {
    pub(crate) fn handle_order(&mut self, order: RecordsRequest) {
        match order {
            // The round is skipped then.
            RecordsRequest::Marker(_) if self.waits_for_clocks() || self.state.disk_full => (),
            RecordsRequest::Marker(id) => {
                let machine = self.shared.machine.read().unwrap_or_else(PoisonError::into_inner);
                let command = machine.tick_command();
                drop(machine);
                let now = self.now();
                let _skipped = self.driver.propose(now, id, command);
            }
            RecordsRequest::Repair(step) => self.background.give(Job::Repair(step)),
        }
    }

    /// Faulty records must not spread, so another node has to lead and send the snapshot.
    pub(crate) fn refuse_snapshot(&mut self, to: NodeId) {
        self.state.later.push(Input::SnapshotSent { to, arrived: false });
        let now = Instant::now();
        if now >= self.state.hand_over_pause {
            self.state.hand_over_pause = now + HAND_OVER_EVERY;
            tracing::warn!(node = to, "no snapshot is sent, because the records here are faulty");
            self.driver.hand_over(&self.config.witnesses);
        }
    }
}
