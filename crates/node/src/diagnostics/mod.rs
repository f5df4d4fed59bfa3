//! What an operator needs to examine a call: its SIP [`trace`], its [`audio_quality`], and the export of SIP to Homer.
//!
//! Nothing here affects a call. Messages leave the node only through `redact`.

pub mod audio_quality;
mod hep;
mod redact;
pub mod trace;

use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{SystemTime, UNIX_EPOCH};

use tandem_sip::wire::{Head, Peer, Transport};

use self::trace::{Captured, SipDirection};
use crate::node::Node;

/// What a node keeps in memory for this.
#[derive(Debug, Default)]
pub(crate) struct Diagnostics {
    trace: Mutex<trace::Ring>,
    hep: hep::Exporter,
    audio: Mutex<audio_quality::Collector>,
}

impl Node {
    /// A message has arrived.
    pub(crate) fn capture_received(&self, message: &Head, peer: &Peer) {
        self.export_hep(SipDirection::In, peer, message.as_bytes());
        self.trace_received(message, peer);
    }

    /// Keeps a message if it belongs to a call. The first INVITE does so only after it is admitted.
    pub(crate) fn trace_received(&self, message: &Head, peer: &Peer) {
        self.trace(SipDirection::In, peer, message.call_id().as_bytes(), message.as_bytes());
    }

    /// A message is about to be sent.
    pub(crate) fn capture_sent(&self, bytes: &[u8], peer: &Peer) {
        self.export_hep(SipDirection::Out, peer, bytes);
        let mut lines = bytes.split(|byte| *byte == b'\n');
        if let Some(call_id) = lines.find_map(|line| line.strip_prefix(b"Call-ID:")) {
            self.trace(SipDirection::Out, peer, call_id.trim_ascii(), bytes);
        }
    }

    /// A peer over TLS names our address with the port of plain SIP.
    fn with_real_port(&self, mut peer: Peer) -> Peer {
        if peer.transport == Transport::Tls
            && let Some(port) = self.stations.own().tls_port
        {
            peer.local.set_port(port);
        }
        peer
    }

    fn trace(&self, direction: SipDirection, peer: &Peer, sip_call_id: &[u8], bytes: &[u8]) {
        let bytes_max = (self.config.sip.trace_mb.get() as usize) << 20;
        if bytes_max > 0
            && let Some(call) = self.router.bound(sip_call_id)
        {
            let message = Captured {
                call,
                at_us: unix_us(),
                direction,
                peer: self.with_real_port(*peer),
                bytes: bytes.into(),
            };
            lock(&self.diagnostics.trace).push(message, bytes_max);
        }
    }
}

fn unix_us() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |now| now.as_micros() as u64)
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
