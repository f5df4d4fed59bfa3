//! The way of a request to its handler: the routes of the table, and what wraps all of them.
//!
//! Answers only what no handler gets: unknown paths, and bodies and queries that cannot be read.

use std::time::Instant;

use actix_web::body::MessageBody;
use actix_web::dev::{ServiceRequest, ServiceResponse};
use actix_web::error::JsonPayloadError;
use actix_web::middleware::{Next, from_fn};
use actix_web::{HttpRequest, HttpResponse, web};
use tandem_protocol::error::{ErrorBody, ErrorCode};

use super::body::in_time;
use super::connections::attend;
use super::endpoint::Method;
use super::feature::FeatureList;

use super::errors::{path_invalid, query_invalid};
use super::shared::Api;
use super::table;
use super::{openapi, origins, pages, recordings, request_ids};

/// Bytes of a request's body. Commands and log-ins are a few hundred.
const BODY_BYTES_MAX: usize = 16 << 10;

/// Registers the routes of the table.
pub(super) fn configure(config: &mut web::ServiceConfig, features: FeatureList) {
    let json = web::JsonConfig::default()
        .limit(BODY_BYTES_MAX)
        .error_handler(|error, _| bad_body(&error).into());
    config.app_data(json);
    config.app_data(web::QueryConfig::default().error_handler(|e, _| query_invalid(e).into()));
    config.app_data(web::PathConfig::default().error_handler(|e, _| path_invalid(e).into()));
    // The last one wraps all others.
    let all = web::scope("").wrap(from_fn(super::audit::observe));
    let all = all.wrap(from_fn(in_time)).wrap(from_fn(origins::admit));
    let mut all = all.wrap(from_fn(count)).wrap(from_fn(attend));
    for entry in table::all(features) {
        let mut route = (entry.handler)();
        if entry.method != Method::Get && openapi::has_parameter(entry, request_ids::PARAMETER) {
            route = route.wrap(from_fn(request_ids::track));
        }
        let enforce = move |request, next| super::authorize::enforce(entry, request, next);
        all = all.route(entry.path, route.wrap(from_fn(enforce)));
    }
    for feature in features.0 {
        all = all.configure(|config| feature.pages(config));
    }
    let all = all.configure(recordings::configure).configure(pages::configure);
    config.service(all.default_service(web::to(nothing)));
}

fn bad_body(error: &JsonPayloadError) -> ErrorBody {
    let is_too_large = matches!(
        error,
        JsonPayloadError::Overflow { .. } | JsonPayloadError::OverflowKnownLength { .. }
    );
    let code = if is_too_large { ErrorCode::TooLarge } else { ErrorCode::BadRequest };
    ErrorBody::new(code, error.to_string())
}

async fn nothing(request: HttpRequest) -> Result<HttpResponse, ErrorBody> {
    let message = format!("there is no {} {}", request.method(), request.path());
    Err(ErrorBody::not_found(message))
}

/// Counts requests by route and status, and measures them.
async fn count(
    request: ServiceRequest,
    next: Next<impl MessageBody>,
) -> Result<ServiceResponse<impl MessageBody>, actix_web::Error> {
    let begun = Instant::now();
    let api = request.app_data::<web::Data<Api>>().cloned();
    let route = request.match_pattern().unwrap_or_else(|| "none".to_owned());
    let response = next.call(request).await;
    let status = match &response {
        Ok(response) => response.status(),
        Err(error) => error.as_response_error().status_code(),
    };
    if let Some(api) = api {
        let seconds = begun.elapsed().as_secs_f64();
        api.metrics.http_requests_total.with_label_values(&[&*route, status.as_str()]).inc();
        api.metrics.http_seconds.with_label_values(&[&route]).observe(seconds);
    }
    response
}
