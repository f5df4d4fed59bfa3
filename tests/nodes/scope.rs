//! Rights under a changing configuration, and a lead's scope at the entrances that are not lists.

use std::net::TcpListener;

use serde_json::{Value, json};
use tandem_center::TextPublication;
use tandem_center::publication::Written;
use tandem_center::{AgentId, Command, CommandId};
use tandem_http::ApiHandle;
use tandem_http::client::{Cti, Server};
use tandem_node::publishing::Publisher;
use tokio::runtime::Runtime;

use crate::support::inside::Inside;
use crate::support::line::Line;
use crate::support::person::{A_MINUTE, Person};
use crate::support::wait_until;

const CENTRE: &str = r#"
[[queue]]
id = "support"
[[queue]]
id = "billing"
[[number]]
number = "support"
queue = "support"
[[number]]
number = "voicemail"
flow = "voicemail"
[[team]]
id = "day"
lead = "lea"
[[custom_role]]
id = "privacy"
permissions = ["erase-data", "take-calls"]
"#;

const PEOPLE: [(&str, &str); 6] = [
    ("ana", "queues = ['support']\nteam = 'day'"),
    ("ben", "queues = ['billing']"),
    ("eve", "custom_role = 'privacy'"),
    ("lea", "role = 'supervisor'"),
    ("root", "role = 'administrator'"),
    ("sam", "role = 'supervisor'\nsupervises = ['billing']"),
];

const VOICEMAIL: &str = r#"
start = "answer"
steps.answer = { do = "answer", next = "message" }
steps.message = { do = "record", queue = "billing", next = "end", on_failure = "end" }
steps.end = { do = "hang_up" }
"#;

pub(crate) fn start<const N: usize>(
    ip: &str,
    more: &str,
    names: [&str; N],
) -> (Inside, ApiHandle, [Person; N]) {
    let people =
        PEOPLE.map(|(id, keys)| format!("[[agent]]\nid = '{id}'\npassword = '{id}'\n{keys}\n"));
    let entries = format!("[http]\nlisten = '{ip}:8080'\n{CENTRE}{}{more}", people.concat());
    let node = Inside::start(ip, &entries, &[("voicemail", VOICEMAIL)]);
    let api = node.serves_http();
    let people = names.map(|name| Person::at(node.node().config.http.listen, name));
    (node, api, people)
}

fn ids(rows: &Value) -> Vec<&str> {
    rows.as_array().unwrap().iter().map(|row| row["id"].as_str().unwrap()).collect()
}

fn status(who: &Person, path: &str, body: &Value) -> u16 {
    who.tries("POST", path, &body.to_string()).0
}

fn commands(who: &Person, command: &Value) -> u16 {
    status(who, "commands", &json!({ "id": command["do"], "command": command }))
}

fn calls(node: &Inside, from: &str, number: &str) -> Line {
    let mut line = node.phone();
    let offer = line.sdp("sendrecv");
    line.calls(from, number, &offer);
    line
}

/// Leaves a voicemail for the queue `billing`, and returns its path.
fn leaves_voicemail(node: &Inside, root: &Person, from: &str) -> String {
    let mut caller = calls(node, from, "voicemail");
    let audio = caller.is_told(200).audio();
    caller.acks("");
    caller.speaks_until(audio, 0x10, || {
        node.looks_at(|center| center.calls().any(|call| call.has_spoken()))
    });
    caller.hangs_up();
    root.sees("messages", "/items/0/queue", "billing");
    wait_until("the call is over", A_MINUTE, || {
        node.looks_at(|center| center.calls().next().is_none())
    });
    format!("recordings/{}", root.gets("messages")["items"][0]["id"].as_str().unwrap())
}

/// The status of a request, and the reason if it is refused.
fn outcome(who: &Person, method: &str, path: &str, body: &str) -> String {
    let (status, answer) = who.tries(method, path, body);
    format!("{status} {}", answer["reason"]["code"].as_str().unwrap_or_default()).trim().to_owned()
}

pub(crate) struct Socket(Cti, Runtime);

impl Socket {
    pub(crate) fn open(who: &Person, subscribe: &Value) -> Self {
        Self::saying(who, json!({ "subscribe": subscribe }))
    }

    /// It gets the changes from now on.
    pub(crate) fn following_changes(who: &Person) -> Self {
        let mut socket = Self::saying(who, json!({ "changes_from": -1 }));
        socket.next("\"through\"", "\"error\"");
        socket
    }

