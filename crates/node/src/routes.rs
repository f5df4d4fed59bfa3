//! Routing: resolves a name in the call centre to an address on the network.
//!
//! Holds the trunks' addresses and credentials, which are this node's secrets and not replicated, and a view of the phones'
//! registrations, which are replicated. Never blocks: an unknown host name is resolved in the background ([`Names`]).

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use tandem_center::Role;
use tandem_dns::{Hop, Names, NoAddress, Nowhere, Wanted};
use tandem_settings::config::sip::Sip;
use tandem_settings::config::spoken;
use tandem_sip::auth::Credentials;
use tandem_sip::wire::{Peer, Uri};

use crate::trunks::Trunk;

/// For how long calls avoid the server that holds the registration after it failed one: long enough for that
/// call to go to the next server. Other servers may refuse calls, and if this one is down the registration moves.
const REGISTRAR_AVOIDED: Duration = Duration::from_secs(2);

/// A route to a target.
#[derive(Debug, Clone)]
pub struct Way {
    /// The Request-URI.
    pub target: String,
    /// Route values: proxies that the request is to pass.
    pub routes: Vec<String>,
    /// The next hop.
    pub peer: Peer,
    /// The DNS lookup that gave the next hop, if it may have alternatives.
    pub found_by: Option<Wanted>,
    /// What to answer a challenge with.
    pub credentials: Option<Credentials>,
    /// The timeout for the next hop's first response, even a 100. Timer B applies if there is none.
    pub answers_within: Option<Duration>,
    /// The trunk that the route uses.
    pub trunk: Option<Arc<Trunk>>,
}

/// Why there is no route.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum RouteError {
    /// No such trunk on this node.
    #[error("this node has no trunk {0:?}")]
    NoTrunk(String),
    /// Not a SIP URI.
    #[error("{0:?} is no SIP URI")]
    NotSip(String),
    /// The phone has not registered.
    #[error("no phone is registered as {0:?}")]
    NotRegistered(String),
    /// The host has no address that can be reached from ours.
    #[error("the host of {0:?} is not known")]
    UnknownHost(String),
    /// No name server answers for the host.
    #[error("no name server answers for the host of {0:?}")]
    Silence(String),
    /// The target requires something that this node does not support.
    #[error("{0}")]
    Unspoken(String),
    /// It would be called in clear.
    #[error("{0:?} does not use TLS, which is required")]
    NoTls(String),
    /// The host is being looked up: [`Names::when_known`].
    #[error("{0:?} is being looked up")]
    NotYet(Wanted),
}

impl RouteError {
    /// The SIP status that stands for this error, as if the far end had sent it.
    pub fn status(&self) -> u16 {
        match self {
            // RFC 3261 §8.1.3.1: what cannot be sent counts as 503, after which the next trunk is tried.
            Self::NoTrunk(_)
            | Self::UnknownHost(_)
            | Self::Silence(_)
            | Self::Unspoken(_)
            | Self::NoTls(_)
            | Self::NotYet(_) => 503,
            Self::NotSip(_) => 404,
            Self::NotRegistered(_) => 480,
        }
    }
}

/// The contact of a registered phone.
#[derive(Debug, Clone)]
pub struct Contact {
    /// Its URI.
    pub uri: String,
    /// Where its REGISTER came from, which passes a NAT where the URI does not.
    pub peer: Peer,
    /// The proxies that it registered through, as Route values (RFC 3327).
    pub path: Vec<String>,
    /// Only the address of ours at which it registered reaches it.
    pub pinned: bool,
}

/// Routes to targets.
#[derive(Debug)]
pub struct Routes {
    trunks: BTreeMap<Arc<str>, Arc<Trunk>>,
    names: Arc<Names>,
    /// The domain of phones that register: a URI there names a user, not a host.
    realm: String,
    /// Whether there are addresses of ours for IPv4, and for IPv6.
    families: [bool; 2],
}

impl Routes {
    /// With these trunks, from a node that listens there.
    pub fn new(trunks: Vec<Trunk>, names: Arc<Names>, sip: &Sip) -> Self {
        let trunks = trunks.into_iter().map(|trunk| (trunk.name.clone(), Arc::new(trunk)));
        let families = [SocketAddr::is_ipv4, SocketAddr::is_ipv6];
        let families = families.map(|is_it| sip.udp.iter().chain(&sip.tcp).any(is_it));
        Self { trunks: trunks.collect(), names, realm: sip.realm.clone(), families }
    }

