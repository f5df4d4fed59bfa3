//! What all handlers share, and how it is set up. Knows no route and no handler.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use actix_web::web::Bytes;
use tandem_center::Millis;
use tandem_center::recordings::Action;
use tandem_protocol::error::Unavailable;
use tandem_protocol::metrics::Metrics;
use tandem_protocol::token::TokenKey;
use tandem_settings::config::http::{Http, Network};
use tokio::sync::{Mutex, watch};

use super::backend::Backend;
use super::feature::FeatureList;
use super::following::Following;
use super::guests::Guests;
use super::login::Logins;

/// How the server is set up.
#[derive(Clone, Debug)]
pub struct ApiConfig {
    /// Where it listens; port 0 takes a free one.
    pub listen: SocketAddr,
    /// How long a token holds.
    pub token_seconds: u32,
    /// Wrong passwords in a row before a name is locked.
    pub login_failures_max: u32,
    /// How long it is locked.
    pub lock_seconds: u32,
    /// WebSocket clients at a time.
    pub sessions_max: usize,
    /// Visitors of web chats who wait at a time.
    pub visitors_max: usize,
    /// How patient it is with WebSocket clients.
    pub patience: Timeouts,
    /// Proxies whose word on where a client is counts.
    pub trusted_proxies: Vec<Network>,
    /// The features whose routes it serves.
    pub features: FeatureList,
}

/// How patient the server is with WebSocket clients.
#[derive(Clone, Copy, Debug)]
pub struct Timeouts {
    /// From the upgrade to hello.
    pub hello: Duration,
    /// Between two signs of life that the server gives.
    pub beat: Duration,
    /// Without a sign of life from the client. Clients answer each ping, so it is a few beats.
    pub silence: Duration,
    /// For a frame to find room on its way out.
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
        }
    }
}

/// What every handler shares.
#[derive(Debug)]
pub struct Api {
    pub backend: Arc<dyn Backend>,
    pub metrics: Metrics,
    pub key: TokenKey,
    pub(crate) logins: Logins,
    pub(crate) guests: Guests,
    pub(crate) entry_changes: super::directory::Changes,
    pub(crate) grants: super::grants::Grants,
    pub(crate) roster: super::roster::Roster,
    pub(crate) entries: Entries,
    pub(crate) audited: super::audit::Audited,
    pub following: Arc<Following>,
    pub waiting: Arc<super::visitors::Waiting>,
    pub config: ApiConfig,
    pub(crate) connections: AtomicUsize,
    /// The OpenAPI description of this server's routes, once somebody has asked for it.
    pub(crate) description: OnceLock<Bytes>,
    /// Becomes true when clients are to go elsewhere.
    pub draining: watch::Receiver<bool>,
}

impl Api {
    /// How telephone numbers are written in this centre.
    pub fn numbering(&self) -> tandem_center::numbering::Numbering {
        self.backend.numbering()
    }

    /// The name of the centre's time zone, if it has one.
    pub fn centre_zone(&self) -> Option<String> {
        self.backend.running()?.in_force().config.time_zone().map(str::to_owned)
    }

    /// Fails while the disk hangs. Even a query of the records may then never return.
    pub(crate) fn require_disk(&self) -> Result<(), Unavailable> {
        let hangs = self.backend.running().is_some_and(|node| node.replica.disk_hangs());
        if hangs { Err(Unavailable::DiskHangs) } else { Ok(()) }
    }

    /// A place for one more WebSocket client, if there is one; it is free again when dropped.
    pub(crate) fn admit(self: &Arc<Self>) -> Option<Place> {
        let max = self.config.sessions_max;
        let taken = self.connections.try_update(Ordering::Relaxed, Ordering::Relaxed, |count| {
            (count < max).then_some(count + 1)
        });
        taken.ok()?;
        self.metrics.cti_connections.inc();
        Some(Place(self.clone()))
    }
}

/// The place of one WebSocket client.
#[derive(Debug)]
pub(crate) struct Place(Arc<Api>);

impl Drop for Place {
    fn drop(&mut self) {
        self.0.connections.fetch_sub(1, Ordering::Relaxed);
        self.0.metrics.cti_connections.dec();
    }
}

/// The latest accesses to recordings that this node has written down: who, from where, what, of which
/// recording or question. In several places, so that few wait for each other.
pub(crate) type Entries = [Mutex<BTreeMap<(String, Arc<str>, Action, String), Millis>>; 16];
