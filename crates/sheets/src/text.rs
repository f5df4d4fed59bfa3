//! Decodes text files. An encoding is guessed by its characters and by a detector, and the result says so.

use encoding_rs::{Encoding, GB18030, GBK, UTF_8, UTF_16BE, UTF_16LE, WINDOWS_1252};
use tandem_protocol::error::ErrorBody;

use crate::{errors, headings};

/// Bytes that the detector looks at.
const SAMPLE_BYTES: usize = 32 << 10;

/// Four Chinese characters.
const NAME_BYTES_MAX: usize = 8;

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
    let sample: Vec<u8> = lines().flatten().copied().take(SAMPLE_BYTES).collect();
    let mut detector = chardetng::EncodingDetector::new(chardetng::Iso2022JpDetection::Allow);
    detector.feed(&sample, sample.len() < SAMPLE_BYTES);
    let detected = detector.guess(None, chardetng::Utf8Detection::Deny);
    if is_chinese(bytes) {
        // The detector needs more than a few names, but a Chinese heading settles it.
        let is_heading =
            |word: &str| word.len() > 3 && !word.is_ascii() && headings::is_known(word);
        let has_heading = || {
            GB18030
                .decode(&sample)
                .0
                .split(|of: char| !of.is_alphabetic())
                .take(100)
                .any(is_heading)
        };
        // A single name is too short to judge, and counts as Chinese unless it is inside a Latin word.
        let is_short = sample.iter().filter(|byte| !byte.is_ascii()).count() <= NAME_BYTES_MAX
            && !sample
                .windows(2)
                .any(|pair| !pair.is_ascii() && pair.iter().any(u8::is_ascii_alphabetic));
        return (detected == GBK || is_short || has_heading()).then_some(GB18030);
    }
    let agrees =
        !detected.is_single_byte() || detected.decode(&sample).0 == WINDOWS_1252.decode(&sample).0;
    (agrees && is_western(bytes)).then_some(WINDOWS_1252)
}

/// Whether it is GB18030 by what it says: most letters of a Chinese text are among the 3,755 that are
/// used most, or have four bytes, which western ones never look like.
fn is_chinese(bytes: &[u8]) -> bool {
    let (mut common, mut rare, mut rest) = (0, 0, bytes);
    while let [first, behind @ ..] = rest {
        rest = behind;
        if first.is_ascii() {
            continue;
        }
        let (characters, width) = match behind {
            [b'0'..=b'9', 0x81..=0xfe, b'0'..=b'9', ..] => (&mut common, 3),
            [0xa1..=0xfe, ..] if matches!(first, 0xa1..=0xa3 | 0xb0..=0xd7) => (&mut common, 1),
            [0x40..=0xfe, ..] => (&mut rare, 1),
            _ => return false,
        };
        *characters += 1;
        rest = &behind[width..];
    }
    common > rare
}

/// Western European words have few accented letters, and none that other encodings have in their place.
fn is_western(bytes: &[u8]) -> bool {
    const ACCENTED: &str = "äöüßéèêëàâçîïôùûœñáíóúãõåæøìò€£„“”‘’–—…•·´°§«»©®™½×¿¡²³µ\u{a0}";
    let text = WINDOWS_1252.decode(bytes).0.to_lowercase();
    let accented = || text.chars().filter(|letter| !letter.is_ascii());
    let plain = text.chars().filter(char::is_ascii_alphabetic).count();
    accented().count() * 2 < plain && accented().all(|letter| ACCENTED.contains(letter))
}
