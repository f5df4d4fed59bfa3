//! Backups of real data folders: of a cluster with calls under way, into a single node elsewhere; of a
//! released version, into this one; and what is refused.

mod by_default;
mod damage;
mod moments;
mod scheduled;

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io::{Read as _, Write as _};
use std::net::{SocketAddr, TcpStream, UdpSocket};
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::time::Duration;

use rusqlite::Connection;
use rusqlite::types::Value;
use serde_json::json;
use tandem::backup::folder::{Folder, Use};
use tandem::backup::points::Way;
use tandem_records::audit::offline::audit;

use crate::support::cluster::Cluster;
use crate::support::line::Line;
use crate::support::person::{Person, keys_ahead};
use crate::support::{Node, Sipp, download, fresh_directory, get, program, request, wait_until};

const HALF_A_MINUTE: Duration = Duration::from_secs(30);

/// How long a provider listens for a request that must not come.
const QUIET: Duration = Duration::from_secs(3);

const ALICE: &str = "/api/v1/customers/00000000000000a1";

/// The rows of each table.
type Tables = BTreeMap<String, BTreeSet<String>>;

fn tandem(arguments: &[&str]) -> Output {
    Command::new(program()).args(arguments).output().unwrap()
}

/// What a command says that succeeds.
pub(crate) fn does(arguments: &[&str]) -> String {
    let output = tandem(arguments);
    let said = String::from_utf8_lossy(&output.stdout).into_owned();
    assert!(output.status.success(), "{said}{}", String::from_utf8_lossy(&output.stderr));
    said
}

/// What a command says that fails.
fn refuses(arguments: &[&str]) -> String {
    let output = tandem(arguments);
    assert!(!output.status.success(), "{}", String::from_utf8_lossy(&output.stdout));
    String::from_utf8_lossy(&output.stderr).into_owned()
}

pub(crate) fn back_up(data: &Path, to: &Path, more: &[&str]) -> String {
    let [data, to] = [data, to].map(|path| path.to_str().unwrap());
    does(&[&["backup", "--data", data, "--to", to], more].concat())
}

pub(crate) fn tables(data: &Path) -> Tables {
    let records = Connection::open(data.join("replica/records.sqlite")).unwrap();
    let text = "SELECT name FROM sqlite_schema WHERE type = 'table' AND name NOT LIKE 'tandem_%'";
    let mut names = records.prepare(text).unwrap();
    let names: Vec<String> = names.query_map([], |row| row.get(0)).unwrap().flatten().collect();
    let rows = |table: &String| -> BTreeSet<String> {
        let mut rows = records.prepare(&format!("SELECT * FROM \"{table}\"")).unwrap();
        let columns = rows.column_count();
        let row = |row: &rusqlite::Row<'_>| {
            (0..columns).map(|at| row.get::<_, Value>(at)).collect::<Result<Vec<_>, _>>()
        };
        rows.query_map([], row).unwrap().map(|row| format!("{:?}", row.unwrap())).collect()
    };
    names.iter().map(|table| (table.clone(), rows(table))).collect()
}

/// A restore adds one entry to the audit log, and changes no other row.
fn assert_restored(new: &Path, old: &Tables) {
    let mut new = tables(new);
    for table in ["entry", "entry_origin"] {
        let added = Vec::from_iter(&new[table] - &old[table]);
        assert_eq!(added.len(), 1, "{added:?}");
        new.get_mut(table).unwrap().remove(&added[0]);
    }
    assert_eq!(&new, old);
}

/// Gives all nodes a recorded prompt.
fn uploads(http: SocketAddr, token: &str) {
    let file = fresh_directory("prompt").join("jingle.wav");
    let tone = ["-n", "-r", "8000", "-c", "1", "-b", "16"];
    let made =
        Command::new("sox").args(tone).arg(&file).args(["synth", "1", "sine", "900"]).status();
    assert!(made.unwrap().success());
    let file = fs::read(&file).unwrap();
    let mut stream = TcpStream::connect(http).unwrap();
    let head = format!(
        "PUT /api/v1/prompts/jingle.wav HTTP/1.1\r\nHost: {http}\r\nConnection: close\r\n\
         Authorization: Bearer {token}\r\nContent-Length: {}\r\n\r\n",
        file.len()
    );
    stream.write_all(head.as_bytes()).unwrap();
    stream.write_all(&file).unwrap();
    let mut answer = String::new();
    stream.read_to_string(&mut answer).unwrap();
    assert!(answer.contains(" 204 "), "{answer}");
}

