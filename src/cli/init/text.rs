//! The configuration of a first node, and of one more that has the others' text.

use std::net::{IpAddr, SocketAddr};
use std::path::Path;

use anyhow::Context as _;
use rand::distr::{Alphanumeric, SampleString as _};
use tandem_http::routes::cluster::invitation::Welcome;
use tandem_settings::address::machine;
use tandem_settings::config::sections::{Member, MemberRole};
use tandem_settings::config::types::Secret;
use tandem_settings::passwords::hash as hash_password;
use toml_edit::{Array, ArrayOfTables, DocumentMut, Item, Table, value};

use super::place::Place;

/// The file of the cluster's secret.
pub(super) const SECRET: &str = "cluster.secret";

/// The ports of a node.
pub(super) const HTTP: u16 = 8080;
const SIP: u16 = 5060;
const CLUSTER: u16 = 7000;

/// A complete call centre, of which a first node gets all but the people and the way out.
const EXAMPLE: &str = include_str!("../../../config/node.toml");
const FIRST_PART: &str = "# What callers dial.";
const PEOPLE: &str = "# A phone registers as ana";

/// Characters of a password that is drawn: 71 bits.
const PASSWORD_LENGTH: usize = 12;

/// Of the people that a first node has.
pub(super) struct Passwords {
    pub(super) admin: String,
    pub(super) ana: String,
}

impl Passwords {
    pub(super) fn drawn() -> Self {
        let draw = || Alphanumeric.sample_string(&mut rand::rng(), PASSWORD_LENGTH);
        Self { admin: draw(), ana: draw() }
    }
}

/// A new secret of a cluster.
pub(super) fn secret() -> String {
    format!("{}\n", Alphanumeric.sample_string(&mut rand::rng(), 43))
}

/// The addresses of a new node.
#[derive(Clone, Copy, Debug)]
pub(super) struct Addresses {
    pub(super) ip: IpAddr,
    /// Whether the node listens only at `ip`.
    pub(super) is_fixed: bool,
    pub(super) service: Option<IpAddr>,
}

pub(super) fn first(
    Addresses { ip, is_fixed, service }: Addresses,
    place: &Place,
    data: &Path,
    passwords: &Passwords,
) -> anyhow::Result<String> {
    let at = |ip, port| SocketAddr::new(ip, port).to_string();
    let listen = if is_fixed { ip } else { everywhere(ip) };
    let sip = at(service.unwrap_or(listen), SIP);
    let takeover = takeover(ip, service)?;
    let centre = sample_centre()?;
    let hash = |password: &str| hash_password(&Secret::new(password));
    Ok(format!(
        r#"# Written by `tandem init`. Set up the centre in the browser, under Admin: HTTPS, the country, people, trunks and numbers.
# The sample objects below apply only until the first change there.
# This file is for the machine's own settings: see docs/reference/configuration.md. After a change, run `tandem check`
# and `systemctl restart tandem`.

[node]
id = 1
data = {data:?}

# Where administrators may store backups. Add a folder on another disk or machine.
[backups]
folders = [{backups:?}]

[sip]
udp = ["{sip}"]
tcp = ["{sip}"]
{advertised}# Unknown addresses do not even reach queues and flows: docs/operate/fraud.md.
require_authentication = true

# This address also serves HTTPS, once that is turned on in the browser: docs/administer/https.md.
[http]
listen = "{http}"

# Where the other nodes reach this one. Open this port only to them. 0.0.0.0 stands for the machine's current addresses.
[cluster]
listen = "{cluster}"
secret_file = "{SECRET}"

[[cluster.member]]
id = 1
address = "{own_cluster}"
http = "{own_http}"
{site}
# The first sign-in opens the guided setup.
[centre]
setting_up = true

# How calls go on at another node when this one dies.
[takeover]
{takeover}
{FIRST_PART}{centre}# A phone registers as ana with phone_password. At first, her password for the desk is the same.

[[agent]]
id = "ana"
name = "Ana"
password_hash = "{ana_hash}"
phone_password = "{ana}"
queues = ["sales", "support"]
answers_on = "phone"

[[agent]]
id = "admin"
name = "Administrator"
password_hash = "{admin_hash}"
role = "administrator"
"#,
        backups = backups_beside(data),
        http = at(everywhere(ip), HTTP),
        site = place.site.as_ref().map(|site| format!("site = \"{site}\"\n")).unwrap_or_default(),
        advertised = place.public_address.map(advertised).unwrap_or_default(),
        own_http = place.endpoint(listen, HTTP),
        own_cluster = place.endpoint(listen, CLUSTER),
        cluster = at(listen, CLUSTER),
        ana = passwords.ana,
        ana_hash = hash(&passwords.ana),
        admin_hash = hash(&passwords.admin),
    ))
}

