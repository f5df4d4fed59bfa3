//! What people write into an order, checked and brought into one form. Owns the limits of texts.

use tandem_center::calendar::Date;
use tandem_protocol::error::ErrorBody;
use tandem_store::words::narrow;

use super::setup::squeezed;
use crate::errors;
use crate::settings::{Holds, OrderField};

/// Characters of what a caller wants, a reply or a note.
pub(super) const TEXT_CHARACTERS_MAX: usize = 20_000;

/// Characters of a field.
pub(super) const VALUE_CHARACTERS_MAX: usize = 2_000;

/// Characters of a name, a number or a reference.
pub(super) const NAME_CHARACTERS_MAX: usize = 255;

const MONTHS: [&str; 12] =
    ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];

/// Days as spreadsheets count them.
const SPREADSHEET_1970: i64 = 25_569;
const SPREADSHEET_1982: u32 = 30_000;
const SPREADSHEET_2091: u32 = 70_000;

/// A text without the space around it and the characters that no spreadsheet takes.
pub(super) fn tidy(what: &str, text: &str, max: usize) -> Result<String, ErrorBody> {
    let text = text.trim().replace("\r\n", "\n").replace('\r', "\n");
    let characters = text.chars().count();
    if characters > max {
        return Err(errors::order_text_too_long(what, characters, max));
    }
    Ok(text.replace(|character: char| character.is_control() && !character.is_whitespace(), ""))
}

pub(super) fn label(field: &OrderField) -> &str {
    field.name.as_deref().unwrap_or(field.id.as_str())
}

/// What a field keeps of what was written.
pub(super) fn value(
    field: &OrderField,
    written: &str,
    is_version_4: bool,
) -> Result<String, ErrorBody> {
    let (name, written) = (label(field), tidy(label(field), written, VALUE_CHARACTERS_MAX)?);
    match field.holds {
        Holds::Text | Holds::File => Ok(written),
        Holds::Place => Ok(written.split_whitespace().collect::<Vec<_>>().join(" ")),
        Holds::Plate => Ok(squeezed(&written).to_uppercase()),
        Holds::Number => number(&written).ok_or_else(|| errors::field_is_no_number(name, &written)),
        Holds::Date => date(&written, is_version_4)
            .map(|date| date.to_string())
            .ok_or_else(|| errors::field_is_no_date(name, &written)),
        Holds::Choice | Holds::Tree => chosen(field, &written).cloned().ok_or_else(|| {
            let some: Vec<&str> = field.values.iter().take(8).map(String::as_str).collect();
            errors::field_value_unknown(name, &written, some.join(", "))
        }),
    }
}

/// With a decimal point and without grouping. A comma is a decimal mark unless it groups thousands, as in `1,234`.
fn number(written: &str) -> Option<String> {
    let text: String = written
        .chars()
        .map(narrow)
        .filter(|of| !of.is_whitespace() && !"'’".contains(*of))
        .collect();
    let (sign, text) = match text.strip_prefix(['-', '−']) {
        Some(rest) => ("-", rest),
        None => ("", text.strip_prefix('+').unwrap_or(&text)),
    };
    let is_digits = |part: &str| !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_digit());
    let read = |(decimal, group): (char, char)| {
        let (whole, fraction) =
            text.split_once(decimal).map_or((text, None), |(whole, rest)| (whole, Some(rest)));
        let groups: Vec<&str> = whole.split(group).collect();
        let is_grouped = groups[0].len() <= 3
            && !groups[0].starts_with('0')
            && groups[1..].iter().all(|of| of.len() == 3);
        let is_number = (groups.len() == 1 || is_grouped)
            && groups.iter().copied().chain(fraction).all(is_digits);
        is_number.then(|| {
            format!(
                "{sign}{}{}",
                groups.concat(),
                fraction.map(|of| format!(".{of}")).unwrap_or_default()
            )
        })
    };
    [('.', ','), (',', '.')].into_iter().find_map(read)
}

