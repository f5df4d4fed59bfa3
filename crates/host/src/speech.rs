//! What features learn from speech recognition, and what they tell it.

use tandem_center::flow::{BOT_LANGUAGE, DIALOGUE};
use tandem_center::{AgentId, CallId, RecordingId};
use tandem_settings::config::centre;
use tandem_speech_api::Hints;
use tandem_speech_text::Language;

use crate::Host;

/// An utterance in a recorded call, or one that could not be recognised.
#[derive(Clone, Debug)]
pub struct Line {
    /// The call.
    pub call: CallId,
    /// The recording that holds its audio.
    pub recording: RecordingId,
    /// The channel of that recording: 0 is left, 1 is right.
    pub channel: u8,
    /// The agent who spoke; none for anybody else.
    pub agent: Option<AgentId>,
    /// When it began, in Unix milliseconds by this node's clock.
    pub from_ms: u64,
    /// When it ended.
    pub to_ms: u64,
    /// The words with card numbers masked, or why there are none. An empty text says that listening has begun.
    pub text: Result<String, String>,
    /// `en` or `zh`, as far as it is known.
    pub language: String,
}

/// Why a recording was not recognised.
#[derive(Debug)]
pub enum ClipError {
    /// No speech process with a live model runs.
    NoProcess,
    /// What went wrong.
    Failed(String),
}

/// Only so much of a voicemail is read. At 16 kHz, that still fits into a mail.
pub const VOICEMAIL_SECONDS_MAX: u64 = 480;

impl dyn Host {
    /// The hints for a call with these variables. Its language is that of its dialogue, or else the centre's.
    #[must_use]
    pub fn speech_hints<'a>(&self, variable: impl Fn(&str) -> Option<&'a str>) -> Hints {
        let in_force = self.in_force();
        let config = &in_force.config;
        let said = variable(DIALOGUE).filter(|said| said.contains(char::is_alphabetic));
        let of_call = variable(BOT_LANGUAGE).or(said.map(|said| Language::of(said).tag()));
        let is_in_china =
            config.numbering().country_code.as_ref().is_some_and(|code| code.as_str() == "86");
        let of_centre = match config.centre.language {
            Some(centre::Language::En) => Some("en"),
            Some(centre::Language::Zh) => Some("zh"),
            None => is_in_china.then_some("zh"),
        };
        let terms = config.centre.vocabulary.iter();
        Hints {
            likely_language: of_call.or(of_centre).map(str::to_owned),
            vocabulary: terms.map(|of| (of.term.clone(), of.heard_as.clone())).collect(),
        }
    }
}
