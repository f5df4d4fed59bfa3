//! A cell of Excel as people see it, by the usual formats (ECMA-376 part 1 §18.8.31). Under any other
//! format a number has all its digits, and a day is as in ISO 8601.

use calamine::{Data, ExcelDateTime};

use super::Cell;

/// A value under the format with this id. Files leave out the `code` of built-in formats.
pub(super) fn cell(data: &Data, id: u32, code: &str) -> Cell {
    let code =
        if ["", "General"].contains(&code) || code.len() > 255 { built_in(id) } else { code };
    let of_number = |value| Cell::new(number(value, code).trim(), &plain_number(value, code));
    match data {
        Data::Empty => Cell::default(),
        Data::String(text) | Data::DurationIso(text) => Cell::new(text, text),
        Data::DateTimeIso(text) => Cell::new("", text.trim_end_matches("T00:00:00")),
        Data::Int(whole) => of_number(*whole as f64),
        Data::Float(value) => of_number(*value),
        Data::Bool(is) => Cell::new(&is.to_string().to_uppercase(), &is.to_string()),
        Data::DateTime(at) => {
            let iso = time(at);
            let seconds = if iso.len() == "2026-12-24 08:00".len() { ":00" } else { "" };
            Cell::new(chinese_day(at, code).as_ref().unwrap_or(&iso), &format!("{iso}{seconds}"))
        }
        Data::Error(error) => Cell::error(&error.to_string()),
    }
}

/// ECMA-376 part 1 §18.8.30, with the dates of mainland China.
fn built_in(id: u32) -> &'static str {
    match id {
        1 => "0",
        2 => "0.00",
        3 | 37 | 38 => "#,##0",
        4 | 39 | 40 => "#,##0.00",
        9 => "0%",
        10 => "0.00%",
        11 => "0.00E+00",
        31 => "yyyy年m月d日",
        57 => "yyyy年m月",
        58 => "m月d日",
        _ => "",
    }
}

/// Excel has 15 digits, and so shows 0.1 + 0.2 as 0.3.
fn exact(value: f64) -> f64 {
    format!("{value:.14e}").parse().unwrap_or(value)
}

/// All digits, or an exponent if some are lost: Excel keeps 15, and only 6 of a long number that went through CSV.
pub(super) fn plain_number(value: f64, code: &str) -> String {
    if value >= 1e15 || code.contains("E+") && value >= 1e10 && value % 1e5 == 0.0 {
        return format!("{:E}", exact(value)).replace('E', "E+");
    }
    exact(value).to_string()
}

/// A whole number in a pattern such as `000-0000`. The first place takes any further digits.
fn grouped(value: f64, letters: &[(char, bool)]) -> Option<String> {
    let is_place = |letter: &(char, bool)| matches!(letter, ('0' | '#', false));
    let is_pattern = letters.iter().all(|of| of.1 || "0#-() +".contains(of.0));
    let first = letters
        .iter()
        .position(is_place)
        .filter(|_| is_pattern && value >= 0.0 && value.fract() == 0.0)?;
    let (mut digits, mut text) = (value.to_string(), String::new());
    for (at, letter) in letters.iter().enumerate().rev() {
        let padding = (letter.0 == '0').then_some('0');
        text.extend(if is_place(letter) { digits.pop().or(padding) } else { Some(letter.0) });
        if at == first {
            text.extend(digits.chars().rev());
        }
    }
    Some(text.chars().rev().collect())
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
        let pattern = grouped(value, &letters).filter(|_| !code.contains(['<', '>', '=']));
        return pattern.unwrap_or_else(|| match letters.contains(&('%', false)) {
            true => format!("{}%", exact(value * 100.0)),
            false => exact(value).to_string(),
        });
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
