//! Requests to WeChat and WeCom, and the access token that they need.
//!
//! Each node asks for the token itself, by interfaces that give the same one to all. A new one is never forced: that
//! would void the other nodes' token, and is allowed 20 times a day. A request is repeated once, and only for its token.

use std::fmt;
use std::time::Duration;

use reqwest::header::CONTENT_DISPOSITION;
use reqwest::{Client, RequestBuilder, Response, Url};
use serde_json::{Value, json};
use tandem_channel_api::Secrets;
use tandem_channel_settings::http_url;
use tandem_outgoing::{BodyError, Refusal};
use tokio::sync::Mutex;
use tokio::time::{Instant, timeout};

use super::codes::{Failure, Service};
use crate::hook::http::{self, Http};

/// How long a request without a file may take.
const REQUEST_MAX: Duration = Duration::from_secs(7);

/// The largest file of either service, and more than a page of messages.
pub(super) const BODY_BYTES_MAX: usize = 20 << 20;

/// A longer error page is not quoted.
const REFUSAL_BYTES_MAX: usize = 64 << 10;

/// WeChat has the next token five minutes before the end of the last.
const RENEWING_EARLY: Duration = Duration::from_secs(240);

/// How long a refused secret is not tried again, however many messages wait.
const REFUSAL_KEPT: Duration = Duration::from_secs(10);

pub(super) struct Api {
    pub(super) service: Service,
    base: Url,
    id: String,
    secret: String,
    http: Http,
    /// What the service answered last, and until when that holds.
    token: Mutex<Option<(Result<String, Failure>, Instant)>>,
}

/// What a request brought.
pub(super) enum Reply {
    Json(Value),
    File { disposition: String, content: Vec<u8> },
}

impl Api {
    pub(super) fn new(
        service: Service,
        base: &str,
        id: &str,
        secrets: &Secrets,
    ) -> anyhow::Result<Self> {
        Ok(Self {
            service,
            base: http_url("base_url", base).map_err(anyhow::Error::msg)?,
            id: id.into(),
            secret: secrets.secret.trim().into(),
            http: Http::default(),
            token: Mutex::default(),
        })
    }

    /// Posts JSON. Only an answer that says `errcode` 0 is a success.
    pub(super) async fn post(&self, path: &str, body: &Value) -> Result<Value, Failure> {
        let request = |client: &Client, url| client.post(url).timeout(REQUEST_MAX).json(body);
        match self.ask(path, &[], request).await? {
            Reply::Json(said) if said["errcode"] == 0 => Ok(said),
            Reply::Json(_) | Reply::File { .. } => Err(self.nonsense()),
        }
    }

    /// Makes a request with the token. The caller bounds its time.
    pub(super) async fn ask(
        &self,
        path: &str,
        query: &[(&str, &str)],
        request: impl Fn(&Client, Url) -> RequestBuilder,
    ) -> Result<Reply, Failure> {
        let mut refused = None;
        loop {
            let token = self.token(refused.as_deref()).await?;
            let url = self.url(path, &[&[("access_token", token.as_str())], query].concat());
            match self.exchange(request(self.client()?, url), &token).await {
                Err(failure) if failure.is_of_token() && refused.is_none() => refused = Some(token),
                outcome => return outcome,
            }
        }
    }

    /// A token other than the refused one, if the service has one. Those who ask at once share one request.
    pub(super) async fn token(&self, refused: Option<&str>) -> Result<String, Failure> {
        let getting = async {
            let mut kept = self.token.lock().await;
            match &*kept {
                Some((Ok(token), _)) if refused == Some(token) => (),
                Some((said, until)) if Instant::now() < *until => return said.clone(),
                _ => (),
            }
            let (said, holds) = match self.new_token().await {
                Ok((token, life)) => (Ok(token), life.saturating_sub(RENEWING_EARLY).max(life / 2)),
                Err(failure @ Failure::Code { code: 0.., .. }) => (Err(failure), REFUSAL_KEPT),
                Err(failure) => (Err(failure), Duration::ZERO),
            };
            *kept = Some((said.clone(), Instant::now() + holds));
            said
        };
        let why = match timeout(REQUEST_MAX, getting).await {
            Ok(Ok(token)) => return Ok(token),
            Ok(Err(busy @ Failure::Busy(..))) => return Err(busy),
            Ok(Err(failure)) => failure.to_string(),
            Err(_) => format!("{} does not answer", self.service),
        };
        Err(Failure::Unreached(format!("no access token: {why}")))
    }

