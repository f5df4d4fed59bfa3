//! Webhooks on real nodes. The browser test checks signatures with an independent library, and `personal_data` and `campaigns`
//! check the events of their features.

mod call_control;
mod customers;
mod load;
pub(crate) mod receiver;

use std::net::TcpListener;
use std::sync::LazyLock;
use std::sync::atomic::Ordering::Relaxed;

use serde_json::{Value, json};
use tandem_campaigns::bus::CampaignEvent;
use tandem_cluster::records::RecordSink as _;
use tandem_transcripts::bus::TranscriptEvent;

use self::receiver::Receiver;
use crate::support::cluster::{Cluster, others};
use crate::support::person::{A_MINUTE, Person};
use crate::support::wait_until;

fn add(admin: &Person, url: &str, events: &str) -> Value {
    admin.posts("webhooks", &json!({ "name": "CRM", "url": url, "events": [events] }))
}

/// Adds endpoint 1. It is paused, so it only logs these events.
pub(crate) fn log_events(admin: &Person, events: &[&str]) {
    let url = format!("http://{}/unused", admin.at);
    admin
        .posts("webhooks", &json!({ "name": "Log", "url": url, "events": events, "paused": true }));
}

/// One field of the latest payloads of endpoint 1 that fit a filter, oldest first.
pub(crate) fn logged(admin: &Person, filter: &str, field: &str) -> Value {
    let log = admin.gets(&format!("webhooks/1/deliveries?{filter}"));
    let items = log["items"].as_array().unwrap().iter().rev();
    let payloads = items.map(|item| &item["payload"]).inspect(|payload| is_described(payload));
    payloads.map(|payload| payload.pointer(field).unwrap().clone()).collect()
}

/// Checks a payload against the `webhooks` of the OpenAPI document.
fn is_described(payload: &Value) {
    static DOCUMENT: LazyLock<Value> =
        LazyLock::new(|| tandem_http::openapi::text(tandem::features::FEATURES).parse().unwrap());
    let target = |schema: &Value| DOCUMENT.pointer(&schema["$ref"].as_str().unwrap()[1..]).unwrap();
    let body = &DOCUMENT["webhooks"][payload["type"].as_str().unwrap()]["post"]["requestBody"];
    let mut schema = target(&body["content"]["application/json"]["schema"]).clone();
    schema["properties"]["data"] = target(&schema["properties"]["data"]).clone();
    if let Err(error) = jsonschema::validate(&schema, payload) {
        panic!("{error}: {payload}");
    }
}

