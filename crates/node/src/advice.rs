//! Warnings about silent failures: advertised addresses that peers cannot reach, and caller IDs that providers refuse.
//!
//! `tandem check`, the log and the desk show this advice. It rejects nothing, because it cannot know every network. Each
//! warning says what was found and what to configure.

use std::collections::BTreeMap;
use std::fmt;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::path::Path;
use std::sync::Arc;

use tandem_center::diagnostic::{Diagnostic, Reason};
use tandem_center::flow::{Flow, FlowName};
use tandem_host::service::Features;
use tandem_settings::address::machine::Own;
use tandem_settings::address::network::Reach;
use tandem_settings::address::settings::TakeoverMode;
use tandem_settings::config::Config;
use tandem_settings::config::rights::Rights;
use tandem_settings::config::trunk::Trunk;
use tandem_settings::stations::{ServiceAddress, Station};
use tandem_sip::wire::{Peer, Transport, Uri};

use crate::flows::FlowFolder;
use crate::in_force::around;

/// An unassigned public address (RFC 5737). The address advertised to it is the one advertised to all providers.
const OUTSIDE: IpAddr = IpAddr::V4(Ipv4Addr::new(192, 0, 2, 1));

/// Suffixes of host names that only resolve on private networks (RFC 6762, RFC 8375, and common use).
const OWN_NAMES: [&str; 6] = [".local", ".lan", ".home", ".home.arpa", ".internal", ".intranet"];

/// Marker files that container engines create.
const MARKS_OF_CONTAINERS: [&str; 2] = ["/.dockerenv", "/run/.containerenv"];

/// Providers that refuse calls unless the caller ID is a number of the account: see docs/administer/trunks.md.
const CHECK_CALLER_IDS: [&str; 5] =
    ["twilio.com", "telnyx.com", "telnyx.eu", "telnyx.ca", "sinch.com"];

/// The caller ID in the presets of providers. It is reserved for examples.
const SAMPLE_CALLER_ID: &str = "+12025550100";

/// One warning about the configuration.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Advice {
    /// The configuration key that it concerns.
    pub key: &'static str,
    /// What would happen, and what to configure.
    pub message: String,
    /// Lets the desk translate it.
    reason: Option<Reason>,
}

impl Advice {
    pub(crate) fn new(key: &'static str, Diagnostic { message, reason }: Diagnostic) -> Self {
        debug_assert!(reason.is_some(), "advice is declared in both languages: {message}");
        Self { key, message, reason }
    }
}

impl fmt::Display for Advice {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.key, self.message)
    }
}

/// The warnings about this configuration on a machine with these addresses, such as audio that would not arrive.
#[must_use]
pub fn advice(config: &Config, own: &[Own]) -> Vec<Advice> {
    advice_at_sites(config, own, None)
}

/// `sites` are those that the nodes have reported, if this node runs.
fn advice_at_sites(config: &Config, own: &[Own], sites: Option<&[String]>) -> Vec<Advice> {
    let caller_ids = config.emergency_caller_id_advice(sites).into_iter();
    let is_contained = MARKS_OF_CONTAINERS.iter().any(|mark| Path::new(mark).exists())
        && !has_network_card(Path::new("/sys/class/net"));
    [
        crate::emergency::advice(config),
        caller_ids.map(|message| Advice::new("emergency_caller_id", message)).collect(),
        crate::admission::advice(config),
        crate::retention::advice::of(config),
        advice_in(config, own, is_contained),
    ]
    .concat()
}

/// A container sees a card, real or of a virtual machine, only if it has the machine's network.
fn has_network_card(interfaces: &Path) -> bool {
    let mut interfaces = std::fs::read_dir(interfaces).into_iter().flatten().flatten();
    interfaces.any(|interface| interface.path().join("device").exists())
}

