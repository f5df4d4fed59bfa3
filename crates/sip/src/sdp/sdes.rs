//! Keys for SRTP in `a=crypto` lines (SDES, RFC 4568).
//!
//! The two suites with AES-128 and HMAC-SHA1 are supported. A line with several keys, or a parameter that changes the
//! encryption, is passed over. The far end's key may have an MKI. Ours never has, so our packets carry none.

use std::fmt;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde::{Deserialize, Serialize};

use super::description::Description;

/// The suites and the lengths of their tags. Some phones are silent unless the long tag is offered first.
const SUITES: [(&str, usize); 2] =
    [("AES_CM_128_HMAC_SHA1_80", 10), ("AES_CM_128_HMAC_SHA1_32", 4)];

/// A master key and its salt.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct MasterKey(pub [u8; 30]);

/// How a leg offers and accepts SRTP.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Sdes {
    /// If false, keys are offered in the plain profile, and plain audio is accepted too (RFC 8643).
    pub is_required: bool,
    /// Ours, for each suite.
    keys: [MasterKey; 2],
}

/// The keys that offer and answer agreed on.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct SrtpKeys {
    pub ours: MasterKey,
    pub theirs: MasterKey,
    /// The length of an RTP packet's authentication tag.
    pub tag_bytes: usize,
    /// The length of the master key identifier (MKI) in their packets.
    #[serde(default, skip_serializing_if = "Option::is_none", with = "tandem_codec::added")]
    pub mki_bytes: Option<u8>,
}

/// One supported `a=crypto` line.
#[derive(Clone, Copy, Debug)]
pub(super) struct Crypto {
    tag: u32,
    /// An index into [`SUITES`].
    suite: usize,
    key: MasterKey,
    pub(super) mki_bytes: Option<u8>,
}

impl fmt::Debug for MasterKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("MasterKey(…)")
    }
}

impl Sdes {
    /// Keeps the keys of our `last` description, so that a repeated answer is the same. Other keys are `random`.
    pub fn new(is_required: bool, random: [[u8; 30]; 2], last: &[u8]) -> Self {
        let mut keys = random.map(MasterKey);
        for line in lines(last) {
            keys[line.suite] = line.key;
        }
        Self { is_required, keys }
    }

    pub(super) fn offer(&self) -> Vec<Crypto> {
        (1..)
            .zip(0..SUITES.len())
            .map(|(tag, suite)| Crypto { tag, suite, key: self.keys[suite], mki_bytes: None })
            .collect()
    }

    pub(super) fn answer(&self, offered: Crypto) -> Crypto {
        Crypto { key: self.keys[offered.suite], mki_bytes: None, ..offered }
    }
}

impl Crypto {
    pub(super) fn parse(value: &str) -> Option<Self> {
        let mut words = value.split_ascii_whitespace();
        let (tag, name) = (words.next()?.parse().ok()?, words.next()?);
        let suite = SUITES.iter().position(|(known, _)| known.eq_ignore_ascii_case(name))?;
        let inline = words.next()?.strip_prefix("inline:").filter(|rest| !rest.contains(';'))?;
        // The MKI comes last, as its value and its length (RFC 4568 §6.1).
        let mki_bytes = match inline.split_once(':') {
            Some((_, bytes)) => Some(bytes.parse().ok().filter(|bytes| (1..=128).contains(bytes))?),
            None => None,
        };
        // A lifetime may follow. The sender changes the key before it ends.
        let key = STANDARD.decode(inline.split('|').next()?).ok()?.try_into().ok()?;
        let is_harmless =
            |parameter: &str| parameter.starts_with("WSH=") || parameter.starts_with('-');
        words.all(is_harmless).then_some(Self { tag, suite, key: MasterKey(key), mki_bytes })
    }

    /// None if the lines do not belong together.
    pub(super) fn with(self, theirs: Self) -> Option<SrtpKeys> {
        let (tag_bytes, mki_bytes) = (SUITES[self.suite].1, theirs.mki_bytes);
        let keys = SrtpKeys { ours: self.key, theirs: theirs.key, tag_bytes, mki_bytes };
        // Some phones number their answer anew. We offer each suite once, so the suite is enough.
        (self.suite == theirs.suite).then_some(keys)
    }

    pub(super) fn line(&self) -> String {
        format!(
            "a=crypto:{} {} inline:{}",
            self.tag,
            SUITES[self.suite].0,
            STANDARD.encode(self.key.0)
        )
    }
}

/// Whether a description's audio has a key that we could use.
pub fn has_keys(description: &[u8]) -> bool {
    !lines(description).is_empty()
}

/// The length of the MKI that a description gives this key.
pub fn mki_bytes(description: &[u8], key: MasterKey) -> Option<u8> {
    let description = Description::parse(description).ok()?;
    let lines = description.streams().flat_map(|stream| stream.keys().collect::<Vec<_>>());
    lines.filter(|line| line.key == key).min_by_key(|line| line.mki_bytes.is_some())?.mki_bytes
}

