//! The audit log over HTTP, as pages and as a spreadsheet.

use std::time::{Duration, Instant};

use actix_web::web;
use jiff::Timestamp;
use tandem_api::data::records::{FileFormat, reader};
use tandem_api::routing::answer::{Answer, Sheet};
use tandem_api::routing::endpoint::{Endpoint, get};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::{Page, rows};
use tandem_api::state::Api;
use tandem_protocol::error::{ErrorBody, Unavailable};
use tandem_settings::config::permissions::ADMINISTER;
use tandem_store::QUERY_TIME_MAX;
use tandem_store::sheets::csv;

use crate::log::{self, AuditEntry, AuditLogQuery};

const PAGE_TIME: Duration = Duration::from_secs(2);
const EXPORT_TIME: Duration = Duration::from_secs(45);
const EXPORT_ROWS_MAX: usize = 200_000;
const HEADINGS: [&str; 10] =
    ["id", "time", "person", "key", "address", "area", "action", "about", "result", "error"];

pub(crate) static ROUTES: &[Endpoint] = &[
    get("/api/v1/audit-log", "Who did what, and what was refused", &list)
        .named("listAuditLog")
        .needs(ADMINISTER),
    get("/api/v1/audit-log/export", "The audit log as a CSV file", &export)
        .named("exportAuditLog")
        .needs(ADMINISTER)
        .media_types(&["text/csv"]),
];

async fn list(api: web::Data<Api>, query: web::Query<AuditLogQuery>) -> Answer<Page<AuditEntry>> {
    let limit = rows(query.limit);
    Ok(Json(page(&api, query.0, limit, PAGE_TIME).await?))
}

async fn export(api: web::Data<Api>, query: web::Query<AuditLogQuery>) -> Result<Sheet, ErrorBody> {
    let Page { items, next } = page(&api, query.0, EXPORT_ROWS_MAX, EXPORT_TIME).await?;
    if next.is_some() {
        return Err(audit_export_too_large(EXPORT_ROWS_MAX));
    }
    let rows =
        [HEADINGS.map(String::from).to_vec()].into_iter().chain(items.into_iter().map(cells));
    let file = web::block(move || csv(rows)).await.map_err(|_| Unavailable::Stopping)?;
    Ok(FileFormat::Csv.answer("audit-log", file))
}

async fn page(
    api: &Api,
    query: AuditLogQuery,
    limit: usize,
    time: Duration,
) -> Result<Page<AuditEntry>, ErrorBody> {
    let after =
        query.after.as_deref().map(|text| log::cursor(text).ok_or_else(audit_cursor_invalid));
    let (after, records) = (after.transpose()?, reader(api).await?);
    let found = records.ask_within(time + QUERY_TIME_MAX, move |db| {
        log::read(db, (&query, after), limit, Instant::now() + time)
    });
    let (items, next) = found.await?;
    Ok(Page { items, next })
}

fn cells(entry: AuditEntry) -> Vec<String> {
    let AuditEntry { id, at, person, key, address, area, action, about, refused, error } = entry;
    let time = Timestamp::from_millisecond(at).map(|time| format!("{time:.3}")).ok();
    let [time, person, key, address, error] =
        [time, person, key, address, error.map(|error| error.message)]
            .map(Option::unwrap_or_default);
    let result = if refused { "refused" } else { "done" }.to_owned();
    vec![id, time, person, key, address, area, action, about, result, error]
}

tandem_protocol::errors! {
    audit_cursor_invalid(): BadRequest, "`after` must be the `next` of a page of the audit log", "`after` 须为审计日志上一页的 `next`";
    audit_export_too_large(max): TooLarge, "this is too much for one file, which has at most {max} entries; choose a shorter period", "内容过多（每个文件最多 {max} 条），请缩短时间范围";
}
