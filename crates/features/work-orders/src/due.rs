//! When a time ends: after so many working days by a calendar, or by the clock.
//!
//! Integers only, and no time-zone database, so that every node comes to the same date. A date keeps how it was
//! counted: it can be explained, and counted again when next year's holidays are published.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::Millis;
use tandem_center::calendar::{Calendar, Date, Day, Hours, Wall, Zone};

use crate::settings::CountedIn;

/// Days that are looked through: a thousand working days, of which each week has one.
const DAYS_MAX: i64 = 7_500;

/// The end of a time, and how it was counted.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Due {
    /// When it ends, in Unix milliseconds.
    pub at: i64,
    /// When it began.
    pub from: i64,
    /// How long it is, in what the order's type counts.
    pub count: u16,
    /// Holidays that were not counted.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub holidays: Vec<String>,
    /// Days that were counted though their weekday is closed.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub make_up_days: Vec<String>,
    /// Whether it lies in a year whose holidays the calendar does not have yet.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub provisional: bool,
}

/// Of a calendar, the minute at which each day closes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Workdays {
    zone: Zone,
    week: [Option<u16>; 7],
    /// Sorted.
    days: Vec<(Day, Option<u16>)>,
}

impl Workdays {
    /// Of a calendar whose clocks go so.
    #[must_use]
    pub fn of(calendar: &Calendar, zone: Zone) -> Self {
        let closes = |hours: &Vec<Hours>| hours.iter().map(|hours| hours.to).max();
        let days = calendar.days.iter().map(|(day, hours)| (*day, closes(hours))).collect();
        Self { zone, week: calendar.week.each_ref().map(closes), days }
    }

    /// Without working days; it only tells dates.
    pub(crate) fn in_zone(zone: Zone) -> Self {
        Self { zone, ..Self::default() }
    }

    /// The end of so much time. Working days are those after the day on which it begins; none: the next closing.
    #[must_use]
    pub fn due(&self, counted_in: CountedIn, from: i64, count: u16) -> Due {
        let after =
            |ms: i64| Due { at: from + ms * i64::from(count), from, count, ..Due::default() };
        match counted_in {
            CountedIn::WorkingDays => self.working_days(after(86_400_000)),
            CountedIn::Days => after(86_400_000),
            CountedIn::Hours => after(3_600_000),
            CountedIn::Minutes => after(60_000),
        }
    }

    /// The date on the wall there.
    #[must_use]
    pub fn date(&self, at: i64) -> Date {
        Date::of(self.zone.wall(Millis(at as u64)).day)
    }

    /// A calendar that never opens leaves the plain days.
    fn working_days(&self, plain: Due) -> Due {
        let first = self.date(plain.from).days() + i64::from(plain.count > 0);
        let (mut due, mut left) = (plain.clone(), plain.count.max(1));
        for day in first..first + DAYS_MAX {
            let date = Date::of(day);
            // 1 January 1970 was a Thursday.
            let usual = self.week[(day + 3).rem_euclid(7) as usize];
            let closes =
                self.said(Day::On(date)).or_else(|| self.said(date.yearly())).unwrap_or(usual);
            match (usual, closes) {
                (Some(_), None) => due.holidays.push(date.to_string()),
                (None, Some(_)) => due.make_up_days.push(date.to_string()),
                _ => (),
            }
            let Some(minute) = closes else { continue };
            due.at = self.zone.when(Wall { day, minute }).0 as i64;
            left -= u16::from(due.at > due.from);
            if left == 0 {
                return Due { provisional: !self.knows(date.year()), ..due };
            }
        }
        Due { provisional: true, ..plain }
    }

    fn said(&self, day: Day) -> Option<Option<u16>> {
        self.days.binary_search_by_key(&day, |(of, _)| *of).ok().map(|at| self.days[at].1)
    }

    /// A calendar without dates holds for every year. Days of January are often entered with the year before.
    fn knows(&self, year: u16) -> bool {
        let dates = self
            .days
            .iter()
            .filter_map(|(day, _)| if let Day::On(date) = day { Some(*date) } else { None });
        dates.max().is_none_or(|last| Some(last) >= Date::new(year, 2, 1))
    }
}
