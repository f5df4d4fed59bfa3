//! What a client wants to be told of. What of it a role may see is the API's to say.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// What to receive: everything about any of these. If all are empty: everything that the role may
/// see.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Subscription {
    /// Agents by name; agents can name only themselves.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub agents: Vec<String>,
    /// All agents of these queues, for supervisors.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub teams: Vec<String>,
    /// Queues with their callers, for supervisors.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub queues: Vec<String>,
    /// Calls by id.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub calls: Vec<String>,
}
