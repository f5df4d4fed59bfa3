//! Relays messages for phones that can be reached only from another node's address.
//!
//! A NAT router admits packets only from where its phone has sent something: the address at which it registered. A call on
//! another node passes its messages over the SIP sockets to the node with that address, which passes the phone's replies back.
//! The replicated state names the holder of a service address, and a phone's binding names the owner of a fixed one. The relaying
//! node remembers only which call and node last sent in each dialog, so relaying continues when the call or an address moves.
//!
//! These datagrams are authenticated here, so that only cluster nodes can have a message sent. The keyring encrypts them.

use std::collections::HashMap;
use std::net::SocketAddr;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use hmac::{Hmac, KeyInit as _, Mac as _};
use serde::{Deserialize, Serialize};
use sha2::Sha256;
use tandem_center::{CallId, Center, HomeId, NodeId};
use tandem_settings::stations::ServiceAddress;
use tandem_sip::wire::{Message, Peer, Request};

use crate::actors::sip_sockets::MARK;
use crate::node::Node;

/// What the key is for, so that no other use of the secret has the same key.
const PURPOSE: &[u8] = b"tandem sip relay 1";

/// The length of the HMAC in bytes.
const SEAL: usize = 32;

/// Dialogs of other nodes' calls that are remembered. Past it, what their phones send is not passed back.
const DIALOGS_MAX: usize = 65_536;

/// How long a dialog is remembered whose call is unknown here: this node may be behind the sender.
const UNKNOWN_CALL_MAX: Duration = Duration::from_secs(2);

/// A datagram's payload between nodes.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Carried {
    /// To be sent to this peer from the address that it names.
    Out(Peer, Vec<u8>),
    /// This came from the peer to the address that it names.
    In(Peer, Vec<u8>),
    /// Between a call and a browser phone, which may be on different nodes.
    Direct(Vec<u8>),
    /// Since version 6: `Out`, and who gets what comes back with this Call-ID. There may be nothing to send.
    OutOf(Sender, String, Peer, Vec<u8>),
    /// Since version 6: a request with this Call-ID did not reach the peer.
    Unreachable(String, Peer),
}

/// A call that sends through this node, and where it is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Sender {
    call: CallId,
    node: NodeId,
    address: SocketAddr,
}

/// What the relay has learnt. A node that restarts learns it again.
#[derive(Debug, Default)]
pub(crate) struct Relays {
    /// The owners of addresses that do not move: as many entries as the nodes have SIP addresses.
    nodes: Mutex<HashMap<SocketAddr, NodeId>>,
    /// By SIP Call-ID.
    dialogs: Mutex<HashMap<String, (Instant, Sender)>>,
}

impl Relays {
    pub(crate) fn learn(&self, address: SocketAddr, node: NodeId) {
        locked(&self.nodes).insert(address, node);
    }

    pub(super) fn remember(&self, sip_call_id: String, sender: Sender) {
        let mut dialogs = locked(&self.dialogs);
        if dialogs.len() < DIALOGS_MAX || dialogs.contains_key(&sip_call_id) {
            dialogs.insert(sip_call_id, (Instant::now(), sender));
        } else {
            tracing::warn!(call = %sender.call, "too many dialogs are relayed for other nodes");
        }
    }

    fn sender(&self, sip_call_id: &str) -> Option<Sender> {
        locked(&self.dialogs).get(sip_call_id).map(|(_, sender)| *sender)
    }

    fn owner(&self, address: SocketAddr) -> Option<NodeId> {
        locked(&self.nodes).get(&address).copied()
    }
}

