//! A node is taken out of service in the middle of a call: the call goes on at another one, and
//! nobody hangs up.

#![allow(clippy::print_stdout, reason = "what was measured is to be read")]

use std::net::SocketAddr;
use std::process::{Child, Command, Output, Stdio};
use std::time::{Duration, Instant};

use crate::support::cluster::{Cluster, others};
use crate::support::line::Line;
use crate::support::{Node, get, request, wait_until};

const HALF_A_MINUTE: Duration = Duration::from_secs(30);

/// The longest silence that a hand-over may make. It takes a tenth of a second on a quiet machine;
/// a far end would not bear more than this.
const GAP_MAX: Duration = Duration::from_millis(2_500);

const VOICE: u8 = 0x31;

#[test]
fn a_call_goes_on_elsewhere_when_its_node_is_drained_and_comes_back_with_it() {
    let mut cluster = Cluster::start("127.0.1.5", 15);
    let mut line = Line::new("127.0.0.1", cluster.sip(2));
    let audio = calls_echo(&mut line);
    assert_eq!(cluster.metric(2, "tandem_calls_owned"), Some(1.0));

    let mut drains = ctl(&cluster, 1, &["drain", "2"]);
    let gap =
        line.talks_until((audio, VOICE), HALF_A_MINUTE, || drains.try_wait().unwrap().is_some());
    let said = words(drains.wait_with_output().unwrap());
    assert!(said.contains("node 2 is drained"), "{said}");
    println!("the longest gap while node 2 is drained: {} ms", gap.as_millis());
    assert!(gap < GAP_MAX, "{gap:?}");
    assert_eq!(cluster.metric(2, "tandem_calls_owned"), Some(0.0));
    assert_ne!(cluster.leader(), 2);
    let again = words(ctl(&cluster, 3, &["drain", "2"]).wait_with_output().unwrap());
    assert!(again.contains("conflict") && again.contains("draining already"), "{again}");

    // The address is there, at another node, and takes calls; so it does when the process ends.
    let mut another = calls_moving_address(cluster.sip(2));
    cluster.nodes[1].end();
    let mut last = Line::new("127.0.0.1", cluster.sip(2));
    calls_echo(&mut last);
    cluster.restart(2);
    wait_until("node 2 has its calls again", HALF_A_MINUTE, || {
        cluster.metric(2, "tandem_calls_owned") == Some(3.0)
    });
    let gap = line.talks_until((audio, VOICE), HALF_A_MINUTE, ticks(50));
    assert!(gap < GAP_MAX, "{gap:?}");
    // A BYE of ours is answered by 200 only if the dialog lives.
    for line in [&mut line, &mut another, &mut last] {
        assert_eq!(line.unasked(), Vec::<String>::new());
        hangs_up(line);
    }
    for node in 1..=3 {
        cluster.records_are(node, 3);
    }
}

#[test]
fn a_node_that_leads_is_drained_resumed_and_ended_without_losing_its_call() {
    let mut cluster = Cluster::start("127.0.1.6", 15);
    let leader = cluster.leader();
    let [other, third] = others(leader);
    let mut line = Line::new("127.0.0.1", cluster.sip(leader));
    let audio = calls_echo(&mut line);

    let number = leader.to_string();
    let mut drains = ctl(&cluster, leader, &["drain", &number]);
    let gap =
        line.talks_until((audio, VOICE), HALF_A_MINUTE, || drains.try_wait().unwrap().is_some());
    let said = words(drains.wait_with_output().unwrap());
    assert!(said.contains("is drained"), "{said}");
    println!("the longest gap while the leader is drained: {} ms", gap.as_millis());
    assert!(gap < GAP_MAX, "{gap:?}");
    assert_ne!(cluster.leader(), leader);

    // No majority would be left without another one. This one may come back.
    cluster.nodes[third - 1].kill();
    wait_until("the loss is known", HALF_A_MINUTE, || is_lost(&cluster, third));
    let refused = ctl(&cluster, other, &["drain", &other.to_string()]).wait_with_output().unwrap();
    assert!(!refused.status.success());
    let refused = words(refused);
    assert!(refused.contains("conflict: without node") && refused.contains("1 of 3"), "{refused}");
    cluster.restart(third);
    let said = words(ctl(&cluster, other, &["resume", &number]).wait_with_output().unwrap());
    assert!(said.contains("takes calls again"), "{said}");
    wait_until("the call is back", HALF_A_MINUTE, || {
        cluster.metric(leader, "tandem_calls_owned") == Some(1.0)
    });

    // SIGTERM is the same drain.
    cluster.nodes[leader - 1].begin_end();
    let ends = |cluster: &mut Cluster| cluster.nodes[leader - 1].has_ended();
    let gap = line.talks_until((audio, VOICE), HALF_A_MINUTE, || ends(&mut cluster));
    println!("the longest gap while the node ends: {} ms", gap.as_millis());
    assert!(gap < GAP_MAX, "{gap:?}");
    assert_eq!(line.unasked(), Vec::<String>::new());
    hangs_up(&mut line);
    cluster.records_are(other, 1);
}

