//! Tokens: what a log-in gives, and every node of the cluster accepts.
//!
//! JSON Web Tokens (RFC 7519) signed with HMAC-SHA256 under a key that is derived from the
//! cluster's secret. Only the one header that is written here is accepted, so no token chooses
//! its own algorithm. A token says who somebody is until it expires; what they may is looked up each
//! time, and whether their password is still the one that they logged in with (see `rights`).

use std::io::{self, Write as _};
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::Path;
use std::{fmt, fs};

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use hmac::{Hmac, KeyInit as _, Mac as _};
use rand::RngExt as _;
use serde::{Deserialize, Serialize};
use sha2::Sha256;
use tandem_center::{AgentId, Millis};
use thiserror::Error;

use super::words::Role;

/// `{"alg":"HS256","typ":"JWT"}`.
const HEADER: &str = "eyJhbGciOiJIUzI1NiIsInR5cCI6IkpXVCJ9";

/// What the key is for, so that no other use of the secret has the same key.
const PURPOSE: &[u8] = b"tandem api token 1";

/// Bytes of the mark of a password: enough that no two of one person are alike.
const MARK_BYTES: usize = 9;

/// Bytes of the secret that a node without one keeps for itself.
const KEPT_BYTES: usize = 32;

/// Bytes of a token. A longer one is refused before anything is computed.
const TOKEN_BYTES_MAX: usize = 1024;

/// The key that signs tokens, and another one whose tokens are good, too, while the secret is changed.
#[derive(Clone)]
pub struct TokenKey {
    own: [u8; 32],
    other: Option<[u8; 32]>,
}

impl fmt::Debug for TokenKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("TokenKey(…)")
    }
}

/// Who a token is of, and until when it holds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Claims {
    /// The name.
    #[serde(rename = "sub")]
    pub agent: String,
    /// What the person may do.
    pub role: Role,
    /// Until when, in seconds of Unix time.
    #[serde(rename = "exp")]
    pub expires: u64,
    /// When the session ends, however often the token is renewed, in seconds of Unix time. Single sign-on sets it.
    #[serde(rename = "end", default, skip_serializing_if = "Option::is_none")]
    pub session_ends: Option<u64>,
    /// The id of the session, which renewed tokens keep. Tokens of version 5 have none, and count as one session.
    #[serde(rename = "sid", default)]
    pub session: u64,
}

/// What a token says.
#[derive(Debug, Serialize, Deserialize)]
struct Said {
    #[serde(flatten)]
    claims: Claims,
    /// The mark of the password. Older nodes write none.
    #[serde(rename = "pwd", default, skip_serializing_if = "Option::is_none")]
    password: Option<String>,
}

/// Why a token is not accepted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
pub enum TokenError {
    /// Not signed by this cluster.
    #[error("the token is not of this cluster")]
    Wrong,
    /// It held until lately.
    #[error("the token has expired")]
    Expired,
}

impl TokenKey {
    /// The key of a cluster.
    #[must_use]
    pub fn from_secret(secret: &[u8]) -> Self {
        Self { own: mac(secret, PURPOSE).finalize().into_bytes().into(), other: None }
    }

    /// What was signed with this secret is good, too.
    #[must_use]
    pub fn or(self, secret: &[u8]) -> Self {
        Self { other: Some(Self::from_secret(secret).own), ..self }
    }

    /// The key of a node without a secret: people stay logged in when it is started again.
    ///
    /// # Errors
    /// As [`kept_secret`].
    pub fn kept(data: &Path) -> io::Result<Self> {
        kept_secret(data).map(|secret| Self::from_secret(&secret))
    }

    /// A key of this process alone: tokens end with it.
    #[must_use]
    pub fn random() -> Self {
        Self { own: rand::rng().random(), other: None }
    }

    /// A token for somebody, whatever becomes of their password.
    #[must_use]
    pub fn sign(&self, claims: &Claims) -> String {
        self.sign_said(&Said { claims: claims.clone(), password: None })
    }

    /// A token that ends with the password of which this is the hash.
    pub fn sign_for(&self, claims: &Claims, hash: &str) -> String {
        self.sign_said(&Said { claims: claims.clone(), password: Some(mark_by(&self.own, hash)) })
    }

    /// Whether a token's mark is that of this password's hash.
    pub fn is_mark(&self, mark: &str, hash: &str) -> bool {
        self.keys().any(|key| mark_by(key, hash) == mark)
    }

    /// Signs a value that a browser keeps and may read. It opens only for the same purpose, and is never a token.
    pub fn seal(&self, purpose: &str, value: &impl Serialize) -> String {
        let text = URL_SAFE_NO_PAD.encode(serde_json::to_vec(value).expect("it has a JSON form"));
        let signature = mac(&self.own, format!("seal {purpose} {text}").as_bytes()).finalize();
        format!("{text}.{}", URL_SAFE_NO_PAD.encode(signature.into_bytes()))
    }

    /// The value, if a node of this cluster has sealed it for this purpose.
    pub fn unseal<T: serde::de::DeserializeOwned>(&self, purpose: &str, sealed: &str) -> Option<T> {
        let (text, signature) = sealed.split_once('.')?;
        let signature = URL_SAFE_NO_PAD.decode(signature).ok()?;
        let signed = format!("seal {purpose} {text}");
        self.keys().find(|key| mac(*key, signed.as_bytes()).verify_slice(&signature).is_ok())?;
        serde_json::from_slice(&URL_SAFE_NO_PAD.decode(text).ok()?).ok()
    }

    fn keys(&self) -> impl Iterator<Item = &[u8; 32]> {
        std::iter::once(&self.own).chain(&self.other)
    }

