//! The Raft thread: one loop that reads inputs, feeds them to the driver, and performs the driver's actions.
//!
//! Owns the driver and everything that must happen in its order. Inputs that arrive during a sync share the next sync
//! (group commit).

use tandem_cluster::driver::{Members, MembershipChange};
use tandem_cluster::records::Source;
use tandem_cluster::snapshot::SnapshotFiles;
use tandem_cluster::store::{FREE_BYTES_LOW, Store};
use tandem_cluster::{
    Driver, EngineLog, Message, MessageType, Millis, Output, ProposeError, ReadId, Snapshot,
    SnapshotData,
};

use super::addresses::Addresses;
use super::background_writer::{BackgroundWriterHandle, Job};
use super::config::ReplicaConfig;
use super::directory_lease::LEASE_OVER;
use super::handle::{ChangeFailed, Input, ProposalError, Proposed, ReadError, Shared, Waiter};
use super::inputs::Inputs;
use super::links::{Links, SendSnapshot};
use super::machine::{Applied, Machine};
use super::pending::{Pending, Reply};
use super::records::is_marker;
use super::state::{Change, State};
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};
use tokio::sync::oneshot;

/// The read that this thread issues at startup, to learn when it has caught up.
const CAUGHT_UP: ReadId = ReadId(0);

/// Entries applied under one lock of the state, so that readers get their turn.
const APPLY_MAX: usize = 1024;

/// Rows that wait for the background writer. Past it the Raft thread waits for the disk.
const ROWS_WAITING_MAX: usize = 100_000;

/// Free space below which nothing is proposed any more, so that the log does not fill the disk.
const FREE_BYTES_MIN: u64 = 64 * 1024 * 1024;

/// How often free space is checked: normally, and while calls wait for it.
const DISK_EVERY: Duration = Duration::from_secs(1);
const FULL_DISK_EVERY: Duration = Duration::from_millis(100);

/// Pause after a snapshot that could not be written. Each attempt encodes the whole state.
const SNAPSHOT_AGAIN: Duration = Duration::from_secs(10);

/// Everything that the thread owns.
pub(super) struct RaftThread<M: Machine> {
    pub(super) config: ReplicaConfig,
    pub(super) store: Store,
    pub(super) driver: Driver<EngineLog>,
    pub(super) shared: Arc<Shared<M>>,
    pub(super) inputs: Inputs<Input<M>>,
    pub(super) links: Links,
    pub(super) addresses: Addresses,
    pub(super) files: SnapshotFiles,
    pub(super) background: BackgroundWriterHandle,
    /// For other nodes. Outlives the background writer, whose locks end with it.
    pub(super) records: Option<Arc<Source>>,
    /// Snapshots that the background writer has made durable; `None` for one that it could not write. Not an
    /// input: the background writer must never wait for this thread, which may wait for it.
    pub(super) snapshotted: Arc<Mutex<Vec<Option<Snapshot>>>>,
    pub(super) pending: Pending<M::Reply>,
    pub(super) state: State<M>,
}

impl<M: Machine> RaftThread<M> {
    /// Runs until it is stopped, or returns a fatal error.
    pub(super) fn run(mut self) -> Result<(), String> {
        let result = self.serve().and_then(|()| self.may_write());
        match result {
            Ok(()) => self.stop(),
            Err(_) => self.config.directory.clone().close(self),
        }
        result
    }

    fn serve(&mut self) -> Result<(), String> {
        self.driver.read(CAUGHT_UP);
        self.perform()?;
        while !self.may_stop() {
            self.take_inputs();
            self.pass_time();
            if let Some(why) = self.state.failed.take() {
                return Err(why);
            }
            self.perform()?;
            self.compact_log();
            self.state.failed.take().map_or(Ok(()), Err)?;
            self.keep(false);
            self.snapshot_if_due();
        }
        Ok(())
    }

    /// A stopping leader transfers leadership first, so that nobody waits for an election.
    fn hand_over_and_stop(&mut self) {
        let now = Instant::now();
        let until = match self.driver.hand_over(&self.config.witnesses) {
            Some(_) => now + self.config.tick * self.config.election_ticks as u32,
            None => now,
        };
        self.state.stop_at.get_or_insert(until);
    }

