//! Retention periods reach the copy, and delete nothing that the nodes still have.

use std::time::{Duration, Instant};

use rusqlite::Connection;
use tandem_history::expiry::Retention;
use tokio_postgres::Client;

use super::{Past, Server, compare, is_whole, start_copier, target, until};

/// When call 11 of the past arrives.
const CALL_11_MS: i64 = 1_763_985_611_000;

/// A period that every row has outlived.
const ALL_IS_OLD: Retention = Retention { before_ms: 2 * CALL_11_MS, is_for_the_copy: false };

/// Waits until the copy has so many of each of these rows.
async fn has(client: &Client, expected: &[(&str, i64)]) {
    let began = Instant::now();
    loop {
        let mut found = Vec::new();
        for (rows, _) in expected {
            let row = client.query_one(&format!("SELECT count(*) FROM tandem.{rows}"), &[]).await;
            found.push((*rows, row.unwrap().get::<_, i64>(0)));
        }
        if found == expected {
            return;
        }
        assert!(began.elapsed() < Duration::from_secs(90), "{found:?}");
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
}

/// Deletes the first order and the conversation, as their retention periods do.
const EXPIRE: &str = "
    DELETE FROM work_order WHERE number = 1001; DELETE FROM order_step WHERE work_order = 1001;
    UPDATE order_count SET forgotten = forgotten + 1;
    DELETE FROM said; DELETE FROM conversation; INSERT INTO channel_state VALUES ('forgotten', 2)";

/// Deletes the calls that had stayed on the nodes for their recordings.
const EXPIRE_RECORDED: &str = "
    DELETE FROM segment; DELETE FROM dial_failure; DELETE FROM timelines; DELETE FROM disposition; DELETE FROM score;
    DELETE FROM cdr; UPDATE expired SET log_index = log_index + 1";

#[tokio::test(flavor = "multi_thread")]
async fn expired_orders_and_conversations_leave_the_copy_with_their_texts() {
    let folder = tempfile::tempdir().unwrap();
    let mut past = Past::new(folder.path(), 1);
    let (file, server) = (past.files[0].clone(), Server::start(&[]).await);
    past.go_on(20);
    let copier = start_copier(1, &file, target(server.address()));
    until("all is copied", &[&copier], || is_whole(&copier, &file)).await;
    let client = server.ask().await;
    has(&client, &[("work_order", 2), ("conversation", 1)]).await;
    Connection::open(&file).unwrap().execute_batch(EXPIRE).unwrap();
    let left = [
        ("work_order", 1),
        ("work_order WHERE number = 1002", 1),
        ("order_step WHERE work_order = 1001", 0),
        ("conversation", 0),
        ("said", 0),
        ("cdr", 20),
    ];
    has(&client, &left).await;

    // An earlier release has left expired orders in the copy: more than a page, some with the same time.
    drop(copier);
    let old = "INSERT INTO tandem.work_order (log_index, number, opened_at)
               SELECT 1, 2000 + n, '2020-01-01'::timestamptz + n / 7 * interval '1 ms' FROM generate_series(1, 5000) AS n";
    client.batch_execute(old).await.unwrap();
    let _copier = start_copier(1, &file, target(server.address()));
    has(&client, &left).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn rows_that_the_nodes_keep_stay_in_the_copy_however_old_they_are() {
    let folder = tempfile::tempdir().unwrap();
    let mut past = Past::new(folder.path(), 1);
    let (file, server) = (past.files[0].clone(), Server::start(&[]).await);
    past.go_on(40);
    let copier = start_copier(1, &file, target(server.address()));
    until("all is copied", &[&copier], || is_whole(&copier, &file)).await;
    // Some tables get a row that the nodes lack. Once those are gone, the comparison has run.
    let client = server.ask().await;
    let strays = [
        ("cdr", "call, arrived_at", "'stray'"),
        ("entry", "at", ""),
        ("customer_access", "at", ""),
        ("campaign_attempt", "call, started_at", "'stray'"),
    ];
    for (table, columns, key) in strays {
        let values = ["1", key, "'2020-01-01'"].into_iter().filter(|value| !value.is_empty());
        let values = Vec::from_iter(values).join(", ");
        let insert = format!("INSERT INTO tandem.{table} (log_index, {columns}) VALUES ({values})");
        client.batch_execute(&insert).await.unwrap();
    }
    copier.set_retention(Some(ALL_IS_OLD));
    let strays = strays.map(|(table, ..)| format!("{table} WHERE log_index = 1"));
    has(&client, &strays.each_ref().map(|rows| (&**rows, 0))).await;
    compare(&server, &file).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn expired_calls_leave_the_copy_when_they_are_older_than_its_period() {
    let folder = tempfile::tempdir().unwrap();
    let mut past = Past::new(folder.path(), 1);
    let (file, server) = (past.files[0].clone(), Server::start(&[]).await);
    past.go_on(20);
    let copier = start_copier(1, &file, target(server.address()));
    until("all is copied", &[&copier], || is_whole(&copier, &file)).await;
    past.expire();
    let client = server.ask().await;
    copier.set_retention(Some(Retention { before_ms: CALL_11_MS, is_for_the_copy: true }));
    // Of the first ten calls, only the fifth has no recording.
    has(&client, &[("cdr", 19), ("stint", 10)]).await;
    Connection::open(&file).unwrap().execute_batch(EXPIRE_RECORDED).unwrap();
    has(&client, &[("cdr", 10), ("timelines", 10), ("disposition", 10), ("stint", 10)]).await;
    copier.set_retention(Some(ALL_IS_OLD));
    let tables = ["cdr", "segment", "dial_failure", "timelines", "disposition", "stint", "score"];
    has(&client, &tables.map(|table| (table, 0))).await;
    has(&client, &[("work_order", 2), ("customer", 2)]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn calls_that_an_earlier_release_kept_in_the_copy_stay_until_it_has_its_own_period() {
    let folder = tempfile::tempdir().unwrap();
    let mut past = Past::new(folder.path(), 1);
    let (file, server) = (past.files[0].clone(), Server::start(&[]).await);
    past.go_on(20);
    let copier = start_copier(1, &file, target(server.address()));
    until("all is copied", &[&copier], || is_whole(&copier, &file)).await;
    past.expire();
    // Ten calls had expired under that release, which wrote no such mark.
    let (records, client) = (Connection::open(&file).unwrap(), server.ask().await);
    records.execute_batch(EXPIRE_RECORDED).unwrap();
    records.execute("UPDATE expired SET before_ms = ?1", [CALL_11_MS]).unwrap();
    client.batch_execute("DELETE FROM tandem.mark WHERE name = 'expires from'").await.unwrap();
    has(&client, &[("mark WHERE name = 'expires from'", 1)]).await;
    copier.set_retention(Some(ALL_IS_OLD));
    let older = "cdr WHERE arrived_at < to_timestamp(1763985611)";
    has(&client, &[("cdr", 10), (older, 10)]).await;
    copier.set_retention(Some(Retention { is_for_the_copy: true, ..ALL_IS_OLD }));
    has(&client, &[("cdr", 0)]).await;
}
