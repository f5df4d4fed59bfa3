//! `[sip]`: where signalling is received, and how phones log in.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::num::NonZeroU16;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::types::{RegisterSeconds, SessionSeconds, TraceMegabytes};
use crate::address::names::Advertised;
use crate::address::network::{Network, Reach};
use crate::dscp::Dscp;

const LOOPBACK: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);

/// Signalling.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Sip {
    /// Addresses on which SIP is received over UDP; `0.0.0.0:5060` is every IPv4 address of the
    /// machine, `[::]:5060` every address. Each call has its audio on the network of its phone or
    /// trunk. Loopback by default: a node that is reachable by strangers is dialled by strangers
    /// within minutes.
    pub udp: Vec<SocketAddr>,
    /// Addresses on which SIP is received over TCP.
    pub tcp: Vec<SocketAddr>,
    /// The port for SIP over TLS on the same addresses, usually 5061. It must be the same on all nodes. Phones and
    /// providers are shown the certificate of `[https]`.
    pub tls_port: Option<NonZeroU16>,
    /// Whether phones and other callers that are not trunks must use TLS. A trunk follows its `address`.
    pub require_tls: bool,
    /// Who may call besides trunks and phones. Without it, an unknown address reaches only queues and flows. With
    /// `true` it reaches nothing. With `false` it reaches all numbers, also extensions and those that lead outside at
    /// your expense. Set it alike on all nodes.
    pub require_authentication: Option<bool>,
    /// Whether phones that use TLS encrypt their audio: `required`, `optional` or `off`.
    pub srtp: Srtp,
    /// The address of the node for peers outside, if it is not the one listened on: the public
    /// address of a cloud server or of a router that passes the ports on. It is written into
    /// Contact, Via and SDP for peers outside; phones inside are told the address itself. With
    /// several networks, one for each address that is listened on: `{ "192.168.1.5" =
    /// "203.0.113.7", "10.9.0.2" = "198.51.100.4" }`. With a wrong one calls begin, but without
    /// audio.
    pub advertised: Option<Advertised>,
    /// The networks that are inside, as `["10.0.0.0/8"]`: their phones reach the node at its own
    /// address, all others at the advertised one. Without it: the networks of the node and, if a
    /// public address is advertised, every private one.
    pub inside: Option<Vec<Network>>,
    /// DNS servers for the names of trunks and phones. Without any, those of `/etc/resolv.conf`.
    /// Names in `/etc/hosts` are not looked up.
    pub name_servers: Vec<SocketAddr>,
    /// The realm of digest authentication. Phones store passwords under it, so a change makes
    /// those that keep only a hash register anew.
    pub realm: String,
    /// The algorithms of digest challenges, all of them in each challenge. `md5` alone by default:
    /// many phones in use, baresip 1.0 among them, fail at a challenge that also names SHA-256
    /// instead of choosing what they know (RFC 8760 §2.4). Add `sha-256` when all phones know it;
    /// leave `md5` out then, because it lets anybody who intercepts a registration guess passwords.
    pub digest: Vec<Digest>,
    /// The longest registration or subscription that is granted. 300 s finds a phone that vanished within
    /// five minutes; 60 s costs every phone a message a minute.
    pub register_seconds_max: RegisterSeconds,
    /// The session interval that is asked for (RFC 4028). After it, a call whose far end died
    /// without a BYE ends. 1800 s is the RFC's recommendation; 90 s refreshes twenty times as
    /// often.
    pub session_seconds: SessionSeconds,
    /// Megabytes of memory for the SIP messages of recent calls, which `tandem ctl trace` and the desk
    /// show. When it is full, the oldest messages go. 0 keeps none.
    pub trace_mb: TraceMegabytes,
    /// The address of a capture server such as Homer, as `"10.0.0.9:9060"`. It gets a copy of every SIP
    /// message as HEP 3 over UDP. Secrets are blanked, but the copies are not encrypted.
    pub hep: Option<SocketAddr>,
    /// The DSCP mark on SIP packets, by which routers can give them priority. 24 is CS3. 0: no mark.
    pub dscp: Dscp,
}

