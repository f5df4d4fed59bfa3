//! Acquires and releases service addresses according to the replicated state.
//!
//! Controls which addresses are open on this node: on the network, as SIP sockets and for audio. Which node holds an
//! address is replicated. An address's calls are served only once it is open. Blocking work (the kernel, a hook) runs
//! on its own thread and reports back. Addresses with a lifetime are renewed while the lease is valid. A frozen or
//! partitioned node stops renewing, and the kernel withdraws them, unless [`isolated`] finds that no other machine has
//! them. If this actor dies, addresses stay open, and the restarted actor reconciles them.
//!
//! An INVITE, or a request of an unknown dialog, that arrives at an address before all its calls are served here is
//! dropped, not refused. The far end retransmits it, and the node that has the address by then knows the call.

mod isolated;

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use ractor::{Actor, ActorProcessingErr, ActorRef};
use tandem_audio::media_engine::PortKey;
use tandem_center::{Call, CallId, Command, Home, HomeId, Wire};
use tandem_settings::address::{AddressBackend, AddressError};
use tandem_settings::stations::{ServiceAddress, Station};

use super::{call, replica, sip_transport};
use crate::node::Node;

/// How often an address that could not be opened is tried again.
const TRY_AGAIN: Duration = Duration::from_millis(250);

/// How often to check whether the call actors of a moving address have released it. They take a millisecond or two, or
/// more on a busy machine.
const SETTLE: Duration = Duration::from_millis(5);

/// How long those actors may take. One that hangs does not keep the address from its own node.
const SETTLED_WITHIN: Duration = Duration::from_secs(1);

/// Renewals of an address within its lifetime: the kernel withdraws it up to half a second early.
const RENEWALS: u32 = 4;

/// A message to the actor.
#[derive(Debug)]
pub enum Message {
    /// Who holds an address may have changed.
    Look,
    /// An address was not free; it may be by now.
    TryAgain,
    /// The result of bringing an address up on the network.
    Taken(HomeId, ServiceAddress, Result<(), AddressError>),
    /// The calls of this address were told at this time to stop. It may move once they have.
    Yield(HomeId, u32, Instant),
    /// Nothing is sent from this address any more. It moves if this is still its epoch.
    Quiet(HomeId, u32),
    /// It is time to renew what is held.
    Renew,
    /// It is time to look after the addresses of a node that has no majority.
    KeepIfIsolated,
    /// No other machine has answered for these of them, so they are on the interface.
    Probed(Vec<HomeId>),
    /// The renewal of an address failed.
    NotRenewed(HomeId, AddressError),
    /// Makes the actor panic, to test supervision.
    Panic,
}

/// The behaviour.
#[derive(Debug)]
pub struct HomesActor;

/// What the actor holds.
#[derive(Debug)]
pub struct State {
    node: Arc<Node>,
    me: ActorRef<Message>,
    /// Being taken on another thread.
    taking: BTreeSet<HomeId>,
    /// Addresses that could not be taken. They wait for the next [`Message::TryAgain`], whatever else changes meanwhile.
    failed: BTreeSet<HomeId>,
    /// Addresses that are given away: nothing is done for them in these epochs.
    yielded: BTreeMap<HomeId, u32>,
    /// A [`Message::TryAgain`] is on its way.
    again: bool,
    isolated: isolated::Isolated,
}

impl Actor for HomesActor {
    type Msg = Message;
    type State = State;
    type Arguments = Arc<Node>;

    async fn pre_start(
        &self,
        me: ActorRef<Message>,
        node: Arc<Node>,
    ) -> Result<State, ActorProcessingErr> {
        drop(me.send_message(Message::Look));
        if node.address.as_ref().is_some_and(|backend| has_lifetime(backend)) {
            let every = node.config.takeover.lifetime() / RENEWALS;
            drop(me.send_interval(every, || Message::Renew));
        }
        if node.address.is_some() {
            drop(me.send_interval(TRY_AGAIN, || Message::KeepIfIsolated));
        }
        Ok(State {
            node,
            me,
            taking: BTreeSet::new(),
            failed: BTreeSet::new(),
            yielded: BTreeMap::new(),
            again: false,
            isolated: isolated::Isolated::default(),
        })
    }

    async fn handle(
        &self,
        _: ActorRef<Message>,
        message: Message,
        state: &mut State,
    ) -> Result<(), ActorProcessingErr> {
        match message {
            Message::Look => state.look(),
            Message::TryAgain => {
                state.again = false;
                state.failed.clear();
                state.look();
            }
            Message::Taken(home, address, taken) => state.taken(home, &address, taken),
            Message::Yield(home, epoch, since) => state.yields(home, epoch, since),
            Message::Quiet(home, epoch) => state.yielded(home, epoch),
            Message::Renew => state.renew(),
            Message::KeepIfIsolated => state.keep_if_isolated(),
            Message::Probed(homes) => state.probed(&homes),
            Message::NotRenewed(home, error) => {
                tracing::error!(%home, %error, "the service address is not renewed");
                state.close(home);
                state.look();
            }
            #[expect(clippy::panic, reason = "the hook that tests of the supervision pull")]
            Message::Panic => panic!("the test hook was pulled"),
        }
        Ok(())
    }
}

