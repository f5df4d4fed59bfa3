//! Sends the requests of flows to web services.
//!
//! All calls share one client. Whether a service stays silent, sends too much or sends something unexpected, the request ends
//! within the flow's timeout, and the flow has a fallback. `credentials` adds stored credentials, `oauth` fetches their tokens,
//! and `json` reads the response's fields.

mod credentials;
mod json;
mod oauth;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use reqwest::header::{ACCEPT, CONTENT_TYPE, HeaderMap, HeaderName, HeaderValue};
use reqwest::{Client, Method, StatusCode, Url};
use serde_json::Value;
use tandem_center::flow::{HttpMethod, HttpRequest};
use tandem_dns::HostNames;
use tandem_outgoing::{Refusal, describe};
use tandem_settings::config::credentials::Credential;
use tokio::sync::Semaphore;
use tokio::time::{Instant, timeout_at};

pub use self::credentials::test_credential;
use self::credentials::{Authorization, Credentials, Secrets};
pub(crate) use self::json::fields;

/// Bytes of an answer. A look-up of one customer is a few hundred; past this the answer counts
/// as an error.
const ANSWER_BYTES_MAX: usize = 256 * 1024;

/// Requests under way at a time. What comes after waits within its own time-out, so a service
/// that hangs cannot pile up sockets.
const REQUESTS_MAX: usize = 512;

/// The most concurrent requests to one host, so that a hung service does not delay callers who use other services.
const REQUESTS_OF_HOST_MAX: usize = 128;

/// The most hosts tracked. Beyond it, those without a request in progress are dropped.
const HOSTS_MAX: usize = 256;

/// Idle connections that are kept to one service, so that most calls find one open.
const IDLE_PER_HOST_MAX: usize = 16;

/// For how long an idle connection is kept: shorter than what common servers keep.
const IDLE_FOR: Duration = Duration::from_secs(20);

/// An overall timeout. Every step has its own, which is shorter.
const TIMEOUT_MAX: Duration = Duration::from_secs(60);

/// The client of all flows.
#[derive(Debug)]
pub struct IvrHttp {
    client: Client,
    requests: Semaphore,
    hosts: Mutex<BTreeMap<String, Arc<Semaphore>>>,
    pub(crate) credentials: Credentials,
}

/// Why a web service gave nothing of use. No text has a credential in it.
#[derive(Debug, thiserror::Error)]
pub enum AskError {
    /// The request itself cannot be sent.
    #[error("the request is wrong: {0}")]
    Request(String),
    /// The credential cannot be used, so nothing was sent.
    #[error("credential {id}: {why}")]
    Credential { id: String, why: String },
    /// Not within the time that the flow gives.
    #[error("no answer within {ms} ms")]
    TimedOut { ms: u32 },
    /// The connection failed, or the answer is too long.
    #[error("{0}")]
    Connection(String),
    /// It answered, but not with a 2xx. Its text may quote the request's values.
    #[error("the service answered {0}")]
    Refused(Refusal),
    /// Fields are wanted, and the answer is no JSON.
    #[error("the answer is not JSON: {0}")]
    NoJson(serde_json::Error),
}

impl IvrHttp {
    /// A client with this process's proxy and certificate authorities.
    pub fn new() -> Result<Self, reqwest::Error> {
        let (requests, hosts) = (Semaphore::new(REQUESTS_MAX), Mutex::default());
        Ok(Self { client: client()?, requests, hosts, credentials: Credentials::default() })
    }

    /// The semaphore that limits concurrent requests to this URL's host.
    fn places(&self, url: &Url) -> Arc<Semaphore> {
        let host = url.host_str().unwrap_or_default();
        let mut hosts = self.hosts.lock().unwrap_or_else(PoisonError::into_inner);
        if hosts.len() >= HOSTS_MAX {
            hosts.retain(|_, places| places.available_permits() < REQUESTS_OF_HOST_MAX);
        }
        let new = || Arc::new(Semaphore::new(REQUESTS_OF_HOST_MAX));
        Arc::clone(hosts.entry(host.to_owned()).or_insert_with(new))
    }

    /// Sends a step's request with one of these credentials, if it names one. Returns the fields that it saves.
    pub async fn execute(
        &self,
        request: &HttpRequest,
        credentials: &[Credential],
    ) -> Result<BTreeMap<String, String>, AskError> {
        let deadline = Instant::now() + Duration::from_millis(request.timeout_ms.into());
        let (body, secrets) = match &request.credential {
            None => (self.send(request, None, deadline).await?, Secrets::default()),
            Some(id) => {
                let credential = credentials.iter().find(|known| known.id.as_str() == id);
                let answer = match credential {
                    Some(credential) => self.send_as(credential, request, deadline).await,
                    None => Err(credentials::unusable(id, "it does not exist".to_owned())),
                };
                self.credentials.note(id, answer.as_ref().err());
                answer?
            }
        };
        if request.save.is_empty() {
            return Ok(BTreeMap::new());
        }
        serde_json::from_slice::<Value>(&body).map_err(AskError::NoJson)?;
        let mut found = fields(&String::from_utf8_lossy(&body), "", &request.save);
        found.values_mut().for_each(|value| *value = secrets.mask_in_value(value));
        Ok(found)
    }

