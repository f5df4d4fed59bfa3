//! Which writings are the same telephone number.
//!
//! Knows one country's rules, which are replicated beside the directory, and no plan of any country's
//! numbers: that would be a table of megabytes to be kept current, for less than a digit's doubt. A
//! text that is no number, such as a name or a SIP address, stays what it is.
//!
//! Numbers are compared, not rewritten on arrival: records and programs are told what was sent.

use std::net::Ipv4Addr;

use serde::{Deserialize, Serialize};

/// Digits behind a prefix from which on it is one. Shorter numbers are extensions and services.
pub(crate) const DIGITS_MIN: usize = 5;

/// Digits of the longest number that can be dialled, with what stands before it: 15 (ITU-T E.164),
/// and prefixes of ways out.
const DIGITS_MAX: usize = 32;

/// How numbers are written in the country of the call centre: by it, `030 1234567`, `0049 30 1234567`
/// and `+49 (30) 1234567` are one number. Texts are digits; an empty one is none.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Numbering {
    /// The code of the country.
    pub country: String,
    /// What stands before a number within the country.
    pub national: String,
    /// What stands before another country's code.
    pub international: String,
    /// How many digits a number has that is written without any prefix. 0: none is written so.
    pub digits: u8,
}

impl Default for Numbering {
    fn default() -> Self {
        let (country, national) = (String::new(), String::new());
        Self { country, national, international: "00".to_owned(), digits: 0 }
    }
}

impl Numbering {
    /// The form in which numbers are kept and compared: `+`, the country's code and the rest, if
    /// that can be said; else the digits. What is no number is only trimmed.
    #[must_use]
    pub fn normal(&self, written: &str) -> String {
        let Some(number) = digits(written) else { return written.trim().to_owned() };
        if let Some(number) = number.strip_prefix('+') {
            return self.international(number);
        }
        let behind = |prefix: &str| {
            let rest = number.strip_prefix(prefix).filter(|_| !prefix.is_empty())?;
            (rest.len() >= DIGITS_MIN).then_some(rest)
        };
        if let Some(rest) = behind(&self.international) {
            return self.international(rest);
        }
        let country = &self.country;
        if country.is_empty() {
            return number;
        }
        if let Some(rest) = behind(&self.national) {
            return format!("+{country}{rest}");
        }
        if number.len() == usize::from(self.digits) {
            return format!("+{country}{number}");
        }
        // Some carriers leave out the plus.
        if behind(country).is_some() { self.international(&number) } else { number }
    }

    /// With a plus, and without the prefix of the country that many write behind its code:
    /// `+86 010 …` in China.
    fn international(&self, digits: &str) -> String {
        let Self { country, national, .. } = self;
        let own = digits.strip_prefix(&**country).filter(|_| !country.is_empty());
        let rest = own.and_then(|own| own.strip_prefix(&**national));
        match rest.filter(|rest| !national.is_empty() && rest.len() >= DIGITS_MIN) {
            Some(rest) => format!("+{country}{rest}"),
            None => format!("+{digits}"),
        }
    }

    /// Every usual writing of which `normal` is the normal form, that one first.
    #[must_use]
    pub fn writings(&self, normal: &str) -> Vec<String> {
        let mut all = self.with_prefix(normal);
        if let Some(digits) = normal.strip_prefix('+')
            && !all.iter().any(|writing| writing == digits)
        {
            all.insert(1, digits.to_owned());
        }
        all.retain(|writing| self.normal(writing) == normal);
        all
    }

    /// Those of them that say by their beginning what follows, the shortest to dial first. Behind the
    /// bare code of a country there may as well be an extension.
    pub(crate) fn with_prefix(&self, normal: &str) -> Vec<String> {
        let mut all = vec![normal.to_owned()];
        if let Some(digits) = normal.strip_prefix('+') {
            let own = digits.strip_prefix(&*self.country).filter(|_| !self.country.is_empty());
            if let Some(rest) = own {
                all.extend((!self.national.is_empty()).then(|| format!("{}{rest}", self.national)));
                all.push(rest.to_owned());
            }
            all.push(format!("{}{digits}", self.international));
        }
        all.retain(|writing| self.normal(writing) == normal);
        all
    }
}

