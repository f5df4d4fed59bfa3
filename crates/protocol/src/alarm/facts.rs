//! The properties that each kind of alarm has.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// How urgent it is.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "kebab-case")]
pub enum Severity {
    /// It can wait until the morning.
    Ticket,
    /// It needs attention now.
    Page,
}

/// What holds for all alarms of a kind.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Facts {
    /// Its name in metrics, messages and documents.
    pub name: &'static str,
    /// How bad it is.
    pub severity: Severity,
    /// Every node sees it; else it is one node's own.
    pub of_cluster: bool,
    /// How long the condition holds before it is an alarm.
    pub raise_after_ms: u64,
    /// What to do.
    pub action: &'static str,
}
