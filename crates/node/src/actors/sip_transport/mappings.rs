//! Keeps phones behind NAT reachable.
//!
//! A router drops a phone's port mapping after as little as 30 s without traffic (RFC 4787 §4.3 requires two minutes,
//! but few comply). So each such phone gets an OPTIONS from the address at which it registered. Its response is
//! outbound traffic, which refreshes the mapping on every router.
//!
//! There is no list of phones: the targets follow from the replicated registrations and the addresses that are open
//! here. So a node that takes over an address continues without a handover.

use std::sync::Arc;
use std::time::Duration;

use tandem_center::{AgentId, Wire};
use tandem_settings::clock::unix_ms;
use tandem_sip::registrar::Binding;
use tandem_sip::wire::Transport;

use crate::node::Node;
use crate::registrations;

/// The seconds between two keep-alives to a phone. One may be lost within the 30 s.
const EVERY_SECONDS: u64 = 14;

/// Each second, sends keep-alives to the phones that are due.
pub(super) async fn keep(node: Arc<Node>) {
    let mut ticks = tokio::time::interval(Duration::from_secs(1));
    ticks.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Skip);
    for turn in 0..u64::MAX {
        ticks.tick().await;
        // Without a lease, another node may have the addresses and send the keep-alives.
        if node.lease.holds() {
            ask(&node, turn);
        }
    }
}

fn ask(node: &Node, turn: u64) {
    let due: Vec<Wire> = node.replica.read_local(|machine| {
        let all = machine.center().registrations();
        let due = all.filter(|(phone, _)| is_due(phone, turn));
        due.map(|(_, registration)| registration.contacts.clone()).collect()
    });
    let now_ms = unix_ms();
    let bindings = due.iter().filter_map(registrations::decode).flat_map(|all| all.bindings);
    for binding in bindings.filter(|binding| binding.expires_at_ms > now_ms && needs_it(binding)) {
        if node.sockets.is_open(binding.peer.local) {
            let host = &node.stations.at(binding.peer.local).host;
            let options = options(&binding, host, turn);
            node.send_sip(&binding.peer, options);
        }
    }
}

/// Spreads the phones evenly over the interval by a hash (FNV-1a).
fn is_due(phone: &AgentId, turn: u64) -> bool {
    let step = |hash: u64, byte: u8| (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3);
    let place = phone.as_str().bytes().fold(0xcbf2_9ce4_8422_2325, step);
    (place >> 32) % EVERY_SECONDS == turn % EVERY_SECONDS
}

/// A phone keeps its own connection alive, and also its outbound flow (RFC 5626 §4.4).
fn needs_it(binding: &Binding) -> bool {
    binding.peer.transport == Transport::Udp && binding.flow().is_none() && binding.is_translated()
}

/// An OPTIONS request, to which any response will do (RFC 3261 §11).
fn options(binding: &Binding, host: &str, turn: u64) -> Vec<u8> {
    let uri = binding.uri().without_headers();
    let id = format!("{:x}{turn:x}", binding.updated_at_ms);
    format!(
        "OPTIONS {uri} SIP/2.0\r\nVia: SIP/2.0/UDP {host};rport;branch=z9hG4bKkeep{id}\r\n\
         Max-Forwards: 70\r\nFrom: <sip:{host}>;tag={id}\r\nTo: <{uri}>\r\n\
         Call-ID: keep-{id}@{host}\r\nCSeq: 1 OPTIONS\r\nContent-Length: 0\r\n\r\n"
    )
    .into_bytes()
}
