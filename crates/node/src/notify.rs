//! What a node says to whoever started it, in the protocol of systemd's `Type=notify`.
//!
//! Owns the messages, and that a start or an end which goes on is not taken for one that hangs. Where nobody
//! listens (`NOTIFY_SOCKET` is not set) nothing is said.

use std::os::linux::net::SocketAddrExt as _;
use std::os::unix::net::{SocketAddr, UnixDatagram};
use std::time::Duration;

/// How long the service manager waits for the next word before it ends the process.
const TIMEOUT: Duration = Duration::from_secs(30);

/// Between two words of something that takes its time.
const EVERY: Duration = Duration::from_secs(5);

/// The node takes calls, or stands by to take them.
pub fn ready(status: &str) {
    say(&format!("READY=1\nSTATUS={status}"));
}

/// The node was told to end, and hands over its calls.
pub fn stopping() {
    say("STOPPING=1\nSTATUS=handing over calls");
}

/// Asks for more time again and again until it is dropped: reading a long log takes minutes, and calls that nobody
/// takes over go on for as long as `[node] drain_seconds` says. When the node hangs, so does this, and the patience ends.
#[derive(Debug)]
pub struct TakesTime(tokio::task::JoinHandle<()>);

impl TakesTime {
    /// From now on.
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
