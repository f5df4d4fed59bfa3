//! People's networks: a node on the public net, and phones behind routers that translate addresses.

use std::fs;
use std::net::SocketAddr;
use std::process::{Child, Command};
use std::time::Duration;

use crate::support::cluster::metrics::metrics;
use crate::support::cluster::{Cluster, others};
use crate::support::linphone::Linphone;
use crate::support::network::{Host, Network};
use crate::support::person::A_MINUTE;
use crate::support::softphone::Softphone;
use crate::support::{Node, fresh_directory, wait_until};

const NODE: &str = "198.51.100.10";
const CALLER: f64 = 700.0;
/// Well below the 32 s after which everybody gives up.
const SOON: Duration = Duration::from_secs(20);

/// Numbers that lead to the phones of an agent.
const PHONES: &str = "[[number]]\nnumber = \"at-ana\"\ntarget = \"sip:ana@tandem\"\n\
     [[number]]\nnumber = \"at-ben\"\ntarget = \"sip:ben@tandem\"\n";

/// A node with the shipped call centre on this host.
fn node_on(host: &Host) -> Node {
    let folder = fresh_directory("networks");
    let shipped = concat!(env!("CARGO_MANIFEST_DIR"), "/config/");
    let text = fs::read_to_string(format!("{shipped}node.toml")).unwrap();
    let text = text.replace("127.0.0.1", &host.address)
        + PHONES
        + &format!(
            "\n[flows]\ndirectory = \"{shipped}flows\"\n[prompts]\ndirectory = \"{shipped}prompts\"\n"
        );
    let config = folder.join("node.toml");
    fs::write(&config, text).unwrap();
    let http = format!("{}:8080", host.address);
    let mut node = Node::start_under(&host.within(), &config, &http, &folder.join("data"));
    node.wait_ready();
    node
}

/// Three nodes whose addresses move, in the network that was laid last.
fn cluster_on_the_public_net() -> Cluster {
    cluster_on_the_public_net_with(|text| text)
}

pub(crate) fn cluster_on_the_public_net_with(change: impl Fn(String) -> String) -> Cluster {
    for node in 1..=3 {
        let add = format!("address add 198.51.100.1{node}/24 dev public");
        assert!(Command::new("ip").args(add.split(' ')).status().unwrap().success());
    }
    // All three are on one machine, which has their addresses.
    let takeover = "[takeover]\nmode = \"hook\"\nhook = \"/bin/true\"\n";

    Cluster::start_with("198.51.100.1", 15, |_, text| change(text) + "\n" + PHONES + takeover)
}

/// baresip prints the number of its bindings when a REGISTER is granted.
fn is_registered(phone: &Softphone) {
    wait_until("the phone is registered", A_MINUTE, || phone.log().contains(" binding"));
}

#[test]
fn a_caller_at_home_hears_themselves() {
    let mut net = Network::lay();
    let machine = net.host(NODE);
    let _node = node_on(&machine);
    let mut router = net.router("198.51.100.20", "192.168.1.1", 30);
    let home = router.host("192.168.1.10");
    let sip: SocketAddr = format!("{NODE}:5060").parse().unwrap();
    let mut caller = Softphone::of_caller_on(&home, "4711", sip, "udp", CALLER);
    caller.types(&format!("/dial sip:echo@{NODE}\n"));
    caller.hears(CALLER, true);
}

/// The router forgets over which port it reaches a phone when nothing has passed for 20 s, and a phone
/// that is not told that its answer has arrived ends the call after 32 s.
#[test]
fn phones_at_home_are_called_after_a_pause_and_stay_in_the_call_until_it_is_hung_up() {
    let mut net = Network::lay();
    let machine = net.host(NODE);
    let _node = node_on(&machine);
    let sip: SocketAddr = format!("{NODE}:5060").parse().unwrap();
    let mut router = net.router("198.51.100.20", "192.168.1.1", 20);
    let [at_ana, at_ben] = ["192.168.1.10", "192.168.1.11"].map(|address| router.host(address));
    let ana = Softphone::of_agent_on(&at_ana, "ana", sip, "udp", 1_100.0);
    let ben = Softphone::of_agent_on(&at_ben, "ben", sip, "tcp", 1_500.0);
    let [at_one, at_two] = ["198.51.100.31", "198.51.100.32"].map(|address| net.host(address));
    let mut one = Softphone::of_caller_on(&at_one, "4711", sip, "udp", CALLER);
    let mut two = Softphone::of_caller_on(&at_two, "4712", sip, "tcp", CALLER);
    // The phones register again after a minute, which would show their port as well.
    std::thread::sleep(Duration::from_secs(28));
    one.types(&format!("/dial sip:at-ana@{NODE}\n"));
    two.types(&format!("/dial sip:at-ben@{NODE};transport=tcp\n"));
    for (caller, agent, hertz) in [(&one, &ana, 1_100.0), (&two, &ben, 1_500.0)] {
        caller.hears(hertz, true);
        agent.hears(CALLER, true);
    }
    std::thread::sleep(Duration::from_secs(34));
    for (caller, agent, hertz) in [(&one, &ana, 1_100.0), (&two, &ben, 1_500.0)] {
        caller.hears(hertz, true);
        agent.hears(CALLER, true);
        assert!(!agent.has_ended_a_call());
    }
    for (caller, agent) in [(&mut one, &ana), (&mut two, &ben)] {
        caller.types("/hangup\n");
        wait_until("the phone is told", SOON, || agent.has_ended_a_call());
    }
}

