//! Jobs on three nodes: an import and an inspection outlive their job leader. An import can be cancelled, and holds up nobody.

mod cost;

use std::net::SocketAddr;
use std::process::Command;
use std::time::{Duration, Instant};

use serde_json::{Value, json};

use crate::support::cluster::{Cluster, others};
use crate::support::person::{A_MINUTE, Person};
use crate::support::visitor::to_channel;
use crate::support::{program, request_within, wait_until};

/// The slowest chat message or lookup during an import, in a release build.
const LATENCY_MAX: Duration = Duration::from_millis(50);

#[test]
fn an_import_and_an_inspection_outlive_the_job_leader_and_an_import_is_cancelled() {
    let mut cluster = Cluster::start_with("127.0.36.1", 15, |_, text| {
        text + "\n[[order_type]]\nid = 'repair'\ncounted_in = 'days'\n"
    });
    let leader = cluster.leader();
    let job_leader = others(leader).into_iter().min().unwrap();
    let [sue, ana, admin] =
        ["sue", "ana", "admin"].map(|who| Person::at(cluster.http(leader), who));
    let mut setup = sue.gets("quality/setup");
    setup["rules"] = json!([{ "name": "Rude", "check": "agent-says", "kinds": ["order"], "phrases": ["go away"] }]);
    assert_eq!(sue.tries("PUT", "quality/setup", &setup.to_string()).0, 200);
    let order = json!({ "type": "repair", "text": "It leaks", "answer": "Go away" });
    let answers_rudely = || ana.posts("orders", &order)["number"].to_string();
    sue.sees("quality/findings", "/items/0/contact", answers_rudely());
    let (status, job) = imports(&sue, "background=true&command=first", 0..4_000);
    assert_eq!((status, &job["kind"]), (202, &json!("customer-import")), "{job}");
    let path = format!("jobs/{}", job["id"]);
    wait_until("the import has begun", A_MINUTE, || sue.gets(&path)["done"] != 0);
    // Frozen first, so that it dies with an inspection still to do.
    cluster.nodes[job_leader - 1].freeze();
    let uninspected = answers_rudely();
    cluster.nodes[job_leader - 1].kill();
    assert_eq!(sue.gets(&path)["state"], "running");
    sue.sees("quality/findings", "/items/0/contact", uninspected);
    assert_eq!(sue.gets("quality/findings")["items"].as_array().unwrap().len(), 2);

    // Customers from both ends of the file appear together.
    wait_until("the import is published", A_MINUTE, || finds(&ana, 1));
    assert!(finds(&ana, 3_999));
    assert_eq!(imports(&sue, "command=first", 0..1).1["reason"]["code"], "request-id-reused");
    let (status, again) = imports(&sue, "command=first", 0..4_000);
    assert_eq!((status, &again["added"]), (200, &json!(4_000)), "{again}");
    assert_eq!(sue.gets(&path)["result"]["added"], 4_000);
    assert_eq!(sue.tries("POST", &format!("{path}/cancel"), "").0, 409);

    let (_, second) = imports(&sue, "background=true", 4_000..8_000);
    let (id, path) = (second["id"].to_string(), format!("jobs/{}", second["id"]));
    assert_eq!(ana.tries("POST", &format!("{path}/cancel"), "").0, 404);
    admin.posts(&format!("{path}/cancel"), &json!({}));
    sue.sees(&path, "/state", "cancelled");
    assert!(!finds(&ana, 4_000));
    assert_eq!((ana.tries("GET", &path, "").0, &ana.gets("jobs")["items"]), (404, &json!([])));
    assert_eq!(admin.gets("jobs?limit=1")["next"], id);

    let listed = ctl(cluster.http(leader), &["jobs"]);
    let rows =
        listed.lines().skip(1).take(2).map(|row| row.split_whitespace().skip(1).take(3).collect());
    let states = ["cancelled", "done"].map(|state| vec!["customer-import", "sue", state]);
    assert_eq!(rows.collect::<Vec<Vec<_>>>(), states, "{listed}");
    assert!(ctl(cluster.http(leader), &["jobs", "cancel", &id]).contains("cancelled"));

    cluster.restart(job_leader);
    let returned = Person::at(cluster.http(job_leader), "ana");
    assert_eq!([3_999, 4_000].map(|number| finds(&returned, number)), [true, false]);
    let done = "tandem_jobs{kind=\"customer-import\",state=\"done\"}";
    wait_until("the job leader counts the job", A_MINUTE, || {
        (1..=3).any(|node| cluster.metric(node, done) == Some(1.0))
    });
}