    fn may_stop(&self) -> bool {
        let role = self.driver.role();
        let handed_over = !role.leading && role.leader.is_some();
        self.state.stop_at.is_some_and(|at| handed_over || at <= Instant::now())
    }

    fn take_inputs(&mut self) {
        for input in std::mem::take(&mut self.state.later) {
            self.handle(input);
        }
        let inputs = self.inputs.wait(self.next_turn());
        // Before the messages, which may ask for a vote.
        self.follow_presence();
        for input in inputs {
            self.handle(input);
        }
    }

    fn handle(&mut self, input: Input<M>) {
        match input {
            // Its sender has probably given up, and a call that is dialled now would reach nobody.
            Input::Propose { queued, waiter, .. }
                if self.shared.present.disk.has_hung_since(queued) =>
            {
                self.shared.answered(1, Proposed::Refused);
                waiter(Err(ProposalError::DiskHangs));
            }
            Input::Propose { .. } if self.waits_for_clocks() => self.state.later.push(input),
            Input::Propose { data, sets_clock, waiter, .. } => {
                self.propose(data, sets_clock, waiter);
            }
            Input::Read { then } => {
                self.state.next_read += 1;
                let read = ReadId(self.state.next_read);
                self.state.reads.insert(read, then);
                self.driver.read(read);
            }
            Input::Awaited(index) => self.state.awaited = self.state.awaited.max(index),
            Input::Change { change, done } => self.change(change, done),
            Input::Transfer { to } => self.driver.transfer_leader(to),
            Input::Messages(messages) => {
                let now = self.now();
                for message in messages {
                    if message.get_msg_type() == MessageType::MsgPropose && self.waits_for_clocks()
                    {
                        self.state.later.push(Input::Messages(vec![message]));
                    } else if let Err(lost) = self.driver.handle_message(now, message) {
                        return self.state.failed = Some(lost.to_string());
                    }
                }
            }
            Input::Unreachable(node) => self.driver.report_unreachable(node),
            Input::SnapshotSent { to, arrived } => {
                if arrived {
                    self.count_snapshot("sent");
                }
                self.state.catching_up.sent(to, arrived, Instant::now());
                self.driver.report_snapshot(to, arrived);
            }
            Input::Snapshot => self.snapshot(),
            Input::Purge(step, reply) => self.purge(step, reply),
            Input::Records(order) => self.handle_order(order),
            Input::Stop => self.hand_over_and_stop(),
        }
    }

    fn propose(&mut self, data: Vec<u8>, sets_clock: Option<Millis>, waiter: Waiter<M::Reply>) {
        let id = self.pending.id();
        let now = self.now();
        let proposed = if self.state.disk_full {
            Err(ProposeError::Full)
        } else if let Some(to) = sets_clock {
            self.driver.propose_time(to, id, data)
        } else {
            self.driver.propose(now, id, data)
        };
        match proposed {
            Ok(()) => self.pending.wait(id, waiter, self.driver.role().term, Instant::now()),
            Err(error) => {
                self.shared.answered(1, Proposed::Refused);
                waiter(Err(refusal(error)));
            }
        }
    }

    fn change(
        &mut self,
        change: MembershipChange,
        done: oneshot::Sender<Result<(), ChangeFailed>>,
    ) {
        let id = self.pending.id();
        let now = self.now();
        match self.driver.change_members(now, id, change.clone()) {
            Ok(()) => {
                let until = Instant::now() + self.config.proposal_timeout;
                self.state.change = Some(Change { change, done, until });
            }
            Err(error) => drop(done.send(Err(error.into()))),
        }
    }

