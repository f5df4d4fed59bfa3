//! The views in a real PostgreSQL give the builder's figures.

#[expect(dead_code, reason = "the tests of the history use the rest")]
#[path = "../../../../history/tests/support/server.rs"]
mod server;

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use serde_json::json;
use tandem_center::record::Period;
use tandem_center::{Millis, Record};
use tandem_history::Copier;
use tandem_postgres_address::Target;
use tandem_protocol::words::word;
use tokio_postgres::Client;

use self::server::Server;
use super::days_script::day;
use super::{Centre, MONDAY, asker, definition, ms};
use crate::copy::{COPY, measures};
use crate::{DAY_MS, Reports, counting};

const ZONE: &str = "America/Los_Angeles";

async fn catch_up(copier: &Copier, centre: &Centre) {
    let began = Instant::now();
    while copier.progress().copied != Some(centre.index) {
        assert!(began.elapsed() < Duration::from_secs(60), "{:?}", copier.progress());
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}

async fn count(client: &Client) -> i64 {
    client.query_one("SELECT count(*) FROM tandem.contact", &[]).await.unwrap().get(0)
}

/// Compares every measure in every view.
async fn compare(client: &Client, centre: &Centre) {
    let measures = Vec::from_iter(measures().iter().map(|(measure, _)| word(measure)));
    assert!(measures.iter().any(|name| name == "service-level"));
    let periods = [("day", "2026-03-02T00:00-08"), ("month", "2026-04-01T00:00-07")];
    for (view, keys) in [
        ("figures", &["kind"][..]),
        ("queue_figures", &["kind", "queue"]),
        ("agent_figures", &["kind", "agent"]),
        ("team_figures", &["kind", "team"]),
    ] {
        for (grain, end) in periods {
            let text = format!(
                "SELECT ARRAY[{}], ARRAY[{}] FROM tandem.{view} WHERE grain = '{grain}' AND period = '2026-03-01'",
                keys.join(", "),
                measures.join(", ").replace('-', "_")
            );
            let rows = client.query(&text, &[]).await.unwrap();
            let mut found: BTreeMap<Vec<String>, Vec<Option<f64>>> =
                rows.iter().map(|row| (row.get(0), row.get(1))).collect();
            let report = definition(json!({ "measures": measures, "dimensions": keys }));
            let built = asker(ZONE)
                .run(&centre.db, &report, (ms("2026-03-01T00:00-08"), ms(end)))
                .unwrap()
                .unwrap();
            assert!(!built.rows.is_empty());
            for row in built.rows {
                for ((name, built), copied) in
                    measures.iter().zip(row.values).zip(found.remove(&row.keys).unwrap())
                {
                    let is_near = built
                        .zip(copied)
                        .map_or(built == copied, |(one, other)| (one - other).abs() < 1e-9);
                    assert!(
                        is_near,
                        "{view} by {grain}, {:?}, {name}: {copied:?} for {built:?}",
                        row.keys
                    );
                }
            }
            // The builder leaves out rows in which nothing counts.
            assert!(
                found.values().flatten().flatten().all(|value| *value == 0.0),
                "{view}: {found:?}"
            );
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn postgresql_has_the_figures_of_the_builder_through_an_upgrade_a_merge_and_expiry() {
    let ((mut centre, _), server) = (day(5, 1), Server::start(&[]).await);
    let target = Target { address: server.address(), password: None, authority: None };
    let copier = Copier::start(1, centre.db.path().unwrap().as_ref(), target, &[*COPY]);
    let client = server.ask().await;
    client.batch_execute(&format!("SET TIME ZONE '{ZONE}'")).await.unwrap();
    centre.now += 123;
    let [first, second] = ["one", "two"].map(|visitor| centre.chats(visitor, "Hello"));
    centre.opens("ana", json!({ "type": "repair", "text": "It leaks" }));
    catch_up(&copier, &centre).await;
    assert_eq!(count(&client).await, 0, "version 5 counts differently");

    centre.write([Record::Agreed { version: 6 }]);
    while !counting::is_done(&centre.db).unwrap() {
        centre.does::<Reports>("", json!("count")).unwrap();
    }
    catch_up(&copier, &centre).await;
    compare(&client, &centre).await;

    let before = count(&client).await;
    centre.now += 10_000;
    for act in [json!({ "verb": "take" }), json!({ "verb": "say", "text": "One moment" })] {
        centre.acts("sue", first, act);
    }
    centre.acts("sue", second, json!({ "verb": "merge", "into": first }));
    catch_up(&copier, &centre).await;
    assert_eq!(count(&client).await, before - 1);
    compare(&client, &centre).await;

    let all = Period { from: Millis(0), before: Millis((MONDAY + 100 * DAY_MS) as u64) };
    centre.write([Record::Expired(all)]);
    let left =
        "SELECT id FROM contact WHERE source = 'call' UNION ALL SELECT id FROM contact_removed";
    assert_eq!(centre.lines(left), [""; 0]);
    catch_up(&copier, &centre).await;
    assert_eq!(count(&client).await, before - 1, "what expires on the nodes stays");
}
