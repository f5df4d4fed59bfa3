//! Rule sets: the law of a place as data, and the calling hours that follow from it.

mod checks;
mod closed;
mod holidays;
mod judging;
mod places;
mod regional;

use std::collections::BTreeMap;

use jiff::Timestamp;
use jiff::civil::Date;
use jiff::tz::TimeZone;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::dialer::Limits;

pub(crate) use self::closed::ClosedBy;
pub use self::holidays::CallingHoliday;
pub(crate) use self::judging::history_in;
pub use self::judging::{allows_recording, history};
pub(crate) use self::places::Places;
pub use self::regional::RegionalRules;
pub(crate) use self::regional::consent_region;
use crate::opt_outs::CallPurpose;

/// Days in which the next calling hours are looked for.
const SEARCH_DAYS: usize = 45;

/// The names of the weekdays in [`CallingRules::hours`].
pub(crate) const WEEKDAYS: [&str; 7] = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];

const EXAMPLES: [(&str, &str); 4] = [
    ("britain", include_str!("../../../../../config/calling-rules/britain.toml")),
    ("china", include_str!("../../../../../config/calling-rules/china.toml")),
    ("germany", include_str!("../../../../../config/calling-rules/germany.toml")),
    ("usa", include_str!("../../../../../config/calling-rules/usa.toml")),
];

/// The rules that a campaign keeps.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct CallingRules {
    /// Its name.
    pub name: String,
    /// The day on which its sources were read.
    pub as_of: String,
    /// Where its rules come from.
    pub sources: Vec<String>,
    /// What its sources do not settle.
    pub notes: Vec<String>,
    /// Calling hours in the customer's time, such as `"mon": "09:00-20:00"`. Nobody is called on a day without any.
    pub hours: BTreeMap<String, String>,
    /// Only leads with evidence of consent are called.
    pub needs_consent: bool,
    /// Attempts for one lead. 0: no limit.
    pub attempts_max: u32,
    /// Attempts to one number within 24 hours, by all campaigns together. 0: no limit.
    pub attempts_per_day: u32,
    /// The least time between two attempts to one number.
    pub gap_minutes: u32,
    /// For so long after an abandoned call, a number is dialled only with an agent on the line.
    pub rest_hours: u32,
    /// Abandoned calls in 100 that a person answers, on each day. 0: an agent is on the line before each call.
    pub abandon_percent: f64,
    /// The least time that a phone rings.
    pub ring_seconds_min: u32,
    /// A call is abandoned if no agent talks this long after the greeting.
    pub connect_ms: u32,
    /// Days with shorter hours or none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub holidays: Vec<CallingHoliday>,
    /// Limits on attempts over several days.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub caps: Vec<AttemptCap>,
    /// Stricter rules for some regions.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub regions: Vec<RegionalRules>,
    /// The purposes for which a recorded message needs consent. A campaign without a purpose counts as each of them.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub recorded_needs_consent: Vec<CallPurpose>,
    /// Whether `attempts_max` and `gap_minutes` also hold for a callback that was promised to the customer.
    #[serde(skip_serializing_if = "crate::is_default")]
    pub callbacks_keep_limits: bool,
}

/// A limit such as 7 attempts in 7 days. It holds for each number over all campaigns, and for each lead over all its numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct AttemptCap {
    /// From 1 to 100.
    pub attempts: u32,
    /// Periods of 24 hours, from 1 to 365.
    pub days: u32,
}

impl Default for CallingRules {
    fn default() -> Self {
        let hours = WEEKDAYS[..6].iter().map(|day| ((*day).to_owned(), "09:00-20:00".to_owned()));
        Self {
            name: "Default".to_owned(),
            as_of: String::new(),
            sources: Vec::new(),
            notes: Vec::new(),
            hours: hours.collect(),
            needs_consent: false,
            attempts_max: 6,
            attempts_per_day: 3,
            gap_minutes: 30,
            rest_hours: 72,
            abandon_percent: 3.0,
            ring_seconds_min: 15,
            connect_ms: 2_000,
            holidays: Vec::new(),
            caps: Vec::new(),
            regions: Vec::new(),
            recorded_needs_consent: Vec::new(),
            callbacks_keep_limits: false,
        }
    }
}

/// The example rule sets, by their ids.
#[must_use]
pub fn examples() -> BTreeMap<String, CallingRules> {
    let parse = |text| toml::from_str(text).expect("a test reads every example");
    EXAMPLES.iter().map(|(id, text)| ((*id).to_owned(), parse(text))).collect()
}

