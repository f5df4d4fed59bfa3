//! Which sites' pages may call the API: the cluster's own, and those in `[[web_origin]]`. Web chats and forms answer every site.
//!
//! Only those sites get CORS headers, and none may send credentials, so no other site can exchange the cookie for a token.
//! Released programs may send any `Origin`, for example with a WebSocket. So until the first origin is listed, only
//! preflights are refused, which never succeeded.

use actix_web::body::{EitherBody, MessageBody};
use actix_web::dev::{ServiceRequest, ServiceResponse};
use actix_web::http::Method;
use actix_web::http::header::{
    ACCESS_CONTROL_ALLOW_HEADERS, ACCESS_CONTROL_ALLOW_METHODS, ACCESS_CONTROL_ALLOW_ORIGIN,
    ACCESS_CONTROL_EXPOSE_HEADERS, ACCESS_CONTROL_MAX_AGE, FORWARDED, HeaderValue, ORIGIN, VARY,
    X_FORWARDED_FOR,
};
use actix_web::middleware::Next;
use actix_web::{HttpRequest, HttpResponse, web};
use tandem_api::auth::audit;
use tandem_api::clients::proxy::servers;
use tandem_api::state::Api;
use tandem_protocol::error::ErrorBody;
use tandem_settings::config::web::origin_of;

use crate::server::state::ServerApi as _;

/// How much of a refused origin is repeated in the error and the audit log.
const SHOWN_CHARACTERS_MAX: usize = 200;

tandem_protocol::errors! {
    origin_not_listed(origin): WrongRole, "{origin} is not an allowed website: an administrator can add it to [[web_origin]]", "{origin} 不在允许的网站之列，请管理员在配置中添加";
}

/// Refuses foreign origins, and lets the others read the answers.
pub(crate) async fn admit<B: MessageBody>(
    request: ServiceRequest,
    next: Next<B>,
) -> Result<ServiceResponse<EitherBody<B>>, actix_web::Error> {
    let Some(origin) = allowed(request.request()) else {
        // The path as it is routed, after percent-decoding. `/phone` also serves the visitors of any site, and checks for itself.
        let path = request.match_info().as_str();
        if (path.starts_with("/api/") || path == "/cti")
            && let Some(api) = request.app_data::<web::Data<Api>>().cloned()
            && let Err(refusal) = require_known(&api, request.request()).await
        {
            return Ok(request.error_response(refusal).map_into_right_body());
        }
        return Ok(next.call(request).await?.map_into_left_body());
    };
    if *request.method() == Method::OPTIONS {
        let answer = HttpResponse::NoContent()
            .insert_header((ACCESS_CONTROL_ALLOW_ORIGIN, origin))
            .insert_header((ACCESS_CONTROL_ALLOW_METHODS, "GET, POST, PUT, PATCH, DELETE"))
            .insert_header((
                ACCESS_CONTROL_ALLOW_HEADERS,
                "Authorization, Content-Type, Idempotency-Key, Range, X-Request-Id",
            ))
            .insert_header((ACCESS_CONTROL_MAX_AGE, "600"))
            .finish();
        return Ok(request.into_response(answer).map_into_right_body());
    }
    let mut response = next.call(request).await?;
    let headers = response.headers_mut();
    headers.insert(ACCESS_CONTROL_ALLOW_ORIGIN, origin);
    headers.insert(
        ACCESS_CONTROL_EXPOSE_HEADERS,
        HeaderValue::from_static("Content-Range, X-Request-Id"),
    );
    headers.append(VARY, HeaderValue::from_static("Origin"));
    Ok(response.map_into_left_body())
}

/// The origins in the configuration in force.
pub(crate) fn listed(api: &Api) -> Vec<String> {
    let Some(node) = api.node() else { return Vec::new() };
    node.in_force().config.web_origin.iter().filter_map(|site| origin_of(&site.url)).collect()
}

/// Refuses a request that comes from a foreign page.
pub(crate) async fn require_known(api: &Api, request: &HttpRequest) -> Result<(), ErrorBody> {
    let Some(origin) = request.headers().get(ORIGIN) else { return Ok(()) };
    let origin = String::from_utf8_lossy(origin.as_bytes());
    let is_tolerated = *request.method() != Method::OPTIONS
        && (may_be_same_origin(request, &origin) || listed(api).is_empty());
    if is_tolerated || allowed(request).is_some() {
        return Ok(());
    }
    Err(refuse(api, request, &origin).await)
}

/// Writes the audit entry, and returns the error.
pub(crate) async fn refuse(api: &Api, request: &HttpRequest, origin: &str) -> ErrorBody {
    let origin: String = origin.chars().take(SHOWN_CHARACTERS_MAX).collect();
    audit::refused(api, request, None, ("foreign-origin", &origin), origin_not_listed(&origin))
        .await
}

/// The value of `Access-Control-Allow-Origin`.
fn allowed(request: &HttpRequest) -> Option<HeaderValue> {
    let origin = request.headers().get(ORIGIN)?;
    // Pages of any site may request these paths. None of them uses a cookie.
    if request.path().starts_with("/api/v1/channels/") || request.path() == "/embed/status" {
        return Some(HeaderValue::from_static("*"));
    }
    let (api, text) = (request.app_data::<web::Data<Api>>()?, origin.to_str().ok()?);
    let direct = api.backend.cluster().members.into_iter().filter(|member| !member.witness);
    let mut ours = direct.filter_map(|member| member.http).chain(servers(api));
    (ours.any(|server| is_at(text, &server)) || listed(api).iter().any(|site| site == text))
        .then(|| origin.clone())
}

fn is_at(origin: &str, server: &str) -> bool {
    let Some((scheme, host)) = origin.split_once("://") else { return false };
    // An origin leaves out the scheme's default port (RFC 6454 §6.2).
    let port = if scheme == "https" { ":443" } else { ":80" };
    host.eq_ignore_ascii_case(server.strip_suffix(port).unwrap_or(server))
}

/// Whether this may be the desk under a name that the cluster does not know. Pages cannot forge these headers.
fn may_be_same_origin(request: &HttpRequest, origin: &str) -> bool {
    let headers = request.headers();
    // Browsers leave it out over plain HTTP, and some do for WebSockets.
    if let Some(site) = headers.get("Sec-Fetch-Site") {
        return site == "same-origin";
    }
    let host = request.connection_info().host().to_owned();
    if !headers.contains_key(X_FORWARDED_FOR) && !headers.contains_key(FORWARDED) {
        return is_at(origin, &host);
    }
    // A proxy may drop the port, or write the address or name of its upstream, which says nothing about the page.
    let name = host.split(':').next().unwrap_or_default();
    let is_upstream = !name.contains('.') || name.parse::<std::net::Ipv4Addr>().is_ok();
    let without_port = origin.rsplit_once(':').map_or(origin, |(start, _)| start);
    is_upstream || is_at(origin, &host) || is_at(without_port, &host)
}
