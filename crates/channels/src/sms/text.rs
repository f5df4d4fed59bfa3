//! The character encodings of SMS, and the header that joins parts (3GPP TS 23.038 §4, TS 23.040 §9.2.3.24).

use serde::{Deserialize, Serialize};
use tandem_channel_api::sms::from_gsm;

pub(super) fn ucs2(text: &str) -> Vec<u8> {
    text.encode_utf16().flat_map(u16::to_be_bytes).collect()
}

/// What the bytes of a message mean.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Coding {
    Gsm,
    Latin1,
    Cyrillic,
    Hebrew,
    Ucs2,
    Gbk,
    Binary,
}

impl Coding {
    pub(super) fn read(self, bytes: &[u8]) -> String {
        let by = |encoding: &'static encoding_rs::Encoding| encoding.decode(bytes).0.into_owned();
        match self {
            Self::Gsm if bytes.is_ascii() => from_gsm(bytes),
            // With an eighth bit they are no septets, whatever the service says.
            Self::Gsm | Self::Latin1 => bytes.iter().copied().map(char::from).collect(),
            Self::Cyrillic => by(encoding_rs::ISO_8859_5),
            Self::Hebrew => by(encoding_rs::ISO_8859_8),
            Self::Ucs2 => by(encoding_rs::UTF_16BE),
            Self::Gbk => by(encoding_rs::GB18030),
            Self::Binary => match str::from_utf8(bytes) {
                Ok(text) if !text.contains('\0') => text.to_owned(),
                _ => hex::encode(bytes),
            },
        }
    }
}

/// Which part of which message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Place {
    pub(super) reference: u16,
    pub(super) total: u8,
    pub(super) number: u8,
}

/// Takes the user data header off. What has no room for its header is all text.
pub(super) fn without_header(bytes: &[u8]) -> (Option<Place>, &[u8]) {
    let split = bytes.split_first().and_then(|(&size, rest)| rest.split_at_checked(size.into()));
    let Some((mut header, text)) = split else { return (None, bytes) };
    let mut place = None;
    while let [kind, size, rest @ ..] = header
        && let Some((value, next)) = rest.split_at_checked((*size).into())
    {
        place = match (kind, value) {
            (0, &[low, total, number]) => Some(Place { reference: low.into(), total, number }),
            (8, &[high, low, total, number]) => {
                Some(Place { reference: u16::from_be_bytes([high, low]), total, number })
            }
            _ => place,
        };
        header = next;
    }
    (place, text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_place_is_found_among_other_elements() {
        let place = Place { reference: 0x102, total: 3, number: 2 };
        let bytes = b"\x0a\x04\x02\x01\x01\x08\x04\x01\x02\x03\x02hi";
        assert_eq!(without_header(bytes), (Some(place), &b"hi"[..]));
        assert_eq!(without_header(b"hello"), (None, &b"hello"[..]));
    }
}
