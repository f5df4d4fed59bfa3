//! Tests an account with a request that cannot send a message. Of an unknown gateway, only the connection is tested.

use anyhow::{anyhow, bail, ensure};
use reqwest::{Method, Request, StatusCode, Url};
use serde_json::Value;
use tandem_channel_settings::sms::gateway::escaped;
use tandem_channel_settings::sms::gateway::request;
use tandem_channel_settings::sms::{Gateway, GatewayMethod};

use super::Account;
use super::answer::{field, reason};
use super::provider::{ALIYUN_FORBIDDEN, Provider};
use crate::sms::reach;

/// Has Twilio repeat a webhook after a 5xx or a timeout. By default it repeats only when it cannot connect.
const TWILIO_RETRIES: &str = "#rc=5&rp=5xx,ct,rt";

impl Account {
    /// What was verified. None: nothing is known to be wrong, but only a message can tell.
    pub(super) async fn verify(&self) -> anyhow::Result<Option<String>> {
        let url = Url::parse(self.settings.main_url())?;
        let is_get = self.settings.method == GatewayMethod::Get;
        let has_secret = !self.secrets.secret.is_empty();
        match Provider::of(&self.settings) {
            Some(Provider::Aliyun) => self.verify_aliyun(url).await,
            Some(Provider::Kannel) if is_get => self.verify_kannel().await.map(Some),
            Some(Provider::Twilio) => self.verify_twilio(&url).await.map(Some),
            Some(Provider::Yunpian) if has_secret => self.verify_yunpian(&url).await.map(Some),
            Some(Provider::Kannel | Provider::Yunpian) | None => reach(&url).await.map(|()| None),
        }
    }

    async fn verify_aliyun(&self, mut url: Url) -> anyhow::Result<Option<String>> {
        url.set_query(Some("PageIndex=1&PageSize=1"));
        let headers = [
            "x-acs-action: QuerySmsSignList",
            "x-acs-version: 2017-05-25",
            "Accept: application/json",
        ];
        let settings =
            Gateway { headers: headers.map(String::from).into(), ..self.settings.clone() };
        let request =
            request::authenticated(&settings, &self.secrets, Request::new(Method::GET, url));
        let (status, body) = self.ask(request).await?;
        match field(&body, "Code").unwrap_or_default().as_str() {
            "OK" => Ok(Some("Aliyun accepts the AccessKey".into())),
            // The key is valid, and may be allowed to do nothing but send.
            code if ALIYUN_FORBIDDEN.iter().any(|start| code.starts_with(start)) => Ok(None),
            _ => Err(self.refusal(status, &body)),
        }
    }

    /// Kannel checks the password before it misses the number (`smsbox_req_sendsms` in `gw/smsbox.c`).
    async fn verify_kannel(&self) -> anyhow::Result<String> {
        let (status, body) =
            self.ask(request::without_number(&self.settings, &self.secrets)).await?;
        ensure!(status == 400 && body.contains("receiver"), self.refusal(status, &body));
        Ok("Kannel accepts the user and the password".into())
    }

    async fn verify_twilio(&self, url: &Url) -> anyhow::Result<String> {
        let value = |name: &str| self.settings.form.iter().find_map(|it| it.strip_prefix(name));
        let mut url = url.join("IncomingPhoneNumbers.json")?;
        // The numbers of a messaging service are not named; ten fit into an answer.
        let from = value("From=").filter(|from| from.starts_with('+'));
        url.query_pairs_mut().extend_pairs(from.map(|from| ("PhoneNumber", from)));
        url.query_pairs_mut().append_pair("PageSize", "10");
        let request = Request::new(Method::GET, url);
        let request = request::authenticated(&self.settings, &self.secrets, request);
        let (status, body) = self.ask(request).await?;
        let answer: Value = serde_json::from_str(&body).unwrap_or_default();
        let numbers = answer["incoming_phone_numbers"].as_array();
        let numbers = numbers.ok_or_else(|| self.refusal(status, &body))?;
        let webhooks = numbers.iter().filter_map(|number| {
            let name = format!("the webhook of {:.20}", number["phone_number"].as_str()?);
            Some((name, number["sms_url"].as_str()?))
        });
        let callback = value("StatusCallback=").map(|url| ("StatusCallback".to_owned(), url));
        for (name, url) in webhooks.chain(callback) {
            if url.contains("/api/v1/channels/") && !asks_for_retries(url) {
                bail!(
                    "Twilio accepts the credentials, but will not repeat a request that fails: \
                     add {TWILIO_RETRIES} to {name}"
                );
            }
        }
        Ok("Twilio accepts the credentials".into())
    }

    async fn verify_yunpian(&self, url: &Url) -> anyhow::Result<String> {
        let mut request = Request::new(Method::POST, url.join("../user/get.json")?);
        request.headers_mut().insert("content-type", request::FORM.parse()?);
        *request.body_mut() = Some(format!("apikey={}", escaped(&self.secrets.secret)).into());
        let request = request::authenticated(&self.settings, &self.secrets, request);
        let (status, body) = self.ask(request).await?;
        let balance = field(&body, "balance").ok_or_else(|| self.refusal(status, &body))?;
        Ok(format!("Yunpian accepts the API key; the balance is {balance:.20}"))
    }

    async fn ask(&self, request: Result<Request, String>) -> anyhow::Result<(StatusCode, String)> {
        let request = request.map_err(anyhow::Error::msg)?;
        let answer = self.exchange(self.client().await?, request).await;
        answer.map(|(status, body, _)| (status, body)).map_err(|it| anyhow!(super::said(it)))
    }

    fn refusal(&self, status: StatusCode, body: &str) -> anyhow::Error {
        anyhow!(reason(&self.settings, &self.secrets, status, body))
    }
}

/// By the retry policy `rp` among Twilio's connection overrides.
fn asks_for_retries(url: &str) -> bool {
    let overrides = url.split_once('#').unwrap_or_default().1.split('&');
    let policies = overrides.filter_map(|it| it.strip_prefix("rp="));
    policies.flat_map(|it| it.split(',')).any(|policy| matches!(policy, "5xx" | "all"))
}
