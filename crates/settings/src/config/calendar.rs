//! The entries that define business hours: weekly hours, holidays, and which queues follow them.
//!
//! They become calendars of the replicated directory, with their time zones.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::Millis;
use tandem_center::calendar::{self as center, Zone};
use tandem_center::diagnostic::Diagnostic;

use super::days::{WEEKDAYS, dates, open_hours, weekdays};
use super::messages;
use super::types::{Dates, Name, OpenHours, Weekdays, ZoneName};
use crate::clock::unix_ms;
use crate::zones::Zones;

/// When something is open: an office, or a season. Numbers, queues and flows ask for it by name.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Calendar {
    /// Its permanent id.
    pub name: Name,
    /// What the configuration pages call it, in any script; without it, `name`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub label: Option<String>,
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
#[schemars(rename = "QueueClosing")]
pub enum Closing {
    /// They are served.
    #[default]
    Serve,
    /// They go to `overflow_closed`.
    SendOn,
}

fn hours(all: &[OpenHours]) -> impl Iterator<Item = center::Hours> {
    all.iter().filter_map(|one| open_hours(one.as_str()))
}

impl Calendar {
    pub(super) fn of_directory(&self) -> center::Calendar {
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

    /// Weekdays and dates that are defined twice: the key, and the problem.
    pub(super) fn problems(&self) -> Vec<(&'static str, Diagnostic)> {
        let mut problems = Vec::new();
        let mut seen = BTreeSet::new();
        for day in self.hours.keys().filter_map(|days| weekdays(days.as_str())).flatten() {
            if !seen.insert(day) {
                problems.push(("hours", messages::config_listed_twice(WEEKDAYS[day])));
            }
        }
        let mut seen = BTreeSet::new();
        let closed = self.closed.iter().map(|dates| ("closed", dates));
        for (key, dates) in closed.chain(self.special.keys().map(|dates| ("special", dates))) {
            if self::dates(dates.as_str()).into_iter().flatten().any(|day| !seen.insert(day)) {
                problems.push((key, messages::calendar_day_twice(dates)));
            }
        }
        problems
    }
}

/// The rules of these time zones, from this machine's current data.
pub fn zones<'a>(names: impl Iterator<Item = &'a str>) -> BTreeMap<Arc<str>, Zone> {
    let (zones, now) = (Zones::latest(), Millis(unix_ms()));
    names.map(|name| (name.into(), zones.zone(name, now))).collect()
}
