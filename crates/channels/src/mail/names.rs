//! File names in a part's header, in the encodings that mailers use (RFC 2231, RFC 2047, none).
//!
//! The parser decodes each piece of a long name alone, which breaks characters that are cut between two pieces.

use std::collections::BTreeMap;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;

use super::charset;

/// The name that a part's header gives it.
pub(super) fn of_header(header: &[u8]) -> Option<String> {
    let fields = charset::fields(header);
    let find = |field: &str, key: &str| {
        let mut pairs = fields.iter().filter_map(|it| it.split_once(':'));
        let (_, value) = pairs.find(|(name, _)| name.trim().eq_ignore_ascii_case(field))?;
        parameter(&parameters(value), key).filter(|name| !name.trim().is_empty())
    };
    find("Content-Disposition", "filename").or_else(|| find("Content-Type", "name"))
}

/// A name as encoded words. That is no standard in a parameter, but mailers without RFC 2231 read it.
pub(super) fn as_words(name: &str) -> String {
    let chars: Vec<char> = name.chars().collect();
    // Eleven characters of four bytes keep a word within 75 characters (RFC 2047 §2).
    let words = chars.chunks(11).map(|chunk| STANDARD.encode(String::from_iter(chunk)));
    words.map(|word| format!("=?utf-8?B?{word}?=")).collect::<Vec<_>>().join(" ")
}

/// `%41` as `A`.
pub(super) fn percent_decoded(text: &str) -> Vec<u8> {
    let mut pieces = text.split('%');
    let mut bytes = pieces.next().unwrap_or_default().as_bytes().to_vec();
    for piece in pieces {
        let byte = piece.get(..2).and_then(|digits| u8::from_str_radix(digits, 16).ok());
        bytes.push(byte.unwrap_or(b'%'));
        bytes.extend(piece[if byte.is_some() { 2 } else { 0 }..].bytes());
    }
    bytes
}

/// A field's parameters without their quotes, by their names in small letters.
fn parameters(field: &str) -> BTreeMap<String, String> {
    let (mut all, mut one, mut is_quoted) = (Vec::new(), String::new(), false);
    let mut chars = field.chars().peekable();
    while let Some(c) = chars.next() {
        match c {
            '"' => is_quoted = !is_quoted,
            ';' if !is_quoted => all.push(std::mem::take(&mut one)),
            // Any other backslash is one of a Windows path.
            '\\' => one.push(chars.next_if(|next| matches!(next, '"' | '\\')).unwrap_or(c)),
            _ => one.push(c),
        }
    }
    all.push(one);
    let pairs = all.iter().filter_map(|one| one.split_once('='));
    pairs.map(|(key, value)| (key.trim().to_lowercase(), value.to_owned())).collect()
}

/// The form of RFC 2231 wins over a plain one, which mailers add as a fallback.
fn parameter(all: &BTreeMap<String, String>, key: &str) -> Option<String> {
    let encoded = |key: String| all.get(&key).map(|value| (true, value.trim()));
    let plain = |key: String| all.get(&key).map(|value| (false, value.as_str()));
    let piece = |n: usize| encoded(format!("{key}*{n}*")).or_else(|| plain(format!("{key}*{n}")));
    let mut pieces: Vec<_> = (0..).map_while(piece).collect();
    if pieces.is_empty() {
        pieces.push(encoded(format!("{key}*")).or_else(|| plain(key.to_owned()))?);
    }
    let (mut label, mut bytes) = ("", Vec::new());
    for (index, (is_encoded, mut value)) in pieces.into_iter().enumerate() {
        if let (0, true, &[charset, _language, rest]) =
            (index, is_encoded, &value.splitn(3, '\'').collect::<Vec<_>>()[..])
        {
            (label, value) = (charset, rest);
        }
        bytes.extend(if is_encoded { percent_decoded(value) } else { value.into() });
    }
    Some(charset::decode_words(&charset::decode(label, &bytes)))
}