    fn saying(who: &Person, mut hello: Value) -> Self {
        let (runtime, server) =
            (Runtime::new().unwrap(), Server::new(&who.at.to_string()).unwrap());
        let mut cti = runtime.block_on(server.connect()).unwrap();
        (hello["type"], hello["version"], hello["token"]) =
            (json!("hello"), json!(1), json!(who.token));
        runtime.block_on(cti.send_text(hello.to_string())).unwrap();
        Self(cti, runtime)
    }

    /// The next frame with these words. None until then may have the secret.
    pub(crate) fn next(&mut self, words: &str, secret: &str) -> Value {
        let found = async {
            loop {
                let text = self.0.receive_text().await.unwrap();
                assert!(!text.contains(secret), "{text}");
                if text.contains(words) {
                    return serde_json::from_str(&text).unwrap();
                }
            }
        };
        self.1.block_on(async { tokio::time::timeout(A_MINUTE, found).await }).unwrap()
    }
}

#[test]
fn a_file_is_attached_only_by_the_rights_of_the_area_that_has_it() {
    let more = "[[order_type]]\nid = 'repair'\ncounted_in = 'days'\nchecks = []\n\
        [[custom_role]]\nid = 'editor'\npermissions = ['publish-knowledge']\n\
        [[agent]]\nid = 'ed'\npassword = 'ed'\ncustom_role = 'editor'";
    let (_node, _api, [root, ed, sam]) = start("127.0.54.109", more, ["root", "ed", "sam"]);
    let hash = root.tries("POST", "files", "a customer's letter").1["hash"].clone();
    let files = json!([{ "hash": hash, "name": "letter.txt" }]);
    let order = json!({ "type": "repair", "text": "broken", "files": files });
    wait_until("orders are set up", A_MINUTE, || status(&root, "orders", &order) < 300);
    let article = json!({ "content": { "title": "Copy", "files": files } });
    assert_eq!([&ed, &sam].map(|who| status(who, "articles", &article) < 300), [false, true]);
}

#[test]
fn rights_follow_a_publication_that_the_node_has_not_put_into_force() {
    let (node, _api, [ben, root]) = start("127.0.54.101", "", ["ben", "root"]);
    let publisher = Publisher::new(node.node().clone());
    let mut draft = publisher.export(&publisher.current()).draft;
    draft.text = draft.text.replace("id = 'ben'", "id = 'ben'\ncustom_role = 'privacy'");
    let ready = publisher.prepare(&draft).unwrap();
    let publication = TextPublication {
        agent: AgentId::parse("root").unwrap(),
        command: CommandId::parse("unreadable").unwrap(),
        over: 0,
        text: Written(
            format!("{}\n[unknown]\n", tandem_settings::config::objects::text(&ready.objects))
                .into(),
        ),
        note: "".into(),
        directory: ready.directory,
    };
    node.node().propose_then(&Command::Publish(Box::new(publication)), drop);
    wait_until("it is applied", A_MINUTE, || node.looks_at(|center| !center.published().is_none()));
    assert_eq!([&ben, &root].map(|who| who.tries("GET", "configuration", "").0), [403, 200]);
    assert_eq!(node.node().in_force().revision, 0);
}

#[test]
fn losing_the_last_team_queue_or_order_type_widens_no_scope() {
    let kind = "[[order_type]]\nid = 'repair'\ncounted_in = 'days'\n";
    let unit =
        "[[unit]]\nid = 'desk'\npeople = ['ben']\noffices = ['reviewer']\ntypes = ['repair']\n";
    let (_node, _api, [lea, sam, root]) =
        start("127.0.54.102", &format!("{kind}{unit}"), ["lea", "sam", "root"]);
    let puts = |path: &str, keys: Value| {
        root.tries("PUT", &format!("configuration/{path}"), &keys.to_string()).0
    };
    let mut socket = Socket::open(&lea, &json!({}));
    assert_eq!(ids(&socket.next("\"snapshot\"", "\"ben\"")["agents"]), ["ana", "lea"]);

    assert_eq!(puts("teams/day", json!({ "lead": "root" })), 200);
    assert_eq!(ids(&lea.gets("agents")["items"]), ["lea"]);
    while ids(&socket.next("\"snapshot\"", "\"ben\"")["agents"]) != ["lea"] {}
    assert_eq!(commands(&lea, &json!({ "do": "sign-out", "agent": "ben" })), 403);

    assert_eq!(puts("people/sam", json!({ "scope": "everybody" })), 422);
    assert_eq!(puts("people/sam", json!({ "supervises": [], "scope": null })), 200);
    assert_eq!(ids(&sam.gets("agents")["items"]), ["sam"]);
    assert_eq!(root.gets("configuration/people/sam")["scope"], "limited");
    assert_eq!(puts("people/sam", json!({ "scope": "everybody" })), 200);
    assert_eq!(ids(&sam.gets("agents")["items"]), PEOPLE.map(|(id, _)| id));

    let now = root.gets("configuration");
    let text = now["text"].as_str().unwrap().replace(kind, "").replace("['repair']", "[]");
    let body = json!({ "over": now["revision"], "draft": { "text": text, "flows": now["flows"] } });
    let refusal = root.tries("PUT", "configuration", &body.to_string()).1.to_string();
    assert!(refusal.contains("unit desk would see all orders"), "{refusal}");
}

