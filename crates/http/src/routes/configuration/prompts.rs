//! Recorded prompts over HTTP: administrators upload them for all nodes.

use std::sync::Arc;

use actix_web::http::header::CONTENT_TYPE;
use actix_web::{HttpResponse, web};
use schemars::JsonSchema;
use serde::Deserialize;
use tandem_api::auth::who::Who;
use tandem_api::data::attachments::store;
use tandem_api::data::submit::{done, reader};
use tandem_api::routing::answer::{Answer, Download, NoContent};
use tandem_api::routing::body::{RawBody, whole};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::Page;
use tandem_api::state::Api;
use tandem_host::attachments::read_prompt;
use tandem_media::clip::Clip;
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_records::prompts::{
    self, Change, PROMPT_BYTES_MAX, PROMPT_NAME_BYTES_MAX, PromptView, Prompts,
};

use crate::errors;
use crate::server::state::ServerApi as _;

/// How a prompt is uploaded.
#[derive(Clone, Copy, Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct PromptQuery {
    /// Whether it replaces a prompt of the same name. With `false` the old one stays, and the
    /// answer is `conflict`.
    replace: bool,
}

impl Default for PromptQuery {
    fn default() -> Self {
        Self { replace: true }
    }
}

pub(crate) async fn list(api: web::Data<Api>) -> Answer<Page<PromptView>> {
    let items = reader(&api, true).await?.ask(prompts::list).await?;
    Ok(Json(Page { items, next: None }))
}

pub(crate) async fn file(
    api: web::Data<Api>,
    name: web::Path<String>,
) -> Result<Download, ErrorBody> {
    let name = name.into_inner();
    let missing = errors::prompt_not_found(&name);
    let file = read_prompt(&reader(&api, true).await?, &api.backend.files(), &name).await?;
    let file = file.ok_or(missing)?;
    Ok(Download(HttpResponse::Ok().insert_header((CONTENT_TYPE, "audio/wav")).body(file)))
}

pub(crate) async fn put(
    api: web::Data<Api>,
    who: Who,
    name: web::Path<String>,
    query: web::Query<PromptQuery>,
    RawBody(payload): RawBody,
) -> Result<NoContent, ErrorBody> {
    check(&name)?;
    if !query.replace {
        let known = reader(&api, true).await?.ask(prompts::list).await?;
        if known.iter().any(|known| known.name == *name) {
            return Err(errors::prompt_exists(name));
        }
    }
    let bytes = whole(&who.0, payload, (PROMPT_BYTES_MAX, "a prompt")).await?;
    let bytes = Arc::new(bytes);
    // Refuse an unplayable file now, rather than during a call.
    let file = Arc::clone(&bytes);
    let judged = tokio::task::spawn_blocking(move || Clip::from_wav(&file).map(drop)).await;
    let judged = judged.map_err(|error| ErrorBody::new(ErrorCode::Internal, error.to_string()))?;
    judged.map_err(|error| ErrorBody::new(ErrorCode::BadRequest, error.to_string()))?;
    let change = Change::File(store(&api, &who.0, bytes.to_vec()).await?.hash);
    upload(&api, &who, name.into_inner(), change).await
}

pub(crate) async fn remove(
    api: web::Data<Api>,
    who: Who,
    name: web::Path<String>,
) -> Result<NoContent, ErrorBody> {
    let in_force = api.node().map(|node| node.in_force());
    let mut queues = in_force.iter().flat_map(|in_force| &in_force.config.queue);
    if let Some(queue) = queues.find(|queue| queue.music.as_ref() == Some(&*name)) {
        return Err(errors::prompt_is_music(
            &*name,
            queue.name.as_deref().unwrap_or(queue.id.as_str()),
        ));
    }
    upload(&api, &who, name.into_inner(), Change::Remove).await
}

async fn upload(
    api: &Api,
    who: &Who,
    name: String,
    change: Change,
) -> Result<NoContent, ErrorBody> {
    done::<Prompts>(api, Some(&who.0), None, &(name, change)).await?;
    Ok(NoContent::default())
}

/// Accepts a plain `.wav` file name without a path, in any writing system.
fn check(name: &str) -> Result<(), ErrorBody> {
    if name.len() > PROMPT_NAME_BYTES_MAX {
        return Err(errors::prompt_name_too_long(name.len(), PROMPT_NAME_BYTES_MAX));
    }
    let is_name =
        name.len() > ".wav".len() && name.ends_with(".wav") && !name.starts_with(['.', ' ']);
    if is_name && !name.contains(|letter: char| letter.is_control() || "/\\".contains(letter)) {
        return Ok(());
    }
    Err(errors::prompt_name_invalid(name))
}
