//! Connects the log to the call centre: applies committed entries as commands, and passes changes to the actors.
//!
//! Owns this node's replicated state, behind [`Machine`]. [`CenterMachine`] runs on the Raft thread and only forwards changes.
//! [`ReplicaActor`] starts actors and batches commands. It scans the whole state when it starts, so a restart loses nothing.

mod presence;
mod serving;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::Ordering;
use std::sync::{Arc, OnceLock, Weak};
use std::time::{Duration, Instant};

use ractor::{Actor, ActorProcessingErr, ActorRef};
use tandem_center::objects::PERSON;
use tandem_center::version::{self, OLDEST};
use tandem_center::{
    Call, CallId, Center, Command, DecodeError, Event, Files, Happened, Millis, NodeId, Outcome,
    Record, Rejected, Reply, Touched,
};
use tandem_cluster::{Committed, Index, Role};
use tandem_records::Row;
use tandem_replica::{Applied, Machine, RestoreError};

use super::version::Versions;
use super::{agent, call, homes, queue, sip_transport};
use crate::events::EventLog;
use crate::node::Node;

/// The most calls in one `Cleared` command, and how long the first waits for the batch to fill.
const CLEARED_BATCH_MAX: usize = 512;
const CLEARED_EVERY: Duration = Duration::from_millis(250);

/// The pause before retrying a proposal that the node's role requires: about the time of an election.
const PROPOSE_AGAIN: Duration = Duration::from_millis(250);

/// How often the leader checks that the replicated directory is up to date. It takes years to go stale by itself.
const DIRECTORY_EVERY: Duration = Duration::from_secs(3_600);

/// How often the leader checks for lost nodes, and a node whether it counts as lost. This is a fraction of the second
/// allowed for a takeover.
const PRESENCE_EVERY: Duration = Duration::from_millis(50);

/// The state machine of a node.
#[derive(Debug)]
pub struct CenterMachine {
    center: Center,
    node: NodeId,
    /// What changed in the present batch of entries, for the actors.
    fresh: Touched,
    /// What changed since the cache was written.
    uncached: Touched,
    /// The log index at which each lost node was declared lost, as far as it was applied here.
    lost: BTreeMap<NodeId, Index>,
    /// What desks see.
    events: Arc<EventLog>,
    /// The actors, once there are some.
    outlet: Outlet,
}

/// Where changes go: set once, when the node that holds this machine's handle exists.
pub type Outlet = Arc<OnceLock<Weak<Node>>>;

impl CenterMachine {
    /// An empty centre; no actor is told anything before `outlet` is set.
    pub fn new(node: NodeId, events: Arc<EventLog>, outlet: Outlet) -> Self {
        let (fresh, uncached) = (Touched::default(), Touched::default());
        let lost = BTreeMap::new();
        Self { center: Center::new(), node, fresh, uncached, lost, events, outlet }
    }

    /// The state.
    pub fn center(&self) -> &Center {
        &self.center
    }

    /// The log index at which a node was declared lost, if that was applied here.
    pub(crate) fn lost_at(&self, node: NodeId) -> Option<Index> {
        self.lost.get(&node).copied()
    }

    fn actors(&self) -> Option<Arc<Node>> {
        self.outlet.get().and_then(Weak::upgrade)
    }

    fn hand_on(&self, touched: &Touched) {
        let Some(node) = self.actors() else { return };
        for &id in &touched.calls {
            match (node.router.call(id), self.center.call(id)) {
                // It may be another node's now: then the actor must forget it.
                (Some(actor), Some(call)) => {
                    drop(actor.send_message(call::Message::Changed(Arc::clone(call))));
                }
                // The call ended elsewhere and was cleared, all within this batch.
                (Some(actor), None) => drop(actor.send_message(call::Message::NotKnown)),
                (None, Some(call)) if call.owner == self.node => {
                    node.actors.tell_replica(Message::Unserved(Arc::clone(call)));
                }
                (None, _) => (),
            }
        }
        if !touched.homes.is_empty() || !touched.nodes.is_empty() {
            node.actors.tell_homes(homes::Message::Look);
        }
        if touched.directory || touched.objects.iter().any(|key| &*key.kind != PERSON) {
            node.actors.tell_replica(Message::LookAtAll);
        } else if !touched.objects.is_empty() {
            node.actors
                .tell_replica(Message::PeopleChanged(touched.people.iter().cloned().collect()));
        }
        for id in &touched.queues {
            node.actors.tell_queue(id, queue::Message::Changed);
        }
        for id in &touched.agents {
            if let Some(agent) = self.center.agent(id) {
                node.actors.tell_agent(id, || agent::Message::Changed(Arc::clone(agent)));
            }
        }
        for session in touched.sessions.iter().filter_map(|id| self.center.session(*id)) {
            node.actors.tell_agent(&session.agent, || agent::Message::SessionChanged);
        }
        for phone in &touched.registrations {
            call::phone_registered(&node, &self.center, phone);
            if let Some((user, _)) = self.center.user_of(phone) {
                node.actors.tell_agent(user, || agent::Message::PhoneChanged);
            }
        }
    }
}

