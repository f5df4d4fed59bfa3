//! `tandem init` makes a node that can be called, and two more that join it; and a node says at its start what its machine
//! lacks.

#![allow(clippy::print_stdout, reason = "what was measured is to be read")]

use std::fs;
use std::io::Write as _;
use std::net::SocketAddr;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};
use std::time::Duration;

use crate::support::cluster::Cluster;
use crate::support::line::Line;
use crate::support::{Node, fresh_directory, get, program, wait_until};

const HALF_A_MINUTE: Duration = Duration::from_secs(30);
const VOICE: u8 = 0x2b;

/// A far end would not bear a longer silence.
const GAP_MAX: Duration = Duration::from_millis(2_500);

#[test]
fn a_node_is_made_and_two_join_it_while_a_caller_talks() {
    let folder = fresh_directory("init");
    let made = init(&folder, 1, &[]);
    let said = words(&made);
    assert!(made.status.success(), "{said}");
    assert!(said.contains("sip:1000@127.12.2.1"), "{said}");
    let secret = fs::metadata(folder.join("1/cluster.secret")).unwrap();
    assert_eq!(secret.permissions().mode() & 0o077, 0, "nobody else reads the secret");
    let again = init(&folder, 1, &[]);
    assert!(!again.status.success());
    assert!(words(&again).contains("1/node.toml exists, so nothing was changed"));

    // As it says: moved away, and begun anew, with the flows and the secret that are there.
    let secret = fs::read(folder.join("1/cluster.secret")).unwrap();
    fs::rename(file(&folder, 1), folder.join("1/node.toml.old")).unwrap();
    assert!(init(&folder, 1, &[]).status.success());
    assert_eq!(fs::read(folder.join("1/cluster.secret")).unwrap(), secret);

    let mut nodes = vec![started(&folder, 1)];
    nodes[0].wait_ready();
    let mut line = Line::new("127.0.0.1", sip(1));
    let offer = line.sdp("sendrecv");
    line.calls_as(("ana", &phone_password(&folder, 1)), "echo", &offer);
    let answer = line.repeats_until(&[200], HALF_A_MINUTE);
    line.goes_on(&answer);
    line.acks("");
    line.hears_itself(answer.audio(), VOICE);

    let invitation = invitation(&folder);
    for node in 2..=3 {
        let (at, typed) = (folder.clone(), invitation.clone());
        let joins = std::thread::spawn(move || joins(&at, node, &typed));
        // Where no service manager is, the person starts it when the file is there.
        wait_until("the further node is configured", HALF_A_MINUTE, || {
            file(&folder, node).exists() || joins.is_finished()
        });
        nodes.push(started(&folder, node));
        let joined = joins.join().unwrap();
        let said = words(&joined);
        assert!(said.contains(&format!("This machine is node {node} of the cluster")), "{said}");
        nodes[node - 1].wait_ready();
    }
    // The node that was alone is lost, and its caller goes on talking.
    nodes[0].kill();
    let mut frames = 200;
    let gap = line.talks_until((answer.audio(), VOICE), HALF_A_MINUTE, || {
        frames -= 1;
        frames == 0
    });
    println!("the longest gap when the first node dies: {} ms", gap.as_millis());
    assert!(gap < GAP_MAX, "{gap:?}");
    line.says_bye();
    line.repeats_until(&[200], HALF_A_MINUTE);
}

#[test]
fn a_wrong_or_old_invitation_gives_nothing() {
    let folder = fresh_directory("invitation");
    assert!(init(&folder, 5, &[]).status.success());
    let mut node = started(&folder, 5);
    node.wait_ready();
    let refused = |typed: &str| {
        let output = joins_at(&folder, 6, typed, 5);
        assert!(!output.status.success() && !file(&folder, 6).exists());
        words(&output)
    };
    assert!(refused("open sesame").contains("`tandem invite` prints one"));
    let never = "ffffffff-00000000000000000000000000000000";
    assert!(refused(never).contains("from another cluster"), "{}", refused(never));
    let past = "1-00000000000000000000000000000000";
    assert!(refused(past).contains("has expired"), "{}", refused(past));
}

#[test]
fn with_few_open_files_a_node_says_so_and_takes_calls() {
    let folder = fresh_directory("few");
    assert!(init(&folder, 7, &[]).status.success());
    let limited = ["prlimit".to_owned(), "--nofile=1024:1024".to_owned()];
    let (http, data) = ("127.12.2.7:8080", folder.join("7/data"));
    let mut node = Node::start_under(&limited, &file(&folder, 7), http, &data);
    node.wait_ready();
    let few = "1024 open files are allowed, which is enough for about 128 calls at a time";
    assert!(node.log_text().contains(few), "{}", node.log_text());
    let ready = get(node.http, "/readyz", None).unwrap().1;
    assert!(ready.starts_with("ready\n") && ready.contains(few), "{ready}");
    let mut lines: Vec<Line> = (0..40).map(|_| Line::new("127.0.0.1", sip(7))).collect();
    for line in &mut lines {
        let offer = line.sdp("sendrecv");
        line.calls_as(("ana", &phone_password(&folder, 7)), "echo", &offer);
        let answer = line.repeats_until(&[200], HALF_A_MINUTE);
        line.goes_on(&answer);
        line.acks("");
    }
    lines.iter_mut().for_each(Line::hangs_up);
}

