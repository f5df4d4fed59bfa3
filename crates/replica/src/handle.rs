//! The node's handle to the replica: proposals, reads, membership.
//!
//! Clones are cheap. Nothing here blocks: a full replica answers [`ProposalError::Full`] at once.
//! Futures need no particular runtime.

use tandem_cluster::driver::{ChangeError, MembershipChange, Status};
use tandem_cluster::{Index, Message, Millis, NodeId};
use tandem_protocol::error::Unavailable;
use tandem_protocol::metrics::Metrics;

use super::addresses::MemberAddress;
use super::disk_watch::DiskStep;
use super::inputs::{Haste, InputSender, Queued};
use super::machine::Machine;
use super::presence::{Lease, Present};
use super::records::{Fault, RecordsHandle, RecordsRequest};
use std::collections::BTreeMap;
use std::future::Future;
use std::pin::Pin;
use std::sync::atomic::{AtomicBool, AtomicI64, AtomicUsize, Ordering};
use std::sync::mpsc::TrySendError;
use std::sync::{Arc, PoisonError, RwLock};
use std::task::{Context, Poll};
use tokio::sync::{oneshot, watch};

/// Proposals of this node that wait for their commit. At 20,000 commits/s this is three seconds' worth. Beyond it,
/// proposing fails with [`ProposalError::Full`], and the caller sheds load.
pub const PROPOSALS_WAITING_MAX: usize = 65_536;

/// The replica, from outside its thread.
#[derive(Debug)]
pub struct ReplicaHandle<M: Machine> {
    pub(super) shared: Arc<Shared<M>>,
    pub(super) records: RecordsHandle,
}

impl<M: Machine> Clone for ReplicaHandle<M> {
    fn clone(&self) -> Self {
        Self { shared: Arc::clone(&self.shared), records: self.records.clone() }
    }
}

/// What the handles and the Raft thread share.
#[derive(Debug)]
pub(super) struct Shared<M: Machine> {
    pub(super) inputs: Arc<InputSender<Input<M>>>,
    pub(super) machine: RwLock<M>,
    pub(super) status: RwLock<Status>,
    pub(super) addresses: RwLock<BTreeMap<NodeId, MemberAddress>>,
    pub(super) waiting: AtomicUsize,
    pub(super) metrics: Arc<Metrics>,
    pub(super) disk_low: AtomicBool,
    pub(super) clock_ahead_ms: AtomicI64,
    pub(super) present: Arc<Present>,
    pub(super) recorded: watch::Receiver<Index>,
}

/// The outcome of a proposal, for the metrics.
#[derive(Clone, Copy, Debug)]
pub(super) enum Proposed {
    /// It was applied here.
    Applied,
    /// It was refused.
    Refused,
    /// Its outcome is unknown.
    Unknown,
}

/// Receives the outcome of a proposal. Called once, on the Raft thread, so it must not block.
pub(super) type Waiter<R> = Box<dyn FnOnce(Result<Answer<R>, ProposalError>) + Send>;

/// A read that waits for the state to be recent enough.
pub(super) type Reading<M> = Box<dyn FnOnce(Result<&M, ReadError>) + Send>;

/// What reaches the Raft thread.
pub(super) enum Input<M: Machine> {
    /// Append this entry. With `sets_clock`, it also sets the log's time.
    Propose {
        data: Vec<u8>,
        sets_clock: Option<Millis>,
        haste: Haste,
        queued: DiskStep,
        waiter: Waiter<M::Reply>,
    },
    /// Call this once the state includes everything that was committed before the request.
    Read { then: Reading<M> },
    /// Change the members.
    Change { change: MembershipChange, done: oneshot::Sender<Result<(), ChangeFailed>> },
    /// Let another node lead.
    Transfer { to: NodeId },
    /// A peer sent these.
    Messages(Vec<Message>),
    /// A message to this peer was not sent.
    Unreachable(NodeId),
    /// A snapshot to this peer was sent, or was not.
    SnapshotSent { to: NodeId, arrived: bool },
    /// Make a snapshot now.
    Snapshot,
    /// Take this step of removing erased data from the disk.
    Purge(crate::purge::Step, crate::purge::Reply),
    /// A caller waits for the records to reach this index.
    Awaited(Index),
    /// A comparison or a repair of the records needs this.
    Records(RecordsRequest),
    /// End the thread.
    Stop,
}

