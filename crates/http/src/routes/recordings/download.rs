//! Recordings over HTTP: downloads of a whole file or a range, and the requests between nodes.
//!
//! The routes below `/node/v1` are for the cluster's own nodes. They are not in the table of routes,
//! and take a signature instead of a token.

use std::io;
use std::ops::Range;
use std::sync::Arc;

use actix_web::body::SizedStream;
use actix_web::http::StatusCode;
use actix_web::http::header::{
    ACCEPT_RANGES, CACHE_CONTROL, CONTENT_DISPOSITION, CONTENT_RANGE, ETAG, IF_RANGE, RANGE,
};
use actix_web::{HttpRequest, HttpResponse, web};
use futures_util::stream;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::recording_access::Viewer;
use tandem_api::auth::who::Who;
use tandem_api::errors::bad_request;
use tandem_api::routing::answer::{self, Answer};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_audio::recordings::{Download, Format, Gap, NoRecording, Part, PartId, Recordings};
use tandem_center::RecordingId;
use tandem_center::recordings::{Action, Reading};
use tandem_files::Received;
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_protocol::words::Role;
use tandem_settings::config::types::Name;

use super::playback;
use crate::routes::cluster::file_store;
use crate::server::state::ServerApi as _;

/// Bytes of a recording that are read at a time.
const CHUNK_BYTES: u64 = 64 << 10;

/// The most that a request with a ticket gets of a range; the browser asks for the rest. A paused player would otherwise hold
/// one of the page's six connections, and have megabytes decoded that nobody hears.
const PLAYED_BYTES_MAX: u64 = 512 << 10;

/// The form in which a recording is sent.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct RecordingQuery {
    /// The format; `wav` by default.
    format: Format,
    /// Whether browsers save it as a file instead of playing it. The list of accesses shows it,
    /// too.
    download: bool,
    /// From `GET /api/v1/recordings/{id}/playback`, in place of the bearer token. A range then has at most 512 KiB.
    ticket: Option<String>,
}

/// A recording, as the cluster knows it.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct RecordingView {
    /// The recording.
    pub id: String,
    /// Bytes of the joined file, at this moment.
    pub bytes: u64,
    /// Samples a second of each of its two channels.
    pub rate_hz: u32,
    /// Its files, in their order.
    pub parts: Vec<PartView>,
    /// Gaps in the recording, which are filled with silence.
    pub gaps: Vec<Gap>,
}

/// One file of a recording.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct PartView {
    /// The name of the file in the folder of recordings.
    pub file: String,
    /// The epoch of the call: how many nodes have handled it before.
    pub epoch: u32,
    /// The node that wrote it.
    pub node: u64,
    /// The time of its first sample.
    pub began: u64,
    /// How long it is.
    pub length_ms: u64,
    /// Bytes of the file.
    pub bytes: u64,
    /// The checksum of the file; missing while it is being written.
    pub sha256: Option<String>,
    /// The nodes that have it.
    pub places: Vec<u64>,
}

impl PartView {
    fn of(part: &Part) -> Self {
        Self {
            file: part.id.to_string(),
            epoch: part.id.epoch,
            node: part.node,
            began: part.began_ms,
            length_ms: part.length_ms(),
            bytes: part.bytes,
            sha256: part.sha256.clone(),
            places: part.places.iter().copied().collect(),
        }
    }
}

/// The recording with this name. The name becomes a file name, so it must not allow path traversal.
pub(crate) fn named(id: &str) -> Result<RecordingId, ErrorBody> {
    let id: Name = id.parse().map_err(|error| bad_request(&error))?;
    Ok(RecordingId(id.as_str().into()))
}

