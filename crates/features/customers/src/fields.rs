//! Checks the values of typed fields before the log, and gives each type one stored form.
//!
//! Callers check only values that change, so a value from before its field had this type stays as it is.

use tandem_protocol::error::ErrorBody;
use tandem_sheets::Table;
use tandem_sheets::cells::{is_among, is_digits, is_placeholder};
use tandem_store::matching::composed;
use tandem_store::words::folded;

use crate::command::Customer;
use crate::errors;
use crate::settings::{CustomerField, CustomerFieldType};

const YES: &str = "yes y true 1 1.0 ✓ ✔ √ 是 有 对 ja wahr oui vrai sí";
const NO: &str = "no n false 0 0.0 ✗ × 否 不是 无 没有 nein falsch non faux";

/// The label of the field with this key.
pub(crate) fn name_of<'a>(defined: &'a [CustomerField], key: &'a str) -> &'a str {
    defined.iter().find(|field| field.key() == key).map_or(key, |field| field.name.as_str())
}

/// Checks the values that a client has changed.
pub(crate) fn check(
    defined: &[CustomerField],
    customer: &mut Customer,
    before: &Customer,
) -> Result<(), ErrorBody> {
    for field in defined {
        if let Some(value) = customer.fields.get_mut(field.key())
            && before.fields.get(field.key()) != Some(&*value)
        {
            *value = read(field, value, None)?;
        }
    }
    Ok(())
}

/// Sets the field that a heading names. A cell without a value keeps what is stored.
pub(crate) fn import(
    defined: &[CustomerField],
    customer: &mut Customer,
    table: &Table,
    (heading, cell): (&str, &str),
) -> Result<(), ErrorBody> {
    if cell.trim().is_empty() {
        return Ok(());
    }
    let field = defined.iter().find(|field| field.is_called(heading));
    let key = field.map_or(heading, CustomerField::key);
    let is_changed = customer.fields.get(key).is_none_or(|old| old != cell);
    let value = match field.filter(|_| is_changed).map(|field| read(field, cell, Some(table))) {
        Some(Err(_)) if is_placeholder(cell) => return Ok(()),
        Some(value) => value?,
        None => cell.to_owned(),
    };
    customer.fields.insert(key.to_owned(), value);
    Ok(())
}

/// The stored form of a value. An import's table asks about values that can be read in two ways.
fn read(field: &CustomerField, written: &str, table: Option<&Table>) -> Result<String, ErrorBody> {
    let simple = |text: &str| folded(&composed(text)).collect::<String>();
    let (name, text, shown) = (&field.name, simple(written), format!("{written:.40}"));
    match field.kind {
        CustomerFieldType::Text => Ok(written.to_owned()),
        CustomerFieldType::Number => match (number(&text, '.'), number(&text, ',')) {
            (Some(point), Some(comma)) if point != comma => match has_decimal_point(&text, table) {
                Some(has_point) => Ok(if has_point { point } else { comma }),
                None => Err(errors::customer_field_number_ambiguous(name, shown)),
            },
            (point, comma) => {
                point.or(comma).ok_or_else(|| errors::customer_field_not_number(name, shown))
            }
        },
        CustomerFieldType::Date => {
            date(&text, table).ok_or_else(|| errors::customer_field_not_date(name, shown))
        }
        CustomerFieldType::YesNo if is_among(&text, YES) => Ok("yes".to_owned()),
        CustomerFieldType::YesNo if is_among(&text, NO) => Ok("no".to_owned()),
        CustomerFieldType::YesNo => Err(errors::customer_field_not_yes_no(name, shown)),
        CustomerFieldType::Choice => {
            let choice = field.choices.iter().find(|choice| simple(choice) == text);
            choice.cloned().ok_or_else(|| {
                errors::customer_field_not_choice(name, shown, field.choices.join(", "))
            })
        }
    }
}

/// Decides `1.234` and `1,234`. In the API, the first is the stored form.
fn has_decimal_point(text: &str, table: Option<&Table>) -> Option<bool> {
    let has_point = text.contains('.');
    let Some(table) = table else { return has_point.then_some(true) };
    let example = if has_point { "1.234" } else { "1,234" };
    let answer = table.ask("separator", example, ["thousands", "decimals"])?;
    Some((answer == "decimals") == has_point)
}

/// A number with this decimal mark. It stays text, so that no digit is rounded.
fn number(text: &str, mark: char) -> Option<String> {
    let is_unit = |character: char| character.is_whitespace() || "$€£¥￥元".contains(character);
    let text = text.trim_matches(is_unit);
    let sign = if text.starts_with(['-', '−']) { "-" } else { "" };
    let text = text.strip_prefix(['-', '−', '+']).unwrap_or(text).trim_matches(is_unit);
    let (whole, fraction) = text.split_once(mark).unwrap_or((text, "0"));
    let whole = if text.starts_with(mark) { "0" } else { whole };
    let groups = Vec::from_iter(
        whole.split(|character: char| character.is_whitespace() || ".,'’".contains(character)),
    );
    let is_grouped = groups[0].len() <= 3
        && !whole.starts_with('0')
        && groups[1..].iter().all(|group| group.len() == 3);
    let is_valid = (groups.len() == 1 || is_grouped)
        && groups.iter().all(|group| is_digits(group))
        && is_digits(fraction);
    let number = format!("{sign}{}.{}", groups.concat(), fraction.trim_end_matches('0'));
    is_valid.then(|| number.trim_end_matches('.').to_owned())
}

fn date(text: &str, table: Option<&Table>) -> Option<String> {
    // A birthday and the end of a contract would need different centuries for a year with two digits.
    text.split(|character: char| !character.is_ascii_digit()).find(|digits| digits.len() >= 4)?;
    let (time, _) = table.unwrap_or(&Table::default()).date_time(text).ok()?;
    Some(time.date().to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_read_as_people_write_them_and_never_guessed() {
        use CustomerFieldType::{Choice, Date, Number, YesNo};
        for (kind, writings, stored) in [
            (
                Number,
                "1234.5|1,234.50|1.234,5 €|1\u{202f}234,5|1'234.5|￥１２３４．５",
                Some("1234.5"),
            ),
            (Number, "-0,125|−.125|-$0.125", Some("-0.125")),
            (Number, "1000000|1,000,000|1.000.000|1000000.00", Some("1000000")),
            (Number, "1.234", Some("1.234")),
            (Number, "1,234|1.2.3|12 34|NaN|1e9|5%|-|.", None),
            (
                Date,
                "1965-05-17|17.5.1965|5/17/1965|1965年5月17日|May 17, 1965|19650517",
                Some("1965-05-17"),
            ),
            (Date, "17/5/65|3/4/1965|1965-02-30|1965|soon", None),
            (YesNo, "Yes|TRUE|是|1", Some("yes")),
            (YesNo, "N|否|0", Some("no")),
            (YesNo, "maybe", None),
            (Choice, "a+|Ａ＋", Some("A+")),
            (Choice, "A", None),
        ] {
            let field =
                CustomerField { kind, choices: vec!["A+".to_owned()], ..CustomerField::default() };
            for written in writings.split('|') {
                assert_eq!(read(&field, written, None).ok().as_deref(), stored, "{written}");
            }
        }
    }
}
