//! Turns an utterance into text, a phrase or a number, with Whisper or with an outside server.
//!
//! Whisper first writes down what it hears, and the menu is searched in that text. This finds phrases inside sentences, and
//! sees negations. If the text has no phrase, Whisper scores the phrases that it may have misheard.
//!
//! The live model misses twice as many Chinese characters as the accurate one. It always answers first, so that nothing depends on
//! the accurate one, which then hears a Chinese sentence again if there is time.

use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError, TryLockError};
use std::time::{Duration, Instant};

use anyhow::{Context as _, bail};
use ort::session::RunOptions;
use tandem_media::resample::Resampler;
use tandem_speech_api::{Expect, Listen, SAMPLE_RATE};
use tandem_speech_text::Language;
use tandem_speech_text::heard::phrases::{Candidate, Found, Menu};
use tandem_speech_text::heard::terms::{Bias, Terms};
use tandem_speech_text::heard::{self, agreement, digits};

use crate::install::Installed;
use crate::install::files::Size;
use crate::outside::Outside;
use crate::scheduler::{InTime, Priority, Scheduler};
use crate::vad::Utterance;
use crate::whisper::{self, Encoded, Limit, Vocabulary, Whisper, Window, Written};

/// Whisper's own test for silence: this probability of no speech, and a text below this confidence.
const NO_SPEECH: (f32, f32) = (0.6, -1.0);
/// Added to the log-odds of the stream's language when its phrases allow the other one too.
const LANGUAGE_PRIOR: f32 = 3.0;
/// A shorter utterance does not show its language: 喂 sounds like "wait".
pub(crate) const SENTENCE_MS_MIN: u64 = 800;
/// Without these questions before it, 卡号是四七零一 is written as 太后十四七零一, which is another number.
const CHINESE_NUMBER_PROMPT: &str = "是昨天还是今天?多少块钱?卡号是多少?";
/// The drafts of a Chinese sentence that are followed at once. Its homophones often show only in the characters after them.
const CHINESE_DRAFTS: usize = 4;

/// What a stream or a file asks about each of its utterances.
pub(crate) struct Question {
    pub(crate) expect: Expect,
    language: Option<Language>,
    /// Without `language`: that of the speaker's last sentence, or before that the node's guess.
    likely_language: Mutex<Option<Language>>,
    menu: Menu,
    terms: Terms,
    pub(crate) priority: Priority,
    accurate: bool,
}

/// What was said. The text is not masked yet.
#[derive(Clone)]
pub(crate) struct Answer {
    pub(crate) text: String,
    pub(crate) language: Language,
    pub(crate) phrase: Option<String>,
    pub(crate) digits: Option<String>,
    /// How long the model worked.
    took: Duration,
}

/// An utterance at Whisper's sample rate.
struct Sound {
    audio: Vec<i16>,
    speech_ms: u64,
}

impl Sound {
    fn of(utterance: &Utterance) -> anyhow::Result<Self> {
        let mut resampler = Resampler::new(SAMPLE_RATE, whisper::SAMPLE_RATE as u32)?;
        let mut audio = vec![0; resampler.output_samples_max(utterance.audio.len())];
        let written = resampler.process(&utterance.audio, &mut audio).written;
        audio.truncate(written);
        Ok(Self { audio, speech_ms: utterance.ms() })
    }

