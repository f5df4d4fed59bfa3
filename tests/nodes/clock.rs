//! Nodes that start with a wrong clock after a power cut, and a cluster whose time is corrected.

use std::process::Command;

use serde_json::json;
use tandem_settings::clock::unix_ms;

use crate::drain::hangs_up;
use crate::support::cluster::Cluster;
use crate::support::line::Line;
use crate::support::person::{A_MINUTE, Person, keys_ahead};
use crate::support::{Node, program, wait_until, with_clock};

const YEAR_SECONDS: i64 = 365 * 86_400;

/// By how many whole minutes the cluster's time is ahead of the true one, at this node.
fn minutes_ahead(cluster: &Cluster, node: usize) -> i64 {
    let time = Person::at(cluster.http(node), "admin").gets("clock")["cluster"].as_i64().unwrap();
    (time - unix_ms().cast_signed()) / 60_000
}

pub(crate) fn ctl(cluster: &Cluster, node: usize, words: &[&str]) -> String {
    let server = format!("http://{}", cluster.http(node));
    let mut command = Command::new(program());
    command.args(["ctl", "--server", &server]).args(words).env("TANDEM_PASSWORD", "admin");
    let output = command.output().unwrap();
    String::from_utf8([output.stdout, output.stderr].concat()).unwrap()
}

fn calls_echo(cluster: &Cluster, node: usize) -> Line {
    keys_ahead(cluster.sip(node), ("caller", "echo"), "")
}

fn power_cut(cluster: &mut Cluster, clocks: &[i64]) {
    cluster.nodes.iter_mut().for_each(Node::kill);
    (1..).zip(clocks).for_each(|(node, ahead)| cluster.starts_under(&with_clock(*ahead), node));
    cluster.nodes[..clocks.len()].iter_mut().for_each(Node::wait_ready);
}

#[test]
fn a_leader_whose_clock_is_a_year_ahead_stamps_the_time_of_the_majority() {
    let mut cluster = Cluster::start("127.0.29.1", 15);
    // It alone has the last entries, so only it can win the election.
    let wrong = cluster.leader();
    let [right, down] = crate::support::cluster::others(wrong);
    cluster.nodes[right - 1].kill();
    Person::at(cluster.http(wrong), "admin").posts("clock", &json!({}));
    cluster.nodes.iter_mut().for_each(Node::kill);
    cluster.starts_under(&with_clock(YEAR_SECONDS), wrong);
    cluster.restart(right);
    assert_eq!(cluster.leader(), wrong);
    assert_eq!(minutes_ahead(&cluster, right), 0);
    let refused = ctl(&cluster, right, &["clock", "set"]);
    assert!(refused.contains("a majority of the nodes must agree"), "{refused}");
    cluster.restart(down);
    assert_eq!(minutes_ahead(&cluster, down), 0);
}

#[test]
fn a_cluster_that_is_a_year_ahead_is_set_back_under_a_call_and_stays_so() {
    let mut cluster = Cluster::start("127.0.29.2", 15);
    power_cut(&mut cluster, &[YEAR_SECONDS; 3]);
    Person::at(cluster.http(1), "admin").sees("clock", "/jumped_from", json!(null));
    hangs_up(&mut calls_echo(&cluster, 1));
    cluster.records_are(1, 1);
    power_cut(&mut cluster, &[0; 3]);
    assert!(minutes_ahead(&cluster, 1) > 525_000);
    wait_until("the alarm is raised", A_MINUTE, || {
        ctl(&cluster, 1, &["alarms"]).contains("clock-off")
    });
    let follower = crate::support::cluster::others(cluster.leader())[0];
    let mut caller = calls_echo(&cluster, follower);
    cluster.wait_for_calls(follower, 1);
    let said = ctl(&cluster, follower, &["clock", "set"]);
    assert!(said.contains("1 call records, 0 work orders"), "{said}");
    hangs_up(&mut caller);
    cluster.records_are(follower, 2);
    let newest = |node| Person::at(cluster.http(node), "admin").gets("cdrs")["items"].clone();
    let arrived = newest(follower)[1]["arrived"].as_u64().unwrap();
    assert!(unix_ms().abs_diff(arrived) < 120_000, "{arrived}");
    let leader = cluster.leader();
    cluster.nodes[leader - 1].kill();
    cluster.restart(leader);
    assert_eq!([1, 2, 3].map(|node| minutes_ahead(&cluster, node)), [0; 3]);
    power_cut(&mut cluster, &[0; 3]);
    assert_eq!([1, 2, 3].map(|node| minutes_ahead(&cluster, node)), [0; 3]);
    assert_eq!(Person::at(cluster.http(1), "admin").gets("audit")["good"], true);
}

#[test]
fn a_single_node_fires_no_deadline_after_a_jump_until_it_is_confirmed() {
    let mut cluster = Cluster::alone("127.0.29.3");
    let orders = "\n[[order_type]]\nid = 'fault'\nname = 'Fault'\ncounted_in = 'hours'\ndue = 24\n";
    cluster.edit(1, |text| text + orders);
    power_cut(&mut cluster, &[0]);
    let sue = Person::at(cluster.http(1), "sue");
    sue.sees("orders/setup", "/types/0/id", "fault");
    sue.posts("orders/import", &json!([{ "type": "fault", "text": "No water." }]));
    let is_overdue = |cluster: &Cluster| {
        let order = Person::at(cluster.http(1), "sue").gets("orders/1001");
        order["steps"].to_string().contains("overdue")
    };
    let is_alarmed = |cluster: &Cluster| ctl(cluster, 1, &["alarms"]).contains("clock-jumped");

    power_cut(&mut cluster, &[YEAR_SECONDS]);
    wait_until("the alarm is raised", A_MINUTE, || is_alarmed(&cluster));
    assert!(ctl(&cluster, 1, &["clock"]).contains("deadlines and deletions are paused"));
    assert!(!is_overdue(&cluster));
    let meanwhile = json!([{ "type": "fault", "text": "No gas." }]);
    Person::at(cluster.http(1), "sue").posts("orders/import", &meanwhile);

    // With a right clock, it goes back by itself.
    power_cut(&mut cluster, &[0]);
    wait_until("the time is right", A_MINUTE, || minutes_ahead(&cluster, 1) == 0);
    assert!(!is_overdue(&cluster) && !is_alarmed(&cluster));
    wait_until("the order of meanwhile is named", A_MINUTE, || {
        ctl(&cluster, 1, &["alarms"]).contains("order 1002 is dated in the future")
    });

    // It really was off for a year.
    power_cut(&mut cluster, &[YEAR_SECONDS]);
    wait_until("the alarm is raised", A_MINUTE, || is_alarmed(&cluster));
    ctl(&cluster, 1, &["clock", "set"]);
    wait_until("the deadline fires", A_MINUTE, || is_overdue(&cluster));
}
