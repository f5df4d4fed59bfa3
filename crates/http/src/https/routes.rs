//! The routes with which an administrator sets up HTTPS. No answer has a private key.

use std::sync::Arc;

use actix_web::http::header::CONTENT_DISPOSITION;
use actix_web::{HttpRequest, HttpResponse, web};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use tandem_api::auth::audit;
use tandem_api::auth::who::Who;
use tandem_api::data::submit;
use tandem_api::data::versions::upgrade_not_finalised;
use tandem_api::routing::answer::{Answer, Download};
use tandem_api::routing::body::{self, LongJson};
use tandem_api::routing::endpoint::{Endpoint, delete, get, put};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_node::certificate::constraints::Permitted;
use tandem_node::certificate::setup::{SEALED_FROM, Setup, SetupChange, Source};
use tandem_node::node::Node;
use tandem_protocol::error::ErrorBody;
use tandem_settings::clock::unix_ms;
use tandem_settings::config::permissions::ADMINISTER;
use tandem_store::Rules as _;

use super::choice::{AcmeOrder, Checked, HttpsChoice};
use super::managed::{Managed, trusted_root};
use crate::https::acceptor::Security;
use crate::server::state::ServerApi as _;

pub(super) const ROOT: &str = "/api/v1/https/root";
const ROOT_TYPE: &str = "application/x-x509-ca-cert";
const BODY_BYTES_MAX: usize = 128 << 10;

pub(crate) static ROUTES: &[Endpoint] = &[
    get("/api/v1/https", "How this node serves HTTPS", &status)
        .named("getHttps")
        .tagged("configuration")
        .needs(ADMINISTER),
    put("/api/v1/https", "Chooses the certificate of all nodes", &choose)
        .named("setUpHttps")
        .tagged("configuration")
        .needs(ADMINISTER),
    delete("/api/v1/https", "Turns HTTPS off, and deletes the centre's own authority", &turn_off)
        .named("turnOffHttps")
        .tagged("configuration")
        .needs(ADMINISTER),
    put("/api/v1/https/required", "Closes or opens plain HTTP", &require)
        .named("requireHttps")
        .tagged("configuration")
        .needs(ADMINISTER),
    delete(
        "/api/v1/https/former-root",
        "Confirms that no computer trusts the former root",
        &forget,
    )
    .named("forgetFormerHttpsRoot")
    .tagged("configuration")
    .needs(ADMINISTER),
    get(ROOT, "The root certificate of the centre's own authority", &root)
        .named("downloadHttpsRoot")
        .tagged("configuration")
        .public()
        .media_types(&[ROOT_TYPE]),
];

tandem_protocol::errors! {
    https_set_in_file(): Conflict, "the node's file sets this under [https], which only the server's operator can change", "此项由节点配置文件中的 [https] 决定，只能由服务器运维人员修改";
    https_not_confirmed(): WrongState, "connect over HTTPS first, so that you cannot lock yourself out", "请先通过 HTTPS 连接，以免自己无法访问";
    https_choice_invalid(): BadRequest, "expected JSON with the method authority and names, upload and pem, or acme and order", "请求应为 JSON：method 为 authority（含 names）、upload（含 pem）或 acme（含 order）";
    https_key_not_stored(problem): Unavailable, "the private key cannot be created or sealed: {problem}", "无法创建或加密私钥：{problem}";
    https_no_root(): NotFound, "the centre has no authority of its own", "本中心没有自有的证书颁发机构";
}

/// Where the certificate in use comes from. `file` is `[https]` in the node's file, which overrides the others.
#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
enum HttpsMethod {
    Off,
    File,
    Authority,
    Upload,
    Acme,
}

