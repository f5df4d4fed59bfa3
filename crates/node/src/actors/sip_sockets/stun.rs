//! STUN keep-alives on the SIP socket, by which phones learn their public address (RFC 5626 §3.5.2, §4.4.2).
//!
//! Answers binding requests (RFC 8489), and implements nothing else of STUN.

use std::net::{IpAddr, SocketAddr};

/// What every message of STUN has at its fifth byte.
const COOKIE: [u8; 4] = [0x21, 0x12, 0xa4, 0x42];
/// Length of the header.
const HEADER: usize = 20;
const BINDING_REQUEST: [u8; 2] = [0, 1];
const BINDING_RESPONSE: [u8; 2] = [1, 1];
const XOR_MAPPED_ADDRESS: [u8; 2] = [0, 0x20];

/// The answer to a datagram, if it is such a request: where it came from.
pub(super) fn answer(datagram: &[u8], from: SocketAddr) -> Option<Vec<u8>> {
    let is_request = datagram.starts_with(&BINDING_REQUEST)
        && datagram.len() >= HEADER
        && datagram[4..8] == COOKIE;
    if !is_request {
        return None;
    }
    let key = &datagram[4..HEADER];
    let hidden = |bytes: &[u8]| -> Vec<u8> { bytes.iter().zip(key).map(|(a, b)| a ^ b).collect() };
    let (family, address) = match from.ip().to_canonical() {
        IpAddr::V4(ip) => (1, hidden(&ip.octets())),
        IpAddr::V6(ip) => (2, hidden(&ip.octets())),
    };
    let length = u8::try_from(4 + address.len()).ok()?;
    let mut out = [&BINDING_RESPONSE[..], &[0, length + 4], key].concat();
    out.extend([XOR_MAPPED_ADDRESS, [0, length], [0, family]].concat());
    out.extend(hidden(&from.port().to_be_bytes()));
    out.extend(address);
    Some(out)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// RFC 5769 §2.2: 192.0.2.1:32853 with this transaction id.
    #[test]
    fn a_phone_is_told_where_it_is_seen_rfc_5769() {
        let id = [0xb7, 0xe7, 0xa7, 0x01, 0xbc, 0x34, 0xd6, 0x86, 0xfa, 0x87, 0xdf, 0xae];
        let request = [&[0, 1, 0, 0][..], &COOKIE, &id].concat();
        let answer = answer(&request, "192.0.2.1:32853".parse().unwrap()).unwrap();
        let attribute = [0, 0x20, 0, 8, 0, 1, 0xa1, 0x47, 0xe1, 0x12, 0xa6, 0x43];
        assert_eq!(answer, [&[1, 1, 0, 12][..], &COOKIE, &id, &attribute].concat());
    }

    #[test]
    fn sip_and_noise_are_no_stun() {
        let from = "192.0.2.1:5060".parse().unwrap();
        for datagram in [
            &b"INVITE sip:a@b SIP/2.0\r\n"[..],
            b"\r\n\r\n",
            b"",
            &[0, 1, 0, 0],
            &[0, 1, 0, 0, 9, 9, 9, 9, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0],
        ] {
            assert_eq!(answer(datagram, from), None);
        }
    }
}