/// Every warning about the configuration in force at this node, for its administrators. It reads files.
#[must_use]
pub fn in_force(node: &crate::node::Node) -> Vec<Diagnostic> {
    let config = &node.in_force().config;
    let own = tandem_settings::address::machine::addresses().unwrap_or_default();
    let sites = node.replica.read_local(|machine| {
        let center = machine.center();
        let sites = center.nodes().filter_map(|(id, _)| center.site_of(id));
        Vec::from_iter(sites.map(ToString::to_string))
    });
    let found = node.unknown_callers.advice().chain(advice_at_sites(config, &own, Some(&sites)));
    let found = found.chain(crate::account_advice::of_sign_ins(node, config));
    let flows = node.replica.read_local(|machine| machine.center().directory().flows.clone());
    let found = found.chain(of_flows(&node.features, config, &flows));
    let found = found.chain(invalid_flow_files(node));
    let found =
        found.map(|advice| Diagnostic { message: advice.to_string(), reason: advice.reason });
    let found = found.chain(node.version_hold_warning()).chain(node.trial_warning());
    let found =
        found.chain(config.fraud_advice()).chain(crate::machine_requirements::diagnostics(config));
    found.map(|warning| with_names(config, warning)).collect()
}

/// The warnings about these flows. Publishing refuses a new broken reference, but a flow from a node's folder or from an
/// earlier release must keep answering its calls.
#[must_use]
pub fn of_flows(
    features: &Features,
    config: &Config,
    flows: &BTreeMap<FlowName, Arc<str>>,
) -> Vec<Advice> {
    let mut found = Vec::new();
    for flow in flows.iter().filter_map(|(name, text)| Flow::parse(name, text).ok()) {
        found.extend(crate::secret_input::advice(&flow));
        for (step, mut problem) in features.broken_references(&flow, config) {
            problem.message = format!("in flow {}, {}", flow.name, problem.message);
            let params = problem.reason.iter_mut().flat_map(|reason| &mut reason.params);
            for (_, value) in params.filter(|(param, _)| *param == "step") {
                *value = format!("{}/{step}", flow.name);
            }
            found.push(Advice::new("flows", problem));
        }
    }
    found
}

/// Only while the files are in force. The first change at the desk publishes the valid flows, and leaves these behind.
fn invalid_flow_files(node: &crate::node::Node) -> Vec<Advice> {
    let mut folder = FlowFolder::new(node.config.input(&node.config.flows.directory));
    if node.in_force().revision > 0 || folder.look(&around(&node.config, &node.prompts)).is_err() {
        return Vec::new();
    }
    let mut errors = folder.errors();
    errors.dedup_by(|one, before| one.path == before.path);
    let advice = errors.iter().map(|of| advice_flow_file_invalid(of.path.display(), &of.error));
    advice.map(|text| Advice::new("[flows] directory", text)).collect()
}

/// The message keeps the ids of the file, and the parameters get the names that the desk shows.
fn with_names(config: &Config, mut warning: Diagnostic) -> Diagnostic {
    for (param, ids) in warning.reason.iter_mut().flat_map(|reason| &mut reason.params) {
        let name = |id: &str| match *param {
            "trunk" | "other_trunk" | "trunks" => {
                config.trunk.iter().find(|trunk| trunk.name.as_str() == id)?.label.clone()
            }
            "person" | "people" => {
                config.agent.iter().find(|person| person.id.as_str() == id)?.name.clone()
            }
            _ => None,
        };
        let names =
            Vec::from_iter(ids.split(", ").map(|id| name(id).unwrap_or_else(|| id.to_owned())));
        *ids = names.join(", ");
    }
    warning
}

