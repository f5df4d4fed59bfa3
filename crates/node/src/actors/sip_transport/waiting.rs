//! Requests that arrive before the node knows whether it has their call, as after a restart or during a takeover.

use std::collections::VecDeque;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use tandem_sip::transaction::GIVE_UP_MS;
use tandem_sip::wire::{Peer, Request};

/// Bytes of the requests that wait: about 16,000 BYEs. Further ones are dropped. Datagrams may take only half.
const BYTES_MAX: usize = 8 << 20;

/// By then the sender has given up (RFC 3261 §17.1.2.2).
const WAIT_MAX: Duration = Duration::from_millis(GIVE_UP_MS);

/// The requests, oldest first.
#[derive(Debug, Default)]
pub(super) struct Waiting(Mutex<Kept>);

#[derive(Debug, Default)]
struct Kept {
    requests: VecDeque<(Instant, Request, Peer)>,
    bytes: usize,
}

impl Waiting {
    pub(super) fn keep(&self, request: Request, peer: Peer) {
        let mut kept = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let room = if peer.transport.is_reliable() { BYTES_MAX } else { BYTES_MAX / 2 };
        if kept.bytes >= room {
            return tracing::debug!(remote = %peer.remote, "too many requests wait for their calls");
        }
        kept.bytes += request.as_bytes().len();
        kept.requests.push_back((Instant::now(), request, peer));
    }

    /// Takes out those that are due, and forgets those that are too old.
    pub(super) fn take(&self, is_due: impl Fn(&Request, &Peer) -> bool) -> Vec<(Request, Peer)> {
        let mut kept = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let all = std::mem::take(&mut kept.requests).into_iter();
        let (due, left): (VecDeque<_>, VecDeque<_>) = all
            .filter(|(since, ..)| since.elapsed() < WAIT_MAX)
            .partition(|(_, request, peer)| is_due(request, peer));
        let bytes = left.iter().map(|(_, request, _)| request.as_bytes().len()).sum();
        *kept = Kept { requests: left, bytes };
        due.into_iter().map(|(_, request, peer)| (request, peer)).collect()
    }
}
