//! A node whose disk does not answer: it says so, refuses new work, gives up its calls, and does nothing late.

use std::fs;
use std::io::{Read as _, Write as _};
use std::net::TcpStream;
use std::path::PathBuf;
use std::process::Command;
use std::time::Duration;

use serde_json::json;

use crate::support::cluster::Cluster;
use crate::support::line::Line;
use crate::support::person::{A_MINUTE, Person};
use crate::support::{fresh_directory, get, request, wait_until};

const OFFICE: &str = "127.0.212.20";
const VOICE: u8 = 0x66;

/// The disk hangs while this file exists.
struct Disk(PathBuf);

impl Disk {
    /// Restarts the node with a disk that can hang.
    fn of(cluster: &mut Cluster, node: usize) -> Self {
        let folder = fresh_directory("hanging-disk");
        let (library, file) = (folder.join("disk.so"), folder.join("hangs"));
        let source = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/support/hanging_disk.c");
        let mut compiler = Command::new("cc");
        compiler.args(["-Wall", "-Werror", "-shared", "-fPIC", source, "-o"]).arg(&library);
        assert!(compiler.status().unwrap().success());
        let with = [
            "env".to_owned(),
            format!("LD_PRELOAD={}", library.display()),
            format!("HANGING_DISK={}", file.display()),
        ];
        cluster.nodes[node - 1].end();
        cluster.starts_under(&with, node);
        cluster.nodes[node - 1].wait_ready();
        Self(file)
    }

    fn hang(&self) {
        fs::write(&self.0, "").unwrap();
    }

    /// As if the log had a disk of its own, which goes on.
    fn hang_but_for_the_log(&self) {
        fs::write(self.0.with_extension("but-log"), "").unwrap();
    }

    fn recover(&self) {
        let but_log = self.0.with_extension("but-log");
        fs::remove_file(if but_log.exists() { &but_log } else { &self.0 }).unwrap();
    }
}

fn calls_the_echo(cluster: &Cluster, node: usize) -> Line {
    let mut caller = Line::new(OFFICE, cluster.sip(node));
    let offer = caller.sdp("sendrecv");
    caller.calls("alice", "echo", &offer);
    caller
}

fn names_its_disk(cluster: &Cluster, node: usize, admin: &Person) {
    wait_until("the node is not ready", A_MINUTE, || {
        let (status, text) = get(cluster.http(node), "/readyz", None).unwrap();
        status == 503 && text.starts_with("not ready: the disk does not answer\n")
    });
    wait_until("the alarm names the disk", A_MINUTE, || {
        admin.gets("alarms").to_string().contains("the disk does not answer")
    });
}

fn is_missed(elsewhere: &Person) {
    wait_until("the others miss the node", A_MINUTE, || {
        elsewhere.gets("alarms").to_string().contains("node 1 is lost")
    });
}

