//! Call records as a file, and the callers who should be called back. Owns who may ask.

use std::time::Duration;

use actix_web::body::SizedStream;
use actix_web::web;
use schemars::JsonSchema;
use serde::Deserialize;
use tandem_api::auth::mailbox_access::heard_by;
use tandem_api::auth::who::Who;
use tandem_api::data::records::{FileFormat, beside, dial_plan, not_written, reader};
use tandem_api::routing::answer::{Answer, Sheet};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::{Page, read_condition};
use tandem_api::state::Api;
use tandem_protocol::error::{ErrorBody, ErrorCode, Unavailable};
use tandem_records as records;
use tandem_records::Callback;
use tandem_records::export::{self, ExportError, Form};
use tandem_records::headings::Language;
use tandem_records::query::CdrQuery;
use tokio::sync::Semaphore;
use tokio_util::io::ReaderStream;

/// How long the writing of a file may take.
const FILE_TIMEOUT: Duration = Duration::from_secs(300);

/// Files that are written at a time; who asks for another one waits. They take a processor each, which
/// calls need.
static FILES: Semaphore = Semaphore::const_new(1);

/// Which records to export, and how.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(super) struct ExportQuery {
    /// A condition as JSON, see `docs/reference/records.md`. All records by default.
    #[serde(rename = "where")]
    condition: Option<String>,
    /// The kind of file; CSV by default.
    format: FileFormat,
    /// The time zone by its name in the tz database, such as `Europe/Berlin`; by default the centre's, or else UTC.
    zone: Option<String>,
    /// For people: headings in this language, and times and durations with which spreadsheets compute; a CSV file opens
    /// by a double click. Without it a file is for programs: times in RFC 3339, and seconds.
    language: Option<Language>,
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

pub(super) async fn exported(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<ExportQuery>,
) -> Result<Sheet, ErrorBody> {
    let plan = dial_plan(&api).await?;
    let condition = query.condition.as_deref().map(|text| read_condition(text, &plan));
    let condition = condition.transpose()?;
    let zone = api.time_zone(query.zone.as_deref())?;
    // One more tells whether there are too many.
    let limit = export::ROWS_MAX + 1;
    let mut wanted = CdrQuery { condition, limit, ..CdrQuery::default() };
    wanted.only(who.0.visible_calls());
    let (format, language) = (query.format, query.language);
    let turn = FILES.acquire().await.map_err(|_| Unavailable::Stopping)?;
    let reader = reader(&api).await?;
    let (folder, archive) = (beside(&reader), api.backend.archive());
    let file = reader.ask_within(FILE_TIMEOUT, move |from| {
        let _turn = turn;
        let form = Form { folder: &folder, zone: &zone, language };
        archive.read_whole(|| {
            match records::each_cdr(from, &wanted, |rows| match format {
                FileFormat::Csv => export::csv(rows, form),
                FileFormat::Xlsx => export::xlsx(rows, form),
            })? {
                Err(ExportError::Records(error)) => Err(error),
                file => Ok(file),
            }
        })
    });
    let file = file.await?.map_err(|error| match error {
        ExportError::TooMany => ErrorBody::new(ErrorCode::BadRequest, error.to_string()),
        ExportError::NoRoom => ErrorBody::new(ErrorCode::Unavailable, error.to_string()),
        ExportError::Records(_) | ExportError::Disk(_) | ExportError::Workbook(_) => {
            not_written(&error)
        }
    })?;
    let length = file.metadata().map_err(|error| not_written(&error))?.len();
    let file = ReaderStream::new(tokio::fs::File::from_std(file));
    Ok(format.answer("calls", SizedStream::new(length, file)))
}

pub(super) async fn callbacks(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<CallbacksQuery>,
) -> Answer<Page<Callback>> {
    let between = (query.from.unwrap_or(0), query.to.unwrap_or(u64::MAX));
    let mut items = reader(&api).await?.ask(move |from| records::callbacks(from, between)).await?;
    // Whoever hears what a queue's callers say may call them back.
    if let Some(queues) = heard_by(&api, &who.0).await? {
        items.retain(|caller| queues.contains(&caller.queue));
    }
    Ok(Json(Page { items, next: None }))
}
