//! What the Admin area asks before and after it saves: the catalogue, faults, consequences, uses and the checklist.

use serde_json::{Value, json};

use super::{outcome, sets};
use crate::scope::start;
use crate::support::line::Line;
use crate::support::person::{A_MINUTE, Person};
use crate::support::side::{Side, both_hear, picks_up};
use crate::support::wait_until;

fn change(action: &str, object: &str, value: Value) -> Value {
    let (kind, id) = object.split_once('/').unwrap();
    json!({ "action": action, "kind": kind, "id": id, "value": value, "detach": true })
}

fn set(object: &str, value: Value) -> Value {
    change("set", object, value)
}

fn archive(object: &str) -> Value {
    change("archive", object, json!({}))
}

fn sends(who: &Person, route: &str, changes: &[Value]) -> (u16, Value) {
    who.tries("POST", &format!("configuration/{route}"), &json!({ "changes": changes }).to_string())
}

/// Each consequence as its code, followed by its parameters in the order of their names.
#[track_caller]
fn warns(who: &Person, changes: &[Value]) -> String {
    let (_, answer) = sends(who, "preview", changes);
    assert_eq!(answer["faults"], json!([]), "{answer}");
    let all = answer["consequences"].as_array().unwrap().iter().map(|of| {
        let params = of["reason"]["params"].as_object().unwrap().values();
        let words = [&of["reason"]["code"]].into_iter().chain(params);
        Vec::from_iter(words.filter_map(Value::as_str)).join(" ")
    });
    Vec::from_iter(all).join("; ")
}

fn reads(who: &Person, object: &str) -> Value {
    who.gets(&format!("configuration/objects/{object}"))
}

fn uses(who: &Person, object: &str) -> String {
    let found = reads(who, &format!("{object}/uses"));
    let line = |of: &Value| ["kind", "id", "key"].map(|key| of[key].as_str().unwrap()).join(" ");
    Vec::from_iter(found["items"].as_array().unwrap().iter().map(line)).join("; ")
}

fn done(who: &Person) -> String {
    let list = who.gets("checklist");
    let done = list["items"].as_array().unwrap().iter().filter(|of| of["done"] == true);
    Vec::from_iter(done.filter_map(|of| of["check"].as_str())).join(" ")
}

#[test]
fn objects_come_back_as_they_were_sent_and_a_request_can_be_repeated() {
    let (_node, _api, [root, lea]) = start("127.0.56.31", "", ["root", "lea"]);
    sets(&root, "queue/old", &json!({}));
    let flow = json!({ "start": "go", "title": "主菜单", "steps": { "go": { "do": "transfer", "number": "queue:billing" } } });
    let centre = json!({ "entries": { "numbering": { "country_code": "86" }, "records": {}, "hidden_modules": [] } });
    let mut changes = [
        set("flow/voicemail", json!({ "flow": flow })),
        set("centre/all", centre.clone()),
        set("retention/all", json!({ "entries": [] })),
        set("agent/zoe", json!({ "password": "a long enough secret", "role": "supervisor" })),
        archive("queue/old"),
    ];
    let version = reads(&root, "queue/old")["version"].as_u64().unwrap();
    for (change, version) in changes.iter_mut().zip([version, 0, 0, 0, version]) {
        change["version"] = json!(version);
    }
    assert_eq!(outcome(sends(&root, "changes", &changes)), "done");
    assert_eq!(warns(&root, &changes), "");
    assert_eq!(sends(&root, "changes", &changes).1["changed"], false);
    changes[3]["value"]["password"] = json!("another long secret");
    for route in ["preview", "changes"] {
        assert_eq!(outcome(sends(&root, route, &changes)), "object-version-stale");
    }
    let all = &root.gets("configuration/objects")["kinds"];
    assert_eq!((&all["flow"][0]["flow"], &all["centre"][0]["value"]), (&flow, &centre));
    assert_eq!(all["retention"][0]["value"], json!({ "entries": [] }));
    assert_eq!(
        json!([all["agent"][6]["secrets"], all["queue"][2]["archived"]]),
        json!([["password"], true])
    );
    assert!(!all.to_string().contains("argon2"));
    assert_eq!(
        uses(&root, "queue/billing"),
        "agent ben queues; agent sam supervises; flow voicemail go"
    );

    let broken = json!({ "start": "a", "steps": { "a": { "do": "enqueue", "queue": "none" } } });
    for (change, place) in [
        (set("agent/ben", json!({ "queues": ["none"] })), json!(["agent", "ben", "queues", null])),
        (
            set("queue/billing", json!({ "ring_seconds": -1 })),
            json!(["queue", "billing", "ring_seconds", null]),
        ),
        (
            set("centre/all", json!({ "entries": { "colour": "red" } })),
            json!(["centre", null, "colour", null]),
        ),
        (set("flow/new", json!({ "flow": broken })), json!(["flow", "new", null, "a"])),
    ] {
        let fault = &sends(&root, "preview", &[change]).1["faults"][0];
        assert_eq!(
            json!([fault["kind"], fault["id"], fault["key"], fault["step"]]),
            place,
            "{fault}"
        );
    }
    let draft = json!({ "draft": { "text": "[[queue]]\nid = 'q'\nnme = 'Q'", "flows": {} } });
    assert_eq!(root.posts("configuration/preview", &draft)["faults"][0]["line"], 3);
    assert_eq!(outcome(root.tries("POST", "configuration/preview", "{}")), "preview-needs-one");
    assert_eq!([sends(&lea, "preview", &changes).0, lea.tries("GET", "checklist", "").0], [403; 2]);
}

