//! What released versions have stored opens whole: their real bytes, started with this program.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use rusqlite::Connection;
use rusqlite::types::Value;
use sha2::{Digest as _, Sha256};
use tandem_center::version::NEWEST;

use crate::support;
use crate::support::person::Person;
use crate::support::{Node, fresh_directory, get, request, wait_until};

const HALF_A_MINUTE: Duration = Duration::from_secs(30);

/// The words before a program whose clock starts at this Unix time.
fn at_time(seconds: i64) -> Vec<String> {
    support::with_clock(seconds - (tandem_settings::clock::unix_ms() / 1_000) as i64)
}

/// The rows of each table, each with the names of its columns.
type Tables = BTreeMap<String, BTreeSet<String>>;

fn stored(version: u8, name: &str) -> String {
    format!("{}/tests/released/{version}/{name}", env!("CARGO_MANIFEST_DIR"))
}

fn unpacked(version: u8, archive: &str) -> PathBuf {
    let folder = fresh_directory("released");
    let stored = stored(version, archive);
    let status = Command::new("tar").args(["xJf", &stored, "-C"]).arg(&folder).status().unwrap();
    assert!(status.success(), "tar and xz are there");
    folder
}

/// What stands in the records of this data directory, in the columns that `like` has, or in all.
fn records(data: &Path, like: Option<&Connection>) -> Tables {
    let records = Connection::open(data.join("replica/records.sqlite")).unwrap();
    let mut tables = records
        .prepare("SELECT name FROM sqlite_schema WHERE type = 'table' AND name NOT LIKE 'tandem_%'")
        .unwrap();
    let names: Vec<String> =
        tables.query_map([], |row| row.get(0)).unwrap().map(Result::unwrap).collect();
    let columns_of = |connection: &Connection, table: &str| -> Vec<String> {
        let query = format!("SELECT * FROM \"{table}\" LIMIT 0");
        connection
            .prepare(&query)
            .map_or(Vec::new(), |statement| statement.column_names().map(str::to_owned).collect())
    };
    let rows = |table: &String| {
        let columns = columns_of(like.unwrap_or(&records), table);
        if columns.is_empty() {
            return BTreeSet::new();
        }
        let query = format!("SELECT \"{}\" FROM \"{table}\"", columns.join("\", \""));
        // The sound of a prompt counts whether it is still in its row or in the file store.
        let value = |row: &rusqlite::Row<'_>, at: usize| match row.get(at)? {
            Value::Blob(sound) if table == "prompt" && sound.is_empty() => {
                let text = "SELECT hash FROM file_use JOIN file ON number = file
                            WHERE subject = 'prompts' AND about = ?1";
                let hash: String =
                    records.query_row(text, [row.get::<_, i64>("log_index")?], |row| row.get(0))?;
                Ok(Value::Blob(
                    std::fs::read(tandem_files::path(data, hash.parse().unwrap())).unwrap(),
                ))
            }
            value @ (Value::Null
            | Value::Integer(_)
            | Value::Real(_)
            | Value::Text(_)
            | Value::Blob(_)) => Ok::<_, rusqlite::Error>(value),
        };
        let mut statement = records.prepare(&query).unwrap();
        let row = |row: &rusqlite::Row<'_>| -> rusqlite::Result<String> {
            let values = columns.iter().enumerate();
            let values = values.map(|(at, name)| Ok(format!("{name}={:?}", value(row, at)?)));
            values.collect::<rusqlite::Result<Vec<_>>>().map(|values| values.join(" "))
        };
        statement.query_map([], row).unwrap().map(Result::unwrap).collect()
    };
    names.iter().map(|table| (table.clone(), rows(table))).collect()
}

/// A copy of the records as they were, whose columns count.
fn as_stored(data: &Path) -> (Tables, Connection) {
    let copy = fresh_directory("before").join("records.sqlite");
    Connection::open(data.join("replica/records.sqlite"))
        .unwrap()
        .execute("VACUUM INTO ?1", [copy.to_str().unwrap()])
        .unwrap();
    (records(data, None), Connection::open(copy).unwrap())
}

