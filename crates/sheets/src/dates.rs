//! Dates and times as other systems export them. A date that can be read in two ways is asked about, once for the file.

use jiff::ToSpan as _;
use jiff::civil::{Date, DateTime, Time, date};
use jiff::tz::{Offset, TimeZone};
use tandem_protocol::error::ErrorBody;
use tandem_store::words::narrow;

use crate::cells::{counted, is_among, is_digits, is_placeholder};
use crate::{Fault, Meaning, Row, Table, errors};

const TOPIC: &str = "date-order";

/// The places of the year, the month and the day.
const ORDERS: [(&str, [usize; 3]); 3] =
    [("day-first", [2, 1, 0]), ("month-first", [2, 0, 1]), ("year-first", [0, 1, 2])];

const MONTHS: &str =
    "january february march april may june july august september october november december";

/// Words in a date that do not change it.
const FILLERS: &str = "t at st nd rd th 年 月 日 mon tue wed thu fri sat sun monday tuesday wednesday thursday friday saturday sunday";

/// The start of 1980. Other systems write earlier dates where they have none.
const EARLIEST_MS: i64 = 315_532_800_000;

/// The zone of times that name none, and the present in Unix milliseconds.
#[derive(Clone, Debug)]
pub struct Clock {
    pub zone: TimeZone,
    pub now: i64,
}

impl Default for Clock {
    fn default() -> Self {
        Self { zone: TimeZone::UTC, now: 0 }
    }
}

impl Table {
    /// The time in a row's cell, in Unix milliseconds, which must be between 1980 and now. None if the cell is empty.
    pub fn past_time(
        &self,
        row: &Row,
        meaning: Meaning,
        clock: &Clock,
    ) -> Result<Option<i64>, Fault> {
        let cell = self.cell(row, meaning);
        let Some(column) = self.column(meaning).filter(|_| !is_placeholder(cell)) else {
            return Ok(None);
        };
        let (time, zone) = self.date_time(cell).map_err(|error| Fault::at(column, error))?;
        let time = zone.as_ref().unwrap_or(&clock.zone).to_ambiguous_timestamp(time).compatible();
        match time.map(|time| time.as_millisecond()) {
            Ok(ms) if (EARLIEST_MS..=clock.now).contains(&ms) => Ok(Some(ms)),
            _ => Err(Fault::at(column, errors::cell_date_not_past(format_args!("{cell:.40}")))),
        }
    }

    /// A date with its time or else midnight, and its zone if it names one.
    pub fn date_time(&self, cell: &str) -> Result<(DateTime, Option<TimeZone>), ErrorBody> {
        let text = String::from_iter(cell.chars().map(narrow).flat_map(char::to_lowercase));
        if let Some(time) = serial(&text) {
            return Ok((time, None));
        }
        let invalid = || errors::cell_date_invalid(format_args!("{cell:.40}"));
        let (day, time, zone) = split(&text).ok_or_else(invalid)?;
        let (dates, is_explicit) = readings(day).ok_or_else(invalid)?;
        let (_, mut date) = *dates.first().ok_or_else(invalid)?;
        // An answer also holds for dates with one reading, so that a wrong answer or a mixed file is noticed.
        if dates.iter().any(|(_, other)| *other != date)
            || !is_explicit && self.questions.answer(TOPIC).is_some()
        {
            let order =
                self.questions.ask(TOPIC, TOPIC.to_owned(), cell, ORDERS.map(|(name, _)| name));
            let chosen = dates.iter().find(|(name, _)| Some(*name) == order.as_deref());
            date = chosen.ok_or_else(|| errors::cell_date_order(format_args!("{cell:.40}")))?.1;
        }
        Ok((date.to_datetime(time), zone))
    }
}

/// Whether it can be read as a day of this century or the last.
pub(crate) fn is_date(text: &str) -> bool {
    readings(text)
        .is_some_and(|(dates, _)| dates.iter().any(|(_, date)| (1900..2100).contains(&date.year())))
}

/// A spreadsheet's count of days, from 1982 to 2091.
fn serial(text: &str) -> Option<DateTime> {
    let days = text.parse::<f64>().ok().filter(|days| (30_000.0..70_000.0).contains(days))?;
    let seconds = (days * 86_400.0).round() as i64;
    date(1899, 12, 30).to_datetime(Time::midnight()).checked_add(seconds.seconds()).ok()
}

/// The text of the date, the time and the zone.
fn split(text: &str) -> Option<(&str, Time, Option<TimeZone>)> {
    let Some((before, _)) = text.split_once(':') else {
        return Some((text, Time::midnight(), None));
    };
    let (day, rest) =
        text.split_at(before.trim_end_matches(|letter: char| letter.is_ascii_digit()).len());
    let end = rest.find(|letter: char| !letter.is_ascii_digit() && !":.".contains(letter));
    let (clock, suffix) = rest.split_at(end.unwrap_or(rest.len()));
    let mut numbers = clock.split('.').next()?.split(':').map(|number| number.parse::<i8>().ok());
    let (mut hour, minute, second) =
        (numbers.next()??, numbers.next()??, numbers.next().unwrap_or(Some(0))?);
    let suffix = suffix.replace(|letter: char| letter == '.' || letter.is_whitespace(), "");
    let (mut day, mut zone) = (day.trim_end(), suffix.as_str());
    for (english, chinese, hours) in [("am", "上午", 0), ("pm", "下午", 12)] {
        if zone.starts_with(english) || day.ends_with(chinese) {
            (day, zone) = (day.trim_end_matches(chinese), zone.trim_start_matches(english));
            hour = (hour <= 12).then_some(hour % 12 + hours)?;
        }
    }
    let zone = if zone.is_empty() { None } else { Some(offset(zone)?.to_time_zone()) };
    Some((day, Time::new(hour, minute, second, 0).ok()?, zone))
}

