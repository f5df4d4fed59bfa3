//! Where this node can be reached: its own address and the service addresses that it holds.
//!
//! Owns the encoding of a service address, which is opaque to [`tandem_center`], what is advertised to a peer, and the
//! table of addresses that are open here. The replicated state decides who holds which, and [`tandem_node::actors::homes`]
//! opens and closes them. [`configured`] reads the node's own from its file, and [`follow`] tracks addresses that come and
//! go.

mod configured;

use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, SocketAddr};
use std::sync::{Arc, PoisonError, RwLock, RwLockReadGuard};

use serde::{Deserialize, Serialize};
use tandem_center::{HomeId, Wire};
use tandem_sip::wire::{Peer, Transport};

use crate::address::machine;
use crate::address::names::{Advertised, Inside, Names};

/// The version of the encoding, which is its first byte. Version 1 is written until all nodes can read this one.
const VERSION: u8 = 2;

/// The first format version in which [`VERSION`] is written.
const NAMES_SINCE: u8 = 4;

/// A service address, as its node declares it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServiceAddress {
    /// Where SIP is received, over UDP and TCP. The first one counts where no peer decides.
    pub sip: Vec<SocketAddr>,
    /// Where audio is received; without it, where the SIP of its leg is.
    pub media: Option<IpAddr>,
    /// The addresses that are advertised to outside peers.
    pub names: Names,
}

/// The first form: one name, for SIP alone.
#[derive(Serialize, Deserialize)]
struct ServiceAddress1 {
    sip: Vec<SocketAddr>,
    advertised: Option<IpAddr>,
    media_ip: IpAddr,
}

impl ServiceAddress {
    /// The bytes to be committed, in the version that the cluster has agreed on.
    pub fn encode(&self, version: u8) -> Wire {
        if version >= NAMES_SINCE {
            return encoded(VERSION, self);
        }
        let first = self.sip.first().map(SocketAddr::ip);
        let name = first.map(|first| self.names.outside(first));
        encoded(
            1,
            &ServiceAddress1 {
                sip: self.sip.clone(),
                advertised: name.filter(|name| Some(*name) != first),
                media_ip: self.media.or(first).unwrap_or(std::net::Ipv4Addr::UNSPECIFIED.into()),
            },
        )
    }

    /// Reads what [`Self::encode`] wrote; none if another build wrote it differently.
    pub fn decode(wire: &Wire) -> Option<Self> {
        let (version, bytes) = wire.0.split_first()?;
        let address: Self = match *version {
            1 => postcard::from_bytes::<ServiceAddress1>(bytes).ok()?.into(),
            VERSION => postcard::from_bytes(bytes).ok()?,
            _ => return None,
        };
        (!address.sip.is_empty()).then_some(address)
    }

    /// All its IP addresses.
    pub fn ips(&self) -> Vec<IpAddr> {
        ips(&self.sip, self.media)
    }
}

impl From<ServiceAddress1> for ServiceAddress {
    fn from(old: ServiceAddress1) -> Self {
        let first = old.sip.first().map(SocketAddr::ip);
        let media = Some(old.media_ip).filter(|media| Some(*media) != first);
        let advertised = old.advertised.map(Advertised::One);
        let own: Vec<IpAddr> = first.into_iter().chain(media).collect();
        let names = Names::new(advertised.as_ref(), &own, Inside::Usual(Vec::new()));
        Self { sip: old.sip, media, names }
    }
}

fn encoded(version: u8, form: &impl Serialize) -> Wire {
    let bytes = postcard::serialize_with_flavor(form, vec![version])
        .expect("a Vec takes all bytes, and every field has a postcard form");
    Wire::from(bytes)
}

/// An address that calls use, with what they advertise for it. [`Self::toward`] adapts it to one peer, and only that form
/// may be sent to the peer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Station {
    /// The service address that it is; none for an address that does not move.
    pub home: Option<HomeId>,
    /// Where SIP is received and sent from.
    pub sip: SocketAddr,
    /// The host in Contact and Via.
    pub host: String,
    /// Where audio is received.
    pub media_ip: IpAddr,
    /// The address that SDP advertises instead.
    pub media_name: IpAddr,
    /// All addresses where SIP is received.
    pub listens: Vec<SocketAddr>,
    /// The port for TLS on all of them. A [`Peer`] over TLS still names the address of `listens`.
    pub tls_port: Option<u16>,
    media: Option<IpAddr>,
    names: Names,
}

