//! Attachments and prompts on real nodes: whose an upload is, and where its bytes are after an upgrade.

mod channels;
mod encryption;
mod object_store;

use std::fs;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::Command;

use rusqlite::Connection;
use serde_json::{Value, json};
use tandem_store::files::StoredFile;

use crate::support::person::{A_MINUTE, Person};
use crate::support::visitor::to_channel;
use crate::support::{Node, fresh_directory, program, wait_until, with_clock};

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
[[agent]]
id = "boss"
password = "boss"
role = "administrator"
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
    let [ana, ben, admin] = ["ana", "ben", "boss"].map(|name| Person::at(here, name));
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
    unpack(version, archive, &folder);
    folder
}

fn unpack(version: u8, archive: &str, folder: &Path) {
    let stored = format!("{}/tests/released/{version}/{archive}", env!("CARGO_MANIFEST_DIR"));
    assert!(
        Command::new("tar").args(["xJf", &stored, "-C"]).arg(folder).status().unwrap().success()
    );
}

/// Starts the three nodes of a released cluster.
fn started(folder: &Path, under: &[String]) -> Vec<Node> {
    let mut nodes = Vec::from_iter((1..=3).map(|node| {
        let config = folder.join(format!("node{node}.toml"));
        let data = folder.join(format!("data{node}"));
        Node::start_under(under, &config, &format!("127.0.0.3{node}:8080"), &data)
    }));
    nodes.iter_mut().for_each(Node::wait_ready);
    nodes
}

/// Adds [`CENTRE`] to the configuration of the released cluster, which is that of a drill.
fn publish_centre(at: SocketAddr) {
    let nobody = Person { at, token: String::new() };
    let login = nobody.posts("login", &json!({ "user": "operator", "password": "drill" }));
    let operator = Person { at, token: login["token"].as_str().unwrap().to_owned() };
    // A node that has just started may still be publishing its own files.
    wait_until("the centre is published", A_MINUTE, || {
        let present = operator.gets("configuration");
        let text = present["text"].as_str().unwrap();
        // A slow publication is sent again, and the repeat is refused as stale.
        if text.contains("\"written\"") {
            return true;
        }
        let text = text.to_owned() + CENTRE;
        let draft = json!({ "text": text, "flows": present["flows"] });
        let body = json!({ "over": present["revision"], "note": "chat", "draft": draft });
        let (status, answer) = operator.tries("PUT", "configuration", &body.to_string());
        let is_stale = answer["reason"]["code"] == "config-published-meanwhile";
        assert!(status == 200 || is_stale, "{status} {answer}");
        status == 200
    });
}

/// The third node was down while the files came, so it also applies entries of version 4 that it has never seen.
#[test]
fn an_upgrade_moves_the_bytes_out_of_the_rows() {
    let then = with_clock(1_799_425_150 - jiff::Timestamp::now().as_second());
    let folder = released(4, "cluster.tar.xz");
    unpack(4, "attachments.tar.xz", &folder);
    let nodes = started(&folder, &then);
    let two = [nodes[0].http, nodes[2].http];
    let admin = Person::at(two[1], "boss");
    let [old, pending] =
        ["a passport", "not sent yet"].map(|text| StoredFile::of(text.as_bytes()).hash);
    let old_prompt = prompt("old.wav");
    let is_moved = |node: &Node, left: i64| {
        count(&node.data, "file_part") == left && count(&node.data, "prompt WHERE file <> x''") == 0
    };
    wait_until("all attached files are moved", A_MINUTE, || {
        let are_moved = nodes.iter().all(|node| is_moved(node, 1));
        assert_eq!(Visitor(two[1], 'a').downloads(&old), (200, "a passport".to_owned()));
        assert_eq!(admin.gets("prompts/old.wav"), old_prompt);
        are_moved
    });
    assert!(holders(&nodes, &old).len() >= 2);
    assert_eq!(Visitor(two[1], 'c').sends(&pending).0, 200);
    wait_until("the late one is moved", A_MINUTE, || nodes.iter().all(|node| is_moved(node, 0)));
    assert_eq!(Visitor(two[0], 'c').downloads(&pending).1, "not sent yet");
    can_play(&nodes, "old.wav");
}