#[test]
fn bad_receivers_delay_nobody_and_failed_deliveries_are_replayed() {
    let mut cluster = Cluster::alone("127.0.73.1");
    let admin = Person::at(cluster.http(1), "admin");
    admin.sees("status", "/agreed", tandem_center::version::NEWEST);
    let (receiver, hangs) = (Receiver::start(), TcpListener::bind("127.0.0.1:0").unwrap());
    refuses_bad_input(&admin, &receiver.url);
    let secret = add(&admin, &receiver.url, "order.*")["secret"].as_str().unwrap().to_owned();
    assert!(!admin.gets("webhooks").to_string().contains(&secret));
    let url = format!("http://{}", hangs.local_addr().unwrap());
    let hanging =
        |paused| json!({ "name": "Hangs", "url": url, "events": ["*"], "paused": paused });
    admin.posts("webhooks", &hanging(true));
    let post = |path: &str| admin.posts(&format!("webhooks/{path}"), &json!({}));
    (0..40).for_each(|_| drop(post("2/test")));
    endpoints_and_their_logs_are_read(&admin, &secret);
    assert_eq!(admin.tries("PUT", "webhooks/2", &hanging(false).to_string()).0, 200);

    let log = "webhooks/1/deliveries";
    receiver.status.store(307, Relaxed);
    post("1/test");
    admin.sees(log, "/items/0/error", "HTTP 307 Temporary Redirect");
    assert_eq!(admin.gets("webhooks")["items"][1]["failures"], 0, "none has timed out yet");
    receiver.status.store(422, Relaxed);
    admin.sees(&format!("{log}?state=failed"), "/items/0/type", "webhook.test");
    wait_until("the alarm is raised", A_MINUTE, || {
        std::thread::sleep(std::time::Duration::from_millis(200));
        admin.gets("webhooks/2/deliveries?type=alarm.*").to_string().contains("CRM: HTTP 422")
    });
    let raised = admin.gets("webhooks/2/deliveries?type=alarm.raised");
    let mut alarms = raised["items"].as_array().unwrap().iter().map(|it| &it["payload"]["data"]);
    let alarm =
        alarms.find(|it| it["name"] == "endpoint-failing").unwrap()["alarm"].as_str().unwrap();
    cluster.nodes[0].kill();
    cluster.restart(1);
    admin.sees(&format!("webhooks/2/deliveries?item={alarm}"), "/items/0/type", "alarm.cleared");

    receiver.status.store(200, Relaxed);
    post("1/replay");
    admin.sees(log, "/items/0/state", "delivered");
    let (copies, id) = (receiver.events(), &logged(&admin, "", "/id")[0]);
    assert!(copies.len() >= 3 && copies.iter().all(|(_, event)| event["id"] == *id));
    assert_eq!(logged(&admin, "state=failed", "/id"), json!([]));
    assert_eq!(admin.tries("DELETE", "webhooks/1", "").0, 200);
    assert_eq!(admin.tries("GET", log, "").0, 404);

    let manual = include_str!("../../docs/integrate/webhooks.md");
    for kind in admin.gets("webhook-events")["items"].as_array().unwrap() {
        let fields =
            Vec::from_iter(kind["fields"].as_array().unwrap().iter().map(Value::to_string));
        let row =
            format!("| `{}` | {} | {} |", kind["name"], kind["description"], fields.join(", "));
        assert!(manual.contains(&row.replace('"', "")), "the manual lacks {row}");
    }
}

fn refuses_bad_input(admin: &Person, url: &str) {
    let good = json!({ "name": "CRM", "url": url, "events": ["*"] });
    for (field, value, code) in [
        ("name", json!(" "), "webhook-name-invalid"),
        ("url", json!("no address"), "webhook-url-invalid"),
        ("events", json!([]), "webhook-events-missing"),
        ("events", json!(["call.end"]), "webhook-event-unknown"),
        ("secret", json!("whsec_c2hvcnQ="), "webhook-secret-invalid"),
    ] {
        let mut bad = good.clone();
        bad[field] = value;
        assert_eq!(admin.tries("POST", "webhooks", &bad.to_string()).1["reason"]["code"], code);
    }
    let sue = Person::at(admin.at, "sue");
    assert_eq!(sue.tries("POST", "webhooks", &good.to_string()).0, 403);
    assert_eq!(sue.tries("GET", "webhooks/1", "").0, 403);
    assert_eq!(sue.tries("GET", "webhooks/1/deliveries", "").0, 403);
}

/// Endpoint 1 is idle and has this secret. Endpoint 2 has 40 test events.
fn endpoints_and_their_logs_are_read(admin: &Person, secret: &str) {
    let one = admin.gets("webhooks/1");
    assert_eq!(one, admin.gets("webhooks")["items"][0]);
    assert!(!one.to_string().contains(secret));
    let (status, missing) = admin.tries("GET", "webhooks/3", "");
    assert_eq!((status, &missing["reason"]["code"]), (404, &json!("webhook-not-found")));

    let page = |query: &str| admin.gets(&format!("webhooks/2/deliveries?type=webhook.test{query}"));
    let items = |page: &Value| page["items"].as_array().unwrap().clone();
    let first = page("&limit=30");
    let rest = page(&format!("&limit=10&after={}", first["next"]));
    assert_eq!((items(&first).len(), items(&rest).len(), &rest["next"]), (30, 10, &Value::Null));
    assert_eq!([items(&first), items(&rest)].concat(), items(&page("")));
    assert_eq!(items(&page("&limit=0")).len(), 1);
}

