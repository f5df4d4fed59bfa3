//! The demonstration as a newcomer sees it: a customer calls soon after Ana is ready, speaks, and goes on speaking
//! when the node of the call dies. Nothing is left of it. The campaigns of the shop and of the solutions run.

use std::fs;
use std::io::{BufRead as _, BufReader};
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};
use tandem_client::protocol::{Do, EventView};
use tandem_client::{Client, News, Options};
use tokio::time::timeout;

use crate::support::line::Line;
use crate::support::person::{A_MINUTE, Person};
use crate::support::softphone::Softphone;
use crate::support::{
    fresh_directory, get, get_bytes, program, request, request_within, wait_until,
};

const ANSWERS: &str = "reports/campaigns/answers?campaign=1";
const IP: &str = "127.0.213.1";

/// From the last line that it prints until a customer calls, at most: what people wait for.
const RINGS_WITHIN: Duration = Duration::from_secs(30);

#[tokio::test(flavor = "multi_thread")]
async fn a_customer_calls_and_speaks_on_when_a_node_dies() {
    let folder = fresh_directory("demo");
    let mut demo = Demo::starts_in(&folder, &["--cluster"]);
    let says = BufReader::new(demo.0.stdout.take().unwrap()).lines().map_while(Result::ok);
    let says: Vec<String> = says.take(5).collect();
    let desk = says.iter().find_map(|line| line.split_once("http://")).expect("where the desk is");
    let desk: SocketAddr = desk.1.trim().parse().unwrap();
    let begun = Instant::now();
    assert!(get(desk, "/api/v1/demo", None).unwrap().1.contains("\"simulated\":true"));

    let sip = address(5060);
    let phone = Softphone::of_agent("ana", "127.0.213.9", sip, 0.0);
    let servers = [desk.to_string()];
    let options = Options { sign_in: Some(true), ..Options::new(&[&servers[0]], "ana", "ana") };
    let (ana, mut news) = Client::start(options);
    let admin = log_in(desk, "admin");
    wait_until("her phone has registered", A_MINUTE, || {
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
    wait_until("the node has ended", A_MINUTE, || {
        let nodes = get(desk, "/api/v1/nodes", Some(&admin));
        nodes.ok().is_none_or(|(_, nodes)| nodes.contains("\"up\":false"))
    });
    phone.hears_a_voice();
    assert!(!phone.has_ended_a_call(), "the call went on");

    wait_until("a colleague has answered a chat and closed it", A_MINUTE * 2, || {
        let closed = get(desk, "/api/v1/conversations?list=closed", Some(&admin));
        let closed = closed.ok().and_then(|(_, body)| serde_json::from_str::<Value>(&body).ok());
        // The bot's chats are in the list too, and may all be newer.
        let chats = closed.as_ref().and_then(|closed| closed["items"].as_array());
        chats.is_some_and(|chats| chats.iter().any(|chat| chat["first_answered"].is_i64()))
    });
    the_shop_sells_and_gets_more_leads(&Person::at(desk, "sue"));
    only_every_fifth_chat_lacks_its_greeting(&Person::at(desk, "sue"));
    has_samples(&Person::at(desk, "sue"), &[]);
    is_filled(&Person::at(desk, "admin"), "backups", "/items");
    let alarms = get(desk, "/api/v1/alarms", Some(&admin)).unwrap();
    assert!(
        alarms.0 == 200 && !alarms.1.contains("records-"),
        "the nodes' rows differ: {alarms:?}"
    );

    kill_process(Pid::from_child(&demo.0), Signal::INT).unwrap();
    wait_until("the demonstration has ended", A_MINUTE, || demo.0.try_wait().unwrap().is_some());
    let left: Vec<_> = fs::read_dir(&folder).unwrap().collect();
    assert!(left.is_empty(), "{left:?}");
    assert!(get(desk, "/healthz", None).is_err(), "no node is left");
}

/// The lists that every demo fills by itself, each with the module that shows it.
const LISTS: [(&str, &str, &str); 16] = [
    ("", "cdrs", "/items"),
    ("", "customers", "/items"),
    ("", "reports/saved", ""),
    ("", "prompts", "/items"),
    ("", "configuration/revisions", "/items"),
    ("campaigns", "campaigns", "/items"),
    ("campaigns", "campaigns/do-not-call", "/items"),
    ("sales", "sales/orders", "/items"),
    ("sales", "sales/products", "/products"),
    ("orders", "orders?tray=inbox", "/items"),
    ("knowledge", "articles", "/items"),
    ("knowledge", "knowledge/feedback", "/items"),
    ("learning", "learning", "/courses"),
    ("learning", "learning", "/to_mark"),
    ("quality", "quality/reviews?state=appealed", "/items"),
    ("shifts", "shifts", "/shifts"),
];

/// No page is empty unless its module is hidden, and every sample review has a recording with sound.
fn has_samples(sue: &Person, hidden: &[&str]) {
    let admin = Person::at(sue.at, "admin");
    assert_eq!(admin.gets("branding")["hidden_modules"], json!(hidden));
    for (_, path, list) in LISTS.iter().filter(|(module, ..)| !hidden.contains(module)) {
        is_filled(&admin, path, list);
    }
    let objects = admin.gets("configuration/objects");
    let kinds = objects["kinds"].as_object().unwrap().iter();
    let empty = kinds.filter(|(_, of_kind)| of_kind[0].is_null()).map(|(kind, _)| kind.as_str());
    let mut expected = vec!["identity_provider", "second_factor", "web_origin"];
    expected.extend(["order_type", "unit"].into_iter().filter(|_| hidden.contains(&"orders")));
    expected.sort_unstable();
    assert_eq!(Vec::from_iter(empty), expected);

    for number in 1..=12 {
        let review = sue.gets(&format!("quality/reviews/{number}"));
        let call = review["review"]["contact"].as_str().unwrap();
        assert!(sue.gets(&format!("quality/contacts/call/{call}"))["recorded_from"].is_i64());
        let (status, wav) = get_bytes(sue.at, &format!("/api/v1/recordings/{call}"), &sue.token);
        assert_eq!(status, 200, "the recording of review {number}");
        let audio = tandem_media::wav::read(&wav).unwrap();
        assert!(audio.frames() > 10 * audio.rate_hz() as usize, "{}", audio.frames());
        let speaks = |side| audio.channel(side).any(|sample| sample > 4_000);
        assert!(speaks(0) && speaks(1), "a side of review {number} is silent");
    }
}

fn is_filled(person: &Person, path: &str, list: &str) {
    wait_until(&format!("{path} has something in {list}"), A_MINUTE, || {
        person.gets(path).pointer(&format!("{list}/0")).is_some()
    });
}

fn only_every_fifth_chat_lacks_its_greeting(sue: &Person) {
    let rules = sue.gets("quality/setup")["rules"].take();
    let rule = rules.as_array().unwrap().iter().find(|rule| rule["check"] == "no-greeting");
    let trial = sue.posts("quality/trials", rule.unwrap());
    assert_ne!(trial["tried"], 0);
    for example in trial["examples"].as_array().unwrap() {
        assert!(example["contact"].as_str().unwrap().ends_with(['0', '5']), "{example}");
    }
}

fn the_shop_sells_and_gets_more_leads(sue: &Person) {
    sue.sees("campaigns/2", "/lists/0/leads/waiting", 100);
    // The newest list is nearly empty from the start.
    sue.posts(
        "campaigns/2/lists?name=Short",
        &json!({ "leads": [{ "phones": ["+13125550141"] }] }),
    );
    sue.sees("campaigns/2", "/lists/2/name", "Simulated leads 2");
    has(sue, "reports/campaigns?campaign=1&by=result", "/groups", ("key", "sale"));
}

fn address(port: u16) -> SocketAddr {
    SocketAddr::new(IP.parse().unwrap(), port)
}

/// A demonstration and its temporary directory. It ends when this is dropped.
struct Demo(Child, PathBuf);

impl Demo {
    fn starts_in(folder: &Path, options: &[&str]) -> Self {
        let mut run = Command::new(program());
        run.args(["run", "--demo", "--at", IP])
            .args(options)
            .env("TMPDIR", folder)
            .env("HOME", folder);
        if std::env::var_os("TANDEM_LONG").is_none() {
            // Four days always include a whole working day. The crate's own test writes all of them.
            run.env("TANDEM_DEMO_DAYS", "4");
        }
        Self(run.stdin(Stdio::null()).stdout(Stdio::piped()).spawn().unwrap(), folder.into())
    }

    /// Also returns the supervisor. The first line is printed when the history has been written and the node is ready.
    fn of_solution(solution: &str) -> (Self, Person) {
        let mut demo = Self::starts_in(&fresh_directory(solution), &["--solution", solution]);
        let mut first = String::new();
        BufReader::new(demo.0.stdout.as_mut().unwrap()).read_line(&mut first).unwrap();
        assert!(!first.is_empty(), "the demonstration has ended");
        (demo, Person::at(address(8080), "sue"))
    }
}

impl Drop for Demo {
    fn drop(&mut self) {
        // It deletes its logs when it ends.
        if std::thread::panicking() {
            let mut tail = Command::new("sh");
            let _shown = tail.args(["-c", "tail -n 40 */*.log >&2"]).current_dir(&self.1).status();
        }
        if matches!(self.0.try_wait(), Ok(None)) {
            let _ended = kill_process(Pid::from_child(&self.0), Signal::INT);
            let _ended = self.0.wait();
        }
    }
}

/// Waits until a list in the answer has an item with this text under this key, and returns the item.
fn has(sue: &Person, path: &str, list: &str, (key, text): (&str, &str)) -> Value {
    let mut found = None;
    wait_until(&format!("{path} has {text} in {list}"), A_MINUTE * 2, || {
        let answer = sue.tries("GET", path, "").1;
        let items = answer.pointer(list).and_then(Value::as_array);
        found = items.and_then(|items| items.iter().find(|item| item[key] == text).cloned());
        std::thread::sleep(Duration::from_millis(if found.is_some() { 0 } else { 500 }));
        found.is_some()
    });
    found.unwrap()
}

#[test]
fn telesales_calls_champions_and_lost_callers_and_sells() {
    let (_demo, sue) = Demo::of_solution("telesales");
    sue.sees("campaigns/2", "/state", "running");
    assert_eq!(gives_up(&sue, "+442079460101").0, 5, "a champion goes first");
    // An agent may pick up before the caller has hung up.
    let mut strangers = (10..30).map(|last| format!("+131255501{last}"));
    let lost = strangers.find(|number| gives_up(&sue, number) == (json!(0), json!("abandoned")));
    has(&sue, "campaigns/2/lists/2/leads", "/items", ("phone", &lost.unwrap()));
    has(&sue, "campaigns/1/lists/1/leads", "/items", ("phone", "+442079460101"));
    let sold = has(&sue, "reports/campaigns?campaign=1&by=result", "/groups", ("key", "sale"));
    assert!(sold["amount"].as_i64() >= Some(3_990), "{sold}");
    assert!(sue.gets("sales/orders")["items"][0]["call"].is_string());
    has_samples(&sue, &["orders"]);
}

#[test]
fn the_utility_gets_promises_to_pay_and_passes_its_audit() {
    let (_demo, sue) = Demo::of_solution("utility");
    has(&sue, ANSWERS, "/questions/0/answers", ("answer", "Will pay"));
    has_samples(&sue, &["sales", "knowledge", "learning"]);
    let admin = Person::at(sue.at, "admin");
    let path = ("GET", "/api/v1/audit");
    let (_, audit) = request_within(A_MINUTE * 2, admin.at, path, Some(&admin.token), "").unwrap();
    assert!(audit.contains(r#""good":true"#) && audit.contains("older than the log"), "{audit}");
}

#[test]
fn the_hotline_gets_scores() {
    let (_demo, sue) = Demo::of_solution("hotline");
    // The first enquiries, which are answered at once.
    for customer in ["06", "07", "15", "01"] {
        let phone = format!("+86140000001{customer}");
        has(&sue, "campaigns/1/lists/1/leads", "/items", ("phone", &phone));
    }
    has(&sue, ANSWERS, "/questions", ("question", "score"));
    has_samples(&sue, &["sales"]);
}

#[test]
fn the_toll_service_has_samples() {
    let (_demo, sue) = Demo::of_solution("etc");
    has_samples(&sue, &["sales", "campaigns"]);
}

#[test]
fn the_driver_service_has_samples() {
    let (_demo, sue) = Demo::of_solution("car");
    has_samples(&sue, &["sales", "campaigns", "orders", "knowledge", "learning"]);
}

/// Calls the order line, and hangs up in its queue. Returns the call's priority and outcome.
fn gives_up(sue: &Person, from: &str) -> (Value, Value) {
    let mut line = Line::new("127.0.0.1", address(5060));
    let offer = line.sdp("sendrecv");
    line.calls(from, "1000", &offer);
    let answer = line.repeats_until(&[200], A_MINUTE);
    line.goes_on(&answer);
    line.acks("");
    let find = |path: &str, is_it: &dyn Fn(&Value) -> bool| {
        let mut found = None;
        wait_until(path, A_MINUTE, || {
            found =
                sue.gets(path)["items"].as_array().unwrap().iter().find(|of| is_it(of)).cloned();
            found.is_some()
        });
        found.unwrap()
    };
    let call =
        find("calls", &|call| call["caller"]["number"] == from && call["queue"] == "service");
    line.hangs_up();
    let record = find("cdrs", &|record| record["call"] == call["id"]);
    (call["priority"].clone(), record["outcome"].clone())
}

#[test]
fn the_follow_up_survey_meets_every_kind_of_customer() {
    let (_demo, sue) = &Demo::of_solution("follow-up");
    let results = "reports/campaigns?campaign=1&by";
    for outcome in ["reached", "message-left", "hung-up", "no-answer", "busy", "invalid-number"] {
        has(sue, &format!("{results}=outcome"), "/groups", ("key", outcome));
    }
    sue.sees("campaigns/do-not-call/+12125550124", "/phone", "+12125550124");
    let service = has(sue, ANSWERS, "/questions", ("question", "service"));
    let given = service["answers"].as_array().unwrap();
    assert!(given.iter().any(|given| given["answer"] == "Good"), "{service}");
    // An agent has talked with a customer who found the service poor.
    has(sue, &format!("{results}=result"), "/groups", ("key", "answered"));
    wait_until("somebody who was not reached gets a notice", A_MINUTE, || {
        sue.gets("campaigns/1/unreached-notice")["counts"]["sent"].as_i64() >= Some(1)
    });
    has_samples(sue, &["sales", "orders", "knowledge", "learning"]);
}

/// The token of somebody whose password is their name.
fn log_in(desk: SocketAddr, user: &str) -> String {
    let body = format!(r#"{{"user":"{user}","password":"{user}"}}"#);
    let answer = request(desk, "POST", "/api/v1/login", None, &body).unwrap().1;
    let answer: Value = serde_json::from_str(&answer).unwrap();
    answer["token"].as_str().unwrap().to_owned()
}
