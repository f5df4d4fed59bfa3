//! Tests of routes that come from the configuration alone, and from a test name server.

use tandem_dns::Dns;
use tandem_settings::address::source::Source;

use super::*;

fn local() -> SocketAddr {
    "127.0.0.1:5060".parse().unwrap()
}

fn routes() -> Routes {
    let trunk = |name: &str, address: &str| {
        let address = Uri::parse(address.as_bytes()).unwrap();
        Trunk::new(name, address, Duration::from_secs(5))
    };
    let proxy = Uri::parse(b"sip:127.0.0.7:5071;transport=tcp").unwrap();
    let behind = Trunk { proxy: Some(proxy), ..trunk("behind", "sip:provider.example") };
    let trunks = vec![trunk("out", "sip:10.1.2.3:5070"), behind];
    Routes::new(trunks, Names::new(Dns::new(&[], "/dev/null")), &Sip::default())
}

fn way(role: &Role, target: &str) -> Result<Way, RouteError> {
    routes().way(role, target, local(), |_| None)
}

#[test]
fn a_number_behind_a_trunk_goes_to_the_trunk() {
    let way = way(&Role::Trunk("out".into()), "4711").unwrap();
    assert_eq!(way.target, "sip:4711@10.1.2.3:5070");
    assert_eq!(way.peer.remote, "10.1.2.3:5070".parse().unwrap());
}

#[test]
fn a_trunks_proxy_is_the_next_hop_and_its_domain_stays_in_the_uri() {
    let way = way(&Role::Trunk("behind".into()), "4711").unwrap();
    assert_eq!(way.target, "sip:4711@provider.example");
    assert_eq!(way.routes, ["<sip:127.0.0.7:5071;transport=tcp;lr>"]);
    assert_eq!(way.peer.remote, "127.0.0.7:5071".parse().unwrap());
    assert_eq!(way.peer.transport, tandem_sip::wire::Transport::Tcp);
}

#[test]
fn another_server_of_a_provider_knows_the_same_account() {
    let there = way(&Role::Target, "sip:x@10.1.2.3").unwrap();
    assert_eq!(there.trunk.unwrap().name.as_ref(), "out");
    let elsewhere = way(&Role::Target, "sip:x@10.1.2.4").unwrap();
    assert!(elsewhere.trunk.is_none() && elsewhere.credentials.is_none());
}

#[test]
fn a_sender_is_one_of_a_range_and_has_the_port_where_one_is_given() {
    let is_of =
        |source: &str, sender: &str| Source::parse(source).unwrap().is_of(sender.parse().unwrap());
    assert!(is_of("10.1.2.3", "10.1.2.3:40000") && !is_of("10.1.2.3", "10.1.2.4:5060"));
    assert!(is_of("[::1]:5070", "[::1]:5070") && !is_of("[::1]:5070", "[::1]:5071"));
    assert!(is_of("10.1.2.0/23", "10.1.3.255:1") && !is_of("10.1.2.0/23", "10.1.4.0:1"));
    assert!(is_of("0.0.0.0/0", "192.0.2.1:1") && !is_of("0.0.0.0/0", "[::1]:1"));
    assert!(is_of("2001:db8::/32", "[2001:db8:1::9]:5060"));
    for bad in ["10.1.2.3/33", "10.1.2.0/x", "10.1.2.0/24:5060", "::/129", "host"] {
        assert_eq!(Source::parse(bad), None, "{bad}");
    }
    let narrow = |text| Source::parse(text).unwrap().narrowness();
    assert!(
        narrow("10.0.0.1:5060") > narrow("10.0.0.1") && narrow("10.0.0.1") > narrow("10.0.0.0/8")
    );
}

#[test]
fn a_uri_goes_where_it_says_and_a_name_to_its_phone() {
    let there = way(&Role::Target, "sip:x@127.0.0.1:5070").unwrap();
    assert_eq!(there.peer.remote, "127.0.0.1:5070".parse().unwrap());
    let gone = way(&Role::Target, "sip:ana@tandem").unwrap_err();
    assert_eq!(gone, RouteError::NotRegistered("ana".into()));
}

#[test]
fn tcp_is_used_where_the_uri_says_so() {
    let way = way(&Role::Target, "sip:x@127.0.0.1;transport=tcp").unwrap();
    assert_eq!(way.peer.transport, tandem_sip::wire::Transport::Tcp);
    assert_eq!(way.peer.remote.port(), 5060);
}