/// A number that is compared with others: as it is written, and in its other writings.
#[derive(Clone, Debug)]
pub struct Number<'a> {
    written: &'a str,
    others: Vec<String>,
}

impl<'a> Number<'a> {
    /// Without a rule it is only what is written.
    #[must_use]
    pub fn of(written: &'a str, numbering: Option<&Numbering>) -> Self {
        let others = numbering.map(|rule| rule.with_prefix(&rule.normal(written)));
        Self { written, others: others.unwrap_or_default() }
    }

    /// As it is written.
    #[must_use]
    pub fn written(&self) -> &'a str {
        self.written
    }

    /// As it is written, then the others, the normal form first.
    pub fn writings(&self) -> impl Iterator<Item = &str> {
        let others = self.others.iter().map(String::as_str);
        std::iter::once(self.written).chain(others.filter(|other| *other != self.written))
    }
}

/// Whether it can be called: two digits at least, and what people put between them.
#[must_use]
pub fn is_number(written: &str) -> bool {
    digits(written).is_some_and(|number| (2..=DIGITS_MAX).contains(&number.len()))
}

/// The digits, with a plus if there is one; none if there is anything else than what people and
/// programs put between them.
#[must_use]
pub fn digits(written: &str) -> Option<String> {
    let written = written.trim_matches(is_blank);
    let scheme = written.get(..4).filter(|scheme| scheme.eq_ignore_ascii_case("tel:"));
    // Behind the number of a link stand parameters (RFC 3966 §3).
    let written = match scheme {
        Some(_) => written[4..].split(';').next().unwrap_or_default(),
        None => written,
    };
    if written.parse::<Ipv4Addr>().is_ok() {
        return None;
    }
    let mut number = String::new();
    let mut rest = written;
    while let Some(letter) = rest.chars().next() {
        let behind = &rest[letter.len_utf8()..];
        // `+49 (0)30 …`: the zero is for those who call from within the country.
        if "(（".contains(letter)
            && number.len() > 1
            && let Some(behind) = behind.strip_prefix("0)").or(behind.strip_prefix("0）"))
        {
            rest = behind;
            continue;
        }
        match letter {
            '0'..='9' => number.push(letter),
            // As keyboards for Chinese write them.
            '０'..='９' => number.extend(char::from_digit(letter as u32 - '０' as u32, 10)),
            '+' | '＋' if number.is_empty() => number.push('+'),
            '-' | '‐'..='―' | '−' | '－' | '.' | '/' | '(' | ')' | '（' | '）' => {}
            blank if is_blank(blank) => {}
            _ => return None,
        }
        rest = behind;
    }
    number.ends_with(|last: char| last.is_ascii_digit()).then_some(number)
}

/// What can be sent to a trunk of a text that somebody typed or pasted: a number without the label in
/// front of it and the extension behind it, a code with `*` and `#`, or a name that needs no escapes in
/// a URI. None for anything else.
#[must_use]
pub fn dial_string(written: &str) -> Option<String> {
    let written = written.trim_matches(is_blank);
    if let Some(number) = digits(written) {
        return Some(number);
    }
    // Links on web pages have escapes.
    let text = written.replace("%20", " ").replace("%2B", "+").replace("%2b", "+");
    let is_label = |label: &str| !label.contains(|letter: char| letter.is_numeric());
    let labelled = text.split_once([':', '：']).filter(|(label, _)| is_label(label));
    let number = labelled.map_or(&*text, |(_, number)| number);
    let number = without_extension(number).trim_end_matches([',', ';', '，', '；', '。']);
    if let Some(number) = digits(&text).or_else(|| digits(number)) {
        return Some(number);
    }
    let keys: String = written.chars().filter(|letter| !is_blank(*letter)).collect();
    let is_code = keys.contains(['*', '#', '+'])
        && keys.chars().all(|key| key.is_ascii_digit() || "*#+-()".contains(key));
    if is_code {
        return Some(keys.replace(['-', '(', ')'], ""));
    }
    let is_plain = |letter: char| letter.is_ascii_alphanumeric() || "+-_.;=*#".contains(letter);
    (!written.is_empty() && written.chars().all(is_plain)).then(|| written.to_owned())
}

