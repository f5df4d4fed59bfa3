//! The contacts and the account number in the cells of an import.

use tandem_center::numbering::Numbering;
use tandem_protocol::error::ErrorBody;
use tandem_sheets::cells::{counted, entries, is_placeholder, phones};

use super::command::{Channel, Contact};
use super::validation;

/// What an export puts between the numbers and addresses of a cell.
pub(super) const BETWEEN: &str = "; ";

/// An account number that a spreadsheet may have taken for a quantity: `1001.0` is 1001.
pub(super) fn account(cell: &str) -> String {
    match cell {
        _ if cell == "0" || is_placeholder(cell) => String::new(),
        _ if cell.contains('.') => counted(cell).into_owned(),
        _ => cell.to_owned(),
    }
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
) -> Result<(Vec<Contact>, Vec<String>), ErrorBody> {
    let (mut contacts, mut extensions) = (Vec::new(), Vec::new());
    if matches!(channel, Channel::Phone | Channel::Fax) {
        for (number, extension) in phones(cell, numbering)? {
            let is_bare = !code.is_empty() && !number.starts_with(['+', '0']);
            let number = if is_bare { format!("+{code}{number}") } else { number };
            contacts.push(validation::contact(channel, &number, numbering)?);
            extensions.extend(extension);
        }
    } else {
        for address in entries(cell) {
            contacts.push(validation::contact(channel, address, numbering)?);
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
) -> Result<(Vec<Contact>, Vec<String>), ErrorBody> {
    let parts = cell.split(BETWEEN).map(str::trim).filter(|part| !part.is_empty());
    let contacts = parts.map(|part| validation::contact(channel, part, numbering));
    Ok((contacts.collect::<Result<_, _>>()?, Vec::new()))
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
            (tandem_sheets::cells::text("=\"007\""), account("1001.0"), account("1.50")),
            ("007".into(), "1001".into(), "1.50".into())
        );
    }
}
