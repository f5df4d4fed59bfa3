//! Who is woken by what: real faults of real nodes, with the shipped rules and the shipped Alertmanager.
//!
//! What takes longer than a test may is tried in `grafana/alerts_test.yml`.

use std::fs;
use std::net::UdpSocket;
use std::path::{Path, PathBuf};
use std::time::Duration;

use crate::prometheus::{Alertmanager, MINUTE, Pager, Prometheus};
use crate::runbook::Runbook;
use crate::support::cluster::{Cluster, others};
use crate::support::line::Line;
use crate::support::{Node, Sipp, fresh_directory, wait_until};

/// Longer than any alarm or rule of this test waits, and the Alertmanager after it.
const LONG_ENOUGH: Duration = Duration::from_secs(24);

struct Watched {
    pager: Pager,
    _alertmanager: Alertmanager,
    prometheus: Prometheus,
}

impl Watched {
    fn nodes(nodes: &[String]) -> Self {
        let pager = Pager::start();
        let alertmanager = Alertmanager::start(&pager);
        let prometheus = Prometheus::start_hasty(nodes, &alertmanager);
        prometheus.waits_for("tandem_start_time_seconds", "the first scrape");
        Self { pager, _alertmanager: alertmanager, prometheus }
    }

    fn waits_for_pages(&self, pages: &[&str]) {
        wait_until(&format!("{pages:?}"), MINUTE, || self.pager.pages().len() >= pages.len());
    }

    /// So many were woken, by these, and nobody else is within a while.
    fn pages_are(&self, pages: &[&str]) {
        self.waits_for_pages(pages);
        std::thread::sleep(LONG_ENOUGH);
        assert_eq!(self.pager.pages(), pages, "{:?}", self.pager.tickets());
    }
}

#[test]
fn an_upgrade_wakes_nobody_and_a_dead_node_one_person_once() {
    let mut cluster = Cluster::start("127.10.1.", 15);
    let watched = Watched::nodes(&addresses(&cluster));
    let calls: Vec<Sipp> = (1..=3).map(|node| calls_come_to(&cluster, node)).collect();

    let leader = cluster.leader();
    let [first, second] = others(leader);
    for node in [first, second, leader] {
        // Somebody reads the release notes in between: longer than an alarm of a lost node waits.
        let pause = Duration::from_secs(if node == first { 16 } else { 0 });
        Runbook::read().upgrades(&mut cluster, node, pause);
    }
    watched.pages_are(&[]);
    let refused = watched.prometheus.ask(r#"tandem_calls_refused_total{reason!="draining"} > 0"#);
    assert!(refused.is_empty(), "{refused:?}");
    assert_eq!(watched.pager.tickets(), Vec::<String>::new());

    cluster.nodes[first - 1].kill();
    watched.pages_are(&["TandemNodeMissed"]);
    cluster.restart(first);
    wait_until("it is over", MINUTE, || watched.pager.over() == ["TandemNodeMissed"]);
    assert_eq!(watched.pager.pages(), ["TandemNodeMissed"]);
    assert_eq!(watched.pager.tickets(), Vec::<String>::new());
    let begun = watched.prometheus.ask("sum(tandem_calls_total) > 30");
    assert!(!begun.is_empty(), "there were calls all the while");
    drop(calls);
}

#[test]
fn a_queue_that_nobody_serves_and_a_lost_majority_wake_somebody_once_each() {
    let mut cluster = Cluster::start("127.10.2.", 15);
    let watched = Watched::nodes(&addresses(&cluster));
    let mut caller = Line::new("127.0.0.1", cluster.sip(1));
    let offer = caller.sdp("sendrecv");
    caller.calls("alice", "support", &offer);
    caller.repeats_until(&[180, 183, 200], MINUTE);
    // The caller keeps waiting, so the check below would find a second page about that, too.
    watched.waits_for_pages(&["TandemNobodyServesQueue support"]);

    let leader = cluster.leader();
    others(leader).into_iter().for_each(|node| cluster.nodes[node - 1].kill());
    watched.pages_are(&["TandemNobodyServesQueue support", "TandemNoMajority"]);
}

#[test]
fn a_full_disk_a_silent_trunk_and_a_process_that_ends_again_and_again_wake_somebody_once_each() {
    let silent = UdpSocket::bind("127.10.3.9:0").unwrap();
    let trunk = format!(
        "[limits]\ndisk_free_mb_min = 100000000\n[[trunk]]\nname = \"silent\"\nprefix = \"0\"\n\
         address = \"sip:{}\"\nprobe_seconds = 1\nresponse_seconds = 1\n",
        silent.local_addr().unwrap()
    );
    let (ill, ends) = (alone_at("127.10.3.1", &trunk), alone_at("127.10.3.2", ""));
    let _ill = Node::start_in(&ill.0, &ill.1, &fresh_directory("node"));
    let mut node = Node::start(&ends.0, &ends.1);
    let data = node.data.clone();
    let watched = Watched::nodes(&[ill.1, ends.1.clone()]);
    for restarts in 0..3 {
        let starts = format!(r#"tandem_start_time_seconds{{instance="{}"}}[15m]"#, ends.1);
        let seen = format!("changes({starts}) == {restarts}");
        watched.prometheus.waits_for(&seen, "the last start is scraped");
        node.kill();
        node = Node::start_in(&ends.0, &ends.1, &data);
        node.wait_ready();
    }
    wait_until("three pages", MINUTE, || watched.pager.pages().len() >= 3);
    std::thread::sleep(LONG_ENOUGH);
    let mut pages = watched.pager.pages();
    pages.sort();
    let expected =
        ["TandemAlarmNow disk-low", "TandemAlarmNow trunk-unreached", "TandemNodeRestarts"];
    assert_eq!(pages, expected);
}

fn addresses(cluster: &Cluster) -> Vec<String> {
    (1..=3).map(|node| cluster.http(node).to_string()).collect()
}

/// One call a second to the echo of this node, each of some seconds, for as long as the test runs.
fn calls_come_to(cluster: &Cluster, node: usize) -> Sipp {
    let to = cluster.sip(node).to_string();
    let (port, control) = (format!("512{node}"), format!("892{node}"));
    let load = ["-s", "echo", "-p", &port, "-cp", &control, "-r", "1", "-m", "1000", "-d", "5000"];
    Sipp::start("uac_b2bua.xml", &[&[to.as_str()], &load[..]].concat())
}

/// The configuration of a node without others, and where its API is.
fn alone_at(ip: &str, more: &str) -> (PathBuf, String) {
    let http = format!("{ip}:8080");
    let shipped = Path::new(env!("CARGO_MANIFEST_DIR")).join("config");
    let (flows, prompts) = (shipped.join("flows/bench"), shipped.join("prompts"));
    let text = format!(
        "[node]\nid = 1\n[sip]\nudp = [\"{ip}:5060\"]\ntcp = []\n[http]\nlisten = \"{http}\"\n\
         [flows]\ndirectory = {flows:?}\n[prompts]\ndirectory = {prompts:?}\n\
         [[number]]\nnumber = \"echo\"\necho = true\n{more}"
    );
    let file = fresh_directory("alone").join("node.toml");
    fs::write(&file, text).unwrap();
    (file, http)
}
