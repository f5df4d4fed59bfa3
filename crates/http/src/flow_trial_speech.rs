//! Speech in a flow's trial: a recording from the designer's microphone becomes the text of the deed `said`.

use actix_web::{HttpResponse, web};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::flow;
use tandem_media::clip::Clip;
use tandem_node::speech::clip::{ClipError, recognize};
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_protocol::words::Role;
use tandem_speech_api::{Expect, Listen};

use super::body::whole;
use super::commands::require;
use super::routes::Who;
use super::shared::Api;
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

pub(super) async fn recognized(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<TrialListening>,
    body: web::Payload,
) -> Result<HttpResponse, ErrorBody> {
    require(&who.0, Role::Administrator)?;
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
    };
    let process = api.backend.running().ok_or_else(errors::speech_not_running)?.speech.clone();
    let heard = recognize(&process, listen, clip.pcm()).await.map_err(|error| match error {
        ClipError::NoProcess => errors::speech_not_running(),
        ClipError::Failed(reason) => errors::speech_not_recognized(reason),
    })?;
    let text = heard.map(|heard| heard.phrase.or(heard.digits).unwrap_or(heard.text));
    Ok(HttpResponse::Ok().json(TrialSpeech { text }))
}
