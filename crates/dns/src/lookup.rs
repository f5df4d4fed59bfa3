//! Where a SIP URI leads (RFC 3263 §4), by the hosts file, by DNS, and by whatever else the system knows.
//!
//! Owns the questions and what their answers mean. Keeps none of them: see [`super::names`]. May take as
//! long as servers let it wait, so nothing but the keeper of names waits for it.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, ToSocketAddrs as _};
use std::path::PathBuf;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant, SystemTime};

use hickory_resolver::TokioResolver;
use hickory_resolver::config::{ConnectionConfig, NameServerConfig, ResolverConfig, ResolverOpts};
use hickory_resolver::net::runtime::TokioRuntimeProvider;
use hickory_resolver::proto::rr::rdata::{NAPTR, SRV};
use hickory_resolver::proto::rr::{RData, RecordType};
use tandem_sip::wire::{Transport, Uri};
use tokio::sync::Semaphore;
use tokio::task::JoinSet;

use super::servers::{Hop, Server};

/// How long one question is asked, again and to the next server included. Routers in homes answer to
/// addresses and drop what else they are asked: the rest goes on without that.
const QUESTION_WITHIN: Duration = Duration::from_secs(2);

/// When a question is asked again.
const REPEATED_AFTER: Duration = Duration::from_millis(900);

/// Servers of one name that are looked at. Providers have two to six.
const SERVERS_MAX: usize = 16;

/// How long an answer of a file or of the system holds, which say no time.
const HOLDS_UNSAID: Duration = Duration::from_secs(10);

/// How long the addresses of a name hold when its servers were asked for in vain.
const HOLDS_IN_PART: Duration = Duration::from_secs(60);

/// Look-ups by the system itself at a time. Each may keep a thread for as long as it likes.
const SYSTEM_MAX: usize = 4;

/// What a URI says of where it leads.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Wanted {
    host: Box<str>,
    port: Option<u16>,
    transport: Option<Transport>,
}

impl Wanted {
    /// Of a SIP URI.
    pub fn of(uri: &Uri) -> Self {
        let host = uri.host().trim_end_matches('.').to_ascii_lowercase().into();
        let transport = uri.transport();
        Self { host, port: uri.port(), transport }
    }

    /// The addresses of a host, whatever is there. The port is left to who asks.
    pub fn host_alone(host: &str) -> Self {
        let host = host.trim_end_matches('.').to_ascii_lowercase().into();
        Self { host, port: Some(0), transport: None }
    }

    /// Where it leads if that needs no look-up.
    pub fn literal(&self) -> Option<Hop> {
        let ip = self.host.trim_start_matches('[').trim_end_matches(']').parse().ok()?;
        Some(self.at(ip))
    }

    /// The name.
    pub fn host(&self) -> &str {
        &self.host
    }

    fn at(&self, ip: IpAddr) -> Hop {
        let transport = self.transport.unwrap_or(Transport::Udp);
        let port = self.port.unwrap_or(transport.default_port());
        Hop { transport, address: SocketAddr::new(ip, port) }
    }

    /// One server with these addresses, without SRV.
    fn directly(&self, ips: &[IpAddr]) -> Vec<Server> {
        let hops: Vec<_> = ips.iter().map(|ip| self.at(*ip)).collect();
        let server = Server { priority: 0, weight: 0, hops };
        if server.hops.is_empty() { Vec::new() } else { vec![server] }
    }
}

/// What a name leads to, and until when that holds.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Found {
    /// At least one.
    pub(super) servers: Vec<Server>,
    /// By the times to live.
    pub(super) until: Instant,
}

/// Why a name leads nowhere.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Nowhere {
    /// Whoever was asked says so.
    Unknown,
    /// Nobody answers.
    Silence,
}

