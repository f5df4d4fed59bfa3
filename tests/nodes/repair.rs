//! Nodes notice rows that differ, stop serving them, and heal; `tandem audit` finds the same on demand.

use std::path::Path;
use std::process::Command;

use rusqlite::Connection;
use tandem_center::version::NEWEST;
use tandem_cluster::records::quarantine;

use crate::support::cluster::Cluster;
use crate::support::damage::zero_a_page;
use crate::support::line::Line;
use crate::support::person::{A_MINUTE, Person};
use crate::support::{Node, fresh_directory, get, program, request, wait_until};

const FIRST: &str = "customers/00000000000000a1";
const SECOND: &str = "customers/00000000000000a2";
const EQUAL: &str = "the rows of nodes 1, 2, 3 are equal";
const REPAIRS: &str = "tandem_records_repairs_total";

#[test]
fn customers_deleted_from_a_stopped_node_fail_the_audit_and_come_back_by_themselves() {
    let mut cluster = with_a_customer("127.13.1.");
    let folders: Vec<_> = cluster.nodes.iter().map(|node| node.data.clone()).collect();
    let mut audit = vec!["audit"];
    audit.extend(folders.iter().flat_map(|data| ["--data", data.to_str().unwrap()]));
    cluster.nodes.iter().for_each(Node::wait_first_snapshot);
    cluster.nodes[1].end();
    // The stopped node is behind now, which is no difference.
    put(&cluster, SECOND);
    let said = tandem(&audit).unwrap();
    assert!(said.contains("the rows of 3 directories are equal"), "{said}");

    sql(&folders[1], "DELETE FROM customer");
    let said = tandem(&audit).unwrap_err();
    let finding = format!("and {}", folders[1].display());
    let is_finding = |line: &str| line.contains("table customer ") && line.ends_with(&finding);
    assert!(said.lines().any(is_finding), "{said}");

    cluster.starts(2);
    wait_until("the repair", A_MINUTE, || cluster.metric(2, REPAIRS) == Some(1.0));
    let admin = Person::at(cluster.http(2), "admin");
    assert_eq!([FIRST, SECOND].map(|path| admin.gets(path)["name"].clone()), ["Name", "Name"]);
    is_equal(&admin);
    let raised = |line: &&str| line.contains("alarm raised") && line.contains("records-");
    let alarms = cluster.nodes.iter().map(|node| node.log_text().lines().filter(raised).count());
    assert_eq!(alarms.collect::<Vec<_>>(), [0, 1, 0]);

    cluster.nodes[1].end();
    zero_a_page(&folders[1]);
    let said = tandem(&["audit", "--data", folders[1].to_str().unwrap()]).unwrap_err();
    assert!(said.contains("WRONG    records: the database is damaged"), "{said}");
}

#[test]
fn without_a_majority_the_operator_chooses_and_a_quarantined_node_only_takes_calls() {
    let mut cluster = with_a_customer("127.13.2.");
    let data = cluster.nodes[0].data.clone();
    cluster.nodes[0].end();
    quarantine::begin(&data.join("replica/records.sqlite"), "a bad disk").unwrap();
    sql(&cluster.nodes[1].data, "UPDATE customer SET name = 'Wrong'");
    cluster.starts(1);
    let admin = Person::at(cluster.http(1), "admin");
    wait_until("the node says why it waits", A_MINUTE, || {
        let why = "a bad disk; not repaired yet: the other nodes disagree: table customer";
        admin.gets("alarms").to_string().contains(why)
    });
    let differ = |node| cluster.metric(node, "tandem_alarm{name=\"records-differ\"}");
    wait_until("one alarm", A_MINUTE, || (1..=3).filter_map(differ).sum::<f64>() == 1.0);

    for (method, body) in [("GET", ""), ("PUT", r#"{"name":"New"}"#)] {
        let path = format!("/api/v1/{FIRST}");
        let (status, text) = request(admin.at, method, &path, Some(&admin.token), body).unwrap();
        assert!(status == 503 && text.contains("until they are repaired"), "{status} {text}");
    }
    let (status, text) = get(admin.at, "/readyz", None).unwrap();
    assert!(status == 503 && text.contains("the records are quarantined"), "{status} {text}");
    assert_eq!(admin.gets("audit")["good"], false);
    let to = fresh_directory("backups");
    let backup = ["backup", "--create", "--data", data.to_str().unwrap(), "--to"];
    let said = tandem(&[&backup[..], &[to.to_str().unwrap()]].concat()).unwrap_err();
    assert!(said.contains("quarantined: a bad disk"), "{said}");
    calls_echo(&cluster, 1);

    let server = format!("http://{}", admin.at);
    let replace = |node, from| {
        tandem(&["ctl", "--server", &server, "records", "replace", node, "--from", from])
    };
    assert!(replace("2", "1").unwrap_err().contains("node 1: a bad disk"));
    for node in ["2", "1"] {
        replace(node, "3").unwrap();
    }
    // The first command makes a majority, so node 1 may repair itself before the second one replaces its records again.
    for (node, repairs) in [(1, 1.0..=2.0), (2, 1.0..=1.0)] {
        wait_until("the repair", A_MINUTE, || {
            matches!(get(cluster.http(node), "/readyz", None), Ok((200, _)))
                && cluster.metric(node, REPAIRS).is_some_and(|count| repairs.contains(&count))
        });
        assert_eq!(Person::at(cluster.http(node), "admin").gets(FIRST)["name"], "Name");
    }
    cluster.records_are(1, 1);
    is_equal(&admin);
    wait_until("the dispute ends", A_MINUTE, || (1..=3).all(|node| differ(node) == Some(0.0)));
}

/// A cluster that compares its rows.
fn with_a_customer(prefix: &str) -> Cluster {
    let cluster = Cluster::start(prefix, 5);
    put(&cluster, FIRST);
    for node in 1..=3 {
        let admin = Person::at(cluster.http(node), "admin");
        admin.sees("status", "/agreed", NEWEST);
        admin.sees(FIRST, "/name", "Name");
    }
    cluster
}

fn put(cluster: &Cluster, path: &str) {
    let (status, answer) =
        Person::at(cluster.http(1), "admin").tries("PUT", path, r#"{"name":"Name"}"#);
    assert_eq!(status, 200, "{answer}");
}

fn is_equal(admin: &Person) {
    wait_until(EQUAL, A_MINUTE, || {
        let audit = admin.gets("audit");
        assert_eq!(audit["good"], true, "{audit}");
        audit["covers"].to_string().contains(EQUAL)
    });
}

fn sql(data: &Path, text: &str) {
    Connection::open(data.join("replica/records.sqlite")).unwrap().execute_batch(text).unwrap();
}

/// What the program says, as an error if it fails.
fn tandem(arguments: &[&str]) -> Result<String, String> {
    let output =
        Command::new(program()).args(arguments).env("TANDEM_PASSWORD", "admin").output().unwrap();
    let said = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    if output.status.success() { Ok(said) } else { Err(said) }
}

fn calls_echo(cluster: &Cluster, node: usize) {
    let mut line = Line::new("127.0.0.1", cluster.sip(node));
    let offer = line.sdp("sendrecv");
    line.calls("alice", "echo", &offer);
    let answer = line.repeats_until(&[200], A_MINUTE);
    line.goes_on(&answer);
    line.acks("");
    line.hangs_up();
}
