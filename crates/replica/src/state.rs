//! What the Raft thread remembers between turns.
//!
//! Data only: the logic is in [`super::thread`].

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Instant;

use tandem_cluster::driver::MembershipChange;
use tandem_cluster::records::Rows;
use tandem_cluster::{Committed, Index, Message, NodeId, ProposalId, ReadId};
use tokio::sync::oneshot;

use super::catching_up::CatchingUp;
use super::clock::Time;
use super::handle::{ChangeFailed, Input, Reading};
use super::machine::Machine;

/// What the thread remembers between turns.
pub(super) struct State<M: Machine> {
    pub(super) reads: BTreeMap<ReadId, Reading<M>>,
    pub(super) next_read: u64,
    pub(super) change: Option<Change>,
    /// Whether the leader's tick proposal is in flight.
    pub(super) ticking: Arc<AtomicBool>,
    pub(super) outgoing: BTreeMap<NodeId, Vec<Message>>,
    pub(super) commits: Vec<Committed>,
    pub(super) rows: Vec<Rows>,
    pub(super) rows_waiting: usize,
    /// Applied entries at which nodes compare their rows.
    pub(super) markers: Vec<(Index, ProposalId)>,
    /// A leader with faulty records does not hand over again before this.
    pub(super) hand_over_pause: Instant,
    /// The highest index for which a caller waits on the records.
    pub(super) awaited: Index,
    /// Up to where the background writer was given rows, and when.
    pub(super) kept: Index,
    pub(super) kept_when: Instant,
    /// The same for changes of the cache.
    pub(super) cached: Index,
    pub(super) cached_when: Instant,
    pub(super) snapshot_index: Index,
    pub(super) snapshot_under_way: bool,
    /// Entries through this one have erased data, and are not kept for late followers.
    pub(super) compact_through: Index,
    /// No snapshot before this, after one failed.
    pub(super) snapshot_pause: Option<Instant>,
    pub(super) catching_up: CatchingUp,
    pub(super) tick_at: Instant,
    /// How many nodes this leader counted as lost in the last turn.
    pub(super) missed: usize,
    pub(super) time: Time,
    /// What is applied from now on was committed since this process began.
    pub(super) is_caught_up: bool,
    pub(super) disk_at: Instant,
    pub(super) disk_full: bool,
    /// Inputs that this thread has deferred to its next turn.
    pub(super) later: Vec<Input<M>>,
    /// The fatal error, if there was one.
    pub(super) failed: Option<String>,
    /// When to end at the latest.
    pub(super) stop_at: Option<Instant>,
}

pub(super) struct Change {
    pub(super) change: MembershipChange,
    pub(super) done: oneshot::Sender<Result<(), ChangeFailed>>,
    pub(super) until: Instant,
}

impl<M: Machine> State<M> {
    pub(super) fn new(kept: Index, snapshot_index: Index) -> Self {
        let now = Instant::now();
        Self {
            reads: BTreeMap::new(),
            next_read: 0,
            change: None,
            ticking: Arc::default(),
            outgoing: BTreeMap::new(),
            commits: Vec::new(),
            rows: Vec::new(),
            rows_waiting: 0,
            markers: Vec::new(),
            hand_over_pause: now,
            awaited: 0,
            kept,
            kept_when: now,
            cached: kept,
            cached_when: now,
            snapshot_index,
            snapshot_under_way: false,
            compact_through: 0,
            snapshot_pause: None,
            catching_up: CatchingUp::default(),
            tick_at: now,
            missed: 0,
            time: Time::default(),
            is_caught_up: false,
            disk_at: now,
            disk_full: false,
            later: Vec::new(),
            failed: None,
            stop_at: None,
        }
    }
}
