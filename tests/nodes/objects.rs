//! People and settings as objects: versions, atomic changes, the archive, and what one change costs.

mod accounts;
mod bots;
mod credentials;
mod leavers;
mod one_index;
mod preview;
mod scopes;
mod turnover;

use serde_json::{Value, json};
use tandem_center::objects::{Object, ObjectKey, Objects};
use tandem_center::{AgentId, Center, CommandId};
use tandem_node::publishing::{Author, Publisher};
use tandem_settings::config::objects::{imported, next_position, text, tidy_body};

use crate::scope::{Socket, start};
use crate::support::inside::Inside;
use crate::support::person::{A_MINUTE, Person};
use crate::support::{get, wait_until};

/// The code of a refusal, or `done`.
fn outcome((status, answer): (u16, Value)) -> String {
    if status < 300 {
        "done".into()
    } else {
        answer["reason"]["code"].as_str().map_or_else(|| answer.to_string(), Into::into)
    }
}

fn asks(who: &Person, method: &str, object: &str, body: &Value) -> String {
    outcome(who.tries(method, &format!("configuration/objects/{object}"), &body.to_string()))
}

#[track_caller]
fn sets(who: &Person, object: &str, value: &Value) {
    assert_eq!(asks(who, "PUT", object, &json!({ "value": value })), "done", "{object} {value}");
}

fn signs_in(beside: &Person, user: &str, password: &str) -> Result<Person, String> {
    let answer =
        beside.tries("POST", "login", &json!({ "user": user, "password": password }).to_string());
    let token = answer.1["token"].as_str().map(str::to_owned);
    token.map(|token| Person { at: beside.at, token }).ok_or_else(|| outcome(answer))
}

#[test]
fn editors_conflict_only_on_the_same_object_and_changes_are_all_or_nothing() {
    let (node, _api, [root]) = start("127.0.56.1", "", ["root"]);
    sets(&root, "trunk/main", &json!({ "address": "sip:127.0.56.9", "label": "主线路" }));
    let [trunk, queue] =
        ["trunk/main", "queue/billing"].map(|of| root.gets(&format!("configuration/objects/{of}")));
    let edit = |read: &Value, seconds: u32| json!({ "version": read["version"], "value": { "ring_seconds": seconds } });
    assert_eq!(asks(&root, "PUT", "trunk/main", &edit(&trunk, 20)), "done");
    let mut whole = queue.clone();
    whole["value"]["ring_seconds"] = json!(20);
    assert_eq!(asks(&root, "PUT", "queue/billing", &whole), "done", "PUT takes GET's answer");

    let before = root.gets("configuration");
    assert_eq!(asks(&root, "PUT", "trunk/main", &edit(&trunk, 30)), "object-version-stale");
    assert_eq!(asks(&root, "PUT", "sip/all", &json!({})), "object-kind-unknown");
    assert_eq!(asks(&root, "PUT", "screen/mine", &json!({})), "entry-invalid");
    assert_eq!(asks(&root, "DELETE", "flow/voicemail", &json!({})), "entry-needed");
    let set = |kind: &str, id: &str, value: Value| json!({ "action": "set", "kind": kind, "id": id, "value": value });
    let together = |queue: &str| {
        let changes = [
            set("number", "300", json!({ "queue": queue })),
            set("queue", "returns", json!({})),
            set("reasons", "all", json!({ "entries": { "lunch": "午餐" } })),
            set("screen", "all", json!({ "entries": [{ "pattern": "666", "action": "deny" }] })),
        ];
        outcome(root.tries(
            "POST",
            "configuration/changes",
            &json!({ "changes": changes }).to_string(),
        ))
    };
    assert_eq!(together("nowhere"), "entry-invalid");
    assert_eq!(root.gets("configuration"), before);
    assert_eq!(together("returns"), "done");
    let directory = node.looks_at(|center| center.directory().clone());
    assert_eq!((directory.refuses("666"), &*directory.reasons["lunch"]), (Some(603), "午餐"));
    assert_eq!(directory.numbers["300"].queue().unwrap().as_str(), "returns");
}

