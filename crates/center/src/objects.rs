//! The settings of the centre as objects: one for each person, queue, trunk, flow and so on. Since version 6.
//!
//! An object is never deleted. Removing it archives it, so its id stays taken and the removal can be undone.
//!
//! The centre does not read bodies. The proposing node checks them against one revision, and says what they change in the
//! directory. If another change comes first, that node checks again, so editors notice only changes of the same object.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::directory::DirectoryPatch;
use crate::emergency::Routes;
use crate::entry::Entry;
use crate::fraud::{FraudCommand, Limits};
use crate::publication::Written;
use crate::sites::{Assignments, SitesCommand};
use crate::task::Roster;
use crate::{AgentId, Command, CommandId, Index, Millis};

/// The kind of people.
pub const PERSON: &str = "agent";

/// Bytes of all bodies, archived ones included: about 200,000 people. A change beyond it is refused.
pub const OBJECTS_BYTES_MAX: usize = 64 << 20;

/// All objects, archived ones included.
pub type Objects = BTreeMap<ObjectKey, Object>;

/// The permanent identity of an object.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct ObjectKey {
    /// Its section in a configuration file, or `flow`.
    pub kind: Arc<str>,
    /// What records and other objects refer to.
    pub id: Arc<str>,
}

/// One version of an object.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Object {
    /// The revision that last changed it; 0 until it is stored.
    pub version: Index,
    /// Orders the objects of one kind.
    pub position: u64,
    /// Whether it was removed.
    pub is_archived: bool,
    /// Its TOML, with comments and secrets.
    pub body: Written,
}

/// Changes some objects, all or none.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChangeSet {
    /// An administrator, or a program whose name has a colon.
    pub by: AgentId,
    /// The client's id of the command.
    pub command: CommandId,
    /// The revision against which it was checked.
    pub over: Index,
    /// Why, in the author's words.
    pub note: Arc<str>,
    /// The new form of each changed object.
    pub objects: Objects,
    /// The people whom it suspends. Their sessions and registrations end.
    pub suspended: Vec<AgentId>,
    /// What it changes in the directory.
    pub directory: DirectoryPatch,
    /// What else it changes, at the same log index.
    #[serde(default)]
    pub derived: Vec<Derived>,
    /// Puts the nodes' files in force again. The objects are kept, so that their ids stay taken.
    #[serde(default)]
    pub uses_files: bool,
}

/// State outside the directory that follows from the configuration.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Derived {
    /// The routes of emergency calls.
    EmergencyRoutes(Routes),
    /// The limits on outgoing calls.
    CallLimits(Limits),
    /// The sites of people and trunks.
    Sites(Assignments),
    /// How much work each person takes at a time.
    Roster(Box<Roster>),
    /// The command that updates a feature's rows, such as its channels or order types.
    Rows(Box<Entry>),
}

impl From<Derived> for Command {
    fn from(derived: Derived) -> Self {
        match derived {
            Derived::EmergencyRoutes(routes) => Self::SetEmergencyRoutes(routes),
            Derived::CallLimits(limits) => Self::Fraud(FraudCommand::SetLimits(limits)),
            Derived::Sites(sites) => Self::Sites(Box::new(SitesCommand::Assign(sites))),
            Derived::Roster(roster) => Self::Roster(roster),
            Derived::Rows(entry) => Self::Entry(entry),
        }
    }
}

/// An applied change set, for the history.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ObjectsChanged {
    /// When.
    pub at: Millis,
    /// By whom.
    pub by: AgentId,
    /// Why.
    pub note: Arc<str>,
    /// Their new forms.
    pub objects: Objects,
}

impl ObjectKey {
    /// Of this kind and id.
    #[must_use]
    pub fn new(kind: &str, id: &str) -> Self {
        Self { kind: kind.into(), id: id.into() }
    }
}

impl fmt::Display for ObjectKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.kind, self.id)
    }
}
