//! A program outside serves callers of three nodes: the node of a call dies, the program dies, the
//! program stalls.
//!
//! The program is the example of the Rust client, in a process of its own.

#[path = "../../web/rust/examples/booking.rs"]
#[allow(dead_code, unreachable_pub, reason = "its own main is not used here")]
mod booking;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;
use tandem_client::{Client, Options};

use crate::support::cluster::{Cluster, others};
use crate::support::line::Line;
use crate::support::{get, wait_until};

const HALF_A_MINUTE: Duration = Duration::from_secs(30);

const SECRET: &str = "loopback only, replace me";

/// How long the program may take to say what is next.
const PATIENCE: Duration = Duration::from_millis(2_500);

/// What the leader's tick, a commit and this test's look at it take on a busy machine.
const TOLERANCE: Duration = Duration::from_secs(4);

/// Where the program connects: set in its process only.
const SERVERS: &str = "BOOKING_SERVERS";

/// Not a test: what the process of the program runs.
#[test]
#[ignore = "it is the program that the tests start"]
fn the_program() {
    let Ok(servers) = std::env::var(SERVERS) else { return };
    let servers: Vec<&str> = servers.split(',').collect();
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    runtime.block_on(async {
        let (client, news) = Client::start(Options::new(&servers, "booking", SECRET));
        booking::serve(client, news).await;
    });
}

/// A running program.
struct Program(Child);

impl Program {
    fn start(cluster: &Cluster, node: usize) -> Self {
        let child = Command::new(std::env::current_exe().unwrap())
            .args(["--exact", "services::the_program", "--ignored"])
            .env(SERVERS, cluster.http(node).to_string())
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .spawn()
            .unwrap();
        wait_until("the program is connected", HALF_A_MINUTE, || {
            cluster.metric(node, "tandem_cti_connections") == Some(1.0)
        });
        Self(child)
    }

    fn freeze(&self) {
        kill_process(Pid::from_child(&self.0), Signal::STOP).unwrap();
    }
}

impl Drop for Program {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

fn cluster(prefix: &str, patience: Duration) -> Cluster {
    Cluster::start_with(prefix, 15, |_, text| {
        text + &format!(
            "\n[[number]]\nnumber = \"booking\"\nservice = \"booking\"\n\
             [[service]]\nid = \"booking\"\nsecret = \"{SECRET}\"\nfallback = \"support\"\n\
             patience_ms = {}\n",
            patience.as_millis()
        )
    })
}

/// The only call, as this node knows it.
fn call(cluster: &Cluster, node: usize, token: &str) -> Option<Value> {
    let (_, body) = get(cluster.http(node), "/api/v1/calls", Some(token)).ok()?;
    let calls: Value = serde_json::from_str(&body).ok()?;
    calls["items"].as_array()?.iter().find(|call| call["phase"] != "ended").cloned()
}

fn waits_in(cluster: &Cluster, node: usize, queue: &str) {
    let token = cluster.log_in(node, "sue").unwrap();
    let mut last = None;
    wait_until(&format!("the caller waits in {queue}"), HALF_A_MINUTE, || {
        last = call(cluster, node, &token);
        last.as_ref().is_some_and(|call| call["phase"] == "queued")
    });
    let call = last.unwrap();
    assert_eq!(call["queue"], queue, "{call}");
}

/// A caller who is asked for the booking number.
fn caller(cluster: &Cluster, node: usize) -> Line {
    let mut alice = Line::new("127.0.41.201", cluster.sip(node));
    let offer = alice.sdp("sendrecv");
    alice.calls("alice", "booking", &offer);
    alice.is_told(200);
    alice.acks("");
    alice
}

fn presses(alice: &mut Line, keys: &str) {
    keys.chars().for_each(|key| alice.presses(key));
}

#[test]
fn a_caller_is_served_by_a_program_though_node_and_program_die() {
    // Long enough for a takeover and the start of a program.
    let mut cluster = cluster("127.0.41.", Duration::from_secs(20));
    let leader = cluster.leader();
    let [carrier, other] = others(leader);
    // The program is connected to the very node that has the call.
    let program = Program::start(&cluster, carrier);
    let mut alice = caller(&cluster, carrier);
    cluster.nodes[carrier - 1].kill();
    cluster.wait_for_owned_call(&[leader, other]);
    presses(&mut alice, "1234");
    waits_in(&cluster, other, "sales");
    alice.hangs_up();

    // The program dies while the caller hears its question, and another process goes on.
    let mut bob = caller(&cluster, other);
    drop(program);
    let _successor = Program::start(&cluster, leader);
    presses(&mut bob, "5678");
    waits_in(&cluster, other, "sales");
    bob.hangs_up();
    cluster.records_are(other, 2);
}

#[test]
fn a_caller_goes_to_the_fallback_in_time_when_the_program_stalls_or_is_dead() {
    let cluster = cluster("127.0.42.", PATIENCE);
    let [carrier, other] = others(cluster.leader());
    let program = Program::start(&cluster, other);
    let called = Instant::now();
    let mut alice = caller(&cluster, carrier);
    program.freeze();
    presses(&mut alice, "1234");
    falls_back(&cluster, carrier, [called, Instant::now()]);
    alice.hangs_up();

    drop(program);
    let mut bob = Line::new("127.0.41.201", cluster.sip(carrier));
    let offer = bob.sdp("sendrecv");
    let called = Instant::now();
    bob.calls("bob", "booking", &offer);
    falls_back(&cluster, carrier, [called, Instant::now()]);
    bob.is_told(200);
    bob.acks("");
    bob.hangs_up();
    cluster.records_are(other, 2);
}

/// The caller waits for people, no sooner and not much later than the program may be silent.
/// It was asked between these two moments.
fn falls_back(cluster: &Cluster, node: usize, asked: [Instant; 2]) {
    waits_in(cluster, node, "support");
    let [at_most, at_least] = asked.map(|at| at.elapsed());
    assert!(at_most + Duration::from_millis(200) >= PATIENCE, "{at_most:?}");
    assert!(at_least <= PATIENCE + TOLERANCE, "{at_least:?}");
}
