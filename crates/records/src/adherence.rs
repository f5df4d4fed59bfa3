//! Whether agents worked when they were planned to: adherence to a schedule.
//!
//! A calendar is the schedule: its hours are the working time, breaks are the gaps between them. Times on
//! the wall become points in time by the system's time-zone data, since a period lies in the past, for
//! which the replicated configuration keeps no changes of clocks. `docs/use/reports.md` has the formula, with an
//! example that a test computes.

use std::collections::BTreeMap;

use jiff::civil::Date;
use jiff::tz::TimeZone;
use jiff::{Timestamp, ToSpan as _};
use rusqlite::{Connection, params};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::calendar::Calendar;
use tandem_store::sql::sql_time;

/// Days of a period.
const DAYS_MAX: i64 = 400;

/// Which schedule, and in which past period.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Schedule {
    /// The calendar with the planned hours.
    pub calendar: String,
    /// The beginning, in Unix milliseconds; four weeks before `to` by default.
    pub from: Option<u64>,
    /// The end, in Unix milliseconds; now by default.
    pub to: Option<u64>,
}

/// How far an agent worked as planned.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Adherence {
    /// The agent.
    pub agent: String,
    /// Milliseconds of the schedule in the period.
    pub planned_ms: u64,
    /// Of that, milliseconds in which the agent was ready, in a call or in wrap-up.
    pub worked_ms: u64,
    /// 100 × worked ÷ planned. None if nothing was planned.
    pub adherence_percent: Option<f64>,
}

/// Why nothing is compared.
#[derive(Debug, thiserror::Error)]
pub enum Unscheduled {
    /// The period is empty, or too long.
    #[error("the period has to be longer than nothing, and {DAYS_MAX} days at most")]
    Period,
    /// This machine does not know the calendar's place.
    #[error("there is no time zone {zone}")]
    Zone {
        /// Its name.
        zone: String,
    },
}

/// From when to when somebody is to work, in Unix milliseconds.
type Shift = (u64, u64);

impl Schedule {
    /// The working time in the period, in its order and without overlaps.
    ///
    /// # Errors
    /// The period is none, or the zone is unknown here.
    pub fn shifts(&self, calendar: &Calendar, now: u64) -> Result<Vec<Shift>, Unscheduled> {
        const DAY_MS: u64 = 86_400_000;
        // What is to come was not missed.
        let to = self.to.unwrap_or(now).min(now);
        let from = self.from.unwrap_or_else(|| to.saturating_sub(28 * DAY_MS));
        if from >= to || (to - from) / DAY_MS > DAYS_MAX as u64 {
            return Err(Unscheduled::Period);
        }
        let zone = TimeZone::get(&calendar.zone)
            .map_err(|_| Unscheduled::Zone { zone: calendar.zone.to_string() })?;
        let day = |ms: u64| {
            let at = Timestamp::from_millisecond(ms as i64).unwrap_or(Timestamp::MAX);
            i64::from((at.to_zoned_datetime(zone.clone()).date() - EPOCH).get_days())
        };
        // The night before may go on into the first day.
        let days = day(from) - 1..=day(to);
        let hours = days.flat_map(|day| calendar.hours(day).iter().map(move |hours| (day, hours)));
        let moments = hours.filter_map(|(day, hours)| {
            Some((moment(&zone, day, hours.from)?, moment(&zone, day, hours.to)?))
        });
        let cut = moments.map(|(begins, ends)| (begins.max(from), ends.min(to)));
        let mut shifts: Vec<Shift> = cut.filter(|(begins, ends)| begins < ends).collect();
        shifts.sort_unstable();
        shifts.dedup_by(|next, last| {
            let goes_on = next.0 <= last.1;
            if goes_on {
                last.1 = last.1.max(next.1);
            }
            goes_on
        });
        Ok(shifts)
    }
}

const EPOCH: Date = Date::constant(1970, 1, 1);

/// When a clock there shows so many minutes after the midnight with which a day began.
fn moment(zone: &TimeZone, day: i64, minutes: u16) -> Option<u64> {
    let midnight = EPOCH.checked_add(day.days()).ok()?.at(0, 0, 0, 0);
    let wall = midnight.checked_add(i64::from(minutes).minutes()).ok()?;
    let at = zone.to_ambiguous_timestamp(wall).compatible().ok()?;
    u64::try_from(at.as_millisecond()).ok()
}

