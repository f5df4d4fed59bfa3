//! A customer outlasts a lost agent; and how often calls were forwarded, picked up and reconnected.

use std::collections::BTreeMap;
use std::sync::Arc;

use tandem_center::directory::PHONE_CODE_FLOW;
use tandem_center::timeline::What;
use tandem_center::{Call, CallId, Cause, Happened, Hears, Leg, Notice, Phase, Side};

use super::{Broken, Phones, Step, broken};
use crate::telephony;

pub(super) fn check(
    step: &Step<'_>,
    before: &BTreeMap<CallId, Arc<Call>>,
    counts: &mut Phones,
) -> Result<(), Broken> {
    let Ok(outcome) = step.result else { return Ok(()) };
    for call in outcome.touched.calls.iter().filter_map(|id| step.call(*id)) {
        count(step, before.get(&call.id), call, counts);
    }
    for event in step.events().filter(|_| step.center.version() >= telephony::SINCE) {
        if let Happened::Cleared { call, by: Side::Agent, cause: Cause::Lost, .. } = event
            && let Some(before) = before.get(call)
        {
            a_customer_outlasts_a_lost_agent(step, before, counts)?;
        }
    }
    Ok(())
}

/// An agent of this call is lost. If that leaves a customer alone whose queue still exists, they are told so and wait for an agent.
fn a_customer_outlasts_a_lost_agent(
    step: &Step<'_>,
    before: &Call,
    counts: &mut Phones,
) -> Result<(), Broken> {
    let Some((parties @ [_, _], None)) = before.conversation() else { return Ok(()) };
    let customer = parties.iter().find(|leg| before.legs[*leg].role.agent().is_none());
    let queue = before.queue.as_ref().and_then(|queue| step.center.queue(queue));
    let (Some(customer), Some(_), Some(call)) = (customer, queue, step.call(before.id)) else {
        return Ok(());
    };
    counts.reconnected += 1;
    let hears = call.wants().media.remove(customer);
    let is_told = hears == Some(Hears::Notice(Notice::Reconnecting))
        || !before.legs[customer].state.is_answered();
    if is_told && matches!(call.phase, Phase::Queued { .. } | Phase::Direct { .. }) {
        return Ok(());
    }
    let why = format!("{} is {}, and its customer hears {hears:?}", call.id, call.phase_name());
    Err(broken("a_customer_outlasts_a_lost_agent", why))
}

fn count(step: &Step<'_>, before: Option<&Arc<Call>>, call: &Call, counts: &mut Phones) {
    let is_code = call.flow.as_deref() == Some(PHONE_CODE_FLOW);
    counts.codes += u64::from(before.is_none() && is_code);
    counts.picked_up += u64::from(before.is_none() && is_code && call.moved.is_some());
    let is_moved = before.is_some_and(|before| before.epoch != call.epoch) && !call.has_ended();
    let is_special = call.cut_off_from.is_some()
        || call.tried_people.len() > 1
        || call.legs.values().any(|leg| leg.unreachable.is_some() || leg.is_mobile());
    counts.moved += u64::from(is_moved && is_special);
    for note in call.timeline.notes().filter(|note| note.index == step.entry.index) {
        let what = &note.what;
        counts.unreachable +=
            u64::from(matches!(what, What::Unreachable { unreachable: true, .. }));
        counts.forwarded += u64::from(matches!(what, What::Forwarded { .. }));
        counts.not_forwarded += u64::from(matches!(what, What::NotForwarded { .. }));
        if let What::LeftMessage { queue } = what {
            counts.voicemails += u64::from(queue.person().is_some());
        } else if let What::Answered { leg } = what {
            counts.mobiles += u64::from(call.legs.get(leg).is_some_and(Leg::is_mobile));
        } else if let What::Transfers { leg, .. } = what {
            let leg = before.and_then(|before| before.legs.get(leg));
            counts.trunk_transfers += u64::from(leg.is_some_and(|leg| leg.role.agent().is_none()));
        }
    }
}
