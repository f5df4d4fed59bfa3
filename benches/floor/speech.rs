//! What everybody says, encoded once, and what each receiver has heard of it.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::Context as _;
use tandem_media::clip::Clip;
use tandem_media::codec::{CodecKind, Decoder};
use tandem_media::frame::Rate;
use tandem_media::rtp::sequence_distance;

/// Real speech, because the cost of Opus depends on the signal.
const VOICE: &[u8] = include_bytes!("../../crates/drill/src/demo/voices/agent-m-1.wav");

/// Frames below this mean level are pauses, and are left out. So any frame that arrives must be audible.
const SPOKEN: u32 = 600;

/// A level below this is silence (about −50 dBm0).
const AUDIBLE: u32 = 60;

/// One packet in so many is decoded. It is prime, so that the samples move through the clip.
const SAMPLE_EVERY: u64 = 47;

/// The frames of the voice in each codec, and decoders that all receivers share.
pub(crate) struct Speech {
    frames: BTreeMap<CodecKind, Vec<Arc<[u8]>>>,
    decoders: BTreeMap<CodecKind, Decoder>,
}

impl Speech {
    pub(crate) fn new() -> anyhow::Result<Self> {
        let whole = Clip::from_wav(VOICE)?;
        let spoken =
            whole.pcm().as_chunks::<160>().0.iter().filter(|frame| level(*frame) >= SPOKEN);
        let clip = Clip::from_pcm(&Vec::from_iter(spoken.flatten().copied()))?;
        let mut speech = Self { frames: BTreeMap::new(), decoders: BTreeMap::new() };
        for codec in CodecKind::ALL {
            clip.prepare(codec)?;
            let frames = clip.frames(codec).context("the clip is not encoded")?;
            let frames = (0..frames.count()).filter_map(|at| frames.get(at)).map(Arc::from);
            speech.frames.insert(codec, frames.collect());
            speech.decoders.insert(codec, Decoder::new(codec, Rate::Khz8)?);
        }
        Ok(speech)
    }

    pub(crate) fn frame(&self, codec: CodecKind, number: usize) -> &Arc<[u8]> {
        let frames = &self.frames[&codec];
        &frames[number % frames.len()]
    }

    fn is_audible(&mut self, codec: CodecKind, payload: &[u8]) -> bool {
        let mut pcm = [0; 960];
        let decoded = self.decoders.get_mut(&codec).map(|it| it.decode(payload, &mut pcm));
        matches!(decoded, Some(Ok(samples)) if level(&pcm[..samples]) >= AUDIBLE)
    }
}

fn level(pcm: &[i16]) -> u32 {
    pcm.iter().map(|sample| u32::from(sample.unsigned_abs())).sum::<u32>() / pcm.len().max(1) as u32
}

/// What one receiver has heard since it was made.
#[derive(Default)]
pub(crate) struct Ear {
    pub(crate) packets: u64,
    /// Sequence numbers that were skipped.
    pub(crate) skipped: u64,
    pub(crate) gap: Duration,
    pub(crate) codec: Option<CodecKind>,
    last: Option<Instant>,
    sequence: Option<u16>,
    samples: u32,
    audible: u32,
}

impl Ear {
    /// An ear that counts a gap from now on, even if nothing ever arrives.
    pub(crate) fn expecting(now: Instant) -> Self {
        Self { last: Some(now), ..Self::default() }
    }

    pub(crate) fn hear(
        &mut self,
        (codec, sequence, payload): (CodecKind, u16, &[u8]),
        speech: &mut Speech,
        now: Instant,
    ) {
        self.end_gap(now);
        if let Some(before) = self.sequence.replace(sequence) {
            self.skipped +=
                u64::try_from(sequence_distance(before, sequence)).unwrap_or(0).max(1) - 1;
        }
        if self.packets.is_multiple_of(SAMPLE_EVERY) {
            self.samples += 1;
            self.audible += u32::from(speech.is_audible(codec, payload));
        }
        self.packets += 1;
        self.codec = Some(codec);
    }

    pub(crate) fn end_gap(&mut self, now: Instant) {
        if let Some(last) = self.last.replace(now) {
            self.gap = self.gap.max(now.saturating_duration_since(last));
        }
    }

    /// Half of the samples suffice, because a shared Opus decoder lacks the frames before them.
    pub(crate) fn has_heard_speech(&self) -> bool {
        self.audible > 0 && self.audible * 2 >= self.samples
    }
}
