//! The letters of a text file. Refuses an encoding that it cannot tell, rather than guess wrongly.

use encoding_rs::{Encoding, GB18030, UTF_8, UTF_16BE, UTF_16LE, WINDOWS_1252};

use crate::{MARKDOWN_BYTES_MAX, Unreadable};

/// Bytes of a text file: a page may have its pictures in it.
const TEXT_BYTES_MAX: usize = 2 * MARKDOWN_BYTES_MAX;

/// The text, with lines that end in LF.
pub(crate) fn decode(bytes: &[u8]) -> Result<String, Unreadable> {
    if bytes.len() > TEXT_BYTES_MAX {
        return Err(Unreadable::too_much(format_args!("{} MiB of text", TEXT_BYTES_MAX >> 20)));
    }
    let encoding = encoding(bytes);
    let (text, _, has_errors) = encoding.unwrap_or(WINDOWS_1252).decode(bytes);
    let text = text.trim_end_matches(['\0', '\u{1a}']);
    let odd = text.chars().filter(|letter| letter.is_ascii_control() && !letter.is_whitespace());
    if text.contains('\0') || odd.count() > 2 + text.len() / 50 {
        let kinds = "this kind of file is not read: bring DOCX, XLSX, PDF, HTML, Markdown or text";
        return Err(Unreadable::because(kinds));
    }
    if encoding.is_none() || has_errors {
        return Err(Unreadable::because("the encoding of the file is unclear: save it as UTF-8"));
    }
    Ok(text.replace("\r\n", "\n").replace(['\r', '\u{c}', '\u{2028}'], "\n"))
}

fn encoding(bytes: &[u8]) -> Option<&'static Encoding> {
    let marked = Encoding::for_bom(bytes).map(|(encoding, _)| encoding);
    // Editors save a page as UTF-8 and leave what it declares.
    let utf8 = || std::str::from_utf8(bytes).is_ok().then_some(UTF_8);
    marked
        .or_else(|| wide(bytes))
        .or_else(utf8)
        .or_else(|| declared(bytes))
        .or_else(|| guess(bytes))
}

/// UTF-16 without its mark, by the side on which spaces, digits and line ends have their zero.
fn wide(bytes: &[u8]) -> Option<&'static Encoding> {
    let count = |is: fn(&[u8]) -> bool| bytes.chunks_exact(2).filter(|pair| is(pair)).count();
    let little = count(|pair| matches!(pair, [b'\t'..=b'~', 0]));
    let big = count(|pair| matches!(pair, [0, b'\t'..=b'~']));
    let is_wide = bytes.len().is_multiple_of(2) && little.max(big) > 1 + bytes.len() / 100;
    is_wide.then_some(if little > big { UTF_16LE } else { UTF_16BE })
}

fn declared(bytes: &[u8]) -> Option<&'static Encoding> {
    let start = String::from_utf8_lossy(&bytes[..bytes.len().min(8_192)]).to_lowercase();
    let start = Some(start.trim_start()).filter(|start| start.starts_with('<'))?;
    let (_, rest) = start.split_once("charset=").or_else(|| start.split_once("encoding="))?;
    let label = rest.trim_start_matches(['"', '\'', ' ']).split(['"', '\'', ' ', '>', ';', '/']);
    let encoding = Encoding::for_label(label.into_iter().next()?.trim().as_bytes())?;
    Some(encoding).filter(|encoding| encoding.output_encoding() != UTF_8)
}

/// Most letters of a Chinese text are among the 3,755 that GB 2312 has first; western words have
/// few letters with marks.
fn guess(bytes: &[u8]) -> Option<&'static Encoding> {
    let (mut common, mut rare, mut rest) = (0, 0, bytes);
    while let [first, behind @ ..] = rest {
        rest = match (first, behind) {
            (0..0x80, _) => behind,
            (_, [b'0'..=b'9', 0x81..=0xfe, b'0'..=b'9', rest @ ..])
            | (0xa1..=0xa3 | 0xb0..=0xd7, [0xa1..=0xfe, rest @ ..]) => {
                common += 1;
                rest
            }
            _ => {
                rare += 1;
                behind.get(1..).unwrap_or_default()
            }
        };
    }
    if common > 2 * rare {
        return Some(GB18030);
    }
    const MARKED: &str = "äöüßéèêëàâçîïôùûœñáíóúãõåæøìò€£„“”‘’–—…•·´°§«»©®™½×¿¡²³µ\u{a0}";
    let text = WINDOWS_1252.decode(bytes).0.to_lowercase();
    let marked = || text.chars().filter(|letter| !letter.is_ascii());
    let plain = text.chars().filter(char::is_ascii_alphabetic).count();
    let is_western = marked().count() < plain && marked().all(|letter| MARKED.contains(letter));
    is_western.then_some(WINDOWS_1252)
}

/// Whether it is of a script that has no spaces between its words.
pub(crate) fn is_chinese(letter: char) -> bool {
    matches!(letter, '\u{2e80}'..='\u{9fff}' | '\u{f900}'..='\u{faff}' | '\u{ff00}'..='\u{ffef}')
        || ('\u{20000}'..='\u{3ffff}').contains(&letter)
}

/// A digit as an exponent.
pub(crate) fn raised(digit: char) -> Option<char> {
    "⁰¹²³⁴⁵⁶⁷⁸⁹".chars().nth(digit.to_digit(10)? as usize)
}
