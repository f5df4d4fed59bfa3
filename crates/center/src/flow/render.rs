//! Puts the variables of a call into prompts, requests, numbers and tests.
//!
//! Values come from callers and web services, so each place escapes them in its own way: a
//! value can never add a path segment to a URL, a header line or a field to a JSON document.

use std::fmt::Write as _;

use super::{Comparison, HttpRequest, HttpStep, Json, Prompt, Say, Template, Test, Variables};

/// Characters of one spoken text. That is about a minute; a longer text is cut.
pub(super) const SPOKEN_CHARS_MAX: usize = 1000;

/// Bytes of a URL with its variables: past it many servers refuse, and the step fails.
const URL_BYTES_MAX: usize = 2048;

/// Bytes of a request's body: past it the step fails.
pub(super) const BODY_BYTES_MAX: usize = 64 * 1024;

/// Characters of a number to be dialled: past it there is no such number. E.164 has 15 digits;
/// a SIP address is longer.
const NUMBER_CHARS_MAX: usize = 128;

/// The prompts as they are to be heard. A text that is empty says nothing and is left out.
pub(super) fn said(prompts: &[Say], variables: &Variables) -> Vec<Prompt> {
    let say = |say: &Say| match say {
        Say::File(name) => Some(Prompt::File(name.clone())),
        Say::Text { language, text } => {
            Prompt::text(language.render(variables), &text.render(variables))
        }
        Say::Spell { language, text } => {
            Prompt::spelled(language.render(variables), &text.render(variables))
        }
    };
    prompts.iter().filter_map(say).collect()
}

impl Say {
    /// Whether the variables make it longer than a prompt can be.
    pub(super) fn is_cut(&self, variables: &Variables) -> bool {
        let characters = |text: &Template| text.render(variables).trim_end().chars().count();
        match self {
            Self::File(_) => false,
            Self::Text { text, .. } => characters(text) > SPOKEN_CHARS_MAX,
            Self::Spell { text, .. } => 2 * characters(text) > SPOKEN_CHARS_MAX,
        }
    }
}

impl Prompt {
    /// A file of the prompt directory; nothing if the name leads out of it.
    #[must_use]
    pub fn file(name: &str) -> Option<Self> {
        let good = |part: &str| !matches!(part, "" | "." | "..") && !part.contains(['\\', '\0']);
        name.split('/').all(good).then(|| Self::File(name.to_owned()))
    }

    /// A text to be spoken; nothing if there is nothing to say.
    #[must_use]
    pub fn text(language: String, text: &str) -> Option<Self> {
        let text = speakable(text);
        (!text.is_empty()).then_some(Self::Text { language, text })
    }

    /// A text to be spoken character by character: a number as its digits.
    #[must_use]
    pub fn spelled(language: String, text: &str) -> Option<Self> {
        let spelled = text.split_whitespace().flat_map(str::chars).flat_map(|c| [c, ' ']);
        Self::text(language, &spelled.collect::<String>())
    }
}

/// Control characters are commands to some engines; here they are spaces.
fn speakable(text: &str) -> String {
    let text: String =
        text.chars().map(|c| if c.is_control() { ' ' } else { c }).take(SPOKEN_CHARS_MAX).collect();
    text.trim().to_owned()
}

/// The request with its variables, or why it must not be sent. The reason quotes no value.
pub(super) fn request(step: &HttpStep, variables: &Variables) -> Result<HttpRequest, String> {
    let url = step.url.render_with(variables, percent_encode);
    if url.len() > URL_BYTES_MAX {
        return Err(format!("its URL has more than {URL_BYTES_MAX} bytes"));
    }
    if has_dot_segment(&url) {
        return Err("a value in its path is . or ..".to_owned());
    }
    if step.body.as_ref().is_some_and(|json| !json.has_valid_numbers(variables)) {
        return Err("a value of json_numbers is not a number".to_owned());
    }
    let body = step.body.as_ref().map(|json| json.render(variables));
    if body.as_ref().is_some_and(|body| body.len() > BODY_BYTES_MAX) {
        return Err(format!("its body has more than {BODY_BYTES_MAX} bytes"));
    }
    Ok(HttpRequest {
        method: step.method,
        url,
        headers: headers(step, variables, header_text),
        body,
        timeout_ms: step.timeout_ms,
        save: step.save.clone(),
        credential: step.credential.clone(),
        secrets: step.secrets.clone(),
    })
}

/// A value of ".." in a path would name another resource than the one that was meant; the
/// fixed part cannot hold one, the checker sees to it.
pub(super) fn has_dot_segment(url: &str) -> bool {
    let path = url.split(['?', '#']).next().unwrap_or_default();
    path.split('/').any(|segment| matches!(segment, "." | ".."))
}

