//! A node joins a running cluster and another one leaves it, under load: nobody is cut off or
//! turned away, and the cluster is as good as before.

#![allow(clippy::print_stdout, reason = "what was measured is to be read")]

use std::io::{Read as _, Write as _};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::process::{Child, Command, Output, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use crate::support;
use crate::support::cluster::Cluster;
use crate::support::line::Line;
use crate::support::{get, wait_until};

const HALF_A_MINUTE: Duration = Duration::from_secs(30);

/// The longest silence that a hand-over may make.
const GAP_MAX: Duration = Duration::from_millis(2_500);

/// Addresses of the nodes of this test begin so.
const PREFIX: &str = "127.0.1.8";

const VOICE: u8 = 0x31;

#[test]
fn a_node_joins_and_another_leaves_while_callers_come_and_go() {
    let mut cluster = Cluster::start(PREFIX, 15);
    let leaves = cluster.leader();
    let mut lines: Vec<Line> = (1..=3).map(|node| phone(&cluster, node)).collect();
    let audio: Vec<SocketAddr> = lines.iter_mut().map(calls_echo).collect();
    let callers = Callers::come(&cluster, [1, 2, 3]);

    let four = cluster.joins();
    let (address, http) = (format!("{PREFIX}4:7000"), format!("{PREFIX}4:8080"));
    let add = ["members", "add", "4", &address, "--http", &http];
    let refused = ctl(&cluster, 1, &add).wait_with_output().unwrap();
    assert!(!refused.status.success() && words(refused).contains("node-4 was not confirmed"));
    let said = done(ctl(&cluster, 1, &[&add[..], &["--yes"]].concat()));
    assert!(said.lines().any(|line| line.starts_with("4     voter")), "{said}");
    cluster.nodes[four - 1].wait_ready();
    let mut late = phone(&cluster, four);
    calls_echo(&mut late);

    // The leader leaves, with a call.
    let (number, other) = (leaves.to_string(), leaves % 3 + 1);
    let mut asked = ctl(&cluster, other, &["members", "remove", &number, "--yes"]);
    let gap = lines[leaves - 1].talks_until((audio[leaves - 1], VOICE), 2 * HALF_A_MINUTE, || {
        asked.try_wait().unwrap().is_some()
    });
    let said = done(asked);
    assert!(said.lines().all(|line| !line.starts_with(&number)), "{said}");
    println!("the longest gap while node {leaves} leaves: {} ms", gap.as_millis());
    assert!(gap < GAP_MAX, "{gap:?}");
    cluster.nodes[leaves - 1].end();

    let calls = callers.stop();
    println!("{calls} callers came and went meanwhile");
    let calls = calls + 4;
    for line in lines.iter_mut().chain([&mut late]) {
        assert_eq!(line.unasked(), Vec::<String>::new());
        line.hangs_up();
    }
    for node in (1..=4).filter(|node| *node != leaves) {
        cluster.records_are(node, calls);
    }
    nobody_misses(&cluster, leaves, other);

    // Node 4 is one of three, of which any may be lost.
    cluster.nodes[other - 1].kill();
    calls_echo(&mut phone(&cluster, other));
}

#[test]
fn one_node_grows_to_three_and_back_while_somebody_talks() {
    let mut cluster = Cluster::alone("127.0.6.1");
    let mut line = phone(&cluster, 1);
    let audio = calls_echo(&mut line);
    let mut goes_on = |asked: &mut Child| {
        let gap = line
            .talks_until((audio, VOICE), 2 * HALF_A_MINUTE, || asked.try_wait().unwrap().is_some());
        assert!(gap < GAP_MAX, "{gap:?}");
    };
    for _ in 0..2 {
        let node = cluster.joins();
        let address = cluster.http(node).to_string().replace(":8080", ":7000");
        let http = cluster.http(node).to_string();
        let number = node.to_string();
        let add = ["members", "add", &number, &address, "--http", &http, "--yes"];
        let mut asked = ctl(&cluster, 1, &add);
        goes_on(&mut asked);
        let said = done(asked);
        assert!(said.lines().any(|line| line.starts_with(&format!("{node}     voter"))), "{said}");
        cluster.nodes[node - 1].wait_ready();
    }
    for node in [3, 2] {
        let mut asked = ctl(&cluster, 1, &["members", "remove", &node.to_string(), "--yes"]);
        goes_on(&mut asked);
        done(asked);
        wait_until("the node knows it", HALF_A_MINUTE, || {
            let answer = get(cluster.http(node), "/readyz", None);
            answer.is_ok_and(|(status, why)| status == 503 && why.contains("was removed"))
        });
        let refused = ctl(&cluster, node, &["calls"]).wait_with_output().unwrap();
        assert!(!refused.status.success() && words(refused).contains("was removed"));
    }
    assert_eq!(items(&cluster, 1, "members", "admin").len(), 1);
    assert_eq!(line.unasked(), Vec::<String>::new());
    line.hangs_up();
    cluster.records_are(1, 1);
}

#[test]
fn a_node_is_removed_although_it_is_lost_just_before_it_is_drained() {
    let mut cluster = Cluster::start("127.0.62.1", 15);
    let lost = cluster.leader();
    let [asked, _] = support::cluster::others(lost);
    let token = cluster.log_in(asked, "admin").unwrap();
    let (proxy, drains) = holding_drains(cluster.http(asked));
    let removal = ctl_at(proxy, &["members", "remove", &lost.to_string(), "--yes"]);
    let held = drains.recv_timeout(HALF_A_MINUTE).unwrap();
    cluster.nodes[lost - 1].kill();
    wait_until("the loss is known", HALF_A_MINUTE, || {
        let (_, text) = get(cluster.http(asked), "/api/v1/nodes", Some(&token)).unwrap();
        let page: serde_json::Value = serde_json::from_str(&text).unwrap();
        let nodes = page["items"].as_array().cloned().unwrap_or_default();
        let is_lost = |node: &serde_json::Value| node["node"] == lost && node["up"] == false;
        nodes.iter().any(is_lost) && nodes.iter().any(|node| node["leader"] == true)
    });
    drop((held, drains));
    // Standard error may say how far the check of the files is.
    let output = removal.wait_with_output().unwrap();
    assert!(output.status.success(), "{output:?}");
    let said = String::from_utf8(output.stdout).unwrap();
    let members: Vec<usize> = said.lines().skip(1).map(|line| line[..1].parse().unwrap()).collect();
    assert_eq!(members, Vec::from_iter((1..=3).filter(|node| *node != lost)), "{said}");
}

#[test]
fn a_node_that_others_cannot_reach_takes_no_member_and_goes_on() {
    let mut cluster = Cluster::alone("127.0.6.4");
    cluster.edit(1, |text| {
        let (own, cluster) = text.split_once("[cluster]").unwrap();
        let (_, call_centre) = cluster.split_once("[flows]").unwrap();
        format!("{own}[flows]{call_centre}")
    });
    cluster.nodes[0].end();
    cluster.restart(1);
    let add = ["members", "add", "2", "127.0.6.42:7000", "--yes"];
    let refused = ctl(&cluster, 1, &add).wait_with_output().unwrap();
    assert!(!refused.status.success() && words(refused).contains("[cluster] listen"));
    calls_echo(&mut phone(&cluster, 1));
}

/// Whoever is asked says what is so: who is heard, that it cannot know passwords, and that nothing was lost.
#[test]
fn a_node_that_does_not_lead_or_has_no_leader_says_nothing_wrong() {
    let mut cluster = Cluster::start("127.0.6.5", 15);
    let first = cluster.leader();
    let [asked, other] = support::cluster::others(first);
    let all_are = |what, key: &str, node| {
        items(&cluster, node, what, "admin").iter().filter(|item| item[key] == true).count()
    };
    wait_until("it says that all are heard", HALF_A_MINUTE, || {
        (all_are("members", "reachable", asked), all_are("nodes", "up", asked)) == (3, 3)
    });
    let token = cluster.log_in(asked, "admin").unwrap();
    done(ctl(&cluster, asked, &["transfer", &asked.to_string()]));
    wait_until("another one leads", HALF_A_MINUTE, || cluster.leader() == asked);
    let data = cluster.nodes[other - 1].data.clone();
    let audit =
        Command::new(env!("CARGO_BIN_EXE_tandem")).args(["audit", "--data"]).arg(data).output();
    let audit = audit.unwrap();
    assert!(audit.status.success(), "{}", words(audit));

    for node in [first, other] {
        cluster.nodes[node - 1].kill();
    }
    let http = cluster.http(asked);
    wait_until("it hears nobody else", HALF_A_MINUTE, || {
        let (_, text) = get(http, "/api/v1/nodes", Some(&token)).unwrap_or_default();
        let page: serde_json::Value = serde_json::from_str(&text).unwrap_or_default();
        let up = |node: &&serde_json::Value| node["up"] == true;
        page["items"].as_array().is_some_and(|nodes| nodes.iter().filter(up).count() == 1)
    });
    let login = r#"{"user":"admin","password":"changed a moment ago"}"#;
    let (status, why) = support::request(http, "POST", "/api/v1/login", None, login).unwrap();
    assert!(status == 503 && why.contains("no leader"), "{status} {why}");
}

/// Callers, one after the other, to these nodes in turn; each hears the echo and hangs up.
struct Callers {
    enough: Arc<AtomicBool>,
    thread: JoinHandle<usize>,
}

impl Callers {
    fn come(cluster: &Cluster, nodes: [usize; 3]) -> Self {
        let enough = Arc::new(AtomicBool::new(false));
        let (until, nodes) = (Arc::clone(&enough), nodes.map(|node| cluster.sip(node)));
        let calls = move || {
            let mut calls = 0;
            while !until.load(Ordering::Relaxed) {
                let mut line = Line::new("127.0.0.1", nodes[calls % nodes.len()]);
                calls_echo(&mut line);
                line.says_bye();
                line.repeats_until(&[200], HALF_A_MINUTE);
                calls += 1;
            }
            calls
        };
        Self { enough, thread: std::thread::spawn(calls) }
    }

    /// How many there were; all of them were served.
    fn stop(self) -> usize {
        self.enough.store(true, Ordering::Relaxed);
        self.thread.join().unwrap()
    }
}

fn phone(cluster: &Cluster, node: usize) -> Line {
    Line::new("127.0.0.1", cluster.sip(node))
}

/// Calls the echo, and hears it. A machine with too much to do refuses calls, and says when to come
/// again.
fn calls_echo(line: &mut Line) -> SocketAddr {
    let deadline = Instant::now() + HALF_A_MINUTE;
    let answer = loop {
        let offer = line.sdp("sendrecv");
        line.calls("alice", "echo", &offer);
        let answer = line.repeats_until(&[200, 503], HALF_A_MINUTE);
        if answer.status() == 200 {
            break answer;
        }
        line.acks_refusal();
        assert!(Instant::now() < deadline, "{answer:?}");
        println!("a caller is refused: {answer:?}");
        std::thread::sleep(Duration::from_millis(500));
    };
    line.goes_on(&answer);
    line.acks("");
    line.hears_itself(answer.audio(), VOICE);
    answer.audio()
}

/// A proxy for a node. It hands out a sender for each request to drain, and holds the request until that is dropped.
fn holding_drains(node: SocketAddr) -> (SocketAddr, Receiver<Sender<()>>) {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let (address, (drains, received)) = (listener.local_addr().unwrap(), channel());
    let serve = move |mut client: TcpStream| {
        let (mut server, drains) = (TcpStream::connect(node).unwrap(), drains.clone());
        let (mut answers, mut back) = (server.try_clone().unwrap(), client.try_clone().unwrap());
        std::thread::spawn(move || std::io::copy(&mut answers, &mut back));
        std::thread::spawn(move || {
            let mut bytes = [0; 4096];
            while let Ok(length @ 1..) = client.read(&mut bytes) {
                if String::from_utf8_lossy(&bytes[..length]).contains("/drain") {
                    let (held, released) = channel();
                    drop(drains.send(held));
                    let _dropped = released.recv();
                }
                server.write_all(&bytes[..length]).unwrap();
            }
        });
    };
    std::thread::spawn(move || listener.incoming().flatten().for_each(serve));
    (address, received)
}

/// Who has left is no node any more, and no alarm is about it.
fn nobody_misses(cluster: &Cluster, left: usize, at: usize) {
    wait_until("the loss is known", HALF_A_MINUTE, || {
        let nodes = items(cluster, at, "nodes", "admin");
        nodes.len() == 3 && nodes.iter().all(|node| node["node"] != left && node["up"] == true)
    });
    // An alarm is raised within a second; that none comes takes as long to see.
    let until = Instant::now() + Duration::from_secs(3);
    while Instant::now() < until {
        for alarm in items(cluster, at, "alarms", "sue") {
            assert_ne!(alarm["about"], left, "{alarm}");
        }
        std::thread::sleep(Duration::from_millis(200));
    }
}

fn items(cluster: &Cluster, at: usize, what: &str, user: &str) -> Vec<serde_json::Value> {
    let token = cluster.log_in(at, user).unwrap();
    let (status, text) = get(cluster.http(at), &format!("/api/v1/{what}"), Some(&token)).unwrap();
    assert_eq!(status, 200, "{text}");
    let page: serde_json::Value = serde_json::from_str(&text).unwrap();
    page["items"].as_array().unwrap().clone()
}

/// `tandem ctl` as administrator, asking this node.
fn ctl(cluster: &Cluster, at: usize, what: &[&str]) -> Child {
    ctl_at(cluster.http(at), what)
}

fn ctl_at(http: SocketAddr, what: &[&str]) -> Child {
    let server = format!("http://{http}");
    Command::new(env!("CARGO_BIN_EXE_tandem"))
        .args(["ctl", "--server", &server, "--user", "admin"])
        .args(what)
        .env("TANDEM_PASSWORD", "admin")
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap()
}

/// What it says, when it has done it.
fn done(child: Child) -> String {
    let output = child.wait_with_output().unwrap();
    let is_good = output.status.success();
    let said = words(output);
    assert!(is_good, "{said}");
    said
}

fn words(output: Output) -> String {
    String::from_utf8([output.stdout, output.stderr].concat()).unwrap()
}
