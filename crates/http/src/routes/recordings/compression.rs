//! The route that starts the compression of old recordings.

use actix_web::web;
use schemars::JsonSchema;
use serde::Deserialize;
use tandem_api::auth::who::Who;
use tandem_api::data::jobs::{Upload, view};
use tandem_api::data::submit::{EditQuery, reader};
use tandem_api::routing::answer::Answer;
use tandem_api::routing::endpoint::{Endpoint, post};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_records::compression::{self, Compression, Cursor};
use tandem_settings::config::permissions::DELETE_RECORDINGS;
use tandem_store::jobs::{JobView, NewJob};

pub(crate) static ROUTES: &[Endpoint] = &[post(
    "/api/v1/recording-compressions",
    "Starts a job that replaces the WAV files of old recordings by Opus files, except held ones. \
     This cannot be undone",
    &start,
)
.named("compressRecordings")
.tagged("recordings")
.needs(DELETE_RECORDINGS)];

/// Which recordings are compressed.
#[derive(Clone, Copy, Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct CompressRecordings {
    /// Those that ended at least so many days ago; 0 for all.
    older_than_days: u16,
}

async fn start(
    api: web::Data<Api>,
    Who(who): Who,
    edit: web::Query<EditQuery>,
    which: Json<CompressRecordings>,
) -> Answer<JobView> {
    who.require_unlimited()?;
    let days = which.older_than_days;
    let before_ms = api.backend.now().0.cast_signed() - i64::from(days) * 86_400_000;
    let records = reader(&api, true).await?;
    let total = records.ask(move |db| compression::count(db, before_ms)).await?;
    let cursor = Cursor { before_ms, ..Cursor::default() };
    let job = NewJob::of::<Compression>(&format!("older than {days} days"), total, &cursor);
    let id = Upload::new(&api, &who).start(job, edit.0.command).await?;
    Ok(Json(view(&api, id).await?))
}