#[test]
fn an_alarm_arrives_without_a_majority_and_is_logged_afterwards() {
    let (mut cluster, receiver) = (Cluster::start("127.0.73.2", 15), Receiver::start());
    let admin = Person::at(cluster.http(1), "admin");
    add(&admin, &receiver.url, "alarm.*");
    others(1).into_iter().for_each(|node| cluster.nodes[node - 1].kill());
    let alarm = || receiver.events().into_iter().find(|(_, it)| it["data"]["name"] == "no-leader");
    wait_until("the last node sends its alarm", A_MINUTE, || alarm().is_some());
    cluster.restart(2);
    let (_, alarm) = alarm().unwrap();
    let log = format!(
        "webhooks/1/deliveries?state=delivered&item={}",
        alarm["data"]["alarm"].as_str().unwrap()
    );
    admin.sees(&log, "/items/0/type", "alarm.cleared");
    assert_eq!(admin.gets(&log)["items"][1]["payload"], alarm);
}

/// On the tables of all features, but without a node: these events need speech models or much setting up.
#[test]
fn transcripts_reviews_and_results_of_campaigns_have_events() {
    [5, 6].into_iter().for_each(rare_events_are_queued);
}

fn rare_events_are_queued(version: u8) {
    use tandem_store::bus::Event;
    let (mut db, catalog) =
        (rusqlite::Connection::open_in_memory().unwrap(), tandem::features::FEATURES.catalog());
    let db = db.transaction().unwrap();
    let mut sink = tandem_records::Sink::new(catalog.clone());
    sink.prepare(&db).unwrap();
    sink.write(&db, 1, &tandem_records::Row::encode(&tandem_center::Record::Agreed { version }))
        .unwrap();
    db.execute_batch(
        r#"INSERT INTO webhook_endpoint (secret, events) VALUES ('', '["*"]');
        INSERT INTO transcript (recording, call, state) VALUES ('r', 'c', 'waiting');
        UPDATE transcript SET state = 'final';
        INSERT INTO quality_review VALUES (5, 'call', 'c', 'ana', 'sales', 0, 'sue', 'scored', 0, 87.5, '{}');
        INSERT INTO news VALUES (NULL, 0, 'quality', 5, 'found', ''), (NULL, 0, 'quality', 5, 'scored', '');
        INSERT INTO campaign_attempt (call, campaign, list, lead, revision, phone, caller_id, started_ms) VALUES ('c', 1, 1, 1, 1, '', '', 0);
        UPDATE campaign_attempt SET result = 'sold';"#,
    )
    .unwrap();
    let review = |what| Event::ChangePublished { subject: "quality", about: 5, what };
    let finished = Event::Own(&TranscriptEvent::Finished { transcript: 1, call: None });
    catalog
        .emit(
            &db,
            (1, 0),
            &[
                finished,
                review("found"),
                review("scored"),
                Event::Own(&CampaignEvent::AttemptResultSaved { call: "c".into(), lead: 1 }),
            ],
        )
        .unwrap();
    catalog.follow(&db, (1, 0), &[]).unwrap();
    let bodies = tandem_store::all(&db, "SELECT body FROM outbox", [], |row| row.get(0)).unwrap();
    bodies.iter().for_each(|body: &String| is_described(&body.parse().unwrap()));
    let text = "SELECT concat_ws(' ', occasion, partner, body ->> '$.data.state', body ->> '$.data.score', body ->> '$.data.result')
                FROM outbox ORDER BY number";
    let events: Vec<String> = tandem_store::all(&db, text, [], |row| row.get(0)).unwrap();
    assert_eq!(
        events,
        [
            "transcript.finished call:c final",
            "review.scored review:5 scored 87.5",
            "campaign.result_saved call:c sold"
        ]
    );
}
