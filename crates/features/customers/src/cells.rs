//! What stands in a cell, as people type it and programs write it for spreadsheets: a text, or several
//! numbers with extensions. What could be two things is refused.

use tandem_center::numbering::{Numbering, digits};
use tandem_store::sheets::digits::{counted, is_digits};
use tandem_store::sheets::escape::plain;

use super::command::{Channel, Contact};
use super::validation::{self, InvalidCustomer};

/// Digits from which on a number is whole without what stands beside it.
const WHOLE_DIGITS_MIN: usize = 7;

/// Digits of an extension.
const EXTENSION_DIGITS_MAX: usize = 6;

/// What an export puts between the numbers and addresses of a cell.
pub(super) const BETWEEN: &str = "; ";

/// Where there is nothing, in words.
const NOTHING: [&str; 20] = [
    "-",
    "--",
    "—",
    "/",
    "无",
    "没有",
    "暂无",
    "未知",
    "空",
    "n/a",
    "na",
    "nan",
    "null",
    "none",
    "nil",
    "keine",
    "k.a.",
    "unbekannt",
    "unknown",
    "0",
];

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

/// A number that is a name: `1001.0` is 1001 in a table that counts with it.
pub(super) fn account(cell: &str) -> String {
    if is_nothing(cell) {
        String::new()
    } else {
        cell.strip_suffix(".0")
            .filter(|whole| whole.bytes().all(|byte| byte.is_ascii_digit()))
            .unwrap_or(cell)
            .to_owned()
    }
}

/// Whether it says that there is nothing.
fn is_nothing(cell: &str) -> bool {
    NOTHING.contains(&cell.to_lowercase().as_str())
}

/// Numbers and addresses of a cell, and the extensions that stand behind numbers. `code` is dialled
/// before those that have none.
///
/// # Errors
/// Of one of them.
pub fn contacts(
    channel: Channel,
    cell: &str,
    (numbering, code): (&Numbering, &str),
) -> Result<(Vec<Contact>, Vec<String>), InvalidCustomer> {
    let (mut contacts, mut extensions) = (Vec::new(), Vec::new());
    let is_called = matches!(channel, Channel::Phone | Channel::Fax);
    let parts = cell.split([';', '；', '\n', '|', '、']).flat_map(|part| part.split(":::"));
    for part in parts.map(str::trim).filter(|part| !part.is_empty() && !is_nothing(part)) {
        if !is_called {
            contacts.push(validation::contact(channel, part, numbering)?);
            continue;
        }
        for written in whole_numbers(&counted(part)) {
            let (number, extension) = extension(written, numbering);
            let is_bare = !code.is_empty() && !number.starts_with(['+', '0']);
            let number = if is_bare { format!("+{code}{number}") } else { number.to_owned() };
            contacts.push(validation::contact(channel, &number, numbering)?);
            extensions.extend(extension.map(str::to_owned));
        }
    }
    Ok((contacts, extensions))
}

/// Addresses of a cell as an export has written them.
///
/// # Errors
/// Of one of them.
pub(super) fn exported(
    channel: Channel,
    cell: &str,
    numbering: &Numbering,
) -> Result<(Vec<Contact>, Vec<String>), InvalidCustomer> {
    let parts = cell.split(BETWEEN).map(str::trim).filter(|part| !part.is_empty());
    let contacts = parts.map(|part| validation::contact(channel, part, numbering));
    Ok((contacts.collect::<Result<_, _>>()?, Vec::new()))
}

/// `13800138000/010-65529988` are two numbers, `030/1234567` is one.
fn whole_numbers(written: &str) -> Vec<&str> {
    let count = |part: &str| part.bytes().filter(u8::is_ascii_digit).count();
    for between in [",", "，", "/", " "] {
        let parts: Vec<&str> =
            written.split(between).filter(|part| !part.trim().is_empty()).collect();
        if parts.len() > 1 && parts.iter().all(|part| count(part) >= WHOLE_DIGITS_MIN) {
            return parts;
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

#[cfg(test)]
mod tests {
    use super::*;

    fn read(cell: &str) -> Result<(Vec<String>, Vec<String>), String> {
        let (country, national) = ("86".to_owned(), "0".to_owned());
        let china = Numbering { country, national, digits: 11, ..Numbering::default() };
        let (contacts, extensions) =
            contacts(Channel::Phone, cell, (&china, "")).map_err(|error| error.to_string())?;
        Ok((contacts.into_iter().map(|contact| contact.address).collect(), extensions))
    }

    #[test]
    fn several_numbers_stand_in_a_cell() {
        let both = ["+8613800138000", "+861065529988"].map(str::to_owned).to_vec();
        for cell in [
            "13800138000/010-65529988",
            "13800138000 010-65529988",
            "13800138000;010-65529988",
            "13800138000，010-65529988",
            "13800138000、010-65529988",
            "+86 13800138000 ::: 010-65529988",
            "138 0013 8000\n(010) 6552 9988",
        ] {
            assert_eq!(read(cell), Ok((both.clone(), vec![])), "{cell}");
        }
        assert_eq!(read("010/65529988").unwrap().0, both[1..]);
        assert!(read("138 0013 8000 139 1391 3913").unwrap_err().contains("15 digits"));
    }

    #[test]
    fn an_extension_is_no_part_of_a_number() {
        for cell in
            ["010-65529988-801", "010-65529988转801", "010-65529988 ext. 801", "010 65529988 x801"]
        {
            let number = vec!["+861065529988".to_owned()];
            assert_eq!(read(cell), Ok((number, vec!["801".to_owned()])), "{cell}");
        }
        assert_eq!(read("138-0013-8000"), Ok((vec!["+8613800138000".to_owned()], vec![])));
    }

    #[test]
    fn what_says_that_there_is_none_is_none() {
        for cell in ["", "无", "-", "NULL", "n/a", "NaN"] {
            assert_eq!(read(cell), Ok((vec![], vec![])), "{cell}");
        }
        for counted in ["13800138000.0", "13,800,138,000", "1.3800138000E+10"] {
            assert_eq!(read(counted).unwrap().0, ["+8613800138000"], "{counted}");
        }
        assert!(read("1.38E+10").is_err() && read("13,8001").is_err());
        assert_eq!(
            (text("=\"007\""), account("1001.0"), account("1.50")),
            ("007".into(), "1001".into(), "1.50".into())
        );
    }
}
