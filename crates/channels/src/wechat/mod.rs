//! WeChat: official accounts (`official`) and WeCom's customer service (`wecom`).
//!
//! Both authenticate their pushes in the same way (`envelope`, `xml`) and have similar APIs (`api`, `media`, `sending`,
//! `codes`). Each incoming message says how many replies it allows, but the caller does the counting.

mod api;
mod codes;
mod envelope;
mod late;
mod media;
mod official;
mod sending;
mod voice;
mod wecom;
mod words;
mod xml;

use std::sync::Arc;
use std::time::Duration;

use tandem_channel_api::{Adapter, Secrets};
use tandem_channel_settings::wechat::{WeChat, WeCom};

use self::api::Api;
use self::codes::Service;
use self::envelope::Envelope;
use self::late::Downloads;

pub(crate) fn open_official(
    settings: &WeChat,
    secrets: &Secrets,
) -> anyhow::Result<Arc<dyn Adapter>> {
    let id = settings.app_id.trim();
    let api = Arc::new(Api::new(Service::WeChat, &settings.base_url, id, secrets)?);
    let downloads = Downloads::new(&api, &settings.sox);
    Ok(Arc::new(official::Official { api, downloads, envelope: Envelope::new(id, secrets) }))
}

pub(crate) fn open_wecom(settings: &WeCom, secrets: &Secrets) -> anyhow::Result<Arc<dyn Adapter>> {
    let (id, account) = (settings.corp_id.trim(), settings.open_kfid.trim());
    let api = Arc::new(Api::new(Service::WeCom, &settings.base_url, id, secrets)?);
    let downloads = Downloads::new(&api, &settings.sox);
    let pause = Duration::from_secs(settings.poll_seconds.into());
    let envelope = Envelope::new(id, secrets);
    Ok(Arc::new(wecom::CustomerService::new(api, downloads, envelope, account, pause)))
}