impl Machine for CenterMachine {
    type Reply = Result<Reply, Rejected>;

    fn apply(&mut self, entry: &Committed) -> Applied<Self::Reply> {
        if entry.sets_clock {
            // The directory's table of time zone transitions now starts at the wrong time.
            self.actors().inspect(|node| node.actors.tell_replica(Message::LookAtDirectory));
        }
        let command = match Command::decode(&entry.data) {
            Ok(command) => command,
            Err(error) => return self.unreadable(entry.index, &error),
        };
        self.center.begin(entry.data.first().copied().unwrap_or(OLDEST));
        if let Command::NodeUp { node, .. } = &command
            && let Some(own) = self.actors()
        {
            own.replica.is_back(node.0);
        }
        if command == crate::version_hold::FINALISE {
            self.actors().inspect(|node| node.version_hold.lift(Millis(entry.at)));
        }
        match self.center.apply(entry.index, Millis(entry.at), command) {
            Ok(outcome) => {
                let rows = Row::all(&self.center, &outcome);
                let Outcome { reply, touched, events, records } = outcome;
                self.uncached.merge(&touched);
                self.fresh.merge(&touched);
                if touched.version {
                    self.version_rose(entry.index);
                }
                self.count(reply, &touched, &records);
                self.count_losses(&events);
                self.note_losses(entry.index, &events);
                if records.iter().any(|record| matches!(record, Record::Published(_))) {
                    self.events.published(&events);
                }
                self.events.calls_changed(&self.center, &touched.calls);
                self.events.push(entry.index, Millis(entry.at), events);
                Applied { reply: Ok(reply), records: rows }
            }
            Err(rejected) => {
                self.events.push(entry.index, Millis(entry.at), Vec::new());
                Applied { reply: Err(rejected), records: Vec::new() }
            }
        }
    }

    fn after_batch(&mut self, _applied: Index) {
        if !self.fresh.is_empty() {
            let touched = std::mem::take(&mut self.fresh);
            self.hand_on(&touched);
        }
    }

    fn role_changed(&mut self, role: Role) {
        if let Some(node) = self.actors() {
            node.actors.tell_replica(Message::RoleChanged(role));
        }
    }

    fn node_missed(&self) {
        self.actors().inspect(|node| node.actors.tell_replica(Message::LookAtPresence));
    }

    fn next_deadline(&self) -> Option<tandem_cluster::Millis> {
        self.center.next_deadline().map(|at| at.0)
    }

    fn tick_command(&self) -> Vec<u8> {
        Command::Tick.encode(self.center.version()).unwrap_or_default()
    }

    fn take_changes(&mut self) -> Vec<(Vec<u8>, Option<Vec<u8>>)> {
        let touched = std::mem::take(&mut self.uncached);
        self.center.changed(&touched)
    }

    fn snapshot(&self) -> Vec<u8> {
        self.center.save()
    }

    fn restore(&mut self, bytes: &[u8]) -> Result<(), RestoreError> {
        self.center = Center::load(bytes).map_err(|error| RestoreError(error.to_string()))?;
        self.restored();
        // The cache was wiped before this, or holds an older state: it must learn everything.
        self.uncached = self.center.everything();
        Ok(())
    }

    fn restore_pairs(
        &mut self,
        pairs: &mut dyn Iterator<Item = (Vec<u8>, Vec<u8>)>,
    ) -> Result<(), RestoreError> {
        self.center = Center::from_pairs(pairs).map_err(|error| RestoreError(error.to_string()))?;
        self.restored();
        Ok(())
    }
}