    /// Notes that an address of a host has failed. Returns whether there is another to try.
    pub fn has_failed(&self, host: &Wanted, failed: Hop) -> bool {
        self.names.failed(host, failed, |hop| self.can_reach(hop))
    }

    /// Whether a request goes to the server that holds the registration rather than to the one that was drawn.
    pub fn prefers(&self, registrar: Hop, drawn: Hop) -> bool {
        let has_failed =
            self.names.failed_ago(&registrar).is_some_and(|ago| ago < REGISTRAR_AVOIDED);
        self.can_reach(&registrar) && (!has_failed || self.names.failed_ago(&drawn).is_some())
    }

    /// The servers of a trunk in the order in which to try them. `preferred` is first if DNS still lists it.
    ///
    /// # Errors
    /// There is none, or none yet.
    pub fn servers(&self, trunk: &Trunk, preferred: Option<Hop>) -> Result<Vec<Hop>, RouteError> {
        let mut hops = self.hops(trunk.next_hop())?;
        hops.sort_by_key(|hop| Some(*hop) != preferred);
        Ok(hops)
    }

    fn can_reach(&self, hop: &Hop) -> bool {
        self.families[usize::from(hop.address.is_ipv6())]
    }

    /// The cache of resolved host names.
    pub fn names(&self) -> &Arc<Names> {
        &self.names
    }

    /// The trunks of this node.
    pub fn trunks(&self) -> impl Iterator<Item = &Arc<Trunk>> {
        self.trunks.values()
    }

    /// One of them.
    pub fn trunk(&self, name: &str) -> Option<&Arc<Trunk>> {
        self.trunks.get(name)
    }

    /// The trunk with the narrowest source that a request comes from, if its sender is one.
    pub fn trunk_of(&self, sender: SocketAddr) -> Option<Arc<str>> {
        let narrowest = |trunk: &Trunk| {
            let of = trunk.sources.iter().filter(|source| source.is_of(sender));
            of.map(|source| source.narrowness()).max()
        };
        let found = self.trunks.values().filter_map(|trunk| Some((narrowest(trunk)?, trunk)));
        found.max_by_key(|(narrowness, _)| *narrowness).map(|(_, trunk)| trunk.name.clone())
    }

    /// The trunk with TLS that has a server at this address, or else on this host.
    pub fn tls_trunk_at(&self, remote: SocketAddr) -> Option<&Arc<Trunk>> {
        let distance = |trunk: &Trunk| {
            let servers = self.servers(trunk, None).unwrap_or_default();
            let is_server = servers.iter().any(|hop| hop.address == remote);
            let is_host = servers.iter().any(|hop| hop.address.ip() == remote.ip());
            [is_server, is_host, trunk.sources.iter().any(|source| source.has(remote.ip()))]
                .iter()
                .position(|is| *is)
        };
        let trunks = self.trunks.values().filter(|trunk| trunk.uses_tls());
        trunks
            .filter_map(|trunk| Some((distance(trunk)?, trunk)))
            .min_by_key(|(distance, _)| *distance)
            .map(|(_, trunk)| trunk)
    }

    /// The trunk at the far end of a leg, if it is one. `came_by` is the trunk that brought the call.
    pub fn trunk_of_leg(
        &self,
        role: &Role,
        target: &str,
        came_by: Option<&str>,
    ) -> Option<Arc<Trunk>> {
        match role {
            Role::Trunk(name) => self.trunk(name),
            Role::Caller => self.trunk(came_by?),
            Role::Agent(_) | Role::Target => {
                let uri = read(target)
                    .ok()
                    .filter(|uri| !uri.host().eq_ignore_ascii_case(&self.realm))?;
                self.trunks.values().find(|trunk| trunk.is_at(&uri))
            }
        }
        .cloned()
    }

    /// The route from one of our addresses to a leg's target.
    ///
    /// # Errors
    /// There is none, or none yet; see [`RouteError`].
    pub fn way(
        &self,
        role: &Role,
        target: &str,
        local: SocketAddr,
        registered: impl FnOnce(&str) -> Option<Contact>,
    ) -> Result<Way, RouteError> {
        match role {
            Role::Trunk(name) => self.by_trunk(name, target, local),
            Role::Agent(_) | Role::Target | Role::Caller => self.direct(target, local, registered),
        }
    }

