//! Tasks: conversations and work orders while somebody has to act on them, and how much of them a person takes.
//!
//! The centre has only what it distributes by. What a task is about stands in the records, which say in numbered
//! [`Want`]s what they need, and hear by [`Moved`] who has it. Both ways go through the log, so neither side loses a
//! word of the other. How tasks find agents is in `lanes`.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::directory::Skills;
use crate::ids::{AgentId, Index, Millis, QueueId};

/// Wants of one command. Calls wait behind it.
pub const WANTS_MAX: usize = 256;

/// Bytes of a roster: 20,000 people with a capacity and five certificates each.
pub const ROSTER_BYTES_MAX: usize = 4 << 20;

/// What a task is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum TaskId {
    /// The conversation of this number.
    Conversation(i64),
    /// The work order of this number.
    Order(i64),
}

/// What a task takes of a person.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Medium {
    /// Somebody waits for each line: web chat, SMS, WeChat.
    Chat,
    /// A mail or a form.
    Mail,
    /// A work order.
    Order,
}

impl Medium {
    /// All, in the order of their numbers.
    pub const ALL: [Self; 3] = [Self::Chat, Self::Mail, Self::Order];
}

/// Where and how a task waits.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ask {
    /// Whose agents take it.
    pub queue: QueueId,
    /// What it takes of them.
    pub medium: Medium,
    /// Added to the queue's.
    pub priority: u8,
    /// What they must know.
    pub needs: Arc<Skills>,
    /// Since when somebody has to act. Whoever gives it back gives it back to this place.
    pub since: Millis,
    /// The commit at that time, which ranks it among callers.
    pub ticket: Index,
    /// Who is to have it.
    pub whom: Whom,
}

/// Who is to have a task.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Whom {
    /// Whom the queue chooses.
    Anybody,
    /// Who had it before, if they have room now.
    Rather(AgentId),
    /// This person, whatever else they have, for as long as they are signed in.
    Held(AgentId),
}

/// What the records need of a task from now on.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Want {
    /// Counts all wants. One that is not higher than the last is a repetition.
    pub serial: u64,
    /// Of which.
    pub task: TaskId,
    /// None: nobody has to act.
    pub ask: Option<Ask>,
}

/// A task has another holder or queue than its want said.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Moved {
    /// Which.
    pub task: TaskId,
    /// The want that it goes by. The records ignore what they have a later one for.
    pub serial: u64,
    /// Its queue.
    pub queue: QueueId,
    /// Who has it; none: it waits.
    pub holder: Option<AgentId>,
    /// When.
    pub at: Millis,
}

/// A task as it is now.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Task {
    pub(crate) serial: u64,
    /// With the queue that it is in by now.
    pub ask: Ask,
    /// When it came into that queue.
    pub(crate) entered: Millis,
    pub(crate) ring: u8,
    /// Who has it; none: it waits.
    pub holder: Option<AgentId>,
    /// When it goes back, unless its holder has opened it.
    pub(crate) until: Option<Millis>,
}

/// How much people take at a time, and what they have passed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Roster {
    /// Of whom nothing else is said.
    pub usual: Capacity,
    /// Of the others.
    pub people: BTreeMap<AgentId, Capacity>,
    /// What queues give to agents who are in a call.
    pub during_calls: BTreeMap<QueueId, BTreeSet<Medium>>,
    /// Certificates, which count as skills of the highest level.
    pub certified: BTreeMap<AgentId, BTreeSet<Arc<str>>>,
}

/// How much a person takes at a time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Capacity {
    /// All that they have.
    pub points: u16,
    /// What must be left of them for a call.
    pub call: u16,
    /// For each [`Medium`].
    pub shares: [Share; 3],
}

/// What tasks of one medium take.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Share {
    /// Of each.
    pub points: u16,
    /// How many at a time.
    pub most: u16,
    /// How long one may lie unopened.
    pub open_seconds: u32,
}

impl Default for Capacity {
    /// A call, or three chats, or two mails.
    fn default() -> Self {
        let written = Share { points: 50, most: 2, open_seconds: 600 };
        let chat = Share { points: 30, most: 3, open_seconds: 60 };
        Self { points: 100, call: 100, shares: [chat, written, written] }
    }
}

impl Roster {
    /// Of this person.
    #[must_use]
    pub fn capacity(&self, of: &AgentId) -> &Capacity {
        self.people.get(of).unwrap_or(&self.usual)
    }
}

/// What is kept of tasks.
#[derive(Clone, Debug, Default)]
pub(crate) struct Tasks {
    pub(crate) all: BTreeMap<TaskId, Task>,
    /// The serial of the last want.
    pub(crate) through: u64,
    /// When each who is signed in was last given one.
    pub(crate) given: BTreeMap<AgentId, Millis>,
    pub(crate) roster: Arc<Roster>,
}
