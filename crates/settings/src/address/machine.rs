//! The addresses of this machine, and which of them to use for a peer.
//!
//! Only queries the kernel. Addresses are changed by [`super::AddressBackend`].

use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, UdpSocket};

use super::link::Link;
use super::network::{Network, Reach};
use super::route_socket::RouteSocket;

/// Documentation addresses (RFC 5737, RFC 3849), which are reached by the default route.
const ANYBODY: [IpAddr; 2] = [
    IpAddr::V4(Ipv4Addr::new(192, 0, 2, 1)),
    IpAddr::V6(Ipv6Addr::new(0x2001, 0xdb8, 0, 0, 0, 0, 0, 1)),
];

/// An address of this machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Own {
    /// The address.
    pub ip: IpAddr,
    /// Its subnet.
    pub network: Network,
    /// The number of its interface.
    pub interface: u32,
}

/// All usable addresses: first those that lead outside, last the loopback ones. Link-local addresses (`fe80::`) are left
/// out, since they mean nothing without an interface.
///
/// # Errors
/// The kernel does not say.
pub fn addresses() -> io::Result<Vec<Own>> {
    let mut own = known()?;
    own.retain(|own| !is_of_a_cable(own.ip) && is_usable(own.ip));
    let out = ANYBODY.map(source);
    let order = |own: &Own| {
        let is_local = Reach::of(own.ip) == Reach::Machine;
        (is_local, !out.contains(&Some(own.ip)), own.ip.is_ipv6(), own.interface)
    };
    own.sort_by_key(order);
    Ok(own)
}

fn known() -> io::Result<Vec<Own>> {
    let present = RouteSocket::open()?.list()?;
    let own = present.into_iter().map(|present| Own {
        ip: present.address,
        network: Network::around(present.address, present.prefix),
        interface: present.interface,
    });
    Ok(own.collect())
}

/// The name of the interface that has this address.
#[must_use]
pub fn interface_of(ip: IpAddr) -> Option<String> {
    let own = known().ok()?.into_iter().find(|own| own.ip == ip)?;
    Link::all().ok()?.into_iter().find(|link| link.index == own.interface).map(|link| link.name)
}

fn is_of_a_cable(ip: IpAddr) -> bool {
    ip.is_ipv6() && Reach::of(ip) == Reach::Link
}

/// False on an interface that is down, and for a tentative IPv6 address, which may still be another machine's.
fn is_usable(ip: IpAddr) -> bool {
    UdpSocket::bind((ip, 0)).is_ok()
}

/// From which address packets to this one leave. Nothing is sent.
#[must_use]
pub fn source(to: IpAddr) -> Option<IpAddr> {
    let any: IpAddr = match to {
        IpAddr::V4(_) => Ipv4Addr::UNSPECIFIED.into(),
        IpAddr::V6(_) => Ipv6Addr::UNSPECIFIED.into(),
    };
    let socket = UdpSocket::bind((any, 0)).ok()?;
    socket.connect((to, 9)).ok()?;
    Some(socket.local_addr().ok()?.ip())
}

/// Expands each wildcard (`0.0.0.0`, `[::]`) among the listening addresses in place to the machine's addresses. As
/// elsewhere, `[::]` includes IPv4.
#[must_use]
pub fn spread(listen: &[SocketAddr], own: &[Own]) -> Vec<SocketAddr> {
    let mut all = Vec::new();
    for &at in listen {
        if at.ip().is_unspecified() {
            let meant = own.iter().filter(|own| at.is_ipv6() || own.ip.is_ipv4());
            all.extend(meant.map(|own| SocketAddr::new(own.ip, at.port())));
        } else {
            all.push(at);
        }
    }
    let mut seen = std::collections::BTreeSet::new();
    all.retain(|at| seen.insert(*at));
    all
}

/// The best of our addresses for reaching a peer: the kernel's choice, or else one on the same network or interface, since
/// the kernel never chooses an address that moves.
#[must_use]
pub fn facing(listens: &[SocketAddr], peer: IpAddr) -> Option<SocketAddr> {
    let fits = |at: &&SocketAddr| at.is_ipv4() == peer.is_ipv4();
    let first = *listens.iter().find(fits)?;
    if listens.iter().filter(fits).all(|at| at.ip() == first.ip()) {
        return Some(first);
    }
    let Some(source) = source(peer) else { return Some(first) };
    if let Some(same) = listens.iter().find(|at| at.ip() == source) {
        return Some(*same);
    }
    let own = known().unwrap_or_default();
    Some(beside(listens, source, &own).unwrap_or(first))
}

/// The first address in the network of `source`, else the first on its interface.
fn beside(listens: &[SocketAddr], source: IpAddr, own: &[Own]) -> Option<SocketAddr> {
    let of = own.iter().find(|own| own.ip == source)?;
    let in_network = listens.iter().find(|at| of.network.has(at.ip()));
    let on_interface = || {
        let is_there =
            |at: &&SocketAddr| own.iter().any(|o| o.ip == at.ip() && o.interface == of.interface);
        listens.iter().find(is_there)
    };
    in_network.or_else(on_interface).copied()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(text: &str) -> SocketAddr {
        text.parse().unwrap()
    }

    fn own(text: &str, interface: u32) -> Own {
        let (ip, bits) = text.split_once('/').unwrap();
        let ip = ip.parse().unwrap();
        Own { ip, network: Network::around(ip, bits.parse().unwrap()), interface }
    }

    #[test]
    fn this_machine_has_its_loopback_last() {
        let all = addresses().unwrap();
        assert_eq!(all.last().map(|own| Reach::of(own.ip)), Some(Reach::Machine), "{all:?}");
        assert_eq!(source("127.0.83.1".parse().unwrap()).map(Reach::of), Some(Reach::Machine));
    }

    #[test]
    fn an_address_for_all_is_each_of_them_once() {
        let own = [own("10.0.0.5/24", 2), own("2001:db8::5/64", 2), own("127.0.0.1/8", 1)];
        let listen = [at("127.0.0.1:5060"), at("0.0.0.0:5060")];
        assert_eq!(spread(&listen, &own), [at("127.0.0.1:5060"), at("10.0.0.5:5060")]);
        assert_eq!(spread(&[at("[::]:5070")], &own).len(), 3);
    }

    #[test]
    fn a_peer_is_called_from_the_address_of_its_side() {
        let own = [own("10.0.0.5/24", 2), own("192.168.1.5/24", 3), own("192.168.7.9/32", 3)];
        let listens = [at("10.0.0.100:5060"), at("192.168.1.100:5060")];
        let beside = |source: &str| beside(&listens, source.parse().unwrap(), &own);
        assert_eq!(beside("192.168.1.5"), Some(listens[1]));
        assert_eq!(beside("10.0.0.5"), Some(listens[0]));
        assert_eq!(beside("10.9.9.9"), None);
        let loopback = [at("127.0.83.1:5060"), at("[::1]:5060")];
        assert_eq!(facing(&loopback, "127.0.83.9".parse().unwrap()), Some(loopback[0]));
        assert_eq!(facing(&loopback, "::1".parse().unwrap()), Some(loopback[1]));
        assert_eq!(facing(&loopback[..1], "::1".parse().unwrap()), None);
    }
}
