//! How old a supervisor's news are: a thousand agents at their desks, one supervisor, one node.
//!
//! Every desk is a WebSocket of its own, and changes its agent's state. The age of an event is from
//! the leader's clock when it was proposed to its arrival in this process, so the commit is in it.
//! `cargo bench --bench supervision`; `TANDEM_BIN` names another node than the one that was built
//! with it.

#![allow(clippy::print_stdout, reason = "a benchmark reports on standard output")]
#![allow(clippy::unwrap_used, reason = "a benchmark that cannot run should end")]

use std::fmt::Write as _;
use std::fs;
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::sync::LazyLock;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use rand::RngExt as _;
use serde_json::{Value, json};
use tandem_http::client::{Cti, Server};
use tandem_protocol::token::{Claims, TokenKey};
use tandem_protocol::words::Role;
use tokio::sync::{broadcast, mpsc};
use tokio::time::{sleep, timeout};

const QUEUES: usize = 10;
const SECRET: &str = "loopback only, replace me";
const HTTP: &str = "127.0.43.1:8080";

/// Between two changes of one agent, on average. An agent with a call every 100 s changes five times
/// in that time: ready, ringing, talking, wrap-up, ready.
const CHANGES_EVERY: Duration = Duration::from_secs(20);

/// How long that is measured.
const STEADY: Duration = Duration::from_secs(30);

/// What the desks are told to do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    /// Change now and then.
    Steady,
    /// Rest.
    Quiet,
    /// Change at once: the end of a break.
    Burst,
}

/// How many desks there are: `TANDEM_DESKS`, or a thousand.
static AGENTS: LazyLock<usize> = LazyLock::new(|| {
    let desks = std::env::var("TANDEM_DESKS").ok();
    desks.map_or(1_000, |desks| desks.parse().expect("TANDEM_DESKS is a number"))
});

fn main() {
    // `cargo test --benches` starts benches with --test: nothing to check there.
    if std::env::args().any(|argument| argument == "--test") {
        return;
    }
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    runtime.block_on(measure());
}

async fn measure() {
    Server::new(HTTP).unwrap(); // Chooses the cryptography for all clients.
    let node = Node::start().await;
    let key = TokenKey::from_secret(SECRET.as_bytes());
    let (phases, _) = broadcast::channel(8);
    let (ages, mut seen) = mpsc::unbounded_channel();
    let sue = connect(&key, "sue", Role::Supervisor).await;
    tokio::spawn(watch(sue, ages));
    let agents = *AGENTS;
    for agent in 0..agents {
        let desk = connect(&key, &format!("agent{agent:04}"), Role::Agent).await;
        tokio::spawn(work(desk, phases.subscribe()));
    }
    sleep(Duration::from_secs(2)).await;
    println!("{agents} agents, {QUEUES} queues, one supervisor; load average {}", load());
    for (phase, lasts) in [(Phase::Steady, STEADY), (Phase::Burst, Duration::from_secs(10))] {
        while seen.try_recv().is_ok() {}
        let before = node.cpu_seconds();
        phases.send(phase).unwrap();
        sleep(lasts).await;
        phases.send(Phase::Quiet).unwrap();
        let cpu = node.cpu_seconds() - before;
        let mut ages = Vec::new();
        while let Ok(age) = seen.try_recv() {
            ages.push(age);
        }
        ages.sort_unstable();
        let of = |share: f64| ages[((ages.len() - 1) as f64 * share) as usize];
        println!(
            "{phase:?}: {} states in {} s, age p50 {} ms, p99 {} ms, max {} ms; node {cpu:.2} CPU-s; \
             load average {}",
            ages.len(),
            lasts.as_secs(),
            of(0.5),
            of(0.99),
            of(1.0),
            load()
        );
    }
}

/// The ages of all changes of agents' states, in milliseconds.
async fn watch(mut sue: Cti, ages: mpsc::UnboundedSender<u64>) {
    while let Some(text) = sue.receive_text().await {
        let now = unix_ms();
        let frame: Value = serde_json::from_str(&text).unwrap();
        let events = frame["events"].as_array().into_iter().flatten();
        for _ in events.filter(|event| event["event"] == "agent-state") {
            let _over = ages.send(now.saturating_sub(frame["at"].as_u64().unwrap()));
        }
    }
    panic!("the supervisor's connection has ended");
}

