//! What a configuration says about sites: where this node is, and where agents and trunks are.

use std::sync::Arc;

use tandem_center::AgentId;
use tandem_center::sites::{Assignments, Location};

use super::Config;
use super::types::Name;
use crate::address::machine::Own;
use crate::address::settings::TakeoverMode;

/// The sections that a witness has a use for.
pub const WITNESS_SECTIONS: &[&str] = &super::check::OF_A_WITNESS;

impl Config {
    /// Where this node is, on a machine with these addresses.
    #[must_use]
    pub fn location(&self, machine: &[Own]) -> Location {
        let own = self.cluster.member.iter().find(|member| member.id == self.node.id);
        let site = own.and_then(|member| member.site.as_ref()).map(Name::as_str);
        let network = match self.takeover.across_sites {
            Some(false) => Some(format!("site {}", site.unwrap_or_default())),
            None if self.takeover.mode == TakeoverMode::Interface => self.service_subnet(machine),
            Some(true) | None => None,
        };
        let public_address = self.node.url.as_ref().and_then(|url| {
            let url = reqwest::Url::parse(url.as_str()).ok()?;
            Some(format!("{}:{}", url.host_str()?, url.port_or_known_default()?).into())
        });
        Location { site: site.map(Arc::from), network: network.map(Arc::from), public_address }
    }

    /// The subnet of the service address. An address that is routed to the machine counts by the machine's.
    fn service_subnet(&self, machine: &[Own]) -> Option<String> {
        let service = self.sip.listens().first()?.ip();
        let around = machine.iter().find(|own| own.ip != service && own.network.has(service));
        let listen = self.cluster.listen.map(|at| at.ip());
        let own = around.or_else(|| machine.iter().find(|own| Some(own.ip) == listen))?;
        Some(own.network.into())
    }

    /// The sites of agents and trunks.
    #[must_use]
    pub fn site_assignments(&self) -> Assignments {
        let agents = self.people().filter_map(|agent| {
            let site = agent.site.as_ref()?.as_str().into();
            Some((AgentId::parse(agent.id.as_str()).ok()?, site))
        });
        let trunks = self.trunk.iter().filter_map(|trunk| {
            Some((trunk.name.as_str().into(), trunk.site.as_ref()?.as_str().into()))
        });
        Assignments { agents: agents.collect(), trunks: trunks.collect() }
    }

    /// Whether the cluster may have sites that this file does not name: `tandem init` writes only the members
    /// that were there at the time, and a recovery drops members.
    pub(super) fn may_lack_sites(&self) -> bool {
        self.cluster.recovery.is_some() || self.cluster.join || self.cluster.member.len() == 1
    }
}
