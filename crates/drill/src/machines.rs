//! Machines with a network of their own: each a network namespace with a cable to one switch, on
//! which the parties are, too, or behind a router that stands there. At sites of their own, all cables
//! lead to the router of [`super::wan`] instead. In the cloud, a gateway on the switch gives each machine a
//! public address, and the parties are outside.
//!
//! Owns the namespaces, which have no names: a process that waits holds each of them, so nothing
//! is left when the drill is gone. A process that dies leaves its machine: the kernel of it goes on
//! answering for its addresses, as it does behind a `kill -9`.

use std::fs::File;
use std::net::Ipv4Addr;
use std::os::fd::AsFd as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context as _, bail};
use rustix::thread::{LinkNameSpaceType, move_into_link_name_space};

use super::addresses::{Addresses, NODES, TRUNK};
use super::means::Means;
use super::wan::Wan;

/// The interface of each machine.
pub(crate) const INTERFACE: &str = "eth0";

/// How long a process may take until it holds its namespace.
const HELD_WITHIN: Duration = Duration::from_secs(10);

/// The address of everybody at home, which nobody outside can reach.
const AT_HOME: Ipv4Addr = Ipv4Addr::new(192, 168, 77, 2);

/// The public address of the agents' router, outside the cloud.
const AGENTS: Ipv4Addr = Ipv4Addr::new(192, 0, 2, 2);

/// See the file.
#[derive(Debug)]
pub(crate) struct Machines {
    /// What tells the switch and its ports from those of rounds beside it.
    addresses: Addresses,
    wan: Option<Wan>,
    /// The nodes', and behind them the router's, if there is one.
    holders: Vec<Child>,
}

/// A place in another network, mostly behind a router that translates addresses.
#[derive(Clone, Debug)]
pub(crate) struct Home {
    namespace: PathBuf,
    address: Ipv4Addr,
}

impl Home {
    /// Does something there: what it opens stays there.
    pub(crate) fn inside<T: Send>(&self, what: impl FnOnce(Ipv4Addr) -> T + Send) -> T {
        std::thread::scope(|scope| {
            let thread = scope.spawn(|| {
                let namespace = File::open(&self.namespace).expect("its holder lives");
                move_into_link_name_space(namespace.as_fd(), Some(LinkNameSpaceType::Network))
                    .expect("a drill with machines is root's");
                what(self.address)
            });
            thread.join().expect("what is done there does not panic")
        })
    }
}

impl Machines {
    /// Lays the network: the machines with their own addresses, and the parties' on the switch.
    pub(crate) fn lay(addresses: Addresses) -> anyhow::Result<Self> {
        let mut machines = Self { addresses, wan: None, holders: Vec::new() };
        if addresses.means == Means::Sites {
            machines.lay_sites()?;
            return Ok(machines);
        }
        let switch = machines.switch();
        // Without one of its own a bridge has the lowest of its ports' addresses, and so another one
        // when a cable is pulled or put back: machines would go on speaking to the old one.
        let hardware = format!("02:00:00:00:00:{:02x}", addresses.first);
        ip(&["link", "add", "name", &switch, "address", &hardware, "type", "bridge"])?;
        ip(&["link", "set", &switch, "up"])?;
        for address in addresses.of_parties() {
            ip(&["address", "add", &format!("{address}/24"), "dev", &switch])?;
        }
        for node in 0..NODES {
            machines.add(addresses.node(node))?;
        }
        if addresses.means.has_router() {
            machines.add(addresses.router())?;
            machines.ip(NODES, &["address", "add", &format!("{AT_HOME}/32"), "dev", "lo"])?;
            let translates =
                ["-t", "nat", "-A", "POSTROUTING", "-o", INTERFACE, "-j", "MASQUERADE"];
            let mut router = machines.command(NODES, Path::new("iptables"));
            run(router.arg("-w").args(translates).arg("--random"))?;
        }
        if addresses.means == Means::Cloud {
            machines.lay_cloud()?;
        }
        Ok(machines)
    }

