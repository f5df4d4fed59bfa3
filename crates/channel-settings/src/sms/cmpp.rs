//! The settings of an account that sends SMS by CMPP, and their validation.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_channel_api::Secrets;

use super::{Peer, Tuning, is_ascii_field, violations};

/// An account at a gateway that speaks China Mobile's CMPP. Its shared secret is the channel's secret.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Cmpp {
    /// The name or IP address of the gateway (网关地址).
    pub host: String,
    /// Its port. Default 7890.
    pub port: u16,
    /// The version that the account is made for. Default 2.0.
    pub version: CmppVersion,
    /// The name of the account (账号, Source_Addr), up to 6 characters.
    pub account: String,
    /// The company's code (企业代码, Msg_src). Empty: the same as the account.
    pub company_code: String,
    /// The code of the service (业务代码, Service_Id), if the provider names one.
    pub service_id: String,
    /// The number that customers see (接入号, Src_Id), with any digits that you may add.
    pub from: String,
    /// How a Chinese text of one part is sent. Longer ones are always UCS-2.
    pub encoding: CmppEncoding,
    /// How many parts may be unanswered, 1 to 500. Default 16, as the specification advises.
    pub window: u16,
    /// How many parts are sent in a second (流速). Default 0: as many as the gateway takes.
    pub parts_per_second: u16,
    /// How often `ACTIVE_TEST` is sent. Default 30. After three times as long a silence the connection is made anew.
    pub keep_alive_seconds: u16,
    /// How long the rest of a customer's long message is waited for, before it is shown with a gap. Default 120.
    pub parts_wait_seconds: u16,
}

/// A version of CMPP.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum CmppVersion {
    /// 2.0, and gateways that say 2.1.
    #[default]
    #[serde(rename = "2.0")]
    Two,
    /// 3.0.
    #[serde(rename = "3.0")]
    Three,
}

/// How Chinese is sent.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum CmppEncoding {
    /// Msg_Fmt 8.
    #[default]
    Ucs2,
    /// Msg_Fmt 15, where GBK has all of the text's characters.
    Gbk,
}

impl Default for Cmpp {
    fn default() -> Self {
        Self {
            host: String::new(),
            port: 7890,
            version: CmppVersion::Two,
            account: String::new(),
            company_code: String::new(),
            service_id: String::new(),
            from: String::new(),
            encoding: CmppEncoding::Ucs2,
            window: 16,
            parts_per_second: 0,
            keep_alive_seconds: 30,
            parts_wait_seconds: 120,
        }
    }
}

impl Cmpp {
    /// What is wrong with these settings, in words for an operator.
    pub fn problems(&self, secrets: &Secrets) -> Vec<String> {
        let is_sender =
            is_ascii_field(&self.from, 1..=21) && self.from.bytes().all(|it| it.is_ascii_digit());
        let own = violations([
            (is_ascii_field(&self.account, 1..=6), "account must be 1 to 6 ASCII characters"),
            (!secrets.secret.is_empty(), "secret must be the password of the account"),
            (
                is_ascii_field(&self.company_code, 0..=6),
                "company_code must be at most 6 ASCII characters",
            ),
            (
                is_ascii_field(&self.service_id, 0..=10),
                "service_id must be at most 10 ASCII characters",
            ),
            (is_sender, "from must be 1 to 21 digits"),
        ]);
        [self.peer().problems(), own, self.tuning().problems()].concat()
    }

    /// Where to connect.
    pub fn peer(&self) -> Peer {
        Peer { host: self.host.clone(), port: self.port, tls: None }
    }

    /// The limits and intervals of the session.
    pub fn tuning(&self) -> Tuning {
        let Self { window, parts_per_second, keep_alive_seconds, parts_wait_seconds, .. } = *self;
        Tuning { window, parts_per_second, keep_alive_seconds, parts_wait_seconds }
    }
}

impl CmppVersion {
    /// Chooses the value for this version.
    pub fn either<T>(self, two: T, three: T) -> T {
        match self {
            Self::Two => two,
            Self::Three => three,
        }
    }
}
