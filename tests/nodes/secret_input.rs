//! A PIN is entered at real nodes. It reaches the web service, and is in no answer of the API and no file.

use std::fs;
use std::io::{BufRead as _, BufReader, Write as _};
use std::net::{TcpListener, TcpStream};
use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::support::cluster::{Cluster, others};
use crate::support::line::Line;
use crate::support::person::{A_MINUTE, Person};
use crate::support::visitor::Visitor;
use crate::support::{fresh_directory, get_bytes, wait_until};

/// Long, so that no time or id has them by chance. The card is no secret, and proves that the search works.
const CARD: &str = "5082461937";
const PIN: &str = "7391640285";

const PAYMENT_CARD: &str = "4111111111111111";

const FLOW: &str = r#"
start = "pick_up"
[steps]
pick_up = { do = "answer", next = "card" }
card = { do = "collect", prompts = ["Card?"], variable = "card", digits_max = 10, first_digit_ms = 60000, between_digits_ms = 60000, next = "find", on_failure = "bye" }
find = { do = "http", url = "http://BANK/{card}", timeout_ms = 30000, on_ok = "found", on_error = "bye" }
found = { do = "play", prompts = { file = "silence_100ms.wav" }, next = "pin" }
pin = { do = "collect", secret_input = true, prompts = ["PIN?"], variable = "pin", digits_max = 10, first_digit_ms = 60000, next = "copy", on_failure = "bye" }
copy = { do = "set", variables = { both = "{card}-{pin}" }, next = "check" }
check = { do = "http", url = "http://BANK/{both}", timeout_ms = 30000, on_ok = "bye", on_error = "bye" }
bye = { do = "hang_up" }
"#;

#[test]
fn a_pin_reaches_its_web_service_across_a_failover_and_nothing_else() {
    let bank = TcpListener::bind("127.0.0.1:0").unwrap();
    bank.set_nonblocking(true).unwrap();
    let flow = FLOW.replace("BANK", &bank.local_addr().unwrap().to_string());
    let mut cluster = cluster("127.0.54.1", &flow, "old");
    let (leader, both) = (cluster.leader(), format!("{CARD}-{PIN}"));
    let ([carrier, _], admin) = (others(leader), Person::at(cluster.http(leader), "admin"));

    // The chat's flow does not say that its PIN is secret.
    let mut visitor = Visitor::new("bank", (1..=3).map(|node| cluster.http(node)).collect());
    let chat = visitor.writes(&format!("My balance, I paid with {PAYMENT_CARD}"));
    visitor.is_told("Card?");
    visitor.writes(CARD);
    respond(request_for(&bank, CARD), 200);
    visitor.is_told("PIN?");
    visitor.writes(PIN);
    respond(request_for(&bank, &both), 500);
    let mut shown = Value::Null;
    wait_until("a node has the PIN's message", A_MINUTE, || {
        shown = visitor.asks("GET", "", "")["messages"][4].clone();
        !shown.is_null()
    });
    assert_eq!(shown["text"], "••••");

    let mut caller = Line::new("127.0.0.201", cluster.sip(carrier));
    let offer = caller.sdp("sendrecv");
    caller.calls("alice", "bank", &offer);
    caller.is_told(200);
    caller.acks("");
    // The PIN is typed ahead, and interrupts the prompt before its question.
    CARD.chars().chain(PIN.chars()).for_each(|key| caller.presses(key));
    respond(request_for(&bank, CARD), 200);
    let _unanswered = request_for(&bank, &both);
    admin.sees("calls", "/items/0/variables/both", "••••");
    let call = admin.gets("calls")["items"][0]["id"].as_str().unwrap().to_owned();
    cluster.nodes[carrier - 1].kill();
    caller.is_told_another_address();
    let answer = caller.sdp("sendrecv");
    caller.answers(200, "", &answer);
    caller.is_acked();
    let _repeated = request_for(&bank, &both);
    caller.hangs_up();
    admin.sees("cdrs", "/items/0/variables/pin", "••••");

    let answers = all_answers(&admin, &call, chat);
    assert!(answers.contains(CARD) && !answers.contains(PIN) && !answers.contains("~secret~"));
    let warnings = admin.gets("configuration/warnings").to_string();
    assert!(warnings.contains("step pin of flow old seems"), "{warnings}");
    assert!(!warnings.contains("flow bank seems"), "{warnings}");
    for node in &mut cluster.nodes {
        if !node.has_ended() {
            node.kill();
        }
        assert!(files_with(&node.data, CARD).len() > 1, "the log and the records have the card");
        for secret in [PIN, PAYMENT_CARD] {
            assert_eq!(files_with(&node.data, secret), Vec::<PathBuf>::new());
        }
        assert!(!node.log_text().contains(PIN));
    }
}

