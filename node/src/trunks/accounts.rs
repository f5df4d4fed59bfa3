//! The registrations of this node with providers.
//!
//! Owns the requests, which are this process's own. Which node registers follows from the replicated
//! state, so that another one does when this one is lost; what came of it is committed when it changes, so
//! that every node can say it. The machine behind each is [`super::registration`].

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use tandem_center::trunk::Registered;
use tandem_center::{Center, Command, HomeId, NodeId};
use tandem_settings::stations::Station;
use tandem_sip::wire::{Peer, Response, Uri, Via};

use super::registration::{Account, Names, Registration, Standing};
use super::{REPORT_AGAIN, Trunk};
use crate::in_force::InForce;
use crate::node::Node;
use crate::routes::{Hop, RouteError, Wanted};

/// How often something is sent to a provider that has nothing to say, so that a router on the way lets its
/// calls through. Routers forget after 30 s or more (RFC 4787 §4.3 asks for two minutes).
const ALIVE_EVERY: Duration = Duration::from_secs(20);

/// RFC 5626 §3.5.1; over UDP nobody answers it, and routers do not look into it.
const ALIVE: &[u8] = b"\r\n\r\n";

/// How long a provider has to answer that a contact is gone.
const LEAVES_WITHIN: Duration = Duration::from_secs(10);

/// The registrations that this node is in charge of.
#[derive(Debug)]
pub(super) struct Accounts {
    live: Mutex<BTreeMap<Arc<str>, Live>>,
    /// What all Call-IDs of this process's registrations begin with.
    token: String,
    /// When it was last said of a trunk that it is not to be registered with.
    withdrawn: Mutex<Option<Instant>>,
}

#[derive(Debug)]
struct Live {
    /// What it was made of: another one begins anew.
    of: Of,
    registration: Registration,
    call_id: String,
    /// What the last request said.
    account: Option<Account>,
    /// Where it went, and what that was found by.
    peer: Option<(Peer, Option<Wanted>)>,
    /// When something was sent there last.
    spoke: Instant,
    /// A report is on its way to the log.
    reporting: Arc<AtomicBool>,
    reported: Option<Instant>,
    /// The address that is registered.
    station: Arc<Station>,
    /// Since when it takes itself back: another node is in charge.
    leaves: Option<Instant>,
}

/// The parts of the configuration that a registration is made of.
#[derive(Debug, PartialEq, Eq)]
struct Of {
    /// Follows from the password, too.
    contact: String,
    address: [Option<String>; 3],
    registers: Duration,
    host: String,
}

impl Of {
    fn new(trunk: &Trunk, registers: Duration, station: &Station) -> Self {
        let text = |uri: &Uri| uri.as_str().to_owned();
        let address = [
            Some(text(&trunk.address)),
            trunk.proxy.as_ref().map(text),
            trunk.account().as_ref().map(text),
        ];
        Self { contact: trunk.contact.clone(), address, registers, host: station.host.clone() }
    }
}

impl Default for Accounts {
    fn default() -> Self {
        let token = format!("{:032x}", rand::random::<u128>());
        Self { live: Mutex::default(), token, withdrawn: Mutex::default() }
    }
}

impl Accounts {
    /// A response that no call waits for.
    pub(super) fn response(&self, response: &Response) {
        if !response.call_id().starts_with(&self.token) {
            return;
        }
        let (now, cnonce) = (Instant::now(), format!("{:016x}", rand::random::<u64>()));
        for live in self.locked().values_mut().filter(|live| live.call_id == response.call_id()) {
            if let Some(account) = &live.account {
                live.registration.handle_response(now, account, response, &cnonce);
            }
        }
    }

    /// A request did not leave.
    pub(super) fn unreachable(&self, node: &Node, call_id: &str) {
        if call_id.starts_with(&self.token) {
            let mut all = self.locked();
            for live in all.values_mut().filter(|live| live.call_id == call_id) {
                live.is_silent(node, "it cannot be reached");
            }
        }
    }

    /// The trunks with which this node is to be registered and is not, and why.
    pub(super) fn failed(&self) -> Vec<(Arc<str>, String)> {
        let failure = |(name, live): (&Arc<str>, &Live)| match live.registration.standing() {
            Standing::Failed(why) if live.leaves.is_none() => Some((name.clone(), why.clone())),
            Standing::Failed(_) | Standing::Unknown | Standing::Registered => None,
        };
        self.locked().iter().filter_map(failure).collect()
    }

    /// Takes all registrations back. Whether that is done; to be asked until it is, or until it takes too long.
    pub(super) fn leave(&self) -> bool {
        let now = Instant::now();
        let mut all = self.locked();
        for live in all.values_mut() {
            if let Some(account) = &live.account {
                live.registration.leave(now, &account.contact);
            }
        }
        all.values().all(|live| live.account.is_none() || live.registration.has_left())
    }

