//! From where an address can be reached.
//!
//! Distinguishes public addresses from local ones. For the addresses of this machine, see [`super::machine`].

use std::net::{IpAddr, Ipv6Addr};

pub use crate::config::http::Network;

/// From where an address can be reached.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Reach {
    /// From nowhere: a wildcard, or an address of several machines.
    Nowhere,
    /// From this machine: 127.0.0.0/8, ::1.
    Machine,
    /// From the same link: 169.254.0.0/16, fe80::/10.
    Link,
    /// From the same organisation or provider (RFC 1918, RFC 6598, RFC 4193).
    Site,
    /// From everywhere.
    Everywhere,
}

impl Reach {
    /// Of this address.
    #[must_use]
    pub fn of(address: IpAddr) -> Self {
        match address.to_canonical() {
            ip if ip.is_unspecified() || ip.is_multicast() => Self::Nowhere,
            ip if ip.is_loopback() => Self::Machine,
            IpAddr::V4(ip) if ip.is_broadcast() => Self::Nowhere,
            IpAddr::V4(ip) if ip.is_link_local() => Self::Link,
            IpAddr::V4(ip) if ip.is_private() || is_shared(ip.octets()) => Self::Site,
            IpAddr::V6(ip) if ip.is_unicast_link_local() => Self::Link,
            IpAddr::V6(ip) if is_unique_local(&ip) => Self::Site,
            IpAddr::V4(_) | IpAddr::V6(_) => Self::Everywhere,
        }
    }
}

/// Behind carrier-grade NAT: 100.64.0.0/10.
fn is_shared([first, second, ..]: [u8; 4]) -> bool {
    first == 100 && second & 0xc0 == 64
}

fn is_unique_local(ip: &Ipv6Addr) -> bool {
    ip.octets()[0] & 0xfe == 0xfc
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ip(text: &str) -> IpAddr {
        text.parse().unwrap()
    }

    #[test]
    fn an_address_is_reached_from_as_far_as_its_range_says() {
        for (address, reach) in [
            ("0.0.0.0", Reach::Nowhere),
            ("::", Reach::Nowhere),
            ("224.0.0.1", Reach::Nowhere),
            ("127.0.83.1", Reach::Machine),
            ("169.254.3.4", Reach::Link),
            ("fe80::1", Reach::Link),
            ("172.31.0.1", Reach::Site),
            ("172.32.0.1", Reach::Everywhere),
            ("100.64.0.1", Reach::Site),
            ("100.128.0.1", Reach::Everywhere),
            ("fd00::1", Reach::Site),
            ("203.0.113.1", Reach::Everywhere),
            ("2001:db8::1", Reach::Everywhere),
        ] {
            assert_eq!(Reach::of(ip(address)), reach, "{address}");
        }
    }
}
