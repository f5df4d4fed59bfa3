//! Runs Whisper on one utterance: detects the language, writes down the words, and scores phrases.

pub(crate) mod convert;
mod loops;
mod search;
mod spectrogram;
mod tokens;

use std::path::Path;
use std::sync::Arc;

use anyhow::Context as _;
use ort::session::{RunOptions, Session, SessionInputValue};
use ort::value::{DynValue, Tensor, TensorRef};
use tandem_speech_text::Language;

pub(crate) use self::loops::Limit;
pub(crate) use self::search::Written;
pub(crate) use self::tokens::Vocabulary;
use self::tokens::{CHINESE, ENGLISH, NO_SPEECH, NO_TIMESTAMPS, PREVIOUS_TEXT, START};
use self::tokens::{TRANSCRIBE, Token};
use crate::install::files::Size;
use crate::runtime;

pub(crate) const SAMPLE_RATE: usize = 16_000;
const SAMPLES_PER_POSITION: usize = 320;
const HEAD_WIDTH: usize = 64;
/// The encoder's positions in the 30 seconds that Whisper was trained on.
const POSITIONS: usize = 1_500;
/// The positions of silence in a [`Window::Condensed`]: those that follow the audio, and those that stand for the rest.
const CONDENSED_SILENCE: (usize, usize) = (25, 100);
/// Tokens of the phrases that are scored in one run.
const SCORED_TOKENS_MAX: usize = 64;
const MASKED: f32 = -1e9;

/// The paths of the encoder and the decoder. The number goes up whenever `convert` changes what it writes.
pub(crate) fn graph_paths(size: Size) -> [String; 2] {
    ["encoder", "decoder"].map(|part| format!("whisper/{}-{part}-1.onnx", size.name()))
}

pub(crate) struct Whisper {
    encoder: Session,
    decoder: Session,
    vocabulary: Arc<Vocabulary>,
}

/// An utterance that the encoder has processed.
pub(crate) struct Encoded<'a> {
    decoder: &'a mut Session,
    vocabulary: &'a Vocabulary,
    run: &'a RunOptions,
    /// The keys and the values of the audio, for each layer.
    audio: Vec<DynValue>,
    heads: usize,
}

/// What the model thinks before it writes anything.
pub(crate) struct Impression {
    /// The natural logarithm of the odds for Chinese against English.
    pub(crate) chinese: f32,
    /// The probability that nobody speaks.
    pub(crate) no_speech: f32,
}

/// How the audio is padded. The cost grows with the length, but the shorter it is, the more Whisper repeats itself.
#[derive(Clone, Copy)]
pub(crate) enum Window {
    /// To this length, which is at most 30.
    Seconds(f32),
    /// With 2.5 seconds of silence, whose positions are spread over the whole 30.
    Condensed,
}

impl Window {
    fn positions(self, samples: usize) -> Vec<usize> {
        match self {
            Self::Seconds(seconds) => {
                (0..(seconds * SAMPLE_RATE as f32) as usize / SAMPLES_PER_POSITION).collect()
            }
            Self::Condensed => {
                let (near, far) = CONDENSED_SILENCE;
                let dense = (samples / SAMPLES_PER_POSITION + near).min(POSITIONS - far - 1);
                let spread = (1..=far).map(|at| dense + at * (POSITIONS - 1 - dense) / far);
                (0..dense).chain(spread).collect()
            }
        }
    }
}

/// The result of one run of the decoder.
struct Step {
    scores: DynValue,
    best: DynValue,
    past: Vec<DynValue>,
}

impl Step {
    fn scores(&self, row: usize) -> anyhow::Result<&[f32]> {
        Ok(&self.scores.try_extract_tensor::<f32>()?.1[row * tokens::COUNT..][..tokens::COUNT])
    }

    fn score(&self, row: usize, token: Token) -> anyhow::Result<f32> {
        Ok(self.scores(row)?[token])
    }

    fn best(&self, row: usize) -> anyhow::Result<Token> {
        Ok(self.best.try_extract_tensor::<i64>()?.1[row] as Token)
    }
}

impl Whisper {
    pub(crate) fn load(
        models: &Path,
        size: Size,
        vocabulary: &Arc<Vocabulary>,
    ) -> anyhow::Result<Self> {
        let [encoder, decoder] = graph_paths(size).map(|path| runtime::open(models, &path, 1));
        Ok(Self { encoder: encoder?, decoder: decoder?, vocabulary: Arc::clone(vocabulary) })
    }

    /// Encodes the audio. `run` can interrupt this and all that follows.
    pub(crate) fn encode<'a>(
        &'a mut self,
        audio: &[i16],
        window: Window,
        run: &'a RunOptions,
    ) -> anyhow::Result<Encoded<'a>> {
        let positions = window.positions(audio.len());
        let mut samples: Vec<f32> =
            audio.iter().map(|sample| f32::from(*sample) / 32_768.0).collect();
        samples.resize(positions.len() * SAMPLES_PER_POSITION, 0.0);
        let inputs = [
            Tensor::from_array(([samples.len()], samples))?.into(),
            integers(positions.into_iter())?,
        ];
        let outputs = self.encoder.run_with_options(inputs, run)?;
        let audio: Vec<DynValue> = outputs.into_iter().map(|(_, value)| value).collect();
        let heads = audio[0].shape()[0] as usize;
        Ok(Encoded { decoder: &mut self.decoder, vocabulary: &self.vocabulary, run, audio, heads })
    }
}

