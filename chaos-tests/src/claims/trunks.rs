//! What must be true of trunks; and how often one stood in for another, and a queue had no agents.

use std::collections::BTreeMap;
use std::sync::Arc;

use tandem_center::timeline::What;
use tandem_center::{Call, CallId, Leg, Record, Role};

use super::{Broken, Counts, Step, broken};

pub(super) fn check(
    step: &Step<'_>,
    before: &BTreeMap<CallId, Arc<Call>>,
    counts: &mut Counts,
) -> Result<(), Broken> {
    let Ok(outcome) = step.result else { return Ok(()) };
    if outcome.touched.calls.is_empty() {
        return Ok(());
    }
    for call in outcome.touched.calls.iter().filter_map(|id| step.call(*id)) {
        let known = before.get(&call.id).map_or(0, |before| before.next_leg);
        let new = call.legs.iter().filter(|(number, _)| number.0 >= known);
        let tried = new.filter_map(|(_, leg)| leg.attempt.as_ref());
        counts.reserves += tried.filter(|attempt| attempt.tried.len() > 1).count() as u64;
    }
    let came = outcome.touched.calls.iter().filter(|id| !before.contains_key(id));
    let came = came.filter_map(|id| step.call(*id)).filter(|call| call.came_by.is_some());
    counts.brought += came.count() as u64;
    for record in &outcome.records {
        let Record::Timeline(ended) = record else { continue };
        let mut notes = ended.timeline.notes();
        let was_deserted = notes.any(|note| matches!(note.what, What::NoAgents { .. }));
        counts.deserted += u64::from(was_deserted);
    }
    a_trunk_carries_no_more_than_it_may(step)
}

fn a_trunk_carries_no_more_than_it_may(step: &Step<'_>) -> Result<(), Broken> {
    for (name, config) in &step.center.directory().trunks {
        let leaves =
            |leg: &&Leg| leg.state.is_alive() && leg.reached_as() == Role::Trunk(name.clone());
        let carried = step.calls().flat_map(|call| call.legs.values()).filter(leaves).count();
        let comes = |call: &&Arc<Call>| call.came_by.as_ref() == Some(name) && !call.has_ended();
        let brought = step.calls().filter(comes).count();
        for (calls, most) in [(carried, config.outgoing.calls), (brought, config.incoming.calls)] {
            if most > 0 && calls > most as usize {
                let why = format!("{calls} calls on {name}, which takes {most}");
                return Err(broken("a_trunk_carries_no_more_than_it_may", why));
            }
        }
    }
    Ok(())
}