impl Station {
    /// A fixed or movable address, as it is seen from outside.
    pub fn new(home: Option<HomeId>, address: &ServiceAddress) -> Option<Self> {
        let ServiceAddress { sip: listens, media, names } = address.clone();
        let sip = *listens.first()?;
        let media_ip = media.unwrap_or(sip.ip());
        let host = SocketAddr::new(names.outside(sip.ip()), sip.port()).to_string();
        let media_name = names.outside(media_ip);
        Some(Self { home, sip, host, media_ip, media_name, listens, tls_port: None, media, names })
    }

    /// The same as this peer sees it: the local address that it talks to, the name that it can reach, and audio on the same
    /// network.
    #[must_use]
    pub fn toward(&self, peer: &Peer) -> Self {
        let sip = if self.listens.contains(&peer.local) { peer.local } else { self.sip };
        let media_ip = self.media.unwrap_or(sip.ip());
        let name = |own| self.names.toward(own, peer.remote.ip());
        let port = self.tls_port.filter(|_| peer.transport == Transport::Tls).unwrap_or(sip.port());
        Self {
            sip,
            host: SocketAddr::new(name(sip.ip()), port).to_string(),
            media_ip,
            media_name: name(media_ip),
            ..self.clone()
        }
    }

    /// From which of its addresses a peer is called.
    #[must_use]
    pub fn facing(&self, remote: SocketAddr) -> SocketAddr {
        machine::facing(&self.listens, remote.ip()).unwrap_or(self.sip)
    }

    /// The advertised address for one of its local addresses.
    pub fn outside(&self, ip: IpAddr) -> IpAddr {
        self.names.outside(ip)
    }

    /// All addresses where audio is received.
    pub fn media_ips(&self) -> Vec<IpAddr> {
        match self.media {
            Some(media) => vec![media],
            None => ips(&self.listens, None),
        }
    }

    /// All its IP addresses.
    pub fn ips(&self) -> Vec<IpAddr> {
        ips(&self.listens, self.media)
    }
}

fn ips(sip: &[SocketAddr], media: Option<IpAddr>) -> Vec<IpAddr> {
    let mut ips: Vec<_> = sip.iter().map(SocketAddr::ip).chain(media).collect();
    ips.sort_unstable();
    ips.dedup();
    ips
}

/// The table of a node.
#[derive(Debug)]
pub struct Stations {
    own: RwLock<Arc<Station>>,
    /// Those that are open, and in which epoch each was taken.
    open: RwLock<BTreeMap<HomeId, (Arc<Station>, u32)>>,
    /// For each address, the epoch whose calls are being served.
    served: RwLock<BTreeMap<HomeId, u32>>,
    /// The listening addresses of every service address that was ever closed here.
    released: RwLock<BTreeSet<SocketAddr>>,
}

impl Stations {
    /// A node with this address of its own.
    pub fn new(own: Station) -> Self {
        let own = RwLock::new(Arc::new(own));
        Self {
            own,
            open: RwLock::default(),
            served: RwLock::default(),
            released: RwLock::default(),
        }
    }

    /// The node's own address, whether or not it moves.
    pub fn own(&self) -> Arc<Station> {
        Arc::clone(&self.own.read().unwrap_or_else(PoisonError::into_inner))
    }

    /// The address that a call uses; none if it is not open here.
    pub fn of(&self, home: Option<HomeId>) -> Option<Arc<Station>> {
        match home {
            None => Some(self.own()),
            Some(home) => self.read().get(&home).map(|(station, _)| Arc::clone(station)),
        }
    }

    /// In which epoch an address that is open was taken.
    pub fn taken_in(&self, home: HomeId) -> Option<u32> {
        self.read().get(&home).map(|(_, epoch)| *epoch)
    }

    /// The address that a message came to.
    pub fn at(&self, local: SocketAddr) -> Arc<Station> {
        let open = self.read();
        let found = open.values().find(|(station, _)| station.listens.contains(&local));
        found.map_or_else(|| self.own(), |(station, _)| Arc::clone(station))
    }