/// It prefers Opus, sends its private address, and asks for GRUU and outbound.
#[test]
fn linphone_at_home_is_called_and_stays_in_the_call_until_it_is_hung_up() {
    let mut net = Network::lay();
    let machine = net.host(NODE);
    let node = node_on(&machine);
    let http = node.http;
    let mut router = net.router("198.51.100.20", "192.168.1.1", 20);
    let home = router.host("192.168.1.10");
    let ben = Linphone::of_agent_on(&home, "ben", NODE, "tcp", 1_500.0);
    wait_until("it is registered", A_MINUTE, || {
        let metrics = machine.inside(|| metrics(http)).unwrap();
        metrics.lines().any(|line| line == "tandem_sip_registrations 1")
    });
    let outside = net.host("198.51.100.31");
    let sip: SocketAddr = format!("{NODE}:5060").parse().unwrap();
    let mut caller = Softphone::of_caller_on(&outside, "4711", sip, "udp", CALLER);
    std::thread::sleep(Duration::from_secs(1));
    caller.types(&format!("/dial sip:at-ben@{NODE}\n"));
    for _ in 0..2 {
        caller.hears(1_500.0, true);
        ben.hears(CALLER, true);
        assert!(!ben.said("ended"));
        std::thread::sleep(Duration::from_secs(34));
    }
    caller.types("/hangup\n");
    wait_until("the phone is told", SOON, || ben.said("ended"));
}

/// It sends its BYE over the transport that our Contact names, and to UDP if that names none.
#[test]
fn linphone_on_tcp_hangs_up_and_the_caller_is_released_19_1_1() {
    let mut net = Network::lay();
    let machine = net.host(NODE);
    let node = node_on(&machine);
    let http = node.http;
    let office = net.host("198.51.100.30");
    let mut ben = Linphone::tcp_only_on(&office, "ben", NODE, 1_500.0);
    wait_until("it is registered", A_MINUTE, || {
        let metrics = machine.inside(|| metrics(http)).unwrap();
        metrics.lines().any(|line| line == "tandem_sip_registrations 1")
    });
    let outside = net.host("198.51.100.31");
    let sip: SocketAddr = format!("{NODE}:5060").parse().unwrap();
    let mut caller = Softphone::of_caller_on(&outside, "4711", sip, "udp", CALLER);
    caller.types(&format!("/dial sip:at-ben@{NODE}\n"));
    caller.hears(1_500.0, true);
    ben.hangs_up();
    wait_until("the caller is released", SOON, || caller.has_ended_a_call());
}

#[test]
fn of_two_phones_of_one_person_one_has_the_call_and_the_other_is_free() {
    let mut net = Network::lay();
    let machine = net.host(NODE);
    let _node = node_on(&machine);
    let sip: SocketAddr = format!("{NODE}:5060").parse().unwrap();
    let mut router = net.router("198.51.100.20", "192.168.1.1", 30);
    let (at_home, in_the_office) = (router.host("192.168.1.10"), net.host("198.51.100.30"));
    // Both answer by themselves, at the same moment.
    let phones = [(&at_home, "udp", 1_100.0), (&in_the_office, "tcp", 1_500.0)];
    let phones = phones.map(|(host, transport, hertz)| {
        (Softphone::of_agent_on(host, "ana", sip, transport, hertz), hertz)
    });
    let outside = net.host("198.51.100.31");
    let mut caller = Softphone::of_caller_on(&outside, "4711", sip, "udp", CALLER);
    for (phone, _) in &phones {
        is_registered(phone);
    }
    caller.types(&format!("/dial sip:at-ana@{NODE}\n"));
    wait_until("one of them is free again", SOON, || {
        phones.iter().any(|(phone, _)| phone.has_ended_a_call())
    });
    let (mut left, mut has_it) = (0, 0);
    for (phone, hertz) in &phones {
        if phone.has_ended_a_call() {
            left += 1;
        } else {
            caller.hears(*hertz, true);
            phone.hears(CALLER, true);
            has_it += 1;
        }
    }
    assert_eq!((left, has_it), (1, 1));
}

