//! Exports of several pages, and those that fail after their first bytes.

use reqwest::Response;
use rusqlite::Connection;
use tandem_sheets::workbook;
use tandem_store::Reader;
use tempfile::TempDir;

use crate::script::Script;

/// Only the last customer has a field. The first page of numbers ends within a number's entries.
const ROWS: &str = r#"
WITH RECURSIVE counter (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM counter WHERE n < 2100)
INSERT INTO customer (number, id, version, name, fields, note, changed_ms, changed_by)
SELECT n, format('%016x', n), 1, 'Customer ' || n, iif(n = 2100, '{"town":"=Bonn"}', '{}'), hex(randomblob(80)), 0, 'sue' FROM counter;
INSERT INTO do_not_call SELECT '+4930' || (10000 + number), 0, NULL, 'list' FROM customer;
INSERT INTO do_not_call_purpose VALUES ('+493011000', 'marketing', 0, NULL, 'call')"#;

fn centre() -> (Script, Connection, TempDir) {
    let (script, folder) = (Script::new(), tempfile::tempdir().unwrap());
    script.backend.keep_records(folder.path(), tandem::features::FEATURES.catalog()).unwrap();
    let db = Connection::open(Reader::of_node(folder.path()).file()).unwrap();
    db.execute_batch(ROWS).unwrap();
    (script, db, folder)
}

async fn get(script: &Script, path: &str) -> Response {
    let sue = script.logged_in("sue").await;
    let request = reqwest::Client::new().get(format!("{}/api/v1/{path}", script.base()));
    request.bearer_auth(sue.token().unwrap()).send().await.unwrap()
}

#[tokio::test]
async fn a_long_export_is_streamed_and_has_each_row_once() {
    let (script, db, _folder) = centre();
    let names = Vec::from_iter((1..=2_100).map(|number| format!("Customer {number}")));
    let response = get(&script, "customers/export").await;
    assert_eq!((response.status().as_u16(), response.content_length()), (200, None));
    let file = response.text().await.unwrap();
    let listed = file.lines().skip(1).map(|line| line.split(',').nth(2).unwrap());
    assert_eq!(Vec::from_iter(listed), names);
    assert!(file.contains(",town\r\n") && file.ends_with(",'=Bonn\r\n"));

    let file = get(&script, "customers/export?format=xlsx").await.bytes().await.unwrap();
    let rows = workbook::read(&file).unwrap().remove(0).rows;
    assert_eq!(Vec::from_iter(rows[1..].iter().map(|row| row.cells[2].shown())), names);

    let file = get(&script, "campaigns/do-not-call/export").await.text().await.unwrap();
    let entries = Vec::from_iter(file.lines().skip(1));
    assert!(entries.len() == 2_101 && entries.is_sorted_by(|one, next| one < next));
    let logged = "SELECT about FROM entry WHERE subject = 'campaign-exports'";
    let logged: String = db.query_row(logged, [], |row| row.get(0)).unwrap();
    assert_eq!(logged, r#"{"do_not_call":2101}"#);
}

#[tokio::test]
async fn a_failure_is_an_error_at_first_and_aborts_the_download_later() {
    let (script, db, _folder) = centre();
    let spoil = "UPDATE customer SET note = hex(zeroblob(20000)) WHERE number = ?1";
    db.execute(spoil, [2_100]).unwrap();
    let response = get(&script, "customers/export?format=xlsx").await;
    assert_eq!(response.status(), 200);
    assert!(response.bytes().await.is_err());

    db.execute(spoil, [1]).unwrap();
    let response = get(&script, "customers/export?format=xlsx").await;
    assert_eq!(response.status(), 413);
    assert!(response.text().await.unwrap().contains("`note` in row 2 is longer"));
}