impl State {
    fn look(&mut self) {
        self.yield_others();
        let wanted = self.wanted();
        for home in self.node.stations.open_homes() {
            match wanted.get(&home) {
                None => self.close(home),
                // Another node held the address meanwhile, so the local state is stale: the sockets hold requests that
                // node has answered, and the kernel may have withdrawn the address.
                Some((epoch, _)) if self.node.stations.taken_in(home) != Some(*epoch) => {
                    drop(self.shut(home));
                }
                Some(_) => (),
            }
        }
        let open = self.node.stations.open_homes();
        let (listening, missing) = self.node.sockets.open_listeners();
        if missing {
            self.look_again();
        }
        if listening || self.is_anything_unserved() {
            self.node.actors.tell_replica(replica::Message::Listening);
        }
        for (home, (_, address)) in wanted.iter().filter(|(home, _)| !open.contains(home)) {
            match ServiceAddress::decode(address) {
                Some(address) => self.take(*home, address),
                None => {
                    tracing::error!(%home, "the service address cannot be read: upgrade this node");
                }
            }
        }
    }

    /// The calls of an address that is open are not served yet.
    fn is_anything_unserved(&self) -> bool {
        let open = self.node.stations.open_homes();
        let held = self.node.homes_held();
        held.iter().any(|(home, epoch)| {
            open.contains(home) && self.node.stations.served(*home) != Some(*epoch)
        })
    }

    /// What this node is to hold, by the replicated state, and since which epoch.
    fn wanted(&self) -> BTreeMap<HomeId, (u32, Wire)> {
        let me = self.node.id;
        self.node.replica.read_local(|machine| {
            let yielded = |id, home: &Home| self.yielded.get(&id) == Some(&home.epoch);
            let held = |id, home: &Home| home.holder == me && !yielded(id, home);
            let homes = machine.center().homes().filter(|(id, home)| held(*id, home));
            homes.map(|(id, home)| (id, (home.epoch, home.address.clone()))).collect()
        })
    }

    /// Releases addresses whose own node is up again, or all if this node is draining. Their calls stop here before
    /// they move, so far ends never hear two nodes.
    fn yield_others(&mut self) {
        if !self.node.lease.holds() {
            return;
        }
        let me = self.node.id;
        let due: Vec<(HomeId, u32)> = self.node.replica.read_local(|machine| {
            let center = machine.center();
            let goes = |home: &Home| home.holder == me && center.heir(home).is_some();
            let due = center.homes().filter(|(_, home)| goes(home));
            due.map(|(id, home)| (id, home.epoch)).collect()
        });
        // A local call cannot move, so its address waits for its end.
        let (busy, due): (Vec<_>, Vec<_>) =
            due.into_iter().partition(|(home, _)| self.node.local_calls.use_address(*home));
        if !busy.is_empty() {
            self.look_again();
        }
        self.yielded.retain(|id, epoch| due.contains(&(*id, *epoch)));
        let now = Instant::now();
        for (home, epoch) in due {
            if self.yielded.insert(home, epoch).is_none() {
                self.close(home);
                self.yields(home, epoch, now);
            } else {
                // This was already proposed, but is not committed yet.
                drop(self.me.send_after(TRY_AGAIN, move || Message::Yield(home, epoch, now)));
            }
        }
    }

    /// The calls that live at an address, and the media ports that they have here.
    fn ports_of(&self, home: HomeId) -> BTreeMap<CallId, Vec<PortKey>> {
        self.node.replica.read_local(|machine| {
            let calls = machine.center().calls().filter(|call| call.home == Some(home));
            let ports = |call: &Call| {
                call.legs.keys().map(|leg| PortKey { call: call.id.0, leg: leg.0 }).collect()
            };
            calls.map(|call| (call.id, ports(call))).collect()
        })
    }

    /// The next holder starts sending as soon as it learns of the move. So the call actors stop first, and then the
    /// packet threads, which run their commands in order.
    fn yields(&mut self, home: HomeId, epoch: u32, since: Instant) {
        if self.yielded.get(&home) != Some(&epoch) {
            return;
        }
        let ports = self.ports_of(home);
        let actors: Vec<_> = ports.keys().filter_map(|id| self.node.router.call(*id)).collect();
        // Every time, because a call that was arriving when the address closed is committed later.
        for actor in &actors {
            drop(actor.send_message(call::Message::Forsake));
        }
        if !actors.is_empty() {
            if since.elapsed() < SETTLED_WITHIN {
                return drop(
                    self.me.send_after(SETTLE, move || Message::Yield(home, epoch, since)),
                );
            }
            tracing::warn!(%home, calls = actors.len(), "slow calls delayed the move of the service address");
        }
        let last = Arc::new(LastOne { me: self.me.clone(), home, epoch });
        for port in ports.into_values().flatten() {
            let last = Arc::clone(&last);
            self.node.engine.export(port, move |_closed| drop(last));
        }
    }

