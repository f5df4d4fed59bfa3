//! Trunks over HTTP: each trunk's load across all nodes, its limits, its reachability from each node, and its last error. Also
//! the test of one trunk.

use actix_web::web;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::routing::answer::Answer;
use tandem_api::routing::json::Json;
use tandem_api::routing::page::Page;
use tandem_api::state::Api;
use tandem_center::directory::Limits;
use tandem_center::trunk::{Pace, Registered};
use tandem_center::{Center, Millis};
use tandem_node::trunks::TrunkTest;

use crate::errors;
use crate::server::state::ServerApi as _;

/// A trunk, with its load on all nodes together.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct TrunkView {
    /// Its name.
    pub name: String,
    /// What people call it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub label: Option<String>,
    /// The beginning of the dialled numbers that go out here.
    pub prefix: String,
    /// Which trunk of the prefix is tried first: the lowest.
    pub priority: u8,
    /// Its share among equals.
    pub weight: u16,
    /// Calls that come in here.
    pub incoming: Load,
    /// Calls that go out here.
    pub outgoing: Load,
    /// Until when it takes no calls, by its own `Retry-After`, in Unix milliseconds.
    pub rests_until: Option<u64>,
    /// Nodes whose checks (OPTIONS) it does not answer: their calls use other trunks, if those
    /// answer.
    pub unreached_by: Vec<u64>,
    /// The node that registers with its provider, if a registration is configured.
    pub registers: Option<u64>,
    /// Since when it is registered, or is not, in Unix milliseconds.
    pub registers_since: Option<u64>,
    /// Why it is not registered. Missing if it is, or if no registration is configured.
    pub unregistered: Option<String>,
    /// The latest failure of a registration, of probes or of a call that the provider refused. It stays when the
    /// trunk works again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_error: Option<TrunkError>,
}

/// A failure of a trunk.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct TrunkError {
    /// When, in Unix milliseconds.
    pub at: u64,
    /// What failed and why, in English.
    pub reason: String,
}

impl TrunkError {
    fn last(center: &Center, trunk: &str) -> Option<Self> {
        if let Some((at, reason)) = center.trunk_status(trunk).and_then(|of| of.last_error.as_ref())
        {
            return Some(Self { at: at.0, reason: reason.to_string() });
        }
        // While a cluster is upgraded, only a failed registration is known.
        let standing = center.trunk_standing(trunk)?;
        let Registered::No { why } = &standing.registered else { return None };
        Some(Self { at: standing.since.0, reason: format!("registration: {why}") })
    }
}

/// The load of a trunk in one direction.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Load {
    /// Calls now.
    pub calls: u32,
    /// The highest number of calls; 0: any number.
    pub calls_max: u32,
    /// Calls that began in the last whole second.
    pub per_second: u32,
    /// The highest number of new calls a second; 0: any number.
    pub per_second_max: u32,
    /// Calls that began since the trunk was configured.
    pub begun: u64,
}

impl Load {
    fn of(calls: u32, limits: Limits, pace: Pace, now: Millis) -> Self {
        Self {
            calls,
            calls_max: limits.calls,
            per_second: pace.per_second(now),
            per_second_max: limits.per_second,
            begun: pace.begun,
        }
    }
}

impl TrunkView {
    fn all(center: &Center, now: Millis) -> Vec<Self> {
        let directory = center.directory();
        let view = |rule: &tandem_center::directory::OutboundRule| {
            let config = directory.trunks.get(&rule.trunk)?;
            let calls = center.trunk_calls(&rule.trunk);
            let trunk = center.trunk(&rule.trunk).cloned().unwrap_or_default();
            let standing = center.trunk_standing(&rule.trunk);
            Some(Self {
                name: rule.trunk.to_string(),
                label: None,
                prefix: rule.prefix.to_string(),
                priority: config.priority,
                weight: config.weight,
                incoming: Load::of(calls.incoming, config.incoming, trunk.came, now),
                outgoing: Load::of(calls.outgoing, config.outgoing, trunk.went, now),
                rests_until: trunk.rests_until.filter(|until| *until > now).map(|until| until.0),
                unreached_by: trunk.unreached_by.iter().map(|node| node.0).collect(),
                registers: standing.map(|standing| standing.node.0),
                registers_since: standing.map(|standing| standing.since.0),
                unregistered: standing.and_then(|standing| match &standing.registered {
                    Registered::No { why } => Some(why.to_string()),
                    Registered::Yes | Registered::Unwanted => None,
                }),
                last_error: TrunkError::last(center, &rule.trunk),
            })
        };
        directory.outbound.iter().filter_map(view).collect()
    }
}

pub(crate) async fn trunks(api: web::Data<Api>) -> Answer<Page<TrunkView>> {
    let now = api.backend.now();
    let all = read(&*api.backend, Freshness::Local, move |center| TrunkView::all(center, now));
    let mut items = all.await?;
    let in_force = api.node().map(|node| node.in_force());
    for view in &mut items {
        let mut trunks = in_force.iter().flat_map(|of| &of.config.trunk);
        view.label =
            trunks.find(|of| of.name.as_str() == view.name).and_then(|of| of.label.clone());
    }
    Ok(Json(Page { items, next: None }))
}

pub(crate) async fn test(
    api: web::Data<Api>,
    who: Who,
    name: web::Path<String>,
) -> Answer<TrunkTest> {
    let unknown = || errors::trunk_not_found(name.as_str());
    let tester = api.state().backend.trunk_tester().ok_or_else(unknown)?;
    let result = tester.test(&name).await.ok_or_else(unknown)?;
    tracing::info!(trunk = name.as_str(), ok = result.ok, by = who.0.agent, "a trunk was tested");
    Ok(Json(result))
}
