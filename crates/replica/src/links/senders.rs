//! The source addresses of other nodes' heartbeats.
//!
//! A node that joins, or was down while the members changed, does not know every member. It learns of
//! them from the leader, but only if it can answer the leader. Nodes send beats from the address on
//! which they listen, so that is where the answer goes. The handshake still proves who is there.

use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};
use std::sync::{Mutex, PoisonError};

use tandem_cluster::NodeId;
use tandem_cluster::presence::Moment;

/// How long an address is used after the last beat from it, in milliseconds.
const KNOWN_MS: Moment = 5_000;

/// A node answers if it has echoed a beat of ours that is no older than this. It is longer than any lease.
const ANSWERS_MS: Moment = 2_000;

/// The last beat of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Heard {
    pub(crate) from: SocketAddr,
    pub(crate) at: Moment,
    /// When we sent the newest beat that it has received.
    pub(crate) echo: Option<Moment>,
}

impl Heard {
    /// Whether our beats reach it.
    pub(crate) fn answers(&self, now: Moment) -> bool {
        self.echo.is_some_and(|echo| now.saturating_sub(echo) < ANSWERS_MS)
    }
}

/// The last beat of each node. Only nodes that know the secret are noted, so there are at most 255.
#[derive(Debug, Default)]
pub(crate) struct Senders(Mutex<BTreeMap<NodeId, Heard>>);

impl Senders {
    pub(crate) fn note(&self, node: NodeId, mut heard: Heard) {
        if let ip @ IpAddr::V4(_) = heard.from.ip().to_canonical() {
            heard.from.set_ip(ip);
        }
        self.0.lock().unwrap_or_else(PoisonError::into_inner).insert(node, heard);
    }

    /// The last beat of a node, if it is recent.
    pub(crate) fn last(&self, node: NodeId, now: Moment) -> Option<Heard> {
        let senders = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        senders.get(&node).filter(|heard| now.saturating_sub(heard.at) < KNOWN_MS).copied()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_is_forgotten_five_seconds_after_the_last_beat() {
        let senders = Senders::default();
        let heard = Heard { from: SocketAddr::from(([192, 0, 2, 3], 7000)), at: 1_000, echo: None };
        senders.note(3, heard);
        let known = [(3, 5_999), (3, 6_000), (2, 1_000)].map(|(node, now)| senders.last(node, now));
        assert_eq!(known, [Some(heard), None, None]);
    }
}
