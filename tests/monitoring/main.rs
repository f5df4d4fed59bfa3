//! What an operator sees: the dashboard and the alert rules, in a real Prometheus that scrapes a
//! real node with calls.
//!
//! Owns neither the figures nor the rules; checks that each panel shows something, that figures
//! move with the calls, and that each rule is loaded and says what to do.

mod pages;
mod prometheus;
mod runbook;
#[path = "../support/mod.rs"]
mod support;

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use prometheus::{MINUTE, Prometheus, grafana};
use serde_json::Value;
use support::{Node, Sipp, fresh_directory, request, wait_until};

const SIP: &str = "127.0.0.1:15060";
const HTTP: &str = "127.0.0.1:18080";

/// Expressions that rightly have no data on a healthy node with a little traffic. None has a
/// reason to be here: counters begin at 0.
const EMPTY: [&str; 0] = [];

#[test]
fn every_panel_shows_the_calls_of_a_node() {
    let node = Node::start(&configuration(), HTTP);
    let prometheus = Prometheus::start(&[HTTP.to_owned()]);
    prometheus.waits_for("tandem_start_time_seconds", "the first scrape");
    somebody_logs_in(&node);
    calls_are_made();
    prometheus
        .waits_for("sum(tandem_call_results_total) == 25", "all calls ended and were scraped");
    prometheus.waits_for("rate(tandem_talk_seconds_count[10s]) > 0", "a rate of calls");
    let offered = r#"tandem_report_contacts{queue="queue",measure="offered"} == 10"#;
    prometheus.waits_for(offered, "the reports' measures");
    panels_have_data(&prometheus);
    figures_moved(&prometheus);
    rules_are_evaluated(&prometheus);
}

#[test]
fn promtool_accepts_what_is_shipped() {
    promtool(&["check", "rules", "alerts.yml"]);
    promtool(&["check", "config", "prometheus.yml"]);
    promtool(&["test", "rules", "alerts_test.yml"]);
}

fn somebody_logs_in(node: &Node) {
    let body = r#"{"user":"admin","password":"admin"}"#;
    let (status, text) = request(node.http, "POST", "/api/v1/login", None, body).unwrap();
    assert_eq!(status, 200, "{text}");
}

fn calls_are_made() {
    let caller = ["-p", "15061", "-cp", "15889"];
    let _callee = Sipp::start("uas_answer.xml", &["-p", "15070", "-cp", "15890"]);
    let _agents =
        Sipp::start("uas_agent.xml", &["-p", "15080", "-cp", "15891", "-mp", "26000", "-d", "500"]);
    let calls = |scenario: &str, number: &str, load: &[&str]| {
        let arguments = [&[SIP, "-s", number][..], &caller, load].concat();
        Sipp::start(scenario, &arguments).finishes(MINUTE);
    };
    calls("uac_b2bua.xml", "service", &["-r", "10", "-m", "10", "-d", "500"]);
    calls("uac_ivr_dtmf.xml", "ivr", &["-r", "5", "-m", "5"]);
    calls("uac_queue.xml", "queue", &["-r", "5", "-m", "10"]);
}

fn panels_have_data(prometheus: &Prometheus) {
    let expressions = expressions();
    assert!(expressions.len() > 50, "the dashboard was read: {}", expressions.len());
    let asked = expressions.iter().map(|(_, expression)| expression.as_str());
    let unanswered = prometheus.never_answers(asked.filter(|it| !EMPTY.contains(it)).collect());
    let mut empty = Vec::new();
    for (panel, expression) in &expressions {
        if unanswered.contains(&expression.as_str()) {
            empty.push(format!("{panel}: {expression}"));
        }
    }
    assert!(empty.is_empty(), "panels without data:\n{}", empty.join("\n"));
}

/// Data is not enough: a figure that nobody sets is 0 for ever.
fn figures_moved(prometheus: &Prometheus) {
    let moved = [
        r#"tandem_calls_total{direction="inbound"} == 25"#,
        r#"tandem_call_results_total{result="answered"} == 20"#,
        "tandem_answer_seconds_count == 5",
        "tandem_talk_seconds_count == 20",
        r#"tandem_queue_wait_seconds_count{queue="queue"} == 10"#,
        r#"tandem_queue_answered{queue="queue"} == 10"#,
        r#"tandem_report_ratio{queue="queue",measure="service-level"} == 1"#,
        r#"tandem_queue_service_target_seconds{queue="queue"} == 20"#,
        r#"tandem_agents{state="ready"} >= 1"#,
        r#"tandem_sip_requests_total{direction="in",method="INVITE"} >= 25"#,
        r#"tandem_sip_requests_total{direction="out",method="INVITE"} >= 20"#,
        r#"tandem_sip_responses_total{direction="in",class="2xx"} >= 20"#,
        r#"tandem_sip_responses_total{direction="out",class="2xx"} >= 25"#,
        r#"tandem_rtp_packets_total{direction="in"} > 0"#,
        "tandem_media_ports_free > 400",
        "tandem_recorded_bytes_total > 0",
        "tandem_recording_failures_total == 0",
        r#"tandem_proposals_total{result="applied"} > 75"#,
        "tandem_commit_seconds_count > 75",
        "tandem_log_sync_seconds_count > 0",
        "tandem_raft_has_leader == 1",
        "tandem_raft_leader_changes_total >= 1",
        "tandem_raft_applied_index > 75",
        "tandem_disk_free_bytes > 0",
        "tandem_resident_bytes > 1e6",
        "tandem_cpu_seconds > 0",
        r#"tandem_logins_total{result="done"} == 1"#,
        r#"tandem_http_requests_total{route="/api/v1/login"} == 1"#,
    ];
    let still = prometheus.never_answers(moved.to_vec());
    assert!(still.is_empty(), "not so: {still:#?}\n{}", prometheus.all_figures());
}

