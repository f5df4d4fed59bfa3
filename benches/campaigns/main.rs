//! Campaigns on three nodes, over real SIP and RTP.
//!
//! `cargo bench --bench campaigns [pacing] [list] [leads] [rate]` runs those parts, or all. `TANDEM_MINUTES` is the length of
//! `pacing`, and `TANDEM_ROWS` the size of `list` and `leads`.

#![allow(clippy::print_stdout, reason = "a benchmark reports on standard output")]
#![allow(clippy::unwrap_used, reason = "a benchmark that cannot run should end")]

mod leads;
#[expect(dead_code, reason = "the other benchmark uses the rest")]
#[path = "../calls/node.rs"]
mod node;
mod phones;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use serde_json::{Value, json};
use tandem_dialer::simulation::{Customer, Customers, Response, Scene};
use tandem_http::client::Server;
use tokio::time::sleep;

use self::node::Node;
use self::phones::{Call, SIP, Script};

const AGENTS: u32 = 50;

/// The sales scene runs this many times faster than life, in the simulation too.
const SPEED: u64 = 4;
const WRAP_UP_MS: u64 = 4_000;

/// A person without an agent after this time is abandoned.
const ABANDONED: Duration = Duration::from_secs(2);

struct Bench {
    nodes: Vec<Node>,
    server: Server,
    script: Arc<Mutex<Script>>,
    /// The telephone numbers that have been used.
    numbers: u64,
}

fn main() {
    // `cargo test --benches` starts benches with --test: nothing to check there.
    if std::env::args().any(|argument| argument == "--test") {
        return;
    }
    let parts: Vec<_> = std::env::args().skip(1).filter(|word| !word.starts_with('-')).collect();
    let runs = |part: &str| parts.is_empty() || parts.iter().any(|wanted| wanted == part);
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    runtime.block_on(async {
        if runs("list") {
            Bench::start().await.list(setting("TANDEM_ROWS", 1_000_000)).await;
        }
        if runs("leads") {
            Bench::start().await.leads(setting("TANDEM_ROWS", 1_000_000)).await;
        }
        if runs("rate") {
            Bench::start().await.rate().await;
        }
        if runs("pacing") {
            Bench::start().await.pacing(setting("TANDEM_MINUTES", 20)).await;
        }
    });
}

fn setting(name: &str, default: u64) -> u64 {
    std::env::var(name).map_or(default, |value| value.parse().unwrap())
}

impl Bench {
    async fn start() -> Self {
        let script = phones::start();
        let nodes = Node::three_with(&format!(
            "[[queue]]\nid = \"sales\"\n\n[[agent_range]]\nprefix = \"agent-sales\"\nfirst = 1\ncount = {AGENTS}\ndigits = 2\n\
             queues = [\"sales\"]\ndevice = \"sip:{{id}}@{SIP}\"\nalways_ready = true\n\n\
             [[channel]]\nid = \"chat\"\nqueue = \"queue\"\nchat = {{}}\n\n\
             [[call_limit]]\nper = 'trunk'\ncalls_per_day = 0\nminutes_per_day = 0\ninternational = 'allowed'\n\
             [[trunk]]\nname = \"customers\"\naddress = \"sip:{SIP}\"\nshows = \"+12125550100\"\n"
        ));
        let mut server = Server::new("127.0.0.11:8080").unwrap();
        let login = json!({ "user": "admin", "password": "admin" });
        let answer: Value = server.post("/api/v1/login", &login).await.unwrap();
        server.set_token(answer["token"].as_str().unwrap().to_owned());
        Self { nodes, server, script, numbers: 0 }
    }

