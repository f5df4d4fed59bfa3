//! What a command did: its reply, what changed, what happened and what is to be recorded. Why one
//! was rejected is in `reply`.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::call::{FlowKey, RecordingId};
use crate::event::Event;
use crate::ids::{AgentId, CallId, HomeId, NodeId, QueueId, SessionId};
use crate::record::Record;
use crate::reply::Reply;

/// What a command did.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Outcome {
    /// For whoever gave it.
    pub reply: Reply,
    /// Which values changed: their owners look at them, the store keeps them.
    pub touched: Touched,
    /// What happened, for screens.
    pub events: Vec<Event>,
    /// Rows for the records' store.
    pub records: Vec<Record>,
}

/// Which values changed, were added or removed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Touched {
    /// Calls: their owners compare wants with what is; a call that is not there any more is
    /// forgotten.
    pub calls: BTreeSet<CallId>,
    /// Agents.
    pub agents: BTreeSet<AgentId>,
    /// Sessions.
    pub sessions: BTreeSet<SessionId>,
    /// Queues: who waits, who is ready, or the totals.
    pub queues: BTreeSet<QueueId>,
    /// Nodes.
    pub nodes: BTreeSet<NodeId>,
    /// Service addresses: their holders take them, others let go of them.
    pub homes: BTreeSet<HomeId>,
    /// Versions of flows that came or went.
    pub flows: BTreeSet<FlowKey>,
    /// Agents whose phones registered or left.
    pub registrations: BTreeSet<AgentId>,
    /// Callers whose last agent changed, by number.
    pub served: BTreeSet<Arc<str>>,
    /// What trunks carried lately, and which rest.
    pub trunks: BTreeSet<Arc<str>>,
    /// The directory. From version 6 on, its people and numbers are listed apart.
    pub directory: bool,
    /// People in the directory.
    pub people: BTreeSet<AgentId>,
    /// Numbers in the directory.
    pub numbers: BTreeSet<Arc<str>>,
    /// Objects, and with them the revision.
    pub objects: BTreeSet<crate::objects::ObjectKey>,
    /// People whose list of sessions has changed.
    pub sign_ins: BTreeSet<AgentId>,
    /// The emergency routes and calls.
    pub emergency: bool,
    /// Whether the centre is on trial.
    pub trial: bool,
    /// The version that is written: everything is stored anew.
    pub version: bool,
    /// Remembered results of an agent's commands, by slot.
    pub results: BTreeSet<(AgentId, u8)>,
    /// Messages that were left or dealt with.
    pub messages: BTreeSet<(QueueId, RecordingId)>,
    /// Recordings that are held now, or are no more.
    pub holds: BTreeSet<RecordingId>,
    /// People who have chosen a password, or have been given another.
    pub own_passwords: BTreeSet<AgentId>,
    /// Accounts.
    pub accounts: BTreeSet<AgentId>,
    /// Logins whose revoked sessions have changed.
    pub revoked: BTreeSet<AgentId>,
    /// Tasks.
    pub tasks: BTreeSet<crate::task::TaskId>,
    /// People who were given a task, or have left.
    pub given: BTreeSet<AgentId>,
    /// Campaigns and their calls.
    pub dialer: BTreeSet<crate::dialer::Key>,
    /// Call limits, their use, and bans.
    pub fraud: BTreeSet<crate::fraud::Key>,
}

impl Touched {
    /// What changed here and in `more`.
    pub fn merge(&mut self, more: &Self) {
        self.calls.extend(&more.calls);
        self.agents.extend(more.agents.iter().cloned());
        self.sessions.extend(&more.sessions);
        self.queues.extend(more.queues.iter().cloned());
        self.nodes.extend(&more.nodes);
        self.homes.extend(&more.homes);
        self.flows.extend(more.flows.iter().cloned());
        self.registrations.extend(more.registrations.iter().cloned());
        self.served.extend(more.served.iter().cloned());
        self.trunks.extend(more.trunks.iter().cloned());
        self.directory |= more.directory;
        self.people.extend(more.people.iter().cloned());
        self.numbers.extend(more.numbers.iter().cloned());
        self.objects.extend(more.objects.iter().cloned());
        self.sign_ins.extend(more.sign_ins.iter().cloned());
        self.emergency |= more.emergency;
        self.trial |= more.trial;
        self.version |= more.version;
        self.results.extend(more.results.iter().cloned());
        self.messages.extend(more.messages.iter().cloned());
        self.holds.extend(more.holds.iter().cloned());
        self.tasks.extend(&more.tasks);
        self.fraud.extend(more.fraud.iter().cloned());
        self.dialer.extend(&more.dialer);
        self.given.extend(more.given.iter().cloned());
        self.revoked.extend(more.revoked.iter().cloned());
        self.accounts.extend(more.accounts.iter().cloned());
        self.own_passwords.extend(more.own_passwords.iter().cloned());
    }

    /// Whether nothing changed.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}