fn rules_are_evaluated(prometheus: &Prometheus) {
    let rules = || {
        let answer = prometheus.get("/api/v1/rules");
        let groups = answer["data"]["groups"].as_array().cloned().unwrap_or_default();
        let rules = groups.iter().filter_map(|group| group["rules"].as_array().cloned());
        rules.flatten().collect::<Vec<_>>()
    };
    wait_until("every rule is evaluated", MINUTE, || {
        rules().iter().all(|rule| rule["health"] == "ok")
    });
    assert!(rules().len() >= 15, "the rules are loaded");
    for rule in rules() {
        for wanted in ["summary", "description", "action", "runbook_url"] {
            let text = rule["annotations"][wanted].as_str().unwrap_or_default();
            assert!(!text.is_empty(), "{} has no {wanted}", rule["name"]);
        }
        let severity = &rule["labels"]["severity"];
        assert!(severity == "page" || severity == "ticket", "{}: {severity}", rule["name"]);
    }
}

/// Every expression of the dashboard with its panel's title, as Grafana would send it.
fn expressions() -> Vec<(String, String)> {
    let text = fs::read_to_string(grafana().join("dashboard.json")).unwrap();
    let dashboard: Value = serde_json::from_str(&text).unwrap();
    let mut found = Vec::new();
    for panel in dashboard["panels"].as_array().unwrap() {
        for target in panel["targets"].as_array().into_iter().flatten() {
            let expression = target["expr"].as_str().unwrap();
            let expression = expression
                .replace("$__rate_interval", "30s")
                .replace("$node", ".*")
                .replace("$queue", ".*");
            assert!(!expression.contains('$'), "an unknown variable: {expression}");
            found.push((panel["title"].as_str().unwrap().to_owned(), expression));
        }
    }
    found
}

/// The numbers that the scenarios dial, on ports of this test's own.
fn configuration() -> PathBuf {
    let shipped = Path::new(env!("CARGO_MANIFEST_DIR")).join("config");
    let (flows, prompts) = (shipped.join("flows/bench"), shipped.join("prompts"));
    let text = format!(
        r#"
[node]
id = 1
[sip]
udp = ["{SIP}"]
tcp = ["{SIP}"]
[http]
listen = "{HTTP}"
[media]
rtp_port_min = 25000
rtp_port_max = 25999
[flows]
directory = {flows:?}
[prompts]
directory = {prompts:?}
[[trunk]]
name = "exchange"
address = "sip:{SIP}"
prefix = "0"
probe_seconds = 1
[[trunk]]
name = "provider"
address = "sip:{SIP}"
prefix = "1"
user = "nobody"
password = "nobody"
register_seconds = 60
[[number]]
number = "service"
target = "sip:x@127.0.0.1:15070"
[[number]]
number = "ivr"
flow = "ivr"
[[number]]
number = "queue"
queue = "queue"
[[queue]]
id = "queue"
name = "Queue"
wrap_up_seconds = 0
answer = false
record = true
[[channel]]
id = "app"
queue = "queue"
secret = "sixteen bytes or more"
hook = {{ url = "http://{HTTP}/" }}
[[agent_range]]
prefix = "agent"
first = 1
count = 20
digits = 3
queues = ["queue"]
device = "sip:{{id}}@127.0.0.1:15080"
always_ready = true
[[agent]]
id = "admin"
password = "admin"
role = "administrator"
"#
    );
    let file = fresh_directory("monitoring").join("node.toml");
    fs::write(&file, text).unwrap();
    file
}

fn promtool(arguments: &[&str]) {
    let output = Command::new("promtool").current_dir(grafana()).args(arguments).output();
    let output = output.expect("prometheus is installed (make test installs it)");
    let said = [output.stdout, output.stderr].concat();
    assert!(output.status.success(), "{arguments:?}\n{}", String::from_utf8_lossy(&said));
}

#[test]
fn no_panel_has_two_units_on_one_axis() {
    let mut panels: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for (panel, expression) in expressions() {
        panels.entry(panel).or_default().insert(unit_of(&expression));
    }
    let mixed: Vec<_> = panels.iter().filter(|(_, units)| units.len() > 1).collect();
    assert!(mixed.is_empty(), "{mixed:#?}");
}

/// What an expression measures, by the name of its first metric and whether it is a rate.
fn unit_of(expression: &str) -> String {
    let from = expression.find("tandem_").unwrap_or(expression.len());
    let name = expression[from..].split(['{', '[', ')', ' ']).next().unwrap_or_default();
    let of = ["_seconds", "_bytes"].into_iter().find(|unit| name.contains(unit)).unwrap_or("");
    let is_rate = expression.contains("rate(") && !expression.contains("histogram_quantile(");
    format!("{of}{}", if is_rate { " a second" } else { "" })
}
