//! The test of a trunk that is not saved yet.
//!
//! A REGISTER without a Contact checks the password. It only asks for the bindings (RFC 3261 §10.2.3), so a live
//! registration of the same account stays as it is.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use tandem_center::diagnostic::Diagnostic;
use tandem_center::names::tidied;
use tandem_dns::Hop;
use tandem_settings::config::{self, Config};
use tandem_settings::stations::Station;
use tandem_sip::auth;
use tandem_sip::wire::{HeaderName, Method, NameAddr, Peer, RequestBuilder, RequestParts, Via};
use tokio::net::TcpStream;
use tokio::time::timeout;

use super::{
    DNS_WITHIN, SERVERS_MAX, TrunkTester, ask, describe, locked, reach, servers, tls_warning,
    trunk_dns_silent, trunk_encryption_failed, trunk_no_sip_address, trunk_password_unchecked,
    trunk_server_unreachable,
};
use crate::node::Node;
use crate::routes::{Routes, proxy_route};
use crate::sip_tls::{TlsClient, explain};
use crate::trunks::{Trunk, from};

/// No saved trunk can have this name, so the test shares no route and no last error with one.
const NAME: &str = "(unsaved)";

/// For a TCP connection, and again for its handshake.
const CONNECT_WITHIN: Duration = Duration::from_secs(3);

tandem_center::diagnostics! {
    trunk_servers_found(servers): "the provider is at {servers}", "已找到运营商的服务器：{servers}";
    trunk_account_accepted(): "the provider accepts the account", "运营商已接受此账号";
    trunk_account_missing(): "the provider needs a user and a password", "运营商要求提供用户名和密码";
    trunk_account_wrong(): "the user or the password is wrong", "用户名或密码错误";
    trunk_account_refused(status, phrase): "the provider answers the check of the account with {status} {phrase}", "运营商对账号检查的响应为 {status} {phrase}";
    trunk_register_unanswered(): "the provider does not answer REGISTER", "运营商没有响应 REGISTER";
}

/// What a step has found, as a success or a failure.
type Step = Result<Diagnostic, Diagnostic>;

impl TrunkTester {
    /// Tests a trunk of a configuration that is not in force. A node runs one such test at a time.
    pub async fn test_unsaved(&self, config: &Config, trunk: &config::trunk::Trunk) -> Vec<Step> {
        let trunk = match crate::in_force::trunk_of(config, trunk) {
            Ok(trunk) => Trunk { name: NAME.into(), ..trunk },
            Err(error) => return vec![Err(error.to_string().into())],
        };
        let (node, tests) = (Arc::clone(&self.0), &self.0.prober.tests);
        let turn = Arc::clone(&tests.turn).lock_owned().await;
        let test = tests.runtime.spawn(async move {
            let names = Arc::clone(node.in_force().routes.names());
            let routes = Arc::new(Routes::new(vec![trunk.clone()], names, &node.config.sip));
            *locked(&node.prober.tests.unsaved) = Some(Arc::clone(&routes));
            let steps = run(&node, &routes, &trunk).await;
            *locked(&node.prober.tests.unsaved) = None;
            drop(turn);
            steps
        });
        test.await.unwrap_or_else(|error| vec![Err(error.to_string().into())])
    }
}

impl Node {
    /// The trunk under test, if it has a TLS server at this address.
    pub(crate) fn unsaved_tls_trunk_at(&self, remote: SocketAddr) -> Option<Arc<Trunk>> {
        let routes = locked(&self.prober.tests.unsaved).clone()?;
        routes.tls_trunk_at(remote).cloned()
    }
}

