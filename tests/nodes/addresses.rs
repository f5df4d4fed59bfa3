//! Which address a node says: `docs/operate/networks.md` as it stands there, on networks that translate.
//!
//! The phones are baresip's. Who is told a wrong address hears nothing.

use std::fs;
use std::net::SocketAddr;
use std::time::Duration;

use crate::support::cluster::metrics::metrics;
use crate::support::network::{Host, Network, Router};
use crate::support::softphone::Softphone;
use crate::support::{Node, fresh_directory, get, wait_until};

/// The addresses of the page.
const ROUTER: &str = "198.51.100.20";
const PROVIDER: &str = "198.51.100.30";

/// What each side says.
const INSIDE: f64 = 600.0;
const OUTSIDE: f64 = 1_100.0;

/// The configuration below this heading of the page.
fn written(heading: &str) -> String {
    let page = include_str!("../../docs/operate/networks.md");
    let section = page.split("\n## ").find(|section| section.starts_with(heading)).unwrap();
    let block = section.split("```toml\n").nth(1).and_then(|rest| rest.split("```").next());
    block.unwrap().to_owned()
}

/// A node with it on this host, asked for its health at this address.
fn node_on(host: &Host, heading: &str, address: &str) -> Node {
    let folder = fresh_directory("addresses");
    let config = folder.join("node.toml");
    fs::write(&config, written(heading)).unwrap();
    fs::write(folder.join("ana.secret"), "ana\n").unwrap();
    let http = format!("{address}:8080");
    let mut node = Node::start_under(&host.within(), &config, &http, &folder.join("data"));
    node.wait_ready();
    node
}

/// What the page says of routers.
fn passes_on(router: &Router, to: &str) {
    for (protocol, ports) in [("udp", "5060"), ("tcp", "5060"), ("udp", "40000:59999")] {
        router.forwards(protocol, ports, to);
    }
    router.forwards("tcp", "8080", to);
}

fn sip(ip: &str) -> SocketAddr {
    format!("{ip}:5060").parse().unwrap()
}

/// The phone inside and the provider outside reach the node at these addresses, and each other.
fn everybody_is_heard(net: &mut Network, phone: &Host, (inside, outside): (&str, &str)) {
    let provider = net.host(PROVIDER);
    let mut ana = Softphone::of_agent_on(phone, "ana", sip(inside), "udp", INSIDE);
    ana.types(&format!("/dial sip:echo@{inside}\n"));
    ana.hears(INSIDE, true);
    ana.types("/hangup\n");

    // Whoever is called there answers by itself; the node does not know them, and need not.
    let mut line = Softphone::of_agent_on(&provider, "4711", sip(outside), "udp", OUTSIDE);
    line.types(&format!("/dial sip:echo@{outside}\n"));
    line.hears(OUTSIDE, true);
    line.types("/hangup\n");

    ana.types(&format!("/dial sip:04711@{inside}\n"));
    ana.hears(OUTSIDE, true);
    line.hears(INSIDE, true);
}

#[test]
fn an_office_behind_a_router_and_its_provider_hear_each_other() {
    let mut net = Network::lay();
    let mut router = net.router(ROUTER, "192.168.1.1", 30);
    let (machine, phone) = (router.host("192.168.1.5"), router.host("192.168.1.10"));
    passes_on(&router, "192.168.1.5");
    let _node = node_on(&machine, "An office with a provider", ROUTER);
    everybody_is_heard(&mut net, &phone, ("192.168.1.5", ROUTER));
}

#[test]
fn people_at_home_hear_each_other_by_a_cloud_server() {
    let mut net = Network::lay();
    let mut cloud = net.router(ROUTER, "10.0.0.1", 30);
    let machine = cloud.host("10.0.0.5");
    passes_on(&cloud, "10.0.0.5");
    let node = node_on(&machine, "A cloud server", ROUTER);
    let mut homes = [("198.51.100.40", "192.168.1.1"), ("198.51.100.41", "192.168.1.1")]
        .map(|(outside, inside)| net.router(outside, inside, 30));
    let [ana, caller] = homes.each_mut().map(|home| home.host("192.168.1.10"));
    let ana = Softphone::of_agent_on(&ana, "ana", sip(ROUTER), "udp", INSIDE);
    let http = SocketAddr::new(machine.address.parse().unwrap(), node.http.port());
    assert_eq!(get(node.http, "/metrics", None).unwrap().0, 401, "from another machine");
    wait_until("the phone is registered", Duration::from_secs(20), || {
        machine
            .inside(|| metrics(http))
            .is_ok_and(|text| text.contains("tandem_sip_registrations 1"))
    });
    let mut caller = Softphone::of_caller_on(&caller, "4711", sip(ROUTER), "udp", OUTSIDE);
    caller.types(&format!("/dial sip:ana@{ROUTER}\n"));
    caller.hears(INSIDE, true);
    ana.hears(OUTSIDE, true);
}

#[test]
fn a_node_in_two_networks_joins_them() {
    let mut net = Network::lay();
    let mut both = net.router(ROUTER, "192.168.1.1", 30);
    let phone = both.host("192.168.1.10");
    let _node = node_on(&both.host, "Two networks", ROUTER);
    everybody_is_heard(&mut net, &phone, ("192.168.1.1", ROUTER));
}
