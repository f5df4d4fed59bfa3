//! A customer's old call moves to PostgreSQL on three nodes. It is still listed, exported, merged and erased, also across an outage.

use std::collections::BTreeSet;

use serde_json::{Value, json};
use tandem_store::Reader;

use super::{BOB, ZELDA, calls, postgres, start, traces, traces_in_copy};
use crate::support::cluster::Cluster;
use crate::support::person::{A_MINUTE, Person};
use crate::support::{self, request, wait_until, with_clock};

const ALWAYS: &str = "from=0&to=4000000000000";

/// Each is one transaction over all tables of the copy for reports.
const BACK_UP: &str = "
    CREATE SCHEMA backup; DO $$ DECLARE name text; BEGIN FOR name IN SELECT tablename FROM pg_tables WHERE schemaname = 'tandem' LOOP
      EXECUTE format('CREATE TABLE backup.%I AS TABLE tandem.%1$I', name); END LOOP; END $$";
/// It waits until a round of the copier is under way, which must not pass over the restore.
const RESTORE: &str = "
    LOCK TABLE tandem.message;
    DO $$ BEGIN WHILE NOT EXISTS (SELECT 1 FROM pg_locks WHERE NOT granted AND relation = 'tandem.message'::regclass) LOOP
      PERFORM pg_sleep(0.02); END LOOP; END $$;
    DO $$ DECLARE name text; BEGIN FOR name IN SELECT tablename FROM pg_tables WHERE schemaname = 'tandem' LOOP
      EXECUTE format('DELETE FROM tandem.%I; INSERT INTO tandem.%1$I TABLE backup.%1$I', name); END LOOP; END $$";

async fn run(database: &postgres::Server, statements: &str) {
    database.ask().await.batch_execute(statements).await.unwrap();
}

fn count(cluster: &Cluster, node: usize, table: &str) -> u32 {
    let records = Reader::of_node(&cluster.nodes[node - 1].data).connect().unwrap();
    records
        .query_row(&format!("SELECT /* test */ count(*) FROM {table}"), [], |row| row.get(0))
        .unwrap()
}

async fn count_there(database: &postgres::Server, rows: &str) -> Option<i64> {
    let row = database.ask().await.query_one(&format!("SELECT count(*) FROM {rows}"), &[]).await;
    row.ok().map(|row| row.get(0))
}

/// What the API says about the calls.
fn answers(admin: &Person, call: &str) -> Vec<Value> {
    let paths = [
        "cdrs".to_owned(),
        "recordings".to_owned(),
        format!("calls/{call}/story"),
        format!("{ZELDA}/timeline"),
        "history?phone=0305551601".to_owned(),
        "callers/0305551601".to_owned(),
        "search?q=0305551601".to_owned(),
        format!("reports/queues?{ALWAYS}"),
        format!("reports/numbers?{ALWAYS}"),
    ];
    let mut all = Vec::from(paths.map(|path| admin.gets(&path)));
    let mut export = admin.gets(&format!("{ZELDA}/personal-data"));
    assert_eq!(export["sections"]["call-notes"][0]["note"], "has eczema", "{export}");
    all.extend(["calls", "call-notes", "recordings"].map(|name| export["sections"][name].take()));
    all.push(Person::at(admin.at, "ana").gets("cdrs"));
    all.push(Person::at(admin.at, "sue").gets("cdrs"));
    all
}

fn a_month_passes(cluster: &mut Cluster) {
    cluster.nodes.iter_mut().for_each(support::Node::kill);
    for node in 1..=3 {
        cluster
            .edit(node, |text| text.replace("[history]\n", "[history]\narchive_after_days = 30\n"));
        cluster.starts_under(&with_clock(31 * 86_400), node);
    }
    cluster.nodes.iter_mut().for_each(support::Node::wait_ready);
}

#[test]
fn an_archived_call_is_found_merged_and_erased_and_an_outage_of_postgresql_is_shown() {
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let mut database = runtime.block_on(postgres::Server::start(&["fsync=on"]));
    let mut cluster = start(&database.address(), "127.0.61.9:5072".parse().unwrap());
    let admin = Person::at(cluster.http(1), "admin");
    let zelda = json!({ "name": "Zelda Quillfeather", "contacts": [{ "channel": "phone", "address": "030 5551601" }] });
    for (path, body) in [(ZELDA, zelda), (BOB, json!({ "name": "Z. Quillfeather" }))] {
        assert_eq!(admin.tries("PUT", path, &body.to_string()).0, 200);
    }
    // Its recording is on hold. The second call stays on the nodes, because its voicemail waits.
    let call = calls(&cluster, 1, &admin);
    let recording = format!("recordings/{call}");
    wait_until("the recording is complete", A_MINUTE, || {
        count(&cluster, 1, "recording_part WHERE sha256 NOT NULL") >= 2
    });
    let before = answers(&admin, &call);

    let is_copied = "tandem.message JOIN tandem.copy ON copy.log_index >= message.log_index";
    wait_until("the copy has both calls", A_MINUTE, || {
        runtime.block_on(count_there(&database, is_copied)) == Some(1)
    });
    a_month_passes(&mut cluster);
    wait_until("the call moves", A_MINUTE, || {
        (1..=3).all(|node| {
            ["cdr", "archived_call"].map(|table| count(&cluster, node, table)) == [1, 1]
        })
    });
    let admin = Person::at(cluster.http(1), "admin");
    before
        .iter()
        .zip(answers(&admin, &call))
        .for_each(|(before, after)| assert_eq!(*before, after));
    assert_eq!(
        [recording.as_str(), "cdrs/export"].map(|path| admin.tries("GET", path, "").0),
        [200, 200]
    );
    assert_eq!(Person::at(admin.at, "sue").tries("GET", &recording, "").0, 403);
    let recounted = admin.tries("GET", &format!("reports/queues?{ALWAYS}&threshold_seconds=7"), "");
    assert_eq!(recounted.1["reason"]["code"], "period-archived");
    let review = admin.tries("GET", &format!("quality/contacts/call/{call}"), "");
    assert_eq!(review.1["reason"]["code"], "quality-call-archived");
    runtime.block_on(run(&database, BACK_UP));

    database.crash();
    shows_what_is_missing(&admin, &recording);
    merges_and_erases(&admin, &call, || runtime.block_on(database.go_on()));
    let clean =
        "tandem_archive.call WHERE position('5551601' IN body) + position('eczema' IN body) = 0";
    assert_eq!(runtime.block_on(count_there(&database, clean)), Some(1));
    assert_eq!(traces(&cluster, 1), Default::default());
    let audit = admin.gets("audit");
    assert_eq!(audit["good"], true, "{audit}");
    assert_eq!(admin.gets(&format!("reports/queues?{ALWAYS}")), before[7]);

    // The backup has her, and the nodes have neither her number nor the archived call's rows.
    let in_copy = || runtime.block_on(traces_in_copy(&database));
    assert_eq!(in_copy(), BTreeSet::new());
    assert_eq!(
        runtime.block_on(count_there(&database, "backup.cdr WHERE from_number LIKE '%5551601'")),
        Some(2)
    );
    runtime.block_on(run(&database, RESTORE));
    wait_until("she is erased in the restored copy", A_MINUTE, || in_copy().is_empty());
    a_trial_leaves_postgresql_alone(&mut cluster);
}

