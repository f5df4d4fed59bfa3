//! `[http]`: where desks, programs and browsers are served, and which proxies are trusted.

use std::borrow::Cow;
use std::fmt;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::str::FromStr;

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Serialize};
use thiserror::Error;

use super::types::{GraceSeconds, LockSeconds, LoginFailures, SessionsMax, TokenSeconds};

const LOOPBACK: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);

/// HTTP API and the agents' WebSocket.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Http {
    /// Where HTTP and WebSocket are served. In clear without a certificate in `[https]`: give it one, or
    /// put a proxy in front of it, before it leaves loopback.
    pub listen: SocketAddr,
    /// Proxies that are trusted to give a client's address, as addresses or networks such as
    /// "10.0.0.0/8": the last address in `X-Forwarded-For` or `Forwarded` that is none of theirs
    /// counts, for locked names and in the log. By default those on this machine. Anybody at an
    /// address in this list can pretend to be any client; for a proxy that is missing here, the log
    /// shows the proxy instead of its clients.
    pub trusted_proxies: Vec<Network>,
    /// How long a token is valid: 900 s. Within that time it can be renewed, until its session is
    /// signed out. An open WebSocket stays open until then, or until its owner's role or password changes.
    pub token_seconds: TokenSeconds,
    /// Wrong passwords in a row after which a name is locked for logins from the same address. A
    /// lower number locks out people who mistype; a higher one helps attackers who guess. For all
    /// addresses together from which the name has not logged in before, the limit is ten times as
    /// high.
    pub login_failures_max: LoginFailures,
    /// How long a name stays locked.
    pub lock_seconds: LockSeconds,
    /// Whether short and obvious new passwords are refused, for people, phones and services. Existing passwords keep
    /// working. Set it alike on all nodes.
    pub strong_passwords: bool,
    /// WebSocket clients of this node at a time; one more is refused with 503. A desk has one for each tab, and one
    /// for its browser phone, so the default lets one node serve 5,000 agents and 250 team leads.
    pub sessions_max: SessionsMax,
    /// Visitors of web chats who wait for news at this node at a time, each with a connection; one more is refused with 503.
    pub visitors_max: SessionsMax,
    /// How long an agent whose client has disconnected stays signed in until it connects again,
    /// here or to another node. 15 s covers a reload of a page and a fail-over; with a longer time,
    /// calls are offered to agents who have left.
    pub session_grace_seconds: GraceSeconds,
}

impl Default for Http {
    fn default() -> Self {
        Self {
            listen: SocketAddr::new(LOOPBACK, 8080),
            trusted_proxies: vec![
                Network { address: IpAddr::V4(Ipv4Addr::new(127, 0, 0, 0)), bits: 8 },
                Network { address: IpAddr::V6(Ipv6Addr::LOCALHOST), bits: 128 },
            ],
            token_seconds: TokenSeconds::of::<900>(),
            login_failures_max: LoginFailures::of::<10>(),
            lock_seconds: LockSeconds::of::<60>(),
            strong_passwords: true,
            sessions_max: SessionsMax::of::<16_000>(),
            visitors_max: SessionsMax::of::<5_000>(),
            session_grace_seconds: GraceSeconds::of::<15>(),
        }
    }
}

/// An IP address, or a network in CIDR form.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Network {
    address: IpAddr,
    bits: u8,
}

/// Why a text is no network.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[error("{0:?} is no address and no network: 10.1.2.3, 10.0.0.0/8, fd00::/8")]
pub struct NotANetwork(String);

impl Network {
    /// The network with this prefix length that contains an address.
    #[must_use]
    pub fn around(address: IpAddr, bits: u8) -> Self {
        let address = address.to_canonical();
        let bits = bits.min(length(address));
        let address = match address {
            IpAddr::V4(v4) => {
                Ipv4Addr::from_bits(beginning(v4.to_bits().into(), 32, bits) as u32).into()
            }
            IpAddr::V6(v6) => Ipv6Addr::from_bits(beginning(v6.to_bits(), 128, bits)).into(),
        };
        Self { address, bits }
    }

    /// Whether an address is in it. An IPv4 address is one however it is written.
    #[must_use]
    pub fn has(&self, address: IpAddr) -> bool {
        let address = address.to_canonical();
        address.is_ipv4() == self.address.is_ipv4()
            && Self::around(address, self.bits).address == self.address
    }
}

fn length(address: IpAddr) -> u8 {
    if address.is_ipv4() { 32 } else { 128 }
}

/// Masks an address of `length` bits to its first `bits`.
fn beginning(address: u128, length: u32, bits: u8) -> u128 {
    let rest = length - u32::from(bits);
    address.checked_shr(rest).and_then(|first| first.checked_shl(rest)).unwrap_or(0)
}

impl FromStr for Network {
    type Err = NotANetwork;

    fn from_str(text: &str) -> Result<Self, NotANetwork> {
        let wrong = || NotANetwork(text.to_owned());
        let (address, bits) = match text.split_once('/') {
            Some((address, bits)) => (address, Some(bits.parse().map_err(|_| wrong())?)),
            None => (text, None),
        };
        let address: IpAddr = address.parse().map_err(|_| wrong())?;
        let bits = bits.unwrap_or(length(address));
        if bits > length(address) {
            return Err(wrong());
        }
        Ok(Self::around(address, bits))
    }
}

impl TryFrom<String> for Network {
    type Error = NotANetwork;

    fn try_from(text: String) -> Result<Self, NotANetwork> {
        text.parse()
    }
}

impl From<Network> for String {
    fn from(network: Network) -> Self {
        network.to_string()
    }
}

impl fmt::Display for Network {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { address, bits } = self;
        if *bits == length(*address) {
            write!(f, "{address}")
        } else {
            write!(f, "{address}/{bits}")
        }
    }
}

impl JsonSchema for Network {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> Cow<'static, str> {
        "Network".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({ "type": "string", "pattern": "^[0-9a-fA-F:.]{2,45}(/[0-9]{1,3})?$" })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_network_has_the_addresses_that_begin_as_it_does() {
        for (network, inside, outside) in [
            ("10.0.0.0/8", "10.255.0.1", "11.0.0.1"),
            ("10.1.2.3", "10.1.2.3", "10.1.2.4"),
            ("10.1.2.3/8", "::ffff:10.9.9.9", "::10.9.9.9"),
            ("0.0.0.0/0", "203.0.113.9", "::1"),
            ("192.0.2.128/25", "192.0.2.200", "192.0.2.127"),
            ("fd00::/8", "fd12::1", "fe80::1"),
            ("::/0", "2001:db8::1", "10.0.0.1"),
            ("::1", "::1", "::2"),
        ] {
            let parsed: Network = network.parse().unwrap();
            assert!(parsed.has(inside.parse().unwrap()), "{network} {inside}");
            assert!(!parsed.has(outside.parse().unwrap()), "{network} {outside}");
            assert_eq!(parsed.to_string().parse(), Ok(parsed));
        }
        for wrong in ["", "10.0.0.0/33", "::/129", "10.0.0/8", "proxy", "10.0.0.0/", "10.0.0.0/-1"]
        {
            assert!(wrong.parse::<Network>().is_err(), "{wrong}");
        }
    }
}
