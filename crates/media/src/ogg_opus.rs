//! Recordings as Ogg/Opus files (RFC 7845), an eighth of the size of linear ones.
//!
//! The two sides are two streams, which share nothing: what one says is not heard on the channel of
//! the other, as it would be with joint stereo at such rates. Bytes come out as they are ready.
//! [`stored`] is the variant in which recordings are kept on disk.

mod side;
pub mod stored;

use std::fmt;

use ogg::writing::{PacketWriteEndInfo, PacketWriter};

use self::side::SideEncoder;
use crate::codec::CodecError;

/// Channels of a recording.
const CHANNELS: usize = 2;

/// Milliseconds of one page, a multiple of every packet's length.
const PAGE_MS: usize = 960;

/// The clock of Ogg/Opus, whatever the rate of the audio (RFC 7845 §4).
const CLOCK_HZ: u64 = 48_000;

/// For downloads, at telephone and at higher rates.
const NARROW: Settings = Settings { bits: 32_000, complexity: 5, packet_ms: 20 };
const WIDE: Settings = Settings { bits: 48_000, ..NARROW };

/// Which file of a chain this is; there is only one.
const SERIAL: u32 = 1;

#[derive(Clone, Copy)]
struct Settings {
    /// Bits a second of both sides together.
    bits: i32,
    /// From 0 to 10.
    complexity: i32,
    packet_ms: usize,
}

/// See the file.
pub struct OggOpus {
    packet_ms: usize,
    sides: [SideEncoder; CHANNELS],
    writer: PacketWriter<'static, Vec<u8>>,
    rate_hz: u32,
    /// Samples of both sides that do not fill a packet yet.
    waiting: Vec<i16>,
    /// Samples of one side that came in.
    frames: u64,
    /// Samples of one side that are in packets, those of `last` among them.
    packed: u64,
    /// What the decoder throws away at the beginning, by the clock of the file.
    pre_skip: u64,
    /// The packet before the next one: the last one of the file says so.
    last: Option<Vec<u8>>,
}

impl fmt::Debug for OggOpus {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("OggOpus").field("frames", &self.frames).finish_non_exhaustive()
    }
}

impl OggOpus {
    /// A file of two channels with this rate; `comment` is for people and tools.
    ///
    /// # Errors
    /// Opus has no such rate.
    pub fn new(rate_hz: u32, comment: &str) -> Result<Self, CodecError> {
        Self::with(if rate_hz <= 8_000 { NARROW } else { WIDE }, rate_hz, comment)
    }

    fn with(settings: Settings, rate_hz: u32, comment: &str) -> Result<Self, CodecError> {
        let mut sides =
            [SideEncoder::new(settings, rate_hz)?, SideEncoder::new(settings, rate_hz)?];
        let lookahead = sides[0].lookahead()?;
        let pre_skip = lookahead * CLOCK_HZ / u64::from(rate_hz);
        Ok(Self {
            packet_ms: settings.packet_ms,
            sides,
            writer: headers((rate_hz, pre_skip), comment, &[]),
            rate_hz,
            waiting: Vec::new(),
            frames: 0,
            packed: 0,
            pre_skip,
            last: None,
        })
    }

    /// Adds samples, those of the two sides in turn.
    ///
    /// # Errors
    /// The encoder fails.
    pub fn push(&mut self, samples: &[i16]) -> Result<(), CodecError> {
        self.frames += (samples.len() / CHANNELS) as u64;
        self.waiting.extend_from_slice(samples);
        let packet = self.packet_samples();
        let whole = self.waiting.len() / packet * packet;
        let ready: Vec<i16> = self.waiting.drain(..whole).collect();
        ready.chunks_exact(packet).try_for_each(|samples| self.pack(samples))
    }

    /// What is ready of the file, behind what was taken before.
    pub fn take(&mut self) -> Vec<u8> {
        std::mem::take(self.writer.inner_mut())
    }

    /// Ends the file: what remains of it.
    ///
    /// # Errors
    /// The encoder fails.
    pub fn finish(mut self) -> Result<Vec<u8>, CodecError> {
        let packet = self.packet_samples();
        let end = self.pre_skip + self.clock(self.frames);
        // The decoder is late by what it skips: silence follows until all was heard.
        while self.clock(self.packed) < end || self.last.is_none() {
            let mut samples = std::mem::take(&mut self.waiting);
            samples.resize(packet, 0);
            self.pack(&samples)?;
        }
        if let Some(last) = self.last.take() {
            // It ends before its packet does, and players cut it there (RFC 7845 §4.4).
            self.write(last, PacketWriteEndInfo::EndStream, end);
        }
        Ok(self.take())
    }

    fn pack(&mut self, samples: &[i16]) -> Result<(), CodecError> {
        let [left, right] = &mut self.sides;
        let mut packet = side::self_delimited(left.encode(samples.iter().step_by(CHANNELS))?)?;
        packet.extend_from_slice(right.encode(samples.iter().skip(1).step_by(CHANNELS))?);
        if let Some(before) = self.last.replace(packet) {
            let at = self.clock(self.packed);
            let end = match at.is_multiple_of(CLOCK_HZ * PAGE_MS as u64 / 1_000) {
                true => PacketWriteEndInfo::EndPage,
                false => PacketWriteEndInfo::NormalPacket,
            };
            self.write(before, end, at);
        }
        self.packed += (samples.len() / CHANNELS) as u64;
        Ok(())
    }

    fn write(&mut self, packet: Vec<u8>, end: PacketWriteEndInfo, at: u64) {
        let written = self.writer.write_packet(packet, SERIAL, end, at);
        written.expect("a vector takes all bytes");
    }

