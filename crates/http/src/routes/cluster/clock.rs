//! The cluster's time over HTTP: what it is, what the nodes' clocks say, and setting it.

use std::sync::Arc;

use actix_web::web;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::who::Who;
use tandem_api::routing::answer::Answer;
use tandem_api::routing::endpoint::{Endpoint, get, post};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_node::clock::SetClockError;
use tandem_node::node::Node;
use tandem_protocol::error::{ErrorBody, ErrorCode, Unavailable};
use tandem_settings::config::permissions::ADMINISTER;
use tandem_store::clock::FutureRows;

use crate::backend::node::unavailable;
use crate::server::state::ServerApi as _;

pub(crate) static ROUTES: &[Endpoint] = &[
    get("/api/v1/clock", "The cluster's time, and the clocks of its voters", &show)
        .describes_node()
        .needs(ADMINISTER),
    post("/api/v1/clock", "Sets the cluster's time to that of the nodes' clocks", &set)
        .named("setClock")
        .needs(ADMINISTER),
];

/// The cluster's time. All times are Unix milliseconds.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct ClockView {
    /// The time that calls and records are stamped with.
    pub cluster: u64,
    /// The wall clocks of the voters that the answering node hears.
    pub nodes: Vec<NodeClock>,
    /// The time before a jump that waits for confirmation. Deadlines and deletions are paused meanwhile.
    pub jumped_from: Option<u64>,
}

/// The wall clock of a node.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct NodeClock {
    /// The node.
    pub node: u64,
    /// What it shows, in Unix milliseconds.
    pub time: u64,
}

/// How the cluster's time was changed.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct ClockSet {
    /// The time before, in Unix milliseconds.
    pub from: u64,
    /// The time after.
    pub to: u64,
    /// Records that the wrong clock has dated in the future; they keep these dates. Missing if they cannot be counted.
    pub future: Option<FutureRows>,
}

fn node(api: &Api) -> Result<Arc<Node>, ErrorBody> {
    Ok(api.node().ok_or(Unavailable::Stopping)?)
}

async fn show(api: web::Data<Api>) -> Answer<ClockView> {
    let node = node(&api)?;
    let clocks = node.replica.clocks().known.into_iter();
    Ok(Json(ClockView {
        cluster: node.replica.log_time(),
        nodes: clocks.map(|(node, time)| NodeClock { node, time }).collect(),
        jumped_from: node.clock_jump().map(|jump| jump.from.0),
    }))
}

async fn set(api: web::Data<Api>, who: Who) -> Answer<ClockSet> {
    let node = node(&api)?;
    let jump = node.set_clock().await.map_err(|error| match error {
        SetClockError::NoAgreement => ErrorBody::new(ErrorCode::Conflict, error.to_string()),
        SetClockError::Proposal(error) => unavailable(error).into(),
    })?;
    tracing::info!(by = who.0.agent, "an administrator has set the cluster's time");
    // What was written since the step is not in the future.
    let now = jump.to.plus_seconds(60).0.cast_signed();
    let records = node.records.clone();
    let future = records.ask(move |from| node.features.future_rows(from, now)).await.ok();
    Ok(Json(ClockSet { from: jump.from.0, to: jump.to.0, future }))
}
