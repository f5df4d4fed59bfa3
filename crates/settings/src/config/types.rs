//! Validated values: numbers with their limits, names, addresses and secrets.
//!
//! A limit is a type, so a value is checked once, where the file is read, and the message names
//! the line. Nothing behind this module checks again.

mod numbers;

use std::borrow::Cow;
use std::fmt;
use std::str::FromStr;

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Serialize};
use tandem_center::numbering::digits;
use thiserror::Error;

pub use self::numbers::*;
use super::days;
use crate::zones::Zones;

/// Why a value of the configuration is refused.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum ValueError {
    /// A number outside its limits.
    #[error("{value} is outside {low} to {high}{unit}")]
    OutOfRange {
        /// What the file says.
        value: i64,
        /// The least that is allowed.
        low: i64,
        /// The most that is allowed.
        high: i64,
        /// The unit, with a space before it.
        unit: &'static str,
    },
    /// A name that is empty, too long or has other characters than names have.
    #[error("{value:?} is no name: 1 to {} of letters, digits, '.', '_', '-'", Name::BYTES_MAX)]
    NotAName {
        /// What the file says.
        value: String,
    },
    /// Something that cannot be called.
    #[error("{value:?} is no SIP URI: sip:user@host, sip:host:port or sips:…")]
    NotASipUri {
        /// What the file says.
        value: String,
    },
    /// A dialled number with other characters than numbers have.
    #[error("{value:?} is no number: 1 to {} of letters, digits and +*#._-", Dialled::BYTES_MAX)]
    NotANumber {
        /// What the file says.
        value: String,
    },
    /// An unknown time zone.
    #[error("{value:?} is no time zone: a name of the IANA database, such as Europe/Berlin")]
    NotAZone {
        /// What the file says.
        value: String,
    },
    /// Neither a weekday nor several.
    #[error("{value:?} is no weekday: mon, tue, wed, thu, fri, sat, sun, or several as in mon-fri")]
    NotAWeekday {
        /// What the file says.
        value: String,
    },
    /// Not a time of a day.
    #[error("{value:?} are no hours: 08:00-12:00, 22:00-06:00 or 00:00-24:00")]
    NotHours {
        /// What the file says.
        value: String,
    },
    /// An emergency number with anything but digits.
    #[error("{value:?} is not an emergency number: write 2 to 15 digits")]
    NotAnEmergencyNumber {
        /// What the file says.
        value: String,
    },
    /// A dialling prefix with characters other than digits.
    #[error("{value:?} is no prefix of numbers: 1 to 5 digits")]
    NotAPrefix {
        /// What the file says.
        value: String,
    },
    /// A date that does not exist, or more than a year of them.
    #[error("{value:?} is no day: 2026-12-24, 12-25 in every year, or several as in 12-27..01-02")]
    NotADay {
        /// What the file says.
        value: String,
    },
    /// An invalid HTTP URL.
    #[error("{value:?} is no address of a web service: http://host/… or https://host/…")]
    NotAnHttpUrl {
        /// What the file says.
        value: String,
    },
    /// Neither a web service nor a Wyoming server.
    #[error(
        "{value:?} is not the address of an engine: http://host/…, https://host/… or tcp://host:port"
    )]
    NotAnEngineUrl {
        /// What the file says.
        value: String,
    },
    /// An invalid source address.
    #[error(
        "{value:?} is no address: 192.0.2.1, 192.0.2.1:5060, [2001:db8::1]:5060 or 192.0.2.0/24"
    )]
    NotASource {
        /// What the file says.
        value: String,
    },
    /// Neither a name nor an address of a host.
    #[error("{value:?} is no host: sip.example.com or 192.0.2.1")]
    NotAHost {
        /// What the file says.
        value: String,
    },
    /// A screening pattern with a star elsewhere than at its end.
    #[error("{value:?} is no pattern: a number, a beginning followed by '*', or '*'")]
    NotAPattern {
        /// What the file says.
        value: String,
    },
}

/// Declares a text with a rule as a type, and how it is read where people write it in many ways.
macro_rules! text {
    ($(#[$doc:meta])* $name:ident, $pattern:literal, $check:expr, $error:ident $(, $read:expr)?) => {
        $(#[$doc])*
        #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize, Serialize)]
        #[serde(try_from = "String", into = "String")]
        pub struct $name(String);

        impl $name {
            /// The text.
            #[must_use]
            pub fn as_str(&self) -> &str {
                &self.0
            }
        }

        impl TryFrom<String> for $name {
            type Error = ValueError;

            fn try_from(value: String) -> Result<Self, ValueError> {
                let check: fn(&str) -> bool = $check;
                $(let value = $read(value);)?
                if check(&value) { Ok(Self(value)) } else { Err(ValueError::$error { value }) }
            }
        }

        impl FromStr for $name {
            type Err = ValueError;

            fn from_str(value: &str) -> Result<Self, ValueError> {
                Self::try_from(value.to_owned())
            }
        }

        impl From<$name> for String {
            fn from(value: $name) -> Self {
                value.0
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(&self.0)
            }
        }

        impl JsonSchema for $name {
            fn inline_schema() -> bool {
                true
            }

            fn schema_name() -> Cow<'static, str> {
                stringify!($name).into()
            }

            fn json_schema(_: &mut SchemaGenerator) -> Schema {
                json_schema!({ "type": "string", "pattern": $pattern })
            }
        }
    };
}

text!(
    /// The name of an agent, queue, trunk or flow.
    Name,
    "^[A-Za-z0-9._-]{1,64}$",
    |value| {
        (1..=Name::BYTES_MAX).contains(&value.len())
            && value.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"._-".contains(&byte))
    },
    NotAName
);

