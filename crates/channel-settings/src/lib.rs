//! The settings of mail, SMS, WeChat and webhook accounts, and their validation. Opens no connection.
//!
//! Where a setting must be parsed to be checked (a key, a certificate, a request with placeholders), the parser is here
//! too. The adapters in `tandem-channels` use the same one, so they accept exactly what the check accepts.

pub mod hook;
pub mod mail;
pub mod sms;
pub mod template;
pub mod wechat;

use std::sync::Arc;

use reqwest::Url;
use tandem_channel_api::{Adapter, Secrets};

/// Makes the adapter of an account. The last argument is the centre's own key, which signs the tokens of mail threads.
pub type AdapterFactory =
    fn(AccountSettings<'_>, &Secrets, &[u8]) -> anyhow::Result<Arc<dyn Adapter>>;

/// The settings of one account, for each kind of adapter.
#[derive(Clone, Copy, Debug)]
pub enum AccountSettings<'a> {
    /// A mailbox.
    Mail(&'a mail::Mail),
    /// An HTTP gateway for SMS.
    Gateway(&'a sms::Gateway),
    /// SMS by SMPP.
    Smpp(&'a sms::Smpp),
    /// SMS by CMPP.
    Cmpp(&'a sms::Cmpp),
    /// A WeChat official account.
    WeChat(&'a wechat::WeChat),
    /// WeCom's customer service.
    WeCom(&'a wechat::WeCom),
    /// A pair of webhooks.
    Hook(&'a hook::Hook),
}

impl AccountSettings<'_> {
    /// What is wrong with these settings, in words for an operator.
    pub fn problems(self, secrets: &Secrets) -> Vec<String> {
        match self {
            Self::Mail(settings) => settings.problems(secrets),
            Self::Gateway(settings) => settings.problems(secrets),
            Self::Smpp(settings) => settings.problems(secrets),
            Self::Cmpp(settings) => settings.problems(secrets),
            Self::WeChat(settings) => settings.problems(secrets),
            Self::WeCom(settings) => settings.problems(secrets),
            Self::Hook(settings) => settings.problems(secrets),
        }
    }
}

/// The URL that a setting holds, or what is wrong with it.
pub fn http_url(key: &str, text: &str) -> Result<Url, String> {
    match Url::parse(text.trim()) {
        Ok(url) if matches!(url.scheme(), "http" | "https") => Ok(url),
        _ => Err(format!("`{key}` must be an address that begins with https:// or http://")),
    }
}
