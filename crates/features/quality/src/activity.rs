//! Finds who spoke when in a recording, by loudness. So timing rules need no transcript.

use anyhow::{Context as _, ensure};
use serde::{Deserialize, Serialize};
use tandem_center::RecordingId;
use tandem_host::Host;

const FRAME_MS: i64 = 20;

/// Two channels of 16 bits.
const SAMPLE_BYTES: usize = 4;

/// The mean absolute sample of a frame with a voice: about 42 dB below full scale.
const VOICE_MIN: i64 = 250;

/// Shorter pauses are within an utterance, and shorter sounds are noise.
const PAUSE_MS_MIN: i64 = 400;
const SOUND_MS_MIN: i64 = 200;

/// What is read of a recording. The rest is not checked.
const LENGTH_MS_MAX: i64 = 2 * 3_600_000;

/// Stretches of speech, in Unix milliseconds.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Activity {
    pub(crate) customer: Vec<(i64, i64)>,
    pub(crate) agent: Vec<(i64, i64)>,
    /// What was read. Nothing is known outside of it, or in `gaps`.
    pub(crate) read: (i64, i64),
    pub(crate) gaps: Vec<(i64, i64)>,
}

/// Takes the samples of a recording in any portions.
#[derive(Debug, Default)]
pub(crate) struct Detector {
    frame_samples: i64,
    samples: i64,
    sums: [i64; 2],
    at: i64,
    voices: [Vec<(i64, i64)>; 2],
}

impl Detector {
    pub(crate) fn new(rate_hz: u32, began: i64) -> Self {
        Self { frame_samples: i64::from(rate_hz) * FRAME_MS / 1_000, at: began, ..Self::default() }
    }

    pub(crate) fn take(&mut self, samples: &[[u8; SAMPLE_BYTES]]) {
        for [a, b, c, d] in samples {
            self.sums[0] += i64::from(i16::from_le_bytes([*a, *b])).abs();
            self.sums[1] += i64::from(i16::from_le_bytes([*c, *d])).abs();
            self.samples += 1;
            if self.samples == self.frame_samples {
                self.end_frame();
            }
        }
    }

    fn end_frame(&mut self) {
        let (from, to) = (self.at, self.at + FRAME_MS);
        for (sum, voice) in self.sums.iter().zip(&mut self.voices) {
            match voice.last_mut() {
                _ if *sum < VOICE_MIN * self.frame_samples => {}
                Some((_, end)) if from - *end < PAUSE_MS_MIN => *end = to,
                Some(_) | None => voice.push((from, to)),
            }
        }
        (self.sums, self.samples, self.at) = ([0; 2], 0, to);
    }

    /// The first channel has whoever began the call.
    pub(crate) fn finish(mut self, began: i64, is_outbound: bool) -> Activity {
        self.voices
            .iter_mut()
            .for_each(|voice| voice.retain(|(from, to)| to - from >= SOUND_MS_MIN));
        self.voices.rotate_left(is_outbound.into());
        let [customer, agent] = self.voices;
        Activity { customer, agent, read: (began, self.at), gaps: Vec::new() }
    }
}

pub(crate) async fn read(
    node: &dyn Host,
    call: &str,
    is_outbound: bool,
) -> anyhow::Result<Activity> {
    let recording = node
        .recordings()
        .get(&RecordingId(call.into()))
        .await
        .context("the recording cannot be read")?;
    let began = recording.parts().first().map_or(0, |part| part.began_ms.cast_signed());
    let mut detector = Detector::new(recording.rate_hz(), began);
    // A read ends where the header does.
    let mut at = recording.read(0, u64::MAX).await?.len() as u64;
    while at < recording.bytes() && detector.at - began < LENGTH_MS_MAX {
        let bytes = recording.read(at, recording.bytes() - at).await?;
        let (samples, _) = bytes.as_chunks::<SAMPLE_BYTES>();
        ensure!(!samples.is_empty(), "the recording ends early");
        detector.take(samples);
        at += (samples.len() * SAMPLE_BYTES) as u64;
        tokio::task::yield_now().await;
    }
    let gaps = recording
        .gaps()
        .iter()
        .map(|gap| (began + gap.at_ms.cast_signed(), gap.length_ms.cast_signed()));
    let gaps = gaps.map(|(from, length)| (from, from + length)).collect();
    Ok(Activity { gaps, ..detector.finish(began, is_outbound) })
}
