//! What all handlers share, and how it is set up. Knows no route and no handler.

use std::any::Any;
use std::collections::BTreeMap;
use std::fmt;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use actix_web::HttpRequest;
use futures_util::future::LocalBoxFuture;
use serde_json::Value;
use tandem_center::Millis;
use tandem_center::recordings::Action;
use tandem_protocol::error::{ErrorBody, Unavailable};
use tandem_protocol::metrics::Metrics;
use tandem_protocol::token::TokenKey;
use tandem_settings::config::http::{Http, Network};
use tokio::sync::{Mutex, watch};

use super::backend::Backend;
use super::feature::FeatureList;
use crate::auth::password_attempts::Logins;
use crate::clients::visitors::Waiting;
use crate::configuration::EntryChanged;
use crate::data::change_feed::Following;
use crate::routing::endpoint::Endpoint;

/// How the server is set up.
#[derive(Clone, Debug)]
pub struct ApiConfig {
    /// Where it listens; port 0 takes a free one.
    pub listen: SocketAddr,
    /// How long a token is valid.
    pub token_seconds: u32,
    /// Wrong passwords in a row before a name is locked.
    pub login_failures_max: u32,
    /// How long it is locked.
    pub lock_seconds: u32,
    /// WebSocket clients at a time.
    pub sessions_max: usize,
    /// Visitors of web chats who wait at a time.
    pub visitors_max: usize,
    /// The timeouts for WebSocket clients.
    pub patience: Timeouts,
    /// Proxies whose forwarding headers are trusted.
    pub trusted_proxies: Vec<Network>,
    /// The features whose routes it serves.
    pub features: FeatureList,
    /// The OpenAPI document of all routes.
    pub description: &'static str,
}

/// The timeouts for WebSocket clients.
#[derive(Clone, Copy, Debug)]
pub struct Timeouts {
    /// From the upgrade to hello.
    pub hello: Duration,
    /// The interval between the server's heartbeats.
    pub beat: Duration,
    /// How long a client may be silent. Clients answer each ping, so this is a few heartbeats.
    pub silence: Duration,
    /// How long a frame may wait for room in the send buffer.
    pub send: Duration,
}

impl Default for Timeouts {
    fn default() -> Self {
        Self {
            hello: Duration::from_secs(10),
            beat: Duration::from_secs(4),
            silence: Duration::from_secs(13),
            send: Duration::from_secs(8),
        }
    }
}

impl From<&Http> for ApiConfig {
    fn from(http: &Http) -> Self {
        Self {
            listen: http.listen,
            token_seconds: http.token_seconds.get(),
            login_failures_max: http.login_failures_max.get(),
            lock_seconds: http.lock_seconds.get(),
            sessions_max: http.sessions_max.get() as usize,
            visitors_max: http.visitors_max.get() as usize,
            patience: Timeouts::default(),
            trusted_proxies: http.trusted_proxies.clone(),
            features: FeatureList::default(),
            description: "{}",
        }
    }
}

/// What only the server that runs the handlers can do.
pub trait Server: Any + fmt::Debug + Send + Sync {
    /// Its own routes.
    fn routes(&self) -> Vec<&'static Endpoint>;

    /// Whether the client of this request has closed its connection.
    fn has_left(&self, request: &HttpRequest) -> bool;

    /// Sets these keys of `[[agent]]` for a person, who is created if need be. The caller has authorised the change.
    ///
    /// `by` is for the history: an administrator, or a name with a colon. On return, this node knows the person.
    fn put_person<'a>(
        &self,
        api: &'a Api,
        by: &'a str,
        id: &'a str,
        keys: Value,
    ) -> LocalBoxFuture<'a, Result<EntryChanged, ErrorBody>>;
}

/// What every handler shares.
#[derive(Debug)]
pub struct Api {
    pub backend: Arc<dyn Backend>,
    pub metrics: Metrics,
    pub key: TokenKey,
    pub(crate) logins: Logins,
    pub grants: crate::auth::grants::Grants,
    pub entries: Entries,
    pub(crate) audited: crate::auth::audit::Audited,
    pub(crate) recent_reads: crate::data::access_log::RecentReads,
    pub following: Arc<Following>,
    pub waiting: Arc<Waiting>,
    pub config: ApiConfig,
    /// The server's own routes, and then those of the features.
    routes: Vec<&'static Endpoint>,
    own_routes: usize,
    pub server: Box<dyn Server>,
    /// Becomes true when clients are to go elsewhere.
    pub draining: watch::Receiver<bool>,
}

impl Api {
    /// For a server that takes so many waiting visitors. Has to be called within a Tokio runtime.
    #[must_use]
    pub fn new(
        (server, backend): (Box<dyn Server>, Arc<dyn Backend>),
        (config, visitors_max): (ApiConfig, usize),
        metrics: Metrics,
        key: TokenKey,
        draining: watch::Receiver<bool>,
    ) -> Self {
        let (waiting, mut routes) = (Arc::new(Waiting::new(visitors_max)), server.routes());
        let own_routes = routes.len();
        routes.extend(config.features.routes());
        Self {
            following: Following::start(&backend, &waiting, config.features.catalog()),
            waiting,
            backend,
            metrics,
            key,
            audited: Default::default(),
            recent_reads: Default::default(),
            logins: Logins::new(config.login_failures_max, config.lock_seconds),
            grants: Default::default(),
            entries: Entries::default(),
            routes,
            own_routes,
            server,
            draining,
            config,
        }
    }

    /// All routes.
    pub fn routes(&self) -> &[&'static Endpoint] {
        &self.routes
    }

    /// The route that a request has matched.
    pub fn route_of(&self, request: &HttpRequest) -> Option<&'static Endpoint> {
        matched(&self.routes, request)
    }

    /// The same, unless it is a feature's.
    pub(crate) fn own_route_of(&self, request: &HttpRequest) -> Option<&'static Endpoint> {
        matched(&self.routes[..self.own_routes], request)
    }

    /// How telephone numbers are written in this centre.
    pub fn numbering(&self) -> tandem_center::numbering::Numbering {
        self.backend.numbering()
    }

    /// The name of the centre's time zone, if it has one.
    pub fn centre_zone(&self) -> Option<String> {
        self.backend.running()?.in_force().config.time_zone().map(str::to_owned)
    }

    /// Fails while the disk hangs. Even a query of the records may then never return.
    pub fn require_disk(&self) -> Result<(), Unavailable> {
        if self.backend.disk_hangs() { Err(Unavailable::DiskHangs) } else { Ok(()) }
    }
}

fn matched(routes: &[&'static Endpoint], request: &HttpRequest) -> Option<&'static Endpoint> {
    let (path, method) = (request.match_pattern()?, request.method().as_str());
    routes
        .iter()
        .copied()
        .find(|of| of.path == path && of.method.name().eq_ignore_ascii_case(method))
}

/// The recording accesses that this node has logged recently, by person, address, action, and recording or query. Sharded to
/// reduce lock contention.
pub(crate) type Entries = [Mutex<BTreeMap<(String, Arc<str>, Action, String), Millis>>; 16];
