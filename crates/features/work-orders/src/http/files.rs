//! Files of work orders over HTTP: tables that come in as a whole or not at all, tables that go out, and attachments.

use std::time::Duration;

use actix_web::web;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::who::Who;
use tandem_api::data::attachments::download;
use tandem_api::data::export::Table;
use tandem_api::data::jobs::{self, Upload};
use tandem_api::data::records::normalise;
use tandem_api::data::submit::reader;
use tandem_api::routing::answer::{Download, MaybeJob, Sheet, XLSX};
use tandem_api::routing::body::{RawBody, whole};
use tandem_api::routing::endpoint::{Endpoint, get, post};
use tandem_api::state::Api;
use tandem_protocol::error::ErrorBody;
use tandem_sheets::{Clock, FileOptions, FileReport, Import};
use tandem_store::jobs::NewJob;
use tandem_store::sheets::Format;
use tokio::sync::Mutex;

use super::{ask, ask_all, note};
use crate::command::OrderResult;
use crate::export::OrderExport;
use crate::import::{self, Origin};
use crate::jobs::{ImportCursor, OrderImport, STEP_ORDERS};
use crate::permissions::{MANAGE_ORDERS, WORK_ORDERS};
use crate::query::OrdersQuery;

/// Bytes of a file that comes in.
const FILE_BYTES_MAX: usize = 16 << 20;

/// How long reading and checking it may take.
const TIMEOUT: Duration = Duration::from_secs(120);

/// The orders of a file are in memory: one at a time.
static ONE_FILE: Mutex<()> = Mutex::const_new(());

pub(crate) static ROUTES: &[Endpoint] = &[
    post(
        "/api/v1/orders/import",
        "Takes the orders or feedback of a CSV, XLSX or JSON file",
        &import,
    )
    .needs(MANAGE_ORDERS),
    get("/api/v1/orders/export.{format}", "Work orders as a file: csv, xlsx or json", &export)
        .media_types(&["text/csv", XLSX, "application/json"])
        .needs(MANAGE_ORDERS),
    get("/api/v1/orders/{order}/files/{hash}", "A file of a work order", &file)
        .for_any_person(WORK_ORDERS),
];

/// How to import a file of work orders. A row that comes again is passed over.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct OrdersImportQuery {
    #[serde(flatten)]
    options: FileOptions,
    /// The partner that it comes from.
    partner: Option<String>,
    /// Whether it has that partner's answers to orders that were handed out.
    feedback: bool,
    /// The type of rows that name none.
    r#type: Option<String>,
    /// The time zone of its times; by default the centre's, or else UTC.
    zone: Option<String>,
    /// Answers 202 with the job as soon as it has started, instead of waiting for the result.
    background: bool,
    /// As for an edit.
    command: Option<String>,
}

/// The result of an import of orders or feedback, or its preview.
#[derive(Debug, Serialize, JsonSchema)]
struct OrdersImported {
    #[serde(flatten)]
    result: OrderResult,
    /// The result for each sheet, column and row.
    file: FileReport,
}

async fn import(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<OrdersImportQuery>,
    RawBody(payload): RawBody,
) -> Result<MaybeJob<OrdersImported>, ErrorBody> {
    let OrdersImportQuery {
        options,
        partner,
        feedback: is_feedback,
        r#type: kind,
        zone,
        background,
        command,
    } = query.into_inner();
    let bytes = whole(&who, payload, (FILE_BYTES_MAX, "a file")).await?;
    let alone = ONE_FILE.lock().await;
    let (is_preview, numbering) = (options.preview, api.numbering());
    let clock = Clock { zone: api.time_zone(zone.as_deref())?, now: api.backend.now().0 as i64 };
    let origin = Origin { partner: partner.clone(), is_feedback, kind, numbering, clock };
    jobs::wait_for_earlier::<OrderImport>(&api).await?;
    let records = reader(&api, true).await?;
    let read = records.ask_within(TIMEOUT, move |db| {
        let mut file = Import::new(&bytes, options);
        let lines = import::lines(db, &mut file, &origin);
        file.finish_query(lines)
    });
    let (lines, file) = read.await??;
    let taken = file.sheets.iter().map(|sheet| sheet.accepted).sum();
    let answer = |result| Ok(MaybeJob::Done(OrdersImported { result, file }));
    if is_preview {
        return answer(OrderResult { taken, ..OrderResult::default() });
    }
    let mut upload = Upload::new(&api, &who);
    for part in lines.chunks(STEP_ORDERS) {
        upload.add(&part).await?;
    }
    // Each line is tried, and then imported.
    let (about, total) = (partner.clone().unwrap_or_default(), 2 * lines.len() as i64);
    let job = NewJob::of::<OrderImport>(&about, total, &ImportCursor::new(partner));
    let job = upload.start(job, command).await?;
    drop((lines, alone));
    if background {
        return jobs::accepted(&api, job).await;
    }
    answer(jobs::wait::<OrderImport>(&api, job).await?)
}

async fn export(
    api: web::Data<Api>,
    Who(who): Who,
    format: web::Path<String>,
    query: web::Query<OrdersQuery>,
) -> Result<Sheet, ErrorBody> {
    let format = match format.as_str() {
        "csv" => Format::Csv,
        "xlsx" => Format::Xlsx,
        "json" => Format::Json,
        _ => return Err(ErrorBody::not_found("orders are exported as csv, xlsx or json")),
    };
    let (zone, mut query) = (api.time_zone(query.zone.as_deref())?, query.into_inner());
    normalise(&api, &mut query.phone);
    let records = note(&api, &who, "exported", serde_json::json!(query).to_string()).await?;
    query.language = query.language.filter(|_| format != Format::Json);
    let scope = who.scope();
    let orders = ask_all((&api, &who), records.clone(), move |viewer, search| {
        OrderExport::new(viewer, search, query, scope, zone)
    });
    Table::survey(records, Box::new(orders.await?)).await?.send(format, "orders").await
}

async fn file(
    api: web::Data<Api>,
    Who(who): Who,
    path: web::Path<(i64, String)>,
) -> Result<Download, ErrorBody> {
    let (number, hash) = path.into_inner();
    let records = note(&api, &who, "downloaded", format!("{number} {hash}")).await?;
    let found = ask((&api, &who), records, move |viewer, _| viewer.file(number, &hash)).await?;
    download(&api, found).await
}
