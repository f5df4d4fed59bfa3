//! Reads the body of an SMPP `deliver_sm` or `data_sm`: a customer's message or a receipt (SMPP 3.4 §4.6.1, §4.7.1).
//!
//! A refused frame loses a customer's SMS, so this accepts at least what Kannel does (`gw/smsc/smpp_pdu.c`): strings
//! of any length, and optional parameters that are short, unterminated, unknown or cut off.

use tandem_channel_api::{Heard, Incoming};
use tandem_channel_settings::sms::{ReceiptIds, Smpp, SmppAlphabet};

use super::joining::{GAP, Piece};
use super::number;
use super::smpp::plain_id;
use super::text::{self, Coding, Place};
use super::wire::{News, integer, string};

// Bits of `esm_class` (§5.2.12).
pub(super) const HAS_HEADER: u8 = 0x40;
/// A delivery receipt or an intermediate notification.
const RECEIPT: u8 = 0x04 | 0x20;
const ACKNOWLEDGEMENT: u8 = 0x08;
// Tags of optional parameters (§5.3.2).
const RECEIPTED_MESSAGE_ID: u64 = 0x001e;
const SAR_MSG_REF_NUM: u64 = 0x020c;
const SAR_TOTAL_SEGMENTS: u64 = 0x020e;
const SAR_SEGMENT_SEQNUM: u64 = 0x020f;
const NETWORK_ERROR_CODE: u64 = 0x0423;
const MESSAGE_PAYLOAD: u64 = 0x0424;
const MESSAGE_STATE: u64 = 0x0427;
/// By `message_state`, from 1 (§5.2.28). The last one is from SMPP 5.0.
const STATES: [&str; 9] = [
    "ENROUTE", "DELIVRD", "EXPIRED", "DELETED", "UNDELIV", "ACCEPTD", "UNKNOWN", "REJECTD",
    "SKIPPED",
];

/// The fields that matter.
#[derive(Default)]
pub(super) struct Delivered<'a> {
    is_international: bool,
    from: String,
    class: u8,
    coding: u8,
    /// `short_message` or `message_payload`.
    content: &'a [u8],
    /// The frame ends before the content does.
    is_cut: bool,
    id: Option<String>,
    state: Option<u8>,
    error: Option<u16>,
    reference: Option<u16>,
    total: Option<u8>,
    number: Option<u8>,
}

impl<'a> Delivered<'a> {
    /// None: the body ends before its content begins.
    pub(super) fn parse(mut body: &'a [u8], is_data_sm: bool) -> Option<Self> {
        let body = &mut body;
        let _service_type = terminated(body)?;
        let is_international = body.split_off(..2)?[0] == 1;
        let from = string(terminated(body)?);
        let _destination = (body.split_off(..2)?, terminated(body)?);
        let class = *body.split_off_first()?;
        let mut it = Self { is_international, from, class, ..Self::default() };
        if is_data_sm {
            it.coding = body.split_off(..2)?[1];
        } else {
            let _priority_and_times = (body.split_off(..2)?, terminated(body)?, terminated(body)?);
            let &[_, _, coding, _, length] = body.split_off(..5)? else { return None };
            it.coding = coding;
            (it.content, it.is_cut) = at_most(body, length.into());
        }
        while let Some(head) = body.split_off(..4) {
            let (value, is_cut) = at_most(body, integer(&head[2..]) as usize);
            it.add_option(integer(&head[..2]), value, is_cut);
        }
        Some(it)
    }

    fn add_option(&mut self, tag: u64, value: &'a [u8], is_cut: bool) {
        match tag {
            MESSAGE_PAYLOAD if is_cut && !self.content.is_empty() => (),
            MESSAGE_PAYLOAD if is_cut || !value.is_empty() => {
                (self.content, self.is_cut) = (value, is_cut);
            }
            // Half an id would name another message.
            _ if is_cut => (),
            RECEIPTED_MESSAGE_ID => self.id = Some(string(value)).filter(|id| !id.is_empty()),
            MESSAGE_STATE => self.state = unsigned(value),
            NETWORK_ERROR_CODE => self.error = value.get(1..).and_then(unsigned),
            SAR_MSG_REF_NUM => self.reference = unsigned(value),
            SAR_TOTAL_SEGMENTS => self.total = unsigned(value),
            SAR_SEGMENT_SEQNUM => self.number = unsigned(value),
            _ => (),
        }
    }

