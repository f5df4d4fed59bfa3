//! Messages for phones that only the address of another node reaches.
//!
//! A router lets in what comes from where its phone has sent something: the address at which it
//! registered. A call that lives on another node hands its messages to whoever has that address, by
//! the sockets of SIP, and gets back what the phone answers. Nothing of it is kept: each datagram says
//! where it goes, so this goes on when either address moves.
//!
//! Owns the seal of such datagrams: only a node of the cluster may have something sent. The keyring encrypts them.

use std::net::SocketAddr;

use hmac::{Hmac, KeyInit as _, Mac as _};
use serde::{Deserialize, Serialize};
use sha2::Sha256;
use tandem_center::{CallId, Center, HomeId};
use tandem_settings::stations::ServiceAddress;
use tandem_sip::wire::{Message, Peer};

use crate::actors::sip_sockets::MARK;
use crate::node::Node;

/// What the key is for, so that no other use of the secret has the same key.
const PURPOSE: &[u8] = b"tandem sip relay 1";

/// Bytes of the seal.
const SEAL: usize = 32;

/// What is carried.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Carried {
    /// To be sent to this peer from the address that it names.
    Out(Peer, Vec<u8>),
    /// This came from the peer to the address that it names.
    In(Peer, Vec<u8>),
    /// Between a call and a browser phone, which may be on different nodes.
    Direct(Vec<u8>),
}

impl Node {
    /// The datagrams that carry a message of `Transport::Sealed`: one for each member, all for the same address. Either end may
    /// have just moved to another node, and that node opens its own.
    pub fn seal_sip(&self, message: Vec<u8>) -> Vec<Vec<u8>> {
        let Some(secret) = self.config.cluster_secret() else { return Vec::new() };
        let signed = seal(secret.reveal().as_bytes(), &Carried::Direct(message));
        let (keyring, members) = (self.replica.keyring(), self.replica.status().members);
        let members = members.voters.iter().chain(&members.learners);
        let sealed = members
            .filter(|id| !keyring.is_plain(**id))
            .filter_map(|id| keyring.seal(*id, &signed));
        sealed.map(|sealed| [&MARK[..], &sealed].concat()).collect()
    }

    /// The message in the datagram that [`Self::seal_sip`] made for this node.
    pub fn open_sip(&self, datagram: &[u8]) -> Option<Vec<u8>> {
        let Carried::Direct(message) = open(self, datagram)? else { return None };
        Some(message)
    }
}

/// A call's message goes to a phone that another node reaches. Whether it was given to that node.
pub(super) fn send_out(node: &Node, peer: &Peer, bytes: &[u8]) -> bool {
    let Some(call) = Message::parse(bytes).ok().and_then(|sip| call_of(sip.head().call_id()))
    else {
        return false;
    };
    // What lives on an address that has moved away is said by whoever has it now, or by nobody.
    let is_reached = node.replica.read_local(|machine| {
        let center = machine.center();
        let home = home_at(center, peer.local).filter(|(_, holder)| *holder != node.id);
        home.is_some_and(|(home, _)| center.call(call).is_some_and(|call| call.home != Some(home)))
    });
    is_reached && give(node, peer.local, &Carried::Out(*peer, bytes.to_vec()))
}

/// A message came here that may be of another node's call. Whether it was given to that node.
pub(super) fn send_back(node: &Node, sip_call_id: &str, peer: &Peer, bytes: &[u8]) -> bool {
    let Some(call) = call_of(sip_call_id) else { return false };
    let lives_at = node.replica.read_local(|machine| {
        let center = machine.center();
        let call = center.call(call).filter(|call| call.owner != node.id)?;
        let (_, home) = center.homes().find(|(id, _)| Some(*id) == call.home)?;
        ServiceAddress::decode(&home.address)?.sip.first().copied()
    });
    lives_at.is_some_and(|at| give(node, at, &Carried::In(*peer, bytes.to_vec())))
}

