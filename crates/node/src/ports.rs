//! Reports ports that another process uses, before a node takes its calls back.
//!
//! Reads this machine's listening sockets from `/proc/net`. It does not open the node's sockets, because a service address may
//! not be here yet. The node skips RTP ports that are in use, so only a program that takes many of them is reported.

use std::collections::BTreeMap;
use std::fmt;
use std::fs;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, TcpListener, UdpSocket};

use anyhow::bail;
use tandem_settings::address::settings::TakeoverMode;
use tandem_settings::config::Config;

/// Ports of the RTP range that one process may use before it is reported. Resolvers and clients pick ephemeral ports there.
const OTHERS_MAX: usize = 20;

/// The state of a TCP socket that listens, in `/proc/net/tcp`.
const LISTENS: &str = "0A";

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Protocol {
    Udp,
    Tcp,
}

/// A socket that the node will open.
struct Wanted {
    key: &'static str,
    protocol: Protocol,
    at: SocketAddr,
}

/// A socket that some process has bound.
struct Taken {
    protocol: Protocol,
    at: SocketAddr,
    inode: String,
}

/// A port that is in use.
struct InUse {
    wanted: Wanted,
    by: Option<String>,
}

impl fmt::Display for InUse {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Wanted { key, protocol, at } = &self.wanted;
        let protocol = match protocol {
            Protocol::Udp => "UDP",
            Protocol::Tcp => "TCP",
        };
        let by = self.by.as_deref().unwrap_or("a process of another user");
        write!(f, "{key}: {protocol} port {} of {} is in use by {by}", at.port(), at.ip())
    }
}

/// Fails if any configured port is in use.
///
/// # Errors
/// Lists each such port, its process, and the configuration key that changes it.
pub fn check(config: &Config) -> anyhow::Result<()> {
    let taken = taken();
    let in_use = in_use(config, &taken);
    if !in_use.is_empty() {
        let lines: Vec<String> = in_use.iter().map(ToString::to_string).collect();
        bail!("{}", lines.join("\n"));
    }
    for (by, ports) in in_range(config, &taken) {
        let (first, last) = (config.media.rtp_port_min.get(), config.media.rtp_port_max.get());
        tracing::warn!(
            "[media] rtp_port_min, rtp_port_max: {by} has {ports} ports between {first} and {last}, \
             which calls do without"
        );
    }
    Ok(())
}

/// The same conflicts as text, except those with a node that runs here.
#[must_use]
pub fn of_others(config: &Config) -> Vec<String> {
    let is_other = |by: &String| !by.starts_with("tandem ");
    let in_use = in_use(config, &taken()).into_iter();
    in_use
        .filter(|port| port.by.as_ref().is_some_and(is_other))
        .map(|port| port.to_string())
        .collect()
}

fn in_use(config: &Config, taken: &[Taken]) -> Vec<InUse> {
    let mut found = Vec::new();
    for wanted in wanted(config) {
        let conflicts =
            |taken: &&Taken| taken.protocol == wanted.protocol && overlap(taken.at, wanted.at);
        if let Some(taken) = taken.iter().find(conflicts)
            && !can_be_opened(&wanted)
        {
            let by = holder(&taken.inode);
            // A node that has taken over this node's address gives it back, whatever the takeover mode.
            let is_node = by.as_ref().is_none_or(|by| by.starts_with("tandem"));
            let moves = config.takeover.mode != TakeoverMode::Reinvite && config.moves_addresses();
            if !(is_node && moves && wanted.key.starts_with("[sip]")) {
                found.push(InUse { by, wanted });
            }
        }
    }
    found
}

/// Nodes on one machine take each other's service addresses, and share SIP's ports meanwhile.
fn moves_here(config: &Config) -> bool {
    config.takeover.mode == TakeoverMode::Loopback && config.moves_addresses()
}

/// Port 0 is any that is free.
fn wanted(config: &Config) -> Vec<Wanted> {
    let is_alone = config.cluster.member.len() < 2 && config.shared.name.is_none();
    let calls = !config.is_witness() && (is_alone || !moves_here(config));
    let (udp, tcp) = (Protocol::Udp, Protocol::Tcp);
    let sip_udp = config.sip.udp.iter().map(|at| ("[sip] udp", udp, *at));
    let sip_tcp = config.sip.tcp.iter().map(|at| ("[sip] tcp", tcp, *at));
    let sip_tls = config.sip.listens().into_iter().filter_map(|at| {
        Some(("[sip] tls_port", tcp, SocketAddr::new(at.ip(), config.sip.tls_port?.get())))
    });
    let sip = sip_udp.chain(sip_tcp).chain(sip_tls).filter(|_| calls);
    let listen = config.cluster.listen.filter(|_| !config.cluster.member.is_empty());
    let nodes =
        listen.into_iter().flat_map(|at| [udp, tcp].map(|how| ("[cluster] listen", how, at)));
    let redirect = config.https.redirect.map(|at| ("[https] redirect", tcp, at));
    sip.chain([("[http] listen", tcp, config.http.listen)])
        .chain(redirect)
        .chain(nodes)
        .map(|(key, protocol, at)| Wanted { key, protocol, at })
        .filter(|wanted| wanted.at.port() != 0)
        .collect()
}

fn overlap(one: SocketAddr, other: SocketAddr) -> bool {
    let is_any = |at: SocketAddr| at.ip().is_unspecified();
    one.port() == other.port() && (one.ip() == other.ip() || is_any(one) || is_any(other))
}

/// Overlapping sockets need not conflict, for example if one is IPv6-only. An address that is not here yet cannot be tested,
/// and counts as a conflict.
fn can_be_opened(wanted: &Wanted) -> bool {
    let tried = match wanted.protocol {
        Protocol::Udp => UdpSocket::bind(wanted.at).map(drop),
        Protocol::Tcp => TcpListener::bind(wanted.at).map(drop),
    };
    tried.is_ok()
}