fn a_trial_leaves_postgresql_alone(cluster: &mut Cluster) {
    cluster.nodes.iter_mut().for_each(support::Node::kill);
    for node in 1..=3 {
        std::fs::write(cluster.nodes[node - 1].data.join("restored-apart"), "").unwrap();
        cluster.starts_under(&with_clock(31 * 86_400), node);
    }
    cluster.nodes.iter_mut().for_each(support::Node::wait_ready);
    let admin = Person::at(cluster.http(1), "admin");
    assert_eq!(admin.gets("cdrs")["items"].as_array().unwrap().len(), 2);
    let metrics = request(admin.at, "GET", "/metrics", None, "").unwrap().1;
    assert!(metrics.contains("\ntandem_history_behind_seconds 0\n"), "a copier measures its lag");

    let carl = "customers/00000000000000c1";
    assert_eq!(admin.tries("PUT", carl, r#"{ "name": "Carl" }"#).0, 200);
    let erasure = json!({ "version": admin.gets(carl)["version"] }).to_string();
    let job = admin.tries("POST", &format!("{carl}/erase?background=true"), &erasure).1;
    wait_until("the erasure says why it waits", A_MINUTE, || {
        admin.gets(&format!("jobs/{}", job["id"]))["error"].to_string().contains("restored-apart")
    });
}

fn shows_what_is_missing(admin: &Person, recording: &str) {
    let page = admin.gets("cdrs");
    assert_eq!(
        (page["items"].as_array().unwrap().len(), &page["older_missing"]),
        (1, &json!(true))
    );
    for path in ["recordings", "history?phone=0305551601"] {
        assert_eq!(admin.gets(path)["older_missing"], true, "{path}");
    }
    // Only a person with a limited scope needs the call's record to hear it.
    assert_eq!(admin.tries("GET", recording, "").0, 200);
    let (sue, export) = (Person::at(admin.at, "sue"), format!("{ZELDA}/personal-data"));
    for (who, path) in [(admin, "cdrs/export"), (admin, &export), (&sue, recording)] {
        let (status, answer) =
            request(who.at, "GET", &format!("/api/v1/{path}"), Some(&who.token), "").unwrap();
        assert!(status == 503 && answer.contains("archive-unavailable"), "{path}: {answer}");
    }
    let found = admin.gets("search?q=0305551601");
    let calls = found.as_array().unwrap().iter().find(|of| of["feature"] == "calls").unwrap();
    assert_eq!(
        (calls["hits"].as_array().unwrap().len(), &calls["error"]["reason"]["code"]),
        (1, &json!("archive-unavailable"))
    );
    assert_eq!(admin.gets("callers/0305551601")["customer"]["name"], "Zelda Quillfeather");
}

/// Both begin while PostgreSQL is down.
fn merges_and_erases(admin: &Person, call: &str, end_outage: impl FnOnce()) {
    let version = |path: &str| admin.gets(path)["version"].clone();
    let merge = json!({ "version": version(BOB), "duplicate": "00000000000000a1", "duplicate_version": version(ZELDA) });
    admin.posts(&format!("{BOB}/merge"), &merge);
    let timeline = admin.gets(&format!("{BOB}/timeline"));
    assert_eq!(
        (&timeline["items"][1]["id"], &timeline["older_missing"]),
        (&json!(call), &json!(true))
    );

    let erasure = json!({ "version": version(BOB) }).to_string();
    let job = format!(
        "jobs/{}",
        admin.tries("POST", &format!("{BOB}/erase?background=true"), &erasure).1["id"]
    );
    wait_until("the erasure says why it waits", A_MINUTE, || {
        admin.gets(&job)["error"]["message"]
            .as_str()
            .is_some_and(|why| why.contains("is not reached"))
    });
    end_outage();
    admin.sees(&job, "/state", "done");
    let result = &admin.gets(&job)["result"];
    assert_eq!(
        (&result["erased"]["calls"], &result["kept"]["legal-hold"]["items"]),
        (&json!(2), &json!([call]))
    );
}