/// Reads what another node has sent.
pub(super) fn open(node: &Node, datagram: &[u8]) -> Option<Carried> {
    let secrets = node.config.cluster.node_secrets();
    let sealed = node.replica.keyring().open(datagram.strip_prefix(&MARK)?)?;
    secrets.iter().find_map(|secret| unseal(secret, &sealed))
}

fn give(node: &Node, to: SocketAddr, carried: &Carried) -> bool {
    let secrets = node.config.cluster.node_secrets();
    let Some(secret) = secrets.first() else { return false };
    let holder = node.replica.read_local(|machine| home_at(machine.center(), to));
    let Some((_, holder)) = holder else { return false };
    // Without a link to that node it is lost, as the network might lose it.
    let Some(sealed) = node.replica.keyring().seal(holder.0, &seal(secret, carried)) else {
        return true;
    };
    let datagram = [&MARK[..], &sealed].concat();
    node.sockets.send_datagram(node.stations.own().sip, to, &datagram);
    true
}

fn home_at(center: &Center, local: SocketAddr) -> Option<(HomeId, tandem_center::NodeId)> {
    let is_it = |home: &tandem_center::Home| {
        ServiceAddress::decode(&home.address).is_some_and(|address| address.sip.contains(&local))
    };
    center
        .homes()
        .find(|(_, home)| center.is_up(home.holder) && is_it(home))
        .map(|(id, home)| (id, home.holder))
}

/// The call whose leg has this Call-ID, if we made it up (see `LegNames`).
fn call_of(sip_call_id: &str) -> Option<CallId> {
    let (call, _) = sip_call_id.split_once('-')?;
    u64::from_str_radix(call, 16).ok().map(CallId)
}

fn seal(secret: &[u8], carried: &Carried) -> Vec<u8> {
    let body = postcard::to_stdvec(carried).expect("every field has a postcard form");
    let seal = mac(secret, &body).finalize().into_bytes();
    [&seal[..], &body].concat()
}

fn unseal(secret: &[u8], datagram: &[u8]) -> Option<Carried> {
    let (seal, body) = datagram.split_at_checked(SEAL)?;
    mac(secret, body).verify_slice(seal).ok()?;
    postcard::from_bytes(body).ok()
}

fn mac(secret: &[u8], body: &[u8]) -> Hmac<Sha256> {
    let mac = Hmac::<Sha256>::new_from_slice(secret).expect("HMAC takes keys of any length");
    mac.chain_update(PURPOSE).chain_update(body)
}

#[cfg(test)]
mod tests {
    use tandem_center::LegNumber;
    use tandem_sip::wire::Transport;

    use super::super::call::LegNames;
    use super::*;

    #[test]
    fn only_who_knows_the_secret_has_something_sent() {
        let (remote, local) = ("192.0.2.1:40000", "10.0.0.5:5060");
        let peer = Peer {
            transport: Transport::Udp,
            remote: remote.parse().unwrap(),
            local: local.parse().unwrap(),
            connection: None,
        };
        let sealed = seal(b"secret", &Carried::Out(peer, b"BYE".to_vec()));
        assert_eq!(unseal(b"secret", &sealed), Some(Carried::Out(peer, b"BYE".to_vec())));
        assert_eq!(unseal(b"another", &sealed), None);
        let mut changed = sealed.clone();
        *changed.last_mut().unwrap() ^= 1;
        assert_eq!(unseal(b"secret", &changed), None);
        assert_eq!(unseal(b"secret", b"INVITE sip:x@y SIP/2.0\r\n"), None);
    }

    #[test]
    fn a_call_is_known_by_the_name_of_its_leg() {
        let names = LegNames::derive(CallId(0x0100_0000_002a), 7, LegNumber(3));
        assert_eq!(call_of(&names.sip_call_id), Some(CallId(0x0100_0000_002a)));
        assert_eq!(call_of("843817637684230@998sdasdh09"), None);
    }
}
