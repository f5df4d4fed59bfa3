//! What a player needs besides the audio: a ticket for its requests, and the waveform.

use actix_web::{HttpRequest, web};
use schemars::JsonSchema;
use serde::Serialize;
use tandem_api::auth::recording_access::Viewer;
use tandem_api::auth::tickets;
use tandem_api::auth::who::Who;
use tandem_api::routing::answer::Answer;
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_audio::recordings::Download;
use tandem_center::RecordingId;
use tandem_center::recordings::{Action, Reading};
use tandem_protocol::error::ErrorBody;
use tandem_protocol::words::Role;

use super::download::named;
use crate::server::state::ServerApi as _;

tandem_protocol::errors! {
    waveform_unavailable(why): Unavailable, "the recording's waveform cannot be computed: {why}", "无法生成录音波形：{why}";
}

/// What lets a browser play a recording.
#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct Playback {
    /// For the parameter `ticket` of `GET /api/v1/recordings/{id}`, at any node. It ends with the token that asked for it.
    ticket: String,
}

/// The loudest sample of each side in each of 480 equal stretches of a recording, from 0 to 255. A long compressed
/// recording is sampled, so a short sound may be missing.
#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct Waveform {
    /// The left channel, which has the caller.
    left: Vec<u8>,
    /// The right channel.
    right: Vec<u8>,
}

pub(crate) async fn playback(
    api: web::Data<Api>,
    who: Who,
    id: web::Path<String>,
    request: HttpRequest,
) -> Answer<Playback> {
    let id = named(&id)?;
    let ticket = tickets::issue(&api, &request, &format!("/api/v1/recordings/{id}"))?;
    // An audio element cannot show why it is refused, so the reason is given here.
    listen(&api, &Viewer::new(&api, &who, &request), &id).await?;
    Ok(Json(Playback { ticket }))
}

pub(crate) async fn peaks(
    api: web::Data<Api>,
    who: Who,
    id: web::Path<String>,
    request: HttpRequest,
) -> Answer<Waveform> {
    let download = listen(&api, &Viewer::new(&api, &who, &request), &named(&id)?).await?;
    let peaks = download.peaks().await.map_err(waveform_unavailable)?;
    let (left, right) = peaks.levels().iter().map(|[left, right]| (*left, *right)).unzip();
    Ok(Json(Waveform { left, right }))
}

/// One entry of the access log covers the ticket, the waveform and the audio.
async fn listen(api: &Api, viewer: &Viewer<'_>, id: &RecordingId) -> Result<Download, ErrorBody> {
    viewer.may((Action::Listen, Role::Agent), id).await?;
    let download = at_once(api, id).await?;
    viewer.reads(Reading::Listen, Some(id), "player").await?;
    Ok(download)
}

/// A recording for somebody who waits to hear it. If the quick way fails, the thorough one finds it or says why not.
pub(super) async fn at_once(api: &Api, id: &RecordingId) -> Result<Download, ErrorBody> {
    let backend = &api.state().backend;
    if let Some(recordings) = backend.recordings()
        && let Ok(download) = recordings.get_at_once(id).await
    {
        return Ok(download);
    }
    Ok(backend.recording(id.clone()).await?)
}
