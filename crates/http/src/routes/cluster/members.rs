//! The members of the cluster, and changing who they are while it runs.
//!
//! This module has the responses, and the checks before a node is removed. The Raft driver ensures that each change is one safe
//! step. Only the leader accepts a change.

use actix_web::web;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::who::Who;
use tandem_api::backend::{Cluster, Freshness};
use tandem_api::routing::answer::NoContent;
use tandem_api::routing::json::Json;
use tandem_api::routing::page::Page;
use tandem_api::state::Api;
use tandem_center::NodeId;
use tandem_cluster::driver::{ChangeError, MembershipChange};
use tandem_protocol::error::ErrorBody;
use tandem_replica::{ChangeFailed, Place};
use tandem_settings::address::endpoint::Endpoint;
use tandem_settings::config::types::NodeNumber;

use super::file_store;
use super::nodes::views;
use crate::errors;
use crate::server::state::ServerApi as _;

/// One member of the cluster.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct MemberView {
    /// The node.
    pub node: u64,
    /// Where the others reach it.
    pub address: String,
    /// Its HTTP address.
    pub http: Option<String>,
    /// Whether it votes.
    pub voter: bool,
    /// Whether it only votes, without calls and desks.
    #[serde(default)]
    pub witness: bool,
    /// Whether it leads.
    pub leader: bool,
    /// Whether the answering node is in contact with it.
    pub reachable: bool,
    /// The last index that it has confirmed to the leader; only the leader gives it.
    pub matched: Option<u64>,
}

/// A node that is to become a member.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewMember {
    /// Its `node.id`, which no other member may have.
    node: NodeNumber,
    /// Where the other nodes reach it: a host name or an IP address, with a port.
    address: Endpoint,
    /// Its `http.listen`, told to clients of nodes whose configuration does not name it.
    http: Option<Endpoint>,
}

/// How a member is removed.
#[derive(Clone, Copy, Debug, Default, Deserialize, JsonSchema)]
#[serde(default)]
pub(crate) struct RemovalQuery {
    /// Remove it even if some of its files cannot be moved to the other members.
    accept_loss: bool,
}

pub(crate) async fn members(api: web::Data<Api>) -> Json<Page<MemberView>> {
    let cluster = api.backend.cluster();
    let view = |member: &tandem_api::backend::Member| MemberView {
        node: member.node.0,
        address: member.address.clone(),
        http: member.http.clone(),
        voter: member.voter,
        witness: member.witness,
        leader: cluster.leader == Some(member.node),
        reachable: member.reachable,
        matched: member.matched,
    };
    let items = cluster.members.iter().map(view).collect();
    Json(Page { items, next: None })
}

pub(crate) async fn add(
    api: web::Data<Api>,
    who: Who,
    member: Json<NewMember>,
) -> Result<NoContent, ErrorBody> {
    let NewMember { node, address, http } = member.into_inner();
    let (node, address) = (node.get().into(), Place { cluster: address, http }.encode());
    change(&api, &who, MembershipChange::AddLearner { node, address }).await
}

pub(crate) async fn promote(
    api: web::Data<Api>,
    who: Who,
    node: web::Path<u64>,
) -> Result<NoContent, ErrorBody> {
    change(&api, &who, MembershipChange::Promote { node: *node }).await
}

pub(crate) async fn remove(
    api: web::Data<Api>,
    who: Who,
    node: web::Path<u64>,
    query: web::Query<RemovalQuery>,
) -> Result<NoContent, ErrorBody> {
    let node = *node;
    let cluster = api.backend.cluster();
    if cluster.leader != Some(api.backend.node()) {
        // The checks below use the leader's view of which nodes are reachable.
        let leader = cluster.leader.map(|leader| leader.0);
        return Err(ChangeFailed::Refused(ChangeError::NotLeader { leader }).into());
    }
    let views = views(&api, Freshness::Linear).await?;
    if let Some(view) = views.iter().find(|view| view.node == node && view.up)
        && !view.is_drained()
    {
        return Err(errors::node_needs_draining(node));
    }
    check_majority(&cluster, NodeId(node))?;
    let mut lost = Vec::new();
    if cluster.members.iter().any(|member| member.node.0 == node && !member.witness) {
        lost = file_store::vacate(&api, node, query.accept_loss).await?;
    }
    let removed = change(&api, &who, MembershipChange::Remove { node }).await?;
    file_store::record_loss(&api, &who.0, &lost).await?;
    Ok(removed)
}

async fn change(api: &Api, who: &Who, change: MembershipChange) -> Result<NoContent, ErrorBody> {
    let (what, node) = match &change {
        MembershipChange::AddLearner { node, .. } => ("added", *node),
        MembershipChange::Promote { node } => ("promoted", *node),
        MembershipChange::Remove { node } => ("removed", *node),
    };
    api.state().backend.change_members(change).await?;
    tracing::warn!(node, what, by = who.0.agent, "the members have changed");
    Ok(NoContent::default())
}

/// A majority of the remaining voters must be reachable. A new leader may not have heard from them yet, so a retry may succeed.
fn check_majority(cluster: &Cluster, without: NodeId) -> Result<(), ErrorBody> {
    let voters = || cluster.members.iter().filter(|member| member.voter);
    let stay = || voters().filter(|member| member.node != without);
    let (heard, left) = (stay().filter(|member| member.reachable).count(), stay().count());
    if left == voters().count() || heard > left / 2 {
        return Ok(());
    }
    Err(errors::removal_loses_majority(without, heard, left))
}

/// Which node is to lead.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct LeaderRequest {
    /// The node.
    node: u64,
}

pub(crate) async fn transfer(
    api: web::Data<Api>,
    body: Json<LeaderRequest>,
) -> Result<NoContent, ErrorBody> {
    api.state().backend.transfer_leader(NodeId(body.node)).await?;
    Ok(NoContent::default())
}

#[cfg(test)]
mod tests {
    use super::*;
    use tandem_api::backend::Member;

    /// Voters that are reachable or not, and a learner.
    fn cluster(heard: &[bool]) -> Cluster {
        let member = |(node, reachable, voter)| Member {
            node: NodeId(node),
            address: String::new(),
            http: None,
            voter,
            witness: false,
            reachable,
            matched: None,
        };
        let voters = (1..).zip(heard).map(|(node, heard)| (node, *heard, true));
        let members = voters.chain([(9, false, false)]).map(member).collect();
        Cluster { members, ..Cluster::default() }
    }

    #[test]
    fn a_voter_is_only_removed_if_the_others_can_decide() {
        let may =
            |heard: &[bool], without| check_majority(&cluster(heard), NodeId(without)).is_ok();
        assert!(may(&[true, true, true], 3) && may(&[true, true, false], 3));
        assert!(!may(&[true, true, false], 2));
        assert!(may(&[true, true, false, true], 4) && !may(&[true, true, false, false], 2));
        assert!(may(&[true, false, false], 9), "a learner decides nothing");
        let refused = check_majority(&cluster(&[true, false, false]), NodeId(3)).unwrap_err();
        assert_eq!(
            refused.code,
            tandem_protocol::error::ErrorCode::Unavailable,
            "who leads anew hears them soon"
        );
    }
}
