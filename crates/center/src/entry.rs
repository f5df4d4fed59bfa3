//! Entries: what concerns the records alone, such as customers and work orders.
//!
//! The centre bounds an entry, gives it its place in the log and does it once under its id. It reads no
//! byte of it: what comes of it is decided where the rows are written, in the order of the log and so
//! with the same result at every node. Millions of rows in the replicated state would enlarge the memory
//! and the snapshots of every node.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::Wire;
use crate::directory::Role;
use crate::ids::{AgentId, CommandId, Millis};

/// Bytes of an entry. What is larger comes in parts: calls wait behind each.
pub const ENTRY_BYTES_MAX: usize = 1 << 20;

/// The subject whose entries fire deadlines. Its time stands still during an unconfirmed [`crate::clock::Jump`].
pub const DEADLINES: &str = "deadlines";

/// Something for the records.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    /// The person who makes it; none if a node does.
    pub by: Option<AgentId>,
    /// The client's id of it.
    pub id: CommandId,
    /// What the centre sees to.
    pub care: Care,
    /// Who reads the bytes.
    pub subject: Arc<str>,
    /// What is to be done.
    pub bytes: Wire,
    /// The highest role that the rules may see in the sender. The centre knows only the highest preset of a custom role.
    #[serde(default, skip_serializing_if = "Option::is_none", with = "tandem_codec::added")]
    pub role_max: Option<Role>,
    /// The name of the API key that sent it.
    #[serde(default, skip_serializing_if = "Option::is_none", with = "tandem_codec::added")]
    pub api_key: Option<Arc<str>>,
}

impl Entry {
    /// One whose sender acts with their full role, and without a key.
    #[must_use]
    pub fn new(
        by: Option<AgentId>,
        id: CommandId,
        care: Care,
        subject: Arc<str>,
        bytes: Wire,
    ) -> Self {
        Self { by, id, care, subject, bytes, role_max: None, api_key: None }
    }
}

/// What the centre sees to for an entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Care {
    /// Nothing: a repetition does no harm. These may be many, and take the place of no other command's result.
    Repeatable,
    /// A person's repetition under the same id gets the place of the first.
    Once,
    /// The same, and only administrators make it.
    OfAdministrator,
}

/// An entry on its way to the records.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entered {
    /// When.
    pub at: Millis,
    /// What the person may do by then.
    pub role: Option<Role>,
    /// What.
    pub entry: Entry,
}
