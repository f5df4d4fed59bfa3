//! The calls and conversations that enter each queue in a half hour: as they came, and on average.
//!
//! Holidays are the special days of a queue's calendar. They are averaged apart, so that they do not distort their weekday.

use std::collections::BTreeMap;

use jiff::Timestamp;
use jiff::civil::DateTime;
use jiff::tz::TimeZone;
use rusqlite::Connection;
use tandem_center::Directory;
use tandem_center::calendar::{Calendar, Date, Day, Wall};
use tandem_records::arrivals;
use tandem_store::all;

use crate::{DAY_MS, HOUR_MS};

pub(crate) const SLOT_MS: i64 = HOUR_MS / 2;
const QUARTER_MS: i64 = HOUR_MS / 4;

/// The sums of conversations over the span `?1`.
const CONVERSATIONS: &str =
    "FROM contact_sum WHERE detail = 0 AND span_ms = ?1 AND agent = '' AND kind = 'conversation'";

/// Calls, and conversations.
pub(crate) type Volume = [f64; 2];

/// Days whose half hours are averaged together.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum DayKind {
    /// From 1, Monday, to 7.
    Weekday(i8),
    /// A holiday, while the queue is open.
    Holiday,
    /// A holiday, while it is closed.
    Closed,
}

/// A kind of day, and the first minute.
pub(crate) type HalfHour = (DayKind, i32);

/// The time zone of a forecast, and the calendars of the queues that have holidays.
#[derive(Clone, Debug)]
pub(crate) struct Calendars {
    pub(crate) zone: TimeZone,
    pub(crate) of_queues: BTreeMap<String, (Calendar, TimeZone)>,
}

impl Calendars {
    pub(crate) fn of(directory: &Directory, zone: TimeZone) -> Self {
        let of_queues = directory.queues.iter().filter_map(|(id, queue)| {
            let calendar = directory.calendars.get(&queue.opening.as_ref()?.calendar)?;
            let own_zone = TimeZone::get(&calendar.zone).unwrap_or_else(|_| zone.clone());
            (!calendar.days.is_empty()).then(|| (id.to_string(), (calendar.clone(), own_zone)))
        });
        Self { of_queues: of_queues.collect(), zone }
    }

    /// The beginning of the half hour that a time is in.
    pub(crate) fn slot_start(&self, at: i64) -> i64 {
        at - i64::from(local(at, &self.zone).minute() % 30) * 60_000 - at % 60_000
    }

    /// The half hour of the week, whether or not it is a holiday.
    pub(crate) fn of_week(&self, at: i64) -> HalfHour {
        let local = local(at, &self.zone);
        (DayKind::Weekday(local.weekday().to_monday_one_offset()), minute(local) / 30 * 30)
    }

    /// `start` is the beginning of a half hour.
    pub(crate) fn half_hour(&self, queue: &str, start: i64) -> HalfHour {
        let (weekday, minute) = self.of_week(start);
        (self.holiday(queue, start + SLOT_MS / 2).unwrap_or(weekday), minute)
    }

    fn holiday(&self, queue: &str, at: i64) -> Option<DayKind> {
        let (calendar, zone) = self.of_queues.get(queue)?;
        let local = local(at, zone);
        let date = Date::new(
            local.year().cast_unsigned(),
            local.month().cast_unsigned(),
            local.day().cast_unsigned(),
        )?;
        calendar.days.get(&Day::On(date)).or(calendar.days.get(&date.yearly()))?;
        let is_open = calendar.is_open(Wall { day: date.days(), minute: minute(local) as u16 });
        Some(if is_open { DayKind::Holiday } else { DayKind::Closed })
    }

    /// How often each half hour occurs in a period. One that the period cuts counts in part.
    fn occurrences(&self, queue: &str, (from, to): (i64, i64)) -> BTreeMap<HalfHour, f64> {
        let (mut at, mut covered_ms) = (from, BTreeMap::<_, i64>::new());
        while at < to {
            let start = self.slot_start(at);
            let end = to.min(start + SLOT_MS);
            *covered_ms.entry(self.half_hour(queue, start)).or_default() += end - at;
            at = end;
        }
        covered_ms.into_iter().map(|(slot, ms)| (slot, ms as f64 / SLOT_MS as f64)).collect()
    }
}

