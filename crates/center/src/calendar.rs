//! Calendars: when something is open, in the time of a place.
//!
//! Owns the arithmetic from a point in time to the weekday, date and minute on a wall, in integers.
//! Knows no time-zone database: two builds carry different ones, and every replica must come to the
//! same answer. So a node that knows the zone puts its changes of the coming years into the
//! directory, as a [`Zone`].

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::ids::Millis;

/// Minutes of a day on a wall.
pub const DAY_MINUTES: u16 = 24 * 60;

const MINUTE_MS: u64 = 60_000;

/// When something is open.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Calendar {
    /// The place whose time counts: a name among [`crate::Directory::zones`].
    pub zone: Arc<str>,
    /// The hours of each weekday, Monday first.
    pub week: [Vec<Hours>; 7],
    /// Days that are other than their weekday. Without hours: closed.
    pub days: BTreeMap<Day, Vec<Hours>>,
}

/// A time on a day in which it is open, in minutes after that day's midnight.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Hours {
    /// From this minute on.
    pub from: u16,
    /// Until the beginning of this one, a day later at most: a night shift belongs to the day on
    /// which it begins.
    pub to: u16,
}

/// A day that is other than its weekday. What is said of one date counts before what is said of
/// every year.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Day {
    /// In one year.
    On(Date),
    /// In every year that has it.
    Yearly { month: u8, day: u8 },
}

/// A date of the Gregorian calendar that exists.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Date {
    year: u16,
    month: u8,
    day: u8,
}

/// How the clocks of a place go in some years, as a node's time-zone data had it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Zone {
    /// The release of that data, such as `2026a`. A later one is greater.
    pub release: Arc<str>,
    /// The changes are known until then. Afterwards the last one goes on holding.
    pub until: Millis,
    /// Minutes ahead of UTC before the first change.
    pub ahead: i16,
    /// Each with the minutes ahead of UTC that hold from then on, the earliest first.
    pub changes: Vec<(Millis, i16)>,
}

/// What a clock on the wall shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Wall {
    /// Days since 1 January 1970.
    pub day: i64,
    /// Minutes since midnight.
    pub minute: u16,
}

impl Date {
    /// The date, if there is one: from 1970 on.
    #[must_use]
    pub fn new(year: u16, month: u8, day: u8) -> Option<Self> {
        let date = Self { year, month, day };
        let is_near = year >= 1970 && (1..=12).contains(&month) && (1..=31).contains(&day);
        // The 30th of February comes back as a day of March.
        (is_near && Self::of(date.days()) == date).then_some(date)
    }

    /// The date so many days after 1 January 1970.
    ///
    /// Years begin with March here, so that a leap day is the last of its year, and eras of 400
    /// years repeat (Hinnant, "chrono-compatible low-level date algorithms").
    #[must_use]
    pub fn of(days: i64) -> Self {
        let since_era = days + 719_468;
        let era = since_era.div_euclid(146_097);
        let day = since_era.rem_euclid(146_097);
        let year = (day - day / 1_460 + day / 36_524 - day / 146_096) / 365;
        let of_year = day - (365 * year + year / 4 - year / 100);
        let from_march = (5 * of_year + 2) / 153;
        let day = of_year - (153 * from_march + 2) / 5 + 1;
        let month = if from_march < 10 { from_march + 3 } else { from_march - 9 };
        let year = year + era * 400 + i64::from(month <= 2);
        Self {
            year: u16::try_from(year).unwrap_or(u16::MAX),
            month: u8::try_from(month).unwrap_or(12),
            day: u8::try_from(day).unwrap_or(31),
        }
    }

    /// Days since 1 January 1970.
    #[must_use]
    pub fn days(self) -> i64 {
        let (month, day) = (i64::from(self.month), i64::from(self.day));
        let year = i64::from(self.year) - i64::from(month <= 2);
        let (era, year) = (year.div_euclid(400), year.rem_euclid(400));
        let from_march = if month > 2 { month - 3 } else { month + 9 };
        let of_year = (153 * from_march + 2) / 5 + day - 1;
        era * 146_097 + year * 365 + year / 4 - year / 100 + of_year - 719_468
    }

