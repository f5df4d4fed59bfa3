//! HTTP requests: who may ask what, and what is answered, checked against the published
//! description.

use jsonschema::Validator;
use reqwest::StatusCode;
use serde_json::{Value, json};
use tandem_center::{Command, Directory};
use tandem_http::backend::server_backend::Readiness;
use tandem_http::client::{ClientError, Server};
use tandem_media::wav;
use tandem_protocol::token::Claims;
use tandem_protocol::words::Role;
use tandem_settings::config::types::Secret;

use crate::script::Script;

fn description() -> Value {
    serde_json::from_str(&std::fs::read_to_string("docs/openapi.json").unwrap()).unwrap()
}

/// Whether `body` is what the description says of a success, or of an error.
pub(crate) fn is_described(path: &str, method: &str, status: &str, body: &Value) {
    let description = description();
    let pointer = format!(
        "/paths/{}/{method}/responses/{status}/content/application~1json/schema",
        path.replace('/', "~1")
    );
    let schema = description.pointer(&pointer).unwrap_or_else(|| panic!("{pointer}"));
    let schema = json!({ "$ref": schema["$ref"], "components": description["components"] });
    let validator: Validator = jsonschema::validator_for(&schema).unwrap();
    if let Err(error) = validator.validate(body) {
        panic!("{method} {path}: {error}\n{body:#}");
    }
}

pub(crate) fn refused(result: Result<Value, ClientError>) -> Value {
    match result {
        Err(ClientError::Refused(error)) => serde_json::to_value(error).unwrap(),
        other => panic!("{other:?}"),
    }
}

#[tokio::test]
async fn every_route_is_served_and_refuses_those_who_may_not() {
    let script = Script::new();
    let client = reqwest::Client::new();
    let roles =
        [("service", "booking"), ("handler", "hal"), ("agent", "ana"), ("supervisor", "sue")];
    let mut checked = 0;
    for (path, operations) in description()["paths"].as_object().unwrap() {
        for (method, operation) in operations.as_object().unwrap() {
            let integers = path_parameters(operation).filter(|(_, is_integer)| *is_integer);
            let place = integers.fold(path.clone(), |path, (name, _)| path.replace(&name, "1"));
            let mut place = place.replace("{id}", "0000000000000001");
            place += match path.as_str() {
                "/api/v1/reports/adherence" => "?calendar=always",
                "/api/v1/reports/orders"
                | "/api/v1/reports/conversations"
                | "/api/v1/reports/conversation-topics" => "?from=0&to=1",
                "/api/v1/conversations/live" => "?from=0",
                "/api/v1/flows/try/speech" => "?language=en&expect=choice",
                "/api/v1/campaigns/{campaign}/open-leads" => "?state=callback",
                "/api/v1/campaigns/customer-leads" => "?customer=1",
                "/api/v1/campaigns/{campaign}/leads/{lead}/callback-check" => "?at_ms=1",
                _ => "",
            };
            let url = format!("{}{place}", script.base());
            let method = reqwest::Method::from_bytes(method.to_uppercase().as_bytes()).unwrap();
            let request = || client.request(method.clone(), &url).json(&json!({}));
            let Some(role) = operation["x-role"].as_str() else {
                let answer = request().send().await.unwrap();
                if answer.status() == StatusCode::NOT_FOUND {
                    let is_root = path == "/api/v1/https/root";
                    let missing = if is_root { "https-no-root" } else { "no such channel" };
                    assert!(answer.text().await.unwrap().contains(missing), "{path}");
                }
                continue;
            };
            checked += 1;
            let status = request().send().await.unwrap().status();
            assert_eq!(status, StatusCode::UNAUTHORIZED, "{path}");
            for (name, who) in roles.iter().take_while(|(name, _)| *name != role) {
                // Whatever the token says: the role is that of the directory.
                let (agent, role) = ((*who).to_owned(), Role::Administrator);
                let claims = Claims::new(agent, role, u64::MAX);
                let body = match path.as_str() {
                    "/api/v1/members" => json!({ "node": 4, "address": "127.0.0.1:7000" }),
                    "/api/v1/route" => json!({ "from": "1", "to": "2" }),
                    "/api/v1/recordings/{id}/hold" => json!({}),
                    "/api/v1/records/replace" => json!({ "node": 1, "from": 2 }),
                    "/api/v1/customers/{id}/erase" => json!({ "version": 1 }),
                    "/api/v1/customers/{id}/opt-outs" => {
                        json!({ "channel": "sms", "address": "1", "opted_out": true })
                    }
                    "/api/v1/customers/{id}/merge" => {
                        json!({ "version": 1, "duplicate": "2", "duplicate_version": 1 })
                    }
                    _ => json!({ "node": 1 }),
                };
                let token = script.key.sign(&claims);
                let request = client.request(method.clone(), &url).bearer_auth(token).json(&body);
                let status = request.send().await.unwrap().status();
                assert_eq!(status, StatusCode::FORBIDDEN, "{path} as {name}");
            }
        }
    }
    assert!(checked >= 10, "{checked}");
    let status = reqwest::get(format!("{}/api/v1/nothing", script.base())).await.unwrap().status();
    assert_eq!(status, StatusCode::NOT_FOUND);
}

