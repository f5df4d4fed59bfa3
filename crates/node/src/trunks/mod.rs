//! A node's work with trunks outside of calls: it probes them with OPTIONS (RFC 3261 §11), registers with their providers
//! ([`accounts`]), and reports the results to the cluster.
//!
//! Probes are local to this process, and only a change in a trunk's reachability is committed. [`tandem_center`] decides which
//! trunk a call takes.

mod accounts;
mod diagnosis;
mod headers;
mod inbound;
mod probe;
mod registered_route;
mod registration;
mod reports;
mod trunk;
mod verstat;

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::time::{Duration, Instant};

use accounts::Accounts;
use diagnosis::Tests;
pub use diagnosis::{TrunkFinding, TrunkStep, TrunkTest, TrunkTestStep, TrunkTester};
pub(crate) use headers::header_of_refer;
pub use inbound::Brought;
pub use probe::{Asked, Pace, Probe};
use reports::Reports;
use tandem_center::Command;
use tandem_dns::{Hop, Wanted};
use tandem_settings::stations::Station;
use tandem_sip::wire::{
    HeaderName, Method, NameAddr, Peer, RequestBuilder, RequestParts, Response, Uri, Via,
};
pub use trunk::{CallerIdentity, Forwarding, Trunk, is_hidden};

use crate::node::Node;
use crate::routes::{RouteError, Way};

/// The polling interval: a fifth of the time after which a probe is retransmitted.
const LOOK_EVERY: Duration = Duration::from_millis(100);

/// The pause before an uncommitted report is proposed again.
const REPORT_AGAIN: Duration = Duration::from_secs(1);

/// The probes of a node.
#[derive(Debug)]
pub struct Prober {
    probes: Mutex<BTreeMap<Arc<str>, Probed>>,
    /// The prefix of the Call-IDs of this process's probes. Nobody else can guess it.
    token: String,
    /// Probes sent so far.
    asked: AtomicU64,
    accounts: Accounts,
    reports: Reports,
    tests: Tests,
    certificate_problems: Mutex<Vec<String>>,
}

#[derive(Debug)]
struct Probed {
    pace: Pace,
    probe: Probe,
    /// The address that was probed last.
    peer: Option<Peer>,
    /// The name that it was found by.
    found_by: Option<Wanted>,
    /// A report is on its way to the log.
    reporting: Arc<AtomicBool>,
    reported: Option<Instant>,
}

/// A request that is to be sent, and where to; nowhere if the trunk's host has no address.
struct Question {
    call_id: String,
    sent: Option<(Peer, Vec<u8>)>,
    found_by: Option<Wanted>,
}

/// How many polls to wait for providers to confirm the unregistration.
const SIGN_OFF_LOOKS: u32 = 10;

/// How often the configured host names are checked.
const NAMES_EVERY: u32 = 10;

/// How often the trunks' certificates are read.
const CERTIFICATES_EVERY: u32 = 100;

impl Prober {
    /// Probes these trunks, whose reachability is initially unknown. To be called on the node's runtime.
    pub fn new(trunks: impl IntoIterator<Item = (Arc<str>, Pace)>) -> Self {
        let prober = Self {
            probes: Mutex::default(),
            token: format!("{:032x}", rand::random::<u128>()),
            asked: AtomicU64::new(0),
            accounts: Accounts::default(),
            reports: Reports::default(),
            tests: Tests::new(),
            certificate_problems: Mutex::default(),
        };
        prober.follow(trunks);
        prober
    }

    /// Replaces the set of probed trunks. A trunk whose probe settings are unchanged keeps its state.
    pub fn follow(&self, trunks: impl IntoIterator<Item = (Arc<str>, Pace)>) {
        let now = Instant::now();
        let mut probes = self.locked();
        let mut before = std::mem::take(&mut *probes);
        *probes = trunks
            .into_iter()
            .map(|(name, pace)| {
                let known = before.remove(&name).filter(|probed| probed.pace == pace);
                (name, known.unwrap_or_else(|| Probed::new(now, pace)))
            })
            .collect();
    }

    /// A response that no call waits for.
    pub fn response(&self, node: &Node, response: &Response) {
        self.accounts.response(response);
        self.tests.response(response);
        self.hear(node, response.call_id(), |probe, call_id| {
            probe.handle_response(Instant::now(), call_id, response.status())
        });
    }

    /// Handles a request that could not be sent.
    pub fn unreachable(&self, node: &Node, call_id: &str) {
        self.accounts.unreachable(call_id);
        self.tests.unreachable(call_id);
        self.hear(node, call_id, Probe::handle_unreachable);
    }

