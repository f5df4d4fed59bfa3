//! The HTTP client for downloads and for an outside recognizer.

use std::time::Duration;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(20);
/// The longest pause in an answer. A mirror may fetch a large file before it sends the first byte.
const READ_TIMEOUT: Duration = Duration::from_secs(300);

pub(crate) fn new() -> reqwest::Result<reqwest::Client> {
    let _already_chosen = rustls::crypto::ring::default_provider().install_default();
    let builder =
        || reqwest::Client::builder().connect_timeout(CONNECT_TIMEOUT).read_timeout(READ_TIMEOUT);
    // A machine without certificate authorities can still use plain HTTP.
    builder().build().or_else(|_| builder().tls_certs_only([]).build())
}