/// Each as it stands in the path, and whether it is described as an integer.
fn path_parameters(operation: &Value) -> impl Iterator<Item = (String, bool)> {
    let all = operation["parameters"].as_array().into_iter().flatten();
    all.filter(|one| one["in"] == "path").map(|one| {
        (format!("{{{}}}", one["name"].as_str().unwrap()), one["schema"]["type"] == "integer")
    })
}

#[tokio::test]
async fn the_parameters_of_paths_have_the_types_that_their_handlers_read() {
    let (script, client) = (Script::new(), reqwest::Client::new());
    let (agent, role) = ("root".to_owned(), Role::Administrator);
    let token = script.key.sign(&Claims::new(agent, role, u64::MAX));
    let (mut wrong, mut checked) = (Vec::new(), 0);
    for (path, operations) in description()["paths"].as_object().unwrap() {
        for (method, operation) in operations.as_object().unwrap() {
            for (name, is_integer) in path_parameters(operation) {
                let place = path_parameters(operation)
                    .fold(path.replace(&name, "x"), |path, (other, _)| path.replace(&other, "1"));
                let method = reqwest::Method::from_bytes(method.to_uppercase().as_bytes()).unwrap();
                let request = client.request(method, format!("{}{place}", script.base()));
                let answer = request.bearer_auth(&token).json(&json!({})).send().await.unwrap();
                if answer.text().await.unwrap().contains("\"path-invalid\"") != is_integer {
                    wrong.push(format!("{} {name}", operation["operationId"]));
                }
                checked += 1;
            }
        }
    }
    assert!(checked > 40, "{checked}");
    assert_eq!(wrong, [""; 0], "correct `.with_integers(…)` of these routes");
}

#[tokio::test]
async fn the_server_serves_the_committed_description() {
    let script = Script::new();
    let answer = reqwest::get(format!("{}/api/v1/openapi.json", script.base())).await.unwrap();
    assert_eq!(answer.text().await.unwrap(), std::fs::read_to_string("docs/openapi.json").unwrap());
}

