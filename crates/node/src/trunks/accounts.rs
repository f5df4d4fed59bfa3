//! This node's registrations with providers.
//!
//! The requests are local to this process. The replicated state determines which node registers, so another takes over when
//! this one is lost. The outcome is committed when it changes, so that every node can report it. Each registration is driven by
//! the state machine in [`super::registration`].

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use tandem_center::trunk::Registered;
use tandem_center::trunk_status::TrunkReport;
use tandem_center::{Center, Command, HomeId, NodeId};
use tandem_dns::Hop;
use tandem_settings::stations::Station;
use tandem_sip::wire::{Peer, Response, Uri, Via};

use super::registered_route::RegisteredRoute;
use super::registration::{Account, Names, Registration, Standing};
use super::{REPORT_AGAIN, Trunk};
use crate::in_force::InForce;
use crate::node::Node;
use crate::routes::{RouteError, proxy_route};

/// The keep-alive interval for an idle provider, so that NAT routers keep letting its calls through. Routers drop a mapping
/// after 30 s or more (RFC 4787 §4.3 asks for two minutes).
const ALIVE_EVERY: Duration = Duration::from_secs(20);

/// The keep-alive of RFC 5626 §3.5.1. Over UDP it gets no reply, and routers do not inspect it.
const ALIVE: &[u8] = b"\r\n\r\n";

/// How long a provider has to confirm an unregistration.
const LEAVES_WITHIN: Duration = Duration::from_secs(10);

/// The registrations that this node is in charge of.
#[derive(Debug)]
pub(super) struct Accounts {
    live: Mutex<BTreeMap<Arc<str>, Live>>,
    /// What all Call-IDs of this process's registrations begin with.
    token: String,
    /// When this node last proposed that a trunk needs no registration.
    withdrawn: Mutex<Option<Instant>>,
}

#[derive(Debug)]
struct Live {
    /// The settings that it was built from. If they change, the registration starts again.
    of: Of,
    trunk: Arc<Trunk>,
    registration: Registration,
    call_id: String,
    /// The account used in the last request.
    account: Option<Account>,
    /// Where it went.
    peer: Option<Peer>,
    /// The last request for a renewal that was taken up, and whether an attempt was made for it.
    renewal: Option<(u64, bool)>,
    /// When something was sent there last.
    spoke: Instant,
    /// A report is on its way to the log.
    reporting: Arc<AtomicBool>,
    reported: Option<Instant>,
    /// The address that is registered.
    station: Arc<Station>,
    /// When it began to unregister, because another node is in charge.
    leaves: Option<Instant>,
}

