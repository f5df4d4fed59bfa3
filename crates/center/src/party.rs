//! Who is at the far end of a call, and which side began it.
//!
//! What calls, legs, events and records all say; knows none of them.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

/// Bytes of a number, name or URI in a call. A command with more is refused.
pub const TEXT_BYTES_MAX: usize = 512;

/// Who began a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Direction {
    /// It came in from outside: leg 0 is the caller.
    Inbound,
    /// An agent dialled: leg 0 is the agent's own phone.
    Outbound,
}

/// A number with the name that came with it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Party {
    /// The user part of the calling URI. Empty or `anonymous` when hidden.
    pub number: Arc<str>,
    /// The display name.
    pub name: Option<Arc<str>>,
}

impl Party {
    /// Whether the number is not shown.
    #[must_use]
    pub fn is_hidden(&self) -> bool {
        // RFC 3323 §4.1.1.3: callers who hide use this user part.
        self.number.is_empty() || self.number.eq_ignore_ascii_case("anonymous")
    }
}
