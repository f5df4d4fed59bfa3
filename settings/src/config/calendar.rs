//! The entries that say when something is open: weekly hours, holidays, and which queues go by them.
//!
//! They become calendars of the replicated directory, with the clocks of their places.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::Millis;
use tandem_center::calendar::{self as center, DAY_MINUTES, Date, Day, Zone};
use tandem_center::directory::{self, Opening};

use super::Config;
use super::entries::Queue;
use super::types::{Dates, Name, OpenHours, Weekdays, ZoneName};
use crate::clock::unix_ms;
use crate::zones::Zones;

/// Days that one entry such as `12-24..01-02` may stand for.
const RANGE_DAYS_MAX: usize = 366;

const WEEKDAYS: [&str; 7] = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];

/// When something is open: an office, or a season. Numbers, queues and flows ask for it by name.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Calendar {
    /// Its name.
    pub name: Name,
    /// Its time zone: a name of the IANA database, such as `Europe/Berlin`.
    pub zone: ZoneName,
    /// The hours of each weekday, as in `{ mon-thu = ["08:00-12:00", "13:00-18:00"],
    /// fri = ["08:00-15:00"] }`. It is closed on those that are not named. `22:00-06:00` ends on the
    /// day after, and belongs to the day on which it begins; `00:00-24:00` is the whole day.
    #[serde(default)]
    pub hours: BTreeMap<Weekdays, Vec<OpenHours>>,
    /// Days on which it is closed: `2026-05-14`, `12-25` in every year, or several as in
    /// `12-27..01-02`.
    #[serde(default)]
    pub closed: Vec<Dates>,
    /// Days with other hours than their weekday, as in `{ 12-24 = ["08:00-12:00"] }`; several in one
    /// entry need quotes: `"12-27..12-30"`. What is said of one date counts before what is said of
    /// every year.
    #[serde(default)]
    pub special: BTreeMap<Dates, Vec<OpenHours>>,
}

/// What happens to waiting callers when their queue closes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Closing {
    /// They are served.
    #[default]
    Serve,
    /// They go to `overflow_closed`.
    SendOn,
}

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

/// A date, and whether it is one of every year: then it is that of a leap year, which has all.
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

fn hours(all: &[OpenHours]) -> impl Iterator<Item = center::Hours> {
    all.iter().filter_map(|one| open_hours(one.as_str()))
}

impl Calendar {
    fn of_directory(&self) -> center::Calendar {
        let mut week: [Vec<center::Hours>; 7] = Default::default();
        for (days, open) in &self.hours {
            for day in weekdays(days.as_str()).into_iter().flatten() {
                week[day].extend(hours(open));
            }
        }
        let days = |dates: &Dates| self::dates(dates.as_str()).into_iter().flatten();
        let closed = self.closed.iter().flat_map(days).map(|day| (day, Vec::new()));
        let special = self.special.iter().flat_map(|(dates, open)| {
            let open: Vec<_> = hours(open).collect();
            days(dates).map(move |day| (day, open.clone()))
        });
        center::Calendar {
            zone: self.zone.as_str().into(),
            week,
            days: closed.chain(special).collect(),
        }
    }

    /// What is said twice of a weekday or of a date: the key, and what is wrong.
    fn problems(&self) -> Vec<(&'static str, String)> {
        let mut problems = Vec::new();
        let mut seen = BTreeSet::new();
        for day in self.hours.keys().filter_map(|days| weekdays(days.as_str())).flatten() {
            if !seen.insert(day) {
                problems.push(("hours", format!("{} exists already", WEEKDAYS[day])));
            }
        }
        let mut seen = BTreeSet::new();
        let closed = self.closed.iter().map(|dates| ("closed", dates));
        for (key, dates) in closed.chain(self.special.keys().map(|dates| ("special", dates))) {
            if self::dates(dates.as_str()).into_iter().flatten().any(|day| !seen.insert(day)) {
                problems.push((key, format!("{dates} contains a day that is listed already")));
            }
        }
        problems
    }
}

impl Queue {
    pub(super) fn opening(&self) -> Option<Opening> {
        let closing = match self.closing {
            Closing::Serve => directory::Closing::Serve,
            Closing::SendOn => directory::Closing::SendOn,
        };
        Some(Opening { calendar: self.calendar.as_ref()?.as_str().into(), closing })
    }
}

/// How the clocks of these places go, as this machine knows it now.
pub fn zones<'a>(names: impl Iterator<Item = &'a str>) -> BTreeMap<Arc<str>, Zone> {
    let (zones, now) = (Zones::latest(), Millis(unix_ms()));
    names.map(|name| (name.into(), zones.zone(name, now))).collect()
}

impl Config {
    pub(super) fn calendars(&self) -> BTreeMap<Arc<str>, center::Calendar> {
        let named = |calendar: &Calendar| (calendar.name.as_str().into(), calendar.of_directory());
        self.calendar.iter().map(named).collect()
    }

    /// How the clocks of the calendars' places go, as this machine knows it now.
    #[must_use]
    pub fn zones(&self) -> BTreeMap<Arc<str>, Zone> {
        zones(self.calendar.iter().map(|calendar| calendar.zone.as_str()))
    }

    pub(super) fn has_calendar(&self, name: &Name) -> bool {
        self.calendar.iter().any(|calendar| calendar.name == *name)
    }

    /// What is wrong with calendars and with queues that go by them: section, number and key in the
    /// file, and what is wrong there.
    pub(super) fn calendar_problems(&self) -> Vec<(&'static str, usize, &'static str, String)> {
        let mut problems = Vec::new();
        for (number, calendar) in self.calendar.iter().enumerate() {
            let found = calendar.problems().into_iter();
            problems.extend(found.map(|(key, message)| ("calendar", number, key, message)));
        }
        for (number, queue) in self.queue.iter().enumerate() {
            if let Some(name) = queue.calendar.as_ref().filter(|name| !self.has_calendar(name)) {
                let message = format!("there is no calendar {name}");
                problems.push(("queue", number, "calendar", message));
            }
            if queue.calendar.is_none() && queue.overflow_closed.is_some() {
                let message = "the queue never closes: it needs a calendar".to_owned();
                problems.push(("queue", number, "overflow_closed", message));
            }
        }
        problems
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
