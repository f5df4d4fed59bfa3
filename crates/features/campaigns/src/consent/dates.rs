//! Reads the dates in a consent value, to tell whether the consent has begun and whether it has ended.

use jiff::civil::Date;
use jiff::tz::Offset;
use tandem_sheets::cells::is_among;

const MONTHS: &str =
    "january february march april may june july august september october november december";

/// Words that may stand inside a date.
const JOINERS: &str = "st nd rd th of 年 月";

/// Words that make a date the end of a consent, and not the day on which it was given.
const EXPIRY: &str = "until till expires expiry expiration ends bis";
const EXPIRY_ZH: [&str; 3] = ["至", "到期", "截止"];

/// Words that do so only directly before a date.
const UP_TO: &str = "to through thru";

#[derive(Clone, Copy)]
enum Token {
    Number(i16),
    Month(i16),
    UpTo,
    Other,
}

/// Whether one of its dates has not begun anywhere on earth.
pub(super) fn has_future(text: &str) -> bool {
    dates(text).iter().any(|(date, _)| is_future(*date))
}

/// Whether it says until when something lasts.
pub(super) fn names_expiry(text: &str) -> bool {
    let text = text.to_lowercase();
    text.split(|sign: char| !sign.is_alphabetic()).any(|word| is_among(word, EXPIRY))
        || EXPIRY_ZH.iter().any(|word| text.contains(word))
}

/// Whether a consent with this text has begun and has not ended. An end that cannot be read may have passed.
pub(super) fn is_current(text: &str) -> bool {
    let mut dates = dates(text);
    let has_end = names_expiry(text) || dates.last().is_some_and(|(_, is_end)| *is_end);
    if has_end && !dates.pop().is_some_and(|(end, _)| is_future(end)) {
        return false;
    }
    !dates.iter().any(|(date, _)| is_future(*date))
}

fn is_future(date: Date) -> bool {
    date > today()
}

/// The latest date anywhere on earth.
pub(super) fn today() -> Date {
    Offset::constant(14).to_datetime(tandem_settings::clock::now()).date()
}

/// Each date, and whether it follows "to". If day and month can be swapped, it is the earlier reading.
fn dates(text: &str) -> Vec<(Date, bool)> {
    use Token::{Month, Number};
    if !text.contains(char::is_numeric) {
        return Vec::new();
    }
    let date = |year, month: i16, day: i16| {
        Date::new(year, month.try_into().ok()?, day.try_into().ok()?).ok()
    };
    let (tokens, mut found, mut at) = (tokens(text), Vec::new(), 0);
    while at < tokens.len() {
        let (read, length) = match tokens[at..] {
            [Number(year @ 1900..), Number(month) | Month(month), Number(day), ..]
            | [Number(day @ ..=31), Month(month), Number(year @ 1900..), ..]
            | [Month(month), Number(day @ ..=31), Number(year @ 1900..), ..] => {
                (date(year, month, day), 3)
            }
            [Number(one), Number(other), Number(year @ 1900..), ..] => {
                (date(year, one, other).into_iter().chain(date(year, other, one)).min(), 3)
            }
            [Month(month), Number(year @ 1900..), ..] => (date(year, month, 1), 2),
            _ => (None, 1),
        };
        let is_end = matches!(tokens[..at], [.., Token::UpTo]);
        found.extend(read.map(|date| (date, is_end)));
        at += if read.is_some() { length } else { 1 };
    }
    found
}

fn tokens(text: &str) -> Vec<Token> {
    let letters = Vec::from_iter(text.to_lowercase().chars());
    let class = |sign: &char| (sign.is_ascii_digit(), sign.is_alphabetic());
    letters
        .chunk_by(|one, other| class(one) == class(other))
        .filter(|run| class(&run[0]) != (false, false))
        .map(|run| run.iter().collect::<String>())
        .filter(|word| !is_among(word, JOINERS))
        .map(|word| token(&word))
        .collect()
}

fn token(word: &str) -> Token {
    let mut months = (1..).zip(MONTHS.split(' '));
    if let Ok(number @ ..=9999) = word.parse::<i16>() {
        Token::Number(number)
    } else if let Some((month, _)) = months.find(|(_, of)| word.len() >= 3 && of.starts_with(word))
    {
        Token::Month(month)
    } else if is_among(word, UP_TO) {
        Token::UpTo
    } else {
        Token::Other
    }
}