#[test]
fn an_unmarked_pin_is_compared_with_the_one_that_a_service_returns_and_neither_is_stored() {
    let bank = TcpListener::bind("127.0.0.1:0").unwrap();
    bank.set_nonblocking(true).unwrap();
    let flow = r#"
        start = "pick_up"
        [steps]
        pick_up = { do = "answer", next = "pin" }
        pin = { do = "collect", prompts = ["PIN?"], variable = "pin", digits_max = 10, first_digit_ms = 60000, between_digits_ms = 60000, next = "fetch", on_failure = "bye" }
        fetch = { do = "http", url = "http://BANK/fetch", save = { known = "/code" }, timeout_ms = 30000, on_ok = "check", on_error = "bye" }
        check = { do = "branch", cases = [{ variable = "pin", equals = "{known}", next = "right" }], otherwise = "wrong" }
        right = { do = "http", url = "http://BANK/right", timeout_ms = 30000, on_ok = "bye", on_error = "bye" }
        wrong = { do = "http", url = "http://BANK/wrong", timeout_ms = 30000, on_ok = "bye", on_error = "bye" }
        bye = { do = "hang_up" }
    "#;
    let flow = flow.replace("BANK", &bank.local_addr().unwrap().to_string());
    let mut cluster = cluster("127.0.54.11", &flow, "bank");
    Person::at(cluster.http(1), "admin").sees("status", "/agreed", tandem_center::version::NEWEST);
    let goes = |way: &str| {
        let body = format!(r#"{{"code":"{PIN}"}}"#);
        let head = format!("Content-Length: {}\r\nConnection: close", body.len());
        write!(request_for(&bank, "fetch"), "HTTP/1.1 200 OK\r\n{head}\r\n\r\n{body}").unwrap();
        respond(request_for(&bank, way), 200);
    };
    for (typed, way) in [(PIN, "right"), (CARD, "wrong")] {
        let mut visitor = Visitor::new("bank", vec![cluster.http(1)]);
        visitor.writes("My balance");
        visitor.is_told("PIN?");
        visitor.writes(typed);
        goes(way);

        let mut caller = Line::new("127.0.0.201", cluster.sip(1));
        let offer = caller.sdp("sendrecv");
        caller.calls("alice", "bank", &offer);
        caller.is_told(200);
        caller.acks("");
        typed.chars().for_each(|key| caller.presses(key));
        goes(way);
        caller.is_hung_up();
    }
    for node in &mut cluster.nodes {
        node.kill();
        assert!(!files_with(&node.data, "alice").is_empty(), "the search finds what is stored");
        assert_eq!([PIN, CARD].map(|typed| files_with(&node.data, typed).len()), [0, 0]);
    }
}

/// Calls run `flow` under the name `bank`. Chats run `chat_flow`: `bank`, or `old`, which marks no step as secret.
pub(crate) fn cluster(address: &str, flow: &str, chat_flow: &str) -> Cluster {
    let unmarked = flow.replace("secret_input = true,", "");
    let flows = fresh_directory("flows");
    for (name, text) in
        tandem_node::flows::BUILT_IN.into_iter().chain([("bank", flow), ("old", &*unmarked)])
    {
        fs::write(flows.join(format!("{name}.toml")), text).unwrap();
    }
    let cluster = Cluster::start_with(address, 15, |_, text| {
        text.replace("[flows]\n", &format!("[flows]\ndirectory = {flows:?}\n# "))
            + &format!(
                "\n[takeover]\nmode = \"reinvite\"\n\
                 [[number]]\nnumber = \"bank\"\nflow = \"bank\"\n\
                 [[channel]]\nid = \"bank\"\nqueue = \"sales\"\nflow = \"{chat_flow}\"\nchat = {{}}\n"
            )
    });
    wait_until("each node may act", A_MINUTE, || {
        (1..=3).all(|node| cluster.metric(node, "tandem_lease_held") == Some(1.0))
    });
    cluster
}

/// Waits for the next request, which must have this path.
fn request_for(bank: &TcpListener, path: &str) -> TcpStream {
    let mut accepted = None;
    wait_until(&format!("the bank is asked for {path}"), A_MINUTE, || {
        accepted = bank.accept().ok();
        accepted.is_some()
    });
    let (stream, _) = accepted.unwrap();
    let lines = BufReader::new(&stream).lines().map(Result::unwrap);
    let head: Vec<_> = lines.take_while(|line| !line.is_empty()).collect();
    assert_eq!(head[0], format!("GET /{path} HTTP/1.1"));
    stream
}

fn respond(mut stream: TcpStream, status: u16) {
    write!(stream, "HTTP/1.1 {status} X\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")
        .unwrap();
}

/// What every documented GET route answers, about this call and conversation where it takes one.
pub(crate) fn all_answers(admin: &Person, call: &str, chat: i64) -> String {
    let api: Value = serde_json::from_str(include_str!("../../docs/openapi.json")).unwrap();
    let routes = api["paths"].as_object().unwrap().iter().filter(|(_, of)| of["get"].is_object());
    routes
        .map(|(path, _)| path.replace("{id}", call).replace("{conversation}", &chat.to_string()))
        .filter(|path| !path.contains('{') && !path.contains("backup"))
        .map(|path| {
            String::from_utf8_lossy(&get_bytes(admin.at, &path, &admin.token).1).into_owned()
        })
        .collect()
}

pub(crate) fn files_with(path: &Path, text: &str) -> Vec<PathBuf> {
    if let Ok(entries) = fs::read_dir(path) {
        return entries.flat_map(|entry| files_with(&entry.unwrap().path(), text)).collect();
    }
    let is_found =
        path.is_file() && String::from_utf8_lossy(&fs::read(path).unwrap()).contains(text);
    Vec::from_iter(is_found.then(|| path.to_owned()))
}