/// Who is asked.
#[derive(Debug)]
pub struct Dns {
    /// Empty: those of `/etc/resolv.conf`, which may change.
    name_servers: Vec<SocketAddr>,
    hosts: PathBuf,
    /// The last one, and of which state of that file.
    resolver: Mutex<Option<(Option<SystemTime>, Arc<TokioResolver>)>>,
    system: Arc<Semaphore>,
}

const RESOLV_CONF: &str = "/etc/resolv.conf";

/// An answer to one question.
enum Answer<T> {
    These(Vec<T>, Instant),
    None,
    Silence,
}

impl Dns {
    /// These servers, or those of the system; and this file of hosts.
    pub fn new(name_servers: &[SocketAddr], hosts: impl Into<PathBuf>) -> Self {
        let system = Arc::new(Semaphore::new(SYSTEM_MAX));
        let name_servers = name_servers.to_vec();
        Self { name_servers, hosts: hosts.into(), resolver: Mutex::default(), system }
    }

    /// Looks a name up. A port in the URI means that there are no servers to be chosen (RFC 3263 §4.2),
    /// and so does a line in the hosts file.
    pub(super) async fn find(&self, wanted: &Wanted) -> Result<Found, Nowhere> {
        let found = self.listed(&wanted.host).await;
        if !found.is_empty() {
            let until = Instant::now() + HOLDS_UNSAID;
            return Ok(Found { servers: wanted.directly(&found), until });
        }
        let Some(resolver) = self.resolver().await else { return self.by_system(wanted).await };
        let directly = addresses(&resolver, &wanted.host);
        let (servers, directly) = match wanted.port {
            Some(_) => (Answer::None, directly.await),
            None => tokio::join!(servers(&resolver, wanted), directly),
        };
        match (servers, directly) {
            (Answer::These(servers, until), _) => Ok(Found { servers, until }),
            (Answer::None, Answer::These(ips, until)) => {
                Ok(Found { servers: wanted.directly(&ips), until })
            }
            // There may be servers to be chosen, of which nobody says anything now.
            (Answer::Silence, Answer::These(ips, until)) => {
                let until = until.min(Instant::now() + HOLDS_IN_PART);
                Ok(Found { servers: wanted.directly(&ips), until })
            }
            (Answer::None, Answer::None) => self.by_system(wanted).await,
            (Answer::Silence | Answer::None, Answer::Silence | Answer::None) => {
                Err(Nowhere::Silence)
            }
        }
    }

    /// The addresses that the hosts file gives a name. `localhost` needs none (RFC 6761 §6.3).
    async fn listed(&self, host: &str) -> Vec<IpAddr> {
        let text = tokio::fs::read(&self.hosts).await.unwrap_or_default();
        let text = String::from_utf8_lossy(&text);
        let lines = text.lines().filter_map(|line| {
            let mut words = line.split('#').next()?.split_whitespace();
            let ip: IpAddr = words.next()?.parse().ok()?;
            words.any(|name| name.trim_end_matches('.').eq_ignore_ascii_case(host)).then_some(ip)
        });
        let found: Vec<_> = lines.take(SERVERS_MAX).collect();
        if found.is_empty() && (host == "localhost" || host.ends_with(".localhost")) {
            return vec![Ipv4Addr::LOCALHOST.into(), Ipv6Addr::LOCALHOST.into()];
        }
        found
    }

    /// None where the system names no server.
    async fn resolver(&self) -> Option<Arc<TokioResolver>> {
        let changed = match self.name_servers[..] {
            [] => tokio::fs::metadata(RESOLV_CONF).await.and_then(|file| file.modified()).ok(),
            [..] => None,
        };
        let held = self.resolver.lock().unwrap_or_else(PoisonError::into_inner).clone();
        if let Some((_, resolver)) = held.filter(|(of, _)| *of == changed) {
            return Some(resolver);
        }
        let (config, mut options) = if self.name_servers.is_empty() {
            let text = tokio::fs::read(RESOLV_CONF).await.ok()?;
            hickory_resolver::system_conf::parse_resolv_conf(text).ok()?
        } else {
            (asking(&self.name_servers), ResolverOpts::default())
        };
        options.timeout = REPEATED_AFTER;
        options.attempts = 2;
        let builder = TokioResolver::builder_with_config(config, TokioRuntimeProvider::default());
        let resolver = Arc::new(builder.with_options(options).build().ok()?);
        let mut held = self.resolver.lock().unwrap_or_else(PoisonError::into_inner);
        *held = Some((changed, Arc::clone(&resolver)));
        Some(resolver)
    }