/// In either language; of a tree the last level is enough where it is the only one of its name.
fn chosen<'a>(field: &'a OrderField, written: &str) -> Option<&'a String> {
    let names =
        field.values.iter().zip(&field.values).chain(field.values_zh.iter().zip(&field.values));
    let wanted = squeezed(written);
    let is_meant = |name: &str| {
        [name, name.rsplit(" / ").next().unwrap_or(name)].map(squeezed).contains(&wanted)
    };
    let mut meant = names.clone().filter(|(name, _)| is_meant(name)).map(|(_, value)| value);
    let exact = names.clone().find(|(name, _)| *name == written).map(|(_, value)| value);
    exact.or_else(|| meant.next().filter(|first| meant.all(|other| other == *first)))
}

/// The year first, the day first with dots, an English month, or a spreadsheet's count of days. With slashes and the
/// year last, only what can be read in one way.
fn date(written: &str, is_version_4: bool) -> Option<Date> {
    let written: String = written.chars().map(narrow).flat_map(char::to_lowercase).collect();
    let named = (1..).zip(MONTHS).find(|(_, month)| written.contains(month));
    let numbers = written
        .split(|character: char| !character.is_ascii_digit())
        .filter(|part| !part.is_empty());
    let numbers: Vec<u32> = numbers.take(3).map(|part| part.parse().ok()).collect::<Option<_>>()?;
    // Version 4 also took the dots of `a.m.` for those of a date.
    let is_digit = |of: char| of.is_ascii_digit();
    let after_first = written.trim_start_matches(|of| !is_digit(of)).trim_start_matches(is_digit);
    let is_dotted = if is_version_4 { written.contains('.') } else { after_first.starts_with('.') };
    let (year, month, day) = match numbers[..] {
        [year @ (1_000..), day, ..] | [day, year, ..] if named.is_some() => (year, named?.0, day),
        [days @ SPREADSHEET_1982..=SPREADSHEET_2091] => {
            return Some(Date::of(i64::from(days) - SPREADSHEET_1970));
        }
        [all] => (all / 10_000, all / 100 % 100, all % 100),
        [year @ (1_000..), month, day] => (year, month, day),
        [day, month, year] if is_dotted || day > 12 || day == month => (year, month, day),
        [month, day @ (13..), year] => (year, month, day),
        _ => return None,
    };
    Date::new(
        u16::try_from(year).ok().filter(|year| (1_000..10_000).contains(year))?,
        month.try_into().ok()?,
        day.try_into().ok()?,
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_is_read_as_people_write_it() {
        let written = [
            "1,234.50",
            "1.234,50",
            "1 234,5",
            "１２．５",
            "-0,125",
            "+7",
            "1,234",
            "1.234",
            "1.234.567",
        ];
        let read =
            ["1234.50", "1234.50", "1234.5", "12.5", "-0.125", "7", "1234", "1.234", "1234567"];
        assert_eq!(written.map(|text| number(text).unwrap()), read);
        assert_eq!(["12 kWh", "1,2,3", "", "-", "4.93E+10", "1."].map(number), [const { None }; 6]);
    }

    #[test]
    fn a_date_is_read_as_people_write_it_unless_it_could_be_two() {
        for written in [
            "2026-12-24",
            "2026/12/24 08:00",
            "24.12.2026",
            "2026年12月24日",
            "20261224",
            "12/24/2026",
            "24 Dec 2026",
            "December 24, 2026 8:00",
            "46380",
        ] {
            assert_eq!(date(written, false), Date::new(2026, 12, 24), "{written}");
        }
        assert_eq!(
            [true, false].map(|old| date("12/3/2026 8:00 a.m.", old)),
            [Date::new(2026, 3, 12), None]
        );
        for written in
            ["03/04/2026", "2026-02-30", "yesterday", "24.12.26", "24-Dec-26", "99999999999"]
        {
            assert_eq!(date(written, false), None, "{written}");
        }
    }
}
