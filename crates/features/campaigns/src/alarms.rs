//! The alarms of this feature.

use tandem_protocol::alarm::{Facts, Severity};

tandem_protocol::alarms! {
    /// A running campaign cannot dial until somebody removes the cause.
    pub(crate) CAMPAIGN_STALLED = Facts {
        name: "campaign-stalled",
        severity: Severity::Ticket,
        of_cluster: false,
        raise_after_ms: 30_000,
        action: "Remove the cause that the alarm names; `tandem ctl campaigns` shows it too. The campaign \
                 then continues by itself.",
    };
    /// A campaign's abandoned calls are close to its limit for the day.
    pub(crate) CAMPAIGN_ABANDONS = Facts {
        name: "campaign-abandons",
        severity: Severity::Ticket,
        of_cluster: false,
        raise_after_ms: 5 * 60_000,
        action: "The limit holds, but the campaign dials more slowly. Add agents, or lower its ratio.",
    };
}
