//! Periods by name, the periods to compare with, and when a schedule is due. All follow the calendar of a time zone.

use jiff::tz::TimeZone;
use jiff::{Span, Timestamp, ToSpan as _, ZonedDateTime};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::DAY_MS;
use crate::definition::ReportComparison;

/// A period that moves with the calendar. Weeks begin on Monday.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ReportPeriod {
    /// Today.
    Today,
    /// Yesterday.
    Yesterday,
    /// This week.
    ThisWeek,
    /// Last week.
    LastWeek,
    /// This month.
    ThisMonth,
    /// Last month.
    LastMonth,
    /// This year.
    ThisYear,
}

/// How often a report is mailed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ReportFrequency {
    /// Every day.
    Daily,
    /// On Mondays.
    Weekly,
    /// On the first of each month.
    Monthly,
}

pub(crate) fn local(ms: i64, zone: &TimeZone) -> Option<ZonedDateTime> {
    Some(Timestamp::from_millisecond(ms).ok()?.to_zoned_datetime(zone.clone()))
}

impl ReportPeriod {
    pub(crate) fn at(self, now: i64, zone: &TimeZone) -> Option<(i64, i64)> {
        let today = local(now, zone)?.date();
        let monday =
            today.checked_sub(i64::from(today.weekday().to_monday_zero_offset()).days()).ok()?;
        let (first, length, is_last) = match self {
            Self::Today | Self::Yesterday => (today, 1.day(), self == Self::Yesterday),
            Self::ThisWeek | Self::LastWeek => (monday, 1.week(), self == Self::LastWeek),
            Self::ThisMonth | Self::LastMonth => {
                (today.first_of_month(), 1.month(), self == Self::LastMonth)
            }
            Self::ThisYear => (today.first_of_year(), 1.year(), false),
        };
        let first = if is_last { first.checked_sub(length).ok()? } else { first };
        let midnight = |day: jiff::civil::Date| {
            Some(day.to_zoned_datetime(zone.clone()).ok()?.timestamp().as_millisecond())
        };
        midnight(first).zip(midnight(first.checked_add(length).ok()?))
    }
}

impl ReportFrequency {
    /// The first time after `now` at which it is due.
    pub(crate) fn next(self, hour: i8, now: i64, zone: &TimeZone) -> Option<i64> {
        let days = local(now, zone)?.date().series(1.day()).take(33).filter(|day| match self {
            Self::Daily => true,
            Self::Weekly => day.weekday().to_monday_zero_offset() == 0,
            Self::Monthly => day.day() == 1,
        });
        let time = jiff::civil::Time::new(hour, 0, 0, 0).ok()?;
        let times =
            days.filter_map(|day| day.to_datetime(time).to_zoned_datetime(zone.clone()).ok());
        times.map(|at| at.timestamp().as_millisecond()).find(|at| *at > now)
    }
}

impl ReportComparison {
    pub(crate) fn of(
        self,
        (from, to): (i64, i64),
        now: i64,
        zone: &TimeZone,
    ) -> Option<(i64, i64)> {
        let (begin, end) = (local(from, zone)?, local(to, zone)?);
        let are_months = [&begin, &end]
            .iter()
            .all(|at| at.day() == 1 && at.time() == jiff::civil::Time::midnight());
        let months =
            i64::from(end.year() - begin.year()) * 12 + i64::from(end.month() - begin.month());
        let back = match (self, are_months) {
            (Self::Year, true) => Span::new().try_years(1),
            (Self::Year, false) => Span::new().try_days(364),
            (Self::Before, true) => Span::new().try_months(months),
            (Self::Before, false) => {
                Span::new().try_days(((to - from + DAY_MS / 2) / DAY_MS).max(1))
            }
        };
        let back = back.ok()?;
        let earlier =
            |ms| Some(local(ms, zone)?.checked_sub(back).ok()?.timestamp().as_millisecond().max(0));
        earlier(from).zip(earlier(now.clamp(from, to)).map(|end| end.min(from)))
    }
}
