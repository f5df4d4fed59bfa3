//! What must be true of those who talk: who they are stays as it was when the call gets another
//! owner, each of them hears whom they talk with, and who leaves is gone.

use std::collections::BTreeMap;
use std::sync::Arc;

use tandem_center::desk_view::Customer;
use tandem_center::event::{Happened, OfferEnd};
use tandem_center::{AgentId, Call, CallId, Center, Hears, Leg, LegNumber, Phase, SupervisionMode};

use super::{Broken, Step, Talks, broken};
use crate::ends::EndId;
use crate::server::end_of;

/// The calls as they were before the command.
type Calls = BTreeMap<CallId, Arc<Call>>;

pub(super) fn check(step: &Step<'_>, before: &Calls, counts: &mut Talks) -> Result<(), Broken> {
    let Ok(outcome) = step.result else { return Ok(()) };
    for id in &outcome.touched.calls {
        let Some(call) = step.call(*id) else { continue };
        if let Some(before) = before.get(id) {
            a_takeover_keeps_who_talks(before, call, counts)?;
            count_changes(before, call, counts);
        }
        who_talk_hear_each_other(step, call)?;
        each_desk_shows_who_hears_whom(step, call)?;
    }
    for event in step.events() {
        if let Happened::Transferred { agent, call, to } = event {
            let count = if to.is_some() { &mut counts.transfers } else { &mut counts.left };
            *count += 1;
            who_transfers_is_out_of_the_call(step, before, agent, *call)?;
        }
        counts.consultations += u64::from(matches!(event, Happened::Consulting { .. }));
        counts.asked += u64::from(matches!(event, Happened::ConsultationAnswered { .. }));
        counts.parked += u64::from(matches!(event, Happened::Parked { .. }));
        let deflected = matches!(event, Happened::OfferEnded { why: OfferEnd::Deflected, .. });
        counts.deflected += u64::from(deflected);
    }
    Ok(())
}

fn count_changes(before: &Call, call: &Call, counts: &mut Talks) {
    let parties = |call: &Call| call.conversation().map_or(0, |(parties, _)| parties.len());
    counts.conferences += u64::from(parties(before) == 2 && parties(call) == 3);
    counts.supervised += u64::from(before.supervised().is_none() && call.supervised().is_some());
    let by = before.supervised().map(|supervision| &supervision.by);
    let took = by.is_some_and(|by| call.talking_leg_of(by).is_some());
    counts.taken_over += u64::from(took);
    counts.joined += u64::from(before.moved.is_none() && call.moved.is_some());
    let is_taken = before.slot().is_some() && matches!(call.phase, Phase::Direct { .. });
    counts.picked_up += u64::from(is_taken);
}

/// Whether this agent is in the call to supervise another.
pub(super) fn supervises(call: Option<&Arc<Call>>, agent: &AgentId) -> bool {
    let supervision = call.and_then(|call| call.supervision.as_ref());
    supervision.is_some_and(|supervision| supervision.by == *agent)
}

/// Whether this agent may come to the conversation that there was before the command.
pub(super) fn may_join(step: &Step<'_>, before: Option<&Arc<Call>>, agent: &AgentId) -> bool {
    let Some(before) = before else { return false };
    let asked = before.conversation().and_then(|(_, consultation)| consultation);
    let is_asked = asked.is_some() && before.leg_of(agent) == asked.and_then(|one| one.reach.leg());
    let mut events = step.events();
    is_asked
        || events
            .any(|event| matches!(event, Happened::Transferred { call, .. } if *call == before.id))
}

/// Whoever serves a call, the same people are in it, and in the same way.
fn a_takeover_keeps_who_talks(
    before: &Call,
    call: &Call,
    counts: &mut Talks,
) -> Result<(), Broken> {
    let is_kept = matches!(before.phase, Phase::Bridged { .. } | Phase::Parked { .. });
    if before.epoch == call.epoch || !is_kept {
        return Ok(());
    }
    let is_plain = before.phase_name() == "connected" && before.supervision.is_none();
    counts.moved += u64::from(!is_plain);
    if before.phase == call.phase && before.supervision == call.supervision {
        return Ok(());
    }
    let why = format!("{}: {:?} becomes {:?}", call.id, before.phase, call.phase);
    Err(broken("a_takeover_keeps_who_talks", why))
}

fn who_transfers_is_out_of_the_call(
    step: &Step<'_>,
    before: &Calls,
    agent: &AgentId,
    id: CallId,
) -> Result<(), Broken> {
    let leg = before.get(&id).and_then(|call| call.talking_leg_of(agent));
    let leg = leg.and_then(|leg| step.call(id)?.legs.get(&leg));
    match leg.filter(|leg| leg.state.is_alive()) {
        Some(leg) => {
            let why = format!("{agent} left {id}, and the phone there is {:?}", leg.state);
            Err(broken("who_transfers_is_out_of_the_call", why))
        }
        None => Ok(()),
    }
}

