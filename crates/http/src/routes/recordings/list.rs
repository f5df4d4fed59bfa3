//! Listing recordings, placing legal holds on them, and deleting them.

use actix_web::{HttpRequest, web};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::recording_access::{Held, Viewer};
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, WRITTEN_WITHIN, read};
use tandem_api::data::cdr_view::CdrView;
use tandem_api::data::records::reader;
use tandem_api::errors;
use tandem_api::routing::answer::{Answer, NoContent};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::{CdrsQuery, Page, PartialPage};
use tandem_api::state::Api;
use tandem_center::recordings::{Action, Doing, Reading};
use tandem_center::{Center, Index, Millis, RecordingId};
use tandem_protocol::error::{ErrorBody, Unavailable};
use tandem_protocol::words::Role;
use tandem_records as records;
use tandem_records::recordings::deleted_at;
use tokio::time::timeout;

use crate::routes::recordings::download::named;

/// A recording.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "Kept")]
pub struct RecordingItem {
    /// Its name.
    pub recording: String,
    /// The protection from deletion, if there is one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub held: Option<Held>,
    /// Its call.
    pub call: CdrView,
}

pub(crate) async fn list(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<CdrsQuery>,
    request: HttpRequest,
) -> Answer<PartialPage<RecordingItem>> {
    let mut wanted = query.to_query(&tandem_api::data::records::dial_plan(&api).await?)?;
    let viewer = Viewer::new(&api, &who, &request);
    if let Some(scope) = viewer.scope() {
        wanted.only(scope);
    }
    let limit = wanted.limit;
    wanted.limit = limit + 1; // One more tells whether there is a next page.
    // All pages of a list are one access.
    let asked = request.query_string().split('&');
    let asked: Vec<_> =
        asked.filter(|part| !part.starts_with("after=") && !part.starts_with("limit=")).collect();
    viewer.reads(Reading::List, None, &asked.join("&")).await?;
    let (reader, archive) = (reader(&api).await?, api.backend.archive());
    let rows = reader.ask(move |from| archive.read(|| records::recorded(from, &wanted))).await?;
    let holds = read(&*api.backend, Freshness::Local, |center: &Center| center.holds().clone());
    let holds = holds.await?;
    let kept = rows.value.iter().filter_map(|row| {
        let recording = row.cdr.recording.as_ref()?;
        let held = holds.get(recording).map(|hold| Held {
            by: hold.by.as_ref().map(ToString::to_string),
            since: hold.since.0,
            reason: hold.reason.to_string(),
        });
        Some(RecordingItem { recording: recording.to_string(), held, call: CdrView::of(row) })
    });
    let page = Page::of(kept, limit, |kept| CdrsQuery::cursor(&kept.call));
    Ok(Json(page.partial(rows.is_incomplete)))
}

/// Why something is done with a recording.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct Why {
    /// The reason, for the list of accesses.
    reason: String,
}

pub(crate) async fn hold(
    api: web::Data<Api>,
    who: Who,
    id: web::Path<String>,
    why: Json<Why>,
    request: HttpRequest,
) -> Result<NoContent, ErrorBody> {
    let (id, viewer) = (named(&id)?, Viewer::new(&api, &who, &request));
    viewer.may((Action::Hold, Role::Supervisor), &id).await?;
    viewer.record(&id).await?;
    let reason = why.into_inner().reason.into();
    let hold = viewer.command(Doing::Hold { recording: id.clone(), reason });
    let held = api.backend.submit(hold).await?;
    // It may have been deleted by a command just before, which the records did not have yet.
    if let Some(at) = deleted_by(&api, held.index, &id).await? {
        let release = viewer.command(Doing::Release { recording: id.clone() });
        api.backend.submit(release).await?;
        return Err(errors::recording_deleted_at(id, at));
    }
    Ok(NoContent::default())
}

/// Whether a recording had been deleted when this command was applied.
async fn deleted_by(
    api: &Api,
    index: Index,
    id: &RecordingId,
) -> Result<Option<Millis>, Unavailable> {
    if api.backend.records().is_none() {
        return Ok(None);
    }
    let written = timeout(WRITTEN_WITHIN, api.backend.recorded(index)).await;
    let records = written.unwrap_or(Err(Unavailable::Busy))?;
    let id = id.0.clone();
    records.ask(move |from| deleted_at(from, &id)).await
}

pub(crate) async fn release(
    api: web::Data<Api>,
    who: Who,
    id: web::Path<String>,
    request: HttpRequest,
) -> Result<NoContent, ErrorBody> {
    let (id, viewer) = (named(&id)?, Viewer::new(&api, &who, &request));
    viewer.may((Action::Release, Role::Supervisor), &id).await?;
    api.backend.submit(viewer.command(Doing::Release { recording: id })).await?;
    Ok(NoContent::default())
}

pub(crate) async fn delete(
    api: web::Data<Api>,
    who: Who,
    id: web::Path<String>,
    why: web::Query<Why>,
    request: HttpRequest,
) -> Result<NoContent, ErrorBody> {
    let (id, viewer) = (named(&id)?, Viewer::new(&api, &who, &request));
    // The router has checked the permission. A limited supervisor has it within their scope.
    viewer.may((Action::Delete, Role::Supervisor), &id).await?;
    viewer.record(&id).await?;
    if is_of_held_customer(&api, &id).await? {
        return Err(crate::errors::recording_customer_on_hold(id));
    }
    let (recordings, why) = (vec![(id, Millis(0))], why.into_inner().reason.into());
    let delete = viewer.command(Doing::Delete { recordings, why, directory: None });
    api.backend.submit(delete).await?;
    Ok(NoContent::default())
}

async fn is_of_held_customer(api: &Api, id: &RecordingId) -> Result<bool, ErrorBody> {
    let Some(call) = id.call().filter(|_| api.backend.records().is_some()) else {
        return Ok(false);
    };
    let (records, catalog) =
        (tandem_api::data::submit::reader(api, true).await?, api.config.features.catalog());
    Ok(records.ask(move |db| catalog.holds_call(db, &call.to_string())).await?)
}
