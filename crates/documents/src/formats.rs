//! A cell of Excel as people see it, by the usual formats (ECMA-376 part 1 §18.8.31). Under any other
//! format a number has all its digits, and a day is as in ISO 8601.

use calamine::{Data, ExcelDateTime, NumberFormat};

/// Formats below it are built in, and show days as the reader's country does.
const FIRST_OWN_FORMAT: u32 = 164;

pub(crate) fn shown(cell: &Data, format: Option<&NumberFormat>) -> String {
    let code = format.map_or("", |format| format.format_code.as_str());
    let code = if code.len() > 255 { "" } else { code };
    let is_own =
        format.and_then(|format| format.format_id).is_some_and(|id| id >= FIRST_OWN_FORMAT);
    match cell {
        Data::Empty => String::new(),
        Data::String(text) | Data::DateTimeIso(text) | Data::DurationIso(text) => text.clone(),
        Data::Int(whole) => number(*whole as f64, code),
        Data::Float(value) => number(*value, code),
        Data::Bool(is) => is.to_string().to_uppercase(),
        Data::DateTime(at) => chinese_day(at, code).filter(|_| is_own).unwrap_or_else(|| time(at)),
        Data::Error(error) => error.to_string(),
    }
}

/// The letters of the first section of a format, and whether each stands for itself.
fn letters(code: &str) -> Vec<(char, bool)> {
    let (mut all, mut rest) = (Vec::new(), code.chars());
    while let Some(letter) = rest.next() {
        match letter {
            ';' => break,
            '"' => all.extend(rest.by_ref().take_while(|c| *c != '"').map(|c| (c, true))),
            '\\' => all.extend(rest.next().map(|c| (c, true))),
            '_' | '*' => drop(rest.next()),
            '[' => {
                let inner: String = rest.by_ref().take_while(|c| *c != ']').collect();
                let currency = inner.strip_prefix('$').unwrap_or_default().chars();
                all.extend(currency.take_while(|c| *c != '-').map(|c| (c, true)));
            }
            _ => all.push((letter, false)),
        }
    }
    all
}

fn number(value: f64, code: &str) -> String {
    // Excel has 15 digits, and so shows 0.1 + 0.2 as 0.3.
    let exact = |value: f64| format!("{value:.14e}").parse().unwrap_or(value);
    let letters = letters(code);
    let is_digit = |letter: &(char, bool)| matches!(letter, ('0' | '#' | '?', false));
    let ends = letters.iter().position(is_digit).zip(letters.iter().rposition(is_digit));
    let text = |part: &[(char, bool)]| part.iter().map(|(letter, _)| letter).collect::<String>();
    let is_usual = |(first, last): &(usize, usize)| {
        text(&letters[*first..=*last]).chars().all(|letter| "0#,.".contains(letter))
            && letters.get(last + 1) != Some(&(',', false))
            && !code.contains(['<', '>', '='])
    };
    let Some((first, last)) = ends.filter(is_usual) else {
        return if value.fract() == 0.0 { value } else { exact(value) }.to_string();
    };
    let pattern = text(&letters[first..=last]);
    let (whole, fraction) = pattern.split_once('.').unwrap_or((&pattern, ""));
    let places = fraction.len().min(15);
    let scale = 10_f64.powi(places as i32);
    let percent = if letters.contains(&('%', false)) { 100.0 } else { 1.0 };
    let scaled = value.abs() * percent * scale;
    let rounded = if scaled.fract() == 0.0 { scaled } else { exact(scaled).round() } / scale;
    let digits = format!("{rounded:.places$}");
    let (left, right) = digits.split_once('.').unwrap_or((&digits, ""));
    let mut out = format!("{left:0>width$}", width = whole.matches('0').count());
    if whole.contains(',') {
        (1..out.len()).rev().skip(2).step_by(3).for_each(|place| out.insert(place, ','));
    }
    let kept =
        right.trim_end_matches('0').len().max(fraction.matches('0').count()).min(right.len());
    if kept > 0 {
        out = format!("{out}.{}", &right[..kept]);
    }
    let sign = if value < 0.0 && rounded > 0.0 { "-" } else { "" };
    format!("{sign}{}{out}{}", text(&letters[..first]), text(&letters[last + 1..]))
}

/// Such as 2026年5月 and 5月1日, which leave out what does not matter.
fn chinese_day(at: &ExcelDateTime, code: &str) -> Option<String> {
    let (year, month, day, ..) = at.to_ymd_hms_milli();
    let parts = [(year, '年'), (month.into(), '月'), (day.into(), '日')];
    let shown = parts.iter().filter(|(_, unit)| code.contains(*unit));
    let text: String = shown.map(|(number, unit)| format!("{number}{unit}")).collect();
    (code.contains('月') && !code.contains(['h', 'H'])).then_some(text)
}

fn time(at: &ExcelDateTime) -> String {
    let clock = |seconds: u64| {
        let minutes = format!("{:02}:{:02}", seconds / 3_600, seconds / 60 % 60);
        if seconds.is_multiple_of(60) { minutes } else { format!("{minutes}:{:02}", seconds % 60) }
    };
    let seconds = (at.as_f64() * 86_400.0).round() as u64;
    // A timetable has 24:00 and 24:30, which are no days of 1900.
    if at.is_duration() || at.as_f64() < 2.0 {
        return clock(seconds);
    }
    let (year, month, day, ..) = at.to_ymd_hms_milli();
    match seconds % 86_400 {
        0 => format!("{year:04}-{month:02}-{day:02}"),
        seconds => format!("{year:04}-{month:02}-{day:02} {}", clock(seconds)),
    }
}
