//! The events that a client subscribes to, among those that its role may see.
//!
//! Each event names whom and what it concerns, so a client that resumes gets the same events as one that stayed connected. A
//! subscription outside the client's scope is refused.

use std::collections::BTreeSet;

use tandem_api::auth::principal::Principal;
use tandem_api::backend::{Freshness, read};
use tandem_api::state::Api;
use tandem_center::{AgentId, Call, CallId, Center, Happened, QueueId};
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_protocol::scope::Scope;
use tandem_protocol::subscription::Subscription;
use tandem_protocol::words::{Role, word};

/// A subscription, resolved; or all that a supervisor may see who supervises only some queues.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Wanted {
    /// The subscription as the client sent it, because team membership may change.
    pub(crate) said: Subscription,
    agents: BTreeSet<AgentId>,
    queues: BTreeSet<QueueId>,
    calls: BTreeSet<CallId>,
    /// Queues to show: those whose callers or agents are subscribed to.
    shown: BTreeSet<QueueId>,
    /// The subscriber's scope, if it is limited. A queue that they may name can have other teams' calls.
    within: Option<Box<Self>>,
}

impl Wanted {
    /// Resolves a subscription against the current state; none means everything.
    ///
    /// # Errors
    /// It names what `who` may not see, or what is not there.
    pub(crate) fn of(
        said: Subscription,
        who: &Principal,
        center: &Center,
    ) -> Result<Option<Self>, ErrorBody> {
        let reach = Self::within(who);
        if said == Subscription::default() {
            return Ok(reach);
        }
        let agents = said.agents.iter().map(|agent| AgentId::parse(agent));
        let mut agents = agents.collect::<Result<BTreeSet<_>, _>>()?;
        let queues = ids(&said.queues)?;
        let teams = ids(&said.teams)?;
        let calls = said.calls.iter().map(|call| CallId::parse(call)).collect::<Result<_, _>>()?;
        let is_own = |agent: &AgentId| who.role == Role::Agent && agent.as_str() == who.agent;
        let is_about_others = agents.iter().any(|agent| !is_own(agent))
            || !queues.is_empty()
            || !teams.is_empty()
            || who.role == Role::Service;
        if is_about_others && who.role < Role::Supervisor {
            let (is, needs) = (word(&who.role), word(&Role::Supervisor));
            let message = format!("{} may not subscribe to others", who.agent);
            return Err(ErrorBody::new(ErrorCode::WrongRole, message).between(is, needs));
        }
        let directory = center.directory();
        if let Some(agent) = agents.iter().find(|agent| !directory.agents.contains_key(agent)) {
            return Err(ErrorBody::not_found(format!("there is no agent {agent}")));
        }
        let shown: BTreeSet<_> = queues.union(&teams).cloned().collect();
        if let Some(queue) = shown.iter().find(|queue| !directory.queues.contains_key(queue)) {
            return Err(ErrorBody::not_found(format!("there is no queue {queue}")));
        }
        let of_teams = directory
            .agents
            .iter()
            .filter(|(_, config)| config.queues.iter().any(|queue| teams.contains(queue)));
        agents.extend(of_teams.map(|(agent, _)| agent.clone()));
        let mut wanted = Self { said, agents, queues, calls, shown, within: None };
        if reach.as_ref().is_some_and(|reach| !reach.covers(&wanted, center)) {
            let message = format!("{} does not supervise all of that", who.agent);
            return Err(ErrorBody::new(ErrorCode::WrongRole, message));
        }
        wanted.within = reach.map(|reach| Box::new(Self { calls: wanted.calls.clone(), ..reach }));
        Ok(Some(wanted))
    }

    /// Resolves a subscription again after a directory change, dropping what no longer exists or is no longer visible. None means
    /// everything.
    pub(crate) fn left_of(said: &Subscription, who: &Principal, center: &Center) -> Option<Self> {
        let (reach, directory) = (Self::within(who), center.directory());
        if *said == Subscription::default() {
            return reach;
        }
        let may = |has: &dyn Fn(&Self) -> bool| reach.as_ref().is_none_or(has);
        let agent = |name: &String| {
            let id = AgentId::parse(name).ok();
            id.is_some_and(|id| directory.agents.contains_key(&id) && may(&|of| of.has_agent(&id)))
        };
        let queue = |name: &String| {
            let id = QueueId::parse(name).ok();
            id.is_some_and(|id| directory.queues.contains_key(&id) && may(&|of| of.has_queue(&id)))
        };
        let call = |name: &String| {
            let call = CallId::parse(name).ok().and_then(|id| center.call(id));
            may(&|of| call.is_some_and(|call| of.has_call(call)))
        };
        let left = Subscription {
            agents: said.agents.iter().filter(|name| agent(name)).cloned().collect(),
            teams: said.teams.iter().filter(|name| queue(name)).cloned().collect(),
            queues: said.queues.iter().filter(|name| queue(name)).cloned().collect(),
            calls: said.calls.iter().filter(|name| call(name)).cloned().collect(),
        };
        let wanted = match left == Subscription::default() {
            // With nothing named it would be everything.
            true => None,
            false => Self::of(left, who, center).ok().flatten(),
        };
        // Keep the original subscription, because somebody who was removed may come back.
        Some(Self { said: said.clone(), ..wanted.unwrap_or_default() })
    }
}

