//! Fails if a statement that any test has run builds an automatic index, or scans a table without a reason in `tests/scans.toml`.
//!
//! It reads the compiled statement, triggers included, for the instructions that `sqlite3_stmt_status` counts. The counters themselves
//! would miss a scan of a table that is empty in the test. No plan depends on the rows, because the records have no statistics.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::fs;
use std::path::Path;

use rusqlite::Connection;
use rusqlite::config::DbConfig;
use serde::Deserialize;
use tandem_center::Record;
use tandem_cluster::records::{RecordSink as _, Records, statements};
use tandem_records::{Row, Sink};

use super::FEATURES;

const ROOT: &str = env!("CARGO_MANIFEST_DIR");

const AUTOMATIC_INDEX: &str = "an automatic index";

/// `SQLITE_STMTSTATUS_FULLSCAN_STEP`, in the last operand of the instruction that ends a loop.
const FULL_SCAN: i64 = 1;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Reasons {
    /// Tables and partial indexes that any statement may scan, under the reason why they stay small.
    small: BTreeMap<String, Vec<String>>,
    scan: Vec<Scan>,
}

/// Statements that have one of `texts` may scan these tables and partial indexes, or any if none is named.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Scan {
    why: String,
    #[serde(default)]
    of: Vec<String>,
    texts: Vec<String>,
}

impl Reasons {
    fn allow(&self, text: &str, scanned: &str) -> bool {
        let is_named = |names: &Vec<String>| names.iter().any(|name| name == scanned);
        let allows = |scan: &Scan| {
            !scan.why.is_empty()
                && (scan.of.is_empty() || is_named(&scan.of))
                && scan.texts.iter().any(|part| text.contains(part))
        };
        self.small.values().any(is_named) || self.scan.iter().any(allows)
    }
}

/// Empty records of the newest version.
fn records(folder: &tempfile::TempDir) -> Connection {
    let (path, sink) = (folder.path().join("records.sqlite"), || Sink::new(FEATURES.catalog()));
    drop(Records::open(&path, Box::new(sink())).unwrap());
    let mut db = Connection::open(path).unwrap();
    let transaction = db.transaction().unwrap();
    let agreed = Row::encode(&Record::Agreed { version: tandem_center::version::NEWEST });
    sink().write(&transaction, 1, &agreed).unwrap();
    transaction.commit().unwrap();
    db.set_db_config(DbConfig::SQLITE_DBCONFIG_ENABLE_QPSG, true).unwrap();
    db
}

/// The tables and partial indexes that a statement reads from one end, and whether it builds an index.
fn scans(db: &Connection, text: &str) -> rusqlite::Result<BTreeSet<String>> {
    let name_of = "SELECT iif(type = 'index' AND sql GLOB '*WHERE*', name, tbl_name) FROM sqlite_schema WHERE rootpage = ?1";
    let mut name_of = db.prepare_cached(name_of)?;
    let mut program = db.prepare(&format!("EXPLAIN {text}"))?;
    let mut instructions = program.raw_query();
    let (mut found, mut roots) = (BTreeSet::new(), BTreeMap::new());
    let mut last_two = [String::new(), String::new()];
    while let Some(row) = instructions.next()? {
        let code: String = row.get("opcode")?;
        let operand = |name: &str| row.get::<_, i64>(name);
        // Each trigger is a program with cursors of its own.
        if operand("addr")? == 0 {
            roots.clear();
        }
        let cursor = operand("p1")?;
        let is_scan = match code.as_str() {
            "OpenRead" | "OpenWrite" | "ReopenIdx" => {
                roots.insert(cursor, operand("p2")?);
                false
            }
            "OpenAutoindex" => found.insert(AUTOMATIC_INDEX.to_owned()),
            // `min` and `max` leave their loop after the first row.
            "Next" | "Prev" => operand("p5")? == FULL_SCAN && last_two != ["AggStep", "Goto"],
            code => code == "Count",
        };
        if let Some(root) = roots.get(&cursor).filter(|_| is_scan) {
            found.extend(name_of.query_map([root], |row| row.get::<_, String>(0))?.flatten());
        }
        last_two = [std::mem::take(&mut last_two[1]), code];
    }
    Ok(found)
}

/// The distinct texts in the folder of [`statements`].
fn noted(folder: &Path) -> BTreeSet<String> {
    let mut texts = BTreeSet::new();
    for file in fs::read_dir(folder).unwrap() {
        let entries = fs::read(file.unwrap().path()).unwrap();
        let entries = String::from_utf8_lossy(&entries);
        // A process that was killed may have left half an entry.
        let whole = entries.split_inclusive('\0').filter_map(|entry| entry.strip_suffix('\0'));
        texts.extend(whole.filter_map(|entry| Some(entry.split_once(' ')?.1.to_owned())));
    }
    texts
}

