//! A Google service account: reads its JSON key, and signs the assertion that is exchanged for an access token (RFC 7523).
//!
//! The claims are those of Google's client library (`google/oauth2/service_account.py`), with `sub` for domain-wide delegation.

use std::fmt;

use anyhow::{Result, anyhow};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use ring::rand::SystemRandom;
use ring::signature::{RSA_PKCS1_SHA256, RsaKeyPair};
use rustls::pki_types::PrivatePkcs8KeyDer;
use rustls::pki_types::pem::PemObject as _;
use serde::Deserialize;
use serde_json::{Value, json};

/// The scope for IMAP and SMTP (Google, "OAuth 2.0 Mechanism").
const SCOPE: &str = "https://mail.google.com/";

/// Google accepts an hour at most.
const VALID_SECONDS: i64 = 1_800;

/// The contents of a JSON key.
pub struct ServiceAccount {
    email: String,
    key: RsaKeyPair,
    pub(super) token_uri: String,
}

impl fmt::Debug for ServiceAccount {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "ServiceAccount({})", self.email)
    }
}

#[derive(Deserialize)]
struct KeyFile {
    client_email: String,
    private_key: String,
    token_uri: String,
}

impl ServiceAccount {
    /// The error quotes nothing of the key.
    pub(super) fn parse(json: &str) -> Result<Self, &'static str> {
        let file: KeyFile = serde_json::from_str(json).map_err(|_| {
            "it must be the service account's whole JSON key, on one line, with client_email, private_key and token_uri"
        })?;
        let der = PrivatePkcs8KeyDer::from_pem_slice(file.private_key.as_bytes()).ok();
        let key = der.and_then(|der| RsaKeyPair::from_pkcs8(der.secret_pkcs8_der()).ok());
        let key = key.ok_or("its private_key is not an RSA key of at least 2,048 bits")?;
        Ok(Self { email: file.client_email, key, token_uri: file.token_uri })
    }

    /// Asks the token endpoint `audience` for the mailbox of `user`.
    pub fn assertion(&self, user: &str, audience: &str) -> Result<String> {
        let now = jiff::Timestamp::now().as_second();
        let header = json!({ "alg": "RS256", "typ": "JWT" });
        let claims = json!({
            "iss": self.email, "sub": user, "aud": audience, "scope": SCOPE, "iat": now, "exp": now + VALID_SECONDS,
        });
        let text =
            [header, claims].map(|part: Value| URL_SAFE_NO_PAD.encode(part.to_string())).join(".");
        let mut signature = vec![0; self.key.public().modulus_len()];
        (self.key.sign(&RSA_PKCS1_SHA256, &SystemRandom::new(), text.as_bytes(), &mut signature))
            .map_err(|_| anyhow!("the service account's key cannot sign"))?;
        Ok(format!("{text}.{}", URL_SAFE_NO_PAD.encode(signature)))
    }
}
