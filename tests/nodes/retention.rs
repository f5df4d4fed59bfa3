//! Records of days ago are deleted on every node once all files say so, also when the job leader dies, and the audit
//! misses none of them. A published rule and the copy in PostgreSQL need only one node.

use std::path::Path;
use std::process::Command;
use std::time::Duration;

use tandem_store::Reader;

use crate::personal_data::postgres;
use crate::support;
use crate::support::cluster::{Cluster, others};
use crate::support::inside::Inside;
use crate::support::{program, wait_until, with_clock};

const A_MINUTE: Duration = Duration::from_secs(60);
const THREE_DAYS: Duration = Duration::from_hours(3 * 24);

/// Starts a node again, three days later.
fn starts_later(cluster: &mut Cluster, node: usize) {
    cluster.starts_under(&with_clock(THREE_DAYS.as_secs().cast_signed()), node);
}

fn calls(cluster: &Cluster, node: usize) -> u32 {
    calls_in(&cluster.nodes[node - 1].data)
}

fn calls_in(data: &Path) -> u32 {
    let records = Reader::of_node(data).connect().unwrap();
    records.query_row("SELECT count(*) FROM cdr", [], |row| row.get(0)).unwrap()
}

#[test]
fn old_calls_go_everywhere_when_all_files_say_so_and_new_ones_stay() {
    let mut cluster = Cluster::start("127.0.6.9", 15);
    cluster.talks_at(1).finishes(A_MINUTE);
    (1..=3).for_each(|node| cluster.records_are(node, 1));
    cluster.nodes.iter_mut().for_each(support::Node::kill);

    // One of the files has a typing error.
    for (node, days) in [(1, 2), (2, 2), (3, 20)] {
        cluster.edit(node, |text| format!("{text}\n[records]\nkeep_days = {days}\n"));
        starts_later(&mut cluster, node);
    }
    cluster.nodes.iter_mut().for_each(support::Node::wait_ready);
    cluster.talks_at(1).finishes(A_MINUTE);
    wait_until("all have looked, and say why nothing goes", A_MINUTE, || {
        cluster.nodes.iter().all(|node| node.log_text().contains("differ in [records]"))
    });
    (1..=3).for_each(|node| cluster.records_are(node, 2));

    cluster.edit(3, |text| text.replace("keep_days = 20", "keep_days = 2"));
    cluster.nodes[2].end();
    starts_later(&mut cluster, 3);
    cluster.nodes[2].wait_ready();
    let in_charge = others(cluster.leader()).into_iter().min().unwrap();
    cluster.nodes[in_charge - 1].kill();
    wait_until("the old call goes", A_MINUTE, || {
        others(in_charge).map(|node| calls(&cluster, node)) == [1, 1]
    });
    starts_later(&mut cluster, in_charge);
    cluster.nodes[in_charge - 1].wait_ready();
    wait_until("also where the node was away", A_MINUTE, || calls(&cluster, in_charge) == 1);

    cluster.nodes[0].end();
    let audit = Command::new(program())
        .args(["audit", "--data"])
        .arg(&cluster.nodes[0].data)
        .output()
        .unwrap();
    let said = String::from_utf8_lossy(&audit.stdout);
    assert!(audit.status.success() && said.contains("1 calls from before"), "{said}");
}

/// A node with these further entries, which has the record of one call.
fn node_with_a_call(more: &str) -> Inside {
    let centre = "number = [{ number = 'echo', echo = true }]
        agent = [{ id = 'admin', password = 'admin', role = 'administrator' }]";
    let node = Inside::serving("127.0.6.91", &format!("{centre}\n{more}"), &[]);
    node.is_dialled("alice", "echo").gets_through().line.hangs_up();
    wait_until("the call has its record", A_MINUTE, || calls_in(node.data()) == 1);
    node
}

#[test]
fn a_published_rule_replaces_those_of_the_files_without_a_restart() {
    let node = node_with_a_call("records.keep_days = 10");
    // Nodes delete nothing while they report different marks.
    let mark = || node.looks_at(|center| center.node(node.node().id).unwrap().files.records);
    wait_until("the file's rule is reported", A_MINUTE, || mark() != 0);
    let of_the_file = mark();
    node.skips(THREE_DAYS);
    let admin = node.person("admin");
    assert_eq!(calls_in(node.data()), 1);

    let rule = r#"{"value": {"entries": {"records": {"keep_days": 2}}}}"#;
    let answer = admin.tries("PUT", "configuration/objects/centre/all", rule);
    assert_eq!(answer.0, 200, "{answer:?}");
    wait_until("the published rule is reported instead", A_MINUTE, || mark() != of_the_file);
    node.skips_until("the old call goes", || calls_in(node.data()) == 0);
}

#[test]
fn the_retention_period_of_the_records_reaches_the_copy_in_postgresql() {
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let database = runtime.block_on(postgres::Server::start(&[]));
    let client = runtime.block_on(database.ask());
    let copied = || {
        let row = runtime.block_on(client.query_one("SELECT count(*) FROM tandem.cdr", &[]));
        row.ok().map(|row| row.get::<_, i64>(0))
    };
    let history = format!("history.address = {:?}", database.address());
    let node = node_with_a_call(&format!("records.keep_days = 2\n{history}"));
    wait_until("the call is copied", A_MINUTE, || copied() == Some(1));
    node.skips(THREE_DAYS);
    node.skips_until("the call leaves the copy", || copied() == Some(0));
}
