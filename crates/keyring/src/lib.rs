//! Certificates and keys for the links between nodes. Opens no socket and stores nothing.
//!
//! Connections use mutual TLS 1.3 under a certificate authority that is derived from the cluster's secret (`certificates`).
//! Datagrams use keys that are exported from those connections (`datagrams`).

mod certificates;
mod datagrams;
mod sealer;

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use ring::rand::{SecureRandom as _, SystemRandom};
use rustls::{ClientConfig, Connection, ServerConfig};

pub use certificates::{is_certificate_of, is_node_name, node_name};
use datagrams::Sessions;
pub use datagrams::{OVERHEAD_BYTES, Session};
pub use sealer::Sealer;

/// What one node needs to talk to the others.
pub struct Keyring {
    client: Arc<ClientConfig>,
    server: Arc<ServerConfig>,
    sessions: Mutex<Sessions>,
}

impl std::fmt::Debug for Keyring {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Keyring").finish_non_exhaustive()
    }
}

impl Keyring {
    /// The node's certificate is issued under the first secret, and peers may use any of them. Without a secret it trusts nobody.
    /// Nodes with different recovery codes do not trust each other.
    pub fn new(node: u64, secrets: &[&[u8]], recovery: Option<&str>) -> Self {
        let (client, server) = certificates::configure(node, secrets, recovery.unwrap_or_default());
        Self { client, server, sessions: Sessions::new(node).into() }
    }

    /// For connections to a [`node_name`].
    pub fn client(&self) -> Arc<ClientConfig> {
        Arc::clone(&self.client)
    }

    /// For connections from other nodes.
    pub fn server(&self) -> Arc<ServerConfig> {
        Arc::clone(&self.server)
    }

    /// Accepts datagrams under the keys of this connection from now on.
    ///
    /// # Errors
    /// The handshake is not complete.
    pub fn receive_with(&self, peer: u64, tls: &Connection) -> Result<Arc<Session>, rustls::Error> {
        let session = Arc::new(Session::new(peer, tls)?);
        lock(&self.sessions).add(Arc::clone(&session));
        Ok(session)
    }

    /// Sends datagrams under these keys from now on. The peer must already accept them.
    pub fn send_with(&self, session: Arc<Session>) {
        lock(&self.sessions).sending.insert(session.peer, session);
    }

    /// Drops the datagram keys of a peer whose process has been replaced by another.
    pub fn forget(&self, peer: u64) {
        lock(&self.sessions).remove(peer);
    }

    /// A datagram as it goes to this peer. `None` if there has been no connection with it yet.
    pub fn seal(&self, peer: u64, bytes: &[u8]) -> Option<Vec<u8>> {
        let session = Arc::clone(lock(&self.sessions).sending.get(&peer)?);
        session.seal(bytes)
    }

    /// The content of a datagram, unless it is forged or replayed.
    pub fn open(&self, datagram: &[u8]) -> Option<Vec<u8>> {
        let session = lock(&self.sessions).of(datagram)?;
        session.open(datagram)
    }
}

fn random<const N: usize>() -> [u8; N] {
    let mut bytes = [0; N];
    SystemRandom::new().fill(&mut bytes).expect("the system has random numbers");
    bytes
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

#[cfg(test)]
mod tests;