    /// What DNS does not know may be in another service of the system (`nsswitch.conf`).
    async fn by_system(&self, wanted: &Wanted) -> Result<Found, Nowhere> {
        let Ok(permit) = Arc::clone(&self.system).try_acquire_owned() else {
            return Err(Nowhere::Silence);
        };
        let host = wanted.host.to_string();
        let found = tokio::task::spawn_blocking(move || {
            let _permit = permit;
            (&*host, 0).to_socket_addrs().map(Iterator::collect::<Vec<_>>)
        });
        let found = found.await.ok().and_then(Result::ok).unwrap_or_default();
        let mut ips: Vec<_> = found.iter().map(SocketAddr::ip).collect();
        ips.dedup();
        match wanted.directly(&ips) {
            servers if servers.is_empty() => Err(Nowhere::Unknown),
            servers => Ok(Found { servers, until: Instant::now() + HOLDS_UNSAID }),
        }
    }
}

fn asking(servers: &[SocketAddr]) -> ResolverConfig {
    let server = |address: &SocketAddr| {
        let mut connections = vec![ConnectionConfig::udp(), ConnectionConfig::tcp()];
        connections.iter_mut().for_each(|connection| connection.port = address.port());
        NameServerConfig::new(address.ip(), true, connections)
    };
    ResolverConfig::from_name_servers(servers.iter().map(server).collect())
}

/// The servers of a domain: by NAPTR where there are such records, else by the names of RFC 3263 §4.1.
async fn servers(resolver: &Arc<TokioResolver>, wanted: &Wanted) -> Answer<Server> {
    let usual = |transport| (service(transport, &wanted.host), transport);
    let ways = match wanted.transport {
        Some(transport) => vec![usual(transport)],
        None => {
            let ways = naptr(resolver, &wanted.host).await;
            let usual = || vec![usual(Transport::Udp), usual(Transport::Tcp)];
            if ways.is_empty() { usual() } else { ways }
        }
    };
    let mut asked = JoinSet::new();
    for (place, (name, transport)) in ways.into_iter().enumerate() {
        let resolver = Arc::clone(resolver);
        asked.spawn(async move { (place, of_service(&resolver, &name, transport).await) });
    }
    let mut answers = asked.join_all().await;
    answers.sort_by_key(|(place, _)| *place);
    let mut all: Option<(Vec<Server>, Instant)> = None;
    let mut is_silent = false;
    for (place, answer) in answers {
        match answer {
            // What comes by a later way is tried when all of the earlier one have failed.
            Answer::These(servers, until) => {
                let (known, least) = all.get_or_insert((Vec::new(), until));
                *least = until.min(*least);
                let behind = |server: Server| Server {
                    priority: server.priority
                        + (u32::try_from(place).unwrap_or(u32::MAX >> 16) << 16),
                    ..server
                };
                known.extend(servers.into_iter().map(behind));
            }
            Answer::Silence => is_silent = true,
            Answer::None => (),
        }
    }
    match all {
        Some((servers, until)) => Answer::These(servers, until),
        None if is_silent => Answer::Silence,
        None => Answer::None,
    }
}

fn service(transport: Transport, host: &str) -> String {
    match transport {
        Transport::Udp | Transport::Sealed => format!("_sip._udp.{host}."),
        Transport::Tcp => format!("_sip._tcp.{host}."),
        Transport::Tls => format!("_sips._tcp.{host}."),
    }
}

