//! API keys and the audit log on three real nodes.

use std::net::SocketAddr;

use serde_json::{Value, json};
use tandem_protocol::token::{Claims, TokenKey};
use tandem_protocol::words::Role;
use tokio_tungstenite::tungstenite::{Message, connect};

use crate::support::cluster::Cluster;
use crate::support::line::Line;
use crate::support::person::{A_MINUTE, Person};
use crate::support::{get, wait_until};

const PHONE: &str = "127.0.138.19:5070";

fn program(at: SocketAddr, key: &Value, act_as: Option<&str>) -> Person {
    let header = act_as.map(|login| format!("\r\nTandem-Act-As: {login}")).unwrap_or_default();
    Person { at, token: format!("{}{header}", key["secret"].as_str().unwrap()) }
}

fn outcome(who: &Person, method: &str, path: &str, body: &str) -> String {
    let (status, answer) = who.tries(method, path, body);
    format!("{status} {}", answer["reason"]["code"].as_str().unwrap_or_default())
}

/// Waits for an entry, and returns it.
fn logged(admin: &Person, filter: &str, (place, value): (&str, &str)) -> Value {
    let mut found = None;
    wait_until(&format!("{filter} has {value}"), A_MINUTE, || {
        let page = admin.gets(&format!("audit-log?limit=1000&{filter}"));
        let mut entries = page["items"].as_array().unwrap().iter();
        found = entries.find(|entry| entry.pointer(place) == Some(&json!(value))).cloned();
        found.is_some()
    });
    found.unwrap()
}

fn a_key_dials_for_an_agent_and_the_log_shows_both(cluster: &Cluster, admin: &Person, key: &Value) {
    let (_desk, for_ana) = (cluster.desk_at(2), program(cluster.http(2), key, Some("ana")));
    let hook = json!({ "name": "CRM", "url": format!("http://{}/", admin.at), "events": ["call.started"], "paused": true });
    let deliveries = format!("webhooks/{}/deliveries", admin.posts("webhooks", &hook)["id"]);
    let mut phone = Line::at(PHONE.parse().unwrap(), cluster.sip(2));
    let reply =
        for_ana.posts("commands", &json!({ "id": "1", "command": { "do": "dial", "to": "echo" } }));
    phone.is_invited();
    phone.answers(486, "", "");
    for_ana.gets("customers?q=%3Dsum");
    for_ana.gets("recordings");

    admin.sees(&deliveries, "/items/0/payload/data/agent", "ana");
    let both = "person=ana&key=Our%20CRM";
    assert_eq!(logged(admin, both, ("/action", "dial"))["about"], reply["result"]["call"]);
    assert_eq!(logged(admin, both, ("/area", "customers"))["about"], "=sum");
    let address = logged(admin, both, ("/area", "recordings"))["address"].clone();
    assert!(address.as_str().unwrap().parse::<std::net::IpAddr>().is_ok());
    assert_eq!(admin.gets("access")["items"][0]["address"], address);
    let file = admin.gets("audit-log/export?area=customers").to_string();
    assert!(file.contains("Z,ana,Our CRM,,customers,searched,'=sum,done,"), "{file}");
    logged(admin, "person=admin", ("/action", "export"));
    let listed = admin.gets("api-keys");
    assert!(listed["items"][0]["last_used"].as_i64() >= key["key"]["created"].as_i64());
    assert!(!listed.to_string().contains(key["secret"].as_str().unwrap()));
}

