//! Digits that a spreadsheet has taken for a quantity. Guesses none that it has lost.

use std::borrow::Cow;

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
    let parts = cell.split_once(['e', 'E']).and_then(|(number, power)| {
        let (whole, rest) = number.split_once('.')?;
        Some((whole, rest, power.trim_start_matches('+').parse::<usize>().ok()?))
    });
    match parts {
        Some((whole, rest, power))
            if rest.len() == power && is_digits(whole) && is_digits(rest) =>
        {
            format!("{whole}{rest}").into()
        }
        Some(_) | None => cell.into(),
    }
}