pub(crate) async fn recording(
    api: web::Data<Api>,
    who: Who,
    id: web::Path<String>,
    query: web::Query<RecordingQuery>,
    request: HttpRequest,
) -> Result<answer::Download, ErrorBody> {
    let (id, viewer) = (named(&id)?, Viewer::new(&api, &who, &request));
    let (how, place) = match query.download {
        true => (Reading::Download, "attachment"),
        false => (Reading::Listen, "inline"),
    };
    viewer.may((how.into(), Role::Agent), &id).await?;
    let is_played = query.ticket.is_some();
    let download = match is_played && matches!(query.format, Format::Wav | Format::Alaw) {
        true => playback::at_once(&api, &id).await?,
        false => api.state().backend.recording(id.clone()).await?,
    };
    let download = download.in_format(query.format).await?;
    // Committed before the first byte leaves.
    viewer.reads(how, Some(&id), query.format.name()).await?;
    let (kind, suffix) = query.format.kind();
    let bytes = download.bytes();
    let header = |name| request.headers().get(name).and_then(|value| value.to_str().ok());
    let is_same = header(IF_RANGE).is_none_or(|etag| etag == download.etag());
    let wanted = header(RANGE).filter(|_| is_same).map_or(Wanted::All, |r| Wanted::of(r, bytes));
    let mut response = HttpResponse::Ok();
    response
        .content_type(kind)
        .insert_header((CONTENT_DISPOSITION, format!("{place}; filename=\"{id}.{suffix}\"")))
        .insert_header((ACCEPT_RANGES, "bytes"))
        .insert_header((ETAG, download.etag()));
    if is_played {
        // Without `Authorization`, shared caches would keep it.
        response.insert_header((CACHE_CONTROL, "no-store"));
    }
    let range = match wanted {
        Wanted::All => 0..bytes,
        Wanted::Some(mut range) => {
            if is_played {
                range.end = range.end.min(range.start + PLAYED_BYTES_MAX);
            }
            let told = format!("bytes {}-{}/{bytes}", range.start, range.end - 1);
            response.status(StatusCode::PARTIAL_CONTENT).insert_header((CONTENT_RANGE, told));
            range
        }
        Wanted::Nothing => {
            response.status(StatusCode::RANGE_NOT_SATISFIABLE);
            return Ok(answer::Download(
                response.insert_header((CONTENT_RANGE, format!("bytes */{bytes}"))).finish(),
            ));
        }
    };
    Ok(answer::Download(
        response.body(SizedStream::new(range.end - range.start, body(download, range))),
    ))
}

/// What a Range header asks for (RFC 9110 §14.2). A single range is served. Multiple or invalid ranges get the whole file, as the
/// RFC allows.
#[derive(Debug, PartialEq, Eq)]
enum Wanted {
    All,
    Some(Range<u64>),
    Nothing,
}

impl Wanted {
    fn of(header: &str, bytes: u64) -> Self {
        let Some((first, last)) = header.strip_prefix("bytes=").and_then(|r| r.split_once('-'))
        else {
            return Self::All;
        };
        let range = match (first.trim().parse::<u64>(), last.trim().parse::<u64>()) {
            (Ok(first), Ok(last)) if first <= last => first..last.saturating_add(1).min(bytes),
            (Ok(first), Err(_)) if last.trim().is_empty() => first..bytes,
            (Err(_), Ok(suffix)) if first.trim().is_empty() => bytes.saturating_sub(suffix)..bytes,
            _ => return Self::All,
        };
        if range.start < range.end { Self::Some(range) } else { Self::Nothing }
    }
}

fn body(
    download: Download,
    range: Range<u64>,
) -> impl stream::Stream<Item = io::Result<web::Bytes>> {
    stream::try_unfold((download, range), async |(download, range)| {
        if range.is_empty() {
            return Ok(None);
        }
        let read = download.read(range.start, CHUNK_BYTES.min(range.end - range.start)).await?;
        if read.is_empty() {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        let rest = range.start + read.len() as u64..range.end;
        Ok(Some((web::Bytes::from(read), (download, rest))))
    })
}

pub(crate) async fn parts(
    api: web::Data<Api>,
    who: Who,
    id: web::Path<String>,
    request: HttpRequest,
) -> Answer<RecordingView> {
    let id = named(&id)?;
    Viewer::new(&api, &who, &request).may((Action::List, Role::Agent), &id).await?;
    let download = api.state().backend.recording(id.clone()).await?;
    Ok(Json(RecordingView {
        id: id.to_string(),
        bytes: download.bytes(),
        rate_hz: download.rate_hz(),
        parts: download.parts().iter().map(PartView::of).collect(),
        gaps: download.gaps().to_vec(),
    }))
}

/// The routes for other nodes.
pub(crate) fn configure(config: &mut web::ServiceConfig) {
    config
        .route("/node/v1/recordings/{id}", web::get().to(known))
        .route(
            "/node/v1/sip-traces/{id}",
            web::get().to(crate::routes::telephony::diagnostics::trace_part),
        )
        .route("/node/v1/parts/{file}", web::get().to(bytes))
        .route("/node/v1/peaks/{file}", web::get().to(peaks))
        .route(tandem_files::ROUTE, web::post().to(file_store::answer))
        // Only clusters at version 4 use these two.
        .route("/node/v1/told", web::post().to(told))
        .route("/node/v1/copies", web::post().to(copies));
}

/// The recordings, and the node that asks.
fn peer(
    api: &Api,
    request: &HttpRequest,
    body: &[u8],
) -> Result<(Arc<Recordings>, u64), ErrorBody> {
    let node = file_store::peer(api, request, body)?;
    let recordings = api.state().backend.recordings().ok_or(NoRecording::Index)?;
    Ok((recordings, node))
}

async fn known(
    api: web::Data<Api>,
    request: HttpRequest,
    id: web::Path<String>,
) -> Result<HttpResponse, ErrorBody> {
    let (recordings, _) = peer(&api, &request, b"")?;
    let parts = web::block(move || recordings.known(&id)).await;
    let parts = parts.ok().and_then(Result::ok).ok_or_else(no_index)?;
    Ok(HttpResponse::Ok().json(parts))
}

fn no_index() -> ErrorBody {
    NoRecording::Index.into()
}

/// Which bytes of a file.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Bytes {
    from: u64,
    bytes: u64,
}

