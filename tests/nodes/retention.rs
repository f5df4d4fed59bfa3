//! Records of days ago are deleted on every node once all files say so, also when the node in charge
//! dies, and the audit misses none of them.

use std::process::Command;
use std::time::Duration;

use tandem_store::Reader;

use crate::personal_data::postgres;
use crate::support;
use crate::support::cluster::{Cluster, others};
use crate::support::person::Person;
use crate::support::{program, wait_until, with_clock};

const A_MINUTE: Duration = Duration::from_secs(60);

/// Starts a node again, three days later.
fn starts_later(cluster: &mut Cluster, node: usize) {
    cluster.starts_under(&with_clock(3 * 86_400), node);
}

fn calls(cluster: &Cluster, node: usize) -> u32 {
    let records = Reader::of_node(&cluster.nodes[node - 1].data).connect().unwrap();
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

#[test]
fn a_published_rule_replaces_those_of_the_files_without_a_restart() {
    let mut cluster = Cluster::start_with("127.0.6.9", 15, |node, text| {
        format!("{text}\n[records]\nkeep_days = {node}0\n")
    });
    cluster.talks_at(1).finishes(A_MINUTE);
    (1..=3).for_each(|node| cluster.records_are(node, 1));
    cluster.nodes.iter_mut().for_each(support::Node::kill);
    (1..=3).for_each(|node| starts_later(&mut cluster, node));
    cluster.nodes.iter_mut().for_each(support::Node::wait_ready);
    assert_eq!(calls(&cluster, 1), 1);

    let rule = r#"{"value": {"entries": {"records": {"keep_days": 2}}}}"#;
    let answer = Person::at(cluster.nodes[1].http, "admin").tries(
        "PUT",
        "configuration/objects/centre/all",
        rule,
    );
    assert_eq!(answer.0, 200, "{answer:?}");
    wait_until("the old call goes", A_MINUTE, || (1..=3).all(|node| calls(&cluster, node) == 0));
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
    let mut cluster = Cluster::start_with("127.0.6.19", 15, |_, text| {
        format!(
            "{text}\n[records]\nkeep_days = 2\n[history]\naddress = \"{}\"\n",
            database.address()
        )
    });
    cluster.talks_at(1).finishes(A_MINUTE);
    wait_until("the call is copied", A_MINUTE, || copied() == Some(1));
    cluster.nodes.iter_mut().for_each(support::Node::kill);
    (1..=3).for_each(|node| starts_later(&mut cluster, node));
    wait_until("the call leaves the copy", 2 * A_MINUTE, || copied() == Some(0));
}
