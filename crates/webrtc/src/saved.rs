//! What a page keeps for its next phone: sealed, so that nobody makes up a call.
//!
//! The seal is of the cluster: every node opens what another one closed. What is inside is no secret
//! from the person whose call it is, and goes nowhere else.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use hmac::{Hmac, KeyInit as _, Mac as _};
use serde::{Deserialize, Serialize};
use sha2::Sha256;
use tandem_center::AgentId;

use crate::line::SavedLine;

/// What the key is for, so that no other use of the secret has the same key.
const PURPOSE: &[u8] = b"tandem browser phone 1";

/// How long a call can go on behind its page: longer than a person reloads one.
const HOLDS_MS: u64 = 60_000;

/// Bytes of the seal.
const SEAL: usize = 32;

/// The key that closes and opens, and those that only open, while the secret is changed.
#[derive(Clone)]
pub(crate) struct Seal(Vec<[u8; SEAL]>);

impl std::fmt::Debug for Seal {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Seal(…)")
    }
}

#[derive(Serialize, Deserialize)]
struct Saved<L> {
    agent: String,
    /// Of the page's clock nothing is known; of the nodes' it is known that they hardly differ.
    until_ms: u64,
    line: L,
}

impl Seal {
    /// Of a cluster; without a secret, of this process.
    pub(crate) fn new(secrets: &[&[u8]]) -> Self {
        let random: [u8; SEAL] = rand::random();
        let own: &[&[u8]] = &[&random];
        let secrets = if secrets.is_empty() { own } else { secrets };
        let key = |secret: &&[u8]| mac(secret, PURPOSE).finalize().into_bytes().into();
        Self(secrets.iter().map(key).collect())
    }

    /// For the page. It is said anew before it is too old.
    pub(crate) fn close(&self, agent: &AgentId, now_ms: u64, line: &SavedLine) -> Option<String> {
        let (agent, until_ms) = (agent.to_string(), now_ms + HOLDS_MS);
        let mut bytes = postcard::to_vec(&Saved { agent, until_ms, line }).ok()?;
        let seal = mac(self.0.first()?, &bytes).finalize().into_bytes();
        bytes.extend_from_slice(&seal);
        Some(URL_SAFE_NO_PAD.encode(bytes))
    }

    /// The call of this agent; none if it is another's, too old, or not of this cluster.
    pub(crate) fn open(&self, agent: &AgentId, now_ms: u64, text: &str) -> Option<SavedLine> {
        let bytes = URL_SAFE_NO_PAD.decode(text).ok()?;
        let (bytes, seal) = bytes.split_at_checked(bytes.len().checked_sub(SEAL)?)?;
        let by = |key: &[u8; SEAL]| mac(key, bytes).verify_slice(seal).is_ok();
        self.0.iter().any(by).then_some(())?;
        let kept: Saved<SavedLine> = postcard::from_bytes(bytes).ok()?;
        (kept.agent == agent.as_str() && now_ms < kept.until_ms).then_some(kept.line)
    }
}

fn mac(key: &[u8], message: &[u8]) -> Hmac<Sha256> {
    let mac = Hmac::new_from_slice(key).expect("HMAC takes keys of any length");
    mac.chain_update(message)
}
