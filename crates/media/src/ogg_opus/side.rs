//! The Opus stream of one side of a recording.
//!
//! libopus works as hard on silence as on speech, and no setting of it is cheaper at the same quality. So a side that is
//! silent, as on mute, on hold or in a voicemail, repeats its last packet instead. That takes one encoder for each side.

use opus::{Application, Bitrate, Channels, Encoder, Signal};

use super::{CHANNELS, Settings};
use crate::codec::CodecError;

/// No sample of silence is larger: -66 dBFS. A-law has no zero, and idles at 8.
const SILENCE_MAX: u16 = 16;

/// Silent packets that are encoded before the last of them is repeated. The sound before them has died away by then.
const SETTLING_PACKETS: u32 = 4;

/// The largest packet of one frame (RFC 6716 §3.4).
const PACKET_BYTES_MAX: usize = 1_276;

/// A frame's length takes two bytes from here on (RFC 6716 §3.2.1).
const LONG_FRAME_BYTES: usize = 252;

pub(super) struct SideEncoder {
    encoder: Encoder,
    pcm: Vec<i16>,
    /// The last one.
    packet: Vec<u8>,
    /// Silent packets in a row that were encoded.
    silent: u32,
}

impl SideEncoder {
    pub(super) fn new(settings: Settings, rate_hz: u32) -> Result<Self, CodecError> {
        let mut encoder = Encoder::new(rate_hz, Channels::Mono, Application::Voip)?;
        encoder.set_bitrate(Bitrate::Bits(settings.bits / CHANNELS as i32))?;
        encoder.set_complexity(settings.complexity)?;
        encoder.set_signal(Signal::Voice)?;
        Ok(Self { encoder, pcm: Vec::new(), packet: Vec::new(), silent: 0 })
    }

    /// The samples by which the decoder is late.
    pub(super) fn lookahead(&mut self) -> Result<u64, CodecError> {
        Ok(u64::try_from(self.encoder.get_lookahead()?).unwrap_or(0))
    }

    /// The packet for these samples.
    pub(super) fn encode<'a>(
        &mut self,
        samples: impl Iterator<Item = &'a i16>,
    ) -> Result<&[u8], CodecError> {
        self.pcm.clear();
        self.pcm.extend(samples);
        if self.pcm.iter().any(|sample| sample.unsigned_abs() > SILENCE_MAX) {
            self.silent = 0;
        } else if self.silent < SETTLING_PACKETS {
            self.silent += 1;
            // A packet of faint noise would hum when it is repeated.
            self.pcm.fill(0);
        } else {
            return Ok(&self.packet);
        }
        self.packet = self.encoder.encode_vec(&self.pcm, PACKET_BYTES_MAX)?;
        Ok(&self.packet)
    }
}

/// The form of a packet that another stream's can follow: it also has the length of its last frame (RFC 6716, appendix B).
pub(super) fn self_delimited(packet: &[u8]) -> Result<Vec<u8>, CodecError> {
    let parsed = opus::packet::parse(packet)?;
    let (header, frames) = packet.split_at(parsed.payload_offset);
    let bytes = parsed.frames.last().map_or(0, |frame| frame.len());
    let length = match bytes.checked_sub(LONG_FRAME_BYTES) {
        None => vec![bytes as u8],
        Some(more) => vec![(LONG_FRAME_BYTES + more % 4) as u8, (more / 4) as u8],
    };
    Ok([header, &length, frames].concat())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_length_of_the_last_frame_follows_the_header() {
        assert_eq!(self_delimited(&[0x18, 7, 8, 9]).unwrap(), [0x18, 3, 7, 8, 9]);
        assert_eq!(self_delimited(&[0x0A, 1, 7, 8, 9]).unwrap(), [0x0A, 1, 2, 7, 8, 9]);
        let long = [&[0x18][..], &[7; 301]].concat();
        assert_eq!(self_delimited(&long).unwrap()[..4], [0x18, 253, 12, 7]);
    }
}