    /// At most one tick: while this thread was paused it could not hear the others, so that time must not count.
    fn pass_time(&mut self) {
        let now = Instant::now();
        if now >= self.state.tick_at {
            self.state.tick_at = (self.state.tick_at + self.config.tick).max(now);
            self.driver.handle_tick();
            // A leader without beats grants no leases. If only the probe hangs, this thread would keep it in office.
            if self.shared.present.disk.hangs() && self.driver.role().leading {
                self.driver.hand_over(&self.config.witnesses);
            }
            // The first tick comes after the log was replayed, so a restart allows no plain link.
            self.follow_addresses();
            for waiter in self.pending.expire(now) {
                self.shared.answered(1, Proposed::Unknown);
                waiter(Err(ProposalError::Unknown));
            }
            self.links.repeat_proposals(|id| self.pending.contains(id));
            if let Some(change) = self.state.change.take_if(|change| change.until <= now) {
                drop(change.done.send(Err(ChangeFailed::Unknown)));
            }
            self.publish();
        }
        self.state.snapshot_pause.take_if(|until| *until <= now);
        if now >= self.state.disk_at {
            self.look_at_the_disk();
            self.state.disk_at =
                now + if self.state.disk_full { FULL_DISK_EVERY } else { DISK_EVERY };
            self.links.common().forget_interrupted(now);
        }
        self.propose_tick();
    }

    fn look_at_the_disk(&mut self) {
        let free = match self.shared.present.disk.during(|| self.store.free_bytes()) {
            Ok(free) => free,
            Err(error) => return tracing::warn!(%error, "free space is not known"),
        };
        let is_full = free < FREE_BYTES_MIN;
        if std::mem::replace(&mut self.state.disk_full, is_full) != is_full {
            if is_full {
                tracing::error!(free, "the disk is full: nothing is committed any more");
                // As the leader, it could neither report lost nodes nor fire deadlines in time.
                self.driver.hand_over(&self.config.witnesses);
            } else {
                tracing::info!(free, "changes are committed again");
            }
        }
        let left = free.saturating_sub(FREE_BYTES_LOW);
        self.links.common().free_bytes.store(left, Ordering::Relaxed);
        let is_low = free < FREE_BYTES_LOW;
        if self.shared.disk_low.swap(is_low, Ordering::Relaxed) != is_low {
            tracing::error!(free, is_low, "the disk is nearly full, or no more");
        }
    }

    /// On the leader, proposes one tick when the state's next deadline is due.
    fn propose_tick(&mut self) {
        let may = self.driver.role().leading && !self.waits_for_clocks();
        if !may || self.state.ticking.load(Ordering::Acquire) {
            return;
        }
        let now = self.now();
        let machine = self.shared.machine.read().unwrap_or_else(PoisonError::into_inner);
        let due = machine.next_deadline().is_some_and(|at| at <= now);
        let command = due.then(|| machine.tick_command());
        drop(machine);
        if let Some(command) = command {
            let ticking = Arc::clone(&self.state.ticking);
            ticking.store(true, Ordering::Release);
            self.shared.waiting.fetch_add(1, Ordering::Relaxed);
            self.propose(command, None, Box::new(move |_| ticking.store(false, Ordering::Release)));
        }
    }

    /// Performs the driver's actions in order.
    fn perform(&mut self) -> Result<(), String> {
        while let Some(output) = self.driver.poll_output() {
            match output {
                Output::Send(message) => self.send(*message),
                Output::Commit(committed) => {
                    self.follow_time(&committed);
                    self.state.commits.push(committed);
                    if self.state.commits.len() >= APPLY_MAX {
                        self.apply();
                    }
                }
                Output::Persist => {
                    // Followers write while we do; and nobody waits longer than needed for what
                    // is committed already.
                    self.flush_sends();
                    self.apply();
                    self.may_write()?;
                    let begun = Instant::now();
                    self.shared
                        .present
                        .disk
                        .during(|| self.driver.persist())
                        .map_err(|error| error.to_string())?;
                    // A write after the directory's lease has ended may have gone where nobody reads it.
                    self.may_write()?;
                    let seconds = begun.elapsed().as_secs_f64();
                    self.shared.metrics.log_sync_seconds.observe(seconds);
                }
                Output::Restore(snapshot) => {
                    self.apply();
                    self.restore(&snapshot)?;
                }
                Output::Read(read) => {
                    self.apply();
                    self.state.is_caught_up |= read == CAUGHT_UP;
                    if let Some(then) = self.state.reads.remove(&read) {
                        let machine = &self.shared.machine;
                        then(Ok(&machine.read().unwrap_or_else(PoisonError::into_inner)));
                    }
                }
                Output::ReadFailed(CAUGHT_UP) => self.driver.read(CAUGHT_UP),
                Output::ReadFailed(read) => {
                    if let Some(then) = self.state.reads.remove(&read) {
                        then(Err(ReadError::NoLeader));
                    }
                }
                Output::Refused { proposal, error } => {
                    if let Some((waiter, _)) = self.pending.take(proposal) {
                        self.shared.answered(1, Proposed::Refused);
                        waiter(Err(refusal(error)));
                    }
                }
                Output::Settled { term } => {
                    self.apply();
                    for waiter in self.pending.settle(term) {
                        self.shared.answered(1, Proposed::Unknown);
                        waiter(Err(ProposalError::Unknown));
                    }
                }
                Output::Role(role) => self.role_changed(role),
                Output::Members(members) => self.members(&members),
                Output::SnapshotWanted => self.snapshot(),
                Output::Unreadable(error) => return Err(error.to_string()),
            }
        }
        self.flush_sends();
        self.apply();
        Ok(())
    }

