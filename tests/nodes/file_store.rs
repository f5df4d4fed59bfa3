//! Drills of the file store: every node is replaced under load, and files are damaged and lost.

#![allow(clippy::print_stdout, reason = "what was measured is to be read")]

mod compression;

use std::fs;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use serde_json::{Value, json};

use crate::support::cluster::Cluster;
use crate::support::line::Line;
use crate::support::person::Person;
use crate::support::{download, fresh_directory, program, wait_until};

const A_MINUTE: Duration = Duration::from_secs(60);

/// Voicemail without a greeting.
const FLOW: &str = r#"
title = "Voicemail"
start = "answer"
language = "en"
steps.answer = { do = "answer", next = "message" }
steps.message = { do = "record", queue = "support", next = "end", on_failure = "end" }
steps.end = { do = "hang_up" }
"#;

#[test]
fn no_file_is_lost_when_every_node_is_replaced_under_load_and_the_cluster_shrinks_to_one() {
    let mut cluster = start("127.0.77.1");
    let addresses = [1, 2, 3].map(|node| cluster.sip(node));
    let is_over = AtomicBool::new(false);
    let mut attachments = Vec::new();
    std::thread::scope(|scope| {
        let _ends = Ends(&is_over);
        // The service addresses stay in the cluster when their nodes leave.
        for address in addresses {
            let is_over = &is_over;
            leave_message(address);
            scope.spawn(move || {
                while !is_over.load(Ordering::Relaxed) {
                    leave_message(address);
                }
            });
        }
        for old in 1..=3 {
            attachments.push(attach(&Person::at(cluster.http(old), "admin"), old));
            let new = cluster.joins();
            let (number, http) = (new.to_string(), cluster.http(new).to_string());
            let address = http.replace(":8080", ":7000");
            ctl(&cluster, old, &["members", "add", &number, &address, "--http", &http, "--yes"])
                .unwrap();
            cluster.nodes[new - 1].wait_ready();
            discard(&mut cluster, old, new);
        }
    });
    let report = settled(&cluster, 6);
    assert_eq!((&report["lost"], &report["unreachable"]), (&json!(0), &json!(0)), "{report}");
    for old in [4, 5] {
        discard(&mut cluster, old, 6);
    }

    // A check is complete only once the file store has heard that node 5 has left.
    settled(&cluster, 6);
    let admin = Person::at(cluster.http(6), "admin");
    let messages = messages(&admin);
    assert!(messages.len() >= 6, "{messages:?}");
    for id in &messages {
        let view = admin.gets(&format!("recordings/{id}/parts"));
        let parts = view["parts"].as_array().unwrap();
        assert!(parts.iter().all(|part| part["places"] == json!([6])), "{view}");
        let (status, file) = download(admin.at, id, &admin.token);
        assert_eq!((status, json!(file.len())), (200, view["bytes"].clone()));
    }
    for (path, content) in &attachments {
        assert_eq!(admin.gets(path), *content);
    }
    let report = settled(&cluster, 6);
    assert_eq!((&report["lost"], &report["loss_accepted"]), (&json!(0), &json!(0)), "{report}");
    println!("{} recordings and {} attachments: {report}", messages.len(), attachments.len());
}

#[test]
fn a_damaged_file_heals_by_itself_and_a_lost_one_is_reported_until_it_is_accepted() {
    let mut cluster = start("127.0.77.2");
    let admin = Person::at(cluster.http(3), "admin");
    (0..2).for_each(|_| leave_message(cluster.sip(1)));
    wait_until("both are copied", A_MINUTE, || {
        cluster.metric(1, "tandem_recording_copies_total") == Some(2.0)
    });
    wait_until("both are listed", A_MINUTE, || messages(&admin).len() == 2);
    let ids = messages(&admin);
    let folders = [1, 2].map(|node| cluster.nodes[node - 1].data.join("recordings"));
    let copies =
        |id: &str| -> [PathBuf; 2] { folders.clone().map(|of| of.join(format!("{id}.0.wav"))) };

    let [_, copy] = copies(&ids[0]);
    let good = fs::read(&copy).unwrap();
    let mut damaged = good.clone();
    *damaged.last_mut().unwrap() ^= 1;
    fs::write(&copy, damaged).unwrap();
    wait_until("the copy is good again", A_MINUTE, || fs::read(&copy).is_ok_and(|now| now == good));
    assert_eq!(cluster.metric(2, "tandem_files_damaged_total"), Some(1.0));

    copies(&ids[0]).iter().for_each(|copy| fs::remove_file(copy).unwrap());
    let lost = format!("1 files are lost, for example {}.0.wav", ids[0]);
    let server = format!("http://{}", admin.at);
    let audit = || tandem(&["audit", "--server", &server, "--user", "admin"]);
    wait_until("the audit fails", A_MINUTE, || audit().is_err_and(|said| said.contains(&lost)));
    let data = cluster.nodes[2].data.to_str().unwrap();
    assert!(tandem(&["audit", "--data", data]).unwrap_err().contains(&lost));
    assert_eq!(cluster.metric(3, "tandem_files_lost"), Some(1.0));
    admin.sees("alarms", "/items/0/detail", lost.as_str());
    let said = ctl(&cluster, 3, &["files", "accept-loss"]).unwrap();
    assert!(said.contains("lost and accepted      1"), "{said}");
    audit().unwrap();

    // Node 2 dies with the only copy of the other recording.
    cluster.nodes[1].kill();
    fs::remove_file(&copies(&ids[1])[0]).unwrap();
    wait_until("node 2 is missed", A_MINUTE, || admin.gets("nodes")["items"][1]["up"] == false);
    let refused = ctl(&cluster, 3, &["members", "remove", "2", "--yes"]).unwrap_err();
    assert!(refused.contains("node 2 does not answer, and 1 files are on no other"), "{refused}");
    ctl(&cluster, 3, &["members", "remove", "2", "--yes", "--accept-loss"]).unwrap();
    let report = settled(&cluster, 3);
    assert_eq!((&report["lost"], &report["loss_accepted"]), (&json!(0), &json!(2)), "{report}");
}