    /// Does what is due.
    pub(super) fn look(&self, node: &Arc<Node>) {
        let in_force = node.in_force();
        let wanted = in_force.routes.trunks().filter_map(|trunk| {
            let registers = trunk.registers?;
            let station = in_charge(node, &trunk.name)?;
            Some((Arc::clone(trunk), registers, station))
        });
        let wanted: Vec<_> = wanted.collect();
        let mut all = self.locked();
        all.retain(|name, live| {
            let mut trunks = in_force.routes.trunks();
            let stays = wanted.iter().any(|(trunk, ..)| trunk.name == *name)
                || trunks
                    .find(|of| of.name == *name)
                    .is_some_and(|of| live.says_good_bye(node, of));
            if !stays {
                let _may_be_unknown = node.metrics.trunk_registered.remove_label_values(&[name]);
            }
            stays
        });
        drop(all);
        self.withdraw(node, &in_force);
        let mut all = self.locked();
        for (trunk, registers, station) in wanted {
            let of = Of::new(&trunk, registers, &station);
            if all.get(&trunk.name).is_none_or(|live| live.of != of || live.leaves.is_some()) {
                let call_id = format!("{}-{}", self.token, rand::random::<u32>());
                all.insert(trunk.name.clone(), Live::new(of, call_id, Arc::clone(&station)));
            }
            if let Some(live) = all.get_mut(&trunk.name) {
                live.look(node, &trunk, &station);
            }
        }
    }

    /// Says of trunks that are not registered with any more that they are not to be.
    fn withdraw(&self, node: &Node, in_force: &InForce) {
        let is_out = |trunk: &&Arc<Trunk>| trunk.registers.is_none();
        let out: Vec<_> = node.replica.read_local(|machine| {
            let center = machine.center();
            let is_known = |trunk: &&Arc<Trunk>| center.trunk_standing(&trunk.name).is_some();
            in_force.routes.trunks().filter(is_out).filter(is_known).cloned().collect()
        });
        let mut asked = self.withdrawn.lock().unwrap_or_else(PoisonError::into_inner);
        if out.is_empty() || asked.is_some_and(|at: Instant| at.elapsed() < REPORT_AGAIN) {
            return;
        }
        *asked = Some(Instant::now());
        for trunk in out {
            let (registered, name) = (Registered::Unwanted, trunk.name.clone());
            let command = Command::TrunkRegistered { node: node.id, trunk: name, registered };
            node.propose_then(&command, |_| ());
        }
    }