fn sample_centre() -> anyhow::Result<&'static str> {
    let (_, centre) = EXAMPLE.split_once(FIRST_PART).context("the example has no numbers")?;
    Ok(centre.split_once(PEOPLE).context("the example has no people")?.0)
}

fn advertised(public: IpAddr) -> String {
    format!("# Phones and providers outside are told this address.\nadvertised = \"{public}\"\n")
}

/// Programs of the machine ask at 127.0.0.1. On loopback several nodes share a port.
fn everywhere(ip: IpAddr) -> IpAddr {
    match ip {
        _ if ip.is_loopback() => ip,
        IpAddr::V4(_) => std::net::Ipv4Addr::UNSPECIFIED.into(),
        IpAddr::V6(_) => std::net::Ipv6Addr::UNSPECIFIED.into(),
    }
}

fn takeover(ip: IpAddr, service: Option<IpAddr>) -> anyhow::Result<String> {
    if service.is_some() {
        let interface = machine::interface_of(ip);
        let interface = interface.with_context(|| format!("this machine has no address {ip}"))?;
        return Ok(format!("mode = \"interface\"\ninterface = \"{interface}\"\n"));
    }
    Ok(format!("mode = {:?}\n", if ip.is_loopback() { "loopback" } else { "reinvite" }))
}

/// The text of the node that was asked, for one at `ip`: its own number and addresses, and itself among the members.
/// What only that node has is left out, and named.
pub(super) fn further(
    welcome: &Welcome,
    Addresses { ip, is_fixed, service }: Addresses,
    place: &Place,
    data: &Path,
) -> anyhow::Result<(String, Member, Vec<&'static str>)> {
    let mut text: DocumentMut = welcome.text.parse().context("its configuration is no TOML")?;
    let listen: SocketAddr = text["cluster"]["listen"].as_str().unwrap_or_default().parse()?;
    let number = i64::from(welcome.node);
    set(&mut text, "node", "id", value(number));
    set_data(&mut text, data);
    let own = if is_fixed || place.name.is_none() { ip } else { everywhere(ip) };
    let mut gone = relocate(&mut text, listen.ip(), own, service);
    if is_fixed {
        set(&mut text, "cluster", "listen", value(SocketAddr::new(ip, listen.port()).to_string()));
    }
    if let Some(public) = place.public_address {
        set(&mut text, "sip", "advertised", value(public.to_string()));
        gone.retain(|key| *key != "[sip] advertised");
    }
    if text.get("takeover").and_then(|takeover| takeover.get("interface")).is_some() {
        service.context(
            "the nodes of this cluster have service addresses: give a free one with \
             --service-address",
        )?;
        let interface = machine::interface_of(ip);
        text["takeover"]["interface"] =
            value(interface.with_context(|| format!("this machine has no address {ip}"))?);
    }
    text["cluster"]["join"] = value(true);
    let http = text.get("http").and_then(|http| http.get("listen")).and_then(Item::as_str);
    let http: Option<SocketAddr> = http.and_then(|http| http.parse().ok());
    let http = http.map_or(HTTP, |http| http.port());
    let itself = Member {
        id: number.try_into().map_err(|_| anyhow::anyhow!("{number} is no number of a node"))?,
        address: place.endpoint(ip, listen.port()),
        http: Some(place.endpoint(ip, http)),
        site: place.site.clone(),
        role: place.role(),
    };
    let mut members = ArrayOfTables::new();
    welcome.members.iter().chain([&itself]).for_each(|known| members.push(member(known)));
    text["cluster"]["member"] = Item::ArrayOfTables(members);
    Ok((text.to_string(), itself, gone))
}