    /// Whether this node reaches each probed trunk, if that is known.
    pub fn verdicts(&self) -> Vec<(Arc<str>, Option<bool>)> {
        let probes = self.locked();
        probes.iter().map(|(name, probed)| (name.clone(), probed.probe.verdict())).collect()
    }

    /// The trunks with which this node has failed to register, and why.
    pub fn unregistered(&self) -> Vec<(Arc<str>, String)> {
        self.accounts.failed()
    }

    /// Unregisters from all providers. Waits a second at most, because a registration also expires by itself.
    pub async fn sign_off(&self) {
        for _ in 0..SIGN_OFF_LOOKS {
            if self.accounts.leave() {
                return;
            }
            tokio::time::sleep(LOOK_EVERY).await;
        }
    }

    fn hear(
        &self,
        node: &Node,
        call_id: &str,
        mut hear: impl FnMut(&mut Probe, &str) -> Option<Asked>,
    ) {
        if !call_id.starts_with(&self.token) {
            return;
        }
        for (name, probed) in self.locked().iter_mut() {
            if let Some(asked) = hear(&mut probed.probe, call_id) {
                probed.concluded(node, name, asked);
            }
        }
    }

    /// Does what is due, without blocking.
    fn look(&self, node: &Arc<Node>) {
        let is_due = |(_, probed): &(&Arc<str>, &Probed)| probed.probe.is_due(Instant::now());
        let due: Vec<Arc<str>> =
            self.locked().iter().filter(is_due).map(|(name, _)| name.clone()).collect();
        // Without the lock, so that handling a response does not wait for name lookups.
        let questions: BTreeMap<_, _> = due
            .into_iter()
            .filter_map(|name| Some((name.clone(), self.question(node, &name)?)))
            .collect();
        let now = Instant::now();
        for (name, probed) in self.locked().iter_mut() {
            if let Some(question) = questions.get(name) {
                probed.ask(node, name, now, question);
            }
            if let Some(asked) = probed.probe.handle_timeout(now) {
                probed.concluded(node, name, asked);
            }
            if let (Some(bytes), Some(peer)) = (probed.probe.poll_transmit(), probed.peer) {
                node.send_sip(&peer, bytes);
            }
            probed.report(node, name, now);
        }
    }

    /// The next probe. None while the trunk's name is being resolved, or while this node has no address: it then has no calls
    /// either, and would get no response.
    fn question(&self, node: &Node, name: &str) -> Option<Question> {
        let station = from(node)?;
        let way = node.in_force().routes.to_trunk(name, station.sip);
        if matches!(way, Err(RouteError::NotYet(_))) {
            return None;
        }
        let call_id = format!("{}-{}", self.token, self.asked.fetch_add(1, Ordering::Relaxed));
        let way = way.ok().map(|way| node.by_registration(way, station.sip));
        let sent = way.as_ref().and_then(|way| request(way, &station, &call_id));
        Some(Question { call_id, sent, found_by: way.and_then(|way| way.found_by) })
    }