impl<M: Machine> Queued for Input<M> {
    fn haste(&self) -> Haste {
        match self {
            Self::Propose { haste, .. } => *haste,
            Self::Change { .. } | Self::Transfer { .. } | Self::Stop => Haste::InOrder,
            Self::Read { .. }
            | Self::Messages(_)
            | Self::Unreachable(_)
            | Self::SnapshotSent { .. }
            | Self::Snapshot
            | Self::Purge(..)
            | Self::Awaited(_)
            | Self::Records(_) => Haste::Ahead,
        }
    }
}

/// An applied proposal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Answer<R> {
    /// Where in the log it is.
    pub index: Index,
    /// The leader's clock when it was appended.
    pub at: Millis,
    /// What [`Machine::apply`] replied.
    pub reply: R,
}

/// Why there is no answer to a proposal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ProposalError {
    /// Not committed, and will not be: there is no leader.
    #[error("no leader takes proposals at the moment")]
    NoLeader,
    /// Not committed, and will not be: too many wait. Shed load.
    #[error("too many proposals wait for their commit")]
    Full,
    /// Not committed, and will not be: this node's disk hangs, or did while the proposal waited.
    #[error("the disk of this node does not answer")]
    DiskHangs,
    /// Not committed, and will not be.
    #[error("the proposal has {bytes} bytes, which is too large")]
    TooLarge { bytes: usize },
    /// Not committed, and not proposed: some nodes cannot read it yet.
    #[error("not every node reads such a proposal yet")]
    NotYet,
    /// It may or may not be committed: the leader changed or did not answer in time. Proposing
    /// again is right only for what is idempotent.
    #[error("the leader did not confirm the proposal in time; it may be committed yet")]
    Unknown,
    /// The replica has ended; whether it was committed is unknown.
    #[error("the replica has stopped")]
    Stopped,
}

/// Why there is no answer to a linearizable read, or to waiting for the records.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ReadError {
    /// No leader confirmed in time that it still leads.
    #[error("no leader confirmed the read in time")]
    NoLeader,
    /// The Raft thread waits for the disk.
    #[error("the disk of this node does not answer")]
    DiskHangs,
    /// This node's records must not be used until they are repaired.
    #[error("the records of this node are quarantined")]
    Quarantined,
    /// The replica has ended.
    #[error("the replica has stopped")]
    Stopped,
}

impl From<ReadError> for Unavailable {
    fn from(error: ReadError) -> Self {
        match error {
            ReadError::NoLeader => Self::NoLeader,
            ReadError::DiskHangs => Self::DiskHangs,
            ReadError::Quarantined => Self::Quarantined,
            ReadError::Stopped => Self::Stopping,
        }
    }
}

/// Why a membership change did not happen.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ChangeFailed {
    /// It was refused; nothing changed.
    #[error(transparent)]
    Refused(#[from] ChangeError),
    /// Nobody could join: this node does not listen for others.
    #[error(
        "no other node could reach this one: give its file [cluster] listen and secret_file, start it \
         again, and add the other one then"
    )]
    Alone,
    /// It was proposed and not seen applied in time: look at the status.
    #[error("the change was not confirmed in time; look at the members before trying again")]
    Unknown,
    /// The replica has ended.
    #[error("the replica has stopped")]
    Stopped,
}

/// A proposal under way. Dropping it does not withdraw the proposal.
#[derive(Debug)]
pub struct Proposal<R>(oneshot::Receiver<Result<Answer<R>, ProposalError>>);

impl<R> Future for Proposal<R> {
    type Output = Result<Answer<R>, ProposalError>;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Self::Output> {
        Pin::new(&mut self.0)
            .poll(context)
            .map(|answer| answer.unwrap_or(Err(ProposalError::Stopped)))
    }
}

impl<R> Proposal<R> {
    /// A proposal that was refused at once.
    pub fn refused(error: ProposalError) -> Self {
        let (sender, receiver) = oneshot::channel();
        drop(sender.send(Err(error)));
        Self(receiver)
    }

    /// Waits on a thread of its own, outside any runtime.
    pub fn wait(self) -> Result<Answer<R>, ProposalError> {
        self.0.blocking_recv().unwrap_or(Err(ProposalError::Stopped))
    }
}

impl<M: Machine> Shared<M> {
    /// Notes that this many proposals are no longer pending.
    pub(super) fn answered(&self, proposals: usize, result: Proposed) {
        self.waiting.fetch_sub(proposals, Ordering::Relaxed);
        self.count(proposals, result);
    }

