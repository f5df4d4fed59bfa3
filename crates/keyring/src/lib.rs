//! Certificates and keys for the links between nodes. Opens no socket and stores nothing.
//!
//! Connections use mutual TLS 1.3 under a certificate authority that is derived from the cluster's secret (`certificates`).
//! Datagrams use keys that are exported from those connections (`datagrams`).
//!
//! Releases of format version 4 cannot encrypt. A node sends in clear only while the cluster's version is below 5, and only to a
//! peer that has itself connected in clear and proved the secret. So whoever merely disturbs TLS causes no downgrade.

mod certificates;
mod datagrams;
mod sealer;

use std::borrow::Cow;
use std::collections::BTreeSet;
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
    plain: Mutex<Plain>,
}

/// Which links may be unencrypted.
#[derive(Debug, PartialEq, Eq)]
enum Plain {
    /// None, until the node has replayed its log and knows the cluster's version.
    Undecided,
    /// Those to these peers, which run an older release.
    With(BTreeSet<u64>),
    Never,
    /// See [`Keyring::of_version_4`].
    Always,
}

impl std::fmt::Debug for Keyring {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Keyring").field("plain", &self.plain).finish_non_exhaustive()
    }
}

impl Keyring {
    /// The node's certificate is issued under the first secret, and peers may use any of them. Without a secret it trusts nobody.
    /// Nodes with different recovery codes do not trust each other.
    pub fn new(node: u64, secrets: &[&[u8]], recovery: Option<&str>) -> Self {
        let (client, server) = certificates::configure(node, secrets, recovery.unwrap_or_default());
        Self {
            client,
            server,
            sessions: Sessions::new(node).into(),
            plain: Mutex::new(Plain::Undecided),
        }
    }

    /// Encrypts nothing, like a release of version 4. For tests and benchmarks: no configuration selects it.
    pub fn of_version_4() -> Self {
        Self { plain: Mutex::new(Plain::Always), ..Self::new(0, &[], None) }
    }

    /// False only for [`Self::of_version_4`].
    pub fn has_tls(&self) -> bool {
        *lock(&self.plain) != Plain::Always
    }

    /// For connections to a [`node_name`].
    pub fn client(&self) -> Arc<ClientConfig> {
        Arc::clone(&self.client)
    }

    /// For connections from other nodes.
    pub fn server(&self) -> Arc<ServerConfig> {
        Arc::clone(&self.server)
    }

    /// Follows the cluster's version. Once encryption is required, it stays so.
    pub fn set_required(&self, is_required: bool) {
        let mut plain = lock(&self.plain);
        match (&*plain, is_required) {
            (Plain::Undecided, false) => *plain = Plain::With(BTreeSet::new()),
            (Plain::Undecided | Plain::With(_), true) => {
                tracing::info!("unencrypted links between nodes are refused");
                *plain = Plain::Never;
            }
            (Plain::With(_), false) | (Plain::Never | Plain::Always, _) => (),
        }
    }

    /// Whether every member is known to encrypt.
    pub fn is_required(&self) -> bool {
        *lock(&self.plain) == Plain::Never
    }

    /// Whether unencrypted traffic is accepted if it proves the secret.
    pub fn accepts_plain(&self) -> bool {
        matches!(*lock(&self.plain), Plain::With(_) | Plain::Always)
    }

    /// Notes that a peer has connected in clear and proved the secret.
    pub fn note_plain(&self, peer: u64) {
        if let Plain::With(peers) = &mut *lock(&self.plain)
            && peers.insert(peer)
        {
            tracing::warn!(
                node = peer,
                "links to this node are not encrypted until it is upgraded"
            );
        }
    }

    /// Whether traffic to this peer goes in clear.
    pub fn is_plain(&self, peer: u64) -> bool {
        match &*lock(&self.plain) {
            Plain::With(peers) => peers.contains(&peer),
            Plain::Always => true,
            Plain::Undecided | Plain::Never => false,
        }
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
        let peer = session.peer;
        lock(&self.sessions).sending.insert(peer, session);
        if let Plain::With(peers) = &mut *lock(&self.plain) {
            peers.remove(&peer);
        }
    }

    /// Drops the datagram keys of a peer whose process has been replaced by another.
    pub fn forget(&self, peer: u64) {
        lock(&self.sessions).remove(peer);
    }

    /// A datagram as it goes to this peer. `None` if there has been no connection with it yet.
    pub fn seal(&self, peer: u64, bytes: &[u8]) -> Option<Vec<u8>> {
        if self.is_plain(peer) {
            return Some(bytes.to_vec());
        }
        let session = Arc::clone(lock(&self.sessions).sending.get(&peer)?);
        session.seal(bytes)
    }

    /// The content of a datagram, unless it is forged or replayed. During an upgrade, unencrypted ones pass unchanged,
    /// so the content must carry its own proof.
    pub fn open<'a>(&self, datagram: &'a [u8]) -> Option<Cow<'a, [u8]>> {
        let session = lock(&self.sessions).of(datagram);
        match session {
            Some(session) => session.open(datagram).map(Cow::Owned),
            None => self.accepts_plain().then_some(datagram.into()),
        }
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
