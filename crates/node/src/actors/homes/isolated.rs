//! Keeps a node without a majority reachable for emergency calls.
//!
//! Such a node cannot know who should hold an address, so it asks the network. It keeps its addresses for as long as no other
//! machine answers for them, and opens its own if it has started without a majority. A hook cannot be asked, and is left alone.

use std::net::{IpAddr, UdpSocket};
use std::time::Duration;

use tandem_center::HomeId;
use tandem_settings::address::{AddressBackend, AddressError};

use super::{Message, State};
use crate::actors::sip_transport;
use crate::node::Node;

/// The actor's state while the node has no majority.
#[derive(Debug, Default)]
pub(super) struct Isolated {
    /// The network is being asked, on another thread.
    is_probing: bool,
    /// The node's own address is open although the cluster has not given it to this node.
    has_opened_own: bool,
}

impl State {
    pub(super) fn keep_if_isolated(&mut self) {
        let node = &self.node;
        if node.lease.holds() {
            return self.give_own_back();
        }
        let Some(backend) = node.address.clone() else { return };
        let is_needed = || !node.replica.is_removed() && !node.emergency_numbers().is_empty();
        if self.isolated.is_probing || !node.is_isolated() || !is_needed() {
            return;
        }
        let own = node.stations.own();
        let is_closed = node.stations.of(own.home).is_none() && node.is_cut_off();
        match &*backend {
            AddressBackend::Hook(_) => (),
            // A socket that is not shared binds only where no other process has one.
            AddressBackend::Loopback => {
                if is_closed && own.listens.iter().all(|at| UdpSocket::bind(at).is_ok()) {
                    self.open_own();
                }
            }
            AddressBackend::Interface(_) => {
                let open = node.stations.open_homes().into_iter();
                let stations = open.filter_map(|home| node.stations.of(Some(home)));
                let stations = Vec::from_iter(stations.chain(is_closed.then_some(own)));
                let (node, me) = (node.clone(), self.me.clone());
                self.isolated.is_probing = true;
                tokio::task::spawn_blocking(move || {
                    let lifetime = node.config.takeover.lifetime();
                    let kept = stations.iter().filter(|station| {
                        let kept = keep(&node, &backend, &station.ips(), lifetime);
                        kept.inspect_err(|error| tracing::debug!(%error, "an address is not kept"))
                            .unwrap_or(false)
                    });
                    let _ =
                        me.send_message(Message::Probed(kept.filter_map(|it| it.home).collect()));
                });
            }
        }
    }

    pub(super) fn probed(&mut self, homes: &[HomeId]) {
        self.isolated.is_probing = false;
        let own = self.node.stations.own().home;
        if own.is_some_and(|own| homes.contains(&own)) && self.node.stations.of(own).is_none() {
            self.open_own();
        }
    }

    fn open_own(&mut self) {
        let own = self.node.stations.own();
        if self.node.sockets.open(&own.listens).is_ok_and(|opened| !opened.is_empty()) {
            tracing::warn!(address = %own.sip, "there is no majority: the service address is open for emergency calls");
            self.isolated.has_opened_own = true;
            self.node.actors.tell_transport(sip_transport::Message::ReadAll);
        }
    }

    /// With a lease, the replicated state decides again.
    fn give_own_back(&mut self) {
        let own = self.node.stations.own();
        let Some(home) = own.home.filter(|_| self.isolated.has_opened_own) else { return };
        if self.node.stations.of(own.home).is_some() {
            self.isolated.has_opened_own = false;
        } else if !self.wanted().contains_key(&home) && !self.node.local_calls.use_address(home) {
            self.isolated.has_opened_own = false;
            self.node.sockets.close(&own.listens);
            self.node.actors.tell_transport(sip_transport::Message::ReadAll);
            self.release(home, own.ips());
        }
    }
}

/// Renews or takes addresses that no other machine has, and releases those that one has. Answers whether they are here now.
fn keep(
    node: &Node,
    backend: &AddressBackend,
    addresses: &[IpAddr],
    lifetime: Duration,
) -> Result<bool, AddressError> {
    let is_unclaimed = backend.is_unclaimed(addresses)?;
    if !node.is_isolated() {
        return Ok(false);
    }
    if !is_unclaimed {
        return backend.release(addresses).map(|()| false);
    }
    let renewed = backend.refresh(addresses, Some(lifetime));
    renewed.or_else(|_| backend.take(addresses, Some(lifetime))).map(|()| true)
}
