//! HTTP connections to other nodes, over mutual TLS.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use reqwest::{Client, Method, RequestBuilder};
use tandem_keyring::{Keyring, node_name};

use crate::lock;

/// A node that does not complete the handshake in this time is down.
const CONNECT_TIMEOUT: Duration = Duration::from_millis(1_500);

/// For a request that sets no time of its own.
const TIMEOUT: Duration = Duration::from_secs(3_600);

/// A node closes an idle connection after 5 s. A request on one of about that age could be lost.
const IDLE_TIMEOUT: Duration = Duration::from_secs(2);

/// The HTTP client for requests from node to node.
#[derive(Debug)]
pub struct PeerClient {
    keyring: Arc<Keyring>,
    /// One for each node, which resolves the name in that node's certificate to this address.
    clients: Mutex<BTreeMap<u64, (SocketAddr, Client)>>,
}

impl PeerClient {
    /// Connects to nobody yet.
    pub fn new(keyring: Arc<Keyring>) -> Self {
        Self { keyring, clients: Mutex::default() }
    }

    /// The keys that it connects with.
    pub fn keyring(&self) -> &Arc<Keyring> {
        &self.keyring
    }

    /// A request for this path and query, to a node at its HTTP address.
    ///
    /// # Errors
    /// No client can be built.
    pub fn request(
        &self,
        method: Method,
        (node, address): (u64, SocketAddr),
        target: &str,
    ) -> reqwest::Result<RequestBuilder> {
        let url = format!("https://{}:{}{target}", node_name(node), address.port());
        let mut clients = lock(&self.clients);
        if clients.get(&node).is_none_or(|(known, _)| *known != address) {
            let client = tandem_outgoing::client(TIMEOUT)
                .direct()
                .tls(Arc::unwrap_or_clone(self.keyring.client()))
                .resolve(&node_name(node), address)
                .connect_timeout(CONNECT_TIMEOUT)
                .idle_timeout(IDLE_TIMEOUT);
            clients.insert(node, (address, client.build()?));
        }
        Ok(clients[&node].1.request(method, url))
    }
}