    /// Makes a campaign that may call at any hour, and answers its path.
    async fn plan(&self, mut settings: Value, abandon_percent: u32) -> String {
        let days = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];
        let hours = BTreeMap::from(days.map(|day| (day, "00:00-24:00")));
        settings["rules"] = json!({ "hours": hours, "abandon_percent": abandon_percent });
        settings["name"] = "Benchmark".into();
        let campaign: Value = self.server.post("/api/v1/campaigns", &settings).await.unwrap();
        format!("/api/v1/campaigns/{}", campaign["number"])
    }

    async fn load(&mut self, campaign: &str, rows: u64) {
        let row = |number: u64| {
            let (area, line) =
                ([212, 312, 415, 617, 713][number as usize % 5], 2_000_000 + number / 5);
            format!("+1{area}{line},Customer {number},web form,Kettle\n")
        };
        let rows = self.numbers..self.numbers + rows;
        let file =
            format!("phone,name,consent,last order\n{}", String::from_iter(rows.clone().map(row)));
        let path = format!("{campaign}/lists/import?background=true&name=List{}", rows.start);
        let report: Value = self.server.post_file(&path, file.into_bytes()).await.unwrap();
        // A million rows can take longer than the client waits for one answer.
        let (path, mut job) = (format!("/api/v1/jobs/{}", report["job"]), Value::Null);
        while job.is_null() || job["state"] == "running" {
            sleep(Duration::from_millis(500)).await;
            job = self.server.get(&path).await.unwrap();
        }
        assert_eq!(job["result"]["counts"]["loaded"], rows.end - rows.start, "{job}");
        self.numbers = rows.end;
    }

    async fn set(&self, campaign: &str, states: &[&str]) {
        for state in states {
            let (path, body) = (format!("{campaign}/state"), json!({ "state": state }));
            self.server.post::<Value>(&path, &body).await.unwrap();
        }
    }

    fn cast(&self, customers: Vec<Customer>, phone_delay: Duration) {
        *self.script.lock().unwrap() = Script { customers, phone_delay, calls: BTreeMap::new() };
    }

    fn calls(&self) -> Vec<Call> {
        self.script.lock().unwrap().calls.values().copied().collect()
    }

    /// How busy the agents are, beside the simulation of the same customers.
    async fn pacing(mut self, minutes: u64) {
        let customers: Vec<_> = Customers::sales().iter().map(quickened).collect();
        let scene = Scene {
            customers: Customers::new(customers.clone()).unwrap(),
            shift_minutes: minutes,
            drift: 0.0,
            ..Scene::sales(AGENTS)
        };
        for seed in 1..=5 {
            let day = Scene { seed, ..scene.clone() }.run()[0];
            let (busy, abandoned) = (day.busy_percent(), day.abandoned_percent());
            println!(
                "simulated, seed {seed}: busy {busy:.1} %, abandoned {abandoned:.2} % of {}",
                day.answered
            );
        }
        self.cast(customers, Duration::from_millis(100));
        let settings = json!({ "mode": "predictive", "queue": "sales", "wrap_up_seconds": WRAP_UP_MS / 1_000 });
        let campaign = self.plan(settings, 3).await;
        self.load(&campaign, 600 * minutes).await;
        self.set(&campaign, &["approved", "running"]).await;
        let shift = Duration::from_secs(60 * minutes);
        sleep(shift).await;
        let (calls, end) = (self.calls(), Instant::now());
        let work = |call: &Call| {
            let free = call.ended.map_or(end, |ended| ended + Duration::from_millis(WRAP_UP_MS));
            Some(free.min(end) - call.connected()?)
        };
        let busy = calls.iter().filter_map(work).sum::<Duration>().div_duration_f64(shift * AGENTS);
        println!("real SIP, {AGENTS} agents, {minutes} minutes: busy {:.1} %", 100.0 * busy);
        println!("  {}", waits(&calls, end - shift, end - ABANDONED));
    }

    /// The wait for two-way audio while an agent is always free, before and while a long list is loaded.
    async fn list(mut self, rows: u64) {
        let response = Response::Person { talk_ms: 2_000, wrap_up_ms: 0 };
        self.cast(vec![Customer { ring_ms: 500, response }], Duration::ZERO);
        let settings = json!({
            "mode": "power", "ratio": 1, "queue": "sales", "wrap_up_seconds": 0, "calls_per_second": 10,
        });
        let (campaign, other) =
            (self.plan(settings.clone(), 50).await, self.plan(settings, 50).await);
        self.load(&campaign, 20_000).await;
        self.set(&campaign, &["approved", "running"]).await;
        let started = Instant::now();
        sleep(Duration::from_secs(60)).await;
        let loads = Instant::now();
        self.load(&other, rows).await;
        let loaded = Instant::now();
        sleep(ABANDONED).await;
        println!("alone: {}", waits(&self.calls(), started, loads));
        println!("beside a list of {rows} rows, which took {:.0?}:", loaded - loads);
        println!("  {}", waits(&self.calls(), loads, loaded));
    }

    /// How many calls reach the trunk each second. All ring for a second; three in ten are answered, and hear a message.
    async fn rate(mut self) {
        const SECONDS: u64 = 20;
        let customer = |place| Customer {
            // An earlier busy signal counts as the carrier's refusal, and a run of those pauses the campaign.
            ring_ms: 3_100,
            response: if place < 3 {
                Response::Person { talk_ms: 0, wrap_up_ms: 0 }
            } else {
                Response::Fails(486)
            },
        };
        for rate in [100, 300, 600, 1_000] {
            self.cast((0..10).map(customer).collect(), Duration::ZERO);
            let settings = json!({
                "mode": "agentless", "message": "This is a test.", "lines": 10_000, "calls_per_second": rate,
            });
            let campaign = self.plan(settings, 3).await;
            self.load(&campaign, rate * (SECONDS + 10)).await;
            self.set(&campaign, &["approved", "running"]).await;
            sleep(Duration::from_secs(3)).await;
            let cpu = || self.nodes.iter().map(Node::cpu_seconds).sum::<f64>();
            let (from, before) = (Instant::now(), cpu());
            sleep(Duration::from_secs(SECONDS)).await;
            let started = self.calls().iter().filter(|call| call.invited >= from).count();
            let [started, cores] =
                [started as f64, cpu() - before].map(|sum| sum / from.elapsed().as_secs_f64());
            let details: Value = self.server.get(&campaign).await.unwrap();
            assert_eq!(details["state"], "running", "the campaign has stopped itself");
            self.set(&campaign, &["finished"]).await;
            sleep(Duration::from_secs(10)).await;
            let number = campaign.rsplit('/').next().unwrap();
            let path = format!("/api/v1/reports/campaigns?campaign={number}&by=outcome");
            let report: Value = self.server.get(&path).await.unwrap();
            let groups = report["groups"].as_array().unwrap().iter();
            let outcomes = Vec::from_iter(
                groups.map(|group| format!("{} {}", group["attempts"], group["key"])),
            );
            println!(
                "limit {rate}/s: {started:.0} calls/s on {cores:.2} cores; {}",
                outcomes.join(", ")
            );
        }
    }
}

