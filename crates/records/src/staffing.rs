//! How many agents a queue needs at which times of the week, from the calls of a past period.
//!
//! Callers come at random, and all of them wait: Erlang's delay formula (A. K. Erlang, "Solution of
//! some problems in the theory of probabilities of significance in automatic telephone exchanges",
//! 1917), known as Erlang C. Callers who give up make it ask for a little too many. `docs/use/reports.md`
//! has the formulas, with an example that a test computes.

use std::collections::BTreeMap;

use jiff::civil::Date;
use jiff::tz::TimeZone;
use jiff::{Timestamp, ToSpan as _};
use rusqlite::{Connection, params};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_store::sql::sql_time;

use super::reports::{self, Interval};

/// Minutes for which the number of agents stays the same.
const SLOT_MINUTES: i32 = 30;

/// Days of a period that are looked at. A longer one has another year's seasons in it.
pub const DAYS_MAX: i64 = 400;

/// The most agents that are computed. Who needs more needs no formula.
const AGENTS_MAX: u32 = 10_000;

/// The past period to plan from, and the target.
#[derive(Clone, Debug, PartialEq, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Plan {
    /// The beginning, in Unix milliseconds; four weeks before `to` by default.
    pub from: Option<u64>,
    /// The end, in Unix milliseconds; now by default.
    pub to: Option<u64>,
    /// The time zone by its name in the tz database; UTC by default.
    pub zone: Option<String>,
    /// The percentage of callers to answer within the threshold; 80 by default.
    pub target_percent: u8,
    /// The threshold in seconds; 20 by default.
    pub threshold_seconds: u32,
}

impl Default for Plan {
    fn default() -> Self {
        Self { from: None, to: None, zone: None, target_percent: 80, threshold_seconds: 20 }
    }
}

/// Half an hour of the week in a queue.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Slot {
    /// The queue.
    pub queue: String,
    /// The day of the week, from 1, Monday, to 7.
    pub weekday: i8,
    /// When it begins, in minutes from midnight.
    pub minute: i32,
    /// Calls that came in it, on average.
    pub calls: f64,
    /// Average handle time of the queue in the whole period, in seconds.
    pub aht_seconds: f64,
    /// The least number of agents who reach the target.
    pub agents: u32,
    /// The percentage of callers whom they answer within the threshold.
    pub service_level_percent: f64,
}

/// Why nothing is planned.
#[derive(Debug, thiserror::Error)]
pub enum Unplanned {
    /// The period is empty, or too long.
    #[error("the period has to be longer than nothing, and {DAYS_MAX} days at most")]
    Period,
    /// No such share of callers.
    #[error("the target is 1 to 99 in a hundred")]
    Target,
    /// The records cannot be read.
    #[error(transparent)]
    Records(#[from] rusqlite::Error),
}

/// The half hours in which calls came, by queue and time. Blocks on the disk.
///
/// # Errors
/// The period or the target is none, or the records cannot be read.
pub fn plan(
    of: &Connection,
    (plan, zone): (&Plan, &TimeZone),
    now: u64,
) -> Result<Vec<Slot>, Unplanned> {
    let day_ms = 86_400_000;
    let to = plan.to.unwrap_or(now);
    let from = plan.from.unwrap_or_else(|| to.saturating_sub(28 * day_ms));
    if from >= to || (to - from) / day_ms > DAYS_MAX as u64 {
        return Err(Unplanned::Period);
    }
    if !(1..=99).contains(&plan.target_percent) {
        return Err(Unplanned::Target);
    }
    let over = Interval { from, to: Some(to), ..Interval::default() };
    let handled = reports::queues(of, &over)?.into_iter();
    let handled: BTreeMap<_, _> =
        handled.filter_map(|report| Some((report.queue, report.aht_seconds?))).collect();
    let days = weekdays(from, to, zone);
    let mut statement = of.prepare(
        "SELECT queue, began_ms / 60000 AS minute, count(*) FROM segment
         WHERE kind = 'queue' AND began_ms >= ?1 AND began_ms < ?2 GROUP BY queue, minute",
    )?;
    let mut came: BTreeMap<(String, i8, i32), u64> = BTreeMap::new();
    let mut rows = statement.query(params![sql_time(from), sql_time(to)])?;
    while let Some(row) = rows.next()? {
        let Ok(at) = Timestamp::from_second(row.get::<_, i64>(1)? * 60) else { continue };
        let local = at.to_zoned_datetime(zone.clone());
        let minute = i32::from(local.hour()) * 60 + i32::from(local.minute());
        let weekday = local.weekday().to_monday_one_offset();
        let slot = (row.get(0)?, weekday, minute - minute % SLOT_MINUTES);
        *came.entry(slot).or_default() += row.get::<_, i64>(2)? as u64;
    }
    let slots = came.into_iter().filter_map(|((queue, weekday, minute), calls)| {
        let aht_seconds = *handled.get(&queue)?;
        let calls = calls as f64 / f64::from(days[weekday as usize - 1].max(1));
        let load = calls * aht_seconds / f64::from(SLOT_MINUTES * 60);
        let (agents, level) = agents_for(load, aht_seconds, plan);
        let service_level_percent = 100.0 * level;
        Some(Slot { queue, weekday, minute, calls, aht_seconds, agents, service_level_percent })
    });
    Ok(slots.collect())
}

/// How many Mondays, Tuesdays and so on a period touches.
fn weekdays(from: u64, to: u64, zone: &TimeZone) -> [u32; 7] {
    let day = |ms: u64| {
        let at = Timestamp::from_millisecond(ms as i64).unwrap_or(Timestamp::MAX);
        at.to_zoned_datetime(zone.clone()).date()
    };
    let (mut at, last): (Date, Date) = (day(from), day(to - 1));
    let mut days = [0; 7];
    while at <= last {
        days[at.weekday().to_monday_zero_offset() as usize] += 1;
        let Ok(next) = at.checked_add(1.day()) else { break };
        at = next;
    }
    days
}

/// The least number of agents who answer enough callers in time, and how many of all that is.
fn agents_for(load: f64, aht_seconds: f64, plan: &Plan) -> (u32, f64) {
    let target = f64::from(plan.target_percent) / 100.0;
    // Erlang's loss formula by its recursion, from one agent to the next.
    let mut blocked = 1.0;
    let mut level = 0.0;
    for agents in 1..=AGENTS_MAX {
        let count = f64::from(agents);
        blocked = load * blocked / (count + load * blocked);
        if count <= load {
            continue;
        }
        let waits = blocked / (1.0 - load / count * (1.0 - blocked));
        let threshold = f64::from(plan.threshold_seconds);
        level = 1.0 - waits * (-(count - load) * threshold / aht_seconds.max(1.0)).exp();
        if level >= target {
            return (agents, level);
        }
    }
    (AGENTS_MAX, level)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_example_of_the_documentation() {
        // 100 calls of 180 s in half an hour are 10 erlangs.
        let (agents, level) = agents_for(10.0, 180.0, &Plan::default());
        assert_eq!((agents, (level * 1_000.0).round()), (14, 888.0));
        assert_eq!(agents_for(0.01, 180.0, &Plan::default()).0, 1);
    }

    #[test]
    fn a_period_has_so_many_of_each_day_where_the_clocks_are_changed_too() {
        let zone = TimeZone::get("Europe/Berlin").unwrap();
        // Two weeks from Monday, 19 October 2026, 00:00 there.
        let from = 1_792_360_800_000;
        let to = from + (14 * 24 + 1) * 3_600_000;
        assert_eq!(weekdays(from, to, &zone), [2; 7]);
    }
}
