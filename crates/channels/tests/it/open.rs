//! A short way for tests to get the adapter for some settings.

use std::sync::Arc;

use tandem_channel_api::{Adapter, Secrets};
use tandem_channel_settings::AccountSettings;
use tandem_channel_settings::hook::Hook;
use tandem_channel_settings::mail::Mail;
use tandem_channel_settings::sms::{Cmpp, Gateway, Smpp};
use tandem_channel_settings::wechat::{WeChat, WeCom};

pub(crate) trait Open {
    fn open(&self, secrets: &Secrets) -> anyhow::Result<Arc<dyn Adapter>>;
}

macro_rules! impl_open {
    ($($kind:ident),*) => {$(
        impl Open for $kind {
            fn open(&self, secrets: &Secrets) -> anyhow::Result<Arc<dyn Adapter>> {
                tandem_channels::open(AccountSettings::$kind(self), secrets, b"key")
            }
        }
    )*};
}

impl_open!(Mail, Gateway, Smpp, Cmpp, WeChat, WeCom, Hook);