#[tokio::test]
async fn what_is_answered_is_what_is_described() {
    let script = Script::new();
    let _ana = script.ready_desk("ana").await;
    let first = script.alice_calls("sales");
    let second = script.alice_calls("sales");
    let third = script.alice_calls("sales");
    script.leg_hangs_up(second, 0);
    let root = script.logged_in("root").await;
    let get = async |path: &str, asked: &str| {
        let body: Value = root.get(asked).await.unwrap();
        is_described(path, "get", "200", &body);
        body
    };
    let status = get("/api/v1/status", "/api/v1/status?linear=true").await;
    assert_eq!((&status["node"], &status["leader"]), (&json!(1), &json!(1)));
    assert_eq!(status["agents"]["ringing"], 1);
    assert_eq!((&status["calls"]["queued"], &status["calls"]["ended"]), (&json!(2), &json!(1)));
    assert_eq!(get("/api/v1/nodes", "/api/v1/nodes").await["items"][0]["reads"], json!([0, 0]));
    assert_eq!(get("/api/v1/members", "/api/v1/members").await["items"][0]["leader"], true);
    let calls = get("/api/v1/calls", "/api/v1/calls?limit=1").await;
    assert_eq!(calls["items"][0]["offered_to"][0], "ana");
    let next = calls["next"].as_str().unwrap();
    let rest = get("/api/v1/calls", &format!("/api/v1/calls?after={next}")).await;
    assert_eq!(rest["items"].as_array().unwrap().len(), 1, "who has hung up is not there");
    assert_eq!(rest["items"][0]["id"], third.to_string());
    let detail = get("/api/v1/calls/{id}", &format!("/api/v1/calls/{first}")).await;
    let offered = |note: &Value| note["what"].as_str().unwrap().starts_with("offered to ana");
    assert!(detail["timeline"].as_array().unwrap().iter().any(offered), "{detail:#}");
    assert_eq!(get("/api/v1/agents", "/api/v1/agents").await["items"][0]["state"], "ringing");
    assert_eq!(get("/api/v1/queues", "/api/v1/queues").await["items"][0]["abandoned"], 1);
    let cdrs = get("/api/v1/cdrs", "/api/v1/cdrs?queue=sales&outcome=abandoned").await;
    assert_eq!(cdrs["items"][0]["call"], second.to_string());
    assert_eq!(get("/api/v1/cdrs", "/api/v1/cdrs?agent=ana").await["items"], json!([]));

    let wrong: Value = refused(root.get("/api/v1/cdrs?outcome=great").await);
    assert_eq!(wrong["code"], "bad-request");
    is_described("/api/v1/cdrs", "get", "default", &wrong);
    let wrong = refused(root.get("/api/v1/calls/0000000000000001").await);
    assert_eq!(wrong["code"], "not-found");
    let wrong = refused(root.get("/api/v1/cdrs?colour=red").await);
    assert!(wrong["message"].as_str().unwrap().contains("colour"), "{wrong}");
}

#[tokio::test]
async fn a_supervisor_asks_where_a_call_would_go_on_a_holiday() {
    let script = Script::new();
    let sue = script.logged_in("sue").await;
    // A Friday, and Christmas.
    for (at, to) in [("2026-12-18 10:00", "queue sales"), ("2026-12-25 10:00", "refusal with 480")]
    {
        let asked = json!({ "from": "1", "to": "main", "at": at });
        let way: Value = sue.post("/api/v1/route", &asked).await.unwrap();
        is_described("/api/v1/route", "post", "200", &way);
        assert_eq!(way["to"], to, "{way:#}");
    }
    let asked = json!({ "from": "1", "to": "main", "at": "soon" });
    assert_eq!(refused(sue.post("/api/v1/route", &asked).await)["code"], "bad-request");
}

#[tokio::test]
async fn an_agent_finds_a_free_phone_and_sits_down_there() {
    let script = Script::new();
    let _ben = script.ready_desk("ben").await;
    let ben = script.logged_in("ben").await;
    let phones: Value = ben.get("/api/v1/phones").await.unwrap();
    is_described("/api/v1/phones", "get", "200", &phones);
    assert_eq!(phones["items"], json!([{ "name": "desk-1", "registered": false }]));
    let command = json!({ "do": "use-phone", "phone": "desk-1" });
    let frame = json!({ "id": "sits-down", "command": command });
    let reply: Value = ben.post("/api/v1/commands", &frame).await.unwrap();
    assert_eq!(reply["result"]["is"], "done");
    let phones: Value = ben.get("/api/v1/phones").await.unwrap();
    assert_eq!(phones["items"][0]["agent"], "ben");
}

#[tokio::test]
async fn records_come_in_pages_without_a_gap() {
    let script = Script::new();
    let mut made = Vec::new();
    for _ in 0..5 {
        let call = script.alice_calls("sales");
        script.leg_hangs_up(call, 0);
        script.backend.advance(1_000);
        made.push(call.to_string());
    }
    let sue = script.logged_in("sue").await;
    let (mut seen, mut after) = (Vec::new(), String::new());
    loop {
        let page: Value = sue.get(&format!("/api/v1/cdrs?limit=2{after}")).await.unwrap();
        let calls = page["items"].as_array().unwrap();
        seen.extend(calls.iter().map(|cdr| cdr["call"].as_str().unwrap().to_owned()));
        let Some(next) = page["next"].as_str() else { break };
        after = format!("&after={next}");
    }
    seen.reverse();
    assert_eq!(seen, made);
}

