//! The settings of an HTTP gateway for SMS, and their validation.

mod aliyun;
pub mod request;

use reqwest::Url;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_channel_api::Secrets;

use super::{PREFIX_PROBLEM, is_prefix, violations};

/// An HTTP gateway for SMS. Its password or API key is the channel's secret; its pushes carry the channel's token.
///
/// A request may have the places `{to}`, `{text}`, `{coding}`, `{delivery}`, `{secret}` and `{token}`. A field is named
/// by its path, such as `messages.0.id`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Gateway {
    /// Where a message is sent. It may have places after the host.
    pub url: String,
    /// The method of the request. Default `post`.
    pub method: GatewayMethod,
    /// Its headers, such as `Authorization: Bearer {secret}`.
    pub headers: Vec<String>,
    /// The user whose password is the secret. Empty: the secret stands in a place of the request.
    pub user: String,
    /// How the user is proven. Default `basic`.
    pub authentication: GatewayAuthentication,
    /// The fields of a form, such as `To={to}`, written without escapes. With `get` they are the query.
    pub form: Vec<String>,
    /// A JSON body instead, with places inside its strings.
    pub json: String,
    /// Where a notice with a registered template is sent. Empty: to `url`.
    pub template_url: String,
    /// Its form, with `{template}`, `{value.NAME}`, `{values}` or `{values_form}`. Without this or `template_json`, a
    /// notice is sent as text.
    pub template_form: Vec<String>,
    /// Its JSON body, where `"{values_object}"` and `"{values_list}"` may also stand.
    pub template_json: String,
    /// What the gateway leaves out before numbers: nothing (default), `+`, or a country such as `+86`.
    pub omitted_prefix: String,
    /// How long it has to answer, 1 to 18. Default 15. After that the message's fate is unknown.
    pub timeout_seconds: u16,
    /// The field of the answer that says whether the message was accepted. Empty: the HTTP status says it.
    pub result_field: String,
    /// Its values that mean accepted.
    pub accepted_values: Vec<String>,
    /// Its values that mean not now. All others mean never.
    pub later_values: Vec<String>,
    /// The field of the answer with the id that receipts name. Empty: they name `{delivery}`.
    pub id_field: String,
    /// The field of the answer that says why not. Empty: the beginning of the answer is shown.
    pub error_field: String,
    /// The fields of a push that hold its messages or receipts as JSON, one or a list. Empty: the push is one itself.
    pub list_fields: Vec<String>,
    /// The field of a customer's message with the sender. Default `from`.
    pub from_field: String,
    /// The one with its text. Default `text`.
    pub text_field: String,
    /// The one with its id, by which a repetition is known. Default `id`.
    pub message_id_field: String,
    /// The one with the files of an MMS: an address or a list of them, or the name of fields that are numbered from 0.
    /// Default `MediaUrl`. Empty: files are ignored.
    pub media_field: String,
    /// Hosts besides that of `url` from which files may be fetched, by HTTPS and without credentials. A file on any
    /// other host is only named in its message.
    pub media_hosts: Vec<String>,
    /// The field of a receipt with the id of our message. Default `id`.
    pub receipt_id_field: String,
    /// The one with its state. What has this field is a receipt, unless it says `received`. Default `status`.
    pub status_field: String,
    /// The states that mean delivered. Default `delivered` and `DELIVRD`.
    pub delivered_values: Vec<String>,
    /// The states that mean failed. All others are no end. Default `failed`, `undelivered`, `rejected`, `expired`,
    /// `UNDELIV` and `REJECTD`.
    pub failed_values: Vec<String>,
    /// The field of a receipt that says why. Default `error`.
    pub detail_field: String,
    /// What the gateway wants to be answered to a push. Some send it to the customer. Default nothing.
    pub push_answer: String,
}

