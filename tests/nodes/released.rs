//! What released versions have stored opens whole: their real bytes, started with this program.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use rusqlite::Connection;
use rusqlite::types::Value;

use crate::support;
use crate::support::{Node, fresh_directory, get, request, wait_until};

const HALF_A_MINUTE: Duration = Duration::from_secs(30);

/// When the node of version 3 was killed, in Unix seconds.
const KILLED_AT: i64 = 1_797_965_495;

/// The rows of each table, each with the names of its columns.
type Tables = BTreeMap<String, BTreeSet<String>>;

fn unpacked(version: u8, archive: &str) -> PathBuf {
    let folder = fresh_directory("released");
    let stored = format!("{}/tests/released/{version}/{archive}", env!("CARGO_MANIFEST_DIR"));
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
        let mut statement = records.prepare(&query).unwrap();
        let row = |row: &rusqlite::Row<'_>| -> rusqlite::Result<String> {
            let values = columns.iter().enumerate();
            let values =
                values.map(|(at, name)| Ok(format!("{name}={:?}", row.get::<_, Value>(at)?)));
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
    for (table, rows) in before {
        let missing: Vec<_> = rows.difference(&after[table]).collect();
        assert!(missing.is_empty(), "gone from {table}: {missing:#?}");
    }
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

#[test]
fn a_node_of_version_3_goes_on_with_its_calls_and_has_all_its_records() {
    let folder = unpacked(3, "node.tar.xz");
    let data = folder.join("data");
    let before = as_stored(&data);
    assert_eq!(before.0["cdr"].len(), 3, "the archive is what it is said to be");
    // Days later the caller in the queue would have waited too long.
    let then = support::with_clock(KILLED_AT - (tandem_settings::clock::unix_ms() / 1_000) as i64);
    let mut node = Node::start_under(&then, &folder.join("node.toml"), "127.0.5.1:8080", &data);
    node.wait_ready();
    let login = r#"{"user": "admin", "password": "admin"}"#;
    let (status, answer) = request(node.http, "POST", "/api/v1/login", None, login).unwrap();
    assert_eq!(status, 200, "{answer}");
    let answer: serde_json::Value = serde_json::from_str(&answer).unwrap();
    let token = answer["token"].as_str().unwrap();
    let (_, calls) = get(node.http, "/api/v1/calls", Some(token)).unwrap();
    for call in ["01a29f1827ef0003", "01a29f1827ef0004"] {
        assert!(calls.contains(call), "the call goes on: {calls}");
    }
    wait_until("the newest version is written", HALF_A_MINUTE, || {
        node.log_text().contains("the cluster has agreed on a version")
    });
    is_whole(&data, &before);
    // And what it has written since is read again.
    node.kill();
    let mut node = Node::start_in(&folder.join("node.toml"), "127.0.5.1:8080", &data);
    node.wait_ready();
    is_whole(&data, &before);
}

#[test]
fn a_cluster_of_version_3_starts_and_has_all_its_records() {
    let folder = unpacked(3, "cluster.tar.xz");
    let data = |node: u8| folder.join(format!("data{node}"));
    let before: Vec<_> = (1..=3).map(|node| as_stored(&data(node))).collect();
    let start = |node: u8| {
        let config = folder.join(format!("node{node}.toml"));
        Node::start_in(&config, &format!("127.0.0.3{node}:8080"), &data(node))
    };
    let mut nodes: Vec<_> = (1..=3).map(start).collect();
    nodes.iter_mut().for_each(Node::wait_ready);
    for (node, before) in (1..=3).zip(&before) {
        assert_eq!(before.0["cdr"].len(), 40, "the archive is what it is said to be");
        is_whole(&data(node), before);
    }
}
