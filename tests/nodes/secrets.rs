//! The secrets of a cluster are changed node by node while somebody talks, and split into one for each
//! purpose; who has another one is told of once.

use std::fs;
use std::net::SocketAddr;
use std::time::Duration;

use crate::support;
use crate::support::cluster::{Cluster, others};
use crate::support::line::Line;
use crate::support::{Node, Sipp, download, get, request, wait_until};

const HALF_A_MINUTE: Duration = Duration::from_secs(30);

const VOICE: u8 = 0x31;

/// What the shipped configuration has.
const OLD: &str = "loopback only, replace me";
const NEW: &str = "the secret of next year";
const TOKENS: &str = "a secret for tokens alone";

/// The configuration of a node in one step of the change.
fn step(text: &str, nodes: [&str; 2], tokens: [&str; 2]) -> String {
    let keys = |[own, other]: [&str; 2]| {
        let other =
            if other.is_empty() { String::new() } else { format!("other_secret = {other:?}\n") };
        format!("secret = {own:?}\n{other}")
    };
    let (before, rest) = text.split_once("secret = ").unwrap();
    let (_, members) = rest.split_once("[[cluster.member]]").unwrap();
    let (nodes, tokens) = (keys(nodes), keys(tokens));
    format!("{before}{nodes}\n[cluster.tokens]\n{tokens}\n[[cluster.member]]{members}")
}

#[test]
fn the_secrets_are_changed_node_by_node_and_nobody_hangs_up() {
    let mut cluster = Cluster::start("127.11.3.", 15);
    let recorder = cluster.leader();
    let phone = Sipp::start("uas_agent.xml", &["-p", "5085", "-cp", "8895", "-d", "1500"]);
    let desk = cluster.desk_at(recorder);
    cluster.caller_is_served_at(recorder);
    drop((desk, phone));
    wait_until("a second node has the recording", HALF_A_MINUTE, || {
        cluster.metric(recorder, "tandem_recording_copies_total") == Some(1.0)
    });
    let token = cluster.log_in(1, "sue").unwrap();
    let mut line = Line::new("127.0.0.1", cluster.sip(2));
    let offer = line.sdp("sendrecv");
    line.calls("alice", "echo", &offer);
    let audio = line.is_told(200).audio();
    line.acks("");
    line.hears_itself(audio, VOICE);

    let steps =
        [([OLD, NEW], [OLD, TOKENS]), ([NEW, OLD], [TOKENS, OLD]), ([NEW, ""], [TOKENS, ""])];
    for (done, (nodes, tokens)) in steps.into_iter().enumerate() {
        for node in 1..=3 {
            cluster.changes(node, |text| step(text, nodes, tokens));
            cluster.nodes[node - 1].begin_end();
            let ends = |cluster: &mut Cluster| cluster.nodes[node - 1].has_ended();
            line.talks_until((audio, VOICE), HALF_A_MINUTE, || ends(&mut cluster));
            cluster.restart(node);
            wait_until("all are connected", HALF_A_MINUTE, || {
                (1..=3).all(|node| matches!(get(cluster.http(node), "/readyz", None), Ok((200, _))))
            });
        }
        let knows = |node| get(cluster.http(node), "/api/v1/cdrs", Some(&token)).unwrap().0;
        let expected = if done < 2 { 200 } else { 401 };
        assert_eq!([1, 2, 3].map(knows), [expected; 3], "after step {}", done + 1);
    }
    line.hears_itself(audio, VOICE);
    assert_eq!(line.unasked(), Vec::<String>::new());
    line.hangs_up();
    cluster.records_are(1, 2);

    // What was recorded before is handed on as ever.
    let [_, without] = others(recorder);
    let sue = cluster.log_in(without, "sue").unwrap();
    let listed = get(cluster.http(without), "/api/v1/recordings", Some(&sue)).unwrap().1;
    let listed: serde_json::Value = serde_json::from_str(&listed).unwrap();
    let id = listed["items"][0]["recording"].as_str().unwrap();
    assert_eq!(download(cluster.http(without), id, &sue).0, 200);

    // A node that was left out is a stranger now, and says so several times a second.
    cluster.nodes[2].end();
    cluster.changes(3, |text| step(text, [OLD, ""], [OLD, ""]));
    let told = |cluster: &Cluster| {
        let log = cluster.nodes[0].log_text();
        let refusals = log.lines().filter(|line| line.contains("a connection was refused"));
        refusals.filter(|line| line.contains("a node with another secret")).count()
    };
    let before = told(&cluster);
    cluster.starts(3);
    wait_until("it is told", HALF_A_MINUTE, || told(&cluster) > before);
    std::thread::sleep(Duration::from_secs(3));
    assert_eq!(told(&cluster), before + 1);
    assert!(cluster.nodes[0].log_text().contains("from=127.0.0.1:"), "and from where");
    wait_until("its alarm names the cause", HALF_A_MINUTE, || {
        cluster.nodes[2].log_text().contains("no link to node 1, because it is a node with another")
    });
}

#[test]
fn people_stay_logged_in_at_a_node_alone_that_is_started_again() {
    let shipped = format!("{}/config/node.toml", env!("CARGO_MANIFEST_DIR"));
    let text = fs::read_to_string(shipped).unwrap().replace("127.0.0.1:", "127.11.3.9:");
    let config = support::fresh_directory("alone").join("node.toml");
    fs::write(&config, text).unwrap();
    let http: SocketAddr = "127.11.3.9:8080".parse().unwrap();
    let mut node = Node::start(&config, &http.to_string());
    let body = r#"{"user":"sue","password":"sue"}"#;
    let (_, answer) = request(http, "POST", "/api/v1/login", None, body).unwrap();
    let answer: serde_json::Value = serde_json::from_str(&answer).unwrap();
    let token = answer["token"].as_str().unwrap();
    node.end();
    let mut node = Node::start_in(&config, &http.to_string(), &node.data.clone());
    node.wait_ready();
    assert_eq!(get(http, "/api/v1/cdrs", Some(token)).unwrap().0, 200);
}