    fn locked(&self) -> MutexGuard<'_, BTreeMap<Arc<str>, Live>> {
        self.live.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Live {
    fn new(of: Of, call_id: String, station: Arc<Station>) -> Self {
        let now = Instant::now();
        let registration = Registration::new(now, of.registers);
        Self {
            of,
            registration,
            call_id,
            account: None,
            peer: None,
            spoke: now,
            reporting: Arc::default(),
            reported: None,
            station,
            leaves: None,
        }
    }

    /// Another node is in charge from now on. Unless the registered address has gone there as well, the provider
    /// would call both: it is told, and that takes a moment. Whether it is still to be done.
    fn says_good_bye(&mut self, node: &Arc<Node>, trunk: &Trunk) -> bool {
        let now = Instant::now();
        let is_here = node.stations.of(self.station.home).is_some_and(|of| of.host == self.of.host);
        let since = *self.leaves.get_or_insert(now);
        let Some(account) = self.account.as_ref().filter(|_| is_here) else { return false };
        self.registration.leave(now, &account.contact);
        let station = Arc::clone(&self.station);
        self.speak(node, trunk, &station);
        !self.registration.has_left() && now < since + LEAVES_WITHIN
    }

    fn look(&mut self, node: &Arc<Node>, trunk: &Trunk, station: &Station) {
        self.speak(node, trunk, station);
        self.report(node, &trunk.name, Instant::now());
    }

    fn speak(&mut self, node: &Arc<Node>, trunk: &Trunk, station: &Station) {
        let now = Instant::now();
        if self.registration.is_due(now) {
            self.ask(now, node, trunk, station);
        }
        if self.registration.handle_timeout(now, trunk.answers_within) {
            self.is_silent(node, "no answer");
        }
        let Some((peer, _)) = self.peer else { return };
        if let Some(bytes) = self.registration.poll_transmit() {
            self.spoke = now;
            node.send_sip(&peer, bytes);
        } else if now >= self.spoke + ALIVE_EVERY {
            self.spoke = now;
            node.send_sip(&peer, ALIVE.to_vec());
        }
    }

    fn ask(&mut self, now: Instant, node: &Node, trunk: &Trunk, station: &Station) {
        let way = match node.in_force().routes.to_trunk(&trunk.name, station.sip) {
            Ok(way) => way,
            Err(RouteError::NotYet(_)) => return,
            Err(error) => return self.registration.handle_silence(now, &error.to_string(), false),
        };
        let peer = Peer { local: station.facing(way.peer.remote), ..way.peer };
        let account = account(trunk, &station.toward(&peer), &peer, way.routes);
        let Some((account, sent_by)) = account else {
            let why = "there is no account to register, or no address of ours";
            return self.registration.handle_silence(now, why, false);
        };
        let token = format!("{:016x}", rand::random::<u64>());
        let via = Via::new(peer.transport, sent_by, &format!("z9hG4bK{token}"));
        let names = Names { call_id: &self.call_id, via: &via, tag: &token };
        self.registration.ask(now, &account, &names, peer.transport.is_reliable());
        self.account = Some(account);
        self.peer = Some((peer, way.found_by));
    }

    /// The next address is tried, if the provider has one.
    fn is_silent(&mut self, node: &Node, why: &str) {
        let Some((peer, found_by)) = &self.peer else { return };
        let hop = Hop { transport: peer.transport, address: peer.remote };
        let in_force = node.in_force();
        let at_once = found_by.as_ref().is_some_and(|name| in_force.routes.has_failed(name, hop));
        let why = format!("{why} from {}", peer.remote);
        self.registration.handle_silence(Instant::now(), &why, at_once);
    }

    /// Tells the cluster, if it thinks otherwise. Asked again and again, so that a report that was lost in
    /// an election is made once more.
    fn report(&mut self, node: &Arc<Node>, name: &Arc<str>, now: Instant) {
        let registered = match self.registration.standing() {
            Standing::Unknown => return,
            Standing::Registered => Registered::Yes,
            Standing::Failed(why) => Registered::failed(why),
        };
        let is_there = i64::from(registered == Registered::Yes);
        node.metrics.trunk_registered.with_label_values(&[name]).set(is_there);
        let rests = self.reported.is_some_and(|at| now < at + REPORT_AGAIN);
        if rests || self.reporting.load(Ordering::Relaxed) {
            return;
        }
        let is_known = node.replica.read_local(|machine| {
            let held = machine.center().trunk_standing(name);
            held.is_some_and(|held| held.node == node.id && held.registered == registered)
        });
        if is_known {
            return;
        }
        tracing::info!(trunk = %name, ?registered, "the registration with the provider has changed");
        self.reported = Some(now);
        self.reporting.store(true, Ordering::Relaxed);
        let reporting = Arc::clone(&self.reporting);
        let command = Command::TrunkRegistered { node: node.id, trunk: name.clone(), registered };
        node.propose_then(&command, move |_| reporting.store(false, Ordering::Relaxed));
    }
}

/// Who registers and as what, and the address that our Via says. Over TCP calls come by TCP, too.
fn account(
    trunk: &Trunk,
    station: &Station,
    peer: &Peer,
    routes: Vec<String>,
) -> Option<(Account, SocketAddr)> {
    let sent_by: SocketAddr = station.host.parse().ok()?;
    let contact = Uri::sip(Some(&trunk.contact), &sent_by.ip().to_string(), Some(sent_by.port()));
    let contact = if peer.transport.is_reliable() {
        contact.ok()?.with_param("transport", Some(peer.transport.uri_name()))
    } else {
        contact
    };
    let account = Account {
        registrar: trunk.address.clone(),
        address: trunk.account()?,
        contact: contact.ok()?,
        routes,
        credentials: trunk.credentials.clone(),
    };
    Some((account, sent_by))
}

/// The address that this node registers with a trunk; None: another node does, or none can. Where service
/// addresses move, it is always the same one, whichever node has it, so that the provider's calls follow
/// it at once.
fn in_charge(node: &Node, trunk: &str) -> Option<Arc<Station>> {
    if !node.lease.holds() {
        return None;
    }
    let charge = node.replica.read_local(|machine| who_registers(machine.center(), trunk));
    let (_, home) = charge.filter(|(in_charge, _)| *in_charge == node.id)?;
    node.stations.of(home)
}

/// Which node registers with a trunk, and with which address. Several trunks are spread over the nodes.
fn who_registers(center: &Center, trunk: &str) -> Option<(NodeId, Option<HomeId>)> {
    let lot = |of: u64| (crc32fast::hash(format!("{trunk}/{of}").as_bytes()), of);
    if let Some((id, home)) = center.homes().min_by_key(|(id, _)| lot(id.0)) {
        return Some((home.holder, Some(id)));
    }
    let able = center.nodes().filter(|(_, node)| node.up && !node.draining && !node.witness);
    able.map(|(id, _)| id).min_by_key(|id| lot(id.0)).map(|id| (id, None))
}