#[tokio::test]
async fn an_agent_sees_the_own_records_only() {
    let script = Script::new();
    let call = script.alice_calls("sales");
    script.leg_hangs_up(call, 0);
    let ana = script.logged_in("ana").await;
    let page: Value = ana.get("/api/v1/cdrs").await.unwrap();
    assert_eq!(page["items"], json!([]));
    assert_eq!(refused(ana.get("/api/v1/cdrs?agent=ben").await)["code"], "wrong-role");
}

#[tokio::test]
async fn a_log_in_gives_a_token_that_expires() {
    let script = Script::new();
    let mut server = Server::new(&script.base()).unwrap();
    let answer = server.log_in("sue", &Secret::new("sue")).await.unwrap();
    assert_eq!((answer.agent.as_str(), answer.role), ("sue", Role::Supervisor));
    is_described("/api/v1/login", "post", "200", &serde_json::to_value(&answer).unwrap());
    server.get::<Value>("/api/v1/agents").await.unwrap();
    script.backend.advance(899_000);
    server.get::<Value>("/api/v1/agents").await.unwrap();
    script.backend.advance(2_000);
    let error = refused(server.get("/api/v1/agents").await);
    assert_eq!(error["code"], "not-logged-in");
    assert!(error["message"].as_str().unwrap().contains("expired"), "{error}");
}

#[tokio::test]
async fn a_node_that_knows_nobody_yet_calls_no_password_wrong_and_locks_no_name() {
    let script = Script::new();
    let directory = script.backend.look(|center| Directory::clone(center.directory()));
    script.gives(Command::Configure(Box::default()));
    let mut server = Server::new(&script.base()).unwrap();
    for _ in 0..5 {
        let error = server.log_in("ana", &Secret::new("ana")).await.unwrap_err();
        assert!(error.to_string().contains("is starting"), "{error}");
    }
    script.gives(Command::Configure(Box::new(directory)));
    server.log_in("ana", &Secret::new("ana")).await.unwrap();
}

#[tokio::test]
async fn wrong_passwords_lock_the_name_for_a_minute() {
    let script = Script::new();
    let mut server = Server::new(&script.base()).unwrap();
    let code = |error: ClientError| match error {
        ClientError::Refused(error) => serde_json::to_value(error.code).unwrap(),
        other @ ClientError::Unreachable { .. } => panic!("{other}"),
    };
    for _ in 0..3 {
        let error = server.log_in("ana", &Secret::new("guess")).await.unwrap_err();
        assert_eq!(code(error), "wrong-password");
    }
    let error = server.log_in("ana", &Secret::new("ana")).await.unwrap_err();
    assert_eq!(code(error), "locked");
    script.backend.advance(60_000);
    server.log_in("ana", &Secret::new("ana")).await.unwrap();
    let error = server.log_in("nobody", &Secret::new("x")).await.unwrap_err();
    assert_eq!(code(error), "wrong-password");
    let text = script.metrics.render();
    assert!(String::from_utf8(text).unwrap().contains("tandem_logins_total{result=\"locked\"} 1"));
}

#[tokio::test]
async fn health_and_readiness_need_no_log_in_and_metrics_none_over_loopback() {
    let script = Script::new();
    let get = async |path: &str| {
        let response = reqwest::get(format!("{}{path}", script.base())).await.unwrap();
        (response.status().as_u16(), response.text().await.unwrap())
    };
    assert_eq!(get("/healthz").await, (200, "ok\n".to_owned()));
    assert_eq!(get("/readyz").await, (200, "ready\n".to_owned()));
    let reasons = vec!["no leader".to_owned(), "disk full".to_owned()];
    script.backend.set_readiness(Readiness::NotReady(reasons));
    assert_eq!(get("/readyz").await, (503, "not ready: no leader; disk full\n".to_owned()));
    script.alice_calls("sales");
    let (status, text) = get("/metrics").await;
    assert_eq!(status, 200);
    for line in [
        "tandem_calls_active{phase=\"queued\"} 1",
        "tandem_agents{state=\"logged-out\"} 5",
        "tandem_queue_waiting{queue=\"sales\"} 1",
        "tandem_raft_leader 1",
        "tandem_http_requests_total{route=\"/readyz\",status=\"503\"} 1",
    ] {
        assert!(text.contains(line), "{line} is not in\n{text}");
    }
    let forwarded = reqwest::Client::new().get(format!("{}/metrics", script.base()));
    let refusal = forwarded.header("X-Forwarded-For", "203.0.113.9").send().await.unwrap();
    assert_eq!(refusal.status(), StatusCode::UNAUTHORIZED);
    assert!(refusal.text().await.unwrap().contains("metrics-need-key"));
}

