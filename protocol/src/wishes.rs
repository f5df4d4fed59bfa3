//! What the commands of people carry, as JSON.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::words::SupervisionMode;

/// Whose state is meant.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Whom {
    /// Another agent; for supervisors.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub agent: Option<String>,
}

/// Why not ready.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NotReady {
    /// A code of the snapshot's `reasons`, or anything if it lists none.
    pub reason: String,
    /// Another agent; for supervisors.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub agent: Option<String>,
}

/// Which call is meant.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OfCall {
    /// The call's id.
    pub call: String,
}

/// Which party of a call is meant.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OfParty {
    /// The call's id.
    pub call: String,
    /// The leg, as `conferenced` and the call's `parties` say it.
    pub leg: u16,
}

/// Whom to call.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct To {
    /// The number.
    pub to: String,
}

/// Whom to ask during a call.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Asked {
    /// The call's id.
    pub call: String,
    /// The number.
    pub to: String,
}

/// Whom a call is left to.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Left {
    /// The call's id.
    pub call: String,
    /// The number; without it: the one who was asked.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub to: Option<String>,
}

/// What a call came to, in the agent's view.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Disposition {
    /// The call's id.
    pub call: String,
    /// A code of the queue's dispositions, or anything if it lists none.
    pub disposition: String,
    /// In one's own words.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
}

/// Whose conversation is meant.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OfAgent {
    /// The agent's name.
    pub agent: String,
}

/// Whose conversation is supervised, and how.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Supervise {
    /// The agent's name.
    pub agent: String,
    /// Who hears the supervisor.
    pub mode: SupervisionMode,
}

/// How a call that waits is ranked.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Prioritise {
    /// The call's id.
    pub call: String,
    /// Higher is served first; without it: as high as it takes to be the first who waits.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub priority: Option<u8>,
}

/// Where a call that waits is to wait.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct MoveToQueue {
    /// The call's id.
    pub call: String,
    /// The queue's id.
    pub queue: String,
}

/// Which keys are pressed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SendKeys {
    /// The call's id.
    pub call: String,
    /// `0`–`9`, `*`, `#`, `A`–`D`, at most 32.
    pub keys: String,
}

/// Which message is meant.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OfMessage {
    /// The message's id.
    pub message: String,
}

/// A place for a parked call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Slot {
    /// 1 to 99.
    pub slot: u16,
}

/// By how much a wrap-up is extended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ExtendWrapUp {
    /// Seconds more. What is over the queue's bound is left out.
    pub seconds: u32,
}

/// At which phone an agent sits.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct UsePhone {
    /// Its name, as `/api/v1/phones` lists it; without it: one's own.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub phone: Option<String>,
}