    pub(super) fn news(&self, settings: &Smpp) -> News {
        let report = Report::of(self.content);
        if self.is_receipt(&report) {
            return self.receipt(&report, settings.receipt_ids);
        }
        let (place, bytes) = match self.class & HAS_HEADER {
            0 => (None, self.content),
            _ => text::without_header(self.content),
        };
        let prefix = if self.is_international { "+" } else { &settings.omitted_prefix };
        let from = number::heard(&self.from, prefix);
        let coding = coding(self.coding, settings.alphabet, bytes);
        // Anybody can type a receipt, so one that is not marked as such changes no status. No machine answers it.
        let is_automatic = ["id:", "done date:", "stat:"].iter().all(|it| report.has(it));
        if self.is_cut || is_automatic {
            let text = coding.read(bytes).replace('\0', "") + if self.is_cut { GAP } else { "" };
            let message = Incoming { from, text, is_automatic, ..Incoming::default() };
            return News::Whole(Heard::Message(Box::new(message)));
        }
        let place = place.or_else(|| {
            Some(Place { reference: self.reference?, total: self.total?, number: self.number? })
        });
        News::Piece(Piece { id: None, from, place, coding, bytes: bytes.to_vec() })
    }

    fn is_receipt(&self, report: &Report) -> bool {
        let has_id = self.id.is_some() || report.has("id:");
        // Some centres mark receipts as acknowledgements, and others what customers write.
        let is_acknowledgement = self.class & ACKNOWLEDGEMENT != 0
            && (self.content.is_empty() || has_id && (self.state.is_some() || report.has("stat:")));
        // An id alone does not tell: some centres give one to every message.
        let has_only_options = self.id.is_some()
            && self.state.is_some()
            && (self.content.is_empty() || report.has("stat:"));
        self.class & RECEIPT != 0 || is_acknowledgement || has_only_options
    }

    fn receipt(&self, report: &Report, ids: ReceiptIds) -> News {
        let written =
            |radix| report.field("id:").and_then(|it| u128::from_str_radix(it, radix).ok());
        let converted = match ids {
            ReceiptIds::Same => None,
            ReceiptIds::Decimal => written(10).map(|id| format!("{id:x}")),
            ReceiptIds::Hexadecimal => written(16).map(|id| id.to_string()),
        };
        let id = converted.or_else(|| self.id.as_deref().or(report.field("id:")).map(plain_id));
        // 0 is SCHEDULED in SMPP 5.0. A state of the provider's own is a failure, as in Kannel.
        let code = self.state.filter(|&code| code != 0);
        let known = code.and_then(|code| STATES.get(usize::from(code) - 1).copied());
        let state = known.or(report.field("stat:")).map(str::to_owned);
        let state = state.or(code.map(|code| format!("state {code}"))).unwrap_or_default();
        let error = report.field("err:").map(str::to_owned).or(self.error.map(|it| it.to_string()));
        let detail = match error.filter(|code| !code.trim_matches('0').is_empty()) {
            Some(code) => format!("{state:.20}, error {code:.20}"),
            None => format!("{state:.20}"),
        };
        News::receipt(id.unwrap_or_default(), &state, detail)
    }
}

/// A content read as the text of a receipt (Appendix B), whose fields differ between centres.
struct Report {
    text: String,
    /// In lower case, and without the quoted message.
    keys: String,
}

impl Report {
    fn of(content: &[u8]) -> Self {
        // Without its zeros, a receipt in UCS-2 is one in ASCII.
        let text = String::from_utf8_lossy(content).replace('\0', "");
        let mut keys = text.to_ascii_lowercase();
        keys.truncate(keys.find("text:").unwrap_or(keys.len()));
        Self { text, keys }
    }

    fn has(&self, key: &str) -> bool {
        self.field(key).is_some()
    }

    /// A key that is a word of its own comes first, then one at the end of a word, as in `msg_id:`.
    fn field(&self, key: &str) -> Option<&str> {
        let is_inside = |&at: &usize| self.keys[..at].ends_with(|c: char| !c.is_whitespace());
        let at = self.keys.match_indices(key).map(|(at, _)| at).min_by_key(is_inside)?;
        let rest = &self.text[at + key.len()..self.keys.len()];
        rest.split(char::is_whitespace).next().filter(|value| !value.is_empty())
    }
}

