//! Masks security codes, PINs and passwords in digits, in the transcript of a conversation.
//!
//! One person asks for a code and the other says it, so the lines of all speakers pass through one masker, in order. A code looks
//! like any short number. So after its name, or after a card, numbers are masked for a while unless they are plainly something else.

use super::digits::{Group, count, runs};
use super::{Language, Word, words};

/// How long after its name or a card a code may follow. People look for the card, or wait for a text message.
const FOLLOWS_MS: u64 = 60_000;
/// A shorter number is masked only if its line says nothing else, as when a code is read slowly.
const DIGITS_MIN: usize = 3;
/// A masked card has at least this many stars, and shows this many digits after them.
const CARD_STARS_MIN: usize = 9;
const CARD_SHOWN_DIGITS: usize = 4;

// Names are written without their spaces, because recognition writes "CVV" and "C V V".
const NAME_WORDS_MAX: usize = 4;
const CODE_NAMES: &str = "cvv cvc pin pins pincode password passwords passcode otp securitycode securitynumber verificationcode \
                          authenticationcode accesscode querycode timecode smscode digitcode cardcode thecode mycode yourcode \
                          acode ontheback threedigits 安全码 验证码 校验码 查询码 动态码 密码 口令 后三位 末三位 背面";
/// Numbers that are no code. The next number is one of them, even in the next line.
const ASKED_NAMES: &str =
    "ordernumber ticketnumber casenumber invoicenumber zipcode postcode 订单号 单号 邮编";
/// These name only a number right after them, because a code is also "sent to your phone".
const LABELS: &str =
    "order ticket invoice phone mobile extension error total 订单 工单 电话 手机 分机 工号 金额";
const UNITS: &str = "dollar dollars euro euros pound pounds yuan percent 元 块 年";

/// Masks the codes in one conversation. Its lines have passed [`Masker`](super::digits::Masker).
#[derive(Debug, Default)]
pub struct CodeMasker {
    /// Until when a code may follow.
    until_ms: u64,
    /// The stars of a card that may have begun, and until when it may go on.
    card: (usize, u64),
    /// Whether another number has been named and not yet said.
    awaits_other: bool,
}

impl CodeMasker {
    /// Whether earlier lines still matter at this time.
    #[must_use]
    pub fn is_waiting(&self, now_ms: u64) -> bool {
        now_ms < self.until_ms.max(self.card.1)
    }

    /// Replaces the digits of codes by `*` in the next line, which began at this time and ended at that.
    pub fn mask(&mut self, text: &str, from_ms: u64, to_ms: u64) -> String {
        let words = words(text, Language::English);
        let named_at = name_ends(&words, CODE_NAMES).next();
        let (stars, until_ms) = (text.matches('*').count(), to_ms + FOLLOWS_MS);
        if stars > 0 {
            let earlier = if from_ms < self.card.1 { self.card.0 } else { 0 };
            self.card = (earlier + stars, until_ms);
        }
        if named_at.is_some() || stars > 0 && self.card.0 >= CARD_STARS_MIN {
            (self.until_ms, self.awaits_other) = (self.until_ms.max(until_ms), false);
        } else if from_ms >= self.until_ms {
            return text.to_owned();
        } else if name_ends(&words, ASKED_NAMES).next().is_some() {
            self.awaits_other = true;
        }
        let (mut masked, mut copied) = (String::new(), 0);
        for run in runs(&words) {
            let (start, end) = (run[0].words.start, run[run.len() - 1].words.end);
            let number = Number { text, words: &words, start, end, digits: count(&run) };
            if !number.may_be_code() {
                continue;
            }
            let is_other = std::mem::take(&mut self.awaits_other) || number.is_other();
            let follows_name = named_at.is_some_and(|at| at <= start);
            if is_other && !follows_name || number.is_amount() || number.ends_card() {
                continue;
            }
            for Group { words: own, digits } in run {
                masked += &text[copied..words[own.start].span.start];
                masked += &"*".repeat(digits.len());
                copied = words[own.end - 1].span.end;
            }
        }
        masked + &text[copied..]
    }
}

/// For each of these names in the words, the index of the word after it.
fn name_ends(words: &[Word], names: &str) -> impl Iterator<Item = usize> {
    (1..=words.len()).filter(move |end| {
        (end.saturating_sub(NAME_WORDS_MAX)..*end).any(|start| {
            let joined: String = words[start..*end].iter().map(|word| word.text.as_str()).collect();
            names.split(' ').any(|name| name == joined)
        })
    })
}

