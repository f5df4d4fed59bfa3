//! What flows, their versions and their steps are called.
//!
//! For all who point at a flow without knowing what is in it.

use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

/// The name of a flow: its file's name without `.toml`.
pub type FlowName = Arc<str>;

/// The name of a step within its flow.
pub type StepName = Arc<str>;

/// Which content a flow was read from. Two files with the same bytes have the same version.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct FlowVersion(pub u64);

impl FlowVersion {
    /// The version of a flow with this content: FNV-1a, 64 bits. It tells versions of one
    /// file apart; it is no protection against forgery.
    #[must_use]
    pub fn of(text: &str) -> Self {
        Self(text.bytes().fold(0xcbf2_9ce4_8422_2325, |hash, byte| {
            (hash ^ u64::from(byte)).wrapping_mul(0x0000_0100_0000_01b3)
        }))
    }
}

impl fmt::Display for FlowVersion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:016x}", self.0)
    }
}