/// A node is about to hang up on this far end. The state has decided that before, and the far end
/// did not go on in another call.
pub(crate) fn nobody_in_a_call_is_hung_up_on(center: &Center, end: EndId) -> Result<(), Broken> {
    for call in center.calls() {
        let mut alive = call.legs.iter().filter(|(_, leg)| leg.state.is_alive());
        if let Some((number, leg)) = alive.find(|(number, _)| end_of(call, **number) == end) {
            let why = format!("{}: {end:?} at leg {number} is {:?}", call.id, leg.state);
            return Err(broken("nobody_in_a_call_is_hung_up_on", why));
        }
    }
    Ok(())
}

/// Who talk are in one room; who asks another goes there with them, or leaves them waiting.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Room {
    Main,
    Aside,
}

fn room(call: &Call, leg: LegNumber) -> Option<Room> {
    let (parties, asked) = call.conversation()?;
    match asked {
        Some(asked) if asked.reach.talking() == Some(leg) => Some(Room::Aside),
        Some(asked) if asked.aside && asked.by == leg => Some(Room::Aside),
        Some(_) | None => parties.contains(&leg).then_some(Room::Main),
    }
}

fn holds(call: &Call, leg: LegNumber) -> bool {
    call.legs.get(&leg).is_some_and(Leg::holds)
}

/// Whether one party of a conversation hears another, if nobody is muted.
fn hears(call: &Call, me: LegNumber, other: LegNumber) -> bool {
    let together = room(call, me).is_some() && room(call, me) == room(call, other);
    me != other && together && !holds(call, me) && !holds(call, other)
}

/// Everybody hears whom they are with, and nobody else. A supervisor hears the agent and what the
/// agent hears; a whisper is for the agent alone.
fn who_talk_hear_each_other(step: &Step<'_>, call: &Call) -> Result<(), Broken> {
    if call.conversation().is_none() {
        return Ok(());
    }
    let supervision = call.supervised();
    let supervisor = supervision.map(|supervision| supervision.leg);
    let agent = supervision.and_then(|supervision| call.leg_of(&supervision.of));
    let hears_supervisor = |me: LegNumber| {
        let is_agent = Some(me) == agent && !call.legs[&me].held;
        let hears_agent = agent.is_some_and(|agent| hears(call, me, agent));
        match supervision.map(|supervision| supervision.mode) {
            Some(SupervisionMode::Listen) | None => false,
            Some(SupervisionMode::Whisper) => is_agent,
            Some(SupervisionMode::Barge) => is_agent || hears_agent,
        }
    };
    let media = crate::mutants::media(step.mutant, call);
    for (&me, heard) in &media {
        for (&other, leg) in call.legs.iter().filter(|(other, _)| **other != me) {
            let hears_them = match (Some(me) == supervisor, Some(other) == supervisor) {
                (true, _) => {
                    let follows = |agent| agent == other || hears(call, agent, other);
                    !holds(call, me) && agent.is_some_and(follows)
                }
                (false, true) => !holds(call, other) && hears_supervisor(me),
                (false, false) => hears(call, me, other),
            };
            // A notice takes the place of those who do not respond.
            let is_replaced = matches!(heard, Hears::Notice(_)) && leg.unreachable.is_some();
            let is_heard = hears_them && !leg.muted && !is_replaced;
            if heard.voices().any(|voice| voice == other) == is_heard {
                continue;
            }
            let claim = match Some(other) == supervisor {
                true => "nobody_hears_a_supervisor_who_should_not",
                false => "who_talk_hear_each_other",
            };
            let why = format!("{}: leg {me} hears {heard:?}, in {:?}", call.id, call.phase);
            return Err(broken(claim, why));
        }
    }
    Ok(())
}

/// Each agent's view has the voices that the node plays, which the claim above has held against the rooms.
fn each_desk_shows_who_hears_whom(step: &Step<'_>, call: &Call) -> Result<(), Broken> {
    let Some((parties, _)) = call.conversation() else { return Ok(()) };
    let media = crate::mutants::media(step.mutant, call);
    let answered = || call.legs.iter().filter(|(_, leg)| leg.state.is_answered());
    let supervisor = call.supervision.as_ref().map(|supervision| supervision.leg);
    let customer = call.customer_leg.map(|leg| {
        if !parties.contains(&leg) {
            Customer::Left
        } else if holds(call, leg) || room(call, leg) == Some(Room::Aside) {
            Customer::Holding
        } else if parties.iter().any(|other| hears(call, leg, *other)) {
            Customer::Connected
        } else {
            Customer::OnHold
        }
    });
    for (me, agent) in answered().filter_map(|(me, leg)| Some((me, leg.role.agent()?))) {
        let others = answered().map(|(other, _)| *other).filter(|other| Some(*other) != supervisor);
        let heard_by = others.filter(|other| media[other].voices().any(|voice| voice == *me));
        let view = call.desk_view(agent);
        let is_true = view.as_ref().is_some_and(|view| {
            view.hears.iter().copied().eq(media[me].voices())
                && view.heard_by.iter().copied().eq(heard_by)
                && (customer.is_none() || view.customer == customer)
        });
        if !is_true {
            let why = format!("{}: {agent} is shown {view:?}, in {:?}", call.id, call.phase);
            return Err(broken("each_desk_shows_who_hears_whom", why));
        }
    }
    Ok(())
}
