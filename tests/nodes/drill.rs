//! Short failover drills through the command line: one round of those that `make drill` repeats. Each
//! is a separate test, so that the runner decides how many share the machine.
//!
//! Needs root for the namespaces in which a node is cut off, loses packets or has a small disk, and
//! does not pass without it.

use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Duration;

use rustix::process::{Pid, Signal, kill_process};

use crate::support::{fresh_directory, program, wait_until};

#[test]
fn no_call_is_lost_when_its_node_is_killed() {
    passes(&["node-killed"]);
}

#[test]
fn no_call_is_lost_when_its_node_is_frozen() {
    passes(&["node-frozen"]);
}

#[test]
fn no_call_is_lost_when_its_node_is_cut_off() {
    passes(&["node-cut-off"]);
}

#[test]
fn no_call_is_lost_when_its_leading_node_is_killed() {
    passes(&["leading-node-killed"]);
}

#[test]
fn no_call_is_lost_when_its_leading_node_is_frozen() {
    passes(&["leading-node-frozen"]);
}

#[test]
fn no_call_is_lost_when_its_leading_node_is_cut_off() {
    passes(&["leading-node-cut-off"]);
}

#[test]
fn no_call_is_lost_when_one_of_two_nodes_is_killed_and_the_witness_has_every_record() {
    passes(&["witness-node-killed"]);
}

#[test]
fn no_encrypted_call_is_lost_with_its_node() {
    passes(&["encrypted-killed"]);
}

/// A round has 20 new calls a second, and nodes check their records at a low priority. So this needs a core to spare.
#[test]
fn a_changed_row_and_a_damaged_page_heal_under_calls() {
    passes(&["row-changed", "page-damaged"]);
}

#[test]
fn nobody_hears_that_the_leader_is_killed() {
    passes(&["leader-killed"]);
}

#[test]
fn nobody_hears_that_the_leader_is_frozen() {
    passes(&["leader-frozen"]);
}

#[test]
fn a_rolling_upgrade_without_another_build_is_skipped_and_says_why() {
    let output = Command::new(env!("CARGO_BIN_EXE_tandem"))
        .args(["drill", "rolling-upgrade"])
        .env_remove("TANDEM_OTHER")
        .stdin(Stdio::null())
        .output()
        .unwrap();
    let says = String::from_utf8_lossy(&output.stdout);
    assert!(output.status.success(), "{says}");
    assert!(says.contains("skipped") && says.contains("--other"), "{says}");
}

/// A frozen node keeps the address for two seconds: the announcement of its adopter must win.
#[test]
fn no_call_is_lost_when_its_node_is_frozen_and_its_address_goes_to_another_machine() {
    passes(&["interface-frozen"]);
}

/// Nobody outside reaches what their phones call themselves, and half of them speak SIP over TCP.
#[test]
fn no_call_of_people_behind_a_router_is_lost_with_its_node() {
    passes(&["home-killed"]);
}

#[test]
fn no_answered_call_is_lost_when_its_node_is_killed_and_its_address_stays_dead() {
    passes(&["reinvite-killed"]);
}

/// UDP, TLS and browser agents, each at the killed node and at another one.
#[test]
fn no_caller_is_lost_in_the_cloud_when_a_node_is_killed_and_its_address_stays_dead() {
    passes_with(&["cloud"], &["--calls", "6"]);
}

#[test]
fn no_call_is_lost_on_a_lossy_network() {
    passes(&["lossy-network"]);
}

#[test]
fn no_call_is_lost_when_a_disk_is_full() {
    passes(&["full-disk"]);
}

#[test]
fn no_call_is_lost_when_a_disk_hangs() {
    if std::fs::File::open("/dev/loop-control").is_ok() {
        return passes(&["hanging-disk"]);
    }
    // Root in a user namespace cannot make a file system.
    let output = Command::new(program()).args(["drill", "hanging-disk"]).output().unwrap();
    let says = String::from_utf8_lossy(&output.stdout);
    assert!(says.contains("skipped") && says.contains("loop devices"), "{says}");
}

#[test]
fn a_clone_is_refused_and_no_call_is_lost() {
    passes(&["cloned-node"]);
}

#[test]
fn a_node_with_an_empty_disk_is_refused_and_no_call_is_lost() {
    passes(&["empty-disk"]);
}

/// `make drill-day` plays two hours.
#[test]
fn a_short_day_with_every_kind_of_work_and_fault_loses_nothing() {
    passes_with(&["day"], &["--minutes", "1", "--calls", "6"]);
}

#[test]
fn wrong_arguments_are_refused_before_the_day_begins() {
    for (arguments, cause) in [
        ("day=0", "there is no round to play"),
        ("day --other /no/such/program", "cannot run /no/such/program"),
        ("day --output Cargo.toml/report", "cannot write the report to Cargo.toml/report"),
    ] {
        let mut drill = Command::new(env!("CARGO_BIN_EXE_tandem"));
        let output = drill.arg("drill").args(arguments.split(' ')).output().unwrap();
        assert!(!output.status.success() && output.stdout.is_empty(), "{output:?}");
        assert!(String::from_utf8_lossy(&output.stderr).contains(cause), "{output:?}");
    }
}

#[test]
fn an_interrupted_drill_leaves_no_nodes_and_no_data() {
    let folder = fresh_directory("interrupted");
    let mut drill = Command::new(env!("CARGO_BIN_EXE_tandem"));
    let drill = drill.args(["drill", "day"]).env("TMPDIR", &folder).stderr(Stdio::piped());
    let drill = drill.spawn().unwrap();
    let has_nodes =
        || Command::new("pgrep").arg("-f").arg(&folder).output().unwrap().status.success();
    wait_until("the nodes run", Duration::from_secs(60), has_nodes);
    kill_process(Pid::from_child(&drill), Signal::INT).unwrap();
    let output = drill.wait_with_output().unwrap();
    assert!(String::from_utf8_lossy(&output.stderr).contains("interrupted;"), "{output:?}");
    assert!(!has_nodes());
    assert_eq!(folder.read_dir().unwrap().count(), 0);
}

fn passes(drills: &[&str]) {
    passes_with(drills, &["--calls", "25"]);
}

pub(crate) fn passes_with(drills: &[&str], options: &[&str]) {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("drill-{}", drills[0]));
    let output = Command::new(env!("CARGO_BIN_EXE_tandem"))
        .arg("drill")
        .args(drills)
        .args(options)
        .arg("--output")
        .arg(&folder)
        .stdin(Stdio::null())
        .output()
        .unwrap();
    let (says, complains) =
        (String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr));
    // A summary of failures shows only the first lines.
    let lines = Vec::from_iter(says.lines());
    let failed = lines.windows(3).filter(|three| three[0].trim_start().starts_with("FAILED"));
    let failed = Vec::from_iter(failed.flatten().copied()).join("\n");
    assert!(output.status.success(), "{failed}\n{says}\n{complains}");
    let results = std::fs::read_to_string(folder.join("results.json")).unwrap();
    let results: serde_json::Value = serde_json::from_str(&results).unwrap();
    let kinds = results["kinds"].as_array().unwrap();
    assert_eq!(kinds.len(), drills.len(), "{says}");
    for kind in kinds {
        assert_eq!((&kind["verdict"], &kind["skipped"]), (&"passed".into(), &0.into()), "{says}");
        assert!(kind["calls"].as_u64().is_some_and(|calls| calls > 0), "{says}");
    }
}
