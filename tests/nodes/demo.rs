//! The demonstration as a newcomer sees it: a customer calls soon after Ana is ready, speaks, and goes on speaking
//! when the node of the call dies. Nothing is left of it.

use std::fs;
use std::io::{BufRead as _, BufReader};
use std::net::SocketAddr;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;
use tandem_client::protocol::{Do, EventView};
use tandem_client::{Client, News, Options};
use tokio::time::timeout;

use crate::support::person::A_MINUTE;
use crate::support::softphone::Softphone;
use crate::support::{fresh_directory, get, program, request, wait_until};

/// From the last line that it prints until a customer calls, at most: what people wait for.
const RINGS_WITHIN: Duration = Duration::from_secs(30);

#[tokio::test(flavor = "multi_thread")]
async fn a_customer_calls_and_speaks_on_when_a_node_dies() {
    let folder = fresh_directory("demo");
    let mut demo = Command::new(program())
        .args(["run", "--demo", "--cluster", "--at", "127.0.213.1"])
        .env("TMPDIR", &folder)
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    let says = BufReader::new(demo.stdout.take().unwrap()).lines().map_while(Result::ok);
    let says: Vec<String> = says.take(5).collect();
    let desk = says.iter().find_map(|line| line.split_once("http://")).expect("where the desk is");
    let desk: SocketAddr = desk.1.trim().parse().unwrap();
    let begun = Instant::now();
    assert!(get(desk, "/api/v1/demo", None).unwrap().1.contains("\"simulated\":true"));

    let sip = "127.0.213.1:5060".parse().unwrap();
    let phone = Softphone::of_agent("ana", "127.0.213.9", sip, 0.0);
    let servers = [desk.to_string()];
    let options = Options { sign_in: Some(true), ..Options::new(&[&servers[0]], "ana", "ana") };
    let (ana, mut news) = Client::start(options);
    let admin = log_in(desk, "admin");
    wait_until("her phone has registered", Duration::from_secs(10), || {
        get(desk, "/api/v1/registrations", Some(&admin)).unwrap().1.contains("ana")
    });
    ana.command(Do::Ready { agent: None }).await.unwrap();
    let caller = timeout(RINGS_WITHIN, async {
        loop {
            let Some(News::Events(events)) = news.next().await else { continue };
            for event in events.events {
                if let EventView::Established { agent, call, .. } = event
                    && agent == "ana"
                {
                    return call.caller.name;
                }
            }
        }
    });
    let caller = caller.await.expect("a customer calls in time").unwrap();
    assert!(caller.ends_with("(simulated)"), "{caller}");
    eprintln!("talks {:?} after the demonstration has begun", begun.elapsed());
    phone.hears_a_voice();

    let token = log_in(desk, "ana");
    let (status, lost) = request(desk, "POST", "/api/v1/demo/lost-node", Some(&token), "").unwrap();
    assert_eq!(status, 200, "{lost}");
    phone.hears_a_voice();
    assert!(!phone.has_ended_a_call(), "the call went on");

    wait_until("a colleague has answered a chat and closed it", A_MINUTE * 2, || {
        let closed = get(desk, "/api/v1/conversations?list=closed", Some(&admin));
        let closed = closed.ok().and_then(|(_, body)| serde_json::from_str::<Value>(&body).ok());
        closed.is_some_and(|closed| closed["items"][0]["first_answered"].is_i64())
    });
    let alarms = get(desk, "/api/v1/alarms", Some(&admin)).unwrap();
    assert!(
        alarms.0 == 200 && !alarms.1.contains("records-"),
        "the nodes' rows differ: {alarms:?}"
    );

    kill_process(Pid::from_child(&demo), Signal::INT).unwrap();
    wait_until("the demonstration has ended", Duration::from_secs(10), || {
        demo.try_wait().unwrap().is_some()
    });
    let left: Vec<_> = fs::read_dir(&folder).unwrap().collect();
    assert!(left.is_empty(), "{left:?}");
    assert!(get(desk, "/healthz", None).is_err(), "no node is left");
}

/// The token of somebody whose password is their name.
fn log_in(desk: SocketAddr, user: &str) -> String {
    let body = format!(r#"{{"user":"{user}","password":"{user}"}}"#);
    let answer = request(desk, "POST", "/api/v1/login", None, &body).unwrap().1;
    let answer: Value = serde_json::from_str(&answer).unwrap();
    answer["token"].as_str().unwrap().to_owned()
}
