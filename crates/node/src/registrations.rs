//! The locations of registered phones.
//!
//! Encodes the replicated bindings, which are opaque to [`tandem_center`], and chooses the contacts that a call goes to.

use serde::{Deserialize, Serialize};
use tandem_center::{AgentId, Wire, version};
use tandem_sip::registrar::{Binding, Registered};
use tandem_sip::wire::{Peer, Uri};

use crate::routes::Contact;

/// Versions of the encoding: its first byte. The second has paths, and is written only where there
/// are any: see [`paths_are_kept`].
const VERSION: u8 = 1;
const WITH_PATHS: u8 = 2;

/// Since version 6: a count and [`Binding::node`] of each binding, which `center` reads too, and then one of the others.
const WITH_NODES: u8 = 3;

/// Bindings and, in the same order, the path of each (RFC 3327).
#[derive(Serialize, Deserialize)]
struct WithPaths {
    registered: Registered,
    paths: Vec<Vec<String>>,
}

/// Whether all nodes read bindings with paths, when this version is written.
pub fn paths_are_kept(writes: u8) -> bool {
    writes > version::OLDEST
}

/// The bytes to be committed; none where there is no phone any more.
pub fn encode(registered: &Registered) -> Wire {
    if registered.bindings.is_empty() {
        return Wire::default();
    }
    let nodes = Vec::from_iter(registered.bindings.iter().map(|binding| binding.node));
    let mut head = match u8::try_from(nodes.len()) {
        Ok(count) if nodes.iter().any(|node| *node != 0) => {
            [&[WITH_NODES, count], &nodes[..]].concat()
        }
        Ok(_) | Err(_) => Vec::new(),
    };
    let bytes = if registered.bindings.iter().all(|binding| binding.path.is_empty()) {
        head.push(VERSION);
        postcard::serialize_with_flavor(registered, head)
    } else {
        let paths = registered.bindings.iter().map(|binding| binding.path.clone()).collect();
        let registered = registered.clone();
        head.push(WITH_PATHS);
        postcard::serialize_with_flavor(&WithPaths { registered, paths }, head)
    };
    Wire::from(bytes.expect("a Vec takes all bytes, and every field has a postcard form"))
}

/// The name under which the phone at this SIP address registers; none if the address is called directly.
pub fn name_in(address: &str, realm: &str) -> Option<AgentId> {
    let uri = Uri::parse(address.as_bytes()).ok()?;
    let is_ours = uri.host().eq_ignore_ascii_case(realm);
    AgentId::parse(uri.user().filter(|_| is_ours)?).ok()
}

/// Whether an agent is called where their phone registers, and it has not done so.
pub fn is_missing(node: &crate::node::Node, agent: &AgentId) -> bool {
    node.replica.read_local(|machine| {
        let center = machine.center();
        let phone =
            center.device_of(agent).and_then(|device| name_in(device, &node.config.sip.realm));
        phone.is_some_and(|phone| {
            let registered = center.registration(&phone).and_then(|known| decode(&known.contacts));
            registered.and_then(|of| contact(&of, tandem_settings::clock::unix_ms())).is_none()
        })
    })
}

/// Reads what [`encode`] wrote; none if another build wrote it differently: the phone registers
/// again within minutes.
pub fn decode(wire: &Wire) -> Option<Registered> {
    let [WITH_NODES, count, rest @ ..] = &*wire.0 else { return decode_bindings(&wire.0) };
    let (nodes, bytes) = rest.split_at_checked(usize::from(*count))?;
    let mut registered = decode_bindings(bytes)?;
    registered.bindings.iter_mut().zip(nodes).for_each(|(binding, node)| binding.node = *node);
    Some(registered)
}

fn decode_bindings(bytes: &[u8]) -> Option<Registered> {
    let (version, bytes) = bytes.split_first()?;
    match *version {
        VERSION => postcard::from_bytes(bytes).ok(),
        WITH_PATHS => {
            let WithPaths { mut registered, paths } = postcard::from_bytes(bytes).ok()?;
            let bindings = registered.bindings.iter_mut();
            bindings.zip(paths).for_each(|(binding, path)| binding.path = path);
            Some(registered)
        }
        _ => None,
    }
}