fn advice_in(config: &Config, own: &[Own], is_contained: bool) -> Vec<Advice> {
    let address = ServiceAddress::of_config(config, own);
    let Some(station) = Station::new(None, &address).filter(|_| !config.is_witness()) else {
        return Vec::new();
    };
    let mut found = Vec::new();
    found.extend(missing(config, &station, own));
    found.extend(far_ends(config).into_iter().find_map(|end| unheard(&station, &end)));
    let is_named = config.sip.advertised.is_some();
    if is_contained && !is_named && Reach::of(station.media_ip) == Reach::Site {
        found.push(Advice::new("[sip] advertised", advice_container(station.media_ip)));
    }
    let names = station.ips().into_iter().map(|ip| station.outside(ip));
    if let Some(name) = names.into_iter().find(|name| Reach::of(*name) == Reach::Link) {
        found.push(Advice::new("[sip] udp", advice_link_local(name)));
    }
    found.extend(unstated_scopes(config));
    found.extend(browsers(config, &station));
    found.extend(north_american_prefixes(config));
    found.extend(crate::links::weak_secret(config));
    found.extend(crate::account_advice::passwords(config));
    found.extend(config.trunk.iter().filter_map(caller_id));
    found.extend(config.trunk.iter().filter_map(outside_line));
    found.extend(crate::call_encryption::advice(config));
    found
}

/// Without `shows`, a call shows the agent's id or the number of a forwarded caller.
fn caller_id(trunk: &Trunk) -> Option<Advice> {
    let host = format!(".{}", Uri::parse(trunk.address.as_str().as_bytes()).ok()?.host());
    let checks = |domain: &&str| host.to_ascii_lowercase().ends_with(&format!(".{domain}"));
    let problem = match &trunk.shows {
        Some(shows) if shows.as_str() == SAMPLE_CALLER_ID => advice_sample_caller_id(&trunk.name),
        None if CHECK_CALLER_IDS.iter().any(checks) => advice_no_caller_id(&trunk.name),
        Some(_) | None => return None,
    };
    Some(Advice::new("[[trunk]] shows", problem))
}

/// A 9 is nearly always the digit for an outside line, while a 0 may begin a national number.
fn outside_line(trunk: &Trunk) -> Option<Advice> {
    (trunk.prefix == "9" && !trunk.removes_prefix())
        .then(|| Advice::new("[[trunk]] strip_prefix", advice_outside_line(&trunk.name)))
}

/// In a centre with teams or limited supervisors, seeing everybody should be a decision.
fn unstated_scopes(config: &Config) -> Option<Advice> {
    let rights = Rights::of(config);
    let has_scopes =
        !config.team.is_empty() || rights.people.keys().any(|id| rights.is_limited(id));
    let unstated = config.agent.iter().filter(|of| of.scope.is_none() && config.is_supervisor(of));
    let people = Vec::from_iter(unstated.map(|person| person.id.as_str())).join(", ");
    (has_scopes && !people.is_empty())
        .then(|| Advice::new("[[agent]] scope", advice_unstated_scope(people)))
}

/// Warns of a SIP address that the machine lacks. An address that moves is exempt: it is absent until the node takes it.
fn missing(config: &Config, station: &Station, own: &[Own]) -> Option<Advice> {
    let moves = config.moves_addresses() && config.takeover.mode != TakeoverMode::Reinvite;
    let is_here =
        |ip: &IpAddr| Reach::of(*ip) == Reach::Machine || own.iter().any(|own| own.ip == *ip);
    let ip = station.ips().into_iter().find(|ip| !is_here(ip)).filter(|_| !moves)?;
    let others: Vec<String> = own.iter().map(|own| own.ip.to_string()).collect();
    Some(Advice::new("[sip] udp", advice_address_missing(ip, others.join(", "))))
}

/// A trunk, a number's target or an agent's phone.
struct FarEnd {
    what: String,
    at: IpAddr,
}

/// Trunks come first, because missing audio at a provider affects everybody.
fn far_ends(config: &Config) -> Vec<FarEnd> {
    let trunks = config.trunk.iter().map(|trunk| (format!("trunk {}", trunk.name), &trunk.address));
    let targets = config.number.iter().filter_map(|number| {
        Some((format!("the target of {}", number.number), number.target.as_ref()?))
    });
    let phones = config
        .agent
        .iter()
        .filter_map(|agent| Some((format!("the phone of {}", agent.id), agent.device.as_ref()?)));
    let all = trunks.chain(targets).chain(phones);
    let at = |(what, uri): (String, &tandem_settings::config::types::SipUri)| {
        let uri = Uri::parse(uri.as_str().as_bytes()).ok()?;
        let at = uri.host_ip().or_else(|| is_outside(uri.host()).then_some(OUTSIDE))?;
        Some(FarEnd { what, at })
    };
    all.filter_map(at).collect()
}

