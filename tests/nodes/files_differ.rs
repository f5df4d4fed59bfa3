//! The file of one node says something else than those of the others: whoever leads, what holds goes on, and it
//! changes when all files say the same.

use std::process::Command;
use std::time::Duration;

use crate::support::cluster::{Cluster, others};
use crate::support::line::Line;
use crate::support::{program, wait_until};

const HALF_A_MINUTE: Duration = Duration::from_secs(30);

/// A queue and its number.
const CARE: &str = "\n[[number]]\nnumber = \"care\"\nqueue = \"care\"\n[[queue]]\nid = \"care\"\n";

/// They have another name.
fn renamed(text: String) -> String {
    text.replace("\"care\"", "\"help\"")
}

/// What a caller of this number is told first, but for "trying".
fn calls(cluster: &Cluster, node: usize, number: &str) -> (Line, u16) {
    let mut line = Line::new("127.0.0.1", cluster.sip(node));
    let offer = line.sdp("sendrecv");
    line.calls("alice", number, &offer);
    let answer = line.repeats_until(&[180, 182, 183, 200, 404], HALF_A_MINUTE);
    (line, answer.status())
}

#[test]
fn a_stale_file_hangs_up_on_nobody_when_its_node_leads() {
    let mut cluster = Cluster::start_with("127.0.6.7", 15, |_, text| text + CARE);
    let first = cluster.leader();
    let [stale, other] = others(first);
    let (mut waiting, status) = calls(&cluster, other, "care");
    assert!(status < 300);

    cluster.edit(stale, renamed);
    cluster.nodes[stale - 1].end();
    cluster.restart(stale);
    wait_until("its log says what differs", HALF_A_MINUTE, || {
        let log = cluster.nodes[stale - 1].log_text();
        log.contains("differ from the configuration in force")
            && log.contains("[[number]], [[queue]]")
    });
    let leads = Command::new(program())
        .args(["ctl", "--server", &format!("http://{}", cluster.http(first))])
        .args(["transfer", &stale.to_string()])
        .env("TANDEM_PASSWORD", "admin")
        .output();
    assert!(leads.unwrap().status.success());
    wait_until("its node leads", HALF_A_MINUTE, || cluster.leader() == stale);
    std::thread::sleep(Duration::from_secs(2));
    assert_eq!(waiting.unasked(), Vec::<String>::new());
    cluster.wait_for_calls(other, 1);
    assert_eq!(calls(&cluster, stale, "help").1, 404);

    for node in [first, other] {
        cluster.edit(node, renamed);
        cluster.nodes[node - 1].end();
        cluster.restart(node);
    }
    wait_until("all files say so, and it holds", HALF_A_MINUTE, || {
        calls(&cluster, first, "help").1 < 300
    });
}
