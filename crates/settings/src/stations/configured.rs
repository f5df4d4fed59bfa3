//! Derives this node's address from the configuration.
//!
//! Reads `[sip]` and `[media]`, given the machine's addresses. Opens nothing.

use std::net::{IpAddr, SocketAddr};

use super::ServiceAddress;
use crate::address::machine::{Own, spread};
use crate::address::names::{Inside, Names};
use crate::address::network::Network;
use crate::config::Config;

impl ServiceAddress {
    /// Of this node, on a machine with these addresses.
    #[must_use]
    pub fn of_config(config: &Config, own: &[Own]) -> Self {
        let sip = spread(&config.sip.listens(), own);
        let media = config.media.address.filter(|media| !media.is_unspecified());
        let mut ips: Vec<IpAddr> = Vec::new();
        for ip in sip.iter().map(SocketAddr::ip).chain(media) {
            if !ips.contains(&ip) {
                ips.push(ip);
            }
        }
        let inside = match &config.sip.inside {
            Some(networks) => Inside::Only(networks.clone()),
            None => Inside::Usual(near(&ips, own)),
        };
        let names = Names::new(config.sip.advertised.as_ref(), &ips, inside);
        Self { sip, media, names }
    }
}

/// The subnets of these addresses, including a movable address that is not on this machine yet.
fn near(ips: &[IpAddr], own: &[Own]) -> Vec<Network> {
    let mut networks: Vec<Network> = Vec::new();
    for network in own.iter().map(|own| own.network) {
        if ips.iter().any(|ip| network.has(*ip)) && !networks.contains(&network) {
            networks.push(network);
        }
    }
    networks
}