    /// Counts the outcomes of proposals.
    pub(super) fn count(&self, proposals: usize, result: Proposed) {
        let label = match result {
            Proposed::Applied => "applied",
            Proposed::Refused => "refused",
            Proposed::Unknown => "unknown",
        };
        self.metrics.proposals_total.with_label_values(&[label]).inc_by(proposals as u64);
    }
}

impl<M: Machine> ReplicaHandle<M> {
    /// Proposes to append `data`; the future ends when it has been applied here.
    pub fn propose(&self, data: Vec<u8>) -> Proposal<M::Reply> {
        let (sender, receiver) = oneshot::channel();
        self.propose_then(data, move |answer| drop(sender.send(answer)));
        Proposal(receiver)
    }

    /// The same without a task: `then` is called once, on the Raft thread after the batch was
    /// applied or, when refused at once, here. It must not block.
    pub fn propose_then(
        &self,
        data: Vec<u8>,
        then: impl FnOnce(Result<Answer<M::Reply>, ProposalError>) + Send + 'static,
    ) {
        self.submit(data, None, Haste::InOrder, then);
    }

    /// The same for the many small steps of calls. On a busy node it waits a few milliseconds, to share its commit.
    pub fn propose_unhurried(
        &self,
        data: Vec<u8>,
        then: impl FnOnce(Result<Answer<M::Reply>, ProposalError>) + Send + 'static,
    ) {
        self.submit(data, None, Haste::Unhurried, then);
    }

    /// Proposes an entry that sets the log's clock to `to`, even backwards. Every member must be of a build that knows
    /// such entries.
    pub fn propose_time(&self, to: Millis, data: Vec<u8>) -> Proposal<M::Reply> {
        let (sender, receiver) = oneshot::channel();
        self.submit(data, Some(to), Haste::InOrder, move |answer| drop(sender.send(answer)));
        Proposal(receiver)
    }

    fn submit(
        &self,
        data: Vec<u8>,
        sets_clock: Option<Millis>,
        haste: Haste,
        then: impl FnOnce(Result<Answer<M::Reply>, ProposalError>) + Send + 'static,
    ) {
        let is_full = self.shared.waiting.fetch_add(1, Ordering::Relaxed) >= PROPOSALS_WAITING_MAX;
        let (queued, hangs) = (self.shared.present.disk.step(), self.disk_hangs());
        if hangs || is_full {
            self.shared.answered(1, Proposed::Refused);
            return then(Err(if hangs { ProposalError::DiskHangs } else { ProposalError::Full }));
        }
        let input = Input::Propose { data, sets_clock, haste, queued, waiter: Box::new(then) };
        if let Err(refused) = self.shared.inputs.try_send(input) {
            self.shared.answered(1, Proposed::Refused);
            let (input, why) = match refused {
                TrySendError::Full(input) => (input, ProposalError::Full),
                TrySendError::Disconnected(input) => (input, ProposalError::Stopped),
            };
            if let Input::Propose { waiter, .. } = input {
                waiter(Err(why));
            }
        }
    }

    /// Looks at this node's state, which may be behind the leader's. Holds up applying for as
    /// long as `look` runs: copy out what you need.
    pub fn read_local<T>(&self, look: impl FnOnce(&M) -> T) -> T {
        look(&self.shared.machine.read().unwrap_or_else(PoisonError::into_inner))
    }

