//! Status notifications to the service manager, in the protocol of systemd's `Type=notify`.
//!
//! Also extends the timeout, so that a slow start or stop is not mistaken for a hang. Nothing is sent unless `NOTIFY_SOCKET` is
//! set.

use std::os::linux::net::SocketAddrExt as _;
use std::os::unix::net::{SocketAddr, UnixDatagram};
use std::time::Duration;

/// How long the service manager waits for the next notification before it ends the process.
const TIMEOUT: Duration = Duration::from_secs(30);

/// The interval between notifications during a long start or stop.
const EVERY: Duration = Duration::from_secs(5);

/// The node takes calls, or stands by to take them.
pub fn ready(status: &str) {
    say(&format!("READY=1\nSTATUS={status}"));
}

/// The node was asked to stop, and is handing over its calls.
pub fn stopping() {
    say("STOPPING=1\nSTATUS=handing over calls");
}

/// Keeps extending the timeout until it is dropped. Reading a long log takes minutes, and calls that no node takes over
/// continue for up to `[node] drain_seconds`. If the node hangs, so does this, and the timeout expires.
#[derive(Debug)]
pub struct TakesTime(tokio::task::JoinHandle<()>);

impl TakesTime {
    /// Starts extending the timeout.
    #[must_use]
    pub fn begin() -> Self {
        Self(tokio::spawn(async {
            loop {
                say(&format!("EXTEND_TIMEOUT_USEC={}", TIMEOUT.as_micros()));
                tokio::time::sleep(EVERY).await;
            }
        }))
    }
}

impl Drop for TakesTime {
    fn drop(&mut self) {
        self.0.abort();
    }
}

fn say(words: &str) {
    let Some(to) = std::env::var_os("NOTIFY_SOCKET") else { return };
    let to = to.as_encoded_bytes();
    let address = match to.strip_prefix(b"@") {
        Some(name) => SocketAddr::from_abstract_name(name),
        None => SocketAddr::from_pathname(std::path::Path::new(&*String::from_utf8_lossy(to))),
    };
    let said = address
        .and_then(|address| UnixDatagram::unbound()?.send_to_addr(words.as_bytes(), &address));
    if let Err(error) = said {
        tracing::warn!(%error, "the service manager cannot be told: {words}");
    }
}
