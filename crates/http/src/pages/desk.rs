//! The desk: pages for agents, supervisors and administrators, embedded in the binary.
//!
//! They are built from `web/desk` and use only the public API. A binary that was built without them explains how to build them.

use std::collections::BTreeSet;
use std::io::read_to_string;

use actix_web::http::header::{
    CACHE_CONTROL, CONTENT_ENCODING, CONTENT_SECURITY_POLICY, CONTENT_TYPE, REFERRER_POLICY, VARY,
    X_CONTENT_TYPE_OPTIONS,
};
use actix_web::{HttpRequest, HttpResponse, web};
use flate2::read::GzDecoder;
use rust_embed::RustEmbed;
use tandem_api::clients::proxy;
use tandem_api::state::Api;
use tandem_protocol::error::ErrorBody;
use tandem_settings::config::web::origin_of;

use super::embedding;
use crate::server::state::ServerApi as _;

/// The output of `npm run build`. Each file is compressed, which every browser accepts. Debug builds read it from the disk.
#[derive(RustEmbed)]
#[folder = "../../web/desk/dist/pages"]
#[allow_missing = true]
struct Files;

const MISSING: &str = "<!doctype html><title>Tandem</title><h1>The desk is not in this program</h1>\
    <p>It was built without its pages. With Node.js 26 or newer, <code>make run</code> builds both; \
    or <code>npm --prefix web/desk ci</code> and <code>npm --prefix web/desk run build</code>, and then the \
    program again.<p>The API is here: <a href=\"./api/v1/openapi.json\">openapi.json</a>.";

pub(crate) const IMMUTABLE: &str = "public, max-age=31536000, immutable";
pub(crate) const NOBODY: &str = "'none'";

pub(crate) fn configure(config: &mut web::ServiceConfig) {
    let page = |file: &'static str| {
        web::get().to(move |api: web::Data<Api>, request: HttpRequest| async move {
            html(&api, &request, file, policy(&api, &request, NOBODY))
        })
    };
    config
        .configure(super::manual::configure)
        .route("/", page("index.html.gz"))
        .route("/api/docs", page("reference.html.gz"))
        .route("/embed", web::get().to(embedding::frame))
        .route("/embed/status", web::get().to(embedding::status))
        .route("/embed/sign-in", page(embedding::FRAME))
        .route("/embed.js", web::get().to(async || script("embed.js.gz")))
        .route("/worker.js", web::get().to(worker))
        .route("/assets/{name}", web::get().to(asset))
        .route("/chat.js", web::get().to(async || script("chat.js.gz")))
        .route("/chat/{id}", web::get().to(chat))
        .route("/favicon.ico", web::get().to(HttpResponse::NoContent));
}

pub(crate) fn digest(file: &str) -> Option<[u8; 32]> {
    Files::get(file).map(|file| file.metadata.sha256_hash())
}

pub(crate) fn html(api: &Api, request: &HttpRequest, file: &str, policy: String) -> HttpResponse {
    let page = Files::get(file).and_then(|file| read_to_string(GzDecoder::new(&*file.data)).ok());
    // The Admin area compares this with the browser's address, to find a proxy that sends the wrong host or scheme.
    let url = api.url_of(request).replace(['"', '&', '<', '>'], "");
    let page = page
        .as_deref()
        .unwrap_or(MISSING)
        .replace("\"./", &format!("\"{}/", api.prefix_of(request)))
        .replace("data-url=\"\"", &format!("data-url=\"{url}\""));
    HttpResponse::Ok()
        .insert_header((CONTENT_SECURITY_POLICY, policy))
        .insert_header((X_CONTENT_TYPE_OPTIONS, "nosniff"))
        .insert_header((REFERRER_POLICY, "no-referrer"))
        .insert_header(("Permissions-Policy", "microphone=(self), camera=(), geolocation=()"))
        .insert_header((CACHE_CONTROL, "no-cache"))
        .insert_header((CONTENT_TYPE, "text/html; charset=utf-8"))
        .insert_header((VARY, proxy::PREFIX))
        .body(page)
}

