//! A source in a real PostgreSQL: reading, checking and writing back.

use serde_json::{Value, json};
use tandem_campaigns::bus::CampaignEvent;
use tandem_follow_up::command::FollowUpCommand;
use tandem_follow_up::status::{self, SourceDuty};
use tandem_postgres_address::Target;
use tokio_postgres::Client;

use crate::office::{MINUTE, Office};
use crate::server::Server;

const TABLE: &str = r#"
    CREATE TABLE "Debts ""27" (id int PRIMARY KEY, phone text, name text, "Amount due" numeric, due date DEFAULT '2020-01-01',
      state text, outcome varchar(9), called timestamptz, score int CHECK (score < 6), person boolean);
    CREATE VIEW debts AS SELECT *, id % 2 AS half FROM "Debts ""27";
    INSERT INTO debts (id, phone, name, "Amount due") VALUES
      (1, '(312) 555-0001', 'Ann', 10), (2, '312 555 0002', 'Bo', 20), (3, 'none', 'Cy', 30), (4, '3125550004', 'Di', 0),
      (5, '3125550005', 'Ed', 50)"#;

fn from(more: &Value) -> Value {
    let mut from = json!({
        "kind": "database", "database": "billing", "table": "Debts \"27", "key_column": "id", "phone_columns": ["phone"],
        "name_column": "name", "field_columns": ["Amount due"], "repeat_column": "due",
        "conditions": [
            { "column": "Amount due", "is": "greater", "value": "0" }, { "column": "due", "is": "days-ago", "value": "30" },
            { "column": "name", "is": "not-equal", "value": "O'Brien" },
        ],
        "write_back": [
            { "column": "state", "value": "state" }, { "column": "outcome", "value": "outcome" },
            { "column": "called", "value": "called-at" }, { "column": "person", "value": "needs-person" },
            { "column": "score", "value": "answer", "question": "score" },
        ],
    });
    from.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    from
}

async fn start() -> (Server, Client, Office) {
    let (server, mut office) = (Server::start(&[]).await, Office::new());
    let client = server.ask().await;
    client.batch_execute(TABLE).await.unwrap();
    let target = Target { address: server.address(), password: None, authority: None };
    office.context.databases.insert("billing".into(), target);
    (server, client, office)
}

async fn rows(client: &Client) -> Vec<String> {
    let sql = "SELECT concat_ws(' ', name, state, outcome, extract(epoch FROM called)::bigint, score, person) FROM debts WHERE id < 6 ORDER BY id";
    client.query(sql, &[]).await.unwrap().iter().map(|row| row.get(0)).collect()
}

