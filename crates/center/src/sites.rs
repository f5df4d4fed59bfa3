//! Sites: where nodes, agents and trunks are, and what a call prefers because of that. Since version 5.
//!
//! Each node reports its own location, because a node's file does not name the members that joined later. A
//! preference only chooses among agents or trunks that are free, so no caller waits longer for it.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::acd::Field;
use crate::directory::{OutboundRule, Strategy, TrunkConfig};
use crate::timeline::Why;
use crate::{AgentId, Center, Home, NodeId};

/// An agent at another site who has been idle this much longer than the local one gets the call, so that a site
/// with few callers has work too.
pub const IDLE_LEAD_SECONDS: u32 = 120;

/// Ready agents among whom a local one is looked for. Past them, the strategy's choice gets the call.
const CANDIDATES_MAX: usize = 1_000;

/// Where a node is.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Location {
    /// Its site. All nodes without one share a site.
    pub site: Option<Arc<str>>,
    /// A service address moves between sites only if both nodes have the same value here.
    pub network: Option<Arc<str>>,
    /// The host name and port at which clients reach it, if it has a name of its own.
    pub public_address: Option<Arc<str>>,
}

/// The sites of agents and trunks. Those without one are local at every site.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Assignments {
    /// By agent.
    pub agents: BTreeMap<AgentId, Arc<str>>,
    /// By the trunk's name.
    pub trunks: BTreeMap<Arc<str>, Arc<str>>,
}

/// Everything that is replicated about sites.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sites {
    /// What each node has reported. Empty in a cluster without sites.
    pub nodes: BTreeMap<NodeId, Location>,
    /// From the configuration in force.
    pub assignments: Assignments,
}

/// A change of [`Sites`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SitesCommand {
    /// A node reports where it is.
    Locate(NodeId, Location),
    /// The leader replaces the sites of all agents and trunks.
    Assign(Assignments),
}

impl Center {
    /// See [`Sites`].
    #[must_use]
    pub fn sites(&self) -> &Arc<Sites> {
        &self.sites
    }

    /// The site of a node. Until the node has reported it, and before version 5, the directory says it.
    #[must_use]
    pub fn site_of(&self, node: NodeId) -> Option<&Arc<str>> {
        match self.sites.nodes.get(&node) {
            Some(location) => location.site.as_ref(),
            None => self.directory.sites.get(&node),
        }
    }

    /// Whether a service address works on this node.
    pub(crate) fn can_hold(&self, node: NodeId, home: &Home) -> bool {
        let both = self.sites.nodes.get(&node).zip(self.sites.nodes.get(&home.natural));
        both.is_none_or(|(to, from)| to.site == from.site || to.network == from.network)
    }

    /// Whether the holder of an address drains and no node that takes over can hold the address. Its calls then
    /// move without it.
    #[must_use]
    pub fn stays_behind(&self, home: &Home) -> bool {
        self.successor(home.holder).is_some() && self.heir(home).is_none()
    }

    /// Whether a trunk is at the site of this node, or has no site.
    #[must_use]
    pub fn is_local_trunk(&self, trunk: &str, node: NodeId) -> bool {
        self.sites.assignments.trunks.get(trunk).is_none_or(|site| Some(site) == self.site_of(node))
    }

    /// Drops the trunks at other sites, if a local one has the best priority.
    pub(crate) fn prefer_local_trunks(
        &self,
        node: NodeId,
        free: &mut Vec<(&OutboundRule, &TrunkConfig)>,
    ) {
        let is_remote = |rule: &OutboundRule| !self.is_local_trunk(&rule.trunk, node);
        let best = free.iter().map(|(rule, config)| (config.priority, is_remote(rule))).min();
        if matches!(best, Some((_, false))) {
            free.retain(|(rule, _)| !is_remote(rule));
        }
    }

    /// The local agent who gets a call of this node in place of the strategy's choice at another site.
    pub(crate) fn local_agent(
        &self,
        node: NodeId,
        strategy: Strategy,
        field: &Field<'_>,
    ) -> Option<(AgentId, Why)> {
        let site = self.site_of(node)?;
        let only_among_equals = match strategy {
            Strategy::LongestIdle | Strategy::FewestCalls | Strategy::LeastTalkTime => false,
            Strategy::Linear | Strategy::HighestLevel => true,
            // These promise every agent a turn or a share.
            Strategy::RoundRobin | Strategy::WeightedRandom | Strategy::RingAll => return None,
        };
        let is_local =
            |agent: &AgentId| self.sites.assignments.agents.get(agent).is_none_or(|of| of == site);
        let mut candidates = field.best_penalty().map(|(agent, _)| agent).take(CANDIDATES_MAX);
        let (best, remote) = candidates.next().filter(|(_, agent)| !is_local(agent))?;
        let (rank, local) = candidates.find(|(_, agent)| is_local(agent))?;
        let is_overdue = self.agents.get(remote)?.idle_since.plus_seconds(IDLE_LEAD_SECONDS)
            <= self.agents.get(local)?.idle_since;
        if is_overdue || (only_among_equals && rank.by != best.by) {
            return None;
        }
        Some((local.clone(), Why::SameSite { site: site.clone(), instead_of: remote.clone() }))
    }
}
