//! The HTTP client for webhooks.

use std::time::Duration;

use reqwest::Client;
use tandem_dns::HostNames;

/// A client that resolves names without blocking a thread.
pub fn client(timeout: Duration) -> Result<Client, reqwest::Error> {
    // Connecting ends first, and then we know that nothing was sent.
    let connecting = timeout.mul_f32(0.9);
    tandem_outgoing::client(timeout)
        .connect_timeout(connecting)
        .resolver(HostNames::default())
        .build()
}