/// HTTPS at the node that answers.
#[derive(Serialize, JsonSchema)]
struct HttpsStatus {
    /// Whether it serves a certificate that has not expired.
    active: bool,
    /// Where that comes from.
    method: HttpsMethod,
    /// Whether plain HTTP is redirected or refused.
    required: bool,
    /// The names and addresses in the certificate.
    names: Vec<String>,
    /// When it expires, in Unix milliseconds.
    expires_at: Option<u64>,
    /// The names that were chosen for the centre's own authority.
    authority_names: Vec<String>,
    /// The SHA-256 of that authority's root certificate, in hexadecimal.
    root_fingerprint: Option<String>,
    /// All names and addresses that it can sign for. Any other needs a new authority.
    root_names: Vec<String>,
    /// A root that could sign for any site, until an administrator confirms that no computer trusts it.
    former_root: Option<FormerHttpsRoot>,
    /// Whether this node cannot open the private key, as after a restore. Choosing a certificate again ends that.
    key_lost: bool,
    /// The certificate that all nodes serve, or the root that issues theirs, as DER in Base64. None with `file`.
    trust_anchor: Option<String>,
    /// The latest ACME order.
    order: Option<AcmeOrder>,
    /// Whether it is still running.
    ordering: bool,
    /// Why it failed, in English.
    order_failure: Option<String>,
    /// What keeps this node from following the setup, in English.
    problem: Option<String>,
}

/// A root that people have to remove from their computers.
#[derive(Serialize, JsonSchema)]
struct FormerHttpsRoot {
    /// Its SHA-256, in hexadecimal.
    fingerprint: String,
    /// Whether the nodes still serve its certificates. Choosing a certificate ends that.
    served: bool,
}

/// Whether clients must use HTTPS.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct HttpsRequirement {
    /// Only a request over HTTPS can turn this on.
    required: bool,
}

fn managed(request: &HttpRequest) -> Option<&Arc<Managed>> {
    request.app_data()
}

fn der(pem: &str) -> Option<CertificateDer<'static>> {
    CertificateDer::from_pem_slice(pem.as_bytes()).ok()
}

fn fingerprint(pem: &str) -> Option<String> {
    der(pem).map(|der| hex::encode(Sha256::digest(&der[..])))
}

async fn status(api: web::Data<Api>, request: HttpRequest) -> Json<HttpsStatus> {
    let (setup, problem) = match managed(&request) {
        Some(managed) => managed.current().await,
        None => Default::default(),
    };
    let node = api.node();
    let file = node.as_ref().map(|node| node.config.https.clone()).unwrap_or_default();
    let identity = node.and_then(|node| node.https.identity());
    let (method, authority_names) = match &setup.source {
        None if file.is_on() => (HttpsMethod::File, Vec::new()),
        None => (HttpsMethod::Off, Vec::new()),
        Some(Source::Authority(names)) => (HttpsMethod::Authority, names.clone()),
        Some(Source::Upload(_)) => (HttpsMethod::Upload, Vec::new()),
        Some(Source::Acme(..)) => (HttpsMethod::Acme, Vec::new()),
    };
    let expires_at = identity.as_ref().map(|identity| identity.expires_ms);
    let root = setup.root.as_ref().map(|root| root.certificate.as_str());
    let root_names = match root.map(Permitted::by) {
        Some(Permitted::Only(names)) => names,
        Some(Permitted::Anything) | None => Vec::new(),
    };
    let former_root = setup.former_root.as_ref().map(|former| FormerHttpsRoot {
        fingerprint: fingerprint(&former.certificate).unwrap_or_default(),
        served: former.is_served,
    });
    let key_lost = managed(&request).is_some_and(|managed| managed.has_lost_key(&setup));
    let anchor = setup.source.as_ref().and_then(|source| match source {
        Source::Authority(_) if !key_lost => trusted_root(&setup).and_then(der),
        Source::Authority(_) | Source::Upload(_) | Source::Acme(..) => {
            identity.as_ref().map(|identity| identity.der.clone())
        }
    });
    let trust_anchor = anchor.map(|anchor| STANDARD.encode(&anchor[..]));
    let order = setup.failed.as_ref().map(|failed| &failed.order).or(setup.order()).cloned();
    Json(HttpsStatus {
        active: expires_at > Some(unix_ms()),
        method,
        required: (setup.required || file.is_on()) && !file.plain,
        names: identity.map(|identity| identity.names.clone()).unwrap_or_default(),
        expires_at,
        authority_names,
        root_fingerprint: root.and_then(fingerprint),
        root_names,
        former_root,
        key_lost,
        trust_anchor,
        order: order.map(AcmeOrder::from),
        ordering: setup.pending.is_some(),
        order_failure: setup.failed.map(|failed| failed.reason),
        problem,
    })
}

