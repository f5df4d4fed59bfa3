//! Voice activity detection with Silero, and the cutting of a stream into utterances.

use std::path::Path;
use std::sync::{Mutex, PoisonError};

use ort::session::Session;
use ort::value::{Tensor, TensorRef};
use tandem_speech_api::{Expect, SAMPLE_RATE};

use crate::install::files::SILERO;
use crate::runtime;

/// Silero judges 32 ms at a time, and also sees the 4 ms before them.
const FRAME: usize = 256;
const FRAME_MS: usize = 32;
const CONTEXT: usize = 32;
const STATE_SHAPE: [usize; 3] = [2, 1, 128];
/// The probabilities at which speech begins and ends, as Silero's makers recommend.
const ONSET: f32 = 0.5;
const OFFSET: f32 = 0.35;

/// Frames before the onset that belong to the utterance. Silero can miss a word's whole first syllable.
const LEAD_IN: usize = 512 / FRAME_MS;
/// Frames of silence after which recognition may begin.
const PAUSE: usize = 100 / FRAME_MS;
/// With fewer frames of speech, it was a click.
const SPEECH_MIN: usize = 3;
/// Frames of speech that are more than a cough or "okay".
const CONTINUES: usize = 800 / FRAME_MS;
/// The silence that ends a sentence or a number: half a second of thought, and the soft sounds on both sides of it.
const SENTENCE_END: usize = 680 / FRAME_MS;
/// How long after `Paused` a sentence ends.
pub(crate) const PAUSE_TO_SENTENCE_END_MS: u64 = ((SENTENCE_END - PAUSE) * FRAME_MS) as u64;
/// From this length on, any pause ends a line of a transcript.
const LINE_LONG: usize = 7_000 / FRAME_MS;
/// An utterance is cut here, and the rest becomes the next one.
const UTTERANCE_MAX: usize = 15_000 / FRAME_MS;

/// The model. It keeps no state, so streams share it.
pub(crate) struct Silero(Mutex<Session>);

impl Silero {
    pub(crate) fn load(models: &Path) -> anyhow::Result<Self> {
        Ok(Self(Mutex::new(runtime::open(models, SILERO.path, 1)?)))
    }

    fn probability(&self, samples: &[i16], state: &mut [f32]) -> ort::Result<f32> {
        // After digital silence, Silero takes the faintest noise for a voice. So it hears a hiss instead.
        let is_flat = samples.iter().all(|sample| *sample == samples[0]);
        let mut random = 1_u32;
        let mut hiss = || {
            random = random.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
            (random >> 28) as i16 - 8
        };
        let samples: Vec<f32> = samples
            .iter()
            .map(|sample| f32::from(if is_flat { hiss() } else { *sample }) / 32_768.0)
            .collect();
        let mut session = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let outputs = session.run(ort::inputs![
            "input" => Tensor::from_array(([1, samples.len()], samples))?,
            "state" => TensorRef::from_array_view((STATE_SHAPE, &*state))?,
            "sr" => Tensor::from_array(((), vec![i64::from(SAMPLE_RATE)]))?,
        ])?;
        state.copy_from_slice(outputs[1].try_extract_tensor()?.1);
        Ok(outputs[0].try_extract_tensor::<f32>()?.1[0])
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Utterance {
    pub(crate) from_ms: u64,
    pub(crate) to_ms: u64,
    /// At 8 kHz, with a little of the silence on both sides.
    pub(crate) audio: Vec<i16>,
}

impl Utterance {
    pub(crate) fn ms(&self) -> u64 {
        self.to_ms - self.from_ms
    }

    /// The median of the peaks of its seconds, so that one bang does not count.
    pub(crate) fn level(&self) -> u16 {
        let peak = |second: &[i16]| second.iter().map(|sample| sample.unsigned_abs()).max();
        let mut peaks: Vec<u16> =
            self.audio.rchunks(SAMPLE_RATE as usize).filter_map(peak).collect();
        peaks.sort_unstable();
        peaks.get(peaks.len() / 2).copied().unwrap_or(0)
    }
}

#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Change {
    Started,
    Continues,
    /// The speaker may have finished. If so, `Ended` brings this same utterance.
    Paused(Utterance),
    Resumed,
    Ended(Utterance),
    /// It ended, and was too short to be a word.
    Dropped,
}

/// Finds the utterances of one stream.
pub(crate) struct Detector {
    state: Vec<f32>,
    /// The context, and the samples that do not fill a frame yet.
    waiting: Vec<i16>,
    cutter: Cutter,
}

impl Detector {
    pub(crate) fn new(expect: Expect) -> Self {
        let state = vec![0.0; STATE_SHAPE.iter().product()];
        Self { state, waiting: vec![0; CONTEXT], cutter: Cutter::new(expect) }
    }

    pub(crate) fn push(&mut self, silero: &Silero, samples: &[i16]) -> ort::Result<Vec<Change>> {
        self.waiting.extend_from_slice(samples);
        let (mut changes, mut used) = (Vec::new(), 0);
        while let Some(samples) = self.waiting.get(used..used + CONTEXT + FRAME) {
            let probability = silero.probability(samples, &mut self.state)?;
            self.cutter.push(&samples[CONTEXT..], probability, &mut changes);
            used += FRAME;
        }
        self.waiting.drain(..used);
        Ok(changes)
    }

