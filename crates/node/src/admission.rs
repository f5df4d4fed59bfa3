//! Who may call, and warnings about who is let in or kept out.
//!
//! An unknown address gets the same challenge for every number that it may not call, so that reveals neither phones nor
//! numbers. A provider that calls from an unlisted address cannot answer it, so such calls are shown to administrators.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use sha2::{Digest as _, Sha256};
use tandem_center::AgentId;
use tandem_center::directory::Screening;
use tandem_settings::clock::unix_ms;
use tandem_settings::config::Config;
use tandem_settings::config::entries::ScreenAction;
use tandem_sip::auth::{Credentials, Secret};
use tandem_sip::wire::{Peer, Request, Response};

use crate::actors::sip_transport::tag_of;
use crate::advice::Advice;
use crate::node::Node;
use crate::own_numbers;

/// The user of calls from a web chat. No phone can have this name.
const VISITOR: &str = "(visitor)";

/// Before an agent's id, it makes the user of an emergency call from their browser. No phone can have such a name.
pub(crate) const BROWSER_PREFIX: &str = "(browser)";

/// The first format version whose calls remember that they came from an unknown address.
pub(crate) const MARKS_STRANGERS: u8 = 7;

/// Refused addresses that are kept, and for how long. A further one replaces the oldest.
const REFUSED_MAX: usize = 8;
const REFUSED_FOR: Duration = Duration::from_secs(86_400);

/// How an INVITE without credentials is treated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Admission {
    /// It may call every number.
    Known,
    /// It may reach queues and flows.
    Stranger,
    /// It is asked for a password.
    Challenge,
}

/// The unknown addresses that have called our numbers.
#[derive(Debug, Default)]
pub(crate) struct UnknownCallers {
    refused: RecentCallers,
    admitted: RecentCallers,
}

impl UnknownCallers {
    fn forget(&self, ip: IpAddr) {
        self.refused.recent().remove(&ip);
        self.admitted.recent().remove(&ip);
    }

    pub(crate) fn advice(&self) -> impl Iterator<Item = Advice> + use<> {
        let refused = self.refused.listed().map(|(calls, ips)| advice_callers_refused(calls, ips));
        let admitted =
            self.admitted.listed().map(|(calls, ips)| advice_callers_unknown(calls, ips));
        refused.into_iter().chain(admitted).map(|found| Advice::new("[[trunk]] sources", found))
    }
}

/// When each address last called one of our numbers, and which one.
#[derive(Debug, Default)]
struct RecentCallers(Mutex<BTreeMap<IpAddr, (Instant, String)>>);

impl RecentCallers {
    fn recent(&self) -> MutexGuard<'_, BTreeMap<IpAddr, (Instant, String)>> {
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        all.retain(|_, (at, _)| at.elapsed() < REFUSED_FOR);
        all
    }

    fn note(&self, ip: IpAddr, called: &str) {
        let mut all = self.recent();
        all.insert(ip, (Instant::now(), called.to_owned()));
        let oldest = all.iter().min_by_key(|(_, (at, _))| *at).map(|(ip, _)| *ip);
        if let Some(oldest) = oldest.filter(|_| all.len() > REFUSED_MAX) {
            all.remove(&oldest);
        }
    }

    /// The calls, and their addresses alone.
    fn listed(&self) -> Option<(String, String)> {
        let recent = self.recent();
        let calls = Vec::from_iter(recent.iter().map(|(ip, (_, to))| format!("{ip} to {to}")));
        let addresses = Vec::from_iter(recent.keys().map(ToString::to_string));
        (!calls.is_empty()).then(|| (calls.join(", "), addresses.join(", ")))
    }
}

impl Node {
    /// With this header the gateway asks for a challenge, so that a web visitor does not count as an unknown address.
    pub const VISITOR_HEADER: &str = "X-Tandem-Visitor";

    /// What this node's own gateway authenticates with when a web visitor calls.
    #[must_use]
    pub fn visitor_credentials(&self) -> Credentials {
        self.gateway_credentials(VISITOR.to_owned())
    }