    fn locked(&self) -> MutexGuard<'_, BTreeMap<Arc<str>, Probed>> {
        self.probes.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Probed {
    fn new(now: Instant, pace: Pace) -> Self {
        let (peer, reporting, reported) = (None, Arc::default(), None);
        Self { pace, probe: Probe::new(now, pace), peer, found_by: None, reporting, reported }
    }

    fn ask(&mut self, node: &Node, name: &Arc<str>, now: Instant, question: &Question) {
        let Question { call_id, sent, found_by } = question;
        self.found_by.clone_from(found_by);
        self.peer = sent.as_ref().map(|(peer, _)| *peer);
        let reliable = self.peer.is_some_and(|peer| peer.transport.is_reliable());
        let bytes = sent.as_ref().map(|(_, bytes)| bytes.clone()).unwrap_or_default();
        self.probe.ask(now, call_id.clone(), bytes, reliable);
        // A host without an address does not answer.
        if self.peer.is_none()
            && let Some(asked) = self.probe.handle_unreachable(call_id)
        {
            self.concluded(node, name, asked);
        }
    }

    fn concluded(&self, node: &Node, name: &Arc<str>, asked: Asked) {
        let result = match asked {
            Asked::Answered => "answered",
            Asked::Missed => "missed",
        };
        node.metrics.trunk_probes_total.with_label_values(&[name, result]).inc();
        if let Some(reached) = self.probe.verdict() {
            node.metrics.trunk_reached.with_label_values(&[name]).set(reached.into());
        }
        if asked == Asked::Answered {
            return;
        }
        // The next probe goes to another server, if there is one, as the next call would.
        if let (Some(peer), Some(host)) = (self.peer, &self.found_by) {
            let hop = Hop { transport: peer.transport, address: peer.remote };
            node.in_force().routes.has_failed(host, hop);
        }
        if self.probe.misses() == self.pace.misses_max {
            let why = self.peer.map_or_else(
                || "the provider's name has no address".to_owned(),
                |peer| format!("{} does not answer OPTIONS, or refuses them", peer.remote),
            );
            node.prober
                .reports
                .error(name, &format!("the probes of node {} fail: {why}", node.id.0));
            node.prober.reports.doubt_registration(node, name);
        }
    }

    /// Reports the trunk's reachability if the replicated state differs. Called repeatedly, so that a report lost in an
    /// election is proposed again.
    fn report(&mut self, node: &Arc<Node>, name: &Arc<str>, now: Instant) {
        let Some(reached) = self.probe.verdict() else { return };
        let rests = self.reported.is_some_and(|at| now < at + REPORT_AGAIN);
        if rests || self.reporting.load(Ordering::Relaxed) {
            return;
        }
        let held = node.replica.read_local(|machine| {
            let center = machine.center();
            let is_known = center.node(node.id).is_some_and(|node| node.up);
            is_known.then(|| center.trunk_is_reached(name, node.id))
        });
        if held.is_none_or(|held| held == reached) {
            return;
        }
        tracing::info!(trunk = %name, reached, "whether this node reaches a trunk has changed");
        self.reported = Some(now);
        self.reporting.store(true, Ordering::Relaxed);
        let reporting = Arc::clone(&self.reporting);
        let command = Command::TrunkSeen { node: node.id, trunk: name.clone(), reached };
        node.propose_then(&command, move |_| reporting.store(false, Ordering::Relaxed));
    }
}

/// The source address of probes: this node's own, or another that it holds.
fn from(node: &Node) -> Option<Arc<Station>> {
    let own = node.stations.of(node.home.as_ref().map(|(home, _)| *home));
    own.or_else(|| node.stations.of(Some(*node.stations.open_homes().first()?)))
}

/// The request, and where it goes. None where that is not known.
fn request(way: &Way, station: &Station, call_id: &str) -> Option<(Peer, Vec<u8>)> {
    let peer = Peer { local: station.facing(way.peer.remote), ..way.peer };
    let station = station.toward(&peer);
    let uri = Uri::parse(way.target.as_bytes()).ok()?;
    let sent_by: SocketAddr = station.host.parse().ok()?;
    let us = Uri::sip(None, &sent_by.ip().to_string(), Some(sent_by.port())).ok()?;
    let contact = if peer.transport.is_reliable() {
        us.with_param("transport", Some(peer.transport.uri_name())).ok()?
    } else {
        us.clone()
    };
    let parts = RequestParts {
        method: &Method::Options,
        uri: &uri,
        via: &Via::new(way.peer.transport, sent_by, &format!("z9hG4bK{call_id}")),
        from: &NameAddr::new(&us).with_tag(call_id),
        to: &NameAddr::new(&uri),
        call_id,
        cseq: 1,
    };
    let mut request = RequestBuilder::new(parts)
        .header(HeaderName::Contact, NameAddr::new(&contact).as_bytes())
        .header(HeaderName::Accept, "application/sdp");
    for route in &way.routes {
        request = request.header(HeaderName::Route, route);
    }
    Some((peer, request.build().to_bytes()))
}

/// Probes a node's trunks, registers with them and keeps their host names resolved, until the node is dropped.
pub async fn watch(node: Weak<Node>) {
    let mut ticks = tandem_host::workers::ticks(LOOK_EVERY);
    let mut looks = 0;
    loop {
        ticks.tick().await;
        let Some(node) = node.upgrade() else { return };
        looks = (looks + 1) % CERTIFICATES_EVERY;
        if looks == 1 {
            let node = Arc::clone(&node);
            tokio::task::spawn_blocking(move || {
                let found = crate::sip_tls::certificate_problems(&node.in_force().config);
                *node.prober.certificate_problems.lock().unwrap_or_else(PoisonError::into_inner) =
                    found;
            });
        }
        // A separate task, so that the next round still runs if this one panics.
        let looked = tokio::spawn(async move {
            if looks % NAMES_EVERY == 1 {
                node.in_force().routes.names().refresh();
            }
            node.prober.look(&node);
            node.prober.accounts.look(&node);
            node.prober.reports.propose(&node);
        });
        if let Err(error) = looked.await {
            tracing::error!(%error, "checking the trunks failed");
        }
    }
}