    /// Its year.
    #[must_use]
    pub fn year(self) -> u16 {
        self.year
    }

    /// The same day of every year.
    #[must_use]
    pub fn yearly(self) -> Day {
        Day::Yearly { month: self.month, day: self.day }
    }
}

impl std::fmt::Display for Date {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{:04}-{:02}-{:02}", self.year, self.month, self.day)
    }
}

impl Zone {
    /// The first time at which a clock there shows this or more. The minute may be one of the next day.
    #[must_use]
    pub fn when(&self, Wall { day, minute }: Wall) -> Millis {
        let shown = day * i64::from(DAY_MINUTES) + i64::from(minute);
        let by =
            |ahead: i16| Millis(u64::try_from(shown - i64::from(ahead)).unwrap_or(0) * MINUTE_MS);
        let mut at = by(self.ahead);
        for (change, ahead) in &self.changes {
            if at >= *change {
                at = by(*ahead).max(*change);
            }
        }
        at
    }

    /// Minutes ahead of UTC at that time.
    fn ahead_at(&self, at: Millis) -> i64 {
        let passed = self.changes.partition_point(|(change, _)| *change <= at);
        let last = passed.checked_sub(1).and_then(|last| self.changes.get(last));
        last.map_or(self.ahead, |(_, ahead)| *ahead).into()
    }

    /// What a clock there shows at that time.
    #[must_use]
    pub fn wall(&self, at: Millis) -> Wall {
        let minutes = i64::try_from(at.0 / MINUTE_MS).unwrap_or(i64::MAX / 2) + self.ahead_at(at);
        let day = i64::from(DAY_MINUTES);
        let minute = u16::try_from(minutes.rem_euclid(day)).unwrap_or_default();
        Wall { day: minutes.div_euclid(day), minute }
    }
}

impl Calendar {
    /// The hours that begin on a day.
    #[must_use]
    pub fn hours(&self, day: i64) -> &[Hours] {
        let date = Date::of(day);
        let special = self.days.get(&Day::On(date)).or_else(|| self.days.get(&date.yearly()));
        // 1 January 1970 was a Thursday.
        let weekday = usize::try_from((day + 3).rem_euclid(7)).unwrap_or_default();
        special.unwrap_or(&self.week[weekday])
    }

    /// Whether it is open when a clock on its wall shows this.
    #[must_use]
    pub fn is_open(&self, Wall { day, minute }: Wall) -> bool {
        let covers = |hours: &[Hours], minute| {
            hours.iter().any(|hours| (hours.from..hours.to).contains(&minute))
        };
        covers(self.hours(day), minute) || covers(self.hours(day - 1), minute + DAY_MINUTES)
    }

    /// The next time after `at` at which it may open or close: at the end of the day, latest.
    pub(crate) fn next_look(&self, zone: &Zone, at: Millis) -> Millis {
        let Wall { day, minute } = zone.wall(at);
        let today = self.hours(day).iter().flat_map(|hours| [hours.from, hours.to]);
        let nightly = self.hours(day - 1).iter().map(|hours| hours.to.saturating_sub(DAY_MINUTES));
        let next = today.chain(nightly).filter(|next| *next > minute).min();
        let minutes = next.unwrap_or(DAY_MINUTES).min(DAY_MINUTES) - minute;
        let next = Millis(at.0 - at.0 % MINUTE_MS).plus_ms(u64::from(minutes) * MINUTE_MS);
        // By then the clocks may show another time than was reckoned with.
        let change = zone.changes.iter().find(|(change, _)| *change > at);
        change.map_or(next, |(change, _)| next.min(*change))
    }
}
