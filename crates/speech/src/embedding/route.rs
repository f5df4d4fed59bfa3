//! `POST /v1/embeddings`, in the format of OpenAI's API.

use actix_web::http::StatusCode;
use actix_web::{HttpResponse, web};
use tandem_speech_api::{EMBEDDINGS_BYTES_MAX, EMBEDDINGS_MAX, Embed, Embeddings, Texts};

use super::{EmbedError, MODEL};
use crate::server::{State, refuse};

pub(crate) async fn post(
    state: web::Data<State>,
    payload: web::Payload,
) -> actix_web::Result<HttpResponse> {
    let body = payload.to_bytes_limited(EMBEDDINGS_BYTES_MAX).await.map_err(|_| {
        let message = format!("the request is larger than {EMBEDDINGS_BYTES_MAX} bytes");
        refuse(StatusCode::PAYLOAD_TOO_LARGE, message)
    })??;
    let embedder = state.embedder.as_ref().ok_or_else(|| {
        let message =
            "the embedding is not installed: run `tandem speech install --only-embedding`";
        refuse(StatusCode::NOT_FOUND, message)
    })?;
    // Large JSON takes long enough to delay live streams.
    let texts = web::block(move || texts(&body)).await?;
    let texts = texts.map_err(|message| refuse(StatusCode::BAD_REQUEST, message))?;
    let data = embedder.embed(texts).await.map_err(|error| {
        let status = match error {
            EmbedError::Busy => StatusCode::TOO_MANY_REQUESTS,
            EmbedError::Failed(_) => StatusCode::INTERNAL_SERVER_ERROR,
        };
        refuse(status, error.to_string())
    })?;
    let answer = Embeddings { data, model: MODEL.to_owned() };
    let json = web::block(move || serde_json::to_vec(&answer)).await??;
    Ok(HttpResponse::Ok().content_type("application/json").body(json))
}

fn texts(body: &[u8]) -> Result<Vec<String>, String> {
    let Embed { input } = serde_json::from_slice(body)
        .map_err(|error| format!("the request is not valid: {error}"))?;
    match input {
        Texts::One(text) => Ok(vec![text]),
        Texts::Many(texts) if (1..=EMBEDDINGS_MAX).contains(&texts.len()) => Ok(texts),
        Texts::Many(texts) => {
            Err(format!("`input` must have 1 to {EMBEDDINGS_MAX} texts, not {}", texts.len()))
        }
    }
}
