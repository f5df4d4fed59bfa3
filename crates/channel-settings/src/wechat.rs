//! The settings of WeChat official accounts and of WeCom's customer service.

use std::path::PathBuf;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_channel_api::Secrets;

use crate::http_url;

/// A WeChat official account (服务号). The channel's `secret` is its AppSecret; `token` and `aes_key` are the Token and
/// the EncodingAESKey of its server configuration.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct WeChat {
    /// The AppID, which begins with `wx`.
    pub app_id: String,
    /// Where WeChat's interfaces are. Another one for a proxy with a fixed address.
    pub base_url: String,
    /// The program that converts voice messages: the node's `[recording] sox`.
    #[serde(skip)]
    pub sox: PathBuf,
}

impl Default for WeChat {
    fn default() -> Self {
        Self {
            app_id: String::new(),
            base_url: "https://api.weixin.qq.com".into(),
            sox: "sox".into(),
        }
    }
}

impl WeChat {
    /// What is wrong with these settings, in words for an operator.
    pub fn problems(&self, secrets: &Secrets) -> Vec<String> {
        let mut problems = common_problems(&self.base_url, secrets);
        if !self.app_id.trim().starts_with("wx") {
            problems.push("`app_id` must be the account's AppID, which begins with wx".into());
        }
        problems
    }
}

/// An account of WeCom's customer service (微信客服). The channel's `secret` is the Secret of the app that manages it;
/// `token` and `aes_key` are the Token and the EncodingAESKey with which that app receives messages.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct WeCom {
    /// The company's id (企业ID).
    pub corp_id: String,
    /// The id of the customer service account, which begins with `wk`.
    pub open_kfid: String,
    /// How often WeCom is asked for messages whose push was lost, 1 to 3,600 seconds. WeCom limits such questions
    /// strictly, so less than a minute is for tests.
    #[schemars(range(min = 1, max = 3600))]
    pub poll_seconds: u32,
    /// Where WeCom's interfaces are. Another one for a proxy with a fixed address.
    pub base_url: String,
    /// The program that converts voice messages: the node's `[recording] sox`.
    #[serde(skip)]
    pub sox: PathBuf,
}

impl Default for WeCom {
    fn default() -> Self {
        Self {
            corp_id: String::new(),
            open_kfid: String::new(),
            poll_seconds: 300,
            base_url: "https://qyapi.weixin.qq.com".into(),
            sox: "sox".into(),
        }
    }
}

impl WeCom {
    /// What is wrong with these settings, in words for an operator.
    pub fn problems(&self, secrets: &Secrets) -> Vec<String> {
        let mut problems = common_problems(&self.base_url, secrets);
        if secrets.aes_key.trim().is_empty() {
            problems.push("`aes_key` is missing: WeCom encrypts every push".into());
        }
        if self.corp_id.trim().is_empty() {
            problems.push("`corp_id` is missing: it is the company's id (企业ID)".into());
        }
        if !self.open_kfid.trim().starts_with("wk") {
            problems.push("`open_kfid` must be the account's id, which begins with wk".into());
        }
        if !(1..=3600).contains(&self.poll_seconds) {
            problems.push("`poll_seconds` must be 1 to 3600".into());
        }
        problems
    }
}

fn common_problems(base_url: &str, secrets: &Secrets) -> Vec<String> {
    let mut problems = Vec::from_iter(http_url("base_url", base_url).err());
    if secrets.secret.trim().is_empty() {
        problems.push("`secret` is missing: it is the secret of the app".into());
    }
    if secrets.token.trim().is_empty() {
        problems.push("`token` is missing: it is the Token beside the address of the hook".into());
    }
    let (key, previous) = (secrets.aes_key.trim(), secrets.previous_aes_key.trim());
    for (name, key) in [("aes_key", key), ("previous_aes_key", previous)] {
        if !key.is_empty() && aes_key(key).is_none() {
            problems.push(format!("`{name}` must be an EncodingAESKey: 43 letters and digits"));
        }
    }
    if key.is_empty() && !previous.is_empty() {
        problems.push("`previous_aes_key` needs an `aes_key`".into());
    }
    problems
}

/// Decodes an EncodingAESKey.
pub fn aes_key(text: &str) -> Option<[u8; 32]> {
    // Its 43 letters are random, so the two spare bits need not be zero, as strict Base64 requires before a `=`. One
    // more letter turns them into a 33rd byte.
    let bytes = STANDARD.decode(format!("{text}A")).ok().filter(|bytes| bytes.len() == 33)?;
    bytes.first_chunk().copied()
}
