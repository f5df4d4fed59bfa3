//! Programs of services, and clients that want to be told of a part only.

use serde_json::{Value, json};
use tandem_center::flow::IvrResult;
use tandem_center::{CallId, Seen};
use tandem_http::client::Server;
use tandem_settings::config::types::Secret;

use crate::http::{is_described, refused};
use crate::script::{Desk, Script};

/// The secret of the service `booking`.
const SECRET: &str = "sixteen bytes, no less";

async fn program(script: &Script, more: Value) -> Desk {
    let mut server = Server::new(&script.base()).unwrap();
    server.log_in("booking", &Secret::new(SECRET)).await.unwrap();
    let mut hello = json!({ "type": "hello", "version": 1, "token": server.token().unwrap() });
    hello.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    let mut program = script.connected().await;
    program.sends(hello).await;
    program.receives("welcome").await;
    program
}

/// The caller's keys, as their node reports them.
fn presses(script: &Script, call: CallId, digits: &str) {
    let seq = script.backend.look(|center| center.call(call).unwrap().act().unwrap().seq);
    let result = IvrResult::Digits { digits: digits.to_owned() };
    script.gives(Seen::Ivr { seq, result }.of(call));
}

fn collect(call: &Value) -> Value {
    json!({ "do": "collect", "call": call, "digits_max": 4, "prompts": [{ "text": "Number?" }] })
}

#[tokio::test]
async fn a_program_is_asked_resumes_and_sends_the_caller_on() {
    let script = Script::new();
    let mut booking = program(&script, json!({})).await;
    booking.receives("snapshot").await;
    let mut sue = script.desk("sue").await;
    let id = script.alice_calls("booking");
    let call = json!(id.to_string());
    let asked = booking.happens("asked", json!({ "service": "booking", "ended": null })).await;
    assert_eq!((&asked["call"]["id"], &asked["call"]["called"]), (&call, &json!("booking")));
    booking.does(collect(&call)).await;
    let seen = asked["index"].clone();
    booking.leaves().await;

    // What happened meanwhile follows, and is told to nobody else.
    presses(&script, id, "4711");
    let mut booking = program(&script, json!({ "resume_from": seen })).await;
    let result = json!({ "is": "digits", "digits": "4711" });
    let ended = booking.happens("asked", json!({})).await["ended"].clone();
    assert_eq!(ended["result"], result);
    sue.happens("call-began", json!({})).await;
    sue.is_silent().await;

    // One who comes anew finds what is asked in the snapshot.
    let mut another = program(&script, json!({})).await;
    let snapshot = another.receives("snapshot").await;
    assert_eq!(snapshot["asked"][0]["ended"]["result"], result);
    assert_eq!(snapshot["calls"][0]["legs"], json!([]));

    booking.does(json!({ "do": "enqueue", "call": call, "queue": "sales" })).await;
    booking.happens("released", json!({ "call": call, "has_ended": false })).await;
    sue.happens("call-queued", json!({ "queue": "sales" })).await;
}

#[tokio::test]
async fn a_program_may_what_it_may_and_nothing_of_people() {
    let script = Script::new();
    let mut booking = program(&script, json!({})).await;
    booking.receives("snapshot").await;
    let call = json!(script.alice_calls("booking").to_string());
    let transfer = json!({ "do": "transfer", "call": call, "to": "90171" });
    assert_eq!(booking.is_refused(transfer).await["code"], "wrong-role");
    assert_eq!(booking.is_refused(json!({ "do": "ready" })).await["code"], "wrong-role");
    let nowhere = json!({ "do": "enqueue", "call": call, "queue": "nowhere" });
    assert_eq!(booking.is_refused(nowhere).await["code"], "not-found");
    let other = json!(script.alice_calls("sales").to_string());
    assert_eq!(booking.is_refused(collect(&other)).await["code"], "not-your-call");

    let mut server = Server::new(&script.base()).unwrap();
    server.log_in("booking", &Secret::new(SECRET)).await.unwrap();
    for path in ["/api/v1/queues", "/api/v1/cdrs", "/api/v1/status", "/api/v1/members"] {
        assert_eq!(refused(server.get(path).await)["code"], "wrong-role", "{path}");
    }
    let mut ana = script.desk("ana").await;
    assert_eq!(ana.is_refused(collect(&call)).await["code"], "wrong-role");
    // Nothing of this has changed the call.
    booking.does(collect(&call)).await;
}

