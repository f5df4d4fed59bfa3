//! The alarms of this feature.

use tandem_protocol::alarm::{Facts, Severity};

tandem_protocol::alarms! {
    /// A campaign's list cannot be read from its source, or its results cannot be written back.
    pub(crate) LIST_SOURCE_FAILING = Facts {
        name: "list-source-failing",
        severity: Severity::Ticket,
        of_cluster: false,
        raise_after_ms: 0,
        action: "Open the campaign's list to see the error, and check its [[database]]. Reading and \
                 writing back are retried.",
    };
}
