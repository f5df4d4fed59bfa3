//! The section `[speech]`: the engines that speak and listen.

use std::collections::BTreeMap;
use std::path::PathBuf;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Config;
use super::types::{DelayMs, EngineUrl, HttpUrl, Megabytes, Secret, SpeechThreads};

/// Speech synthesis and recognition: docs/operate/speech.md.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Speech {
    /// espeak-ng, which speaks when no natural voice is ready; looked up in PATH.
    pub command: PathBuf,
    /// Its voice for each language that flows name.
    pub voices: BTreeMap<String, String>,
    /// The most that spoken prompts may take in `node.data`/speech; the oldest go first.
    pub cache_mb_max: Megabytes,
    /// The folder that `tandem speech install` fills; by default `node.data`/models. Once it holds models, the node starts a
    /// speech process.
    pub models: Option<PathBuf>,
    /// The cores that this process may use for recognition.
    pub threads: SpeechThreads,
    /// Callers use keys while the speech process takes longer than this to show that it is alive. The variable
    /// `TANDEM_SPEECH_TIMEOUT_MS` replaces it.
    pub timeout_ms: DelayMs,
    /// A speech process on another machine, which is used instead.
    pub url: Option<HttpUrl>,
    /// The token that it was started with. Prefer `token_file`.
    #[serde(skip_serializing)]
    pub token: Option<Secret>,
    /// A file that holds the token in its first line.
    pub token_file: Option<PathBuf>,
    /// Whether recorded calls and voicemail are transcribed while a speech process runs.
    pub transcribe: bool,
    /// Only the calls of these agents are transcribed, and voicemail. If it is empty, all calls are.
    pub transcribe_agents: Vec<String>,
    /// Another engine for recognition.
    pub recognizer: Recognizer,
    /// Another engine for natural voices.
    pub synthesizer: Synthesizer,
}

/// A transcription service in OpenAI's form. The node's own speech process still finds the utterances and matches phrases.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Recognizer {
    /// Its address, which ends in `/audio/transcriptions`.
    pub url: Option<HttpUrl>,
    /// What the service calls the model.
    pub model: Option<String>,
    /// The key at the service. Prefer `secret_file`.
    #[serde(skip_serializing)]
    pub secret: Option<Secret>,
    /// A file that holds the key in its first line.
    pub secret_file: Option<PathBuf>,
}

/// A service that speaks.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Synthesizer {
    /// An address in OpenAI's form, which ends in `/audio/speech`, or `tcp://HOST:PORT` for Wyoming.
    pub url: Option<EngineUrl>,
    /// What the service calls the model.
    pub model: Option<String>,
    /// The natural voice for each language, at this service or at the speech process.
    pub voices: BTreeMap<String, String>,
    /// The key at the service. Prefer `secret_file`.
    #[serde(skip_serializing)]
    pub secret: Option<Secret>,
    /// A file that holds the key in its first line.
    pub secret_file: Option<PathBuf>,
}

impl Default for Speech {
    fn default() -> Self {
        let voices = [("en", "en-us"), ("zh", "cmn-latn-pinyin")];
        Self {
            command: PathBuf::from("espeak-ng"),
            voices: voices.map(|(language, voice)| (language.into(), voice.into())).into(),
            cache_mb_max: Megabytes::of::<256>(),
            models: None,
            threads: SpeechThreads::of::<1>(),
            timeout_ms: DelayMs::of::<700>(),
            url: None,
            token: None,
            token_file: None,
            transcribe: true,
            transcribe_agents: Vec::new(),
            recognizer: Recognizer::default(),
            synthesizer: Synthesizer::default(),
        }
    }
}

impl Config {
    /// The folder of the speech models.
    #[must_use]
    pub fn speech_models(&self) -> PathBuf {
        let models = self.speech.models.as_deref();
        models.map_or_else(|| self.node.data.join("models"), |models| self.input(models))
    }
}
