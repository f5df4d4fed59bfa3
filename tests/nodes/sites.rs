//! Two sites and a witness, made by `tandem init` as docs/operate/sites.md says.

use std::fs;
use std::process::Command;
use std::time::Duration;

use serde_json::{Value, json};
use tandem_http::https::authority;
use tandem_settings::address::machine::Own;
use tandem_settings::address::network::Network;
use tandem_settings::config::Config;

use crate::support::cluster::Cluster;
use crate::support::line::Line;
use crate::support::{fresh_directory, get, program, request, wait_until};

const HALF_A_MINUTE: Duration = Duration::from_secs(30);

/// Node 1's file never names the other members.
fn check_says(cluster: &Cluster, expected: &str) {
    wait_until(expected, HALF_A_MINUTE, || {
        let output = Command::new(program()).arg("check").arg(cluster.config(1)).output().unwrap();
        String::from_utf8_lossy(&output.stdout).contains(expected)
    });
}

fn column(cluster: &Cluster, token: &str, list: &str, key: &str) -> Value {
    let (_, body) = get(cluster.http(1), &format!("/api/v1/{list}"), Some(token)).unwrap();
    let page: Value = serde_json::from_str(&body).unwrap();
    page["items"].as_array().unwrap().iter().map(|item| item[key].clone()).collect()
}

#[test]
fn sites_join_by_invitation_and_calls_move_between_them_without_their_address() {
    let mut cluster = Cluster::by_init("127.12.37.", 1, |text| {
        text.replace("[[cluster.member]]\n", "[[cluster.member]]\nsite = \"north\"\n")
            .replace("[takeover]\n", "[takeover]\nacross_sites = false\n")
            .replace("id = \"ana\"\n", "id = \"ana\"\nsite = \"south\"\n")
    });
    check_says(&cluster, "names the site south, where no node takes calls");
    let early = cluster.join_by_init(2, 1, &["--witness"]).unwrap_err();
    assert!(early.contains("a witness needs two nodes that take calls"), "{early}");
    cluster.join_by_init(2, 1, &["--site", "south"]).unwrap();
    check_says(&cluster, "NOT survive the loss of south (node 2): that leaves 1 of 2 votes");
    cluster.join_by_init(3, 1, &["--site", "cloud", "--witness"]).unwrap();
    check_says(
        &cluster,
        "survives the loss of cloud (node 3)\n  the cluster survives the loss of north",
    );
    let file = fs::read_to_string(cluster.config(3)).unwrap();
    assert!(file.contains("site = \"south\"") && !file.contains("phone_password"), "{file}");
    let token = cluster.log_in(1, "admin").unwrap();
    assert_eq!(column(&cluster, &token, "nodes", "site"), json!(["north", "south", "cloud"]));
    assert_eq!(column(&cluster, &token, "members", "witness"), json!([false, false, true]));

    let mut line = Line::new("127.0.0.1", cluster.sip(1));
    let offer = line.sdp("sendrecv");
    line.calls("alice", "echo", &offer);
    let answer = line.repeats_until(&[200], HALF_A_MINUTE);
    line.goes_on(&answer);
    line.acks("");
    let post = |path| request(cluster.http(1), "POST", path, Some(&token), "").unwrap().0;
    assert_eq!(post("/api/v1/nodes/1/drain"), 204);
    follows(&mut line, &cluster, 2);
    assert_eq!(column(&cluster, &token, "nodes", "homes"), json!([0, 1, 0]));
    assert_eq!(post("/api/v1/nodes/1/resume"), 204);
    cluster.nodes[1].kill();
    follows(&mut line, &cluster, 1);
    assert_eq!(column(&cluster, &token, "nodes", "homes"), json!([1, 0, 0]));
    line.hangs_up();
    assert!(cluster.nodes[1..].iter().all(|node| !node.log_text().contains("files differ")));
}

#[test]
fn a_node_reports_its_subnet_and_its_public_name() {
    let text = "[node]\nurl = \"https://north.example.com/\"\n[sip]\nudp = [\"10.1.0.101:5060\"]\n\
                tcp = []\n[takeover]\nmode = \"interface\"\ninterface = \"eth0\"\n";
    let machine =
        [([10, 1, 0, 101], 32), ([10, 9, 0, 1], 24), ([10, 1, 0, 1], 24)].map(|(ip, bits)| Own {
            ip: ip.into(),
            network: Network::around(ip.into(), bits),
            interface: 2,
        });
    let with = |more| {
        Config::parse(&format!("{text}{more}"), "node.toml".as_ref()).unwrap().location(&machine)
    };
    assert_eq!(with("").network.as_deref(), Some("10.1.0.0/24"));
    assert_eq!(with("").public_address.as_deref(), Some("north.example.com:443"));
    assert_eq!(with("across_sites = true").network, None);
}

/// The caller accepts a re-INVITE from this node, and has audio there.
fn follows(line: &mut Line, cluster: &Cluster, node: usize) {
    let invite = line.is_told_another_address();
    assert_eq!(invite.audio().ip(), cluster.sip(node).ip());
    let answer = line.sdp("sendrecv");
    line.answers(200, "", &answer);
    line.is_acked();
    line.hears_itself(invite.audio(), 0x2b);
}

#[test]
fn joining_a_cluster_with_an_untrusted_certificate_changes_nothing_and_says_what_to_do() {
    let _net = crate::support::network::Network::lay();
    for host in [11, 12] {
        let add = format!("address add 198.51.100.{host}/24 dev public");
        assert!(Command::new("ip").args(add.split(' ')).status().unwrap().success());
    }
    let made =
        authority::make(&fresh_directory("tls"), &["198.51.100.11".to_owned()].into()).unwrap();
    let https = format!("[https]\ncertificate = {:?}\nkey = {:?}\n", made.certificate, made.key);
    let mut cluster = Cluster::by_init("198.51.100.1", 1, |text| text + &https);
    let said = cluster.join_by_init(2, 1, &[]).unwrap_err();
    assert!(
        said.contains("nothing was changed: https://") && said.contains("SSL_CERT_FILE"),
        "{said}"
    );
    assert_eq!(cluster.nodes.len(), 1, "no configuration was written");
}
