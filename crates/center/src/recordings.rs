//! What people do with recordings once there are some: hear them, take them away, list them, hold
//! them for a dispute, delete them. Each of it becomes an [`Access`] in the records.
//!
//! Owns which recordings are held; how long they are kept is in the directory. Where their files
//! are, and who may hear them, is the nodes' business.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

pub use crate::directory::Retention;
use crate::ids::{AgentId, Millis};
use crate::{RecordingId, Rejected};

/// Recordings that are held at a time. More are refused: somebody has to let go of the old ones.
pub const HOLDS_MAX: usize = 10_000;

/// Recordings that one command deletes. A node splits longer lists.
pub const DELETED_MAX: usize = 256;

/// Somebody does something with recordings.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Use {
    /// Who; nobody if a rule of the centre does it.
    pub by: Option<AgentId>,
    /// The network address that they did it from; empty if none.
    pub from: Arc<str>,
    /// What.
    pub what: Doing,
}

/// What is done with recordings.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Doing {
    /// Committed before the first byte is given. `detail` is the format, or the question of a list.
    Read { how: Reading, recording: Option<RecordingId>, detail: Arc<str> },
    /// They may not, and their node did not let them.
    Refused { action: Action, recording: RecordingId },
    /// It is not deleted by any rule or person until it is released.
    Hold { recording: RecordingId, reason: Arc<str> },
    /// Rules hold of it again.
    Release { recording: RecordingId },
    /// They are deleted on every node, each of them only if the log's clock has reached the time
    /// beside it. At most [`DELETED_MAX`]. Those that are held, or whose call is still there, stay;
    /// of a person's command that is an error. `directory` is the hash of the directory by whose
    /// rules they were chosen: if another one holds by now, all stay.
    Delete { recordings: Vec<(RecordingId, Millis)>, why: Arc<str>, directory: Option<u64> },
}

/// Ways to read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reading {
    /// To hear it.
    Listen,
    /// To have it as a file.
    Download,
    /// Which there are.
    List,
}

/// What an [`Access`] was.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Action {
    /// Heard.
    Listen,
    /// Taken as a file.
    Download,
    /// Listed.
    List,
    /// Held.
    Hold,
    /// Let go.
    Release,
    /// Deleted.
    Delete,
}

impl Action {
    /// The word in records.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Listen => "listen",
            Self::Download => "download",
            Self::List => "list",
            Self::Hold => "hold",
            Self::Release => "release",
            Self::Delete => "delete",
        }
    }
}

impl From<Reading> for Action {
    fn from(how: Reading) -> Self {
        match how {
            Reading::Listen => Self::Listen,
            Reading::Download => Self::Download,
            Reading::List => Self::List,
        }
    }
}

/// A row of the records: who did what with which recording.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Access {
    /// When, by the log's clock.
    pub at: Millis,
    /// Who; nobody if a rule did it.
    pub by: Option<AgentId>,
    /// From which network address; empty if none.
    pub from: Arc<str>,
    /// What.
    pub action: Action,
    /// They were not let.
    pub refused: bool,
    /// Of which recording; none for lists.
    pub recording: Option<RecordingId>,
    /// The format, the question, the reason or the rule.
    pub detail: Arc<str>,
}

/// Why a recording is not deleted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hold {
    /// Who holds it.
    pub by: Option<AgentId>,
    /// Since then.
    pub since: Millis,
    /// In their words.
    pub reason: Arc<str>,
}

impl Use {
    /// Whether its lists are within their bounds.
    pub(crate) fn check(&self) -> Result<(), Rejected> {
        let Doing::Delete { recordings, .. } = &self.what else { return Ok(()) };
        if recordings.len() <= DELETED_MAX {
            return Ok(());
        }
        let (what, size, max) = ("list of recordings", recordings.len(), DELETED_MAX);
        Err(Rejected::TooLarge { what, size, max })
    }
}
