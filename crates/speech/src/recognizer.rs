//! Turns an utterance into text, a phrase or a number, with Whisper or with an outside server.
//!
//! Whisper first writes down what it hears, and the menu is searched in that text. This finds phrases inside sentences, and
//! sees negations. If the text has no phrase, Whisper scores the phrases that it may have misheard.

use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};

use anyhow::Context as _;
use ort::session::RunOptions;
use tandem_media::resample::Resampler;
use tandem_speech_api::{Expect, SAMPLE_RATE};
use tandem_speech_text::Language;
use tandem_speech_text::heard::phrases::{Candidate, Found, Menu};
use tandem_speech_text::heard::{self, digits};

use crate::install::Installed;
use crate::install::files::Size;
use crate::outside::Outside;
use crate::scheduler::{Priority, Scheduler};
use crate::whisper::{self, Encoded, Vocabulary, Whisper};

/// Whisper's own test for silence: this probability of no speech, and a text below this confidence.
const NO_SPEECH: (f32, f32) = (0.6, -1.0);
/// Added to the log-odds of the stream's language when its phrases allow the other one too.
const LANGUAGE_PRIOR: f32 = 3.0;
/// Fast Chinese, with two tokens for most characters. A longer text is a loop.
const TOKENS_PER_SECOND_MAX: f32 = 14.0;

/// What a stream or a file asks about each of its utterances.
pub(crate) struct Question {
    pub(crate) expect: Expect,
    pub(crate) language: Option<Language>,
    pub(crate) menu: Menu,
    pub(crate) priority: Priority,
    pub(crate) accurate: bool,
}

/// What was said. The text is not masked yet.
pub(crate) struct Answer {
    pub(crate) text: String,
    pub(crate) language: Language,
    pub(crate) phrase: Option<String>,
    pub(crate) digits: Option<String>,
}

pub(crate) enum Recognizer {
    Local(Local),
    Outside(Outside),
}

pub(crate) struct Local {
    /// Each thread has its own copy of the live model.
    scheduler: Arc<Scheduler<Option<Whisper>, Option<Answer>>>,
    /// Absent if the live model serves for both.
    accurate: Option<Arc<Mutex<Whisper>>>,
}

impl Recognizer {
    /// Nothing if no model is installed.
    pub(crate) fn local(
        models: &Path,
        installed: &Installed,
        threads: usize,
    ) -> anyhow::Result<Option<Self>> {
        if installed.live.or(installed.accurate).is_none() {
            return Ok(None);
        }
        let vocabulary = Arc::new(Vocabulary::read(models)?);
        let load = |size: Option<Size>| {
            size.map(|size| Whisper::load(models, size, &vocabulary)).transpose()
        };
        let live = (0..threads).map(|_| load(installed.live)).collect::<anyhow::Result<_>>()?;
        let accurate = load(installed.accurate.filter(|size| Some(*size) != installed.live))?;
        let accurate = accurate.map(|model| Arc::new(Mutex::new(model)));
        Ok(Some(Self::Local(Local { scheduler: Scheduler::start(live)?, accurate })))
    }

    /// Nothing if the audio, which has 8 kHz, was a noise or a filler. Dropping the future stops the work.
    pub(crate) async fn recognize(
        &self,
        question: Arc<Question>,
        audio: &[i16],
    ) -> anyhow::Result<Option<Answer>> {
        let mut resampler = Resampler::new(SAMPLE_RATE, whisper::SAMPLE_RATE as u32)?;
        let mut wide = vec![0; resampler.output_samples_max(audio.len())];
        let written = resampler.process(audio, &mut wide).written;
        wide.truncate(written);
        match self {
            Self::Outside(outside) => {
                let language = question.language.filter(|_| !question.allows_both_languages());
                let text = heard::clean(&outside.transcribe(&wide, language).await?);
                let has_letters = text.chars().any(char::is_alphabetic);
                let language =
                    question.language.filter(|_| !has_letters).unwrap_or(Language::of(&text));
                Ok(question.understand(text, language).0.unless_empty())
            }
            Self::Local(local) => {
                let accurate = local.accurate.clone().filter(|_| question.accurate);
                let priority = question.priority;
                let work = move |live: &mut Option<Whisper>, run: &RunOptions| match &accurate {
                    Some(model) => question.ask(
                        &mut model.lock().unwrap_or_else(PoisonError::into_inner),
                        &wide,
                        run,
                    ),
                    None => question.ask(
                        live.as_mut().context("no live model is installed")?,
                        &wide,
                        run,
                    ),
                };
                local.scheduler.run(priority, Box::new(work)).await
            }
        }
    }
}