/// The services that a domain names for SIP over what is spoken here, in its order (RFC 3403 §4.1).
async fn naptr(resolver: &TokioResolver, host: &str) -> Vec<(String, Transport)> {
    let read = |data: &RData| {
        if let RData::NAPTR(naptr) = data { Some(naptr.clone()) } else { None }
    };
    let Answer::These(mut records, _) =
        ask(resolver, &format!("{host}."), RecordType::NAPTR, read).await
    else {
        return Vec::new();
    };
    records.sort_by_key(|record: &NAPTR| (record.order, record.preference));
    let way = |record: &NAPTR| {
        let transport = match record.services.to_ascii_uppercase().as_slice() {
            b"SIP+D2U" => Transport::Udp,
            b"SIP+D2T" => Transport::Tcp,
            _ => return None,
        };
        record.flags.eq_ignore_ascii_case(b"s").then(|| (record.replacement.to_utf8(), transport))
    };
    records.iter().filter_map(way).take(4).collect()
}

/// The servers of one service, with their addresses.
async fn of_service(
    resolver: &Arc<TokioResolver>,
    name: &str,
    transport: Transport,
) -> Answer<Server> {
    let read = |data: &RData| if let RData::SRV(srv) = data { Some(srv.clone()) } else { None };
    let (records, mut until) = match ask(resolver, name, RecordType::SRV, read).await {
        Answer::These(records, until) => (records, until),
        Answer::None => return Answer::None,
        Answer::Silence => return Answer::Silence,
    };
    let mut asked = JoinSet::new();
    // The root as a target: the service is decidedly not available (RFC 2782).
    for srv in records.into_iter().filter(|srv: &SRV| !srv.target.is_root()).take(SERVERS_MAX) {
        let resolver = Arc::clone(resolver);
        asked.spawn(async move { (addresses(&resolver, &srv.target.to_utf8()).await, srv) });
    }
    let mut servers = Vec::new();
    for (found, srv) in asked.join_all().await {
        let Answer::These(ips, holds) = found else { continue };
        until = until.min(holds);
        let at = |ip: &IpAddr| Hop { transport, address: SocketAddr::new(*ip, srv.port) };
        let hops = ips.iter().map(at).collect();
        servers.push(Server { priority: srv.priority.into(), weight: srv.weight, hops });
    }
    if servers.is_empty() { Answer::Silence } else { Answer::These(servers, until) }
}

/// The addresses of a host, of both kinds: which can be reached depends on who sends.
async fn addresses(resolver: &TokioResolver, host: &str) -> Answer<IpAddr> {
    let read = RData::ip_addr;
    let (four, six) = tokio::join!(
        ask(resolver, host, RecordType::A, read),
        ask(resolver, host, RecordType::AAAA, read)
    );
    match (four, six) {
        (Answer::These(mut four, until), Answer::These(six, also)) => {
            four.extend(six);
            Answer::These(four, until.min(also))
        }
        (Answer::These(these, until), _) | (_, Answer::These(these, until)) => {
            Answer::These(these, until)
        }
        (Answer::None, Answer::None) => Answer::None,
        (Answer::None | Answer::Silence, Answer::None | Answer::Silence) => Answer::Silence,
    }
}

async fn ask<T>(
    resolver: &TokioResolver,
    name: &str,
    kind: RecordType,
    read: impl Fn(&RData) -> Option<T>,
) -> Answer<T> {
    match tokio::time::timeout(QUESTION_WITHIN, resolver.lookup(name, kind)).await {
        Ok(Ok(lookup)) => {
            let these: Vec<T> =
                lookup.answers().iter().filter_map(|record| read(&record.data)).collect();
            if these.is_empty() { Answer::None } else { Answer::These(these, lookup.valid_until()) }
        }
        Ok(Err(error)) if error.is_no_records_found() => Answer::None,
        Ok(Err(_)) | Err(_) => Answer::Silence,
    }
}