#[test]
fn detaching_widens_no_scope_and_no_capacity() {
    let more =
        "[[capacity]]\nid = 'own'\npeople = ['ben']\n[[unit]]\nid = 'u'\npeople = ['ben', 'ana']";
    let (_node, _api, [root]) = start("127.0.56.32", more, ["root"]);
    let changes = ["number/voicemail", "flow/voicemail", "queue/billing", "team/day", "agent/ben"]
        .map(archive);
    assert_eq!(warns(&root, &changes), "will-stop-answering voicemail");
    assert_eq!(outcome(sends(&root, "changes", &changes)), "done");
    let [sam, lea, ana, unit] = ["agent/sam", "agent/lea", "agent/ana", "unit/u"]
        .map(|of| reads(&root, of)["value"].clone());
    assert_eq!(
        json!([sam["supervises"], sam["scope"], lea["scope"], ana["team"], unit["people"]]),
        json!([[], "limited", "limited", null, ["ana"]])
    );
    assert_eq!(reads(&root, "capacity/own")["archived"], true);
}

#[test]
fn forwarding_to_a_number_that_is_removed_is_not_sent_outside_unnoticed() {
    let (_node, _api, [root]) = start("127.0.56.39", "", ["root"]);
    let changes = [
        set("trunk/main", json!({ "address": "sip:127.0.56.39:5090" })),
        set("number/2025550101", json!({ "agent": "ana" })),
        set("agent/ben", json!({ "forward_busy": "2025550101" })),
    ];
    assert_eq!(outcome(sends(&root, "changes", &changes)), "done");
    let removal = json!({ "action": "archive", "kind": "number", "id": "2025550101" });
    assert_eq!(
        warns(&root, &[removal]),
        "will-stop-answering 2025550101; will-dial-outside 2025550101"
    );
}

#[test]
fn the_last_person_who_leaves_a_unit_gets_a_warning() {
    let more = "[[agent]]\nid = 'walt'\n[[agent]]\nid = 'gus'\n[[order_type]]\nid = 'repair'\n\
        [[unit]]\nid = 'water'\npeople = ['walt']\nleaders = ['gus']";
    let (_node, _api, [root]) = start("127.0.56.33", more, ["root"]);
    assert_eq!(warns(&root, &[archive("agent/walt")]), "");
    let leave = [archive("agent/walt"), set("agent/gus", json!({ "suspended": true }))];
    assert_eq!(warns(&root, &leave), "will-empty-unit 0 water");
}

#[test]
fn the_history_of_an_order_names_somebody_who_has_left() {
    let more = "[[order_type]]\nid = 'repair'\n[[order_type]]\nid = 'leak'\nname = 'Leak'\nname_zh = '漏水'";
    let (_node, _api, [root, ana]) = start("127.0.56.33", more, ["root", "ana"]);
    ana.sees("names?ids=leak", "/objects/order_type/leak/name_zh", "漏水");
    ana.sees("orders/setup", "/types/0/id", "repair");
    let opened = ana.posts("orders", &json!({ "type": "repair", "text": "It leaks" }));
    let renamed = [set("agent/ana", json!({ "name": "Ana Ruiz" }))];
    assert_eq!(outcome(sends(&root, "changes", &renamed)), "done");
    assert_eq!(outcome(sends(&root, "changes", &[archive("agent/ana")])), "done");
    root.sees("team/former", "/people/ana", "Ana Ruiz");
    root.sees(&format!("orders/{}", opened["number"]), "/names/ana", "Ana Ruiz");
    assert_eq!(outcome(sends(&root, "changes", &[archive("order_type/leak")])), "done");
    assert_eq!(
        root.gets("names?ids=ana,leak")["objects"],
        json!({ "agent": { "ana": { "name": "Ana Ruiz" } }, "order_type": { "leak": { "name": "Leak", "name_zh": "漏水" } } })
    );
}

