//! What the services' error codes mean: for the fate of a message, and in words for an agent.
//!
//! Any code says that the message was not taken, so only silence and nonsense leave its fate unknown.

use std::fmt;
use std::time::Duration;

use tandem_channel_api::Sent;

/// The two use the same numbers, some of them for different things.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Service {
    WeChat,
    WeCom,
}

impl fmt::Display for Service {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(self, f)
    }
}

/// Why a request did not succeed.
#[derive(Clone, Debug, thiserror::Error)]
pub(super) enum Failure {
    /// It was not made, or never reached the service.
    #[error("{0}")]
    Unreached(String),
    /// A gateway in front of the service has refused it, and asks for this pause.
    #[error("{0}")]
    Busy(String, Duration),
    /// The service may have done it.
    #[error("{0}")]
    Unanswered(String),
    /// Its answer is longer than any that we read.
    #[error("it has more than {} MiB", super::api::BODY_BYTES_MAX >> 20)]
    TooLarge,
    /// The service said no.
    #[error("{} ({service} error {code})", meaning(*.service, *.code).unwrap_or(.said))]
    Code { service: Service, code: i64, said: String },
}

impl Failure {
    /// Whether another access token may help.
    pub(super) fn is_of_token(&self) -> bool {
        matches!(self, Self::Code { code: 40001 | 40014 | 42001, .. })
    }

    /// With what an administrator should check.
    pub(super) fn explained(self) -> anyhow::Error {
        match self {
            Self::Code { code: 40164 | 60020, service, .. } => {
                anyhow::anyhow!(
                    "this node's address is not on {service}'s list of allowed addresses: {self}"
                )
            }
            Self::Code { .. } | Self::Busy(..) => self.into(),
            Self::Unreached(_) | Self::Unanswered(_) | Self::TooLarge => {
                anyhow::anyhow!("{self} (check `base_url` and the firewall)")
            }
        }
    }

    /// Whether the same request may succeed later.
    pub(super) fn is_temporary(&self) -> bool {
        !matches!(self, Self::TooLarge) && !matches!(self.sent(), Sent::Refused(_))
    }

    /// What became of a message whose request failed so.
    pub(super) fn sent(&self) -> Sent {
        let why = self.to_string();
        match self {
            Self::Unreached(_) => Sent::Later(why),
            Self::Busy(_, wait) => Sent::Postponed(why, *wait),
            // 95033: WeCom knows our msgid, but does not say what became of that try.
            Self::Unanswered(_) | Self::TooLarge | Self::Code { code: 95033, .. } => {
                Sent::Unknown(why)
            }
            Self::Code { code: -1 | 40164 | 45009 | 45011 | 45033 | 60020, .. } => Sent::Later(why),
            Self::Code { .. } if self.is_of_token() => Sent::Later(why),
            Self::Code { .. } => Sent::Refused(why),
        }
    }
}

/// None where the service's own words say more, such as the address that is not on its list.
fn meaning(service: Service, code: i64) -> Option<&'static str> {
    Some(match (service, code) {
        (_, -1) => "the service is busy",
        (_, 40001 | 40014 | 40125 | 42001) => {
            "the app's secret or its access token is not accepted"
        }
        (_, 40013) => "the service does not know this `app_id` or `corp_id`",
        (_, 40003 | 40096) => "the account does not know this customer",
        (_, 40004 | 40005) => "this kind of file is not taken",
        (_, 40006 | 40009 | 40010 | 40011 | 45001) => "the file is too large or too small",
        (_, 40007) => "the file is not there any more",
        (_, 45002) => "the text is too long",
        (_, 45007) => "a voice message lasts a minute at most",
        (_, 45009 | 45011 | 45033) => "the account has made too many requests for now",
        (Service::WeChat, 45015) => {
            "the customer has not written for 48 hours, or has left the account"
        }
        (Service::WeChat, 45047) | (Service::WeCom, 95001) => {
            "no more messages are allowed until the customer writes again"
        }
        (Service::WeChat, 43004) => "the customer does not follow the account",
        (Service::WeChat, 43019) => "the customer is on the account's blacklist",
        (Service::WeChat, 43101 | 48002) => "the customer has turned off the account's messages",
        (Service::WeChat, 40037) => "the account has no such template",
        (Service::WeChat, 48001 | 48004 | 50002) => {
            "the account may not send this: is it verified?"
        }
        (Service::WeCom, 48002 | 48007) => "the app may not manage this customer service account",
        (Service::WeCom, 95000) => "the company has no account with this `open_kfid`",
        (Service::WeCom, 95002) => "the customer has not written for 48 hours",
        (Service::WeCom, 95013) => "the session has ended",
        (Service::WeCom, 95018) => {
            "the session has ended, or it waits for or belongs to a person in WeCom's own app"
        }
        (Service::WeCom, 95033) => "this message was handed over before",
        _ => return None,
    })
}

/// The `fail_type` of WeCom's event `msg_send_fail`.
pub(super) fn undelivered(fail_type: i64) -> String {
    let why = match fail_type {
        1 => "the customer service account was deleted",
        2 => "the app is turned off",
        4 => "the customer has not written for 48 hours",
        5 => "the session has ended",
        6 => "no more messages are allowed until the customer writes again",
        7..=9 => "the company is not verified, or has no video channel bound",
        10 => "the customer refuses messages",
        11 => "no member of the company has signed in to WeCom",
        12 => "this kind of message is not allowed",
        _ => "it could not be delivered",
    };
    format!("{why} (WeCom failure {fail_type})")
}