/// Ends the load when it is dropped, also by a panic.
struct Ends<'a>(&'a AtomicBool);

impl Drop for Ends<'_> {
    fn drop(&mut self) {
        self.0.store(true, Ordering::Relaxed);
    }
}

fn start(prefix: &str) -> Cluster {
    start_with(prefix, |_| "")
}

/// `more` is appended to a node's configuration.
fn start_with<'a>(prefix: &str, more: impl Fn(usize) -> &'a str) -> Cluster {
    let (shipped, flows) =
        (Path::new(env!("CARGO_MANIFEST_DIR")).join("config/flows"), fresh_directory("flows"));
    for name in ["demo.toml", "hold_on.toml", "survey.toml"] {
        fs::copy(shipped.join(name), flows.join(name)).unwrap();
    }
    fs::write(flows.join("voicemail.toml"), FLOW).unwrap();
    Cluster::start_with(prefix, 15, |node, text| {
        text.replace(&format!("{shipped:?}"), &format!("{flows:?}")) + more(node)
    })
}

/// A busy machine may refuse a call. The caller then tries again.
fn leave_message(address: SocketAddr) {
    wait_until("a message is left", A_MINUTE, || {
        let mut line = Line::new("127.0.0.1", address);
        let offer = line.sdp("sendrecv");
        line.calls("alice", "voicemail", &offer);
        let answer = line.repeats_until(&[200, 503], A_MINUTE);
        if answer.status() != 200 {
            line.acks_refusal();
            return false;
        }
        line.goes_on(&answer);
        line.acks("");
        line.says(answer.audio(), 100);
        line.says_bye();
        line.repeats_until(&[200], A_MINUTE);
        true
    });
}

fn messages(admin: &Person) -> Vec<String> {
    let page = admin.gets("messages?limit=1000");
    let ids = page["items"].as_array().unwrap().iter().map(|message| message["id"].as_str());
    ids.map(|id| id.unwrap().to_owned()).collect()
}

/// Adds an article with an attachment. Returns the attachment's path and content.
fn attach(admin: &Person, number: usize) -> (String, String) {
    let (key, content) = (format!("article-{number}"), format!("attachment {number}"));
    let hash = admin.tries("POST", "files", &content).1["hash"].as_str().unwrap().to_owned();
    let text =
        json!({ "title": key, "body": "Text.", "files": [{ "hash": hash, "name": "a.txt" }] });
    let sample = json!([{ "key": key, "category": ["文件", "Files"], "en": text }]);
    let article = admin.posts("knowledge/samples", &sample)["numbers"][&key]["en"].clone();
    (format!("articles/{article}/files/{hash}"), content)
}

/// Removes a member, stops it and deletes its files.
fn discard(cluster: &mut Cluster, node: usize, asked: usize) {
    ctl(cluster, asked, &["members", "remove", &node.to_string(), "--yes"]).unwrap();
    cluster.nodes[node - 1].kill();
    for folder in ["recordings", "files"] {
        fs::remove_dir_all(cluster.nodes[node - 1].data.join(folder)).unwrap();
    }
}

/// The report of a check in which all members answer, and every file that exists has its copies.
fn settled(cluster: &Cluster, node: usize) -> Value {
    let mut report = Value::Null;
    wait_until("all files have their copies", A_MINUTE, || {
        let said = ctl(cluster, node, &["files", "--json"]).unwrap_or_default();
        report = serde_json::from_str(&said).unwrap_or_default();
        report["under_replicated"] == 0 && report["silent"] == json!([])
    });
    report
}

fn ctl(cluster: &Cluster, node: usize, arguments: &[&str]) -> Result<String, String> {
    let server = format!("http://{}", cluster.http(node));
    tandem(&[&["ctl", "--server", &server, "--user", "admin"], arguments].concat())
}

/// The output of a command if it succeeds, and all that it printed if not.
fn tandem(arguments: &[&str]) -> Result<String, String> {
    let output = Command::new(program()).args(arguments).env("TANDEM_PASSWORD", "admin").output();
    let output = output.unwrap();
    let [said, errors] =
        [output.stdout, output.stderr].map(|text| String::from_utf8(text).unwrap());
    if output.status.success() { Ok(said) } else { Err(said + &errors) }
}
