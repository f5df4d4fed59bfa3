//! What callers leave behind, with real legs: a score when the agent has hung up, and a message that
//! outlives the node that records it.

use std::net::SocketAddr;
use std::time::Duration;

use serde_json::{Value, json};
use tandem_center::Center;
use tandem_media::wav;

use crate::support::cluster::{Cluster, others};
use crate::support::inside::Inside;
use crate::support::line::Line;
use crate::support::side::talks_through_sales;
use crate::support::{download, get, request, wait_until};

const HALF_A_MINUTE: Duration = Duration::from_secs(30);

/// A crash may take so much of what was said, and the node that goes on does not hear the caller for
/// so long.
const LOST_MS_MAX: usize = 3_000;

/// Asks for one digit.
const SURVEY: &str = r#"
start = "pick_up"
[steps.pick_up]
do = "answer"
next = "ask"
[steps.ask]
do = "collect"
prompts = { file = "silence_100ms.wav" }
digits_max = 1
first_digit_ms = 30000
variable = "digit"
next = "keep"
on_failure = "end"
[steps.keep]
do = "rate"
question = "friendliness"
value = "{digit}"
worst = 1
best = 5
next = "end"
on_failure = "end"
[steps.end]
do = "hang_up"
"#;

#[test]
fn the_agent_hangs_up_and_the_customer_presses_five() {
    let (ip, http) = ("127.0.37.9", "127.0.37.9:8080".parse().unwrap());
    let entries = format!(
        "[http]\nlisten = \"{http}\"\n[[number]]\nnumber = \"sales\"\nqueue = \"sales\"\n\
         [[queue]]\nid = \"sales\"\nrecord = true\nafter_flow = \"survey\"\n\
         [[agent]]\nid = \"ana\"\ndevice = \"sip:ana@{ip}:5070\"\nanswers_on = \"phone\"\n\
         always_ready = true\nqueues = [\"sales\"]\n\
         [[agent]]\nid = \"sue\"\npassword = \"sue\"\nrole = \"supervisor\"\n"
    );
    let node = Inside::start(ip, &entries, &[("survey", SURVEY)]);
    let _api = node.serves_http();
    let (call, mut caller, mut ana) = talks_through_sales(&node, 0x11, 0x22);
    ana.line.hangs_up();
    wait_until("the customer is asked", HALF_A_MINUTE, || {
        node.looks_at(|center| center.call(call).is_some_and(|call| call.act().is_some()))
    });
    let ana_is = |center: &Center| center.agents().next().map(|agent| agent.state.name());
    assert_eq!(node.looks_at(ana_is), Some("in wrap-up"));
    caller.line.presses('5');
    caller.line.is_hung_up();

    let token = log_in(http, "sue");
    let mut cdr = Value::Null;
    wait_until("the record is there", HALF_A_MINUTE, || {
        cdr = json(http, "/api/v1/cdrs?where=%7B%22score_at_most%22:5%7D", &token)["items"][0]
            .clone();
        cdr.is_object()
    });
    assert_eq!(
        (&cdr["outcome"], &cdr["scores"]),
        (&json!("answered"), &json!({"friendliness": 5}))
    );
    let segments = cdr["segments"].as_array().unwrap();
    assert_eq!((&segments[1]["kind"], &segments[2]["kind"]), (&json!("talk"), &json!("ivr")));
    let talked = segments[1]["ended"].as_u64().unwrap() - segments[1]["began"].as_u64().unwrap();
    assert_eq!(cdr["talk_ms"], talked, "without what followed");
    let report = json(http, "/api/v1/reports/queues", &token)["items"][0].clone();
    assert_eq!((&report["scores"], &report["score_average"]), (&json!(1), &json!(10.0)));
}

