//! Questions to the records beside the list of them: exports, callers to be called back, reports.
//!
//! Owns who may ask. What is answered, and its bounds, are in [`crate::records`].

use std::time::Duration;

use actix_web::body::{MessageBody, SizedStream};
use actix_web::http::header;
use actix_web::{HttpResponse, web};
use jiff::tz::TimeZone;
use schemars::JsonSchema;
use serde::Deserialize;
use tandem_center::Center;
use tokio::sync::Semaphore;
use tokio_util::io::ReaderStream;

use super::backend::{CdrQuery, Freshness, Unavailable, read};
use super::commands::require;
use super::error::{ErrorBody, ErrorCode};
use super::page::{Page, read_condition};
use super::routes::Who;
use super::server::Api;
use super::subscription::reach;
use super::words::Role;
use crate::records;
use crate::records::adherence::{self, Schedule};
use crate::records::export::{self, ExportError};
use crate::records::reports::{self, Interval};
use crate::records::staffing::{self, Plan, Unplanned};

/// How long the writing of a file may take.
const FILE_PATIENCE: Duration = Duration::from_secs(300);

/// Files that are written at a time; who asks for another one waits. They take a processor each, which
/// calls need.
static FILES: Semaphore = Semaphore::const_new(1);

/// Which records become a file, and how.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(super) struct ExportQuery {
    /// What must hold: a condition as JSON. All records if nothing is said.
    #[serde(rename = "where")]
    condition: Option<String>,
    /// What the file is; CSV if nothing is said.
    format: FileFormat,
    /// The zone of the times by its name in the tz database, such as `Europe/Berlin`; UTC if
    /// nothing is said.
    zone: Option<String>,
}

/// What a file is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub(super) enum FileFormat {
    /// RFC 4180.
    #[default]
    Csv,
    /// An Excel workbook.
    Xlsx,
}

/// Between which times.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(super) struct CallbacksQuery {
    /// Entered the queue at or after, in Unix milliseconds.
    from: Option<u64>,
    /// Entered the queue before, in Unix milliseconds.
    to: Option<u64>,
}

fn reader(api: &Api) -> Result<records::Reader, ErrorBody> {
    Ok(api.backend.records().ok_or(Unavailable::Store)?)
}

pub(super) async fn exported(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<ExportQuery>,
) -> Result<HttpResponse, ErrorBody> {
    require(&who.0, Role::Supervisor)?;
    let condition = query.condition.as_deref().map(read_condition).transpose()?;
    let zone = read_zone(query.zone.as_deref())?;
    // One more tells whether there are too many.
    let limit = export::ROWS_MAX + 1;
    let mut wanted = CdrQuery { condition, limit, ..CdrQuery::default() };
    if let Some(reach) = reach(&api, &who.0).await? {
        wanted.only(reach.condition());
    }
    let format = query.format;
    let write = match format {
        FileFormat::Csv => export::csv,
        FileFormat::Xlsx => export::xlsx,
    };
    let turn = FILES.acquire().await.map_err(|_| Unavailable::Stopping)?;
    let reader = reader(&api)?;
    let file = reader.ask_within(FILE_PATIENCE, move |from| {
        let _turn = turn;
        match records::each_cdr(from, &wanted, |rows| write(rows, &zone))? {
            Err(ExportError::Records(error)) => Err(error),
            file => Ok(file),
        }
    });
    let file = file.await?.map_err(|error| match error {
        ExportError::TooMany => ErrorBody::new(ErrorCode::BadRequest, error.to_string()),
        ExportError::Records(_) | ExportError::Disk(_) | ExportError::Workbook(_) => {
            not_written(&error)
        }
    })?;
    let length = file.metadata().map_err(|error| not_written(&error))?.len();
    let file = ReaderStream::new(tokio::fs::File::from_std(file));
    Ok(format.answer("calls", SizedStream::new(length, file)))
}

pub(super) fn not_written(error: &dyn std::fmt::Display) -> ErrorBody {
    tracing::error!(%error, "a file for a spreadsheet cannot be written");
    Unavailable::Store.into()
}

