//! What is written with digits and read as words.

/// A value that `scan` has found.
#[derive(Debug)]
pub(crate) enum Value<'a> {
    /// Read digit by digit, with a pause after each group.
    Digits {
        plus: bool,
        groups: Vec<&'a str>,
    },
    /// A version or an IP address.
    Dotted(Vec<&'a str>),
    Ordinal(u64),
    /// The month is from 1 to 12.
    Date {
        year: Option<u64>,
        month: usize,
        day: Option<u64>,
    },
    /// `has_period` says that the hour was written with AM or PM.
    Time {
        hour: u64,
        minute: u64,
        second: u64,
        has_period: bool,
    },
    Quantity(Quantity<'a>),
}

/// A number, possibly with a unit.
#[derive(Debug)]
pub(crate) struct Quantity<'a> {
    /// `-` or `+`.
    pub(crate) sign: Option<char>,
    pub(crate) whole: u64,
    /// The digits after the point.
    pub(crate) fraction: &'a str,
    /// As in "1.5 million" and "1.5万".
    pub(crate) scale: Option<&'a str>,
    pub(crate) unit: Option<&'static Unit>,
}

/// A unit or a currency.
#[derive(Debug)]
pub(crate) struct Unit {
    pub(crate) symbols: &'static [&'static str],
    /// Singular and plural.
    pub(crate) english: [&'static str; 2],
    pub(crate) chinese: &'static str,
    /// The English name of a currency's hundredth.
    pub(crate) cents: Option<[&'static str; 2]>,
}

const fn unit(
    symbols: &'static [&'static str],
    english: [&'static str; 2],
    chinese: &'static str,
) -> Unit {
    Unit { symbols, english, chinese, cents: None }
}

const CENTS: Option<[&str; 2]> = Some(["cent", "cents"]);

pub(crate) const PERCENT: &str = "百分之";
pub(crate) const YUAN: &str = "元";

/// Where one symbol begins another, the longer one comes first.
pub(crate) static UNITS: &[Unit] = &[
    unit(&["¥", "CNY", "RMB", "元", "yuan"], ["yuan", "yuan"], YUAN),
    Unit { cents: CENTS, ..unit(&["$", "USD", "dollars"], ["dollar", "dollars"], "美元") },
    Unit { cents: CENTS, ..unit(&["€", "EUR", "euros"], ["euro", "euros"], "欧元") },
    Unit { cents: Some(["penny", "pence"]), ..unit(&["£", "GBP"], ["pound", "pounds"], "英镑") },
    unit(&["%"], ["percent", "percent"], PERCENT),
    unit(&["℃", "°C"], ["degree Celsius", "degrees Celsius"], "摄氏度"),
    unit(&["℉", "°F"], ["degree Fahrenheit", "degrees Fahrenheit"], "华氏度"),
    unit(&["°"], ["degree", "degrees"], "度"),
    unit(&["km/h"], ["kilometer per hour", "kilometers per hour"], "公里每小时"),
    unit(&["m/s"], ["meter per second", "meters per second"], "米每秒"),
    unit(&["km"], ["kilometer", "kilometers"], "公里"),
    unit(&["cm"], ["centimeter", "centimeters"], "厘米"),
    unit(&["mm"], ["millimeter", "millimeters"], "毫米"),
    unit(&["kg"], ["kilogram", "kilograms"], "公斤"),
    unit(&["kWh"], ["kilowatt hour", "kilowatt hours"], "千瓦时"),
];

/// The values of ASCII digits.
pub(crate) fn digits(text: &str) -> impl Iterator<Item = usize> {
    text.chars().filter_map(|c| c.to_digit(10)).map(|digit| digit as usize)
}
