//! What a client sees of the whole centre: taken in one read, as of one index.

use std::collections::{BTreeMap, BTreeSet};

use tandem_center::{AgentId, Call, Center, LegNumber, Role, ServiceId};
use tandem_node::events::Scope;
use tandem_protocol::frame::Snapshot;
use tandem_protocol::instructions::WhatNext;
use tandem_protocol::view::{Agent, CallView, QueueView};

use super::subscription::Wanted;

/// Calls in a snapshot. More are left out, the latest ones; `GET /api/v1/calls` pages through
/// all of them.
pub(crate) const CALLS_MAX: usize = 2_000;

/// What `scope` sees of the centre. Only somebody who sees all agents causes a pass over them. A client that gets views
/// needs no `calls`.
#[must_use]
pub(crate) fn snapshot(
    center: &Center,
    scope: &Scope,
    wanted: Option<&Wanted>,
    has_views: bool,
) -> Snapshot {
    let own = match scope {
        Scope::Agent(agent) => Some(agent),
        Scope::Everything => None,
        Scope::Service(service) => return of_service(center, service),
    };
    let agents: Vec<_> = match (own, wanted) {
        (Some(own), _) => Vec::from_iter(center.agent(own)),
        (None, Some(wanted)) => wanted.agents().filter_map(|id| center.agent(id)).collect(),
        (None, None) => center.agents().collect(),
    };
    let (calls, queues): (Vec<_>, Vec<_>) = match own {
        // No agent is in two calls, and their state names the one that holds them.
        Some(own) => {
            let call = agents.first().and_then(|agent| center.call(agent.state.call()?));
            let served = center.directory().agents.get(own).into_iter().flat_map(|of| &of.queues);
            let queues = BTreeSet::from_iter(served).into_iter().filter_map(|id| center.queue(id));
            (Vec::from_iter(call), queues.collect())
        }
        None => (center.calls().collect(), center.queues().collect()),
    };
    let agents = agents.into_iter().filter(|agent| {
        (own.is_some() || takes_calls(center, &agent.id))
            && wanted.is_none_or(|wanted| wanted.has_agent(&agent.id))
    });
    let calls = calls.into_iter().filter(|call| {
        !call.has_ended()
            && own.is_none_or(|own| concerns(call, own))
            && wanted.is_none_or(|wanted| wanted.has_call(call))
    });
    let queues =
        queues.into_iter().filter(|queue| wanted.is_none_or(|wanted| wanted.has_queue(&queue.id)));
    let reasons = center.directory().reasons.iter();
    Snapshot {
        index: center.index(),
        at: center.at().0,
        agents: agents.map(|agent| Agent::of(agent, center)).collect(),
        calls: calls
            .take(if has_views { 0 } else { CALLS_MAX })
            .map(|call| match own {
                Some(own) => CallView::of_own(call, own, center),
                None => CallView::of(call, center),
            })
            .collect(),
        queues: queues.map(|queue| QueueView::of(queue, center)).collect(),
        reasons: reasons.map(|(code, name)| (code.to_string(), name.to_string())).collect(),
        asked: Vec::new(),
        views: None,
    }
}

/// Handlers take no calls, so they appear neither on the floor nor in a team.
pub(crate) fn takes_calls(center: &Center, person: &AgentId) -> bool {
    center
        .directory()
        .agents
        .get(person)
        .is_none_or(|of| of.role != tandem_center::directory::Role::Handler)
}

/// A service sees its own calls without their legs, and the questions that await its answer.
fn of_service(center: &Center, service: &ServiceId) -> Snapshot {
    let calls = center.calls_of_service(service).filter_map(|id| center.call(id));
    let without_legs = |call: &Call| CallView { legs: Vec::new(), ..CallView::of(call, center) };
    let asked = |id| WhatNext::of_call(center, id);
    Snapshot {
        index: center.index(),
        at: center.at().0,
        agents: Vec::new(),
        calls: calls.take(CALLS_MAX).map(|call| without_legs(call)).collect(),
        views: None,
        queues: Vec::new(),
        reasons: BTreeMap::new(),
        asked: center.calls_of_service(service).filter_map(asked).take(CALLS_MAX).collect(),
    }
}

/// Whether a call is offered to an agent or has the agent's phone in it.
pub(crate) fn concerns(call: &Call, agent: &AgentId) -> bool {
    let dials = call
        .legs
        .get(&LegNumber::FIRST)
        .is_some_and(|leg| matches!(&leg.role, Role::Agent(of) if of == agent));
    dials || call.offer_to(agent).is_some() || call.leg_of(agent).is_some()
}