/// `030 5551601` of `030 5551601 ext. 12`: an extension is keyed in after the answer.
fn without_extension(text: &str) -> &str {
    let before = text.trim_end_matches(|letter: char| letter.is_ascii_digit());
    let before = before.trim_end_matches(|letter| letter == '.' || is_blank(letter));
    let main = ["extension", "ext", "x", "分机", "转"].iter().find_map(|word| {
        let (main, end) = before.split_at_checked(before.len().checked_sub(word.len())?)?;
        end.eq_ignore_ascii_case(word).then_some(main)
    });
    let main = main.map(|main| main.trim_end_matches(|letter| letter == ',' || is_blank(letter)));
    main.filter(|main| digits(main).is_some_and(|main| main.len() >= DIGITS_MIN)).unwrap_or(text)
}

/// Spaces of any width, and marks that are not seen: programs put them around numbers that are copied.
fn is_blank(letter: char) -> bool {
    let is_mark = matches!(
        letter,
        '\u{ad}' | '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{206f}' | '\u{feff}'
    );
    is_mark || letter.is_whitespace() || letter.is_control()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn numbering(country: &str, national: &str, international: &str, digits: u8) -> Numbering {
        let own = str::to_owned;
        let (country, national) = (own(country), own(national));
        Numbering { country, national, international: own(international), digits }
    }

    #[test]
    fn one_number_is_written_in_many_ways() {
        let germany = numbering("49", "0", "00", 0);
        for written in [
            "+49301234567",
            "0301234567",
            "030 / 123 45 67",
            "0049 30 1234567",
            "+49 (0)30 1234567",
            "+49 030 1234567",
            "(030) 123-4567",
            "(0)30 1234567",
            "49301234567",
            "０３０－1234567",
            "\u{202a}+49 30 1234567\u{202c}",
            "030\u{a0}123\u{200b}4567",
            "030–123‑4567",
            "tel:+49-30-1234567;ext=12",
            "TEL:0301234567",
        ] {
            assert_eq!(germany.normal(written), "+49301234567", "{written}");
        }
        let china = numbering("86", "0", "00", 11);
        for written in ["13800138000", "+86 138 0013 8000", "8613800138000", "013800138000"] {
            assert_eq!(china.normal(written), "+8613800138000", "{written}");
        }
        for written in ["010-65529988", "+86-010-65529988", "（010）65529988", "0086 10 65529988"]
        {
            assert_eq!(china.normal(written), "+861065529988", "{written}");
        }
        let america = numbering("1", "1", "011", 10);
        for written in ["(212) 555-0123", "1 212 555 0123", "+12125550123", "212.555.0123"] {
            assert_eq!(america.normal(written), "+12125550123", "{written}");
        }
        assert_eq!(america.normal("011 49 30 1234567"), "+49301234567");
    }

    #[test]
    fn extensions_names_and_addresses_stay_what_they_are() {
        let germany = numbering("49", "0", "00", 0);
        for written in [
            "1000",
            "110",
            "0123",
            "service",
            "anonymous",
            "",
            "*43#",
            "493",
            "sip:bob@host",
            "10.0.0.1",
        ] {
            assert_eq!(germany.normal(written), written);
        }
        assert_eq!(Numbering::default().normal("030 1234567"), "0301234567");
    }

    #[test]
    fn the_writings_of_a_number_are_those_that_lead_back_to_it() {
        let germany = numbering("49", "0", "00", 0);
        let all = ["+49301234567", "49301234567", "0301234567", "0049301234567"];
        assert_eq!(germany.writings("+49301234567"), all);
        assert_eq!(germany.writings("+8613800138000"), ["+8613800138000", "008613800138000"]);
        assert_eq!(germany.writings("1000"), ["1000"]);
        let america = numbering("1", "1", "011", 10);
        let all = ["+12125550123", "12125550123", "2125550123", "01112125550123"];
        assert_eq!(america.writings("+12125550123"), all);
    }

    #[test]
    fn what_a_spreadsheet_made_of_a_number_is_none() {
        assert!(is_number("+49 30 1234567") && is_number("110"));
        for wrong in ["4.93012E+10", "", "n/a", "+", "1"] {
            assert!(!is_number(wrong), "{wrong}");
        }
    }
}