/// The default folder for backups. It is outside the data folder, which a restore replaces.
fn backups_beside(data: &Path) -> String {
    format!("{}-backups", data.components().as_path().display())
}

/// Sets the data folder. The default folder for backups moves with it, and an operator's own folders stay.
pub(super) fn set_data(text: &mut DocumentMut, data: &Path) {
    let before = text.get("node").and_then(|node| node.get("data")?.as_str());
    let before = before.map(|data| backups_beside(Path::new(data)));
    let backups = text.get_mut("backups").and_then(Item::as_table_like_mut);
    if let Some(folders) = backups.and_then(|table| table.get_mut("folders")?.as_array_mut()) {
        for folder in folders.iter_mut().filter(|folder| folder.as_str() == before.as_deref()) {
            *folder = backups_beside(data).into();
        }
    }
    set(text, "node", "data", value(data.display().to_string()));
}

/// Sets a key, and adds its section if there is none.
pub(super) fn set(text: &mut DocumentMut, section: &str, key: &str, item: Item) {
    text.entry(section).or_insert_with(toml_edit::table)[key] = item;
}

/// Removes a key; whether it was there.
pub(super) fn unset(text: &mut DocumentMut, section: &str, key: &str) -> bool {
    text.get_mut(section).and_then(|section| section.as_table_like_mut()?.remove(key)).is_some()
}

/// Makes the file of the machine at `before` listen at `ip`, and phones reach it at `service`. Removes the
/// addresses that cannot be guessed, and returns their keys.
pub(super) fn relocate(
    text: &mut DocumentMut,
    before: IpAddr,
    ip: IpAddr,
    service: Option<IpAddr>,
) -> Vec<&'static str> {
    for (section, key) in [
        ("sip", "udp"),
        ("sip", "tcp"),
        ("http", "listen"),
        ("https", "redirect"),
        ("cluster", "listen"),
    ] {
        let table = text.get_mut(section).and_then(Item::as_table_like_mut);
        if let Some(item) = table.and_then(|table| table.get_mut(key)) {
            moves(item, service.filter(|_| section == "sip").unwrap_or(ip), before);
        }
    }
    let own = [
        ("node", "url", "[node] url"),
        ("sip", "advertised", "[sip] advertised"),
        ("media", "address", "[media] address"),
        ("browser_phone", "address", "[browser_phone] address"),
    ];
    let gone = own.into_iter().filter(|(section, key, _)| unset(text, section, key));
    gone.map(|(_, _, name)| name).collect()
}

/// Addresses of the machine before become this one's; those that stand for all stay.
fn moves(item: &mut Item, own: IpAddr, before: IpAddr) {
    let moved = |text: &str| {
        let at: SocketAddr = text.parse().ok()?;
        let stays = at.ip().is_unspecified() || (at.ip().is_loopback() && !before.is_loopback());
        (!stays).then(|| SocketAddr::new(own, at.port()).to_string())
    };
    if let Some(new) = item.as_str().and_then(moved) {
        *item = value(new);
    } else if let Some(list) = item.as_array_mut() {
        let all = list.iter().filter_map(toml_edit::Value::as_str);
        let mut new: Vec<String> =
            all.map(|at| moved(at).unwrap_or_else(|| at.to_owned())).collect();
        new.dedup();
        *list = new.into_iter().collect::<Array>();
    }
}

pub(super) fn member(of: &Member) -> Table {
    let mut table = Table::new();
    table["id"] = value(i64::from(of.id.get()));
    table["address"] = value(of.address.to_string());
    if let Some(http) = &of.http {
        table["http"] = value(http.to_string());
    }
    if let Some(site) = &of.site {
        table["site"] = value(site.as_str());
    }
    if of.role == MemberRole::Witness {
        table["role"] = value("witness");
    }
    table
}

