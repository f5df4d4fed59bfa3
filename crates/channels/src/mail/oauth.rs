//! Access tokens for a mailbox that takes no password: OAuth's client credentials (RFC 6749 §4.4), given as SASL XOAUTH2.
//!
//! Asks no person to sign in, and keeps a token in memory only.

use std::time::Duration;

use anyhow::{Context as _, Result, anyhow, bail};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::Value;
use tokio::sync::Mutex;
use tokio::time::Instant;

use super::Account;
use crate::hook::http::{self, Http};

const ANSWER_WITHIN: Duration = Duration::from_secs(7);
const ANSWER_BYTES_MAX: usize = 1 << 20;

/// The token that holds, and until when it is used.
#[derive(Default)]
pub(super) struct Access {
    http: Http,
    token: Mutex<Option<(String, Instant)>>,
}

impl Account {
    /// The line that logs in by XOAUTH2.
    pub(super) async fn xoauth2(&self) -> Result<String> {
        let mut kept = self.access.token.lock().await;
        let (token, until) = match kept.take().filter(|(_, until)| Instant::now() < *until) {
            Some(kept) => kept,
            None => self.ask_for_token().await.context("no access token")?,
        };
        let line = format!("user={}\x01auth=Bearer {token}\x01\x01", self.settings.login());
        *kept = Some((token, until));
        Ok(STANDARD.encode(line))
    }

    /// A server has refused it: the next login gets another.
    pub(super) async fn forget_token(&self) {
        *self.access.token.lock().await = None;
    }

    async fn ask_for_token(&self) -> Result<(String, Instant)> {
        let (settings, asked) = (&self.settings, Instant::now());
        let url = http::url("oauth_url", &settings.oauth_url).map_err(anyhow::Error::msg)?;
        let mut form = url.clone();
        form.query_pairs_mut().clear().extend_pairs([
            ("grant_type", "client_credentials"),
            ("client_id", settings.oauth_client.trim()),
            ("client_secret", &self.password),
            ("scope", settings.oauth_scope.trim()),
        ]);
        let request = (self.access.http.client().map_err(anyhow::Error::msg)?.post(url))
            .header("Content-Type", "application/x-www-form-urlencoded")
            .body(form.query().unwrap_or_default().to_owned())
            .timeout(ANSWER_WITHIN);
        let answer = request.send().await.map_err(|error| anyhow!(http::cause(error)))?;
        let status = answer.status();
        let body = http::body(answer, ANSWER_BYTES_MAX).await.map_err(anyhow::Error::msg)?;
        let said: Value = serde_json::from_slice(&body).unwrap_or_default();
        let Some(token) = said["access_token"].as_str().filter(|_| status.is_success()) else {
            let why = said["error_description"].as_str().or(said["error"].as_str());
            let why = self.without_password(why.unwrap_or("is `oauth_url` right?"));
            bail!("{status}: {}", http::quoted(&why));
        };
        // Half of its time, so that none ends between here and the server.
        let seconds = said["expires_in"].as_u64().unwrap_or(600).min(86_400) / 2;
        Ok((token.to_owned(), asked + Duration::from_secs(seconds)))
    }
}
