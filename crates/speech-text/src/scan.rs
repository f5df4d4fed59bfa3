//! Finds numbers, dates, times, amounts and telephone numbers in a text, and replaces them with words.

use std::sync::LazyLock;

use regex_lite::{Captures, Regex};

use crate::identifiers::is_named;
use crate::service_numbers::is_dialled;
use crate::value::{Quantity, UNITS, Unit, Value};
use crate::{Language, chinese, english, is_han};

/// A bare number with more digits is an identifier, and is read digit by digit.
const BARE_DIGITS_MAX: usize = 4;

/// Any number with more digits is read digit by digit.
const NUMBER_DIGITS_MAX: usize = 15;

/// Reads a match, given the text before and after it. `None` leaves it to the next rule.
type Read = for<'a> fn(&Captures<'a>, &str, &str) -> Option<Value<'a>>;

/// The first rule that fits wins.
static RULES: LazyLock<Vec<(Regex, Read)>> = LazyLock::new(|| {
    let month = english::MONTHS.map(|name| format!(r"{name}|{}\b\.?", &name[..3])).join("|");
    let (day, year) = (r"(?<day>\d\d?)(?:st|nd|rd|th)?", r"(?<year>\d{4})");
    let period = r"(?: ?(?<period>[AaPp])(?:\.[Mm]\.|[Mm]\b))";
    let rules: [(&str, Read); 13] = [
        (&format!(r"{year}[-/.](?<month>\d\d?)[-/.](?<day>\d\d?)(?:T|\b)"), date),
        (&format!(r"(?<month>{month}) {day}\b(?:,? {year})?"), date),
        (&format!(r"(?<month>{month}),? {year}"), date),
        (&format!(r"{day} (?:of )?(?<month>{month})\b(?:,? {year})?"), date),
        (&format!(r"(?<hour>\d\d?)[:：](?<minute>\d\d)(?::(?<second>\d\d))?{period}?"), time),
        (&format!(r"(?<hour>\d\d?){period}"), time),
        (r"(\d{1,9})(?:st|nd|rd|th)\b", |found, _, _| found[1].parse().ok().map(Value::Ordinal)),
        (r"\+\d{1,3}(?:[- ]?\(\d+\))?(?:[- ]?\d){7,}|\(\d{2,4}\) ?\d{3,4}[- ]?\d{4}", grouped),
        (r"\d{3,4}(?: \d{3,4}){2,}|\d+(?:[-/]\d+){2,}", grouped),
        (r"(\d+)-(\d+)", pair),
        (r"\d+(?:\.\d+){2,}", |found, _, _| Some(Value::Dotted(whole(found).split('.').collect()))),
        (
            concat!(
                r"(?<sign>[-+])?(?:(?<currency>[¥$€£]|CNY|RMB|USD|EUR|GBP) ?(?<inner>-)?)?",
                r"(?<whole>\d{1,3}(?:,\d{3})+|\d+)(?:\.(?<fraction>\d+))?",
                r"(?: ?(?<scale>万亿|万|亿|(?:thousand|million|billion|trillion)\b))?",
            ),
            quantity,
        ),
        (r"\d+", bare),
    ];
    let compile = |pattern| Regex::new(&format!("^(?:{pattern})")).expect("the rules are valid");
    rules.into_iter().map(|(pattern, read)| (compile(pattern), read)).collect()
});

/// What joins the two ends of a range.
static RANGE: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r"^( ?[-~–—] ?)[-¥$€£]?\d").expect("the pattern is valid"));

/// The text with its numbers, dates, times, amounts and telephone keys written as words.
#[must_use]
pub fn normalize(text: &str, language: Language) -> String {
    let text: String = text.chars().map(narrow).collect();
    let mut out = String::new();
    let mut at = 0;
    while let Some(c) = text[at..].chars().next() {
        let (before, rest) = text.split_at(at);
        let Some((value, length)) = value_at(before, rest) else {
            at += other(c, (before, &rest[c.len_utf8()..]), language, &mut out);
            continue;
        };
        at += length;
        let after = &text[at..];
        match language {
            Language::Chinese => out += &chinese::say(&value, before, after),
            Language::English => push_words(&english::say(&value, before), after, &mut out),
        }
        if let Some(range) = RANGE.captures(after).filter(|_| !is_spelled(before, rest)) {
            at += range[1].len();
            out += match (&value, language) {
                (Value::Digits { .. }, _) => ", ",
                (_, Language::Chinese) => "到",
                (_, Language::English) => " to ",
            };
        }
    }
    out
}