/// The processes that use many ports of the RTP range, and how many.
fn in_range(config: &Config, taken: &[Taken]) -> BTreeMap<String, usize> {
    let range = config.media.rtp_port_min.get()..=config.media.rtp_port_max.get();
    let mut ports: BTreeMap<String, usize> = BTreeMap::new();
    if config.is_witness() || moves_here(config) {
        return ports;
    }
    let ips: Vec<IpAddr> = config.sip.listens().iter().map(SocketAddr::ip).collect();
    let is_ours = |at: SocketAddr| {
        range.contains(&at.port())
            && ips.iter().any(|ip| overlap(at, SocketAddr::new(*ip, at.port())))
    };
    let there = taken.iter().filter(|taken| taken.protocol == Protocol::Udp && is_ours(taken.at));
    let there: Vec<&Taken> = there.collect();
    if there.len() > OTHERS_MAX {
        for taken in there {
            *ports
                .entry(holder(&taken.inode).unwrap_or_else(|| "another user".into()))
                .or_default() += 1;
        }
    }
    ports.retain(|_, count| *count > OTHERS_MAX);
    ports
}

/// Every socket that is bound on this machine, as far as the kernel says.
fn taken() -> Vec<Taken> {
    let files = [
        ("udp", Protocol::Udp),
        ("udp6", Protocol::Udp),
        ("tcp", Protocol::Tcp),
        ("tcp6", Protocol::Tcp),
    ];
    let mut taken = Vec::new();
    for (file, protocol) in files {
        let text = fs::read_to_string(format!("/proc/net/{file}")).unwrap_or_default();
        taken.extend(text.lines().skip(1).filter_map(|line| socket(line, protocol)));
    }
    taken
}

/// `  1: 0100007F:13C4 00000000:0000 0A … inode …`; the tenth word is the inode.
fn socket(line: &str, protocol: Protocol) -> Option<Taken> {
    let words: Vec<&str> = line.split_whitespace().collect();
    let (ip, port) = words.get(1)?.split_once(':')?;
    let port = u16::from_str_radix(port, 16).ok()?;
    let is_held = protocol == Protocol::Udp || *words.get(3)? == LISTENS;
    let inode = (*words.get(9)?).to_owned();
    is_held.then_some(Taken { protocol, at: SocketAddr::new(address(ip)?, port), inode })
}

/// The kernel writes words of 32 bits as this machine has them in memory.
fn address(text: &str) -> Option<IpAddr> {
    let word = |at: usize| {
        let word = u32::from_str_radix(text.get(8 * at..8 * at + 8)?, 16).ok()?;
        Some(word.to_ne_bytes())
    };
    if text.len() == 8 {
        return Some(Ipv4Addr::from(word(0)?).into());
    }
    let mut bytes = [0; 16];
    for (at, part) in bytes.as_chunks_mut::<4>().0.iter_mut().enumerate() {
        part.copy_from_slice(&word(at)?);
    }
    Some(Ipv6Addr::from(bytes).to_canonical())
}

/// The process that owns a socket. Only root can see those of other users.
fn holder(inode: &str) -> Option<String> {
    let socket = format!("socket:[{inode}]");
    let all = fs::read_dir("/proc").ok()?.flatten();
    let is_process =
        |entry: &fs::DirEntry| entry.file_name().to_string_lossy().parse::<u32>().is_ok();
    for process in all.filter(is_process) {
        let Ok(files) = fs::read_dir(process.path().join("fd")) else { continue };
        let has = |file: fs::DirEntry| {
            fs::read_link(file.path()).is_ok_and(|to| to.as_os_str() == socket.as_str())
        };
        if files.flatten().any(has) {
            let name = fs::read_to_string(process.path().join("comm")).unwrap_or_default();
            let id = process.file_name();
            return Some(format!("{} (process {})", name.trim(), id.to_string_lossy()));
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    fn config(text: &str) -> Config {
        Config::parse(text, Path::new("node.toml")).unwrap()
    }

    #[test]
    fn ports_that_are_taken_are_named_with_key_and_process() {
        let ip = "127.12.0.9";
        let (udp, tcp) = (UdpSocket::bind((ip, 0)).unwrap(), TcpListener::bind((ip, 0)).unwrap());
        let (sip, http) = (udp.local_addr().unwrap(), tcp.local_addr().unwrap());
        let config =
            config(&format!("[sip]\nudp = [\"{sip}\"]\ntcp = []\n[http]\nlisten = \"{http}\"\n"));
        let said = check(&config).unwrap_err().to_string();
        let lines: Vec<&str> = said.lines().collect();
        let (sip, http) = (sip.port(), http.port());
        assert!(lines[0].starts_with(&format!("[sip] udp: UDP port {sip} of {ip} is in use by ")));
        assert!(lines[1].starts_with(&format!("[http] listen: TCP port {http} of {ip} is in use")));
        assert!(said.contains(&format!("(process {})", std::process::id())), "{said}");
        drop((udp, tcp));
        check(&config).unwrap();
    }

    #[test]
    fn the_kernels_words_are_addresses() {
        assert_eq!(address("0100007F"), Some(Ipv4Addr::LOCALHOST.into()));
        let sixth = "00000000000000000000000001000000";
        assert_eq!(address(sixth), Some(Ipv6Addr::LOCALHOST.into()));
        assert_eq!(address("0100"), None);
        let any = "0.0.0.0:5060".parse().unwrap();
        assert!(overlap(any, "10.0.0.1:5060".parse().unwrap()));
        assert!(!overlap(any, "10.0.0.1:5061".parse().unwrap()));
    }
}
