//! The routes that report the node's status: health, readiness, metrics, alarms and the audit.

use std::collections::BTreeMap;
use std::time::Duration;

use actix_web::{HttpResponse, web};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::routing::answer::{Answer, Text};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::{Page, ReadQuery};
use tandem_api::state::Api;
use tandem_center::Center;
use tandem_protocol::alarm::Alarm;
use tandem_protocol::words::word;
use tandem_records::audit::report::Report;
use tokio::time::timeout;

use super::scrape;
use crate::backend::server_backend::Readiness;
use crate::server::state::ServerApi as _;

/// How long `/metrics` waits for the state. After that, it returns the previous values.
const SCRAPE_TIMEOUT: Duration = Duration::from_secs(2);

/// The node and its cluster, in a few numbers.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Status {
    /// The node that answers.
    pub node: u64,
    /// The version of its program.
    pub version: String,
    /// The version of commands and state that the cluster has agreed on.
    pub agreed: u8,
    /// Whether it takes new calls and clients.
    pub ready: bool,
    /// Why it is not ready.
    pub reasons: Vec<String>,
    /// The node that leads, if one does.
    pub leader: Option<u64>,
    /// The Raft term.
    pub term: u64,
    /// The last index known to be committed.
    pub committed: u64,
    /// The last index applied here.
    pub applied: u64,
    /// Calls by phase.
    pub calls: BTreeMap<String, usize>,
    /// Agents by state.
    pub agents: BTreeMap<String, usize>,
    /// Callers in queues.
    pub waiting: usize,
    /// Desks signed in, on all nodes.
    pub sessions: usize,
}

pub(crate) async fn status(api: web::Data<Api>, query: web::Query<ReadQuery>) -> Answer<Status> {
    let counts = |center: &Center| (scrape::Counts::of(center), center.version());
    let (counts, agreed) = read(&*api.backend, query.freshness(), counts).await?;
    let cluster = api.backend.cluster();
    let readiness = api.state().backend.readiness();
    let reasons = match &readiness {
        Readiness::Ready => Vec::new(),
        Readiness::NotReady(reasons) => reasons.clone(),
        Readiness::Draining => vec![readiness.to_string()],
    };
    Ok(Json(Status {
        node: api.backend.node().0,
        version: env!("CARGO_PKG_VERSION").to_owned(),
        agreed,
        ready: readiness == Readiness::Ready,
        reasons,
        leader: cluster.leader.map(|node| node.0),
        term: cluster.term,
        committed: cluster.committed,
        applied: cluster.applied,
        calls: counts.calls.iter().map(|(phase, count)| (word(phase), *count)).collect(),
        agents: counts.agents.iter().map(|(state, count)| (word(state), *count)).collect(),
        waiting: counts.queues.iter().map(|queue| queue.waiting).sum(),
        sessions: counts.sessions,
    }))
}

pub(crate) async fn audit(api: web::Data<Api>) -> Answer<Report> {
    Ok(Json(api.state().backend.audit().await?))
}

pub(crate) async fn alarms(api: web::Data<Api>, Who(who): Who) -> Answer<Page<Alarm>> {
    let (standing, sees_everybody) =
        (api.state().backend.alarms().standing(), who.scope().limits().is_none());
    let items = standing
        .iter()
        .map(|alarm| crate::sockets::alarm_feed::as_seen(alarm, sees_everybody))
        .collect();
    Ok(Json(Page { items, next: None }))
}

pub(crate) async fn healthz() -> &'static str {
    "ok\n"
}

pub(crate) async fn readyz(api: web::Data<Api>) -> Text {
    let readiness = api.state().backend.readiness();
    let lacks = api.state().backend.lacks().into_iter().map(|lack| format!("{lack}\n"));
    let text = format!("{readiness}\n") + &lacks.collect::<String>();
    Text(match readiness {
        Readiness::Ready => HttpResponse::Ok().body(text),
        Readiness::NotReady(_) | Readiness::Draining => {
            HttpResponse::ServiceUnavailable().body(text)
        }
    })
}

pub(crate) async fn metrics(api: web::Data<Api>) -> Text {
    let counts = read(&*api.backend, Freshness::Local, scrape::Counts::of);
    if let Ok(Ok(counts)) = timeout(SCRAPE_TIMEOUT, counts).await {
        counts.show(&api.metrics, api.backend.now());
    }
    super::overview::show(&api, SCRAPE_TIMEOUT).await;
    api.state().backend.measure();
    scrape::show_cluster(&api.metrics, &api.backend.cluster(), api.backend.node());
    // The text format of Prometheus names its version in the type.
    let kind = "text/plain; version=0.0.4; charset=utf-8";
    Text(HttpResponse::Ok().content_type(kind).body(api.metrics.render()))
}
