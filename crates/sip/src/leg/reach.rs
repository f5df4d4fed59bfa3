//! Where a far end is reached: at the address that it names, or where its messages come from.
//!
//! RFC 3261 §12.2.1.1 sends requests to the first route, else to the Contact. A phone behind a
//! translator names an address there that leads nowhere from outside, so what it says of itself is
//! held against where it is seen. *Who does not know its own address is reached where its messages
//! come from; everybody else, and whoever has said Record-Route, where they say.* That is `rport`
//! (RFC 3581 §4) for requests.

use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;

use super::line::{Heard, Line};
use crate::{
    dialog::Dialog,
    wire::{Head, Peer, Request, Response, Transport, Uri},
};

/// Where a far end is seen.
#[derive(Clone, Copy, Debug)]
pub(super) struct Seen {
    pub(super) peer: Peer,
    /// It does not know its own address.
    pub(super) translated: bool,
}

impl Seen {
    /// Who sent a request of its own.
    pub(super) fn sending(request: &Request, peer: Peer) -> Self {
        let via = request.via_top();
        let named = via.sent_by_ip();
        let port = via.port().unwrap_or(peer.transport.default_port());
        // Over a stream the port is always another one, and who does not ask for an answer at the
        // port that it sends from may not listen there (RFC 3581 §3).
        let tells = peer.transport == Transport::Udp && via.param("rport").is_some();
        let translated = named
            .is_some_and(|named| named != peer.remote.ip() || tells && port != peer.remote.port());
        Self { peer, translated: is_translated(request, named, translated, peer.remote) }
    }

    /// Who answers a request of ours. A phone that is known by where it registered from is asked
    /// elsewhere than its own URI says.
    pub(super) fn answering(response: &Response, heard: &Heard) -> Self {
        let (peer, asked) = (heard.peer, heard.asked.as_ref());
        let named = asked.and_then(Uri::host_ip);
        let translated = asked.zip(named).is_some_and(|(asked, ip)| {
            let port = asked.port().unwrap_or(peer.transport.default_port());
            SocketAddr::new(ip, port) != peer.remote
        });
        Self { peer, translated: is_translated(response, named, translated, peer.remote) }
    }

    /// Where a request in this dialog goes (RFC 3261 §12.2.1.1; RFC 3263 as far as it needs no
    /// DNS). A host that is a name cannot be looked up here: then it goes where the far end is seen.
    pub(super) fn hop(&self, dialog: &Dialog) -> Peer {
        let known = self.peer;
        if self.translated && !dialog.is_routed() {
            return known;
        }
        let uri = dialog.next_hop();
        let Some(ip) = uri.host_ip() else { return known };
        // Over a stream the far end may leave `transport` out; it is reached as it reached us.
        let transport = uri.transport().unwrap_or(known.transport);
        if known.transport.is_encrypted() && !transport.is_encrypted() {
            return known;
        }
        let port = uri.port().unwrap_or(transport.default_port());
        let remote = SocketAddr::new(ip, port);
        let same_host = transport == known.transport && ip == known.remote.ip();
        // A connection that the far end opened is used as long as it stands.
        let connection = known.connection.filter(|_| same_host);
        Peer { transport, remote, local: known.local, connection }
    }
}

/// Whether the Contact of who calls itself `named` and is seen at `source` leads nowhere.
/// `translated`: its own address is not where it is seen.
fn is_translated(
    message: &Head,
    named: Option<IpAddr>,
    translated: bool,
    source: SocketAddr,
) -> bool {
    let contact = message.contact().and_then(|contact| contact.uri().host_ip());
    match contact.filter(|ip| *ip != source.ip() && Some(*ip) != named) {
        // Another host, such as the gateway behind a trunk's proxy: reached there, unless it is in
        // a private network and we see it from outside.
        Some(other) => is_private(other) && (translated || !is_private(source.ip())),
        None => translated,
    }
}

/// Whether an address means something only within its own network (RFC 1918, RFC 6598, RFC 4193,
/// RFC 3927).
fn is_private(ip: IpAddr) -> bool {
    match ip.to_canonical() {
        IpAddr::V4(ip) => {
            let [first, second, ..] = ip.octets();
            let is_shared = first == 100 && (64..128).contains(&second);
            ip.is_private()
                || ip.is_loopback()
                || ip.is_link_local()
                || ip.is_unspecified()
                || is_shared
        }
        IpAddr::V6(ip) => {
            let is_local = ip.is_unique_local() || ip.is_unicast_link_local();
            is_local || ip.is_loopback() || ip.is_unspecified()
        }
    }
}

impl Line {
    /// Where the far end is seen.
    pub(super) fn seen(&self) -> Seen {
        Seen { peer: self.peer, translated: self.identity.settings.symmetric }
    }

    /// The far end is here from now on.
    pub(super) fn sees(&mut self, seen: Seen) {
        self.peer = seen.peer;
        self.identity.speak_over(seen.peer.transport);
        if self.identity.settings.symmetric != seen.translated {
            // The leg's own copy: the others' far ends are elsewhere.
            Arc::make_mut(&mut self.identity.settings).symmetric = seen.translated;
        }
    }

    /// A request of the dialog came from here: a router may give a phone another port at any time.
    /// Proxies that are in its way stay there.
    pub(super) fn follow(&mut self, dialog_is_routed: bool, request: &Request, peer: Peer) {
        if dialog_is_routed {
            return;
        }
        let seen = match request.contact() {
            Some(_) => Seen::sending(request, peer),
            None => Seen { peer, ..self.seen() },
        };
        self.sees(seen);
    }
}
