//! What fits into an SMS: the GSM alphabet, and how a text is split into parts (3GPP TS 23.038 §6.2.1, TS 23.040 §9.2.3.24).
//!
//! Septets are not packed, and no national language table is used.

use crate::Outgoing;

/// A text that needs more parts is refused.
pub const PARTS_MAX: usize = 10;

/// The default alphabet, by code.
const GSM: &str = "@£$¥èéùìòÇ\nØø\rÅåΔ_ΦΓΛΩΠΨΣΘΞ\u{1b}ÆæßÉ !\"#¤%&'()*+,-./0123456789:;<=>?\
                   ¡ABCDEFGHIJKLMNOPQRSTUVWXYZÄÖÑÜ§¿abcdefghijklmnopqrstuvwxyzäöñüà";
const ESCAPE: u8 = 0x1b;
/// The characters that follow an escape, and their codes.
const EXTENSION: (&str, &[u8]) = ("\u{c}^{}\\[~]|€", b"\x0a\x14\x28\x29\x2f\x3c\x3d\x3e\x40\x65");

/// As how many messages a text is billed: 160 characters of the GSM alphabet or 153 a part, those of its extension
/// counting twice; else 70 units of UTF-16 or 67 a part. An empty text has none.
pub fn parts(text: &str) -> usize {
    cut(text, is_gsm(text)).len()
}

/// Whether the GSM alphabet or its extension has all of its characters.
pub fn is_gsm(text: &str) -> bool {
    text.chars().all(|c| (c != '\u{1b}' && GSM.contains(c)) || EXTENSION.0.contains(c))
}

/// The parts of a text, in septets or else in UTF-16. No character is cut.
pub fn cut(text: &str, in_septets: bool) -> Vec<&str> {
    let cost =
        |c: char| if in_septets { 1 + usize::from(EXTENSION.0.contains(c)) } else { c.len_utf16() };
    let (alone, each) = if in_septets { (160, 153) } else { (70, 67) };
    let room = if text.chars().map(cost).sum::<usize>() <= alone { alone } else { each };
    let (mut parts, mut start, mut used) = (Vec::new(), 0, 0);
    for (at, c) in text.char_indices() {
        if used + cost(c) > room {
            parts.push(&text[start..at]);
            (start, used) = (at, 0);
        }
        used += cost(c);
    }
    parts.extend((used > 0).then(|| &text[start..]));
    parts
}

/// One byte for each septet of a text that [`is_gsm`].
pub fn to_gsm(text: &str) -> Vec<u8> {
    let mut bytes = Vec::new();
    for c in text.chars() {
        match EXTENSION.0.chars().position(|known| known == c) {
            Some(at) => bytes.extend([ESCAPE, EXTENSION.1[at]]),
            None => bytes.extend(GSM.chars().position(|known| known == c).map(|at| at as u8)),
        }
    }
    bytes
}

/// The text of these septets.
pub fn from_gsm(bytes: &[u8]) -> String {
    let (mut text, mut is_escaped) = (String::new(), false);
    for &byte in bytes {
        let extended = EXTENSION.1.iter().position(|&code| is_escaped && code == byte);
        match extended {
            Some(at) => text.extend(EXTENSION.0.chars().nth(at)),
            None if byte == ESCAPE => (),
            None => text.extend(GSM.chars().nth(byte.into())),
        }
        is_escaped = byte == ESCAPE;
    }
    text
}

/// Why this message, split into so many parts, cannot be sent as SMS.
pub fn why_unsendable(message: &Outgoing, parts: usize) -> Option<String> {
    if !is_number(&message.to) {
        Some("an SMS can only be sent to a telephone number".into())
    } else if !message.files.is_empty() {
        Some("an SMS carries no files".into())
    } else if parts == 0 {
        Some("the text is empty".into())
    } else if parts > PARTS_MAX {
        Some(format!("the text needs {parts} parts, and {PARTS_MAX} are the most"))
    } else {
        None
    }
}

/// Whether it is a telephone number or a short code.
pub fn is_number(text: &str) -> bool {
    let digits = text.strip_prefix('+').unwrap_or(text);
    (1..=20).contains(&digits.len()) && digits.bytes().all(|byte| byte.is_ascii_digit())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parts_are_counted_as_billed() {
        for (piece, times, billed) in [
            ("a", 0, 0),
            ("a", 160, 1),
            ("a", 161, 2),
            ("é", 306, 2),
            ("a", 307, 3),
            ("€", 80, 1),
            ("€", 81, 2),
            ("{", 153, 3),
            ("好", 70, 1),
            ("好", 134, 2),
            ("好", 135, 3),
            ("`", 71, 2),
            ("😀", 35, 1),
            ("😀", 67, 3),
        ] {
            assert_eq!(parts(&piece.repeat(times)), billed, "{times} times {piece}");
        }
    }

    #[test]
    fn the_whole_alphabet_comes_back() {
        assert_eq!(GSM.chars().count(), 128);
        let all = GSM.replace('\u{1b}', "") + EXTENSION.0;
        assert_eq!(from_gsm(&to_gsm(&all)), all);
    }
}
