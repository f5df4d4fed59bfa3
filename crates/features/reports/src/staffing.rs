//! How many agents a queue needs at which times of the week, from the calls of a past period.
//!
//! Callers come at random, and all of them wait: Erlang's delay formula (A. K. Erlang, "Solution of
//! some problems in the theory of probabilities of significance in automatic telephone exchanges",
//! 1917), known as Erlang C. Callers who give up make it ask for a little too many. `docs/use/reports.md`
//! has the formulas, with an example that a test computes.

use std::collections::BTreeMap;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use rusqlite::{Connection, params};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_store::sql::sql_time;

use crate::tabs::{self, Interval};

/// Minutes for which the number of agents stays the same.
const SLOT_MINUTES: i32 = 30;
const SLOT_MS: u64 = SLOT_MINUTES as u64 * 60_000;

/// The handle time that is assumed while no queue has answered a call.
const AHT_SECONDS_DEFAULT: f64 = 180.0;

/// Days of a period that are looked at. A longer one has another year's seasons in it.
pub(crate) const DAYS_MAX: i64 = 400;

/// The most agents that are computed. Who needs more needs no formula.
const AGENTS_MAX: u32 = 10_000;

/// The past period to plan from, and the target.
#[derive(Clone, Debug, PartialEq, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct Plan {
    /// The beginning, in Unix milliseconds; four weeks before `to` by default.
    pub(crate) from: Option<u64>,
    /// The end, in Unix milliseconds; now by default.
    pub(crate) to: Option<u64>,
    /// The time zone by its name in the tz database; UTC by default.
    pub(crate) zone: Option<String>,
    /// The percentage of callers to answer within the threshold; 80 by default.
    pub(crate) target_percent: u8,
    /// The threshold in seconds; 20 by default.
    pub(crate) threshold_seconds: u32,
}

impl Default for Plan {
    fn default() -> Self {
        Self { from: None, to: None, zone: None, target_percent: 80, threshold_seconds: 20 }
    }
}

/// Half an hour of the week in a queue.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub(crate) struct Slot {
    /// The queue.
    pub(crate) queue: String,
    /// The day of the week, from 1, Monday, to 7.
    pub(crate) weekday: i8,
    /// When it begins, in minutes from midnight.
    pub(crate) minute: i32,
    /// Calls that came in it, on average.
    pub(crate) calls: f64,
    /// Average handle time of the queue in the whole period, in seconds.
    pub(crate) aht_seconds: f64,
    /// Whether the queue has answered nobody, so that the handle time is that of the other queues, or else 180 seconds.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) aht_is_assumed: bool,
    /// The least number of agents who reach the target.
    pub(crate) agents: u32,
    /// The percentage of callers whom they answer within the threshold.
    pub(crate) service_level_percent: f64,
}

/// Why nothing is planned.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Unplanned {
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
pub(crate) fn plan(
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
    let handled = tabs::queues(of, &[over])?.into_iter();
    let handled = BTreeMap::from_iter(
        handled.filter_map(|of| Some((of.queue, (of.aht_seconds?, of.answered as f64)))),
    );
    let answered: f64 = handled.values().map(|(_, answered)| answered).sum();
    let seconds: f64 = handled.values().map(|(aht, answered)| aht * answered).sum();
    let assumed = if answered > 0.0 { seconds / answered } else { AHT_SECONDS_DEFAULT };

    let mut slots = Vec::new();
    for (queue, arrivals) in arrivals(of, (from, to), zone)? {
        // A queue that opened last week has not been silent for the three weeks before.
        let opened = first_call(of, &queue)?;
        let weeks = occurrences((from.max(opened - slot_at(opened, zone).1), to.min(now)), zone);
        let measured = handled.get(&queue).map(|(aht, _)| *aht);
        let aht_seconds = measured.unwrap_or(assumed);
        slots.extend(arrivals.into_iter().map(|(slot, calls)| {
            let calls = calls as f64 / weeks.get(&slot).map_or(1.0, |times| times.max(1.0));
            let load = calls * aht_seconds / f64::from(SLOT_MINUTES * 60);
            let (agents, level) = agents_for(load, aht_seconds, plan);
            Slot {
                queue: queue.clone(),
                weekday: slot.0,
                minute: slot.1,
                calls,
                aht_seconds,
                aht_is_assumed: measured.is_none(),
                agents,
                service_level_percent: 100.0 * level,
            }
        }));
    }
    Ok(slots)
}