/// Abbreviations such as CST stand for several zones, and are refused.
fn offset(text: &str) -> Option<Offset> {
    let text = ["z", "utc", "gmt"].iter().find_map(|name| text.strip_prefix(name)).unwrap_or(text);
    if text.is_empty() {
        return Some(Offset::UTC);
    }
    let digits = text.strip_prefix(['+', '-'])?.replace(':', "");
    let number = i32::from(digits.parse::<u16>().ok()?);
    let minutes = if digits.len() <= 2 { 60 * number } else { number / 100 * 60 + number % 100 };
    Offset::from_seconds(if text.starts_with('-') { -60 } else { 60 } * minutes).ok()
}

/// The valid readings of a date by their order, and whether its form shows the order.
fn readings(text: &str) -> Option<(Vec<(&'static str, Date)>, bool)> {
    let text = counted(text);
    let letters = Vec::from_iter(text.chars());
    let runs = letters.chunk_by(|one, next| {
        (one.is_ascii_digit(), one.is_alphabetic()) == (next.is_ascii_digit(), next.is_alphabetic())
    });
    let words = runs.filter(|run| run[0].is_alphanumeric()).map(String::from_iter);
    let mut parts = Vec::from_iter(words.filter(|word| !is_among(word, FILLERS)));
    if let [compact] = &parts[..]
        && compact.len() == 8
        && is_digits(compact)
    {
        parts = [0..4, 4..6, 6..8].map(|range| compact[range].to_owned()).to_vec();
    }
    let parts: [String; 3] = parts.try_into().ok()?;
    let is_dotted = text.matches('.').count() == 2 && parts[2].len() == 4 && is_digits(&parts[0]);
    let dates = ORDERS[..if is_dotted { 1 } else { 3 }].iter().filter_map(|(name, places)| {
        let [year, month, day] = places.map(|place| parts[place].as_str());
        let named = (1..)
            .zip(MONTHS.split(' '))
            .find(|(_, name)| month.len() >= 3 && name.starts_with(month));
        let month = named.map(|(number, _)| number).or(month.parse().ok())?;
        // Two digits stand for 1969 to 2068, as in POSIX strptime.
        let year = match (year.len(), year.parse::<i16>().ok()?) {
            (2, year) => year + if year < 69 { 2000 } else { 1900 },
            (4, year) => year,
            _ => return None,
        };
        Some((*name, Date::new(year, month, day.parse().ok()?).ok()?))
    });
    Some((
        dates.collect(),
        is_dotted || parts[0].len() == 4 || !parts.iter().all(|part| is_digits(part)),
    ))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::questions::Questions;

    fn read(cell: &str, answers: Option<&str>) -> Result<String, ErrorBody> {
        let table = Table { questions: Questions::with(answers)?.into(), ..Table::default() };
        let (time, zone) = table.date_time(cell)?;
        Ok(zone.unwrap_or(TimeZone::UTC).to_timestamp(time).unwrap().to_string())
    }

    #[test]
    fn times_are_read_as_other_systems_export_them() {
        for cell in [
            "2025-03-01 21:00",
            "2025-03-01T21:00:00.000Z",
            "2025-03-01 16:00:00 -0500",
            "2025-03-02T02:30:00+05:30",
            "2025年3月1日 下午9:00",
            "1.3.2025 21:00",
            "Sat, March 1st, 2025 at 9:00\u{202f}p.m.",
            "20250301 21:00",
            "45717.875",
        ] {
            assert_eq!(read(cell, None).as_deref(), Ok("2025-03-01T21:00:00Z"), "{cell}");
        }
        for cell in [
            "yesterday",
            "2025-02-30",
            "2025-03-01 9:00 CST",
            "2025-03-01 25:00",
            "3/1",
            ":",
            "NaN",
        ] {
            assert_eq!(read(cell, None), Err(errors::cell_date_invalid(cell)));
        }
    }

    #[test]
    fn the_order_of_a_date_is_never_guessed() {
        let month_first = Some(r#"{"date-order":"month-first"}"#);
        assert_eq!(read("3/1/2025", None), Err(errors::cell_date_order("3/1/2025")));
        assert_eq!(read("3/1/25 12:05 AM", month_first).unwrap(), "2025-03-01T00:05:00Z");
        assert_eq!(read("25/3/2025", None).unwrap(), "2025-03-25T00:00:00Z");
        assert_eq!(read("25/3/2025", month_first), Err(errors::cell_date_order("25/3/2025")));
        assert_eq!(read("2025-03-25", month_first).unwrap(), "2025-03-25T00:00:00Z");
        assert_eq!(read("2025-03-25", Some("[")), Err(errors::sheet_answers_invalid()));
    }
}
