//! The results of changing or testing an object of the configuration.

use schemars::JsonSchema;
use serde::Serialize;
use tandem_center::diagnostic::Diagnostic;
use tandem_protocol::error::{ErrorBody, ErrorReason};

/// The result of a change.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct EntryChanged {
    /// A revision of the configuration that has the change; 0: the nodes' files have it.
    pub revision: u64,
    /// False if the entry already was as requested.
    pub changed: bool,
    /// Whether the nodes' files were in force until now. Their people, queues, numbers and flows have no effect any more.
    pub replaced_files: bool,
    /// The person's permanent id, if the path has their login instead.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub id: Option<String>,
}

/// A sentence for an administrator.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct Explanation {
    /// In English.
    pub message: String,
    /// Its stable code, if it has one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<ErrorReason>,
}

/// What a step of a test has found, as a success or a failure.
pub type TestResult = Result<Explanation, Explanation>;

impl From<Diagnostic> for Explanation {
    fn from(Diagnostic { message, reason }: Diagnostic) -> Self {
        Self { message, reason: reason.map(Into::into) }
    }
}

impl From<ErrorBody> for Explanation {
    fn from(error: ErrorBody) -> Self {
        Self { message: error.message, reason: error.reason.map(|reason| *reason) }
    }
}
