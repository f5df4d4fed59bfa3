//! OAuth access tokens for a mailbox, given as SASL XOAUTH2. They come from client credentials (RFC 6749 §4.4), a refresh
//! token (§6) or a service account's assertion (RFC 7523).
//!
//! Asks no person to sign in, and keeps a token in memory only.

use std::time::Duration;

use anyhow::{Context as _, Result, bail};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use reqwest::Url;
use tandem_channel_api::Secrets;
use tandem_channel_settings::mail::Mail;
use tandem_channel_settings::mail::{Grant, TokenSource};
use tandem_outgoing::excerpt;
use tandem_outgoing::oauth::{self, Failure};
use tokio::sync::Mutex;
use tokio::time::Instant;

use super::Account;

const TIMEOUT: Duration = Duration::from_secs(7);

/// Where tokens come from, and the one in use.
pub(super) struct Access {
    url: Url,
    grant: Grant,
    /// With the time until which it is used.
    token: Mutex<Option<(String, Instant)>>,
}

impl Access {
    /// None for a mailbox with a password. The error begins with the key that is wrong.
    pub(super) fn new(settings: &Mail, secrets: &Secrets) -> Result<Option<Self>, String> {
        let source = TokenSource::new(settings, secrets)?;
        Ok(source.map(|TokenSource { url, grant }| Self { url, grant, token: Mutex::default() }))
    }

    fn form(&self, account: &Account) -> Result<String> {
        let (settings, mut form) = (&account.settings, self.url.clone());
        let client =
            [("client_id", settings.oauth_client.trim()), ("client_secret", &account.password)];
        let mut pairs = form.query_pairs_mut();
        pairs.clear();
        match &self.grant {
            Grant::ClientCredentials => pairs
                .append_pair("grant_type", "client_credentials")
                .extend_pairs(client)
                .append_pair("scope", settings.oauth_scope.trim()),
            Grant::RefreshToken(token) => pairs
                .append_pair("grant_type", "refresh_token")
                .extend_pairs(client)
                .append_pair("refresh_token", token),
            Grant::ServiceAccount(key) => pairs
                .append_pair("grant_type", "urn:ietf:params:oauth:grant-type:jwt-bearer")
                .append_pair("assertion", &key.assertion(settings.login(), self.url.as_str())?),
        };
        drop(pairs);
        Ok(form.query().unwrap_or_default().to_owned())
    }

    async fn request_token(&self, account: &Account) -> Result<(String, Instant)> {
        let asked = Instant::now();
        let request = tandem_outgoing::client(TIMEOUT).build()?.post(self.url.clone());
        let form = self.form(account)?;
        let refresh =
            if let Grant::RefreshToken(token) = &self.grant { token.as_str() } else { "" };
        // A provider may quote the form as it came.
        let encoded = form.split('&').filter_map(|pair| {
            pair.strip_prefix("client_secret=").or_else(|| pair.strip_prefix("refresh_token="))
        });
        let secrets = Vec::from_iter(encoded.chain([refresh]).filter(|secret| !secret.is_empty()));
        let mask = |text: &str| {
            secrets.iter().fold(account.without_password(text), |text, it| text.replace(it, "…"))
        };
        match oauth::token(request, form.clone(), mask).await {
            Ok((token, life)) => Ok((token, asked + life)),
            Err(Failure::Unanswered(why)) => bail!(why),
            Err(Failure::Answered(refusal, [error, description])) => {
                let why =
                    [description.as_str(), error.as_str()].into_iter().find(|it| !it.is_empty());
                let advice = match !refresh.is_empty() && error == "invalid_grant" {
                    true => " (the refresh token has expired or was revoked: get a new one)",
                    false => "",
                };
                bail!(
                    "{}: {}{advice}",
                    refusal.status,
                    excerpt(why.unwrap_or("is `oauth_url` right?"))
                )
            }
        }
    }
}

impl Account {
    /// The line that logs in by XOAUTH2.
    pub(super) async fn xoauth2(&self) -> Result<String> {
        let access = self.access.as_ref().context("OAuth is not set up")?;
        let mut kept = access.token.lock().await;
        let (token, until) = match kept.take().filter(|(_, until)| Instant::now() < *until) {
            Some(kept) => kept,
            None => access.request_token(self).await.context("no access token")?,
        };
        let line = format!("user={}\x01auth=Bearer {token}\x01\x01", self.settings.login());
        *kept = Some((token, until));
        Ok(STANDARD.encode(line))
    }

    /// A server has refused it: the next login gets another.
    pub(super) async fn forget_token(&self) {
        if let Some(access) = &self.access {
            *access.token.lock().await = None;
        }
    }
}
