//! The address of the machine, which does not move to another one with the calls.
//!
//! Owns where the phones of pages are: towards calls, and towards browsers.

use std::net::IpAddr;

use tandem_settings::address::machine;
use tandem_settings::address::names::Advertised;
use tandem_settings::address::network::Reach;

use crate::node::Node;

impl Node {
    /// The address of this machine, which the others reach.
    pub fn machine_ip(&self) -> IpAddr {
        let among_nodes = self.config.cluster.listen.map(|listen| listen.ip());
        let said = [Some(self.config.http.listen.ip()), among_nodes];
        let mut said = said.into_iter().flatten().filter(|ip| !ip.is_unspecified());
        said.next().unwrap_or_else(|| {
            let own = self.stations.own();
            if self.home.is_none() {
                return own.sip.ip();
            }
            let moving = own.ips();
            let here = machine::addresses().unwrap_or_default();
            let stays = here.iter().map(|here| here.ip).find(|ip| !moving.contains(ip));
            stays.unwrap_or(own.sip.ip())
        })
    }

    /// Where browsers reach the machine: at its addresses, and at what they are called outside.
    pub fn browser_ips(&self) -> Vec<IpAddr> {
        let listen = self.config.http.listen.ip();
        let mut ips = vec![listen];
        if listen.is_unspecified() {
            let here = machine::addresses().unwrap_or_default().into_iter().map(|own| own.ip);
            ips = here.filter(|ip| listen.is_ipv6() || ip.is_ipv4()).collect();
            // Of use to a browser on this machine only, which reaches the others as well.
            if ips.iter().any(|ip| Reach::of(*ip) > Reach::Machine) {
                ips.retain(|ip| Reach::of(*ip) > Reach::Machine);
            }
        }
        let names: Vec<IpAddr> = match &self.config.sip.advertised {
            None => Vec::new(),
            Some(Advertised::One(name)) => vec![*name],
            Some(Advertised::Each(each)) => each.values().copied().collect(),
        };
        let is_hidden = |ip: &IpAddr| matches!(Reach::of(*ip), Reach::Link | Reach::Site);
        if ips.iter().any(is_hidden) {
            ips.extend(names);
        }
        let mut seen = std::collections::BTreeSet::new();
        ips.retain(|ip| seen.insert(*ip));
        ips
    }
}