async fn bytes(
    api: web::Data<Api>,
    request: HttpRequest,
    file: web::Path<String>,
    query: web::Query<Bytes>,
) -> Result<HttpResponse, ErrorBody> {
    let (recordings, _) = peer(&api, &request, b"")?;
    let id = PartId::parse(&file).map_err(|error| bad_request(&error))?;
    of_part(&id, recordings.bytes(&id, query.from, query.bytes).await)
}

async fn peaks(
    api: web::Data<Api>,
    request: HttpRequest,
    file: web::Path<String>,
) -> Result<HttpResponse, ErrorBody> {
    let (recordings, _) = peer(&api, &request, b"")?;
    let id = PartId::parse(&file).map_err(|error| bad_request(&error))?;
    of_part(&id, recordings.peaks_here(&id).await)
}

fn of_part(id: &PartId, read: io::Result<Vec<u8>>) -> Result<HttpResponse, ErrorBody> {
    match read {
        Ok(bytes) => Ok(HttpResponse::Ok().content_type("application/octet-stream").body(bytes)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => {
            Err(ErrorBody::not_found(format!("{id} is not on this node")))
        }
        Err(error) => Err(ErrorBody::new(ErrorCode::Internal, error.to_string())),
    }
}

fn part_of(body: &[u8]) -> Result<Part, ErrorBody> {
    serde_json::from_slice(body).map_err(|error| bad_request(&error))
}

async fn told(
    api: web::Data<Api>,
    request: HttpRequest,
    body: web::Bytes,
) -> Result<HttpResponse, ErrorBody> {
    let (recordings, _) = peer(&api, &request, &body)?;
    let part = part_of(&body)?;
    let learnt = web::block(move || recordings.told(part)).await;
    learnt.ok().and_then(Result::ok).ok_or_else(no_index)?;
    Ok(HttpResponse::NoContent().finish())
}

async fn copies(
    api: web::Data<Api>,
    request: HttpRequest,
    body: web::Bytes,
) -> Result<HttpResponse, ErrorBody> {
    let (recordings, node) = peer(&api, &request, &body)?;
    let refused = |why| Err(ErrorBody::new(ErrorCode::Unavailable, why));
    match recordings.keep_copy(node, &part_of(&body)?).await {
        Received::Complete => Ok(HttpResponse::Ok().finish()),
        Received::Partly | Received::Busy => Ok(HttpResponse::Accepted().finish()),
        Received::Full => refused("there is no room for a copy".to_owned()),
        Received::Failed(why) => refused(why),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_range_is_served_and_nonsense_is_answered_with_everything() {
        assert_eq!(Wanted::of("bytes=0-0", 100), Wanted::Some(0..1));
        assert_eq!(Wanted::of("bytes=10-", 100), Wanted::Some(10..100));
        assert_eq!(Wanted::of("bytes=90-1000", 100), Wanted::Some(90..100));
        assert_eq!(Wanted::of("bytes=0-18446744073709551615", 100), Wanted::Some(0..100));
        assert_eq!(Wanted::of("bytes=-10", 100), Wanted::Some(90..100));
        assert_eq!(Wanted::of("bytes=-1000", 100), Wanted::Some(0..100));
        assert_eq!(Wanted::of("bytes=100-", 100), Wanted::Nothing);
        assert_eq!(Wanted::of("bytes=-0", 100), Wanted::Nothing);
        for all in ["", "bytes=", "bytes=-", "bytes=5-4", "bytes=0-1,3-4", "lines=1-2", "bytes=a-b"]
        {
            assert_eq!(Wanted::of(all, 100), Wanted::All, "{all}");
        }
    }
}