/// All but the unreserved characters of RFC 3986 §2.3 is percent-encoded.
pub(super) fn percent_encode(value: &str, out: &mut String) {
    for byte in value.bytes() {
        match byte {
            b'A'..=b'Z' | b'a'..=b'z' | b'0'..=b'9' | b'-' | b'.' | b'_' | b'~' => {
                out.push(char::from(byte));
            }
            _ => out.push_str(&format!("%{byte:02X}")),
        }
    }
}

pub(super) fn headers(
    step: &HttpStep,
    variables: &Variables,
    escape: fn(&str, &mut String),
) -> Vec<(String, String)> {
    step.headers
        .iter()
        .map(|(name, value)| (name.clone(), value.render_with(variables, escape)))
        .collect()
}

/// A header cannot hold control characters. Other text is sent as UTF-8, like the header's fixed part (RFC 9110 §5.5).
pub(super) fn header_text(value: &str, out: &mut String) {
    out.extend(value.chars().map(|c| if c.is_control() { '?' } else { c }));
}

/// Version 5 keeps only visible ASCII and spaces.
pub(super) fn header_text_in_version_5(value: &str, out: &mut String) {
    out.extend(value.chars().map(|c| if matches!(c, ' '..='~') { c } else { '?' }));
}

/// A number or address that can be dialled, or nothing.
pub(super) fn dialable(number: &str) -> Option<String> {
    let number: String = number.chars().filter(|c| !matches!(c, ' ' | '(' | ')')).collect();
    let good = |c: char| c.is_ascii_alphanumeric() || "+*#-_.@:".contains(c);
    let fits = !number.is_empty() && number.len() <= NUMBER_CHARS_MAX;
    (fits && number.chars().all(good)).then_some(number)
}

impl Json {
    /// The document with its variables put in.
    pub(super) fn render(&self, variables: &Variables) -> String {
        let mut out = String::new();
        self.render_into(variables, &mut out);
        out
    }

    /// The same document as version 5 sends it.
    pub(super) fn in_version_5(self) -> Self {
        match self {
            Self::Decimal { rounded, .. } => Self::Literal(rounded),
            Self::List(items) => Self::List(items.into_iter().map(Self::in_version_5).collect()),
            Self::Object(fields) => Self::Object(
                fields.into_iter().map(|(name, value)| (name, value.in_version_5())).collect(),
            ),
            Self::Literal(_) | Self::Number(_) | Self::Text(_) => self,
        }
    }

    fn has_valid_numbers(&self, variables: &Variables) -> bool {
        match self {
            Self::Number(text) => json_number(&text.render_with_secrets(variables)).is_some(),
            Self::List(items) => items.iter().all(|item| item.has_valid_numbers(variables)),
            Self::Object(fields) => fields.values().all(|value| value.has_valid_numbers(variables)),
            Self::Literal(_) | Self::Decimal { .. } | Self::Text(_) => true,
        }
    }

    fn render_into(&self, variables: &Variables, out: &mut String) {
        match self {
            Self::Literal(literal) | Self::Decimal { written: literal, .. } => {
                out.push_str(literal);
            }
            Self::Number(text) => out.extend(json_number(&text.render_with_secrets(variables))),
            Self::Text(text) => quote(&text.render_with_secrets(variables), out),
            Self::List(items) => {
                out.push('[');
                for (n, item) in items.iter().enumerate() {
                    if n > 0 {
                        out.push(',');
                    }
                    item.render_into(variables, out);
                }
                out.push(']');
            }
            Self::Object(fields) => {
                out.push('{');
                for (n, (name, value)) in fields.iter().enumerate() {
                    if n > 0 {
                        out.push(',');
                    }
                    quote(name, out);
                    out.push(':');
                    value.render_into(variables, out);
                }
                out.push('}');
            }
        }
    }
}

/// A decimal number with all its digits, but without the plus sign and leading zeros that JSON forbids (RFC 8259 §6).
pub(super) fn json_number(text: &str) -> Option<String> {
    let text = text.trim();
    let sign = if text.starts_with('-') { "-" } else { "" };
    let digits = text.strip_prefix(['-', '+']).unwrap_or(text);
    let (whole, fraction) = digits.split_once('.').unwrap_or((digits, "0"));
    let is_digits = |part: &str| !part.is_empty() && part.bytes().all(|b| b.is_ascii_digit());
    (is_digits(whole) && is_digits(fraction)).then(|| {
        let zeros = whole.len() - whole.trim_start_matches('0').len().max(1);
        format!("{sign}{}", &digits[zeros..])
    })
}