/// A run of digits in its line.
struct Number<'a> {
    text: &'a str,
    words: &'a [Word],
    /// The index of its first word, and of the word after it.
    start: usize,
    end: usize,
    digits: usize,
}

impl Number<'_> {
    fn before(&self) -> &str {
        self.text[..self.words[self.start].span.start].trim_end_matches([' ', '-', ',', '，'])
    }

    /// "One moment", 等一下 and "Oh." have no number.
    fn may_be_code(&self) -> bool {
        let mut others = self.words[..self.start].iter().chain(&self.words[self.end..]);
        match self.digits {
            DIGITS_MIN.. => true,
            1 => self.words.len() == 1 && !self.words[0].is_in("oh o"),
            _ => others.all(Word::is_carrier),
        }
    }

    /// Whether it is as long as a phone number, or has a label.
    fn is_other(&self) -> bool {
        let is_label = |end: usize| self.words[end..self.start].iter().all(Word::is_carrier);
        matches!(self.digits, 10 | 11)
            || [LABELS, ASKED_NAMES]
                .into_iter()
                .any(|names| name_ends(&self.words[..self.start], names).any(is_label))
    }

    /// In "123, 50 yuan", the unit is not that of all digits.
    fn is_amount(&self) -> bool {
        let (first, last) = (&self.words[self.start], &self.words[self.end - 1]);
        let has_unit = self.before().ends_with(['$', '€', '£', '¥', '￥'])
            || self.words.get(self.end).is_some_and(|word| word.is_in(UNITS));
        let written = &self.text[first.span.start..last.span.end];
        has_unit && !written.contains([' ', '，', '、'])
    }

    /// Whether these are the digits that a masked card shows.
    fn ends_card(&self) -> bool {
        self.digits == CARD_SHOWN_DIGITS
            && self.before().ends_with('*')
            && self.before().matches('*').count() >= CARD_STARS_MIN
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::heard::digits::{Masker, mask_lines};

    /// The lines, separated by `|`, are five seconds apart.
    fn masked(lines: &str) -> String {
        let mut codes = CodeMasker::default();
        let mask = |(line, at): (&str, u64)| {
            codes.mask(&Masker::default().mask(line), at * 5_000, at * 5_000 + 2_000)
        };
        lines.split('|').zip(0..).map(mask).collect::<Vec<_>>().join("|")
    }

    #[test]
    fn a_code_is_masked_after_its_name_whoever_says_that() {
        for (said, stored) in [
            ("The security code is 737.", "The security code is ***."),
            ("my C V V is seven three seven", "my C V V is * * *"),
            ("7391 is my PIN", "**** is my PIN"),
            ("The code on my phone is 864214", "The code on my phone is ******"),
            ("密码是七三九幺", "密码是****"),
            ("验证码发到您手机了|等一下|864214", "验证码发到您手机了|等一下|******"),
            (
                "And the CVC?|Hold on, it's 737|737, thanks",
                "And the CVC?|Hold on, it's ***|***, thanks",
            ),
            ("Your PIN?|73|nine|One.", "Your PIN?|**|*|*."),
            ("安全码|737，50元", "安全码|***，**元"),
        ] {
            assert_eq!(masked(said), stored);
        }
    }

    #[test]
    fn a_code_and_an_expiry_date_are_masked_after_a_card() {
        for (said, stored) in [
            ("4111 1111 1111 1234 expires 12/28|737", "**** **** **** 1234 expires **/**|***"),
            ("4111 1111 1111 1234 737", "**** **** **** **** ***"),
            ("4111 1111|4111 1234|Go on.|737", "**** ****|**** ****|Go on.|***"),
        ] {
            assert_eq!(masked(said), stored);
        }
        assert_eq!(mask_lines(&["4111 1111 1111 1234", "737"]), ["**** **** **** ****", "***"]);
    }

    #[test]
    fn other_numbers_stay() {
        for said in [
            "It is 737|Room 1204",
            "My order is 1729 and I forgot my password",
            "I forgot my password|What is your order number?|1729",
            "Your PIN?|Oh.|One moment|That costs $350.50|or 300 yuan|error 1404",
            "忘记密码了|您的手机号|13812345678|2027年办的",
        ] {
            assert_eq!(masked(said), said);
        }
        let mut codes = CodeMasker::default();
        codes.mask("Your PIN?", 0, 1_000);
        assert_eq!([60_999, 61_000].map(|at| codes.is_waiting(at)), [true, false]);
        assert_eq!(codes.mask("1204", 61_000, 62_000), "1204");
    }
}