#[test]
fn a_port_that_somebody_has_ends_the_start_with_its_key_and_the_process() {
    let folder = fresh_directory("taken");
    assert!(init(&folder, 8, &[]).status.success());
    let taken = std::net::UdpSocket::bind(sip(8)).unwrap();
    let mut node = started(&folder, 8);
    wait_until("the start ends", HALF_A_MINUTE, || node.has_ended());
    let said = node.log_text();
    let us = format!("(process {})", std::process::id());
    assert!(said.contains("[sip] udp: UDP port 5060 of 127.12.2.8 is in use by"), "{said}");
    assert!(said.contains(&us), "{said}");
    drop(taken);
    let mut node = started(&folder, 8);
    node.wait_ready();
}

#[test]
fn a_node_is_ready_when_channels_and_order_types_exist_and_does_not_wait_for_ever() {
    let order_type = |id: &str| format!("[[order_type]]\nid = \"{id}\"\ncounted_in = \"hours\"\n");
    let mut cluster = Cluster::by_init("127.12.3.", 1, |text| text + &order_type("fault"));
    let has = |cluster: &Cluster, node: usize, table: &str, what: &str| {
        let records = tandem_store::Reader::of_node(&cluster.nodes[node - 1].data);
        let records = records.connect().unwrap();
        let mut rows = records.prepare(&format!("SELECT /* test */ * FROM {table}")).unwrap();
        let mut bodies = rows.query_map([], |row| row.get::<_, String>(1)).unwrap();
        bodies.any(|body| body.unwrap().contains(what))
    };
    assert!(has(&cluster, 1, "order_setup", "fault") && has(&cluster, 1, "channel_setup", "chat"));

    // The same for what is added to the file.
    cluster.nodes[0].end();
    cluster.edit(1, |text| text + &order_type("complaint"));
    cluster.restart(1);
    assert!(has(&cluster, 1, "order_setup", "complaint"));

    // What only one of two nodes has in its file never comes into force.
    cluster.join_by_init(2, 1, &[]).unwrap();
    assert!(has(&cluster, 2, "order_setup", "complaint"));
    cluster.nodes[1].kill();
    cluster.edit(2, |text| text + &order_type("praise"));
    cluster.starts(2);
    wait_until("it says what it waits for", HALF_A_MINUTE, || {
        let answer = get(cluster.http(2), "/readyz", None).unwrap_or_default();
        answer.0 == 503
            && answer.1.starts_with("not ready: channels and order types are not set up")
    });
    cluster.nodes[1].wait_ready();
    let ready = get(cluster.http(2), "/readyz", None).unwrap().1;
    assert!(ready.contains("order types of this node's configuration are not in force"), "{ready}");
}

fn phone_password(folder: &Path, node: usize) -> String {
    let text = fs::read_to_string(file(folder, node)).unwrap();
    text.split_once("phone_password = ").unwrap().1.split('"').nth(1).unwrap().to_owned()
}

fn sip(node: usize) -> SocketAddr {
    format!("127.12.2.{node}:5060").parse().unwrap()
}

fn file(folder: &Path, node: usize) -> PathBuf {
    folder.join(node.to_string()).join("node.toml")
}

fn init(folder: &Path, node: usize, more: &[&str]) -> Output {
    command(folder, node, more).stdin(Stdio::null()).output().unwrap()
}

fn command(folder: &Path, node: usize, more: &[&str]) -> Command {
    let mut command = Command::new(program());
    let own = folder.join(node.to_string());
    command.args(["init", "--address", &format!("127.12.2.{node}"), "--folder"]).arg(&own);
    command.arg("--data").arg(own.join("data")).args(more);
    command
}

fn joins(folder: &Path, node: usize, invitation: &str) -> Output {
    joins_at(folder, node, invitation, 1)
}

/// The invitation is typed, and stands in no list of processes.
fn joins_at(folder: &Path, node: usize, invitation: &str, at: usize) -> Output {
    let at = format!("127.12.2.{at}");
    let mut command = command(folder, node, &["--join", &at]);
    let mut child = command
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    writeln!(child.stdin.take().unwrap(), "{invitation}").unwrap();
    child.wait_with_output().unwrap()
}

fn invitation(folder: &Path) -> String {
    let output =
        Command::new(program()).args(["invite", "--config"]).arg(file(folder, 1)).output().unwrap();
    let said = words(&output);
    assert!(said.contains("tandem init --join 127.12.2.1"), "{said}");
    let is_one = |line: &&str| line.trim().len() > 40 && line.trim().split(' ').count() == 1;
    said.lines().find(is_one).unwrap().trim().to_owned()
}

fn started(folder: &Path, node: usize) -> Node {
    let http = format!("127.12.2.{node}:8080");
    Node::start_in(&file(folder, node), &http, &folder.join(node.to_string()).join("data"))
}

fn words(output: &Output) -> String {
    String::from_utf8_lossy(&[output.stdout.clone(), output.stderr.clone()].concat()).into_owned()
}