impl CenterMachine {
    /// Counts the calls of this node. What is applied again after a restart was counted before:
    /// then there are no actors yet.
    fn count(&self, reply: Reply, touched: &Touched, records: &[Record]) {
        let dialled = match reply {
            Reply::Dialing { call } => {
                // Otherwise the command is a duplicate.
                touched.calls.contains(&call)
                    && self.center.call(call).is_some_and(|call| call.owner == self.node)
            }
            Reply::Done
            | Reply::Already
            | Reply::SignedIn { .. }
            | Reply::Afterwards
            | Reply::Parked { .. }
            | Reply::Dialed { .. }
            | Reply::Recorded { .. } => false,
        };
        if let Some(node) = (dialled || !records.is_empty()).then(|| self.actors()).flatten() {
            if dialled {
                node.metrics.calls_total.with_label_values(&["outbound"]).inc();
            }
            records.iter().for_each(|record| node.count_record(record));
        }
    }

    /// Counts lost nodes, and the calls that this node takes over. Entries replayed after a restart were counted before.
    fn count_losses(&self, events: &[Event]) {
        // A drained node was stopped on purpose.
        let was_stopped = |id: NodeId| self.center.node(id).is_some_and(|node| node.draining);
        let is_loss = |event: &&Event| {
            matches!(&event.what, Happened::NodeChanged { node, up: false } if !was_stopped(*node))
                || matches!(&event.what, Happened::CallTakenOver { to, .. } if *to == self.node)
        };
        let losses: Vec<_> = events.iter().filter(is_loss).collect();
        let Some(node) = (!losses.is_empty()).then(|| self.actors()).flatten() else { return };
        for event in losses {
            if matches!(&event.what, Happened::CallTakenOver { .. }) {
                node.metrics.takeovers_total.inc();
            } else {
                node.metrics.nodes_missed_total.inc();
            }
        }
    }

    fn note_losses(&mut self, index: Index, events: &[Event]) {
        for event in events {
            if let Happened::NodeChanged { node, up } = &event.what {
                if *up {
                    self.lost.remove(node)
                } else {
                    self.lost.insert(*node, index)
                };
            }
        }
    }

    /// The cluster's format version has risen. If this build cannot read it, the process exits before it would store
    /// anything in it.
    fn version_rose(&self, index: Index) {
        let version = self.center.version();
        if let Err(foreign) = version::check(version) {
            self.unreadable(index, &foreign.into());
        }
        tracing::info!(version, index, "the cluster has agreed on a version of commands and state");
        if let Some(node) = self.actors() {
            self.tell_version(&node);
        }
    }

    /// Makes the node write the format version that the cluster has agreed on.
    pub fn tell_version(&self, node: &Node) {
        node.writes.store(self.center.version(), Ordering::Relaxed);
    }

    /// The whole state was replaced, so everything must be checked again.
    fn restored(&mut self) {
        (self.fresh, self.uncached) = (Touched::default(), Touched::default());
        self.events.restart_at(self.center.index());
        if let Err(violation) = self.center.check_invariants() {
            tracing::error!(%violation, "the stored state contradicts itself; it is used as it is");
        }
        if let Some(node) = self.actors() {
            self.tell_version(&node);
            node.actors.tell_replica(Message::LookAtAll);
        }
    }

    /// Exits with advice for the operator on an entry that this build cannot read. Continuing would make this replica
    /// diverge unnoticed.
    fn unreadable(&self, index: Index, error: &DecodeError) -> Applied<Result<Reply, Rejected>> {
        tracing::error!(index, %error, "start the build that wrote this log, or a newer one");
        std::process::exit(3)
    }
}

/// A message to the replica's actor.
#[derive(Debug)]
pub enum Message {
    /// A call of this node changed and has no actor.
    Unserved(Arc<Call>),
    /// The actor of this call has let go of it, since another node owned it.
    Forsaken(CallId),
    /// Nothing of this call is on the wire any more.
    Cleared(CallId),
    /// It is time to check for lost nodes.
    LookAtPresence,
    /// It is time to propose what has been cleared.
    ProposeCleared,
    /// This node's part in the cluster changed.
    RoleChanged(Role),
    /// A proposal that the current role requires was not committed: retry after a pause.
    LookAtRoleSoon,
    /// The state was replaced, or this actor is new: look at every value.
    LookAtAll,
    /// A change set has changed only people. These have another entry in the directory, or none any more.
    PeopleChanged(Vec<tandem_center::AgentId>),
    /// It is time to check that the replicated directory is up to date. Its time zone transitions run out after some years.
    LookAtDirectory,
    /// A service address is open: its calls are served, and then it is read.
    Listening,
    /// Makes the actor panic, to test supervision.
    Panic,
}