#[tokio::test]
async fn a_recording_is_sent_whole_or_in_ranges_and_nothing_else_is() {
    let script = Script::new();
    let folder = tempfile::tempdir().unwrap();
    let stamp = wav::Stamp { node: 1, epoch: 0, began_ms: 1_780_000_000_000 };
    let pcm: Vec<u8> = (0..200_000_u32).map(|byte| byte as u8).collect();
    let mut file = wav::part_header(8_000, 2, 200_000, &stamp).to_vec();
    file.extend(&pcm);
    std::fs::write(folder.path().join("0000000000000001.0.wav"), file).unwrap();
    crate::recordings::serve(&script, folder.path().into(), folder.path());
    let sue = script.logged_in("sue").await;
    let client = reqwest::Client::new();
    let get = async |id: &str, range: &str| {
        let url = format!("{}/api/v1/recordings/{id}", script.base());
        let request = client.get(url).bearer_auth(sue.token().unwrap());
        request.header("range", range).send().await.unwrap()
    };
    let one = "0000000000000001";
    // The folder is looked through beside the start.
    while get(one, "").await.status() == StatusCode::NOT_FOUND {
        tokio::time::sleep(std::time::Duration::from_millis(10)).await;
    }
    let response = get(one, "").await;
    assert_eq!(
        (response.status(), &response.headers()["accept-ranges"]),
        (StatusCode::OK, &"bytes".parse().unwrap())
    );
    assert_eq!(response.headers()["content-type"], "audio/wav");
    let whole = response.bytes().await.unwrap();
    let header = whole.len() - pcm.len();
    assert!(whole.starts_with(b"RIFF") && whole[header..] == pcm);
    let response = get(one, "bytes=1000-150999").await;
    assert_eq!(response.status(), StatusCode::PARTIAL_CONTENT);
    let told = format!("bytes 1000-150999/{}", whole.len());
    assert_eq!(response.headers()["content-range"], told.as_str());
    assert_eq!(response.bytes().await.unwrap(), whole[1_000..151_000]);
    let alaw = "0000000000000001?format=alaw";
    let compressed = get(alaw, "").await.bytes().await.unwrap();
    assert_eq!(compressed.len(), 58 + pcm.len() / 2);
    assert_eq!((&compressed[..4], &compressed[20..24]), (&b"RIFF"[..], &[6, 0, 2, 0][..]));
    let samples = pcm.chunks(2).map(|two| i16::from_le_bytes([two[0], two[1]]));
    let codes: Vec<u8> = samples.map(tandem_media::codec::g711::alaw_encode).collect();
    assert!(compressed[58..] == codes);
    for (from, to) in [(0, 9), (50, 70), (1_001, 90_000)] {
        let range = get(alaw, &format!("bytes={from}-{to}")).await;
        assert_eq!(range.status(), StatusCode::PARTIAL_CONTENT);
        assert_eq!(range.bytes().await.unwrap(), compressed[from..=to]);
    }
    assert_eq!(get("0000000000000001?format=wma", "").await.status(), StatusCode::BAD_REQUEST);
    let response = get(one, "bytes=900000-").await;
    assert_eq!(response.status(), StatusCode::RANGE_NOT_SATISFIABLE);
    let parts: Value = sue.get(&format!("/api/v1/recordings/{one}/parts")).await.unwrap();
    assert_eq!(parts["parts"][0]["length_ms"], 6_250, "{parts}");
    assert_eq!(parts["parts"][0]["sha256"].as_str().unwrap().len(), 64);
    assert_eq!(get("0000000000000002", "").await.status(), StatusCode::NOT_FOUND);
    assert_eq!(get("..%2f..%2fetc%2fpasswd", "").await.status(), StatusCode::BAD_REQUEST);
}

