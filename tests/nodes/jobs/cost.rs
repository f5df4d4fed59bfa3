//! The CPU time of imports on one node, beside `sqlite3 .import` of the same rows, and the bytes that an erasure writes.
//!
//! SQLite gets the finished rows, and the same tables and indexes without their triggers. `TANDEM_ROWS` sets their number.

use std::fs;
use std::process::Command;
use std::time::{Duration, Instant};

use rusqlite::Connection;
use serde_json::json;
use tandem_center::version::NEWEST;

use crate::support::cluster::Cluster;
use crate::support::person::{A_MINUTE, Person};
use crate::support::{Node, fresh_directory, request_within, wait_until};

/// Like `customer_words`. Older releases of `sqlite3` lack its option for deleting, which costs an import nothing.
const WORDS: &str = "CREATE VIRTUAL TABLE words USING fts5(tokens, content = '', prefix = '1 2');";

/// Where `/proc/PID/stat` has the CPU time of a process, and that of its ended children, counted after the name.
const OWN_TIME: usize = 11;
const CHILDREN_TIME: usize = 13;

#[test]
#[ignore = "a benchmark: benches/run import"]
fn imports_beside_sqlite_and_the_writes_of_an_erasure() {
    let count: u32 = std::env::var("TANDEM_ROWS").map_or(100_000, |rows| rows.parse().unwrap());
    let cluster = Cluster::alone("127.0.36.3");
    let (node, admin) = (&cluster.nodes[0], Person::at(cluster.http(1), "admin"));
    admin.sees("status", "/agreed", NEWEST);
    let records = tandem_store::Reader::of_node(&node.data).connect().unwrap();

    let ours = measure(node, &records, || {
        assert_eq!(super::imports(&admin, "", 0..count).1["added"], count);
    });
    let theirs = by_sqlite(&records, &["customer", "customer_contact"], Some(words(&records)));
    report("customers", count, ours, theirs);

    let campaign = admin.posts("campaigns", &json!({ "name": "Kettles", "queue": "sales" }));
    let row = |n: u32| {
        let (area, line) = ([212, 312, 415, 617, 713][n as usize % 5], 2_000_000 + n / 5);
        format!("+1{area}{line},Customer {n},web form,Kettle\n")
    };
    let file = format!("phone,name,consent,last order\n{}", String::from_iter((0..count).map(row)));
    let path = format!("/api/v1/campaigns/{}/lists/import?name=First", campaign["number"]);
    let ours = measure(node, &records, || {
        let sent =
            request_within(30 * A_MINUTE, admin.at, ("POST", &path), Some(&admin.token), &file);
        let (status, answer) = sent.unwrap();
        assert_eq!(status, 200, "{answer}");
    });
    assert_eq!(number(&records, "SELECT count(*) FROM campaign_lead"), count);
    let theirs = by_sqlite(&records, &["campaign_lead", "campaign_lead_phone"], None);
    report("leads", count, ours, theirs);

    for erasure in 1..=2 {
        let written = erases(node, &admin, erasure) as f64 / 1e6;
        let size = "SELECT page_count * page_size / 1000 FROM pragma_page_count, pragma_page_size";
        let size = f64::from(number(&records, size)) / 1e3;
        println!("erasure {erasure} wrote {written:.1} MB; the records have {size:.1} MB");
    }
}

/// The node's CPU time until it has also deleted the job's input, and how long the request took.
fn measure(node: &Node, records: &Connection, import: impl FnOnce()) -> (Duration, Duration) {
    let (before, began) = (cpu(node.pid(), OWN_TIME), Instant::now());
    import();
    let took = began.elapsed();
    wait_until("the input is deleted", A_MINUTE, || {
        number(records, "SELECT count(*) FROM job_input") == 0
    });
    (cpu(node.pid(), OWN_TIME) - before, took)
}

fn report(what: &str, count: u32, (ours, took): (Duration, Duration), theirs: Duration) {
    println!(
        "{count} {what} on one node in {took:.1?}: {:.1?} of CPU each, sqlite3 .import {:.1?}, ratio {:.1}",
        ours / count,
        theirs / count,
        ours.div_duration_f64(theirs)
    );
}