#[tokio::test]
async fn a_table_is_read_checked_and_written_back_through_a_crash() {
    let (server, client, office) = start().await;
    let list = office.adds(from(&json!({}))).await;
    assert_eq!(office.serves(list).await.counts.invalid, 1);
    assert_eq!(office.leads(), ["Ann waiting", "Bo waiting", "Ed waiting"]);
    assert_eq!(
        office.texts("SELECT reference || fields FROM campaign_lead")[0],
        r#"1{"amount_due":"10"}"#
    );

    office.calls("Ann", ("reached", json!({ "score": "4" })), "done");
    office.calls("Bo", ("no-answer", json!({})), "needs-agent");
    client.batch_execute(r#"UPDATE debts SET "Amount due" = 0 WHERE id = 5"#).await.unwrap();
    assert_eq!(office.serves(list).await.writes.unwrap().written, 4);
    let written = [
        "Ann done reached 1800000000 4 f",
        "Bo needs-agent no-answer 1800000000 t",
        "Cy invalid",
        "Di",
        "Ed withdrawn f",
    ];
    assert_eq!(rows(&client).await, written);

    // A corrected number is taken, and so is the next debt of somebody who has been called.
    client.batch_execute("UPDATE debts SET phone = '3125550003' WHERE id = 3; UPDATE debts SET due = '2020-02-01' WHERE id = 1").await.unwrap();
    let read_ms = office.serves(list).await.read_ms;
    assert_eq!(office.leads()[3..], ["Ann waiting", "Cy waiting"]);
    assert_eq!(read_ms, Some(office.context.now));
    outlasts_a_crash(server, office, list).await;
}

async fn outlasts_a_crash(mut server: Server, mut office: Office, list: i64) {
    let read_ms = Some(office.context.now);
    office.calls("Ann", ("reached", json!({ "score": "9" })), "done");
    office.calls("Cy", ("reached", json!({ "score": "1" })), "done");
    server.crash();
    office.context.now += MINUTE;
    let broken = office.serves(list).await;
    let duties: Vec<_> = broken.errors.iter().map(|of| of.duty).collect();
    assert_eq!(duties, [SourceDuty::Check, SourceDuty::Read, SourceDuty::Write]);
    assert!(broken.errors[0].error.message.starts_with("the database is not reached"));
    assert_eq!((broken.read_ms, broken.writes.unwrap().pending), (read_ms, 2));
    let alarms = |office: &Office, now| office.ask(|db| status::alarms(db, now)).len();
    assert_eq!([0, MINUTE].map(|later| alarms(&office, office.context.now + later)), [0, 3]);

    server.go_on().await;
    let (client, mended) = (server.ask().await, office.serves(list).await);
    let writes = mended.writes.unwrap();
    assert_eq!((mended.errors.len(), writes.pending, writes.failed), (0, 0, 1));
    let failure = &writes.failures[0];
    assert_eq!(
        (failure.key.as_deref(), failure.retry_ms),
        (Some("1"), Some(office.context.now + MINUTE))
    );
    assert!(failure.error.message.contains("violates check constraint"), "{}", failure.error);
    client
        .batch_execute(r#"ALTER TABLE "Debts ""27" DROP CONSTRAINT "Debts ""27_score_check""#)
        .await
        .unwrap();
    office.plans(&FollowUpCommand::StopSource { campaign: 1, list, stopped: false }).unwrap();
    assert_eq!(office.serves(list).await.writes.unwrap().failed, 0);
    assert_eq!(rows(&client).await[0], "Ann done reached 1800000000 9 f");

    // An erased person is still in the table, but is not added again.
    let lead = office.lead("Bo");
    office.run("UPDATE campaign_lead SET phone = 'erased-1', phones = '[]', name = '', reference = NULL, state = 'blocked' WHERE name = 'Bo'");
    office.emits(tandem_store::bus::Event::Own(&CampaignEvent::LeadErased { lead }));
    assert_eq!((office.serves(list).await.writes.unwrap().pending, office.leads().len()), (0, 5));

    // Somebody who has paid and owes again is called.
    client.batch_execute(r#"UPDATE debts SET "Amount due" = 5 WHERE id = 5"#).await.unwrap();
    office.serves(list).await;
    assert_eq!(office.leads()[5..], ["Ed waiting"]);
}

#[tokio::test]
async fn a_wrong_source_is_refused_with_the_cause_and_a_long_one_is_paged_behind_a_pooler() {
    let (mut server, client, mut office) = start().await;
    let writes = |column| json!({ "table": "debts", "write_back": [{ "column": column, "value": "outcome" }] });
    for (more, said) in [
        (json!({ "database": "other" }), "has no database other"),
        (json!({ "table": "debts; --" }), "no table or view public.debts; --"),
        (json!({ "name_column": "name\" --" }), "no column name\" --"),
        (
            json!({ "conditions": [{ "column": "id", "is": "equal", "value": "1 OR true" }] }),
            "invalid input syntax",
        ),
        (
            json!({ "conditions": [{ "column": "due", "is": "days-ago", "value": "soon" }] }),
            "needs a value",
        ),
        (
            json!({ "table": "debts", "key_column": "half" }),
            "half is empty in a row, or the same in two",
        ),
        (json!({ "key_column": "score", "write_back": [] }), "score is empty in a row"),
        (writes("half"), "may not update the column half"),
        (writes("phone"), "cannot also be read"),
        (
            json!({ "write_back": [{ "column": "score", "value": "answer", "question": "age" }] }),
            "no question or form field age",
        ),
    ] {
        let refused = office.checked(json!({ "from": from(&more) })).await.unwrap_err();
        assert!(refused.message.contains(said), "{refused}");
    }
    let many = r#"INSERT INTO debts (id, phone, name, "Amount due") SELECT n, '312555' || lpad(n::text, 4, '0'), repeat('n', 1000), 1
                  FROM generate_series(6, 305) AS n"#;
    client.batch_execute(many).await.unwrap();
    office.context.databases.get_mut("billing").unwrap().address = server.start_pooler().await;
    // With these fields, a page is too large for one command.
    let unwritten = [json!({ "column": "outcome", "is": "empty" })];
    let list = office
        .adds(from(
            &json!({ "table": "debts", "field_columns": ["name"], "conditions": unwritten }),
        ))
        .await;
    let status = office.serves(list).await;
    assert_eq!((status.errors, status.counts.rows, status.counts.loaded), (vec![], 305, 304));

    // Our own outcome does not end the retries, and a text that is too long is not cut.
    office.calls("Ann", ("busy", json!({})), "waiting");
    office.calls("Bo", ("invalid-number", json!({})), "exhausted");
    office.serves(list).await;
    let status = office.serves(list).await;
    assert_eq!((status.withdrawn, &*rows(&client).await[0]), (0, "Ann waiting busy 1800000000 f"));
    assert!(status.writes.unwrap().failures[0].error.message.contains("too long"));
}
