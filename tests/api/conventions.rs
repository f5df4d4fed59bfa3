//! What the router does for all routes. Most of these tests walk the server's own description, so they cover new routes too.

use reqwest::header::HeaderMap;
use reqwest::{Client, Method};
use serde_json::{Value, json};
use tandem_protocol::token::Claims;
use tandem_protocol::words::Role;
use tempfile::TempDir;

use crate::script::Script;

/// The POSTs that take no `Idempotency-Key`, by their reason. Those with a word of [`TRIALS`] need no entry.
const WITHOUT_KEY: [&str; 4] = [
    // They only read.
    "configuration/draft configuration/people knowledge/documents orders/suggestions reports/contacts reports/run route",
    // They change a state or remove something, and create nothing.
    "bots/misunderstood/dismiss call-limits/raise
     clock demo/lost-node file-store/accept-loss
     file-store/check jobs/{job}/cancel leader members/{node}/promote nodes/{node}/drain nodes/{node}/resume
     recordings/{id}/transcript records/replace sign-in/accounts/{id}/end-sessions sign-in/accounts/{id}/reset sign-in/link
     sign-in/forgot-password upgrade/finalise",
    // An id in the body, or the content itself, identifies a repetition.
    "channels/{id}/chat channels/{id}/chat/files channels/{id}/form channels/{id}/hook commands partners/{id}",
    // Each sign-in is a session of its own, and a node has one demonstration.
    "login demo",
];

/// Words in the paths of routes that try something out.
const TRIALS: [&str; 5] = ["preview", "rule-trials", "test", "trials", "try"];

/// A centre with records, and its administrator's token.
struct Office {
    script: Script,
    client: Client,
    token: String,
    folder: TempDir,
}

#[derive(Debug)]
struct Answer {
    status: u16,
    headers: HeaderMap,
    body: Value,
}

impl Answer {
    fn param(&self, name: &str) -> &str {
        self.body["reason"]["params"][name].as_str().unwrap_or_default()
    }
}

/// A route, with `1` for the parameters of its path.
struct Operation {
    method: String,
    pattern: String,
    path: String,
    described: Value,
}

impl Operation {
    fn parameters(&self, place: &str) -> impl Iterator<Item = (&str, &Value)> {
        let all = self.described["parameters"].as_array().into_iter().flatten();
        all.filter(move |one| one["in"] == place).map(|one| (one["name"].as_str().unwrap(), one))
    }

    fn needs_token(&self) -> bool {
        self.described["x-role"].is_string()
    }
}

fn has_type(schema: &Value, name: &str) -> bool {
    schema["type"] == name || schema["type"][0] == name
}

impl Office {
    fn new() -> Self {
        let (script, folder) = (Script::new(), tempfile::tempdir().unwrap());
        script.backend.keep_records(folder.path(), tandem::features::FEATURES.catalog()).unwrap();
        let token = script.key.sign(&Claims::new("root".to_owned(), Role::Administrator, u64::MAX));
        Self { script, client: Client::new(), token, folder }
    }

    async fn send(&self, method: &str, path: &str, header: (&str, &str), body: &str) -> Answer {
        let method = Method::from_bytes(method.to_uppercase().as_bytes()).unwrap();
        let mut request =
            self.client.request(method, format!("{}/api/v1/{path}", self.script.base()));
        if header.0 != "Authorization" {
            request = request.bearer_auth(&self.token);
        }
        let request = request.header("Content-Type", "application/json").header(header.0, header.1);
        let answer = request.body(body.to_owned()).send().await.unwrap();
        let (status, headers) = (answer.status().as_u16(), answer.headers().clone());
        Answer { status, headers, body: answer.json().await.unwrap_or_default() }
    }

    async fn ask(&self, method: &str, path: &str, body: &str) -> Answer {
        self.send(method, path, ("Accept", "*/*"), body).await
    }

    /// All operations below `/api/v1`, and the schemas.
    async fn operations(&self) -> (Vec<Operation>, Value) {
        let mut description = self.ask("GET", "openapi.json", "").await.body;
        let mut all = Vec::new();
        for (pattern, methods) in description["paths"].as_object().unwrap() {
            let Some(pattern) = pattern.strip_prefix("/api/v1/") else { continue };
            for (method, described) in methods.as_object().unwrap() {
                let parts = pattern.split(['{', '}']).enumerate();
                let path = parts.map(|(at, part)| match (at % 2, part) {
                    (0, _) => part,
                    (_, "format") => "csv",
                    _ => "1",
                });
                let (method, described) = (method.clone(), described.clone());
                all.push(Operation {
                    method,
                    pattern: pattern.to_owned(),
                    path: path.collect(),
                    described,
                });
            }
        }
        (all, description["components"]["schemas"].take())
    }
}

