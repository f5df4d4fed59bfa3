//! A CRM stays in step: it edits customers with an API key, and gets their events with its own header.

use std::sync::atomic::Ordering::Relaxed;

use serde_json::{Value, json};
use tandem_settings::clock::unix_ms;

use super::logged;
use super::receiver::Receiver;
use crate::support::inside::Inside;
use crate::support::person::Person;

const ADA: &str = "00000000000000a1";
const TWIN: &str = "00000000000000a2";
const BOB: &str = "00000000000000b1";
const LOG: &str = "webhooks/1/deliveries";

#[test]
fn a_crm_edits_customers_and_learns_who_changed_them() {
    let centre = "queue = [{ id = 'sales' }]
        agent = [{ id = 'admin', password = 'admin', role = 'administrator' }]";
    let (node, receiver) = (Inside::serving("127.0.73.5", centre, &[]), Receiver::start());
    let admin = node.person("admin");
    admin.sees("status", "/agreed", tandem_center::version::NEWEST);
    let key = |name: &str, scope: &str, read_only: bool| {
        let key = admin
            .posts("api-keys", &json!({ "name": name, "scopes": [scope], "read_only": read_only }));
        Person { at: admin.at, token: key["secret"].as_str().unwrap().to_owned() }
    };
    let crm = key("CRM", "edit-customers", false);
    let headers = json!({ "Authorization": "Bearer hush-hush" });
    admin.posts("webhooks", &json!({ "name": "CRM", "url": receiver.url, "events": ["customer.*"], "headers": headers }));
    let endpoint = admin.gets("webhooks")["items"][0].clone();
    assert_eq!(endpoint["headers"], json!({ "Authorization": null }));
    sends(&admin, "PUT", "webhooks/1", &endpoint);

    other_answers_can_be_put_back(&admin);
    puts_and_patches(&admin, &crm);
    let reader = key("Reports", "manage-customers", true);
    assert_eq!(reader.tries("PATCH", &format!("customers/{ADA}"), "{}").0, 403);
    assert_eq!(crm.tries("GET", "customers/changes", "").0, 403);
    for (cursor, status) in [("soon", 400), ("99999999.1.0", 409)] {
        assert_eq!(reader.tries("GET", &format!("customers/changes?after={cursor}"), "").0, status);
    }
    admin.sees("webhooks", "/items/0/waiting", 0);
    assert!(receiver.head.lock().unwrap().contains(&"authorization: Bearer hush-hush".to_owned()));
    is_refused_with_a_text(&admin, &receiver);

    let cursor = reader.gets("customers/changes")["next"].as_str().unwrap().to_owned();
    merges_erases_and_imports(&admin, &crm);
    let feed = reader.gets(&format!("customers/changes?after={cursor}"));
    let changes = feed["items"].as_array().unwrap().iter().map(|change| &change["change"]);
    assert_eq!(Vec::from_iter(changes), ["merged", "deleted", "erased", "saved"]);
    assert_eq!(feed["items"][0]["into"], ADA);
    let stored =
        json!([admin.gets(LOG), admin.gets("webhooks"), admin.gets("audit-log")]).to_string();
    assert!(!stored.contains("Ada") && !stored.contains("hush"), "{stored}");
}

#[track_caller]
fn sends(who: &Person, method: &str, path: &str, body: &Value) -> Value {
    let (status, answer) = who.tries(method, path, &body.to_string());
    assert_eq!(status, 200, "{answer}");
    answer
}

fn other_answers_can_be_put_back(admin: &Person) {
    let settings = json!({ "name": "Spring", "queue": "sales", "mode": "preview" });
    let path = format!("campaigns/{}", admin.posts("campaigns", &settings)["number"]);
    let mut campaign = admin.gets(&path);
    campaign["settings"]["name"] = "Summer".into();
    assert_eq!(sends(admin, "PUT", &path, &campaign)["settings"], campaign["settings"]);

    sends(admin, "PUT", "sales/products/kettle", &json!({ "name": "Kettle", "price": 20 }));
    let mut product = admin.gets("sales/products")["products"][0].clone();
    product["price"] = 30.into();
    sends(admin, "PUT", "sales/products/kettle", &product);
    assert_eq!(admin.gets("sales/products")["products"][0], product);
}

