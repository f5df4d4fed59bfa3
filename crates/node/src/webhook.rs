//! Signed messages to a web service of the operator's: one POST each.
//!
//! Owns the signature and the rules of the exchange. When a message is sent, and how often, is for
//! those who have something to tell.

use std::time::Duration;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use hmac::{Hmac, KeyInit as _, Mac as _};
use reqwest::header::CONTENT_TYPE;
use reqwest::{Client, RequestBuilder, redirect};
use sha2::Sha256;
use tandem_settings::clock::unix_ms;
use tandem_settings::config::types::{HttpUrl, Secret};
use tandem_store::outbox::DeliveryStatus;

use crate::routes::HostNames;

/// The signature of the body: `sha256=` and the hexadecimal HMAC-SHA-256 (RFC 2104).
const SIGNATURE: &str = "Tandem-Signature";

/// The same for every repetition of a message, and for no other message.
const DELIVERY: &str = "Tandem-Delivery";

/// Who is told.
#[derive(Clone, Debug)]
pub(crate) struct Receiver {
    client: Client,
    url: String,
    secret: Option<Secret>,
}

impl Receiver {
    /// A web service that has so long to answer each message.
    pub(crate) fn new(
        url: &HttpUrl,
        secret: Option<Secret>,
        timeout: Duration,
    ) -> Result<Self, reqwest::Error> {
        Ok(Self { client: client(timeout)?, url: url.as_str().to_owned(), secret })
    }

    /// Sends a message once.
    ///
    /// # Errors
    /// Why it is not known to have arrived, in words that may stand in a log.
    pub(crate) async fn post(&self, body: &[u8], delivery: &str) -> Result<(), String> {
        match self.deliver(body, delivery).await {
            DeliveryStatus::Accepted
            | DeliveryStatus::Named(_)
            | DeliveryStatus::Shortened(..)
            | DeliveryStatus::Altered(..) => Ok(()),
            DeliveryStatus::Refused(why)
            | DeliveryStatus::Later(why)
            | DeliveryStatus::Unknown(why) => Err(why),
        }
    }

    /// The same, for those to whom it matters whether it may have arrived.
    pub(crate) async fn deliver(&self, body: &[u8], delivery: &str) -> DeliveryStatus {
        let key = self.secret.as_ref().map(|secret| secret.reveal().as_bytes());
        let mut request = signed(self.client.post(&self.url), delivery, body, key.as_slice());
        request = request.header(DELIVERY, delivery);
        if let Some(secret) = &self.secret {
            request = request.header(SIGNATURE, signature(secret, body));
        }
        // The URL may hold a token of the operator's: it does not go into the log.
        let said = |error: reqwest::Error| error.without_url().to_string();
        let status = match request.send().await {
            Ok(answer) => answer.status(),
            Err(error) if error.is_connect() => return DeliveryStatus::Later(said(error)),
            Err(error) => return DeliveryStatus::Unknown(said(error)),
        };
        let why = format!("it answered {status}");
        match status.as_u16() {
            200..=299 => DeliveryStatus::Accepted,
            // A wrong address or secret is mended within the day.
            300..=399 | 401 | 408 | 429 | 503 => DeliveryStatus::Later(why),
            400..=499 => DeliveryStatus::Refused(why),
            _ => DeliveryStatus::Unknown(why),
        }
    }
}

/// Gives a request its body and the headers of Standard Webhooks, with one signature for each key.
pub fn signed(
    request: RequestBuilder,
    id: &str,
    body: &[u8],
    keys: &[impl AsRef<[u8]>],
) -> RequestBuilder {
    let now = unix_ms() / 1_000;
    let content = [format!("{id}.{now}.").as_bytes(), body].concat();
    let sign = |key: &[u8]| format!("v1,{}", BASE64_STANDARD.encode(hmac(key, &content)));
    let signatures: Vec<_> = keys.iter().map(|key| sign(key.as_ref())).collect();
    let mut request = request.header("webhook-id", id).header("webhook-timestamp", now);
    if !signatures.is_empty() {
        request = request.header("webhook-signature", signatures.join(" "));
    }
    request.header(CONTENT_TYPE, "application/json").body(body.to_vec())
}

fn hmac(key: &[u8], content: &[u8]) -> Vec<u8> {
    let mac = Hmac::<Sha256>::new_from_slice(key).expect("HMAC takes a key of any length");
    mac.chain_update(content).finalize().into_bytes().to_vec()
}

/// Compares signatures of the two, so that the time which it takes tells nothing.
pub(crate) fn is_signed(secret: &Secret, body: &[u8], said: &str) -> bool {
    let blind = |text: &str| signature(secret, text.as_bytes());
    blind(&signature(secret, body)) == blind(&said.to_ascii_lowercase())
}

/// A client that follows no redirect and uses no proxy.
pub fn client(timeout: Duration) -> Result<Client, reqwest::Error> {
    // Another part of the node may have chosen already; either choice is good.
    let _chosen = rustls::crypto::ring::default_provider().install_default();
    let builder = || {
        Client::builder()
            .user_agent(concat!("tandem/", env!("CARGO_PKG_VERSION")))
            .no_proxy()
            .dns_resolver(HostNames::default())
            .timeout(timeout)
            // A signed message is for the one who is configured.
            .redirect(redirect::Policy::none())
    };
    builder().build().or_else(|_| builder().tls_certs_only([]).build())
}

fn signature(secret: &Secret, body: &[u8]) -> String {
    let mac = hmac(secret.reveal().as_bytes(), body);
    let hex = |byte: &u8| format!("{byte:02x}");
    format!("sha256={}", mac.iter().map(hex).collect::<String>())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_body_is_signed_as_rfc_4231_has_it() {
        // Test case 2 of RFC 4231 §4.3.
        let signed = signature(&Secret::new("Jefe"), b"what do ya want for nothing?");
        let known = "sha256=5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843";
        assert_eq!(signed, known);
    }
}