    /// Looks at this node's state once it has everything that was committed before this call.
    /// `look` runs on the Raft thread.
    pub async fn read_linear<T: Send + 'static>(
        &self,
        look: impl FnOnce(&M) -> T + Send + 'static,
    ) -> Result<T, ReadError> {
        if self.disk_hangs() {
            return Err(ReadError::DiskHangs);
        }
        let (sender, receiver) = oneshot::channel();
        let then = Box::new(move |machine: Result<&M, ReadError>| {
            drop(sender.send(machine.map(look)));
        });
        self.send(Input::Read { then }).map_err(|_| ReadError::Stopped)?;
        tokio::select! {
            biased;
            read = receiver => read.unwrap_or(Err(ReadError::Stopped)),
            () = self.next_disk_hang() => Err(ReadError::DiskHangs),
        }
    }

    /// Ends when the records of this node have everything up to `index`, which is about a tenth of a
    /// second after it is applied.
    ///
    /// # Errors
    /// The replica has ended before, or the records are quarantined.
    pub async fn recorded(&self, index: Index) -> Result<(), ReadError> {
        let mut written = self.shared.recorded.clone();
        if *written.borrow() < index {
            // If the queue is full, the records are written at their usual time.
            let _full = self.shared.inputs.try_send(Input::Awaited(index));
        }
        let mut fault = self.records.watch();
        let is_quarantined =
            |fault: &Option<Fault>| fault.as_ref().is_some_and(|its| !its.is_served);
        tokio::select! {
            biased;
            _ = fault.wait_for(is_quarantined) => Err(ReadError::Quarantined),
            reached = written.wait_for(|written| *written >= index) => {
                reached.map(drop).map_err(|_| ReadError::Stopped)
            }
        }
    }

    /// The health of this node's records, and their comparison and repair.
    pub fn records(&self) -> &RecordsHandle {
        &self.records
    }

    /// Proposals of this node that wait to be applied.
    pub fn proposals_waiting(&self) -> usize {
        self.shared.waiting.load(Ordering::Relaxed)
    }

    /// A view from at most one tick ago.
    pub fn status(&self) -> Status {
        self.shared.status.read().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// The disk is nearly full: refuse new work, so that there is room to finish what is under
    /// way.
    pub fn is_disk_low(&self) -> bool {
        self.shared.disk_low.load(Ordering::Relaxed)
    }

    /// Whether the Raft thread has waited for the disk for two seconds, and still does. Proposals and linear reads are refused
    /// meanwhile, and in a cluster the node loses its lease.
    pub fn disk_hangs(&self) -> bool {
        self.shared.present.disk.hangs()
    }

    /// Ends when the disk hangs. Proposals that were made before get no answer until it is back.
    pub async fn next_disk_hang(&self) {
        self.shared.present.disk.next_hang().await;
    }

    /// Until when this node may act for the cluster.
    pub fn lease(&self) -> Lease {
        self.shared.present.lease()
    }

    /// The nodes that this leader considers lost, because their leases have ended or they have no process, each with its
    /// milliseconds of silence. Empty on other nodes.
    pub fn missed(&self) -> Vec<(NodeId, u64)> {
        self.shared.present.missed()
    }

    /// Whether this node has been removed from its cluster.
    pub fn is_removed(&self) -> bool {
        self.shared.present.is_dismissed() && self.status().applied > 0
    }

    /// Whether this node hears that one, whoever leads.
    pub fn hears(&self, node: NodeId) -> bool {
        self.shared.present.hears(node)
    }

    /// Notes that this node's return has been applied. It counts as lost again only if it falls silent after that.
    pub fn is_back(&self, node: NodeId) {
        self.shared.present.is_back(node);
    }

    /// Whether the leader knows that a removed node can no longer hold a lease.
    pub fn is_gone(&self, node: NodeId) -> bool {
        self.shared.present.is_gone(node)
    }

    /// Equal numbers mean that nobody was given this node's calls in between.
    pub fn lease_number(&self) -> u64 {
        self.shared.present.lease_number()
    }

    /// The number of a new lease that waits until something that was proposed during it is
    /// applied here.
    pub fn unconfirmed_lease(&self) -> Option<u64> {
        self.shared.present.unconfirmed()
    }

    /// Confirms this lease: a proposal made during it has been applied here, so this node knows everything decided before it.
    pub fn confirm_lease(&self, lease: u64) {
        self.shared.present.confirm(lease);
    }

    /// Asks the leader to hand over to `to`; see the status for whether it did.
    pub fn transfer_leader(&self, to: NodeId) {
        drop(self.send(Input::Transfer { to }));
    }

    /// One safe step of a membership change; ends when this node has applied it. Only the leader
    /// takes it.
    pub async fn change(&self, change: MembershipChange) -> Result<(), ChangeFailed> {
        let (done, receiver) = oneshot::channel();
        self.send(Input::Change { change, done }).map_err(|_| ChangeFailed::Stopped)?;
        receiver.await.unwrap_or(Err(ChangeFailed::Stopped))
    }

    /// Makes a snapshot soon, without waiting for it.
    pub fn snapshot_soon(&self) {
        drop(self.send(Input::Snapshot));
    }

    /// Ends the Raft thread after what it is doing. Waits for nothing:
    /// [`Replica::join`](super::Replica::join) does.
    pub fn shutdown(&self) {
        drop(self.send(Input::Stop));
    }

    /// Control inputs are few; they may wait for a place among the proposals.
    pub(crate) fn send(&self, input: Input<M>) -> Result<(), Stopped> {
        self.shared.inputs.send(input).map_err(|_| Stopped)
    }
}

/// The Raft thread is gone.
pub(crate) struct Stopped;
