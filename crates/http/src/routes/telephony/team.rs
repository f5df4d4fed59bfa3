//! The internal directory over HTTP: colleagues and internal numbers that an agent can call, and their availability.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use actix_web::web;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::backend::{Freshness, read};
use tandem_api::routing::answer::Answer;
use tandem_api::routing::json::Json;
use tandem_api::routing::page::{Page, rows};
use tandem_api::state::Api;
use tandem_center::{Agent, AgentId, AgentState, Center, Queue, QueueId, Route};
use tandem_protocol::team::Colleague;
use tandem_protocol::words::State;

use crate::server::state::ServerApi as _;
use crate::sockets::roster::NameIndex;
use crate::sockets::snapshot::takes_calls;

/// Numbers that are listed at a time. Others are found by a search.
const NUMBERS_MAX: usize = 5_000;

/// Which colleagues. With any of these, exact matches of `q` come first, then those who are ready, and those who are signed out
/// last. Without any, everybody is listed by id.
#[derive(Debug, Default, PartialEq, Deserialize, JsonSchema)]
#[serde(default)]
pub(crate) struct ColleaguesQuery {
    /// A part of the id or the name, in any case.
    q: Option<String>,
    /// Only the person with this id.
    agent: Option<String>,
    /// Leaves out those who are signed out, unless `q` is their whole id or name.
    signed_in: bool,
    /// The number of rows, 1,000 at most; 100 by default.
    limit: Option<usize>,
}

/// Which numbers. With any of these, exact matches of `q` come first. Without any, the first 5,000 are listed.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default)]
pub(crate) struct InternalNumbersQuery {
    /// A part of the number or the name, in any case.
    q: Option<String>,
    /// The number of rows, 1,000 at most; 100 by default.
    limit: Option<usize>,
}

/// An internal number. Numbers that only refuse calls are left out.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct NumberView {
    /// What to dial. For a queue without a number, it is `queue:ID`.
    pub(crate) number: String,
    /// Where it leads, for people: the name of a queue, an agent or a flow. Empty where it depends.
    pub(crate) name: String,
    /// The queue to which it leads.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) queue: Option<String>,
    /// Agents who could get a call from that queue now.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) ready: Option<usize>,
    /// Callers who are waiting there.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) waiting: Option<usize>,
}

impl NumberView {
    fn of(center: &Center, number: &str, route: &Route) -> Option<Self> {
        let directory = center.directory();
        let (name, queue) = match route {
            Route::Queue(id) => {
                let label = directory.queues.get(id).map(|queue| queue.label.to_string());
                (label.unwrap_or_else(|| id.to_string()), center.queue(id))
            }
            Route::Agent(id) => {
                (directory.agents.get(id).map_or_else(String::new, |of| of.name.to_string()), None)
            }
            Route::Flow(name) => (flow_title(center, name), None),
            Route::Outside(name) => (name.to_string(), None),
            Route::Echo | Route::Plan(_) | Route::Target(_) => (String::new(), None),
            Route::Reject(_) => return None,
        };
        Some(Self {
            number: number.to_owned(),
            name,
            queue: queue.map(|queue| queue.id.to_string()),
            ready: queue.map(Queue::ready_count),
            waiting: queue.map(Queue::length),
        })
    }
}

pub(super) fn flow_title(center: &Center, id: &Arc<str>) -> String {
    let title = center.present_version(id).map(|(_, flow)| flow.title.clone());
    title.filter(|title| !title.is_empty()).unwrap_or_else(|| id.to_string())
}

pub(crate) fn colleague(center: &Center, agent: &Agent) -> Colleague {
    let config = center.directory().agents.get(&agent.id);
    Colleague {
        agent: agent.id.to_string(),
        name: config.map_or_else(|| agent.id.to_string(), |config| config.name.to_string()),
        state: State::from(&agent.state),
        no_phone: !center.can_ring(&agent.id),
    }
}

fn search_text(q: Option<&str>) -> String {
    q.unwrap_or_default().trim().to_lowercase()
}

/// `GET /api/v1/team`.
pub(crate) async fn team(
    api: web::Data<Api>,
    query: web::Query<ColleaguesQuery>,
) -> Answer<Page<Colleague>> {
    let (shared, query) = (api.clone(), query.into_inner());
    let only = query.agent.as_deref().map(AgentId::parse).transpose()?;
    let colleagues = read(&*api.backend, Freshness::Local, move |center| {
        let found = match only {
            Some(id) => Vec::from_iter(center.agent(&id)),
            None if query == ColleaguesQuery::default() => center.agents().collect(),
            None => search(center, &shared.state().roster.names(center), &query),
        };
        let found = found.into_iter().filter(|agent| takes_calls(center, &agent.id));
        found.map(|agent| colleague(center, agent)).collect()
    });
    Ok(Json(Page { items: colleagues.await?, next: None }))
}