/// Publishes what holds, with one number more.
fn publishes(http: SocketAddr, token: &str) {
    let (_, present) = get(http, "/api/v1/configuration", Some(token)).unwrap();
    let present: serde_json::Value = serde_json::from_str(&present).unwrap();
    let text = present["text"].as_str().unwrap();
    let text = format!("{text}\n[[number]]\nnumber = \"4711\"\necho = true\n");
    let draft = serde_json::json!({ "text": text, "flows": present["flows"] });
    let body = serde_json::json!({ "over": present["revision"], "draft": draft, "note": "4711" });
    let answer = request(http, "PUT", "/api/v1/configuration", Some(token), &body.to_string());
    let (status, answer) = answer.unwrap();
    assert_eq!(status, 200, "{answer}");
}

/// Leaves a message for the agents of `support`.
pub(crate) fn leaves_message(cluster: &Cluster, node: usize) {
    let mut alice = Line::new("127.0.0.1", cluster.sip(node));
    let offer = alice.sdp("sendrecv");
    alice.calls("alice", "voicemail", &offer);
    let audio = alice.is_told(200).audio();
    alice.acks("");
    wait_until("the tone", HALF_A_MINUTE, || {
        alice.presses('1');
        std::thread::sleep(Duration::from_millis(200));
        cluster.metric(node, "tandem_recordings_active") == Some(1.0)
    });
    alice.says(audio, 100);
    alice.hangs_up();
}

/// The configuration of a node alone, at this address.
fn alone(ip: &str, cluster: &str) -> PathBuf {
    let shipped = Path::new(env!("CARGO_MANIFEST_DIR")).join("config/node.toml");
    let text = fs::read_to_string(shipped).unwrap().replace("127.0.0.1:", &format!("{ip}:"));
    let file = fresh_directory("alone").join("node.toml");
    fs::write(&file, format!("{text}\n{cluster}\n")).unwrap();
    file
}