fn each_refusal_names_its_cause_and_is_logged(admin: &Person, crm: &Value) {
    let wide =
        json!({ "name": "wide", "scopes": ["administer", "supervise-calls"], "acts_for": ["*"] });
    let (wide, token) = (admin.posts("api-keys", &wide), json!({ "secret": admin.token }));
    for (key, act_as, path, expected) in [
        (crm, None, "configuration", "403 api-key-scope-missing"),
        (crm, Some("ben"), "queues", "403 api-key-may-not-act-for"),
        (&wide, Some("nobody"), "queues", "403 act-as-unknown"),
        (&wide, Some("ana"), "agents", "403 role-too-low"),
        (&wide, None, "api-keys", "403 api-key-not-accepted"),
        (&wide, None, "session", "403 api-key-not-accepted"),
        (&wide, None, "sign-in/accounts", "403 api-key-not-accepted"),
        (&token, Some("ana"), "queues", "403 act-as-needs-key"),
        (&json!({ "secret": "tdm_wrong" }), None, "queues", "401 api-key-unknown"),
    ] {
        assert_eq!(outcome(&program(admin.at, key, act_as), "GET", path, ""), expected);
        logged(admin, &format!("refused=true&q={path}"), ("/error/reason/code", &expected[4..]));
    }
    let supervise = json!({ "id": "2", "command": { "do": "ready", "agent": "ben" } }).to_string();
    assert_eq!(
        outcome(&program(admin.at, crm, None), "POST", "commands", &supervise),
        "403 role-too-low"
    );

    let old = TokenKey::from_secret(b"loopback only, replace me").sign(&Claims::new(
        "ben".into(),
        Role::Agent,
        1,
    ));
    assert_eq!(Person { at: admin.at, token: old }.tries("GET", "queues", "").0, 401);
    logged(admin, "person=ben", ("/error/message", "the token has expired"));
    for (change, expected) in [
        (("name", json!("wide")), "409 api-key-name-taken"),
        (("name", json!(" ")), "422 api-key-name-invalid"),
        (("scopes", json!([])), "422 api-key-without-scopes"),
        (("expires", json!(2_000_000_000)), "422 api-key-expiry-invalid"),
        (("acts_for", json!(["anna"])), "422 api-key-person-unknown"),
    ] {
        let mut key = json!({ "name": "new", "scopes": ["take-calls"] });
        key[change.0] = change.1;
        assert_eq!(outcome(admin, "POST", "api-keys", &key.to_string()), expected);
    }
}