#[tokio::test]
async fn every_post_takes_an_idempotency_key_or_has_a_reason_not_to() {
    let (operations, _) = Office::new().operations().await;
    let without = operations.iter().filter(|operation| {
        operation.method == "post"
            && operation.parameters("header").all(|(name, _)| name != "Idempotency-Key")
            && !operation.pattern.split('/').any(|word| TRIALS.contains(&word))
    });
    let mut without = Vec::from_iter(without.map(|operation| operation.pattern.as_str()));
    let mut listed = Vec::from_iter(WITHOUT_KEY.iter().flat_map(|paths| paths.split_whitespace()));
    without.sort_unstable();
    listed.sort_unstable();
    assert_eq!(
        without, listed,
        "a route that creates something takes `EditQuery` or declares `.stores_answer()`"
    );
}

#[tokio::test]
async fn a_repeated_request_gets_its_first_answer_and_another_body_is_refused() {
    let mut office = Office::new();
    let note = r#"{"what": "missed", "question": "bus"}"#;
    for (path, body, text) in [
        ("api-keys", r#"{"name": "bus", "scopes": ["take-calls"]}"#, "bus"),
        ("campaigns/do-not-call", r#"{"phone": "+4930123456", "source": "bus"}"#, "bus"),
        ("files", "the night bus", "bus"),
        ("knowledge/notes", note, "bus"),
        ("recording-compressions", r#"{"older_than_days": 30}"#, "30"),
    ] {
        let key = ("Idempotency-Key", path);
        let first = office.send("POST", path, key, body).await;
        assert_eq!(first.status, 200, "{first:?}");
        office.script.backend.advance(1_000);
        office.script = office.script.another_server();
        let second = office.send("POST", path, key, body).await;
        assert_eq!((second.status, &second.body), (200, &first.body), "{path}");
        assert_eq!(second.headers["content-type"], "application/json");
        let other = office.send("POST", path, key, &body.replace(text, "31")).await;
        assert_eq!(
            (other.status, &other.body["reason"]["code"]),
            (409, &json!("request-id-reused")),
            "{path}"
        );
    }
    assert_eq!(office.ask("GET", "api-keys", "").await.body["items"].as_array().unwrap().len(), 1);
}

#[tokio::test]
async fn a_stored_answer_is_encrypted_and_only_for_its_sender_and_a_refusal_is_not_stored() {
    let mut office = Office::new();
    let key = ("Idempotency-Key", "1");
    assert_eq!(
        office.send("POST", "api-keys", key, r#"{"name": "a", "scopes": []}"#).await.status,
        422
    );
    let body = r#"{"name": "a", "scopes": ["administer"]}"#;
    assert_eq!(office.send("POST", "api-keys", key, body).await.status, 200);
    let rows = tandem_store::Reader::of_node(office.folder.path()).connect().unwrap();
    let stored: String =
        rows.query_row("SELECT encrypted FROM request_answer", [], |row| row.get(0)).unwrap();
    // The status and the start of the answer, in Base64.
    assert!(stored.len() > 200 && !stored.contains("AMh7InNlY3Jl"), "{stored}");

    assert_eq!(office.send("POST", "files", key, "a file").await.status, 409);
    office.token = office.script.logged_in("sue").await.token().unwrap().to_owned();
    assert_eq!(office.send("POST", "files", key, "a file").await.status, 200);
}

#[tokio::test]
async fn the_scheme_of_a_token_may_have_any_case() {
    let office = Office::new();
    for (scheme, status) in [("bearer", 200), ("BEARER", 200), ("Bearer ", 200), ("Basic", 401)] {
        let header = format!("{scheme} {}", office.token);
        for path in ["queues", "session"] {
            assert_eq!(
                office.send("GET", path, ("Authorization", &header), "").await.status,
                status,
                "{scheme}"
            );
        }
    }
}

#[tokio::test]
async fn a_known_path_answers_another_method_with_405() {
    let office = Office::new();
    for (method, path, allowed) in [
        ("DELETE", "queues", "GET"),
        ("GET", "login", "POST"),
        ("POST", "prompts/hello.wav", "DELETE, GET, PUT"),
        ("PUT", "api-keys", "GET, POST"),
    ] {
        let answer = office.ask(method, path, "").await;
        assert_eq!((answer.status, answer.headers["allow"].to_str().unwrap()), (405, allowed));
        assert_eq!((&answer.body["code"], answer.param("allowed")), (&json!("not-found"), allowed));
    }
    let unknown = office.ask("DELETE", "nothing", "").await;
    assert_eq!((unknown.status, unknown.headers.get("allow")), (404, None));
}

#[tokio::test]
async fn every_answer_has_a_request_id_and_a_sane_one_is_kept() {
    let office = Office::new();
    let mut drawn = std::collections::BTreeSet::new();
    for (method, path) in
        [("GET", "queues"), ("GET", "nothing"), ("PUT", "queues"), ("POST", "login")]
    {
        let answer = office.send(method, path, ("X-Request-Id", "crm-7/Root=1:a"), "").await;
        assert_eq!(answer.headers["x-request-id"], "crm-7/Root=1:a");
        for given in ["", "a status=200", &"a".repeat(129)] {
            let answer = office.send(method, path, ("X-Request-Id", given), "").await;
            let id = answer.headers["x-request-id"].to_str().unwrap().to_owned();
            assert!(id.len() == 32 && drawn.insert(id), "{answer:?}");
        }
    }
}

#[tokio::test]
async fn a_filter_takes_iso_times_and_an_unescaped_plus() {
    let office = Office::new();
    // The clock stands at 2026-05-28T20:26:40Z.
    let call = office.script.alice_calls("sales");
    office.script.leg_hangs_up(call, 0);
    for (query, count) in [
        ("from=2026-05-28&to=2026-05-29", 1),
        ("to=2026-05-28", 0),
        ("from=2026-05-29T04:26:40+08:00&to=1780000000001", 1),
        ("from=2026-05-29T04:26:40.001%2B08:00", 0),
        ("queue=sales&from=2026-05-28T20:26:40Z", 1),
    ] {
        let answer = office.ask("GET", &format!("cdrs?{query}"), "").await;
        assert_eq!(
            answer.body["items"].as_array().map(Vec::len),
            Some(count),
            "{query}: {answer:?}"
        );
    }
    for (zone, count) in [("Asia/Shanghai", 1), ("UTC", 0)] {
        let answer =
            office.ask("GET", &format!("reports/queues?from=2026-05-29&zone={zone}"), "").await;
        assert_eq!(answer.body["items"].as_array().map(Vec::len), Some(count), "{answer:?}");
    }
    let report = |from: &str| json!({ "from": from, "to": "2026-05-29", "report": 7 }).to_string();
    for (from, wrong) in [("2026-05-28", "report"), ("soon", "from")] {
        assert_eq!(office.ask("POST", "reports/run", &report(from)).await.param("field"), wrong);
    }
}

#[tokio::test]
async fn every_wrong_parameter_is_named_and_every_time_filter_takes_a_date() {
    let (office, mut wrong, mut times) = (Office::new(), Vec::new(), 0);
    for operation in office.operations().await.0.iter().filter(|of| of.needs_token()) {
        let Operation { method, pattern, path, .. } = operation;
        for (name, parameter) in operation.parameters("query") {
            let schema = &parameter["schema"];
            let is_word = schema["$ref"].is_string() || schema["anyOf"].is_array();
            if !is_word && !["integer", "boolean", "number"].iter().any(|of| has_type(schema, of)) {
                continue;
            }
            let ask =
                async |value| office.ask(method, &format!("{path}?{name}={value}"), "{}").await;
            let answer = ask("x").await;
            if answer.param("parameter") != name {
                wrong.push(format!("{method} {pattern}?{name}: {}", answer.body));
            }
            let text = parameter["description"].as_str().unwrap_or_default();
            if text.contains("ISO 8601") || text.contains("Unix") || name.ends_with("since") {
                times += 1;
                // The unknown parameter is read after the date, and spares the handler its work.
                let answer = ask("2026-05-28&colour=red").await;
                if answer.param("parameter") == name {
                    wrong.push(format!("{method} {pattern}?{name}: {}", answer.body));
                }
            }
        }
        for (name, _) in
            operation.parameters("path").filter(|(_, of)| has_type(&of["schema"], "integer"))
        {
            let parts = pattern.split('/').zip(path.split('/'));
            let parts =
                parts.map(|(part, value)| if part == format!("{{{name}}}") { "x" } else { value });
            let answer = office.ask(method, &Vec::from_iter(parts).join("/"), "{}").await;
            if answer.param("parameter") != name {
                wrong.push(format!("{method} {pattern} {name}: {}", answer.body));
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
    assert!(times >= 60, "{times}");
}

#[tokio::test]
async fn a_wrong_field_of_a_body_is_named() {
    let (office, mut wrong, mut named) = (Office::new(), Vec::new(), 0);
    let (operations, schemas) = office.operations().await;
    for Operation { method, pattern, path, described } in
        operations.iter().filter(|of| of.needs_token())
    {
        let body = &described["requestBody"]["content"]["application/json"]["schema"]["$ref"];
        let schema = &schemas[body.as_str().unwrap_or_default().rsplit('/').next().unwrap()];
        let mut fields = schema["properties"].as_object().into_iter().flatten();
        let is_scalar = |of: &Value| has_type(of, "string") || has_type(of, "integer");
        let Some((name, _)) = fields.find(|(_, of)| is_scalar(of)) else { continue };
        let answer = office.ask(method, path, &json!({ name: true }).to_string()).await;
        named += usize::from(answer.param("field") == name);
        // Other routes first look for what their path names, or check the configuration's keys themselves.
        let is_unnamed = answer.body["reason"].is_null()
            && answer.body["message"].to_string().contains("boolean");
        if answer.status == 400 && is_unnamed {
            wrong.push(format!("{method} {pattern} {name}: {}", answer.body));
        }
    }
    assert!(wrong.is_empty(), "read these with `tandem_api::routing::json`: {wrong:#?}");
    assert!(named >= 40, "{named}");
}
