//! Sends a copy of each SIP message to a capture server such as Homer, as HEP version 3 over UDP.
//!
//! Sending never waits. A copy that the system does not take is counted and lost.

use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, UdpSocket};
use std::sync::OnceLock;
use std::sync::atomic::{AtomicU64, Ordering};

use tandem_sip::wire::Peer;

use super::redact::redacted;
use super::trace::SipDirection;
use super::unix_us;
use crate::node::Node;

/// The generic chunk types of HEP 3.
mod chunk {
    pub(super) const FAMILY: u8 = 1;
    pub(super) const IP_PROTOCOL: u8 = 2;
    pub(super) const SOURCE_V4: u8 = 3;
    pub(super) const DESTINATION_V4: u8 = 4;
    pub(super) const SOURCE_V6: u8 = 5;
    pub(super) const DESTINATION_V6: u8 = 6;
    pub(super) const SOURCE_PORT: u8 = 7;
    pub(super) const DESTINATION_PORT: u8 = 8;
    pub(super) const SECONDS: u8 = 9;
    pub(super) const MICROSECONDS: u8 = 10;
    pub(super) const PAYLOAD_TYPE: u8 = 11;
    pub(super) const CAPTURE_ID: u8 = 12;
    pub(super) const PAYLOAD: u8 = 15;
}

const IPV4: u8 = 2;
const IPV6: u8 = 10;
const TCP: u8 = 6;
const UDP: u8 = 17;
const SIP: u8 = 1;

/// Of a chunk, and of the packet. Lengths include it.
const HEADER_BYTES: usize = 6;

#[derive(Debug, Default)]
pub(super) struct Exporter {
    socket: OnceLock<UdpSocket>,
    /// The minute of the last warning.
    warned: AtomicU64,
}

impl Exporter {
    fn send(&self, server: SocketAddr, packet: &[u8]) -> io::Result<usize> {
        if let Some(socket) = self.socket.get() {
            return socket.send(packet);
        }
        let any: IpAddr = if server.is_ipv4() {
            Ipv4Addr::UNSPECIFIED.into()
        } else {
            Ipv6Addr::UNSPECIFIED.into()
        };
        let socket = UdpSocket::bind((any, 0))?;
        socket.set_nonblocking(true)?;
        // Only a connected socket learns that nobody listens.
        socket.connect(server)?;
        self.socket.get_or_init(|| socket).send(packet)
    }
}

impl Node {
    pub(super) fn export_hep(&self, direction: SipDirection, peer: &Peer, message: &[u8]) {
        // A message that another node relays is exported there.
        let Some(server) = self.config.sip.hep.filter(|_| self.sockets.is_open(peer.local)) else {
            return;
        };
        let peer = &self.with_real_port(*peer);
        let (exporter, at_us) = (&self.diagnostics.hep, unix_us());
        let sent = exporter
            .send(server, &packet(self.id.0 as u32, at_us, direction, peer, &redacted(message)));
        self.metrics
            .hep_messages_total
            .with_label_values(&[if sent.is_ok() { "sent" } else { "failed" }])
            .inc();
        let minute = at_us / 60_000_000;
        if let Err(error) = sent
            && exporter.warned.swap(minute, Ordering::Relaxed) != minute
        {
            tracing::warn!(%server, %error, "SIP messages do not reach the HEP server");
        }
    }
}

/// A packet whose length does not fit into 16 bits is also too long for UDP, so it is never sent.
fn packet(node: u32, at_us: u64, direction: SipDirection, peer: &Peer, message: &[u8]) -> Vec<u8> {
    let length = |content: &[u8]| ((HEADER_BYTES + content.len()) as u16).to_be_bytes();
    let mut chunks = Vec::new();
    let mut add = |kind: u8, content: &[u8]| {
        chunks.extend([0, 0, 0, kind]);
        chunks.extend(length(content));
        chunks.extend(content);
    };
    let (source, destination) = match direction {
        SipDirection::In => (peer.remote, peer.local),
        SipDirection::Out => (peer.local, peer.remote),
    };
    if let (IpAddr::V4(source), IpAddr::V4(destination)) = (source.ip(), destination.ip()) {
        add(chunk::FAMILY, &[IPV4]);
        add(chunk::SOURCE_V4, &source.octets());
        add(chunk::DESTINATION_V4, &destination.octets());
    } else {
        let octets = |ip| match ip {
            IpAddr::V4(ip) => ip.to_ipv6_mapped().octets(),
            IpAddr::V6(ip) => ip.octets(),
        };
        add(chunk::FAMILY, &[IPV6]);
        add(chunk::SOURCE_V6, &octets(source.ip()));
        add(chunk::DESTINATION_V6, &octets(destination.ip()));
    }
    add(chunk::IP_PROTOCOL, &[if peer.transport.is_reliable() { TCP } else { UDP }]);
    add(chunk::SOURCE_PORT, &source.port().to_be_bytes());
    add(chunk::DESTINATION_PORT, &destination.port().to_be_bytes());
    add(chunk::SECONDS, &((at_us / 1_000_000) as u32).to_be_bytes());
    add(chunk::MICROSECONDS, &((at_us % 1_000_000) as u32).to_be_bytes());
    add(chunk::PAYLOAD_TYPE, &[SIP]);
    add(chunk::CAPTURE_ID, &node.to_be_bytes());
    add(chunk::PAYLOAD, message);
    [&b"HEP3"[..], &length(&chunks), &chunks].concat()
}