    fn may_write(&self) -> Result<(), String> {
        let holds = self.config.directory.holds();
        holds.then_some(()).ok_or_else(|| LEASE_OVER.to_owned())
    }

    fn send(&mut self, message: Message) {
        if message.get_msg_type() != MessageType::MsgSnapshot {
            self.state.outgoing.entry(message.to).or_default().push(message);
            return;
        }
        let to = message.to;
        if self.links.common().has_faulty_records() {
            return self.refuse_snapshot(to);
        }
        self.state.catching_up.sending(to, message.get_snapshot().get_metadata().index);
        match self.links.address(to) {
            Some(address) => self.links.send_snapshot(SendSnapshot {
                message,
                address,
                records: self.records.clone(),
            }),
            None => self.state.later.push(Input::SnapshotSent { to, arrived: false }),
        }
    }

    fn flush_sends(&mut self) {
        // Before a vote is sent: a node that voted for another must not claim to follow the old leader.
        self.shared.present.set_role(self.driver.role());
        for (to, messages) in &mut self.state.outgoing {
            if !messages.is_empty() && !self.links.send(*to, std::mem::take(messages)) {
                self.state.later.push(Input::Unreachable(*to));
            }
        }
    }

    /// Applies the committed entries, and then answers their waiters.
    fn apply(&mut self) {
        let Some(last) = self.state.commits.last().map(|committed| committed.index) else { return };
        let mut replies = Vec::new();
        let mut machine = self.shared.machine.write().unwrap_or_else(PoisonError::into_inner);
        for committed in self.state.commits.drain(..) {
            let Applied { reply, records } = machine.apply(&committed);
            if !records.is_empty() {
                self.state.rows_waiting += records.len();
                self.state.rows.push((committed.index, records));
            }
            if is_marker(committed.proposal) {
                self.state.markers.push((committed.index, committed.proposal));
                self.state.awaited = self.state.awaited.max(committed.index);
            }
            if let Some((waiter, since)) = self.pending.take(committed.proposal) {
                self.shared.metrics.commit_seconds.observe(since.elapsed().as_secs_f64());
                replies.push(Reply::new(waiter, committed.index, committed.at, reply));
            }
        }
        machine.after_batch(last);
        drop(machine);
        self.shared.answered(replies.len(), Proposed::Applied);
        for reply in replies {
            reply.give();
        }
        if self.state.rows_waiting >= ROWS_WAITING_MAX {
            self.keep(true);
        }
    }

    /// Takes the snapshots that were written meanwhile. Call it only after [`Self::perform`]: until then, Raft may hold a snapshot
    /// for a follower of which `catching_up` does not know, and the entries that follow it would be deleted.
    fn compact_log(&mut self) {
        let made =
            std::mem::take(&mut *self.snapshotted.lock().unwrap_or_else(PoisonError::into_inner));
        for snapshot in made {
            match snapshot {
                Some(snapshot) => self.snapshotted(snapshot),
                None => {
                    self.count_snapshot("failed");
                    self.state.snapshot_under_way = false;
                    self.state.snapshot_pause = Some(Instant::now() + SNAPSHOT_AGAIN);
                }
            }
        }
    }

