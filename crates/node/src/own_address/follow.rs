//! Tracks addresses and names that change while the node runs.
//!
//! A node that listens on every address of its machine picks up new ones (a VPN, a new DHCP lease) and releases those that
//! disappear. It announces its service address to the cluster again when the format version allows a fuller description. Calls
//! in progress are not affected.

use std::sync::{Arc, Weak};
use std::time::Duration;

use tandem_center::HomeId;
use tandem_settings::address::machine;
use tandem_settings::stations::{ServiceAddress, Station};

use crate::actors::sip_transport;
use crate::node::Node;

/// The polling interval, and so the longest delay before a new address is used. A check costs a tenth of a millisecond.
const LOOK_EVERY: Duration = Duration::from_secs(2);

/// Polls the addresses until the node is dropped.
pub async fn watch(node: Weak<Node>) {
    loop {
        tokio::time::sleep(LOOK_EVERY).await;
        let Some(node) = node.upgrade() else { return };
        if node.home.is_none() && node.config.sip.is_everywhere() {
            follow_machine(&node);
        }
        describe_homes(&node);
        say_again(&node);
    }
}

fn follow_machine(node: &Arc<Node>) {
    let Ok(own) = machine::addresses() else { return };
    let address = ServiceAddress::of_config(&node.config, &own);
    let (was, now) = (node.stations.own(), Station::new(None, &address));
    // A machine without any address will have one again.
    let Some(now) = now.filter(|now| *now != *was) else { return };
    let new: Vec<_> = now.listens.iter().filter(|at| !was.listens.contains(at)).copied().collect();
    let gone: Vec<_> = was.listens.iter().filter(|at| !now.listens.contains(at)).copied().collect();
    if let Err(error) = node.sockets.open(&new) {
        return tracing::warn!(%error, ?new, "SIP does not listen on new addresses yet");
    }
    node.sockets.close(&gone);
    tracing::info!(?new, ?gone, "the machine has other addresses");
    node.stations.described(now);
    node.actors.tell_transport(sip_transport::Message::ReadAll);
}

/// Refreshes the service addresses that are open here, because their replicated description may have changed since they were
/// opened.
fn describe_homes(node: &Node) {
    for home in node.stations.open_homes() {
        let Some(was) = node.stations.of(Some(home)) else { continue };
        let address = known(node, home).and_then(|wire| ServiceAddress::decode(&wire));
        let now = address.and_then(|address| Station::new(Some(home), &address));
        if let Some(now) = now.filter(|now| now.listens == was.listens && *now != *was) {
            node.stations.described(now);
        }
    }
}

/// Announces the service address again if its replicated description is outdated. Only a node that is up does so: one that was
/// marked lost announces it once it has caught up.
fn say_again(node: &Arc<Node>) {
    let Some((home, address)) = &node.home else { return };
    let me = node.id;
    let is_up = node.replica.read_local(|machine| {
        let known = machine.center().node(me);
        known.is_some_and(|node| node.up && !node.draining)
    });
    let is_old = || known(node, *home).is_some_and(|wire| wire != address.encode(node.version()));
    if is_up && node.lease.holds() && is_old() {
        node.propose_then(&node.is_up(false), |_| ());
    }
}

fn known(node: &Node, home: HomeId) -> Option<tandem_center::Wire> {
    node.replica.read_local(|machine| {
        let mut homes = machine.center().homes();
        homes.find(|(id, _)| *id == home).map(|(_, home)| home.address.clone())
    })
}