fn is_whole(data: &Path, (before, like): &(Tables, Connection)) {
    let after = records(data, Some(like));
    // What is summed up of the rows changes as the calls that were in progress end.
    let is_sum = |table: &str| table.ends_with("_sum") || table == "helped";
    // Version 6 counts all interactions again. Each keeps its row, whose first columns identify it.
    let kept = |table: &str, row: &String| match table {
        "contact" => row.split(" kind=").next().unwrap().to_owned(),
        "contact_counting" => String::new(),
        _ => row.clone(),
    };
    // The upgrade's jobs take new ids, so a counter may rise. It must never fall.
    let [counted, now] = [before, &after].map(counters);
    assert!(counted.iter().all(|(table, last)| now[table] >= *last), "{counted:?} became {now:?}");
    for (table, rows) in
        before.iter().filter(|(table, _)| !is_sum(table) && *table != "sqlite_sequence")
    {
        let [rows, now] = [rows, &after[table]]
            .map(|rows| BTreeSet::from_iter(rows.iter().map(|row| kept(table, row))));
        let missing = rows.difference(&now).filter(|row| !is_compressed(data, table, row));
        let missing = Vec::from_iter(missing);
        assert!(missing.is_empty(), "gone from {table}: {missing:#?}");
    }
}

/// Whether this is the row of a recording that was waiting for compression, and an Opus file has replaced exactly its file.
fn is_compressed(data: &Path, table: &str, row: &str) -> bool {
    let records = Connection::open(data.join("replica/records.sqlite")).unwrap();
    let text = "SELECT 1 FROM recording_compressed JOIN recording_part USING (file)
                WHERE instr(?1, original) AND instr(?1, original_sha256)";
    table == "recording_part" && records.prepare(text).unwrap().exists([row]).unwrap()
}

/// The last id that each table has given out.
fn counters(tables: &Tables) -> BTreeMap<&str, i64> {
    let rows = tables.get("sqlite_sequence").into_iter().flatten();
    let rows = rows.map(|row| row.trim_end_matches(')').split_once(" seq=Integer(").unwrap());
    rows.map(|(table, last)| (table, last.parse().unwrap())).collect()
}

/// How many files the migration has taken out of the rows, once it has ended.
fn has_moved(data: &Path) -> i64 {
    let records = Connection::open(data.join("replica/records.sqlite")).unwrap();
    let text =
        "SELECT count(*) FROM file_stored WHERE NOT EXISTS (SELECT 1 FROM prompt WHERE file <> x'')
                AND NOT EXISTS (SELECT 1 FROM file_part JOIN file_use USING (file))";
    records.query_row(text, [], |row| row.get(0)).unwrap()
}

#[test]
fn each_command_of_version_3_is_read_and_written_as_it_was() {
    for line in include_str!("../released/3/commands.txt").lines() {
        let (name, hex) = line.rsplit_once(' ').unwrap();
        let name = if name == "EditCustomers" { "Entry" } else { name };
        let byte = |at| u8::from_str_radix(&hex[at..at + 2], 16).unwrap();
        let bytes: Vec<u8> = (0..hex.len()).step_by(2).map(byte).collect();
        let command = tandem_center::Command::decode(&bytes).unwrap();
        let said = format!(" {command:?} ").replace('(', " ");
        assert!(said.contains(&format!(" {name} ")), "{name} is read as {said}");
        assert_eq!(command.encode(3).unwrap(), bytes, "{name}");
    }
}

/// One after the other, since they have the same addresses.
#[test]
fn a_node_of_each_version_goes_on_with_its_calls_and_has_all_its_records() {
    node_goes_on(3, 1_797_965_495, ["01a29f1827ef0003", "01a29f1827ef0004"]);
    node_goes_on(4, 1_798_262_145, ["01a2b0c6a1710003", "01a2b0c6a1780004"]);
    node_goes_on(5, 1_798_710_188, ["01a2cb7b44bc0003", "01a2cb7b44bd0004"]);
    node_goes_on(6, 1_799_153_080, ["01a2e5e1463b0003", "01a2e5e1463c0004"]);
}

