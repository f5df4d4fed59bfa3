//! Gives each request an id, which is in its answer (`X-Request-Id`) and in its log lines, and logs the requests that fail.
//!
//! A line has the route and the error's codes. The path, the query and the message stay out, because they may name a customer.

use std::sync::{Mutex, PoisonError};

use actix_web::body::MessageBody;
use actix_web::dev::{ServiceRequest, ServiceResponse};
use actix_web::error::InternalError;
use actix_web::http::StatusCode;
use actix_web::http::header::{HeaderName, HeaderValue};
use actix_web::middleware::Next;
use tandem_protocol::error::ErrorBody;
use tandem_protocol::words::word;
use tandem_settings::clock::unix_ms;
use tracing::Instrument as _;

const HEADER: HeaderName = HeaderName::from_static("x-request-id");

const ID_BYTES_MAX: usize = 128;

/// Lines in a minute, each for 4xx and for 5xx, since anybody can cause a failure. One more says that the rest is skipped.
const LINES_MAX: u32 = 300;

/// The current minute and its failures, for 4xx and for 5xx.
static FAILURES: Mutex<[(u64, u32); 2]> = Mutex::new([(0, 0); 2]);

/// Wraps the whole server.
pub(crate) async fn identify(
    request: ServiceRequest,
    next: Next<impl MessageBody>,
) -> Result<ServiceResponse<impl MessageBody>, actix_web::Error> {
    let given = request.headers().get(HEADER).and_then(|id| id.to_str().ok());
    let id = given.filter(|id| is_valid(id)).map(str::to_owned);
    let id = id.unwrap_or_else(|| format!("{:032x}", rand::random::<u128>()));
    let value = HeaderValue::from_str(&id).expect("an id is visible ASCII");
    // At this level, the span is on whichever lines the operator has chosen.
    let span = tracing::error_span!("request", request_id = %id);
    let method = request.method().clone();
    let result = async { next.call(request).await }.instrument(span.clone()).await;
    let _entered = span.enter();
    match result {
        Ok(mut response) => {
            let (request, status) = (response.request(), response.status());
            // For a probe, 503 is an ordinary answer.
            if status.as_u16() >= 400 && request.path() != "/readyz" {
                let route = request.match_pattern().unwrap_or_default();
                log(method.as_str(), &route, status, response.response().error());
            }
            response.headers_mut().insert(HEADER, value);
            Ok(response)
        }
        Err(error) => {
            let mut response = error.error_response();
            log(method.as_str(), "", response.status(), Some(&error));
            response.headers_mut().insert(HEADER, value);
            Err(InternalError::from_response(error, response).into())
        }
    }
}

/// The ids of common proxies pass, and nothing that could pose as another field of a log line.
fn is_valid(id: &str) -> bool {
    (1..=ID_BYTES_MAX).contains(&id.len())
        && id.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.:/+=@|".contains(&byte))
}

fn log(method: &str, route: &str, status: StatusCode, error: Option<&actix_web::Error>) {
    let failures = {
        let mut all = FAILURES.lock().unwrap_or_else(PoisonError::into_inner);
        count(&mut all[usize::from(status.is_server_error())], unix_ms() / 60_000)
    };
    let error = error.and_then(|error| error.as_error::<ErrorBody>());
    let code = error.map(|error| word(&error.code));
    let reason = error.and_then(|error| error.reason.as_ref()).map(|reason| reason.code.as_str());
    let status = status.as_u16();
    if failures == LINES_MAX + 1 {
        tracing::info!("more {}xx answers follow in this minute, and are not logged", status / 100);
    } else if failures <= LINES_MAX && status == 500 {
        tracing::warn!(method, route, status, code, reason, "request failed");
    } else if failures <= LINES_MAX {
        tracing::info!(method, route, status, code, reason, "request failed");
    }
}

/// Counts a failure, and returns how many its minute has.
fn count(counted: &mut (u64, u32), minute: u64) -> u32 {
    *counted = (minute, if counted.0 == minute { counted.1.saturating_add(1) } else { 1 });
    counted.1
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_minute_counts_its_own_failures() {
        let mut counted = (0, 0);
        assert_eq!([7, 7, 7, 8].map(|minute| count(&mut counted, minute)), [1, 2, 3, 1]);
    }
}
