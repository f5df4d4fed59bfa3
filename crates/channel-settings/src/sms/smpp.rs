//! The settings of an account that sends SMS by SMPP, and their validation.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_channel_api::Secrets;
use tandem_channel_api::sms::is_number;

use super::{PREFIX_PROBLEM, Peer, Tuning, is_ascii_field, is_prefix, violations};

/// An account at an SMS centre that speaks SMPP 3.4. Its password is the channel's secret.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Smpp {
    /// The name or IP address of the SMS centre.
    pub host: String,
    /// Its port. Default 2775; with TLS often 3550.
    pub port: u16,
    /// Whether the connection is TLS. Without it the password travels in the clear.
    pub tls: bool,
    /// For TLS with a private authority: its certificates in PEM. Empty: those that the system trusts.
    pub trusted_certificates: String,
    /// The name of the account.
    pub system_id: String,
    /// Empty, unless the provider names one.
    pub system_type: String,
    /// The sender that customers see: a number with `+`, a short code, or a name of up to 11 characters, to which
    /// nobody can answer. Empty: the provider chooses.
    pub from: String,
    /// What the provider leaves out before a sender that it does not mark as international: `+` (default), a country
    /// such as `+86`, or nothing.
    pub omitted_prefix: String,
    /// What the provider's default alphabet is. With the wrong one, `@` and `_` arrive as other characters.
    pub alphabet: SmppAlphabet,
    /// How the text of a receipt writes the id of its message. With the wrong one, nothing is shown as delivered.
    pub receipt_ids: ReceiptIds,
    /// How many parts may be unanswered, 1 to 500. Default 10; the contract names the most.
    pub window: u16,
    /// How many parts are sent in a second. Default 0: as many as the provider takes.
    pub parts_per_second: u16,
    /// How often `enquire_link` is sent. Default 30. After three times as long a silence the connection is made anew.
    pub keep_alive_seconds: u16,
    /// How long the rest of a customer's long message is waited for, before it is shown with a gap. Default 120.
    pub parts_wait_seconds: u16,
}

/// What `data_coding` 0 means.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum SmppAlphabet {
    /// GSM 03.38, a byte for each septet.
    #[default]
    Gsm,
    /// ISO 8859-1.
    Latin1,
}

/// How the text of a receipt writes an id.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ReceiptIds {
    /// As `submit_sm_resp` did.
    #[default]
    Same,
    /// In decimal, where `submit_sm_resp` is hexadecimal.
    Decimal,
    /// In hexadecimal, where `submit_sm_resp` is decimal.
    Hexadecimal,
}

impl Default for Smpp {
    fn default() -> Self {
        Self {
            host: String::new(),
            port: 2775,
            tls: false,
            trusted_certificates: String::new(),
            system_id: String::new(),
            system_type: String::new(),
            from: String::new(),
            omitted_prefix: "+".into(),
            alphabet: SmppAlphabet::Gsm,
            receipt_ids: ReceiptIds::Same,
            window: 10,
            parts_per_second: 0,
            keep_alive_seconds: 30,
            parts_wait_seconds: 120,
        }
    }
}

impl Smpp {
    /// What is wrong with these settings, in words for an operator.
    pub fn problems(&self, secrets: &Secrets) -> Vec<String> {
        let is_sender = is_number(&self.from) || is_ascii_field(&self.from, 0..=11);
        // The specification allows 15 and 8 characters; providers hand out longer ones.
        let own = violations([
            (is_ascii_field(&self.system_id, 1..=64), "system_id must be 1 to 64 ASCII characters"),
            (
                is_ascii_field(&secrets.secret, 1..=64),
                "secret must be the password, 1 to 64 ASCII characters",
            ),
            (
                is_ascii_field(&self.system_type, 0..=12),
                "system_type must be at most 12 ASCII characters",
            ),
            (is_sender, "from must be a number without spaces, or at most 11 ASCII characters"),
            (is_prefix(&self.omitted_prefix), PREFIX_PROBLEM),
            (self.tls || self.trusted_certificates.is_empty(), "trusted_certificates needs tls"),
        ]);
        [self.peer().problems(), own, self.tuning().problems()].concat()
    }

    /// Where to connect.
    pub fn peer(&self) -> Peer {
        let tls = self.tls.then(|| self.trusted_certificates.clone());
        Peer { host: self.host.clone(), port: self.port, tls }
    }

    /// The limits and intervals of the session.
    pub fn tuning(&self) -> Tuning {
        let Self { window, parts_per_second, keep_alive_seconds, parts_wait_seconds, .. } = *self;
        Tuning { window, parts_per_second, keep_alive_seconds, parts_wait_seconds }
    }
}