/// `killed_at` is in Unix seconds.
fn node_goes_on(version: u8, killed_at: i64, live: [&str; 2]) {
    let folder = unpacked(version, "node.tar.xz");
    let data = folder.join("data");
    let before = as_stored(&data);
    assert_eq!(before.0["cdr"].len(), 3, "the archive is what it is said to be");
    // Days later the caller in the queue would have waited too long.
    let then = at_time(killed_at);
    let mut node = Node::start_under(&then, &folder.join("node.toml"), "127.0.5.1:8080", &data);
    node.wait_ready();
    let login = r#"{"user": "admin", "password": "admin"}"#;
    let (status, answer) = request(node.http, "POST", "/api/v1/login", None, login).unwrap();
    assert_eq!(status, 200, "{answer}");
    let answer: serde_json::Value = serde_json::from_str(&answer).unwrap();
    let token = answer["token"].as_str().unwrap();
    let (_, calls) = get(node.http, "/api/v1/calls", Some(token)).unwrap();
    for call in live {
        assert!(calls.contains(call), "the call goes on: {calls}");
    }
    if version < 6 {
        let status = get(node.http, "/api/v1/status", Some(token)).unwrap().1;
        assert!(
            status.contains(&format!("\"agreed\":{NEWEST}")),
            "it was ready too early: {status}"
        );
    }
    wait_until("the newest version is written", HALF_A_MINUTE, || {
        let status = get(node.http, "/api/v1/status", Some(token)).unwrap().1;
        serde_json::from_str::<serde_json::Value>(&status).unwrap()["agreed"] == NEWEST
    });
    is_whole(&data, &before);
    wait_until("the prompt is moved", HALF_A_MINUTE, || has_moved(&data) == 1);
    is_whole(&data, &before);
    // And what it has written since is read again. After a day, stored deadlines would fire.
    node.kill();
    let later = at_time(killed_at + 12 * 3_600);
    let mut node = Node::start_under(&later, &folder.join("node.toml"), "127.0.5.1:8080", &data);
    node.wait_ready();
    is_whole(&data, &before);
}

#[test]
fn a_backup_of_version_6_is_restored_with_all_its_records() {
    let (folder, backups) = (unpacked(6, "node.tar.xz"), unpacked(6, "backup.tar.xz"));
    let before = as_stored(&folder.join("data"));
    let data = folder.join("restored");
    let mut restore = Command::new(support::program());
    let restore = restore.arg("restore").arg(backups.join("backup")).arg("--data").arg(&data);
    let output = restore.output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));

    let then = at_time(1_799_153_400);
    let mut node = Node::start_under(&then, &folder.join("node.toml"), "127.0.5.1:8080", &data);
    node.wait_ready();
    Person::at(node.http, "admin").sees("status", "/agreed", NEWEST);
    is_whole(&data, &before);
    assert_eq!(has_moved(&data), 1, "the prompt is in the file store");
}

#[test]
fn a_cluster_of_each_version_starts_and_has_all_its_records() {
    cluster_starts(3);
    cluster_starts(4);
    cluster_starts(5);
    cluster_starts(6);
}

