//! Which address this node advertises to which peer.
//!
//! Behind NAT, a node has a local address that is unreachable from outside, and an advertised address (its name) that is
//! not its own. This module chooses which of the two a peer gets. The mapping travels with the service address, so every
//! node that holds the address advertises the same.

use std::collections::BTreeMap;
use std::net::IpAddr;

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Serialize};

use super::network::{Network, Reach};

/// `[sip] advertised`: one name for the node, or one for each of its addresses.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(untagged)]
pub enum Advertised {
    /// For the first address, and for all that are not publicly reachable.
    One(IpAddr),
    /// By the address that is listened on.
    Each(BTreeMap<IpAddr, IpAddr>),
}

impl<'de> Deserialize<'de> for Advertised {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(ReadAdvertised)
    }
}

/// An untagged enum would only say that nothing fits.
struct ReadAdvertised;

impl<'de> serde::de::Visitor<'de> for ReadAdvertised {
    type Value = Advertised;

    fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(
            "an address as \"203.0.113.7\", or one for each that is listened on as \
             { \"192.168.1.5\" = \"203.0.113.7\" }",
        )
    }

    fn visit_str<E: serde::de::Error>(self, text: &str) -> Result<Advertised, E> {
        let wrong = |_| E::invalid_value(serde::de::Unexpected::Str(text), &self);
        text.parse().map(Advertised::One).map_err(wrong)
    }

    fn visit_map<A: serde::de::MapAccess<'de>>(self, mut map: A) -> Result<Advertised, A::Error> {
        let mut each = BTreeMap::new();
        while let Some((own, name)) = map.next_entry()? {
            each.insert(own, name);
        }
        Ok(Advertised::Each(each))
    }
}

impl JsonSchema for Advertised {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> std::borrow::Cow<'static, str> {
        "Advertised".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({ "type": ["string", "object"], "additionalProperties": { "type": "string" } })
    }
}

/// The peers that get the local address instead of the advertised one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Inside {
    /// Peers in these networks, which are the node's own, and all that come from a private address
    /// where the name is a public one.
    Usual(Vec<Network>),
    /// Peers in these networks and no others.
    Only(Vec<Network>),
}

/// The names of a node's addresses.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Names {
    /// Each local address with its advertised address.
    called: Vec<(IpAddr, IpAddr)>,
    inside: Inside,
}

impl Default for Names {
    fn default() -> Self {
        Self { called: Vec::new(), inside: Inside::Usual(Vec::new()) }
    }
}

impl Names {
    /// The names of these addresses. A single advertised name always applies to the first of them.
    #[must_use]
    pub fn new(advertised: Option<&Advertised>, own: &[IpAddr], inside: Inside) -> Self {
        let called = match advertised {
            None => Vec::new(),
            Some(Advertised::Each(each)) => each.iter().map(|(own, name)| (*own, *name)).collect(),
            Some(Advertised::One(name)) => {
                let needs = |(place, ip): (usize, &IpAddr)| {
                    let is_hidden = place == 0 || Reach::of(*ip) < Reach::Everywhere;
                    (is_hidden && ip.is_ipv4() == name.is_ipv4()).then_some((*ip, *name))
                };
                own.iter().enumerate().filter_map(needs).collect()
            }
        };
        Self { called, inside }
    }

    /// The advertised address for a local one.
    #[must_use]
    pub fn outside(&self, own: IpAddr) -> IpAddr {
        let called = self.called.iter().find(|(address, _)| *address == own);
        called.map_or(own, |(_, name)| *name)
    }