impl Answer {
    fn unless_empty(self) -> Option<Self> {
        (self.phrase.is_some() || !heard::says_nothing(&self.text)).then_some(self)
    }
}

impl Question {
    fn allows_both_languages(&self) -> bool {
        match self.language {
            None => true,
            Some(Language::Chinese) => self.menu.has(Language::English),
            Some(Language::English) => self.menu.has(Language::Chinese),
        }
    }

    /// The answer that the text gives, and whether it may be a misheard phrase.
    fn understand(&self, text: String, language: Language) -> (Answer, bool) {
        let found = self.menu.find(&text, self.expect != Expect::Choice);
        let phrase = if let Found::Phrase(phrase) = found { Some(phrase.to_owned()) } else { None };
        let digits = (self.expect == Expect::Digits && phrase.is_none())
            .then(|| digits::read(&text))
            .flatten();
        let is_open = found == Found::Nothing && digits.is_none();
        (Answer { text, language, phrase, digits }, is_open)
    }

    fn ask(
        &self,
        model: &mut Whisper,
        audio: &[i16],
        run: &RunOptions,
    ) -> anyhow::Result<Option<Answer>> {
        let seconds = audio.len() as f32 / whisper::SAMPLE_RATE as f32;
        // The cost grows with the window, but the shorter it is, the more Whisper repeats itself.
        let (window, loop_tokens) = match self.expect {
            Expect::Choice => ((seconds * 2.0).clamp(4.0, 10.0), 3),
            Expect::Digits => (10.0, 40),
            Expect::Sentence | Expect::Transcript => (10.0, 16),
        };
        let mut encoded = model.encode(audio, window.max(seconds + 2.0), run)?;
        let impression = encoded.impression()?;
        let prior = if self.allows_both_languages() { LANGUAGE_PRIOR } else { f32::INFINITY };
        let chinese = impression.chinese
            + match self.language {
                Some(Language::Chinese) => prior,
                Some(Language::English) => -prior,
                None => 0.0,
            };
        let language = if chinese > 0.0 { Language::Chinese } else { Language::English };
        let written =
            encoded.write(language, 4 + (seconds * TOKENS_PER_SECOND_MAX) as usize, loop_tokens)?;
        let is_noise = impression.no_speech > NO_SPEECH.0 && written.confidence < NO_SPEECH.1;
        let text = if is_noise { String::new() } else { heard::clean(&written.text) };
        let (mut answer, is_open) = self.understand(text, language);
        answer.digits = answer.digits.filter(|_| written.complete);
        if is_open && let Some(phrase) = self.score(&mut encoded, &answer)? {
            answer.phrase = Some(phrase.to_owned());
        }
        Ok(answer.unless_empty())
    }

    fn score(&self, encoded: &mut Encoded<'_>, answer: &Answer) -> anyhow::Result<Option<&str>> {
        let candidates = self.menu.candidates(&answer.text, answer.language);
        if candidates.is_empty() {
            return Ok(None);
        }
        let is_likely = self.expect == Expect::Choice && !heard::says_nothing(&answer.text);
        let phrases: Vec<&str> = candidates.iter().map(Candidate::text).collect();
        let scores = encoded.score(answer.language, &phrases)?;
        Ok(Candidate::choose(&candidates, &scores, is_likely))
    }
}
