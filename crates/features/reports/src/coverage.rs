//! The shift plan against the staffing forecast, for each half hour.

use std::collections::BTreeSet;

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::Serialize;
use tandem_api::auth::staff::StaffMember;
use tandem_workforce::absence::Absences;
use tandem_workforce::shift;

use crate::demand::{Calendars, SLOT_MS};
use crate::staffing::{self, HISTORY_MS, Plan};

/// Half an hour in which somebody is planned or needed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub(crate) struct ShiftCoverage {
    /// When it begins, in Unix milliseconds.
    pub(crate) from: i64,
    /// The people of these queues whose shifts cover its middle, unless they are on leave or excused.
    pub(crate) planned: usize,
    /// The agents that the queues need together to answer 80 % of calls and conversations in 20 s, by the last four weeks.
    pub(crate) needed: u32,
}

/// `people` are everybody: other teams serve the same queues.
pub(crate) fn of(
    db: &Connection,
    (people, queues): (&[StaffMember], &BTreeSet<String>),
    ((from, to), calendars): ((i64, i64), &Calendars),
    now: i64,
) -> rusqlite::Result<Vec<ShiftCoverage>> {
    let mut models = staffing::models(db, (now - HISTORY_MS, now), calendars)?;
    models.retain(|queue, _| queues.contains(queue));
    let serving =
        people.iter().filter(|person| person.queues.iter().any(|queue| queues.contains(queue)));
    let serving: BTreeSet<&String> = serving.map(|person| &person.id).collect();
    let mut shifts = shift::between(db, (from, to))?;
    shifts.retain(|shift| serving.contains(&shift.person));
    let absences = Absences::around(db, (from, to))?;
    let expected = Vec::from_iter(shifts.iter().flat_map(|shift| absences.expected(shift)));
    let slots = (from..to).step_by(SLOT_MS as usize).filter_map(|from| {
        let (start, middle) = (calendars.slot_start(from), from + SLOT_MS / 2);
        let needed = models.iter().map(|(queue, model)| {
            model.agents(model.volume_at(calendars, queue, start), &Plan::default()).0
        });
        let needed = needed.sum();
        let planned = expected.iter().filter(|(from, to)| (*from..*to).contains(&middle)).count();
        (planned > 0 || needed > 0).then_some(ShiftCoverage { from, planned, needed })
    });
    Ok(slots.collect())
}