    fn snapshot_if_due(&mut self) {
        let (applied, _) = self.driver.applied();
        if applied >= self.state.snapshot_index + self.config.snapshot_entries {
            self.snapshot();
        }
    }

    pub(crate) fn snapshot(&mut self) {
        let may = !self.state.snapshot_under_way && self.state.snapshot_pause.is_none();
        if !may || self.driver.applied().0 == 0 {
            return;
        }
        self.apply();
        // The records must be up to date before the log is compacted.
        self.keep(true);
        let machine = &self.shared.machine;
        let state = machine.read().unwrap_or_else(PoisonError::into_inner).snapshot();
        let snapshot = self.driver.snapshot_of(Vec::new());
        self.state.snapshot_under_way = true;
        self.background.give(Job::Snapshot { snapshot, state });
    }

    fn snapshotted(&mut self, snapshot: Snapshot) {
        self.state.snapshot_under_way = false;
        let index = snapshot.get_metadata().index;
        self.state.snapshot_index = self.state.snapshot_index.max(index);
        let mut through =
            index.saturating_sub(self.config.kept_entries).max(self.state.compact_through);
        if !self.shared.disk_low.load(Ordering::Relaxed) {
            let peers = self.driver.status().peers;
            through = self.state.catching_up.through(through, &peers, Instant::now());
        }
        if let Err(error) =
            self.shared.present.disk.during(|| self.driver.compact(snapshot, through))
        {
            return self.state.failed = Some(error.to_string());
        }
        tracing::info!(index, "snapshot made");
        self.count_snapshot("written");
        self.background.give(Job::Compacted { snapshot: index });
    }

    /// Restores the state from a leader's snapshot that is already in the log.
    fn restore(&mut self, snapshot: &Snapshot) -> Result<(), String> {
        let index = snapshot.get_metadata().index;
        let (_, state) = self.files.read(snapshot).map_err(|error| error.to_string())?;
        SnapshotData::decode(&snapshot.data).map_err(|error| error.to_string())?;
        let mut machine = self.shared.machine.write().unwrap_or_else(PoisonError::into_inner);
        machine.restore(&state).map_err(|error| format!("the snapshot at {index}: {error}"))?;
        machine.after_batch(index);
        drop(machine);
        self.state.time.forget();
        self.state.rows.clear();
        self.state.markers.clear();
        self.state.rows_waiting = 0;
        self.background.give(Job::Restored { snapshot: index });
        self.state.snapshot_index = index;
        (self.state.kept, self.state.cached) = (index - 1, index - 1);
        tracing::info!(index, "state received from the leader");
        self.count_snapshot("installed");
        Ok(())
    }

    fn count_snapshot(&self, kind: &str) {
        self.shared.metrics.snapshots_total.with_label_values(&[kind]).inc();
    }

    fn members(&mut self, members: &Members) {
        tracing::info!(voters = ?members.voters, learners = ?members.learners, "members");
        self.set_peers(members);
        let applied = self.state.change.take_if(|waiting| match &waiting.change {
            MembershipChange::AddLearner { node, .. } => members.learners.contains(node),
            MembershipChange::Promote { node } => members.voters.contains(node),
            MembershipChange::Remove { node } => members.removed == Some(*node),
        });
        if let Some(change) = applied {
            drop(change.done.send(Ok(())));
        }
        self.publish();
    }

    pub(super) fn publish(&mut self) {
        let status = self.driver.status();
        self.compare_clocks(&status.members.voters);
        *self.shared.status.write().unwrap_or_else(PoisonError::into_inner) = status;
    }

    fn stop(mut self) {
        self.publish();
        self.keep(true);
        for waiter in self.pending.drain() {
            waiter(Err(ProposalError::Stopped));
        }
        for then in std::mem::take(&mut self.state.reads).into_values() {
            then(Err(ReadError::Stopped));
        }
        self.shared.present.stop();
        self.links.stop();
        self.background.stop();
    }
}

fn refusal(error: ProposeError) -> ProposalError {
    match error {
        ProposeError::NoLeader => ProposalError::NoLeader,
        ProposeError::Full => ProposalError::Full,
        ProposeError::TooLarge { bytes } => ProposalError::TooLarge { bytes },
    }
}
