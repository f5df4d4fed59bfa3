//! Calls follow the registration: they go to the server that holds it, with its Service-Route (RFC 3608).
//!
//! Owns the encoding in which the registering node shares that route with the others.

use std::net::SocketAddr;

use serde::{Deserialize, Serialize};
use tandem_center::{Role, Wire};
use tandem_dns::Hop;
use tandem_sip::wire::{Peer, Uri};

use super::Trunk;
use crate::node::Node;
use crate::routes::{RouteError, Way};

/// The first byte of the encoding.
const VERSION: u8 = 1;

/// The server that holds a registration, and its Service-Route.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct RegisteredRoute {
    /// The settings that it was registered with. It is not used with others.
    settings: String,
    pub(super) server: Hop,
    service_route: Vec<String>,
}

impl RegisteredRoute {
    pub(super) fn new(trunk: &Trunk, server: Hop, service_route: Vec<String>) -> Self {
        Self { settings: settings(trunk), server, service_route }
    }

    pub(super) fn encode(&self) -> Wire {
        Wire::from(
            postcard::serialize_with_flavor(self, vec![VERSION]).expect("a vector takes all bytes"),
        )
    }

    /// The route that the registering node has committed.
    pub(super) fn committed(node: &Node, trunk: &Trunk) -> Option<Self> {
        let wire = node
            .replica
            .read_local(|machine| machine.center().trunk_status(&trunk.name)?.route.clone())?;
        let route: Self = postcard::from_bytes(wire.0.strip_prefix(&[VERSION])?).ok()?;
        (route.settings == settings(trunk)).then_some(route)
    }
}

fn settings(trunk: &Trunk) -> String {
    let uris = [Some(trunk.address.clone()), trunk.proxy.clone(), trunk.account()];
    uris.iter().flatten().map(Uri::as_str).collect::<Vec<_>>().join(" ")
}

impl Node {
    /// For a call by a trunk: the route follows the registration, and an error becomes the trunk's last error.
    pub(crate) fn trunk_way(
        &self,
        role: &Role,
        way: Result<Way, RouteError>,
        from: SocketAddr,
    ) -> Result<Way, RouteError> {
        let Role::Trunk(name) = role else { return way };
        // A number that cannot be dialled is not the trunk's fault.
        if let Err(error) = &way
            && !matches!(error, RouteError::NotYet(_) | RouteError::NotSip(_))
        {
            self.prober.reports.error(name, &format!("a call could not be sent: {error}"));
        }
        Ok(self.by_registration(way?, from))
    }

    /// A route to a trunk, changed to follow its registration if it has one.
    pub(super) fn by_registration(&self, mut way: Way, from: SocketAddr) -> Way {
        let trunk = way.trunk.as_ref().filter(|trunk| trunk.registers.is_some());
        let route = trunk.and_then(|trunk| self.prober.accounts.route(self, trunk));
        let Some(RegisteredRoute { server, service_route, .. }) = route else { return way };
        // RFC 3608 §6.1: after the proxy that is configured here.
        way.routes.extend(service_route);
        let drawn = Hop { transport: way.peer.transport, address: way.peer.remote };
        if self.in_force().routes.prefers(server, drawn) {
            let (transport, remote) = (server.transport, server.address);
            let local = self.stations.at(from).facing(remote);
            way.peer = Peer { transport, remote, local, connection: None };
        }
        way
    }
}