#[test]
fn a_caller_who_has_just_hung_up_gets_no_second_answer_when_the_call_moves() {
    hangs_up_before_a_drain(|_| ());
}

#[test]
fn a_caller_who_has_just_hung_up_gets_no_bye_when_the_call_moves() {
    // A re-INVITE commits the dialog as an established one.
    hangs_up_before_a_drain(|line| {
        let offer = line.sdp("sendrecv");
        line.reinvites(&offer);
        line.is_told(200);
        line.acks("");
    });
}

fn hangs_up_before_a_drain(during_the_call: fn(&mut Line)) {
    let cluster = Cluster::start("127.0.1.7", 15);
    let token = logged_in(&cluster, 1);
    let mut line = Line::new("127.0.0.1", cluster.sip(2));
    calls_echo(&mut line);
    during_the_call(&mut line);
    line.hangs_up();
    // For a quarter of a second, the state still has the call and its dialog.
    let drained = request(cluster.http(1), "POST", "/api/v1/nodes/2/drain", Some(&token), "{}");
    assert_eq!(drained.unwrap().0, 204);
    wait_until("another node has the address", HALF_A_MINUTE, || {
        let nodes = get(cluster.http(1), "/api/v1/nodes", Some(&token)).unwrap().1;
        let nodes: serde_json::Value = serde_json::from_str(&nodes).unwrap();
        nodes["items"][1]["homes"] == 0
    });
    // It is served there, and what was on its way is here.
    let mut next = calls_moving_address(cluster.sip(2));
    assert_eq!(line.left(), Vec::<String>::new());
    next.hangs_up();
    cluster.records_are(1, 2);
}

/// An end is committed before it is answered, and the address may close in between. Whoever has it
/// when the BYE is repeated knows of the call.
#[test]
fn who_hangs_up_in_the_moment_of_a_drain_is_answered_by_whoever_has_the_address_then() {
    let mut cluster = Cluster::start("127.0.1.8", 15);
    let token = logged_in(&cluster, 1);
    let mut lines: Vec<_> = (0..60).map(|_| Line::new("127.0.0.1", cluster.sip(2))).collect();
    for line in &mut lines {
        calls_echo(line);
    }
    let api = cluster.http(1);
    let drain = std::thread::spawn(move || {
        request(api, "POST", "/api/v1/nodes/2/drain", Some(&token), "{}")
    });
    // The address closes somewhere among them.
    let began = Instant::now();
    for line in &mut lines {
        line.says_bye();
        std::thread::sleep(Duration::from_millis(1));
    }
    println!("all have hung up after {} ms", began.elapsed().as_millis());
    assert_eq!(drain.join().unwrap().unwrap().0, 204);
    cluster.nodes[1].end();
    cluster.restart(2);
    wait_until("node 2 has its address again", HALF_A_MINUTE, || {
        let mut next = calls_moving_address(cluster.sip(2));
        let is_there = cluster.metric(2, "tandem_calls_owned") >= Some(1.0);
        hangs_up(&mut next);
        is_there
    });
    let answer = |line: &mut Line| line.repeats_until(&[200, 481], HALF_A_MINUTE).status();
    let answers: Vec<_> = lines.iter_mut().map(answer).collect();
    assert_eq!(answers, vec![200; 60]);
}