    fn is_short(&self) -> bool {
        self.speech_ms < SENTENCE_MS_MIN
    }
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
    accurate_is_larger: bool,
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
        let [live_rank, accurate_rank] =
            [installed.live, installed.accurate].map(|size| size.map(|size| size as u8));
        let accurate_is_larger = accurate_rank > live_rank;
        let scheduler = Scheduler::start(live)?;
        Ok(Some(Self::Local(Local { scheduler, accurate, accurate_is_larger })))
    }

    /// Nothing if it was a noise or a filler. Dropping the future stops the work.
    pub(crate) async fn recognize(
        &self,
        question: Arc<Question>,
        utterance: &Utterance,
    ) -> anyhow::Result<Option<Answer>> {
        let sound = Sound::of(utterance)?;
        let is_short = sound.is_short();
        match self {
            Self::Outside(outside) => {
                let usual = question.usual_language();
                let bias = question.bias(usual.unwrap_or(Language::English));
                let text = outside
                    .transcribe(&sound.audio, question.fixed_language(is_short), &bias.prompt)
                    .await?;
                let text = heard::clean(&text);
                let has_letters = text.chars().any(char::is_alphabetic);
                let language = usual.filter(|_| !has_letters).unwrap_or(Language::of(&text));
                question.note_language(&text, language, is_short);
                Ok(question.understand(&text, language).0.unless_empty())
            }
            Self::Local(local) => {
                let accurate = local.accurate.clone().filter(|_| question.accurate);
                let priority = question.priority;
                let work = move |live: &mut Option<Whisper>, run: &RunOptions| {
                    let mut accurate = (accurate.as_ref())
                        .map(|model| model.lock().unwrap_or_else(PoisonError::into_inner));
                    let model = accurate.as_deref_mut().or(live.as_mut());
                    let model = model.context("no live model is installed")?;
                    let answer =
                        question.ask(model, &sound, question.fixed_language(is_short), run)?;
                    if let Some(answer) = &answer {
                        question.note_language(&answer.text, answer.language, is_short);
                    }
                    Ok(answer)
                };
                local.scheduler.run(priority, Box::new(work)).await
            }
        }
    }

    /// The accurate model's answer, if it is likely to be better than `first` and can be had. Dropping the future stops the work.
    pub(crate) async fn improve(
        &self,
        question: Arc<Question>,
        utterance: &Utterance,
        first: &Answer,
        in_time: InTime,
    ) -> Option<Answer> {
        let Self::Local(local) = self else { return None };
        let accurate = local.accurate.clone().filter(|_| local.accurate_is_larger)?;
        let priority = first.second_pass(question.expect, utterance.ms())?;
        let (sound, language) = (Sound::of(utterance).ok()?, first.language);
        let work = move |_: &mut Option<Whisper>, run: &RunOptions| {
            // A thread that waited for the model could not be interrupted.
            let mut model = match accurate.try_lock() {
                Ok(model) => model,
                Err(TryLockError::Poisoned(poisoned)) => poisoned.into_inner(),
                Err(TryLockError::WouldBlock) => bail!("the accurate model is in use"),
            };
            question.ask(&mut model, &sound, Some(language), run)
        };
        let second = local.scheduler.run_second(priority, first.took, in_time, Box::new(work));
        second.await.inspect_err(|error| tracing::debug!(%error, "kept the live answer")).ok()?
    }
}

impl Answer {
    /// A word, or a phrase that the flow waits for, is not worth a delay.
    fn second_pass(&self, expect: Expect, speech_ms: u64) -> Option<Priority> {
        let is_chinese_sentence = self.language == Language::Chinese
            && self.phrase.is_none()
            && speech_ms >= SENTENCE_MS_MIN;
        match expect {
            Expect::Choice | Expect::Digits => None,
            Expect::Sentence => is_chinese_sentence.then_some(Priority::SecondTurn),
            Expect::Transcript => is_chinese_sentence.then_some(Priority::SecondTranscript),
        }
    }

    fn unless_empty(self) -> Option<Self> {
        (self.phrase.is_some() || !heard::says_nothing(&self.text)).then_some(self)
    }
}

impl Question {
    /// The error says what is wrong with `listen`.
    pub(crate) fn new(listen: Listen, priority: Priority, accurate: bool) -> Result<Self, String> {
        let Listen { expect, language, phrases, hints } = listen;
        Ok(Self {
            expect,
            language: language.as_deref().map(Language::parse).transpose()?,
            likely_language: Mutex::new(
                hints.likely_language.as_deref().and_then(Language::of_tag),
            ),
            menu: Menu::new(phrases)?,
            terms: Terms::new(hints.vocabulary)?,
            priority,
            accurate,
        })
    }