/// A script for any site: the web chat, or the loader of the embedded phone.
fn script(file: &str) -> Result<HttpResponse, ErrorBody> {
    let file = Files::get(file)
        .ok_or_else(|| ErrorBody::not_found("this program was built without its pages"))?;
    Ok(HttpResponse::Ok()
        .insert_header((CONTENT_TYPE, "text/javascript; charset=utf-8"))
        .insert_header((CONTENT_ENCODING, "gzip"))
        .insert_header((X_CONTENT_TYPE_OPTIONS, "nosniff"))
        .insert_header(("Cross-Origin-Resource-Policy", "cross-origin"))
        .insert_header(("Access-Control-Allow-Origin", "*"))
        .insert_header((CACHE_CONTROL, "public, max-age=300, stale-while-revalidate=86400"))
        .body(file.data))
}

/// The desk's service worker. Its policy lets it ask the other nodes, and an upgrade replaces it at the next page load.
async fn worker(api: web::Data<Api>, request: HttpRequest) -> Result<HttpResponse, ErrorBody> {
    let file = Files::get("worker.js.gz")
        .ok_or_else(|| ErrorBody::not_found("this program was built without its pages"))?;
    Ok(HttpResponse::Ok()
        .insert_header((CONTENT_SECURITY_POLICY, policy(&api, &request, NOBODY)))
        .insert_header((CONTENT_TYPE, "text/javascript; charset=utf-8"))
        .insert_header((CONTENT_ENCODING, "gzip"))
        .insert_header((X_CONTENT_TYPE_OPTIONS, "nosniff"))
        .insert_header((CACHE_CONTROL, "no-cache"))
        .body(file.data))
}

/// A page that is only a chat. The id is a configured name, which has nothing to escape.
async fn chat(
    api: web::Data<Api>,
    request: HttpRequest,
    id: web::Path<String>,
) -> Result<HttpResponse, ErrorBody> {
    let has_chat = api.node().is_some_and(|node| {
        node.features.services.iter().any(|service| service.has_chat(&node.in_force().config, &id))
    });
    if !has_chat {
        return Err(ErrorBody::not_found("there is no such chat"));
    }
    let page = format!(
        "<!doctype html><html lang=en><meta charset=utf-8><meta name=viewport content='width=device-width,initial-scale=1'>\
         <title>Chat</title><body><script src=../chat.js data-channel='{id}' data-page></script>"
    );
    Ok(HttpResponse::Ok()
        .insert_header((CONTENT_SECURITY_POLICY, policy(&api, &request, NOBODY)))
        .content_type("text/html; charset=utf-8")
        .body(page))
}

/// Asset names change with their content, so browsers may cache them for ever.
async fn asset(name: web::Path<String>) -> Result<HttpResponse, ErrorBody> {
    let file = Files::get(&format!("assets/{name}.gz"));
    let file = file.ok_or_else(|| ErrorBody::not_found(format!("there is no page {name}")))?;
    let kind = mime_guess::from_path(&*name).first_or_octet_stream();
    Ok(HttpResponse::Ok()
        .insert_header((CONTENT_TYPE, kind.to_string()))
        .insert_header((CONTENT_ENCODING, "gzip"))
        .insert_header((X_CONTENT_TYPE_OPTIONS, "nosniff"))
        .insert_header((CACHE_CONTROL, IMMUTABLE))
        .body(file.data))
}

/// The Content-Security-Policy. Scripts come only from this origin and are never inline, and connections and audio go to the
/// cluster's nodes. The components write styles at run time.
pub(crate) fn policy(api: &Api, request: &HttpRequest, ancestors: &str) -> String {
    let framed: BTreeSet<String> =
        embedding::call_pages(api).iter().filter_map(|page| origin_of(&page.url)).collect();
    let framed = framed.into_iter().reduce(|all, origin| format!("{all} {origin}"));
    let framed = framed.as_deref().unwrap_or(NOBODY);
    let nodes: String = api
        .servers_for(request)
        .iter()
        .map(|at| format!(" http://{at} https://{at} ws://{at} wss://{at}"))
        .collect();
    format!(
        "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' blob: data:; \
         font-src 'self' data:; media-src 'self' blob: data:{nodes}; worker-src 'self' blob:; \
         connect-src 'self'{nodes}; frame-src {framed}; base-uri 'none'; form-action 'none'; frame-ancestors {ancestors}"
    )
}