    fn yielded(&mut self, home: HomeId, epoch: u32) {
        if self.yielded.get(&home) == Some(&epoch) {
            let command = Command::HomeYielded { home, epoch };
            self.node.propose_then(&command, |_| ());
            self.look_again();
        }
    }

    /// Takes an address, but only with a lease: without one the replicated state may be stale.
    fn take(&mut self, home: HomeId, address: ServiceAddress) {
        let Some(backend) = self.node.address.clone() else { return };
        if !self.node.lease.holds() {
            return self.look_again();
        }
        match &*backend {
            AddressBackend::Loopback => {
                let taken = backend.take(&address.ips(), None);
                self.taken(home, &address, taken);
            }
            AddressBackend::Interface(_) | AddressBackend::Hook(_) => {
                if !self.failed.contains(&home) && self.taking.insert(home) {
                    let (me, lifetime) = (self.me.clone(), self.node.config.takeover.lifetime());
                    tokio::task::spawn_blocking(move || {
                        let taken = backend.take(&address.ips(), Some(lifetime));
                        let _ = me.send_message(Message::Taken(home, address, taken));
                    });
                }
            }
        }
    }

    fn taken(&mut self, home: HomeId, address: &ServiceAddress, taken: Result<(), AddressError>) {
        self.taking.remove(&home);
        if let Err(error) = taken {
            tracing::error!(%home, %error, "the service address is not taken");
            self.failed.insert(home);
            return self.look_again();
        }
        let Some((epoch, _)) = self.wanted().remove(&home) else {
            return self.release(home, address.ips());
        };
        let Some(station) = Station::new(Some(home), address) else { return };
        for ip in station.media_ips() {
            self.promise_ports(home, ip);
        }
        if let Err(error) = self.node.sockets.open(&station.listens) {
            let listens = &station.listens;
            tracing::warn!(%home, %error, ?listens, "the service address is not free yet");
            return self.look_again();
        }
        tracing::info!(%home, address = %station.sip, "this node holds the service address");
        self.node.stations.opened(home, epoch, station);
        self.node.actors.tell_replica(replica::Message::Listening);
    }

    /// Reserves the ports of an address's calls, because new callers reach it before all of those are served here.
    fn promise_ports(&self, home: HomeId, ip: IpAddr) {
        let ports: Vec<u16> = self.node.replica.read_local(|machine| {
            let calls = machine.center().calls().filter(|call| call.home == Some(home));
            let legs = calls.flat_map(|call| call.legs.values());
            legs.filter_map(|leg| call::committed_port(&leg.wire)).collect()
        });
        self.node.engine.promise(ip, &ports);
    }

    fn close(&mut self, home: HomeId) {
        if let Some(station) = self.shut(home) {
            self.release(home, station.ips());
        }
    }

    /// Closes the sockets of an address, and returns the address.
    fn shut(&mut self, home: HomeId) -> Option<Arc<Station>> {
        let station = self.node.stations.closed(home)?;
        self.node.sockets.close(&station.listens);
        // A reader keeps its socket open, which would prevent binding it again.
        self.node.actors.tell_transport(sip_transport::Message::ReadAll);
        station.media_ips().into_iter().for_each(|ip| self.node.engine.forget(ip));
        tracing::info!(%home, address = %station.sip, "this node released the service address");
        Some(station)
    }

    fn release(&self, home: HomeId, ips: Vec<IpAddr>) {
        let Some(backend) = self.node.address.clone() else { return };
        tokio::task::spawn_blocking(move || {
            if let Err(error) = backend.release(&ips) {
                tracing::error!(%home, %error, "the service address is not released");
            }
        });
    }

    fn renew(&self) {
        let Some(backend) = self.node.address.clone().filter(|_| self.node.lease.holds()) else {
            return;
        };
        for home in self.node.stations.open_homes() {
            let Some(station) = self.node.stations.of(Some(home)) else { continue };
            let (backend, me) = (Arc::clone(&backend), self.me.clone());
            let lifetime = self.node.config.takeover.lifetime();
            tokio::task::spawn_blocking(move || {
                if let Err(error) = backend.refresh(&station.ips(), Some(lifetime)) {
                    let _ = me.send_message(Message::NotRenewed(home, error));
                }
            });
        }
    }

    fn look_again(&mut self) {
        if !std::mem::replace(&mut self.again, true) {
            drop(self.me.send_after(TRY_AGAIN, || Message::TryAgain));
        }
    }
}

/// Reports the address as quiet when the last reference is dropped.
struct LastOne {
    me: ActorRef<Message>,
    home: HomeId,
    epoch: u32,
}

impl Drop for LastOne {
    fn drop(&mut self) {
        drop(self.me.send_message(Message::Quiet(self.home, self.epoch)));
    }
}

/// Whether addresses go by themselves when nobody renews them.
fn has_lifetime(backend: &AddressBackend) -> bool {
    match backend {
        AddressBackend::Interface(_) | AddressBackend::Hook(_) => true,
        AddressBackend::Loopback => false,
    }
}
