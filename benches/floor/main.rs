//! A whole floor against one node: browsers that speak real WebRTC, SIP phones, and desks that make the pages' requests.
//!
//! `cargo bench --bench floor -- [CASE…] [NAME=VALUE…]`. Without a case, all run. `TANDEM` names the program to measure.
//!
//! | case | measures | sizes |
//! |---|---|---|
//! | `recorded` | CPU that recording adds to a SIP call, and of a recorded browser call | `calls=100` |
//! | `compression` | CPU for compressing a second of a recording, from version 6 on | `calls=20` |
//! | `rtpengine` | CPU of an unrecorded browser call, against rtpengine in user space | `calls=100` |
//! | `capacity` | recorded browser calls on one core, raised until audio is lost | `calls=100,200,…,1000` |
//! | `gaps` | the longest gap in browser audio during sign-ins, reports and changes of settings | `agents=1500 calls=50` |
//! | `idle` | bytes a second to an idle desk, while the floor works | `agents=100,1000` |
//! | `cores` | cores for a floor without audio | `agents=1000,5000` |
//!
//! | option | meaning |
//! |---|---|
//! | `seconds` | the length of each measurement: 20 with audio, and 60 without, which most polls divide |
//! | `node_cores` | pins the node to so many cores, and the load to the others; 1 for `capacity`, otherwise 0 for no pinning |
//! | `codec` | of callers and SIP phones: `pcma` or `pcmu` |
//! | `rate`, `talk` | calls a second for the desks, one for 200 agents by default, and their length: 30 s |
//! | `pages` | `pushed`, or `polled` for the requests of version 5 |
//! | `pings` | whether quiet desks ping the node, as they do in a cluster; `true` only for `idle` |
//! | `settings` | a file with further sections of the node's configuration, which otherwise has the defaults |
//!
//! Each measurement has a new node. CPU is user and system time from `/proc`; the cost of a call leaves out what the process
//! used before anybody connected. Everybody speaks all the time, from recorded speech that is encoded beforehand, and the
//! packets of all calls are spread evenly over the 20 ms of a frame. Every receiver counts its packets and decodes a sample.
//! A case fails if a stream has no speech, a call or request fails, or a recording is missing.
//!
//! The load has three threads: [`audio`], [`sip`] and the desks. They watch their own delay and CPU, and a figure that they
//! may have limited is marked with `LOAD GENERATOR`.
//!
//! There is one team lead and one queue for 20 agents, and one agent of each team stays idle. Bytes to a desk are WebSocket
//! frames and HTTP responses with their headers, without TCP, TLS and the browser phone. Only `gaps` signs in with passwords,
//! and its reports read only the calls of its own run.

#![allow(clippy::print_stdout, reason = "a benchmark reports on standard output")]

mod audio;
mod calls;
mod desk;
mod node;
mod options;
mod requests;
mod rtpengine;
mod sip;
mod speech;
mod staff;
mod strain;

use std::process::ExitCode;
use std::time::{Duration, Instant};

use anyhow::{anyhow, bail, ensure};
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

use crate::options::Options;

const CASES: [&str; 7] =
    ["recorded", "compression", "rtpengine", "capacity", "gaps", "idle", "cores"];

/// How long anything may take that should happen at once.
const TIMEOUT: Duration = Duration::from_secs(60);

fn main() -> anyhow::Result<ExitCode> {
    let arguments = Vec::from_iter(std::env::args().skip(1).filter(|word| word != "--bench"));
    // `cargo test --benches` starts benches with --test: nothing to check there.
    if arguments.iter().any(|word| word == "--test") {
        return Ok(ExitCode::SUCCESS);
    }
    let (values, mut cases): (Vec<&str>, Vec<&str>) =
        arguments.iter().map(String::as_str).partition(|word| word.contains('='));
    if let Some(unknown) = cases.iter().find(|case| !CASES.contains(case)) {
        bail!("there is no case {unknown:?}; there are {}", CASES.join(", "));
    }
    if cases.is_empty() {
        cases = CASES.to_vec();
    }
    let files = getrlimit(Resource::Nofile);
    setrlimit(Resource::Nofile, Rlimit { current: files.maximum, ..files })?;
    tandem_tls::install();
    let mut status = ExitCode::SUCCESS;
    for case in cases {
        let options = Options::new(case, &values)?;
        let load = std::fs::read_to_string("/proc/loadavg")?;
        let (program, load) = (node::program(), load.split(' ').next().unwrap_or_default());
        println!("{case}: {}, load average {load}", program.display());
        // On a thread of its own, so that the pinning ends with the case.
        let ended = std::thread::scope(|scope| scope.spawn(|| run(case, &options)).join());
        if let Err(error) = ended.unwrap_or_else(|_| Err(anyhow!("it panicked"))) {
            println!("  FAILED: {error:#}\n  the node's log is {}", node::log().display());
            status = ExitCode::FAILURE;
        }
    }
    Ok(status)
}

fn run(case: &str, options: &Options) -> anyhow::Result<()> {
    options.pin_load()?;
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    runtime.block_on(async {
        match case {
            "recorded" => calls::recorded(options).await,
            "compression" => calls::compression(options).await,
            "rtpengine" => calls::against_rtpengine(options).await,
            "capacity" => calls::capacity(options).await,
            "gaps" => staff::gaps(options).await,
            _ => staff::without_audio(options).await,
        }
    })
}

/// Waits until something holds.
async fn until(
    what: &str,
    mut holds: impl AsyncFnMut() -> anyhow::Result<bool>,
) -> anyhow::Result<()> {
    let deadline = Instant::now() + TIMEOUT;
    while !holds().await? {
        ensure!(Instant::now() < deadline, "timed out waiting until {what}");
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    Ok(())
}
