//! The routes of call reports and exports.

mod export;
mod reports;

use tandem_api::routing::endpoint::{Endpoint, Permission, get};

pub(crate) static ROUTES: &[Endpoint] = &[
    get(
        "/api/v1/cdrs/export",
        "Call-detail records as a CSV file or an Excel workbook",
        &export::exported,
    )
    .needs(Permission::ReadCalls),
    get(
        "/api/v1/callbacks",
        "Callers who left a queue unserved and have not been reached since, the newest first, \
         1,000 at most",
        &export::callbacks,
    )
    .needs(Permission::ReadOwnCalls),
    get(
        "/api/v1/reports/adherence",
        "How far agents worked in their planned hours, which a calendar gives",
        &reports::adherence,
    )
    .named("getAdherenceReport")
    .needs(Permission::ReadReports),
];