#[test]
fn a_lead_neither_sees_nor_changes_calls_and_voicemail_outside_the_scope() {
    let (node, _api, [lea, eve, root]) = start("127.0.54.103", "", ["lea", "eve", "root"]);
    let support = json!({ "queues": ["support"] });
    let mut early = Socket::open(&lea, &support);
    early.next("\"snapshot\"", "zelda");
    let _waiting = calls(&node, "zelda", "support");
    root.sees("calls", "/items/0/queue", "support");
    let all = root.gets("calls");
    let call = ids(&all["items"])[0];
    early.next("\"waiting\":1", call);
    let snapshot = Socket::open(&lea, &support).next("\"snapshot\"", call);
    assert_eq!((&snapshot["calls"], ids(&snapshot["queues"])), (&json!([]), vec!["support"]));
    let note = json!({ "do": "leave-note", "call": call, "note": "Hello" });
    assert_eq!([&lea, &eve, &root].map(|who| commands(who, &note)), [403, 403, 200]);

    let mut caller = calls(&node, "yuri", "voicemail");
    let audio = caller.is_told(200).audio();
    caller.acks("");
    caller.speaks_until(audio, 0x10, || {
        node.looks_at(|center| center.calls().any(|call| call.has_spoken()))
    });
    caller.hangs_up();
    root.sees("messages", "/items/0/queue", "billing");
    let handle =
        json!({ "do": "handle-message", "message": root.gets("messages")["items"][0]["id"] });
    assert_eq!([&lea, &eve, &root].map(|who| commands(who, &handle)), [403, 403, 200]);
}

#[test]
fn a_first_message_does_not_join_a_conversation_of_another_queue() {
    let gateway = TcpListener::bind("127.0.0.1:0").unwrap();
    let channel = format!(
        "[[channel]]\nid = 'sms'\nqueue = 'billing'\nsms = {{ url = 'http://{}/', form = ['to={{to}}', 'text={{text}}'] }}\n",
        gateway.local_addr().unwrap()
    );
    let (_node, _api, [ana, ben, lea, sam]) =
        start("127.0.54.104", &channel, ["ana", "ben", "lea", "sam"]);
    ben.sees("conversations/setup", "/channels/0/id", "sms");
    let message = json!({ "channel": "sms", "to": "+12025550123", "text": "Your bill" });
    let number = ben.posts("conversations", &message)["number"].clone();
    let path = format!("conversations/{number}");
    for (who, route) in [(&ana, "conversations"), (&lea, "conversations"), (&lea, "notices")] {
        assert_eq!([status(who, route, &message), who.tries("GET", &path, "").0], [409, 404]);
    }
    assert_eq!(sam.posts("conversations", &message)["number"], number);
    sam.posts(&path, &json!({ "verb": "close" }));
    assert_ne!(ana.posts("conversations", &message)["number"], number);
}

#[test]
fn exam_attempts_are_read_and_marked_within_the_scope() {
    let (_node, _api, [ben, lea, sam]) = start("127.0.54.105", "", ["ben", "lea", "sam"]);
    let saves = |thing: Value| {
        sam.posts("learning", &json!({ "do": "save", "thing": thing }))["number"].clone()
    };
    let bank = saves(json!({ "bank": { "title": "Tolls" } }));
    let file = "question,A,B,answer\nWhich?,Right,Wrong,A\n";
    assert_eq!(sam.tries("POST", &format!("learning/banks/{bank}/import"), file).0, 200);
    let exam = saves(json!({ "exam": {
        "title": "Tolls", "parts": [{ "bank": bank }], "minutes": 60, "pass_percent": 100, "for_all": true,
    } }));
    let sitting = ben.posts("learning", &json!({ "do": "start", "exam": exam }))["number"].clone();
    ben.posts("learning", &json!({ "do": "hand-in", "sitting": sitting }));
    let seen = [&lea, &sam].map(|who| {
        (
            who.gets(&format!("learning/exams/{exam}"))["sittings"].as_array().unwrap().len(),
            who.tries("GET", &format!("learning/sittings/{sitting}"), "").0,
            status(who, "learning", &json!({ "do": "give-back", "sitting": sitting })),
        )
    });
    assert_eq!(seen, [(0, 404, 404), (1, 200, 200)]);
}