async fn choose(
    api: web::Data<Api>,
    request: HttpRequest,
    Who(who): Who,
    payload: LongJson<HttpsChoice>,
) -> Answer<HttpsStatus> {
    let (payload, parse) = payload.into_parts();
    let bytes = body::whole(&who, payload, (BODY_BYTES_MAX, "the request")).await?;
    // The parser's own message could quote a key, and refusals are audited.
    let choice = parse(&bytes).map_err(|_| https_choice_invalid())?;
    let host = request.connection_info().host().to_owned();
    let checked = choice.checked(host)?;
    let (managed, node, setup) = prepare(&api, &request).await?;
    let change = match checked {
        // Older builds would add names to their certificates that a constrained root cannot sign for.
        Checked::Authority(_) if node.version() < SEALED_FROM => {
            return Err(upgrade_not_finalised());
        }
        Checked::Authority(names) => managed.use_authority(&node, setup, names),
        Checked::Upload(given) => managed.stored(&node, given).map(SetupChange::Upload),
        Checked::Order(order) => Ok(SetupChange::Order(order)),
    };
    commit(api, request, change.map_err(https_key_not_stored)?).await
}

/// Retires an unconstrained root first, so that no change can drop it without a reminder.
async fn prepare(
    api: &Api,
    request: &HttpRequest,
) -> Result<(Arc<Managed>, Arc<Node>, Setup), ErrorBody> {
    let (managed, node) = managed(request).zip(api.node()).ok_or_else(https_set_in_file)?;
    let setup = managed.secure_keys(&node).await.map_err(https_key_not_stored)?;
    Ok((Arc::clone(managed), node, setup))
}

async fn forget(api: web::Data<Api>, request: HttpRequest) -> Answer<HttpsStatus> {
    let (_, _, setup) = prepare(&api, &request).await?;
    if setup.former_root.is_none() {
        return Ok(status(api, request).await);
    }
    commit(api, request, SetupChange::ForgetFormerRoot).await
}

async fn turn_off(api: web::Data<Api>, request: HttpRequest) -> Answer<HttpsStatus> {
    prepare(&api, &request).await?;
    commit(api, request, SetupChange::TurnOff).await
}

async fn require(
    api: web::Data<Api>,
    request: HttpRequest,
    wanted: Json<HttpsRequirement>,
) -> Answer<HttpsStatus> {
    if wanted.required && request.conn_data() != Some(&Security::Tls) {
        return Err(https_not_confirmed());
    }
    if wanted.required && api.node().is_some_and(|node| node.config.https.plain) {
        return Err(https_set_in_file());
    }
    commit(api, request, SetupChange::Require(wanted.required)).await
}

/// Answers once this node has acted on the change.
async fn commit(
    api: web::Data<Api>,
    request: HttpRequest,
    change: SetupChange,
) -> Answer<HttpsStatus> {
    let (managed, node) = managed(&request).zip(api.node()).ok_or_else(https_set_in_file)?;
    audit::describe(&request, Some(Setup::describe(&change).1));
    submit::done::<Setup>(&api, None, None, &change).await?;
    managed.refresh(&node).await;
    Ok(status(api, request).await)
}

async fn root(request: HttpRequest) -> Result<Download, ErrorBody> {
    let (setup, _) = managed(&request).ok_or_else(https_no_root)?.current().await;
    Ok(Download(
        HttpResponse::Ok()
            .content_type(ROOT_TYPE)
            .insert_header((CONTENT_DISPOSITION, "attachment; filename=\"tandem-root.crt\""))
            .body(setup.root.ok_or_else(https_no_root)?.certificate),
    ))
}
