//! The other members that store files, and signed HTTP requests to them.
//!
//! Remembers which of them have stopped answering. The node says who is a member.

use std::collections::BTreeMap;
use std::io;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use reqwest::header::{AUTHORIZATION, CONTENT_TYPE};
use reqwest::{Method, StatusCode};
use tandem_keyring::Keyring;
use thiserror::Error;

use crate::peer_client::PeerClient;
use crate::signature::{Asked, PeerKey};
use crate::{CHUNK_BYTES, lock, unix_ms};

/// The members of a cluster that store files.
#[derive(Clone, Debug)]
pub struct Cluster {
    /// Each member and its HTTP address, if that is known.
    pub members: Vec<(u64, Option<SocketAddr>)>,
    /// The key that they sign requests with.
    pub key: PeerKey,
    /// The certificates of their connections.
    pub keyring: Arc<Keyring>,
}

/// Why a request to another node failed.
#[derive(Debug, Error)]
pub enum PeerError {
    /// It is not a member, or its HTTP address is not known.
    #[error("node {0} has no HTTP address in [[cluster.member]]")]
    NoAddress(u64),
    /// It cannot be reached, or is too slow.
    #[error("it cannot be reached: {}", root_cause(.0))]
    Unreachable(#[from] reqwest::Error),
    /// It answered with an error.
    #[error("it answered {0}: {1}")]
    Refused(StatusCode, String),
    /// Its answer is too long or cannot be parsed.
    #[error("its answer is not understood")]
    Garbled,
}

/// reqwest's own message hides the cause, such as a certificate of another cluster.
fn root_cause(error: &dyn std::error::Error) -> String {
    error.source().map_or_else(|| error.to_string(), root_cause)
}

impl From<PeerError> for io::Error {
    fn from(error: PeerError) -> Self {
        Self::other(error)
    }
}

/// The other members. A node without a cluster secret has none.
#[derive(Debug)]
pub struct Peers {
    node: u64,
    signer: Option<(PeerKey, PeerClient)>,
    others: Mutex<BTreeMap<u64, Option<SocketAddr>>>,
    /// Members that did not answer the last request, and since when they do not.
    silent: Mutex<BTreeMap<u64, Instant>>,
}

impl Peers {
    pub(crate) fn alone(node: u64) -> Self {
        Self { node, signer: None, others: Mutex::default(), silent: Mutex::default() }
    }

    pub(crate) fn new(node: u64, cluster: Cluster) -> Self {
        let client = PeerClient::new(cluster.keyring);
        let peers = Self { signer: Some((cluster.key, client)), ..Self::alone(node) };
        peers.set(cluster.members);
        peers
    }

    /// Replaces the members, and returns whether they have changed.
    pub(crate) fn set(&self, members: Vec<(u64, Option<SocketAddr>)>) -> bool {
        let others: BTreeMap<_, _> =
            members.into_iter().filter(|(id, _)| *id != self.node).collect();
        lock(&self.silent).retain(|id, _| others.contains_key(id));
        let mut known = lock(&self.others);
        let has_changed = *known != others;
        *known = others;
        has_changed
    }

    /// The other members. The list begins after this node, so that each node copies to a different
    /// one, and ends with those that did not answer last time.
    pub fn others(&self) -> Vec<u64> {
        let mut others: Vec<u64> = lock(&self.others).keys().copied().collect();
        let silent = lock(&self.silent);
        others.sort_by_key(|id| (silent.contains_key(id), *id < self.node, *id));
        others
    }

    /// For how long a member has not answered.
    pub(crate) fn silent_for(&self, node: u64) -> Duration {
        lock(&self.silent).get(&node).map_or(Duration::ZERO, Instant::elapsed)
    }

    /// The node that signed a request, if the signature is valid.
    pub fn verify(&self, authorization: &str, asked: &Asked<'_>) -> Option<u64> {
        self.signer.as_ref()?.0.verify(authorization, unix_ms(), asked)
    }

    /// Sends a signed request: a POST with this JSON body, or a GET without one. Returns the status
    /// and the body of a successful answer, at most [`CHUNK_BYTES`].
    ///
    /// # Errors
    /// The node does not answer in time, or answers with an error.
    pub async fn call(
        &self,
        node: u64,
        target: &str,
        body: Option<Vec<u8>>,
        timeout: Duration,
    ) -> Result<(u16, Vec<u8>), PeerError> {
        let answer = self.send(node, target, body, timeout).await;
        match &answer {
            Ok(_) => drop(lock(&self.silent).remove(&node)),
            Err(_) => drop(lock(&self.silent).entry(node).or_insert_with(Instant::now)),
        }
        answer
    }

    async fn send(
        &self,
        node: u64,
        target: &str,
        body: Option<Vec<u8>>,
        timeout: Duration,
    ) -> Result<(u16, Vec<u8>), PeerError> {
        let address = lock(&self.others).get(&node).copied().flatten();
        let (address, (key, client)) =
            address.zip(self.signer.as_ref()).ok_or(PeerError::NoAddress(node))?;
        let method = if body.is_some() { Method::POST } else { Method::GET };
        let body = body.unwrap_or_default();
        let asked = Asked { method: method.as_str(), target, body: &body };
        let signature = key.sign(self.node, unix_ms(), &asked);
        let request = client.request(method, (node, address), target)?.timeout(timeout);
        let request =
            request.header(AUTHORIZATION, signature).header(CONTENT_TYPE, "application/json");
        let mut answer = request.body(body).send().await?;
        let mut body = Vec::new();
        while let Some(chunk) = answer.chunk().await? {
            if (body.len() + chunk.len()) as u64 > CHUNK_BYTES {
                return Err(PeerError::Garbled);
            }
            body.extend_from_slice(&chunk);
        }
        if answer.status().is_success() {
            return Ok((answer.status().as_u16(), body));
        }
        let text = String::from_utf8_lossy(&body[..body.len().min(300)]).into_owned();
        Err(PeerError::Refused(answer.status(), text))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn members_are_tried_in_a_ring_and_silent_ones_last() {
        let key = PeerKey::from_secret(b"secret");
        let peers = Peers::new(
            2,
            Cluster {
                members: vec![(2, None)],
                key,
                keyring: Arc::new(Keyring::new(2, &[], None)),
            },
        );
        assert_eq!(peers.others(), [0_u64; 0]);
        let members = vec![(2, None), (1, None), (3, None), (4, None)];
        assert!(peers.set(members.clone()) && !peers.set(members));
        assert_eq!(peers.others(), [3, 4, 1]);
        let answer = peers.call(3, "/", None, Duration::from_secs(1)).await;
        assert!(matches!(answer, Err(PeerError::NoAddress(3))));
        assert_eq!(peers.others(), [4, 1, 3]);
    }
}
