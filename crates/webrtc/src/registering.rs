//! A page's phone among the phones of its agent.
//!
//! Owns one binding of the registrations that all nodes share. It is the newest, so calls come to the
//! page while it is there, and to the phone on the table again when it is not.

use std::net::SocketAddr;
use std::sync::Arc;

use tandem_center::{AgentId, Command, Millis};
use tandem_node::node::Node;
use tandem_node::registrations;
use tandem_settings::clock::unix_ms;
use tandem_sip::registrar::{Arrival, Registered, Registrar, Rules};
use tandem_sip::wire::{Message, Request, Transport};

use crate::line::hop;

/// How long a binding holds. A page whose node died has another one at once; this is for pages that
/// went with theirs.
const EXPIRES_SECONDS: u32 = 180;

/// A binding is renewed when it has less than this left, which allows a second try. Each renewal is a commit.
const RENEW_BELOW_MS: u64 = 75_000;

/// What tells such a binding from a phone's.
const MARK: &str = "browser";

/// How a phone and its calls reach each other. In a cluster they may be on different nodes.
pub(crate) fn transport(node: &Node) -> Transport {
    if node.config.cluster_secret().is_some() { Transport::Sealed } else { Transport::Udp }
}

/// What becomes of a phone's binding.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Binding {
    Add,
    /// It replaces that of the agent's previous page, if there is one, so that a reload or a failover leaves no gap.
    Move,
    Remove,
}

/// Whether the phone at `own` needs no renewal. Beside other phones it always does, so that it stays the newest.
pub(crate) fn is_fresh(node: &Node, agent: &AgentId, own: SocketAddr) -> bool {
    let bindings = node.registrations(agent).map(|known| known.bindings).unwrap_or_default();
    matches!(&bindings[..], [only] if only.peer.remote == own && only.expires_at_ms > unix_ms() + RENEW_BELOW_MS)
}

/// Changes whether calls for `agent` come to the phone at `own`.
pub(crate) async fn register(node: &Arc<Node>, agent: &AgentId, change: Binding, own: SocketAddr) {
    // Another node may have changed them a moment ago.
    if node.replica.read_linear(|_| ()).await.is_err() {
        return;
    }
    let before = node.registrations(agent).map(|known| known.bindings).unwrap_or_default();
    if change == Binding::Move && before.iter().all(|binding| binding.uri().param(MARK).is_none()) {
        return;
    }
    let at = (change != Binding::Remove).then_some(own);
    let is_own = |uri: &str| uri.contains(&own.to_string());
    let mut bindings = before.clone();
    bindings.retain(|binding| {
        let uri = binding.uri();
        // Who leaves takes only the own one away: the page may be at another node by now.
        uri.param(MARK).is_none() || at.is_none() && !is_own(uri.as_str())
    });
    let address = node.config.address_of_record(agent.as_str());
    let address = address.trim_start_matches("sip:").to_owned();
    if let Some(at) = at {
        let Some(request) = request(agent, &address, at) else { return };
        let kept = Registered { address: address.clone(), bindings };
        let rules = Rules { expires_max_seconds: EXPIRES_SECONDS, ..Rules::default() };
        let mut registrar = Registrar::restore(rules, [kept]);
        let arrival = Arrival {
            now_ms: unix_ms(),
            peer: hop(transport(node), at, at),
            user: Some(agent.as_str()),
            to_tag: MARK,
        };
        let response = registrar.handle_register(&request, arrival);
        if response.status() != 200 {
            tracing::warn!(%agent, status = response.status(), "a page's phone is not registered");
            return;
        }
        bindings = registrar.export().flat_map(|registered| registered.bindings).collect();
    }
    if bindings == before {
        return;
    }
    let until = bindings.iter().map(|binding| binding.expires_at_ms).max().unwrap_or(0);
    let contacts = registrations::encode(&Registered { address, bindings });
    let command = Command::Registered { agent: agent.clone(), contacts, until: Millis(until) };
    // Nobody leads: it is said again with the next beat of the phone.
    let _committed = node.propose(&command).await;
}

/// What the phone would say if it came by SIP.
fn request(agent: &AgentId, address: &str, at: SocketAddr) -> Option<Request> {
    let text = format!(
        "REGISTER sip:{address} SIP/2.0\r\nVia: SIP/2.0/UDP {at};branch=z9hG4bK{MARK}\r\n\
         From: <sip:{address}>;tag={MARK}\r\nTo: <sip:{address}>\r\n\
         Call-ID: {MARK}-{}@{at}\r\nCSeq: 1 REGISTER\r\nMax-Forwards: 1\r\n\
         Contact: <sip:{agent}@{at};{MARK}>;expires={EXPIRES_SECONDS}\r\nContent-Length: 0\r\n\r\n",
        unix_ms()
    );
    Message::parse(text.as_bytes()).ok()?.into_request()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_contact_is_told_from_a_phones() {
        let ana = AgentId::parse("ana").unwrap();
        let at = "127.0.0.1:4000".parse().unwrap();
        let request = request(&ana, "ana@tandem", at).unwrap();
        let mut registrar = Registrar::restore(Rules::default(), []);
        let arrival = Arrival {
            now_ms: 1_000,
            peer: hop(Transport::Udp, at, at),
            user: Some("ana"),
            to_tag: "x",
        };
        assert_eq!(registrar.handle_register(&request, arrival).status(), 200);
        let bindings: Vec<_> = registrar.export().flat_map(|all| all.bindings).collect();
        assert_eq!(bindings.len(), 1);
        assert_eq!(bindings[0].uri().param(MARK), Some(""));
    }
}