fn can_play(nodes: &[Node], name: &str) {
    wait_until("each node can play the prompt", A_MINUTE, || {
        let file = |node: &Node| fs::read_to_string(node.data.join("prompts").join(name));
        nodes.iter().all(|node| file(node).is_ok_and(|file| file == prompt(name)))
    });
}

#[test]
fn a_hash_gives_no_right_to_a_file_and_new_files_never_enter_the_log_or_the_rows() {
    let folder = released(4, "cluster.tar.xz");
    let mut nodes = started(&folder, &[]);
    let two = [nodes[0].http, nodes[1].http];
    publish_centre(two[1]);
    let admin = Person::at(two[1], "boss");
    let new = only_owners_and_readers_attach(two, "a payslip");
    let new_prompt = put_prompt(two[0], "new.wav");
    can_play(&nodes, "new.wav");
    assert_eq!(admin.gets("prompts")["items"][0]["bytes"], new_prompt.len());
    for node in &nodes {
        let grep = Command::new("grep")
            .args(["-rqE", "a payslip|new.wavnew.wav"])
            .arg(node.data.join("replica"))
            .status();
        assert_eq!(grep.unwrap().code(), Some(1));
    }
    are_backed_up_and_restored(&nodes, &folder);
    let lost = holders(&nodes, &new)[0];
    nodes.remove(lost).kill();
    for node in &nodes {
        assert_eq!(Visitor(node.http, 'a').downloads(&new), (200, "a payslip".to_owned()));
    }
}

/// The places in `nodes` of those that have a file.
fn holders(nodes: &[Node], hash: &str) -> Vec<usize> {
    (0..nodes.len()).filter(|at| stored(&nodes[*at].data, hash).exists()).collect()
}

/// A WAV file that is also a valid text.
fn prompt(name: &str) -> String {
    let format = "fmt \x10\0\0\0\x01\0\x01\0\x40\x1f\0\0\x40\x1f\0\0\x01\0\x08\0";
    format!("RIFF\x24\x07\0\0WAVE{format}data\0\x07\0\0{}", name.repeat(256))
}

/// Uploads such a file, and returns it.
pub(crate) fn put_prompt(at: SocketAddr, name: &str) -> String {
    let sound = prompt(name);
    let (status, answer) = Person::at(at, "boss").tries("PUT", &format!("prompts/{name}"), &sound);
    assert_eq!(status, 204, "{answer}");
    sound
}

/// One node's backup lacks files and says so. With those of all nodes, any moment is restored with its files.
fn are_backed_up_and_restored(nodes: &[Node], folder: &Path) {
    let (root, visitor) = (folder.display(), Visitor(nodes[0].http, 'd'));
    let back_up = |at: usize, more: &str| {
        let (node, data) = (at + 1, nodes[at].data.display());
        succeeds(&format!(
            "backup --config {root}/node{node}.toml --data {data} --to {root}/to{more}"
        ))
    };
    // A snapshot between two backups would leave a gap in their logs.
    nodes.iter().for_each(Node::wait_first_snapshot);
    let first = visitor.attaches("before the backup");
    let lacking = (0..3).find(|at| !holders(nodes, &first).contains(at)).unwrap();
    assert_eq!(Visitor(nodes[lacking].http, 'd').sends(&first).0, 200);
    assert!(back_up(lacking, " --create").contains("files are not on this node"));
    let (list, check) = (format!("backup list {root}/to"), format!("backup check {root}/to"));
    assert!(succeeds(&list).contains(" files missing"));
    assert!(succeeds(&check).contains(" files are in no backup of this folder"));
    let said = succeeds(&format!("restore {root}/to --data {root}/partly"));
    assert!(said.contains(" files are in no backup of this folder"), "{said}");

    let between = visitor.attaches("between the backups");
    let moment = jiff::Timestamp::now();
    let later = visitor.attaches("too late");
    (0..3).for_each(|at| drop(back_up(at, "")));
    assert!(!succeeds(&list).contains("missing"));
    assert!(!succeeds(&check).contains("no backup"));
    let said = succeeds(&format!("restore {root}/to --data {root}/then --at {moment}"));
    assert!(!said.contains("no backup of this folder"), "{said}");
    let restored = |hash: &str| fs::read_to_string(stored(&folder.join("then"), hash)).ok();
    let contents = [Some("before the backup".into()), Some("between the backups".into()), None];
    assert_eq!([&first, &between, &later].map(|hash| restored(hash)), contents);
}