#[test]
fn an_old_revision_gets_its_secrets_back_and_revives_nobody() {
    let (node, _api, [root]) = start("127.0.56.2", "", ["root"]);
    sets(
        &root,
        "trunk/main",
        &json!({ "address": "sip:127.0.56.9", "user": "u", "password": "hush" }),
    );
    let old = root.gets("configuration")["revision"].clone();
    sets(&root, "queue/newer", &json!({}));
    sets(&root, "agent/ana", &json!({ "queues": ["newer"] }));
    sets(&root, "agent/ben", &json!({ "name": "Ben" }));
    assert_eq!(
        ["trunk/main", "agent/ben"].map(|of| asks(&root, "DELETE", of, &json!({}))),
        ["done"; 2]
    );
    assert_eq!(asks(&root, "PUT", "agent/ben", &json!({})), "object-archived");
    let now = root.gets("configuration");
    assert_eq!(now["archived"], json!({ "agent": ["ben"], "trunk": ["main"] }));
    assert_eq!(
        root.gets("team/former"),
        json!({ "people": { "ben": "Ben" }, "queues": {}, "flows": { "voicemail": "voicemail" } })
    );
    let restores = |query: &str| {
        let draft = root.gets(&format!("configuration/revisions/{old}{query}"));
        root.tries(
            "PUT",
            "configuration",
            &json!({ "over": now["revision"], "draft": draft }).to_string(),
        )
    };
    assert!(restores("").1.to_string().contains("ben is the id of somebody who has left"));
    assert_eq!(restores("?keep_people=true").0, 200);
    assert_eq!(node.node().in_force().config.trunk[0].password.as_ref().unwrap().reveal(), "hush");
    assert_eq!(signs_in(&root, "ben", "ben").err().unwrap(), "login-wrong");
    let history = root.gets("configuration/objects/trunk/main/versions");
    let saves = root.gets("configuration/objects/trunk/main/saves?limit=2");
    assert_eq!(saves["items"][1]["object"]["archived"], true);
    assert_eq!(saves["next"], history["items"][1]["version"].to_string());
    let archived = history["items"].as_array().unwrap().iter().map(|of| of["archived"].clone());
    assert_eq!(Vec::from_iter(archived), [false, true, false]);
    assert_eq!(
        history["items"][2]["value"],
        json!({ "name": "main", "address": "sip:127.0.56.9", "user": "u" })
    );
}

#[test]
fn a_changed_person_is_sent_only_to_the_desks_that_show_them() {
    let (_node, _api, [root, ana, lea]) = start("127.0.56.3", "", ["root", "ana", "lea"]);
    sets(&root, "team/day", &json!({ "name": "Day" }));
    let mut desks = [&ana, &lea, &root].map(|who| Socket::open(who, &json!({})));
    for desk in &mut desks {
        desk.next("\"snapshot\"", "zoe");
    }
    sets(&root, "agent/zoe", &json!({ "queues": ["billing"] }));
    assert!(desks[2].next("\"snapshot\"", "Anna").to_string().contains("zoe"));
    sets(&root, "agent/ana", &json!({ "name": "Anna" }));
    for desk in &mut desks[..2] {
        assert!(desk.next("\"snapshot\"", "zoe").to_string().contains("Anna"));
    }
}

#[test]
fn adding_one_person_among_five_thousand_stores_less_than_ten_kilobytes() {
    let (node, _api, []) = start("127.0.56.4", "", []);
    let publisher = Publisher::new(node.node().clone());
    let command = |id: &str, edit: &dyn Fn(&Objects) -> Objects| {
        let current = publisher.current();
        let (over, objects) = (current.revision, edit(&current.objects));
        let ready = publisher.prepare_objects(current, objects).unwrap();
        let (by, command) = (AgentId::parse("root").unwrap(), CommandId::parse(id).unwrap());
        node.block_on(publisher.command(ready, Author { by, command, over, note: "".into() }))
    };
    let person = |number: u32| {
        format!("[[agent]]\nid = 'p{number}'\nqueues = ['support']\nextension = '7{number:04}'\n")
    };
    let many = command("many", &|all| {
        let text = text(all) + &String::from_iter((1..5_000).map(person));
        imported(all, &text, &tandem_settings::config::objects::flows(all))
    });
    node.node().propose_then(&many, drop);
    wait_until("they are stored", A_MINUTE, || {
        node.looks_at(|center| !center.published().is_none())
            // The history of teams takes so many people in several commands.
            && node.block_on(node.node().wait_for_publication())
    });
    let one = command("one", &|all| {
        let new = Object {
            position: next_position(all, "agent"),
            body: tidy_body(&person(0)),
            ..Object::default()
        };
        all.clone().into_iter().chain([(ObjectKey::new("agent", "p0"), new)]).collect()
    });

    let mut center = node.looks_at(Center::clone);
    let mut cache = std::collections::BTreeMap::from_iter(center.changed(&center.everything()));
    let log = one.encode(center.version()).unwrap().len();
    let outcome = center.apply(center.index() + 1, center.at(), one).unwrap();
    let pairs = center.changed(&outcome.touched);
    let cached: usize =
        pairs.iter().map(|(key, value)| key.len() + value.as_ref().map_or(0, Vec::len)).sum();
    let rows = tandem_records::Row::all(&center, &outcome).concat().len();
    assert!(log + cached + rows < 10_000, "log {log}, cache {cached}, rows {rows}");
    cache.extend(pairs);
    let cached =
        Center::from_pairs(cache.into_iter().filter_map(|(key, value)| Some((key, value?))));
    for loaded in [cached.unwrap(), Center::load(&center.save()).unwrap()] {
        assert!(
            loaded.published() == center.published() && loaded.directory() == center.directory()
        );
    }
}

