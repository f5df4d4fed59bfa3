//! A part of a recording as it is stored: an ordinary Ogg/Opus file, of which any stretch can be decoded alone.
//!
//! The comment header ends with binary data that players ignore (RFC 7845 §5.2): the part's stamp, its length, and where
//! each block of about 15 seconds is. A block is always decoded by a new decoder that begins one page earlier. So a sample
//! has the same value in whichever range it is asked for.

use std::io::{Cursor, SeekFrom};
use std::ops::Range;

use ogg::reading::PacketReader;
use opus::MSDecoder;

use super::{CHANNELS, CLOCK_HZ, OggOpus, PAGE_MS, Settings, headers};
use crate::codec::CodecError;
use crate::wav::Stamp;

/// Chosen by the measurements in `docs/internals/files.md`. A higher complexity doubles the cost for little gain.
const SETTINGS: Settings = Settings { bits: 28_000, complexity: 0, packet_ms: 60 };

/// The longest part. Its file is made in memory, and takes about 100 MB.
pub const SECONDS_MAX: u64 = 8 * 3_600;

/// So many bytes at the start of a file hold its whole [`Header`].
pub const HEADER_BYTES_MAX: u64 = 16 << 10;

const BLOCK_PAGES: usize = 16;

/// What [`Header::skim`] decodes in one go. A new decoder needs about half of it to reach the full level.
const RUN_MS: u64 = 180;

/// The lowest bit of the first byte asks editors to preserve the data (RFC 7845 §5.2).
const MAGIC: &[u8] = b"\x01tandem-part";

/// Compresses one part.
#[derive(Debug)]
pub struct Writer {
    file: OggOpus,
    stamp: Stamp,
}

/// What a stored file says about itself.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Header {
    /// The stamp of the part that it was made from.
    pub stamp: Stamp,
    /// Samples a second of each channel.
    pub rate_hz: u32,
    /// Samples of each channel.
    pub frames: u64,
    /// Frames that the decoder gives before the first real one.
    skipped: u64,
    blocks: Vec<Range<u64>>,
}

/// A stretch of decoded audio.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Block {
    /// Which frames of the part.
    pub frames: Range<u64>,
    /// Their samples, those of the two channels in turn.
    pub samples: Vec<i16>,
}

impl Writer {
    /// For a part of at most [`SECONDS_MAX`].
    ///
    /// # Errors
    /// Opus has no such rate.
    pub fn new(rate_hz: u32, stamp: Stamp) -> Result<Self, CodecError> {
        let mut file = OggOpus::with(SETTINGS, rate_hz, "")?;
        // The real headers are known at the end.
        file.take();
        Ok(Self { file, stamp })
    }

    /// Adds whole frames.
    ///
    /// # Errors
    /// The encoder fails.
    pub fn push(&mut self, samples: &[i16]) -> Result<(), CodecError> {
        self.file.push(samples)
    }

    /// The whole file.
    ///
    /// # Errors
    /// The encoder fails.
    pub fn finish(self) -> Result<Vec<u8>, CodecError> {
        let OggOpus { rate_hz, frames, pre_skip, .. } = self.file;
        let mut file = self.file.finish()?;
        let Stamp { node, epoch, began_ms } = self.stamp;
        let mut data = MAGIC.to_vec();
        data.extend([node, epoch.into(), began_ms, frames].into_iter().flat_map(u64::to_le_bytes));
        let bounds = page_bounds(&file);
        let pages = bounds.len() - 1;
        for first in (0..pages).step_by(BLOCK_PAGES) {
            for page in [first.saturating_sub(1), pages.min(first + BLOCK_PAGES)] {
                data.extend(u32::try_from(bounds[page]).unwrap_or(u32::MAX).to_le_bytes());
            }
        }
        let comment = format!("tandem node={node} epoch={epoch} began_ms={began_ms}");
        file.splice(..0, headers((rate_hz, pre_skip), &comment, &data).into_inner());
        Ok(file)
    }
}

/// Where each page begins, and where the last one ends (RFC 3533 §6).
fn page_bounds(file: &[u8]) -> Vec<usize> {
    let next = |at: &usize| {
        let (count, rest) = file.get(at + 26..)?.split_first()?;
        let lengths = rest.get(..usize::from(*count))?;
        Some(at + 27 + lengths.len() + lengths.iter().copied().map(usize::from).sum::<usize>())
    };
    std::iter::successors(Some(0), next).collect()
}