fn local(at: i64, zone: &TimeZone) -> DateTime {
    zone.to_datetime(Timestamp::from_millisecond(at).unwrap_or(Timestamp::MAX))
}

fn minute(local: DateTime) -> i32 {
    i32::from(local.hour()) * 60 + i32::from(local.minute())
}

/// What came in a period, by queue and the beginning of the half hour.
pub(crate) fn actual(
    db: &Connection,
    (from, to): (i64, i64),
    calendars: &Calendars,
) -> rusqlite::Result<BTreeMap<String, BTreeMap<i64, Volume>>> {
    let count = if tandem_store::cluster_version(db)? < 6 {
        "contacts"
    } else {
        "contacts - aside - again_queue"
    };
    let text = format!(
        "SELECT queue, at_ms, {count} {CONVERSATIONS} AND at_ms >= ?2 AND at_ms < ?3 AND queue <> '' AND {count} > 0"
    );
    let conversations = all(db, &text, [QUARTER_MS, from, to], |row| row.try_into())?;
    let mut queues = BTreeMap::<_, BTreeMap<_, Volume>>::new();
    for (medium, rows) in
        [arrivals::by_quarter(db, (from, to))?, conversations].into_iter().enumerate()
    {
        for (queue, at, count) in rows {
            queues.entry(queue).or_default().entry(calendars.slot_start(at)).or_default()
                [medium] += count as f64;
        }
    }
    Ok(queues)
}

/// Each queue's average for every half hour that occurred in a past period.
pub(crate) fn averages(
    db: &Connection,
    (from, to): (i64, i64),
    calendars: &Calendars,
) -> rusqlite::Result<BTreeMap<String, BTreeMap<HalfHour, Volume>>> {
    let mut queues = BTreeMap::new();
    for (queue, slots) in actual(db, (from, to), calendars)? {
        let mut volumes = BTreeMap::<_, Volume>::new();
        for (start, [calls, conversations]) in slots {
            let total = volumes.entry(calendars.half_hour(&queue, start)).or_default();
            *total = [total[0] + calls, total[1] + conversations];
        }
        // A queue or a channel that opened last week has not been silent for the three weeks before.
        for (medium, first) in
            [arrivals::first(db, &queue)?, first_conversation(db, &queue)?].into_iter().enumerate()
        {
            let opened = first.map_or(to, |first| calendars.slot_start(first));
            for (half_hour, times) in calendars.occurrences(&queue, (from.max(opened), to)) {
                volumes.entry(half_hour).or_default()[medium] /= times.max(1.0);
            }
        }
        queues.insert(queue, volumes);
    }
    Ok(queues)
}

fn first_conversation(db: &Connection, queue: &str) -> rusqlite::Result<Option<i64>> {
    let text = format!(
        "SELECT min(at_ms) {CONVERSATIONS} AND at_ms >= ?2 AND queue = ?3 AND contacts > 0"
    );
    let mut first = db.prepare_cached(&text)?;
    let day: Option<i64> = first.query_row((DAY_MS, 0, queue), |row| row.get(0))?;
    first.query_row((QUARTER_MS, day, queue), |row| row.get(0))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_half_hour_occurs_once_a_week_but_for_the_hour_that_the_clocks_repeat() {
        let calendars =
            Calendars::of(&Directory::default(), TimeZone::get("Europe/Berlin").unwrap());
        // Two weeks from Monday, 19 October 2026, 10:10 there.
        let from = 1_792_360_800_000 + 610 * 60_000;
        let mut times = calendars.occurrences("sales", (from, from + (14 * 24 + 1) * HOUR_MS));
        assert_eq!(times.len(), 7 * 48);
        times.retain(|_, times| *times != 2.0);
        assert_eq!(
            Vec::from_iter(times),
            [120, 150].map(|minute| ((DayKind::Weekday(7), minute), 3.0))
        );
    }
}