    fn sign_said(&self, said: &Said) -> String {
        let claims = serde_json::to_vec(said).expect("claims are text and numbers");
        let signed = format!("{HEADER}.{}", URL_SAFE_NO_PAD.encode(claims));
        let signature = mac(&self.own, signed.as_bytes()).finalize().into_bytes();
        format!("{signed}.{}", URL_SAFE_NO_PAD.encode(signature))
    }

    /// Who the token is of, if it is genuine and holds at `now`.
    pub fn verify(&self, token: &str, now: Millis) -> Result<Claims, TokenError> {
        self.read(token, now).map(|(claims, _)| claims)
    }

    /// The same, with the mark of the password if it has one.
    pub fn read(&self, token: &str, now: Millis) -> Result<(Claims, Option<String>), TokenError> {
        if token.len() > TOKEN_BYTES_MAX {
            return Err(TokenError::Wrong);
        }
        let (signed, signature) = token.rsplit_once('.').ok_or(TokenError::Wrong)?;
        let (header, claims) = signed.split_once('.').ok_or(TokenError::Wrong)?;
        let signature = URL_SAFE_NO_PAD.decode(signature).map_err(|_| TokenError::Wrong)?;
        let by = |key: &[u8; 32]| mac(key, signed.as_bytes()).verify_slice(&signature).is_ok();
        if header != HEADER || !self.keys().any(by) {
            return Err(TokenError::Wrong);
        }
        let claims = URL_SAFE_NO_PAD.decode(claims).map_err(|_| TokenError::Wrong)?;
        let said = serde_json::from_slice(&claims).map_err(|_| TokenError::Wrong)?;
        let Said { claims, password } = said;
        if claims.expires <= now.0 / 1000 {
            return Err(TokenError::Expired);
        }
        AgentId::parse(&claims.agent).map_err(|_| TokenError::Wrong)?;
        Ok((claims, password))
    }
}

impl Claims {
    /// Of a session without an id or an end.
    #[must_use]
    pub fn new(agent: String, role: Role, expires: u64) -> Self {
        Self { agent, role, expires, session_ends: None, session: 0 }
    }

    /// The name as an id. [`TokenKey::verify`] has checked it.
    #[must_use]
    pub fn agent_id(&self) -> AgentId {
        AgentId::parse(&self.agent).expect("verified claims hold a valid name")
    }
}

/// What a node without a secret keeps in its data directory in place of one, for what people's pages must find again
/// when it is started anew: who is logged in, and the call of the page's phone.
///
/// # Errors
/// The file cannot be read or written.
pub fn kept_secret(data: &Path) -> io::Result<Vec<u8>> {
    let file = data.join("token-key");
    match fs::read(&file) {
        Ok(secret) if secret.len() == KEPT_BYTES => return Ok(secret),
        // A power cut may have left part of one, which nobody has a token of.
        Ok(_) => fs::remove_file(&file)?,
        Err(error) if error.kind() == io::ErrorKind::NotFound => (),
        Err(error) => return Err(error),
    }
    let secret: [u8; KEPT_BYTES] = rand::rng().random();
    let mut to = fs::OpenOptions::new().write(true).create_new(true).mode(0o600).open(&file)?;
    to.write_all(&secret)?;
    Ok(secret.to_vec())
}

/// What tells a password's hash from others, and says nothing else of it.
fn mark_by(key: &[u8], hash: &str) -> String {
    let mark = mac(key, b"password").chain_update(hash).finalize().into_bytes();
    URL_SAFE_NO_PAD.encode(&mark[..MARK_BYTES])
}

fn mac(key: &[u8], message: &[u8]) -> Hmac<Sha256> {
    let mac = Hmac::new_from_slice(key).expect("HMAC takes keys of any length");
    mac.chain_update(message)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn claims() -> Claims {
        Claims::new("ana".to_owned(), Role::Supervisor, 1_000)
    }

    #[test]
    fn a_token_holds_on_every_node_of_the_cluster_until_it_expires() {
        let token = TokenKey::from_secret(b"secret of the cluster").sign(&claims());
        let other_node = TokenKey::from_secret(b"secret of the cluster");
        assert_eq!(other_node.verify(&token, Millis(999_999)), Ok(claims()));
        assert_eq!(other_node.verify(&token, Millis(1_000_000)), Err(TokenError::Expired));
        let changed = TokenKey::from_secret(b"new").or(b"secret of the cluster");
        assert_eq!(changed.verify(&token, Millis(999_000)), Ok(claims()));
        let other_cluster = TokenKey::from_secret(b"secret of another");
        assert_eq!(other_cluster.verify(&token, Millis(0)), Err(TokenError::Wrong));
    }

    #[test]
    fn a_changed_token_is_refused() {
        let key = TokenKey::random();
        let token = key.sign(&claims());
        for position in 0..token.len() {
            let mut changed = token.clone().into_bytes();
            changed[position] = if changed[position] == b'A' { b'B' } else { b'A' };
            let changed = String::from_utf8(changed).unwrap();
            // The last character carries two bits that base64 does not use; strict decoding
            // refuses them, too.
            assert_eq!(key.verify(&changed, Millis(0)), Err(TokenError::Wrong), "{position}");
        }
        for wrong in ["", ".", "..", "a.b.c", &"x".repeat(5_000)] {
            assert_eq!(key.verify(wrong, Millis(0)), Err(TokenError::Wrong));
        }
    }

    #[test]
    fn a_token_without_a_signature_is_refused() {
        let key = TokenKey::random();
        let none = URL_SAFE_NO_PAD.encode(r#"{"alg":"none","typ":"JWT"}"#);
        let claims = URL_SAFE_NO_PAD.encode(serde_json::to_vec(&claims()).unwrap());
        assert_eq!(key.verify(&format!("{none}.{claims}."), Millis(0)), Err(TokenError::Wrong));
    }
}
