//! How weekdays, hours and dates are written in a calendar.
//!
//! Parses one such text. Independent of calendars and time zones.

use tandem_center::calendar::{self as center, DAY_MINUTES, Date, Day};

/// Days that one entry such as `12-24..01-02` may stand for.
const RANGE_DAYS_MAX: usize = 366;

pub(super) const WEEKDAYS: [&str; 7] = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];

/// The weekdays that `mon` or `mon-fri` names, from 0 for Monday.
pub(super) fn weekdays(text: &str) -> Option<Vec<usize>> {
    let number = |name: &str| WEEKDAYS.iter().position(|day| *day == name);
    let (first, last) = text.split_once('-').unwrap_or((text, text));
    let (first, last) = (number(first)?, number(last)?);
    (first <= last).then(|| (first..=last).collect())
}

/// The minutes that `08:00-12:00` names.
pub(super) fn open_hours(text: &str) -> Option<center::Hours> {
    let minute = |text: &str| {
        let (hour, minute) = text.split_once(':').filter(|_| text.len() == 5)?;
        let (hour, minute): (u16, u16) = (hour.parse().ok()?, minute.parse().ok()?);
        let whole = hour * 60 + minute;
        (minute < 60 && whole <= DAY_MINUTES).then_some(whole)
    };
    let (from, to) = text.split_once('-')?;
    let (from, to) = (minute(from)?, minute(to)?);
    let to = if to < from { to + DAY_MINUTES } else { to };
    (from != to && from < DAY_MINUTES).then_some(center::Hours { from, to })
}

/// The days that `2026-12-24`, `12-25` or `12-27..01-02` names.
pub(super) fn dates(text: &str) -> Option<Vec<Day>> {
    let (first, last) = text.split_once("..").unwrap_or((text, text));
    let ((first, yearly), last) = (date(first)?, date(last)?);
    if yearly != last.1 || (!yearly && last.0 < first) {
        return None;
    }
    let day = |date: Date| if yearly { date.yearly() } else { Day::On(date) };
    let following = (first.days()..).map(Date::of).take(RANGE_DAYS_MAX);
    let mut days: Vec<Day> = Vec::new();
    for date in following {
        days.push(day(date));
        if day(date) == day(last.0) {
            return Some(days);
        }
    }
    None
}

/// A date, and whether it recurs every year. A recurring date is placed in a leap year, which has every date.
fn date(text: &str) -> Option<(Date, bool)> {
    const LEAP_YEAR: u16 = 2_000;
    let parts: Vec<&str> = text.split('-').collect();
    let widths: Vec<usize> = parts.iter().map(|part| part.len()).collect();
    let parts: Vec<u16> = parts.iter().map_while(|part| part.parse().ok()).collect();
    let small = |part: u16| u8::try_from(part).ok();
    match (&parts[..], &widths[..]) {
        ([month, day], [2, 2]) => Some((Date::new(LEAP_YEAR, small(*month)?, small(*day)?)?, true)),
        ([year, month, day], [4, 2, 2]) => {
            Some((Date::new(*year, small(*month)?, small(*day)?)?, false))
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn day(text: &str) -> Day {
        let days = dates(text).unwrap_or_default();
        assert_eq!(days.len(), 1, "{text}");
        days[0]
    }

    #[test]
    fn hours_weekdays_and_dates_are_read_or_refused() {
        let hours = |text| open_hours(text).map(|hours| (hours.from, hours.to));
        assert_eq!(hours("08:00-12:30"), Some((480, 750)));
        assert_eq!(hours("22:00-06:00"), Some((1_320, 1_800)));
        assert_eq!(hours("00:00-24:00"), Some((0, 1_440)));
        for bad in ["8-12", "08:00", "08:00-08:00", "08:60-09:00", "24:00-25:00", "24:00-02:00", ""]
        {
            assert_eq!(hours(bad), None, "{bad}");
        }
        assert_eq!(weekdays("tue-thu"), Some(vec![1, 2, 3]));
        assert_eq!((weekdays("fri-mon"), weekdays("Mon"), weekdays("")), (None, None, None));
        assert_eq!(dates("12-30..01-02").map(|days| days.len()), Some(4));
        assert_eq!(dates("2026-02-27..2026-03-01").map(|days| days.len()), Some(3));
        assert_eq!(day("02-29"), Day::Yearly { month: 2, day: 29 });
        for bad in [
            "2026-02-29",
            "13-01",
            "1-1",
            "2026-1-01",
            "2026-12-24..12-26",
            "2026-12-24..2026-12-23",
            "2026-01-01..2028-01-01",
            "..",
            "",
        ] {
            assert_eq!(dates(bad), None, "{bad}");
        }
    }
}
