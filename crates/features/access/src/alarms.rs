//! The alarms of this feature.

use tandem_protocol::alarm::{Facts, Severity};

tandem_protocol::alarms! {
    /// An API key that is in use ends soon, or has ended.
    pub(crate) API_KEY_EXPIRING = Facts {
        name: "api-key-expiring",
        severity: Severity::Ticket,
        of_cluster: false,
        raise_after_ms: 0,
        action: "Create a new key under API keys, give it to the program, and revoke the old one.",
    };
}