/// Resolves a client's subscription.
pub(crate) async fn resolve(
    api: &Api,
    who: &Principal,
    subscription: Subscription,
) -> Result<Option<Wanted>, ErrorBody> {
    let who = who.clone();
    read(&*api.backend, Freshness::Local, move |center| Wanted::of(subscription, &who, center))
        .await?
}

fn ids(names: &[String]) -> Result<BTreeSet<QueueId>, ErrorBody> {
    Ok(names.iter().map(|queue| QueueId::parse(queue)).collect::<Result<_, _>>()?)
}

impl Wanted {
    /// All that a supervisor with a limited scope may see; none: everything that the role sees.
    pub(crate) fn within(who: &Principal) -> Option<Self> {
        let Scope::Only(only) = (who.role == Role::Supervisor).then(|| who.scope())? else {
            return None;
        };
        let queue = |id: &String| QueueId::parse(id).ok();
        Some(Self {
            agents: only.agents.iter().filter_map(|id| AgentId::parse(id).ok()).collect(),
            queues: only.queues.iter().filter_map(queue).collect(),
            shown: only.shown_queues().filter_map(queue).collect(),
            ..Self::default()
        })
    }

    fn covers(&self, other: &Self, center: &Center) -> bool {
        other.agents.is_subset(&self.agents)
            && other.shown.is_subset(&self.shown)
            && other.calls.iter().all(|id| center.call(*id).is_some_and(|call| self.has_call(call)))
    }

    pub(crate) fn agents(&self) -> impl Iterator<Item = &AgentId> {
        self.agents.iter()
    }

    pub(crate) fn has_agent(&self, agent: &AgentId) -> bool {
        self.agents.contains(agent)
    }

    pub(crate) fn has_queue(&self, queue: &QueueId) -> bool {
        self.shown.contains(queue)
    }

    pub(crate) fn has_call(&self, call: &Call) -> bool {
        if self.within.as_ref().is_some_and(|scope| !scope.has_call(call)) {
            return false;
        }
        let people = call.legs.values().filter_map(|leg| leg.role.agent());
        let mut people = people.chain(call.offers().iter().map(|offer| &offer.agent));
        self.calls.contains(&call.id)
            || call.queue.as_ref().is_some_and(|queue| self.queues.contains(queue))
            || people.any(|agent| self.agents.contains(agent))
    }

    /// Whether an event matches the subscription.
    pub(crate) fn has_event(&self, what: &Happened) -> bool {
        if self.within.as_ref().is_some_and(|scope| !scope.has_event(what)) {
            return false;
        }
        let agent = |agent: &AgentId| self.agents.contains(agent);
        let call = |call: &CallId| self.calls.contains(call);
        let queue = |queue: &QueueId| self.queues.contains(queue);
        match what {
            Happened::AgentChanged { agent: of, .. }
            | Happened::PersonChanged { agent: of }
            | Happened::ForwardingChanged { agent: of, .. }
            | Happened::SignedIn { agent: of, .. }
            | Happened::SessionEnded { agent: of, .. }
            | Happened::StateForced { agent: of, .. } => agent(of),
            Happened::Offered { agent: of, call: screen, .. }
            | Happened::Dialing { agent: of, call: screen }
            | Happened::Established { agent: of, call: screen, .. } => {
                agent(of) || call(&screen.call) || screen.queue.as_ref().is_some_and(queue)
            }
            Happened::Supervising { agent: by, of, call: screen, .. } => {
                agent(by) || agent(of) || call(&screen.call)
            }
            Happened::OfferEnded { agent: of, call: id, .. }
            | Happened::Delivered { agent: of, call: id }
            | Happened::Held { agent: of, call: id, .. }
            | Happened::Retrieved { agent: of, call: id, .. }
            | Happened::Consulting { agent: of, call: id, .. }
            | Happened::ConsultationAnswered { agent: of, call: id }
            | Happened::ConsultationEnded { agent: of, call: id, .. }
            | Happened::Alternated { agent: of, call: id, .. }
            | Happened::Conferenced { agent: of, call: id, .. }
            | Happened::Transferred { agent: of, call: id, .. }
            | Happened::Cleared { agent: of, call: id, .. }
            | Happened::Disposed { agent: of, call: id, .. }
            | Happened::Muted { agent: of, call: id, .. }
            | Happened::RecordingPaused { agent: of, call: id, .. }
            | Happened::Parked { agent: of, call: id, .. } => agent(of) || call(id),
            Happened::CallBegan { call: screen } => call(&screen.call),
            Happened::CallQueued { call: id, queue: of, .. }
            | Happened::Prioritised { call: id, queue: of, .. } => call(id) || queue(of),
            Happened::CallEnded { call: id, agent: last, queue: of, .. } => {
                call(id) || last.as_ref().is_some_and(agent) || of.as_ref().is_some_and(queue)
            }
            Happened::CallTakenOver { call: id, .. } => call(id),
            Happened::ToBeCalledBack { call: id, queue: of, .. } => call(id) || queue(of),
            Happened::QueueChanged { queue: of, .. }
            | Happened::MessageLeft { queue: of, .. }
            | Happened::MessageHandled { queue: of, .. } => self.shown.contains(of),
            Happened::NodeChanged { .. }
            | Happened::Reconfigured { .. }
            | Happened::Asked { .. }
            | Happened::Released { .. } => true,
        }
    }
}