    /// Ends the utterance that the end of a file interrupts.
    pub(crate) fn finish(&mut self) -> Option<Change> {
        self.cutter.end()
    }
}

/// Turns the frames' probabilities into utterances. All counts are frames.
struct Cutter {
    expect: Expect,
    seen: usize,
    /// The lead-in, and the open utterance if there is one.
    audio: Vec<i16>,
    open: Option<Open>,
}

#[derive(Clone, Copy)]
struct Open {
    from: usize,
    speech: usize,
    /// Since the last frame of speech.
    silence: usize,
}

impl Cutter {
    fn new(expect: Expect) -> Self {
        Self { expect, seen: 0, audio: Vec::new(), open: None }
    }

    fn push(&mut self, frame: &[i16], probability: f32, changes: &mut Vec<Change>) {
        self.audio.extend_from_slice(frame);
        self.seen += 1;
        let Some(mut open) = self.open else {
            if probability >= ONSET {
                self.open = Some(Open { from: self.seen - 1, speech: 1, silence: 0 });
                changes.push(Change::Started);
            } else {
                self.audio.drain(..self.audio.len().saturating_sub(LEAD_IN * FRAME));
            }
            return;
        };
        let is_paused = open.silence >= PAUSE;
        if probability >= if is_paused { ONSET } else { OFFSET } {
            open = Open { speech: open.speech + 1, silence: 0, ..open };
            changes.extend(is_paused.then_some(Change::Resumed));
            changes.extend((open.speech == CONTINUES).then_some(Change::Continues));
        } else {
            open.silence += 1;
        }
        self.open = Some(open);
        let length = self.seen - open.from;
        let ending = match self.expect {
            Expect::Choice => 300 / FRAME_MS,
            Expect::Transcript if length >= LINE_LONG => PAUSE,
            Expect::Transcript => 600 / FRAME_MS,
            Expect::Digits | Expect::Sentence => SENTENCE_END,
        };
        if open.silence >= ending || length >= UTTERANCE_MAX {
            changes.extend(self.end());
        } else if open.silence == PAUSE && open.speech >= SPEECH_MIN {
            changes.push(Change::Paused(self.utterance(open)));
        }
    }

    fn end(&mut self) -> Option<Change> {
        let open = self.open.take()?;
        let utterance = self.utterance(open);
        // Only silence may lead into the next utterance, or a word would be heard twice.
        self.audio.drain(..self.audio.len() - open.silence.min(LEAD_IN) * FRAME);
        Some(if open.speech < SPEECH_MIN { Change::Dropped } else { Change::Ended(utterance) })
    }

    fn utterance(&self, open: Open) -> Utterance {
        let length = self.audio.len() - open.silence.saturating_sub(PAUSE) * FRAME;
        Utterance {
            from_ms: (open.from * FRAME_MS) as u64,
            to_ms: ((self.seen - open.silence) * FRAME_MS) as u64,
            audio: self.audio[..length].to_vec(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The changes for stretches of speech and silence in turn, given in frames.
    fn cut(expect: Expect, stretches: &[usize]) -> Vec<String> {
        let (mut cutter, mut changes) = (Cutter::new(expect), Vec::new());
        for (frames, probability) in stretches.iter().zip([0.9, 0.1].into_iter().cycle()) {
            (0..*frames).for_each(|_| cutter.push(&[0; FRAME], probability, &mut changes));
        }
        let name = |change: &Change| match change {
            Change::Paused(part) => format!("Paused {}-{}", part.from_ms, part.to_ms),
            Change::Ended(part) => format!("Ended {}-{}", part.from_ms, part.to_ms),
            Change::Started | Change::Continues | Change::Resumed | Change::Dropped => {
                format!("{change:?}")
            }
        };
        changes.iter().map(name).collect()
    }

    #[test]
    fn a_pause_ends_a_choice_but_not_a_number_or_a_sentence() {
        assert_eq!(
            cut(Expect::Choice, &[10, 12, 2, 20]),
            ["Started", "Paused 0-320", "Ended 0-320", "Started", "Dropped"]
        );
        for expect in [Expect::Digits, Expect::Sentence] {
            assert_eq!(
                cut(expect, &[20, 20, 10, 21]),
                [
                    "Started",
                    "Paused 0-640",
                    "Resumed",
                    "Continues",
                    "Paused 0-1600",
                    "Ended 0-1600"
                ]
            );
        }
    }

    #[test]
    fn a_syllable_before_a_late_onset_is_kept() {
        let (mut cutter, mut changes) = (Cutter::new(Expect::Choice), Vec::new());
        for (frames, sample, probability) in [(30, 0, 0.1), (14, 1, 0.1), (5, 2, 0.9), (9, 0, 0.1)]
        {
            (0..frames).for_each(|_| cutter.push(&[sample; FRAME], probability, &mut changes));
        }
        let Some(Change::Ended(utterance)) = changes.last() else { panic!("{changes:?}") };
        assert_eq!(utterance.audio.iter().filter(|sample| **sample == 1).count(), 14 * FRAME);
    }

    #[test]
    fn endless_speech_is_cut() {
        assert_eq!(
            cut(Expect::Transcript, &[UTTERANCE_MAX + 1]),
            ["Started", "Continues", "Ended 0-14976", "Started"]
        );
    }
}