/// Somebody publishes, uploads and edits, a call is recorded, and a message is left.
fn is_used(cluster: &Cluster, leader: usize) {
    let http = cluster.http(leader);
    let admin = cluster.log_in(leader, "admin").unwrap();
    uploads(http, &admin);
    publishes(http, &admin);
    let ana = cluster.log_in(leader, "ana").unwrap();
    let alice = request(http, "PUT", ALICE, Some(&ana), r#"{"name":"Alice"}"#).unwrap();
    assert_eq!(alice.0, 200, "{}", alice.1);
    let phone = Sipp::start("uas_agent.xml", &["-p", "5085", "-cp", "8895", "-d", "1500"]);
    let desk = cluster.desk_at(leader);
    cluster.caller_is_served_at(leader);
    leaves_message(cluster, leader);
    cluster.records_are(1, 2);
    drop((desk, phone));
}

/// Takes the first backup of node 1. Returns the rows from before it, and a moment after it at which the call still went on.
fn backs_up_during_a_call(
    cluster: &Cluster,
    leader: usize,
    to: &Path,
) -> (Tables, jiff::Timestamp) {
    let data = &cluster.nodes[0].data;
    let mut caller = keys_ahead(cluster.sip(leader), ("caller", "echo"), "");
    cluster.wait_for_calls(1, 1);
    let mut before = tables(data);
    // A part's row changes when it gets its checksum, which may happen at any moment.
    before.get_mut("recording_part").unwrap().retain(|row| !row.ends_with("Null]"));
    // The third call changes the sums, and contacts leave the queue of inspection. The last restore compares both.
    before.retain(|table, _| !["contact_sum", "quality_pending"].contains(&table.as_str()));
    back_up(data, to, &["--create"]);
    let end: jiff::Timestamp = list(to).split_whitespace().next_back().unwrap().parse().unwrap();
    let second = end.as_second() + 1;
    wait_until("that second is over", HALF_A_MINUTE, || {
        jiff::Timestamp::now().as_second() > second
    });
    caller.says_bye();
    caller.repeats_until(&[200], HALF_A_MINUTE);
    (before, jiff::Timestamp::from_second(second).unwrap())
}

#[test]
fn a_cluster_is_backed_up_with_calls_under_way_and_restored_as_one_node_elsewhere() {
    let mut cluster = Cluster::start("127.11.1.", 15);
    let leader = cluster.leader();
    is_used(&cluster, leader);
    cluster.nodes.iter().for_each(Node::wait_first_snapshot);

    // Each node into one folder, the first with a call under way.
    let to = fresh_directory("backups");
    let data: Vec<PathBuf> = cluster.nodes.iter().map(|node| node.data.clone()).collect();
    let (before, at) = backs_up_during_a_call(&cluster, leader, &to);
    cluster.records_are(1, 3);
    for node in [2, 3] {
        let config = format!("[node]\nid = {node}\n");
        let file = fresh_directory("config").join("node.toml");
        fs::write(&file, config).unwrap();
        back_up(&data[node - 1], &to, &["--config", file.to_str().unwrap()]);
    }
    let again = back_up(&data[0], &to, &[]);
    let new = again.split("of which ").nth(1).unwrap().split(' ').next().unwrap();
    assert!(new.parse::<f64>().unwrap() < 2.0, "only what changed is copied: {again}");
    let said = does(&["backup", "check", to.to_str().unwrap()]);
    assert!(said.contains("All 4 backups are whole"), "{said}");
    let open = |path: &str| fs::metadata(to.join(path)).unwrap().permissions().mode() & 0o077;
    assert_eq!([open("pieces"), open("backups")], [0, 0]);

    // The newest state, against that of the nodes.
    cluster.nodes.iter_mut().for_each(Node::end);
    back_up(&data[0], &to, &[]);
    let folder = Folder::open(&to, Use::Read, || ()).unwrap();
    let backups = folder.backups().unwrap();
    let way = Way::to(None, &backups).unwrap();
    let (mut center, point) = way.follow(&folder, u64::MAX, |_, _| Ok(())).unwrap();
    let report = audit(&data[0], &tandem::features::FEATURES.catalog()).unwrap();
    assert_eq!(format!("{:016x}", center.state_hash()), report.state_hash);

    // To the first backup, when a call was under way.
    let past = fresh_directory("past").join("data");
    let words = ["restore", to.to_str().unwrap(), "--data", past.to_str().unwrap()];
    let said = does(&[&words[..], &["--at", &at.to_string()]].concat());
    assert!(said.contains("1 calls were under way"), "{said}");
    let after = tables(&past);
    for (table, rows) in &before {
        assert!(rows.is_subset(&after[table]), "rows of {table} are gone");
    }
    assert_eq!((before["cdr"].len(), after["cdr"].len()), (2, 3));
    let report = audit(&past, &tandem::features::FEATURES.catalog()).unwrap();
    assert!(report.good, "{:#?}", report.findings);

    // To the end, and started.
    let new = fresh_directory("new").join("data");
    let words = ["restore", to.to_str().unwrap(), "--data", new.to_str().unwrap()];
    let said = does(&words);
    assert!(said.contains("0 calls were under way"), "{said}");
    assert!(!said.contains("no backup of this folder"), "{said}");
    assert_restored(&new, &tables(&data[0]));
    center.begin_elsewhere(point.index + 1);
    assert_eq!(
        format!("{:016x}", center.state_hash()),
        audit(&new, &tandem::features::FEATURES.catalog()).unwrap().state_hash
    );
    let code = said.lines().find(|line| line.contains("recovery = ")).unwrap();
    let config = alone("127.11.1.9", &format!("[cluster]\n{}\n", code.trim()));
    let http: SocketAddr = "127.11.1.9:8080".parse().unwrap();
    let mut node = Node::start_in(&config, &http.to_string(), &new);
    node.wait_ready();
    goes_on(&node, &cluster);
    let restores = Person::at(http, "admin").gets("audit-log?action=restore-backup");
    assert_eq!(restores["items"][0]["about"], tandem::backup::said(point.at));
}

#[test]
fn a_member_is_restored_without_an_edit_and_others_join_it() {
    let mut old = Cluster::by_init("127.11.2.", 3, |text| text);
    let sue = old.log_in(3, "sue").unwrap();
    let alice = request(old.http(3), "PUT", ALICE, Some(&sue), r#"{"name":"Alice"}"#).unwrap();
    assert_eq!(alice.0, 200, "{}", alice.1);
    let (to, new) = (fresh_directory("backups"), fresh_directory("new").join("data"));
    let [to, data] = [&to, &new].map(|path| path.to_str().unwrap());
    does(&["backup", "--config", old.config(3).to_str().unwrap(), "--to", to, "--create"]);
    old.nodes.iter_mut().for_each(Node::kill);

    let said = does(&["restore", to, "--data", data, "--address", "127.11.3.1"]);
    assert!(said.contains("Its configuration is ready"), "{said}");
    let file = said.lines().find_map(|line| line.trim().strip_prefix("tandem run --config "));
    let mut cluster = Cluster::of_one("127.11.3.", file.unwrap().into(), &new);
    cluster.join_by_init(2, 1, &[]).unwrap();
    let sue = cluster.log_in(2, "sue").unwrap();
    assert!(get(cluster.http(2), ALICE, Some(&sue)).unwrap().1.contains("Alice"));
    // The menu is a flow, which was restored with the file.
    let mut caller = Line::new("127.0.0.1", cluster.sip(1));
    let offer = caller.sdp("sendrecv");
    caller.calls("caller", "1000", &offer);
    caller.is_told(200);
    caller.acks("");
    caller.hangs_up();
}

/// It has what the old one had, takes calls, and none of the old addresses.
fn goes_on(node: &Node, cluster: &Cluster) {
    let http = node.http;
    let log_in = |user: &str| {
        let body = format!(r#"{{"user":"{user}","password":"{user}"}}"#);
        let (status, answer) = request(http, "POST", "/api/v1/login", None, &body).unwrap();
        assert_eq!(status, 200, "{answer}");
        let answer: serde_json::Value = serde_json::from_str(&answer).unwrap();
        answer["token"].as_str().unwrap().to_owned()
    };
    let (ana, sue) = (log_in("ana"), log_in("sue"));
    let has = |path: &str, token: &str, what: &str| {
        let (status, answer) = get(http, path, Some(token)).unwrap();
        assert!(status == 200 && answer.contains(what), "{path}: {status} {answer}");
        answer
    };
    has(ALICE, &ana, "Alice");
    has("/api/v1/configuration", &log_in("admin"), "4711");
    let messages = has("/api/v1/messages?waiting=true", &ana, "alice");
    let messages: serde_json::Value = serde_json::from_str(&messages).unwrap();
    let message = messages["items"][0]["id"].as_str().unwrap();
    assert_eq!(download(http, message, &ana).0, 200);
    let calls = has("/api/v1/recordings", &sue, "recording");
    let calls: serde_json::Value = serde_json::from_str(&calls).unwrap();
    for call in calls["items"].as_array().unwrap() {
        let id = call["recording"].as_str().unwrap();
        wait_until("the recording is there", HALF_A_MINUTE, || download(http, id, &sue).0 == 200);
    }
    wait_until("the prompt is there", HALF_A_MINUTE, || {
        node.data.join("prompts/jingle.wav").exists()
    });
    let mut caller = Line::new("127.0.0.1", SocketAddr::new(http.ip(), 5060));
    let offer = caller.sdp("sendrecv");
    caller.calls("caller", "4711", &offer);
    caller.is_told(200);
    caller.acks("");
    caller.hangs_up();
    // Longer than a lost node is waited for.
    std::thread::sleep(Duration::from_secs(3));
    for old in 1..=3 {
        assert!(TcpStream::connect(cluster.sip(old)).is_err(), "it took the address of node {old}");
    }
}

pub(crate) fn list(folder: &Path) -> String {
    does(&["backup", "list", folder.to_str().unwrap()])
}

/// What a node of version 3 left behind, with its configuration.
fn released() -> PathBuf {
    let folder = fresh_directory("released");
    let stored = format!("{}/tests/released/3/node.tar.xz", env!("CARGO_MANIFEST_DIR"));
    let status = Command::new("tar").args(["xJf", &stored, "-C"]).arg(&folder).status().unwrap();
    assert!(status.success(), "tar and xz are there");
    folder
}

/// Whether the provider there is asked to send its calls here.
fn is_registered_with(provider: &UdpSocket, within: Duration) -> bool {
    provider.set_read_timeout(Some(within)).unwrap();
    let mut datagram = [0; 4096];
    while let Ok(length) = provider.recv(&mut datagram) {
        if datagram[..length].starts_with(b"REGISTER") {
            return true;
        }
    }
    false
}

#[test]
fn a_backup_of_version_3_is_restored_and_takes_no_calls_away_unasked() {
    let folder = released();
    let (data, to, new) = (folder.join("data"), folder.join("backups"), folder.join("new"));
    back_up(&data, &to, &["--create"]);
    let said = does(&["restore", to.to_str().unwrap(), "--data", new.to_str().unwrap()]);
    assert!(said.contains("2 calls were under way"), "{said}");
    let text = fs::read_to_string(folder.join("node.toml")).unwrap();
    let text = text.replace("127.0.5.1:", "127.11.1.8:");
    let trunk = "[[trunk]]\nregister_seconds = 60\n";
    fs::write(folder.join("node.toml"), text.replace("[[trunk]]\n", trunk)).unwrap();
    let provider = UdpSocket::bind("127.11.1.8:5090").unwrap();
    let mut node = Node::start_in(&folder.join("node.toml"), "127.11.1.8:8080", &new);
    node.wait_ready();
    assert_eq!(tables(&new)["cdr"].len(), 5, "three had ended, and two ended with the restore");
    let log = node.log_text();
    assert!(log.contains("registers with no provider"), "{log}");
    // The trunk registers according to the file, and not according to the published configuration.
    let log_in = || Person::at("127.11.1.8:8080".parse().unwrap(), "admin");
    let published = log_in().gets("configuration");
    let publish = |draft: serde_json::Value| {
        let admin = log_in();
        let body =
            json!({ "over": admin.gets("configuration")["revision"], "draft": draft, "note": "" });
        let (status, answer) = admin.tries("PUT", "configuration", &body.to_string());
        assert_eq!(status, 200, "{answer}");
    };
    publish(json!(null));
    assert!(!is_registered_with(&provider, QUIET));
    node.end();
    fs::remove_file(new.join("restored-apart")).unwrap();
    let mut node = Node::start_in(&folder.join("node.toml"), "127.11.1.8:8080", &new);
    node.wait_ready();
    assert!(is_registered_with(&provider, HALF_A_MINUTE), "it takes the old one's place");
    publish(json!({ "text": published["text"], "flows": published["flows"] }));
    node.end();
    while is_registered_with(&provider, Duration::from_millis(1)) {}
    let mut node = Node::start_in(&folder.join("node.toml"), "127.11.1.8:8080", &new);
    node.wait_ready();
    assert!(!is_registered_with(&provider, QUIET), "the file is not in force, even at the start");
    node.end();
    let report = audit(&new, &tandem::features::FEATURES.catalog()).unwrap();
    assert!(report.good, "{:#?}", report.findings);
}

#[test]
fn what_cannot_be_a_backup_is_refused_with_its_cause() {
    let folder = fresh_directory("refused");
    let text = |path: &str| folder.join(path).to_str().unwrap().to_owned();
    let (data, to) = (text("data"), text("backups"));
    let backup =
        |more: &[&str]| [&["backup", "--data", &data, "--to", &to], more].concat().join(" ");
    let refuses = |line: &str| refuses(&line.split(' ').collect::<Vec<_>>());
    // A disk that is not mounted, a folder of somebody else, no data.
    assert!(refuses(&backup(&[])).contains("Is the right disk mounted?"));
    fs::create_dir(&to).unwrap();
    fs::write(folder.join("backups/holiday.jpg"), "").unwrap();
    assert!(refuses(&backup(&["--create"])).contains("has other things in it"));
    fs::remove_file(folder.join("backups/holiday.jpg")).unwrap();
    assert!(refuses(&backup(&["--create"])).contains("no data folder of a node"));
    let restore = format!("restore {to} --data {}", text("new"));
    assert!(refuses(&restore).contains("no backup yet"));
    assert!(refuses(&format!("backup check {to}")).contains("no backup yet"));
    assert!(!folder.join("new").exists());
}

#[test]
fn what_goes_wrong_leaves_the_backups_of_before_and_is_noticed() {
    let folder = released();
    let (data, to) = (folder.join("data"), folder.join("backups"));
    back_up(&data, &to, &["--create"]);

    // Killed in the middle: that is no backup, and the next run goes on.
    let long = data.join("recordings/00000000000000ff.0.wav");
    let pieces: Vec<Vec<u8>> = (0..64).map(|piece| vec![piece; 1 << 20]).collect();
    fs::write(&long, pieces.concat()).unwrap();
    // A hole takes no room, and keeps the run busy until it is killed.
    let resize = |bytes| fs::File::options().write(true).open(&long).unwrap().set_len(bytes);
    resize(8 << 30).unwrap();
    let pieces = || fs::read_dir(to.join("pieces")).unwrap().count();
    let before = pieces();
    let arguments = ["backup", "--data", data.to_str().unwrap(), "--to", to.to_str().unwrap()];
    let mut killed = Command::new(program()).args(arguments).spawn().unwrap();
    wait_until("it writes", HALF_A_MINUTE, || pieces() > before + 5);
    killed.kill().unwrap();
    killed.wait().unwrap();
    resize(64 << 20).unwrap();
    assert_eq!(list(&to).lines().count(), 1);
    assert!(does(&["backup", "check", to.to_str().unwrap()]).contains("All 1 backups are whole"));
    back_up(&data, &to, &[]);
    assert_eq!(list(&to).lines().count(), 2);

    // Two days later only the newest stays, without what nobody needs.
    fs::remove_file(&long).unwrap();
    back_up(&data, &to, &[]);
    let now = 1_000 * jiff::Timestamp::now().as_second() as u64;
    let thinned = Folder::open(&to, Use::Write, || ()).unwrap().thin(1, now + 2 * 86_400_000);
    let (gone, freed) = thinned.unwrap();
    assert!(gone == 2 && freed > 60 << 20, "{gone} {freed}");
    assert!(does(&["backup", "check", to.to_str().unwrap()]).contains("All 1 backups are whole"));

    // The disk changed a byte.
    let below = |folder: &Path| fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let piece = below(&to.join("pieces")).find_map(|folder| below(&folder).next()).unwrap();
    let mut bytes = fs::read(&piece).unwrap();
    bytes[0] ^= 1;
    fs::write(&piece, bytes).unwrap();
    let said = refuses(&["backup", "check", to.to_str().unwrap()]);
    assert!(said.contains(piece.to_str().unwrap()) && said.contains("is damaged"), "{said}");

    // A disk that is too small.
    let small = folder.join("small");
    fs::create_dir(&small).unwrap();
    let mount = "mount -t tmpfs -o size=300k tmpfs \"$1\" && \
                 \"$0\" backup --data \"$2\" --to \"$1\" --create; ls \"$1/backups\"";
    let output = Command::new("unshare")
        .args(["--mount", "sh", "-c", mount])
        .args([&program(), &small, &data])
        .output()
        .unwrap();
    let said = String::from_utf8_lossy(&output.stderr);
    assert!(said.contains("No space left on device") || said.contains("full"), "{said}");
    assert_eq!(String::from_utf8_lossy(&output.stdout), "", "no backup is there");
}