fn gives_up_its_call(leads: bool) {
    let mut cluster = Cluster::start("127.0.212.1", 15);
    let disk = Disk::of(&mut cluster, 1);
    let [admin, elsewhere] = [1, 2].map(|node| Person::at(cluster.http(node), "admin"));
    let leader = if leads { 1 } else { 2 };
    wait_until("the chosen node leads", A_MINUTE, || {
        admin.tries("POST", "leader", &json!({ "node": leader }).to_string());
        cluster.leader() == leader
    });
    let mut caller = calls_the_echo(&cluster, 1);
    let audio = caller.repeats_until(&[200], A_MINUTE);
    caller.goes_on(&audio);
    caller.acks("");
    caller.hears_itself(audio.audio(), VOICE);

    disk.hang();
    let asks = |method, body| {
        let path = "/api/v1/customers/00000000000000a1";
        let (status, answer) = request(admin.at, method, path, Some(&admin.token), body).unwrap();
        assert_eq!(status, 503, "{answer}");
        answer
    };
    asks("PUT", r#"{"name": "Alice"}"#);
    names_its_disk(&cluster, 1, &admin);
    assert!(asks("GET", "").contains("disk-hangs"));
    cluster.wait_for_owned_call(&[2, 3]);
    caller.hears_itself(audio.audio(), VOICE + 1);
    is_missed(&elsewhere);
    let alarms = admin.gets("alarms").to_string();
    assert!(!alarms.contains("lease-lost") && !alarms.contains("no-leader"), "{alarms}");

    disk.recover();
    cluster.nodes[0].wait_ready();
    cluster.wait_for_owned_call(&[1]);
    caller.hears_itself(audio.audio(), VOICE + 2);
}

#[test]
fn a_follower_gives_up_its_call() {
    gives_up_its_call(false);
}

#[test]
fn a_leader_gives_up_its_call() {
    gives_up_its_call(true);
}

#[test]
fn an_idle_node_notices_its_disk_and_an_operator_can_sign_in_to_see_why() {
    let mut cluster = Cluster::start("127.0.212.1", 15);
    let disk = Disk::of(&mut cluster, 1);
    let elsewhere = Person::at(cluster.http(2), "admin");
    wait_until("the node leads", A_MINUTE, || {
        elsewhere.tries("POST", "leader", r#"{"node": 1}"#);
        cluster.leader() == 1
    });
    // No write of the log can give it away.
    disk.hang_but_for_the_log();
    wait_until("the alarm is raised", A_MINUTE, || {
        cluster.metric(1, r#"tandem_alarm{name="disk-failing"}"#) == Some(1.0)
    });
    names_its_disk(&cluster, 1, &Person::at(cluster.http(1), "admin"));
    is_missed(&elsewhere);
    calls_the_echo(&cluster, 2).repeats_until(&[200], A_MINUTE);

    disk.recover();
    cluster.nodes[0].wait_ready();
    calls_the_echo(&cluster, 1).repeats_until(&[200], A_MINUTE);
}

#[test]
fn a_scraper_on_another_machine_gets_the_alarm_without_a_query_of_the_records() {
    let mut cluster = Cluster::start("127.0.212.1", 15);
    let disk = Disk::of(&mut cluster, 1);
    let admin = Person::at(cluster.http(1), "admin");
    let [known, new] = ["Prometheus", "Another"].map(|name| {
        let key = admin.posts("api-keys", &json!({ "name": name, "scopes": ["watch-system"] }));
        key["secret"].as_str().unwrap().to_owned()
    });
    let scrape = |key: &str| {
        let (mut stream, mut answer) = (TcpStream::connect(admin.at).unwrap(), String::new());
        let head = "GET /metrics HTTP/1.1\r\nHost: calls.example.com\r\nConnection: close";
        write!(stream, "{head}\r\nAuthorization: Bearer {key}\r\n\r\n").unwrap();
        stream.read_to_string(&mut answer).unwrap();
        answer
    };
    let of_records = "tandem_feature_items{";
    wait_until("the scraper is served", A_MINUTE, || scrape(&known).contains(of_records));

    disk.hang();
    wait_until("the scraper gets the alarm", A_MINUTE, || {
        scrape(&known).contains(r#"tandem_alarm{name="disk-failing"} 1"#)
    });
    assert!(!scrape(&known).contains(of_records));
    assert!(scrape(&new).contains("disk-hangs"));
    disk.recover();
}

#[test]
fn a_caller_whom_another_node_has_answered_is_not_refused_afterwards() {
    let mut cluster = Cluster::start("127.0.212.1", 15);
    let disk = Disk::of(&mut cluster, 1);
    disk.hang();
    let _first = calls_the_echo(&cluster, 1);
    wait_until("the first call is being written", A_MINUTE, || {
        cluster.metric(1, "tandem_proposals_waiting") >= Some(1.0)
    });
    let mut second = calls_the_echo(&cluster, 1);
    // It waits behind the first, unless the test was so slow that the node knows of its disk already.
    let status = second.repeats_until(&[200, 503], A_MINUTE).status();
    // After a longer outage, the node drops what was waiting before it learns that its address has moved.
    is_missed(&Person::at(cluster.http(2), "admin"));

    disk.recover();
    cluster.nodes[0].wait_ready();
    let other = if status == 200 { 503 } else { 200 };
    // A refusal would be repeated at least every four seconds.
    assert!(!second.hears_within(other, Duration::from_secs(5)), "{status}, and then {other}");
}

#[test]
fn a_single_node_refuses_calls_and_dials_none_of_them_later() {
    let mut cluster = Cluster::alone("127.0.212.1");
    cluster.edit(1, |text| {
        let night = format!("\n[[number]]\nnumber = 'night'\ntarget = 'sip:night@{OFFICE}:5090'\n");
        text.replace("127.0.0.1:5090", &format!("{OFFICE}:5090")) + &night
    });
    let disk = Disk::of(&mut cluster, 1);
    let mut service = Line::at(format!("{OFFICE}:5090").parse().unwrap(), cluster.sip(1));
    let admin = Person::at(cluster.http(1), "admin");
    wait_until("the route is in force", A_MINUTE, || {
        admin.tries("POST", "route", r#"{"from":"","to":"911"}"#).1["outbound"]["loopback"] == "911"
    });
    let sip = cluster.sip(1);
    let dials = |number: &str| {
        let mut phone = Line::new(OFFICE, sip);
        let offer = phone.sdp("sendrecv");
        phone.calls_as(("ben", "ben"), number, &offer);
        phone
    };
    let mut talker = calls_the_echo(&cluster, 1);
    let audio = talker.is_told(200).audio();
    talker.acks("");

    disk.hang();
    // One of them is being written, and the other waits behind it.
    std::thread::scope(|scope| {
        for _ in 0..2 {
            scope.spawn(|| {
                let mut caller = Line::new(OFFICE, sip);
                let offer = caller.sdp("sendrecv");
                caller.calls("alice", "night", &offer);
                caller.repeats_until(&[503], A_MINUTE);
            });
        }
    });
    names_its_disk(&cluster, 1, &admin);
    calls_the_echo(&cluster, 1).is_told(503);
    assert!(cluster.metric(1, r#"tandem_calls_refused_total{reason="disk_hangs"}"#) >= Some(1.0));
    talker.hears_itself(audio, VOICE);
    let mut in_need = dials("112");
    assert_eq!(service.is_called_within(A_MINUTE).target(), format!("sip:112@{OFFICE}:5090"));
    let answer = service.sdp("sendrecv");
    service.answers(200, "", &answer);
    in_need.is_told(200);
    in_need.acks("");

    disk.recover();
    cluster.nodes[0].wait_ready();
    // The next call that the provider gets is this later one.
    dials("911").repeats_until(&[100], A_MINUTE);
    assert_eq!(service.is_called_within(A_MINUTE).target(), format!("sip:911@{OFFICE}:5090"));
}
