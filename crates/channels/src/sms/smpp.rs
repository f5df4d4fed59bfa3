//! SMPP 3.4 as a transceiver: what its frames mean. The connection is `session`'s.
//!
//! Headers are read here and incoming bodies in `deliver_sm`, so a body that cannot be read is answered and does not
//! end the session.

use std::sync::Arc;

use bytes::BytesMut;
use rusmpp::pdus::SubmitSm;
use rusmpp::tokio_codec::CommandCodec;
use rusmpp::types::OctetString;
use rusmpp::{Command, CommandStatus};
use tandem_channel_api::sms;
use tandem_channel_api::{Adapter, Secrets};
use tandem_channel_settings::sms::{Smpp, SmppAlphabet};
use tokio_util::codec::Encoder;

use super::deliver_sm::{Delivered, HAS_HEADER};
use super::session::Session;
use super::text;
use super::wire::{ANSWER, Brought, Dialect, Event, Part, Reply};
use super::wire::{frame, integer, string};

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

pub(crate) fn open(settings: &Smpp, secrets: &Secrets) -> Arc<dyn Adapter> {
    let account = Account { settings: settings.clone(), password: secrets.secret.clone() };
    Arc::new(Session::new(account, settings.peer(), settings.tuning()))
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
            _ if !sms::is_gsm(words) => (8, text::ucs2),
            SmppAlphabet::Gsm => (0, sms::to_gsm),
            SmppAlphabet::Latin1 if is_latin1 => (0, |it| it.chars().map(|c| c as u8).collect()),
            SmppAlphabet::Latin1 => (8, text::ucs2),
        };
        (coding, sms::cut(words, coding == 0).into_iter().map(write).collect())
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
        _ if !sms::is_number(written) => (5, 0, written),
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
