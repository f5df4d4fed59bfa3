//! SRTP and SRTCP with AES in counter mode and HMAC-SHA1 (RFC 3711), for keys that SDP carries.
//!
//! A node that takes a call over must set the peer's rollover counter, which the Rust libraries for SRTP keep private.
//! So the packet format is written here, on RustCrypto's ciphers.
//!
//! A key stream is never used twice: a session refuses to send an index again, and every new session must be given
//! a stream with a new SSRC.

mod cipher;
#[cfg(test)]
mod tests;
mod window;

use std::fmt;

use crate::rtp::{DATAGRAM_BYTES_MAX, HEADER_BYTES};
use cipher::Cipher;
use window::Window;

/// The largest packet after encryption.
pub const PROTECTED_BYTES_MAX: usize = DATAGRAM_BYTES_MAX + 4 + RTCP_TAG_BYTES;

/// SRTCP has the long tag in both suites (RFC 4568 §6.2.2).
const RTCP_TAG_BYTES: usize = 10;
const RTCP_HEADER_BYTES: usize = 8;
const RTCP_ENCRYPTED: u32 = 1 << 31;

/// Incoming streams that are followed. One more replaces the oldest.
const STREAMS_MAX: usize = 16;

/// Rollover counters that are tried for an unknown stream, below the highest that was seen.
const ROLLOVERS_TRIED: u32 = 8;

/// A packet to be sent that seems this far behind is not late: its sender has skipped ahead.
const SKIPPED: u64 = 3_000;

/// The keys of one leg. Each is a master key of 16 bytes followed by its salt.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Keys {
    pub send: [u8; 30],
    pub receive: [u8; 30],
    /// The length of an RTP packet's authentication tag: 10 or 4.
    pub tag_bytes: usize,
    /// The length of the MKI before the tag of each received packet, or 0. There is only one key, so its value is not read.
    pub mki_bytes: usize,
}

/// Why a packet was not accepted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rejected {
    /// It is neither SRTP nor SRTCP.
    Malformed,
    /// It was changed, or not made with the key.
    Unauthentic,
    /// It has arrived before.
    Replayed,
}

/// Both directions of one leg.
#[derive(Debug)]
pub struct Session {
    keys: Keys,
    /// For RTP and for RTCP.
    send: [Cipher; 2],
    receive: [Cipher; 2],
    sent: Option<(u32, Window)>,
    reports_sent: u32,
    received: [Vec<(u32, Window)>; 2],
    rollover: u32,
}

impl fmt::Debug for Keys {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Keys(…)")
    }
}

impl Session {
    /// `rollover` is the last known [`Self::rollover`] of the leg. It may be one behind.
    pub fn new(keys: Keys, rollover: u32) -> Self {
        let (send, receive) = (Cipher::pair(&keys.send), Cipher::pair(&keys.receive));
        Self {
            keys,
            send,
            receive,
            sent: None,
            reports_sent: 0,
            received: Default::default(),
            rollover,
        }
    }

    /// Continues with the keys of a later offer and answer.
    pub fn set_keys(&mut self, keys: Keys) {
        if keys.send != self.keys.send {
            self.send = Cipher::pair(&keys.send);
        }
        if keys.receive != self.keys.receive {
            (self.receive, self.received) = (Cipher::pair(&keys.receive), Default::default());
        }
        self.keys = keys;
    }

    /// The highest rollover counter that the peer has used.
    pub fn rollover(&self) -> u32 {
        self.rollover
    }

    /// Whether a peer that starts counting now would miss a rollover of our stream.
    pub fn has_rolled_over(&self) -> bool {
        self.sent.is_some_and(|(_, window)| window.newest() + SKIPPED > 0xffff)
    }