#[test]
fn calls_that_arrive_while_their_address_moves_have_audio_and_delay_no_other_call() {
    let cluster = Cluster::start("127.0.1.3", 15);
    let (api, token) = (cluster.http(1), logged_in(&cluster, 1));
    let mut calls = Vec::new();
    for change in ["drain", "resume"].repeat(2) {
        let mut lines: Vec<_> = (0..30).map(|_| Line::new("127.0.0.1", cluster.sip(2))).collect();
        let path = format!("/api/v1/nodes/2/{change}");
        std::thread::scope(|scope| {
            scope.spawn(|| {
                assert_eq!(request(api, "POST", &path, Some(&token), "{}").unwrap().0, 204);
            });
            // The address closes somewhere among them.
            for line in &mut lines {
                let offer = line.sdp("sendrecv");
                line.calls("alice", "echo", &offer);
                std::thread::sleep(Duration::from_millis(1));
            }
        });
        for mut line in lines {
            let answer = line.repeats_until(&[200], HALF_A_MINUTE);
            line.goes_on(&answer);
            line.acks("");
            calls.push((line, answer.audio()));
        }
        wait_until("the address has moved with its calls", HALF_A_MINUTE, || {
            let expected = if change == "drain" { 0 } else { calls.len() };
            cluster.metric(2, "tandem_calls_owned") == Some(expected as f64)
        });
    }
    for (line, audio) in &mut calls {
        line.hears_itself(*audio, VOICE);
    }
    for log in cluster.nodes.iter().map(Node::log_text) {
        assert!(!log.contains("slow calls delayed"), "{log}");
    }
}

/// As an upgrade of the package on all machines at once does it.
#[test]
fn nodes_that_are_all_restarted_at_the_same_moment_go_one_after_the_other() {
    let mut cluster = Cluster::start("127.0.1.9", 15);
    let mut line = Line::new("127.0.0.1", cluster.sip(2));
    let audio = calls_echo(&mut line);
    cluster.nodes.iter().for_each(Node::begin_end);
    let mut waiting = vec![1, 2, 3];
    let mut again = || {
        // Whoever ends is started at once, and is ready later.
        waiting.retain(|node| !cluster.starts_if_ended(*node));
        waiting.is_empty()
    };
    let gap = line.talks_until((audio, VOICE), 2 * HALF_A_MINUTE, &mut again);
    println!("the longest gap while all nodes are restarted: {} ms", gap.as_millis());
    assert!(gap < GAP_MAX, "{gap:?}");
    cluster.nodes.iter_mut().for_each(Node::wait_ready);
    assert_eq!(line.unasked(), Vec::<String>::new());
    hangs_up(&mut line);
    cluster.records_are(1, 1);
}

