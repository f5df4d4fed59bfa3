//! The Kokoro model: phonemes and a voice in, audio out.

use std::collections::BTreeMap;
use std::path::Path;

use anyhow::Context as _;
use ort::{session::Session, value::Tensor};
use tandem_speech_text::{Language, sentences};

use super::{Job, SpeakError, VOICES, phonemes};

pub(super) const SAMPLE_RATE: u32 = 24_000;

/// Phonemes in one run of the model, about 12 seconds. It takes 510, but its memory grows with the length.
const PHONEMES_MAX: usize = 200;

/// A voice has one style of this many numbers for each length of input.
const STYLE_LENGTH: usize = 256;

/// The model puts about 300 ms of silence before speech and 450 ms after it. The first would delay every answer.
const LEAD_SAMPLES: usize = SAMPLE_RATE as usize * 40 / 1000;
const TAIL_SAMPLES: usize = SAMPLE_RATE as usize * 300 / 1000;
const SILENCE_MAX: f32 = 0.004;

pub(super) struct Kokoro {
    session: Session,
    tokens: BTreeMap<char, i64>,
    styles: BTreeMap<&'static str, Vec<f32>>,
}

impl Kokoro {
    pub(super) fn new(session: Session, folder: &Path) -> anyhow::Result<Self> {
        let read = |name: &str| {
            let path = folder.join(name);
            std::fs::read(&path).with_context(|| format!("cannot read {}", path.display()))
        };
        let mut tokenizer: serde_json::Value = serde_json::from_slice(&read("tokenizer.json")?)
            .context("Kokoro's tokenizer.json is damaged")?;
        let vocabulary = tokenizer.pointer_mut("/model/vocab").map(serde_json::Value::take);
        let tokens = serde_json::from_value(vocabulary.unwrap_or_default())
            .context("Kokoro's tokenizer.json has no vocabulary")?;
        let mut styles = BTreeMap::new();
        for name in VOICES {
            let bytes = read(&format!("{name}.bin"))?;
            let numbers: Vec<_> =
                bytes.as_chunks().0.iter().map(|it| f32::from_le_bytes(*it)).collect();
            anyhow::ensure!(
                numbers.len() >= PHONEMES_MAX * STYLE_LENGTH,
                "the voice {name} is damaged"
            );
            styles.insert(name, numbers);
        }
        Ok(Self { session, tokens, styles })
    }

    /// Speaks sentence by sentence, and stops when nobody waits any more.
    pub(super) async fn speak(&mut self, job: &Job) -> Result<Vec<i16>, SpeakError> {
        let language =
            if job.voice.starts_with('z') { Language::Chinese } else { Language::English };
        let mut samples = Vec::new();
        for sentence in sentences(&job.text) {
            let mut phonemes: Vec<char> = phonemes::of(sentence, language).await?.chars().collect();
            phonemes.retain(|phoneme| self.tokens.contains_key(phoneme));
            for piece in pieces(&phonemes).filter(|piece| piece.iter().any(|c| c.is_alphabetic())) {
                if job.reply.is_closed() {
                    return Err(SpeakError::TimedOut);
                }
                self.run(piece, job, &mut samples).context("Kokoro failed")?;
            }
        }
        if samples.is_empty() {
            return Err(SpeakError::BadRequest("`input` has no English or Chinese words".into()));
        }
        Ok(samples)
    }

    fn run(&mut self, phonemes: &[char], job: &Job, samples: &mut Vec<i16>) -> anyhow::Result<()> {
        let tokens = phonemes.iter().map(|phoneme| self.tokens[phoneme]);
        let padded: Vec<i64> = [0].into_iter().chain(tokens).chain([0]).collect();
        let style = &self.styles[job.voice][(phonemes.len() - 1) * STYLE_LENGTH..][..STYLE_LENGTH];
        let outputs = self.session.run(ort::inputs![
            "input_ids" => Tensor::from_array(([1, padded.len()], padded))?,
            "style" => Tensor::from_array(([1, STYLE_LENGTH], style.to_vec()))?,
            "speed" => Tensor::from_array(([1_usize], vec![job.speed]))?,
        ])?;
        let (_, wave) =
            outputs.get("waveform").context("no waveform")?.try_extract_tensor::<f32>()?;
        let is_sound = |sample: &f32| sample.abs() > SILENCE_MAX;
        let sound = wave.iter().position(is_sound).zip(wave.iter().rposition(is_sound));
        let (first, last) = sound.context("it returned silence")?;
        let kept = &wave[first.saturating_sub(LEAD_SAMPLES)..wave.len().min(last + TAIL_SAMPLES)];
        samples.extend(kept.iter().map(|sample| (sample * f32::from(i16::MAX)) as i16));
        Ok(())
    }
}

/// Splits what is too long for one run: at the last comma, or else between words.
fn pieces(mut phonemes: &[char]) -> impl Iterator<Item = &[char]> {
    std::iter::from_fn(move || {
        let last =
            |mark| phonemes[..PHONEMES_MAX].iter().rposition(|c| *c == mark).map(|at| at + 1);
        let end = match phonemes.len() {
            0 => return None,
            length @ ..=PHONEMES_MAX => length,
            _ => last(',').or_else(|| last(' ')).unwrap_or(PHONEMES_MAX),
        };
        phonemes.split_off(..end)
    })
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_long_sentence_is_split_at_commas_then_between_words_then_anywhere() {
        let text = format!("{0},{0} {1}", "ab ".repeat(50), "c".repeat(250));
        let phonemes: Vec<char> = text.chars().collect();
        let lengths: Vec<_> = super::pieces(&phonemes).map(<[char]>::len).collect();
        assert_eq!(lengths, [151, 151, 200, 50]);
    }
}