/// The minutes that two periods of a day share.
fn overlap(one: (u16, u16), other: (u16, u16)) -> Option<(u16, u16)> {
    Some((one.0.max(other.0), one.1.min(other.1))).filter(|(from, until)| from < until)
}

/// `09:00-20:00` as minutes of the day.
pub(crate) fn minutes(hours: &str) -> Option<(u16, u16)> {
    let minute = |time: &str| {
        let (hour, minute) = time.trim().split_once(':')?;
        let (hour, minute) = (hour.parse::<u8>().ok()?, minute.parse::<u8>().ok()?);
        Some(u16::from(hour) * 60 + u16::from(minute)).filter(|all| minute < 60 && *all <= 1_440)
    };
    let (from, until) = hours.split_once('-')?;
    Some((minute(from)?, minute(until)?)).filter(|(from, until)| from < until)
}

/// The Unix milliseconds of a minute of a day, which may be its end.
fn instant(zone: &TimeZone, day: Date, minute: u16) -> Option<i64> {
    let day = if minute == 1_440 { day.tomorrow().ok()? } else { day };
    let time = day.at((minute / 60 % 24) as i8, (minute % 60) as i8, 0, 0);
    Some(zone.to_timestamp(time).ok()?.as_millisecond())
}

/// The next midnight in a time zone.
pub(crate) fn day_ends(zone: &TimeZone, at: i64) -> Option<i64> {
    instant(zone, zone.to_datetime(Timestamp::from_millisecond(at).ok()?).date(), 1_440)
}

impl CallingRules {
    /// Whether a recorded message of this purpose needs consent.
    pub(crate) fn restricts_recording(&self, purpose: Option<CallPurpose>) -> bool {
        self.recorded_needs_consent.iter().any(|listed| purpose.is_none_or(|own| own == *listed))
    }

    /// What the centre checks for each number.
    #[must_use]
    pub fn limits(&self) -> Limits {
        Limits {
            needs_consent: self.needs_consent,
            attempts_max: self.attempts_max,
            attempts_per_day: self.attempts_per_day,
            gap_seconds: self.gap_minutes.saturating_mul(60),
            rest_seconds: self.rest_hours.saturating_mul(3_600),
        }
    }

    /// The limit on abandoned calls, in 10,000.
    #[must_use]
    pub fn abandon_limit(&self) -> u32 {
        (self.abandon_percent * 100.0).round() as u32
    }

    /// Whether a day has used 95 % of that limit. The pacer aims lower, and fewer than 100 answers are mostly chance.
    #[must_use]
    pub fn is_near_abandon_limit(&self, abandoned: i64, answered: i64) -> bool {
        answered >= 100
            && abandoned > 0
            && abandoned * 1_000_000 >= 95 * i64::from(self.abandon_limit()) * answered
    }

    /// The present or next time in which it is calling hours in all these comma-separated zones: from the first Unix
    /// millisecond until before the second. None if a zone is unknown, or they share no hours within 45 days.
    #[must_use]
    pub fn window(&self, zones: &str, at: i64) -> Option<(i64, i64)> {
        let zones: Vec<_> =
            zones.split(',').map(|name| TimeZone::get(name).ok()).collect::<Option<_>>()?;
        let mut from = at;
        while from < at + SEARCH_DAYS as i64 * crate::DAY_MS {
            let (mut opens, mut closes) = (i64::MIN, i64::MAX);
            for zone in &zones {
                let window = self.window_in(zone, from)?;
                (opens, closes) = (opens.max(window.0), closes.min(window.1));
            }
            if opens < closes {
                return Some((opens, closes));
            }
            from = opens;
        }
        None
    }

    fn window_in(&self, zone: &TimeZone, at: i64) -> Option<(i64, i64)> {
        let today = zone.to_datetime(Timestamp::from_millisecond(at).ok()?).date();
        let days = std::iter::successors(Some(today), |day| day.tomorrow().ok());
        days.take(SEARCH_DAYS).find_map(|day| {
            let weekday = WEEKDAYS[day.weekday().to_monday_zero_offset() as usize];
            let usual = minutes(self.hours.get(weekday)?)?;
            let mut holidays = self.holidays.iter().filter(|of| of.is_on(day) == Some(true));
            let (from, until) = holidays
                .try_fold(usual, |hours, holiday| overlap(hours, minutes(&holiday.hours)?))?;
            Some((instant(zone, day, from)?, instant(zone, day, until)?))
                .filter(|(_, until)| *until > at)
        })
    }
}
