//! Signed messages to a web service of the operator's: one POST each.
//!
//! Owns the signature and the rules of the exchange. When a message is sent, and how often, is for
//! those who have something to tell.

use std::time::Duration;

use hmac::{Hmac, KeyInit as _, Mac as _};
use reqwest::header::CONTENT_TYPE;
use reqwest::{Client, redirect};
use sha2::Sha256;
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
        let mut request = self.client.post(&self.url).header(CONTENT_TYPE, "application/json");
        request = request.header(DELIVERY, delivery);
        if let Some(secret) = &self.secret {
            request = request.header(SIGNATURE, signature(secret, body));
        }
        // The URL may hold a token of the operator's: it does not go into the log.
        let said = |error: reqwest::Error| error.without_url().to_string();
        let status = match request.body(body.to_vec()).send().await {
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

/// Compares signatures of the two, so that the time which it takes tells nothing.
pub(crate) fn is_signed(secret: &Secret, body: &[u8], said: &str) -> bool {
    let blind = |text: &str| signature(secret, text.as_bytes());
    blind(&signature(secret, body)) == blind(&said.to_ascii_lowercase())
}

fn client(timeout: Duration) -> Result<Client, reqwest::Error> {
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
    let mut mac = Hmac::<Sha256>::new_from_slice(secret.reveal().as_bytes())
        .expect("HMAC takes a key of any length");
    mac.update(body);
    let hex = |byte: &u8| format!("{byte:02x}");
    format!("sha256={}", mac.finalize().into_bytes().iter().map(hex).collect::<String>())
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
