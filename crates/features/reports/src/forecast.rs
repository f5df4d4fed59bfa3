//! The forecast for given days, beside what really came. It is made from the weeks before those days, so it never sees its own result.

use std::collections::BTreeSet;

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::Serialize;

use crate::demand::{self, Calendars, DayKind, SLOT_MS};
use crate::staffing::{self, HISTORY_MS, Plan};

/// Half an hour in a queue, in which something was expected or came.
#[derive(Clone, Debug, PartialEq, Serialize, JsonSchema)]
pub(crate) struct ForecastSlot {
    /// The queue.
    pub(crate) queue: String,
    /// When it begins, in Unix milliseconds.
    pub(crate) from: i64,
    /// Whether the queue's calendar has special hours on that day, or is closed.
    pub(crate) is_holiday: bool,
    /// The expected calls.
    pub(crate) calls: f64,
    /// The expected conversations, on all written channels.
    pub(crate) conversations: f64,
    /// The agents who answer 80 % of them in 20 s.
    pub(crate) agents: u32,
    /// The calls that came and have ended; null until the half hour is over.
    pub(crate) actual_calls: Option<u32>,
    /// The conversations that came; null until the half hour is over.
    pub(crate) actual_conversations: Option<u32>,
}

/// By queue and time.
pub(crate) fn of(
    db: &Connection,
    is_wanted: impl Fn(&str) -> bool,
    ((from, to), calendars): ((i64, i64), &Calendars),
    now: i64,
) -> rusqlite::Result<Vec<ForecastSlot>> {
    let (from, to) = (calendars.slot_start(from), calendars.slot_start(to - 1) + SLOT_MS);
    let until = from.min(now);
    let models = staffing::models(db, (until - HISTORY_MS, until), calendars)?;
    let (actual, mut slots) = (demand::actual(db, (from, to), calendars)?, Vec::new());
    for queue in
        BTreeSet::from_iter(models.keys().chain(actual.keys()).filter(|queue| is_wanted(queue)))
    {
        let model = models.get(queue);
        for start in (from..to).step_by(SLOT_MS as usize) {
            let expected =
                model.map(|model| model.volume_at(calendars, queue, start)).unwrap_or_default();
            let came = actual.get(queue).and_then(|slots| slots.get(&start)).copied();
            if came.is_none() && expected == [0.0; 2] {
                continue;
            }
            let [actual_calls, actual_conversations] = came
                .unwrap_or_default()
                .map(|count| (start + SLOT_MS <= now).then_some(count as u32));
            slots.push(ForecastSlot {
                queue: queue.clone(),
                from: start,
                is_holiday: !matches!(calendars.half_hour(queue, start).0, DayKind::Weekday(_)),
                calls: expected[0],
                conversations: expected[1],
                agents: model.map_or(0, |model| model.agents(expected, &Plan::default()).0),
                actual_calls,
                actual_conversations,
            });
        }
    }
    Ok(slots)
}
