//! The shift plan against the staffing forecast, for each half hour.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use jiff::tz::TimeZone;
use rusqlite::Connection;
use schemars::JsonSchema;
use serde::Serialize;
use tandem_http::staff::StaffMember;
use tandem_workforce::shift;

use crate::HOUR_MS;
use crate::staffing::{self, Plan, Unplanned};

const SLOT_MS: i64 = HOUR_MS / 2;

/// Half an hour in which somebody is planned or needed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub(crate) struct ShiftCoverage {
    /// When it begins, in Unix milliseconds.
    pub(crate) from: i64,
    /// The people of these queues whose shifts cover its middle.
    pub(crate) planned: usize,
    /// The agents that the queues need together to answer 80 % of calls in 20 s, by the last four weeks.
    pub(crate) needed: u32,
}

/// `people` are everybody: other teams serve the same queues.
pub(crate) fn of(
    db: &Connection,
    (people, queues): (&[StaffMember], &BTreeSet<String>),
    ((from, to), zone): ((i64, i64), &TimeZone),
    now: i64,
) -> rusqlite::Result<Vec<ShiftCoverage>> {
    let mut needed: BTreeMap<(i8, i32), u32> = BTreeMap::new();
    let slots = match staffing::plan(db, (&Plan::default(), zone), now.cast_unsigned()) {
        Err(Unplanned::Records(error)) => return Err(error),
        planned => planned.unwrap_or_default(),
    };
    for slot in slots.into_iter().filter(|slot| queues.contains(&slot.queue)) {
        *needed.entry((slot.weekday, slot.minute)).or_default() += slot.agents;
    }
    let serving =
        people.iter().filter(|person| person.queues.iter().any(|queue| queues.contains(queue)));
    let serving: BTreeSet<&String> = serving.map(|person| &person.id).collect();
    let mut shifts = shift::between(db, (from, to))?;
    shifts.retain(|shift| serving.contains(&shift.person));
    let slots = (from..to).step_by(SLOT_MS as usize).filter_map(|from| {
        let local = Timestamp::from_millisecond(from).ok()?.to_zoned_datetime(zone.clone());
        let minute = i32::from(local.hour()) * 60 + i32::from(local.minute()) / 30 * 30;
        let needed = needed
            .get(&(local.weekday().to_monday_one_offset(), minute))
            .copied()
            .unwrap_or_default();
        let planned = shifts
            .iter()
            .filter(|shift| (shift.from..shift.to).contains(&(from + SLOT_MS / 2)))
            .count();
        (planned > 0 || needed > 0).then_some(ShiftCoverage { from, planned, needed })
    });
    Ok(slots.collect())
}
