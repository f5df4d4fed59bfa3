//! The nodes as calls see them, and taking one out of service without losing a call.
//!
//! A drain is a command in the log. This module builds the responses, and checks that a majority would remain, since the state
//! does not know the voters.

use actix_web::web;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::routing::answer::{Answer, NoContent};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::Page;
use tandem_api::state::Api;
use tandem_center::{Center, Command, NodeId, Reply};
use tandem_node::drain::Left;
use tandem_protocol::error::ErrorBody;

use crate::errors;

/// A node and its load.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct NodeView {
    /// The node.
    pub node: u64,
    /// Its site, if it has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub site: Option<String>,
    /// Whether it is up, as the cluster has decided; without a leader, whether the answering node
    /// is in contact with it.
    pub up: bool,
    /// Whether it only votes and has no calls; then it never counts as up, and never as lost.
    pub witness: bool,
    /// Whether it drains: its calls move to other nodes, and it gets no new ones.
    pub draining: bool,
    /// Whether it leads, as far as the answering node knows.
    pub leader: bool,
    /// Service addresses that it holds.
    pub homes: usize,
    /// Calls that it owns.
    pub calls: u32,
    /// The oldest and the newest version of commands and state that its build reads; both 0 if it
    /// has not said.
    pub reads: [u8; 2],
}

impl NodeView {
    /// Whether a draining node has no work left, and can be stopped.
    #[must_use]
    pub fn is_drained(&self) -> bool {
        self.draining && !self.leader && self.homes == 0 && self.calls == 0
    }

    fn all(center: &Center, leader: Option<NodeId>) -> Vec<Self> {
        let view = |(id, node): (NodeId, &tandem_center::Node)| {
            let Left { homes, calls } = Left::of(center, id);
            Self {
                node: id.0,
                site: center.site_of(id).map(ToString::to_string),
                up: node.up,
                witness: node.witness,
                draining: node.draining,
                leader: leader == Some(id),
                homes,
                calls,
                reads: [node.reads.oldest, node.reads.newest],
            }
        };
        center.nodes().map(view).collect()
    }
}

/// Omits nodes that were removed from the cluster and are down.
pub(crate) async fn views(api: &Api, freshness: Freshness) -> Result<Vec<NodeView>, ErrorBody> {
    let cluster = api.backend.cluster();
    let leader = cluster.leader;
    let mut all =
        read(&*api.backend, freshness, move |center| NodeView::all(center, leader)).await?;
    if leader.is_none() {
        // Without a leader, no node is declared lost. Use this node's own view of which are reachable.
        let is_heard = |node| cluster.members.iter().any(|of| of.node.0 == node && of.reachable);
        all.iter_mut().for_each(|view| view.up &= is_heard(view.node));
    }
    let is_here = |view: &NodeView| view.up || cluster.has(NodeId(view.node));
    Ok(all.into_iter().filter(is_here).collect())
}

pub(crate) async fn nodes(api: web::Data<Api>) -> Answer<Page<NodeView>> {
    let items = views(&api, Freshness::Local).await?;
    Ok(Json(Page { items, next: None }))
}

/// Why a node drains.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct DrainQuery {
    /// Whether it is to be removed from the cluster next, and votes until then. Otherwise it is to
    /// be stopped, which is refused if the other nodes have no majority.
    #[serde(default)]
    leaves: bool,
}

pub(crate) async fn drain(
    api: web::Data<Api>,
    who: Who,
    node: web::Path<u64>,
    query: web::Query<DrainQuery>,
) -> Result<NoContent, ErrorBody> {
    let node = NodeId(*node);
    let views = views(&api, Freshness::Linear).await?;
    if !query.leaves {
        check_majority(&api, &views, node)?;
    }
    let applied = api.backend.submit(Command::Drain { node }).await?;
    if applied.reply == Reply::Already {
        return Err(errors::node_already_draining(node));
    }
    tracing::info!(%node, by = who.0.agent, "a node drains");
    Ok(NoContent::default())
}

pub(crate) async fn resume(
    api: web::Data<Api>,
    who: Who,
    node: web::Path<u64>,
) -> Result<NoContent, ErrorBody> {
    let node = NodeId(*node);
    api.backend.submit(Command::Resume { node }).await?;
    tracing::info!(%node, by = who.0.agent, "a node is to take calls again");
    Ok(NoContent::default())
}

/// A drained node is about to be stopped, so the others must form a majority without it. A voter that never took calls counts as
/// up.
fn check_majority(api: &Api, views: &[NodeView], node: NodeId) -> Result<(), ErrorBody> {
    let members = api.backend.cluster().members;
    let voters: Vec<u64> = members.iter().filter(|m| m.voter).map(|m| m.node.0).collect();
    let is_lost = |id: &u64| views.iter().any(|view| view.node == *id && !view.up && !view.witness);
    let left = voters.iter().filter(|id| **id != node.0 && !is_lost(id)).count();
    if voters.len() < 2 || !voters.contains(&node.0) || left > voters.len() / 2 {
        return Ok(());
    }
    Err(errors::drain_loses_majority(node, left, voters.len()))
}