/// Whether a digit stands alone before a dash, as in a spelled `1 2 - 3`.
fn is_spelled(before: &str, rest: &str) -> bool {
    let last = before.trim_end().rsplit(' ').next().unwrap_or_default();
    let is_in_row = last.len() == 1
        || rest
            .as_bytes()
            .get(5..7)
            .is_some_and(|next| next[0] == b' ' && next[1].is_ascii_digit());
    rest.get(1..4) == Some(" - ") && is_in_row
}

/// Full-width digits, letters and signs as ASCII. Chinese punctuation stays.
fn narrow(c: char) -> char {
    match c {
        '０'..='９'
        | 'Ａ'..='Ｚ'
        | 'ａ'..='ｚ'
        | '＃'
        | '＄'
        | '％'
        | '＊'
        | '＋'
        | '－'
        | '～' => char::from_u32(u32::from(c) - 0xFEE0).unwrap_or(c),
        '￥' => '¥',
        '−' => '-',
        _ => c,
    }
}

/// The value with which `rest` begins, and its length.
fn value_at<'a>(before: &str, rest: &'a str) -> Option<(Value<'a>, usize)> {
    let begins_word = !before.ends_with(|c: char| c.is_ascii_alphanumeric());
    if !rest.starts_with(|c: char| {
        c.is_ascii_digit()
            || "¥$€£".contains(c)
            || begins_word && (c.is_ascii_uppercase() || "+-(".contains(c))
    }) {
        return None;
    }
    RULES.iter().find_map(|(pattern, read)| {
        let found = pattern.captures(rest)?;
        let after = &rest[found[0].len()..];
        if after.starts_with(|c: char| c.is_ascii_digit()) && !found[0].ends_with('T') {
            return None;
        }
        let value = read(&found, before, after)?;
        let has_suffix = matches!(value, Value::Quantity(_)) && found.name("currency").is_none();
        let suffix = unit_at(after).filter(|_| has_suffix).map_or(0, |(_, length)| length);
        Some((value, found[0].len() + suffix))
    })
}

/// The unit with which a text begins, and its length.
fn unit_at(text: &str) -> Option<(&'static Unit, usize)> {
    UNITS.iter().find_map(|unit| {
        let rest = unit
            .symbols
            .iter()
            .find_map(|symbol| text.trim_start_matches(' ').strip_prefix(symbol))?;
        // In "2 $5 notes", the symbol belongs to the next number.
        (!rest.starts_with(|c: char| c.is_ascii_alphanumeric()))
            .then_some((unit, text.len() - rest.len()))
    })
}

fn whole<'a>(found: &Captures<'a>) -> &'a str {
    found.get(0).map_or("", |all| all.as_str())
}

fn number(found: &Captures<'_>, name: &str) -> Option<u64> {
    found.name(name)?.as_str().parse().ok()
}

fn date<'a>(found: &Captures<'a>, _: &str, _: &str) -> Option<Value<'a>> {
    let name = found["month"].trim_end_matches('.');
    let named = || english::MONTHS.iter().position(|month| month.starts_with(name)).map(|n| n + 1);
    let (month, day) = (name.parse().ok().or_else(named)?, number(found, "day"));
    let is_valid = (1..=12).contains(&month) && day.is_none_or(|day| (1..=31).contains(&day));
    is_valid.then_some(Value::Date { year: number(found, "year"), month, day })
}

fn time<'a>(found: &Captures<'a>, _: &str, _: &str) -> Option<Value<'a>> {
    let [hour, minute, second] =
        ["hour", "minute", "second"].map(|name| number(found, name).unwrap_or(0));
    let period = found.name("period").map(|period| period.as_str()).filter(|_| hour <= 12);
    let hour = period.map_or(hour, |period| hour % 12 + if "Pp".contains(period) { 12 } else { 0 });
    (hour <= 24 && minute < 60 && second < 60).then_some(Value::Time {
        hour,
        minute,
        second,
        has_period: period.is_some(),
    })
}

fn grouped<'a>(found: &Captures<'a>, _: &str, _: &str) -> Option<Value<'a>> {
    let written = whole(found).split(|c: char| !c.is_ascii_digit());
    let groups = written.filter(|group| !group.is_empty()).flat_map(groups).collect();
    Some(Value::Digits { plus: found[0].starts_with('+'), groups })
}

/// Two numbers with a hyphen are a range, unless they look like a telephone number or an identifier.
fn pair<'a>(found: &Captures<'a>, before: &str, after: &str) -> Option<Value<'a>> {
    let (from, to) = (&found[1], &found[2]);
    let is_round = from.ends_with('0') && to.ends_with('0') && to.len() <= from.len() + 1;
    let is_range = from.len() + to.len() < 7 || is_round || is_counted(after);
    if is_range
        && !from.starts_with("00")
        && !before.ends_with('-')
        && (from.len() < 3 || !from.starts_with('0'))
    {
        return None;
    }
    grouped(found, before, after)
}

