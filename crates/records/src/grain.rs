//! Parts of an interval: hours, days, weeks or months, as the clocks and calendars of a zone have them.
//!
//! Owns where parts begin. Refuses an interval of more than [`PARTS_MAX`] of them.

use jiff::tz::TimeZone;
use jiff::{RoundMode, Timestamp, ToSpan as _, Unit, ZonedDateTime, ZonedDateTimeRound};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Parts of one interval: a month of hours, or two years of days.
pub const PARTS_MAX: usize = 750;

/// How long a part is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Grain {
    /// From one full hour to the next.
    Hour,
    /// From midnight to midnight: 23 or 25 hours when the clocks are changed.
    Day,
    /// From Monday to Sunday (ISO 8601).
    Week,
    /// From the first to the last day.
    Month,
}

impl Grain {
    /// When the parts of an interval begin, the first with the interval itself. None: they are too many, or it has times
    /// that no calendar has.
    #[must_use]
    pub fn begins(self, (from, to): (u64, u64), zone: &TimeZone) -> Option<Vec<u64>> {
        let first = Timestamp::from_millisecond(i64::try_from(from).ok()?).ok()?;
        let mut at = self.start(&first.to_zoned_datetime(zone.clone()))?;
        let mut begins = vec![from];
        loop {
            let step = match self {
                Self::Hour => 1.hour(),
                Self::Day => 1.day(),
                Self::Week => 1.week(),
                Self::Month => 1.month(),
            };
            at = self.start(&at.checked_add(step).ok()?)?;
            let begin = u64::try_from(at.timestamp().as_millisecond()).ok()?;
            if begin >= to {
                return Some(begins);
            }
            if begins.len() == PARTS_MAX {
                return None;
            }
            begins.push(begin);
        }
    }

    /// When the part began that has this moment.
    fn start(self, at: &ZonedDateTime) -> Option<ZonedDateTime> {
        let day = match self {
            Self::Hour => {
                let hour = ZonedDateTimeRound::new().smallest(Unit::Hour).mode(RoundMode::Trunc);
                return at.round(hour).ok();
            }
            Self::Day => at.clone(),
            Self::Week => {
                let since_monday = i64::from(at.weekday().to_monday_zero_offset());
                at.checked_sub(since_monday.days()).ok()?
            }
            Self::Month => at.first_of_month().ok()?,
        };
        day.start_of_day().ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ms(at: &str) -> u64 {
        u64::try_from(at.parse::<Timestamp>().unwrap().as_millisecond()).unwrap()
    }

    #[test]
    fn parts_begin_as_the_clocks_of_the_zone_show_it() {
        let berlin = TimeZone::get("Europe/Berlin").unwrap();
        // The clocks go back in the night to Sunday, 25 October 2026.
        let from = ms("2026-10-24T10:30+02:00");
        let until = |to: &str| (from, ms(to));
        let begins = |grain: Grain, to| grain.begins(until(to), &berlin).unwrap();
        let days = ["2026-10-25T00:00+02:00", "2026-10-26T00:00+01:00"].map(ms);
        assert_eq!(begins(Grain::Day, "2026-10-26T08:00+01:00"), [from, days[0], days[1]]);
        assert_eq!(begins(Grain::Week, "2026-10-26T08:00+01:00"), [from, days[1]]);
        assert_eq!(begins(Grain::Month, "2026-11-01T00:00+01:00"), [from]);
        assert_eq!(begins(Grain::Hour, "2026-10-25T05:00+01:00").len(), 20);
        assert_eq!(Grain::Hour.begins(until("2026-12-24T00:00Z"), &berlin), None, "too many");
    }
}