    /// Like [`Self::at`], but none for another node's address that has been closed. Its socket is read for a moment longer,
    /// and those messages must not count as sent to this node's own address.
    pub fn still_at(&self, local: SocketAddr) -> Option<Arc<Station>> {
        let station = self.at(local);
        let released = self.released.read().unwrap_or_else(PoisonError::into_inner);
        (station.listens.contains(&local) || !released.contains(&local)).then_some(station)
    }

    /// Those that are open.
    pub fn open_homes(&self) -> Vec<HomeId> {
        self.read().keys().copied().collect()
    }

    /// Marks a service address as open, taken in this epoch.
    pub fn opened(&self, home: HomeId, epoch: u32, station: Station) {
        let station = Station { tls_port: self.own().tls_port, ..station };
        let mut open = self.open.write().unwrap_or_else(PoisonError::into_inner);
        open.insert(home, (Arc::new(station), epoch));
    }

    /// Runs `start_actors`, and then marks the addresses as served that were open before and after it. It cannot have
    /// started the calls of any other address.
    pub fn serve_open(&self, start_actors: impl FnOnce()) {
        let before = self.read().clone();
        start_actors();
        let open = self.read();
        let mut served = self.served.write().unwrap_or_else(PoisonError::into_inner);
        for (home, (_, epoch)) in before {
            if open.get(&home).is_some_and(|(_, now)| *now == epoch) {
                served.insert(home, epoch);
            }
        }
    }

    /// The epoch in which an open address is served, if all its calls have an actor.
    pub fn served(&self, home: HomeId) -> Option<u32> {
        self.served.read().unwrap_or_else(PoisonError::into_inner).get(&home).copied()
    }

    /// Marks a service address as closed, and returns its entry.
    pub fn closed(&self, home: HomeId) -> Option<Arc<Station>> {
        let mut open = self.open.write().unwrap_or_else(PoisonError::into_inner);
        self.served.write().unwrap_or_else(PoisonError::into_inner).remove(&home);
        let (station, _) = open.remove(&home)?;
        self.released.write().unwrap_or_else(PoisonError::into_inner).extend(&station.listens);
        Some(station)
    }

    /// Replaces the description of the same address, for calls that begin from now on.
    pub fn described(&self, station: Station) {
        let station = Station { tls_port: self.own().tls_port, ..station };
        let Some(home) = station.home else {
            *self.own.write().unwrap_or_else(PoisonError::into_inner) = Arc::new(station);
            return;
        };
        let mut open = self.open.write().unwrap_or_else(PoisonError::into_inner);
        if let Some((known, _)) = open.get_mut(&home) {
            *known = Arc::new(station);
        }
    }

    fn read(&self) -> RwLockReadGuard<'_, BTreeMap<HomeId, (Arc<Station>, u32)>> {
        self.open.read().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use tandem_sip::wire::Transport;

    use super::*;

    fn ip(text: &str) -> IpAddr {
        text.parse().unwrap()
    }

    fn address() -> ServiceAddress {
        let sip = vec!["10.0.0.5:5060".parse().unwrap(), "10.0.0.5:5070".parse().unwrap()];
        ServiceAddress { sip, media: Some(ip("10.0.1.5")), names: Names::default() }
    }

    fn peer(local: &str, remote: &str) -> Peer {
        let (local, remote) = (local.parse().unwrap(), remote.parse().unwrap());
        Peer { transport: Transport::Udp, remote, local, connection: None }
    }

    #[test]
    fn an_address_is_served_only_if_it_was_open_while_its_calls_were_started() {
        let home = HomeId(1);
        let station = |home| Station::new(home, &address()).unwrap();
        let stations = Stations::new(station(None));
        stations.serve_open(|| stations.opened(home, 2, station(Some(home))));
        assert_eq!(stations.served(home), None);
        stations.serve_open(|| ());
        assert_eq!(stations.served(home), Some(2));
        stations.serve_open(|| {
            stations.closed(home);
            stations.opened(home, 4, station(Some(home)));
        });
        assert_eq!(stations.served(home), None);
    }