    /// The same when an agent's browser dials an emergency number.
    #[must_use]
    pub fn browser_credentials(&self, agent: &AgentId) -> Credentials {
        self.gateway_credentials(format!("{BROWSER_PREFIX}{agent}"))
    }

    fn gateway_credentials(&self, username: String) -> Credentials {
        let hash = Sha256::new().chain_update(&username).chain_update(self.nonce_key).finalize();
        Credentials { username, password: hex::encode(hash) }
    }

    /// The trunk whose server this peer is. One that lists no sources calls from the servers that we call.
    pub(crate) fn trunk_by_server(&self, peer: &Peer) -> Option<std::sync::Arc<str>> {
        if self.config.sip.require_authentication == Some(false) {
            return None;
        }
        let (in_force, ip) = (self.in_force(), peer.remote.ip().to_canonical());
        let unlisted = in_force.routes.trunks().filter(|trunk| trunk.sources.is_empty());
        let found = unlisted.filter_map(|trunk| {
            let servers = in_force.routes.servers(trunk, None).ok()?;
            let on_host = servers.iter().filter(|hop| hop.address.ip() == ip);
            let has_other_port =
                on_host.map(|hop| hop.address.port() != peer.remote.port()).min()?;
            Some((has_other_port, trunk.name.clone()))
        });
        found.min().map(|(_, name)| name)
    }

    /// What this caller may do without a password. `is_phone`: the INVITE comes from the phone that it names.
    pub(crate) fn admission(
        &self,
        (invite, peer): (&Request, &Peer),
        called: &str,
        is_phone: bool,
    ) -> Admission {
        let setting = self.config.sip.require_authentication;
        if setting == Some(false) {
            return Admission::Known;
        }
        let (in_force, ip) = (self.in_force(), peer.remote.ip().to_canonical());
        let is_trunk = crate::trunks::Brought::by(&in_force, invite, peer.remote).trunk.is_some()
            || self.trunk_by_server(peer).is_some();
        if is_trunk {
            self.unknown_callers.forget(ip);
            return Admission::Known;
        }
        // A configured device without a password has only its address to show.
        if is_phone && (setting.is_none() || !self.names_a_phone(invite)) {
            return Admission::Known;
        }
        let is_open = setting.is_none()
            && !self.can_authenticate(invite, peer)
            && self.replica.read_local(|machine| {
                let (center, directory) = (machine.center(), machine.center().directory());
                let ours = own_numbers::as_configured(directory, called);
                center.admits_stranger(ours.as_deref().unwrap_or(called))
            });
        if !is_open {
            return Admission::Challenge;
        }
        self.unknown_callers.admitted.note(ip, called);
        Admission::Stranger
    }

    /// Whether it comes from our gateway for web visitors, or from a shared phone at which nobody is signed in.
    fn can_authenticate(&self, invite: &Request, peer: &Peer) -> bool {
        let user = invite.from().uri().user_unescaped().unwrap_or_default();
        let phone = AgentId::parse(&String::from_utf8_lossy(&user)).ok();
        let bindings = phone.and_then(|phone| self.registrations(&phone)).map(|of| of.bindings);
        invite.header_named(Self::VISITOR_HEADER).is_some()
            || bindings
                .into_iter()
                .flatten()
                .any(|bound| bound.peer.remote.ip() == peer.remote.ip())
    }

    /// The user whose password an INVITE carries, or the challenge.
    pub(crate) fn authenticate(
        &self,
        invite: &Request,
        peer: &Peer,
        called: &str,
    ) -> Result<String, Box<Response>> {
        let (in_force, now, ip) = (self.in_force(), unix_ms(), peer.remote.ip().to_canonical());
        let password = |user: &str| {
            let is_gateway = user == VISITOR || user.starts_with(BROWSER_PREFIX);
            let of_gateway = is_gateway.then(|| self.gateway_credentials(user.to_owned()).password);
            of_gateway.or_else(|| in_force.phones.get(user).cloned()).map(Secret::Password)
        };
        let mut authenticator = self.dial_out.lock().unwrap_or_else(PoisonError::into_inner);
        let user = authenticator.verify(invite, now, password);
        let user =
            user.map_err(|why| Box::new(authenticator.deny(invite, why, now, &tag_of(invite))));
        drop(authenticator);
        let is_ours = || {
            in_force.dial_plan.route_of(called).is_some()
                || own_numbers::as_configured(&in_force.dial_plan, called).is_some()
        };
        if user.is_ok() {
            self.unknown_callers.forget(ip);
        } else if !self.names_a_phone(invite) && is_ours() {
            self.unknown_callers.refused.note(ip, called);
        }
        user
    }

