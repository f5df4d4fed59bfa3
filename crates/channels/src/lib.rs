//! The adapters of written channels: mail, SMS, WeChat and webhooks.
//!
//! `tandem-channel-api` says what an [`Adapter`] does, and `tandem-channel-settings` how one is configured. Only the
//! program depends on this crate: it passes [`open`] to the feature `conversations`.

mod hook;
mod mail;
mod sms;
mod wechat;

use std::sync::Arc;

use tandem_channel_api::{Adapter, Secrets};
use tandem_channel_settings::AccountSettings;

/// Makes the adapter of an account, without connecting yet. `own_key` signs the tokens of mail threads.
///
/// # Errors
/// The [problems](AccountSettings::problems) of the settings.
pub fn open(
    account: AccountSettings<'_>,
    secrets: &Secrets,
    own_key: &[u8],
) -> anyhow::Result<Arc<dyn Adapter>> {
    let problems = account.problems(secrets);
    anyhow::ensure!(problems.is_empty(), "{}", problems.join("; "));
    match account {
        AccountSettings::Mail(settings) => Ok(mail::open(settings, secrets, own_key)),
        AccountSettings::Gateway(settings) => Ok(sms::gateway::open(settings, secrets)),
        AccountSettings::Smpp(settings) => Ok(sms::smpp::open(settings, secrets)),
        AccountSettings::Cmpp(settings) => Ok(sms::cmpp::open(settings, secrets)),
        AccountSettings::WeChat(settings) => wechat::open_official(settings, secrets),
        AccountSettings::WeCom(settings) => wechat::open_wecom(settings, secrets),
        AccountSettings::Hook(settings) => hook::open(settings, secrets),
    }
}