#[test]
fn one_node_holds_the_version_until_the_upgrade_is_finalised() {
    let folder = unpacked(6, "cluster.tar.xz");
    let (data, start) =
        (|node: u8| folder.join(format!("data{node}")), |node| member(&folder, node));
    let hold = data(2).join("hold-version");
    std::fs::write(&hold, "").unwrap();
    let mut nodes = [1, 2, 3].map(start);
    nodes.iter_mut().for_each(Node::wait_ready);
    let admin = Person::at(nodes[0].http, "admin");
    let offers = |node: usize, version: u8| {
        admin.sees("nodes", &format!("/items/{}/reads/1", node - 1), version);
    };
    let puts = |keys: &str| admin.tries("PUT", "configuration/people/eva", keys).0;
    let agreed = || admin.gets("status?linear=true")["agreed"].clone();
    offers(1, NEWEST);
    offers(2, 6);
    offers(3, NEWEST);
    assert_eq!(puts(r#"{"password": "eva"}"#), 200);
    assert!(get(nodes[1].http, "/readyz", None).unwrap().1.contains("finalise-upgrade"));

    nodes[2].kill();
    admin.sees("nodes", "/items/2/up", false);
    let finalise = || {
        let route = ("POST", "/api/v1/upgrade/finalise");
        support::request_within(HALF_A_MINUTE, admin.at, route, Some(&admin.token), "").unwrap().1
    };
    assert!(finalise().contains("down or not upgraded: 3"));
    offers(2, 6);
    nodes[2] = start(3);
    nodes[2].wait_ready();
    offers(3, NEWEST);
    assert_eq!(agreed(), 6);

    assert_eq!(finalise(), format!("{{\"version\":{NEWEST}}}"));
    wait_until("the hold is gone", HALF_A_MINUTE, || !hold.exists());
    assert_eq!(puts(r#"{"email": "eva@example.com"}"#), 200);
    assert_eq!(Person::at(nodes[2].http, "eva").tries("GET", "sign-in/me", "").0, 200);
}

#[test]
fn an_old_cluster_takes_no_work_and_keeps_its_version_until_every_voter_agrees() {
    let folder = unpacked(5, "cluster.tar.xz");
    let says = |node: &Node, words: &str| {
        wait_until(words, HALF_A_MINUTE, || {
            get(node.http, "/readyz", None)
                .is_ok_and(|(status, why)| status == 503 && why.contains(words))
        });
    };
    let hold = folder.join("data2/hold-version");
    std::fs::write(&hold, "").unwrap();
    let mut nodes = vec![member(&folder, 1)];
    says(&nodes[0], "no leader: start all nodes");
    nodes.push(member(&folder, 2));
    says(&nodes[0], "Still missing: 2, 3");
    says(&nodes[1], "hold-version keeps the data");
    std::fs::remove_file(hold).unwrap();
    says(&nodes[0], "Still missing: 3");
    let login = r#"{"user": "admin", "password": "admin"}"#;
    assert_eq!(request(nodes[0].http, "POST", "/api/v1/login", None, login).unwrap().0, 503);
    assert!(std::net::TcpStream::connect("127.0.0.31:5060").is_err(), "it takes calls");
    nodes[1].end();
    let rows = Connection::open(folder.join("data2/replica/records.sqlite")).unwrap();
    assert_eq!(tandem_store::cluster_version(&rows).unwrap(), 5);
    drop(rows);

    nodes[1] = member(&folder, 2);
    nodes.push(member(&folder, 3));
    nodes.iter_mut().for_each(Node::wait_ready);
    let admin = Person::at(nodes[0].http, "admin");
    assert_eq!(admin.gets("status")["agreed"], NEWEST);
    // What version 5 had in force becomes objects.
    let eva = r#"{"password": "eva", "email": "eva@example.com"}"#;
    assert_eq!(admin.tries("PUT", "configuration/people/eva", eva).0, 200);
    assert_eq!(Person::at(nodes[2].http, "eva").tries("GET", "sign-in/me", "").0, 200);
}

#[test]
fn an_operator_converts_without_a_lost_voter_and_can_then_remove_it() {
    let (folder, nodes) = converted_without_node_3();
    let operators = nodes.each_ref().map(operator_at);
    // Only the leader removes members.
    wait_until("the lost voter is removed", HALF_A_MINUTE, || {
        operators.iter().any(|Person { at, token }| {
            let answer =
                request(*at, "DELETE", "/api/v1/members/3?accept_loss=true", Some(token), "");
            answer.is_ok_and(|(status, _)| status == 204)
        })
    });
    assert_eq!(as_stored(&folder.join("data1")).0["cdr"].len(), 40);
}

#[test]
fn a_voter_that_missed_the_conversion_returns_with_its_recordings() {
    let (folder, _nodes) = converted_without_node_3();
    let data = |node: u8| folder.join(format!("data{node}"));
    let parts: BTreeSet<String> = (1..=3).flat_map(|node| recording_parts(&data(node))).collect();
    let mut late = member(&folder, 3);
    late.wait_ready();
    let admin = Person::at(late.http, "admin");
    wait_until("the nodes are found equal", HALF_A_MINUTE, || {
        admin.gets("audit")["covers"].to_string().contains("the rows of nodes 1, 2, 3 are equal")
    });
    wait_until("all recordings are in the file store", HALF_A_MINUTE, || {
        let report = admin.posts("file-store/check", &serde_json::json!({}));
        report["needed"] == parts.len() && report["under_replicated"] == 0 && report["lost"] == 0
    });
}

/// Nodes 1 and 2 of a cluster of version 4, whose recordings are listed only at the nodes that have them.
fn converted_without_node_3() -> (PathBuf, [Node; 2]) {
    let folder = unpacked(4, "cluster.tar.xz");
    let (hold, file) = (folder.join("data1/hold-version"), "convert-without-missing-nodes");
    std::fs::write(&hold, "").unwrap();
    std::fs::write(folder.join("data2").join(file), "").unwrap();
    let mut nodes = [1, 2].map(|node| member(&folder, node));
    wait_until("the file skips no voter that is up", HALF_A_MINUTE, || {
        get(nodes[1].http, "/readyz", None).is_ok_and(|(_, why)| why.contains("Still missing: 1. "))
    });
    std::fs::remove_file(hold).unwrap();
    nodes.iter_mut().for_each(Node::wait_ready);
    assert_eq!(operator_at(&nodes[0]).gets("status")["agreed"], NEWEST);
    let choice = folder.join("data2").join(file);
    wait_until("the choice holds for one conversion", HALF_A_MINUTE, || !choice.exists());
    (folder, nodes)
}

/// The administrator of the stored configuration. `admin` is only in the files, which take effect when all nodes have them.
fn operator_at(node: &Node) -> Person {
    let nobody = Person { at: node.http, token: String::new() };
    let login =
        nobody.posts("login", &serde_json::json!({ "user": "operator", "password": "drill" }));
    Person { token: login["token"].as_str().unwrap().to_owned(), ..nobody }
}

/// Starts a node of `cluster.tar.xz`.
fn member(folder: &Path, node: u8) -> Node {
    let (config, data) =
        (folder.join(format!("node{node}.toml")), folder.join(format!("data{node}")));
    Node::start_in(&config, &format!("127.0.0.3{node}:8080"), &data)
}

fn cluster_starts(version: u8) {
    let folder = unpacked(version, "cluster.tar.xz");
    let data = |node: u8| folder.join(format!("data{node}"));
    let before: Vec<_> = (1..=3).map(|node| as_stored(&data(node))).collect();
    let parts: BTreeSet<String> = (1..=3).flat_map(|node| recording_parts(&data(node))).collect();
    let mut nodes = [1, 2, 3].map(|node| member(&folder, node));
    nodes.iter_mut().for_each(Node::wait_ready);
    for (node, before) in (1..=3).zip(&before) {
        assert_eq!(before.0["cdr"].len(), 40, "the archive is what it is said to be");
        is_whole(&data(node), before);
    }
    let admin = Person::at(nodes[0].http, "admin");
    wait_until("the upgraded nodes are found equal", HALF_A_MINUTE, || {
        let audit = admin.gets("audit");
        assert_eq!(audit["good"], true, "{audit}");
        audit["covers"].to_string().contains("the rows of nodes 1, 2, 3 are equal")
    });
    assert!(nodes.iter().all(|node| !node.log_text().contains("quarantined")));

    assert!(!parts.is_empty());
    wait_until("all recordings are in the file store", HALF_A_MINUTE, || {
        let report = admin.posts("file-store/check", &serde_json::json!({}));
        report["needed"] == parts.len() && report["under_replicated"] == 0 && report["lost"] == 0
    });
    for part in &parts {
        let copies = (1..=3).filter(|node| recording_parts(&data(*node)).contains(part));
        assert!(copies.count() >= 2, "{part}");
    }
}

fn recording_parts(data: &Path) -> Vec<String> {
    let entries = std::fs::read_dir(data.join("recordings")).unwrap();
    let names = entries.map(|entry| entry.unwrap().file_name().into_string().unwrap());
    names.filter(|name| name.ends_with(".wav")).collect()
}

#[tokio::test]
async fn orders_chats_articles_and_exams_of_each_version_are_all_there() {
    subjects_open(4, 1_798_262_040).await;
    subjects_open(5, 1_798_710_148).await;
    subjects_open(6, 1_799_153_024).await;
}

async fn subjects_open(version: u8, killed_at: i64) {
    let folder = unpacked(version, "subjects.tar.xz").join("tandem-etc");
    let (config, data) = (folder.join("node.toml"), folder.join("data"));
    let mut node = Node::start_under(&at_time(killed_at), &config, "127.0.0.1:8080", &data);
    node.wait_ready();
    has_all_subjects(&node, version).await;
    wait_until("the attachments are moved", HALF_A_MINUTE, || has_moved(&data) == 3);
    has_all_subjects(&node, version).await;
}

async fn has_all_subjects(node: &Node, version: u8) {
    let expected: Vec<serde_json::Value> = serde_json::from_str(
        &std::fs::read_to_string(stored(version, "subjects-expected.json")).unwrap(),
    )
    .unwrap();
    assert_eq!(expected.len(), 17);
    tandem_tls::install();
    for case in expected {
        let (who, path) = (case["as"].as_str().unwrap(), case["get"].as_str().unwrap());
        let authorization = match who.starts_with("Visitor ") {
            true => who.to_owned(),
            false => format!("Bearer {}", Person::at(node.http, who).token),
        };
        let request = reqwest::Client::new().get(format!("http://{}/api/v1{path}", node.http));
        let answer = request.header("Authorization", authorization).send().await.unwrap();
        let bytes = answer.error_for_status().unwrap().bytes().await.unwrap();
        if let Some(hash) = case["sha256"].as_str() {
            let digest: String =
                Sha256::digest(&bytes).iter().map(|b| format!("{b:02x}")).collect();
            assert_eq!(digest, hash, "{path}");
        }
        let text = String::from_utf8_lossy(&bytes);
        for words in case["has"].as_array().into_iter().flatten() {
            assert!(text.contains(words.as_str().unwrap()), "{path} lacks {words}: {text}");
        }
    }
}

#[test]
fn campaigns_sales_reviews_shifts_and_keys_of_version_5_are_all_there() {
    demo_opens(5, "hotline", 1_798_710_600);
    demo_opens(5, "telesales", 1_798_710_302);
}

#[test]
fn campaigns_sales_reviews_shifts_and_keys_of_version_6_are_all_there() {
    demo_opens(6, "hotline", 1_799_153_149);
    demo_opens(6, "telesales", 1_799_153_140);
}

fn demo_opens(version: u8, name: &str, stopped_at: i64) {
    let folder = unpacked(version, &format!("demo-{name}.tar.xz"));
    let (config, data) = (folder.join("node1.toml"), folder.join("data1"));
    let mut node = Node::start_under(&at_time(stopped_at), &config, "127.0.0.1:8080", &data);
    node.wait_ready();
    let admin = Person::at(node.http, "admin");
    admin.sees("status", "/agreed", NEWEST);

    let expected = stored(version, &format!("demo-{name}-expected.json.gz"));
    let expected = Command::new("zcat").arg(expected).output().unwrap().stdout;
    let expected: serde_json::Value = serde_json::from_slice(&expected).unwrap();
    let paths: BTreeMap<String, BTreeSet<String>> =
        serde_json::from_value(expected["has"].clone()).unwrap();
    assert!(paths.len() >= 19);
    for (path, wanted) in paths {
        let found = BTreeSet::from_iter(fields("", &admin.gets(&path)));
        let missing: Vec<_> = wanted.difference(&found).collect();
        assert!(missing.is_empty(), "{name}: {path} lacks {missing:?}");
    }
    assert_eq!(get(node.http, "/api/v1/status", expected["api_key"].as_str()).unwrap().0, 200);
    let login = r#"{"user": "eva", "password": "kept password 5"}"#;
    assert_eq!(request(node.http, "POST", "/api/v1/login", None, login).unwrap().0, 200);
}

/// Every `field=value` in an answer, at any depth.
fn fields(name: &str, value: &serde_json::Value) -> Vec<String> {
    use serde_json::Value::{Array, Bool, Null, Number, Object, String};
    match value {
        Object(all) => all.iter().flat_map(|(name, value)| fields(name, value)).collect(),
        Array(all) => all.iter().flat_map(|value| fields(name, value)).collect(),
        String(text) => vec![format!("{name}={text}")],
        Null | Bool(_) | Number(_) => vec![format!("{name}={value}")],
    }
}
