//! The alarms of this feature.

use tandem_protocol::alarm::{Facts, Severity};

tandem_protocol::alarms! {
    /// A work order is due in a year whose holidays its calendar does not have.
    pub(crate) HOLIDAYS_UNKNOWN = Facts {
        name: "holidays-unknown",
        severity: Severity::Ticket,
        of_cluster: false,
        raise_after_ms: 0,
        action: "Add that year's holidays to the calendar and publish it: all open orders are counted again. \
                 Until then they go by the weekdays alone.",
    };
    /// An open work order was dated by a clock that was ahead.
    pub(crate) ORDERS_MISDATED = Facts {
        name: "orders-misdated",
        severity: Severity::Ticket,
        of_cluster: false,
        raise_after_ms: 0,
        action: "It was opened while the clock was ahead, so it is due too late. Deal with it now, or open \
                 it again and merge it into the new order.",
    };
}