fn lines(description: &[u8]) -> Vec<Crypto> {
    let description = Description::parse(description).ok();
    description
        .as_ref()
        .and_then(Description::audio)
        .map_or_else(Vec::new, |(_, stream)| stream.keys().collect())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sdp::{Capabilities, Direction, Local, SdpError, accept, answer, offer, reoffer};

    const LOCAL: Local = Local {
        ip: std::net::IpAddr::V4(std::net::Ipv4Addr::LOCALHOST),
        rtp_port: 4000,
        session_id: 1,
        version: 1,
        direction: Direction::SendRecv,
    };

    fn side(is_required: Option<bool>, seed: u8, last: &[u8]) -> Capabilities {
        let srtp = is_required
            .map(|is_required| Sdes::new(is_required, [[seed; 30], [seed + 1; 30]], last));
        Capabilities { srtp, ..Capabilities::default() }
    }

    fn described(media: &str) -> Vec<u8> {
        let media = media.replace("KEY", &format!("inline:{}", STANDARD.encode([9; 30])));
        format!("v=0\no=- 1 1 IN IP4 127.0.0.2\ns=-\nc=IN IP4 127.0.0.2\nt=0 0\n{media}\n")
            .replace('\n', "\r\n")
            .into()
    }

    #[test]
    fn audio_is_encrypted_if_both_sides_can_and_refused_if_one_side_insists() {
        let (off, optional, required) = (None, Some(false), Some(true));
        for (offerer, answerer, expected) in [
            (required, required, Ok(true)),
            (required, optional, Ok(true)),
            (optional, required, Ok(true)),
            (optional, optional, Ok(true)),
            (optional, off, Ok(false)),
            (off, optional, Ok(false)),
            (required, off, Err(SdpError::SrtpOff)),
            (off, required, Err(SdpError::SrtpRequired)),
        ] {
            let offered = offer(&side(offerer, 1, b""), &LOCAL);
            let result =
                answer(&offered, &side(answerer, 3, b""), &LOCAL).map(|(answered, theirs)| {
                    let ours = accept(&offered, &answered, &LOCAL).unwrap().srtp;
                    assert_eq!(
                        ours.map(|it| (it.ours, it.theirs)),
                        theirs.srtp.map(|it| (it.theirs, it.ours))
                    );
                    ours.is_some()
                });
            assert_eq!(result, expected, "{offerer:?} {answerer:?}");
        }
    }

    #[test]
    fn the_first_supported_line_of_the_encrypted_stream_is_answered_and_kept() {
        let offered = described(
            "m=audio 5000 RTP/AVP 0\nm=audio 5002 RTP/SAVP 0\na=crypto:1 AEAD_AES_256_GCM KEY\n\
             a=crypto:2 AES_CM_128_HMAC_SHA1_80 KEY|2^31|1:1\na=crypto:3 AES_CM_128_HMAC_SHA1_80 KEY UNENCRYPTED_SRTP\n\
             a=crypto:4 AES_CM_128_HMAC_SHA1_80 inline:c2hvcnQ=\na=crypto:5 AES_CM_128_HMAC_SHA1_32 KEY|2^31",
        );
        let (first, agreed) = answer(&offered, &side(Some(false), 1, b""), &LOCAL).unwrap();
        let keys = SrtpKeys {
            ours: MasterKey([2; 30]),
            theirs: MasterKey([9; 30]),
            tag_bytes: 4,
            mki_bytes: None,
        };
        assert_eq!((agreed.remote_rtp.port(), agreed.srtp), (5002, Some(keys)));
        let later = side(Some(true), 5, &first);
        assert_eq!(answer(&offered, &later, &LOCAL).unwrap().0, first);
        let again = lines(&reoffer(&first, &later, &LOCAL).unwrap());
        assert_eq!(
            again.iter().map(|line| (line.tag, line.key)).collect::<Vec<_>>(),
            [(5, keys.ours)]
        );
    }

    #[test]
    fn a_key_may_have_an_mki_of_1_to_128_bytes_and_ours_has_none() {
        for (key, expected) in [
            ("KEY|2^31|1:1", Some(1)),
            ("KEY|7:128", Some(128)),
            ("KEY|1:0", None),
            ("KEY|1:129", None),
            ("KEY|1:1;KEY|2:1", None),
        ] {
            let media =
                format!("m=audio 5000 RTP/SAVP 0\na=crypto:1 AES_CM_128_HMAC_SHA1_80 {key}");
            let offered = described(&media);
            let answered = answer(&offered, &side(Some(true), 1, b""), &LOCAL).ok();
            assert!(answered.iter().all(|(ours, _)| !ours.contains(&b'|')));
            let agreed = answered.map(|(_, agreed)| agreed.srtp.unwrap().mki_bytes);
            assert_eq!(agreed, expected.map(Some), "{key}");
            assert_eq!(mki_bytes(&offered, MasterKey([9; 30])), expected, "{key}");
        }
    }

    #[test]
    fn an_answer_cannot_turn_required_encryption_off() {
        let offered = offer(&side(Some(true), 1, b""), &LOCAL);
        for media in ["m=audio 5000 RTP/AVP 0", "m=audio 5000 RTP/SAVP 0"] {
            assert_eq!(accept(&offered, &described(media), &LOCAL), Err(SdpError::SrtpRequired));
        }
    }
}