impl Encoded<'_> {
    pub(crate) fn impression(&mut self) -> anyhow::Result<Impression> {
        let step = self.begin(&[START])?;
        Ok(Impression {
            chinese: step.score(0, CHINESE)? - step.score(0, ENGLISH)?,
            no_speech: step.score(0, NO_SPEECH)?.exp(),
        })
    }

    /// The log-probability of each phrase with an ending after it, when the phrases are the prompt.
    /// Only as many are scored as fit into [`SCORED_TOKENS_MAX`], so the likeliest go first.
    pub(crate) fn score(
        &mut self,
        language: Language,
        phrases: &[&str],
    ) -> anyhow::Result<Vec<f32>> {
        let (space, comma, stop) = match language {
            Language::Chinese => ("", "、", "。"),
            Language::English => (" ", ",", "."),
        };
        let (mut listed, mut branches, mut length) = (Vec::new(), Vec::new(), 0);
        for phrase in phrases {
            let mut letters = phrase.chars();
            let first: String = letters.next().into_iter().flat_map(char::to_uppercase).collect();
            let phrase = format!("{space}{first}{}", letters.as_str());
            let branch = self.vocabulary.encode(&phrase);
            length += branch.len();
            if length > SCORED_TOKENS_MAX {
                break;
            }
            listed.push(phrase);
            branches.push(branch);
        }
        // The order of likelihood would favour the first phrase.
        listed.sort();
        let mut tokens = vec![PREVIOUS_TEXT];
        tokens.extend(self.vocabulary.encode(&(listed.join(comma) + stop)));
        tokens.extend(opening(language));
        // Every branch continues the prompt, and sees no other branch.
        let trunk = tokens.len();
        let (mut positions, mut starts): (Vec<usize>, _) = ((0..trunk).collect(), vec![0; trunk]);
        for branch in &branches {
            starts.extend(std::iter::repeat_n(tokens.len(), branch.len()));
            positions.extend(trunk..trunk + branch.len());
            tokens.extend(branch);
        }
        let sees =
            |row: usize, column: usize| column <= row && (column < trunk || column >= starts[row]);
        let step = self.decode((&tokens, &positions), sees, trunk - 1, None)?;

        let (mut scores, mut next_row) = (Vec::new(), 1);
        for branch in &branches {
            let (mut row, mut sum, mut ending) = (0, 0.0, 0.0);
            for token in branch {
                sum += step.score(row, *token)?;
                (row, next_row) = (next_row, next_row + 1);
            }
            for token in &self.vocabulary.endings {
                ending += step.score(row, *token)?.exp();
            }
            scores.push(sum + ending.ln());
        }
        Ok(scores)
    }

    /// Scores what follows the tokens.
    fn begin(&mut self, tokens: &[Token]) -> anyhow::Result<Step> {
        let positions: Vec<usize> = (0..tokens.len()).collect();
        self.decode((tokens, &positions), |row, column| column <= row, tokens.len() - 1, None)
    }

    /// Runs the decoder. `sees` says which tokens each new one attends to, counted from the first of the past. Rows of scores
    /// begin at the new token `first_row`.
    fn decode(
        &mut self,
        (tokens, positions): (&[Token], &[usize]),
        sees: impl Fn(usize, usize) -> bool,
        first_row: usize,
        past: Option<Vec<DynValue>>,
    ) -> anyhow::Result<Step> {
        let past = past.map_or_else(|| self.no_past(), Ok)?;
        let (before, new) = (past[0].shape()[2] as usize, tokens.len());
        let mut mask = Vec::with_capacity(new * (before + new));
        for row in 0..new {
            mask.push(MASKED);
            let columns = 0..before - 1 + new;
            mask.extend(columns.map(|column| if sees(row, column) { 0.0 } else { MASKED }));
        }
        // In the order in which `convert` declares them.
        let mut inputs = vec![
            integers(tokens.iter().copied())?,
            integers(positions.iter().copied())?,
            Tensor::from_array(([new, before + new], mask))?.into(),
            integers(first_row..new)?,
            TensorRef::from_array_view(([tokens::COUNT], &self.vocabulary.bias[..]))?.into(),
        ];
        for (past, audio) in past.chunks(2).zip(self.audio.chunks(2)) {
            inputs.extend(past.iter().chain(audio).map(SessionInputValue::from));
        }
        let outputs = self.decoder.run_with_options(&inputs[..], self.run)?;
        let mut past: Vec<DynValue> = outputs.into_iter().map(|(_, value)| value).collect();
        let (best, scores) = past.pop().zip(past.pop()).context("the decoder has no outputs")?;
        Ok(Step { scores, best, past })
    }

    /// A tensor cannot be empty, so the past begins with one place that the mask hides.
    fn no_past(&self) -> anyhow::Result<Vec<DynValue>> {
        let shapes = [[self.heads, HEAD_WIDTH, 1], [self.heads, 1, HEAD_WIDTH]].into_iter().cycle();
        let zeros = |shape| Tensor::from_array((shape, vec![0_f32; self.heads * HEAD_WIDTH]));
        shapes.take(self.audio.len()).map(|shape| Ok(zeros(shape)?.into_dyn())).collect()
    }
}

fn opening(language: Language) -> [Token; 4] {
    let language = match language {
        Language::Chinese => CHINESE,
        Language::English => ENGLISH,
    };
    [START, language, TRANSCRIBE, NO_TIMESTAMPS]
}

fn integers(values: impl Iterator<Item = usize>) -> ort::Result<SessionInputValue<'static>> {
    let values: Vec<i64> = values.map(|value| value as i64).collect();
    Ok(Tensor::from_array(([values.len()], values))?.into())
}