#[tokio::test]
async fn every_command_is_taken_by_http_too() {
    let script = Script::new();
    let text = std::fs::read_to_string("docs/cti-schema.json").unwrap();
    let schema: Value = serde_json::from_str(&text).unwrap();
    let mut server = Server::new(&script.base()).unwrap();
    server.log_in("booking", &Secret::new(SECRET)).await.unwrap();
    let sue = script.logged_in("sue").await;
    let mut commands = 0;
    for variant in schema["$defs"]["Do"]["oneOf"].as_array().unwrap() {
        let mut command = json!({});
        let required = variant["required"].as_array().unwrap().iter();
        let names = required.map(|name| name.as_str().unwrap());
        let to = variant["properties"]["to"].is_object().then_some("to");
        for name in names.chain(to) {
            let of = &variant["properties"][name];
            command[name] = match (name, of["const"].as_str(), of["type"].as_str()) {
                (_, Some(word), _) => json!(word),
                ("call", ..) => json!("0000000000000001"),
                ("to", ..) => json!("1"),
                ("mode", ..) => json!("listen"),
                (_, _, Some("string")) => json!("1"),
                (_, _, Some("array")) => json!([{ "text": "1" }]),
                (_, _, Some("object")) => json!({}),
                (_, _, _) => json!(1),
            };
        }
        // Whoever may give it hears what the state says of it, not that there is no such command.
        for who in [&sue, &server] {
            let id = format!("c{commands}");
            let frame = json!({ "id": id, "command": command });
            let code = match who.post::<Value>("/api/v1/commands", &frame).await {
                Ok(reply) => {
                    is_described("/api/v1/commands", "post", "200", &reply);
                    continue;
                }
                Err(error) => refused(Err(error))["code"].as_str().unwrap().to_owned(),
            };
            let known = [
                "not-found",
                "wrong-role",
                "wrong-state",
                "not-signed-in",
                "not-your-call",
                "cannot-dial",
                "not-allowed",
            ];
            assert!(known.contains(&&*code), "{command}: {code}");
        }
        commands += 1;
    }
    assert!(commands >= 33, "{commands}");
}

#[tokio::test]
async fn a_supervisor_is_told_of_a_team_and_then_of_a_queue() {
    let script = Script::new();
    let subscribe = json!({ "subscribe": { "agents": ["ana"] } });
    let (mut sue, _) = script.hello("sue", subscribe).await;
    let snapshot = sue.receives("snapshot").await;
    assert_eq!(snapshot["agents"].as_array().unwrap().len(), 1);
    assert_eq!(snapshot["queues"], json!([]));
    let mut ben = script.ready_desk("ben").await;
    let mut ana = script.ready_desk("ana").await;
    let seen = sue.happens("agent-state", json!({ "agent": "ana", "state": "not-ready" })).await;
    sue.leaves().await;

    // Resuming, the same is told as to one who was there.
    let resume = json!({ "subscribe": { "agents": ["ana"] }, "resume_from": seen["index"] });
    let (mut sue, _) = script.hello("sue", resume).await;
    sue.happens("agent-state", json!({ "agent": "ana", "state": "ready" })).await;
    sue.is_silent().await;

    sue.sends(json!({ "type": "subscribe", "queues": ["sales"] })).await;
    let snapshot = sue.receives("snapshot").await;
    assert_eq!(snapshot["agents"], json!([]));
    assert_eq!(snapshot["queues"][0]["id"], "sales");
    ana.does(json!({ "do": "not-ready", "reason": "lunch" })).await;
    sue.happens("queue-changed", json!({ "ready": 1 })).await;
    ben.does(json!({ "do": "not-ready", "reason": "lunch" })).await;
    sue.happens("queue-changed", json!({ "ready": 0 })).await;
    let call = json!(script.alice_calls("sales").to_string());
    sue.happens("call-queued", json!({ "call": call })).await;
}

#[tokio::test]
async fn who_subscribes_to_others_than_may_be_seen_is_refused() {
    let script = Script::new();
    let mut ana = script.desk("ana").await;
    for (to, code) in [
        (json!({ "agents": ["ben"] }), "wrong-role"),
        (json!({ "teams": ["sales"] }), "wrong-role"),
        (json!({ "queues": ["sales"] }), "wrong-role"),
        (json!({ "calls": ["x"] }), "bad-request"),
    ] {
        let mut frame = json!({ "type": "subscribe" });
        frame.as_object_mut().unwrap().extend(to.as_object().unwrap().clone());
        ana.sends(frame).await;
        assert_eq!(ana.receives("error").await["error"]["code"], code, "{to}");
    }
    ana.sends(json!({ "type": "subscribe", "agents": ["ana"] })).await;
    assert_eq!(ana.receives("snapshot").await["agents"][0]["id"], "ana");
    let mut sue = script.desk("sue").await;
    sue.sends(json!({ "type": "subscribe", "queues": ["nowhere"] })).await;
    assert_eq!(sue.receives("error").await["error"]["code"], "not-found");
}
