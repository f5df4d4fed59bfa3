//! Text whose character set is missing, wrong, or cut within a character. What is declared well is the parser's.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use encoding_rs::Encoding;
use mail_parser::Encoding::{Base64, QuotedPrintable};

/// Of a longer header only the beginning is read.
const HEADER_BYTES_MAX: usize = 256 << 10;

/// How far into HTML a `<meta>` is looked for.
const META_BYTES_MAX: usize = 16 << 10;

/// Bytes without a name, as UTF-8, GB18030 or Windows-1252.
pub(super) fn guess(bytes: &[u8]) -> String {
    let text = String::from_utf8_lossy(bytes);
    if matches!(text, std::borrow::Cow::Borrowed(_)) || is_mostly_whole(&text) {
        return text.into_owned();
    }
    // Nobody can be asked, so an uncertain guess is better than none.
    tandem_charset::guess(bytes).encoding.decode_without_bom_handling(bytes).0.into_owned()
}

/// The text of a body, given what its declared character set has made of it.
pub(super) fn body(declared: &str, bytes: &[u8]) -> String {
    // Three Chinese characters are hardly ever valid UTF-8 by chance.
    let is_long = bytes.iter().filter(|byte| !byte.is_ascii()).count() >= 9;
    match str::from_utf8(bytes) {
        Ok(text) if is_long => text.to_owned(),
        _ if is_mostly_whole(declared) => declared.to_owned(),
        _ => guess(bytes),
    }
}

/// Bytes in the character set of this name, which may be unknown or wrong.
pub(super) fn decode(label: &str, bytes: &[u8]) -> String {
    match Encoding::for_label_no_replacement(label.as_bytes()) {
        Some(encoding) => body(&encoding.decode_without_bom_handling(bytes).0, bytes),
        None => guess(bytes),
    }
}

/// HTML in the character set that its `<meta>` names. None if it names none, or if the bytes show that it is UTF-8.
pub(super) fn by_meta(bytes: &[u8]) -> Option<String> {
    if !bytes.is_ascii() && str::from_utf8(bytes).is_ok() {
        return None;
    }
    let head = String::from_utf8_lossy(&bytes[..bytes.len().min(META_BYTES_MAX)]);
    let encoding = head.to_ascii_lowercase().split("<meta").skip(1).find_map(|rest| {
        let (_, value) = rest.split('>').next()?.split_once("charset")?;
        let value = value.trim_start().strip_prefix('=')?.trim_start_matches([' ', '"', '\'']);
        let label = value.split(|c: char| c.is_whitespace() || "\"';/".contains(c)).next()?;
        Encoding::for_label_no_replacement(label.as_bytes())
    })?;
    // A tag that could be read as ASCII is not in UTF-16, whatever it says.
    Some(body(&encoding.output_encoding().decode_without_bom_handling(bytes).0, bytes))
}

fn is_mostly_whole(text: &str) -> bool {
    let broken = text.matches('\u{fffd}').count();
    broken * 3 <= text.chars().filter(|c| !c.is_ascii()).count()
}

/// A header for the parser: in UTF-8, unfolded, and with neighbouring encoded words (RFC 2047) made one, as mailers
/// cut them within a character.
pub(super) fn mend(header: &[u8]) -> String {
    let join = |charset: &str, bytes: &[u8]| format!("=?{charset}?B?{}?=", STANDARD.encode(bytes));
    let fields = fields(header).into_iter().map(|field| replace_words(&field, join) + "\r\n");
    fields.collect::<String>() + "\r\n"
}

/// A text with its encoded words (RFC 2047) decoded.
pub(super) fn decode_words(text: &str) -> String {
    replace_words(text, decode)
}

/// A header's fields, each on one line and in UTF-8.
pub(super) fn fields(header: &[u8]) -> Vec<String> {
    let header = &header[..header.len().min(HEADER_BYTES_MAX)];
    let mut fields: Vec<Vec<u8>> = Vec::new();
    for line in header.split(|byte| *byte == b'\n') {
        let line = line.strip_suffix(b"\r").unwrap_or(line);
        match (line.first(), fields.last_mut()) {
            (None, _) => break,
            (Some(b' ' | b'\t'), Some(field)) => field.extend_from_slice(line),
            _ => fields.push(line.to_vec()),
        }
    }
    fields.iter().map(|field| guess(field)).collect()
}

/// Replaces each run of encoded words by what is made of its character set and its bytes.
fn replace_words(mut rest: &str, replacement: impl Fn(&str, &[u8]) -> String) -> String {
    let mut joined = String::new();
    while let Some(at) = rest.find("=?") {
        let Some((charset, mut bytes, mut after)) = word(&rest[at..]) else {
            joined += &rest[..at + 2];
            rest = &rest[at + 2..];
            continue;
        };
        while let Some((next, more, later)) = word(after.trim_start())
            && next.eq_ignore_ascii_case(charset)
        {
            bytes.extend(more);
            after = later;
        }
        joined.extend([&rest[..at], &replacement(charset, &bytes)]);
        rest = after;
    }
    joined + rest
}

/// The encoded word at the start of a text: its character set, its bytes, and what follows it.
fn word(text: &str) -> Option<(&str, Vec<u8>, &str)> {
    let mut fields = text.strip_prefix("=?")?.splitn(4, '?');
    let (charset, encoding, content) = (fields.next()?, fields.next()?, fields.next()?);
    let after = fields.next()?.strip_prefix('=')?;
    let bytes = match encoding {
        "B" | "b" => Base64.decode(content.as_bytes()).into_owned(),
        "Q" | "q" => QuotedPrintable.decode(content.replace('_', "=20").as_bytes()).into_owned(),
        _ => return None,
    };
    Some((charset, bytes, after))
}
