//! The manual at `/manual/`: the website that `web/manual` makes from `docs/`. Anybody may read it.
//!
//! All its links are relative, so it works below a proxy's prefix without being rewritten.

use std::io::{Read as _, Result};

use actix_web::http::header::{
    CACHE_CONTROL, CONTENT_ENCODING, CONTENT_SECURITY_POLICY, LOCATION, REFERRER_POLICY, VARY,
    X_CONTENT_TYPE_OPTIONS,
};
use actix_web::{HttpRequest, HttpResponse, web};
use flate2::read::GzDecoder;
use rust_embed::{EmbeddedFile, RustEmbed};
use tandem_api::state::Api;

use crate::pages::desk;
use crate::server::compression;

/// Each file is compressed. A debug build reads them from the disk.
#[derive(RustEmbed)]
#[folder = "../../web/manual/dist/pages"]
#[allow_missing = true]
struct Files;

pub(crate) fn configure(config: &mut web::ServiceConfig) {
    config
        .route("/manual", web::get().to(async || redirect("manual/")))
        .route("/manual/{path:.*}", web::get().to(serve));
}

async fn serve(
    api: web::Data<Api>,
    request: HttpRequest,
    path: web::Path<String>,
) -> Result<HttpResponse> {
    let mut path = path.into_inner();
    if path.is_empty() || path.ends_with('/') {
        path.push_str("index.html");
    }
    let Some(file) = find(&path) else { return Ok(missing(api.prefix_of(&request), &path)) };
    let mut response = HttpResponse::Ok();
    response
        .content_type(mime_guess::from_path(&path).first_or_octet_stream())
        .insert_header((CONTENT_SECURITY_POLICY, desk::policy(&api, &request, desk::NOBODY)))
        .insert_header((X_CONTENT_TYPE_OPTIONS, "nosniff"))
        .insert_header((REFERRER_POLICY, "no-referrer"))
        .insert_header((CACHE_CONTROL, "max-age=300"))
        .insert_header((VARY, "Accept-Encoding"));
    if compression::accepts_gzip(&request) {
        return Ok(response.insert_header((CONTENT_ENCODING, "gzip")).body(file.data));
    }
    let mut plain = Vec::new();
    GzDecoder::new(&*file.data).read_to_end(&mut plain)?;
    Ok(response.body(plain))
}

fn find(path: &str) -> Option<EmbeddedFile> {
    // In a debug build the path goes to the file system.
    let is_name = |part: &str| !part.is_empty() && !part.starts_with('.') && !part.contains('\\');
    path.split('/').all(is_name).then(|| Files::get(&format!("{path}.gz"))).flatten()
}

/// The desk links to Chinese pages without knowing which are translated. The others lead to the English page.
fn missing(prefix: &str, path: &str) -> HttpResponse {
    let english = path.strip_suffix(".zh.html").map(|page| format!("{page}.html"));
    if let Some(english) = english.filter(|page| find(page).is_some()) {
        return redirect(english.rsplit('/').next().unwrap_or_default());
    }
    let text = if find("index.html").is_some() {
        format!(
            "<h1>The manual has no such page</h1><p><a href=\"{prefix}/manual/\">Contents</a>\
             <p lang=zh-CN>手册中没有此页面。<a href=\"{prefix}/manual/index.zh.html\">目录</a>"
        )
    } else {
        "<h1>This program was built without its manual</h1><p><code>make run</code> builds both."
            .to_owned()
    };
    HttpResponse::NotFound()
        .content_type("text/html; charset=utf-8")
        .body(format!("<!doctype html><html lang=en><title>Tandem</title>{text}"))
}

fn redirect(to: &str) -> HttpResponse {
    HttpResponse::Found().insert_header((LOCATION, to)).finish()
}
