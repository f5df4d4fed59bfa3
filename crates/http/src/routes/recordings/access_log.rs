//! The route that lists who has accessed which recordings.

use actix_web::web;
use schemars::JsonSchema;
use serde::Deserialize;
use tandem_api::auth::who::Who;
use tandem_api::data::records::reader;
use tandem_api::routing::answer::Answer;
use tandem_api::routing::json::Json;
use tandem_api::routing::page::{Page, rows};
use tandem_api::state::Api;
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_records::recordings::{AccessQuery, AccessView, accesses};

/// Which entries; they match all given conditions. The newest come first.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct AccessesQuery {
    /// At or after, in Unix milliseconds.
    from: Option<u64>,
    /// Before, in Unix milliseconds.
    to: Option<u64>,
    /// By this person.
    agent: Option<String>,
    /// To this recording.
    recording: Option<String>,
    /// The number of rows, 1,000 at most; 100 by default.
    limit: Option<usize>,
    /// The `next` of the previous page.
    after: Option<String>,
}

pub(crate) async fn list(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<AccessesQuery>,
) -> Answer<Page<AccessView>> {
    who.0.require_unlimited()?;
    let AccessesQuery { from, to, agent, recording, limit, after } = query.into_inner();
    let place = |text: String| {
        let (index, recording) = text.split_once('-')?;
        Some((index.parse::<u64>().ok()?, recording.to_owned()))
    };
    let wrong = || ErrorBody::new(ErrorCode::BadRequest, "invalid cursor in `after`");
    let after = after.map(|text| place(text).ok_or_else(wrong)).transpose()?;
    let limit = rows(limit);
    // One more tells whether there is a next page.
    let ask = AccessQuery { from, to, agent, recording, after, limit: limit + 1 };
    let found = reader(&api).await?.ask(move |from| accesses(from, &ask)).await?;
    Ok(Json(Page::of(found.into_iter(), limit, |entry| {
        format!("{}-{}", entry.index, entry.recording.as_deref().unwrap_or_default())
    })))
}