#[test]
fn a_centre_without_numbers_and_queues_becomes_ready_and_is_set_up() {
    let entries = "[http]\nlisten = '127.0.56.5:8080'\n[[agent]]\nid = 'root'\npassword = 'root'\nrole = 'administrator'";
    let node = Inside::start("127.0.56.5", entries, &[]);
    let (_api, at) = (node.serves_http(), node.node().config.http.listen);
    wait_until("it is ready", A_MINUTE, || matches!(get(at, "/readyz", None), Ok((200, _))));
    let root = Person::at(at, "root");
    sets(&root, "queue/first", &json!({}));
    assert_eq!(root.gets("queues")["items"][0]["id"], "first");
}

#[test]
fn a_name_that_could_mean_two_people_removes_neither() {
    let (_node, _api, [root]) = start("127.0.56.11", "", ["root"]);
    sets(&root, "agent/ana", &json!({ "login": "anna" }));
    sets(&root, "agent/ben", &json!({ "login": "ana" }));
    assert_eq!(outcome(root.tries("DELETE", "configuration/people/ana", "")), "person-ambiguous");
}

#[test]
fn a_queue_with_a_waiting_conversation_can_be_renamed_but_not_removed() {
    let more = "[[queue]]\nid = 'web'\n[[channel]]\nid = 'site'\nqueue = 'web'\nform = { answers_by = 'mail' }\n\
        [[channel]]\nid = 'mail'\nqueue = 'support'\nsecret = 'password'\n\
        mail = { address = 'help@example.org', imap_host = '127.0.56.12', smtp_host = '127.0.56.12' }";
    let (node, _api, [root]) = start("127.0.56.12", more, ["root"]);
    sets(&root, "queue/web", &json!({ "name": "Web" }));
    let sent = root.tries(
        "POST",
        "channels/site/form",
        r#"{"email": "nora@example.com", "text": "Help"}"#,
    );
    assert_eq!(outcome(sent), "done");
    wait_until("it waits", A_MINUTE, || node.looks_at(|center| center.tasks().len() == 1));
    sets(&root, "queue/web", &json!({ "name": "网站" }));
    sets(&root, "channel/site", &json!({ "queue": "support" }));
    let refusal = root.tries("DELETE", "configuration/objects/queue/web", "").1.to_string();
    assert!(refusal.contains("still has 1 open conversations"), "{refusal}");
}

#[test]
fn the_country_and_the_time_zone_change_without_a_restart() {
    let (node, _api, [root]) = start("127.0.56.13", "[numbering]\ncountry_code = '1'", ["root"]);
    let country = || {
        node.looks_at(|center| {
            center.directory().numbering.as_ref().map(|rule| rule.country.clone())
        })
    };
    wait_until("the file's country is in force", A_MINUTE, || country() == Some("1".into()));
    for wrong in
        [json!({ "time_zone": "Asia/Nowhere" }), json!({ "numbering": { "country_code": "0049" } })]
    {
        let body = json!({ "value": { "entries": wrong } }).to_string();
        let (status, refusal) = root.tries("PUT", "configuration/objects/centre/all", &body);
        assert!(status == 422 && refusal.to_string().contains("centre, "), "{refusal}");
    }
    let imports_otto = || {
        root.tries("POST", "customers/import", "name,phone\nOtto,030 7654321\n").1["added"].clone()
    };
    assert_eq!(imports_otto(), 1);

    let numbering = json!({ "country_code": "49", "national_prefix": "0" });
    sets(
        &root,
        "centre/all",
        &json!({ "entries": { "time_zone": "Europe/Berlin", "numbering": numbering } }),
    );
    assert_eq!(country(), Some("49".into()));
    assert_eq!(
        root.tries("POST", "customers/import", "name,phone\nNora,030 1234567\n").1["added"],
        1
    );
    assert_eq!(root.gets("customers?number=%2B49301234567")["items"][0]["name"], "Nora");
    assert_eq!(root.gets("customers?number=0307654321")["items"][0]["name"], "Otto");
    assert_eq!(root.gets("callers/%2B49307654321")["customer"]["name"], "Otto");
    assert_eq!(imports_otto(), 0);
    let campaign =
        root.tries("POST", "campaigns", r#"{"name": "Spring", "queue": "support"}"#).1.to_string();
    assert!(campaign.contains("Europe/Berlin"), "{campaign}");

    assert_eq!(asks(&root, "DELETE", "centre/all", &json!({})), "done");
    wait_until("the file's country is back", A_MINUTE, || country() == Some("1".into()));
    sets(&root, "centre/all", &json!({ "entries": { "time_zone": "UTC" } }));
}

#[test]
fn a_shift_file_names_people_by_their_present_logins() {
    let (_node, _api, [root]) = start("127.0.56.15", "", ["root"]);
    sets(&root, "agent/ana", &json!({ "login": "安娜" }));
    sets(&root, "agent/ben", &json!({ "login": "ana" }));
    let file = "Login,2027-01-04\nana,09:00-17:00\n";
    assert_eq!(outcome(root.tries("POST", "shifts/import", file)), "done");
    let week = root.gets("shifts?from=1799020800000");
    assert_eq!(week["shifts"][0]["person"], "ben", "{week}");
}
