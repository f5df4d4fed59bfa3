//! Scanners get silence from this node, and then a ban from all nodes.
//!
//! The source of a datagram can be forged, so nothing that anybody sends may cost a trunk or a phone its service. Each node
//! therefore checks a source's [`Standing`] when it enforces a ban, and not only when it proposes one. Calls to our numbers
//! and requests within calls are never counted, and are answered until there is a ban.

mod sources;
mod strikes;

use std::collections::HashMap;
use std::net::IpAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::time::{Duration, Instant};

use tandem_center::fraud::{FraudCommand, NEW_BANS_MAX, Offence};
use tandem_center::{AgentId, Command};
use tandem_settings::address::network::Reach;
use tandem_settings::clock::unix_ms;
use tandem_sip::auth::{Denied, Secret};
use tandem_sip::wire::{HeaderName, Method, Peer, Request};

use self::sources::Sources;
use self::strikes::Strikes;
use crate::node::Node;
pub use crate::strangers::network as source_of;
use crate::trunks::Brought;

/// Suspicious requests that are still answered, and those that earn a ban.
const ANSWERED_MAX: u32 = 20;
const BANNED_AT: u32 = 100;

/// One suspicious request is forgiven this often, so keep-alives and the odd wrong number never add up.
const STRIKE_FADES: Duration = Duration::from_secs(2);

/// The same for logins as one phone. A phone with a mistyped password retries more slowly.
const LOGIN_FADES: Duration = Duration::from_secs(5);

/// Requests in one phone's name that guess nothing, such as keep-alives and subscriptions before their challenge. It is
/// enough for a console to send each of its 256 subscriptions four times. Further ones are suspicious.
const ROUTINE_MAX: u32 = 1_024;
const ROUTINE_FADES: Duration = Duration::from_millis(100);

/// Suspicious subscriptions in one name that count as a single request. A console with an outdated name or password sends
/// each of its 256 subscriptions once for the challenge, and then eleven times if it gets silence.
const REPEATS_MAX: u32 = 4_096;

/// Parts of the user agents of scanning tools, in lower case.
const TOOLS: [&str; 7] = [
    "friendly-scanner",
    "sipvicious",
    "sipcli",
    "sip-scan",
    "sundayddr",
    "pplsip",
    "vaxsipuseragent",
];

/// How often bans are proposed and read, and after how many such rounds the trunks and phones are read again.
const ROUND: Duration = Duration::from_millis(250);
const SOURCES_ROUNDS: u64 = 40;

/// What may be done to a source.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Standing {
    /// Nothing: it is a trunk, a node, or configured.
    Trusted,
    /// It has had a phone. It is never banned, but guesses from it get silence.
    Known,
    /// It has had a call, as anybody can. It may be a provider, so it is not banned, but it is silenced like a stranger.
    Caller,
    /// Silence and a ban.
    Stranger,
}

/// What this node has seen of scanners. Only the bans are replicated.
#[derive(Debug, Default)]
pub(crate) struct Scanners(Mutex<State>);

#[derive(Debug, Default)]
struct State {
    sources: Sources,
    strikes: Strikes<IpAddr>,
    logins: Strikes<(IpAddr, AgentId)>,
    routine: Strikes<(IpAddr, AgentId)>,
    repeats: Strikes<(IpAddr, AgentId)>,
    /// To be banned in the next round. When it is full, others follow with their next request.
    offenders: HashMap<IpAddr, Offence>,
    offended: Arc<tokio::sync::Notify>,
    /// A sorted copy of the replicated bans, so that a flood does not wait for the state's lock.
    banned: Vec<IpAddr>,
}

impl State {
    /// Whether even requests for phones that exist get silence. Answering only those would give their names away.
    fn is_silenced(&self, source: IpAddr, standing: Standing, now: Instant) -> bool {
        standing != Standing::Known && self.strikes.count(&source, now, STRIKE_FADES) > ANSWERED_MAX
    }
}