impl Header {
    /// Reads the first [`HEADER_BYTES_MAX`] of a file. `None` if it is no stored part.
    pub fn read(start: &[u8]) -> Option<Self> {
        let mut reader = PacketReader::new(Cursor::new(start));
        let head = reader.read_packet().ok()??.data;
        let head = head.strip_prefix(b"OpusHead\x01\x02")?;
        let (pre_skip, head) = head.split_first_chunk()?;
        let rate_hz = u32::from_le_bytes(*head.first_chunk()?);
        let tags = reader.read_packet().ok()??.data;
        let data = tags.windows(MAGIC.len()).position(|bytes| bytes == MAGIC)? + MAGIC.len();
        let (numbers, blocks) = tags[data..].split_at_checked(4 * 8)?;
        let numbers: [[u8; 8]; 4] = numbers.as_chunks::<8>().0.try_into().ok()?;
        let [node, epoch, began_ms, frames] = numbers.map(u64::from_le_bytes);
        let audio = *page_bounds(start).get(2)? as u64;
        let offset = |bytes: [u8; 4]| audio + u64::from(u32::from_le_bytes(bytes));
        let blocks = blocks.as_chunks::<4>().0.as_chunks::<2>().0.iter();
        (8_000..=48_000).contains(&rate_hz).then_some(Self {
            stamp: Stamp { node, epoch: epoch.try_into().ok()?, began_ms },
            rate_hz,
            frames,
            skipped: u64::from(u16::from_le_bytes(*pre_skip)) * u64::from(rate_hz) / CLOCK_HZ,
            blocks: blocks.map(|two| offset(two[0])..offset(two[1])).collect(),
        })
    }

    /// The bytes of the file that [`Self::decode`] needs for this frame. `None` after the end.
    pub fn bytes_for(&self, frame: u64) -> Option<Range<u64>> {
        self.blocks.get(usize::try_from(self.block_of(frame)?).ok()?).cloned()
    }

    /// The block that has this frame. `None` if the bytes are damaged.
    pub fn decode(&self, frame: u64, bytes: &[u8]) -> Option<Block> {
        self.skim(frame, bytes, 1)
    }

    /// The same block, of which only one short run in so many is decoded. The others are silent.
    pub fn skim(&self, frame: u64, bytes: &[u8], one_in: u64) -> Option<Block> {
        // These two count the decoder's frames, which include the skipped ones.
        let begin = self.block_of(frame)? * self.block_frames();
        let decoded_from = begin.saturating_sub(self.block_frames() / BLOCK_PAGES as u64);
        let run_frames = u64::from(self.rate_hz) * RUN_MS / 1_000;
        let mut reader = PacketReader::new(Cursor::new(bytes));
        // After a seek the reader does not expect the first page of the stream.
        reader.seek_bytes(SeekFrom::Start(0)).ok()?;
        let mut decoder = MSDecoder::new(self.rate_hz, 2, 0, &[0, 1]).ok()?;
        let mut pcm = vec![0; self.rate_hz as usize * SETTINGS.packet_ms / 1_000 * CHANNELS];
        let (mut samples, mut has_state) = (Vec::new(), false);
        for _ in 0..(BLOCK_PAGES + 1) * PAGE_MS / SETTINGS.packet_ms {
            let Some(packet) = reader.read_packet().ok()? else { break };
            let run = (decoded_from + (samples.len() / CHANNELS) as u64) / run_frames;
            if !run.is_multiple_of(one_in.max(1)) {
                // With the state of the last run, the next one would begin with its echo.
                if std::mem::take(&mut has_state) {
                    decoder.reset_state().ok()?;
                }
                let frames = opus::packet::get_nb_samples(&packet.data, self.rate_hz).ok()?;
                samples.resize(samples.len() + frames * CHANNELS, 0);
                continue;
            }
            has_state = true;
            let frames = decoder.decode(&packet.data, &mut pcm, false).ok()?;
            samples.extend_from_slice(pcm.get(..frames * CHANNELS)?);
        }
        let end = (begin + self.block_frames() - self.skipped).min(self.frames);
        let frames = begin.saturating_sub(self.skipped)..end;
        let at = |frame: u64| (frame + self.skipped - decoded_from) as usize * CHANNELS;
        let samples = samples.get(at(frames.start)..at(frames.end))?.to_vec();
        Some(Block { frames, samples })
    }

    fn block_of(&self, frame: u64) -> Option<u64> {
        (frame < self.frames).then(|| frame.saturating_add(self.skipped) / self.block_frames())
    }

    fn block_frames(&self) -> u64 {
        u64::from(self.rate_hz) * (BLOCK_PAGES * PAGE_MS) as u64 / 1_000
    }
}

#[cfg(test)]
mod tests {
    use super::super::tests::decoded;
    use super::*;
    use crate::testing::rms;

    const STAMP: Stamp = Stamp { node: 2, epoch: 1, began_ms: 1_780_000_000_000 };