fn puts_and_patches(admin: &Person, crm: &Person) {
    let path = &format!("customers/{ADA}");
    // As JSON, this note is longer than most bodies may be.
    let note = "\"".repeat(15_000);
    let mut read = sends(
        admin,
        "PUT",
        path,
        &json!({ "name": "Ada", "note": note, "fields": { "a": "1", "b": "2" } }),
    );
    read["class"] = "gold".into();
    sends(admin, "PUT", path, &read);
    let patch = json!({ "note": null, "fields": { "a": null, "c": "3" } });
    let patched = sends(crm, "PATCH", path, &patch);
    let values = ["name", "class", "note", "fields"].map(|name| &patched[name]);
    assert_eq!(json!(values), json!(["Ada", "gold", null, { "b": "2", "c": "3" }]));
    assert_eq!(sends(crm, "PATCH", path, &patch), patched);
    for (method, body, status) in [
        ("PUT", json!({ "name": "Ada", "nmae": "Ada" }), 400),
        ("PATCH", json!({ "nmae": "Ada" }), 400),
        ("PATCH", json!({ "name": null }), 400),
        ("PATCH", json!({ "contacts": [{ "channel": "phone", "address": "soon" }] }), 400),
        ("PATCH", json!({ "version": read["version"], "class": "lead" }), 409),
    ] {
        assert_eq!(crm.tries(method, path, &body.to_string()).0, status, "{body}");
    }
    assert_eq!(
        logged(admin, "", "/type"),
        json!(["customer.created", "customer.changed", "customer.changed"])
    );
    assert_eq!(logged(admin, "", "/data/api_key"), json!([null, null, "CRM"]));
    let data = json!({ "customer": ADA, "version": patched["version"], "changed_by": "admin", "api_key": "CRM" });
    assert_eq!(logged(admin, "", "/data")[2], data);
}

fn is_refused_with_a_text(admin: &Person, receiver: &Receiver) {
    let later = "Retry-After: Fri, 01 Jan 2100 00:00:00 GMT\r\n";
    *receiver.answer.lock().unwrap() = (later.into(), "Ada is locked for hush-hush".into());
    receiver.status.store(429, Relaxed);
    sends(admin, "PATCH", &format!("customers/{ADA}"), &json!({ "class": null }));
    admin.sees(LOG, "/items/0/error", "HTTP 429 Too Many Requests: Ada is locked for ***");
    assert!(admin.gets(LOG)["items"][0]["due"].as_u64() > Some(unix_ms() + 1_800_000));
    receiver.status.store(200, Relaxed);
}

fn merges_erases_and_imports(admin: &Person, crm: &Person) {
    let version = |id| admin.gets(&format!("customers/{id}"))["version"].clone();
    for id in [TWIN, BOB] {
        sends(crm, "PUT", &format!("customers/{id}"), &json!({ "name": "Somebody" }));
    }
    let merge =
        json!({ "version": version(ADA), "duplicate": TWIN, "duplicate_version": version(TWIN) });
    admin.posts(&format!("customers/{ADA}/merge"), &merge);
    let gone = crm.tries("PATCH", &format!("customers/{TWIN}"), "{}");
    assert_eq!(gone.1["reason"]["params"]["into"], ADA);
    assert_eq!(
        admin.tries("DELETE", &format!("customers/{BOB}?version={}", version(BOB)), "").0,
        204
    );
    let report =
        admin.posts(&format!("customers/{ADA}/erase"), &json!({ "version": version(ADA) }));
    assert_eq!(report["kept"]["webhook"]["items"], json!(["CRM"]));
    for id in [ADA, TWIN] {
        let again = crm.tries("PUT", &format!("customers/{id}"), r#"{"name": "Ada"}"#);
        assert_eq!(again.0, 404, "a repeated request brings nobody back: {again:?}");
    }
    assert_eq!(admin.tries("POST", "customers/import", "name,account\nCy,K1\n").0, 200);

    let of = |kind: &str, field| logged(admin, &format!("type=customer.{kind}"), field);
    let merged = json!({ "customer": TWIN, "into": ADA, "changed_by": "admin", "api_key": null });
    assert_eq!(of("merged", "/data"), json!([merged]));
    assert_eq!(
        [of("deleted", "/data/customer"), of("erased", "/data/customer")],
        [json!([BOB]), json!([ADA])]
    );
    assert_eq!(of("imported", "/data/added"), json!([1]));
}
