//! The unit costs behind docs/operate/sizing.md: three nodes with 5,000 agents, idle and under queued calls.

use std::time::Duration;

use crate::node::Node;
use crate::report::{Figure, Report};
use crate::sipp::Sipp;

const CALLS: u32 = 1_500;
const IDLE: Duration = Duration::from_secs(10);

/// With the 100 of `config/bench.toml`.
const AGENTS: &str = "[[agent_range]]\nprefix = 'more'\nfirst = 1\ncount = 4900\ndigits = 4\nqueues = ['queue']\n\
                      device = 'sip:{id}@127.0.0.1:5080'\nalways_ready = true\n";

pub(crate) fn three_nodes(report: &mut Report) {
    let nodes = Node::three_with(AGENTS);
    let _agents = Sipp::start("uas_agent.xml", &["-p", "5080", "-cp", "8890", "-d", "1000"]);
    let load = |calls: u32| {
        let load = ["-r", "25", "-m", &calls.to_string()];
        assert!(Sipp::call_at("127.0.0.12:5060", "queue", "uac_queue.xml", &load).finish());
    };
    let cpu = || nodes.iter().map(Node::cpu_seconds).sum::<f64>() / 3.0;
    let syncs = || nodes[0].metric("tandem_log_sync_seconds_count");
    let totals = || [cpu(), syncs(), record_bytes(&nodes[0]), loopback_bytes()];
    load(250);
    let warm = cpu();
    std::thread::sleep(IDLE);
    let before = totals();
    load(CALLS);
    let after = totals();
    let [seconds, syncs, stored, sent] =
        std::array::from_fn(|at| (after[at] - before[at]) / f64::from(CALLS));
    let memory = nodes.iter().map(Node::resident_kilobytes).fold(0.0, f64::max);
    for (name, value, unit) in [
        (
            "three nodes with 5,000 agents, idle: CPU of a node",
            (before[0] - warm) / IDLE.as_secs_f64(),
            "cores",
        ),
        ("at 25 queued calls/s: CPU of a node per call, mean of the three", seconds * 1e3, "ms"),
        ("syncs of a node's log per call", syncs, ""),
        ("records per call", stored / 1e3, "kB"),
        ("traffic per call, SIP and all links together", sent / 1e3, "kB"),
        ("resident memory of the largest node", memory / 1e3, "MB"),
    ] {
        report.push(Figure { name, value, unit, reach: None, less: true, peer: "" });
    }
}

fn record_bytes(node: &Node) -> f64 {
    let records = tandem_store::Reader::of_node(&node.data).connect().unwrap();
    tandem_records::retention::bytes_used(&records).unwrap() as f64
}

fn loopback_bytes() -> f64 {
    let table = std::fs::read_to_string("/proc/net/dev").unwrap();
    let row = table.lines().find_map(|line| line.trim().strip_prefix("lo:")).unwrap();
    row.split_whitespace().next().unwrap().parse().unwrap()
}