    /// A buzz whose pitch glides, with noise. The channels have different voices.
    fn voices(rate_hz: u32, frames: usize) -> Vec<i16> {
        let mut noise = 1_u32;
        let sample = |n: usize| {
            noise = noise.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
            let t = (n / 2) as f64 / f64::from(rate_hz);
            let phase = [110.0, 190.0][n % 2] * t + 3.0 * (5.0 * t).sin();
            (phase.fract() * 8_000.0) as i16 - 4_512 + (noise >> 22) as i16
        };
        (0..frames * 2).map(sample).collect()
    }

    fn stored(rate_hz: u32, samples: &[i16]) -> Vec<u8> {
        let mut writer = Writer::new(rate_hz, STAMP).unwrap();
        samples.chunks(1_234).for_each(|piece| writer.push(piece).unwrap());
        writer.finish().unwrap()
    }

    fn by_blocks(file: &[u8]) -> Vec<i16> {
        let header = Header::read(&file[..file.len().min(HEADER_BYTES_MAX as usize)]).unwrap();
        assert_eq!(header.stamp, STAMP);
        let (mut samples, mut frame) = (Vec::new(), 0);
        while let Some(bytes) = header.bytes_for(frame) {
            let block = header.decode(frame, &file[bytes.start as usize..bytes.end as usize]);
            let block = block.unwrap();
            assert_eq!(block.frames.start, frame);
            frame = block.frames.end;
            samples.extend(block.samples);
        }
        samples
    }

    #[test]
    fn a_minute_of_two_voices_at_once_fits_into_250_kb_and_its_blocks_join_without_a_seam() {
        for rate_hz in [8_000, 16_000] {
            let file = stored(rate_hz, &voices(rate_hz, 60 * rate_hz as usize));
            assert!(file.len() <= 250_000, "{} bytes", file.len());
            let (blocks, whole) = (by_blocks(&file), decoded(file, rate_hz));
            assert_eq!([blocks.len(), whole.len()], [120 * rate_hz as usize; 2]);
            let difference: Vec<i16> = blocks.iter().zip(&whole).map(|(a, b)| a - b).collect();
            let worst = difference.chunks(320).map(rms).fold(0.0, f64::max);
            assert!(worst * 100.0 < rms(&whole), "{worst} of {}", rms(&whole));
        }
    }

    #[test]
    fn a_skimmed_block_has_the_levels_of_its_runs_and_no_echo_in_a_pause() {
        let mut samples = voices(8_000, 8_000 * 6);
        samples[8_000 * 2 * 3..].fill(0);
        let file = stored(8_000, &samples);
        let header = Header::read(&file).unwrap();
        let bytes = &file[header.bytes_for(0).unwrap().start as usize..];
        let (whole, skimmed) =
            (header.decode(0, bytes).unwrap(), header.skim(0, bytes, 5).unwrap());
        assert_eq!(skimmed.frames, whole.frames);
        let peak = |samples: &[i16]| samples.iter().map(|sample| sample.unsigned_abs()).max();
        let seconds = |block: &Block| Vec::from_iter(block.samples.chunks(16_000).filter_map(peak));
        let (exact, sampled) = (seconds(&whole), seconds(&skimmed));
        assert!((0..3).all(|at| sampled[at].abs_diff(exact[at]) < exact[at] / 2), "{sampled:?}");
        assert!(sampled[3..].iter().all(|peak| *peak < 128), "{sampled:?}");
        let decoded = skimmed.samples.iter().filter(|sample| **sample != 0).count();
        assert!(decoded * 4 < samples.len(), "{decoded}");
    }

    #[test]
    fn a_part_keeps_its_length_wherever_it_ends() {
        // The encoder is 52 frames late, a page has 7,680 and a block 122,880.
        for frames in [0, 1, 7_628, 7_629, 122_828, 122_829, 122_880] {
            assert_eq!(by_blocks(&stored(8_000, &vec![0; frames * 2])).len(), frames * 2);
        }
    }

    #[test]
    fn the_header_of_the_longest_part_fits_and_damage_is_refused() {
        let blocks = SECONDS_MAX * 1_000 / (BLOCK_PAGES * PAGE_MS) as u64 + 1;
        assert!(blocks * 8 + 500 < HEADER_BYTES_MAX);
        let mut file = stored(8_000, &voices(8_000, 8_000));
        let header = Header::read(&file).unwrap();
        let audio = header.bytes_for(0).unwrap().start as usize;
        assert!((0..audio).all(|cut| Header::read(&file[..cut]).is_none()));
        file[audio + 100] ^= 1;
        assert_eq!(header.decode(0, &file[audio..]), None);
        assert_eq!(Header::read(&OggOpus::new(8_000, "").unwrap().finish().unwrap()), None);
    }
}
