//! The entries of written channels and their templates.
//!
//! What a service needs to be reached is its adapter's own table. What is wrong between entries is found in
//! `checks`.

mod checks;
pub mod templates;

use std::collections::BTreeMap;
use std::path::PathBuf;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_channel_api::Secrets;
use tandem_channel_settings::AccountSettings;
use tandem_channel_settings::hook::Hook;
use tandem_channel_settings::mail::Mail;
use tandem_channel_settings::sms::{Cmpp, Gateway, Smpp};
use tandem_channel_settings::wechat::{WeChat, WeCom};
use tandem_settings::config::types::{
    Count, Dialled, FaxAttempts, FaxCallsMax, FaxRetrySeconds, HttpUrl, KeepDays, Name, Secret,
    WaitMinutes,
};

/// An account at which customers write. It has exactly one of the tables `chat` to `hook`: docs/administer/channels.md.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Channel {
    /// Its name in addresses, flows and records.
    pub id: Name,
    /// Its name for people.
    pub name: Option<String>,
    /// Where its conversations wait, unless its flow names another queue.
    pub queue: Name,
    /// The flow that they begin with.
    pub flow: Option<Name>,
    /// The password at its service, or the secret of its app, its webhooks or its site's signed-in users. Prefer `secret_file`.
    #[serde(skip_serializing)]
    pub secret: Option<Secret>,
    /// A file that holds the secret in its first line.
    pub secret_file: Option<PathBuf>,
    /// The token with which WeChat or an SMS gateway authenticates its requests, or the OAuth refresh token of a mailbox.
    #[serde(skip_serializing)]
    pub token: Option<Secret>,
    /// WeChat's EncodingAESKey.
    #[serde(skip_serializing)]
    pub aes_key: Option<Secret>,
    /// The one before it, while it is being changed.
    #[serde(skip_serializing)]
    pub previous_aes_key: Option<Secret>,
    /// What is put under each mail, or behind each other message. One in 【】 goes in front.
    pub signature: Option<String>,
    /// What a customer is told whose new conversation has to wait.
    pub acknowledgement: Option<String>,
    /// The calendar in whose open hours notices are sent. Without it, always.
    pub sending_hours: Option<Name>,
    /// A customer who writes one of these alone gets no more notices, until they write START. For SMS: STOP, QUIT, END,
    /// REVOKE, OPT OUT, CANCEL, UNSUBSCRIBE, R, TD, 退订 and 拒收.
    pub stop_words: Option<Vec<String>>,
    /// For how long a customer who writes again opens the conversation that an agent closed. An answer to a mail always does.
    #[serde(default = "half_an_hour")]
    pub reopen_minutes: WaitMinutes,
    /// After how many hours a conversation that waits for its customer is closed.
    #[serde(default = "count::<48>")]
    pub close_hours: Count,
    /// After how many days a closed conversation is deleted. Without it, never.
    pub keep_days: Option<KeepDays>,
    /// A chat on web pages.
    pub chat: Option<Chat>,
    /// A form on a web page.
    pub form: Option<Form>,
    /// A mailbox.
    pub mail: Option<Mail>,
    /// SMS by a gateway's HTTP.
    pub sms: Option<Gateway>,
    /// SMS by SMPP.
    pub smpp: Option<Smpp>,
    /// SMS by CMPP.
    pub cmpp: Option<Cmpp>,
    /// A WeChat official account.
    pub wechat: Option<WeChat>,
    /// WeCom's customer service.
    pub wecom: Option<WeCom>,
    /// A fax number.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub fax: Option<FaxChannel>,
    /// Anything else, by a pair of webhooks.
    pub hook: Option<Hook>,
}

const fn half_an_hour() -> WaitMinutes {
    WaitMinutes::of::<30>()
}

const fn count<const VALUE: i64>() -> Count {
    Count::of::<VALUE>()
}

/// A chat on web pages: docs/administer/chat.md.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Chat {
    /// The text above the first message. By default, a greeting in the visitor's language.
    pub greeting: Option<String>,
    /// The number of this centre that visitors can call from the page. They press no keys, so it leads to a queue.
    pub call: Option<Dialled>,
}

/// A form on a web page, which is posted to `/api/v1/channels/ID/form`.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Form {
    /// The mailbox, a channel, from which it is answered.
    pub answers_by: Name,
    /// The page that the browser is sent to afterwards. Without it, a line of thanks.
    pub thanks: Option<HttpUrl>,
    /// Whether to serve a public help page at `/help/ID`: articles, the status of an order, and this form.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub help_page: bool,
}