/// §5.2.19, and TS 23.038 §4 for the codes with a class.
fn coding(code: u8, alphabet: SmppAlphabet, bytes: &[u8]) -> Coding {
    let is_septet = |byte: &u8| *byte < b' ' && !byte.is_ascii_whitespace();
    match (code, code & 0x0c) {
        // It should be ASCII, but some send the GSM alphabet under this code.
        (1, _) if bytes.iter().any(is_septet) => Coding::Gsm,
        (1 | 3, _) => Coding::Latin1,
        (6, _) => Coding::Cyrillic,
        (7, _) => Coding::Hebrew,
        (8 | 0xe0..=0xef, _) | (0x10..=0x1f, 8) => Coding::Ucs2,
        (0 | 0xc0..=0xdf, _) | (0x10..=0x1f | 0xf0.., 0) => match alphabet {
            SmppAlphabet::Gsm => Coding::Gsm,
            SmppAlphabet::Latin1 => Coding::Latin1,
        },
        _ => Coding::Binary,
    }
}

/// Takes a string with its final zero.
fn terminated<'a>(body: &mut &'a [u8]) -> Option<&'a [u8]> {
    let end = body.iter().position(|&byte| byte == 0)?;
    body.split_off(..=end)
}

/// Takes so many bytes or all that are left, and says whether some are missing.
fn at_most<'a>(body: &mut &'a [u8], length: usize) -> (&'a [u8], bool) {
    let taken;
    (taken, *body) = body.split_at(length.min(body.len()));
    (taken, taken.len() < length)
}

