//! The committed form of a leg: enough to continue its dialog and its audio on another node.
//!
//! Defines the encoding, which is opaque to [`tandem_center`], and the identifiers that are derived instead of stored:
//! a leg's Call-ID, tag and branches follow from the call's id, its salt and the leg's number.

mod legacy;

use std::net::SocketAddr;

use serde::{Deserialize, Serialize};
use tandem_center::version::{self, Foreign};
use tandem_center::{CallId, LegNumber, Wire};
use tandem_codec::Format;
use tandem_sip::leg::LegExport;
use tandem_sip::sdp::Negotiated;

/// A leg, as committed.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct CommittedLeg {
    /// The dialog with its transactions.
    pub dialog: LegExport,
    /// The SIP Call-ID, by which its messages are routed.
    pub sip_call_id: String,
    /// Our address that the far end knows.
    pub sip: SocketAddr,
    /// Our RTP port.
    pub rtp_port: u16,
    /// The description that we sent last, or shall answer with.
    #[serde(with = "serde_bytes")]
    pub sdp_local: Vec<u8>,
    /// The far end's last description; empty while there is none.
    #[serde(with = "serde_bytes")]
    pub sdp_remote: Vec<u8>,
    /// The negotiated result.
    pub agreed: Option<Negotiated>,
    /// The version in our `o=` line (RFC 3264 §8).
    pub sdp_version: u64,
    /// The far end's SRTP rollover counter.
    #[serde(default, skip_serializing_if = "is_zero", with = "tandem_codec::added")]
    pub rollover: u32,
}

fn is_zero(count: &u32) -> bool {
    *count == 0
}

/// Why a committed leg cannot be read.
#[derive(Debug, thiserror::Error)]
pub enum WireError {
    /// A build wrote it that this one does not understand.
    #[error("the leg was committed in {0}")]
    Foreign(#[from] Foreign),
    /// There is none.
    #[error("nothing was committed of the leg")]
    Missing,
    /// Bytes are missing or wrong.
    #[error("the committed leg cannot be read: {0}")]
    Corrupt(#[from] tandem_codec::Error),
}

impl CommittedLeg {
    /// The bytes to be committed, in the version that the cluster has agreed on.
    pub fn encode(&self, version: u8) -> Wire {
        Wire::from(match Format::of(version) {
            Format::Tagged => tandem_codec::append_tagged(self, vec![version]),
            Format::Legacy => legacy::encode(self.clone(), version),
        })
    }

    /// Reads what [`Self::encode`] wrote.
    ///
    /// # Errors
    /// Another version or damaged bytes.
    pub fn decode(wire: &Wire) -> Result<Self, WireError> {
        let (&version, bytes) = wire.0.split_first().ok_or(WireError::Missing)?;
        version::check(version)?;
        Ok(match Format::of(version) {
            Format::Tagged => tandem_codec::read_tagged(bytes)?,
            Format::Legacy => legacy::decode(bytes)?,
        })
    }
}

/// The identifiers of one leg.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LegNames {
    /// The Call-ID, for legs that we begin.
    pub sip_call_id: String,
    /// Our tag.
    pub tag: String,
    /// What our branches begin with.
    pub branch_seed: String,
    /// The user part of our Contact: names the leg to whoever receives a request for it.
    pub contact_user: String,
}

impl LegNames {
    /// Derives the identifiers. They cannot be guessed without the salt (RFC 3261 §19.3).
    pub fn derive(call: CallId, salt: u64, leg: LegNumber) -> Self {
        let secret = |purpose: u64| mix(salt ^ mix(call.0 ^ mix(u64::from(leg.0) << 8 | purpose)));
        Self {
            sip_call_id: format!("{:x}-{}-{:016x}", call.0, leg.0, secret(1)),
            tag: format!("{:x}.{}.{:016x}", call.0, leg.0, secret(2)),
            branch_seed: format!("{:x}.{}.{:016x}", call.0, leg.0, secret(3)),
            contact_user: format!("{:x}.{}", call.0, leg.0),
        }
    }
}

/// The finaliser of SplitMix64 (Steele, Lea, Flood 2014): every bit of the input reaches every
/// bit of the output, and it is the same in every build.
fn mix(value: u64) -> u64 {
    let value = value.wrapping_add(0x9e37_79b9_7f4a_7c15);
    let value = (value ^ (value >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let value = (value ^ (value >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    value ^ (value >> 31)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_leg_of_a_foreign_version_is_told_from_a_damaged_one() {
        let newer = CommittedLeg::decode(&Wire::from(vec![version::NEWEST + 1, 0])).unwrap_err();
        let said = format!("committed in version {}, this program reads", version::NEWEST + 1);
        assert!(newer.to_string().contains(&said), "{newer}");
        let cut = CommittedLeg::decode(&Wire::from(vec![version::NEWEST, 0])).unwrap_err();
        assert!(matches!(cut, WireError::Corrupt(_)), "{cut}");
        assert!(matches!(CommittedLeg::decode(&Wire::default()), Err(WireError::Missing)));
    }

    #[test]
    fn identifiers_are_the_same_on_every_node_and_differ_between_legs_and_salts() {
        let names = LegNames::derive(CallId(7), 42, LegNumber(1));
        assert_eq!(names, LegNames::derive(CallId(7), 42, LegNumber(1)));
        assert_ne!(names.tag, LegNames::derive(CallId(7), 43, LegNumber(1)).tag);
        assert_ne!(names.tag, LegNames::derive(CallId(7), 42, LegNumber(2)).tag);
        assert_ne!(names.sip_call_id, LegNames::derive(CallId(8), 42, LegNumber(1)).sip_call_id);
    }
}