/// Whether a host name is public. It is not resolved.
fn is_outside(name: &str) -> bool {
    let name = name.trim_end_matches('.').to_ascii_lowercase();
    name.contains('.') && !OWN_NAMES.iter().any(|end| name.ends_with(end))
}

/// Warns if the media address advertised to this far end is not reachable from its network.
fn unheard(station: &Station, end: &FarEnd) -> Option<Advice> {
    let remote = SocketAddr::new(end.at, 5060);
    let local = station.facing(remote);
    let peer = Peer { transport: Transport::Udp, remote, local, connection: None };
    let told = station.toward(&peer).media_name;
    if Reach::of(told) >= Reach::of(end.at) || told.is_ipv4() != end.at.is_ipv4() {
        return None;
    }
    let what = &end.what;
    let message = match Reach::of(told) {
        Reach::Machine | Reach::Nowhere => advice_audio_to_loopback(what, told),
        Reach::Link | Reach::Site | Reach::Everywhere => advice_audio_to_private(what, told),
    };
    Some(Advice::new("[sip] advertised", message))
}

/// Warns if HTTP listens on loopback: remote browsers can then connect only through a proxy, which does not relay audio.
fn browsers(config: &Config, station: &Station) -> Option<Advice> {
    let listen = config.http.listen;
    let is_local = Reach::of(listen.ip()) == Reach::Machine;
    let is_meant = Reach::of(station.sip.ip()) > Reach::Machine && !config.agent.is_empty();
    (is_local && is_meant).then(|| Advice::new("[http] listen", advice_browser_audio(listen)))
}

fn north_american_prefixes(config: &Config) -> Option<Advice> {
    let rule = config.numbering().rule();
    (rule.country == "1" && rule.international == "00")
        .then(|| Advice::new("[numbering] international_prefix", advice_north_america()))
}

