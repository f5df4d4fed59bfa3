//! A message that is sent again until it is answered (RFC 3261 §17.1), and when it is due.

use std::net::SocketAddr;
use std::time::{Duration, Instant};

/// T1 of RFC 3261 §17.1.1.1.
const T1: Duration = Duration::from_millis(500);

/// T2: the longest pause between retransmissions of anything but an INVITE.
pub(crate) const T2: Duration = Duration::from_secs(4);

/// 64·T1: how long a request or a 2xx is repeated.
pub(crate) const GIVE_UP: Duration = Duration::from_secs(32);

/// See the file.
#[derive(Debug)]
pub(crate) struct Repeat {
    pub(crate) to: SocketAddr,
    pub(crate) bytes: Vec<u8>,
    /// Nothing when a provisional response has come.
    pub(crate) next: Option<Instant>,
    pause: Duration,
    pub(crate) until: Instant,
}

impl Repeat {
    pub(crate) fn new(to: SocketAddr, bytes: Vec<u8>, now: Instant) -> Self {
        Self { to, bytes, next: Some(now + T1), pause: T1, until: now + GIVE_UP }
    }

    /// Whether it is to be sent again now.
    pub(crate) fn is_due(&mut self, now: Instant, pause_max: Duration) -> bool {
        let due = self.next.is_some_and(|next| next <= now);
        if due {
            self.pause = (self.pause * 2).min(pause_max);
            self.next = Some(now + self.pause);
        }
        due
    }
}
