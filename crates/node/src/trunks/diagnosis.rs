//! The test of a trunk that an administrator asks for: its name, its answer to OPTIONS, and its registration.
//!
//! Owns how often a provider can be tested, and how long that takes. It places no call. It sends no REGISTER of
//! its own either: it asks the node that registers, so that the limits of [`super::registration`] hold for the
//! whole cluster.

mod unsaved;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::Command;
use tandem_center::diagnostic::Diagnostic;
use tandem_center::names::tidied;
use tandem_center::trunk::Registered;
use tandem_center::trunk_status::TrunkReport;
use tandem_dns::Hop;
use tandem_protocol::error::ErrorReason;
use tandem_settings::config::sip::Srtp;
use tandem_settings::stations::Station;
use tandem_sip::wire::{Peer, Response};
use tokio::runtime::Handle;
use tokio::sync::{oneshot, watch};
use tokio::time::{Instant, sleep, timeout, timeout_at};

use super::{LOOK_EVERY, Trunk, from, request};
use crate::node::Node;
use crate::routes::{RouteError, Routes, Way};

/// How long a test takes at most.
const TEST_WITHIN: Duration = Duration::from_secs(18);

/// How long the look-up of the provider's name may take. The resolver gives up earlier.
const DNS_WITHIN: Duration = Duration::from_secs(6);

/// For how long after a test ends its result is the answer to further requests.
const RESULT_HOLDS: Duration = Duration::from_secs(10);

/// Servers that are sent OPTIONS, one after the other.
const SERVERS_MAX: usize = 3;

/// How long to wait after each transmission of OPTIONS, in milliseconds: timer E, for 3.5 s.
const WAITS_MS: [u64; 3] = [500, 1_000, 2_000];

tandem_center::diagnostics! {
    trunk_dns_silent(): "no name server answers", "域名服务器没有响应";
    trunk_host_unknown(address): "the host of {address:?} is not known", "无法解析 {address} 的主机名";
    trunk_no_sip_address(): "this node has no SIP address at the moment", "本节点当前没有 SIP 地址";
    trunk_options_answered(server, status, phrase):
        "{server} answers OPTIONS with {status} {phrase}", "{server} 对 OPTIONS 的响应为 {status} {phrase}";
    trunk_options_unanswered(server): "{server} does not answer OPTIONS", "{server} 没有响应 OPTIONS";
    trunk_server_unreachable(server): "{server} cannot be reached", "无法连接 {server}";
    /// `problem` is in English.
    trunk_encryption_failed(problem): "{problem}", "加密连接失败：{problem}";
    trunk_not_on_tls():
        "signalling and keys are sent in clear: for TLS, add ;transport=tls to the address",
        "信令和密钥以明文发送：如需 TLS，请在地址末尾加上 ;transport=tls";
    trunk_register_answered(): "but REGISTER is answered", "但 REGISTER 有响应";
    trunk_password_unchecked():
        "this trunk does not register, so its password was not checked", "该中继无需注册，因此未检查密码";
    trunk_registered(node): "node {node} is registered", "节点 {node} 已注册";
    trunk_not_registered_yet(): "no node has registered yet", "尚无节点注册";
    /// `problem` is the provider's answer, and a hint in English.
    trunk_registration_failed(problem): "{problem}", "注册失败：{problem}";
    trunk_registration_slow(): "the registration did not finish in time", "注册未能按时完成";
    trunk_registration_not_asked(problem):
        "the cluster cannot be asked to register: {problem}", "无法请求集群注册：{problem}";
    trunk_registration_not_repeated():
        "this is the result of the last attempt, as it is too early for another", "这是上次尝试的结果，暂时还不能再次尝试";
}

/// The result of testing a trunk.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TrunkTest {
    /// Whether every step succeeded.
    pub ok: bool,
    /// The steps in order. Nothing follows a failed `dns`, and only a trunk that registers has `register`.
    pub steps: Vec<TrunkTestStep>,
}

