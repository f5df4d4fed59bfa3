//! One file out of the parts of a recording: where each byte of it comes from.
//!
//! Parts lie on the time line of the first: where one begins later than the one before ended,
//! there is silence of that length, and the file's comment names it. A part of 8 kHz in a file of
//! 16 kHz is doubled. Only arithmetic; whoever serves the file reads the bytes.

use std::ops::Range;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_media::wav;

use super::part::Part;

/// Two channels of two bytes.
pub(super) const FRAME_BYTES: u64 = 4;

/// The longest silence that is put between two parts. A longer one is a clock that was set.
const SILENCE_MS_MAX: u64 = 24 * 3_600_000;

/// The lengths in a WAV header have 32 bits.
const AUDIO_BYTES_MAX: u64 = u32::MAX as u64 - (1 << 20);

/// Why a stretch of a recording has no audio.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum GapReason {
    /// The node that wrote it was lost, and another one took over the call.
    Takeover,
    /// The call was not recorded, or its node was restarted.
    Pause,
    /// A part is lost: no member of the cluster has a good copy.
    Lost,
}

/// A gap in a recording, which is filled with silence.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Gap {
    /// Where it begins in the joined file.
    pub at_ms: u64,
    /// How long it is.
    pub length_ms: u64,
    /// Why.
    pub reason: GapReason,
}

/// Where a piece of the joined file comes from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Piece {
    /// The header of the joined file.
    Header(Vec<u8>),
    /// So many bytes of zeros.
    Silence(u64),
    /// The linear audio of a part, by its position among the parts.
    Audio {
        /// Which part.
        part: usize,
        /// Bytes of audio in it, whole frames.
        bytes: u64,
        /// Each frame stands for two.
        is_doubled: bool,
    },
}

impl Piece {
    pub(super) fn bytes(&self) -> u64 {
        match self {
            Self::Header(bytes) => bytes.len() as u64,
            Self::Silence(bytes) => *bytes,
            Self::Audio { bytes, is_doubled, .. } => bytes << u32::from(*is_doubled),
        }
    }
}

/// How the joined file is put together.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Layout {
    pub(super) pieces: Vec<Piece>,
    pub(super) gaps: Vec<Gap>,
    pub(super) rate_hz: u32,
    pub(super) bytes: u64,
    /// What the file says of itself.
    pub(super) comment: String,
}

impl Layout {
    /// Joins the parts, which are in their order. Those at the positions in `lost` have no bytes
    /// any more: silence stands for them.
    pub(super) fn of(parts: &[Part], lost: &[usize]) -> Self {
        let present = || (0..parts.len()).filter(|at| !lost.contains(at));
        let rate_hz = present().map(|at| parts[at].rate_hz).max().unwrap_or(8_000);
        let began_ms = parts.first().map_or(0, |part| part.began_ms);
        let (mut pieces, mut gaps, mut audio) = (Vec::new(), Vec::new(), 0);
        let ms = |bytes: u64| bytes / FRAME_BYTES * 1_000 / u64::from(rate_hz);
        let bytes =
            |ms: u64| (ms.saturating_mul(rate_hz.into()) / 1_000).saturating_mul(FRAME_BYTES);
        // Silence from the end of the audio so far until a time. A loss is reported even if its
        // length is not known.
        let mut fill = |audio: u64, until_ms: u64, reason: GapReason| {
            let due = bytes(until_ms.saturating_sub(began_ms));
            let room = AUDIO_BYTES_MAX.saturating_sub(audio) / FRAME_BYTES * FRAME_BYTES;
            let silence = due.saturating_sub(audio).min(bytes(SILENCE_MS_MAX)).min(room);
            if silence > 0 || reason == GapReason::Lost {
                gaps.push(Gap { at_ms: ms(audio), length_ms: ms(silence), reason });
            }
            (silence > 0).then_some(Piece::Silence(silence))
        };
        for at in present() {
            let part = &parts[at];
            let reason = match at.checked_sub(1) {
                Some(before) if lost.contains(&before) => GapReason::Lost,
                Some(before) if parts[before].id.epoch != part.id.epoch => GapReason::Takeover,
                Some(_) | None => GapReason::Pause,
            };
            if let Some(silence) = fill(audio, part.began_ms, reason) {
                audio += silence.bytes();
                pieces.push(silence);
            }
            let is_doubled = part.rate_hz * 2 == rate_hz;
            let held = part.frames() * FRAME_BYTES;
            let room = AUDIO_BYTES_MAX.saturating_sub(audio) >> u32::from(is_doubled);
            let bytes = held.min(room) / FRAME_BYTES * FRAME_BYTES;
            let piece = Piece::Audio { part: at, bytes, is_doubled };
            audio += piece.bytes();
            pieces.push(piece);
        }
        if let Some(last) = parts.last().filter(|_| lost.contains(&(parts.len() - 1)))
            && let Some(silence) = fill(audio, last.began_ms + last.length_ms(), GapReason::Lost)
        {
            audio += silence.bytes();
            pieces.push(silence);
        }
        let comment = comment(began_ms, &gaps);
        let header = wav::commented_header(rate_hz, 2, audio, &comment);
        let bytes = header.len() as u64 + audio;
        pieces.insert(0, Piece::Header(header));
        Self { pieces, gaps, rate_hz, bytes, comment }
    }

