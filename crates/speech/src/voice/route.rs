//! `POST /v1/audio/speech`, as OpenAI defines it, with the formats `wav` and `pcm`.

use actix_web::{HttpResponse, http::StatusCode, web};
use serde::Deserialize;

use super::{SpeakError, VOICES, Voice, wav};
use crate::server::{State, refuse};

/// OpenAI's limit.
const INPUT_CHARS_MAX: usize = 4096;

/// `model` and `instructions` are ignored.
#[derive(Debug, Deserialize)]
struct Request {
    input: String,
    voice: String,
    response_format: Option<String>,
    speed: Option<f32>,
}

pub(crate) async fn speech(
    state: web::Data<State>,
    body: web::Bytes,
) -> actix_web::Result<HttpResponse> {
    answer(state.voice.as_ref(), &body).await.map_err(|error| {
        let status = match error {
            SpeakError::BadRequest(_) => StatusCode::BAD_REQUEST,
            SpeakError::NotInstalled => StatusCode::NOT_FOUND,
            SpeakError::Busy => StatusCode::TOO_MANY_REQUESTS,
            SpeakError::TimedOut | SpeakError::Failed(_) => {
                tracing::warn!(%error, "a text was not spoken");
                StatusCode::INTERNAL_SERVER_ERROR
            }
        };
        refuse(status, error.to_string())
    })
}

async fn answer(voice: Option<&Voice>, body: &[u8]) -> Result<HttpResponse, SpeakError> {
    let invalid = |why: String| Err(SpeakError::BadRequest(why));
    let request: Request = match serde_json::from_slice(body) {
        Ok(request) => request,
        Err(error) => return invalid(format!("invalid request: {error}")),
    };
    let Some(name) = VOICES.into_iter().find(|name| *name == request.voice) else {
        return invalid(format!("`voice` must be one of {}", VOICES.join(", ")));
    };
    let is_wav = match request.response_format.as_deref() {
        None | Some("wav") => true,
        Some("pcm") => false,
        Some(_) => return invalid("`response_format` must be wav or pcm".into()),
    };
    let speed = request.speed.unwrap_or(1.0);
    if !(0.5..=2.0).contains(&speed) {
        return invalid("`speed` must be from 0.5 to 2".into());
    }
    if request.input.chars().count() > INPUT_CHARS_MAX {
        return invalid(format!("`input` has more than {INPUT_CHARS_MAX} characters"));
    }
    let samples = voice.ok_or(SpeakError::NotInstalled)?.speak(request.input, name, speed).await?;
    let pcm: Vec<u8> = samples.into_iter().flat_map(i16::to_le_bytes).collect();
    let (kind, body) = if is_wav { ("audio/wav", wav::labelled(&pcm)) } else { ("audio/pcm", pcm) };
    Ok(HttpResponse::Ok().content_type(kind).body(body))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_bad_request_is_told_what_is_wrong() {
        let long = format!(r#""voice": "af_heart", "input": "{}""#, "好".repeat(4097));
        for (fields, expected) in [
            (r#""voice": "af_heart""#, "missing field `input`"),
            (r#""voice": "alloy", "input": "Hi""#, "one of af_heart, am_michael"),
            (r#""voice": "af_heart", "input": "Hi", "response_format": "mp3""#, "wav or pcm"),
            (r#""voice": "af_heart", "input": "Hi", "speed": 0"#, "from 0.5 to 2"),
            (&long, "more than 4096"),
            (r#""voice": "af_heart", "input": "Hi""#, "no voices are installed"),
        ] {
            let error = answer(None, format!("{{{fields}}}").as_bytes()).await.unwrap_err();
            assert!(error.to_string().contains(expected), "{error}");
        }
    }
}
