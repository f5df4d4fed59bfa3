//! What a cell holds, as people type it and spreadsheets change it. Lost digits are never guessed.

use std::borrow::Cow;

use tandem_center::numbering::{Numbering, digits};
use tandem_protocol::error::ErrorBody;
use tandem_store::sheets::escape::plain;
use tandem_store::words::narrow;

use crate::errors;
use crate::workbook::NOT_CALCULATED;

/// Digits of a complete phone number (ITU-T E.164 §6.2.1), and of an extension.
const WHOLE_DIGITS_MIN: usize = 7;
const WHOLE_DIGITS_MAX: usize = 15;
const EXTENSION_DIGITS_MAX: usize = 6;

const PLACEHOLDERS: &str =
    "无 没有 暂无 未知 空 n/a na nan null none nil keine k.a. unbekannt unknown";
const ERRORS: &str = "#DIV/0! #N/A #NAME? #NULL! #NUM! #REF! #VALUE! #DATA! #SPILL! #CALC!";

/// What follows the number of somebody who has an extension.
const EXTENSIONS: [&str; 8] = ["分机", "转", "durchwahl", "extension", "ext.", "ext", "x", "#"];

/// A cell as a text.
pub fn text(cell: &str) -> String {
    let cell = cell.trim();
    // Programs write a formula, so that a spreadsheet keeps all digits.
    let formula = cell.strip_prefix("=\"").and_then(|rest| rest.strip_suffix('"'));
    match formula {
        Some(inside) if !inside.contains('"') => inside.trim().to_owned(),
        Some(_) | None => plain(cell),
    }
}

/// Whether a word is in a list that spaces separate.
pub fn is_among(word: &str, list: &str) -> bool {
    // Imports ask this for every cell, and the first search is many times faster.
    list.contains(word)
        && list.as_bytes().split(|byte| *byte == b' ').any(|of| of == word.as_bytes())
}

/// Whether it is empty, or says that there is nothing, such as `-` and 无.
pub fn is_placeholder(cell: &str) -> bool {
    let word = cell.trim_matches(|of| " -–—－_/／\\。()（）".contains(of));
    word.chars().all(|of| ".…?？".contains(of)) || is_among(&word.to_lowercase(), PLACEHOLDERS)
}

/// Refuses the result of a failed formula, and text that was once decoded wrongly.
pub(crate) fn check_intact(cell: &str) -> Result<(), ErrorBody> {
    if cell.starts_with('#') && (is_among(cell, ERRORS) || cell == NOT_CALCULATED) {
        return Err(errors::cell_has_error(cell));
    }
    if cell.contains('\u{fffd}') { Err(errors::cell_garbled()) } else { Ok(()) }
}

/// Refuses a long number that a spreadsheet has rounded, such as `1.38E+10`.
pub fn check_digits(cell: &str) -> Result<(), ErrorBody> {
    let is_lost = exponent(cell)
        .is_some_and(|(digits, length)| length >= WHOLE_DIGITS_MIN && digits.len() < length);
    if is_lost { Err(errors::cell_digits_lost(format_args!("{cell:.40}"))) } else { Ok(()) }
}

/// The digits of a number with an exponent, and how many it should have. `1E10` may be a code, and is not one.
fn exponent(cell: &str) -> Option<(String, usize)> {
    let (number, power) = Some(cell)
        .filter(|of| of.starts_with(|of: char| of.is_ascii_digit()))?
        .split_once(['e', 'E'])?;
    let (whole, fraction) =
        number.split_once(['.', ',']).or(power.starts_with('+').then_some((number, "")))?;
    let (digits, power) = ([whole, fraction].concat(), power.parse::<u8>().ok()?);
    is_digits(&digits).then(|| (digits, whole.len() + usize::from(power)))
}

pub fn is_digits(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

fn without_fraction(cell: &str) -> Option<&str> {
    cell.strip_suffix(".0").filter(|whole| is_digits(whole))
}

/// A number as a spreadsheet or a program counts with it, if none of its digits is lost: `1001.0`,
/// `13,800,138,000` and `1.3800138000E+10`, but not `1.38E+10`.
pub fn counted(cell: &str) -> Cow<'_, str> {
    if let Some(whole) = without_fraction(cell) {
        return whole.into();
    }
    let mut groups = cell.split(',');
    let first = groups.next().is_some_and(|first| is_digits(first) && first.len() <= 3);
    if first && cell.contains(',') && groups.all(|group| is_digits(group) && group.len() == 3) {
        return cell.replace(',', "").into();
    }
    let complete = exponent(cell).filter(|(digits, length)| digits.len() == *length);
    complete.map_or(cell.into(), |(digits, _)| digits.into())
}