    /// The address to advertise to this peer. A peer on the same network as the advertised address gets that one: it is
    /// reachable there, and may be a device that was put in front of the node on purpose.
    #[must_use]
    pub fn toward(&self, own: IpAddr, peer: IpAddr) -> IpAddr {
        let name = self.outside(own);
        let is_inside = match &self.inside {
            Inside::Only(networks) => networks.iter().any(|network| network.has(peer)),
            Inside::Usual(networks) => {
                let is_public = Reach::of(name) == Reach::Everywhere;
                let is_near = |network: &Network| network.has(peer) && !network.has(name);
                is_public && Reach::of(peer) < Reach::Everywhere || networks.iter().any(is_near)
            }
        };
        if is_inside { own } else { name }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ip(text: &str) -> IpAddr {
        text.parse().unwrap()
    }

    fn names(advertised: &str, own: &[&str], near: &[&str]) -> Names {
        let inside = near.iter().map(|network| network.parse().unwrap()).collect();
        let own: Vec<IpAddr> = own.iter().map(|own| ip(own)).collect();
        Names::new(Some(&Advertised::One(ip(advertised))), &own, Inside::Usual(inside))
    }

    #[test]
    fn phones_inside_are_told_the_address_and_providers_outside_the_name() {
        let office = names("203.0.113.7", &["192.168.1.5"], &["192.168.1.0/24"]);
        for (peer, told) in [
            ("192.168.1.20", "192.168.1.5"),
            ("10.8.0.3", "192.168.1.5"),
            ("198.51.100.9", "203.0.113.7"),
            ("203.0.113.9", "203.0.113.7"),
        ] {
            assert_eq!(office.toward(ip("192.168.1.5"), ip(peer)), ip(told), "{peer}");
        }
    }

    #[test]
    fn a_private_name_is_told_to_all_who_stand_elsewhere_or_beside_it() {
        let contained = names("192.168.1.10", &["172.17.0.2"], &["172.17.0.0/16"]);
        let told = |peer| contained.toward(ip("172.17.0.2"), ip(peer));
        assert_eq!(told("192.168.1.20"), ip("192.168.1.10"));
        assert_eq!(told("10.8.0.3"), ip("192.168.1.10"));
        assert_eq!(told("172.17.0.3"), ip("172.17.0.2"));
        let balanced = names("10.0.0.100", &["10.0.0.5"], &["10.0.0.0/24"]);
        assert_eq!(balanced.toward(ip("10.0.0.5"), ip("10.0.0.20")), ip("10.0.0.100"));
    }

    #[test]
    fn one_name_is_for_addresses_that_need_one_and_for_the_first() {
        let own = ["198.51.100.4", "10.0.0.5", "198.51.100.5", "2001:db8::5"];
        let names = names("203.0.113.7", &own, &[]);
        let told = own.map(|own| names.outside(ip(own)));
        assert_eq!(
            told,
            ["203.0.113.7", "203.0.113.7", "198.51.100.5", "2001:db8::5"].map(ip),
            "the first had it before there were several"
        );
    }

    #[test]
    fn what_is_said_to_be_inside_is_all_that_is() {
        let inside = Inside::Only(vec!["10.1.0.0/16".parse().unwrap()]);
        let name = Advertised::One(ip("203.0.113.7"));
        let names = Names::new(Some(&name), &[ip("10.1.0.5")], inside);
        assert_eq!(names.toward(ip("10.1.0.5"), ip("10.1.9.9")), ip("10.1.0.5"));
        assert_eq!(names.toward(ip("10.1.0.5"), ip("10.2.9.9")), ip("203.0.113.7"));
    }

    #[test]
    fn both_forms_are_read_and_anything_else_says_what_they_are() {
        #[derive(Debug, Deserialize)]
        struct Sip {
            advertised: Advertised,
        }
        let read = |text: &str| toml::from_str::<Sip>(text).map(|sip| sip.advertised);
        assert_eq!(read("advertised = \"::1\"").unwrap(), Advertised::One(ip("::1")));
        let each = read("advertised = { \"10.0.0.5\" = \"203.0.113.7\" }").unwrap();
        assert_eq!(each, Advertised::Each([(ip("10.0.0.5"), ip("203.0.113.7"))].into()));
        let error = read("advertised = \"pbx.example\"").unwrap_err().to_string();
        assert!(error.contains("an address as \"203.0.113.7\""), "{error}");
    }
}
