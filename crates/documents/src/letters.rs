//! Characters: decoding a text file, Chinese script, superscripts and subscripts.

use encoding_rs::{Encoding, UTF_8};

use crate::{Error, MARKDOWN_BYTES_MAX};

/// Bytes of a text file: a page may have its pictures in it.
const TEXT_BYTES_MAX: usize = 2 * MARKDOWN_BYTES_MAX;

/// The text, with lines that end in LF, and its encoding if that was guessed.
pub(crate) fn decode(bytes: &[u8]) -> Result<(String, Option<&'static str>), Error> {
    if bytes.len() > TEXT_BYTES_MAX {
        return Err(Error::too_much(format_args!("{} MiB of text", TEXT_BYTES_MAX >> 20)));
    }
    // Editors save a page as UTF-8 and leave what it declares.
    let label = declared(bytes).filter(|_| std::str::from_utf8(bytes).is_err()).map(Encoding::name);
    let decoded = tandem_sheets::text::decode(bytes, label).ok();
    let text = decoded
        .as_ref()
        .map_or_else(|| String::from_utf8_lossy(bytes), |decoded| decoded.text.as_str().into());
    let text = text.trim_end_matches(['\0', '\u{1a}']);
    let odd = text.chars().filter(|letter| letter.is_ascii_control() && !letter.is_whitespace());
    if text.contains('\0') || odd.count() > 2 + text.len() / 50 {
        let kinds = "this kind of file is not read: bring DOCX, XLSX, PDF, HTML, Markdown or text";
        return Err(Error::because(kinds));
    }
    let Some(decoded) = &decoded else {
        return Err(Error::because("the encoding of the file is unclear: save it as UTF-8"));
    };
    let text = text.replace("\r\n", "\n").replace(['\r', '\u{c}', '\u{2028}'], "\n");
    Ok((text, decoded.is_guessed.then_some(decoded.encoding)))
}

fn declared(bytes: &[u8]) -> Option<&'static Encoding> {
    let start = String::from_utf8_lossy(&bytes[..bytes.len().min(8_192)]).to_lowercase();
    let start = Some(start.trim_start()).filter(|start| start.starts_with('<'))?;
    let (_, rest) = start.split_once("charset=").or_else(|| start.split_once("encoding="))?;
    let label = rest.trim_start_matches(['"', '\'', ' ']).split(['"', '\'', ' ', '>', ';', '/']);
    let encoding = Encoding::for_label(label.into_iter().next()?.trim().as_bytes())?;
    Some(encoding).filter(|encoding| encoding.output_encoding() != UTF_8)
}

/// Whether it is of a script that has no spaces between its words.
pub(crate) fn is_chinese(letter: char) -> bool {
    matches!(letter, '\u{2e80}'..='\u{9fff}' | '\u{f900}'..='\u{faff}' | '\u{ff00}'..='\u{ffef}')
        || ('\u{20000}'..='\u{3ffff}').contains(&letter)
}

/// A superscript: `³`, or `^(1.5)` if Unicode has no such characters.
pub(crate) fn raised(text: &str) -> String {
    shifted(text, "⁰¹²³⁴⁵⁶⁷⁸⁹⁺⁻⁻⁽⁾ ", '^')
}

/// A subscript: `₂`, or `_(max)`.
pub(crate) fn lowered(text: &str) -> String {
    shifted(text, "₀₁₂₃₄₅₆₇₈₉₊₋₋₍₎ ", '_')
}

fn shifted(text: &str, characters: &str, sign: char) -> String {
    // These mean the same on the line: 1st, ®, and a footnote's [1].
    let is_ordinal = sign == '^' && ["st", "nd", "rd", "th"].contains(&text.trim());
    if is_ordinal
        || text.starts_with('[')
        || !text.contains(|c: char| c.is_alphanumeric() || "+-−".contains(c))
    {
        return text.to_owned();
    }
    let small =
        |c| characters.chars().nth("0123456789+-−() ".chars().position(|plain| plain == c)?);
    text.chars().map(small).collect::<Option<_>>().unwrap_or_else(|| format!("{sign}({text})"))
}
