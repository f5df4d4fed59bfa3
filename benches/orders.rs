//! Work orders at size, through HTTP: the full text of 100,000 long texts beside SQLite's own, and the lists of a unit
//! among `TANDEM_ORDERS`, five million unless said. The texts are made up, with the frequencies of a language.

#![allow(clippy::print_stdout, reason = "a benchmark reports on standard output")]
#![allow(clippy::unwrap_used, reason = "a benchmark that cannot run should end")]

#[path = "../tests/support/mod.rs"]
mod support;

use std::time::{Duration, Instant};

use rand::rngs::StdRng;
use rand::{RngExt as _, SeedableRng as _};
use rusqlite::Connection;
use rusqlite::config::DbConfig;
use serde_json::json;
use support::person::Person;
use support::{Node, fresh_directory, wait_until};
use tandem_store::Reader;
use tandem_store::words;

const TEXTS: usize = 100_000;

/// Copies of the first order for twenty units: one in a hundred is open.
const COPIES: &str = "
    WITH RECURSIVE more (n) AS (SELECT 200001 UNION ALL SELECT n + 1 FROM more WHERE n < 100000 + ?1)
    INSERT INTO work_order SELECT n, 0, type, iif(n % 101, NULL, 'unit ' || its), iif(n % 101, 'finished', NULL), its,
      NULL, NULL, NULL, n / 3, NULL, n * 30000, n, n, n, 0, 0, 0, 0, NULL, NULL, NULL,
      json_set(short, '$.number', n, '$.unit', its, '$.next_due', n)
    FROM (SELECT type, json_set(body, '$.text', 'The driver refused the fare.') AS short FROM work_order LIMIT 1)
      CROSS JOIN (SELECT n, iif(n % 20, 'u' || (n % 20), 'taxi') AS its FROM more)";

fn main() {
    if !std::env::args().any(|argument| argument == "--bench") {
        return;
    }
    let file = fresh_directory("orders").join("node.toml");
    let centre = include_str!("../config/solutions/hotline/centre.toml")
        .replacen("flow = \"main\"", "echo = true", 1)
        .replace("flow = \"main\"", "");
    let own = "[sip]\nudp = ['127.0.22.1:5060']\ntcp = []\n[http]\nlisten = '127.0.22.1:8080'\n";
    std::fs::write(&file, format!("{own}{centre}")).unwrap();
    let mut node = Node::start(&file, "127.0.22.1:8080");
    full_text(
        &Person::at(node.http, "sue"),
        &Connection::open(node.data.join("peer.sqlite")).unwrap(),
    );

    node.end();
    let orders: i64 =
        std::env::var("TANDEM_ORDERS").map_or(5_000_000, |many| many.parse().unwrap());
    let records = Connection::open(Reader::of_node(&node.data).file()).unwrap();
    records.execute_batch("PRAGMA journal_mode = OFF; PRAGMA cache_size = -2000000").unwrap();
    // The triggers for reports would take longer than the measurement.
    records.set_db_config(DbConfig::SQLITE_DBCONFIG_ENABLE_TRIGGER, false).unwrap();
    records.execute(COPIES, [orders]).unwrap();
    drop(records);
    let node = Node::start_in(&file, "127.0.22.1:8080", &node.data);
    let tao = Person::at(node.http, "tao");
    for (tray, rows) in [("inbox", 50), ("all", 50), ("back", 0)] {
        measure(&format!("a unit's list `{tray}` among {orders} orders"), |_| {
            assert_eq!(
                tao.gets(&format!("orders?tray={tray}&limit=50"))["items"]
                    .as_array()
                    .unwrap()
                    .len(),
                rows
            );
        });
    }
    std::fs::remove_dir_all(&node.data).unwrap();
}

fn full_text(sue: &Person, peer: &Connection) {
    let mut lot = StdRng::seed_from_u64(1);
    let mut rank = |of: f64| of.powf(lot.random()) as u32;
    let mut word =
        |_| [(); 2].map(|()| char::from_u32(0x4e00 + rank(3_500.0)).unwrap()).iter().collect();
    let language: Vec<String> = (0..50_000).map(&mut word).collect();
    let text = |_| (0..250).map(|_| &*language[rank(49_999.0) as usize]).collect();
    let texts: Vec<String> = (0..TEXTS).map(text).collect();
    sue.sees("orders/setup", "/types/0/id", "complaint");
    let begun = Instant::now();
    for some in texts.chunks(2_000) {
        let rows =
            some.iter().map(|text| json!({ "type": "enquiry", "text": text, "answer": "Yes" }));
        sue.posts("orders/import", &rows.collect());
    }
    // Two to eleven neighbouring characters of a text.
    let question = |turn: usize| -> String {
        texts[TEXTS - 1 - turn * 97].chars().skip(turn % 400).take(11 - turn % 10).collect()
    };
    let finds = |turn| {
        let asked: String = question(turn).bytes().map(|byte| format!("%{byte:02x}")).collect();
        sue.gets(&format!("orders?limit=10&q={asked}"))["items"][0].is_object()
    };
    wait_until("the last one is found", Duration::from_secs(900), || finds(0));
    println!("{TEXTS} texts of 1.5 kB imported and indexed in {:.0?}", begun.elapsed());
    peer.execute_batch("CREATE VIRTUAL TABLE texts USING fts5(words, content = ''); BEGIN")
        .unwrap();
    for text in &texts {
        peer.execute("INSERT INTO texts VALUES (?1)", [words::asked(text).join(" ")]).unwrap();
    }
    peer.execute_batch("COMMIT").unwrap();
    measure("the best ten, with the entry in the access log", |turn| assert!(finds(turn)));
    let mut best = peer
        .prepare("SELECT rowid FROM texts WHERE texts MATCH ?1 ORDER BY rank LIMIT 10")
        .unwrap();
    measure("the same by FTS5, without HTTP", |turn| {
        assert!(best.exists([words::asked(&question(turn)).join(" ")]).unwrap());
    });
}

fn measure(what: &str, mut work: impl FnMut(usize)) {
    let once = |turn| {
        let begun = Instant::now();
        work(turn);
        begun.elapsed()
    };
    let mut times: Vec<Duration> = (0..1_000).map(once).collect();
    times.sort();
    println!("{what}: p50 {:.1?}, p99 {:.1?}", times[500], times[990]);
}
