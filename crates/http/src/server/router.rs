//! Routes a request to its handler, through the middleware that wraps all routes of the table.
//!
//! Answers only what no handler gets: unknown paths, wrong methods, and bodies and queries that cannot be read.

use std::time::Instant;

use actix_web::body::MessageBody;
use actix_web::dev::{ServiceRequest, ServiceResponse};
use actix_web::error::JsonPayloadError;
use actix_web::http::StatusCode;
use actix_web::http::header::{ALLOW, HeaderValue};
use actix_web::middleware::{Next, from_fn};
use actix_web::{HttpRequest, HttpResponse, web};
use tandem_api::feature::FeatureList;
use tandem_api::routing::body::in_time;
use tandem_api::routing::endpoint::Endpoint;
use tandem_api::routing::parameters::{path_error, query_error};
use tandem_api::routing::request_ids::Repetition;
use tandem_api::routing::time_filters;
use tandem_api::state::Api;
use tandem_protocol::error::{ErrorBody, ErrorCode};

use super::connections::attend;
use super::{origins, stored_answers};
use crate::errors::method_not_allowed;
use crate::pages::desk;
use crate::routes::recordings::download;
use crate::routes::table;

/// Bytes of a request's body. Commands and log-ins are a few hundred.
const BODY_BYTES_MAX: usize = 16 << 10;

/// Registers the routes of the table.
pub(crate) fn configure(config: &mut web::ServiceConfig, features: FeatureList) {
    let json = web::JsonConfig::default()
        .limit(BODY_BYTES_MAX)
        .error_handler(|error, _| bad_body(&error).into());
    config.app_data(json);
    config
        .app_data(web::QueryConfig::default().error_handler(|error, request| {
            query_error(route_of(request), request, &error).into()
        }));
    config.app_data(
        web::PathConfig::default()
            .error_handler(|error, request| path_error(route_of(request), request, &error).into()),
    );
    // The last one wraps all others.
    let all = web::scope("").wrap(from_fn(super::compression::compress));
    let all = all.wrap(from_fn(tandem_api::auth::audit::observe));
    let all = all.wrap(from_fn(in_time)).wrap(from_fn(origins::admit));
    let mut all = all.wrap(from_fn(count)).wrap(from_fn(attend));
    // Routes are tried in turn, and one with a parameter costs a regular expression. The frequent requests have none.
    let mut entries = Vec::from_iter(table::all(features));
    entries.sort_by_key(|entry| entry.path.contains('{'));
    for entry in entries {
        let mut route = entry.route();
        if entry.query.is_some() {
            route = time_filters::wrap(route, entry);
        }
        if let Some(by) = Repetition::of(entry) {
            let repeat = move |request, next| stored_answers::repeat((entry, by), request, next);
            route = route.wrap(from_fn(repeat));
        }
        let enforce = move |request, next| super::authorize::enforce(entry, request, next);
        all = all.route(entry.path, route.wrap(from_fn(enforce)));
    }
    for feature in features.0 {
        all = all.configure(|config| feature.pages(config));
    }
    let all = all.configure(download::configure).configure(desk::configure);
    config.service(all.default_service(web::to(move |request: HttpRequest| async move {
        no_route(features, &request)
    })));
}

fn route_of(request: &HttpRequest) -> Option<&'static Endpoint> {
    request.app_data::<web::Data<Api>>()?.route_of(request)
}

fn bad_body(error: &JsonPayloadError) -> ErrorBody {
    let is_too_large = matches!(
        error,
        JsonPayloadError::Overflow { .. } | JsonPayloadError::OverflowKnownLength { .. }
    );
    let code = if is_too_large { ErrorCode::TooLarge } else { ErrorCode::BadRequest };
    ErrorBody::new(code, error.to_string())
}

/// 404, or 405 if the table has the path with other methods. Both have the code `not-found`, which released clients know.
fn no_route(features: FeatureList, request: &HttpRequest) -> HttpResponse {
    let (method, path, pattern) = (request.method(), request.path(), request.match_pattern());
    let others = table::all(features).filter(|entry| Some(entry.path) == pattern.as_deref());
    let mut allowed = Vec::from_iter(others.map(|entry| entry.method.name().to_uppercase()));
    if allowed.is_empty() {
        return HttpResponse::from_error(ErrorBody::not_found(format!(
            "there is no {method} {path}"
        )));
    }
    allowed.sort();
    let allowed = allowed.join(", ");
    let mut answer = HttpResponse::from_error(method_not_allowed(method, path, &allowed));
    *answer.status_mut() = StatusCode::METHOD_NOT_ALLOWED;
    let allowed = HeaderValue::from_str(&allowed).expect("methods are ASCII");
    answer.headers_mut().insert(ALLOW, allowed);
    answer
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