/// The phone's router lets in what comes from the node at which it registered, and nothing of others.
#[test]
fn a_phone_at_home_is_called_from_each_node_and_keeps_its_call_when_that_node_dies() {
    let mut net = Network::lay();
    let mut cluster = cluster_on_the_public_net();
    let leader = cluster.leader();
    let [carrier, other] = others(leader);
    let mut router = net.router("198.51.100.20", "192.168.1.1", 20);
    let home = router.host("192.168.1.10");
    let ben = Softphone::of_agent_on(&home, "ben", cluster.sip(other), "udp", 1_500.0);
    let outside = net.host("198.51.100.31");
    let mut caller = Softphone::of_caller_on(&outside, "4711", cluster.sip(carrier), "udp", CALLER);
    wait_until("the phone is registered", A_MINUTE, || {
        cluster.metric(carrier, "tandem_sip_registrations") == Some(1.0)
    });
    caller.types(&format!("/dial sip:at-ben@{}\n", cluster.sip(carrier)));
    caller.hears(1_500.0, true);
    ben.hears(CALLER, true);
    cluster.nodes[carrier - 1].kill();
    caller.hears(1_500.0, true);
    ben.hears(CALLER, true);
    assert!(!ben.has_ended_a_call());
    caller.types("/hangup\n");
    wait_until("the phone is told", SOON, || ben.has_ended_a_call());
}

#[test]
fn linphone_on_tcp_hangs_up_after_a_takeover_19_1_1() {
    let mut net = Network::lay();
    let mut cluster = cluster_on_the_public_net();
    let leader = cluster.leader();
    let [carrier, other] = others(leader);
    let (sip, office) = (cluster.sip(carrier), net.host("198.51.100.30"));
    let mut ben = Linphone::tcp_only_on(&office, "ben", &sip.ip().to_string(), 1_500.0);
    let outside = net.host("198.51.100.31");
    let mut caller = Softphone::of_caller_on(&outside, "4711", sip, "udp", CALLER);
    wait_until("the phone is registered", A_MINUTE, || {
        cluster.metric(carrier, "tandem_sip_registrations") == Some(1.0)
    });
    caller.types(&format!("/dial sip:at-ben@{sip}\n"));
    caller.hears(1_500.0, true);
    cluster.nodes[carrier - 1].kill();
    cluster.wait_for_owned_call(&[leader, other]);
    ben.hears(CALLER, true);
    ben.hangs_up();
    wait_until("the caller is released", SOON, || caller.has_ended_a_call());
}

/// Registers phones with a node by way of itself (RFC 3327), and stays in the way of their calls.
const PROXY: &str = r#"
loadmodule "tm.so"
loadmodule "sl.so"
loadmodule "rr.so"
loadmodule "pv.so"
loadmodule "siputils.so"
loadmodule "textops.so"
loadmodule "path.so"
request_route {
  if (is_method("REGISTER")) {
    add_path();
    $du = "sip:NODE:5060";
  } else {
    if (!has_totag()) record_route();
    loose_route();
  }
  t_relay();
}
"#;

struct Proxy(Child);

impl Proxy {
    fn start(host: &Host) -> Self {
        let file = fresh_directory("kamailio").join("kamailio.cfg");
        fs::write(&file, PROXY.replace("NODE", NODE)).unwrap();
        let within = host.within();
        let child = Command::new(&within[0])
            .args(&within[1..])
            .args(["kamailio", "-DD", "-E", "-n", "1", "-m", "32", "-f", file.to_str().unwrap()])
            .args(["-l", &format!("udp:{}:5060", host.address)])
            .args(["-Y", file.parent().unwrap().to_str().unwrap()])
            .spawn();
        Self(child.expect("kamailio is installed (make test installs it)"))
    }
}

impl Drop for Proxy {
    fn drop(&mut self) {
        // It ends its own processes when it is asked to.
        let _ = Command::new("kill").arg(self.0.id().to_string()).status();
        let _ = self.0.wait();
    }
}

#[test]
fn a_phone_that_registers_through_kamailio_is_called_through_it() {
    let mut net = Network::lay();
    let machine = net.host(NODE);
    let _node = node_on(&machine);
    let front = net.host("198.51.100.40");
    let _proxy = Proxy::start(&front);
    let desk = net.host("198.51.100.41");
    // Only the proxy reaches the phone.
    desk.run(&format!("iptables -A INPUT -s {NODE} -p udp --dport 5060 -j DROP"));
    let outside = net.host("198.51.100.31");
    let sip: SocketAddr = format!("{NODE}:5060").parse().unwrap();
    let proxy: SocketAddr = "198.51.100.40:5060".parse().unwrap();
    let ben = Softphone::of_agent_on(&desk, "ben", proxy, "udp", 1_500.0);
    let mut caller = Softphone::of_caller_on(&outside, "4711", sip, "udp", CALLER);
    is_registered(&ben);
    caller.types(&format!("/dial sip:at-ben@{NODE}\n"));
    caller.hears(1_500.0, true);
    ben.hears(CALLER, true);
    caller.types("/hangup\n");
    wait_until("the phone is told", SOON, || ben.has_ended_a_call());
}