    /// A service that answers 401 has not acted, so any request may be repeated with a new token.
    async fn send_as(
        &self,
        credential: &Credential,
        request: &HttpRequest,
        deadline: Instant,
    ) -> Result<(Vec<u8>, Secrets), AskError> {
        let (url, client) = (url(request)?, &self.client);
        let first = self.credentials.authorize((client, deadline), credential, &url, None).await?;
        let answer = self.send(request, Some(&first), deadline).await;
        if answer.as_ref().is_err_and(AskError::is_unauthorized) {
            let second = self
                .credentials
                .authorize((client, deadline), credential, &url, Some(&first))
                .await?;
            if second.value != first.value {
                return Ok((self.send(request, Some(&second), deadline).await?, second.secrets));
            }
        }
        Ok((answer?, first.secrets))
    }

    async fn send(
        &self,
        request: &HttpRequest,
        authorization: Option<&Authorization>,
        deadline: Instant,
    ) -> Result<Vec<u8>, AskError> {
        let asked = timeout_at(deadline, self.ask(request, authorization)).await;
        asked.unwrap_or(Err(AskError::TimedOut { ms: request.timeout_ms }))
    }

    async fn ask(
        &self,
        request: &HttpRequest,
        authorization: Option<&Authorization>,
    ) -> Result<Vec<u8>, AskError> {
        let (url, mut headers) = (url(request)?, headers(request)?);
        if let Some(added) = authorization {
            headers.insert(added.name.clone(), added.value.clone());
        }
        // The semaphores are never closed; if they were, sending at once would be right. The host's permit comes first, so that
        // a request that waits for it holds no shared permit.
        let places = self.places(&url);
        let _of_host = places.acquire().await.ok();
        let _permit = self.requests.acquire().await.ok();
        let mut asking = self.client.request(method(request.method), url).headers(headers);
        if let Some(body) = &request.body {
            asking = asking.body(body.clone());
        }
        let asking = asking.build().map_err(|error| AskError::Request(describe(&error)))?;
        let answer = tandem_outgoing::follow(&self.client, asking).await;
        let answer = answer.map_err(|error| AskError::Connection(error.to_string()))?;
        if !answer.status().is_success() {
            let secrets = authorization.map(|added| added.secrets.clone()).unwrap_or_default();
            return Err(AskError::Refused(secrets.with_those_of(request).refusal(answer).await));
        }
        let body = tandem_outgoing::body(answer, ANSWER_BYTES_MAX).await;
        body.map_err(|error| AskError::Connection(error.to_string()))
    }
}

impl AskError {
    /// The same without the service's own words, which may quote a caller's number or secret input.
    #[must_use]
    pub fn without_quote(&self) -> String {
        let Self::Refused(refusal) = self else { return self.to_string() };
        Self::Refused(Refusal { text: String::new(), ..*refusal }).to_string()
    }

    fn is_unauthorized(&self) -> bool {
        matches!(self, Self::Refused(refusal) if refusal.status == StatusCode::UNAUTHORIZED)
    }
}

fn client() -> reqwest::Result<Client> {
    tandem_outgoing::client(TIMEOUT_MAX)
        .idle_max(IDLE_PER_HOST_MAX)
        .idle_timeout(IDLE_FOR)
        // The system's own look-up keeps a thread for as long as servers are silent.
        .resolver(HostNames::default())
        .build()
}

fn url(request: &HttpRequest) -> Result<Url, AskError> {
    Url::parse(&request.url).map_err(|error| AskError::Request(format!("its URL: {error}")))
}

fn method(method: HttpMethod) -> Method {
    match method {
        HttpMethod::Get => Method::GET,
        HttpMethod::Post => Method::POST,
        HttpMethod::Put => Method::PUT,
        HttpMethod::Patch => Method::PATCH,
        HttpMethod::Delete => Method::DELETE,
    }
}

fn headers(request: &HttpRequest) -> Result<HeaderMap, AskError> {
    let mut headers = HeaderMap::new();
    headers.insert(ACCEPT, HeaderValue::from_static("application/json"));
    if request.body.is_some() {
        headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/json"));
    }
    for (name, value) in &request.headers {
        let wrong = || AskError::Request(format!("header {name:?}"));
        let value = HeaderValue::from_bytes(value.as_bytes()).map_err(|_| wrong())?;
        let name: HeaderName = name.parse().map_err(|_| wrong())?;
        headers.insert(name, value);
    }
    Ok(headers)
}

#[cfg(test)]
mod tests;
