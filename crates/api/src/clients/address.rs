//! A client's IP address, also behind a proxy.
//!
//! Anybody can forge a forwarding header, so only those from trusted proxies count. The client is the last address in it that is
//! not a trusted proxy's, since earlier ones may be forged. See `[http] trusted_proxies`.

use std::net::IpAddr;
use std::sync::Once;

use actix_web::HttpRequest;
use actix_web::http::header::{FORWARDED, HeaderMap, HeaderName, X_FORWARDED_FOR};
use tandem_settings::config::http::Network;

use crate::state::Api;

/// The IPv6 prefix length of one subscriber, who has too many addresses to count each separately.
const CUSTOMER_BITS: u8 = 64;

/// The number of hops that are examined. Behind more proxies, the last one examined counts as the client.
const HOPS_MAX: usize = 16;

impl Api {
    /// Where a request came from; none if its connection is gone already.
    pub fn client_of(&self, request: &HttpRequest) -> Option<IpAddr> {
        let (peer, headers) = (request.peer_addr()?.ip().to_canonical(), request.headers());
        let client = client(peer, headers, &self.config.trusted_proxies);
        if client == peer && is_inside(peer) && headers.contains_key(X_FORWARDED_FOR) {
            static ONCE: Once = Once::new();
            ONCE.call_once(|| {
                tracing::warn!(%peer, "not in [http] trusted_proxies: its clients count as one");
            });
        }
        Some(client)
    }
}

/// The network whose addresses count as one client.
pub fn neighbours(client: IpAddr) -> Network {
    let bits = if client.is_ipv4() { 32 } else { CUSTOMER_BITS };
    Network::around(client, bits)
}

/// Whether this is a private address, such as a local proxy would have.
fn is_inside(address: IpAddr) -> bool {
    match address {
        IpAddr::V4(v4) => v4.is_private(),
        IpAddr::V6(v6) => v6.is_unique_local(),
    }
}

fn client(peer: IpAddr, headers: &HeaderMap, trusted: &[Network]) -> IpAddr {
    let by_one = last_stranger(peer, hops(headers, &X_FORWARDED_FOR), trusted);
    let by_other = last_stranger(peer, hops(headers, &FORWARDED), trusted);
    match (by_one, by_other) {
        // A proxy writes one of them and may pass the other on as the client wrote it.
        (Some(one), Some(other)) if one != other => peer,
        (one, other) => one.or(other).unwrap_or(peer),
    }
}

/// Walks back from the peer while each hop is trusted. None if there are no hops.
fn last_stranger(peer: IpAddr, hops: Vec<Option<IpAddr>>, trusted: &[Network]) -> Option<IpAddr> {
    hops.first()?;
    let mut client = peer;
    for hop in hops {
        let is_trusted = trusted.iter().any(|network| network.has(client));
        // A host name or a placeholder instead of an address ends the walk.
        let Some(before) = hop.filter(|_| is_trusted) else { break };
        client = before;
    }
    Some(client)
}

/// The addresses in a header, the last one first.
fn hops(headers: &HeaderMap, name: &HeaderName) -> Vec<Option<IpAddr>> {
    let lines: Vec<&str> = headers.get_all(name).map(|line| line.to_str().unwrap_or("")).collect();
    let hops = lines.iter().rev().flat_map(|line| line.rsplit(','));
    let hops = hops.map(|hop| if *name == FORWARDED { forwarded_for(hop) } else { address(hop) });
    hops.take(HOPS_MAX).collect()
}

/// `for=192.0.2.1;proto=https` (RFC 7239 §4).
fn forwarded_for(hop: &str) -> Option<IpAddr> {
    let mut pairs = hop.split(';').filter_map(|pair| pair.split_once('='));
    address(pairs.find(|(name, _)| name.trim().eq_ignore_ascii_case("for"))?.1)
}

/// `192.0.2.1`, `192.0.2.1:4711`, `2001:db8::1`, `[2001:db8::1]` or `[2001:db8::1]:4711`, quoted or not (RFC 7239 §6).
fn address(text: &str) -> Option<IpAddr> {
    let text = text.trim().trim_matches('"');
    let ip: Option<IpAddr> = match text.strip_prefix('[') {
        Some(rest) => rest.split_once(']')?.0.parse().ok(),
        None => text.parse().ok().or_else(|| text.rsplit_once(':')?.0.parse().ok()),
    };
    ip.map(|ip| ip.to_canonical())
}

#[cfg(test)]
mod tests {
    use actix_web::http::header::HeaderValue;

    use super::*;

    fn from(peer: &str, headers: &[(&HeaderName, &str)]) -> String {
        let trusted: Vec<Network> =
            ["127.0.0.0/8", "10.0.0.0/8", "fd00::1"].iter().map(|n| n.parse().unwrap()).collect();
        let mut map = HeaderMap::new();
        for (name, value) in headers {
            map.append((*name).clone(), HeaderValue::from_str(value).unwrap());
        }
        client(peer.parse().unwrap(), &map, &trusted).to_string()
    }

    #[test]
    fn the_last_address_that_is_no_trusted_proxys_is_the_clients() {
        let x = &X_FORWARDED_FOR;
        assert_eq!(from("203.0.113.9", &[]), "203.0.113.9");
        assert_eq!(from("203.0.113.9", &[(x, "10.0.0.1")]), "203.0.113.9", "nobody trusts it");
        assert_eq!(from("127.0.0.1", &[]), "127.0.0.1");
        assert_eq!(from("127.0.0.1", &[(x, "203.0.113.9")]), "203.0.113.9");
        // Entries further left may have been written by the client.
        let written = "192.0.2.1, 203.0.113.9, 10.0.0.7";
        assert_eq!(from("127.0.0.1", &[(x, written)]), "203.0.113.9");
        assert_eq!(from("127.0.0.1", &[(x, "192.0.2.1"), (x, "203.0.113.9")]), "203.0.113.9");
        assert_eq!(from("127.0.0.1", &[(x, "10.0.0.8")]), "10.0.0.8", "a client inside");
        assert_eq!(from("127.0.0.1", &[(x, "203.0.113.9, unknown")]), "127.0.0.1");
    }

    #[test]
    fn forwarded_is_read_as_well_and_both_only_if_they_agree() {
        let (x, f) = (&X_FORWARDED_FOR, &FORWARDED);
        assert_eq!(from("127.0.0.1", &[(f, "for=203.0.113.9;proto=https")]), "203.0.113.9");
        let quoted = "By=10.0.0.1; For=\"[2001:db8::9]:4711\"";
        assert_eq!(from("fd00::1", &[(f, quoted)]), "2001:db8::9");
        assert_eq!(from("127.0.0.1", &[(f, "for=_hidden")]), "127.0.0.1");
        let both = [(f, "for=203.0.113.9"), (x, "203.0.113.9:80")];
        assert_eq!(from("127.0.0.1", &both), "203.0.113.9");
        let forged = [(f, "for=192.0.2.1"), (x, "203.0.113.9")];
        assert_eq!(from("127.0.0.1", &forged), "127.0.0.1");
    }

    #[test]
    fn an_ipv6_customer_is_one_neighbour() {
        let of = |client: &str| neighbours(client.parse().unwrap());
        assert_eq!(of("2001:db8::1"), of("2001:db8::ffff:1"));
        assert_ne!(of("2001:db8::1"), of("2001:db8:0:1::1"));
        assert_ne!(of("192.0.2.1"), of("192.0.2.2"));
    }
}