/// Starts actors for values that have none, and forgets calls in batches.
#[derive(Debug)]
pub struct ReplicaActor;

/// The actor's state, which a scan of the replicated state rebuilds.
#[derive(Debug)]
pub struct State {
    node: Arc<Node>,
    cleared: BTreeSet<CallId>,
    /// A [`Message::ProposeCleared`] is on its way.
    timer_armed: bool,
    /// When a presence change was last proposed for each node.
    proposed: BTreeMap<NodeId, Instant>,
    /// When another node was last asked to lead.
    led_on: Option<Instant>,
    versions: Versions,
    /// The files that all nodes had at the last look, and the version, if this one leads.
    agreed: Option<(Option<Files>, u8)>,
}

impl Actor for ReplicaActor {
    type Msg = Message;
    type State = State;
    type Arguments = Arc<Node>;

    async fn pre_start(
        &self,
        me: ActorRef<Message>,
        node: Arc<Node>,
    ) -> Result<State, ActorProcessingErr> {
        // Catches up on what happened before this actor started: under its predecessor, or during the node's start.
        drop(me.send_message(Message::RoleChanged(node.replica.status().role)));
        drop(me.send_message(Message::LookAtAll));
        let (looker, mut ticks) = (me.clone(), tandem_host::workers::ticks(PRESENCE_EVERY));
        tokio::spawn(async move {
            while looker.send_message(Message::LookAtPresence).is_ok() {
                ticks.tick().await;
            }
        });
        drop(me.send_interval(DIRECTORY_EVERY, || Message::LookAtDirectory));
        let (cleared, proposed) = (BTreeSet::new(), BTreeMap::new());
        let versions = Versions::of(&node);
        Ok(State {
            node,
            cleared,
            timer_armed: false,
            proposed,
            led_on: None,
            versions,
            agreed: None,
        })
    }

    async fn handle(
        &self,
        me: ActorRef<Message>,
        message: Message,
        state: &mut State,
    ) -> Result<(), ActorProcessingErr> {
        match message {
            Message::Unserved(call) => state.serve(call),
            Message::Forsaken(id) => state.serve_if_ours(id),
            Message::Cleared(call) => {
                state.cleared.insert(call);
                if state.cleared.len() >= CLEARED_BATCH_MAX {
                    state.propose_cleared();
                } else if !state.timer_armed {
                    state.timer_armed = true;
                    drop(me.send_after(CLEARED_EVERY, || Message::ProposeCleared));
                }
            }
            Message::LookAtPresence => {
                state.look_at_presence();
                state.refuse_stuck_arrivals();
            }
            Message::ProposeCleared => {
                state.timer_armed = false;
                state.propose_cleared();
            }
            Message::RoleChanged(role) => state.role_changed(role),
            Message::LookAtRoleSoon => {
                let role = state.node.replica.status().role;
                drop(me.send_after(PROPOSE_AGAIN, move || Message::RoleChanged(role)));
            }
            Message::LookAtAll => state.look_at_all(),
            Message::PeopleChanged(people) => state.look_at_people(people),
            Message::LookAtDirectory => {
                if state.node.replica.status().role.leading {
                    state.node.configure();
                }
            }
            Message::Listening => {
                state.node.stations.serve_open(|| state.look_at_all());
                state.node.actors.tell_transport(sip_transport::Message::ReadAll);
            }
            #[expect(clippy::panic, reason = "the hook that tests of the supervision pull")]
            Message::Panic => panic!("the test hook was pulled"),
        }
        Ok(())
    }
}

impl State {
    fn propose_cleared(&mut self) {
        let calls: Vec<_> = std::mem::take(&mut self.cleared).into_iter().collect();
        if calls.is_empty() {
            return;
        }
        let again = calls.clone();
        let node = Arc::clone(&self.node);
        let command = Command::Cleared { calls };
        self.node.propose_then(&command, move |outcome| {
            if outcome.is_err() {
                // Not lost: they are cleared with the next batch.
                for call in again {
                    node.actors.tell_replica(Message::Cleared(call));
                }
            }
        });
    }

    /// A new leader proposes the directory that it was started with.
    fn role_changed(&self, role: Role) {
        tracing::info!(?role, "part in the cluster changed");
        if role.leading {
            self.node.configure();
        }
        self.node.announce();
    }
}
