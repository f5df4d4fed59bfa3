//! An administrator configures three nodes from a desk: what is published holds on all of them at once,
//! outlives the one at which it was done, and is withdrawn again.

#![expect(clippy::too_many_lines, reason = "a story is told in one go")]

use std::fs;
use std::io::{Read as _, Write as _};
use std::net::{SocketAddr, TcpStream};
use std::process::Command;
use std::time::Duration;

use serde_json::{Value, json};
use tandem_settings::config::types::Secret;
use tandem_settings::passwords::hash;

use crate::support::cluster::{Cluster, others};
use crate::support::person::Person;
use crate::support::softphone::Softphone;
use crate::support::{fresh_directory, get, program, request_within, wait_until};

const HALF_A_MINUTE: Duration = Duration::from_secs(30);

const CUSTOMER: f64 = 1_000.0;
const EVA: f64 = 600.0;

/// An administrator at a node.
struct Office {
    server: SocketAddr,
    token: String,
}

impl Office {
    fn at(cluster: &Cluster, node: usize) -> Self {
        Self { server: cluster.http(node), token: cluster.log_in(node, "admin").unwrap() }
    }

    fn asks(&self, method: &str, path: &str, body: &Value) -> (u16, Value) {
        let path = format!("/api/v1/configuration{path}");
        let (token, body) = (Some(&*self.token), body.to_string());
        let (status, body) =
            request_within(HALF_A_MINUTE * 2, self.server, (method, &path), token, &body).unwrap();
        (status, serde_json::from_str(&body).unwrap_or_default())
    }

    fn present(&self) -> (u64, Value) {
        let (status, answer) = self.asks("GET", "", &Value::Null);
        assert_eq!(status, 200, "{answer}");
        let draft = json!({ "text": answer["text"], "flows": answer["flows"] });
        (answer["revision"].as_u64().unwrap(), draft)
    }

    fn edits(&self, draft: &Value, edits: &[Value]) -> Value {
        let edits: Vec<_> = edits.iter().map(|edit| json!({ "edit": edit })).collect();
        let (status, judged) =
            self.asks("POST", "/draft", &json!({ "draft": draft, "edits": edits }));
        assert_eq!(status, 200, "{judged}");
        judged
    }

    fn uploads(&self, path: &str, file: &[u8]) -> u16 {
        let mut stream = TcpStream::connect(self.server).unwrap();
        let head = format!(
            "PUT {path} HTTP/1.1\r\nHost: {}\r\nConnection: close\r\nAuthorization: Bearer {}\r\n\
             Content-Length: {}\r\n\r\n",
            self.server,
            self.token,
            file.len()
        );
        stream.write_all(head.as_bytes()).unwrap();
        stream.write_all(file).unwrap();
        let mut answer = String::new();
        stream.read_to_string(&mut answer).unwrap();
        answer.split(' ').nth(1).unwrap().parse().unwrap()
    }

    fn publishes(&self, over: u64, draft: &Value, note: &str) -> (u16, Value) {
        self.asks("PUT", "", &json!({ "over": over, "draft": draft, "note": note }))
    }
}

