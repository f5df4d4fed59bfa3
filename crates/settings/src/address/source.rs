//! Where requests may come from, as a trunk names it: an address, one port of it, or a network.

use std::net::{IpAddr, SocketAddr};

/// Addresses that send requests.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Source {
    /// The address, or the first of them.
    ip: IpAddr,
    /// The prefix length.
    bits: u8,
    /// The port; none: any of them.
    port: Option<u16>,
}

impl Source {
    /// Reads `address`, `address:port` or `address/bits`.
    pub fn parse(text: &str) -> Option<Self> {
        let of = |ip: IpAddr, port| Self { ip, bits: bits_of(ip), port };
        if let Some((ip, bits)) = text.split_once('/') {
            let ip: IpAddr = ip.parse().ok()?;
            let bits = bits.parse().ok().filter(|bits| *bits <= bits_of(ip))?;
            return Some(Self { ip, bits, port: None });
        }
        let whole = text.parse().map(|ip| of(ip, None)).ok();
        whole.or_else(|| {
            let address: SocketAddr = text.parse().ok()?;
            Some(of(address.ip(), Some(address.port())))
        })
    }

    /// Whether a request from there is from one of these.
    pub fn is_of(self, sender: SocketAddr) -> bool {
        self.has(sender.ip()) && self.port.is_none_or(|port| port == sender.port())
    }

    /// Whether this is one of the addresses, whatever the port.
    pub fn has(self, ip: IpAddr) -> bool {
        let ip = ip.to_canonical();
        let left = u32::from(bits_of(self.ip) - self.bits);
        match (self.ip, ip) {
            (IpAddr::V4(own), IpAddr::V4(its)) => {
                (own.to_bits() ^ its.to_bits()).checked_shr(left).unwrap_or(0) == 0
            }
            (IpAddr::V6(own), IpAddr::V6(its)) => {
                (own.to_bits() ^ its.to_bits()).checked_shr(left).unwrap_or(0) == 0
            }
            (IpAddr::V4(_), IpAddr::V6(_)) | (IpAddr::V6(_), IpAddr::V4(_)) => false,
        }
    }

    /// How specific it is. If a request matches several sources, the most specific one wins.
    pub fn narrowness(self) -> (u8, bool) {
        (self.bits, self.port.is_some())
    }
}

fn bits_of(ip: IpAddr) -> u8 {
    if ip.is_ipv4() { 32 } else { 128 }
}
