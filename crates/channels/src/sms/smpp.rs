//! SMPP 3.4 as a transceiver: its settings, and what its frames mean. The connection is `session`'s.
//!
//! Headers are read here and incoming bodies in `deliver_sm`, so a body that cannot be read is answered and does not
//! end the session.

use std::sync::Arc;

use bytes::BytesMut;
use rusmpp::pdus::SubmitSm;
use rusmpp::tokio_codec::CommandCodec;
use rusmpp::types::OctetString;
use rusmpp::{Command, CommandStatus};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tokio_util::codec::Encoder;

use super::deliver_sm::{Delivered, HAS_HEADER};
use super::session::{Session, Tuning};
use super::wire::{ANSWER, Brought, Dialect, Event, Part, Peer, Reply};
use super::wire::{frame, integer, string};
use super::{broken, fits, number, text};
use crate::{Adapter, Secrets};

// §5.1.2.1. A generic_nack is the answer without a command.
const SUBMIT_SM: u32 = 0x04;
const DELIVER_SM: u32 = 0x05;
const UNBIND: u32 = 0x06;
const BIND_TRANSCEIVER: u32 = 0x09;
const ENQUIRE_LINK: u32 = 0x15;
const ALERT_NOTIFICATION: u32 = 0x102;
const DATA_SM: u32 = 0x103;
// §5.1.3.
const INVALID_COMMAND: u32 = 0x03;
const TEMPORARY_ERROR: u32 = 0x64;
const PERMANENT_ERROR: u32 = 0x65;
/// Not bound, system error, queue full, throttled, temporary error. Kannel repeats after the last four.
const NOT_NOW: [u32; 5] = [0x04, 0x08, 0x14, 0x58, TEMPORARY_ERROR];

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
    /// What must be mended before it can work.
    pub fn problems(&self, secrets: &Secrets) -> Vec<String> {
        let is_sender = number::is_number(&self.from) || fits(&self.from, 0..=11);
        // The specification allows 15 and 8 characters; providers hand out longer ones.
        let own = broken([
            (fits(&self.system_id, 1..=64), "system_id must be 1 to 64 ASCII characters"),
            (
                fits(&secrets.secret, 1..=64),
                "secret must be the password, 1 to 64 ASCII characters",
            ),
            (fits(&self.system_type, 0..=12), "system_type must be at most 12 ASCII characters"),
            (is_sender, "from must be a number without spaces, or at most 11 ASCII characters"),
            (number::is_prefix(&self.omitted_prefix), number::NO_PREFIX),
            (self.tls || self.trusted_certificates.is_empty(), "trusted_certificates needs tls"),
        ]);
        [self.peer().problems(), own, self.tuning().problems()].concat()
    }

    /// The adapter, which connects when it is served.
    ///
    /// # Errors
    /// The [`Self::problems`].
    pub fn open(&self, secrets: &Secrets) -> anyhow::Result<Arc<dyn Adapter>> {
        super::without(&self.problems(secrets))?;
        let account = Account { settings: self.clone(), password: secrets.secret.clone() };
        Ok(Arc::new(Session::new(account, self.peer(), self.tuning())))
    }

    fn peer(&self) -> Peer {
        let tls = self.tls.then(|| self.trusted_certificates.clone());
        Peer { host: self.host.clone(), port: self.port, tls }
    }

    fn tuning(&self) -> Tuning {
        let Self { window, parts_per_second, keep_alive_seconds, parts_wait_seconds, .. } = *self;
        Tuning { window, parts_per_second, keep_alive_seconds, parts_wait_seconds }
    }
}

struct Account {
    settings: Smpp,
    password: String,
}

impl Dialect for Account {
    fn logins(&self) -> Vec<Vec<u8>> {
        let Smpp { system_id, system_type, .. } = &self.settings;
        // Then the version, and no range of addresses (§4.1.5).
        let body = format!("{system_id}\0{}\0{system_type}\0\x34\0\0\0", self.password);
        vec![frame(&[BIND_TRANSCEIVER, 0, 1], body.as_bytes())]
    }

    fn ping(&self, sequence: u32) -> Vec<u8> {
        frame(&[ENQUIRE_LINK, 0, sequence], &[])
    }

    fn cut(&self, words: &str) -> (u8, Vec<Vec<u8>>) {
        let is_latin1 = words.chars().all(|c| u8::try_from(c).is_ok());
        let (coding, write): (u8, fn(&str) -> Vec<u8>) = match self.settings.alphabet {
            _ if !text::is_gsm(words) => (8, text::ucs2),
            SmppAlphabet::Gsm => (0, text::gsm),
            SmppAlphabet::Latin1 if is_latin1 => (0, |it| it.chars().map(|c| c as u8).collect()),
            SmppAlphabet::Latin1 => (8, text::ucs2),
        };
        (coding, text::cut(words, coding == 0).into_iter().map(write).collect())
    }