/// The method of a request.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum GatewayMethod {
    /// GET, with the form as its query.
    #[serde(alias = "GET")]
    Get,
    /// POST.
    #[default]
    #[serde(alias = "POST")]
    Post,
    /// PUT.
    #[serde(alias = "PUT")]
    Put,
}

/// How a request proves its user.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum GatewayAuthentication {
    /// HTTP's basic authentication.
    #[default]
    Basic,
    /// Aliyun's signature, version 3. The user is the AccessKey ID.
    Aliyun,
}

impl Default for Gateway {
    fn default() -> Self {
        let failed = ["failed", "undelivered", "rejected", "expired", "UNDELIV", "REJECTD"];
        Self {
            url: String::new(),
            method: GatewayMethod::Post,
            headers: Vec::new(),
            user: String::new(),
            authentication: GatewayAuthentication::Basic,
            form: Vec::new(),
            json: String::new(),
            template_url: String::new(),
            template_form: Vec::new(),
            template_json: String::new(),
            omitted_prefix: String::new(),
            timeout_seconds: 15,
            result_field: String::new(),
            accepted_values: Vec::new(),
            later_values: Vec::new(),
            id_field: String::new(),
            error_field: String::new(),
            list_fields: Vec::new(),
            from_field: "from".into(),
            text_field: "text".into(),
            message_id_field: "id".into(),
            media_field: "MediaUrl".into(),
            media_hosts: Vec::new(),
            receipt_id_field: "id".into(),
            status_field: "status".into(),
            delivered_values: vec!["delivered".into(), "DELIVRD".into()],
            failed_values: failed.map(String::from).into(),
            detail_field: "error".into(),
            push_answer: String::new(),
        }
    }
}

impl Gateway {
    /// What is wrong with these settings, in words for an operator.
    pub fn problems(&self, secrets: &Secrets) -> Vec<String> {
        let Secrets { secret, token, .. } = secrets;
        let is_token = token.is_empty() || (token.len() >= 16 && escaped(token) == *token);
        let is_basic = self.authentication == GatewayAuthentication::Basic;
        let has_result = !self.result_field.is_empty();
        let own = violations([
            (self.user.is_empty() || !secret.is_empty(), "user needs a secret"),
            (is_basic || !self.user.is_empty(), "aliyun needs the AccessKey ID as user"),
            (is_token, "token must be at least 16 letters, digits, - or _"),
            (is_prefix(&self.omitted_prefix), PREFIX_PROBLEM),
            ((1..=18).contains(&self.timeout_seconds), "timeout_seconds must be from 1 to 18"),
            (
                has_result != self.accepted_values.is_empty(),
                "result_field and accepted_values need each other",
            ),
            (has_result || self.later_values.is_empty(), "later_values needs result_field"),
            (
                self.media_hosts.iter().all(|entry| media_host(entry).is_some()),
                "each of media_hosts must be a host such as media.example.com, without a path or *",
            ),
        ]);
        [request::problems(self, secrets), own].concat()
    }

    /// A gateway that sends only templates may have no `url`.
    pub fn main_url(&self) -> &str {
        if self.url.is_empty() { &self.template_url } else { &self.url }
    }
}

/// The address that an entry of `media_hosts` stands for.
pub fn media_host(entry: &str) -> Option<Url> {
    let scheme = if entry.contains("://") { "" } else { "https://" };
    let url = Url::parse(&format!("{scheme}{entry}")).ok()?;
    let is_bare = url.as_str() == format!("{}/", url.origin().ascii_serialization());
    (is_bare && matches!(url.scheme(), "http" | "https") && !entry.contains('*')).then_some(url)
}

/// Percent-encodes a value for a URL or a form (RFC 3986 §2.3).
pub fn escaped(text: &str) -> String {
    let one = |byte: u8| match byte {
        b'-' | b'.' | b'_' | b'~' => char::from(byte).to_string(),
        _ if byte.is_ascii_alphanumeric() => char::from(byte).to_string(),
        _ => format!("%{byte:02X}"),
    };
    text.bytes().map(one).collect()
}