tandem_center::diagnostics! {
    advice_flow_file_invalid(file, error):
        "{file} is not in use as it stands, and a change at the desk would not take it along. Correct it first: {error}",
        "流程文件 {file} 有错误，当前内容未生效，在工作台保存更改时也不会被发布。请先更正：{error}";
    advice_container(ip):
        "this is a container, and {ip} is probably known on its machine only: phones would hear nothing. Give the container the machine's network, or write the machine's address here and publish the ports of SIP and audio under the same numbers",
        "节点运行在容器中，{ip} 可能只有宿主机能访问，话机将听不到声音。请运维人员改用宿主机网络，或在 `[sip] advertised` 中填写宿主机地址并按原端口号映射端口";
    advice_link_local(ip):
        "{ip} holds on one cable only, and is what a machine takes that got no address: phones behind a router hear nothing",
        "{ip} 是服务器未获得地址时使用的链路本地地址，其他网段的话机将听不到声音";
    advice_sample_caller_id(trunk):
        "trunk {trunk} shows the preset's sample number, so its provider may refuse calls. Enter a number of your account, with + and the country code",
        "中继 {trunk} 的主叫号码仍是示例号码，运营商可能拒绝呼叫。请填写您账户下的号码，带 + 和国家代码";
    advice_no_caller_id(trunk):
        "trunk {trunk} has no caller ID, so its provider may refuse calls. Enter a number of your account, with + and the country code",
        "中继 {trunk} 没有主叫号码，运营商可能拒绝呼叫。请填写您账户下的号码，带 + 和国家代码";
    advice_outside_line(trunk):
        "trunk {trunk} keeps the dial prefix 9 in the number, so calls may be refused or reach a wrong number. Turn on strip_prefix. If the other side needs the 9, also set add_prefix = \"9\"",
        "中继 {trunk} 会把出局前缀 9 一并送出，呼叫可能被拒绝或拨错。请设置为去掉前缀；如果对端需要 9，再将其设为添加的前缀";
    advice_unstated_scope(people):
        "these supervisors see everybody's calls and recordings whenever they have no team or queue: {people}. Set their scope to \"limited\" or \"everybody\"",
        "以下人员未分配团队或队列时，可查看所有人的通话和录音：{people}。请明确设置其可见范围";
    advice_address_missing(ip, others):
        "this machine has no address {ip}; it has {others}. What a router or a cloud calls it belongs into advertised",
        "本机没有地址 {ip}，只有 {others}。请运维人员将路由器或云平台的公网地址填入 `[sip] advertised`";
    advice_audio_to_loopback(peer, ip):
        "{peer} would be told to send audio to {ip}, which only this machine reaches: listen on an address of the network, or on all with udp = [\"0.0.0.0:5060\"]",
        "中继或话机会把语音发往 {ip}，但该地址只有本机能访问。请运维人员在 `[sip] udp` 中填写网络地址";
    advice_audio_to_private(peer, ip):
        "{peer} would be told to send audio to {ip}, which is not reached from outside, and would not be heard: write advertised = \"…\" with the address under which your router or cloud is reached",
        "外网的中继或话机会把语音发往内网地址 {ip}，您将听不到对方。请运维人员在 `[sip] advertised` 中填写公网地址";
    advice_browser_audio(address):
        "phones in browsers send their audio to {address} by UDP, past any proxy, and only this machine reaches that",
        "浏览器电话的语音不经代理直接发往 {address}，但该地址只有本机能访问。请运维人员修改 `[http] listen`";
    advice_north_america():
        "numbers may be dialled with 00, which does not work in North America. Write international_prefix = \"011\", national_prefix = \"1\" and national_digits = 10",
        "北美不使用国际冠码 00。请将国际冠码设为 011，国内长途前缀设为 1，国内号码位数设为 10";
}

#[cfg(test)]
mod tests {
    use tandem_settings::address::network::Network;

    use super::*;

    const TRUNK: &str = "[[trunk]]\nname = \"carrier\"\naddress = \"sip:sip.carrier.example\"\n";

    fn own(ips: &[&str]) -> Vec<Own> {
        let own = |text: &&str| {
            let ip = text.parse().unwrap();
            Own { ip, network: Network::around(ip, 24), interface: 1 }
        };
        ips.iter().map(own).collect()
    }

    fn said(text: &str, ips: &[&str], is_contained: bool) -> Vec<String> {
        let config = Config::parse(text, Path::new("node.toml")).unwrap();
        let said = advice_in(&config, &own(ips), is_contained);
        said.iter().map(ToString::to_string).collect()
    }

    #[test]
    fn north_america_needs_its_own_prefixes() {
        let warns = ["", "international_prefix = '011'"].map(|more| {
            let text = format!("[numbering]\ncountry_code = '1'\n{more}");
            said(&text, &[], false).concat().contains("dialled with 00")
        });
        assert_eq!(warns, [true, false]);
    }

    #[test]
    fn a_trunk_that_keeps_the_digit_for_an_outside_line_gets_a_warning() {
        let rewrites = "'9'\nrewrite = [{ pattern = '9.', strip = 1 }]";
        let warns = ["'9'", "'9'\nstrip_prefix = true", "'0'", rewrites].map(|prefix| {
            said(&format!("{TRUNK}prefix = {prefix}"), &[], false)
                .concat()
                .contains("dial prefix 9")
        });
        assert_eq!(warns, [true, false, false, false]);
    }

    #[test]
    fn the_desk_gets_a_trunks_label_instead_of_its_id() {
        let config =
            Config::parse(&format!("{TRUNK}label = '电信'"), Path::new("node.toml")).unwrap();
        let reason = with_names(&config, advice_outside_line("carrier")).reason.unwrap();
        assert_eq!(reason.params, [("trunk", "电信".to_owned())]);
    }

