//! The engines of natural voices: the node's speech process, or an outside one.
//!
//! Owns which voice speaks a language, and the limits for each kind of engine. `openai` and `wyoming` own the protocols.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;
use std::{fs, io};

use tandem_media::clip::Clip;
use tandem_settings::config::speech::Synthesizer;
use tandem_settings::config::types::Secret;
use tandem_speech_text::{Language, REVISION, normalize};

use super::async_cache::Utterance;
use super::openai::OpenAi;
use super::synthesizer::voice_for;
use super::{Process, SpeakError, wyoming};

/// Bytes of audio for one sentence: five minutes at 24 kHz. A longer answer is an error.
pub(super) const AUDIO_BYTES_MAX: usize = 2 * 24_000 * 300;

const OWN: &str = "the speech process";

/// The API requires a model's name, even of a server that has only one.
const MODEL_DEFAULT: &str = "tts-1";

/// An engine and its voices.
#[derive(Debug)]
pub struct Engine {
    place: Place,
    /// Language → voice.
    voices: BTreeMap<String, String>,
    http: OpenAi,
}

#[derive(Debug)]
enum Place {
    /// `model` is the last one that the process named. `note` keeps it over a restart, so that cached speech plays without it.
    Own {
        process: Process,
        model: Mutex<Option<String>>,
        note: PathBuf,
    },
    Outside(Outside),
}

/// Where an engine is asked.
pub(super) struct Outside {
    /// `tcp://host:port` for Wyoming, or an OpenAI-style API.
    pub(super) url: String,
    pub(super) model: String,
    pub(super) key: Option<Secret>,
}

impl std::fmt::Debug for Outside {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Outside").field("model", &self.model).finish_non_exhaustive()
    }
}

pub(super) struct Limits {
    /// How long a caller waits for a new sentence, or a part of one, before they hear the fallback.
    pub(super) wait: Duration,
    /// Whether it renders whole sentences in that time. Otherwise it is only asked for what cannot be joined from pieces.
    pub(super) is_quick: bool,
    /// Requests at a time.
    pub(super) at_once: usize,
    /// Sentences that wait or are being rendered. Others are not rendered until they are asked for again.
    pub(super) waiting: usize,
    /// The time for one request.
    timeout: Duration,
}

impl Engine {
    /// The configured engine, or else the node's speech process. `note` is a file for the name of that process's model.
    #[must_use]
    pub fn new(config: &Synthesizer, process: Process, note: PathBuf) -> Self {
        let (voices, http) = (config.voices.clone(), OpenAi::default());
        if let Some(url) = &config.url {
            let model = config.model.as_deref().unwrap_or(MODEL_DEFAULT).to_owned();
            let outside = Outside { url: url.to_string(), model, key: config.secret.clone() };
            return Self { place: Place::Outside(outside), voices, http };
        }
        let usual = [("en", "af_heart"), ("zh", "zf_xiaoxiao")]
            .map(|(tag, voice)| (tag.into(), voice.into()));
        let model = Mutex::new(fs::read_to_string(&note).ok().filter(|model| !model.is_empty()));
        Self {
            place: Place::Own { process, model, note },
            voices: usual.into_iter().chain(voices).collect(),
            http,
        }
    }

    pub(super) fn has_voices(&self) -> bool {
        !self.voices.is_empty()
    }

    pub(super) fn limits(&self) -> Limits {
        let seconds = Duration::from_secs;
        match self.place {
            // It needs about as long as the text lasts, and an idle core.
            Place::Own { .. } => Limits {
                wait: seconds(10),
                is_quick: false,
                at_once: 1,
                waiting: 16,
                timeout: seconds(600),
            },
            Place::Outside(_) => Limits {
                wait: seconds(1),
                is_quick: true,
                at_once: 4,
                waiting: 64,
                timeout: seconds(30),
            },
        }
    }

    /// The languages that flows can rely on. The speech process is optional, so it adds none.
    pub(super) fn languages(&self) -> impl Iterator<Item = String> {
        self.voices.keys().filter(|_| matches!(self.place, Place::Outside(_))).cloned()
    }