#[tokio::test]
async fn the_leadership_is_handed_over_by_administrators() {
    let script = Script::new();
    let root = script.logged_in("root").await;
    let nothing: Value = root.post("/api/v1/leader", &json!({ "node": 1 })).await.unwrap();
    assert_eq!(nothing, Value::Null);
    let error = refused(root.post("/api/v1/leader", &json!({ "node": 9 })).await);
    assert_eq!(error["code"], "unavailable");
}

#[tokio::test]
async fn nodes_are_drained_by_administrators() {
    let script = Script::new();
    let (root, sue) = (script.logged_in("root").await, script.logged_in("sue").await);
    let nodes: Value = sue.get("/api/v1/nodes").await.unwrap();
    assert_eq!(nodes["items"][0]["draining"], false, "{nodes}");
    for path in ["/api/v1/nodes/1/drain", "/api/v1/nodes/1/resume"] {
        let error = refused(sue.post(path, &json!({})).await);
        assert_eq!(error["code"], "wrong-role", "{path}");
    }
    let error = refused(root.post("/api/v1/nodes/1/drain", &json!({})).await);
    assert_eq!(error["code"], "conflict");
    let error = refused(root.post("/api/v1/nodes/9/drain", &json!({})).await);
    assert_eq!(error["code"], "not-found");
    let nothing: Value = root.post("/api/v1/nodes/1/resume", &json!({})).await.unwrap();
    assert_eq!(nothing, Value::Null);
}

#[tokio::test]
async fn members_are_changed_by_administrators() {
    let script = Script::new();
    let (root, sue) = (script.logged_in("root").await, script.logged_in("sue").await);
    let four = json!({ "node": 4, "address": "127.0.0.4:7000" });
    let asked = async |by: &Server, path: &str, body: &Value| {
        refused(by.post(path, body).await)["code"].as_str().unwrap().to_owned()
    };
    assert_eq!(asked(&sue, "/api/v1/members", &four).await, "wrong-role");
    assert_eq!(asked(&sue, "/api/v1/members/4/promote", &json!({})).await, "wrong-role");
    assert_eq!(refused(sue.delete("/api/v1/members/1").await)["code"], "wrong-role");
    for wrong in [
        json!({ "node": 0, "address": "127.0.0.4:7000" }),
        json!({ "node": 4, "address": "nowhere" }),
        json!({ "node": 4, "address": "127.0.0.4:7000", "voter": true }),
    ] {
        assert_eq!(asked(&root, "/api/v1/members", &wrong).await, "bad-request", "{wrong}");
    }
    let own = json!({ "node": 1, "address": "127.0.0.4:7000" });
    assert_eq!(asked(&root, "/api/v1/members", &own).await, "conflict");
    assert_eq!(asked(&root, "/api/v1/members/1/promote", &json!({})).await, "conflict");
    assert_eq!(refused(root.delete("/api/v1/members/9").await)["code"], "not-found");
    // It has calls and leads.
    let error = refused(root.delete("/api/v1/members/1").await);
    assert_eq!(error["code"], "conflict", "{error}");
}

#[tokio::test]
async fn a_body_that_is_too_large_or_no_json_is_refused() {
    let script = Script::new();
    let client = reqwest::Client::new();
    let url = format!("{}/api/v1/login", script.base());
    let post = async |body: String| {
        let request = client.post(&url).header("content-type", "application/json").body(body);
        let response = request.send().await.unwrap();
        let status = response.status().as_u16();
        (status, response.json::<Value>().await.unwrap()["code"].clone())
    };
    assert_eq!(post("{".to_owned()).await, (400, json!("bad-request")));
    let large = json!({ "user": "x".repeat(40_000), "password": "x" }).to_string();
    assert_eq!(post(large).await, (413, json!("too-large")));
}