#[cfg(test)]
pub(super) mod tests {
    use tandem_settings::address::names::Advertised;
    use tandem_settings::config::Config;

    use super::*;

    const ONE: &str = "10.0.0.1";

    pub(in super::super) fn parsed(text: &str) -> Config {
        let folder = tempfile::tempdir().unwrap();
        std::fs::write(folder.path().join(SECRET), secret()).unwrap();
        Config::parse(text, &folder.path().join("node.toml")).unwrap()
    }

    fn fixed(ip: &str) -> Addresses {
        Addresses { ip: ip.parse().unwrap(), is_fixed: true, service: None }
    }

    #[test]
    fn a_name_and_a_public_address_are_written_and_no_address_of_the_machine() {
        let public_address = "203.0.113.7".parse().ok();
        let place = Place { name: Some("node1".into()), public_address, ..Place::default() };
        let addresses = Addresses { is_fixed: false, ..fixed(ONE) };
        let text = first(addresses, &place, Path::new("/data"), &Passwords::drawn()).unwrap();
        assert!(!text.contains(ONE), "{text}");
        let config = parsed(&text);
        assert_eq!(config.cluster.member[0].address.to_string(), "node1:7000");
        assert_eq!(config.sip.advertised, public_address.map(Advertised::One));
    }

    pub(in super::super) fn one() -> String {
        let passwords = Passwords::drawn();
        let place = Place { site: "north".parse().ok(), ..Place::default() };
        first(fixed(ONE), &place, Path::new("/var/lib/tandem"), &passwords).unwrap()
    }

    #[test]
    fn a_first_node_can_be_called_and_joined() {
        let config = parsed(&one());
        assert_eq!(config.cluster.member.len(), 1);
        assert_eq!(config.location(&[]).site.as_deref(), Some("north"));
        assert!(config.number.iter().any(|entry| entry.number.as_str() == "1000"));
        let of_trunks = &config.call_limits()[&tandem_center::fraud::Scope::Trunk.account("")];
        assert!(
            of_trunks.closes_international
                && of_trunks.closes_premium
                && of_trunks.minutes.is_some()
        );
        assert_eq!(config.directory(Default::default()).refuses("anonymous"), None);
        assert_eq!(config.sip.require_authentication, Some(true));
        assert!(config.trunk.is_empty() && config.agent.len() == 2);
        assert!(config.agent.iter().all(|agent| agent.password.is_none()));
        assert!(config.http.strong_passwords);
        let (a, b) = (Passwords::drawn(), Passwords::drawn());
        assert!(a.admin != a.ana && a.admin != b.admin && secret() != secret());
    }

    #[test]
    fn a_further_node_has_the_same_but_its_number_and_addresses() {
        let text = one().replace("[http]", "advertised = \"198.51.100.7\"\n[http]");
        let members = parsed(&text).cluster.member;
        let welcome = Welcome {
            node: 4,
            text,
            files: Default::default(),
            left_out: Vec::new(),
            members,
            token: String::new(),
            certificate: None,
        };
        let (text, itself, gone) =
            further(&welcome, fixed("10.0.0.4"), &Place::default(), Path::new("/srv/tandem"))
                .unwrap();
        let config = parsed(&text);
        assert_eq!(config.node.data, Path::new("/srv/tandem"));
        assert_eq!(config.backups.folders, ["/srv/tandem-backups"]);
        assert_eq!((config.node.id.get(), config.cluster.join), (4, true));
        assert_eq!(config.sip.udp, ["10.0.0.4:5060".parse().unwrap()]);
        assert_eq!(config.http.listen, "0.0.0.0:8080".parse().unwrap());
        assert_eq!(config.cluster.listen, itself.address.socket());
        assert_eq!(itself.http, Some("10.0.0.4:8080".parse().unwrap()));
        assert_eq!(config.cluster.member.len(), 2);
        assert_eq!(gone, ["[sip] advertised"]);
        assert!(config.sip.advertised.is_none());
    }
}