    /// Names the running engine. `None` while the speech process is away or has no voices.
    pub(super) fn epoch(&self) -> Option<String> {
        match &self.place {
            Place::Own { process, .. } => {
                let endpoint = process.current()?;
                Some(format!("{} {}", endpoint.url, endpoint.status.voice_model.as_ref()?))
            }
            Place::Outside(_) => Some(String::new()),
        }
    }

    /// A text in the voice of its language, if it has one.
    pub(super) fn utterance(&self, language: &str, text: &str) -> Option<Utterance> {
        let voice = voice_for(&self.voices, language)?.to_owned();
        Some(Utterance {
            engine: self.identity()?,
            voice,
            language: language.to_owned(),
            text: text.to_owned(),
        })
    }

    fn identity(&self) -> Option<String> {
        let (process, model, note) = match &self.place {
            Place::Own { process, model, note } => (process, model, note),
            Place::Outside(Outside { url, model, .. }) => {
                return Some(format!("{url} {model} {REVISION}"));
            }
        };
        let mut model = model.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(endpoint) = process.current().filter(|it| it.status.voice_model != *model) {
            model.clone_from(&endpoint.status.voice_model);
            let (note, name) = (note.clone(), model.clone().unwrap_or_default());
            tokio::task::spawn_blocking(move || {
                if let Err(error) = fs::write(&note, name) {
                    tracing::warn!(%error, note = %note.display(), "cannot write the name of the voices");
                }
            });
        }
        model.clone()
    }

    pub(super) async fn speak(&self, what: &Utterance) -> Result<Clip, SpeakError> {
        let timeout = self.limits().timeout;
        let file = tokio::time::timeout(timeout, self.request(what)).await;
        let ms = timeout.as_millis() as u64;
        let file = file.map_err(|_| SpeakError::TimedOut { engine: self.name(), ms })?;
        let file = file.map_err(|error| self.error(error, what))?;
        let clip =
            tokio::task::spawn_blocking(move || Clip::from_wav(&file).map_err(|it| it.to_string()));
        let clip = clip.await.unwrap_or_else(|error| Err(error.to_string()));
        clip.map_err(|reason| SpeakError::NoAudio { engine: self.name(), reason })
    }

    /// A WAV file.
    async fn request(&self, what: &Utterance) -> io::Result<Vec<u8>> {
        match &self.place {
            Place::Own { process, .. } => {
                let endpoint =
                    process.current().ok_or_else(|| io::Error::other("it is not running"))?;
                let own = Outside {
                    url: endpoint.url.clone(),
                    model: what.engine.clone(),
                    key: Some(endpoint.token.clone()),
                };
                self.http.speak(&own, &what.voice, &what.text).await
            }
            Place::Outside(outside) => {
                let text = as_words(what);
                match outside.url.strip_prefix("tcp://") {
                    Some(address) => {
                        wyoming::speak(address.trim_end_matches('/'), &what.voice, &text).await
                    }
                    None => self.http.speak(outside, &what.voice, &text).await,
                }
            }
        }
    }

    /// The protocols report a refusal of this one text as `InvalidInput`.
    fn error(&self, error: io::Error, what: &Utterance) -> SpeakError {
        // Engines quote the text, which may be about a customer and must not reach logs or alarms.
        let quotes = [what.text.clone(), as_words(what)].into_iter().filter(|text| text.len() > 3);
        let said = quotes.fold(error.to_string(), |said, text| said.replace(&text, "…"));
        let (engine, said) = (self.name(), said.chars().take(300).collect::<String>());
        if error.kind() == io::ErrorKind::InvalidInput {
            return SpeakError::Refused { engine, said };
        }
        SpeakError::Run { engine, source: io::Error::other(said) }
    }

    fn name(&self) -> String {
        match self.place {
            Place::Own { .. } => OWN.into(),
            Place::Outside(_) => "[speech.synthesizer]".into(),
        }
    }
}

/// The text with its numbers as words, so that every engine reads them alike.
fn as_words(what: &Utterance) -> String {
    let language = Language::of_tag(&what.language).map(|it| it.for_sentence(&what.text));
    language.map_or_else(|| what.text.clone(), |language| normalize(&what.text, language))
}

pub(super) fn not_running() -> SpeakError {
    SpeakError::Run { engine: OWN.into(), source: io::Error::other("it is not running") }
}