impl Scanners {
    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Node {
    /// Whether this node enforces a ban on this address.
    #[must_use]
    pub fn may_ban(&self, ip: IpAddr) -> bool {
        self.standing_of(ip) == Standing::Stranger
    }

    /// Whether what comes from this address is dropped unread. Counts it if so.
    pub(crate) fn is_banned(&self, ip: IpAddr) -> bool {
        let is_listed = self.scanners.state().banned.binary_search(&source_of(ip)).is_ok();
        let is_banned = is_listed && self.may_ban(ip);
        self.metrics.sip_banned_total.inc_by(is_banned.into());
        is_banned
    }

    /// Whether a request gets silence. None stands for one that could not be parsed.
    pub(crate) fn ignores(&self, request: Option<&Request>, peer: &Peer) -> bool {
        let ip = peer.remote.ip();
        let standing = self.standing_of(ip);
        // Browser phones speak from the node's own address.
        if standing == Standing::Trusted || ip == peer.local.ip() {
            return false;
        }
        let offence =
            request.map_or(Some(Offence::Probing), |it| self.offence_in(it, peer, standing));
        let Some(offence) = offence else { return false };
        let (mut state, now) = (self.scanners.state(), Instant::now());
        let subscriber = request.and_then(subscriber).filter(|_| offence != Offence::ScanningTool);
        if let Some(key) = subscriber.map(|name| (source_of(ip), name)) {
            // A name that does not exist falls silent like one that does, so that guesses do not tell them apart.
            let is_guessing = offence == Offence::PasswordGuessing
                || offence == Offence::UnknownUsers
                    && state.logins.add(key.clone(), now, LOGIN_FADES, ANSWERED_MAX) > ANSWERED_MAX;
            // One phone's lamps must not use up what its whole office is allowed.
            if (2..=REPEATS_MAX).contains(&state.repeats.add(key, now, STRIKE_FADES, REPEATS_MAX)) {
                let is_ignored = is_guessing || state.is_silenced(source_of(ip), standing, now);
                self.metrics.sip_ignored_total.inc_by(is_ignored.into());
                return is_ignored;
            }
        }
        let strikes = state.strikes.add(source_of(ip), now, STRIKE_FADES, BANNED_AT);
        if strikes >= BANNED_AT
            && standing == Standing::Stranger
            && state.offenders.len() < NEW_BANS_MAX
        {
            state.offenders.insert(source_of(ip), offence);
            state.offended.notify_one();
        }
        let is_ignored = strikes > ANSWERED_MAX
            || matches!(offence, Offence::ScanningTool | Offence::PasswordGuessing);
        self.metrics.sip_ignored_total.inc_by(is_ignored.into());
        is_ignored
    }

    fn standing_of(&self, ip: IpAddr) -> Standing {
        let (ip, config) = (ip.to_canonical(), &self.config.scanners);
        let is_trusted = config.trust_private && Reach::of(ip) < Reach::Everywhere
            || config.trusted.iter().any(|network| network.has(ip))
            || self.in_force().routes.trunks().flat_map(|of| &of.sources).any(|of| of.has(ip));
        if is_trusted { Standing::Trusted } else { self.scanners.state().sources.standing(ip) }
    }

    fn offence_in(&self, request: &Request, peer: &Peer, standing: Standing) -> Option<Offence> {
        let tool =
            request.header_str(HeaderName::UserAgent).unwrap_or_default().to_ascii_lowercase();
        if TOOLS.iter().any(|known| tool.contains(known)) {
            return Some(Offence::ScanningTool);
        }
        let (method, in_force) = (request.method(), self.in_force());
        let may_log_in = matches!(method, Method::Register | Method::Subscribe);
        // After a takeover, requests come for calls that are not here yet.
        if !may_log_in
            && (request.to_tag().is_some() || matches!(method, Method::Ack | Method::Cancel))
        {
            if self.is_of_answered_call(request) {
                self.scanners.state().sources.remember_caller(peer.remote.ip());
            }
            return None;
        }
        let user =
            if *method == Method::Register { request.to().uri() } else { request.from().uri() };
        let phone = user.user().filter(|user| in_force.phones.contains_key(*user));
        let phone = phone.and_then(|phone| AgentId::parse(phone).ok());
        let registered = phone.as_ref().and_then(|phone| self.registrations(phone));
        if registered
            .is_some_and(|it| it.bindings.iter().any(|bound| bound.peer.remote == peer.remote))
        {
            return None;
        }
        if phone
            .as_ref()
            .is_some_and(|phone| self.is_routine(request, peer.remote.ip(), phone, standing))
        {
            return None;
        }
        if *method == Method::Register || request.header(HeaderName::Authorization).is_some() {
            return self.offence_in_login(source_of(peer.remote.ip()), phone, standing);
        }
        if *method != Method::Invite {
            return (standing == Standing::Stranger).then_some(Offence::Probing);
        }
        let Brought { trunk, called, .. } = Brought::by(&in_force, request, peer.remote);
        if trunk.is_some() {
            self.scanners.state().sources.remember_caller(peer.remote.ip());
        }
        let is_expected = trunk.is_some()
            || phone.is_some() && standing == Standing::Known
            || self
                .replica
                .read_local(|machine| machine.center().directory().route_of(&called).is_some())
            || crate::own_numbers::as_configured(&in_force.dial_plan, &called).is_some();
        (!is_expected).then_some(Offence::UnknownNumbers)
    }

    /// Whether this is what a real phone sends from a new address. The right password makes that address known at once.
    fn is_routine(
        &self,
        request: &Request,
        ip: IpAddr,
        phone: &AgentId,
        standing: Standing,
    ) -> bool {
        let (in_force, now, source) = (self.in_force(), Instant::now(), source_of(ip));
        let password = |user: &str| {
            in_force
                .phones
                .get(user)
                .filter(|_| user == phone.as_str())
                .cloned()
                .map(Secret::Password)
        };
        let checked = self.dial_out.lock().unwrap_or_else(PoisonError::into_inner).check(
            request,
            unix_ms(),
            password,
        );
        let (mut state, key) = (self.scanners.state(), (source, phone.clone()));
        // A guesser who is over the limit must not learn that a guess was right.
        let may_log_in = state.logins.count(&key, now, LOGIN_FADES) < ANSWERED_MAX;
        let is_routine = match checked {
            Ok(()) | Err(Denied::Stale) => may_log_in,
            Err(Denied::NoCredentials) => {
                !matches!(request.method(), Method::Register | Method::Invite)
                    && !state.is_silenced(source, standing, now)
            }
            Err(Denied::Wrong | Denied::OtherUri) => false,
        };
        if is_routine && checked.is_ok() {
            state.sources.remember_phone(ip);
        }
        is_routine && state.routine.add(key, now, ROUTINE_FADES, ROUTINE_MAX) <= ROUTINE_MAX
    }

    /// Each phone has its own count, so that a whole office can start at once, also with wrong passwords.
    fn offence_in_login(
        &self,
        source: IpAddr,
        phone: Option<AgentId>,
        standing: Standing,
    ) -> Option<Offence> {
        let (mut state, now) = (self.scanners.state(), Instant::now());
        let is_silenced = state.is_silenced(source, standing, now);
        let Some(phone) = phone else { return Some(Offence::UnknownUsers) };
        let logins = state.logins.add((source, phone), now, LOGIN_FADES, ANSWERED_MAX);
        (is_silenced || logins > ANSWERED_MAX).then_some(Offence::PasswordGuessing)
    }

    fn is_of_answered_call(&self, request: &Request) -> bool {
        self.router.bound(request.call_id().as_bytes()).is_some_and(|id| {
            self.replica.read_local(|machine| {
                machine.center().call(id).is_some_and(|call| call.answered.is_some())
            })
        })
    }
}

/// The name in which a SUBSCRIBE comes, whether or not there is such a phone.
fn subscriber(request: &Request) -> Option<AgentId> {
    let from = (*request.method() == Method::Subscribe).then(|| request.from().uri())?;
    AgentId::parse(from.user()?).ok()
}

/// Proposes bans, and keeps this node's copy of all bans.
pub(crate) async fn watch(node: Weak<Node>) {
    let mut revision = 0;
    for round in 0..u64::MAX {
        let Some(node) = node.upgrade() else { return };
        let had_offenders = ban_offenders(&node).await;
        let banned: Vec<_> =
            node.replica.read_local(|machine| machine.center().bans().map(|(ip, _)| ip).collect());
        let has_changed = std::mem::replace(&mut revision, node.in_force().revision) != revision
            || banned != node.scanners.state().banned;
        if has_changed || round % SOURCES_ROUNDS == 0 {
            sources::refresh(&node);
            // A source starts afresh when its ban ends.
            let is_listed = |ip: &IpAddr| banned.binary_search(ip).is_ok();
            let mut state = node.scanners.state();
            state.strikes.forget(is_listed);
            state.logins.forget(|(ip, _)| is_listed(ip));
            state.repeats.forget(|(ip, _)| is_listed(ip));
            state.offenders.retain(|ip, _| !is_listed(ip));
            state.banned = banned;
        }
        let offended = Arc::clone(&node.scanners.state().offended);
        drop(node);
        // The first offender is banned at once, but many cannot fill the log.
        tokio::select! {
            () = offended.notified(), if !had_offenders => (),
            () = tokio::time::sleep(ROUND) => (),
        }
    }
}

/// Returns whether there were any. Before version 5 they only get silence.
async fn ban_offenders(node: &Node) -> bool {
    let offenders = std::mem::take(&mut node.scanners.state().offenders);
    if offenders.is_empty() {
        return false;
    }
    sources::refresh(node);
    let sources: Vec<_> = offenders.into_iter().filter(|(ip, _)| node.may_ban(*ip)).collect();
    if !sources.is_empty() {
        tracing::warn!(?sources, "scanners are banned");
        let seconds = node.config.scanners.ban_minutes.get() * 60;
        let proposal = node.propose(&Command::Fraud(FraudCommand::Ban { sources, seconds }));
        // If this fails, their next requests make them offenders again.
        drop(tokio::time::timeout(ROUND, proposal).await);
    }
    true
}