    #[test]
    fn a_message_to_a_released_address_is_not_taken_for_one_to_our_own() {
        let stations = Stations::new(Station::new(Some(HomeId(1)), &address()).unwrap());
        let (home, local) = (HomeId(2), "10.0.0.6:5060".parse().unwrap());
        let adopted = ServiceAddress { sip: vec![local], ..address() };
        for epoch in [1, 3] {
            stations.opened(home, epoch, Station::new(Some(home), &adopted).unwrap());
            assert_eq!(stations.still_at(local).unwrap().home, Some(home));
            stations.closed(home);
            assert!(stations.still_at(local).is_none());
        }
    }

    #[test]
    fn an_address_reads_back_and_one_without_sip_does_not() {
        for version in [3, 4] {
            assert_eq!(ServiceAddress::decode(&address().encode(version)), Some(address()));
            let none = ServiceAddress { sip: Vec::new(), ..address() };
            assert_eq!(ServiceAddress::decode(&none.encode(version)), None);
        }
        assert_eq!(ServiceAddress::decode(&Wire::default()), None);
        assert_eq!(ServiceAddress::decode(&Wire::from(&b"\x09rest"[..])), None);
    }

    #[test]
    fn what_version_3_wrote_is_read_and_written_again_for_its_nodes() {
        // 10.0.0.5:5060, called 203.0.113.7, with audio at 10.0.0.5.
        let old: &[u8] = &[1, 1, 0, 10, 0, 0, 5, 0xc4, 0x27, 1, 0, 203, 0, 113, 7, 0, 10, 0, 0, 5];
        let read = ServiceAddress::decode(&Wire::from(old)).unwrap();
        assert_eq!(&*read.encode(3).0, old);
        let station = Station::new(None, &read).unwrap();
        assert_eq!((&*station.host, station.media_name), ("203.0.113.7:5060", ip("203.0.113.7")));
        let phone = station.toward(&peer("10.0.0.5:5060", "10.0.0.9:5060"));
        assert_eq!((&*phone.host, phone.media_name), ("10.0.0.5:5060", ip("10.0.0.5")));
    }

    #[test]
    fn each_peer_sees_the_side_that_it_talks_with() {
        let sip = ["10.0.0.5:5060", "192.168.1.5:5060"].map(|at| at.parse().unwrap()).to_vec();
        let own: Vec<IpAddr> = sip.iter().map(SocketAddr::ip).collect();
        let router = Advertised::Each([(own[1], ip("203.0.113.7"))].into());
        let names = Names::new(Some(&router), &own, Inside::Usual(Vec::new()));
        let address = ServiceAddress { sip, media: None, names };
        let station = Station::new(None, &address).unwrap();
        let seen = |local, remote| {
            let seen = station.toward(&peer(local, remote));
            (seen.host, seen.media_ip, seen.media_name)
        };
        let phone = seen("10.0.0.5:5060", "10.0.0.20:5060");
        assert_eq!(phone, ("10.0.0.5:5060".into(), ip("10.0.0.5"), ip("10.0.0.5")));
        let provider = seen("192.168.1.5:5060", "198.51.100.9:5060");
        assert_eq!(provider, ("203.0.113.7:5060".into(), ip("192.168.1.5"), ip("203.0.113.7")));
        assert_eq!(station.media_ips().len(), 2);
    }

    #[test]
    fn a_message_is_of_the_station_that_it_came_to() {
        let own = ServiceAddress { sip: vec!["10.0.0.1:5060".parse().unwrap()], ..address() };
        let stations = Stations::new(Station::new(None, &own).unwrap());
        let home = HomeId(7);
        assert_eq!(stations.of(Some(home)), None);
        stations.opened(home, 3, Station::new(Some(home), &address()).unwrap());
        assert_eq!(stations.at("10.0.0.5:5070".parse().unwrap()).home, Some(home));
        assert_eq!(stations.at("10.0.0.1:5060".parse().unwrap()).home, None);
        assert_eq!(stations.of(Some(home)).unwrap().host, "10.0.0.5:5060");
        assert_eq!(stations.taken_in(home), Some(3));
        assert_eq!(address().ips().len(), 2);
        stations.closed(home);
        assert_eq!(stations.of(Some(home)), None);
    }
}
