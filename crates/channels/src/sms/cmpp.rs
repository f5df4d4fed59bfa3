//! CMPP 2.0 and 3.0 of China Mobile, as a service provider: what its frames mean (CMPP 3.0 §8.4).
//!
//! The connection is `session`'s. Messages are free for the customer, and go to one number each.

use std::sync::Arc;

use md5::{Digest, Md5};
use tandem_channel_api::sms;
use tandem_channel_api::{Adapter, Secrets};
use tandem_channel_settings::sms::{Cmpp, CmppEncoding, CmppVersion};

use super::joining::Piece;
use super::number;
use super::session::Session;
use super::text::{self, Coding};
use super::wire::{ANSWER, Brought, Dialect, Event, News, Part, Reply};
use super::wire::{frame, integer, string};

const CONNECT: u32 = 1;
const TERMINATE: u32 = 2;
const SUBMIT: u32 = 4;
const DELIVER: u32 = 5;
const ACTIVE_TEST: u32 = 8;
// Values of Msg_Fmt.
const ASCII: u8 = 0;
const UCS2: u8 = 8;
const GBK: u8 = 15;

pub(crate) fn open(settings: &Cmpp, secrets: &Secrets) -> Arc<dyn Adapter> {
    let account = Account { settings: settings.clone(), secret: secrets.secret.clone() };
    Arc::new(Session::new(account, settings.peer(), settings.tuning()))
}

struct Account {
    settings: Cmpp,
    secret: String,
}

impl Dialect for Account {
    /// Gateways differ in whether the proof covers the zeros after a short account: gocmpp's does, SMSGate's does not.
    fn logins(&self) -> Vec<Vec<u8>> {
        let in_china = jiff::tz::offset(8).to_datetime(jiff::Timestamp::now());
        let time = in_china.strftime("%m%d%H%M%S").to_string();
        let stamp = time.parse::<u32>().expect("it is at most 1231235959").to_be_bytes();
        let account = padded(&self.settings.account, 6);
        let login = |name: &[u8]| {
            let proof =
                Md5::digest([name, &[0; 9], self.secret.as_bytes(), time.as_bytes()].concat());
            let version = self.either(0x20, 0x30);
            frame(&[CONNECT, 1], &[&account[..], &proof[..], &[version], &stamp].concat())
        };
        let mut logins = vec![login(&account), login(self.settings.account.as_bytes())];
        logins.dedup();
        logins
    }

    fn ping(&self, sequence: u32) -> Vec<u8> {
        frame(&[ACTIVE_TEST, sequence], &[])
    }

    fn cut(&self, words: &str) -> (u8, Vec<Vec<u8>>) {
        if words.is_ascii() && (1..160).contains(&words.len()) {
            return (ASCII, vec![words.into()]);
        }
        let parts = sms::cut(words, false);
        if self.settings.encoding == CmppEncoding::Gbk
            && parts.len() == 1
            && let (bytes, _, false) = encoding_rs::GBK.encode(words)
        {
            return (GBK, vec![bytes.into_owned()]);
        }
        (UCS2, parts.into_iter().map(text::ucs2).collect())
    }

    fn submit(&self, sequence: u32, part: &Part<'_>) -> anyhow::Result<Vec<u8>> {
        let Cmpp { account, company_code, service_id, from, .. } = &self.settings;
        let to = part.to.strip_prefix("+86").unwrap_or(part.to).replace('+', "00");
        // In 3.0 a number is longer, and followed by its type.
        let number_bytes = self.either(21, 32 + 1);
        anyhow::ensure!(to.len() <= 21, "the number is too long for CMPP");
        let body: [&[u8]; 15] = [
            &[0; 8],                          // Msg_Id
            &[part.total, part.number, 1, 0], // Pk_total, Pk_number, Registered_Delivery, Msg_level
            &padded(service_id, 10),
            &[2],                      // Fee_UserType: the service provider pays.
            &padded("", number_bytes), // Fee_terminal_Id
            &[0, u8::from(part.total > 1), part.coding], // TP_pId, TP_udhi, Msg_Fmt
            &padded(if company_code.is_empty() { account } else { company_code }, 6),
            b"01000000",  // FeeType and FeeCode: free.
            &[0; 2 * 17], // ValId_Time, At_Time
            &padded(from, 21),
            &[1], // DestUsr_tl
            &padded(&to, number_bytes),
            &[u8::try_from(part.bytes.len())?],
            &part.bytes,
            &padded("", self.either(8, 20)), // Reserve or LinkID
        ];
        Ok(frame(&[SUBMIT, sequence], &body.concat()))
    }

