//! What a call costs in this build, as a share of its cost in the build that `TANDEM_OTHER` names.

use std::path::{Path, PathBuf};

use crate::node::{Node, program};
use crate::report::{Figure, Report};
use crate::sipp::{Sipp, percentile};

/// The builds take turns, so that whatever else the machine does weighs on both.
const TURNS: usize = 3;

pub(crate) fn other() -> Option<PathBuf> {
    std::env::var_os("TANDEM_OTHER").map(PathBuf::from)
}

pub(crate) fn compare(report: &mut Report) {
    let Some(other) = other() else {
        return println!(
            "skipped: set TANDEM_OTHER to compare the cost of a call with another build"
        );
    };
    let turns = (0..TURNS).map(|_| {
        let (ours, theirs) = (costs(&program()), costs(&other));
        println!(
            "ms of CPU for a plain and a queued call: {ours:.2?}, the other build {theirs:.2?}"
        );
        [0, 1].map(|kind| ours[kind] / theirs[kind] * 100.0)
    });
    let turns = Vec::from_iter(turns);
    let names = [
        "B2BUA call: CPU time against the other build",
        "queued call: CPU time against the other build",
    ];
    for (kind, name) in names.into_iter().enumerate() {
        let mut shares = Vec::from_iter(turns.iter().map(|turn| turn[kind]));
        shares.sort_by(f64::total_cmp);
        let value = percentile(&shares, 0.5);
        report.push(Figure { name, value, unit: "%", reach: None, less: true, peer: "" });
    }
}

/// Milliseconds of CPU for a plain call and for a queued one.
fn costs(program: &Path) -> [f64; 2] {
    let node = Node::start_program(program, Path::new("config/bench.toml"), "127.0.0.1:8080");
    let cost = |number: &str, scenario: &str, rate: u32, seconds: u32| {
        let (calls, before) = (rate * seconds, node.cpu_seconds());
        let load = ["-r", &rate.to_string(), "-m", &calls.to_string(), "-l", "2000"];
        assert!(Sipp::call(number, scenario, &load).finish(), "calls to {number} have failed");
        (node.cpu_seconds() - before) / f64::from(calls) * 1_000.0
    };
    let callee = Sipp::callee(&[]);
    cost("service", "uac_b2bua.xml", 200, 1);
    let plain = cost("service", "uac_b2bua.xml", 200, 8);
    // The agents need the same ports.
    drop(callee);
    let _agents = Sipp::start("uas_agent.xml", &["-p", "5080", "-cp", "8890", "-d", "1000"]);
    [plain, cost("queue", "uac_queue.xml", 50, 8)]
}
