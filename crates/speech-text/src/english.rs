//! Values in American English.

use crate::value::{Quantity, Value, digits};

pub(crate) const MONTHS: [&str; 12] = [
    "January",
    "February",
    "March",
    "April",
    "May",
    "June",
    "July",
    "August",
    "September",
    "October",
    "November",
    "December",
];

pub(crate) const ONES: [&str; 20] = [
    "zero",
    "one",
    "two",
    "three",
    "four",
    "five",
    "six",
    "seven",
    "eight",
    "nine",
    "ten",
    "eleven",
    "twelve",
    "thirteen",
    "fourteen",
    "fifteen",
    "sixteen",
    "seventeen",
    "eighteen",
    "nineteen",
];

const TENS: [&str; 8] =
    ["twenty", "thirty", "forty", "fifty", "sixty", "seventy", "eighty", "ninety"];

const SCALES: [(u64, &str); 5] = [
    (1_000_000_000_000, "trillion"),
    (1_000_000_000, "billion"),
    (1_000_000, "million"),
    (1_000, "thousand"),
    (100, "hundred"),
];

/// The words of numbers, dates, times and amounts.
pub(crate) fn number_words() -> Vec<String> {
    let others = [
        "hundred", "thousand", "point", "oh", "and", "yuan", "dollars", "cents", "AM", "PM",
        "o'clock",
    ];
    let words = ONES.into_iter().chain(TENS).chain(others).chain(MONTHS).map(str::to_owned);
    words.chain((1..=20).chain([30]).map(ordinal)).collect()
}

/// The words for a value that follows the text `before`.
pub(crate) fn say(value: &Value<'_>, before: &str) -> String {
    match value {
        Value::Digits { plus, groups } => {
            let groups: Vec<_> = groups.iter().map(|group| spelled(group)).collect();
            format!("{}{}", if *plus { "plus " } else { "" }, groups.join(", "))
        }
        Value::Dotted(parts) => {
            parts.iter().map(|part| spelled(part)).collect::<Vec<_>>().join(" point ")
        }
        Value::Ordinal(n) => ordinal(*n),
        Value::Date { year: number, month, day } => {
            let (name, year) = (MONTHS[month - 1], number.map(year));
            match (day.map(ordinal), year) {
                (Some(day), Some(year)) => format!("{name} {day}, {year}"),
                (Some(day), None) if before.ends_with("the ") => format!("{day} of {name}"),
                (Some(word), None) | (None, Some(word)) => format!("{name} {word}"),
                (None, None) => name.to_owned(),
            }
        }
        Value::Time { hour, minute, second, has_period } => {
            time(*hour, *minute, *second, *has_period)
        }
        Value::Quantity(Quantity {
            sign: None,
            whole: n @ 1900..2100,
            fraction: "",
            scale: None,
            unit: None,
        }) if matches!(
            before.split_whitespace().next_back(),
            Some("in" | "In" | "since" | "until" | "year")
        ) =>
        {
            year(*n)
        }
        Value::Quantity(amount) => match amount.sign {
            Some('-') => format!("minus {}", quantity(amount)),
            Some(_) => format!("plus {}", quantity(amount)),
            None => quantity(amount),
        },
    }
}

fn quantity(&Quantity { whole, fraction, scale, unit, .. }: &Quantity<'_>) -> String {
    let counted =
        |n: u64, names: [&str; 2]| format!("{} {}", cardinal(n), names[usize::from(n != 1)]);
    if let Some(unit) = unit
        && let Some(names) = unit.cents
        && scale.is_none()
        && fraction.len() <= 2
    {
        return match (whole, format!("{fraction:0<2}").parse().unwrap_or(0)) {
            (_, 0) => counted(whole, unit.english),
            (0, cents) => counted(cents, names),
            (_, cents) => format!("{} and {}", counted(whole, unit.english), counted(cents, names)),
        };
    }
    let mut words = vec![cardinal(whole)];
    let has_fraction = !fraction.trim_matches('0').is_empty();
    if has_fraction || unit.is_none() && !fraction.is_empty() {
        words.push(format!("point {}", spelled(fraction)));
    }
    let is_plural = whole != 1 || has_fraction || scale.is_some();
    words.extend(
        scale
            .into_iter()
            .chain(unit.map(|unit| unit.english[usize::from(is_plural)]))
            .map(str::to_owned),
    );
    words.join(" ")
}

fn time(hour: u64, minute: u64, second: u64, has_period: bool) -> String {
    // 9:00 may be in the evening, but 0:30 and 17:00 say which half of the day they are in.
    let period = (has_period || !(1..=12).contains(&hour)).then_some(if hour % 24 < 12 {
        " AM"
    } else {
        " PM"
    });
    let minutes = match minute {
        0 if period.is_none() => " o'clock".to_owned(),
        0 => String::new(),
        _ => format!(" {}", two_digits(minute)),
    };
    let seconds = match second {
        0 => String::new(),
        1 => " and one second".to_owned(),
        _ => format!(" and {} seconds", cardinal(second)),
    };
    format!("{}{minutes}{}{seconds}", cardinal((hour + 11) % 12 + 1), period.unwrap_or_default())
}

fn year(year: u64) -> String {
    match (year / 100, year % 100) {
        (century, 0..10) if century.is_multiple_of(10) => cardinal(year),
        (century, 0) => format!("{} hundred", cardinal(century)),
        (century, rest) => format!("{} {}", cardinal(century), two_digits(rest)),
    }
}

fn two_digits(n: u64) -> String {
    if n < 10 { format!("oh {}", cardinal(n)) } else { cardinal(n) }
}

fn spelled(text: &str) -> String {
    digits(text).map(|digit| ONES[digit]).collect::<Vec<_>>().join(" ")
}

fn cardinal(n: u64) -> String {
    let (head, separator, rest) = match SCALES.iter().find(|(size, _)| n >= *size) {
        Some((size, name)) => (format!("{} {name}", cardinal(n / size)), ' ', n % size),
        None if n >= 20 => (TENS[n as usize / 10 - 2].to_owned(), '-', n % 10),
        None => return ONES[n as usize].to_owned(),
    };
    if rest == 0 { head } else { format!("{head}{separator}{}", cardinal(rest)) }
}

fn ordinal(n: u64) -> String {
    const ENDINGS: [(&str, &str); 8] = [
        ("one", "first"),
        ("two", "second"),
        ("three", "third"),
        ("five", "fifth"),
        ("eight", "eighth"),
        ("nine", "ninth"),
        ("twelve", "twelfth"),
        ("y", "ieth"),
    ];
    let words = cardinal(n);
    let irregular =
        ENDINGS.iter().find_map(|(end, new)| Some(format!("{}{new}", words.strip_suffix(end)?)));
    irregular.unwrap_or_else(|| format!("{words}th"))
}