    fn packet_samples(&self) -> usize {
        self.rate_hz as usize * self.packet_ms / 1_000 * CHANNELS
    }

    fn clock(&self, frames: u64) -> u64 {
        frames * CLOCK_HZ / u64::from(self.rate_hz)
    }
}

/// A file that has its two headers, each on a page of its own (RFC 7845 §3). `data` follows the comment.
fn headers(
    (rate_hz, pre_skip): (u32, u64),
    comment: &str,
    data: &[u8],
) -> PacketWriter<'static, Vec<u8>> {
    let mut writer = PacketWriter::new(Vec::new());
    for packet in [head(rate_hz, pre_skip), [&tags(comment)[..], data].concat()] {
        let written = writer.write_packet(packet, SERIAL, PacketWriteEndInfo::EndPage, 0);
        written.expect("a vector takes all bytes");
    }
    writer
}

/// The identification header (RFC 7845 §5.1), with a mapping of family 1: left and right are streams
/// of their own.
fn head(rate_hz: u32, pre_skip: u64) -> Vec<u8> {
    let mut head = b"OpusHead\x01\x02".to_vec();
    head.extend(u16::try_from(pre_skip).unwrap_or(u16::MAX).to_le_bytes());
    head.extend(rate_hz.to_le_bytes());
    head.extend([0, 0]); // No gain.
    head.extend([1, 2, 0, 0, 1]);
    head
}

/// The comment header (RFC 7845 §5.2): who wrote the file, and one comment.
fn tags(comment: &str) -> Vec<u8> {
    let mut tags = b"OpusTags".to_vec();
    let count = 1_u32.to_le_bytes();
    for (text, before) in [("tandem", &[][..]), (&*format!("DESCRIPTION={comment}"), &count)] {
        tags.extend(before);
        tags.extend(u32::try_from(text.len()).unwrap_or(u32::MAX).to_le_bytes());
        tags.extend(text.as_bytes());
    }
    tags
}

#[cfg(test)]
mod tests {
    use ogg::reading::PacketReader;

    use super::*;
    use crate::testing::{Signal, rms};

    /// The samples of both sides, by the decoder of the same library.
    pub(super) fn decoded(file: Vec<u8>, rate_hz: u32) -> Vec<i16> {
        let mut reader = PacketReader::new(std::io::Cursor::new(file));
        let head = reader.read_packet_expected().unwrap().data;
        let skipped = usize::from(u16::from_le_bytes([head[10], head[11]]));
        assert!(reader.read_packet_expected().unwrap().data.starts_with(b"OpusTags"));
        let mut decoder = opus::MSDecoder::new(rate_hz, 2, 0, &[0, 1]).unwrap();
        let (mut samples, mut end) = (Vec::new(), 0);
        while let Some(packet) = reader.read_packet().unwrap() {
            let mut pcm = vec![0; 5_760 * 2];
            let frames = decoder.decode(&packet.data, &mut pcm, false).unwrap();
            samples.extend_from_slice(&pcm[..frames * 2]);
            end = packet.absgp_page() as usize;
        }
        let scale = 48_000 / rate_hz as usize;
        samples.truncate(end / scale * 2);
        samples.split_off(skipped / scale * 2)
    }

    #[test]
    fn a_file_is_as_long_as_what_it_was_made_of_and_each_side_has_its_own_voice() {
        for rate_hz in [8_000, 16_000] {
            let voice = Signal::rate(rate_hz).tone(1_000.0, 8_000.0).seconds(3.003);
            let both: Vec<i16> = voice.iter().flat_map(|sample| [*sample, 0]).collect();
            let mut file = OggOpus::new(rate_hz, "made of a tone").unwrap();
            let mut bytes = Vec::new();
            for piece in both.chunks(1_234) {
                file.push(piece).unwrap();
                bytes.extend(file.take());
            }
            bytes.extend(file.finish().unwrap());
            assert!(bytes.len() * 6 < both.len() * 2, "{} bytes", bytes.len());
            let heard = decoded(bytes, rate_hz);
            assert_eq!(heard.len(), both.len());
            let side = |side| -> Vec<i16> { heard.chunks(2).map(|two| two[side]).collect() };
            let (left, right) = (rms(&side(0)), rms(&side(1)));
            assert!(left > 4_000.0 && right < 20.0, "{left} {right}");
        }
    }

    #[test]
    fn a_voice_is_whole_after_a_silence_and_the_silence_stays_silent() {
        let voice = Signal::rate(8_000).tone(700.0, 8_000.0).seconds(1.0);
        let side = [&voice[..], &[8; 16_000], &voice].concat();
        let mut file = OggOpus::new(8_000, "").unwrap();
        file.push(&Vec::from_iter(side.iter().flat_map(|sample| [*sample; 2]))).unwrap();
        let heard = decoded(file.finish().unwrap(), 8_000);
        let level = |frames: std::ops::Range<usize>| rms(&heard[frames.start * 2..frames.end * 2]);
        assert!(level(9_000..23_800) < 4.0, "{}", level(9_000..23_800));
        let (first, again) = (level(0..400), level(24_000..24_400));
        assert!(first > 3_000.0 && again > 0.9 * first, "{first} {again}");
    }

    #[test]
    fn an_empty_recording_is_a_file_too_and_a_strange_rate_is_refused() {
        let file = OggOpus::new(8_000, "").unwrap().finish().unwrap();
        assert_eq!(decoded(file, 8_000), []);
        assert!(OggOpus::new(11_025, "").is_err());
    }
}