/// `reinvite` is what `tandem init` writes on a real network.
#[test]
fn where_addresses_stay_calls_move_by_reinvite_once_they_are_answered() {
    let mut cluster = Cluster::by_init("127.0.1.4", 3, |text| {
        let bob = "[[number]]\nnumber = \"bob\"\ntarget = \"sip:bob@127.0.0.200:5073\"\n";
        text.replace("\"loopback\"", "\"reinvite\"") + bob
    });
    let mut talks = Line::new("127.0.0.201", cluster.sip(2));
    calls_echo(&mut talks);
    let mut alice = Line::new("127.0.0.201", cluster.sip(2));
    let mut bob = Line::at("127.0.0.200:5073".parse().unwrap(), cluster.sip(2));
    let offer = alice.sdp("sendrecv");
    alice.calls("alice", "bob", &offer);
    bob.is_invited();
    bob.answers(180, "", "");
    alice.is_told(180);

    let drains = ctl(&cluster, 1, &["drain", "2"]);
    let audio = follows(&mut talks, cluster.sip(2));
    talks.hears_itself(audio, VOICE + 1);
    let mut new = Line::new("127.0.0.201", cluster.sip(2));
    new.calls("carol", "echo", &offer);
    assert_eq!(new.is_refused().status(), 503, "a new caller is to try another node");

    // The phone went on ringing.
    let answer = bob.sdp("sendrecv");
    bob.answers(200, "", &answer);
    bob.is_acked();
    alice.is_told(200);
    alice.acks("");
    let to_bob = follows(&mut alice, cluster.sip(2));
    follows(&mut bob, cluster.sip(2));
    let said = words(drains.wait_with_output().unwrap());
    assert!(said.contains("node 2 is drained"), "{said}");
    cluster.nodes[1].end();
    alice.speaks_until(to_bob, VOICE, || bob.has_heard(VOICE));
    alice.hangs_up();
    bob.is_hung_up();

    // SIGTERM is the same drain.
    cluster.restart(2);
    let holder = [1, 3].into_iter().find(|node| cluster.sip(*node).ip() == audio.ip()).unwrap();
    cluster.nodes[holder - 1].begin_end();
    let audio = follows(&mut talks, cluster.sip(holder));
    wait_until("the node ends", HALF_A_MINUTE, || cluster.nodes[holder - 1].has_ended());
    talks.hears_itself(audio, VOICE + 2);
    talks.hangs_up();
    cluster.records_are(2, 2);
}

/// Accepts the re-INVITE of another node than this one. Returns where the audio goes from now on.
fn follows(line: &mut Line, from: SocketAddr) -> SocketAddr {
    let audio = line.is_told_another_address().audio();
    assert_ne!(audio.ip(), from.ip());
    let answer = line.sdp("sendrecv");
    line.answers(200, "", &answer);
    line.is_acked();
    audio
}

/// The token of the administrator.
fn logged_in(cluster: &Cluster, node: usize) -> String {
    let credentials = r#"{"user":"admin","password":"admin"}"#;
    let (status, answer) =
        request(cluster.http(node), "POST", "/api/v1/login", None, credentials).unwrap();
    assert_eq!(status, 200, "{answer}");
    let answer: serde_json::Value = serde_json::from_str(&answer).unwrap();
    answer["token"].as_str().unwrap().to_owned()
}

/// Calls the echo, and hears it.
fn calls_echo(line: &mut Line) -> SocketAddr {
    let offer = line.sdp("sendrecv");
    line.calls("alice", "echo", &offer);
    let audio = line.is_told(200).audio();
    line.acks("");
    line.hears_itself(audio, VOICE);
    audio
}

/// The same with retransmissions, because an address opens a moment after the state says that it has moved.
fn calls_moving_address(address: SocketAddr) -> Line {
    let mut line = Line::new("127.0.0.1", address);
    let offer = line.sdp("sendrecv");
    line.calls("alice", "echo", &offer);
    let answer = line.repeats_until(&[200], HALF_A_MINUTE);
    line.goes_on(&answer);
    line.acks("");
    line.hears_itself(answer.audio(), VOICE);
    line
}

/// Repeats the BYE as a phone does, because nobody receives it while the address moves.
pub(crate) fn hangs_up(line: &mut Line) {
    line.says_bye();
    assert_eq!(line.repeats_until(&[200, 481], HALF_A_MINUTE).status(), 200);
}

fn ticks(mut frames: u32) -> impl FnMut() -> bool {
    move || {
        frames = frames.saturating_sub(1);
        frames == 0
    }
}

/// Whether the cluster knows that this node is gone.
fn is_lost(cluster: &Cluster, node: usize) -> bool {
    let table = words(ctl(cluster, others(node)[0], &["nodes"]).wait_with_output().unwrap());
    let mut rows = table.lines().map(|line| line.split_whitespace().collect::<Vec<_>>());
    rows.any(|row| row.starts_with(&[&*node.to_string(), "no"]))
}

/// `tandem ctl` as administrator, asking this node.
fn ctl(cluster: &Cluster, at: usize, what: &[&str]) -> Child {
    let server = format!("http://{}", cluster.http(at));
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

fn words(output: Output) -> String {
    String::from_utf8([output.stdout, output.stderr].concat()).unwrap()
}
