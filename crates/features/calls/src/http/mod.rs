//! The routes of call reports and exports.

mod export;
mod reports;

use tandem_api::routing::endpoint::{Endpoint, get};
use tandem_settings::config::permissions::{READ_CALLS, READ_OWN_CALLS, READ_REPORTS};

pub(crate) static ROUTES: &[Endpoint] = &[
    get(
        "/api/v1/cdrs/export",
        "Call-detail records as a CSV file or an Excel workbook",
        &export::exported,
    )
    .needs(READ_CALLS),
    get(
        "/api/v1/callbacks",
        "Callers who left a queue unserved and have not been reached since, the newest first, \
         1,000 at most",
        &export::callbacks,
    )
    .needs(READ_OWN_CALLS),
    get(
        "/api/v1/reports/adherence",
        "How far agents worked in their planned hours, which a calendar gives",
        &reports::adherence,
    )
    .named("getAdherenceReport")
    .needs(READ_REPORTS),
];
