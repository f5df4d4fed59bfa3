//! A leg as versions 3 to 5 commit it: postcard, followed by its SRTP keys and rollover counter if it has any.
//!
//! This form has no place for the length of an MKI, so that is read from the far end's description again.

use tandem_sip::sdp::{self, SrtpKeys};

use super::CommittedLeg;

pub(super) fn encode(mut leg: CommittedLeg, version: u8) -> Vec<u8> {
    let rollover = std::mem::take(&mut leg.rollover);
    let bytes = match leg.agreed.as_mut().and_then(|agreed| agreed.srtp.take()) {
        Some(keys) => {
            let keys = SrtpKeys { mki_bytes: None, ..keys };
            postcard::serialize_with_flavor(&(leg, keys, rollover), vec![version])
        }
        None => postcard::serialize_with_flavor(&leg, vec![version]),
    };
    bytes.expect("added fields are empty below version 6")
}

pub(super) fn decode(bytes: &[u8]) -> Result<CommittedLeg, tandem_codec::Error> {
    let (mut leg, rest): (CommittedLeg, _) = postcard::take_from_bytes(bytes)?;
    if let Some(agreed) = leg.agreed.as_mut().filter(|_| !rest.is_empty()) {
        let (mut keys, rollover): (SrtpKeys, _) = postcard::from_bytes(rest)?;
        keys.mki_bytes = sdp::mki_bytes(&leg.sdp_remote, keys.theirs);
        (agreed.srtp, leg.rollover) = (Some(keys), rollover);
    }
    Ok(leg)
}