/// The CPU time in which `sqlite3` imports the rows of these tables, and these lines of words, into a new file.
fn by_sqlite(records: &Connection, tables: &[&str], words: Option<String>) -> Duration {
    let folder = fresh_directory("sqlite");
    let mut script = "PRAGMA journal_mode = WAL; PRAGMA cache_size = -32768; BEGIN;\n".to_owned();
    let mut import = |table: &str, schema: &str, csv: String| {
        fs::write(folder.join(table), csv).unwrap();
        script += &format!("{schema}\n.import --csv {table} {table}\n");
    };
    for table in tables {
        let schema = "SELECT sql || ';' FROM sqlite_schema
                      WHERE tbl_name = ?1 AND type != 'trigger' AND sql IS NOT NULL ORDER BY type DESC";
        let schema: Vec<String> =
            tandem_store::all(records, schema, [table], |row| row.get(0)).unwrap();
        // CSV has no NULL, so the rows would get into partial indexes that the node's rows stay out of.
        let schema =
            schema.concat().replace("claimed_until_ms IS NOT NULL", "claimed_until_ms != ''");
        import(table, &schema.replace("agent IS NOT NULL", "agent != ''"), csv(records, table));
    }
    if let Some(words) = words {
        import("words", WORDS, words);
    }
    fs::write(folder.join("script"), script + "COMMIT;\n").unwrap();
    let before = cpu(std::process::id(), CHILDREN_TIME);
    let mut sqlite = Command::new("sqlite3");
    let output = sqlite.args(["-bail", "rows", ".read script"]).current_dir(&folder).output();
    let output = output.expect("sqlite3 is installed");
    assert!(output.status.success() && output.stderr.is_empty(), "{output:?}");
    cpu(std::process::id(), CHILDREN_TIME) - before
}

fn csv(records: &Connection, table: &str) -> String {
    let quoted = r#"SELECT group_concat(printf('printf(''"%%w"'', coalesce(%s, ''''))', name), ' || '','' || ')
                    FROM pragma_table_info(?1)"#;
    let line: String = records.query_row(quoted, [table], |row| row.get(0)).unwrap();
    let lines = format!("SELECT group_concat({line} || char(10), '') FROM {table}");
    records.query_row(&lines, [], |row| row.get(0)).unwrap()
}

fn words(records: &Connection) -> String {
    let texts = "SELECT name, coalesce(account, ''), address FROM customer";
    let lines = tandem_store::all(records, texts, [], |row| {
        let (name, account, address): (String, String, String) = row.try_into()?;
        Ok(tandem_customers::words::tokens(&[&name, &account, &address]) + "\n")
    });
    lines.unwrap().concat()
}

/// Erases one more customer, and returns the bytes that the node writes until their traces are gone.
fn erases(node: &Node, admin: &Person, erasure: usize) -> u64 {
    let written = || -> u64 {
        let io = fs::read_to_string(format!("/proc/{}/io", node.pid())).unwrap();
        io.lines().find_map(|line| line.strip_prefix("wchar: ")).unwrap().parse().unwrap()
    };
    let customer = admin.gets(&format!("customers?account={erasure}"))["items"][0].clone();
    let (before, id) = (written(), customer["id"].as_str().unwrap());
    admin.posts(&format!("customers/{id}/erase"), &json!({ "version": customer["version"] }));
    wait_until("the traces are gone", 10 * A_MINUTE, || {
        node.log_text().matches("erased data is removed from the disk").count() >= erasure
    });
    written() - before
}

fn number(records: &Connection, query: &str) -> u32 {
    records.query_row(query, [], |row| row.get(0)).unwrap()
}

/// User and system time, which Linux counts in hundredths of a second.
fn cpu(process: u32, field: usize) -> Duration {
    let stat = fs::read_to_string(format!("/proc/{process}/stat")).unwrap();
    let ticks = stat.rsplit(')').next().unwrap().split_whitespace().skip(field).take(2);
    Duration::from_millis(10 * ticks.map(|ticks| ticks.parse::<u64>().unwrap()).sum::<u64>())
}
