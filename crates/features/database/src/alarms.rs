//! The alarms of this feature.

use tandem_protocol::alarm::{Facts, Severity};

tandem_protocol::alarms! {
    /// A flow's query of a database fails.
    pub(crate) DATABASE_FAILING = Facts {
        name: "database-failing",
        severity: Severity::Ticket,
        of_cluster: false,
        raise_after_ms: 0,
        action: "Check the [[database]] and the query that the alarm names. Until it works, flows go on without its data.",
    };
}