/// A number of any width whose value fits.
fn unsigned<T: TryFrom<u64>>(value: &[u8]) -> Option<T> {
    (1..=8).contains(&value.len()).then(|| integer(value))?.try_into().ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use tandem_channel_api::Delivery::{self, Delivered as Arrived, Failed};

    const FROM: &str = "+491701234567";
    const DELIVRD: &[u8] = b"id:7 sub:001 dlvrd:001 done date:2612260700 stat:DELIVRD err:000";

    #[test]
    fn a_message_survives_every_malformed_option() {
        for options in [
            &b"\x02\x04\0\x01\x07"[..],  // user_message_reference of one byte
            b"\x02\x0a\0\0",             // source_port of none
            b"\x02\x0b\0\x04\0\0\0\x01", // destination_port of four
            b"\0\x1e\0\x03abc",          // receipted_message_id without its zero
            b"\x04\x23\0\x01\x03",       // network_error_code of one byte
            b"\x03\x81\0\x01\x01",       // callback_num of one byte
            b"\x04\x24\0\0",             // an empty message_payload
            b"\x04\x24\0\x09h",          // a message_payload that is cut off
            b"\x14\x00\0\x09ab",         // a vendor's option that is cut off
            b"\0",                       // a zero after the text
            b"\x04\x27\0",               // half a header
        ] {
            assert_eq!(news(0, b"hi", options), piece(None, "hi"), "{options:?}");
        }
    }

    #[test]
    fn parts_are_numbered_by_options_of_any_width() {
        let place = Some(Place { reference: 9, total: 2, number: 1 });
        let options = b"\x02\x0c\0\x01\x09\x02\x0e\0\x02\0\x02\x02\x0f\0\x01\x01";
        assert_eq!(news(0, b"hi", options), piece(place, "hi"));
    }

    #[test]
    fn strings_may_be_long_and_not_ascii() {
        let body = b"LONGSERVICE\0\x05\0Caf\xc3\xa9\0\0\0\xff\0\0\0\0now\0soon\0\0\0\0\0\x02hi";
        let delivered = Delivered::parse(body, false).unwrap();
        assert_eq!((&*delivered.from, delivered.content), ("Café", &b"hi"[..]));
    }

    #[test]
    fn a_text_that_is_cut_off_is_shown_with_a_gap() {
        let body = body(0, b"hello", b"");
        let cut = Delivered::parse(&body[..body.len() - 2], false).unwrap();
        assert_eq!(cut.news(&Smpp::default()), message("hel[…]", false));
        assert_eq!(news(0, b"", b"\x04\x24\0\x05hel"), message("hel[…]", false));
    }

    #[test]
    fn an_acknowledgement_is_a_receipt_unless_a_customer_wrote_it() {
        assert_eq!(news(0x08, DELIVRD, b""), receipt(Arrived, "DELIVRD"));
        assert_eq!(news(0x08, b"", b"\0\x1e\0\x017\x04\x27\0\x01\x05"), receipt(Failed, "UNDELIV"));
        assert_eq!(news(0x08, b"", b""), News::Nothing);
        assert_eq!(news(0x08, b"my id:7", b"\0\x1e\0\x028\0"), piece(None, "my id:7"));
    }

    #[test]
    fn an_unmarked_receipt_counts_only_with_options_that_no_customer_can_type() {
        let options = b"\0\x1e\0\x027\0\x04\x27\0\x01\x02";
        assert_eq!(news(0, DELIVRD, options), receipt(Arrived, "DELIVRD"));
        assert_eq!(news(0, b"hi", options), piece(None, "hi"));
        assert_eq!(news(0, DELIVRD, b""), message(str::from_utf8(DELIVRD).unwrap(), true));
    }

    #[test]
    fn states_that_are_not_final_change_nothing() {
        for state in ["ACCEPTD", "ACKED", "BUFFRED", "BUFFERD", "ENROUTE", "bufferd"] {
            assert_eq!(news(4, format!("id:7 stat:{state}").as_bytes(), b""), News::Nothing);
        }
        assert_eq!(news(4, b"", b"\0\x1e\0\x017\x04\x27\0\x01\0"), News::Nothing);
    }

    #[test]
    fn receipts_are_read_in_every_shape() {
        let long = [DELIVRD, b" text:", &[b'x'; 60]].concat();
        for (class, text, options, delivery, detail) in [
            (0x44, &long[..], &b""[..], Arrived, "DELIVRD"),
            (0x44, b"\x05\0\x03\x01\x01\x01id:7 stat:DELIVRD", b"", Arrived, "DELIVRD"),
            (4, b"msg_id:7 stat:DELIVRD", b"", Arrived, "DELIVRD"),
            (4, b"smscid:1 ID:7 Stat:DELIVRD", b"", Arrived, "DELIVRD"),
            (4, DELIVRD, b"\x04\x27\0\0\0\x1e\0\x098", Arrived, "DELIVRD"),
            (4, b"", b"\0\x1e\0\x017\x04\x27\0\x04\0\0\0\x02", Arrived, "DELIVRD"),
            (4, b"id:7", b"\x04\x27\0\x01\x09", Failed, "SKIPPED"),
            (
                4,
                b"id:7",
                b"\x04\x27\0\x01\x63\x04\x23\0\x03\x03\0\x22",
                Failed,
                "state 99, error 34",
            ),
        ] {
            assert_eq!(news(class, text, options), receipt(delivery, detail), "{text:?}");
        }
    }

    #[test]
    fn no_damage_to_the_options_loses_the_text() {
        let options = b"\0\x1e\0\x02a\0\x02\x0c\0\x02\0\x01\x04\x23\0\x03\x03\0\x01\x14\0\0\x01x";
        for options in crate::sms::mutations(options) {
            let payload = options.windows(2).any(|tag| integer(tag) == MESSAGE_PAYLOAD);
            assert!(payload || news(0, b"hi", &options) == piece(None, "hi"), "{options:?}");
        }
    }

    #[test]
    fn damaged_receipts_do_not_panic() {
        let sample = ["İ好 ".as_bytes(), DELIVRD, " Text:好".as_bytes()].concat();
        let is_receipt = |text: &Vec<u8>| matches!(news(4, text, b""), News::Whole(_));
        assert!(
            (1_000..4_000).contains(&crate::sms::mutations(&sample).filter(is_receipt).count())
        );
    }

    fn body(class: u8, text: &[u8], options: &[u8]) -> Vec<u8> {
        let flags = [class, 0, 0, 0, 0, 0, 0, 0, 0, text.len() as u8];
        [&b"\0\x01\x01491701234567\0\0\x0012345\0"[..], &flags, text, options].concat()
    }

    fn news(class: u8, text: &[u8], options: &[u8]) -> News {
        Delivered::parse(&body(class, text, options), false).unwrap().news(&Smpp::default())
    }

    fn piece(place: Option<Place>, text: &str) -> News {
        let (from, bytes) = (FROM.into(), text.into());
        News::Piece(Piece { id: None, from, place, coding: Coding::Gsm, bytes })
    }

    fn message(text: &str, is_automatic: bool) -> News {
        let (from, text) = (FROM.into(), text.into());
        let message = Incoming { from, text, is_automatic, ..Incoming::default() };
        News::Whole(Heard::Message(Box::new(message)))
    }

    fn receipt(delivery: Delivery, detail: &str) -> News {
        News::Whole(Heard::Receipt { id: "7".into(), delivery, detail: detail.into() })
    }
}
