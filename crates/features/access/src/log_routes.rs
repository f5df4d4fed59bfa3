//! The audit log over HTTP, as pages and as a spreadsheet.

use std::time::{Duration, Instant};

use actix_web::{HttpRequest, web};
use jiff::Timestamp;
use rusqlite::Connection;
use tandem_api::auth::audit;
use tandem_api::data::export::Table;
use tandem_api::data::records::reader;
use tandem_api::routing::answer::{Answer, Sheet};
use tandem_api::routing::endpoint::{Endpoint, get};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::{Page, rows};
use tandem_api::state::Api;
use tandem_protocol::error::ErrorBody;
use tandem_settings::config::permissions::ADMINISTER;
use tandem_store::sheets::{self, Format, Head, Source};
use tandem_store::{Failure, QUERY_TIME_MAX};

use crate::log::{self, AuditEntry, AuditLogQuery, Cursor};

const PAGE_TIME: Duration = Duration::from_secs(2);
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

async fn list(
    api: web::Data<Api>,
    request: HttpRequest,
    query: web::Query<AuditLogQuery>,
) -> Answer<Page<AuditEntry>> {
    let (limit, is_export) = (rows(query.limit), query.export == Some(true));
    let (after, records) = (cursor(&query)?, reader(&api).await?);
    let found = records.ask_within(PAGE_TIME + QUERY_TIME_MAX, move |db| {
        log::read(db, (&query.0, after), limit, Instant::now() + PAGE_TIME)
    });
    let (items, next) = found.await?;
    if is_export {
        audit::done(&api, &request, None, "export", &audit::route_of(&request)).await;
    }
    Ok(Json(Page { items, next }))
}

async fn export(api: web::Data<Api>, query: web::Query<AuditLogQuery>) -> Result<Sheet, ErrorBody> {
    let entries = AuditExport { after: cursor(&query)?, query: query.0 };
    let table = Table::survey(reader(&api).await?, Box::new(entries)).await?;
    table.send(Format::Csv, "audit-log").await
}

fn cursor(query: &AuditLogQuery) -> Result<Option<Cursor>, ErrorBody> {
    query
        .after
        .as_deref()
        .map(|text| log::cursor(text).ok_or_else(audit_cursor_invalid))
        .transpose()
}

struct AuditExport {
    query: AuditLogQuery,
    after: Option<Cursor>,
}

impl Source for AuditExport {
    fn survey(&mut self, _: &Connection, _: usize) -> Result<Option<Head>, Failure> {
        Ok(Some(Head::new("Audit log", HEADINGS)))
    }

    fn page(&mut self, db: &Connection, limit: usize) -> Result<sheets::Page, Failure> {
        // With no time to spare, it reads one window of the log.
        let (entries, next) =
            log::read(db, (&self.query, self.after.take()), limit, Instant::now())?;
        self.after = next.as_deref().and_then(log::cursor);
        Ok(sheets::Page { rows: entries.into_iter().map(cells).collect(), is_last: next.is_none() })
    }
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
}