    /// A gateway with 1:1 NAT for the nodes, and beyond it the agents' router and the trunk.
    fn lay_cloud(&mut self) -> anyhow::Result<()> {
        let (addresses, gateway, home) = (self.addresses, NODES, NODES + 1);
        self.add(addresses.router())?;
        self.holders.extend([hold_namespace()?, hold_namespace()?]);
        let at = |machine: usize, line: &str| {
            let (program, arguments) = line.split_once(' ').unwrap_or((line, ""));
            run(self.command(machine, Path::new(program)).args(arguments.split(' ')))
        };
        self.at(gateway, AGENTS)
            .inside(|_| std::fs::write("/proc/sys/net/ipv4/ip_forward", "1"))?;
        for node in 0..NODES {
            let (private, public) = (addresses.node(node), addresses.service(node));
            at(node, &format!("ip route add default via {}", addresses.router()))?;
            at(
                gateway,
                &format!("iptables -w -t nat -A PREROUTING -d {public} -j DNAT --to {private}"),
            )?;
            at(
                gateway,
                &format!("iptables -w -t nat -A POSTROUTING -s {private} -j SNAT --to {public}"),
            )?;
        }
        // Nobody outside reaches a private address.
        at(
            gateway,
            "iptables -w -A FORWARD -o eth0 -m conntrack ! --ctstate DNAT,ESTABLISHED,RELATED -j DROP",
        )?;
        for (machine, address) in [(home, AGENTS), (home + 1, TRUNK)] {
            let (way, place) = (Ipv4Addr::from(u32::from(address) - 1), self.place(machine));
            at(
                gateway,
                &format!("ip link add name out{machine} up type veth peer name eth0 netns {place}"),
            )?;
            at(gateway, &format!("ip address add {way}/24 dev out{machine}"))?;
            at(machine, "ip link set lo up")?;
            at(machine, "ip link set eth0 up")?;
            at(machine, &format!("ip address add {address}/24 dev eth0"))?;
            at(machine, &format!("ip route add default via {way}"))?;
        }
        at(home, &format!("ip address add {AT_HOME}/32 dev lo"))?;
        at(home, "iptables -w -t nat -A POSTROUTING -o eth0 -j MASQUERADE")?;
        // Port-restricted: only an address and port to which a phone has sent gets in.
        at(home, "iptables -w -A INPUT -i eth0 -m conntrack --ctstate NEW -j DROP")
    }

    /// Where the agents and the trunk are, outside the cloud.
    pub(crate) fn outside(&self) -> (Home, Home) {
        (self.at(NODES + 1, AT_HOME), self.at(NODES + 2, TRUNK))
    }

    fn at(&self, machine: usize, address: Ipv4Addr) -> Home {
        Home { namespace: self.place(machine).into(), address }
    }

    /// A subnet for each node and one for the parties, with the router between them.
    fn lay_sites(&mut self) -> anyhow::Result<()> {
        for _ in 0..=NODES {
            self.holders.push(hold_namespace()?);
        }
        let (addresses, router) = (self.addresses, self.place(NODES));
        // On a machine, or where the parties are.
        let ip_at = |machine: Option<usize>, line: &str| {
            let words: Vec<&str> = line.split(' ').collect();
            machine.map_or_else(|| ip(&words), |machine| self.ip(machine, &words))
        };
        // The router does not split the large segments that TCP leaves to a network card.
        let connect = |machine: Option<usize>, near: &str, gateway: Ipv4Addr| {
            let far = format!("site{}", machine.unwrap_or(NODES));
            let peer = format!("peer name {far} mtu 65535 netns {router}");
            ip_at(machine, &format!("link add name {near} up mtu 65535 type veth {peer}"))?;
            ip_at(Some(NODES), &format!("link set {far} up"))?;
            ip_at(Some(NODES), &format!("address add {gateway}/24 dev {far}"))
        };
        connect(None, &self.switch(), addresses.router())?;
        for address in addresses.of_parties() {
            ip_at(None, &format!("address add {address}/24 dev {}", self.switch()))?;
        }
        for node in 0..NODES {
            let gateway = addresses.at_site(node, addresses.router());
            let subnet = addresses.at_site(node, addresses.means.network(addresses.first));
            connect(Some(node), INTERFACE, gateway)?;
            ip_at(Some(node), "link set lo up")?;
            ip_at(Some(node), &format!("address add {}/24 dev {INTERFACE}", addresses.node(node)))?;
            ip_at(Some(node), &format!("route add default via {gateway}"))?;
            ip_at(None, &format!("route add {subnet}/24 via {}", addresses.router()))?;
        }
        let wan = self.at(NODES, addresses.router()).inside(|_| Wan::start());
        self.wan = Some(wan.context("the router between the sites cannot start")?);
        Ok(())
    }

    /// One more, with a cable to the switch.
    fn add(&mut self, address: Ipv4Addr) -> anyhow::Result<()> {
        let machine = self.holders.len();
        self.holders.push(hold_namespace()?);
        let (port, place) = (self.port(machine), self.place(machine));
        let cable = ["type", "veth", "peer", "name", INTERFACE, "netns", &place];
        ip(&[&["link", "add", "name", port.as_str()], &cable[..]].concat())?;
        ip(&["link", "set", &port, "master", &self.switch(), "up"])?;
        self.ip(machine, &["link", "set", "lo", "up"])?;
        self.ip(machine, &["link", "set", INTERFACE, "up"])?;
        self.ip(machine, &["address", "add", &format!("{address}/24"), "dev", INTERFACE])
    }