    fn submit(&self, sequence: u32, part: &Part<'_>) -> anyhow::Result<Vec<u8>> {
        let (from, to) = (address(&self.settings.from), address(part.to));
        let submit = SubmitSm::builder()
            .source_addr_ton(from.0.into())
            .source_addr_npi(from.1.into())
            .source_addr(from.2.parse()?)
            .dest_addr_ton(to.0.into())
            .dest_addr_npi(to.1.into())
            .destination_addr(to.2.parse()?)
            .esm_class(if part.total > 1 { HAS_HEADER } else { 0 }.into())
            .registered_delivery(1.into())
            .data_coding(part.coding.into())
            .short_message(OctetString::from_slice(&part.bytes)?);
        let command = Command::new(CommandStatus::EsmeRok, sequence, submit.build());
        let mut bytes = BytesMut::new();
        CommandCodec::new().encode(command, &mut bytes)?;
        Ok(bytes.to_vec())
    }

    fn read(&self, bytes: &[u8]) -> Option<Event> {
        let (header, body) = bytes.split_at_checked(16)?;
        let [command, status, sequence] = [4, 8, 12].map(|at| integer(&header[at..at + 4]) as u32);
        let answer = |status, body: &[u8]| frame(&[command | ANSWER, status, sequence], body);
        let why = || format!("the service answered {}", named(status));
        Some(match (command & ANSWER != 0, command & !ANSWER) {
            (true, BIND_TRANSCEIVER) if status == 0 => Event::Login(Ok(())),
            (true, BIND_TRANSCEIVER | 0) if sequence == 1 => Event::Login(Err(why())),
            (true, SUBMIT_SM) if status == 0 => {
                Event::Reply(sequence, Reply::Accepted(plain_id(&string(body))))
            }
            (true, 0) if status == 0 => Event::Reply(sequence, Reply::Unclear(why())),
            (true, SUBMIT_SM | 0) if NOT_NOW.contains(&status) => {
                Event::Reply(sequence, Reply::Busy(why()))
            }
            (true, SUBMIT_SM | 0) => Event::Reply(sequence, Reply::Refused(why())),
            (true, _) | (false, ALERT_NOTIFICATION) => Event::Nothing,
            (false, ENQUIRE_LINK) => Event::Question(answer(0, &[])),
            (false, UNBIND) => Event::Farewell(answer(0, &[])),
            (false, DELIVER_SM | DATA_SM) => match Delivered::parse(body, command == DATA_SM) {
                Some(delivered) => {
                    let news = delivered.news(&self.settings);
                    let again = Some(answer(TEMPORARY_ERROR, &[0]));
                    Event::Brought(Brought { news, taken: answer(0, &[0]), again })
                }
                None => {
                    tracing::warn!("an SMS ends before its text begins, and is refused");
                    Event::Question(answer(PERMANENT_ERROR, &[0]))
                }
            },
            (false, _) => Event::Question(frame(&[ANSWER, INVALID_COMMAND, sequence], &[])),
        })
    }
}

/// Its type of number, numbering plan and characters (§5.2.5, §5.2.6).
fn address(written: &str) -> (u8, u8, &str) {
    match written.strip_prefix('+') {
        _ if written.is_empty() => (0, 0, written),
        _ if !number::is_number(written) => (5, 0, written),
        Some(digits) => (1, 1, digits),
        None => (0, 1, written),
    }
}

/// Answers and receipts differ in capitals and in leading zeros.
pub(super) fn plain_id(id: &str) -> String {
    if !id.bytes().all(|byte| byte.is_ascii_hexdigit()) {
        return id.chars().take(64).collect();
    }
    let zeros = id.len() - id.trim_start_matches('0').len();
    format!("{:.64}", &id[zeros.min(id.len().saturating_sub(1))..]).to_ascii_lowercase()
}

/// As providers list it.
fn named(status: u32) -> String {
    let name = format!("{:?}", CommandStatus::from(status)).to_ascii_uppercase();
    let name = name.strip_prefix("ESME").map(|name| format!(" (ESME_{name})"));
    format!("{status:#04x}{}", name.unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn damaged_messages_are_answered() {
        let account = Account { settings: Smpp::default(), password: String::new() };
        for class in [0x04, 0x40] {
            let body = [
                &b"\0\x01\x01491701234567\0\0\x0012345\0"[..],
                &[class, 0, 0, 0, 0, 0, 0, 0, 0, 23],
                b"\x05\0\x03\x01\x02\x01id:1 stat:DELIVRD",
                b"\0\x1e\0\x02a\0\x04\x27\0\x01\x02\x02\x0c\0\x02\0\x01\x04\x24\0\x02hi",
            ];
            let read = |body: &[u8]| account.read(&frame(&[DELIVER_SM, 0, 7], body));
            assert!(matches!(read(&body.concat()), Some(Event::Brought(_))));
            for body in crate::sms::mutations(&body.concat()) {
                assert!(matches!(read(&body), Some(Event::Brought(_) | Event::Question(_))));
            }
        }
    }
}