    fn sip(lines: &str) -> String {
        format!("[sip]\ntcp = []\n{lines}\n{TRUNK}")
    }

    #[test]
    fn a_private_address_for_a_provider_is_said_with_what_to_write() {
        let here = ["192.168.1.5"];
        let text = sip("udp = [\"0.0.0.0:5060\"]");
        let silent = said(&text, &here, false);
        assert_eq!(silent.len(), 1, "{silent:?}");
        assert!(silent[0].starts_with("[sip] advertised: trunk carrier"), "{silent:?}");
        assert!(silent[0].contains("audio to 192.168.1.5"), "{silent:?}");
        let good = sip("udp = [\"0.0.0.0:5060\"]\nadvertised = \"203.0.113.7\"");
        assert_eq!(said(&good, &here, false), [""; 0]);
        assert_eq!(said(&text, &["203.0.113.7"], false), [""; 0], "it has a public one");
    }

    #[test]
    fn supervisors_without_a_scope_are_named_where_scopes_are_used() {
        let advice = |keys: &str| {
            let text = format!(
                "queue = [{{ id = 'q' }}]\n\
                 agent = [{{ id = 'sue', role = 'supervisor' }}, {{ id = 'sam', role = 'supervisor'{keys} }}]"
            );
            unstated_scopes(&Config::parse(&text, Path::new("node.toml")).unwrap())
        };
        assert_eq!(advice(""), None);
        assert!(advice(", supervises = ['q']").unwrap().message.contains("queue: sue, sam. Set"));
        assert!(advice(", scope = 'limited'").unwrap().message.contains("queue: sue. Set"));
    }

    #[test]
    fn loopback_a_missing_address_and_a_container_are_said() {
        let local = said(&sip("udp = [\"127.0.0.1:5060\"]"), &["127.0.0.1"], false);
        assert!(local[0].contains("which only this machine reaches"), "{local:?}");
        let cloud = said(&sip("udp = [\"203.0.113.7:5060\"]"), &["10.0.0.5"], false);
        assert!(cloud[0].contains("no address 203.0.113.7; it has 10.0.0.5"), "{cloud:?}");
        let contained = said("[sip]\nudp = [\"0.0.0.0:5060\"]\ntcp = []", &["172.17.0.2"], true);
        assert!(contained[0].contains("this is a container"), "{contained:?}");
        let lost = said("[sip]\nudp = [\"0.0.0.0:5060\"]\ntcp = []", &["169.254.7.7"], false);
        assert!(lost[0].contains("got no address"), "{lost:?}");
    }

    #[test]
    fn a_provider_that_checks_caller_ids_needs_a_number_of_the_account() {
        let advice = |host: &str, shows: &str| {
            let text = sip("udp = [\"203.0.113.7:5060\"]").replace("sip.carrier.example", host);
            said(&(text + shows), &["203.0.113.7"], false).concat()
        };
        for host in ["sip.telnyx.eu", "mine.pstn.frankfurt.twilio.com"] {
            assert!(
                advice(host, "").starts_with("[[trunk]] shows: trunk carrier has no caller ID")
            );
            assert!(
                advice(host, "shows = \"+12025550100\"").contains("the preset's sample number")
            );
            assert_eq!(advice(host, "shows = \"+4930123456\""), "");
        }
        assert_eq!(advice("sip.nottwilio.com", ""), "");
    }

    #[test]
    fn the_built_in_configuration_needs_no_advice() {
        assert_eq!(advice_in(&Config::built_in(), &own(&["127.0.0.1"]), false), []);
    }

    #[test]
    fn a_container_with_a_network_card_has_the_machines_network() {
        let interfaces = tempfile::tempdir().unwrap();
        std::fs::create_dir(interfaces.path().join("eth0")).unwrap();
        assert!(!has_network_card(interfaces.path()));
        std::fs::create_dir_all(interfaces.path().join("ens3/device")).unwrap();
        assert!(has_network_card(interfaces.path()));
    }
}
