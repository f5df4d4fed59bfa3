//! Attachments and prompts on real nodes: whose an upload is, before and after an upgrade, and where its bytes are.

mod object_store;

use std::fs;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::Command;

use rusqlite::Connection;
use serde_json::{Value, json};

use crate::support::person::{A_MINUTE, Person};
use crate::support::visitor::to_channel;
use crate::support::{Node, fresh_directory, program, wait_until};

/// Ana reads the chats, and Ben does not. Both can read work orders.
const CENTRE: &str = r#"
[[queue]]
id = "written"
[[channel]]
id = "chat"
queue = "written"
[channel.chat]
[[agent]]
id = "ana"
password = "ana"
queues = ["written"]
[[agent]]
id = "ben"
password = "ben"
[[agent]]
id = "rui"
password = "rui"
role = "handler"
[[order_type]]
id = "device"
name = "Device"
counted_in = "days"
due = 3
checks = []
[[unit]]
id = "office"
name = "Office"
people = ["rui"]
offices = ["reviewer", "dispatcher"]
"#;

/// Somebody in the web chat, at one node. Their secret is this letter, repeated.
#[derive(Clone, Copy)]
struct Visitor(SocketAddr, char);

impl Visitor {
    fn asks(self, method: &str, path: &str, body: &str) -> (u16, String) {
        let head = format!("Authorization: Visitor {}", self.1.to_string().repeat(32));
        let (path, mut answer) = (format!("chat/chat{path}"), None);
        wait_until("the visitor is answered", A_MINUTE, || {
            answer = to_channel(self.0, (method, &path), &head, body).filter(|of| of.0 != 503);
            answer.is_some()
        });
        answer.unwrap()
    }

    fn uploads(self, content: &str) -> String {
        let (status, answer) = self.asks("POST", "/files", content);
        assert_eq!(status, 200, "{answer}");
        serde_json::from_str::<Value>(&answer).unwrap()["hash"].as_str().unwrap().to_owned()
    }

    fn sends(self, hash: &str) -> (u16, String) {
        let id = rand::random::<u64>().to_string();
        self.asks("POST", "", &json!({ "id": id, "files": attached(hash) }).to_string())
    }

    fn downloads(self, hash: &str) -> (u16, String) {
        self.asks("GET", &format!("/files/{hash}"), "")
    }

    /// Uploads a file and sends it. Returns its hash.
    fn attaches(self, content: &str) -> String {
        let hash = self.uploads(content);
        assert_eq!(self.sends(&hash).0, 200);
        hash
    }
}

fn attached(hash: &str) -> Value {
    json!([{ "hash": hash, "name": "a.txt" }])
}

fn count(data: &Path, rows: &str) -> i64 {
    let records = Connection::open(data.join("replica/records.sqlite")).unwrap();
    records.query_row(&format!("SELECT count(*) FROM {rows}"), [], |row| row.get(0)).unwrap()
}

fn stored(data: &Path, hash: &str) -> PathBuf {
    data.join("files").join(&hash[..2]).join(hash)
}

/// Whether the command succeeds, and all that it says.
fn tandem(line: &str) -> (bool, String) {
    let output = Command::new(program()).args(line.split(' ')).output().unwrap();
    let said = [output.stdout, output.stderr].concat();
    (output.status.success(), String::from_utf8_lossy(&said).into_owned())
}

#[track_caller]
fn succeeds(line: &str) -> String {
    let (is_good, said) = tandem(line);
    assert!(is_good, "{line}: {said}");
    said
}

