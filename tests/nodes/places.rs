//! When a node has a place for a call: an ended call takes none, and an overloaded node has none.
//!
//! The node has room for one call. Callers who never acknowledge a refusal hold a transaction for
//! 32 s (Timer H, RFC 3261 §17.2.1), but neither a place nor a port.

use std::fs;
use std::net::SocketAddr;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use tandem::start::start;
use tandem_settings::config::Config;
use tandem_settings::config::types::DelayMs;

use crate::support::line::Line;
use crate::support::person::A_MINUTE;
use crate::support::{fresh_directory, program, wait_until};

const ADDRESS: &str = "127.0.0.9";
/// Well below Timer H.
const SOON: Duration = Duration::from_secs(20);

#[test]
fn refused_calls_that_nobody_acknowledges_hold_no_place_and_no_port() {
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let mut config = config();
    // Only the lack of a place may refuse a call here.
    config.limits.task_delay_ms_max = DelayMs::of::<10_000>();
    let running = runtime.block_on(start(config)).unwrap();
    let node = &running.node;
    wait_until("the directory holds", SOON, || {
        node.replica.read_local(|machine| !machine.center().directory().numbers.is_empty())
    });
    let sip: SocketAddr = format!("{ADDRESS}:5060").parse().unwrap();

    let have_ended = |calls: usize| {
        wait_until("the refused call has ended", SOON, || node.router.calls_ended() == calls);
    };
    for round in 0..5 {
        let mut stranger = Line::new(ADDRESS, sip);
        let sdp = stranger.sdp("sendrecv");
        stranger.calls("stranger", "nobody", &sdp);
        stranger.is_told(404);
        have_ended(2 * round + 1);
        let mut deaf = Line::new(ADDRESS, sip);
        deaf.calls("deaf", "echo", "v=0\r\nno SDP\r\n");
        deaf.is_told(400);
        have_ended(2 * round + 2);
    }
    assert_eq!((node.router.calls_ended(), node.router.calls_active()), (10, 10));
    wait_until("their ports are free", SOON, || node.engine.stats().pairs_in_use == 0);

    let mut caller = Line::new(ADDRESS, sip);
    let sdp = caller.sdp("sendrecv");
    caller.calls("caller", "echo", &sdp);
    caller.is_told(200);
    caller.acks("");
    let mut second = Line::new(ADDRESS, sip);
    let sdp = second.sdp("sendrecv");
    second.calls("second", "echo", &sdp);
    second.is_told(503);
    caller.hangs_up();
    // A BYE that was answered may come again, which needs no actor.
    wait_until("the call is gone", SOON, || node.router.calls_active() == 10);
    second.calls("second", "echo", &sdp);
    second.is_told(200);
    second.acks("");
    second.hangs_up();
}

#[test]
fn an_invite_that_has_no_hop_left_leaves_nothing_behind() {
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let running = runtime.block_on(start(config_on("127.0.0.10"))).unwrap();
    let node = &running.node;
    let sip: SocketAddr = "127.0.0.10:5060".parse().unwrap();
    let mut caller = Line::new("127.0.0.10", sip);
    caller.may_hop(0);
    let sdp = caller.sdp("sendrecv");
    caller.calls("caller", "echo", &sdp);
    caller.is_told(483);
    wait_until("nothing is left", SOON, || {
        node.router.calls_active() == 0 && node.router.dialogs_bound() == 0
    });
}

#[test]
fn calls_are_refused_while_tasks_are_later_than_the_setting() {
    let default = config().limits.task_delay_ms_max;
    assert_eq!(default.get(), 150);
    for (limit, status) in [(default, 503), (DelayMs::of::<1_000>(), 200)] {
        let ip = format!("127.0.{}.9", status / 100);
        let mut config = config_on(&ip);
        config.limits.task_delay_ms_max = limit;
        let mut runtime = tokio::runtime::Builder::new_multi_thread();
        let runtime = runtime.worker_threads(1).enable_all().build().unwrap();
        let running = runtime.block_on(start(config)).unwrap();
        let node = &running.node;
        wait_until("the configuration is in force", A_MINUTE, || {
            node.replica.read_local(|machine| !machine.center().directory().numbers.is_empty())
        });
        // Occupies the node's only thread, so that every other task is late.
        runtime.spawn(async {
            loop {
                std::thread::sleep(Duration::from_millis(300));
                tokio::task::yield_now().await;
            }
        });
        wait_until("tasks are late", A_MINUTE, || node.lag.get() > default.duration());
        let mut caller = Line::new(&ip, format!("{ip}:5060").parse().unwrap());
        let sdp = caller.sdp("sendrecv");
        caller.calls("caller", "echo", &sdp);
        assert_eq!(caller.repeats_until(&[200, 503], A_MINUTE).status(), status);
    }
}

#[test]
fn a_bad_limit_in_the_environment_is_named() {
    for (command, value, error) in [
        ("run", "soon", "is not a number"),
        ("run", "10", "is out of range"),
        ("check", "10", "is out of range"),
    ] {
        let mut run = Command::new(program());
        run.arg(command).current_dir(fresh_directory("places"));
        let said = run.env("TANDEM_TASK_DELAY_MS_MAX", value).output().unwrap().stderr;
        let said = String::from_utf8(said).unwrap();
        assert!(said.contains(&format!("TANDEM_TASK_DELAY_MS_MAX {error}")), "{said}");
    }
}

fn config() -> Config {
    config_on(ADDRESS)
}

fn config_on(ip: &str) -> Config {
    let folder = fresh_directory("places");
    let flows = folder.join("flows");
    fs::create_dir(&flows).unwrap();
    let text = format!(
        "[node]\nid = 1\ndata = {:?}\n[sip]\nudp = [\"{ip}:5060\"]\ntcp = [\"{ip}:5060\"]\n\
         require_authentication = false\n[media]\naddress = \"{ip}\"\n[limits]\ncalls_max = 1\n[flows]\ndirectory = {flows:?}\n\
         [[number]]\nnumber = \"echo\"\necho = true\n",
        folder.join("data"),
    );
    Config::parse(&text, Path::new("places.toml")).unwrap()
}
