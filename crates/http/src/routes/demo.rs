//! The demo over HTTP: whether this is one, starting one beside a centre that has had no calls, and killing one of its nodes to
//! see the calls continue.
//!
//! A demo cannot start once there has been a call, and only a client on this machine can start it. Its passwords are public, so
//! it is reachable only locally.

mod beside;
pub mod staged;

use std::time::Duration;

use actix_web::{HttpRequest, web};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::data::submit::reader;
use tandem_api::routing::answer::Answer;
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_center::Center;
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_records::has_calls;

use crate::routes::cluster::nodes::views;

/// Between the answer and the end of the node.
const ANSWER_LEAVES: Duration = Duration::from_millis(200);

/// Whether this is a demonstration.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct DemoView {
    /// Whether this is a demonstration, in which all callers are simulated.
    simulated: bool,
    /// The number of nodes.
    nodes: usize,
}

/// The address of a new demonstration.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct DemoAt {
    /// The address of its desk.
    server: String,
}

/// The node that was ended.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct LostNode {
    /// Its number.
    node: u64,
}

pub(crate) async fn view(api: web::Data<Api>) -> Json<DemoView> {
    let nodes = api.backend.cluster().members.len();
    Json(DemoView { simulated: staged::is_staged(), nodes })
}

pub(crate) async fn begin(api: web::Data<Api>, who: Who, request: HttpRequest) -> Answer<DemoAt> {
    let conflict = |message: &str| ErrorBody::new(ErrorCode::Conflict, message);
    if staged::is_staged() {
        return Err(conflict("this is a demonstration"));
    }
    if !api.client_of(&request).is_some_and(|client| client.is_loopback()) {
        let message = "a demonstration can only be opened on its own machine: run `tandem run \
                       --demo` on yours";
        return Err(conflict(message));
    }
    let talks = read(&*api.backend, Freshness::Linear, |center| center.calls().len() > 0);
    if talks.await? || reader(&api, true).await?.ask(has_calls).await? {
        return Err(conflict(
            "this node has taken real calls: a demonstration can only start before the first one",
        ));
    }
    // Spawned, so that the demo starts even if the client disconnects.
    let begun = tokio::spawn(beside::begin()).await;
    let server = begun.map_err(anyhow::Error::from).flatten().map_err(|error| {
        tracing::warn!("a demonstration did not begin: {error:#}");
        ErrorBody::new(ErrorCode::Unavailable, format!("it did not begin: {error:#}"))
    })?;
    tracing::info!(%server, by = who.0.agent, "a demonstration has begun");
    Ok(Json(DemoAt { server }))
}

pub(crate) async fn lose_node(api: web::Data<Api>, who: Who) -> Answer<LostNode> {
    if !staged::is_staged() {
        return Err(ErrorBody::not_found("this is not a demonstration".to_owned()));
    }
    let conflict = |message: &str| ErrorBody::new(ErrorCode::Conflict, message);
    let nodes = views(&api, Freshness::Linear).await?;
    if nodes.len() < 3 {
        return Err(conflict(
            "a single node cannot be replaced by another: run `tandem run --demo --cluster`",
        ));
    }
    if nodes.iter().any(|node| !node.up) {
        return Err(conflict("a node is down already; it is back in half a minute"));
    }
    let agent = who.0.agent_id();
    let owner = move |center: &Center| {
        let call = center.agent(&agent)?.state.call()?;
        center.call(call).map(|call| call.owner.0)
    };
    let owner = read(&*api.backend, Freshness::Linear, owner).await?;
    let node = owner.ok_or_else(|| conflict("you are in no call: take one first"))?;
    // It may be this node. The task runs on the thread that sends the answer, and so after it.
    actix_web::rt::spawn(async move {
        tokio::time::sleep(ANSWER_LEAVES).await;
        staged::wish_lost(node);
    });
    Ok(Json(LostNode { node }))
}