impl FileFormat {
    /// A file of this kind, to be saved under this name.
    pub(super) fn answer(self, name: &str, file: impl MessageBody + 'static) -> HttpResponse {
        let (kind, ending) = match self {
            Self::Csv => ("text/csv; charset=utf-8; header=present", "csv"),
            Self::Xlsx => {
                ("application/vnd.openxmlformats-officedocument.spreadsheetml.sheet", "xlsx")
            }
        };
        let saved = format!("attachment; filename=\"{name}.{ending}\"");
        let saved = (header::CONTENT_DISPOSITION, saved);
        HttpResponse::Ok().content_type(kind).insert_header(saved).body(file)
    }
}

pub(super) async fn callbacks(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<CallbacksQuery>,
) -> Result<HttpResponse, ErrorBody> {
    require(&who.0, Role::Supervisor)?;
    let between = (query.from.unwrap_or(0), query.to.unwrap_or(u64::MAX));
    let mut items = reader(&api)?.ask(move |from| records::callbacks(from, between)).await?;
    if let Some(reach) = reach(&api, &who.0).await? {
        items.retain(|caller| reach.has_queue_named(&caller.queue));
    }
    Ok(HttpResponse::Ok().json(Page { items, next: None }))
}

pub(super) async fn queue_report(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<Interval>,
) -> Result<HttpResponse, ErrorBody> {
    require(&who.0, Role::Supervisor)?;
    let over = query.into_inner();
    let mut items = reader(&api)?.ask(move |from| reports::queues(from, &over)).await?;
    if let Some(reach) = reach(&api, &who.0).await? {
        items.retain(|report| reach.has_queue_named(&report.queue));
    }
    Ok(HttpResponse::Ok().json(Page { items, next: None }))
}

pub(super) async fn staffing(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<Plan>,
) -> Result<HttpResponse, ErrorBody> {
    require(&who.0, Role::Supervisor)?;
    let (plan, now) = (query.into_inner(), api.backend.now().0);
    let zone = read_zone(plan.zone.as_deref())?;
    let records = reader(&api)?;
    let planned = records.ask(move |from| Ok(staffing::plan(from, (&plan, &zone), now))).await?;
    let mut items = planned.map_err(|error| match error {
        Unplanned::Period | Unplanned::Target => {
            ErrorBody::new(ErrorCode::BadRequest, error.to_string())
        }
        Unplanned::Records(_) => ErrorBody::from(Unavailable::Store),
    })?;
    if let Some(reach) = reach(&api, &who.0).await? {
        items.retain(|slot| reach.has_queue_named(&slot.queue));
    }
    Ok(HttpResponse::Ok().json(Page { items, next: None }))
}

pub(super) async fn adherence(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<Schedule>,
) -> Result<HttpResponse, ErrorBody> {
    require(&who.0, Role::Supervisor)?;
    let wrong = |what: String| ErrorBody::new(ErrorCode::BadRequest, what);
    let (schedule, now) = (query.into_inner(), api.backend.now().0);
    let name = schedule.calendar.clone();
    let known = move |center: &Center| center.directory().calendars.get(&*name).cloned();
    let calendar = read(&*api.backend, Freshness::Local, known).await?;
    let calendar =
        calendar.ok_or_else(|| wrong(format!("there is no calendar {:?}", schedule.calendar)))?;
    let shifts = schedule.shifts(&calendar, now).map_err(|error| wrong(error.to_string()))?;
    let mut items = reader(&api)?.ask(move |from| adherence::adherence(from, &shifts)).await?;
    if let Some(reach) = reach(&api, &who.0).await? {
        items.retain(|one| reach.has_agent_named(&one.agent));
    }
    Ok(HttpResponse::Ok().json(Page { items, next: None }))
}

/// A zone by its name in the tz database; UTC if nothing is said.
fn read_zone(name: Option<&str>) -> Result<TimeZone, ErrorBody> {
    let Some(name) = name else { return Ok(TimeZone::UTC) };
    let wrong = |_| ErrorBody::new(ErrorCode::BadRequest, format!("{name:?} is no time zone"));
    TimeZone::get(name).map_err(wrong)
}

pub(super) async fn agent_report(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<Interval>,
) -> Result<HttpResponse, ErrorBody> {
    require(&who.0, Role::Supervisor)?;
    let over = query.into_inner();
    let mut items = reader(&api)?.ask(move |from| reports::agents(from, &over)).await?;
    if let Some(reach) = reach(&api, &who.0).await? {
        items.retain(|report| reach.has_agent_named(&report.agent));
    }
    Ok(HttpResponse::Ok().json(Page { items, next: None }))
}