    fn usual_language(&self) -> Option<Language> {
        self.language.or(*self.likely_language.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// The language of an utterance, unless it has to be detected.
    fn fixed_language(&self, is_short: bool) -> Option<Language> {
        let allows_both = match self.language {
            None => true,
            Some(Language::Chinese) => self.menu.has(Language::English),
            Some(Language::English) => self.menu.has(Language::Chinese),
        };
        self.usual_language().filter(|_| !allows_both || is_short && self.expect != Expect::Choice)
    }

    fn note_language(&self, text: &str, language: Language, is_short: bool) {
        if self.expect == Expect::Transcript && !is_short && !heard::says_nothing(text) {
            *self.likely_language.lock().unwrap_or_else(PoisonError::into_inner) = Some(language);
        }
    }

    /// A list of terms turns digits into words, and a menu's phrases are scored instead.
    fn bias(&self, language: Language) -> Bias<'_> {
        match self.expect {
            Expect::Digits if language == Language::Chinese => {
                Bias { prompt: CHINESE_NUMBER_PROMPT.to_owned(), foreign: Vec::new() }
            }
            Expect::Choice | Expect::Digits => Bias::default(),
            Expect::Sentence | Expect::Transcript => self.terms.bias(language, &self.menu),
        }
    }

    /// The answer that the text gives, and whether it may be a misheard phrase.
    fn understand(&self, text: &str, language: Language) -> (Answer, bool) {
        let text = self.terms.correct(text);
        let is_free = self.expect != Expect::Choice;
        let hummed = self.menu.yes().filter(|_| is_free && agreement::is_hum(&text));
        let found = hummed.map_or_else(|| self.menu.find(&text, is_free), Found::Phrase);
        let phrase = if let Found::Phrase(phrase) = found { Some(phrase.to_owned()) } else { None };
        let digits = (self.expect == Expect::Digits && phrase.is_none())
            .then(|| digits::read(&text))
            .flatten();
        let is_open = found == Found::Nothing && digits.is_none();
        (Answer { text, language, phrase, digits, took: Duration::ZERO }, is_open)
    }

    /// Without `language`, it is detected.
    fn ask(
        &self,
        model: &mut Whisper,
        sound: &Sound,
        language: Option<Language>,
        run: &RunOptions,
    ) -> anyhow::Result<Option<Answer>> {
        let began = Instant::now();
        let seconds = sound.audio.len() as f32 / whisper::SAMPLE_RATE as f32;
        // With the settings for a sentence, a single word can come out as the prompt.
        let is_sentence =
            matches!(self.expect, Expect::Sentence | Expect::Transcript) && !sound.is_short();
        let window = if is_sentence && language == Some(Language::Chinese) {
            Window::Condensed
        } else if self.expect == Expect::Choice {
            Window::Seconds((seconds * 2.0).clamp(4.0, 10.0).max(seconds + 2.0))
        } else {
            Window::Seconds((seconds + 2.0).max(10.0))
        };
        let mut encoded = model.encode(&sound.audio, window, run)?;
        let impression = encoded.impression()?;
        let chinese = impression.chinese
            + match self.usual_language() {
                Some(Language::Chinese) => LANGUAGE_PRIOR,
                Some(Language::English) => -LANGUAGE_PRIOR,
                None => 0.0,
            };
        let detected = if chinese > 0.0 { Language::Chinese } else { Language::English };
        let language = language.unwrap_or(detected);
        let speech_seconds = sound.speech_ms as f32 / 1e3;
        let limit = Limit::new(speech_seconds, seconds, self.expect == Expect::Choice);
        let drafts = if is_sentence && language == Language::Chinese { CHINESE_DRAFTS } else { 1 };
        let bias = self.bias(language);
        let mut written = encoded.write(language, &bias, limit, drafts)?;
        if !bias.prompt.is_empty() && !self.keeps_biased(&written, impression.no_speech) {
            written = encoded.write(language, &Bias::default(), limit, drafts)?;
        }
        let is_noise = impression.no_speech > NO_SPEECH.0 && written.confidence < NO_SPEECH.1;
        let text = if is_noise { String::new() } else { heard::clean(&written.text) };
        let (mut answer, is_open) = self.understand(&text, language);
        answer.digits = answer.digits.filter(|_| written.complete);
        if is_open && let Some(phrase) = self.score(&mut encoded, &answer)? {
            answer.phrase = Some(phrase.to_owned());
        }
        answer.took = began.elapsed();
        Ok(answer.unless_empty())
    }

    /// A prompt makes loops likelier, is echoed after a noise, and adds errors to talk about other things. Only a transcript has
    /// the time to avoid those errors.
    fn keeps_biased(&self, written: &Written, no_speech: f32) -> bool {
        written.complete
            && no_speech <= NO_SPEECH.0
            && (self.expect != Expect::Transcript
                || self.terms.occur_in(&self.terms.correct(&heard::clean(&written.text))))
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

#[cfg(test)]
impl Answer {
    pub(crate) fn of(text: &str) -> Self {
        let (language, text) = (Language::of(text), text.to_owned());
        Self { text, language, phrase: None, digits: None, took: Duration::ZERO }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_chinese_sentences_are_heard_again() {
        let sentence = Answer::of("我的卡丢了");
        assert_eq!(sentence.second_pass(Expect::Sentence, 1_200), Some(Priority::SecondTurn));
        assert_eq!(
            sentence.second_pass(Expect::Transcript, 1_200),
            Some(Priority::SecondTranscript)
        );
        let phrase = Answer { phrase: Some("转人工".to_owned()), ..Answer::of("转人工") };
        for (answer, expect, ms) in [
            (&sentence, Expect::Choice, 1_200),
            (&sentence, Expect::Digits, 1_200),
            (&phrase, Expect::Sentence, 1_200),
            (&Answer::of("好的"), Expect::Sentence, 400),
            (&Answer::of("I lost my card"), Expect::Sentence, 1_200),
        ] {
            assert_eq!(answer.second_pass(expect, ms), None, "{}", answer.text);
        }
    }
}