impl Default for Sip {
    fn default() -> Self {
        Self {
            udp: vec![SocketAddr::new(LOOPBACK, 5060)],
            tcp: vec![SocketAddr::new(LOOPBACK, 5060)],
            tls_port: None,
            require_tls: false,
            require_authentication: None,
            srtp: Srtp::Required,
            advertised: None,
            inside: None,
            name_servers: Vec::new(),
            realm: "tandem".to_owned(),
            digest: vec![Digest::Md5],
            register_seconds_max: RegisterSeconds::of::<300>(),
            session_seconds: SessionSeconds::of::<1800>(),
            trace_mb: TraceMegabytes::of::<16>(),
            hep: None,
            dscp: Dscp::CS3,
        }
    }
}

/// Whether audio is encrypted with SRTP.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Srtp {
    /// Calls without it are refused.
    Required,
    /// It is offered, and used if the other side agrees.
    Optional,
    /// Audio is sent in clear.
    Off,
}

/// An algorithm of digest authentication.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Digest {
    /// MD5 (RFC 2617), which every phone supports.
    Md5,
    /// SHA-256 (RFC 7616, RFC 8760).
    #[serde(rename = "sha-256")]
    Sha256,
}

impl Sip {
    /// Where SIP is received, by UDP and TCP alike; the first address of the file is the first.
    #[must_use]
    pub fn listens(&self) -> Vec<SocketAddr> {
        let mut addresses = self.udp.clone();
        addresses.extend(&self.tcp);
        addresses.sort_unstable();
        addresses.dedup();
        if let Some(first) = self.udp.first() {
            addresses.sort_by_key(|address| address != first);
        }
        addresses
    }

    /// Whether every address of the machine is listened on, also one that comes later.
    #[must_use]
    pub fn is_everywhere(&self) -> bool {
        self.udp.iter().chain(&self.tcp).any(|at| at.ip().is_unspecified())
    }

    /// Whether anything that is listened on can send to this address. Sockets have one family.
    #[must_use]
    pub fn reaches(&self, ip: IpAddr) -> bool {
        let every = |at: &SocketAddr| at.ip() == IpAddr::V6(std::net::Ipv6Addr::UNSPECIFIED);
        self.listens().iter().any(|at| at.is_ipv4() == ip.is_ipv4() || every(at))
    }

    /// What is wrong with the section: the key, and why.
    pub(super) fn problems(
        &self,
        media: Option<IpAddr>,
        has_certificate: bool,
    ) -> Vec<(&'static str, String)> {
        let mut problems = Vec::new();
        if self.udp.is_empty() && self.tcp.is_empty() {
            problems.push(("udp", "no address to receive SIP on: set udp or tcp".to_owned()));
        }
        if self.tls_port.is_some() && !has_certificate {
            let message = "TLS needs a certificate: set up [https] first, and then add this key";
            problems.push(("tls_port", message.to_owned()));
        }
        if self.tls_port.is_some_and(|port| self.listens().iter().any(|at| at.port() == port.get()))
        {
            problems.push((
                "tls_port",
                "udp or tcp has this port already. TLS usually has 5061".to_owned(),
            ));
        }
        if self.require_tls && self.tls_port.is_none() {
            problems
                .push(("require_tls", "no phone could connect: set tls_port = 5061".to_owned()));
        }
        if self.digest.is_empty() {
            let message = "no algorithm: no phone could log in. Set \"md5\"";
            problems.push(("digest", message.to_owned()));
        }
        if self.inside.is_some() && self.advertised.is_none() {
            let message = "this has no effect without advertised: remove it, or set advertised";
            problems.push(("inside", message.to_owned()));
        }
        let names: Vec<IpAddr> = match &self.advertised {
            None => Vec::new(),
            Some(Advertised::One(name)) => vec![*name],
            Some(Advertised::Each(each)) => {
                let listens = self.listens();
                let is_here = |own: &IpAddr| {
                    self.is_everywhere()
                        || listens.iter().any(|at| at.ip() == *own)
                        || media == Some(*own)
                };
                if let Some(own) = each.keys().find(|own| !is_here(own)) {
                    let message = format!("{own} is not among the addresses that are listened on");
                    problems.push(("advertised", message));
                }
                each.values().copied().collect()
            }
        };
        if let Some(name) = names.iter().find(|name| Reach::of(**name) == Reach::Nowhere) {
            let message =
                format!("{name} cannot be reached: set the address that phones and providers use");
            problems.push(("advertised", message));
        }
        problems
    }
}
