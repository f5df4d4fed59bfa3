//! Decodes text files. An uncertain guess of the encoding is refused, because an import would store garbled names.

use encoding_rs::{Encoding, GB18030, UTF_8, UTF_16BE, UTF_16LE};
use tandem_charset::Guess;
use tandem_protocol::error::ErrorBody;

use crate::{errors, headings};

/// How much of a file is searched for signs of UTF-16, and for headings.
const SAMPLE_BYTES: usize = 32 << 10;

/// The text of a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Decoded {
    pub text: String,
    pub encoding: &'static str,
    pub is_guessed: bool,
}

/// Decodes by the byte order mark, else by the named encoding, else as Unicode, else as GB18030 or windows-1252.
pub fn decode(bytes: &[u8], named: Option<&str>) -> Result<Decoded, ErrorBody> {
    let by_name = |name: &str| {
        Encoding::for_label(name.as_bytes()).ok_or_else(|| errors::sheet_encoding_unknown(name))
    };
    let known = Encoding::for_bom(bytes)
        .map(|(encoding, _)| encoding)
        .or(named.map(by_name).transpose()?)
        .or_else(|| utf_16(bytes))
        .or_else(|| str::from_utf8(bytes).is_ok().then_some(UTF_8));
    let encoding = known.or_else(|| guess(bytes)).ok_or_else(errors::sheet_encoding_unclear)?;
    let (text, _, has_errors) = encoding.decode(bytes);
    if has_errors {
        return Err(errors::sheet_encoding_wrong(encoding.name()));
    }
    Ok(Decoded { text: text.into_owned(), encoding: encoding.name(), is_guessed: known.is_none() })
}

/// UTF-16 without its mark, by the side on which ASCII characters have their zero.
fn utf_16(bytes: &[u8]) -> Option<&'static Encoding> {
    let sample = &bytes[..bytes.len().min(SAMPLE_BYTES)];
    let count =
        |is: fn(&[u8]) -> bool| sample.as_chunks::<2>().0.iter().filter(|pair| is(*pair)).count();
    let little = count(|pair| matches!(pair, [b'\t'..=b'~', 0]));
    let big = count(|pair| matches!(pair, [0, b'\t'..=b'~']));
    let is_wide = bytes.len().is_multiple_of(2) && little.max(big) > 1 + sample.len() / 100;
    is_wide.then_some(if little > big { UTF_16LE } else { UTF_16BE })
}

fn guess(bytes: &[u8]) -> Option<&'static Encoding> {
    let lines = || bytes.split_inclusive(|byte| *byte == b'\n').filter(|line| !line.is_ascii());
    // Two files were joined. A short line of GBK can be valid UTF-8 by chance, but hardly with such characters.
    let is_utf_8 = |line: &&[u8]| {
        str::from_utf8(line).is_ok_and(|line| line.chars().any(|of| of.len_utf8() == 3))
    };
    if lines().filter(is_utf_8).count() * 1_000 > lines().count() {
        return None;
    }
    let Guess { encoding, is_certain } = tandem_charset::guess(bytes);
    // A few names are too little to be certain, but a known Chinese heading settles it.
    let has_heading = || {
        let sample = Vec::from_iter(lines().flatten().copied().take(SAMPLE_BYTES));
        let is_heading =
            |word: &str| word.len() > 3 && !word.is_ascii() && headings::is_known(word);
        GB18030.decode(&sample).0.split(|c: char| !c.is_alphabetic()).take(100).any(is_heading)
    };
    (is_certain || encoding == GB18030 && has_heading()).then_some(encoding)
}