    /// Whether From names a phone that has a password.
    fn names_a_phone(&self, invite: &Request) -> bool {
        let user = invite.from().uri().user_unescaped().unwrap_or_default();
        self.in_force().phones.contains_key(&*String::from_utf8_lossy(&user))
    }
}

/// Settings that let strangers in, or keep customers out.
pub(crate) fn advice(config: &Config) -> Vec<Advice> {
    let mut found = Vec::new();
    let is_reachable = config.sip.listens().iter().any(|at| !at.ip().is_loopback());
    if is_reachable && config.sip.require_authentication == Some(false) && !config.is_witness() {
        found.push(Advice::new("[sip] require_authentication", advice_strangers_admitted()));
    }
    let refuses_hidden = config.screen.iter().any(|entry| {
        entry.pattern.as_str() == "anonymous"
            && entry.action == ScreenAction::Deny
            && entry.status.get() == Screening::STATUS_DEFAULT
    });
    if refuses_hidden {
        found.push(Advice::new("[[screen]]", advice_anonymous_refused()));
    }
    found
}

tandem_center::diagnostics! {
    advice_callers_refused(calls, addresses):
        "calls from unknown addresses were refused in the last 24 hours: {calls}. If your provider confirms that an address is theirs, add it to the trunk's allowed IP addresses",
        "过去 24 小时内拒绝了来自未知地址的呼叫：{addresses}。如果运营商确认是其地址，请加入中继允许的 IP 地址";
    advice_callers_unknown(calls, addresses):
        "calls came from unknown addresses in the last 24 hours: {calls}. They reach queues and flows, but no extension and no outside number. If your provider confirms that an address is theirs, add it to the trunk's allowed IP addresses",
        "过去 24 小时内有来自未知地址的呼叫：{addresses}。这些呼叫只能进入队列和流程，不能转到分机或外线。如果运营商确认是其地址，请加入中继允许的 IP 地址";
    advice_strangers_admitted():
        "anybody who reaches this node can ring its extensions, and cause paid calls through numbers that lead outside. List your providers' addresses in their trunks' sources, then remove this key from each node's file (docs/operate/fraud.md)",
        "任何能访问本节点的人都可以呼叫分机，或通过转外线的号码产生话费。请先在中继中填写运营商的地址，再请运维人员删除 `[sip] require_authentication = false`";
    advice_anonymous_refused():
        "callers who hide their number are refused without a reason. Remove the entry for anonymous callers, or set its status to 433, which tells their network why",
        "隐藏号码的来电会被直接拒绝，且不说明原因。请删除匿名来电的规则，或将其状态码设为 433";
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn settings_that_let_strangers_in_or_keep_customers_out_get_warnings() {
        let keys = |sip: &str, screen: &str| {
            let text = format!(
                "[sip]\nudp = ['192.0.2.1:5060']\ntcp = []\n{sip}\n\
                 [[screen]]\npattern = 'anonymous'\naction = 'deny'\n{screen}"
            );
            let config = Config::parse(&text, std::path::Path::new("node.toml")).unwrap();
            Vec::from_iter(advice(&config).iter().map(|advice| advice.key))
        };
        assert_eq!(
            keys("require_authentication = false", ""),
            ["[sip] require_authentication", "[[screen]]"]
        );
        assert_eq!(keys("", "status = 433"), [""; 0]);
        assert_eq!(advice(&Config::built_in()), []);
    }

    #[test]
    fn only_the_latest_refused_addresses_are_kept() {
        let refused = RecentCallers::default();
        (1..=20).for_each(|host| refused.note([192, 0, 2, host].into(), "1000"));
        assert_eq!(refused.recent().len(), REFUSED_MAX);
        assert!(refused.listed().unwrap().0.contains("192.0.2.20 to 1000"));
    }
}