/// The agents who were signed in between the first shift and the last, by name. Blocks on the disk.
///
/// # Errors
/// The records cannot be read.
pub fn adherence(of: &Connection, shifts: &[Shift]) -> rusqlite::Result<Vec<Adherence>> {
    let (Some((from, _)), Some((_, to))) = (shifts.first(), shifts.last()) else {
        return Ok(Vec::new());
    };
    let planned_ms = shifts.iter().map(|(begins, ends)| ends - begins).sum();
    let mut statement = of.prepare(
        "SELECT agent, state, began_ms, ended_ms FROM stint INDEXED BY stint_by_end
         WHERE ended_ms > ?1 AND began_ms < ?2",
    )?;
    let mut worked: BTreeMap<String, u64> = BTreeMap::new();
    let mut rows = statement.query(params![sql_time(*from), sql_time(*to)])?;
    while let Some(row) = rows.next()? {
        let (began, ended) = (row.get::<_, i64>(2)? as u64, row.get::<_, i64>(3)? as u64);
        let is_work = row.get_ref(1)?.as_str()? != "not-ready";
        let worked = worked.entry(row.get(0)?).or_default();
        if is_work {
            let first = shifts.partition_point(|(_, ends)| *ends <= began);
            let within = shifts[first..].iter().take_while(|(begins, _)| *begins < ended);
            *worked +=
                within.map(|(begins, ends)| ended.min(*ends) - began.max(*begins)).sum::<u64>();
        }
    }
    let agents = worked.into_iter().map(|(agent, worked_ms)| {
        let adherence_percent = Some(100.0 * worked_ms as f64 / planned_ms as f64);
        Adherence { agent, planned_ms, worked_ms, adherence_percent }
    });
    Ok(agents.collect())
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use tandem_center::calendar::Hours;
    use tandem_center::record::Stint;
    use tandem_center::{AgentId, AgentState, CallId, Millis, Record};

    use super::super::tests::kept;
    use super::*;
    use tandem_store::Reader;

    const MINUTE: u64 = 60_000;

    /// Monday, 26 October 2026, 00:00 in Berlin, where the clocks were put back the day before.
    const MONDAY: u64 = 1_792_969_200_000;

    fn office() -> Calendar {
        let day = vec![Hours { from: 8 * 60, to: 12 * 60 }, Hours { from: 13 * 60, to: 17 * 60 }];
        Calendar {
            zone: "Europe/Berlin".into(),
            week: std::array::from_fn(|_| day.clone()),
            ..Calendar::default()
        }
    }

    fn over(from: u64, to: u64) -> Schedule {
        Schedule { calendar: "office".into(), from: Some(from), to: Some(to) }
    }

    #[test]
    fn the_example_of_the_documentation() {
        let at = |hour: u64, minute: u64| MONDAY + (hour * 60 + minute) * MINUTE;
        let stint = |name: &str, state, began, ended| {
            let agent = AgentId::parse(name).unwrap();
            Record::Stint(Box::new(Stint {
                agent,
                state,
                began: Millis(began),
                ended: Millis(ended),
            }))
        };
        let ready = || AgentState::Ready { since: Millis(0) };
        let reason: Arc<str> = "break".into();
        let pause =
            |until| AgentState::NotReady { since: Millis(0), reason: Arc::clone(&reason), until };
        let talks = || AgentState::Talking { since: Millis(0), call: CallId(1) };
        let records = [
            stint("ana", ready(), at(8, 10), at(11, 50)),
            stint("ana", talks(), at(11, 50), at(12, 5)),
            stint("ana", ready(), at(12, 55), at(14, 0)),
            stint("ana", pause(None), at(14, 0), at(14, 14)),
            stint("ana", ready(), at(14, 14), at(18, 0)),
            stint("ben", pause(None), at(8, 0), at(17, 0)),
        ];
        let (_folder, path) = kept(&records);
        let from = Reader::new(&path).connect().unwrap();
        let shifts = over(MONDAY, at(24, 0)).shifts(&office(), u64::MAX).unwrap();
        assert_eq!(shifts, [(at(8, 0), at(12, 0)), (at(13, 0), at(17, 0))]);
        let [ana, ben] = &adherence(&from, &shifts).unwrap()[..] else { panic!("two agents") };
        assert_eq!((ana.planned_ms, ana.worked_ms), (480 * MINUTE, 456 * MINUTE));
        assert_eq!((ana.adherence_percent, ben.adherence_percent), (Some(95.0), Some(0.0)));
        let text = std::fs::read_to_string("../../docs/use/reports.md").unwrap();
        assert!(text.contains("100 × 456 ÷ 480 = 95.0 %"));
        assert_eq!(adherence(&from, &[]).unwrap(), []);
    }

    #[test]
    fn nights_are_one_shift_and_the_day_of_a_change_of_clocks_has_its_hours() {
        // From Saturday evening until Monday morning, in 24 hours of which one came twice.
        let night = vec![Hours { from: 22 * 60, to: 30 * 60 }, Hours { from: 0, to: 22 * 60 }];
        let mut calendar = Calendar { zone: "Europe/Berlin".into(), ..Calendar::default() };
        calendar.week[5] = vec![night[0]];
        calendar.week[6] = night;
        let sunday = MONDAY - 25 * 60 * MINUTE;
        let shifts =
            over(sunday - 3 * 60 * MINUTE, u64::MAX).shifts(&calendar, MONDAY + 600 * MINUTE);
        assert_eq!(shifts.unwrap(), [(sunday - 120 * MINUTE, MONDAY + 360 * MINUTE)]);
    }

    #[test]
    fn a_period_that_is_none_and_a_place_that_nobody_knows_are_told() {
        let refused = over(MONDAY, MONDAY).shifts(&office(), u64::MAX);
        assert!(matches!(refused, Err(Unscheduled::Period)));
        let refused = over(0, MONDAY).shifts(&office(), u64::MAX);
        assert!(matches!(refused, Err(Unscheduled::Period)));
        let nowhere = Calendar { zone: "Middle/Earth".into(), ..Calendar::default() };
        let refused = over(MONDAY, MONDAY + MINUTE).shifts(&nowhere, u64::MAX);
        assert!(matches!(refused, Err(Unscheduled::Zone { .. })));
    }
}
