//! The terms of a session: what we can, where we are, and what was agreed.
//!
//! Values only; reads and writes no SDP.

use std::net::{IpAddr, SocketAddr};

use serde::{Deserialize, Serialize};

use super::{
    codec::{Codec, CodecKind, TelephoneEvent},
    direction::Direction,
    sdes::{Sdes, SrtpKeys},
};

/// How much audio a packet has where nobody says otherwise (RFC 3551 §4.2).
pub const PTIME_MS_USUAL: u16 = 20;

/// What we take and send.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Capabilities {
    /// Codecs, the best first. An answer keeps the offerer's order.
    pub codecs: Vec<CodecKind>,
    /// Whether DTMF goes as events (RFC 4733).
    pub telephone_event: bool,
    /// How much audio we want in a packet.
    pub ptime_ms: u16,
    /// Without it, audio is not encrypted.
    pub srtp: Option<Sdes>,
}

impl Capabilities {
    /// One codec only: for a leg whose other side has it already.
    pub fn only(kind: CodecKind) -> Self {
        Self { codecs: vec![kind], ..Self::default() }
    }
}

impl Default for Capabilities {
    /// All that this crate knows.
    fn default() -> Self {
        Self {
            codecs: vec![CodecKind::Opus, CodecKind::G722, CodecKind::Pcma, CodecKind::Pcmu],
            telephone_event: true,
            ptime_ms: PTIME_MS_USUAL,
            srtp: None,
        }
    }
}

/// Our end of the session.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Local {
    /// Where audio comes to.
    pub ip: IpAddr,
    /// The RTP port; RTCP is the next one.
    pub rtp_port: u16,
    /// The session's number: the same from its first SDP to its last (RFC 3264 §8).
    pub session_id: u64,
    /// One more than the last time, unless nothing changed (RFC 3264 §8).
    pub version: u64,
    /// What we want: `SendOnly` or `Inactive` puts the other side on hold.
    pub direction: Direction,
}

/// What offer and answer agreed on.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Negotiated {
    /// Where our audio goes. The address is unspecified (`0.0.0.0`) when a peer puts us on hold
    /// as RFC 2543 did.
    pub remote_rtp: SocketAddr,
    /// Where our RTCP goes (RFC 3605); none when there is no such port.
    pub remote_rtcp: Option<SocketAddr>,
    /// The codec both ways.
    pub codec: Codec,
    /// DTMF events; none when digits are tones in the audio.
    pub telephone_event: Option<TelephoneEvent>,
    /// What we may do.
    pub direction: Direction,
    /// How much audio the other side wants in a packet.
    pub ptime_ms: u16,
    /// What the other side may send under which payload type; the first meaning of a number counts.
    /// Not kept with the rest: [`may_send`](super::may_send) finds it again.
    #[serde(skip)]
    pub may_send: Vec<(u8, Meaning)>,
    /// The keys, if the audio is encrypted.
    #[serde(default, skip_serializing_if = "Option::is_none", with = "tandem_codec::added")]
    pub srtp: Option<SrtpKeys>,
}

impl Negotiated {
    /// The payload type that DTMF events are sent with.
    pub fn dtmf_payload_type(&self) -> Option<u8> {
        self.telephone_event.map(|event| event.send_payload_type)
    }
}

/// What a payload type stands for.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Meaning {
    /// Audio.
    Codec(CodecKind),
    /// DTMF events at this rate.
    Event(u32),
}
