//! How many agents a queue needs at which times of the week, from the calls and conversations of a past period.
//!
//! Callers come at random, and all of them wait: Erlang's delay formula (A. K. Erlang, "Solution of
//! some problems in the theory of probabilities of significance in automatic telephone exchanges",
//! 1917), known as Erlang C. Callers who give up make it ask for a little too many. `docs/use/reports.md`
//! has the formulas, with an example that a test computes.

use std::collections::BTreeMap;

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_store::sql::sql_time;

use crate::DAY_MS;
use crate::demand::{self, Calendars, DayKind, HalfHour, SLOT_MS, Volume};
use crate::tabs::{self, Interval};

/// The past that a forecast is made from, unless another is asked for.
pub(crate) const HISTORY_MS: i64 = 28 * DAY_MS;

const CONVERSATION_SECONDS_MAX: u32 = 7_200;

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
    /// The seconds of an agent's work for one conversation, up to 7,200; 300 by default. With 0, only calls need agents.
    pub(crate) conversation_seconds: u32,
}

impl Default for Plan {
    fn default() -> Self {
        Self {
            from: None,
            to: None,
            zone: None,
            target_percent: 80,
            threshold_seconds: 20,
            conversation_seconds: 300,
        }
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
    /// Conversations that came in it on all written channels, on average.
    pub(crate) conversations: f64,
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
    /// The work for one conversation is too long.
    #[error("`conversation_seconds` is {CONVERSATION_SECONDS_MAX} at most")]
    ConversationTime,
    /// The records cannot be read.
    #[error(transparent)]
    Records(#[from] rusqlite::Error),
}

/// The half hours of ordinary days in which something came, by queue and time. Blocks on the disk.
///
/// # Errors
/// The period or the target is none, or the records cannot be read.
pub(crate) fn plan(
    db: &Connection,
    (plan, calendars): (&Plan, &Calendars),
    now: u64,
) -> Result<Vec<Slot>, Unplanned> {
    let to = plan.to.unwrap_or(now);
    let from = plan.from.unwrap_or_else(|| to.saturating_sub(HISTORY_MS as u64));
    if from >= to || (to - from) / DAY_MS as u64 > DAYS_MAX as u64 {
        return Err(Unplanned::Period);
    }
    if !(1..=99).contains(&plan.target_percent) {
        return Err(Unplanned::Target);
    }
    if plan.conversation_seconds > CONVERSATION_SECONDS_MAX {
        return Err(Unplanned::ConversationTime);
    }
    let mut slots = Vec::new();
    for (queue, model) in models(db, (sql_time(from.min(now)), sql_time(to.min(now))), calendars)? {
        for (&(day, minute), &volume) in
            model.volumes.iter().filter(|(_, volume)| **volume != [0.0; 2])
        {
            let DayKind::Weekday(weekday) = day else { continue };
            let (agents, level) = model.agents(volume, plan);
            slots.push(Slot {
                queue: queue.clone(),
                weekday,
                minute,
                calls: volume[0],
                conversations: volume[1],
                aht_seconds: model.aht_seconds,
                aht_is_assumed: model.aht_is_assumed,
                agents,
                service_level_percent: 100.0 * level,
            });
        }
    }
    Ok(slots)
}

/// What a past period says about one queue.
pub(crate) struct Model {
    volumes: BTreeMap<HalfHour, Volume>,
    aht_seconds: f64,
    aht_is_assumed: bool,
}

/// Of the queues that had calls or conversations in a past period.
pub(crate) fn models(
    db: &Connection,
    (from, to): (i64, i64),
    calendars: &Calendars,
) -> rusqlite::Result<BTreeMap<String, Model>> {
    let over =
        Interval { from: from.max(0) as u64, to: Some(to.max(0) as u64), ..Interval::default() };
    let handled = tabs::queues(db, &[over])?.into_iter();
    let handled =
        BTreeMap::from_iter(handled.filter_map(|report| {
            Some((report.queue, (report.aht_seconds?, report.answered as f64)))
        }));
    let answered: f64 = handled.values().map(|(_, answered)| answered).sum();
    let seconds: f64 = handled.values().map(|(aht, answered)| aht * answered).sum();
    let assumed = if answered > 0.0 { seconds / answered } else { AHT_SECONDS_DEFAULT };
    let models =
        demand::averages(db, (from, to), calendars)?.into_iter().map(|(queue, volumes)| {
            let measured = handled.get(&queue).map(|(aht, _)| *aht);
            (
                queue,
                Model {
                    volumes,
                    aht_seconds: measured.unwrap_or(assumed),
                    aht_is_assumed: measured.is_none(),
                },
            )
        });
    Ok(models.collect())
}

impl Model {
    /// What is expected in the half hour from `start`. An open holiday is like earlier ones, or else like its weekday.
    pub(crate) fn volume_at(&self, calendars: &Calendars, queue: &str, start: i64) -> Volume {
        let half_hour = calendars.half_hour(queue, start);
        let known =
            self.volumes.get(&half_hour).or_else(|| self.volumes.get(&calendars.of_week(start)));
        known.filter(|_| half_hour.0 != DayKind::Closed).copied().unwrap_or_default()
    }

    /// The agents for one half hour, and the share that they answer in time. The same people take calls and conversations.
    pub(crate) fn agents(&self, [calls, conversations]: Volume, plan: &Plan) -> (u32, f64) {
        let contacts = if plan.conversation_seconds > 0 { calls + conversations } else { calls };
        if contacts == 0.0 {
            return (0, 1.0);
        }
        let seconds =
            calls * self.aht_seconds + conversations * f64::from(plan.conversation_seconds);
        agents_for(seconds * 1_000.0 / SLOT_MS as f64, seconds / contacts, plan)
    }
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
}