/// A JSON string (RFC 8259 §7).
fn quote(text: &str, out: &mut String) {
    out.push('"');
    json_text(text, out);
    out.push('"');
}

pub(super) fn json_text(text: &str, out: &mut String) {
    for c in text.chars() {
        match c {
            '"' => out.push_str("\\\""),
            '\\' => out.push_str("\\\\"),
            c if u32::from(c) < 0x20 => {
                // Writing to a String cannot fail.
                let _ = write!(out, "\\u{:04x}", u32::from(c));
            }
            c => out.push(c),
        }
    }
}

/// Whether a variable passes the test of a branch.
pub(super) fn passes(value: &str, test: &Test, variables: &Variables) -> bool {
    match test {
        Test::Equals(text) => value == text.render_with_secrets(variables),
        Test::Matches(pattern) => matches_pattern(pattern, value),
        Test::Number(comparison, bound) => {
            let (Some(value), Some(bound)) =
                (number(value), number(&bound.render_with_secrets(variables)))
            else {
                return false;
            };
            match comparison {
                Comparison::Below => value < bound,
                Comparison::AtMost => value <= bound,
                Comparison::AtLeast => value >= bound,
                Comparison::Above => value > bound,
            }
        }
    }
}

/// A decimal number in billionths, exactly: account numbers of 18 digits differ in the last
/// one, which a floating-point number would not tell apart.
pub(super) fn number(text: &str) -> Option<i128> {
    const PLACES: usize = 9;
    const WHOLE_DIGITS_MAX: usize = 27;
    let text = text.trim();
    let (sign, digits) = match text.strip_prefix('-') {
        Some(rest) => (-1, rest),
        None => (1, text),
    };
    let (whole, fraction) = digits.split_once('.').unwrap_or((digits, "0"));
    let is_digits = |s: &str| !s.is_empty() && s.bytes().all(|b| b.is_ascii_digit());
    if !is_digits(whole) || !is_digits(fraction) || whole.len() > WHOLE_DIGITS_MAX {
        return None;
    }
    let fraction: String = fraction.chars().chain("000000000".chars()).take(PLACES).collect();
    let parsed: i128 = format!("{whole}{fraction}").parse().ok()?;
    Some(sign * parsed)
}

/// `*` is any text, `?` any one character. Linear in the value for each star, without
/// recursion.
#[must_use]
pub fn matches_pattern(pattern: &str, value: &str) -> bool {
    let pattern: Vec<char> = pattern.chars().collect();
    let value: Vec<char> = value.chars().collect();
    let (mut p, mut v) = (0, 0);
    let mut star: Option<(usize, usize)> = None;
    while v < value.len() {
        if p < pattern.len() && pattern[p] == '*' {
            star = Some((p, v));
            p += 1;
        } else if p < pattern.len() && (pattern[p] == '?' || pattern[p] == value[v]) {
            (p, v) = (p + 1, v + 1);
        } else if let Some((at, taken)) = star {
            star = Some((at, taken + 1));
            (p, v) = (at + 1, taken + 1);
        } else {
            return false;
        }
    }
    pattern[p..].iter().all(|c| *c == '*')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_compare_exactly() {
        assert!(number("123456789012345678") < number("123456789012345679"));
        assert_eq!(number("1.5"), number(" 01.50 "));
        assert!(number("-2") < number("-1.999999999"));
        for no in ["", "-", "1.", ".5", "1e3", "12a", "1,5", "--1"] {
            assert_eq!(number(no), None, "{no:?}");
        }
    }

    #[test]
    fn patterns_match_the_whole_value() {
        for (pattern, value, holds) in [
            ("+86*", "+8613800138000", true),
            ("+86*", "008613800138000", false),
            ("1???", "1234", true),
            ("1???", "12345", false),
            ("*8*8", "180088", true),
            ("*8*8", "18", false),
            ("", "", true),
            ("*", "", true),
            ("您*", "您好", true),
        ] {
            assert_eq!(matches_pattern(pattern, value), holds, "{pattern:?} {value:?}");
        }
    }

    #[test]
    fn a_number_to_dial_has_only_what_can_be_dialled() {
        assert_eq!(dialable("+86 (10) 1234-5678"), Some("+86101234-5678".into()));
        for no in ["", " ", "12\r\nInvite", "a>b", "sip:<x>", &"1".repeat(200)] {
            assert_eq!(dialable(no), None, "{no:?}");
        }
    }
}
