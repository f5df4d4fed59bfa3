//! Masks payment cards in what customers write, and the codes that go with them.
//!
//! Typed digits are exact, unlike recognised ones. So a card needs an issuer's prefix, that issuer's length and a right check
//! digit, and other long numbers stay readable.

use std::ops::Range;

use tandem_center::flow::secret::MASK;
use tandem_store::words::narrow;
use tandem_understanding::values::{Kind, mask_secrets};

use crate::engine::secrets::field;

const SHOWN_DIGITS: usize = 4;
/// An expiry date, a security code or a PIN has at most so many digits.
const CODE_DIGITS_MAX: usize = 6;
/// Characters before a number in which its name is looked for.
const LABEL_CHARS: usize = 24;

/// Names of other numbers. One in ten of those has a right check digit by chance.
const OTHER_NAMES: &str = "order|tracking|invoice|serial|imei|reference|etc card|订单|单号|工单|发票|序列号|身份证|etc卡|etc 卡";
/// Only these may stand between such a name and its number. "I paid for my order with …" names no order.
const LABEL_WORDS: &str = "number|code|was|no|nr|id|is|编号|号码|号|是|为";
/// Letters that end with one of these are no prefix of an identifier: "VISA-4111…".
const CARD_NAMES: &str = "card|visa|pay|paid|charge|refund|卡|付|退";
/// Words between a card's number and its codes.
const CODE_WORDS: &str = "exp expiry expires expiration date valid thru until cvv cvc cid security code pin and is the \
                          有效期 安全码 密码 后三位 有效期是 安全码是 密码是";
/// A text with one of these is searched for a secret that it names.
const SECRET_NAMES: &str = "cvv|cvc|code|pin|otp|password|安全码|密码|验证码|动态码|查询码|口令";

/// Digits without anything between them.
pub(crate) struct Group {
    pub span: Range<usize>,
    /// In ASCII.
    pub digits: String,
}

/// The numbers of a text. Spaces and punctuation between two groups of digits do not end one.
pub(crate) fn numbers(text: &str) -> Vec<Vec<Group>> {
    let (mut numbers, mut is_open) = (Vec::<Vec<Group>>::new(), false);
    for (at, written) in text.char_indices() {
        let (letter, end) = (narrow(written), at + written.len_utf8());
        if !letter.is_ascii_digit() {
            is_open &= letter.is_whitespace() || "-–.,/、".contains(letter);
            continue;
        }
        let group = || Group { span: at..end, digits: letter.to_string() };
        match numbers.last_mut().filter(|_| is_open) {
            None => numbers.push(vec![group()]),
            Some(number) => match number.last_mut().filter(|last| last.span.end == at) {
                Some(last) => {
                    last.span.end = end;
                    last.digits.push(letter);
                }
                None => number.push(group()),
            },
        }
        is_open = true;
    }
    numbers
}

/// The text with all but the last four digits of each card masked, and without their codes or a PIN that it names.
pub(crate) fn masked(text: &str) -> String {
    let (mut masked, mut copied) = (String::new(), 0);
    // Where the last card or its last code ends.
    let mut card_end = None;
    for number in numbers(text) {
        let mut at = 0;
        while let Some(group) = number.get(at) {
            if let Some(card) = card_at(text, &number, at) {
                let span = group.span.start..card[card.len() - 1].span.end;
                masked.extend([&text[copied..span.start], &*hidden(&text[span.clone()])]);
                (copied, card_end, at) = (span.end, Some(span.end), at + card.len());
                continue;
            }
            card_end = card_end.filter(|end| is_code(text, *end, group)).map(|_| group.span.end);
            if card_end.is_some() {
                masked.extend([&text[copied..group.span.start], MASK]);
                copied = group.span.end;
            }
            at += 1;
        }
    }
    masked.push_str(&text[copied..]);
    let lower = text.to_lowercase();
    if copied == 0 && !SECRET_NAMES.split('|').any(|name| lower.contains(name)) {
        return masked;
    }
    let names = ["cvc", "cvv2", "安全码"].map(str::to_owned).to_vec();
    mask_secrets(&masked, &[field(Kind::Secret, names)])
}

