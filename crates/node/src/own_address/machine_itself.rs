//! The machine's own address, which does not move to another machine with the calls.
//!
//! Decides the addresses that browser phones use: towards calls, and towards browsers.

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

    /// The addresses at which browsers reach the machine: its own, and their advertised public equivalents.
    pub fn browser_ips(&self) -> Vec<IpAddr> {
        let here =
            Vec::from_iter(machine::addresses().unwrap_or_default().iter().map(|own| own.ip));
        let known = [&here[..], &self.stations.own().ips()].concat();
        let names = names_of(self.config.sip.advertised.as_ref(), &known);
        browser_ips(self.config.http.listen.ip(), here, names)
    }
}

/// Nodes that share their settings share a table with the addresses of all their machines.
fn names_of(advertised: Option<&Advertised>, own: &[IpAddr]) -> Vec<IpAddr> {
    match advertised {
        None => Vec::new(),
        Some(Advertised::One(name)) => vec![*name],
        Some(Advertised::Each(each)) => {
            each.iter().filter(|(ip, _)| own.contains(ip)).map(|(_, name)| *name).collect()
        }
    }
}

fn browser_ips(listen: IpAddr, here: Vec<IpAddr>, names: Vec<IpAddr>) -> Vec<IpAddr> {
    let mut ips = vec![listen];
    if listen.is_unspecified() {
        ips = here.into_iter().filter(|ip| listen.is_ipv6() || ip.is_ipv4()).collect();
        // Loopback is useful only to a browser on this machine, which can reach the other addresses too.
        if ips.iter().any(|ip| Reach::of(*ip) > Reach::Machine) {
            ips.retain(|ip| Reach::of(*ip) > Reach::Machine);
        }
    }
    if ips.iter().any(|ip| matches!(Reach::of(*ip), Reach::Link | Reach::Site)) {
        // Browsers are told only the first few, and a machine with containers has many more.
        ips.splice(1..1, names);
    }
    let mut seen = std::collections::BTreeSet::new();
    ips.retain(|ip| seen.insert(*ip));
    ips
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn browsers_learn_this_machines_public_address_before_those_of_its_bridges() {
        let ip = |text: &str| text.parse::<IpAddr>().unwrap();
        let table = [("10.0.0.5", "203.0.113.5"), ("10.0.0.6", "203.0.113.6")];
        let table = Advertised::Each(table.map(|(own, name)| (ip(own), ip(name))).into());
        let here = ["10.0.0.6", "172.17.0.1", "127.0.0.1"].map(ip).to_vec();
        let names = names_of(Some(&table), &here);
        let told = browser_ips(ip("0.0.0.0"), here, names);
        assert_eq!(told, ["10.0.0.6", "203.0.113.6", "172.17.0.1"].map(ip));
    }
}