/// One step of a trunk's test.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TrunkTestStep {
    /// What was tested.
    pub step: TrunkStep,
    /// Whether it succeeded.
    pub ok: bool,
    /// What was found, in English.
    pub detail: String,
    /// The parts of `detail`, each with its code.
    pub findings: Vec<TrunkFinding>,
}

/// One thing that a step of a trunk's test found.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TrunkFinding {
    /// In English.
    pub message: String,
    /// Its stable code, if it has one.
    pub reason: Option<ErrorReason>,
}

/// What a step of a trunk's test tests.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum TrunkStep {
    /// The provider's name has an address.
    Dns,
    /// A server of the provider answers.
    Reach,
    /// The provider accepts the registration.
    Register,
}

/// Tests the trunks of a node.
#[derive(Clone, Debug)]
pub struct TrunkTester(pub Arc<Node>);

/// The tests of this node.
#[derive(Debug)]
pub(super) struct Tests {
    /// The node's runtime: connections and look-ups that a test opens must not live on an HTTP worker.
    runtime: Handle,
    /// Those that run or have just ended. A new configuration has new trunks, which are tested anew.
    recent: Mutex<Vec<(Arc<Trunk>, PendingTest)>>,
    /// The requests that wait for an answer, by Call-ID and CSeq. Dropping the sender says that one could not be sent.
    waiting: Mutex<BTreeMap<(String, u32), oneshot::Sender<Response>>>,
    /// Held during the test of an unsaved trunk.
    turn: Arc<tokio::sync::Mutex<()>>,
    /// The routes of that trunk.
    unsaved: Mutex<Option<Arc<Routes>>>,
}

/// The result of a test, once it has ended.
type PendingTest = watch::Receiver<Option<TrunkTest>>;

/// What a step found that succeeded, or one that failed.
type Finding = Result<Vec<Diagnostic>, Vec<Diagnostic>>;

impl TrunkTester {
    /// Tests a trunk, or joins its test that runs or has just ended. None if there is no such trunk.
    pub async fn test(&self, name: &str) -> Option<TrunkTest> {
        let trunk = Arc::clone(self.0.in_force().routes.trunk(name)?);
        let mut result = self.0.prober.tests.start(&self.0, trunk);
        let result = result.wait_for(Option::is_some).await.ok()?;
        result.clone()
    }
}

impl Tests {
    /// To be called on the node's runtime.
    pub(super) fn new() -> Self {
        Self {
            runtime: Handle::current(),
            recent: Mutex::default(),
            waiting: Mutex::default(),
            turn: Arc::default(),
            unsaved: Mutex::default(),
        }
    }

    pub(super) fn response(&self, response: &Response) {
        if !response.is_provisional()
            && let Some(waiting) = locked(&self.waiting)
                .remove(&(response.call_id().to_owned(), response.cseq().number))
        {
            drop(waiting.send(response.clone()));
        }
    }

    pub(super) fn unreachable(&self, call_id: &str) {
        locked(&self.waiting).retain(|(of, _), _| of != call_id);
    }

    /// The test is a task of its own, so that a client cannot start another by hanging up.
    fn start(&self, node: &Arc<Node>, trunk: Arc<Trunk>) -> PendingTest {
        let mut recent = locked(&self.recent);
        recent.retain(|(_, result)| result.has_changed().is_ok());
        if let Some((_, result)) = recent.iter().find(|(tested, _)| Arc::ptr_eq(tested, &trunk)) {
            return result.clone();
        }
        let (sender, result) = watch::channel(None);
        recent.push((Arc::clone(&trunk), result.clone()));
        let node = Arc::clone(node);
        self.runtime.spawn(async move {
            sender.send_replace(Some(run(&node, &trunk).await));
            drop(node);
            sleep(RESULT_HOLDS).await;
        });
        result
    }
}