/// The code of the tests below a folder, on one line. Tests look at the records with queries of their own, which need no reason.
fn test_code(path: &Path) -> String {
    if path.is_dir() {
        let entries = fs::read_dir(path).unwrap().map(|entry| entry.unwrap().path());
        return entries
            .filter(|path| !path.ends_with("node_modules"))
            .map(|path| test_code(&path))
            .collect();
    }
    if path.extension().is_none_or(|extension| extension != "rs") {
        return String::new();
    }
    let code = fs::read_to_string(path).unwrap();
    let name = path.strip_prefix(ROOT).unwrap().to_string_lossy();
    let own_tests = code.split_once("#[cfg(test)]\nmod tests {").map_or("", |(_, tests)| tests);
    one_line(if name.contains("tests") { &code } else { own_tests })
}

fn one_line(text: &str) -> String {
    Vec::from_iter(text.split_whitespace()).join(" ")
}

#[test]
#[ignore = "the stage `plans` of tests/run runs it after the tests whose statements it reads"]
fn every_scan_has_a_reason() {
    let reasons = fs::read_to_string(Path::new(ROOT).join("tests/scans.toml"));
    let tests = ["cluster", "crates", "src", "tests"]
        .map(|folder| test_code(&Path::new(ROOT).join(folder)))
        .concat();
    let reasons: Reasons = toml::from_str(&reasons.unwrap()).unwrap();
    let texts = noted(std::env::var_os(statements::FOLDER).expect("tests/run sets it").as_ref());
    let folder = tempfile::tempdir().unwrap();
    let (db, mut checked, mut findings) = (records(&folder), 0, String::new());
    // SQLite carries out a pragma while it compiles it.
    let is_about_schema = |text: &&String| {
        let code =
            text.lines().map(str::trim).find(|line| !line.is_empty() && !line.starts_with("--"));
        ["PRAGMA", "CREATE", "DROP", "ALTER"]
            .iter()
            .any(|verb| code.is_some_and(|code| code.starts_with(verb)))
    };
    for text in texts.iter().filter(|text| !is_about_schema(text)) {
        let line = one_line(text) + ";";
        // Statements about the tables of tests, of old versions and of temporary files do not compile here.
        let Ok(mut scanned) = scans(&db, text) else { continue };
        checked += 1;
        scanned.retain(|scanned| !reasons.allow(&line, scanned));
        if !scanned.is_empty() && !tests.contains(&format!("\"{}\"", one_line(text))) {
            writeln!(findings, "{scanned:?}: {line}").unwrap();
        }
    }
    assert!(checked > 0, "no statement was noted: run the stage `rust` first");
    assert!(findings.is_empty(), "add an index, or a reason to tests/scans.toml:\n{findings}");
}

#[test]
fn scans_are_found_also_in_triggers_and_joins() {
    let db = Connection::open_in_memory().unwrap();
    db.execute_batch(
        "CREATE TABLE one (a, b); CREATE INDEX by_a ON one (a); CREATE TABLE other (a, b);
         CREATE INDEX open ON other (a) WHERE b IS NULL;
         CREATE TRIGGER added AFTER INSERT ON other BEGIN DELETE FROM one WHERE b = new.b; END",
    )
    .unwrap();
    for (text, expected) in [
        ("SELECT b FROM one WHERE a = ?1", &[][..]),
        ("SELECT max(a) FROM one", &[]),
        ("SELECT a FROM one AS renamed WHERE b = ?1", &["one"]),
        ("SELECT b FROM one ORDER BY a DESC", &["one"]),
        ("SELECT a FROM other WHERE b IS NULL", &["open"]),
        ("SELECT count(*) FROM other", &["other"]),
        ("INSERT INTO other VALUES (1, 2)", &["one"]),
        ("SELECT other.a FROM one CROSS JOIN other USING (b)", &[AUTOMATIC_INDEX, "one"]),
    ] {
        assert_eq!(Vec::from_iter(scans(&db, text).unwrap()), expected, "{text}");
    }
}

#[test]
fn a_reason_holds_only_for_its_statements_and_tables() {
    let reasons = "small = { few = ['setup'] }\nscan = [{ why = 'audit', of = ['cdr'], texts = ['count(*)'] }]";
    let reasons: Reasons = toml::from_str(reasons).unwrap();
    let asked = [("any", "setup"), ("count(*)", "cdr"), ("count(*)", "said"), ("any", "cdr")];
    assert_eq!(asked.map(|(text, of)| reasons.allow(text, of)), [true, true, false, false]);
}