/// One desk: goes to and fro between ready and a break.
async fn work(mut desk: Cti, mut phases: broadcast::Receiver<Phase>) {
    let (mut phase, mut changes) = (Phase::Quiet, 0);
    let pause = |phase| match phase {
        Phase::Steady => CHANGES_EVERY.mul_f64(rand::rng().random_range(0.0..2.0)),
        Phase::Quiet | Phase::Burst => Duration::from_secs(3_600),
    };
    let mut next = tokio::time::Instant::now() + pause(phase);
    loop {
        tokio::select! {
            frame = desk.receive_text() => assert!(frame.is_some(), "a desk's connection has ended"),
            told = phases.recv() => {
                let Ok(told) = told else { return };
                phase = told;
                let wait = if phase == Phase::Burst { Duration::ZERO } else { pause(phase) };
                next = tokio::time::Instant::now() + wait;
            }
            () = tokio::time::sleep_until(next) => {
                changes += 1;
                let command = if changes % 2 == 1 {
                    json!({ "do": "ready" })
                } else {
                    json!({ "do": "not-ready", "reason": "break" })
                };
                let id = changes.to_string();
                let frame = json!({ "type": "command", "id": id, "command": command });
                desk.send_text(frame.to_string()).await.unwrap();
                next = tokio::time::Instant::now() + pause(phase);
            }
        }
    }
}

/// A connection that has its snapshot.
async fn connect(key: &TokenKey, name: &str, role: Role) -> Cti {
    let token = key.sign(&Claims::new(name.to_owned(), role, u64::MAX / 2_000));
    let mut cti = Server::new(HTTP).unwrap().connect().await.unwrap();
    cti.send_text(json!({ "type": "hello", "version": 1, "token": token }).to_string())
        .await
        .unwrap();
    while !cti.receive_text().await.unwrap().contains("\"snapshot\"") {}
    cti
}

struct Node {
    child: Child,
    folder: PathBuf,
}

impl Node {
    async fn start() -> Self {
        let folder =
            PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join(format!("bench-{}", unix_ms()));
        fs::create_dir_all(&folder).unwrap();
        let mut text = format!(
            "[node]\nid = 1\ndata = {:?}\n[sip]\nudp = [\"127.0.43.1:5060\"]\ntcp = []\n\
             [http]\nlisten = \"{HTTP}\"\n[cluster]\nsecret = \"{SECRET}\"\n\
             [[agent]]\nid = \"sue\"\nrole = \"supervisor\"\n",
            folder.join("data")
        );
        for queue in 0..QUEUES {
            let (first, count) = (queue * *AGENTS / QUEUES, *AGENTS / QUEUES);
            write!(
                text,
                "[[queue]]\nid = \"queue{queue}\"\n[[number]]\nnumber = \"{queue}\"\n\
                 queue = \"queue{queue}\"\n[[agent_range]]\nprefix = \"agent\"\nfirst = {first}\n\
                 count = {count}\ndigits = 4\nqueues = [\"queue{queue}\"]\n\
                 device = \"sip:{{id}}@127.0.43.1:5080\"\n"
            )
            .unwrap();
        }
        let config = folder.join("node.toml");
        fs::write(&config, text).unwrap();
        let built = env!("CARGO_BIN_EXE_tandem");
        let program = std::env::var_os("TANDEM_BIN").unwrap_or_else(|| built.into());
        let log = fs::File::create(folder.join("log")).unwrap();
        let child = Command::new(program)
            .args(["run", "--config"])
            .arg(&config)
            .stdin(Stdio::null())
            .stdout(log.try_clone().unwrap())
            .stderr(log)
            .spawn()
            .unwrap();
        let node = Self { child, folder };
        let ready = async {
            while !reqwest::get(format!("http://{HTTP}/readyz"))
                .await
                .is_ok_and(|of| of.status() == 200)
            {
                sleep(Duration::from_millis(100)).await;
            }
        };
        timeout(Duration::from_secs(60), ready).await.expect("the node is ready");
        node
    }

    /// User and system time of all its threads (proc(5), in ticks of 10 ms).
    fn cpu_seconds(&self) -> f64 {
        let text = fs::read_to_string(format!("/proc/{}/stat", self.child.id())).unwrap();
        let fields: Vec<_> = text.rsplit_once(')').unwrap().1.split_whitespace().collect();
        let ticks = |field: usize| fields[field].parse::<f64>().unwrap();
        (ticks(11) + ticks(12)) / 100.0
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
        let _ = fs::remove_dir_all(&self.folder);
    }
}

fn load() -> String {
    let text = fs::read_to_string("/proc/loadavg").unwrap();
    text.split(' ').next().unwrap_or_default().to_owned()
}

fn unix_ms() -> u64 {
    u64::try_from(SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_millis()).unwrap()
}