async fn run(node: &Node, trunk: &Trunk) -> TrunkTest {
    let deadline = Instant::now() + TEST_WITHIN;
    let servers = timeout(DNS_WITHIN, servers(node, trunk)).await;
    let servers = match servers.unwrap_or_else(|_| Err(trunk_dns_silent())) {
        Ok(servers) => servers,
        Err(why) => return result(vec![(TrunkStep::Dns, Err(vec![why]))]),
    };
    let listed: Vec<_> = servers.iter().map(describe).collect();
    let (warning, in_force) = (tls_warning(trunk), node.in_force());
    let mut steps =
        vec![(TrunkStep::Dns, Ok([listed.join(", ").into()].into_iter().chain(warning).collect()))];
    if trunk.registers.is_none() || !node.may_reach_outside() {
        steps.push((TrunkStep::Reach, reach(node, &in_force.routes, trunk, &servers).await));

        steps.extend(
            trunk
                .credentials
                .as_ref()
                .map(|_| (TrunkStep::Register, Ok(vec![trunk_password_unchecked()]))),
        );
        return result(steps);
    }
    let (reached, renewed) = tokio::join!(
        reach(node, &in_force.routes, trunk, &servers),
        timeout_at(deadline, renew(node, trunk))
    );
    let (registered, is_new) = match renewed {
        Ok(Ok(attempted)) => (registration(node, trunk, attempted), attempted),
        Ok(Err(why)) => (Err(vec![why]), false),
        Err(_) => (Err(vec![trunk_registration_slow()]), false),
    };
    // Some providers ignore OPTIONS.
    let reached = match reached {
        Err(why) if is_new && registered.is_ok() => {
            Ok([why, vec![trunk_register_answered()]].concat())
        }
        reached => reached,
    };
    steps.extend([(TrunkStep::Reach, reached), (TrunkStep::Register, registered)]);
    result(steps)
}

fn tls_warning(trunk: &Trunk) -> Option<Diagnostic> {
    let seems_encrypted =
        trunk.next_hop().port() == Some(5061) || trunk.srtp.is_some_and(|srtp| srtp != Srtp::Off);
    (seems_encrypted && !trunk.uses_tls()).then(trunk_not_on_tls)
}

fn result(findings: Vec<(TrunkStep, Finding)>) -> TrunkTest {
    let step = |(step, finding): (TrunkStep, Finding)| {
        let ok = finding.is_ok();
        let (Ok(found) | Err(found)) = finding;
        let detail = found.iter().map(|one| one.message.as_str()).collect::<Vec<_>>().join("; ");
        let findings = found.into_iter().map(|Diagnostic { message, reason }| TrunkFinding {
            message,
            reason: reason.map(Into::into),
        });
        TrunkTestStep { step, ok, detail, findings: findings.collect() }
    };
    let steps: Vec<_> = findings.into_iter().map(step).collect();
    TrunkTest { ok: steps.iter().all(|step| step.ok), steps }
}

fn describe(server: &Hop) -> String {
    format!("{} ({})", server.address, server.transport.via_name())
}

async fn servers(node: &Node, trunk: &Trunk) -> Result<Vec<Hop>, Diagnostic> {
    let preferred = node.prober.accounts.route(node, trunk).map(|route| route.server);
    loop {
        let found = node.in_force().routes.servers(trunk, preferred);
        if !matches!(found, Err(RouteError::NotYet(_))) {
            return found.map_err(|error| unroutable(&error));
        }
        sleep(LOOK_EVERY).await;
    }
}

fn unroutable(error: &RouteError) -> Diagnostic {
    if let RouteError::UnknownHost(address) = error {
        return trunk_host_unknown(address);
    }
    error.to_string().into()
}