#[test]
fn a_limited_supervisor_erases_and_deletes_only_within_the_scope() {
    let more = "[[custom_role]]\nid = 'cleaner'\npermissions = ['erase-data', 'delete-recordings', 'read-reports']\n\
        [[agent]]\nid = 'ida'\npassword = 'ida'\ncustom_role = 'cleaner'\nsupervises = ['billing']\n\
        [[agent]]\nid = 'otto'\npassword = 'otto'\ncustom_role = 'cleaner'\nsupervises = ['support']\n\
        [[channel]]\nid = 'sms'\nqueue = 'billing'\ntoken = 'sixteenbytesormore'\n\
        sms = { url = 'http://127.0.54.121:5071', form = ['to={to}', 'text={text}'] }\n";
    let (node, _api, [ida, otto, root]) = start("127.0.54.121", more, ["ida", "otto", "root"]);
    let voicemail = leaves_voicemail(&node, &root, "yuri");
    assert_eq!(outcome(&otto, "DELETE", &voicemail, ""), "403 recording-forbidden");
    assert_eq!(outcome(&ida, "DELETE", &voicemail, ""), "204");

    let new = json!({ "channel": "sms", "to": "+4930123456", "text": "Hello" }).to_string();
    let mut begun = (0, Value::Null);
    wait_until("the channel is set up", A_MINUTE, || {
        begun = root.tries("POST", "conversations", &new);
        begun.0 == 200
    });
    let conversation = format!("conversations/{}", begun.1["number"]);
    assert_eq!([&otto, &ida].map(|who| who.tries("DELETE", &conversation, "").0), [404, 200]);

    let customer = "customers/00000000000000a1";
    let version = &root.tries("PUT", customer, r#"{"name": "Yuri"}"#).1["version"];
    let erasure = json!({ "version": version }).to_string();
    for (method, path, body) in [
        ("POST", format!("{customer}/erase"), &*erasure),
        ("GET", format!("{customer}/personal-data"), ""),
        ("DELETE", format!("{customer}/hold"), ""),
        ("GET", "access".to_owned(), ""),
        ("POST", "recording-compressions".to_owned(), r#"{"older_than_days": 0}"#),
    ] {
        assert_eq!(outcome(&ida, method, &path, body), "403 scope-too-narrow", "{path}");
    }
}

#[test]
fn a_legal_hold_covers_a_later_voicemail_and_outlasts_a_merge() {
    let (node, _api, [root]) = start("127.0.54.122", "", ["root"]);
    let [held, kept] = ["customers/00000000000000a1", "customers/00000000000000a2"];
    let yuri =
        json!({ "name": "Yuri", "contacts": [{ "channel": "phone", "address": "5551601" }] });
    assert_eq!(outcome(&root, "PUT", held, &yuri.to_string()), "200");
    assert_eq!(outcome(&root, "PUT", kept, r#"{"name": "Yuri"}"#), "200");
    let hold = |reason: &str| {
        outcome(&root, "PUT", &format!("{held}/hold"), &json!({ "reason": reason }).to_string())
    };
    assert_eq!([" ", "Case 17"].map(hold), ["400 hold-reason-invalid", "204"]);
    let voicemail = leaves_voicemail(&node, &root, "5551601");

    let version = |path: &str| root.gets(path)["version"].clone();
    let merge = json!({ "version": version(kept), "duplicate": "00000000000000a1", "duplicate_version": version(held) });
    root.posts(&format!("{kept}/merge"), &merge);
    assert_eq!(root.gets(&format!("{kept}/hold"))["held"]["reason"], "Case 17");
    let erasure = json!({ "version": version(kept) }).to_string();
    let removal = format!("{kept}?version={}", version(kept));
    assert_eq!(outcome(&root, "DELETE", &voicemail, ""), "409 recording-customer-on-hold");
    assert_eq!(outcome(&root, "DELETE", &removal, ""), "409 customer-on-hold");
    assert_eq!(outcome(&root, "POST", &format!("{kept}/erase"), &erasure), "409 customer-on-hold");

    assert_eq!(outcome(&root, "DELETE", &format!("{kept}/hold"), ""), "204");
    assert_eq!(outcome(&root, "DELETE", &voicemail, ""), "204");
}