#[test]
fn chats_and_lookups_go_on_during_an_import() {
    slowest_during_an_import(2_000);
}

#[test]
#[ignore = "a benchmark: benches/run import"]
fn a_large_import_delays_nobody_for_long() {
    let slowest = slowest_during_an_import(100_000);
    assert!(slowest < LATENCY_MAX, "{slowest:?}");
}

/// Asserts that chat messages and lookups succeed during an import, and that its steps are short.
fn slowest_during_an_import(count: u32) -> Duration {
    let cluster = Cluster::start_with("127.0.36.2", 15, |_, text| {
        let text = text.replacen("[http]\n", "[http]\ntrusted_proxies = ['127.0.0.0/8']\n", 1);
        text + "\n[[channel]]\nid = 'chat'\nqueue = 'support'\nchat = {}\n"
    });
    let sue = Person::at(cluster.http(1), "sue");
    let agents = [1, 2, 3].map(|node| Person::at(cluster.http(node), "ana"));
    agents.iter().for_each(|ana| ana.sees("conversations/setup", "/channels/0/id", "chat"));
    let (began, mut times) = (Instant::now(), [Vec::new(), Vec::new()]);
    let (status, answer) = std::thread::scope(|scope| {
        let import = scope.spawn(|| imports(&sue, "", 0..count));
        for (round, ana) in (0..).zip(agents.iter().cycle()).take_while(|_| !import.is_finished()) {
            times[0].push(timed(|| writes(ana.at, round)));
            times[1].push(timed(|| ana.gets("customers?number=%2B49305000001")));
            std::thread::sleep(Duration::from_millis(50));
        }
        import.join().unwrap()
    });
    assert_eq!((status, &answer["added"]), (200, &json!(count)), "{answer}");
    println!("{count} customers were imported in {:.1?}", began.elapsed());
    for (what, times) in ["chat message", "customer lookup"].into_iter().zip(&mut times) {
        times.sort();
        let (median, p99) = (times[times.len() / 2], times[times.len() * 99 / 100]);
        let slowest = times[times.len() - 1];
        println!(
            "{what}: p50 {median:.0?}, p99 {p99:.0?}, slowest {slowest:.0?} of {}",
            times.len()
        );
    }
    let steps = "SELECT steps FROM job WHERE kind = 'customer-import'";
    let records = tandem_store::Reader::of_node(&cluster.nodes[0].data).connect().unwrap();
    let steps: u32 = records.query_row(steps, [], |row| row.get(0)).unwrap();
    assert!(steps >= count / 100, "{steps} steps are too few to be short");
    times.into_iter().flatten().max().unwrap()
}

/// Sends a file with the customers of these account numbers.
fn imports(who: &Person, query: &str, numbers: std::ops::Range<u32>) -> (u16, Value) {
    let row = |n| format!("{n},Customer {n} Smith,+49305{n:06},c{n}@shop.example,{n} Lime Road\n");
    let file =
        format!("account,name,phone,email,address\n{}", numbers.map(row).collect::<String>());
    let path = format!("/api/v1/customers/import?{query}");
    let (status, answer) =
        request_within(30 * A_MINUTE, who.at, ("POST", &path), Some(&who.token), &file).unwrap();
    (status, serde_json::from_str(&answer).unwrap())
}

fn finds(who: &Person, account: u32) -> bool {
    who.gets(&format!("customers?linear=true&account={account}"))["items"] != json!([])
}

/// The first message of a new visitor, each from an address of their own.
fn writes(at: SocketAddr, visitor: u32) {
    let from = std::net::Ipv4Addr::from(0x0a00_0000 + visitor);
    let head = format!("Authorization: Visitor {visitor:032}\r\nX-Forwarded-For: {from}");
    let message = json!({ "id": "1", "text": "Where is my parcel?" }).to_string();
    let (status, answer) = to_channel(at, ("POST", "chat/chat"), &head, &message).unwrap();
    assert_eq!(status, 200, "{answer}");
}

fn timed<T>(work: impl FnOnce() -> T) -> Duration {
    let began = Instant::now();
    work();
    began.elapsed()
}

fn ctl(at: SocketAddr, words: &[&str]) -> String {
    let mut command = Command::new(program());
    command.args(["ctl", "--server", &format!("http://{at}")]).args(words);
    let output = command.env("TANDEM_PASSWORD", "admin").output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap()
}