fn locked<T>(table: &Mutex<T>) -> MutexGuard<'_, T> {
    table.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Node {
    /// The other node that sends from this address for us, if it is up.
    pub(crate) fn relay_at(&self, local: SocketAddr) -> Option<NodeId> {
        let owner = self.relays.owner(local);
        let relay = self.replica.read_local(|machine| {
            let center = machine.center();
            let holder = home_at(center, local).map(|(_, holder)| holder);
            holder.or(owner.filter(|owner| center.is_up(*owner)))
        });
        relay.filter(|relay| *relay != self.id)
    }

    /// Whether this address was lost with another node.
    pub(crate) fn is_relay_lost(&self, local: SocketAddr) -> bool {
        self.relays.owner(local).is_some_and(|owner| owner != self.id)
            && self.relay_at(local).is_none()
    }

    /// A phone has moved to another node, which is to pass on what it sends in this dialog.
    pub(crate) fn listen_through(&self, peer: &Peer, sip_call_id: &str) {
        if !self.sockets.is_open(peer.local) {
            send_in_dialog(self, peer, sip_call_id, &[]);
        }
    }

    /// The datagrams that carry a message of `Transport::Sealed`: one for each member, all for the same address. Either end may
    /// have just moved to another node, and that node opens its own.
    pub fn seal_sip(&self, message: Vec<u8>) -> Vec<Vec<u8>> {
        let Some(secret) = self.config.cluster_secret() else { return Vec::new() };
        let signed = seal(secret.reveal().as_bytes(), &Carried::Direct(message));
        let (keyring, members) = (self.replica.keyring(), self.replica.status().members);
        let members = members.voters.iter().chain(&members.learners);
        let sealed = members.filter_map(|id| keyring.seal(*id, &signed));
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
    Message::parse(bytes).is_ok_and(|sip| send_in_dialog(node, peer, sip.head().call_id(), bytes))
}

fn send_in_dialog(node: &Node, peer: &Peer, sip_call_id: &str, bytes: &[u8]) -> bool {
    let bound = node.router.bound(sip_call_id.as_bytes());
    let Some((call, relay)) = bound.or(call_of(sip_call_id)).zip(node.relay_at(peer.local)) else {
        return false;
    };
    // If the call's own address has moved away, only its new holder may send for it.
    let lives_elsewhere = node.replica.read_local(|machine| {
        let center = machine.center();
        let home = home_at(center, peer.local).map(|(home, _)| home);
        center.call(call).is_some_and(|call| home.is_none() || call.home != home)
    });
    let sender = Sender { call, node: node.id, address: node.stations.own().facing(peer.local) };
    let carried = Carried::OutOf(sender, sip_call_id.to_owned(), *peer, bytes.to_vec());
    lives_elsewhere && give(node, (relay, peer.local), &carried)
}

/// Whether a request can be of another node's call. Without a To tag that is the INVITE of a phone whose leg has moved
/// there, or its CANCEL. An INVITE of ours that a provider routes back is a new call.
pub(super) fn may_go_back(node: &Node, request: &Request) -> bool {
    let is_phones = |sender: Sender| call_of(request.call_id()) != Some(sender.call);
    request.to_tag().is_some()
        || super::may_be_of_a_call(request)
            && node.relays.sender(request.call_id()).is_some_and(is_phones)
}

/// A message came here that may be of another node's call. Whether it was given to that node.
pub(super) fn send_back(node: &Node, sip_call_id: &str, peer: &Peer, bytes: &[u8]) -> bool {
    way_back(node, sip_call_id)
        .is_some_and(|to| give(node, to, &Carried::In(*peer, bytes.to_vec())))
}

/// A request that may be of another node's call did not reach its peer. Whether that node was told.
pub(super) fn report_unreachable(node: &Node, sip_call_id: &str, peer: Peer) -> bool {
    let to = node.relays.sender(sip_call_id).and_then(|_| way_back(node, sip_call_id));
    to.is_some_and(|to| give(node, to, &Carried::Unreachable(sip_call_id.to_owned(), peer)))
}

/// The other node that has the call with this Call-ID, and its address.
fn way_back(node: &Node, sip_call_id: &str) -> Option<(NodeId, SocketAddr)> {
    let sender = node.relays.sender(sip_call_id);
    let call = sender.map(|sender| sender.call).or(call_of(sip_call_id))?;
    node.replica.read_local(|machine| {
        let center = machine.center();
        let call = center.call(call);
        if call.is_some_and(|call| call.owner == node.id) {
            return None;
        }
        let Some(home) = call.and_then(|call| call.home) else {
            return sender.map(|sender| (sender.node, sender.address));
        };
        let (_, home) = center.homes().find(|(id, it)| *id == home && center.is_up(it.holder))?;
        Some((home.holder, *ServiceAddress::decode(&home.address)?.sip.first()?))
    })
}

/// Forgets the dialogs of calls that the cluster has forgotten.
pub(super) fn forget_ended(node: &Node) {
    node.replica.read_local(|machine| {
        locked(&node.relays.dialogs).retain(|_, (at, sender)| {
            machine.center().call(sender.call).is_some() || at.elapsed() < UNKNOWN_CALL_MAX
        });
    });
}

/// Reads what another node has sent.
pub(super) fn open(node: &Node, datagram: &[u8]) -> Option<Carried> {
    let secrets = node.config.cluster.node_secrets();
    let sealed = node.replica.keyring().open(datagram.strip_prefix(&MARK)?)?;
    secrets.iter().find_map(|secret| unseal(secret, &sealed))
}

fn give(node: &Node, (holder, to): (NodeId, SocketAddr), carried: &Carried) -> bool {
    let secrets = node.config.cluster.node_secrets();
    let Some(secret) = secrets.first() else { return false };
    // Without a link to that node it is lost, as the network might lose it.
    let Some(sealed) = node.replica.keyring().seal(holder.0, &seal(secret, carried)) else {
        return true;
    };
    let datagram = [&MARK[..], &sealed].concat();
    node.sockets.send_datagram(node.stations.own().facing(to), to, &datagram);
    true
}

fn home_at(center: &Center, local: SocketAddr) -> Option<(HomeId, NodeId)> {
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
    let body = postcard::to_vec(carried).expect("every field has a postcard form");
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