#[test]
fn risky_changes_have_consequences_and_ordinary_ones_have_none() {
    let more =
        "[[order_type]]\nid = 'repair'\n[[channel]]\nid = 'chat'\nqueue = 'billing'\nchat = {}";
    let (node, _api, [root]) = start("127.0.56.33", more, ["root"]);
    let ordinary = [
        set("agent/zoe", json!({ "name": "Zoe", "role": "supervisor", "queues": ["new"] })),
        set("queue/new", json!({ "name": "Returns" })),
        set("number/300", json!({ "agent": "zoe" })),
        set("trunk/main", json!({ "address": "sip:127.0.56.33:5090" })),
        set("centre/all", json!({ "entries": { "numbering": { "country_code": "49" } } })),
    ];
    assert_eq!(warns(&root, &ordinary), "");
    assert_eq!(outcome(sends(&root, "changes", &ordinary)), "done");
    root.posts("orders", &json!({ "type": "repair", "text": "It leaks" }));
    assert_eq!(
        outcome(root.tries("PUT", "customers/00000000000000c1", r#"{"name": "Otto"}"#)),
        "done"
    );
    root.posts("api-keys", &json!({ "name": "CRM", "scopes": ["administer"] }));
    root.posts("campaigns", &json!({ "name": "Spring", "queue": "new" }));
    let mut inbox = root.gets("inbox/settings");
    inbox["rules"] = json!([{ "name": "All", "trigger": "new", "conditions": [], "queue": "new" }]);
    assert_eq!(outcome(root.tries("PUT", "inbox/settings", &inbox.to_string())), "done");
    assert_eq!(uses(&root, "queue/new"), "agent zoe queues; inbox_rule 1 queue; campaign 1 queue");
    let before = root.gets("configuration/objects");
    for (change, expected) in [
        (set("agent/zoe", json!({ "scope": "everybody" })), "will-see-all-queues Zoe"),
        (
            set("custom_role/privacy", json!({ "permissions": ["administer"] })),
            "will-administer eve",
        ),
        (
            set("agent/zoe", json!({ "suspended": true })),
            "will-have-no-agents Returns; will-not-ring Zoe 300",
        ),
        (
            set("second_factor/all", json!({ "entries": [{ "role": "agent" }] })),
            "will-need-second-factor 2 ana, ben",
        ),
        (archive("trunk/main"), "will-lose-emergency-route 110, 112, 911"),
        (set("agent/ana", json!({ "extension": "110" })), "will-lose-emergency-route 110"),
        (archive("queue/new"), "will-break-users Returns All, Spring"),
        (archive("order_type/repair"), "will-leave-orders 1 repair"),
        (archive("centre/all"), "will-change-country 1"),
        (set("order_type/repair", json!({ "keep_days": 9 })), "will-expire-orders 1 9 repair"),
        (set("channel/chat", json!({ "keep_days": 9 })), "will-expire-conversations chat 0 9"),
    ] {
        assert_eq!(warns(&root, &[change]), expected);
    }
    assert_eq!(
        warns(
            &root,
            &[set("agent/ben", json!({ "role": "administrator" })), archive("agent/root")]
        ),
        "will-lose-own-rights; will-administer ben; will-stop-api-keys CRM root"
    );
    let mut caller = node.phone();
    let offer = caller.sdp("sendrecv");
    caller.calls("alice", "support", &offer);
    caller.is_told(200);
    let moved = set("number/support", json!({ "queue": "new" }));
    assert_eq!(warns(&root, &[moved, archive("queue/support")]), "will-drop-callers 1 support");
    assert_eq!(root.gets("configuration/objects"), before);
}

#[test]
fn the_checklist_follows_a_real_call_and_retention_counts_its_recording() {
    let (node, _api, [root]) = start("127.0.56.34", "", ["root"]);
    assert_eq!(done(&root), "people number");
    sets(&root, "agent/ana", &json!({ "queues": [] }));
    assert_eq!(done(&root), "people", "voicemail reaches no agent");
    let ana = json!({ "queues": ["support"], "device": "sip:ana@127.0.56.34:5070", "always_ready": true });
    let trunk = json!({ "address": "sip:127.0.56.35:5090", "sources": ["127.0.56.35"], "emergency_numbers": ["112"] });
    let keeps = |days: u32| set("retention/all", json!({ "entries": [{ "keep_days": days }] }));
    let changes = [
        set("agent/ana", ana),
        set("trunk/main", trunk),
        set("queue/support", json!({ "record": true })),
        keeps(90),
    ];
    assert_eq!(outcome(sends(&root, "changes", &changes)), "done");
    assert_eq!(done(&root), "people number emergency retention");

    let (mut caller, mut ana) = (Line::new("127.0.56.35", node.sip()), node.phone_at(5070));
    let offer = caller.sdp("sendrecv");
    caller.calls("alice", "support", &offer);
    let audio = caller.is_told(200).audio();
    caller.acks("");
    let mut ana = Side { audio: picks_up(&mut ana).0, line: ana, voice: 0x20 };
    let mut caller = Side { line: caller, audio, voice: 0x10 };
    both_hear(&mut caller, &mut ana);
    assert_eq!(
        warns(&root, &[archive("agent/ana"), set("trunk/main", json!({ "prefix": "9" }))]),
        "will-have-no-agents support; will-sign-out-in-call ana; will-affect-trunk-calls 1 main"
    );
    // Shorter calls are not measured.
    let mut packets = 0..75;
    caller.line.speaks_until(audio, 0x10, || packets.next().is_none());
    caller.line.hangs_up();
    ana.line.is_hung_up();
    wait_until("all is done", A_MINUTE, || {
        done(&root) == "people trunk number test_call emergency retention"
    });

    let rows = rusqlite::Connection::open(node.node().records.file()).unwrap();
    wait_until("the call is cleared, and its recording is complete", A_MINUTE, || {
        let mut ended = rows.prepare("SELECT 1 FROM recording WHERE ended_ms > 0").unwrap();
        node.node().replica.read_local(|machine| machine.center().calls().len() == 0)
            && ended.exists([]).unwrap()
    });
    let ten_days_earlier = "UPDATE recording SET ended_ms = ended_ms - 864000000;
                            UPDATE cdr SET arrived_ms = arrived_ms - 864000000";
    rows.execute_batch(ten_days_earlier).unwrap();
    assert_eq!([11, 9].map(|days| warns(&root, &[keeps(days)])), ["", "will-delete-recording"]);
    let records = [set("centre/all", json!({ "entries": { "records": { "keep_days": 9 } } }))];
    assert_eq!(warns(&root, &records), "", "a call stays as long as its recording");
    rows.execute_batch("UPDATE recording SET deleted_ms = 1").unwrap();
    assert_eq!(warns(&root, &records), "will-delete-records 1 9");
}

#[test]
fn an_unsaved_identity_provider_is_asked_whether_it_knows_the_client() {
    let (_node, _api, [root]) = start("127.0.56.36", "", ["root"]);
    let server = std::net::TcpListener::bind("127.0.56.36:0").unwrap();
    let issuer = format!("http://{}", server.local_addr().unwrap());
    // One document serves as both the discovery document and the key set.
    let document = json!({
        "issuer": issuer, "authorization_endpoint": issuer, "token_endpoint": issuer, "jwks_uri": issuer, "keys": [],
        "response_types_supported": ["code"], "subject_types_supported": ["public"],
        "id_token_signing_alg_values_supported": ["RS256"], "token_endpoint_auth_methods_supported": ["client_secret_post"],
    });
    crate::channels::services::serve_http(server, move |body| {
        let is_known = String::from_utf8_lossy(body).contains("client_secret=right");
        let error = json!({ "error": if is_known { "invalid_grant" } else { "invalid_client" } });
        Some(if body.is_empty() { (200, document.to_string()) } else { (400, error.to_string()) })
    });
    for (secret, code) in
        [("right", "sso-test-client-not-rejected"), ("wrong", "sso-test-client-wrong")]
    {
        let value = json!({ "issuer": issuer, "client_id": "t", "secret": secret, "group": [{ "name": "g", "role": "agent" }] });
        let test = root.posts(
            "configuration/test",
            &json!({ "kind": "identity_provider", "id": "sso", "value": value }),
        );
        assert_eq!(test["steps"][1]["reason"]["code"], code, "{test}");
    }
    let queue = r#"{"kind": "queue", "id": "support"}"#;
    assert_eq!(outcome(root.tries("POST", "configuration/test", queue)), "object-not-testable");
}
