//! Why offer and answer lead to no session, and the bounds of what is read.
//!
//! Names the status of a refusal; sends none.

/// The largest SDP that is read, in bytes. A browser's offer with all its candidates has 8,000;
/// what is longer is [`SdpError::TooLarge`].
pub const SDP_BYTES_MAX: usize = 32 * 1024;

/// The most media streams that are read; more are [`SdpError::TooLarge`].
pub const STREAMS_MAX: usize = 16;

/// Why there is no session.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum SdpError {
    /// Not SDP at all: 400.
    #[error("malformed SDP: {0}")]
    Malformed(String),
    /// More than [`SDP_BYTES_MAX`] or [`STREAMS_MAX`]: 488.
    #[error("SDP too large")]
    TooLarge,
    /// No audio stream that could be used, because of its profile, or because it is disabled: 488.
    #[error("no usable audio stream")]
    NoAudio,
    /// We insist on encryption, and the other side has no key that we can use: 488.
    #[error(
        "it has no SDES key for AES_CM_128_HMAC_SHA1_80 or _32: turn SRTP on there, or set srtp = \"optional\""
    )]
    SrtpRequired,
    /// The other side insists on encryption, which is off for this leg: 488.
    #[error("it offers only SRTP, which needs TLS and a setting of srtp other than \"off\"")]
    SrtpOff,
    /// Nothing that both can: 488.
    #[error("no common codec")]
    NoCommonCodec,
    /// The other side's address is a name or a group, or missing: 488.
    #[error("no unicast address for audio")]
    NoAddress,
    /// An answer that does not fit its offer: the call is ended.
    #[error("the answer does not fit the offer: {0}")]
    Mismatch(&'static str),
}

impl SdpError {
    /// The status that refuses an offer for it.
    pub fn status(&self) -> u16 {
        match self {
            Self::Malformed(_) => 400,
            Self::TooLarge
            | Self::NoAudio
            | Self::SrtpRequired
            | Self::SrtpOff
            | Self::NoCommonCodec
            | Self::NoAddress
            | Self::Mismatch(_) => 488,
        }
    }
}
