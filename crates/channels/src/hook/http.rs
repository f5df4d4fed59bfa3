//! What the webhook pair, WeChat and OAuth share of HTTP: the client, bounded answers, comparing signatures.
//!
//! Follows no redirect and names no URL in an error, since URLs hold tokens. Knows no service.

use std::sync::OnceLock;
use std::time::Duration;

use reqwest::{Client, Response};
use sha2::{Digest as _, Sha256};

/// Less than any request's time, so that a host which is down is known not to have a message.
const CONNECTING_MAX: Duration = Duration::from_secs(5);

/// For a request that sets no shorter time itself.
const REQUEST_MAX: Duration = Duration::from_secs(300);

/// The most of a service's own words that agents and logs are shown.
const QUOTED_CHARACTERS_MAX: usize = 200;

/// A client that is made when it is first needed: making it reads the system's certificates.
#[derive(Debug, Default)]
pub(crate) struct Http(OnceLock<Result<Client, String>>);

impl Http {
    pub(crate) fn client(&self) -> Result<&Client, String> {
        let made = self.0.get_or_init(|| {
            tandem_outgoing::client(REQUEST_MAX)
                .connect_timeout(CONNECTING_MAX)
                .build()
                .map_err(cause)
        });
        made.as_ref().map_err(Clone::clone)
    }
}

/// The body of an answer, unless it breaks off or is longer.
pub(crate) async fn body(answer: Response, bytes_max: usize) -> Result<Vec<u8>, String> {
    tandem_outgoing::body(answer, bytes_max).await.map_err(|error| error.to_string())
}

/// What went wrong, with its causes and without the URL.
pub(crate) fn cause(error: reqwest::Error) -> String {
    tandem_outgoing::describe(&error)
}

/// Somebody else's words, as one short line.
pub(crate) fn quoted(text: &str) -> String {
    let plain = |letter: char| if letter.is_control() { ' ' } else { letter };
    text.trim().chars().take(QUOTED_CHARACTERS_MAX).map(plain).collect()
}

/// Compares two hexadecimal signatures by their hashes and to the end, so that the time tells nothing.
pub(crate) fn is_same(ours: &str, said: &str) -> bool {
    let (ours, said) = (Sha256::digest(ours), Sha256::digest(said.trim().to_ascii_lowercase()));
    ours.iter().zip(said.iter()).fold(0, |differs, (one, other)| differs | (one ^ other)) == 0
}
