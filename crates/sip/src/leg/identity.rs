//! What a leg must know of the node that it speaks for.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::auth::Credentials;
use crate::wire::{Peer, Request, Transport};

/// Who we are on one leg. Everything here is chosen by the node before the leg begins, so that
/// what is committed determines what appears on the wire.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Identity {
    /// Our tag: token characters, unique, hard to guess.
    pub tag: String,
    /// What every branch of ours begins with behind the magic cookie: token characters, unique
    /// for the leg.
    pub branch_seed: String,
    /// The URI in our Contact, without angle brackets. The leg adds which transport it is reached by.
    pub contact: String,
    /// Our host and port in a Via.
    pub sent_by: String,
    /// What all legs of a node have in common.
    pub settings: Arc<Settings>,
}

impl Identity {
    /// A dialog that begins with a `sips:` Request-URI needs a `sips:` Contact (RFC 3261 §8.1.1.8, §12.1.1).
    #[must_use]
    pub fn for_target(mut self, request_uri: &str) -> Self {
        if request_uri.starts_with("sips:") {
            self.contact = self.contact.replacen("sip:", "sips:", 1);
        }
        self
    }

    /// Our Contact names the transport that the far end is to use (RFC 3261 §19.1.1): without it
    /// the far end takes UDP.
    pub(super) fn speak_over(&mut self, transport: Transport) {
        self.contact = contact_over(&self.contact, transport);
    }

    /// The far end knows us as this request of ours says.
    pub(super) fn is_known_by(&mut self, request: &Request) {
        self.sent_by = request.via_top().sent_by();
        if let Some(contact) = request.contact() {
            self.contact = contact.uri().as_str().to_owned();
        }
    }
}

/// A Contact of ours for a far end that is reached over this transport.
pub(super) fn contact_over(contact: &str, transport: Transport) -> String {
    const PARAM: &str = ";transport=";
    let plain = contact.find(PARAM).map_or(contact, |at| &contact[..at]);
    match transport {
        Transport::Udp | Transport::Sealed => plain.to_owned(),
        Transport::Tcp | Transport::Tls => format!("{plain}{PARAM}{}", transport.uri_name()),
    }
}

/// What all legs of a node have in common.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Settings {
    /// The Server and User-Agent header.
    pub product: String,
    /// When our provisional responses are sent reliably (RFC 3262).
    pub reliable_provisional: ReliableProvisional,
    /// Session timers (RFC 4028); none: only those that the far end runs itself.
    pub session_timer: Option<SessionTimer>,
    /// Requests go where the far end's messages come from. False for a new leg, which finds it out
    /// (see the leg's `reach`) and keeps it here, in a copy of its own.
    pub symmetric: bool,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            product: "Tandem".into(),
            reliable_provisional: ReliableProvisional::WhenRequired,
            session_timer: Some(SessionTimer::default()),
            symmetric: false,
        }
    }
}

/// When a provisional response is sent reliably.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum ReliableProvisional {
    /// When the caller requires it.
    WhenRequired,
    /// When the caller supports it.
    WhenSupported,
}

/// Session timers (RFC 4028).
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct SessionTimer {
    /// The interval that we ask for, seconds.
    pub expires_seconds: u32,
    /// The shortest that we accept, seconds; at least 90 (RFC 4028 §5).
    pub min_se_seconds: u32,
}

impl Default for SessionTimer {
    /// 1,800 s is what RFC 4028 §4.2 recommends; 90 s is its floor.
    fn default() -> Self {
        Self { expires_seconds: 1_800, min_se_seconds: 90 }
    }
}

/// A call to be made.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Outgoing {
    /// Who we are.
    pub identity: Identity,
    /// The Call-ID: unique, derived from what is committed.
    pub call_id: String,
    /// The Request-URI.
    pub target: String,
    /// The From value without its tag: `"Ana" <sip:100@example.com>`.
    pub from: String,
    /// The To value.
    pub to: String,
    /// Route values to begin with, such as an outbound proxy's.
    pub routes: Vec<String>,
    /// The next hop, as resolved by the node.
    pub peer: Peer,
    /// Our offer; empty asks the far end for one.
    pub sdp: Vec<u8>,
    /// What to answer a 401 or 407 with.
    pub credentials: Option<Credentials>,
    /// Further headers of the INVITE. One that the leg writes itself, or with a line break in
    /// it, is left out.
    pub headers: Vec<(String, String)>,
    /// Hops left (RFC 3261 §8.1.1.6): 70, or one less than the other leg's.
    pub max_forwards: u8,
}