    /// Encrypts RTP or RTCP into `out`. None if the packet is malformed, or its index has been used.
    pub fn protect<'a>(
        &mut self,
        packet: &[u8],
        out: &'a mut [u8; PROTECTED_BYTES_MAX],
    ) -> Option<&'a [u8]> {
        let length = packet.len();
        out[..DATAGRAM_BYTES_MAX].get_mut(..length)?.copy_from_slice(packet);
        let (body, trailer) = out.split_at_mut(length);
        let added = if is_rtcp(packet) {
            let ssrc = word(packet, 4)?;
            self.reports_sent =
                Some(self.reports_sent + 1).filter(|index| *index < RTCP_ENCRYPTED)?;
            let (cipher, index) = (&self.send[1], self.reports_sent);
            cipher.crypt(ssrc, index.into(), &mut body[RTCP_HEADER_BYTES..]);
            trailer[..4].copy_from_slice(&(index | RTCP_ENCRYPTED).to_be_bytes());
            cipher.sign(body, index | RTCP_ENCRYPTED, &mut trailer[4..4 + RTCP_TAG_BYTES]);
            4 + RTCP_TAG_BYTES
        } else {
            let (ssrc, sequence, payload_at) = header(packet)?;
            let index = self.next_index(ssrc, sequence)?;
            self.send[0].crypt(ssrc, index, &mut body[payload_at..]);
            self.send[0].sign(body, (index >> 16) as u32, &mut trailer[..self.keys.tag_bytes]);
            self.keys.tag_bytes
        };
        Some(&out[..length + added])
    }

    /// Decrypts SRTP or SRTCP in place, and returns the length of the plain packet.
    pub fn unprotect(&mut self, packet: &mut [u8]) -> Result<usize, Rejected> {
        if is_rtcp(packet) {
            return self.unprotect_rtcp(packet);
        }
        let Keys { tag_bytes, mki_bytes, .. } = self.keys;
        let length = packet.len().checked_sub(mki_bytes + tag_bytes).ok_or(Rejected::Malformed)?;
        let (body, trailer) = packet.split_at_mut(length);
        let tag = &trailer[mki_bytes..];
        let (ssrc, sequence, payload_at) = header(body).ok_or(Rejected::Malformed)?;
        let (cipher, streams) = (&self.receive[0], &mut self.received[0]);
        let fits = |rollover: &u32| cipher.verify(body, *rollover, tag);
        let rollover = match streams.iter().find(|(known, _)| *known == ssrc) {
            // A sender may keep counting during a long hold.
            Some((_, window)) => {
                let likely = (window.estimate(sequence) >> 16) as u32;
                [likely, likely.saturating_add(1)].into_iter().find(fits)
            }
            // Some senders keep their counter for a new SSRC or key, and others start again.
            None => {
                let near = self.rollover.saturating_sub(ROLLOVERS_TRIED).max(2)
                    ..=self.rollover.saturating_add(1);
                [0, 1].into_iter().chain(near).find(fits)
            }
        };
        let rollover = rollover.ok_or(Rejected::Unauthentic)?;
        let index = u64::from(rollover) << 16 | u64::from(sequence);
        accept(streams, ssrc, index)?;
        self.rollover = self.rollover.max(rollover);
        cipher.crypt(ssrc, index, &mut body[payload_at..]);
        Ok(length)
    }

    fn unprotect_rtcp(&mut self, packet: &mut [u8]) -> Result<usize, Rejected> {
        let tag_at = 4 + self.keys.mki_bytes;
        let length =
            packet.len().checked_sub(tag_at + RTCP_TAG_BYTES).ok_or(Rejected::Malformed)?;
        let (body, trailer) = packet.split_at_mut(length);
        let (ssrc, flagged) = word(body, 4).zip(word(trailer, 0)).ok_or(Rejected::Malformed)?;
        if !self.receive[1].verify(body, flagged, &trailer[tag_at..]) {
            return Err(Rejected::Unauthentic);
        }
        let index = u64::from(flagged & !RTCP_ENCRYPTED);
        accept(&mut self.received[1], ssrc, index)?;
        if flagged & RTCP_ENCRYPTED != 0 {
            self.receive[1].crypt(ssrc, index, &mut body[RTCP_HEADER_BYTES..]);
        }
        Ok(length)
    }

    fn next_index(&mut self, ssrc: u32, sequence: u16) -> Option<u64> {
        let Some((_, window)) = self.sent.as_mut().filter(|(known, _)| *known == ssrc) else {
            self.sent = Some((ssrc, Window::at(sequence.into())));
            return Some(sequence.into());
        };
        let mut index = window.estimate(sequence);
        if index + SKIPPED < window.newest() {
            index += 1 << 16;
        }
        window.insert(index).then_some(index)
    }
}

/// Notes the index of an authentic packet.
fn accept(streams: &mut Vec<(u32, Window)>, ssrc: u32, index: u64) -> Result<(), Rejected> {
    if let Some((_, window)) = streams.iter_mut().find(|(known, _)| *known == ssrc) {
        return window.insert(index).then_some(()).ok_or(Rejected::Replayed);
    }
    streams.truncate(STREAMS_MAX - 1);
    streams.insert(0, (ssrc, Window::at(index)));
    Ok(())
}

/// RFC 5761 §4.
fn is_rtcp(packet: &[u8]) -> bool {
    matches!(packet, [0x80..=0xbf, 192..=223, ..])
}

/// The SSRC, the sequence number and the start of the payload. Padding is part of what is encrypted.
fn header(packet: &[u8]) -> Option<(u32, u16, usize)> {
    let first = *packet.first().filter(|first| **first >> 6 == 2)?;
    let mut end = HEADER_BYTES + 4 * usize::from(first & 0x0f);
    if first & 0x10 != 0 {
        end += 4 + 4 * usize::from(word(packet, end)? as u16);
    }
    (end <= packet.len()).then_some((word(packet, 8)?, word(packet, 0)? as u16, end))
}

fn word(bytes: &[u8], at: usize) -> Option<u32> {
    bytes.get(at..)?.first_chunk().copied().map(u32::from_be_bytes)
}
