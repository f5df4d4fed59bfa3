//! Builds HTTP clients.
//!
//! Every client has a time limit and follows no redirect by itself: see [`crate::follow`].

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use reqwest::dns::Resolve;
use reqwest::{Client, ClientBuilder, Proxy, redirect};
use rustls::pki_types::CertificateDer;
use rustls::{ClientConfig, RootCertStore};

use crate::USER_AGENT;
use crate::network::{Network, trusting};

/// For the name, the connection, the proxy's tunnel and the TLS handshake together.
pub(crate) const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);

/// Many servers close a connection after 5 s. Nobody could tell whether a request that meets that moment has arrived.
const IDLE_TIMEOUT: Duration = Duration::from_secs(3);

/// A client that is being set up.
#[derive(Debug)]
#[must_use]
pub struct Builder {
    inner: ClientBuilder,
    tls: Option<ClientConfig>,
    is_direct: bool,
}

/// A client whose requests end within `timeout`, including the answer's body. A request may set its own.
pub fn client(timeout: Duration) -> Builder {
    Builder::new(Client::builder().timeout(timeout))
}

/// A client for large bodies, whose requests end when the server has been silent for `silence`.
pub fn streaming_client(silence: Duration) -> Builder {
    Builder::new(Client::builder().read_timeout(silence))
}

impl Builder {
    fn new(inner: ClientBuilder) -> Self {
        let inner = inner
            .user_agent(USER_AGENT)
            .no_proxy()
            .redirect(redirect::Policy::none())
            .connect_timeout(CONNECT_TIMEOUT)
            .pool_idle_timeout(IDLE_TIMEOUT)
            .tcp_nodelay(true);
        Self { inner, tls: None, is_direct: false }
    }

    /// The time for connecting, instead of 10 s. If it ends before the request's, the error says `is_connect`, and the
    /// caller knows that nothing was sent.
    pub fn connect_timeout(self, timeout: Duration) -> Self {
        Self { inner: self.inner.connect_timeout(timeout), ..self }
    }

    /// How long an idle connection is kept, instead of 3 s.
    pub fn idle_timeout(self, timeout: Duration) -> Self {
        Self { inner: self.inner.pool_idle_timeout(timeout), ..self }
    }

    /// How many idle connections are kept to one host. With 0, each request has a new one.
    pub fn idle_max(self, connections: usize) -> Self {
        Self { inner: self.inner.pool_max_idle_per_host(connections), ..self }
    }

    /// Never uses the proxy. For links between nodes.
    pub fn direct(self) -> Self {
        Self { is_direct: true, ..self }
    }

    /// Trusts these authorities and no others. [`crate::certificates`] reads them.
    pub fn only_authorities(self, authorities: Vec<CertificateDer<'static>>) -> Self {
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(authorities);
        self.tls(trusting(roots))
    }

    /// Uses this TLS, such as a pinned certificate or the cluster's keys.
    pub fn tls(self, tls: ClientConfig) -> Self {
        Self { tls: Some(tls), ..self }
    }

    /// Looks names up with this. Behind a proxy, it is asked only for the proxy's name.
    pub fn resolver(self, resolver: impl Resolve + 'static) -> Self {
        Self { inner: self.inner.dns_resolver(resolver), ..self }
    }

    /// Takes `name` for this address.
    pub fn resolve(self, name: &str, address: SocketAddr) -> Self {
        Self { inner: self.inner.resolve(name, address), ..self }
    }

    /// The client. The first one of a process reads the system's authorities from disk.
    ///
    /// # Errors
    /// The HTTP library refuses the options.
    pub fn build(self) -> reqwest::Result<Client> {
        // Libraries that set up TLS themselves rely on this. It fails if it has been done.
        tandem_tls::install();
        let tls = self.tls.unwrap_or_else(|| Arc::unwrap_or_clone(Network::current().tls()));
        let mut inner = self.inner.tls_backend_preconfigured(tls);
        if !self.is_direct {
            inner = inner.proxy(Proxy::custom(|url| Network::current().proxy(url).cloned()));
        }
        inner.build()
    }
}