fn search<'a>(
    center: &'a Center,
    index: &NameIndex,
    query: &ColleaguesQuery,
) -> Vec<&'a Arc<Agent>> {
    let (text, limit) = (search_text(query.q.as_deref()), rows(query.limit));
    let [mut exact, mut ready, mut busy, mut away] = [const { Vec::new() }; 4];
    for (id, key) in index.people.iter().filter(|(_, key)| key.contains(&text)) {
        let is_exact = key.equals(&text);
        // Once enough are ready, the states of the others make no difference.
        if ready.len() >= limit && !is_exact {
            continue;
        }
        let Some(agent) = center.agent(id) else { continue };
        if is_exact {
            exact.push(agent);
        } else if matches!(agent.state, AgentState::Ready { .. }) {
            ready.push(agent);
        } else if !matches!(agent.state, AgentState::LoggedOut { .. }) {
            busy.push(agent);
        } else if !query.signed_in {
            away.push(agent);
        }
    }
    [exact, ready, busy, away].into_iter().flatten().take(limit).collect()
}

/// The numbers that are not refused, and then the queues that have none.
pub(crate) fn all_numbers(center: &Center) -> impl Iterator<Item = NumberView> {
    let directory = center.directory();
    let numbered = BTreeSet::from_iter(directory.numbers.values().filter_map(Route::queue));
    let queues = directory.queues.keys().filter(move |id| !numbered.contains(id));
    let numbers = directory.numbers.keys().filter_map(move |number| find_number(center, number));
    numbers.chain(queues.filter_map(move |id| find_number(center, &format!("queue:{id}"))))
}

pub(super) fn find_number(center: &Center, number: &str) -> Option<NumberView> {
    if let Some(route) = center.directory().numbers.get(number) {
        return NumberView::of(center, number, route);
    }
    let queue = center.queue(&QueueId::parse(number.strip_prefix("queue:")?).ok()?)?;
    NumberView::of(center, number, &Route::Queue(queue.id.clone()))
}

/// `GET /api/v1/numbers`.
pub(crate) async fn numbers(
    api: web::Data<Api>,
    query: web::Query<InternalNumbersQuery>,
) -> Answer<Page<NumberView>> {
    let (shared, InternalNumbersQuery { q, limit }) = (api.clone(), query.into_inner());
    let limit = if q.is_none() && limit.is_none() { NUMBERS_MAX } else { rows(limit) };
    let numbers = read(&*api.backend, Freshness::Local, move |center| {
        let (index, text) = (shared.state().roster.names(center), search_text(q.as_deref()));
        let found = index.numbers.iter().filter(|(_, key)| key.contains(&text));
        let (exact, others): (Vec<_>, Vec<_>) = found.partition(|(_, key)| key.equals(&text));
        let found = exact.into_iter().chain(others).map(|(number, _)| number.as_str());
        found.filter_map(|number| find_number(center, number)).take(limit).collect()
    });
    Ok(Json(Page::<NumberView> { items: numbers.await?, next: None }))
}

/// The names behind ids that only records have.
#[derive(Default, Serialize, JsonSchema)]
pub(crate) struct FormerNames {
    /// Of the people who have left.
    people: BTreeMap<String, String>,
    /// Of removed queues.
    queues: BTreeMap<String, String>,
    /// Of the flows in force.
    flows: BTreeMap<String, String>,
}

/// `GET /api/v1/team/former`.
pub(crate) async fn former(api: web::Data<Api>) -> Json<FormerNames> {
    let Some(node) = api.node() else { return Json(FormerNames::default()) };
    let archive = &node.in_force().config.archive;
    let people = archive.agent.iter().map(|of| (of.id.to_string(), of.display_name().to_owned()));
    let queues = archive.queue.iter().filter_map(|of| Some((of.id.to_string(), of.name.clone()?)));
    let flows = node.replica.read_local(|machine| {
        let center = machine.center();
        center.directory().flows.keys().map(|id| (id.to_string(), flow_title(center, id))).collect()
    });
    Json(FormerNames { people: people.collect(), queues: queues.collect(), flows })
}
