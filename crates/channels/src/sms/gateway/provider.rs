//! What four providers' answers and reports mean beyond what settings can say. Sends nothing.
//!
//! A provider is recognised by its API, not by its host, so regional hosts and relays count too.

use reqwest::Url;
use tandem_channel_settings::sms::{Gateway, GatewayAuthentication};

/// Beginnings of Aliyun's codes for the key, the clock, the balance and rate limits. From its list of SMS API errors.
const ALIYUN_LATER: [&str; 15] = [
    "InvalidAccessKeyId",
    "InvalidTimeStamp",
    "SignatureDoesNotMatch",
    "SignatureNonceUsed",
    "Throttling",
    "isp.SYSTEM_ERROR",
    "isv.ACCOUNT_",
    "isv.AMOUNT_NOT_ENOUGH",
    "isv.BUSINESS_LIMIT_CONTROL",
    "isv.DAY_LIMIT_CONTROL",
    "isv.DENY_IP_RANGE",
    "isv.MONTH_LIMIT_CONTROL",
    "isv.OUT_OF_SERVICE",
    "isv.PRODUCT_UN",
    "ServiceUnavailable",
];
/// Beginnings of its codes for a valid key that lacks a permission.
pub(super) const ALIYUN_FORBIDDEN: [&str; 3] =
    ["isp.RAM_PERMISSION_DENY", "Forbidden", "NoPermission"];

/// From `Code.java` of Yunpian's SDK: the balance (3), limits for one number (8, 9, 17, 22, 33), the key and the
/// IP address (-1 to -3), limits of the account (-4, -5), and a busy system (-51, -53).
const YUNPIAN_LATER: [&str; 13] =
    ["3", "8", "9", "17", "22", "33", "-1", "-2", "-3", "-4", "-5", "-51", "-53"];

/// The sender's queue is full, and the account's daily limit.
const TWILIO_LATER: [&str; 2] = ["21611", "63038"];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Provider {
    Aliyun,
    Kannel,
    Twilio,
    Yunpian,
}

impl Provider {
    pub(super) fn of(settings: &Gateway) -> Option<Self> {
        if settings.authentication == GatewayAuthentication::Aliyun {
            return Some(Self::Aliyun);
        }
        let url = Url::parse(settings.main_url()).ok()?;
        match url.path_segments()?.collect::<Vec<_>>()[..] {
            [.., "cgi-bin", "sendsms"] => Some(Self::Kannel),
            [.., "2010-04-01", "Accounts", _, "Messages.json"] => Some(Self::Twilio),
            [.., "v2", "sms", "single_send.json" | "tpl_single_send.json"] => Some(Self::Yunpian),
            _ => None,
        }
    }

    /// Whether an answer blames the account or the moment, and not the message. `field` finds a value in `body`.
    pub(super) fn says_later(self, body: &str, field: impl Fn(&str) -> Option<String>) -> bool {
        match self {
            Self::Aliyun => field("Code").is_some_and(|code| {
                ALIYUN_LATER.iter().chain(&ALIYUN_FORBIDDEN).any(|start| code.starts_with(start))
            }),
            // With the status 403, like a number without a route.
            Self::Kannel => body.starts_with("Authorization failed"),
            Self::Twilio => field("code").is_some_and(|code| TWILIO_LATER.contains(&&*code)),
            Self::Yunpian => field("code").is_some_and(|code| YUNPIAN_LATER.contains(&&*code)),
        }
    }

    /// Why a message has failed, if a receipt's state says so. Kannel's states are sums of bits (`gw/dlr.h`).
    pub(super) fn failure(self, state: &str) -> Option<&'static str> {
        match (self, state.trim()) {
            (Self::Kannel, "2") => Some("not delivered"),
            (Self::Kannel, "16") => Some("rejected by the SMS centre"),
            (Self::Kannel, "34") => Some("expired"),
            (Self::Kannel, "66") => Some("failed for an unknown reason"),
            _ => None,
        }
    }
}
