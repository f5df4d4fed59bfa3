//! Asks the language model of `[model]`, through chat completions in OpenAI's form.

use std::sync::LazyLock;
use std::time::Duration;

use reqwest::{Client, RequestBuilder};
use serde_json::{Value, json};
use tandem_dns::HostNames;
use tandem_outgoing::{BodyError, Refusal, describe};
use tokio::sync::Semaphore;

use crate::Host;

/// A longer reply is an error.
const REPLY_BYTES_MAX: usize = 256 << 10;

/// Requests at a time. More wait within their own time limit.
static TURNS: Semaphore = Semaphore::const_new(128);

/// Each request has a shorter limit of its own. Connections are kept, because a caller waits during the handshake.
static CLIENT: LazyLock<Result<Client, String>> = LazyLock::new(|| {
    let builder = tandem_outgoing::client(Duration::from_secs(300));
    let builder = builder.idle_timeout(Duration::from_secs(20)).resolver(HostNames::default());
    builder.build().map_err(|error| describe(&error))
});

const NO_ANSWER: &str =
    "its reply has no answer; if it only reasons, switch that off in `parameters`";

/// One question to the model.
#[derive(Clone, Copy, Debug)]
pub struct ModelRequest<'a> {
    /// What it has to do.
    pub task: &'a str,
    /// With what.
    pub text: &'a str,
    /// How long it may take.
    pub timeout_ms: u32,
    /// A limit of tokens in `parameters` is raised to this.
    pub tokens_min: u64,
}

/// Why the model gave no answer.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ModelError {
    /// The service is busy, down or wrongly set up. The same request may work later.
    #[error("{why}")]
    Unavailable {
        /// The reason, with the service's own error message.
        why: String,
        /// How long it asks us to wait.
        retry_after: Option<Duration>,
    },
    /// It refuses this text, or its reply is of no use. Asking again would not help.
    #[error("{0}")]
    Unusable(String),
}

impl ModelError {
    /// How long the service asks us to wait.
    #[must_use]
    pub fn retry_after(&self) -> Option<Duration> {
        match self {
            Self::Unavailable { retry_after, .. } => *retry_after,
            Self::Unusable(_) => None,
        }
    }

    fn unavailable(why: String) -> Self {
        Self::Unavailable { why, retry_after: None }
    }
}

impl From<Refusal> for ModelError {
    fn from(refusal: Refusal) -> Self {
        let why = format!("the service answered {refusal}");
        match refusal.status.as_u16() {
            400 | 413 | 422 => Self::Unusable(why),
            _ => Self::Unavailable { why, retry_after: refusal.retry_after },
        }
    }
}

impl dyn Host {
    /// The model's answer, or why there is none. `None` if no model is configured.
    pub async fn ask_model(&self, asked: ModelRequest<'_>) -> Option<Result<String, ModelError>> {
        let model = &self.config().model;
        let url = model.url.as_ref()?.as_str();
        let mut body = Value::Object(model.parameters.clone());
        for key in ["max_tokens", "max_completion_tokens"] {
            if let Some(limit) = body[key].as_u64() {
                body[key] = json!(limit.max(asked.tokens_min));
            }
        }
        body["messages"] = json!([
            { "role": "system", "content": asked.task },
            { "role": "user", "content": asked.text },
        ]);
        (body["model"], body["stream"]) = (json!(model.name), json!(false));
        let key = model.secret.as_ref().map(|key| key.reveal());
        let timeout = Duration::from_millis(asked.timeout_ms.into());
        Some(complete(url, key, &body, timeout).await)
    }
}

async fn complete(
    url: &str,
    key: Option<&str>,
    body: &Value,
    timeout: Duration,
) -> Result<String, ModelError> {
    let client = CLIENT.as_ref().map_err(|why| ModelError::unavailable(why.clone()))?;
    let request = key.iter().fold(client.post(url).json(body), RequestBuilder::bearer_auth);
    let request = request.build().map_err(|error| ModelError::unavailable(describe(&error)))?;
    let exchange = async {
        let _turn = TURNS.acquire().await;
        let response = tandem_outgoing::follow(client, request).await;
        let response = response.map_err(|error| ModelError::unavailable(error.to_string()))?;
        if !response.status().is_success() {
            let mut refusal = Refusal::read(response).await;
            if let Some(key) = key.filter(|key| !key.is_empty()) {
                refusal.text = refusal.text.replace(key, "…");
            }
            return Err(refusal.into());
        }
        tandem_outgoing::body(response, REPLY_BYTES_MAX).await.map_err(|error| match error {
            BodyError::TooLong(_) => ModelError::Unusable(error.to_string()),
            BodyError::Broken(_) => ModelError::unavailable(error.to_string()),
        })
    };
    let late = |_| ModelError::unavailable(format!("no answer within {} ms", timeout.as_millis()));
    let reply = tokio::time::timeout(timeout, exchange).await.map_err(late)??;
    let reply = serde_json::from_slice(&reply)
        .map_err(|error| ModelError::unavailable(format!("its reply is not JSON: {error}")))?;
    answer_of(&reply).ok_or_else(|| ModelError::Unusable(NO_ANSWER.to_owned()))
}

/// The content without a reasoning model's thoughts. Some chat templates put the opening tag into the prompt, and a
/// reply that was cut off has no closing one.
fn answer_of(reply: &Value) -> Option<String> {
    let content = reply.pointer("/choices/0/message/content")?.as_str()?;
    let after = content.rsplit("</think>").next()?;
    let answer = after.split("<think>").next()?.trim();
    (!answer.is_empty()).then(|| answer.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_busy_service_is_told_from_one_that_refuses_the_text() {
        use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let (url, body) = (format!("http://{}/", listener.local_addr().unwrap()), json!({}));
        let busy = ModelError::Unavailable {
            why: "the service answered 429 Too Many Requests: no for …".to_owned(),
            retry_after: Some(Duration::from_secs(7)),
        };
        let refused =
            ModelError::Unusable("the service answered 400 Bad Request: no for …".to_owned());
        for (status, expected) in [(429, busy), (400, refused)] {
            let serve = async {
                let (mut stream, mut request) = (listener.accept().await.unwrap().0, Vec::new());
                while !request.ends_with(b"{}") {
                    assert_ne!(stream.read_buf(&mut request).await.unwrap(), 0);
                }
                let answer = format!("HTTP/1.1 {status} No\r\nRetry-After: 7\r\n\r\nno for sk-1");
                stream.write_all(answer.as_bytes()).await.unwrap();
            };
            let asking = complete(&url, Some("sk-1"), &body, Duration::from_secs(60));
            assert_eq!(tokio::join!(asking, serve).0, Err(expected));
        }
        let silent = complete(&url, None, &body, Duration::from_millis(1)).await;
        assert_eq!(silent, Err(ModelError::unavailable("no answer within 1 ms".to_owned())));
    }

    #[test]
    fn thoughts_are_no_part_of_the_answer() {
        let thoughts = "Article 1 or 3? ".repeat(500);
        for (content, answer) in [
            (json!(format!("<think>{thoughts}</think>\n\n2")), Some("2")),
            (json!(format!("{thoughts}</think>2")), Some("2")),
            (json!(format!("<think>{thoughts}")), None),
            (json!(" 2\n"), Some("2")),
            (json!(null), None),
        ] {
            let message = json!({ "content": content, "reasoning_content": "1" });
            assert_eq!(
                answer_of(&json!({ "choices": [{ "message": message }] })).as_deref(),
                answer
            );
        }
    }
}
