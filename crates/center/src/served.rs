//! Who talked with which caller last, so that a caller who returns can get the same agent.
//!
//! Kept only for calls of queues that ask for it, by the caller's number, and only so many.

use serde::{Deserialize, Serialize};

use crate::{AgentId, Index};

/// Callers who are remembered. Full: the one whose conversation is the longest ago is forgotten,
/// and gets any agent.
pub const SERVED_MAX: usize = 100_000;

/// Who talked with a caller last.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Served {
    /// The agent.
    pub by: AgentId,
    /// The commit that began their conversation.
    pub at: Index,
}