    /// The route to a trunk itself, without a number.
    ///
    /// # Errors
    /// There is none.
    pub fn to_trunk(&self, name: &str, local: SocketAddr) -> Result<Way, RouteError> {
        let trunk = self.trunks.get(name).ok_or_else(|| RouteError::NoTrunk(name.to_owned()))?;
        self.leads(trunk, &trunk.address, local)
    }

    fn by_trunk(&self, name: &str, number: &str, local: SocketAddr) -> Result<Way, RouteError> {
        let trunk = self.trunks.get(name).ok_or_else(|| RouteError::NoTrunk(name.to_owned()))?;
        let address = &trunk.address;
        let uri = trunk
            .uri(number, address.host(), address.port())
            .ok_or_else(|| RouteError::NotSip(number.to_owned()))?;
        self.leads(trunk, &uri, local)
    }

    /// By the trunk's proxy if it has one, else to its address.
    fn leads(&self, trunk: &Arc<Trunk>, uri: &Uri, local: SocketAddr) -> Result<Way, RouteError> {
        let next = trunk.next_hop();
        Ok(Way {
            routes: proxy_route(trunk),
            credentials: trunk.credentials.clone(),
            answers_within: Some(trunk.answers_within),
            trunk: Some(Arc::clone(trunk)),
            ..self.to(uri, next, local)?
        })
    }

    fn direct(
        &self,
        target: &str,
        local: SocketAddr,
        registered: impl FnOnce(&str) -> Option<Contact>,
    ) -> Result<Way, RouteError> {
        let uri = read(target)?;
        if !uri.host().eq_ignore_ascii_case(&self.realm) {
            // A trunk may send calls on to another server of its provider, which knows the same account.
            let trunk = self.trunks.values().find(|trunk| trunk.is_at(&uri)).cloned();
            let credentials = trunk.as_ref().and_then(|trunk| trunk.credentials.clone());
            return Ok(Way { credentials, trunk, ..self.to(&uri, &uri, local)? });
        }
        let user = uri.user().unwrap_or_default();
        let contact = registered(user).ok_or_else(|| RouteError::NotRegistered(user.to_owned()))?;
        Ok(Way {
            target: contact.uri,
            routes: contact.path,
            peer: if contact.pinned { contact.peer } else { Peer { local, ..contact.peer } },
            found_by: None,
            credentials: None,
            answers_within: None,
            trunk: None,
        })
    }

    /// To `target`, over the host of `next`.
    fn to(&self, target: &Uri, next: &Uri, local: SocketAddr) -> Result<Way, RouteError> {
        let Hop { transport, address: remote } = self.hops(next)?[0];
        Ok(Way {
            target: target.as_str().to_owned(),
            routes: Vec::new(),
            peer: Peer { transport, remote, local, connection: None },
            found_by: Some(Wanted::of(next)),
            credentials: None,
            answers_within: None,
            trunk: None,
        })
    }

    /// The addresses of a URI's host that this node can reach, in order: at least one.
    fn hops(&self, next: &Uri) -> Result<Vec<Hop>, RouteError> {
        spoken::transport(next).map_err(|why| RouteError::Unspoken(why.to_string()))?;
        let wanted = Wanted::of(next);
        let said = || next.as_str().to_owned();
        let mut hops = self.names.hops(&wanted).map_err(|why| match why {
            NoAddress::NotYet => RouteError::NotYet(wanted.clone()),
            NoAddress::Nowhere(Nowhere::Unknown) => RouteError::UnknownHost(said()),
            NoAddress::Nowhere(Nowhere::Silence) => RouteError::Silence(said()),
        })?;
        hops.retain(|hop| self.can_reach(hop));
        if hops.is_empty() { Err(RouteError::UnknownHost(said())) } else { Ok(hops) }
    }
}

/// The Route values that lead through a trunk's outbound proxy.
pub fn proxy_route(trunk: &Trunk) -> Vec<String> {
    trunk.proxy.iter().map(route).collect()
}

fn read(uri: &str) -> Result<Uri, RouteError> {
    Uri::parse(uri.as_bytes()).map_err(|_| RouteError::NotSip(uri.to_owned()))
}

/// A proxy in a Route: a loose one (RFC 3261 §16.12), unless it says otherwise.
fn route(proxy: &Uri) -> String {
    let loose = if proxy.param("lr").is_some() { "" } else { ";lr" };
    format!("<{proxy}{loose}>")
}

#[cfg(test)]
mod tests;