    /// Where the callers are, if they are behind a router.
    pub(crate) fn home(&self) -> Option<Home> {
        self.addresses.means.has_router().then(|| self.at(NODES, AT_HOME))
    }

    /// A program on this machine.
    pub(crate) fn command(&self, node: usize, program: &Path) -> Command {
        let mut command = Command::new("nsenter");
        command.arg(format!("--net={}", self.place(node))).arg("--").arg(program);
        command
    }

    /// Pulls the cable out of the switch. The machine itself sees nothing of it.
    pub(crate) fn pull(&self, node: usize) -> anyhow::Result<()> {
        if let Some(wan) = &self.wan {
            wan.lose(Some(self.addresses.node(node)));
            return Ok(());
        }
        ip(&["link", "set", &self.port(node), "nomaster"])
    }

    /// Puts it back.
    pub(crate) fn plug(&self, node: usize) -> anyhow::Result<()> {
        if let Some(wan) = &self.wan {
            wan.lose(None);
            return Ok(());
        }
        ip(&["link", "set", &self.port(node), "master", &self.switch()])
    }

    /// The switch, in the drill's own namespace.
    fn switch(&self) -> String {
        format!("switch{}", self.addresses.first)
    }

    fn port(&self, node: usize) -> String {
        format!("port{}-{}", self.addresses.first, node + 1)
    }

    fn place(&self, node: usize) -> String {
        format!("/proc/{}/ns/net", self.holders[node].id())
    }

    fn ip(&self, node: usize, arguments: &[&str]) -> anyhow::Result<()> {
        let mut command = self.command(node, Path::new("ip"));
        run(command.args(arguments))
    }
}

impl Drop for Machines {
    fn drop(&mut self) {
        for holder in &mut self.holders {
            // One that has ended already is no error.
            let _ended = holder.kill();
            let _status = holder.wait();
        }
        // The next round lays its own; the namespace of the drill ends with it in any case. A cable's
        // other end goes with its machine, but later.
        for node in 0..self.holders.len() {
            let _gone = ip(&["link", "delete", &self.port(node)]);
        }
        let _gone = ip(&["link", "delete", &self.switch()]);
    }
}

/// A process in a new network namespace, which ends when nobody holds the other end of its input.
fn hold_namespace() -> anyhow::Result<Child> {
    let mut command = Command::new("unshare");
    command.args(["-n", "--", "cat"]);
    command.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null());
    let mut holder = command.spawn().context("unshare cannot be started")?;
    let here = std::fs::read_link("/proc/self/ns/net")?;
    let deadline = Instant::now() + HELD_WITHIN;
    let place = format!("/proc/{}/ns/net", holder.id());
    while std::fs::read_link(&place).is_ok_and(|there| there == here) {
        if let Some(status) = holder.try_wait()? {
            bail!("no network namespace can be made: unshare ended with {status}");
        }
        if Instant::now() > deadline {
            bail!("no network namespace was made in time");
        }
        std::thread::sleep(Duration::from_millis(2));
    }
    Ok(holder)
}

fn ip(arguments: &[&str]) -> anyhow::Result<()> {
    run(Command::new("ip").args(arguments))
}

fn run(command: &mut Command) -> anyhow::Result<()> {
    let output = command.output().context("ip or nsenter cannot be started")?;
    if !output.status.success() {
        let said = String::from_utf8_lossy(&output.stderr);
        bail!("{command:?}: {}", said.trim());
    }
    Ok(())
}

/// Why machines cannot be made here, if they cannot: tried, since a kernel may lack switches.
pub(crate) fn impossible() -> Option<String> {
    let tried = "ip link add name trial0 type bridge && ip link add name trial1 type veth peer \
                 name trial2 && ip link set trial1 master trial0 && nsenter --net=/proc/self/ns/net \
                 true";
    let mut trial = Command::new("unshare");
    let output = trial.args(["-n", "--", "sh", "-c", tried]).output();
    match output {
        Ok(output) if output.status.success() => None,
        Ok(output) => {
            let said = String::from_utf8_lossy(&output.stderr).trim().to_owned();
            Some(format!("it needs root, and a kernel with bridge and veth: {said}"))
        }
        Err(error) => Some(format!("it needs the program unshare: {error}")),
    }
}
