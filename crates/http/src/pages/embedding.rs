//! The phone inside another site's page, and another site's page inside the desk.
//!
//! Browsers keep the phone's frame in their cache, under a version, so that a CRM can load its next page while this node
//! is down. A cached frame asks any node whether its site is still listed.

use actix_web::http::header::{CACHE_CONTROL, HeaderValue};
use actix_web::{HttpRequest, HttpResponse, web};
use serde::Deserialize;
use serde_json::json;
use tandem_api::routing::endpoint::{Endpoint, get};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::Page;
use tandem_api::state::Api;
use tandem_center::hash;
use tandem_protocol::error::ErrorBody;
use tandem_settings::config::permissions::LIST_COLLEAGUES;
use tandem_settings::config::web::CallPage;

use crate::pages::desk;
use crate::server::origins;
use crate::server::state::ServerApi as _;

pub(crate) const FRAME: &str = "embed.html.gz";

pub(crate) static ROUTES: &[Endpoint] =
    &[get("/api/v1/call-pages", "The pages that the desk shows beside a call", &list_call_pages)
        .named("listCallPages")
        .tagged("calls")
        .needs(LIST_COLLEAGUES)];

#[derive(Debug, Deserialize)]
pub(crate) struct Embedder {
    origin: String,
    version: Option<String>,
}

impl Embedder {
    /// The frame's Content-Security-Policy and version. All listed sites are named, because a CRM may itself be framed.
    async fn admit(&self, api: &Api, request: &HttpRequest) -> Result<(String, String), ErrorBody> {
        let listed = origins::listed(api);
        if !listed.contains(&self.origin) {
            return Err(origins::refuse(api, request, &self.origin).await);
        }
        let policy = desk::policy(api, request, &listed.join(" "));
        let version = hash::of_value(&(&policy, desk::digest(FRAME)));
        Ok((policy, format!("{version:x}")))
    }
}

/// `GET /embed/status`. Any site can read it, because a browser hides why a frame was refused.
pub(crate) async fn status(
    api: web::Data<Api>,
    request: HttpRequest,
    embedder: web::Query<Embedder>,
) -> Result<HttpResponse, ErrorBody> {
    let (_, version) = embedder.admit(&api, &request).await?;
    let status = json!({ "version": version, "servers": api.servers_for(&request) });
    Ok(HttpResponse::Ok().insert_header((CACHE_CONTROL, "no-store")).json(status))
}

/// `GET /embed`.
pub(crate) async fn frame(
    api: web::Data<Api>,
    request: HttpRequest,
    embedder: web::Query<Embedder>,
) -> Result<HttpResponse, ErrorBody> {
    let (policy, version) = embedder.admit(&api, &request).await?;
    let mut response = desk::html(&api, &request, FRAME, policy);
    if embedder.version == Some(version) {
        response.headers_mut().insert(CACHE_CONTROL, HeaderValue::from_static(desk::IMMUTABLE));
    }
    Ok(response)
}

pub(crate) fn call_pages(api: &Api) -> Vec<CallPage> {
    api.node().map(|node| node.in_force().config.call_page.clone()).unwrap_or_default()
}

async fn list_call_pages(api: web::Data<Api>) -> Json<Page<CallPage>> {
    Json(Page { items: call_pages(&api), next: None })
}