fn quantity<'a>(found: &Captures<'a>, before: &str, after: &str) -> Option<Value<'a>> {
    let part = |name| found.name(name).map(|part| part.as_str());
    let (written, fraction, scale) = (part("whole")?, part("fraction"), part("scale"));
    let sign = part("sign").or(part("inner")).and_then(|sign| sign.chars().next());
    let unit = unit_at(part("currency").unwrap_or(after)).map(|(unit, _)| unit);
    let is_amount =
        unit.is_some() || fraction.is_some() || scale.is_some() || written.contains(',');
    let follows_letter = before.trim_end_matches('-').ends_with(|c: char| c.is_ascii_alphabetic());
    // 01月 and 05分 are numbers, but 007号 is not.
    let is_identifier = if written.len() > 1 && written.starts_with('0') {
        written.len() > 2 || !after.trim_start().starts_with(['月', '日', '时', '点', '分', '秒'])
    } else if follows_letter {
        written.len() > 2
    } else {
        written.len() > BARE_DIGITS_MAX && sign != Some('-') && !is_counted(after)
            || sign.is_none()
                && (is_dialled(written, before, after) || is_named(written, before, after))
    };
    let digits = written.replace(',', "");
    if digits.len() > NUMBER_DIGITS_MAX || is_identifier && !is_amount {
        return None;
    }
    let fraction = fraction.unwrap_or_default();
    Some(Value::Quantity(Quantity { sign, whole: digits.parse().ok()?, fraction, scale, unit }))
}

/// Whether the text after a number says what it counts.
pub(crate) fn is_counted(after: &str) -> bool {
    const COUNTED: [&str; 9] =
        ["points", "people", "shares", "miles", "times", "calls", "degrees", "pounds", "items"];
    let word = after.trim_start();
    unit_at(after).is_some()
        || chinese::is_measure(word)
        || COUNTED.iter().any(|noun| word.starts_with(noun))
}

fn bare<'a>(found: &Captures<'a>, _: &str, _: &str) -> Option<Value<'a>> {
    Some(Value::Digits { plus: false, groups: groups(whole(found)) })
}

/// Splits digits as people say them: up to six in one go, and more in threes and fours, such as 3-4-4.
pub(crate) fn groups(mut digits: &str) -> Vec<&str> {
    if digits.len() <= 6 {
        return vec![digits];
    }
    let mut groups = Vec::new();
    while !digits.is_empty() {
        let (group, rest) = digits.split_at(if digits.len().is_multiple_of(4) { 4 } else { 3 });
        groups.push(group);
        digits = rest;
    }
    groups
}

/// Writes a character that begins no value, and returns how many bytes it has read.
fn other(c: char, (before, after): (&str, &str), language: Language, out: &mut String) -> usize {
    let joins = |c: char| c.is_ascii_alphanumeric() || c == '*';
    let is_alone = !before.ends_with(joins) && !after.starts_with(joins);
    let is_spelled = before.ends_with(' ') && after.starts_with(' ');
    let names = match c {
        '#' if after.starts_with(|c: char| c.is_ascii_digit()) => Some(("number", "")),
        '#' if is_alone => Some(("pound", "井号")),
        '*' if is_alone => Some(("star", "星号")),
        '+' => Some(("plus", "加")),
        '&' => Some(("and", "和")),
        '.' if is_spelled => Some(("point", "点")),
        '-' if is_spelled => Some((",", "，")),
        _ => None,
    };
    match (names, language) {
        (Some((name, _)), Language::English) => push_words(name, after, out),
        (Some((_, name)), Language::Chinese) if after.trim_start().starts_with('号') => {
            *out += name.trim_end_matches('号');
        }
        (Some((_, name)), Language::Chinese) => *out += name,
        // Writers put spaces around numbers, but 第 3 位 is one word.
        (None, Language::Chinese)
            if c == ' ' && (before.ends_with(is_han) || after.starts_with(is_han)) => {}
        (None, _) => out.push(c),
    }
    c.len_utf8()
}

/// Writes English words apart from their neighbours.
fn push_words(words: &str, after: &str, out: &mut String) {
    if out.ends_with(char::is_alphanumeric) {
        out.push(' ');
    }
    *out += words;
    if after.starts_with(char::is_alphanumeric) {
        out.push(' ');
    }
}
