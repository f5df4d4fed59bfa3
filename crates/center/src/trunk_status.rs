//! What nodes share about a trunk besides its calls: the route of its registration, its last error, and
//! requests to register again. Since version 5.
//!
//! One node registers, but every node places calls and answers administrators. No decision of `apply` depends
//! on these values.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::call::Wire;
use crate::ids::Millis;

/// The size of an encoded route. A longer one is rejected.
pub const ROUTE_BYTES_MAX: usize = 8_192;

/// The size of an error's reason. A longer one is cut.
const REASON_BYTES_MAX: usize = 400;

/// See the file.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TrunkStatus {
    /// The server that holds the registration and its Service-Route, as the node encodes them.
    pub route: Option<Wire>,
    /// When something last failed, and why.
    pub last_error: Option<(Millis, Arc<str>)>,
    /// How often a new registration was requested.
    pub renewals_requested: u64,
    /// How many of these requests the registering node has answered.
    pub renewals_answered: u64,
    /// Whether it registered anew for the last answer. It limits how often it does.
    pub renewal_attempted: bool,
}

/// What a node reports about a trunk.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum TrunkReport {
    /// Calls take this route from now on. None: there is no registration.
    Route(Option<Wire>),
    /// A registration, a probe or a call failed for this reason.
    Error(Arc<str>),
    /// The node that registers should do so again now.
    RenewalRequested,
    /// It has answered the requests up to this one.
    RenewalAnswered { request: u64, attempted: bool },
}

impl TrunkReport {
    /// An error, with as much of its reason as is kept.
    #[must_use]
    pub fn error(reason: &str) -> Self {
        let mut ends = (0..=reason.len().min(REASON_BYTES_MAX)).rev();
        let end = ends.find(|end| reason.is_char_boundary(*end)).unwrap_or(0);
        Self::Error(reason[..end].into())
    }
}