/// Where a call for these bindings goes now: the highest q, then the latest.
pub fn contact(registered: &Registered, now_ms: u64) -> Option<Contact> {
    contacts(registered, now_ms).next()
}

/// All phones that ring together: [`contact`], and those with the same preference.
pub fn contacts(registered: &Registered, now_ms: u64) -> impl Iterator<Item = Contact> {
    phones(registered, now_ms).into_iter().map(|binding| Contact {
        uri: binding.uri().as_str().to_owned(),
        peer: binding.peer,
        path: binding.path.clone(),
        pinned: is_pinned(binding),
    })
}

/// Whether a phone is reached only from the address at which it registered: its router lets in nothing else, or it has
/// opened a connection there.
pub fn is_pinned(binding: &Binding) -> bool {
    binding.is_translated() || binding.peer.connection.is_some()
}

/// One binding for each phone of those that are preferred most, the newest first.
fn phones(registered: &Registered, now_ms: u64) -> Vec<&Binding> {
    let alive = registered.bindings.iter().filter(|binding| binding.expires_at_ms > now_ms);
    let mut alive: Vec<&Binding> = alive.collect();
    // Of equals the one that was registered last is called first.
    alive.reverse();
    alive.sort_by_key(|binding| std::cmp::Reverse((binding.q_thousandths, binding.updated_at_ms)));
    let preferred = alive.first().map_or(0, |best| best.q_thousandths);
    let mut phones: Vec<&Binding> = Vec::new();
    for binding in alive.into_iter().filter(|binding| binding.q_thousandths == preferred) {
        // Several flows to one phone (RFC 5626 §4.2) are only for failover.
        let is_known =
            |known: &&Binding| known.instance().is_some() && known.instance() == binding.instance();
        if !phones.iter().any(is_known) {
            phones.push(binding);
        }
    }
    phones
}

/// The current address of the phone whose Contact is `target` and that was last seen at `seen`. None if it is not registered or
/// has not moved.
pub fn found(registered: &Registered, target: &Uri, seen: Peer, now_ms: u64) -> Option<Peer> {
    let peer = binding_of(registered, (target, seen), now_ms, |_| false)?.peer;
    (peer != seen).then_some(peer)
}

/// The binding that reaches that phone now, skipping those for which `is_lost` is true.
pub fn binding_of<'a>(
    registered: &'a Registered,
    (target, seen): (&Uri, Peer),
    now_ms: u64,
    is_lost: impl Fn(&Binding) -> bool,
) -> Option<&'a Binding> {
    let alive = registered.bindings.iter().filter(|binding| binding.expires_at_ms > now_ms);
    let usable = Vec::from_iter(alive.clone().filter(|binding| !is_lost(binding)));
    let address = |uri: &Uri| (uri.host().to_ascii_lowercase(), uri.port());
    let named = alive.filter(|binding| address(&binding.uri()) == address(target));
    let named = named.max_by_key(|binding| binding.updated_at_ms);
    // With a new connection, or at another node, its Contact may have another port.
    let newest = named.and_then(|known| {
        let is_lost = is_lost(known);
        let follows = |binding: &&Binding| {
            let is_later =
                binding.peer.transport.is_reliable() && binding.updated_at_ms > known.updated_at_ms;
            binding.is_of_same_phone(known) && (is_lost || is_later)
        };
        let next = usable.iter().copied().filter(follows).max_by_key(|it| it.updated_at_ms);
        next.or((!is_lost).then_some(known))
    });
    // The phone may have changed its address since, and still name the same user.
    let is_same = |binding: &&Binding| {
        let uri = binding.uri();
        uri.user() == target.user() && (named.is_none() || uri.host() == target.host())
    };
    let only = usable.first().copied().filter(|_| usable.len() == 1).filter(is_same);
    // Only a browser's phone is reached this way, and a person has one of those.
    let is_browser = |peer: Peer| peer.transport == tandem_sip::wire::Transport::Sealed;
    let browser = usable.iter().find(|binding| is_browser(seen) && is_browser(binding.peer));
    newest.or(only).or(browser.copied())
}

