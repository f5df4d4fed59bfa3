//! Advice on settings that leave people's accounts open to others.

use tandem_settings::config::Config;

use crate::advice::Advice;

pub(crate) fn api_keys(config: &Config) -> Option<Advice> {
    let provider = config.identity_provider.iter().find(|of| of.api_key_days.is_none())?;
    let message = format!(
        "people who are disabled at provider {} keep their API keys until you remove them here. \
         Set api_key_days = 30, so that keys stop 30 days after their owner's last sign-in",
        provider.id
    );
    Some(Advice { key: "[[identity_provider]] api_key_days", message })
}