    fn read(&self, bytes: &[u8]) -> Option<Event> {
        let (header, body) = bytes.split_at_checked(12)?;
        let [command, sequence] = [4, 8].map(|at| integer(&header[at..at + 4]) as u32);
        let answer = |body: &[u8]| frame(&[command | ANSWER, sequence], body);
        Some(match (command & ANSWER != 0, command & !ANSWER) {
            (true, CONNECT) => self.logged_in(body),
            (true, SUBMIT) => Event::Reply(sequence, reply(body, self.settings.version)),
            (false, ACTIVE_TEST) => Event::Question(answer(&[0])),
            (false, TERMINATE) => Event::Farewell(answer(&[])),
            (false, DELIVER) => {
                let id = body.get(..8).unwrap_or(&[0; 8]);
                let version = self.layout(body);
                let zeros = padded("", version.either(0, 3));
                let result = |code| answer(&[id, &zeros, &[code]].concat());
                match news(body, version) {
                    // Only what is not answered is sure to come again (§7.1).
                    Some(news) => Event::Brought(Brought { news, taken: result(0), again: None }),
                    None => {
                        tracing::warn!(
                            "an SMS cannot be read, and is refused: is the version right?"
                        );
                        Event::Question(result(1))
                    }
                }
            }
            _ => Event::Nothing,
        })
    }
}

impl Account {
    fn either<T>(&self, two: T, three: T) -> T {
        self.settings.version.either(two, three)
    }

    /// The gateway's own proof is not checked: many leave it empty, and it protects nothing that follows.
    fn logged_in(&self, body: &[u8]) -> Event {
        // Gateways answer with the 18 bytes of 2.0 or the 21 of 3.0 whatever they speak, and SMSGate accepts both.
        let status_bytes = if body.len() == 4 || body.len() > 18 { 4 } else { 1 };
        let Some(status) = body.get(..status_bytes).map(integer) else {
            return Event::Login(Err("the answer is empty".into()));
        };
        // The last byte is the highest version that the gateway speaks.
        let is_too_old = body.len() == 18 && body[17] < self.either(0, 0x30);
        let why = |meaning| format!("status {status}, {meaning}");
        Event::Login(match status {
            0 if is_too_old => Err("the gateway speaks version 2.0".into()),
            0 => Ok(()),
            1 => Err(why("the request is malformed")),
            2 => Err(why("the account, or this IP address, is not allowed")),
            3 => return Event::WrongProof(why("the account or the secret is wrong")),
            4 => Err(why("the version is too high")),
            _ => Err(why("ask the provider")),
        })
    }

    /// The version whose layout a `DELIVER` has. Read as 2.0, one of 3.0 would be an empty message.
    fn layout(&self, body: &[u8]) -> CmppVersion {
        let own = self.settings.version;
        let fits = |version: &CmppVersion| {
            let (length_at, other_bytes) = version.either((64, 73), (76, 97));
            body.get(length_at).is_some_and(|&it| body.len() == other_bytes + usize::from(it))
        };
        [own, CmppVersion::Two, CmppVersion::Three].into_iter().find(fits).unwrap_or(own)
    }
}