    /// Asks for a token whatever is kept, to test the secret and the service's list of addresses.
    pub(super) async fn check(&self) -> anyhow::Result<()> {
        let (service, asked) = (self.service, timeout(REQUEST_MAX, self.new_token()).await);
        let silent = Failure::Unanswered(format!("{service} does not answer"));
        match asked.unwrap_or(Err(silent)) {
            Ok(_) => Ok(()),
            Err(failure) => Err(failure.explained()),
        }
    }

    pub(super) async fn body(&self, answer: Response) -> Result<Vec<u8>, Failure> {
        tandem_outgoing::body(answer, BODY_BYTES_MAX).await.map_err(|error| match error {
            BodyError::TooLong(_) => Failure::TooLarge,
            BodyError::Broken(_) => {
                Failure::Unanswered(format!("no answer of {} was read: {error}", self.service))
            }
        })
    }

    pub(super) fn client(&self) -> Result<&Client, Failure> {
        self.http.client().map_err(Failure::Unreached)
    }

    pub(super) fn nonsense(&self) -> Failure {
        Failure::Unanswered(format!("{}'s answer makes no sense", self.service))
    }

    async fn new_token(&self) -> Result<(String, Duration), Failure> {
        let (client, id, secret) = (self.client()?, self.id.as_str(), self.secret.as_str());
        let request = match self.service {
            Service::WeChat => client
                .post(self.url("stable_token", &[]))
                .json(&json!({ "grant_type": "client_credential", "appid": id, "secret": secret })),
            Service::WeCom => {
                client.get(self.url("gettoken", &[("corpid", id), ("corpsecret", secret)]))
            }
        };
        let Reply::Json(said) = self.exchange(request, secret).await? else {
            return Err(self.nonsense());
        };
        match (said["access_token"].as_str(), said["expires_in"].as_u64()) {
            (Some(token), Some(seconds)) if !token.is_empty() => {
                Ok((token.into(), Duration::from_secs(seconds.min(7200))))
            }
            _ => Err(self.nonsense()),
        }
    }

    /// `secret` is what the request holds and no error may repeat.
    async fn exchange(&self, request: RequestBuilder, secret: &str) -> Result<Reply, Failure> {
        let service = self.service;
        let unanswered =
            |why| Failure::Unanswered(format!("no answer of {service} was read: {why}"));
        let answer = request.send().await.map_err(|error| match error.is_connect() {
            true => Failure::Unreached(format!("{service} is not reached: {}", http::cause(error))),
            false => unanswered(http::cause(error)),
        })?;
        // The services answer 200 whatever they think; the rest comes from a gateway in front of them.
        if !answer.status().is_success() {
            let (status, headers) = (answer.status(), answer.headers().clone());
            let body = http::body(answer, REFUSAL_BYTES_MAX).await.unwrap_or_default();
            let body = String::from_utf8_lossy(&body).replace(secret, "…");
            let refusal = Refusal::new(status, &headers, body.as_bytes());
            let why = format!("{service} answered {refusal}");
            return Err(match (status.as_u16(), refusal.retry_after) {
                (429 | 503, Some(wait)) => Failure::Busy(why, wait),
                (300..=499, _) => Failure::Unreached(why),
                _ => Failure::Unanswered(why),
            });
        }
        let disposition = answer.headers().get(CONTENT_DISPOSITION).cloned();
        let content = self.body(answer).await?;
        if let Some(disposition) = disposition {
            let disposition = String::from_utf8_lossy(disposition.as_bytes()).into();
            return Ok(Reply::File { disposition, content });
        }
        let Some(said) = object(&content) else {
            return Ok(Reply::File { disposition: String::new(), content });
        };
        match said["errcode"].as_i64() {
            None | Some(0) => Ok(Reply::Json(said)),
            Some(code) => {
                let said = said["errmsg"].as_str().unwrap_or("refused").replace(secret, "…");
                Err(Failure::Code { service, code, said: http::quoted(&said) })
            }
        }
    }

    fn url(&self, path: &str, query: &[(&str, &str)]) -> Url {
        let mut url = self.base.clone();
        url.set_path(&format!("{}/cgi-bin/{path}", self.base.path().trim_end_matches('/')));
        if !query.is_empty() {
            url.query_pairs_mut().extend_pairs(query);
        }
        url
    }
}

impl fmt::Debug for Api {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Api").field("service", &self.service).finish_non_exhaustive()
    }
}

/// Bears control characters and broken UTF-8: one customer's odd text must not hold up a page of everybody's.
fn object(body: &[u8]) -> Option<Value> {
    if !body.trim_ascii_start().starts_with(b"{") {
        return None;
    }
    serde_json::from_str(&String::from_utf8_lossy(body).replace(|letter: char| letter < ' ', " "))
        .ok()
}
