//! What the webhook pair, WeChat and OAuth share of HTTP: the client, bounded answers, comparing signatures.
//!
//! Follows no redirect and names no URL in an error, since URLs hold tokens. Knows no service.

use std::error::Error as _;
use std::sync::OnceLock;
use std::time::Duration;

use reqwest::{Client, Response, Url, redirect};
use sha2::{Digest as _, Sha256};

/// Less than any request's time, so that a host which is down is known not to have a message.
const CONNECTING_MAX: Duration = Duration::from_secs(5);

/// Many servers hang up after 5 s. A message that meets that moment would have an unknown fate.
const IDLE_MAX: Duration = Duration::from_secs(3);

/// The most of a service's own words that agents and logs are shown.
const QUOTED_CHARACTERS_MAX: usize = 200;

/// A client that is made when it is first needed: making it reads the system's certificates.
#[derive(Debug, Default)]
pub(crate) struct Http(OnceLock<Result<Client, String>>);

impl Http {
    pub(crate) fn client(&self) -> Result<&Client, String> {
        let made = self.0.get_or_init(|| {
            // Another part of the node may have chosen already; either choice is good.
            let _chosen = rustls::crypto::ring::default_provider().install_default();
            let builder = || {
                Client::builder()
                    .user_agent(concat!("tandem/", env!("CARGO_PKG_VERSION")))
                    .no_proxy()
                    .connect_timeout(CONNECTING_MAX)
                    .pool_idle_timeout(IDLE_MAX)
                    .redirect(redirect::Policy::none())
            };
            builder().build().or_else(|_| builder().tls_certs_only([]).build()).map_err(cause)
        });
        made.as_ref().map_err(Clone::clone)
    }
}

/// The URL that a setting holds, or what is wrong with it.
pub(crate) fn url(key: &str, text: &str) -> Result<Url, String> {
    match Url::parse(text.trim()) {
        Ok(url) if matches!(url.scheme(), "http" | "https") => Ok(url),
        _ => Err(format!("`{key}` must be an address that begins with https:// or http://")),
    }
}

/// The body of an answer, unless it breaks off or is longer.
pub(crate) async fn body(mut answer: Response, bytes_max: usize) -> Result<Vec<u8>, String> {
    let mut body = Vec::new();
    while let Some(chunk) = answer.chunk().await.map_err(cause)? {
        if body.len() + chunk.len() > bytes_max {
            return Err(format!("it has more than {} MiB", bytes_max >> 20));
        }
        body.extend_from_slice(&chunk);
    }
    Ok(body)
}

/// What went wrong at the bottom: "connection refused" says more than "error sending request".
pub(crate) fn cause(error: reqwest::Error) -> String {
    let error = error.without_url();
    let deepest = std::iter::successors(error.source(), |cause| (*cause).source()).last();
    deepest.map_or_else(|| error.to_string(), ToString::to_string)
}

/// Somebody else's words, as one short line.
pub(crate) fn quoted(text: &str) -> String {
    let plain = |letter: char| if letter.is_control() { ' ' } else { letter };
    text.trim().chars().take(QUOTED_CHARACTERS_MAX).map(plain).collect()
}

pub(crate) fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

/// Compares two hexadecimal signatures by their hashes and to the end, so that the time tells nothing.
pub(crate) fn is_same(ours: &str, said: &str) -> bool {
    let (ours, said) = (Sha256::digest(ours), Sha256::digest(said.trim().to_ascii_lowercase()));
    ours.iter().zip(said.iter()).fold(0, |differs, (one, other)| differs | (one ^ other)) == 0
}
