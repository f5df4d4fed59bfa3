//! How much later callers are answered while a first backup is written to the node's own disk.

use std::process::{Command, Stdio};
use std::time::Instant;

use crate::node::{Node, fresh_directory};
use crate::report::{Figure, Report};
use crate::sipp::{Sipp, percentile, response_times};

/// Filler in the records, in rows of 1 MB.
const MEGABYTES: u32 = 4_000;

pub(crate) fn first_backup(report: &mut Report) {
    let (node, to) = (Node::start(), fresh_directory("backup"));
    let records = rusqlite::Connection::open(node.data.join("replica/records.sqlite")).unwrap();
    records.execute("CREATE TABLE filler (bytes BLOB)", []).unwrap();
    for _ in 0..MEGABYTES {
        records.execute("INSERT INTO filler VALUES (randomblob(1000000))", []).unwrap();
    }
    drop(records);
    rustix::fs::sync();
    let mut rounds = 0..6;
    let before = answers_while(|| rounds.next().is_some());
    let mut backup = Command::new(env!("CARGO_BIN_EXE_tandem"));
    backup.args(["backup", "--create", "--config", "config/bench.toml", "--data"]).arg(&node.data);
    let mut backup = backup.arg("--to").arg(&to).stdout(Stdio::null()).spawn().unwrap();
    let began = Instant::now();
    let during = answers_while(|| backup.try_wait().unwrap().is_none());
    assert!(backup.wait().unwrap().success());
    println!("a first backup of {MEGABYTES} MB took {:.0?}", began.elapsed());
    std::fs::remove_dir_all(to).unwrap();
    for (name, value) in [
        ("INVITE to 200 at 50 calls/s before a first backup, p99", before),
        ("the same during it", during),
    ] {
        report.push(Figure { name, value, unit: "ms", reach: None, less: true, peer: "" });
    }
}

/// The 99th percentile of the time to the answer, over rounds of five seconds.
fn answers_while(mut goes_on: impl FnMut() -> bool) -> f64 {
    let mut times = Vec::new();
    while goes_on() {
        let caller = Sipp::call(
            "echo",
            "uac_b2bua.xml",
            &["-r", "50", "-m", "250", "-trace_rtt", "-rtt_freq", "1"],
        );
        let directory = caller.directory.clone();
        assert!(caller.finish(), "a call failed");
        times.extend(response_times(&directory, 2));
    }
    times.sort_by(f64::total_cmp);
    percentile(&times, 0.99)
}
