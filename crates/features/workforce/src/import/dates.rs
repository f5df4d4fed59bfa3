//! The dates of a roster: whole ones, or numbered days under a title that names the month.

use jiff::civil::Date;
use tandem_protocol::error::ErrorBody;
use tandem_sheets::Table;

use super::errors;
use super::hours::numbers;

const YEARS: std::ops::Range<i16> = 2_000..2_999;

const MONTHS: &str =
    "january february march april may june july august september october november december";

/// A date with the year first, among any words: `2027-01-04 周一`.
pub(super) fn year_first(text: &str) -> Option<Date> {
    let [year, month, day] = values(text)[..] else { return None };
    date(year, month, day)
}

/// The preview asks about one that can be read in two ways.
pub(super) fn read(table: &Table, text: &str) -> Result<Date, ErrorBody> {
    let day =
        year_first(text).map_or_else(|| table.date_time(text).map(|(time, _)| time.date()), Ok)?;
    YEARS
        .contains(&day.year())
        .then_some(day)
        .ok_or_else(|| errors::shift_line_date(format_args!("{text:.40}")))
}

/// The day of a heading such as `7`, `7日` or `Mon 7`.
pub(super) fn day_number(heading: &str) -> Option<i16> {
    let [day @ 1..=31] = values(heading)[..] else { return None };
    let word = heading.replace(|character: char| !character.is_alphabetic(), "").to_lowercase();
    let weekdays = "monday tuesday wednesday thursday friday saturday sunday";
    let is_day = weekdays.split(' ').any(|name| name.starts_with(&word))
        || word.chars().all(|character| "日号周星期一二三四五六天".contains(character));
    is_day.then_some(day)
}

/// A day of the one month that the titles or the sheet's name give.
pub(super) fn in_month(table: &Table, day: i16) -> Result<Date, ErrorBody> {
    let titles = table.titles.iter().flat_map(|row| &row.cells).chain([&table.sheet]);
    let mut months = titles.filter_map(|text| match (&values(text)[..], named_month(text)) {
        (&[year], Some(month)) => date(year, month, 1),
        // "2027, week 3" names no month.
        (&[one, other], None) if text.contains('月') || text.split(' ').any(is_numeric_month) => {
            date(one.max(other), one.min(other), 1)
        }
        _ => None,
    });
    let first = months.next().filter(|first| months.all(|other| other == *first));
    let first = first.ok_or_else(errors::shift_line_month)?;
    date(first.year(), first.month().into(), day)
        .ok_or_else(|| errors::shift_line_date(format_args!("{}-{day}", first.strftime("%Y-%m"))))
}

fn is_numeric_month(word: &str) -> bool {
    numbers(word).len() == 2 && !word.contains(char::is_alphabetic)
}

fn values(text: &str) -> Vec<i16> {
    numbers(text).iter().map(|number| number.parse().unwrap_or(i16::MAX)).collect()
}

fn named_month(text: &str) -> Option<i16> {
    let text = text.to_lowercase();
    let words =
        text.split(|character: char| !character.is_alphabetic()).filter(|word| word.len() >= 3);
    let mut months = words
        .filter_map(|word| MONTHS.split(' ').zip(1..).find(|(name, _)| name.starts_with(word)));
    months.next().filter(|_| months.next().is_none()).map(|(_, month)| month)
}

fn date(year: i16, month: i16, day: i16) -> Option<Date> {
    let date = Date::new(year, month.try_into().ok()?, day.try_into().ok()?).ok();
    date.filter(|_| YEARS.contains(&year))
}
