//! Speech in a flow's trial: a recording from the designer's microphone becomes the text of the deed `said`.

use actix_web::web;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::who::Who;
use tandem_api::routing::answer::Answer;
use tandem_api::routing::body::{RawBody, whole};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_center::flow;
use tandem_host::speech::ClipError;
use tandem_media::clip::Clip;
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_speech_api::{Expect, Listen};
use tandem_speech_text::heard::phrases::{Found, Menu};
use tandem_speech_text::heard::{clean, digits};

use crate::errors;

/// The longest recording, and its largest file. More is refused.
const SECONDS_MAX: u32 = 20;
const BYTES_MAX: usize = 2 << 20;

/// How a flow listens at a place of a trial.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct TrialListening {
    /// `en` or `zh`, possibly with a region.
    language: String,
    /// What the caller is expected to say.
    expect: TrialExpect,
    /// The phrases that the flow listens for, one on each line.
    #[serde(default)]
    phrases: String,
}

/// What a caller is expected to say.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(inline)]
enum TrialExpect {
    Choice,
    Digits,
    Sentence,
}

/// What was understood.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub(super) struct TrialSpeech {
    /// The phrase, the number or the sentence, as the text of the deed `said`. None if nobody spoke.
    text: Option<String>,
}

impl From<&flow::SpokenTurn> for TrialListening {
    fn from(turn: &flow::SpokenTurn) -> Self {
        let expect = match turn.expect {
            flow::Expect::Choice => TrialExpect::Choice,
            flow::Expect::Digits => TrialExpect::Digits,
            flow::Expect::Sentence => TrialExpect::Sentence,
        };
        Self { language: turn.language.clone(), expect, phrases: turn.phrases.join("\n") }
    }
}

/// What a call would make of this text, had it been recognised without a mistake.
pub(super) fn typed(turn: &flow::SpokenTurn, text: &str) -> flow::Utterance {
    let (menu, text) = (Menu::new(turn.phrases.clone()).unwrap_or_default(), clean(text));
    let phrase = match menu.find(&text, turn.expect != flow::Expect::Choice) {
        Found::Phrase(phrase) => Some(phrase.to_owned()),
        Found::Unclear | Found::Nothing => None,
    };
    let digits =
        digits::read(&text).filter(|_| turn.expect == flow::Expect::Digits && phrase.is_none());
    flow::Utterance { text, phrase, digits }
}

pub(super) async fn recognized(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<TrialListening>,
    RawBody(body): RawBody,
) -> Answer<TrialSpeech> {
    let file = whole(&who.0, body, (BYTES_MAX, "a recording")).await?;
    let clip = tokio::task::spawn_blocking(move || Clip::from_wav(&file)).await;
    let clip = clip.map_err(|error| ErrorBody::new(ErrorCode::Internal, error.to_string()))?;
    let clip = clip.map_err(|error| ErrorBody::new(ErrorCode::BadRequest, error.to_string()))?;
    if clip.ms() > SECONDS_MAX * 1_000 {
        return Err(errors::speech_too_long(SECONDS_MAX));
    }
    let TrialListening { language, expect, phrases } = query.into_inner();
    let expect = match expect {
        TrialExpect::Choice => Expect::Choice,
        TrialExpect::Digits => Expect::Digits,
        TrialExpect::Sentence => Expect::Sentence,
    };
    let listen = Listen {
        expect,
        language: Some(language),
        phrases: phrases.lines().map(str::to_owned).collect(),
        hints: api.backend.running().map(|node| node.speech_hints(|_| None)).unwrap_or_default(),
    };
    let node = api.backend.running().ok_or_else(errors::speech_not_running)?;
    let heard = node.recognize(listen, clip.pcm()).await.map_err(|error| match error {
        ClipError::NoProcess => errors::speech_not_running(),
        ClipError::Failed(reason) => errors::speech_not_recognized(reason),
    })?;
    let text = heard.map(|heard| heard.phrase.or(heard.digits).unwrap_or(heard.text));
    Ok(Json(TrialSpeech { text }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn typed_text_is_understood_as_in_a_call() {
        let turn = flow::SpokenTurn {
            prompts: Vec::new(),
            language: "en".into(),
            expect: flow::Expect::Digits,
            phrases: ["correct", "that's right", "cancel my contract"].map(str::to_owned).into(),
            only_phrases: false,
            fallback: flow::Action::Music { ms: 1 },
        };
        assert_eq!(typed(&turn, "That is correct").phrase.as_deref(), Some("correct"));
        for text in
            ["that is not correct", "I don't think that's right", "never cancel my contract"]
        {
            assert_eq!(typed(&turn, text).phrase, None, "{text}");
        }
        assert_eq!(typed(&turn, "double four seven").digits.as_deref(), Some("447"));
    }
}
