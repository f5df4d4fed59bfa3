//! A port that carries a fax: packets pass between the peer and a modem or another port, without buffering or concealment.

use std::net::SocketAddr;
use std::time::Instant;

use super::say::split;
use super::{PACKET_BYTES_MAX, Port, What};
use crate::codec::{CodecKind, g711};
use crate::frame::{FRAME_MS, FRAME_SAMPLES_8K};
use crate::rtp::DATAGRAM_BYTES_MAX;
use crate::session::Verdict;

/// How a fax travels.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FaxTransport {
    /// As audio in RTP. With any other codec, nothing passes.
    G711,
    /// As UDPTL datagrams on the RTP socket.
    T38,
}

/// What the peer has sent to the modem.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FaxInput {
    /// The samples of an RTP packet.
    Audio { sequence: u16, timestamp: u32, pcm: Vec<i16> },
    /// A datagram, unread.
    Udptl(Vec<u8>),
}

/// What the modem sends to the peer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FaxOutput {
    /// 20 ms at 8 kHz.
    Audio(Vec<i16>),
    /// A whole datagram.
    Udptl(Vec<u8>),
}

impl Port {
    /// A datagram at the RTP socket during a fax. None if it is not the peer's, or not for the modem.
    pub fn handle_fax(
        &mut self,
        datagram: &[u8],
        source: SocketAddr,
        now: Instant,
    ) -> Option<FaxInput> {
        if self.plan.fax? == FaxTransport::T38 {
            // Audio that is still on its way would look like UDPTL with a very high sequence number.
            let ssrc = self.receiver.ssrc().map(u32::to_be_bytes);
            let is_audio = datagram.first().is_some_and(|first| first >> 6 == 2)
                && ssrc.is_some_and(|ssrc| datagram.get(8..12) == Some(&ssrc[..]));
            if is_audio || datagram.len() > DATAGRAM_BYTES_MAX {
                return None;
            }
            // Peers pause for whole pages, in which no other host may take their place.
            let is_same_host = self.latch.peer().is_none_or(|peer| peer.ip() == source.ip());
            let may_be_peer = is_same_host || self.plan.remote == Some(source);
            let is_peer = may_be_peer && self.latch.judge(source, 0, now) == Verdict::Accept;
            return is_peer.then(|| {
                self.is_alive(now);
                FaxInput::Udptl(datagram.to_vec())
            });
        }
        let heard = self.handle_rtp(datagram, source, now).ok()?;
        let decode = match heard.codec {
            CodecKind::Pcma => g711::alaw_decode,
            CodecKind::Pcmu => g711::ulaw_decode,
            CodecKind::G722 | CodecKind::Opus => return None,
        };
        // Other packets still use up a sequence number, which must not look like a loss.
        let pcm = match heard.what {
            What::Audio | What::LateAudio => {
                datagram[heard.payload].iter().copied().map(decode).collect()
            }
            What::Event | What::Comfort => Vec::new(),
        };
        Some(FaxInput::Audio {
            sequence: heard.header.sequence,
            timestamp: heard.header.timestamp,
            pcm,
        })
    }

    /// The datagram for the modem's output. None if the call has another transport by now.
    pub fn send_fax(&mut self, output: FaxOutput, now: Instant) -> Option<Vec<u8>> {
        let pcm = match (output, self.plan.fax?) {
            (FaxOutput::Udptl(datagram), FaxTransport::T38) => {
                // A receiver is silent for whole pages, so only a fax that stands still counts as silence.
                self.is_alive(now);
                return Some(datagram);
            }
            (FaxOutput::Audio(pcm), FaxTransport::G711) => pcm,
            (FaxOutput::Udptl(_) | FaxOutput::Audio(_), _) => return None,
        };
        let encode = match self.plan.codec.kind {
            CodecKind::Pcma => g711::alaw_encode,
            CodecKind::Pcmu => g711::ulaw_encode,
            CodecKind::G722 | CodecKind::Opus => return None,
        };
        let mut packet = [0; PACKET_BYTES_MAX];
        let (header, payload) = split(&mut packet);
        payload.iter_mut().zip(pcm).for_each(|(byte, sample)| *byte = encode(sample));
        let bytes = self.say(FRAME_SAMPLES_8K, FRAME_MS, header, now)?;
        Some(packet[..bytes].to_vec())
    }
}