fn hidden(card: &str) -> String {
    let is_digit = |letter: char| narrow(letter).is_ascii_digit();
    let mut left = card.chars().filter(|letter| is_digit(*letter)).count();
    let hide = |letter| {
        left -= usize::from(is_digit(letter));
        if is_digit(letter) && left >= SHOWN_DIGITS { '•' } else { letter }
    };
    card.chars().map(hide).collect()
}

/// The groups of a card that begins at this group of a number.
fn card_at<'a>(text: &str, number: &'a [Group], at: usize) -> Option<&'a [Group]> {
    // An ETC card has five groups of four. A payment card may be followed by its expiry date.
    if let [.., last] = number
        && number.len() == 5
        && number.iter().all(|group| group.digits.len() == 4)
        && !(("01"..="12").contains(&&last.digits[..2])
            && ("25"..="45").contains(&&last.digits[2..]))
    {
        return None;
    }
    let mut digits = String::new();
    for (end, group) in number.iter().enumerate().skip(at) {
        digits.push_str(&group.digits);
        if digits.len() > 19 {
            break;
        }
        // Among other numbers, only the usual ways of writing a card count.
        let is_usual = end == at || number[at].digits.len() == 4 && digits.len() > 13;
        if (is_usual || at == 0 && end + 1 == number.len()) && is_card(&digits) {
            let is_other = is_other_number(&text[..number[at].span.start]);
            return (!is_other).then(|| &number[at..=end]);
        }
    }
    None
}

/// By the issuers' ranges, and the check digit of ISO/IEC 7812-1.
fn is_card(digits: &str) -> bool {
    let prefix: u32 = digits.get(..4).and_then(|prefix| prefix.parse().ok()).unwrap_or_default();
    let is_issued = matches!(
        (prefix, digits.len()),
        (4000..=4999, 13 | 16)
            | (2200..=2720 | 3528..=3589 | 5000..=5899, 16)
            | (3400..=3499 | 3700..=3799, 15)
            | (3000..=3059 | 3600..=3699 | 3800..=3999, 14)
            | (6000..=6999 | 8100..=8171 | 9558..=9559, 16..=19)
    );
    let values = digits.bytes().rev().map(|digit| u32::from(digit - b'0'));
    let weighted = values.zip([1, 2].into_iter().cycle()).map(|(digit, weight)| digit * weight);
    is_issued
        && weighted.map(|value| value / 10 + value % 10).sum::<u32>().is_multiple_of(10)
        && !is_identity_number(digits)
}

/// Whether it is a Chinese identity number, by its year of birth and the check digit of GB 11643. Some begin like a card.
fn is_identity_number(digits: &str) -> bool {
    let sum = digits.bytes().fold(0, |sum, digit| (sum * 2 + u32::from(digit - b'0')) % 11);
    digits.len() == 18 && matches!(&digits[6..8], "19" | "20") && sum == 1
}

/// Whether the text before a number makes it a phone number, part of an identifier or a link, or names it as something else.
fn is_other_number(before: &str) -> bool {
    let start = before.char_indices().rev().nth(LABEL_CHARS).map_or(0, |(at, _)| at);
    let label = before[start..].to_lowercase();
    let after_name = OTHER_NAMES.split('|').filter_map(|name| Some(label.rsplit_once(name)?.1));
    let is_named = after_name.min_by_key(|rest| rest.len()).is_some_and(|rest| {
        let rest =
            LABEL_WORDS.split('|').fold(rest.to_owned(), |rest, word| rest.replace(word, ""));
        !rest.contains(char::is_alphanumeric)
    });
    // "The card for the order …" may name either.
    let names_card = ["card", "卡"].into_iter().any(|name| {
        label.match_indices(name).any(|(at, _)| !label[..at].trim_end().ends_with("etc"))
    });
    let word = before.rsplit(|letter: char| !letter.is_ascii_graphic()).next().unwrap_or_default();
    let letters = word.trim_end_matches('-');
    let is_prefixed = letters.ends_with(|letter: char| letter.is_ascii_uppercase())
        && !CARD_NAMES.split('|').any(|name| letters.to_lowercase().ends_with(name));
    is_named && !names_card || is_prefixed || word.ends_with('+') || word.contains("://")
}

