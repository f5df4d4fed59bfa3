//! Transcripts over HTTP. Whoever may hear a recording may read it, and the recording's list of accesses shows that.

use actix_web::{HttpRequest, web};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::recording_access::Viewer;
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::data::submit::{done, reader};
use tandem_api::errors::bad_request;
use tandem_api::routing::answer::Answer;
use tandem_api::routing::endpoint::{Endpoint, get, post};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_center::recordings::Action;
use tandem_center::{Center, RecordingId};
use tandem_host::language_model::ModelRequest;
use tandem_protocol::error::ErrorBody;
use tandem_protocol::words::Role;
use tandem_settings::config::permissions::{READ_CALLS, READ_OWN_CALLS};
use tandem_settings::config::types::Name;

use crate::rules::Command;
use crate::summary::{self, Point, Summary, SummaryLanguage, prose};
use crate::transcript::Transcript;
use crate::{Transcripts, errors, second_pass};

const MODEL_TIMEOUT_MS: u32 = 30_000;

/// Enough for a full note in either language.
const MODEL_TOKENS: u64 = 600;

pub(crate) static ROUTES: &[Endpoint] = &[
    get(
        "/api/v1/recordings/{id}/transcript",
        "What was said in a call or a voicemail",
        &transcript,
    )
    .named("getTranscript")
    .needs(READ_OWN_CALLS),
    post("/api/v1/recordings/{id}/transcript", "Has a recording transcribed again", &retry)
        .named("transcribeRecording")
        .needs(READ_CALLS),
    get("/api/v1/recordings/{id}/summary", "A summary of a call, for its note", &summarize)
        .named("getCallSummary")
        .needs(READ_OWN_CALLS),
];

/// Which summary.
#[derive(Clone, Copy, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct CallSummaryQuery {
    /// The language of its own words; `en` by default. Quotations stay as they were said.
    language: SummaryLanguage,
    /// Whether the transcript is sent to the language model, which writes prose. That takes up to 30 seconds.
    prose: bool,
}

/// A proposal for a call's note. Nothing of it is stored.
#[derive(Debug, Serialize, JsonSchema)]
struct CallSummary {
    /// Facts and quotations, or facts and prose. It fits into a note.
    text: String,
    /// The request, what was agreed and details, each with its lines of the transcript.
    points: Vec<Point>,
    /// Whether a part of the call was not transcribed, or was too long for the model.
    is_partial: bool,
    /// Whether this node has a language model.
    can_write_prose: bool,
}

async fn allowed(viewer: &Viewer<'_>, id: &str, role: Role) -> Result<RecordingId, ErrorBody> {
    let name: Name = id.parse().map_err(|error| bad_request(&error))?;
    let id = RecordingId(name.as_str().into());
    viewer.may((Action::Listen, role), &id).await?;
    Ok(id)
}

/// The access is committed before the first word leaves.
async fn open(api: &Api, viewer: &Viewer<'_>, id: &RecordingId) -> Result<Transcript, ErrorBody> {
    let name = id.to_string();
    let found = reader(api, false).await?.ask(move |db| Transcript::read(db, &name)).await?;
    if !found.lines.is_empty() {
        viewer.reads_as(id, "transcript").await?;
    }
    Ok(found)
}

async fn transcript(
    api: web::Data<Api>,
    who: Who,
    id: web::Path<String>,
    request: HttpRequest,
) -> Answer<Transcript> {
    let viewer = Viewer::new(&api, &who, &request);
    let id = allowed(&viewer, &id, Role::Agent).await?;
    Ok(Json(open(&api, &viewer, &id).await?))
}

async fn retry(
    api: web::Data<Api>,
    who: Who,
    id: web::Path<String>,
    request: HttpRequest,
) -> Answer<Transcript> {
    let viewer = Viewer::new(&api, &who, &request);
    let id = allowed(&viewer, &id, Role::Supervisor).await?;
    if api.backend.running().and_then(|node| second_pass::endpoint(&*node)).is_none() {
        return Err(errors::transcript_no_recognizer());
    }
    let command = Command::Retry { recording: id.to_string() };
    done::<Transcripts>(&api, Some(&who.0), None, &command).await?;
    Ok(Json(open(&api, &viewer, &id).await?))
}

async fn summarize(
    api: web::Data<Api>,
    who: Who,
    id: web::Path<String>,
    query: web::Query<CallSummaryQuery>,
    request: HttpRequest,
) -> Answer<CallSummary> {
    let viewer = Viewer::new(&api, &who, &request);
    let id = allowed(&viewer, &id, Role::Agent).await?;
    let transcript = open(&api, &viewer, &id).await?;
    if transcript.lines.iter().all(|line| line.text.is_empty()) {
        return Err(errors::transcript_missing(&id));
    }
    let cdr = viewer.record(&id).await?;
    let queue = cdr.queue.clone();
    let queue = read(&*api.backend, Freshness::Local, move |center: &Center| {
        let queue = queue?;
        let name = center.directory().queues.get(&queue).map(|queue| queue.label.to_string());
        name.or_else(|| Some(queue.to_string()))
    });
    let facts = summary::facts(&cdr, queue.await?.as_deref(), query.language);
    let node = api.backend.running().filter(|node| node.config().model.url.is_some());
    let (can_write_prose, mut is_partial) = (node.is_some(), transcript.has_gaps());
    let empty =
        Summary { facts, language: query.language, began: transcript.began, points: Vec::new() };
    let summary = if query.prose {
        let node = node.ok_or_else(errors::summary_no_model)?;
        let (text, is_cut) = prose::input(&transcript.lines);
        let task = &prose::task(query.language);
        let asked = ModelRequest {
            task,
            text: &text,
            timeout_ms: MODEL_TIMEOUT_MS,
            tokens_min: MODEL_TOKENS,
        };
        let answer = node.ask_model(asked).await.ok_or_else(errors::summary_no_model)?;
        is_partial |= is_cut;
        prose::checked(empty, &answer.map_err(errors::summary_model_failed)?, &transcript.lines)?
    } else {
        summary::quoted(empty, &transcript.lines)
    };
    Ok(Json(CallSummary {
        text: summary.text(),
        points: summary.points,
        is_partial,
        can_write_prose,
    }))
}