/// Tries every route that takes a hash. Uploads go to one node and everything else to the other. Returns the hash of
/// the file that visitor `a` has sent.
fn only_owners_and_readers_attach([there, here]: [SocketAddr; 2], content: &str) -> String {
    let [ana, ben, admin] = ["ana", "ben", "admin"].map(|name| Person::at(here, name));
    let (owner, stranger) = (Visitor(here, 'a'), Visitor(here, 'b'));
    let order = |hash: &str| json!({ "type": "device", "text": "broken", "files": attached(hash) });
    let mut number = Value::Null;
    wait_until("orders are set up", A_MINUTE, || {
        let body = json!({ "type": "device", "text": "broken" }).to_string();
        number = ben.tries("POST", "orders", &body).1["number"].clone();
        number.is_number()
    });
    let article = ben.posts("articles", &json!({ "content": { "title": "A" } }))["number"].clone();
    let chat = stranger.asks("POST", "", r#"{"id": "first", "text": "hello"}"#).1;
    let chat = serde_json::from_str::<Value>(&chat).unwrap()["number"].clone();
    let is_refused = |who: &Person, hash: &str| {
        let page = json!({ "title": "A", "files": attached(hash) });
        let mut attempts = vec![
            ("orders".to_owned(), order(hash)),
            (format!("orders/{number}"), json!({ "verb": "note", "files": attached(hash) })),
            (format!("orders/{number}"), json!({ "verb": "edit", "edited": order(hash) })),
            ("articles".to_owned(), json!({ "content": page })),
            (format!("articles/{article}"), json!({ "verb": "save", "content": page })),
            (
                format!("conversations/{chat}"),
                json!({ "verb": "whisper", "files": attached(hash) }),
            ),
            (
                "conversations".to_owned(),
                json!({ "channel": "chat", "to": "x", "text": "", "files": attached(hash) }),
            ),
        ];
        if who.token == admin.token {
            attempts.push(("knowledge/samples".to_owned(), json!([{ "key": "a", "en": page }])));
        }
        for (path, body) in attempts {
            let (status, answer) = who.tries("POST", &path, &body.to_string());
            let gone = "a file is not there any more: upload it again";
            assert_eq!((status, answer["message"].as_str()), (404, Some(gone)), "{path} {body}");
        }
    };

    // Until it is attached, it is the uploader's alone. Others learn no more than of a file that does not exist.
    let hash = Visitor(there, 'a').uploads(content);
    let unknown = stranger.sends(&"0".repeat(64));
    assert_eq!((unknown.0, stranger.sends(&hash)), (404, unknown.clone()));
    is_refused(&admin, &hash);
    let own = Person::at(there, "ana").tries("POST", "files", &format!("Ana's {content}")).1;
    let own = own["hash"].as_str().unwrap();
    is_refused(&ben, own);
    assert_eq!(owner.sends(own), unknown);
    ana.posts("orders", &order(own));

    // Then it is also for those who can read it there.
    assert_eq!(owner.sends(&hash).0, 200);
    assert_eq!(owner.downloads(&hash), (200, content.to_owned()));
    assert_eq!((stranger.sends(&hash), stranger.downloads(&hash).0), (unknown, 404));
    is_refused(&ben, &hash);
    let forwarded = ana.posts("orders", &order(&hash))["number"].clone();
    assert_eq!(ben.gets(&format!("orders/{forwarded}/files/{hash}")), content);
    ben.posts("articles", &json!({ "content": { "title": "B", "files": attached(&hash) } }));

    // Somebody who has the same content may send it too.
    assert_eq!(stranger.attaches(content), hash);
    hash
}

fn released(version: u8, archive: &str) -> PathBuf {
    let folder = fresh_directory("released");
    let stored = format!("{}/tests/released/{version}/{archive}", env!("CARGO_MANIFEST_DIR"));
    assert!(
        Command::new("tar").args(["xJf", &stored, "-C"]).arg(&folder).status().unwrap().success()
    );
    folder
}

/// The cluster stays at version 4 until its third node has been started with this program.
#[test]
fn a_hash_gives_no_right_to_a_file_and_an_upgrade_moves_the_bytes_out_of_the_rows() {
    let folder = released(4, "cluster.tar.xz");
    let start = |node: u8| {
        let config = folder.join(format!("node{node}.toml"));
        fs::write(&config, fs::read_to_string(&config).unwrap() + CENTRE).unwrap();
        let data = folder.join(format!("data{node}"));
        Node::start_in(&config, &format!("127.0.0.3{node}:8080"), &data)
    };
    let mut nodes = vec![start(1), start(2)];
    nodes.iter_mut().for_each(Node::wait_ready);
    let two = [nodes[0].http, nodes[1].http];
    let old = only_owners_and_readers_attach(two, "a passport");
    let pending = Visitor(two[0], 'c').uploads("not sent yet");
    let rows = |data: &Path| ["file_part", "file_stored"].map(|table| count(data, table));
    assert_eq!(count(&nodes[0].data, "agreed WHERE version > 4"), 0);
    assert_eq!(rows(&nodes[1].data)[1], 0);
    assert!(nodes.iter().all(|node| !stored(&node.data, &old).exists()));
    // UPGRADE
    drop(pending);
}
