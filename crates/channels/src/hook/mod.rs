//! Any other channel, by a pair of signed webhooks: a bridge posts what customers write, and is posted our answers.
//!
//! `json` owns the bodies. Knows nothing of the service behind the bridge.

pub(crate) mod http;
mod json;

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use reqwest::Url;
use tandem_channel_api::{Adapter, Answer, Inbox, Later, Outgoing, Push, Secrets, Sent};
use tandem_channel_settings::hook::Hook;
use tandem_channel_settings::http_url;
use tandem_outgoing::describe;
use tandem_outgoing::webhook::{DELIVERY, Failure, Fate, Post, SIGNATURE, is_signed};

/// How long a bridge may take to answer. Less than the 20 s after which a try is dropped.
const ANSWERING_MAX: Duration = Duration::from_secs(18);

/// The most of a bridge's answer that is read.
const ANSWER_BYTES_MAX: usize = 1 << 20;

/// The body of a check.
const CHECK: &str = r#"{"what":"check"}"#;

pub(crate) fn open(settings: &Hook, secrets: &Secrets) -> anyhow::Result<Arc<dyn Adapter>> {
    let url = http_url("url", &settings.url).map_err(anyhow::Error::msg)?;
    let (secret, answers_checks) = (secrets.secret.clone(), settings.answers_checks);
    Ok(Arc::new(Bridge { url, secret, answers_checks, http: http::Http::default() }))
}

struct Bridge {
    url: Url,
    secret: String,
    answers_checks: bool,
    http: http::Http,
}

impl Adapter for Bridge {
    fn pushed(&self, push: Push, inbox: Arc<dyn Inbox>) -> Later<'_, Answer> {
        Box::pin(async move {
            if !push.is_post {
                return Answer::plain(405, "this channel takes a signed POST of JSON");
            }
            let header = |name: &str| push.headers.get(name).map_or("", String::as_str);
            if !is_signed(&self.secret, &push.body, header(SIGNATURE)) {
                let why = "Tandem-Signature must be sha256= and the hexadecimal HMAC-SHA-256 of the body with the secret";
                return Answer::plain(401, why);
            }
            let heard = match json::heard(&push.body, header(DELIVERY)) {
                Ok(heard) => heard,
                Err(refusal) => return refusal,
            };
            match inbox.take(vec![heard], None).await {
                Ok(()) => Answer::plain(200, "taken"),
                Err(error) => {
                    tracing::warn!(%error, "a bridge's message was not committed");
                    Answer::plain(503, "it could not be kept now: send it again with the same id")
                }
            }
        })
    }

    fn check(&self) -> Later<'_, anyhow::Result<Option<String>>> {
        Box::pin(async move {
            // Another bridge might take any signed body for a message.
            if !self.answers_checks {
                return crate::sms::reach(&self.url).await.map(|()| None);
            }
            let post = self.signed(CHECK.into()).map_err(anyhow::Error::msg)?;
            post.send().await.map_err(|failure| anyhow::anyhow!(said(&failure)))?;
            Ok(Some("the bridge accepts a signed request".into()))
        })
    }

    fn send(&self, message: Outgoing) -> Later<'_, Sent> {
        Box::pin(self.post(message))
    }
}

impl Bridge {
    async fn post(&self, message: Outgoing) -> Sent {
        let post = match self.signed(json::told(&message)) {
            Ok(post) => post.delivery(&message.delivery),
            Err(why) => return Sent::Later(why),
        };
        match post.send().await {
            Ok(answer) => {
                // The status decides: a body that breaks off takes only details with it.
                let body = http::body(answer, ANSWER_BYTES_MAX).await.unwrap_or_default();
                let ids = json::Reply::of(&body).ids;
                Sent::Accepted(if ids.is_empty() { vec![message.delivery] } else { ids })
            }
            Err(failure) => match failure.fate() {
                Fate::Later => Sent::Later(said(&failure)).not_before(failure.retry_after()),
                Fate::Refused => Sent::Refused(said(&failure)),
                Fate::Unknown => Sent::Unknown(said(&failure)),
            },
        }
    }

    fn signed(&self, body: Vec<u8>) -> Result<Post, String> {
        let request = self.http.client()?.post(self.url.clone()).timeout(ANSWERING_MAX);
        Ok(Post::new(request, body).signed(&self.secret))
    }
}

fn said(failure: &Failure) -> String {
    match failure {
        Failure::Unanswered(error) => {
            let what = if error.is_connect() { "is not reached" } else { "did not answer" };
            format!("the bridge {what}: {}", describe(error))
        }
        Failure::Answered(refusal, body) => {
            json::Reply::of(body).error.unwrap_or_else(|| format!("the bridge answered {refusal}"))
        }
    }
}

impl fmt::Debug for Bridge {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Bridge").field("host", &self.url.host_str()).finish_non_exhaustive()
    }
}
