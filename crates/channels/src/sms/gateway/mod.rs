//! Any HTTP gateway, described by settings. Only `provider` and `check` know particular providers.
//!
//! `answer` reads the gateway's responses, `push` reads its requests to us, and `fields` finds values in both. `media`
//! fetches the files of an MMS.

mod answer;
mod check;
mod fields;
mod media;
mod provider;
mod push;

use std::sync::Arc;
use std::time::Duration;

use reqwest::{Client, Request, StatusCode};
use tandem_channel_api::{Adapter, Answer, Inbox, Later, Outgoing, Push, Secrets, Sent};
use tandem_channel_settings::sms::Gateway;
use tandem_channel_settings::sms::gateway::request;
use tokio::sync::OnceCell;

use crate::hook::http;

/// More of an answer is not read.
const ANSWER_BYTES_MAX: usize = 64 * 1024;

pub(crate) fn open(settings: &Gateway, secrets: &Secrets) -> Arc<dyn Adapter> {
    let (settings, secrets) = (settings.clone(), secrets.clone());
    Arc::new(Account { settings, secrets, client: OnceCell::new() })
}

struct Account {
    settings: Gateway,
    secrets: Secrets,
    /// Made when it is needed, since that reads the system's certificates.
    client: OnceCell<Client>,
}

impl Adapter for Account {
    fn pushed(&self, push: Push, inbox: Arc<dyn Inbox>) -> Later<'_, Answer> {
        Box::pin(async move { push::take(self, &push, &*inbox).await })
    }

    fn check(&self) -> Later<'_, anyhow::Result<Option<String>>> {
        Box::pin(self.verify())
    }

    fn send(&self, message: Outgoing) -> Later<'_, Sent> {
        Box::pin(async move {
            let request = match request::for_message(&self.settings, &self.secrets, &message) {
                Ok(request) => request,
                Err(why) => return Sent::Refused(why),
            };
            let client = match self.client().await {
                Ok(client) => client,
                Err(error) => return Sent::Later(error.to_string()),
            };
            match self.exchange(client, request).await {
                Ok((status, body, wait)) => {
                    answer::fate(&self.settings, &self.secrets, status, &body, message.delivery)
                        .not_before(wait)
                }
                Err(error) if error.is_connect() => Sent::Later(said(error)),
                Err(error) => Sent::Unknown(said(error)),
            }
        })
    }
}

impl Account {
    /// The status, the body and `Retry-After`. The body is empty unless all of it came: half a value may look like another.
    async fn exchange(
        &self,
        client: &Client,
        request: Request,
    ) -> reqwest::Result<(StatusCode, String, Option<Duration>)> {
        let response = client.execute(request).await?;
        let (status, wait) = (response.status(), tandem_outgoing::retry_after(response.headers()));
        let body = http::body(response, ANSWER_BYTES_MAX).await.unwrap_or_default();
        Ok((status, fields::text(&body), wait))
    }

    async fn client(&self) -> anyhow::Result<&Client> {
        self.client.get_or_try_init(|| self.new_client()).await
    }

    async fn new_client(&self) -> anyhow::Result<Client> {
        let timeout = Duration::from_secs(self.settings.timeout_seconds.into());
        // Connecting ends first, and then we know that nothing was sent.
        let builder = tandem_outgoing::client(timeout).connect_timeout(timeout / 2);
        Ok(tokio::task::spawn_blocking(|| builder.build()).await??)
    }
}

impl std::fmt::Debug for Account {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Gateway(…)")
    }
}

/// With its causes, and without the URL, which may hold the secret.
fn said(error: reqwest::Error) -> String {
    let what = if error.is_connect() { "cannot be reached" } else { "did not answer" };
    format!("the gateway {what}: {}", http::cause(error))
}