#[cfg(test)]
mod tests {
    use tandem_sip::registrar::{Arrival, Registrar, Rules};
    use tandem_sip::wire::{Message, Transport};

    use super::*;

    fn peer(port: u16) -> Peer {
        let (remote, local) = (([203, 0, 113, 9], port).into(), ([198, 51, 100, 10], 5060).into());
        Peer { transport: Transport::Udp, remote, local, connection: None }
    }

    /// One REGISTER a second; each says its Contact and Path, and comes from the next port.
    fn registered(phones: &[(&str, &str)]) -> Registered {
        let mut registrar = Registrar::new(Rules::default());
        for (at, (contact, path)) in (1_u16..).zip(phones) {
            let text = format!(
                "REGISTER sip:tandem SIP/2.0\r\nVia: SIP/2.0/UDP h;branch=z9hG4bK{at}\r\n\
                 From: <sip:ana@tandem>;tag=1\r\nTo: <sip:ana@tandem>\r\nCall-ID: {at}\r\n\
                 CSeq: 1 REGISTER\r\nContact: {contact}\r\n{path}Content-Length: 0\r\n\r\n"
            );
            let request = Message::parse(text.as_bytes()).unwrap().into_request().unwrap();
            let now_ms = u64::from(at) * 1_000;
            let arrival = Arrival { now_ms, peer: peer(at), user: None, to_tag: "x" };
            assert_eq!(registrar.handle_register(&request, arrival).status(), 200);
        }
        registrar.export().next().unwrap()
    }

    #[test]
    fn all_phones_that_are_preferred_ring_and_each_once() {
        let way = |number: u8| {
            format!("<sip:x@10.0.0.{number}>;reg-id={number};+sip.instance=\"<urn:x>\"")
        };
        let all = registered(&[
            ("<sip:desk@10.0.0.1>", ""),
            (&way(3), ""),
            (&way(4), ""),
            ("<sip:old@10.0.0.2>;q=0.5", ""),
        ]);
        let uris: Vec<_> = contacts(&all, 9_000).map(|contact| contact.uri).collect();
        assert_eq!(uris, ["sip:x@10.0.0.4", "sip:desk@10.0.0.1"]);
        assert!(contact(&all, 9_000).unwrap().pinned, "its router knows one address of ours");
    }

    #[test]
    fn a_path_is_kept_beside_what_the_version_before_reads() {
        let plain = registered(&[("<sip:a@h>", "")]);
        assert_eq!((encode(&plain).0[0], decode(&encode(&plain))), (VERSION, Some(plain)));
        let by_proxy = registered(&[("<sip:a@h>", ""), ("<sip:b@h>", "Path: <sip:edge;lr>\r\n")]);
        assert_eq!(encode(&by_proxy).0[0], WITH_PATHS);
        assert_eq!(decode(&encode(&by_proxy)), Some(by_proxy.clone()));
        assert_eq!(contact(&by_proxy, 9_000).unwrap().path, ["<sip:edge;lr>"]);
    }

    #[test]
    fn a_phone_is_found_where_it_has_registered_last() {
        let uri = |text: &str| Uri::parse(text.as_bytes()).unwrap();
        let two = registered(&[("<sip:a@10.0.0.1:5060>", ""), ("<sip:b@10.0.0.2:5060>", "")]);
        assert_eq!(found(&two, &uri("sip:a@10.0.0.1:5060"), peer(77), 9_000), Some(peer(1)));
        assert_eq!(found(&two, &uri("sip:a@10.0.0.1:5060"), peer(1), 9_000), None, "still there");
        assert_eq!(found(&two, &uri("sip:c@10.0.0.3:5060"), peer(77), 9_000), None, "another one");
        let again = registered(&[("<sip:a@10.0.0.9:5060>", "")]);
        assert_eq!(found(&again, &uri("sip:a@10.0.0.1:5060"), peer(77), 9_000), Some(peer(1)));
        assert_eq!(found(&again, &uri("sip:b@10.0.0.1:5060"), peer(77), 9_000), None);
    }
}