fn changes_say_what_changed_and_refused_ones_say_so(admin: &Person) {
    let key = json!({ "name": "hr", "scopes": ["administer", "read-calls", "take-calls"], "acts_for": ["*"] });
    let key = admin.posts("api-keys", &key);
    let hr = program(admin.at, &key, None);
    let puts = |body| hr.tries("PUT", "configuration/people/eva", body).1["revision"].clone();
    let revision = puts(r#"{"name": "Eva", "role": "supervisor", "password": "top secret"}"#);
    puts(r#"{"name": "Eva"}"#);
    assert_eq!(hr.tries("DELETE", "configuration/people/admin", "").0, 409);
    hr.gets("cdrs?queue=sales&number=4711");
    logged(admin, "key=hr&action=read", ("/about", "GET /api/v1/cdrs queue=sales number=…"));
    let changes = admin.gets("audit-log?key=hr&action=change,save");
    let changes =
        changes["items"].as_array().unwrap().iter().map(|it| json!([it["about"], it["refused"]]));
    let put = format!(
        "PUT /api/v1/configuration/people/eva revision={revision} password=… role=\"supervisor\" name=\"Eva\""
    );
    assert_eq!(
        Value::from_iter(changes),
        json!([["DELETE /api/v1/configuration/people/admin", true], [put, false]])
    );
    assert_eq!(admin.gets("audit-log?key=hr&q=DELETE&refused=false")["items"], json!([]));

    let dial = json!({ "id": "3", "command": { "do": "dial", "to": "echo" } }).to_string();
    assert_eq!(
        outcome(&program(admin.at, &key, Some("ben")), "POST", "commands", &dial),
        "422 agent-phone-off"
    );
}

fn a_key_ends_with_its_owner_for_good(admin: &Person) {
    let key =
        admin.posts("api-keys", &json!({ "name": "A", "owner": "ben", "scopes": ["take-calls"] }));
    let of_ben = program(admin.at, &key, None);
    of_ben.gets("queues");
    assert!(admin.tries("DELETE", "configuration/people/ben", "").0 < 300);
    logged(admin, "person=admin", ("/about", "DELETE /api/v1/configuration/people/ben"));
    admin.sees("api-keys", "/items/0/owner_removed", true);
    assert!(admin.tries("PUT", "configuration/people/ben", "{}").0 < 300);
    assert_eq!(outcome(&of_ben, "GET", "queues", ""), "401 api-key-owner-removed");
}

#[test]
fn keys_work_on_every_node_within_their_scopes_until_they_end() {
    let mut cluster = Cluster::start_with("127.0.138.1", 15, |_, text| {
        text.replacen("device = ", &format!("device = 'sip:ana@{PHONE}' # "), 1)
    });
    let admin = Person::at(cluster.http(1), "admin");
    let crm = json!({ "name": "Our CRM", "scopes": ["take-calls", "edit-customers"], "acts_for": ["ana"] });
    let crm = admin.posts("api-keys", &crm);
    let expires = jiff::Timestamp::now().as_millisecond() + 10_000;
    let short = admin.posts(
        "api-keys",
        &json!({ "name": "short", "scopes": ["take-calls"], "expires": expires }),
    );
    a_key_dials_for_an_agent_and_the_log_shows_both(&cluster, &admin, &crm);
    each_refusal_names_its_cause_and_is_logged(&admin, &crm);
    changes_say_what_changed_and_refused_ones_say_so(&admin);
    a_key_ends_with_its_owner_for_good(&admin);

    cluster.nodes[0].kill();
    let (admin, at) = (Person::at(cluster.http(2), "admin"), cluster.http(3));
    logged(&admin, "key=Our%20CRM", ("/action", "dial"));
    let (mut socket, _) = connect(format!("ws://{at}/cti")).unwrap();
    let hello = json!({ "type": "hello", "version": 1, "token": crm["secret"] });
    socket.send(Message::text(hello.to_string())).unwrap();
    let welcome: Value = serde_json::from_str(socket.read().unwrap().to_text().unwrap()).unwrap();
    assert_eq!([&welcome["agent"], &welcome["session"]], [&json!("admin"), &Value::Null]);
    assert_eq!(admin.tries("DELETE", &format!("api-keys/{}", crm["key"]["number"]), "").0, 204);
    wait_until("the socket is refused", A_MINUTE, || {
        socket.read().unwrap().to_string().contains("api-key-unknown")
    });
    assert_eq!(outcome(&program(at, &crm, None), "GET", "queues", ""), "401 api-key-unknown");
    program(at, &short, None).sees("queues", "/reason/code", "api-key-expired");
    logged(&admin, "key=short", ("/error/reason/code", "api-key-expired"));
}

#[test]
fn metrics_are_for_loopback_and_for_a_key_that_may_watch_the_system() {
    let cluster = Cluster::start("127.0.138.21", 15);
    let admin = Person::at(cluster.http(1), "admin");
    let key = |scope| {
        admin.posts("api-keys", &json!({ "name": scope, "scopes": [scope], "read_only": true }))
    };
    let (watcher, reader) = (key("watch-system"), key("read-reports"));
    // What a reverse proxy on the node's machine sends.
    let by_proxy = |node, token: &str| {
        let token = format!("{token}\r\nX-Forwarded-For: 203.0.113.9");
        let (status, text) = get(cluster.http(node), "/metrics", Some(&token)).unwrap();
        (status, text.contains("queue=\"sales\""))
    };
    let secret = |key: &Value| key["secret"].as_str().unwrap().to_owned();
    assert_eq!(cluster.metric(1, "tandem_queue_waiting{queue=\"sales\"}"), Some(0.0));
    assert_eq!(
        (1..=3).map(|node| by_proxy(node, &secret(&watcher))).collect::<Vec<_>>(),
        [(200, true); 3]
    );
    assert_eq!(by_proxy(1, "none"), (401, false));
    assert_eq!(by_proxy(1, &secret(&reader)), (403, false));
    assert_eq!(by_proxy(1, &Person::at(cluster.http(1), "ana").token), (403, false));
    let revoked = admin.tries("DELETE", &format!("api-keys/{}", watcher["key"]["number"]), "");
    assert_eq!(revoked.0, 204);
    assert_eq!(by_proxy(1, &secret(&watcher)), (401, false));
}
