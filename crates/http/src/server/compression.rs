//! Compresses large JSON answers with gzip.
//!
//! The length of a compressed answer can reveal a secret in it to somebody who can also get their own text into it (BREACH).
//! So only answers to `GET` are compressed, and only for a sender with a bearer token, which no foreign page can make a browser
//! send. Routes that may show a secret are left out as well.

use std::io::Write as _;

use actix_web::body::{BodySize, BoxBody, MessageBody as _};
use actix_web::dev::{ServiceRequest, ServiceResponse};
use actix_web::error::ErrorInternalServerError;
use actix_web::http::header::{
    AcceptEncoding, CONTENT_ENCODING, CONTENT_TYPE, Encoding, HeaderValue, VARY,
};
use actix_web::http::{Method, StatusCode};
use actix_web::middleware::Next;
use actix_web::{HttpMessage as _, HttpRequest};
use flate2::Compression;
use flate2::write::GzEncoder;
use tandem_api::auth::who::Who;
use tokio::sync::Semaphore;

/// A smaller answer fits into one packet.
const BYTES_MIN: u64 = 1_400;

/// Answers that are compressed at a time, beside the threads that serve HTTP. One more is sent as it is.
static TURNS: Semaphore = Semaphore::const_new(4);

/// Parts of the paths whose answers may hold tokens, keys or passwords.
const WITH_SECRETS: [&str; 7] =
    ["api-keys", "configuration", "https", "second-factor", "session", "sign-in", "webhooks"];

pub(crate) async fn compress(
    request: ServiceRequest,
    next: Next<BoxBody>,
) -> Result<ServiceResponse, actix_web::Error> {
    let response = next.call(request).await?;
    if !is_eligible(&response) {
        return Ok(response);
    }
    let (request, response) = response.into_parts();
    let (mut head, body) = response.into_parts();
    head.headers_mut().append(VARY, HeaderValue::from_static("Accept-Encoding"));
    let turn = accepts_gzip(&request).then(|| TURNS.try_acquire().ok()).flatten();
    let body = match (turn, body.try_into_bytes()) {
        (Some(_turn), Ok(plain)) => {
            let packed = tokio::task::spawn_blocking(move || gzip(&plain)).await;
            head.headers_mut().insert(CONTENT_ENCODING, HeaderValue::from_static("gzip"));
            BoxBody::new(packed.map_err(ErrorInternalServerError)??)
        }
        (None, Ok(plain)) => BoxBody::new(plain),
        (_, Err(stream)) => stream,
    };
    Ok(ServiceResponse::new(request, head.set_body(body)))
}

fn is_eligible(response: &ServiceResponse) -> bool {
    let (request, headers) = (response.request(), response.headers());
    matches!(response.response().body().size(), BodySize::Sized(bytes) if bytes >= BYTES_MIN)
        && response.status() == StatusCode::OK
        && headers.get(CONTENT_TYPE).is_some_and(|kind| kind == "application/json")
        && !headers.contains_key(CONTENT_ENCODING)
        && *request.method() == Method::GET
        && request.extensions().contains::<Who>()
        && request
            .match_pattern()
            .is_some_and(|route| !route.split('/').any(|part| WITH_SECRETS.contains(&part)))
}

pub(crate) fn accepts_gzip(request: &HttpRequest) -> bool {
    let offered = [Encoding::gzip(), Encoding::identity()];
    let accepted = request.get_header::<AcceptEncoding>();
    accepted.is_some_and(|accepted| accepted.negotiate(offered.iter()) == Some(Encoding::gzip()))
}

fn gzip(plain: &[u8]) -> std::io::Result<Vec<u8>> {
    // Level 1 uses fixed Huffman codes, and gains much less for nearly the same time.
    let mut encoder = GzEncoder::new(Vec::with_capacity(plain.len() / 4), Compression::new(2));
    encoder.write_all(plain)?;
    encoder.finish()
}
