//! Where the beats of other nodes come from.
//!
//! A node that joins, or was down while the members changed, does not know every member. It learns of
//! them from the leader, but only if it can answer the leader. Nodes send beats from the address on
//! which they listen, so that is where the answer goes. The handshake still proves who is there.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::{Mutex, PoisonError};

use tandem_cluster::NodeId;
use tandem_cluster::presence::Moment;

/// How long an address is used after the last beat from it, in milliseconds.
const KNOWN_MS: Moment = 5_000;

/// The last beat of each node. Only nodes that know the secret are noted, so there are at most 255.
#[derive(Debug, Default)]
pub(crate) struct Senders(Mutex<BTreeMap<NodeId, (SocketAddr, Moment)>>);

impl Senders {
    /// A beat of this node came from this address.
    pub(crate) fn note(&self, node: NodeId, from: SocketAddr, now: Moment) {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).insert(node, (from, now));
    }

    /// Where a node listens, if it was heard lately.
    pub(super) fn address(&self, node: NodeId, now: Moment) -> Option<SocketAddr> {
        let senders = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let (address, heard) = *senders.get(&node)?;
        (now.saturating_sub(heard) < KNOWN_MS).then_some(address)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_is_forgotten_five_seconds_after_the_last_beat() {
        let (senders, from) = (Senders::default(), SocketAddr::from(([192, 0, 2, 3], 7000)));
        senders.note(3, from, 1_000);
        let known =
            [(3, 5_999), (3, 6_000), (2, 1_000)].map(|(node, now)| senders.address(node, now));
        assert_eq!(known, [Some(from), None, None]);
    }
}
