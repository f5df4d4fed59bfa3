//! Offer and answer (RFC 3264) for one audio stream: which codec, from where to where.
//!
//! [`answer`] answers an offer, [`offer`] makes one, [`reoffer`] changes what was agreed, and
//! [`accept`] reads the answer. All are functions of what was said: what was agreed is a value
//! ([`Negotiated`]) that any machine can go on from.
//!
//! One audio stream is taken; other streams of an offer are answered with port 0, as are those
//! of a profile that we do not speak (DTLS). ICE, rtcp-mux (RFC 5761) and bundles are offers of
//! more that an answer without them declines.

mod answer;
mod codec;
mod description;
mod direction;
mod error;
mod offer;
mod sdes;
mod t38;
mod terms;
#[cfg(test)]
mod tests;
mod versions;

pub use answer::{accept, answer};
pub use codec::{Codec, CodecKind, TelephoneEvent};
pub use direction::Direction;
pub use error::{SDP_BYTES_MAX, STREAMS_MAX, SdpError};
pub use offer::{offer, reoffer};
pub use sdes::{MasterKey, Sdes, SrtpKeys, has_keys, mki_bytes};
pub use t38::T38;
pub use terms::{Capabilities, Local, Meaning, Negotiated, PTIME_MS_USUAL};
pub use versions::{Versions, compare_versions};

use description::Description;

/// What the other side may send after these two descriptions, by payload type: what ours names with
/// our numbers (RFC 3264 §6.1), and then what theirs names with theirs, since many send as they say
/// that they receive.
pub fn may_send(ours: &[u8], theirs: &[u8]) -> Vec<(u8, Meaning)> {
    let mut formats = Vec::new();
    for description in [ours, theirs] {
        if let Ok(description) = Description::parse(description)
            && let Some((_, stream)) = description.audio()
        {
            description::add_meanings(&mut formats, &stream.formats());
        }
    }
    formats
}

/// The codecs of an offer's audio stream that we know, in its order: what the other leg of a
/// call may be offered so that nothing need be transcoded.
pub fn offered_codecs(offer: &[u8]) -> Result<Vec<CodecKind>, SdpError> {
    let description = Description::parse(offer)?;
    let (_, stream) = description.audio().ok_or(SdpError::NoAudio)?;
    let mut kinds: Vec<CodecKind> = Vec::new();
    for format in stream.formats() {
        if let Some(kind) = format.kind().filter(|kind| !kinds.contains(kind)) {
            kinds.push(kind);
        }
    }
    Ok(kinds)
}
