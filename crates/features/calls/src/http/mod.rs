//! The routes of call reports and exports.

mod export;
mod reports;

use actix_web::web;
use tandem_http::endpoint::{Content, Endpoint, Permission, get};
use tandem_http::page::Page;
use tandem_records::Callback;
use tandem_records::adherence::{Adherence, Schedule};

use self::export::{CallbacksQuery, ExportQuery};

pub(crate) const ROUTES: &[Endpoint] = &[
    get("/api/v1/cdrs/export", "Call-detail records as a CSV file or an Excel workbook", || {
        web::get().to(export::exported)
    })
    .needs(Permission::ReadCalls)
    .asks(|schemas| schemas.subschema_for::<ExportQuery>())
    .gives(Content::Sheet),
    get(
        "/api/v1/callbacks",
        "Callers who left a queue unserved and have not been reached since, the newest first, \
         1,000 at most",
        || web::get().to(export::callbacks),
    )
    .needs(Permission::ReadOwnCalls)
    .asks(|schemas| schemas.subschema_for::<CallbacksQuery>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<Page<Callback>>())),
    get(
        "/api/v1/reports/adherence",
        "How far agents worked in their planned hours, which a calendar gives",
        || web::get().to(reports::adherence),
    )
    .named("getAdherenceReport")
    .needs(Permission::ReadReports)
    .asks(|schemas| schemas.subschema_for::<Schedule>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<Page<Adherence>>())),
];