async fn run(node: &Node, routes: &Routes, trunk: &Trunk) -> Vec<Step> {
    let found = timeout(DNS_WITHIN, servers(node, trunk)).await;
    let mut servers = match found.unwrap_or_else(|_| Err(trunk_dns_silent())) {
        Ok(servers) => servers,
        Err(why) => return vec![Err(why)],
    };
    servers.truncate(SERVERS_MAX);
    let listed = Vec::from_iter(servers.iter().map(describe)).join(", ");
    let mut steps = vec![Ok(trunk_servers_found(listed))];
    steps.extend(tls_warning(trunk).map(Ok));
    if let Some(problem) = certificate_problem(trunk, &servers).await {
        steps.push(Err(problem));
        return steps;
    }
    let (reached, account) =
        tokio::join!(reach(node, routes, trunk, &servers), check_account(node, trunk, &servers));
    match reached {
        Ok(mut found) => steps.extend(found.pop().map(Ok)),
        // Some providers ignore OPTIONS.
        Err(_) if matches!(account, Some(Ok(_))) => (),
        Err(found) => steps.extend(found.into_iter().map(Err)),
    }
    let unchecked = trunk.credentials.as_ref().map(|_| Ok(trunk_password_unchecked()));
    steps.extend(account.or(unchecked));
    steps
}

/// Uses a connection of its own, because an open one to that server was checked with other settings.
async fn certificate_problem(trunk: &Trunk, servers: &[Hop]) -> Option<Diagnostic> {
    let mut problem = None;
    for server in servers.iter().filter(|_| trunk.uses_tls()) {
        if let Ok(Ok(stream)) = timeout(CONNECT_WITHIN, TcpStream::connect(server.address)).await {
            let opened = timeout(CONNECT_WITHIN, TlsClient::of(trunk).connect(stream)).await;
            let error = opened.unwrap_or_else(|late| Err(late.into())).err()?;
            return Some(trunk_encryption_failed(explain(&error)));
        }
        problem = Some(trunk_server_unreachable(server.address));
    }
    problem
}

/// None if the trunk does not register.
async fn check_account(node: &Node, trunk: &Trunk, servers: &[Hop]) -> Option<Step> {
    trunk.registers?;
    let Some(station) = from(node) else { return Some(Err(trunk_no_sip_address())) };
    for server in servers {
        if let Some(step) = fetch_bindings(node, trunk, &station, *server).await {
            return Some(step);
        }
    }
    Some(Err(trunk_register_unanswered()))
}

/// None if the server does not answer. Each challenge is answered once, because providers lock accounts that keep trying.
async fn fetch_bindings(node: &Node, trunk: &Trunk, station: &Station, to: Hop) -> Option<Step> {
    let Hop { transport, address: remote } = to;
    let peer = Peer { transport, remote, local: station.facing(remote), connection: None };
    let sent_by: SocketAddr = station.toward(&peer).host.parse().ok()?;
    let Some(account) = trunk.account() else { return Some(Err(trunk_account_missing())) };
    let (account, method, uri) = (NameAddr::new(&account), &Method::Register, &trunk.address);
    let call_id = format!("{:032x}", rand::random::<u128>());
    let mut headers =
        Vec::from_iter(proxy_route(trunk).into_iter().map(|of| (HeaderName::Route, of)));
    let mut challenged: Vec<u16> = Vec::new();
    loop {
        let cseq = challenged.len() as u32 + 1;
        let mut request = RequestBuilder::new(RequestParts {
            method,
            uri,
            via: &Via::new(transport, sent_by, &format!("z9hG4bK{call_id}{cseq}")),
            from: &account.with_tag(&call_id),
            to: &account,
            call_id: &call_id,
            cseq,
        });
        for (name, value) in headers.clone() {
            request = request.header(name, value);
        }
        let bytes = request.build().to_bytes();
        let response = ask(node, &peer, (&call_id, cseq), bytes).await?.ok()?;
        let status = response.status();
        let refused = trunk_account_refused(status, tidied(&response.reason()));
        let credentials = match (status, &trunk.credentials) {
            (200..=299, _) => return Some(Ok(trunk_account_accepted())),
            (403, _) if !challenged.is_empty() => return Some(Err(trunk_account_wrong())),
            _ if challenged.contains(&status) => return Some(Err(trunk_account_wrong())),
            (401 | 407, None) => return Some(Err(trunk_account_missing())),
            (401 | 407, Some(credentials)) => credentials,
            _ => return Some(Err(refused)),
        };
        let Ok(answers) = auth::respond(&response, credentials, method, uri, &call_id) else {
            return Some(Err(refused));
        };
        headers.extend(answers);
        challenged.push(status);
    }
}