/// The parts of the configuration that a registration is made of.
#[derive(Debug, PartialEq, Eq)]
struct Of {
    /// Follows from the password, too.
    contact: String,
    address: [Option<String>; 4],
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
            trunk.credentials.as_ref().map(|credentials| credentials.username.clone()),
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
        for live in self.locked().values_mut().filter(|live| live.call_id == response.call_id()) {
            if let Some(account) = &live.account {
                live.registration.handle_response(Instant::now(), account, response);
            }
        }
    }

    /// Handles a request that could not be sent.
    pub(super) fn unreachable(&self, call_id: &str) {
        if call_id.starts_with(&self.token) {
            let mut all = self.locked();
            for live in all.values_mut().filter(|live| live.call_id == call_id) {
                live.registration.handle_unreachable(Instant::now());
            }
        }
    }

    /// The route of a trunk's registration: this node's own if it registers, otherwise the committed one.
    pub(super) fn route(&self, node: &Node, trunk: &Trunk) -> Option<RegisteredRoute> {
        let is_current = |live: &&Live| {
            live.leaves.is_none() && *live.registration.standing() != Standing::Unknown
        };
        let own = self.locked().get(&trunk.name).filter(is_current).map(Live::route);
        own.unwrap_or_else(|| RegisteredRoute::committed(node, trunk))
    }

    /// The trunks with which this node has failed to register, and why.
    pub(super) fn failed(&self) -> Vec<(Arc<str>, String)> {
        let failure = |(name, live): (&Arc<str>, &Live)| match live.registration.standing() {
            Standing::Failed(why) if live.leaves.is_none() => Some((name.clone(), why.clone())),
            Standing::Failed(_) | Standing::Unknown | Standing::Registered => None,
        };
        self.locked().iter().filter_map(failure).collect()
    }

    /// Unregisters everywhere, and returns whether that is done. Call it repeatedly until it is, or until a timeout.
    pub(super) fn leave(&self) -> bool {
        let mut all = self.locked();
        all.values_mut().for_each(|live| live.registration.leave());
        all.values().all(|live| live.registration.has_left())
    }

    /// Does what is due.
    pub(super) fn look(&self, node: &Arc<Node>) {
        let in_force = node.in_force();
        let wanted = in_force.routes.trunks().filter_map(|trunk| {
            let registers = trunk.registers.filter(|_| node.may_reach_outside())?;
            let station = in_charge(node, &trunk.name)?;
            Some((Arc::clone(trunk), registers, station))
        });
        let wanted: Vec<_> = wanted.collect();
        let mut all = self.locked();
        all.retain(|name, live| {
            let stays =
                wanted.iter().any(|(trunk, ..)| trunk.name == *name) || live.says_good_bye(node);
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
                let live = Live::new(of, Arc::clone(&trunk), call_id, Arc::clone(&station));
                all.insert(trunk.name.clone(), live);
            }
            if let Some(live) = all.get_mut(&trunk.name) {
                (live.trunk, live.station) = (trunk, station);
                live.look(node);
            }
        }
    }

    /// Proposes clearing the registration status of trunks that are no longer configured to register.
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
    fn new(of: Of, trunk: Arc<Trunk>, call_id: String, station: Arc<Station>) -> Self {
        let now = Instant::now();
        let registration = Registration::new(now, of.registers);
        Self {
            of,
            trunk,
            registration,
            call_id,
            account: None,
            peer: None,
            renewal: None,
            spoke: now,
            reporting: Arc::default(),
            reported: None,
            station,
            leaves: None,
        }
    }

    /// Another node is in charge from now on, or the trunk was removed. Unless the registered address has moved
    /// to another node, the provider would go on calling it, so it is unregistered. Whether that is in progress.
    fn says_good_bye(&mut self, node: &Node) -> bool {
        let now = Instant::now();
        let is_here = node.stations.of(self.station.home).is_some_and(|of| of.host == self.of.host);
        let since = *self.leaves.get_or_insert(now);
        if !is_here {
            return false;
        }
        self.registration.leave();
        self.speak(node, now);
        !self.registration.has_left() && now < since + LEAVES_WITHIN
    }

    fn look(&mut self, node: &Arc<Node>) {
        let now = Instant::now();
        let requested = node.replica.read_local(|machine| {
            let status = machine.center().trunk_status(&self.trunk.name)?;
            Some(status.renewals_requested).filter(|request| *request > status.renewals_answered)
        });
        self.renewal = requested.map(|request| match self.renewal {
            Some((known, attempted)) if known == request => (request, attempted),
            Some(_) | None => (request, self.registration.renew(now)),
        });
        if self.has_lost_connection(node, now) {
            self.registration.renew(now);
        }
        self.speak(node, now);
        if let Some(why) = self.registration.poll_error() {
            node.prober.reports.error(&self.trunk.name, &format!("registration: {why}"));
        }
        self.report(node, now);
    }

    /// Behind NAT a provider can send calls only over the connection that we registered by (RFC 5626 §4.5).
    fn has_lost_connection(&self, node: &Node, now: Instant) -> bool {
        let is_lost =
            |peer: Peer| peer.transport.is_reliable() && !node.sockets.is_connected(&peer);
        *self.registration.standing() == Standing::Registered
            && self.registration.is_idle(now)
            && self.peer.is_some_and(is_lost)
    }

    fn route(&self) -> Option<RegisteredRoute> {
        let binding = self.registration.binding()?;
        Some(RegisteredRoute::new(&self.trunk, binding.server, binding.service_route.clone()))
    }

    fn speak(&mut self, node: &Node, now: Instant) {
        self.registration.handle_timeout(now, self.trunk.answers_within);
        if self.registration.is_due(now) {
            self.begin(node, now);
        }
        if let Some(server) = self.registration.next_server() {
            self.ask(now, server);
        }
        let Some(peer) = self.peer else { return };
        if let Some(bytes) = self.registration.poll_transmit() {
            self.spoke = now;
            node.send_sip(&peer, bytes);
        } else if now >= self.spoke + ALIVE_EVERY {
            self.spoke = now;
            node.send_sip(&peer, ALIVE.to_vec());
        }
    }

    /// Begins at the server that holds the registration, also if another node made it.
    fn begin(&mut self, node: &Node, now: Instant) {
        let route = self.route().or_else(|| RegisteredRoute::committed(node, &self.trunk));
        match node.in_force().routes.servers(&self.trunk, route.map(|route| route.server)) {
            Ok(servers) => self.registration.begin(now, &servers),
            Err(RouteError::NotYet(_)) => (),
            Err(error) => self.registration.give_up(now, &error.to_string()),
        }
    }

    fn ask(&mut self, now: Instant, Hop { transport, address: remote }: Hop) {
        let peer = Peer { transport, remote, local: self.station.facing(remote), connection: None };
        let Some((account, sent_by)) = account(&self.trunk, &self.station.toward(&peer), &peer)
        else {
            return self.registration.give_up(now, "the trunk needs `user` or `from_user`");
        };
        let token = format!("{:016x}", rand::random::<u64>());
        let via = Via::new(transport, sent_by, &format!("z9hG4bK{token}"));
        let names = Names { call_id: &self.call_id, via: &via, tag: &token };
        self.registration.ask(now, &account, &names);
        (self.account, self.peer) = (Some(account), Some(peer));
    }

    /// Commits what the cluster does not know yet. Called again and again, so that a report that was lost in an
    /// election is repeated.
    fn report(&mut self, node: &Arc<Node>, now: Instant) {
        let registered = match self.registration.standing() {
            Standing::Unknown => return,
            Standing::Registered => Registered::Yes,
            Standing::Failed(why) => Registered::failed(why),
        };
        let is_there = i64::from(registered == Registered::Yes);
        node.metrics.trunk_registered.with_label_values(&[&self.trunk.name]).set(is_there);
        let rests = self.reported.is_some_and(|at| now < at + REPORT_AGAIN);
        if rests || self.reporting.load(Ordering::Relaxed) {
            return;
        }
        for command in self.changes(node, now, registered) {
            self.reported = Some(now);
            self.reporting.store(true, Ordering::Relaxed);
            let reporting = Arc::clone(&self.reporting);
            node.propose_then(&command, move |_| reporting.store(false, Ordering::Relaxed));
        }
    }

    /// In this order: a node that sees the registration knows its route, and a test that sees the answer to its
    /// request knows the result.
    fn changes(&self, node: &Node, now: Instant, registered: Registered) -> Vec<Command> {
        let trunk = &self.trunk.name;
        let (is_known, committed) = node.replica.read_local(|machine| {
            let held = machine.center().trunk_standing(trunk);
            let status = machine.center().trunk_status(trunk);
            (
                held.is_some_and(|held| held.node == node.id && held.registered == registered),
                status.and_then(|status| status.route.clone()),
            )
        });
        let report = |report| Command::TrunkReport { trunk: trunk.clone(), report };
        let mut commands = Vec::new();
        let route = self.route().as_ref().map(RegisteredRoute::encode);
        if route != committed {
            commands.push(report(TrunkReport::Route(route)));
        }
        if !is_known {
            tracing::info!(%trunk, ?registered, "the registration with the provider has changed");
            let trunk = trunk.clone();
            commands.push(Command::TrunkRegistered { node: node.id, trunk, registered });
        }
        if let Some((request, attempted)) = self.renewal.filter(|_| self.registration.is_idle(now))
        {
            commands.push(report(TrunkReport::RenewalAnswered { request, attempted }));
        }
        commands
    }
}

/// The account to register, and the address for our Via. A registration over TCP also receives its calls over TCP.
fn account(trunk: &Trunk, station: &Station, peer: &Peer) -> Option<(Account, SocketAddr)> {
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
        routes: proxy_route(trunk),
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

/// Which node registers with a trunk, and with which address. Several trunks are spread over the nodes of their sites.
fn who_registers(center: &Center, trunk: &str) -> Option<(NodeId, Option<HomeId>)> {
    let lot = |of: u64| (crc32fast::hash(format!("{trunk}/{of}").as_bytes()), of);
    let is_remote = |node| !center.is_local_trunk(trunk, node);
    let usable =
        center.homes().filter(|(_, of)| center.is_up(of.holder) && !center.stays_behind(of));
    if let Some((id, home)) = usable.min_by_key(|(id, home)| (is_remote(home.natural), lot(id.0))) {
        return Some((home.holder, Some(id)));
    }
    let able = center.nodes().filter(|(_, node)| node.up && !node.draining && !node.witness);
    able.map(|(id, _)| id).min_by_key(|id| (is_remote(*id), lot(id.0))).map(|id| (id, None))
}