/// A row number in any form, such as `1.0`, `1.00E+00` and `１`.
pub fn whole_number(cell: &str) -> Option<u32> {
    let number: f64 = String::from_iter(cell.chars().map(narrow)).parse().ok()?;
    Some(number as u32).filter(|whole| f64::from(*whole) == number)
}

/// The numbers or addresses of a cell, where they are clearly separated.
pub fn entries(cell: &str) -> impl Iterator<Item = &str> {
    let parts = cell.split([';', '；', '\n', '\r', '|', '、']).flat_map(|part| part.split(":::"));
    parts.map(str::trim).filter(|part| *part != "0" && !is_placeholder(part))
}

/// The phone numbers of a cell as they are written, each with its extension. They need not be valid.
pub fn phones(
    cell: &str,
    numbering: &Numbering,
) -> Result<Vec<(String, Option<String>)>, ErrorBody> {
    let mut phones = Vec::new();
    for entry in entries(cell) {
        for written in whole_numbers(&counted(entry)) {
            let (number, extension) = extension(written.trim(), numbering);
            // `65529988/89` abbreviates a second number. No area code is that long.
            let is_abbreviated = number.split_once('/').is_some_and(|(first, rest)| {
                digit_count(first.trim_start_matches('0'))
                    > WHOLE_DIGITS_MIN + usize::from(first.contains("(0)"))
                    && !rest.is_empty()
            });
            if is_abbreviated
                || digit_count(number) > WHOLE_DIGITS_MAX
                    && digit_count(&numbering.normal(number)) > WHOLE_DIGITS_MAX
            {
                return Err(errors::cell_numbers_joined(format_args!("{written:.60}")));
            }
            phones.push((number.to_owned(), extension.map(str::to_owned)));
        }
    }
    Ok(phones)
}

/// Whether it is more likely a phone number than a date, an amount or an id.
pub(crate) fn looks_like_phone(cell: &str) -> bool {
    let first = counted(entries(cell).next().unwrap_or_default());
    let written = whole_numbers(&first)[0];
    let number = digits(written).filter(|_| written.matches('.').count() != 1);
    number.is_some_and(|number| match number.len() {
        9..=16 if number.starts_with(['+', '0']) => !number.starts_with("000"),
        10 => !(is_digits(written) && number.starts_with("20") || number.starts_with('1')),
        11 => number.starts_with('1'),
        13 => number.starts_with("861"),
        _ => false,
    })
}

/// Whether it has the length of a phone number in some country, and is neither a date nor a fraction.
pub(crate) fn may_be_phone(cell: &str) -> bool {
    let phones = phones(cell, &Numbering::default()).unwrap_or_default();
    phones.first().is_some_and(|(number, _)| {
        digits(number).is_some()
            && digit_count(number) >= WHOLE_DIGITS_MIN
            && number.matches('.').count() != 1
            && !crate::dates::is_date(number)
    })
}

fn digit_count(text: &str) -> usize {
    text.chars().filter(|of| of.is_numeric()).count()
}

/// `13800138000/010-65529988` are two numbers, `030/1234567` is one.
fn whole_numbers(written: &str) -> Vec<&str> {
    for between in [",", "，", "/", "／", "或", " ", "\t", "\u{a0}", "\u{3000}"] {
        let parts: Vec<&str> =
            written.split(between).filter(|part| !part.trim().is_empty()).collect();
        if parts.len() > 1 && parts.iter().all(|part| digit_count(part) >= WHOLE_DIGITS_MIN) {
            return parts.into_iter().flat_map(whole_numbers).collect();
        }
    }
    vec![written]
}

/// A number, and what is dialled when it has answered.
fn extension<'a>(written: &'a str, numbering: &Numbering) -> (&'a str, Option<&'a str>) {
    let is_extension = |text: &str| text.len() <= EXTENSION_DIGITS_MAX && is_digits(text);
    let is_whole = |text: &str| text.len() >= WHOLE_DIGITS_MIN && is_digits(text);
    let small = written.to_lowercase();
    for word in EXTENSIONS {
        // Where small letters are longer than great ones, nobody wrote an extension.
        let Some(at) = small.find(word).filter(|_| small.len() == written.len()) else { continue };
        let (number, behind) = (&written[..at], &written[at + word.len()..]);
        let behind = behind.trim_matches([' ', ':', '.', ')', '）']);
        let number = number.trim_end_matches([' ', ',', '(', '（', '-']);
        if is_extension(behind) && digits(number).is_some() {
            return (number, Some(behind));
        }
    }
    // In China extensions stand behind a hyphen; in Germany those digits are a part of the number.
    if numbering.country == "86"
        && let Some((number, behind)) = written.rsplit_once('-')
        && is_extension(behind)
        && number.rsplit(['-', ' ', ')']).next().is_some_and(is_whole)
    {
        return (number, Some(behind));
    }
    (written, None)
}