    /// The piece at an offset of the joined file, and how far into it that is.
    pub(super) fn piece(&self, at: u64) -> Option<(&Piece, u64)> {
        let mut begin = 0;
        for piece in &self.pieces {
            let end = begin + piece.bytes();
            if at < end {
                return Some((piece, at - begin));
            }
            begin = end;
        }
        None
    }
}

fn comment(began_ms: u64, gaps: &[Gap]) -> String {
    let mut text = format!("tandem began_ms={began_ms}");
    for Gap { at_ms, length_ms, reason } in gaps {
        let reason = match reason {
            GapReason::Takeover => "takeover",
            GapReason::Pause => "pause",
            GapReason::Lost => "lost",
        };
        text.push_str(&format!(" gap={at_ms}+{length_ms}:{reason}"));
    }
    text
}

/// The frames of a part that are needed for bytes of a piece made by doubling: one more than what
/// is covered, for the middle between the last two.
pub(super) fn frames_to_double(bytes: &Range<u64>) -> Range<u64> {
    let frames = bytes.start / FRAME_BYTES..bytes.end.div_ceil(FRAME_BYTES);
    frames.start / 2..frames.end.div_ceil(2) + 1
}

/// Those bytes, from the audio of [`frames_to_double`]. At the end of a part the last frame stands
/// twice.
pub(super) fn double(bytes: &Range<u64>, audio: &[u8]) -> Vec<u8> {
    let first = frames_to_double(bytes).start;
    let sample = |frame: u64, channel: usize| {
        let frame = (frame.saturating_sub(first) as usize).min((audio.len() / 4).saturating_sub(1));
        let at = frame * 4 + channel * 2;
        audio.get(at..at + 2).map_or(0, |bytes| i16::from_le_bytes([bytes[0], bytes[1]]))
    };
    let frames = bytes.start / FRAME_BYTES..bytes.end.div_ceil(FRAME_BYTES);
    let skipped = (bytes.start - frames.start * FRAME_BYTES) as usize;
    let mut doubled = Vec::with_capacity(((frames.end - frames.start) * FRAME_BYTES) as usize);
    for frame in frames {
        for channel in [0, 1] {
            let here = sample(frame / 2, channel);
            let value = if frame % 2 == 0 {
                here
            } else {
                let next = sample(frame / 2 + 1, channel);
                ((i32::from(here) + i32::from(next)) / 2) as i16
            };
            doubled.extend_from_slice(&value.to_le_bytes());
        }
    }
    doubled.drain(..skipped);
    doubled.truncate((bytes.end - bytes.start) as usize);
    doubled
}