/// A customer of the sales scene at [`SPEED`]. A mailbox does not answer, as if detection were perfect and took no time.
fn quickened(customer: Customer) -> Customer {
    let response = match customer.response {
        Response::Person { talk_ms, .. } => {
            Response::Person { talk_ms: talk_ms / SPEED, wrap_up_ms: WRAP_UP_MS }
        }
        Response::Machine => Response::Fails(480),
        Response::Fails(status) => Response::Fails(status),
    };
    Customer { ring_ms: customer.ring_ms / SPEED, response }
}

/// Describes the waits from the answer to two-way audio, of the people who answered in this period.
fn waits(calls: &[Call], from: Instant, to: Instant) -> String {
    let wait = |call: &Call| {
        let answered = call.answered.filter(|answered| (from..to).contains(answered))?;
        Some(call.connected().map(|connected| connected - answered))
    };
    let answers: Vec<_> = calls.iter().filter_map(wait).collect();
    let mut waits: Vec<_> = answers.iter().flatten().copied().collect();
    waits.sort_unstable();
    let abandoned = answers.len() - waits.partition_point(|wait| *wait <= ABANDONED);
    let [p50, p90, p99, max] =
        [50, 90, 99, 100].map(|percent| waits[(waits.len() - 1) * percent / 100].as_millis());
    format!(
        "abandoned {:.2} % of {}; answer to two-way audio p50 {p50} ms, p90 {p90} ms, p99 {p99} ms, max {max} ms",
        100.0 * abandoned as f64 / answers.len() as f64,
        answers.len()
    )
}