fn news(mut body: &[u8], version: CmppVersion) -> Option<News> {
    let mut take = |bytes: usize| body.split_off(..bytes);
    let id = integer(take(8)?);
    // After Dest_Id, Service_Id and TP_pid.
    let &[.., has_header, format] = take(21 + 10 + 3)? else { return None };
    let from = string(take(version.either(21, 32))?);
    let &[.., is_receipt, length] = take(version.either(2, 3))? else { return None };
    let content = take(length.into())?;
    if is_receipt == 1 {
        let (id, state) = (integer(content.get(..8)?), string(content.get(8..15)?));
        return Some(News::receipt(id.to_string(), &state, state.clone()));
    }
    let (place, bytes) =
        if has_header == 0 { (None, content) } else { text::without_header(content) };
    let coding = match format {
        ASCII | GBK => Coding::Gbk,
        UCS2 | 0x18 | 0x19 => Coding::Ucs2,
        _ => Coding::Binary,
    };
    // A Msg_Id has no year, and some gateways give the same to all messages of a second.
    let id = (id != 0).then(|| format!("{id}-{:x}", integer(&Md5::digest(content)[..4])));
    let from = number::heard(&from, "+86");
    Some(News::Piece(Piece { id, from, place, coding, bytes: bytes.to_vec() }))
}

fn reply(body: &[u8], version: CmppVersion) -> Reply {
    let Some((id, result)) = body.split_at_checked(8).filter(|it| matches!(it.1.len(), 1 | 4))
    else {
        return Reply::Unclear("the answer of the gateway cannot be read".into());
    };
    let is_other_version = result.len() != version.either(1, 4);
    let result = integer(result);
    let why = |meaning| format!("the gateway answered {result}: {meaning}");
    match result {
        0 => Reply::Accepted(integer(id).to_string()),
        3 => Reply::Unclear(why("it has seen this message before")),
        8 => Reply::Busy(why("too fast")),
        // The settings are at fault, so the message waits.
        1 | 2 | 4 if is_other_version => {
            Reply::Busy(why(version.either("set version to 3.0", "set version to 2.0")))
        }
        1 | 2 | 4 => Reply::Refused(why("the request is malformed")),
        5 | 9 | 12 => Reply::Refused(why("the way of paying is wrong")),
        6 => Reply::Refused(why("the text is too long")),
        7 => Reply::Refused(why("service_id is wrong")),
        10 => Reply::Refused(why("from is wrong")),
        11 => Reply::Refused(why("company_code is wrong")),
        13 => Reply::Refused(why("the customer's number is wrong")),
        _ => Reply::Refused(why("ask the provider")),
    }
}

fn padded(text: &str, length: usize) -> Vec<u8> {
    text.bytes().chain(std::iter::repeat(0)).take(length).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sms::joining::Joining;

    #[test]
    fn the_answer_to_a_login_may_have_either_length() {
        use CmppVersion::{Three, Two};
        let read = |version, body: &[u8]| {
            let settings = Cmpp { version, ..Cmpp::default() };
            Account { settings, secret: String::new() }.logged_in(body)
        };
        for (version, bytes, last) in
            [(Two, 21, 0x20), (Two, 21, 0x30), (Three, 18, 0x30), (Three, 1, 0)]
        {
            let body = [vec![0; bytes - 1], vec![last]].concat();
            assert_eq!(read(version, &body), Event::Login(Ok(())), "{body:?}");
        }
        let wrong = Event::WrongProof("status 3, the account or the secret is wrong".into());
        for body in [&[3][..], &[0, 0, 0, 3], &[3; 18], &[&[0, 0, 0, 3], &[0; 17][..]].concat()] {
            assert_eq!(read(Two, body), wrong);
        }
        for body in crate::sms::mutations(&[9; 21]) {
            assert!(matches!(read(Three, &body), Event::Login(_) | Event::WrongProof(_)));
        }
    }

    #[test]
    fn damaged_messages_are_answered() {
        let account = Account { settings: Cmpp::default(), secret: String::new() };
        let (from, content) =
            (padded("13800138000", 21), b"\0\x0a\x05\0\x03\x01\x02\x01\x4f\x60\x59\x7d");
        let sample = [&[1; 40][..], &[1, UCS2], &from, content, &[0; 8]].concat();
        let (mut joining, mut heard) = (Joining::default(), Vec::new());
        for body in crate::sms::mutations(&sample) {
            let event = account.read(&frame(&[DELIVER, 7], &body));
            assert!(matches!(event, Some(Event::Brought(_) | Event::Question(_))));
            if let Some(Event::Brought(Brought { news: News::Piece(piece), .. })) = event {
                joining.add(piece, 0, &mut heard);
            }
        }
        assert!(heard.len() > 1_000);
    }
}