/// A fax number: docs/administer/fax.md.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct FaxChannel {
    /// Calls to this number are received as faxes. It is also the caller ID and the station ID.
    pub number: String,
    /// The text at the top of each sent page: at most 50 Latin-1 or 25 Chinese characters.
    #[serde(default)]
    pub header: String,
    /// Whether to use T.38 where the provider supports it. Otherwise faxes travel as G.711 audio.
    #[serde(default = "enabled")]
    pub t38: bool,
    /// A fax fails after this many calls in a row in which no page was confirmed.
    #[serde(default = "FaxAttempts::of::<5>")]
    pub attempts: FaxAttempts,
    /// The pause between two attempts.
    #[serde(default = "FaxRetrySeconds::of::<120>")]
    pub retry_seconds: FaxRetrySeconds,
    /// How many faxes are sent at once. The others wait.
    #[serde(default = "FaxCallsMax::of::<32>")]
    pub calls_max: FaxCallsMax,
}

const fn enabled() -> bool {
    true
}

impl FaxChannel {
    /// Whether a text fits into the header line, and its fonts have all of its characters.
    #[must_use]
    pub fn is_header(text: &str) -> bool {
        let widths = text.chars().map(|character| match character {
            ' '..='~' | '¡'..='ÿ' => Some(1),
            '—' | '‘' | '’' | '“' | '”' | '\u{3000}'..='】' | '一'..='龥' | '！'..='～' => {
                Some(2)
            }
            _ => None,
        });
        widths.sum::<Option<usize>>().is_some_and(|width| width <= 50)
    }
}

/// What a channel is to customers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ChannelKind {
    /// A chat on a web page.
    #[default]
    Chat,
    /// Mail.
    Mail,
    /// A form, which is answered by mail.
    Form,
    /// SMS.
    Sms,
    /// WeChat.
    Wechat,
    /// Anything else.
    Hook,
    /// Fax.
    Fax,
}

/// A canned answer for agents, and the text of notices.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Template {
    /// Its name in flows and the API. Agents type it behind a `/`.
    pub id: Name,
    /// What it says. `{name}` and the like stand for values.
    pub text: String,
    /// The subject of a notice by mail.
    pub subject: Option<String>,
    /// What WeChat or a gateway for SMS calls it, where notices have to be registered there.
    pub registered: Option<String>,
    /// The fields of the registered template, and what goes into each, such as `{ thing1 = "{answer}" }`. Without it, the
    /// notice's values are sent under their own names.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub fields: BTreeMap<Name, String>,
    /// How many characters a field takes. Longer values are shortened. The limits of WeChat and Aliyun are known.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub lengths: BTreeMap<Name, Count>,
}

impl Channel {
    /// The tables that it has, with their kinds.
    fn tables(&self) -> impl Iterator<Item = (&'static str, ChannelKind)> {
        let all = [
            (self.chat.is_some(), "chat", ChannelKind::Chat),
            (self.form.is_some(), "form", ChannelKind::Form),
            (self.mail.is_some(), "mail", ChannelKind::Mail),
            (self.sms.is_some(), "sms", ChannelKind::Sms),
            (self.smpp.is_some(), "smpp", ChannelKind::Sms),
            (self.cmpp.is_some(), "cmpp", ChannelKind::Sms),
            (self.wechat.is_some(), "wechat", ChannelKind::Wechat),
            (self.wecom.is_some(), "wecom", ChannelKind::Wechat),
            (self.fax.is_some(), "fax", ChannelKind::Fax),
            (self.hook.is_some(), "hook", ChannelKind::Hook),
        ];
        all.into_iter().filter(|of| of.0).map(|(_, table, kind)| (table, kind))
    }

    /// What it is.
    #[must_use]
    pub fn kind(&self) -> ChannelKind {
        self.tables().next().map(|(_, kind)| kind).unwrap_or_default()
    }

    /// Its secrets.
    #[must_use]
    pub fn secrets(&self) -> Secrets {
        let [secret, token, aes_key, previous_aes_key] =
            [&self.secret, &self.token, &self.aes_key, &self.previous_aes_key]
                .map(|of| of.as_ref().map(|of| of.reveal().to_owned()).unwrap_or_default());
        Secrets { secret, token, aes_key, previous_aes_key }
    }

    /// The settings of its adapter. A chat, a form and a fax number have none: nodes serve them themselves.
    #[must_use]
    pub fn account(&self) -> Option<AccountSettings<'_>> {
        (self.mail.as_ref().map(AccountSettings::Mail))
            .or_else(|| self.sms.as_ref().map(AccountSettings::Gateway))
            .or_else(|| self.smpp.as_ref().map(AccountSettings::Smpp))
            .or_else(|| self.cmpp.as_ref().map(AccountSettings::Cmpp))
            .or_else(|| self.wechat.as_ref().map(AccountSettings::WeChat))
            .or_else(|| self.wecom.as_ref().map(AccountSettings::WeCom))
            .or_else(|| self.hook.as_ref().map(AccountSettings::Hook))
    }
}