/// Sends OPTIONS to one server after the other, until one answers.
async fn reach(node: &Node, routes: &Routes, trunk: &Trunk, servers: &[Hop]) -> Finding {
    let station = from(node).ok_or_else(|| vec![trunk_no_sip_address()])?;
    let way = routes.to_trunk(&trunk.name, station.sip);
    let mut way = node.by_registration(way.map_err(|error| vec![unroutable(&error)])?, station.sip);
    let mut found = Vec::new();
    for server in servers.iter().take(SERVERS_MAX) {
        way.peer = Peer { transport: server.transport, remote: server.address, ..way.peer };
        let answer = options(node, &way, &station).await;
        // As for probes: any other status shows that the server is there (RFC 3261 §11.2).
        let is_reached = answer.as_ref().is_ok_and(|(status, _)| !matches!(status, 408 | 503));
        found.push(match answer {
            Ok((status, phrase)) => trunk_options_answered(server.address, status, tidied(&phrase)),
            Err(why) => why,
        });
        if is_reached {
            return Ok(found);
        }
    }
    Err(found)
}

/// The status and the reason phrase of the answer.
async fn options(node: &Node, way: &Way, station: &Station) -> Result<(u16, String), Diagnostic> {
    let unreachable = || {
        let cause = way.trunk.as_ref().and_then(|trunk| node.prober.reports.cause(&trunk.name));
        cause.map_or_else(|| trunk_server_unreachable(way.peer.remote), trunk_encryption_failed)
    };
    let call_id = format!("{:032x}", rand::random::<u128>());
    let (peer, bytes) = request(way, station, &call_id).ok_or_else(unreachable)?;
    let answer = ask(node, &peer, (&call_id, 1), bytes).await;
    let answer = answer.ok_or_else(|| trunk_options_unanswered(way.peer.remote))?;
    answer.map(|response| (response.status(), response.reason())).map_err(|_| unreachable())
}

/// Sends a request until its final response comes. None if none does, and an error if it cannot be sent.
async fn ask(
    node: &Node,
    peer: &Peer,
    (call_id, cseq): (&str, u32),
    bytes: Vec<u8>,
) -> Option<Result<Response, oneshot::error::RecvError>> {
    let (sender, mut answer) = oneshot::channel();
    locked(&node.prober.tests.waiting).insert((call_id.to_owned(), cseq), sender);
    for (sent, wait_ms) in WAITS_MS.into_iter().enumerate() {
        if sent == 0 || !peer.transport.is_reliable() {
            node.send_sip(peer, bytes.clone());
        }
        if let Ok(answer) = timeout(Duration::from_millis(wait_ms), &mut answer).await {
            return Some(answer);
        }
    }
    node.prober.tests.unreachable(call_id);
    None
}

/// Asks for a new registration and waits for the answer: whether an attempt was made.
async fn renew(node: &Node, trunk: &Trunk) -> Result<bool, Diagnostic> {
    let status = || {
        let read = node.replica.read_local(|of| of.center().trunk_status(&trunk.name).cloned());
        read.unwrap_or_default()
    };
    let report = TrunkReport::RenewalRequested;
    let proposal = node.propose(&Command::TrunkReport { trunk: trunk.name.clone(), report });
    proposal.await.map_err(trunk_registration_not_asked)?;
    let request = status().renewals_requested;
    loop {
        let status = status();
        if status.renewals_answered >= request {
            return Ok(status.renewal_attempted);
        }
        sleep(LOOK_EVERY).await;
    }
}

fn registration(node: &Node, trunk: &Trunk, is_new: bool) -> Finding {
    let standing = node.replica.read_local(|of| of.center().trunk_standing(&trunk.name).cloned());
    let with_age = |found: Diagnostic| -> Vec<Diagnostic> {
        [found].into_iter().chain((!is_new).then(trunk_registration_not_repeated)).collect()
    };
    match standing.map(|standing| (standing.node, standing.registered)) {
        Some((by, Registered::Yes)) => Ok(with_age(trunk_registered(by.0))),
        Some((_, Registered::No { why })) => Err(with_age(trunk_registration_failed(why))),
        Some((_, Registered::Unwanted)) | None => Err(vec![trunk_not_registered_yet()]),
    }
}

fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