#[test]
fn a_message_is_left_though_its_node_dies_and_is_listed_played_and_handled() {
    let mut cluster = Cluster::start("127.0.37.", 15);
    let leader = cluster.leader();
    let [carrier, other] = others(leader);
    let mut alice = Line::new("127.0.37.200", cluster.sip(carrier));
    let offer = alice.sdp("sendrecv");
    alice.calls("alice", "voicemail", &offer);
    let audio = alice.is_told(200).audio();
    alice.acks("");
    // A key ends the greeting; after the tone it means nothing.
    let records =
        |cluster: &Cluster, node| cluster.metric(node, "tandem_recordings_active") == Some(1.0);
    wait_until("the tone", HALF_A_MINUTE, || {
        alice.presses('1');
        std::thread::sleep(Duration::from_millis(200));
        records(&cluster, carrier)
    });
    let before = 150;
    alice.says(audio, before);
    cluster.nodes[carrier - 1].kill();
    alice.talks_until((audio, 0x10), HALF_A_MINUTE, || {
        [leader, other].iter().any(|node| records(&cluster, *node))
    });
    let after = 100;
    alice.says(audio, after);
    alice.hangs_up();

    let http = cluster.http(other);
    let token = log_in(http, "ana");
    let mut messages = Value::Null;
    let waiting = "/api/v1/messages?waiting=true";
    wait_until("the message is listed", HALF_A_MINUTE, || {
        messages = json(http, waiting, &token)["items"].clone();
        messages.as_array().is_some_and(|messages| !messages.is_empty())
    });
    let message = &messages[0];
    assert_eq!((&message["number"], &message["queue"]), (&json!("alice"), &json!("support")));
    let said_ms = (before + after) as usize * 20;
    assert!(message["length_ms"].as_u64().unwrap() as usize + LOST_MS_MAX >= said_ms, "{message}");
    let waits = "tandem_queue_messages_waiting{queue=\"support\"}";
    wait_until("it is counted", HALF_A_MINUTE, || cluster.metric(leader, waits) == Some(1.0));

    // What was said before is on the disk of the node that died.
    cluster.restart(carrier);
    let id = message["id"].as_str().unwrap();
    let mut file = Vec::new();
    wait_until("the message is whole", HALF_A_MINUTE, || {
        let (status, body) = download(http, id, &token);
        file = body;
        status == 200
    });
    let heard = wav::read(&file).unwrap();
    let kept_ms = heard.channel(0).filter(|sample| *sample != 0).count() / 8;
    assert!(kept_ms + LOST_MS_MAX >= said_ms, "{kept_ms} ms of {said_ms}");

    let handled = format!(r#"{{"id":"h1","command":{{"do":"handle-message","message":"{id}"}}}}"#);
    for node in [other, leader] {
        let answer =
            request(cluster.http(node), "POST", "/api/v1/commands", Some(&token), &handled);
        let (status, body) = answer.unwrap();
        assert!(status == 200 && body.contains("\"is\":\"done\""), "{status} {body}");
        // Whoever dealt with it does not see it again in the list that they ask for next.
        assert_eq!(json(cluster.http(node), waiting, &token)["items"], json!([]));
    }
    wait_until("every node knows", HALF_A_MINUTE, || {
        let items = |node| json(cluster.http(node), waiting, &token)["items"].clone();
        (1..=3).all(|node| items(node) == json!([]) && cluster.metric(node, waits) == Some(0.0))
    });
}

fn log_in(http: SocketAddr, user: &str) -> String {
    let credentials = json!({ "user": user, "password": user }).to_string();
    let (status, answer) = request(http, "POST", "/api/v1/login", None, &credentials).unwrap();
    assert_eq!(status, 200, "{answer}");
    let answer: Value = serde_json::from_str(&answer).unwrap();
    answer["token"].as_str().unwrap().to_owned()
}

fn json(http: SocketAddr, path: &str, token: &str) -> Value {
    let body = get(http, path, Some(token)).map(|(_, body)| body).unwrap_or_default();
    serde_json::from_str(&body).unwrap_or_default()
}