#[test]
fn what_is_published_at_one_node_holds_on_all_until_it_is_withdrawn() {
    let mut cluster = Cluster::start("127.0.48.1", 15);
    let leader = cluster.leader();
    let [here, elsewhere] = others(leader);
    let office = Office::at(&cluster, here);
    let (files, draft) = office.present();
    assert_eq!(files, 0);
    assert!(!draft.to_string().contains("argon2"), "{draft}");

    // A mistake is told, with its place, and nothing of it holds.
    let eva = json!({
        "id": "eva", "name": "Eva", "password": "eva", "phone_password": "eva", "always_ready": true,
        "queues": ["salse"],
    });
    let count = office.edits(&draft, &[])["entries"]["agent"].as_array().unwrap().len();
    let wrong = office.edits(&draft, &[json!({ "key": "agent", "entry": count, "value": eva })]);
    let fault = &wrong["faults"][0];
    assert!(fault["message"].as_str().unwrap().contains("no queue salse"), "{fault}");
    assert!(fault["line"].as_u64().is_some(), "{fault}");
    let wrong = json!({ "text": wrong["text"], "flows": wrong["flows"] });
    assert_eq!(office.publishes(0, &wrong, "").0, 422);

    // Eva is new, and has a number.
    let numbers = office.edits(&draft, &[])["entries"]["number"].as_array().unwrap().len();
    let mut eva = eva;
    eva["queues"] = json!(["sales"]);
    let judged = office.edits(
        &draft,
        &[
            json!({ "key": "agent", "entry": count, "value": eva }),
            json!({ "key": "number", "entry": numbers, "value": { "number": "7001", "agent": "eva" } }),
        ],
    );
    assert_eq!(judged["faults"], json!([]));
    let edited = json!({ "text": judged["text"], "flows": judged["flows"] });
    let (status, answer) = office.publishes(0, &edited, "Eva comes");
    assert_eq!(status, 200, "{answer}");
    let revision = answer["revision"].as_u64().unwrap();
    assert_eq!(office.publishes(0, &edited, "again").0, 409, "somebody was faster");

    // Her phone registers at one node, and is called from another, whoever leads.
    Person::at(cluster.http(elsewhere), "eva");
    let phone = Softphone::of_agent("eva", "127.0.48.51", cluster.sip(elsewhere), EVA);
    cluster.nodes[leader - 1].kill();
    wait_until("another one leads, and knows the phone", HALF_A_MINUTE, || {
        let is_known = cluster.metric(here, "tandem_sip_registrations") == Some(1.0);
        is_known && matches!(get(cluster.http(here), "/readyz", None), Ok((200, _)))
    });
    let mut customer = Softphone::of_caller("4711", "127.0.48.52", cluster.sip(here), CUSTOMER);
    customer.types(&format!("/dial sip:7001@{}\n", cluster.sip(here)));
    phone.hears(CUSTOMER, true);
    customer.hears(EVA, true);

    // What was done stands in the records, without passwords.
    let (present, draft) = office.present();
    assert_eq!(present, revision);
    let (_, history) = office.asks("GET", "/revisions", &Value::Null);
    assert_eq!(
        (&history["items"][0]["by"], &history["items"][0]["note"]),
        (&json!("admin"), &json!("Eva comes"))
    );
    let (_, old) = office.asks("GET", &format!("/revisions/{revision}"), &Value::Null);
    assert!(old["text"].as_str().unwrap().contains("(unchanged)"), "{old}");
    assert_eq!(old["text"], draft["text"]);

    // As files it goes out, is edited, and comes in again.
    let folder = fresh_directory("configuration");
    let ctl = |arguments: &[&str]| {
        let output = Command::new(program())
            .args(["ctl", "--server", &format!("http://{}", office.server), "configuration"])
            .args(arguments)
            .env("TANDEM_PASSWORD", "admin")
            .output()
            .unwrap();
        (output.status.success(), String::from_utf8_lossy(&output.stderr).into_owned())
    };
    let place = folder.to_str().unwrap();
    assert_eq!(ctl(&["export", place]), (true, String::new()));
    let file = folder.join("call-centre.toml");
    let text = fs::read_to_string(&file).unwrap();
    fs::write(&file, text.replace("\"Eva\"", "\"Eva Maria\"").replace("ring_seconds", "ring_secs"))
        .unwrap();
    let (is_done, said) = ctl(&["publish", place]);
    assert!(
        !is_done && said.contains("call-centre.toml:") && said.contains("ring_seconds"),
        "{said}"
    );
    fs::write(&file, text.replace("\"Eva\"", "\"Eva Maria\"")).unwrap();
    assert_eq!(ctl(&["publish", place, "--note", "her whole name"]), (true, String::new()));
    let (revision, draft) = office.present();
    assert!(draft["text"].as_str().unwrap().contains("Eva Maria"));

    // A recorded prompt is uploaded here and heard at the other node.
    let voice = folder.join("jingle.wav");
    let name = "/api/v1/prompts/%E6%AC%A2%E8%BF%8E%E8%AF%8D.wav";
    let tone = ["-n", "-r", "8000", "-c", "1", "-b", "16"];
    let made =
        Command::new("sox").args(tone).arg(&voice).args(["synth", "20", "sine", "1900"]).status();
    assert!(made.unwrap().success());
    assert_eq!(office.uploads(name, b"no sound"), 400);
    let sound = fs::read(&voice).unwrap();
    assert_eq!(office.uploads(name, &sound), 204);
    assert_eq!(office.uploads(&format!("{name}?replace=false"), &sound), 409);
    assert_eq!(office.uploads(name, &sound), 204, "programs replace theirs");
    let mut draft = draft;
    draft["flows"]["jingle"] = json!(
        "start = \"a\"\n[steps.a]\ndo = \"answer\"\nnext = \"b\"\n[steps.b]\ndo = \"play\"\n\
         prompts = { file = \"欢迎词.wav\" }\nnext = \"c\"\n[steps.c]\ndo = \"hang_up\"\n"
    );
    let number = json!({ "number": "7002", "flow": "jingle" });
    let judged =
        office.edits(&draft, &[json!({ "key": "number", "entry": numbers + 1, "value": number })]);
    assert_eq!(judged["faults"], json!([]));
    let edited = json!({ "text": judged["text"], "flows": judged["flows"] });
    let (status, answer) = office.publishes(revision, &edited, "a jingle");
    assert_eq!(status, 200, "{answer}");
    let revision = answer["revision"].as_u64().unwrap();
    customer.types("/hangup\n");
    let mut listener =
        Softphone::of_caller("4712", "127.0.48.53", cluster.sip(elsewhere), CUSTOMER);
    listener.types(&format!("/dial sip:7002@{}\n", cluster.sip(elsewhere)));
    listener.hears(1_900.0, true);

    // A large house comes, and its last one is known elsewhere. Too many new passwords are refused before any work.
    let house = |people: usize, password: String| {
        let person =
            |number| format!("\n[[agent]]\nid = \"p{number}\"\n{password}\nqueues = [\"sales\"]\n");
        let people: String = (0..people).map(person).collect();
        let text = format!("{}{people}", edited["text"].as_str().unwrap());
        json!({ "text": text, "flows": edited["flows"] })
    };
    let too_many = house(1_001, "password = \"new\"".to_owned());
    let judged = office.edits(&too_many, &[]);
    let said = judged["faults"][0]["message"].as_str().unwrap();
    assert!(said.starts_with("1001 new passwords, at most 1000"), "{said}");
    let (status, refused) = office.publishes(revision, &too_many, "");
    assert!(status == 422 && refused["message"].as_str().unwrap().contains(said), "{refused}");
    let hash = hash(&Secret::new("p4999"));
    let large = house(5_000, format!("password_hash = \"{hash}\""));
    let (status, answer) = office.publishes(revision, &large, "a large house");
    assert_eq!(status, 200, "{answer}");
    let revision = answer["revision"].as_u64().unwrap();
    Person::at(cluster.http(elsewhere), "p4999");

    // The files hold again, and Eva is not in them.
    let (status, _) = office.asks("PUT", "", &json!({ "over": revision, "draft": null }));
    assert_eq!(status, 200);
    wait_until("eva is gone", HALF_A_MINUTE, || cluster.log_in(elsewhere, "eva").is_none());
}
