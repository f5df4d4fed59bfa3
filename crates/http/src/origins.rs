//! Pages that a node gave out ask the others, too: their own may be gone.
//!
//! Browsers let a page read answers of another address only if that says so (Fetch §3.2). Here the
//! nodes of the cluster say it of each other, and of nobody else; only web chats and forms answer every site. Who asks is known by a token, which
//! browsers do not send by themselves.

use actix_web::body::{EitherBody, MessageBody};
use actix_web::dev::{ServiceRequest, ServiceResponse};
use actix_web::http::Method;
use actix_web::http::header::{
    ACCESS_CONTROL_ALLOW_HEADERS, ACCESS_CONTROL_ALLOW_METHODS, ACCESS_CONTROL_ALLOW_ORIGIN,
    ACCESS_CONTROL_EXPOSE_HEADERS, ACCESS_CONTROL_MAX_AGE, HeaderValue, ORIGIN, VARY,
};
use actix_web::middleware::Next;
use actix_web::{HttpResponse, web};

use super::sessions::servers;
use super::shared::Api;

/// Lets the pages of the cluster's nodes read the answers.
pub(super) async fn admit<B: MessageBody>(
    request: ServiceRequest,
    next: Next<B>,
) -> Result<ServiceResponse<EitherBody<B>>, actix_web::Error> {
    let Some(origin) = origin_of_ours(&request) else {
        return Ok(next.call(request).await?.map_into_left_body());
    };
    if *request.method() == Method::OPTIONS {
        let answer = HttpResponse::NoContent()
            .insert_header((ACCESS_CONTROL_ALLOW_ORIGIN, origin))
            .insert_header((ACCESS_CONTROL_ALLOW_METHODS, "GET, POST, PUT, DELETE"))
            .insert_header((ACCESS_CONTROL_ALLOW_HEADERS, "Authorization, Content-Type, Range"))
            .insert_header((ACCESS_CONTROL_MAX_AGE, "600"))
            .finish();
        return Ok(request.into_response(answer).map_into_right_body());
    }
    let mut response = next.call(request).await?;
    let headers = response.headers_mut();
    headers.insert(ACCESS_CONTROL_ALLOW_ORIGIN, origin);
    headers.insert(ACCESS_CONTROL_EXPOSE_HEADERS, HeaderValue::from_static("Content-Range"));
    headers.insert(VARY, HeaderValue::from_static("Origin"));
    Ok(response.map_into_left_body())
}

fn origin_of_ours(request: &ServiceRequest) -> Option<HeaderValue> {
    let origin = request.headers().get(ORIGIN)?;
    // Pages of any site may ask for these paths. Nothing there goes by a cookie.
    if request.path().starts_with("/api/v1/channels/") {
        return Some(HeaderValue::from_static("*"));
    }
    let api = request.app_data::<web::Data<Api>>()?;
    let (scheme, host) = origin.to_str().ok()?.split_once("://")?;
    // An origin leaves out the scheme's default port (RFC 6454 §6.2).
    let with_port = format!("{host}:{}", if scheme == "https" { 443 } else { 80 });
    let direct = api.backend.cluster().members.into_iter().filter(|member| !member.witness);
    let mut ours = direct.filter_map(|member| member.http).chain(servers(api));
    ours.any(|server| server == host || server == with_port).then(|| origin.clone())
}