/// A half hour of the week: its weekday, and its first minute.
type HalfHour = (i8, i32);

/// The half hour that a time is in, and the milliseconds since it began.
fn slot_at(ms: u64, zone: &TimeZone) -> (HalfHour, u64) {
    let at = Timestamp::from_millisecond(sql_time(ms)).unwrap_or(Timestamp::MAX);
    let local = zone.to_datetime(at);
    let minute = i32::from(local.hour()) * 60 + i32::from(local.minute());
    let passed_ms = (minute % SLOT_MINUTES) as u64 * 60_000 + ms % 60_000;
    ((local.weekday().to_monday_one_offset(), minute - minute % SLOT_MINUTES), passed_ms.min(ms))
}

/// How many calls entered each queue in each half hour.
fn arrivals(
    db: &Connection,
    (from, to): (u64, u64),
    zone: &TimeZone,
) -> rusqlite::Result<BTreeMap<String, BTreeMap<HalfHour, i64>>> {
    let mut statement = db.prepare(
        "SELECT queue, began_ms / 60000 AS minute, count(*) FROM segment
         WHERE kind = 'queue' AND began_ms >= ?1 AND began_ms < ?2 GROUP BY queue, minute",
    )?;
    let mut arrivals = BTreeMap::<String, BTreeMap<_, _>>::new();
    let mut rows = statement.query(params![sql_time(from), sql_time(to)])?;
    while let Some(row) = rows.next()? {
        let (slot, _) = slot_at(row.get::<_, i64>(1)?.cast_unsigned() * 60_000, zone);
        *arrivals.entry(row.get(0)?).or_default().entry(slot).or_default() +=
            row.get::<_, i64>(2)?;
    }
    Ok(arrivals)
}

/// The time of a queue's oldest record, in Unix milliseconds.
fn first_call(db: &Connection, queue: &str) -> rusqlite::Result<u64> {
    let mut first = db.prepare_cached("SELECT min(began_ms) FROM segment WHERE queue = ?1")?;
    first.query_row([queue], |row| Ok(row.get::<_, Option<i64>>(0)?.unwrap_or(0).cast_unsigned()))
}

/// How often each half hour occurs in a period. One that the period cuts counts in part.
fn occurrences((from, to): (u64, u64), zone: &TimeZone) -> BTreeMap<HalfHour, f64> {
    let (mut at, mut covered_ms) = (from, BTreeMap::<_, u64>::new());
    while at < to {
        let (slot, passed_ms) = slot_at(at, zone);
        let end = to.min(at + SLOT_MS - passed_ms);
        *covered_ms.entry(slot).or_default() += end - at;
        at = end;
    }
    covered_ms.into_iter().map(|(slot, ms)| (slot, ms as f64 / SLOT_MS as f64)).collect()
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
    fn each_half_hour_occurs_once_a_week_but_for_the_hour_that_the_clocks_repeat() {
        let zone = TimeZone::get("Europe/Berlin").unwrap();
        // Two weeks from Monday, 19 October 2026, 10:10 there.
        let from = 1_792_360_800_000 + 610 * 60_000;
        let mut times = occurrences((from, from + (14 * 24 + 1) * 3_600_000), &zone);
        assert_eq!(times.len(), 7 * 48);
        times.retain(|_, times| *times != 2.0);
        assert_eq!(Vec::from_iter(times), [((7, 120), 3.0), ((7, 150), 3.0)]);
    }
}