/// Whether this group is the expiry date or a code of the card that ends here.
fn is_code(text: &str, card_end: usize, group: &Group) -> bool {
    let between = text[card_end..group.span.start].to_lowercase();
    let mut words = between.split(|letter: char| !letter.is_alphabetic());
    let after = text[group.span.end..].trim_start();
    let is_amount = between.contains(['$', '€', '£', '¥', '￥'])
        || ["元", "块", "yuan", "dollar", "euro"].iter().any(|unit| after.starts_with(unit));
    group.digits.len() <= CODE_DIGITS_MAX
        && !is_amount
        && words.all(|word| word.is_empty() || CODE_WORDS.split(' ').any(|known| known == word))
}

#[cfg(test)]
mod tests {
    use super::masked;

    #[test]
    fn a_card_keeps_only_its_last_four_digits() {
        for (text, stored) in [
            ("It is 4111 1111 1111 1111, ok?", "It is •••• •••• •••• 1111, ok?"),
            ("5555-5555-5555-4444", "••••-••••-••••-4444"),
            ("amex 3782 822463 10005", "amex •••• •••••• •0005"),
            ("卡号６２００００００００００００05。", "卡号••••••••••••００05。"),
            ("6205500000000000004", "•••••••••••••••0004"),
            ("13800138000 4111111111111111", "13800138000 ••••••••••••1111"),
            (
                "for this order I used card 4111111111111111",
                "for this order I used card ••••••••••••1111",
            ),
            (
                "I paid for my order with 5555555555554444",
                "I paid for my order with ••••••••••••4444",
            ),
            ("card for the order 5555 5555 5555 4444", "card for the order •••• •••• •••• 4444"),
            ("4111111111111111 was charged 1200", "••••••••••••1111 was charged 1200"),
        ] {
            assert_eq!(masked(text), stored);
        }
    }

    #[test]
    fn its_codes_are_masked_too() {
        for (text, stored) in [
            ("4111 1111 1111 1111 123", "•••• •••• •••• 1111 ••••"),
            ("4111 1111 1111 1111 1228", "•••• •••• •••• 1111 ••••"),
            ("4111111111111111 exp 12/28, CVC: 737", "••••••••••••1111 exp ••••/••••, CVC: ••••"),
            ("cvv 737, card 4111111111111111", "cvv ••••, card ••••••••••••1111"),
            ("安全码是737", "安全码是••••"),
            ("验证码是 482913", "验证码是 ••••"),
            ("the verification code is 482913", "the verification code is ••••"),
            ("my OTP is 909112", "my OTP is ••••"),
            ("the code you texted me is 553311", "the code you texted me is ••••"),
            ("my PIN is 7391", "my PIN is ••••"),
            ("my PIN is 7391, again 7399", "my PIN is ••••, again ••••"),
            (
                "my PIN was 7391 and I changed it to 5678",
                "my PIN was •••• and I changed it to ••••",
            ),
        ] {
            assert_eq!(masked(text), stored);
        }
    }

    #[test]
    fn other_numbers_stay() {
        for text in [
            "4111 1111 1111 1112",
            "order number 4111111111111111",
            "订单号：4111111111111111",
            "my order no. is 4111111111111111",
            "the error code is 4012, my post code 10115",
            "SO-4111111111111111",
            "https://shop.example/track/4111111111111111",
            "ETC卡号 4111111111111111",
            "4111 1111 1111 1111 4701",
            "44012345678901234567",
            "+86 138 0013 8000, 8613800138000",
            "620102199003070069",
            "20270105000123, shipping 1200",
        ] {
            assert_eq!(masked(text), text);
        }
    }
}