impl Name {
    /// Names are keys of the replicated state and parts of SIP URIs: 64 bytes are plenty.
    pub const BYTES_MAX: usize = 64;
}

text!(
    /// What callers dial: the user part of the URI that they invite.
    Dialled,
    "^[A-Za-z0-9+*#._-]{1,64}$",
    is_dialled,
    NotANumber,
    without_spaces
);

impl Dialled {
    /// E.164 has 15 digits; service names and trunk prefixes are longer.
    pub const BYTES_MAX: usize = 64;
}

/// `+49 (0)30 5551601` and `030 555*` as they are dialled. What is written without spaces stays.
fn without_spaces(value: String) -> String {
    let (number, star) = value.strip_suffix('*').map_or((&*value, ""), |number| (number, "*"));
    let digits = digits(number).filter(|_| !is_dialled(number));
    digits.map_or_else(|| value.clone(), |digits| format!("{digits}{star}"))
}

fn is_dialled(value: &str) -> bool {
    (1..=Dialled::BYTES_MAX).contains(&value.len())
        && value.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"+*#._-".contains(&byte))
}

text!(
    /// A number, a beginning followed by `*`, or `*` for every caller.
    Pattern,
    "^[A-Za-z0-9+#._-]{0,63}\\*?$",
    |value| {
        let beginning = value.strip_suffix('*').unwrap_or(value);
        !value.is_empty()
            && !beginning.contains('*')
            && (beginning.is_empty() || is_dialled(beginning))
    },
    NotAPattern,
    without_spaces
);

text!(
    /// What stands before numbers: a country's code, or what is dialled before one.
    NumberPrefix,
    "^[0-9]{1,5}$",
    |value| { (1..=5).contains(&value.len()) && value.bytes().all(|byte| byte.is_ascii_digit()) },
    NotAPrefix
);

text!(
    /// An emergency number, without any prefix.
    EmergencyNumber,
    "^[0-9]{2,15}$",
    |value| { (2..=15).contains(&value.len()) && value.bytes().all(|byte| byte.is_ascii_digit()) },
    NotAnEmergencyNumber
);

text!(
    /// A SIP or SIPS URI that a call is sent to.
    SipUri,
    "^sips?:[^\\s<>\"]{1,250}$",
    |value| {
        let rest = value.strip_prefix("sip:").or_else(|| value.strip_prefix("sips:"));
        rest.is_some_and(|rest| {
            (1..=250).contains(&rest.len())
                && rest.bytes().all(|byte| byte.is_ascii_graphic() && !b"<>\"".contains(&byte))
                && !rest.starts_with('@')
                && !rest.ends_with('@')
        })
    },
    NotASipUri
);

text!(
    /// Where requests come from: an IP address, one with a port, or a range of them.
    Source,
    "^[0-9a-fA-F:./\\[\\]]{2,48}$",
    |value| crate::address::source::Source::parse(value).is_some(),
    NotASource
);

text!(
    /// The name of a host or domain, or an IP address.
    Host,
    "^[A-Za-z0-9._:\\[\\]-]{1,253}$",
    |value| {
        value.len() <= 253
            && tandem_sip::wire::Uri::sip(None, value, None)
                .is_ok_and(|uri| uri.port().is_none() && !uri.host().is_empty())
    },
    NotAHost
);

text!(
    /// Where a web service is.
    HttpUrl,
    "^https?://[^\\s]{1,2000}$",
    |value| {
        value.len() <= 2_000
            && reqwest::Url::parse(value)
                .is_ok_and(|url| ["http", "https"].contains(&url.scheme()) && url.has_host())
    },
    NotAnHttpUrl
);

text!(
    /// Where a speech engine is.
    EngineUrl,
    "^(https?|tcp)://[^\\s]{1,2000}$",
    |value| {
        value.len() <= 2_000
            && reqwest::Url::parse(value).is_ok_and(|url| match url.scheme() {
                "tcp" => url.has_host() && url.port().is_some(),
                scheme => ["http", "https"].contains(&scheme) && url.has_host(),
            })
    },
    NotAnEngineUrl
);

text!(
    /// A place whose time counts.
    ZoneName,
    "^[A-Za-z0-9/_+-]{1,64}$",
    |value| value.len() <= 64 && Zones::latest().has(value),
    NotAZone
);

text!(
    /// A weekday, or one to another.
    Weekdays,
    "^[a-z]{3}(-[a-z]{3})?$",
    |value| days::weekdays(value).is_some(),
    NotAWeekday
);

text!(
    /// From when to when something is open.
    OpenHours,
    "^[0-9]{2}:[0-9]{2}-[0-9]{2}:[0-9]{2}$",
    |value| days::open_hours(value).is_some(),
    NotHours
);

text!(
    /// A date, a day of every year, or one to another.
    Dates,
    "^[0-9-]{5,10}(\\.\\.[0-9-]{5,10})?$",
    |value| days::dates(value).is_some(),
    NotADay
);

/// Something that must not be seen: printing it prints dots.
#[derive(Clone, PartialEq, Eq, Deserialize)]
#[serde(transparent)]
pub struct Secret(String);

impl Secret {
    /// Takes what a file or the environment says.
    #[must_use]
    pub fn new(value: impl Into<String>) -> Self {
        Self(value.into())
    }

    /// The secret itself, for the one place that needs it.
    #[must_use]
    pub fn reveal(&self) -> &str {
        &self.0
    }
}

impl fmt::Debug for Secret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Secret(…)")
    }
}

impl JsonSchema for Secret {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> Cow<'static, str> {
        "Secret".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({ "type": "string", "format": "password" })
    }
}

#[cfg(test)]
mod tests;
