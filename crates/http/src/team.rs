//! Whom an agent can call inside over HTTP: colleagues and the numbers of the house, and whether anybody is free there.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use actix_web::{HttpResponse, web};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::{Center, Queue, Route};
use tandem_protocol::error::ErrorBody;
use tandem_protocol::view::Agent;
use tandem_protocol::words::State;

use super::backend::{Freshness, read};
use super::page::Page;
use super::shared::Api;
use super::snapshot::takes_calls;

/// Numbers that are answered. Who has more looks them up elsewhere.
const NUMBERS_MAX: usize = 5_000;

/// A colleague. Supervisors find more in `/api/v1/agents`.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub(super) struct Colleague {
    /// The name to use for a consultation.
    pub(super) agent: String,
    /// The name for people.
    pub(super) name: String,
    /// The state.
    pub(super) state: State,
    /// Whether they have no phone that could ring, so that they are offered no calls.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(super) no_phone: bool,
}

/// An internal number. Numbers that only refuse calls are left out.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub(super) struct NumberView {
    /// What to dial. For a queue without a number, it is `queue:ID`.
    pub(super) number: String,
    /// Where it leads, for people: the name of a queue, an agent or a flow. Empty where it depends.
    pub(super) name: String,
    /// The queue to which it leads.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) queue: Option<String>,
    /// Agents who could get a call from that queue now.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) ready: Option<usize>,
    /// Callers who are waiting there.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) waiting: Option<usize>,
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

fn flow_title(center: &Center, id: &Arc<str>) -> String {
    let title = center.present_version(id).map(|(_, flow)| flow.title.clone());
    title.filter(|title| !title.is_empty()).unwrap_or_else(|| id.to_string())
}

/// `GET /api/v1/team`.
pub(super) async fn team(api: web::Data<Api>) -> Result<HttpResponse, ErrorBody> {
    let colleagues = read(&*api.backend, Freshness::Local, |center| {
        let colleague = |agent: &Arc<tandem_center::Agent>| {
            let Agent { id, name, state, .. } = Agent::of(agent, center);
            let no_phone = !center.can_ring(&agent.id);
            Colleague { agent: id, name, state, no_phone }
        };
        center.agents().filter(|agent| takes_calls(center, &agent.id)).map(colleague).collect()
    });
    Ok(HttpResponse::Ok().json(Page { items: colleagues.await?, next: None }))
}

/// `GET /api/v1/numbers`.
pub(super) async fn numbers(api: web::Data<Api>) -> Result<HttpResponse, ErrorBody> {
    let numbers = read(&*api.backend, Freshness::Local, |center| {
        let all = center.directory().numbers.iter().take(NUMBERS_MAX);
        let numbered = BTreeSet::from_iter(all.clone().filter_map(|(_, route)| route.queue()));
        let queues = center
            .directory()
            .queues
            .keys()
            .filter(|id| center.version() >= 6 && !numbered.contains(id));
        let queues = queues
            .map(|id| NumberView::of(center, &format!("queue:{id}"), &Route::Queue(id.clone())));
        all.map(|(number, route)| NumberView::of(center, number, route))
            .chain(queues)
            .flatten()
            .collect()
    });
    Ok(HttpResponse::Ok().json(Page::<NumberView> { items: numbers.await?, next: None }))
}

/// The names behind ids that only records have.
#[derive(Default, Serialize, JsonSchema)]
pub(super) struct FormerNames {
    /// Of the people who have left.
    people: BTreeMap<String, String>,
    /// Of removed queues.
    queues: BTreeMap<String, String>,
    /// Of the flows in force.
    flows: BTreeMap<String, String>,
}

/// `GET /api/v1/team/former`.
pub(super) async fn former(api: web::Data<Api>) -> web::Json<FormerNames> {
    let Some(node) = api.backend.running() else { return web::Json(FormerNames::default()) };
    let archive = &node.in_force().config.archive;
    let people = archive.agent.iter().map(|of| (of.id.to_string(), of.display_name().to_owned()));
    let queues = archive.queue.iter().filter_map(|of| Some((of.id.to_string(), of.name.clone()?)));
    let flows = node.replica.read_local(|machine| {
        let center = machine.center();
        center.directory().flows.keys().map(|id| (id.to_string(), flow_title(center, id))).collect()
    });
    web::Json(FormerNames { people: people.collect(), queues: queues.collect(), flows })
}
